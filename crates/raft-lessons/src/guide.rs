//! Plays a chapter on a run, one tour stop at a time. A tour stop ends exactly at the event that it waits
//! for, at any playback speed. The cluster is therefore always in the same state when the next tour stop
//! starts. Going back jumps to an earlier point of the run.
//!
//! The guide owns the position in the chapter. The caller owns the run and passes it in. Entering a tour
//! stop that [starts over](Stop::starts_over) replaces that run, and so does going back from one.

use crate::action::LessonAction;
use crate::chapter::{Chapter, Stop};
use crate::chapter::{Claim, Preparation};
use crate::condition::{Condition, ConditionPart};
use crate::event::LessonEvent;
use crate::node_ref::{NoSuchNode, NodeNames};
use crate::start::chapter_run;
use raft_sim::{ActError, Action, EventId, Instant, Micros, Observed, Place, Recording, Run, SettingsError};

/// [`Guide::skip`] reports an error if the tour stop does not end within this simulated time.
pub(crate) const WAIT_TIME_MAX: Micros = Micros::from_millis(30_000);
/// [`Guide::skip`] also reports an error if the tour stop does not end within this number of events.
const WAIT_EVENTS_MAX: u64 = 400_000;

/// A `prepare` skips through a recording up to this event.
const RECORDED_EVENTS_MAX: u64 = 10_000_000;

/// Plays a chapter and stores the position in it.
#[derive(Clone, Debug)]
pub struct Guide {
    chapter: Chapter,
    /// The tour stops that have started, in order.
    started: Vec<StartedStop>,
    current: usize,
}

#[derive(Clone, Debug)]
struct StartedStop {
    /// The position in the run before the actions of this tour stop.
    before: Place,
    /// The position in the run after the actions of this tour stop.
    after_actions: Place,
    /// Only events after this point count for the condition of this tour stop.
    since: (EventId, Instant),
    /// The names that the `call` lines of the chapter have given to nodes so far.
    names: NodeNames,
    /// The position in the run where this tour stop ended, or `None` if it has not ended.
    ended: Option<Place>,
    /// The run of the tour stop before, if this one has started over.
    replaced_run: Option<Recording>,
}

/// The state of a tour stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The tour stop waits for an event.
    Waits,
    /// The tour stop waits for the person to solve its exercise.
    Tries,
    /// The tour stop has ended.
    Done,
}

/// An error that prevents a chapter from continuing.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum GuideError {
    /// A tour stop refers to a node that does not exist at this point, for example to the leader during an
    /// election.
    #[error("stop \"{stop}\": {why}")]
    Nobody {
        /// The name of the tour stop.
        stop: String,
        /// The reference that matches no node.
        why: NoSuchNode,
    },
    /// The cluster refuses an action.
    #[error("stop \"{stop}\": {why}")]
    Refused {
        /// The name of the tour stop.
        stop: String,
        /// The reason why the cluster refuses the action.
        why: ActError,
    },
    /// The condition of a tour stop does not become true within 30 seconds of simulated time.
    #[error(
        "stop \"{stop}\" waits for \"{condition}\", but that does not happen within {}{}",
        WAIT_TIME_MAX,
        count_hint(.condition)
    )]
    Waits {
        /// The name of the tour stop.
        stop: String,
        /// The condition, as written in the lesson file.
        condition: String,
    },
}

impl Guide {
    /// Creates the guide and the run of a chapter. Without a `seed`, the run has the chapter's own seed. A
    /// chapter with a recording always replays that recording. [`Guide::begin`] starts the first tour stop.
    ///
    /// # Errors
    /// The chapter's settings are not valid.
    pub fn new(chapter: Chapter, seed: Option<u64>) -> Result<(Self, Run), SettingsError> {
        let run = chapter_run(&chapter, seed.unwrap_or(chapter.seed))?;
        let guide = Self {
            chapter,
            started: Vec::new(),
            current: 0,
        };
        Ok((guide, run))
    }

    /// Returns the chapter that this guide plays.
    #[must_use]
    pub const fn chapter(&self) -> &Chapter {
        &self.chapter
    }

    /// Returns the index of the current tour stop.
    #[must_use]
    pub const fn current(&self) -> usize {
        self.current
    }

    /// Returns the current tour stop.
    #[must_use]
    pub fn stop(&self) -> &Stop {
        &self.chapter.stops[self.current.min(self.chapter.stops.len() - 1)]
    }

    /// Returns the names that the chapter has given to nodes so far.
    #[must_use]
    pub fn names(&self) -> NodeNames {
        self.current_stop()
            .map(|started| started.names.clone())
            .unwrap_or_default()
    }

