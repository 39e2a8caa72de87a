//! Tests how a node starts after a single disk fault: when it repairs the data, and when it refuses to start.

use crate::storage::disk::Segments;
use crate::storage::disk::files::Directory;
use crate::storage::disk::record::Record;
use crate::storage::disk::simulated::SimulatedDirectory;
use crate::storage::{Origin, SnapshotWriter, Storage, StorageError, Stored};
use raft::{
    ClusterId, Configuration, EntriesBuilder, Index, LogId, NodeId, Payload, Snapshot, Term, Write, WriteId,
};
use std::io::{Read as _, Write as _};
use std::sync::Arc;
use std::thread;

const FIRST_SEGMENT_FILE: &str = "log-00000000000000000001";

fn open(disk: &SimulatedDirectory) -> Segments {
    Segments::with(Arc::new(disk.clone()), NodeId(1), ClusterId(7))
}

fn start(disk: &SimulatedDirectory) -> Result<Stored, StorageError> {
    open(disk).recover()
}

fn entry(index: u64) -> Write {
    let mut entries = EntriesBuilder::starting_at(Index(index));
    entries.push(Term(1), Payload::Command(b"set x 5"));
    Write {
        id: WriteId(index),
        hard_state: None,
        snapshot: None,
        truncate_from: None,
        entries: entries.finish(),
    }
}

/// Returns the disk of a killed node that has written this many entries, one by one.
fn disk_with(entries: u64) -> SimulatedDirectory {
    let disk = SimulatedDirectory::healthy();
    let storage = open(&disk);
    storage.recover().unwrap();
    for index in 1..=entries {
        storage.write(&[entry(index)]).unwrap();
    }
    disk.disk().steps_left = 0;
    drop(storage);
    disk.disk().steps_left = u64::MAX;
    disk
}

/// Returns the positions of all records in a log file, and the end of the last one.
fn records(disk: &SimulatedDirectory) -> Vec<usize> {
    let mut offsets = vec![0];
    disk.damage(FIRST_SEGMENT_FILE, |log| {
        while let Some(record) = Record::read(&log[offsets[offsets.len() - 1]..]) {
            offsets.push(offsets[offsets.len() - 1] + record.length());
        }
    });
    offsets
}

#[test]
fn interrupted_last_write_is_removed_at_startup() {
    let offsets = records(&disk_with(3));
    let [.., last, end] = offsets[..] else {
        panic!("{offsets:?}")
    };
    for written in last..end {
        let disk = disk_with(3);
        disk.damage(FIRST_SEGMENT_FILE, |log| log[written..end].fill(0));
        let stored = start(&disk).unwrap();
        assert_eq!(stored.entries.len(), 2, "{} bytes are lost", end - written);
    }
}

#[test]
fn node_refuses_to_start_if_an_acknowledged_write_is_damaged() {
    let offsets = records(&disk_with(3));
    // The last record shows that the earlier ones were synced, so an interrupted write cannot explain the
    // damage.
    for position in 0..offsets[offsets.len() - 2] {
        let disk = disk_with(3);
        disk.damage(FIRST_SEGMENT_FILE, |log| log[position] ^= 1);
        let error = start(&disk).unwrap_err();
        assert!(
            matches!(error, StorageError::Damaged { .. }),
            "byte {position}: {error}"
        );
        let text = error.to_string();
        assert!(text.contains("Remove the node from the cluster"), "{text}");
    }
}

fn snapshot() -> Snapshot {
    Snapshot {
        last: LogId::new(Term(1), Index(2)),
        configuration: Configuration::of([NodeId(1)]).unwrap(),
    }
}

/// Starts a node, and writes the data of a snapshot without finishing it.
fn unfinished_snapshot(disk: &SimulatedDirectory) -> (Segments, Box<dyn SnapshotWriter>) {
    let storage = open(disk);
    storage.recover().unwrap();
    let mut writer = storage.create_snapshot(&snapshot(), Origin::Taken).unwrap();
    writer.write_all(&[7; 100]).unwrap();
    (storage, writer)
}

#[test]
fn node_starts_although_a_snapshot_is_incomplete() {
    let disk = disk_with(3);
    let (storage, mut writer) = unfinished_snapshot(&disk);
    writer.flush().unwrap();
    disk.disk().steps_left = 0;
    drop((writer, storage));
    disk.disk().steps_left = u64::MAX;
    let stored = start(&disk).unwrap();
    assert_eq!((stored.snapshot, stored.entries.len()), (None, 3));
    let names = disk.names().unwrap();
    assert!(
        !names.iter().any(|name| name.starts_with("snapshot")),
        "{names:?}"
    );
}

#[test]
fn snapshot_is_complete_although_the_leader_sends_it_again() {
    let disk = disk_with(0);
    let storage = open(&disk);
    storage.recover().unwrap();
    let receive = || storage.create_snapshot(&snapshot(), Origin::Received).unwrap();
    // More than the writer's buffer, so that a part is already in the file.
    let data = vec![7; 3 << 20];
    let mut first = receive();
    first.write_all(&data).unwrap();
    let mut again = receive();
    again.write_all(&data[..2 << 20]).unwrap();
    first.finish().unwrap();
    drop(again);
    let snapshot_write = Write {
        snapshot: Some(Box::new(snapshot())),
        ..entry(3)
    };
    storage.write(&[snapshot_write]).unwrap();
    drop(storage);
    let storage = open(&disk);
    assert_eq!(storage.recover().unwrap().snapshot, Some(snapshot()));
    let mut read = Vec::new();
    let mut stored = storage.open_snapshot().unwrap().unwrap();
    stored.data.read_to_end(&mut read).unwrap();
    assert!(read == data, "{} of {} bytes are left", read.len(), data.len());
}

