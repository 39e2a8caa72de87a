//! Notices a reason that three captions of elections in a row would give.

use super::LineContent;
use crate::nouns::Marked;
use crate::story::caption::STAND_MIN;
use raft_sim::Instant;

/// The title and the reason, and the reason alone if a remark follows it.
type Sentences = ([Marked; 2], Option<String>);

#[derive(Clone, Debug, Default)]
pub(super) struct Repeats {
    /// The latest sentences that have stood long enough to be read, newest first.
    told: [Sentences; 2],
    /// The sentences at the top of the story, and since when they are there.
    present: Option<(Sentences, Instant)>,
    /// The time of the latest record that may have changed them.
    changed_at: Instant,
}

impl Repeats {
    /// Must be called before each record that may change the top line. `election` is that line, if it is about one.
    pub(super) fn note(&mut self, election: Option<&LineContent>, now: Instant) {
        match election {
            Some(content) => self.follow(content.clone().without_marks()),
            None => *self = Self::default(),
        }
        self.changed_at = now;
    }

    fn follow(&mut self, content: LineContent) {
        let sentences = (content.marked, content.bare_reason);
        if let Some((old, since)) = self.present.take_if(|(old, _)| *old != sentences)
            && self.changed_at.since(since) >= STAND_MIN
        {
            self.told.swap(0, 1);
            self.told[0] = old;
        }
        self.present.get_or_insert((sentences, self.changed_at));
    }

    /// Returns `true` if the two captions before that of the top line have given its reason.
    pub(super) fn has_told(&self, top: &LineContent) -> bool {
        let mut now = self.clone();
        now.follow(top.clone());
        let reason = &top.marked[1];
        let gives_it =
            |([_, why], bare): &Sentences| why == reason || bare.as_deref() == Some(reason.as_str());
        now.told.iter().all(gives_it)
    }
}
