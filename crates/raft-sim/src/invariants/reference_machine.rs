//! Reference state machine, which applies each committed entry once. The nodes' state machines and the
//! answers to clients are compared with it.
//!
//! With sessions, a command takes effect here only if it did on the first node that applied it;
//! `exactly_once` reports a command that takes effect twice. To limit memory, the oldest values are dropped,
//! and so are the results (`EntryEffect`) of entries that all nodes have compacted.

use super::Violation;
use super::exactly_once::ExecutedCommands;
use crate::append_list::{AppendList, ITEMS_PER_CHUNK};
use crate::fingerprint::hash_bytes;
use crate::kv::{Command, Machine};
use crate::sorted::SortedMap;
use raft::random::mix;
use raft::sessions::Request;
use raft::{ClientId, Entry, Index, NodeId, Payload, Serial, Term};

/// At least this many recent value changes are remembered. Reads are rarely based on an older state.
const CHANGES_MAX: u64 = 4_096;
/// Maximum number of answers to remember for clients that repeat a command.
const SAVED_ANSWERS_MAX: usize = 65_536;

/// A committed entry and its effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct EntryEffect {
    pub(crate) term: Term,
    /// Hash of the client's command (see [`hash_command`]); 0 if the entry does not contain one.
    pub(crate) command_hash: u64,
    /// Hash of the answer; `None` if the entry has none.
    pub(crate) answer_hash: Option<u64>,
    /// Hash of the state machine's content after the entry was applied.
    pub(crate) content_hash: u64,
}

/// A change of a value: the entry that caused it, the hash of the key, and the previous value.
#[derive(Clone, Copy, Debug)]
struct Change {
    index: Index,
    key: u64,
    before: Option<i64>,
}

/// Value of a key after an entry was applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ValueLookup {
    /// The value, or `None` if the key did not exist.
    Value(Option<i64>),
    /// The value is unknown, because the entry is too old.
    Forgotten,
    /// The entry is not applied yet.
    NotYetApplied,
}

