//! User actions. Each one is checked first, so a refused action changes nothing.

// Without wildcard arms, the compiler reports every `match` that lacks a new action.
#![warn(clippy::wildcard_enum_match_arm)]

mod administration;
mod checks;
pub(super) mod postponed_changes;

use super::Cluster;
use super::journal::{Causes, EventKind, LossReason};
use super::traffic::Writing;
use crate::action::{ActError, Action, Running};
use crate::id::{EventId, MessageId};
use crate::kv::ClientRequest;
use raft::{Envelope, Input, InputError, NodeId};

impl Cluster {
    /// Performs an action at the current time.
    ///
    /// # Errors
    /// Returns the reason if the action is not possible. The cluster is then unchanged.
    pub fn act(&mut self, action: Action) -> Result<EventId, ActError> {
        self.check(&action)?;
        self.switch_to_simulation();
        let action = self.skip_empty_queue(action);
        let event = self.record(None, EventKind::Acted(action.clone()), Causes::NONE);
        let causes = Causes::one(event);
        if action.request().is_none() {
            self.traffic.disturb();
        }
        self.set_deadlines_after(&action, event);
        match action {
            Action::Stop { node } => self.stop(node, causes),
            Action::Restart { node } => self.start(node, causes),
            Action::Pause { node } => {
                if let Some(server) = self.server_mut(node) {
                    server.running = Running::Paused;
                }
                self.record(Some(node), EventKind::Paused, causes);
            }
            Action::Resume { node } => self.resume(node, causes),
            Action::TimeOut { node } => self.input(node, Input::Campaign, event),
            Action::Cut { from, to } => self.cut(from, to, event),
            Action::Mend { from, to } => self.network.set_cut(from, to, None),
            Action::CutBoth { a, b } => {
                self.cut(a, b, event);
                self.cut(b, a, event);
            }
            Action::MendBoth { a, b } => {
                self.network.set_cut(a, b, None);
                self.network.set_cut(b, a, None);
            }
            Action::Partition { groups } => self.partition(&groups, event),
            Action::MendAll => {
                self.for_each_link(|cluster, from, to| cluster.network.set_cut(from, to, None));
            }
            Action::SetLink { from, to, settings } => self.network.set_link_settings(from, to, settings),
            Action::SetAllLinks { settings } => {
                self.for_each_link(|cluster, from, to| cluster.network.set_link_settings(from, to, settings));
            }
            Action::SetDisk { node, settings } => {
                if let Some(server) = self.server_mut(node) {
                    server.disk.settings = settings;
                }
            }
            Action::Submit { node, command } => {
                if let Ok(ask) = ClientRequest::parse(&command) {
                    self.traffic.note_typed(&ask);
                    self.submit(ask, node, causes);
                }
            }
            Action::SubmitOnce { node, command } => {
                if let Ok(ask) = ClientRequest::parse(&command) {
                    self.traffic.note_typed(&ask);
                    self.submit_once(ask, node, event);
                }
            }
            Action::SubmitTo { node, command } => {
                if let Ok(ask) = ClientRequest::parse(&command) {
                    self.traffic.note_typed(&ask);
                    self.submit_pinned(ask, node, causes);
                }
            }
            Action::Enqueue { command } => {
                if let Ok(ask) = ClientRequest::parse(&command) {
                    self.traffic.note_typed(&ask);
                    self.enqueue(ask, event);
                }
            }
            Action::DropMessage { name } => {
                if let Some(flight) = self.network.take(name) {
                    self.queue.remove(flight.key);
                    self.lose(&flight, LossReason::Dropped, Some(event));
                }
            }
            Action::DeliverMessage { name } => {
                if let Some(flight) = self.network.take(name) {
                    self.queue.remove(flight.key);
                    self.arrive(flight, Some(event));
                }
            }
            Action::DuplicateMessage { name } => {
                self.duplicate(name, Some(event));
            }
            Action::DelayMessage { name, by } => self.delay(name, by),
            Action::AddNode => self.add_node(event),
            Action::ChangeMembers { node, change } => self.change_members(node, &change, false, event),
            Action::ChangeMembersChecked { node, change } => self.change_members(node, &change, true, event),
            Action::Configure { node, setting, value } => self.configure(node, setting, value, event),
            Action::Transfer { node, to } => self.transfer(node, to, event),
            Action::TakeSnapshot { node } => self.take_snapshot(node, causes),
            Action::Compact { node } => {
                if let Some(upto) = self.server(node).map(|server| server.disk.snapshot_index()) {
                    self.compact(node, upto, event);
                }
            }
            Action::Suspend { node } => self.input(node, Input::Pause, event),
            Action::Unsuspend { node } => self.input(node, Input::Resume, event),
            Action::ForgetLeader { node } => self.input(node, Input::ForgetLeader, event),
            Action::SetTiming { node, timing } => self.set_timing(node, timing, event),
            Action::ShutDown { node } => self.shut_down(node, event),
            Action::SetClock { node, settings } => {
                self.adjust_clock(node, event, |clock, now| clock.set(now, settings));
            }
            Action::JumpClock { node, by } => {
                self.adjust_clock(node, event, |clock, now| clock.jump(now, by));
            }
            Action::StallDisk { node } => self.stall_disk(node),
            Action::UnstallDisk { node } => self.unstall_disk(node, event),
            Action::FailDisk { node } => self.fail_disk(node, event),
            Action::TearWrite { node } => self.tear_write(node, causes),
            Action::WipeDisk { node } => self.wipe_disk(node, causes),
            Action::AwaitLife { within } => self.await_recovery(within, event),
            Action::StartWriting { pause } => self.start_writing(pause, Writing::Adaptive, event),
            Action::KeepWriting { pause } => self.start_writing(pause, Writing::Steady, event),
            Action::MeasureWrites { pause } => self.start_writing(pause, Writing::Measured, event),
            Action::StopWriting => self.stop_writing(),
            Action::FinishWriting => self.finish_writing(),
            Action::StartFromLogs { logs } => self.start_from_logs(&logs, &causes),
            Action::StartTowardsLogs { logs } => self.start_towards_logs(&logs, &causes),
            Action::EditRule { rule, text } => self.edit_rule(rule, &text),
            Action::Figure2Only => self.choose_figure_2(event),
            Action::SplitClients => self.split_clients(event),
        }
        self.notice_healed_split(event);
        Ok(event)
    }

