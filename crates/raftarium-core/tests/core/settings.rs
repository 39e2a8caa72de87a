//! Settings: valid values, and changes while a node is running.

use crate::support::*;
use raftarium_core::{
    Config, ConfigError, Configuration, Input, InputError, Instant, Micros, Node, NodeId, RecoverError,
    Recovered, Role,
};

#[test]
fn running_node_accepts_new_timeouts_but_not_new_id() {
    let mut cluster = Cluster::of(3);
    let mut config = Config::new(N1, 7);
    config.election_timeout_max = Micros::from_millis(900);
    let accepted = cluster.input(N1, Input::Reconfigure(Box::new(config.clone())));
    assert_eq!(accepted, Ok(()));
    config.id = N2;
    let refused = cluster.input(N1, Input::Reconfigure(Box::new(config)));
    let fixed = ConfigError::Fixed { setting: "id" };
    assert_eq!(refused, Err(InputError::Config(fixed)));
}

#[cfg(feature = "mutants")]
#[test]
fn leader_keeps_its_variant_also_in_a_copy() {
    use raftarium_core::Variant;
    let mut cluster = Cluster::with_variant(3, |_| {}, Variant::Figure2Only);
    cluster.elect(N1);
    let config = cluster.nodes[&N1].config().clone();
    #[cfg(feature = "serde")]
    {
        let copy = deserialize_node(&serialize_node(&cluster.nodes[&N1])).unwrap();
        assert_eq!(copy.config(), &config);
    }
    let variant = Variant::WithExtensions;
    let refused = cluster.input(N1, Input::Reconfigure(Box::new(Config { variant, ..config })));
    let fixed = ConfigError::Fixed { setting: "variant" };
    assert_eq!(refused, Err(InputError::Config(fixed)));
}

#[test]
fn error_for_an_invalid_setting_names_the_setting() {
    let with = |change: fn(&mut Config)| {
        let mut config = Config::new(N1, 7);
        change(&mut config);
        let fresh = Recovered::fresh(Configuration::of([N1]).unwrap());
        Node::recover(config, fresh, Instant(0)).err().unwrap()
    };
    let short = ConfigError::ElectionTooShort {
        election: Micros::from_millis(150),
        heartbeat: Micros::from_millis(80),
    };
    let error = with(|config| config.heartbeat_interval = Micros::from_millis(80));
    assert_eq!(error, RecoverError::Config(short));
    assert!(
        error.to_string().ends_with("it must be at least 160 ms"),
        "{error}"
    );
    let zero = |setting| RecoverError::Config(ConfigError::Zero { setting });
    assert_eq!(
        with(|config| config.append_bytes_max = 0),
        zero("append_bytes_max")
    );
    assert_eq!(with(|config| config.apply_bytes_max = 0), zero("apply_bytes_max"));
    assert_eq!(
        with(|config| config.inflight_bytes_max = 0),
        zero("inflight_bytes_max")
    );
    assert_eq!(
        with(|config| config.id = NodeId(0)),
        RecoverError::Config(ConfigError::NodeZero)
    );
}

/// Dissertation §6.4.1
#[test]
fn leases_require_check_quorum_and_limited_clock_drift() {
    let with = |change: fn(&mut Config)| {
        let mut config = Config::new(N1, 7);
        config.lease_reads = true;
        change(&mut config);
        config.validate()
    };
    assert_eq!(with(|_| {}), Ok(()));
    let without = with(|config| config.check_quorum = false);
    assert_eq!(without, Err(ConfigError::LeaseWithoutCheckQuorum));
    let (drift, election) = (Micros::from_millis(150), Micros::from_millis(150));
    let drifting = with(|config| config.clock_drift_max = Micros::from_millis(150));
    assert_eq!(drifting, Err(ConfigError::Drift { drift, election }));
}

fn slow(config: &mut Config) {
    config.election_timeout_min = Micros::from_millis(5_000);
    config.election_timeout_max = Micros::from_millis(10_000);
    config.heartbeat_interval = Micros::from_millis(1_000);
    config.check_quorum = true;
    config.forward_proposals = true;
}

/// Gives a node the default settings with these changes.
fn reconfigure(cluster: &mut Cluster, node: NodeId, change: fn(&mut Config)) {
    let mut config = Config::new(node, 7);
    change(&mut config);
    cluster.input(node, Input::Reconfigure(Box::new(config))).unwrap();
}

