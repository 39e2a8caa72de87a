//! Tests with real nodes as processes: the commands of clients and operators, faults, and the live page. All
//! traffic stays on 127.0.0.1.

mod backup;
mod client_tls;
mod clients;
#[cfg(unix)]
mod cluster_up;
#[cfg(unix)]
mod crashes;
#[cfg(unix)]
mod deployment;
#[cfg(unix)]
mod encryption;
mod founding;
#[cfg(unix)]
mod incidents;
#[cfg(unix)]
mod live_page;
mod log_lines;
mod many_clients;
mod mistakes;
mod operators;
#[cfg(unix)]
mod orderly_restart;
mod outage;
#[cfg(unix)]
mod page;
mod quota;
#[cfg(all(unix, feature = "scripts"))]
mod recipes;
mod recovery;
mod released;
mod shell;
#[cfg(target_os = "linux")]
mod slow_disks;
#[cfg(target_os = "linux")]
mod tapes;
#[cfg(target_os = "linux")]
mod terminal;
#[cfg(all(feature = "grpc", feature = "zeromq"))]
mod transports;
#[path = "../support/wait.rs"]
mod wait;
#[cfg(not(any(feature = "grpc", feature = "scripts", feature = "zeromq")))]
mod without_features;

use std::fs::{self, File};
use std::io::Write;
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::{Child, Command, Output, Stdio};
use std::time::Duration;

const STEP_TIMEOUT: Duration = Duration::from_secs(30);
/// With this setting, a leader outlasts a stall of the machine.
const STABLE_TIMEOUT: &str = "election_timeout_ms = 1500";
/// A single node cannot lose its majority, so a longer timeout would only delay its start.
const SINGLE_NODE_TIMEOUT: &str = "election_timeout_ms = 200";

/// The result of running the program.
#[derive(Debug)]
struct CommandOutput {
    status: Option<i32>,
    out: String,
    err: String,
}

impl From<Output> for CommandOutput {
    fn from(output: Output) -> Self {
        let text = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).into_owned();
        Self {
            status: output.status.code(),
            out: text(output.stdout),
            err: text(output.stderr),
        }
    }
}

/// Checks that a command has failed, and that its error has all of these parts.
#[track_caller]
fn assert_refused(ran: &CommandOutput, parts: &[&str]) {
    assert_eq!(ran.status, Some(2), "{ran:?}");
    for part in parts {
        assert!(ran.err.contains(part), "{part:?} is missing: {ran:?}");
    }
    assert!(!ran.err.contains("   "), "a run of spaces: {ran:?}");
}

#[track_caller]
fn assert_done(ran: &CommandOutput) {
    assert_eq!((ran.status, &ran.err[..]), (Some(0), ""), "{ran:?}");
}

/// A cluster of real processes, with a directory of its own.
struct Cluster {
    directory: PathBuf,
    /// The ports of each node: for the other nodes, for Redis clients, for HTTP clients.
    ports: Vec<[u16; 3]>,
    running: Vec<Option<Child>>,
    /// A library that replaces functions of the system in the nodes.
    preloaded: Option<PathBuf>,
}

impl Cluster {
    /// Starts a cluster, and waits until it has a leader.
    fn start(name: &str, count: usize) -> Self {
        Self::start_with(name, count, "")
    }

    fn start_with(name: &str, count: usize, settings: &str) -> Self {
        let mut cluster = Self::configured(name, count, settings);
        (1..=count).for_each(|node| cluster.start_node(node));
        cluster.wait_until_ready();
        cluster
    }

    /// Writes the description of a cluster without starting its nodes. `settings` contains additional lines
    /// for the description.
    fn configured(name: &str, count: usize, settings: &str) -> Self {
        let timeout = if count == 1 {
            SINGLE_NODE_TIMEOUT
        } else {
            STABLE_TIMEOUT
        };
        let settings = format!("{timeout}\nheartbeat_interval_ms = 40\n{settings}");
        let (directory, ports) = describe(&format!("operations-{name}"), count, &settings);
        Self {
            directory,
            running: ports.iter().map(|_| None).collect(),
            ports,
            preloaded: None,
        }
    }

    fn start_node(&mut self, node: usize) {
        self.start_node_with(node, "cluster.toml");
    }

