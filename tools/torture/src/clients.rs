//! Clients that read and write a few keys through all nodes, and record each request.

use crate::cluster::Address;
use crate::history::{Histories, Outcome};
use crate::redis::{Redis, Reply};
use fastrand::Rng;
use raft_sim::kv::{Answer, ClientRequest, Command};
use std::io;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, PoisonError, RwLock};
use std::thread::{JoinHandle, sleep, spawn};
use std::time::Duration;

/// Pause between two requests of a client, in microseconds. It limits the load.
const REQUEST_PAUSE_MICROS: std::ops::Range<u64> = 500..6_000;
/// Pause after a client could not connect to a node.
const RECONNECT_DELAY: Duration = Duration::from_millis(20);
/// Maximum number of times that a command with `ONCE` is sent. The nodes run it only once.
const ONCE_ATTEMPTS_MAX: u32 = 8;

/// A script that loses an addition unless it is atomic.
const ADD_SCRIPT: &str =
    "local sum = (redis.call('GET', KEYS[1]) or 0) + ARGV[1]; redis.call('SET', KEYS[1], sum); return sum";

/// The nodes to which the clients connect.
pub(crate) type Nodes = Arc<RwLock<Vec<Address>>>;

#[derive(Clone)]
pub(crate) struct SharedState {
    pub(crate) histories: Arc<Histories>,
    pub(crate) nodes: Nodes,
    pub(crate) counts: Arc<Counts>,
    stop: Arc<AtomicBool>,
}

/// Numbers of requests by outcome.
#[derive(Debug, Default)]
pub(crate) struct Counts {
    pub(crate) answered: AtomicU64,
    /// Number of answered writes.
    pub(crate) written: AtomicU64,
    /// The number of the current phase. Each call of [`Counts::begin_phase`] begins a new one.
    phase: AtomicU64,
    /// Like `written`, but only requests that began in the current phase.
    pub(crate) written_in_phase: AtomicU64,
    pub(crate) refused: AtomicU64,
    pub(crate) unknown: AtomicU64,
}

impl Counts {
    /// Sets `written_in_phase` to 0. After that, it counts only writes whose requests begin after this call.
    pub(crate) fn begin_phase(&self) {
        self.phase.fetch_add(1, Ordering::SeqCst);
        self.written_in_phase.store(0, Ordering::SeqCst);
    }
}

/// Running clients. They stop when the `Load` is dropped.
pub(crate) struct Load {
    pub(crate) shared: SharedState,
    threads: Vec<JoinHandle<()>>,
}

impl Load {
    pub(crate) fn start(nodes: Nodes, clients: u32, seed: u64) -> Self {
        let shared = SharedState {
            histories: Arc::new(Histories::new()),
            nodes,
            counts: Arc::default(),
            stop: Arc::default(),
        };
        let client = |number| {
            let mut client = Client::new(shared.clone(), number, seed);
            spawn(move || {
                while !client.shared.stop.load(Ordering::Relaxed) {
                    client.act();
                    sleep(Duration::from_micros(client.random.u64(REQUEST_PAUSE_MICROS)));
                }
            })
        };
        Self {
            threads: (1..=clients).map(client).collect(),
            shared,
        }
    }
}

impl Drop for Load {
    fn drop(&mut self) {
        self.shared.stop.store(true, Ordering::Relaxed);
        for thread in self.threads.drain(..) {
            let _ = thread.join();
        }
    }
}

/// A client. It stays connected to one node until a request fails.
pub(crate) struct Client {
    pub(crate) shared: SharedState,
    number: u32,
    random: Rng,
    connection: Option<(Address, Redis)>,
    /// Number of unique values and request ids that this client has created.
    unique_count: i64,
    /// The phase in which the current request began: see [`Counts::begin_phase`].
    phase: u64,
}

