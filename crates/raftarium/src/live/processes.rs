//! The processes of a cluster's nodes on this machine: starts, stops and pauses them.

use crate::error::Error;
use crate::interrupt::Stop;
use crate::nodes::config::Config;
use crate::output::quote;
use crate::output::terminal::note;
use std::collections::BTreeMap;
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// A node that does not stop within this time is killed, which loses no data. It may wait 25 s for a pipeline.
const STOP_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// After all processes have ended, how often to check whether another program runs a node.
const EXTERNAL_NODE_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The processes of a cluster, one for each node. Clones share them.
#[derive(Clone)]
pub(crate) struct Processes(Arc<Shared>);

struct Shared {
    /// The file that describes the cluster.
    config: PathBuf,
    /// The address of each node for HTTP, or for Raft messages if it has none for HTTP.
    addresses: Vec<String>,
    nodes: Mutex<BTreeMap<u32, Process>>,
}

enum Process {
    /// [`Processes::run`] will start it.
    StartRequested,
    Running(Child),
    Paused(Child),
    /// Stopped on request.
    Stopped,
    /// Ended unexpectedly, could not start, or is no longer a member.
    Failed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum State {
    Running,
    Paused,
    Ended,
}

impl Processes {
    /// Prepares the processes. [`Processes::run`] starts them, except those of `removed` nodes.
    pub(crate) fn new(path: PathBuf, config: &Config, removed: &[u32]) -> Self {
        let node_configs = config.nodes_by_number();
        let addresses = node_configs
            .iter()
            .map(|(_, node_config)| node_config.http.as_ref().unwrap_or(&node_config.raft).clone())
            .collect();
        let process = |node| {
            if removed.contains(node) {
                Process::Failed
            } else {
                Process::StartRequested
            }
        };
        let nodes = node_configs
            .iter()
            .map(|(node, _)| (*node, process(node)))
            .collect();
        Self(Arc::new(Shared {
            config: path,
            addresses,
            nodes: Mutex::new(nodes),
        }))
    }

    fn nodes(&self) -> MutexGuard<'_, BTreeMap<u32, Process>> {
        self.0.nodes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Starts the nodes, and restarts stopped ones on request. When `stop` is set, stops all nodes. Returns
    /// an error if every node has ended unexpectedly, and no other program runs one of them.
    pub(crate) fn run(&self, stop: &Stop) -> Result<(), Error> {
        while !stop.is_set() {
            let mut nodes = self.nodes();
            for (node, process) in nodes.iter_mut() {
                self.update(*node, process);
            }
            let have_failed = nodes.values().all(|process| matches!(process, Process::Failed));
            drop(nodes);
            if have_failed {
                if !self.any_runs_externally() {
                    return Err(Error::Node("every node has ended: see above".to_owned()));
                }
                sleep(EXTERNAL_NODE_POLL_INTERVAL);
            }
            sleep(POLL_INTERVAL);
        }
        self.stop_all();
        Ok(())
    }

    /// Returns `true` if a program listens at the address of at least one node. This happens if the user
    /// started the node with `raftarium node`.
    fn any_runs_externally(&self) -> bool {
        let listens = |address: &String| TcpStream::connect(address).is_ok();
        self.0.addresses.iter().any(listens)
    }

    /// Starts the process if that was requested. Reports a process that cannot start or has ended.
    fn update(&self, node: u32, process: &mut Process) {
        let problem = match process {
            Process::StartRequested => match self.spawn(node) {
                Ok(child) => {
                    *process = Process::Running(child);
                    return;
                }
                Err(error) => format!("node {node} cannot start: {error}"),
            },
            Process::Running(child) | Process::Paused(child) => match child.try_wait() {
                Ok(Some(status)) if status.code() == Some(Error::DATA_EXIT_STATUS.into()) => {
                    format!(
                        "node {node} has ended ({status}), and a restart alone does not help: see its error above"
                    )
                }
                Ok(Some(status)) => format!(
                    "node {node} has ended ({status}). Start it again with: raftarium node -c {} -n {node}",
                    quote::path(&self.0.config)
                ),
                Ok(None) | Err(_) => return,
            },
            Process::Stopped | Process::Failed => return,
        };
        note(&problem);
        *process = Process::Failed;
    }

