//! Tests the transports with network faults: silent and hostile nodes, lost connections, stalled transfers.

use crate::engine::Event;
use crate::engine::backpressure::Backpressure;
use crate::engine::events::Events;
use crate::engine::own::Own;
use crate::engine::proposals::Proposals;
use crate::handshake::is_hello;
use crate::members::REMOVAL_GRACE_PERIOD;
use crate::storage::Memory;
use crate::transport::tcp::{PlainConnector, Purpose, call};
use crate::transport::{Inbox, Tcp, Tls, Transport, Udp, certificate_name};
use crate::{Member, Members, Storage};
use raft::{ClusterId, Entries, Envelope, Index, LogId, Message, NodeId, Round, Snapshot, Term};
use rcgen::{BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair};
use std::io::{self, Read, Write};
use std::net::TcpListener;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread;
use std::time::{Duration, Instant};

/// The time limit of the tests, which is longer than all time limits of the transport.
const LIMIT: Duration = Duration::from_secs(30);
const ELECTION_TIMEOUT: Duration = Duration::from_millis(100);
const CLUSTER: ClusterId = ClusterId(7);

/// A transport with an inbox, but without a node.
struct Endpoint {
    tcp: Arc<Tcp>,
    inbox: Inbox,
    events: Receiver<Event>,
}

pub(super) fn inbox(node: u32, members: &Members) -> (Inbox, Receiver<Event>) {
    let storage = Memory::new();
    storage.recover().unwrap();
    let (events, received) = channel();
    let (proposals, _) = Proposals::channel();
    let own = Own {
        node: NodeId(node),
        cluster: CLUSTER,
        disk: u128::from(node),
        run: 5,
        version: 2,
    };
    let inbox = Inbox {
        events: Events::new(events, proposals),
        storage: Arc::new(storage),
        backpressure: Backpressure::default(),
        members: members.clone(),
        own,
        election_timeout: ELECTION_TIMEOUT,
        #[cfg(feature = "zeromq")]
        observer: crate::replica::Observer::default(),
    };
    (inbox, received)
}

impl Endpoint {
    fn of(node: u32, members: &Members) -> Self {
        Self::start(node, members, "127.0.0.1:0", ELECTION_TIMEOUT)
    }

    fn start(node: u32, members: &Members, address: &str, election_timeout: Duration) -> Self {
        Self::with(node, members, Tcp::listen(address).unwrap(), election_timeout)
    }

    fn with(node: u32, members: &Members, tcp: Tcp, election_timeout: Duration) -> Self {
        members.insert(NodeId(node), Member::at(&tcp.address().to_string()));
        let (mut inbox, events) = inbox(node, members);
        inbox.election_timeout = election_timeout;
        tcp.start(inbox.clone()).unwrap();
        Self {
            tcp: Arc::new(tcp),
            inbox,
            events,
        }
    }

    /// Waits for the next message, for at most [`LIMIT`].
    fn next(&self) -> Option<Envelope> {
        let until = Instant::now() + LIMIT;
        loop {
            match self
                .events
                .recv_timeout(until.saturating_duration_since(Instant::now()))
            {
                Ok(Event::Message(envelope, _)) => return Some(envelope),
                Ok(_) => {}
                Err(_) => return None,
            }
        }
    }
}

fn envelope(from: u32, to: u32, message: Message) -> Envelope {
    Envelope {
        from: NodeId(from),
        to: NodeId(to),
        cluster: CLUSTER,
        term: Term(1),
        message,
    }
}

fn heartbeat(from: u32, to: u32) -> Envelope {
    let (commit, round) = (Index(1), Round(1));
    envelope(from, to, Message::Heartbeat { commit, round })
}

fn snapshot(from: u32, to: u32) -> Envelope {
    let snapshot = Snapshot {
        last: LogId::new(Term(1), Index(9)),
        configuration: raft::Configuration::of([NodeId(from), NodeId(to)]).unwrap(),
    };
    envelope(from, to, Message::InstallSnapshot(Box::new(snapshot)))
}

/// The answer that accepts a handshake: its length, then the protocol version.
const HANDSHAKE_ACCEPTED: &[u8] = &[2, 0, 0, 0, 8, 1];

/// Endless data. The first read sends a message to `began`. If `resume` is set, each later read waits for a
/// message from it.
struct StalledReader {
    began: Option<Sender<()>>,
    resume: Option<Receiver<()>>,
}

impl Read for StalledReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if let Some(began) = self.began.take() {
            began.send(()).map_err(io::Error::other)?;
        } else if let Some(resume) = &self.resume {
            resume.recv().map_err(io::Error::other)?;
        }
        Ok(buffer.len())
    }
}

