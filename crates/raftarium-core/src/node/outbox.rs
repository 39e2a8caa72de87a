//! The outbox: a node sends a message at once, or when the data that the message depends on is on disk
//! (figure 2).

use crate::event::transition::{TransitionRecord, Transitioned};
use crate::{Causes, DropReason, Envelope, Event, Message, MessageKind, Node, NodeId, Output, Term};

impl Node {
    pub(crate) fn send_to_voters(&mut self, term: Term, message: &Message) {
        for voter in self.other_voters() {
            self.send(voter, term, message.clone());
        }
    }

    pub(crate) fn envelope(&self, to: NodeId, term: Term, message: Message) -> Envelope {
        Envelope {
            from: self.config.id,
            to,
            cluster: self.config.cluster,
            term,
            message,
        }
    }

    pub(crate) fn send(&mut self, to: NodeId, term: Term, message: Message) {
        self.send_with_causes(to, term, message, self.causes.clone());
    }

    pub(crate) fn send_with_causes(&mut self, to: NodeId, term: Term, message: Message, causes: Causes) {
        let envelope = self.envelope(to, term, message);
        self.output(Output::Send(envelope), causes);
    }

    /// Sends a reply in the current term, once that term is on disk.
    ///
    /// Figure 2 requires this for heartbeats as well. It causes no delay: the voters that elected the leader
    /// saved the new term before they voted, so a majority can answer the leader's first heartbeat at once.
    pub(crate) fn reply(&mut self, to: NodeId, message: Message) {
        if self.durable.knows_term(self.term) {
            self.send(to, self.term, message);
        } else {
            self.send_when_saved(to, message);
        }
    }

    /// Sends a message once the current term, vote and log are on disk.
    #[inline(always)]
    pub(crate) fn send_when_saved(&mut self, to: NodeId, message: Message) {
        let until = self.durable.barrier(self.hard_state(), &self.log);
        let kind = message.kind();
        let waits = self.config.rules.replies_wait_for_disk() || !kind.is_reply();
        if !waits || until <= self.durable.persisted() {
            self.send(to, self.term, message);
            return;
        }
        self.emit(|| Event::Withheld { kind, to, until });
        let envelope = self.envelope(to, self.term, message);
        self.durable.withhold(until, envelope, self.causes.clone());
    }

    #[cold]
    #[inline(never)]
    pub(crate) fn drop_message(&mut self, kind: MessageKind, from: NodeId, why: DropReason) {
        self.emit(|| Event::MessageDropped { kind, from, why });
    }

    /// Reports an event. The closure runs only if events are on.
    #[inline(always)]
    pub(crate) fn emit(&mut self, event: impl FnOnce() -> Event) {
        if self.config.events {
            self.output(Output::Event(event()), self.causes.clone());
        }
    }

    /// Records a change of role or membership, even if events are off.
    pub(crate) fn record(&mut self, what: Transitioned) {
        let record = TransitionRecord {
            at: self.now,
            input: self.inputs,
            term: self.term,
            what,
        };
        self.transitions.keep(record, self.config.transitions_max);
    }

    pub(crate) fn and_current_input(&self, causes: Causes) -> Causes {
        if self.config.events {
            causes.and(self.inputs)
        } else {
            causes
        }
    }

    pub(crate) fn output(&mut self, output: Output, causes: Causes) {
        self.outbox.push_back((output, causes));
    }
}
