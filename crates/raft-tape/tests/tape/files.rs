//! Tests the encodings of tapes: chunks of a tape, incident files, and live feeds.

use crate::cluster::Cluster;
use crate::{LARGE_TAPE_BYTES, read_since};
use raft::{Instant, NodeId};
use raft_tape::{Chunk, Contact, Feed, Incident, Missing, TapeError, WatchedNode};

fn pieces() -> Vec<Chunk> {
    let mut cluster = Cluster::start(2, LARGE_TAPE_BYTES);
    cluster.run(25);
    read_since(&cluster.host(1).tape, Instant::ZERO)
}

#[test]
fn encoded_tape_pieces_can_be_decoded() {
    let pieces = pieces();
    assert!(Chunk::decode_all(&Chunk::encode_all(&pieces)) == Ok(pieces.clone()));
    assert!(Chunk::decode(&pieces[0].encode()).as_ref() == Ok(&pieces[0]));
    let bytes = Chunk::encode_all(&pieces);
    assert!(matches!(
        Chunk::decode_all(&bytes[..bytes.len() / 2]),
        Err(TapeError::Unreadable { .. })
    ));
}

#[test]
fn incident_file_can_be_read_and_other_files_are_refused() {
    let incident = Incident {
        core: 1,
        saved: 5,
        pieces: pieces(),
        missing: vec![Missing {
            node: NodeId(2),
            why: "its machine is down".to_owned(),
        }],
    };
    let mut bytes = incident.encode();
    assert!(Incident::is_incident(&bytes));
    assert!(Incident::decode(&bytes).as_ref() == Ok(&incident));
    assert_eq!(Incident::decode(b"PNG"), Err(TapeError::OtherFile));
    let half = Incident::decode(&bytes[..bytes.len() / 2]).unwrap_err();
    assert!(matches!(half, TapeError::Unreadable { .. }), "{half}");
    let size = incident.bytes();
    let too_large = TapeError::TooLarge { bytes_max: size / 2 };
    assert!(Incident::decode_up_to(&bytes, size / 2) == Err(too_large));
    assert!(Incident::decode_up_to(&bytes, 2 * size).as_ref() == Ok(&incident));
    let format = b"Raftarium incident\n".len();
    bytes[format] = 9;
    let later = Incident::decode(&bytes).unwrap_err();
    assert_eq!(later, TapeError::Later { format: 9, known: 1 });
}

#[test]
fn encoded_feed_can_be_decoded() {
    let feed = Feed {
        now: 7,
        nodes: vec![WatchedNode {
            node: NodeId(1),
            contact: Contact::Silent,
            pieces: pieces(),
        }],
    };
    assert!(Feed::decode(&feed.encode()).as_ref() == Ok(&feed));
}

/// Reads all that a page or `raftarium incident` reads of these chunks.
fn read(chunks: &[Chunk]) {
    for chunk in chunks {
        let _ = (chunk.node(), chunk.steps(), chunk.without_commands());
    }
}

#[test]
fn any_tape_and_incident_is_read_back_and_damage_causes_no_panic() {
    sweep::for_seeds(60, |rng| {
        let mut cluster = Cluster::start(rng.u64(..), LARGE_TAPE_BYTES);
        cluster.run(rng.u64(1..3));
        let pieces = read_since(&cluster.host(1).tape, Instant::ZERO);
        let missing = vec![Missing {
            node: NodeId(rng.u32(..)),
            why: "\u{e4}".repeat(rng.usize(..200)),
        }];
        let core = rng.u32(..) >> rng.u8(..32);
        let saved = rng.u64(..) >> rng.u8(..64);
        let incident = Incident {
            core,
            saved,
            pieces,
            missing,
        };
        let file = incident.encode();
        let tape = Chunk::encode_all(&incident.pieces);
        assert!(Incident::decode(&file).as_ref() == Ok(&incident));
        assert!(Chunk::decode_all(&tape).as_ref() == Ok(&incident.pieces));
        let first = &incident.pieces[0];
        for _ in 0..200 {
            let state = first.state.as_ref().map(|state| sweep::damaged(rng, state));
            let steps = sweep::damaged(rng, &first.steps[..first.steps.len().min(300)]);
            read(&[Chunk {
                state,
                steps,
                ..first.clone()
            }]);
        }
        for _ in 0..10 {
            read(&Chunk::decode_all(&sweep::damaged(rng, &tape)).unwrap_or_default());
            let damaged = Incident::decode_up_to(&sweep::damaged(rng, &file), 1 << 20);
            read(&damaged.map(|incident| incident.pieces).unwrap_or_default());
        }
    });
}
