//! Runs three nodes of the program with delays, loss and partitions, while clients read and write.

mod coverage;
mod linearizable;
mod recovery;
mod restarts;
mod rules;

use crate::cluster_run::restarts::Incarnation;
use crate::cluster_run::rules::Rules;
use crate::consequence::{self, Risk};
use crate::lateness;
use crate::message::{Endpoint, Meaning, WRITE_VALUES};
use crate::missing;
use crate::nodes::{Launch, Problem};
use crate::report::{Finding, Rule, Topic, Verdict};
use crate::spelling::{Ability, Spelling};
use crate::trace::{Evidence, Failure, sentence};
use crate::wire::Wire;
use fastrand::Rng;
use serde_json::json;
use std::collections::{BTreeSet, VecDeque};
use std::time::Duration;

const CRASH_TITLE: &str = "A node must survive delayed and lost messages";
const NODES: usize = 3;
const REQUESTS_PER_RUN: u32 = 200;
/// Without these, a run can still show that elections are broken.
const NEEDED_TO_PASS: [Ability; 2] = [Ability::Replicates, Ability::Answers];
/// The limit for the faults that follow the random ones, to bring about what those have missed.
const AIMED_FAULTS_MAX: usize = 8;

/// The lab's tester takes a snapshot after this many entries.
const ENTRIES_PER_SNAPSHOT: u32 = 10;

/// What goes wrong in a run. Each includes those before it, if the program supports them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Faults {
    Network,
    Restarts,
    Snapshots,
}

impl Faults {
    pub(crate) const ALL: [Self; 3] = [Self::Network, Self::Restarts, Self::Snapshots];

    pub(crate) fn rule(self) -> Rule {
        let (name, topic, title) = match self {
            Self::Network => (
                "cluster-run",
                Topic::Cluster,
                "A cluster stays safe under delay, loss and partitions",
            ),
            Self::Restarts => (
                "cluster-restarts",
                Topic::Restarts,
                "A cluster stays safe and recovers when nodes restart",
            ),
            Self::Snapshots => (
                "cluster-snapshots",
                Topic::Snapshots,
                "A cluster stays safe and recovers while it takes snapshots",
            ),
        };
        Rule {
            name: name.to_owned(),
            topic,
            title: title.to_owned(),
            section: "Figure 3".to_owned(),
            card: None,
            mutants: Vec::new(),
        }
    }

