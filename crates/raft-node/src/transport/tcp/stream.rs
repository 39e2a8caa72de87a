//! Connections between nodes, with or without TLS.

use crate::members::ConnectStats;
use crate::transport::Inbox;
use crate::transport::tcp::handshake::{self, Purpose};
use raft::NodeId;
#[cfg(unix)]
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use socket2::{SockRef, TcpKeepalive};
use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpStream, ToSocketAddrs};
use std::time::{Duration, Instant};

/// The time limit for a read or a write.
pub(in crate::transport) const STALL_TIMEOUT: Duration = Duration::from_secs(10);
/// The longest round trip to a node that can be reached.
const ROUND_TRIP_MAX: Duration = Duration::from_millis(900);
/// The time limit for a refused caller to close the connection.
const LINGER_TIMEOUT: Duration = Duration::from_millis(500);
/// After this time without traffic, TCP checks whether the other side still exists.
const KEEPALIVE_TIME: Duration = Duration::from_secs(10);
const KEEPALIVE_INTERVAL: Duration = Duration::from_millis(2_500);

pub(in crate::transport) trait Stream: Read + Write + Send {
    fn socket(&self) -> &TcpStream;

    /// Checks that the certificate of the caller belongs to `node`. The error is the reason for a refusal.
    /// Without TLS, there is no certificate, and every caller is accepted.
    fn check_caller(&self, _node: NodeId) -> Result<(), String> {
        Ok(())
    }

    /// Sends as many of the `bytes` as possible without waiting, and removes them. Returns `true` if all of
    /// them were sent. Otherwise, write the remaining ones, then call `flush`.
    fn send_now(&mut self, bytes: &mut Vec<u8>) -> io::Result<bool>;
}

impl Stream for TcpStream {
    fn socket(&self) -> &TcpStream {
        self
    }

    fn send_now(&mut self, bytes: &mut Vec<u8>) -> io::Result<bool> {
        let sent = NonBlocking(self).write(bytes);
        match sent {
            Ok(sent) => drop(bytes.drain(..sent)),
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
            Err(error) => return Err(error),
        }
        Ok(bytes.is_empty())
    }
}

/// Writes to a socket without waiting. If its buffer is full, the error is [`io::ErrorKind::WouldBlock`].
#[cfg_attr(not(target_os = "linux"), expect(dead_code, reason = "only Linux writes"))]
pub(super) struct NonBlocking<'a>(pub(super) &'a TcpStream);

impl Write for NonBlocking<'_> {
    #[cfg(target_os = "linux")]
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        SockRef::from(self.0).send_with_flags(bytes, libc::MSG_DONTWAIT)
    }

    /// Windows has no such flag, and macOS waits despite it. So the connection's thread sends everything.
    #[cfg(not(target_os = "linux"))]
    fn write(&mut self, _bytes: &[u8]) -> io::Result<usize> {
        Err(io::ErrorKind::WouldBlock.into())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Returns whether the other side has closed the connection, as far as the system knows.
///
/// Reading a byte would not answer this for TLS, because unread data can precede the end.
#[cfg(unix)]
pub(super) fn is_closed(stream: &TcpStream) -> bool {
    #[cfg(target_os = "linux")]
    const HANGUP_FLAG: PollFlags = PollFlags::RDHUP;
    // Other systems report the end of the data as `HUP`, if the caller asks for data.
    #[cfg(not(target_os = "linux"))]
    const HANGUP_FLAG: PollFlags = PollFlags::HUP;
    let mut polled = [PollFd::new(stream, PollFlags::IN.union(HANGUP_FLAG))];
    let ended = HANGUP_FLAG | PollFlags::HUP | PollFlags::ERR;
    poll(&mut polled, Some(&Timespec::default())).is_ok() && polled[0].revents().intersects(ended)
}

#[cfg(not(unix))]
pub(super) fn is_closed(_stream: &TcpStream) -> bool {
    false
}

/// Opens connections to other nodes, and accepts theirs.
pub(in crate::transport) trait Connect: Send + Sync + 'static {
    /// Prepares a connection that this node has opened to the node `to`.
    fn connect(&self, to: NodeId, stream: TcpStream) -> io::Result<Box<dyn Stream>>;

    /// Prepares a connection that another node has opened.
    fn accept(&self, stream: TcpStream, inbox: &Inbox) -> io::Result<Box<dyn Stream>>;

    /// Explains why a connection to the node `to` failed, and how to fix it.
    fn explain(&self, error: io::Error, _to: NodeId) -> io::Error {
        error
    }
}

