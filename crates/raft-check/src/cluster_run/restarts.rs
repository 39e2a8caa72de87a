//! Crashes the nodes of a cluster run, and starts them again from what they have persisted.

use crate::cluster_run::{Faults, NODES, Run};
use crate::message::{Endpoint, Meaning};
use crate::nodes::Problem;
use crate::spelling::Ability;
use serde_json::json;
use std::time::Duration;

/// Where a node is between two crashes.
#[derive(Default)]
pub(super) struct Incarnation {
    /// The event that has asked for its persistent state, until it has answered.
    crash: Option<usize>,
    /// The first event of its present process.
    pub(super) first_event: usize,
    /// Until then it is cut off, so that no late reply to the earlier process reaches it.
    cut_off_until: Duration,
}

impl Run<'_> {
    pub(super) fn crash_random_nodes(&mut self) {
        if self.faults == Faults::Network || !self.spelling.has(Ability::Persists) {
            return;
        }
        let random_node = self.random.usize(..NODES);
        let nodes = match self.random.u32(..6) {
            0 => Vec::from_iter(0..NODES),
            1 => vec![random_node],
            2 => vec![self.rules.leader.unwrap_or(random_node)],
            _ => Vec::new(),
        };
        for node in nodes {
            self.crash(node);
        }
    }

    pub(super) fn crash(&mut self, node: usize) {
        if self.incarnations[node].crash.is_none() {
            let request = self
                .wire
                .control(node, json!({ "type": "crash" }), Meaning::Restart);
            self.incarnations[node].crash = Some(request);
        }
    }

    pub(super) fn is_after_crash(&self, number: usize) -> bool {
        let Endpoint::Node(node) = self.wire.event(number).from else {
            return false;
        };
        self.incarnations[node].crash.is_some() || number < self.incarnations[node].first_event
    }

    /// Handles a message of a process that has crashed. Returns the messages that have come during its restart.
    pub(super) fn handle_crash(&mut self, number: usize) -> Result<Vec<usize>, Problem> {
        let event = &mut self.wire.transcript.events[number];
        match (event.from, &event.meaning) {
            (Endpoint::Node(node), Meaning::Answer(asked, _))
                if self.incarnations[node].crash == Some(*asked) =>
            {
                let state = event.body()["state"].take();
                self.wire.start(node)?;
                self.rules.restart(node);
                let first_event = self.wire.transcript.events.len();
                let sent = self.wire.init(&[node], &state)?;
                self.incarnations[node] = Incarnation {
                    crash: None,
                    first_event,
                    cut_off_until: self.wire.now() + self.spelling.timeout / 2,
                };
                self.schedule_snapshots(node);
                Ok(sent)
            }
            // It may rest on something that was persisted after the state was copied.
            _ => {
                event.meaning = Meaning::Other;
                Ok(Vec::new())
            }
        }
    }

    /// Returns whether a message, or the request that it answers, is from before the restart of either end.
    pub(super) fn is_lost_in_crash(&self, number: usize) -> bool {
        let event = self.wire.event(number);
        let first = event
            .reply()
            .filter(|reply| reply.is_paired)
            .map_or(number, |reply| reply.request);
        [event.from, event.to].into_iter().any(|endpoint| match endpoint {
            Endpoint::Node(node) => {
                let incarnation = &self.incarnations[node];
                incarnation.crash.is_some()
                    || first < incarnation.first_event
                    || self.wire.now() < incarnation.cut_off_until
            }
            _ => false,
        })
    }
}
