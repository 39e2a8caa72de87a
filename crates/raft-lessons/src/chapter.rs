//! A chapter after parsing. `parse.rs` creates it, and `guide.rs` plays it.

use crate::action::LessonAction;
use crate::board::{Detail, Note};
use crate::condition::Condition;
use crate::decision::StepChoice;
use crate::look::Look;
use crate::node_ref::NodeRef;
use crate::sign::Sign;
use crate::start::Start;
use raft_sim::story::Language;
use raft_sim::{Recording, Settings};

/// A chapter of the tour: up to [`Chapter::STOPS_MAX`] tour stops that use the same cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// The name in links: lowercase letters, digits and `-`.
    pub name: String,
    /// The title, as the page shows it.
    pub title: Caption,
    /// A summary in one sentence.
    pub summary: Caption,
    /// The questions that the summary answers, as a learner would ask them.
    pub faq: Vec<Caption>,
    /// The settings of the simulated cluster.
    pub settings: Settings,
    /// The seed for the random numbers of the run.
    pub seed: u64,
    /// The logs and the Raft with which the run begins.
    pub start: Start,
    /// A recorded run to replay in this chapter, if any.
    pub recording: Option<Recording>,
    /// The slowdown of the cluster compared to real time: 50 for a speed of 1/50.
    pub slowness: u32,
    /// The tour stops in order, at least one.
    pub stops: Vec<Stop>,
}

/// A tour stop, which is a step of a chapter: a caption, actions, and the condition that completes it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stop {
    /// The name in links, unique within the chapter.
    pub name: String,
    /// The number of the first line of this tour stop in the file, from 1.
    pub line: usize,
    /// The text that the page shows until the `wait` condition is true.
    pub caption: Caption,
    /// The questions that the caption answers, as a learner would ask them.
    pub faq: Vec<Caption>,
    /// What the caption claims about the cluster. [`autoplay`](crate::autoplay) checks it.
    pub claims: Vec<Claim>,
    /// Whether this tour stop replaces the run by a new one, which begins as the chapter did.
    pub starts_over: bool,
    pub(crate) preparations: Vec<Preparation>,
    /// Names that `call` lines give to nodes, such as `old` for the current leader. The nodes are chosen
    /// before the first action of this tour stop runs.
    pub called: Vec<(String, NodeRef)>,
    /// The actions that run when the tour reaches this stop.
    pub actions: Vec<LessonAction>,
    /// The condition that completes this tour stop. Without one, the simulation is paused while people read.
    pub wait: Option<Condition>,
    pub(crate) step: StepChoice,
    /// The text that replaces `caption` once the `wait` condition is true.
    pub done: Option<Caption>,
    /// The parts of the stage to highlight. If there are any, all other parts fade.
    pub look: Vec<Look>,
    /// The parts that the camera zooms to. If there are none, the camera shows the whole stage.
    pub zoom: Vec<Look>,
    /// Outlines around groups of nodes, at most [`Stop::LOOPS_MAX`]. The first one is drawn solid, the others
    /// dashed.
    pub loops: Vec<Loop>,
    /// The notes that the log board shows when this tour stop has ended.
    pub notes: Vec<Note>,
    /// The details that the page draws.
    pub details: Vec<Detail>,
    /// The signs that the page leaves out, including those that earlier tour stops have hidden.
    pub hidden: Vec<Sign>,
    /// The slowdown during this tour stop, if it differs from the chapter's.
    pub slowness: Option<u32>,
    /// A question about what will happen at this tour stop.
    pub predict: Option<Prediction>,
    /// A task that a person solves by acting on the cluster.
    pub exercise: Option<Exercise>,
}

/// A `prepare` line, which happens at once, before its tour stop is shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Preparation {
    Act(LessonAction),
    Wait(Condition),
}

/// What the sentence of a tour stop says about the cluster: an `always` or `finally` line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claim {
    /// What must be true.
    pub condition: Condition,
    /// Whether it must be true at every moment of the tour stop, or only at its end.
    pub is_always: bool,
}

/// An outline around a group of nodes, such as a majority.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loop {
    /// The label of the group.
    pub text: Caption,
    /// The nodes inside the outline. At least one.
    pub members: Vec<NodeRef>,
}

