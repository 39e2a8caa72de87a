//! Twins: copies of a node that were made by serializing and deserializing it. They get the same inputs as
//! the node, and must produce the same outputs.

use raftarium_core::{Causes, Message, Node, Output, Write};

pub fn serialize_node(node: &Node) -> Vec<u8> {
    rmp_serde::to_vec_named(node).unwrap()
}

pub fn deserialize_node(bytes: &[u8]) -> Result<Node, rmp_serde::decode::Error> {
    rmp_serde::from_slice(bytes)
}

/// The allowed differences between the outputs of a twin and the outputs of its node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Difference {
    Nothing,
    EventsAndCauses,
    Commands,
}

pub struct Twin {
    pub node: Node,
    differs: Difference,
}

impl Twin {
    /// Returns four copies of the node: an exact one, one that reports events, one that reports none, and one
    /// whose entries have no commands.
    pub fn all_of(node: &Node) -> Vec<Self> {
        let bytes = serialize_node(node);
        let copy = |differs, change: fn(Node) -> Node| Self {
            node: change(deserialize_node(&bytes).unwrap()),
            differs,
        };
        vec![
            copy(Difference::Nothing, |node| node),
            copy(Difference::EventsAndCauses, |node| node.with_events(true)),
            copy(Difference::EventsAndCauses, |node| node.with_events(false)),
            copy(Difference::Commands, Node::without_commands),
        ]
    }

    pub fn is_exact(&self) -> bool {
        self.differs == Difference::Nothing
    }

    /// Polls all outputs of this twin, and compares them with those of its node.
    pub fn compare_outputs(&mut self, expected: &[(Output, Causes)]) {
        let outputs: Vec<_> = std::iter::from_fn(|| self.node.poll_output()).collect();
        let (outputs, expected) = (self.comparable(&outputs), self.comparable(expected));
        let is_same = outputs.len() == expected.len()
            && outputs
                .iter()
                .zip(&expected)
                .all(|((output, causes), (expected, expected_causes))| {
                    is_same_output(output, expected) && causes == expected_causes
                });
        assert!(
            is_same,
            "{:?}: {outputs:#?} should be {expected:#?}",
            self.differs
        );
    }

    fn comparable(&self, outputs: &[(Output, Causes)]) -> Vec<(Output, Causes)> {
        let outputs = outputs.iter().cloned();
        match self.differs {
            Difference::Nothing => outputs.collect(),
            Difference::EventsAndCauses => outputs
                .filter(|(output, _)| !matches!(output, Output::Event(_)))
                .map(|(output, _)| (output, Causes::NONE))
                .collect(),
            Difference::Commands => outputs
                .map(|(output, causes)| (without_commands(output), causes))
                .collect(),
        }
    }
}

fn is_same_output(one: &Output, other: &Output) -> bool {
    match (one, other) {
        (Output::Persist(one), Output::Persist(other)) => one == other,
        (Output::Send(one), Output::Send(other)) => one == other,
        (Output::Apply(one), Output::Apply(other)) => one == other,
        _ => format!("{one:?}") == format!("{other:?}"),
    }
}

fn without_commands(output: Output) -> Output {
    match output {
        Output::Persist(write) => Output::Persist(Write {
            entries: write.entries.without_commands(),
            ..write
        }),
        Output::Apply(entries) => Output::Apply(entries.without_commands()),
        Output::Send(mut envelope) => {
            if let Message::AppendEntries { entries, .. } = &mut envelope.message {
                *entries = entries.without_commands();
            }
            Output::Send(envelope)
        }
        other => other,
    }
}
