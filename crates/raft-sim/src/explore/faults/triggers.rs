//! Triggered faults: they react to events, because random faults rarely happen at the right moment.
//!
//! [`trigger`] selects the events that can cause a fault. The profile sets the probability of each reaction.
//! Triggered faults happen only during a round of faults, not while the cluster recovers.

use super::{CoverageMark, FaultRun};
use crate::action::Action;
use crate::cluster::journal::{EventKind, Packet, PacketKind, Record};
use crate::id::MessageId;
use raft::{Event, Index, MessageKind, Micros, NodeId, Role, Term};

/// Event that can cause a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Trigger {
    /// A node became leader.
    Elected(NodeId),
    /// A leader cannot commit an entry from an old term yet, or has just committed such an entry.
    OldTermEntry(NodeId),
    /// A node granted its vote. Pre-votes do not count.
    Voted { voter: NodeId, term: Term },
    /// A node removed entries from its log.
    Truncated(NodeId),
    /// A node appended a new configuration to its log.
    MembershipChanged(NodeId),
    /// A leader started to send a snapshot.
    SnapshotSent { from: NodeId, to: NodeId },
    /// The reply to an accepted append is in flight.
    AcceptReplySent(MessageId),
    /// The reply that grants a vote is in flight.
    VoteReplySent(MessageId),
    /// An append with entries is in flight.
    AppendSent(MessageId),
    /// A vote from this node is in flight. Scenarios wait for this event instead of `VoteReplySent`, because they
    /// cannot know the name of the message in advance.
    VoteSentBy(NodeId),
    /// A node learned that an entry is committed.
    Committed(NodeId),
    /// A leader started to transfer leadership to this node.
    TransferBegun(NodeId),
    /// A request to take over leadership is in flight.
    TimeoutNowSent(MessageId),
    /// A vote request is in flight.
    VoteRequested(MessageId),
}

/// Returns the trigger for a journal record, or `None` if no fault or scenario reacts to this kind of record.
pub(super) fn trigger(record: &Record) -> Option<Trigger> {
    match &record.what {
        EventKind::Node(event) => node_event_trigger(record.node?, event),
        EventKind::Sent(Packet {
            name,
            kind: PacketKind::Raft(kind),
            refusal: false,
            entries,
            ..
        }) => match kind {
            MessageKind::AppendEntries if *entries > 0 => Some(Trigger::AppendSent(*name)),
            MessageKind::AppendEntriesReply => Some(Trigger::AcceptReplySent(*name)),
            MessageKind::RequestVoteReply => Some(Trigger::VoteReplySent(*name)),
            MessageKind::TimeoutNow => Some(Trigger::TimeoutNowSent(*name)),
            MessageKind::RequestVote => Some(Trigger::VoteRequested(*name)),
            _ => None,
        },
        _ => None,
    }
}

const fn node_event_trigger(node: NodeId, event: &Event) -> Option<Trigger> {
    Some(match event {
        Event::RoleChanged { to: Role::Leader, .. } => Trigger::Elected(node),
        Event::CommitHeldBack { .. } => Trigger::OldTermEntry(node),
        Event::VoteGranted { term, pre: false, .. } => Trigger::Voted {
            voter: node,
            term: *term,
        },
        Event::Truncated { .. } => Trigger::Truncated(node),
        Event::MembershipAppended { .. } => Trigger::MembershipChanged(node),
        Event::SnapshotSent { peer, .. } => Trigger::SnapshotSent {
            from: node,
            to: *peer,
        },
        Event::Committed { .. } => Trigger::Committed(node),
        Event::TransferBegun { to, .. } => Trigger::TransferBegun(*to),
        _ => return None,
    })
}

impl FaultRun {
    /// Passes an event to the scenario in progress. Without a scenario, the event may cause a fault.
    pub(super) fn on_trigger(&mut self, trigger: Trigger) {
        let trigger = match trigger {
            Trigger::Committed(node) if self.has_committed_old_term_entry(node) => {
                Trigger::OldTermEntry(node)
            }
            _ => trigger,
        };
        if !self.scenario.is_running() {
            return self.inject_triggered_fault(trigger);
        }
        self.continue_scenario(trigger);
        if let Trigger::VoteReplySent(name) = trigger
            && let Some(voter) = name.from.node()
        {
            self.continue_scenario(Trigger::VoteSentBy(voter));
        }
    }

