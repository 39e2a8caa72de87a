//! Checks the rules of [`StateMachine`] by applying one log in many ways, without a cluster.

use crate::testing::state::{State, difference};
use crate::testing::{CheckResult, Violation, expect, rule};
use crate::{Command, Configuration, Index, StateMachine};
use std::io::{self, Read};

// The kinds of a simulation's `Failure`.
pub(crate) const NOT_DETERMINISTIC: &str = "not deterministic";
pub(crate) const DEPENDS_ON_BATCH: &str = "result depends on the batch";
pub(crate) const BAD_SNAPSHOT: &str = "restore does not undo freeze";
pub(crate) const NOT_ATOMIC: &str = "restore is not atomic";
pub(crate) const WRONG_INDEX: &str = "wrong applied index";
pub(crate) const BAD_REOPEN: &str = "reopen changes the state";

/// The number of points in the log at which the database is reopened.
const REOPENINGS: usize = 16;

pub(crate) enum Entry<'a> {
    Command(Command<'a>),
    Members(Index, &'a Configuration),
}

impl Entry<'_> {
    pub(crate) const fn index(&self) -> Index {
        match self {
            Self::Command(Command { index, .. }) | Self::Members(index, _) => *index,
        }
    }

    const fn command(&self) -> Option<Command<'_>> {
        match self {
            Self::Command(command) => Some(*command),
            Self::Members(..) => None,
        }
    }
}

/// A broken rule, with its kind.
type BrokenRule = (&'static str, Violation);
type StateOf<'a, M> = &'a dyn Fn(&M) -> Box<dyn State>;

pub(crate) struct Replay<'a, M> {
    pub(crate) new: &'a dyn Fn() -> M,
    pub(crate) reopen: Option<&'a dyn Fn(M) -> M>,
    pub(crate) state: StateOf<'a, M>,
    pub(crate) log: &'a [Entry<'a>],
    /// The sizes of the batches to try.
    pub(crate) batches: &'a [usize],
    /// The number of points in the log at which a snapshot is taken.
    pub(crate) snapshots: usize,
}

/// The results of the first pass, which applies one entry at a time.
struct ExpectedResults {
    answers: Vec<Vec<u8>>,
    /// The state before each entry, and after the last.
    states: Vec<Box<dyn State>>,
}

fn check<T>(
    kind: &'static str,
    name: &'static str,
    check: impl FnOnce() -> CheckResult<T>,
) -> Result<T, BrokenRule> {
    rule(name, check).map_err(|violation| (kind, violation))
}

