//! Rewrites a rule of figure 2, and flips the switches of rules.

use crate::Lab;
use crate::actions::replay::replay_with;
use crate::conditions::edit_action;
use raft_sim::Rules;
use raft_sim::edits::{Expression, RuleName};
use raft_sim::mutants::Mutant;

/// Returns `false` in lessons and for real clusters, whose rules are not the user's.
pub fn can_change_rules(lab: &Lab) -> bool {
    !lab.is_in_lesson() && !lab.cluster().is_real()
}

/// Returns the expression that decides in the cluster.
pub fn current(lab: &Lab, rule: RuleName) -> Expression {
    let mut edits = lab.cluster().edits();
    (edits.find(|edit| edit.rule() == rule).cloned()).unwrap_or_else(|| Expression::of_paper(rule))
}

/// Gives all nodes this rule. A run that shows the harm of other rules, or in which a switch is off, is started anew
/// first.
pub fn rewrite(lab: &mut Lab, edit: &Expression) {
    if !can_change_rules(lab) || current(lab, edit.rule()).is_same_as(edit) {
        return;
    }
    let mut settings = lab.cluster().settings().clone();
    let has_switch_off = std::mem::replace(&mut settings.rules, Rules::ALL) != Rules::ALL;
    let is_found = lab.modes().rewritten.finding(lab.history()).is_some();
    if has_switch_off || is_found {
        let others: Vec<_> = lab
            .cluster()
            .edits()
            .filter(|other| other.rule() != edit.rule())
            .map(edit_action)
            .collect();
        lab.begin_with(settings, lab.cluster().seed(), false);
        lab.act_all(others);
        lab.dismiss();
    }
    if !current(lab, edit.rule()).is_same_as(edit) {
        lab.act(edit_action(edit));
    }
}

/// Replays the run with a switch on or off.
pub fn set_switch(lab: &mut Lab, switch: &Mutant, on: bool) {
    let mut settings = lab.cluster().settings().clone();
    if on {
        switch.switch_on(&mut settings);
    } else {
        switch.switch_off(&mut settings);
    }
    replay_with(lab, settings);
}
