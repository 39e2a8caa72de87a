//! Encoding of `Entries` in `proto/raft.proto`. Entries are written directly from the log's memory, and
//! decoded into memory that the log can keep. Each command is copied once, without a separate allocation.
//!
//! `prost::encoding` is undocumented. But the code that `derive(Message)` generates uses it, so it stays
//! compatible within prost 0.14.

use super::DecodeError;
use crate::{EntriesBuilder, Entry, Index, Payload, Term};
use core::fmt;
use prost::bytes::{Buf, BufMut};
use prost::encoding::{
    DecodeContext, WireType, check_wire_type, decode_key, decode_varint, encode_key, encode_varint,
    encoded_len_varint, key_len, skip_field, uint32, uint64,
};

const NEEDS_VERSION_TAG: u32 = 1;
const FIRST_INDEX_TAG: u32 = 2;
const ENTRIES_TAG: u32 = 3;

const TERM_TAG: u32 = 1;
const COMMAND_TAG: u32 = 2;
const CONFIGURATION_TAG: u32 = 3;
const BLANK_TAG: u32 = 4;

#[derive(Default)]
pub(super) struct Entries {
    needs_version: u32,
    first_index: u64,
    /// The entries to encode.
    entries: crate::Entries,
    /// The encoded length of `entries`, including the keys of their fields.
    len: usize,
    /// The entries decoded so far.
    read: Option<EntriesBuilder>,
    fault: Option<DecodeError>,
}

impl Entries {
    pub(super) fn new(entries: &crate::Entries) -> Self {
        let len = entries.iter().map(|entry| {
            let len = entry_len(entry);
            key_len(ENTRIES_TAG) + encoded_len_varint(len as u64) + len
        });
        Self {
            first_index: entries.first().map_or(0, |first| first.index.0),
            len: len.sum(),
            entries: entries.clone(),
            ..Self::default()
        }
    }

    pub(super) const fn needs_version(&self) -> u32 {
        self.needs_version
    }

    pub(super) fn finish(self) -> Result<crate::Entries, DecodeError> {
        if let Some(fault) = self.fault {
            return Err(fault);
        }
        let read = self.read.map(EntriesBuilder::finish).unwrap_or_default();
        let first = Index(self.first_index);
        if read.first().is_none_or(|found| found.index == first) {
            return Ok(read);
        }
        // Protobuf allows fields in any order. If the first index comes after the entries, their indexes must
        // be corrected.
        let mut moved = EntriesBuilder::starting_at(first);
        moved.extend(&read);
        Ok(moved.finish())
    }

    fn push(&mut self, bytes: &[u8], context: &DecodeContext) -> Result<(), prost::DecodeError> {
        let (term, payload) = read_entry(bytes, context)?;
        let first = Index(self.first_index);
        let read = self
            .read
            .get_or_insert_with(|| EntriesBuilder::starting_at(first));
        match payload {
            Some(payload) if read.has_room_for(payload.bytes().len()) => {
                read.push(term, payload);
            }
            Some(_) => self.fault = Some(DecodeError::TooLong),
            None => {
                self.fault = Some(DecodeError::Missing {
                    part: "Entry.payload",
                });
            }
        }
        Ok(())
    }
}

/// Returns `None` if there are no entries, so that the field is left out.
pub(super) fn written(entries: &crate::Entries) -> Option<Entries> {
    (!entries.is_empty()).then(|| Entries::new(entries))
}

pub(super) fn read(entries: Option<Entries>) -> Result<crate::Entries, DecodeError> {
    entries.map_or(Ok(crate::Entries::EMPTY), Entries::finish)
}

fn entry_len(entry: Entry<'_>) -> usize {
    let term = match entry.id.term {
        Term::ZERO => 0,
        Term(term) => uint64::encoded_len(TERM_TAG, &term),
    };
    let payload = match entry.payload {
        // One byte for the key, one for "true".
        Payload::Blank => 2,
        Payload::Command(bytes) | Payload::Configuration(bytes) => {
            key_len(COMMAND_TAG) + encoded_len_varint(bytes.len() as u64) + bytes.len()
        }
    };
    term + payload
}

