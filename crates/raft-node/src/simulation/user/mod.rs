//! The public simulation, for a user's state machine.

mod clients;
mod failure;
mod observed;
mod replay;

pub use failure::Failure;

use crate::StateMachine;
use crate::simulation::plan::{Plan, Step};
use crate::simulation::random::Random;
use crate::simulation::shrink::shrink;
use crate::simulation::{Report, run};
use clients::Script;
use observed::{Checks, Records};
use std::fmt::Debug;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

/// The number of commands in a run.
const COMMANDS_PER_RUN: usize = 300;
/// Shrinking ends when its runs have taken this much virtual time.
const SHRINK_TIME_MAX: Duration = Duration::from_secs(400);

type Generator = Box<dyn FnMut(&Random) -> Vec<u8>>;
type Reopen<M> = Option<Rc<dyn Fn(M) -> M>>;

/// Runs your state machine on real nodes in virtual time, through crashes, partitions, full and wiped disks, wrong
/// clocks and member changes.
///
/// Each seed is a cluster of one, three or five nodes, whose clients send 300 commands. After every command, or every
/// batch of a durable state machine, the simulation checks your invariants, and compares the answers and the state
/// with those of the other nodes. After every `restore`, it compares the state with the one that was frozen. Each
/// seed ends with a snapshot that is restored over existing data. A failure is shrunk to few commands and faults.
/// The [module](crate::testing#what-the-tests-cannot-see) lists what the simulation cannot see.
///
/// ```
/// # use raft_node::{Command, Frozen, StateMachine};
/// # use std::io::{self, Read};
/// use raft_node::testing::Simulation;
///
/// #[derive(Clone, Debug, Default, PartialEq)]
/// struct Seats(u8);
/// # impl StateMachine for Seats {
/// #     fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
/// #         match command.bytes {
/// #             b"book" if self.0 < 10 => self.0 += 1,
/// #             b"cancel" if self.0 > 0 => self.0 -= 1,
/// #             _ => return b"no".to_vec(),
/// #         }
/// #         b"ok".to_vec()
/// #     }
/// #     fn freeze(&self) -> Frozen {
/// #         let seats = [self.0];
/// #         Box::new(move |file| file.write_all(&seats))
/// #     }
/// #     fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
/// #         data.read_exact(std::slice::from_mut(&mut self.0))
/// #     }
/// # }
///
/// Simulation::of(Seats::default)
///     .commands(|random| random.pick(&["book", "book", "cancel"]))
///     .invariant("never overbooked", |seats| seats.0 <= 10)
///     .seeds(0..2)
///     .run()?;
/// # Ok::<(), raft_node::testing::Failure>(())
/// ```
#[must_use = "nothing happens until `run`"]
pub struct Simulation<M> {
    new: Rc<dyn Fn() -> M>,
    reopen: Reopen<M>,
    checks: Checks<M>,
    generator: Option<Generator>,
    seeds: Range<u64>,
    version: u32,
}

impl<M: StateMachine> Simulation<M> {
    /// `new` creates the state before the first command. States are compared with `==`.
    pub fn of(new: impl Fn() -> M + 'static) -> Self
    where
        M: Clone + Debug + PartialEq,
    {
        Self::with_state(new, M::clone)
    }

    /// Like [`Simulation::of`], but compares what `state` returns, such as the rows of a database.
    ///
    /// For a [durable](StateMachine::applied) state machine, `new` must create an empty one each time. The
    /// simulation keeps its disk with `freeze` and `restore`, and loses the latest transactions in a crash. To test
    /// what your database really stores, add [`Simulation::reopen`].
    pub fn with_state<S: Debug + PartialEq + Send + 'static>(
        new: impl Fn() -> M + 'static,
        state: impl Fn(&M) -> S + Send + Sync + 'static,
    ) -> Self {
        Self {
            new: Rc::new(new),
            reopen: None,
            checks: Checks {
                state: Box::new(move |machine| Box::new(state(machine))),
                invariants: Vec::new(),
            },
            generator: None,
            seeds: 0..20,
            version: 1,
        }
    }

