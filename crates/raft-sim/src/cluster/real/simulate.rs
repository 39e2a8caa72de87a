//! The change from a replay to a simulation. Messages in flight, disk accesses and timers continue in the
//! simulation.

use super::PendingApply;
use crate::cluster::network::Content;
use crate::cluster::{Cluster, ScheduledEvent};
use raft::{Input, Message, NodeId};

impl Cluster {
    /// Ends the replay, so that the run continues as a simulation.
    pub(in crate::cluster) fn switch_to_simulation(&mut self) {
        let Some(real) = &mut self.real else { return };
        if real.cursor.take().is_none() {
            return;
        }
        real.late.clear();
        let applied = self.ids().filter_map(|node| self.applied(node)).max();
        self.checker.simulate_after(applied.unwrap_or_default());
        let flights: Vec<_> = self.network.flights().map(|view| view.name).collect();
        for name in flights {
            let Some(mut flight) = self.network.take(name) else {
                continue;
            };
            if let Content::Raft(envelope) = &flight.content
                && matches!(envelope.message, Message::InstallSnapshot(_))
            {
                // The tapes do not contain the data of snapshots, so the simulation cannot deliver this
                // message. Report that to the sender, which will send a snapshot again.
                let (from, to) = (envelope.from, envelope.to);
                let event = flight.event;
                self.input(from, Input::SnapshotSent { to, arrived: false }, event);
                continue;
            }
            flight.key = self.schedule(flight.arrives, ScheduledEvent::Arrival(name));
            self.network.put_in_flight(flight);
        }
        for node in self.ids() {
            self.switch_node_to_simulation(node);
        }
    }

    fn switch_node_to_simulation(&mut self, node: NodeId) {
        let now = self.now;
        let Some(server) = self.server_mut(node) else {
            return;
        };
        server.disk.is_unknown = false;
        server.timer = None;
        let writes = server.disk.queue.len();
        let loads: Vec<_> = server.loading.keys().copied().collect();
        let done = server.disk.queued_writes_done_at(now);
        let Some(event) = server.latest_event() else {
            return;
        };
        for position in 0..writes {
            let key = self.schedule(done, ScheduledEvent::Flush(node));
            if let Some(server) = self.server_mut(node)
                && let Some(pending_write) = server.disk.queue.get_mut(position)
            {
                (pending_write.done, pending_write.key) = (done, key);
            }
        }
        for id in loads {
            let key = self.schedule(done, ScheduledEvent::Load(node, id));
            if let Some(server) = self.server_mut(node)
                && let Some(loading) = server.loading.get_mut(&id)
            {
                loading.key = key;
            }
        }
        while let Some(upto) = self
            .server(node)
            .and_then(|server| server.applying.front())
            .map(PendingApply::upto)
        {
            let event = self.record_real_apply(node, upto);
            self.pass_input(node, Input::Applied { upto }, event);
        }
        self.drain(node, event);
    }
}
