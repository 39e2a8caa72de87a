//! Holds the copies that a caption's command may be drawn like against what the caption says about it.

use super::clauses;
use super::facts::Facts;
use raft_narration::story::caption::Caption;
use raft_sim::{Cluster, EntryView, Observed};

/// Words of the clauses that say that a command is not committed.
const UNCOMMITTED: [&str; 4] = [
    "stays dashed",
    "was never committed",
    "is stuck",
    "will be replaced",
];

pub(crate) fn findings(caption: &Caption, cluster: &Cluster) -> Vec<String> {
    let mut found = Vec::new();
    for clause in clauses(caption, cluster) {
        let Some(command) = clause.words.commands.first() else {
            continue;
        };
        let mut meant = Vec::from_iter(
            cluster
                .node_ids()
                .flat_map(|node| Facts(cluster).copies(node, command)),
        );
        meant.retain(|entry| caption.about.means(entry.id));
        let is_solid = |entry: &EntryView| entry.committed_by_leader;
        let is_wrong = match clause.text.ends_with("is committed") {
            true => !meant.iter().any(is_solid),
            false => {
                UNCOMMITTED.iter().any(|words| clause.text.contains(words)) && meant.iter().any(is_solid)
            }
        };
        if is_wrong {
            found.push(format!("noun looks like another copy: {}", clause.text));
        }
    }
    found
}
