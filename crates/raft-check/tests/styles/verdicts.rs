//! Each verdict of a scripted exam has its evidence.

use crate::bug::Bug;
use crate::message::Call;
use crate::raft::Role;
use crate::style::{AfterRestart, AppendInsideSnapshot, HeartbeatReply, Hint, Style};
use crate::{print, run};
use raft_check::Finding;
use raft_check::Verdict::{self, Broken, CannotTell, NotWrittenYet, Passed};
use std::cmp::Ordering;

fn findings(style: Style, only: &str) -> Vec<Finding> {
    let result = run(style, 0, &only.split(' ').map(str::to_owned).collect::<Vec<_>>());
    print(only, style, &result);
    let findings = result.unwrap().exams;
    assert!(!findings.is_empty(), "no exam applies");
    findings
}

fn verdicts(style: Style, only: &str) -> Vec<Verdict> {
    findings(style, only)
        .iter()
        .map(|finding| finding.verdict)
        .collect()
}

#[test]
fn unusual_success_means_what_the_own_leader_makes_of_it() {
    let unused_hint = Style {
        hint: Hint::Conflict,
        marks_unused_hint: true,
        ..Style::default().with(Bug::DropsAppendAcrossSnapshot)
    };
    assert_eq!(verdicts(unused_hint, "append-across-snapshot"), [Broken]);
    let partial = Style {
        match_index: true,
        append_inside_snapshot: AppendInsideSnapshot::ConfirmCommitted,
        ..Style::default()
    };
    assert_eq!(verdicts(partial, "append-across-snapshot"), [Passed]);
}

#[test]
fn follower_may_store_one_entry_unless_its_leader_counts_more() {
    for (match_index, batch_max, verdict) in [
        (true, None, Passed),
        (false, Some(1), Passed),
        (false, None, Broken),
    ] {
        let style = Style {
            stores_one_entry: true,
            match_index,
            batch_max,
            ..Style::default()
        };
        assert_eq!(verdicts(style, "append"), [verdict]);
    }
}

#[test]
fn follower_may_delete_a_conflict_before_it_accepts() {
    let style = Style {
        cuts_then_refuses: true,
        hint: Hint::Conflict,
        ..Style::default()
    };
    assert_eq!(verdicts(style, "conflict diverged-follower"), [Passed; 2]);
}

#[test]
fn silence_is_a_refusal_only_if_accepting_sounds_different() {
    let votes = Style {
        refuses_votes_silently: true,
        ..Style::default()
    };
    assert_eq!(verdicts(votes, "one-vote old-candidate"), [Passed; 2]);
    let heartbeats = Style {
        heartbeat_reply: HeartbeatReply::None,
        bug: Some(Bug::FollowerTakesNoTermFromAppends),
        ..Style::default()
    };
    assert_eq!(verdicts(heartbeats, "old-leader"), [Broken]);
}

#[test]
fn election_right_after_a_restart_hides_the_vote_but_not_the_term() {
    let style = Style {
        after_restart: AfterRestart::Campaigns,
        ..Style::default()
    };
    assert_eq!(
        verdicts(
            style.with(Bug::VoteNotPersisted),
            "vote-survives term-survives snapshot-survives"
        ),
        [CannotTell, Passed, Passed]
    );
    assert_eq!(
        verdicts(style.with(Bug::DiscardsStateOnLoading), "term-survives"),
        [Broken]
    );
}

#[test]
fn persistence_is_blamed_only_if_the_state_was_right_before_the_restart() {
    let hint = |bug, exam| findings(Style::default().with(bug), exam).remove(0).hint.unwrap();
    assert!(
        hint(Bug::RefusedCandidateBringsNoTerm, "refusal-term-survives")
            .starts_with("Your state is already wrong")
    );
    assert!(hint(Bug::DiscardsStateOnLoading, "term-survives").contains("your start loads"));
}

#[test]
fn bug_that_fails_several_cells_is_named_once() {
    for (bug, exams) in [
        (
            Bug::RefusingLeaderStays,
            "on-append-after-gap on-append-after-conflict",
        ),
        (Bug::VoteIgnoresLog, "shorter-log on-vote-from-behind"),
        (
            Bug::RefusedCandidateBringsNoTerm,
            "on-vote-from-behind refusal-term-survives",
        ),
    ] {
        assert_eq!(verdicts(Style::default().with(bug), exams), [Broken, CannotTell]);
    }
}