    /// Returns the first event that counts for the condition of the current tour stop.
    pub(crate) fn first_event(&self) -> Option<EventId> {
        Some(self.current_stop()?.since.0)
    }

    /// Returns the state of the current tour stop.
    #[must_use]
    pub fn progress(&self) -> Progress {
        match (
            self.until(),
            self.current_stop().and_then(|started| started.ended),
        ) {
            (Some(_), None) if self.stop().exercise.is_some() => Progress::Tries,
            (Some(_), None) => Progress::Waits,
            _ => Progress::Done,
        }
    }

    /// Returns whether this is the last tour stop.
    #[must_use]
    pub fn is_last(&self) -> bool {
        self.current + 1 >= self.chapter.stops.len()
    }

    /// Starts the first tour stop.
    ///
    /// # Errors
    /// The cluster refuses an action of the first tour stop.
    pub fn begin(&mut self, run: &mut Run) -> Result<(), GuideError> {
        self.started.clear();
        self.current = 0;
        self.enter(run)
    }

    /// Advances the run to the time `to`, but stops earlier at the event that completes the tour stop.
    /// Returns whether the tour stop has ended.
    pub fn advance(&mut self, run: &mut Run, to: Instant) -> bool {
        while self.progress() != Progress::Done {
            self.look(run);
            if self.progress() == Progress::Done {
                break;
            }
            let next = self.next_moment(run);
            if next.is_none_or(|at| at > to) || !self.step(run) {
                run.advance_to(to);
                self.look(run);
                break;
            }
        }
        self.progress() == Progress::Done
    }

    /// Returns the time of the next event, or the earlier time at which the tour stop's `passed` becomes true.
    fn next_moment(&self, run: &Run) -> Option<Instant> {
        let due = self
            .until()
            .zip(self.current_stop())
            .and_then(|(until, current_stop)| due(run, until, current_stop.since.1));
        due.or_else(|| run.next_at())
    }

    /// Goes to the next moment at which the tour stop can end. Returns `false` if there is none.
    fn step(&self, run: &mut Run) -> bool {
        match self.until().zip(self.current_stop()) {
            Some((until, current_stop)) => step(run, until, current_stop.since.1),
            None => run.step_event(),
        }
    }

    /// Returns the first claim of this tour stop that is false now. Claims about its end count once it has ended.
    #[must_use]
    pub fn false_claim(&self, run: &Run) -> Option<&Claim> {
        let (current_stop, has_ended) = (self.current_stop()?, self.progress() == Progress::Done);
        let mut claims = self
            .stop()
            .claims
            .iter()
            .filter(|claim| claim.is_always || has_ended);
        claims.find(|claim| {
            !claim
                .condition
                .is_met(run.cluster(), current_stop.since, &current_stop.names)
        })
    }

    /// Checks whether the tour stop has ended, and updates [`Guide::progress`]. Call this after each action
    /// of the person.
    pub fn look(&mut self, run: &Run) {
        let met = match (self.until(), self.current_stop()) {
            (Some(until), Some(started)) if started.ended.is_none() => {
                until.is_met(run.cluster(), started.since, &started.names)
            }
            _ => false,
        };
        if met && let Some(started) = self.started.get_mut(self.current) {
            started.ended = Some(run.place());
        }
    }

    /// Jumps to the end of the tour stop. If the tour stop has an exercise, solve it first with
    /// [`Guide::show`].
    ///
    /// # Errors
    /// The tour stop does not end within 30 seconds of simulated time.
    pub fn skip(&mut self, run: &mut Run) -> Result<(), GuideError> {
        self.skip_with(run, &mut |_, _| {})
    }

    /// Like [`Guide::skip`], and calls `visit` at each moment on the way.
    pub(crate) fn skip_with(
        &mut self,
        run: &mut Run,
        visit: &mut dyn FnMut(&Self, &Run),
    ) -> Result<(), GuideError> {
        if let Some(ended) = self.current_stop().and_then(|started| started.ended) {
            run.go_to(ended);
            return Ok(());
        }
        let Some(until) = self.until().cloned() else {
            return Ok(());
        };
        let from = self
            .current_stop()
            .map_or_else(|| run.cluster().now(), |started| started.since.1);
        let from = from.max(run.cluster().now());
        for _ in 0..WAIT_EVENTS_MAX {
            self.look(run);
            visit(self, run);
            if self.progress() == Progress::Done {
                return Ok(());
            }
            if run.cluster().now() > from.plus(WAIT_TIME_MAX) || !self.step(run) {
                break;
            }
        }
        Err(self.timeout_error(&until))
    }

