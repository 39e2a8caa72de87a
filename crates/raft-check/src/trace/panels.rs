//! Tells a trace as three panels: before, the message that was mishandled, and the proof.

use super::logs::Moment;
use super::{Evidence, node_letter, sentence};
use crate::json::printable;
use crate::message::{Endpoint, Kind, Meaning, Reply, Request};
use raft_tape::trace::Panel;

/// What an exam knows about the failure that its events do not show.
#[derive(Clone, Debug, Default)]
pub(crate) struct Failure {
    /// The event that the script is about, if it has one.
    pub(crate) cause: Option<usize>,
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

impl Evidence<'_> {
    /// `moments` has one item for each event in `steps`.
    pub(super) fn panels(&self, steps: &[usize], moments: &[Moment], reason: &str) -> Vec<Panel> {
        let Some(&last) = steps.last() else {
            return Vec::new();
        };
        let (events, Failure { cause, ending, .. }) = (&self.transcript.events, &self.failure);
        let earlier =
            &steps[..steps.len() - usize::from(matches!(ending, Ending::Proof | Ending::WrongTime))];
        let latest = |is: &dyn Fn(usize) -> bool| earlier.iter().copied().rfind(|number| is(*number));
        // A heartbeat says less than other messages.
        let best = |is: &dyn Fn(usize) -> bool| {
            latest(&|number| is(number) && !self.is_about_heartbeat(number)).or_else(|| latest(is))
        };
        let late = best(&|number| events[number].is_late && *ending != Ending::Crash);
        let known = cause.filter(|cause| earlier.contains(cause)).or(late);
        let middle =
            known.or_else(|| latest(&|number| !self.is_exam || events[number].to == Endpoint::Node(0)));
        let first = middle.and_then(|middle| match self.request_of(middle) {
            _ if !self.is_exam => earlier.first().copied().filter(|first| *first != middle),
            Some(asked) if events[middle].is_late && steps.contains(&asked) => Some(asked),
            _ => best(&|number| number < middle && events[number].from == Endpoint::Node(0)),
        });
        // The last message before a fault of timing may be innocent, and in a cluster run any may be.
        let is_blamed = self.is_exam && (known.is_some() || matches!(ending, Ending::Proof | Ending::Crash));
        let has_votes = middle.is_some_and(|middle| self.is_about_vote(middle))
            || events[last].reply().is_some() && self.is_about_vote(last);
        let panel = |number: usize| {
            let mut panel = Panel::default();
            panel.step = steps.partition_point(|step| *step < number);
            if has_votes {
                panel.votes.clone_from(&moments[panel.step].votes);
            }
            panel
        };
        let told = |number: usize| {
            let mut panel = panel(number);
            self.tell(number, &mut panel);
            panel
        };
        let mut panels = Vec::from_iter(first.map(told));
        if let Some(middle) = middle {
            let mut panel = told(middle);
            panel.is_mishandled = is_blamed;
            panel.says += &self.reaction(middle, earlier);
            panels.push(panel);
        }
        let mut end = panel(last);
        match ending {
            Ending::Proof | Ending::WrongTime => self.tell(last, &mut end),
            Ending::Omission(what) => end.says.clone_from(what),
            Ending::Crash => {
                end.says = match crate::exam::error_line(reason) {
                    Some(line) => format!(
                        "Your program ends with `{}`.",
                        printable(line, 120).replace('`', "'")
                    ),
                    None => "Your program ends.".to_owned(),
                };
            }
        }
        if let Some(request) = events[last].request().filter(|_| self.failure.is_about_log_end) {
            end.says += &match request.index {
                0 => " You say that your log is empty.".to_owned(),
                index => format!(
                    " You say that your log ends at {index}, in term {}.",
                    request.log_term
                ),
            };
        }
        panels.push(end);
        for later in (1..panels.len()).rev() {
            if panels[later].says == panels[later - 1].says {
                panels[later].says += " That is the same again.";
            }
        }
        panels
    }

    /// Returns the request that an event is, or answers.
    fn topic(&self, number: usize) -> Option<&Request> {
        self.transcript.events[self.request_of(number).unwrap_or(number)].request()
    }

    fn is_about_vote(&self, number: usize) -> bool {
        self.topic(number)
            .is_some_and(|request| request.kind == Kind::Vote)
    }

    fn is_about_heartbeat(&self, number: usize) -> bool {
        self.topic(number).is_some_and(Request::is_idle)
    }

    /// Tells how the node answers a request, unless that is the proof.
    fn reaction(&self, request: usize, earlier: &[usize]) -> String {
        let replies = earlier
            .iter()
            .filter_map(|number| self.transcript.events[*number].reply());
        let mut replies = replies.filter(|reply| reply.request == request && self.is_exam);
        match replies.next().and_then(|reply| reply.is_success) {
            Some(true) if self.is_about_vote(request) => " You grant it.",
            Some(true) => " You accept that.",
            Some(false) => " You refuse.",
            None => "",
        }
        .to_owned()
    }

