//! Search loop: expands reached states until none is left or a violation is found.

use super::digests::{Digests, FastMap};
use super::facts::{Facts, check_durability};
use super::frontier::{BitSet, BudgetUsed, Frontier, ReachedStates, State};
use super::scope::Scope;
use super::trace::{Moved, Trace};
use super::transitions::{PackedMove, TransitionTable, number};
use super::{Broken, Report};
use raft::random::mix;
use raft::{Configuration, NodeId, Rules, Variant};
use std::mem;

/// Entry in the list of reached states: the move that first led to the state, and the index of the state
/// before that move.
#[derive(Clone, Copy)]
struct Predecessor {
    from: u32,
    step: u32,
}

/// A search in progress. It can stop after any state and continue later.
pub struct Explorer {
    scope: Scope,
    members: Configuration,
    pub(super) table: TransitionTable,
    fact_sets: Vec<Facts>,
    fact_set_digests: Vec<Digests>,
    fact_set_ids: FastMap<u128, u32>,
    /// Cached results of `check_observation`: the new facts, and the violation, if any. The key combines the
    /// earlier facts with the observation.
    check_cache: FastMap<u64, (u32, Option<Broken>)>,
    reached: ReachedStates,
    predecessors: Vec<Predecessor>,
    frontier: Frontier,
    depth: u32,
    looked_at: u64,
    transitions: u64,
    initial: State,
    violation: Option<Trace>,
    steps: Vec<PackedMove>,
    /// Buffer for `add_implied_messages`. Kept to avoid an allocation per call.
    move_buffer: Vec<PackedMove>,
    /// Messages of a state after its nodes were renamed. Set by `permute_messages`.
    permuted_sent: BitSet,
    /// If set, the search drops messages that their receivers ignore from now on. Not set if a rule is off,
    /// because the nodes may then react to these messages.
    pub(super) prunes_ignored: bool,
}

impl Explorer {
    /// Prepares a search with nodes that follow these rules.
    #[must_use]
    pub fn new(scope: Scope, rules: Rules) -> Self {
        Self::with_variant(scope, rules, Variant::WithExtensions)
    }

    pub(super) fn with_variant(scope: Scope, rules: Rules, variant: Variant) -> Self {
        let mut table = TransitionTable::new(scope, rules);
        let mut machines = [u32::MAX; 3];
        for (slot, machine) in machines.iter_mut().zip(scope.initial_machines(rules, variant)) {
            *slot = table.intern_machine(machine);
        }
        let initial = State {
            machines,
            sent: BitSet::default(),
            facts: 0,
            used: BudgetUsed::default(),
            depth: 0,
            state_id: 0,
        };
        let mut frontier = Frontier::new(scope.shortest_first);
        frontier.push(initial.clone());
        let members = Configuration::of(scope.node_ids());
        let mut explorer = Self {
            scope,
            members: members.expect("a scope has a node at least"),
            table,
            fact_sets: vec![Facts::default()],
            fact_set_digests: vec![Digests::default()],
            fact_set_ids: FastMap::default(),
            check_cache: FastMap::default(),
            reached: ReachedStates::default(),
            predecessors: vec![Predecessor { from: 0, step: 0 }],
            frontier,
            depth: 0,
            looked_at: 0,
            transitions: 0,
            initial,
            violation: None,
            steps: Vec::new(),
            move_buffer: Vec::new(),
            permuted_sent: BitSet::default(),
            prunes_ignored: rules == Rules::ALL,
        };
        explorer.fact_set_ids.insert(Digests::default().unpermuted(), 0);
        let (key, _) = explorer.digests(machines, BudgetUsed::default(), 0).canonical();
        explorer.reached.add(key, &BitSet::default(), 0);
        explorer
    }

    /// Expands up to this many states. Returns `true` if the search is over, because no state is left or a
    /// violation was found.
    pub fn advance(&mut self, states: u64) -> bool {
        for _ in 0..states {
            if self.violation.is_some() {
                return true;
            }
            let Some(state) = self.frontier.pop() else {
                return true;
            };
            if self.reached.is_covered(state.state_id)
                || self.scope.depth.is_some_and(|most| state.depth >= most)
            {
                continue;
            }
            self.expand(&state);
        }
        self.violation.is_some()
    }

    fn expand(&mut self, state: &State) {
        self.looked_at += 1;
        self.depth = self.depth.max(state.depth);
        let mut steps = mem::take(&mut self.steps);
        steps.clear();
        self.list_moves(state, &mut steps);
        for step in &steps {
            self.step(state, *step);
            if self.violation.is_some() {
                break;
            }
        }
        self.steps = steps;
    }

