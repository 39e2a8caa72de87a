//! Redis clients: one task for each connection.

mod absolute_time;
mod buffer;
mod command_table;
mod info;
mod large_replies;
mod memory;
mod own_commands;
mod reads;
mod scripts;
mod sentinel;
mod socket;
#[cfg(test)]
mod tests;
mod transaction;

pub(super) use buffer::Buffer;

use crate::kv::{Reply, ReplySize, Request, Spec, find, is_one_of};
use crate::server::Settings;
use crate::server::clients::{Clients, FOR_HTTP};
use crate::server::pipeline::{Pipeline, now_or_never};
use crate::server::redis::large_replies::LargeReplies;
use crate::server::redis::memory::{Memory, Share};
use crate::server::redis::scripts::{Done, Job, Scripts};
use crate::server::redis::sentinel::Subscriptions;
use crate::server::redis::socket::Socket;
use crate::server::redis::transaction::Transaction;
use crate::server::requests::Requests;
use crate::server::resp::{Command, Parser, write_reply};
use crate::{AnswerFuture, RequestError};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpListener;
use tokio::task::yield_now;
use tokio::time::{Instant, sleep};

/// The version of Redis whose replies this server imitates.
const REDIS_VERSION: &str = "7.2.0";
/// With this many unsent bytes, a client's commands wait until it reads.
const UNSENT_BYTES_MAX: usize = 4 << 20;
/// Many clients send a whole pipeline before they read, so the waiting commands are buffered up to this size.
const INPUT_BYTES_MAX: usize = 64 << 20;
/// Both limits, until the client has authenticated.
const UNAUTHENTICATED_BYTES_MAX: usize = 16 << 10;
/// How long a client may read nothing while both limits are reached. It probably waits for the server to read.
const STALL_TIMEOUT: Duration = Duration::from_secs(2);
const AUTH_TIMEOUT: Duration = Duration::from_secs(30);
/// The commands that run before their replies are sent. Their writes are submitted together.
const BATCH_COMMANDS_MAX: usize = 1_024;
const BATCH_BYTES_MAX: usize = 1 << 20;

/// Redis servers refuse surplus clients with the same words.
const TOO_MANY: &[u8] = b"-ERR max number of clients reached\r\n";
const NEEDS_TLS: &[u8] = b"-ERR this port needs TLS: use rediss:// or --tls\r\n";
/// Timeout of a TLS handshake.
const HANDSHAKE: Duration = Duration::from_secs(10);

pub(super) async fn serve(
    listener: TcpListener,
    clients: Arc<Clients>,
    requests: Requests,
    settings: Arc<Settings>,
) {
    let shared = Shared::new(&settings);
    loop {
        match listener.accept().await {
            Ok((stream, from)) => {
                let Some((stream, slot)) = clients.admit(stream, FOR_HTTP, TOO_MANY).await else {
                    continue;
                };
                let _ = stream.set_nodelay(true);
                let connection = Connection::new(requests.clone(), settings.clone(), shared.clone());
                let tls = settings.tls.clone();
                tokio::spawn(async move {
                    let run = async {
                        match tls {
                            Some(tls) => {
                                connection
                                    .run(tls.accept(stream, HANDSHAKE, NEEDS_TLS).await?)
                                    .await
                            }
                            None => connection.run(stream).await,
                        }
                    };
                    if let Err(error) = run.await {
                        log::debug!("the Redis client {from} is gone: {error}");
                    }
                    drop(slot);
                });
            }
            Err(error) => {
                log::warn!("cannot take a Redis client: {error}");
                sleep(Duration::from_millis(50)).await;
            }
        }
    }
}

/// What the connections of a server share.
pub(super) struct Shared {
    memory: Arc<Memory>,
    large_replies: LargeReplies,
    scripts: Scripts,
    connections: AtomicU64,
    connected: AtomicU64,
    commands: AtomicU64,
    evicted: AtomicU64,
    /// The size and the quota of the store when `INFO` could last read them.
    store_bytes: AtomicU64,
    id_bytes: AtomicU64,
    quota_bytes: AtomicU64,
}

