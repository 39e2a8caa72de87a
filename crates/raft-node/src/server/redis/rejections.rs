//! Finds the end of a pipeline whose rest is being rejected: see [`crate::server::pipeline`].

use crate::server::redis::Connection;
use crate::server::redis::pipeline_end::PIECE_WAIT;
use crate::server::redis::read_ahead::{FULL_PACKET_BYTES_MIN, NEXT_PACKET_WAIT};
use crate::server::redis::socket::Socket;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::time::{Instant, sleep};

/// A busy client may never send a small packet or make a long pause, so its short [`Pauses`] add up to this.
const PAUSES_MAX: Duration = Duration::from_secs(1);
const POLL_INTERVAL: Duration = Duration::from_millis(1);

/// How much longer a client has paused between commands than inside them. The packets of a long pipeline on a slow link
/// end anywhere, so that has none.
#[derive(Default)]
pub(super) struct Pauses {
    total: Duration,
    inside_since: Option<Instant>,
}

impl Connection {
    /// Ends the rejections once the client has sent no further command. Call it before the replies are sent: what
    /// arrives after them may be a retry, which must be able to wait for a leader.
    pub(super) async fn end_rejections(&mut self, socket: &mut Socket<impl AsyncRead + AsyncWrite + Unpin>) {
        if self.pipeline.has_failed() {
            let Pauses { total, inside_since } = std::mem::take(&mut self.rejection_pauses);
            let paused = total.saturating_sub(inside_since.map_or(Duration::ZERO, |since| since.elapsed()));
            // Rejections are quicker than the network.
            let expects_packet = socket.piece.bytes >= FULL_PACKET_BYTES_MIN && paused < PAUSES_MAX;
            let wait = if expects_packet {
                NEXT_PACKET_WAIT
            } else {
                Duration::ZERO
            };
            let started = Instant::now();
            if self.stays_quiet(socket, wait).await {
                self.pipeline.resume();
            } else {
                self.rejection_pauses = Pauses {
                    total: paused.saturating_add(started.elapsed()),
                    inside_since: self.parser.is_inside_command().then(Instant::now),
                };
            }
        } else if self.pipeline.has_met_stop() && self.has_written {
            // A client that sends one pipeline after the other must pause, so that it can be sent away. The first that
            // was rejected may have writes that have run, so its replies do not wait.
            let wait = if self.has_rejected_all_input {
                PIECE_WAIT
            } else {
                Duration::ZERO
            };
            self.has_rejected_all_input |= self.stays_quiet(socket, wait).await;
        }
    }

    /// Returns whether all input is handled, and none arrives in this time.
    async fn stays_quiet(
        &self,
        socket: &mut Socket<impl AsyncRead + AsyncWrite + Unpin>,
        wait: Duration,
    ) -> bool {
        let started = Instant::now();
        while !socket.has_input() && !self.has_commands(socket) && !self.parser.is_inside_command() {
            if started.elapsed() >= wait {
                return true;
            }
            sleep(POLL_INTERVAL).await;
        }
        false
    }
}
