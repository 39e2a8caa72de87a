//! Tests events, member changes, local reads, and mistakes in the setup.

use crate::{Counter, FOUNDERS, LIMIT, eventually, start, submit};
use raft::{Change, ChangeError, Envelope, Step};
use raft_node::storage::Memory;
use raft_node::transport::{Inbox, Local, Tcp, TransportError};
use raft_node::{ClusterEvent, ClusterEvents, Node, NodeId, Options, RequestError, StartError, Transport};
use std::io::{self, Read};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

const NEW_NODE: NodeId = NodeId(4);

fn cluster() -> (Local, [Memory; 3], [Node<Counter>; 3]) {
    let (network, disks) = (Local::new(), FOUNDERS.map(|_| Memory::new()));
    let nodes = FOUNDERS.map(|id| start(id, disks[id.0 as usize - 1].clone(), network.join(id)));
    submit(&nodes[0], b"");
    let knows_all = |node: &Node<Counter>| {
        let has_announced = |id: &NodeId| node.members().get(*id).is_some_and(|member| member.disk != 0);
        FOUNDERS.iter().all(has_announced)
    };
    eventually(|| nodes.iter().all(knows_all).then_some(()));
    (network, disks, nodes)
}

/// Returns the events up to and including `last`, without changes of leader.
#[track_caller]
fn events_until(events: &mut ClusterEvents, last: ClusterEvent) -> Vec<ClusterEvent> {
    let mut seen = Vec::new();
    while seen.last() != Some(&last) {
        let event = events
            .recv_timeout(LIMIT)
            .unwrap_or_else(|_| panic!("no {last:?} after {seen:?}"));
        seen.extend(Some(event).filter(|event| !matches!(event, ClusterEvent::LeaderChanged { .. })));
    }
    seen
}

/// Makes a change at whichever node leads.
fn change(nodes: &[Node<Counter>], step: Step) {
    let is_done = |node: &Node<Counter>| {
        let result = node.change_members(Change::one(step)).wait_for(LIMIT);
        matches!(
            result,
            Ok(()) | Err(RequestError::Members(ChangeError::NothingChanges))
        )
    };
    eventually(|| nodes.iter().any(is_done).then_some(()));
}

fn follower(nodes: &[Node<Counter>]) -> &Node<Counter> {
    let leader = nodes[0].wait_for_leader(LIMIT).unwrap();
    nodes.iter().find(|node| node.id() != leader).unwrap()
}

#[test]
fn peer_is_reported_as_unreachable_and_as_back() {
    let (network, disks, nodes) = cluster();
    let mut events = nodes[0].events();
    let joined = events_until(&mut events, ClusterEvent::Joined(FOUNDERS[2]));
    assert_eq!(joined, FOUNDERS.map(ClusterEvent::Joined));
    nodes[2].kill();
    events_until(&mut events, ClusterEvent::Unreachable(FOUNDERS[2]));
    // A reader that comes late learns it, too.
    events_until(&mut nodes[0].events(), ClusterEvent::Unreachable(FOUNDERS[2]));
    let _back = start(FOUNDERS[2], disks[2].clone(), network.join(FOUNDERS[2]));
    events_until(&mut events, ClusterEvent::Reachable(FOUNDERS[2]));
}

#[test]
fn async_reader_learns_of_a_new_leader_and_of_the_end() {
    let (_network, _, nodes) = cluster();
    let old = nodes[0].wait_for_leader(LIMIT).unwrap();
    let node = nodes.iter().find(|node| node.id() != old).unwrap();
    let mut events = node.events();
    nodes[old.0 as usize - 1].kill();
    let read = async {
        while let Some(event) = events.recv().await {
            if matches!(event, ClusterEvent::LeaderChanged { leader: Some(new), .. } if new != old) {
                node.kill();
            }
        }
    };
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .build()
        .unwrap();
    runtime.block_on(async { tokio::time::timeout(LIMIT, read).await.unwrap() });
}

#[test]
fn one_call_at_a_follower_adds_a_voter() {
    let (network, _, nodes) = cluster();
    let mut events = nodes[0].events();
    let added = follower(&nodes).add_member(NEW_NODE, "four", LIMIT);
    events_until(&mut events, ClusterEvent::Joined(NEW_NODE));
    let new = start(NEW_NODE, Memory::new(), network.join(NEW_NODE));
    added.wait().unwrap();
    let has_three_configurations = |voters: &Vec<Vec<u32>>| voters.len() == 3;
    let voters = eventually(|| {
        new.read(|counter| counter.voters.clone())
            .wait()
            .ok()
            .filter(has_three_configurations)
    });
    assert_eq!(voters, [vec![1, 2, 3], vec![1, 2, 3], vec![1, 2, 3, 4]]);
    assert_eq!(nodes[1].add_member(NEW_NODE, "four", LIMIT).wait(), Ok(()));
}

#[test]
fn new_node_keeps_the_address_under_which_it_was_added_however_late_it_applies_the_log() {
    let (network, _, nodes) = cluster();
    let new = start(NEW_NODE, Memory::new(), network.join(NEW_NODE));
    // The state machine applies nothing while this closure runs.
    let (release, held) = std::sync::mpsc::channel::<()>();
    let _read = new.read_local(move |_| held.recv());
    nodes[0].add_member(NEW_NODE, "four", LIMIT).wait().unwrap();
    // Several attempts to announce fit into this time.
    std::thread::sleep(Duration::from_millis(500));
    drop(release);
    let announced = eventually(|| nodes[0].members().get(NEW_NODE).filter(|member| member.disk != 0));
    assert_eq!(announced.address, "four");
}

