//! Reads the tapes of running nodes over HTTP, and converts their times to those of this machine's clock.

use crate::nodes::client::{problem, refusal};
use crate::nodes::client_tls;
use crate::nodes::config::Config;
use raft_tape::{Chunk, Place};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use ureq::Agent;

/// Differences between two clocks that are smaller than this are ignored, in microseconds.
const CLOCK_TOLERANCE_MICROS: u64 = 5_000;
/// If a node's clock differs from its last measurement by more than this, it is measured again. For example,
/// a node's clock stands still while its machine sleeps. In microseconds.
const CLOCK_JUMP_MICROS: u64 = 2_000_000;
/// Maximum size of an answer, in bytes. A node sends at most 16 MiB at once, unless a single state is larger.
const ANSWER_BYTES_MAX: u64 = 1 << 30;
/// Maximum number of measurements of a clock that seems to differ from this machine's.
const CLOCK_MEASUREMENTS_MAX: u32 = 3;
/// Header with a time in microseconds since 1970, on the node's clock. The answer contains all steps until
/// this time. It is the current time, or an earlier one if the node is busy.
const NOW_HEADER: &str = "x-now";
const HAS_MORE_HEADER: &str = "x-more";

/// The place on a tape where a reader starts.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Start {
    /// The oldest step that the node still has.
    Beginning,
    LastMinute,
    After(Place),
}

impl Start {
    fn request(self) -> Value {
        match self {
            // For an unknown place, a node sends its whole tape. The default place is unknown, because it is
            // in run 0, and a node counts its runs from 1.
            Self::Beginning => json!({ "after": Place::default() }),
            Self::LastMinute => json!({ "seconds": 60 }),
            Self::After(position) => json!({ "after": position }),
        }
    }
}

/// The reason why a tape could not be read.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ReadError {
    /// No program listens at the node's address.
    #[error("it is not running")]
    NotRunning,
    #[error("it does not answer: {0}")]
    Silent(String),
    /// The node runs, but did not send its tape.
    #[error("{0}")]
    Refused(String),
}

impl From<ureq::Error> for ReadError {
    fn from(error: ureq::Error) -> Self {
        match error {
            ureq::Error::Io(error) if error.kind() == ErrorKind::ConnectionRefused => Self::NotRunning,
            error => Self::Silent(problem(error)),
        }
    }
}

/// Reads the tapes of a cluster's nodes.
pub(crate) struct TapeReader {
    config: Mutex<Arc<Config>>,
    agent: Agent,
    clocks: Mutex<BTreeMap<u32, Clock>>,
}

/// The clock of a node, compared with this machine's. It is measured once in each run of the node, and again
/// only after a change of more than [`CLOCK_JUMP_MICROS`], because each measurement makes the node's times jump.
#[derive(Clone, Copy, Debug)]
struct Clock {
    run: u64,
    /// How far the node's clock is ahead of this machine's, in microseconds. Negative if it is behind.
    offset: i64,
}

/// What a node has done since an earlier reading.
#[derive(Clone, Debug)]
pub(crate) struct TapeUpdate {
    pub(crate) pieces: Vec<Chunk>,
    /// The chunks contain all steps until this time, in microseconds since 1970.
    pub(crate) until: u64,
}

/// The answer to one request. Its times are those of the node's clock.
struct Answer {
    update: TapeUpdate,
    /// True if the answer does not contain all new steps, because it would be too long. The next request gets
    /// more of them.
    has_more: bool,
    /// This machine's time just before the request and just after the answer.
    requested_at: u64,
    answered_at: u64,
}

impl Answer {
    /// Returns how far the node's clock is ahead of this machine's, beyond the known `offset`, in microseconds.
    fn offset_error(&self, offset: i64) -> i64 {
        let node_time = |time: u64| time.saturating_add_signed(offset);
        clock_difference(
            node_time(self.requested_at),
            node_time(self.answered_at),
            self.update.until,
        )
    }
}

