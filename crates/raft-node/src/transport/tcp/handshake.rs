//! Handshake at the start of a connection: the caller identifies itself, and the other node accepts or refuses
//! the connection.

use crate::engine::Event;
use crate::handshake::{
    self, Caller, check_caller, hello_to_refused, is_hello, is_refused_for_delay, refusal_to_log, refused_by,
    refused_with,
};
use crate::transport::Inbox;
use crate::transport::tcp::stream::Stream;
use prost::Message;
use raft::{Envelope, NodeId};
use std::io::{self, Read, Write};
#[cfg(target_os = "linux")]
use std::time::Duration;

/// The first bytes of every handshake, which distinguish nodes from browsers and other programs.
const MAGIC: [u8; 8] = *b"raftnode";
/// The first byte of every TLS connection.
pub(super) const TLS_HANDSHAKE: u8 = 0x16;
/// The protocol version of this program. Version 1 had no [`handshake`] messages.
const VERSION: u32 = 2;
/// The maximum length of a handshake in bytes.
const HANDSHAKE_BYTES_MAX: usize = 4_096;

/// The purpose of a connection. With separate connections, votes do not wait for entries, and entries do not
/// wait for a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::transport) enum Purpose {
    Urgent,
    Log,
    Snapshot,
    /// Opens a session for datagrams.
    Datagrams,
}

impl Purpose {
    const ALL: [Self; 4] = [Self::Urgent, Self::Log, Self::Snapshot, Self::Datagrams];

    /// Returns how long sent data may remain unacknowledged before the connection ends. `None` means no
    /// limit. The limit also applies if the receiver is connected but does not read.
    #[cfg(target_os = "linux")]
    pub(super) fn unacknowledged_max(self, election_timeout: Duration) -> Option<Duration> {
        // Linux rejects a longer limit, and the connection would then never be used.
        const TIMEOUT_MAX: Duration = Duration::from_millis(i32::MAX as u64);
        let limit = election_timeout.saturating_mul(2).min(TIMEOUT_MAX);
        match self {
            Self::Urgent | Self::Datagrams => Some(limit),
            // A busy receiver may take longer to read entries.
            Self::Log => Some(limit.max(Duration::from_secs(2))),
            // The receiver may have a slow disk, and a snapshot can be large, so there is no limit.
            Self::Snapshot => None,
        }
    }

    const fn number(self) -> u32 {
        match self {
            Self::Urgent => 1,
            Self::Log => 2,
            Self::Snapshot => 3,
            Self::Datagrams => 4,
        }
    }
}

/// The handshake of the caller. Never reuse the number of a removed field.
#[derive(Clone, PartialEq, Eq, Message)]
pub(super) struct Hello {
    /// The oldest and the newest protocol version that the caller supports.
    #[prost(uint32, tag = "1")]
    oldest: u32,
    #[prost(uint32, tag = "2")]
    newest: u32,
    #[prost(uint32, tag = "3")]
    cluster: u32,
    #[prost(uint32, tag = "4")]
    from: u32,
    #[prost(uint32, tag = "5")]
    to: u32,
    #[prost(bytes = "vec", tag = "6")]
    disk: Vec<u8>,
    #[prost(uint64, tag = "7")]
    run: u64,
    #[prost(uint32, tag = "8")]
    purpose: u32,
    /// The latest command version that the caller understands.
    #[prost(uint32, tag = "9")]
    version: u32,
    /// The index of the last entry that is known to be on the caller's disk. This index helps to detect an
    /// old copy of the disk.
    #[prost(uint64, tag = "10")]
    on_disk: u64,
    /// The address at which the caller can be called.
    #[prost(string, tag = "11")]
    address: String,
    /// The caller's [`Identity::cluster`](crate::members::Identity::cluster).
    #[prost(fixed64, tag = "12")]
    cluster_identity: u64,
}

/// The answer to a handshake. If the refusal is empty, the connection is accepted.
#[derive(Clone, PartialEq, Eq, Message)]
struct Welcome {
    #[prost(uint32, tag = "1")]
    version: u32,
    #[prost(string, tag = "2")]
    refusal: String,
    /// With a refusal, the node's [`handshake`] message. It is how a wiped caller learns that it must halt.
    #[prost(bytes = "vec", tag = "3")]
    message: Vec<u8>,
}

