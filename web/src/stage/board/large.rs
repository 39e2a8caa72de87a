//! Decides whether the board still has its large cells.

use raft_sim::{Cluster, Instant, Observed};

/// The opening writes three entries. One more is left for the visitor.
pub(crate) const LARGE_CELLS: u32 = 4;

/// A repair can shorten the longest log, and the board must not change back then.
#[derive(Default)]
pub(super) struct LargeCells {
    outgrown_at: Option<Instant>,
}

impl LargeCells {
    /// Returns true if no log has needed more cells so far. Going back in time brings them back.
    pub(super) fn suffice(&mut self, cluster: &Cluster) -> bool {
        self.outgrown_at.take_if(|at| cluster.now() < *at);
        let mut nodes = cluster.node_ids().filter_map(|node| cluster.node(node));
        if nodes.any(|node| node.status.last.index.0 > u64::from(LARGE_CELLS)) {
            self.outgrown_at.get_or_insert(cluster.now());
        }
        self.outgrown_at.is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Action, Settings};

    #[test]
    fn large_cells_stay_away_after_a_repair_and_return_in_the_past() {
        let mut settings = Settings::plain();
        settings.client.retry_after = None;
        settings.check_quorum = false;
        let mut cluster = Cluster::new(settings, 7).unwrap();
        cluster.run_until(Instant(1_000_000));
        let past = cluster.clone();
        let mut cells = LargeCells::default();
        assert!(cells.suffice(&past));

        let node = cluster.leader().unwrap();
        let groups = vec![vec![node]];
        cluster.act(Action::Partition { groups }).unwrap();
        for value in 0..LARGE_CELLS {
            let command = format!("set x {value}");
            cluster.act(Action::Submit { node, command }).unwrap();
        }
        cluster.run_until(Instant(3_000_000));
        assert!(!cells.suffice(&cluster));

        cluster.act(Action::MendAll).unwrap();
        cluster.run_until(Instant(5_000_000));
        assert!(LargeCells::default().suffice(&cluster), "the log is short again");
        assert!(!cells.suffice(&cluster));
        assert!(cells.suffice(&past));
    }
}