#[test]
fn exam_whose_entries_were_not_stored_points_to_that() {
    let found = findings(Style::default().with(Bug::FirstAppendUnread), "shorter-log").remove(0);
    assert_eq!(found.verdict, CannotTell);
    assert!(
        found.reason.contains("`append` is broken too"),
        "{}",
        found.reason
    );
}

#[test]
fn program_that_does_not_flush_is_told_so() {
    for buffers_output in [true, false] {
        let style = Style {
            buffers_output,
            buffers_replies: !buffers_output,
            ..Style::default()
        };
        let result = run(style, 0, &["first-election".to_owned()]);
        print("buffered", style, &result);
        assert!(result.is_err_and(|problem| problem.to_string().contains("Flush standard output")));
    }
}

#[test]
fn enumeration_reports_its_smallest_failing_case() {
    let found = findings(Style::default().with(Bug::AppendsAllAfterConflict), "conflict").remove(0);
    assert!(
        found
            .reason
            .starts_with("You say that your log ends at 3 (term 3), but it must end at 2 (term 3)."),
        "{}",
        found.reason
    );
}

#[test]
fn snapshot_that_is_never_installed_passes_no_exam() {
    let style = Style::default().with(Bug::IgnoresSnapshots);
    assert_eq!(verdicts(style, "late-snapshot"), [CannotTell]);
}

/// Leaves out the cluster runs, which find a bug only by chance.
fn broken_exams(style: Style, only: &str) -> Vec<String> {
    let broken = findings(style, only)
        .into_iter()
        .filter(|found| found.verdict == Broken);
    broken
        .map(|found| found.rule.name)
        .filter(|name| !name.starts_with("cluster-"))
        .collect()
}

#[test]
fn snapshot_inside_the_followers_own_must_not_wipe_its_log() {
    let style = Style::default().with(Bug::OlderSnapshotWipesLog);
    assert_eq!(broken_exams(style, "snapshots"), ["older-snapshot"]);
}

#[test]
fn commit_of_an_old_term_breaks_only_the_exams_on_figure_8() {
    let style = Style::default().with(Bug::CommitsOldTerms);
    assert_eq!(
        broken_exams(style, "commit"),
        ["old-term-commit", "old-term-counted"]
    );
}

#[test]
fn refusing_a_known_snapshot_is_broken_only_if_it_strands_the_follower() {
    let mut style = Style {
        match_index: true,
        ..Style::default().with(Bug::RefusesKnownSnapshot)
    };
    assert_eq!(broken_exams(style, "snapshots"), ["lost-snapshot-reply"]);
    style.omits_in_reply_to = true;
    assert_eq!(verdicts(style, "lost-snapshot-reply"), [Broken]);
    // This leader goes on with appends, whatever the reply to its snapshot.
    style.hint = Hint::TermStart;
    assert_eq!(verdicts(style, "lost-snapshot-reply"), [Passed]);
}

#[test]
fn heartbeats_must_come_sooner_than_the_election_timeout() {
    let mut style = Style::default().with(Bug::RareHeartbeats);
    assert_eq!(broken_exams(style, "elections"), ["heartbeat-interval"]);
    let report = run(style, 0, &["first-election".to_owned()]).unwrap();
    assert!((300..=600).contains(&report.election_timeout_ms), "{report:?}");
    style.timers_ms = Some((300, 290));
    assert_eq!(verdicts(style, "heartbeat-interval"), [Passed]);
}

#[test]
fn success_with_term_0_is_judged_by_what_the_own_leader_does() {
    let style = Style {
        success_lacks_term: true,
        match_index: true,
        hint: Hint::Conflict,
        ..Style::default()
    };
    assert!(
        verdicts(style, "commit snapshots")
            .iter()
            .all(|verdict| *verdict == Passed)
    );
    assert_eq!(verdicts(style.with(Bug::ConfirmsOwnTail), "stale-tail"), [Broken]);
}

#[test]
fn same_end_of_every_attempt_is_shown_and_not_blamed_on_the_machine() {
    let style = Style {
        checks_quorum: true,
        hint: Hint::TermStart,
        ..Style::default().with(Bug::SnapshotReplyBringsNoTerm)
    };
    let found = findings(style, "on-snapshot-reply").remove(0);
    assert_eq!(found.verdict, CannotTell);
    assert!(!found.reason.contains("--jobs") && !found.reason.contains("timer"));
    assert!(found.reason.contains("you got the reply to a snapshot"));
    assert!(
        found
            .messages
            .iter()
            .any(|(line, _)| line.contains("snapshot up to"))
    );
}

