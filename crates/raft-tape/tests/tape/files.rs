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
