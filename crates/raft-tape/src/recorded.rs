//! A node that records its inputs on a tape.

use crate::tape::Writer;
use crate::{Step, Tape};
use raft::{
    Causes, Change, ChangeError, Input, InputError, Instant, LogId, Node, NodeId, Output, ProposeError,
    Proposed, ReadError, Ticket, TransferError,
};
use std::ops::Deref;

/// A [`Node`] whose inputs are recorded on a tape. The methods of [`Node`] that take `&self` are also
/// available.
pub struct RecordedNode {
    node: Node,
    writer: Option<Writer>,
}

impl Deref for RecordedNode {
    type Target = Node;

    fn deref(&self) -> &Node {
        &self.node
    }
}

macro_rules! recorded {
    ($($(#[$doc:meta])* $name:ident($($argument:ident: $type:ty),*) -> $result:ty, $step:expr;)+) => { $(
        $(#[$doc])*
        pub fn $name(&mut self, now: Instant, $($argument: $type),*) -> $result {
            let done = self.node.$name(now, $($argument),*);
            if let Some(writer) = self.writer.as_mut().filter(|_| done.is_ok()) {
                writer.write(now, &$step);
            }
            done
        }
    )+ };
}

impl RecordedNode {
    /// Starts to record a node on a tape. If `tape` is `None`, the node works as usual, but nothing is
    /// recorded.
    ///
    /// Poll all outputs of the node before this call.
    #[must_use]
    pub fn new(node: Node, tape: Option<&Tape>, now: Instant) -> Self {
        let writer = tape.map(|tape| Writer::new(tape, &node, now));
        Self { node, writer }
    }

    /// Announces inputs whose time is `now` or later. Until all outputs are polled, [`Tape::complete_until`]
    /// returns at most `now`.
    pub fn expect_inputs(&mut self, now: Instant) {
        if let Some(writer) = &self.writer {
            writer.mark_pending(now);
        }
    }

    /// Like [`Node::handle`], and records the input.
    ///
    /// # Errors
    /// The errors of [`Node::handle`].
    pub fn handle(&mut self, now: Instant, input: Input) -> Result<(), InputError> {
        let Some(writer) = &mut self.writer else {
            return self.node.handle(now, input);
        };
        let before = writer.mark();
        if let Input::Message(envelope) = &input {
            writer.write_message(now, envelope);
        } else if let Some(step) = Step::of(&input) {
            writer.write(now, &step);
        }
        let done = self.node.handle(now, input);
        // A refused input changes nothing, so the replay does not need it.
        if done.is_err() {
            writer.roll_back(before);
        }
        done
    }

    /// Like [`Node::propose_or_forward`], and records the proposal.
    ///
    /// # Errors
    /// The errors of [`Node::propose_or_forward`].
    pub fn propose_or_forward(
        &mut self,
        now: Instant,
        ticket: Ticket,
        command: &[u8],
    ) -> Result<Proposed, ProposeError> {
        let done = self.node.propose_or_forward(now, ticket, command);
        if let Some(writer) = self.writer.as_mut().filter(|_| done.is_ok()) {
            writer.write_proposal(now, ticket, command);
        }
        done
    }

    recorded! {
        /// Like [`Node::read`], and records the request.
        ///
        /// # Errors
        /// The errors of [`Node::read`].
        read(ticket: Ticket) -> Result<(), ReadError>, Step::Read(ticket);
        /// Like [`Node::change_membership`], and records the request.
        ///
        /// # Errors
        /// The errors of [`Node::change_membership`].
        change_membership(ticket: Ticket, change: &Change) -> Result<LogId, ChangeError>,
            Step::ChangeMembers(ticket, change.clone());
        /// Like [`Node::force_membership`], and records the request.
        ///
        /// # Errors
        /// The errors of [`Node::force_membership`].
        force_membership(ticket: Ticket, change: &Change) -> Result<LogId, ChangeError>,
            Step::ForceMembers(ticket, change.clone());
        /// Like [`Node::transfer_leadership`], and records the request.
        ///
        /// # Errors
        /// The errors of [`Node::transfer_leadership`].
        transfer_leadership(to: NodeId) -> Result<(), TransferError>, Step::Transfer(to);
    }

    /// Records that the host stopped or resumed sending messages to a node: see [`Step::Cut`].
    pub fn cut(&mut self, now: Instant, to: NodeId, cut: bool) {
        if let Some(writer) = &mut self.writer {
            writer.cut(now, to, cut);
        }
    }

    /// Like [`Node::poll_output`]. When no output is left, the recorded steps become visible to readers of
    /// the tape.
    pub fn poll_output(&mut self) -> Option<(Output, Causes)> {
        let output = self.node.poll_output();
        if output.is_none()
            && let Some(writer) = &mut self.writer
        {
            writer.publish(&self.node);
        }
        output
    }
}
