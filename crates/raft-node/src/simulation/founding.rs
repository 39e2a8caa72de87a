//! Tests that a cluster is founded once, among wiped disks and the nodes of an earlier cluster.

use crate::simulation::cluster::{Damage, Disk};
use crate::simulation::operator::{self, eventually};
use crate::simulation::plan::Plan;
use crate::simulation::report::count;
use crate::simulation::workload::Workload;
use crate::simulation::{finding, run_script};
use crate::{Command, Frozen, Index, Node, NodeId, StateMachine};
use std::cell::Cell;
use std::collections::BTreeMap;
use std::io::{self, Read};
use std::rc::Rc;
use std::time::Duration;
use tokio::time::{sleep, timeout};

type Cluster = crate::simulation::Cluster<Counting>;

struct Counter(u64);

impl StateMachine for Counter {
    fn apply(&mut self, _: Command<'_>) -> Vec<u8> {
        self.0 += 1;
        self.0.to_le_bytes().into()
    }

    fn freeze(&self) -> Frozen {
        let count = self.0.to_le_bytes();
        Box::new(move |file| file.write_all(&count))
    }

    fn restore(&mut self, snapshot: &mut dyn Read) -> io::Result<()> {
        let mut count = [0; 8];
        snapshot.read_exact(&mut count)?;
        self.0 = u64::from_le_bytes(count);
        Ok(())
    }
}

/// One client counts up, and expects a higher count in each answer.
#[derive(Default)]
struct Counting {
    acknowledged: Cell<u64>,
}

impl Workload for Counting {
    type Machine = Counter;
    type Server = ();

    fn version(&self) -> u32 {
        1
    }

    fn machine(&self, _: NodeId, _: &Disk) -> Counter {
        Counter(0)
    }

    fn serve(_: &Node<Counter>) {}

    fn start_clients(_: &Rc<Cluster>) {}

    async fn probe(cluster: &Cluster, node: NodeId) -> Option<Index> {
        let running = cluster.node(node)?;
        let answer = timeout(Duration::from_millis(100), running.submit(b"count")).await;
        let count = u64::from_le_bytes(answer.ok()?.ok()?.try_into().unwrap());
        if count <= cluster.workload.acknowledged.replace(count) {
            finding("founded again", format!("node {node} has counted to {count}"));
        }
        Some(running.members().applied())
    }

    async fn finish(_: &Cluster) {}
}

fn shuffled(cluster: &Cluster, mut nodes: Vec<NodeId>) -> Vec<NodeId> {
    nodes.sort_by_cached_key(|_| cluster.random.next());
    nodes
}

async fn expect_service(cluster: &Cluster, nodes: &[NodeId]) -> Option<()> {
    for node in nodes {
        let probe = async || Counting::probe(cluster, *node).await;
        eventually(&format!("node {node} serves"), probe).await?;
    }
    Some(())
}

/// Waits until these nodes have stored each other's disks.
async fn wait_for_announcements(cluster: &Cluster, nodes: &[NodeId]) -> Option<()> {
    let knows_all = |node: &NodeId| {
        let disk = |other: &NodeId| Some(cluster.node(*node)?.members().get(*other)?.disk);
        nodes.iter().all(|other| disk(other) > Some(0))
    };
    let all_know = async || nodes.iter().all(knows_all).then_some(());
    eventually("the nodes announce themselves", all_know).await?;
    sleep(Duration::from_millis(20)).await;
    Some(())
}

async fn add_node(cluster: &Cluster, asked: NodeId, new: NodeId) -> Option<()> {
    let founders = cluster.server(asked).disk.founders.clone();
    cluster.add(new, cluster.empty_disk(founders, 0));
    operator::start(cluster, new);
    let add = async || {
        let added = cluster.node(asked)?.add_member(new, "", Duration::from_secs(3));
        added.await.ok()
    };
    eventually(&format!("node {new} is added"), add).await
}

/// Runs a cluster that gets one more node, and takes it down. Returns its disks.
async fn earlier_cluster(cluster: &Cluster, added: NodeId) -> Option<BTreeMap<NodeId, Disk>> {
    let founders = cluster.ids();
    operator::heal(cluster);
    add_node(cluster, founders[0], added).await?;
    expect_service(cluster, &cluster.ids()).await?;
    wait_for_announcements(cluster, &cluster.ids()).await?;
    cluster.crash_all();
    let disk = |node| (node, cluster.server(node).disk.clone());
    let disks = cluster.ids().into_iter().map(disk).collect();
    cluster.remove(added);
    for node in &founders {
        cluster.add(*node, cluster.empty_disk(founders.clone(), 0));
    }
    cluster.workload.acknowledged.set(0);
    // The last messages of that cluster would stop empty nodes, as its nodes do.
    sleep(Duration::from_millis(10)).await;
    Some(disks)
}

