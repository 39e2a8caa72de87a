//! Checks the rules of [`StateMachine`] with a list of commands.

use crate::testing::replay::{Entry, Replay};
use crate::testing::state::State;
use crate::testing::{Violation, rule};
use crate::{Command, Configuration, Index, NodeId, StateMachine};
use std::cell::RefCell;
use std::fmt::Debug;

/// Checks a state machine with a list of commands, without a cluster. `new` must create an empty one each time.
///
/// It compares only answers, so it works for any state machine, and the list should include commands that report
/// the state. [`Simulation`](crate::testing::Simulation) compares the states, too, and finds more. For one with
/// its own disk, use [`check_durable_state_machine`].
///
/// # Errors
/// The first rule that is broken. The first command is entry 2.
pub fn check_state_machine<M: StateMachine>(
    new: impl FnMut() -> M,
    commands: &[impl AsRef<[u8]>],
) -> Result<(), Violation> {
    check(new, None, &|_| Box::new(()), commands)
}

/// Like [`check_state_machine`], for a [durable](StateMachine::applied) one. It also compares what `state` returns,
/// such as the rows, and reopens the database after commands, and after a `restore` that succeeds or fails.
///
/// [`Simulation::reopen`](crate::testing::Simulation::reopen) describes `reopen`. The
/// [module](crate::testing#what-the-tests-cannot-see) lists what no test here can see.
///
/// # Errors
/// The first rule that is broken. The first command is entry 2.
pub fn check_durable_state_machine<M: StateMachine, S: Debug + PartialEq + Send + 'static>(
    new: impl FnMut() -> M,
    reopen: impl Fn(M) -> M,
    state: impl Fn(&M) -> S,
    commands: &[impl AsRef<[u8]>],
) -> Result<(), Violation> {
    check(new, Some(&reopen), &|machine| Box::new(state(machine)), commands)
}

fn check<M: StateMachine>(
    new: impl FnMut() -> M,
    reopen: Option<&dyn Fn(M) -> M>,
    state: &dyn Fn(&M) -> Box<dyn State>,
    commands: &[impl AsRef<[u8]>],
) -> Result<(), Violation> {
    let members = rule("three nodes are a cluster", || {
        Ok(Configuration::of([1, 2, 3].map(NodeId))?)
    })?;
    let mut log = vec![Entry::Members(Index(1), &members)];
    log.extend((2..).zip(commands).map(|(index, bytes)| {
        Entry::Command(Command {
            index: Index(index),
            time_ms: 1_800_000_000_000 + index * 100,
            version: 1,
            bytes: bytes.as_ref(),
        })
    }));
    let new = RefCell::new(new);
    let replay = Replay {
        new: &|| new.borrow_mut()(),
        reopen,
        state,
        log: &log,
        batches: &[2, 7, 1_024],
        snapshots: 16,
    };
    replay.run().map_err(|(_, violation)| violation)
}
