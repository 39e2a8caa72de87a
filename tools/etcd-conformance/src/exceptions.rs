//! Intended differences between this project's core and etcd's raft, each with its reason.

/// An intended difference. Each variant describes what our core does and etcd does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Exception {
    /// A configuration takes effect when it is appended, not when it is applied.
    MembershipOnAppend,
    /// A removed node receives no messages.
    RemovedIsNotNotified,
    RemovedLeaderStepsDown,
    /// A new leader changes members only after it has committed an entry of its own term.
    ChangeWaitsForOwnTerm,
    /// A refused membership change adds no entry to the log.
    RefusedChange,
    /// A request from an old term gets a reply, like any other request.
    StaleRequestAnswered,
    /// A vote request waits until the candidate's term and vote are on disk. So does the reply to a heartbeat
    /// of a new term, until that term is on disk.
    VoteRequestWaits,
    /// A forwarded proposal gets a reply.
    ForwardedIsAnswered,
    /// Followers do not forward membership changes.
    ChangeIsNotForwarded,
    /// A reply that waited for the disk is dropped if the term has changed.
    OutdatedAnswerDropped,
}

/// The exceptions, each with a description and a reason.
const DESCRIPTIONS: &[(Exception, &str, &str)] = &[
    (
        Exception::MembershipOnAppend,
        "commits and their messages during a membership change",
        "our nodes use a configuration as soon as it is appended (dissertation §4.1), etcd's when it is applied. So other nodes \
         count towards a majority, and new members get entries earlier",
    ),
    (
        Exception::RemovedIsNotNotified,
        "the log, the members and the messages of a removed node",
        "a leader sends only to members of its latest configuration. A removed node gets no messages, times out, and is ignored \
         (§6)",
    ),
    (
        Exception::RemovedLeaderStepsDown,
        "a removed leader becomes a follower and sends nothing",
        "our leaders step down when their removal is committed (dissertation §4.2.2). In etcd this is a setting, which is off by \
         default",
    ),
    (
        Exception::ChangeWaitsForOwnTerm,
        "a membership change is appended later",
        "our new leaders change members only after they have committed an entry of their own term, because of a bug in \
         single-server changes (raft-dev, 2015). etcd avoids the bug in another way, and accepts the change at once",
    ),
    (
        Exception::RefusedChange,
        "an empty entry in place of a membership change, or the reverse",
        "our core returns an error for a refused change and appends nothing. etcd appends an empty entry, and compares the change \
         with the applied configuration instead of the appended one",
    ),
    (
        Exception::StaleRequestAnswered,
        "the reply to a request from an old term",
        "our nodes refuse it in their own term (§5.1). etcd answers appends and heartbeats with an empty MsgAppResp, but only \
         with check-quorum or pre-vote, and does not answer vote requests",
    ),
    (
        Exception::VoteRequestWaits,
        "MsgVote and MsgHeartbeatResp are sent only after the sender's term and vote are on disk",
        "figure 2 requires it of every reply, and a candidate that did not wait could ask for votes, crash, forget its term, and \
         win the same term again",
    ),
    (
        Exception::ForwardedIsAnswered,
        "the reply to a forwarded proposal",
        "our leaders report the result of every proposal. etcd's followers never learn the result of those that they forward",
    ),
    (
        Exception::ChangeIsNotForwarded,
        "a membership change that is proposed to a follower",
        "our followers refuse it and name the leader. etcd's followers forward it",
    ),
    (
        Exception::OutdatedAnswerDropped,
        "a reply that waited for the disk while the term changed",
        "no node would use a reply from an old term. etcd sends it anyway",
    ),
];

impl Exception {
    fn row(self) -> (&'static str, &'static str) {
        DESCRIPTIONS
            .iter()
            .find(|(exception, ..)| *exception == self)
            .map_or(("", ""), |(_, what, why)| (what, why))
    }

    #[must_use]
    pub fn what(self) -> &'static str {
        self.row().0
    }

    #[must_use]
    pub fn why(self) -> &'static str {
        self.row().1
    }
}

/// Scripts that cannot be compared completely, because a new configuration takes effect in etcd when it is
/// applied, but in our core when it is appended. For each script, a test in
/// `crates/raftarium-core/tests/core/etcd_membership.rs` makes the same changes. Each element contains a description of
/// the script and the name of this test.
pub const PORTED_SCRIPTS: &[(&str, &str)] = &[
    (
        "a single voter adds a second one, which has no log yet",
        "single_voter_adds_second_voter_that_catches_up_from_snapshot",
    ),
    (
        "a leader removes itself, with proposals before and after",
        "leader_that_removes_itself_does_not_count_towards_majority",
    ),
    (
        "two voters are added at once and removed again",
        "two_voters_are_added_and_removed_through_joint_configurations",
    ),
    (
        "a leader is replaced by a node that joins",
        "leader_hands_over_to_new_node_in_joint_configuration",
    ),
    (
        "changes in a joint configuration are refused, and so is leaving it twice",
        "refused_membership_change_appends_no_entry",
    ),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_ported_script_has_a_test() {
        let tests = include_str!("../../../crates/raftarium-core/tests/core/etcd_membership.rs");
        for (_, test) in PORTED_SCRIPTS {
            assert!(tests.contains(&format!("fn {test}()")), "{test}");
        }
    }

    #[test]
    fn every_intended_difference_has_one_description_and_reason() {
        for (at, (exception, what, why)) in DESCRIPTIONS.iter().enumerate() {
            assert!(!what.is_empty() && why.len() > what.len() / 2);
            assert!(DESCRIPTIONS[..at].iter().all(|(other, ..)| other != exception));
            assert_eq!((exception.what(), exception.why()), (*what, *why));
        }
    }
}
