//! Writes the sentences and labels of a trace's panels.

use super::{Ending, Evidence, node_letter, sentence};
use crate::json::printable;
use crate::message::{Endpoint, Kind, Meaning, Reply, Request};
use raft_tape::trace::Panel;

impl Evidence<'_> {
    /// `last` is the last event of the trace.
    pub(super) fn tell_ending(&self, last: usize, mut panel: Panel, reason: &str) -> Panel {
        match &self.failure.ending {
            Ending::Proof | Ending::WrongTime => {
                panel = self.tell(last, panel);
                let request = self.transcript.events[last].request();
                if let Some(request) = request.filter(|_| self.failure.is_about_log_end) {
                    panel.says += &log_end(request);
                }
            }
            Ending::Omission(what) => panel.says.clone_from(what),
            Ending::Crash => {
                let line = crate::exam::error_line(reason).map(|line| printable(line, 120).replace('`', "'"));
                let line = line.map(|line| format!(" with `{line}`"));
                panel.says = format!("Your program ends{}.", line.unwrap_or_default());
            }
        }
        panel
    }

    /// Tells how the node answers a request, unless that is the proof.
    pub(super) fn reaction(&self, request: usize, earlier: &[usize]) -> &'static str {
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
    }

    /// Sets the sentence, the label and the arrow of an event.
    pub(super) fn tell(&self, number: usize, mut panel: Panel) -> Panel {
        let event = &self.transcript.events[number];
        let (node, receiver) = match (event.from, event.to) {
            (Endpoint::Node(from), Endpoint::Node(to)) => (from, Some(to)),
            (Endpoint::Node(node), _) | (_, Endpoint::Node(node)) => (node, None),
            _ => return panel,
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
                return panel;
            }
        };
        let (remark, late) = match event.is_late {
            true => (" That message arrives late.", " (late)"),
            false if self.is_lost(number) => (" That message is lost.", " (lost)"),
            false => ("", ""),
        };
        (panel.says, panel.label, panel.receiver) = (says + remark, Some((node, label + late)), receiver);
        panel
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

fn log_end(request: &Request) -> String {
    match request.index {
        0 => " You say that your log is empty.".to_owned(),
        index => format!(
            " You say that your log ends at {index}, in term {}.",
            request.log_term
        ),
    }
}
