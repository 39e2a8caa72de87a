//! Checks the player's moves in a challenge, during play and later in a recording.

use super::{Challenge, Kind};
use crate::action::LessonAction;
use crate::condition::Condition;
use crate::node_ref::{NoSuchNode, NodeNames};
use raft_sim::{
    ActError, Action, EventId, Instant, Micros, Observed, Place, Played, Recording, ReplayError, Run,
    SettingsError,
};

/// `after`, and each condition of the built-in solution, must become true within this number of events.
const OPENING_EVENTS_MAX: u64 = 100_000;
/// Maximum simulated time between the last action of the built-in solution and the goal.
const SOLUTION_TIME_MAX: Micros = Micros::from_millis(60_000);

/// The state of a challenge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The challenge is not solved yet.
    Open,
    /// The challenge is solved.
    Solved {
        /// The event after which the goal was reached.
        event: EventId,
        /// The cost of the moves.
        moves: u32,
    },
    /// The player has broken a rule, so this run does not solve the challenge.
    Foul(Foul),
}

/// A violation of the challenge's rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Foul {
    /// The player took an action that is not allowed. Contains its index in the run's list of actions.
    NotAllowed(usize),
    /// The challenge's `never` condition became true at this event.
    Never(EventId),
}

/// An error when judging a recording.
#[derive(Debug, thiserror::Error)]
pub enum JudgeError {
    /// The recording has another seed, other settings or other first actions than this challenge.
    #[error("this is not a run of \"{0}\": it starts differently")]
    OtherBeginning(String),
    /// The recording cannot be replayed.
    #[error(transparent)]
    Replay(#[from] ReplayError),
}

/// Judges the player's moves in a challenge.
#[derive(Clone, Debug)]
pub struct Referee {
    challenge: Challenge,
    start: StartingPoint,
    /// The verdict of the last check.
    verdict: Verdict,
}

/// The point from which the player can act.
#[derive(Clone, Debug, PartialEq, Eq)]
struct StartingPoint {
    place: Place,
    since: (EventId, Instant),
    /// The actions before this point.
    actions: Vec<Action>,
}

/// An error when starting a challenge.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unplayable {
    /// The settings are not valid.
    #[error(transparent)]
    Settings(#[from] SettingsError),
    /// The challenge's `after` condition, or a condition in the built-in solution, does not become true.
    #[error("\"{0}\" never happens")]
    Never(String),
    /// An action or a condition names a node that does not exist at this point.
    #[error(transparent)]
    NoSuchNode(#[from] NoSuchNode),
    /// The cluster refuses an action.
    #[error(transparent)]
    Refused(#[from] ActError),
}

impl Referee {
    /// Plays a challenge up to the point from which the player can act.
    ///
    /// # Errors
    /// The challenge cannot start.
    pub fn open(challenge: Challenge) -> Result<(Self, Run), Unplayable> {
        let mut run = challenge.start.run(&challenge.settings, challenge.seed)?;
        if let Some(after) = &challenge.after {
            until(&mut run, after, OPENING_EVENTS_MAX)?;
        }
        let names = NodeNames::default();
        for step in &challenge.actions {
            for action in step.actions(run.cluster(), &names)? {
                run.act(action)?;
            }
        }
        let start = StartingPoint {
            place: run.place(),
            since: (run.cluster().journal().end(), run.cluster().now()),
            actions: run
                .timeline()
                .actions
                .iter()
                .map(|stamped| stamped.action.clone())
                .collect(),
        };
        let referee = Self {
            challenge,
            start,
            verdict: Verdict::Open,
        };
        Ok((referee, run))
    }

    /// Returns the challenge that this referee judges.
    #[must_use]
    pub const fn challenge(&self) -> &Challenge {
        &self.challenge
    }

    /// Returns the result of the last call of [`Self::look`] or [`Self::advance`].
    #[must_use]
    pub const fn verdict(&self) -> Verdict {
        self.verdict
    }

    /// Returns the point from which the player can act.
    #[must_use]
    pub const fn begins(&self) -> Place {
        self.start.place
    }

    /// Returns whether the challenge allows players to take this kind of action.
    #[must_use]
    pub fn allows(&self, action: &Action) -> bool {
        Kind::of(action).is_some_and(|kind| self.challenge.allowed.contains(&kind))
    }

    /// Returns the cost of the moves up to the current position.
    #[must_use]
    pub fn moves(&self, run: &Run) -> u32 {
        let actions = &run.timeline().actions;
        let done = actions
            .iter()
            .take(run.place().actions)
            .skip(self.start.actions.len());
        done.map(|stamped| self.challenge.cost(&stamped.action)).sum()
    }

    /// Advances the run to the time `to`. Stops earlier if the challenge is solved or a rule is broken.
    pub fn advance(&mut self, run: &mut Run, to: Instant) -> Verdict {
        loop {
            let verdict = self.look(run);
            if verdict != Verdict::Open {
                return verdict;
            }
            if run.next_at().is_none_or(|at| at > to) || !run.step_event() {
                run.advance_to(to);
                return self.look(run);
            }
        }
    }

    /// Updates the verdict for the current position. Call it after each action and each event. If the run has
    /// gone back in time, the verdict is that of the earlier position.
    pub fn look(&mut self, run: &Run) -> Verdict {
        let names = NodeNames::default();
        let met = |condition: &Condition| condition.is_met(run.cluster(), self.start.since, &names);
        let actions = &run.timeline().actions;
        let mut done = actions
            .iter()
            .take(run.place().actions)
            .enumerate()
            .skip(self.start.actions.len());
        let forbidden = done.find(|(_, stamped)| !self.allows(&stamped.action));
        let last = EventId(run.cluster().journal().end().0.saturating_sub(1));
        self.verdict = if run.place() < self.start.place {
            Verdict::Open
        } else if let Some((number, _)) = forbidden {
            Verdict::Foul(Foul::NotAllowed(number))
        } else if self.challenge.never.as_ref().is_some_and(met) {
            Verdict::Foul(Foul::Never(last))
        } else if met(&self.challenge.goal) {
            Verdict::Solved {
                event: last,
                moves: self.moves(run),
            }
        } else {
            Verdict::Open
        };
        self.verdict
    }

    /// Plays the built-in solution from the point at which the player can act, and returns the verdict.
    ///
    /// # Errors
    /// A condition of the solution never becomes true, or one of its actions is impossible.
    pub fn solve(&mut self, run: &mut Run) -> Result<Verdict, Unplayable> {
        run.go_to(self.start.place);
        let steps: Vec<(Option<Condition>, LessonAction)> = self.challenge.solution.clone();
        for (wait, step) in steps {
            if let Some(wait) = wait {
                until(run, &wait, OPENING_EVENTS_MAX)?;
            }
            for action in step.actions(run.cluster(), &NodeNames::default())? {
                run.act(action)?;
            }
        }
        let end = run.cluster().now().plus(SOLUTION_TIME_MAX);
        Ok(self.advance(run, end))
    }

    /// Judges a recording of this challenge by replaying it.
    ///
    /// # Errors
    /// The recording is not a run of this challenge, or cannot be replayed.
    pub fn judge(challenge: &Challenge, recording: &Recording) -> Result<Verdict, JudgeError> {
        let mismatch = || JudgeError::OtherBeginning(challenge.name.clone());
        let (referee, _) = Self::open(challenge.clone()).map_err(|_| mismatch())?;
        if recording.settings != challenge.settings || recording.seed != challenge.seed {
            return Err(mismatch());
        }
        // The end time stored in a recording can be wrong, so judge the new recording that the replay
        // creates.
        let Played { recording, .. } = recording.play()?;
        let same = recording.actions.len() >= referee.start.actions.len()
            && recording
                .actions
                .iter()
                .zip(&referee.start.actions)
                .all(|(stamped, action)| stamped.action == *action);
        if !same {
            return Err(mismatch());
        }
        let mut run = Run::open(&recording)?;
        run.go_to(referee.start.place);
        if run.place() != referee.start.place {
            return Err(mismatch());
        }
        let mut referee = referee;
        Ok(referee.advance(&mut run, recording.end.at))
    }
}

/// Runs until `condition` is true. Fails if it is still false after `events_max` events. If `condition` is
/// about an event, only events after the start of this call count.
fn until(run: &mut Run, condition: &Condition, mut events_max: u64) -> Result<(), Unplayable> {
    let since = (run.cluster().journal().end(), run.cluster().now());
    while !condition.is_met(run.cluster(), since, &NodeNames::default()) {
        if events_max == 0 || !run.step_event() {
            return Err(Unplayable::Never(condition.to_string()));
        }
        events_max -= 1;
    }
    Ok(())
}