    /// Starts a node with another config file in the cluster's directory.
    fn start_node_with(&mut self, node: usize, file: &str) {
        self.start_node_with_options(node, file, "");
    }

    fn start_node_with_options(&mut self, node: usize, file: &str, options: &str) {
        let node_log = File::create(self.directory.join(format!("{node}.txt"))).unwrap();
        let mut command = self.command_with(file, &format!("node --with-parent -n {node} {options}"));
        command.envs(self.preloaded.iter().map(|library| ("LD_PRELOAD", library)));
        self.running[node - 1] = Some(command.stderr(node_log).spawn().unwrap());
    }

    /// Kills a node as `kill -9` does.
    fn kill(&mut self, node: usize) {
        let mut child = self.running[node - 1].take().unwrap();
        child.kill().unwrap();
        child.wait().unwrap();
    }

    /// Waits until a node accepts connections from other nodes.
    fn wait_until_listening(&self, node: usize) {
        let address = ("127.0.0.1", self.ports[node - 1][0]);
        self.wait_for("the node to listen", || TcpStream::connect(address).is_ok());
    }

    /// Waits until each node that was started answers reads.
    fn wait_until_ready(&self) {
        for node in (1..=self.running.len()).filter(|node| self.running[node - 1].is_some()) {
            self.wait_for(&format!("a read at node {node}"), || {
                self.ask(node, "dbsize").is_some()
            });
        }
    }

    /// Returns the answer of this node to a command. `None` after an error, or if the shell has moved on to
    /// another node.
    fn ask(&self, node: usize, command: &str) -> Option<String> {
        let ran = self.run(&format!("shell --node {node} {command}"));
        (ran.status == Some(0) && !ran.err.contains("note:")).then(|| ran.out.trim().to_owned())
    }

    /// Waits until a condition is met. `what` describes it in the error.
    #[track_caller]
    fn wait_for(&self, what: &str, is_met: impl FnMut() -> bool) {
        assert!(eventually(is_met), "waited for: {what}\n{}", self.node_logs());
    }

    /// Waits until one of these nodes has logged a text.
    #[track_caller]
    fn wait_for_log(&self, nodes: &[usize], text: &str) {
        self.wait_for(&format!("{text:?} from one of the nodes {nodes:?}"), || {
            nodes.iter().any(|node| self.node_log(*node).contains(text))
        });
    }

    #[track_caller]
    fn make_leader(&self, node: usize) {
        self.wait_for(&format!("node {node} to lead"), || {
            self.run(&format!("transfer {node}")).status == Some(0)
        });
    }

    /// Removes a member. If it was the leader, the others must elect a new one first.
    #[track_caller]
    fn remove_member(&self, node: usize) {
        self.wait_for(&format!("the removal of node {node}"), || {
            let removed = self.run(&format!("members remove {node}"));
            removed.status == Some(0) || removed.err.contains(&format!("node {node} is not a member"))
        });
    }

    /// Prepares a process that runs `raftarium` for this cluster. `arguments` begins with a subcommand, such
    /// as `members`.
    fn command(&self, arguments: &str) -> Command {
        self.command_with("cluster.toml", arguments)
    }

    fn command_with(&self, file: &str, arguments: &str) -> Command {
        let mut words = arguments.split_whitespace();
        let mut command = Command::new(env!("CARGO_BIN_EXE_raftarium"));
        command.arg(words.next().unwrap()).arg("-c");
        command.arg(self.directory.join(file));
        command
            .args(words)
            .current_dir(&self.directory)
            .stdin(Stdio::null());
        command
    }

    /// Runs the program for this cluster.
    fn run(&self, arguments: &str) -> CommandOutput {
        self.command(arguments).output().unwrap().into()
    }

    /// Runs a command that takes no config file, in the cluster's directory.
    fn run_offline(&self, arguments: &str) -> CommandOutput {
        let mut command = Command::new(env!("CARGO_BIN_EXE_raftarium"));
        command.args(arguments.split(' ')).current_dir(&self.directory);
        command.output().unwrap().into()
    }

    /// Adds a node with `joins = true` to the config file, and returns its number.
    fn add_joining_node_to_config(&mut self) -> usize {
        let ports: [u16; 3] = free_ports(3).try_into().unwrap();
        self.ports.push(ports);
        self.running.push(None);
        let section = node_section(self.ports.len(), ports);
        self.edit_config(|text| format!("{text}{section}joins = true\n"));
        self.ports.len()
    }

