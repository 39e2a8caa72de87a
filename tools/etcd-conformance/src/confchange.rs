//! Replays the commands `simple`, `enter-joint` and `leave-joint`, which change a configuration (§6).
//!
//! [`raft::Configuration`] makes the changes. It always has a voter, but etcd's tables start without members,
//! so this module creates the first configuration.

use crate::datadriven::Case;
use crate::members;
use raft::{ChangeError, Configuration, NodeId, Step};
use std::collections::BTreeMap;

#[derive(Debug, Default)]
pub(crate) struct Members {
    /// `None` until the first voter is added.
    configuration: Option<Configuration>,
    /// Next log index to send to each member. A new member starts at the end of the leader's log, which has
    /// one entry for each test command so far.
    next: BTreeMap<NodeId, u64>,
    commands: u64,
}

/// Returns etcd's message for a refused change.
fn refusal(verb: &str, error: ChangeError) -> String {
    match (verb, error) {
        ("simple", ChangeError::Joint) => "can't apply simple config change in joint config".to_owned(),
        (_, ChangeError::Joint) => "config is already joint".to_owned(),
        (_, ChangeError::NotJoint) => "can't leave a non-joint config".to_owned(),
        (_, ChangeError::NoVoters) => "removed all voters".to_owned(),
        (_, ChangeError::SeveralVoters { .. }) => {
            "more than one voter changed without entering joint config".to_owned()
        }
        (_, other) => other.to_string(),
    }
}

impl Members {
    /// Runs a command and returns its output, or an error if the command is invalid.
    pub(crate) fn run(&mut self, case: &Case) -> Result<String, String> {
        let last_index = self.commands;
        self.commands += 1;
        let verb = case.command.verb.as_str();
        let auto_leave = match case.command.values("autoleave").last() {
            None | Some("false") => false,
            Some("true") => true,
            Some(other) => return Err(format!("autoleave must be true or false, not `{other}`")),
        };
        let steps = members::steps(case.input.iter().map(|(_, line)| line.as_str()))?;
        if verb == "leave-joint" && !case.input.is_empty() {
            return Ok("this command takes no input".to_owned());
        }
        let changed = match (&self.configuration, verb) {
            (Some(configuration), "simple") => configuration.simple(&steps),
            (Some(configuration), "enter-joint") => configuration.joint(&steps, auto_leave),
            (Some(configuration), _) => configuration.left(),
            (None, "simple") => first_configuration(&steps),
            (None, "enter-joint") => return Ok("can't make a zero-voter config joint".to_owned()),
            (None, _) => Err(ChangeError::NotJoint),
        };
        match changed {
            Ok(configuration) => {
                self.update_progress(&configuration, last_index);
                self.configuration = Some(configuration);
                Ok(self.printed())
            }
            Err(error) => Ok(refusal(verb, error)),
        }
    }

    fn update_progress(&mut self, configuration: &Configuration, last_index: u64) {
        let members = configuration.members();
        self.next.retain(|node, _| members.contains(node));
        for node in members {
            self.next.entry(node).or_insert(last_index.max(1));
        }
    }

    fn printed(&self) -> String {
        let mut text = members::written(self.configuration.as_ref());
        for (node, next) in &self.next {
            let learner = self
                .configuration
                .as_ref()
                .is_some_and(|configuration| configuration.is_learner(*node));
            let learner = if learner { " learner" } else { "" };
            text.push_str(&format!("\n{node}: StateProbe match=0 next={next}{learner}"));
        }
        text
    }
}

/// Creates the first configuration. It can have only one voter, because a change without a joint
/// configuration adds at most one.
fn first_configuration(steps: &[Step]) -> Result<Configuration, ChangeError> {
    const PLACEHOLDER_NODE: NodeId = NodeId(u32::MAX);
    let Ok(nobody) = Configuration::of([PLACEHOLDER_NODE]) else {
        return Err(ChangeError::NoVoters);
    };
    let mut all = vec![Step::Remove(PLACEHOLDER_NODE)];
    all.extend_from_slice(steps);
    let configuration = nobody.joint(&all, false)?.left()?;
    match configuration.voters().len() {
        1 => Ok(configuration),
        voters => Err(ChangeError::SeveralVoters { voters }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::datadriven::parse;

    fn printed(text: &str) -> Vec<String> {
        let mut members = Members::default();
        let cases = parse(text).unwrap();
        cases.iter().map(|case| members.run(case).unwrap()).collect()
    }

    #[test]
    fn new_member_starts_at_end_of_log_and_others_keep_their_progress() {
        let text = "simple\nv1\n----\n\nsimple\nr9\n----\n\nsimple\nl2\n----\n";
        assert_eq!(
            printed(text)[2],
            "voters=(1) learners=(2)\n1: StateProbe match=0 next=1\n2: StateProbe match=0 next=2 learner"
        );
    }

    #[test]
    fn impossible_membership_changes_are_refused_with_etcds_messages() {
        let text = "simple\nl1\n----\n\nsimple\nv1 v2\n----\n\nenter-joint\nv1\n----\n\nleave-joint\n----\n";
        assert_eq!(
            printed(text),
            [
                "removed all voters",
                "more than one voter changed without entering joint config",
                "can't make a zero-voter config joint",
                "can't leave a non-joint config"
            ]
        );
    }
}
