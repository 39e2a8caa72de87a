//! The buttons of the opening.

use crate::command::Command;
use crate::lab::Lab;
use crate::modes::opening::progress::{Invitation, Progress};
use raft_narration::topology::running::repairs;
use raft_sim::{Action, Instant};

impl Lab {
    /// Leaves a lesson, and shows the opening.
    pub fn show_opening(&mut self) {
        self.go_home();
        self.change(|parts, modes| modes.opening.show(parts));
    }

    /// Goes on at this instant of the first sentence, which has been in sight for this wall time.
    pub fn continue_reading(&mut self, now: Instant, read_micros: u64) {
        self.change(|parts, _| {
            parts.history.run_mut().advance_to(now);
            parts.playback.count_as_read(read_micros);
        });
    }

    /// Shows the full page, in which the run goes on.
    pub fn end_opening(&mut self) {
        if self.modes.opening.is_newcomer() {
            self.change(|parts, modes| {
                modes.opening.end();
                parts.playback.stop_waiting();
                parts.playback.discard_forecast();
            });
        }
    }

    /// Must be called when another run has replaced that of the opening.
    pub fn leave_opening(&mut self) {
        self.change(|_, modes| modes.opening.leave_run());
        self.end_opening();
    }

    /// Returns `true` if the opening's sentences are in sight.
    pub fn is_in_opening(&self) -> bool {
        self.modes.opening.narrates(self.history())
    }

    /// Returns `true` while the caption invites the visitor's first fault in the lab.
    pub fn is_visitors_turn(&self) -> bool {
        self.shown_step().is_none() && self.mode().is_visitors_turn(self.run())
    }

    pub fn opening_progress(&self) -> Progress {
        self.modes.opening.progress(self.history())
    }

    /// Returns `true` if *Next* would accept an invitation.
    pub fn is_invited(&self) -> bool {
        self.opening_progress().invitation.is_some()
    }

    pub fn accept_invitation(&mut self) {
        match self.opening_progress().invitation {
            Some(Invitation::StopLeader(node)) => self.act_all([Action::Stop { node }]),
            Some(Invitation::SplitNetwork) => _ = Command::SplitNetwork.run(self),
            Some(Invitation::Heal | Invitation::Repair(_)) => self.act_all(repairs(self.cluster())),
            None => {}
        }
    }

    /// Goes to the next sentence, or accepts the invitation. From then on, sentences wait for the reader.
    pub fn next_sentence(&mut self) {
        if !self.is_invited() {
            return self.change(|parts, modes| modes.opening.next_sentence(parts));
        }
        self.accept_invitation();
        self.change(|parts, _| parts.playback.play_caption());
    }

    pub fn previous_sentence(&mut self) {
        self.change(|parts, modes| modes.opening.previous_sentence(parts));
    }
}
