//! Link faults: cuts, partitions, and links that lose, duplicate or reorder messages. Also the repair of
//! links and disks.

use crate::action::Action;
use crate::explore::faults::cluster_settings::healthy_links;
use crate::explore::faults::{CoverageMark, FaultRun};
use crate::settings::LinkSettings;
use raft::{Micros, NodeId};

impl FaultRun {
    pub(in super::super) fn cut_one_way(&mut self) {
        let (from, to) = (self.leader_or_any(), self.any_node());
        self.act_and_mark(Action::Cut { from, to }, CoverageMark::CutOneWay);
    }

    /// Cuts one or more nodes off from the others.
    pub(in super::super) fn part(&mut self) {
        let first = self.leader_or_any();
        let mut group = vec![first];
        for node in self.cluster.ids() {
            if node != first && self.rng.one_in(3) {
                group.push(node);
            }
        }
        if group.len() == 1 && self.cluster.leader() == Some(first) {
            self.mark(CoverageMark::LeaderIsolated);
        }
        self.act(Action::Partition { groups: vec![group] });
    }

    /// Splits the network into two halves. Only one node can reach both.
    pub(in super::super) fn bridge(&mut self) {
        let mut nodes = self.shuffled();
        if nodes.len() < 3 {
            return;
        }
        let bridge = nodes.pop().unwrap_or_default();
        let half = nodes.split_off(nodes.len() / 2);
        let groups = vec![nodes, half.clone(), vec![bridge]];
        self.act_and_mark(
            Action::Partition {
                groups: groups.clone(),
            },
            CoverageMark::Bridge,
        );
        for node in groups.into_iter().flatten().filter(|node| *node != bridge) {
            self.act(Action::MendBoth { a: bridge, b: node });
        }
    }

    /// Cuts a node off for 0.2 to 1.2 s. Just before its links are restored, the others compact entries that
    /// it lacks.
    pub(in super::super) fn make_node_lag(&mut self) {
        let node = self.any_node();
        let groups = vec![vec![node]];
        if !self.act(Action::Partition { groups }) {
            return;
        }
        let up = Micros(200_000 + self.rng.up_to(1_000_000));
        for other in self.cluster.ids().filter(|other| *other != node) {
            self.after(Micros(up.0 - 20_000), Action::TakeSnapshot { node: other });
            self.after(Micros(up.0 - 1), Action::Compact { node: other });
            self.after(up, Action::MendBoth { a: node, b: other });
        }
    }

    /// Cuts and restores a link several times, at intervals of 10 to 200 ms.
    pub(in super::super) fn flap_link(&mut self) {
        let (a, b) = (self.leader_or_any(), self.any_node());
        if a == b {
            return;
        }
        let mut at = Micros::ZERO;
        for _ in 0..2 + self.rng.up_to(4) {
            self.after(at, Action::CutBoth { a, b });
            at.0 += 10_000 + self.rng.up_to(190_000);
            self.after(at, Action::MendBoth { a, b });
            at.0 += 10_000 + self.rng.up_to(190_000);
        }
        self.mark(CoverageMark::LinkFlaps);
    }

    /// Sets random latency, loss and duplication for all links.
    pub(in super::super) fn rough_links(&mut self) {
        let share = |most: u16| u32::from(most) * 1_000;
        let latency = self.rng.up_to(u64::from(self.profile.latency) * 100);
        let jitter = if self.chance(self.profile.reorder) {
            latency
        } else {
            self.rng.up_to(latency)
        };
        let settings = LinkSettings {
            latency: Micros(latency),
            jitter: Micros(jitter),
            loss_per_million: self.rng.up_to_u32(share(self.profile.loss)),
            duplicate_per_million: self.rng.up_to_u32(share(self.profile.duplication)),
        };
        self.act_and_mark(Action::SetAllLinks { settings }, CoverageMark::LinksRough);
    }

    /// Makes a single link slow or lossy for up to a second, in one direction or in both.
    pub(in super::super) fn degrade_one_link(&mut self) {
        let (from, to) = (self.leader_or_any(), self.any_node());
        if from == to {
            return;
        }
        let latency = self.rng.up_to(150_000);
        let settings = LinkSettings {
            latency: Micros(latency),
            jitter: Micros(self.rng.up_to(latency)),
            loss_per_million: self.rng.up_to_u32(1_000_000),
            duplicate_per_million: 0,
        };
        let up = Micros(self.rng.up_to(1_000_000));
        let directions = if self.rng.one_in(2) { 1 } else { 2 };
        for (from, to) in [(from, to), (to, from)].into_iter().take(directions) {
            self.act_and_mark(Action::SetLink { from, to, settings }, CoverageMark::OneLinkRough);
            let settings = healthy_links();
            self.after(up, Action::SetLink { from, to, settings });
        }
    }

    /// Restores all links. With a probability of 1/4, resumes all stalled disks instead.
    pub(in super::super) fn recover_links_or_disks(&mut self) {
        if self.rng.one_in(4) {
            let stalled: Vec<NodeId> = self
                .cluster
                .ids()
                .filter(|node| self.cluster.is_stalled(*node))
                .collect();
            for node in stalled {
                self.act(Action::UnstallDisk { node });
            }
        } else {
            self.act(Action::MendAll);
        }
    }
}
