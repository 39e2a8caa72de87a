//! Keeps the address in step with the run in the lab.

use crate::browser::{address, storage};
use crate::features::request::Reply;
use crate::features::runs::Runs;
use crate::i18n;
use raft_lab::Lab;
use raft_lab::modes::presentation::Progress;
use raft_lessons::LessonLink;
use raft_sim::link::Link;

impl Runs {
    /// Opens the run that the fragment of a link contains.
    pub fn open_link(&mut self, fragment: &str, lab: &mut Lab) -> Reply {
        match Link::from_fragment(fragment) {
            Ok(Link { recording, event }) => {
                self.linked = true;
                let mut lessons = fragment
                    .split('&')
                    .filter_map(|part| LessonLink::from_fragment(part).ok());
                self.lesson = lessons.next().map(|link| link.text).or(self.lesson.take());
                lab.change(|parts, _| {
                    parts
                        .history
                        .set_note(Link::note_in(fragment).unwrap_or_default());
                });
                self.open(recording, event, lab)
            }
            Err(error) => {
                self.fail(&i18n::error_text(&error), lab);
                Reply::RENDER
            }
        }
    }

    /// Returns `true` if the lab already has the run of this link. In this case, also goes to the event that
    /// the link names, if any.
    pub fn has_linked_run(&mut self, fragment: &str, lab: &mut Lab) -> bool {
        let Ok(Link { recording, event }) = Link::from_fragment(fragment) else {
            return false;
        };
        let is_open = !self.is_loading() && lab.history().has_run_of(&recording);
        if let (true, Some(event)) = (is_open, event) {
            lab.go_to_event(event);
        }
        self.linked |= is_open;
        is_open
    }

    /// Removes the run from the address. Called when another run is opened or the current one has changed.
    pub fn unlink(&mut self, lab: &mut Lab) {
        if std::mem::take(&mut self.linked) {
            lab.change(|parts, _| parts.history.set_note(String::new()));
            // The user may have opened a chapter, a challenge or a card since then, which the address names.
            if address::fragment().contains("run=") {
                address::without_history_entry(|| self.update_fragment(lab));
            }
        }
    }

    /// Sets the URL fragment to the open lesson or the opening. The lab has none.
    pub fn update_fragment(&self, lab: &Lab) {
        if lab.is_in_lesson() {
            self.save_progress(lab);
        } else {
            address::set_fragment(lab.address().as_deref());
        }
    }

    /// Puts the open lesson into the address, and saves its progress.
    pub fn save_progress(&self, lab: &Lab) {
        let Some(fragment) = lab.address() else {
            return self.put_lesson_in_address(lab);
        };
        address::set_fragment(Some(&fragment));
        match lab.progress() {
            Some(Progress::TourStep) => storage::save_tour(&fragment),
            Some(Progress::Solved { challenge, moves }) => storage::save_solved(&challenge, moves),
            Some(Progress::ForReload(text)) => address::set_state(&text),
            None => {}
        }
    }

    /// Returns the part of a link that holds the open challenge, if that is the user's own.
    pub fn own_challenge(&self, lab: &Lab) -> Option<String> {
        lab.modes().challenge().filter(|game| game.number().is_none())?;
        LessonLink {
            text: self.lesson.clone()?,
            stop: None,
        }
        .to_fragment()
        .ok()
    }

    /// Puts the lesson and its current step into the address, so that users can share it. If the lesson is
    /// too long for a link, clears the fragment of the address.
    fn put_lesson_in_address(&self, lab: &Lab) {
        let Some(text) = self.lesson.clone().filter(|_| lab.is_in_lesson()) else {
            return;
        };
        let stop = lab
            .modes()
            .chapter()
            .map(|chapter| chapter.guide().stop().name.clone());
        let link = LessonLink { text, stop };
        let fragment = link.to_fragment().ok();
        if fragment.as_deref() != Some(address::fragment().as_str()) {
            address::set_fragment(fragment.as_deref());
        }
    }
}