#[test]
fn heartbeats_are_not_delayed_by_a_snapshot_transfer() {
    let members = Members::default();
    let (first, second) = (Endpoint::of(1, &members), Endpoint::of(2, &members));
    let ((began, began_receiver), (resume, resume_receiver)) = (channel(), channel());
    let tcp = first.tcp.clone();
    let transfer = thread::spawn(move || {
        let mut data = StalledReader {
            began: Some(began),
            resume: Some(resume_receiver),
        };
        tcp.send_snapshot(snapshot(1, 2), 1 << 40, &mut data)
    });
    began_receiver.recv_timeout(LIMIT).unwrap();
    let tcp = first.tcp.clone();
    thread::spawn(move || tcp.send(heartbeat(1, 2)));
    assert_eq!(second.next(), Some(heartbeat(1, 2)));
    assert!(!transfer.is_finished());
    drop(resume);
    transfer.join().unwrap().unwrap_err();
}

#[test]
fn silent_node_does_not_delay_messages_to_others() {
    let members = Members::default();
    let (first, third) = (Endpoint::of(1, &members), Endpoint::of(3, &members));
    // The system accepts connections to this port, but no program reads from them.
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    members.insert(NodeId(2), Member::at(&silent.local_addr().unwrap().to_string()));
    let large = Message::Propose {
        life: 1,
        number: 1,
        command: vec![0; 1 << 20].into(),
    };
    // Send more messages than the queue and the sending thread can hold.
    for _ in 0..200 {
        first.tcp.send(envelope(1, 2, large.clone()));
    }
    let reported = first.events.try_recv();
    assert!(
        matches!(reported, Ok(Event::Unreachable(NodeId(2)))),
        "the queue for a silent node has a limit"
    );
    first.tcp.send(heartbeat(1, 2));
    first.tcp.send(heartbeat(1, 3));
    assert_eq!(third.next(), Some(heartbeat(1, 3)));
}

#[test]
fn restarted_node_gets_a_message_before_its_election_timeout() {
    // This is much longer than a busy machine needs to open a new connection.
    let election_timeout = Duration::from_secs(3);
    let members = Members::default();
    let first = Endpoint::start(1, &members, "127.0.0.1:0", election_timeout);
    let address = {
        let second = Endpoint::of(2, &members);
        first.tcp.send(heartbeat(1, 2));
        assert_eq!(second.next(), Some(heartbeat(1, 2)));
        second.tcp.stop();
        second.tcp.address().to_string()
    };
    for _ in 0..100 {
        first.tcp.send(heartbeat(1, 2));
        thread::sleep(Duration::from_millis(5));
    }
    let second = Endpoint::start(2, &members, &address, election_timeout);
    let started = Instant::now();
    while !matches!(second.events.try_recv(), Ok(Event::Message(..))) {
        assert!(
            started.elapsed() < election_timeout,
            "the node would start an election"
        );
        first.tcp.send(heartbeat(1, 2));
        thread::sleep(Duration::from_millis(5));
    }
}

/// Starts node 2 again on the same address, and sends it a single message. `listen` opens the port of a node.
fn check_first_message_after_restart(listen: impl Fn(u32, &str) -> Tcp) {
    let forwarded = |length| {
        let command = vec![0; length].into();
        envelope(
            1,
            2,
            Message::Propose {
                life: 1,
                number: 1,
                command,
            },
        )
    };
    let members = Members::default();
    let start = |node, address: &str| Endpoint::with(node, &members, listen(node, address), ELECTION_TIMEOUT);
    let (first, mut second) = (start(1, "127.0.0.1:0"), start(2, "127.0.0.1:0"));
    // Short messages and long ones take different ways, and only some kinds share a connection.
    for message in [heartbeat(1, 2), forwarded(10), forwarded(1 << 20)] {
        first.tcp.send(message.clone());
        assert_eq!(second.next().as_ref(), Some(&message));
        second.tcp.stop();
        thread::sleep(ELECTION_TIMEOUT * 2);
        second = start(2, &second.tcp.address().to_string());
        first.tcp.send(message.clone());
        assert_eq!(second.next().as_ref(), Some(&message), "the message is lost");
    }
}

