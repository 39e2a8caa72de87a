//! The messages that wait for a connection.

use crate::transport::{QUEUE_BYTES_MAX, memory_bytes};
use raft::Envelope;
use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};
use tokio::sync::Notify;

#[derive(Default)]
pub(in crate::transport) struct Queue {
    waiting: Mutex<WaitingMessages>,
    pushed: Notify,
}

#[derive(Default)]
struct WaitingMessages {
    messages: VecDeque<Envelope>,
    bytes: u64,
}

impl Queue {
    fn waiting(&self) -> MutexGuard<'_, WaitingMessages> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns false if the queue is full.
    pub(super) fn push(&self, envelope: Envelope) -> bool {
        let mut waiting = self.waiting();
        if waiting.bytes > QUEUE_BYTES_MAX {
            return false;
        }
        waiting.bytes += memory_bytes(&envelope);
        waiting.messages.push_back(envelope);
        drop(waiting);
        self.pushed.notify_waiters();
        true
    }

    pub(super) fn clear(&self) {
        *self.waiting() = WaitingMessages::default();
    }

    pub(super) async fn wait_for_message(&self) {
        let pushed = self.pushed.notified();
        if self.waiting().messages.is_empty() {
            pushed.await;
        }
    }

    /// Waits for the next message, and returns it encoded.
    pub(in crate::transport) async fn pop(&self) -> Vec<u8> {
        loop {
            self.wait_for_message().await;
            let mut waiting = self.waiting();
            if let Some(envelope) = waiting.messages.pop_front() {
                waiting.bytes -= memory_bytes(&envelope);
                drop(waiting);
                return envelope.encode();
            }
        }
    }
}
