//! A record of the log: a header with a checksum, and its content.
//!
//! | bytes | content |
//! |---|---|
//! | 4 | the constant `MAGIC`, to find valid records after damaged ones |
//! | 4 | CRC-32C of everything that follows |
//! | 4 | the length of the content |
//! | 8 | the number of the record, counted from 1 over the whole log |
//! | 8 | the number of the last record that was known to be synced |
//! | 1 | the kind of the content |
//! | | the content |
//!
//! All numbers are little-endian.

/// The first bytes of a record. They never occur in valid UTF-8 text.
const MAGIC: [u8; 4] = [0xf7, b'r', b'l', 0x1a];
/// The length of the header in bytes.
pub(super) const HEADER_BYTES: usize = 29;
/// The offset of the first byte that the checksum covers.
const CHECKSUMMED_FROM: usize = 8;

/// The kind of a record's content. Never reuse the number of a removed kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// The first record of a segment: a summary of the earlier segments.
    Start,
    /// A write that the Raft core requested: [`raft::Write`].
    Write,
    /// The node was shut down cleanly: everything before this record is synced.
    Closed,
}

impl Kind {
    const ALL: [(Self, u8); 3] = [(Self::Start, 1), (Self::Write, 2), (Self::Closed, 3)];

    fn number(self) -> u8 {
        Self::ALL
            .iter()
            .find(|(kind, _)| *kind == self)
            .map_or(0, |(_, number)| *number)
    }
}

/// A complete and undamaged record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Record<'a> {
    pub(super) number: u64,
    /// The number of the last record that was known to be synced when this one was written.
    pub(super) synced: u64,
    pub(super) kind: Kind,
    pub(super) content: &'a [u8],
}

impl<'a> Record<'a> {
    /// Appends a record to `bytes`. `fill` appends the content of the record. Returns the number of added
    /// bytes.
    pub(super) fn write(
        number: u64,
        synced: u64,
        kind: Kind,
        bytes: &mut Vec<u8>,
        fill: impl FnOnce(&mut Vec<u8>),
    ) -> usize {
        let start = bytes.len();
        bytes.extend([0; HEADER_BYTES]);
        fill(bytes);
        let record = &mut bytes[start..];
        let length =
            u32::try_from(record.len() - HEADER_BYTES).expect("the core limits what one write holds");
        record[..4].copy_from_slice(&MAGIC);
        record[8..12].copy_from_slice(&length.to_le_bytes());
        record[12..20].copy_from_slice(&number.to_le_bytes());
        record[20..28].copy_from_slice(&synced.to_le_bytes());
        record[28] = kind.number();
        let checksum = crc32c::crc32c(&record[CHECKSUMMED_FROM..]);
        record[4..8].copy_from_slice(&checksum.to_le_bytes());
        record.len()
    }

    /// Reads the record at the start of `bytes`. `None` if it is incomplete or damaged.
    pub(super) fn read(bytes: &'a [u8]) -> Option<Self> {
        let (head, rest) = bytes.split_at_checked(HEADER_BYTES)?;
        if head[..4] != MAGIC {
            return None;
        }
        let length = usize::try_from(number(&head[8..12])).ok()?;
        let content = rest.get(..length)?;
        if u64::from(crc32c::crc32c(&bytes[CHECKSUMMED_FROM..HEADER_BYTES + length])) != number(&head[4..8]) {
            return None;
        }
        let (kind, _) = Kind::ALL.into_iter().find(|(_, number)| *number == head[28])?;
        Some(Self {
            number: number(&head[12..20]),
            synced: number(&head[20..28]),
            kind,
            content,
        })
    }

    /// Returns the length of the record in bytes, including the header.
    pub(super) const fn length(&self) -> usize {
        HEADER_BYTES + self.content.len()
    }

    /// Returns all valid records in `bytes`. They can start at any offset, so records after damaged bytes are
    /// found too.
    pub(super) fn find_all(bytes: &'a [u8]) -> impl Iterator<Item = Self> {
        let offsets = bytes.windows(MAGIC.len()).enumerate();
        offsets.filter_map(|(position, magic)| (magic == MAGIC).then(|| Self::read(&bytes[position..]))?)
    }
}

/// Reads the length of a record, including the header, from its header. Returns `None` if `head` is not the
/// header of a record.
pub(super) fn length_of(head: &[u8]) -> Option<usize> {
    let length = usize::try_from(number(head.get(8..12)?)).ok()?;
    (head[..4] == MAGIC).then_some(HEADER_BYTES + length)
}

fn number(bytes: &[u8]) -> u64 {
    bytes
        .iter()
        .rev()
        .fold(0, |number, byte| number << 8 | u64::from(*byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record() -> Vec<u8> {
        let mut bytes = Vec::new();
        let length = Record::write(300, 299, Kind::Write, &mut bytes, |bytes| {
            bytes.extend(b"set x 5");
        });
        assert_eq!(length, bytes.len());
        bytes
    }

    #[test]
    fn storage_record_is_the_same_after_writing_and_reading() {
        let bytes = record();
        let read = Record::read(&bytes).unwrap();
        assert_eq!(
            (read.number, read.synced, read.kind, read.content),
            (300, 299, Kind::Write, &b"set x 5"[..])
        );
        assert_eq!(
            (read.length(), length_of(&bytes)),
            (bytes.len(), Some(bytes.len()))
        );
    }

    #[test]
    fn flipped_bits_and_truncation_of_a_record_are_detected() {
        let bytes = record();
        for end in 0..bytes.len() {
            assert_eq!(Record::read(&bytes[..end]), None, "cut after {end} bytes");
        }
        for bit in 0..bytes.len() * 8 {
            let mut bytes = bytes.clone();
            bytes[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(Record::read(&bytes), None, "bit {bit}");
        }
    }

    #[test]
    fn intact_records_after_damaged_bytes_are_found() {
        let mut bytes = b"\xf7rl damaged".to_vec();
        bytes.extend(record());
        bytes.extend(record());
        assert_eq!(Record::find_all(&bytes).count(), 2);
    }
}
