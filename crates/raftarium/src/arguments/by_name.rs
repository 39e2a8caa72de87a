//! Parses goals, rules and fault settings by name. Separators may be `-`, `_` or spaces, and a misspelt name
//! gets a suggestion.

use clap::builder::{PossibleValue, TypedValueParser};
use clap::error::ErrorKind;
use clap::{Arg, Command, Error};
use raft_sim::goal::Goal;
use raft_sim::mutants::{Mutant, RuleOwner};
use std::ffi::OsStr;

/// A name is suggested only if its Jaro-Winkler similarity to the given one is greater than this. Equal names
/// have a similarity of 1.
const SIMILARITY_MIN: f64 = 0.8;

/// Returns the name in lower case, without separators.
fn normalized(name: &str) -> String {
    let chars = name
        .chars()
        .filter(|character| !matches!(character, '-' | '_' | ' '));
    chars.flat_map(char::to_lowercase).collect()
}

/// Finds the name that equals `given`, ignoring case and separators.
pub(crate) fn find<'a>(given: &str, mut names: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    names.find(|name| normalized(name) == normalized(given))
}

/// Returns " Did you mean ...?", or an empty string if no name is similar.
pub(crate) fn suggestion<'a>(given: &str, names: impl Iterator<Item = &'a str>) -> String {
    let similarity = |name: &str| strsim::jaro_winkler(&normalized(given), &normalized(name));
    let closest = names
        .map(|name| (similarity(name), name))
        .filter(|(similarity, _)| *similarity > SIMILARITY_MIN)
        .max_by(|one, other| one.0.total_cmp(&other.0));
    closest.map_or_else(String::new, |(_, name)| format!(" Did you mean `{name}`?"))
}

/// A name, its description, and the value that it stands for.
type NamedValue<T> = (String, &'static str, T);

/// A clap parser that finds a value by its name.
#[derive(Clone)]
pub(crate) struct Names<T> {
    /// Description of the values in error messages, such as "rule of the core".
    kind: &'static str,
    all: fn() -> Vec<NamedValue<T>>,
    /// The command that lists all names.
    list_command: &'static str,
}

pub(crate) const GOALS: Names<Goal> = Names {
    kind: "goal",
    all: || {
        Goal::all()
            .map(|goal| (goal.to_string(), goal.says(), goal))
            .collect()
    },
    list_command: "raftarium search --help",
};

pub(crate) const RULES: Names<&'static Mutant> = Names {
    kind: "rule",
    all: || rules(|_| true),
    list_command: "raftarium mutants --list",
};

/// Rules of the Raft core, for `exhaust`. The rules for disks, sessions and clients have no effect there.
pub(crate) const CORE_RULES: Names<&'static Mutant> = Names {
    kind: "rule of the core",
    all: || rules(|rule| rule.part == RuleOwner::Core),
    list_command: "raftarium mutants --list",
};

fn rules(wanted: impl Fn(&Mutant) -> bool) -> Vec<NamedValue<&'static Mutant>> {
    let rules = Mutant::ALL.iter().filter(|rule| wanted(rule));
    rules
        .map(|rule| (rule.name.to_owned(), rule.says, rule))
        .collect()
}

impl<T: Clone + Send + Sync + 'static> TypedValueParser for Names<T> {
    type Value = T;

    fn parse_ref(&self, command: &Command, _: Option<&Arg>, value: &OsStr) -> Result<T, Error> {
        let (given, all) = (value.to_string_lossy(), (self.all)());
        let names = || all.iter().map(|(name, _, _)| name.as_str());
        let found = find(&given, names());
        if let Some((_, _, value)) = all.iter().find(|(name, _, _)| Some(name.as_str()) == found) {
            return Ok(value.clone());
        }
        let Self {
            kind, list_command, ..
        } = self;
        let suggestion = suggestion(&given, names());
        let message = format!("there is no {kind} {given:?}.{suggestion} `{list_command}` lists all of them");
        Err(command.clone().error(ErrorKind::InvalidValue, message))
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        let values = (self.all)().into_iter();
        Some(Box::new(values.map(|(name, description, _)| {
            PossibleValue::new(name).help(description)
        })))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn argument_names_match_regardless_of_case_and_separators() {
        let names = || ["vote_checks_log", "split-vote"].into_iter();
        for given in ["vote-checks-log", "vote_checks_log", "Vote Checks Log"] {
            assert_eq!(find(given, names()), Some("vote_checks_log"));
        }
        assert_eq!(find("split_vote", names()), Some("split-vote"));
        assert_eq!(find("vote", names()), None);
        assert_eq!(
            suggestion("vote-check-log", names()),
            " Did you mean `vote_checks_log`?"
        );
        assert_eq!(suggestion("miracle", names()), "");
    }

    #[test]
    fn goal_and_rule_names_are_unique_ignoring_case_and_separators() {
        let unique = |names: Vec<String>| {
            let normalized: std::collections::BTreeSet<_> =
                names.iter().map(|name| normalized(name)).collect();
            assert_eq!(normalized.len(), names.len());
        };
        unique((GOALS.all)().into_iter().map(|(name, _, _)| name).collect());
        unique((RULES.all)().into_iter().map(|(name, _, _)| name).collect());
    }
}
