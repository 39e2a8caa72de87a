//! The notes below the checks of a step: where their values come from, and what has decided besides them.

use super::checks::refusal_beyond_figure;
use super::majority::{self, JointCount};
use super::{Check, Facts, is_input, texts};
use crate::conditions::deviations::Deviations;
use crate::format::sentence;
use crate::i18n::{self, Text, language};
use crate::nouns::plain_names;
use crate::story::rules::{self, switches};
use raft_sim::edits::{Name, RuleName};
use raft_sim::mutants::Mutant;
use raft_sim::raft::{AppendSource, CommitReason, DropReason, Message, RoleReason};
use raft_sim::{Event, EventKind, Index, MessageKind, NodeId, PacketKind, Role, node_name, story};

/// The notes on how we differ from figure 2.
const EXTENSIONS: [Text; 8] = [
    texts::PRE_VOTE,
    texts::CHECK_QUORUM,
    texts::GIVES_UP,
    texts::EMPTY_ENTRY,
    texts::HEARTBEAT,
    texts::NO_REPLY,
    texts::SKIPS_BACK,
    texts::DOES_NOT_WAIT,
];

/// Returns the notes, and `true` if one is about something that Figure 2 only does differently.
pub(super) fn list(facts: &Facts<'_>, checks: &[Check]) -> (Vec<String>, bool) {
    let mut notes = of_counts(facts, checks);
    let deviations = Deviations::of(facts.cluster);
    let inputs = facts.records.iter().filter(|record| is_input(record)).count();
    // With a switch off, or with several inputs, the decisions are not those behind every event.
    let is_unasked = |rule| {
        inputs <= 1 && !deviations.has_switch_of_core() && checks.iter().all(|check| check.rule != rule)
    };
    let switches = deviations.switches.iter();
    let asked =
        Vec::from_iter(switches.filter(|switch| facts.node.is_some() && is_asked(switch, facts, checks)));
    for switch in &asked {
        notes.push(texts::switched_off(i18n::rule_description(switch)));
    }
    let are_all_struck = asked.iter().all(|switch| switches::takes_out_clause(switch));
    if deviations.has_switch_of_core() && !are_all_struck && !checks.is_empty() {
        notes.push(texts::MAY_DECIDE_OTHERWISE.into());
    }
    let decisions = checks.iter().filter_map(|check| check.decision.as_ref());
    for decision in decisions.filter(|decision| decision.result != decision.by_paper) {
        notes.push(sentence(&story::paper_says(language(), decision)));
    }
    notes.extend(refusal_beyond_figure(facts).map(|reason| rules::texts::refuses_otherwise(&reason)));
    let kind = facts.arrived_unmarked().map(|packet| packet.kind);
    let is_figure_2_only = facts.cluster.is_figure_2_only();
    let is_stale = facts.has(|event| {
        matches!(
            event,
            Event::MessageDropped {
                why: DropReason::TermOver { .. },
                ..
            }
        )
    });
    let of_input = match kind {
        Some(PacketKind::Raft(MessageKind::PreVote | MessageKind::PreVoteReply)) => Some(texts::PRE_VOTE),
        Some(PacketKind::Raft(MessageKind::Heartbeat)) if is_figure_2_only => Some(texts::ROUND_OF_READ),
        Some(PacketKind::Raft(MessageKind::Heartbeat)) if !is_stale => Some(texts::HEARTBEAT),
        Some(PacketKind::Raft(MessageKind::AppendEntries))
            if !is_stale && is_unasked(RuleName::Accept) && begins_in_snapshot(facts) =>
        {
            Some(texts::SNAPSHOT)
        }
        Some(PacketKind::Raft(MessageKind::AppendEntries)) if is_figure_2_only => {
            keeps_tail(facts).then_some(texts::TAIL_STAYS)
        }
        Some(PacketKind::Raft(MessageKind::AppendEntries)) if is_commit_notice(facts) => {
            Some(texts::NO_REPLY)
        }
        Some(PacketKind::Chunk | PacketKind::Raft(MessageKind::InstallSnapshot)) => Some(texts::SNAPSHOT),
        _ => None,
    };
    let of_events = facts.kinds().filter_map(|what| match what {
        EventKind::Node(Event::RoleChanged { to, why, .. }) => match (to, why) {
            (Role::PreCandidate, _) => Some(texts::PRE_VOTE),
            (_, RoleReason::LostElection { .. }) if of_input.is_none() => Some(texts::GIVES_UP),
            (_, RoleReason::NoQuorum { .. }) => Some(texts::CHECK_QUORUM),
            (Role::Leader, _) if !is_figure_2_only => {
                Some(texts::EMPTY_ENTRY).filter(|_| facts.cluster.settings().rules.leader_appends_blank)
            }
            _ => None,
        },
        EventKind::Node(Event::Appended {
            source: AppendSource::TermStart,
            ..
        }) if is_figure_2_only => Some(texts::NO_OP_ON_DEMAND),
        EventKind::Node(Event::Committed {
            why: CommitReason::LeaderSaid { .. },
            ..
        }) => is_unasked(RuleName::Follow).then_some(texts::SNAPSHOT),
        EventKind::Node(Event::SteppedBack { from, to, .. }) if to.next() < *from => Some(texts::SKIPS_BACK),
        EventKind::Stopped { .. } | EventKind::Started { .. } if deviations.switches.is_empty() => {
            Some(texts::PERSISTENT)
        }
        EventKind::Accepted { .. } if advances_next_index(facts) => Some(texts::DOES_NOT_WAIT),
        _ => None,
    });
    let topic = of_input.into_iter().chain(of_events).next();
    notes.extend(topic.map(String::from));
    if let Some(follower) = sent_again(facts).filter(|_| !matches!(facts.main.what, EventKind::Sent(_))) {
        notes.push(texts::also_sends_again(&node_name(follower).to_string()));
    }
    if inputs > 1 && facts.cluster.follows_tapes() {
        notes.push(texts::several_inputs(inputs));
    }
    let is_extension =
        topic.is_some_and(|topic| EXTENSIONS.contains(&topic)) || refusal_beyond_figure(facts).is_some();
    (notes, is_extension && !is_figure_2_only)
}