impl Client {
    pub(crate) fn new(shared: SharedState, number: u32, seed: u64) -> Self {
        Self {
            shared,
            number,
            random: Rng::with_seed(seed ^ (u64::from(number) << 32)),
            connection: None,
            unique_count: 0,
            phase: 0,
        }
    }

    /// Connects to the given node. If none is given, keeps the existing connection, or connects to a random
    /// node. Returns true if the client is connected.
    pub(crate) fn connect(&mut self, to: Option<&Address>) -> bool {
        if self.connection.is_some() && to.is_none() {
            return true;
        }
        self.connection = None;
        let address = to.cloned().or_else(|| {
            let nodes = self.shared.nodes.read().unwrap_or_else(PoisonError::into_inner);
            self.random.choice(&*nodes).cloned()
        });
        // The time limit is random. If it is long, the client also receives the late answers of a node that
        // was paused.
        let timeout = Duration::from_millis(self.random.u64(400..4_000));
        let connected = address.and_then(|address| {
            address.enter().ok()?;
            let redis = Redis::connect(address.redis, timeout).ok()?;
            Some((address, redis))
        });
        self.connection = connected;
        self.connection.is_some()
    }

    fn unique_value(&mut self) -> i64 {
        self.unique_count += 1;
        i64::from(self.number) * 1_000_000_000 + self.unique_count * 1_000
    }

    /// Runs one random operation on a random key, such as a read or a transaction.
    fn act(&mut self) {
        self.phase = self.shared.counts.phase.load(Ordering::SeqCst);
        if !self.connect(None) {
            return sleep(RECONNECT_DELAY);
        }
        let key = self.shared.histories.key(self.random.usize(..));
        match self.random.u32(..100) {
            0..35 => drop(self.get(&key)),
            35..55 => {
                let value = self.unique_value();
                let set = ["SET", &key, &value.to_string()];
                self.write(
                    Command::Set {
                        key: key.clone(),
                        value,
                    },
                    &set,
                );
            }
            55..64 => {
                let amount = self.random.i64(1..100);
                let add = ["INCRBY", &key, &amount.to_string()];
                self.write(
                    Command::Add {
                        key: key.clone(),
                        amount,
                    },
                    &add,
                );
            }
            64..72 => {
                let amount = self.random.i64(1..100);
                let add = ["EVAL", ADD_SCRIPT, "1", &key, &amount.to_string()];
                self.write(
                    Command::Add {
                        key: key.clone(),
                        amount,
                    },
                    &add,
                );
            }
            72..84 => self.replace(&key),
            84..90 => self.add_once(&key),
            90..94 => drop(self.write(Command::Delete { key: key.clone() }, &["DEL", &key])),
            _ => self.replace_by_http(&key),
        }
    }

    /// Reads a key. Returns its value, or `None` if the key does not exist or the request fails.
    pub(crate) fn get(&mut self, key: &str) -> Option<i64> {
        let request = ClientRequest::Get { key: key.to_owned() };
        match self.request(&request, &["GET", key]) {
            Outcome::Answered(Answer::Value { value, .. }) => Some(value),
            _ => None,
        }
    }

    fn write(&mut self, command: Command, words: &[&str]) -> Outcome {
        self.request(&ClientRequest::Command(command), words)
    }

    /// Sends a request, and records it with its outcome.
    fn request(&mut self, request: &ClientRequest, words: &[&str]) -> Outcome {
        let Some((address, redis)) = &mut self.connection else {
            return Outcome::Unknown("there is no connection".to_owned());
        };
        let call = self
            .shared
            .histories
            .call(self.number, address.node, request.clone());
        let reply = redis.ask(words);
        let outcome = outcome(request, reply);
        self.count(request, &outcome);
        self.shared.histories.end(call, outcome.clone());
        outcome
    }

