//! Scenes: runs that start shortly before an interesting event.
//!
//! A scene consists of ordinary actions at fixed instants, so its recording replays to the same fingerprint
//! in every browser, and it can be shared as a link. The seeds are chosen so that the random timeouts and
//! losses fit the scene.

use raft_narration::conditions::variant::Variant;
use raft_sim::{
    Action, Cluster, Instant, LinkSettings, Micros, NodeId, OPENING_SEED, Observed, Role, Run, Running,
    Settings,
};

/// The client's first command when the page opens, and in most scenes.
pub(crate) const FIRST_COMMAND: &str = "set x 5";
/// Simulated time between the start of a scene and its first interesting event. At speed 1/50, it takes one
/// second.
const LEAD_IN: Micros = Micros::from_millis(20);
/// Simulated time between the commit of the first command and the crash of the leader. The leader crashes
/// shortly before its next heartbeat, so that the followers' election timers expire soon.
const LEADER_CRASH_DELAY: Micros = Micros::from_millis(55);
/// Maximum simulated time to wait for a condition. If it is not met by then, the scene fails.
const TIMEOUT: Micros = Micros::from_millis(5_000);
/// With this seed, two election timers expire at almost the same time after the leader has stopped, and the
/// votes of the four remaining nodes are split evenly. About one seed in twenty has this effect.
const SPLIT_VOTE_SEED: u64 = 0x1c3;
const SPLIT_VOTE_SEED_OF_FIGURE_2: u64 = 0x152;
/// Number of messages, out of ten, that are lost on average in the scene `LoseMessages`.
pub const LOST_MESSAGES_PER_TEN: u32 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Scene {
    /// The leader crashes, and another node takes over (§5.2).
    StopLeader,
    /// The leader is on the smaller side of a partition.
    SplitNetwork,
    /// Without check-quorum, an old leader does not notice that it was replaced (§5.1).
    TwoLeaders,
    /// Two candidates get two votes each, and start another election (§5.2).
    SplitVote,
    /// A new leader repairs logs that differ as in figure 7 (§5.3).
    UnevenLogs,
    /// The leader resends lost messages.
    LoseMessages,
}

/// The nodes that a scene is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SceneNodes {
    StopLeader {
        leader: NodeId,
    },
    /// A partition leaves the leader with one follower.
    SplitNetwork {
        leader: NodeId,
        /// The leader's side of the partition.
        minority: Vec<NodeId>,
    },
    /// Two nodes are leaders, each in its own term.
    TwoLeaders {
        /// The old leader, on the smaller side of the partition.
        old: NodeId,
        /// The leader that the majority elects.
        new: NodeId,
        /// The old leader's side of the partition.
        minority: Vec<NodeId>,
    },
    SplitVote {
        candidates: [NodeId; 2],
    },
    UnevenLogs {
        /// The new leader, which repairs the other logs.
        leader: NodeId,
        /// The node whose log lacks committed entries.
        short: NodeId,
        /// The node whose log has entries that no majority stores.
        long: NodeId,
    },
    LoseMessages {
        leader: NodeId,
    },
}

/// A scene that is ready to play.
#[derive(Clone, Debug)]
pub struct PreparedScene {
    /// The run, at an instant shortly before its first interesting event. The later actions of the scene are
    /// already recorded, and are repeated when the run continues.
    pub run: Run,
    pub scene_nodes: SceneNodes,
}

/// Error: the run does not reach the situation that the scene shows, because its seed does not fit this
/// version of the core.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failed;

impl Scene {
    /// All scenes, in the order in which the page lists them.
    pub const ALL: [Self; 6] = [
        Self::StopLeader,
        Self::SplitNetwork,
        Self::TwoLeaders,
        Self::SplitVote,
        Self::UnevenLogs,
        Self::LoseMessages,
    ];

    /// Prepares the run of a scene, with extensions.
    pub fn stage(self) -> Result<PreparedScene, Failed> {
        self.stage_with(Variant::WithExtensions)
    }

