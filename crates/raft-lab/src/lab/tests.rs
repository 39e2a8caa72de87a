//! Tests of `Lab`, which holds the run, the clock and the user's choices. They need no browser.

use super::*;
use crate::history::WallLine;
use crate::history::loading::{Loading, OpenProgress};
use crate::narration::notices::Offer;
use crate::texts;
use raft_narration::i18n;
use raft_narration::topology::links::{Cut, links};
use raft_sim::link::Link;
use raft_sim::{Action, NodeId, Observed};

const A: NodeId = NodeId(1);
const B: NodeId = NodeId(2);

fn lab() -> Lab {
    Lab::new(Settings::plain(), 7, Speed::parse("1").unwrap()).unwrap()
}

fn after_a_second() -> Lab {
    let mut lab = lab();
    for _ in 0..10 {
        lab.frame(100_000);
    }
    lab
}

fn cut(lab: &Lab, a: NodeId, b: NodeId) -> Cut {
    links(lab.cluster().links())
        .into_iter()
        .find(|link| (link.a, link.b) == (a, b))
        .unwrap()
        .cut
}

#[test]
fn time_advances_with_each_frame_unless_paused() {
    let mut lab = after_a_second();
    assert_eq!(lab.now(), Instant(1_000_000));
    lab.play(false);
    lab.frame(100_000);
    assert_eq!(lab.now(), Instant(1_000_000));
}

#[test]
fn first_click_cuts_a_link_and_second_click_restores_it() {
    let mut lab = lab();
    lab.toggle_link(A, B);
    assert_eq!(cut(&lab, A, B), Cut::Both);
    assert_eq!(lab.selection(), None);
    assert!(lab.facts().cut);
    lab.toggle_link(A, B);
    assert_eq!(cut(&lab, A, B), Cut::None);
}

#[test]
fn partition_wall_disappears_when_one_of_its_links_is_restored() {
    let mut lab = lab();
    let line = WallLine([(0.5, 0.0), (0.5, 1.0)]);
    lab.partition(&[A, B], Some(line));
    assert!(lab.history().wall().is_some());
    assert_eq!(cut(&lab, A, NodeId(3)), Cut::Both);
    assert_eq!(cut(&lab, A, B), Cut::None);
    lab.toggle_link(A, NodeId(3));
    assert!(lab.history().wall().is_none());
}

#[test]
fn partition_wall_with_all_nodes_on_one_side_is_refused() {
    let mut lab = lab();
    lab.partition(&[], None);
    assert!(lab.notice().is_some_and(|notice| notice.is_error));
    assert!(!lab.facts().cut);
}

#[test]
fn new_run_keeps_the_old_one_as_a_branch() {
    let mut lab = after_a_second();
    let old = lab.cluster().fingerprint();
    lab.select(Some(Selection::Node(NodeId(5))));
    lab.begin(
        Settings {
            nodes: 3,
            ..Settings::plain()
        },
        8,
    );
    assert_eq!(lab.cluster().settings().nodes, 3);
    assert_eq!(lab.selection(), None);
    lab.switch_back();
    lab.seek(lab.end());
    assert_eq!(lab.cluster().fingerprint(), old);
    lab.switch_back();
    assert_eq!(lab.cluster().settings().nodes, 3);
}

#[test]
fn refused_action_shows_an_error_and_changes_nothing() {
    let mut lab = after_a_second();
    let before = lab.cluster().fingerprint();
    let command = "x".repeat(3_000);
    assert!(!lab.act(Action::Submit { node: A, command }));
    assert!(
        lab.notice()
            .is_some_and(|notice| notice.is_error && notice.text.ends_with('.'))
    );
    lab.begin(
        Settings {
            nodes: 12,
            ..Settings::plain()
        },
        8,
    );
    assert_eq!(lab.cluster().fingerprint(), before);
    assert_eq!(lab.cluster().settings().nodes, 5);
}

