//! Faults that no Raft survives, and the way back from them.

use crate::kv::{self, KeyValue, Reply};
use crate::simulation::cluster::Disk;
use crate::simulation::operator::{self, eventually};
use crate::simulation::store::Cluster;
use crate::simulation::store::history::{History, KEYS};
use crate::simulation::{finding, report};
use crate::{StateMachine, salvage};
use raft::NodeId;
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::sleep;

/// Wipes the disks of a majority. The empty nodes must stop serving once they meet a survivor, whose disk must
/// have all that was written.
pub(super) async fn lose_majority(cluster: &Cluster, survivors_come_late: bool) -> Option<()> {
    let history = cluster.workload.history.borrow().clone()?;
    let calls: [_; KEYS] = std::array::from_fn(|key| history.borrow().begin(key));
    operator::recover(cluster).await?;
    let (old, lineage) = (lose_disks(cluster), cluster.random.next());
    let ids = cluster.ids();
    let (survivors, wiped) = ids.split_at(ids.len() / 2);
    for (node, disk) in ids.iter().zip(&old) {
        let empty = cluster.empty_disk(disk.founders.clone(), lineage);
        cluster.server(*node).disk = if wiped.contains(node) {
            empty
        } else {
            cluster.copy(disk)
        };
    }
    if survivors_come_late {
        wiped.iter().for_each(|node| operator::start(cluster, *node));
        sleep(cluster.random.millis(100..=3_000)).await;
    }
    operator::heal(cluster);
    expect_no_service(cluster, "empty majority serves").await;
    if cluster.random.percent(25) {
        cluster.crash_all();
        wiped.iter().for_each(|node| operator::start(cluster, *node));
        expect_no_service(cluster, "empty majority serves after a restart").await;
    }
    cluster.crash_all();

    let (_, storage) = cluster.open(survivors[0], &cluster.server(survivors[0]).disk.clone());
    let store = salvage(&storage, KeyValue::default()).unwrap().machine;
    for (call, value) in calls.into_iter().zip(lists(&store)) {
        if let Err(text) = history.borrow_mut().read(call, &value) {
            finding("surviving disk lacks writes", text);
        }
    }
    restore(cluster, &backup(&store), &old).await
}

/// Makes a backup, lets the cluster go on, and then loses all disks.
pub(super) async fn lose_all(cluster: &Cluster, forgets_nodes: bool) -> Option<()> {
    operator::recover(cluster).await?;
    let data = eventually("a backup", async || cluster.leader()?.read(backup).await.ok()).await?;
    sleep(cluster.random.millis(0..=2_000)).await;
    let old = lose_disks(cluster);
    if forgets_nodes {
        let ids = cluster.ids();
        prepare(cluster, &data, &ids[..ids.len() / 2]);
        operator::heal(cluster);
        expect_no_service(cluster, "node without the backup serves").await;
        cluster.crash_all();
    }
    restore(cluster, &data, &old).await
}

/// Stops all nodes, and returns their disks.
fn lose_disks(cluster: &Cluster) -> Vec<Disk> {
    cluster.crash_all();
    cluster.workload.history.take();
    cluster.are_acquainted.set(false);
    let disk = |node| {
        let mut server = cluster.server(node);
        server.copies = (None, None);
        server.disk.clone()
    };
    cluster.ids().into_iter().map(disk).collect()
}

fn backup(store: &KeyValue) -> Vec<u8> {
    let mut data = Vec::new();
    store.freeze()(&mut data).unwrap();
    data
}

fn read_backup(mut data: &[u8]) -> KeyValue {
    let mut store = KeyValue::default();
    store.restore(&mut data).unwrap();
    store
}

fn lists(store: &KeyValue) -> [Vec<u8>; KEYS] {
    let list = |key| store.value_and_version(format!("list-{key}").as_bytes());
    std::array::from_fn(|key| list(key).unwrap_or_default().0)
}

/// Gives all nodes new disks, and puts a backup on those of `restored`.
fn prepare(cluster: &Cluster, data: &[u8], restored: &[NodeId]) {
    // The page would replay two clusters as one, and see violations.
    report(|report| {
        let tapes = std::mem::take(&mut report.tapes);
        if report.finding.is_some() {
            report.failed_tapes.get_or_insert(tapes);
        }
    });
    let (ids, lineage) = (cluster.ids(), cluster.random.next());
    for node in &ids {
        let is_restored = restored.contains(node);
        let disk = cluster.empty_disk(ids.clone(), lineage.wrapping_add(is_restored.into()));
        if is_restored {
            let (options, storage) = cluster.open(*node, &disk);
            kv::restore(&options, &storage, read_backup(data)).unwrap();
        }
        cluster.server(*node).disk = disk;
    }
}

/// Starts a new cluster from a backup. Its versions must differ from all that the old cluster has given out.
async fn restore(cluster: &Cluster, data: &[u8], old: &[Disk]) -> Option<()> {
    let ids = cluster.ids();
    let hashes = cluster.workload.hashes.lock().unwrap().clone();
    let versions = hashes.keys().filter(|(lineage, ..)| *lineage == old[0].lineage);
    let used = versions.map(|(_, index, _)| *index).max().unwrap_or(0);
    prepare(cluster, data, &ids);
    for (node, disk) in ids.iter().zip(old) {
        let mut server = cluster.server(*node);
        server.before_restore = Some(disk.clone());
        server.machine.clock_error_ms.store(0, Relaxed);
    }
    let history = History::of(&lists(&read_backup(data))).unwrap();
    cluster
        .workload
        .history
        .replace(Some(Rc::new(RefCell::new(history))));
    operator::heal(cluster);
    let version = async || {
        let replies = cluster
            .connect(ids[0])?
            .pipeline(&["SET probe 2", "VERSION probe"])
            .await;
        match replies[..] {
            [Ok(_), Ok(Reply::Number(version))] => Some(version.unsigned_abs()),
            _ => None,
        }
    };
    let version = eventually("the restored cluster serves", version).await?;
    if version <= used {
        finding(
            "version used again",
            format!("{version} after a restore, {used} before"),
        );
    }
    Some(())
}

/// Gives the nodes time to meet each other, and checks that none of them answers a read from then on.
async fn expect_no_service(cluster: &Cluster, kind: &'static str) {
    sleep(Duration::from_millis(1_200)).await;
    for _ in 0..5 {
        for node in cluster.ids().into_iter().filter_map(|id| cluster.node(id)) {
            if let Ok(Ok(())) = tokio::time::timeout(Duration::from_millis(100), node.read(|_| ())).await {
                finding(kind, format!("node {} has answered a read", node.id()));
            }
        }
        sleep(Duration::from_millis(300)).await;
    }
}
