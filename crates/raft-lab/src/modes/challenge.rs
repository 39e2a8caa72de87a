//! A challenge as a game of turns: time waits for the player's moves, then runs to the next event that matters.

mod pause;
#[cfg(test)]
mod tests;

use crate::EVENTS_PER_FRAME_MAX;
use crate::history::branches::INACTIVE_BRANCH_CHECKPOINTS;
use crate::history::branches::switch::Acted;
use crate::modes::allowed::Allowed;
use crate::modes::focus::Focus;
use crate::modes::presentation::{Panel, Presentation, Section};
use crate::modes::{Button, Mode, moves, place};
use crate::parts::Parts;
use crate::playback::Frame;
use crate::playback::clock::Speed;
use crate::texts;
use pause::{Pause, is_answered_for_good};
use raft_lessons::{Challenge, Foul, Referee, Verdict};
use raft_narration::format::sentence;
use raft_narration::i18n::{Text, language};
use raft_sim::story::{acted, describe_from};
use raft_sim::{Action, Cluster, Fingerprint, Instant, Micros, Observed, Place, Recording, Run, Stamped};

/// From easy to hard. Addresses and saved results use the names, so the order can change.
pub const CHALLENGES: [&str; 12] = [
    include_str!("../../../raft-lessons/challenges/01-elect.txt"),
    include_str!("../../../raft-lessons/challenges/02-two-leaders.txt"),
    include_str!("../../../raft-lessons/challenges/03-slow-disk.txt"),
    include_str!("../../../raft-lessons/challenges/04-split.txt"),
    include_str!("../../../raft-lessons/challenges/05-superseded.txt"),
    include_str!("../../../raft-lessons/challenges/06-high-term.txt"),
    include_str!("../../../raft-lessons/challenges/07-silence.txt"),
    include_str!("../../../raft-lessons/challenges/08-lone-reader.txt"),
    include_str!("../../../raft-lessons/challenges/09-snapshot.txt"),
    include_str!("../../../raft-lessons/challenges/10-swap.txt"),
    include_str!("../../../raft-lessons/challenges/11-unknown.txt"),
    include_str!("../../../raft-lessons/challenges/12-figure-8.txt"),
];

/// Wall time for which each move of a solution stands, at the challenge's own speed.
const READING_MICROS: u64 = 2_000_000;
/// The time before a pause that is never skipped. It holds a request and its reply.
const APPROACH: Micros = Micros::from_millis(45);
/// A wait passes faster by the usual speed for each such span that is left of it.
const SPEEDUP_SPAN: Micros = Micros::from_millis(8);

/// Parses the challenge with this index in [`CHALLENGES`].
pub fn built_in(number: usize) -> Option<Challenge> {
    Challenge::parse(CHALLENGES.get(number)?).ok()
}

/// Returns the built-in challenge with this name, and its index.
pub(crate) fn named(name: &str) -> Option<(usize, Challenge)> {
    (0..CHALLENGES.len()).find_map(|number| Some((number, built_in(number).filter(|one| one.name == name)?)))
}

/// Finds the challenge with the settings and the seed of a recording: `own`, or a built-in one. Returns it with the
/// verdict.
pub(crate) fn judge_recording(recording: &Recording, own: Option<Challenge>) -> Option<(Challenge, Verdict)> {
    let all = own.into_iter().chain((0..CHALLENGES.len()).filter_map(built_in));
    all.filter(|one| one.settings == recording.settings && one.seed == recording.seed)
        .find_map(|challenge| {
            let verdict = Referee::judge(&challenge, recording).ok()?;
            Some((challenge, verdict))
        })
}

/// An open challenge.
#[derive(Debug)]
pub struct Game {
    referee: Box<Referee>,
    number: Option<usize>,
    hints: usize,
    attempt: Attempt,
}

