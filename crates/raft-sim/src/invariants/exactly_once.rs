//! Exactly Once (§8: "if it receives a command whose serial number has already been executed, it responds
//! immediately without re-executing the request"; dissertation §6.3): a numbered command of a session takes
//! effect at most once, even if several entries contain it. Also, two requests are never answered with the
//! result of the same entry.
//!
//! `reference_machine` checks that each command has the right effect.

use super::Violation;
use crate::id::SubmissionId;
use crate::sorted::SortedMap;
use raft::{ClientId, Index, Serial};

/// Maximum number of sessions that are remembered. The oldest ones are dropped first.
const CLIENTS_MAX: usize = 4_096;
/// Maximum number of answers that are remembered. The oldest ones are dropped first.
const ANSWERS_MAX: usize = 4_096;

/// Set of serial numbers, stored as ranges because the commands of a session take effect nearly in order.
#[derive(Clone, Debug, Default)]
struct SerialRanges(SortedMap<Serial, Serial>);

impl SerialRanges {
    /// Adds a number. Returns `true` if it is new.
    fn add(&mut self, serial: Serial) -> bool {
        let before = self
            .0
            .range(..=serial)
            .next_back()
            .map(|(first, last)| (*first, *last));
        if before.is_some_and(|(_, last)| serial <= last) {
            return false;
        }
        let behind = self.0.remove(&serial.next()).unwrap_or(serial);
        match before {
            Some((first, last)) if last.next() == serial => self.0.insert(first, behind),
            _ => self.0.insert(serial, behind),
        };
        true
    }
}

/// Commands that took effect, and requests that were answered.
#[derive(Clone, Debug, Default)]
pub(crate) struct ExecutedCommands {
    clients: SortedMap<ClientId, SerialRanges>,
    /// The latest answered requests, by the index of the entry whose result was the answer.
    answered_by_index: SortedMap<Index, SubmissionId>,
}

impl ExecutedCommands {
    /// Records that a session's command took effect with the entry at `index`. Called once per entry, not
    /// once per node.
    pub(crate) fn takes_effect(
        &mut self,
        client: ClientId,
        serial: Serial,
        index: Index,
    ) -> Option<Violation> {
        let new = self
            .clients
            .get_or_insert_with(client, Default::default)
            .add(serial);
        if self.clients.len() > CLIENTS_MAX {
            self.clients.pop_first();
        }
        (!new).then_some(Violation::DoneTwice {
            client,
            serial,
            index,
        })
    }

    /// Records that a request was answered with the result of the entry at `index`.
    pub(crate) fn answered(&mut self, submission: SubmissionId, index: Index) -> Option<Violation> {
        let first = *self.answered_by_index.get_or_insert_with(index, || submission);
        if self.answered_by_index.len() > ANSWERS_MAX {
            self.answered_by_index.pop_first();
        }
        (first != submission).then_some(Violation::AnsweredTwice {
            index,
            first,
            second: submission,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeSet;

    const ONE: ClientId = ClientId(1);

    #[test]
    fn command_that_takes_effect_twice_is_reported() {
        let mut done = ExecutedCommands::default();
        for (serial, index) in [(1, 5), (2, 6), (4, 7), (3, 8)] {
            assert_eq!(done.takes_effect(ONE, Serial(serial), Index(index)), None);
        }
        assert_eq!(done.takes_effect(ClientId(2), Serial(1), Index(9)), None);
        for serial in 1..=4 {
            let broken = Violation::DoneTwice {
                client: ONE,
                serial: Serial(serial),
                index: Index(10),
            };
            assert_eq!(done.takes_effect(ONE, Serial(serial), Index(10)), Some(broken));
        }
    }

    #[test]
    fn consecutive_serial_numbers_are_merged_into_one_range() {
        let mut ranges = SerialRanges::default();
        for number in [5, 3, 1, 2, 4, 7, 6] {
            assert!(ranges.add(Serial(number)));
        }
        assert_eq!(ranges.0, SortedMap::from_iter([(Serial(1), Serial(7))]));
    }

    proptest! {
        #[test]
        fn serial_number_ranges_behave_like_a_set(numbers in prop::collection::vec(0..24_u64, 0..60)) {
            let (mut ranges, mut set) = (SerialRanges::default(), BTreeSet::new());
            for number in numbers {
                prop_assert_eq!(ranges.add(Serial(number)), set.insert(number));
            }
        }
    }

    #[test]
    fn checker_remembers_only_the_latest_sessions_and_answers() {
        let mut done = ExecutedCommands::default();
        for number in 0..=CLIENTS_MAX as u64 {
            assert_eq!(
                done.takes_effect(ClientId(number), Serial(1), Index(number)),
                None
            );
            assert_eq!(done.answered(SubmissionId(number), Index(number)), None);
        }
        assert_eq!(done.clients.len(), CLIENTS_MAX);
        assert_eq!(done.answered_by_index.len(), ANSWERS_MAX);
        assert!(done.takes_effect(ClientId(1), Serial(1), Index(1)).is_some());
        assert!(done.answered(SubmissionId(0), Index(1)).is_some());
        assert_eq!(done.takes_effect(ClientId(0), Serial(1), Index(1)), None);
    }

    #[test]
    fn log_entry_used_to_answer_two_requests_is_reported() {
        let mut done = ExecutedCommands::default();
        assert_eq!(done.answered(SubmissionId(1), Index(3)), None);
        assert_eq!(done.answered(SubmissionId(1), Index(3)), None);
        assert_eq!(done.answered(SubmissionId(2), Index(4)), None);
        let broken = Violation::AnsweredTwice {
            index: Index(3),
            first: SubmissionId(1),
            second: SubmissionId(2),
        };
        assert_eq!(done.answered(SubmissionId(2), Index(3)), Some(broken));
    }
}