impl TapeReader {
    pub(crate) fn new(config: Config) -> Self {
        let settings = Agent::config_builder()
            .http_status_as_error(false)
            .max_redirects(0)
            .tls_config(client_tls::for_http(&config))
            // Ignore the proxy in the environment variables. It is for websites.
            .proxy(None);
        Self {
            config: Mutex::new(Arc::new(config)),
            agent: settings.build().new_agent(),
            clocks: Mutex::default(),
        }
    }

    pub(crate) fn config(&self) -> Arc<Config> {
        Arc::clone(&self.config.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Adds the nodes of a newer config that are not known yet.
    pub(crate) fn add_nodes(&self, newer: Config) {
        let mut config = self.config.lock().unwrap_or_else(PoisonError::into_inner);
        for (name, node_config) in newer.nodes {
            Arc::make_mut(&mut config)
                .nodes
                .entry(name)
                .or_insert(node_config);
        }
    }

    /// Returns everything on the tape of a node from `start` on. `limit` is the time limit for connecting,
    /// and then for each wait for more data.
    pub(crate) fn read(&self, node: u32, start: Start, limit: Duration) -> Result<TapeUpdate, ReadError> {
        let mut answer = self.ask(node, start, limit)?;
        let mut chunks = std::mem::take(&mut answer.update.pieces);
        while answer.has_more
            && let Some(last) = chunks.last()
        {
            answer = self.ask(node, Start::After(last.next), limit)?;
            chunks.append(&mut answer.update.pieces);
        }
        let mut update = TapeUpdate {
            pieces: chunks,
            until: answer.update.until,
        };
        let known = self.clock(node);
        let run = update.pieces.last().map(|last| last.life.run);
        let offset = match known.filter(|clock| run.is_none_or(|run| run == clock.run)) {
            Some(clock) if answer.offset_error(clock.offset).unsigned_abs() <= CLOCK_JUMP_MICROS => {
                clock.offset
            }
            known => self.measure_clock(node, &mut update, known, limit)?,
        };
        let shift = |time: u64| time.saturating_add_signed(offset.saturating_neg());
        for chunk in &mut update.pieces {
            chunk.life.epoch = shift(chunk.life.epoch);
        }
        update.until = shift(update.until);
        Ok(update)
    }

    /// Measures with short requests how far a node's clock is ahead of this machine's, in microseconds. Adds
    /// the steps in the answers to `update`. `known` is an earlier measurement that seems to be wrong.
    fn measure_clock(
        &self,
        node: u32,
        update: &mut TapeUpdate,
        known: Option<Clock>,
        limit: Duration,
    ) -> Result<i64, ReadError> {
        let (mut offset, before) = (i64::MIN, update.until);
        for _ in 0..CLOCK_MEASUREMENTS_MAX {
            let Some(last) = update.pieces.last() else {
                return Ok(known.map_or(0, |clock| clock.offset));
            };
            let mut answer = self.ask(node, Start::After(last.next), limit)?;
            update.pieces.append(&mut answer.update.pieces);
            update.until = answer.update.until;
            // Keep the greatest difference: a busy node reports an earlier time than its clock shows, but
            // never a later one.
            offset = offset.max(answer.offset_error(0));
            if offset == 0 {
                break;
            }
        }
        // A node that is busy for long reports the same time again and again. Its clock has not changed.
        if let Some(known) = known
            && (update.until == before || offset.abs_diff(known.offset) <= CLOCK_JUMP_MICROS)
        {
            return Ok(known.offset);
        }
        let run = update.pieces.last().map_or(0, |last| last.life.run);
        let mut clocks = self.clocks.lock().unwrap_or_else(PoisonError::into_inner);
        clocks.insert(node, Clock { run, offset });
        Ok(offset)
    }

    fn clock(&self, node: u32) -> Option<Clock> {
        let clocks = self.clocks.lock().unwrap_or_else(PoisonError::into_inner);
        clocks.get(&node).copied()
    }

    /// Checks that a node answers requests.
    pub(crate) fn check(&self, node: u32, limit: Duration) -> Result<(), ReadError> {
        let request = self.agent.get(self.address(node, "/livez")?).config();
        let request = request.timeout_connect(Some(limit)).timeout_per_read(Some(limit));
        request.build().call()?;
        Ok(())
    }

    fn ask(&self, node: u32, start: Start, limit: Duration) -> Result<Answer, ReadError> {
        let mut request = self
            .agent
            .post(self.address(node, "/v1/tape")?)
            .header("Content-Type", "application/json");
        if let Some((name, value)) = self.config().authorization() {
            request = request.header(name, value);
        }
        // There is no limit for the whole request, because an answer can be long and the connection slow.
        let request = request.config().timeout_connect(Some(limit));
        let request = request.timeout_per_read(Some(limit)).build();
        let requested_at = now();
        let mut response = request.send(start.request().to_string())?;
        let answered_at = now();
        if !response.status().is_success() {
            return Err(ReadError::Refused(refusal(response)));
        }
        let header = |name| response.headers().get(name)?.to_str().ok();
        let has_more = header(HAS_MORE_HEADER) == Some("true");
        let until = header(NOW_HEADER)
            .and_then(|until| until.parse().ok())
            .unwrap_or(requested_at);
        let bytes = response
            .body_mut()
            .with_config()
            .limit(ANSWER_BYTES_MAX)
            .read_to_vec()?;
        let chunks = Chunk::decode_all(&bytes).map_err(|error| ReadError::Refused(error.to_string()))?;
        Ok(Answer {
            update: TapeUpdate {
                pieces: chunks,
                until,
            },
            has_more,
            requested_at,
            answered_at,
        })
    }

    fn address(&self, node: u32, path: &str) -> Result<String, ReadError> {
        let config = self.config();
        let node_config = config.node(node).ok();
        let address = node_config.and_then(|node_config| node_config.http.as_ref());
        let address = address
            .ok_or_else(|| ReadError::Refused("the config file has no address for HTTP there".to_owned()))?;
        client_tls::authority(&config).map_err(|error| ReadError::Refused(error.to_string()))?;
        Ok(config.url(address, path))
    }
}

/// Returns this machine's time in microseconds since 1970.
pub(crate) fn now() -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(now.as_micros()).unwrap_or(u64::MAX)
}

/// Returns how far a node's clock is ahead of this machine's, in microseconds. `node_time` is the node's time at
/// some moment between `requested_at` and `answered_at`. Returns 0 if the duration of the request can explain the
/// difference.
fn clock_difference(requested_at: u64, answered_at: u64, node_time: u64) -> i64 {
    let half = answered_at.saturating_sub(requested_at) / 2;
    let offset = node_time.checked_signed_diff(requested_at + half).unwrap_or(0);
    if offset.unsigned_abs() < CLOCK_TOLERANCE_MICROS + half {
        0
    } else {
        offset
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use raft_node::NodeId;
    use raft_node::raft::Instant as NodeTime;
    use raft_tape::Life;
    use std::io::{BufRead, BufReader, Read, Write};
    use std::net::{TcpListener, TcpStream};
    use std::thread;

    const READ_TIMEOUT: Duration = Duration::from_secs(2);
    const HOUR_MICROS: u64 = 3_600_000_000;

    /// Reads a request. Returns `false` if the connection has ended.
    fn read_request(reader: &mut BufReader<TcpStream>) -> bool {
        let (mut line, mut length) = (String::new(), 0);
        loop {
            line.clear();
            if reader.read_line(&mut line).unwrap_or(0) == 0 {
                return false;
            }
            if let Some((name, value)) = line.split_once(':')
                && name.eq_ignore_ascii_case("content-length")
            {
                length = value.trim().parse().unwrap();
            }
            if line.trim().is_empty() {
                return reader.read_exact(&mut vec![0; length]).is_ok();
            }
        }
    }

    /// Describes a cluster whose only node is a server on this machine. `answer` gets the number of the
    /// request, counted from 0, and returns the time in the header. The server waits for `pause` before each
    /// of the two halves of its answer.
    pub(in crate::live) fn fake_node(
        pause: Duration,
        answer: impl Fn(u64) -> u64 + Send + 'static,
    ) -> Config {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let mut config = Config::local(1, 20_000, 1_000).unwrap();
        let node_config = config.nodes.get_mut("1").unwrap();
        node_config.http = Some(listener.local_addr().unwrap().to_string());
        thread::spawn(move || {
            let mut requests = 0;
            for stream in listener.incoming() {
                let mut reader = BufReader::new(stream.unwrap());
                while read_request(&mut reader) {
                    let body = Chunk::encode_all(&[chunk(requests)]);
                    let (length, until) = (body.len(), answer(requests));
                    requests += 1;
                    let head =
                        format!("HTTP/1.1 200 OK\r\nContent-Length: {length}\r\nx-now: {until}\r\n\r\n");
                    let (first, second) = body.split_at(length / 2);
                    for part in [[head.as_bytes(), first].concat(), second.to_vec()] {
                        thread::sleep(pause);
                        if reader.get_mut().write_all(&part).is_err() {
                            break;
                        }
                    }
                }
            }
        });
        config
    }

    /// A chunk without steps of a node that started in 1970.
    fn chunk(byte: u64) -> Chunk {
        Chunk {
            life: Life {
                node: NodeId(1),
                run: 1,
                epoch: 0,
            },
            state: None,
            since: NodeTime::ZERO,
            steps: Vec::new(),
            next: Place {
                run: 1,
                part: 0,
                byte,
            },
        }
    }

    #[test]
    fn clock_is_measured_again_after_the_machine_has_slept() {
        let behind = |request| if request < 3 { 0 } else { HOUR_MICROS };
        let reader = TapeReader::new(fake_node(Duration::ZERO, move |request| now() - behind(request)));
        let read = |start| {
            let update = reader.read(1, start, READ_TIMEOUT).unwrap();
            (
                now().abs_diff(update.until),
                update.pieces.last().unwrap().clone(),
            )
        };
        let (differs, first) = read(Start::LastMinute);
        assert!(differs < HOUR_MICROS / 2 && first.life.epoch == 0);
        read(Start::After(first.next));
        for _ in 0..2 {
            let (differs, chunk) = read(Start::After(first.next));
            assert!(differs < HOUR_MICROS / 2, "{differs} µs");
            assert!(chunk.life.epoch.abs_diff(HOUR_MICROS) < HOUR_MICROS / 2);
        }
    }

    #[test]
    fn clock_of_a_busy_node_is_not_measured_again() {
        let frozen = now();
        let time = move |request| if request < 3 { now() } else { frozen - HOUR_MICROS };
        let reader = TapeReader::new(fake_node(Duration::ZERO, time));
        let read = || reader.read(1, Start::LastMinute, READ_TIMEOUT).unwrap();
        read();
        read();
        for _ in 0..2 {
            let update = read();
            assert_eq!(
                (update.until, update.pieces[0].life.epoch),
                (frozen - HOUR_MICROS, 0)
            );
        }
    }

    #[test]
    fn slow_answer_is_read_to_its_end() {
        let pause = Duration::from_millis(1_000);
        let reader = TapeReader::new(fake_node(pause, |_| now()));
        let limit = Duration::from_millis(1_800);
        assert!(reader.read(1, Start::LastMinute, limit).is_ok());
    }

    #[test]
    fn clock_difference_within_measurement_error_is_ignored() {
        assert_eq!(clock_difference(1_000_000, 1_002_000, 1_006_999), 0);
        assert_eq!(clock_difference(1_000_000, 1_002_000, 1_007_000), 6_000);
        assert_eq!(clock_difference(1_000_000, 1_002_000, 501_000), -500_000);
        assert_eq!(clock_difference(1_000_000, 1_200_000, 1_200_000), 0);
    }
}
