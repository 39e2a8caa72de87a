//! Browser test of the tour: every chapter can be played with several seeds. The same test outside the
//! browser uses twenty seeds.

use raft_lessons::{Chapter, TOUR, autoplay};
use wasm_bindgen_test::wasm_bindgen_test;

/// Number of seeds for each chapter, in addition to the chapter's own seed.
const EXTRA_SEEDS_PER_CHAPTER: u64 = 3;

#[wasm_bindgen_test]
fn every_chapter_plays_to_its_end() {
    for text in TOUR {
        let chapter = Chapter::parse(text).expect("it can be read");
        for seed in (100..100 + EXTRA_SEEDS_PER_CHAPTER).chain([chapter.seed]) {
            match autoplay::play(&chapter, seed) {
                Ok(played) => {
                    assert_eq!(played.stops.len(), chapter.stops.len(), "{}", chapter.name);
                    assert_eq!(played.run.cluster().violations().count(), 0, "{}", chapter.name);
                }
                Err(fault) => panic!("{}, seed {seed}: {fault}", chapter.name),
            }
        }
    }
}
