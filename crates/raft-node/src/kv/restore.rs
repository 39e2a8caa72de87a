//! Starts a new cluster from a backup of the store.

use crate::kv::{KeyValue, snapshot};
use crate::restore::{StartPoint, begin};
use crate::{Command, Frozen, Index, Options, StartError, StateMachine, Storage};
use std::io::{self, Read};

/// A restored log begins after the next multiple of this. The old cluster may have gone on after the backup, but not
/// so far.
pub(super) const RESTORE_INDEX_STEP: u64 = 1_000_000_000_000;
/// It begins at one of this many offsets, by the backup and the cluster's id, so that two restores are unlikely to
/// share versions.
const INDEX_OFFSET_COUNT: u64 = 5_000;
const INDEX_OFFSET_STEP: u64 = 100_000_000;

/// Prepares empty storage, so that a node starts with the keys of `store`. Do this for all first members of
/// the cluster, with the same backup, before you start any of them.
///
/// All keys get a new version, so no version or index from the old cluster matches anything in the new one.
///
/// # Errors
/// The storage is not empty, or it cannot be written.
pub fn restore(options: &Options, storage: &impl Storage, store: KeyValue) -> Result<(), StartError> {
    let (start_point, store) = renumber(options, store);
    begin(start_point, options, storage, store)
}

/// A store whose snapshot gives every key the store's index as its version. To change the versions in memory would
/// copy each value.
pub(super) struct Renumbered(KeyValue);

impl StateMachine for Renumbered {
    fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
        self.0.apply(command)
    }

    fn freeze(&self) -> Frozen {
        snapshot::freeze_with_version(&self.0, Some(self.0.index))
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        self.0.restore(data)
    }
}

pub(super) fn renumber(options: &Options, mut store: KeyValue) -> (StartPoint, Renumbered) {
    // Two backups of one cluster differ in their index, even if they have the same keys.
    let hash = raft::random::mix(store.data.hash(), store.index);
    let version = (store.index / RESTORE_INDEX_STEP)
        .saturating_add(1)
        .saturating_mul(RESTORE_INDEX_STEP)
        .saturating_add(
            raft::random::mix(hash, options.config.cluster.0.into()) % INDEX_OFFSET_COUNT * INDEX_OFFSET_STEP,
        );
    store.index = version;
    // The keys expire by the old log's time, which may differ from the clocks.
    let start_point = StartPoint {
        last: Index(version),
        time_ms: store.time_ms,
        offset_ms: store.clock_offset_ms.take(),
        hash,
    };
    (start_point, Renumbered(store))
}

#[test]
fn one_backup_gets_other_versions_in_a_cluster_with_another_id() {
    let first_index = |cluster| {
        let (id, storage) = (crate::NodeId(1), crate::storage::Memory::new());
        let mut options = Options::new(id, [id]);
        options.config.cluster = raft::ClusterId(cluster);
        restore(&options, &storage, KeyValue::default()).unwrap();
        storage.open_snapshot().unwrap().unwrap().snapshot.last.index.0
    };
    assert_eq!(first_index(1), first_index(1));
    assert!(first_index(1).abs_diff(first_index(2)) >= INDEX_OFFSET_STEP);
}
