//! Membership changes that a leader proposes (§6; dissertation §4).

use crate::role::state::RoleState;
use crate::{
    AppendSource, Change, ChangeError, Configuration, Index, Instant, LogId, Node, NodeId, Payload, Step,
    Ticket, Transition, quorum,
};

impl Node {
    /// Changes the members of the cluster. The answer arrives as [`crate::Output::Reply`] with `ticket`, when
    /// the entry with the new configuration is applied. For a change of several voters, that is the joint
    /// configuration.
    ///
    /// Add a new node as a learner first ([`Step::AddLearner`]), and promote it to a voter when it has
    /// received the log. The change is refused if this leader cannot reach a majority of the voters in the
    /// new configuration ([`ChangeError::NoMajorityAnswers`]): in a small cluster, one unreachable voter can
    /// block every commit, even its own removal. A voter counts if it has answered this leader in this term,
    /// within the longest election timeout. So right after an election, retry a refused change.
    ///
    /// # Errors
    /// The change is invalid, or not possible right now. See [`ChangeError`].
    ///
    /// An error changes nothing, with one exception. A leader that runs figure 2 only (feature `mutants`) and has no entry
    /// of its term appends a no-op before it returns [`ChangeError::TermNotCommitted`]. That call counts as an input: poll
    /// the outputs, and repeat the change when the no-op is committed.
    pub fn change_membership(
        &mut self,
        now: Instant,
        ticket: Ticket,
        change: &Change,
    ) -> Result<LogId, ChangeError> {
        self.change_members(now, ticket, change, true)
    }

    /// Like [`Node::change_membership`], but does not check that a majority of the voters in the new
    /// configuration can be reached. Until a majority can be reached, the cluster cannot commit anything, and
    /// no further change is possible.
    ///
    /// # Errors
    /// The errors of [`Node::change_membership`], except [`ChangeError::NoMajorityAnswers`].
    pub fn force_membership(
        &mut self,
        now: Instant,
        ticket: Ticket,
        change: &Change,
    ) -> Result<LogId, ChangeError> {
        self.change_members(now, ticket, change, false)
    }

    fn change_members(
        &mut self,
        now: Instant,
        ticket: Ticket,
        change: &Change,
        needs_majority: bool,
    ) -> Result<LogId, ChangeError> {
        self.check_alive().map_err(|why| ChangeError::Halted { why })?;
        if self.paused {
            return Err(ChangeError::Paused);
        }
        let RoleState::Leader(leader) = &self.state else {
            return Err(ChangeError::NotLeader { hint: self.leader() });
        };
        if let Some(transfer) = leader.transfer {
            return Err(ChangeError::Transferring { to: transfer.to });
        }
        // Two leaders, each with a change that the other has not seen, can have majorities without a common
        // voter. A committed entry of this leader's own term proves that the other one can no longer commit
        // its change ("bug in single-server membership changes", raft-dev, 2015).
        if self.log.term_at(self.commit) != Some(self.term) && self.config.rules.change_waits_for_own_term() {
            if !self.config.variant.begins_term_with_no_op() {
                self.prepare_change_of_figure(now, change)?;
            }
            return Err(ChangeError::TermNotCommitted { term: self.term });
        }
        if self.membership.index() > self.commit && self.config.rules.one_change_at_a_time() {
            return Err(ChangeError::Pending {
                index: self.membership.index(),
            });
        }
        let configuration = self.changed_by(change)?;
        if configuration == self.configuration {
            return Err(ChangeError::NothingChanges);
        }
        if let Change::Steps { steps, .. } = change {
            self.check_caught_up(steps)?;
            if needs_majority {
                self.check_majority_answers(now, &configuration)?;
            }
        }
        self.begin_input(now);
        let id = self.append_configuration(&configuration);
        self.proposals.open(id, ticket);
        Ok(id)
    }

    /// The leader of figure 2 may have no entry of its term to wait for. Only a valid change is worth a no-op.
    fn prepare_change_of_figure(&mut self, now: Instant, change: &Change) -> Result<(), ChangeError> {
        if self.changed_by(change)? == self.configuration {
            return Err(ChangeError::NothingChanges);
        }
        self.begin_input(now);
        self.append_no_op_once();
        Ok(())
    }

    /// Returns the configuration after `change`. A change of several voters needs a joint configuration (§6),
    /// unless a simulator has switched off that rule.
    fn changed_by(&self, change: &Change) -> Result<Configuration, ChangeError> {
        if let Change::Steps {
            steps,
            transition: Transition::Auto,
        } = change
            && !self.config.rules.voters_change_jointly()
            && !self.configuration.is_joint()
        {
            return self.configuration.with_steps(steps);
        }
        self.configuration.changed(change)
    }

    /// A learner is promoted only when it lacks at most `promotion_lag_max` committed entries (dissertation
    /// §4.2.1).
    fn check_caught_up(&self, steps: &[Step]) -> Result<(), ChangeError> {
        let RoleState::Leader(leader) = &self.state else {
            return Ok(());
        };
        for step in steps {
            let Step::AddVoter(node) = *step else { continue };
            if !self.configuration.is_learner(node) {
                continue;
            }
            let matched = leader.matched(node);
            let wanted = Index(self.commit.0.saturating_sub(self.config.promotion_lag_max));
            if matched < wanted {
                return Err(ChangeError::NotCaughtUp {
                    node,
                    matched,
                    wanted,
                });
            }
        }
        Ok(())
    }

    /// Checks that this leader has recently heard from a majority of each set of voters. A new voter counts
    /// only if it already has entries.
    fn check_majority_answers(&self, now: Instant, changed: &Configuration) -> Result<(), ChangeError> {
        let RoleState::Leader(leader) = &self.state else {
            return Ok(());
        };
        let (now, timeout) = (self.now.max(now), self.config.election_timeout_max);
        let answers = |voter: NodeId| {
            voter == self.config.id
                || leader.peer(voter).is_some_and(|peer| {
                    let is_new = !self.configuration.is_voter(voter);
                    let holds_entries = peer.progress.matched > Index::ZERO;
                    let has_answered = peer.has_answered() || !self.config.rules.change_counts_only_answers();
                    has_answered && now.since(peer.progress.heard) < timeout && (holds_entries || !is_new)
                })
        };
        for voters in [changed.voters(), changed.outgoing()] {
            let answering = voters.iter().filter(|voter| answers(**voter)).count();
            let needed = quorum::majority(voters.len());
            if !voters.is_empty() && answering < needed {
                return Err(ChangeError::NoMajorityAnswers { answering, needed });
            }
        }
        Ok(())
    }

    pub(super) fn append_configuration(&mut self, configuration: &Configuration) -> LogId {
        let id = self.append_own(
            Payload::Configuration(&configuration.encode()),
            AppendSource::Proposal,
        );
        self.adopt(id.index, configuration.clone());
        // The first append to a new member starts at the new configuration. If the member lacks earlier
        // entries, it refuses, and the leader sends those first.
        self.sync_peers(id.index);
        id
    }
}
