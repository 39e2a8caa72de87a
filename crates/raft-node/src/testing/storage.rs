//! Checks the rules of [`Storage`].

use crate::storage::{Origin, Storage, Stored};
use crate::testing::{CheckResult, Violation, expect, rule};
use raft::{
    Configuration, Entries, EntriesBuilder, HardState, Index, LogId, NodeId, Payload, Snapshot, Term, Write,
    WriteId,
};
use std::io::{Read, Write as _};

/// Checks a storage. `open(name)` must return the same data for the same name, as after a restart, and empty
/// storage for a new name. The names are short words, fit for a file name.
///
/// It cannot cut the power, so it does not notice a missing sync.
///
/// # Errors
/// The first rule that is broken.
pub fn check_storage<S: Storage>(mut open: impl FnMut(&str) -> S) -> Result<(), Violation> {
    let mut count = 0;
    let mut check = |name, check: fn(&mut Disk<'_, S>) -> CheckResult| {
        count += 1;
        let mut open = || open(&format!("check-{count}"));
        rule(name, || {
            let storage = open();
            let first = storage.recover()?;
            let mut disk = Disk {
                storage: Some(storage),
                open: &mut open,
                stored: first,
                writes: 0,
            };
            check(&mut disk)?;
            disk.storage().close();
            Ok(disk.stored.disk)
        })
    };
    let first = check("a disk keeps its id, and counts its starts", identity)?;
    let second = check("the term and the vote survive a restart", hard_state)?;
    rule("each disk has a random id", || {
        let differ = first != second && first != 0;
        differ
            .then_some(())
            .ok_or_else(|| format!("two disks have the ids {first} and {second}").into())
    })?;
    check("entries can be loaded, also after a restart", entries)?;
    check("a write truncates before it appends", truncation)?;
    check("a taken snapshot replaces the log before it", taken_snapshot)?;
    check(
        "the latest snapshot is replaced, except by an older one",
        replaced_snapshot,
    )?;
    check("a snapshot counts only when it is finished", unfinished_snapshot)?;
    check(
        "a received snapshot counts once a write names it",
        received_snapshot,
    )?;
    Ok(())
}

struct Disk<'a, S> {
    storage: Option<S>,
    open: &'a mut dyn FnMut() -> S,
    /// What the latest start has found.
    stored: Stored,
    writes: u64,
}

impl<S: Storage> Disk<'_, S> {
    const fn storage(&self) -> &S {
        self.storage
            .as_ref()
            .expect("it is missing only during a restart")
    }

    fn restart(&mut self) -> CheckResult {
        self.storage().close();
        self.storage = None;
        self.stored = self.storage.insert((self.open)()).recover()?;
        self.writes = 0;
        Ok(())
    }

    fn write(&mut self, writes: impl IntoIterator<Item = Write>) -> CheckResult {
        let number = |write| {
            self.writes += 1;
            let id = WriteId(self.writes);
            Write { id, ..write }
        };
        let writes: Vec<_> = writes.into_iter().map(number).collect();
        Ok(self.storage().write(&writes)?)
    }

    fn save(&self, snapshot: &Snapshot, origin: Origin, data: &[u8]) -> CheckResult {
        let mut file = self.storage().create_snapshot(snapshot, origin)?;
        file.write_all(data)?;
        Ok(file.finish()?)
    }

    fn expect_snapshot(&self, expected: Option<(Snapshot, &[u8])>) -> CheckResult {
        let (mut data, mut found) = (Vec::new(), None);
        if let Some(mut reader) = self.storage().open_snapshot()? {
            reader.data.read_to_end(&mut data)?;
            expect("the snapshot's length", &reader.length, &(data.len() as u64))?;
            found = Some((reader.snapshot, &data[..]));
        }
        expect("the open snapshot", &[found], &[expected])
    }

    /// Restarts, and checks the snapshot and the entries after it.
    fn expect_after_restart(&mut self, snapshot: Option<(Snapshot, &[u8])>, log: &[Entries]) -> CheckResult {
        self.restart()?;
        let head = snapshot.as_ref().map(|(snapshot, _)| snapshot.clone());
        expect("the recovered snapshot", &self.stored.snapshot, &head)?;
        self.expect_snapshot(snapshot)?;
        let first = head.map_or(Index(1), |snapshot| snapshot.last.index.next());
        let mut found = self.load(first, self.stored.unloaded.upto, u64::MAX)?;
        found.push(self.stored.entries.clone());
        expect_entries("the recovered log", &found, log)
    }

    fn load(&self, mut next: Index, upto: Index, bytes_max: u64) -> CheckResult<Vec<Entries>> {
        let mut chunks = Vec::new();
        while next <= upto {
            let entries = self.storage().load(next, upto, bytes_max)?;
            let first = entries.first().map(|first| first.index);
            expect("the first loaded entry", &first, &Some(next))?;
            next = entries.last().map_or(next, |last| last.index).next();
            chunks.push(entries);
        }
        Ok(chunks)
    }
}