    /// Lists all moves that are possible in a state.
    fn list_moves(&self, state: &State, steps: &mut Vec<PackedMove>) {
        let (scope, used) = (&self.scope, state.used);
        // Skip messages that do not change their receiver: `add_implied_messages` has already added the answers
        // to them.
        let no_ops =
            |index| self.union_of_words(state, |machine| self.table.incoming(machine).no_ops.word(index));
        steps.extend(state.sent.iter_without(no_ops).map(PackedMove::Hear));
        for (slot, machine) in (0..).zip(self.machines(state.machines)) {
            let summary = self.table.summary(machine);
            if summary.writes > 0 {
                steps.push(PackedMove::Flush(slot));
            }
            if used.crashes < scope.crashes {
                steps.extend((0..=summary.writes).map(|completed| PackedMove::Crash { slot, completed }));
            }
            if !summary.is_leader && summary.term < scope.terms {
                steps.push(PackedMove::Campaign(slot));
            }
            if summary.is_leader && used.commands < scope.commands {
                let number = used.commands + 1;
                steps.push(PackedMove::Propose { slot, number });
            }
            if summary.is_leader && used.heartbeats < scope.heartbeats {
                steps.push(PackedMove::Beat(slot));
            }
            if summary.is_leader && used.reads < scope.reads {
                let number = used.reads + 1;
                steps.push(PackedMove::Read { slot, number });
            }
        }
    }

    fn machines(&self, machines: [u32; 3]) -> impl Iterator<Item = u32> + use<> {
        machines.into_iter().take(self.scope.node_ids().count())
    }

    /// Returns which machine a move affects, as an index into `State::machines`.
    fn slot_of(&self, step: PackedMove) -> usize {
        let slot = match step {
            PackedMove::Hear(message) => self.table.message(message).to.0.saturating_sub(1),
            PackedMove::Flush(slot)
            | PackedMove::Crash { slot, .. }
            | PackedMove::Campaign(slot)
            | PackedMove::Propose { slot, .. }
            | PackedMove::Beat(slot)
            | PackedMove::Read { slot, .. } => slot,
        };
        slot as usize
    }

    /// Performs a move. Skips the resulting state if an otherwise equal state with at least the same messages
    /// was reached before.
    fn step(&mut self, state: &State, step: PackedMove) {
        let Some((mut next, broken)) = self.after(state, step) else {
            return;
        };
        self.transitions += 1;
        let (key, permutation) = self.digests(next.machines, next.used, next.facts).canonical();
        if broken.is_none() {
            self.prune(&mut next);
            // Check this before `add_implied_messages` to save time. The result is the same, because reached states
            // already contain the messages that `add_implied_messages` adds.
            self.permute_messages(&next.sent, permutation);
            if self.reached.covers(key, &self.permuted_sent) {
                return;
            }
            self.add_implied_messages(&mut next);
        }
        next.state_id = number(self.predecessors.len());
        self.predecessors.push(Predecessor {
            from: state.state_id,
            step: step.pack(),
        });
        if let Some(broken) = broken {
            self.violation = Some(self.trace(next.state_id, &broken));
            return;
        }
        self.permute_messages(&next.sent, permutation);
        self.reached.add(key, &self.permuted_sent, next.state_id);
        self.frontier.push(next);
    }

    /// Returns the state after a move, and the violation, if any. `None` if the move is impossible or changes
    /// nothing.
    fn after(&mut self, state: &State, step: PackedMove) -> Option<(State, Option<Broken>)> {
        let slot = self.slot_of(step);
        let machine = state.machines[slot];
        let effect = self.table.compute_effect(machine, step)?;
        let effect = self.table.effect(effect);
        let is_sent_or_ignored = |sent: &u32| state.sent.contains(*sent) || self.is_ignored(state, *sent);
        if effect.to == machine && effect.observation.is_none() && effect.sends.iter().all(is_sent_or_ignored)
        {
            return None;
        }
        let mut next = state.clone();
        next.depth += 1;
        next.machines[slot] = effect.to;
        effect.sends.iter().for_each(|sent| next.sent.add(*sent));
        match step {
            PackedMove::Crash { .. } => next.used.crashes += 1,
            PackedMove::Propose { .. } => next.used.commands += 1,
            PackedMove::Beat(_) => next.used.heartbeats += 1,
            PackedMove::Read { .. } => next.used.reads += 1,
            PackedMove::Hear(_) | PackedMove::Flush(_) | PackedMove::Campaign(_) => {}
        }
        let Some(observation) = effect.observation else {
            return Some((next, None));
        };
        let (facts, broken) = self.check_observation(state.facts, observation);
        next.facts = facts;
        let holds = |voter: NodeId, index, hash| {
            let machine = next.machines.get(voter.0.saturating_sub(1) as usize);
            machine.is_some_and(|machine| self.table.machine(*machine).disk().holds(index, hash))
        };
        let (known, observation) = (
            &self.fact_sets[facts as usize],
            self.table.observation(observation),
        );
        let broken = broken.or_else(|| known.check_lost_entries(observation, holds));
        let broken = broken.or_else(|| check_durability(observation, &self.members, holds));
        Some((next, broken))
    }

