//! Tests that explore every state of small clusters, with correct Raft and with rules switched off.

use super::*;
use crate::invariants::Invariant;
use raft::RuleSet;

/// Scope that a test can explore completely: three nodes, two terms.
const SMALL_SCOPE: Scope = Scope {
    terms: 2,
    commands: 1,
    crashes: 0,
    writes_wait: false,
    ..Scope::USUAL
};

fn explore_fully(scope: &Scope) -> Report {
    let report = explore(scope, Rules::ALL, 1_000_000, |_| {});
    if let Some(trace) = &report.violation {
        panic!("{trace}");
    }
    assert!(report.complete, "{report:?}");
    report
}

#[test]
fn correct_raft_violates_no_invariant_with_two_terms_and_a_crash() {
    let report = explore_fully(&Scope {
        crashes: 1,
        commands: 0,
        ..SMALL_SCOPE
    });
    assert!(report.states > 1_000, "{report:?}");
}

/// Writes take time, and a crash loses any suffix of the pending ones.
#[test]
fn correct_raft_violates_no_invariant_when_a_crash_loses_writes() {
    let scope = Scope {
        terms: 1,
        crashes: 1,
        writes_wait: true,
        ..SMALL_SCOPE
    };
    let report = explore_fully(&scope);
    assert!(report.states > 1_000, "{report:?}");
}

#[test]
fn correct_raft_violates_no_invariant_with_pre_vote_and_reads() {
    let scope = Scope {
        pre_vote: true,
        reads: 1,
        commands: 0,
        terms: 1,
        ..SMALL_SCOPE
    };
    let report = explore_fully(&scope);
    assert!(report.states > 100, "{report:?}");
}

#[test]
fn search_order_does_not_change_the_number_of_states() {
    let first = explore_fully(&SMALL_SCOPE);
    let shortest_first = explore_fully(&Scope {
        shortest_first: true,
        ..SMALL_SCOPE
    });
    assert_eq!(first.states, shortest_first.states);
}

#[test]
fn search_that_drops_useless_messages_still_explores_every_state() {
    let mut unpruned = Explorer::new(SMALL_SCOPE, Rules::ALL);
    unpruned.prunes_ignored = false;
    while !unpruned.advance(10_000) {}
    let (unpruned, pruned) = (unpruned.report(), explore_fully(&SMALL_SCOPE));
    assert!(unpruned.complete);
    assert_eq!(unpruned.states, pruned.states);
    assert!(unpruned.looked_at > pruned.looked_at);
}

#[test]
fn interrupted_search_is_not_reported_as_complete() {
    let report = explore(&Scope::USUAL, Rules::ALL, 1_000, |_| {});
    assert!(!report.complete && report.frontier > 0 && report.violation.is_none());
    let shallow = Scope {
        depth: Some(3),
        ..SMALL_SCOPE
    };
    let report = explore(&shallow, Rules::ALL, 1_000_000, |_| {});
    assert!(
        !report.complete && report.frontier == 0 && report.depth == 2,
        "{report:?}"
    );
}

/// Returns the trace that the search finds if this rule is off.
fn find_violation(rule: &str, scope: Scope) -> Trace {
    let mut rules = Rules::ALL;
    rules.set(rule, false).expect("there is such a rule");
    let scope = Scope {
        shortest_first: true,
        ..scope
    };
    let report = explore(&scope, rules, 100_000, |_| {});
    let Some(trace) = report.violation else {
        panic!("{rule} is not found: {report:?}");
    };
    trace
}

/// §5.4.1: a node votes only for a candidate whose log is at least as up-to-date as its own. `find_violation`
/// tries short traces first, so the trace must be short.
#[test]
fn vote_without_log_check_violates_leader_completeness() {
    let trace = find_violation("vote_checks_log", SMALL_SCOPE);
    assert_eq!(
        trace.broken.invariant(),
        Some(Invariant::LeaderCompleteness),
        "{trace}"
    );
    assert!(trace.moves.len() <= 12, "{trace}");
}

/// Checks that the search finds a violation of this invariant if the rule is off, and that the trace violates
/// the same invariant in the simulator.
fn assert_reproduces_in_simulator(rule: &str, scope: Scope, invariant: Invariant) {
    let trace = find_violation(rule, scope);
    assert_eq!(trace.broken.invariant(), Some(invariant), "{trace}");
    let recording = trace.play().unwrap_or_else(|| panic!("not played: {trace}"));
    let cluster = recording.replay().unwrap();
    let invariants: Vec<Invariant> = cluster
        .violations()
        .map(|(_, violation)| violation.invariant())
        .collect();
    assert!(invariants.contains(&invariant), "{invariants:?}, not by {trace}");
}

