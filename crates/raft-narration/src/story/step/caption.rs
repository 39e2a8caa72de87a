//! The caption of a step: its most important event, with the reason.

use super::input::{is_reply, request};
use super::majority::JointCount;
use super::outline::Reply;
use super::turn::{is_heartbeat, sends_heartbeat};
use super::{Change, Facts, Variable, notes, texts};
use crate::format::{sentence, with_capital};
use crate::i18n::{self, language};
use crate::nouns::{self, node_name};
use crate::story::caption::Caption;
use crate::story::{deviates, entry};
use raft_sim::edits::{Name, RuleName};
use raft_sim::raft::{AppendReply, AppendSource, CommitReason, DropReason, Message, RoleReason};
use raft_sim::story::describe_from;
use raft_sim::{
    Action, AskReason, Cluster, EntryView, Event, EventKind, Index, LogId, LossReason, MessageContent,
    MessageKind, NodeId, Observed, Packet, PacketKind, Record, Role, StoreEntry,
};

pub(super) fn caption(facts: &Facts<'_>, changes: &[Change], outputs: &[String]) -> Caption {
    let description = describe_from(facts.cluster.journal(), facts.main, language());
    // Only a client's request has text of the user, which may read like the name of a node.
    let marked = |text: &str| match facts.main.node {
        Some(_) => nouns::with_nodes(text, facts.cluster.nodes()),
        None => text.to_owned(),
    };
    let subject = marked(&description.subject);
    let mut says = predicate(facts).unwrap_or_else(|| marked(&description.says));
    let step_down = facts.records.iter().find(|record| steps_down(record));
    if let Some(record) = step_down.filter(|record| record.id != facts.main.id) {
        says = texts::with_step_down(&says, record.id < facts.main.id);
    }
    let broken = facts
        .records
        .iter()
        .find(|record| matches!(record.what, EventKind::Broken(_)));
    let why = broken
        .map(|record| i18n::describe(record).title())
        .or_else(|| reason_of_figure_2(facts))
        .or_else(|| reason_of_message(facts, changes, outputs))
        .or_else(|| reason_of_joint_count(facts))
        .or_else(|| reason_of_rule(facts))
        .or_else(|| description.why.as_deref().map(marked))
        .or_else(|| meaning_of_action(facts));
    Caption {
        says: match &facts.main.what {
            EventKind::Acted(action) if action.request().is_some() => {
                format!("{subject} {says}.")
            }
            _ => with_capital(&format!("{subject} {says}.")),
        },
        why: why.as_deref().map(sentence).unwrap_or_default(),
        event: Some(facts.main.id),
        explained: Some(facts.main.id).filter(|_| !facts.main.causes.as_slice().is_empty()),
        ..Caption::default()
    }
    .without_marks()
}

/// An action has no reason, but some of its effects say what it means. The others would only repeat it.
fn meaning_of_action(facts: &Facts<'_>) -> Option<String> {
    let effect = (facts.records.get(1)).filter(|_| matches!(facts.main.what, EventKind::Acted(_)))?;
    match effect.what {
        EventKind::Lost(_, LossReason::Dropped) => Some(texts::SENDER_IS_NOT_TOLD.into()),
        EventKind::Lost(_, LossReason::Cut) => Some(texts::CUT_LOSES_MESSAGES.into()),
        EventKind::Stopped { .. }
        | EventKind::Started { .. }
        | EventKind::TornWrite
        | EventKind::Paused
        | EventKind::Resumed { .. }
        | EventKind::Node(Event::Compacted { .. } | Event::ForgotLeader { .. }) => i18n::describe(effect).why,
        _ => None,
    }
}

const fn steps_down(record: &Record) -> bool {
    matches!(
        record.what,
        EventKind::Node(Event::RoleChanged {
            from: Role::Leader,
            ..
        })
    )
}