/// Sends a handshake and waits for the answer. If the node refuses, the error contains the reason.
pub(super) fn call(
    stream: &mut (impl Read + Write),
    inbox: &Inbox,
    to: NodeId,
    purpose: Purpose,
) -> io::Result<()> {
    let own = inbox.own();
    let hello = Hello {
        oldest: VERSION,
        newest: VERSION,
        cluster: own.cluster.0,
        from: own.node.0,
        to: to.0,
        disk: own.disk.to_le_bytes().to_vec(),
        run: own.run,
        purpose: purpose.number(),
        version: own.version,
        on_disk: inbox.members().on_disk().0,
        address: inbox.members().configured_address(own.node),
        cluster_identity: inbox.members().identity().cluster,
    };
    stream.write_all(&MAGIC)?;
    write_frame(stream, &hello.encode_to_vec())?;
    stream.flush()?;
    let welcome = Welcome::decode(&read_frame(stream, HANDSHAKE_BYTES_MAX)?[..]).map_err(io::Error::other)?;
    if welcome.refusal.is_empty() {
        return Ok(());
    }
    let message = Envelope::decode(&welcome.message).ok();
    if let Some(message) = message.filter(|message| message.from == to && is_hello(message)) {
        let was_delayed = is_refused_for_delay(&welcome.refusal, &message, own, inbox.members());
        let refusal = refused_with(&message, &welcome.refusal, own, inbox.members());
        let _ = inbox.events.send_to_protocol_thread(Event::Message(message, 0));
        if was_delayed {
            return Err(io::Error::other("the handshake arrived too late"));
        }
        return Err(refused(refusal));
    }
    Err(refused(refused_by(to, &welcome.refusal)))
}

/// Reads a handshake and answers it. Returns the caller and the purpose of the connection.
pub(super) fn answer(stream: &mut dyn Stream, inbox: &Inbox) -> io::Result<(NodeId, Purpose)> {
    let hello = read_hello(stream)?;
    let checked = check(&hello, inbox).and_then(|(from, purpose)| {
        stream.check_caller(from)?;
        inbox.members().set_configured_address(from, &hello.address);
        Ok((from, purpose))
    });
    let (refusal, own) = (checked.as_ref().err().cloned(), inbox.own());
    let message = refusal
        .as_ref()
        .filter(|_| (hello.cluster, hello.to) == (own.cluster.0, own.node.0));
    let message = message.map(|_| hello_to_refused(own, NodeId(hello.from), inbox.members()).encode());
    write_welcome(stream, refusal.unwrap_or_default(), message.unwrap_or_default())?;
    checked.map_err(|refusal| refused(refusal_to_log(NodeId(hello.from), &refusal)))
}

/// Reads a handshake and refuses it. Returns the refusal as an error.
#[cfg(feature = "tls")]
pub(super) fn refuse(stream: &mut (impl Read + Write), refusal: impl Fn(NodeId) -> String) -> io::Error {
    let answered = read_hello(stream).and_then(|hello| {
        let refusal = refusal(NodeId(hello.from));
        write_welcome(stream, refusal.clone(), Vec::new())?;
        Ok(refused(refusal))
    });
    answered.unwrap_or_else(|error| error)
}

fn refused(refusal: String) -> io::Error {
    io::Error::new(io::ErrorKind::PermissionDenied, refusal)
}

