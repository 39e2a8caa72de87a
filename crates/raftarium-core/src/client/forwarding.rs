//! Forwarding: a follower passes a proposal on to its leader (dissertation §6.2).
//!
//! A command must not be executed twice. So a follower sends each proposal only once, and the leader ignores
//! duplicates of the message. The follower then answers the client: with the outcome of the entry, with the
//! leader's refusal, or with "unknown" if the leader does not reply or is replaced.

use crate::random::mix;
use crate::role::state::{Follower, RoleState};
use crate::{
    AppendSource, DropReason, Instant, LogId, Message, MessageKind, Node, NodeId, NotTaken, Outcome, Output,
    Payload, ProposeError, Proposed, Ticket,
};
use alloc::collections::{BTreeMap, VecDeque};
use alloc::sync::Arc;

/// A forwarded proposal that the leader has not answered yet.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct ForwardedProposal {
    pub(crate) number: u64,
    pub(crate) ticket: Ticket,
    /// When to report an unknown outcome to the client.
    pub(crate) deadline: Instant,
}

/// The proposals that this node has forwarded, oldest first.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct ForwardedProposals {
    pub(crate) waiting: VecDeque<ForwardedProposal>,
    pub(crate) last_number: u64,
}

impl ForwardedProposals {
    pub(crate) fn len(&self) -> usize {
        self.waiting.len()
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.waiting.front().map(|asked| asked.deadline)
    }

    pub(crate) fn answered(&mut self, number: u64) -> Option<Ticket> {
        let position = self.waiting.iter().position(|asked| asked.number == number)?;
        self.waiting.remove(position).map(|asked| asked.ticket)
    }

    pub(crate) fn overdue(&mut self, now: Instant) -> Option<Ticket> {
        self.waiting.front().filter(|asked| asked.deadline <= now)?;
        self.waiting.pop_front().map(|asked| asked.ticket)
    }
}

/// The proposal numbers that a leader has seen from one incarnation of a node.
#[derive(Clone, Copy, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct SeenNumbers {
    pub(crate) highest: u64,
    /// Bit `n` is set if `highest - n` was seen.
    pub(crate) below: u128,
}

impl SeenNumbers {
    /// Records `number`. Returns `false` if `number` was seen before, or if it is 128 or more below the
    /// highest number seen: such old numbers are not recorded.
    fn is_first(&mut self, number: u64) -> bool {
        if number > self.highest {
            let rise = u32::try_from(number - self.highest).unwrap_or(u32::MAX);
            self.below = self.below.checked_shl(rise).unwrap_or(0) | 1;
            self.highest = number;
            return true;
        }
        let bit = u32::try_from(self.highest - number)
            .ok()
            .and_then(|position| 1_u128.checked_shl(position))
            .unwrap_or(0);
        let first = bit != 0 && self.below & bit == 0;
        self.below |= bit;
        first
    }
}

/// The maximum number of incarnations of a node from which a leader accepts proposals in one term. Each takes
/// about 48 bytes. The leader must not forget any, because it could then append an old duplicate again.
const INCARNATIONS_MAX: usize = 4096;

/// The forwarded proposals that a leader has received in its term. They are not needed in later terms,
/// because messages from older terms are ignored.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct ReceivedProposals {
    pub(crate) seen: BTreeMap<(NodeId, u64), SeenNumbers>,
}

impl ReceivedProposals {
    /// Records a proposal. Returns `false` if it is a duplicate, and `None` if the node has too many
    /// incarnations to record another one.
    pub(crate) fn is_first(&mut self, from: NodeId, incarnation: u64, number: u64) -> Option<bool> {
        let is_known = self.seen.contains_key(&(from, incarnation));
        if !is_known && self.seen.range((from, 0)..=(from, u64::MAX)).count() >= INCARNATIONS_MAX {
            return None;
        }
        let numbers = self.seen.entry((from, incarnation)).or_default();
        Some(numbers.is_first(number))
    }
}

/// Makes incarnation ids differ from other random numbers with the same seed.
const INCARNATION_SALT: u64 = 0x666f_7277_6172_6473;

impl Node {
    /// Proposes a command like [`Node::propose`]. With [`crate::Config::forward_proposals`], a follower
    /// forwards it to its leader. Either way the answer arrives as [`Output::Reply`] with `ticket`.
    ///
    /// A forwarded proposal is answered with [`Outcome::Unknown`] if the leader changes, or does not answer
    /// within an election timeout. The command may still be executed, so send it again only if the state
    /// machine recognizes duplicates ([`crate::sessions`]).
    ///
    /// # Errors
    /// The errors of [`Node::propose`], and [`ProposeError::TooManyForwarded`].
    pub fn propose_or_forward(
        &mut self,
        now: Instant,
        ticket: Ticket,
        command: &[u8],
    ) -> Result<Proposed, ProposeError> {
        let RoleState::Follower(Follower {
            leader: Some((to, _)),
            ..
        }) = self.state
        else {
            return self.propose(now, ticket, command).map(Proposed::Appended);
        };
        if !self.config.forward_proposals {
            return self.propose(now, ticket, command).map(Proposed::Appended);
        }
        self.check_command(command)?;
        let (open, most) = (self.forwarded.waiting.len(), self.config.forwards_max);
        if open >= most as usize {
            return Err(ProposeError::TooManyForwarded { most });
        }
        self.begin_input(now);
        self.forwarded.last_number += 1;
        let number = self.forwarded.last_number;
        self.forwarded.waiting.push_back(ForwardedProposal {
            number,
            ticket,
            deadline: self.now.plus(self.config.election_timeout_max),
        });
        let message = Message::Propose {
            life: self.incarnation(),
            number,
            command: Arc::from(command),
        };
        self.send(to, self.term, message);
        Ok(Proposed::Forwarded { to })
    }

