//! A client's connection, with a pace and with packets.

use crate::server::in_memory::PartialRecord;
use crate::simulation::random::Random;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::time::Duration;
use tokio::io::{AsyncWriteExt, DuplexStream, WriteHalf};
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, sleep_until};

const PACKET_BYTES: usize = 1_448;
const RECORD_BYTES_MAX: usize = 16 << 10;
/// redis-py sends what it has collected as soon as that exceeds this size.
const PIECE_BYTES: usize = 6_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Link {
    Loopback,
    /// 8 Mbit/s.
    Slow,
    /// The node gets only whole records, and each piece of the library ends one.
    SlowWithTls,
}

impl Link {
    pub(super) const fn time_for(self, bytes: usize) -> Duration {
        match self {
            Self::Loopback => Duration::ZERO,
            Self::Slow | Self::SlowWithTls => Duration::from_micros(bytes as u64),
        }
    }
}

/// What a client has handed to its library, and the link has not carried yet.
#[derive(Default)]
pub(super) struct Outbox {
    commands: RefCell<VecDeque<Vec<u8>>>,
    filled: Notify,
    is_broken: Cell<bool>,
    pub(super) partial_record: PartialRecord,
    /// When the last byte of each command has reached the node.
    pub(super) delivered: RefCell<Vec<Instant>>,
}

impl Outbox {
    pub(super) fn push(&self, command: Vec<u8>) {
        self.commands.borrow_mut().push_back(command);
        self.filled.notify_one();
    }

    /// Returns whether some of so many commands are still on their way.
    pub(super) fn is_sending(&self, commands: usize) -> bool {
        self.delivered.borrow().len() < commands && !self.is_broken.get()
    }

    fn is_empty(&self) -> bool {
        self.commands.borrow().is_empty()
    }

    /// Returns the next bytes on the link, and the number of commands that end in them.
    fn take(&self, link: Link) -> (Vec<u8>, usize) {
        let mut commands = self.commands.borrow_mut();
        let mut bytes = Vec::new();
        let mut ended = 0;
        while let Some(command) = commands.front_mut() {
            let room = match link {
                Link::Loopback | Link::SlowWithTls if bytes.len() > PIECE_BYTES => 0,
                Link::Loopback => command.len(),
                Link::SlowWithTls => RECORD_BYTES_MAX - bytes.len(),
                Link::Slow => PACKET_BYTES - bytes.len(),
            };
            bytes.extend(command.drain(..room.min(command.len())));
            if !command.is_empty() {
                break;
            }
            commands.pop_front();
            ended += 1;
        }
        (bytes, ended)
    }

    /// Carries the commands to the node, until the connection ends. On loopback, the client's busy machine makes the pauses.
    pub(super) async fn carry(&self, link: Link, mut writer: WriteHalf<DuplexStream>, random: Random) {
        let mut free_at = Instant::now();
        loop {
            while self.is_empty() {
                self.filled.notified().await;
                free_at = Instant::now();
            }
            let (bytes, ended) = self.take(link);
            free_at += link.time_for(bytes.len());
            if link != Link::Loopback {
                self.partial_record.set(link == Link::SlowWithTls);
                sleep_until(free_at).await;
                // A record's last packet has the start of the next.
                self.partial_record
                    .set(link == Link::SlowWithTls && !self.is_empty());
            }
            let started = Instant::now();
            if writer.write_all(&bytes).await.is_err() {
                return self.is_broken.set(true);
            }
            free_at += started.elapsed();
            (self.delivered.borrow_mut()).extend(std::iter::repeat_n(Instant::now(), ended));
            // A large value takes the client longer.
            let pause_percent = if bytes.len() > 100_000 { 30 } else { 2 };
            if link == Link::Loopback && !self.is_empty() && random.percent(pause_percent) {
                sleep(random.millis(1..=20)).await;
            }
        }
    }
}
