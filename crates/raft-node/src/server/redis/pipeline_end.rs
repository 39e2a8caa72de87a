//! Finds the end of a pipeline, which is where a node that stops may close the connection.
//!
//! Some libraries repeat a whole pipeline after a closed connection. The protocol does not mark its end, so the node
//! judges by how the commands arrive: libraries send a long pipeline in large pieces, and without a pause.

use crate::RequestError;
use crate::server::redis::Connection;
use crate::server::redis::socket::Socket;
use std::time::Duration;

/// A smaller piece is the last of its pipeline. redis-py has the smallest ones.
const PIECE_BYTES_MIN: usize = 6_000;
/// How long a busy client may take for its next piece.
pub(super) const PIECE_WAIT: Duration = Duration::from_millis(250);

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

    /// Ends the pipeline if all its commands have their replies. `last_batch` is the number of commands that have just
    /// run, where a transaction counts as one.
    pub(super) fn check_pipeline_end<S>(&mut self, socket: &Socket<S>, last_batch: usize) {
        if self.open_pipeline.is_none() || self.has_commands(socket) || self.parser.is_inside_command() {
            return;
        }
        let has_ended = if socket.piece.bytes < PIECE_BYTES_MIN {
            // redis-py sends what it has collected before it sends a large value.
            let is_stopping = self.requests.node().open_pipelines().refuses_new();
            !is_stopping || socket.reader.waiting_bytes() < PIECE_BYTES_MIN
        } else {
            // One large value or transaction makes no pipeline.
            let is_single = last_batch <= 1 && !self.transaction.is_open();
            (is_single || socket.piece.arrived.elapsed() >= PIECE_WAIT) && socket.reader.is_drained()
        };
        if has_ended {
            self.open_pipeline = None;
            self.has_written = false;
        }
    }
}