fn cluster_with_leader_n1(configure: fn(&mut Config)) -> Cluster {
    let mut cluster = Cluster::with_config(3, configure);
    cluster.elect(N1);
    cluster
}

fn millis_until(cluster: &Cluster, deadline: Option<Instant>) -> u64 {
    deadline.unwrap().since(cluster.now).0 / 1_000
}

#[test]
fn follower_uses_new_election_timeouts_at_once() {
    let mut cluster = cluster_with_leader_n1(slow);
    cluster.advance_clock(900);
    reconfigure(&mut cluster, N2, |_| {});
    let left = millis_until(&cluster, cluster.nodes[&N2].deadline());
    assert!((150..=300).contains(&left), "{left} ms");
    reconfigure(&mut cluster, N2, slow);
    let left = millis_until(&cluster, cluster.nodes[&N2].deadline());
    assert!((5_000..=10_000).contains(&left), "{left} ms");
}

#[test]
fn election_timer_keeps_running_if_its_timeout_fits_the_new_settings() {
    let mut cluster = cluster_with_leader_n1(|_| {});
    let before = cluster.nodes[&N2].deadline();
    cluster.advance_clock(100);
    reconfigure(&mut cluster, N2, |config| {
        config.election_timeout_max = Micros::from_millis(900);
    });
    assert_eq!(cluster.nodes[&N2].deadline(), before);
}

#[test]
fn leader_uses_shorter_timeouts_at_once() {
    let mut cluster = cluster_with_leader_n1(slow);
    cluster.transfer_leadership(N1, N2).unwrap();
    cluster.advance_clock(20);
    reconfigure(&mut cluster, N1, |_| {});
    let status = cluster.status(N1);
    let heartbeat = status.heartbeat_timer.map(|timer| timer.deadline);
    let deadlines = [heartbeat, status.quorum_deadline, status.transfer_deadline];
    assert_eq!(deadlines.map(|at| millis_until(&cluster, at)), [30, 150, 150]);
}

#[test]
fn leader_stays_when_all_nodes_shorten_their_timeouts_long_after_a_heartbeat() {
    let mut cluster = cluster_with_leader_n1(slow);
    cluster.advance_clock(900);
    for node in [N3, N2, N1] {
        reconfigure(&mut cluster, node, |_| {});
        cluster.run_timers(node, 0);
    }
    assert_eq!([N2, N3].map(|node| cluster.role(node)), [Role::Follower; 2]);
    cluster.run_heartbeats(N1, 10);
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Leader, 1));
}

/// The node is a learner, because a voter would give up its requests when it campaigns.
#[test]
fn forwarded_requests_time_out_by_the_shorter_timeout() {
    let mut cluster = cluster_with_leader_n1(slow);
    let demote = raftarium_core::Change::one(raftarium_core::Step::AddLearner(N3));
    cluster.change_members(N1, &demote).unwrap();
    cluster.deliver_all();
    let tickets = [
        cluster.read(N3).unwrap(),
        cluster.propose_or_forward(N3, "x").unwrap(),
    ];
    reconfigure(&mut cluster, N3, |_| {});
    cluster.run_timers(N3, 299);
    assert_eq!(tickets.map(|ticket| cluster.answer(ticket).is_some()), [false; 2]);
    cluster.run_timers(N3, 1);
    assert_eq!(tickets.map(|ticket| cluster.answer(ticket).is_some()), [true; 2]);
}

#[test]
fn lower_limit_of_transitions_applies_to_those_already_kept() {
    let mut cluster = cluster_with_leader_n1(|_| {});
    assert!(cluster.nodes[&N1].transitions().count() > 1);
    reconfigure(&mut cluster, N1, |config| config.transitions_max = 0);
    assert_eq!(cluster.nodes[&N1].transitions().count(), 0);
}

#[test]
fn outputs_have_no_causes_after_events_are_turned_off() {
    let mut cluster = cluster_with_leader_n1(|_| {});
    reconfigure(&mut cluster, N1, |config| config.events = false);
    let node = cluster.nodes.get_mut(&N1).unwrap();
    node.handle(node.deadline().unwrap(), Input::Timeout).unwrap();
    let (_, causes) = node.poll_output().unwrap();
    assert_eq!(causes, raftarium_core::Causes::default());
}