/// Names the command of a single entry, or else the indexes.
pub(super) fn entry_names(facts: &Facts<'_>, first: Index, last: Index) -> String {
    entry_names_in(facts.cluster, facts.node, first, last)
}

/// Returns the only entry from `first` to `last`, if it is named by its content.
pub(super) fn named_entry(
    cluster: &Cluster,
    node: Option<NodeId>,
    first: Index,
    last: Index,
) -> Option<EntryView> {
    let entry = cluster.entry(node.filter(|_| first == last)?, last);
    entry.filter(|entry| !entry::is_bookkeeping(entry) && entry.store != Some(StoreEntry::Given))
}

fn entry_names_in(cluster: &Cluster, node: Option<NodeId>, first: Index, last: Index) -> String {
    match named_entry(cluster, node, first, last) {
        Some(entry) => nouns::command(&entry::label(cluster, &entry)),
        None => texts::entries(first.0, last.0),
    }
}

/// Returns what the node does, where the list of all events has no word for a command.
fn predicate(facts: &Facts<'_>) -> Option<String> {
    let command = |submission| nouns::command(&request(facts.cluster, submission));
    let is_of_command = |id| facts.cluster.submissions().any(|submission| submission.id == id);
    let appended = facts.kinds().find_map(|what| match what {
        EventKind::Node(Event::Appended { first, last, .. }) => {
            Some(entry_names(facts, first.index, last.index))
        }
        _ => None,
    });
    if let Some((follower, next, _)) = late_refusal(facts) {
        return Some(texts::keeps_next_index(&node_name(follower), next.0));
    }
    Some(match &facts.main.what {
        EventKind::Node(Event::AppendRefused { leader, .. })
            if facts.arrived().is_some_and(|packet| is_heartbeat(&packet)) =>
        {
            texts::refuses_heartbeat(&node_name(*leader))
        }
        EventKind::Node(Event::RoleChanged {
            from: Role::Candidate,
            to: Role::Follower,
            ..
        }) if facts.cluster.is_figure_2_only() => texts::FOLLOWS_AGAIN.into(),
        EventKind::Node(Event::Committed { from, upto, .. }) if from < upto => {
            texts::commits(&entry_names(facts, from.next(), *upto))
        }
        EventKind::Node(Event::Matched { peer, matched }) => {
            let before = facts
                .node_before()?
                .status
                .progress
                .iter()
                .find(|old| old.peer == *peer)?;
            texts::learns_of_copy(
                &node_name(*peer),
                &entry_names(facts, before.matched.next().min(*matched), *matched),
            )
        }
        EventKind::Node(Event::Appended {
            source: AppendSource::Leader(_),
            ..
        }) => texts::stores(&appended?),
        EventKind::Node(Event::Truncated {
            first, last, leader, ..
        }) => texts::replaces(
            &entry_names_in(facts.earlier, facts.node, first.index, last.index),
            &node_name(*leader),
            &appended?,
        ),
        EventKind::Node(Event::MessageDropped {
            kind: MessageKind::AppendEntries | MessageKind::Heartbeat,
            from,
            why: DropReason::TermOver { .. },
        }) => texts::refuses_leader(&node_name(*from)),
        // The entries may first have to be read from the disk.
        EventKind::Node(Event::SteppedBack { peer, to, .. })
            if facts.cluster.is_figure_2_only() && !sends_to(facts, *peer) =>
        {
            texts::lowers_next_index(&node_name(*peer), to.0)
        }
        EventKind::Node(Event::SteppedBack { peer, to, .. }) => texts::tries_from(&node_name(*peer), to.0),
        EventKind::Node(Event::Probing { peer, next }) if !sends_to(facts, *peer) => {
            texts::will_probe(&node_name(*peer), next.0)
        }
        EventKind::Node(Event::Streaming { peer, next }) if !sends_to(facts, *peer) => {
            texts::will_stream(&node_name(*peer), next.0)
        }
        EventKind::Node(Event::VoteRefused {
            candidate,
            pre: false,
            ..
        }) if !sends_to(facts, *candidate) => texts::ignores_candidate(&node_name(*candidate)),
        EventKind::Accepted { .. } | EventKind::Node(Event::Appended { .. }) => texts::adds(&appended?),
        EventKind::Applied { first, upto } => texts::applies(&entry_names(facts, *first, *upto)),
        EventKind::Delivered(_) | EventKind::Sent(_) if answers_read(facts) => texts::ANSWERS_READ.into(),
        EventKind::Sent(
            packet @ Packet {
                kind: PacketKind::Answer(submission),
                ..
            },
        ) => Reply::of(facts, packet, *submission).words(),
        EventKind::Delivered(packet) if packet.refusal && facts.node.is_none() => {
            texts::gets_no_result(&node_name(packet.name.from.node()?))
        }
        EventKind::Asked { submission, node, .. } if is_of_command(*submission) => {
            texts::sends(&command(*submission), &node_name(*node))
        }
        EventKind::Answered { submission, .. } => texts::learns_of_answer(&command(*submission)),
        _ if sends_heartbeat(facts.main) => texts::SENDS_HEARTBEATS.into(),
        _ => return None,
    })
}

