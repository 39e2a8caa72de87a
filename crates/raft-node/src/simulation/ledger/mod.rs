//! A durable state machine as a workload. It is reopened at each start, and has lost what was not synced.

mod clients;
mod faults;
mod machine;

use crate::simulation::batch::Batch;
use crate::simulation::cluster::Disk;
use crate::simulation::plan::{Fault, Plan, Step, Target};
use crate::simulation::random::Random;
use crate::simulation::report::count;
use crate::simulation::workload::Workload;
use crate::simulation::{far_behind, operator, run};
use crate::{Index, Node, NodeId};
use machine::{CommittedRows, Ledger};
use std::cell::Cell;
use std::rc::Rc;
use tokio::task::spawn_local;
use tokio::time::sleep;

type Cluster = crate::simulation::Cluster<LedgerWorkload>;

struct LedgerWorkload {
    committed: CommittedRows,
    /// The number of commands that the clients have made.
    sent: Cell<u64>,
    /// The number of rows up to the last one that a client knows of.
    answered: Cell<usize>,
    /// These nodes keep the state in memory, until an update at one of their starts gives them a database.
    in_memory: Vec<NodeId>,
    failed_copy_percent: u64,
    random: Random,
}

impl LedgerWorkload {
    fn new(seed: u64) -> Self {
        let random = Random::new(!seed);
        let in_memory_percent = random.pick(&[0, 40]);
        let nodes = (1..).take(operator::NODES_MAX).map(NodeId);
        Self {
            committed: CommittedRows::default(),
            sent: Cell::new(0),
            answered: Cell::new(0),
            in_memory: nodes.filter(|_| random.percent(in_memory_percent)).collect(),
            failed_copy_percent: random.pick(&[0, 0, 0, 40]),
            random,
        }
    }

    fn next_command(&self) -> u64 {
        self.sent.update(|sent| sent + 1);
        self.sent.get()
    }
}

impl Workload for LedgerWorkload {
    type Machine = Ledger;
    type Server = ();

    fn version(&self) -> u32 {
        1
    }

    fn machine(&self, node: NodeId, disk: &Disk) -> Ledger {
        let mut stored = disk.database.lock().unwrap();
        if stored.is_some() {
            count("reopened machines");
        } else if !self.in_memory.contains(&node) || self.random.percent(5) {
            *stored = Some(Vec::new());
        }
        Ledger {
            rows: stored.as_deref().map(machine::decode).unwrap_or_default(),
            node,
            committed: Some(self.committed.clone()),
            database: stored.is_some().then(|| disk.database.clone()),
            stored_percent: self.random.pick(&[0, 30, 100]),
            failed_copy_percent: self.failed_copy_percent,
            failed_copies_left: Cell::new(3),
            random: self.random.fork(),
        }
    }

    fn serve(_: &Node<Ledger>) {}

    fn start_clients(cluster: &Rc<Cluster>) {
        for _ in 0..3 {
            spawn_local(clients::run(cluster.clone(), cluster.random.fork()));
        }
    }

    async fn probe(cluster: &Cluster, node: NodeId) -> Option<Index> {
        let node = cluster.node(node)?;
        clients::read(cluster, &node).await?;
        Some(node.members().applied())
    }

    async fn finish(cluster: &Cluster) {
        catch_up_by_snapshot(cluster).await;
    }

    async fn salvage_in_place(cluster: &Cluster, node: NodeId) {
        faults::salvage_in_place(cluster, node).await;
    }
}

async fn catch_up_by_snapshot(cluster: &Cluster) -> Option<Index> {
    let follower = far_behind::isolate_follower(cluster).await?;
    sleep(cluster.random.millis(0..=500)).await;
    far_behind::compact_others(cluster, follower).await?;
    if cluster.random.percent(50) {
        faults::snapshots_of_restarted_leaders(cluster, follower).await;
    }
    operator::heal(cluster);
    operator::probe_healthy_nodes(cluster).await?;
    cluster.crash(follower);
    operator::start(cluster, follower);
    operator::probe_healthy_nodes(cluster).await
}

fn plan(seed: u64) -> Plan {
    let (mut plan, random) = (Plan::without_disasters(seed), Random::new(!seed).fork());
    // A single node has no follower.
    plan.nodes = plan.nodes.max(3);
    if random.percent(25) {
        let step = Step {
            fault: Fault::Salvage,
            target: random.pick(&[Target::Leader, Target::Leader, Target::Nth(0)]),
            then_wait_ms: random.below(500),
        };
        let positions: Vec<_> = (0..=plan.steps.len()).collect();
        plan.steps.insert(random.pick(&positions), step);
    }
    plan
}

#[test]
fn simulated_clusters_have_no_findings() {
    let batch = Batch {
        name: "durable ledger",
        plan,
        workload: LedgerWorkload::new,
    };
    batch.check(0..sweep::cases(60));
}

#[test]
fn same_seed_gives_the_same_run() {
    for seed in 0..4 {
        let report = run(&plan(seed), LedgerWorkload::new(seed), false);
        assert!(report.answers > 0);
        assert_eq!(report, run(&plan(seed), LedgerWorkload::new(seed), false));
    }
}
