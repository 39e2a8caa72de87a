//! Membership changes: voters, learners and joint configurations (§6, dissertation §4).

use crate::support::*;
use raftarium_core::{
    Change, ChangeError, Configuration, ConfigurationError, Envelope, Event, Index, Input, MessageKind,
    NodeId, Outcome, Role, RoleReason, Step, Term, Ticket, Transition, VoteRefusal,
};

fn add(node: NodeId) -> Change {
    Change::one(Step::AddVoter(node))
}

fn learner(node: NodeId) -> Change {
    Change::one(Step::AddLearner(node))
}

fn remove(node: NodeId) -> Change {
    Change::one(Step::Remove(node))
}

fn replace(old: NodeId, new: NodeId) -> Change {
    Change::of([Step::AddVoter(new), Step::Remove(old)])
}

fn three_nodes_with_leader_n1() -> Cluster {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster
}

/// §6: "a server always uses the latest configuration in its log, regardless of whether the entry is
/// committed".
#[test]
fn node_uses_new_configuration_as_soon_as_it_is_in_its_log() {
    let mut cluster = three_nodes_with_leader_n1();
    cluster.join(N4);
    cluster.change_members(N1, &add(N4)).unwrap();
    assert_eq!(cluster.members(N1).voters(), [N1, N2, N3, N4]);
    assert_eq!(cluster.commit_index(N1), 1);
    cluster.deliver_one(sent_to(N2));
    assert_eq!(cluster.members(N2).voters().len(), 4);
    assert_eq!(cluster.members(N3).voters().len(), 3);
    cluster.deliver_all();
    assert_eq!(cluster.commit_index(N4), 2);
    assert_eq!(cluster.replies, [(Ticket(1), Outcome::Applied(log_id(1, 2)))]);
}

#[test]
fn refused_membership_change_leaves_log_unchanged() {
    let mut cluster = three_nodes_with_leader_n1();
    let refused = |cluster: &mut Cluster, change: &Change| {
        let before = cluster.log_terms(N1);
        let error = cluster.change_members(N1, change).unwrap_err();
        assert_eq!(cluster.log_terms(N1), before);
        error
    };
    assert_eq!(refused(&mut cluster, &add(N2)), ChangeError::NothingChanges);
    assert_eq!(refused(&mut cluster, &Change::LeaveJoint), ChangeError::NotJoint);
    let all = Change::of([N1, N2, N3].map(Step::Remove));
    assert_eq!(refused(&mut cluster, &all), ChangeError::NoVoters);
    cluster.change_members(N1, &remove(N3)).unwrap();
    assert_eq!(
        refused(&mut cluster, &remove(N2)),
        ChangeError::Pending { index: Index(2) }
    );
    assert_eq!(
        cluster.change_members(N2, &remove(N3)),
        Err(ChangeError::NotLeader { hint: Some(N1) })
    );
}

/// If a new leader could change the members before it commits an entry, two leaders could commit with
/// majorities that have no node in common: see "bug in single-server membership changes", raft-dev mailing
/// list, 2015.
#[test]
fn new_leader_refuses_membership_changes_until_it_commits_an_entry() {
    let mut cluster = three_nodes_with_leader_n1();
    cluster.campaign(N2);
    cluster.deliver(not(of_kind(MessageKind::AppendEntries)));
    assert_eq!(cluster.role(N2), Role::Leader);
    assert_eq!(
        cluster.change_members(N2, &remove(N3)),
        Err(ChangeError::TermNotCommitted { term: Term(2) })
    );
    cluster.deliver_all();
    assert!(cluster.change_members(N2, &remove(N3)).is_ok());
}