    pub(crate) fn needs(self) -> Vec<Ability> {
        let more = match self {
            Self::Network => None,
            Self::Restarts => Some(Ability::Persists),
            Self::Snapshots => Some(Ability::Snapshots),
        };
        [Ability::Campaigns, Ability::Votes, Ability::Leads]
            .into_iter()
            .chain(more)
            .collect()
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

/// Why a run ends early.
enum Abort {
    Violation(Box<Violation>),
    /// The cluster has not recovered. A busy machine can cause that once.
    Stuck(Box<Violation>),
    /// The cluster has not recovered while the checker was late.
    Late,
    Problem(Problem),
}

impl From<Problem> for Abort {
    fn from(problem: Problem) -> Self {
        Self::Problem(problem)
    }
}

#[derive(Clone, Copy)]
enum Fault {
    None,
    /// Messages are delayed, reordered and lost.
    BadNetwork,
    Isolated(usize),
    /// All messages wait until this time, so that two nodes campaign in one term.
    Stalled(Duration),
}

struct Run<'a> {
    wire: Wire<'a>,
    spelling: &'a Spelling,
    rules: Rules,
    random: Rng,
    fault: Fault,
    /// Messages on their way, by time of arrival.
    delayed: BTreeSet<(Duration, usize)>,
    faults: Faults,
    incarnations: [Incarnation; NODES],
    /// The value of the latest write.
    value: i64,
    next_request: Duration,
    /// The checker was late at some time in this run.
    was_late: bool,
}

pub(crate) fn run(
    launch: &dyn Launch,
    spelling: &Spelling,
    faults: Faults,
    seed: u64,
) -> Result<Finding, Problem> {
    let (first, is_stuck) = run_once(launch, spelling, faults, seed)?;
    if !is_stuck {
        return Ok(first);
    }
    let (second, _) = run_once(launch, spelling, faults, seed.wrapping_add(1))?;
    if second.verdict == Verdict::Broken || second.reason.ends_with(lateness::EXCUSE) {
        return Ok(second);
    }
    Ok(Finding {
        verdict: Verdict::CannotTell,
        reason: format!(
            "{} That happened in only one run of two. Run this exam again.",
            first.reason
        ),
        ..first
    })
}

/// Also returns whether the finding is only that the cluster is stuck.
fn run_once(
    launch: &dyn Launch,
    spelling: &Spelling,
    faults: Faults,
    seed: u64,
) -> Result<(Finding, bool), Problem> {
    let mut run = Run {
        wire: Wire::new(launch.nodes(), &spelling.reader, NODES),
        spelling,
        rules: Rules::new(spelling.begins_with_no_op()),
        random: Rng::with_seed(seed),
        fault: Fault::None,
        delayed: BTreeSet::new(),
        faults,
        incarnations: Default::default(),
        value: WRITE_VALUES.start + 1_000,
        next_request: Duration::ZERO,
        was_late: false,
    };
    let end = run.run().err();
    run.was_late |= run.has_been_late();
    let events = &run.wire.transcript.events;
    let early_end = match &end {
        Some(Abort::Problem(Problem::Flood(text))) => Some(sentence(text)),
        Some(Abort::Late) => Some(format!(
            "Your nodes did not agree again when the faults had ended. {}",
            lateness::EXCUSE
        )),
        _ => None,
    };
    let (violation, is_stuck) = match end {
        Some(Abort::Violation(violation)) => (Some(*violation), false),
        Some(Abort::Stuck(stuck)) => linearizable::check(&run.wire.transcript)
            .map_or((Some(*stuck), true), |nonlinearizable| {
                (Some(nonlinearizable), false)
            }),
        // The messages so far still count.
        None | Some(Abort::Late | Abort::Problem(Problem::Flood(_))) => {
            (linearizable::check(&run.wire.transcript), false)
        }
        Some(Abort::Problem(Problem::Exit(text))) => {
            let crash = Violation {
                title: CRASH_TITLE,
                section: "§5.1",
                card: None,
                reason: sentence(&text),
                events: (events.len().saturating_sub(6)..events.len()).collect(),
                index: None,
            };
            (Some(crash), false)
        }
        Some(Abort::Problem(problem)) => return Err(problem),
    };
    let Some(violation) = violation else {
        return Ok((run.without_violation(early_end), false));
    };
    let rule = Rule {
        title: violation.title.to_owned(),
        section: violation.section.to_owned(),
        card: violation.card.map(str::to_owned),
        ..faults.rule()
    };
    let mut shown = BTreeSet::from_iter(violation.events);
    let between = shown.first().copied().unwrap_or(0)..shown.last().copied().unwrap_or(0);
    shown.extend(
        between
            .rev()
            .filter(|number| events[*number].meaning == Meaning::Restart)
            .take(NODES),
    );
    let evidence = Evidence {
        transcript: &run.wire.transcript,
        nodes: NODES,
        shown: shown.into_iter().collect(),
        is_exam: false,
        index: violation.index,
        failure: Failure::default(),
    };
    let risk = match violation.title {
        CRASH_TITLE => Risk::Crash,
        _ if is_stuck => Risk::Stall,
        _ => Risk::WrongState,
    };
    let mut finding = Finding::new(&rule, Verdict::Broken, violation.reason);
    consequence::add(&mut finding, Some(risk));
    Ok((evidence.attach(finding), is_stuck))
}

impl Run<'_> {
    /// Returns whether the checker has been late since the previous call.
    fn has_been_late(&mut self) -> bool {
        lateness::matters(self.wire.take_lateness(), self.spelling.measured_timeout)
    }

    fn without_violation(&self, early_end: Option<String>) -> Finding {
        let rule = self.faults.rule();
        if let Some(finding) = missing::judge(&rule, &NEEDED_TO_PASS, self.spelling) {
            return finding;
        }
        let doubt = match (early_end, self.gap()) {
            // The run has ended before its recovery.
            (Some(cause), gap) if gap.is_some() || self.faults != Faults::Network => cause,
            (_, Some(_)) if self.was_late => {
                format!("The run did not get to its point. {}", lateness::EXCUSE)
            }
            _ if self.rules.leader.is_none() => {
                "No node became the leader. Settle `majority-wins` first.".to_owned()
            }
            (_, Some(gap)) => gap.reason().to_owned(),
            (_, None) => return Finding::new(&rule, Verdict::Passed, ""),
        };
        Finding::new(&rule, Verdict::CannotTell, doubt)
    }

