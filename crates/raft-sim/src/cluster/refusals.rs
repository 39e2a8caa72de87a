//! Tells a refusal of entries from its repetition. A heartbeat of Figure 2 repeats the request that is under way.

use super::Cluster;
use super::journal::{EventKind, Record};
use crate::id::EventId;
use raft::{Event, Index, NodeId};

/// A follower's latest refusal that was news, as long as its log and its leader stay the same.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Refusal {
    previous: Index,
    event: EventId,
}

impl Cluster {
    /// Must be called for each event of a node.
    pub(super) fn note_refusal(&mut self, node: NodeId, what: &Event, event: EventId) {
        let walks_back = self.is_figure_2_only();
        let Some(server) = self.servers.get_mut(node.0 as usize - 1) else {
            return;
        };
        match what {
            Event::AppendRefused { previous, .. } => {
                // The next request can overtake a repetition.
                let repeats = |last: Refusal| {
                    previous.index == last.previous || walks_back && previous.index > last.previous
                };
                if !server.refusal.is_some_and(repeats) {
                    let previous = previous.index;
                    server.refusal = Some(Refusal { previous, event });
                }
            }
            Event::Appended { .. } | Event::Truncated { .. } | Event::FollowsLeader { .. } => {
                server.refusal = None;
            }
            _ => {}
        }
    }

    /// Returns `true` if this record of the latest step is a refusal of entries that only repeats the node's last one.
    #[must_use]
    pub fn repeats_refusal(&self, record: &Record) -> bool {
        let server = self.servers.iter().find(|server| Some(server.id) == record.node);
        matches!(record.what, EventKind::Node(Event::AppendRefused { .. }))
            && (server.and_then(|server| server.refusal)).is_some_and(|last| last.event < record.id)
    }
}
