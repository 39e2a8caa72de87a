//! Keeps moments in runs that a seed chooses, and plays their lesson.

use super::*;
use crate::Lab;
use crate::actions::scene::{leave_scene, play_scene};
use crate::playback::clock::Speed;
use crate::scenes::Scene;
use proptest::prelude::*;
use raft_lessons::{Guide, Progress};
use raft_sim::story::Language;
use raft_sim::{Action, NodeId, Observed, Settings};

#[derive(Clone, Debug)]
enum Move {
    Wait(u64),
    Step,
    Back(u64),
    Toggle(u32),
    Keep(String),
    Title(String),
}

fn any_move() -> impl Strategy<Value = Move> {
    let text = prop_oneof![
        r"(nextIndex|log|\[|\]|\[\[|\||@|B|leader|index| |\n|#|: ){1,14}",
        "([a-z]{1,3} ){25,40}",
        any::<String>(),
    ];
    prop_oneof![
        3 => (0..400_000_u64).prop_map(Move::Wait),
        1 => prop_oneof![6 => 0..2_000_u64, 1 => 31_000_000..40_000_000_u64].prop_map(Move::Wait),
        1 => Just(Move::Step),
        1 => (0..200_000_u64).prop_map(Move::Back),
        2 => (1..=3_u32).prop_map(Move::Toggle),
        1 => text.clone().prop_map(Move::Title),
        5 => text.prop_map(Move::Keep),
    ]
}

fn make(lab: &mut Lab, one: &Move) {
    match one {
        Move::Wait(micros) => lab.advance_to(Instant(lab.now().0 + micros)),
        Move::Step => lab.step(),
        Move::Back(micros) => lab.seek(Instant(lab.now().0.saturating_sub(*micros))),
        Move::Toggle(node) => {
            let node = NodeId(*node);
            _ = lab.act(Action::Stop { node }) || lab.act(Action::Restart { node });
        }
        Move::Keep(text) => _ = lab.change(|parts, _| parts.history.keep_moment(text)),
        Move::Title(text) => lab.change(|parts, _| parts.history.set_lesson_title(text)),
    }
}

fn lab(seed: u64) -> Lab {
    let settings = Settings {
        nodes: 3,
        ..Settings::plain()
    };
    Lab::new(settings, seed, Speed::default()).unwrap()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sweep::cases(48), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn any_moments_give_a_lesson_that_shows_each_sentence_at_its_moment(
        seed in 0..1_000_u64,
        moves in prop::collection::vec(any_move(), 0..24),
    ) {
        let mut lab = lab(seed);
        moves.iter().for_each(|one| make(&mut lab, one));
        lab.keep_moment();
        let text = lab.history().moments_as_lesson().unwrap();
        let Ok(raft_lessons::Opened::Lesson(text)) = raft_lessons::Opened::read(text.as_bytes()) else {
            panic!("{text}");
        };
        let chapter = Chapter::parse(&text).unwrap();
        let title = Some(lab.history().lesson_title()).filter(|title| !title.is_empty()).unwrap_or(TITLE.now());
        prop_assert_eq!(chapter.title.plain(Language::English), title);
        let (mut guide, mut run) = Guide::new(chapter, None).unwrap();
        guide.begin(&mut run).unwrap();
        for moment in lab.history().moments() {
            if guide.progress() != Progress::Done {
                prop_assert_eq!(guide.stop().says(false).plain(Language::English), WATCH.now());
            }
            guide.skip(&mut run).unwrap();
            let shown = guide.stop().says(true).plain(Language::English);
            match excess_words(&moment.says) {
                0 => prop_assert_eq!(&shown, &moment.says),
                _ => prop_assert!(moment.says.starts_with(shown.strip_suffix('…').unwrap())),
            }
            prop_assert_eq!(run.cluster().journal().end().0, moment.event.0 + 1, "{}", text);
            prop_assert!(moment.at.0 - run.cluster().now().0 <= 1_000, "{}", text);
            guide.next(&mut run).unwrap();
        }
    }
}

fn texts(lab: &Lab) -> Vec<&str> {
    Vec::from_iter(lab.history().moments().iter().map(|moment| &moment.says[..]))
}

#[test]
fn branch_shares_the_moments_before_it_and_both_survive_a_reload() {
    let keep = |text: &str| Move::Keep(text.to_owned());
    let mut lab = lab(7);
    let wait = Move::Wait(400_000);
    let back = Move::Back(100_000);
    for one in [
        &wait,
        &keep("one"),
        &wait,
        &keep("two"),
        &Move::Title("Week 7".into()),
        &back,
        &Move::Toggle(2),
        &keep("prefers three"),
    ] {
        make(&mut lab, one);
    }
    let saved = crate::saved::SavedRun::read(&lab.to_saved(1, "").unwrap()).unwrap();
    let run = lab.run().clone();
    let mut reloaded = self::lab(1);
    reloaded.restore(saved, run, false);
    for mut lab in [lab, reloaded] {
        assert_eq!(texts(&lab), ["one", "prefers three"]);
        assert_eq!(lab.history().lesson_title(), "Week 7");
        lab.switch_back();
        assert_eq!(texts(&lab), ["one", "two"]);
    }
}

#[test]
fn branches_share_the_title_and_each_edit_of_a_shared_moment_but_not_its_removal() {
    let mut lab = lab(7);
    for one in [
        Move::Wait(400_000),
        Move::Keep("one".into()),
        Move::Wait(400_000),
        Move::Keep("two".into()),
        Move::Title("Log [repair]".into()),
        Move::Wait(400_000),
        Move::Back(100_000),
        Move::Toggle(2),
    ] {
        make(&mut lab, &one);
    }
    lab.change(|parts, _| parts.history.set_moment_text(0, "first"));
    lab.change(|parts, _| parts.history.set_moment_text(1, ""));
    assert_eq!(texts(&lab), ["first"]);
    assert_eq!(lab.history().lesson_title(), "Log [repair]");
    make(&mut lab, &Move::Title("Week 7".into()));
    lab.switch_back();
    assert_eq!(lab.history().lesson_title(), "Week 7");
    assert_eq!(texts(&lab), ["first", "two"]);
}

#[test]
fn moments_are_shown_only_in_their_own_run_which_is_kept_for_them() {
    let mut lab = Lab::new(Settings::plain(), raft_sim::OPENING_SEED, Speed::default()).unwrap();
    assert!(lab.keep_moment() && !lab.keep_moment());
    let (showing, _) = play_scene(&mut lab, Scene::StopLeader, None).unwrap();
    assert_eq!(lab.history().moments(), []);
    assert!(leave_scene(&mut lab, &showing));
    assert_eq!(lab.history().moments().len(), 1);
}

#[test]
fn scene_with_a_moment_stays_as_a_branch() {
    let mut lab = lab(1);
    lab.act(Action::Stop { node: NodeId(1) });
    let (showing, _) = play_scene(&mut lab, Scene::StopLeader, None).unwrap();
    assert!(lab.keep_moment() && leave_scene(&mut lab, &showing));
    lab.switch_back();
    assert_eq!(lab.history().moments().len(), 1);
}

#[test]
fn change_of_variant_names_the_branch_that_has_the_moments() {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
    lab.advance_to(Instant(1_000_000));
    assert!(lab.change(|parts, _| parts.history.keep_moment("A leads.")));
    crate::actions::variant::choose(
        &mut lab,
        raft_narration::conditions::variant::Variant::Figure2Only,
    );
    let notice = &lab.notice().unwrap().text;
    assert!(
        notice.ends_with("Your moments stay in \u{201c}run 1\u{201d}."),
        "{notice}"
    );
}