/// Returns `true` if the node sends this peer a message, at once or after its disk write.
fn sends_to(facts: &Facts<'_>, peer: NodeId) -> bool {
    facts.kinds().any(|what| match what {
        EventKind::Sent(packet) => packet.name.to.node() == Some(peer),
        EventKind::Node(Event::Withheld { to, .. }) => *to == peer,
        _ => false,
    })
}

/// Returns `true` if the node answers a client's read, or a follower's question about one.
fn answers_read(facts: &Facts<'_>) -> bool {
    facts.kinds().any(|what| match what {
        EventKind::Sent(packet) if is_reply(packet) => {
            packet.kind == PacketKind::Raft(MessageKind::ReadIndexReply) && !packet.refusal
        }
        EventKind::Sent(packet) => (facts.cluster.carried(packet.name))
            .is_some_and(|carried| matches!(carried.says, MessageContent::Read(..))),
        _ => false,
    })
}

fn sender(facts: &Facts<'_>) -> Option<String> {
    facts.arrived()?.name.from.node().map(node_name)
}

/// Returns the follower, its `nextIndex` and the refused `prevLogIndex`, if a leader of figure 2 gets the refusal of an
/// earlier request.
fn late_refusal(facts: &Facts<'_>) -> Option<(NodeId, Index, Index)> {
    let EventKind::Node(Event::MessageDropped {
        from,
        why: DropReason::Overtaken,
        ..
    }) = facts.main.what
    else {
        return None;
    };
    let Message::AppendEntriesReply(AppendReply::Refused { previous, .. }) = facts.message()? else {
        return None;
    };
    let mut peers = facts.node_before()?.status.progress.iter();
    let next = peers.find(|peer| peer.peer == from)?.next;
    let is_late = previous.next() != next || *previous == Index::ZERO;
    (facts.cluster.is_figure_2_only() && is_late).then_some((from, next, *previous))
}

/// Returns the reason for what figure 2 leaves open: late refusals, and when entries are sent again.
fn reason_of_figure_2(facts: &Facts<'_>) -> Option<String> {
    match late_refusal(facts) {
        Some((.., Index::ZERO)) => return Some(texts::REFUSAL_OF_OLD_TERM.into()),
        Some((_, next, refused)) => return Some(texts::late_refusal_why(refused.0, next.previous().0)),
        None => {}
    }
    if facts.cluster.is_figure_2_only() {
        if let EventKind::Node(Event::Appended {
            source: AppendSource::TermStart,
            ..
        }) = facts.main.what
        {
            return Some(texts::IS_NO_OP.into());
        }
        let status = facts.node_before().map(|view| &view.status);
        let lacks_entries =
            status.is_some_and(|status| status.progress.iter().any(|peer| peer.next <= status.last.index));
        if lacks_entries && matches!(facts.input.what, EventKind::TimerFired) && sends_heartbeat(facts.main) {
            return Some(texts::ENTRIES_AFTER_REPLY.into());
        }
    }
    let follower = notes::sent_again(facts).filter(|_| matches!(facts.main.what, EventKind::Sent(_)))?;
    Some(texts::sends_again_why(&node_name(follower)))
}

