//! A sweep over what visitors do in the opening: any stop, cut or partition, at moments that a seed chooses.

use super::*;
use crate::narration::tests::story::judge::{self, Clause, facts::Facts};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// The number of moments at which each action is tried.
const START_TIMES_PER_ACTION: usize = 12;

fn actions() -> Vec<Action> {
    let stops = NODES.map(|node| Action::Stop { node });
    let pairs = NODES.iter().flat_map(|a| NODES.map(|b| (*a, b)));
    let cuts = pairs
        .filter(|(a, b)| a < b)
        .map(|(a, b)| Action::CutBoth { a, b });
    let partitions = (1..16).map(|bits: u32| {
        let (one, other) = NODES.iter().partition(|node| bits >> (node.0 - 1) & 1 == 1);
        let groups = vec![one, other];
        Action::Partition { groups }
    });
    stops.into_iter().chain(cuts).chain(partitions).collect()
}

#[derive(Default)]
struct Findings {
    cases: usize,
    /// For each run that needed a new leader, the number of terms that it took.
    elections: Vec<u64>,
    checked: usize,
    /// False clauses, each with the first case in which it stood.
    false_clauses: BTreeMap<String, String>,
    false_cases: BTreeSet<String>,
    /// Runs after which x=5 was not committed.
    uncommitted_cases: Vec<String>,
}

/// Returns `true` if the clause tells the elections on two sides of a single partition as one.
fn mixes_sides(clause: &Clause, facts: Facts) -> bool {
    let sides: Vec<_> = clause
        .words
        .nodes
        .concat()
        .into_iter()
        .map(|node| facts.reach(node))
        .collect();
    let has_minority = sides.iter().any(|side| side.len() < 3);
    let is_election = ["an election", "for votes", "pre-vote"]
        .iter()
        .any(|words| clause.text.contains(words))
        && !clause.text.contains("could win");
    has_minority
        && (clause.text.contains(" got ") || is_election && sides.iter().any(|side| *side != sides[0]))
}

fn visit(action: &Action, at: Instant, findings: &mut Findings) {
    let case = format!("{action:?} at {} ms", at.0 / 1_000);
    let mut lab = first_visit(Speed::default());
    let mut bound = sweep::Bound::new(10_000, format!("the time of {case}"));
    while lab.now() < at {
        bound.count();
        frame(&mut lab);
    }
    let before = NODES
        .map(|node| Facts(lab.cluster()).term(node))
        .into_iter()
        .max()
        .unwrap();
    let action = match *action {
        Action::Stop { node } if !runs(lab.cluster(), node) => Action::Restart { node },
        _ => action.clone(),
    };
    assert!(lab.act(action), "{case}");
    let needs_election = Facts(lab.cluster()).working_leader().is_none();
    let has_majority = NODES.iter().any(|node| Facts(lab.cluster()).has_majority(*node));
    let (end, mut elected, mut seen) = (at.plus(Micros::from_millis(2_000)), None, None);
    let mut bound = sweep::Bound::new(10_000, format!("two seconds after {case}"));
    while lab.now() < end {
        bound.count();
        let cluster = lab.cluster();
        if seen.replace(lab.event()) != Some(lab.event()) {
            elected = elected.or_else(|| Some(Facts(cluster).term(Facts(cluster).working_leader()?)));
            if let Some(Invitation::StopLeader(node)) = invitation(&lab) {
                assert_eq!(cluster.leader(), Some(node), "{case}");
            }
            for clause in judge::clauses(&lab.caption(), cluster) {
                if clause.is_true && !mixes_sides(&clause, Facts(cluster)) {
                    findings.checked += 1;
                } else {
                    findings.false_clauses.entry(clause.text).or_insert(case.clone());
                    findings.false_cases.insert(case.clone());
                }
            }
        }
        frame(&mut lab);
    }
    findings.cases += 1;
    if !has_majority && elected.is_none() {
        // No side can elect a leader until the page heals the split.
        play_until(&mut lab, has_ended);
    } else if needs_election {
        (findings.elections).push(elected.map_or(u64::MAX, |term| term.saturating_sub(before)));
    }
    if !Facts(lab.cluster()).is_committed("x=5") {
        findings.uncommitted_cases.push(case);
    }
}

#[test]
fn whatever_a_visitor_does_ends_cleanly_and_is_described_correctly() {
    try_each_action(140_000..540_000);
}

#[test]
fn so_does_whatever_a_visitor_adds_to_the_faults_of_the_page() {
    try_each_action(540_000..2_400_000);
}

#[test]
fn stop_that_leaves_no_side_a_majority_still_leads_to_the_ending() {
    let mut findings = Findings::default();
    // The page has just cut off B and D.
    visit(
        &Action::Stop { node: NODES[4] },
        Instant(1_539_500),
        &mut findings,
    );
    assert_eq!(findings.elections, [0_u64; 0]);
    assert_eq!(findings.false_clauses, BTreeMap::new());
}

/// `moments` are in microseconds.
fn try_each_action(moments: Range<u64>) {
    let mut findings = Findings::default();
    let mut seed: u64 = 41;
    let cases = actions()
        .into_iter()
        .flat_map(|action| std::iter::repeat_n(action, sweep::cases(START_TIMES_PER_ACTION)));
    for action in cases {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        let at = moments.start + (seed >> 33) % (moments.end - moments.start);
        visit(&action, Instant(at), &mut findings);
    }
    let elections = &findings.elections;
    let slow = elections.iter().filter(|terms| **terms > 2).count();
    println!(
        "{} cases, {} true clauses. {slow} of {} elections took more than two terms. {} cases with a false caption, {} without x=5.",
        findings.cases,
        findings.checked,
        elections.len(),
        findings.false_cases.len(),
        findings.uncommitted_cases.len()
    );
    assert_eq!(findings.false_clauses, BTreeMap::new());
    assert!(slow * 10 <= elections.len() && !elections.contains(&u64::MAX));
    assert_eq!(findings.uncommitted_cases, [""; 0]);
}

#[test]
fn most_obvious_partition_elects_a_leader_at_the_first_or_second_try() {
    let groups = vec![NODES[1..3].to_vec(), vec![NODES[0], NODES[3], NODES[4]]];
    let isolated = vec![NODES[..2].to_vec(), NODES[2..].to_vec()];
    let mut findings = Findings::default();
    for groups in [groups, isolated] {
        for millis in [300, 420, 520] {
            let groups = groups.clone();
            visit(
                &Action::Partition { groups },
                Instant(millis * 1_000),
                &mut findings,
            );
        }
    }
    assert_eq!(findings.elections.len(), 3);
    assert!(
        findings.elections.iter().all(|terms| *terms <= 2),
        "{:?}",
        findings.elections
    );
}