    fn spawn(&self, node: u32) -> std::io::Result<Child> {
        let mut command = Command::new(std::env::current_exe()?);
        command
            .args(["node", "--with-input", "--faults", "--node", &node.to_string()])
            .arg("--cluster")
            .arg(&self.0.config);
        // The pipe closes however this process ends, and the node then stops.
        command.stdin(Stdio::piped());
        // Each node has its own process group, so Ctrl-C reaches only this process, which then stops the nodes.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        command.spawn()
    }

    /// Returns the state of a node's process. `None` if there is no such node.
    pub(crate) fn state(&self, node: u32) -> Option<State> {
        Some(match self.nodes().get(&node)? {
            Process::StartRequested | Process::Running(_) => State::Running,
            Process::Paused(_) => State::Paused,
            Process::Stopped | Process::Failed => State::Ended,
        })
    }

    /// Asks [`Processes::run`] to start a node.
    pub(crate) fn start(&self, node: u32) -> Result<(), Error> {
        self.change(node, |process| match process {
            Process::Stopped | Process::Failed => Ok(Process::StartRequested),
            running => Err((running, "is already running")),
        })
    }

    /// Kills a node, as `kill -9` does.
    pub(crate) fn kill(&self, node: u32) -> Result<(), Error> {
        self.change(node, |process| match process {
            Process::Running(mut child) | Process::Paused(mut child) => {
                let _ = child.kill();
                let _ = child.wait();
                Ok(Process::Stopped)
            }
            other => Err((other, "is not running")),
        })
    }

    /// Pauses the process of a node: it does nothing until it is resumed, but keeps its connections.
    pub(crate) fn pause(&self, node: u32) -> Result<(), Error> {
        self.change(node, |process| match process {
            Process::Running(child) if signal(&child, Signal::Pause) => Ok(Process::Paused(child)),
            Process::Running(child) => Err((Process::Running(child), "cannot be paused on this system")),
            other => Err((other, "is not running")),
        })
    }

    pub(crate) fn resume(&self, node: u32) -> Result<(), Error> {
        self.change(node, |process| match process {
            Process::Paused(child) => {
                signal(&child, Signal::Resume);
                Ok(Process::Running(child))
            }
            other => Err((other, "is not paused")),
        })
    }

    /// Replaces the state of a node's process with the result of `change`. If the change is impossible,
    /// `change` returns the old state and the reason.
    fn change(
        &self,
        node: u32,
        change: impl FnOnce(Process) -> Result<Process, (Process, &'static str)>,
    ) -> Result<(), Error> {
        let mut nodes = self.nodes();
        let process = nodes
            .get_mut(&node)
            .ok_or_else(|| Error::Usage(format!("node {node} was not started by `raftarium cluster up`")))?;
        let (changed, result) = match change(std::mem::replace(process, Process::Failed)) {
            Ok(changed) => (changed, Ok(())),
            Err((unchanged, why)) => (unchanged, Err(Error::Node(format!("node {node} {why}")))),
        };
        *process = changed;
        result
    }

    /// Stops all nodes at once, so that none is left to start an election.
    fn stop_all(&self) {
        let mut children: Vec<_> = self
            .nodes()
            .iter_mut()
            .filter_map(
                |(node, process)| match std::mem::replace(process, Process::Stopped) {
                    Process::Running(child) => Some((*node, child)),
                    Process::Paused(child) => {
                        signal(&child, Signal::Resume);
                        Some((*node, child))
                    }
                    Process::StartRequested | Process::Stopped | Process::Failed => None,
                },
            )
            .collect();
        for (_, child) in &mut children {
            drop(child.stdin.take());
        }
        for (node, mut child) in children {
            let started = Instant::now();
            while matches!(child.try_wait(), Ok(None)) {
                if started.elapsed() > STOP_TIMEOUT {
                    note(&format!("node {node} does not stop: it is killed"));
                    let _ = child.kill();
                    let _ = child.wait();
                }
                sleep(POLL_INTERVAL);
            }
        }
    }
}

#[derive(Clone, Copy)]
enum Signal {
    Pause,
    Resume,
}

/// Sends a signal to a process. Returns `false` if that fails.
#[cfg(unix)]
fn signal(child: &Child, signal: Signal) -> bool {
    use rustix::process::{Pid, Signal as System, kill_process};
    let signal = match signal {
        Signal::Pause => System::STOP,
        Signal::Resume => System::CONT,
    };
    kill_process(Pid::from_child(child), signal).is_ok()
}

#[cfg(not(unix))]
fn signal(_: &Child, _: Signal) -> bool {
    false
}
