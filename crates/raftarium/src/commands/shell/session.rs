//! The shell's connection to a node of the cluster. If this node stops, the shell connects to another one.

use crate::commands::shell::connection::{Connection, Connector};
use crate::error::Error;
use crate::nodes::config::Config;
use crate::output::terminal::note;
use raft_node::kv;
use redis::{Cmd, InfoDict, Value};
use std::time::{SystemTime, UNIX_EPOCH};

pub(super) struct Session {
    /// The numbers of the nodes, and their addresses for Redis clients.
    nodes: Vec<(u32, String)>,
    connector: Connector,
    /// The position in `nodes` of the current node, which receives the commands.
    position: usize,
    connection: Option<Connection>,
    /// True from `WATCH` or `MULTI` to the end of the transaction. The node forgets a transaction when the
    /// connection is lost.
    in_transaction: bool,
    /// The start time of this shell, in nanoseconds since 1970. It makes the ids of the shell's writes
    /// unique.
    started: u128,
    writes: u64,
}

impl Session {
    pub(super) fn new(config: &Config, first: Option<u32>) -> Result<Self, Error> {
        let nodes = config.nodes_by_number().into_iter();
        let nodes: Vec<_> = nodes
            .filter_map(|(node, node_config)| Some((node, node_config.redis.clone()?)))
            .collect();
        if let Some(first) = first {
            config.node(first)?;
        }
        let position = first.map_or(Some(0), |first| nodes.iter().position(|(node, _)| *node == first));
        let position = position.filter(|position| *position < nodes.len()).ok_or_else(|| {
            Error::Usage(
                "the config file has no address for Redis clients there: add `redis = \"HOST:PORT\"` to the node"
                    .to_owned(),
            )
        })?;
        Ok(Self {
            nodes,
            connector: Connector::new(config)?,
            position,
            connection: None,
            in_transaction: false,
            started: SystemTime::now()
                .duration_since(UNIX_EPOCH)
                .unwrap_or_default()
                .as_nanos(),
            writes: 0,
        })
    }

    /// Returns the number of the node that receives the commands.
    pub(super) fn node(&self) -> u32 {
        self.nodes[self.position].0
    }

    /// Sends a command to the current node, and returns the answer. If this node cannot answer, tries the
    /// others one by one, except in a transaction.
    pub(super) fn ask(&mut self, words: &[Vec<u8>]) -> Result<Value, Error> {
        let write = kv::find(&words[0]).filter(|spec| spec.writes() && !self.in_transaction);
        if write.is_some_and(kv::Spec::only_deletes) && self.is_half_full() {
            // The id would take more room than a small key frees. Without one, the delete must not be repeated.
            match self.send(Cmd::new().arg(words)) {
                Ok(Value::ServerError(error)) if error.code() == "TRYAGAIN" => {}
                Ok(answer) => return Ok(answer),
                Err(problem) => {
                    self.connection = None;
                    let node = self.node();
                    return Err(Error::Node(format!(
                        "node {node}: {problem}; it is unknown whether the command has run"
                    )));
                }
            }
        }
        self.ask_any_node(words, write.is_some())
    }

    fn is_half_full(&mut self) -> bool {
        let info = self.ask_any_node(&[b"INFO".into(), b"memory".into()], false).ok();
        let info = info.and_then(|info| redis::from_redis_value::<InfoDict>(info).ok());
        info.is_some_and(|info| {
            info.get::<u64>("used_memory") > info.get::<u64>("maxmemory").map(|quota| quota / 2)
        })
    }

    fn ask_any_node(&mut self, words: &[Vec<u8>], has_id: bool) -> Result<Value, Error> {
        let name = words[0].to_ascii_uppercase();
        let mut command = Cmd::new();
        if has_id {
            // A write with an id runs only once, even if it is sent several times.
            self.writes += 1;
            let id = format!("shell-{}-{}-{}", std::process::id(), self.started, self.writes);
            command.arg("ONCE").arg(id);
        }
        command.arg(words);
        let (first, mut problems, mut last) = (self.node(), Vec::new(), None);
        // Try the current node first, and again after all other nodes. If it was restarted since the last
        // command, the old connection fails, but a new connection works.
        for _ in 0..=self.nodes.len() {
            let problem = match self.send(&command) {
                Ok(answer) if self.in_transaction || !should_try_another_node(&answer) => {
                    if self.node() != first && !problems.is_empty() {
                        note(&format!("{}; node {} answers", problems.join("; "), self.node()));
                    }
                    self.track_transaction(&name, &answer);
                    return Ok(answer);
                }
                Ok(answer) => {
                    let Value::ServerError(error) = &answer else {
                        return Ok(answer);
                    };
                    let problem = error.details().unwrap_or_default().to_owned();
                    last = Some(answer);
                    problem
                }
                Err(problem) => problem,
            };
            let problem = format!("node {}: {problem}", self.node());
            self.connection = None;
            if std::mem::take(&mut self.in_transaction) {
                let outcome = if name == b"EXEC" {
                    "it is unknown whether the transaction has run"
                } else {
                    "the transaction was not run: begin it again"
                };
                return Err(Error::Node(format!("{problem}; {outcome}")));
            }
            self.position = (self.position + 1) % self.nodes.len();
            if !problems.contains(&problem) {
                problems.push(problem);
            }
        }
        last.ok_or_else(|| {
            Error::Node(format!(
                "no node answers ({}). Start the cluster with `raftarium cluster up`, or name its config file with -c",
                problems.join("; ")
            ))
        })
    }

    /// Sends a command to the current node.
    fn send(&mut self, command: &Cmd) -> Result<Value, String> {
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => self.connector.connect(&self.nodes[self.position].1)?,
        };
        let answer = connection.ask(command);
        self.connection = Some(connection);
        answer
    }

    pub(super) const fn is_in_transaction(&self) -> bool {
        self.in_transaction
    }

    fn track_transaction(&mut self, name: &[u8], answer: &Value) {
        let failed = matches!(answer, Value::ServerError(_));
        match name {
            b"WATCH" | b"MULTI" if !failed => self.in_transaction = true,
            b"EXEC" | b"DISCARD" | b"RESET" => self.in_transaction = false,
            _ => {}
        }
    }
}

/// Returns true if the command should be sent to another node, because the node that answered is paused,
/// knows no leader or does not know the outcome. Sending a write again is safe, because its id ensures that
/// it runs only once.
fn should_try_another_node(answer: &Value) -> bool {
    matches!(answer, Value::ServerError(error) if ["TRYAGAIN", "UNKNOWN"].contains(&error.code()))
}