    /// Sets the sentence, the label and the arrow of an event.
    fn tell(&self, number: usize, panel: &mut Panel) {
        let event = &self.transcript.events[number];
        let (node, receiver) = match (event.from, event.to) {
            (Endpoint::Node(from), Endpoint::Node(to)) => (from, Some(to)),
            (Endpoint::Node(node), _) | (_, Endpoint::Node(node)) => (node, None),
            _ => return,
        };
        let is_you = |node: usize| self.is_exam && node == 0;
        let name = |node: usize| match is_you(node) {
            true => "you".to_owned(),
            false => node_letter(node).to_string(),
        };
        let (who, to) = (sentence(&name(node)), receiver.map(name).unwrap_or_default());
        let s = if is_you(node) { "" } else { "s" };
        let (says, label) = match &event.meaning {
            Meaning::Request(request) if !request.kind.is_from_leader() => (
                format!("{who} ask{s} {to} for {}.", subject(request)),
                "asks for votes".to_owned(),
            ),
            Meaning::Request(request) => (
                format!(
                    "{who} send{s} {to} {}, as the leader of term {}{}.",
                    subject(request),
                    request.term,
                    (request.commit.filter(|commit| *commit > 0))
                        .map_or_else(String::new, |commit| format!(", with commit index {commit}"))
                ),
                format!("sends {}", short_subject(request)),
            ),
            Meaning::Reply(reply) => self.tell_reply(reply, |verb| format!("{who} {verb}{s}"), &to),
            Meaning::Write(value) => (
                format!("The client asks {} to write x={value}.", name(node)),
                "gets a write".to_owned(),
            ),
            Meaning::Read => (
                format!("The client asks {} for x.", name(node)),
                "gets a read".to_owned(),
            ),
            Meaning::Answer(_, answer) => (format!("{who} answer{s} \"{answer}\"."), "answers".to_owned()),
            Meaning::Applied(index, _) => (
                format!("{who} hand{s} entry {index} to the state machine."),
                format!("applies {index}"),
            ),
            Meaning::Restored(index) => (
                format!("{who} load{s} a snapshot up to entry {index}."),
                "loads snapshot".to_owned(),
            ),
            Meaning::Restart => (format!("{who} restart{s} after a crash."), "restarts".to_owned()),
            Meaning::TakeSnapshot => (format!("{who} take{s} a snapshot."), "takes snapshot".to_owned()),
            Meaning::Started { .. } | Meaning::GetState | Meaning::State(..) | Meaning::Other => {
                panel.says = sentence(&self.text(number));
                return;
            }
        };
        let (remark, late) = match event.is_late {
            true => (" That message arrives late.", " (late)"),
            false if self.text(number).ends_with("(lost)") => (" That message is lost.", " (lost)"),
            false => ("", ""),
        };
        (panel.says, panel.label, panel.receiver) = (says + remark, Some((node, label + late)), receiver);
    }

    /// `start` begins the sentence with the sender and a verb.
    fn tell_reply(&self, reply: &Reply, start: impl Fn(&str) -> String, to: &str) -> (String, String) {
        let Some((_, request)) = self.transcript.asked(reply) else {
            return (format!("{} {to}.", start("answer")), "answers".to_owned());
        };
        let (what, term) = (subject(request), request.term);
        let (verb, label) = match (reply.is_success, request.kind.is_from_leader()) {
            (Some(true), false) => ("grant", "says yes".to_owned()),
            (Some(true), true) => ("accept", format!("confirms {}", short_subject(request))),
            (Some(false), _) => ("refuse", "says no".to_owned()),
            (None, _) => ("answer", "answers".to_owned()),
        };
        let start = start(verb);
        let says = match request.kind.is_from_leader() {
            true => format!("{start} {what}, which {to} sent in term {term}."),
            false => format!("{start} {to} {what}."),
        };
        (says, label)
    }
}

fn subject(request: &Request) -> String {
    match request.kind {
        Kind::PreVote => "a pre-vote".to_owned(),
        Kind::Vote => format!("a vote in term {}", request.term),
        Kind::Snapshot => format!("a snapshot up to entry {}", request.index),
        _ if request.is_idle() => "a heartbeat".to_owned(),
        _ => short_subject(request),
    }
}

fn short_subject(request: &Request) -> String {
    match request.entries.len() {
        _ if request.kind == Kind::Snapshot => format!("snapshot up to {}", request.index),
        0 => "heartbeat".to_owned(),
        1 => format!("entry {}", request.end()),
        _ => format!("entries {} to {}", request.index + 1, request.end()),
    }
}
