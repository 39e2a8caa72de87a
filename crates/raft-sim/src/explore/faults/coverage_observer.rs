//! Coverage observer: recognizes coverage marks in the journal of a fault run.

use super::coverage::{CoverageMark, CoverageMarks};
use crate::cluster::Cluster;
use crate::cluster::journal::{EventKind, LossReason, Packet, PacketKind, Record};
use crate::id::SubmissionId;
use crate::settings::Settings;
use crate::sorted::{SortedMap, SortedSet};
use raft::{DropReason, Event, Instant, MessageKind, NodeId, Role, RoleReason, VoteRefusal};

/// Recognizes coverage marks. Some of them depend on earlier events, which are stored here.
#[derive(Clone, Debug, Default)]
pub(super) struct CoverageObserver {
    /// Start time of each unanswered read at a leader. In clusters with leases, a read that is answered at
    /// its start time was answered under a lease.
    reads: SortedMap<SubmissionId, Instant>,
    /// Nodes whose latest committed configuration is a joint one.
    joint: SortedSet<NodeId>,
    /// For each pair of sender and receiver, the highest sequence number of a message that has arrived.
    arrived: Vec<u64>,
}

/// Number of possible senders and receivers: all nodes and the client.
const ENDPOINTS_MAX: usize = Settings::NODES_MAX as usize + 1;

impl CoverageObserver {
    /// Counts the mark that a journal record shows, if any.
    pub(super) fn observe(&mut self, marks: &mut CoverageMarks, cluster: &Cluster, record: &Record) {
        let mark = match &record.what {
            EventKind::Node(event) => {
                let node = record.node.unwrap_or_default();
                return self.observe_node_event(marks, cluster, node, event);
            }
            EventKind::Delivered(packet) if self.is_overtaken(packet) => CoverageMark::MessageOvertaken,
            EventKind::Stopped { writes_lost: 1.. } => CoverageMark::CrashLostWrites,
            EventKind::Lost(packet, _)
                if matches!(packet.kind, PacketKind::Chunk | PacketKind::ChunkReply) =>
            {
                CoverageMark::SnapshotPieceLost
            }
            EventKind::Lost(_, LossReason::Chance) => CoverageMark::MessageLostByChance,
            EventKind::Lost(_, LossReason::Cut) => CoverageMark::MessageLostAtCut,
            EventKind::Duplicated { .. } => CoverageMark::MessageDoubled,
            EventKind::Resumed { waiting: 1.. } => CoverageMark::PauseWaitedOut,
            EventKind::TornWrite => CoverageMark::WriteTorn,
            EventKind::SnapshotSaved { .. } => CoverageMark::SnapshotSaved,
            EventKind::SnapshotGivenUp { .. } => CoverageMark::SnapshotGivenUp,
            EventKind::Installed { .. } => CoverageMark::SnapshotInstalled,
            EventKind::DiskFailed => CoverageMark::DiskFailed,
            EventKind::Loaded { .. } => CoverageMark::EntriesLoaded,
            EventKind::Registered { .. } => CoverageMark::SessionOpened,
            EventKind::PassedOn { .. } => CoverageMark::PassedOn,
            EventKind::Asked { attempt: 2.., .. } => CoverageMark::TriedAgain,
            EventKind::Started { restarts: 1.., .. }
                if cluster.settings().reads.lease && cluster.leader().is_some() =>
            {
                CoverageMark::RestartUnderLease
            }
            EventKind::ReadBegun { submission } => {
                let leads = record.node.and_then(|node| cluster.role(node)) == Some(Role::Leader);
                if leads {
                    if cluster.settings().reads.lease && cluster.leader() != record.node {
                        marks.mark(CoverageMark::ReadWhenDeposed);
                    }
                    self.reads.insert(*submission, record.at);
                    CoverageMark::ReadByLeader
                } else {
                    CoverageMark::ReadByFollower
                }
            }
            EventKind::Sent(packet) => {
                let PacketKind::Answer(submission) = packet.kind else {
                    return;
                };
                let begun = self.reads.remove(&submission);
                if begun != Some(record.at) || packet.refusal || !cluster.settings().reads.lease {
                    return;
                }
                CoverageMark::ReadUnderLease
            }
            _ => return,
        };
        marks.mark(mark);
    }

