//! Chooses the three panels of a trace: before, the message that was mishandled, and the proof.

use super::Evidence;
use super::logs::Moment;
use crate::message::{Endpoint, Kind, Request};
use raft_tape::trace::Panel;

/// What an exam knows about the failure that its events do not show.
#[derive(Clone, Debug, Default)]
pub(crate) struct Failure {
    /// The event that the script is about, if it has one.
    pub(crate) cause: Option<usize>,
    /// A message that was lost while the script waited. It stands for all the others.
    pub(crate) lost: Option<usize>,
    pub(crate) ending: Ending,
    /// The proof is a vote request, because that tells where the log ends.
    pub(crate) is_about_log_end: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Ending {
    /// The last event breaks the rule.
    #[default]
    Proof,
    /// The last event comes too early or too late.
    WrongTime,
    /// The node has not done something in time. This sentence says what.
    Omission(String),
    Crash,
}

impl Ending {
    const fn is_an_event(&self) -> bool {
        matches!(self, Self::Proof | Self::WrongTime)
    }
}

/// The events of the panels before the last.
struct Choice {
    first: Option<usize>,
    middle: Option<usize>,
    is_middle_to_blame: bool,
}

impl Evidence<'_> {
    /// `moments` has one item for each event in `steps`.
    pub(super) fn panels(&self, steps: &[usize], moments: &[Moment], reason: &str) -> Vec<Panel> {
        let Some(&last) = steps.last() else {
            return Vec::new();
        };
        let earlier = &steps[..steps.len() - usize::from(self.failure.ending.is_an_event())];
        let choice = self.choose(earlier);
        let has_votes = choice.middle.is_some_and(|middle| self.is_about_vote(middle))
            || self.transcript.events[last].reply().is_some() && self.is_about_vote(last);
        let panel = |number: usize| {
            let step = steps.partition_point(|step| *step < number);
            let votes = has_votes.then(|| moments[step].votes.clone());
            Panel {
                step,
                votes: votes.unwrap_or_default(),
                ..Panel::default()
            }
        };
        let mut panels = Vec::from_iter(choice.first.map(|first| self.tell(first, panel(first))));
        if let Some(middle) = choice.middle {
            let mut panel = self.tell(middle, panel(middle));
            panel.is_mishandled = choice.is_middle_to_blame;
            panel.says += self.reaction(middle, earlier);
            panels.push(panel);
        }
        panels.push(self.tell_ending(last, panel(last), reason));
        for later in (1..panels.len()).rev() {
            if panels[later].says == panels[later - 1].says {
                panels[later].says += " That is the same again.";
            }
        }
        panels
    }

    fn choose(&self, earlier: &[usize]) -> Choice {
        let (events, failure) = (&self.transcript.events, &self.failure);
        let latest = |is: &dyn Fn(usize) -> bool| earlier.iter().copied().rfind(|number| is(*number));
        // A heartbeat says less than other messages.
        let best = |is: &dyn Fn(usize) -> bool| {
            latest(&|number| is(number) && !self.is_about_heartbeat(number)).or_else(|| latest(is))
        };
        let late = best(&|number| events[number].is_late && failure.ending != Ending::Crash);
        let known = failure.cause.filter(|cause| earlier.contains(cause)).or(late);
        let middle =
            known.or_else(|| latest(&|number| !self.is_exam || events[number].to == Endpoint::Node(0)));
        let first = middle.and_then(|middle| match self.request_of(middle) {
            _ if !self.is_exam => earlier.first().copied().filter(|first| *first != middle),
            Some(asked) if events[middle].is_late && earlier.contains(&asked) => Some(asked),
            _ => latest(&|number| number < middle && Some(number) == failure.lost)
                .or_else(|| best(&|number| number < middle && events[number].from == Endpoint::Node(0))),
        });
        Choice {
            first,
            middle,
            // The last message before a fault of timing may be innocent, and in a cluster run any may be.
            is_middle_to_blame: self.is_exam
                && (known.is_some() || matches!(failure.ending, Ending::Proof | Ending::Crash)),
        }
    }

    /// Returns the request that an event is, or answers.
    fn topic(&self, number: usize) -> Option<&Request> {
        self.transcript.events[self.request_of(number).unwrap_or(number)].request()
    }

    pub(super) fn is_about_vote(&self, number: usize) -> bool {
        self.topic(number)
            .is_some_and(|request| request.kind == Kind::Vote)
    }

    fn is_about_heartbeat(&self, number: usize) -> bool {
        self.topic(number).is_some_and(Request::is_idle)
    }
}
