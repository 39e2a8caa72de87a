//! Tests the search with learners' questions, and with the paper's words.

use super::*;
use crate::command::topics::own_lesson;
use crate::modes::challenge::{self, CHALLENGES};
use crate::modes::chapter::tour;
use raft_lessons::{Caption, LessonLink, TOUR};
use raft_narration::i18n::{Language, set_language};

/// Each line has a question, the lessons that answer it, and its source.
const ENGLISH: &str = include_str!("questions.tsv");
const UNTUNED: &str = include_str!("questions-untuned.tsv");
const GERMAN: &str = include_str!("questions-de.tsv");

/// The lesson or the word of a result, as the files name it.
fn lesson(hit: &Hit) -> String {
    match &hit.choice {
        Choice::Lesson(address) => Vec::from_iter(address.split('/').take(2)).join("/"),
        Choice::Word(word) => format!("glossary/{}", word.replace(' ', "_")),
        Choice::Command(_) | Choice::Select(_) => String::new(),
    }
}

/// Returns the questions that have no right lesson among their first three results.
fn missed(file: &str) -> Vec<String> {
    let rows = file.lines().filter(|line| !line.starts_with('#'));
    let missed = rows.filter_map(|row| {
        let [question, right, ..] = Vec::from_iter(row.split('\t'))[..] else {
            panic!("{row}")
        };
        let found = Vec::from_iter(search(question, &facts()).iter().take(3).map(lesson));
        let is_found = right
            .split(' ')
            .any(|right| found.iter().any(|found| found == right));
        (!is_found).then(|| format!("{question}: {found:?}"))
    });
    missed.collect()
}

#[test]
fn five_of_six_questions_find_a_right_lesson_among_the_first_three() {
    let missed = missed(ENGLISH);
    assert!(missed.len() <= 10, "{missed:#?}");
}

#[test]
fn two_of_three_untuned_questions_find_a_right_lesson_among_the_first_three() {
    let missed = missed(UNTUNED);
    assert!(missed.len() <= 10, "{missed:#?}");
}

#[test]
fn two_of_three_german_questions_find_a_right_lesson_among_the_first_three() {
    set_language(Language::German);
    let missed = missed(GERMAN);
    assert!(missed.len() <= 10, "{missed:#?}");
}

#[test]
fn topics_of_the_paper_find_their_lesson() {
    for (topic, expected) in [
        ("How does Raft work?", "tour/agree"),
        ("What is Raft?", "tour/agree"),
        ("What is Raft used for?", "glossary/uses_of_raft"),
        ("Raft basics", "tour/leader"),
        ("leader election", "tour/leader"),
        ("log replication", "tour/write"),
        ("safety", "glossary/safety"),
        ("election restriction", "tour/safety"),
        ("committing entries from previous terms", "tour/figure-8"),
        ("previous term", "tour/figure-8"),
        ("safety argument", "tour/safety"),
        ("follower and candidate crashes", "tour/disk"),
        ("timing and availability", "glossary/election_timeout"),
        ("cluster membership changes", "tour/members"),
        ("membership change", "tour/members"),
        ("joint consensus", "gallery/no-joint"),
        ("log compaction", "tour/snapshots"),
        ("client interaction", "tour/clients"),
        ("linearizable reads", "tour/reading"),
        ("no-op", "gallery/no-start-entry"),
        ("\u{a7}5.4.2", "tour/figure-8"),
        ("section 7", "tour/snapshots"),
        ("is lastApplied really volatile?", "glossary/lastapplied"),
        (
            "what if the election timeout is too short",
            "glossary/election_timeout",
        ),
    ] {
        let found = Vec::from_iter(
            search(topic, &facts())
                .iter()
                .map(lesson)
                .filter(|lesson| !lesson.is_empty()),
        );
        assert!(
            found.iter().take(3).any(|lesson| lesson == expected),
            "{topic}: {found:?}"
        );
    }
}

