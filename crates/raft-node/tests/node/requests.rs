//! Tests that every request gets an answer, even if user code panics, the node stops, or thousands of requests
//! wait.

use crate::support::{LIMIT, eventually, retry, timeouts, wait_until};
use raft::{Envelope, LogId, Message, Micros, Term};
use raft_node::storage::Memory;
use raft_node::transport::{Inbox, Local, TransportError};
use raft_node::{
    Answer, Command, Ended, Frozen, Node, NodeId, Options, RequestError, StateMachine, Transport,
};
use std::io::{self, Read};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::channel;
use std::sync::{Arc, Mutex, OnceLock};
use std::thread;
use std::time::Instant;

const ID: NodeId = NodeId(1);

/// Snapshots cannot be finished while `closed` is locked.
#[derive(Default)]
struct Gate {
    closed: Mutex<()>,
    is_saving: AtomicBool,
    /// Saving a snapshot panics.
    panics: bool,
}

/// A state machine without data.
#[derive(Default)]
struct Empty(Arc<Gate>);

impl StateMachine for Empty {
    fn apply(&mut self, _: Command<'_>) -> Vec<u8> {
        Vec::new()
    }

    fn freeze(&self) -> Frozen {
        let gate = self.0.clone();
        Box::new(move |_| {
            assert!(!gate.panics, "item 9 is missing");
            gate.is_saving.store(true, Ordering::SeqCst);
            drop(gate.closed.lock());
            Ok(())
        })
    }

    fn restore(&mut self, _: &mut dyn Read) -> io::Result<()> {
        Ok(())
    }
}

/// Starts a node whose timeouts are so long that they do not matter in a test.
fn start(members: &[NodeId], transport: impl Transport, machine: Empty) -> Node<Empty> {
    let mut options = Options::new(ID, members.iter().copied());
    options.config.heartbeat_interval = Micros::from_millis(100_000);
    timeouts::set(&mut options.config, 200_000);
    Node::start(&options, Memory::new(), transport, machine).unwrap()
}

/// Starts the only node of a cluster, and waits until it has applied a command.
fn start_leader(machine: Empty) -> Node<Empty> {
    let node = start(&[ID], Local::new().join(ID), machine);
    node.campaign().wait_for(LIMIT).unwrap();
    retry(|| node.submit(b"").wait_for(LIMIT));
    node
}

fn reason_of_end(node: &Node<Empty>) -> Ended {
    let (node, (sender, ended)) = (node.clone(), channel());
    thread::spawn(move || sender.send(node.wait()));
    ended.recv_timeout(LIMIT).expect("the node has not ended")
}

#[test]
fn panic_in_a_read_stops_the_node() {
    let node = start_leader(Empty::default());
    let read: Answer<()> = node.read(|_| panic!("item 9 is missing"));
    assert_eq!(read.wait_for(LIMIT), Err(RequestError::Stopped));
    assert_eq!(node.submit(b"").wait_for(LIMIT), Err(RequestError::Stopped));
    let expected = "it panicked: item 9 is missing".to_owned();
    assert_eq!(reason_of_end(&node), Ended::StateMachine(expected));
}

#[test]
fn panic_while_a_snapshot_is_saved_stops_the_node() {
    let gate = Gate {
        panics: true,
        ..Gate::default()
    };
    let node = start_leader(Empty(Arc::new(gate)));
    assert_eq!(node.take_snapshot().wait_for(LIMIT), Err(RequestError::Stopped));
    let expected = "it panicked: item 9 is missing".to_owned();
    assert_eq!(reason_of_end(&node), Ended::StateMachine(expected));
}

/// A transport that panics when it sends a message, either on the protocol's own thread or on others.
#[derive(Clone)]
struct PanickingTransport {
    on_own_thread: bool,
    inbox: Arc<OnceLock<Inbox>>,
}

impl Transport for PanickingTransport {
    fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
        self.inbox.set(inbox).unwrap();
        Ok(())
    }

    fn send(&self, _: Envelope) {
        let is_own = thread::current().name() == Some("raft 1");
        assert!(is_own != self.on_own_thread, "the transport is broken");
    }

    fn send_snapshot(&self, _: Envelope, _: u64, _: &mut dyn Read) -> io::Result<()> {
        Err(io::ErrorKind::NotConnected.into())
    }

    fn stop(&self) {}
}

/// Starts one node of two. `send` must make it send a message on the thread on which that panics.
fn panic_in_transport(on_own_thread: bool, send: impl FnOnce(&Node<Empty>, &Inbox)) {
    let inbox = Arc::default();
    let transport = PanickingTransport { on_own_thread, inbox };
    let node = start(&[ID, NodeId(2)], transport.clone(), Empty::default());
    send(&node, transport.inbox.get().unwrap());
    // A request that is handled before the message is sent finds a running node without a leader.
    let submit = || node.submit(b"").wait_for(LIMIT);
    let answer = eventually(|| Some(submit()).filter(|answer| *answer != Err(RequestError::NoLeader)));
    assert_eq!(answer, Err(RequestError::Stopped));
    let ended = reason_of_end(&node);
    assert!(matches!(ended, Ended::Halted(_)), "{ended:?}");
}

#[test]
fn panic_in_the_transport_on_the_thread_of_the_protocol_stops_the_node() {
    panic_in_transport(true, |node, _| drop(node.campaign().wait_for(LIMIT)));
}

#[test]
fn panic_in_the_transport_on_a_network_thread_stops_the_node() {
    panic_in_transport(false, |_, inbox| {
        let request = Envelope {
            from: NodeId(2),
            to: ID,
            cluster: inbox.own().cluster,
            term: Term(1),
            message: Message::PreVote { last: LogId::ZERO },
        };
        // If the protocol's own thread is busy, it answers the request.
        wait_until(|| catch_unwind(AssertUnwindSafe(|| inbox.message(request.clone()))).is_err());
    });
}

#[test]
fn thousands_of_waiting_reads_are_answered_before_the_next_heartbeat() {
    let node = start_leader(Empty::default());
    let ((blocks, is_blocked), (release, released)) = (channel(), channel::<()>());
    let blocked = node.reconfigure(move |_| {
        blocks.send(()).unwrap();
        let _ = released.recv_timeout(LIMIT);
    });
    is_blocked.recv_timeout(LIMIT).unwrap();
    let reads: Vec<_> = (0..50_000).map(|_| node.read(|_| ())).collect();
    drop(release);
    blocked.wait_for(LIMIT).unwrap();
    let until = Instant::now() + LIMIT;
    for read in reads {
        let left = until.saturating_duration_since(Instant::now());
        assert_eq!(read.wait_for(left), Ok(()));
    }
}

#[test]
fn stopping_node_refuses_requests_while_it_finishes_a_snapshot() {
    let gate = Arc::new(Gate::default());
    let node = start_leader(Empty(gate.clone()));
    let closed = gate.closed.lock().unwrap();
    let _ = node.take_snapshot();
    wait_until(|| gate.is_saving.load(Ordering::SeqCst));
    let stopping = node.clone();
    let stopped = thread::spawn(move || stopping.kill());
    // If a command is in progress when the node stops, its outcome is unknown. So wait until the node has stopped.
    while node.status().wait_for(LIMIT).is_ok() {}
    assert_eq!(node.submit(b"").wait_for(LIMIT), Err(RequestError::Stopped));
    assert!(!stopped.is_finished(), "the node has not waited for its snapshot");
    drop(closed);
    assert_eq!(stopped.join().unwrap(), Ended::Stopped);
}
