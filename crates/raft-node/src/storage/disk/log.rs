//! The log: a series of append-only files, called segments. Truncation is a record like any other, so nothing
//! is ever overwritten.

use crate::storage::StorageError;
use crate::storage::disk::content::{Content, SegmentStart};
use crate::storage::disk::files::{Append, Directory, read_part};
use crate::storage::disk::index::EntryRanges;
use crate::storage::disk::record::{HEADER_BYTES, Kind, Record, length_of};
use raft::{Entries, EntriesBuilder, Index, Write};
use std::collections::VecDeque;
use std::io;
use std::sync::Arc;

/// File names of segments start with this.
pub(super) const PREFIX: &str = "log-";
/// This file holds the name of the last segment, whose loss nothing else would show.
pub(super) const LATEST_SEGMENT_FILE: &str = "latest-log";
/// File names of incomplete files end with this.
pub(super) const UNFINISHED_SUFFIX: &str = ".new";

/// One file of the log.
#[derive(Debug)]
struct Segment {
    name: String,
    length: u64,
    ranges: EntryRanges,
}

/// The log of a node, open for writing.
pub(super) struct Log {
    directory: Arc<dyn Directory>,
    file: Box<dyn Append>,
    file_id: Option<u64>,
    /// Oldest first. New records are added to the last one.
    segments: VecDeque<Segment>,
    /// The number of the next record. All earlier records are synced.
    next: u64,
    before: SegmentStart,
    buffer: Vec<u8>,
    sizes: Sizes,
    /// The size of the last segment's file in bytes, including the zeros after its records.
    file_bytes: u64,
    /// True after a failed write: the end of the log is then unknown.
    failed: bool,
}

/// Limits for the files and the memory of a log, in bytes. Tests use smaller ones.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sizes {
    /// Size at which a segment is full.
    pub(super) segment: u64,
    /// Number of zeros that are written to a segment in advance. Most writes then do not change the size of
    /// the file, so a sync has no metadata to write. This makes a sync a third faster, and nodes on the same
    /// disk do not wait for each other's metadata.
    pub(super) reserved: usize,
    /// Maximum size of the entries that a node has in memory after a start. Earlier entries are loaded from the
    /// disk when they are needed.
    pub(super) cached: u64,
}

impl Default for Sizes {
    fn default() -> Self {
        Self {
            segment: 64 << 20,
            reserved: 1 << 20,
            cached: 64 << 20,
        }
    }
}

impl Log {
    /// Opens the log, and returns its content. Creates an empty one if the directory `is_new`.
    pub(super) fn open(
        directory: Arc<dyn Directory>,
        sizes: Sizes,
        is_new: bool,
    ) -> Result<(Self, Content), StorageError> {
        let names = directory
            .names()
            .map_err(StorageError::io("list the files of the data directory"))?;
        let latest = names
            .iter()
            .any(|name| name == LATEST_SEGMENT_FILE)
            .then(|| read_whole(&*directory, LATEST_SEGMENT_FILE));
        let latest = latest
            .transpose()?
            .map(|name| String::from_utf8_lossy(&name).into_owned());
        let mut names: Vec<_> = names
            .into_iter()
            .filter(|name| name.starts_with(PREFIX))
            .collect();
        let unfinished = names.extract_if(.., |name| name.ends_with(UNFINISHED_SUFFIX));
        for name in unfinished {
            directory
                .remove(&name)
                .map_err(StorageError::io(format!("delete {}", directory.path(&name))))?;
        }
        names.sort();
        let mut content = Content::with_cache_limit(sizes.cached);
        let mut segments = VecDeque::new();
        let (mut next, mut bytes) = (1, Vec::new());
        let last = names.last().cloned();
        // Earlier versions add segments without updating the file, so it may name an earlier one.
        if latest > last || (last.is_none() && !is_new) {
            return Err(missing(&*directory, latest.as_deref().unwrap_or("log-*")));
        }
        for name in names {
            bytes = read_whole(&*directory, &name)?;
            let first = Record::read(&bytes).filter(|record| record.kind == Kind::Start);
            if segments.is_empty() {
                next = first.map_or(next, |record| record.number);
            }
            let is_last = last.as_ref() == Some(&name);
            segments.push_back(Segment {
                name,
                length: 0,
                ranges: EntryRanges::default(),
            });
            next = read_segment(&*directory, &mut segments, &mut content, &bytes, next)?;
            let segment = &segments[segments.len() - 1];
            let rest =
                &bytes[usize::try_from(segment.length).map_or(bytes.len(), |end| end.min(bytes.len()))..];
            // Zeros after the last record are not damage: they were written in advance.
            let damaged = rest.iter().any(|byte| *byte != 0);
            // A crash can only damage records that were not synced, and these are always in the last segment.
            if segment.length == 0
                || damaged && (!is_last || Record::find_all(rest).any(|later| later.synced >= next))
            {
                return Err(damage(&*directory, segment));
            }
        }
        let before = content.before;
        let file = if let Some(last) = segments.back() {
            bytes.truncate(usize::try_from(last.length).unwrap_or(usize::MAX));
            let file = resume(&*directory, &last.name, &bytes)?;
            if latest.as_ref() != Some(&last.name) {
                replace(&*directory, LATEST_SEGMENT_FILE, last.name.as_bytes())?;
            }
            file
        } else {
            let (segment, file) = begin(&*directory, next, before)?;
            next += 1;
            segments.push_back(segment);
            file
        };
        let log = Self {
            file_id: segments
                .back()
                .and_then(|last| directory.file_id(&last.name).ok()),
            directory,
            file,
            file_bytes: segments.back().map_or(0, |last| last.length),
            segments,
            next,
            before,
            buffer: Vec::new(),
            sizes,
            failed: false,
        };
        Ok((log, content))
    }

