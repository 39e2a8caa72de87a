//! The opening: a cluster under a headline, with most controls hidden. The bare address leads first-time visitors there.

pub mod first_picture;
pub mod texts;
pub mod view;

use crate::features::request::{Reply, Request};
use raft_lab::Lab;
use raft_lab::command::Command;
pub use raft_lab::modes::opening::progress::Progress;
use raft_sim::Direction;

/// In the opening, the commands for steps and stops go by sentences. Returns `None` for any other command.
pub fn step(command: Command, lab: &mut Lab) -> Option<Reply> {
    let direction = match command {
        _ if !lab.is_in_opening() => return None,
        Command::Step => Direction::Forth,
        Command::StepBack => Direction::Back,
        Command::GoToStop(direction) => direction,
        _ => return None,
    };
    let accepts = direction == Direction::Forth && lab.is_invited();
    match direction {
        Direction::Forth => lab.next_sentence(),
        Direction::Back => lab.previous_sentence(),
    }
    Some(if accepts {
        Request::RunChanged.into()
    } else {
        Reply::RENDER
    })
}
