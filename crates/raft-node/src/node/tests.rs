//! Tests the parts of a node that only the server can reach.

use crate::kv::{KeyValue, Request};
use crate::storage::Memory;
use crate::transport::Local;
use crate::{Node, NodeId, Options, Storage};
use raft::{Change, Step};
use std::time::Duration;

const LIMIT: Duration = Duration::from_secs(30);

#[test]
fn leader_sends_no_snapshot_while_its_data_differs() {
    let (network, disk, new) = (Local::new(), Memory::new(), NodeId(2));
    let start = |id, disk| {
        let mut options = Options::new(id, [NodeId(1)]);
        options.kept_entries = 0;
        Node::start(&options, disk, network.join(id), KeyValue::default()).unwrap()
    };
    let leader = start(NodeId(1), Memory::new());
    let tick = || leader.submit(&Request::Tick.encode()).wait().unwrap();
    leader.wait_for_leader(LIMIT).unwrap();
    tick();
    leader.take_snapshot().wait().unwrap();
    leader.set_data_differs(true).wait().unwrap();
    let learner = start(new, disk.clone());
    (leader.change_members(Change::one(Step::AddLearner(new))).wait()).unwrap();
    learner.wait_for_leader(LIMIT).unwrap();
    for _ in 0..20 {
        tick();
        std::thread::sleep(Duration::from_millis(10));
    }
    assert!(disk.open_snapshot().unwrap().is_none());
    leader.set_data_differs(false).wait().unwrap();
    learner.barrier().wait_for(LIMIT).unwrap();
}
