//! The list of the lessons' features. The shell asks it for what is below the stage.

use crate::features::challenges::controls as challenge;
use crate::features::page::Page;
use crate::features::practice;
use crate::features::present::state as present;
use crate::features::tour::announcement::announcement;
use crate::features::tour::state::Tour;
use crate::ui::frame::Bands;
use raft_lab::modes::practice::RoundView;
use raft_lab::{Lab, LessonPosition};
use raft_narration::story::caption::Caption;
use yew::Html;

/// What the panel of the open lesson shows. The page is rendered again when this changes.
#[derive(Clone, Debug, PartialEq)]
pub enum LessonPanel {
    /// Also that of a card.
    Chapter(LessonPosition),
    Challenge(LessonPosition),
    Practice(RoundView),
}

impl LessonPanel {
    pub fn of(lab: &Lab) -> Option<Self> {
        let modes = lab.modes();
        Some(match (modes.practice(), modes.challenge()) {
            (Some(round), _) => Self::Practice(round.view()),
            (_, Some(_)) => Self::Challenge(lab.lesson_position()?),
            _ => Self::Chapter(lab.lesson_position()?),
        })
    }

    /// `of_lab` has the controls that a lesson may take over from the lab: pause, the timeline and the command field.
    pub fn view(&self, page: &Page, caption: &Caption, tour: &Tour, of_lab: Bands) -> Option<Html> {
        match self {
            Self::Chapter(at) => tour.view(page, at, present::leave_button, of_lab.actions),
            Self::Challenge(at) => challenge::view(page, at, &tour.onpress(), of_lab),
            Self::Practice(round) => Some(practice::view::view(page, round, caption, &tour.onpress())),
        }
    }

    /// Returns what a screen reader says about the panel.
    pub fn announcement(&self, lab: &Lab) -> Option<String> {
        match self {
            Self::Chapter(at) => announcement(lab, at),
            Self::Challenge(_) | Self::Practice(_) => None,
        }
    }
}
