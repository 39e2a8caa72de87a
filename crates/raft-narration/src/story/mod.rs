//! The run in sentences: the story, the list of all events, and the caption under the stage.

pub mod about;
pub mod caption;
pub mod causes;
pub mod entry;
pub mod feed;
pub mod lines;
pub mod rules;
pub mod safe;
pub mod silence;
pub mod state_column;
pub mod step;
pub mod texts;
pub mod why;

use raft_sim::{Cluster, HostRules, Rules};

/// Returns `true` if a switch is off, or a rule is or was rewritten. The story then tells only what has happened: its
/// predictions and most of its reasons follow from the paper's rules.
pub fn deviates(cluster: &Cluster) -> bool {
    let settings = cluster.settings();
    cluster.is_edited() || settings.rules != Rules::ALL || settings.host_rules != HostRules::ALL
}
