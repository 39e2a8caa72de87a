//! Outgoing connection to another node: a queue, and the thread that sends its messages.
//!
//! While the thread is idle, small messages are sent at once by the thread that has them, because waking
//! another thread takes longer than sending a message.

use crate::transport::tcp::Shared;
use crate::transport::tcp::handshake::Purpose;
use crate::transport::tcp::stream::{Stream, call, is_closed};
use crate::transport::{Inbox, QUEUE_BYTES_MAX, memory_bytes};
use raft::{Envelope, NodeId};
use std::collections::VecDeque;
use std::io::Write;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

/// The pause before the next attempt to connect. It must be much shorter than half an election timeout: an
/// attempt can take the other half, and a restarted node must hear from the leader before it starts an
/// election.
const RETRY_DELAY: Duration = Duration::from_millis(40);
/// After this many failed attempts, the node checks whether it receives messages from the other node. If so,
/// only one direction is blocked.
const ONE_WAY_CHECK_FAILURES: u64 = 10;
/// After this time without any connection to a node, its address may be wrong.
const UNREACHED_WARNING_DELAY: Duration = Duration::from_secs(5);
/// The pause after a refusal, which is unlikely to change soon.
const REFUSAL_RETRY_DELAY: Duration = Duration::from_secs(1);

/// After a pause of this length between two messages, the node checks whether the other node has closed the
/// connection.
const IDLE_CHECK_AFTER: Duration = Duration::from_millis(100);
/// Larger messages are encoded by the connection's thread, so that the protocol does not wait.
const SEND_NOW_BYTES_MAX: u64 = 64 << 10;

#[derive(Default)]
struct Queue {
    messages: VecDeque<Envelope>,
    bytes: u64,
    stopped: bool,
    /// The open connection, while its thread waits for messages.
    idle: Option<Box<dyn Stream>>,
    /// The time of the latest message.
    used: Option<Instant>,
    /// The rest of a message that could only be sent in part. It goes before `messages`.
    rest: Option<Vec<u8>>,
    buffer: Vec<u8>,
}

impl Queue {
    /// Closes an idle connection if the other node has closed it. Returns whether it did.
    ///
    /// Nothing is read from this connection, and the system accepts one more message after the other node has
    /// closed it. That message would be lost.
    fn drop_closed(&mut self) -> bool {
        let now = Instant::now();
        let last = self.used.replace(now);
        if self.rest.is_some() || last.is_none_or(|last| now.duration_since(last) < IDLE_CHECK_AFTER) {
            return false;
        }
        self.idle.take_if(|stream| is_closed(stream.socket())).is_some()
    }

    /// Sends a message without waiting, if that is possible.
    fn send_now(&mut self, envelope: &Envelope, memory_bytes: u64) -> SendOutcome {
        if !self.messages.is_empty() || self.rest.is_some() || memory_bytes > SEND_NOW_BYTES_MAX {
            return SendOutcome::Nothing;
        }
        let Some(mut stream) = self.idle.take() else {
            return SendOutcome::Nothing;
        };
        encode(envelope, &mut self.buffer);
        let sent = match stream.send_now(&mut self.buffer) {
            Ok(true) => SendOutcome::Whole,
            Ok(false) => {
                self.rest = Some(std::mem::take(&mut self.buffer));
                SendOutcome::Partly
            }
            Err(error) => {
                log::debug!("the connection to node {} is lost: {error}", envelope.to);
                self.buffer.clear();
                return SendOutcome::Lost;
            }
        };
        self.idle = Some(stream);
        sent
    }
}

enum SendOutcome {
    Whole,
    /// The connection's thread must send the rest.
    Partly,
    /// The connection's thread must send the message.
    Nothing,
    /// The connection is lost, and earlier messages may be lost with it. The other node cannot have received
    /// this message completely, so it can be sent again.
    Lost,
}

/// Work for the connection's thread.
struct Work {
    messages: VecDeque<Envelope>,
    rest: Option<Vec<u8>>,
    stream: Option<Box<dyn Stream>>,
}

/// Appends the length of a message (4 bytes, little-endian), then the message.
fn encode(envelope: &Envelope, buffer: &mut Vec<u8>) {
    let length = u32::try_from(envelope.encoded_len()).unwrap_or(u32::MAX);
    buffer.extend(length.to_le_bytes());
    envelope.encode_to(buffer);
}

/// The queue of a connection. Clones share the same queue.
#[derive(Clone, Default)]
pub(super) struct Sending(Arc<(Mutex<Queue>, Condvar)>);

impl Sending {
    #[cfg(test)]
    pub(super) fn is_idle(&self) -> bool {
        self.queue().idle.is_some()
    }

