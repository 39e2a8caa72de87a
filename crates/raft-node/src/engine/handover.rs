//! A lock that no thread has to wait for: a thread that finds it taken leaves its work to the holder.
//!
//! `tests/handover.rs` checks all interleavings with loom, so this file uses only the types in `super::sync`.

use super::sync::{AtomicBool, Mutex, fence};
use std::sync::PoisonError;
use std::sync::atomic::Ordering::SeqCst;

pub(crate) struct Handover<T> {
    value: Mutex<T>,
    /// Set if a thread has found the lock taken.
    run_again: AtomicBool,
}

/// The result of a turn with the lock.
pub(crate) struct Turn<R> {
    pub(crate) result: R,
    /// Another thread has left work in the meantime. The caller must arrange another turn.
    pub(crate) run_again: bool,
}

/// A thread has panicked during its turn.
pub(crate) struct Poisoned;

impl<T> Handover<T> {
    pub(crate) fn new(value: T) -> Self {
        Self {
            value: Mutex::new(value),
            run_again: AtomicBool::new(false),
        }
    }

    /// Waits for the lock, and calls `run` with it.
    pub(crate) fn run<R>(&self, run: impl FnOnce(&mut T) -> R) -> Result<Turn<R>, Poisoned> {
        let result = run(&mut *self.value.lock().map_err(|_| Poisoned)?);
        Ok(self.end_turn(result))
    }

    /// Calls `run` with the lock if it is free. If not, returns `None`, and the holder's turn ends with `run_again`.
    pub(crate) fn try_run<R>(&self, run: impl FnOnce(&mut T) -> R) -> Result<Option<Turn<R>>, Poisoned> {
        let locked = self.value.try_lock().or_else(|_| {
            // A swap, because loom does not order a plain store with the swaps of other threads.
            self.run_again.swap(true, SeqCst);
            fence(SeqCst);
            // The holder may have checked `run_again` before it was set here, so try once more.
            self.value.try_lock()
        });
        let result = match locked {
            Ok(mut value) => run(&mut value),
            Err(std::sync::TryLockError::WouldBlock) => return Ok(None),
            Err(std::sync::TryLockError::Poisoned(_)) => return Err(Poisoned),
        };
        Ok(Some(self.end_turn(result)))
    }

    /// Replaces the value, even after a panic.
    pub(crate) fn replace(&self, value: T) -> T {
        let mut old = self.value.lock().unwrap_or_else(PoisonError::into_inner);
        std::mem::replace(&mut *old, value)
    }

    /// Must follow the unlock.
    fn end_turn<R>(&self, result: R) -> Turn<R> {
        fence(SeqCst);
        let run_again = self.run_again.swap(false, SeqCst);
        Turn { result, run_again }
    }
}
