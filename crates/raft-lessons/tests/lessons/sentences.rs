//! Tests that the tour's sentences are true of the cluster, and bring in words and signs in order.
//! `autoplay` checks each claim at every event. These tests make sure that there are claims to check.

use crate::chapters::chapters;
use raft_lessons::{CORE_CHAPTERS, Caption, Chapter, ConditionPart, Guide, Piece, Sign, Stop, autoplay};
use raft_sim::story::Language;
use raft_sim::{Action, EntryText, Event, EventKind, Index, Observed, Role};

fn stops(chapters: &[(String, Chapter)]) -> impl Iterator<Item = (String, &Stop)> {
    chapters.iter().flat_map(|(_, chapter)| {
        let stops = chapter.stops.iter();
        stops.map(|stop| (format!("{}/{}", chapter.name, stop.name), stop))
    })
}

fn words(text: &str) -> Vec<&str> {
    let words = text.split(|char: char| !char.is_alphanumeric() && !"=+-".contains(char));
    words.filter(|word| !word.is_empty()).collect()
}

/// Returns the nodes, values, terms and indexes that a text names, each in the words of a condition.
fn subjects(text: &Caption) -> Vec<String> {
    // "A" is also a word in English, so there it only counts with its mark.
    let names = if text.has(Language::German) {
        text.plain(Language::German)
    } else {
        let written = text.written(Language::English);
        written.replace("@A", "#").replace('A', "a").replace('#', "A")
    };
    let is_node = |word: &&str| word.len() == 1 && ("A"..="K").contains(word);
    let mut subjects: Vec<_> = words(&names)
        .into_iter()
        .filter(is_node)
        .map(str::to_owned)
        .collect();
    let english = text.plain(Language::English).to_lowercase();
    let english = words(&english);
    let values = english.iter().filter(|word| word.contains(['=', '+']));
    subjects.extend(values.map(ToString::to_string));
    for pair in english.windows(2).filter(|pair| pair[1].parse::<u64>().is_ok()) {
        match pair[0] {
            "term" => subjects.push(format!("term {}", pair[1])),
            "entry" | "index" => subjects.push(format!("at {}", pair[1])),
            _ => {}
        }
    }
    if english.iter().any(|word| word.starts_with("commit")) {
        subjects.push("committed".to_owned());
    }
    subjects
}

#[test]
fn each_sentence_claims_something_about_all_that_it_names() {
    let mut missing = Vec::new();
    for (name, stop) in stops(&chapters()) {
        // While a question waits, the end of its tour stop is not on the screen.
        let claims = stop
            .claims
            .iter()
            .filter(|claim| claim.is_always || stop.predict.is_none());
        let claims: String = claims
            .map(|claim| format!(" {} ", claim.condition))
            .collect::<Vec<_>>()
            .concat();
        assert!(!claims.is_empty(), "{name} claims nothing");
        for subject in subjects(&stop.caption) {
            if !claims.contains(&format!(" {subject} ")) {
                missing.push(format!("{name}: {subject}"));
            }
        }
    }
    assert!(missing.is_empty(), "no claim is about:\n{}", missing.join("\n"));
}

#[test]
fn claim_that_is_false_for_a_moment_is_reported_with_its_line() {
    let check = |claim: &str| {
        let head = "chapter: claims\ntitle: Claims\nsummary: Claims.\nnodes: 3\nstop: one\nsay: One.";
        let lesson = format!("{head}\n{claim}\ndo: time out A\nwait: all agree\n");
        autoplay::check(&lesson)
            .map(drop)
            .map_err(|faults| faults.to_string())
    };
    for claim in [
        "always: A is in term 1 and A voted for A and not B campaigns",
        "finally: A leads and B has start at 1 and B has term 1 at 1 and entry 1 of B is committed",
        "finally: B matches A and B has matchIndex 1 and B has nextIndex 2 and C is voter for A",
        "finally: A is elected because votes and B votes because A campaigns",
        "finally: B applies because A sends entries",
    ] {
        assert_eq!(check(claim), Ok(()));
    }
    for claim in [
        "always: A leads",
        "always: not A is candidate",
        "always: not B votes",
        "always: B matches A",
        "finally: A is in term 2",
        "finally: B voted for C",
        "finally: B has x=5 at 1",
        "finally: B has term 2 at 1",
        "finally: entry 2 of A is committed",
        "finally: A stores x=5",
        "finally: B has matchIndex 2",
        "finally: B has nextIndex 1",
        "finally: not C is voter for A",
        "finally: B is elected because votes",
        "finally: B votes because C votes",
        "finally: C votes because B votes",
        "finally: A campaigns because A is elected",
    ] {
        let fault = check(claim).expect_err(claim);
        assert!(
            fault.starts_with("line 5: stop \"one\" claims"),
            "{claim}: {fault}"
        );
    }
}

