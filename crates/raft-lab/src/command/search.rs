//! Search of the command palette: it finds commands, nodes, links, lessons and the words of the glossary.

mod ranking;
mod terms;
pub(super) mod texts;

pub(super) use ranking::Document;

use crate::Selection;
use crate::command::topics::Topic;
use crate::command::{Command, Facts, TABLE};
use crate::texts::{SELECT_CLIENT, select_link, select_node};
use raft_sim::{NodeId, node_name};
use texts::SYNONYMS;

/// Maximum number of results for one or more words.
const RESULTS_MAX: usize = 40;
/// Maximum number of topics that are found by their sentences.
const ANSWERS_MAX: usize = 8;
/// The rest of a longer text is ignored.
const QUERY_CHARS_MAX: usize = 200;

/// A command, node, link, lesson or word that matches the search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hit {
    pub choice: Choice,
    pub label: String,
    pub help: String,
    /// The first shortcut, using the browser's key name.
    pub key: Option<&'static str>,
    /// `true` if the result can currently be chosen.
    pub available: bool,
}

/// Action that a result triggers when the user chooses it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Choice {
    Command(Command),
    Select(Selection),
    /// Open the glossary at the word with this name.
    Word(&'static str),
    /// Open the lesson, the step or the rule with this address.
    Lesson(String),
}

/// A result's group, `true` if it comes late in that group, and its rank.
type Order = (u8, bool, u8);

/// Finds the commands, nodes and links that match all searched words. Matches at the start of words in the
/// name or its synonyms come first, then other matches in the name, then matches in the description. Within
/// each of these three groups, available results come first. Topics follow the second group. An empty search lists
/// every command, and only those.
pub fn search(typed: &str, facts: &Facts, topics: &[Topic]) -> Vec<Hit> {
    let typed = typed.trim_start();
    let typed = (typed.char_indices().nth(QUERY_CHARS_MAX)).map_or(typed, |(end, _)| &typed[..end]);
    let wanted = folded(typed);
    let words: Vec<&str> = wanted
        .trim_end()
        .trim_end_matches('?')
        .split_whitespace()
        .collect();
    let mut found: Vec<(Order, Hit)> = Vec::new();
    let mut offer = |mut hit: Hit| {
        let synonyms = SYNONYMS
            .iter()
            .find(|(command, _)| hit.choice == Choice::Command(*command));
        let synonyms = synonyms.map_or("", |(_, synonyms)| synonyms.now());
        if let Some(rank) = rank(&words, &folded(&hit.label), synonyms, &hit.help) {
            let order = (rank.saturating_sub(RANK_STRONG_MATCH), !hit.available, rank);
            // A command that falls to the leader can be chosen, but does not outrank one that needs no selection.
            hit.available |= matches!(hit.choice, Choice::Command(command) if command.falls_to_leader(facts));
            found.push((order, hit));
        }
    };
    for entry in TABLE {
        // The palette does not list itself or the command that closes it.
        if matches!(entry.command, Command::Escape | Command::Palette) {
            continue;
        }
        offer(Hit {
            choice: Choice::Command(entry.command),
            label: entry.label().into(),
            help: entry.help().now().to_owned(),
            key: entry.keys.first().copied(),
            available: entry.command.available(facts),
        });
    }
    let mut select = |selection, label: String| {
        offer(Hit {
            choice: Choice::Select(selection),
            label,
            help: String::new(),
            key: None,
            available: true,
        });
    };
    for a in (1..=facts.nodes).map(NodeId) {
        select(Selection::Node(a), select_node(node_name(a)));
    }
    select(Selection::Client, SELECT_CLIENT.into());
    for a in (1..=facts.nodes).map(NodeId) {
        for b in (a.0 + 1..=facts.nodes).map(NodeId) {
            select(Selection::Link(a, b), select_link(node_name(a), node_name(b)));
        }
    }
    offer_topics(typed, &words, facts, topics, &mut found);
    if words.is_empty() {
        found.retain(|(_, hit)| matches!(hit.choice, Choice::Command(_)));
    }
    found.sort_by_key(|(rank, _)| *rank);
    let count = if words.is_empty() {
        found.len()
    } else {
        RESULTS_MAX
    };
    found.into_iter().map(|(_, hit)| hit).take(count).collect()
}

/// Rank of the worst matches in the first group of [`search`]. Better matches have smaller ranks.
const RANK_STRONG_MATCH: u8 = 3;
/// Rank of the other matches in the name.
const RANK_IN_NAME: u8 = 4;

