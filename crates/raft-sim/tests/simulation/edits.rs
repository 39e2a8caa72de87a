//! Tests of rewritten rules: the paper's texts are the core, and the search finds the harm of other texts.

use raft_sim::edits::{EditSearch, Expression, Finding, Harm, RuleName, SwitchSearch};
use raft_sim::faults::{FaultProfile, FaultRun};
use raft_sim::mutants::Mutant;
use raft_sim::{
    ActError, Action, Cluster, EntryText, EventKind, Index, Micros, Observed, Replay, Role, Run, Settings,
    Stamp, Stamped,
};

const UP_TO_DATE: &str =
    "(lastLogTerm > myLastLogTerm or lastLogTerm == myLastLogTerm and lastLogIndex >= myLastLogIndex)";

/// A rule, a part of the paper's text, and what replaces that part.
type Edit = (&'static str, &'static str, &'static str);

const UNSAFE: [Edit; 11] = [
    ("vote", UP_TO_DATE, "lastLogIndex >= myLastLogIndex"),
    ("vote", UP_TO_DATE, "lastLogTerm >= myLastLogTerm"),
    ("vote", " and (votedFor == none or votedFor == candidateId)", ""),
    (
        "new-term",
        "currentTerm",
        "currentTerm or term == currentTerm and message == AppendEntries",
    ),
    ("win", "votes > nodes / 2", "2 * votes >= nodes"),
    (
        "accept",
        "log[prevLogIndex].term == prevLogTerm",
        "prevLogIndex <= myLastLogIndex",
    ),
    ("accept", "term >= currentTerm and ", ""),
    ("delete", "log[index].term != entry.term", "true"),
    ("delete", "log[index].term != entry.term", "false"),
    ("commit", " and log[N].term == currentTerm", ""),
    ("follow", "lastNewIndex", "myLastLogIndex"),
];
const STUCK: [Edit; 3] = [
    ("vote", "lastLogIndex >=", "lastLogIndex >"),
    (
        "vote",
        UP_TO_DATE,
        "lastLogTerm >= myLastLogTerm and lastLogIndex >= myLastLogIndex",
    ),
    ("commit", "> nodes / 2", "== nodes"),
];
const SAFE: [Edit; 4] = [
    ("commit", "currentTerm", "currentTerm or copies == nodes"),
    ("commit", "== currentTerm", ">= currentTerm - 1"),
    ("commit", "copies > nodes / 2", "2 * copies >= nodes"),
    ("vote", " or votedFor == candidateId", ""),
];

/// Only a few runs refute these: figure 8 without a spare term, or with five nodes, or late.
const BARELY_UNSAFE: [Edit; 4] = [
    ("commit", "== currentTerm", ">= currentTerm - 2"),
    (
        "commit",
        "log[N].term == currentTerm",
        "(log[N].term == currentTerm or nodes == 5)",
    ),
    (
        "commit",
        "log[N].term == currentTerm",
        "(log[N].term == currentTerm or currentTerm > 6)",
    ),
    ("vote", "lastLogIndex >=", "lastLogIndex + 1 >="),
];

fn expression((rule, old, new): Edit) -> Expression {
    let rule = RuleName::named(rule).unwrap();
    assert!(rule.paper_text().contains(old), "{old}");
    Expression::parse(rule, &rule.paper_text().replace(old, new)).unwrap()
}

fn search(edit: Edit, seed: u64, budget: u64) -> EditSearch {
    let mut search = EditSearch::new(&[expression(edit)], seed, budget);
    while search.step() {}
    search
}

/// Looks for the harm in the state of the cluster, without the code that has judged the run.
fn assert_harm_is_real(finding: &Finding) {
    let mut cluster = finding.recording.replay().expect("the recording is exact");
    assert!(finding.actions() <= 12, "{finding:?}");
    let records: Vec<_> = cluster.journal().iter().cloned().collect();
    match &finding.harm {
        Harm::LostWrite {
            command,
            entry,
            leader,
        } => {
            assert!(
                records.iter().any(
                    |record| matches!(&record.what, EventKind::Answered { entry: of, .. } if of == entry)
                )
            );
            assert_eq!(cluster.leader(), Some(*leader));
            let mut log = (1..).map_while(|index| cluster.entry(*leader, Index(index)));
            assert!(log.all(|kept| kept.text != EntryText::Command(command.clone())));
            assert!(
                cluster
                    .violations()
                    .any(|(_, broken)| matches!(broken, raft_sim::Violation::AppliedDiffers { .. }))
            );
        }
        Harm::TwoLeaders { term, nodes } => {
            let wins = records.iter().filter(|record| {
                matches!(record.what, EventKind::Node(raft_sim::Event::RoleChanged { to: Role::Leader, term: won, .. }) if won == *term)
            });
            assert_eq!(wins.filter_map(|record| record.node).collect::<Vec<_>>(), nodes);
        }
        Harm::DifferentEntries { index, applied } => {
            assert_ne!(applied[0].1, applied[1].1);
            for (node, text) in applied {
                let mut run = Run::open(&finding.recording).unwrap();
                let has_applied = |run: &Run| {
                    run.cluster()
                        .entry(*node, *index)
                        .is_some_and(|entry| entry.applied && entry.text == *text)
                };
                while !has_applied(&run) {
                    assert!(
                        run.cluster().now() <= finding.at && run.step_event(),
                        "{node} has not applied {text}"
                    );
                }
            }
        }
        _ => {
            let highest =
                |cluster: &Cluster| cluster.node_ids().filter_map(|node| cluster.applied(node)).max();
            let before = highest(&cluster);
            assert!(cluster.has_connected_majority() && cluster.is_writing());
            cluster.run_until(cluster.now().plus(Micros::from_millis(30_000)));
            assert_eq!(highest(&cluster), before);
        }
    }
}

fn assert_verdicts(edits: &[Edit], is_unsafe: Option<bool>, seed: u64, budget: u64) {
    for edit in edits {
        let search = search(*edit, seed, budget);
        assert_eq!(
            search.finding().map(|found| found.harm.is_unsafe()),
            is_unsafe,
            "{edit:?}"
        );
        assert!(search.departing_runs() > 0, "{edit:?}");
        search.finding().into_iter().for_each(assert_harm_is_real);
    }
}

#[test]
fn search_finds_a_short_run_for_each_unsafe_edit() {
    assert_verdicts(&UNSAFE, Some(true), 0, EditSearch::EVENTS);
}

#[test]
fn first_round_refutes_commits_of_entries_that_are_two_terms_old() {
    let mut search = EditSearch::round(&[expression(BARELY_UNSAFE[0])], 0);
    while search.finding().is_none() && search.step() {}
    assert!(search.finding().unwrap().harm.is_unsafe());
}

#[test]
fn commits_of_older_entries_shrink_to_figure_8_with_three_nodes_four_terms_and_one_write() {
    let search = search(
        ("commit", " and log[N].term == currentTerm", ""),
        0,
        EditSearch::EVENTS,
    );
    let finding = search.finding().unwrap();
    assert!(matches!(finding.harm, Harm::LostWrite { .. }), "{finding:?}");
    let cluster = finding.recording.replay().unwrap();
    let terms = cluster
        .node_ids()
        .filter_map(|node| Some(cluster.core(node)?.term().0));
    assert_eq!(
        (cluster.nodes(), terms.max(), cluster.submissions().count()),
        (3, Some(4), 1)
    );
}

#[test]
fn later_round_ignores_stuck_runs() {
    let edits = [expression(STUCK[2])];
    let finds = [0, 1].map(|round| {
        let mut search = EditSearch::round(&edits, round);
        while search.events() < 30_000 && search.step() {}
        search.finding().is_some()
    });
    assert_eq!(finds, [true, false]);
}

#[test]
fn run_of_a_switch_ends_at_a_harm_that_needs_the_switch() {
    for name in ["vote_is_persisted", "vote_checks_log"] {
        let switch = Mutant::named(name).unwrap();
        let mut search = SwitchSearch::new(&[switch], 0, SwitchSearch::EVENTS);
        while search.recording().is_none() && search.step() {}
        let recording = search.recording().expect(name);
        let cluster = recording.replay().expect("the recording is exact");
        let (harm, at, event) = Harm::of(recording).expect(name);
        assert!(
            harm.is_unsafe() && cluster.violations().next().is_some(),
            "{name}"
        );
        assert_eq!(
            (at, event),
            (recording.end.at, cluster.journal().last().unwrap().id)
        );
        let mut correct = Replay::of(recording, |settings| switch.switch_on(settings)).unwrap();
        correct.finish(u64::MAX);
        assert_eq!(Harm::of(&correct.recording()), None, "{name}");
    }
}

#[test]
fn short_search_finds_stuck_edits_and_accuses_no_safe_one() {
    assert_verdicts(&STUCK, Some(false), 0, 150_000);
    assert_verdicts(&SAFE, None, 0, 250_000);
}

#[test]
#[ignore = "needs five minutes"]
fn verdicts_are_the_same_with_other_seeds_and_twice_the_budget() {
    for seed in 1..3 {
        assert_verdicts(&UNSAFE, Some(true), seed, 2 * EditSearch::EVENTS);
        assert_verdicts(&BARELY_UNSAFE, Some(true), seed, 2 * EditSearch::EVENTS);
        assert_verdicts(&STUCK, Some(false), seed, 2 * EditSearch::EVENTS);
        assert_verdicts(&SAFE, None, seed, 2 * EditSearch::EVENTS);
    }
}

fn assert_paper_texts_change_nothing(numbers: std::ops::Range<u64>) {
    for number in sweep::sample(numbers) {
        let mut run = FaultRun::begin(number, FaultRun::LENGTH, FaultProfile::swarm(number), |_| {}).unwrap();
        while !run.advance(u64::MAX) {}
        let mut recording = run.recording();
        let typed = RuleName::ALL.map(|rule| Stamped {
            stamp: Stamp::default(),
            action: Action::EditRule {
                rule,
                text: rule.paper_text().into(),
            },
        });
        recording.actions.splice(0..0, typed);
        let mut replay = Replay::of(&recording, |_| {}).unwrap();
        replay.finish(u64::MAX);
        assert_eq!(
            replay.recording().actions.len(),
            recording.actions.len(),
            "{number}"
        );
        assert_eq!(replay.cluster().fingerprint(), recording.fingerprint, "{number}");
        assert_eq!(
            replay.cluster().journal().end().0,
            run.cluster().journal().end().0 + 7,
            "{number}"
        );
    }
}

#[test]
fn fault_runs_are_the_same_with_the_texts_of_the_paper() {
    assert_paper_texts_change_nothing(0..100);
}

#[test]
#[ignore = "needs half a minute"]
fn thousand_fault_runs_are_the_same_with_the_texts_of_the_paper() {
    assert_paper_texts_change_nothing(0..1_000);
}

#[test]
fn edit_is_refused_if_it_is_invalid_or_a_switch_is_off() {
    let edit = |text: &str| Action::EditRule {
        rule: RuleName::Win,
        text: text.into(),
    };
    let mut settings = Settings::plain();
    let mut cluster = Cluster::new(settings.clone(), 7).unwrap();
    assert!(matches!(cluster.act(edit("votes >")), Err(ActError::Rule(_))));
    assert!(!cluster.is_edited());
    settings.rules.vote_checks_log = false;
    assert_eq!(
        Cluster::new(settings, 7).unwrap().act(edit("true")),
        Err(ActError::SwitchIsOff)
    );
}
