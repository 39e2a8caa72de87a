//! Tests of how the cluster is drawn at a given time.

use super::*;
use raft_lab::Lab;
use raft_lab::modes::card::OpenCard;
use raft_lab::playback::clock::Speed;
use raft_lessons::{Card, Progress};
use raft_sim::{Action, Cluster, LinkSettings, Settings, Term};
use std::rc::Rc;

const SMOOTH: DisplayOptions = DisplayOptions {
    motion: Motion::Smooth,
    fade: Micros(10_000),
};

fn message(lost: Option<(Instant, LossReason)>) -> MessageView {
    MessageView {
        name: MessageId::new(NodeId(1), NodeId(2), 1),
        kind: PacketKind::Raft(MessageKind::AppendEntries),
        refusal: false,
        entries: 1,
        term: Term(1),
        sent: Instant(1_000),
        arrives: Instant(21_000),
        lost,
    }
}

#[test]
fn message_moves_at_constant_speed() {
    let along = |now| MessageMark::travelling(&message(None), Instant(now), SMOOTH).along;
    assert_eq!((along(1_000), along(11_000), along(21_000)), (0.0, 0.5, 1.0));
    assert_eq!(along(90_000), 1.0);
}

#[test]
fn message_jumps_from_sender_to_receiver_with_reduced_motion() {
    let stepped = DisplayOptions {
        motion: Motion::Stepped,
        ..SMOOTH
    };
    let along = |now| MessageMark::travelling(&message(None), Instant(now), stepped).along;
    assert_eq!((along(1_000), along(10_999), along(11_000)), (0.0, 0.0, 1.0));
}

#[test]
fn lost_message_stops_before_the_cut_and_fades() {
    let lost = message(Some((Instant(6_000), LossReason::Cut)));
    let mark = |now| MessageMark::lost(&lost, Instant(now), SMOOTH);
    assert_eq!(
        mark(6_000).map(|mark| (mark.along, mark.opacity)),
        Some((0.25, 1.0))
    );
    assert_eq!(
        mark(11_000).map(|mark| (mark.along, mark.opacity)),
        Some((MessageMark::CUT_FRACTION, 0.5))
    );
    assert_eq!(mark(16_000), None);
}

#[test]
fn client_is_shown_as_done_once_its_read_is_answered() {
    let mut cluster = Cluster::new(Settings::plain(), 3).unwrap();
    cluster.run_until(Instant(1_000_000));
    let command = "get x".into();
    cluster
        .act(Action::Submit {
            node: NodeId(1),
            command,
        })
        .unwrap();
    let state = |cluster: &Cluster| Scene::at(cluster, SMOOTH).client.state;
    assert_eq!(state(&cluster), ClientState::Waiting);
    cluster.run_until(Instant(2_000_000));
    assert_eq!(state(&cluster), ClientState::Done);
}

#[test]
fn client_has_a_tick_only_for_a_command_that_succeeded() {
    let mut cluster = Cluster::new(Settings::plain().for_traffic(), 3).unwrap();
    for (command, state) in [
        ("cas x 1 2", ClientState::Failed),
        ("set x 5", ClientState::Done),
        ("cas x 1 2", ClientState::Failed),
        ("cas x 5 2", ClientState::Done),
    ] {
        let (node, command) = (NodeId(1), command.to_owned());
        cluster.act(Action::Submit { node, command }).unwrap();
        assert!(!ClientMark::current(&cluster, false).is_routine);
        cluster.run_until(cluster.now().plus(Micros::from_millis(2_000)));
        assert_eq!(ClientMark::current(&cluster, false).state, state);
    }
}

#[test]
fn client_of_a_card_shows_its_latest_write_while_an_older_one_is_open() {
    let settings = Settings {
        check_quorum: false,
        ..Settings::plain()
    };
    let mut cluster = Cluster::new(settings, 3).unwrap();
    cluster.run_until(Instant(1_000_000));
    let old = cluster.leader().unwrap();
    cluster
        .act(Action::Partition {
            groups: vec![vec![old]],
        })
        .unwrap();
    cluster.run_until(Instant(2_000_000));
    for (node, command) in [(old, "set y 1"), (cluster.leader().unwrap(), "set x 5")] {
        let command = command.to_owned();
        cluster.act(Action::Submit { node, command }).unwrap();
    }
    cluster.run_until(Instant(2_150_000));
    let shown = [false, true].map(|shows_latest| ClientMark::current(&cluster, shows_latest).command);
    assert_eq!(shown, ["set y 1", "set x 5"]);
}