fn read_hello(stream: &mut (impl Read + Write + ?Sized)) -> io::Result<Hello> {
    let mut magic = [0; 8];
    stream.read_exact(&mut magic)?;
    if magic != MAGIC {
        // A browser displays this sentence.
        let _ = stream.write_all(b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\nThis port is for the nodes of a Raft cluster.\n");
        return Err(if magic[0] == TLS_HANDSHAKE {
            refused("the caller encrypts its messages, and this node has no certificate: give every node a certificate, or none".to_owned())
        } else {
            io::Error::new(
                io::ErrorKind::InvalidData,
                "the caller is not a Raft node, or uses another transport",
            )
        });
    }
    Hello::decode(&read_frame(stream, HANDSHAKE_BYTES_MAX)?[..])
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

fn write_welcome(stream: &mut (impl Write + ?Sized), refusal: String, message: Vec<u8>) -> io::Result<()> {
    let welcome = Welcome {
        version: VERSION,
        refusal,
        message,
    };
    write_frame(stream, &welcome.encode_to_vec())?;
    stream.flush()
}

/// Ends an open connection of a node that has been removed from the cluster.
pub(in crate::transport) fn check_member(node: NodeId, inbox: &Inbox) -> io::Result<()> {
    handshake::check_member(node, inbox.members()).map_err(refused)
}

/// Decides whether to accept a caller. The error is the reason for a refusal.
fn check(hello: &Hello, inbox: &Inbox) -> Result<(NodeId, Purpose), String> {
    let own = inbox.own();
    let from = NodeId(hello.from);
    if hello.oldest > VERSION {
        return Err(format!(
            "node {} speaks version {VERSION} of the protocol, and node {from} needs version {}: update node {}",
            own.node, hello.oldest, own.node
        ));
    }
    if hello.newest < VERSION {
        return Err(format!(
            "node {from} speaks version {} of the protocol, and node {} needs version {VERSION}: update node {from}",
            hello.newest, own.node
        ));
    }
    if hello.cluster != own.cluster.0 {
        return Err(format!(
            "node {} belongs to cluster {:08x}, and node {from} to cluster {:08x}: {}",
            own.node,
            own.cluster.0,
            hello.cluster,
            crate::transport::SAME_CLUSTER_HINT
        ));
    }
    if hello.to != own.node.0 {
        return Err(format!(
            "node {from} looks for node {} here, and this is node {}: check the addresses",
            hello.to, own.node
        ));
    }
    let disk = <[u8; 16]>::try_from(&hello.disk[..])
        .map(u128::from_le_bytes)
        .unwrap_or_default();
    let caller = Caller {
        node: from,
        disk,
        run: hello.run,
        has_entry: hello.on_disk,
        version: hello.version,
        cluster: hello.cluster_identity,
    };
    check_caller(caller, own, inbox.members())?;
    let purpose = Purpose::ALL
        .into_iter()
        .find(|purpose| purpose.number() == hello.purpose);
    let purpose = purpose.ok_or_else(|| {
        format!(
            "node {} does not know connections of kind {}: update it",
            own.node, hello.purpose
        )
    })?;
    Ok((from, purpose))
}

/// Writes the length of `bytes` (4 bytes, little-endian), then `bytes`.
pub(super) fn write_frame(stream: &mut (impl Write + ?Sized), bytes: &[u8]) -> io::Result<()> {
    let length = u32::try_from(bytes.len()).map_err(io::Error::other)?;
    stream.write_all(&length.to_le_bytes())?;
    stream.write_all(bytes)
}

/// Reads a frame that [`write_frame`] wrote. Memory is allocated only as data arrives, so a false length
/// cannot exhaust it.
pub(super) fn read_frame(stream: &mut (impl Read + ?Sized), bytes_max: usize) -> io::Result<Vec<u8>> {
    let mut length = [0; 4];
    stream.read_exact(&mut length)?;
    let length = u32::from_le_bytes(length) as usize;
    if length > bytes_max {
        let text = format!("a message of {length} bytes is announced, and {bytes_max} is the limit");
        return Err(io::Error::new(io::ErrorKind::InvalidData, text));
    }
    let mut bytes = Vec::with_capacity(length.min(64 << 10));
    stream.take(length as u64).read_to_end(&mut bytes)?;
    if bytes.len() < length {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    Ok(bytes)
}

#[cfg(all(test, feature = "tls"))]
mod tests {
    use super::{Purpose, answer, call};
    use crate::transport::tests::inbox;
    use crate::{Member, Members};
    use raft::{Index, NodeId};
    use std::net::{TcpListener, TcpStream};

    #[test]
    fn delayed_handshake_is_refused_without_blaming_the_disk() {
        let (disk, log) = (Members::default(), Members::default());
        let (caller, frozen) = (inbox(1, &disk).0, inbox(2, &log).0);
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let mut stream = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let called = std::thread::spawn(move || call(&mut stream, &caller, NodeId(2), Purpose::Log));
        let (mut stream, _) = listener.accept().unwrap();
        // While its handshake waits, the caller announces its progress.
        stream.peek(&mut [0]).unwrap();
        let member = Member {
            disk: 1,
            run: 5,
            applied: Index(9),
            ..Member::default()
        };
        disk.set_on_disk(member.applied);
        log.insert(NodeId(1), member);
        let errors = [
            answer(&mut stream, &frozen).unwrap_err().to_string(),
            called.join().unwrap().unwrap_err().to_string(),
        ];
        assert!(!errors.concat().contains("old copy"), "{errors:?}");
    }
}
