//! `raftarium salvage`: makes a backup from the data directory of a stopped node.

use crate::Outcome;
use crate::error::Error;
use crate::interrupt::Stop;
use crate::nodes::backup_file::{Unfinished, cannot_write, counted};
use crate::nodes::data_directory;
use crate::output::date::Date;
use crate::output::platform;
use crate::output::terminal::say;
use raft_node::kv::KeyValue;
use raft_node::storage::Segments;
use raft_node::{Salvaged, StartError, StateMachine, salvage};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Data directory of a stopped node, such as raftarium-cluster/node-1. It is not changed.
    #[arg(value_name = "DIR")]
    directory: PathBuf,
    /// File to write the backup to. Its disk also needs room for a temporary copy of DIR.
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Replace FILE if it exists.
    #[arg(long)]
    force: bool,
}

pub(crate) fn run(args: &Args, stop: &Stop) -> Result<Outcome, Error> {
    let (directory, file) = (args.directory.clone(), args.file.display());
    data_directory::check(&directory)?;
    // The last regular backup may have more than this disk.
    if args.file.exists() && !args.force {
        return Err(Error::Usage(format!(
            "{file} exists: choose another file, or add --force to replace it"
        )));
    }
    let (unfinished, mut writer) = Unfinished::create(&args.file)?;
    let scratch = Scratch::create(&args.file)?;
    let copy = scratch.0.clone();
    let salvaged = stop.wait_for(move || read(&directory, &copy));
    let salvaged = salvaged.unwrap_or(Err(Error::Interrupted))?;
    drop(scratch);
    salvaged.machine.freeze()(&mut writer).map_err(cannot_write(&args.file))?;
    let keys = counted(unfinished.publish(writer, args.force)?);
    let time = Date::after_1970(Duration::from_millis(salvaged.time_ms)).with_seconds();
    let (term, index) = (salvaged.last.term, salvaged.last.index);
    say!("Saved {keys} to {file}. The log ends in term {term} with entry {index}, at {time}.");
    say!("Writes that had not reached this node are missing, even if they were acknowledged.");
    say!("The last writes may include some that were never acknowledged.");
    say!("If several disks are left, restore the one with the highest term, then the highest entry.");
    say!("Never restore a directory that was created after the loss: its term says nothing.");
    Ok(Outcome::Success)
}

/// Reads the state of a node from a copy of its directory. Opening the directory itself would write to it, and
/// it may be the last one, on a disk that is failing or read-only.
fn read(directory: &Path, copy: &Path) -> Result<Salvaged<KeyValue>, Error> {
    let _lock = data_directory::lock(directory)?;
    let (node, cluster) = data_directory::owner(directory)?;
    for file in fs::read_dir(directory).map_err(Error::read(directory))? {
        let file = file.map_err(Error::read(directory))?;
        let (from, to) = (file.path(), copy.join(file.file_name()));
        if from.is_file() && file.file_name() != data_directory::LOCK {
            let mut from = fs::File::open(&from).map_err(Error::read(&from))?;
            let copied = platform::create_private(&to).and_then(|mut to| std::io::copy(&mut from, &mut to));
            copied.map_err(|error| {
                Error::Disk(format!(
                    "cannot copy {} to {}: {error}",
                    file.path().display(),
                    to.display()
                ))
            })?;
        }
    }
    let disk = Segments::open(copy, node, cluster).map_err(StartError::from);
    disk.and_then(|disk| salvage(&disk, KeyValue::default()))
        .map_err(|error| {
            let (copy, directory) = (copy.display().to_string(), directory.display().to_string());
            Error::Node(error.to_string().replace(&copy, &directory))
        })
}

/// A temporary directory, deleted on drop.
struct Scratch(PathBuf);

impl Scratch {
    fn create(beside: &Path) -> Result<Self, Error> {
        let path = beside.with_added_extension(format!("copy-{}", std::process::id()));
        fs::create_dir(&path).map_err(cannot_write(&path))?;
        Ok(Self(path))
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}