    /// Delivers a message to its receiver as if it had arrived from the network.
    ///
    /// This is for tests, and for programs that play the role of a node. The message gets a unique name
    /// ([`MessageId::INJECTED`]).
    ///
    /// # Errors
    /// Fails if the sender is not another node of this cluster, if the message has a different cluster id, or
    /// if the receiver is not running.
    pub fn inject(&mut self, envelope: Envelope) -> Result<EventId, ActError> {
        let (from, node) = (envelope.from, envelope.to);
        self.check_node(node)?;
        self.check_node(from)?;
        self.check_running(node, "a message", "running", |running| {
            running == Running::Running
        })?;
        let ours = raft::ClusterId(1);
        if envelope.cluster != ours {
            let error = InputError::ForeignCluster {
                theirs: envelope.cluster,
                ours,
            };
            return Err(ActError::Refused {
                node,
                error: error.into(),
            });
        }
        if from == node {
            return Err(ActError::Refused {
                node,
                error: InputError::BadSender { from }.into(),
            });
        }
        let name = self.network.next_injected_id(from.into(), node.into());
        let content = super::network::Content::Raft(envelope.clone());
        let packet = super::network::packet(name, &content);
        let event = self.record(Some(node), EventKind::Delivered(packet), Causes::NONE);
        self.input(node, Input::Message(envelope), event);
        Ok(event)
    }

    /// Cuts a link in one direction. The messages on it are lost.
    fn cut(&mut self, from: NodeId, to: NodeId, event: EventId) {
        if self.network.is_cut(from, to) {
            return;
        }
        self.network.set_cut(from, to, Some(event));
        for name in self.network.on_link(from, to) {
            self.lose_on_cut_link(name, event);
        }
    }

    fn lose_on_cut_link(&mut self, name: MessageId, event: EventId) {
        // A message that waits for a paused node has already left the link, so the cut does not affect it.
        let arrived = self.network.get(name).is_some_and(|flight| flight.arrived);
        if !arrived && let Some(flight) = self.network.take(name) {
            self.queue.remove(flight.key);
            self.lose(&flight, LossReason::Cut, Some(event));
        }
    }

    fn partition(&mut self, groups: &[Vec<NodeId>], event: EventId) {
        let side = |node: NodeId| groups.iter().position(|group| group.contains(&node));
        self.for_each_link(|cluster, from, to| {
            if side(from) != side(to) {
                cluster.cut(from, to, event);
            }
        });
    }

    fn for_each_link(&mut self, mut change: impl FnMut(&mut Self, NodeId, NodeId)) {
        for from in self.ids() {
            for to in self.ids().filter(|to| *to != from) {
                change(self, from, to);
            }
        }
    }
}