    fn run(&mut self) -> Result<(), Abort> {
        for number in self.wire.start_all()? {
            self.route(number);
        }
        (0..NODES).for_each(|node| self.schedule_snapshots(node));
        let timeout = self.spelling.timeout;
        let length = (24 * timeout).clamp(Duration::from_secs(6), Duration::from_secs(30));
        let start = self.wire.now();
        let (end, pause) = (start + length, length / REQUESTS_PER_RUN);
        self.serve_clients(end.min(start + 2 * timeout), pause)?;
        while self.wire.now() < end {
            self.change_fault();
            self.crash_random_nodes();
            let next_fault = self.wire.now() + timeout * self.random.u32(10..30) / 10;
            self.serve_clients(end.min(next_fault), pause)?;
        }
        if !NEEDED_TO_PASS.iter().all(|ability| self.spelling.has(*ability)) {
            return Ok(());
        }
        for _ in 0..AIMED_FAULTS_MAX {
            let Some(gap) = self.gap() else { break };
            self.close(gap);
            self.serve_clients(self.wire.now() + length / 6, pause)?;
        }
        if self.faults == Faults::Network {
            return Ok(());
        }
        self.recover()
    }

    /// Runs the cluster, with a client's request after each pause.
    fn serve_clients(&mut self, until: Duration, pause: Duration) -> Result<(), Abort> {
        while self.wire.now() < until {
            if self.wire.now() >= self.next_request {
                self.request();
                self.next_request = self.wire.now() + pause;
            }
            self.step(until.min(self.next_request))?;
        }
        Ok(())
    }

    /// Handles at most one message of a node, and delivers those that are due.
    fn step(&mut self, until: Duration) -> Result<(), Abort> {
        let arrival = self.delayed.first().map_or(until, |(at, _)| *at);
        let mut sent = VecDeque::from_iter(self.wire.next(arrival.min(until))?);
        while let Some(number) = sent.pop_front() {
            if self.is_after_crash(number) {
                sent.extend(self.handle_crash(number)?);
                continue;
            }
            (self.rules.check(&self.wire.transcript, number))
                .map_err(|violation| Abort::Violation(Box::new(violation)))?;
            self.route(number);
        }
        let now = self.wire.now();
        while let Some((_, number)) = self.delayed.first().copied().filter(|(at, _)| *at <= now) {
            self.delayed.pop_first();
            self.deliver(number);
        }
        Ok(())
    }

    fn request(&mut self) {
        let node = (self.rules.leader.filter(|_| self.random.bool())).unwrap_or(self.random.usize(..NODES));
        if self.spelling.has(Ability::Reads) && self.random.u32(..3) == 0 {
            self.wire.read(node);
        } else if self.spelling.has(Ability::Replicates) {
            self.value += 1;
            self.wire.write(node, self.value);
        }
        if self.faults == Faults::Snapshots
            && !self.spelling.has(Ability::Adapter)
            && self.random.u32(..ENTRIES_PER_SNAPSHOT) < 2
        {
            let node = self.random.usize(..NODES);
            self.wire
                .control(node, json!({ "type": "take_snapshot" }), Meaning::TakeSnapshot);
        }
    }

    fn schedule_snapshots(&mut self, node: usize) {
        if self.faults == Faults::Snapshots && self.spelling.has(Ability::Adapter) {
            self.wire.control(
                node,
                json!({ "type": "take_snapshot", "every": ENTRIES_PER_SNAPSHOT }),
                Meaning::Other,
            );
        }
    }

    fn change_fault(&mut self) {
        let random_node = self.random.usize(..NODES);
        self.fault = match self.random.u32(..7) {
            0 => Fault::None,
            1 | 2 => Fault::BadNetwork,
            3 => Fault::Isolated(random_node),
            4 => Fault::Stalled(self.wire.now() + 3 * self.spelling.timeout / 2),
            _ => Fault::Isolated(self.rules.leader.unwrap_or(random_node)),
        };
    }

    fn route(&mut self, number: usize) {
        let event = self.wire.event(number);
        let (Endpoint::Node(from), Endpoint::Node(to)) = (event.from, event.to) else {
            return;
        };
        let max_delay = match (self.fault, self.random.u32(..10)) {
            (Fault::Isolated(node), _) if node == from || node == to => {
                return self.wire.drop_message(number);
            }
            (Fault::Stalled(until), _) if self.wire.now() < until => {
                self.delayed.insert((until, number));
                return;
            }
            (Fault::BadNetwork, 0) => return self.wire.drop_message(number),
            (Fault::BadNetwork, 1) => 2 * self.spelling.timeout,
            (Fault::BadNetwork, _) | (_, 0) => 2 * self.spelling.heartbeat,
            _ => return self.deliver(number),
        };
        self.delayed
            .insert((self.wire.now() + max_delay * self.random.u32(..100) / 100, number));
    }

    fn deliver(&mut self, number: usize) {
        if self.is_lost_in_crash(number) {
            return self.wire.drop_message(number);
        }
        self.rules.deliver(&self.wire.transcript, number);
        self.wire.deliver(number);
    }
}
