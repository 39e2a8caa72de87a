//! The opening: a cluster under a headline, with most controls hidden. The bare address leads first-time visitors there.

pub mod texts;
pub mod view;

use crate::browser::{address, storage};
use crate::features::request::{Reply, Request};
use raft_lab::Lab;
use raft_lab::command::Command;
use raft_lab::conditions::default_run;
pub use raft_lab::modes::opening::ADDRESS;
pub use raft_lab::modes::opening::invitations::Invitations;
use raft_sim::Recording;

/// Storage key of the introduction's state: `yes` from the first visit on, `no` after the visitor has asked for the
/// full page.
const NEWCOMER_KEY: &str = "raftarium.newcomer";

/// Begins a visit without parameters. `last` is the run of the last visit, which is about to be restored.
pub fn begin(lab: &mut Lab, last: Option<&Recording>) {
    let is_newcomer = storage::is_new() || storage::read(NEWCOMER_KEY).as_deref() == Some("yes");
    if is_newcomer && last.is_none_or(|last| last.seed == default_run::SEED) {
        storage::write(NEWCOMER_KEY, Some("yes"));
        address::without_history_entry(|| address::set_fragment(Some(ADDRESS)));
    }
    if last.is_none() {
        lab.change(|_, modes| modes.opening.begin(false));
    }
}

/// Shows the full page, which the bare address then opens too.
pub fn end(lab: &mut Lab) {
    if lab.modes().opening.is_newcomer() {
        lab.end_opening();
        storage::write(NEWCOMER_KEY, Some("no"));
        if address::fragment() == ADDRESS {
            address::set_fragment(None);
        }
    }
}

/// Any run but that of the opening gets the full page. A lesson only sets it aside.
pub fn leave_run(lab: &mut Lab) {
    if !lab.is_in_lesson() {
        lab.change(|_, modes| modes.opening.leave_run());
        end(lab);
    }
}

/// Must be called after each message but a frame. Ends the opening if its cluster is no longer in sight, and otherwise
/// keeps it in the address.
pub fn follow(lab: &mut Lab) {
    if !lab.modes().opening.is_newcomer() || lab.is_in_lesson() {
        return;
    }
    if !default_run::is_of(lab.cluster()) {
        end(lab);
    } else if address::fragment().is_empty() {
        address::without_history_entry(|| address::set_fragment(Some(ADDRESS)));
    }
}

/// Lets the run of the opening begin shortly before its first election.
pub fn skip_initial_wait(lab: &mut Lab) {
    if lab.modes().opening.is_intro() && !lab.is_in_lesson() {
        lab.change(|parts, _| parts.history.skip_initial_wait());
    }
}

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
