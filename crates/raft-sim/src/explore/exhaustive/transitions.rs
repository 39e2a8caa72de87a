//! Transition table: the effect of each move on each machine (a node with its disk), computed once by the
//! core and then looked up. This works because a machine's reaction depends on no other machine, and there
//! are far fewer machine states than cluster states.

use super::digests::{Digests, FastMap, Hasher128, PERMUTATION_COUNT};
use super::frontier::BitSet;
use super::machine::{Machine, MachineInput};
use super::observation::Observation;
use super::scope::Scope;
use super::trace::Move;
use raft::{Envelope, MessageKind, Role, Rules};
use std::hash::Hasher;

/// The values of `kind` that `Digests::of` gets for messages and for observations. Values of different kinds
/// have different hashes.
const MESSAGE_TAG: u64 = 3;
const OBSERVATION_TAG: u64 = 4;

/// Move in compact form. The first number is the slot of the machine in the cluster or, for `Hear`, the
/// index of the message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PackedMove {
    Hear(u32),
    Flush(u32),
    Crash { slot: u32, completed: u32 },
    Campaign(u32),
    Propose { slot: u32, number: u8 },
    Beat(u32),
    Read { slot: u32, number: u8 },
}

impl PackedMove {
    const KIND_SHIFT: u32 = 29;
    const SLOT_BITS: u32 = 4;

    /// Encodes the move in 32 bits: the upper 3 bits are its kind, the others its data.
    pub(super) const fn pack(self) -> u32 {
        let (kind, rest) = match self {
            Self::Hear(message) => (0, message),
            Self::Flush(slot) => (1, slot),
            Self::Crash { slot, completed } => (2, slot | completed << Self::SLOT_BITS),
            Self::Campaign(slot) => (3, slot),
            Self::Propose { slot, number } => (4, slot | (number as u32) << Self::SLOT_BITS),
            Self::Beat(slot) => (5, slot),
            Self::Read { slot, number } => (6, slot | (number as u32) << Self::SLOT_BITS),
        };
        kind << Self::KIND_SHIFT | rest
    }

    pub(super) const fn unpack(bits: u32) -> Self {
        let rest = bits & ((1 << Self::KIND_SHIFT) - 1);
        let (slot, detail) = (rest & ((1 << Self::SLOT_BITS) - 1), rest >> Self::SLOT_BITS);
        #[allow(clippy::cast_possible_truncation, reason = "it was a byte when it was packed")]
        let number = detail as u8;
        match bits >> Self::KIND_SHIFT {
            0 => Self::Hear(rest),
            1 => Self::Flush(slot),
            2 => Self::Crash {
                slot,
                completed: detail,
            },
            3 => Self::Campaign(slot),
            4 => Self::Propose { slot, number },
            5 => Self::Beat(slot),
            _ => Self::Read { slot, number },
        }
    }
}

/// Effect of a move on its machine.
#[derive(Clone, Debug)]
pub(super) struct Effect {
    /// Index of the resulting machine.
    pub(super) to: u32,
    /// Indices of the messages that the machine sends, sorted and without duplicates.
    pub(super) sends: Box<[u32]>,
    /// Index of the observation for the invariant checks, if there is one.
    pub(super) observation: Option<u32>,
}

/// Properties of a machine that the search reads often.
#[derive(Clone, Copy, Debug)]
pub(super) struct MachineSummary {
    pub(super) writes: u32,
    pub(super) is_leader: bool,
    is_candidate: bool,
    pub(super) term: u64,
    /// Term on disk. A machine never returns to an earlier term.
    saved_term: u64,
}

impl MachineSummary {
    /// Returns `true` if a node that follows all rules ignores this message from now on.
    ///
    /// A reply from a term before the one on disk is always ignored. A reply from the term on disk matters
    /// only while the node is candidate or leader in this term. After that, it cannot become candidate or
    /// leader in this term again, because every election starts a new term (§5.2).
    pub(super) fn ignores(&self, envelope: &Envelope) -> bool {
        let term = envelope.term.0;
        let awaits_no_reply = match envelope.message.kind() {
            MessageKind::RequestVoteReply => !self.is_candidate,
            MessageKind::AppendEntriesReply | MessageKind::HeartbeatReply => {
                !self.is_candidate && !self.is_leader
            }
            _ => return false,
        };
        term < self.saved_term || term == self.saved_term && (awaits_no_reply || self.term > term)
    }
}