impl Shared {
    pub(super) fn new(settings: &Settings) -> Arc<Self> {
        Arc::new(Self {
            memory: Memory::new(settings.redis_memory_bytes),
            large_replies: LargeReplies::new(settings.limit),
            scripts: Scripts::new(settings.limit),
            connections: AtomicU64::new(0),
            connected: AtomicU64::new(0),
            commands: AtomicU64::new(0),
            evicted: AtomicU64::new(0),
            store_bytes: AtomicU64::new(0),
            id_bytes: AtomicU64::new(0),
            quota_bytes: AtomicU64::new(settings.quota_bytes),
        })
    }
}

pub(super) struct Connection {
    requests: Requests,
    settings: Arc<Settings>,
    shared: Arc<Shared>,
    share: Share,
    id: u64,
    name: Vec<u8>,
    version: u8,
    /// Since when the client owes the password.
    unauthenticated_since: Option<Instant>,
    parser: Parser,
    transaction: Transaction,
    /// Submitted writes that are not answered yet, each with its encoded request. A client may send many
    /// before it reads the first answer.
    open: Vec<(Vec<u8>, AnswerFuture<Vec<u8>>)>,
    /// The size of their requests, and an upper bound for that of their replies.
    open_bytes: usize,
    open_reply_bytes: usize,
    /// The reads behind these writes.
    reads: Vec<Command>,
    /// The command behind the reads, while they wait for the client to take earlier replies.
    held: Option<Command>,
    subscriptions: Subscriptions,
    pipeline: Pipeline,
    ends: bool,
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.shared.connected.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Connection {
    pub(super) fn new(requests: Requests, settings: Arc<Settings>, shared: Arc<Shared>) -> Self {
        let id = shared.connections.fetch_add(1, Ordering::Relaxed) + 1;
        shared.connected.fetch_add(1, Ordering::Relaxed);
        Self {
            requests,
            unauthenticated_since: settings.needed_password().map(|_| Instant::now()),
            pipeline: Pipeline::new(settings.limit),
            settings,
            share: shared.memory.share(id),
            shared,
            id,
            name: Vec::new(),
            version: 2,
            parser: Parser::default(),
            transaction: Transaction::default(),
            open: Vec::new(),
            open_bytes: 0,
            open_reply_bytes: 0,
            reads: Vec::new(),
            held: None,
            subscriptions: Subscriptions::default(),
            ends: false,
        }
    }

    pub(super) async fn run(mut self, stream: impl AsyncRead + AsyncWrite + Unpin) -> io::Result<()> {
        let (mut socket, evicted) = (Socket::new(stream), self.share.evicted.clone());
        tokio::select! {
            biased;
            () = evicted.notified() => self.evict(&mut socket),
            served = self.serve(&mut socket) => served?,
        }
        drop(self);
        socket.close().await
    }

    fn evict(&self, socket: &mut Socket<impl AsyncRead + AsyncWrite + Unpin>) {
        let (count, mib) = (
            self.shared.evicted.fetch_add(1, Ordering::Relaxed) + 1,
            self.settings.redis_memory_bytes >> 20,
        );
        if count.is_power_of_two() {
            log::warn!(
                "Redis clients hold more than {mib} MiB, so the largest one is disconnected ({count} so far)"
            );
        }
        // The error must not end up inside a reply. It counts as the reply to a command that may be running.
        if socket.out.is_empty() {
            let text = format!(
                "UNKNOWN the connection is closed, because all clients hold more than {mib} MiB and this one the most"
            );
            write_reply(&Reply::Error(text), self.version, &mut socket.out);
            let _ = now_or_never(socket.transfer(false));
        }
    }

    /// Runs commands and sends their replies until either side ends the connection.
    async fn serve(&mut self, socket: &mut Socket<impl AsyncRead + AsyncWrite + Unpin>) -> io::Result<()> {
        while !self.ends && (!socket.is_at_end || self.has_commands(socket) || socket.has_unsent()) {
            let auth_left = self
                .unauthenticated_since
                .map(|since| AUTH_TIMEOUT.saturating_sub(since.elapsed()));
            let (unsent_max, input_max) = self.buffer_limits();
            let has_room = socket.out.len() < unsent_max;
            let (has_work, listens) = (
                has_room && self.has_commands(socket),
                has_room && !self.subscriptions.is_empty(),
            );
            if listens {
                (self.subscriptions).announce(&self.requests, &self.settings, self.version, &mut socket.out);
            }
            let is_full = !has_work && socket.input.len() >= input_max;
            self.count_memory(socket, 0);
            tokio::select! {
                biased;
                () = sleep_for(auth_left) => {
                    self.end_with("NOAUTH the password was not sent in time", &mut socket.out);
                }
                moved = socket.transfer(!has_work && !is_full) => moved?,
                () = std::future::ready(()), if has_work => self.run_batch(socket).await,
                () = sleep_for(listens.then_some(sentinel::POLL)) => {}
                () = sleep_for(is_full.then_some(STALL_TIMEOUT)) => {
                    let text = "ERR the pipeline is too long, and the commands from here on did not run: read the replies sooner";
                    self.end_with(text, &mut socket.out);
                }
            }
        }
        (self.parser, self.transaction, socket.input) = Default::default();
        self.count_memory(socket, 0);
        socket.send_rest().await
    }

    const fn has_commands<S>(&self, socket: &Socket<S>) -> bool {
        !socket.input.is_empty() || !self.reads.is_empty() || self.held.is_some()
    }

    /// Returns the limits for unsent replies and for waiting commands.
    const fn buffer_limits(&self) -> (usize, usize) {
        match self.unauthenticated_since {
            Some(_) => (UNAUTHENTICATED_BYTES_MAX, UNAUTHENTICATED_BYTES_MAX),
            None => (UNSENT_BYTES_MAX, INPUT_BYTES_MAX),
        }
    }

    fn count_memory<S>(&mut self, socket: &Socket<S>, running_bytes: usize) {
        let buffered = socket.input.len() + socket.out.len() + self.parser.memory_bytes();
        let buffered = buffered + self.held.as_ref().map_or(0, Command::memory_bytes);
        // A running command is copied on its way to the log.
        self.share
            .set(buffered + self.transaction.memory_bytes() + 2 * running_bytes);
    }

    fn end_with(&mut self, error: &str, out: &mut Buffer) {
        write_reply(&Reply::Error(error.to_owned()), self.version, out);
        self.ends = true;
    }

    async fn run_batch(&mut self, socket: &mut Socket<impl AsyncRead + AsyncWrite + Unpin>) {
        let (mut count, mut bytes) = (0, 0);
        self.answer_reads(&mut socket.out).await;
        while !self.ends
            && (count > 0 || self.reads.is_empty())
            && count < BATCH_COMMANDS_MAX
            && bytes < BATCH_BYTES_MAX
            && socket.out.len() + self.open_reply_bytes < self.buffer_limits().0
        {
            match self.next_command(&mut socket.input) {
                Ok(Some(command)) => {
                    (count, bytes) = (count + 1, bytes + command.memory_bytes());
                    self.count_memory(socket, bytes);
                    self.handle(command, socket.input.is_empty(), &mut socket.out)
                        .await;
                    if self.held.is_some() {
                        break;
                    }
                }
                // Each batch waits for the disk, so take in what has arrived.
                Ok(None) if !self.open.is_empty() && socket.has_input() => {}
                Ok(None) => break,
                Err(error) => {
                    self.answer_reads(&mut socket.out).await;
                    self.end_with(error, &mut socket.out);
                }
            }
        }
        self.answer_reads(&mut socket.out).await;
        self.shared.commands.fetch_add(
            count as u64 - u64::from(count > 0 && self.held.is_some()),
            Ordering::Relaxed,
        );
        self.count_memory(socket, self.reads.iter().map(Command::memory_bytes).sum());
        let has_unread = self.pipeline.has_timed_out() && socket.has_input();
        self.pipeline.resume(has_unread, &self.requests).await;
        if count > 1 {
            // Commands such as `ECHO` never wait, so a long pipeline would keep this thread from other clients.
            yield_now().await;
        }
    }

    fn next_command(&mut self, input: &mut Buffer) -> Result<Option<Command>, &'static str> {
        if let Some(command) = self.held.take() {
            return Ok(Some(command));
        }
        let command = self.parser.next(input, self.unauthenticated_since.is_none())?;
        let log_ahead = || self.requests.node().clock().log_ahead();
        Ok(command.map(|command| absolute_time::to_log_time(command, log_ahead)))
    }