/// A question about what will happen in the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prediction {
    /// The text of the question.
    pub question: Caption,
    /// The possible answers, each with a condition. The conditions are checked when the tour stop has ended:
    /// the first answer whose condition is true is the right one.
    pub answers: Vec<(Caption, Condition)>,
}

/// An exercise: a task that a person solves by acting on the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exercise {
    /// Tells the person what to do.
    pub task: Caption,
    /// The condition that the person must reach.
    pub until: Condition,
    /// A hint, shown on request.
    pub hint: Option<Caption>,
    /// The actions that solve the exercise, for the button "Show me" and for [`autoplay`](crate::autoplay).
    pub shown: Vec<LessonAction>,
}

/// A text in English, and in German if it is translated.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Caption {
    english: String,
    german: Option<String>,
}

/// A part of a caption.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Piece<'a> {
    /// Plain text.
    Plain(&'a str),
    /// A word with a link to the glossary.
    Word {
        /// The visible text.
        shown: &'a str,
        /// The name of the glossary entry.
        word: &'a str,
    },
}

impl Stop {
    /// Maximum number of outlines at a tour stop. More would be hard to tell apart.
    pub const LOOPS_MAX: usize = 3;
    /// Maximum number of notes at a tour stop. The log board has two lines for those that do not fit in a row.
    pub(crate) const NOTES_MAX: usize = 2;

    /// Returns the text to show. Pass `true` as `done` if the `wait` condition is already true.
    #[must_use]
    pub fn says(&self, done: bool) -> &Caption {
        self.done.as_ref().filter(|_| done).unwrap_or(&self.caption)
    }
}

impl Chapter {
    /// Maximum number of tour stops in a chapter.
    pub const STOPS_MAX: usize = 16;

    /// Returns the index of the tour stop with this name.
    #[must_use]
    pub fn stop(&self, name: &str) -> Option<usize> {
        self.stops.iter().position(|stop| stop.name == name)
    }

    /// Returns the index of the first tour stop whose text links to this glossary entry.
    #[must_use]
    pub fn first_with(&self, word: &str) -> Option<usize> {
        let marks = |caption: &Caption| {
            let pieces = caption.pieces(Language::English);
            pieces
                .iter()
                .any(|piece| matches!(piece, Piece::Word { word: marked, .. } if *marked == word))
        };
        self.stops
            .iter()
            .position(|stop| marks(&stop.caption) || stop.done.iter().any(marks))
    }

    /// Returns the number of words in all texts of the tour stops, without hints.
    #[must_use]
    pub fn words(&self, language: Language) -> usize {
        let captions = self.stops.iter().flat_map(|stop| {
            let predict = stop.predict.iter().flat_map(|predict| {
                std::iter::once(&predict.question).chain(predict.answers.iter().map(|(answer, _)| answer))
            });
            let task = stop.exercise.iter().map(|exercise| &exercise.task);
            let stop_texts = std::iter::once(&stop.caption).chain(&stop.done);
            stop_texts.chain(predict).chain(task)
        });
        captions.map(|caption| caption.words(language)).sum()
    }
}

impl Caption {
    /// Maximum number of words in a caption. People do not read longer ones during an animation.
    pub const WORDS_MAX: usize = 30;

    /// Creates an English text without a German translation.
    #[must_use]
    pub fn english(text: impl Into<String>) -> Self {
        Self {
            english: text.into(),
            german: None,
        }
    }

    pub(crate) fn set_text(&mut self, language: Language, text: String) {
        match language {
            Language::English => self.english = text,
            Language::German => self.german = Some(text),
        }
    }

    /// Returns whether the text exists in this language.
    #[must_use]
    pub const fn has(&self, language: Language) -> bool {
        match language {
            Language::English => !self.english.is_empty(),
            Language::German => self.german.is_some(),
        }
    }

    /// Returns the text with its glossary marks, such as `[leader]`. The text is in English if there is no
    /// translation.
    #[must_use]
    pub fn written(&self, language: Language) -> &str {
        match (language, &self.german) {
            (Language::German, Some(german)) => german,
            (Language::English | Language::German, _) => &self.english,
        }
    }

