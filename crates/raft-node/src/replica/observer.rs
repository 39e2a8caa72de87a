//! Shows the applied commands to a transport that publishes them.

use crate::Command;
use raft::Index;
use std::sync::{Arc, OnceLock};

/// Gets the index before which the log has no other command, and the command. Without a command, the state has jumped
/// to that index.
type ObserverFn = Box<dyn Fn(Index, Option<&Command<'_>>) + Send + Sync>;

/// Clones share the function, but each has its own position.
#[derive(Clone, Default)]
pub(crate) struct Observer {
    observe: Arc<OnceLock<ObserverFn>>,
    previous: Index,
}

impl Observer {
    #[cfg(feature = "zeromq")]
    pub(crate) fn set(&self, observe: impl Fn(Index, Option<&Command<'_>>) + Send + Sync + 'static) {
        observe(self.previous, None);
        let _ = self.observe.set(Box::new(observe));
    }

    pub(super) fn applied(&mut self, command: &Command<'_>) {
        if let Some(observe) = self.observe.get() {
            observe(self.previous, Some(command));
        }
        self.previous = command.index;
    }

    /// Notes that the state machine has the log up to this entry, from a snapshot or from its own disk.
    pub(crate) fn skipped_to(&mut self, index: Index) {
        self.previous = self.previous.max(index);
        if let Some(observe) = self.observe.get() {
            observe(self.previous, None);
        }
    }
}
