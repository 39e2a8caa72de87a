//! Gives the nodes their edited rules, and asks them how their rules decide.

use super::Cluster;
use crate::action::ActError;
use crate::id::EventId;
use crate::invariants::Invariant;
use raft::edits::{Decision, EditedRules, Expression, RuleName};
use raft::{Config, Input, Instant, Node, NodeId, RecoverError, Recovered, Rules};
use std::sync::Arc;

#[derive(Clone, Debug, Default)]
pub(super) struct Edits {
    rules: Option<Arc<EditedRules>>,
    /// The event of an input, and the decisions about it once a node has got it.
    watched: Option<(EventId, Vec<Decision>)>,
}

impl Edits {
    pub(super) fn recover(
        &self,
        config: Config,
        recovered: Recovered,
        now: Instant,
    ) -> Result<Node, RecoverError> {
        match &self.rules {
            Some(rules) => Node::recover_with_edits(config, recovered, now, Arc::clone(rules)),
            None => Node::recover(config, recovered, now),
        }
    }
}

impl Cluster {
    /// The rules that differ from the paper's now.
    pub fn edits(&self) -> impl Iterator<Item = &Expression> {
        self.edits.rules.iter().flat_map(|rules| rules.edits())
    }

    /// Returns `true` if a rule differs from the paper's, or did earlier in the run.
    #[must_use]
    pub fn is_edited(&self) -> bool {
        (self.edits.rules.as_ref()).is_some_and(|rules| rules.departs_from_paper())
    }

    /// Returns `true` if violations of this invariant are reported. Some invariants describe how the paper stays
    /// safe, and other rules can be safe without them. After an edit, only the remaining ones are checked.
    #[must_use]
    pub fn checks(&self, invariant: Invariant) -> bool {
        use Invariant::{CommittedIsDurable, IndexOrder, NothingGoesBack, RequestsAnswered};
        !self.is_edited()
            || !matches!(
                invariant,
                CommittedIsDurable | NothingGoesBack | IndexOrder | RequestsAnswered
            )
    }

    pub(super) fn check_edit(&self, rule: RuleName, text: &str) -> Result<(), ActError> {
        Expression::parse(rule, text).map_err(|error| ActError::Rule(Box::new(error)))?;
        (self.settings.rules == Rules::ALL)
            .then_some(())
            .ok_or(ActError::SwitchIsOff)
    }

    pub(super) fn edit_rule(&mut self, rule: RuleName, text: &str) {
        let Ok(expression) = Expression::parse(rule, text) else {
            return;
        };
        let rules = self.edits.rules.get_or_insert_default();
        Arc::make_mut(rules).set(expression);
        for core in self.servers.iter_mut().filter_map(|server| server.node.as_mut()) {
            core.follow_edits(Arc::clone(rules));
        }
    }

    /// Asks for the decisions about the input that this future event gives to a node.
    pub(crate) fn watch_decisions(&mut self, input: EventId) {
        self.edits.watched = Some((input, Vec::new()));
    }

    pub(crate) fn take_decisions(&mut self) -> Vec<Decision> {
        self.edits
            .watched
            .take()
            .map(|(_, found)| found)
            .unwrap_or_default()
    }

    pub(super) fn note_decisions(&mut self, node: NodeId, input: &Input, event: EventId) {
        if let Some((_, found)) = self
            .edits
            .watched
            .as_mut()
            .filter(|(watched, _)| *watched == event)
            && let Some(server) = self.servers.iter().find(|server| server.id == node)
            && let Some(core) = &server.node
        {
            found.extend(core.decisions(server.clock.local(self.now), input.clone()));
        }
    }
}