/// Adds the topics whose title has the words, and then those that answer them best.
fn offer_topics(typed: &str, words: &[&str], facts: &Facts, topics: &[Topic], found: &mut Vec<(Order, Hit)>) {
    let mut offer = |order, topic: &Topic, sentence: usize| {
        let (choice, help) = topic.sentences[sentence].clone();
        let label = format!("{}: {}", topic.section.label(), topic.title);
        let (key, available) = (None, topic.section.available(facts));
        found.push((
            order,
            Hit {
                choice,
                label,
                help,
                key,
                available,
            },
        ));
    };
    // "What is a term?" asks for a title.
    let meaningful = terms::terms(typed);
    let by_title = |topic: &Topic| {
        let is_asked_for = topic.section == Command::Glossary && meaningful == terms::terms(&topic.title);
        is_asked_for
            .then_some(0)
            .or_else(|| rank(words, &folded(&topic.title), &folded(&topic.keywords), ""))
    };
    for topic in topics {
        // Lessons keep their order, so the chapter about a subject comes before its card and its challenge.
        let last = if topic.section == Command::Glossary {
            RANK_IN_NAME + 1
        } else {
            u8::MAX
        };
        if let Some(rank) = by_title(topic) {
            offer(
                (RANK_IN_NAME - RANK_STRONG_MATCH, true, last.saturating_add(rank)),
                topic,
                0,
            );
        }
    }
    let documents = Vec::from_iter(topics.iter().map(|topic| &topic.document));
    let is_general = words.contains(&"raft") && meaningful.is_empty();
    let mut answers = ranking::matches(if is_general { &texts::ABOUT_RAFT } else { typed }, &documents);
    // A word that is still being typed must not take the results away.
    if let Some((finished, last)) = typed.rsplit_once(' ').filter(|_| answers.is_empty()) {
        let mut sentences = topics.iter().flat_map(|topic| &topic.sentences);
        if sentences.any(|(_, text)| text.split(' ').any(|word| word.starts_with(last))) {
            answers = ranking::matches(finished, &documents);
        }
    }
    answers.retain(|answer| by_title(&topics[answer.document]).is_none());
    answers.sort_by(|a, b| {
        b.is_definition
            .cmp(&a.is_definition)
            .then(b.score.total_cmp(&a.score))
    });
    // A task has the words of a question by chance, so a challenge is first only if it lists the question.
    let explains =
        |answer: &ranking::Match| answer.is_listed || topics[answer.document].section != Command::Challenges;
    if let Some(first) = answers.iter().position(explains) {
        answers[..=first].rotate_right(1);
    }
    // A description has the words of a whole question only by chance.
    let group = if words.len() > 2 {
        RANK_IN_NAME - RANK_STRONG_MATCH
    } else {
        u8::MAX
    };
    for answer in answers.iter().take(ANSWERS_MAX) {
        offer((group, true, u8::MAX), &topics[answer.document], answer.sentence);
    }
}

fn rank(words: &[&str], label: &str, synonyms: &str, help: &str) -> Option<u8> {
    let whole = words.join(" ");
    let has_word_prefix = |text: &str, word: &str| {
        (text.split([' ', '\u{2013}']).chain(text.split(' '))).any(|part| part.starts_with(word))
    };
    let in_label = |word: &&str| label.contains(*word);
    if label == whole {
        Some(0)
    } else if label.starts_with(&whole) {
        Some(1)
    } else if words.iter().all(|word| has_word_prefix(label, word)) {
        Some(2)
    } else if words
        .iter()
        .all(|word| has_word_prefix(label, word) || has_word_prefix(synonyms, word))
    {
        Some(RANK_STRONG_MATCH)
    } else if words.iter().all(in_label) {
        Some(RANK_IN_NAME)
    } else {
        let help = folded(help);
        let found = |word: &&str| in_label(word) || help.contains(*word);
        words.iter().all(found).then_some(5)
    }
}

/// Converts a text to lower case, and hyphens to dashes, because the names of links contain dashes.
fn folded(text: &str) -> String {
    text.to_lowercase().replace('-', "\u{2013}")
}

#[cfg(test)]
mod tests {
    mod questions;

    use super::*;
    use crate::command::topics::topics;
    use crate::modes::card::tests::cards;
    use raft_lessons::GLOSSARY;
    use raft_narration::i18n::language;
    use std::rc::Rc;

