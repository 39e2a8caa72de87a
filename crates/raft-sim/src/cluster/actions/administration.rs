//! Actions on members, leadership, settings, clocks and disks.

use crate::action::Running;
use crate::cluster::journal::{Causes, EventKind};
use crate::cluster::server::clock::NodeClock;
use crate::cluster::server::{PendingRequest, Server};
use crate::cluster::{Cluster, ScheduledEvent};
use crate::id::EventId;
use crate::settings::{DiskSettings, NodeSetting, Timing};
use raft::{Change, ChangeError, Config, Input, Instant, LogId, Node, NodeId, Ticket};

/// Unless `is_checked`, this also allows changes that leave no responsive majority, so users can see the effect.
pub(super) fn propose_change(
    core: &mut Node,
    now: Instant,
    ticket: Ticket,
    change: &Change,
    is_checked: bool,
) -> Result<LogId, ChangeError> {
    if is_checked {
        core.change_membership(now, ticket, change)
    } else {
        core.force_membership(now, ticket, change)
    }
}

impl Cluster {
    pub(super) fn transfer(&mut self, node: NodeId, to: NodeId, event: EventId) {
        let now = self.now;
        if let Some(server) = self.server_mut(node)
            && let local = server.clock.local(now)
            && let Some(core) = &mut server.node
            && core.transfer_leadership(local, to).is_ok()
        {
            server.record_input_cause(event);
        }
        self.drain(node, event);
    }

    pub(super) fn tear_write(&mut self, node: NodeId, causes: Causes) {
        if let Some(server) = self.server_mut(node) {
            server.disk.tear_next_write = true;
        }
        self.stop(node, causes);
    }

    pub(super) fn wipe_disk(&mut self, node: NodeId, causes: Causes) {
        if self.running(node) != Some(Running::Stopped) {
            self.stop(node, causes.clone());
        }
        if let Some(server) = self.server_mut(node) {
            server.disk.wipe();
        }
        self.start(node, causes);
    }

    pub(super) fn add_node(&mut self, event: EventId) {
        let node = NodeId(self.nodes() + 1);
        self.servers.push(Server::new(self.seed, node, &self.settings));
        self.checker.add_node();
        self.start(node, Causes::one(event));
    }

    pub(super) fn change_members(&mut self, node: NodeId, change: &Change, is_checked: bool, event: EventId) {
        if let Err(ChangeError::TermNotCommitted { term }) = self.pass_change(node, change, is_checked, event)
        {
            self.postpone_change(node, term, change, is_checked, event);
        }
        self.drain(node, event);
    }

    /// Passes a change to a node without handling its outputs.
    pub(super) fn pass_change(
        &mut self,
        node: NodeId,
        change: &Change,
        is_checked: bool,
        event: EventId,
    ) -> Result<(), ChangeError> {
        self.tickets += 1;
        let (now, ticket) = (self.now, Ticket(self.tickets));
        let stopped = ChangeError::NotLeader { hint: None };
        let server = self.server_mut(node).ok_or(stopped)?;
        let local = server.clock.local(now);
        let core = server.node.as_mut().ok_or(stopped)?;
        let result = propose_change(core, local, ticket, change, is_checked);
        // With figure 2 only, a refused change can be an input too.
        server.record_input_cause(event);
        result?;
        server.tickets.insert(ticket, PendingRequest::Change);
        // Leaving a joint configuration needs no voter that was not needed before.
        if is_checked && *change != Change::LeaveJoint {
            self.check_accepted_change(node, event);
        }
        Ok(())
    }

    pub(super) fn set_timing(&mut self, node: NodeId, timing: Timing, event: EventId) {
        let Some(server) = self.server_mut(node) else {
            return;
        };
        server.timing = Some(timing);
        self.reconfigure(node, event);
    }

    pub(super) fn configure(&mut self, node: NodeId, setting: NodeSetting, value: u64, event: EventId) {
        let initial = setting.get(&self.settings.config(node, 0));
        // Other runs must keep their fingerprints.
        let leads_to_logs = self.given().is_some() && self.first_logs().is_none();
        let Some(server) = self.server_mut(node) else {
            return;
        };
        server.separates_no_ops |= leads_to_logs;
        if value == initial {
            server.overrides.remove(&setting);
        } else {
            server.overrides.insert(setting, value);
        }
        self.reconfigure(node, event);
    }

    /// Passes a node its current settings, unless it is stopped.
    fn reconfigure(&mut self, node: NodeId, event: EventId) {
        let (config, is_real) = (self.config_of(node), self.is_real());
        // A real node restarts with its own settings, which may have leases.
        if let Some(server) = self.server_mut(node)
            && (config.lease_reads || is_real)
        {
            server.vote_promise_max = server.vote_promise_max.max(config.election_timeout_min);
        }
        self.input(node, Input::Reconfigure(Box::new(config)), event);
    }

    /// Returns the current value of a node's setting, even if the node is stopped. A flag is 0 or 1.
    #[must_use]
    pub fn setting_of(&self, node: NodeId, setting: NodeSetting) -> u64 {
        setting.get(&self.config_of(node))
    }

    /// The settings of the run, with the changes that were made for this node.
    pub(crate) fn config_of(&self, node: NodeId) -> Config {
        self.config_with(node, self.timing_of(node))
    }

