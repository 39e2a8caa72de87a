//! The properties of Figure 3, as far as messages show them.

use crate::cluster_run::{NODES, Violation};
use crate::message::{Endpoint, Entry, Kind, Meaning, Request};
use crate::trace::node_letter;
use crate::wire::Transcript;
use std::collections::BTreeMap;

/// Each fact is kept with the event that has shown it.
#[derive(Default)]
pub(super) struct Rules {
    /// The node that has last acted as the leader of the highest term.
    pub(super) leader: Option<usize>,
    leaders: BTreeMap<i64, (usize, usize)>,
    /// The candidate and the two events of each vote, by voter and term.
    votes: BTreeMap<(usize, i64), (Endpoint, [usize; 2])>,
    /// The highest term that has been delivered to each node.
    highest_term_seen: [i64; NODES],
    /// The term before each entry, and its value, by index and term.
    entries: BTreeMap<(i64, i64), (i64, Option<i64>, usize)>,
    /// The term of the entry that the leader of a term has at an index, by that term and index.
    logs: BTreeMap<(i64, i64), (i64, usize)>,
    /// The last index that each node has confirmed in a term.
    confirmed: BTreeMap<i64, [i64; NODES]>,
    /// The highest index that the confirmations allow a leader to commit.
    max_allowed_commit: i64,
    /// For each index that a leader has announced as committed: its term, that leader's term, and two events.
    committed: BTreeMap<i64, (i64, i64, [usize; 2])>,
    applied: BTreeMap<i64, (Option<i64>, usize)>,
    last_applied: [Option<(i64, usize)>; NODES],
    /// A node that has restarted goes on after its snapshot, wherever that ends.
    has_restarted: [bool; NODES],
    /// The index of the snapshot that each node has restored last.
    restored: [i64; NODES],
    may_skip_first: bool,
    /// Some replies do not name their requests.
    has_unpaired_replies: bool,
    /// The appends that were delivered, but are not counted as confirmed.
    delivered: Vec<usize>,
}

type CheckResult = Result<(), Violation>;

fn violation(title: &'static str, section: &'static str, reason: String, events: &[usize]) -> Violation {
    Violation {
        title,
        section,
        card: None,
        reason,
        events: events.to_vec(),
        index: None,
    }
}

impl Violation {
    fn at(self, index: i64, card: Option<&'static str>) -> CheckResult {
        Err(Self {
            index: Some(index),
            card,
            ..self
        })
    }
}

impl Rules {
    pub(super) fn new(may_skip_first: bool) -> Self {
        Self {
            may_skip_first,
            ..Self::default()
        }
    }

    pub(super) fn deliver(&mut self, transcript: &Transcript, number: usize) {
        let event = &transcript.events[number];
        let Endpoint::Node(to) = event.to else { return };
        let term = match &event.meaning {
            Meaning::Request(request) if request.kind != Kind::PreVote => Some(request.term),
            Meaning::Reply(reply) => reply.term,
            _ => None,
        };
        self.highest_term_seen[to] = self.highest_term_seen[to].max(term.unwrap_or(0));
        self.delivered.extend(event.request().map(|_| number));
    }

    pub(super) const fn restart(&mut self, node: usize) {
        (
            self.last_applied[node],
            self.restored[node],
            self.has_restarted[node],
        ) = (None, 0, true);
    }

    /// Returns the first event after this one in which another node has taken the lead.
    pub(super) fn change_of_leader(&self, after: usize) -> Option<usize> {
        let mut pairs = self.leaders.values().zip(self.leaders.values().skip(1));
        pairs.find_map(|((old, _), (new, event))| (old != new && *event > after).then_some(*event))
    }

    /// Returns a node that has not applied this write, although another one has.
    pub(super) fn node_missing_write(&self, value: i64) -> Option<usize> {
        let (index, _) = self
            .applied
            .iter()
            .find(|(_, (known, _))| *known == Some(value))?;
        (self.last_applied.iter()).position(|last| last.is_none_or(|(last, _)| last < *index))
    }

