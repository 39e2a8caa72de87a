//! Traits for the file operations in a data directory, so that tests can use a simulated disk.

use crate::storage::StorageError;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
#[cfg(unix)]
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

pub(crate) trait Directory: Send + Sync + 'static {
    /// Returns the names of all files.
    fn names(&self) -> io::Result<Vec<String>>;
    fn open(&self, name: &str) -> io::Result<Box<dyn ReadAt>>;
    /// Creates an empty file, or replaces an existing one.
    fn create(&self, name: &str) -> io::Result<Box<dyn Append>>;
    /// Opens a file, cuts it to `length` bytes, and goes on writing at `position`.
    fn reopen(&self, name: &str, length: u64, position: u64) -> io::Result<Box<dyn Append>>;
    /// Returns a number that changes if a file is replaced, on systems that have one.
    fn file_id(&self, name: &str) -> io::Result<u64>;
    /// Renames a file. An existing file with the new name is replaced.
    fn rename(&self, from: &str, to: &str) -> io::Result<()>;
    fn remove(&self, name: &str) -> io::Result<()>;
    /// Syncs the directory, so that created, renamed and deleted files survive a crash.
    fn sync(&self) -> io::Result<()>;
    /// Returns the path of a file, for messages.
    fn path(&self, name: &str) -> String;
    /// Returns a random id for a new disk.
    fn new_id(&self) -> io::Result<u128>;
}

pub(crate) trait ReadAt: Read + Seek + Send {
    fn length(&self) -> io::Result<u64>;
}

/// A file that is written from its start to its end.
pub(crate) trait Append: Write + Send {
    /// Writes this many zeros at the current position. The next writes replace them.
    fn reserve(&mut self, bytes: usize) -> io::Result<()>;
    /// Syncs the content, so that it survives a crash.
    fn sync(&mut self) -> io::Result<()>;
}

/// A directory of the file system.
pub(crate) struct OsDirectory {
    path: PathBuf,
    /// The open directory. Syncing it saves the names of new, renamed and deleted files.
    #[cfg(unix)]
    handle: File,
}

impl OsDirectory {
    /// Returns the path of a file, unless another directory has taken the place of this one. Another node may
    /// use that one.
    fn own(&self, name: &str) -> io::Result<PathBuf> {
        #[cfg(unix)]
        if id_of(&fs::metadata(&self.path)?) != id_of(&self.handle.metadata()?) {
            return Err(io::Error::other("the data directory was replaced"));
        }
        Ok(self.path.join(name))
    }

    pub(crate) fn existing(path: &Path) -> Result<Self, StorageError> {
        let shown = path.display();
        if !path.is_dir() {
            return Err(StorageError::Foreign(format!(
                "there is no data directory {shown}"
            )));
        }
        Self::open(path).map_err(StorageError::io(format!("open the data directory {shown}")))
    }

    pub(crate) fn open(path: &Path) -> io::Result<Self> {
        let new = path
            .ancestors()
            .take_while(|path| !path.as_os_str().is_empty() && !path.exists());
        let new: Vec<_> = new.collect();
        let mut builder = fs::DirBuilder::new();
        // The log holds all values, whatever the password.
        #[cfg(unix)]
        builder.mode(0o700);
        // The parents get the usual mode, because nodes of other users may share them.
        path.parent().map_or(Ok(()), fs::create_dir_all)?;
        builder.recursive(true).create(path)?;
        // A directory's name is stored in its parent.
        for parent in new.iter().filter_map(|new| new.parent()).filter(|_| cfg!(unix)) {
            File::open(Path::new(".").join(parent))?.sync_all()?;
        }
        Ok(Self {
            path: path.to_owned(),
            #[cfg(unix)]
            handle: File::open(path)?,
        })
    }
}

#[cfg(unix)]
fn id_of(file: &fs::Metadata) -> u64 {
    file.ino()
}

#[cfg(not(unix))]
const fn id_of(_: &fs::Metadata) -> u64 {
    0
}

impl Directory for OsDirectory {
    fn reopen(&self, name: &str, length: u64, position: u64) -> io::Result<Box<dyn Append>> {
        let mut file = OpenOptions::new().write(true).open(self.own(name)?)?;
        file.set_len(length)?;
        file.seek(SeekFrom::Start(position))?;
        Ok(Box::new(file))
    }

    fn file_id(&self, name: &str) -> io::Result<u64> {
        Ok(id_of(&fs::metadata(self.own(name)?)?))
    }

    fn names(&self) -> io::Result<Vec<String>> {
        let files = fs::read_dir(&self.path)?;
        files
            .map(|file| Ok(file?.file_name().to_string_lossy().into_owned()))
            .collect()
    }

    fn open(&self, name: &str) -> io::Result<Box<dyn ReadAt>> {
        Ok(Box::new(File::open(self.path.join(name))?))
    }

    fn create(&self, name: &str) -> io::Result<Box<dyn Append>> {
        let mut options = OpenOptions::new();
        #[cfg(unix)]
        options.mode(0o600);
        let file = options
            .write(true)
            .create(true)
            .truncate(true)
            .open(self.own(name)?)?;
        Ok(Box::new(file))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        fs::rename(self.own(from)?, self.path.join(to))
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        fs::remove_file(self.own(name)?)
    }

    fn sync(&self) -> io::Result<()> {
        #[cfg(unix)]
        self.handle.sync_all()?;
        Ok(())
    }

    fn path(&self, name: &str) -> String {
        self.path.join(name).display().to_string()
    }

    fn new_id(&self) -> io::Result<u128> {
        crate::storage::random_id()
    }
}

impl ReadAt for File {
    fn length(&self) -> io::Result<u64> {
        Ok(self.metadata()?.len())
    }
}

impl Append for File {
    fn reserve(&mut self, bytes: usize) -> io::Result<()> {
        let position = self.stream_position()?;
        // Write small chunks, because a buffer of the whole size would have to be allocated each time.
        let zeros = [0; 16 << 10];
        for from in (0..bytes).step_by(zeros.len()) {
            self.write_all(&zeros[..zeros.len().min(bytes - from)])?;
        }
        self.seek(SeekFrom::Start(position)).map(drop)
    }

    fn sync(&mut self) -> io::Result<()> {
        self.sync_data()
    }
}

/// Reads `length` bytes of a file, starting at `offset`.
pub(crate) fn read_part(file: &mut dyn ReadAt, offset: u64, length: usize) -> io::Result<Vec<u8>> {
    file.seek(SeekFrom::Start(offset))?;
    let mut bytes = vec![0; length];
    file.read_exact(&mut bytes)?;
    Ok(bytes)
}
