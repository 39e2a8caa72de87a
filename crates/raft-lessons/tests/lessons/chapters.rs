//! Tests of the tour: each chapter can be played with many seeds, and its texts fit the page.

use raft_lessons::{Caption, Chapter, TOUR, autoplay, tour_successor};
use raft_sim::story::Language;
use std::fs;
use std::path::Path;

/// The number of seeds with which each chapter is played, in addition to its own seed.
const EXTRA_SEED_COUNT: u64 = 20;

fn files() -> Vec<(String, String)> {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("chapters");
    let mut files: Vec<_> = fs::read_dir(directory)
        .expect("the directory exists")
        .flatten()
        .map(|entry| {
            let name = entry.file_name().to_string_lossy().into_owned();
            (name, fs::read_to_string(entry.path()).expect("a chapter is text"))
        })
        .collect();
    files.sort();
    files
}

pub(crate) fn chapters() -> Vec<(String, Chapter)> {
    let read = |(name, text): (String, String)| match Chapter::parse(&text) {
        Ok(chapter) => (name, chapter),
        Err(faults) => panic!("{name}:\n{faults}"),
    };
    files().into_iter().map(read).collect()
}

#[test]
fn tour_contains_every_chapter_file_in_order() {
    let texts: Vec<_> = files().into_iter().map(|(_, text)| text).collect();
    assert!(texts == TOUR, "add the new file to src/tour.rs");
}

#[test]
fn every_chapter_can_be_played_with_its_own_seed_and_others() {
    let mut stuck = Vec::new();
    for (name, chapter) in chapters() {
        for seed in sweep::sample(0..EXTRA_SEED_COUNT).chain([chapter.seed]) {
            match autoplay::play(&chapter, seed) {
                Ok(played) => {
                    assert_eq!(played.stops.len(), chapter.stops.len(), "{name}");
                    assert_eq!(
                        played.run.cluster().violations().count(),
                        0,
                        "{name}: correct Raft violates no invariant"
                    );
                }
                Err(fault) => stuck.push(format!("{name}, seed {seed}: {fault}")),
            }
        }
    }
    assert!(stuck.is_empty(), "{}", stuck.join("\n"));
}

/// The duration of a chapter is its reading time (400 ms per word) or its playing time, whichever is longer.
#[test]
fn every_chapter_takes_less_than_eight_minutes() {
    for (name, chapter) in chapters() {
        let played = autoplay::play(&chapter, chapter.seed).expect("played with other seeds too");
        let mut from = 0;
        let mut animation_time = 0;
        for (stop, at) in chapter.stops.iter().zip(&played.stops) {
            if stop.starts_over {
                from = 0;
            }
            animation_time += (at.0 - from) * u64::from(stop.slowness.unwrap_or(chapter.slowness));
            from = at.0;
        }
        let words = chapter.words(Language::English);
        let (reading, animation_time) = (words as u64 * 400 / 1_000, animation_time / 1_000_000);
        println!(
            "{name}: {} stops, {words} words, {reading} s to read, {animation_time} s to watch",
            chapter.stops.len()
        );
        assert!(reading.max(animation_time) < 8 * 60, "{name} is long");
    }
}

#[test]
fn chapters_have_unique_names() {
    let chapters = chapters();
    for (name, chapter) in &chapters {
        assert_eq!(
            chapters
                .iter()
                .filter(|(_, other)| other.name == chapter.name)
                .count(),
            1,
            "{name}"
        );
    }
}

#[test]
fn chapter_played_twice_gives_the_same_recording() {
    for (name, chapter) in chapters() {
        let play = || {
            autoplay::play(&chapter, chapter.seed)
                .expect("checked above")
                .run
                .recording()
        };
        assert_eq!(play(), play(), "{name}");
    }
}

/// Returns every text of a chapter, with the name of its tour stop, and with the maximum number of characters
/// in English and in German.
fn texts(chapter: &Chapter) -> Vec<(String, &Caption, [usize; 2])> {
    /// Maximum number of characters in English and in German. Texts of this length fit on two lines of large
    /// type in a window 1280 pixels wide.
    const CAPTION_CHARS_MAX: [usize; 2] = [110, 125];
    const ANSWER_CHARS_MAX: [usize; 2] = [45, 50];
    const LOOP_CHARS_MAX: [usize; 2] = [30, 35];
    let mut texts = vec![
        (chapter.name.clone(), &chapter.title, [35, 35]),
        (chapter.name.clone(), &chapter.summary, CAPTION_CHARS_MAX),
    ];
    for stop in &chapter.stops {
        let exercise = stop.exercise.iter();
        let predict = stop.predict.iter();
        let captions = std::iter::once(&stop.caption)
            .chain(&stop.done)
            .chain(exercise.flat_map(|exercise| std::iter::once(&exercise.task).chain(&exercise.hint)))
            .chain(predict.clone().map(|predict| &predict.question));
        let answers = predict.flat_map(|predict| predict.answers.iter().map(|(answer, _)| answer));
        let name = format!("{}/{}", chapter.name, stop.name);
        texts.extend(captions.map(|text| (name.clone(), text, CAPTION_CHARS_MAX)));
        texts.extend(answers.map(|text| (name.clone(), text, ANSWER_CHARS_MAX)));
        texts.extend(
            stop.loops
                .iter()
                .map(|one| (name.clone(), &one.text, LOOP_CHARS_MAX)),
        );
        texts.extend(
            stop.notes
                .iter()
                .map(|note| (name.clone(), &note.text, LOOP_CHARS_MAX)),
        );
    }
    texts
}

#[test]
fn captions_fit_on_two_lines() {
    let mut long = Vec::new();
    for (_, chapter) in chapters() {
        for (stop, text, chars_max) in texts(&chapter) {
            for (language, chars_max) in [Language::English, Language::German].into_iter().zip(chars_max) {
                let text = text.plain(language);
                let count = text.chars().count();
                if count > chars_max {
                    long.push(format!("{stop}: {count} characters, at most {chars_max}: {text}"));
                }
            }
        }
    }
    assert!(long.is_empty(), "{}", long.join("\n"));
}

#[test]
fn every_released_address_opens_a_tour_stop() {
    let chapters = chapters();
    let exists = |(name, stop): (&str, &str)| {
        (chapters.iter()).any(|(_, chapter)| chapter.name == name && chapter.stop(stop).is_some())
    };
    for address in include_str!("../released-stops.txt").lines() {
        let (chapter, stop) = address.split_once('/').expect("it names both");
        assert!(exists(tour_successor(chapter, stop)), "{address}");
    }
    for (_, chapter) in &chapters {
        for stop in &chapter.stops {
            let address = (&chapter.name[..], &stop.name[..]);
            assert_eq!(tour_successor(address.0, address.1), address);
        }
    }
}

#[test]
fn stored_chapter_of_the_first_tour_still_plays() {
    let chapter = Chapter::parse(include_str!("../stored/leader.txt")).expect("it is right");
    let played = autoplay::play(&chapter, chapter.seed).expect("it plays");
    assert_eq!(played.stops.len(), chapter.stops.len());
}