    /// Checks a message that a node has just sent.
    pub(super) fn check(&mut self, transcript: &Transcript, number: usize) -> CheckResult {
        let event = &transcript.events[number];
        let Endpoint::Node(from) = event.from else {
            return Ok(());
        };
        match &event.meaning {
            Meaning::Request(request) if request.kind.is_from_leader() => {
                self.check_leader(from, request.term, number)?;
                // A deposed leader may still send what it had prepared, from a log that has changed since.
                if self.highest_term_seen[from] <= request.term {
                    self.check_entries(from, request, number)?;
                }
                self.check_commit(transcript, from, request, number)
            }
            Meaning::Reply(reply) => {
                self.has_unpaired_replies |= !reply.is_paired;
                let Some((asked, request)) = transcript.asked(reply).filter(|_| reply.is_paired) else {
                    return Ok(());
                };
                if reply.is_success != Some(false) {
                    self.confirm(from, request);
                }
                if request.kind == Kind::Vote && reply.is_success == Some(true) {
                    self.check_vote(from, asked.from, request.term, [reply.request, number])?;
                }
                Ok(())
            }
            Meaning::Applied(index, value) => self.check_applied(from, *index, *value, number),
            Meaning::Restored(index) => {
                let (applied, before) = self.last_applied[from]
                    .replace((*index, number))
                    .unwrap_or((0, number));
                self.restored[from] = *index;
                event.snapshot_problem(applied).map_or(Ok(()), |text| {
                    let title = "A snapshot only moves the service forward, with the leader's data";
                    violation(
                        title,
                        "§7",
                        format!("{}'s Raft {text}.", node_letter(from)),
                        &[before, number],
                    )
                    .at(*index, None)
                })
            }
            _ => Ok(()),
        }
    }

    fn check_leader(&mut self, node: usize, term: i64, number: usize) -> CheckResult {
        let (first, event) = *self.leaders.entry(term).or_insert((node, number));
        self.leader = self.leaders.last_key_value().map(|(_, (leader, _))| *leader);
        if first == node {
            return Ok(());
        }
        let reason = format!(
            "{} and {} both acted as the leader of term {term}. Either both were elected, or a deposed leader has sent \
             this with its new term.",
            node_letter(first),
            node_letter(node)
        );
        Err(Violation {
            card: Some("double-vote"),
            ..violation(
                "Election Safety: a term has at most one leader",
                "§5.2",
                reason,
                &[event, number],
            )
        })
    }

    fn check_vote(
        &mut self,
        voter: usize,
        candidate: Endpoint,
        term: i64,
        events: [usize; 2],
    ) -> CheckResult {
        let (first, earlier) = *self.votes.entry((voter, term)).or_insert((candidate, events));
        if first == candidate {
            return Ok(());
        }
        let reason = format!("{} voted for two candidates in term {term}.", node_letter(voter));
        Err(Violation {
            card: Some("double-vote"),
            ..violation(
                "A node votes once in each term",
                "§5.2",
                reason,
                &[earlier, events].concat(),
            )
        })
    }

    fn check_entries(&mut self, leader: usize, request: &Request, number: usize) -> CheckResult {
        let (name, mut before) = (
            node_letter(leader),
            if request.index == 0 { 0 } else { request.log_term },
        );
        for (index, Entry { term, value }) in request.numbered() {
            let (known, event) = *self.logs.entry((request.term, index)).or_insert((term, number));
            if known != term {
                let reason = format!(
                    "As the leader of term {}, {name} sent entry {index} with term {known}, and then with term {term}.",
                    request.term
                );
                return violation(
                    "Leader Append-Only: a leader never changes its entries",
                    "§5.3",
                    reason,
                    &[event, number],
                )
                .at(index, None);
            }
            let (known_before, known_value, event) = *self
                .entries
                .entry((index, term))
                .or_insert((before, value, number));
            if known_before != before
                || known_value
                    .zip(value)
                    .is_some_and(|(known, value)| known != value)
            {
                let reason = format!(
                    "Two appends have an entry {index} of term {term}, but with another command, or after another entry."
                );
                return violation(
                    "Log Matching: the same index and term mean the same log",
                    "§5.3",
                    reason,
                    &[event, number],
                )
                .at(index, Some("no-previous"));
            }
            if let Some(&(committed, by, events)) = self.committed.get(&index)
                && by < request.term
                && committed != term
            {
                let reason = format!(
                    "Entry {index} of term {committed} was committed. The later leader {name} has an entry of term {term} there."
                );
                return violation(
                    "Leader Completeness: a committed entry is in every later leader's log",
                    "§5.4",
                    reason,
                    &[events[0], events[1], number],
                )
                .at(index, Some("stale-candidate"));
            }
            before = term;
        }
        Ok(())
    }

