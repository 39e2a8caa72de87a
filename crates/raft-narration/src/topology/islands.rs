//! Islands: the groups of connected nodes into which a partition splits the network. Links that were cut
//! individually do not count.

use raft_sim::{Action, Cluster, NodeId, Observed, Run};

/// Returns the groups of a split network at the current instant of the run, or no groups if the network is
/// not split.
pub fn islands(run: &Run) -> Vec<Vec<NodeId>> {
    let cluster = run.cluster();
    let cut: Vec<(NodeId, NodeId)> = cluster
        .links()
        .filter(|link| link.cut)
        .map(|link| (link.from, link.to))
        .collect();
    if cut.is_empty() {
        return Vec::new();
    }
    let done = run.actions().iter().take(run.place().actions);
    let split = done.rev().find_map(|done| match &done.action {
        Action::Partition { groups } => Some(groups),
        _ => None,
    });
    let Some(sides) = split else {
        return Vec::new();
    };
    let apart = |a: &NodeId, b: &NodeId| cut.contains(&(*a, *b)) && cut.contains(&(*b, *a));
    let side = |node: &NodeId| sides.iter().position(|group| group.contains(node));
    let nodes: Vec<NodeId> = cluster.node_ids().collect();
    let is_intact = nodes
        .iter()
        .all(|a| nodes.iter().all(|b| side(a) == side(b) || apart(a, b)));
    if !is_intact {
        return Vec::new();
    }
    let islands = groups(nodes, |a, b| apart(&a, &b));
    if islands.len() < 2 { Vec::new() } else { islands }
}

/// Returns the voters in the order of the ring, beginning with the leader.
pub fn voters_from_leader(cluster: &Cluster) -> Vec<NodeId> {
    let members = cluster.configuration();
    let mut voters: Vec<NodeId> = cluster.node_ids().collect();
    voters.retain(|node| members.is_voter(*node));
    let first = voters.iter().position(|node| Some(*node) == cluster.leader());
    voters.rotate_left(first.unwrap_or(0));
    voters
}

/// Returns `true` if the leader has an entry that it has not committed yet. With Figure 2 only, those of older
/// terms do not count, because they wait for the next write.
pub fn is_replicating(cluster: &Cluster) -> bool {
    let leader = cluster.leader().and_then(|leader| cluster.node(leader));
    leader.map(|leader| leader.status).is_some_and(|status| {
        status.commit < status.last.index && (status.last.term == status.term || !cluster.is_figure_2_only())
    })
}

/// Returns the groups of nodes that can reach each other, directly or through other nodes. `apart` returns
/// `true` if the link between two nodes is cut in both directions.
pub(crate) fn groups(
    nodes: impl IntoIterator<Item = NodeId>,
    apart: impl Fn(NodeId, NodeId) -> bool,
) -> Vec<Vec<NodeId>> {
    let mut groups: Vec<Vec<NodeId>> = Vec::new();
    for node in nodes {
        let reaches = |group: &Vec<NodeId>| group.iter().any(|other| !apart(node, *other));
        let (mut joined, others): (Vec<_>, Vec<_>) = groups.into_iter().partition(reaches);
        joined.push(vec![node]);
        groups = others;
        groups.push(joined.concat());
    }
    for group in &mut groups {
        group.sort_unstable();
    }
    groups.sort_by_cached_key(|group| group.first().map_or(0, |node| u64::from(node.0)));
    groups
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Instant, Settings};

    fn run() -> Run {
        let mut run = Run::new(Settings::plain(), 7).unwrap();
        run.advance_to(Instant(500_000));
        run
    }

    fn ids<const N: usize>(numbers: [u32; N]) -> Vec<NodeId> {
        numbers.map(NodeId).to_vec()
    }

    #[test]
    fn split_network_forms_islands_until_a_link_between_them_is_restored() {
        let mut run = run();
        assert!(islands(&run).is_empty());
        let groups = vec![ids([1, 5]), ids([2, 3, 4])];
        run.act(Action::Partition {
            groups: groups.clone(),
        })
        .unwrap();
        assert_eq!(islands(&run), groups);
        run.act(Action::CutBoth {
            a: NodeId(2),
            b: NodeId(3),
        })
        .unwrap();
        assert_eq!(
            islands(&run),
            groups,
            "they still reach each other over the third"
        );
        run.advance_to(Instant(600_000));
        run.act(Action::Mend {
            from: NodeId(1),
            to: NodeId(2),
        })
        .unwrap();
        assert!(islands(&run).is_empty());
        run.seek(Instant(550_000));
        assert_eq!(islands(&run), groups, "back in time it is split");
    }

    #[test]
    fn splitting_the_network_twice_makes_three_islands() {
        let mut run = run();
        for groups in [
            vec![ids([1]), ids([2, 3, 4, 5])],
            vec![ids([1, 2, 3]), ids([4, 5])],
        ] {
            run.act(Action::Partition { groups }).unwrap();
        }
        assert_eq!(islands(&run), [ids([1]), ids([2, 3]), ids([4, 5])]);
    }

    #[test]
    fn cutting_links_one_by_one_does_not_form_islands() {
        let mut run = run();
        for b in 2..=5 {
            run.act(Action::CutBoth {
                a: NodeId(1),
                b: NodeId(b),
            })
            .unwrap();
        }
        assert!(islands(&run).is_empty());
    }
}
