//! The link to what is in sight.

use crate::modes::place::Place;
use crate::narration::notices::{Notice, Offer};
use crate::visit::layout::{FullPage, StripOf};
use crate::visit::route::{Route, STRIP_SUFFIX};
use crate::visit::{Visit, texts};
use raft_lessons::LessonLink;
use raft_narration::i18n::{self, Text};
use raft_sim::Recording;
use raft_sim::link::{Link, LinkError};

/// What a link leads to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject<'a> {
    /// The run on the stage, at its current instant.
    Run,
    Summary,
    /// The run in which an edit does harm, with its strip.
    Verdict(&'a Recording),
    /// What the address names. The text says what that is.
    Address(Text),
    Trace,
}

impl Subject<'_> {
    /// Returns the sentence that says what the link opens.
    pub const fn opens(self) -> Text {
        match self {
            Self::Run => texts::OPENS_RUN,
            Self::Summary => texts::OPENS_STRIP,
            Self::Verdict(_) => texts::OPENS_VERDICT,
            Self::Address(text) => text,
            Self::Trace => texts::TRACE_HAS_NO_LINK,
        }
    }
}

impl Visit {
    /// Returns what is in sight. `verdict` is the run of the verdict that the tab *Rules* shows.
    pub fn subject<'a>(&'a self, verdict: Option<&'a Recording>) -> Subject<'a> {
        Subject::Address(match (&self.layout.full_page, self.current_place()) {
            (Some(FullPage::Trace), _) => return Subject::Trace,
            (Some(FullPage::Strip(StripOf::Run)), _) => return Subject::Summary,
            (Some(FullPage::Strip(StripOf::Harm(run))), _) => return Subject::Verdict(run),
            (Some(FullPage::Chapters | FullPage::Cards | FullPage::Challenges), _) => texts::OPENS_PAGE,
            (None, Place::Opening | Place::Lab | Place::Link(_)) => {
                return verdict.map_or(Subject::Run, Subject::Verdict);
            }
            (None, Place::Logs(logs)) if logs.questions.is_empty() && logs.watched.is_none() => {
                texts::OPENS_TABLE
            }
            (Some(FullPage::Strip(StripOf::Table)), _) | (None, Place::Logs(_)) => texts::OPENS_ANSWER,
            (None, Place::Listed(_)) => texts::OPENS_QUESTIONS,
            (None, _) if self.lab.modes().challenge().is_some() => texts::OPENS_CHALLENGE,
            (None, _) => texts::OPENS_STEP,
        })
    }

    /// Returns the link without the `#`, or the notice that says why there is none.
    pub fn link(&self, subject: Subject) -> Result<String, Notice> {
        let route = self.route();
        match (subject, &route.place) {
            (Subject::Run, _) => self.link_to_run(),
            (Subject::Summary, _) => Ok(self.link_to_run()? + STRIP_SUFFIX),
            (Subject::Verdict(run), _) => {
                let (recording, event) = (run.clone(), None);
                Ok(Link { recording, event }
                    .to_fragment()
                    .map_err(|error| notice(&error))?
                    + STRIP_SUFFIX)
            }
            (Subject::Address(_), Some(Place::Lesson(lesson))) if route.full_page.is_none() => lesson
                .to_fragment()
                .map_err(|error| Notice::error(&error.to_string())),
            (Subject::Address(_), _) => {
                let place = self.lab.shared_place();
                Ok(Route { place, ..route }.fragment())
            }
            (Subject::Trace, _) => Err(Notice::new(subject.opens(), &[])),
        }
    }

    /// Returns the link to what a frame can show: a lesson, or else the run on the stage.
    pub fn link_for_frame(&self) -> Result<String, Notice> {
        match self.current_place().fragment() {
            lesson if self.lab.is_in_lesson() && self.lab.modes().logs().is_none() && !lesson.is_empty() => {
                Ok(lesson)
            }
            _ => self.link_to_run(),
        }
    }

    /// Returns the link to what this frame shows. While that is being loaded, or if it is too long, returns the frame's own.
    pub fn link_out_of_frame(&self) -> String {
        let link = self.link_for_frame().ok().filter(|_| self.is_ready());
        link.unwrap_or_else(|| self.host.entry().0)
    }

    fn link_to_run(&self) -> Result<String, Notice> {
        let lab = &self.lab;
        let (recording, event) = (lab.recording(), lab.event());
        let link = Link { recording, event }.to_fragment_with(lab.history().note());
        let mut link = link.map_err(|error| notice(&error))?;
        let last = lab.cluster().journal().last();
        if lab.shown_step().is_some() {
            link += Link::STEP;
        } else if last.is_some_and(|last| last.at < lab.now()) {
            link = link + Link::AT + &lab.now().0.to_string();
        }
        // Only with the user's own challenge can another page judge the moves.
        if let (Some(_), Place::Lesson(LessonLink { text, .. })) =
            (lab.modes().challenge(), self.current_place())
            && let Ok(challenge) = (LessonLink { text, stop: None }).to_fragment()
        {
            link = link + "&" + &challenge;
        }
        if link.len() > Link::BYTES_MAX {
            Err(too_long())
        } else {
            Ok(link)
        }
    }
}

fn too_long() -> Notice {
    Notice::new(texts::link_too_long(Link::BYTES_MAX >> 10), &[Offer::Save])
}

fn notice(error: &LinkError) -> Notice {
    match error {
        LinkError::TooLong { .. } => too_long(),
        _ => Notice::error(&i18n::error_text(error)),
    }
}
