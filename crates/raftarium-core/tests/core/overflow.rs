//! Overflow: no setting, time or size makes a sum or product overflow. In a debug build an overflow panics,
//! and in a release build it would wrap around and give a wrong result.

use crate::support::*;
use raftarium_core::{
    Config, Configuration, EntriesBuilder, Index, Input, Instant, Micros, Node, Outcome, Payload,
    RecoverError, Recovered, Role, Snapshot, Term,
};

fn forwarding(config: &mut Config) {
    (config.pre_vote, config.check_quorum, config.forward_proposals) = (true, true, true);
}

fn largest_settings(config: &mut Config) {
    forwarding(config);
    config.election_timeout_min = Micros(u64::MAX - 1);
    config.election_timeout_max = Micros(u64::MAX);
    config.heartbeat_interval = Micros(u64::MAX / 2);
    config.clock_drift_max = Micros(u64::MAX - 2);
    config.disk_stall_max = Micros(u64::MAX);
    config.inflight_messages_max = u32::MAX;
    config.inflight_bytes_max = u64::MAX;
    config.append_patience = u32::MAX;
    config.append_bytes_max = u64::MAX;
    config.apply_bytes_max = u64::MAX;
    config.uncommitted_bytes_max = u64::MAX;
    config.promotion_lag_max = u64::MAX;
    config.command_bytes_max = Config::COMMAND_BYTES_LIMIT;
    config.entry_cache_bytes_max = u64::MAX;
    config.forwards_max = u32::MAX;
    config.transitions_max = u32::MAX;
}

/// Delivers all messages and completes all writes. After each message, no timer may be due.
fn run_without_timeouts(cluster: &mut Cluster) {
    while cluster.deliver_one(|_| true) || cluster.disks.values().any(|disk| !disk.queue.is_empty()) {
        for (id, node) in &cluster.nodes {
            assert!(node.deadline() > Some(cluster.now), "{id}: {:?}", node.status());
        }
        if cluster.messages.is_empty() {
            cluster.flush_all();
        }
    }
}

#[test]
fn cluster_works_with_largest_settings_and_at_the_end_of_its_clock() {
    let settings: [fn(&mut Config); 3] = [largest_settings, largest_settings, forwarding];
    let starts = [1_000, u64::MAX / 2 + 1_000, u64::MAX - 1];
    for (configure, now) in settings.into_iter().zip(starts) {
        let mut cluster = Cluster::with_config(3, configure);
        cluster.now = Instant(now);
        for node in [N1, N2, N3] {
            cluster.restart(node);
        }
        cluster.elect(N1);
        cluster.disks_are_instant = false;
        for node in [N1, N2, N3] {
            let mut config = cluster.nodes[&node].config().clone();
            config.lease_reads = true;
            cluster.input(node, Input::Reconfigure(Box::new(config))).unwrap();
        }
        let command = cluster.propose_or_forward(N2, "a").unwrap();
        let read = cluster.read(N3).unwrap();
        run_without_timeouts(&mut cluster);
        assert_eq!(cluster.answer(command), Some(Outcome::Applied(log_id(1, 2))));
        assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(1))));
        cluster.transfer_leadership(N1, N2).unwrap();
        run_without_timeouts(&mut cluster);
        assert_eq!(cluster.role(N2), Role::Leader);
    }
}

#[test]
fn entries_builder_has_no_room_for_largest_size() {
    let mut builder = EntriesBuilder::starting_at(Index(1));
    builder.push(Term(1), Payload::Command(b"x"));
    assert!(!builder.has_room_for(usize::MAX));
}

/// At the largest index, all new entries would get the same index.
#[test]
fn saved_log_with_index_that_no_log_reaches_is_refused() {
    let recover = |index| {
        let configuration = Configuration::of([N1]).unwrap();
        let mut recovered = Recovered::fresh(configuration.clone());
        recovered.hard_state.term = Term(1);
        let last = log_id(1, index);
        recovered.snapshot = Some(Snapshot { last, configuration });
        Node::recover(Config::new(N1, 7), recovered, Instant::ZERO).err()
    };
    assert_eq!(recover(u64::MAX / 2), None);
    let entry = log_id(1, u64::MAX);
    let error = recover(u64::MAX).unwrap();
    assert_eq!(error, RecoverError::IndexTooHigh { entry });
    assert!(error.to_string().contains("damaged"), "{error}");
}
