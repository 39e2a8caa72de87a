//! Mutants: correct Raft with one rule switched off, and the invariants that are expected to be violated
//! without it. The rule belongs to the core, the disk, the state machine or the client.
//!
//! [`Rules`] and [`HostRules`] declare each rule with its text and its section of the paper. `table` adds the
//! invariants and the German text.

mod table;

use crate::language::Language;
use crate::{HostRules, Invariant, Settings};
use raft::{Rule, RuleSet, Rules};

/// Part of the system that a rule belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RuleOwner {
    /// The Raft core. Its rules are declared in [`Rules`]. The rules of all other parts are declared in
    /// [`HostRules`].
    Core,
    /// The simulated disk on which a node stores its term, its vote and its log.
    Disk,
    /// The state machine, with its sessions and snapshots.
    Session,
    /// The client, and the nodes that answer it.
    Client,
}

/// Rule that can be switched off, and the invariants that are expected to be violated without it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mutant {
    /// Name of the rule, which is also its field name in [`Rules`] or [`HostRules`].
    pub name: &'static str,
    /// Part of the system that the rule belongs to.
    pub part: RuleOwner,
    /// Section of the Raft paper, such as `§5.2`, or of the dissertation, such as `dissertation §6.3`.
    pub section: &'static str,
    /// The rule as a sentence.
    pub says: &'static str,
    german: &'static str,
    /// Invariants that may be violated without the rule, the most likely first. Empty if `equivalent` is set.
    pub invariants: &'static [Invariant],
    /// Reason why no invariant can be violated without the rule, if that is the case.
    pub equivalent: Option<&'static str>,
}

/// Table row: name, owner, German text, invariants, and the reason why none can be violated, if that is the
/// case.
type Row = (
    &'static str,
    RuleOwner,
    &'static str,
    &'static [Invariant],
    Option<&'static str>,
);

const CORE_RULE_COUNT: usize = Rules::RULES.len();
const MUTANT_COUNT: usize = CORE_RULE_COUNT + HostRules::RULES.len();

const MUTANTS: [Mutant; MUTANT_COUNT] = {
    let (name, part, german, invariants, equivalent) = table::ROWS[0];
    let (section, says) = ("", "");
    let mut mutants = [Mutant {
        name,
        part,
        section,
        says,
        german,
        invariants,
        equivalent,
    }; MUTANT_COUNT];
    let mut index = 0;
    while index < MUTANT_COUNT {
        let Rule { section, says, .. } = rule(index);
        let (name, part, german, invariants, equivalent) = table::ROWS[index];
        mutants[index] = Mutant {
            name,
            part,
            section,
            says,
            german,
            invariants,
            equivalent,
        };
        index += 1;
    }
    mutants
};

/// Returns the rule at this position in the list of all rules: first those of `Rules`, then those of
/// `HostRules`.
const fn rule(index: usize) -> Rule {
    if index < CORE_RULE_COUNT {
        Rules::RULES[index]
    } else {
        HostRules::RULES[index - CORE_RULE_COUNT]
    }
}

impl Mutant {
    /// All mutants, first those of the core, in the order in which the rules are declared.
    pub const ALL: &'static [Self] = &MUTANTS;

