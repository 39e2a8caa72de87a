//! Faults that no Raft survives, and the way back from them.

mod kills;

use crate::Storage;
use crate::kv::{KeyValue, Reply, Request};
use crate::replica::{Replica, RestoreMode};
use crate::simulation::cluster::Disk;
use crate::simulation::operator::{self, eventually};
use crate::simulation::report::count;
use crate::simulation::store::Cluster;
use crate::simulation::store::backups::{self, File, choose_source};
use crate::simulation::store::history::{History, KEYS};
use crate::simulation::{finding, report};
use raft::{Index, NodeId};
use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// Wipes the disks of a majority. The empty nodes must not serve, and a survivor's disk must have all that was
/// written.
pub(super) async fn lose_majority(cluster: &Cluster, survivors_come_late: bool) -> Option<()> {
    let history = cluster.workload.history.borrow().clone()?;
    let calls: [_; KEYS] = std::array::from_fn(|key| history.borrow().begin(key));
    operator::recover(cluster).await?;
    let nightly = File::back_up(cluster).await?;
    sleep(cluster.random.millis(0..=500)).await;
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
        expect_no_service(cluster, "empty majority serves alone").await;
    }
    operator::heal(cluster);
    expect_no_service(cluster, "empty majority serves").await;
    if cluster.random.percent(25) {
        cluster.crash_all();
        wiped.iter().for_each(|node| operator::start(cluster, *node));
        expect_no_service(cluster, "empty majority serves after a restart").await;
    }
    cluster.crash_all();

    let disk = |node: &NodeId| cluster.server(*node).disk.clone();
    let Some(survivor) = File::salvage(&disk(&survivors[0])) else {
        finding("surviving disk is refused", format!("node {}", survivors[0]));
        return None;
    };
    let left = if cluster.random.percent(40) {
        salvage_damaged(cluster, survivors[0], &history.borrow(), &survivor)
            .into_iter()
            .collect()
    } else {
        let others = ids[1..].iter().filter_map(|node| File::salvage(&disk(node)));
        others.chain([survivor.clone()]).collect()
    };
    let chosen = choose_source(&history.borrow(), nightly, left)?;
    for (call, value) in calls.into_iter().zip(survivor.lists()) {
        if let Err(text) = history.borrow_mut().read(call, value) {
            finding("surviving disk lacks writes", text);
        }
    }
    restore(cluster, &chosen, &old).await
}

/// Damages one file of a disk, and salvages it. `whole` is what the disk held before.
fn salvage_damaged(cluster: &Cluster, node: NodeId, history: &History, whole: &File) -> Option<File> {
    count("damaged last disk");
    let disk = cluster.server(node).disk.clone();
    let (_, storage) = cluster.open(node, &cluster.copy(&disk));
    let has_snapshot = storage.recover().unwrap().snapshot.is_some();
    let mut replica = Replica::offline(KeyValue::default());
    if let Some(mut snapshot) = storage.open_snapshot().unwrap() {
        replica.restore(&mut snapshot, RestoreMode::Offline).unwrap();
    }
    let in_snapshot = backups::lists(&replica.machine);
    let has_whole_log = !has_snapshot
        || storage
            .load(Index(1), Index(1), 1)
            .is_ok_and(|first| !first.is_empty());
    let name = cluster.random.pick(&disk.files.files());
    disk.files.damage(&name, |bytes| backups::damage(cluster, bytes));
    let salvaged = File::salvage(&disk);
    let is_log = name.starts_with("log-");
    let is_snapshot = name.starts_with("snapshot-") || name.starts_with("received-");
    let problem = match &salvaged {
        None if (is_snapshot && !has_whole_log) || (is_log && !has_snapshot) => None,
        None => Some("nothing is saved".to_owned()),
        Some(_) if is_snapshot && !has_whole_log => None,
        Some(file) => {
            let intact = if is_log { &in_snapshot } else { whole.lists() };
            history
                .lost_write(intact, file.lists())
                .map(|token| format!("{token} is lost"))
        }
    };
    if let Some(problem) = problem {
        finding(
            "intact data is not salvaged",
            format!("{name} is damaged, and {problem}"),
        );
    }
    salvaged
}

