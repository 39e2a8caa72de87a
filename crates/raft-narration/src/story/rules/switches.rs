//! The switches that the page offers. Each has a card in Break Raft, which shows what it breaks.

use raft_sim::Cluster;
use raft_sim::edits::RuleName;
use raft_sim::mutants::{Mutant, off_in};

/// The switch, its card, and the rule of figure 2 under which it is listed. The cards themselves load later.
#[rustfmt::skip]
const OFFERED: &[(&str, &str, Option<RuleName>)] = &[
    ("one_vote_per_term", "double-vote", Some(RuleName::Vote)),
    ("election_needs_majority", "half-is-enough", Some(RuleName::Win)),
    ("timeouts_are_random", "equal-timeouts", None),
    ("vote_checks_log", "stale-candidate", Some(RuleName::Vote)),
    ("log_compared_by_term", "longest-log", Some(RuleName::Vote)),
    ("vote_kept_at_step_down", "cleared-vote", Some(RuleName::NewTerm)),
    ("apply_waits_for_commit", "early-apply", None),
    ("truncates_conflicts", "kept-conflict", Some(RuleName::Delete)),
    ("append_checks_previous_term", "no-previous", Some(RuleName::Accept)),
    ("truncates_only_on_conflict", "cut-too-much", Some(RuleName::Delete)),
    ("commit_capped_at_match", "commit-unverified", Some(RuleName::Follow)),
    ("leader_appends_blank", "no-start-entry", Some(RuleName::Commit)),
    ("acknowledges_what_matched", "confirms-too-much", Some(RuleName::Accept)),
    ("commit_only_own_term", "figure-8", Some(RuleName::Commit)),
    ("votes_are_of_own_term", "late-vote", Some(RuleName::Win)),
    ("stale_appends_refused", "old-leader", Some(RuleName::Accept)),
    ("stale_append_replies_ignored", "late-confirmation", Some(RuleName::Commit)),
    ("vote_is_persisted", "forgotten-vote", Some(RuleName::Vote)),
    ("replies_wait_for_disk", "reply-too-early", Some(RuleName::Accept)),
    ("flushed_before_done", "lying-disk", None),
    ("reads_ask_a_majority", "stale-read", None),
    ("commands_done_once", "retry-twice", None),
    ("lease_minds_drift", "lease-and-drift", None),
    ("older_snapshot_refused", "old-snapshot", None),
    ("snapshot_keeps_matching_tail", "snapshot-drops-tail", None),
    ("votes_are_loyal", "removed-node", Some(RuleName::Vote)),
    ("voters_change_jointly", "no-joint", None),
    ("joint_needs_both_majorities", "one-majority", None),
    ("change_waits_for_own_term", "single-server-bug", None),
];

/// The switches that take a clause out of the paper's rule, each with the position of that clause.
const CLAUSES: &[(&str, RuleName, usize)] = &[
    ("one_vote_per_term", RuleName::Vote, 1),
    ("vote_checks_log", RuleName::Vote, 2),
    ("log_compared_by_term", RuleName::Vote, 2),
    ("log_compared_by_index", RuleName::Vote, 2),
    ("election_needs_majority", RuleName::Win, 0),
    ("stale_appends_refused", RuleName::Accept, 0),
    ("append_checks_previous_term", RuleName::Accept, 1),
    ("truncates_conflicts", RuleName::Delete, 0),
    ("truncates_only_on_conflict", RuleName::Delete, 0),
    ("commit_needs_majority", RuleName::Commit, 0),
    ("commit_only_own_term", RuleName::Commit, 1),
    ("commit_capped_at_match", RuleName::Follow, 0),
];

/// Returns `true` if a switch keeps the nodes from following this clause of a rule.
pub(crate) fn is_clause_off(cluster: &Cluster, rule: RuleName, position: usize) -> bool {
    let takes_it_out = |switch: &Mutant| CLAUSES.contains(&(switch.name, rule, position));
    off_in(cluster.settings()).any(takes_it_out)
}

pub(crate) fn takes_out_clause(switch: &Mutant) -> bool {
    CLAUSES.iter().any(|(name, ..)| *name == switch.name)
}

fn row(switch: &Mutant) -> Option<(&'static str, Option<RuleName>)> {
    let (_, card, rule) = OFFERED.iter().find(|(name, ..)| *name == switch.name)?;
    Some((card, *rule))
}

pub fn card_of(switch: &Mutant) -> Option<&'static str> {
    row(switch).map(|(card, _)| card)
}

/// Returns `None` for a switch about reads, members, snapshots and so on, and for one without a card.
pub fn rule_of(switch: &Mutant) -> Option<RuleName> {
    row(switch)?.1
}
