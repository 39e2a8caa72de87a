//! Slows the transport down while the protocol is behind with its messages.

use std::sync::{Arc, Condvar, Mutex, PoisonError};

/// Senders have to wait while the total size of all unhandled messages is above this limit, in bytes.
const QUEUED_BYTES_MAX: usize = 64 << 20;

/// Counts the bytes of all unhandled messages. Above `QUEUED_BYTES_MAX`, senders have to wait.
#[derive(Clone, Default)]
pub(crate) struct Backpressure(Arc<(Mutex<usize>, Condvar)>);

impl Backpressure {
    pub(super) fn take(&self, bytes: usize) {
        let (taken, freed) = &*self.0;
        let taken = taken.lock().unwrap_or_else(PoisonError::into_inner);
        let mut taken = freed
            .wait_while(taken, |taken| *taken > QUEUED_BYTES_MAX)
            .unwrap_or_else(PoisonError::into_inner);
        *taken = taken.saturating_add(bytes);
    }

    pub(super) fn try_acquire(&self, bytes: usize) -> bool {
        let mut taken = self.0.0.lock().unwrap_or_else(PoisonError::into_inner);
        let has_room = *taken <= QUEUED_BYTES_MAX;
        if has_room {
            *taken = taken.saturating_add(bytes);
        }
        has_room
    }

    pub(crate) fn release(&self, bytes: usize) {
        let (taken, freed) = &*self.0;
        let mut taken = taken.lock().unwrap_or_else(PoisonError::into_inner);
        let was_full = *taken > QUEUED_BYTES_MAX;
        *taken = taken.saturating_sub(bytes);
        if was_full {
            freed.notify_all();
        }
    }
}
