//! Serde implementations for entries and commands. Other types derive theirs.
//!
//! Every version reads the output of earlier ones: new variants go to the end of their enum, and existing
//! ones keep their fields. This works for formats that identify fields by name (JSON, CBOR) or by position
//! (postcard, bincode).

use crate::{Entries, EntriesBuilder, Index, Payload, Term};
use alloc::vec::Vec;
use core::fmt;
use serde::de::{Error, SeqAccess, Visitor};
use serde::ser::SerializeStruct;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Bytes that are serialized as one byte string. By default, serde would write a list of numbers.
pub(super) struct Bytes<'a>(pub(super) &'a [u8]);

impl Serialize for Bytes<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(self.0)
    }
}

pub(super) struct OwnedBytes(pub(super) Vec<u8>);

impl<'de> Deserialize<'de> for OwnedBytes {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_byte_buf(BytesVisitor).map(Self)
    }
}

struct BytesVisitor;

impl<'de> Visitor<'de> for BytesVisitor {
    type Value = Vec<u8>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("bytes")
    }

    fn visit_bytes<E: Error>(self, bytes: &[u8]) -> Result<Vec<u8>, E> {
        Ok(bytes.to_vec())
    }

    fn visit_byte_buf<E: Error>(self, bytes: Vec<u8>) -> Result<Vec<u8>, E> {
        Ok(bytes)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut numbers: A) -> Result<Vec<u8>, A::Error> {
        let mut bytes = Vec::new();
        while let Some(byte) = numbers.next_element()? {
            bytes.push(byte);
        }
        Ok(bytes)
    }
}

/// For `#[serde(with)]` on a command in an `Arc`: serializes it as one byte string.
pub(crate) mod command {
    use super::{Bytes, Deserialize, Deserializer, OwnedBytes, Serialize, Serializer};
    use alloc::sync::Arc;

    pub(crate) fn serialize<S: Serializer>(command: &Arc<[u8]>, serializer: S) -> Result<S::Ok, S::Error> {
        Bytes(command).serialize(serializer)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Arc<[u8]>, D::Error> {
        OwnedBytes::deserialize(deserializer).map(|bytes| bytes.0.into())
    }
}

/// An entry without its index, which follows from its position.
#[derive(Serialize, Deserialize)]
#[serde(rename = "Entry")]
struct SerializedEntry<B> {
    term: Term,
    payload: SerializedPayload<B>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename = "Payload")]
enum SerializedPayload<B> {
    Blank,
    Command(B),
    Configuration(B),
}

struct List<'a>(&'a Entries);

impl Serialize for List<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.0.iter().map(|entry| SerializedEntry {
            term: entry.id.term,
            payload: match entry.payload {
                Payload::Blank => SerializedPayload::Blank,
                Payload::Command(bytes) => SerializedPayload::Command(Bytes(bytes)),
                Payload::Configuration(bytes) => SerializedPayload::Configuration(Bytes(bytes)),
            },
        }))
    }
}

impl Serialize for Entries {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut fields = serializer.serialize_struct("Entries", 2)?;
        fields.serialize_field("first", &self.first().map_or(Index::ZERO, |first| first.index))?;
        fields.serialize_field("entries", &List(self))?;
        fields.end()
    }
}

#[derive(Deserialize)]
#[serde(rename = "Entries", deny_unknown_fields)]
struct SerializedEntries {
    first: Index,
    entries: Vec<SerializedEntry<OwnedBytes>>,
}

impl<'de> Deserialize<'de> for Entries {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let written = SerializedEntries::deserialize(deserializer)?;
        let mut builder = EntriesBuilder::starting_at(written.first);
        for SerializedEntry { term, payload } in &written.entries {
            let payload = match payload {
                SerializedPayload::Blank => Payload::Blank,
                SerializedPayload::Command(bytes) => Payload::Command(&bytes.0),
                SerializedPayload::Configuration(bytes) => Payload::Configuration(&bytes.0),
            };
            if !builder.has_room_for(payload.bytes().len()) {
                return Err(D::Error::custom("entries have more than 4 GiB together"));
            }
            builder.push(*term, payload);
        }
        Ok(builder.finish())
    }
}
