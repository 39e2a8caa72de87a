//! Tells from outside whether a node has ever stored an entry.

use crate::storage::StorageError;
use crate::storage::disk::files::{Directory, OsDirectory};
use crate::storage::disk::log::{LATEST_SEGMENT_FILE, read_whole, segment_name, segment_names};
use crate::storage::disk::record::{Kind, Record};
use crate::storage::disk::{Segments, identity, restore, snapshots};
use raft::Write;
use std::path::Path;

impl Segments {
    /// Returns whether a data directory has an intact log without entries, and no snapshot. Such a node can be left out
    /// of [`Options::nodes_to_meet`](crate::Options::nodes_to_meet). Changes nothing, and works while the node runs.
    #[must_use]
    pub fn has_empty_log(path: &Path) -> bool {
        let is_empty = OsDirectory::existing(path).and_then(|directory| has_empty_log(&directory));
        is_empty.unwrap_or(false)
    }
}

fn has_empty_log(directory: &dyn Directory) -> Result<bool, StorageError> {
    restore::check_finished(directory)?;
    identity::check_not_rejected(directory)?;
    let names = (directory.names()).map_err(StorageError::io("list the files of the data directory"))?;
    let first = segment_name(1);
    if names.iter().any(|name| snapshots::is_snapshot(name))
        || segment_names(directory)? != [first.as_str()]
        || read_whole(directory, LATEST_SEGMENT_FILE)? != first.as_bytes()
    {
        return Ok(false);
    }
    let has_no_entries = |record: &Record<'_>| {
        record.kind != Kind::Write
            || Write::decode(record.content)
                .is_ok_and(|write| write.entries.is_empty() && write.snapshot.is_none())
    };
    let bytes = read_whole(directory, &first)?;
    let mut rest = &bytes[..];
    while let Some(record) = Record::read(rest).filter(has_no_entries) {
        rest = &rest[record.length()..];
    }
    // Every log begins with a record, and zeros are written in advance.
    Ok(rest.len() < bytes.len() && rest.iter().all(|byte| *byte == 0))
}