    /// Reacts to an event with a fault. The profile sets the probability of each fault.
    fn inject_triggered_fault(&mut self, trigger: Trigger) {
        match trigger {
            Trigger::Elected(leader) => self.on_election(leader),
            Trigger::OldTermEntry(leader) if self.chance(self.profile.old_commit_cut) => self.cut_off(leader),
            Trigger::Voted { voter, term } => {
                if self.chance(self.profile.rival) {
                    self.start_rival_candidate(voter, term);
                }
                if self.chance(self.profile.voter_crash) {
                    self.crash_the_voter(voter);
                }
            }
            Trigger::Truncated(node) if self.chance(self.profile.truncate_crash) => {
                let at = self.short_delay();
                self.after(at, Action::Stop { node });
                let up = Micros(at.0 + 1_000 + self.rng.up_to(100_000));
                self.after(up, Action::Restart { node });
            }
            Trigger::MembershipChanged(node) if self.leads(node) => {
                self.send_to_removed_nodes(node);
                if self.chance(self.profile.change_cut) {
                    self.mark(CoverageMark::ChangeCut);
                    self.cut_off_soon(node);
                }
            }
            Trigger::SnapshotSent { from, to } => {
                if self.chance(self.profile.snapshot_crash) {
                    self.crash_in_a_snapshot(from, to);
                }
                if self.chance(self.profile.snapshot_cut) {
                    self.cut_a_snapshot(from, to);
                }
            }
            Trigger::AcceptReplySent(name) if self.chance(self.profile.reply_delay) => self.hold(name),
            Trigger::VoteReplySent(name) if self.chance(self.profile.vote_delay) => self.hold(name),
            Trigger::Committed(node) if self.leads(node) && self.chance(self.profile.restart_all) => {
                self.restart_all();
            }
            Trigger::TransferBegun(node) if self.chance(self.profile.slow_target) => {
                self.slow_transfer_target(node);
            }
            Trigger::TimeoutNowSent(name) if self.chance(self.profile.late_order) => {
                self.delay_timeout_now(name);
            }
            Trigger::VoteRequested(name) => self.cut_off_from_successor(name),
            Trigger::OldTermEntry(_)
            | Trigger::Truncated(_)
            | Trigger::MembershipChanged(_)
            | Trigger::AcceptReplySent(_)
            | Trigger::VoteReplySent(_)
            | Trigger::AppendSent(_)
            | Trigger::VoteSentBy(_)
            | Trigger::Committed(_)
            | Trigger::TransferBegun(_)
            | Trigger::TimeoutNowSent(_) => {}
        }
    }

    /// Sometimes sends client requests to the nodes that a new configuration removes.
    fn send_to_removed_nodes(&mut self, leader: NodeId) {
        if self.profile.last_request == 0 {
            return;
        }
        let Some(status) = self.cluster.core(leader).map(raft::Node::status) else {
            return;
        };
        let members = status.configuration_committed.members();
        for node in members
            .into_iter()
            .filter(|node| !status.configuration.is_member(*node))
        {
            self.send_last_requests(node);
        }
    }

    fn leads(&self, node: NodeId) -> bool {
        self.cluster.role(node) == Some(Role::Leader)
    }

    /// Reacts to an election. The new leader may crash or be cut off within 60 ms. Then some entries exist
    /// only in its log, and entries from old terms stay uncommitted (figure 8).
    fn on_election(&mut self, leader: NodeId) {
        if self.chance(self.profile.leader_cut) {
            self.cut_off_soon(leader);
        }
        if self.chance(self.profile.leader_crash) {
            let at = self.short_delay();
            self.after(at, Action::Stop { node: leader });
            let up = Micros(at.0 + 50_000 + self.rng.up_to(600_000));
            self.after(up, Action::Restart { node: leader });
            self.mark(CoverageMark::LeaderCrashed);
        }
        if self.profile.late_order > 0 && !self.rng.one_in(4) {
            self.transfer_leadership_soon(leader);
        }
        self.retire_node_after_election(leader);
        if self.chance(self.profile.deposed_read) {
            self.read_at_deposed_leader(leader);
        }
        if self.chance(self.profile.snapshot_on_election) {
            self.act(Action::TakeSnapshot { node: leader });
        }
        if self.chance(self.profile.read_on_election) {
            let node = if self.rng.one_in(2) {
                leader
            } else {
                self.any_node()
            };
            let command = self.read();
            self.act_and_mark(Action::Submit { node, command }, CoverageMark::ReadAfterElection);
            // Also send a write, so that a new leader has something to replicate.
            if !self.workload.idle {
                self.send_request_to(leader);
            }
        }
    }