    /// Returns the mutant whose rule has this name, or `None` if there is no such rule.
    #[must_use]
    pub fn named(name: &str) -> Option<&'static Self> {
        Self::ALL.iter().find(|mutant| mutant.name == name)
    }

    /// Returns the rule as a sentence in this language.
    #[must_use]
    pub const fn says_in(&self, language: Language) -> &'static str {
        language.choose(self.says, self.german)
    }

    /// Returns `true` if the rule belongs to something that [figure 2](crate::Action::Figure2Only) lacks: the no-op,
    /// heartbeats that test no log, the follower's memory of what has matched, or leases. Only a run with extensions shows
    /// its purpose.
    #[must_use]
    pub fn needs_extensions(&self) -> bool {
        const RULES: [&str; 4] = [
            "leader_appends_blank",
            "heartbeat_raises_no_match",
            "heartbeat_capped_at_match",
            "verified_anew_for_each_leader",
        ];
        RULES.contains(&self.name) || self.name.starts_with("lease_") || self.name.starts_with("promise_")
    }

    /// Switches the rule off in these settings.
    pub fn switch_off(&self, settings: &mut Settings) {
        self.switch(settings, false);
    }

    /// Switches the rule on in these settings.
    pub fn switch_on(&self, settings: &mut Settings) {
        self.switch(settings, true);
    }

    fn switch(&self, settings: &mut Settings, enabled: bool) {
        // Only one of the two sets has a rule with this name. The other set stays unchanged.
        let _ = settings.rules.set(self.name, enabled);
        let _ = settings.host_rules.set(self.name, enabled);
    }

    /// Returns `true` if the rule is off in these settings.
    #[must_use]
    pub fn is_off_in(&self, settings: &Settings) -> bool {
        let enabled = settings.rules.get(self.name);
        enabled.or_else(|| settings.host_rules.get(self.name)) == Some(false)
    }
}

/// Returns the mutants whose rules are off in these settings.
pub fn off_in(settings: &Settings) -> impl Iterator<Item = &'static Mutant> {
    let all_are_on = settings.rules == Rules::ALL && settings.host_rules == HostRules::ALL;
    let off = if all_are_on { Vec::new() } else { search(settings) };
    off.into_iter()
}

fn search(settings: &Settings) -> Vec<&'static Mutant> {
    let all = Mutant::ALL.iter();
    all.filter(|mutant| mutant.is_off_in(settings)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mutant_table_has_one_row_per_rule_in_the_same_order() {
        let names = |rules: &'static [Rule]| rules.iter().map(|rule| rule.name);
        let rules: Vec<_> = names(Rules::RULES).chain(names(HostRules::RULES)).collect();
        let rows: Vec<_> = Mutant::ALL.iter().map(|mutant| mutant.name).collect();
        assert_eq!(rows, rules);
        for (index, mutant) in Mutant::ALL.iter().enumerate() {
            assert_eq!(
                mutant.part == RuleOwner::Core,
                index < CORE_RULE_COUNT,
                "{}",
                mutant.name
            );
            assert_eq!(Mutant::named(mutant.name), Some(mutant));
        }
    }

    #[test]
    fn every_mutant_has_its_own_german_text() {
        let german = |mutant: &Mutant| mutant.says_in(Language::German);
        for (index, mutant) in Mutant::ALL.iter().enumerate() {
            let says = german(mutant);
            assert!(!says.is_empty() && !says.ends_with('.'), "{}", mutant.name);
            assert_ne!(says, mutant.says_in(Language::English));
            // A text that appears twice was probably copied to the wrong row.
            let again = Mutant::ALL[..index].iter().find(|other| german(other) == says);
            assert_eq!(again.map(|other| other.says), None, "{}", mutant.name);
        }
    }

    #[test]
    fn mutant_lists_invariants_or_explains_why_none_is_violated() {
        for mutant in Mutant::ALL {
            assert_eq!(
                mutant.invariants.is_empty(),
                mutant.equivalent.is_some(),
                "{}",
                mutant.name
            );
        }
    }

    #[test]
    fn at_most_5_mutants_are_declared_unable_to_violate_an_invariant() {
        let equivalent = Mutant::ALL.iter().filter(|mutant| mutant.equivalent.is_some());
        assert!(Mutant::ALL.len() >= 80 && equivalent.count() <= 5);
    }

    #[test]
    fn mutant_switches_exactly_one_rule_off_and_on() {
        for mutant in Mutant::ALL {
            let mut settings = Settings::default();
            mutant.switch_off(&mut settings);
            let off: Vec<_> = off_in(&settings).map(|mutant| mutant.name).collect();
            assert_eq!(off, [mutant.name]);
            let written = serde_json::to_string(&settings).unwrap();
            assert!(
                written.contains(&format!("{{\"{}\":false}}", mutant.name)),
                "{written}"
            );
            assert_eq!(serde_json::from_str::<Settings>(&written).unwrap(), settings);
            mutant.switch_on(&mut settings);
            assert_eq!(settings, Settings::default());
        }
    }
}
