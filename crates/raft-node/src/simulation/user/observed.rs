//! Wraps a user's state machine, and checks everything that it does.

use crate::simulation::cluster::Database;
use crate::simulation::finding;
use crate::simulation::random::Random;
use crate::simulation::user::failure::without_description;
use crate::testing::replay::{BAD_REOPEN, BAD_SNAPSHOT, NOT_DETERMINISTIC, WRONG_INDEX, check_members_index};
use crate::testing::state::{State, difference};
use crate::testing::{shortened, words};
use crate::{Command, Configuration, Frozen, Index, NodeId, StateMachine};
use std::collections::BTreeMap;
use std::io::{self, Read};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The chance that a transaction of a durable state machine reaches its disk without a sync.
const UNSYNCED_STORE_PERCENT: u64 = 20;

type MachineFn<M, T> = Box<dyn Fn(&M) -> T + Send + Sync>;

pub(super) struct Checks<M> {
    pub(super) state: MachineFn<M, Box<dyn State>>,
    pub(super) invariants: Vec<(String, MachineFn<M, bool>)>,
}

/// What happened at each log index, on the first node that got there.
#[derive(Clone, Default)]
pub(super) struct Records(Arc<Mutex<RecordsState>>);

#[derive(Default)]
pub(super) struct RecordsState {
    pub(super) commands: BTreeMap<Index, Applied>,
    pub(super) members: BTreeMap<Index, Configuration>,
    states: BTreeMap<Index, (NodeId, Box<dyn State>)>,
    /// The number of commands that the clients have taken from their list.
    pub(super) sent: usize,
}

pub(super) struct Applied {
    pub(super) bytes: Vec<u8>,
    pub(super) time_ms: u64,
    pub(super) version: u32,
    /// `None` if the state machine has panicked.
    pub(super) answer: Option<(NodeId, Vec<u8>)>,
}

impl Records {
    pub(super) fn lock(&self) -> MutexGuard<'_, RecordsState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub(super) struct ObservedMachine<M> {
    pub(super) machine: M,
    pub(super) node: NodeId,
    pub(super) checks: Arc<Checks<M>>,
    pub(super) records: Records,
    pub(super) database: Database,
    pub(super) random: Random,
    /// The last command or member change.
    pub(super) last: Index,
}

impl<M: StateMachine> ObservedMachine<M> {
    /// Loads what a durable state machine had stored before a crash.
    pub(super) fn open(mut self, reopen: Option<&dyn Fn(M) -> M>) -> Self {
        let Some(stored) = self.database.lock().unwrap().clone() else {
            return self;
        };
        // An error of `restore` is a finding already.
        let (Ok(()), Some(reopen)) = (self.restore(&mut &stored[..]), reopen) else {
            return self;
        };
        if let Err(error) = self.machine.sync() {
            finding(BAD_REOPEN, format!("`sync` has failed: {error}"));
        }
        let before = self.applied().unwrap_or_default();
        self.machine = reopen(self.machine);
        let after = self.applied().unwrap_or_default();
        if let Some(lines) = self.difference(|_| ["before".to_owned(), "after".to_owned()]) {
            finding(
                BAD_REOPEN,
                format!("the state after entry {}, which was synced:{lines}", self.last),
            );
        } else if after != before {
            let text = format!(
                "`applied` returned {before} after `restore` and `sync`, and returns {after} after `reopen`: store the \
                 index in the same transaction as the change"
            );
            finding(WRONG_INDEX, text);
        }
        self
    }

    fn store(&self) -> io::Result<()> {
        let mut bytes = Vec::new();
        self.freeze()(&mut bytes)?;
        *self.database.lock().unwrap() = Some(bytes);
        Ok(())
    }

    /// Compares the state with that of the first node at this index. `names` gets that node, and names both states.
    fn difference(&self, names: impl FnOnce(NodeId) -> [String; 2]) -> Option<String> {
        let (state, mut records) = ((self.checks.state)(&self.machine), self.records.lock());
        let Some((node, known)) = records.states.get(&self.last) else {
            records.states.insert(self.last, (self.node, state));
            return None;
        };
        difference(names(*node).each_ref().map(String::as_str), [&**known, &*state])
    }

    fn check_change(&mut self, index: Index, change: impl Fn() -> String) -> io::Result<()> {
        self.last = index;
        for (name, _) in self
            .checks
            .invariants
            .iter()
            .filter(|(_, holds)| !holds(&self.machine))
        {
            let state = shortened(format_args!("{:?}", (self.checks.state)(&self.machine)));
            let text = format!(
                "\"{name}\" does not hold after entry {index} ({}):\n  {state}",
                change()
            );
            finding("broken invariant", text);
        }
        if let Some(lines) = self.difference(|first| [first, self.node].map(|node| format!("on node {node}")))
        {
            let text = format!(
                "entry {index} ({}) led to two states:{lines}\n{NONDETERMINISM_HINT}",
                change()
            );
            finding(NOT_DETERMINISTIC, text);
        }
        if self.machine.applied().is_some() && self.random.percent(UNSYNCED_STORE_PERCENT) {
            self.store()?;
        }
        Ok(())
    }

