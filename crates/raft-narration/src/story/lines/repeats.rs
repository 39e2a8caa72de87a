//! Notices a reason that three captions of elections in a row would give.

use super::election::Report;
use crate::story::caption::STAND_MIN;
use raft_sim::Instant;

#[derive(Clone, Debug, Default)]
pub(super) struct Repeats {
    /// The latest reports that have stood long enough to be read, newest first.
    told: [Option<Report>; 2],
    /// The report at the top of the story, and since when it is there.
    present: Option<(Report, Instant)>,
    /// The time of the latest record that may have changed it.
    changed_at: Instant,
}

impl Repeats {
    /// Must be called before each record that may change the top line. `top` is its report, if it is about an election.
    pub(super) fn note(&mut self, top: Option<&Report>, now: Instant) {
        match top {
            Some(report) => self.follow(report),
            None => *self = Self::default(),
        }
        self.changed_at = now;
    }

    fn follow(&mut self, top: &Report) {
        if let Some((old, since)) = self.present.take_if(|(old, _)| old != top)
            && self.changed_at.since(since) >= STAND_MIN
        {
            self.told.swap(0, 1);
            self.told[0] = Some(old);
        }
        self.present.get_or_insert_with(|| (top.clone(), self.changed_at));
    }

    /// Returns `true` if the two captions before that of the top line have given its reason.
    pub(super) fn has_told(&self, top: &Report) -> bool {
        let mut now = self.clone();
        now.follow(top);
        (now.told.iter()).all(|told| told.as_ref().is_some_and(|told| told.covers_reason_of(top)))
    }
}
