//! Damages the files of a stopped node, as crashes, power failures and faulty disks do.

use fastrand::Rng;
use std::collections::BTreeMap;
use std::fs::{self, OpenOptions};
use std::io::{self, Seek, SeekFrom, Write};
use std::ops::Range;
use std::path::{Path, PathBuf};

/// Size of a sector in bytes. A disk may write its sectors in any order.
const SECTOR_BYTES: u64 = 512;

/// Returns the newest file of the log.
pub(crate) fn log_file(directory: &Path) -> Option<PathBuf> {
    let files = fs::read_dir(directory).ok()?.flatten().map(|file| file.path());
    let is_log = |path: &PathBuf| {
        let name = path
            .file_name()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        name.starts_with("log-") && !name.ends_with(".new")
    };
    files.filter(is_log).max()
}

/// Returns the length of a log file without the zeros at its end, which the node writes in advance.
pub(crate) fn content_length(path: &Path) -> io::Result<usize> {
    let bytes = fs::read(path)?;
    Ok(bytes
        .iter()
        .rposition(|byte| *byte != 0)
        .map_or(0, |last| last + 1))
}

/// Adds what an interrupted write could leave after the end of a log: older records or random bytes.
pub(crate) fn tear_tail(path: &Path, random: &mut Rng) -> io::Result<()> {
    let (bytes, length) = (fs::read(path)?, random.usize(1..2_000));
    let end = content_length(path)?;
    let part: Vec<_> = if random.bool() {
        bytes[random.usize(..end)..end]
            .iter()
            .copied()
            .take(length)
            .collect()
    } else {
        (0..length).map(|_| random.u8(..)).collect()
    };
    let mut file = OpenOptions::new().write(true).open(path)?;
    // Leave a gap, so that zeros at the end of the last record are not overwritten.
    file.seek(SeekFrom::Start(end as u64 + SECTOR_BYTES))?;
    file.write_all(&part)
}

/// Inverts a byte. A second call with the same arguments repairs it.
pub(crate) fn flip_byte(path: &Path, offset: usize) -> io::Result<()> {
    let mut bytes = fs::read(path)?;
    bytes[offset] ^= 0xff;
    fs::write(path, bytes)
}

/// Overwrites some sectors in the unsynced part of a file with zeros, as if a power failure had lost them.
pub(crate) fn lose_sectors(path: &Path, unsynced: &Range<u64>, random: &mut Rng) -> io::Result<()> {
    let mut file = OpenOptions::new().write(true).open(path)?;
    let (all, mut start) = (random.bool(), unsynced.start);
    while start < unsynced.end {
        let end = ((start / SECTOR_BYTES + 1) * SECTOR_BYTES).min(unsynced.end);
        if all || end == unsynced.end || random.bool() {
            file.seek(SeekFrom::Start(start))?;
            file.write_all(&vec![0; usize::try_from(end - start).unwrap_or_default()])?;
        }
        start = end;
    }
    Ok(())
}

/// Reads the output of `strace -ff -y -ttt`, one file for each thread. Returns the file whose sync was
/// interrupted or failed, and the part of it that was written since its last sync.
pub(crate) fn unsynced(traces: &[String]) -> Option<(PathBuf, Range<u64>)> {
    // Several threads write to the log, one after the other.
    let mut lines: Vec<_> = traces.iter().flat_map(|trace| trace.lines()).collect();
    // All times have the same number of digits.
    lines.sort_by_key(|line| line.split(' ').next());
    // The part of each open file between the end of its synced data and the position of the next write. Nodes
    // write their files from start to end, so there is only one such part. The key contains the file
    // descriptor, because a node may have a file open twice: to write new entries, and to read old ones.
    let mut parts = BTreeMap::<(&str, &str), Range<u64>>::new();
    for line in lines {
        let Some((call, descriptor, path, result)) = parse(line) else {
            continue;
        };
        let part = parts.entry((descriptor, path)).or_default();
        match (call, result.parse::<u64>()) {
            ("fdatasync" | "fsync", Ok(_)) => part.start = part.end,
            ("fdatasync" | "fsync", Err(_)) => return Some((path.into(), part.clone())),
            ("lseek", Ok(position)) => part.end = position,
            (_, Ok(length)) => part.end += length,
            (_, Err(_)) => {}
        }
    }
    None
}

/// Splits a line such as `1797000000.000000 fdatasync(9</data/log>) = 0` into call, file descriptor, path and
/// result.
fn parse(line: &str) -> Option<(&str, &str, &str, &str)> {
    let (call, rest) = line.split_once(' ')?.1.split_once('(')?;
    let (descriptor, rest) = rest.split_once('<')?;
    let (path, rest) = rest.split_once('>')?;
    let (_, result) = rest.rsplit_once("= ")?;
    Some((call, descriptor, path, result.split(' ').next()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trace_shows_the_bytes_that_an_interrupted_sync_may_lose() {
        let first = "10.01 write(9</d/log-1>, \"\"..., 40) = 40\n10.02 fdatasync(9</d/log-1>)    = 0 (DELAYED)\n\
                     10.05 lseek(9</d/log-1>, 0, SEEK_CUR) = 70\n10.06 write(9</d/log-1>, \"\"..., 500) = 500\n\
                     10.07 lseek(9</d/log-1>, 70, SEEK_SET) = 70\n10.08 lseek(11</d/log-1>, 7, SEEK_SET) = 7\n\
                     10.09 write(9</d/log-1>, \"\"..., 5) = 5\n10.10 fdatasync(9</d/log-1>) = ?\n10.11 +++ killed by SIGKILL +++\n";
        // Another thread has written to the same file between two writes of the first one.
        let second =
            "10.03 write(9</d/log-1>, \"\"..., 30) = 30\n10.11 +++ killed by SIGKILL +++\n".to_owned();
        let other = "10.04 write(4<anon_inode:[eventfd]>, \"\"..., 8) = 8\n".to_owned();
        let expected = Some(("/d/log-1".into(), 40..75));
        assert_eq!(
            unsynced(&[other.clone(), second.clone(), first.to_owned()]),
            expected
        );
        let failed = first.replace("= ?", "= -1 EIO (Input/output error) (INJECTED)");
        assert_eq!(unsynced(&[failed, second]), expected);
        assert_eq!(unsynced(&[other]), None);
    }
}
