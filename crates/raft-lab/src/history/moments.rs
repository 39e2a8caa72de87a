//! Moments that the user keeps in a run, each with a sentence. Together they form a lesson.

#[cfg(test)]
mod tests;

use crate::history::History;
use crate::history::branches::Branch;
use raft_lessons::{Caption, Chapter, Lesson};
use raft_narration::i18n::{self, Text};
use raft_sim::link::Link;
use raft_sim::{EventId, Instant};

/// The text of a moment is kept up to this length.
pub const TEXT_CHARS_MAX: usize = 1_000;
/// A stop plays at most this much simulated time before its moment.
const PLAYED_MILLIS_MAX: u64 = 2_000;
/// A stop plays about this long, unless that is slower than the speed of a lesson.
const STOP_WALL_MILLIS: u64 = 10_000;
const SLOWNESS_MAX: u64 = 50;

/// The title of a lesson to which the user has given none.
pub const TITLE: Text = Text::new("Moments of a run", "Momente eines Laufs");
const SUMMARY: Text = Text::new(
    "You have seen what happened in this run.",
    "Du hast gesehen, was in diesem Lauf geschah.",
);
const WATCH: Text = Text::new("Watch what happens.", "Sieh zu, was geschieht.");

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    /// The latest event so far.
    pub event: EventId,
    pub at: Instant,
    /// On one line, and not empty.
    pub says: String,
}

/// Returns the number of words at the end of a text that a lesson has no room for.
pub fn excess_words(text: &str) -> usize {
    text.split_whitespace().count().saturating_sub(Caption::WORDS_MAX)
}

pub(crate) fn on_one_line(text: &str) -> String {
    let words = text.split(|char: char| char.is_whitespace() || char.is_control());
    let line = Vec::from_iter(words.filter(|word| !word.is_empty())).join(" ");
    String::from_iter(line.chars().take(TEXT_CHARS_MAX))
        .trim_end()
        .to_owned()
}

impl Moment {
    /// The sentence as a lesson shows it.
    fn sentence(&self) -> String {
        let words = Vec::from_iter(self.says.split(' ').take(Caption::WORDS_MAX));
        words.join(" ")
            + if excess_words(&self.says) > 0 {
                "\u{2026}"
            } else {
                ""
            }
    }

    /// The last whole millisecond before it. At its own instant, a later action may follow.
    const fn millis(&self) -> u64 {
        self.at.0.saturating_sub(1) / 1_000
    }
}

impl History {
    /// Returns the moments of the current run, in order of time.
    pub fn moments(&self) -> &[Moment] {
        (self.branches.get(self.branches.current())).map_or(&[], |branch| &branch.moments)
    }

    /// Returns `true` if the user has named the current branch, or kept a moment in it.
    pub(crate) fn has_words(&self) -> bool {
        (self.branches.get(self.branches.current())).is_some_and(Branch::has_words)
    }

    /// Returns `true` if another moment can be kept.
    pub fn keeps_moments(&self) -> bool {
        self.moments().len() < Chapter::STOPS_MAX
    }

    /// Changes the text of a moment, also in the branches that share it. An empty text removes it, only from this branch.
    pub fn set_moment_text(&mut self, number: usize, says: &str) {
        let mut moments = self.moments().to_vec();
        let Some(moment) = moments.get(number) else {
            return;
        };
        let says = on_one_line(says);
        if says.is_empty() {
            moments.remove(number);
            self.branches.set_moments(moments);
        } else {
            self.branches.reword_moment(moment, &says, &self.run);
        }
    }

    /// Returns the title that the user has given to the moments, which may be empty.
    pub fn lesson_title(&self) -> &str {
        (self.branches.get(self.branches.current())).map_or("", |branch| &branch.title)
    }

    /// Sets the title, also in the branches that share a moment with this one.
    pub fn set_lesson_title(&mut self, title: &str) {
        self.branches.set_title(title, &self.run);
    }

    /// Keeps the current moment with this caption. Returns `false` if it is kept already, or if there are too many.
    pub(crate) fn keep_moment(&mut self, caption: &str) -> bool {
        let mut moments = self.moments().to_vec();
        let Some(event) = self.event().filter(|_| self.keeps_moments()) else {
            return false;
        };
        let Err(position) = moments.binary_search_by_key(&event, |moment| moment.event) else {
            return false;
        };
        let says = Some(on_one_line(caption)).filter(|says| !says.is_empty());
        let at = self.now();
        let says = says.unwrap_or_else(|| WATCH.into());
        moments.insert(position, Moment { event, at, says });
        self.branches.set_moments(moments);
        true
    }

    /// Writes the moments as a lesson file, and checks that it opens. It fails only if the run is too long.
    pub fn moments_as_lesson(&self) -> Result<String, String> {
        let recording = self.run.recording();
        let event = None;
        let link = Link { recording, event }.to_fragment();
        let link = link.map_err(|error| i18n::error_text(&error))?;
        let title = match self.lesson_title() {
            "" => TITLE.into(),
            title => Caption::escaped(title),
        };
        let mut text = format!("chapter: kept-moments\ntitle: {title}\nsummary: {SUMMARY}\nrun: {link}\n");
        let first_event = self.run.copy_at(self.run.start()).cluster().journal().end();
        let mut played = 0;
        for (number, moment) in (1..).zip(self.moments()) {
            let sentence = Caption::escaped(&moment.sentence());
            let millis = moment.millis();
            text += &format!("\nstop: moment-{number}\n");
            if moment.event < first_event && millis == 0 {
                text += &format!("say: {sentence}\n");
                continue;
            }
            if millis > played + PLAYED_MILLIS_MAX {
                played = millis - PLAYED_MILLIS_MAX;
                text += &format!("prepare: wait run time {played}ms\n");
            }
            let slowness = (STOP_WALL_MILLIS / millis.saturating_sub(played).max(1)).min(SLOWNESS_MAX);
            text += &format!(
                "say: {WATCH}\nspeed: 1/{slowness}\nwait: event {} and run time {millis}ms\ndone: {sentence}\n",
                moment.event.0
            );
            played = millis;
        }
        Lesson::check(&text).map_err(|faults| faults.to_string())?;
        Ok(text)
    }
}
