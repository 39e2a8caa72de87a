//! A simulated disk for tests. It can crash, fail to sync, and run out of space.

use crate::storage::disk::files::{Append, Directory, ReadAt};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Cursor};
use std::sync::{Arc, Mutex, MutexGuard};

/// The size of a sector in bytes. A crash can lose some sectors of a write and keep others.
const SECTOR_BYTES: usize = 64;

/// A file: `cached` is the content that programs read, and `stored` is the content on the disk.
#[derive(Clone, Default)]
struct Content {
    cached: Vec<u8>,
    stored: Vec<u8>,
    /// The sectors that the next sync will write.
    dirty: BTreeSet<usize>,
    /// The length to which the next sync will cut the stored file.
    cut: Option<usize>,
}

impl Content {
    fn write(&mut self, position: usize, bytes: &[u8]) {
        let end = position + bytes.len();
        self.cached.resize(self.cached.len().max(end), 0);
        self.cached[position..end].copy_from_slice(bytes);
        self.dirty
            .extend(position / SECTOR_BYTES..end.div_ceil(SECTOR_BYTES));
    }

    /// Extends the stored file to at least `length` bytes, and then stores each dirty sector for which
    /// `picks` returns true.
    fn store(&mut self, length: usize, mut picks: impl FnMut() -> bool) {
        self.stored.resize(self.stored.len().max(length), 0);
        for sector in std::mem::take(&mut self.dirty) {
            let end = ((sector + 1) * SECTOR_BYTES).min(self.stored.len());
            if picks() && sector * SECTOR_BYTES < end {
                self.stored[sector * SECTOR_BYTES..end]
                    .copy_from_slice(&self.cached[sector * SECTOR_BYTES..end]);
            }
        }
    }
}

#[derive(Clone)]
enum Change {
    Name(String, usize),
    Rename(String, String),
    Remove(String),
}

/// A simulated disk with files in memory. A crash can lose the data that is not synced.
#[derive(Clone, Default)]
pub(crate) struct Disk {
    contents: Vec<Content>,
    names: BTreeMap<String, usize>,
    synced_names: BTreeMap<String, usize>,
    /// The creations, renames and deletions of files since the directory was last synced, oldest first.
    changes: Vec<Change>,
    /// The number of writes, syncs and file name changes until the machine crashes. After that, they all
    /// fail.
    pub(crate) steps_left: u64,
    /// The number of syncs that succeed before one fails, or `None` if none fails. As on Linux, the data then
    /// counts as written, so a later sync succeeds although the data is not on the disk.
    pub(crate) syncs_left: Option<u64>,
    /// The number of writes that succeed before one fails halfway, because the disk is full. Later ones
    /// succeed. `None` if no write fails.
    pub(crate) writes_left: Option<u64>,
    /// All writes fail halfway.
    pub(crate) is_full: bool,
    /// The id that the disk gets when it is first used.
    pub(crate) id: u128,
}

impl Change {
    fn apply(&self, names: &mut BTreeMap<String, usize>) {
        match self {
            Self::Name(name, content) => drop(names.insert(name.clone(), *content)),
            Self::Rename(from, to) => {
                if let Some(content) = names.remove(from) {
                    names.insert(to.clone(), content);
                }
            }
            Self::Remove(name) => drop(names.remove(name)),
        }
    }
}

impl Disk {
    fn step(&mut self) -> io::Result<()> {
        if self.steps_left == 0 {
            return Err(io::Error::other("the machine has crashed"));
        }
        self.steps_left -= 1;
        Ok(())
    }

    fn sync(&mut self, file: usize) -> io::Result<()> {
        self.step()?;
        let fails = self.syncs_left == Some(0);
        self.syncs_left = self.syncs_left.and_then(|left| left.checked_sub(1));
        let content = &mut self.contents[file];
        if fails {
            content.dirty.clear();
            return Err(io::Error::other("the disk has failed"));
        }
        content.stored.truncate(content.cut.take().unwrap_or(usize::MAX));
        content.store(content.cached.len(), || true);
        Ok(())
    }

    fn change(&mut self, change: Change) -> io::Result<()> {
        self.step()?;
        change.apply(&mut self.names);
        self.changes.push(change);
        Ok(())
    }

    /// Returns the disk after a crash: all synced data, and a random part of the data that was not synced.
    fn after_crash(&self, random_below: &mut impl FnMut(u64) -> u64) -> Self {
        let mut names = self.synced_names.clone();
        let surviving = usize::try_from(random_below(self.changes.len() as u64 + 1)).unwrap();
        self.changes[..surviving]
            .iter()
            .for_each(|change| change.apply(&mut names));
        // Drop the deleted files, which would pile up over many restarts.
        let mut contents = Vec::new();
        for position in names.values_mut() {
            contents.push(self.contents[*position].clone());
            *position = contents.len() - 1;
        }
        for content in &mut contents {
            if let Some(cut) = content.cut.take().filter(|_| random_below(2) == 0) {
                content.stored.truncate(cut);
            }
            let uncut = content.stored.get(content.cached.len()..);
            content.cached.extend(uncut.unwrap_or_default());
            let grown = content.cached.len() - content.stored.len();
            let length = content.stored.len() + usize::try_from(random_below(grown as u64 + 1)).unwrap();
            content.store(length, || random_below(4) > 0);
            content.cached.clone_from(&content.stored);
        }
        Self {
            contents,
            synced_names: names.clone(),
            names,
            id: self.id,
            ..Self::default()
        }
    }
}