/// What a restart forgets.
#[derive(Debug, Default)]
struct Attempt {
    is_demo: bool,
    loss: Option<Text>,
    /// Where each move was made, and where time began to run.
    undo_points: Vec<(Place, Instant)>,
    /// The next pause, and where the last frame left the run. After a move or a jump, it no longer holds.
    pause: Option<(Pause, Place, Fingerprint)>,
    /// Simulated time that the solution lets go by before it continues.
    hold: Micros,
}

impl Game {
    /// Opens a challenge, paused. Shows an error if that fails.
    pub(crate) fn begin(parts: &mut Parts, challenge: Challenge, number: Option<usize>) -> Option<Self> {
        let (speed, title) = (
            Speed::slowed_by(challenge.slowness),
            challenge.title.plain(language()),
        );
        let opened = Referee::open(challenge).map_err(|error| parts.narration.show_error(error.to_string()));
        let (referee, run) = opened.ok()?;
        parts.start_lesson(run, &title);
        let speed = speed.unwrap_or(parts.playback.speed());
        parts.playback.set_speed(if speed == Speed::default() {
            Speed::AUTO
        } else {
            speed
        });
        parts.playback.play(false);
        Some(Self {
            referee: Box::new(referee),
            number,
            hints: 0,
            attempt: Attempt::default(),
        })
    }

    pub fn referee(&self) -> &Referee {
        &self.referee
    }

    pub fn challenge(&self) -> &Challenge {
        self.referee.challenge()
    }

    /// Returns its index in [`CHALLENGES`], or `None` for the user's own challenge.
    pub const fn number(&self) -> Option<usize> {
        self.number
    }

    /// Returns the number of hints that are shown.
    pub const fn hints(&self) -> usize {
        self.hints
    }

    /// Returns `true` if the run is the built-in solution, which does not count as a result.
    pub const fn is_demo(&self) -> bool {
        self.attempt.is_demo
    }

    pub fn is_solved(&self) -> bool {
        matches!(self.referee.verdict(), Verdict::Solved { .. })
    }

    /// Returns the cost of the player's own solution.
    pub(crate) fn result(&self) -> Option<u32> {
        match self.referee.verdict() {
            Verdict::Solved { moves, .. } if !self.is_demo() => Some(moves),
            _ => None,
        }
    }

    /// Returns why the challenge can no longer be won. Restarting it or going back in time reopens it.
    pub const fn loss(&self) -> Option<Text> {
        self.attempt.loss
    }

