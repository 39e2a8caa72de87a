//! Keeps exams that overlap others from naming the same bug again.

use crate::exam::{Exam, Outcome};
use crate::report::Verdict;

/// Lets each broken exam with [`Outcome::overlap`] point to the first one that explains it.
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
    outcomes.sort_by_cached_key(|outcome| {
        (
            outcome.overlap.is_some(),
            outcome.finding.rule.topic,
            position(outcome),
        )
    });
    for number in 0..outcomes.len() {
        let (earlier, outcome) = (&outcomes[..number], &outcomes[number]);
        let Some((names, what)) = outcome.overlap.as_ref().filter(|_| is_broken(outcome)) else {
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
            let rule = &other.finding.rule;
            rule.title == outcome.finding.rule.title
                || names.iter().any(|name| rule.is_named(name))
                || other.overlap.is_some() && cause_of(other).is_none()
        };
        if let Some(other) = broken().find(explains) {
            let name = cause_of(other).unwrap_or(other).finding.rule.name.clone();
            outcomes[number].simpler_exam = Some((name, what.clone()));
        }
    }
}
