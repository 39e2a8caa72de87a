//! Tests of the opening: its election, its writes and its invitations.

use super::audience::Audience;
use super::*;
use raft_narration::conditions::rule::current_settings;
use raft_narration::conditions::variant::without_choice;
use raft_narration::story::caption::Caption;
use raft_narration::story::feed::Feed;

/// Returns the milliseconds between the first and the deciding vote, the same for the acknowledgements of
/// the first write, and the number of candidates.
fn stagger() -> (u64, u64, usize) {
    let mut lab = first_visit(Speed::default());
    let (mut votes, mut acks, mut candidates) = (0, 0, std::collections::BTreeSet::new());
    let mut bound = sweep::Bound::new(10_000, "the first invitation");
    while !lab.is_invited() {
        bound.count();
        lab.frame(50_000);
        for node in lab.cluster().node_ids() {
            let status = lab.cluster().core(node).unwrap().status();
            if status.role != Role::Follower {
                candidates.insert(node);
            }
            let stored = status.progress.iter().filter(|peer| peer.matched.0 >= 1);
            votes += u64::from(status.role == Role::Candidate && status.votes.len() == 2);
            acks += u64::from(stored.count() == 1);
        }
    }
    (votes, acks, candidates.len())
}

#[test]
fn votes_and_acknowledgements_of_the_only_candidate_arrive_one_by_one() {
    let (votes, acks, candidates) = stagger();
    assert_eq!(candidates, 1);
    assert!(votes >= 10 && acks >= 10, "{votes} ms, {acks} ms");
}

#[test]
fn run_is_the_same_however_time_advances() {
    let recording = |speed, advance: fn(&mut Lab)| {
        let mut lab = first_visit(speed);
        let mut bound = sweep::Bound::new(100_000, "the time 3 s");
        while lab.now() < Instant(3_000_000) {
            bound.count();
            advance(&mut lab);
        }
        lab.advance_to(Instant(9_000_000));
        lab.recording()
    };
    let watched = recording(Speed::AUTO, frame);
    assert_eq!(watched.actions.len(), 10);
    assert_eq!(watched, recording(Speed::at_stop(Speed::LAST_STOP), frame));
    assert_eq!(watched, recording(Speed::default(), |lab| lab.frame(16_000)));
    assert_eq!(watched, recording(Speed::AUTO, Lab::step));
}

#[test]
fn first_election_after_the_invited_stop_finds_a_leader() {
    for hesitation in [20, 60, 100] {
        let mut lab = first_visit(Speed::default());
        play_until(&mut lab, Lab::is_invited);
        lab.advance_to(lab.now().plus(Micros::from_millis(hesitation)));
        lab.accept_invitation();
        play_until(&mut lab, |lab| lab.cluster().leader().is_some());
        let leader = lab.cluster().core(lab.cluster().leader().unwrap()).unwrap();
        assert_eq!(leader.status().term.0, 2, "after {hesitation} ms");
    }
}

#[test]
fn each_invitation_waits_for_the_end_of_the_last_story() {
    let mut lab = first_visit(Speed::AUTO);
    for (says, expected) in [
        ("x=5 is committed", Invitation::StopLeader(NodeId(1))),
        ("This page has restarted A", Invitation::SplitNetwork),
        ("There are two leaders", Invitation::Heal),
    ] {
        play_until(&mut lab, Lab::is_invited);
        assert!(lab.caption().says.starts_with(says), "{}", text(&lab));
        assert_eq!(invitation(&lab), Some(expected));
        lab.accept_invitation();
        assert_eq!(invitation(&lab), None);
    }
    play_until(&mut lab, has_ended);
    assert_eq!(lab.caption().says, "You stopped a leader, and cut one off.");
    lab.act(next_write(lab.run()));
    play_until(&mut lab, |lab| lab.caption().says == "x=6 is committed.");
    assert!(!has_ended(&lab));
    play_until(&mut lab, has_ended);
}

#[test]
fn invitation_to_undo_says_what_it_does() {
    let [a, b, c, d, _] = NODES;
    let (stop, cut) = (|node| Action::Stop { node }, |b| Action::CutBoth { a, b });
    for (faults, label) in [
        (vec![stop(b)], "Restart B"),
        (vec![stop(b), stop(d)], "Restart all"),
        (vec![cut(c)], "Heal the network"),
        (vec![cut(c), stop(d)], "Repair all"),
        (vec![Action::Pause { node: b }], "Repair all"),
    ] {
        let mut lab = first_visit(Speed::AUTO);
        play_until(&mut lab, Lab::is_invited);
        lab.act_all(faults);
        play_until(&mut lab, Lab::is_invited);
        assert_eq!(invitation(&lab).unwrap().label(), label);
        lab.accept_invitation();
        play_until(&mut lab, Lab::is_invited);
        assert_eq!(invitation(&lab), Some(Invitation::StopLeader(a)));
    }
}