    thread_local! {
        static TOPICS: Vec<Topic> = all_topics();
    }

    fn all_topics() -> Vec<Topic> {
        topics(&cards().into_iter().map(Rc::unwrap_or_clone).collect::<Vec<_>>())
    }

    fn search(words: &str, facts: &Facts) -> Vec<Hit> {
        TOPICS.with(|topics| super::search(words, facts, topics))
    }

    fn facts() -> Facts {
        Facts {
            nodes: 5,
            ..Facts::default()
        }
    }

    #[test]
    fn command_search_lists_name_matches_before_description_matches() {
        let hits = search("seed", &facts());
        assert_eq!(hits[0].choice, Choice::Command(Command::NewSeed));
        let hits = search("cut wall", &facts());
        assert_eq!(hits[0].choice, Choice::Command(Command::Partition));
    }

    #[test]
    fn command_search_can_select_nodes_and_links() {
        let choice = |words| search(words, &facts()).first().map(|hit| hit.choice.clone());
        assert_eq!(choice("node b"), Some(Choice::Select(Selection::Node(NodeId(2)))));
        assert_eq!(
            choice("Link a-c"),
            Some(Choice::Select(Selection::Link(NodeId(1), NodeId(3))))
        );
        let eighth = Choice::Select(Selection::Node(NodeId(8)));
        assert!(search("node h", &facts()).iter().all(|hit| hit.choice != eighth));
    }

    #[test]
    fn available_commands_come_first_among_equal_matches() {
        let hits = search("", &facts());
        assert!(hits.iter().map(|hit| !hit.available).is_sorted());
        let mut hits = search("re", &facts());
        hits.retain(|hit| matches!(hit.choice, Choice::Command(_)));
        let has_name_match = |hit: &&Hit| folded(&hit.label).split(' ').any(|part| part.starts_with("re"));
        let count = hits.iter().filter(has_name_match).count();
        assert!(hits[..count].iter().map(|hit| !hit.available).is_sorted());
    }

    #[test]
    fn empty_search_lists_every_command_with_its_key() {
        let hits = search("", &facts());
        let is_listed = |command| !matches!(command, Command::Escape | Command::Palette);
        for entry in TABLE.iter().filter(|entry| is_listed(entry.command)) {
            let hit = hits
                .iter()
                .find(|hit| hit.choice == Choice::Command(entry.command));
            assert_eq!(hit.expect(entry.name).key, entry.keys.first().copied());
        }
        assert_eq!(hits.len(), TABLE.len() - 2);
    }

    #[test]
    fn words_of_an_outage_report_find_its_fault_first() {
        for (words, choice) in [
            ("GC pause", Choice::Command(Command::PauseNode)),
            ("slow disk", Choice::Command(Command::SlowDisk)),
            ("two data centers", Choice::Command(Command::SplitNetwork)),
            ("two data centres", Choice::Command(Command::SplitNetwork)),
        ] {
            assert_eq!(search(words, &facts())[0].choice, choice, "{words}");
        }
        assert_eq!(
            search("Cloudflare", &facts())[0].label,
            "Tour: When only some links fail"
        );
    }

    /// Tests words that people type if they do not know the name of a command.
    #[test]
    fn common_search_words_find_the_expected_command_first() {
        for (words, name) in [
            ("drop", "drop-message"),
            ("delay", "delay-message"),
            // Without a selected node, `stop` is not available.
            ("stop", "stop-leader"),
            ("kill", "stop"),
            ("pause", "play"),
            ("play", "play"),
            ("slow", "slower"),
            ("cut", "partition"),
            ("wall", "partition"),
            ("heal", "mend-all"),
            ("wan", "preset-wan"),
            ("latency", "settings"),
            ("language", "language"),
            ("dark", "theme"),
            ("help", "keys"),
            ("legend", "legend"),
            ("symbols", "legend"),
            ("link", "copy-link"),
            ("save", "save"),
            ("export", "save"),
            ("load", "open"),
            ("share", "share"),
            ("seed", "new-seed"),
            ("reset", "reset"),
            ("pre-vote", "what-if-pre-vote"),
            ("split", "split-network"),
            ("split vote", "split-vote"),
            ("compare", "compare"),
            ("branch", "branches"),
            ("previous run", "previous-branch"),
            ("snapshot", "take-snapshot"),
            ("why", "ask-why"),
            ("glossary", "glossary"),
            ("figure 7", "logs"),
            ("exam", "logs"),
            ("arise", "logs"),
            ("possible", "logs"),
            ("valid", "logs"),
            ("Who can win?", "logs"),
            ("Which entries are safe?", "logs"),
            ("How could these logs arise?", "logs"),
            ("longest log", "rules"),
            ("counterexample", "rules"),
            ("save picture", "save-png"),
            ("dark mode", "theme"),
        ] {
            let mut facts = facts();
            (facts.branched, facts.member.has_leader) = (true, true);
            let first = search(words, &facts).into_iter().next().unwrap();
            let found = match first.choice {
                Choice::Command(command) => command.name(),
                Choice::Select(_) | Choice::Word(_) | Choice::Lesson(_) => "",
            };
            assert_eq!(found, name, "{words}: {}", first.label);
        }
    }

