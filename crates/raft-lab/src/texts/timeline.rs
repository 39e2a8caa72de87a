//! Texts about jumps in time.

use raft_narration::i18n::Text;
use raft_sim::{Direction, JumpTo, say};

pub(crate) const NO_SUCH_EVENT: Text = Text::new(
    "This run ends before that event.",
    "Dieser Lauf endet vor diesem Ereignis.",
);

pub(crate) const fn jump_to(to: JumpTo) -> Text {
    match to {
        JumpTo::Election => Text::new("election", "Wahl"),
        JumpTo::Commit => Text::new("commit", "Commit"),
        JumpTo::Action => Text::new("action", "Aktion"),
        JumpTo::Broken => Text::new("broken invariant", "verletzte Invariante"),
        JumpTo::Message => Text::new("message", "Nachricht"),
    }
}

pub(crate) fn no_jump_target(to: JumpTo, direction: Direction) -> String {
    let what = jump_to(to);
    let no = match to {
        JumpTo::Election | JumpTo::Action | JumpTo::Message => "keine",
        JumpTo::Commit => "keinen",
        JumpTo::Broken => "kein",
    };
    match direction {
        Direction::Back => say!("There is no earlier {what}.", "Davor gibt es {no} {what}."),
        Direction::Forth => say!(
            "There is no later {what} so far.",
            "Danach gibt es bisher {no} {what}."
        ),
    }
}

pub(crate) const fn no_stop(direction: Direction) -> Text {
    match direction {
        Direction::Back => Text::new("This is the first stop.", "Das ist der erste Halt."),
        Direction::Forth => Text::new("This is the last stop so far.", "Das ist bisher der letzte Halt."),
    }
}