#[test]
fn headline_of_a_repair_names_the_restarted_nodes_too() {
    let [a, b, c, d, _] = NODES;
    for (accepts, who) in [(true, "You"), (false, "This page has")] {
        let mut lab = first_visit(Speed::AUTO);
        play_until(&mut lab, Lab::is_invited);
        lab.act_all([Action::Stop { node: b }, Action::Stop { node: d }]);
        lab.toggle_link(b, c);
        play_until(&mut lab, Lab::is_invited);
        if accepts {
            lab.accept_invitation();
        }
        play_until(&mut lab, |lab| runs(lab.cluster(), b));
        assert_eq!(lab.cluster().leader(), Some(a));
        assert_eq!(
            lab.caption().says,
            format!("{who} healed all links and restarted B and D.")
        );
    }
}

#[test]
fn visitor_who_accepts_at_any_moment_gets_the_lesson_of_one_who_watches() {
    let lesson = [
        "y=2 waits",
        "x=5 is still there",
        "y=2 is committed",
        "It has missed y=2",
        "A second client sends x=3",
        "x=3 stays dashed",
        "x=3 is replaced by x=8",
    ];
    for hesitation in [0, 10, 20, 30, 40, 50, 60] {
        let mut lab = first_visit(Speed::AUTO);
        let mut audience = Audience::new(false);
        let mut said = Vec::new();
        let mut invited_frames = 0;
        let mut bound = sweep::Bound::new(1_500, "the ending");
        while !has_ended(&lab) {
            bound.count();
            invited_frames = if lab.is_invited() { invited_frames + 1 } else { 0 };
            if invited_frames > hesitation {
                lab.accept_invitation();
                audience.note_gesture(&lab);
            }
            audience.frame(&mut lab);
            said.push(text(&lab));
        }
        said.dedup();
        let mut later = said.iter();
        for words in lesson {
            assert!(later.any(|text| text.contains(words)), "{words}: {said:#?}");
        }
        assert_eq!(audience.findings, [""; 0]);
    }
}

#[test]
fn ending_does_not_credit_the_visitor_for_a_followers_stop_or_pause() {
    let node = NodeId(2);
    for fault in [Action::Stop { node }, Action::Pause { node }] {
        let mut lab = first_visit(Speed::AUTO);
        play_until(&mut lab, Lab::is_invited);
        lab.act(fault);
        play_until(&mut lab, has_ended);
        assert_eq!(lab.caption().says, "This page stopped a leader, and cut one off.");
    }
}

#[test]
fn second_copy_of_the_first_write_is_explained() {
    let [a, b, c, d, _] = NODES;
    let stop = Action::Stop { node: a };
    let cut = |b| Action::CutBoth { a, b };
    let mut copies = 0;
    let mut untold = Vec::new();
    for faults in [
        vec![stop.clone()],
        vec![stop.clone(), Action::Restart { node: a }],
        vec![cut(b), stop],
        vec![cut(b), cut(c), cut(d)],
    ] {
        for millis in [490, 505] {
            let mut lab = first_visit(Speed::AUTO);
            play_until(&mut lab, |lab| lab.now() >= Instant(millis * 1_000));
            lab.act_all(faults.clone());
            let mut said = String::new();
            let mut bound = sweep::Bound::new(3_000, "the time 1.5 s");
            while lab.now() < Instant(1_500_000) {
                bound.count();
                frame(&mut lab);
                said += &text(&lab);
            }
            if lab.cluster().is_repeat(NODES[4], raft_sim::Index(2)) {
                copies += 1;
                untold
                    .extend((!said.contains("x=5 is applied only once")).then_some((faults.clone(), millis)));
            }
        }
    }
    assert!(copies > 0 && untold.is_empty(), "{copies}: {untold:?}");
}

#[test]
fn own_split_uses_up_its_invitation_and_changes_no_setting() {
    let mut lab = first_visit(Speed::AUTO);
    play_until(&mut lab, Lab::is_invited);
    lab.partition(&[NodeId(1)], None);
    play_until(&mut lab, |lab| lab.caption().says == "x=3 is replaced by x=8.");
    play_until(&mut lab, has_ended);
    let order = [Stage::Elect, Stage::Write, Stage::Split, Stage::Heal, Stage::Fail];
    assert_eq!(lab.opening_progress().begun, order);
    assert_eq!(
        lab.caption().says,
        "You and this page stopped a leader, and cut one off."
    );
    assert!(!current_settings(lab.cluster()).pre_vote && !lab.cluster().is_writing());
}

