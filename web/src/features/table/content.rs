//! The cluster as a table with one row per node, an accessible alternative to the stage.

use crate::features::table::texts;
use crate::i18n::role;
use raft_sim::{Cluster, NodeId, Observed, Running, node_name};

#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub id: NodeId,
    pub name: String,
    pub running: Running,
    /// The cells after the name: role, term, vote, leader, last entry, commit index, applied index, state,
    /// cut links.
    pub cells: [String; 9],
}

pub fn table(cluster: &Cluster) -> Vec<Row> {
    let name_or_none =
        |node: Option<NodeId>| node.map_or(texts::NONE.to_owned(), |node| node_name(node).to_string());
    cluster
        .node_ids()
        .filter_map(|id| cluster.node(id))
        .map(|node| {
            let status = &node.status;
            let state = match node.running {
                Running::Running => texts::IS_RUNNING,
                Running::Paused => texts::IS_PAUSED,
                Running::Stopped => texts::IS_STOPPED,
            };
            let cut = cluster
                .node_ids()
                .filter(|other| {
                    cluster.links().any(|link| {
                        link.cut
                            && ((link.from, link.to) == (node.id, *other)
                                || (link.from, link.to) == (*other, node.id))
                    })
                })
                .map(|other| node_name(other).to_string())
                .collect::<Vec<_>>();
            Row {
                id: node.id,
                name: node_name(node.id).to_string(),
                running: node.running,
                cells: [
                    role(status.role).into(),
                    status.term.to_string(),
                    name_or_none(status.vote),
                    name_or_none(status.leader),
                    status.last.index.to_string(),
                    status.commit.to_string(),
                    status.applied.to_string(),
                    state.into(),
                    if cut.is_empty() {
                        texts::NONE.into()
                    } else {
                        cut.join(" ")
                    },
                ],
            }
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Action, Settings};

    #[test]
    fn cluster_table_shows_stopped_node_and_cut_links() {
        let mut cluster = Cluster::new(Settings::plain(), 7).unwrap();
        let (a, b) = (NodeId(1), NodeId(2));
        cluster.act(Action::Cut { from: a, to: b }).unwrap();
        cluster.act(Action::Stop { node: b }).unwrap();
        let rows = table(&cluster);
        assert_eq!(rows.len(), 5);
        assert_eq!(rows[0].cells[8], "B");
        assert_eq!(rows[1].cells[8], "A");
        assert_eq!(rows[1].cells[7], texts::IS_STOPPED.now());
        assert_eq!(rows[2].cells[8], texts::NONE);
    }
}
