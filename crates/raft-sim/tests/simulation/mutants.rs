//! Tests for the mutants, each of which has one rule switched off: almost all of them change the course of at
//! least one fault run.

use raft_sim::Micros;
use raft_sim::faults::{FaultProfile, FaultRun};
use raft_sim::mutants::Mutant;

const LENGTH: Micros = Micros::from_millis(30_000);
const FAULT_RUN_COUNT: u64 = 100;

/// Mutants that change none of the fault runs in this test. The core's tests cover the first, and the
/// others have a run in `tests/counterexamples`.
const MUTANTS_TESTED_ELSEWHERE: [&str; 3] = [
    "leader_waits_for_own_vote",
    "late_write_vouches_for_its_own",
    "snapshot_keeps_matching_tail",
];

#[test]
#[ignore = "needs a minute"]
fn fault_run_fingerprints_detect_all_mutants_except_three() {
    let fingerprint = |number, mutant: Option<&'static Mutant>| {
        let begun = FaultRun::begin(number, LENGTH, FaultProfile::swarm(number), |settings| {
            if let Some(mutant) = mutant {
                mutant.switch_off(settings);
            }
        });
        let mut run = begun.expect("drawn settings are within their ranges");
        while !run.advance(100_000) {}
        run.cluster().fingerprint()
    };
    // In corner run 41, a new leader is asked to remove a node while another one is down.
    let corners = || {
        (0..20)
            .chain([41])
            .map(|corner| FaultProfile::FIRST_EXTREME_RUN + corner)
    };
    let numbers = || (0..FAULT_RUN_COUNT).chain(corners());
    let sound: Vec<_> = numbers().map(|number| fingerprint(number, None)).collect();
    let alike = |mutant: &&'static Mutant| {
        let mut numbers = numbers().zip(&sound);
        numbers.all(|(number, sound)| fingerprint(number, Some(mutant)) == *sound)
    };
    let same: Vec<_> = Mutant::ALL
        .iter()
        .filter(alike)
        .map(|mutant| mutant.name)
        .collect();
    assert_eq!(same, MUTANTS_TESTED_ELSEWHERE);
}
