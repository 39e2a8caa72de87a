//! Talks to host.py, which runs the Python Raft in virtual time.

use raft_check::{Launch, Nodes, Output, Problem};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, BufWriter, Write};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

pub(super) fn python(script: &str) -> Command {
    let mut command = Command::new("python3");
    command.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/check/planted"));
    command.args(["-B", script]).env("PYTHONHASHSEED", "0");
    command
}

pub(super) struct Host {
    child: Child,
    pipes: Mutex<(BufWriter<ChildStdin>, BufReader<ChildStdout>)>,
    groups: AtomicU64,
}

impl Host {
    pub(super) fn with_bug(bug: &str) -> Self {
        let mut command = python("host.py");
        command.arg(bug).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn().expect("python3 is on the PATH");
        let (input, output) = (child.stdin.take().unwrap(), child.stdout.take().unwrap());
        Self {
            child,
            pipes: Mutex::new((BufWriter::new(input), BufReader::new(output))),
            groups: AtomicU64::new(0),
        }
    }

    fn call(&self, call: &Value) {
        writeln!(self.pipes.lock().unwrap().0, "{call}").unwrap();
    }

    fn answer(&self) -> (u64, usize, String, String) {
        let (mut pipes, mut line) = (self.pipes.lock().unwrap(), String::new());
        pipes.0.flush().unwrap();
        pipes.1.read_line(&mut line).unwrap();
        serde_json::from_str(&line).unwrap()
    }
}

impl Drop for Host {
    fn drop(&mut self) {
        let _ = (self.child.kill(), self.child.wait());
    }
}

impl Launch for Host {
    fn nodes(&self) -> Box<dyn Nodes + '_> {
        Box::new(Group {
            host: self,
            id: self.groups.fetch_add(1, Ordering::Relaxed),
            now: Duration::ZERO,
        })
    }
}

struct Group<'a> {
    host: &'a Host,
    id: u64,
    now: Duration,
}

impl Drop for Group<'_> {
    fn drop(&mut self) {
        self.host.call(&json!([self.id, "drop"]));
    }
}

impl Nodes for Group<'_> {
    fn now(&self) -> Duration {
        self.now
    }

    fn start(&mut self, node: usize) -> Result<(), Problem> {
        self.host.call(&json!([self.id, "start", node]));
        Ok(())
    }

    fn send(&mut self, node: usize, line: &str) {
        self.host.call(&json!([self.id, "send", node, line]));
    }

    fn next(&mut self, until: Duration) -> Result<Option<(usize, Output)>, Problem> {
        self.host.call(&json!([self.id, "next", until.as_micros()]));
        let (now_us, node, kind, text) = self.host.answer();
        self.now = Duration::from_micros(now_us);
        Ok(match kind.as_str() {
            "line" => Some((node, Output::Line(text))),
            "exit" => Some((node, Output::Exit(text))),
            _ => {
                self.now = self.now.max(until);
                None
            }
        })
    }

    fn stderr(&self, _: usize) -> (Vec<String>, u64) {
        (Vec::new(), 0)
    }
}