/// Hash of a command. In a session, it includes the client and the serial number.
pub(crate) fn hash_command(session_serial: Option<(ClientId, Serial)>, command: &[u8]) -> u64 {
    let (client, serial) = session_serial.map_or((0, 0), |(client, serial)| (client.0, serial.0));
    hash_bytes(
        mix(mix(u64::from(session_serial.is_some()), client), serial),
        command,
    )
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ReferenceMachine {
    machine: Machine,
    /// `true` if log entries contain session data.
    sessions: bool,
    /// The row for index i is at position i - 1.
    rows: AppendList<EntryEffect>,
    changes: AppendList<Change>,
    /// Last entry whose value change was dropped.
    forgotten: Index,
    /// Hashes of answers that may be sent again when a session repeats a command.
    saved_answers: SortedMap<(ClientId, Serial), u64>,
    pub(crate) done: ExecutedCommands,
}

impl ReferenceMachine {
    pub(crate) fn new(sessions: bool) -> Self {
        Self {
            sessions,
            ..Self::default()
        }
    }

    /// Skips the entries up to `index`, because their effects are unknown.
    pub(crate) fn skip_to(&mut self, index: Index) {
        self.rows = AppendList::starting_at(index.0);
    }

    /// Returns the [`hash_command`] of the command in an entry; 0 if the entry is not a client's command.
    pub(crate) fn command_hash(&self, bytes: &[u8]) -> u64 {
        if !self.sessions {
            return hash_command(None, bytes);
        }
        match Request::decode(bytes) {
            Ok(Request::Command {
                client,
                serial,
                command,
                ..
            }) => hash_command(Some((client, serial)), command),
            _ => 0,
        }
    }

    /// Applies the next entry. `ran` is true if its command took effect on the first node that applied it.
    pub(crate) fn take(&mut self, entry: Entry<'_>, ran: bool) -> Option<Violation> {
        let index = entry.id.index;
        let (mut command_hash, mut answer_hash, mut first_violation) = (0, None, None);
        if let Payload::Command(bytes) = entry.payload {
            if !self.sessions {
                command_hash = hash_command(None, bytes);
                answer_hash = Some(self.run(index, bytes));
            } else if let Ok(Request::Command {
                client,
                serial,
                acknowledged,
                command,
            }) = Request::decode(bytes)
            {
                command_hash = hash_command(Some((client, serial)), command);
                self.acknowledge(client, acknowledged);
                if ran {
                    first_violation = self.done.takes_effect(client, serial, index);
                    let answer = self.run(index, command);
                    self.keep(client, serial, answer);
                }
                answer_hash = self.saved_answers.get(&(client, serial)).copied();
            }
        }
        self.rows.push(EntryEffect {
            term: entry.id.term,
            command_hash,
            answer_hash,
            content_hash: self.machine.hash(),
        });
        first_violation
    }

    fn acknowledge(&mut self, client: ClientId, upto: Serial) {
        self.saved_answers
            .remove_range((client, Serial::ZERO)..(client, upto));
    }

    fn keep(&mut self, client: ClientId, serial: Serial, answer: u64) {
        self.saved_answers.insert((client, serial), answer);
        if self.saved_answers.len() > SAVED_ANSWERS_MAX {
            self.saved_answers.pop_first();
        }
    }

    /// Runs a command and returns the hash of the answer.
    fn run(&mut self, index: Index, bytes: &[u8]) -> u64 {
        let Some(command) = Command::decode(bytes) else {
            return self.machine.apply(bytes).hash();
        };
        let key = hash_bytes(0, command.key().as_bytes());
        let before = self.machine.get(command.key());
        let content_hash = self.machine.hash();
        let answer = self.machine.run(command);
        if self.machine.hash() != content_hash {
            self.changes.push(Change { index, key, before });
            if self.changes.len() >= CHANGES_MAX + ITEMS_PER_CHUNK as u64 {
                let last = self.changes.iter().take(ITEMS_PER_CHUNK).last();
                self.forgotten = last.map_or(self.forgotten, |change| change.index);
                self.changes.drop_oldest(CHANGES_MAX);
            }
        }
        answer.hash()
    }

    pub(crate) fn last(&self) -> Index {
        Index(self.rows.end())
    }

    /// Returns `None` if the entry is not applied yet, or if its row was dropped.
    pub(crate) fn row(&self, index: Index) -> Option<&EntryEffect> {
        self.rows.get(index.0.checked_sub(1)?)
    }

    #[cfg(test)]
    pub(crate) fn forgotten(&self) -> Index {
        Index(self.rows.start())
    }

    pub(crate) fn has_forgotten(&self, index: Index) -> bool {
        (1..=self.rows.start()).contains(&index.0)
    }

    /// Drops the oldest rows, but keeps all rows after `index` and at least `keep` rows before them.
    pub(crate) fn forget_upto(&mut self, index: Index, keep: u64) {
        self.rows.forget_before(index.0, keep);
    }

    /// Compares a node's state machine with the reference, both after the entry at `index`. `content_hash` is the
    /// hash of the content of the node's state machine.
    pub(crate) fn check(&self, node: NodeId, index: Index, content_hash: u64) -> Option<Violation> {
        let expected = match self.row(index) {
            Some(row) => row.content_hash,
            None if index == Index::ZERO => Machine::default().hash(),
            // The row was dropped, or the node has skipped entries, which State Machine Safety reports.
            None => return None,
        };
        (content_hash != expected).then_some(Violation::MachinesDiffer { node, index })
    }

    /// Value of a key after all entries up to `upto`.
    pub(crate) fn value_at(&self, key: &str, upto: Index) -> ValueLookup {
        if upto > self.last() {
            return ValueLookup::NotYetApplied;
        }
        if upto < self.forgotten {
            return ValueLookup::Forgotten;
        }
        let hash = hash_bytes(0, key.as_bytes());
        let later = self.changes.iter().rev().take_while(|change| change.index > upto);
        let first = later.filter(|change| change.key == hash).last();
        ValueLookup::Value(first.map_or_else(|| self.machine.get(key), |change| change.before))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kv::Answer;
    use raft::LogId;

    fn entry(index: u64, bytes: &[u8]) -> Entry<'_> {
        Entry {
            id: LogId::new(Term(2), Index(index)),
            payload: Payload::Command(bytes),
        }
    }

    fn command(text: &str) -> Vec<u8> {
        Command::parse(text).unwrap().encode()
    }

    fn reference_with(commands: &[&str]) -> ReferenceMachine {
        let mut reference = ReferenceMachine::new(false);
        for (index, text) in (1..).zip(commands) {
            assert_eq!(reference.take(entry(index, &command(text)), true), None);
        }
        reference
    }

    fn value(key: &str, value: i64) -> Option<u64> {
        let key = key.into();
        Some(Answer::Value { key, value }.hash())
    }

    #[test]
    fn reference_machine_records_request_answer_and_state_of_each_entry() {
        let reference = reference_with(&["add 2", "add 3"]);
        let mut machine = Machine::default();
        machine.apply(&command("set 5"));
        let row = *reference.row(Index(2)).unwrap();
        assert_eq!(
            row,
            EntryEffect {
                term: Term(2),
                command_hash: hash_command(None, &command("add 3")),
                answer_hash: value("x", 5),
                content_hash: machine.hash(),
            }
        );
        assert_eq!(reference.last(), Index(2));
        assert_eq!(reference.row(Index(0)), None);
        assert_eq!(reference.row(Index(3)), None);
    }

    #[test]
    fn entry_without_client_request_has_no_answer() {
        let mut reference = ReferenceMachine::new(false);
        let blank = Entry {
            payload: Payload::Blank,
            ..entry(1, b"")
        };
        assert_eq!(reference.take(blank, false), None);
        let row = reference.row(Index(1)).unwrap();
        assert_eq!((row.command_hash, row.answer_hash), (0, None));
    }

    fn numbered(serial: u64, acknowledged: u64, text: &str) -> Vec<u8> {
        Request::Command {
            client: ClientId(1),
            serial: Serial(serial),
            acknowledged: Serial(acknowledged),
            command: &command(text),
        }
        .encode()
    }

    #[test]
    fn repeated_command_gets_same_answer_until_client_acknowledges_it() {
        let mut reference = ReferenceMachine::new(true);
        reference.take(entry(1, &Request::Register.encode()), false);
        assert_eq!(reference.row(Index(1)).unwrap().answer_hash, None);
        let first = numbered(1, 1, "add 2");
        for (index, ran) in [(2, true), (3, false)] {
            assert_eq!(reference.take(entry(index, &first), ran), None);
            let row = reference.row(Index(index)).unwrap();
            assert_eq!(row.answer_hash, value("x", 2));
            let name = Some((ClientId(1), Serial(1)));
            assert_eq!(row.command_hash, hash_command(name, &command("add 2")));
        }
        assert_eq!(reference.take(entry(4, &numbered(2, 2, "add 2")), true), None);
        assert_eq!(reference.row(Index(4)).unwrap().answer_hash, value("x", 4));
        assert_eq!(reference.take(entry(5, &first), false), None);
        assert_eq!(reference.row(Index(5)).unwrap().answer_hash, None);
        // A command that did not take effect has no answer.
        assert_eq!(reference.take(entry(6, &numbered(3, 2, "add 2")), false), None);
        assert_eq!(reference.row(Index(6)).unwrap().answer_hash, None);
        assert_eq!(reference.value_at("x", Index(6)), ValueLookup::Value(Some(4)));
        assert!(matches!(
            reference.take(entry(7, &first), true),
            Some(Violation::DoneTwice { index: Index(7), .. })
        ));
    }

    #[test]
    fn state_machine_with_different_content_is_reported() {
        let reference = reference_with(&["set 5", "set y 7"]);
        let content_hash = |index| reference.row(Index(index)).unwrap().content_hash;
        let check = |index, content_hash| reference.check(NodeId(3), Index(index), content_hash);
        assert_eq!(check(1, content_hash(1)), None);
        assert_eq!(check(2, content_hash(2)), None);
        let first_violation = Violation::MachinesDiffer {
            node: NodeId(3),
            index: Index(2),
        };
        assert_eq!(check(2, content_hash(1)), Some(first_violation));
        assert_eq!(check(3, content_hash(1)), None);
        assert_eq!(check(0, Machine::default().hash()), None);
        assert!(check(0, content_hash(1)).is_some());
    }

    #[test]
    fn reference_machine_returns_value_of_a_key_after_each_entry() {
        let reference = reference_with(&["set 5", "set y 7", "set 5", "delete", "set 9"]);
        let x = |upto| reference.value_at("x", Index(upto));
        assert_eq!(x(0), ValueLookup::Value(None));
        assert_eq!(x(1), ValueLookup::Value(Some(5)));
        assert_eq!(x(3), ValueLookup::Value(Some(5)));
        assert_eq!(x(4), ValueLookup::Value(None));
        assert_eq!(x(5), ValueLookup::Value(Some(9)));
        assert_eq!(x(6), ValueLookup::NotYetApplied);
        assert_eq!(reference.value_at("y", Index(1)), ValueLookup::Value(None));
        assert_eq!(reference.value_at("y", Index(5)), ValueLookup::Value(Some(7)));
        assert_eq!(reference.value_at("z", Index(5)), ValueLookup::Value(None));
    }

    #[test]
    fn reference_machine_discards_its_oldest_values_and_entries() {
        let mut reference = ReferenceMachine::new(false);
        let chunk = ITEMS_PER_CHUNK as u64;
        for index in 1..=CHANGES_MAX + chunk {
            reference.take(entry(index, &command("add 1")), true);
        }
        assert_eq!(reference.changes.len(), CHANGES_MAX);
        assert_eq!(reference.value_at("x", Index(1)), ValueLookup::Forgotten);
        assert_eq!(reference.value_at("x", Index(chunk - 1)), ValueLookup::Forgotten);
        assert_eq!(
            reference.value_at("x", Index(chunk)),
            ValueLookup::Value(i64::try_from(chunk).ok())
        );
        reference.forget_upto(Index(1_000), 100);
        assert!(reference.has_forgotten(Index(1)));
        assert!(reference.has_forgotten(Index(reference.rows.start())));
        assert!(!reference.has_forgotten(Index(reference.rows.start() + 1)));
        assert!(!reference.has_forgotten(Index(900)));
        assert!(reference.row(Index(900)).is_some());
        assert_eq!(reference.row(Index(1)), None);
        assert_eq!(reference.check(NodeId(1), Index(1), 7), None);
    }

    #[test]
    fn reference_machine_discards_oldest_unacknowledged_answers() {
        let mut reference = ReferenceMachine::new(true);
        for serial in 0..=SAVED_ANSWERS_MAX as u64 {
            let index = serial + 1;
            reference.take(entry(index, &numbered(serial, 0, "delete")), true);
        }
        assert_eq!(reference.saved_answers.len(), SAVED_ANSWERS_MAX);
        assert_eq!(reference.saved_answers.get(&(ClientId(1), Serial(0))), None);
    }

    #[test]
    fn request_hash_depends_on_client_id_serial_number_and_command() {
        let name = |client, serial| Some((ClientId(client), Serial(serial)));
        let all = [
            hash_command(None, b"a"),
            hash_command(None, b"b"),
            hash_command(name(0, 0), b"a"),
            hash_command(name(1, 0), b"a"),
            hash_command(name(0, 1), b"a"),
        ];
        for (position, one) in all.iter().enumerate() {
            assert!(all[position + 1..].iter().all(|other| other != one), "{position}");
        }
    }
}
