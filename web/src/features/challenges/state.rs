//! The state of the challenges: the user's results, and the open task.

use crate::browser::storage;
use crate::features::challenges::view::Challenges;
use crate::features::page::Page;
use crate::features::tour::view::Press;
use raft_lab::Lab;
use yew::prelude::*;

/// When any of this changes, the side panel returns to the task.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TaskState {
    number: Option<usize>,
    hints: usize,
    is_demo: bool,
    pub is_solved: bool,
}

impl TaskState {
    pub fn of(lab: &Lab) -> Option<Self> {
        lab.modes().challenge().map(|game| Self {
            number: game.number(),
            hints: game.hints(),
            is_demo: game.is_demo(),
            is_solved: game.is_solved(),
        })
    }
}

pub fn dialog(page: &Page, onpress: &Callback<Press>) -> Html {
    let solved = Callback::from(|name: String| storage::solved(&name));
    html! { <Challenges {solved} onstart={onpress.reform(Press::Challenge)} onclose={page.onclose()} /> }
}