    /// Prepares the run of a scene. Fails if the run does not reach the situation that the scene shows.
    pub(crate) fn stage_with(self, variant: Variant) -> Result<PreparedScene, Failed> {
        let settings = Settings {
            check_quorum: self != Self::TwoLeaders,
            // Pre-votes would take more than half of the steps of a split vote.
            pre_vote: self != Self::SplitVote,
            ..Settings::plain().with_known_client()
        };
        let seed = match (self, variant) {
            (Self::SplitVote, Variant::WithExtensions) => SPLIT_VOTE_SEED,
            (Self::SplitVote, Variant::Figure2Only) => SPLIT_VOTE_SEED_OF_FIGURE_2,
            _ => OPENING_SEED,
        };
        let mut script = Script {
            run: variant.start(settings, seed, None).map_err(|_| Failed)?,
        };
        let leader = script.until(settled_leader)?;
        let (from, scene_nodes) = match self {
            Self::StopLeader => script.stop_leader(leader),
            Self::SplitNetwork => script.split_network(leader),
            Self::TwoLeaders => script.two_leaders(leader),
            Self::SplitVote => script.split_vote(leader),
            Self::UnevenLogs => script.uneven_logs(leader),
            Self::LoseMessages => script.lose_messages(leader),
        }?;
        let mut run = script.run;
        run.seek(Instant(from.0.saturating_sub(LEAD_IN.0)));
        Ok(PreparedScene { run, scene_nodes })
    }
}

/// Time of the first interesting event, and the nodes that the scene is about.
type SceneResult = Result<(Instant, SceneNodes), Failed>;

struct Script {
    run: Run,
}

impl Script {
    const fn cluster(&self) -> &Cluster {
        self.run.cluster()
    }

    fn act(&mut self, action: Action) -> Result<(), Failed> {
        self.run.act(action).map(drop).map_err(|_| Failed)
    }

    fn submit(&mut self, node: NodeId, command: &str) -> Result<(), Failed> {
        self.act(Action::Submit {
            node,
            command: command.to_owned(),
        })
    }

    fn wait(&mut self, span: Micros) {
        self.run.advance_to(self.cluster().now().plus(span));
    }

    /// Advances event by event until `fits` returns a value, and returns that value. Fails after `TIMEOUT`,
    /// or if there are no more events.
    fn until<T>(&mut self, fits: impl Fn(&Cluster) -> Option<T>) -> Result<T, Failed> {
        let end = self.cluster().now().plus(TIMEOUT);
        loop {
            if let Some(found) = fits(self.cluster()) {
                return Ok(found);
            }
            if self.cluster().now() > end || !self.run.step_event() {
                return Err(Failed);
            }
        }
    }

    /// Submits a command, and waits until it is in the node's log.
    fn append(&mut self, node: NodeId, command: &str) -> Result<(), Failed> {
        let last = |cluster: &Cluster| cluster.node(node).map(|view| view.status.last);
        let before = last(self.cluster());
        self.submit(node, command)?;
        self.until(|cluster| (last(cluster) > before).then_some(()))
    }

    /// Submits a command, and waits until the client has its answer and all running nodes know that it is
    /// committed.
    fn commit(&mut self, node: NodeId, command: &str) -> Result<(), Failed> {
        self.append(node, command)?;
        self.until(|cluster| {
            let answered = cluster.submissions().all(|asked| asked.state.is_settled());
            (answered && settled_leader(cluster).is_some()).then_some(())
        })
    }

    fn stop_leader(&mut self, leader: NodeId) -> SceneResult {
        self.commit(leader, FIRST_COMMAND)?;
        self.wait(LEADER_CRASH_DELAY);
        let from = self.cluster().now();
        self.act(Action::Stop { node: leader })?;
        Ok((from, SceneNodes::StopLeader { leader }))
    }

    /// Splits the network so that the leader can reach only one follower. Returns the two groups of nodes,
    /// the leader's group first.
    fn part(&mut self, leader: NodeId) -> Result<[Vec<NodeId>; 2], Failed> {
        let beside = self.cluster().node_ids().find(|node| *node != leader);
        let minority: Vec<_> = beside.into_iter().chain([leader]).collect();
        let majority: Vec<_> = self
            .cluster()
            .node_ids()
            .filter(|node| !minority.contains(node))
            .collect();
        self.act(Action::Partition {
            groups: vec![minority.clone(), majority.clone()],
        })?;
        Ok([minority, majority])
    }