fn expect_entries(what: &str, found: &[Entries], expected: &[Entries]) -> CheckResult {
    let [found, expected]: [Vec<_>; 2] =
        [found, expected].map(|log| log.iter().flat_map(Entries::iter).collect());
    let [ids, expected_ids]: [Vec<_>; 2] =
        [&found, &expected].map(|log| log.iter().map(|entry| entry.id).collect());
    expect(what, &ids, &expected_ids)?;
    let mut pairs = found.iter().zip(&expected);
    pairs.try_for_each(|(found, expected)| expect("an entry", found, expected))
}

fn members() -> Configuration {
    Configuration::of([1, 2, 3].map(NodeId)).expect("three nodes are a cluster")
}

fn snapshot(term: u64, index: u64) -> Snapshot {
    Snapshot {
        last: LogId::new(Term(term), Index(index)),
        configuration: members(),
    }
}

/// Returns entries of all kinds, with commands from none to 100 kB.
fn log(term: u64, first: u64, last: u64) -> Entries {
    let mut entries = EntriesBuilder::starting_at(Index(first));
    for index in first..=last {
        let (members, command) = (members().encode(), format!("{term} {index} \0").into_bytes());
        let long = command.repeat(15_000);
        let payload = match index % 10 {
            1 => Payload::Blank,
            3 => Payload::Configuration(&members),
            4 => Payload::Command(&[]),
            7 => Payload::Command(&long),
            _ => Payload::Command(&command),
        };
        entries.push(Term(term), payload);
    }
    entries.finish()
}

/// Returns a write that enters the term of its entries.
fn append(entries: Entries) -> Write {
    let term = entries.last().map(|last| last.term);
    Write {
        id: WriteId::ZERO,
        hard_state: term.map(|term| HardState { term, vote: None }),
        snapshot: None,
        truncate_from: None,
        entries,
    }
}

fn identity<S: Storage>(disk: &mut Disk<'_, S>) -> CheckResult {
    let id = disk.stored.disk;
    expect("the first start", &disk.stored.run, &1)?;
    expect("the first term", &disk.stored.hard_state, &HardState::default())?;
    disk.expect_after_restart(None, &[])?;
    expect(
        "the id and the second start",
        &(disk.stored.disk, disk.stored.run),
        &(id, 2),
    )
}

fn hard_state<S: Storage>(disk: &mut Disk<'_, S>) -> CheckResult {
    for (term, vote) in [
        (1, Some(NodeId(2))),
        (1 << 40, None),
        (1 << 40, Some(NodeId(u32::MAX))),
    ] {
        let (term, empty) = (Term(term), append(Entries::default()));
        let hard_state = Some(HardState { term, vote });
        disk.write([
            Write {
                hard_state,
                ..empty.clone()
            },
            empty,
        ])?;
        disk.restart()?;
        expect("the state", &Some(disk.stored.hard_state), &hard_state)?;
    }
    Ok(())
}