#[test]
fn sections_and_names_of_the_paper_find_something_in_each_language() {
    let names = "currentTerm votedFor log commitIndex lastApplied nextIndex matchIndex AppendEntries term leaderId prevLogIndex \
                 prevLogTerm entries leaderCommit success RequestVote candidateId lastLogIndex lastLogTerm voteGranted \
                 InstallSnapshot lastIncludedIndex lastIncludedTerm 5 5.1 5.2 5.3 5.4 5.4.1 5.4.2 5.4.3 5.5 5.6 6 7 8";
    for language in [Language::English, Language::German] {
        set_language(language);
        let topics = all_topics();
        for name in names
            .split(' ')
            .flat_map(|name| [name.to_owned(), name.to_lowercase()])
        {
            let hits = super::super::search(&name, &facts(), &topics);
            assert!(
                hits.iter().any(|hit| !lesson(hit).is_empty()),
                "{name} in {language:?}"
            );
        }
    }
}

#[test]
fn nonsense_and_missing_topics_find_nothing() {
    for question in [
        "qwfp zxcv blorp",
        "how long to bake banana bread",
        "how does raft performance compare to paxos",
        "what is the weather like tomorrow",
        "how do I deploy etcd on kubernetes with helm",
        "<script>alert(1)</script>",
    ] {
        assert_eq!(search(question, &facts()), [], "{question}");
    }
}

#[test]
fn result_shows_the_sentence_that_matched_and_opens_there() {
    let hits = search(
        "does a follower accept AppendEntries without that entry",
        &facts(),
    );
    let hit = hits.iter().find(|hit| lesson(hit) == "tour/repair").unwrap();
    assert_eq!(hit.choice, Choice::Lesson("tour/repair/question".into()));
    assert!(hit.help.contains("only if it has that entry too"), "{}", hit.help);
    for words in ["log", "leader", "snapshot", "why must a vote be saved"] {
        let mut lessons = Vec::from_iter(
            search(words, &facts())
                .iter()
                .map(lesson)
                .filter(|lesson| !lesson.is_empty()),
        );
        let count = lessons.len();
        lessons.sort();
        lessons.dedup();
        assert_eq!(lessons.len(), count, "{words}");
    }
}

#[test]
fn pasted_page_counts_as_its_beginning() {
    let page = "Why does a new leader append an empty entry? \u{1f600} \u{c4}rger ".repeat(5_000);
    let beginning: String = page.chars().take(QUERY_CHARS_MAX).collect();
    assert_eq!(search(&page, &facts()), search(&beginning, &facts()));
    assert_eq!(
        search(&(" ".repeat(QUERY_CHARS_MAX) + "snapshot"), &facts()),
        search("snapshot", &facts())
    );
}

#[test]
fn each_row_of_further_words_belongs_to_a_topic() {
    let hits = |words| Vec::from_iter(search(words, &facts()).iter().map(lesson));
    for (address, words) in texts::IN_THE_PAPER.into_iter().chain(texts::IN_THE_TRADE) {
        assert!(
            hits(words.now()).contains(&address.replace(' ', "_")),
            "{address}"
        );
    }
}

#[test]
fn results_stay_while_a_word_is_being_typed() {
    let question = "why does a leader step down without a majority";
    for end in "why does a leader".len()..question.len() {
        assert_ne!(search(&question[..end], &facts()), [], "{}", &question[..end]);
    }
}

#[test]
fn basic_question_has_its_answer_first() {
    for (question, first) in [
        ("what is a term?", "glossary/term"),
        ("why do I need a majority", "glossary/majority"),
        ("how do I add a server", "tour/members"),
        (
            "can raft tolerate byzantine or malicious servers",
            "glossary/failure_model",
        ),
        ("which databases use raft", "glossary/uses_of_raft"),
    ] {
        assert_eq!(lesson(&search(question, &facts())[0]), first, "{question}");
    }
}

/// Returns the first result that is no command.
fn first_topic(typed: &str, topics: &[Topic]) -> Option<Hit> {
    let hits = super::super::search(typed, &facts(), topics);
    hits.into_iter().find(|hit| !lesson(hit).is_empty())
}

