//! Finds the end of a pipeline whose rest is being rejected: see [`crate::server::pipeline`].

use crate::server::redis::Connection;
use crate::server::redis::read_ahead::{FULL_PACKET_BYTES_MIN, NEXT_PACKET_WAIT};
use crate::server::redis::socket::Socket;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::time::{Instant, sleep};

/// For this time after the failure, full packets count as one pipeline. A busy client may never send a small one.
const PACKETS_TIMEOUT: Duration = Duration::from_secs(1);
const POLL_INTERVAL: Duration = Duration::from_millis(1);

impl Connection {
    /// Ends the rejections once the client has sent no further command. Call it before the replies are sent: what
    /// arrives after them may be a retry, which must be able to wait for a leader.
    pub(super) async fn end_rejections(&mut self, socket: &mut Socket<impl AsyncRead + AsyncWrite + Unpin>) {
        let Some(failed_at) = self.pipeline.failed_at() else {
            return;
        };
        // Rejections are quicker than the network.
        let expects_packet =
            socket.piece.bytes >= FULL_PACKET_BYTES_MIN && failed_at.elapsed() < PACKETS_TIMEOUT;
        let started = Instant::now();
        while !socket.has_input() && !self.has_commands(socket) && !self.parser.is_inside_command() {
            if !expects_packet || started.elapsed() >= NEXT_PACKET_WAIT {
                return self.pipeline.resume();
            }
            sleep(POLL_INTERVAL).await;
        }
    }
}