#[derive(Clone, Default)]
pub(crate) struct SimulatedDirectory(Arc<Mutex<Disk>>);

impl SimulatedDirectory {
    /// Creates an empty disk without faults.
    pub(crate) fn healthy() -> Self {
        let disk = Self::default();
        disk.disk().steps_left = u64::MAX;
        disk
    }

    pub(crate) fn disk(&self) -> MutexGuard<'_, Disk> {
        self.0.lock().unwrap()
    }

    /// Returns the disk after a crash of the machine. `random_below` returns random numbers below its argument.
    pub(crate) fn after_crash(&self, mut random_below: impl FnMut(u64) -> u64) -> Self {
        Self(Arc::new(Mutex::new(self.disk().after_crash(&mut random_below))))
    }

    pub(crate) fn files(&self) -> Vec<String> {
        self.names().unwrap()
    }

    /// Deletes a file, as a careless clean-up would.
    pub(crate) fn delete(&self, name: &str) {
        self.remove(name).and_then(|()| Directory::sync(self)).unwrap();
    }

    /// Changes the content of a file, as a defect of the disk would.
    #[cfg(test)]
    pub(crate) fn damage(&self, name: &str, change: impl FnOnce(&mut Vec<u8>)) {
        let mut disk = self.disk();
        let content = disk.names[name];
        let content = &mut disk.contents[content];
        change(&mut content.cached);
        content.stored.clone_from(&content.cached);
    }
}

impl Directory for SimulatedDirectory {
    fn names(&self) -> io::Result<Vec<String>> {
        Ok(self.disk().names.keys().cloned().collect())
    }

    fn open(&self, name: &str) -> io::Result<Box<dyn ReadAt>> {
        let disk = self.disk();
        let content = disk.names.get(name).ok_or(io::ErrorKind::NotFound)?;
        Ok(Box::new(Cursor::new(disk.contents[*content].cached.clone())))
    }

    fn create(&self, name: &str) -> io::Result<Box<dyn Append>> {
        let mut disk = self.disk();
        let content = disk.contents.len();
        disk.contents.push(Content::default());
        disk.change(Change::Name(name.to_owned(), content))?;
        Ok(Box::new(OpenFile(self.clone(), content, 0)))
    }

    fn reopen(&self, name: &str, length: u64, position: u64) -> io::Result<Box<dyn Append>> {
        let [length, position] = [length, position].map(|bytes| usize::try_from(bytes).unwrap());
        let mut disk = self.disk();
        disk.step()?;
        let file = *disk.names.get(name).ok_or(io::ErrorKind::NotFound)?;
        let content = &mut disk.contents[file];
        content.cached.truncate(length);
        content.dirty.retain(|sector| sector * SECTOR_BYTES < length);
        content.cut = Some(content.cut.map_or(length, |cut| cut.min(length)));
        Ok(Box::new(OpenFile(self.clone(), file, position)))
    }

    fn file_id(&self, name: &str) -> io::Result<u64> {
        Ok(*self.disk().names.get(name).ok_or(io::ErrorKind::NotFound)? as u64)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.disk().change(Change::Rename(from.to_owned(), to.to_owned()))
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.disk().change(Change::Remove(name.to_owned()))
    }

    fn sync(&self) -> io::Result<()> {
        let mut disk = self.disk();
        disk.step()?;
        disk.synced_names = disk.names.clone();
        disk.changes.clear();
        Ok(())
    }

    fn path(&self, name: &str) -> String {
        name.to_owned()
    }

    fn new_id(&self) -> io::Result<u128> {
        Ok(self.disk().id)
    }
}

impl ReadAt for Cursor<Vec<u8>> {
    fn length(&self) -> io::Result<u64> {
        Ok(self.get_ref().len() as u64)
    }
}

/// An open file: its disk, its index in `contents`, and the current position.
struct OpenFile(SimulatedDirectory, usize, usize);

impl io::Write for OpenFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let mut disk = self.0.disk();
        disk.step()?;
        let is_full = disk.is_full || disk.writes_left == Some(0);
        disk.writes_left = disk.writes_left.and_then(|left| left.checked_sub(1));
        let bytes = if is_full { &bytes[..bytes.len() / 2] } else { bytes };
        disk.contents[self.1].write(self.2, bytes);
        self.2 += bytes.len();
        if is_full {
            return Err(io::ErrorKind::StorageFull.into());
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Append for OpenFile {
    fn reserve(&mut self, bytes: usize) -> io::Result<()> {
        let mut disk = self.0.disk();
        disk.step()?;
        disk.contents[self.1].write(self.2, &vec![0; bytes]);
        Ok(())
    }

    fn sync(&mut self) -> io::Result<()> {
        self.0.disk().sync(self.1)
    }
}
