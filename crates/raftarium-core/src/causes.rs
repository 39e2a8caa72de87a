//! Causes: the inputs that led to an output.

use crate::InputId;
use alloc::sync::Arc;

/// The inputs that led to an output, in ascending order. Usually one or two: a request, and the completed
/// write that it waited for. The causes of a commit also include the acknowledgements that completed the
/// majority.
///
/// Empty if [`crate::Config::events`] is off.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Causes(Inputs);

/// One or two inputs, the usual case, need no allocation.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
enum Inputs {
    #[default]
    None,
    One([InputId; 1]),
    Two([InputId; 2]),
    Many(Arc<[InputId]>),
}

/// The maximum number of recorded inputs. The oldest are dropped first.
const INPUTS_MAX: usize = 16;

impl Causes {
    /// No inputs, for example when a node starts.
    pub const NONE: Self = Self(Inputs::None);

    /// Creates causes with one input.
    #[must_use]
    pub fn of(input: InputId) -> Self {
        Self::NONE.and(input)
    }

    /// Returns the inputs in ascending order, without duplicates.
    #[must_use]
    pub fn inputs(&self) -> &[InputId] {
        match &self.0 {
            Inputs::None => &[],
            Inputs::One(input) => input,
            Inputs::Two(inputs) => inputs,
            Inputs::Many(inputs) => inputs,
        }
    }

    /// Adds an input, unless it is already there. Keeps only the latest 16 inputs.
    #[must_use]
    pub fn and(self, input: InputId) -> Self {
        let before = self.inputs();
        if input == InputId::ZERO || before.contains(&input) {
            return self;
        }
        Self(match *before {
            [] => Inputs::One([input]),
            [first] => Inputs::Two([first.min(input), first.max(input)]),
            _ => {
                let mut inputs = before.to_vec();
                let position = inputs.partition_point(|other| *other < input);
                inputs.insert(position, input);
                let excess = inputs.len().saturating_sub(INPUTS_MAX);
                inputs.drain(..excess);
                Inputs::Many(inputs.into())
            }
        })
    }
}

/// Serialized as a list of inputs.
#[cfg(feature = "serde")]
impl serde::Serialize for Causes {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.inputs())
    }
}

#[cfg(feature = "serde")]
impl<'de> serde::Deserialize<'de> for Causes {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let inputs = alloc::vec::Vec::<InputId>::deserialize(deserializer)?;
        Ok(inputs.into_iter().fold(Self::NONE, Self::and))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn causes_of_an_output_are_sorted_and_unique() {
        let causes = Causes::of(InputId(5))
            .and(InputId(2))
            .and(InputId(5))
            .and(InputId(9))
            .and(InputId(1));
        assert_eq!(causes.inputs(), [InputId(1), InputId(2), InputId(5), InputId(9)]);
        assert_eq!(Causes::NONE.and(InputId::ZERO), Causes::NONE);
    }

    #[test]
    fn oldest_causes_are_dropped_above_the_limit() {
        let causes = (1..=40).fold(Causes::NONE, |causes, input| causes.and(InputId(input)));
        assert_eq!(causes.inputs().len(), INPUTS_MAX);
        assert_eq!(causes.inputs().last(), Some(&InputId(40)));
    }
}
