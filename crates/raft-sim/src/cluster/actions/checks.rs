//! Checks whether an action is currently possible, without changing the cluster.

use super::administration::propose_change;
use crate::action::{ActError, Action, Lacking, Refusal, Running};
use crate::cluster::Cluster;
use crate::id::MessageId;
use crate::kv::ClientRequest;
use crate::settings::{NodeSetting, Settings, SettingsError, check_span};
use crate::traffic::PAUSE_MIN;
use raft::{Change, ChangeError, Index, Input, InputError, Micros, NodeId, Ticket};

/// Checks the length of a delay or clock jump.
fn check_delay(by: Micros) -> Result<(), SettingsError> {
    check_span("by", by, Micros(1), Settings::DELAY_MAX)
}

impl Cluster {
    pub(crate) fn check(&self, action: &Action) -> Result<(), ActError> {
        let running = |running| running == Running::Running;
        match action {
            Action::Stop { node } => self.check_running(*node, "stop", "running or paused", |state| {
                state != Running::Stopped
            }),
            Action::Restart { node } => {
                self.check_running(*node, "restart", "stopped", |state| state == Running::Stopped)
            }
            Action::Pause { node } => self.check_running(*node, "pause", "running", running),
            Action::Resume { node } => {
                self.check_running(*node, "resume", "paused", |state| state == Running::Paused)
            }
            Action::TimeOut { node } => {
                self.check_running(*node, "time out", "running", running)?;
                // Refuse the action only for these two errors. If the core returns another error, the action
                // is recorded but has no effect.
                let refusal = self.attempt(*node, |core, now| Ok(core.handle(now, Input::Campaign)?));
                match refusal {
                    Err(ActError::Refused {
                        error: Refusal::Input(InputError::AlreadyLeader | InputError::LeasePromised),
                        ..
                    }) => refusal,
                    _ => Ok(()),
                }
            }
            Action::Cut { from, to } | Action::Mend { from, to } => self.check_link(*from, *to),
            Action::CutBoth { a, b } | Action::MendBoth { a, b } => self.check_link(*a, *b),
            Action::Partition { groups } => {
                let mut seen = Vec::new();
                for node in groups.iter().flatten() {
                    self.check_node(*node)?;
                    if seen.contains(node) {
                        return Err(ActError::InTwoGroups { node: *node });
                    }
                    seen.push(*node);
                }
                Ok(())
            }
            Action::SetLink { from, to, settings } => {
                self.check_link(*from, *to)?;
                Ok(settings.validate()?)
            }
            Action::SetAllLinks { settings } => Ok(settings.validate()?),
            Action::SetDisk { node, settings } => {
                self.check_node(*node)?;
                Ok(settings.validate()?)
            }
            Action::Submit { node, command }
            | Action::SubmitOnce { node, command }
            | Action::SubmitTo { node, command } => {
                self.check_node(*node)?;
                ClientRequest::parse(command)?;
                Ok(())
            }
            Action::Enqueue { command } => Ok(ClientRequest::parse(command).map(drop)?),
            Action::DropMessage { name }
            | Action::DeliverMessage { name }
            | Action::DuplicateMessage { name } => self.check_in_flight(*name),
            Action::DelayMessage { name, by } => {
                self.check_in_flight(*name)?;
                Ok(check_delay(*by)?)
            }
            Action::AddNode if self.nodes() >= Settings::NODES_MAX => {
                Err(ActError::TooManyNodes { nodes: self.nodes() })
            }
            Action::AddNode
            | Action::MendAll
            | Action::StopWriting
            | Action::FinishWriting
            | Action::SplitClients => Ok(()),
            Action::StartFromLogs { logs } | Action::StartTowardsLogs { logs } => self.check_logs(logs),
            Action::Figure2Only => self.check_figure_2(),
            Action::EditRule { rule, text } => self.check_edit(*rule, text),
            Action::StartWriting { pause }
            | Action::KeepWriting { pause }
            | Action::MeasureWrites { pause } => {
                Ok(check_span("pause", *pause, PAUSE_MIN, Settings::DELAY_MAX)?)
            }
            Action::ChangeMembers { node, change } => self.check_change(*node, change, false),
            Action::ChangeMembersChecked { node, change } => self.check_change(*node, change, true),
            Action::Configure { node, setting, value } => self.check_setting(*node, *setting, *value),
            Action::Transfer { node, to } => {
                self.check_running(*node, "a transfer of leadership", "running", running)?;
                self.check_node(*to)?;
                self.attempt(*node, |core, now| Ok(core.transfer_leadership(now, *to)?))
            }
            Action::TakeSnapshot { node } => self.check_snapshot(*node),
            Action::Compact { node } => self.check_compaction(*node),
            Action::Suspend { node } => {
                self.check_running(*node, "suspend", "running", running)?;
                self.attempt(*node, |core, now| Ok(core.handle(now, Input::Pause)?))
            }
            Action::Unsuspend { node } => {
                self.check_running(*node, "unsuspend", "running", running)?;
                self.attempt(*node, |core, now| Ok(core.handle(now, Input::Resume)?))
            }
            Action::ForgetLeader { node } => {
                self.check_running(*node, "forget the leader", "running", running)?;
                self.attempt(*node, |core, now| Ok(core.handle(now, Input::ForgetLeader)?))
            }
            Action::ShutDown { node } => self.check_running(*node, "shut down", "running", running),
            Action::SetTiming { node, timing } => {
                self.check_node(*node)?;
                timing.validate()?;
                let config = self.config_with(*node, *timing);
                config.validate().map_err(SettingsError::from)?;
                Ok(())
            }
            Action::SetClock { node, settings } => {
                self.check_node(*node)?;
                Ok(settings.validate()?)
            }
            Action::AwaitLife { within } => Ok(check_span(
                "within",
                *within,
                Micros::from_millis(1),
                Settings::ELECTION_MAX,
            )?),
            Action::JumpClock { node, by } => {
                self.check_node(*node)?;
                Ok(check_delay(*by)?)
            }
            Action::TearWrite { node } => self.check_torn_write(*node),
            Action::WipeDisk { node } => self.check_node(*node),
            Action::StallDisk { node } => self.check_disk(*node, false),
            Action::UnstallDisk { node } => self.check_disk(*node, true),
            Action::FailDisk { node } => {
                self.check_running(*node, "a failing disk", "running", running)?;
                self.attempt(*node, |core, now| Ok(core.handle(now, Input::PersistFailed)?))
            }
        }
    }