/// Dissertation §4.1: "a server must be prepared to fall back to the previous configuration in its log".
#[test]
fn node_returns_to_previous_configuration_if_change_is_removed_from_log() {
    let mut cluster = three_nodes_with_leader_n1();
    cluster.change_members(N1, &remove(N3)).unwrap();
    cluster.messages.clear();
    assert_eq!(cluster.members(N1).voters(), [N1, N2]);
    cluster.elect(N2);
    assert_eq!(cluster.members(N1).voters(), [N1, N2, N3]);
    let reverted = |event: &Event| matches!(event, Event::MembershipReverted { to: Index(0), .. });
    assert_eq!(cluster.count_events(N1, reverted), 1);
    assert_eq!(cluster.replies.len(), 1);
    assert!(matches!(cluster.replies[0].1, Outcome::Superseded { .. }));
}

#[test]
fn restarted_node_uses_latest_configuration_in_its_log() {
    let mut cluster = three_nodes_with_leader_n1();
    cluster.change_members(N1, &remove(N3)).unwrap();
    cluster.messages.clear();
    cluster.restart(N1);
    assert_eq!(cluster.members(N1).voters(), [N1, N2]);
}

/// §6: "Agreement (for elections and entry commitment) requires separate majorities from both the old and new
/// configurations."
#[test]
fn joint_configuration_commits_only_with_majorities_of_old_and_new_voters() {
    let mut cluster = three_nodes_with_leader_n1();
    for node in [N4, N5] {
        cluster.join(node);
    }
    let change = Change::of([
        Step::AddVoter(N4),
        Step::AddVoter(N5),
        Step::Remove(N2),
        Step::Remove(N3),
    ]);
    cluster.change_members(N1, &change).unwrap();
    assert_eq!(
        (cluster.members(N1).voters(), cluster.members(N1).outgoing()),
        (&[N1, N4, N5][..], &[N1, N2, N3][..])
    );
    // All three new voters store the change, but N1 is the only one of them that is also an old voter. So the
    // change must not commit yet.
    cluster.deliver_only_among(&[N1, N4, N5]);
    assert_eq!(cluster.commit_index(N1), 1);
    cluster.run_timers(N1, 200);
    cluster.deliver_all();
    assert_eq!(cluster.members(N1).voters(), [N1, N4, N5]);
    assert!(
        !cluster.members(N1).is_joint(),
        "the leader should leave the joint configuration automatically"
    );
    cluster.deliver_all();
    assert_eq!(cluster.commit_index(N5), 3);
}

#[test]
fn new_leader_completes_membership_change_of_its_predecessor() {
    let mut cluster = three_nodes_with_leader_n1();
    cluster.join(N4);
    cluster.change_members(N1, &replace(N3, N4)).unwrap();
    // All nodes store the joint configuration, but N1 receives only the acknowledgement of N4. So the change
    // is not committed when N2 becomes leader.
    cluster.deliver(|envelope| envelope.from == N1 || envelope.to == N1 && envelope.from == N4);
    cluster.messages.clear();
    assert!(cluster.members(N2).is_joint());
    cluster.elect(N2);
    cluster.deliver_all();
    assert_eq!(cluster.members(N2).voters(), [N1, N2, N4]);
    assert!(!cluster.members(N1).is_joint());
}

/// §6: the leader "is managing a cluster that does not include itself; it replicates log entries but does not
/// count itself in majorities."
#[test]
fn leader_that_removes_itself_steps_down_after_removal_is_committed() {
    let mut cluster = three_nodes_with_leader_n1();
    cluster.change_members(N1, &remove(N1)).unwrap();
    assert_eq!(cluster.role(N1), Role::Leader);
    // The new configuration is already in use. Its voters are N2 and N3, so N1 does not count itself, and N2
    // alone is not a majority.
    cluster.deliver_one(sent_to(N2));
    cluster.deliver_one(sent_to(N1));
    assert_eq!((cluster.commit_index(N1), cluster.role(N1)), (1, Role::Leader));
    cluster.deliver_one(sent_to(N3));
    cluster.deliver_one(sent_to(N1));
    assert_eq!((cluster.commit_index(N1), cluster.role(N1)), (2, Role::Follower));
    assert_eq!(cluster.role_reason(N1), RoleReason::Removed);
    cluster.deliver_all();
    assert_eq!(
        [N2, N3].map(|node| cluster.commit_index(node)),
        [2; 2],
        "the others should learn the commit index before N1 steps down"
    );
    cluster.run_timers(N1, 1_000);
    assert_eq!(
        cluster.role(N1),
        Role::Follower,
        "a removed node should not campaign"
    );
}

