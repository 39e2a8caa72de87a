//! Each verdict of a scripted exam has its evidence.

use crate::bug::Bug;
use crate::style::{AfterRestart, AppendInsideSnapshot, HeartbeatReply, Hint, Style};
use crate::{print, run};
use raft_check::Finding;
use raft_check::Verdict::{self, Broken, CannotTell, Passed};

fn findings(style: Style, only: &str) -> Vec<Finding> {
    let result = run(style, 0, &only.split(' ').map(str::to_owned).collect::<Vec<_>>());
    print(only, style, &result);
    result.unwrap().exams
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
