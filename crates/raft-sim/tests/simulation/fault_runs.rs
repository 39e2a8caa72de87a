//! Tests with random faults of all kinds: correct Raft violates no invariant and recovers, and broken
//! variants are detected.
//!
//! These runs are short; `raftarium simulate` performs more and longer ones.

use raft_sim::faults::{CoverageMark, Failure, FaultProfile, FaultRun, FaultRunOutcome, FaultRunSummary};
use raft_sim::{Invariant, Micros, Rules, Settings};

const MINUTE: Micros = Micros::from_millis(60_000);

fn swarm(number: u64, change: impl FnOnce(&mut Settings)) -> FaultRun {
    let mut run = FaultRun::begin(number, FaultRun::LENGTH, FaultProfile::swarm(number), change).unwrap();
    while !run.advance(u64::MAX) {}
    run
}

#[test]
fn cluster_keeps_all_invariants_and_recovers_from_faults() {
    for number in sweep::sample(0..20) {
        let run = FaultRun::run(number, MINUTE);
        assert_eq!(run.failures(), [], "fault run {number}");
        assert_eq!(run.outcome(), FaultRunOutcome::Held, "fault run {number}");
        assert!(!run.recoveries().is_empty());
    }
}

/// Also fails if one of the situations that fault runs should test occurs in too few runs.
#[test]
fn varied_fault_runs_keep_all_invariants_and_cover_every_situation() {
    let mut tally = FaultRunSummary::default();
    for number in (0..200).chain(FaultProfile::FIRST_EXTREME_RUN..FaultProfile::FIRST_EXTREME_RUN + 100) {
        let run = swarm(number, |_| {});
        assert_eq!(run.failures(), [], "fault run {number}");
        tally.count(&run);
    }
    let missed: Vec<_> = tally.missed().map(CoverageMark::name).collect();
    assert_eq!(missed, [""; 0]);
    assert_eq!(tally.outcome(), FaultRunOutcome::Held);
}

#[test]
fn fault_run_is_deterministic_and_its_replay_has_same_fingerprint() {
    for number in sweep::sample(0..8) {
        let run = swarm(number, |_| {});
        let fingerprint = run.cluster().fingerprint();
        assert_eq!(swarm(number, |_| {}).cluster().fingerprint(), fingerprint);
        let replayed = run.recording().replay().unwrap();
        assert_eq!(replayed.fingerprint(), fingerprint);
    }
}

#[test]
fn result_of_a_fault_run_does_not_depend_on_step_size() {
    for slice in [1, 7, 1_000] {
        let mut run = FaultRun::begin(3, FaultRun::LENGTH, FaultProfile::swarm(3), |_| {}).unwrap();
        while !run.advance(slice) {}
        assert_eq!(run.recording(), swarm(3, |_| {}).recording());
        assert_eq!(run.marks(), swarm(3, |_| {}).marks());
    }
}

/// If almost nothing happens in a run, it proves nothing, even if it violates no invariant.
#[test]
fn fault_run_with_too_little_activity_is_void() {
    let mut run = FaultRun::begin(1, Micros::from_millis(100), FaultProfile::calm(), |settings| {
        settings.nodes = 1;
    })
    .unwrap();
    while !run.advance(u64::MAX) {}
    assert_eq!((run.failures(), run.outcome()), (&[][..], FaultRunOutcome::Void));
}

#[test]
fn fault_rate_out_of_range_is_rejected() {
    let profile = FaultProfile {
        crash: 1_001,
        ..FaultProfile::default()
    };
    let error = FaultRun::begin(1, MINUTE, profile, |_| {}).unwrap_err();
    assert_eq!(error.to_string(), "crash must be between 0 and 1000, but is 1001");
}

/// Performs 40 fault runs with a rule switched off, and returns the invariants that they violated.
fn broken(off: fn(&mut Rules)) -> Vec<Invariant> {
    let runs = (0..40).map(|number| swarm(number, |settings| off(&mut settings.rules)));
    let failures: Vec<_> = runs.flat_map(|run| run.failures().to_vec()).collect();
    let invariants = failures.iter().filter_map(|failure| match failure {
        Failure::Invariant { violation, .. } => Some(violation.invariant()),
        _ => None,
    });
    invariants.collect()
}

#[test]
fn vote_that_ignores_the_log_is_detected() {
    assert!(broken(|rules| rules.vote_checks_log = false).contains(&Invariant::LeaderCompleteness));
}

#[test]
fn reply_sent_before_its_write_is_on_disk_is_detected() {
    // A node's first reply in a new term is usually its vote. If the vote is not on disk yet, a crash can
    // erase it, and a node that forgets its vote violates `NothingGoesBack`.
    assert!(broken(|rules| rules.replies_wait_for_disk = false).contains(&Invariant::NothingGoesBack));
}

#[test]
fn read_answered_too_early_by_a_new_leader_is_detected() {
    assert!(broken(|rules| rules.reads_wait_for_own_term = false).contains(&Invariant::ReadIsCurrent));
}

/// Fault runs check that no command is applied twice. Without sessions, some commands must be applied twice,
/// or that check would prove nothing.
#[test]
fn retried_command_can_be_applied_twice_without_sessions() {
    let doubled = (0..12).any(|number| {
        let run = FaultRun::run_with(number, MINUTE, |settings| settings.client.sessions = false);
        let nodes: Vec<_> = run.cluster().settings().node_ids().collect();
        nodes
            .into_iter()
            .filter_map(|node| run.cluster().machine(node))
            .any(|machine| {
                machine
                    .iter()
                    .any(|(key, value)| key.starts_with('n') && value > 1)
            })
    });
    assert!(doubled);
}
