//! Compares the answers for seeded tables with the brute-force search.

use super::random::Rng;
use super::{brute_force, faults, proofs, terms};
use raft_sim::given::{self, Table};
use raft_sim::{EventKind, Index, LogId};

/// Numbers of tables, which show that the hard cases occur.
#[derive(Debug, Default)]
struct Coverage {
    with_safe_entry: u64,
    /// An entry can be lost although every node that a majority would now vote for has it.
    misleading: u64,
    /// By the number of leaders that crash in the longest proof: 0, 1, 2, or more.
    crashes: [u64; 4],
    write_answered: u64,
    snapshot_installed: u64,
}

fn check_votes(table: &Table) {
    let running = || table.nodes().filter(|(_, row)| !row.is_stopped);
    let candidates = given::candidates(table);
    assert_eq!(candidates.len(), running().count(), "{table}");
    for (candidate, (node, row)) in candidates.into_iter().zip(running()) {
        let answer = |grants| {
            let voters =
                running().filter(|(_, voter)| brute_force::votes_for(&terms(voter), &terms(row)) == grants);
            Vec::from_iter(voters.map(|(voter, _)| voter))
        };
        let refusers = Vec::from_iter(candidate.refusals.iter().map(|(voter, _)| *voter));
        assert_eq!(
            candidate.can_win,
            2 * answer(true).len() > table.rows().len(),
            "{table}"
        );
        assert_eq!(
            (candidate.node, candidate.votes, refusers),
            (node, answer(true), answer(false)),
            "{table}"
        );
    }
}

fn check_safe_entries(table: &Table, safe: &[u64]) {
    assert_eq!(given::last_safe(table), Index(safe.len() as u64), "{table}");
    for (position, &term) in table.rows().iter().flat_map(|row| row.terms.iter().enumerate()) {
        let index = Index(position as u64 + 1);
        assert_eq!(
            table.is_safe(LogId { index, term }),
            safe.get(position) == Some(&term.0),
            "{table}"
        );
    }
}

fn present_winners_share(logs: &[Vec<u64>], position: usize) -> bool {
    let votes = |log| {
        logs.iter()
            .filter(|voter| brute_force::votes_for(voter, log))
            .count()
    };
    let winners = logs.iter().filter(|log| 2 * votes(log) > logs.len());
    let entries: Vec<_> = winners.map(|log| log.get(position)).collect();
    entries
        .iter()
        .all(|entry| entry.is_some() && *entry == entries[0])
}

fn sweep(tables: u64) {
    let mut coverage = Coverage::default();
    for seed in 0..tables {
        let mut rng = Rng(seed);
        let nodes = [1, 2, 3, 3, 3, 3, 4, 4, 4, 5, 5, 5, 5, 5, 6, 7][rng.below(16)];
        let table = rng.table(nodes, if nodes > 5 { 4 } else { 5 });
        let logs: Vec<_> = table.rows().iter().map(terms).collect();
        // Each new entry multiplies the number of states.
        let safe = brute_force::safe_entries(&logs, [3, 3, 3, 2, 2, 1, 1][nodes - 1]);
        check_votes(&table);
        check_safe_entries(&table, &safe);
        proofs::check_elections(&table);
        coverage.crashes[proofs::check_losses(&table, 1).min(3)] += 1;
        coverage.with_safe_entry += u64::from(!safe.is_empty());
        coverage.misleading += u64::from(present_winners_share(&logs, safe.len()));
        let cluster = faults::check_fault_run(&table, &safe, &mut rng);
        let has =
            |is: fn(&EventKind) -> bool| u64::from(cluster.journal().iter().any(|record| is(&record.what)));
        coverage.write_answered += has(|what| matches!(what, EventKind::Answered { .. }));
        coverage.snapshot_installed += has(|what| matches!(what, EventKind::Installed { .. }));
    }
    println!("{coverage:?}");
    assert!(coverage.with_safe_entry.min(coverage.write_answered) > tables / 4);
    assert!(coverage.misleading.min(coverage.snapshot_installed) > tables / 20);
    assert!(coverage.crashes[2] + coverage.crashes[3] > tables / 50);
}

#[test]
fn answers_agree_with_brute_force_for_a_sample() {
    sweep(150);
}

#[test]
fn doomed_entries_agree_with_brute_force() {
    let (tables, mut with_doomed) = (1_000, 0);
    for seed in 0..tables {
        let mut rng = Rng(seed);
        let nodes = [1, 2, 3, 3, 3, 3, 4, 4, 4, 5, 5, 5, 5, 5, 6, 7][rng.below(16)];
        let table = rng.table(nodes, if nodes > 5 { 4 } else { 5 });
        let logs: Vec<_> = table.rows().iter().map(terms).collect();
        let expected = brute_force::doomed_entries(&logs, [3, 3, 3, 2, 2, 1, 1][nodes - 1]);
        let mut doomed = Vec::from_iter(table.doomed_entries().iter().map(|id| (id.index.0, id.term.0)));
        doomed.sort_unstable();
        assert_eq!(doomed, Vec::from_iter(expected), "{table}");
        with_doomed += u64::from(!doomed.is_empty());
    }
    assert!(with_doomed > tables / 10, "{with_doomed}");
}

#[test]
#[ignore = "needs minutes"]
fn answers_agree_with_brute_force_for_5000_tables() {
    sweep(5_000);
}

#[test]
#[ignore = "needs half a minute"]
fn proofs_hold_for_100_of_the_largest_tables() {
    (0..100).for_each(proofs::check_largest);
}
