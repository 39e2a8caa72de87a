//! Restarts nodes as systemd does, and repairs the cluster as `docs/recovery.md` says.

use crate::simulation::cluster::{Cluster, Damage};
use crate::simulation::finding;
use crate::simulation::workload::Workload;
use crate::storage::StorageError;
use crate::{Ended, Index, StartError};
use raft::{Change, NodeId, Step};
use std::cell::Cell;
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// The page shows nodes with numbers up to this one.
pub(super) const NODES_MAX: usize = 11;
/// The time in which a cluster must recover, once the faults have ended.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(30);
/// Three clients, the announcements and the leader's chores never need this many open requests.
const WAITING_REQUESTS_MAX: usize = 100;

pub(super) async fn supervise(cluster: Rc<Cluster<impl Workload>>) {
    loop {
        sleep(Duration::from_millis(700)).await;
        for id in cluster.ids_where(|server| server.is_enabled) {
            let node = cluster.node(id);
            if let Some(waiting) = node
                .as_ref()
                .map(crate::Node::waiting)
                .filter(|count| *count > WAITING_REQUESTS_MAX)
            {
                finding("unbounded queue", format!("{waiting} requests wait at node {id}"));
            }
            match node.map(|node| node.ended()) {
                Some(None) => continue,
                Some(Some(Ended::Disk(_))) if cluster.server(id).may_fail => {}
                Some(Some(ended)) if is_healthy(&cluster, id) => {
                    finding("healthy node ends", format!("node {id}: {ended}"));
                }
                _ => {}
            }
            if cluster.server(id).disk.files.disk().steps_left == 0 {
                cluster.crash(id);
            } else {
                cluster.stop(id);
            }
            start(&cluster, id);
        }
    }
}

fn is_healthy(cluster: &Cluster<impl Workload>, node: NodeId) -> bool {
    !cluster.workload.is_lost() && cluster.server(node).damage.is_none()
}

pub(super) fn start(cluster: &Cluster<impl Workload>, node: NodeId) {
    let Err(error) = cluster.start(node) else { return };
    let is_healthy = is_healthy(cluster, node);
    let server = cluster.server(node);
    match error {
        StartError::Storage(StorageError::Rejected { .. }) if !is_healthy => {}
        StartError::Storage(StorageError::Io { .. }) if server.may_fail => {}
        StartError::Storage(StorageError::Damaged { .. })
            if matches!(server.damage, Some(Damage::LostFile)) => {}
        #[cfg(test)]
        _ if matches!(server.damage, Some(Damage::Salvaged)) => {}
        _ if server.damage.is_some() => finding("wrong cause named", format!("node {node}: {error}")),
        _ => finding("healthy node does not start", format!("node {node}: {error}")),
    }
}

/// Repairs the network and the hardware, and starts all nodes. Wrong disks and wrong clocks stay.
pub(super) fn heal(cluster: &Cluster<impl Workload>) {
    cluster.network.heal();
    for id in cluster.ids() {
        let files = cluster.server(id).disk.files.clone();
        if files.disk().steps_left == 0 {
            cluster.crash(id);
        }
        let server = cluster.server(id);
        let mut disk = server.disk.files.disk();
        (disk.steps_left, disk.syncs_left, disk.is_full) = (u64::MAX, None, false);
        server.machine.sync_ms_max.store(2, Relaxed);
        drop(disk);
        drop(server);
        drop(cluster.node(id).map(|node| node.resume()));
        start(cluster, id);
    }
}

/// Repeats an attempt until it succeeds. Reports a finding if that takes too long.
pub(super) async fn eventually<T>(what: &str, attempt: impl AsyncFn() -> Option<T>) -> Option<T> {
    let started = Instant::now();
    while started.elapsed() < RECOVERY_TIMEOUT {
        if let Ok(Some(result)) = timeout(Duration::from_secs(6), attempt()).await {
            return Some(result);
        }
        sleep(Duration::from_millis(100)).await;
    }
    finding("no recovery", what);
    None
}

/// Ends all faults but wrong clocks, and checks that the cluster serves, before and after its damaged nodes
/// are replaced.
pub(super) async fn recover<W: Workload>(cluster: &Cluster<W>) -> Option<()> {
    heal(cluster);
    probe_healthy_nodes(cluster).await?;
    for node in cluster.ids_where(|server| server.damage.is_some()) {
        cluster.crash(node);
        let damage = cluster.server(node).damage.take();
        match damage {
            Some(Damage::WrongDisk(own)) if cluster.random.percent(50) => {
                cluster.server(node).disk = own;
                heal(cluster);
            }
            _ => replace(cluster, node).await?,
        }
    }
    let index = probe_healthy_nodes(cluster).await?;
    let ids = cluster.ids();
    let knows_all = |id: &NodeId| {
        let known = |other: &NodeId| Some(cluster.node(*id)?.members().get(*other)?.applied);
        ids.iter().all(|other| known(other) >= Some(index))
    };
    eventually("the nodes announce their progress", async || {
        ids.iter().all(knows_all).then_some(())
    })
    .await?;
    for id in ids {
        let disk = cluster.server(id).disk.clone();
        let mut server = cluster.server(id);
        server.copies = (server.copies.1.take(), Some(cluster.copy(&disk)));
        server.may_fail = false;
    }
    cluster.all_announced.set(true);
    W::check_recovered(cluster).await;
    Some(())
}

/// Waits until each healthy node serves. Returns the last command that the last of them has applied.
pub(super) async fn probe_healthy_nodes<W: Workload>(cluster: &Cluster<W>) -> Option<Index> {
    let mut index = Index::ZERO;
    for node in cluster.ids_where(|server| server.damage.is_none()) {
        let probe = async || W::probe(cluster, node).await;
        index = eventually(&format!("node {node} serves"), probe).await?;
    }
    Some(index)
}

/// Removes a node, and adds one with an empty disk and a new number.
async fn replace(cluster: &Cluster<impl Workload>, old: NodeId) -> Option<()> {
    let new = NodeId(cluster.ids().last()?.0 + 1);
    let healthy = cluster.ids_where(|server| server.damage.is_none());
    let healthy = cluster
        .server(*healthy.iter().find(|id| **id != old)?)
        .disk
        .clone();
    cluster.remove(old);
    let remove = async || {
        let leader = cluster.leader()?;
        // An earlier attempt may have succeeded without an answer.
        let _ = leader.change_members(Change::one(Step::Remove(old))).await;
        let members = leader.status().await.ok()?.configuration_committed;
        (!members.is_member(old)).then_some(())
    };
    eventually(&format!("node {old} is removed"), remove).await?;
    cluster.add(new, cluster.empty_disk(healthy.founders, healthy.lineage));
    start(cluster, new);
    // The new node knows no leader, so it cannot add itself. An operator makes that mistake at most once.
    let has_asked_new = Cell::new(false);
    let add = async || {
        let mut nodes = cluster.ids_where(|server| server.damage.is_none());
        nodes.retain(|node| *node != new || !has_asked_new.get());
        let asked = cluster.random.pick(&nodes);
        has_asked_new.update(|has_asked| has_asked || asked == new);
        let added = cluster.node(asked)?.add_member(new, "", Duration::from_secs(3));
        added.await.ok()
    };
    eventually(&format!("node {new} is added"), add).await
}
