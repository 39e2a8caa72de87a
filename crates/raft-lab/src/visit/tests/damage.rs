//! Property tests of the addresses, the entries of the browser's history, and the saved lab.

use crate::Lab;
use crate::modes::place::{LogsPlace, Place, Question, Watched};
use crate::modes::proof::Proof;
use crate::playback::clock::Speed;
use crate::saved::SavedRun;
use crate::visit::route::Route;
use crate::visit::start::Start;
use raft_lessons::LessonLink;
use raft_sim::{Action, Index, Instant, NodeId, Run, Settings};
use sweep::Rng;

fn any_text(rng: &mut Rng) -> String {
    let parts = [
        "1", ",", "/", ":", "&safe", "&history", "%20", "+", " ", "#", "\u{e4}", "m ", "prefers ",
    ];
    String::from_iter((0..rng.u8(1..8)).map(|_| parts[rng.usize(..parts.len())]))
}

#[test]
fn any_address_and_entry_is_read_back_and_damage_causes_no_panic() {
    sweep::for_seeds(20_000, |rng| {
        let loss = Watched::Proof(Proof::Loss(NodeId(rng.u32(..)), Index(rng.u64(..))));
        let place = match rng.u8(..4) {
            0 => Place::Lesson(LessonLink {
                text: any_text(rng),
                stop: rng.bool().then(|| "one".to_owned()),
            }),
            1 => Place::parse(["tour/repair/refuse", "gallery/late-vote", "challenge/elect"][rng.usize(..3)])
                .unwrap(),
            _ => Place::Logs(LogsPlace {
                rows: any_text(rng),
                questions: [Question::Safe, Question::Winners][rng.usize(..=2)..].to_vec(),
                watched: [None, Some(Watched::History), Some(loss)][rng.usize(..3)],
            }),
        };
        let route = Route::from(place);
        assert_eq!(Route::parse(&route.fragment()).as_ref(), Ok(&route));
        let route = Route {
            progress: any_text(rng),
            slides: rng.bool(),
            ..route
        };
        assert_eq!(Route::from_stored(&route.to_stored()).as_ref(), Some(&route));
        let _ = Route::parse(&sweep::damaged_text(rng, &route.fragment()));
        let _ = Route::from_stored(&sweep::damaged_text(rng, &route.to_stored()));
        let _ = Start::from_query(&sweep::damaged_text(
            rng,
            "?seed=2a&nodes=7&speed=1/50&writing=1&embed=1&lang=de",
        ));
    });
}

#[test]
fn any_saved_lab_is_read_back_and_damage_causes_no_panic() {
    let new = |seed| Lab::new(Settings::plain(), seed, Speed::default()).unwrap();
    let restored = |text: &str| {
        let saved = SavedRun::read(text)?;
        let mut lab = new(1);
        let mut run = Run::open(saved.recording()?).ok()?;
        saved.event.inspect(|event| _ = run.seek_event(*event));
        lab.restore(saved, run, false);
        lab.to_saved(5, "?a b")
    };
    sweep::for_seeds(400, |rng| {
        let mut lab = new(rng.u64(..));
        for _ in 0..rng.u8(..5) {
            lab.advance_to(Instant(lab.now().0 + rng.u64(..300_000)));
            lab.seek(Instant(rng.u64(..=lab.now().0)));
            lab.change(|parts, _| parts.history.keep_moment(&any_text(rng)));
            lab.act(Action::Stop {
                node: NodeId(rng.u32(1..=5)),
            });
            let current = lab.branches().current();
            lab.change(|parts, _| match rng.bool() {
                true => parts.history.rename_current(&any_text(rng)),
                false => parts.history.rename_branch(current, &any_text(rng)),
            });
        }
        let text = lab.to_saved(5, "?a b").unwrap();
        assert_eq!(restored(&text).as_ref(), Some(&text));
        for _ in 0..20 {
            restored(&sweep::damaged_text(rng, &text));
        }
    });
}