    /// Sets the function that makes up a command. Any command may reach any state, because clients run side by
    /// side and commands get lost.
    pub fn commands<C: Into<Vec<u8>>>(mut self, mut command: impl FnMut(&Random) -> C + 'static) -> Self {
        self.generator = Some(Box::new(move |random| command(random).into()));
        self
    }

    /// Sets the function that closes a [durable](StateMachine::applied) state machine and opens its database again,
    /// as a restart does. It must keep nothing from memory. It may lose the transactions since the last
    /// [`sync`](StateMachine::sync), as a power cut does.
    ///
    /// The simulation then checks that the database holds the state that its index names: when a node starts, after
    /// commands and member changes, and after a `restore` that succeeds or fails halfway.
    pub fn reopen(mut self, reopen: impl Fn(M) -> M + 'static) -> Self {
        self.reopen = Some(Rc::new(reopen));
        self
    }

    /// Adds a condition that must hold after every command and every member change. A durable state machine gets its
    /// commands in batches, and is checked after each batch.
    pub fn invariant(mut self, name: &str, holds: impl Fn(&M) -> bool + Send + Sync + 'static) -> Self {
        self.checks.invariants.push((name.to_owned(), Box::new(holds)));
        self
    }

    /// Sets the seeds to run. Default: `0..20`.
    pub const fn seeds(mut self, seeds: Range<u64>) -> Self {
        self.seeds = seeds;
        self
    }

    /// Sets [`Options::version`](crate::Options::version) for all nodes. Default: 1.
    pub const fn version(mut self, version: u32) -> Self {
        self.version = version;
        self
    }

    /// Runs the seeds on this thread, which must not belong to an async runtime.
    ///
    /// # Errors
    /// The first failure. Its run is saved in the temporary directory, as an incident for the page.
    ///
    /// # Panics
    /// [`Simulation::commands`] was not called, or there are no seeds.
    pub fn run(self) -> Result<(), Failure> {
        let mut generator = self.generator.expect("a simulation needs `.commands(...)`");
        assert!(
            !self.seeds.is_empty(),
            "a simulation without seeds checks nothing"
        );
        let setup = Setup {
            new: self.new,
            reopen: self.reopen,
            checks: Arc::new(self.checks),
            version: self.version,
        };
        for seed in self.seeds {
            let random = Random::new(!seed);
            let commands: Vec<_> = (0..COMMANDS_PER_RUN).map(|_| generator(&random)).collect();
            let outcome = setup.run(Plan::without_disasters(seed), &commands);
            if outcome.report.finding.is_some() {
                return Err(Failure::new::<M>(&setup.shrink(outcome, commands)));
            }
        }
        Ok(())
    }
}

struct Setup<M> {
    new: Rc<dyn Fn() -> M>,
    reopen: Reopen<M>,
    checks: Arc<Checks<M>>,
    version: u32,
}

/// A finished run.
struct Outcome {
    plan: Plan,
    report: Report,
    records: Records,
}

impl<M: StateMachine> Setup<M> {
    fn run(&self, plan: Plan, commands: &[Vec<u8>]) -> Outcome {
        let script = Script::new(self, plan.seed, commands);
        let records = script.records.clone();
        // Every run has tapes, because one with a machine that is not deterministic cannot be repeated.
        let mut report = run(&plan, script, true);
        self.replay(&records, &mut report);
        Outcome {
            plan,
            report,
            records,
        }
    }

    fn shrink(&self, mut best: Outcome, mut commands: Vec<Vec<u8>>) -> Outcome {
        commands.truncate(best.records.lock().sent);
        let (kind, plan, mut spent) = (best.report.kind(), best.plan.clone(), Duration::ZERO);
        let mut fails = |steps: &[Step], commands: &[Vec<u8>]| {
            let plan = Plan {
                steps: steps.to_vec(),
                ..plan
            };
            let outcome = (spent < SHRINK_TIME_MAX).then(|| self.run(plan, commands));
            let outcome = outcome.inspect(|outcome| spent += outcome.report.duration);
            let outcome = outcome.filter(|outcome| outcome.report.kind() == kind);
            outcome.map(|outcome| best = outcome).is_some()
        };
        let steps = shrink(plan.steps.clone(), |steps| fails(steps, &commands));
        let commands = shrink(commands, |commands| fails(&steps, commands));
        shrink(steps, |steps| fails(steps, &commands));
        best
    }
}