#[test]
fn message_that_finds_its_connection_closed_arrives_once() {
    let members = Members::default();
    let (first, mut second) = (Endpoint::of(1, &members), Endpoint::of(2, &members));
    let numbered = |round| {
        let (commit, round) = (Index(1), Round(round));
        envelope(1, 2, Message::Heartbeat { commit, round })
    };
    first.tcp.send(numbered(1));
    assert_eq!(second.next(), Some(numbered(1)));
    let until = Instant::now() + LIMIT;
    while !first.tcp.is_idle() {
        assert!(Instant::now() < until, "the connection stays busy");
        thread::yield_now();
    }
    second.tcp.stop();
    second = Endpoint::start(2, &members, &second.tcp.address().to_string(), ELECTION_TIMEOUT);
    // The system may accept one message after the connection was closed, and then refuses the next one.
    first.tcp.send(numbered(2));
    thread::sleep(Duration::from_millis(5));
    first.tcp.send(numbered(3));
    let mut next = second.next();
    if next == Some(numbered(2)) {
        next = second.next();
    }
    assert_eq!(next, Some(numbered(3)), "the message is lost");
    first.tcp.send(numbered(4));
    assert_eq!(second.next(), Some(numbered(4)), "the message arrives twice");
}

#[test]
fn first_message_to_a_restarted_node_arrives() {
    check_first_message_after_restart(|_, address| Tcp::listen(address).unwrap());
}

#[test]
fn first_encrypted_message_to_a_restarted_node_arrives() {
    let directory = tempfile::TempDir::new().unwrap();
    let write = |name: &str, text: String| {
        let path = directory.path().join(name);
        std::fs::write(&path, text).unwrap();
        path
    };
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let key = KeyPair::generate().unwrap();
    let authority = write("authority", params.self_signed(&key).unwrap().pem());
    let issuer = Issuer::new(params, key);
    let certificates = [1, 2].map(|node| {
        let (key, name) = (KeyPair::generate().unwrap(), certificate_name(NodeId(node)));
        let params = CertificateParams::new([name]).unwrap();
        let certificate = write("certificate", params.signed_by(&key, &issuer).unwrap().pem());
        Tls::read(&authority, &certificate, &write("key", key.serialize_pem())).unwrap()
    });
    check_first_message_after_restart(|node, address| {
        Tcp::listen_encrypted(address, certificates[node as usize - 1].clone()).unwrap()
    });
}

/// After a network interruption, TCP can wait for seconds before it sends lost data again. A new connection
/// is faster.
#[cfg(target_os = "linux")]
#[test]
fn connection_is_replaced_soon_if_the_receiver_reads_nothing() {
    let members = Members::default();
    let first = Endpoint::of(1, &members);
    let hanging = TcpListener::bind("127.0.0.1:0").unwrap();
    members.insert(NodeId(2), Member::at(&hanging.local_addr().unwrap().to_string()));
    let (accepted, connections) = channel();
    thread::spawn(move || {
        for stream in hanging.incoming() {
            let mut stream = stream.unwrap();
            stream.write_all(HANDSHAKE_ACCEPTED).unwrap();
            accepted.send(stream).unwrap();
        }
    });
    let large = Message::Propose {
        life: 1,
        number: 1,
        command: vec![0; 32 << 20].into(),
    };
    first.tcp.send(envelope(1, 2, large.clone()));
    let _unread = connections.recv_timeout(LIMIT).unwrap();
    let started = Instant::now();
    while connections.try_recv().is_err() {
        assert!(
            started.elapsed() < crate::transport::tcp::STALL_TIMEOUT,
            "only the time limit of a write ends the connection"
        );
        first.tcp.send(envelope(1, 2, large.clone()));
        thread::sleep(Duration::from_millis(20));
    }
}

#[test]
fn port_is_free_as_soon_as_a_transport_has_stopped() {
    let members = Members::default();
    for _ in 0..100 {
        let first = Endpoint::of(1, &members);
        first.tcp.stop();
        if let Err(error) = Tcp::listen(&first.tcp.address().to_string()) {
            panic!("{error}");
        }
    }
}

#[test]
fn udp_port_is_free_as_soon_as_a_transport_has_stopped() {
    let members = Members::default();
    for _ in 0..20 {
        let first = Udp::with(Tcp::listen("127.0.0.1:0").unwrap()).unwrap();
        first.start(inbox(1, &members).0).unwrap();
        // The thread that opens a session with the receiver must not keep the port open.
        first.send(heartbeat(1, 2));
        first.stop();
        if let Err(error) = Tcp::listen(&first.address().to_string()).and_then(Udp::with) {
            panic!("{error}");
        }
    }
}

type Misconfigure = fn(&mut Inbox);

