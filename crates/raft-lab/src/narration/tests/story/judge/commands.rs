//! The clauses that follow the commands of a node, a message or the members, and when they are true.

use super::Kind::{Effect, Plain};
use super::claims::{campaign_reason, is_open, is_written_as};
use super::{Case, Claim};
use raft_sim::raft::{Configuration, RoleReason};
use raft_sim::{Action, Event, EventKind, MessageId, NodeId, Observed, Role, Running};

#[rustfmt::skip]
pub(super) const CLAIMS: &[Claim] = &[
    // A node.
    (Plain, "You paused N|N is paused", |c| c.facts.0.running(c.node(0)) == Some(Running::Paused)),
    (Plain, "It forgets nothing, and its messages wait", |c| c.subject(|node| c.facts.0.running(node) == Some(Running::Paused))),
    (Plain, "You resumed N|N is resumed", |c| c.facts.has_acted(|action| *action == Action::Resume { node: c.node(0) })),
    (Plain, "It handles the messages that were waiting", |c| c.subject(|node| c.facts.0.running(node) == Some(Running::Running))),
    (Plain, "You suspended N|N is suspended", |c| c.facts.is_suspended(c.node(0))),
    (Plain, "It ignores all messages", |c| c.subject(|node| c.facts.is_suspended(node))),
    (Plain, "You reactivated N|N is asked to take part again", |c| c.facts.runs(c.node(0))),
    (Plain, "It takes part again", |c| c.subject(|node| c.facts.runs(node))),
    (Plain, "You shut down N|N is shut down", |c| c.facts.has_acted(|action| *action == Action::ShutDown { node: c.node(0) })),
    (Plain, "It first writes everything to its disk", |c| c.subject(|node| c.facts.has_acted(|action| *action == Action::ShutDown { node }))),
    (Plain, "You wiped the disk of N|N is restarted with an empty disk", |c| c.facts.has_acted(|action| *action == Action::WipeDisk { node: c.node(0) })),
    (Plain, "It forgets its vote and the entries it confirmed, so committed entries can be lost", |c| c.subject(|node| {
        let mut starts = c.facts.records().filter(|record| record.node == Some(node));
        starts.any(|record| matches!(record.what, EventKind::Started { restarts: 1.., last, .. } if last.index.0 == 0))
    })),
    (Plain, "You made N's election timer run out", |c| c.facts.has_acted(|action| *action == Action::TimeOut { node: c.node(0) })),
    (Plain, "This once, it skips the pre-vote, as in the paper", |c| c.subject(|node| !c.facts.is(node, Role::PreCandidate))),
    (Plain, "N is asked to forget its leader", |c| c.facts.has_acted(|action| *action == Action::ForgetLeader { node: c.node(0) })),
    (Plain, "# nodes get new timeouts|N.s (election )?timeouts? .*", |c| c.facts.has_acted(|action| matches!(action, Action::SetTiming { .. }))),
    (Plain, "It stopped before it could win", |c| c.subject(|node| !c.facts.runs(node))),
    (Plain, "It carries messages again", |c| !c.facts.is_cut(c.title.nodes[0][0], c.title.nodes[1][0])),
    (Plain, "N and N cannot reach each other", |c| c.facts.is_cut(c.node(0), c.node(1))),
    (Plain, "A message takes .*, so an election timer .* runs out before an answer returns: no leader can last", |c| {
        let timeout = c.facts.0.node_ids().map(|node| c.facts.0.timing_of(node).election_timeout_min).min().unwrap();
        c.facts.0.links().all(|link| 2 * (link.settings.latency.0 + link.settings.jitter.0) >= timeout.0)
    }),
    (Plain, "Nodes start an election without asking", |c| !raft_narration::conditions::rule::current_settings(c.facts.0).pre_vote),
    (Plain, "A message from N has ended its pre-vote", |c| c.subject(|node| c.facts.events(node).any(|event| {
        matches!(event, Event::RoleChanged { from: Role::PreCandidate, why, .. } if *why == RoleReason::HeardLeader { leader: c.node(0) })
    }))),
    (Plain, "With check-quorum, nodes that have just heard N vote for nobody else", |c| {
        c.facts.0.node_ids().all(|node| c.facts.0.setting_of(node, raft_sim::NodeSetting::CheckQuorum) == 1)
            && c.subject(|node| c.facts.0.node_ids().any(|voter| c.facts.has_refused(voter, node)))
    }),

    // Snapshots.
    (Plain, "N is asked to take a snapshot", |c| c.facts.has_acted(|action| *action == Action::TakeSnapshot { node: c.node(0) })),
    (Plain, "N is asked to compact its log", |c| c.facts.has_acted(|action| *action == Action::Compact { node: c.node(0) })),
    (Effect, "NS takes? a snapshot", |c| c.all(0, |node| snapshots(c, node).next().is_some())),
    (Plain, "It covers the log up to entry #", |c| c.subjects().iter().all(|node| snapshots(c, *node).any(|upto| upto == c.number(0)))),
    (Effect, "N (sends|began to send) its snapshot to N", |c| has_sent_snapshot(c, c.node(0), c.node(1))),
    (Effect, "N has the snapshot from N", |c| has_sent_snapshot(c, c.node(1), c.node(0)) && c.facts.0.node(c.node(0)).unwrap().status.snapshot.is_some()),
    (Plain, "N need(s|ed) entries that the leader ha[sd] deleted", |c| c.facts.0.node_ids().any(|from| has_sent_snapshot(c, from, c.node(0)))),
    (Effect, "N gives up (on )?sending its snapshot to N", |c| has_sent_snapshot(c, c.node(0), c.node(1))),

    // A message.
    (Plain, "You (dropped|delivered|duplicated|delayed) (a message|# messages)", |c| messages(c).next().is_some()),
    (Plain, "It was in flight from N to the client", |c| messages(c).any(|name| [name.from.node(), name.to.node()] == [Some(c.node(0)), None])),
    (Plain, "It was in flight from the client to N", |c| messages(c).any(|name| [name.from.node(), name.to.node()] == [None, Some(c.node(0))])),
    (Plain, "Message # from (the client to N|N to the client) is .*", |c| messages(c).next().is_some()),
    (Plain, "All links are set to .*", |c| c.facts.has_acted(|action| matches!(action, Action::SetAllLinks { .. }))),

    // Transfers.
    (Plain, "N is asked to transfer leadership to N", |c| c.facts.has_acted(|action| *action == Action::Transfer { node: c.node(0), to: c.node(1) })),
    (Effect, "N transfers leadership to N", |c| c.facts.events(c.node(0)).any(|event| matches!(event, Event::TransferBegun { to, .. } if *to == c.node(1)))),
    (Plain, "It accepts no commands until that is done", |c| c.subject(|node| c.facts.events(node).any(|event| matches!(event, Event::TransferBegun { .. })))),
    (Plain, "N transfers leadership to it", |c| c.subject(|node| campaign_reason(c, node) == Some(RoleReason::HandedOver { leader: c.node(0) }))),
    (Effect, "N gives up the leadership transfer to N", |c| c.facts.events(c.node(0)).any(|event| *event == Event::TransferGivenUp { to: c.node(1) })),
    (Plain, "It did not hear from a new leader in time", |c| c.subject(|node| c.facts.leads(node))),

    // Members.
    (Plain, "You added a node|A node is added", |c| c.facts.has_acted(|action| *action == Action::AddNode)),
    (Plain, "It has no vote until the leader admits it", |c| c.facts.0.nodes() > c.facts.0.settings().nodes),
    (Plain, "N is asked to (make|remove|end|leave|add) .*", |c| c.facts.has_acted(|action| matches!(action, Action::ChangeMembers { node, .. } if *node == c.node(0)))),
    (Plain, "NS (is a learner|are learners) without a vote", |c| is_change(c, |members| c.all(0, |node| members.is_learner(node)))),
    (Plain, "NS gets? a vote", |c| is_change(c, |members| c.all(0, |node| members.voters().contains(&node)))),
    (Plain, "NS leaves? the cluster", |c| is_change(c, |members| {
        c.all(0, |node| ![members.voters(), members.learners(), members.learners_next()].concat().contains(&node))
    })),
    (Plain, "[Tt]he old and the new members decide together", |c| is_change(c, Configuration::is_joint)),
    (Plain, "The new members decide alone", |c| is_change(c, |members| !members.is_joint())),
    (Effect, "The members have not changed|The entry that would have changed them was replaced", |c| {
        c.facts.records().any(|record| matches!(record.what, EventKind::Node(Event::MembershipReverted { .. })))
    }),
    (Effect, "No majority: # of # voters? (is|are) running", |c| {
        let members = c.facts.0.configuration();
        let running = |voters: &[NodeId]| voters.iter().filter(|voter| c.facts.runs(**voter)).count() as u64;
        let is_it = |voters: &[NodeId]| c.words.numbers == [running(voters), voters.len() as u64];
        2 * c.number(0) <= c.number(1) && (is_it(members.voters()) || is_it(members.outgoing()))
    }),
    (Plain, "It is no longer a voter", |c| c.subject(|node| !c.facts.members(node).is_voter(node))),

    // Requests.
    (Plain, "The client asks no other node", |c| c.facts.0.submissions().any(|one| {
        c.facts.0.is_pinned(one.id) && c.subjects() == [one.node] && one.asks_again.is_none()
    })),
    (Effect, "The client gives up on (CMD|[a-z]+)|No node has told it the outcome", |c| {
        c.facts.has_acted(|action| matches!(action, Action::SubmitTo { .. })) && c.facts.records().any(|record| matches!(record.what, EventKind::Unknown { .. }))
    }),
    (Effect, "The client sends CMD again, to N across the split", |c| is_open(c, c.command()) && has_crossed_split(c, |_, to| to == c.node(0))),
    (Plain, "N has no majority, so the client has sent CMD across the split", |c| {
        !c.facts.has_majority(c.node(0)) && has_crossed_split(c, |from, _| from == c.node(0))
    }),
    (Plain, "The cop(y|ies) on NS (was|were) enough", |c| c.all(0, |node| c.facts.has(node, c.command()))),
    (Effect, "(One write is|# writes are) confirmed", |c| c.facts.0.submissions().any(|one| one.state.is_settled()) || c.facts.is_waiting()),
    (Plain, "CMD( to CMD)?(, without NS)?", |c| c.words.commands.iter().all(|command| c.facts.is_committed(command) || c.facts.has_snapshot())),
    (Effect, "CMD is applied (twice|# times)|Entries # and # both hold it, and no session recognizes the retry", |c| {
        !c.facts.0.settings().client.sessions && c.facts.0.node_ids().any(|node| c.facts.copies(node, c.command()).len() > 1)
    }),
    (Plain, "N answers with the later result", |c| c.facts.copies(c.node(0), c.command()).len() > 1),
    (Plain, "The answer must reflect everything that is committed", |c| c.facts.is_waiting()),
    (Effect, "The client reads: .*|N answered", |c| c.facts.records().any(|record| matches!(record.what, EventKind::ReadAnswered { .. }))),
    (Plain, "N (asks|first asked) the leader for its commit index.*", |c| c.facts.has_acted(|action| action.request().is_some_and(|command| command.starts_with("get")))),
    (Plain, "N forwards it to N", |c| c.facts.records().any(|record| record.node == Some(c.node(0)) && matches!(record.what, EventKind::PassedOn { to, .. } if to == c.node(1)))),
    (Effect, "CMD has failed|[a-z] (is #|has no value), so the committed entry changes nothing", |c| c.facts.is_committed(c.command()) && !is_open(c, c.command())),
];

