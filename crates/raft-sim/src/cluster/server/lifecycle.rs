//! Lifecycle of a node: start from disk, crash, and resume after a pause.

use crate::action::Running;
use crate::cluster::journal::{Causes, EventKind, LossReason};
use crate::cluster::{Cluster, ScheduledEvent};
use crate::fingerprint::Tag;
use raft::random::mix;
use raft::{NodeId, Recovered};

/// Combined with the run's seed, so that the random numbers of nodes differ from those of the rest of the
/// simulator.
const NODE_SALT: u64 = 0x6e6f_6465_0000_0000;

impl Cluster {
    /// Seed of a node's random numbers. It changes with each restart.
    pub(crate) fn node_seed(&self, node: NodeId) -> u64 {
        let incarnation = self.server(node).map_or(0, |server| server.incarnation);
        mix(
            mix(mix(self.seed, NODE_SALT), u64::from(node.0)),
            incarnation.saturating_sub(1),
        )
    }

    /// Starts a node from the state on its disk.
    pub(crate) fn start(&mut self, node: NodeId, causes: Causes) {
        let configuration = self.initial_members();
        let Some(server) = self.server_mut(node) else {
            return;
        };
        server.incarnation = server.incarnation.saturating_add(1);
        server.separates_no_ops = false;
        let seed = self.node_seed(node);
        let real = self.real_config(node, seed);
        let members = real.is_some().then(|| self.configuration());
        let may_have_promised = real.as_ref().is_none_or(|config| config.lease_reads);
        let mut config = real.unwrap_or_else(|| self.config_of(node));
        let (now, settings) = (self.now, &self.settings);
        let Some(server) = self.servers.get_mut(node.0 as usize - 1) else {
            return;
        };
        if let Some(members) = members {
            server.disk.ensure_base_snapshot(members);
        }
        let torn = server.disk.recover(settings.host_rules.torn_record_is_dropped);
        let (hard_state, entries) = (server.disk.hard_state, server.disk.entries());
        // Do what the documentation of `earlier_promise_max` asks of an operator.
        if may_have_promised {
            config.earlier_promise_max = config.earlier_promise_max.max(server.vote_promise_max);
        }
        let saved = server.disk.snapshot.clone();
        let snapshot = saved.as_ref().map(|saved| saved.snapshot.last.index);
        if let Some(saved) = &saved {
            if let Some(machine) = server.machine.from_bytes(&saved.data) {
                server.machine = machine;
            }
            server.applied_hash = saved.hash;
        }
        let recovered = Recovered {
            configuration,
            snapshot: saved.map(|saved| saved.snapshot),
            hard_state,
            entries,
        };
        let restarts = server.incarnation - 1;
        let last = server.disk.last();
        let core = match self.edits.recover(config, recovered, server.clock.local(now)) {
            Ok(core) => core,
            Err(why) => {
                // A correct core can always restart from its disk, but a core with a rule switched off
                // sometimes cannot.
                self.record(Some(node), EventKind::CannotStart { why }, causes);
                return;
            }
        };
        server.node = Some(core);
        server.running = Running::Running;
        server.revision = server.revision.saturating_add(1);
        self.fingerprint.row(
            Tag::Start,
            [now.0, u64::from(node.0), restarts, hard_state.term.0],
        );
        if torn {
            self.record(Some(node), EventKind::TornWrite, causes.clone());
        }
        let event = self.record(
            Some(node),
            EventKind::Started {
                restarts,
                term: hard_state.term,
                last,
            },
            causes,
        );
        self.checker.restarted(node);
        self.check_disk_loss(node, event);
        if let Some(violation) = snapshot.and_then(|upto| self.check_state_machine(node, upto)) {
            self.record_violation(node, violation, event);
        }
        self.drain(node, event);
    }

