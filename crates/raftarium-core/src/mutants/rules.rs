//! The rules of Raft. A simulator can switch each of them off, to show which failures it prevents.
//!
//! This requires the feature `mutants`. Without it, every rule is the constant `true`, and the compiler
//! removes the code that breaks the rule.

use crate::membership::quorum;

#[cfg(feature = "mutants")]
mod set;

#[cfg(feature = "mutants")]
pub use set::{Rule, RuleSet};

macro_rules! rules_of_the_core {
    ($($name:ident: $section:literal, $says:literal;)+) => {
        #[cfg(feature = "mutants")]
        crate::switchable_rules! {
            /// The rules of Raft that a node follows. With the feature `mutants`, a simulator can switch each
            /// of them off. Start from [`Rules::ALL`], because later versions may have more switches.
            Rules { $($name: $section, $says;)+ }
        }

        /// The rules of Raft that a node follows: all of them.
        #[cfg(not(feature = "mutants"))]
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
        #[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
        pub struct Rules {}

        #[cfg(feature = "mutants")]
        impl Rules {
            $(#[inline]
            pub(crate) const fn $name(&self) -> bool {
                self.$name
            })+
        }

        #[cfg(not(feature = "mutants"))]
        #[allow(clippy::unused_self, reason = "the same calls with and without the feature")]
        impl Rules {
            /// All rules on.
            pub const ALL: Self = Self {};

            $(#[inline]
            pub(crate) const fn $name(&self) -> bool {
                true
            })+
        }
    };
}

