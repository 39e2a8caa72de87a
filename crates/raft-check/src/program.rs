//! Runs the program under test as processes, each in its own process group, and limits what is kept of their output.

use crate::directory::{self, Directory};
use crate::json::printable;
use crate::nodes::{Launch, Nodes, Output, Problem};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ffi::OsString;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

const LINE_BYTES_MAX: u64 = 1 << 20;
const STDERR_LINES_MAX: usize = 12;
const STDERR_LINE_CHARS_MAX: usize = 200;
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// A program that polls its input, but reads it through a buffer, misses a line that arrives with another.
const LINE_PAUSE: Duration = Duration::from_millis(1);

/// The process groups that are alive.
static PROCESS_GROUPS: Mutex<BTreeSet<u32>> = Mutex::new(BTreeSet::new());

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Kills all processes that checks have started, and removes their directories. Call it before exiting in the middle of a check.
pub fn kill_all() {
    lock(&PROCESS_GROUPS).iter().copied().for_each(kill_group);
    directory::remove_all();
}

#[cfg(unix)]
fn kill_group(group: u32) {
    use rustix::process::{Pid, Signal, kill_process_group};
    if let Some(group) = Pid::from_raw(group.cast_signed()) {
        let _ = kill_process_group(group, Signal::KILL);
    }
}

#[cfg(not(unix))]
fn kill_group(_: u32) {}

/// A process that is killed with all its children when the value is dropped.
pub(crate) struct Group(pub(crate) Child);

impl Group {
    pub(crate) fn spawn(command: &mut Command) -> io::Result<Self> {
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(command, 0);
        let mut groups = lock(&PROCESS_GROUPS);
        let child = command.spawn()?;
        groups.insert(child.id());
        Ok(Self(child))
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        kill_group(self.0.id());
        lock(&PROCESS_GROUPS).remove(&self.0.id());
        let _ = (self.0.kill(), self.0.wait());
    }
}

/// What ends a check early.
#[derive(Clone, Debug, Default)]
pub struct Limits {
    pub stop: Arc<AtomicBool>,
    pub deadline: Option<Instant>,
}

impl Limits {
    pub(crate) fn check(&self) -> Result<(), Problem> {
        if self.stop.load(Ordering::Relaxed) {
            return Err(Problem::Interrupted);
        }
        match self.deadline {
            Some(deadline) if Instant::now() >= deadline => Err(Problem::TimeLimit),
            _ => Ok(()),
        }
    }
}

/// A program that speaks Maelstrom's protocol on its standard input and output.
#[derive(Clone, Debug)]
pub struct Program {
    /// The program and its arguments.
    command: Vec<OsString>,
    /// A lab needs nothing of the user's directory, and its adapter can end the check with a reason.
    pub(crate) is_lab: bool,
    limits: Limits,
}

impl Program {
    #[must_use]
    pub const fn new(command: Vec<OsString>, limits: Limits) -> Self {
        Self {
            command,
            is_lab: false,
            limits,
        }
    }
}

impl Launch for Program {
    fn nodes(&self) -> Box<dyn Nodes + '_> {
        let (sender, lines) = sync_channel(16);
        Box::new(Processes {
            program: self,
            started: Instant::now(),
            running: BTreeMap::new(),
            sender,
            lines,
            peeked: None,
            polled: Instant::now(),
            lateness: Lateness::default(),
            directory: if self.is_lab {
                Directory::empty()
            } else {
                Directory::mirror_current()
            },
        })
    }
}

/// A line of a process with this id, and when it was read. `None` is the end of its output.
type Line = (u32, Option<Output>, Instant);

/// The longest time for which something had to wait for one of the checker's threads.
#[derive(Clone, Default)]
struct Lateness(Arc<Mutex<Duration>>);

impl Lateness {
    /// Call it when doing something that was due at this time.
    fn record(&self, due: Instant) {
        let mut longest = lock(&self.0);
        *longest = due.elapsed().max(*longest);
    }
}

struct Processes<'a> {
    program: &'a Program,
    started: Instant,
    running: BTreeMap<usize, Process>,
    sender: SyncSender<Line>,
    lines: Receiver<Line>,
    peeked: Option<Line>,
    /// When this thread has last looked for a line.
    polled: Instant,
    lateness: Lateness,
    /// Dropped after the processes.
    directory: io::Result<Directory>,
}

struct Process {
    group: Group,
    stdin: SyncSender<(String, Instant)>,
    stderr: Arc<Mutex<Stderr>>,
}

#[derive(Default)]
struct Stderr {
    lines: VecDeque<String>,
    count: u64,
    /// The number of lines since a Go program has panicked. The first of those matter, not the last.
    lines_since_panic: usize,
}

