//! Looks for gaps in the scripted exams, with bugs that a script plants in a Raft like a student's.
//!
//! `PLANTED=TEXT` chooses the bugs whose names contain one of the lines of that text.

mod host;

use host::{Host, python};
use raft_check::{Settings, Topic, Verdict, check, exams};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Grade {
    Broken,
    /// It crashes or floods its output without any fault.
    Unusable,
    /// Some exams are "not written yet" or "cannot tell".
    Inconclusive,
    Passed,
}

/// Returns the grade with its first reason. The table is slow, so it runs only if no other exam is broken.
fn grade(bug: &str) -> (Grade, String) {
    let scripted = (exams().into_iter())
        .filter(|exam| exam.topic != Topic::Cluster && !exam.name.starts_with("cluster-"));
    let (table, others) = scripted
        .map(|exam| exam.name)
        .partition(|name| name.starts_with("on-"));
    let (host, mut worst) = (Host::with_bug(bug), (Grade::Passed, String::new()));
    for only in [others, table] {
        let mut settings = Settings::default();
        (settings.only, settings.jobs) = (only, 1);
        let report = match check(&host, &settings, &|_, _| {}) {
            Ok(report) => report,
            Err(problem) => return (Grade::Unusable, problem.to_string()),
        };
        let broken = report.exams.iter().filter(|exam| exam.verdict == Verdict::Broken);
        let broken: Vec<_> = broken.map(|exam| exam.rule.name.as_str()).collect();
        if !broken.is_empty() {
            return (Grade::Broken, broken.join(" "));
        }
        let doubt = report.exams.iter().find(|exam| exam.verdict != Verdict::Passed);
        if let Some(exam) = doubt.filter(|_| worst.0 == Grade::Passed) {
            let reason = format!("{}: {}", exam.rule.name, exam.reason);
            worst = (Grade::Inconclusive, reason);
        }
    }
    worst
}

#[test]
#[ignore = "needs Python, and takes minutes"]
fn each_planted_bug_is_noticed_or_has_a_reason_to_pass() {
    assert_eq!(grade(""), (Grade::Passed, String::new()));
    let listed = String::from_utf8(python("plant.py").output().unwrap().stdout).unwrap();
    assert!(listed.lines().count() >= 150, "{listed}");
    let chosen = std::env::var("PLANTED").ok();
    let is_chosen =
        |bug: &&str| (chosen.as_ref()).is_none_or(|chosen| chosen.lines().any(|text| bug.contains(text)));
    let (bugs, grades) = (
        Mutex::new(listed.lines().filter(is_chosen)),
        Mutex::new(BTreeMap::new()),
    );
    let next = || bugs.lock().unwrap().next();
    let work = || {
        while let Some(bug) = next() {
            let (grade, reason) = grade(bug);
            println!("{grade:?}\t{bug}\t{reason}");
            let mut grades = grades.lock().unwrap();
            grades.entry(grade).or_insert_with(BTreeSet::new).insert(bug);
        }
    };
    std::thread::scope(|scope| {
        for _ in 0..std::thread::available_parallelism().unwrap().get() {
            scope.spawn(work);
        }
    });
    let mut grades = grades.into_inner().unwrap();
    for (grade, bugs) in &grades {
        println!("{grade:?}: {}", bugs.len());
    }
    let explained = include_str!("passing.txt").lines();
    let explained = explained.filter_map(|line| line.strip_prefix("  "));
    let explained: BTreeSet<_> = explained.filter(is_chosen).collect();
    let passing = grades.remove(&Grade::Passed).unwrap_or_default();
    let differing: Vec<_> = passing.symmetric_difference(&explained).collect();
    assert!(differing.is_empty(), "passing.txt is wrong about {differing:#?}");
}
