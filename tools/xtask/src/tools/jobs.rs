//! Runs installations in parallel queues, and prints their progress. Each queue runs its jobs one by one.
//!
//! Callers use at most two queues. One queue would leave processor cores idle while a tool is linked, and more
//! than two would need too much memory.

use std::process::Command;
use std::sync::Mutex;
use std::thread;
use std::time::{Duration, Instant};

use super::log_of;
use crate::failure::Failure;
use crate::root;
use crate::shell;

/// A slow command, such as an installation.
pub(crate) struct Job {
    name: String,
    cpu_seconds: u64,
    command: Command,
    /// A second command, which runs if the error message of the first one contains this text.
    otherwise: Option<(&'static str, Command)>,
}

impl Job {
    pub(crate) fn new(name: &str, cpu_seconds: u64, command: Command) -> Self {
        Self {
            name: name.to_owned(),
            cpu_seconds,
            command,
            otherwise: None,
        }
    }

    /// Adds a second command, which runs if the first one fails with this text in its error message.
    pub(crate) fn or(mut self, words: &'static str, command: Command) -> Self {
        self.otherwise = Some((words, command));
        self
    }

    /// Runs the job at low priority while other test stages run. Ignores errors: the stage that needs the result
    /// does the work again, and reports them.
    pub(crate) fn run_early(mut self) {
        self.command = shell::at_low_priority(self.command);
        self.otherwise = self
            .otherwise
            .map(|(words, command)| (words, shell::at_low_priority(command)));
        let _ = self.run();
    }

    fn run(self) -> Result<(), Failure> {
        let log = log_of(&self.name);
        match (shell::run_logged(self.command, &log), self.otherwise) {
            (Err(Failure::Program { tail, .. }), Some((words, command))) if tail.contains(words) => {
                shell::run_logged(command, &log)
            }
            (result, _) => result,
        }?;
        // The build directory can contain hundreds of megabytes, which are not needed after the installation.
        let _ = std::fs::remove_dir_all(root::tools().join("build").join(&self.name));
        Ok(())
    }
}

/// The current job of a queue, and its start time.
type Busy = Mutex<Option<(String, Instant)>>;

/// Runs the queues in parallel, and the jobs of each queue in order. If a job fails, the later jobs of its queue
/// do not run.
pub(crate) fn run_in_parallel(queues: Vec<Vec<Job>>) -> Result<(), Failure> {
    let queues: Vec<Vec<Job>> = queues.into_iter().filter(|queue| !queue.is_empty()).collect();
    if queues.is_empty() {
        return Ok(());
    }
    announce(&queues);
    let busy: Vec<Busy> = queues.iter().map(|_| Mutex::new(None)).collect();
    let started = Instant::now();
    thread::scope(|scope| {
        let workers: Vec<_> = queues
            .into_iter()
            .zip(&busy)
            .map(|(queue, busy)| scope.spawn(move || run_lane(queue, busy)))
            .collect();
        let mut said = Instant::now();
        while workers.iter().any(|worker| !worker.is_finished()) {
            thread::sleep(Duration::from_millis(200));
            if said.elapsed() >= Duration::from_secs(20) {
                said = Instant::now();
                report(&busy, started);
            }
        }
        for worker in workers {
            match worker.join() {
                Ok(result) => result?,
                Err(panic) => std::panic::resume_unwind(panic),
            }
        }
        Ok(())
    })
}

fn announce(queues: &[Vec<Job>]) {
    let cores = thread::available_parallelism().map_or(1, |count| count.get() as u64);
    let names: Vec<&str> = queues.iter().flatten().map(|job| job.name.as_str()).collect();
    let total: u64 = queues.iter().flatten().map(|job| job.cpu_seconds).sum();
    let longest = queues
        .iter()
        .map(|queue| queue.iter().map(|job| job.cpu_seconds).sum::<u64>())
        .max()
        .unwrap_or(0);
    // A queue uses at most about four processor cores, because cargo compiles a crate only after its
    // dependencies.
    let seconds = (total / cores).max(longest / 4);
    println!("Installing once: {}", names.join(", "));
    println!(
        "  This takes about {} on {cores} cores. The tools go into {}/.\n",
        minutes(seconds),
        root::shown(&root::tools())
    );
}

fn minutes(seconds: u64) -> String {
    if seconds < 50 {
        format!("{} seconds", seconds.max(5))
    } else {
        format!("{} min", seconds.div_ceil(60))
    }
}

fn run_lane(queue: Vec<Job>, busy: &Busy) -> Result<(), Failure> {
    for job in queue {
        let started = Instant::now();
        let name = job.name.clone();
        set(busy, Some((name.clone(), started)));
        let result = job.run();
        set(busy, None);
        result?;
        println!("  {name} is installed ({} s)", started.elapsed().as_secs());
    }
    Ok(())
}

fn set(busy: &Busy, now: Option<(String, Instant)>) {
    if let Ok(mut slot) = busy.lock() {
        *slot = now;
    }
}

fn report(busy: &[Busy], started: Instant) {
    let at: Vec<String> = busy
        .iter()
        .filter_map(|slot| slot.lock().ok().and_then(|slot| slot.clone()))
        .map(|(name, since)| {
            let log = std::fs::read_to_string(log_of(&name)).unwrap_or_default();
            let crates = log
                .lines()
                .filter(|line| line.trim_start().starts_with("Compiling"))
                .count();
            let seconds = since.elapsed().as_secs();
            if crates > 0 {
                format!("{name}: crate {crates}, {seconds} s")
            } else {
                format!("{name}: {seconds} s")
            }
        })
        .collect();
    println!("  [{:>3} s] {}", started.elapsed().as_secs(), at.join("; "));
}

#[cfg(all(test, unix))]
mod tests {
    use super::{Job, run_in_parallel};
    use crate::shell;

    #[test]
    fn fallback_command_runs_only_after_the_expected_error_message() {
        let echo = |text: &str, code: u8| {
            let mut command = shell::command("sh");
            command.args(["-c", &format!("echo {text}; exit {code}")]);
            command
        };
        let job = |said: &str| Job::new("test-of-lanes", 1, echo(said, 1)).or("withdrawn", echo("done", 0));
        assert!(run_in_parallel(vec![vec![job("a version was withdrawn")]]).is_ok());
        assert!(run_in_parallel(vec![vec![job("no network")]]).is_err());
    }
}