/// Calls `handle` with each line, or with parts of [`LINE_BYTES_MAX`] bytes, until it returns false.
fn read_lines(pipe: impl Read, mut handle: impl FnMut(&[u8]) -> bool) {
    let (mut pipe, mut line) = (BufReader::new(pipe), Vec::new());
    while (&mut pipe)
        .take(LINE_BYTES_MAX)
        .read_until(b'\n', &mut line)
        .is_ok_and(|length| length > 0)
        && handle(&line)
    {
        line.clear();
    }
}

/// Writes each line, which comes with the time at which it was sent.
fn write_lines(
    mut pipe: impl Write,
    lines: impl IntoIterator<Item = (String, Instant)>,
    lateness: &Lateness,
) -> io::Result<()> {
    // The pauses are on purpose, so a program's own flood does not make the checker late. A sleep is never exact.
    let mut earliest = None;
    for (line, sent) in lines {
        let due = sent.max(earliest.unwrap_or(sent));
        lateness.record(due);
        let started = Instant::now();
        pipe.write_all(line.as_bytes())?;
        // A program that does not read makes the write wait.
        earliest = Some(due + started.elapsed() + 2 * LINE_PAUSE);
        thread::sleep(LINE_PAUSE);
    }
    Ok(())
}

impl Process {
    fn start(
        program: &Program,
        directory: Option<&Path>,
        sender: SyncSender<Line>,
        lateness: Lateness,
    ) -> io::Result<Self> {
        let (name, arguments) = program.command.split_first().ok_or(io::ErrorKind::NotFound)?;
        let mut command = Command::new(name);
        command
            .args(arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        // Python would leave a cache next to the user's files.
        command.env("PYTHONDONTWRITEBYTECODE", "1");
        if let Some(directory) = directory {
            command.current_dir(directory).env("PWD", directory);
        }
        let mut group = Group::spawn(&mut command)?;
        let (id, child) = (group.0.id(), &mut group.0);
        let (Some(input), Some(output), Some(errors)) =
            (child.stdin.take(), child.stdout.take(), child.stderr.take())
        else {
            return Err(io::ErrorKind::BrokenPipe.into());
        };
        let (stdin, waiting) = sync_channel(1_000);
        let stderr = Arc::<Mutex<Stderr>>::default();
        let captured = stderr.clone();
        thread::Builder::new().spawn(move || write_lines(input, waiting, &lateness))?;
        thread::Builder::new().spawn(move || {
            read_lines(output, |line| {
                let output = match String::from_utf8_lossy(line).trim() {
                    _ if line.len() as u64 == LINE_BYTES_MAX => Output::LongLine,
                    "" => return true,
                    text => Output::Line(text.to_owned()),
                };
                sender.send((id, Some(output), Instant::now())).is_ok()
            });
            sender.send((id, None, Instant::now()))
        })?;
        thread::Builder::new().spawn(move || {
            read_lines(errors, |line| {
                let start = String::from_utf8_lossy(&line[..line.len().min(4 * STDERR_LINE_CHARS_MAX + 4)]);
                lock(&captured).push(printable(start.trim_end(), STDERR_LINE_CHARS_MAX));
                Arc::strong_count(&captured) > 1
            });
        })?;
        Ok(Self { group, stdin, stderr })
    }

    /// Waits a moment for the status and the last words of a process that has closed its output.
    fn exit(&mut self) -> Output {
        let until = Instant::now() + Duration::from_secs(1);
        loop {
            let status = self.group.0.try_wait().ok().flatten();
            if Instant::now() > until || (status.is_some() && Arc::strong_count(&self.stderr) == 1) {
                return Output::Exit(
                    status.map_or("it closed its standard output".to_owned(), |status| {
                        status.to_string()
                    }),
                );
            }
            thread::sleep(POLL_INTERVAL / 4);
        }
    }
}

impl Stderr {
    fn push(&mut self, line: String) {
        if line.starts_with("panic: ") || line.starts_with("fatal error: ") {
            self.lines_since_panic = 1;
        } else if self.lines_since_panic == STDERR_LINES_MAX {
            return;
        } else if self.lines_since_panic > 0 {
            self.lines_since_panic += 1;
        }
        self.count += 1;
        self.lines.push_back(line);
        while self.lines.len() > STDERR_LINES_MAX + self.lines_since_panic {
            self.lines.pop_front();
        }
    }
}

impl Nodes for Processes<'_> {
    fn now(&self) -> Duration {
        self.started.elapsed()
    }

