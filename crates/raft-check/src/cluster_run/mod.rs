//! Runs three nodes of the program with delays, loss and partitions, while clients read and write.

mod linearizable;
mod rules;

use crate::cluster_run::rules::Rules;
use crate::message::{Party, VALUES};
use crate::nodes::{Launch, Problem};
use crate::report::{Finding, Rule, Topic, Verdict};
use crate::spelling::{Ability, Spelling};
use crate::trace::{Evidence, sentence};
use crate::wire::Wire;
use fastrand::Rng;
use std::collections::BTreeSet;
use std::time::Duration;

const NODES: usize = 3;
const REQUESTS: u32 = 200;

pub(crate) fn rule() -> Rule {
    Rule {
        name: "cluster-run".to_owned(),
        topic: Topic::Cluster,
        title: "A cluster stays safe under delay, loss and partitions".to_owned(),
        section: "Figure 3".to_owned(),
        card: None,
        mutants: Vec::new(),
    }
}

/// A property that the messages show to be violated.
struct Violation {
    title: &'static str,
    section: &'static str,
    card: Option<&'static str>,
    reason: String,
    events: Vec<usize>,
    index: Option<i64>,
}

#[derive(Clone, Copy)]
enum Fault {
    None,
    /// Messages are delayed, reordered and lost.
    BadNetwork,
    Isolated(usize),
}

struct Run<'a> {
    wire: Wire<'a>,
    spelling: &'a Spelling,
    rules: Rules,
    random: Rng,
    fault: Fault,
    /// Messages on their way, by time of arrival.
    delayed: BTreeSet<(Duration, usize)>,
}

pub(crate) fn run(launch: &dyn Launch, spelling: &Spelling, seed: u64) -> Result<Finding, Problem> {
    let mut run = Run {
        wire: Wire::new(launch.nodes(), &spelling.reader, NODES),
        spelling,
        rules: Rules::default(),
        random: Rng::with_seed(seed),
        fault: Fault::None,
        delayed: BTreeSet::new(),
    };
    let violation = match run.run() {
        Ok(Some(violation)) => Some(violation),
        // The messages so far still count.
        Ok(None) | Err(Problem::Flood(_)) => linearizable::check(&run.wire.transcript),
        Err(Problem::Exit(text)) => {
            let last = run.wire.transcript.events.len();
            Some(Violation {
                title: "A node must survive delayed and lost messages",
                section: "§5.1",
                card: None,
                reason: sentence(&text),
                events: (last.saturating_sub(6)..last).collect(),
                index: None,
            })
        }
        Err(problem) => return Err(problem),
    };
    let Some(violation) = violation else {
        return Ok(match run.rules.leader {
            Some(_) => Finding::new(&rule(), Verdict::Passed, ""),
            None => Finding::new(
                &rule(),
                Verdict::CannotTell,
                "No node became the leader. Fix the exams about elections first.",
            ),
        });
    };
    let rule = Rule {
        title: violation.title.to_owned(),
        section: violation.section.to_owned(),
        card: violation.card.map(str::to_owned),
        ..rule()
    };
    let evidence = Evidence {
        transcript: &run.wire.transcript,
        nodes: NODES,
        shown: BTreeSet::from_iter(violation.events).into_iter().collect(),
        is_exam: false,
        index: violation.index,
    };
    Ok(evidence.attach(Finding::new(&rule, Verdict::Broken, violation.reason)))
}

impl Run<'_> {
    fn run(&mut self) -> Result<Option<Violation>, Problem> {
        for number in self.wire.start_all()? {
            self.route(number);
        }
        let timeout = self.spelling.timeout;
        let length = (24 * timeout).clamp(Duration::from_secs(6), Duration::from_secs(30));
        let start = self.wire.now();
        let (mut next_fault, mut next_request, mut value) =
            (start + 2 * timeout, start, VALUES.start + 1_000);
        while self.wire.now() < start + length {
            let arrival = self.delayed.first().map_or(start + length, |(at, _)| *at);
            if let Some(number) = self.wire.next(arrival.min(next_fault).min(next_request))? {
                if let Err(violation) = self.rules.check(&self.wire.transcript, number) {
                    return Ok(Some(violation));
                }
                self.route(number);
            }
            let now = self.wire.now();
            while let Some((_, number)) = self.delayed.first().copied().filter(|(at, _)| *at <= now) {
                self.delayed.pop_first();
                self.deliver(number);
            }
            if now >= next_fault {
                self.change_fault();
                next_fault = now + timeout * self.random.u32(10..30) / 10;
            }
            if now >= next_request {
                let node = self
                    .rules
                    .leader
                    .filter(|_| self.random.bool())
                    .unwrap_or(self.random.usize(..NODES));
                if self.spelling.has(Ability::Reads) && self.random.u32(..3) == 0 {
                    self.wire.read(node);
                } else if self.spelling.has(Ability::Replicates) {
                    value += 1;
                    self.wire.write(node, value);
                }
                next_request = now + length / REQUESTS;
            }
        }
        Ok(None)
    }

    fn change_fault(&mut self) {
        let any = self.random.usize(..NODES);
        self.fault = match self.random.u32(..6) {
            0 => Fault::None,
            1 | 2 => Fault::BadNetwork,
            3 => Fault::Isolated(any),
            _ => Fault::Isolated(self.rules.leader.unwrap_or(any)),
        };
    }

    fn route(&mut self, number: usize) {
        let event = self.wire.event(number);
        let (Party::Node(from), Party::Node(to)) = (event.from, event.to) else {
            return;
        };
        let longest = match (self.fault, self.random.u32(..10)) {
            (Fault::Isolated(node), _) if node == from || node == to => return self.wire.lose(number),
            (Fault::BadNetwork, 0) => return self.wire.lose(number),
            (Fault::BadNetwork, 1) => 2 * self.spelling.timeout,
            (Fault::BadNetwork, _) | (_, 0) => 2 * self.spelling.heartbeat,
            _ => return self.deliver(number),
        };
        self.delayed
            .insert((self.wire.now() + longest * self.random.u32(..100) / 100, number));
    }

    fn deliver(&mut self, number: usize) {
        self.rules.deliver(&self.wire.transcript, number);
        self.wire.deliver(number);
    }
}
