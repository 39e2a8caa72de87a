//! Settings: valid values, and changes while a node is running.

use crate::support::*;
use raftarium_core::{
    Config, ConfigError, Configuration, Input, InputError, Instant, Micros, Node, NodeId, RecoverError,
    Recovered,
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
