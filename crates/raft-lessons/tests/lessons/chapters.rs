//! Tests of the tour: each chapter can be played with many seeds, and its texts fit the page.

use raft_lessons::{Caption, Chapter, Guide, Note, Progress, autoplay};
use raft_sim::story::Language;
use raft_sim::{EntryText, Index, NodeId, Observed, Role, Run, Running, letter};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

/// The number of seeds with which each chapter is played, in addition to its own seed.
const SEEDS: u64 = 20;

fn files() -> Vec<(String, String)> {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("chapters");
    let mut files: Vec<_> = fs::read_dir(directory)
        .expect("the folder exists")
        .flatten()
        .map(|entry| {
            let name = entry.file_name().to_string_lossy().into_owned();
            (name, fs::read_to_string(entry.path()).expect("a chapter is text"))
        })
        .collect();
    files.sort();
    files
}

fn chapters() -> Vec<(String, Chapter)> {
    let read = |(name, text): (String, String)| match Chapter::parse(&text) {
        Ok(chapter) => (name, chapter),
        Err(faults) => panic!("{name}:\n{faults}"),
    };
    files().into_iter().map(read).collect()
}

#[test]
fn tour_contains_every_chapter_file_in_order() {
    let texts: Vec<_> = files().into_iter().map(|(_, text)| text).collect();
    assert!(texts == raft_lessons::CHAPTERS, "add the new file to src/tour.rs");
}