/// Connects to a node and sends a handshake. Returns an error if the node refuses the connection.
///
/// Tries all known addresses of the node. At an old address, there may be another node, which refuses the
/// handshake.
pub(in crate::transport) fn call(
    connect: &dyn Connect,
    to: NodeId,
    purpose: Purpose,
    inbox: &Inbox,
) -> io::Result<Box<dyn Stream>> {
    let addresses = inbox.members().addresses(to);
    // Each attempt is limited, because an unreachable node may never answer. All attempts together take at
    // most half an election timeout. With a longer limit, a node that is reachable again could start an
    // election before it hears from the leader.
    #[allow(clippy::arithmetic_side_effects, reason = "the divisor is not zero")]
    let limit = inbox.election_timeout() / if addresses.len() > 1 { 4 } else { 2 };
    let connect_stats = inbox.members().connect_stats(to);
    let limit = connect_limit(limit, connect_stats);
    let mut failure = io::Error::new(
        io::ErrorKind::NotFound,
        format!("the address of node {to} is unknown"),
    );
    for address in addresses {
        let started = Instant::now();
        let opened = open(&address, limit);
        let connect_stats = match &opened {
            Ok(_) => ConnectStats {
                last_duration: Some(started.elapsed()),
                timeouts: 0,
            },
            Err(error) if error.kind() == io::ErrorKind::TimedOut => ConnectStats {
                timeouts: connect_stats.timeouts.wrapping_add(1),
                ..connect_stats
            },
            Err(_) => connect_stats,
        };
        inbox.members().set_connect_stats(to, connect_stats);
        let called = opened
            .and_then(|stream| connect.connect(to, stream))
            .and_then(|mut stream| {
                handshake::call(&mut stream, inbox, to, purpose)?;
                // TCP waits longer and longer before it sends lost data again. After a long interruption, a
                // new connection is faster.
                #[cfg(target_os = "linux")]
                if let Some(limit) = purpose.unacknowledged_max(inbox.election_timeout()) {
                    SockRef::from(stream.socket()).set_tcp_user_timeout(Some(limit))?;
                }
                Ok(stream)
            });
        match called.map_err(|error| connect.explain(error, to)) {
            Ok(stream) => return Ok(stream),
            // A refusal has a reason that the user should see.
            Err(_) if failure.kind() == io::ErrorKind::PermissionDenied => {}
            Err(error) => failure = error,
        }
    }
    Err(failure)
}

/// Extends the time limit for a connection to a node that is far away.
fn connect_limit(usual: Duration, connect_stats: ConnectStats) -> Duration {
    let longest = usual.max(ROUND_TRIP_MAX);
    match connect_stats.last_duration {
        None => usual
            .saturating_mul(1 << connect_stats.timeouts.min(8))
            .min(longest),
        // The route may have become slower.
        Some(_) if connect_stats.timeouts % 64 == 63 => longest,
        Some(last_duration) => last_duration.saturating_mul(2).clamp(usual, longest),
    }
}

/// Connections without encryption.
pub(in crate::transport) struct PlainConnector;

impl Connect for PlainConnector {
    fn connect(&self, _to: NodeId, stream: TcpStream) -> io::Result<Box<dyn Stream>> {
        Ok(Box::new(stream))
    }

    fn accept(&self, stream: TcpStream, _inbox: &Inbox) -> io::Result<Box<dyn Stream>> {
        prepare(&stream)?;
        Ok(Box::new(stream))
    }
}

/// Connects to the first address that responds. Host names are resolved each time, because their addresses
/// can change.
fn open(address: &str, limit: Duration) -> io::Result<TcpStream> {
    let mut last = io::Error::new(io::ErrorKind::NotFound, format!("{address} has no address"));
    for address in address.to_socket_addrs()? {
        match TcpStream::connect_timeout(&address, limit) {
            Ok(stream) => {
                prepare(&stream)?;
                return Ok(stream);
            }
            Err(error) => last = error,
        }
    }
    Err(last)
}

/// Waits until a refused caller closes the connection. If this node closed the connection before it read all
/// data, the caller would see a reset instead of the refusal.
pub(super) fn linger_until_closed(stream: &TcpStream) {
    let ended = stream
        .shutdown(Shutdown::Write)
        .and_then(|()| stream.set_read_timeout(Some(LINGER_TIMEOUT)));
    if ended.is_ok() {
        let _ = io::copy(&mut stream.take(u64::from(u16::MAX)), &mut io::sink());
    }
}

pub(super) fn prepare(stream: &TcpStream) -> io::Result<()> {
    stream.set_nodelay(true)?;
    SockRef::from(stream).set_tcp_keepalive(
        &TcpKeepalive::new()
            .with_time(KEEPALIVE_TIME)
            .with_interval(KEEPALIVE_INTERVAL)
            .with_retries(4),
    )?;
    stream.set_read_timeout(Some(STALL_TIMEOUT))?;
    stream.set_write_timeout(Some(STALL_TIMEOUT))
}

#[test]
fn time_limit_grows_until_a_distant_node_is_reached() {
    let millis = Duration::from_millis;
    let limit = |last_duration, timeouts| {
        connect_limit(
            millis(75),
            ConnectStats {
                last_duration,
                timeouts,
            },
        )
    };
    assert_eq!(
        [0, 1, 2, 99].map(|timeouts| limit(None, timeouts)),
        [75, 150, 300, 900].map(millis)
    );
    assert_eq!(limit(Some(millis(200)), 0), millis(400));
    assert_eq!(
        limit(Some(millis(1)), 9),
        millis(75),
        "a near node that returns must be reached quickly"
    );
}
