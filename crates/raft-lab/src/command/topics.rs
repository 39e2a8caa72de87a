//! The chapters, cards and challenges as the command palette searches them.

use crate::command::Command;
use crate::i18n::{self, language};
use crate::modes::LISTED;
use crate::modes::challenge::{self, CHALLENGES};
use crate::modes::chapter::tour;
use raft_lessons::{Caption, Card, Piece, TOUR};

/// A lesson, with its texts in the page's language.
pub struct Topic {
    /// The command that opens the list with this lesson.
    pub section: Command,
    /// Without the `#`.
    pub address: String,
    pub title: String,
    pub summary: String,
    /// The name in the address, and the terms that the lesson is about.
    pub keywords: String,
}

impl Topic {
    fn new(section: Command, [directory, name]: [&str; 2], [title, summary]: [&Caption; 2]) -> Self {
        Self {
            section,
            address: format!("{directory}/{name}"),
            title: title.plain(language()),
            summary: summary.plain(language()),
            keywords: name.to_owned(),
        }
    }

    fn add_term(&mut self, english: &str, translated: &str) {
        self.keywords += &format!(" {english} {translated}");
    }
}

/// Returns the chapters that have been fetched, these cards, and the challenges.
pub fn topics(cards: &[Card]) -> Vec<Topic> {
    let mut topics = Vec::new();
    for chapter in (0..TOUR.len()).filter_map(tour::chapter) {
        let mut topic = Topic::new(
            Command::Tour,
            ["tour", &chapter.name],
            [&chapter.title, &chapter.summary],
        );
        for stop in &chapter.stops {
            for piece in stop.caption.pieces(language()) {
                if let Piece::Word { shown, word } = piece {
                    topic.add_term(word, shown);
                }
            }
        }
        topics.push(topic);
    }
    for Card { chapter, breaks, .. } in cards {
        let mut topic = Topic::new(
            Command::Gallery,
            ["gallery", &chapter.name],
            [&chapter.title, &chapter.summary],
        );
        if let Some(invariant) = *breaks {
            topic.add_term(invariant.name(), i18n::invariant_name(invariant));
        }
        topics.push(topic);
    }
    topics.extend(LISTED.map(|listing| Topic {
        section: Command::Challenges,
        address: listing.address.to_owned(),
        title: listing.title.into(),
        summary: listing.summary.into(),
        keywords: listing.keywords.to_owned(),
    }));
    for challenge in (0..CHALLENGES.len()).filter_map(challenge::built_in) {
        let texts = [&challenge.title, &challenge.task];
        topics.push(Topic::new(
            Command::Challenges,
            ["challenge", &challenge.name],
            texts,
        ));
    }
    topics
}
