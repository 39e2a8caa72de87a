//! The actions with which a visitor of the live page controls the real nodes.

use serde::{Deserialize, Serialize};

/// A request from the page to the program that serves it, as JSON: `{"stop":2}`, `{"cut":[1,2]}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LiveAction {
    /// Kill the process of a node.
    Stop(u32),
    /// Start the process of a node.
    Start(u32),
    /// Pause the process of a node.
    Pause(u32),
    /// Let the paused process of a node continue.
    Resume(u32),
    /// The first node stops sending messages to the second one.
    Cut(u32, u32),
    /// The first node sends messages to the second one again.
    Mend(u32, u32),
    /// Send a client's command.
    Submit {
        /// The node that gets the command.
        node: u32,
        /// The command, as the visitor typed it.
        command: String,
    },
}
