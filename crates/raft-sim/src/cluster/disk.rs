//! Simulated disk: its contents, the duration of reads and writes, and which pending writes survive a crash.

mod writes;

use super::journal::Causes;
use crate::append_list::AppendList;
use crate::fingerprint::chain;
use crate::settings::{DiskSettings, HostRules};
use raft::random::{mix, within};
use raft::{
    Configuration, Entries, EntriesBuilder, HardState, Index, Instant, LogId, Micros, Node, NodeId, Payload,
    Snapshot, Write,
};
use std::collections::VecDeque;
use std::sync::Arc;

/// Mixed into the seed for the random durations of reads and writes.
const FLUSH_SALT: u64 = 0x666c_7573_6800_0000;
/// Mixed into the seed for the random number of pending writes that survive a crash.
const CRASH_SALT: u64 = 0x6372_6173_6800_0000;
/// Duration of a snapshot write, as a multiple of an ordinary write.
const SNAPSHOT_DURATION_FACTOR: u64 = 4;

/// Snapshot with its data.
#[derive(Clone, Debug)]
pub(crate) struct SavedSnapshot {
    /// Last entry that the snapshot covers, and the members at that entry.
    pub(crate) snapshot: Snapshot,
    /// Encoded state machine.
    pub(crate) data: Arc<[u8]>,
    /// Chained hash of all entries that the snapshot covers, for the invariant checks only.
    pub(crate) hash: u64,
}

/// A write that has not reached the disk yet.
#[derive(Clone, Debug)]
pub(crate) struct PendingWrite {
    pub(crate) write: Write,
    /// The snapshot that the write refers to, with its data.
    pub(crate) saved: Option<SavedSnapshot>,
    pub(crate) done: Instant,
    /// Key in the event queue for the end of the write. Invalid while the write waits for a paused node or a
    /// stalled disk.
    pub(crate) key: super::QueueKey,
    pub(crate) causes: Causes,
}

/// A read from the disk that has not finished yet.
#[derive(Clone, Debug)]
pub(crate) struct PendingRead {
    pub(crate) from: Index,
    /// Copy of the entries, because the disk may drop them before the read ends.
    pub(crate) entries: Entries,
    /// Key in the event queue for the end of the read. Invalid while the read waits for a paused node.
    pub(crate) key: super::QueueKey,
    pub(crate) causes: Causes,
}

#[derive(Clone, Debug)]
pub(crate) struct Disk {
    seed: u64,
    flushes: u64,
    pub(crate) settings: DiskSettings,
    /// `true` while the replay of a real cluster cannot know what is on the node's disk. The invariant checks
    /// then treat the disk as correct.
    pub(crate) is_unknown: bool,
    /// Set while writes are blocked, until the user releases the disk.
    pub(crate) stalled: bool,
    pub(crate) hard_state: HardState,
    pub(crate) snapshot: Option<SavedSnapshot>,
    /// Last entry that was dropped from the log. The snapshot covers at least the log up to this entry.
    base: LogId,
    base_hash: u64,
    /// Consecutive entries after `base`, in the chunks in which they were written. The first chunk may
    /// contain dropped entries too.
    chunks: AppendList<Entries>,
    /// Hash of the log up to each entry. The hash for index n has position n - 1.
    hashes: AppendList<u64>,
    /// Indices of the entries in `chunks` that hold a configuration, in ascending order. The page asks for
    /// the members of a stopped node in every frame, which must not scan the log.
    configurations: Vec<Index>,
    pub(crate) queue: VecDeque<PendingWrite>,
    /// Set if the next crash tears a write: the first write that does not complete is half written.
    pub(crate) tear_next_write: bool,
    /// Write that a crash has torn. Kept until the node restarts.
    torn: Option<Write>,
    pub(crate) rules: HostRules,
}

