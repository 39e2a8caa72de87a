//! Checks the rules of [`StateMachine`].

use crate::testing::{Checked, Violation, expect, rule};
use crate::{Command, Configuration, Index, NodeId, StateMachine};

/// The number of points in the list at which a snapshot is taken.
const SNAPSHOTS: usize = 16;

/// Checks a state machine with a list of commands, without a cluster. `new` must create an empty one each time.
///
/// It compares only answers, so it works for any state machine, and the list should include commands that report
/// the state. [`Simulation`](crate::testing::Simulation) compares the states, too, and finds more.
///
/// # Errors
/// The first rule that is broken.
pub fn check_state_machine<M: StateMachine>(
    mut new: impl FnMut() -> M,
    commands: &[impl AsRef<[u8]>],
) -> Result<(), Violation> {
    let commands = (2..).zip(commands).map(|(index, bytes)| Command {
        index: Index(index),
        time_ms: 1_800_000_000_000 + index * 100,
        version: 1,
        bytes: bytes.as_ref(),
    });
    let commands: Vec<_> = commands.collect();
    let mut start = || -> Checked<M> {
        let mut machine = new();
        machine.members_changed(Index(1), &Configuration::of([1, 2, 3].map(NodeId))?)?;
        Ok(machine)
    };
    let answers = rule("each command gets one answer, and `applied` follows", || {
        apply(&mut start()?, &commands, 1)
    })?;
    let replay = |machine: &mut M, from: usize, batch| -> Checked {
        let found = apply(machine, &commands[from..], batch)?;
        (from..).zip(found).try_for_each(|(position, found)| {
            let what = format!("the answer to command {position}");
            let [found, expected] =
                [&found, &answers[position]].map(|bytes| bytes.escape_ascii().to_string());
            expect(&what, &found, &expected)
        })
    };
    rule("the same commands give the same answers", || {
        (0..3).try_for_each(|_| replay(&mut start()?, 0, 1))
    })?;
    rule("batches do not change the answers", || {
        [2, 7, 1_024]
            .into_iter()
            .try_for_each(|batch| replay(&mut start()?, 0, batch))
    })?;
    for point in (0..commands.len()).step_by(commands.len().div_ceil(SNAPSHOTS).max(1)) {
        let (before, after) = commands.split_at(point);
        let (mut used, applied, data) = rule("a frozen state can be written", || {
            let (mut machine, mut data) = (start()?, Vec::new());
            apply(&mut machine, before, 1)?;
            machine.sync()?;
            let (applied, frozen) = (machine.applied(), machine.freeze());
            // A node goes on while the snapshot is written.
            apply(&mut machine, after, 1)?;
            frozen(&mut data)?;
            Ok((machine, applied, data))
        })?;
        let restore = |machine: &mut M| {
            machine.restore(&mut &data[..])?;
            expect("`applied`", &machine.applied(), &applied)?;
            replay(machine, point, 1)
        };
        rule("`restore` brings back the state at `freeze`", || {
            restore(&mut start()?)
        })?;
        rule("`restore` replaces the whole state", || restore(&mut used))?;
    }
    Ok(())
}

fn apply(machine: &mut impl StateMachine, commands: &[Command<'_>], batch: usize) -> Checked<Vec<Vec<u8>>> {
    let mut all = Vec::new();
    for batch in commands.chunks(batch) {
        let answers = machine.apply_all(batch)?;
        expect("the number of answers", &answers.len(), &batch.len())?;
        if let (Some(applied), Some(last)) = (machine.applied(), batch.last()) {
            expect("`applied`", &applied, &last.index)?;
        }
        all.extend(answers);
    }
    Ok(all)
}