/// Messages to one machine, grouped by their effect on it. With these sets, the search can skip many messages
/// at once.
#[derive(Clone, Debug, Default)]
pub(super) struct IncomingMessages {
    /// Messages that change neither the machine nor the observed facts. The machine may still answer them.
    pub(super) no_ops: BitSet,
    /// Messages for which `Explorer::add_implied_messages` has no answers to add: they are not idle, or the
    /// machine does not answer them.
    pub(super) unanswered: BitSet,
    /// All answers to idle messages.
    pub(super) answers: BitSet,
    /// Messages that the machine ignores from now on: see [`MachineSummary::ignores`].
    pub(super) ignored: BitSet,
    /// Number of messages that were checked for `ignored`.
    checked: u32,
}

/// All machines, messages and observations found so far. Each is identified by its index.
pub(super) struct TransitionTable {
    scope: Scope,
    rules: Rules,
    machines: Vec<Machine>,
    summaries: Vec<MachineSummary>,
    machine_digests: Vec<Digests>,
    incoming: Vec<IncomingMessages>,
    machine_ids: FastMap<u128, u32>,
    messages: Vec<Envelope>,
    /// For each message and each renaming of the nodes, the id of the renamed message. These ids are not
    /// indices into `messages`, because a renamed message may never have been sent.
    permuted_ids: Vec<[u32; PERMUTATION_COUNT]>,
    /// The ids in `permuted_ids`, by the hash of the renamed message.
    ids_by_digest: FastMap<u128, u32>,
    message_ids: FastMap<u128, u32>,
    observations: Vec<Observation>,
    observation_ids: FastMap<u128, u32>,
    effects: Vec<Effect>,
    /// Index of the effect for each machine and move; `None` if the node refuses the move.
    effect_cache: FastMap<u64, Option<u32>>,
    /// Machines that were merged with an equivalent earlier one, each with the index of that machine.
    #[cfg(test)]
    merged: Vec<(u32, Machine)>,
}

impl TransitionTable {
    pub(super) fn new(scope: Scope, rules: Rules) -> Self {
        Self {
            scope,
            rules,
            machines: Vec::new(),
            summaries: Vec::new(),
            machine_digests: Vec::new(),
            incoming: Vec::new(),
            machine_ids: FastMap::default(),
            messages: Vec::new(),
            permuted_ids: Vec::new(),
            ids_by_digest: FastMap::default(),
            message_ids: FastMap::default(),
            observations: Vec::new(),
            observation_ids: FastMap::default(),
            effects: Vec::new(),
            effect_cache: FastMap::default(),
            #[cfg(test)]
            merged: Vec::new(),
        }
    }

    pub(super) fn machine(&self, machine: u32) -> &Machine {
        &self.machines[machine as usize]
    }

    pub(super) fn summary(&self, machine: u32) -> MachineSummary {
        self.summaries[machine as usize]
    }

    pub(super) fn machine_digests(&self, machine: u32) -> &Digests {
        &self.machine_digests[machine as usize]
    }

    pub(super) fn incoming(&self, machine: u32) -> &IncomingMessages {
        &self.incoming[machine as usize]
    }

    /// Returns the messages to this machine that it ignores from now on.
    pub(super) fn ignored(&mut self, machine: u32) -> &BitSet {
        let (node, summary) = (self.machine(machine).node.id(), self.summary(machine));
        let incoming = &mut self.incoming[machine as usize];
        for envelope in &self.messages[incoming.checked as usize..] {
            if envelope.to == node && summary.ignores(envelope) {
                incoming.ignored.add(incoming.checked);
            }
            incoming.checked += 1;
        }
        &incoming.ignored
    }

    pub(super) fn message(&self, message: u32) -> &Envelope {
        &self.messages[message as usize]
    }

    /// Returns the id of a message after renaming the nodes.
    pub(super) fn permuted_id(&self, message: u32, permutation: usize) -> u32 {
        self.permuted_ids[message as usize][permutation]
    }

    pub(super) fn observation(&self, observation: u32) -> &Observation {
        &self.observations[observation as usize]
    }

    pub(super) fn effect(&self, effect: u32) -> &Effect {
        &self.effects[effect as usize]
    }

    pub(super) const fn rules(&self) -> Rules {
        self.rules
    }

    /// Returns the effect of a move on a machine, if it was computed before.
    pub(super) fn cached_effect(&self, machine: u32, step: PackedMove) -> Option<&Effect> {
        let effect = self.effect_cache.get(&key(machine, step)).copied().flatten()?;
        Some(self.effect(effect))
    }

    /// Returns the readable form of a move, for a trace.
    pub(super) fn unpack(&self, machine: u32, step: PackedMove) -> Move {
        match step {
            PackedMove::Hear(message) => Move::Hear(self.message(message).clone()),
            PackedMove::Flush(_) => Move::Flush,
            PackedMove::Crash { completed, .. } => Move::Crash {
                kept: completed,
                of: self.summary(machine).writes,
            },
            PackedMove::Campaign(_) => Move::Campaign,
            PackedMove::Propose { number, .. } => Move::Propose { number },
            PackedMove::Beat(_) => Move::Beat,
            PackedMove::Read { number, .. } => Move::Read { number },
        }
    }