/// Returns a reason where the list of all events has none: for what is sent, received or applied.
fn reason_of_message(facts: &Facts<'_>, changes: &[Change], outputs: &[String]) -> Option<String> {
    let changes_only_timer = matches!(changes, [change] if change.variable == Variable::ElectionTimer);
    let reason = match &facts.main.what {
        EventKind::Asked {
            why: AskReason::Routine,
            ..
        } => texts::NEXT_WRITE,
        EventKind::Asked {
            why: AskReason::Told | AskReason::Queue,
            ..
        } => texts::WAITS_FOR_ANSWER,
        EventKind::Acted(Action::Enqueue { .. }) => texts::WAITS_FOR_EARLIER,
        EventKind::Answered { .. } => return Some(texts::has_answered(&sender(facts)?)),
        EventKind::Applied { .. } if matches!(facts.input.what, EventKind::Flushed { .. }) => {
            texts::APPLIES_AFTER_DISK
        }
        EventKind::Applied { .. } => texts::IS_COMMITTED,
        EventKind::Delivered(_) | EventKind::Sent(_) if answers_read(facts) => {
            is_heartbeat(&facts.arrived()?).then_some(texts::STILL_LEADS)?
        }
        EventKind::Delivered(_) if facts.records.iter().any(|record| sends_heartbeat(record)) => {
            texts::ASKS_IF_IT_LEADS
        }
        EventKind::Delivered(_) if facts.node.is_none() => return None,
        EventKind::Delivered(packet) | EventKind::Sent(packet)
            if matches!(packet.kind, PacketKind::Chunk | PacketKind::ChunkReply) =>
        {
            texts::IN_PARTS
        }
        // Whatever else the node sends would be the main event.
        EventKind::Delivered(_) if changes.is_empty() && outputs.is_empty() => texts::NOTHING_CHANGES,
        EventKind::Delivered(_) if changes.is_empty() => texts::ONLY_REPLIES,
        EventKind::Delivered(_) if changes_only_timer && outputs.is_empty() => texts::ONLY_TIMER_CHANGES,
        EventKind::Delivered(_) if changes_only_timer => texts::RESTARTS_TIMER_AND_REPLIES,
        EventKind::Sent(packet) => match packet.kind {
            PacketKind::Raft(MessageKind::Heartbeat) => texts::HEARTBEAT_WHY,
            PacketKind::Raft(MessageKind::ReadIndex) => texts::READ_WAITS,
            PacketKind::Raft(MessageKind::AppendEntries) => {
                let status = facts.cluster.core(facts.node?)?.status();
                let peer = status
                    .progress
                    .iter()
                    .find(|peer| packet.name.to.node() == Some(peer.peer))?;
                return (peer.matched < status.last.index)
                    .then(|| texts::not_confirmed(&node_name(peer.peer)));
            }
            _ => return None,
        },
        _ => return None,
    };
    Some(reason.into())
}

/// The list of all events counts only the new voters.
fn reason_of_joint_count(facts: &Facts<'_>) -> Option<String> {
    let counted = JointCount::of(facts)?;
    let counts = texts::joint_counts(counted.old, counted.new);
    let has_both = counted.has_both_majorities();
    let EventKind::Node(event) = &facts.main.what else {
        return None;
    };
    Some(match event {
        Event::Committed { .. } | Event::Matched { .. } => texts::joint_copies(&counts, has_both),
        Event::RoleChanged { to: Role::Leader, .. } | Event::VoteCounted { .. } => {
            texts::joint_votes(&counts, has_both)
        }
        _ => return None,
    })
}