#[test]
fn connection_with_wrong_identity_or_version_is_refused() {
    let members = Members::default();
    let second = Endpoint::of(2, &members);
    members.insert(NodeId(3), Member::at(&second.tcp.address().to_string()));
    let known = Member {
        disk: 1,
        run: 5,
        version: 2,
        applied: Index(3),
        ..Member::default()
    };
    members.insert(NodeId(1), known);
    members.set_version(2);
    members.set_on_disk(Index(3));
    let (own, _events) = inbox(1, &members);
    call(&PlainConnector, NodeId(2), Purpose::Urgent, &own).unwrap();
    let cases: [(&str, u32, Misconfigure, &str); 7] = [
        (
            "another cluster",
            2,
            |inbox| inbox.own.cluster = ClusterId(8),
            "start all nodes with the same cluster name and the same first members",
        ),
        (
            "a wiped disk",
            2,
            |inbox| inbox.own.disk = 9,
            "A node that lost its disk could vote twice: remove node 1 from the cluster",
        ),
        (
            "a copy of the disk of node 2",
            2,
            |inbox| inbox.own.disk = 2,
            "node 1 has another disk than before",
        ),
        (
            "a copy of its disk from before its last start",
            2,
            |inbox| inbox.own.run = 4,
            "an old copy of its disk: remove it from the cluster",
        ),
        (
            "a copy of its disk without its last command",
            2,
            |inbox| inbox.members = Members::new(inbox.members.all()),
            "an old copy of its disk: remove it from the cluster",
        ),
        (
            "an old program",
            2,
            |inbox| inbox.own.version = 1,
            "the cluster uses version 2: update node 1",
        ),
        (
            "a wrong address",
            3,
            |_| {},
            "looks for node 3 here, and this is node 2",
        ),
    ];
    let accepted = cases.into_iter().filter(|(_, to, misconfigure, reason)| {
        let mut own = own.clone();
        misconfigure(&mut own);
        let called = call(&PlainConnector, NodeId(*to), Purpose::Urgent, &own);
        !called.is_err_and(|error| error.to_string().contains(reason))
    });
    let accepted: Vec<_> = accepted.map(|(name, ..)| name).collect();
    assert!(accepted.is_empty(), "not refused: {accepted:?}");
}

#[test]
fn node_with_replaced_disk_is_refused_until_it_is_added_again() {
    let members = Members::default();
    let _second = Endpoint::of(2, &members);
    let (mut first, events) = inbox(1, &members);
    call(&PlainConnector, NodeId(2), Purpose::Urgent, &first).unwrap();
    // A connection alone proves nothing: its caller may be a stranger.
    assert!(members.has_same_disk(NodeId(1), 9));
    members.record_disk(NodeId(1), first.own.disk);
    first.own.disk = 9;
    let refused = call(&PlainConnector, NodeId(2), Purpose::Urgent, &first).err();
    assert!(refused.is_some_and(|error| error.to_string().contains("another disk than before")));
    // The refusal brings the hello from which the node learns that it must halt.
    assert!(matches!(events.try_recv(), Ok(Event::Message(message, _)) if is_hello(&message)));
    // An operator removes node 1 and adds it again. Its new disk is then accepted.
    members.insert(NodeId(1), Member::at("127.0.0.1:1"));
    call(&PlainConnector, NodeId(2), Purpose::Urgent, &first).unwrap();
}

#[test]
fn removed_node_is_refused_and_its_open_connection_ends() {
    let members = Members::default();
    let (first, second) = (Endpoint::of(1, &members), Endpoint::of(2, &members));
    first.tcp.send(heartbeat(1, 2));
    assert_eq!(second.next(), Some(heartbeat(1, 2)));
    let known = members.get(NodeId(1)).unwrap();
    members.insert(NodeId(1), Member { disk: 1, ..known });
    members.set_committed_configuration(vec![NodeId(2)]);
    thread::sleep(REMOVAL_GRACE_PERIOD);
    let refused = call(&PlainConnector, NodeId(2), Purpose::Urgent, &first.inbox).err();
    assert!(refused.is_some_and(|error| {
        error
            .to_string()
            .contains("node 1 was removed from the cluster: stop it")
    }));
    let until = Instant::now() + LIMIT;
    while !matches!(first.events.try_recv(), Ok(Event::Unreachable(NodeId(2)))) {
        assert!(Instant::now() < until, "the connection stays open");
        first.tcp.send(heartbeat(1, 2));
        thread::sleep(Duration::from_millis(5));
    }
    assert!(second.events.try_recv().is_err(), "a message has arrived");
}