#[test]
fn only_a_press_replaces_a_sentence_and_none_depends_on_how_an_exercise_was_solved() {
    for (_, chapter) in chapters() {
        for (number, stop) in (1..).zip(&chapter.stops) {
            assert!(stop.done.is_none(), "{}", stop.name);
            let is_continued = chapter.stops.get(number).is_some_and(|next| !next.starts_over);
            assert!(stop.exercise.is_none() || !is_continued, "{}", stop.name);
        }
    }
}

#[test]
fn right_answer_is_not_mostly_in_one_position() {
    let play = |(_, chapter): (_, Chapter)| autoplay::play(&chapter, chapter.seed).expect("it plays").answers;
    let answers: Vec<_> = chapters().into_iter().flat_map(play).flatten().collect();
    for position in 0..3 {
        let count = answers.iter().filter(|answer| **answer == position).count();
        assert!(3 * count <= 2 * answers.len(), "{answers:?}");
    }
}

#[test]
fn core_tour_shows_a_sign_first_in_the_step_that_names_it() {
    let chapters = chapters();
    for (sign, word) in [
        (Sign::Client, "client"),
        (Sign::Roles, "follower"),
        (Sign::Timers, "ring"),
        (Sign::Votes, "votes"),
        (Sign::Terms, "term"),
        (Sign::Heartbeats, "heartbeats"),
        (Sign::Appends, "pass it on"),
        (Sign::Logs, "log"),
        (Sign::NoOps, "no-op"),
        (Sign::Indexes, "index"),
        (Sign::Comparisons, "refuses"),
    ] {
        let mut core = stops(&chapters[..CORE_CHAPTERS]);
        let (name, first) = core.find(|(_, stop)| !stop.hidden.contains(&sign)).expect(word);
        assert!(
            first.caption.plain(Language::English).contains(word),
            "{sign:?} in {name}"
        );
    }
}

/// The verb "lead" is plain English, and so is "leader" for the node that does it.
#[test]
fn core_tour_uses_no_word_of_the_glossary_before_the_step_that_links_it() {
    let chapters = chapters();
    let core: Vec<_> = stops(&chapters[..CORE_CHAPTERS]).collect();
    let mut linked = Vec::new();
    for (number, (name, stop)) in core.iter().enumerate() {
        let pieces = stop.caption.pieces(Language::English);
        let new = pieces.into_iter().filter_map(|piece| match piece {
            Piece::Word { word, .. } => Some(word),
            Piece::Plain(_) => None,
        });
        let new: Vec<_> = new
            .filter(|word| *word != "leader" && !linked.contains(word))
            .collect();
        assert!(new.len() <= 1, "{name} brings {new:?}");
        for (earlier, stop) in &core[..number] {
            let text = format!(" {}", stop.caption.plain(Language::English).to_lowercase());
            assert!(
                !new.iter().any(|word| text.contains(&format!(" {word}"))),
                "{new:?} in {earlier}"
            );
        }
        linked.extend(new);
    }
}

/// A step counts as one sentence, even if it has two full stops.
#[test]
fn first_two_chapters_average_at_most_twelve_words_a_step() {
    let chapters = chapters();
    for language in [Language::English, Language::German] {
        let counts = Vec::from_iter(stops(&chapters[..2]).map(|(_, stop)| stop.caption.words(language)));
        assert!(
            counts.iter().sum::<usize>() <= 12 * counts.len(),
            "{language:?}: {counts:?}"
        );
    }
}

/// Each chapter has its own term 1, and chapter 2 has taught that a term has one leader.
#[test]
fn core_chapters_after_the_first_election_begin_by_naming_a_new_cluster() {
    for (name, chapter) in &chapters()[2..CORE_CHAPTERS] {
        let first = chapter.stops[0].caption.plain(Language::English);
        assert!(first.contains("new cluster"), "{name}: {first}");
    }
}