#[test]
fn crash_in_several_exams_is_reported_once() {
    let style = Style::default().with(Bug::CrashesOnConflict);
    let only = ["previous-term", "conflict-after-snapshot", "cluster-run"].map(str::to_owned);
    // Not every cluster run has a conflict.
    let mut reports = (0..40).map(|seed| run(style, seed, &only).unwrap());
    let mut found = reports.find(|report| report.count(Passed) == 0).unwrap().exams;
    assert_eq!(found.remove(0).verdict, Broken);
    for other in found {
        assert_eq!(other.verdict, CannotTell);
        assert!(other.reason.contains("`previous-term` is broken too"));
    }
}

#[test]
fn program_whose_timers_wait_for_input_gets_that_hint() {
    let style = Style {
        blocks_on_input: true,
        ..Style::default()
    };
    let found = findings(style, "first-election append");
    assert_eq!(found[1].verdict, NotWrittenYet);
    for found in found {
        assert!(
            found
                .hint
                .unwrap_or(found.reason)
                .contains("while no message arrives")
        );
    }
}

#[test]
fn repeated_request_of_an_earlier_term_is_no_new_election() {
    for repeats_appends in [true, false] {
        let style = Style {
            repeats_appends,
            repeats_votes: !repeats_appends,
            ..Style::default()
        };
        assert_eq!(verdicts(style, "on-granted-vote on-accepted-append"), [Passed; 2]);
    }
}

#[test]
fn candidate_that_asks_again_may_win_its_first_election() {
    let style = Style {
        repeats_votes: true,
        campaigns_at_start: true,
        ..Style::default()
    };
    assert_eq!(verdicts(style, "majority-wins"), [Passed]);
}

#[test]
fn late_refusal_must_change_neither_term_nor_vote_in_any_role() {
    let mut missed = Vec::new();
    for (call, exam) in [
        (Call::Vote, "on-refused-vote"),
        (Call::Append, "on-refused-append"),
        (Call::Snapshot, "on-snapshot-reply"),
    ] {
        for role in [Role::Follower, Role::Candidate, Role::Leader] {
            for order in [Ordering::Less, Ordering::Equal] {
                let bug = Bug::ComparesReplyWithRequest(call, role, order);
                let found = findings(Style::default().with(bug), exam).remove(0);
                if found.verdict != Broken || !found.hint.unwrap().contains("not with that of its request") {
                    missed.push(bug);
                }
            }
        }
    }
    assert!(missed.is_empty(), "{missed:?}");
}

#[test]
fn late_refusal_may_end_a_role() {
    let style = Style {
        yields_to_late_refusal: true,
        ..Style::default()
    };
    assert_eq!(verdicts(style, "on-refused-vote on-refused-append"), [Passed; 2]);
}

#[test]
fn entry_that_is_applied_again_is_blamed_on_no_other_rule() {
    let style = Style::default().with(Bug::FollowerAppliesAgain);
    for found in findings(style, "stale-tail refused-commit") {
        assert_eq!(
            (found.verdict, found.hint),
            (CannotTell, None),
            "{}",
            found.rule.name
        );
        assert!(found.reason.contains("`follower-applies` is broken too"));
    }
}

#[test]
fn proof_of_a_second_vote_shows_the_own_candidacy() {
    let style = Style::default().with(Bug::SteppingDownClearsVote);
    let (first, _) = &findings(style, "candidate-vote-kept")[0].messages[0];
    assert!(
        first.starts_with("you -> ") && first.contains("vote for me?"),
        "{first}"
    );
}

#[test]
fn follower_may_take_only_the_term_from_a_snapshot() {
    let style = Style {
        adopts_term_before_snapshot: true,
        ..Style::default()
    };
    assert_eq!(
        verdicts(style, "install-snapshot snapshot-log-end conflicting-snapshot"),
        [Passed; 3]
    );
    assert_eq!(
        verdicts(style.with(Bug::RestoresOldSnapshot), "snapshot-behind-service"),
        [Broken]
    );
    assert_eq!(
        verdicts(style.with(Bug::OlderSnapshotWipesLog), "older-snapshot"),
        [Broken]
    );
}

#[test]
fn follower_may_take_only_the_term_from_an_append() {
    let style = Style {
        adopts_term_before_append: true,
        ..Style::default()
    };
    assert_eq!(verdicts(style, "append conflict"), [Passed; 2]);
}

