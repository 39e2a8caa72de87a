//! The thread on which a transport's tasks run.
//!
//! It is not the program's own runtime: there may be none, and long tasks on it would delay heartbeats.

use std::io;
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use tokio::runtime::{Builder, Handle};
use tokio::sync::oneshot::{self, Sender};

/// Time limit for closing the sockets when the transport stops.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

pub(in crate::transport) struct Runtime {
    pub(in crate::transport) handle: Handle,
    /// Dropping the sender ends the thread, which then disconnects the receiver.
    running: Mutex<Option<(Sender<()>, Receiver<()>)>>,
}

impl Runtime {
    pub(in crate::transport) fn start(name: &str) -> io::Result<Self> {
        let ((stop, stopped), (closes, closed)) = (oneshot::channel(), channel());
        let (started, handle) = channel();
        // Tokio panics if a runtime is dropped inside another one, so it never leaves its thread.
        let run = move || {
            match Builder::new_current_thread().enable_all().build() {
                Ok(runtime) => {
                    let _ = started.send(Ok(runtime.handle().clone()));
                    let _ = runtime.block_on(stopped);
                    // A slow name lookup must not keep the node from ending.
                    runtime.shutdown_timeout(CLOSE_TIMEOUT / 5);
                }
                Err(error) => drop(started.send(Err(error))),
            }
            drop(closes);
        };
        std::thread::Builder::new().name(name.to_owned()).spawn(run)?;
        Ok(Self {
            handle: handle.recv().map_err(io::Error::other)??,
            running: Mutex::new(Some((stop, closed))),
        })
    }

    /// Runs a task, and blocks until it has a result.
    pub(in crate::transport) fn run<T: Send + 'static>(
        &self,
        task: impl Future<Output = io::Result<T>> + Send + 'static,
    ) -> io::Result<T> {
        self.spawn(task)()
    }

    /// Starts a task. The returned function blocks until it has a result.
    pub(super) fn spawn<T: Send + 'static>(
        &self,
        task: impl Future<Output = io::Result<T>> + Send + 'static,
    ) -> impl FnOnce() -> io::Result<T> {
        let (sender, result) = channel();
        self.handle.spawn(async move { drop(sender.send(task.await)) });
        move || (result.recv()).unwrap_or_else(|_| Err(io::Error::other("the transport has stopped")))
    }

    /// Drops all tasks, and waits until their sockets are closed.
    pub(in crate::transport) fn stop(&self) {
        let running = self.running.lock().unwrap_or_else(PoisonError::into_inner).take();
        if let Some((stop, closed)) = running {
            drop(stop);
            let _ = closed.recv_timeout(CLOSE_TIMEOUT);
        }
    }
}

impl Drop for Runtime {
    fn drop(&mut self) {
        self.stop();
    }
}
