//! The faults that the page causes or suggests, one story at a time.

pub(super) mod texts;

use raft_narration::conditions::{default_run, past_actions, split, starts_writing};
use raft_narration::story::caption::Caption;
use raft_narration::topology::islands::voters_from_leader;
use raft_narration::topology::links::link_across;
use raft_narration::topology::reach::Reach;
use raft_narration::topology::running::{Voters, runs};
use raft_sim::{
    Action, Cluster, EventKind, Instant, Micros, NodeId, Observed, Role, Run, Running, Stamped,
    SubmissionState,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    StopLeader,
    CutLink,
    Split,
    StopMajority,
}

impl Fault {
    pub(super) const ALL: [Self; 4] = [Self::StopLeader, Self::CutLink, Self::Split, Self::StopMajority];

    /// Returns no actions unless there is a leader.
    pub(super) fn actions(self, cluster: &Cluster) -> Vec<Action> {
        let Some(leader) = cluster.leader() else {
            return Vec::new();
        };
        let voters = voters_from_leader(cluster);
        let stop = |count| {
            voters
                .iter()
                .take(count)
                .map(|&node| Action::Stop { node })
                .collect()
        };
        match self {
            Self::StopLeader => stop(1),
            Self::StopMajority => stop(voters.len().div_ceil(2)),
            Self::CutLink => {
                Vec::from_iter(link_across(cluster, leader).map(|(a, b)| Action::CutBoth { a, b }))
            }
            Self::Split => vec![Action::Partition {
                groups: vec![split::first_side(cluster)],
            }],
        }
    }
}

/// What the page has done in a run.
#[derive(Clone, Debug, Default)]
pub(super) struct PageActions {
    /// In every branch.
    performed: Vec<Stamped>,
    /// A copy of `History::keeps_rules`.
    pub(super) keeps_rules: bool,
}

impl PageActions {
    pub(super) fn contain(&self, action: &Stamped) -> bool {
        // A run that goes on is mostly asked about its latest actions.
        self.performed.iter().rev().any(|performed| performed == action)
    }

    pub(super) fn perform(&mut self, run: &mut Run, actions: Vec<Action>) {
        let before = run.actions().len();
        for action in actions {
            drop(default_run::act(run, action, self.keeps_rules));
        }
        self.performed.extend_from_slice(&run.actions()[before..]);
    }

    /// Returns what the page does to cause a fault.
    pub(super) fn to_cause(&self, fault: Fault, run: &Run) -> Vec<Action> {
        match fault {
            Fault::Split if run.cluster().leader().is_some() => {
                let groups = vec![split::quickest_side(run, self.keeps_rules)];
                vec![Action::Partition { groups }, Action::SplitClients]
            }
            _ => fault.actions(run.cluster()),
        }
    }

    /// Names the page as the subject of a caption about one of these actions.
    pub(super) fn credit(&self, run: &Run, story: Caption) -> Caption {
        let record = story.event.and_then(|event| run.cluster().journal().get(event));
        let Some((EventKind::Acted(_), at)) = record.map(|record| (&record.what, record.at)) else {
            return story;
        };
        let together = past_actions(run)
            .iter()
            .rev()
            .take_while(|done| done.stamp.at == at);
        let own: Vec<_> = together
            .take_while(|done| self.contain(done))
            .map(|done| &done.action)
            .collect();
        Caption {
            says: texts::by_page(&own).unwrap_or(story.says),
            ..story
        }
    }
}

/// How long a fault or a recovery is watched before the next step.
#[derive(Clone, Copy)]
pub(super) struct Patience {
    fault: Micros,
    /// The writes that must be confirmed during a fault, if any can be.
    writes: usize,
    /// Also for a fault that leaves no majority, since nothing happens then.
    recovery: Micros,
}

impl Patience {
    /// Until the visitor is invited. A follower's timer has then run out.
    pub(super) const VISITOR: Self = Self {
        fault: Micros::from_millis(500),
        writes: 2,
        recovery: Micros::from_millis(200),
    };
    /// Until the page acts.
    pub(super) const PAGE: Self = Self {
        fault: Micros::from_millis(700),
        writes: 3,
        recovery: Micros::from_millis(500),
    };

    /// Returns `true` once the present fault has shown its cost, or the cluster has recovered from the last one.
    pub(super) fn is_over(self, run: &Run) -> bool {
        let (cluster, now) = (run.cluster(), event_time(run.cluster()));
        let is_change = |done: &&Stamped| match done.action {
            Action::Submit { .. }
            | Action::SubmitTo { .. }
            | Action::Enqueue { .. }
            | Action::Configure { .. } => false,
            Action::CutBoth { .. } => has_cut_leader(done, run),
            _ => !starts_writing(&done.action),
        };
        let Some(last) = past_actions(run).iter().rfind(is_change) else {
            return cluster.leader().is_some();
        };
        let (since, waited) = (last.stamp.at, now.since(last.stamp.at));
        let confirmed = cluster.submissions().filter_map(|write| match write.state {
            SubmissionState::Done { at, .. } if write.since >= since => Some(*at),
            _ => None,
        });
        let confirmed: Vec<_> = confirmed.collect();
        if Undo::of(run).is_none() || is_unharmed(cluster) {
            return waited >= self.recovery
                && has_recovered(cluster)
                && (!confirmed.is_empty() || !cluster.is_writing());
        }
        if Voters::of(cluster).are_too_few() {
            return waited >= self.recovery;
        }
        // While a second client waits, the first writes only once.
        let has_second_client = (cluster.submissions())
            .any(|one| Some(one.id) == cluster.second_client() && !one.state.is_settled());
        let has_written = match confirmed.first() {
            Some(at) if has_second_client => now.since(*at) >= self.recovery,
            _ => confirmed.len() >= self.writes,
        };
        let expects_writes = cluster.is_writing() && waited.0 < 3 * self.fault.0;
        waited >= self.fault && (has_written || !expects_writes)
    }
}

