//! Holds replies or commands back until [`super::boundary`] has found the end of their pipeline.
//!
//! - While the rest of a pipeline is rejected, its errors wait. What arrives after them may be a retry, which must run.
//! - While the node stops, the commands wait, and run once the pipeline is whole. The reply to a write that has run never
//!   waits, because a client with a short timeout would repeat that write.

use crate::RequestError;
use crate::server::redis::boundary::Position;
use crate::server::redis::socket::Socket;
use crate::server::redis::{Buffer, Connection};
use crate::server::resp::Command;
use std::collections::VecDeque;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::time::Instant;

/// The commands that are held, and perhaps a protocol error behind them.
#[derive(Default)]
pub(super) struct Queue {
    commands: VecDeque<Result<Command, &'static str>>,
    pub(super) memory_bytes: usize,
    /// The pipeline has no further command, so other input waits until it is answered.
    pub(super) is_complete: bool,
}

impl Queue {
    pub(super) fn is_empty(&self) -> bool {
        self.commands.is_empty()
    }

    pub(super) fn pop(&mut self) -> Option<Result<Command, &'static str>> {
        let command = self.commands.pop_front()?;
        self.memory_bytes -= command.as_ref().map_or(0, Command::memory_bytes);
        Some(command)
    }
}

impl Connection {
    /// Call it before each write. It fails if that would be the first of its pipeline, and the node is stopping.
    pub(super) fn begin_pipeline(&mut self) -> Result<(), RequestError> {
        self.owes_write_reply = true;
        if self.open_pipeline.is_none() {
            self.open_pipeline = self.requests.node().open_pipelines().begin();
        }
        self.open_pipeline
            .as_ref()
            .map(drop)
            .ok_or(RequestError::Stopping)
    }

    fn holds_commands(&self) -> bool {
        self.has_written
            && self.requests.node().open_pipelines().refuses_new()
            && !self.queue.is_complete
            && !self.pipeline.is_rejecting()
            && !self.has_server_stopped
            && self.shared.memory.bytes() < self.settings.redis_memory_bytes / 2
    }

    pub(super) fn queue_commands(&mut self, input: &mut Buffer) {
        while !self.queue.is_complete
            && let Some(command) = self.parse(input).transpose()
        {
            self.queue.is_complete = command.is_err();
            self.queue.memory_bytes += command.as_ref().map_or(0, Command::memory_bytes);
            self.queue.commands.push_back(command);
        }
    }

    /// Returns where the input ends, unless some of it has yet to be parsed.
    fn pause(&self, socket: &mut Socket<impl AsyncRead + AsyncWrite + Unpin>) -> Option<Position> {
        if socket.has_input() {
            None
        } else if self.parser.is_inside_command() || socket.partial_record.is_set() {
            Some(Position::InsideCommand)
        } else {
            Some(Position::BetweenCommands)
        }
    }

    /// Returns whether each request has its reply, and no byte of another has arrived.
    pub(super) fn is_idle(&self, socket: &mut Socket<impl AsyncRead + AsyncWrite + Unpin>) -> bool {
        !self.has_parsed_commands()
            && !self.transaction.is_open()
            && self.pause(socket) == Some(Position::BetweenCommands)
    }

    /// Looks for the end of the pipeline, and lets go of what has waited for it. Returns whether commands must wait.
    pub(super) fn follow_pipeline(
        &mut self,
        socket: &mut Socket<impl AsyncRead + AsyncWrite + Unpin>,
    ) -> bool {
        let holds_commands = self.holds_commands();
        if holds_commands && socket.is_at_end && self.requests.node().open_pipelines().has_handed_over() {
            // The client has followed Sentinel, and repeats these commands at the new leader.
            self.is_closing = true;
            return false;
        }
        let has_seen_all = holds_commands || !self.has_parsed_commands();
        if has_seen_all
            && socket.boundary.is_open()
            && let Some(position) = self.pause(socket)
        {
            self.queue.is_complete |=
                socket.boundary.handle_pause(position, Instant::now()) || socket.is_at_end;
        }
        let holds_commands = holds_commands && !self.queue.is_complete;
        if self.queue.is_complete && !self.has_parsed_commands() {
            self.queue = Queue::default();
            self.open_pipeline = None;
            self.has_written = false;
            self.pipeline.resume();
            socket.release_replies();
        }
        if socket.out.len() >= self.buffer_limits().0 {
            socket.release_replies();
        }
        socket.release_overdue_replies();
        holds_commands
    }
}
