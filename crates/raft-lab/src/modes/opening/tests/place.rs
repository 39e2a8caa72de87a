//! The opening is a place: coming back to it loses no run, and no choice.

use super::*;
use crate::actions::replay::toggle;
use raft_narration::conditions::default_run;
use raft_narration::conditions::rule::{Rule, current_settings};

#[test]
fn opening_goes_on_after_a_lesson_the_lab_or_a_reload() {
    let mut lab = first_visit(Speed::AUTO);
    play_until(&mut lab, Lab::is_invited);
    lab.next_sentence();
    lab.play(true);
    play_until(&mut lab, Lab::is_invited);
    let place = |lab: &Lab| (lab.recording(), lab.opening_progress(), lab.place());
    let before = place(&lab);
    lab.begin_challenge(crate::modes::challenge::built_in(0).unwrap(), Some(0));
    lab.show_opening();
    assert_eq!(place(&lab), before);
    lab.end_opening();
    assert_eq!(lab.place(), None);
    lab.show_opening();
    assert_eq!(place(&lab), before);
    let mut lab = reloaded(&lab);
    lab.show_opening();
    assert_eq!(place(&lab), before);
    (0..30).for_each(|_| lab.previous_sentence());
    assert!(lab.opening_progress().is_at_start);
}

#[test]
fn opening_keeps_another_run_as_a_branch() {
    let mut lab = Lab::new(default_run::settings(), 7, Speed::AUTO).unwrap();
    lab.advance_to(Instant(1_000_000));
    lab.toggle_link(NodeId(1), NodeId(2));
    let own = lab.recording();
    lab.show_opening();
    assert!(lab.opening_progress().is_at_start && lab.notice().is_some());
    lab.switch_back();
    assert_eq!(lab.recording().actions, own.actions);
}

#[test]
fn first_cut_tells_that_it_switches_pre_vote_on_and_leaves_a_choice_alone() {
    let rules_after_cut = |mut lab: Lab| {
        lab.toggle_link(NodeId(1), NodeId(2));
        let settings = current_settings(lab.cluster());
        let is_told =
            (lab.narration().story().iter()).any(|line| line.title().contains("Pre-vote is now on"));
        assert_eq!(lab.notice(), None);
        (settings.pre_vote, settings.check_quorum, is_told)
    };
    let in_lab = || {
        let mut lab = Lab::with_default_run(Speed::AUTO);
        lab.advance_to(Instant(1_000_000));
        lab
    };
    assert_eq!(rules_after_cut(in_lab()), (true, false, true));
    let mut lab = in_lab();
    toggle(&mut lab, Rule::PreVote);
    toggle(&mut lab, Rule::PreVote);
    assert_eq!(rules_after_cut(reloaded(&lab)), (false, false, false));
    lab.reset();
    assert_eq!(rules_after_cut(lab), (false, false, false));
}

#[test]
fn faults_of_the_page_after_an_early_click_stay_its_own_after_a_reload() {
    let mut lab = first_visit(Speed::AUTO);
    lab.toggle_link(NodeId(2), NodeId(3));
    play_until(&mut lab, |lab| {
        lab.caption().says.starts_with("This page has stopped")
    });
    let mut again = reloaded(&lab);
    again.show_opening();
    assert_eq!(again.caption().says, lab.caption().says);
}

#[test]
fn old_opening_is_kept_as_a_branch_and_keeps_its_extensions() {
    let mut settings = default_run::settings();
    settings.check_quorum = true;
    let mut old = Lab::new(settings, default_run::SEED, Speed::AUTO).unwrap();
    old.advance_to(Instant(1_000_000));
    old.toggle_link(NodeId(1), NodeId(2));
    let mut lab = reloaded(&old);
    lab.show_opening();
    assert!(lab.opening_progress().is_at_start && lab.cluster().is_figure_2_only());
    lab.switch_back();
    assert_eq!(lab.recording(), old.recording());
}