    fn start(&mut self, node: usize) -> Result<(), Problem> {
        self.program.limits.check()?;
        self.running.remove(&node);
        let directory = self.directory.as_ref().map_err(|error| {
            Problem::Start(format!(
                "cannot prepare a working directory for the program: {error}"
            ))
        })?;
        let sender = self.sender.clone();
        let process =
            Process::start(self.program, directory.path(), sender, self.lateness.clone()).map_err(|error| {
                let name = self
                    .program
                    .command
                    .first()
                    .map(|name| name.to_string_lossy())
                    .unwrap_or_default();
                let advice = match error.kind() {
                    io::ErrorKind::NotFound if name.contains('/') && Path::new(&*name).is_file() => {
                        "its interpreter was not found. Check its first line, or put the interpreter before it".to_owned()
                    }
                    io::ErrorKind::NotFound if name.contains('/') => {
                        "there is no such file. Build it first, or correct the path".to_owned()
                    }
                    io::ErrorKind::NotFound => {
                        "there is no such program. For one in this directory, write ./ before its name"
                            .to_owned()
                    }
                    io::ErrorKind::PermissionDenied => {
                        "it is not executable. Run chmod +x, or put its interpreter before it".to_owned()
                    }
                    _ => error.to_string(),
                };
                Problem::Start(format!("cannot start {}: {advice}", printable(&name, 200)))
            })?;
        self.running.insert(node, process);
        // A slow start matters only if a line of another node has waited for it.
        self.polled = Instant::now();
        Ok(())
    }

    fn send(&mut self, node: usize, line: &str) {
        if let Some(process) = self.running.get(&node) {
            // A program that does not read loses its messages.
            let _ = process.stdin.try_send((format!("{line}\n"), Instant::now()));
        }
    }

    fn next(&mut self, until: Duration) -> Result<Option<(usize, Output)>, Problem> {
        loop {
            self.program.limits.check()?;
            let left = until.saturating_sub(self.now());
            let wait = left.min(POLL_INTERVAL);
            if self.peeked.is_none() {
                self.peeked = self.lines.recv_timeout(wait).ok();
            }
            // If the whole process has stalled, lines were read late too, and their times do not show it.
            self.lateness.record(self.polled + wait);
            self.polled = Instant::now();
            // A line that came in time counts, even if this thread has stalled since.
            let is_in_time = |(_, _, at): &mut Line| at.duration_since(self.started) <= until;
            let Some((id, output, read)) = self.peeked.take_if(is_in_time) else {
                if left.is_zero() {
                    return Ok(None);
                }
                continue;
            };
            self.lateness.record(read);
            if let Some(Output::Line(line)) = &output
                && let Some(reason) = line.strip_prefix("cannot check: ")
                && self.program.is_lab
            {
                return Err(Problem::Start(printable(reason, 300)));
            }
            // The last lines of a process that was replaced do not count.
            if let Some((node, process)) = self
                .running
                .iter_mut()
                .find(|(_, process)| process.group.0.id() == id)
            {
                return Ok(Some((*node, output.unwrap_or_else(|| process.exit()))));
            }
        }
    }

    fn stderr(&self, node: usize) -> (Vec<String>, u64) {
        let Some(stderr) = self.running.get(&node).map(|process| lock(&process.stderr)) else {
            return (Vec::new(), 0);
        };
        (stderr.lines.iter().cloned().collect(), stderr.count)
    }

    fn take_lateness(&mut self) -> Duration {
        std::mem::take(&mut lock(&self.lateness.0))
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    #[test]
    fn stall_is_reported_once_even_if_no_line_has_waited() {
        let program = Program::new(vec!["cat".into()], Limits::default());
        let mut nodes = program.nodes();
        nodes.start(0).unwrap();
        thread::sleep(POLL_INTERVAL);
        assert_eq!(nodes.next(Duration::ZERO), Ok(None));
        assert!(nodes.take_lateness() >= POLL_INTERVAL);
        assert_eq!(nodes.take_lateness(), Duration::ZERO);
    }

    #[test]
    fn short_stalls_of_the_writer_add_up() {
        let lateness = Lateness::default();
        let lines = vec![(String::new(), Instant::now()); 20];
        let stalling = lines.into_iter().inspect(|_| thread::sleep(5 * LINE_PAUSE));
        write_lines(io::sink(), stalling, &lateness).unwrap();
        assert!(*lock(&lateness.0) >= 80 * LINE_PAUSE);
    }

    #[test]
    fn program_that_reads_late_does_not_make_the_writer_late() {
        const PAUSE: Duration = Duration::from_secs(3);
        let (mut reader, writer) = io::pipe().unwrap();
        let lateness = Lateness::default();
        let lines = vec![("x".repeat(1 << 20), Instant::now()); 2];
        thread::scope(|scope| {
            scope.spawn(|| write_lines(writer, lines, &lateness));
            thread::sleep(PAUSE);
            io::copy(&mut reader, &mut io::sink()).unwrap();
        });
        assert!(*lock(&lateness.0) < PAUSE / 2);
    }

    #[test]
    fn line_that_came_in_time_is_returned_after_the_deadline() {
        let program = Program::new(vec!["yes".into()], Limits::default());
        let mut nodes = program.nodes();
        nodes.start(0).unwrap();
        let first = (0..1_000).find_map(|_| {
            let until = nodes.now();
            thread::sleep(POLL_INTERVAL);
            nodes.next(until).unwrap()
        });
        assert_eq!(first, Some((0, Output::Line("y".to_owned()))));
        assert_eq!(nodes.next(Duration::ZERO), Ok(None));
    }
}