#[test]
fn learner_that_never_answers_is_not_promoted() {
    let (_network, _, nodes) = cluster();
    let error = nodes[0]
        .add_member(NEW_NODE, "nowhere", Duration::from_secs(1))
        .wait()
        .unwrap_err();
    assert!(
        matches!(
            error,
            RequestError::NotJoined { node: NEW_NODE } | RequestError::NoLeader
        ),
        "{error}"
    );
    change(&nodes, Step::AddLearner(NEW_NODE));
    let is_refused =
        |node: &Node<Counter>| match node.change_members(Change::one(Step::AddVoter(NEW_NODE))).wait() {
            Ok(()) => panic!("it was promoted"),
            Err(error) => matches!(
                error,
                RequestError::Members(ChangeError::NotCaughtUp { node: NEW_NODE, .. })
            ),
        };
    eventually(|| nodes.iter().any(is_refused).then_some(()));
}

#[test]
fn removed_follower_is_notified_even_if_it_missed_the_change() {
    let (network, _, nodes) = cluster();
    let removed = follower(&nodes);
    let (id, mut events) = (removed.id(), removed.events());
    let others: Vec<_> = nodes.iter().filter(|node| node.id() != id).cloned().collect();
    let mut events_of_other = others[0].events();
    let cut = |cut| others.iter().for_each(|other| network.cut(other.id(), id, cut));
    cut(true);
    change(&others, Step::Remove(id));
    events_until(&mut events_of_other, ClusterEvent::Left(id));
    cut(false);
    events_until(&mut events, ClusterEvent::Removed);
    assert_eq!(removed.submit(b"").wait(), Err(RequestError::NotAMember));
    assert_eq!(removed.barrier().wait(), Err(RequestError::NotAMember));
    let again = || others[0].add_member(id, "", LIMIT).wait();
    assert_eq!(again(), Err(RequestError::NumberUsed { node: id }));
}

#[test]
fn local_read_works_without_a_majority() {
    let (_network, _, nodes) = cluster();
    let index = eventually(|| nodes[0].barrier().wait().ok());
    nodes[1..].iter().for_each(|node| _ = node.kill());
    assert!(nodes[0].read(|_| ()).wait_for(Duration::from_secs(1)).is_err());
    let local = nodes[0].read_local(|counter| counter.count).wait().unwrap();
    assert!(local.value == 1 && local.applied >= index, "{local:?}");
}

#[test]
fn watcher_is_not_notified_again_when_another_one_subscribes() {
    let options = Options::new(NEW_NODE, [NEW_NODE]);
    let node = Node::start(
        &options,
        Memory::new(),
        Local::new().join(NEW_NODE),
        Counter::default(),
    )
    .unwrap();
    submit(&node, b"");
    let first = node.watch();
    first.recv().unwrap();
    node.watch().recv().unwrap();
    node.kill();
    assert!(first.iter().all(|notice| notice.leader.is_none()));
}

struct CountsStops(Arc<AtomicU32>);

impl Transport for CountsStops {
    fn start(&self, _: Inbox) -> Result<(), TransportError> {
        Ok(())
    }

    fn send(&self, _: Envelope) {}

    fn send_snapshot(&self, _: Envelope, _: u64, _: &mut dyn Read) -> io::Result<()> {
        Err(io::ErrorKind::Unsupported.into())
    }

    fn stop(&self) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }
}

#[test]
fn transport_is_stopped_once() {
    for is_killed in [true, false] {
        let stops = Arc::new(AtomicU32::new(0));
        let node = start(FOUNDERS[0], Memory::new(), CountsStops(stops.clone()));
        if is_killed {
            node.kill();
        }
        drop(node);
        eventually(|| (Arc::strong_count(&stops) == 1).then_some(()));
        assert_eq!(stops.load(Ordering::Relaxed), 1);
    }
}

#[test]
fn missing_addresses_are_named_as_the_reason_for_no_leader() {
    let node = start(FOUNDERS[0], Memory::new(), Tcp::listen("127.0.0.1:0").unwrap());
    let error = node.wait_for_leader(Duration::from_millis(10)).unwrap_err();
    assert!(error.to_string().contains("node 2 has no address"), "{error}");
}

#[test]
fn node_refuses_to_switch_a_rule_off_unless_its_options_allow_it() {
    let mut options = Options::new(NEW_NODE, [NEW_NODE]);
    let start = |options: &Options| {
        Node::start(
            options,
            Memory::new(),
            Local::new().join(NEW_NODE),
            Counter::default(),
        )
    };
    let mut broken = raft::Rules::ALL;
    broken.apply_waits_for_disk = false;
    let changed = start(&options)
        .unwrap()
        .reconfigure(move |config| config.rules = broken);
    assert!(changed.wait().is_err());
    options.config.rules = broken;
    assert!(matches!(start(&options), Err(StartError::RuleSwitchedOff)));
    options.allow_broken_rules = true;
    assert!(start(&options).is_ok());
}
