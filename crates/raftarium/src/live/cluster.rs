//! The running cluster behind the live page: reads what its nodes have done, and carries out the actions of
//! visitors.

use crate::commands::shell;
use crate::error::Error;
use crate::live::action::redis_command;
use crate::live::processes::{Processes, State};
use crate::live::tapes::{ReadError, Start, TapeReader, TapeUpdate, now};
use crate::nodes::client::Client;
use crate::nodes::config::Config;
use crate::output::terminal::note;
use raft_node::NodeId;
use raft_tape::LiveAction;
use raft_tape::{Chunk, Contact, Feed, FeedRequest, Place, WatchedNode};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::sleep;
use std::time::{Duration, Instant};
use tokio::task::spawn_blocking;

/// Time limit for a short request to a node on this machine. A distant node gets more time.
const LOCAL_TIMEOUT: Duration = Duration::from_millis(300);
/// Time limit for a short request to a node whose distance is not known.
const REMOTE_TIMEOUT: Duration = Duration::from_secs(2);
/// Time between two requests with the limit [`REMOTE_TIMEOUT`] to a node that does not answer. Every such request
/// delays the whole page.
const REMOTE_PROBE_INTERVAL: Duration = Duration::from_secs(30);
/// Time limit for a request whose answer can be long: the whole state of a node, or all its steps since a
/// request that was long ago.
const LONG_READ_TIMEOUT: Duration = Duration::from_secs(10);
/// Time limit for the first answer of a node after its start.
const START_TIMEOUT: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Maximum delay of the page because of a busy node, in microseconds. The page shows all nodes at the same
/// point in time, so it must wait for the node that reports last.
const BUSY_DELAY_MAX_MICROS: u64 = 1_000_000;

pub(crate) struct LiveCluster {
    /// The config file, to which operators add the nodes that join.
    file: PathBuf,
    tapes: TapeReader,
    /// `None` if the nodes were started by other programs.
    processes: Option<Processes>,
    read_states: Mutex<BTreeMap<u32, ReadState>>,
    /// The links that are cut, as sender and receiver.
    cuts: Mutex<BTreeSet<(u32, u32)>>,
}

/// How far the tape of a node was read.
#[derive(Clone, Debug, Default)]
struct ReadState {
    is_silent: bool,
    /// How long the node took to answer a short request.
    response_time: Duration,
    /// The time of the latest request with the limit [`REMOTE_TIMEOUT`].
    probed_at: Option<Instant>,
    next: Option<Place>,
    /// The chunks after `next`, read just before the node was stopped or paused.
    last: Vec<Chunk>,
    /// The reason why the node did not send its tape, although it runs.
    refusal: Option<String>,
}

impl LiveCluster {
    pub(crate) fn new(file: PathBuf, config: Config, processes: Option<Processes>) -> Self {
        Self {
            file,
            tapes: TapeReader::new(config),
            processes,
            read_states: Mutex::default(),
            cuts: Mutex::default(),
        }
    }

    fn read_states(&self) -> MutexGuard<'_, BTreeMap<u32, ReadState>> {
        self.read_states.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn cuts(&self) -> MutexGuard<'_, BTreeSet<(u32, u32)>> {
        self.cuts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Asks all nodes at the same time for what they have done since the previous request. The first request
    /// of a page returns an error if no node sent any steps, and at least one running node refused to send
    /// its tape.
    pub(crate) async fn feed(self: Arc<Self>, request: FeedRequest) -> Result<Feed, Error> {
        let asked_at = now();
        let after: BTreeMap<_, _> = request.after.into_iter().collect();
        let asked: Vec<_> = (self.node_numbers().into_iter())
            .map(|node| {
                let (cluster, after) = (self.clone(), after.get(&NodeId(node)).copied());
                spawn_blocking(move || cluster.watch(node, after))
            })
            .collect();
        let (mut nodes, mut now) = (Vec::new(), asked_at);
        for asked in asked {
            // A task fails only if it panics, which would be a bug.
            let Ok((node, until)) = asked.await else { continue };
            nodes.push(node);
            now = now.min(until.unwrap_or(now));
        }
        if after.is_empty()
            && nodes.iter().all(|node| node.pieces.is_empty())
            && let Some(refusal) = self.refusal()
        {
            return Err(Error::Node(refusal));
        }
        Ok(Feed {
            now: now.max(asked_at.saturating_sub(BUSY_DELAY_MAX_MICROS)),
            nodes,
        })
    }

