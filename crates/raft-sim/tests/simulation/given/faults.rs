//! Checks tables against runs with random faults.

use super::random::Rng;
use raft_sim::faults::{FaultProfile, FaultRun};
use raft_sim::given::Table;
use raft_sim::{Action, Cluster, Index, Micros, NodeId, Observed, Role};

fn fault(cluster: &Cluster, rng: &mut Rng) -> Action {
    let nodes: Vec<_> = cluster.node_ids().collect();
    let (node, other) = (nodes[rng.below(nodes.len())], nodes[rng.below(nodes.len())]);
    let leader = cluster.leader().unwrap_or(node);
    let stopped = |node: &NodeId| cluster.core(*node).is_none();
    match rng.below(16) {
        0 | 1 => Action::Stop { node: leader },
        2 => Action::TearWrite { node },
        3..=6 => Action::Restart {
            node: nodes.into_iter().find(stopped).unwrap_or(node),
        },
        7..=9 => Action::TimeOut { node },
        10 => Action::Partition {
            groups: vec![vec![leader, other]],
        },
        11 | 12 => Action::MendAll,
        13 => Action::TakeSnapshot { node },
        _ => Action::Submit {
            node: leader,
            command: "add 1".into(),
        },
    }
}

/// Asserts that every leader has the entries of `safe`. Returns the cluster at the end.
pub(super) fn check_fault_run(table: &Table, safe: &[u64], rng: &mut Rng) -> Cluster {
    let mut settings = table.start().cluster().settings().clone();
    settings.pre_vote = rng.below(4) == 0;
    settings.link.loss_per_million = [0, 100_000][rng.below(2)];
    if rng.below(3) > 0 {
        (settings.limits.append_bytes, settings.limits.inflight_messages) = (1, 1);
    }
    if rng.below(2) == 0 {
        (settings.snapshots.every, settings.snapshots.keep) = (Some(2), 0);
    }
    let mut cluster = Cluster::new(settings, rng.0).unwrap();
    cluster.act(table.action()).unwrap();
    for _ in 0..50 {
        // An action that is impossible now changes nothing.
        let _ = cluster.act(fault(&cluster, rng));
        for _ in 0..rng.below(8 * table.rows().len()) {
            cluster.step();
            for leader in cluster
                .node_ids()
                .filter(|node| cluster.role(*node) == Some(Role::Leader))
            {
                // What is compacted was checked in the log of the leader that committed it.
                let compacted = cluster.core(leader).unwrap().log().base().index;
                for (index, term) in (1..).map(Index).zip(safe).filter(|(index, _)| *index > compacted) {
                    assert_eq!(
                        cluster.entry(leader, index).map(|entry| entry.id.term.0),
                        Some(*term),
                        "{table}"
                    );
                }
            }
        }
    }
    assert_eq!(cluster.violations().next(), None, "{table}");
    cluster
}

/// Returns the number of tables that were taken from the run.
pub(super) fn check_tables_of_fault_run(seed: u64) -> usize {
    let profile = FaultProfile {
        snapshot: 0,
        snapshot_on_election: 0,
        ..FaultProfile::swarm(seed)
    };
    let length = Micros::from_millis(4_000);
    let mut run = FaultRun::begin(seed, length, profile, |settings| settings.snapshots.every = None).unwrap();
    let mut tables = 0;
    while !run.advance(10) {
        match Table::of(run.cluster()) {
            Ok(table) => {
                assert_eq!(Table::from_address(&table.address()), Ok(table));
                tables += 1;
            }
            Err(error) => {
                assert_eq!(error.section(), None, "run {seed}: {error} {:?}", error.rows());
                break;
            }
        }
    }
    tables
}

#[test]
fn logs_of_fault_runs_are_never_called_impossible() {
    let tables = Vec::from_iter(sweep::sample(0..40).map(check_tables_of_fault_run));
    assert!(tables.iter().sum::<usize>() > 25 * tables.len(), "{tables:?}");
}

#[test]
fn logs_are_possible_while_a_new_voter_knows_no_term() {
    use raft_sim::raft::{Change, Step};
    let mut run = super::table("1").start();
    run.advance_to(raft_sim::Instant(1_000_000));
    run.act(Action::AddNode).unwrap();
    let change = Change::one(Step::AddVoter(NodeId(2)));
    run.act(Action::ChangeMembers {
        node: NodeId(1),
        change,
    })
    .unwrap();
    assert_eq!(Table::of(run.cluster()).unwrap().address(), "1,2,2/-");
}
