//! Sessions: a command that a client sends again is executed only once (§8; dissertation §6.3).
//!
//! Sessions are a layer between the core and any state machine. The host passes each entry to
//! [`Sessions::apply_entry`], which executes new commands and returns the stored reply for repeated ones.
//! Sessions are replicated state: they use no clock, and every snapshot must include them
//! ([`Sessions::to_bytes`]).
//!
//! A client first registers a session. The session's id is the index of that log entry. The client numbers
//! its commands, and may send several without waiting for replies. Each command also contains the number of
//! the first one without a reply, so that earlier replies can be deleted.
//!
//! If there are too many sessions, the least recently used one expires. Later commands in it are refused,
//! because they may have been executed before.
//!
//! ```
//! use raftarium_core::sessions::{Limits, Outcome, Request, Sessions};
//! use raftarium_core::{ClientId, Index, Serial};
//!
//! let mut sessions = Sessions::new(Limits::default())?;
//! let mut counter = 0_u64;
//! let client = ClientId(4);
//! let add = Request::Command { client, serial: Serial(1), acknowledged: Serial(1), command: b"add 1" };
//! // Entries 4, 5 and 6 of the log: the client did not get the answer to its command, and sent it again.
//! for (index, entry) in [(4, Request::Register.encode()), (5, add.encode()), (6, add.encode())] {
//!     let outcome = sessions.apply_entry(Index(index), &entry, |_command| {
//!         counter += 1;
//!         counter.to_string().into_bytes()
//!     });
//!     match index {
//!         4 => assert_eq!(outcome, Outcome::Registered { client, expired: None }),
//!         5 => assert_eq!(outcome, Outcome::Applied(b"1")),
//!         _ => assert_eq!(outcome, Outcome::Repeated(b"1")),
//!     }
//! }
//! assert_eq!(counter, 1);
//! # Ok::<(), raftarium_core::ConfigError>(())
//! ```

mod bytes;
mod request;
mod snapshot;

pub use request::{Request, RequestError};
pub use snapshot::SnapshotError;

use crate::{ClientId, ConfigError, Index, Serial};
use alloc::collections::BTreeMap;
use alloc::collections::btree_map::Entry;
use alloc::vec::Vec;

/// Limits on the number and size of sessions. The limits must be the same on every node, because they affect
/// the replicated state. Snapshots contain the limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Limits {
    /// The maximum number of sessions. At least 1.
    pub sessions: u32,
    /// The maximum number of unacknowledged replies in a session. At this limit, the session accepts only the
    /// oldest command without a reply. At least 1.
    pub replies: u32,
    /// The maximum total size of the unacknowledged replies in a session, in bytes. The last reply may exceed
    /// it. At this limit, the session accepts only the oldest command without a reply. At least 1.
    pub reply_bytes: u64,
}

impl Default for Limits {
    /// 1,000 sessions. Each session can store 64 replies, with a total size of about 1 MiB.
    fn default() -> Self {
        Self {
            sessions: 1_000,
            replies: 64,
            reply_bytes: 1 << 20,
        }
    }
}