    /// Counts an outcome. After a failed request, closes the connection, so that the next request goes to a
    /// random node.
    fn count(&mut self, request: &ClientRequest, outcome: &Outcome) {
        let counts = &self.shared.counts;
        let counter = match outcome {
            Outcome::Answered(_) => {
                if matches!(request, ClientRequest::Command(_)) {
                    counts.written.fetch_add(1, Ordering::Relaxed);
                    if self.phase == counts.phase.load(Ordering::SeqCst) {
                        counts.written_in_phase.fetch_add(1, Ordering::SeqCst);
                    }
                }
                &counts.answered
            }
            Outcome::Refused(_) | Outcome::Wrong(_) => &counts.refused,
            Outcome::Unknown(_) => &counts.unknown,
        };
        counter.fetch_add(1, Ordering::Relaxed);
        if !matches!(outcome, Outcome::Answered(_)) {
            self.connection = None;
        }
    }

    /// Compare-and-set with a transaction, which runs only if the key is unchanged since `WATCH`.
    fn replace(&mut self, key: &str) {
        let Some((_, redis)) = &mut self.connection else {
            return;
        };
        // The commands before `EXEC` are answered with `OK` or `QUEUED`. After any other reply, the
        // transaction cannot run completely.
        let succeeds = |reply: io::Result<Reply>| matches!(reply, Ok(Reply::Word(_)));
        if !succeeds(redis.ask(&["WATCH", key])) {
            self.connection = None;
            return;
        }
        let Some(old) = self.get(key) else {
            // Close the connection, because it still watches the key.
            self.connection = None;
            return;
        };
        let new = self.unique_value();
        let value = new.to_string();
        let Some((_, redis)) = &mut self.connection else {
            return;
        };
        if !succeeds(redis.ask(&["MULTI"])) || !succeeds(redis.ask(&["SET", key, &value])) {
            self.connection = None;
            return;
        }
        let key = key.to_owned();
        self.write(Command::Cas { key, old, new }, &["EXEC"]);
    }

    /// Adds a number to the value of a key. Repeats the request on other nodes until its outcome is known, at
    /// most [`ONCE_ATTEMPTS_MAX`] times.
    fn add_once(&mut self, key: &str) {
        let (amount, id) = (self.random.i64(1..100), self.unique_value().to_string());
        let node = self.connection.as_ref().map_or(0, |(address, _)| address.node);
        let request = ClientRequest::Command(Command::Add {
            key: key.to_owned(),
            amount,
        });
        let call = self.shared.histories.call(self.number, node, request.clone());
        let (mut result, amount) = (
            Outcome::Refused("it was never sent".to_owned()),
            amount.to_string(),
        );
        for _ in 0..ONCE_ATTEMPTS_MAX {
            if !self.connect(None) {
                sleep(RECONNECT_DELAY);
                continue;
            }
            let Some((_, redis)) = &mut self.connection else {
                continue;
            };
            let next = outcome(&request, redis.ask(&["ONCE", &id, "INCRBY", key, &amount]));
            self.count(&request, &next);
            match next {
                Outcome::Answered(_) | Outcome::Wrong(_) => {
                    result = next;
                    break;
                }
                // An earlier attempt may still take effect, so the outcome remains unknown.
                Outcome::Refused(_) if matches!(result, Outcome::Unknown(_)) => {}
                Outcome::Refused(_) | Outcome::Unknown(_) => result = next,
            }
        }
        self.shared.histories.end(call, result);
    }

