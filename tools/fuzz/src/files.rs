//! The fuzz targets for the store's files and for lessons. The tests of their crates replay the stored inputs.

use raft_lessons::{Lesson, Opened};
use raft_node::StateMachine;
use raft_node::kv::KeyValue;
use raft_node::kv::backup::Backup;

/// Reads the bytes as a backup and as a snapshot. A store that opens must work.
pub fn store(bytes: &[u8]) {
    let mut restored = KeyValue::default();
    let restored = restored.restore(&mut &bytes[..]).map(|()| restored);
    let Ok(mut store) = restored.or_else(|_| Backup::read(bytes).map(|backup| backup.store)) else {
        return;
    };
    let snapshot = |store: &KeyValue| {
        let mut bytes = Vec::new();
        store.freeze()(&mut bytes).expect("memory takes any bytes");
        bytes
    };
    let written = snapshot(&store);
    let mut again = KeyValue::default();
    again
        .restore(&mut &written[..])
        .expect("a written snapshot opens");
    assert_eq!(snapshot(&again), written);
    for key in store.keys(b"", b"", 4) {
        for command in [&b"TTL"[..], b"INCR", b"DEL"] {
            store.run(&[command, &key], store.index().saturating_add(1), 2_000);
        }
    }
}

/// Reads a lesson, and plays it once, as the page does.
pub fn lesson(bytes: &[u8]) {
    if let Ok(Opened::Lesson(text)) = Opened::read(bytes) {
        let _ = Lesson::check(&text);
    }
}