    /// Returns the moves up to the current place.
    pub fn moves<'a>(&self, run: &'a Run) -> &'a [Stamped] {
        let made = self.referee.begins().actions..run.place().actions;
        run.actions().get(made).unwrap_or_default()
    }

    /// Names the move that was just made, or the event at which time has paused.
    pub(crate) fn news(&self, run: &Run) -> Option<String> {
        if let Some(last) = self.moves(run).last().filter(|last| last.stamp == run.position()) {
            return Some(name_of(last));
        }
        let pause = self.pause(run).filter(|pause| is_reached(pause, run))?;
        let Some(event) = pause.event else {
            return Some(texts::NO_NEWS.to_owned());
        };
        let journal = run.cluster().journal();
        Some(sentence(
            &describe_from(journal, journal.get(event)?, language()).title(),
        ))
    }

    /// Takes back the last move, or the time that has run since the last pause.
    fn undo(&mut self, parts: &mut Parts) {
        let run = parts.history.run_mut();
        let (start, here) = (self.referee.begins(), run.place());
        if self.is_demo() || here <= start {
            return;
        }
        let points = &mut self.attempt.undo_points;
        points.retain(|(place, _)| (start..here).contains(place));
        let (place, at) = points.pop().unwrap_or((start, Instant::ZERO));
        run.go_to(place);
        run.forget_ahead();
        if run.cluster().now() < at {
            run.advance_to(at);
        }
        self.attempt.pause = None;
        self.after_rewind(parts);
    }

    /// Returns to the start. The player's moves stay as a branch, because this run would repeat them.
    fn try_again(&mut self, parts: &mut Parts) {
        let (run, start) = (parts.history.run_mut(), self.referee.begins());
        let has_moved = !self.is_demo() && run.actions().len() > start.actions;
        let attempt = has_moved.then(|| run.thinned(INACTIVE_BRANCH_CHECKPOINTS));
        run.go_to(start);
        run.forget_ahead();
        let at = run.position();
        if let Some(attempt) = attempt {
            parts.history.fork(attempt, at);
        }
        self.attempt = Attempt::default();
        self.after_rewind(parts);
    }

    /// Makes the built-in solution the future of the run, and begins to play it.
    fn show_solution(&mut self, parts: &mut Parts) {
        if self.challenge().solution.is_empty() {
            return;
        }
        self.try_again(parts);
        let solved = self.referee.solve(parts.history.run_mut());
        parts.history.run_mut().go_to(self.referee.begins());
        self.attempt.is_demo = true;
        self.after_rewind(parts);
        match solved {
            Ok(_) => parts.playback.play(true),
            Err(error) => parts.narration.show_error(error.to_string()),
        }
    }

    fn after_rewind(&mut self, parts: &mut Parts) {
        parts.history.restart_comparison();
        parts.playback.play(false);
        parts.narration.dismiss();
        // The selected node or message may not exist yet.
        parts.selected.select(None);
        self.judge(parts.history.run());
    }

    fn pause(&self, run: &Run) -> Option<Pause> {
        let (pause, place, fingerprint) = self.attempt.pause?;
        (place == run.place() && fingerprint == run.cluster().fingerprint()).then_some(pause)
    }

    /// Returns `true` if the challenge is won, and time must run on to show the result.
    fn plan_ending(&mut self, run: &Run) -> bool {
        let ending = Pause::ending(&self.referee, run);
        self.attempt.hold = Micros::ZERO;
        self.attempt.pause = ending.map(|end| (end, run.place(), run.cluster().fingerprint()));
        ending.is_some()
    }

    fn add_undo_point(&mut self, place: Place, at: Instant) {
        self.attempt.undo_points.retain(|(earlier, _)| *earlier < place);
        self.attempt.undo_points.push((place, at));
    }

    /// Updates the verdict. Returns `true` if the challenge is won or lost.
    fn judge(&mut self, run: &Run) -> bool {
        self.attempt.loss = match self.referee.look(run) {
            Verdict::Foul(Foul::NotAllowed(_)) => Some(texts::NOT_ALLOWED),
            Verdict::Foul(Foul::Never(_)) => Some(texts::MUST_NOT_HAPPEN),
            _ if run.place() < self.referee.begins() => None,
            _ => is_answered_for_good(self.challenge(), run.cluster()).then_some(texts::CLIENT_ANSWERED),
        };
        self.loss().is_some() || self.referee.verdict() != Verdict::Open
    }

    /// Plays one frame, which would reach `to` at a steady speed. Returns `false` if time must now wait.
    fn advance(&mut self, run: &mut Run, to: Instant, skips_waits: bool) -> bool {
        let now = run.cluster().now();
        let usual = to.since(now).0;
        if self.attempt.hold > Micros::ZERO {
            self.attempt.hold = Micros(self.attempt.hold.0.saturating_sub(usual));
            return true;
        }
        let ahead = self.pause(run).filter(|pause| !is_reached(pause, run));
        let pause = ahead.unwrap_or_else(|| {
            self.add_undo_point(run.place(), now);
            Pause::next(&self.referee, run)
        });
        let wait = pause.at.since(now).0.saturating_sub(APPROACH.0);
        let skipped = if skips_waits {
            usual * wait / SPEEDUP_SPAN.0
        } else {
            0
        };
        let to = to.plus(Micros(skipped)).min(pause.at);
        // The pause may lie between two events of one instant.
        while run.place() < pause.place && run.next_at().is_some_and(|at| at <= to) && run.step_event() {}
        if run.cluster().now() < to {
            run.advance_to(to);
        }
        self.attempt.pause = Some((pause, run.place(), run.cluster().fingerprint()));
        let has_arrived = is_reached(&pause, run);
        // The win stands during the ending, even while the cluster has no leader.
        if self.is_solved() {
            return !has_arrived;
        }
        if has_arrived && self.attempt.is_demo {
            self.attempt.hold = Micros(READING_MICROS / u64::from(self.challenge().slowness.max(1)));
        }
        if self.judge(run) {
            return self.plan_ending(run);
        }
        self.attempt.is_demo || !has_arrived
    }
}

