//! Learns how a follower answers appends, by leading three fresh nodes through each case with different numbers.

use crate::message::{Entry, Kind, Meaning, Party, Request, length, prefix, term_at};
use crate::nodes::{Launch, Problem};
use crate::spelling::{Case, Sample, Spelling};
use crate::wire::Wire;
use serde_json::Value;
use std::time::Duration;

/// The time limit for an answer. A program may ignore an append from an old term, so that one is shorter.
const ANSWER_LIMIT: Duration = Duration::from_secs(1);
const STALE_LIMIT: Duration = Duration::from_millis(150);

struct Probe<'a> {
    wire: Wire<'a>,
    spelling: &'a Spelling,
    node: usize,
    /// What the follower has.
    term: i64,
    log: Vec<Entry>,
    commit: i64,
    samples: Vec<(Sample, Value)>,
}

pub(crate) fn learn_append_replies(launch: &dyn Launch, spelling: &mut Spelling) -> Result<(), Problem> {
    for node in 0..3 {
        // A node that starts an election in between gives no clean samples, so it gets another chance.
        for _ in 0..3 {
            let mut probe = Probe {
                wire: Wire::new(launch.nodes(), &spelling.reader, 3),
                spelling,
                node,
                term: 0,
                log: Vec::new(),
                commit: 0,
                samples: Vec::new(),
            };
            match probe.run() {
                // The exams show which messages make it end.
                Ok(()) | Err(Problem::Exit(_) | Problem::Flood(_)) => {}
                Err(problem) => return Err(problem),
            }
            let is_disturbed = (probe.wire.transcript.events.iter())
                .filter(|event| event.from == Party::Node(node))
                .any(|event| {
                    event
                        .request()
                        .is_some_and(|request| request.kind == Kind::Vote && request.term > 5)
                });
            let samples = std::mem::take(&mut probe.samples);
            drop(probe);
            if !is_disturbed {
                samples
                    .into_iter()
                    .for_each(|(sample, body)| spelling.writer.add_reply(&sample, body));
                break;
            }
        }
    }
    Ok(())
}

impl Probe<'_> {
    fn run(&mut self) -> Result<(), Problem> {
        self.wire.start(self.node)?;
        self.wire.init(&[self.node], &Value::Null)?;
        // No two facts of a sample may differ by the same amount in all three rounds.
        let (term, old, new, gap, back, more) =
            [(8, 1, 4, 1, 0, 3), (17, 4, 2, 5, 0, 1), (12, 2, 7, 3, 2, 2)][self.node];
        let values = self.spelling.writer.values();
        let log_of = |runs: &[(i64, usize)]| -> Vec<Entry> {
            let terms = runs
                .iter()
                .flat_map(|(term, count)| std::iter::repeat_n(*term, *count));
            (terms.zip(values.iter().cycle()))
                .map(|(term, value)| Entry {
                    term,
                    value: Some(*value),
                })
                .collect()
        };
        let (early, middle) = (term / 4, term / 2);
        let log = log_of(&[(early, old), (middle, new), (term, gap + 3)]);
        let other = log_of(&[(early, old), (term - 2, new + 3)]);
        let (first, last) = (length(&log[..old]), length(&log[..old + new]));
        let beyond = last + length(&log[..gap]);
        let (leader, rival) = ((self.node + 1) % 3, (self.node + 2) % 3);
        let commit = i64::from(self.node > 0) * (first - 1);
        for (from, term, log, after, upto, case) in [
            // The first append only raises the term. Some programs do no more than that.
            (leader, term, &log, last, last + 1, Case::EmptyLog),
            (leader, term, &log, last, last, Case::EmptyLog),
            (leader, term, &log, first, first + more, Case::EmptyLog),
            (leader, term, &log, 0, first, Case::Accepted),
            (leader, term, &log, first, last, Case::Accepted),
            (leader, term, &log, last, last, Case::Accepted),
            (leader, term, &log, beyond, beyond, Case::TooShort),
            (leader, term, &log, beyond, beyond + more, Case::TooShort),
            (rival, term - 1, &other, first, first, Case::Refused),
            (rival, term - 1, &other, first, first + 1, Case::Refused),
            (leader, term, &other, last - back, last + more, Case::Conflict),
        ] {
            let request = Request {
                index: after,
                log_term: term_at(log, after).unwrap_or(0),
                entries: prefix(log, upto)[prefix(log, after).len()..].to_vec(),
                commit: Some(if self.log.is_empty() { 0 } else { commit }),
                ..Request::new(Kind::Append, term)
            };
            if !request.entries.is_empty() || self.spelling.writer.has_request(Kind::Append, true) {
                self.ask(from, request, case)?;
            }
        }
        Ok(())
    }

    fn ask(&mut self, from: usize, request: Request, case: Case) -> Result<(), Problem> {
        let Spelling { reader, writer, .. } = self.spelling;
        let id = self.wire.next_id();
        let sequence = length(&self.wire.transcript.events) * 3;
        let Some(mut written) = writer.request(reader, &request, (from, self.node), sequence) else {
            return Ok(());
        };
        written.body["msg_id"] = id.into();
        let sent = (self.wire).record(
            Party::Node(from),
            Party::Node(self.node),
            &written.body,
            Meaning::Other,
        );
        self.wire.deliver(sent);
        let is_first = self.term == 0;
        self.term = self.term.max(request.term);
        if case == Case::Accepted {
            self.log.extend(&request.entries);
            self.commit = request.commit.unwrap_or(0);
        }
        let until = self.wire.now()
            + if case == Case::Refused {
                STALE_LIMIT
            } else {
                ANSWER_LIMIT
            };
        while let Some(number) = self.wire.next(until)? {
            let event = self.wire.event(number);
            if let Some(reply) = event.reply().filter(|reply| reply.request == sent) {
                let sample = Sample {
                    from: self.node,
                    to: from,
                    case,
                    request,
                    request_body: written.body,
                    term: self.term,
                    log: self.log.clone(),
                    commit: self.commit,
                };
                // A wrong answer is for the exams to find. It is no sample of this case.
                let is_right =
                    reply.is_yes == Some(case == Case::Accepted) || sample.request.entries.is_empty();
                self.samples
                    .extend((is_right && !is_first && reply.error.is_none()).then(|| (sample, event.body())));
                break;
            }
        }
        Ok(())
    }
}