/// Says whose copies or votes a check has counted.
fn of_counts(facts: &Facts<'_>, checks: &[Check]) -> Vec<String> {
    if let Some((counted, members)) = JointCount::of(facts).zip(facts.configuration()) {
        let joint = texts::joint(&plain_names(members.outgoing()), &plain_names(members.voters()));
        let copies = counted.entry.map(|entry| majority::copies_note(facts, entry));
        return [joint].into_iter().chain(copies).collect();
    }
    let copies = checks.iter().find_map(|check| {
        let inputs = &check.decision.as_ref()?.inputs;
        let entry = Index(inputs.get(Name::N).number()?);
        // A real node may have handled more replies after this decision.
        let is_same = inputs.get(Name::Copies).number()? == majority::holders(facts, entry).len() as u64;
        is_same.then(|| majority::copies_note(facts, entry))
    });
    copies.into_iter().collect()
}

/// Returns `true` if the rule of a switch has a say in this step. For a switch without a card, that is every step.
fn is_asked(switch: &Mutant, facts: &Facts<'_>, checks: &[Check]) -> bool {
    let rule = switches::rule_of(switch);
    let has_check = checks
        .iter()
        .any(|check| Some(check.rule) == rule && check.decision.is_some());
    let has = |fits: fn(&EventKind) -> bool| facts.kinds().any(fits);
    let becomes = |role| facts.has(|event| matches!(event, Event::RoleChanged { to, .. } if *to == role));
    match switch.name {
        "timeouts_are_random" => becomes(Role::Candidate) || becomes(Role::PreCandidate),
        "vote_kept_at_step_down" => becomes(Role::Follower),
        "leader_appends_blank" => becomes(Role::Leader),
        "replies_wait_for_disk" => {
            has_check || facts.has(|event| matches!(event, Event::VoteGranted { pre: false, .. }))
        }
        "flushed_before_done" => {
            has(|what| matches!(what, EventKind::Flushed { .. } | EventKind::Stopped { .. }))
        }
        "vote_is_persisted" => {
            has_check || becomes(Role::Candidate) || has(|what| matches!(what, EventKind::Started { .. }))
        }
        "apply_waits_for_commit" | "commands_done_once" => {
            has(|what| matches!(what, EventKind::Applied { .. }))
        }
        "reads_ask_a_majority" | "lease_minds_drift" => {
            has(|what| matches!(what, EventKind::ReadBegun { .. }))
        }
        "older_snapshot_refused" | "snapshot_keeps_matching_tail" => {
            facts.has(|event| matches!(event, Event::SnapshotReceived { .. }))
        }
        "voters_change_jointly" | "change_waits_for_own_term" => {
            facts.has(|event| matches!(event, Event::MembershipAppended { .. }))
        }
        "joint_needs_both_majorities" => JointCount::of(facts).is_some(),
        _ => has_check || rule.is_none(),
    }
}

