//! Request counts for Exactly Once (§8): a command is committed at most as often as nodes received a request
//! for it. This must hold even without sessions.
//!
//! `exactly_once` checks which entry answers which request.

use super::Violation;
use crate::append_list::{AppendList, ITEMS_PER_CHUNK};
use crate::sorted::SortedMap;
use raft::Index;

/// At least this many of the latest commands are remembered.
const COMMANDS_MAX: u64 = 16_384;

/// Requests that have reached a node, but whose commands have not been applied yet.
#[derive(Clone, Debug, Default)]
pub(crate) struct Requests {
    /// Number of open requests, by command hash.
    open: SortedMap<u64, u64>,
    /// Command hashes in the order of the requests.
    order: AppendList<u64>,
    /// `true` if old commands were dropped. An unknown command is then not a violation.
    forgotten: bool,
}

impl Requests {
    /// Counts a request. `command_hash` is the hash of the command and of the client that sent it.
    pub(crate) fn asked(&mut self, command_hash: u64) {
        if let Some(open) = self.open.get_mut(&command_hash) {
            *open += 1;
            return;
        }
        self.open.insert(command_hash, 1);
        self.order.push(command_hash);
        if self.order.len() >= COMMANDS_MAX + ITEMS_PER_CHUNK as u64 {
            for oldest in self.order.iter().take(ITEMS_PER_CHUNK) {
                self.open.remove(oldest);
            }
            self.order.drop_oldest(COMMANDS_MAX);
            self.forgotten = true;
        }
    }

    /// Matches an entry to an open request. Called once per entry, when the first node applies it.
    pub(crate) fn done(&mut self, command_hash: u64, index: Index) -> Option<Violation> {
        if let Some(open) = self.open.get_mut(&command_hash) {
            *open -= 1;
            if *open == 0 {
                self.open.remove(&command_hash);
            }
            return None;
        }
        let known = || self.order.iter().any(|known| *known == command_hash);
        (!self.forgotten || known()).then_some(Violation::NeverAsked { index })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn command_applied_more_often_than_requested_is_reported() {
        let mut requests = Requests::default();
        requests.asked(7);
        requests.asked(7);
        requests.asked(8);
        assert_eq!(requests.done(7, Index(1)), None);
        assert_eq!(requests.done(8, Index(2)), None);
        assert_eq!(requests.done(7, Index(3)), None);
        let broken = |index| Some(Violation::NeverAsked { index: Index(index) });
        assert_eq!(requests.done(7, Index(4)), broken(4));
        assert_eq!(requests.done(8, Index(5)), broken(5));
        assert_eq!(requests.done(9, Index(6)), broken(6));
        requests.asked(7);
        assert_eq!(requests.done(7, Index(7)), None);
    }

    #[test]
    fn applied_command_is_accepted_if_its_request_was_discarded() {
        let mut requests = Requests::default();
        let chunk = ITEMS_PER_CHUNK as u64;
        (0..COMMANDS_MAX + chunk).for_each(|command_hash| requests.asked(command_hash));
        assert_eq!(requests.open.len() as u64, COMMANDS_MAX);
        assert_eq!(requests.done(0, Index(1)), None);
        assert_eq!(requests.done(chunk, Index(2)), None);
        assert!(requests.done(chunk, Index(3)).is_some());
    }
}