    fn edit_config(&self, edit: impl FnOnce(String) -> String) {
        self.copy_config("cluster.toml", edit);
    }

    /// Writes a changed copy of the config file.
    fn copy_config(&self, file: &str, edit: impl FnOnce(String) -> String) {
        let text = fs::read_to_string(self.directory.join("cluster.toml")).unwrap();
        fs::write(self.directory.join(file), edit(text)).unwrap();
    }

    /// Waits until a node ends by itself, and returns its exit status.
    fn exit_status(&mut self, node: usize) -> Option<i32> {
        let child = self.running[node - 1].as_mut().unwrap();
        let has_ended = eventually(|| child.try_wait().unwrap().is_some());
        let status = child.try_wait().unwrap();
        assert!(has_ended, "node {node} runs on\n{}", self.node_logs());
        status.unwrap().code()
    }

    /// Runs the program with this standard input.
    fn run_with(&self, arguments: &str, input: &str) -> CommandOutput {
        let mut command = self.command(arguments);
        command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        let mut child = command.spawn().unwrap();
        let mut stdin = child.stdin.take().unwrap();
        // The program may fill its output before it has read all input.
        std::thread::scope(|scope| {
            scope.spawn(move || stdin.write_all(input.as_bytes()).unwrap());
            child.wait_with_output().unwrap().into()
        })
    }

    /// Returns what the nodes have logged.
    fn node_logs(&self) -> String {
        (1..=self.ports.len()).map(|node| self.node_log(node)).collect()
    }

    /// Returns what a node has logged since its last start.
    fn node_log(&self, node: usize) -> String {
        fs::read_to_string(self.directory.join(format!("{node}.txt"))).unwrap_or_default()
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for child in self.running.iter_mut().flatten() {
            let _ = child.kill();
            let _ = child.wait();
        }
        let _ = fs::remove_dir_all(&self.directory);
    }
}

/// Repeats a check until it succeeds. Returns `false` if that takes longer than [`STEP_TIMEOUT`].
#[must_use]
fn eventually(is_met: impl FnMut() -> bool) -> bool {
    wait::within(STEP_TIMEOUT, is_met)
}

/// Returns a client that treats every status as an answer, and uses no proxy.
fn agent() -> ureq::Agent {
    let config = ureq::Agent::config_builder()
        .http_status_as_error(false)
        .proxy(None);
    config.build().new_agent()
}

/// Encodes a Redis command, for tests that decide themselves when it is sent and when its answer is read.
fn encode_resp(line: &str) -> Vec<u8> {
    let words: Vec<_> = line.split(' ').collect();
    redis::Cmd::new().arg(words).get_packed_command()
}

/// Sends a command to a Redis port, once. `None` if there is no answer.
#[cfg(unix)]
fn redis(port: u16, line: &str) -> Option<torture::Reply> {
    let words: Vec<_> = line.split(' ').collect();
    torture::Redis::connect(port, STEP_TIMEOUT).ok()?.ask(&words).ok()
}

/// Returns ports that no other test gets.
fn free_ports(count: usize) -> Vec<u16> {
    assert!(count <= usize::from(torture::RESERVED_PORTS));
    (torture::reserve_ports().unwrap()..).take(count).collect()
}

/// Creates a directory with a `cluster.toml`. Returns it, and the ports of each node.
fn describe(name: &str, count: usize, settings: &str) -> (PathBuf, Vec<[u16; 3]>) {
    let directory = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&directory);
    fs::create_dir_all(&directory).unwrap();
    let (ports, mut text) = (free_ports(count * 3).as_chunks().0.to_vec(), settings.to_owned());
    text.extend((1..).zip(&ports).map(|(node, ports)| node_section(node, *ports)));
    fs::write(directory.join("cluster.toml"), text).unwrap();
    (directory, ports)
}

fn node_section(node: usize, [raft, redis, http]: [u16; 3]) -> String {
    format!(
        "[nodes.{node}]\nraft = \"127.0.0.1:{raft}\"\nredis = \"127.0.0.1:{redis}\"\nhttp = \"127.0.0.1:{http}\"\n"
    )
}
