//! Redis clients: one task for each connection.

mod absolute_time;
mod boundary;
mod buffer;
mod command_table;
mod holding;
mod info;
mod large_replies;
mod memory;
mod own_commands;
mod read_ahead;
mod reads;
mod records;
mod refusals;
mod scripts;
mod sentinel;
mod socket;
#[cfg(test)]
mod tests;
mod transaction;
mod writes;

pub(super) use buffer::Buffer;
pub(crate) use records::PartialRecord;

use crate::RequestError;
use crate::kv::{Reply, Spec, find, is_one_of};
use crate::node::open_pipelines::OpenPipeline;
use crate::server::clients::{Clients, RESERVED_HTTP_SLOTS};
use crate::server::freezes::Freezes;
use crate::server::pipeline::{Pipeline, now_or_never};
use crate::server::presence::Presence;
use crate::server::redis::holding::Queue;
use crate::server::redis::large_replies::LargeReplies;
use crate::server::redis::memory::{Memory, MemoryShare};
use crate::server::redis::records::Records;
use crate::server::redis::scripts::{Job, JobResult, Scripts};
use crate::server::redis::sentinel::Subscriptions;
use crate::server::redis::socket::Socket;
use crate::server::redis::transaction::Transaction;
use crate::server::redis::writes::Writes;
use crate::server::requests::Requests;
use crate::server::resp::{Command, Parser, write_reply};
use crate::server::{DISCARD_TIMEOUT, Settings};
use std::future::ready;
use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Semaphore, watch};
use tokio::task::coop::{consume_budget, unconstrained};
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
const TOO_MANY_CLIENTS_REPLY: &[u8] = b"-ERR max number of clients reached\r\n";
const NEEDS_TLS_REPLY: &[u8] = b"-ERR this port needs TLS: use rediss:// or --tls\r\n";
/// Timeout of a TLS handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) async fn serve(
    listener: TcpListener,
    clients: Arc<Clients>,
    requests: Requests,
    settings: Arc<Settings>,
) {
    let shared = Shared::new(&settings, &requests, false);
    let mut stops = requests.stops().subscribe();
    loop {
        let accepted = tokio::select! {
            biased;
            () = wait_for_stop(&mut stops) => return,
            accepted = accept(&listener, requests.freezes()) => accepted,
        };
        match accepted {
            Ok((stream, from)) => {
                let Some((stream, slot)) = clients
                    .admit(stream, RESERVED_HTTP_SLOTS, TOO_MANY_CLIENTS_REPLY)
                    .await
                else {
                    continue;
                };
                let _ = stream.set_nodelay(true);
                let (requests, settings, shared) = (requests.clone(), settings.clone(), shared.clone());
                tokio::spawn(async move {
                    if let Err(error) = serve_client(stream, requests, settings, shared).await {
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

async fn serve_client(
    stream: TcpStream,
    requests: Requests,
    settings: Arc<Settings>,
    shared: Arc<Shared>,
) -> io::Result<()> {
    let partial = PartialRecord::default();
    let Some(tls) = &settings.tls else {
        return Connection::run(stream, partial, requests, settings, shared).await;
    };
    let follow_records = |stream: TcpStream| {
        let (reader, writer) = stream.into_split();
        tokio::io::join(Records::new(reader, partial.clone()), writer)
    };
    let stream = tls
        .accept(stream, HANDSHAKE_TIMEOUT, NEEDS_TLS_REPLY, follow_records)
        .await?;
    Connection::run(stream, partial, requests, settings, shared).await
}

async fn wait_for_stop(stops: &mut watch::Receiver<bool>) {
    let _ = stops.wait_for(|stops| *stops).await;
}

/// After a freeze, the clients that wait to be accepted may have sent their commands long ago.
async fn accept(listener: &TcpListener, freezes: &Freezes) -> io::Result<(TcpStream, SocketAddr)> {
    if freezes.is_waking() {
        let waiting = now_or_never(unconstrained(listener.accept()));
        freezes.note_backlog(matches!(waiting, Some(Ok(_))));
        if let Some(waiting) = waiting {
            return waiting;
        }
    }
    listener.accept().await
}

/// What the connections of a server share.
pub(super) struct Shared {
    memory: Arc<Memory>,
    read_ahead_bytes: Arc<Semaphore>,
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
    pub(super) fn new(settings: &Settings, requests: &Requests, is_simulated: bool) -> Arc<Self> {
        Arc::new(Self {
            memory: Memory::new(settings.redis_memory_bytes),
            read_ahead_bytes: Arc::new(Semaphore::new(read_ahead::SHARED_BYTES_MAX)),
            large_replies: LargeReplies::new(settings.limit),
            scripts: Scripts::start(requests, is_simulated),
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
    share: MemoryShare,
    id: u64,
    name: Vec<u8>,
    version: u8,
    /// Since when the client owes the password.
    unauthenticated_since: Option<Instant>,
    parser: Parser,
    transaction: Transaction,
    /// The writes that have arrived, and the reads behind them.
    writes: Writes,
    reads: Vec<Command>,
    /// Or the scripts that have arrived, and their size.
    scripts: Vec<Arc<Job>>,
    script_bytes: usize,
    /// The command or the protocol error behind all these, if it has to wait for their replies.
    held: Option<Result<Command, &'static str>>,
    /// The commands behind that one, if they have waited for the end of their pipeline.
    queue: Queue,
    subscriptions: Subscriptions,
    pipeline: Pipeline,
    /// The pipeline whose end has not been seen yet, and whether one of its writes may have run: see [`boundary`].
    open_pipeline: Option<OpenPipeline>,
    has_written: bool,
    /// The unsent replies may include one to a write.
    owes_write_reply: bool,
    /// The size of the unsent replies before the first rejection of this batch: see [`holding`].
    first_rejection: Option<usize>,
    has_server_stopped: bool,
    presence: Arc<Presence>,
    is_closing: bool,
    /// The size of the unsent replies before the first command that is refused by closing: see [`refusals`].
    replies_end: Option<usize>,
    /// Their size before the first command of this batch that a stop has refused after a write.
    refused_at_stop: Option<usize>,
    /// Their size before the reply to `MULTI`, while its transaction is in this batch and has no `WATCH`.
    multi_reply: Option<usize>,
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.shared.connected.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Connection {
    fn new<S>(socket: &Socket<S>, requests: Requests, settings: Arc<Settings>, shared: Arc<Shared>) -> Self {
        let presence = Arc::new(requests.presence(socket.reader.watcher()));
        let id = shared.connections.fetch_add(1, Ordering::Relaxed) + 1;
        shared.connected.fetch_add(1, Ordering::Relaxed);
        Self {
            requests,
            unauthenticated_since: settings.needed_password().map(|_| Instant::now()),
            pipeline: Pipeline::new(settings.limit, presence.clone()),
            presence,
            settings,
            share: shared.memory.share(id),
            shared,
            id,
            name: Vec::new(),
            version: 2,
            parser: Parser::default(),
            transaction: Transaction::default(),
            writes: Writes::default(),
            reads: Vec::new(),
            scripts: Vec::new(),
            script_bytes: 0,
            held: None,
            queue: Queue::default(),
            subscriptions: Subscriptions::default(),
            open_pipeline: None,
            has_written: false,
            owes_write_reply: false,
            first_rejection: None,
            has_server_stopped: false,
            is_closing: false,
            replies_end: None,
            refused_at_stop: None,
            multi_reply: None,
        }
    }

    pub(super) async fn run(
        stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
        partial_record: PartialRecord,
        requests: Requests,
        settings: Arc<Settings>,
        shared: Arc<Shared>,
    ) -> io::Result<()> {
        let mut socket = Socket::new(stream, partial_record, shared.read_ahead_bytes.clone());
        let mut stops = requests.stops().subscribe();
        let mut connection = Self::new(&socket, requests, settings, shared);
        let evicted = connection.share.evicted.clone();
        tokio::select! {
            biased;
            () = evicted.notified() => connection.evict(&mut socket),
            result = connection.serve(&mut socket, wait_for_stop(&mut stops)) => result?,
        }
        // A server that stops need not wait for a client that has had its last reply long ago.
        let _awaited = (connection.presence.idle_time() < DISCARD_TIMEOUT).then_some(stops);
        drop(connection);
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
            socket.release_replies();
            let _ = now_or_never(socket.transfer(false));
        }
    }

    /// Runs commands and sends their replies until either side ends the connection.
    async fn serve(
        &mut self,
        socket: &mut Socket<impl AsyncRead + AsyncWrite + Unpin>,
        stop: impl Future<Output = ()>,
    ) -> io::Result<()> {
        let mut stop = pin!(stop);
        loop {
            let holds_commands = self.follow_pipeline(socket);
            if self.is_closing || socket.is_at_end && !self.has_commands(socket) && !socket.has_unsent() {
                break;
            }
            self.owes_write_reply &= self.has_written || socket.has_unsent();
            let auth_left = self
                .unauthenticated_since
                .map(|since| AUTH_TIMEOUT.saturating_sub(since.elapsed()));
            let (unsent_max, input_max) = self.buffer_limits();
            let has_room = socket.out.len() < unsent_max;
            let has_work = if holds_commands {
                !socket.input.is_empty()
            } else {
                has_room && self.has_commands(socket)
            };
            let is_subscribed = has_room && !self.subscriptions.is_empty();
            if is_subscribed {
                (self.subscriptions).announce(&self.requests, &self.settings, self.version, &mut socket.out);
            }
            let is_full = !has_work && socket.input.len() >= input_max;
            let awaits_input = holds_commands || !self.has_commands(socket);
            let pipeline_timeout = awaits_input.then(|| socket.timeout()).flatten();
            let stall_timeout = self.has_server_stopped.then(|| socket.stall_timeout());
            self.count_memory(socket, 0);
            tokio::select! {
                biased;
                () = sleep_for(auth_left) => {
                    self.end_with("NOAUTH the password was not sent in time", &mut socket.out);
                }
                moved = socket.transfer(!has_work && !is_full) => moved?,
                () = ready(()), if has_work && holds_commands => self.queue_commands(&mut socket.input),
                () = ready(()), if has_work => self.run_batch(socket).await,
                () = &mut stop, if !self.has_server_stopped => self.has_server_stopped = true,
                () = ready(()), if self.has_server_stopped && !self.has_written => self.is_closing = true,
                () = sleep_for(stall_timeout) => return Err(io::ErrorKind::TimedOut.into()),
                () = sleep_for(pipeline_timeout) => {}
                () = sleep_for(is_subscribed.then_some(sentinel::POLL_INTERVAL)) => {}
                () = sleep_for(is_full.then_some(STALL_TIMEOUT)) => {
                    let text = "ERR the pipeline is too long, and the commands from here on did not run: read the replies sooner";
                    self.end_with(text, &mut socket.out);
                }
            }
        }
        (self.parser, self.transaction, self.queue, socket.input) = Default::default();
        self.open_pipeline = None;
        self.count_memory(socket, 0);
        let mut stops = self.requests.stops().subscribe();
        let stop_is_over = async {
            wait_for_stop(&mut stops).await;
            sleep(DISCARD_TIMEOUT).await;
        };
        tokio::select! {
            biased;
            sent = socket.send_rest() => sent,
            // Repeating a read does no harm, so its reply need not delay a stop.
            () = stop_is_over, if !self.owes_write_reply => Err(io::ErrorKind::TimedOut.into()),
        }
    }

    fn has_commands<S>(&self, socket: &Socket<S>) -> bool {
        !socket.input.is_empty() || self.has_parsed_commands()
    }

    fn has_parsed_commands(&self) -> bool {
        !self.reads.is_empty() || !self.scripts.is_empty() || self.held.is_some() || !self.queue.is_empty()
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
        let buffered = buffered
            + self.script_bytes
            + self.queue.memory_bytes
            + self
                .held
                .iter()
                .flatten()
                .map(Command::memory_bytes)
                .sum::<usize>();
        // A running command is copied on its way to the log.
        self.share
            .set(buffered + self.transaction.memory_bytes() + 2 * running_bytes);
    }

    fn end_with(&mut self, error: &str, out: &mut Buffer) {
        write_reply(&Reply::Error(error.to_owned()), self.version, out);
        self.is_closing = true;
    }

    async fn run_batch(&mut self, socket: &mut Socket<impl AsyncRead + AsyncWrite + Unpin>) {
        let (mut count, mut bytes) = (0, 0);
        self.pipeline.begin_batch();
        self.multi_reply = None;
        self.answer_reads(&mut socket.out).await;
        while !self.is_closing
            && (count > 0 || self.reads.is_empty() && self.scripts.is_empty())
            && !self.pipeline.are_replies_due()
            && count < BATCH_COMMANDS_MAX
            && bytes < BATCH_BYTES_MAX
            && socket.out.len() + self.writes.reply_bytes < self.buffer_limits().0
        {
            match self.next_command(&mut socket.input) {
                Ok(Some(command)) => {
                    (count, bytes) = (count + 1, bytes + command.memory_bytes());
                    self.count_memory(socket, bytes);
                    self.handle(command, count == 1, &mut socket.out).await;
                    if self.held.is_some() {
                        count -= 1;
                        break;
                    }
                    if !self.transaction.is_open() {
                        socket.boundary.handle_request();
                    }
                }
                Ok(None) if self.queue.is_complete => break,
                // Each batch waits for the disk, so take in what has arrived.
                Ok(None) if (!self.writes.is_empty() || self.scripts.len() > 1) && socket.has_input() => {}
                Ok(None) => break,
                Err(error) => {
                    self.answer_reads(&mut socket.out).await;
                    if self.reads.is_empty() && self.scripts.is_empty() {
                        self.end_with(error, &mut socket.out);
                    } else {
                        self.held = Some(Err(error));
                    }
                    break;
                }
            }
        }
        self.answer_reads(&mut socket.out).await;
        self.answer_scripts(&mut socket.out).await;
        self.end_batch(socket);
        if let Some(end) = self.replies_end {
            socket.out.truncate(end);
        }
        self.shared.commands.fetch_add(count as u64, Ordering::Relaxed);
        self.count_memory(socket, self.reads.iter().map(Command::memory_bytes).sum());
        if let Some(position) = self.first_rejection.take() {
            socket.hold_replies_from(position);
        }
        self.presence.forget_delay_if(|| {
            !self.has_commands(socket) && !self.parser.is_inside_command() && socket.reader.is_drained()
        });
        if count > 1 {
            // Commands such as `ECHO` never wait, so a long pipeline would keep this thread from other clients.
            yield_now().await;
        }
        consume_budget().await;
    }

    fn next_command(&mut self, input: &mut Buffer) -> Result<Option<Command>, &'static str> {
        match self.held.take().or_else(|| self.queue.pop()) {
            Some(command) => command.map(Some),
            None if self.queue.is_complete => Ok(None),
            None => self.parse(input),
        }
    }

    fn parse(&mut self, input: &mut Buffer) -> Result<Option<Command>, &'static str> {
        self.parser.next(input, self.unauthenticated_since.is_none())
    }

    async fn handle(&mut self, mut command: Command, is_first: bool, out: &mut Buffer) {
        self.multi_reply.take_if(|_| !self.transaction.is_open());
        let runs_now = self.unauthenticated_since.is_none() && !self.transaction.is_open();
        let is_script = runs_now && is_one_of(&[command.name()], &["EVAL", "EVALSHA"]);
        // Scripts are a batch of their own, so that the replies before and after them are sent when they are ready.
        if !is_first && is_script == self.scripts.is_empty() {
            self.held = Some(Ok(command));
            return;
        }
        if is_script {
            self.script_bytes += command.memory_bytes();
            return self.scripts.push(Arc::new(Job {
                steps: vec![self.shared.scripts.step(command)],
                watched: Vec::new(),
                protocol: self.version,
            }));
        }
        let spec = find(command.name()).filter(|_| runs_now);
        match spec.map(Spec::writes) {
            Some(false) => return self.reads.push(command),
            Some(true) => self.log_reads(),
            None => {}
        }
        if spec.is_none() || !self.reads.is_empty() {
            self.answer_reads(out).await;
        }
        if !self.reads.is_empty() || self.pipeline.are_replies_due() {
            self.held = Some(Ok(command));
            return;
        }
        if absolute_time::needs_offset(&command) && self.unauthenticated_since.is_none() {
            match self.pipeline.read(self.requests.date_offset_ms()).await {
                Ok(offset_ms) => command = absolute_time::to_log_time(command, offset_ms),
                Err(error) => {
                    self.answer_writes(out).await;
                    if self.transaction.is_open() {
                        self.transaction.fail();
                    }
                    return self.write_answer(Err(error), out);
                }
            }
        }
        if let Some(spec) = spec {
            return self.write(spec, command.words(), out).await;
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
        } else {
            return self.handle_connection_command(&name, &command.words(), out).await;
        };
        write_reply(&reply, self.version, out);
    }

    /// Answers the first of the waiting scripts.
    async fn answer_scripts(&mut self, out: &mut Buffer) {
        if self.scripts.is_empty() {
            return;
        }
        let mut jobs = std::mem::take(&mut self.scripts);
        let done = self.run_jobs(&jobs, out).await;
        self.scripts = jobs.split_off(done.len());
        if self.scripts.is_empty() {
            self.script_bytes = 0;
        }
        for done in done {
            match done {
                JobResult::Ran(reply) => out.append(reply),
                JobResult::Refused(error) => write_reply(&error, self.version, out),
            }
        }
    }

    /// Returns the results of the first jobs, of one at least, which are next for `out`.
    async fn run_jobs(&mut self, jobs: &[Arc<Job>], out: &Buffer) -> Vec<JobResult> {
        let mut submitted = jobs.len();
        let begun = self.begin_pipeline();
        let run = async {
            begun?;
            self.presence.wait_for_close().await;
            self.shared
                .scripts
                .run(jobs, &self.presence)
                .await
                .map_err(|failed| {
                    submitted = failed.submitted;
                    failed.error
                })
        };
        let done = self.pipeline.run(run).await;
        self.has_written |= done.is_ok();
        done.unwrap_or_else(|error| {
            let count = if error.is_outcome_unknown() {
                submitted
            } else {
                jobs.len()
            };
            let refuse = |_| match &error {
                RequestError::Busy { .. } => {
                    Reply::Error("TRYAGAIN the script did not get its turn in time, and had no effect".into())
                }
                error => self.reply_to(Err(error.clone()), out),
            };
            let mut replies: Vec<_> = (0..count).map(refuse).collect();
            replies.resize(jobs.len(), Reply::Error("TRYAGAIN the script has not run".into()));
            replies.into_iter().map(JobResult::Refused).collect()
        })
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

fn true_time(requests: &Requests) -> Duration {
    let clock = requests.node().clock();
    absolute_time::date(clock.now_ms(), clock.date_offset_ms())
}
