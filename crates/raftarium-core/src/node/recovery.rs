//! Recovery: starts a node from its saved state (figure 2).

use crate::client::forwarding::ForwardedProposals;
use crate::client::proposals::Proposals;
use crate::client::reads::Reads;
use crate::event::transition::{Transitioned, Transitions};
use crate::log::cache::Loads;
use crate::log::persistence::PersistenceState;
use crate::membership::history::Membership;
use crate::role::lease::Promises;
use crate::role::state::{Follower, RoleState};
use crate::{
    Causes, Config, Configuration, Entries, Event, HardState, Index, InputId, Instant, Log, LogId, Micros,
    Node, NodeId, Payload, RecoverError, Recovered, Role, RoleReason, Term, TimerReason, Unloaded,
};
use alloc::collections::VecDeque;

/// The initial capacity of the outbox, enough for a busy node.
const OUTBOX_CAPACITY: usize = 16;

impl Node {
    /// Starts a node from its saved state, or from [`Recovered::fresh`] the first time.
    ///
    /// # Errors
    /// A setting is out of range, or the saved state is damaged. See [`RecoverError`].
    pub fn recover(config: Config, recovered: Recovered, now: Instant) -> Result<Self, RecoverError> {
        Self::recover_partly(config, recovered, Unloaded::default(), now)
    }

    /// Like [`Node::recover`], but `recovered` may contain only the end of the log. `unloaded` describes the
    /// earlier entries, which the host loads when the node needs them ([`crate::Output::LoadEntries`]).
    ///
    /// # Errors
    /// The errors of [`Node::recover`].
    pub fn recover_partly(
        config: Config,
        recovered: Recovered,
        unloaded: Unloaded,
        now: Instant,
    ) -> Result<Self, RecoverError> {
        config.validate()?;
        let Recovered {
            configuration,
            snapshot,
            hard_state,
            entries,
        } = recovered;
        let base = snapshot.as_ref().map_or(LogId::ZERO, |snapshot| snapshot.last);
        let last = check_entries(check_unloaded(base, &unloaded)?, &entries)?;
        check_hard_state(hard_state, last)?;
        if last.index > Index::LAST {
            return Err(RecoverError::IndexTooHigh { entry: last });
        }
        let mut log = Log::dropped_upto(base, &unloaded.terms, unloaded.upto);
        let configuration = snapshot
            .as_ref()
            .map_or(configuration, |snapshot| snapshot.configuration.clone());
        if !entries.is_empty() {
            log.append(entries.clone());
        }
        let mut commit = base.index;
        if_off!(config.rules, commit_starts_at_snapshot => commit = log.last().index);
        let mut node = Self {
            membership: Membership::starting_with(base.index, configuration.clone()),
            configuration,
            now,
            inputs: InputId::ZERO,
            causes: Causes::NONE,
            term: hard_state.term,
            vote: hard_state.vote,
            durable: PersistenceState::recovered(hard_state, log.last().index),
            log,
            snapshot,
            installing: None,
            // The commit index is not saved (figure 2), but all entries in a snapshot are committed.
            commit,
            commit_causes: Causes::NONE,
            handed_out: base.index,
            applied: base.index,
            state: RoleState::Follower(Follower::default()),
            election_timeout: Micros::ZERO,
            election_started: now,
            timeouts_drawn: 0,
            proposals: Proposals::default(),
            loads: Loads::default(),
            reads: Reads::starting_at(now),
            forwarded: ForwardedProposals::default(),
            started: now,
            leader_seen: now,
            promises: Promises::after_restart(&config, now),
            counted_as_voter: false,
            paused: false,
            halted: None,
            transitions: Transitions::new(),
            outbox: VecDeque::with_capacity(OUTBOX_CAPACITY),
            flush_causes: Causes::NONE,
            needs_flush: false,
            #[cfg(feature = "mutants")]
            edits: crate::edits::node::Edits::default(),
            config,
        };
        for (index, configuration) in unloaded.configurations {
            node.adopt(index, configuration);
        }
        node.adopt_from(&entries);
        let (term, from, to, why) = (node.term, Role::Follower, Role::Follower, RoleReason::Started);
        node.record(Transitioned::Role { from, to, why });
        node.emit(|| Event::RoleChanged { from, to, term, why });
        node.draw_election_timeout();
        node.reset_election_timer(TimerReason::Started);
        Ok(node)
    }
}

/// Checks that `next` can be the entry directly after `before`.
fn check_next(before: LogId, next: LogId) -> Result<(), RecoverError> {
    if next.index != before.index.next() {
        return Err(RecoverError::Gap {
            expected: before.index.next(),
            found: next,
        });
    }
    if next.term < before.term || next.term == Term::ZERO {
        return Err(RecoverError::TermFalls {
            entry: next,
            before: before.term,
        });
    }
    Ok(())
}

/// Checks the entries that stay on disk. Returns the last one, or `base` if there are none.
pub(crate) fn check_unloaded(base: LogId, unloaded: &Unloaded) -> Result<LogId, RecoverError> {
    let upto = unloaded.upto;
    let mut last = base;
    for first in &unloaded.terms {
        // `terms` contains only the first entry of each term, so the entry before `first` has the term of
        // `last`.
        let before = if last == base {
            base
        } else {
            LogId::new(last.term, first.index.previous())
        };
        check_next(before, *first)?;
        if first.index > upto || first.index <= last.index {
            return Err(RecoverError::Unloaded { index: first.index });
        }
        last = *first;
    }
    if unloaded.terms.is_empty() && upto.0 != 0 || upto.next() == upto {
        return Err(RecoverError::Unloaded { index: upto });
    }
    let mut before = base.index;
    for (index, _) in &unloaded.configurations {
        if *index <= before || *index > upto {
            return Err(RecoverError::Unloaded { index: *index });
        }
        before = *index;
    }
    Ok(LogId::new(last.term, last.index.max(upto)))
}

/// Checks that `entries` can directly follow `before`. Returns the last one, or `before` if there are none.
pub(crate) fn check_entries(mut before: LogId, entries: &Entries) -> Result<LogId, RecoverError> {
    for entry in entries.iter() {
        check_next(before, entry.id)?;
        if let Payload::Configuration(bytes) = entry.payload
            && let Err(error) = Configuration::decode(bytes)
        {
            return Err(RecoverError::Configuration {
                entry: entry.id,
                error,
            });
        }
        before = entry.id;
    }
    Ok(before)
}

pub(crate) fn check_hard_state(hard_state: HardState, last: LogId) -> Result<(), RecoverError> {
    if last.term > hard_state.term {
        return Err(RecoverError::EntryBeyondTerm {
            entry: last,
            term: hard_state.term,
        });
    }
    if hard_state.term.next() == hard_state.term {
        return Err(RecoverError::LastTerm);
    }
    if hard_state.vote == Some(NodeId::ZERO) {
        return Err(RecoverError::VoteForNobody);
    }
    if let (Some(vote), Term::ZERO) = (hard_state.vote, hard_state.term) {
        return Err(RecoverError::VoteWithoutTerm { vote });
    }
    Ok(())
}
