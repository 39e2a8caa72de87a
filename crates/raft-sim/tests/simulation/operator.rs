//! Tests for what an operator does: new settings on running nodes, and membership changes that the leader checks.

use raft_sim::faults::{Failure, FaultProfile, FaultRun};
use raft_sim::mutants::Mutant;
use raft_sim::raft::{Change, ChangeError, Config, Step};
use raft_sim::{
    ActError, Action, Cluster, Instant, Invariant, Micros, NodeId, NodeSetting, Observed, Refusal, Settings,
};
use std::collections::{BTreeMap, BTreeSet};

/// The nth of the corner runs with a busy operator.
fn busy_run(n: u64, change: impl FnOnce(&mut Settings)) -> FaultRun {
    let number = FaultProfile::FIRST_EXTREME_RUN + n * 3 + 2;
    FaultRun::begin(number, FaultRun::LENGTH, FaultProfile::swarm(number), change).unwrap()
}

/// Searches from run `first` on until one fails without the rule, and checks that it passes with the rule.
fn assert_found(rule: &str, first: u64, invariant: Invariant) {
    let failures = |n, is_off: bool| {
        let mut run = busy_run(n, |settings| {
            if is_off {
                Mutant::named(rule).unwrap().switch_off(settings);
            }
        });
        while !run.advance(u64::MAX) {}
        run.failures().to_vec()
    };
    let found = (first..first + 1_000).find_map(|n| Some((n, failures(n, true).first()?.clone())));
    let (n, failure) = found.expect("a run fails");
    println!("run {n}: {failure:?}");
    assert!(matches!(failure, Failure::Invariant { violation, .. } if violation.invariant() == invariant));
    assert_eq!(failures(n, false), []);
}

#[test]
fn fault_runs_find_a_campaign_that_breaks_a_promise() {
    assert_found("promise_outlasts_lease_setting", 107, Invariant::ReadIsCurrent);
}

#[test]
fn fault_runs_find_a_change_that_counts_a_dead_voter() {
    assert_found("change_counts_only_answers", 13, Invariant::Liveness);
}

#[test]
fn fault_runs_find_a_timer_that_outlives_its_settings() {
    assert_found("new_timeouts_apply_at_once", 3, Invariant::Liveness);
}

fn fields(config: &Config) -> serde_json::Map<String, serde_json::Value> {
    serde_json::to_value(config).unwrap().as_object().unwrap().clone()
}

/// Looks at the cores themselves, so a new field of `Config` fails this test until fault runs change it.
#[test]
fn fault_runs_change_every_setting_on_running_nodes_and_across_restarts() {
    let mut live: BTreeSet<_> = fields(&Config::new(NodeId(1), 0)).keys().cloned().collect();
    // The last two say which Raft runs. They are no settings of an operator.
    live.retain(|name| {
        !["id", "cluster", "seed", "rules", "variant", "separate_no_ops"].contains(&name.as_str())
    });
    let mut restarted = live.clone();
    for n in 0..200 {
        let mut run = busy_run(n, |_| {});
        let mut before = BTreeMap::<NodeId, Config>::new();
        while !run.advance(1) {
            let cluster = run.cluster();
            for core in (1..=cluster.nodes()).filter_map(|node| cluster.core(NodeId(node))) {
                let new = core.config();
                let Some(old) = before.insert(new.id, new.clone()).filter(|old| old != new) else {
                    continue;
                };
                // A node gets a new seed at each start.
                let unchanged = if old.seed == new.seed {
                    &mut live
                } else {
                    &mut restarted
                };
                let (old, new) = (fields(&old), fields(new));
                unchanged.retain(|name| old[name] == new[name]);
            }
        }
        assert_eq!(run.failures(), [], "run {n}");
        if live.is_empty() && restarted.is_empty() {
            return;
        }
    }
    panic!("never changed on a running node: {live:?}; across a restart: {restarted:?}");
}

fn cluster_of_three(change: impl FnOnce(&mut Settings)) -> Cluster {
    let mut settings = Settings {
        nodes: 3,
        ..Settings::default()
    };
    change(&mut settings);
    let mut cluster = Cluster::new(settings, 1).unwrap();
    cluster.run_until(Instant(2_000_000));
    cluster
}

fn run_for(cluster: &mut Cluster, millis: u64) {
    cluster.run_until(cluster.now().plus(Micros::from_millis(millis)));
}

#[test]
fn node_restarted_without_leases_keeps_its_earlier_promises() {
    let mut cluster = cluster_of_three(|settings| settings.reads.lease = true);
    let (node, setting) = (NodeId(1), NodeSetting::LeaseReads);
    for action in [
        Action::Stop { node },
        Action::Configure {
            node,
            setting,
            value: 0,
        },
        Action::Restart { node },
    ] {
        cluster.act(action).unwrap();
    }
    let config = cluster.core(node).unwrap().config();
    assert_eq!(
        (config.lease_reads, config.earlier_promise_max),
        (false, Micros::from_millis(150))
    );
    assert!(cluster.act(Action::TimeOut { node }).is_err());
}

#[test]
fn invalid_value_of_a_setting_is_refused() {
    let mut cluster = cluster_of_three(|settings| settings.reads.lease = true);
    let mut refusal = |setting, value| {
        let node = NodeId(1);
        cluster
            .act(Action::Configure { node, setting, value })
            .unwrap_err()
            .to_string()
    };
    assert_eq!(
        refusal(NodeSetting::PreVote, 2),
        "pre_vote must be between 0 and 1, but is 2"
    );
    assert!(refusal(NodeSetting::ForwardsMax, 0).contains("forwards_max"));
    assert!(refusal(NodeSetting::CheckQuorum, 0).contains("lease"));
    for setting in NodeSetting::ALL {
        assert!(refusal(*setting, u64::MAX).contains(setting.name()));
    }
}

/// One follower is dead. The leader transfers leadership to the other one, which is asked to remove it.
fn retire_leader_next_to_dead_node(cluster: &mut Cluster) -> Result<(), ActError> {
    let old = cluster.leader().unwrap();
    let [new, dead] = [1, 2].map(|step| NodeId((old.0 - 1 + step) % 3 + 1));
    cluster.act(Action::Stop { node: dead }).unwrap();
    run_for(cluster, 1_000);
    cluster.act(Action::Transfer { node: old, to: new }).unwrap();
    run_for(cluster, 200);
    let change = Change::one(Step::Remove(old));
    let result = cluster.act(Action::ChangeMembersChecked { node: new, change });
    run_for(cluster, 1_000);
    result.map(drop)
}

#[test]
fn outage_after_a_checked_change_violates_liveness() {
    let mut cluster = cluster_of_three(|_| {});
    let Err(ActError::Refused { error, .. }) = retire_leader_next_to_dead_node(&mut cluster) else {
        panic!("the change is not refused");
    };
    assert_eq!(
        error,
        Refusal::Change(ChangeError::NoMajorityAnswers {
            answering: 1,
            needed: 2
        })
    );
    assert_eq!(cluster.violations().count(), 0);

    let mut cluster = cluster_of_three(|settings| settings.rules.change_counts_only_answers = false);
    assert_eq!(retire_leader_next_to_dead_node(&mut cluster), Ok(()));
    let invariants: Vec<_> = cluster
        .violations()
        .map(|(_, violation)| violation.invariant())
        .collect();
    assert_eq!(invariants, [Invariant::Liveness]);
}