    /// Splits the text into plain parts and words of the glossary.
    #[must_use]
    pub fn pieces(&self, language: Language) -> Vec<Piece<'_>> {
        let pieces = self.pieces_and_nouns(language).into_iter();
        pieces.map(|(piece, _)| piece).collect()
    }

    /// Like [`Self::pieces`], with `true` beside each plain part that names a node or a command, such as `[@A]` or
    /// `[@x=5]`.
    #[must_use]
    pub fn pieces_and_nouns(&self, language: Language) -> Vec<(Piece<'_>, bool)> {
        let text = self.written(language);
        let mut pieces = Vec::new();
        let mut plain_from = 0;
        let mut from = 0;
        while let Some(open) = text[from..].find('[').map(|found| from + found) {
            let before = &text[plain_from..open];
            let after = &text[open + 1..];
            from = open + 1;
            if after.starts_with('[') {
                pieces.push((Piece::Plain(&text[plain_from..from]), false));
                from += 1;
                plain_from = from;
                continue;
            }
            let Some((inside, _)) = after.split_once(']') else {
                continue;
            };
            let (shown, word) = inside.split_once('|').unwrap_or((inside, inside));
            let noun = (inside.strip_prefix('@')).filter(|noun| !noun.is_empty() && shown == inside);
            // As in `nextIndex[B]` and `log[i][j]`.
            let is_subscript = before.ends_with(|last: char| last.is_ascii_alphanumeric() || last == ']');
            if is_subscript && noun.is_none() && shown == inside {
                continue;
            }
            pieces.extend((!before.is_empty()).then_some((Piece::Plain(before), false)));
            pieces.push(noun.map_or((Piece::Word { shown, word }, false), |noun| {
                (Piece::Plain(noun), true)
            }));
            from += inside.len() + 1;
            plain_from = from;
        }
        pieces.extend((plain_from < text.len()).then(|| (Piece::Plain(&text[plain_from..]), false)));
        pieces
    }

    /// Returns what a lesson must write to show this text as it is.
    #[must_use]
    pub fn escaped(text: &str) -> String {
        match Self::english(text).plain(Language::English) == text {
            true => text.to_owned(),
            false => text.replace('[', "[["),
        }
    }

    /// Returns the text without glossary marks.
    #[must_use]
    pub fn plain(&self, language: Language) -> String {
        let shown = |piece: &Piece<'_>| match piece {
            Piece::Plain(text) | Piece::Word { shown: text, .. } => (*text).to_owned(),
        };
        self.pieces(language).iter().map(shown).collect()
    }

    /// Returns the number of words in this language, without glossary marks.
    #[must_use]
    pub fn words(&self, language: Language) -> usize {
        self.plain(language).split_whitespace().count()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn caption_splits_into_text_and_glossary_words() {
        let caption = Caption::english("A [leader] counts [votes|vote].");
        assert_eq!(
            caption.pieces(Language::English),
            [
                Piece::Plain("A "),
                Piece::Word {
                    shown: "leader",
                    word: "leader"
                },
                Piece::Plain(" counts "),
                Piece::Word {
                    shown: "votes",
                    word: "vote"
                },
                Piece::Plain("."),
            ]
        );
        assert_eq!(caption.plain(Language::German), "A leader counts votes.");
        assert_eq!(caption.words(Language::English), 4);
    }

    #[test]
    fn noun_is_plain_text_unless_it_links_to_the_glossary() {
        let caption = Caption::english("A node, [@A], is [@home|leader].");
        let pieces = caption.pieces_and_nouns(Language::English);
        let nouns = Vec::from_iter(pieces.into_iter().filter(|(_, is_noun)| *is_noun));
        assert_eq!(nouns, [(Piece::Plain("A"), true)]);
        assert_eq!(caption.plain(Language::English), "A node, A, is @home.");
    }

    #[test]
    fn word_is_linked_in_a_script_without_spaces() {
        assert_eq!(
            Caption::english("成为[leader]").plain(Language::English),
            "成为leader"
        );
    }

    #[test]
    fn subscript_is_plain_text() {
        for text in [
            "Watch nextIndex[B] fall",
            "matchIndex[]",
            "log[index].term",
            "log[nextIndex[B]]",
        ] {
            assert_eq!(
                Caption::english(text).pieces(Language::English),
                [Piece::Plain(text)]
            );
        }
        let marked = Caption::english("re[elected|election] [[term] [term][vote]");
        assert_eq!(marked.plain(Language::English), "reelected [term] termvote");
    }

    #[test]
    fn unclosed_bracket_in_a_caption_is_plain_text() {
        let caption = Caption::english("An [open mark");
        assert_eq!(caption.plain(Language::English), "An [open mark");
    }
}
