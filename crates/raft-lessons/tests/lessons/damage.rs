//! Property tests of the parser of lesson files.

use raft_lessons::{Caption, Challenge, Chapter, Lesson};
use raft_sim::story::Language;
use std::path::Path;

fn files(directory: &str) -> Vec<String> {
    let entries = std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(directory)).unwrap();
    let mut texts =
        Vec::from_iter(entries.map(|entry| {
            String::from_utf8_lossy(&std::fs::read(entry.unwrap().path()).unwrap()).into_owned()
        }));
    texts.sort();
    texts
}

#[test]
fn damaged_lesson_opens_or_names_a_line_that_it_has() {
    let lessons = [files("chapters"), files("challenges")].concat();
    sweep::for_seeds(20_000, |rng| {
        // Most of a file is sentences, which may have any text.
        let is_order = |line: &&str| !line.starts_with("faq") && !line.contains(" de:");
        let orders = Vec::from_iter(lessons[rng.usize(..lessons.len())].lines().filter(is_order));
        let text = sweep::damaged_text(rng, &orders.join("\n"));
        for faults in [Chapter::parse(&text).err(), Challenge::parse(&text).err()]
            .into_iter()
            .flatten()
        {
            let lines = 1..=text.lines().count().max(1);
            assert!(
                faults.iter().all(|fault| lines.contains(&fault.line)),
                "{faults}\n{text}"
            );
        }
    });
}

#[test]
fn any_sentence_is_read_back_if_it_is_escaped() {
    sweep::for_seeds(20_000, |rng| {
        let parts = ["[", "]", "|", "@", "B", "leader", " x", "\u{e4}", ":", "#"];
        let sentence = String::from_iter((0..rng.u8(1..12)).map(|_| parts[rng.usize(..parts.len())]));
        let text = format!(
            "chapter: a\ntitle: A\nsummary: A\nstop: a\nsay: {}",
            Caption::escaped(sentence.trim())
        );
        let chapter = Chapter::parse(&text).unwrap_or_else(|faults| panic!("{faults}\n{text}"));
        assert_eq!(chapter.stops[0].caption.plain(Language::English), sentence.trim());
    });
}

#[test]
fn inputs_of_the_fuzzer_cause_no_panic() {
    let opened = files("../../tools/fuzz/regressions/lesson")
        .into_iter()
        .filter(|text| Lesson::check(text).is_ok());
    assert!(opened.count() >= 2);
}