    /// Returns whether segments have been deleted, which happens only after a snapshot.
    pub(super) fn is_compacted(&self) -> bool {
        self.segments
            .front()
            .is_some_and(|first| first.name != segment_name(1))
    }

    /// Returns the name of a segment that was deleted, or of the last one if it was replaced.
    pub(super) fn lost_file(&self) -> Option<&str> {
        let mut names = self.segments.iter().map(|segment| segment.name.as_str());
        let replaced = names
            .next_back()
            .filter(|last| self.directory.file_id(last).ok() != self.file_id);
        replaced.or_else(|| names.find(|name| self.directory.file_id(name).is_err()))
    }

    /// Appends all writes to the log, and syncs the file once. After an error, the end of the log is unknown,
    /// so all further writes are refused.
    pub(super) fn write(&mut self, writes: &[Write]) -> Result<(), StorageError> {
        if self.failed {
            let error = io::Error::other("an earlier write has failed");
            return Err(StorageError::io("write the log")(error));
        }
        let written = self.add(writes);
        self.failed = written.is_err();
        written
    }

    fn add(&mut self, writes: &[Write]) -> Result<(), StorageError> {
        if self
            .segments
            .back()
            .is_none_or(|last| last.length >= self.sizes.segment)
        {
            self.begin_segment()?;
        }
        self.buffer.clear();
        let synced = self.next - 1;
        for write in writes {
            let start = self.segments.back().map_or(0, |last| last.length) + self.buffer.len() as u64;
            Record::write(self.next, synced, Kind::Write, &mut self.buffer, |bytes| {
                write.encode_to(bytes);
            });
            self.next += 1;
            if let Some(hard_state) = write.hard_state {
                self.before.hard_state = hard_state;
            }
            if let Some(snapshot) = &write.snapshot {
                self.before.replaced_by = snapshot.last;
            }
            update_indexes(&mut self.segments, write, start);
        }
        self.append()
    }

    /// Records a clean shutdown, so that the next start can distinguish damage from an interrupted write.
    pub(super) fn close(&mut self) -> Result<(), StorageError> {
        if self.failed {
            return Ok(());
        }
        self.buffer.clear();
        Record::write(self.next, self.next - 1, Kind::Closed, &mut self.buffer, |_| {});
        self.next += 1;
        self.append()
    }

    /// Writes the buffer and syncs it.
    fn append(&mut self) -> Result<(), StorageError> {
        let Some(last) = self.segments.back_mut() else {
            return Ok(());
        };
        let length = last.length + self.buffer.len() as u64;
        let mut write = || -> io::Result<()> {
            self.file.write_all(&self.buffer)?;
            // At least one zero follows the last record. A file without it has been cut short.
            if length >= self.file_bytes {
                let room = self.sizes.segment.saturating_sub(length).max(1);
                let reserved =
                    usize::try_from(room).map_or(self.sizes.reserved, |room| room.min(self.sizes.reserved));
                self.file.reserve(reserved)?;
                self.file_bytes = length + reserved as u64;
            }
            self.file.sync()
        };
        write().map_err(StorageError::io(format!(
            "write the log {}",
            self.directory.path(&last.name)
        )))?;
        last.length = length;
        Ok(())
    }

    fn begin_segment(&mut self) -> Result<(), StorageError> {
        let (segment, file) = begin(&*self.directory, self.next, self.before)?;
        self.next += 1;
        self.file = file;
        self.file_id = self.directory.file_id(&segment.name).ok();
        self.file_bytes = segment.length;
        self.segments.push_back(segment);
        Ok(())
    }

