//! The captions of a cluster that some cut links leave stuck or restless, although a node reaches a majority.
//!
//! Howard and Abraham describe both in "Raft does not Guarantee Liveness in the face of Network Faults" (2020).

use super::{Caption, Remedy, runs, texts};
use crate::conditions::rule::{Rule, current_settings};
use crate::story::deviates;
use crate::story::lines::Unrest;
use crate::topology::reach::Reach;
use raft_sim::{Cluster, NodeId, NodeView, Observed, Role};

/// A cluster is restless once this many working leaders have been deposed.
const DEPOSED_LEADERS_MIN: u32 = 2;
/// With check-quorum, voters protect their leader. The cluster then counts as calm after this many of the longest election timeouts.
const TIMEOUTS_UNTIL_CALM: u64 = 3;

/// The running voters, and the links between them.
struct Voters {
    views: Vec<NodeView>,
    reach: Reach,
    majority: usize,
}

pub(super) fn caption(cluster: &Cluster, unrest: Unrest) -> Option<Caption> {
    let reach = Reach::of(cluster);
    let timeout = cluster.timing_of(NodeId(1)).election_timeout_max;
    // Every node first gets the time to try an election.
    if !reach.has_cuts()
        || cluster.is_real()
        || deviates(cluster)
        || unrest.until.since(unrest.since) < timeout
    {
        return None;
    }
    let members = cluster.configuration();
    let mut views: Vec<_> = cluster.node_ids().filter_map(|node| cluster.node(node)).collect();
    views.retain(|view| runs(cluster, view.id) && members.is_voter(view.id));
    let voters = Voters {
        views,
        reach,
        majority: members.majority(),
    };
    if members.is_joint() {
        return None;
    }
    let is_recent = unrest.until.since(unrest.deposed_at).0 < timeout.0 * TIMEOUTS_UNTIL_CALM;
    let is_restless =
        unrest.deposed >= DEPOSED_LEADERS_MIN && (is_recent || !current_settings(cluster).check_quorum);
    stuck(cluster, &voters)
        .or_else(|| restless(cluster, &voters).filter(|_| is_restless))
        .or_else(|| restless_with_pre_vote(cluster, &voters).filter(|_| is_restless && is_recent))
}

fn stuck(cluster: &Cluster, voters: &Voters) -> Option<Caption> {
    let leaders = || {
        voters
            .views
            .iter()
            .filter(|view| view.status.role == Role::Leader)
    };
    if leaders().any(|leader| voters.reached_by(leader).count() >= voters.majority) {
        return None;
    }
    let winners: Vec<_> = voters.views.iter().filter(|view| voters.can_win(view)).collect();
    let Some(successor) = winners.first() else {
        return Some(state(
            texts::NOBODY_CAN_WIN.into(),
            texts::NOBODY_CAN_WIN_WHY.into(),
            None,
        ));
    };
    let settings = current_settings(cluster);
    let follows = |view: &NodeView, leader: &NodeView| {
        voters.reach.hears(view.id, leader.id) && view.status.term == leader.status.term
    };
    // Without pre-vote, any node that misses the heartbeats raises the term, and so deposes the leader.
    let leader = leaders().find(|leader| match settings.pre_vote {
        true => winners.iter().all(|winner| follows(winner, leader)),
        false => voters.views.iter().all(|view| follows(view, leader)),
    })?;
    (!settings.check_quorum).then(|| {
        state(
            texts::will_not_go(leader.id),
            texts::successor_waits(leader.id, successor.id),
            Remedy::switch(Rule::CheckQuorum, true, cluster),
        )
    })
}

fn restless(cluster: &Cluster, voters: &Voters) -> Option<Caption> {
    // A node that misses the leader can depose it through any node that both can talk to.
    let is_threatened = |leader: &NodeView| {
        let mut deaf = voters
            .views
            .iter()
            .filter(|view| !voters.reach.hears(view.id, leader.id));
        deaf.any(|view| {
            voters
                .reached_by(leader)
                .any(|other| voters.reach.hears(other.id, view.id))
        })
    };
    let leader = cluster.leader().and_then(|leader| cluster.node(leader));
    (!current_settings(cluster).pre_vote && leader.as_ref().is_none_or(is_threatened)).then(|| {
        state(
            texts::RESTLESS.into(),
            texts::RESTLESS_WHY.into(),
            Remedy::switch(Rule::PreVote, true, cluster),
        )
    })
}

/// Without a no-op or a write, the log of a node that misses the leader does not fall behind.
fn restless_with_pre_vote(cluster: &Cluster, voters: &Voters) -> Option<Caption> {
    let settings = current_settings(cluster);
    if !cluster.is_figure_2_only() || cluster.is_writing() || !settings.pre_vote || settings.check_quorum {
        return None;
    }
    let winners = || voters.views.iter().filter(|view| voters.can_win(view));
    let has_rival = |node: &NodeView| {
        winners().any(|rival| !voters.reach.hears(rival.id, node.id) && rival.status.last == node.status.last)
    };
    let is_threatened = match cluster.leader().and_then(|leader| cluster.node(leader)) {
        Some(leader) => has_rival(&leader),
        None => winners().any(has_rival),
    };
    is_threatened.then(|| {
        state(
            texts::RESTLESS.into(),
            texts::RESTLESS_WITH_PRE_VOTE_WHY.into(),
            Remedy::switch(Rule::CheckQuorum, true, cluster),
        )
    })
}

fn state(says: String, why: String, remedy: Option<Remedy>) -> Caption {
    Caption {
        says,
        why,
        remedy,
        ..Caption::default()
    }
}

impl Voters {
    /// Returns the voters with which a node can exchange messages, including itself.
    fn reached_by<'a>(&'a self, node: &'a NodeView) -> impl Iterator<Item = &'a NodeView> {
        (self.views.iter()).filter(|other| self.reach.are_connected(node.id, other.id))
    }

    /// §5.4.1: a voter refuses a candidate whose log is behind its own.
    fn can_win(&self, node: &NodeView) -> bool {
        let votes = (self.reached_by(node)).filter(|voter| voter.status.last <= node.status.last);
        votes.count() >= self.majority
    }
}
