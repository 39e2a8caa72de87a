//! Leases: followers promise for a limited time not to vote for another node, so their leader can answer
//! reads without asking them (dissertation §6.4.1).

use crate::support::*;
use raftarium_core::{
    ClusterId, Config, Configuration, Envelope, Event, Index, Input, InputError, Instant, MessageKind,
    Micros, Node, NodeId, Outcome, Output, Recovered, Role, Term, VoteRefusal,
};

fn with_leases(config: &mut Config) {
    config.check_quorum = true;
    config.lease_reads = true;
}

/// Returns a cluster in which N1 is leader and all followers have just renewed its lease.
fn cluster_with_lease() -> Cluster {
    let mut cluster = Cluster::with_config(3, with_leases);
    cluster.advance_clock(200);
    cluster.elect(N1);
    renew_lease(&mut cluster);
    cluster
}

fn renew_lease(cluster: &mut Cluster) {
    cluster.run_timers(N1, 50);
    cluster.deliver_all();
}

fn change_settings(cluster: &mut Cluster, node: NodeId, change: fn(&mut Config)) {
    let mut config = Config::new(node, 7);
    config.pre_vote = false;
    with_leases(&mut config);
    change(&mut config);
    cluster.input(node, Input::Reconfigure(Box::new(config))).unwrap();
}

/// Returns true if `node` votes for `candidate` in `term`. The candidate's log is newer than the node's.
fn votes_for(cluster: &mut Cluster, node: NodeId, candidate: NodeId, term: u64) -> bool {
    let last = log_id(term - 1, 99);
    let request = vote_request(last);
    cluster.inject(candidate, node, term, request);
    let granted = |envelope: &Envelope| envelope.from == node && envelope.message == VOTE_GRANTED;
    let is_granted = cluster.messages.iter().any(granted);
    cluster.messages.clear();
    is_granted
}

/// The transfer from N1 to N2 has timed out, but N2 still receives the order to campaign and wins. So N1 must
/// ask a majority before it answers a read. Other Raft libraries answered from the lease: etcd-io/etcd#12704
/// and tikv/raft-rs#234.
#[test]
fn leader_has_no_lease_while_timed_out_transfer_can_still_succeed() {
    let mut cluster = cluster_with_lease();
    cluster.transfer_leadership(N1, N2).unwrap();
    let transfer_order = cluster.intercept(of_kind(MessageKind::TimeoutNow));
    for _ in 0..5 {
        renew_lease(&mut cluster);
    }
    assert!(
        cluster.propose(N1, "a").is_ok(),
        "the transfer should have timed out"
    );
    cluster.deliver_all();
    cluster.receive(transfer_order);
    cluster.deliver_only_among(&[N2, N3]);
    assert_eq!((cluster.role(N1), cluster.role(N2)), (Role::Leader, Role::Leader));
    cluster.propose(N2, "b").unwrap();
    cluster.deliver_only_among(&[N2, N3]);
    let read = cluster.read(N1).unwrap();
    assert_eq!(
        cluster.answer(read),
        None,
        "N1 should not answer, because N2 has committed a newer entry"
    );
}

/// Each read without a lease starts a round of heartbeats. Here, about 70 rounds are sent before the first
/// one is answered.
#[test]
fn leader_gets_lease_despite_many_reads_per_round_trip() {
    let mut cluster = Cluster::with_config(3, with_leases);
    cluster.advance_clock(200);
    cluster.elect(N1);
    let is_reply = |envelope: &Envelope| envelope.to == N1;
    for _ in 0..300 {
        cluster.read(N1).unwrap();
        cluster.deliver(of_kind(MessageKind::Heartbeat));
        if cluster
            .messages
            .iter()
            .filter(|envelope| is_reply(envelope))
            .count()
            > 140
        {
            cluster.deliver_one(is_reply);
            cluster.deliver_one(is_reply);
        }
    }
    let read = cluster.read(N1).unwrap();
    assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(1))));
}

/// The leader records only some of the rounds that follow each other closely.
#[test]
fn leader_gets_lease_from_answer_to_last_of_many_quick_rounds() {
    let mut cluster = Cluster::with_config(3, with_leases);
    cluster.advance_clock(200);
    cluster.elect(N1);
    for _ in 0..100 {
        cluster.messages.clear();
        cluster.read(N1).unwrap();
    }
    cluster.deliver_all();
    let read = cluster.read(N1).unwrap();
    assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(1))));
}

#[test]
fn leader_asks_majority_for_each_read_after_failed_transfer() {
    let mut cluster = cluster_with_lease();
    cluster.transfer_leadership(N1, N2).unwrap();
    cluster.drop_messages(of_kind(MessageKind::TimeoutNow));
    for _ in 0..5 {
        renew_lease(&mut cluster);
    }
    let read = cluster.read(N1).unwrap();
    assert_eq!(cluster.answer(read), None);
    cluster.deliver_all();
    assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(1))));
}

