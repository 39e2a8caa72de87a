//! What the search can find besides commands: the glossary, the rules and the lessons, each with its sentences.

use crate::command::Command;
use crate::command::search::texts::{IN_THE_PAPER, IN_THE_TRADE, WORD_SYNONYMS};
use crate::command::search::{Choice, Document};
use crate::modes::LISTED;
use crate::modes::challenge::{self, CHALLENGES};
use crate::modes::chapter::tour;
use raft_lessons::{Caption, Card, Challenge, Chapter, GLOSSARY, LessonLink, TOUR};
use raft_narration::format::sentence;
use raft_narration::i18n::{self, Language, Text, language};
use raft_narration::story::rules::prepared::PREPARED_EDITS;
use raft_sim::edits::RuleName;
use raft_sim::story::rule_title;

/// Its texts are in the page's language.
pub struct Topic {
    /// The command that opens the list with this topic.
    pub(super) section: Command,
    pub(super) title: String,
    /// Further names, such as the one in its address and those of the paper.
    pub(super) keywords: String,
    /// Each with the place that says it. The first one sums up the topic, and leads to its beginning.
    pub(super) sentences: Vec<(Choice, String)>,
    pub(super) document: Document,
}

/// A sentence, with the place that says it and the questions that it answers.
struct Sentence {
    place: Choice,
    text: String,
    questions: Vec<String>,
}

impl Topic {
    /// `address` is that of the topic itself, without the `#`.
    fn new(
        section: Command,
        address: &str,
        title: String,
        keywords: String,
        sentences: Vec<Sentence>,
    ) -> Self {
        let words = |table: &[(&str, Text)]| {
            let row = table.iter().find(|(other, _)| *other == address);
            row.map_or("", |(_, words)| words.now())
        };
        let keywords = keywords + " " + words(&IN_THE_PAPER);
        let heading = format!("{title} {keywords} {}", words(&IN_THE_TRADE));
        // A chapter explains its topic. A card shows one bug, a rule is code, and a challenge only sets a task.
        let weight = match section {
            Command::Tour => 1.15,
            Command::Cards | Command::Rules | Command::Challenges => 0.9,
            _ => 1.1,
        };
        let name = if section == Command::Glossary { &title } else { "" };
        let mut document = Document::new(&heading, name, words(&IN_THE_PAPER), weight);
        for (index, sentence) in sentences.iter().enumerate() {
            document.add_sentence(index, &sentence.text, &sentence.questions);
        }
        Self {
            section,
            title,
            keywords,
            sentences: sentences.into_iter().map(|one| (one.place, one.text)).collect(),
            document,
        }
    }
}

/// Returns the topics that need no download.
pub fn words_and_rules() -> Vec<Topic> {
    let mut topics = Vec::new();
    for word in GLOSSARY {
        let called = word.called(language());
        let synonyms = WORD_SYNONYMS.iter().find(|(name, _)| *name == word.name);
        let english = Some(word.called(Language::English)).filter(|english| *english != called);
        let keywords = format!(
            "{} {}",
            english.unwrap_or_default(),
            synonyms.map_or("", |(_, words)| words.now())
        );
        let text = format!(
            "{} {}",
            word.means(language()),
            word.details(language()).unwrap_or_default()
        );
        let sentences = vec![Sentence {
            place: Choice::Word(word.name),
            text: text.trim_end().to_owned(),
            questions: Vec::new(),
        }];
        let address = format!("glossary/{}", word.name);
        topics.push(Topic::new(
            Command::Glossary,
            &address,
            called.to_owned(),
            keywords,
            sentences,
        ));
    }
    for rule in RuleName::ALL {
        let address = format!("rules/{}", rule.name());
        let mut sentences = vec![at(&address, rule.paper_text().to_owned())];
        for edit in PREPARED_EDITS.iter().filter(|edit| edit.rule == rule) {
            sentences.push(at(&address, edit.question.into()));
        }
        let title = rule_title(language(), rule).to_owned();
        topics.push(Topic::new(
            Command::Rules,
            &address,
            title,
            String::new(),
            sentences,
        ));
    }
    topics
}