fn write_entry(entry: Entry<'_>, buffer: &mut impl BufMut) {
    encode_key(ENTRIES_TAG, WireType::LengthDelimited, buffer);
    encode_varint(entry_len(entry) as u64, buffer);
    if entry.id.term != Term::ZERO {
        uint64::encode(TERM_TAG, &entry.id.term.0, buffer);
    }
    let (tag, bytes) = match entry.payload {
        Payload::Blank => {
            encode_key(BLANK_TAG, WireType::Varint, buffer);
            buffer.put_u8(1);
            return;
        }
        Payload::Command(bytes) => (COMMAND_TAG, bytes),
        Payload::Configuration(bytes) => (CONFIGURATION_TAG, bytes),
    };
    encode_key(tag, WireType::LengthDelimited, buffer);
    encode_varint(bytes.len() as u64, buffer);
    buffer.put_slice(bytes);
}

/// Decodes an entry. The payload is `None` if this version does not know its kind.
fn read_entry<'a>(
    mut bytes: &'a [u8],
    context: &DecodeContext,
) -> Result<(Term, Option<Payload<'a>>), prost::DecodeError> {
    let (mut term, mut payload) = (0, None);
    while !bytes.is_empty() {
        let (tag, wire_type) = decode_key(&mut bytes)?;
        match tag {
            TERM_TAG => uint64::merge(wire_type, &mut term, &mut bytes, context.clone())?,
            COMMAND_TAG => payload = Some(Payload::Command(take(tag, wire_type, &mut bytes, context)?)),
            CONFIGURATION_TAG => {
                payload = Some(Payload::Configuration(take(tag, wire_type, &mut bytes, context)?));
            }
            BLANK_TAG => {
                skip_field(wire_type, tag, &mut bytes, context.clone())?;
                payload = Some(Payload::Blank);
            }
            _ => skip_field(wire_type, tag, &mut bytes, context.clone())?,
        }
    }
    Ok((Term(term), payload))
}

/// Removes a field from the front of `bytes`, and returns its content without a copy.
fn take<'a>(
    tag: u32,
    wire_type: WireType,
    bytes: &mut &'a [u8],
    context: &DecodeContext,
) -> Result<&'a [u8], prost::DecodeError> {
    check_wire_type(WireType::LengthDelimited, wire_type)?;
    let before = *bytes;
    // Fails if the field is cut off.
    skip_field(wire_type, tag, bytes, context.clone())?;
    let mut field = &before[..before.len() - bytes.len()];
    decode_varint(&mut field)?;
    Ok(field)
}

impl prost::Message for Entries {
    fn encode_raw(&self, buffer: &mut impl BufMut) {
        if self.first_index != 0 {
            uint64::encode(FIRST_INDEX_TAG, &self.first_index, buffer);
        }
        for entry in self.entries.iter() {
            write_entry(entry, buffer);
        }
    }

    fn merge_field(
        &mut self,
        tag: u32,
        wire_type: WireType,
        buffer: &mut impl Buf,
        context: DecodeContext,
    ) -> Result<(), prost::DecodeError> {
        match tag {
            NEEDS_VERSION_TAG => uint32::merge(wire_type, &mut self.needs_version, buffer, context),
            FIRST_INDEX_TAG => uint64::merge(wire_type, &mut self.first_index, buffer, context),
            ENTRIES_TAG => {
                // The codec decodes from a single slice, so this chunk has all remaining bytes.
                let mut rest = buffer.chunk();
                let before = rest.len();
                let entry = take(tag, wire_type, &mut rest, &context)?;
                let taken = before - rest.len();
                self.push(entry, &context)?;
                buffer.advance(taken);
                Ok(())
            }
            _ => skip_field(wire_type, tag, buffer, context),
        }
    }

    fn encoded_len(&self) -> usize {
        let first_index = match self.first_index {
            0 => 0,
            first => uint64::encoded_len(FIRST_INDEX_TAG, &first),
        };
        first_index + self.len
    }

    fn clear(&mut self) {
        *self = Self::default();
    }
}

impl fmt::Debug for Entries {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.entries.fmt(f)
    }
}
