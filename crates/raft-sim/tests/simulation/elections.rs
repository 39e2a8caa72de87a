//! Tests for elections: only a node with all committed entries can win, whichever node starts the election
//! (§5.4.1).

use raft_sim::Invariant;
use raft_sim::faults::{Failure, FaultProfile, FaultRun};

/// Normally, a node that is not a voter in its own configuration may start an election only if other nodes
/// may count it as a voter. In this test, every node may start elections. This causes more elections, but
/// must not violate safety.
#[test]
fn safety_holds_if_any_node_may_start_an_election() {
    for number in
        sweep::sample((0..60).chain(FaultProfile::FIRST_EXTREME_RUN..FaultProfile::FIRST_EXTREME_RUN + 20))
    {
        let profile = FaultProfile::swarm(number);
        let mut run = FaultRun::begin(number, FaultRun::LENGTH, profile, |settings| {
            settings.rules.only_voters_campaign = false;
        })
        .unwrap();
        while !run.advance(u64::MAX) {}
        let is_harmless = |failure: &&Failure| match failure {
            Failure::Invariant { violation, .. } => violation.invariant() == Invariant::Liveness,
            Failure::Dead { .. } => true,
            _ => false,
        };
        let safety_failures: Vec<_> = run
            .failures()
            .iter()
            .filter(|failure| !is_harmless(failure))
            .collect();
        assert!(
            safety_failures.is_empty(),
            "fault run {number}: {safety_failures:?}"
        );
    }
}
