//! A transport that can hold back what a follower needs to catch up.

use raft::{Envelope, Message};
use raft_node::Transport;
use raft_node::transport::{Inbox, TransportError};
use std::io::{self, Read};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

pub(crate) struct SlowTransport<T>(pub(crate) T, pub(crate) Arc<Gate>);

#[derive(Default)]
pub(crate) struct Gate {
    /// No snapshot is sent while a test holds this lock.
    pub(crate) closed: Mutex<()>,
    pub(crate) loses_entries: AtomicBool,
    snapshots: AtomicU64,
}

impl Gate {
    /// The number of snapshots that have reached the gate.
    pub(crate) fn snapshots(&self) -> u64 {
        self.snapshots.load(Ordering::SeqCst)
    }
}

impl<T: Transport> Transport for SlowTransport<T> {
    fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
        self.0.start(inbox)
    }

    fn send(&self, envelope: Envelope) {
        let has_entries =
            matches!(&envelope.message, Message::AppendEntries { entries, .. } if !entries.is_empty());
        if !(has_entries && self.1.loses_entries.load(Ordering::SeqCst)) {
            self.0.send(envelope);
        }
    }

    fn send_snapshot(&self, envelope: Envelope, length: u64, data: &mut dyn Read) -> io::Result<()> {
        self.1.snapshots.fetch_add(1, Ordering::SeqCst);
        drop(self.1.closed.lock());
        self.0.send_snapshot(envelope, length, data)
    }

    fn stop(&self) {
        self.0.stop();
    }
}
