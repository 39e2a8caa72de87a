//! The lab arrives quiet: its client rests until the visitor's first fault.

use super::audience::Audience;
use super::*;
use crate::actions::client::{set_writing, submit};
use crate::command::Command;
use crate::narration::notices::Offer;
use raft_narration::conditions::default_run;
use raft_narration::topology::recipient::Recipient;
use raft_sim::{Direction, Settings};

const YOUR_TURN: &str = "Your turn. Click or tap a node to stop it, or a link to cut it.";

type Gesture = fn(&mut Lab, NodeId, NodeId);

/// Each gets the leader and a follower.
const FAULTS: [(&str, Gesture); 9] = [
    ("You stopped", |lab, _, node| _ = lab.act(Action::Stop { node })),
    ("You stopped", |lab, _, _| _ = Command::StopLeader.run(lab)),
    ("You paused", |lab, node, _| _ = lab.act(Action::Pause { node })),
    ("You cut", |lab, a, b| lab.toggle_link(a.min(b), a.max(b))),
    ("You split", |lab, _, _| _ = Command::SplitNetwork.run(lab)),
    ("You split", |lab, leader, _| lab.partition(&[leader], None)),
    ("You split", |lab, _, follower| lab.partition(&[follower], None)),
    ("You stalled", |lab, node, _| {
        _ = lab.act(Action::StallDisk { node });
    }),
    ("You slowed", |lab, node, _| {
        crate::actions::cluster::slow_disk(lab, node);
    }),
];

fn without_opening() -> Lab {
    let mut lab = first_visit(Speed::AUTO);
    lab.end_opening();
    lab.advance_to(Instant(100_000));
    play_until(&mut lab, |lab| lab.now() > Instant(800_000));
    lab
}

fn after_opening() -> Lab {
    let mut lab = first_visit(Speed::AUTO);
    play_until(&mut lab, has_ended);
    lab.end_opening();
    lab
}

fn watch(lab: &mut Lab, frames: u32) -> Audience {
    let mut audience = Audience::new(true);
    audience.note_jump(lab);
    (0..frames).for_each(|_| audience.frame(lab));
    assert_eq!(audience.findings, [""; 0]);
    audience
}

fn writes_after_a_stop(mut lab: Lab) -> bool {
    assert!(!lab.cluster().is_writing());
    assert!(lab.act(Action::Stop { node: NodeId(2) }));
    lab.cluster().is_writing()
}

#[test]
fn caption_invites_from_the_end_of_the_opening_until_the_next_news() {
    let mut lab = after_opening();
    assert_eq!(watch(&mut lab, 300).said, [YOUR_TURN]);
    assert!(lab.is_visitors_turn() && !lab.cluster().is_writing());
    submit(&mut lab, "get x", Recipient::Leader);
    watch(&mut lab, 300);
    assert!(text(&lab).contains("x = 8"), "{}", text(&lab));
    assert!(!lab.is_visitors_turn() && !lab.cluster().is_writing());
}

#[test]
fn lab_without_the_opening_tells_the_first_write_and_then_invites() {
    let mut lab = first_visit(Speed::AUTO);
    lab.end_opening();
    let said = watch(&mut lab, 600).said;
    let [.., committed, last] = &said[..] else {
        panic!("{said:?}");
    };
    assert!(committed.starts_with("x=5 is committed"), "{said:?}");
    assert_eq!(last, YOUR_TURN);
    assert!(!lab.cluster().is_writing());
}

#[test]
fn first_fault_starts_the_client_and_stays_the_news() {
    for arrive in [without_opening, after_opening] {
        for (says, fault) in FAULTS {
            let mut lab = arrive();
            let leader = lab.cluster().leader().unwrap();
            assert!(!lab.cluster().is_writing());
            fault(&mut lab, leader, NodeId(leader.0 % 5 + 1));
            assert!(lab.cluster().is_writing(), "{says}");
            assert!(text(&lab).starts_with(says), "{says}: {}", text(&lab));
            let said = watch(&mut lab, 300).said;
            assert!(!said.concat().contains("starts writing"), "{said:?}");
        }
    }
}

