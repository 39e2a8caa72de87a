//! The interface of a state machine, which the cluster replicates to all of its nodes.

use raft::{Configuration, Index};
use std::io::{self, Read, Write};

/// A function that writes the state as it was during the call of [`StateMachine::freeze`]. It runs on another
/// thread, while further commands are applied.
pub type Frozen = Box<dyn FnOnce(&mut dyn Write) -> io::Result<()> + Send>;

/// A command that the cluster has agreed on.
#[derive(Clone, Copy, Debug)]
pub struct Command<'a> {
    /// The index of the log entry that contains the command.
    pub index: Index,
    /// The time recorded in the log, in milliseconds since 1970. Use it instead of a clock: it is the same on
    /// every node, never goes back, and does not jump when a machine's clock is set. So it measures durations, and
    /// is off the calendar by as much as the clocks have been set since the cluster began.
    pub time_ms: u64,
    /// The command version that all nodes understand. Refuse commands that only later versions include,
    /// because nodes with an older program do not know them: see
    /// [`Options::version`](crate::Options::version).
    pub version: u32,
    /// The bytes that were submitted.
    pub bytes: &'a [u8],
}

/// A state machine, whose state changes only through commands.
///
/// Every node applies the same commands in the same order, so `apply` must be deterministic: no clock, no
/// randomness, no iteration over unordered maps. The simulation of the feature `testing` checks this.
///
/// A state machine in memory needs only the first three methods. One with a disk of its own, such as a database,
/// also implements [`applied`](Self::applied), [`apply_all`](Self::apply_all) and [`sync`](Self::sync).
pub trait StateMachine: Send + 'static {
    /// Applies a command and returns the answer for the client that submitted it.
    fn apply(&mut self, command: Command<'_>) -> Vec<u8>;

    /// Freezes the state for a snapshot. No command is applied during this call, so it should be fast: only
    /// share or copy the data, and let the returned function write it.
    fn freeze(&self) -> Frozen;

    /// Replaces the state with the data that a [`Frozen`] has written.
    ///
    /// # Errors
    /// The data cannot be read. The node then stops.
    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()>;

    /// Returns a command in words, for the failures that the simulation reports and shows in the page.
    #[must_use]
    fn describe(_command: &[u8]) -> Option<String>
    where
        Self: Sized,
    {
        None
    }

    /// Called with the first members, and then with the members after each committed change. Like a command, it
    /// has its position in the log, and must be deterministic. `restore` replaces the calls before its snapshot.
    ///
    /// # Errors
    /// The change could not be stored. The node then stops.
    fn members_changed(&mut self, _index: Index, _members: &Configuration) -> io::Result<()> {
        Ok(())
    }

    /// Applies commands in order, and returns one answer for each. The node calls only this method, which by
    /// default calls [`apply`](Self::apply).
    ///
    /// A durable state machine gets up to 1,024 commands at a time, and any other gets one. The batches differ
    /// between nodes, so they must not influence the result.
    ///
    /// # Errors
    /// Something failed on this node, such as its disk, so the node stops. To reject a command, put that into its
    /// answer.
    fn apply_all(&mut self, commands: &[Command<'_>]) -> io::Result<Vec<Vec<u8>>> {
        Ok(commands.iter().map(|command| self.apply(*command)).collect())
    }

    /// Returns the index of the last command or member change in the state, or [`Index::ZERO`] before the first.
    /// `Some` makes the state machine *durable*: it keeps its state across restarts.
    ///
    /// Store the index in the same transaction as the change, and in the data of [`freeze`](Self::freeze).
    /// [`restore`](Self::restore) must be atomic, too. In return:
    ///
    /// - A start neither restores a snapshot nor applies commands again, unless the state is behind.
    /// - The node calls [`sync`](Self::sync) where it would take a snapshot, and `freeze` only for a follower that
    ///   is too far behind for the log.
    /// - The answers of skipped commands are gone: see [`RequestError::AnswerLost`](crate::RequestError::AnswerLost).
    fn applied(&self) -> Option<Index> {
        None
    }

    /// Makes the state of a durable state machine survive a power cut, so that the node can delete the log before
    /// it. Between two calls, a crash may take the state back to an earlier transaction.
    ///
    /// # Errors
    /// The state could not be synced. The node then stops.
    fn sync(&mut self) -> io::Result<()> {
        Ok(())
    }
}