    /// Loads entries: see [`crate::Storage::load`].
    pub(super) fn load(&self, from: Index, upto: Index, bytes_max: u64) -> Result<Entries, StorageError> {
        let mut entries = EntriesBuilder::starting_at(from);
        let (mut next, mut bytes) = (from, 0);
        while next <= upto && (next == from || bytes < bytes_max) {
            let found = self
                .segments
                .iter()
                .find_map(|segment| Some((segment, segment.ranges.find(next)?)));
            let Some((segment, range)) = found else { break };
            let (mut offset, last) = (range.offset_of(next), upto.min(range.last));
            let action = || StorageError::io(format!("read the log {}", self.directory.path(&segment.name)));
            let mut file = self.directory.open(&segment.name).map_err(action())?;
            while next <= last && (next == from || bytes < bytes_max) {
                let head = read_part(&mut *file, offset, HEADER_BYTES).map_err(action())?;
                let length = length_of(&head).filter(|length| offset + *length as u64 <= segment.length);
                let record = length
                    .map(|length| read_part(&mut *file, offset, length))
                    .transpose()
                    .map_err(action())?;
                let record = record
                    .as_deref()
                    .and_then(Record::read)
                    .ok_or_else(|| damage(&*self.directory, segment))?;
                offset += record.length() as u64;
                let write = read_write(&*self.directory, segment, &record)?;
                let part = write.entries.starting_at(next).ending_at(last);
                if let Some(end) = part.last() {
                    entries.extend(&part);
                    bytes += part.bytes();
                    next = end.index.next();
                }
            }
        }
        Ok(entries.finish())
    }

    /// Deletes the oldest segments that have no entry after `upto`.
    pub(super) fn compact(&mut self, upto: Index) -> Result<(), StorageError> {
        while self.segments.len() > 1 && self.segments[0].ranges.last().is_none_or(|last| last <= upto) {
            let name = &self.segments[0].name;
            let removed = self.directory.remove(name);
            removed.map_err(StorageError::io(format!("delete {}", self.directory.path(name))))?;
            self.segments.pop_front();
        }
        Ok(())
    }
}

/// Returns the names of the segments, oldest first.
pub(super) fn segment_names(directory: &dyn Directory) -> Result<Vec<String>, StorageError> {
    let names = directory
        .names()
        .map_err(StorageError::io("list the files of the data directory"))?;
    let mut names: Vec<_> = names
        .into_iter()
        .filter(|name| name.starts_with(PREFIX) && !name.ends_with(UNFINISHED_SUFFIX))
        .collect();
    names.sort();
    Ok(names)
}

/// Passes each write in the log to `on_write`, oldest first, without changing any file. If a record is damaged,
/// the rest of its segment is skipped.
pub(super) fn inspect(
    directory: &dyn Directory,
    on_write: &mut dyn FnMut(&Write),
) -> Result<(), StorageError> {
    for name in segment_names(directory)? {
        let bytes = read_whole(directory, &name)?;
        let mut rest = &bytes[..];
        while let Some(record) = Record::read(rest) {
            if let (Kind::Write, Ok(write)) = (record.kind, Write::decode(record.content)) {
                on_write(&write);
            }
            rest = &rest[record.length()..];
        }
    }
    Ok(())
}

/// Reads the records of the last segment into `content`, up to the first damaged one. Returns the number of the
/// next record.
fn read_segment(
    directory: &dyn Directory,
    segments: &mut VecDeque<Segment>,
    content: &mut Content,
    bytes: &[u8],
    mut next: u64,
) -> Result<u64, StorageError> {
    let mut rest = bytes;
    let is_first = segments.len() == 1;
    while let Some(record) = Record::read(rest).filter(|record| record.number == next) {
        let segment = &segments[segments.len() - 1];
        match record.kind {
            Kind::Start => match SegmentStart::decode(record.content) {
                Ok(before) if is_first => content.before = before,
                Ok(_) => {}
                Err(Some(format)) => return Err(newer_format(&directory.path(&segment.name), format)),
                Err(None) => return Err(damage(directory, segment)),
            },
            Kind::Write => {
                let write = read_write(directory, segment, &record)?;
                content.apply(&write);
                update_indexes(segments, &write, segment_offset(bytes, rest));
            }
            Kind::Closed => {}
        }
        next += 1;
        rest = &rest[record.length()..];
    }
    if let Some(segment) = segments.back_mut() {
        segment.length = segment_offset(bytes, rest);
    }
    Ok(next)
}

fn segment_offset(bytes: &[u8], rest: &[u8]) -> u64 {
    (bytes.len() - rest.len()) as u64
}

/// Updates the indexes of the segments after a write at `offset` of the last segment.
fn update_indexes(segments: &mut VecDeque<Segment>, write: &Write, offset: u64) {
    let truncated = if write.snapshot.is_some() {
        Some(Index(1))
    } else {
        write.truncate_from
    };
    if let Some(first) = truncated {
        segments
            .iter_mut()
            .for_each(|segment| segment.ranges.truncate(first));
    }
    if let (Some(first), Some(end), Some(segment)) =
        (write.entries.first(), write.entries.last(), segments.back_mut())
    {
        segment.ranges.add(first.index, end.index, offset);
    }
}