    fn check_change(&self, node: NodeId, change: &Change, is_checked: bool) -> Result<(), ActError> {
        self.check_running(node, "a change of the members", "running", |state| {
            state == Running::Running
        })?;
        for step in change.nodes() {
            self.check_node(step)?;
        }
        let can_wait = self.can_postpone_change(node);
        self.attempt(node, |core, now| {
            match propose_change(core, now, Ticket(0), change, is_checked) {
                Err(ChangeError::TermNotCommitted { .. }) if can_wait => Ok(()),
                result => Ok(result.map(drop)?),
            }
        })
    }

    fn check_setting(&self, node: NodeId, setting: NodeSetting, value: u64) -> Result<(), ActError> {
        self.check_node(node)?;
        setting.check(value)?;
        let mut config = self.config_of(node);
        setting.set(&mut config, value);
        if config.lease_reads && self.is_figure_2_only() {
            return Err(ActError::LeasesNeedExtensions);
        }
        Ok(config.validate().map_err(SettingsError::from)?)
    }

    fn check_snapshot(&self, node: NodeId) -> Result<(), ActError> {
        self.check_running(node, "a snapshot", "running", |state| state == Running::Running)?;
        let new = self.server(node).is_some_and(|server| {
            let applied = server
                .node
                .as_ref()
                .map_or(Index::ZERO, raft::Node::applied_index);
            server.snapshot_write.is_none() && applied > server.disk.snapshot_index()
        });
        let lacks = Lacking::Applied;
        if new {
            Ok(())
        } else {
            Err(ActError::NothingNew { node, lacks })
        }
    }

    fn check_compaction(&self, node: NodeId) -> Result<(), ActError> {
        self.check_running(node, "compaction", "running", |state| state == Running::Running)?;
        let new = self.server(node).is_some_and(|server| {
            let base = server
                .node
                .as_ref()
                .map_or(Index::ZERO, |core| core.log().base().index);
            server.disk.snapshot_index() > base
        });
        let lacks = Lacking::Entries;
        if new {
            Ok(())
        } else {
            Err(ActError::NothingNew { node, lacks })
        }
    }

    fn check_torn_write(&self, node: NodeId) -> Result<(), ActError> {
        self.check_running(node, "a torn write", "running or paused", |state| {
            state != Running::Stopped
        })?;
        let writes = self
            .server(node)
            .is_some_and(|server| !server.disk.queue.is_empty());
        let lacks = Lacking::Writes;
        if writes {
            Ok(())
        } else {
            Err(ActError::NothingNew { node, lacks })
        }
    }

    /// Tries an action on a clone of the node's core, so that the cluster does not change.
    fn attempt(
        &self,
        node: NodeId,
        action: impl FnOnce(&mut raft::Node, raft::Instant) -> Result<(), Refusal>,
    ) -> Result<(), ActError> {
        let Some(server) = self.server(node) else {
            return Ok(());
        };
        let Some(mut core) = server.node.clone() else {
            return Ok(());
        };
        action(&mut core, server.clock.local(self.now)).map_err(|error| ActError::Refused { node, error })
    }

    fn check_in_flight(&self, name: MessageId) -> Result<(), ActError> {
        match self.network.get(name) {
            Some(flight) if !flight.arrived => Ok(()),
            _ => Err(ActError::NotOnItsWay { name }),
        }
    }

    fn check_disk(&self, node: NodeId, stalled: bool) -> Result<(), ActError> {
        self.check_node(node)?;
        match self.server(node) {
            Some(server) if server.disk.stalled != stalled => Err(ActError::Disk {
                node,
                stalled: server.disk.stalled,
            }),
            _ => Ok(()),
        }
    }

    pub(crate) fn check_node(&self, node: NodeId) -> Result<(), ActError> {
        match self.running(node) {
            Some(_) => Ok(()),
            None => Err(ActError::UnknownNode {
                node,
                nodes: self.nodes(),
            }),
        }
    }

    fn check_link(&self, from: NodeId, to: NodeId) -> Result<(), ActError> {
        self.check_node(from)?;
        self.check_node(to)?;
        if from == to {
            return Err(ActError::NoLink { node: from });
        }
        Ok(())
    }

    pub(crate) fn check_running(
        &self,
        node: NodeId,
        action: &'static str,
        needed: &'static str,
        fits: impl Fn(Running) -> bool,
    ) -> Result<(), ActError> {
        self.check_node(node)?;
        match self.running(node) {
            Some(state) if !fits(state) => Err(ActError::WrongState {
                node,
                state,
                action,
                needed,
            }),
            _ => Ok(()),
        }
    }
}