/// Starts the nodes one after the other, and returns them. On one machine, a majority is enough.
async fn found(cluster: &Cluster) -> Option<Vec<NodeId>> {
    let mut nodes = shuffled(cluster, cluster.ids());
    if cluster.random.percent(40) {
        cluster.is_one_machine.set(true);
        nodes.truncate(nodes.len() / 2 + cluster.random.pick(&[1, 2]));
    }
    for node in &nodes {
        sleep(cluster.random.millis(0..=1_000)).await;
        operator::start(cluster, *node);
    }
    expect_service(cluster, &nodes).await?;
    Some(nodes)
}

/// Gives a node another disk, with which it may halt.
fn replace_disk(cluster: &Cluster, node: NodeId, disk: Option<Disk>) {
    cluster.crash(node);
    let own = cluster.server(node).disk.clone();
    let disk = disk.unwrap_or_else(|| cluster.empty_disk(own.founders.clone(), 0));
    cluster.server(node).disk = disk;
    cluster.server(node).damage = Some(Damage::WrongDisk(own));
}

/// Starts and crashes nodes, and cuts links, while the client tries all nodes. Returns whether one has answered it.
async fn start_in_any_order(cluster: &Cluster) -> bool {
    let mut has_served = false;
    let nodes = cluster.ids();
    for node in [shuffled(cluster, nodes.clone()), shuffled(cluster, nodes.clone())].concat() {
        let other = cluster.random.pick(&nodes);
        match cluster.random.below(6) {
            0 => cluster.crash(other),
            1 => cluster.network.heal(),
            2 | 3 if other != node => cluster.network.state().cut.extend([(node, other), (other, node)]),
            _ => {}
        }
        operator::start(cluster, node);
        sleep(cluster.random.millis(0..=1_500)).await;
        for node in &nodes {
            has_served |= Counting::probe(cluster, *node).await.is_some();
        }
    }
    operator::heal(cluster);
    sleep(Duration::from_secs(3)).await;
    has_served
}

async fn play(cluster: Rc<Cluster>) -> Option<()> {
    let founders = cluster.ids();
    let added = NodeId(founders.last()?.0 + 1);
    let mut earlier = earlier_cluster(&cluster, added).await?;
    let mut survivors = found(&cluster).await?;
    for node in founders.iter().filter(|node| !survivors.contains(node)) {
        replace_disk(&cluster, *node, None);
    }

    let mut lost = Vec::new();
    if cluster.random.percent(70) {
        wait_for_announcements(&cluster, &survivors).await?;
        survivors = shuffled(&cluster, survivors);
        lost = survivors.split_off(cluster.random.pick(&[1, 1, 2]));
    }
    for node in &lost {
        let strangers = earlier.remove(node).filter(|_| cluster.random.percent(15));
        replace_disk(&cluster, *node, strangers);
    }
    // A majority with the disks of another cluster is that cluster.
    let keeps_majority = survivors.len() > founders.len() / 2;
    if !keeps_majority {
        for node in &lost[1.min(lost.len())..] {
            replace_disk(&cluster, *node, None);
        }
    }
    if cluster.random.percent(70) {
        cluster.crash_all();
    }
    let has_stranger = cluster.random.percent(50);
    if has_stranger {
        count("stranger");
        cluster.add(added, earlier.remove(&added)?);
    }

    let has_served = start_in_any_order(&cluster).await;
    if lost.len() > founders.len() / 2 {
        count("wiped majority");
        if has_served {
            finding("wiped majority serves", format!("without the disks of {lost:?}"));
        }
    }
    if keeps_majority {
        expect_service(&cluster, &survivors).await?;
    }
    if has_stranger && survivors.len() == founders.len() {
        count("node with the stranger's number");
        cluster.remove(added);
        add_node(&cluster, survivors[0], added).await?;
    }
    Some(())
}

/// The supervisor reports each node that ends with its own disk.
#[test]
fn no_wiped_majority_serves_and_no_stranger_halts_a_node_with_data() {
    let mut failures = BTreeMap::new();
    let mut faults = BTreeMap::new();
    for seed in 0..sweep::cases(1_000) {
        let plan = Plan {
            seed,
            nodes: if seed % 2 == 0 { 3 } else { 5 },
            steps: Vec::new(),
        };
        let report = run_script(&plan, Counting::default(), false, play);
        if let Some((kind, text)) = report.finding {
            failures.entry(kind).or_insert((text, Vec::new())).1.push(seed);
        }
        for (name, count) in report.faults {
            *faults.entry(name).or_insert(0) += count;
        }
    }
    println!("{faults:?}");
    assert!(failures.is_empty(), "{failures:?}");
    assert_eq!(faults.len(), 3, "{faults:?}");
}
