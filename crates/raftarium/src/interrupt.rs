//! Handles Ctrl-C and SIGTERM. The first signal ends the command with a partial result, and a second signal
//! ends it at once.

use crate::error::Error;
#[cfg(unix)]
use nix::sys::signal::{SigSet, Signal};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

/// Interval between two checks for an interrupt.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Extra time after an interrupt, so that almost finished work can complete.
const GRACE_PERIOD: Duration = Duration::from_millis(400);

/// A flag that is set when the command should end. Clones share it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Stop(Arc<AtomicBool>);

impl Stop {
    /// Creates a flag that Ctrl-C and SIGTERM set.
    pub(crate) fn on_interrupt() -> Result<Self, Error> {
        // ctrlc also handles SIGHUP, even if `nohup` has told the system to ignore it.
        #[cfg(target_os = "linux")]
        if ignores_hangup() {
            block_hangup();
        }
        let stop = Self::default();
        let handler_stop = stop.clone();
        ctrlc::set_handler(move || {
            if handler_stop.0.swap(true, Ordering::Relaxed) {
                raft_check::kill_all();
                std::process::exit(130);
            }
        })?;
        Ok(stop)
    }

    /// Also sets the flag when standard input ends.
    pub(crate) fn on_end_of_input(&self) {
        let stop = self.clone();
        std::thread::spawn(move || {
            let _ = std::io::copy(&mut std::io::stdin(), &mut std::io::sink());
            stop.0.store(true, Ordering::Relaxed);
        });
    }

    pub(crate) fn flag(&self) -> Arc<AtomicBool> {
        self.0.clone()
    }

    pub(crate) fn is_set(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }

    /// Blocks until Ctrl-C or SIGTERM.
    pub(crate) fn wait(&self) {
        while !self.is_set() {
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    /// Runs work that cannot check [`Stop::is_set`], such as a read, a write or a connection. Returns `None`
    /// if the work is still not finished shortly after an interrupt. Its thread then continues until the
    /// program ends.
    pub(crate) fn wait_for<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
        let (sender, result) = mpsc::channel();
        let worker = std::thread::spawn(move || {
            // Ignore an error: after an interrupt, nothing waits for the result.
            let _ = sender.send(work());
        });
        let mut interrupted = None;
        loop {
            match result.recv_timeout(POLL_INTERVAL) {
                Ok(done) => return Some(done),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => {
                    // The work panicked, so pass the panic on to the caller.
                    return worker
                        .join()
                        .map_or_else(|panic| std::panic::resume_unwind(panic), |()| None);
                }
            }
            if self.is_set() && interrupted.get_or_insert_with(Instant::now).elapsed() >= GRACE_PERIOD {
                return None;
            }
        }
    }
}

/// Keeps SIGHUP from ending the command. Call it before any thread starts, so that all inherit the block.
#[cfg(unix)]
pub(crate) fn block_hangup() {
    let _ = SigSet::from(Signal::SIGHUP).thread_block();
}

/// Calls `handle` for each SIGHUP after [`block_hangup`].
#[cfg(unix)]
pub(crate) fn on_hangup(handle: fn()) {
    std::thread::spawn(move || {
        while SigSet::from(Signal::SIGHUP).wait().is_ok() {
            handle();
        }
    });
}

/// Returns true if this process ignores SIGHUP, which the system sends when the terminal closes.
#[cfg(target_os = "linux")]
fn ignores_hangup() -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let ignored = ignored.and_then(|signals| u64::from_str_radix(signals.trim(), 16).ok());
    // Bit 0 is signal 1, which is SIGHUP.
    ignored.is_some_and(|signals| signals & 1 == 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interrupt_abandons_work_that_does_not_end() {
        let stop = Stop::default();
        assert_eq!(stop.wait_for(|| 7), Some(7));
        stop.0.store(true, Ordering::Relaxed);
        let started = Instant::now();
        let waited = stop.wait_for(|| std::thread::sleep(Duration::from_secs(60)));
        assert!(waited.is_none() && started.elapsed() < Duration::from_secs(30));
        assert_eq!(
            stop.wait_for(|| 7),
            Some(7),
            "work that ends within the grace period still counts"
        );
    }
}
