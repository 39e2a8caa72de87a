//! Sets of rules: each rule in a set has a name, and can be switched off.
//!
//! Only the rules that are off are serialized, so old recordings stay readable when rules are added.

/// A rule that can be switched off. Requires the feature `mutants`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rule {
    /// The rule's name. Its field in the set has the same name.
    pub name: &'static str,
    /// The section of the Raft paper that contains the rule, or another source, such as "dissertation §6.2".
    pub section: &'static str,
    /// The rule in one sentence.
    pub says: &'static str,
}

/// A set of rules, each on or off. [`switchable_rules!`](crate::switchable_rules) creates one. Requires the feature
/// `mutants`.
pub trait RuleSet: Sized {
    /// All rules on.
    const KEPT: Self;
    /// All rules of the set. [`RuleSet::is_kept`] and [`RuleSet::switch`] select a rule by its position in
    /// this list.
    const RULES: &'static [Rule];

    /// Returns `true` if the rule at this position of [`RuleSet::RULES`] is on, or if no rule has this
    /// position.
    fn is_kept(&self, position: usize) -> bool;

    /// Switches the rule at this position on or off. Does nothing if no rule has this position.
    fn switch(&mut self, position: usize, kept: bool);

    /// Returns the state of the rule with this name: `true` if it is on. Returns `None` if there is no such
    /// rule.
    fn get(&self, name: &str) -> Option<bool> {
        position_of(Self::RULES, name).map(|position| self.is_kept(position))
    }

    /// Switches the rule with this name on or off. Returns `None` if there is no such rule.
    fn set(&mut self, name: &str, kept: bool) -> Option<()> {
        position_of(Self::RULES, name).map(|position| self.switch(position, kept))
    }

    /// The rules that are off.
    fn off(&self) -> impl Iterator<Item = &'static Rule> {
        let rules = Self::RULES.iter().enumerate();
        rules.filter_map(|(position, rule)| (!self.is_kept(position)).then_some(rule))
    }

    /// Serializes the set as a map that contains only the rules that are off, each with the value `false`.
    ///
    /// # Errors
    /// The errors of the serializer.
    #[cfg(feature = "serde")]
    fn write<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        use serde::ser::SerializeMap;
        let mut map = serializer.serialize_map(Some(self.off().count()))?;
        for rule in self.off() {
            map.serialize_entry(rule.name, &false)?;
        }
        map.end()
    }

    /// Deserializes the output of [`RuleSet::write`]. Rules that are not in the map are on.
    ///
    /// # Errors
    /// A name is unknown, or the deserializer fails.
    #[cfg(feature = "serde")]
    fn read<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(written::RulesVisitor(core::marker::PhantomData))
    }
}

fn position_of(rules: &[Rule], name: &str) -> Option<usize> {
    rules.iter().position(|rule| rule.name == name)
}

#[cfg(feature = "serde")]
mod written {
    use super::{Rule, RuleSet, position_of};
    use core::fmt;
    use core::marker::PhantomData;
    use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, Visitor};

    /// The maximum length of an unknown name in an error, in characters. Longer names are cut off.
    const NAME_CHARS_MAX: usize = 40;

    pub(super) struct RulesVisitor<T>(pub(super) PhantomData<T>);

    impl<'de, T: RuleSet> Visitor<'de> for RulesVisitor<T> {
        type Value = T;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a map of the rules that are off, each with false")
        }

        fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<T, A::Error> {
            let mut rules = T::KEPT;
            while let Some(position) = map.next_key_seed(RuleNameSeed(T::RULES))? {
                rules.switch(position, map.next_value()?);
            }
            Ok(rules)
        }
    }

    /// Reads the name of a rule, and returns the rule's position in the list.
    struct RuleNameSeed(&'static [Rule]);

    impl<'de> DeserializeSeed<'de> for RuleNameSeed {
        type Value = usize;

        fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<usize, D::Error> {
            deserializer.deserialize_str(self)
        }
    }

    impl Visitor<'_> for RuleNameSeed {
        type Value = usize;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("the name of a rule")
        }

        fn visit_str<E: Error>(self, name: &str) -> Result<usize, E> {
            position_of(self.0, name).ok_or_else(|| {
                E::custom(format_args!(
                    "no rule that can be switched off is called {name:.NAME_CHARS_MAX$}"
                ))
            })
        }
    }
}