#[test]
fn every_chapter_can_be_played_with_twenty_seeds() {
    let mut stuck = Vec::new();
    for (name, chapter) in chapters() {
        for seed in (0..SEEDS).chain([chapter.seed]) {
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
        let mut moving = 0;
        for (stop, at) in chapter.stops.iter().zip(&played.stops) {
            moving += (at.0 - from) * u64::from(stop.slowness.unwrap_or(chapter.slowness));
            from = at.0;
        }
        let words = chapter.words(Language::English);
        let (reading, moving) = (words as u64 * 400 / 1_000, moving / 1_000_000);
        println!(
            "{name}: {} stops, {words} words, {reading} s to read, {moving} s to watch",
            chapter.stops.len()
        );
        assert!(reading.max(moving) < 8 * 60, "{name} is long");
    }
}

#[test]
fn chapters_have_unique_names_and_german_texts() {
    let chapters = chapters();
    for (name, chapter) in &chapters {
        assert_eq!(
            chapters
                .iter()
                .filter(|(_, other)| other.name == chapter.name)
                .count(),
            1
        );
        let german = |caption: &Caption| assert!(caption.has(Language::German), "{name}: {caption:?}");
        german(&chapter.title);
        german(&chapter.summary);
        for stop in &chapter.stops {
            german(&stop.caption);
            stop.loops.iter().for_each(|one| german(&one.text));
            stop.notes().iter().for_each(|note| german(&note.text));
            stop.done.iter().for_each(german);
            if let Some(predict) = &stop.predict {
                german(&predict.question);
                predict.answers.iter().for_each(|(answer, _)| german(answer));
            }
            if let Some(exercise) = &stop.exercise {
                german(&exercise.task);
                exercise.hint.iter().for_each(german);
            }
        }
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
    const CAPTION: [usize; 2] = [110, 125];
    const ANSWER: [usize; 2] = [45, 50];
    const LOOP: [usize; 2] = [30, 35];
    let mut texts = vec![
        (chapter.name.clone(), &chapter.title, [35, 35]),
        (chapter.name.clone(), &chapter.summary, CAPTION),
    ];
    for stop in &chapter.stops {
        let exercise = stop.exercise.iter();
        let predict = stop.predict.iter();
        let said = std::iter::once(&stop.caption)
            .chain(&stop.done)
            .chain(exercise.flat_map(|exercise| std::iter::once(&exercise.task).chain(&exercise.hint)))
            .chain(predict.clone().map(|predict| &predict.question));
        let answers = predict.flat_map(|predict| predict.answers.iter().map(|(answer, _)| answer));
        let name = format!("{}/{}", chapter.name, stop.name);
        texts.extend(said.map(|text| (name.clone(), text, CAPTION)));
        texts.extend(answers.map(|text| (name.clone(), text, ANSWER)));
        texts.extend(stop.loops.iter().map(|one| (name.clone(), &one.text, LOOP)));
        texts.extend(stop.notes().iter().map(|note| (name.clone(), &note.text, LOOP)));
    }
    texts
}

#[test]
fn captions_fit_on_two_lines() {
    let mut long = Vec::new();
    for (_, chapter) in chapters() {
        for (stop, text, most) in texts(&chapter) {
            for (language, most) in [Language::English, Language::German].into_iter().zip(most) {
                let text = text.plain(language);
                let count = text.chars().count();
                if count > most {
                    long.push(format!("{stop}: {count} characters, at most {most}: {text}"));
                }
            }
        }
    }
    assert!(long.is_empty(), "{}", long.join("\n"));
}

/// One line for each tour stop whose texts name nodes: these nodes in parentheses, then the state of all
/// nodes at the end of the tour stop. For example, `C*2 set x 1` means that C leads term 2, and that the last
/// entry of its log is `set x 1`. `!` marks a stopped node. A line for each note follows, with the
/// entries that it frames.
const NAMED: &str = include_str!("../named.txt");

#[test]
fn cluster_state_matches_stored_state_where_captions_mention_nodes() {
    // Look for node letters in the German text, because "A" is also a word in English.
    let named = |text: &Caption| {
        let german = text.plain(Language::German);
        let words = german.split(|letter: char| !letter.is_alphanumeric());
        let nodes = words.filter(|word| word.len() == 1 && ("A"..="K").contains(word));
        nodes.map(str::to_owned).collect::<Vec<_>>()
    };
    let mut shown = String::new();
    for (_, chapter) in chapters() {
        let (mut guide, mut run) = Guide::new(chapter.clone(), None).expect("the settings are valid");
        guide.begin(&mut run).expect("the chapter begins");
        loop {
            if guide.progress() == Progress::Tries {
                guide.show(&mut run).expect("the exercise can be shown");
            }
            guide.skip(&mut run).expect("the stop ends");
            let name = format!("{}/{}", chapter.name, guide.stop().name);
            let texts = texts(&chapter);
            let here = texts.iter().filter(|(stop, ..)| *stop == name);
            let nodes: BTreeSet<_> = here.flat_map(|(_, text, _)| named(text)).collect();
            if !nodes.is_empty() {
                let nodes = nodes.into_iter().collect::<String>();
                shown.push_str(&format!("{name} ({nodes}):{}\n", stage(&run)));
            }
            for note in guide.stop().notes() {
                let text = note.text.plain(Language::English);
                shown.push_str(&format!("{name} \"{text}\":{}\n", framed(note, &guide, &run)));
            }
            if !guide.next(&mut run).expect("the next stop begins") {
                break;
            }
        }
    }
    if std::env::var_os("RAFTARIUM_WRITE").is_some() {
        let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/named.txt");
        fs::write(file, &shown).expect("the file can be written");
    }
    for (shown, expected) in shown.lines().zip(NAMED.lines()) {
        assert_eq!(
            shown, expected,
            "check what the captions of this stop say, then write named.txt with RAFTARIUM_WRITE=1"
        );
    }
    assert_eq!(shown.lines().count(), NAMED.lines().count());
}

fn content(entry: &EntryText) -> String {
    match entry {
        EntryText::Command(command) => command.to_string(),
        EntryText::Configuration(_) => "members".to_owned(),
        _ => "empty".to_owned(),
    }
}

/// Describes the entries that a note frames, or the length of the logs. `?` marks an uncommitted entry.
fn framed(note: &Note, guide: &Guide, run: &Run) -> String {
    let cluster = run.cluster();
    let frame = |node| {
        let node = guide.names().find(node, cluster).expect("the node exists");
        let last = cluster.node(node).expect("the node exists").status.last.index;
        let text = match note.index.map(|index| cluster.entry(node, Index(index))) {
            None => format!("up to {}", last.0),
            Some(None) => "-".to_owned(),
            Some(Some(entry)) => {
                let mark = if entry.committed || entry.committed_by_leader {
                    ""
                } else {
                    "?"
                };
                format!("{} t{}{mark}", content(&entry.text), entry.id.term)
            }
        };
        format!(" {} {text}", letter(node))
    };
    note.nodes.iter().map(frame).collect::<Vec<_>>().join(",")
}

/// Describes the state of all nodes, in the format of [`NAMED`].
fn stage(run: &Run) -> String {
    let cluster = run.cluster();
    let node = |number| {
        let node = NodeId(number);
        let view = cluster.node(node).expect("the node exists");
        let mark = match (view.running, cluster.role(node)) {
            (Running::Stopped, _) => "!".to_owned(),
            (_, Some(Role::Leader)) => format!("*{}", view.status.term),
            _ => String::new(),
        };
        let last = view.status.last.index;
        let last = match cluster.entry(node, last) {
            Some(entry) => content(&entry.text),
            None if last == Index(0) => "-".to_owned(),
            None => "snapshot".to_owned(),
        };
        format!(" {}{mark} {last}", letter(node))
    };
    (1..=cluster.nodes()).map(node).collect::<Vec<_>>().join(",")
}

/// Chapter 12 says that a repeated command is in the log twice but is applied only once. This must be true
/// for every seed.
#[test]
fn repeated_command_is_logged_twice_and_applied_once() {
    let text = include_str!("../../chapters/12-clients.txt");
    let end = text.find("stop: yours").expect("it has an exercise");
    let chapter = Chapter::parse(&text[..end]).expect("it can be read up to there");
    for seed in (0..SEEDS).chain([chapter.seed]) {
        let run = autoplay::play(&chapter, seed).expect("it can be played").run;
        let leader = run.cluster().leader().expect("there is a leader");
        let view = run.cluster().node(leader).expect("it exists");
        let entries =
            (1..=view.status.last.index.0).filter_map(|index| run.cluster().entry(leader, Index(index)));
        let adds = entries.filter(|entry| format!("{:?}", entry.text).contains("Add"));
        assert_eq!(adds.count(), 2, "seed {seed}: in the log of {leader:?}");
        let value = view.value.and_then(|(_, value)| value);
        assert_eq!(value, Some(2), "seed {seed}");
    }
}
