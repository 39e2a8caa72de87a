//! Damaged input: decoding returns an error or a different valid value, but never panics.

use crate::compatibility::{envelope, messages, write};
use crate::values;
use proptest::prelude::*;
use raftarium_core::codec::DecodeError;
use raftarium_core::{Entries, Envelope, Message, Snapshot, Write};

/// Decodes the bytes as each type. A decoded value must be unchanged after a round trip.
fn decode_all(bytes: &[u8]) {
    if let Ok(envelope) = Envelope::decode(bytes) {
        assert_eq!(Envelope::decode(&envelope.encode()), Ok(envelope));
    }
    if let Ok(write) = Write::decode(bytes) {
        assert_eq!(Write::decode(&write.encode()), Ok(write));
    }
    if let Ok(snapshot) = Snapshot::decode(bytes) {
        assert_eq!(Snapshot::decode(&snapshot.encode()), Ok(snapshot));
    }
    if let Ok(entries) = Entries::decode(bytes) {
        assert_eq!(Entries::decode(&entries.encode()), Ok(entries));
    }
}

#[test]
fn decoding_truncated_bytes_or_flipped_bits_never_panics() {
    let envelopes = messages()
        .into_iter()
        .map(|(_, message)| envelope(message).encode());
    for mut bytes in envelopes.chain([write().encode()]) {
        for end in 0..bytes.len() {
            decode_all(&bytes[..end]);
        }
        for bit in 0..bytes.len() * 8 {
            bytes[bit / 8] ^= 1 << (bit % 8);
            decode_all(&bytes);
            bytes[bit / 8] ^= 1 << (bit % 8);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sweep::cases(2_000), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn decoding_random_bytes_never_panics(bytes in proptest::collection::vec(any::<u8>(), 0..300)) {
        decode_all(&bytes);
    }

    #[test]
    fn decoding_disk_writes_with_replaced_bytes_never_panics(
        write in values::write(),
        offset in any::<prop::sample::Index>(),
        part in proptest::collection::vec(any::<u8>(), 1..9),
    ) {
        let mut bytes = write.encode();
        bytes.extend(&part);
        let offset = offset.index(bytes.len() - part.len() + 1);
        bytes[offset..offset + part.len()].copy_from_slice(&part);
        decode_all(&bytes);
    }
}

#[test]
fn decoding_error_names_the_damaged_field() {
    let bytes = envelope(Message::TimeoutNow).encode();
    let error = Envelope::decode(&bytes[..3]).unwrap_err();
    assert_eq!(
        error.to_string(),
        "cannot decode 3 bytes, which are damaged or cut off: Envelope.to: invalid varint"
    );
    assert!(matches!(error, DecodeError::Damaged { bytes: 3, .. }));
}

#[test]
fn decoding_a_snapshot_without_members_is_an_error() {
    let error = Snapshot::decode(&[]).unwrap_err();
    assert_eq!(
        error.to_string(),
        "cannot decode a snapshot with invalid members: these 0 bytes are no encoding of a configuration"
    );
}
