//! Tests the parts of a node that only the server can reach.

use crate::announcement::Announcement;
use crate::entry::Body;
use crate::kv::{KeyValue, Request};
use crate::storage::Memory;
use crate::transport::Local;
use crate::{Node, NodeId, Options, Storage};
use raft::{Change, Step};
use std::time::Duration;

const LIMIT: Duration = Duration::from_secs(30);
const URL: &str = "admin:hunter@127.0.0.1:1";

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

#[test]
fn password_in_an_address_is_refused_and_not_repeated() {
    let id = NodeId(1);
    let new = NodeId(2);
    let start = |change: fn(&mut Options)| {
        let mut options = Options::new(id, [id]);
        change(&mut options);
        Node::start(
            &options,
            Memory::new(),
            Local::new().join(id),
            KeyValue::default(),
        )
    };
    let node = start(|_| {}).unwrap();
    node.wait_for_leader(LIMIT).unwrap();
    for error in [
        (start(|options| options.addresses.push((NodeId(2), URL.to_owned()))).unwrap_err()).to_string(),
        (start(|options| options.service = URL.to_owned()).unwrap_err()).to_string(),
        node.introduce_node(new, URL).wait().unwrap_err().to_string(),
        node.add_member(new, URL, LIMIT).wait().unwrap_err().to_string(),
    ] {
        assert!(error.contains("password") && !error.contains("hunter"), "{error}");
    }
    assert_eq!(node.members().get(new), None);
}

#[test]
fn log_with_a_password_in_an_address_still_opens() {
    let id = NodeId(1);
    let new = NodeId(2);
    let disk = Memory::new();
    let start = || {
        let transport = Local::new().join(id);
        let node = Node::start(
            &Options::new(id, [id]),
            disk.clone(),
            transport,
            KeyValue::default(),
        )
        .unwrap();
        node.wait_for_leader(LIMIT).unwrap();
        node
    };
    let node = start();
    let announcement = Announcement::address(new, URL).encode();
    node.request(Body::Announce(&announcement), None).wait().unwrap();
    node.shut_down();
    let node = start();
    node.submit(&Request::Tick.encode()).wait().unwrap();
    assert_eq!(node.members().addresses(new), [URL]);
}
