//! Tests ZeroMQ's fan-out of committed commands.

use crate::{Counter, LIMIT, submit};
use omq_tokio::blocking::Socket;
use omq_tokio::{Context, SocketType};
use raft_node::storage::Memory;
use raft_node::transport::ZeroMq;
use raft_node::{Node, NodeId, Options, Storage, Transport};

fn start(disk: Memory, fan_out: &str) -> (Node<Counter>, String) {
    let transport = ZeroMq::listen("127.0.0.1:0")
        .unwrap()
        .with_fan_out(fan_out)
        .unwrap();
    let address = transport.fan_out_address().unwrap().to_string();
    let (disk, transport): (Box<dyn Storage>, Box<dyn Transport>) = (Box::new(disk), Box::new(transport));
    let options = Options::new(NodeId(1), [NodeId(1)]);
    (
        Node::start(&options, disk, transport, Counter::default()).unwrap(),
        address,
    )
}

/// Subscribes, and returns the first position.
fn subscribe(address: &str) -> (Socket, u64) {
    let socket = Context::new().blocking_socket(SocketType::Sub, omq_tokio::Options::new().recv_hwm(4));
    socket.connect(format!("tcp://{address}").as_str()).unwrap();
    socket.subscribe("").unwrap();
    let (position, command) = next(&socket);
    assert_eq!(command, None);
    (socket, position)
}

/// Returns the previous index, and a command with its index.
fn next(socket: &Socket) -> (u64, Option<(u64, Vec<u8>)>) {
    let message = socket.recv_timeout(LIMIT).unwrap();
    let index = |frame| {
        str::from_utf8(message.get(frame).unwrap())
            .unwrap()
            .parse()
            .unwrap()
    };
    let is_command = message.get(0) == Some(b"command");
    (
        index(1),
        is_command.then(|| (index(2), message.get(3).unwrap().to_vec())),
    )
}

/// Reads until the node is at `end`. Returns the commands, and whether there was a gap.
fn follow(socket: &Socket, mut last: u64, end: u64) -> (Vec<Vec<u8>>, bool) {
    let (mut commands, mut has_gap) = (Vec::new(), false);
    while last < end {
        let (previous, command) = next(socket);
        has_gap |= previous > last;
        last = command.as_ref().map_or(previous, |(index, _)| *index);
        commands.extend(command.map(|(_, bytes)| bytes));
    }
    (commands, has_gap)
}

#[test]
fn subscriber_gets_each_command_once_and_in_order() {
    let (node, address) = start(Memory::new(), "127.0.0.1:0");
    let (socket, position) = subscribe(&address);
    submit(&node, b"in a session");
    let commands: Vec<_> = (0..2_000).map(|n| n.to_string().into_bytes()).collect();
    let answers: Vec<_> = commands.iter().map(|command| node.submit(command)).collect();
    answers
        .into_iter()
        .for_each(|answer| drop(answer.wait().unwrap()));
    let mut last = position;
    for expected in [&[b"in a session".to_vec()], &commands[..]].concat() {
        let (previous, (index, bytes)) = crate::eventually(|| {
            let (previous, command) = next(&socket);
            assert_eq!(previous, last);
            Some((previous, command?))
        });
        assert!(index > previous);
        assert_eq!(bytes, expected);
        last = index;
    }
}

#[test]
fn subscriber_gets_a_whole_burst_of_large_commands() {
    let (node, address) = start(Memory::new(), "127.0.0.1:0");
    let (socket, position) = subscribe(&address);
    submit(&node, b"first");
    let answers: Vec<_> = (0..40).map(|n| node.submit(&vec![n; 600_000])).collect();
    for answer in answers {
        answer.wait_for(LIMIT).unwrap();
    }
    let before_last = node.barrier().wait().unwrap().0;
    submit(&node, b"last");
    let (commands, has_gap) = follow(&socket, position, before_last + 1);
    assert_eq!((commands.len(), has_gap), (42, false));
}

#[test]
fn subscriber_that_does_not_read_delays_nobody_and_learns_of_its_gap() {
    let (node, address) = start(Memory::new(), "127.0.0.1:0");
    let (socket, position) = subscribe(&address);
    submit(&node, b"first");
    for _ in 0..150 {
        node.submit(&vec![7; 1 << 20]).wait_for(LIMIT).unwrap();
    }
    let before_last = node.barrier().wait().unwrap().0;
    submit(&node, b"last");
    let (commands, has_gap) = follow(&socket, position, before_last + 1);
    assert!(has_gap && commands.len() < 150, "{} commands", commands.len());
}

#[test]
fn position_after_a_restart_is_that_of_the_snapshot() {
    let disk = Memory::new();
    let (node, address) = start(disk.clone(), "127.0.0.1:0");
    submit(&node, b"old");
    let command = node.barrier().wait().unwrap();
    node.take_snapshot().wait().unwrap();
    node.kill();
    let (_node, _) = start(disk, &address);
    assert!(subscribe(&address).1 >= command.0);
}