    /// Starts the next tour stop if the current one has ended. Returns whether the next one started.
    ///
    /// # Errors
    /// The cluster refuses an action of the next tour stop.
    pub fn next(&mut self, run: &mut Run) -> Result<bool, GuideError> {
        if self.progress() != Progress::Done || self.is_last() {
            return Ok(false);
        }
        let end = self
            .current_stop()
            .and_then(|started| started.ended)
            .unwrap_or_else(|| run.place());
        if let Some(started) = self.started.get_mut(self.current) {
            started.ended = Some(end);
        }
        run.go_to(end);
        self.current += 1;
        // If the next tour stop was visited before and the run has not changed since then, jump to its start.
        if let Some((true, after_actions)) = self
            .current_stop()
            .map(|started| (started.before == end, started.after_actions))
        {
            run.go_to(after_actions);
            return Ok(true);
        }
        self.started.truncate(self.current);
        let entered = if self.stop().starts_over {
            self.start_over(run)
        } else {
            self.enter(run)
        };
        if entered.is_err() {
            self.current -= 1;
        }
        entered.map(|()| true)
    }

    /// Goes back to the start of the current tour stop, or to the start of the previous tour stop in two
    /// cases: the run is already at the start of the current one, or the current one still waits for its
    /// condition and started at most `grace_period` of simulated time ago. Returns whether the position changed.
    pub fn back(&mut self, run: &mut Run, grace_period: Micros) -> bool {
        let Some(current_stop) = self.current_stop() else {
            return false;
        };
        let start = current_stop.after_actions;
        let is_waiting = current_stop.ended.is_none() && self.until().is_some();
        let just_started = is_waiting && run.cluster().now() <= current_stop.since.1.plus(grace_period);
        match self.current.checked_sub(1) {
            None if run.place() == start => return false,
            Some(_) if run.place() == start || just_started => self.leave_backwards(run),
            _ => {}
        }
        let after_actions = self.current_stop().map_or(start, |started| started.after_actions);
        run.go_to(after_actions);
        true
    }

    /// Plays the previous tour stop again from its start, or this one if it is the first.
    pub fn previous(&mut self, run: &mut Run) {
        self.leave_backwards(run);
        self.replay(run);
    }

    /// Makes the previous tour stop the current one, with its run.
    fn leave_backwards(&mut self, run: &mut Run) {
        if let Some(replaced) = self
            .current_stop()
            .and_then(|started| started.replaced_run.as_ref())
        {
            // A run beyond the limits of a recording cannot be restored.
            let Ok(restored) = Run::open(replaced) else { return };
            *run = restored;
            self.started.truncate(self.current);
        }
        self.current = self.current.saturating_sub(1);
    }

    /// Plays this tour stop again from the instant at which it started.
    pub fn replay(&mut self, run: &mut Run) {
        let Some(began) = self.current_stop().map(|current_stop| current_stop.since.1) else {
            return;
        };
        self.again(run);
        if self.chapter.recording.is_none() {
            run.forget_ahead();
        }
        // A place does not tell how much time has passed since its event.
        if run.cluster().now() != began && run.next_at().is_none_or(|next| next > began) {
            run.seek(began);
        }
    }

    /// Restarts this tour stop, and discards the person's actions in it.
    pub fn again(&mut self, run: &mut Run) {
        if let Some(started) = self.started.get_mut(self.current) {
            started.ended = None;
            let after_actions = started.after_actions;
            self.started.truncate(self.current + 1);
            run.go_to(after_actions);
        }
    }

    /// Restarts the tour stop and solves its exercise.
    ///
    /// # Errors
    /// The cluster refuses one of the actions.
    pub fn show(&mut self, run: &mut Run) -> Result<(), GuideError> {
        let Some(exercise) = self.stop().exercise.clone() else {
            return Ok(());
        };
        self.again(run);
        let names = self.names();
        self.run_actions(run, &exercise.shown, &names)
    }

    /// Returns the index of the right answer to the question of this tour stop. `None` if the tour stop has
    /// no question, or has not ended.
    #[must_use]
    pub fn answer(&self, run: &Run) -> Option<usize> {
        let started = self.current_stop()?;
        started.ended?;
        let answers = &self.stop().predict.as_ref()?.answers;
        answers
            .iter()
            .position(|(_, condition)| condition.is_met(run.cluster(), started.since, &started.names))
    }

    fn current_stop(&self) -> Option<&StartedStop> {
        self.started.get(self.current)
    }

    fn until(&self) -> Option<&Condition> {
        let stop = self.stop();
        stop.exercise
            .as_ref()
            .map(|exercise| &exercise.until)
            .or(stop.wait.as_ref())
    }

