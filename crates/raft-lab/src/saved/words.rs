//! Compares what users have written in saved labs: notes, moments with their titles, and names of branches.

use super::{SavedBranch, SavedRun};
use raft_narration::conditions::variant::without_choice;
use raft_sim::{Fingerprint, Recording};
use std::hash::{DefaultHasher, Hash, Hasher};

impl SavedRun {
    pub(crate) fn has_words(&self) -> bool {
        !self.note.is_empty() || self.branches.iter().any(SavedBranch::has_words)
    }

    /// Returns `true` if this lab has all words of `other`, with the runs that they are about.
    pub(crate) fn has_words_of(&self, other: &Self) -> bool {
        let has_run = |theirs: &SavedBranch| {
            without_choice(&theirs.recording.actions).next().is_none()
                || self.branches.iter().any(|ours| ours.continues(theirs))
        };
        let has_note = other.note.is_empty() || self.note == other.note && has_run(other.in_sight());
        let mut written = other.branches.iter().filter(|theirs| theirs.has_words());
        has_note && written.all(|theirs| self.branches.iter().any(|ours| ours.has_words_of(theirs)))
    }

    /// Like [`Self::has_words_of`], but words that `other` has in sight must be in sight here, too.
    pub(crate) fn stands_for(&self, other: &Self) -> bool {
        let theirs = other.in_sight();
        self.has_words_of(other) && (!theirs.has_words() || self.in_sight().has_words_of(theirs))
    }

    /// Returns the words by which the user will best recognise the lab.
    pub(crate) fn heading(&self) -> Option<&str> {
        let others = self.branches.iter().filter_map(SavedBranch::heading);
        let mut headings = (self.in_sight().heading().into_iter())
            .chain([self.note.as_str()])
            .chain(others);
        headings.find(|heading| !heading.is_empty())
    }

    /// Returns `true` if the branch in sight does not show [`Self::heading`].
    pub(crate) fn is_heading_in_other_branch(&self) -> bool {
        self.has_words() && self.note.is_empty() && !self.in_sight().has_words()
    }

    /// Returns a hash of what the user has done and written. Playing, seeking and switching branches do not change it.
    pub(crate) fn digest(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        self.note.hash(&mut hasher);
        for branch in &self.branches {
            let last = branch.recording.actions.last();
            let without_end = Recording {
                end: last.map(|action| action.stamp).unwrap_or_default(),
                fingerprint: Fingerprint(0),
                ..branch.recording.clone()
            };
            (without_end.to_letters(), &branch.custom_name, &branch.title).hash(&mut hasher);
            for moment in &branch.moments {
                (moment.event.0, &moment.says).hash(&mut hasher);
            }
        }
        hasher.finish()
    }

    pub(crate) fn in_sight(&self) -> &SavedBranch {
        &self.branches[self.current]
    }
}

impl SavedBranch {
    fn own_name(&self) -> Option<&str> {
        self.custom_name.as_deref().filter(|_| self.is_named_by_user)
    }

    const fn has_words(&self) -> bool {
        self.is_named_by_user || !self.moments.is_empty()
    }

    fn heading(&self) -> Option<&str> {
        match self.moments.first() {
            Some(_) if !self.title.is_empty() => Some(&self.title),
            first => self.own_name().or(first.map(|moment| moment.says.as_str())),
        }
    }

    fn continues(&self, other: &Self) -> bool {
        let ours = &self.recording;
        let theirs = &other.recording;
        ours.seed == theirs.seed
            && ours.settings == theirs.settings
            && ours.actions.starts_with(&theirs.actions)
    }

    fn has_words_of(&self, other: &Self) -> bool {
        self.continues(other)
            && other.own_name().is_none_or(|name| self.own_name() == Some(name))
            && (other.title.is_empty() || self.title == other.title)
            && other.moments.iter().all(|moment| self.moments.contains(moment))
    }
}