    /// Submits a command to the old leader, which cannot commit it. Waits until one of the nodes in `majority` is
    /// leader, and submits a command to this new leader. Returns the new leader.
    fn ask_both_sides(&mut self, old: NodeId, majority: &[NodeId]) -> Result<NodeId, Failed> {
        self.submit(old, "set x 1")?;
        let new = self.until(|cluster| majority.iter().copied().find(|node| leads(cluster, *node)))?;
        self.submit(new, "set x 2")?;
        Ok(new)
    }

    fn split_network(&mut self, leader: NodeId) -> SceneResult {
        self.commit(leader, FIRST_COMMAND)?;
        self.wait(LEAD_IN);
        let from = self.cluster().now();
        let [minority, majority] = self.part(leader)?;
        self.ask_both_sides(leader, &majority)?;
        Ok((from, SceneNodes::SplitNetwork { leader, minority }))
    }

    fn two_leaders(&mut self, old: NodeId) -> SceneResult {
        self.commit(old, FIRST_COMMAND)?;
        let [minority, majority] = self.part(old)?;
        let mut ahead = Self {
            run: self.run.clone(),
        };
        ahead.until(|cluster| majority.iter().find(|node| campaigns(cluster, **node)).copied())?;
        let from = ahead.cluster().now();
        let new = self.ask_both_sides(old, &majority)?;
        leads(self.cluster(), old)
            .then_some((from, SceneNodes::TwoLeaders { old, new, minority }))
            .ok_or(Failed)
    }

    fn split_vote(&mut self, leader: NodeId) -> SceneResult {
        self.commit(leader, FIRST_COMMAND)?;
        self.act(Action::Stop { node: leader })?;
        let mut ahead = Self {
            run: self.run.clone(),
        };
        ahead.until(|cluster| running(cluster).find(|node| campaigns(cluster, *node)))?;
        let from = ahead.cluster().now();
        let candidates = ahead.until(split)?;
        Ok((from, SceneNodes::SplitVote { candidates }))
    }

    fn uneven_logs(&mut self, old: NodeId) -> SceneResult {
        let others: Vec<_> = self.cluster().node_ids().filter(|node| *node != old).collect();
        let [short, .., behind] = others[..] else {
            return Err(Failed);
        };
        self.commit(old, "set x 1")?;
        self.act(Action::Stop { node: short })?;
        self.commit(old, "set y 2")?;
        self.act(Action::Stop { node: behind })?;
        self.commit(old, "set x 3")?;
        // The isolated old leader accepts entries that it can never commit.
        self.act(Action::Partition {
            groups: vec![vec![old], others.clone()],
        })?;
        for command in ["set z 4", "add z 1"] {
            self.append(old, command)?;
        }
        self.act(Action::Restart { node: behind })?;
        let leader = self.until(|cluster| others.iter().copied().find(|node| leads(cluster, *node)))?;
        // Split the network as soon as the new leader is elected, before it repairs any log.
        let rest = others
            .iter()
            .copied()
            .filter(|node| ![short, behind].contains(node));
        self.act(Action::Partition {
            groups: vec![vec![old], vec![short], vec![behind], rest.collect()],
        })?;
        self.append(leader, FIRST_COMMAND)?;
        self.act(Action::Restart { node: short })?;
        self.wait(LEAD_IN);
        let from = self.cluster().now();
        self.act(Action::MendAll)?;
        let scene_nodes = SceneNodes::UnevenLogs {
            leader,
            short,
            long: old,
        };
        Ok((from, scene_nodes))
    }