/// Returns a reason that is plainer than that of the list of all events. It follows from the paper's rules, and from a
/// single majority.
fn reason_of_rule(facts: &Facts<'_>) -> Option<String> {
    let core = facts.cluster.core(facts.node?);
    let core = core.filter(|core| !deviates(facts.cluster) && !core.configuration().is_joint())?;
    let sender = sender(facts);
    let before = &facts.node_before()?.status;
    let configuration = &before.configuration;
    let voters = (!configuration.is_joint()).then(|| configuration.voters().len() as u64)?;
    let EventKind::Node(event) = &facts.main.what else {
        return None;
    };
    Some(match event {
        Event::VoteGranted {
            candidate,
            term,
            pre: false,
            theirs,
            ours,
        } => {
            let log = texts::up_to_date(
                &node_name(*candidate),
                theirs.term > ours.term && ours.index > Index::ZERO,
            );
            match before.term < *term && before.vote.is_some() {
                true => texts::vote_in_new_term_why(&log, term.0),
                false => texts::vote_why(&log, term.0),
            }
        }
        Event::RoleChanged {
            why: RoleReason::WonElection { yes, .. },
            ..
        } => texts::win_why(&sender?, u64::from(*yes), voters),
        Event::VoteCounted {
            pre: false,
            yes,
            needed,
            ..
        } if yes < needed => texts::votes_so_far(u64::from(*yes), voters, u64::from(*needed)),
        Event::MessageDropped {
            kind: MessageKind::RequestVoteReply,
            why: DropReason::NotAsked { role: Role::Leader },
            ..
        } => texts::HAS_WON.into(),
        Event::Committed {
            why: CommitReason::Majority { holders, .. },
            upto,
            from,
        } => {
            let entry = (from.next() < *upto).then(|| texts::entries(upto.0, upto.0));
            texts::commit_why(sender.as_deref(), entry.as_deref(), u64::from(*holders), voters)
        }
        Event::Committed {
            why: CommitReason::LeaderSaid { leader, .. },
            ..
        } => texts::leader_has_committed(&node_name(*leader)),
        Event::Matched { matched, .. } if *matched <= core.commit_index() => texts::IS_COMMITTED.into(),
        Event::Matched { matched, .. }
            if facts.cluster.is_figure_2_only() && core.log().term_at(*matched)? < core.term() =>
        {
            texts::copies_do_not_count(LogId::new(core.log().term_at(*matched)?, *matched), core.term().0)
        }
        Event::Matched { matched, .. } => {
            // The leader also tries earlier entries, which may have more copies.
            let decision = facts.handled?.decisions.iter().find(|decision| {
                decision.rule == RuleName::Commit && decision.inputs.get(Name::N).number() == Some(matched.0)
            })?;
            let copies = decision.inputs.get(Name::Copies).number()?;
            (copies <= voters / 2).then(|| texts::copies_so_far(copies, voters))?
        }
        Event::Appended {
            first,
            source: AppendSource::Leader(leader),
            ..
        } => texts::append_why(&node_name(*leader), first.index.previous().0),
        Event::AppendRefused {
            leader,
            previous,
            found,
            ..
        } => texts::refusal_why(&node_name(*leader), *previous, found.map(|term| term.0)),
        Event::SteppedBack { peer, to, .. } => match &facts.handled?.message.as_ref()?.message {
            Message::AppendEntriesReply(AppendReply::Refused { hint, .. })
                if !facts.cluster.is_figure_2_only()
                    && *to <= hint.index
                    && core.log().term_at(*to) > Some(hint.term) =>
            {
                texts::skip_why(&node_name(*peer), *hint, to.0)
            }
            _ => texts::step_back_why(&node_name(*peer)),
        },
        _ => return None,
    })
}