    /// Adds all messages that the machines can send without changing their own state. All later moves stay
    /// possible, and the search has fewer states to expand.
    fn add_implied_messages(&mut self, state: &mut State) {
        let mut steps = mem::take(&mut self.move_buffer);
        steps.extend(self.messages_missing_answers(state).map(PackedMove::Hear));
        while let Some(step) = steps.pop() {
            let Some(effect) = self.send_only_effect(state, step) else {
                continue;
            };
            for sent in self.table.effect(effect).sends.iter().copied() {
                if !state.sent.contains(sent) {
                    state.sent.add(sent);
                    steps.push(PackedMove::Hear(sent));
                }
            }
        }
        self.move_buffer = steps;
        self.prune(state);
    }

    /// Returns the messages whose answers may be missing in a state.
    fn messages_missing_answers(&self, state: &State) -> impl Iterator<Item = u32> {
        let incoming = |machine| self.table.incoming(machine);
        let ignored = |index| self.union_of_words(state, |machine| incoming(machine).ignored.word(index));
        let ignored = |index| if self.prunes_ignored { ignored(index) } else { 0 };
        let has_all = self.machines(state.machines).map(|machine| {
            let answers = &incoming(machine).answers;
            (machine, state.sent.contains_all(answers, ignored))
        });
        let mut done = [None; 3];
        done.iter_mut()
            .zip(has_all)
            .for_each(|(slot, one)| *slot = Some(one));
        state.sent.iter_without(move |index| {
            done.iter().flatten().fold(0, |words, (machine, has_all)| {
                let incoming = self.table.incoming(*machine);
                let answered = if *has_all { incoming.no_ops.word(index) } else { 0 };
                words | incoming.unanswered.word(index) | answered
            })
        })
    }

    /// Calls `word` for each machine of a state, and returns the bitwise OR of the results.
    fn union_of_words(&self, state: &State, word: impl Fn(u32) -> u64) -> u64 {
        self.machines(state.machines)
            .fold(0, |words, machine| words | word(machine))
    }

    /// If `prunes_ignored` is set, drops the messages that their receivers ignore from now on.
    fn prune(&mut self, state: &mut State) {
        if self.prunes_ignored {
            for machine in self.machines(state.machines) {
                state.sent.subtract(self.table.ignored(machine));
            }
        }
    }

    fn is_ignored(&self, state: &State, message: u32) -> bool {
        let envelope = self.table.message(message);
        let machine = state.machines[envelope.to.0.saturating_sub(1) as usize];
        self.prunes_ignored && self.table.summary(machine).ignores(envelope)
    }

    /// Renames the nodes in these messages, and stores the ids of the renamed messages in `permuted_sent`.
    fn permute_messages(&mut self, sent: &BitSet, permutation: usize) {
        self.permuted_sent.clear();
        for message in sent.iter() {
            self.permuted_sent
                .add(self.table.permuted_id(message, permutation));
        }
    }

    /// Returns the number of a move's effect if the move sends messages but does not change the machine.
    /// Otherwise returns `None`.
    fn send_only_effect(&mut self, state: &State, step: PackedMove) -> Option<u32> {
        let machine = state.machines[self.slot_of(step)];
        let number = self.table.compute_effect(machine, step)?;
        let effect = self.table.effect(number);
        (effect.to == machine && effect.observation.is_none() && !effect.sends.is_empty()).then_some(number)
    }

    /// Returns the hash of a state without its messages.
    fn digests(&self, machines: [u32; 3], used: BudgetUsed, facts: u32) -> Digests {
        let mut digests = self.fact_set_digests[facts as usize];
        for machine in self.machines(machines) {
            digests.add(self.table.machine_digests(machine));
        }
        let used = mix(0x7573_6564, u64::from(used.word()));
        digests.add_to_all(u128::from(mix(used, 1)) << 64 | u128::from(mix(used, 2)));
        digests
    }