fn read_write(
    directory: &dyn Directory,
    segment: &Segment,
    record: &Record<'_>,
) -> Result<Write, StorageError> {
    Write::decode(record.content).map_err(|error| match error {
        raft::codec::DecodeError::NeedsVersion { .. } => {
            StorageError::Foreign(format!("{}: {error}", directory.path(&segment.name)))
        }
        _ => damage(directory, segment),
    })
}

fn damage(directory: &dyn Directory, segment: &Segment) -> StorageError {
    StorageError::Damaged {
        what: format!("the log {} (after {} bytes)", directory.path(&segment.name), segment.length),
        remedy: "it has lost entries that this node had acknowledged. Remove the node from the cluster, and add it again with an \
                 empty data directory and a new number"
            .to_owned(),
    }
}

pub(super) fn newer_format(path: &str, format: u64) -> StorageError {
    StorageError::Foreign(format!(
        "{path} has format {format}, which a newer version wrote: start that version"
    ))
}

/// The error for a file that the data directory has lost.
pub(super) fn missing(directory: &dyn Directory, name: &str) -> StorageError {
    StorageError::Damaged {
        what: "the data directory".to_owned(),
        remedy: format!(
            "{} is missing. Put the file back. If it is lost, remove the node from the cluster, and add it again with an empty \
             data directory and a new number",
            directory.path(name)
        ),
    }
}

pub(super) fn segment_name(first_record: u64) -> String {
    format!("{PREFIX}{first_record:020}")
}

/// Creates a segment whose first record has this number.
fn begin(
    directory: &dyn Directory,
    number: u64,
    before: SegmentStart,
) -> Result<(Segment, Box<dyn Append>), StorageError> {
    let name = segment_name(number);
    let mut bytes = Vec::new();
    Record::write(number, number - 1, Kind::Start, &mut bytes, |bytes| {
        before.encode(bytes);
    });
    let file = replace(directory, &name, &bytes)?;
    replace(directory, LATEST_SEGMENT_FILE, name.as_bytes())?;
    let segment = Segment {
        name,
        length: bytes.len() as u64,
        ranges: EntryRanges::default(),
    };
    Ok((segment, file))
}

/// Opens the last segment, whose intact records are `bytes`, and removes what follows them.
fn resume(directory: &dyn Directory, name: &str, bytes: &[u8]) -> Result<Box<dyn Append>, StorageError> {
    // If the last sync before this start failed, the system may return data that is not on the disk. So write the
    // records of that sync again. They all know the same record as synced.
    let (mut unsynced, mut synced, mut offset) = (0, 0, 0);
    while let Some(record) = Record::read(&bytes[offset..]) {
        if record.synced != synced {
            (unsynced, synced) = (offset, record.synced);
        }
        offset += record.length();
    }
    let write = || -> io::Result<_> {
        let mut file = directory.reopen(name, bytes.len() as u64, unsynced as u64)?;
        file.write_all(&bytes[unsynced..])?;
        file.reserve(1)?;
        file.sync()?;
        directory.sync()?;
        Ok(file)
    };
    write().map_err(StorageError::io(format!("write {}", directory.path(name))))
}

/// Replaces a file atomically, and returns the open file.
pub(super) fn replace(
    directory: &dyn Directory,
    name: &str,
    bytes: &[u8],
) -> Result<Box<dyn Append>, StorageError> {
    let unfinished = format!("{name}{UNFINISHED_SUFFIX}");
    let write = || -> io::Result<_> {
        let mut file = directory.create(&unfinished)?;
        file.write_all(bytes)?;
        file.sync()?;
        directory.rename(&unfinished, name)?;
        directory.sync()?;
        Ok(file)
    };
    write().map_err(StorageError::io(format!("write {}", directory.path(name))))
}

/// Deletes a file if it exists, so that it does not come back after a crash.
pub(super) fn delete(directory: &dyn Directory, name: &str) -> Result<(), StorageError> {
    let deleted = match directory.remove(name) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => directory.sync(),
    };
    deleted.map_err(StorageError::io(format!("delete {}", directory.path(name))))
}

pub(super) fn read_whole(directory: &dyn Directory, name: &str) -> Result<Vec<u8>, StorageError> {
    let read = || -> io::Result<_> {
        let mut bytes = Vec::new();
        directory.open(name)?.read_to_end(&mut bytes)?;
        Ok(bytes)
    };
    read().map_err(StorageError::io(format!("read {}", directory.path(name))))
}
