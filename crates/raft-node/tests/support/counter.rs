//! A state machine for tests in which the state hardly matters.

use raft_node::{Command, Configuration, Frozen, Index, StateMachine};
use std::io::{self, Read};

/// Counts its commands, and records the members that it is told.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Counter {
    pub(crate) count: u64,
    pub(crate) voters: Vec<Vec<u32>>,
}

impl StateMachine for Counter {
    fn apply(&mut self, _: Command<'_>) -> Vec<u8> {
        self.count += 1;
        self.count.to_string().into_bytes()
    }

    fn members_changed(&mut self, _: Index, members: &Configuration) -> io::Result<()> {
        self.voters
            .push(members.voters().iter().map(|node| node.0).collect());
        Ok(())
    }

    fn freeze(&self) -> Frozen {
        let state = (self.count, self.voters.clone());
        Box::new(move |file| Ok(serde_json::to_writer(file, &state)?))
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        (self.count, self.voters) = serde_json::from_reader(data)?;
        Ok(())
    }
}
