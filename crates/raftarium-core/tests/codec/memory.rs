//! Memory use of the decoder: it is limited by the length of the input, not by the lengths that the input
//! claims.

use peak_alloc::PeakAlloc;
use raftarium_core::codec::DecodeError;
use raftarium_core::{Entries, EntriesBuilder, Envelope, Index, Payload, Snapshot, Term, Write};
use std::iter::repeat_n;
use std::sync::{Mutex, PoisonError};

#[global_allocator]
static MEMORY: PeakAlloc = PeakAlloc;

/// Locked by each test, because parallel tests would add to the measured memory.
static MEASUREMENT_LOCK: Mutex<()> = Mutex::new(());

/// The maximum memory for each byte of input, in bytes, as documented in `raftarium_core::codec`.
const MEMORY_PER_INPUT_BYTE_MAX: usize = 16;

#[track_caller]
fn check<T>(decode: fn(&[u8]) -> Result<T, DecodeError>, bytes: &[u8]) {
    let before = MEMORY.current_usage();
    MEMORY.reset_peak_usage();
    let decoded = decode(bytes);
    let taken = MEMORY.peak_usage().saturating_sub(before);
    drop(decoded);
    assert!(
        taken <= MEMORY_PER_INPUT_BYTE_MAX * bytes.len() + 1_000,
        "{taken} bytes for {}",
        bytes.len()
    );
}

#[test]
fn decoder_memory_is_at_most_sixteen_times_the_input_length() {
    let _measuring = MEASUREMENT_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    let count = (1 << 18) + 1;
    let mut blank = EntriesBuilder::starting_at(Index(1));
    for _ in 0..count {
        blank.push(Term(1), Payload::Blank);
    }
    check(Entries::decode, &blank.finish().encode());
    let without_term: Vec<u8> = repeat_n([0x1a, 2, 0x20, 1], count).flatten().collect();
    check(Entries::decode, &without_term);
    let without_payload: Vec<u8> = repeat_n([0x1a, 0], count).flatten().collect();
    check(Entries::decode, &without_payload);
    // A snapshot with one megabyte of member ids, and a short input whose length field claims four gigabytes.
    let members = [&[0x1a, 0x80, 0x80, 0x40], vec![0; 1 << 20].as_slice()].concat();
    check(Snapshot::decode, &members);
    let announced = [0x1a, 0xff, 0xff, 0xff, 0xff, 0x0f, 1, 2, 3];
    check(Snapshot::decode, &announced);
    check(Write::decode, &announced);
    check(Entries::decode, &announced);
    check(Envelope::decode, &announced);
}

/// Serde reserves at most 1 MiB for a list before it has read the elements. So a damaged length can cost a
/// few megabytes, but never gigabytes.
#[cfg(feature = "serde")]
#[test]
fn damaged_length_in_serialized_node_does_not_cause_large_allocation() {
    use raftarium_core::{Config, Configuration, Input, Instant, Node, NodeId, Recovered, Ticket};

    const MEMORY_BYTES_MAX: usize = 8 << 20;
    let _measuring = MEASUREMENT_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    let recovered = Recovered::fresh(Configuration::of([NodeId(1)]).unwrap());
    let mut node = Node::recover(Config::new(NodeId(1), 7), recovered, Instant::ZERO).unwrap();
    node.handle(Instant::ZERO, Input::Campaign).unwrap();
    while node.poll_output().is_some() {}
    let upto = node.status().write_issued;
    node.handle(Instant::ZERO, Input::Persisted { upto }).unwrap();
    node.propose(Instant::ZERO, Ticket(1), b"command").unwrap();
    while node.poll_output().is_some() {}
    let bytes = rmp_serde::to_vec_named(&node).unwrap();
    assert!(rmp_serde::from_slice::<Node>(&bytes).is_ok());
    // A list, a map, a text and a byte string that claim to contain four billion elements or bytes.
    for marker in [0xdd, 0xdf, 0xdb, 0xc6] {
        for position in 0..bytes.len() {
            let damaged = [
                &bytes[..position],
                &[marker, 0xff, 0xff, 0xff, 0xff],
                &bytes[position..],
            ]
            .concat();
            let before = MEMORY.current_usage();
            MEMORY.reset_peak_usage();
            assert!(rmp_serde::from_slice::<Node>(&damaged).is_err());
            let taken = MEMORY.peak_usage().saturating_sub(before);
            assert!(
                taken <= MEMORY_BYTES_MAX,
                "{taken} bytes for {marker:x} at {position}"
            );
        }
    }
}
