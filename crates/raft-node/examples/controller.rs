//! A controller that assigns partitions to brokers, and moves them when a broker dies, joins or leaves.
//!
//! Each broker runs a node. Start `cargo run -p raft-node --example controller --features server -- 1`, and the
//! same with 2 and 3. Type `create orders` or `show` into any of them, then stop one. To add a broker, start 4 and
//! type `add 4` into another.

use raft_node::storage::Segments;
use raft_node::transport::Tcp;
use raft_node::{ClusterEvent, Command, Configuration, Frozen, Index, Node, NodeId, Options, Session};
use raft_node::{StateMachine, monitor};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::io::{self, Read};
use std::path::PathBuf;
use std::time::Duration;

const FOUNDERS: [NodeId; 3] = [NodeId(1), NodeId(2), NodeId(3)];
const TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug, Serialize, Deserialize)]
enum Request {
    Create(String),
    /// The brokers that the leader cannot reach.
    Down(BTreeSet<u32>),
}

impl Request {
    fn encode(&self) -> Vec<u8> {
        serde_json::to_vec(self).expect("a request is plain data")
    }
}

/// Ordered maps, because every node must make the same choices.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Assignments {
    brokers: BTreeSet<u32>,
    down: BTreeSet<u32>,
    /// `None` while no broker is up.
    owners: BTreeMap<String, Option<u32>>,
}

impl Assignments {
    /// Returns the number of partitions of each broker that is up.
    fn loads(&self) -> BTreeMap<u32, usize> {
        let load = |broker: u32| {
            self.owners
                .values()
                .filter(|owner| **owner == Some(broker))
                .count()
        };
        self.brokers
            .difference(&self.down)
            .map(|broker| (*broker, load(*broker)))
            .collect()
    }

    /// Moves as few partitions as possible, until each is on a running broker and the loads are even.
    fn rebalance(&mut self) {
        loop {
            let loads = self.loads();
            let Some((&emptiest, &least)) = loads.iter().min_by_key(|(_, load)| **load) else {
                return self.owners.values_mut().for_each(|owner| *owner = None);
            };
            let load = |owner: &Option<u32>| owner.and_then(|owner| loads.get(&owner).copied());
            let mut owners = self.owners.values_mut();
            match owners.find(|owner| load(owner).is_none_or(|load| load > least + 1)) {
                Some(owner) => *owner = Some(emptiest),
                None => return,
            }
        }
    }
}

impl StateMachine for Assignments {
    fn apply(&mut self, command: Command<'_>) -> Vec<u8> {
        match serde_json::from_slice(command.bytes) {
            Ok(Request::Create(name)) => _ = self.owners.entry(name).or_default(),
            Ok(Request::Down(brokers)) => self.down = brokers,
            // A panic would stop every node, again at each restart.
            Err(error) => return error.to_string().into_bytes(),
        }
        self.rebalance();
        b"done".to_vec()
    }

    fn members_changed(&mut self, _index: Index, members: &Configuration) -> io::Result<()> {
        self.brokers = members.voters().iter().map(|node| node.0).collect();
        self.rebalance();
        Ok(())
    }

    fn freeze(&self) -> Frozen {
        let copy = self.clone();
        Box::new(move |file| Ok(serde_json::to_writer(file, &copy)?))
    }

    fn restore(&mut self, data: &mut dyn Read) -> io::Result<()> {
        *self = serde_json::from_reader(io::BufReader::new(data))?;
        Ok(())
    }

    fn describe(command: &[u8]) -> Option<String> {
        Some(match serde_json::from_slice(command).ok()? {
            Request::Create(name) => format!("create {name}"),
            Request::Down(brokers) => format!("down {brokers:?}"),
        })
    }
}

/// Every node sees failures from its own side. Only the leader's view goes into the log, so that all agree.
fn report_failures(node: &Node<Assignments>) {
    let (mut down, mut leads) = (BTreeSet::new(), false);
    for event in node.events() {
        println!("{event:?}");
        match event {
            ClusterEvent::LeaderChanged { leader, .. } => leads = leader == Some(node.id()),
            ClusterEvent::Unreachable(broker) => _ = down.insert(broker.0),
            ClusterEvent::Reachable(broker) | ClusterEvent::Left(broker) => _ = down.remove(&broker.0),
            ClusterEvent::Removed => _ = node.shut_down(),
            _ => continue,
        }
        if leads {
            // If this fails, there is a new leader, which reports its own view.
            let _ = node
                .submit(&Request::Down(down.clone()).encode())
                .wait_for(TIMEOUT);
        }
    }
}

fn address(node: NodeId) -> String {
    format!("127.0.0.1:{}", 9200 + node.0)
}

fn run_line(node: &Node<Assignments>, line: &str) -> Result<String, Box<dyn Error>> {
    Ok(match line.trim().split_once(' ') {
        Some(("create", name)) => {
            let request = Request::Create(name.to_owned()).encode();
            String::from_utf8(Session::open(node, TIMEOUT)?.submit(&request, TIMEOUT)?)?
        }
        Some(("add", number)) => {
            let broker = NodeId(number.parse()?);
            node.add_member(broker, &address(broker), TIMEOUT).wait()?;
            format!("broker {number} has joined")
        }
        None if line.trim() == "show" => match node.read(|state| state.owners.clone()).wait_for(TIMEOUT) {
            Ok(owners) => format!("{owners:?}"),
            Err(error) => {
                let local = node.read_local(|state| state.owners.clone()).wait()?;
                format!("{error}; possibly out of date: {:?}", local.value)
            }
        },
        _ => "commands: create NAME, add NUMBER, show".to_owned(),
    })
}

fn main() -> Result<(), Box<dyn Error>> {
    let id = NodeId(
        std::env::args()
            .nth(1)
            .ok_or("usage: controller NUMBER")?
            .parse()?,
    );
    let mut options = Options::new(id, FOUNDERS);
    options.addresses = FOUNDERS
        .into_iter()
        .chain([id])
        .map(|node| (node, address(node)))
        .collect();
    options.service = format!("127.0.0.1:{}", 8200 + id.0);
    options.tape_bytes = 16 << 20;
    let directory = PathBuf::from(format!("controller-data/{}", id.0));
    let disk = Segments::open(&directory, id, options.config.cluster)?;
    let node = Node::start(&options, disk, Tcp::listen(&address(id))?, Assignments::default())?;
    let _monitor = monitor::serve(&node, &options.service)?;

    let console = node.clone();
    std::thread::spawn(move || {
        for line in io::stdin().lines().map_while(Result::ok) {
            println!(
                "{}",
                run_line(&console, &line).unwrap_or_else(|error| error.to_string())
            );
        }
    });
    report_failures(&node);
    println!("{}", node.wait());
    Ok(())
}

#[test]
fn partitions_stay_balanced_through_faults() -> Result<(), raft_node::testing::Failure> {
    raft_node::testing::Simulation::of(Assignments::default)
        .commands(|random| match random.below(3) {
            0 => Request::Down((1..=5).filter(|_| random.percent(30)).collect()).encode(),
            _ => Request::Create(format!("p{}", random.below(20))).encode(),
        })
        .invariant("balanced", |state| {
            let loads = state.loads().into_values().collect::<Vec<_>>();
            loads.iter().all(|a| loads.iter().all(|b| a.abs_diff(*b) <= 1))
        })
        .invariant("every partition is on a running broker", |state| {
            let loads = state.loads();
            loads.is_empty() || loads.values().sum::<usize>() == state.owners.len()
        })
        .seeds(0..4)
        .run()
}
