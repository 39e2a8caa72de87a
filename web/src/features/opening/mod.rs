//! The opening: a cluster under a headline, with most controls hidden. The bare address leads first-time visitors there.

pub mod first_picture;
pub mod texts;
pub mod view;

use crate::features::request::{Reply, Request};
use raft_lab::Lab;
use raft_lab::command::Command;
pub use raft_lab::modes::opening::progress::Progress;

/// In the opening, the commands for steps go by sentences. Returns `None` for any other command.
pub fn step(command: Command, lab: &mut Lab) -> Option<Reply> {
    let accepts = command == Command::Step && lab.is_invited();
    match command {
        _ if !lab.is_in_opening() => return None,
        Command::Step => lab.next_sentence(),
        Command::StepBack => lab.previous_sentence(),
        _ => return None,
    }
    Some(if accepts {
        Request::RunChanged.into()
    } else {
        Reply::RENDER
    })
}