#[test]
fn keep_failing_starts_the_resting_client() {
    let mut lab = after_opening();
    assert!(!lab.cluster().is_writing());
    Command::KeepFailing.run(&mut lab);
    play_until(&mut lab, |lab| text(lab).starts_with("This page has stopped"));
    play_until(&mut lab, |lab| text(lab).starts_with("Writes resumed"));
}

#[test]
fn fault_that_outlasts_the_opening_shows_its_cost() {
    let mut lab = first_visit(Speed::AUTO);
    play_until(&mut lab, Lab::is_invited);
    lab.act(Action::Stop { node: NodeId(2) });
    lab.end_opening();
    play_until(&mut lab, |lab| text(lab).starts_with("B falls behind"));
}

#[test]
fn fault_during_steps_starts_the_client_only_when_the_run_plays() {
    let mut lab = without_opening();
    lab.show_step();
    lab.act(Action::Stop { node: NodeId(1) });
    (0..10).for_each(|_| lab.take_step(Direction::Forth));
    assert!(!lab.cluster().is_writing());
    lab.play(true);
    play_until(&mut lab, |lab| lab.cluster().is_writing());
}

#[test]
fn client_that_is_switched_off_stays_off_even_in_the_next_run() {
    let switched_off = || {
        let mut lab = without_opening();
        assert!(set_writing(&mut lab, true) && set_writing(&mut lab, false));
        lab
    };
    assert!(!writes_after_a_stop(switched_off()));
    let mut lab = switched_off();
    lab.reset();
    lab.leave_opening();
    assert!(!writes_after_a_stop(lab));
}

#[test]
fn client_still_waits_for_a_fault_after_a_command_a_reload_or_a_change_of_size() {
    let mut lab = without_opening();
    submit(&mut lab, "set y 1", Recipient::Leader);
    assert!(writes_after_a_stop(reloaded(&lab)) && writes_after_a_stop(lab));
    let mut lab = without_opening();
    let settings = Settings {
        nodes: 3,
        ..default_run::settings()
    };
    lab.begin(settings, 7);
    lab.leave_opening();
    assert!(writes_after_a_stop(lab));
}

#[test]
fn refused_fault_leaves_the_client_at_rest() {
    let mut lab = without_opening();
    assert!(!lab.act(Action::Stop { node: NodeId(9) }));
    assert!(!lab.cluster().is_writing());
}

#[test]
fn first_fault_in_the_past_starts_one_branch_and_tells_of_it() {
    let mut lab = without_opening();
    lab.seek(Instant(700_000));
    lab.act(Action::Stop { node: NodeId(2) });
    assert_eq!(lab.notice().unwrap().offers[0], Offer::PreviousBranch);
    assert!(lab.cluster().is_writing() && lab.branches().all().len() == 2);
    lab.switch_back();
    assert!(!lab.cluster().is_writing());
}

#[test]
fn opening_starts_again_if_the_lab_has_rested_past_its_first_fault() {
    let mut lab = without_opening();
    lab.show_opening();
    assert!(lab.opening_progress().is_at_start);
}

#[test]
fn stop_before_the_first_write_leaves_that_to_be_told_before_the_cost() {
    let mut lab = first_visit(Speed::AUTO);
    lab.end_opening();
    lab.act(Action::Stop { node: NodeId(2) });
    play_until(&mut lab, |lab| text(lab).starts_with("x=5 is committed"));
    play_until(&mut lab, |lab| text(lab).starts_with("B falls behind"));
}

#[test]
fn fault_does_not_wake_the_client_after_a_write_to_its_key() {
    for (command, wakes) in [("set y 1000", true), ("set n 1000", false)] {
        let mut lab = without_opening();
        assert!(submit(&mut lab, command, Recipient::Leader));
        assert!(Command::StopLeader.run(&mut lab));
        assert_eq!(lab.cluster().is_writing(), wakes, "{command}");

        let mut early = first_visit(Speed::AUTO);
        early.end_opening();
        assert!(submit(&mut early, command, Recipient::Leader));
        play_until(&mut early, |lab| lab.now() > Instant(800_000));
        assert!(Command::StopLeader.run(&mut early));
        assert_eq!(
            early.cluster().is_writing(),
            wakes,
            "{command} before the first leader"
        );
    }
}