fn entries<S: Storage>(disk: &mut Disk<'_, S>) -> CheckResult {
    let all = [log(1, 1, 9), log(2, 10, 10), log(2, 11, 30)];
    disk.write(all.clone().map(append))?;
    for _ in 0..2 {
        for bytes_max in [1, u64::MAX] {
            let found = disk.load(Index(7), Index(17), bytes_max)?;
            expect_entries("the loaded range", &found, &[log(1, 7, 9), log(2, 10, 17)])?;
        }
        disk.expect_after_restart(None, &all)?;
    }
    Ok(())
}

fn truncation<S: Storage>(disk: &mut Disk<'_, S>) -> CheckResult {
    let from = |index, entries| Write {
        truncate_from: Some(Index(index)),
        ..append(entries)
    };
    disk.write([append(log(1, 1, 20)), from(8, log(2, 8, 12))])?;
    let expected = [log(1, 1, 7), log(2, 8, 12)];
    expect_entries("the log", &disk.load(Index(1), Index(12), u64::MAX)?, &expected)?;
    disk.expect_after_restart(None, &expected)?;
    disk.write([from(5, Entries::default())])?;
    disk.expect_after_restart(None, &[log(1, 1, 4)])
}

fn taken_snapshot<S: Storage>(disk: &mut Disk<'_, S>) -> CheckResult {
    let data = b"0123456789".repeat(300_000);
    disk.write([append(log(1, 1, 20))])?;
    disk.save(&snapshot(1, 12), Origin::Taken, &data)?;
    disk.storage().compact(Index(8))?;
    // Followers may still need the entries between the compacted ones and the snapshot.
    expect_entries(
        "the log",
        &disk.load(Index(9), Index(20), u64::MAX)?,
        &[log(1, 9, 20)],
    )?;
    disk.expect_after_restart(Some((snapshot(1, 12), &data)), &[log(1, 13, 20)])?;
    disk.save(&snapshot(1, 20), Origin::Taken, b"")?;
    disk.storage().compact(Index(20))?;
    disk.expect_after_restart(Some((snapshot(1, 20), b"")), &[])?;
    expect("the term", &disk.stored.hard_state.term, &Term(1))
}

fn replaced_snapshot<S: Storage>(disk: &mut Disk<'_, S>) -> CheckResult {
    disk.write([append(log(1, 1, 20))])?;
    disk.save(&snapshot(1, 10), Origin::Taken, b"first")?;
    let mut open = disk.storage().open_snapshot()?.ok_or("there is no snapshot")?;
    for (index, data) in [(15, &b"second"[..]), (15, b"third"), (12, b"late")] {
        disk.save(&snapshot(1, index), Origin::Taken, data)?;
    }
    let mut data = String::new();
    open.data.read_to_string(&mut data)?;
    expect("a snapshot that was open meanwhile", &data.as_str(), &"first")?;
    drop(open);
    disk.expect_snapshot(Some((snapshot(1, 15), b"third")))?;
    disk.expect_after_restart(Some((snapshot(1, 15), b"third")), &[log(1, 16, 20)])
}

fn unfinished_snapshot<S: Storage>(disk: &mut Disk<'_, S>) -> CheckResult {
    disk.write([append(log(1, 1, 5))])?;
    let mut file = disk.storage().create_snapshot(&snapshot(1, 5), Origin::Taken)?;
    file.write_all(b"half")?;
    file.flush()?;
    disk.expect_snapshot(None)?;
    drop(file);
    disk.expect_after_restart(None, &[log(1, 1, 5)])
}

fn received_snapshot<S: Storage>(disk: &mut Disk<'_, S>) -> CheckResult {
    disk.write([append(log(1, 1, 40))])?;
    disk.save(&snapshot(2, 30), Origin::Received, b"unused")?;
    disk.expect_snapshot(None)?;
    disk.expect_after_restart(None, &[log(1, 1, 40)])?;
    disk.save(&snapshot(2, 30), Origin::Received, b"used")?;
    let snapshot_and_entries = Write {
        snapshot: Some(Box::new(snapshot(2, 30))),
        ..append(log(2, 31, 33))
    };
    disk.write([snapshot_and_entries])?;
    disk.expect_snapshot(Some((snapshot(2, 30), b"used")))?;
    disk.expect_after_restart(Some((snapshot(2, 30), b"used")), &[log(2, 31, 33)])
}
