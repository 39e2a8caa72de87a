//! Fault runs with figure 2 only: it is safe, it recovers, and switches and edits work with it.

use raft_sim::edits::RuleName;
use raft_sim::faults::{CoverageMark, FaultProfile, FaultRun, FaultRunSummary};
use raft_sim::goal::Goal;
use raft_sim::linearizability::{BUDGET, History, LinearizabilityOutcome, check};
use raft_sim::mutants::Mutant;
use raft_sim::shrink::Shrink;
use raft_sim::{Action, Recording, Replay, Settings, Stamp, Stamped};
use std::collections::BTreeSet;

const EXTREME: u64 = FaultProfile::FIRST_EXTREME_RUN;

fn begin(number: u64, change: impl FnOnce(&mut Settings)) -> FaultRun {
    FaultRun::begin_figure_2(number, FaultRun::LENGTH, FaultProfile::swarm(number), change).unwrap()
}

fn swarm(number: u64, change: impl FnOnce(&mut Settings)) -> FaultRun {
    let mut run = begin(number, change);
    while !run.advance(u64::MAX) {}
    run
}

#[test]
fn fault_runs_keep_all_invariants_and_cover_every_situation_but_leases() {
    let mut tally = FaultRunSummary::default();
    let mut elections = BTreeSet::new();
    for number in (0..400).chain(EXTREME..EXTREME + 200) {
        let run = swarm(number, |_| {});
        assert_eq!(run.failures(), [], "run {number}");
        assert!(run.cluster().is_figure_2_only());
        let settings = run.cluster().settings();
        elections.insert((settings.pre_vote, settings.check_quorum));
        tally.count(&run);
    }
    let of_leases = [
        CoverageMark::ReadUnderLease,
        CoverageMark::ReadWhenDeposed,
        CoverageMark::TimeoutsUnderLease,
        CoverageMark::RestartUnderLease,
    ];
    assert_eq!(tally.missed().collect::<Vec<_>>(), of_leases);
    assert_eq!(elections.len(), 4, "with and without pre-vote and check quorum");
}

#[test]
fn fault_runs_are_linearizable_and_replay_exactly() {
    let (mut runs, mut requests) = (0, 0);
    for number in sweep::sample((0..100).chain(EXTREME..EXTREME + 50)) {
        // Without sessions, a retried command may be applied twice.
        let mut run = begin(number, |settings| settings.client.sessions = true);
        let mut history = History::default();
        let mut next = run.cluster().journal().start();
        while !run.is_over() {
            run.advance(200);
            let journal = run.cluster().journal();
            journal.since(next).for_each(|record| history.look(record));
            next = journal.end();
        }
        assert_eq!(
            check(&history, BUDGET),
            LinearizabilityOutcome::Held,
            "run {number}"
        );
        let replayed = run.recording().replay().unwrap();
        assert_eq!(
            replayed.fingerprint(),
            run.cluster().fingerprint(),
            "run {number}"
        );
        runs += 1;
        requests += history.len();
    }
    assert!(requests > 30 * runs, "only {requests} requests say little");
}

/// The rules that the figure's leader reads itself, and those of what the figure leaves open.
#[test]
fn fault_runs_fail_without_the_rules_of_the_leader() {
    for name in [
        "leader_beats_when_idle",
        "refusals_are_no_acknowledgements",
        "next_index_backs_up",
        "lost_appends_are_sent_again",
        "match_starts_at_zero",
        "append_checks_previous_term",
        "commit_only_own_term",
        "reads_wait_for_own_term",
        "lost_snapshot_is_sent_again",
    ] {
        let mutant = Mutant::named(name).unwrap();
        let fails = |number| {
            !swarm(number, |settings| mutant.switch_off(settings))
                .failures()
                .is_empty()
        };
        assert!((0..400).any(fails) && !mutant.needs_extensions(), "{name}");
    }
}

#[test]
fn no_switch_makes_a_fault_run_panic() {
    for (first, mutant) in (0..).step_by(4).zip(Mutant::ALL) {
        for number in sweep::sample(first..first + 4) {
            swarm(number, |settings| mutant.switch_off(settings));
        }
    }
}

fn replay_with_edits(recording: &Recording, edits: impl IntoIterator<Item = (RuleName, String)>) -> Replay {
    let mut recording = recording.clone();
    let edits = edits.into_iter().map(|(rule, text)| Stamped {
        stamp: Stamp::default(),
        action: Action::EditRule { rule, text },
    });
    recording.actions.splice(1..1, edits);
    let mut replay = Replay::of(&recording, |_| {}).unwrap();
    assert!(
        replay.finish(Recording::EVENTS_MAX),
        "the edit causes a flood of events"
    );
    replay
}

#[test]
fn fault_runs_are_the_same_with_the_texts_of_the_paper() {
    for number in sweep::sample(0..100) {
        let recording = swarm(number, |_| {}).recording();
        let texts = RuleName::ALL.map(|rule| (rule, rule.paper_text().to_owned()));
        let replay = replay_with_edits(&recording, texts);
        assert_eq!(
            replay.cluster().fingerprint(),
            recording.fingerprint,
            "run {number}"
        );
    }
}

#[test]
fn each_edited_rule_changes_fault_runs_without_a_panic() {
    let recordings: Vec<_> = (0..10).map(|number| swarm(number, |_| {}).recording()).collect();
    for rule in RuleName::ALL {
        let texts = match rule {
            RuleName::Follow => ["0", "myLastLogIndex"],
            _ => ["true", "false"],
        };
        for text in texts {
            let is_changed = |recording: &&Recording| {
                let replay = replay_with_edits(recording, [(rule, text.to_owned())]);
                replay.cluster().fingerprint() != recording.fingerprint
            };
            assert!(
                recordings.iter().filter(is_changed).count() > 0,
                "{rule:?}: {text}"
            );
        }
    }
}

/// The failure also occurs with extensions, but a visitor has asked about the Raft that they chose.
#[test]
fn shrunk_run_still_runs_figure_2_only() {
    let mut runs = (0..40).map(|number| swarm(number, |settings| settings.rules.vote_checks_log = false));
    let failed = runs
        .find(|run| run.cluster().violations().next().is_some())
        .unwrap();
    let mut shrink = Shrink::new(failed.recording(), Goal::AnyInvariant).unwrap();
    shrink.run();
    assert!(shrink.after().actions < shrink.before().actions / 2);
    let cluster = shrink.recording().replay().unwrap();
    assert!(cluster.is_figure_2_only() && cluster.violations().next().is_some());
}