#[test]
fn node_of_another_cluster_cannot_send_datagrams() {
    let members = Members::default();
    let start = |node: u32, cluster: ClusterId| {
        let udp = Udp::with(Tcp::listen("127.0.0.1:0").unwrap()).unwrap();
        let (mut inbox, events) = inbox(node, &members);
        inbox.own.cluster = cluster;
        members.insert(NodeId(node), Member::at(&udp.address().to_string()));
        udp.start(inbox).unwrap();
        (udp, events)
    };
    let (foreign, _) = start(1, ClusterId(8));
    let (_receiver, events) = start(2, CLUSTER);
    let (sender, _) = start(3, CLUSTER);
    // The first messages travel by TCP, until the sender knows that datagrams arrive.
    let mut arrived = 0;
    let until = Instant::now() + LIMIT;
    while arrived < 200 || !sender.sends_datagrams_to(NodeId(2)) {
        assert!(Instant::now() < until, "no datagrams are sent");
        foreign.send(heartbeat(1, 2));
        sender.send(heartbeat(3, 2));
        match events.recv_timeout(LIMIT).unwrap() {
            Event::Message(envelope, _) => assert_eq!(envelope, heartbeat(3, 2)),
            _ => continue,
        }
        arrived += 1;
        thread::sleep(Duration::from_millis(5));
    }
    assert!(!foreign.sends_datagrams_to(NodeId(2)));
    let until = Instant::now() + LIMIT;
    while sender.sends_datagrams_to(NodeId(2)) {
        assert!(Instant::now() < until, "an unused session does not end");
        thread::sleep(Duration::from_millis(20));
    }
}

#[test]
fn stopped_transport_ends_stalled_transfers_in_both_directions() {
    let members = Members::default();
    let first = Endpoint::of(1, &members);
    // Node 2 accepts the connection for the snapshot, and then reads nothing.
    let hanging = TcpListener::bind("127.0.0.1:0").unwrap();
    members.insert(NodeId(2), Member::at(&hanging.local_addr().unwrap().to_string()));
    let ((began, began_receiver), tcp) = (channel(), first.tcp.clone());
    let sent = thread::spawn(move || {
        let mut data = StalledReader {
            began: Some(began),
            resume: None,
        };
        tcp.send_snapshot(snapshot(1, 2), 1 << 40, &mut data)
    });
    let (mut stream, _) = hanging.accept().unwrap();
    stream.write_all(HANDSHAKE_ACCEPTED).unwrap();
    began_receiver.recv_timeout(LIMIT).unwrap();
    // Node 2 may have a slow disk, so the sender must continue to wait.
    thread::sleep(ELECTION_TIMEOUT * 10);
    assert!(!sent.is_finished(), "the transfer ended too early");
    // Node 3 opens a connection for a snapshot, and then sends nothing.
    let (third, _events) = inbox(3, &members);
    let mut received = call(&PlainConnector, NodeId(1), Purpose::Snapshot, &third).unwrap();

    first.tcp.stop();
    let error = sent.join().unwrap().unwrap_err();
    let time_limits = [io::ErrorKind::WouldBlock, io::ErrorKind::TimedOut];
    assert!(
        !time_limits.contains(&error.kind()),
        "the transfer went on: {error}"
    );
    assert_eq!(received.read(&mut [0]).unwrap(), 0);
}

#[test]
fn invalid_message_closes_only_its_own_connection() {
    let members = Members::default();
    let (first, second) = (Endpoint::of(1, &members), Endpoint::of(2, &members));
    let frame = |bytes: &[u8]| [&u32::try_from(bytes.len()).unwrap().to_le_bytes(), bytes].concat();
    let entries = envelope(
        1,
        2,
        Message::AppendEntries {
            previous: LogId::default(),
            entries: Entries::default(),
            commit: Index(0),
        },
    );
    let mut damaged = entries.encode();
    damaged.truncate(damaged.len() - 1);
    for (name, bytes) in [
        ("a length above the limit", vec![0xff; 4]),
        ("no message", frame(b"GET / HTTP/1.1")),
        ("a damaged message", frame(&damaged)),
        (
            "a message in the name of another node",
            frame(&heartbeat(3, 2).encode()),
        ),
    ] {
        let mut stream = call(&PlainConnector, NodeId(2), Purpose::Urgent, &first.inbox).unwrap();
        stream.write_all(&bytes).unwrap();
        let closed = stream.read(&mut [0]);
        assert!(
            matches!(closed, Ok(0)),
            "the connection stays open after {name}: {closed:?}"
        );
    }
    // This connection announces a long message and never sends it.
    let mut unfinished = call(&PlainConnector, NodeId(2), Purpose::Urgent, &first.inbox).unwrap();
    unfinished.write_all(&(1_u32 << 29).to_le_bytes()).unwrap();
    first.tcp.send(heartbeat(1, 2));
    assert_eq!(
        second.next(),
        Some(heartbeat(1, 2)),
        "a hostile frame was accepted"
    );
}
