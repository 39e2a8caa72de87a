//! Conditions on why an event happened, such as `A steps down because A hears a heartbeat`.

use crate::event::EVENTS;
use crate::node_ref::{NodeNames, NodeRef};
use raft_sim::{Cluster, EventId, EventKind, Record};

/// An event and its cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Because {
    pub(crate) effect: EventPattern,
    pub(crate) cause: EventPattern,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct EventPattern {
    /// `None` for any node.
    pub(crate) who: Option<NodeRef>,
    /// The index in `EVENTS`.
    pub(crate) what: usize,
}

impl Because {
    /// Only the effect must have happened after `since`. Of several effects, the first one counts.
    pub(crate) fn is_met(&self, cluster: &Cluster, since: EventId, names: &NodeNames) -> bool {
        let is_effect = |record: &&Record| self.effect.matches(record, cluster, names);
        let effect = cluster.journal().since(since).find(is_effect);
        effect.is_some_and(|effect| self.explains(effect, cluster, names))
    }

    /// Returns `true` if this record is the effect, and the cause has led to it.
    pub(crate) fn explains(&self, effect: &Record, cluster: &Cluster, names: &NodeNames) -> bool {
        if !self.effect.matches(effect, cluster, names) {
            return false;
        }
        let journal = cluster.journal();
        let chain = causal_chain(cluster, effect);
        // The journal's causes are the inputs of nodes. A node's decision is not on the chain, but its input is.
        let has_led_to_effect = |record: &Record| match record.what {
            EventKind::Node(_) => record.causes.as_slice().iter().any(|input| chain.contains(input)),
            _ => chain.contains(&record.id),
        };
        journal
            .since(chain.iter().copied().min().unwrap_or(effect.id))
            .take_while(|record| record.id <= effect.id)
            .any(|record| self.cause.matches(record, cluster, names) && has_led_to_effect(record))
    }
}

impl EventPattern {
    pub(crate) fn matches(&self, record: &Record, cluster: &Cluster, names: &NodeNames) -> bool {
        let node = super::at(&record.what, record.node);
        let is_there = |who| names.find(who, cluster).is_ok_and(|who| node == Some(who));
        EVENTS[self.what].matches(record) && self.who.as_ref().is_none_or(is_there)
    }
}

/// Returns the direct and indirect causes. They end at a timer: the heartbeat that set it did not cause the timeout.
fn causal_chain(cluster: &Cluster, effect: &Record) -> Vec<EventId> {
    let mut chain = effect.causes.as_slice().to_vec();
    let mut visited = 0;
    while let Some(&event) = chain.get(visited) {
        visited += 1;
        let record = cluster.journal().get(event);
        let record = record.filter(|record| !matches!(record.what, EventKind::TimerFired));
        for cause in record.map_or(&[][..], |record| record.causes.as_slice()) {
            if !chain.contains(cause) {
                chain.push(*cause);
            }
        }
    }
    chain
}