    #[test]
    fn search_finds_every_word_of_the_glossary() {
        for word in GLOSSARY {
            let found = search(word.called(language()), &facts());
            let means = word.means(language());
            assert!(
                found.iter().any(|hit| hit.help.starts_with(means)),
                "{}",
                word.name
            );
        }
        assert_eq!(search("nextIndex", &facts())[0].label, "Glossary: nextIndex");
    }

    #[test]
    fn first_result_of_a_question_shows_the_answer() {
        for (typed, answer) in [
            (
                "How does lastLogIndex differ from prevLogIndex?",
                "prevLogIndex is in",
            ),
            (
                "Does a stopped node still count for the majority?",
                "still counts",
            ),
            ("stopped majority", "still counts"),
            ("Must commitIndex be saved?", "need not be saved"),
            ("commitIndex saved", "need not be saved"),
            ("is commitIndex persisted", "need not be saved"),
            ("persistent", "written to disk"),
            ("How can a node skip a term?", "skips their terms"),
            ("skip term", "skips their terms"),
        ] {
            let first = search(typed, &facts()).into_iter().next().expect(typed);
            assert!(first.help.contains(answer), "{typed}: {}", first.label);
        }
    }

    fn choices(words: &str) -> Vec<Choice> {
        search(words, &facts())
            .into_iter()
            .map(|hit| hit.choice)
            .collect()
    }

    #[test]
    fn search_finds_every_lesson_by_its_title() {
        TOPICS.with(|topics| {
            for Topic { title, sentences, .. } in topics {
                assert!(choices(title).contains(&sentences[0].0), "{title}");
            }
        });
    }

    #[test]
    fn terms_of_the_paper_find_their_definitions_and_lessons() {
        let lesson = |address: &str| Choice::Lesson(address.to_owned());
        let figure = ["tour/figure-8", "gallery/figure-8", "challenge/figure-8"];
        assert_eq!(choices("figure 8")[..3], figure.map(lesson));
        for (typed, word) in [
            ("Log Matching", "log matching"),
            ("Leader Completeness", "leader completeness"),
            ("lastLogIndex", "lastlogindex"),
            ("split brain", "split brain"),
        ] {
            assert_eq!(choices(typed)[0], Choice::Word(word));
        }
        assert!(choices("Log Matching").contains(&lesson("gallery/no-previous")));
        assert!(choices("matchIndex").contains(&lesson("tour/repair/match-index")));
        assert!(choices("logs")[..2].contains(&Choice::Command(Command::Logs)));
        assert!(choices("server").contains(&Choice::Word("node")));
        assert_eq!(choices("replica")[0], Choice::Word("node"));
    }

    /// The Share dialog promises this.
    #[test]
    fn search_for_save_finds_the_recording_the_test_the_svg_and_the_clip() {
        let found = search(
            "save",
            &Facts {
                has_metrics: true,
                can_record_clips: true,
                ..facts()
            },
        );
        assert_eq!(found[0].choice, Choice::Command(Command::Save));
        for command in [
            Command::Save,
            Command::SaveTest,
            Command::SaveSvg,
            Command::SaveClip,
        ] {
            let choice = Choice::Command(command);
            assert!(found.iter().any(|hit| hit.choice == choice), "{command:?}");
        }
    }

    #[test]
    fn search_for_legend_does_not_find_keyboard_shortcuts() {
        let found = search("legend", &facts());
        let keys = Choice::Command(Command::Keys);
        assert!(found.iter().all(|hit| hit.choice != keys));
    }

    #[test]
    fn every_search_synonym_belongs_to_a_listed_command() {
        for (command, synonyms) in SYNONYMS {
            assert_eq!(command.entry().command, command, "{}", synonyms.now());
        }
    }
}