    /// Returns a random id for this run of the node. Proposal numbers restart at 1 after every start, so the
    /// leader needs the id to tell new proposals from old ones.
    fn incarnation(&self) -> u64 {
        let started = mix(self.config.seed, self.started.0);
        mix(mix(started, INCARNATION_SALT), u64::from(self.config.id.0))
    }

    #[inline(never)]
    pub(crate) fn on_propose(&mut self, from: NodeId, incarnation: u64, number: u64, command: &[u8]) {
        let role = self.role();
        let is_member = self.configuration.is_member(from);
        let RoleState::Leader(leader) = &mut self.state else {
            // Do not send a refusal: the message may be a duplicate of a proposal that this node accepted
            // while it was leader.
            self.drop_message(MessageKind::Propose, from, DropReason::NotAsked { role });
            return;
        };
        if !is_member {
            self.drop_message(MessageKind::Propose, from, DropReason::NotAMember);
            return;
        }
        let Some(is_first) = leader.received.is_first(from, incarnation, number) else {
            // This refusal is correct even for a duplicate: this leader has appended no command of an
            // incarnation that it has not recorded.
            self.answer_proposal(from, incarnation, number, Err(NotTaken::Throttled));
            return;
        };
        if !is_first && self.config.rules.forwarded_is_taken_once() {
            self.drop_message(MessageKind::Propose, from, DropReason::Overtaken);
            return;
        }
        let answer = if self.config.forward_proposals {
            self.check_proposal(command).map_err(NotTaken::from)
        } else {
            Err(NotTaken::Off)
        };
        let answer = answer.map(|()| self.append_own(Payload::Command(command), AppendSource::Proposal));
        self.answer_proposal(from, incarnation, number, answer);
    }

    fn answer_proposal(
        &mut self,
        to: NodeId,
        incarnation: u64,
        number: u64,
        answer: Result<LogId, NotTaken>,
    ) {
        let message = Message::ProposeReply {
            life: incarnation,
            number,
            answer,
        };
        self.send(to, self.term, message);
    }

    #[inline(never)]
    pub(crate) fn on_propose_reply(
        &mut self,
        from: NodeId,
        incarnation: u64,
        number: u64,
        answer: Result<LogId, NotTaken>,
    ) {
        if answer.is_ok_and(|id| id.term != self.term || id.index.0 == 0) {
            self.drop_message(MessageKind::ProposeReply, from, DropReason::Absurd);
            return;
        }
        let answers = self.leader() == Some(from) && incarnation == self.incarnation();
        let asked = answers.then(|| self.forwarded.answered(number));
        let Some(ticket) = asked.flatten() else {
            self.drop_message(MessageKind::ProposeReply, from, DropReason::Overtaken);
            return;
        };
        match answer {
            Ok(id) => self.track_forwarded(id, ticket),
            Err(why) => self.output(
                Output::Reply(ticket, Outcome::NotTaken { why }),
                self.causes.clone(),
            ),
        }
    }

    /// Answers forwarded proposals with an unknown outcome if the leader did not reply in time.
    pub(crate) fn give_up_forwarded(&mut self) {
        while let Some(ticket) = self.forwarded.overdue(self.now) {
            self.output(Output::Reply(ticket, Outcome::Unknown), self.causes.clone());
        }
    }

    /// Answers all forwarded proposals with an unknown outcome. A late reply from the old leader would be
    /// ignored, because its term is over.
    pub(crate) fn fail_forwarded(&mut self) {
        while let Some(asked) = self.forwarded.waiting.pop_front() {
            self.output(Output::Reply(asked.ticket, Outcome::Unknown), self.causes.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forwarded_proposal_number_is_accepted_only_once() {
        let mut seen = SeenNumbers::default();
        let firsts = [3, 1, 3, 2, 1, 131, 3, 4, 131, 130, u64::MAX, 131, u64::MAX - 1]
            .map(|number| seen.is_first(number));
        let expected = [
            true, true, false, true, false, true, false, true, false, true, true, false, true,
        ];
        assert_eq!(firsts, expected);
    }

    #[test]
    fn leader_accepts_proposals_from_limited_number_of_incarnations_of_a_node() {
        let mut received = ReceivedProposals::default();
        for incarnation in 0..4096 {
            assert_eq!(received.is_first(NodeId(1), incarnation, 1), Some(true));
            assert_eq!(received.is_first(NodeId(1), incarnation, 1), Some(false));
        }
        assert_eq!(received.is_first(NodeId(1), 4096, 1), None);
        assert_eq!(received.is_first(NodeId(2), 4096, 1), Some(true));
        assert_eq!(received.is_first(NodeId(1), 4095, 2), Some(true));
    }
}
