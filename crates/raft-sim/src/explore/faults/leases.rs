//! Faults that test leases. A follower that hears from a leader promises not to vote for another node during
//! the next election timeout. With such promises from a majority, the leader may answer reads without asking
//! other nodes first (dissertation §6.4.1). The faults delay leadership transfers, try to make followers
//! forget their promises, and keep leaders from learning of their successors.

use super::{CoverageMark, FaultRun};
use crate::action::Action;
use crate::id::MessageId;
use crate::settings::{DiskSettings, LinkSettings, Timing};
use raft::{Micros, NodeId, Role};

/// Number of reads that are sent to a deposed leader. The intervals between them grow: most reads are sent
/// early, and the last one after about 0.7 s.
const DEPOSED_READ_COUNT: u64 = 12;
const READ_INTERVAL_MICROS: u64 = 6_000;

impl FaultRun {
    /// Delays the request to take over leadership by up to twice the time after which the leader gives up the
    /// transfer.
    pub(super) fn delay_timeout_now(&mut self, name: MessageId) {
        let max_delay = self.cluster.settings().election_timeout_min.0 * 2;
        let by = Micros(1_000 + self.rng.up_to(max_delay));
        self.act_and_mark(Action::DelayMessage { name, by }, CoverageMark::OrderLate);
    }

    /// Slows down or stalls the disk of the node that is to take over leadership, so that this node needs
    /// longer to save its new term and its vote.
    pub(super) fn slow_transfer_target(&mut self, node: NodeId) {
        let max_delay = self.cluster.settings().election_timeout_min.0 * 2;
        let by = Micros(1_000 + self.rng.up_to(max_delay));
        if self.rng.one_in(2) {
            self.act_and_mark(Action::StallDisk { node }, CoverageMark::TargetSlow);
            self.after(by, Action::UnstallDisk { node });
        } else {
            let settings = DiskSettings {
                flush: by,
                jitter: Micros::ZERO,
            };
            self.act_and_mark(Action::SetDisk { node, settings }, CoverageMark::TargetSlow);
            let settings = DiskSettings::default();
            self.after(by, Action::SetDisk { node, settings });
        }
    }

    /// If this vote request is sent to a leader, cuts that leader off before the request arrives, with the
    /// probability from the profile.
    pub(super) fn cut_off_from_successor(&mut self, name: MessageId) {
        let leader = name.to.node();
        if let Some(leader) = leader.filter(|node| self.cluster.role(*node) == Some(Role::Leader))
            && self.chance(self.profile.unaware_leader)
        {
            self.cut_off(leader);
            self.mark(CoverageMark::LeaderUnaware);
        }
    }

    /// Lets clients read from old leaders that do not know of the new one.
    pub(super) fn read_at_deposed_leader(&mut self, elected: NodeId) {
        let leads = |node: &NodeId| *node != elected && self.cluster.role(*node) == Some(Role::Leader);
        let deposed: Vec<_> = self.cluster.ids().filter(leads).collect();
        for node in deposed {
            for read in 0..DEPOSED_READ_COUNT {
                let by = Micros(read * read * READ_INTERVAL_MICROS + self.rng.up_to(READ_INTERVAL_MICROS));
                let command = self.read();
                self.after(by, Action::Submit { node, command });
            }
        }
    }

    /// Tries to make the followers forget their promises, and cuts off the leader. Then one follower tries to
    /// start an election several times while the leader's lease may be valid, and once just after the lease
    /// has ended.
    pub(super) fn attack_lease_promises(&mut self) {
        let Some(leader) = self.cluster.leader() else {
            return;
        };
        let mut followers = self.shuffled();
        followers.retain(|node| *node != leader);
        let Some(candidate) = followers.first().copied() else {
            return;
        };
        if self.rng.one_in(2) {
            let settings = LinkSettings {
                latency: Micros(1_000),
                jitter: Micros(200),
                ..LinkSettings::default()
            };
            self.act(Action::SetAllLinks { settings });
        }
        let way = self.rng.up_to(3);
        for node in followers {
            match way {
                0 => drop(self.act(Action::ForgetLeader { node })),
                1 => {
                    self.act(Action::Stop { node });
                    self.act(Action::Restart { node });
                }
                _ => {
                    let timing = Timing {
                        heartbeat_interval: Micros::from_millis(8),
                        election_timeout_min: Micros::from_millis(17),
                        election_timeout_max: Micros::from_millis(60),
                    };
                    self.act(Action::SetTiming { node, timing });
                }
            }
        }
        self.cut_off(leader);
        let lease = self.cluster.settings().election_timeout_min;
        let times = [20_000, 45_000, 70_000, lease.0 + 5_000];
        for time in times {
            let by = Micros(time + self.rng.up_to(10_000));
            self.after(by, Action::TimeOut { node: candidate });
        }
    }
}