/// The outcome of an entry. It is the same on every node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Outcome<'a> {
    /// A session was opened.
    Registered {
        /// The session's id: the index of the entry.
        client: ClientId,
        /// The session that expired to make room, if there were too many.
        expired: Option<ClientId>,
    },
    /// A session was closed.
    Closed {
        /// The session's id.
        client: ClientId,
    },
    /// The command was executed, with this reply.
    Applied(&'a [u8]),
    /// The command was executed before, with this reply.
    Repeated(&'a [u8]),
    /// Not executed: the session does not exist, or has expired. The client must register again, and cannot
    /// know whether its command was executed before.
    Expired {
        /// The session's id.
        client: ClientId,
    },
    /// Not executed: the client has already acknowledged the reply, so it was deleted.
    Acknowledged {
        /// The number of the command.
        serial: Serial,
        /// The first command for which the client has no reply.
        acknowledged: Serial,
    },
    /// Not executed: the session has too many unacknowledged replies. The client may send the command again
    /// after it has acknowledged some. The oldest command without a reply is always executed.
    Full {
        /// The number of stored replies.
        replies: u32,
        /// The size of the stored replies, in bytes.
        bytes: u64,
    },
    /// Not executed: the entry is not a request.
    Unreadable(RequestError),
    /// Not executed: this entry or a later one was already applied. The host must apply each entry once, in
    /// log order.
    OutOfOrder {
        /// The last entry that was applied.
        applied: Index,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Session {
    /// The index of the session's latest entry.
    used: Index,
    /// The first command for which the client has no reply.
    acknowledged: Serial,
    /// Replies to the command `acknowledged` and to later ones.
    replies: BTreeMap<Serial, Vec<u8>>,
    /// The size of the replies, in bytes.
    bytes: u64,
}

impl Session {
    fn acknowledge(&mut self, upto: Serial) {
        if upto <= self.acknowledged {
            return;
        }
        self.acknowledged = upto;
        while let Some(entry) = self.replies.first_entry().filter(|entry| *entry.key() < upto) {
            self.bytes -= entry.remove().len() as u64;
        }
    }
}

/// The sessions of all clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sessions {
    limits: Limits,
    applied: Index,
    sessions: BTreeMap<ClientId, Session>,
    /// The sessions, indexed by their latest entry. The first one expires next.
    by_use: BTreeMap<Index, ClientId>,
}

impl Sessions {
    /// Creates an empty set of sessions.
    ///
    /// # Errors
    /// [`ConfigError::Zero`] if a limit is zero.
    pub fn new(limits: Limits) -> Result<Self, ConfigError> {
        let values = [
            ("sessions", u64::from(limits.sessions)),
            ("replies", u64::from(limits.replies)),
            ("reply_bytes", limits.reply_bytes),
        ];
        if let Some((setting, _)) = values.into_iter().find(|(_, value)| *value == 0) {
            return Err(ConfigError::Zero { setting });
        }
        Ok(Self {
            limits,
            applied: Index::ZERO,
            sessions: BTreeMap::new(),
            by_use: BTreeMap::new(),
        })
    }

    /// Applies an entry. Pass all entries with commands in log order; other entries may be left out. `run`
    /// executes a command and returns its reply, as for [`Sessions::apply`].
    pub fn apply_entry(
        &mut self,
        index: Index,
        entry: &[u8],
        run: impl FnOnce(&[u8]) -> Vec<u8>,
    ) -> Outcome<'_> {
        match Request::decode(entry) {
            Ok(request) => self.apply(index, request, run),
            Err(error) if index > self.applied => {
                self.applied = index;
                Outcome::Unreadable(error)
            }
            Err(_) => Outcome::OutOfOrder {
                applied: self.applied,
            },
        }
    }

    /// Applies a request from the entry at `index`. `run` executes a command and returns its reply. It is
    /// called only for a new command.
    pub fn apply(
        &mut self,
        index: Index,
        request: Request<'_>,
        run: impl FnOnce(&[u8]) -> Vec<u8>,
    ) -> Outcome<'_> {
        if index <= self.applied {
            return Outcome::OutOfOrder {
                applied: self.applied,
            };
        }
        self.applied = index;
        match request {
            Request::Register => self.register(index),
            Request::Close { client } => self.close(client),
            Request::Command {
                client,
                serial,
                acknowledged,
                command,
            } => self.command(index, client, (serial, acknowledged), || run(command)),
        }
    }

    fn register(&mut self, index: Index) -> Outcome<'_> {
        let full = self.sessions.len() >= self.limits.sessions as usize;
        let expired = self.next_to_expire().filter(|_| full);
        if let Some(expired) = expired {
            self.remove(expired);
        }
        let client = ClientId(index.0);
        self.by_use.insert(index, client);
        self.sessions.insert(
            client,
            Session {
                used: index,
                acknowledged: Serial::ZERO,
                replies: BTreeMap::new(),
                bytes: 0,
            },
        );
        Outcome::Registered { client, expired }
    }

    fn close(&mut self, client: ClientId) -> Outcome<'_> {
        if self.remove(client) {
            Outcome::Closed { client }
        } else {
            Outcome::Expired { client }
        }
    }

    fn remove(&mut self, client: ClientId) -> bool {
        let session = self.sessions.remove(&client);
        if let Some(session) = &session {
            self.by_use.remove(&session.used);
        }
        session.is_some()
    }

    fn command(
        &mut self,
        index: Index,
        client: ClientId,
        (serial, acknowledged): (Serial, Serial),
        run: impl FnOnce() -> Vec<u8>,
    ) -> Outcome<'_> {
        let limits = self.limits;
        let Some(session) = self.sessions.get_mut(&client) else {
            return Outcome::Expired { client };
        };
        // Any request, even a refused one, makes the session the most recently used one.
        self.by_use.remove(&session.used);
        self.by_use.insert(index, client);
        session.used = index;
        session.acknowledge(acknowledged);
        if serial < session.acknowledged {
            return Outcome::Acknowledged {
                serial,
                acknowledged: session.acknowledged,
            };
        }
        let (replies, bytes) = (session.replies.len(), session.bytes);
        match session.replies.entry(serial) {
            Entry::Occupied(kept) => Outcome::Repeated(kept.into_mut()),
            // Never delete replies to make room: a repeated command would be executed again. The oldest
            // command without a reply is always accepted, because the client cannot acknowledge any replies
            // before it gets the reply to this command.
            Entry::Vacant(_)
                if serial > session.acknowledged
                    && (replies >= limits.replies as usize || bytes >= limits.reply_bytes) =>
            {
                let replies = u32::try_from(replies).unwrap_or(u32::MAX);
                Outcome::Full { replies, bytes }
            }
            Entry::Vacant(position) => {
                let reply = run();
                session.bytes = bytes.saturating_add(reply.len() as u64);
                Outcome::Applied(position.insert(reply))
            }
        }
    }

    /// The limits that were passed to [`Sessions::new`]. Decoded sessions have the limits of their snapshot.
    #[must_use]
    pub const fn limits(&self) -> Limits {
        self.limits
    }

    /// The last entry that was applied.
    #[must_use]
    pub const fn applied(&self) -> Index {
        self.applied
    }

    /// The ids of the open sessions, in the order in which the sessions were opened.
    pub fn clients(&self) -> impl ExactSizeIterator<Item = ClientId> + '_ {
        self.sessions.keys().copied()
    }

    /// The stored replies of a session, with the numbers of their commands. Empty if the session is not open.
    pub fn replies(&self, client: ClientId) -> impl Iterator<Item = (Serial, &[u8])> {
        let session = self.sessions.get(&client).into_iter();
        session.flat_map(|session| {
            session
                .replies
                .iter()
                .map(|(serial, reply)| (*serial, &reply[..]))
        })
    }

    /// The session that expires next: the least recently used one.
    #[must_use]
    pub fn next_to_expire(&self) -> Option<ClientId> {
        self.by_use.first_key_value().map(|(_, client)| *client)
    }
}