/// Returns [`words_and_rules`], the chapters that have been fetched, these cards, and the challenges.
pub fn topics(cards: &[Card]) -> Vec<Topic> {
    let mut topics = words_and_rules();
    for chapter in (0..TOUR.len()).filter_map(tour::chapter) {
        let address = format!("tour/{}", chapter.name);
        topics.push(of_chapter(&address, "/", chapter));
    }
    for card in cards {
        let (address, chapter) = (format!("gallery/{}", card.name), &card.chapter);
        let mut sentences = sentences(&address, "/", chapter);
        let end = format!("{address}/{}", chapter.stops.last().map_or("", |stop| &stop.name));
        sentences.insert(1, caption_at(&end, &card.why, &card.faq));
        sentences.push(at(&address, sentence(card.off.says(language()))));
        let keywords = format!("{} {}", card.name, card.breaks.map_or("", i18n::invariant_name));
        topics.push(Topic::new(
            Command::Cards,
            &address,
            chapter.title.plain(language()),
            keywords,
            sentences,
        ));
    }
    for listing in LISTED {
        let (address, keywords) = (listing.address, listing.keywords.to_owned());
        let sentences = vec![at(address, listing.summary.into())];
        topics.push(Topic::new(
            Command::Challenges,
            address,
            listing.title.into(),
            keywords,
            sentences,
        ));
    }
    for challenge in (0..CHALLENGES.len()).filter_map(challenge::built_in) {
        let address = format!("challenge/{}", challenge.name);
        topics.push(of_challenge(&address, challenge));
    }
    topics
}

/// Returns the topic of a lesson that a user has written, unless it is too long for an address.
pub fn own_lesson(text: &str) -> Option<Topic> {
    let link = LessonLink {
        text: text.to_owned(),
        stop: None,
    };
    let address = link.to_fragment().ok()?;
    let Ok(chapter) = Chapter::parse(text) else {
        return Some(of_challenge(&address, Challenge::parse(text).ok()?));
    };
    let separator = "&stop=";
    let fits = |name: &str| address.len() + separator.len() + name.len() <= LessonLink::LETTERS_MAX;
    (chapter.stops.iter().all(|stop| fits(&stop.name))).then(|| of_chapter(&address, separator, chapter))
}

fn of_chapter(address: &str, separator: &str, chapter: Chapter) -> Topic {
    let sentences = sentences(address, separator, &chapter);
    let title = chapter.title.plain(language());
    Topic::new(Command::Tour, address, title, chapter.name, sentences)
}

fn of_challenge(address: &str, challenge: Challenge) -> Topic {
    // What it teaches may give the solution away, so it is shown only if it answers questions.
    let sentences = match challenge.learned.as_ref().filter(|_| !challenge.faq.is_empty()) {
        Some(learned) => vec![
            caption_at(address, &challenge.task, &[]),
            caption_at(address, learned, &challenge.faq),
        ],
        None => vec![caption_at(address, &challenge.task, &challenge.faq)],
    };
    let title = challenge.title.plain(language());
    Topic::new(Command::Challenges, address, title, challenge.name, sentences)
}

fn at(address: &str, text: String) -> Sentence {
    Sentence {
        place: Choice::Lesson(address.to_owned()),
        text,
        questions: Vec::new(),
    }
}

fn caption_at(address: &str, caption: &Caption, faq: &[Caption]) -> Sentence {
    let questions = faq.iter().map(|question| question.plain(language()));
    Sentence {
        questions: questions.collect(),
        ..at(address, caption.plain(language()))
    }
}

/// The address of a stop is that of its chapter, the separator, and its name.
fn sentences(address: &str, separator: &str, chapter: &Chapter) -> Vec<Sentence> {
    let mut sentences = vec![caption_at(address, &chapter.summary, &chapter.faq)];
    for stop in &chapter.stops {
        let question = stop.predict.as_ref().map(|prediction| &prediction.question);
        let task = stop.exercise.as_ref().map(|exercise| &exercise.task);
        let address = format!("{address}{separator}{}", stop.name);
        sentences.push(caption_at(&address, &stop.caption, &stop.faq));
        for caption in [stop.done.as_ref(), question, task].into_iter().flatten() {
            sentences.push(caption_at(&address, caption, &[]));
        }
    }
    sentences
}