/// Makes backups, lets the cluster go on, and then loses all disks, or all but that of a deposed leader.
pub(super) async fn lose_all(cluster: &Cluster, forgets_nodes: bool) -> Option<()> {
    let history = cluster.workload.history.borrow().clone()?;
    operator::recover(cluster).await?;
    let mut nightly = File::back_up(cluster).await?;
    let deposed = if cluster.ids().len() > 2 && cluster.random.percent(40) {
        depose_leader(cluster).await
    } else {
        None
    };
    let slow = File::back_up(cluster).await?;
    sleep(cluster.random.millis(0..=1_000)).await;
    let (mut latest, mut left) = (File::back_up(cluster).await?, Vec::new());
    if cluster.random.percent(25) {
        latest.damage(cluster);
        left.push(latest);
    } else {
        nightly.replace(latest);
    }
    nightly.replace(slow);
    sleep(cluster.random.millis(0..=1_000)).await;
    let old = lose_disks(cluster);
    left.extend(deposed.and_then(|node| File::salvage(&cluster.server(node).disk)));
    let chosen = choose_source(&history.borrow(), nightly, left)?;
    if forgets_nodes {
        let ids = cluster.ids();
        prepare(cluster, &chosen, &ids[..ids.len() / 2]);
        operator::heal(cluster);
        expect_no_service(cluster, "node without the backup serves").await;
        cluster.crash_all();
    }
    restore(cluster, &chosen, &old).await
}

/// Cuts the leader off, gives it commands that it cannot commit, and lets it die.
async fn depose_leader(cluster: &Cluster) -> Option<NodeId> {
    let leader = cluster.leader()?;
    count("deposed leader");
    cluster.isolate(leader.id());
    let command = Request::Run(vec![b"SET", b"uncommitted", b"1"]).encode();
    let answers: Vec<_> = (0..cluster.random.between(1..=70))
        .map(|_| leader.submit(&command))
        .collect();
    sleep(Duration::from_millis(50)).await;
    cluster.crash(leader.id());
    drop(answers);
    Some(leader.id())
}

/// Stops all nodes, and returns their disks.
fn lose_disks(cluster: &Cluster) -> Vec<Disk> {
    cluster.crash_all();
    cluster.workload.history.take();
    cluster.all_announced.set(false);
    let disk = |node| {
        let mut server = cluster.server(node);
        server.copies = (None, None);
        server.disk.clone()
    };
    cluster.ids().into_iter().map(disk).collect()
}

/// Gives all nodes new disks, and puts a backup on those of `restored`.
fn prepare(cluster: &Cluster, backup: &File, restored: &[NodeId]) {
    // The page would replay two clusters as one, and see violations.
    report(|report| {
        let tapes = std::mem::take(&mut report.tapes);
        if report.finding.is_some() {
            report.failed_tapes.get_or_insert(tapes);
        }
    });
    let (ids, lineage) = (cluster.ids(), cluster.random.next());
    let empty = |node: &NodeId| {
        let lineage = lineage.wrapping_add(restored.contains(node).into());
        (*node, cluster.empty_disk(ids.clone(), lineage))
    };
    let (mut disks, forgotten): (Vec<_>, Vec<_>) = ids
        .iter()
        .map(empty)
        .partition(|(node, _)| restored.contains(node));
    kills::restore_despite_kill(cluster, &mut disks, backup);
    for (node, disk) in disks.into_iter().chain(forgotten) {
        cluster.server(node).disk = disk;
    }
}

/// Starts a new cluster from a backup. Its versions must differ from all that the old cluster has given out.
async fn restore(cluster: &Cluster, backup: &File, old: &[Disk]) -> Option<()> {
    let ids = cluster.ids();
    let hashes = cluster.workload.hashes.lock().unwrap().clone();
    let versions = hashes.keys().filter(|(lineage, ..)| *lineage == old[0].lineage);
    let used = versions.map(|(_, index, _)| *index).max().unwrap_or(0);
    prepare(cluster, backup, &ids);
    for (node, disk) in ids.iter().zip(old) {
        cluster.server(*node).before_restore = Some(disk.clone());
    }
    let history = History::of(backup.lists()).unwrap();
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
            if let Ok(Ok(())) = timeout(Duration::from_millis(100), node.read(|_| ())).await {
                finding(kind, format!("node {} has answered a read", node.id()));
            }
        }
        sleep(Duration::from_millis(300)).await;
    }
}