/// Dissertation §4.2.2
#[test]
fn node_can_win_election_while_its_removal_is_uncommitted() {
    let mut cluster = three_nodes_with_leader_n1();
    cluster
        .change_members(N1, &Change::of([Step::Remove(N1)]))
        .unwrap();
    cluster.deliver_one(sent_to(N2));
    cluster.messages.clear();
    cluster.restart(N1);
    cluster.restart(N2);
    // Only N1 and N2 store the removal, so only they can win.
    cluster.campaign(N1);
    cluster.deliver_all();
    assert_eq!(
        cluster.role(N1),
        Role::Follower,
        "N1 should win, commit its own removal and step down"
    );
    assert_eq!(cluster.role_reason(N1), RoleReason::Removed);
    assert_eq!(cluster.commit_index(N2), 3);
}

/// A node must vote even if its own configuration does not list it as a voter, because that configuration may
/// be outdated.
#[test]
fn promoted_learner_votes_before_it_knows_of_its_promotion() {
    let mut cluster = Cluster::of(2);
    cluster.elect(N1);
    cluster.join(N3);
    cluster.change_members(N1, &learner(N3)).unwrap();
    cluster.deliver_all();
    cluster.change_members(N1, &add(N3)).unwrap();
    cluster.deliver_only_among(&[N1, N2]);
    assert!(cluster.members(N2).is_voter(N3) && cluster.members(N3).is_learner(N3));
    cluster.campaign(N2);
    cluster.deliver_only_among(&[N2, N3]);
    assert_eq!(cluster.role(N2), Role::Leader);
}

/// Dissertation §4.2.1: if a new voter lacks many entries, the cluster may be unable to commit until that
/// voter has received them.
#[test]
fn learner_becomes_voter_only_if_its_log_is_nearly_complete() {
    let mut cluster = Cluster::with_config(1, |config| config.promotion_lag_max = 2);
    cluster.elect(N1);
    for _ in 0..10 {
        cluster.propose(N1, "a").unwrap();
    }
    cluster.join(N2);
    cluster.change_members(N1, &learner(N2)).unwrap();
    assert_eq!(
        cluster.members(N1).majority(),
        1,
        "a learner should not count towards the majority"
    );
    let behind = ChangeError::NotCaughtUp {
        node: N2,
        matched: Index(0),
        wanted: Index(10),
    };
    assert_eq!(cluster.change_members(N1, &add(N2)), Err(behind));
    cluster.deliver_all();
    cluster.change_members(N1, &add(N2)).unwrap();
    cluster.deliver_all();
    assert_eq!(
        (cluster.commit_index(N2), cluster.members(N2).voters()),
        (13, &[N1, N2][..])
    );
}

#[test]
fn learner_has_no_election_timer() {
    let mut cluster = three_nodes_with_leader_n1();
    cluster.join(N4);
    cluster.change_members(N1, &learner(N4)).unwrap();
    cluster.deliver_all();
    assert!(cluster.members(N4).is_learner(N4));
    assert_eq!(cluster.nodes[&N4].deadline(), None);
}

#[test]
fn entries_commit_without_acknowledgement_from_learner() {
    let mut cluster = three_nodes_with_leader_n1();
    cluster.join(N4);
    cluster.change_members(N1, &learner(N4)).unwrap();
    cluster.deliver_all();
    cluster.propose(N1, "a").unwrap();
    cluster.deliver_only_among(&[N1, N2]);
    assert_eq!(cluster.commit_index(N1), 3, "N1 and N2 are two of three voters");
}