impl<M: StateMachine> Replay<'_, M> {
    pub(crate) fn run(&self) -> Result<(), BrokenRule> {
        let expected = &self.first_pass()?;
        let whole = |batch| self.replay(expected, &mut (self.new)(), 0, self.log.len(), batch);
        check(
            NOT_DETERMINISTIC,
            "the same commands give the same answers",
            || (0..3).try_for_each(|_| whole(1)),
        )?;
        check(DEPENDS_ON_BATCH, "batches do not change the answers", || {
            let in_batches =
                |size| whole(size).map_err(|found| format!("in batches of {size}, {found}").into());
            self.batches.iter().copied().try_for_each(in_batches)
        })?;
        if let Some(reopen) = self.reopen {
            self.check_reopening(expected, reopen)?;
        }
        self.points(self.snapshots)
            .try_for_each(|point| self.check_snapshot(expected, point))
    }

    fn points(&self, count: usize) -> impl Iterator<Item = usize> {
        (1..self.log.len()).step_by(self.log.len().div_ceil(count).max(1))
    }

    fn first_pass(&self) -> Result<ExpectedResults, BrokenRule> {
        let mut machine = (self.new)();
        let (mut answers, mut states) = (Vec::new(), vec![(self.state)(&machine)]);
        for (position, entry) in self.log.iter().enumerate() {
            let name = "each command gets one answer, and `applied` follows";
            answers.extend(check(WRONG_INDEX, name, || {
                apply(&mut machine, &self.log[position..=position])
            })?);
            states.push((self.state)(&machine));
            check(WRONG_INDEX, "`members_changed` stores its index", || {
                let states = [&*states[position], &*states[position + 1]];
                check_members_index(&machine, entry.index(), states)
            })?;
        }
        Ok(ExpectedResults { answers, states })
    }

    /// Applies the entries at the positions `from..end`, and compares the results.
    fn replay(
        &self,
        expected: &ExpectedResults,
        machine: &mut M,
        mut from: usize,
        end: usize,
        size: usize,
    ) -> CheckResult {
        let commands = self.log[from..end].chunk_by(|one, next| one.command().and(next.command()).is_some());
        for batch in commands.flat_map(|commands| commands.chunks(size)) {
            for ((entry, found), expected) in batch
                .iter()
                .zip(apply(machine, batch)?)
                .zip(&expected.answers[from..])
            {
                if found != *expected {
                    let bytes = entry.command().map_or(&[][..], |command| command.bytes);
                    let what = format!(
                        "the answer to entry {} ({})",
                        entry.index(),
                        super::words::<M>(bytes)
                    );
                    let [found, expected] = [&found, expected].map(|bytes| bytes.escape_ascii().to_string());
                    expect(&what, &found, &expected)?;
                }
            }
            from += batch.len();
            self.compare(expected, machine, from)?;
        }
        Ok(())
    }

    /// Checks that the state is the one after the first `count` entries.
    fn compare(&self, expected: &ExpectedResults, machine: &M, count: usize) -> CheckResult {
        let states = [&*expected.states[count], &*(self.state)(machine)];
        difference(["expected", "found"], states).map_or(Ok(()), |lines| {
            Err(format!("the state after entry {} is wrong:{lines}", self.last_of(count)).into())
        })
    }

    fn last_of(&self, count: usize) -> Index {
        self.log[..count].last().map_or(Index::ZERO, Entry::index)
    }

    /// Returns the number of entries that a durable state machine says it has.
    fn applied_count(&self, machine: &M) -> usize {
        self.log
            .partition_point(|entry| Some(entry.index()) <= machine.applied())
    }

    fn check_reopening(&self, expected: &ExpectedResults, reopen: &dyn Fn(M) -> M) -> Result<(), BrokenRule> {
        let after_members = (1..=self.log.len()).filter(|end| self.log[end - 1].command().is_none());
        let mut points: Vec<_> = self.points(REOPENINGS).chain(after_members).collect();
        points.push(self.log.len());
        points.sort_unstable();
        points.dedup();
        let (mut machine, mut count, mut synced) = ((self.new)(), 0, Some(Index::ZERO));
        for (round, point) in points.into_iter().enumerate() {
            check(BAD_REOPEN, "a reopened state machine goes on as before", || {
                self.replay(expected, &mut machine, count.min(point), point, 3)?;
                if round % 3 == 2 {
                    machine.sync()?;
                    synced = machine.applied();
                }
                Ok(())
            })?;
            machine = reopen(machine);
            self.check_reopened(expected, &machine)?;
            check(BAD_REOPEN, "`sync` keeps all that was applied", || {
                expect("`applied`", &machine.applied(), &machine.applied().max(synced))
            })?;
            count = self.applied_count(&machine);
        }
        Ok(())
    }

    /// A reopened database may have lost transactions, but must have the state that its index names.
    fn check_reopened(&self, expected: &ExpectedResults, machine: &M) -> Result<(), BrokenRule> {
        let (state, count) = ((self.state)(machine), self.applied_count(machine));
        let is_found = |known: &dyn State| State::equals(known, &*state);
        if !is_found(&*expected.states[count])
            && let Some(count) = expected.states.iter().position(|known| is_found(&**known))
        {
            let (applied, last) = (machine.applied().unwrap_or_default(), self.last_of(count));
            return check(
                WRONG_INDEX,
                "the index is stored in the same transaction as the change",
                || {
                    Err(format!("after `reopen`, `applied` returns {applied}, and the state is that after entry {last}").into())
                },
            );
        }
        check(BAD_REOPEN, "`reopen` finds the state that was stored", || {
            self.compare(expected, machine, count)
        })
    }

    fn check_snapshot(&self, expected: &ExpectedResults, point: usize) -> Result<(), BrokenRule> {
        let end = self.log.len();
        let (mut used, applied, data) = check(BAD_SNAPSHOT, "a frozen state can be written", || {
            let (mut machine, mut data) = ((self.new)(), Vec::new());
            self.replay(expected, &mut machine, 0, point, 1)?;
            machine.sync()?;
            let (applied, frozen) = (machine.applied(), machine.freeze());
            // A node goes on while the snapshot is written.
            self.replay(expected, &mut machine, point, end, 1)?;
            frozen(&mut data)?;
            Ok((machine, applied, data))
        })?;
        let restore = |machine: &mut M| {
            machine.restore(&mut &data[..])?;
            expect("`applied`", &machine.applied(), &applied)?;
            self.compare(expected, machine, point)?;
            self.replay(expected, machine, point, end, 1)
        };
        check(
            BAD_SNAPSHOT,
            "`restore` brings back the state at `freeze`",
            || restore(&mut (self.new)()),
        )?;
        check(BAD_SNAPSHOT, "`restore` replaces the whole state", || {
            let hint = "Look for something that `restore` keeps from the state before.";
            restore(&mut used).map_err(|found| format!("{found}\n{hint}").into())
        })?;
        self.reopen.map_or(Ok(()), |reopen| {
            self.check_stored_restore(expected, reopen, used, &data)
        })
    }

    /// Reopens the database after a `restore` that was synced, that was cut off, and that was not synced.
    fn check_stored_restore(
        &self,
        expected: &ExpectedResults,
        reopen: &dyn Fn(M) -> M,
        mut used: M,
        data: &[u8],
    ) -> Result<(), BrokenRule> {
        let restored = check(BAD_SNAPSHOT, "a restored state can be synced", || {
            let mut machine = (self.new)();
            machine.restore(&mut &data[..])?;
            machine.sync()?;
            Ok(machine)
        })?;
        self.check_reopened(expected, &reopen(restored))?;
        for length in [data.len() / 2, data.len().saturating_sub(1), data.len()] {
            used = check(NOT_ATOMIC, "`restore` is atomic", || {
                used.sync()?;
                if length < data.len() {
                    // The node would end with this error, and be started again.
                    let _ = used.restore(&mut data[..length].chain(BrokenReader));
                } else {
                    used.restore(&mut &data[..])?;
                }
                let reopened = reopen(used);
                let compared = self.compare(expected, &reopened, self.applied_count(&reopened));
                let read = format!("{length} of {} bytes", data.len());
                compared.map_err(|found| format!("after a `restore` of {read} and `reopen`, {found}"))?;
                Ok(reopened)
            })?;
        }
        Ok(())
    }
}