impl Disk {
    pub(crate) fn new(seed: u64, node: NodeId, settings: DiskSettings) -> Self {
        let seed = mix(mix(seed, FLUSH_SALT), u64::from(node.0));
        Self {
            seed,
            flushes: 0,
            settings,
            is_unknown: false,
            stalled: false,
            hard_state: HardState::default(),
            snapshot: None,
            base: LogId::ZERO,
            base_hash: 0,
            chunks: AppendList::default(),
            hashes: AppendList::default(),
            configurations: Vec::new(),
            queue: VecDeque::new(),
            tear_next_write: false,
            torn: None,
            rules: HostRules::ALL,
        }
    }

    /// Returns the disk with these rules. If a rule is switched off, the disk has a known error, which the
    /// invariant checker must find.
    pub(crate) fn keeping(self, rules: HostRules) -> Self {
        Self { rules, ..self }
    }

    /// Replaces the content with the term, the vote and the log of a real node at the beginning of its tape.
    /// All of it counts as saved, because earlier writes are not on the tape. `base_hash` is the hash of the
    /// log up to `base`.
    pub(crate) fn adopt_real_node(&mut self, node: &Node, (base, base_hash): (LogId, u64)) {
        self.is_unknown = false;
        let (term, vote) = (node.term(), node.vote());
        self.hard_state = HardState { term, vote };
        (self.base, self.base_hash) = (base, base_hash);
        self.chunks = AppendList::default();
        self.hashes = AppendList::starting_at(base.index.0);
        self.queue.clear();
        let mut entries = EntriesBuilder::starting_at(base.index.next());
        let mut hash = base_hash;
        let held = (base.index.next().0..).map_while(|index| node.log().get(Index(index)));
        for entry in held {
            hash = chain(hash, entry.id.term, entry.payload);
            self.hashes.push(hash);
            entries.push(entry.id.term, entry.payload);
        }
        self.append(entries.finish());
        self.snapshot = node
            .snapshot()
            .map(|snapshot| self.snapshot_without_data(snapshot));
    }

    /// Converts a snapshot of a real node. The result has no data, because tapes contain no snapshot data.
    pub(crate) fn snapshot_without_data(&self, snapshot: &Snapshot) -> SavedSnapshot {
        SavedSnapshot {
            snapshot: snapshot.clone(),
            data: Arc::default(),
            hash: self.hash_at(snapshot.last.index).unwrap_or_default(),
        }
    }

    /// Adds a snapshot if none covers the entries that are missing at the beginning of the log. Without it, a
    /// node could not start from this disk.
    pub(crate) fn ensure_base_snapshot(&mut self, configuration: Configuration) {
        if self.base.index > self.snapshot_index() {
            let last = self.base;
            self.snapshot = Some(self.snapshot_without_data(&Snapshot { last, configuration }));
        }
    }

    fn draw_duration(&mut self) -> Micros {
        self.flushes += 1;
        let (flush, jitter) = (
            self.settings.flush.0,
            self.settings.jitter.0.min(self.settings.flush.0),
        );
        Micros(within(
            mix(self.seed, self.flushes),
            flush - jitter,
            flush + jitter,
        ))
    }

    /// Time at which a write will be complete if it starts now. Writes complete in order.
    pub(crate) fn write_done_at(&mut self, now: Instant) -> Instant {
        let done = now.plus(self.draw_duration());
        self.queue.back().map_or(done, |last| last.done.max(done))
    }

    /// Time at which a read will be complete if it starts now.
    pub(crate) fn read_done_at(&mut self, now: Instant) -> Instant {
        now.plus(self.draw_duration())
    }

    /// Reads the entries from `first` to `last`, as many as fit in `bytes_max` bytes but at least one.
    /// Returns nothing if `first` is not on the disk.
    pub(crate) fn read(&self, first: Index, last: Index, bytes_max: u64) -> Entries {
        let (mut builder, mut bytes, mut next) = (EntriesBuilder::starting_at(first), 0, first);
        let held = first.max(self.base.index.next());
        let chunks = self.chunks.iter_from(self.chunk_position(held));
        let wanted = chunks
            .flat_map(Entries::iter)
            .take_while(|entry| entry.id.index <= last);
        for entry in wanted.filter(|entry| entry.id.index >= held) {
            bytes += entry.payload.bytes().len() as u64;
            if entry.id.index != next || bytes > bytes_max && next > first {
                break;
            }
            next = next.next();
            builder.push(entry.id.term, entry.payload);
        }
        builder.finish()
    }