/// Returns `true` if the client has sent the command to one node, and later to one whose link to it is cut.
fn has_crossed_split(c: &Case, is_named: impl Fn(NodeId, NodeId) -> bool) -> bool {
    let asked = Vec::from_iter(c.facts.records().filter_map(|record| match &record.what {
        EventKind::Asked {
            submission,
            node,
            command,
            ..
        } if is_written_as(command, c.command()) => Some((*submission, *node)),
        _ => None,
    }));
    asked.iter().enumerate().any(|(position, (submission, to))| {
        let mut earlier = asked[position..].iter().filter(|(other, _)| other == submission);
        earlier.any(|(_, from)| c.facts.is_cut(*from, *to) && is_named(*from, *to))
    })
}

/// The last index of each snapshot that a node has taken.
fn snapshots<'a>(c: &Case<'a>, node: NodeId) -> impl Iterator<Item = u64> + use<'a> {
    c.facts.events(node).filter_map(|event| match event {
        Event::SnapshotTaken { last } => Some(last.index.0),
        _ => None,
    })
}

fn has_sent_snapshot(c: &Case, from: NodeId, to: NodeId) -> bool {
    (c.facts.events(from)).any(|event| matches!(event, Event::SnapshotSent { peer, .. } if *peer == to))
}

/// The messages that an action has touched.
fn messages<'a>(c: &Case<'a>) -> impl Iterator<Item = MessageId> + use<'a> {
    c.facts.actions().filter_map(|action| match action {
        Action::DelayMessage { name, .. }
        | Action::DropMessage { name }
        | Action::DuplicateMessage { name }
        | Action::DeliverMessage { name } => Some(*name),
        _ => None,
    })
}

/// Returns `true` if one of the two latest configurations is like this. A joint one can end at once.
fn is_change(c: &Case, is_like: impl Fn(&Configuration) -> bool) -> bool {
    let mut appended = Vec::new();
    for record in c.facts.records() {
        if let EventKind::Node(Event::MembershipAppended { index, configuration }) = &record.what {
            appended.push((*index, configuration));
        }
    }
    appended.sort_by_key(|(index, _)| std::cmp::Reverse(*index));
    appended.dedup();
    appended.iter().take(2).any(|(_, members)| is_like(members))
}