// Elections and votes.
rules_of_the_core! {
    campaign_begins_a_term: "§5.2", "every election starts a new term";
    candidate_counts_itself: "§5.2", "a candidate votes for itself";
    one_vote_per_term: "§5.2", "a node votes for at most one candidate in each term";
    vote_kept_at_step_down: "§5.2", "a node keeps its vote until the term ends, even when it steps down";
    vote_cleared_in_new_term: "§5.1", "a node can vote again in each new term";
    vote_is_persisted: "§5.2", "a node saves its vote on disk before it grants the vote";
    term_is_persisted: "figure 2", "a node saves its term on disk together with its vote";
    vote_checks_log: "§5.4.1", "a node votes only for a candidate whose log is at least as up-to-date as its own";
    log_compared_by_term: "§5.4.1", "of two logs, the one whose last entry has the higher term is more up-to-date";
    log_compared_by_index: "§5.4.1", "if the last entries of two logs have the same term, the longer log is more up-to-date";
    votes_are_of_own_term: "§5.2", "a candidate counts only votes from its own term";
    votes_counted_once: "§5.2", "a candidate counts each voter's answer once";
    election_needs_majority: "§5.2", "a candidate needs a majority to win; half of the votes is not enough";
    vote_requests_wait_for_disk: "figure 2", "a candidate asks for votes only after its term and log are on disk";
    leader_waits_for_own_vote: "figure 2", "a candidate becomes leader only after its own vote is on disk";
    timeouts_are_random: "§5.2", "election timeouts are random";
    new_timeouts_apply_at_once: "§5.6", "new timeouts also apply to the timers that are already running";

    // Terms and leaders.
    leader_yields_to_later_term: "§5.1", "a leader that learns of a newer term steps down";
    later_term_in_replies_is_taken_over: "§5.1", "a node adopts a newer term even from a reply";
    leader_heard_resets_timer: "§5.2", "a follower that hears from its leader does not start an election";
    leader_beats_when_idle: "§5.2", "a leader sends heartbeats even when it has nothing else to send";
    leader_appends_blank: "§8", "a new leader starts with an empty entry of its own term";
    leader_without_majority_steps_down: "dissertation §6.2", "a leader that does not hear from a majority steps down";
    leader_with_stalled_disk_steps_down: "figure 2", "a leader whose disk stalls steps down";
    stale_appends_refused: "§5.1", "a node refuses appends from an old term";
    stale_append_replies_ignored: "§5.1", "a leader ignores replies to appends from an old term";

    // Replication.
    append_checks_previous_term: "§5.3", "a follower accepts new entries only if the entry before them matches the leader's";
    truncates_only_on_conflict: "§5.3", "a late append does not delete newer entries";
    truncates_conflicts: "§5.3", "a follower removes an entry that differs from the leader's, and all entries after it";
    acknowledges_what_matched: "§5.3", "a follower confirms only entries that match the leader's log, not its whole log";
    refusals_are_no_acknowledgements: "§5.3", "a refused append does not count as a confirmation";
    next_index_backs_up: "§5.3", "after a refusal, the leader tries again from an earlier entry";
    lost_appends_are_sent_again: "§5.3", "a leader resends an append that gets no reply";
    match_starts_at_zero: "figure 2", "a new leader counts a follower's copies only after that follower has replied";
    heartbeat_raises_no_match: "§5.3", "a reply to a heartbeat does not confirm any entries";
    replies_wait_for_disk: "figure 2", "a node confirms only what is already on its disk";
    entries_are_persisted: "figure 2", "a node writes its entries to disk";
    late_write_vouches_for_its_own: "figure 2", "a disk write confirms only its own entries, not entries that replaced them";

    // Committing and applying.
    commit_only_own_term: "§5.4.2", "a leader counts copies only for entries of its own term";
    commit_needs_majority: "§5.3", "an entry is committed when a majority stores it; half is not enough";
    own_entries_count_when_durable: "figure 2", "a leader counts itself only after the entry is on its own disk";
    commit_never_falls: "figure 2", "a commit index never falls";
    commit_starts_at_snapshot: "figure 2", "after a restart, only entries in the snapshot count as committed";
    commit_capped_at_match: "§5.3", "a follower commits only entries that match the leader's log";
    heartbeat_capped_at_match: "§5.3", "a heartbeat marks an entry as committed only if the receiver has confirmed it";
    verified_anew_for_each_leader: "§5.3", "a follower checks its log against the log of each new leader";
    apply_waits_for_commit: "§5.3", "a node applies an entry only after it is committed";
    apply_waits_for_disk: "figure 2", "a node applies an entry only after it is on its own disk";
    truncation_decides_nothing: "§5.3", "a command has not failed just because one node removed its entry";
    forwarded_is_taken_once: "dissertation §6.2", "a leader accepts a forwarded command once, even if it arrives twice";

    // Reads.
    followers_ask_leader_for_reads: "dissertation §6.4", "a follower asks its leader before it answers a read";
    reads_ask_a_majority: "§8", "a leader asks a majority whether it is still leader before it answers a read";
    reads_count_own_round: "§8", "for a read, a leader counts only heartbeats that it sent after the read arrived";
    reads_wait_for_own_term: "dissertation §6.4", "a leader answers reads only after an entry of its own term is committed";
    reads_wait_for_apply: "dissertation §6.4", "a node answers a read only after it has applied all earlier commands";
    lease_counts_from_send: "dissertation §6.4.1", "a lease starts when the heartbeat is sent, not when the reply arrives";
    lease_minds_drift: "dissertation §6.4.1", "a lease is shorter than an election timeout, because clocks can run at different speeds";
    lease_void_in_transfer: "dissertation §6.4.1", "a lease ends when the leader transfers leadership";
    lease_promise_kept_after_restart: "dissertation §6.4.1", "a node that promised a leader not to vote for others keeps the promise even after a restart";
    promise_outlasts_everything: "dissertation §6.4.1", "a node that promised a leader not to vote for others keeps the promise until it expires";
    promise_outlasts_lease_setting: "dissertation §6.4.1", "a node that turns leases off refuses to start an election until its last promise expires";
    lease_ends_with_handover: "dissertation §6.4.1", "a leader that asked another node to take over has no lease for the rest of its term";

    // Loyalty, pre-votes and transfers.
    votes_are_loyal: "dissertation §4.2.3", "a node that hears from a leader ignores vote requests and their terms";
    pre_votes_are_loyal: "dissertation §9.6", "a node that hears from a leader refuses pre-votes";
    pre_vote_keeps_term: "dissertation §9.6", "a pre-vote does not raise the term of any node";
    transfer_waits_for_catch_up: "dissertation §3.10", "a leader transfers leadership only to a node that has all entries";

    // Membership changes.
    change_takes_effect_on_append: "§6", "new members count as soon as they are in the log, even before the commit";
    change_reverted_on_truncation: "§6", "if a membership change is removed from the log, the old members count again";
    change_waits_for_own_term: "raft-dev, 2015", "a leader changes members only after an entry of its own term is committed";
    one_change_at_a_time: "dissertation §4.1", "a leader changes members only after the last change is committed";
    change_counts_only_answers: "dissertation §4.2.1", "before a membership change, a leader counts a voter as reachable only if it has answered in this term";
    voters_change_jointly: "§6", "several voters can change at once only through a joint configuration";
    joint_needs_both_majorities: "§6", "a joint configuration needs a majority of the old voters and a majority of the new voters";
    learners_do_not_count: "dissertation §4.2.1", "learners do not count towards a majority";
    only_voters_campaign: "dissertation §4.2.1", "only voters start elections";
    removed_leader_does_not_count: "§6", "a leader that is removed from the voters does not count itself";
    removed_leader_steps_down: "§6", "a leader that is removed from the voters steps down when that change is committed";

    // Snapshots.
    snapshot_drops_conflicting_tail: "§7", "a snapshot replaces the whole log if the log contradicts it";
    snapshot_keeps_matching_tail: "§7", "a snapshot does not delete newer entries if the log matches it";
    older_snapshot_refused: "§7", "a node ignores a snapshot that is older than its own commit index";
    snapshot_brings_members: "§7", "a snapshot contains the member list";
    arrived_snapshot_is_not_saved: "figure 2", "a leader counts a snapshot only after the receiver has it on disk";
    lost_snapshot_is_sent_again: "§7", "a leader resends a snapshot that is lost";
}

impl Rules {
    /// Converts a number of voters to the number of votes that win an election: a majority (§5.2).
    pub(crate) const fn votes_to_win(&self) -> fn(usize) -> usize {
        if self.election_needs_majority() {
            quorum::majority
        } else {
            quorum::half
        }
    }

    /// Converts a number of voters to the number of copies that commit an entry: a majority (§5.3).
    pub(crate) const fn copies_to_commit(&self) -> fn(usize) -> usize {
        if self.commit_needs_majority() {
            quorum::majority
        } else {
            quorum::half
        }
    }
}
