//! Sending the leader's snapshot to followers that need entries which the log no longer contains (§7).

use crate::role::progress::Flow;
use crate::role::state::RoleState;
use crate::{Causes, Event, Message, Node, NodeId, Output};
use alloc::boxed::Box;

impl Node {
    /// Sends the latest snapshot to the follower at this position of the leader's list, because the follower
    /// needs entries that the log no longer contains. Returns `false` if there is no snapshot.
    pub(crate) fn send_snapshot(&mut self, position: usize, causes: &Causes) -> bool {
        let Some(snapshot) = self.snapshot.clone() else {
            return false;
        };
        let RoleState::Leader(leader) = &mut self.state else {
            return false;
        };
        let Some(peer) = leader.peers.get_mut(position) else {
            return false;
        };
        let (to, upto) = (peer.id, snapshot.last.index);
        peer.progress.pace = Flow::Snapshot { upto };
        self.emit(|| Event::SnapshotSent { peer: to, upto });
        let envelope = self.envelope(to, self.term, Message::InstallSnapshot(Box::new(snapshot)));
        self.output(Output::SendSnapshot(envelope), causes.clone());
        true
    }

    /// Called when the host reports that a snapshot has arrived at the follower `to`, or is lost. The leader
    /// then probes the follower again.
    pub(crate) fn on_snapshot_sent(&mut self, to: NodeId, arrived: bool) {
        let RoleState::Leader(leader) = &mut self.state else {
            return;
        };
        let round = leader.round();
        let Some(peer) = leader.peer_mut(to) else { return };
        if let Flow::Snapshot { upto } = peer.progress.pace {
            if arrived {
                if_off!(self.arrived_snapshot_is_not_saved => peer.progress.matched = peer.progress.matched.max(upto));
                peer.progress.next = upto.next().max(peer.progress.matched.next());
                peer.progress.pace = Flow::Probe { sent: None };
            } else if self.config.rules.lost_snapshot_is_sent_again() {
                // The follower may be unreachable. With this value, the next append waits until the follower
                // answers heartbeats again.
                peer.progress.pace = Flow::Probe { sent: Some(round) };
            }
            let next = peer.progress.next;
            self.emit(|| Event::Probing { peer: to, next });
        }
    }
}
