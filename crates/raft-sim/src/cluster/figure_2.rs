//! Runs the cluster by figure 2 of the paper only, without the extensions of the core.

use super::Cluster;
use super::actions::postponed_changes::PostponedChange;
use super::journal::{Packet, PacketKind};
use crate::action::ActError;
use crate::id::EventId;
use raft::{Config, Input, Instant, MessageKind, Variant};

#[derive(Clone, Debug, Default)]
pub(super) struct Figure2 {
    pub(super) is_chosen: bool,
    /// `true` while a node handles an AppendEntries without entries.
    pub(super) is_at_heartbeat: bool,
    pub(super) postponed_changes: Vec<PostponedChange>,
}

impl Cluster {
    /// Returns `true` if the run has begun with [`Action::Figure2Only`](crate::Action::Figure2Only).
    #[must_use]
    pub const fn is_figure_2_only(&self) -> bool {
        self.figure_2.is_chosen
    }

    pub(super) fn check_figure_2(&self) -> Result<(), ActError> {
        let is_new = self.events == 0 && self.now == Instant::ZERO && !self.is_real();
        if !is_new || self.is_figure_2_only() {
            return Err(ActError::Figure2NeedsNewCluster);
        }
        if self.settings.reads.lease || self.ids().any(|node| self.config_of(node).lease_reads) {
            return Err(ActError::Figure2HasNoLeases);
        }
        Ok(())
    }

    pub(super) fn choose_figure_2(&mut self, event: EventId) {
        self.figure_2.is_chosen = true;
        for node in self.ids() {
            if let Some(core) = self.core(node) {
                let config = Config {
                    variant: self.variant(),
                    ..core.config().clone()
                };
                self.input(node, Input::Reconfigure(Box::new(config)), event);
            }
        }
    }

    pub(super) const fn variant(&self) -> Variant {
        if self.is_figure_2_only() {
            Variant::Figure2Only
        } else {
            Variant::WithExtensions
        }
    }

    /// In figure 2, a heartbeat is an AppendEntries without entries. Its packet, and that of a reply which accepts it at
    /// once, get the kinds of a heartbeat. So all that draws, paces or tells a run treats both Rafts alike.
    pub(super) fn mark_heartbeat(&self, packet: Packet) -> Packet {
        let kind = match packet.kind {
            _ if !self.is_figure_2_only() => return packet,
            PacketKind::Raft(MessageKind::AppendEntries) if packet.entries == 0 => MessageKind::Heartbeat,
            PacketKind::Raft(MessageKind::AppendEntriesReply)
                if self.figure_2.is_at_heartbeat && !packet.refusal =>
            {
                MessageKind::HeartbeatReply
            }
            _ => return packet,
        };
        Packet {
            kind: PacketKind::Raft(kind),
            ..packet
        }
    }
}