#[test]
fn joint_configuration_without_auto_leave_ends_on_request() {
    let mut cluster = three_nodes_with_leader_n1();
    let steps = vec![Step::AddLearner(N3)];
    cluster
        .change_members(
            N1,
            &Change::Steps {
                steps,
                transition: Transition::Joint { auto_leave: false },
            },
        )
        .unwrap();
    cluster.deliver_all();
    assert!(cluster.members(N2).is_joint() && cluster.members(N2).is_voter(N3));
    assert_eq!(cluster.change_members(N1, &remove(N3)), Err(ChangeError::Joint));
    cluster.change_members(N1, &Change::LeaveJoint).unwrap();
    cluster.deliver_all();
    assert!(cluster.members(N3).is_learner(N3) && !cluster.members(N3).is_voter(N3));
}

/// Every majority includes a new voter, which may lack some committed entries. The leader must not calculate
/// a lower commit index because of that.
#[test]
fn commit_index_does_not_decrease_when_new_voters_lack_entries() {
    let mut cluster = Cluster::with_config(3, |config| config.append_bytes_max = 1);
    cluster.elect(N1);
    for command in ["a", "b", "c", "d", "e"] {
        cluster.propose(N1, command).unwrap();
    }
    cluster.deliver_all();
    assert_eq!(cluster.commit_index(N1), 6);
    for node in [N4, N5] {
        cluster.join(node);
    }
    let steps = [Step::AddVoter(N4), Step::AddVoter(N5), Step::Remove(N2)];
    cluster.change_members(N1, &Change::of(steps)).unwrap();
    let involves_new_voter = |envelope: &Envelope| envelope.to.0 > 3 || envelope.from.0 > 3;
    while [N4, N5]
        .iter()
        .any(|node| cluster.progress(N1, *node).matched == Index(0))
    {
        assert!(cluster.deliver_one(involves_new_voter));
    }
    assert!(
        cluster.progress(N1, N5).matched < Index(6),
        "N5 should have only some of the committed entries"
    );
    // Drop the messages in flight to and from the new voters, so that at first only old voters store the
    // change.
    cluster.drop_messages(involves_new_voter);
    while cluster.deliver_one(|_| true) {
        assert!(
            cluster.commit_index(N1) >= 6,
            "the commit index should not decrease"
        );
    }
    cluster.run_timers(N1, 60);
    cluster.deliver_all();
    assert_eq!(cluster.members(N1).voters(), [N1, N3, N4, N5]);
}

/// N1 has made the learner N4 a voter, and N2 is unreachable, so N1 cannot win without N4's vote. But N4
/// refuses because its log is newer, and N4 does not know that it is a voter. If N4 did not campaign, no node
/// could win.
#[test]
fn learner_with_newest_log_campaigns_if_others_count_it_as_voter() {
    for pre_vote in [false, true] {
        let mut cluster = if pre_vote {
            Cluster::with_config(3, |config| (config.pre_vote, config.check_quorum) = (true, true))
        } else {
            Cluster::of(3)
        };
        cluster.elect(N1);
        cluster.join(N4);
        cluster
            .change_members(N1, &Change::one(Step::AddLearner(N4)))
            .unwrap();
        cluster.deliver_all();
        cluster.run_timers(N1, 60);
        cluster.deliver_all();
        cluster
            .change_members(N1, &Change::one(Step::AddVoter(N4)))
            .unwrap();
        cluster.messages.clear();
        cluster.advance_clock(400);
        cluster.campaign(N2);
        cluster.deliver(|envelope| {
            let is_vote = envelope.message.kind() <= MessageKind::RequestVoteReply;
            is_vote && envelope.from != N1 && envelope.to != N1
        });
        assert_eq!(cluster.role(N2), Role::Leader);
        cluster.deliver_only_among(&[N2, N4]);
        assert_eq!(cluster.log_terms(N4).last(), cluster.log_terms(N2).last());
        let connected = [N1, N3, N4];
        for _ in 0..400 {
            cluster.advance_clock(10);
            for node in connected {
                if cluster.nodes[&node]
                    .deadline()
                    .is_some_and(|deadline| deadline <= cluster.now)
                {
                    cluster.input(node, Input::Timeout).unwrap();
                }
            }
            cluster.deliver_only_among(&connected);
        }
        let elections = cluster
            .events(N4)
            .filter(|event| matches!(event, Event::RoleChanged { to: Role::Leader, .. }));
        assert_eq!(
            elections.count(),
            1,
            "N4 should lead until a voter has its log, and only once"
        );
        assert_eq!(
            cluster.nodes[&N4].deadline(),
            None,
            "N4 should not campaign again"
        );
        let leader = connected
            .into_iter()
            .find(|node| cluster.role(*node) == Role::Leader);
        let leader = leader.expect("two of three voters should elect a leader");
        let entry = cluster.propose(leader, "a").unwrap();
        cluster.deliver_only_among(&connected);
        assert!(cluster.commit_index(leader) >= entry.index.0);
        assert!(
            cluster.members(leader).is_voter(leader),
            "N4 should lead only until another node can"
        );
    }
}

