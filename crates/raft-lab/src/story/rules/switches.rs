//! The rule of figure 2 under which each switch is listed.

use raft_sim::edits::RuleName;
use raft_sim::mutants::Mutant;

const fn names_under(rule: RuleName) -> &'static str {
    match rule {
        RuleName::NewTerm => {
            "vote_kept_at_step_down vote_cleared_in_new_term term_is_persisted leader_yields_to_later_term \
             later_term_in_replies_is_taken_over"
        }
        RuleName::Vote => {
            "one_vote_per_term vote_is_persisted vote_checks_log log_compared_by_term log_compared_by_index \
             votes_are_loyal pre_votes_are_loyal"
        }
        RuleName::Win => {
            "campaign_begins_a_term candidate_counts_itself votes_are_of_own_term votes_counted_once \
             election_needs_majority vote_requests_wait_for_disk leader_waits_for_own_vote"
        }
        RuleName::Accept => {
            "stale_appends_refused append_checks_previous_term acknowledges_what_matched replies_wait_for_disk \
             entries_are_persisted"
        }
        RuleName::Delete => "truncates_only_on_conflict truncates_conflicts truncation_decides_nothing",
        RuleName::Commit => {
            "leader_appends_blank stale_append_replies_ignored refusals_are_no_acknowledgements match_starts_at_zero \
             heartbeat_raises_no_match commit_only_own_term commit_needs_majority own_entries_count_when_durable \
             commit_never_falls"
        }
        _ => {
            "commit_starts_at_snapshot commit_capped_at_match heartbeat_capped_at_match verified_anew_for_each_leader"
        }
    }
}

/// Returns the rule that a switch belongs to. `None` for those about reads, members, snapshots and so on.
pub fn rule_of(switch: &Mutant) -> Option<RuleName> {
    let has_it = |rule: &RuleName| names_under(*rule).split(' ').any(|name| name == switch.name);
    RuleName::ALL.into_iter().find(has_it)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_listed_name_is_a_switch_of_one_rule() {
        for rule in RuleName::ALL {
            for name in names_under(rule).split(' ') {
                assert_eq!(Mutant::named(name).and_then(rule_of), Some(rule), "{name}");
            }
        }
    }
}
