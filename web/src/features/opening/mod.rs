//! The opening at the bare address. First-time visitors see it under a headline, with most controls hidden.

pub mod texts;
pub mod view;

use crate::browser::storage;
use raft_lab::Lab;
use raft_lab::command::Command;
pub use raft_lab::modes::opening::invitations::Invitations;

/// Storage key of the introduction's state: `yes` from the first visit on, `no` after the introduction has
/// ended.
const NEWCOMER_KEY: &str = "raftarium.newcomer";

/// Begins a visit at the bare address. `is_fresh` is `true` if no earlier run is restored.
pub fn begin(lab: &mut Lab, is_fresh: bool) {
    let is_newcomer = storage::is_new() || storage::read(NEWCOMER_KEY).as_deref() == Some("yes");
    if is_newcomer {
        storage::write(NEWCOMER_KEY, Some("yes"));
    }
    lab.change(|_, modes| modes.opening.begin(is_newcomer));
    if !is_fresh {
        leave_run(lab);
    }
}

/// Shows the full page, in this visit and all later ones.
pub fn end(lab: &mut Lab) {
    if is_newcomer(lab) {
        lab.change(|_, modes| modes.opening.end());
        storage::write(NEWCOMER_KEY, Some("no"));
    }
}

/// Any run but that of the opening gets the full page.
pub fn leave_run(lab: &mut Lab) {
    lab.change(|_, modes| modes.opening.leave_run());
    end(lab);
}

/// Shows the full page if the visitor has added a node, because the headline counts five.
pub fn after_action(lab: &mut Lab) {
    if lab.cluster().nodes() != raft_lab::conditions::default_run::settings().nodes {
        end(lab);
    }
}

/// Returns `true` until the visitor has asked for the full page.
pub const fn is_newcomer(lab: &Lab) -> bool {
    lab.modes().opening.is_newcomer()
}

pub fn invitations(lab: &Lab) -> Invitations {
    lab.modes().opening.invitations(lab.history())
}

/// Lets the run of the opening begin shortly before its first election.
pub fn skip_initial_wait(lab: &mut Lab) {
    if lab.modes().opening.is_intro() && !lab.is_in_lesson() {
        lab.change(|parts, _| parts.history.skip_initial_wait());
    }
}

/// In the opening, the commands for steps go by sentences. Returns `true` if this was such a step.
pub fn step(command: Command, lab: &mut Lab) -> bool {
    match command {
        Command::Step => lab.change(|parts, modes| modes.opening.next_sentence(parts)),
        Command::StepBack => lab.change(|parts, modes| modes.opening.previous_sentence(parts)),
        _ => false,
    }
}

/// Sentences count from 1.
pub fn go_to_sentence(number: usize, lab: &mut Lab) {
    lab.change(|parts, modes| modes.opening.go_to_sentence(parts, number));
}
