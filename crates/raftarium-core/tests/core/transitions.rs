//! Transitions: each node keeps a history of its roles and configurations, with the reason for each change.

use crate::support::*;
use raftarium_core::{
    Change, Configuration, EntriesBuilder, Index, Instant, Message, NodeId, Payload, Role, RoleReason,
    Snapshot, Step, Term, Transitioned,
};

fn history(cluster: &Cluster, node: NodeId) -> Vec<Transitioned> {
    let transitions = cluster.nodes[&node].transitions();
    transitions.map(|record| record.what.clone()).collect()
}

fn role(from: Role, to: Role, why: RoleReason) -> Transitioned {
    Transitioned::Role { from, to, why }
}

const STARTED: Transitioned = Transitioned::Role {
    from: Role::Follower,
    to: Role::Follower,
    why: RoleReason::Started,
};

/// The test switches events off, because the history must not depend on them.
#[test]
fn history_contains_every_role_change_with_its_reason() {
    let mut cluster = Cluster::with_config(3, |config| config.events = false);
    cluster.advance_clock(20);
    cluster.elect(N1);
    cluster.advance_clock(5);
    cluster.inject(N3, N1, 9, VOTE_REFUSED);
    let (theirs, ours) = (Term(9), Term(1));
    let higher = RoleReason::HigherTerm {
        from: N3,
        theirs,
        ours,
    };
    let won = RoleReason::WonElection { yes: 2, needed: 2 };
    let expected = [
        STARTED,
        role(Role::Follower, Role::Candidate, RoleReason::Asked),
        role(Role::Candidate, Role::Leader, won),
        role(Role::Leader, Role::Follower, higher),
    ];
    assert_eq!(history(&cluster, N1), expected);
    let times = cluster.nodes[&N1]
        .transitions()
        .map(|record| (record.at, record.term.0));
    let times: Vec<_> = times.collect();
    let at = [0, 20_000, 20_000, 25_000].map(Instant);
    assert_eq!(times, at.into_iter().zip([0, 1, 1, 9]).collect::<Vec<_>>());
    let inputs: Vec<_> = cluster.nodes[&N1]
        .transitions()
        .map(|record| record.input.0)
        .collect();
    assert!(
        inputs[0] == 0 && inputs.is_sorted(),
        "input numbers should start at 0 and never decrease: {inputs:?}"
    );
}

#[test]
fn history_shows_whether_configuration_was_committed_or_reverted() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.join(NodeId(4));
    let index = cluster
        .change_members(N1, &Change::one(Step::AddLearner(NodeId(4))))
        .unwrap()
        .index;
    cluster.deliver_all();
    let configuration = cluster.members(N1).clone();
    let members = configuration.clone();
    let tail = history(&cluster, N1).split_off(3);
    let appended = Transitioned::MembershipAppended { index, configuration };
    let configuration = members.clone();
    let committed = Transitioned::MembershipCommitted { index, configuration };
    assert_eq!(tail, [appended, committed]);
    // Only N2 receives the entry with the second change. The leader of the next term replaces this entry in
    // N2's log.
    let joint = members
        .changed(&Change::one(Step::AddLearner(NodeId(5))))
        .unwrap();
    let mut entry = EntriesBuilder::starting_at(Index(3));
    entry.push(Term(1), Payload::Configuration(&joint.encode()));
    cluster.inject(N1, N2, 1, append_entries(log_id(1, 2), entry.finish(), 2));
    cluster.inject(N3, N2, 2, append(log_id(1, 2), &[2], 2));
    let (from, to, configuration) = (Index(3), Index(2), members);
    let reverted = Transitioned::MembershipReverted {
        from,
        to,
        configuration,
    };
    assert_eq!(history(&cluster, N2).last(), Some(&reverted));
}

/// §7
#[test]
fn history_contains_configurations_from_snapshots() {
    let mut cluster = Cluster::of(3);
    let configuration = Configuration::of([N1, N2]).unwrap();
    let (index, last) = (Index(9), log_id(1, 9));
    let snapshot = Snapshot {
        last,
        configuration: configuration.clone(),
    };
    cluster.inject(N1, N2, 1, Message::InstallSnapshot(Box::new(snapshot)));
    let installed = Transitioned::MembershipInstalled { index, configuration };
    assert_eq!(history(&cluster, N2).last(), Some(&installed));
}

#[test]
fn history_keeps_only_latest_transitions() {
    let mut cluster = Cluster::with_config(1, |config| config.transitions_max = 3);
    for _ in 0..4 {
        cluster.elect(N1);
        let term = cluster.term(N1) + 1;
        cluster.inject(N2, N1, term, Message::TimeoutNow);
    }
    let terms = cluster.nodes[&N1].transitions().map(|record| record.term.0);
    assert_eq!(terms.collect::<Vec<_>>(), [7, 7, 8]);
}

#[test]
fn history_can_be_switched_off() {
    let mut cluster = Cluster::with_config(1, |config| config.transitions_max = 0);
    cluster.elect(N1);
    assert_eq!(cluster.nodes[&N1].transitions().len(), 0);
}
