//! Tests of recording and replaying, with simulated clusters.

mod cluster;
mod files;

use cluster::{Cluster, SECRET};
use raft::{Input, Instant, Node, NodeId};
use raft_tape::{Chunk, Place, Step, Tape};

const SEEDS: std::ops::Range<u64> = 0..4;
/// The size in bytes of a tape that keeps all steps of a test.
const LARGE_TAPE_BYTES: usize = 1 << 30;

/// Returns all chunks since a time. The first one contains a state.
fn read_since(tape: &Tape, since: Instant) -> Vec<Chunk> {
    let (pieces, has_more) = tape.read_on(tape.read_since(since), usize::MAX);
    assert!(!has_more && pieces[0].state.is_some());
    pieces
}

fn replay(pieces: &[Chunk], events: bool) -> Node {
    let mut node = pieces[0].node().unwrap().unwrap().with_events(events);
    for chunk in pieces {
        for (now, step) in chunk.steps().unwrap() {
            let is_cut = matches!(step, Step::Cut(..));
            assert!(step.play(&mut node, now) || is_cut, "the replay refuses a step");
            // `Step::Reconfigure` always turns events on during a replay, so restore the requested setting.
            node = node.with_events(events);
        }
    }
    node
}

/// Returns the complete state of a node as bytes, to compare two nodes.
fn written(node: &Node) -> Vec<u8> {
    rmp_serde::to_vec_named(node).unwrap()
}

fn steps(pieces: &[Chunk]) -> Vec<u8> {
    pieces.iter().flat_map(|chunk| chunk.steps.clone()).collect()
}

#[test]
fn replay_from_any_part_of_a_tape_ends_in_the_nodes_current_state() {
    for seed in sweep::sample(SEEDS) {
        let mut cluster = Cluster::start(seed, LARGE_TAPE_BYTES);
        cluster.run(70);
        let mut committed = 0;
        for (id, host) in &cluster.hosts {
            let mut parts = 0;
            for since in [0, 25, 45, 65] {
                let pieces = read_since(&host.tape, Instant(since * 1_000_000));
                parts = parts.max(pieces.len());
                let context = format!("node {id}, seed {seed}, since {since} s");
                let replayed = replay(&pieces, false);
                assert!(written(&replayed) == written(&host.node), "{context}");
                // Events must not change what a node does.
                assert_eq!(replay(&pieces, true).status(), host.node.status(), "{context}");
            }
            assert!(parts >= 3, "{parts} parts");
            committed = committed.max(host.node.commit_index().0);
        }
        assert!(committed > 300, "only {committed} entries were committed");
    }
}

#[test]
fn replay_matches_node_after_tape_has_dropped_its_oldest_parts() {
    let mut cluster = Cluster::start(7, 1);
    cluster.run(70);
    for host in cluster.hosts.values() {
        let pieces = read_since(&host.tape, Instant::ZERO);
        assert!(pieces[0].since > Instant(20_000_000), "{:?}", pieces[0].since);
        assert!(written(&replay(&pieces, false)) == written(&host.node));
    }
}

#[test]
fn tape_reader_gets_every_step_exactly_once() {
    let mut cluster = Cluster::start(3, LARGE_TAPE_BYTES);
    let (mut place, mut pieces) = (Place::default(), Vec::new());
    for round in 0..60 {
        let chunk = cluster.host(1).tape.read(place);
        assert_eq!(chunk.state.is_some(), round == 0);
        place = chunk.next;
        pieces.push(chunk);
        cluster.run(round % 3);
    }
    let tape = &cluster.host(1).tape;
    pieces.extend(tape.read_on(tape.read(place), usize::MAX).0);
    assert!(steps(&pieces) == steps(&read_since(tape, Instant::ZERO)));
    assert!(written(&replay(&pieces, false)) == written(&cluster.host(1).node));
}

#[test]
fn tape_reader_gets_full_state_if_it_missed_steps_or_node_restarted() {
    let mut cluster = Cluster::start(3, 1);
    let first = cluster.host(1).tape.read(Place::default());
    cluster.run(70);
    let host = cluster.host(1);
    let late = host.tape.read(first.next);
    assert!(late.state.is_some() && late.since > Instant(20_000_000));
    let other_run = Place { run: 9, ..late.next };
    assert!(host.tape.read(other_run).state.is_some());
    assert!(host.tape.read(late.next).state.is_none());
}