#[test]
fn lease_promise_stays_valid_in_later_terms() {
    let mut cluster = cluster_with_lease();
    // N3 learns of a later term, whose leader it does not know.
    cluster.inject(N2, N3, 8, VOTE_REFUSED);
    assert_eq!(
        (cluster.status(N3).term, cluster.status(N3).leader),
        (Term(8), None)
    );
    assert!(
        !votes_for(&mut cluster, N3, N2, 8),
        "N3 should keep its promise in term 8"
    );
    assert!(
        !votes_for(&mut cluster, N3, N2, 9),
        "N3 should keep its promise in term 9"
    );
    let refused = cluster.events(N3).any(|event| {
        matches!(event, Event::VoteRefused { why: VoteRefusal::Promised { left }, .. } if *left > Micros::ZERO)
    });
    assert!(refused);
    assert!(
        votes_for(&mut cluster, N3, N1, 8),
        "the promise should not prevent a vote for N1 itself"
    );
    cluster.advance_clock(150);
    assert!(
        votes_for(&mut cluster, N3, N2, 10),
        "N3 should vote once its promise has expired"
    );
}

/// The follower waits even if its election timeout is shorter than the promise.
#[test]
fn follower_campaigns_only_after_its_lease_promise_has_expired() {
    let mut cluster = cluster_with_lease();
    change_settings(&mut cluster, N2, |config| {
        config.heartbeat_interval = Micros::from_millis(5);
        (config.election_timeout_min, config.election_timeout_max) =
            (Micros::from_millis(20), Micros::from_millis(21));
    });
    cluster.inject(N3, N2, 8, VOTE_REFUSED);
    assert_eq!(cluster.input(N2, Input::Campaign), Err(InputError::LeasePromised));
    cluster.run_timers(N2, 149);
    assert_eq!(cluster.role(N2), Role::Follower);
    cluster.run_timers(N2, 200);
    assert_eq!(cluster.role(N2), Role::Candidate);
}

/// A promise lasts for the follower's minimum election timeout, which may be shorter than the leader's.
#[test]
fn lease_lasts_only_as_long_as_followers_have_promised() {
    let mut cluster = cluster_with_lease();
    for node in [N2, N3] {
        change_settings(&mut cluster, node, |config| {
            config.election_timeout_min = Micros::from_millis(100);
        });
    }
    for _ in 0..4 {
        renew_lease(&mut cluster);
    }
    cluster.advance_clock(84);
    let within = cluster.read(N1).unwrap();
    assert_eq!(cluster.answer(within), Some(Outcome::Readable(Index(1))));
    cluster.advance_clock(1);
    let after = cluster.read(N1).unwrap();
    assert_eq!(
        cluster.answer(after),
        None,
        "the lease should end with the followers' promises"
    );
}

#[test]
fn leader_has_no_lease_if_followers_do_not_use_leases() {
    let mut cluster = cluster_with_lease();
    for node in [N2, N3] {
        change_settings(&mut cluster, node, |config| config.lease_reads = false);
    }
    for _ in 0..4 {
        renew_lease(&mut cluster);
    }
    let read = cluster.read(N1).unwrap();
    assert_eq!(cluster.answer(read), None);
    cluster.deliver_all();
    assert_eq!(cluster.answer(read), Some(Outcome::Readable(Index(1))));
}

/// Before the restart, the node may have made a promise with other settings: with leases, or with a longer
/// election timeout.
#[test]
fn earlier_promise_max_setting_delays_first_vote_after_start() {
    let mut config = Config::new(N1, 7);
    config.earlier_promise_max = Micros::from_millis(400);
    let configuration = Configuration::of([N1, N2, N3]).unwrap();
    let mut node = Node::recover(config, Recovered::fresh(configuration), Instant::ZERO).unwrap();
    let mut votes_at = |millis: u64, term: u64| {
        let envelope = Envelope {
            from: N2,
            to: N1,
            cluster: ClusterId(1),
            term: Term(term),
            message: vote_request(log_id(0, 0)),
        };
        let now = Instant::ZERO.plus(Micros::from_millis(millis));
        node.handle(now, Input::Message(envelope)).unwrap();
        core::iter::from_fn(|| node.poll_output()).any(|(output, _)| matches!(output, Output::Persist(_)))
    };
    assert!(!votes_at(399, 1));
    assert!(votes_at(400, 2));
}

/// Dissertation §6.4.1
#[test]
fn leader_answers_reads_immediately_until_its_lease_expires() {
    let mut cluster = Cluster::with_config(3, with_leases);
    cluster.advance_clock(200);
    cluster.elect(N1);
    let before = cluster.read(N1).unwrap();
    assert_eq!(
        cluster.answer(before),
        None,
        "the lease should start with the first answered heartbeat"
    );
    cluster.run_timers(N1, 60);
    cluster.deliver_all();
    let within = cluster.read(N1).unwrap();
    assert_eq!(cluster.answer(within), Some(Outcome::Readable(Index(1))));
    cluster.advance_clock(140);
    let after = cluster.read(N1).unwrap();
    assert_eq!(
        cluster.answer(after),
        None,
        "the lease should end 135 ms after the heartbeat was sent"
    );
}

