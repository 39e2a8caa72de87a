//! An operator who makes backups and salvages as `docs/recovery.md` says, with the code of the commands.

use crate::kv::KeyValue;
use crate::kv::backup::{Backup, HEADER_BYTES, Stamp, Summary, Writer, check_replacement, choose, freezer};
use crate::simulation::cluster::Disk;
use crate::simulation::finding;
use crate::simulation::operator::eventually;
use crate::simulation::report::count;
use crate::simulation::store::Cluster;
use crate::simulation::store::history::{History, KEYS};
use crate::storage::IntactPart;
use crate::{Frozen, StateMachine, salvage};
use raft::NodeId;

pub(super) type Lists = [Vec<u8>; KEYS];

pub(super) fn lists(store: &KeyValue) -> Lists {
    let list = |key| store.value_and_version(format!("list-{key}").as_bytes());
    std::array::from_fn(|key| list(key).unwrap_or_default().0)
}

/// A backup, with what only the simulation knows about it.
#[derive(Clone)]
pub(super) struct File {
    bytes: Vec<u8>,
    summary: Summary,
    lineage: u64,
    lists: Lists,
    is_from_disk: bool,
}

impl File {
    fn write(stamp: Stamp, frozen: Frozen, lists: Lists, lineage: u64) -> Self {
        let mut bytes = Vec::new();
        let mut writer = Writer::new(&mut bytes, stamp).unwrap();
        frozen(&mut writer).unwrap();
        let summary = writer.finish().unwrap();
        Self {
            bytes,
            summary,
            lineage,
            lists,
            is_from_disk: false,
        }
    }

    /// Asks a node for a backup.
    pub(super) async fn download(cluster: &Cluster, node: NodeId) -> Option<Self> {
        let lineage = cluster.server(node).disk.lineage;
        let node = cluster.node(node)?;
        let read = || {
            let freeze = freezer(&node);
            node.read(move |store| (freeze(store), lists(store)))
                .into_future()
        };
        let (stamp, (frozen, lists)) = Stamp::read(&node, read).await.ok()?;
        Some(Self::write(stamp, frozen, lists, lineage))
    }

    /// Asks the nodes until one sends a backup.
    pub(super) async fn back_up(cluster: &Cluster) -> Option<Self> {
        let download = async || Self::download(cluster, cluster.random.pick(&cluster.ids())).await;
        eventually("a backup", download).await
    }

    /// Returns `None` if the disk cannot be used.
    pub(super) fn salvage(disk: &Disk) -> Option<Self> {
        let intact = IntactPart::simulated(disk.files.clone()).ok()?;
        let salvaged = salvage(&intact, KeyValue::default()).ok()?;
        let store = &salvaged.machine;
        Some(Self {
            is_from_disk: true,
            ..Self::write(Stamp::of(&salvaged), store.freeze(), lists(store), disk.lineage)
        })
    }

    pub(super) fn load(&self) -> Option<(Stamp, KeyValue)> {
        let backup = Backup::read(&self.bytes[..]).ok()?;
        Some((backup.stamp, backup.store))
    }

    pub(super) const fn lists(&self) -> &Lists {
        &self.lists
    }

    /// Publishes another backup under the name of this one, unless the command refuses that.
    pub(super) fn replace(&mut self, new: Self) {
        let is_worse = new.lineage != self.lineage || new.summary.index < self.summary.index;
        match check_replacement(&self.bytes[..self.bytes.len().min(HEADER_BYTES)], &new.summary) {
            Ok(()) if is_worse => {
                finding(
                    "good backup replaced",
                    format!("{:?} by {:?}", self.summary, new.summary),
                );
            }
            Ok(()) => *self = new,
            Err(_) if is_worse => count("worse backup refused"),
            Err(refusal) => finding("good backup refused", format!("{:?}: {refusal:?}", new.summary)),
        }
    }

    /// Returns all that a command which is killed while it writes this file can leave.
    pub(super) fn unfinished(&self) -> impl Iterator<Item = Self> {
        (0..self.bytes.len()).map(|length| Self {
            bytes: self.bytes[..length].to_vec(),
            ..self.clone()
        })
    }

    /// Cuts the file off, or flips a bit. `--verify` must notice it.
    pub(super) fn damage(&mut self, cluster: &Cluster) {
        damage(cluster, &mut self.bytes);
        count("damaged backup");
        if self.load().is_some() {
            finding("damaged backup is loaded", format!("{:?}", self.summary));
        }
    }
}

pub(super) fn damage(cluster: &Cluster, bytes: &mut Vec<u8>) {
    let offset = usize::try_from(cluster.random.below(bytes.len().max(1) as u64)).unwrap();
    if cluster.random.percent(30) {
        bytes.truncate(offset);
    } else if let Some(byte) = bytes.get_mut(offset) {
        *byte ^= 1 << cluster.random.below(8);
    }
}

/// Chooses as `raftarium salvage` does, and checks that no acknowledged write of another source is lost. The
/// operator knows the id of the cluster from `nightly`, an intact backup.
pub(super) fn choose_source(history: &History, nightly: File, others: Vec<File>) -> Option<File> {
    let (id, lineage) = (nightly.summary.stamp.cluster, nightly.lineage);
    let load = |file: File| {
        file.load()
            .map(|(stamp, store)| (Summary::of(stamp, &store), file))
    };
    let (summaries, files): (Vec<_>, Vec<_>) = others.into_iter().chain([nightly]).filter_map(load).unzip();
    let mut best = choose(&summaries);
    if best.len() > 1 {
        count("sources of different clusters");
        best.retain(|at| summaries[*at].stamp.cluster == id);
    }
    let [best] = best[..] else {
        finding("no source chosen", format!("{summaries:?}"));
        return None;
    };
    let chosen = &files[best];
    for other in files.iter().filter(|file| file.lineage == lineage) {
        if let Some(token) = history.lost_write(&other.lists, &chosen.lists) {
            let text = format!(
                "{token} is in {:?}, and not in {:?}",
                other.summary, chosen.summary
            );
            finding("chosen source lacks writes", text);
        }
    }
    count(if chosen.is_from_disk {
        "recovery from a disk"
    } else {
        "recovery from a backup"
    });
    Some(chosen.clone())
}