    /// Starts the thread that sends messages to a node.
    pub(super) fn start(
        to: NodeId,
        purpose: Purpose,
        inbox: Inbox,
        shared: Arc<Shared>,
    ) -> std::io::Result<Self> {
        let sending = Self::default();
        let queue = sending.clone();
        let run = move || queue.run(to, purpose, &inbox, &shared);
        thread::Builder::new().name(format!("to {to}")).spawn(run)?;
        Ok(sending)
    }

    fn queue(&self) -> MutexGuard<'_, Queue> {
        self.0.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Sends a message, or adds it to the queue. Returns false if messages may be lost: the queue is full, or
    /// the connection has ended.
    pub(super) fn push(&self, envelope: Envelope) -> bool {
        let mut queue = self.queue();
        if queue.bytes > QUEUE_BYTES_MAX {
            return false;
        }
        let mut is_lost = queue.drop_closed();
        let memory_bytes = memory_bytes(&envelope);
        let sent = queue.send_now(&envelope, memory_bytes);
        match sent {
            SendOutcome::Whole => return true,
            SendOutcome::Partly => {}
            SendOutcome::Nothing | SendOutcome::Lost => {
                is_lost |= matches!(sent, SendOutcome::Lost);
                queue.bytes += memory_bytes;
                queue.messages.push_back(envelope);
            }
        }
        drop(queue);
        self.0.1.notify_one();
        !is_lost
    }

    pub(super) fn stop(&self) {
        self.queue().stopped = true;
        self.0.1.notify_one();
    }

    /// Waits for messages, and returns all of them, with the open connection. `stream` is that connection,
    /// which other threads may use in the meantime. Returns `None` once the connection has stopped.
    fn take(&self, stream: Option<Box<dyn Stream>>) -> Option<Work> {
        let mut queue = self.queue();
        queue.idle = stream;
        let waits = |queue: &mut Queue| queue.messages.is_empty() && queue.rest.is_none() && !queue.stopped;
        let queue = self.0.1.wait_while(queue, waits);
        let mut queue = queue.unwrap_or_else(PoisonError::into_inner);
        queue.bytes = 0;
        let work = Work {
            messages: std::mem::take(&mut queue.messages),
            rest: queue.rest.take(),
            stream: queue.idle.take(),
        };
        (!queue.stopped).then_some(work)
    }

    fn run(&self, to: NodeId, purpose: Purpose, inbox: &Inbox, shared: &Shared) {
        let mut stream: Option<Box<dyn Stream>> = None;
        let (mut reported, mut failures) = (None, 0);
        let (mut failed_at, mut pause) = (Instant::now(), Duration::ZERO);
        let mut buffer = Vec::new();
        let mut never_connected_since = Some(Instant::now());
        while let Some(work) = self.take(stream.take()) {
            stream = work.stream;
            if stream.is_none() && failed_at.elapsed() >= pause {
                match call(&*shared.connect, to, purpose, inbox) {
                    Ok(connected) => {
                        (stream, reported, failures) = (Some(connected), None, 0);
                        never_connected_since = None;
                    }
                    Err(error) => {
                        let refused = error.kind() == std::io::ErrorKind::PermissionDenied;
                        // Log a reason only if it differs from the previous one. Otherwise, an unreachable
                        // node would fill the log.
                        if reported.as_ref() != Some(&error.to_string()) {
                            let level = if refused {
                                log::Level::Warn
                            } else {
                                log::Level::Debug
                            };
                            log::log!(level, "cannot reach node {to}: {error}");
                            reported = Some(error.to_string());
                        }
                        if !refused
                            && never_connected_since
                                .take_if(|since| since.elapsed() >= UNREACHED_WARNING_DELAY)
                                .is_some()
                        {
                            shared
                                .warnings
                                .warn(format!("has not reached node {to} yet: {error}"));
                        }
                        failures += 1;
                        let has_called =
                            failures % ONE_WAY_CHECK_FAILURES == 0 && shared.connections.has_called(to);
                        if has_called && failures > ONE_WAY_CHECK_FAILURES && !refused {
                            shared.warnings.warn(format!(
                                "node {to} can call this node, but cannot be called ({error}): check its address and its firewall"
                            ));
                        }
                        (failed_at, pause) = (
                            Instant::now(),
                            if refused { REFUSAL_RETRY_DELAY } else { RETRY_DELAY },
                        );
                    }
                }
            }
            let Some(open) = &mut stream else {
                inbox.unreachable(to);
                continue;
            };
            buffer.clear();
            buffer.extend(work.rest.unwrap_or_default());
            work.messages
                .iter()
                .for_each(|envelope| encode(envelope, &mut buffer));
            if let Err(error) = open.write_all(&buffer).and_then(|()| open.flush()) {
                log::debug!("the connection to node {to} is lost: {error}");
                stream = None;
                pause = Duration::ZERO;
                inbox.unreachable(to);
            }
            // Shrink the buffer after a large message: heartbeats need far less memory.
            buffer.shrink_to(1 << 20);
        }
    }
}