    /// Records that a message has arrived. Returns `true` if a message that was sent later on the same link
    /// arrived before it.
    fn is_overtaken(&mut self, packet: &Packet) -> bool {
        if self.arrived.is_empty() {
            self.arrived = vec![0; ENDPOINTS_MAX * ENDPOINTS_MAX];
        }
        let link_index = packet.name.from.number() * ENDPOINTS_MAX as u64 + packet.name.to.number();
        let last = usize::try_from(link_index)
            .ok()
            .and_then(|link_index| self.arrived.get_mut(link_index));
        last.is_some_and(|last| {
            let overtaken = packet.name.count < *last;
            *last = packet.name.count.max(*last);
            overtaken
        })
    }

    fn observe_node_event(
        &mut self,
        marks: &mut CoverageMarks,
        cluster: &Cluster,
        node: NodeId,
        event: &Event,
    ) {
        let mark = match event {
            Event::RoleChanged { to: Role::Leader, .. } => {
                let leads = |other: &NodeId| *other != node && cluster.role(*other) == Some(Role::Leader);
                if cluster.ids().any(|other| leads(&other)) {
                    marks.mark(CoverageMark::TwoLeaders);
                }
                CoverageMark::LeaderElected
            }
            Event::RoleChanged { from, why, .. } => match why {
                RoleReason::NoQuorum { .. } => CoverageMark::LeaderWithoutMajority,
                RoleReason::Removed => CoverageMark::LeaderRemoved,
                RoleReason::DiskStalled { .. } => CoverageMark::LeaderGaveUpDisk,
                RoleReason::HandedOver { .. } => CoverageMark::TransferDone,
                RoleReason::ElectionTimeout { .. } if *from == Role::Candidate => CoverageMark::SplitVote,
                _ => return,
            },
            Event::VoteRefused {
                why: VoteRefusal::LogBehind { .. },
                ..
            } => CoverageMark::VoteRefusedForLog,
            Event::Truncated { .. } => CoverageMark::LogCutShort,
            Event::Committed { .. } => CoverageMark::Committed,
            Event::CommitHeldBack { .. } => CoverageMark::OldEntryHeldBack,
            Event::MessageDropped {
                kind,
                why: DropReason::TermOver { .. } | DropReason::NotAsked { .. },
                ..
            } => match kind {
                MessageKind::AppendEntries => CoverageMark::OldAppendArrived,
                MessageKind::AppendEntriesReply => CoverageMark::OldReplyArrived,
                MessageKind::RequestVoteReply => CoverageMark::LateVoteArrived,
                _ => return,
            },
            Event::MembershipCommitted { configuration, .. } if configuration.is_joint() => {
                self.joint.insert(node);
                CoverageMark::JointCommitted
            }
            Event::MembershipCommitted { .. } if self.joint.remove(&node) => CoverageMark::JointLeft,
            Event::MembershipCommitted { .. } => CoverageMark::ChangeCommitted,
            Event::MembershipReverted { .. } => CoverageMark::ChangeTakenBack,
            Event::Compacted { .. } => CoverageMark::LogCompacted,
            Event::SnapshotSent { .. } => CoverageMark::SnapshotSent,
            Event::TransferBegun { .. } => CoverageMark::TransferBegun,
            Event::TransferGivenUp { .. } => CoverageMark::TransferGivenUp,
            Event::ForgotLeader { .. } => CoverageMark::LeaderForgotten,
            _ => return,
        };
        marks.mark(mark);
    }
}