    fn confirm(&mut self, node: usize, request: &Request) {
        if request.kind != Kind::Append {
            return;
        }
        let confirmed = self.confirmed.entry(request.term).or_default();
        confirmed[node] = confirmed[node].max(request.end());
        // The leader has no count of its own here, so this is what both followers have.
        let mut sorted = *confirmed;
        sorted.sort_unstable();
        let by_majority = if request.end_term() == request.term {
            request.end()
        } else {
            0
        };
        self.max_allowed_commit = self.max_allowed_commit.max(sorted[1]).max(by_majority);
    }

    fn check_commit(
        &mut self,
        transcript: &Transcript,
        leader: usize,
        request: &Request,
        number: usize,
    ) -> CheckResult {
        let commit = request.commit.unwrap_or(0);
        if self.has_unpaired_replies {
            for event in std::mem::take(&mut self.delivered)
                .into_iter()
                .map(|number| &transcript.events[number])
            {
                if let (Endpoint::Node(to), Some(request)) = (event.to, event.request()) {
                    self.confirm(to, request);
                }
            }
        }
        if commit > self.max_allowed_commit {
            let reason = format!(
                "{} announced commit index {commit}. No follower had confirmed an entry of its leader's own term beyond {}.",
                node_letter(leader),
                self.max_allowed_commit
            );
            let sent = self
                .logs
                .get(&(request.term, commit))
                .map_or(number, |(_, event)| *event);
            let title = "A leader commits only its own term's entries, once a majority has them";
            return violation(title, "§5.4.2", reason, &[sent, number]).at(commit, Some("figure-8"));
        }
        if self.highest_term_seen[leader] <= request.term {
            for ((_, index), (term, event)) in self.logs.range((request.term, 0)..=(request.term, commit)) {
                self.committed
                    .entry(*index)
                    .or_insert((*term, request.term, [*event, number]));
            }
        }
        Ok(())
    }

    fn check_applied(&mut self, node: usize, index: i64, value: Option<i64>, number: usize) -> CheckResult {
        // Until 2021, the lab's services skipped what a snapshot had covered.
        if index <= self.restored[node] {
            return Ok(());
        }
        let may_skip_ahead =
            std::mem::take(&mut self.has_restarted[node]) && self.last_applied[node].is_none();
        let (previous, event) = self.last_applied[node]
            .replace((index, number))
            .unwrap_or((0, number));
        let skips_first = self.may_skip_first && (previous, index) == (0, 2);
        if index != previous + 1 && !may_skip_ahead && !skips_first {
            let reason = format!("{} applied index {index} after {previous}.", node_letter(node));
            return violation(
                "A node applies each entry once, in log order",
                "§5.3",
                reason,
                &[event, number],
            )
            .at(index, None);
        }
        let (known, event) = *self.applied.entry(index).or_insert((value, number));
        if known == value {
            return Ok(());
        }
        let reason = format!("Two nodes applied different commands at index {index}.");
        violation(
            "State Machine Safety: all nodes apply the same command at an index",
            "§5.4.3",
            reason,
            &[event, number],
        )
        .at(index, None)
    }
}