    /// Compare-and-set by HTTP: reads a key with its `ETag`, and writes it with `If-Match`.
    fn replace_by_http(&mut self, key: &str) {
        let Some((address, _)) = &self.connection else {
            return;
        };
        let (node, url) = (
            address.node,
            format!("http://127.0.0.1:{}/v1/keys/{key}", address.http),
        );
        let timeout = Duration::from_millis(self.random.u64(400..4_000));
        let agent = crate::cluster::agent(timeout);
        let request = ClientRequest::Get { key: key.to_owned() };
        let call = self.shared.histories.call(self.number, node, request.clone());
        let answer = agent.get(&url).call().and_then(|mut response| {
            let tag = response.headers().get("ETag").and_then(|tag| tag.to_str().ok());
            let (tag, status) = (tag.map(str::to_owned), response.status().as_u16());
            Ok((status, tag, response.body_mut().read_to_string()?))
        });
        let (outcome, tag) = match answer {
            Ok((200, tag, value)) => (outcome(&request, Ok(Reply::Text(value))), tag),
            Ok((404, ..)) => (outcome(&request, Ok(Reply::Nothing)), None),
            Ok((_, _, error)) => (Outcome::Refused(error), None),
            Err(error) => (Outcome::Unknown(error.to_string()), None),
        };
        self.count(&request, &outcome);
        self.shared.histories.end(call, outcome.clone());
        let (Outcome::Answered(Answer::Value { value: old, .. }), Some(tag)) = (outcome, tag) else {
            return;
        };
        let new = self.unique_value();
        let key = key.to_owned();
        let request = ClientRequest::Command(Command::Cas {
            key: key.clone(),
            old,
            new,
        });
        let call = self.shared.histories.call(self.number, node, request.clone());
        let answer = agent.put(&url).header("If-Match", tag).send(new.to_string());
        let answer = answer
            .and_then(|mut response| Ok((response.status().as_u16(), response.body_mut().read_to_string()?)));
        let outcome = match answer {
            Ok((204, _)) => Outcome::Answered(Answer::Value { key, value: new }),
            // 412: the key has changed since it was read. 429: too many requests. 503: the node cannot run
            // the request, for example because there is no leader.
            Ok((412 | 429 | 503, error)) => Outcome::Refused(error),
            Ok((504, error)) => Outcome::Unknown(error),
            Ok((_, error)) => Outcome::Wrong(error),
            Err(error) => Outcome::Unknown(error.to_string()),
        };
        self.count(&request, &outcome);
        self.shared.histories.end(call, outcome);
    }
}

fn outcome(request: &ClientRequest, reply: io::Result<Reply>) -> Outcome {
    let reply = match reply {
        Ok(Reply::Error(error)) => return failure(error),
        Ok(reply) => reply,
        Err(error) => return Outcome::Unknown(error.to_string()),
    };
    let shown = format!("{reply:?}");
    let answer = match (request, reply) {
        (ClientRequest::Get { key }, Reply::Nothing) => Some(Answer::Missing { key: key.clone() }),
        (ClientRequest::Get { key }, Reply::Text(text)) => text.parse().ok().map(|value| {
            let key = key.clone();
            Answer::Value { key, value }
        }),
        (ClientRequest::Command(command), reply) => {
            let key = command.key().to_owned();
            match (command, reply) {
                (Command::Set { value, .. }, Reply::Word(_)) => Some(Answer::Value { key, value: *value }),
                (Command::Add { .. }, Reply::Number(value)) => Some(Answer::Value { key, value }),
                (Command::Delete { .. }, Reply::Number(count)) => {
                    let existed = count > 0;
                    Some(Answer::Deleted { key, existed })
                }
                (Command::Cas { new, .. }, Reply::List(_)) => Some(Answer::Value { key, value: *new }),
                (Command::Cas { .. }, Reply::Nothing) => {
                    return Outcome::Refused("the key has changed".to_owned());
                }
                _ => None,
            }
        }
        _ => None,
    };
    answer.map_or_else(|| Outcome::Wrong(shown), Outcome::Answered)
}

/// Returns `Refused` if the request that got this Redis error has no effect, and `Unknown` if it may still take
/// effect.
fn failure(error: String) -> Outcome {
    if error.starts_with("TRYAGAIN") {
        Outcome::Refused(error)
    } else if error.starts_with("UNKNOWN") {
        Outcome::Unknown(error)
    } else {
        // The requests of these clients are valid, so they must not cause any other error.
        Outcome::Wrong(error)
    }
}
