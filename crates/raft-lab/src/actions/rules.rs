//! Rewrites a rule of figure 2, and flips the switches of rules.

use crate::Lab;
use crate::actions::replay::replay_with;
use raft_narration::conditions::deviations::Deviations;
use raft_narration::conditions::variant::Variant;
use raft_narration::conditions::{edit_action, texts};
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
    let mut others = Deviations::of(lab.cluster());
    others.edits.retain(|other| other.rule() != edit.rule());
    if !others.switches.is_empty() || lab.modes().rewritten.strip(lab.history()).is_some() {
        begin_with_edits(lab, &others);
    }
    if !current(lab, edit.rule()).is_same_as(edit) {
        lab.act(edit_action(edit));
    }
    if !others.switches.is_empty() {
        lab.notify(texts::SWITCHES_ON_AGAIN);
    }
}

/// Returns the edits for a search, which knows no switches. A run in which one is off is started anew with it on, so
/// that the verdict is about the Raft in sight.
pub fn edits_to_test(lab: &mut Lab) -> Vec<Expression> {
    let deviations = Deviations::of(lab.cluster());
    if !deviations.switches.is_empty() && !deviations.edits.is_empty() && can_change_rules(lab) {
        begin_with_edits(lab, &deviations);
    }
    deviations.edits
}

fn begin_with_edits(lab: &mut Lab, deviations: &Deviations) {
    let mut settings = deviations.without_switches(lab.cluster().settings().clone());
    let mut variant = Variant::of(lab.cluster());
    // The run of a verdict has extensions, although the user may have chosen figure 2.
    let is_verdict = lab.modes().rewritten.strip(lab.history()).is_some();
    if is_verdict && lab.history().noteworthy_variant() == Some(Variant::WithExtensions) {
        variant = Variant::Figure2Only;
        settings = settings.for_figure_2();
    }
    lab.begin_with(variant, settings, lab.cluster().seed(), false);
    lab.act_all(deviations.edits.iter().map(edit_action));
    lab.dismiss();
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
