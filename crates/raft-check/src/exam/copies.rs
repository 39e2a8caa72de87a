//! Lets the program play its own peer: a fresh copy with the peer's log gives the reply, with the program's own hints.

use crate::json::{parts, set};
use crate::message::Entry;
use crate::nodes::{Launch, Problem};
use crate::probe::{Reaction, probe_node_copy};
use crate::spelling::{Sample, Spelling};

/// The limit for one exam.
const NODE_COPIES_MAX: usize = 60;
/// A follower may delete entries when it refuses, so its next reply to the same request can differ.
const DELIVERIES_MAX: usize = 4;

/// What copies have replied so far. Each costs a process, so all attempts at an exam share them.
#[derive(Default)]
pub(super) struct NodeCopies(Vec<(Sample, usize, Reaction)>);

impl NodeCopies {
    /// `conflicts` are the requests that peers have refused for a conflict so far, with this one.
    pub(super) fn reaction_to(
        &mut self,
        launch: &dyn Launch,
        spelling: &Spelling,
        nodes: usize,
        sample: &Sample,
        conflicts: &[Sample],
    ) -> Result<Reaction, Problem> {
        let deliveries = conflicts
            .iter()
            .filter(|known| is_equivalent(known, sample))
            .count()
            .clamp(1, DELIVERIES_MAX);
        let Some((known, _, reaction)) = self
            .0
            .iter()
            .find(|(known, count, _)| *count == deliveries && is_equivalent(known, sample))
        else {
            if self.0.len() == NODE_COPIES_MAX {
                return Ok(Reaction::Unusable);
            }
            let reaction = probe_node_copy(launch, spelling, nodes, sample, deliveries)?;
            self.0.push((sample.clone(), deliveries, reaction.clone()));
            return Ok(reaction);
        };
        let mut reaction = reaction.clone();
        let written = |sample| {
            spelling
                .writer
                .reply(&spelling.reader, sample)
                .map(|written| written.body)
        };
        // The checker's own replies to the two differ only in what they repeat from the request, such as its id.
        if let (Reaction::Reply(body), Some(old), Some(new)) =
            (&mut reaction, written(known), written(sample))
        {
            for (pointer, value) in parts(&new) {
                if !value.is_object() && old.pointer(&pointer) != Some(value) {
                    set(body, &pointer, value.clone());
                }
            }
        }
        Ok(reaction)
    }
}

fn is_equivalent(a: &Sample, b: &Sample) -> bool {
    let facts = |sample: &Sample| {
        let terms = |entries: &[Entry]| entries.iter().map(|entry| entry.term).collect::<Vec<_>>();
        let request = &sample.request;
        let peer = (
            sample.from,
            sample.term,
            terms(&sample.log),
            sample.commit,
            sample.snapshot,
        );
        (peer, request.kind, request.to_string(), terms(&request.entries))
    };
    facts(a) == facts(b)
}