    /// Enters the current tour stop on a new run. After an error, `run` is unchanged.
    fn start_over(&mut self, run: &mut Run) -> Result<(), GuideError> {
        let replaced = run.recording();
        let mut new =
            chapter_run(&self.chapter, replaced.seed).expect("`Guide::new` has accepted the settings");
        self.enter(&mut new)?;
        self.started[self.current].replaced_run = Some(replaced);
        *run = new;
        Ok(())
    }

    fn enter(&mut self, run: &mut Run) -> Result<(), GuideError> {
        let before = run.place();
        let mut names = match self
            .current
            .checked_sub(1)
            .and_then(|last| self.started.get(last))
        {
            Some(last) => last.names.clone(),
            None => NodeNames::default(),
        };
        let stop = self.stop().clone();
        self.prepare(run, &stop.preparations, &names)?;
        let since = event_and_time(run);
        for (name, node_ref) in &stop.called {
            let node = names
                .find(node_ref, run.cluster())
                .map_err(|why| self.no_such_node(why))?;
            names.call(name, node);
        }
        self.run_actions(run, &stop.actions, &names)?;
        self.started.push(StartedStop {
            before,
            after_actions: run.place(),
            since,
            names,
            ended: None,
            replaced_run: None,
        });
        Ok(())
    }

    /// A `wait` counts the events since the line before it.
    fn prepare(
        &self,
        run: &mut Run,
        preparations: &[Preparation],
        names: &NodeNames,
    ) -> Result<(), GuideError> {
        let (mut since, limit) = (event_and_time(run), run.cluster().now().plus(WAIT_TIME_MAX));
        let mut events = 0..WAIT_EVENTS_MAX;
        for preparation in preparations {
            let now = event_and_time(run);
            match preparation {
                Preparation::Act(action) => {
                    self.run_actions(run, std::slice::from_ref(action), names)?;
                    since = now;
                }
                Preparation::Wait(until) => {
                    if let [ConditionPart::RunTime(at)] = until.parts[..]
                        && at <= run.end()
                    {
                        run.advance_within(at, RECORDED_EVENTS_MAX.saturating_sub(run.place().events));
                    }
                    while !until.is_met(run.cluster(), since, names) {
                        if run.cluster().now() > limit
                            || events.next().is_none()
                            || !step(run, until, since.1)
                        {
                            return Err(self.timeout_error(until));
                        }
                    }
                    since = event_and_time(run);
                }
            }
        }
        Ok(())
    }

    fn run_actions(
        &self,
        run: &mut Run,
        steps: &[LessonAction],
        names: &NodeNames,
    ) -> Result<(), GuideError> {
        for step in steps {
            let actions = step
                .actions(run.cluster(), names)
                .map_err(|why| self.no_such_node(why))?;
            for action in actions {
                self.act(run, action)?;
            }
        }
        Ok(())
    }

    fn act(&self, run: &mut Run, action: Action) -> Result<(), GuideError> {
        run.act(action).map(drop).map_err(|why| GuideError::Refused {
            stop: self.stop().name.clone(),
            why,
        })
    }

    fn timeout_error(&self, until: &Condition) -> GuideError {
        GuideError::Waits {
            stop: self.stop().name.clone(),
            condition: until.to_string(),
        }
    }

    fn no_such_node(&self, why: NoSuchNode) -> GuideError {
        GuideError::Nobody {
            stop: self.stop().name.clone(),
            why,
        }
    }
}

/// Explains a count without a node, as in `campaigns x3`, which is easily taken for a number of events.
fn count_hint(condition: &str) -> String {
    let hint = condition.split(" and ").find_map(|part| {
        let (event, count) = part.trim().rsplit_once(" x")?;
        let is_of_client = event.starts_with("client") || event.starts_with("writes");
        LessonEvent::find(event).filter(|_| !is_of_client && count != "1")?;
        Some(format!(
            ". `{event} x{count}` needs {count} different nodes; to count at one node, name it: `A {event} x{count}`"
        ))
    });
    hint.unwrap_or_default()
}

/// Returns the next event and the current time.
fn event_and_time(run: &Run) -> (EventId, Instant) {
    (run.cluster().journal().end(), run.cluster().now())
}

/// Returns the time at which the `passed` of a condition becomes true, if that is before the next event.
fn due(run: &Run, until: &Condition, since: Instant) -> Option<Instant> {
    let due = until.due(since)?;
    (run.cluster().now() < due && run.next_at().is_none_or(|next| due < next)).then_some(due)
}

/// Goes to the next moment at which a condition can become true. Returns `false` if there is none.
fn step(run: &mut Run, until: &Condition, since: Instant) -> bool {
    let Some(due) = due(run, until, since) else {
        return run.step_event();
    };
    run.advance_to(due);
    run.cluster().now() == due
}
