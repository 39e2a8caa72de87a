//! Publishes the committed commands: see [`ZeroMq::with_fan_out`](super::ZeroMq::with_fan_out).

use crate::transport::Inbox;
use bytes::Bytes;
use omq_tokio::{Message, Options, Socket};
use raft::Index;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::mpsc::unbounded_channel;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The maximum size of the commands that wait for subscribers. Further commands are not published.
const BYTES_MAX: usize = 64 << 20;
/// The estimated size of a message without its command.
const MESSAGE_BYTES: usize = 256;
/// The number of messages that can wait for one subscriber.
const MESSAGES_MAX: u32 = 16_384;
/// A subscriber that reads nothing for this long is disconnected, because its queue counts against [`BYTES_MAX`].
const STALL_TIMEOUT: Duration = Duration::from_secs(5);
const POSITION_EVERY: Duration = Duration::from_secs(1);

pub(super) fn options() -> Options {
    // Subscribers send only the names of topics.
    // No pings: libzmq can abort if one arrives while its queue is full. The positions keep a connection busy.
    let options = Options::new().max_message_size(1 << 10);
    let options = options.transmit_slot_cap(BYTES_MAX);
    options.send_hwm(MESSAGES_MAX).tcp_user_timeout(STALL_TIMEOUT)
}

/// A command that counts against [`BYTES_MAX`] until the last subscriber has it.
struct CountedCommand {
    bytes: Vec<u8>,
    _permit: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for CountedCommand {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

fn decimal(index: Index) -> Bytes {
    index.0.to_string().into()
}

/// Subscribes to the node's commands, and returns the task that publishes them.
pub(super) fn publish(socket: Socket, inbox: &Inbox) -> impl Future<Output = ()> + use<> {
    let (sender, mut messages) = unbounded_channel();
    let (room, position) = (Arc::new(Semaphore::new(BYTES_MAX)), Arc::new(AtomicU64::new(0)));
    let latest = position.clone();
    inbox.observer.set(move |previous, command| {
        if let Some(command) = command
            && let Ok(size) = u32::try_from((command.bytes.len() + MESSAGE_BYTES).min(BYTES_MAX))
            && let Ok(permit) = room.clone().try_acquire_many_owned(size)
        {
            let bytes = Bytes::from_owner(CountedCommand {
                bytes: command.bytes.to_vec(),
                _permit: permit,
            });
            let frames = ["command".into(), decimal(previous), decimal(command.index), bytes];
            let _ = sender.send(Message::multipart(frames));
        }
        let index = command.map_or(previous, |command| command.index);
        latest.store(index.0, Ordering::Release);
    });
    async move {
        let mut ticks = tokio::time::interval(POSITION_EVERY);
        ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            let message = tokio::select! {
                Some(message) = messages.recv() => message,
                _ = ticks.tick() => {
                    let index = Index(position.load(Ordering::Acquire));
                    // A position must not overtake its command.
                    if !messages.is_empty() {
                        continue;
                    }
                    Message::multipart(["position".into(), decimal(index)])
                }
            };
            let _ = socket.send(message).await;
        }
    }
}