    /// Returns the number of machines and the number of messages found so far.
    pub(super) fn counts(&self) -> (u64, u64) {
        (self.machines.len() as u64, self.messages.len() as u64)
    }

    /// Returns the index of a machine, and adds the machine to the table if it is new.
    pub(super) fn intern_machine(&mut self, machine: Machine) -> u32 {
        let digests = machine.digests();
        let next = number(self.machines.len());
        let id = *self.machine_ids.entry(digests.unpermuted()).or_insert(next);
        if id != next {
            #[cfg(test)]
            self.merged.push((id, machine));
            return id;
        }
        self.summaries.push(MachineSummary {
            writes: number(machine.writes()),
            is_leader: machine.node.role() == Role::Leader,
            is_candidate: machine.node.role() == Role::Candidate,
            term: machine.node.term().0,
            saved_term: machine.disk().term().0,
        });
        self.machines.push(machine);
        self.machine_digests.push(digests);
        self.incoming.push(IncomingMessages::default());
        id
    }

    fn intern_message(&mut self, envelope: Envelope) -> u32 {
        let digests = Digests::of(MESSAGE_TAG, |rename, hasher| envelope.digest(rename, hasher));
        let next = number(self.messages.len());
        let id = *self.message_ids.entry(digests.unpermuted()).or_insert(next);
        if id == next {
            self.messages.push(envelope);
            let permuted_ids = std::array::from_fn(|permutation| {
                let next = number(self.ids_by_digest.len());
                *self
                    .ids_by_digest
                    .entry(digests.permuted(permutation))
                    .or_insert(next)
            });
            self.permuted_ids.push(permuted_ids);
        }
        id
    }

    fn intern_observation(&mut self, observation: Observation) -> Option<u32> {
        if observation.is_empty() {
            return None;
        }
        let digests = Digests::of(OBSERVATION_TAG, |_, hasher: &mut Hasher128| {
            hasher.write(format!("{observation:?}").as_bytes());
        });
        let next = number(self.observations.len());
        let id = *self.observation_ids.entry(digests.unpermuted()).or_insert(next);
        if id == next {
            self.observations.push(observation);
        }
        Some(id)
    }

    fn input_of(&self, step: PackedMove) -> MachineInput<'_> {
        match step {
            PackedMove::Hear(message) => MachineInput::Hear(&self.messages[message as usize]),
            PackedMove::Flush(_) => MachineInput::Flush,
            PackedMove::Crash { completed, .. } => MachineInput::Crash(completed as usize),
            PackedMove::Campaign(_) => MachineInput::Campaign,
            PackedMove::Propose { number, .. } => MachineInput::Propose(number),
            PackedMove::Beat(_) => MachineInput::Beat,
            PackedMove::Read { number, .. } => MachineInput::Read(number),
        }
    }

    /// Looks up or computes the effect of a move on a machine. `None` if the node refuses the move.
    pub(super) fn compute_effect(&mut self, machine: u32, step: PackedMove) -> Option<u32> {
        let key = key(machine, step);
        if let Some(effect) = self.effect_cache.get(&key) {
            return *effect;
        }
        let input = self.input_of(step);
        let after = self.machines[machine as usize].after(&self.scope, &input);
        let effect = after.map(|after| {
            let to = self.intern_machine(after.machine);
            let mut sends: Vec<u32> = after
                .sends
                .into_iter()
                .map(|sent| self.intern_message(sent))
                .collect();
            sends.sort_unstable();
            sends.dedup();
            let observation = self.intern_observation(after.observation);
            let sends = sends.into_boxed_slice();
            self.effects.push(Effect {
                to,
                sends,
                observation,
            });
            number(self.effects.len() - 1)
        });
        self.effect_cache.insert(key, effect);
        if let PackedMove::Hear(message) = step {
            let known = effect.and_then(|effect| self.effects.get(effect as usize));
            let is_no_op = known.is_none_or(|effect| effect.to == machine && effect.observation.is_none());
            let answers = known
                .filter(|_| is_no_op)
                .map_or(&[][..], |effect| &*effect.sends);
            let incoming = &mut self.incoming[machine as usize];
            if is_no_op {
                incoming.no_ops.add(message);
            }
            if answers.is_empty() {
                incoming.unanswered.add(message);
            }
            answers.iter().for_each(|answer| incoming.answers.add(*answer));
        }
        effect
    }
}

