//! Runs the conformance checks on our implementations, and on broken ones.

use crate::simulation::{Bug, Seats};
use raft::{ClusterId, Entries, Envelope, Index, Snapshot, Write};
use raft_node::kv::{KeyValue, Request};
use raft_node::storage::{Memory, Origin, Segments, SnapshotReader, SnapshotWriter, StorageError, Stored};
use raft_node::testing::{check_state_machine, check_storage, check_transport};
#[cfg(feature = "grpc")]
use raft_node::transport::Grpc;
#[cfg(feature = "zeromq")]
use raft_node::transport::ZeroMq;
use raft_node::transport::{Inbox, Local, Tcp, TransportError, Udp};
use raft_node::{NodeId, Storage, Transport};
use std::collections::HashMap;
use std::io::{self, Read};

fn memory_storages() -> impl FnMut(&str) -> Memory {
    let mut all = HashMap::<String, Memory>::new();
    move |name| all.entry(name.to_owned()).or_default().clone()
}

#[test]
fn our_storages_conform() {
    check_storage(memory_storages()).unwrap();
    let directory = tempfile::tempdir().unwrap();
    check_storage(|name| Segments::open(&directory.path().join(name), NodeId(1), ClusterId(1)).unwrap())
        .unwrap();
}

/// Changes each write, and may take a received snapshot for a valid one.
struct BrokenStorage(Memory, fn(&mut Write), Option<Origin>);

impl Storage for BrokenStorage {
    fn recover(&self) -> Result<Stored, StorageError> {
        self.0.recover()
    }

    fn write(&self, writes: &[Write]) -> Result<(), StorageError> {
        let mut writes = writes.to_vec();
        writes.iter_mut().for_each(self.1);
        self.0.write(&writes)
    }

    fn load(&self, from: Index, upto: Index, bytes_max: u64) -> Result<Entries, StorageError> {
        self.0.load(from, upto, bytes_max)
    }

    fn compact(&self, upto: Index) -> Result<(), StorageError> {
        self.0.compact(upto)
    }

    fn create_snapshot(
        &self,
        snapshot: &Snapshot,
        origin: Origin,
    ) -> Result<Box<dyn SnapshotWriter>, StorageError> {
        self.0.create_snapshot(snapshot, self.2.unwrap_or(origin))
    }

    fn open_snapshot(&self) -> Result<Option<SnapshotReader>, StorageError> {
        self.0.open_snapshot()
    }
}

#[test]
fn check_names_the_rule_that_a_storage_breaks() {
    let broken_rule = |change: fn(&mut Write), origin| {
        let mut open = memory_storages();
        check_storage(|name| BrokenStorage(open(name), change, origin))
            .unwrap_err()
            .rule
    };
    let forgets_vote = |write: &mut Write| write.hard_state.iter_mut().for_each(|state| state.vote = None);
    assert!(broken_rule(forgets_vote, None).contains("vote"));
    let truncates_only_with_entries =
        |write: &mut Write| _ = write.truncate_from.take_if(|_| write.entries.is_empty());
    assert!(broken_rule(truncates_only_with_entries, None).contains("truncates"));
    assert!(broken_rule(|_| {}, Some(Origin::Taken)).contains("received"));
}

#[test]
fn local_transport_conforms() {
    let network = Local::new();
    check_transport(|node, _| (network.join(node), String::new())).unwrap();
}

fn tcp(_: NodeId, address: Option<&str>) -> (Tcp, String) {
    let tcp = Tcp::listen(address.unwrap_or("127.0.0.1:0")).unwrap();
    let address = tcp.address().to_string();
    (tcp, address)
}

#[test]
fn tcp_conforms() {
    check_transport(tcp).unwrap();
}

#[test]
fn udp_conforms() {
    let udp = |node, address: Option<&str>| {
        let (tcp, address) = tcp(node, address);
        Some((Udp::with(tcp).ok()?, address))
    };
    // The UDP port of a free TCP port may be in use.
    check_transport(|node, address| crate::eventually(|| udp(node, address))).unwrap();
}

#[cfg(feature = "grpc")]
#[test]
fn grpc_conforms() {
    check_transport(|_, address| {
        let grpc = Grpc::listen(address.unwrap_or("127.0.0.1:0")).unwrap();
        let address = grpc.address().to_string();
        (grpc, address)
    })
    .unwrap();
}

#[cfg(feature = "zeromq")]
#[test]
fn zeromq_conforms() {
    check_transport(|_, address| {
        let zeromq = ZeroMq::listen(address.unwrap_or("127.0.0.1:0")).unwrap();
        let address = zeromq.address().to_string();
        (zeromq, address)
    })
    .unwrap();
}

#[cfg(all(feature = "grpc", feature = "zeromq"))]
#[test]
fn transports_with_a_runtime_can_be_used_inside_another_one() {
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    runtime.block_on(async {
        crate::start(NodeId(1), Memory::new(), Grpc::listen("127.0.0.1:0").unwrap());
        crate::start(NodeId(1), Memory::new(), ZeroMq::listen("127.0.0.1:0").unwrap());
    });
}

/// Sends only the first half of a snapshot.
struct CutsSnapshots<T>(T);

impl<T: Transport> Transport for CutsSnapshots<T> {
    fn start(&self, inbox: Inbox) -> Result<(), TransportError> {
        self.0.start(inbox)
    }

    fn send(&self, envelope: Envelope) {
        self.0.send(envelope);
    }

    fn send_snapshot(&self, envelope: Envelope, length: u64, data: &mut dyn Read) -> io::Result<()> {
        self.0
            .send_snapshot(envelope, length / 2, &mut data.take(length / 2))
    }

    fn stop(&self) {
        self.0.stop();
    }
}

#[test]
fn check_names_the_rule_that_a_transport_breaks() {
    let network = Local::new();
    let violation =
        check_transport(|node, _| (CutsSnapshots(network.join(node)), String::new())).unwrap_err();
    assert!(violation.rule.contains("gets a snapshot"), "{violation}");
}

#[test]
fn our_store_conforms() {
    let commands = [
        "SET a 1",
        "INCR a",
        "SET b 2 PX 250",
        "GET b",
        "APPEND a 0",
        "GET b",
        "DEL a",
        "INCR a",
    ];
    let encode = |command: &str| Request::Run(command.split(' ').map(str::as_bytes).collect()).encode();
    check_state_machine(KeyValue::default, &commands.map(encode)).unwrap();
}

#[test]
fn check_names_the_rule_that_a_state_machine_breaks() {
    let commands = [&[1][..], &[2], &[3], &[], &[], &[4], &[], &[5], &[], &[]].repeat(4);
    let commands = [commands, vec![&[7]]].concat();
    let broken_rule = |bug| {
        check_state_machine(Seats::with(bug), &commands)
            .err()
            .map(|violation| violation.rule)
    };
    assert_eq!(broken_rule(Bug::None), None);
    assert!(
        broken_rule(Bug::IteratesOverHashMap)
            .unwrap()
            .contains("same answers")
    );
    assert!(broken_rule(Bug::ForgetsField).unwrap().contains("brings back"));
    assert!(broken_rule(Bug::KeepsOldState).unwrap().contains("replaces"));
}
