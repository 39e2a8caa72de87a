//! Holds the opening's time at each new sentence, until a visitor can have read it.

use crate::lab::story::caption::Caption;

/// What happens next takes time too, so a sentence stands longer than this per word.
const MICROS_PER_WORD: u64 = 220_000;
/// A long line of the story must not look like a frozen page.
const HOLD_MAX_MICROS: u64 = 4_000_000;
/// A hidden tab gets no frames, and nobody reads it.
const FRAME_MAX_MICROS: u64 = 250_000;

#[derive(Clone, Debug, Default)]
pub(super) struct ReadingPause {
    /// The sentences that the visitor has read, without their names and numbers.
    read: Vec<String>,
    remaining_micros: u64,
}

impl ReadingPause {
    /// Begins to hold if the visitor has not seen such a sentence yet.
    pub(super) fn show(&mut self, caption: &Caption) {
        let words = caption.says.split([' ', ',', '.']);
        let is_general = |word: &&str| word.len() > 3 && !word.contains(|ch: char| ch.is_ascii_digit());
        let kind: String = words.filter(is_general).collect();
        if !self.read.contains(&kind) {
            self.read.push(kind);
            self.remaining_micros = (word_count(caption) * MICROS_PER_WORD).min(HOLD_MAX_MICROS);
        }
    }

    /// Returns `true` if time holds in a frame of this length.
    pub(super) fn pauses_frame(&mut self, wall_micros: u64) -> bool {
        let is_paused = self.remaining_micros > 0;
        self.remaining_micros = self
            .remaining_micros
            .saturating_sub(wall_micros.min(FRAME_MAX_MICROS));
        is_paused
    }
}

pub(super) fn word_count(caption: &Caption) -> u64 {
    (caption.says.split_whitespace().count() + caption.why.split_whitespace().count()) as u64
}
