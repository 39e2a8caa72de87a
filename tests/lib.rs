//! `TestCluster`: a simulated cluster for tests. Its methods perform the same actions as clicks on the page.

pub mod random_rules;

pub mod exported;
pub mod host;

use raft_sim::{
    Action, Cluster, Instant, Micros, NodeId, Observed, Role, Rules, Settings, SubmissionId, SubmissionState,
};

pub const A: NodeId = NodeId(1);
pub const B: NodeId = NodeId(2);
pub const C: NodeId = NodeId(3);
pub const D: NodeId = NodeId(4);
pub const E: NodeId = NodeId(5);

/// A simulated cluster for tests. Methods that return `self` can be chained.
#[derive(Clone, Debug)]
pub struct TestCluster {
    pub cluster: Cluster,
    submitted: u64,
}

impl TestCluster {
    /// Like [`Self::with`], but changes only the number of nodes.
    ///
    /// # Panics
    /// Panics if the number is out of range.
    #[must_use]
    pub fn of(nodes: u32, seed: u64) -> Self {
        Self::with(seed, |settings| settings.nodes = nodes)
    }

    /// Creates a cluster with changed settings. The client has no session and does not retry, so the log
    /// contains only the commands of the test.
    ///
    /// # Panics
    /// Panics if a setting is out of range.
    #[must_use]
    pub fn with(seed: u64, change: impl Fn(&mut Settings)) -> Self {
        let mut settings = Settings::plain();
        settings.client.retry_after = None;
        change(&mut settings);
        Self {
            cluster: Cluster::new(settings, seed).expect("valid settings"),
            submitted: 0,
        }
    }

    /// Creates a cluster with one rule switched off.
    #[must_use]
    pub fn without(seed: u64, nodes: u32, off: fn(&mut Rules)) -> Self {
        Self::with(seed, |settings| {
            settings.nodes = nodes;
            off(&mut settings.rules);
        })
    }

    /// # Panics
    /// Panics if the cluster refuses the action.
    pub fn act(&mut self, action: Action) -> &mut Self {
        let shown = format!("{action:?}");
        if let Err(error) = self.cluster.act(action) {
            panic!("{shown} was refused: {error}");
        }
        self
    }

    pub fn stop(&mut self, node: NodeId) -> &mut Self {
        self.act(Action::Stop { node })
    }

    pub fn restart(&mut self, node: NodeId) -> &mut Self {
        self.act(Action::Restart { node })
    }

    /// Splits the network into these groups. All other nodes form one more group.
    pub fn partition(&mut self, groups: &[&[NodeId]]) -> &mut Self {
        self.act(Action::Partition {
            groups: groups.iter().map(|group| group.to_vec()).collect(),
        })
    }

    pub fn heal(&mut self) -> &mut Self {
        self.act(Action::MendAll)
    }

    /// Makes a node's election timeout expire.
    pub fn time_out(&mut self, node: NodeId) -> &mut Self {
        self.act(Action::TimeOut { node })
    }

    pub fn submit(&mut self, node: NodeId, command: &str) -> SubmissionId {
        self.act(Action::Submit {
            node,
            command: command.into(),
        });
        self.submitted += 1;
        SubmissionId(self.submitted)
    }

    /// Runs for this many milliseconds of simulated time.
    pub fn run_for(&mut self, millis: u64) -> &mut Self {
        let until = self.cluster.now().plus(Micros::from_millis(millis));
        self.cluster.run_until(until);
        self
    }

    /// Runs until the condition is true, but at most for `millis` milliseconds of simulated time. Returns
    /// `true` if it became true.
    pub fn until(&mut self, millis: u64, condition: impl Fn(&Cluster) -> bool) -> bool {
        let limit = self.cluster.now().plus(Micros::from_millis(millis));
        while !condition(&self.cluster) {
            if self.cluster.next_event_at().is_none_or(|at| at > limit) {
                self.cluster.run_until(limit);
                return false;
            }
            self.cluster.step();
        }
        true
    }

    /// Runs until a leader is elected, and then for another 200 ms of simulated time. Returns the leader.
    ///
    /// # Panics
    /// Panics if no leader is elected within two seconds of simulated time.
    pub fn elect(&mut self) -> NodeId {
        assert!(
            self.until(2_000, |cluster| cluster.leader().is_some()),
            "no leader was elected"
        );
        self.run_for(200);
        self.cluster.leader().expect("the leader stays")
    }

    /// Running nodes that consider themselves leader.
    #[must_use]
    pub fn leaders(&self) -> Vec<NodeId> {
        let ids = self.cluster.settings().node_ids();
        ids.filter(|node| self.cluster.role(*node) == Some(Role::Leader))
            .collect()
    }

    /// # Panics
    /// Panics if no command has this id.
    #[must_use]
    pub fn state(&self, submission: SubmissionId) -> SubmissionState {
        let all = self.cluster.submissions();
        all.into_iter()
            .find(|one| one.id == submission)
            .expect("a submission")
            .state
            .clone()
    }

    /// The commands in a node's log as text, without blank entries.
    #[must_use]
    pub fn log(&self, node: NodeId) -> Vec<String> {
        let last = self.view(node).status.last.index;
        let texts = (1..=last.0).filter_map(|index| self.cluster.entry(node, raft_sim::Index(index)));
        texts
            .map(|entry| entry.text.to_string())
            .filter(|text| !text.is_empty())
            .collect()
    }

    /// # Panics
    /// Panics if the node does not exist.
    #[must_use]
    pub fn view(&self, node: NodeId) -> raft_sim::NodeView {
        Observed::node(&self.cluster, node).expect("a node")
    }

    #[must_use]
    pub fn all_but(&self, nodes: &[NodeId]) -> Vec<NodeId> {
        self.cluster
            .settings()
            .node_ids()
            .filter(|node| !nodes.contains(node))
            .collect()
    }

    /// Names of the violated invariants.
    #[must_use]
    pub fn broken(&self) -> Vec<&'static str> {
        let mut names: Vec<_> = self
            .cluster
            .violations()
            .map(|(_, violation)| violation.invariant().name())
            .collect();
        names.dedup();
        names
    }

    /// # Panics
    /// Panics if an invariant was violated.
    pub fn assert_no_violation(&self) -> &Self {
        assert_eq!(self.broken(), Vec::<&str>::new());
        self
    }
}

/// Returns the instant `millis` milliseconds after the start of a run.
#[must_use]
pub const fn at(millis: u64) -> Instant {
    Instant(millis * 1_000)
}
