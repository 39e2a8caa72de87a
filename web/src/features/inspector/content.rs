//! Data for the inspector: details of the selected node, link, message, entry or client.

mod entry;
mod link;
mod message;
mod node;
pub mod settings;

pub use crate::features::inspector::content::entry::{Copy, EntryCard};
pub use crate::features::inspector::content::link::LinkCard;
pub use crate::features::inspector::content::message::{Cause, MessageCard};
pub use crate::features::inspector::content::node::{Group, NodeCard, Peer};
pub use crate::features::inspector::content::settings::NodeSettings;

use crate::features::client::content::{Submission, describe_submissions};
use crate::i18n::Text;
use raft_lab::Selection;
use raft_narration::story::step::Step;
use raft_narration::story::why::Question;
use raft_sim::{Cluster, Observed};

#[derive(Clone, Debug, Default, PartialEq)]
pub enum Inspector {
    #[default]
    Nothing,
    Node(Box<NodeCard>),
    Link(LinkCard),
    Client(Vec<Submission>),
    Message(Box<MessageCard>),
    Entry(Box<EntryCard>),
}

/// A name and a value. `why` is the question that the user can ask about the value, if there is one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    pub name: &'static str,
    /// The name in figure 2 of the paper, if it has one.
    pub in_paper: Option<&'static str>,
    pub value: String,
    pub why: Option<Question>,
}

impl Row {
    fn new(name: Text, value: impl Into<String>) -> Self {
        Self {
            name: name.now(),
            in_paper: None,
            value: value.into(),
            why: None,
        }
    }

    fn in_paper(self, name: &'static str) -> Self {
        Self {
            in_paper: Some(name),
            ..self
        }
    }

    fn asked(self, question: Question) -> Self {
        Self {
            why: Some(question),
            ..self
        }
    }
}

impl Inspector {
    pub fn of(cluster: &Cluster, selection: Option<Selection>) -> Self {
        selection.map_or(Self::Nothing, |selection| Self::of_selected(cluster, selection))
    }

    /// Returns what the selected message would do if it arrived now.
    pub fn preview(&self) -> Option<&Step> {
        match self {
            Self::Message(card) => card.preview.as_ref(),
            _ => None,
        }
    }

    fn of_selected(cluster: &Cluster, selection: Selection) -> Self {
        match selection {
            Selection::Client => Self::Client(describe_submissions(cluster)),
            Selection::Node(node) => match Observed::node(cluster, node) {
                Some(view) => Self::Node(Box::new(node::node_card(cluster, &view))),
                None => Self::Nothing,
            },
            Selection::Link(a, b) => link::link_card(cluster, a, b).map_or(Self::Nothing, Self::Link),
            Selection::Entry(node, index) => Self::Entry(Box::new(entry::entry_card(cluster, node, index))),
            Selection::Message(name) => Self::Message(Box::new(message::message_card(cluster, name))),
        }
    }
}

#[cfg(test)]
mod tests;
