//! Makes a harmful script easier to read, one attempt at a time.

use super::script::{Script, Step, Trigger};
use super::trial::{Failure, Trial, WAIT_MAX};
use super::variant::Variant;
use crate::{Action, Micros, NodeId};

/// What the parts of a run cost its reader, in actions. Each term with a leader is a panel of the run's summary.
const WIN_COST: u64 = 8;
const NODE_COST: u64 = 6;
const WRITE_COST: u64 = 4;
const TERM_COST: u64 = 2;
/// This much simulated time takes about as long to watch as one action.
const MICROS_PER_ACTION: u64 = 250_000;

/// The changes that are tried at each step, in turn.
const CHANGES: [Change; 15] = [
    Change::ArrangeElections,
    Change::Remove(8),
    Change::Remove(5),
    Change::Remove(4),
    Change::Remove(3),
    Change::Remove(2),
    Change::Remove(1),
    Change::WaitLess,
    Change::WriteOnce(None),
    Change::WriteOnce(Some(Trigger::Win)),
    Change::WriteOnce(Some(Trigger::Commit)),
    Change::WriteOnceTo(NodeId(1)),
    Change::WriteOnceTo(NodeId(2)),
    Change::WriteOnceTo(NodeId(3)),
    Change::Settings,
];

#[derive(Clone, Copy)]
enum Change {
    /// Leaves out this many steps.
    Remove(usize),
    WaitLess,
    /// Replaces the client that keeps writing by one write to the leader, after this event.
    WriteOnce(Option<Trigger>),
    /// The same for a node that may only believe that it leads.
    WriteOnceTo(NodeId),
    /// Makes each winner campaign at once. That saves split votes, and the same nodes win after other changes.
    ArrangeElections,
    Settings,
}

pub(super) struct Shrinker {
    pub(super) best: Failure,
    /// The number of the next change. Changes are tried round and round.
    next: usize,
    failures_in_a_row: usize,
    /// Fixed waits and elections that are left to chance go wrong once an earlier step changes, so they come last.
    is_polishing: bool,
    /// The first steps of `best`, played. Attempts at the same step share them.
    beginning: Option<Trial>,
}

/// Lower for a run that is easier to follow.
pub(super) const fn cost(failure: &Failure) -> (u8, u64, bool, usize) {
    cost_with(failure, failure.actions)
}

const fn cost_with(failure: &Failure, actions: usize) -> (u8, u64, bool, usize) {
    let parts = actions as u64
        + WIN_COST * failure.wins.len() as u64
        + NODE_COST * failure.script.nodes as u64
        + WRITE_COST * failure.writes
        + TERM_COST * failure.terms;
    (
        failure.harm.rank(),
        parts * MICROS_PER_ACTION + failure.recording.end.at.0,
        failure.script.sends_singly,
        failure.script.steps.len(),
    )
}

impl Shrinker {
    pub(super) const fn new(best: Failure) -> Self {
        Self {
            best,
            next: 0,
            failures_in_a_row: 0,
            is_polishing: false,
            beginning: None,
        }
    }

    /// Plays the steps of the next attempt. Returns it with the number of its events that were only copied, or `None`
    /// if no change is left.
    pub(super) fn propose(&mut self, variant: &Variant) -> Option<(Trial, u64)> {
        let changes = CHANGES.len() * (self.best.script.steps.len() + 1);
        while self.failures_in_a_row < changes {
            let number = self.next % changes;
            (self.next, self.failures_in_a_row) = (number + 1, self.failures_in_a_row + 1);
            let (position, change) = (number / CHANGES.len(), CHANGES[number % CHANGES.len()]);
            let is_due = match change {
                Change::WaitLess => self.is_polishing,
                Change::Remove(1) => true,
                _ => !self.is_polishing,
            };
            let Some(script) = is_due.then(|| change.applied(&self.best, position)).flatten() else {
                continue;
            };
            if matches!(change, Change::Settings) {
                self.beginning = None;
                return Some((Trial::of(variant, &script)?, 0));
            }
            let (mut trial, copied) = self.played_up_to(variant, position)?;
            trial.perform_all(&script.steps[position..]);
            return Some((trial, copied));
        }
        if self.is_polishing {
            return None;
        }
        (self.is_polishing, self.next, self.failures_in_a_row) = (true, 0, 0);
        self.propose(variant)
    }