/// The time of the latest event. Not the clock, which stands wherever a frame has ended.
pub(super) fn event_time(cluster: &Cluster) -> Instant {
    let last = cluster.journal().iter().next_back();
    last.map_or(Instant::ZERO, |record| record.at)
}

/// Returns `true` if an action has cut a link of the node that was leader then.
fn has_cut_leader(done: &Stamped, run: &Run) -> bool {
    let (Action::CutBoth { a, b } | Action::Cut { from: a, to: b }) = done.action else {
        return false;
    };
    has_led(a, done, run) || has_led(b, done, run)
}

/// Returns `true` if this node was leader at the time of an action.
pub(super) fn has_led(node: NodeId, done: &Stamped, run: &Run) -> bool {
    let (at, mut reigns) = (done.stamp.at, run.timeline().reigns.iter().rev());
    reigns.any(|reign| reign.leader == node && reign.from <= at && reign.to.is_none_or(|to| at <= to))
}

/// Returns `true` if all members follow a leader that they can hear, whatever else is cut.
pub(super) fn is_unharmed(cluster: &Cluster) -> bool {
    let reach = Reach::of(cluster);
    cluster.leader().is_some_and(|leader| {
        cluster.configuration().members().into_iter().all(|node| {
            runs(cluster, node)
                && reach.are_connected(leader, node)
                && (node == leader || cluster.role(node) == Some(Role::Follower))
        })
    })
}

pub(super) fn has_recovered(cluster: &Cluster) -> bool {
    let last_term = |node| Some(cluster.node(node)?.status.last.term);
    let mut members = cluster.configuration().members();
    // The page does not resume a paused or suspended node.
    members.retain(|node| runs(cluster, *node));
    // Without a no-op, only a write replaces a stale tail.
    let may_differ = cluster.is_figure_2_only() && !cluster.is_writing();
    (cluster.leader())
        .is_some_and(|leader| may_differ || members.iter().all(|node| last_term(*node) == last_term(leader)))
}

/// The end of all present faults.
pub(super) struct Undo {
    heals: bool,
    restarts: Vec<NodeId>,
}

impl Undo {
    pub(super) fn of(run: &Run) -> Option<Self> {
        let cluster = run.cluster();
        let heals = cluster.links().any(|link| link.cut);
        let mut restarts = cluster.configuration().members();
        restarts.retain(|node| cluster.running(*node) == Some(Running::Stopped));
        (heals || !restarts.is_empty()).then_some(Self { heals, restarts })
    }

    pub(super) fn actions(&self) -> Vec<Action> {
        let restarts = self.restarts.iter().map(|&node| Action::Restart { node });
        // The caption tells the last action, and the heal is the greater change.
        restarts.chain(self.heals.then_some(Action::MendAll)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::Settings;

    /// Five nodes that A leads, of which these are then suspended.
    fn with_suspended(nodes: &[u32]) -> Run {
        let mut run = Run::new(Settings::plain(), 0x2a).unwrap();
        run.advance_to(Instant(400_000));
        for &node in nodes {
            run.act(Action::Suspend { node: NodeId(node) }).unwrap();
        }
        run
    }

    #[test]
    fn suspended_nodes_do_not_count_as_running() {
        assert!(!Voters::of(with_suspended(&[2, 3]).cluster()).are_too_few());
        assert!(Voters::of(with_suspended(&[2, 3, 4]).cluster()).are_too_few());
        assert!(!is_unharmed(with_suspended(&[2]).cluster()));
    }

    #[test]
    fn recovery_does_not_wait_for_a_suspended_node() {
        let mut run = with_suspended(&[1]);
        run.advance_to(Instant(2_000_000));
        assert!(Patience::VISITOR.is_over(&run));
    }

    #[test]
    fn idle_cluster_of_figure_2_has_recovered_despite_a_stale_tail() {
        let table = raft_sim::given::Table::parse("1\n1\n1 2 stopped").unwrap();
        let mut run = table.start();
        run.act(Action::Figure2Only).unwrap();
        run.advance_to(Instant(2_000_000));
        run.act(Action::Restart { node: NodeId(3) }).unwrap();
        run.advance_to(Instant(3_000_000));
        assert_eq!(run.cluster().node(NodeId(3)).unwrap().status.last.index.0, 2);
        assert!(has_recovered(run.cluster()));
    }
}