#[test]
fn core_tour_links_both_requests_and_the_five_safety_properties() {
    let chapters = chapters();
    for word in [
        "requestvote",
        "appendentries",
        "election safety",
        "leader append-only",
        "log matching",
        "leader completeness",
        "state machine safety",
    ] {
        let mut core = chapters[..CORE_CHAPTERS].iter();
        assert!(
            core.any(|(_, chapter)| chapter.first_with(word).is_some()),
            "{word}"
        );
    }
}

/// A sentence may also explain why nothing happens. Its claim then names the event that stays away.
#[test]
fn sentence_that_explains_an_event_claims_its_cause() {
    let is_absence = |part: &ConditionPart| matches!(part, ConditionPart::Not(part) if matches!(**part, ConditionPart::Happened { .. }));
    let mut missing = Vec::new();
    for (name, stop) in stops(&chapters()).filter(|(_, stop)| stop.wait.is_some()) {
        let text = stop.caption.plain(Language::English).to_lowercase();
        let explains = words(&text)
            .iter()
            .any(|word| ["so", "because", "when"].contains(word));
        let mut conditions = stop.claims.iter().map(|claim| &claim.condition);
        if explains
            && !conditions
                .any(|one| one.to_string().contains(" because ") || one.parts().iter().any(is_absence))
        {
            missing.push(name);
        }
    }
    assert!(missing.is_empty(), "no claim has a cause: {missing:?}");
}

#[test]
fn chain_of_causes_ends_at_a_timer() {
    let is_cause = |cause: &str| {
        let head = "chapter: a\ntitle: A\nsummary: A.\nstop: one\nsay: One.\nprepare: wait all agree";
        let step = "prepare: wait passed 200ms\ndo: stop leader\nwait: campaigns";
        autoplay::check(&format!("{head}\n{step}\nfinally: campaigns because {cause}")).is_ok()
    };
    assert!(is_cause("times out") && !is_cause("hears a heartbeat"));
}

#[test]
fn because_is_refused_unless_it_joins_two_single_events() {
    for side in ["A leads", "A is in term 1", "votes x2", "not votes"] {
        for claim in [format!("{side} because votes"), format!("votes because {side}")] {
            let lesson = format!("chapter: a\ntitle: A\nsummary: A.\nstop: one\nsay: One.\nfinally: {claim}");
            let fault = Chapter::parse(&lesson).expect_err(&claim).to_string();
            assert!(fault.starts_with("line 6: `because` joins"), "{fault}");
        }
    }
}

#[test]
fn core_tour_hides_no_election_and_no_dropped_message_between_two_steps() {
    for (name, chapter) in chapters().into_iter().take(CORE_CHAPTERS).skip(1) {
        let (mut guide, mut run) = Guide::new(chapter, None).expect("its settings are valid");
        guide.begin(&mut run).expect("it begins");
        while !guide.is_last() {
            guide.skip(&mut run).expect("it ends");
            let end = run.cluster().journal().end();
            guide.next(&mut run).expect("it goes on");
            let cluster = run.cluster();
            let mut unseen = cluster
                .journal()
                .since(end)
                .filter(|record| record.at < cluster.now());
            let hidden = unseen.find(|record| {
                matches!(
                    record.what,
                    EventKind::Acted(Action::DropMessage { .. })
                        | EventKind::Node(Event::RoleChanged {
                            to: Role::Candidate,
                            ..
                        })
                )
            });
            assert_eq!(hidden, None, "{name}: {}", guide.stop().name);
        }
    }
}

/// Chapter 1 has no board.
#[test]
fn core_tour_has_no_no_op_before_the_step_that_explains_it() {
    for (name, chapter) in chapters().into_iter().take(CORE_CHAPTERS).skip(1) {
        let (mut guide, mut run) = Guide::new(chapter, None).expect("its settings are valid");
        guide.begin(&mut run).expect("it begins");
        loop {
            guide.show(&mut run).expect("its exercise can be solved");
            guide.skip(&mut run).expect("it ends");
            let cluster = run.cluster();
            let entries = |node| (1..).map_while(move |index| cluster.entry(node, Index(index)));
            let has_no_op = cluster
                .node_ids()
                .flat_map(entries)
                .any(|entry| entry.text == EntryText::Blank);
            assert_eq!(
                has_no_op,
                guide.stop().name == "no-op",
                "{name}: {}",
                guide.stop().name
            );
            if has_no_op || !guide.next(&mut run).expect("it goes on") {
                break;
            }
        }
    }
}