    fn lose_messages(&mut self, leader: NodeId) -> SceneResult {
        self.commit(leader, FIRST_COMMAND)?;
        let link_settings = LinkSettings {
            loss_per_million: LOST_MESSAGES_PER_TEN * 100_000,
            ..Settings::plain().link
        };
        self.act(Action::SetAllLinks {
            settings: link_settings,
        })?;
        self.wait(LEAD_IN);
        let from = self.cluster().now();
        for command in ["add x 2", "add x 1"] {
            self.submit(leader, command)?;
            self.wait(Micros::from_millis(40));
        }
        Ok((from, SceneNodes::LoseMessages { leader }))
    }
}

fn running(cluster: &Cluster) -> impl Iterator<Item = NodeId> {
    cluster
        .node_ids()
        .filter(|node| cluster.running(*node) == Some(Running::Running))
}

fn leads(cluster: &Cluster, node: NodeId) -> bool {
    cluster.role(node) == Some(Role::Leader)
}

fn campaigns(cluster: &Cluster, node: NodeId) -> bool {
    matches!(cluster.role(node), Some(Role::PreCandidate | Role::Candidate))
}

/// Returns the leader if all running nodes follow it, have its whole log and know that all of it is
/// committed.
fn settled_leader(cluster: &Cluster) -> Option<NodeId> {
    let leader = cluster.leader()?;
    let last = cluster.node(leader)?.status.last;
    let agrees = |node: NodeId| {
        cluster.node(node).is_some_and(|view| {
            view.status.leader == Some(leader) && view.status.last == last && view.status.commit == last.index
        })
    };
    // A leader of figure 2 has no no-op to wait for.
    let has_begun = last.index.0 > 0 || cluster.is_figure_2_only();
    (has_begun && running(cluster).all(agrees)).then_some(leader)
}

