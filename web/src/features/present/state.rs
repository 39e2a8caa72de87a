//! Presentation mode: the stage and one large sentence, controlled with a presentation remote.
//!
//! Commands that change the cluster are disabled, so that an accidental key press does not disturb the
//! presentation. Only the exercises of the tour can change the cluster.

use crate::features::command_button::CommandButton;
use crate::features::layout::Layout;
use crate::features::page::Page;
use crate::features::request::{Reply, Request};
use crate::features::timeline::texts as timeline_texts;
use crate::i18n::{self, Text};
use raft_lab::Lab;
use raft_lab::command::Command;
use raft_sim::Direction;
use yew::prelude::*;

/// Returns true if a command is allowed during a presentation.
pub const fn allows(command: Command) -> bool {
    command.is_playback()
        || matches!(
            command,
            Command::GoToStop(_) | Command::Slides | Command::Escape | Command::Theme
        )
}

/// Starts or ends the presentation. Starting it pauses the run, unless a chapter or a challenge is open.
pub fn toggle(lab: &mut Lab, layout: &mut Layout) -> Reply {
    layout.slides = !layout.slides;
    if !layout.slides {
        return Request::CloseOverlay.into();
    }
    lab.dismiss();
    lab.stop_comparing();
    if !lab.is_in_lesson() {
        lab.play(false);
    }
    Reply::from(Request::RevealStage).and(Request::Select(None))
}

/// Returns true if the stage ignores clicks.
pub const fn is_inert(page: &Page) -> bool {
    page.layout.slides && !page.lab.is_in_lesson()
}

/// *Back* and *Continue*, for users without a keyboard.
pub fn stop_buttons(page: &Page) -> Html {
    let button = |direction, label: Text, class: &'static str| {
        html! {
            <CommandButton command={Command::GoToStop(direction)} label={Some(AttrValue::from(label.now()))} facts={page.facts} {class}
                           onclick={page.on(Request::Command)} />
        }
    };
    html! { <>{ button(Direction::Back, i18n::BACK, "quiet-button frame-back") }{ button(Direction::Forth, i18n::CONTINUE, "strong") }</> }
}

pub fn leave_button(page: &Page) -> Html {
    html! {
        <CommandButton command={Command::Slides} label={Some(AttrValue::from(timeline_texts::LEAVE_SLIDES.now()))} facts={page.facts}
                       class="quiet-button" onclick={page.on(Request::Command)} />
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_lab::command::{Facts, Group, TABLE};

    #[test]
    fn no_command_changes_the_cluster_during_a_presentation() {
        for entry in TABLE.iter().filter(|entry| allows(entry.command)) {
            assert!(matches!(entry.group, Group::Time | Group::Page), "{}", entry.name);
        }
        let facts = Facts {
            slides: true,
            ..Facts::default()
        };
        for (key, direction) in [("PageDown", Direction::Forth), ("PageUp", Direction::Back)] {
            let command = Command::of_key(key, false, &facts);
            assert_eq!(command, Some(Command::GoToStop(direction)));
            assert!(command.is_some_and(allows));
        }
    }
}
