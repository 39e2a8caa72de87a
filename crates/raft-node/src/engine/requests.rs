//! Client requests that wait for an answer. Client threads add them, and the state machine's thread answers
//! them.

use crate::RequestError;
use crate::answer::Sender;
use raft::Index;
use std::collections::{BTreeMap, HashMap};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// A function that gets the state machine and its last applied entry, or the reason why it cannot be read.
pub(crate) type Query<M> = Box<dyn FnOnce(Result<(&M, Index), RequestError>) + Send>;

/// A request that waits for an answer.
pub(crate) enum PendingRequest<M> {
    Command(Sender<Vec<u8>>),
    /// Like `Command`, but from the node itself, which announces its address or its progress.
    Announcement(Sender<Vec<u8>>),
    Query(Query<M>),
}

impl<M> PendingRequest<M> {
    const fn is_command(&self) -> bool {
        matches!(self, Self::Command(_))
    }

    pub(crate) fn fail(self, error: RequestError) {
        match self {
            Self::Command(sender) | Self::Announcement(sender) => drop(sender.send(Err(error))),
            Self::Query(query) => query(Err(error)),
        }
    }
}

/// The open requests, by ticket number.
pub(crate) struct PendingRequests<M> {
    open: Mutex<OpenRequests<M>>,
    capacity: usize,
}

struct OpenRequests<M> {
    last: u64,
    requests: HashMap<u64, PendingRequest<M>>,
    refuses_commands: bool,
    stopped: bool,
}

impl<M> PendingRequests<M> {
    pub(crate) fn new(capacity: usize) -> Self {
        let open = OpenRequests {
            last: 0,
            requests: HashMap::new(),
            refuses_commands: false,
            stopped: false,
        };
        Self {
            open: Mutex::new(open),
            capacity,
        }
    }

    fn open(&self) -> MutexGuard<'_, OpenRequests<M>> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds a request and returns its number. If it is refused, returns the request and the error.
    pub(crate) fn add(&self, request: PendingRequest<M>) -> Result<u64, (PendingRequest<M>, RequestError)> {
        let mut open = self.open();
        let waiting = open.requests.len();
        if open.stopped || open.refuses_commands && request.is_command() {
            return Err((request, RequestError::Stopped));
        }
        if waiting >= self.capacity {
            return Err((request, RequestError::Busy { waiting }));
        }
        open.last += 1;
        let number = open.last;
        open.requests.insert(number, request);
        Ok(number)
    }

    pub(crate) fn take(&self, number: u64) -> Option<PendingRequest<M>> {
        self.open().requests.remove(&number)
    }

    /// Returns whether a client waits for an answer.
    pub(crate) fn has_clients(&self) -> bool {
        let is_client = |request: &PendingRequest<M>| !matches!(request, PendingRequest::Announcement(_));
        self.open().requests.values().any(is_client)
    }

    /// Refuses new commands, so that the open ones can end before the node does.
    pub(crate) fn refuse_commands(&self) {
        self.open().refuses_commands = true;
    }

    pub(crate) fn has_commands(&self) -> bool {
        self.open().requests.values().any(PendingRequest::is_command)
    }

    pub(crate) fn len(&self) -> usize {
        self.open().requests.len()
    }

    /// Fails all open requests, and refuses new ones.
    pub(crate) fn stop(&self) {
        let mut open = self.open();
        open.stopped = true;
        let requests = std::mem::take(&mut open.requests);
        drop(open);
        // In order, so that a simulation does not depend on the hash map.
        for request in BTreeMap::from_iter(requests).into_values() {
            request.fail(RequestError::Stopped);
        }
    }
}