#[test]
fn unknown_words_do_not_cancel_a_word_of_the_glossary() {
    for language in [Language::English, Language::German] {
        set_language(language);
        let topics = all_topics();
        for word in GLOSSARY {
            let called = word.called(language);
            for typed in [format!("define {called}"), format!("qwfp {called} zxcv blorp")] {
                let first = first_topic(&typed, &topics).map(|hit| hit.choice);
                assert_eq!(first, Some(Choice::Word(word.name)), "{typed}");
            }
        }
    }
}

#[test]
fn unknown_words_do_not_cancel_a_word_of_the_paper_or_a_synonym() {
    for (typed, expected) in [
        ("how is matchIndex updated", "glossary/matchindex"),
        ("define quorum", "glossary/majority"),
        ("define compaction", "tour/snapshots"),
        ("define linearizable", "tour/reading"),
    ] {
        let found = Vec::from_iter(search(typed, &facts()).iter().take(2).map(lesson));
        assert!(found.contains(&expected.to_owned()), "{typed}: {found:?}");
    }
}

#[test]
fn plural_finds_its_singular_before_other_words_of_the_glossary() {
    for word in GLOSSARY.iter().filter(|word| !word.name.ends_with('s')) {
        let plural = match word.name.strip_suffix('y') {
            Some(stem) => format!("{stem}ies"),
            None => format!("{}s", word.name),
        };
        if word.called(Language::English) == word.name {
            let first = choices(&plural)
                .into_iter()
                .find(|choice| matches!(choice, Choice::Word(_)));
            assert_eq!(first, Some(Choice::Word(word.name)), "{plural}");
        }
    }
}

/// Calls `check` with each built-in `faq` line's question, and the sentence that answers it.
fn for_each_listed_question(mut check: impl FnMut(&Caption, &Caption)) {
    let chapters = (0..TOUR.len()).filter_map(tour::chapter);
    let mut answers = Vec::from_iter(
        chapters
            .flat_map(|chapter| chapter.stops)
            .map(|stop| (stop.faq, stop.caption)),
    );
    answers.extend(cards().iter().map(|card| (card.faq.clone(), card.why.clone())));
    let challenges = (0..CHALLENGES.len()).filter_map(challenge::built_in);
    answers.extend(challenges.filter_map(|challenge| Some((challenge.faq, challenge.learned?))));
    for (faq, answer) in &answers {
        for question in faq {
            check(question, answer);
        }
    }
}

#[test]
fn listed_question_shows_its_answer_among_the_first_three_in_each_language() {
    assert!(cards().iter().all(|card| !card.faq.is_empty()));
    let mut missed = Vec::new();
    for language in [Language::English, Language::German] {
        set_language(language);
        let topics = all_topics();
        for_each_listed_question(|question, answer| {
            let hits = super::super::search(&question.plain(language), &facts(), &topics);
            if hits.iter().take(3).all(|hit| hit.help != answer.plain(language)) {
                missed.push(question.plain(language));
            }
        });
    }
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn question_in_a_users_lesson_opens_its_stop() {
    let text = "chapter: mine\ntitle: Mine\nsummary: Mine.\nstop: one\nsay: One.\n\
                stop: two\nsay: Two.\nfaq: Is this on the midterm paper?";
    let mut topics = all_topics();
    topics.extend(own_lesson(text));
    let hit = first_topic("midterm", &topics).unwrap();
    let link = LessonLink {
        text: text.to_owned(),
        stop: Some("two".to_owned()),
    };
    assert_eq!(hit.choice, Choice::Lesson(link.to_fragment().unwrap()));
    assert_eq!(hit.help, "Two.");
}

#[test]
fn challenge_is_not_first_just_because_its_task_has_the_words() {
    for typed in [
        "can the client send a command to any node",
        "how many links can be cut",
        "how many seconds does the client wait for an answer",
        "does the leader copy an entry to all nodes",
        "can a running node be stopped",
    ] {
        let first = lesson(&search(typed, &facts())[0]);
        assert!(!first.starts_with("challenge/"), "{typed}: {first}");
    }
}
