//! What the page says about the run. `story` writes the lines of the feed.

pub mod notices;
#[cfg(test)]
pub(crate) mod tests;
pub mod violation;

use crate::narration::notices::{Notice, Offer};
use crate::narration::violation::Invariants;
use crate::texts;
use raft_narration::story::caption::Caption;
use raft_narration::story::feed::{Feed, FeedView};
use raft_narration::story::lines::{Line, Repair};
use raft_sim::{Cluster, Journal, Record, Run};
use std::rc::Rc;

/// Number of lines that the feed shows initially, and that each click on "Earlier" adds.
const FEED_LINES: usize = 60;

#[derive(Debug, Default)]
pub struct Narration {
    notice: Option<Notice>,
    /// `true` if the notice belongs to the change in progress, so that it outlasts a change of the run.
    is_notice_new: bool,
    /// The wall time for which the run may still play below the notice. `None` if that stays.
    notice_left_micros: Option<u64>,
    feed: Feed,
    feed_details: bool,
    /// The number of clicks on "Earlier".
    earlier_pages: usize,
    invariants: Invariants,
}

impl Narration {
    pub(crate) fn follow(&mut self, run: &Run, is_new_run: bool) {
        let is_notice_new = std::mem::take(&mut self.is_notice_new);
        if is_new_run {
            self.feed.clear();
            (self.earlier_pages, self.invariants) = (0, Invariants::default());
            self.notice.take_if(|_| !is_notice_new);
        }
        self.feed.follow(run.cluster());
        self.invariants.follow(run.timeline(), run.cluster());
    }

    /// Returns the story (a short summary of the run), newest line first.
    pub fn story(&self) -> &[Rc<Line>] {
        self.feed.story()
    }

    /// Returns the caption that the story gives, whatever the mode says.
    pub fn caption(&self, cluster: &Cluster) -> Caption {
        Caption::of(cluster, &self.feed)
    }

    /// Returns the repairs of logs that the caption is about.
    pub fn repairs(&self) -> Vec<Repair> {
        self.feed.repairs()
    }

    pub(crate) const fn feed(&self) -> &Feed {
        &self.feed
    }

    /// Returns as much of a feed as the user has asked for.
    pub(crate) fn view(&self, feed: &Feed) -> FeedView {
        feed.view(self.feed_details, (self.earlier_pages + 1) * FEED_LINES)
    }

    /// Returns the invariants that the run violates.
    pub const fn invariants(&self) -> &Invariants {
        &self.invariants
    }

    pub const fn feed_details(&self) -> bool {
        self.feed_details
    }

    pub(crate) fn show_details(&mut self, details: bool, journal: &Journal) {
        (self.feed_details, self.earlier_pages) = (details, 0);
        self.feed.list_every_event(details, journal);
    }

    /// Shows older lines of the feed.
    pub const fn show_earlier(&mut self) {
        self.earlier_pages += 1;
    }

    pub(crate) fn credit_user(&mut self, action: Option<&Record>) {
        self.feed.credit_user(action);
    }

    /// Has the feed written again, after the names of the nodes have changed.
    pub(crate) fn discard_feed(&mut self) {
        self.feed.clear();
    }

    /// Discards the notice and has all texts written again, after a change of language.
    pub fn discard_texts(&mut self) {
        self.feed.clear();
        (self.invariants, self.notice) = (Invariants::default(), None);
    }

    pub const fn notice(&self) -> Option<&Notice> {
        self.notice.as_ref()
    }

    /// Returns the notice that was shown before.
    pub(crate) fn set_notice(&mut self, notice: Option<Notice>) -> Option<Notice> {
        self.is_notice_new = true;
        self.notice_left_micros = notice.as_ref().and_then(Notice::shown_micros);
        std::mem::replace(&mut self.notice, notice)
    }

    pub(crate) fn notify(&mut self, text: impl Into<String>, offers: &'static [Offer]) {
        self.set_notice(Some(Notice::new(text, offers)));
    }

    pub(crate) fn show_error(&mut self, text: impl AsRef<str>) {
        self.set_notice(Some(Notice::error(text.as_ref())));
    }

    /// Lets the notice stay, because it tells of a loss, or because the user is busy with it.
    pub const fn keep_notice(&mut self) {
        self.notice_left_micros = None;
    }

    pub(crate) fn age_notice(&mut self, wall_micros: u64) {
        self.notice_left_micros = self
            .notice_left_micros
            .map(|left| left.saturating_sub(wall_micros));
        self.notice.take_if(|_| self.notice_left_micros == Some(0));
    }

    pub(crate) fn dismiss(&mut self) {
        self.notice = None;
    }

    /// Names the branch that was deleted to make room, if there is one.
    pub(crate) fn notify_evicted(&mut self, branch: Option<&str>) {
        if let Some(name) = branch {
            self.notify(texts::branch_evicted(name), &[Offer::UndoDelete]);
            self.keep_notice();
        }
    }
}
