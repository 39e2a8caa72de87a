//! Compatibility: older and later versions can decode each other's data, or report which version they need.

use crate::compatibility::{entries, envelope, messages, snapshot, write};
use raftarium_core::codec::{DecodeError, VERSION};
use raftarium_core::{Entries, Envelope, Message, Snapshot, Write};

/// The encoded field 1, which contains the format version that a decoder needs. Here it is the next version.
const NEEDS_NEXT_VERSION: [u8; 2] = [0x08, 2];

/// Unknown fields with number 100, one for each wire type of protobuf.
const UNKNOWN_FIELDS: [&[u8]; 5] = [
    &[0xa0, 0x06, 0x96, 0x01],
    &[0xa1, 0x06, 1, 2, 3, 4, 5, 6, 7, 8],
    &[0xa2, 0x06, 3, b'n', b'e', b'w'],
    &[0xa3, 0x06, 0x08, 1, 0xa4, 0x06],
    &[0xa5, 0x06, 1, 2, 3, 4],
];

#[test]
fn decoder_skips_unknown_fields() {
    for unknown in UNKNOWN_FIELDS {
        for (name, message) in messages() {
            let envelope = envelope(message);
            let bytes = [unknown, &envelope.encode(), unknown].concat();
            assert_eq!(Envelope::decode(&bytes), Ok(envelope), "{name}");
        }
        assert_eq!(Write::decode(&[&write().encode(), unknown].concat()), Ok(write()));
        assert_eq!(
            Snapshot::decode(&[unknown, &snapshot().encode()].concat()),
            Ok(snapshot())
        );
        assert_eq!(
            Entries::decode(&[unknown, &entries().encode()].concat()),
            Ok(entries())
        );
    }
}

/// Another encoder may write the first index after the entries.
#[test]
fn decoder_accepts_fields_in_any_order() {
    let bytes = entries().encode();
    let (first_index, rest) = bytes.split_at(2);
    assert_eq!(Entries::decode(&[rest, first_index].concat()), Ok(entries()));
}

#[test]
fn error_for_unknown_message_names_required_version() {
    let head = &envelope(Message::TimeoutNow).encode()[..11];
    let kind_100: &[u8] = &[0xa2, 0x06, 0];
    let error = Envelope::decode(&[&NEEDS_NEXT_VERSION, head, kind_100].concat()).unwrap_err();
    let (needed, known) = (VERSION + 1, VERSION);
    assert_eq!(error, DecodeError::NeedsVersion { needed, known });
    assert_eq!(
        error.to_string(),
        "cannot decode data that needs version 2 of the format: this program knows version 1, so update it"
    );
    let missing = Envelope::decode(&[head, kind_100].concat()).unwrap_err();
    assert_eq!(
        missing,
        DecodeError::Missing {
            part: "Envelope.message"
        }
    );
}

/// An older version must not skip an unknown kind of entry, which could be a membership change.
#[test]
fn error_for_unknown_entry_names_required_version() {
    let entry_of_kind_9: &[u8] = &[0x10, 7, 0x1a, 4, 0x08, 2, 0x48, 1];
    let (needed, known) = (VERSION + 1, VERSION);
    assert_eq!(
        Entries::decode(&[&NEEDS_NEXT_VERSION, entry_of_kind_9].concat()),
        Err(DecodeError::NeedsVersion { needed, known })
    );
    assert_eq!(
        Entries::decode(entry_of_kind_9),
        Err(DecodeError::Missing {
            part: "Entry.payload"
        })
    );
    let write = [&NEEDS_NEXT_VERSION, write().encode().as_slice()].concat();
    assert_eq!(
        Write::decode(&write),
        Err(DecodeError::NeedsVersion { needed, known })
    );
}
