//! Status: information that a node reports about itself.

use crate::support::*;
use raftarium_core::{
    Change, Config, Configuration, Event, HaltReason, HardState, Index, Input, InputId, Instant, LogId,
    Message, NodeId, ProgressState, Role, Snapshot, Status, Step, Term,
};

/// Returns a cluster whose leader N1 has all kinds of work in progress: writes, proposals, reads, a
/// membership change, a leadership transfer, and a follower that needs a snapshot.
pub fn cluster_with_busy_leader() -> Cluster {
    let mut cluster = Cluster::with_config(3, |config: &mut Config| config.check_quorum = true);
    cluster.elect(N1);
    cluster.propose(N1, "abc").unwrap();
    cluster.deliver(not(involving(N3)));
    cluster.compact(N1, 2);
    cluster.drop_messages(sent_to(N3));
    cluster.read(N1).unwrap();
    cluster.join(NodeId(4));
    cluster
        .change_members(N1, &Change::one(Step::AddLearner(NodeId(4))))
        .unwrap();
    cluster.disks_are_instant = false;
    cluster.propose(N1, "defgh").unwrap();
    cluster.transfer_leadership(N1, N2).unwrap();
    cluster
}

#[test]
fn status_of_leader_shows_all_work_in_progress() {
    let mut cluster = cluster_with_busy_leader();
    cluster.advance_clock(7);
    let status = cluster.status(N1);
    assert_eq!(
        (status.role, status.term, status.leader),
        (Role::Leader, Term(1), Some(N1))
    );
    assert_eq!((status.base, status.last), (log_id(1, 2), log_id(1, 4)));
    assert_eq!((status.durable, status.commit), (Index(3), Index(2)));
    assert_eq!((status.handed_out, status.applied), (Index(2), Index(2)));
    assert_eq!((status.writes, status.writes_since), (1, Some(Instant(0))));
    assert_eq!((status.proposals, status.reads), (2, 1));
    assert_eq!(cluster.nodes[&N1].open_requests(), (2, 1));
    assert_eq!(cluster.nodes[&N1].is_paused(), status.paused);
    let changed = status.configuration.encode().len() as u64;
    assert_eq!(status.uncommitted_bytes, changed + 5);
    let members = |learners: &[u32]| {
        let configuration = Configuration::of([N1, N2, N3]).unwrap();
        let steps = learners.iter().map(|node| Step::AddLearner(NodeId(*node)));
        configuration.changed(&Change::of(steps)).unwrap()
    };
    assert_eq!(status.configuration, members(&[4]));
    assert_eq!(status.configuration_committed, members(&[]));
    assert_eq!(status.configuration_index, Index(3));
    assert_eq!(status.transfer, Some(N2));
    assert_eq!(status.transfer_deadline, Some(Instant(150_000)));
    assert_eq!(status.quorum_deadline, Some(Instant(150_000)));
    assert!(status.election_timer.is_none());
    assert_eq!(status.heartbeat_timer.unwrap().deadline, Instant(50_000));
    let progress_states: Vec<_> = status
        .progress
        .iter()
        .map(|peer| (peer.peer, peer.pace))
        .collect();
    let expected = [
        (N2, ProgressState::Stream),
        (N3, ProgressState::Stream),
        (NodeId(4), ProgressState::Probe),
    ];
    assert_eq!(progress_states, expected);
    let known = cluster.progress(N1, N2);
    assert_eq!((known.inflight, known.inflight_bytes), (2, changed + 5));
}

#[test]
fn status_of_follower_shows_leader_and_verified_entries() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let status = cluster.status(N2);
    assert_eq!(
        (status.role, status.leader, status.vote),
        (Role::Follower, Some(N1), Some(N1))
    );
    assert_eq!((status.verified, status.commit), (Index(1), Index(1)));
    assert!(status.election_timer.is_some() && status.heartbeat_timer.is_none());
    assert!(!status.installing);
    cluster.disks_are_instant = false;
    let snapshot = Snapshot {
        last: log_id(1, 9),
        configuration: status.configuration,
    };
    cluster.inject(N1, N2, 1, Message::InstallSnapshot(Box::new(snapshot)));
    let status = cluster.status(N2);
    assert_eq!((status.installing, status.snapshot), (true, Some(log_id(1, 9))));
    assert_eq!((status.commit, status.handed_out), (Index(9), Index(1)));
}

#[test]
fn status_of_leader_shows_which_follower_receives_snapshot() {
    let mut cluster = cluster_with_busy_leader();
    cluster.flush_all();
    cluster.deliver_all();
    for _ in 0..4 {
        cluster.run_timers(N1, 50);
        cluster.deliver(|envelope| {
            let snapshot = matches!(envelope.message, Message::InstallSnapshot(_));
            envelope.to != N2 && envelope.from != N2 && !snapshot
        });
    }
    let upto = Index(2);
    assert_eq!(cluster.progress(N1, N3).pace, ProgressState::Snapshot { upto });
    assert_eq!(cluster.progress(N1, N3).inflight, 1);
}

#[test]
fn status_of_stopped_node_shows_what_is_on_its_disk() {
    let hard_state = HardState {
        term: Term(4),
        vote: Some(N2),
    };
    let configuration = Configuration::of([N1]).unwrap();
    let status = Status::stopped(N1, hard_state, log_id(3, 8), configuration.clone());
    assert_eq!(
        (status.term, status.vote, status.role),
        (Term(4), Some(N2), Role::Follower)
    );
    assert_eq!(
        (status.last, status.durable, status.commit),
        (log_id(3, 8), Index(8), Index(0))
    );
    assert_eq!(status.configuration_committed, configuration);
}

#[test]
fn every_event_cites_section_of_paper() {
    let mut cluster = Cluster::with_config(3, |config| config.pre_vote = true);
    cluster.disks_are_instant = false;
    for leader in [N1, N2] {
        cluster.campaign(leader);
        for _ in 0..10 {
            cluster.flush_all();
            cluster.deliver_all();
        }
        let _ = cluster.propose(leader, "a");
        cluster.drop_messages(sent_to(N3));
        cluster.inject(N3, leader, 1, vote_request(LogId::ZERO));
    }
    let sections: std::collections::BTreeSet<_> = cluster
        .nodes
        .keys()
        .flat_map(|node| cluster.events(*node).map(Event::section).collect::<Vec<_>>())
        .collect();
    for section in &sections {
        let sources = ["§", "dissertation §", "figure "];
        assert!(
            sources.iter().any(|source| section.starts_with(source)),
            "{section} should be a section or a figure"
        );
    }
    for section in [
        "§5.1",
        "§5.2",
        "§5.3",
        "§5.4.1",
        "§5.4.2",
        "§8",
        "dissertation §9.6",
        "figure 2",
    ] {
        assert!(
            sections.contains(section),
            "{section} should be among {sections:?}"
        );
    }
}

#[test]
fn node_methods_return_role_vote_indexes_and_halt_reason() {
    let mut cluster = Cluster::of(1);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    let node = &cluster.nodes[&N1];
    assert_eq!(
        (node.id(), node.role(), node.vote()),
        (N1, Role::Leader, Some(N1))
    );
    assert_eq!((node.durable_index(), node.applied_index()), (Index(2), Index(2)));
    assert!(node.halted().is_none() && node.snapshot().is_none());
    assert!(node.last_input() > InputId(0));
    cluster.input(N1, Input::Stop).unwrap();
    assert_eq!(cluster.nodes[&N1].halted(), Some(HaltReason::Stopped));
}
