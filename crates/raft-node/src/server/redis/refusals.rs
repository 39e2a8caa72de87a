//! Turns the error of a request into a reply, or closes the connection in its place.
//!
//! Client libraries repeat a command after a closed connection, but hand an error reply to the application. So at a stop
//! or a transfer, the connection ends before the first command that has not run.
//!
//! Some libraries repeat a whole pipeline. So if a stop cuts one after a write, its other commands get errors.

use crate::RequestError;
use crate::kv::Reply;
use crate::server::redis::socket::Socket;
use crate::server::redis::{Buffer, Connection};
use crate::server::resp::write_reply;
use tokio::io::{AsyncRead, AsyncWrite};

impl Connection {
    /// Returns the reply that is next for `out`. If the connection ends here instead, the batch discards this reply and
    /// all later ones. No write runs after these errors, so each one that has run keeps its reply.
    pub(super) fn reply_to(&mut self, answer: Result<Reply, RequestError>, out: &Buffer) -> Reply {
        self.has_written |= self.open_pipeline.is_some()
            && answer.as_ref().err().is_none_or(RequestError::is_outcome_unknown);
        answer.unwrap_or_else(|error| {
            if self.pipeline.is_rejecting() {
                self.first_rejection.get_or_insert(out.len());
            }
            let is_dropped = error == RequestError::Abandoned;
            if is_dropped {
                self.requests.dropped_writes().add_one();
            }
            // ioredis repeats a transaction only if it has no reply at all, and then without its `WATCH`.
            let end = self.multi_reply.unwrap_or_else(|| out.len());
            let is_stopping = error == RequestError::Stopping;
            if is_stopping && self.has_written {
                self.refused_at_stop.get_or_insert(end);
            } else if is_stopping || is_dropped && self.presence.has_left_at_transfer() {
                self.close_at(end);
            }
            let word = match &error {
                error if error.is_outcome_unknown() => "UNKNOWN",
                // Clients know `TRYAGAIN` from Redis Cluster: the command had no effect and can be sent again.
                error if error.is_safe_to_repeat() => "TRYAGAIN",
                _ => "ERR",
            };
            Reply::Error(format!("{word} {error}"))
        })
    }

    fn close_at(&mut self, end: usize) {
        self.replies_end.get_or_insert(end);
        self.is_closing = true;
    }

    /// Notes whether the client has paused for the replies of this batch. A request that has come alone is not the rest of a
    /// pipeline, so a stop closes the connection instead of giving it an error.
    pub(super) fn end_batch(&mut self, socket: &mut Socket<impl AsyncRead + AsyncWrite + Unpin>) {
        let refused = self.refused_at_stop.take();
        if !self.is_idle(socket) {
            return;
        }
        if let Some(end) = refused.filter(|_| socket.boundary.is_single_request()) {
            self.close_at(end);
        } else if !self.pipeline.is_rejecting() {
            socket.boundary.handle_idle();
        }
    }

    pub(super) fn write_answer(&mut self, answer: Result<Reply, RequestError>, out: &mut Buffer) {
        write_reply(&self.reply_to(answer, out), self.version, out);
    }
}