/// Creates a struct with a `bool` field for each rule, and implements [`RuleSet`] for it. Each rule has a
/// name, the section that contains it, and a sentence that describes it. Requires the feature `mutants`.
///
/// ```
/// use raftarium_core::RuleSet;
///
/// raftarium_core::switchable_rules! {
///     /// The rules of a kettle.
///     Kettle {
///         boils_water_only: "§1", "only water is boiled";
///         stops_when_dry: "§2", "a dry kettle is off";
///     }
/// }
/// let mut kettle = Kettle::ALL;
/// assert_eq!(kettle.set("stops_when_dry", false), Some(()));
/// assert!(!kettle.stops_when_dry && kettle.boils_water_only);
/// assert_eq!(kettle.off().next().map(|rule| rule.section), Some("§2"));
/// ```
#[macro_export]
macro_rules! switchable_rules {
    ($(#[$doc:meta])* $set:ident { $($name:ident: $section:literal, $says:literal;)+ }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq)]
        pub struct $set {
            $(
                #[doc = concat!($section, ": ", $says, ".")]
                pub $name: bool,
            )+
        }

        impl $set {
            /// All rules on.
            pub const ALL: Self = Self { $($name: true,)+ };
        }

        impl Default for $set {
            fn default() -> Self {
                Self::ALL
            }
        }

        impl ::core::fmt::Debug for $set {
            fn fmt(&self, f: &mut ::core::fmt::Formatter<'_>) -> ::core::fmt::Result {
                let off = $crate::RuleSet::off(self).map(|rule| rule.name);
                f.write_str(concat!(stringify!($set), " without "))?;
                f.debug_set().entries(off).finish()
            }
        }

        impl $crate::RuleSet for $set {
            const KEPT: Self = Self::ALL;
            const RULES: &'static [$crate::Rule] = &[$($crate::Rule {
                name: stringify!($name),
                section: $section,
                says: $says,
            },)+];

            fn is_kept(&self, position: usize) -> bool {
                [$(self.$name,)+].get(position).copied().unwrap_or(true)
            }

            fn switch(&mut self, position: usize, kept: bool) {
                if let Some(rule) = [$(&mut self.$name,)+].into_iter().nth(position) {
                    *rule = kept;
                }
            }
        }
    };
}

#[cfg(feature = "serde")]
impl serde::Serialize for crate::Rules {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.write(serializer)
    }
}

#[cfg(feature = "serde")]
impl<'de> serde::Deserialize<'de> for crate::Rules {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::read(deserializer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Rules;
    use alloc::vec::Vec;

    #[test]
    fn switching_one_rule_does_not_change_the_others() {
        for rule in Rules::RULES {
            let mut rules = Rules::ALL;
            assert_eq!(rules.set(rule.name, false), Some(()));
            assert_eq!(rules.get(rule.name), Some(false));
            let off: Vec<_> = rules.off().collect();
            assert_eq!(off, [rule]);
            assert_ne!(rules, Rules::ALL);
            rules.set(rule.name, true);
            assert_eq!(rules, Rules::ALL);
        }
        assert_eq!((Rules::ALL.get("nothing"), Rules::ALL.off().count()), (None, 0));
    }

    #[test]
    fn every_rule_has_a_unique_name_and_cites_a_section() {
        for (position, rule) in Rules::RULES.iter().enumerate() {
            assert_eq!(position_of(Rules::RULES, rule.name), Some(position), "{rule:?}");
            assert!(!rule.section.is_empty() && !rule.says.ends_with('.'), "{rule:?}");
        }
    }

    #[cfg(feature = "serde")]
    #[test]
    fn only_disabled_rules_are_serialized() {
        let written = |rules: &Rules| serde_json::to_string(rules).unwrap();
        assert_eq!(written(&Rules::ALL), "{}");
        let mut rules = Rules::ALL;
        rules.vote_checks_log = false;
        assert_eq!(written(&rules), r#"{"vote_checks_log":false}"#);
        assert_eq!(serde_json::from_str::<Rules>(&written(&rules)).unwrap(), rules);
    }

    #[cfg(feature = "serde")]
    #[test]
    fn unknown_rule_names_are_refused() {
        let read = |text: &str| serde_json::from_str::<Rules>(text);
        assert_eq!(read(r#"{"vote_checks_log":true}"#).unwrap(), Rules::ALL);
        let error = alloc::format!("{}", read(r#"{"tea_is_hot":false}"#).unwrap_err());
        assert!(
            error.starts_with("no rule that can be switched off is called tea_is_hot"),
            "{error}"
        );
        assert!(read(r#"{"vote_checks_log":"no"}"#).is_err() && read("[]").is_err());
    }
}
