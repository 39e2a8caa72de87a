//! Checks that the proving runs do what they claim.

use super::random::Rng;
use super::{log_of, table, terms};
use raft_sim::given::{self, Table};
use raft_sim::link::Link;
use raft_sim::{ActError, Action, Index, Instant, LogId, Observed, Recording, Run, Settings};

fn check_run(table: &Table, run: &Run) {
    assert_eq!(run.cluster().violations().next(), None, "{table}");
    assert!(run.cluster().now() < Instant(20_000_000), "{table}");
    let link = Link {
        recording: run.recording(),
        event: None,
    };
    let opened = Link::from_fragment(&link.to_fragment().unwrap()).unwrap();
    assert_eq!(opened, link, "{table}");
    let replayed = opened.recording.replay().unwrap();
    assert_eq!(replayed.fingerprint(), run.cluster().fingerprint(), "{table}");
    assert_eq!(replayed.given(), Some(table));
}

pub(super) fn check_elections(table: &Table) {
    for candidate in given::candidates(table) {
        let (node, context) = (candidate.node, format!("{candidate:?} in\n{table}"));
        let run = given::prove_election(table, node).expect(&context);
        let cluster = run.cluster();
        assert_eq!(cluster.leader(), candidate.can_win.then_some(node), "{context}");
        assert!(cluster.is_figure_2_only());
        let repaired = terms(&table.rows()[node.0 as usize - 1]);
        for (other, row) in table.nodes() {
            let is_repaired = candidate.can_win && !row.is_stopped && !terms(row).starts_with(&repaired);
            let expected = if is_repaired { repaired.clone() } else { terms(row) };
            assert_eq!(log_of(cluster, other), expected, "{context}");
        }
        check_run(table, &run);
    }
}

/// Checks the entries at every `stride`th index. Returns the most leaders that crash in one proof.
pub(super) fn check_losses(table: &Table, stride: usize) -> usize {
    let (mut seen, mut crashes) = (Vec::new(), 0);
    for (node, row) in table.nodes() {
        for (index, &term) in (1..).map(Index).zip(&row.terms).step_by(stride) {
            let entry = LogId { index, term };
            if seen.contains(&entry) {
                continue;
            }
            seen.push(entry);
            let proof = given::prove_loss(table, node, index);
            let expected = table.is_safe(entry).then_some(given::NoProof::Safe);
            assert_eq!(proof.as_ref().err().copied(), expected, "{entry:?} in\n{table}");
            let Ok(run) = proof else { continue };
            let mut left = table
                .nodes()
                .filter_map(|(node, _)| run.cluster().entry(node, index));
            assert!(left.all(|other| other.id != entry), "{entry:?} in\n{table}");
            check_run(table, &run);
            let stops = run
                .actions()
                .iter()
                .filter(|done| matches!(done.action, Action::Stop { .. }));
            crashes = crashes.max(stops.count());
        }
    }
    crashes
}

pub(super) fn check_largest(seed: u64) {
    let table = Rng(seed).table(Settings::NODES_MAX as usize, Table::ENTRIES_MAX);
    check_elections(&table);
    check_losses(&table, 13);
}

#[test]
fn proofs_hold_for_the_largest_tables() {
    sweep::sample(0..4).for_each(check_largest);
    // Every entry has its own term, so a leader steps back through a log one entry at a time.
    let row = |node: u64| {
        format!(
            "S{node}: {:?}\n",
            Vec::from_iter((1..=40).map(|index| index * 11 + node))
        )
    };
    let table = table(&(0..11).map(row).collect::<String>());
    check_elections(&table);
    check_losses(&table, 39);
}

#[test]
fn figure_8_c_ends_as_in_the_paper() {
    let table = table(given::FIGURE_8_C);
    let run = given::prove_loss(&table, raft_sim::NodeId(2), Index(2)).unwrap();
    for (node, _) in table.nodes() {
        assert_eq!(log_of(run.cluster(), node), [1, 3]);
    }
}

#[test]
fn candidate_that_is_one_term_behind_wins_with_a_bare_majority() {
    let address = "4,term5/4,5,term5/4/4,5/4,term4/4,term5/4/6/6,6/4,5,5,term5/2,2";
    check_elections(&Table::from_address(address).unwrap());
}

#[test]
fn leader_in_a_proof_sends_its_last_given_entry_without_its_own() {
    assert_eq!(check_losses(&table("3\n1 5\n1 2 4\n1 2 6\n1 2 4 7"), 1), 2);
}

#[test]
fn opened_proof_begins_at_its_table_and_rewinds_no_further() {
    let table = table(given::FIGURE_7);
    let json = given::prove_election(&table, raft_sim::NodeId(2))
        .unwrap()
        .recording()
        .to_json();
    let mut run = Run::open(&Recording::from_json(&json).unwrap()).unwrap();
    assert_eq!(Table::of(run.cluster()).as_ref(), Ok(&table));
    run.advance_to(Instant(30_000));
    for _ in 0..100 {
        run.step_back();
    }
    assert!(!run.step_back());
    assert_eq!(Table::of(run.cluster()).as_ref(), Ok(&table));
}

#[test]
fn logs_are_refused_unless_the_cluster_is_new_and_fits_them() {
    let (table, smaller) = (table(given::FIGURE_8_C), table("1"));
    let new = |settings| Run::new(settings, 1).unwrap();
    for mut run in [
        table.start(),
        new(Settings::default()),
        new(smaller.adapt(Settings::default())),
    ] {
        assert_eq!(run.act(table.action()), Err(ActError::LogsNeedNewCluster));
    }
}