/// Promises are not saved, so a restarted node assumes that it has just made one.
#[test]
fn restarted_voter_refuses_votes_until_earlier_promises_have_expired() {
    let mut cluster = Cluster::with_config(3, with_leases);
    cluster.advance_clock(200);
    cluster.elect(N1);
    // N3 receives no heartbeats until its promise has expired. N2 receives all of them.
    for _ in 0..4 {
        cluster.run_timers(N1, 50);
        cluster.deliver_only_among(&[N1, N2]);
    }
    cluster.restart(N2);
    cluster.campaign(N3);
    cluster.deliver_only_among(&[N2, N3]);
    assert_eq!(cluster.role(N3), Role::Candidate);
    cluster.advance_clock(150);
    cluster.campaign(N3);
    cluster.deliver_only_among(&[N2, N3]);
    assert_eq!(cluster.role(N3), Role::Leader);
}

/// The new leader may commit at once, so the old leader must not answer reads from its lease after the
/// transfer.
#[test]
fn leadership_transfer_ends_lease() {
    let mut cluster = Cluster::with_config(3, with_leases);
    cluster.advance_clock(200);
    cluster.elect(N1);
    cluster.run_timers(N1, 60);
    cluster.deliver_all();
    cluster.transfer_leadership(N1, N2).unwrap();
    let read = cluster.read(N1).unwrap();
    assert_eq!(cluster.answer(read), None);
    cluster.deliver_all();
    assert_eq!(
        (cluster.role(N2), cluster.answer(read)),
        (Role::Leader, Some(Outcome::ReadFailed))
    );
}

/// A follower that forgot its leader could vote for another node at once, although the leader still relies on
/// its lease. etcd: `forget_leader_read_only_lease_based.txt`.
#[test]
fn follower_cannot_forget_leader_while_its_lease_lasts() {
    let mut cluster = Cluster::with_config(3, with_leases);
    cluster.advance_clock(1_000);
    cluster.elect(N1);
    assert_eq!(
        cluster.input(N2, Input::ForgetLeader),
        Err(InputError::LeasePromised)
    );
    assert_eq!(cluster.status(N2).leader, Some(N1));
}

/// If a follower could campaign just after it has renewed the lease, it could become leader with the vote of
/// a node that has made no promise.
#[test]
fn follower_refuses_to_campaign_while_leaders_lease_lasts() {
    let mut cluster = Cluster::with_config(3, with_leases);
    cluster.advance_clock(1_000);
    cluster.elect(N1);
    assert_eq!(cluster.input(N2, Input::Campaign), Err(InputError::LeasePromised));
    assert_eq!(cluster.status(N2).role, Role::Follower);
    let mut without_leases = Cluster::of(3);
    without_leases.elect(N1);
    assert_eq!(without_leases.input(N2, Input::Campaign), Ok(()));
}

#[test]
fn follower_refuses_to_campaign_until_its_promise_ends_after_leases_are_turned_off() {
    let mut cluster = cluster_with_lease();
    change_settings(&mut cluster, N2, |config| config.lease_reads = false);
    cluster.advance_clock(149);
    assert_eq!(cluster.input(N2, Input::Campaign), Err(InputError::LeasePromised));
    cluster.advance_clock(1);
    assert_eq!(cluster.input(N2, Input::Campaign), Ok(()));
}

#[test]
fn node_restarted_without_leases_refuses_to_campaign_until_earlier_promises_end() {
    let mut cluster = Cluster::with_config(3, |config| config.earlier_promise_max = Micros::from_millis(150));
    cluster.advance_clock(149);
    assert_eq!(cluster.input(N2, Input::Campaign), Err(InputError::LeasePromised));
    cluster.advance_clock(1);
    assert_eq!(cluster.input(N2, Input::Campaign), Ok(()));
}

/// The promises that the leader holds were counted with the old allowance.
#[test]
fn leader_needs_new_promises_after_its_allowance_for_drift_shrinks() {
    let answers_alone = |cluster: &mut Cluster| {
        let ticket = cluster.read(N1).unwrap();
        cluster.answer(ticket).is_some()
    };
    let mut cluster = cluster_with_lease();
    assert!(answers_alone(&mut cluster));
    change_settings(&mut cluster, N1, |config| {
        config.clock_drift_max = Micros::from_millis(1);
    });
    assert!(!answers_alone(&mut cluster));
    cluster.deliver_all();
    assert!(answers_alone(&mut cluster));
}
