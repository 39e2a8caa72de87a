//! Makes a harmful script shorter, one attempt at a time.

use super::script::{Failure, Script, Step, WAIT_MAX};
use crate::Micros;

/// The lengths of the stretches of steps that are left out, in turn.
const STRETCHES: [usize; 5] = [8, 4, 3, 2, 1];

pub(super) struct Shrinker {
    pub(super) best: Failure,
    /// The number of the next change. Changes are tried round and round.
    next: usize,
    failures_in_a_row: usize,
}

/// This much simulated time takes about as long to watch as one action.
const MICROS_PER_ACTION: u64 = 250_000;

/// Lower for a run that is easier to follow.
pub(super) const fn cost(failure: &Failure) -> (u8, u64, bool, usize) {
    let Failure {
        harm,
        actions,
        script,
        recording,
    } = failure;
    let parts = *actions as u64 + 3 * script.nodes as u64;
    (
        harm.rank(),
        parts * MICROS_PER_ACTION + recording.end.at.0,
        script.sends_singly,
        script.steps.len(),
    )
}

impl Shrinker {
    pub(super) const fn new(best: Failure) -> Self {
        Self {
            best,
            next: 0,
            failures_in_a_row: 0,
        }
    }

    /// Returns the next script to try, or `None` if no change is left.
    pub(super) fn propose(&mut self) -> Option<Script> {
        let steps = self.best.script.steps.len().max(1);
        let changes = (STRETCHES.len() + 2) * steps;
        while self.failures_in_a_row < changes {
            let change = self.next % changes;
            (self.next, self.failures_in_a_row) = (change + 1, self.failures_in_a_row + 1);
            if let Some(script) = changed(self.best.script.clone(), change / steps, change % steps) {
                return Some(script);
            }
        }
        None
    }

    /// Takes the outcome of the proposed script.
    pub(super) fn take(&mut self, outcome: Option<Failure>) {
        if let Some(better) = outcome.filter(|failure| cost(failure) < cost(&self.best)) {
            (self.best, self.next, self.failures_in_a_row) = (better, self.next - 1, 0);
        }
    }
}

fn changed(mut script: Script, kind: usize, position: usize) -> Option<Script> {
    if let Some(&length) = STRETCHES.get(kind) {
        let end = (position + length).min(script.steps.len());
        (position < end && (length < 4 || position.is_multiple_of(length))).then_some(())?;
        script.steps.drain(position..end);
    } else if kind == STRETCHES.len() {
        let step = script.steps.get_mut(position)?;
        let span = match step {
            Step::Sleep(span) => *span,
            Step::Await(_) => WAIT_MAX,
            Step::Act(_) | Step::Write(_) | Step::Disturb(..) => return None,
        };
        *step = Step::Sleep(Micros::from_millis(span.0 / 1_600));
    } else if position == 0 && script.sends_singly {
        script.sends_singly = false;
    } else if position == 1 && script.nodes > 3 {
        script.nodes = 3;
    } else {
        return None;
    }
    Some(script)
}
