//! Pictures for the gallery's cards: the logs, votes or nodes of a cluster at one event of a recorded run.

use crate::lab::gallery::Card;
use crate::stage::board::thumbnail::Thumbnail;
use crate::stage::scene::{Cut, links};
use raft_lessons::{Challenge, Referee};
use raft_sim::raft::Event;
use raft_sim::{
    Cluster, EventKind, Invariant, NodeId, NodeView, Observed, Role, Run, Running, Violation, letter,
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Picture {
    Logs(Thumbnail),
    /// Votes in a term with two leaders.
    Votes {
        nodes: Vec<Disc>,
        /// Votes that the two leaders counted, without their votes for themselves.
        votes: Vec<Vote>,
    },
    /// Nodes and the links that are not cut.
    Ring {
        nodes: Vec<Disc>,
        /// Both ends of each link.
        links: Vec<(NodeId, NodeId)>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disc {
    pub id: NodeId,
    pub name: String,
    pub leads: bool,
    pub stopped: bool,
    pub term: u64,
}

/// A vote that a leader counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Vote {
    pub from: NodeId,
    pub to: NodeId,
    /// True if this vote violates an invariant.
    pub breaks: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    pub picture: Picture,
    /// The invariant that is violated, if any.
    pub invariant: Option<Invariant>,
}

impl Moment {
    /// Replays a card's run up to the event that violates its invariant, or to its end if it names none.
    pub fn of(card: &Card) -> Option<Self> {
        let recording = card.recording()?;
        let mut run = Run::open(&recording).ok()?;
        run.advance_to(recording.end.at);
        let mut all = run.timeline().broken.iter().copied();
        let broken = all.find(|(.., violation)| Some(violation.invariant()) == card.breaks);
        let violation = broken.map(|(.., violation)| violation);
        broken
            .is_none_or(|(_, event, _)| run.seek_event(event))
            .then(|| Self {
                picture: Picture::of(run.cluster(), violation.as_ref()),
                invariant: violation.as_ref().map(Violation::invariant),
            })
    }

    /// Shows the cluster at the start of a challenge.
    pub fn before(challenge: Challenge) -> Option<Self> {
        let (_, run) = Referee::open(challenge).ok()?;
        Some(Self {
            picture: Picture::of(run.cluster(), None),
            invariant: None,
        })
    }
}

impl Picture {
    /// Shows the votes if two leaders were elected in one term, and the logs for any other violation. Without
    /// a violation, shows the nodes and links.
    pub fn of(cluster: &Cluster, violation: Option<&Violation>) -> Self {
        let views = cluster.node_ids().filter_map(|node| cluster.node(node));
        let nodes = views.map(|node| Disc::of(&node)).collect();
        match violation {
            None => Self::Ring {
                nodes,
                links: whole_links(cluster),
            },
            Some(Violation::TwoLeaders { term, first, second }) => Self::Votes {
                nodes,
                votes: votes(cluster, term.0, [*first, *second]),
            },
            Some(violation) => Self::Logs(Thumbnail::of(cluster, violation)),
        }
    }
}

impl Disc {
    fn of(node: &NodeView) -> Self {
        let stopped = node.running == Running::Stopped;
        Self {
            id: node.id,
            name: letter(node.id).to_string(),
            leads: !stopped && node.status.role == Role::Leader,
            stopped,
            term: node.status.term.0,
        }
    }
}

/// Links that carry messages in both directions.
fn whole_links(cluster: &Cluster) -> Vec<(NodeId, NodeId)> {
    let whole = links(cluster.links())
        .into_iter()
        .filter(|link| link.cut == Cut::None);
    whole.map(|link| (link.a, link.b)).collect()
}

/// Votes that elected the two leaders of the term. If a node voted for two candidates, its second vote is
/// marked as the violation. Otherwise, all votes for the second leader are marked.
fn votes(cluster: &Cluster, term: u64, leaders: [NodeId; 2]) -> Vec<Vote> {
    let mut given: Vec<(NodeId, NodeId)> = Vec::new();
    let mut counted: Vec<(NodeId, NodeId)> = Vec::new();
    let mut campaigns: Vec<NodeId> = Vec::new();
    for record in cluster.journal().iter() {
        let (Some(node), EventKind::Node(event)) = (record.node, &record.what) else {
            continue;
        };
        match event {
            Event::RoleChanged { to, term: of, .. } => {
                campaigns.retain(|other| *other != node);
                if *to == Role::Candidate && of.0 == term {
                    campaigns.push(node);
                    given.push((node, node));
                }
            }
            Event::VoteGranted {
                candidate,
                term: of,
                pre: false,
                ..
            } if of.0 == term => given.push((node, *candidate)),
            Event::VoteCounted {
                from,
                granted: true,
                pre: false,
                ..
            } if *from != node && campaigns.contains(&node) => counted.push((*from, node)),
            _ => {}
        }
    }
    counted.retain(|(_, candidate)| leaders.contains(candidate));
    let is_second = |voter: NodeId, candidate: NodeId| {
        let first = given.iter().find(|(other, _)| *other == voter);
        first.is_some_and(|(_, other)| *other != candidate)
    };
    let twice = counted
        .iter()
        .any(|(voter, candidate)| is_second(*voter, *candidate));
    let vote = |(from, to): (NodeId, NodeId)| Vote {
        from,
        to,
        breaks: if twice {
            is_second(from, to)
        } else {
            to == leaders[1]
        },
    };
    counted.into_iter().map(vote).collect()
}

#[cfg(test)]
mod tests;