    /// Returns the numbers of the nodes, including those that were added to the config file since the start.
    fn node_numbers(&self) -> Vec<u32> {
        // A file that is being edited may be invalid. The known nodes stay.
        if let Ok(newer) = Config::read(&self.file) {
            self.tapes.add_nodes(newer);
        }
        let config = self.tapes.config();
        config.nodes_by_number().iter().map(|(node, _)| *node).collect()
    }

    /// Returns which node runs but does not send its tape, and why. If there are several, returns the first.
    fn refusal(&self) -> Option<String> {
        let read_states = self.read_states();
        let mut refusals = read_states.iter();
        refusals.find_map(|(node, read_state)| Some(refused(*node, read_state.refusal.as_deref()?)))
    }

    /// Returns what a node has done after the place `after`, or in the last minute if `after` is `None`. Also
    /// returns the time up to which the node's steps are complete.
    fn watch(&self, node: u32, after: Option<Place>) -> (WatchedNode, Option<u64>) {
        let state = self
            .processes
            .as_ref()
            .and_then(|processes| processes.state(node));
        let read = if state == Some(State::Paused) {
            Err(ReadError::Silent("it is paused".to_owned()))
        } else {
            self.read(node, after)
        };
        let mut read_states = self.read_states();
        let read_state = read_states.entry(node).or_default();
        read_state.is_silent = matches!(read, Err(ReadError::Silent(_)));
        let until = read.as_ref().ok().map(|update| update.until);
        let refusal = match &read {
            Err(ReadError::Refused(why)) => Some(why.clone()),
            _ => None,
        };
        if let Some(why) = refusal.as_deref().filter(|_| refusal != read_state.refusal) {
            note(&refused(node, why));
        }
        read_state.refusal = refusal;
        let (contact, pieces) = match read {
            Ok(TapeUpdate { pieces, .. }) => {
                read_state.next = pieces.last().map(|last| last.next).or(read_state.next);
                read_state.last.clear();
                (Contact::Answers, pieces)
            }
            Err(ReadError::Refused(_)) => (Contact::Answers, Vec::new()),
            Err(error) => {
                // After a crash, the node's port closes before `Processes` notices that the process has
                // ended. So `NotRunning` also counts as ended.
                let has_ended = state == Some(State::Ended) || matches!(error, ReadError::NotRunning);
                let contact = if has_ended {
                    Contact::Ended
                } else {
                    Contact::Silent
                };
                let is_next = after.is_some() && after == read_state.next;
                let pieces = if is_next {
                    read_state.last.clone()
                } else {
                    Vec::new()
                };
                (contact, pieces)
            }
        };
        let watched = WatchedNode {
            node: NodeId(node),
            contact,
            pieces,
        };
        (watched, until)
    }

    fn read(&self, node: u32, after: Option<Place>) -> Result<TapeUpdate, ReadError> {
        let of = |read_state: &ReadState| {
            (
                read_state.is_silent,
                read_state.response_time,
                read_state.probed_at,
            )
        };
        let (was_silent, response_time, probed_at) =
            self.read_states().get(&node).map(of).unwrap_or_default();
        let start = after.map_or(Start::LastMinute, Start::After);
        let short_timeout = LOCAL_TIMEOUT
            .saturating_add(response_time.saturating_mul(4))
            .min(REMOTE_TIMEOUT);
        if after.is_some() && !was_silent {
            return self.tapes.read(node, start, short_timeout);
        }
        // First check with a short time limit that the node answers, because the request for its data has a
        // long one.
        if self.processes.is_some() {
            self.tapes.check(node, LOCAL_TIMEOUT)?;
        } else {
            let asked = Instant::now();
            let is_due = probed_at.is_none_or(|probed_at| probed_at.elapsed() > REMOTE_PROBE_INTERVAL);
            if is_due {
                self.read_states().entry(node).or_default().probed_at = Some(asked);
            }
            self.tapes
                .check(node, if is_due { REMOTE_TIMEOUT } else { short_timeout })?;
            self.read_states().entry(node).or_default().response_time = asked.elapsed();
        }
        self.tapes.read(node, start, LONG_READ_TIMEOUT)
    }