    /// Time at which all waiting writes will be complete if they start now.
    pub(crate) fn queued_writes_done_at(&mut self, now: Instant) -> Instant {
        now.plus(self.draw_duration())
    }

    /// Time at which a snapshot will be saved if its write starts now. Snapshots are stored apart from the
    /// log, so their order relative to log writes does not matter.
    pub(crate) fn snapshot_done_at(&mut self, now: Instant) -> Instant {
        now.plus(Micros(self.draw_duration().0 * SNAPSHOT_DURATION_FACTOR))
    }

    /// Last entry in the log.
    pub(crate) fn last(&self) -> LogId {
        let last = self.chunks.last().and_then(Entries::last);
        last.filter(|last| last.index > self.base.index)
            .unwrap_or(self.base)
    }

    pub(crate) const fn base(&self) -> LogId {
        self.base
    }

    pub(crate) fn get(&self, index: Index) -> Option<raft::Entry<'_>> {
        if index <= self.base.index {
            return None;
        }
        self.chunks.get(self.chunk_position(index))?.get(index)
    }

    /// Position of the first chunk that ends at `index` or later.
    fn chunk_position(&self, index: Index) -> u64 {
        self.chunks
            .partition_point(|chunk| chunk.last().is_some_and(|last| last.index < index))
    }

    pub(crate) fn store(&mut self, write: &Write, saved: Option<&SavedSnapshot>) {
        if let Some(hard_state) = write.hard_state {
            self.hard_state = hard_state;
        }
        if let Some(saved) = saved {
            self.base = saved.snapshot.last;
            self.base_hash = saved.hash;
            self.chunks = AppendList::default();
            self.hashes = AppendList::starting_at(self.base.index.0);
            self.snapshot = Some(saved.clone());
        }
        let mut entries = write.entries.clone();
        if !self.rules.truncation_reaches_disk {
            // If this rule is switched off, existing entries are not replaced. Only entries after the end of
            // the log are added.
            entries = entries.starting_at(self.last().index.next());
        } else if let Some(first) = write.truncate_from {
            let position = self.chunk_position(first);
            let cut = self
                .chunks
                .get(position)
                .map(|chunk| chunk.ending_at(first.previous()));
            self.chunks.truncate(position);
            cut.into_iter()
                .filter(|chunk| !chunk.is_empty())
                .for_each(|chunk| self.chunks.push(chunk));
            self.hashes.truncate(first.previous().0);
        }
        for entry in entries.iter() {
            let before = self.hashes.last().copied().unwrap_or(self.base_hash);
            self.hashes.push(chain(before, entry.id.term, entry.payload));
        }
        self.append(entries);
    }

    fn append(&mut self, entries: Entries) {
        let stored = self.base.index.next()..=self.last().index;
        self.configurations.retain(|index| stored.contains(index));
        let changes = entries
            .iter()
            .filter(|entry| matches!(entry.payload, Payload::Configuration(_)));
        self.configurations.extend(changes.map(|entry| entry.id.index));
        if !entries.is_empty() {
            self.chunks.push(entries);
        }
    }

    /// The latest configuration in the log after the snapshot, with its index.
    pub(crate) fn configuration(&self) -> Option<(Index, Configuration)> {
        let latest = self.configurations.iter().rev();
        latest
            .take_while(|index| **index > self.snapshot_index())
            .find_map(|index| match self.get(*index)?.payload {
                Payload::Configuration(bytes) => Some((*index, Configuration::decode(bytes).ok()?)),
                _ => None,
            })
    }

    /// Last index that the snapshot covers; 0 without a snapshot.
    pub(crate) fn snapshot_index(&self) -> Index {
        self.snapshot
            .as_ref()
            .map_or(Index::ZERO, |saved| saved.snapshot.last.index)
    }

    /// Stores a snapshot that the node took itself.
    pub(crate) fn save(&mut self, saved: SavedSnapshot) {
        self.snapshot = Some(saved);
    }

    /// Drops the entries up to `upto`, which a snapshot covers.
    pub(crate) fn forget(&mut self, upto: Index) {
        let Some(hash) = self.hash_at(upto) else { return };
        let Some(entry) = self.get(upto) else { return };
        (self.base, self.base_hash) = (entry.id, hash);
        let position = self.chunk_position(upto.next());
        self.chunks.forget_before(position, 0);
        self.hashes
            .drop_oldest(self.hashes.end().saturating_sub(self.base.index.0));
    }

    /// Hash of the log up to `index`, if the disk still has that entry.
    pub(crate) fn hash_at(&self, index: Index) -> Option<u64> {
        if index == self.base.index {
            return Some(self.base_hash);
        }
        if index < self.base.index {
            return None;
        }
        self.hashes.get(index.0.checked_sub(1)?).copied()
    }

    /// Returns `true` if the disk has the log up to `index` with this hash. Also returns `true` for a dropped
    /// entry: it was committed, and the snapshot that replaces it is checked when it is installed.
    pub(crate) fn holds(&self, index: Index, hash: u64) -> bool {
        index < self.base.index || self.hash_at(index) == Some(hash)
    }

    /// Simulates a crash: the oldest pending writes complete, and the others are lost. How many complete is
    /// random. Returns the number of lost writes.
    pub(crate) fn crash(&mut self, incarnation: u64) -> u64 {
        let waiting = self.queue.len() as u64;
        let completed = within(mix(mix(self.seed, CRASH_SALT), incarnation), 0, waiting);
        let tear_next_write = std::mem::take(&mut self.tear_next_write);
        // At least one write must be lost: the torn one.
        let completed = if tear_next_write {
            completed.min(waiting.saturating_sub(1))
        } else {
            completed
        };
        if !self.rules.writes_in_order {
            self.queue.pop_front();
        }
        for _ in 0..completed {
            if !self.rules.writes_in_order && self.leaves_gap() {
                break;
            }
            self.store_next();
        }
        if tear_next_write {
            self.torn = self.queue.pop_front().map(|pending_write| pending_write.write);
        }
        self.drop_pending_writes();
        waiting - completed
    }

    /// Recovers the disk when a node starts. Returns `true` if it finds a torn write.
    ///
    /// A torn write fails its checksum and is dropped. If `dropped` is false, its first half is kept instead,
    /// and the last command in that half is truncated.
    pub(crate) fn recover(&mut self, dropped: bool) -> bool {
        let Some(write) = self.torn.take() else {
            return false;
        };
        // Keep half of the write only if it contains no snapshot. Snapshots are stored apart from the log,
        // and are complete before the log refers to them.
        if !dropped && write.snapshot.is_none() {
            let half = write.entries.len().div_ceil(2);
            let mut builder = EntriesBuilder::starting_at(self.last_before(&write).next());
            for (position, entry) in (1..).zip(write.entries.iter().take(usize::try_from(half).unwrap_or(0)))
            {
                let payload = match entry.payload {
                    Payload::Command(bytes) if position == half => {
                        Payload::Command(&bytes[..bytes.len() / 2])
                    }
                    whole => whole,
                };
                builder.push(entry.id.term, payload);
            }
            let entries = builder.finish();
            self.store(&Write { entries, ..write }, None);
        }
        true
    }

    /// Index of the log entry before the first entry of a write.
    fn last_before(&self, write: &Write) -> Index {
        write.truncate_from.map_or(self.last().index, Index::previous)
    }

    /// Returns `true` if the next pending write would leave a gap after the stored log. Recovery reads a log
    /// only up to the first gap.
    fn leaves_gap(&self) -> bool {
        let write = self.queue.front().map(|pending_write| &pending_write.write);
        write.is_some_and(|write| {
            let next = self.last().index.next();
            let follows = write.truncate_from.unwrap_or(next);
            let first = write.entries.first().map_or(follows, |first| first.index);
            write.snapshot.is_none() && (first != follows || follows > next)
        })
    }

    /// Completes the next pending write at once.
    pub(crate) fn store_next(&mut self) -> Option<PendingWrite> {
        let pending_write = self.queue.pop_front()?;
        self.store(&pending_write.write, pending_write.saved.as_ref());
        Some(pending_write)
    }

    /// Drops all pending writes.
    pub(crate) fn drop_pending_writes(&mut self) {
        self.queue.clear();
    }

    /// Erases the term, the vote, the log and the snapshot. The disk keeps its speed and its rules.
    pub(crate) fn wipe(&mut self) {
        self.is_unknown = false;
        self.hard_state = HardState::default();
        self.snapshot = None;
        (self.base, self.base_hash) = (LogId::ZERO, 0);
        self.chunks = AppendList::default();
        self.hashes = AppendList::default();
        self.configurations.clear();
        self.torn = None;
    }

    /// Log entries after the snapshot.
    pub(crate) fn entries(&self) -> Entries {
        let first = self
            .snapshot
            .as_ref()
            .map_or(Index::ZERO, |saved| saved.snapshot.last.index)
            .max(self.base.index)
            .next();
        let mut builder = EntriesBuilder::starting_at(first);
        for chunk in self.chunks.iter_from(self.chunk_position(first)) {
            builder.extend(&chunk.starting_at(first));
        }
        builder.finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::{Configuration, Payload, Term, WriteId};

    /// Creates a disk with entries 1 to 5 and a snapshot that covers the first three.
    fn disk() -> Disk {
        let mut disk = Disk::new(7, NodeId(1), DiskSettings::default());
        let mut entries = EntriesBuilder::starting_at(Index(1));
        for byte in 1..=5 {
            entries.push(Term(1), Payload::Command(&[byte]));
        }
        let write = Write {
            id: WriteId(1),
            hard_state: None,
            snapshot: None,
            truncate_from: None,
            entries: entries.finish(),
        };
        disk.store(&write, None);
        disk.save(SavedSnapshot {
            snapshot: Snapshot {
                last: LogId::new(Term(1), Index(3)),
                configuration: Configuration::of([NodeId(1)]).unwrap(),
            },
            data: Arc::default(),
            hash: disk.hash_at(Index(3)).unwrap(),
        });
        disk
    }

    fn read(disk: &Disk, first: u64, last: u64, bytes_max: u64) -> Vec<(u64, u8)> {
        let entries = disk.read(Index(first), Index(last), bytes_max);
        entries
            .iter()
            .map(|entry| (entry.id.index.0, entry.payload.bytes()[0]))
            .collect()
    }

    #[test]
    fn disk_read_returns_at_least_one_entry_despite_the_byte_limit() {
        let disk = disk();
        assert_eq!(read(&disk, 2, 4, 9), [(2, 2), (3, 3), (4, 4)]);
        assert_eq!(read(&disk, 2, 4, 2), [(2, 2), (3, 3)]);
        assert_eq!(read(&disk, 2, 4, 0), [(2, 2)]);
    }

    #[test]
    fn disk_forgets_a_configuration_that_was_truncated() {
        let mut disk = disk();
        let mut write = |first, truncate_from, payload| {
            let mut entries = EntriesBuilder::starting_at(Index(first));
            entries.push(Term(2), payload);
            let write = Write {
                id: WriteId(2),
                hard_state: None,
                snapshot: None,
                truncate_from,
                entries: entries.finish(),
            };
            disk.store(&write, None);
            disk.configuration().map(|(index, _)| index.0)
        };
        let members = Configuration::of([NodeId(2)]).unwrap().encode();
        assert_eq!(write(6, None, Payload::Configuration(&members)), Some(6));
        assert_eq!(write(7, None, Payload::Configuration(&members)), Some(7));
        assert_eq!(write(7, Some(Index(7)), Payload::Blank), Some(6));
        assert_eq!(write(6, Some(Index(6)), Payload::Blank), None);
    }

    /// The disk must not return later entries in place of dropped ones.
    #[test]
    fn disk_read_of_dropped_entries_returns_nothing() {
        let mut disk = disk();
        disk.forget(Index(3));
        assert_eq!(read(&disk, 2, 5, 9), []);
        assert_eq!(read(&disk, 4, 5, 9), [(4, 4), (5, 5)]);
    }
}