/// Returns the two candidates of the latest term if each has the votes of half of the running nodes.
fn split(cluster: &Cluster) -> Option<[NodeId; 2]> {
    let status = |node| cluster.core(node).map(raft_sim::raft::Node::status);
    let latest = running(cluster)
        .filter_map(|node| Some(status(node)?.term))
        .max()?;
    let votes: Vec<_> = running(cluster)
        .filter_map(|node| status(node).filter(|status| status.term == latest)?.vote)
        .collect();
    let all = running(cluster).count();
    let count = |node: NodeId| votes.iter().filter(|vote| **vote == node).count();
    let mut halves = running(cluster).filter(|node| count(*node) * 2 == all);
    Some([halves.next()?, halves.next()?])
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Plays a scene for `millis` of simulated time, and collects what `seen` returns after each event.
    fn play<T>(
        scene: Scene,
        variant: Variant,
        millis: u64,
        mut seen: impl FnMut(&Cluster) -> Option<T>,
    ) -> (SceneNodes, Run, Vec<T>) {
        let PreparedScene { mut run, scene_nodes } = scene.stage_with(variant).unwrap();
        let end = run.cluster().now().plus(Micros::from_millis(millis));
        let mut found = Vec::new();
        while run.cluster().now() < end && run.step_event() {
            found.extend(seen(run.cluster()));
        }
        (scene_nodes, run, found)
    }

    fn value(cluster: &Cluster, node: NodeId) -> Option<i64> {
        cluster.node(node)?.value?.1
    }

    #[test]
    fn run_replayed_from_a_scene_link_has_the_same_fingerprint() {
        for variant in Variant::ALL {
            for scene in Scene::ALL {
                let PreparedScene { run, .. } = scene.stage_with(variant).unwrap();
                let recording = run.recording();
                let link = raft_sim::link::Link {
                    recording,
                    event: None,
                };
                let read = raft_sim::link::Link::from_fragment(&link.to_fragment().unwrap()).unwrap();
                let replayed = read.recording.replay().unwrap();
                assert_eq!(replayed.fingerprint(), link.recording.fingerprint, "{scene:?}");
            }
        }
    }

    #[test]
    fn scene_begins_shortly_before_its_first_interesting_event() {
        for variant in Variant::ALL {
            for scene in Scene::ALL {
                let PreparedScene { mut run, .. } = scene.stage_with(variant).unwrap();
                let from = run.cluster().now();
                let before = run.place().actions;
                let campaigns = |cluster: &Cluster| running(cluster).any(|node| campaigns(cluster, node));
                assert!(
                    scene == Scene::UnevenLogs || !campaigns(run.cluster()),
                    "{scene:?}"
                );
                let mut bound = sweep::Bound::new(100_000, format!("an action or an election in {scene:?}"));
                while run.place().actions == before && !campaigns(run.cluster()) {
                    bound.count();
                    assert!(run.step_event(), "{scene:?}");
                }
                let waited = run.cluster().now().since(from);
                assert!(
                    scene == Scene::UnevenLogs || waited <= LEAD_IN,
                    "{scene:?}: {waited}"
                );
            }
        }
    }

    #[test]
    fn committed_value_is_kept_when_the_leader_stops() {
        for variant in Variant::ALL {
            let (scene_nodes, run, leaders) = play(Scene::StopLeader, variant, 500, Cluster::leader);
            let SceneNodes::StopLeader { leader } = scene_nodes else {
                panic!("{scene_nodes:?}");
            };
            let new = run.cluster().leader().unwrap();
            assert_ne!(new, leader);
            assert_eq!(leaders.first(), Some(&leader));
            for node in running(run.cluster()) {
                assert_eq!(value(run.cluster(), node), Some(5));
            }
        }
    }

    #[test]
    fn only_the_larger_side_of_a_split_network_commits() {
        for variant in Variant::ALL {
            let (scene_nodes, run, _) = play(Scene::SplitNetwork, variant, 600, Cluster::leader);
            let SceneNodes::SplitNetwork { leader, minority } = scene_nodes else {
                panic!("{scene_nodes:?}");
            };
            assert!(minority.contains(&leader) && minority.len() == 2);
            for node in run.cluster().node_ids() {
                let expected = if minority.contains(&node) { 5 } else { 2 };
                assert_eq!(value(run.cluster(), node), Some(expected), "{node:?}");
            }
        }
    }

    #[test]
    fn two_nodes_are_leaders_at_the_same_time_without_check_quorum() {
        for variant in Variant::ALL {
            let (scene_nodes, run, _) = play(Scene::TwoLeaders, variant, 400, Cluster::leader);
            let SceneNodes::TwoLeaders { old, new, .. } = scene_nodes else {
                panic!("{scene_nodes:?}");
            };
            assert!(!run.cluster().settings().check_quorum);
            assert!(leads(run.cluster(), old) && leads(run.cluster(), new));
            assert_eq!(value(run.cluster(), old), Some(5));
            assert_eq!(value(run.cluster(), new), Some(2));
        }
    }

    #[test]
    fn split_vote_is_followed_by_an_election_with_a_winner() {
        for variant in Variant::ALL {
            let (scene_nodes, run, splits) = play(Scene::SplitVote, variant, 500, split);
            let SceneNodes::SplitVote { candidates } = scene_nodes else {
                panic!("{scene_nodes:?}");
            };
            assert!(splits.contains(&candidates));
            assert!(run.cluster().leader().is_some());
        }
    }

    #[test]
    fn uneven_logs_are_repaired_once_all_links_are_restored() {
        for variant in Variant::ALL {
            let PreparedScene { run, scene_nodes } = Scene::UnevenLogs.stage_with(variant).unwrap();
            let SceneNodes::UnevenLogs { leader, short, long } = scene_nodes else {
                panic!("{scene_nodes:?}");
            };
            let status = |node| run.cluster().node(node).unwrap().status;
            assert!(status(short).last.index < status(leader).last.index);
            assert!(status(long).last.index > status(long).commit);
            assert!(status(long).last.term < status(leader).last.term);
            let (_, run, _) = play(Scene::UnevenLogs, variant, 500, Cluster::leader);
            assert_eq!(settled_leader(run.cluster()), Some(leader));
        }
    }

    #[test]
    fn commands_are_committed_despite_lost_messages() {
        for variant in Variant::ALL {
            let (_, run, lost) = play(Scene::LoseMessages, variant, 1_000, |cluster| {
                cluster.lost_messages().next().map(drop)
            });
            assert!(!lost.is_empty());
            assert_eq!(value(run.cluster(), NodeId(1)), Some(8));
        }
    }
}
