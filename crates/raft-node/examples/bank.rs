//! A bank with three nodes in one process, as an example of a custom state machine. Money moves between
//! accounts, and the sum of all accounts never changes, even if nodes crash.
//!
//! `cargo run -p raft-node --example bank`

use raft_node::storage::Memory;
use raft_node::transport::Local;
use raft_node::{Command, Frozen, Node, NodeId, Options, Session, StateMachine};
use std::error::Error;
use std::io::{self, Read};
use std::time::Duration;

const ACCOUNTS: usize = 10;
const INITIAL_BALANCE: u64 = 100;
const TIMEOUT: Duration = Duration::from_secs(20);

/// The balance of each account.
#[derive(Clone)]
struct Bank([u64; ACCOUNTS]);

impl StateMachine for Bank {
    /// A command has three bytes: the source account, the destination account and the amount. The answer is 1
    /// if the source account had enough money, and 0 if not.
    fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
        let &[from, to, amount] = command.bytes else {
            return Vec::new();
        };
        let (from, to, amount) = (
            usize::from(from) % ACCOUNTS,
            usize::from(to) % ACCOUNTS,
            u64::from(amount),
        );
        if self.0[from] < amount {
            return vec![0];
        }
        self.0[from] -= amount;
        self.0[to] += amount;
        vec![1]
    }

    fn freeze(&self) -> Frozen {
        let accounts = self.0;
        Box::new(move |file| {
            accounts
                .iter()
                .try_for_each(|balance| file.write_all(&balance.to_le_bytes()))
        })
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        for balance in &mut self.0 {
            let mut bytes = [0; 8];
            data.read_exact(&mut bytes)?;
            *balance = u64::from_le_bytes(bytes);
        }
        Ok(())
    }
}

fn main() -> Result<(), Box<dyn Error>> {
    let (network, all) = (Local::new(), [1, 2, 3].map(NodeId));
    let start = |id| {
        Node::start(
            &Options::new(id, all),
            Memory::new(),
            network.join(id),
            Bank([INITIAL_BALANCE; ACCOUNTS]),
        )
    };
    let nodes = all.map(start).into_iter().collect::<Result<Vec<_>, _>>()?;
    let leader = nodes[0].wait_for_leader(TIMEOUT)?;

    let (crashes, others): (Vec<_>, Vec<_>) = nodes.iter().partition(|node| node.id() == leader);

    // The transfers go to a follower, so that they continue when the leader crashes.
    let mut session = Session::open(others[0], TIMEOUT)?;
    let mut moved = 0;
    for number in 0..200_u8 {
        if number == 100 {
            crashes.iter().for_each(|node| drop(node.kill()));
            println!("node {leader} crashed while it was the leader");
        }
        moved += u32::from(session.submit(&[number, number.wrapping_mul(7), number % 50], TIMEOUT)? == [1]);
    }
    for node in others {
        let accounts = node.read(|bank| bank.0).wait_for(TIMEOUT)?;
        let sum: u64 = accounts.iter().sum();
        println!("node {}: {moved} transfers, {accounts:?}, sum {sum}", node.id());
        assert_eq!(sum, INITIAL_BALANCE * ACCOUNTS as u64);
    }
    Ok(())
}

#[test]
fn total_bank_balance_stays_the_same_when_the_leader_crashes() {
    main().unwrap();
}