#[test]
fn recording_can_be_opened_in_another_lab() {
    let lab = after_a_second();
    let mut other = Lab::new(Settings::plain(), 9, Speed::default()).unwrap();
    other.open(&lab.recording()).unwrap();
    other.seek(lab.end());
    assert_eq!(other.cluster().seed(), 7);
}

fn opened(lab: &Lab, event: u64) -> Run {
    let mut run = Run::open(&lab.recording()).unwrap();
    assert!(run.seek_event(EventId(event)));
    run
}

#[test]
fn opened_run_is_paused_and_the_old_one_can_be_restored() {
    let other = after_a_second();
    let mut lab = after_a_second();
    lab.act(Action::Stop { node: A });
    let before = lab.cluster().fingerprint();
    lab.show_opened_run(opened(&other, 40), false);
    assert!(!lab.playing());
    assert!(lab.event().unwrap() >= EventId(40));
    assert!(lab.now() < lab.end());
    assert_eq!(lab.narration().invariants().broken(), []);
    lab.frame(100_000);
    assert!(lab.event().unwrap() < EventId(60), "it is held");
    assert_eq!(lab.notice().unwrap().offers[0], Offer::PreviousBranch);
    lab.switch_back();
    lab.seek(lab.end());
    assert_eq!(lab.cluster().fingerprint(), before);
    assert!(lab.playing(), "it went on before");
}

#[test]
fn opened_run_replaces_an_idle_run_without_keeping_a_branch() {
    let mut lab = lab();
    lab.show_opened_run(opened(&after_a_second(), 40), true);
    assert!(!lab.facts().branched);
    assert_eq!(lab.notice().unwrap().text, i18n::OPENED_OF_ANOTHER_CORE.now());
}

#[test]
fn web_link_opens_the_run_at_the_linked_event() {
    let mut lab = after_a_second();
    lab.seek(Instant(500_000));
    let fragment = Link {
        recording: lab.recording(),
        event: lab.event(),
    }
    .to_fragment()
    .unwrap();
    let link = Link::from_fragment(&fragment).unwrap();
    let mut opening = Loading::new(link.recording, link.event).unwrap();
    let run = loop {
        opening = match opening.step(10).unwrap() {
            OpenProgress::NotYet(opening) => opening,
            OpenProgress::Ready(run, _) => break *run,
        };
    };
    assert_eq!(run.cluster().fingerprint(), lab.cluster().fingerprint());
    assert_eq!(run.end(), lab.end());
}

#[test]
fn jump_to_a_missing_event_shows_an_error_and_keeps_the_time() {
    let mut lab = after_a_second();
    let now = lab.now();
    lab.seek_event(EventId(u64::MAX));
    assert_eq!((lab.now(), lab.end()), (now, now));
    assert_eq!(lab.notice().unwrap().text, texts::NO_SUCH_EVENT.now());
    lab.dismiss();
    lab.seek_event(EventId(20));
    assert!(lab.notice().is_none() && lab.now() < now);
}

#[test]
fn notice_goes_once_it_could_be_read_while_the_run_plays_but_an_error_stays() {
    let seconds_shown = |show: fn(&mut Lab)| {
        let mut lab = lab();
        show(&mut lab);
        let frames = (0..300).take_while(|_| {
            lab.frame(100_000);
            lab.notice().is_some()
        });
        frames.count().div_ceil(10)
    };
    assert_eq!(seconds_shown(|lab| lab.notify("Done.")), 10);
    assert_eq!(
        seconds_shown(|lab| lab.offer("Kept.", &[Offer::PreviousBranch])),
        20
    );
    assert_eq!(seconds_shown(|lab| lab.offer("Not saved.", &[Offer::Save])), 30);
    assert_eq!(seconds_shown(|lab| lab.show_error("Unreadable.")), 30);
    let evict = |lab: &mut Lab| lab.change(|parts, _| parts.narration.notify_evicted(Some("Run 1")));
    assert_eq!(seconds_shown(evict), 30);
    let pause = |lab: &mut Lab| {
        lab.play(false);
        lab.notify("Done.");
    };
    assert_eq!(seconds_shown(pause), 30);
}