#[test]
fn received_snapshot_is_deleted_if_its_sync_fails() {
    let disk = disk_with(0);
    let storage = open(&disk);
    storage.recover().unwrap();
    let before = disk.names().unwrap();
    for _ in 0..2 {
        let mut received = storage.create_snapshot(&snapshot(), Origin::Received).unwrap();
        received.write_all(&[7; 100]).unwrap();
        disk.disk().syncs_left = Some(0);
        received.finish().unwrap_err();
    }
    assert_eq!(disk.names().unwrap(), before);
}

#[test]
fn error_for_a_damaged_snapshot_explains_how_to_fix_it() {
    let disk = disk_with(3);
    let (storage, writer) = unfinished_snapshot(&disk);
    writer.finish().unwrap();
    drop(storage);
    disk.damage("snapshot-00000000000000000002-1", |snapshot| snapshot[80] ^= 1);
    let error = start(&disk).unwrap_err().to_string();
    assert!(error.contains("remove the node from the cluster"), "{error}");
}

#[test]
fn incomplete_snapshot_is_deleted_even_if_the_disk_is_too_full_to_start() {
    let disk = disk_with(3);
    let (storage, mut writer) = unfinished_snapshot(&disk);
    writer.flush().unwrap();
    disk.disk().steps_left = 0;
    drop((writer, storage));
    (disk.disk().steps_left, disk.disk().writes_left) = (u64::MAX, Some(0));
    start(&disk).unwrap_err();
    let names = disk.names().unwrap();
    assert!(
        !names.iter().any(|name| name.starts_with("snapshot")),
        "{names:?}"
    );
}

#[test]
fn latest_snapshot_can_be_opened_while_a_later_one_replaces_it() {
    let disk = disk_with(0);
    let storage = open(&disk);
    storage.recover().unwrap();
    let save = |index| {
        let snapshot = Snapshot {
            last: LogId::new(Term(1), Index(index)),
            configuration: Configuration::of([NodeId(1)]).unwrap(),
        };
        storage
            .create_snapshot(&snapshot, Origin::Taken)
            .unwrap()
            .finish()
            .unwrap();
    };
    save(1);
    thread::scope(|scope| {
        let saving = scope.spawn(|| (2..5_000).for_each(save));
        while !saving.is_finished() {
            storage.open_snapshot().unwrap().unwrap();
        }
    });
}

#[test]
fn check_names_a_file_that_is_deleted_or_replaced() {
    for (name, is_replaced) in [
        (FIRST_SEGMENT_FILE, false),
        (FIRST_SEGMENT_FILE, true),
        ("identity", false),
        ("identity", true),
        ("snapshot-00000000000000000002-1", false),
    ] {
        let disk = disk_with(3);
        let (storage, writer) = unfinished_snapshot(&disk);
        writer.finish().unwrap();
        storage.check().unwrap();
        disk.delete(name);
        if is_replaced {
            disk.create(name).unwrap();
        }
        let error = storage.check().unwrap_err().to_string();
        assert!(error.contains(name), "{error}");
    }
}

#[cfg(unix)]
#[test]
fn directory_that_has_replaced_the_nodes_own_is_left_alone() {
    let parent = tempfile::tempdir().unwrap();
    let path = parent.path().join("node");
    let storage = Segments::open(&path, NodeId(1), ClusterId(7)).unwrap();
    storage.recover().unwrap();
    storage.check().unwrap();
    std::fs::remove_dir_all(&path).unwrap();
    storage.check().unwrap_err();
    std::fs::create_dir(&path).unwrap();
    storage.check().unwrap_err();
    assert!(storage.create_snapshot(&snapshot(), Origin::Taken).is_err());
}

#[test]
fn start_does_not_copy_the_log() {
    let disk = disk_with(3);
    let before = disk.file_id(FIRST_SEGMENT_FILE).unwrap();
    assert_eq!(start(&disk).unwrap().entries.len(), 3);
    assert_eq!(disk.file_id(FIRST_SEGMENT_FILE).unwrap(), before);
}

#[test]
fn log_shrinks_in_files_of_the_size_between_snapshots() {
    let disk = SimulatedDirectory::healthy();
    let storage = open(&disk).for_snapshot_bytes(64 << 10);
    storage.recover().unwrap();
    let writes: Vec<_> = (1..=4_000).map(entry).collect();
    writes
        .chunks(100)
        .for_each(|writes| storage.write(writes).unwrap());
    storage.compact(Index(3_999)).unwrap();
    let logs = disk.files().into_iter().filter(|name| name.starts_with("log-"));
    let bytes: u64 = logs.map(|name| disk.open(&name).unwrap().length().unwrap()).sum();
    assert!(bytes < 80 << 10, "{bytes}");
}
