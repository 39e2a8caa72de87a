//! Tests with the largest times, sizes and counts that settings, actions and files can contain. A debug build
//! panics if a sum or a product overflows.

use raft_sim::metrics::Distribution;
use raft_sim::{Action, Cluster, Instant, Micros, NodeId, NodeSetting, Observed, Settings, story};

const A: NodeId = NodeId(1);

fn submit(cluster: &mut Cluster, command: &str) {
    let command = command.to_owned();
    cluster.act(Action::Submit { node: A, command }).unwrap();
}

fn describe_everything(cluster: &Cluster) {
    for record in cluster.journal().since(cluster.journal().start()) {
        assert!(!story::describe(record).title().is_empty());
    }
}

#[test]
fn cluster_with_the_largest_limits_commits() {
    let mut settings = Settings::default();
    settings.snapshots.every = Some(u64::MAX);
    settings.snapshots.keep = u64::MAX;
    settings.reads.clock_drift_max = Micros(u64::MAX);
    let limits = &mut settings.limits;
    for limit in [
        &mut limits.uncommitted_bytes,
        &mut limits.append_bytes,
        &mut limits.apply_bytes,
        &mut limits.promotion_lag,
        &mut limits.entry_cache_bytes,
        &mut limits.disk_stall.0,
    ] {
        *limit = u64::MAX;
    }
    limits.inflight_messages = u32::MAX;
    let mut cluster = Cluster::new(settings, 1).unwrap();
    for node in (1..=5).map(NodeId) {
        for setting in [
            NodeSetting::AppendPatience,
            NodeSetting::ForwardsMax,
            NodeSetting::TransitionsMax,
        ] {
            let value = u32::MAX.into();
            cluster.act(Action::Configure { node, setting, value }).unwrap();
        }
    }
    submit(&mut cluster, "set x 1");
    cluster.run_until(Instant(5_000_000));
    assert!(cluster.submissions().all(|view| view.state.is_settled()));
    assert_eq!(cluster.violations().count(), 0);
    describe_everything(&cluster);
}

/// A recording may have an action at any time.
#[test]
fn cluster_runs_into_the_end_of_time() {
    let mut settings = Settings {
        all_stopped_at_start: true,
        ..Settings::default()
    };
    settings.reads.lease = true;
    let mut cluster = Cluster::new(settings, 1).unwrap();
    cluster.run_until(Instant(u64::MAX - 2_000_000));
    for node in (1..=5).map(NodeId) {
        cluster.act(Action::Restart { node }).unwrap();
    }
    submit(&mut cluster, "set x 1");
    cluster.run_until(Instant(u64::MAX - 500_000));
    assert!(cluster.leader().is_some());
    submit(&mut cluster, "get x");
    let (by, within) = (Settings::DELAY_MAX, Settings::ELECTION_MAX);
    cluster.act(Action::JumpClock { node: A, by }).unwrap();
    cluster.act(Action::AwaitLife { within }).unwrap();
    cluster.run_until_within(Instant(u64::MAX), 2_000);
    describe_everything(&cluster);
}

#[test]
fn distribution_from_a_file_with_huge_counts_saturates() {
    let most = u64::MAX;
    let text = format!(r#"{{"counts":[[1,{most}],[2,{most}]],"sum":{}}}"#, u128::MAX);
    let part: Distribution = serde_json::from_str(&text).unwrap();
    let mut sum = part.clone();
    sum.merge(&part);
    sum.add(1);
    assert_eq!((sum.len(), sum.per_thousand(500)), (most, Some(1)));
    assert_eq!(sum, part);
}