/// §5.1: a leader ignores replies to appends from an old term. Random runs rarely find this violation,
/// because an acknowledgement rarely reaches a leader of a later term.
#[test]
fn entry_commits_without_majority_if_stale_append_reply_is_accepted() {
    let scope = Scope {
        crashes: 1,
        commands: 0,
        writes_wait: true,
        ..SMALL_SCOPE
    };
    assert_reproduces_in_simulator(
        "stale_append_replies_ignored",
        scope,
        Invariant::CommittedIsDurable,
    );
}

/// Random runs rarely find this violation, because an entry is rarely replaced while its write is still
/// pending.
#[test]
fn late_write_of_old_entry_wrongly_commits_new_entry() {
    let scope = Scope {
        crashes: 1,
        commands: 0,
        writes_wait: true,
        ..SMALL_SCOPE
    };
    assert_reproduces_in_simulator(
        "late_write_vouches_for_its_own",
        scope,
        Invariant::CommittedIsDurable,
    );
}

/// §8: a leader must contact a majority before it answers a read.
#[test]
fn leader_that_contacts_no_majority_returns_stale_read() {
    let scope = Scope {
        reads: 1,
        commands: 0,
        ..SMALL_SCOPE
    };
    assert_reproduces_in_simulator("reads_ask_a_majority", scope, Invariant::ReadIsCurrent);
}

/// The smallest scope in which the check of the previous term matters for figure 2, whose leader appends no no-op.
const FIGURE_2_SCOPE: Scope = Scope {
    terms: 3,
    commands: 2,
    heartbeats: 1,
    ..SMALL_SCOPE
};

fn explore_figure_2(scope: Scope, rules: Rules) -> Report {
    let mut explorer = Explorer::with_variant(scope, rules, raft::Variant::Figure2Only);
    while !explorer.advance(10_000) && explorer.report().states < 1_000_000 {}
    explorer.report()
}

fn assert_figure_2_is_safe(scope: Scope) {
    let report = explore_figure_2(scope, Rules::ALL);
    if let Some(trace) = &report.violation {
        panic!("{trace}");
    }
    assert!(report.complete && report.states > 1_000, "{report:?}");
}

/// The third term takes a minute, so it is left to the tier with all cases.
#[test]
fn figure_2_violates_no_invariant_with_two_commands_and_a_heartbeat() {
    assert_figure_2_is_safe(Scope {
        terms: sweep::cases(FIGURE_2_SCOPE.terms).max(2),
        ..FIGURE_2_SCOPE
    });
}

#[test]
fn figure_2_violates_no_invariant_when_a_crash_loses_writes() {
    assert_figure_2_is_safe(Scope {
        terms: 1,
        commands: 1,
        crashes: 1,
        writes_wait: true,
        ..FIGURE_2_SCOPE
    });
}

#[test]
fn figure_2_violates_no_invariant_with_a_read() {
    assert_figure_2_is_safe(Scope {
        terms: 2,
        commands: 0,
        reads: 1,
        ..FIGURE_2_SCOPE
    });
}

/// §5.3: in figure 2, a heartbeat tests the log too. The leaders of two terms append conflicting commands, and a
/// heartbeat spreads the commit of one. The first heartbeat of the third term then commits the other.
#[test]
fn figure_2_without_check_of_the_previous_term_violates_an_invariant() {
    let mut rules = Rules::ALL;
    rules.append_checks_previous_term = false;
    let scope = Scope {
        shortest_first: true,
        ..FIGURE_2_SCOPE
    };
    let report = explore_figure_2(scope, rules);
    let trace = report.violation.expect("the search finds a violation");
    let recording = trace.play_after(Some(crate::Action::Figure2Only));
    let cluster = recording
        .unwrap_or_else(|| panic!("not played: {trace}"))
        .replay()
        .unwrap();
    let mut invariants = cluster.violations().map(|(_, violation)| violation.invariant());
    assert!(
        invariants.any(|invariant| Some(invariant) == trace.broken.invariant()),
        "{trace}"
    );
}
