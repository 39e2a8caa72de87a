//! Tests cluster-wide controls, scenes, and replays with other Raft rules switched off.

use super::*;
use crate::actions::replay::{replay_with, what_if};
use crate::actions::scene::{SCENE_SPEED_MAX, leave_scene, play_scene};
use crate::narration::notices::Offer;
use crate::narration::tests::preset_named;
use crate::playback::clock::Speed;
use crate::scenes::Scene;
use raft_narration::conditions::rule::Rule;
use raft_sim::{Instant, Settings};

fn after(millis: u64) -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::parse("1").unwrap()).unwrap();
    lab.advance_to(Instant(millis * 1_000));
    lab
}

fn replays(lab: &Lab) {
    let recording = lab.recording();
    assert_eq!(recording.replay().unwrap().fingerprint(), recording.fingerprint);
}

#[test]
fn election_timeouts_can_be_spread_out_or_aligned_and_then_reset() {
    let mut lab = after(1_000);
    let timings = |lab: &Lab| {
        let nodes = lab.cluster().node_ids();
        let mut all: Vec<_> = nodes
            .map(|node| lab.cluster().timing_of(node).election_timeout_min)
            .collect();
        all.sort_unstable();
        all.dedup();
        all.len()
    };
    spread_timers(&mut lab);
    assert_eq!(timings(&lab), 5);
    assert!(lab.facts().custom_timeouts);
    align_timers(&mut lab);
    assert_eq!(timings(&lab), 1);
    restore_default_timers(&mut lab);
    assert!(!lab.facts().custom_timeouts);
    lab.advance_to(Instant(3_000_000));
    replays(&lab);
}

/// If the timeouts differ by more than a round trip, the first candidate wins before the next node starts an
/// election.
#[test]
fn next_election_after_spreading_timers_has_one_candidate() {
    let mut lab = after(1_000);
    spread_timers(&mut lab);
    lab.advance_to(Instant(1_500_000));
    let leader = lab.cluster().leader().unwrap();
    let term = lab.cluster().core(leader).unwrap().status().term;
    lab.act(Action::Stop { node: leader });
    lab.advance_to(Instant(3_000_000));
    let next = lab.cluster().leader().unwrap();
    assert_eq!(lab.cluster().core(next).unwrap().status().term.0, term.0 + 1);
}

#[test]
fn new_timeouts_are_announced_and_apply_at_once() {
    let mut lab = after(1_000);
    let length = |lab: &Lab, node| {
        let status = lab.cluster().core(node).unwrap().status();
        status
            .election_timer
            .map(|timer| timer.deadline.since(timer.started))
    };
    let leader = lab.cluster().leader().unwrap();
    let follower = lab.cluster().node_ids().find(|node| *node != leader).unwrap();
    choose_preset(&mut lab, preset_named("WAN"));
    let text = lab.notice().unwrap().text.clone();
    let expected = "1.0 s\u{a0}\u{2013} 2.0 s, previously 150 ms\u{a0}\u{2013} 300 ms";
    assert!(text.contains(expected), "{text}");
    choose_preset(&mut lab, preset_named("Flaky"));
    let text = lab.notice().unwrap().text.clone();
    assert!(
        text.contains("150 ms\u{a0}\u{2013} 300 ms, previously 1.0 s"),
        "{text}"
    );
    choose_preset(&mut lab, preset_named("LAN"));
    let text = lab.notice().unwrap().text.clone();
    assert!(!text.contains("before"), "no other timeouts: {text}");
    let usual = lab.cluster().settings().timing();
    let distant = preset_named("WAN").conditions(lab.cluster().settings());
    set_timings(
        &mut lab,
        Timing {
            heartbeat_interval: usual.heartbeat_interval,
            ..distant.timing.unwrap()
        },
    );
    lab.advance_to(Instant(1_400_000));
    assert_eq!(lab.cluster().leader(), Some(leader));
    assert!(length(&lab, follower) >= Some(Micros::from_millis(1_000)));
}

#[test]
fn aligned_timers_expire_simultaneously_if_there_is_no_leader() {
    let mut lab = after(0);
    align_timers(&mut lab);
    let campaigns = |node: &NodeId| lab.cluster().role(*node) == Some(Role::PreCandidate);
    assert_eq!(lab.cluster().node_ids().filter(campaigns).count(), 5);
}

#[test]
fn network_preset_that_is_chosen_twice_is_recorded_once() {
    let mut lab = after(500);
    choose_preset(&mut lab, preset_named("WAN"));
    let done = lab.recording().actions.len();
    assert_eq!(done, 11);
    choose_preset(&mut lab, preset_named("WAN"));
    assert_eq!(lab.recording().actions.len(), done);
    choose_preset(&mut lab, preset_named("LAN"));
    assert!(
        !lab.facts().custom_timeouts,
        "what the first one changed is taken back"
    );
    lab.advance_to(Instant(2_000_000));
    replays(&lab);
}

