//! The file format of backups.
//!
//! A backup has a mark, the number of its format, a snapshot of the store, and the length of the snapshot.
//! Format 2 adds a CRC-32C of all that. Format 3 also has a [`Stamp`] before the snapshot. Numbers are
//! little-endian.

use crate::StateMachine;
use crate::entry::read_number;
use crate::kv::backup::{Stamp, Summary};
use crate::kv::{KeyValue, count_keys};
use std::io::{self, Write};

const MAGIC: &[u8] = b"raftbak";
const FORMAT_WITHOUT_CHECKSUM: u8 = 1;
const FORMAT_WITHOUT_STAMP: u8 = 2;
const FORMAT: u8 = 3;
/// The first bytes of a backup, up to this many, include its [`Summary`].
pub const HEADER_BYTES: usize = 128;

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum FormatError {
    #[error("it is not a backup")]
    BadMagic,
    #[error("it has format {0}: it is damaged, or a newer version of raftarium wrote it")]
    UnsupportedFormat(u8),
    #[error("it is cut off")]
    Truncated,
    #[error("it is damaged: its checksum does not match. Use another copy or an earlier backup")]
    BadChecksum,
}

/// A backup whose length and checksum are right.
#[derive(Debug)]
pub struct Backup {
    snapshot: Vec<u8>,
    pub stamp: Stamp,
    pub has_checksum: bool,
}

impl Backup {
    pub fn decode(mut file: Vec<u8>) -> io::Result<Self> {
        let (format, stamp, start, length) = check(&file).map_err(io::Error::other)?;
        file.drain(..start);
        file.truncate(length);
        Ok(Self {
            snapshot: file,
            stamp,
            has_checksum: format != FORMAT_WITHOUT_CHECKSUM,
        })
    }

    pub fn load(&self) -> io::Result<KeyValue> {
        let mut store = KeyValue::default();
        store.restore(&mut &self.snapshot[..])?;
        Ok(store)
    }
}

/// Returns the format, the stamp, and what follows them.
fn split_header(file: &[u8]) -> Result<(u8, Stamp, &[u8]), FormatError> {
    let rest = file.strip_prefix(MAGIC).ok_or(FormatError::BadMagic)?;
    match rest.split_first().ok_or(FormatError::Truncated)? {
        (&format @ (FORMAT_WITHOUT_CHECKSUM | FORMAT_WITHOUT_STAMP), rest) => {
            Ok((format, Stamp::default(), rest))
        }
        (&FORMAT, rest) => {
            let (term, rest) = rest.split_first_chunk().ok_or(FormatError::Truncated)?;
            let (cluster, rest) = rest.split_first_chunk().ok_or(FormatError::Truncated)?;
            let (term, cluster) = (u64::from_le_bytes(*term), u64::from_le_bytes(*cluster));
            Ok((FORMAT, Stamp { term, cluster }, rest))
        }
        (&format, _) => Err(FormatError::UnsupportedFormat(format)),
    }
}

/// Checks a whole backup. Returns its format, its stamp, and the offset and the length of its snapshot.
fn check(file: &[u8]) -> Result<(u8, Stamp, usize, usize), FormatError> {
    let (format, stamp, rest) = split_header(file)?;
    let start = file.len() - rest.len();
    let (rest, checksum) = if format == FORMAT_WITHOUT_CHECKSUM {
        (rest, None)
    } else {
        let (rest, checksum) = rest.split_last_chunk().ok_or(FormatError::Truncated)?;
        (rest, Some(u32::from_le_bytes(*checksum)))
    };
    let (snapshot, length) = rest.split_last_chunk().ok_or(FormatError::Truncated)?;
    if u64::from_le_bytes(*length) != snapshot.len() as u64 {
        return Err(FormatError::Truncated);
    }
    if checksum.is_some_and(|checksum| checksum != crc32c::crc32c(&file[..start + rest.len()])) {
        return Err(FormatError::BadChecksum);
    }
    Ok((format, stamp, start, snapshot.len()))
}

/// Reads the summary from the first [`HEADER_BYTES`] of a backup.
pub(super) fn summary(header: &[u8]) -> Result<Summary, FormatError> {
    let (_, stamp, snapshot) = split_header(header)?;
    let read = || {
        let mut numbers = snapshot.get(1..)?;
        Some(Summary {
            stamp,
            time_ms: read_number(&mut numbers)?,
            index: read_number(&mut numbers)?,
            keys: count_keys(snapshot)?,
        })
    };
    read().ok_or(FormatError::Truncated)
}

/// Takes a snapshot of the store, and writes it as a backup.
#[derive(Debug)]
pub struct Writer<W> {
    file: W,
    header: Vec<u8>,
    checksum: u32,
    /// The length of the snapshot so far, in bytes.
    length: u64,
}

impl<W: Write> Writer<W> {
    pub fn new(file: W, stamp: Stamp) -> io::Result<Self> {
        let mut writer = Self {
            file,
            header: Vec::new(),
            checksum: 0,
            length: 0,
        };
        let (term, cluster) = (stamp.term.to_le_bytes(), stamp.cluster.to_le_bytes());
        writer.write_all(&[MAGIC, &[FORMAT], &term, &cluster].concat())?;
        writer.length = 0;
        Ok(writer)
    }

    /// Completes the backup, and flushes it.
    pub fn finish(mut self) -> io::Result<Summary> {
        let summary = summary(&self.header).map_err(|_| io::Error::other("the data is not a store"))?;
        self.write_all(&self.length.to_le_bytes())?;
        self.file.write_all(&self.checksum.to_le_bytes())?;
        self.file.flush()?;
        Ok(summary)
    }
}

impl<W: Write> Write for Writer<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = &bytes[..self.file.write(bytes)?];
        let room = HEADER_BYTES - self.header.len();
        self.header.extend(written.iter().take(room));
        self.checksum = crc32c::crc32c_append(self.checksum, written);
        self.length += written.len() as u64;
        Ok(written.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

#[test]
fn backup_with_any_flipped_bit_or_missing_end_is_rejected() {
    let (mut store, mut whole) = (KeyValue::default(), Vec::new());
    store.run(&[b"SET", b"balance", b"1000"], 7, 9);
    let stamp = Stamp { term: 3, cluster: 5 };
    let mut writer = Writer::new(&mut whole, stamp).unwrap();
    store.freeze()(&mut writer).unwrap();
    assert_eq!(writer.finish().unwrap(), Summary::of(stamp, &store));
    let backup = Backup::decode(whole.clone()).unwrap();
    assert_eq!(backup.stamp, stamp);
    let loaded = backup.load().unwrap();
    assert_eq!(loaded.value_and_version(b"balance").unwrap().0, b"1000");
    for offset in 0..whole.len() {
        assert!(check(&whole[..offset]).is_err(), "cut at {offset}");
        for bit in 0..8 {
            let mut damaged = whole.clone();
            damaged[offset] ^= 1 << bit;
            assert!(check(&damaged).is_err(), "bit {bit} of byte {offset}");
        }
    }
}