    async fn handle(&mut self, command: Command, is_last: bool, out: &mut Buffer) {
        let runs_now = self.unauthenticated_since.is_none() && !self.transaction.is_open();
        let spec = find(command.name()).filter(|_| runs_now);
        match spec.map(Spec::writes) {
            Some(false) => return self.reads.push(command),
            Some(true) => self.log_reads(),
            None => {}
        }
        if spec.is_none() || !self.reads.is_empty() {
            self.answer_reads(out).await;
        }
        if !self.reads.is_empty() {
            self.held = Some(command);
            return;
        }
        if let Some(spec) = spec {
            return self.write(spec, command.words(), is_last, out).await;
        }
        // Errors repeat the name, so limit it.
        let name = String::from_utf8_lossy(&command.name()[..command.name().len().min(128)]).to_uppercase();
        let is_one_of = |names: &[&str]| names.contains(&&name[..]);
        let reply = if self.unauthenticated_since.is_some() && !is_one_of(&["AUTH", "HELLO", "QUIT", "RESET"])
        {
            Reply::Error("NOAUTH Authentication required.".into())
        } else if self.transaction.is_open()
            && !is_one_of(&["EXEC", "DISCARD", "MULTI", "WATCH", "RESET", "QUIT"])
        {
            self.transaction
                .queue(&name, command, || true_time(&self.requests))
        } else if is_one_of(&["EVAL", "EVALSHA"]) {
            let job = Job {
                steps: vec![self.shared.scripts.step(command)],
                watched: Vec::new(),
                protocol: self.version,
            };
            match self.run_job(job).await {
                Done::Ran(reply) => return out.append(reply),
                Done::Refused(error) => error,
            }
        } else {
            return self.handle_own(&name, &command.words(), out).await;
        };
        write_reply(&reply, self.version, out);
    }