    /// Like [`Cluster::config_of`], but with other timeouts.
    pub(super) fn config_with(&self, node: NodeId, timing: Timing) -> Config {
        let mut config = self.settings.config_with(node, self.node_seed(node), timing);
        config.variant = self.variant();
        if let Some(server) = self.server(node) {
            config.separate_no_ops = server.separates_no_ops;
            for (setting, value) in server.overrides.iter() {
                setting.set(&mut config, *value);
            }
        }
        config
    }

    /// Returns `true` if [`Action::Configure`](crate::Action::Configure) has made a setting of this node differ
    /// from that of the run.
    pub(crate) fn has_overrides(&self, node: NodeId) -> bool {
        self.server(node)
            .is_some_and(|server| !server.overrides.is_empty())
    }

    /// Shuts a node down cleanly: it answers open requests and finishes pending writes before it stops.
    pub(super) fn shut_down(&mut self, node: NodeId, event: EventId) {
        self.input(node, Input::Stop, event);
        let Some(server) = self.server_mut(node) else {
            return;
        };
        let mut keys = Vec::new();
        while let Some(pending_write) = server.disk.store_next() {
            keys.push(pending_write.key);
        }
        for key in keys {
            self.queue.remove(key);
        }
        self.stop(node, Causes::one(event));
    }

    pub(super) fn adjust_clock(
        &mut self,
        node: NodeId,
        event: EventId,
        adjust: impl FnOnce(NodeClock, Instant) -> NodeClock,
    ) {
        let now = self.now;
        let Some(server) = self.server_mut(node) else {
            return;
        };
        server.clock = adjust(server.clock, now);
        // If the timer expired while the node was paused, the node handles the expiry when it resumes,
        // whatever its clock shows then.
        if server.waiting.contains(&ScheduledEvent::Timer(node)) {
            return;
        }
        if let Some(timer) = server.timer.take() {
            self.queue.remove(timer.key);
        }
        self.set_timer(node, event);
    }

    pub(super) fn stall_disk(&mut self, node: NodeId) {
        let Some(server) = self.server_mut(node) else {
            return;
        };
        server.disk.stalled = true;
        server.waiting.retain(|item| *item != ScheduledEvent::Flush(node));
        let keys: Vec<_> = server
            .disk
            .queue
            .iter()
            .map(|pending_write| pending_write.key)
            .collect();
        for key in keys {
            self.queue.remove(key);
        }
    }

    /// Releases a stalled disk. Its waiting writes start as if they had just been requested.
    pub(super) fn unstall_disk(&mut self, node: NodeId, event: EventId) {
        let now = self.now;
        let Some(server) = self.server_mut(node) else {
            return;
        };
        server.disk.stalled = false;
        let waiting = server.disk.queue.len();
        let done = server.disk.queued_writes_done_at(now);
        for position in 0..waiting {
            let key = self.schedule(done, ScheduledEvent::Flush(node));
            if let Some(pending_write) = self
                .server_mut(node)
                .and_then(|server| server.disk.queue.get_mut(position))
            {
                pending_write.key = key;
                pending_write.done = done;
                pending_write.causes.add(event);
            }
        }
    }

    pub(super) fn fail_disk(&mut self, node: NodeId, event: EventId) {
        let Some(server) = self.server_mut(node) else {
            return;
        };
        let keys: Vec<_> = server
            .disk
            .queue
            .iter()
            .map(|pending_write| pending_write.key)
            .collect();
        server.disk.drop_pending_writes();
        let snapshot_write = server
            .snapshot_write
            .take()
            .map(|snapshot_write| snapshot_write.key);
        for key in keys.into_iter().chain(snapshot_write) {
            self.queue.remove(key);
        }
        let event = self.record(Some(node), EventKind::DiskFailed, Causes::one(event));
        self.input(node, Input::PersistFailed, event);
    }

    /// Returns `true` if a node is running and has pending writes.
    pub(crate) fn is_flushing(&self, node: NodeId) -> bool {
        self.server(node)
            .is_some_and(|server| server.running == Running::Running && !server.disk.queue.is_empty())
    }

    /// Returns `true` if a node's disk is stalled.
    #[must_use]
    pub fn is_stalled(&self, node: NodeId) -> bool {
        self.server(node).is_some_and(|server| server.disk.stalled)
    }

    /// Settings for the write duration of a node's disk, or `None` if there is no such node.
    #[must_use]
    pub fn disk_settings(&self, node: NodeId) -> Option<DiskSettings> {
        self.server(node).map(|server| server.disk.settings)
    }

    /// Timeouts of a node.
    #[must_use]
    pub fn timing_of(&self, node: NodeId) -> Timing {
        let custom = self.server(node).and_then(|server| server.timing);
        custom.unwrap_or(self.settings.timing())
    }

    pub(crate) fn is_suspended(&self, node: NodeId) -> bool {
        self.core(node).is_some_and(Node::is_paused)
    }

    /// Returns `true` if a node is running and its core has not halted.
    #[must_use]
    pub fn is_at_work(&self, node: NodeId) -> bool {
        self.server(node).is_some_and(|server| {
            server.running == Running::Running
                && server.node.as_ref().is_some_and(|core| core.halted().is_none())
        })
    }
}
