//! Checks that a cluster agrees again once the faults have ended.
//!
//! A correct leader may repair a log by one entry for each heartbeat, so the limit is on the time without progress.

use crate::cluster_run::{Abort, Fault, NODES, Run, Violation};
use crate::message::{Answer, Endpoint, Kind, Meaning, Request};
use crate::trace::node_letter;
use crate::wire::Event;
use std::collections::{BTreeMap, BTreeSet};

/// Later leaders get no write of their own, so that endless elections do not count as progress.
const LEADERS_MAX: usize = 6;

impl Run<'_> {
    pub(super) fn recover(&mut self) -> Result<(), Abort> {
        self.fault = Fault::None;
        // Until now, a late checker was only one more fault.
        self.was_late |= self.has_been_late();
        let (first, limit) = (self.wire.transcript.events.len(), 2 * self.spelling.overdue());
        let ends = self
            .wire
            .transcript
            .events
            .iter()
            .filter_map(|event| Some(event.request()?.end()));
        // The writes from now on make no progress by themselves.
        let mut last_index = ends.max().unwrap_or(0);
        let (last_value, mut earlier_writes) = (self.value, BTreeSet::new());
        let (mut seen, mut checked, mut confirmed) = (BTreeSet::new(), first, None);
        let (mut progress, mut next_write) = (self.wire.now(), self.wire.now());
        let (mut writes, mut led_terms, mut served_terms) = (BTreeMap::new(), BTreeSet::new(), 0);
        while self.wire.now() < progress + limit {
            if self.wire.now() >= next_write {
                // Without a no-op, a new leader commits old entries only with a new one (§5.4.2).
                if confirmed.is_none() || served_terms < led_terms.len().min(LEADERS_MAX) {
                    served_terms = if confirmed.is_some() { led_terms.len() } else { 1 };
                    self.value += 1;
                    let node = self.rules.leader.unwrap_or(self.random.usize(..NODES));
                    writes.insert(self.wire.write(node, self.value), self.value);
                }
                next_write = self.wire.now() + self.spelling.timeout;
            }
            self.step(next_write)?;
            for event in &self.wire.transcript.events[checked..] {
                let led = event.request().filter(|request| request.kind.is_from_leader());
                led_terms.extend(led.map(|request| request.term));
                // A slow leader may have a backlog of earlier writes that it has not sent yet.
                for (index, entry) in event.request().into_iter().flat_map(Request::numbered) {
                    if entry
                        .value
                        .is_some_and(|value| value <= last_value && earlier_writes.insert(value))
                    {
                        last_index = last_index.max(index);
                    }
                }
                let progress_key = match &event.meaning {
                    Meaning::Answer(asked, Answer::Written) => {
                        confirmed = confirmed.or(writes.get(asked).copied());
                        None
                    }
                    Meaning::Request(request)
                        if request.kind == Kind::Append
                            && (request.index <= last_index || confirmed.is_some()) =>
                    {
                        Some((event.from, event.to, request.index))
                    }
                    Meaning::Applied(index, _) if *index <= last_index || confirmed.is_some() => {
                        Some((event.from, event.to, *index))
                    }
                    _ => None,
                };
                if progress_key.is_some_and(|progress_key| seen.insert(progress_key)) {
                    progress = event.at;
                }
            }
            checked = self.wire.transcript.events.len();
            if confirmed.is_some_and(|value| self.rules.node_missing_write(value).is_none()) {
                return Ok(());
            }
        }
        if self.has_been_late() {
            return Err(Abort::Late);
        }
        let behind = confirmed.and_then(|value| self.rules.node_missing_write(value));
        let what = behind.map_or("no write was confirmed".to_owned(), |node| {
            format!("{}'s service did not get the last write", node_letter(node))
        });
        let is_shown = |event: &Event| {
            (event.request().is_some() || event.reply().is_some())
                && behind.is_none_or(|node| [event.from, event.to].contains(&Endpoint::Node(node)))
        };
        let events = &self.wire.transcript.events;
        Err(Abort::Stuck(Box::new(Violation {
            title: "A cluster agrees again when the faults have ended",
            section: "§5.5",
            card: None,
            reason: format!(
                "All nodes ran and no message was lost, but {what}. Nothing moved for {} s.",
                limit.as_secs()
            ),
            events: (first..events.len())
                .rev()
                .filter(|number| is_shown(&events[*number]))
                .take(8)
                .collect(),
            index: None,
        })))
    }
}