#[test]
fn replay_with_a_changed_raft_rule_omits_impossible_actions() {
    let mut lab = after(1_000);
    let leader = lab.cluster().leader().unwrap();
    lab.act(Action::Stop { node: leader });
    lab.advance_to(Instant(2_000_000));
    let message = lab.cluster().messages().next().unwrap().name;
    lab.act(Action::DropMessage { name: message });
    let before = lab.recording();
    what_if(&mut lab, Rule::PreVote);
    let after = lab.recording();
    assert!(!after.settings.pre_vote);
    assert_eq!(after.seed, before.seed);
    assert_eq!(after.actions.first(), before.actions.first());
    assert_eq!(lab.now(), Instant(2_000_000));
    assert!(!lab.playing());
    assert!(lab.notice().unwrap().text.contains("pre-vote off"));
    replays(&lab);
    lab.switch_back();
    assert_eq!(lab.recording(), before);
}

#[test]
fn toggling_a_raft_rule_twice_returns_to_the_same_run() {
    let mut lab = after(1_000);
    choose_preset(&mut lab, preset_named("WAN"));
    lab.advance_to(Instant(3_000_000));
    lab.seek(Instant(2_000_000));
    lab.play(true);
    let before = lab.recording();
    let switched = |rule: Rule, lab: &mut Lab| {
        let mut settings = lab.cluster().settings().clone();
        rule.flip(&mut settings);
        replay_with(lab, settings);
    };
    for rule in Rule::ALL {
        switched(rule, &mut lab);
        assert!(lab.playing());
        assert_eq!(lab.now(), Instant(2_000_000), "{rule:?}");
        assert_eq!(Preset::of(lab.cluster()), Some(preset_named("WAN")), "{rule:?}");
        assert_eq!(lab.notice().unwrap().offers[1], Offer::Compare);
        replays(&lab);
        let runs = lab.branches().all().len();
        switched(rule, &mut lab);
        assert_eq!(lab.recording(), before, "{rule:?}");
        assert_eq!(lab.branches().all().len(), runs, "{rule:?}");
    }
}

#[test]
fn new_run_keeps_network_conditions_until_they_are_reset() {
    let mut lab = after(1_000);
    choose_preset(&mut lab, preset_named("WAN"));
    lab.advance_to(Instant(2_000_000));
    let settings = Settings {
        nodes: 7,
        ..Settings::plain()
    };
    lab.begin(settings.clone(), 7);
    assert_eq!(Preset::of(lab.cluster()), Some(preset_named("WAN")));
    assert!(lab.notice().unwrap().text.contains("are kept"));
    let runs = lab.branches().all().len();
    // Nothing happened in this run, so the next one replaces it.
    lab.begin(settings, 8);
    assert_eq!(lab.branches().all().len(), runs);
    assert_eq!(Preset::of(lab.cluster()), Some(preset_named("WAN")));
    lab.advance_to(Instant(1_000_000));
    replays(&lab);
    lab.reset();
    assert_eq!(lab.recording().actions, []);
    assert!(lab.notice().unwrap().text.contains("are reset"));
}

#[test]
fn leaving_a_scene_returns_to_the_previous_run() {
    let mut lab = after(1_000);
    lab.act(Action::Stop { node: NodeId(3) });
    lab.advance_to(Instant(2_000_000));
    lab.seek(Instant(1_500_000));
    lab.play(false);
    let (before, speed) = (lab.recording(), lab.speed());
    let mut shown = None;
    for scene in Scene::ALL {
        let (showing, _) = play_scene(&mut lab, scene, shown).unwrap();
        shown = Some(showing);
        assert!(lab.playing() && lab.speed() == SCENE_SPEED_MAX, "{scene:?}");
        assert!(showing.back.is_some());
        assert_eq!(
            lab.branches().all().len(),
            2,
            "{scene:?} takes the place of the one before"
        );
        replays(&lab);
    }
    assert!(leave_scene(&mut lab, &shown.unwrap()));
    assert_eq!(lab.recording(), before);
    assert_eq!(
        (lab.now(), lab.playing(), lab.speed()),
        (Instant(1_500_000), false, speed)
    );
    assert_eq!(lab.branches().all().len(), 1);
}

#[test]
fn scene_is_kept_as_a_branch_if_the_user_changed_it() {
    let mut lab = after(1_000);
    let (showing, _) = play_scene(&mut lab, Scene::StopLeader, None).unwrap();
    lab.advance_to(lab.end().plus(Micros::from_millis(500)));
    lab.act(Action::Stop { node: NodeId(1) });
    assert!(leave_scene(&mut lab, &showing));
    assert_eq!(lab.branches().all().len(), 2);
}