    /// Returns a random time from 0.3 to 60 ms. Short times are more likely than long ones, because the
    /// effects of a message often follow within a millisecond.
    pub(super) fn short_delay(&mut self) -> Micros {
        let max_delay = 300_u64 << self.rng.up_to(7);
        Micros(300 + self.rng.up_to(max_delay.min(59_700)))
    }

    /// Cuts a node off from all others for 50 to 650 ms.
    pub(super) fn cut_off(&mut self, node: NodeId) {
        let groups = vec![vec![node]];
        if self.act(Action::Partition { groups }) {
            self.mark(CoverageMark::LeaderIsolated);
            self.repair_later(node, Micros::ZERO);
        }
    }

    fn cut_off_soon(&mut self, node: NodeId) {
        let at = self.short_delay();
        let groups = vec![vec![node]];
        self.after(at, Action::Partition { groups });
        self.mark(CoverageMark::LeaderIsolated);
        self.repair_later(node, at);
    }

    fn repair_later(&mut self, node: NodeId, cut: Micros) {
        let up = Micros(cut.0 + 50_000 + self.rng.up_to(600_000));
        for other in self.cluster.ids().filter(|other| *other != node) {
            self.after(up, Action::MendBoth { a: node, b: other });
        }
    }

    /// Crashes a voter and restarts it within 2 ms, so that another candidate may ask it for a vote in the
    /// same term.
    fn crash_the_voter(&mut self, voter: NodeId) {
        let at = Micros(self.rng.up_to(3_000));
        self.after(at, Action::Stop { node: voter });
        let up = Micros(at.0 + self.rng.up_to(2_000));
        self.after(up, Action::Restart { node: voter });
        self.mark(CoverageMark::VoterCrashed);
    }

    /// Starts an election on a node that has not heard of this term, so that the term has a second
    /// candidate.
    fn start_rival_candidate(&mut self, voter: NodeId, term: Term) {
        let behind = |node: &NodeId| {
            *node != voter
                && self
                    .cluster
                    .core(*node)
                    .is_some_and(|core| core.term().next() == term)
        };
        let behind: Vec<_> = self.cluster.ids().filter(behind).collect();
        if let Some(node) = self.pick(&behind) {
            self.act_and_mark(Action::TimeOut { node }, CoverageMark::Rival);
        }
    }

    fn crash_in_a_snapshot(&mut self, from: NodeId, to: NodeId) {
        let node = if self.rng.one_in(2) { from } else { to };
        let at = self.short_delay();
        self.after(at, Action::Stop { node });
        let up = Micros(at.0 + 1_000 + self.rng.up_to(300_000));
        self.after(up, Action::Restart { node });
        self.mark(CoverageMark::SnapshotInterrupted);
    }

    /// Cuts the link of a snapshot transfer. Some chunks are lost, or the leader gives up if the link stays
    /// cut for long.
    fn cut_a_snapshot(&mut self, from: NodeId, to: NodeId) {
        let at = self.short_delay();
        self.after(at, Action::CutBoth { a: from, b: to });
        let up = Micros(at.0 + 1_000 + self.rng.up_to(400_000));
        self.after(up, Action::MendBoth { a: from, b: to });
    }

    /// Delays a message by 50 ms to 3 s, long enough for one or two elections.
    fn hold(&mut self, name: MessageId) {
        let by = Micros(50_000 + self.rng.up_to(2_950_000));
        self.act_and_mark(Action::DelayMessage { name, by }, CoverageMark::MessageDelayed);
    }

    fn restart_all(&mut self) {
        for node in self.cluster.ids() {
            self.act(Action::Stop { node });
            let up = Micros(self.rng.up_to(100_000));
            self.after(up, Action::Restart { node });
        }
        self.mark(CoverageMark::AllRestarted);
    }

    /// Returns `true` if the last entry that a leader knows to be committed is from an earlier term.
    fn has_committed_old_term_entry(&self, node: NodeId) -> bool {
        let core = self.cluster.core(node).filter(|core| core.role() == Role::Leader);
        core.is_some_and(|core| {
            let Index(commit) = core.commit_index();
            commit > 0
                && core
                    .log()
                    .term_at(Index(commit))
                    .is_some_and(|term| term < core.term())
        })
    }
}
