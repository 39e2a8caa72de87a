//! Writes what an operator needs to know into the program's log: once, and again when it has changed.

use crate::engine::slow_disk::warn_of_stall;
use crate::handshake::{Founding, Peers};
use raft::{Configuration, NodeId, Role, Term};

/// A node says that it waits for a majority after this many rounds of the handshake without a leader.
const WARN_AFTER_LEADERLESS_ROUNDS: u32 = 3;
/// A smaller difference between clocks, in seconds, may come from a delayed message.
const CLOCK_ERROR_SECONDS_MIN: u64 = 5;

#[derive(Default)]
pub(crate) struct StatusLog {
    role: Option<(Role, Term)>,
    members: Option<Configuration>,
    leaderless_rounds: u32,
    /// The wait for the founding that was last logged.
    founding: Option<Founding>,
    /// The error of this machine's clock that was last logged, in seconds.
    clock_error: i64,
    clocks_disagree: bool,
}

impl StatusLog {
    pub(crate) fn node_changed(&mut self, node: &raft::Node) {
        let (role, term, members) = (node.role(), node.term(), node.configuration());
        if role != Role::Leader && matches!(self.role, Some((Role::Leader, _))) {
            warn_of_stall(node);
        }
        if self.role.replace((role, term)) != Some((role, term)) {
            match role {
                Role::Leader => log::info!("leads term {term}"),
                role => log::debug!("is a {role:?} in term {term}"),
            }
        }
        if node.leader().is_some() {
            self.leaderless_rounds = 0;
        }
        if !members.is_joint()
            && self
                .members
                .replace(members.clone())
                .is_some_and(|old| old != *members)
        {
            let (voters, learners) = (list(members.voters()), list(members.learners()));
            log::info!("the members have changed: voters {voters}; learners {learners}");
        }
    }

    fn warn_of_founding(&mut self, founding: &Founding) {
        if self.founding.replace(founding.clone()).as_ref() == Some(founding) {
            return;
        }
        match founding.founded_at {
            Some(peer) => log::warn!(
                "has no data, and waits for the nodes with data to elect a leader, such as node {peer}: start them all"
            ),
            None => log::warn!(
                "has no data, and founds a cluster only once it has met all its nodes; no contact with: {}. Start \
                 them, or take those that no longer exist out of a new cluster's settings. If the cluster has run before, \
                 check the path of this node's data directory",
                list(&Vec::from_iter(founding.unmet.iter().copied()))
            ),
        }
    }

    pub(crate) fn round_ended(&mut self, node: &raft::Node, peers: &Peers) {
        if node.leader().is_none() && !node.is_paused() {
            self.leaderless_rounds = self.leaderless_rounds.saturating_add(1);
            let is_voter = node.configuration().is_voter(node.id());
            let founding = (peers.founding.as_ref()).filter(|founding| is_voter && founding.must_wait());
            if let Some(founding) = founding {
                if self.leaderless_rounds >= WARN_AFTER_LEADERLESS_ROUNDS {
                    self.warn_of_founding(founding);
                }
            } else if self.leaderless_rounds == WARN_AFTER_LEADERLESS_ROUNDS {
                let (voters, missing) = (
                    node.configuration().all_voters(),
                    peers.missing(node.configuration()),
                );
                if voters.contains(&node.id()) && missing.is_empty() {
                    log::info!("is in contact with all nodes, and waits for an election");
                } else if voters.contains(&node.id()) {
                    log::warn!(
                        "is waiting for a majority of nodes {}; no contact with: {}",
                        list(&voters),
                        list(&missing)
                    );
                } else {
                    log::info!("is waiting for a leader to add this node, or to reach it");
                }
            }
        }
        let Some((error, difference)) = peers.clock_errors(node.configuration()) else {
            return;
        };
        let is_wrong = error.unsigned_abs() >= CLOCK_ERROR_SECONDS_MIN;
        if is_wrong && error.abs_diff(self.clock_error) >= CLOCK_ERROR_SECONDS_MIN {
            self.clock_error = error;
            let (seconds, direction) = (
                error.unsigned_abs(),
                if error > 0 { "ahead of" } else { "behind" },
            );
            log::warn!(
                "this machine's clock is {seconds} s {direction} the majority's, and is ignored: set it right"
            );
        } else if !is_wrong
            && difference < CLOCK_ERROR_SECONDS_MIN
            && std::mem::take(&mut self.clock_error) != 0
        {
            log::info!("this machine's clock agrees with the majority's");
        }
        if has_changed(&mut self.clocks_disagree, difference >= CLOCK_ERROR_SECONDS_MIN)
            && self.clocks_disagree
        {
            log::warn!(
                "the clocks of the nodes that are up differ by {difference} s, and no majority agrees: set them right, or \
                 keys can end late"
            );
        }
    }
}

fn has_changed(known: &mut bool, value: bool) -> bool {
    std::mem::replace(known, value) != value
}

fn list(nodes: &[NodeId]) -> String {
    if nodes.is_empty() {
        return "none".to_owned();
    }
    nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ")
}