    pub(crate) fn stop(&mut self, node: NodeId, causes: Causes) {
        self.check_requests_of(node, &causes);
        let now = self.now;
        let Some(server) = self.server_mut(node) else {
            return;
        };
        let mut timers: Vec<_> = server.timer.take().map(|timer| timer.key).into_iter().collect();
        timers.extend(
            server
                .snapshot_write
                .as_ref()
                .map(|snapshot_write| snapshot_write.key),
        );
        timers.extend(server.sending.values().map(|sending| sending.key));
        timers.extend(server.loading.values().map(|loading| loading.key));
        let flushes: Vec<_> = server
            .disk
            .queue
            .iter()
            .map(|pending_write| pending_write.key)
            .collect();
        let held: Vec<_> = server.waiting.iter().copied().collect();
        let writes_lost = server.crash();
        server.seen = [0; 5];
        for key in timers.into_iter().chain(flushes) {
            self.queue.remove(key);
        }
        self.fingerprint
            .row(Tag::Stop, [now.0, u64::from(node.0), writes_lost]);
        let event = self.record(Some(node), EventKind::Stopped { writes_lost }, causes);
        if let Some(server) = self.server_mut(node) {
            server.stopped = Some(event);
        }
        self.check_disk_loss(node, event);
        self.repeat_postponed_change(node, event);
        for item in held {
            if let ScheduledEvent::Arrival(name) = item
                && let Some(flight) = self.network.take(name)
            {
                self.lose(&flight, LossReason::Stopped, Some(event));
            }
        }
        self.check_majority();
    }

    /// Resumes a paused node. Events that arrived during the pause are scheduled again for the current time,
    /// in their original order.
    pub(crate) fn resume(&mut self, node: NodeId, causes: Causes) {
        let Some(server) = self.server_mut(node) else {
            return;
        };
        server.running = Running::Running;
        let held: Vec<_> = server.waiting.drain(..).collect();
        let waiting = held.len() as u64;
        let event = self.record(Some(node), EventKind::Resumed { waiting }, causes);
        let mut flushes = 0;
        for item in held {
            let key = self.schedule(self.now, item);
            match item {
                ScheduledEvent::Timer(_) => {
                    if let Some(timer) = self.server_mut(node).and_then(|server| server.timer.as_mut()) {
                        timer.key = key;
                        timer.causes.add(event);
                    }
                }
                ScheduledEvent::Flush(_) => {
                    // Writes complete in order, so the nth `Flush` event that waited belongs to the nth write
                    // in the disk queue.
                    if let Some(pending_write) = self
                        .server_mut(node)
                        .and_then(|server| server.disk.queue.get_mut(flushes))
                    {
                        pending_write.key = key;
                        pending_write.causes.add(event);
                    }
                    flushes += 1;
                }
                ScheduledEvent::Arrival(name) => {
                    if let Some(mut flight) = self.network.take(name) {
                        flight.key = key;
                        self.network.put_in_flight(flight);
                    }
                }
                ScheduledEvent::SnapshotSaved(_) => {
                    if let Some(snapshot_write) = self
                        .server_mut(node)
                        .and_then(|server| server.snapshot_write.as_mut())
                    {
                        snapshot_write.key = key;
                        snapshot_write.causes.add(event);
                    }
                }
                ScheduledEvent::ChunkTimer(_, to) => {
                    let sending = self
                        .server_mut(node)
                        .and_then(|server| server.sending.get_mut(&to));
                    if let Some(sending) = sending {
                        sending.key = key;
                    }
                }
                ScheduledEvent::Load(_, id) => {
                    let loading = self
                        .server_mut(node)
                        .and_then(|server| server.loading.get_mut(&id));
                    if let Some(loading) = loading {
                        loading.key = key;
                        loading.causes.add(event);
                    }
                }
                ScheduledEvent::ClientTimer(_)
                | ScheduledEvent::RecoveryDue(_)
                | ScheduledEvent::SplitStep(_)
                | ScheduledEvent::AnswerDue(..)
                | ScheduledEvent::RoutineWrite(_) => {}
            }
        }
        self.keep_writes_in_order(node, flushes);
    }

    /// Keeps the disk writes in order after a pause. Writes that completed during the pause have just been
    /// scheduled again for the current time. Later writes in the disk queue, from index `first`, may already
    /// have been scheduled for the same time, and would then complete too early. So these later writes are
    /// also scheduled again.
    fn keep_writes_in_order(&mut self, node: NodeId, first: usize) {
        let mut position = first;
        while let Some((key, done)) = self
            .server(node)
            .and_then(|server| server.disk.queue.get(position))
            .map(|pending_write| (pending_write.key, pending_write.done))
            .filter(|(_, done)| *done <= self.now)
        {
            self.queue.remove(key);
            let key = self.schedule(done, ScheduledEvent::Flush(node));
            if let Some(pending_write) = self
                .server_mut(node)
                .and_then(|server| server.disk.queue.get_mut(position))
            {
                pending_write.key = key;
            }
            position += 1;
        }
    }
}