    async fn run_job(&mut self, job: Job) -> Done {
        let done = self
            .pipeline
            .run(self.shared.scripts.run(job, &self.requests))
            .await;
        done.unwrap_or_else(|error| match error {
            RequestError::Busy { .. } => Done::Refused(Reply::Error(
                "TRYAGAIN the script did not get its turn in time, and had no effect".into(),
            )),
            error => Done::Refused(answer(Err(error))),
        })
    }

    async fn write(&mut self, spec: &Spec, words: Vec<&[u8]>, is_last: bool, out: &mut Buffer) {
        let checked = spec.check(words.len() - 1);
        let request = Request::Run(words);
        let reply_bytes = ReplySize::of(&request).map_or(Some(0), |size| {
            self.shared.large_replies.small_bound(&size, self.open_bytes)
        });
        let is_alone = is_last && self.open.is_empty();
        if checked.is_ok()
            && let Some(reply_bytes) = reply_bytes
            && !is_alone
            && self.may_submit()
            && (spec.since == 1 || spec.since <= self.requests.node().cluster_version())
        {
            return self.submit_open(request.encode(), reply_bytes);
        }
        self.answer_writes(out).await;
        let reply = match checked {
            Ok(()) => self.submit(&request).await,
            Err(wrong) => wrong.into(),
        };
        write_reply(&reply, self.version, out);
    }