#[test]
fn any_other_first_cut_switches_pre_vote_on_and_starts_the_client() {
    let cuts: [fn(&mut Lab, NodeId, NodeId); 2] = [
        |lab, leader, follower| lab.toggle_link(leader.min(follower), leader.max(follower)),
        |lab, _, follower| lab.partition(&[follower], None),
    ];
    for cut in cuts {
        for moment in [Lab::is_invited, has_ended] {
            let mut lab = first_visit(Speed::AUTO);
            play_until(&mut lab, moment);
            let leader = lab.cluster().leader().unwrap();
            cut(&mut lab, leader, NodeId(leader.0 % 5 + 1));
            play_until(&mut lab, |lab| lab.caption().says == "The client starts writing.");
            assert!(current_settings(lab.cluster()).pre_vote);
            play_until(&mut lab, |lab| !lab.cluster().links().any(|link| link.cut));
            play_until(&mut lab, |lab| lab.is_invited() || has_ended(lab));
            assert_eq!(lab.cluster().leader(), Some(leader));
        }
    }
}

#[test]
fn elections_of_a_cut_off_follower_do_not_replace_the_caption_of_a_command() {
    let mut lab = first_visit(Speed::default());
    play_until(&mut lab, Lab::is_invited);
    lab.end_opening();
    lab.act(Action::StopWriting);
    lab.partition(&[NodeId(2)], None);
    let caption_after = |lab: &mut Lab, millis| {
        lab.advance_to(lab.now().plus(Micros::from_millis(millis)));
        let mut feed = Feed::default();
        feed.follow(lab.cluster());
        Caption::of(lab.cluster(), &feed).says
    };
    assert_eq!(caption_after(&mut lab, 1_000), "B keeps asking for pre-votes.");
    lab.act(next_write(lab.run()));
    assert_eq!(caption_after(&mut lab, 1_000), "x=6 is committed.");
}

fn lab_with_a_leader() -> Lab {
    let mut lab = first_visit(Speed::AUTO);
    lab.end_opening();
    play_until(&mut lab, |lab| lab.cluster().leader().is_some());
    lab
}

#[test]
fn early_pause_or_split_in_the_lab_shows_its_cost() {
    let faults: [fn(&mut Lab, NodeId); 2] = [
        |lab, node| assert!(lab.act(Action::Pause { node })),
        |lab, node| lab.partition(&[node], None),
    ];
    for fault in faults {
        let mut lab = lab_with_a_leader();
        let leader = lab.cluster().leader().unwrap();
        fault(&mut lab, leader);
        play_until(&mut lab, |lab| text(lab).contains("Writes resumed after"));
    }
}

#[test]
fn answer_to_a_typed_command_stays_in_the_caption_of_the_lab() {
    use raft_narration::topology::recipient::Recipient;
    let mut lab = lab_with_a_leader();
    crate::actions::client::submit(&mut lab, "set y 1", Recipient::Leader);
    crate::actions::client::submit(&mut lab, "get y", Recipient::Leader);
    play_until(&mut lab, |lab| lab.now() > Instant(2_000_000));
    assert!(text(&lab).contains("y = 1"), "{}", text(&lab));
}

#[test]
fn page_stops_no_node_for_a_returning_visitor() {
    let mut lab = first_visit(Speed::default());
    let mut bound = sweep::Bound::new(10_000, "the time 1.5 s");
    while lab.now() < Instant(1_500_000) {
        bound.count();
        lab.change(|_, modes| modes.opening.end());
        frame(&mut lab);
    }
    let actions: Vec<_> = without_choice(lab.run().actions())
        .map(|done| &done.action)
        .collect();
    assert!(matches!(actions[..], [Action::Submit { .. }]), "{actions:?}");
}

#[test]
fn followers_show_the_commit_after_the_quickest_stop_that_is_invited() {
    let mut lab = first_visit(Speed::AUTO);
    play_until(&mut lab, Lab::is_invited);
    lab.accept_invitation();
    lab.advance_to(lab.now().plus(Micros::from_millis(30)));
    for node in &NODES[1..] {
        assert_eq!(lab.cluster().core(*node).unwrap().status().commit.0, 1);
    }
}

#[test]
fn opening_plays_at_reading_pace_whatever_the_speed_of_the_lab() {
    for begin in [Lab::show_opening, Lab::start_fresh] {
        let mut lab = Lab::with_default_run(Speed::at_stop(Speed::LAST_STOP));
        begin(&mut lab);
        assert_eq!(lab.speed(), Speed::AUTO);
    }
}