impl Mode for Game {
    fn allowed(&self, _: &Cluster) -> Allowed {
        Allowed::only(&self.challenge().allowed)
    }

    fn refusal(&self, run: &Run, action: &Action) -> Option<String> {
        if self.is_demo() {
            return Some(texts::SOLUTION_IS_WATCH_ONLY.to_owned());
        }
        if run.place() < self.referee.begins() {
            return Some(texts::CHALLENGE_NOT_STARTED.to_owned());
        }
        (!self.referee.allows(action)).then(|| texts::only(self.challenge().allowed.iter().copied()))
    }

    fn after_action(&mut self, parts: &mut Parts, acted: &Acted) {
        self.judge(parts.history.run());
        self.add_undo_point(acted.before, parts.history.now());
        parts.playback.play(self.plan_ending(parts.history.run()));
    }

    /// When an election has failed, its candidates are followers again. Only their votes still show it.
    fn focus(&self, cluster: &Cluster) -> Focus {
        let mut focus = Focus::default();
        focus.votes = self.is_solved() && cluster.leader().is_none();
        focus
    }

    fn after_jump(&mut self, parts: &mut Parts) {
        parts.playback.pause_if(self.judge(parts.history.run()));
    }

    fn play(&mut self, parts: &mut Parts, frame: Frame) {
        let to = parts.history.now().plus(frame.usual);
        let run = parts.history.run_mut();
        // After the challenge is solved, the run may continue as far as the user wants.
        if self.is_solved() && self.pause(run).is_none_or(|pause| is_reached(&pause, run)) {
            run.advance_within(to, EVENTS_PER_FRAME_MAX);
        } else {
            let goes_on = self.advance(run, to, parts.playback.speed() == Speed::AUTO);
            parts.playback.play(goes_on);
        }
    }

    fn presentation(&self) -> Presentation {
        Presentation {
            section: Section::Challenge,
            panel: Panel::Task,
            ..Presentation::default()
        }
    }

    fn press(&mut self, parts: &mut Parts, button: Button) -> bool {
        match button {
            Button::Undo => self.undo(parts),
            Button::TryAgain => self.try_again(parts),
            Button::ShowSolution => self.show_solution(parts),
            Button::Hint => self.hints = (self.hints + 1).min(self.challenge().hints.len()),
            Button::GoOn | Button::GoBack | Button::Guess(_) => {}
        }
        false
    }

    fn place(&self) -> Option<place::Place> {
        self.number
            .map(|_| place::Place::Challenge(self.challenge().name.clone()))
    }

    /// The number of hints, and the moves: `2/…`.
    fn progress(&self, parts: &Parts) -> String {
        let has_begun = parts.history.run().place() > self.referee.begins() && !self.is_demo();
        format!("{}/", self.hints)
            + &if has_begun {
                moves::write(parts)
            } else {
                String::new()
            }
    }

    fn resume(&mut self, parts: &mut Parts, progress: &str) {
        let (hints, moves) = progress.split_once('/').unwrap_or_default();
        self.hints = hints.parse().unwrap_or(0).min(self.challenge().hints.len());
        moves::replay(moves, parts.history.run_mut(), &mut |run, before| {
            let is_move = run.place().actions > before.actions;
            if is_move {
                self.add_undo_point(before, run.cluster().now());
            }
            if is_move || !self.is_solved() {
                self.judge(run);
            }
        });
    }
}

fn is_reached(pause: &Pause, run: &Run) -> bool {
    run.place() >= pause.place && run.cluster().now() >= pause.at
}

pub fn name_of(made: &Stamped) -> String {
    sentence(&acted(&made.action, language()).title())
}