    fn played_up_to(&mut self, variant: &Variant, position: usize) -> Option<(Trial, u64)> {
        let script = &self.best.script;
        let steps = &script.steps[..position];
        let kept = self.beginning.take();
        let kept = kept.filter(|trial| steps.starts_with(&trial.script.steps));
        let empty = Script {
            steps: Vec::new(),
            ..*script
        };
        let mut trial = kept.or_else(|| Trial::of(variant, &empty))?;
        let copied = trial.cluster.events();
        trial.perform_all(&steps[trial.script.steps.len()..]);
        Some((self.beginning.insert(trial).clone(), copied))
    }

    /// Takes the outcome of the proposed attempt.
    pub(super) fn take(&mut self, outcome: Option<Failure>) {
        let weight = |failure: &Failure| {
            let steps = failure.script.steps.iter();
            let free = steps.filter(|step| !self.is_polishing && matches!(step, Step::Campaign(_)));
            cost_with(failure, failure.actions.saturating_sub(free.count()))
        };
        if let Some(better) = outcome.filter(|failure| weight(failure) < weight(&self.best)) {
            self.best = Failure {
                actions_before: self.best.actions_before.max(better.actions),
                ..better
            };
            (self.next, self.failures_in_a_row) = (self.next - 1, 0);
        }
    }
}

impl Change {
    /// Returns `None` if the change makes no sense at this step.
    fn applied(self, best: &Failure, position: usize) -> Option<Script> {
        let mut script = best.script.clone();
        let steps = &mut script.steps;
        match (self, steps.get(position)) {
            (Self::Remove(length), _) if position + length <= steps.len() => {
                steps.drain(position..position + length);
            }
            (Self::WaitLess, Some(Step::Sleep(span))) => steps[position] = shorter_sleep(*span),
            (Self::WaitLess, Some(Step::Await(_))) => steps[position] = shorter_sleep(WAIT_MAX),
            (Self::WriteOnce(trigger), Some(Step::Act(Action::KeepWriting { .. })))
                if best.harm.is_unsafe() =>
            {
                let once = trigger.map(Step::Await).into_iter().chain([Step::WriteToLeader]);
                steps.splice(position..=position, once);
            }
            (Self::WriteOnceTo(node), Some(Step::Act(Action::KeepWriting { .. })))
                if best.harm.is_unsafe() =>
            {
                steps[position] = Step::Write(node);
            }
            (Self::ArrangeElections, _) if position == 0 && best.harm.is_unsafe() => {
                arrange_elections(steps, &best.wins)?;
            }
            (Self::Settings, _) if position == 0 && script.sends_singly => script.sends_singly = false,
            (Self::Settings, _) if position == 1 && script.nodes > 3 => {
                keep_three_nodes(&mut script, &best.wins);
            }
            _ => return None,
        }
        Some(script)
    }
}

const fn shorter_sleep(span: Micros) -> Step {
    Step::Sleep(Micros::from_millis(span.0 / 1_600))
}

/// Keeps the winners of elections, as far as possible. Steps that need another node are left out.
fn keep_three_nodes(script: &mut Script, wins: &[(usize, NodeId)]) {
    let mut kept = Vec::new();
    for node in (wins.iter().map(|(_, node)| *node)).chain((1..=script.nodes).map(NodeId)) {
        if kept.len() < 3 && !kept.contains(&node) {
            kept.push(node);
        }
    }
    let new_name = |node: NodeId| Some(NodeId((1..).zip(&kept).find(|(_, old)| **old == node)?.0));
    script.nodes = 3;
    script.steps = (script.steps.iter().filter_map(|step| step.renamed(new_name))).collect();
}

/// Returns `None` if all elections are arranged already.
fn arrange_elections(steps: &mut Vec<Step>, wins: &[(usize, NodeId)]) -> Option<()> {
    let (length, won) = (steps.len(), Step::Await(Trigger::Win));
    for &(position, node) in wins.iter().rev() {
        if steps[..position].last() != Some(&Step::Campaign(node)) {
            let replaced = usize::from(steps.get(position) == Some(&won));
            steps.splice(position..position + replaced, [Step::Campaign(node), won.clone()]);
        }
    }
    (steps.len() > length).then_some(())
}
