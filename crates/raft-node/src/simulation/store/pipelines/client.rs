//! The kinds of Redis clients, which differ in when they send and when they read.

use crate::simulation::random::Random;
use crate::simulation::store::pipelines::link::{Link, Outbox};
use std::cell::{Cell, RefCell};
use std::ops::Range;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, BufReader, DuplexStream, ReadHalf};
use tokio::time::{Instant, interval, sleep};

/// Workers give up after so many errors each. On loopback, no time would pass while they get ever more.
const ATTEMPTS_MAX: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// So many workers share the connection. Each sends one command at a time.
    Workers(usize),
    /// Sends a command at this interval, and waits for nothing.
    Steady(Duration),
    /// Reads only after it has sent all, and then takes this long for a hundred replies. Single commands follow.
    LongPipeline { commands: usize, reading: Duration },
    /// Sends the next pipeline as soon as it has the last reply.
    BackToBack { commands: usize },
}

#[derive(Debug)]
pub(super) struct Reply {
    pub(super) at: Instant,
    pub(super) is_ok: bool,
}

pub(super) struct Client {
    kind: Kind,
    value_bytes: usize,
    pub(super) outbox: Outbox,
    /// The numbers of the commands in each pipeline. A single command is a pipeline of one.
    pub(super) pipelines: RefCell<Vec<Range<usize>>>,
    pub(super) replies: RefCell<Vec<Reply>>,
    /// The number of the last command that has got `OK`.
    pub(super) last_success: Cell<Option<usize>>,
    pub(super) closed_at: Cell<Option<Instant>>,
}

/// The value begins with the number of its command.
pub(super) fn command(number: usize, value_bytes: usize) -> Vec<u8> {
    let head = format!("*3\r\n$3\r\nSET\r\n$1\r\nx\r\n${value_bytes}\r\n{number:010}");
    [head.as_bytes(), &b"v".repeat(value_bytes - 10), b"\r\n"].concat()
}

impl Client {
    pub(super) fn new(kind: Kind, value_bytes: usize) -> Self {
        Self {
            kind,
            value_bytes,
            outbox: Outbox::default(),
            pipelines: RefCell::default(),
            replies: RefCell::default(),
            last_success: Cell::new(None),
            closed_at: Cell::new(None),
        }
    }

    /// Runs until the node closes the connection.
    pub(super) async fn run(&self, stream: DuplexStream, link: Link, random: Random) {
        let (reader, writer) = tokio::io::split(stream);
        let send = async {
            tokio::join!(self.begin(), self.outbox.carry(link, writer, random));
            std::future::pending::<()>().await;
        };
        tokio::select! {
            biased;
            () = self.receive(reader) => self.closed_at.set(Some(Instant::now())),
            () = send => {}
        }
    }

    async fn begin(&self) {
        match self.kind {
            Kind::Workers(count) => (0..count).for_each(|_| self.send(1)),
            Kind::LongPipeline { commands, .. } | Kind::BackToBack { commands } => self.send(commands),
            Kind::Steady(period) => {
                let mut ticks = interval(period);
                loop {
                    ticks.tick().await;
                    self.send(1);
                }
            }
        }
    }

    fn sent(&self) -> usize {
        self.pipelines.borrow().last().map_or(0, |last| last.end)
    }

    fn send(&self, commands: usize) {
        let numbers = self.sent()..self.sent() + commands;
        self.pipelines.borrow_mut().push(numbers.clone());
        numbers.for_each(|number| self.outbox.push(command(number, self.value_bytes)));
    }

    async fn receive(&self, reader: ReadHalf<DuplexStream>) {
        let mut lines = BufReader::new(reader).lines();
        let sends_all_first = matches!(self.kind, Kind::LongPipeline { .. } | Kind::BackToBack { .. });
        for count in 1.. {
            while sends_all_first && self.outbox.is_sending(self.sent()) {
                sleep(Duration::from_millis(1)).await;
            }
            let Ok(Some(line)) = lines.next_line().await else {
                return;
            };
            let is_ok = line == "+OK";
            self.replies.borrow_mut().push(Reply {
                at: Instant::now(),
                is_ok,
            });
            if is_ok {
                self.last_success.set(Some(count - 1));
            }
            let errors_in_a_row = count - self.last_success.get().map_or(0, |number| number + 1);
            match self.kind {
                Kind::Workers(workers) if errors_in_a_row <= ATTEMPTS_MAX * workers => self.send(1),
                Kind::BackToBack { commands } if count == self.sent() => self.send(commands),
                Kind::LongPipeline { .. } if count == self.sent() => self.send(1),
                Kind::LongPipeline { reading, .. } if count % 100 == 0 => sleep(reading).await,
                _ => {}
            }
        }
    }
}