/// Returns `true` if an append only raises the commit index, and gets no reply.
fn is_commit_notice(facts: &Facts<'_>) -> bool {
    let is_reply = |kind| kind == MessageKind::AppendEntriesReply;
    matches!(facts.main.what, EventKind::Node(Event::Committed { .. }))
        && !facts.kinds().any(|what| match what {
            EventKind::Sent(packet) => matches!(packet.kind, PacketKind::Raft(kind) if is_reply(kind)),
            EventKind::Node(Event::Withheld { kind, .. }) => is_reply(*kind),
            _ => false,
        })
}

/// Returns `true` if a follower accepts a heartbeat, and has entries after `prevLogIndex`.
fn keeps_tail(facts: &Facts<'_>) -> bool {
    let Some((
        Message::AppendEntries {
            previous, entries, ..
        },
        node,
    )) = facts.message().zip(facts.node_before())
    else {
        return false;
    };
    let is_refused = facts.has(|event| {
        matches!(
            event,
            Event::AppendRefused { .. } | Event::MessageDropped { .. } | Event::RuleDecided(_)
        )
    });
    entries.is_empty() && !is_refused && node.status.last.index > previous.index
}

/// Returns the follower whose reply makes a leader of figure 2 repeat entries, with the same `nextIndex`.
pub(super) fn sent_again(facts: &Facts<'_>) -> Option<NodeId> {
    let is_reply = matches!(facts.message()?, Message::AppendEntriesReply(_));
    let follower = facts.arrived()?.name.from.node()?;
    let sends = facts.kinds().any(|what| {
        matches!(what, EventKind::Sent(packet) if packet.entries > 0 && packet.name.to.node() == Some(follower))
    });
    let next = |cluster: &raft_sim::Cluster| {
        let progress = cluster.core(facts.node?)?.status().progress;
        progress
            .iter()
            .find(|peer| peer.peer == follower)
            .map(|peer| peer.next)
    };
    let is_new = facts.has(|event| matches!(event, Event::Appended { .. }));
    let is_repetition = is_reply && sends && !is_new && next(facts.earlier) == next(facts.cluster);
    (facts.cluster.is_figure_2_only() && is_repetition).then_some(follower)
}

fn advances_next_index(facts: &Facts<'_>) -> bool {
    let after = facts
        .node
        .and_then(|node| facts.cluster.core(node))
        .map(raft_sim::raft::Node::status);
    facts.node_before().zip(after).is_some_and(|(before, after)| {
        (before.status.progress.iter().zip(&after.progress)).any(|(old, new)| old.next < new.next)
    })
}

/// Returns `true` if a snapshot has replaced the entry before an append, so that there is no term to compare.
fn begins_in_snapshot(facts: &Facts<'_>) -> bool {
    let core = facts.node.and_then(|node| facts.earlier.core(node));
    matches!(facts.message().zip(core), Some((Message::AppendEntries { previous, .. }, core))
        if previous.index < core.log().base().index)
}
