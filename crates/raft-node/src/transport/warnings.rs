//! Logs the warnings of a transport without filling the log.

use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// A warning is logged again only if it has not occurred for this long.
const QUIET_PERIOD: Duration = Duration::from_secs(60);
/// The maximum number of different warnings within [`QUIET_PERIOD`].
const WARNINGS_MAX: usize = 100;

#[derive(Default)]
pub(super) struct Warnings(Mutex<HashMap<String, Instant>>);

impl Warnings {
    /// Logs a warning, unless the same warning or [`WARNINGS_MAX`] others occurred within [`QUIET_PERIOD`].
    pub(super) fn warn(&self, text: String) {
        let mut warned = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        warned.retain(|_, time| time.elapsed() < QUIET_PERIOD);
        let is_known = warned.contains_key(&text);
        if is_known || warned.len() < WARNINGS_MAX {
            if !is_known {
                log::warn!("{text}");
            }
            warned.insert(text, Instant::now());
        }
    }
}