/// N4 has not received the removal of N1, so it still requests a vote from N1. N1 refuses, but must not start
/// an election, which would disturb the cluster.
#[test]
fn removed_leader_does_not_campaign_after_vote_request_from_member() {
    let mut cluster = Cluster::of(4);
    cluster.elect(N1);
    cluster
        .change_members(N1, &Change::one(Step::Remove(N1)))
        .unwrap();
    cluster.deliver_only_among(&[N1, N2, N3]);
    assert_eq!(cluster.role(N1), Role::Follower);
    cluster.campaign(N4);
    cluster.deliver_only_among(&[N1, N4]);
    assert!(matches!(
        cluster.refusal_reason(N1),
        Some(VoteRefusal::LogBehind { .. })
    ));
    let term = cluster.term(N1);
    cluster.run_timers(N1, 10_000);
    assert_eq!((cluster.role(N1), cluster.term(N1)), (Role::Follower, term));
}

/// Zero votes would be a majority of zero voters, so such a cluster would commit everything.
#[test]
fn configuration_without_voters_is_refused() {
    assert_eq!(Configuration::of([]), Err(ConfigurationError::NoVoters));
}

#[test]
fn configuration_with_duplicate_voter_is_refused() {
    let error = Configuration::of([N1, N1]).unwrap_err();
    assert_eq!(error, ConfigurationError::Twice { node: N1 });
    assert_eq!(error.to_string(), "node 1 is named twice: name each voter once");
}

#[test]
fn change_with_node_zero_or_too_many_members_is_refused() {
    let one = Configuration::of([N1]).unwrap();
    let zero = Change::one(Step::AddLearner(NodeId(0)));
    assert_eq!(one.changed(&zero), Err(ChangeError::NodeZero));
    let many = Change::of((2..=257).map(|node| Step::AddLearner(NodeId(node))));
    let (members, most) = (256, 255);
    assert_eq!(one.changed(&many), Err(ChangeError::TooMany { members, most }));
    let fits = Change::of((2..=256).map(|node| Step::AddLearner(NodeId(node))));
    assert_eq!(
        one.changed(&fits).map(|changed| changed.learners().len()),
        Ok(255)
    );
    assert_eq!(one.changed(&fits).unwrap().learners_next(), []);
}

/// The demoted voter becomes a learner only when the joint configuration is left.
#[test]
fn joint_change_that_leads_to_too_many_learners_is_refused() {
    let two = Configuration::of([N1, N2]).unwrap();
    let learners = Change::of((3..=257).map(|node| Step::AddLearner(NodeId(node))));
    let full = two.changed(&learners).unwrap();
    assert_eq!(full.learners().len(), 255);
    let demote = Change::Steps {
        steps: vec![Step::AddLearner(N2)],
        transition: Transition::Joint { auto_leave: false },
    };
    let (members, most) = (256, 255);
    assert_eq!(full.changed(&demote), Err(ChangeError::TooMany { members, most }));
}

#[test]
fn membership_change_lists_the_nodes_that_it_adds_or_removes() {
    let change = Change::of([Step::AddVoter(N2), Step::Remove(N3)]);
    assert!(change.nodes().eq([N2, N3]));
    assert_eq!(Change::LeaveJoint.nodes().next(), None);
}
