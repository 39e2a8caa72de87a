//! Sessions: a command is applied exactly once, even if it is sent several times.

use crate::{Node, RequestError, StateMachine};
use raft::sessions::Request;
use raft::{ClientId, Serial};
use std::time::{Duration, Instant};

/// A client's session. Each command is applied exactly once, even if it is sent several times (Raft
/// dissertation §6.3).
#[derive(Debug)]
pub struct Session<'a, M: StateMachine> {
    node: &'a Node<M>,
    client: ClientId,
    next: Serial,
}

/// Pause before a request is repeated.
const RETRY_DELAY: Duration = Duration::from_millis(20);

impl<'a, M: StateMachine> Session<'a, M> {
    /// Opens a session. It expires once 1,000 other sessions have been used since its last use.
    ///
    /// # Errors
    /// No leader accepted the request within `limit`.
    pub fn open(node: &'a Node<M>, limit: Duration) -> Result<Self, RequestError> {
        let answer = with_retries(limit, || node.session_request(&Request::Register).wait_for(limit))?;
        let client = answer
            .try_into()
            .map(u64::from_le_bytes)
            .map_err(|_| RequestError::SessionExpired)?;
        Ok(Self {
            node,
            client: ClientId(client),
            next: Serial(1),
        })
    }

    /// Applies a command exactly once, and returns its answer. The command is sent again until it is answered
    /// or `limit` has passed.
    ///
    /// # Errors
    /// An error that a retry cannot solve, such as [`RequestError::SessionExpired`], or the last error after
    /// `limit`. The command may have been applied. A further call counts as a new command, even if its bytes
    /// are the same.
    pub fn submit(&mut self, command: &[u8], limit: Duration) -> Result<Vec<u8>, RequestError> {
        let serial = self.next;
        self.next = serial.next();
        let request = Request::Command {
            client: self.client,
            serial,
            acknowledged: serial,
            command,
        };
        with_retries(limit, || self.node.session_request(&request).wait_for(limit))
    }
}

fn with_retries<T>(
    limit: Duration,
    mut send: impl FnMut() -> Result<T, RequestError>,
) -> Result<T, RequestError> {
    let started = Instant::now();
    loop {
        match send() {
            Err(error)
                if started.elapsed() < limit
                    && (error.is_safe_to_repeat() || error == RequestError::Unknown) =>
            {
                std::thread::sleep(RETRY_DELAY);
            }
            answer => return answer,
        }
    }
}
