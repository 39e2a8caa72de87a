//! Tests of the return from a lesson to the user's own run.

use super::*;
use crate::modes::challenge;
use crate::modes::chapter::tour;
use crate::playback::clock::Speed;
use raft_sim::{Action, Instant, NodeId, Settings};

fn lab(settings: Settings) -> Lab {
    Lab::new(settings, 7, Speed::default()).unwrap()
}

fn open_chapter(lab: &mut Lab, chapter: usize) {
    lab.begin_chapter(tour::chapter(chapter).unwrap(), Some(chapter), 0);
}

#[test]
fn lab_returns_to_its_own_run_after_chapters_and_challenges() {
    let mut lab = lab(Settings::plain());
    lab.advance_to(Instant(1_000_000));
    lab.act(Action::Stop { node: NodeId(2) });
    lab.seek(Instant(600_000));
    let (now, own_recording, speed) = (lab.now(), lab.recording(), lab.speed());
    open_chapter(&mut lab, 0);
    assert_eq!(lab.cluster().nodes(), 1);
    open_chapter(&mut lab, 1);
    lab.begin_challenge(challenge::built_in(3).unwrap(), Some(3));
    lab.go_home();
    assert_eq!(
        (lab.now(), lab.recording(), lab.speed()),
        (now, own_recording, speed)
    );
    assert!(!lab.is_in_lesson());
    assert_eq!(lab.branches().stored().count(), 1, "courses leave no branches");
}

#[test]
fn unused_lab_starts_with_its_own_settings_after_a_chapter() {
    let settings = Settings {
        nodes: 3,
        ..Settings::plain()
    };
    let mut lab = lab(settings.clone());
    open_chapter(&mut lab, 0);
    lab.go_home();
    assert_eq!(lab.cluster().settings(), &settings);
    assert!(lab.playing());
    assert_eq!(lab.branches().all().len(), 1);
    assert_eq!(lab.branches().all()[0].name(), "run 1");
}

#[test]
fn run_of_a_closed_chapter_stays_in_the_lab() {
    let mut lab = lab(Settings::plain());
    open_chapter(&mut lab, 0);
    lab.change(|parts, _| parts.history.leave_lesson());
    lab.go_home();
    assert_eq!(lab.cluster().nodes(), 1);
}
