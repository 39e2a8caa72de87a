//! Plants bugs in a state machine with its own database, and checks that both test kits name each.

use raft_node::testing::{Failure, Simulation, Violation, check_durable_state_machine};
use raft_node::{Command, Configuration, Frozen, Index, StateMachine};
use std::cell::Cell;
use std::collections::BTreeMap;
use std::io::{self, Read};

thread_local! {
    /// The number of snapshots that have replaced an older state.
    static CATCH_UPS: Cell<u32> = const { Cell::new(0) };
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Bug {
    None,
    KeepsOldRows,
    NeverStoresIndex,
    StoresIndexInSync,
    StoresIndexInNextTransaction,
    DependsOnBatch,
    MembersWithoutIndex,
    RestoresRowByRow,
    ForgetsCounterAtStart,
    DoesNotSync,
}

#[derive(Clone, Default)]
struct Tables {
    rows: BTreeMap<u8, u8>,
    applied: u64,
}

/// A command adds the row with its number, or deletes it. Row 0 counts the member changes.
struct Database {
    bug: Bug,
    /// The content after each transaction since the last sync.
    transactions: Vec<Tables>,
    applied: u64,
    /// The number of rows, which is kept only in memory.
    count: usize,
}

impl Database {
    fn open(bug: Bug, tables: Tables) -> Self {
        Self {
            bug,
            applied: tables.applied,
            count: if bug == Bug::ForgetsCounterAtStart {
                0
            } else {
                tables.rows.len()
            },
            transactions: vec![tables],
        }
    }

    /// Loses the last transaction, unless it is synced.
    fn reopen(self) -> Self {
        let surviving = self.transactions.len().saturating_sub(2);
        Self::open(self.bug, self.transactions[surviving].clone())
    }

    fn tables(&self) -> Tables {
        self.transactions.last().unwrap().clone()
    }

    fn state(&self) -> (BTreeMap<u8, u8>, usize) {
        (self.tables().rows, self.count)
    }

    fn commit(&mut self, mut tables: Tables, index: u64) {
        (self.applied, self.count) = (index, tables.rows.len());
        if self.bug == Bug::StoresIndexInNextTransaction {
            self.transactions.push(tables.clone());
        }
        if !matches!(self.bug, Bug::NeverStoresIndex | Bug::StoresIndexInSync) {
            tables.applied = index;
        }
        self.transactions.push(tables);
    }
}

impl StateMachine for Database {
    fn apply(&mut self, _: Command<'_>) -> Vec<u8> {
        unreachable!("the node calls `apply_all`")
    }

    fn apply_all(&mut self, commands: &[Command<'_>]) -> io::Result<Vec<Vec<u8>>> {
        let (mut tables, last) = (self.tables(), commands.last().unwrap().index);
        for command in commands {
            let index = if self.bug == Bug::DependsOnBatch {
                last
            } else {
                command.index
            };
            if tables.rows.remove(&command.bytes[0]).is_none() {
                tables.rows.insert(command.bytes[0], index.0.to_le_bytes()[0]);
            }
        }
        self.commit(tables, last.0);
        Ok(vec![Vec::new(); commands.len()])
    }

    fn members_changed(&mut self, index: Index, _: &Configuration) -> io::Result<()> {
        let mut tables = self.tables();
        *tables.rows.entry(0).or_default() += 1;
        let is_stored = self.bug != Bug::MembersWithoutIndex;
        self.commit(tables, if is_stored { index.0 } else { self.applied });
        Ok(())
    }

    fn applied(&self) -> Option<Index> {
        Some(Index(self.applied))
    }

    fn sync(&mut self) -> io::Result<()> {
        let mut tables = self.tables();
        if self.bug == Bug::StoresIndexInSync {
            tables.applied = self.applied;
        }
        if self.bug != Bug::DoesNotSync {
            self.transactions = vec![tables];
        }
        Ok(())
    }

    fn freeze(&self) -> Frozen {
        let mut data = self.applied.to_le_bytes().to_vec();
        data.extend(self.tables().rows.into_iter().flat_map(<[u8; 2]>::from));
        Box::new(move |file| file.write_all(&data))
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        let (mut tables, mut index, mut row) = (self.tables(), [0; 8], [0; 2]);
        data.read_exact(&mut index)?;
        if (1..u64::from_le_bytes(index)).contains(&self.applied) {
            CATCH_UPS.set(CATCH_UPS.get() + 1);
        }
        if self.bug != Bug::KeepsOldRows {
            tables.rows.clear();
        }
        while data.read(&mut row[..1])? == 1 {
            data.read_exact(&mut row[1..])?;
            tables.rows.insert(row[0], row[1]);
            if self.bug == Bug::RestoresRowByRow {
                self.transactions.push(tables.clone());
            }
        }
        self.commit(tables, u64::from_le_bytes(index));
        Ok(())
    }
}

fn new(bug: Bug) -> impl Fn() -> Database {
    move || Database::open(bug, Tables::default())
}

fn simulation(bug: Bug) -> Simulation<Database> {
    Simulation::with_state(new(bug), Database::state)
        .reopen(Database::reopen)
        .commands(|random| [random.between(1..=20).to_le_bytes()[0]])
}

fn check(bug: Bug) -> Result<(), Violation> {
    let commands = [1, 2, 3, 4, 2, 5, 6, 1, 7, 8, 9, 3].map(|row| [row]);
    check_durable_state_machine(new(bug), Database::reopen, Database::state, &commands)
}

/// Returns the failure of the simulation with its default seeds.
fn assert_named(bug: Bug, kind: &str, rule: &str) -> Failure {
    let violation = check(bug).unwrap_err();
    assert!(violation.rule.contains(rule), "{violation}");
    let failure = simulation(bug).run().unwrap_err();
    println!("{violation}\n\n{failure}");
    std::fs::remove_file(failure.incident.as_ref().unwrap()).unwrap();
    assert_eq!(failure.kind, kind);
    failure
}

#[test]
fn correct_database_that_loses_transactions_has_no_findings() {
    check(Bug::None).unwrap();
    simulation(Bug::None).seeds(0..8).run().unwrap();
}

#[test]
fn seeds_end_with_a_follower_that_restores_over_its_older_rows() {
    let has_caught_up = |seed: &u64| {
        CATCH_UPS.set(0);
        let simulation = Simulation::with_state(new(Bug::None), Database::state).commands(|_| [1]);
        simulation.seeds(*seed..seed + 1).run().unwrap();
        CATCH_UPS.get() > 0
    };
    // One seed in ten is a single node.
    assert!((0..8).filter(has_caught_up).count() >= 7);
}

#[test]
fn restore_that_keeps_old_rows_is_named() {
    let failure = assert_named(
        Bug::KeepsOldRows,
        "restore does not undo freeze",
        "replaces the whole state",
    );
    assert!(failure.to_string().contains("keeps from the state before"));
}

#[test]
fn index_that_is_never_stored_is_named() {
    assert_named(Bug::NeverStoresIndex, "wrong applied index", "same transaction");
}

#[test]
fn index_that_only_sync_stores_is_named() {
    assert_named(Bug::StoresIndexInSync, "wrong applied index", "same transaction");
}

#[test]
fn index_in_a_transaction_of_its_own_is_named() {
    assert_named(
        Bug::StoresIndexInNextTransaction,
        "wrong applied index",
        "same transaction",
    );
}

#[test]
fn result_that_depends_on_the_batch_is_named() {
    assert_named(Bug::DependsOnBatch, "result depends on the batch", "batches");
}

#[test]
fn member_change_without_its_index_is_named() {
    let failure = assert_named(
        Bug::MembersWithoutIndex,
        "wrong applied index",
        "`members_changed`",
    );
    assert!(failure.to_string().contains("`members_changed`"));
}

#[test]
fn restore_that_is_not_atomic_is_named() {
    assert_named(Bug::RestoresRowByRow, "restore is not atomic", "atomic");
}

#[test]
fn state_that_a_start_does_not_load_is_named() {
    assert_named(Bug::ForgetsCounterAtStart, "reopen changes the state", "`reopen`");
}

#[test]
fn sync_without_effect_is_named() {
    assert_named(Bug::DoesNotSync, "reopen changes the state", "`sync`");
}