fn key(machine: u32, step: PackedMove) -> u64 {
    u64::from(machine) << 32 | u64::from(step.pack())
}

/// Converts a length or an index to 32 bits. All lists of the search have far fewer than four billion
/// elements.
pub(super) fn number(length: usize) -> u32 {
    u32::try_from(length).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::explore::exhaustive::Explorer;
    use std::collections::BTreeSet;

    /// Returns the hash of the machine after a move, the hashes of the messages that it sends, and the
    /// observation for the invariant checks. `None` if the node refuses the move.
    fn reaction(
        table: &TransitionTable,
        machine: &Machine,
        step: PackedMove,
    ) -> Option<(u128, BTreeSet<u128>, Observation)> {
        let after = machine.after(&table.scope, &table.input_of(step))?;
        let digests =
            |envelope: &Envelope| Digests::of(MESSAGE_TAG, |rename, hasher| envelope.digest(rename, hasher));
        let sends = after.sends.iter().map(|sent| digests(sent).unpermuted());
        Some((
            after.machine.digests().unpermuted(),
            sends.collect(),
            after.observation,
        ))
    }

    /// Returns moves of every kind for this machine, and the arrival of every known message. The node may
    /// refuse some of them.
    fn steps(table: &TransitionTable, machine: &Machine) -> Vec<PackedMove> {
        let node = machine.node.id();
        let slot = node.0 - 1;
        let mut steps: Vec<PackedMove> = (0..number(table.messages.len()))
            .filter(|message| table.message(*message).to == node)
            .map(PackedMove::Hear)
            .collect();
        steps.extend([
            PackedMove::Flush(slot),
            PackedMove::Campaign(slot),
            PackedMove::Beat(slot),
        ]);
        steps.extend((0..=number(machine.writes())).map(|completed| PackedMove::Crash { slot, completed }));
        steps.push(PackedMove::Propose { slot, number: 1 });
        steps.push(PackedMove::Read { slot, number: 1 });
        steps
    }

    /// Searches a scope. For every nth merged machine, checks that it reacts to every move like the machine
    /// that it was merged with.
    fn assert_merged_machines_react_identically(scope: Scope, every: usize) {
        assert_merged_machines_of_search_react_identically(Explorer::new(scope, Rules::ALL), every);
    }

    fn assert_merged_machines_of_search_react_identically(mut explorer: Explorer, every: usize) {
        while explorer.report().looked_at < 20_000 && !explorer.advance(1_000) {}
        let table = &explorer.table;
        let mut compared = 0;
        for (id, duplicate) in table.merged.iter().step_by(every) {
            let known = table.machine(*id);
            assert_eq!(duplicate.writes(), known.writes());
            for step in steps(table, known) {
                let unpacked = table.unpack(*id, step);
                assert_eq!(
                    reaction(table, duplicate, step),
                    reaction(table, known, step),
                    "{unpacked:?}"
                );
                compared += 1;
            }
        }
        assert!(compared > 1_000, "{compared} comparisons say little");
    }

    /// If the hash omitted a field of the state, machines that behave differently would be merged.
    #[test]
    fn nodes_with_equal_state_hashes_react_identically() {
        let scope = Scope {
            terms: 2,
            commands: 1,
            heartbeats: 1,
            ..Scope::USUAL
        };
        assert_merged_machines_react_identically(scope, 7);
        let instant = Scope {
            writes_wait: false,
            reads: 1,
            ..scope
        };
        assert_merged_machines_react_identically(instant, 3);
        assert_merged_machines_react_identically(
            Scope {
                pre_vote: true,
                ..scope
            },
            7,
        );
    }

    /// The leader of figure 2 sends entries again after an interval, so this time is a part of its state.
    #[test]
    fn nodes_of_figure_2_with_equal_state_hashes_react_identically() {
        let scope = Scope {
            terms: 1,
            crashes: 0,
            heartbeats: 1,
            ..Scope::USUAL
        };
        let explorer = Explorer::with_variant(scope, Rules::ALL, raft::Variant::Figure2Only);
        assert_merged_machines_of_search_react_identically(explorer, 3);
    }

    #[test]
    fn move_is_the_same_after_packing_and_unpacking() {
        for step in [
            PackedMove::Hear(123_456_789),
            PackedMove::Flush(2),
            PackedMove::Crash {
                slot: 1,
                completed: 7,
            },
            PackedMove::Campaign(0),
            PackedMove::Propose { slot: 2, number: 255 },
            PackedMove::Beat(1),
            PackedMove::Read { slot: 2, number: 3 },
        ] {
            assert_eq!(PackedMove::unpack(step.pack()), step);
        }
    }
}