#[test]
fn tape_reader_that_starts_before_the_recording_gets_the_first_state() {
    let life = Cluster::start(0, LARGE_TAPE_BYTES).host(1).tape.life();
    let tape = Tape::new(life, LARGE_TAPE_BYTES);
    let place = tape.read(Place::default()).next;
    let node = read_since(&Cluster::start(0, LARGE_TAPE_BYTES).host(1).tape, Instant::ZERO)[0].node();
    let _recorded = raft_tape::RecordedNode::new(node.unwrap().unwrap(), Some(&tape), Instant::ZERO);
    assert!(tape.read(place).state.is_some());
}

#[test]
fn tape_can_be_read_in_several_parts_of_limited_size() {
    let mut cluster = Cluster::start(5, LARGE_TAPE_BYTES);
    cluster.run(70);
    let tape = &cluster.host(1).tape;
    let all = read_since(tape, Instant::ZERO);
    let (mut pieces, mut has_more) = tape.read_on(tape.read_since(Instant::ZERO), 1);
    assert!(has_more && pieces.len() == 1);
    while has_more {
        let (next, more) = tape.read_on(tape.read(pieces.last().unwrap().next), 1);
        assert!(next.len() <= 1);
        pieces.extend(next);
        has_more = more;
    }
    assert!(pieces == all);
    let (nothing, has_more) = tape.read_on(tape.read(pieces.last().unwrap().next), 1);
    assert!(nothing.is_empty() && !has_more);
}

#[test]
fn replay_of_tape_with_erased_commands_ends_in_same_status() {
    let mut cluster = Cluster::start(11, LARGE_TAPE_BYTES);
    cluster.run(50);
    let has_secret = |pieces: &[Chunk]| {
        let bytes = Chunk::encode_all(pieces);
        bytes.windows(SECRET.len()).any(|bytes| bytes == SECRET)
    };
    let mut secrets = 0;
    for host in cluster.hosts.values() {
        for since in [0, 45] {
            let pieces = read_since(&host.tape, Instant(since * 1_000_000));
            secrets += u32::from(has_secret(&pieces));
            let erased: Vec<_> = pieces
                .iter()
                .map(|chunk| chunk.without_commands().unwrap())
                .collect();
            assert!(!has_secret(&erased));
            assert_eq!(replay(&erased, true).status(), host.node.status());
        }
    }
    assert!(secrets >= 3, "only {secrets} tapes contain commands");
}

#[test]
fn each_part_of_a_tape_records_which_nodes_are_cut_off() {
    let mut cluster = Cluster::start(1, LARGE_TAPE_BYTES);
    let now = cluster.now();
    for (to, cut) in [(2, true), (3, true), (2, false)] {
        cluster.host(1).node.cut(now, NodeId(to), cut);
    }
    cluster.run(30);
    let now = cluster.now();
    let pieces = read_since(&cluster.host(1).tape, now);
    let is_cut = |(_, step): &(Instant, Step)| match step {
        Step::Cut(to, true) => Some(*to),
        _ => None,
    };
    let cut: Vec<_> = pieces[0].steps().unwrap().iter().filter_map(is_cut).collect();
    assert!(pieces[0].since > Instant::ZERO);
    assert_eq!(cut, [NodeId(3)]);
}

#[test]
fn tape_counts_as_incomplete_until_all_outputs_are_polled() {
    let mut cluster = Cluster::start(1, LARGE_TAPE_BYTES);
    let host = cluster.host(1);
    host.node.expect_inputs(Instant(10));
    assert_eq!(host.tape.complete_until(Instant(50)), Instant(10));
    while host.node.poll_output().is_some() {}
    assert_eq!(host.tape.complete_until(Instant(50)), Instant(50));
}

/// Places and chunks come from other processes and from files, so they can contain any number.
#[test]
fn largest_times_places_and_limits_do_not_overflow() {
    let (mut cluster, end) = (Cluster::start(1, usize::MAX), Instant(u64::MAX));
    cluster.run(1);
    let host = cluster.host(1);
    host.node.handle(end, Input::Timeout).unwrap();
    while host.node.poll_output().is_some() {}
    let pieces = read_since(&host.tape, Instant::ZERO);
    assert!(written(&replay(&pieces, false)) == written(&host.node));

    let (part, byte) = (u64::MAX, u64::MAX);
    let next = pieces[0].next;
    assert!(host.tape.read(Place { byte, ..next }).state.is_none());
    assert!(host.tape.read(Place { part, ..next }).state.is_some());

    let late = Chunk {
        since: end,
        ..pieces[0].clone()
    };
    let steps = late.without_commands().unwrap().steps().unwrap();
    assert!(!steps.is_empty() && steps.iter().all(|(at, _)| *at == end));
}