#[test]
fn client_shows_its_current_write_and_a_wait_that_grows() {
    let mut cluster = Cluster::new(Settings::plain().for_traffic(), 3).unwrap();
    cluster.run_until(Instant(1_000_000));
    let (node, command) = (cluster.leader().unwrap(), "set x 5".to_owned());
    cluster.act(Action::Submit { node, command }).unwrap();
    cluster.act(raft_narration::conditions::START_WRITING).unwrap();
    cluster.run_until(Instant(2_000_000));
    for node in (1..=5).map(NodeId) {
        cluster.act(Action::Stop { node }).unwrap();
    }
    let waits = [2_500_000, 3_000_000].map(|at| {
        cluster.run_until(Instant(at));
        let (mark, write) = (
            ClientMark::current(&cluster, false),
            cluster.submissions().last().unwrap(),
        );
        assert_eq!(
            (mark.command, mark.state),
            (write.command.to_string(), ClientState::Waiting)
        );
        mark.wait.unwrap()
    });
    assert!(waits[0] < waits[1], "{waits:?}");
}

#[test]
fn link_shows_in_which_directions_it_is_cut() {
    let way = |from, to, cut| raft_sim::LinkView {
        from: NodeId(from),
        to: NodeId(to),
        cut,
        settings: LinkSettings::default(),
    };
    let cut = |forward, back| links([way(1, 2, forward), way(2, 1, back)].into_iter())[0].cut;
    assert_eq!(cut(false, false), Cut::None);
    assert_eq!(cut(true, false), Cut::AToB);
    assert_eq!(cut(false, true), Cut::BToA);
    assert_eq!(cut(true, true), Cut::Both);
}

pub(crate) fn cards() -> Vec<Rc<Card>> {
    let cards = Card::parse_all(include_str!("../../../cards.txt"));
    cards.unwrap().into_iter().map(Rc::new).collect()
}

fn opened(card: &Rc<Card>, step: usize) -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
    lab.begin_card(Rc::clone(card), step);
    lab
}

#[test]
fn stage_marks_no_damage_of_a_card_until_its_bet_is_decided() {
    for card in cards() {
        let mut lab = opened(&card, 0);
        let mut steps = 0;
        while lab.modes().card().is_some_and(OpenCard::has_open_bet) {
            steps += 1;
            assert!(steps < 10_000, "the bet of {} is never settled", card.name);
            let scene = Scene::of(&lab, Motion::Smooth);
            let is_marked = scene.broken_entry.is_some() || scene.nodes.iter().any(|node| node.breaks);
            assert!(!is_marked, "{}", card.name);
            match lab.lesson_position().unwrap().progress {
                Progress::Done => _ = lab.go_on(),
                _ => lab.step(),
            }
        }
    }
}

#[test]
fn leader_is_drawn_as_a_member_although_a_newer_leader_has_removed_it() {
    let card = cards()
        .into_iter()
        .find(|card| card.name == "single-server-bug")
        .unwrap();
    let scene = Scene::of(&opened(&card, card.bet + 1), Motion::Smooth);
    let leaders = scene.nodes.iter().filter(|node| node.role == Role::Leader);
    let memberships: Vec<_> = leaders.map(|node| node.membership).collect();
    assert_eq!(memberships, [Membership::Voter; 2]);
}

#[test]
fn messages_that_wait_for_a_paused_node_share_one_label() {
    let mut lab = Lab::new(Settings::plain().for_traffic(), 7, Speed::default()).unwrap();
    raft_lab::actions::client::set_writing(&mut lab, true);
    lab.advance_to(Instant(1_000_000));
    let node = lab.cluster().leader().unwrap();
    assert!(lab.act(Action::Pause { node }));
    lab.advance_to(Instant(3_000_000));
    lab.play(false);
    let scene = Scene::of(&lab, Motion::Smooth);
    let waiting = (scene.messages.iter()).filter(|mark| {
        mark.name.to.node() == Some(node) && mark.name.from.node().is_some() && mark.along >= 1.0
    });
    let labelled = waiting.clone().filter_map(|mark| scene.payload_of(mark.name));
    assert!(waiting.count() > 3);
    assert_eq!(labelled.count(), 1);
}
