//! A checker that gets the CPU only now and then accuses no correct Raft.

use crate::bug::Bug;
use crate::program::Program;
use crate::style::Style;
use crate::{Grade, grade, print};
use raft_check::{Launch, Nodes, Output, Problem, Report, Settings, Verdict, check};
use std::collections::VecDeque;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

const EXCUSE: &str = "the checker itself was late";

/// The checker runs and stalls in turns, while the nodes keep running.
#[derive(Clone, Copy, Debug)]
struct Load {
    runs_ms: u64,
    stalls_ms: u64,
    /// Chooses the groups of nodes by their numbers. The first is the calm cluster.
    affects: fn(u32) -> bool,
}

const HEAVY: Load = Load {
    runs_ms: 5,
    stalls_ms: 450,
    affects: |group| group > 0,
};

struct BusyMachine {
    program: Program,
    load: Load,
    groups: AtomicU32,
}

impl Launch for BusyMachine {
    fn nodes(&self) -> Box<dyn Nodes + '_> {
        let group = self.groups.fetch_add(1, Ordering::Relaxed);
        if !(self.load.affects)(group) {
            return self.program.nodes();
        }
        let runs = Duration::from_millis(self.load.runs_ms);
        Box::new(StallingNodes {
            nodes: self.program.nodes(),
            runs,
            stalls: Duration::from_millis(self.load.stalls_ms),
            next_stall: runs * (1 + group % 7) / 7,
            unread: VecDeque::new(),
            lateness: Duration::ZERO,
        })
    }
}

struct StallingNodes<'a> {
    nodes: Box<dyn Nodes + 'a>,
    runs: Duration,
    stalls: Duration,
    next_stall: Duration,
    /// What the nodes have written during a stall.
    unread: VecDeque<(usize, Output)>,
    lateness: Duration,
}

impl Nodes for StallingNodes<'_> {
    fn now(&self) -> Duration {
        self.nodes.now()
    }

    fn start(&mut self, node: usize) -> Result<(), Problem> {
        self.unread.retain(|(from, _)| *from != node);
        self.nodes.start(node)
    }

    fn send(&mut self, node: usize, line: &str) {
        self.nodes.send(node, line);
    }

    fn next(&mut self, until: Duration) -> Result<Option<(usize, Output)>, Problem> {
        while self.now() < until {
            if let Some(output) = self.unread.pop_front() {
                return Ok(Some(output));
            }
            if self.now() >= self.next_stall {
                let end = self.now() + self.stalls;
                while let Some(output) = self.nodes.next(end)? {
                    self.unread.push_back(output);
                }
                self.lateness = self.stalls;
                self.next_stall = end + self.runs;
            } else if let Some(output) = self.nodes.next(until.min(self.next_stall))? {
                return Ok(Some(output));
            }
        }
        Ok(None)
    }

    fn stderr(&self, node: usize) -> (Vec<String>, u64) {
        self.nodes.stderr(node)
    }

    fn take_lateness(&mut self) -> Duration {
        std::mem::take(&mut self.lateness)
    }
}

fn run(style: Style, load: Load, only: &str) -> Result<Report, Problem> {
    let mut settings = Settings::default();
    settings.only = only.split_whitespace().map(str::to_owned).collect();
    settings.jobs = 1;
    let machine = BusyMachine {
        program: Program {
            style,
            seed: 0.into(),
        },
        load,
        groups: 0.into(),
    };
    let result = check(&machine, &settings, &|_, _| {});
    print(&format!("{load:?}"), style, &result);
    result
}

#[track_caller]
fn assert_excused(result: Result<Report, Problem>) {
    let findings = result.unwrap().exams;
    assert!(!findings.is_empty());
    for finding in findings {
        assert_eq!(finding.verdict, Verdict::CannotTell, "{}", finding.rule.name);
        assert!(finding.reason.contains(EXCUSE), "{}", finding.reason);
    }
}

#[test]
fn cluster_that_is_stuck_under_a_late_checker_is_not_accused() {
    let only = "cluster-run cluster-restarts cluster-snapshots";
    assert_excused(run(Style::default(), HEAVY, only));
}

#[test]
fn late_checker_accuses_a_correct_raft_in_no_exam() {
    let style = Style {
        checks_quorum: true,
        ..Style::default()
    };
    let grades = [(5, 450), (400, 1_000), (1_000, 5_000)].map(|(runs_ms, stalls_ms)| {
        let load = Load {
            runs_ms,
            stalls_ms,
            ..HEAVY
        };
        grade(&run(style, load, ""))
    });
    assert_eq!(grades, [Grade::CannotTell; 3]);
}

#[test]
fn what_a_late_checker_has_missed_in_the_calm_cluster_is_not_called_unwritten() {
    let load = Load {
        affects: |_| true,
        ..HEAVY
    };
    let finding = run(Style::draw(36), load, "first-vote").unwrap().exams.remove(0);
    assert_eq!(finding.verdict, Verdict::CannotTell);
    assert!(finding.reason.contains("no node granted a vote") && finding.reason.contains(EXCUSE));
}

#[test]
fn messages_that_a_late_checker_reads_at_once_are_not_blamed_on_buffering() {
    let load = Load {
        stalls_ms: 5_000,
        affects: |_| true,
        ..HEAVY
    };
    assert_excused(run(Style::default(), load, "majority-commits"));
}

#[test]
fn wrong_timer_does_not_pass_because_the_checker_was_late() {
    let load = Load {
        runs_ms: 100,
        stalls_ms: 1_000,
        ..HEAVY
    };
    let grades = [
        (Bug::RefusedVoteResetsTimer, "refused-vote-timer"),
        (Bug::GrantedVoteResetsNoTimer, "granted-vote-timer"),
        (Bug::RareHeartbeats, "heartbeat-interval"),
    ]
    .map(|(bug, exam)| grade(&run(Style::default().with(bug), load, exam)));
    assert_eq!(grades, [Grade::CannotTell; 3]);
}

#[test]
fn raft_without_progress_is_broken_if_the_checker_is_only_a_little_late() {
    let load = Load {
        runs_ms: 50,
        stalls_ms: 20,
        affects: |_| true,
    };
    let style = Style::default().with(Bug::CommitNeedsAll);
    assert_eq!(grade(&run(style, load, "majority-commits")), Grade::Broken);
    let style = Style::default().with(Bug::IgnoresSnapshots);
    let finding = run(style, load, "cluster-snapshots").unwrap().exams.remove(0);
    assert_eq!(finding.verdict, Verdict::Broken);
    assert!(finding.reason.contains("Nothing moved"), "{}", finding.reason);
}

#[test]
fn raft_without_progress_is_broken_by_the_attempts_that_were_on_time() {
    let load = Load {
        affects: |group| group % 2 == 1,
        ..HEAVY
    };
    let style = Style::default().with(Bug::CommitNeedsAll);
    assert_eq!(grade(&run(style, load, "majority-commits")), Grade::Broken);
}

#[test]
fn wrong_reply_is_broken_however_late_the_checker_is() {
    let load = Load {
        runs_ms: 1,
        stalls_ms: 110,
        ..HEAVY
    };
    let style = Style::default().with(Bug::VotesTwice);
    assert_eq!(grade(&run(style, load, "one-vote")), Grade::Broken);
}