    /// Carries out an action of a visitor. If the action is a command, returns its answer.
    pub(crate) fn act(&self, action: LiveAction) -> Result<Option<String>, Error> {
        match action {
            LiveAction::Stop(node) => {
                self.read_last_chunks(node);
                self.processes()?.kill(node)?;
            }
            LiveAction::Start(node) => self.start(node)?,
            LiveAction::Pause(node) => {
                self.read_last_chunks(node);
                self.processes()?.pause(node)?;
            }
            LiveAction::Resume(node) => self.processes()?.resume(node)?,
            LiveAction::Cut(from, to) => {
                self.set_cut(from, to, true)?;
                self.cuts().insert((from, to));
            }
            LiveAction::Mend(from, to) => {
                self.cuts().remove(&(from, to));
                self.set_cut(from, to, false)?;
            }
            LiveAction::Submit { node, command } => {
                let config = self.tapes.config();
                return shell::ask_node(&config, node, &redis_command(&command)).map(Some);
            }
        }
        Ok(None)
    }

    fn processes(&self) -> Result<&Processes, Error> {
        self.processes.as_ref().ok_or_else(|| {
            Error::Node(
                "this page only watches the cluster: start, stop and pause nodes where they run, or use the page of `raftarium cluster up`"
                    .to_owned(),
            )
        })
    }

    /// Reads the latest steps of a node before it is killed or paused. The tape is only in the memory of the
    /// node's process: a kill deletes it, and a paused process cannot send it.
    fn read_last_chunks(&self, node: u32) {
        let next = self
            .read_states()
            .get(&node)
            .and_then(|read_state| read_state.next);
        let Some(next) = next else { return };
        if let Ok(TapeUpdate { pieces, .. }) = self.tapes.read(node, Start::After(next), LOCAL_TIMEOUT)
            && let Some(read_state) = self.read_states().get_mut(&node)
            && read_state.next == Some(next)
        {
            read_state.last = pieces;
        }
    }

    /// Starts a node, and waits until it answers. Then cuts its links again, because the node forgets the
    /// cuts when it stops.
    fn start(&self, node: u32) -> Result<(), Error> {
        let processes = self.processes()?;
        processes.start(node)?;
        let started = Instant::now();
        while self.tapes.check(node, LOCAL_TIMEOUT).is_err() {
            if processes.state(node) == Some(State::Ended) {
                return Err(Error::Node(format!(
                    "node {node} could not start: the terminal of `raftarium cluster up` shows why"
                )));
            }
            if started.elapsed() > START_TIMEOUT {
                return Err(Error::Node(format!(
                    "node {node} was started, but does not answer"
                )));
            }
            sleep(POLL_INTERVAL);
        }
        let cuts: Vec<_> = self
            .cuts()
            .iter()
            .filter(|(from, _)| *from == node)
            .copied()
            .collect();
        cuts.into_iter()
            .try_for_each(|(from, to)| self.set_cut(from, to, true))
    }

    fn set_cut(&self, from: u32, to: u32, cut: bool) -> Result<(), Error> {
        let config = self.tapes.config();
        let client = Client::with_timeout(&config, Duration::from_secs(2));
        config.node(to)?;
        client.post(Some(from), "/v1/cut", &json!({ "to": to, "cut": cut }))
    }
}

fn refused(node: u32, why: &str) -> String {
    format!("node {node} runs, but does not send its tape: {why}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::live::tapes::tests::fake_node;

    #[test]
    fn distant_node_is_not_shown_as_silent() {
        let config = fake_node(LOCAL_TIMEOUT * 4 / 3, |_| now());
        let cluster = LiveCluster::new(PathBuf::new(), config, None);
        let (first, _) = cluster.watch(1, None);
        assert_eq!(first.contact, Contact::Answers);
        let (second, _) = cluster.watch(1, first.pieces.last().map(|chunk| chunk.next));
        assert_eq!(second.contact, Contact::Answers);
    }
}
