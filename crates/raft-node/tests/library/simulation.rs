//! Plants bugs in a state machine, and checks that the simulation names each.

use raft_node::raft_tape::Incident;
use raft_node::testing::{Failure, Simulation};
use raft_node::{Command, Frozen, StateMachine};
use std::collections::HashMap;
use std::io::{self, Read};

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Bug {
    None,
    IteratesOverHashMap,
    ForgetsField,
    KeepsOldState,
    Overbooks,
    Panics,
}

/// Hands out three seats, each with a ticket number.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Seats {
    bug: Bug,
    tickets: HashMap<u8, u32>,
    next_ticket: u32,
}

impl Seats {
    pub(crate) fn with(bug: Bug) -> impl Fn() -> Self {
        move || Self {
            bug,
            tickets: HashMap::new(),
            next_ticket: 0,
        }
    }
}

impl StateMachine for Seats {
    fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
        let seat = match *command.bytes {
            [seat] if self.tickets.len() < 3 + usize::from(self.bug == Bug::Overbooks) => {
                self.next_ticket += 1;
                return format!("{:?}", self.tickets.insert(seat, self.next_ticket)).into_bytes();
            }
            [] if self.bug == Bug::IteratesOverHashMap => self.tickets.keys().next(),
            [] if self.bug == Bug::Panics => Some(self.tickets.keys().min().expect("no seat is taken")),
            [] => self.tickets.keys().min(),
            _ => None,
        };
        format!("{:?}", seat.copied().and_then(|seat| self.tickets.remove(&seat))).into_bytes()
    }

    fn freeze(&self) -> Frozen {
        let next_ticket = if self.bug == Bug::ForgetsField {
            0
        } else {
            self.next_ticket
        };
        let state = (self.tickets.clone(), next_ticket);
        Box::new(move |file| Ok(serde_json::to_writer(file, &state)?))
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        let (tickets, next_ticket): (HashMap<u8, u32>, u32) = serde_json::from_reader(data)?;
        if self.bug != Bug::KeepsOldState {
            self.tickets.clear();
        }
        self.tickets.extend(tickets);
        self.next_ticket = next_ticket;
        Ok(())
    }

    fn describe(command: &[u8]) -> Option<String> {
        Some(
            command
                .first()
                .map_or("free a seat".to_owned(), |seat| format!("book seat {seat}")),
        )
    }
}

fn simulate(bug: Bug, seeds: u64) -> Result<(), Failure> {
    Simulation::of(Seats::with(bug))
        .commands(|random| random.pick(&[&[1][..], &[2], &[3], &[4], &[5], &[], &[], &[], &[]]))
        .invariant("at most three seats", |seats| seats.tickets.len() <= 3)
        .seeds(0..seeds)
        .run()
}

fn assert_found(bug: Bug, kind: &str, text: &str, commands_max: usize) {
    let failure = simulate(bug, 20).unwrap_err();
    println!("{failure}");
    let file = failure.incident.as_ref().unwrap();
    let incident = Incident::decode(&std::fs::read(file).unwrap()).unwrap();
    std::fs::remove_file(file).unwrap();
    let words = [failure.commands[0].as_bytes(), b"\0"].concat();
    let mut steps = incident
        .pieces
        .iter()
        .flat_map(|piece| piece.steps.windows(words.len()));
    assert!(
        steps.any(|bytes| bytes == words),
        "the page shows commands in words"
    );
    assert_eq!(failure.kind, kind);
    assert!(failure.to_string().contains(text));
    assert!(
        failure
            .to_string()
            .contains(&format!(".seeds({}..", failure.seed))
    );
    assert!((1..=commands_max).contains(&failure.commands.len()));
}

#[test]
fn correct_machine_with_a_hash_map_has_no_findings() {
    simulate(Bug::None, 10).unwrap();
}

#[test]
fn iteration_over_a_hash_map_is_named() {
    // The order of a hash map is not in the seed. So luck decides how far the run shrinks, and whether two nodes
    // differ or only the replay does. Both name the command in brackets.
    assert_found(
        Bug::IteratesOverHashMap,
        "not deterministic",
        "(free a seat)",
        300,
    );
}

#[test]
fn field_that_is_missing_from_the_snapshot_is_named() {
    assert_found(
        Bug::ForgetsField,
        "restore does not undo freeze",
        "next_ticket: 0",
        1,
    );
}

#[test]
fn restore_that_keeps_old_state_is_named() {
    assert_found(
        Bug::KeepsOldState,
        "restore does not undo freeze",
        "keeps from the state before",
        300,
    );
}

#[test]
fn broken_invariant_is_named() {
    assert_found(
        Bug::Overbooks,
        "broken invariant",
        "\"at most three seats\" does not hold",
        4,
    );
}

#[test]
fn panic_is_named() {
    assert_found(Bug::Panics, "panic", "no seat is taken", 1);
}