    fn check_observation(&mut self, facts: u32, observation: u32) -> (u32, Option<Broken>) {
        let key = u64::from(facts) << 32 | u64::from(observation);
        if let Some(cached) = self.check_cache.get(&key) {
            return cached.clone();
        }
        let mut known = self.fact_sets[facts as usize].clone();
        let broken = known.observe(self.table.observation(observation), &self.members);
        let digests = known.digests();
        let next = number(self.fact_sets.len());
        let id = *self.fact_set_ids.entry(digests.unpermuted()).or_insert(next);
        if id == next {
            self.fact_sets.push(known);
            self.fact_set_digests.push(digests);
        }
        self.check_cache.insert(key, (id, broken.clone()));
        (id, broken)
    }

    /// Progress of the search so far.
    #[must_use]
    pub fn report(&self) -> Report {
        let (machines, messages) = self.table.counts();
        Report {
            states: self.reached.len(),
            looked_at: self.looked_at,
            transitions: self.transitions,
            depth: self.depth,
            frontier: self.frontier.len(),
            complete: self.frontier.len() == 0 && self.violation.is_none() && self.scope.depth.is_none(),
            machines,
            messages,
            violation: self.violation.clone(),
        }
    }

    /// Returns the moves that lead to a violation. Leaves out moves that the violation does not need.
    fn trace(&mut self, mut state_id: u32, broken: &Broken) -> Trace {
        let mut steps = Vec::new();
        while state_id != 0 {
            let Predecessor { from, step } = self.predecessors[state_id as usize];
            steps.push(PackedMove::unpack(step));
            state_id = from;
        }
        steps.reverse();
        let mut steps = self.with_implicit_moves(&steps);
        let mut before = usize::MAX;
        while steps.len() < before {
            before = steps.len();
            for index in (0..before).rev() {
                let mut fewer = steps.clone();
                fewer.remove(index);
                if self
                    .replay(&fewer)
                    .is_some_and(|other| other.is_same_kind(broken))
                {
                    steps = fewer;
                }
            }
        }
        let broken = self.replay(&steps).unwrap_or_else(|| broken.clone());
        self.trace_of(&steps, broken)
    }

    /// Returns all moves of a path, including those that `add_implied_messages` made implicitly.
    fn with_implicit_moves(&mut self, steps: &[PackedMove]) -> Vec<PackedMove> {
        let (mut state, mut all) = (self.initial.clone(), Vec::new());
        for step in steps {
            let mut more: Vec<PackedMove> = state.sent.iter().map(PackedMove::Hear).collect();
            while let Some(step) = more.pop() {
                if let Some(effect) = self.send_only_effect(&state, step) {
                    all.push(step);
                    for sent in self.table.effect(effect).sends.iter().copied() {
                        if !state.sent.contains(sent) {
                            state.sent.add(sent);
                            more.push(PackedMove::Hear(sent));
                        }
                    }
                }
            }
            all.push(*step);
            if let Some((next, _)) = self.after(&state, *step) {
                state = next;
            }
        }
        all
    }

    /// Returns the violation that the last of these moves causes. Returns `None` if the last move causes no
    /// violation, if an earlier move causes one, or if a message arrives that was not sent.
    fn replay(&mut self, steps: &[PackedMove]) -> Option<Broken> {
        let mut state = self.initial.clone();
        for (count, step) in (1..).zip(steps) {
            if let PackedMove::Hear(message) = step
                && !state.sent.contains(*message)
            {
                return None;
            }
            // Skip a move that is impossible or changes nothing.
            let Some((next, broken)) = self.after(&state, *step) else {
                continue;
            };
            if broken.is_some() {
                return broken.filter(|_| count == steps.len());
            }
            state = next;
        }
        None
    }

    fn trace_of(&self, steps: &[PackedMove], broken: Broken) -> Trace {
        let mut machines = self.initial.machines;
        let mut moves = Vec::new();
        for step in steps {
            let slot = self.slot_of(*step);
            let before = machines[slot];
            let Some(effect) = self.table.cached_effect(before, *step) else {
                break;
            };
            machines[slot] = effect.to;
            let after = &self.table.machine(effect.to).node;
            let sends = effect.sends.iter().map(|sent| self.table.message(*sent).clone());
            moves.push(Moved {
                node: after.id(),
                what: self.table.unpack(before, *step),
                role: after.role(),
                term: after.term(),
                last: after.log().last(),
                commit: after.commit_index(),
                sends: sends.collect(),
            });
        }
        Trace {
            scope: self.scope,
            rules: self.table.rules(),
            moves,
            broken,
        }
    }
}