    fn check_answer(&self, Command { index, bytes, .. }: Command<'_>, answer: &[u8]) {
        let mut records = self.records.lock();
        let known = &mut records
            .commands
            .get_mut(&index)
            .expect("recorded before it ran")
            .answer;
        let (node, known) = known.get_or_insert_with(|| (self.node, answer.to_vec()));
        if known != answer {
            let [theirs, ours] = [known, answer].map(|answer| shortened(answer.escape_ascii()));
            let (command, own) = (words::<M>(bytes), self.node);
            let text = format!(
                "entry {index} ({command}) got two answers:\n  node {node}: {theirs}\n  node {own}: {ours}\n{NONDETERMINISM_HINT}"
            );
            finding(NOT_DETERMINISTIC, text);
        }
    }
}

const NONDETERMINISM_HINT: &str = "Look for iteration over a HashMap or a HashSet, a clock, random numbers, or state that is \
                      neither compared nor in the snapshot.";

impl<M: StateMachine> StateMachine for ObservedMachine<M> {
    fn apply(&mut self, _: Command<'_>) -> Vec<u8> {
        unreachable!("the node calls `apply_all`")
    }

    fn apply_all(&mut self, commands: &[Command<'_>]) -> io::Result<Vec<Vec<u8>>> {
        let commands: &Vec<_> = &(commands.iter())
            .map(|command| Command {
                bytes: without_description(command.bytes),
                ..*command
            })
            .collect();
        for command in commands {
            let mut records = self.records.lock();
            records.commands.entry(command.index).or_insert_with(|| Applied {
                bytes: command.bytes.to_vec(),
                time_ms: command.time_ms,
                version: command.version,
                answer: None,
            });
        }
        let answers = self.machine.apply_all(commands)?;
        if let Some(&Command { index, bytes, .. }) = commands.last() {
            if let Some(applied) = self.machine.applied().filter(|applied| *applied != index) {
                finding(
                    WRONG_INDEX,
                    format!("`applied` returns {applied} after entry {index}"),
                );
            }
            self.check_change(index, || words::<M>(bytes))?;
        }
        for (command, answer) in commands.iter().zip(&answers) {
            self.check_answer(*command, answer);
        }
        Ok(answers)
    }

    fn members_changed(&mut self, index: Index, members: &Configuration) -> io::Result<()> {
        self.records.lock().members.insert(index, members.clone());
        let before = (self.checks.state)(&self.machine);
        self.machine.members_changed(index, members)?;
        let states = [&*before, &*(self.checks.state)(&self.machine)];
        if let Err(text) = check_members_index(&self.machine, index, states) {
            finding(WRONG_INDEX, text);
        }
        self.check_change(index, || format!("the members are {:?}", members.members()))
    }

    fn applied(&self) -> Option<Index> {
        self.machine.applied()
    }

    fn sync(&mut self) -> io::Result<()> {
        self.machine.sync()?;
        self.store()
    }

    fn freeze(&self) -> Frozen {
        let header = [self.last, self.applied().unwrap_or_default()].map(|index| index.0.to_le_bytes());
        let frozen = self.machine.freeze();
        Box::new(move |file| {
            file.write_all(header.as_flattened())?;
            frozen(file)
        })
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        let (mut header, was_used) = ([[0; 8]; 2], self.last > Index::ZERO);
        data.read_exact(header.as_flattened_mut())?;
        let [last, applied] = header.map(|bytes| Index(u64::from_le_bytes(bytes)));
        self.last = last;
        let failed =
            |error: &io::Error| finding(BAD_SNAPSHOT, format!("the snapshot after entry {last}: {error}"));
        self.machine.restore(data).inspect_err(failed)?;
        if let Some(lines) = self.difference(|_| ["frozen".to_owned(), "restored".to_owned()]) {
            let stale_state_hint = if was_used {
                ", or that `restore` keeps from the state before"
            } else {
                ""
            };
            let text = format!(
                "the snapshot after entry {last}:{lines}\nLook for a field that \
                 is missing from the snapshot{stale_state_hint}, or that `freeze` shares with later commands."
            );
            finding(BAD_SNAPSHOT, text);
        }
        if let Some(restored) = self.applied().filter(|restored| *restored != applied) {
            let text =
                format!("`applied` returned {applied} at `freeze`, and returns {restored} after `restore`");
            finding(WRONG_INDEX, text);
        }
        Ok(())
    }
}