struct BrokenReader;

impl Read for BrokenReader {
    fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
        Err(io::Error::other("the test has cut the snapshot off"))
    }
}

/// A member change that changes the state must move `applied`, or a restart would repeat it.
pub(crate) fn check_members_index(
    machine: &impl StateMachine,
    index: Index,
    states: [&dyn State; 2],
) -> CheckResult {
    let applied = machine.applied().filter(|applied| *applied != index);
    let Some((applied, lines)) =
        applied.and_then(|applied| Some((applied, difference(["before", "after"], states)?)))
    else {
        return Ok(());
    };
    Err(format!("`members_changed` has changed the state at entry {index}, and `applied` still returns {applied}:{lines}").into())
}

/// Applies one member change, or a batch of commands. Returns an answer for each entry.
fn apply(machine: &mut impl StateMachine, batch: &[Entry<'_>]) -> CheckResult<Vec<Vec<u8>>> {
    if let [Entry::Members(index, members)] = batch {
        machine.members_changed(*index, members)?;
        return Ok(vec![Vec::new()]);
    }
    let commands: Vec<_> = batch.iter().filter_map(Entry::command).collect();
    let answers = machine.apply_all(&commands)?;
    expect("the number of answers", &answers.len(), &batch.len())?;
    if let (Some(applied), Some(last)) = (machine.applied(), batch.last()) {
        expect("`applied`", &applied, &last.index())?;
    }
    Ok(answers)
}
