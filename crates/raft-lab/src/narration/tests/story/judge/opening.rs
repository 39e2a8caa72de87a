//! The clauses of the opening's own captions, and when they are true.

use super::Kind::{Effect, Leader, Plain};
use super::claims::{LEGEND, counts_majority, hears_leader, is_open, running, timed_out};
use super::{Case, Claim};
use raft_narration::conditions::rule::current_settings;
use raft_sim::raft::RoleReason;
use raft_sim::{Action, Event, EventKind, NodeId, Observed, Role, SubmissionState};

#[rustfmt::skip]
pub(super) const CLAIMS: &[Claim] = &[
    (Plain, "First, the nodes elect a leader", |c| c.facts.leaders().is_empty()),
    (Plain, "Each node keeps a log|It lists the writes, in order|Each ring is a timer|A new term has a new color", LEGEND),
    (Plain, "Watch which one runs out first|The first node whose election timer runs out starts an election", |c| c.facts.nodes(|node| c.facts.campaigns(node) || c.facts.leads(node)).is_empty()),
    (Effect, "N asks the others for their votes|N asks for votes", |c| c.facts.is(c.node(0), Role::Candidate)),
    (Plain, "Its timer ran out, so it begins term #", |c| c.subject(|node| timed_out(c, node) && c.facts.term(node) == c.number(0))),
    (Plain, "Its timer ran out first", |c| {
        let since_stop = c.facts.records().take_while(|record| !matches!(record.what, EventKind::Stopped { .. }));
        let timeouts = since_stop.filter(|record| matches!(record.what, EventKind::Node(Event::RoleChanged { why: RoleReason::ElectionTimeout { .. }, .. })));
        let first = timeouts.last().and_then(|record| record.node);
        c.subject(|node| Some(node) == first)
    }),
    (Effect, "The others vote for N", |c| c.facts.nodes(|voter| c.facts.has_voted(voter, c.node(0))).len() >= 2),
    (Plain, "It needs # of the # votes, counting its own", counts_majority),
    (Leader, "N is the leader|N takes over|N is still the leader", |c| c.facts.leads(c.node(0))),
    (Plain, "Its heartbeats refill the timers, so nobody starts an election", |c| c.facts.nodes(|node| c.facts.campaigns(node)).is_empty()),
    (Plain, "Each of its heartbeats that arrives refills a timer", |c| c.subject(|node| c.facts.reach(node).len() > 1)),
    (Plain, "Every write goes through the leader", |c| c.subject(|node| c.facts.leads(node))),
    (Plain, "It stays dashed until N knows of # copies: a majority", |c| {
        c.number(0) == c.facts.majority() && c.facts.copies(c.node(0), c.command()).iter().any(|entry| !entry.committed_by_leader)
    }),
    (Plain, "It now survives even if any # nodes fail", |c| c.facts.nodes(|node| c.facts.has(node, c.command())).len() as u64 > c.number(0)),

    (Plain, "Despite a retry, CMD is applied only once", |c| c.facts.0.node_ids().any(|node| c.facts.copies(node, c.command()).iter().any(|entry| c.facts.0.is_repeat(node, entry.id.index)))),

    (Effect, "The client's CMD waits, and the timers run down", |c| is_open(c, c.command()) && c.facts.nodes(|node| c.facts.leads(node) || c.facts.campaigns(node)).is_empty()),
    (Effect, "CMD is still there, and the client tries CMD again", |c| c.subject(|node| c.facts.has(node, c.command())) && is_open(c, &c.words.commands[1])),
    (Plain, "N is missing, but # of the # nodes are enough", |c| !c.facts.runs(c.node(0)) && !c.facts.has(c.node(0), c.command()) && counts_majority(c)),
    (Effect, "It has missed CMD, and gets it from the new leader", |c| {
        c.facts.is_committed(c.command()) && c.subject(|node| hears_leader(c, node) && !c.facts.leads(node))
    }),

    (Effect, "The leader N is on the small side", |c| c.facts.leads(c.node(0)) && side_of(c, c.node(0)) < c.facts.majority()),
    (Effect, "N reaches no majority, so it cannot commit", |c| c.facts.leads(c.node(0)) && !c.facts.has_majority(c.node(0))),
    (Leader, "The large side elects N", |c| c.facts.leads(c.node(0)) && c.facts.has_cuts() && side_of(c, c.node(0)) >= c.facts.majority()),
    (Plain, "The first client sends CMD to this new leader", |c| {
        is_open(c, c.command()) && c.subject(|leader| c.facts.has_acted(|action| matches!(action, Action::Submit { node, .. } if *node == leader)))
    }),
    (Plain, "CMD stays dashed", |c| !c.facts.is_committed(c.command()) && !c.facts.nodes(|node| c.facts.has(node, c.command())).is_empty()),

    (Plain, "(You|This page has) healed the network", |c| !c.facts.has_cuts()),
    (Effect, "The # leaders can hear each other again", |c| c.facts.leaders().len() as u64 == c.number(0) && !c.facts.has_cuts()),
    (Effect, "The old leader N steps down", |c| !c.facts.leads(c.node(0)) && has_led(c, c.node(0))),
    (Plain, "It has learned that N has a newer term", |c| c.facts.leads(c.node(0)) && c.subject(|node| c.facts.term(node) == c.facts.term(c.node(0)))),
    (Effect, "CMD is replaced by CMD", |c| {
        let has_replaced = |node| c.facts.has(node, &c.words.commands[1]) && c.facts.events(node).any(|event| matches!(event, Event::Truncated { .. }));
        c.facts.nodes(has_replaced).iter().any(|node| !c.facts.has(*node, c.command()))
    }),
    (Plain, "It was never committed, so nobody was promised it", |c| !c.facts.is_committed(c.command())),

    (Effect, "(You|This page|You and this page) stopped a leader, and cut one off", |c| {
        c.facts.has_acted(|action| matches!(action, Action::Stop { node } if has_led(c, *node)))
            && c.facts.has_acted(|action| matches!(action, Action::Partition { .. } | Action::CutBoth { .. }))
    }),
    (Plain, r"No confirmed write was lost, and each was confirmed within #\.#.s", |c| {
        let leader = c.facts.working_leader();
        c.facts.0.submissions().all(|write| match write.state {
            SubmissionState::Done { entry, at, .. } => {
                let kept = leader.and_then(|leader| c.facts.0.entry(leader, entry.index));
                kept.is_some_and(|kept| kept.id == *entry) && at.since(write.since).0 <= (10 * c.number(0) + c.number(1)) * 100_000
            }
            _ => true,
        })
    }),

    (Plain, "Your turn", |c| c.facts.working_leader().is_some() && c.facts.nodes(|node| c.facts.campaigns(node)).is_empty()),
    (Plain, "Click or tap a node to stop it, or a link to cut it", |c| running(c) == u64::from(c.facts.0.nodes()) && !c.facts.has_cuts()),
    (Plain, "Now stop the leader N", |c| c.facts.working_leader() == Some(c.node(0))),
    (Plain, "Now cut the leader off", |c| c.facts.working_leader().is_some() && !c.facts.has_cuts()),
    (Plain, "Now heal the network", |c| c.facts.has_cuts()),
    (Plain, "Now repair the cluster", |c| running(c) < c.facts.0.nodes().into()),
    (Plain, "See what the others do without it|See what each side can still do|Keep an eye on the logs", LEGEND),
    (Plain, "(You|This page has) healed all links and restarted NS", |c| !c.facts.has_cuts() && c.all(0, |node| c.facts.runs(node) && c.facts.has_acted(|action| *action == Action::Restart { node }))),
    (Plain, "The cut turned pre-vote on: nodes ask before they start an election", |c| current_settings(c.facts.0).pre_vote && !c.facts.0.settings().pre_vote),

    (Effect, "Too few nodes are running", |c| running(c) < c.facts.majority()),
    (Plain, "It takes # to elect or commit", |c| c.number(0) == c.facts.majority()),
    (Plain, "Click or tap a stopped node to restart it", |c| running(c) < c.facts.0.nodes().into()),
    (Plain, "The client waits", |c| c.facts.0.is_writing()),
    (Plain, "All nodes are followers, and there is no leader yet", |c| c.facts.nodes(|node| !c.facts.is(node, Role::Follower)).is_empty()),
    (Plain, "The cluster starts with empty logs|There are none yet", |c| c.facts.nodes(|node| c.facts.0.entry(node, raft_sim::Index(1)).is_some()).is_empty()),
];

/// The number of nodes on this node's side of a split.
fn side_of(c: &Case, node: NodeId) -> u64 {
    c.facts.nodes(|other| !c.facts.is_cut(node, other)).len() as u64
}

fn has_led(c: &Case, node: NodeId) -> bool {
    (c.facts.events(node)).any(|event| matches!(event, Event::RoleChanged { to: Role::Leader, .. }))
}
