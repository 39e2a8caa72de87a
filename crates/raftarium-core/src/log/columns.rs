//! Serde format of the log entries in a serialized [`crate::Node`].
//!
//! Entries are stored in columns, because field names would take more space than most entries.

use super::serialize::{Bytes, OwnedBytes};
use crate::{Entries, EntriesBuilder, Index, Payload, Term};
use alloc::collections::VecDeque;
use alloc::vec::Vec;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Consecutive entries with the same term and kind: their term, their kind and their count.
type Run = (Term, u8, u32);

const BLANK: u8 = 0;
const COMMAND: u8 = 1;
const CONFIGURATION: u8 = 2;

/// The index of the first entry, the runs, the length of each entry, and the bytes of all entries.
#[derive(Serialize, Deserialize)]
#[serde(rename = "Entries")]
struct Columns<B>(Index, Vec<Run>, Vec<u32>, B);

impl<'a> From<&'a Entries> for Columns<Bytes<'a>> {
    fn from(entries: &'a Entries) -> Self {
        let mut runs: Vec<Run> = Vec::new();
        let mut lengths = Vec::new();
        for entry in entries.iter() {
            let (term, bytes) = (entry.id.term, entry.payload.bytes());
            let kind = match entry.payload {
                Payload::Blank => BLANK,
                Payload::Command(_) => COMMAND,
                Payload::Configuration(_) => CONFIGURATION,
            };
            match runs.last_mut() {
                Some((last_term, last_kind, count)) if (*last_term, *last_kind) == (term, kind) => {
                    *count += 1;
                }
                _ => runs.push((term, kind, 1)),
            }
            // 32 bits are enough for a length, because the entries of a segment have less than 4 GiB in
            // total.
            lengths.push(u32::try_from(bytes.len()).unwrap_or(u32::MAX));
        }
        Self(entries.first_index(), runs, lengths, Bytes(entries.contents()))
    }
}

impl Columns<OwnedBytes> {
    /// Returns `None` if the columns contradict each other, for example if there are more lengths than
    /// entries.
    fn entries(&self) -> Option<Entries> {
        let Self(first, runs, lengths, OwnedBytes(bytes)) = self;
        let mut builder = EntriesBuilder::starting_at(*first);
        let (mut lengths, mut rest) = (lengths.iter(), bytes.as_slice());
        for (term, kind, count) in runs {
            for _ in 0..*count {
                let length = usize::try_from(*lengths.next()?).ok()?;
                let (bytes, after) = rest.split_at_checked(length)?;
                rest = after;
                let payload = match *kind {
                    BLANK if bytes.is_empty() => Payload::Blank,
                    COMMAND => Payload::Command(bytes),
                    CONFIGURATION => Payload::Configuration(bytes),
                    _ => return None,
                };
                if !builder.has_room_for(bytes.len()) {
                    return None;
                }
                builder.push(*term, payload);
            }
        }
        (lengths.next().is_none() && rest.is_empty()).then(|| builder.finish())
    }
}

struct Chunk(Entries);

impl<'de> Deserialize<'de> for Chunk {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let entries = Columns::deserialize(deserializer)?.entries();
        let entries = entries.filter(|entries| !entries.is_empty());
        entries
            .map(Self)
            .ok_or_else(|| D::Error::custom("the columns of some entries do not fit together"))
    }
}

/// For `#[serde(with)]` on a list of [`Entries`]. The deserialized list has the same items: they are not
/// joined.
pub(crate) mod chunks {
    use super::{Chunk, Columns, Deserialize, Deserializer, Entries, Serializer, VecDeque};

    pub(crate) fn serialize<S: Serializer>(
        chunks: &VecDeque<Entries>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(chunks.iter().map(Columns::from))
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<VecDeque<Entries>, D::Error> {
        let chunks = VecDeque::<Chunk>::deserialize(deserializer)?;
        Ok(chunks.into_iter().map(|Chunk(entries)| entries).collect())
    }
}
