//! Linearizability of whole runs, as clients see them: correct Raft is linearizable, and the checker detects
//! broken variants.

use raft_sim::faults::{FaultProfile, FaultRun};
use raft_sim::linearizability::{BUDGET, History, LinearizabilityOutcome, check};
use raft_sim::{Settings, generate};

/// The requests and answers of a fault run. They are collected during the run, because the journal drops old
/// records.
fn seen(number: u64, change: impl FnOnce(&mut Settings)) -> History {
    let mut run = FaultRun::begin(number, FaultRun::LENGTH, FaultProfile::swarm(number), change).unwrap();
    let mut history = History::default();
    let mut next = run.cluster().journal().start();
    loop {
        let over = run.advance(200);
        let journal = run.cluster().journal();
        journal.since(next).for_each(|record| history.look(record));
        next = journal.end();
        if over {
            return history;
        }
    }
}

#[test]
fn fault_runs_are_linearizable() {
    let (mut runs, mut requests) = (0, 0);
    for number in sweep::sample(0..60) {
        // Without sessions, a retried command may be applied twice.
        let history = seen(number, |settings| settings.client.sessions = true);
        (runs, requests) = (runs + 1, requests + history.len());
        assert_eq!(
            check(&history, BUDGET),
            LinearizabilityOutcome::Held,
            "fault run {number}"
        );
    }
    assert!(requests > 34 * runs, "only {requests} requests say little");
}

#[test]
fn generated_runs_are_linearizable() {
    let mut requests = 0;
    for number in 0..20 {
        let run = generate::run(number);
        let mut history = History::default();
        run.cluster()
            .journal()
            .iter()
            .for_each(|record| history.look(record));
        // Some runs cannot be checked: without sessions, a retried command may be applied twice, and the
        // journal of a long run lacks the first events.
        if run.cluster().settings().client.sessions && run.cluster().journal().start().0 == 0 {
            assert_eq!(
                check(&history, BUDGET),
                LinearizabilityOutcome::Held,
                "run {number}"
            );
            requests += history.len();
        }
    }
    assert!(requests > 0, "no run with a request could be checked");
}

fn is_detected(change: fn(&mut Settings)) -> bool {
    (0..200).any(|number| {
        matches!(
            check(&seen(number, change), BUDGET),
            LinearizabilityOutcome::Broken { .. }
        )
    })
}

#[test]
fn stale_reads_in_fault_runs_are_detected() {
    assert!(is_detected(
        |settings| settings.rules.reads_wait_for_own_term = false
    ));
}

#[test]
fn commands_applied_twice_in_fault_runs_are_detected() {
    assert!(is_detected(|settings| settings.client.sessions = false));
}