#[test]
fn candidate_or_leader_may_only_step_down_and_accept_the_retry() {
    for role in [Role::Candidate, Role::Leader] {
        let style = Style {
            only_steps_down_as: Some(role),
            // Its leader counts no copy for a snapshot.
            adopts_term_before_snapshot: true,
            ..Style::default()
        };
        let verdicts = verdicts(style, "elections replication commit reads restarts snapshots");
        assert!(verdicts.iter().all(|verdict| *verdict == Passed), "{role:?}");
    }
}

#[test]
fn copy_that_takes_only_the_term_gets_the_request_again() {
    // These leaders rely on the hints of their followers.
    for (seed, exam) in [(33, "diverged-after-snapshot"), (34, "lagging-follower")] {
        let report = run(Style::draw(seed), seed, &[exam.to_owned()]).unwrap();
        assert_eq!(report.exams[0].verdict, Passed, "{exam}");
    }
}

#[test]
fn snapshot_that_was_only_answered_is_not_drawn() {
    let style = Style::default().with(Bug::IgnoresSnapshots);
    let trace = findings(style, "install-snapshot").remove(0).trace.unwrap();
    assert!(trace.steps.iter().all(|step| step.rows[0].cells.is_empty()));
}

#[test]
fn exams_on_short_requests_need_one_that_could_commit_too_much() {
    for (limits_commit_to_match, previous, expected) in [
        (true, -1, &[][..]),
        (false, -1, &[]),
        (true, 0, &[]),
        (false, 0, &[Broken]),
    ] {
        let style = Style {
            limits_commit_to_match,
            blank_heartbeats_after: Some(previous),
            bug: Some(Bug::CommitsBeyondAppend),
            ..Style::default()
        };
        let report = run(style, 0, &["short-append", "short-heartbeat"].map(str::to_owned)).unwrap();
        let verdicts: Vec<_> = report.exams.iter().map(|found| found.verdict).collect();
        assert_eq!(verdicts, expected);
    }
}

#[test]
fn copy_that_has_applied_nothing_is_not_asked_for_a_snapshot() {
    let style = Style::default().with(Bug::FollowerNeverApplies);
    let found = findings(style, "lost-append-reply").remove(0);
    assert_eq!(found.verdict, CannotTell);
    assert!(found.reason.contains("C applied no entry"), "{}", found.reason);
}

#[test]
fn term_that_is_not_adopted_is_not_blamed_on_the_timer() {
    let style = Style::default().with(Bug::TakesRequestTerm);
    let found = findings(style, "long-leader-timer").remove(0);
    assert_eq!(found.verdict, Broken);
    assert!(!found.rule.title.contains("timer"), "{}", found.rule.title);
    assert!(found.hint.unwrap().contains("not that of your request"));
    assert!(found.consequence.unwrap().starts_with("Two nodes can lead"));
}

#[test]
fn timer_that_ends_is_not_blamed_on_the_term() {
    let style = Style::default().with(Bug::TimerEndsWhileLeading);
    let found = findings(style, "long-leader-timer").remove(0);
    assert!(found.hint.unwrap().contains("timer ends"));
    assert!(found.consequence.unwrap().contains("costs time"));
}

#[test]
fn term_that_falls_is_named() {
    let style = Style::default().with(Bug::TakesRequestTerm);
    let found = findings(style, "long-leader-timer on-refused-append").remove(1);
    assert_eq!(found.verdict, Broken);
    assert_eq!(found.rule.title, "A node's term never falls");
    assert!(found.reason.contains("Your term fell"), "{}", found.reason);
    assert!(found.hint.unwrap().contains("never a lower one"));
}

#[test]
fn candidate_that_reuses_its_term_after_a_restart_is_seen_to_lead() {
    let style = Style {
        persists_candidacy_late: true,
        ..Style::default()
    };
    assert_eq!(verdicts(style, "installed-snapshot-survives"), [Passed]);
}

#[test]
fn entries_that_follow_their_snapshot_break_one_exam() {
    let style = Style::default().with(Bug::SnapshotOvertakesEntries);
    assert_eq!(broken_exams(style, "snapshots"), ["snapshot-in-order"]);
}

#[test]
fn conflict_with_an_equal_command_has_its_own_hint() {
    let found = findings(Style::default().with(Bug::KeepsEqualCommand), "conflict").remove(0);
    assert_eq!(found.verdict, Broken);
    assert!(found.hint.unwrap().starts_with("Compare only the terms"));
}
