//! Keeps exams that overlap others from naming the same failure again.

use crate::exam::{Exam, Outcome};
use crate::report::Verdict;

/// The exams and topics that show whether a node's state is right without any restart.
const STATE_IN_MEMORY: [&str; 5] = [
    "elections",
    "replication",
    "install-snapshot",
    "append-into-snapshot",
    "follower-applies",
];

/// Which other broken exams explain a failure.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Overlap {
    /// Those in which the node has done the same.
    SameFailure,
    /// Those of [`STATE_IN_MEMORY`] too.
    StateInMemory,
}

/// Leaves out what differs between exams: numbers, the letters of peers, and standard error.
fn symptom(outcome: &Outcome) -> Vec<&str> {
    let line = outcome.failure.lines().next().unwrap_or_default();
    let words = line.split(|character: char| !character.is_alphabetic());
    words.filter(|word| word.len() > 1).collect()
}

/// Lets each broken exam with an [`Overlap`] point to the first one that explains it.
pub(crate) fn name_each_bug_once(outcomes: &mut [Outcome]) {
    let is_broken = |outcome: &Outcome| outcome.finding.verdict == Verdict::Broken;
    if outcomes.iter().all(|outcome| outcome.overlap.is_none()) {
        return;
    }
    let exams = Exam::all();
    let position = |outcome: &Outcome| {
        exams
            .iter()
            .position(|exam| exam.rule.name == outcome.finding.rule.name)
    };
    outcomes.sort_by_cached_key(|outcome| (outcome.overlap, outcome.finding.rule.topic, position(outcome)));
    for number in 0..outcomes.len() {
        let (earlier, outcome) = (&outcomes[..number], &outcomes[number]);
        let Some(overlap) = outcome.overlap.filter(|_| is_broken(outcome)) else {
            continue;
        };
        // Cluster runs differ each time, so nothing points to them.
        let broken = || {
            earlier
                .iter()
                .filter(|other| is_broken(other) && position(other).is_some())
        };
        let cause_of = |other: &Outcome| {
            let (name, _) = other.simpler_exam.as_ref()?;
            broken().find(|simpler| simpler.finding.rule.name == *name)
        };
        let explains = |other: &&Outcome| {
            let is_about_memory = STATE_IN_MEMORY
                .iter()
                .any(|name| other.finding.rule.is_named(name));
            symptom(other) == symptom(outcome) || overlap == Overlap::StateInMemory && is_about_memory
        };
        if let Some(other) = broken().find(explains) {
            let name = cause_of(other).unwrap_or(other).finding.rule.name.clone();
            outcomes[number].simpler_exam = Some((name, outcome.failure.clone()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Exam, Outcome, Overlap, Verdict, name_each_bug_once};
    use crate::report::Finding;

    #[test]
    fn case_of_the_table_points_only_to_an_exam_with_the_same_failure() {
        let exams = Exam::all();
        let broken = |(name, failure): (&str, &str)| {
            let exam = exams.iter().find(|exam| exam.rule.name == name).unwrap();
            Outcome {
                failure: failure.to_owned(),
                overlap: name.starts_with("on-").then_some(Overlap::SameFailure),
                ..Finding::new(&exam.rule, Verdict::Broken, failure).into()
            }
        };
        let mut outcomes = [
            ("late-vote", "You acted as the leader of term 2."),
            ("on-heartbeat", "You started no election within 4.0 s."),
            ("on-granted-vote", "You acted as the leader of term 5."),
        ]
        .map(broken);
        name_each_bug_once(&mut outcomes);
        let causes = outcomes.map(|outcome| outcome.simpler_exam.map(|(name, _)| name));
        assert_eq!(causes, [None, None, Some("late-vote".to_owned())]);
    }
}