    fn may_submit(&self) -> bool {
        !self.pipeline.has_timed_out() && self.requests.check_writable().is_ok()
    }

    /// `answer_writes` adds the answers later, in order.
    fn submit_open(&mut self, request: Vec<u8>, reply_bytes: usize) {
        let answer = self.requests.node().submit(&request).into_future();
        self.open_bytes += request.len();
        self.open_reply_bytes += reply_bytes;
        self.open.push((request, answer));
    }

    async fn submit(&mut self, request: &Request<'_>) -> Reply {
        let submit = async {
            let _turn = self
                .shared
                .large_replies
                .turn_for(request, &self.requests)
                .await?;
            self.requests.submit(request).await
        };
        answer(self.pipeline.run(submit).await)
    }

    /// Waits for the answers to the open writes, and adds them to `out`.
    async fn answer_writes(&mut self, out: &mut Buffer) {
        (self.open_bytes, self.open_reply_bytes) = (0, 0);
        let mut answers = Vec::with_capacity(self.open.len());
        for (bytes, coming) in std::mem::take(&mut self.open) {
            answers.push((bytes, self.pipeline.wait(coming).await));
        }
        // Writes must keep their order. So a write is retried only if no later write was applied or may have
        // been applied.
        let failed = |(_, answer): &(_, Result<_, RequestError>)| {
            answer.as_ref().is_err_and(RequestError::is_safe_to_repeat)
        };
        let first = answers
            .iter()
            .rposition(|answer| !failed(answer))
            .map_or(0, |place| place + 1);
        for (bytes, answer) in &mut answers[first..] {
            *answer = self.pipeline.run(self.requests.submit_bytes(bytes)).await;
        }
        for (_, done) in answers {
            write_reply(
                &answer(done.map(|bytes| Reply::decode(&bytes))),
                self.version,
                out,
            );
        }
    }
}

/// Sleeps for `duration`, or for ever. Unlike `sleep`, it ends at the first poll if no time is left.
async fn sleep_for(duration: Option<Duration>) {
    match duration {
        Some(Duration::ZERO) => {}
        Some(duration) => sleep(duration).await,
        None => std::future::pending().await,
    }
}

fn answer(answer: Result<Reply, RequestError>) -> Reply {
    answer.unwrap_or_else(|error| {
        let word = match &error {
            error if error.is_outcome_unknown() => "UNKNOWN",
            // Clients know `TRYAGAIN` from Redis Cluster: the command had no effect and can be sent again.
            error if error.is_safe_to_repeat() => "TRYAGAIN",
            _ => "ERR",
        };
        Reply::Error(format!("{word} {error}"))
    })
}

fn wrong_arity(name: &str) -> Reply {
    let name = name.to_lowercase();
    Reply::Error(format!("ERR wrong number of arguments for '{name}' command"))
}

/// Answers a command of a transaction or a script that needs neither the store nor the connection.
fn reply_without_store(words: &[&[u8]], time: impl FnOnce() -> Duration) -> Option<Reply> {
    Some(match words {
        [_] if is_one_of(words, &["PING"]) => Reply::Word("PONG"),
        [_, text] if is_one_of(words, &["PING", "ECHO"]) => Reply::Bytes(text.to_vec()),
        [_, b"0"] if is_one_of(words, &["SELECT"]) => Reply::OK,
        [_] if is_one_of(words, &["TIME"]) => time_reply(time()),
        _ => return None,
    })
}

fn time_reply(time: Duration) -> Reply {
    let parts = [time.as_secs(), time.subsec_micros().into()];
    Reply::List(
        parts
            .map(|part| Reply::Bytes(part.to_string().into_bytes()))
            .into(),
    )
}

/// Returns the time since 1970 by the clocks of the majority, even if the log is ahead of them.
fn true_time(requests: &Requests) -> Duration {
    let clock = requests.node().clock();
    Duration::from_millis(clock.now_ms()).saturating_sub(clock.log_ahead())
}
