//! Reasons in event descriptions: the exact text of each, and the condition under which it is true.

mod around;
mod elections;
mod logs;

use super::EventContext;
use crate::action::{Action, Running};
use crate::cluster::journal::{EventKind, LossReason, PacketKind};
use crate::cluster::view::{EntryText, Observed};
use crate::id::letter;
use crate::story::Language;
use raft::{
    AppendReply, CommitReason, DropReason, Event, Index, LogId, Message, MessageKind, Micros, NodeId, Role,
    RoleReason, Term, VoteRefusal, WriteId,
};

/// Function that checks whether a claim is true. It returns `None` if something that the claim mentions does
/// not exist.
type Check = fn(&EventContext<'_>, &Args<'_>) -> Option<bool>;

/// Values of the placeholders in a claim.
pub(super) struct Args<'a>(Vec<&'a str>);

impl<'a> Args<'a> {
    /// Reads the values from a text, if the text matches the claim.
    pub(super) fn read(words: &str, text: &'a str) -> Option<Self> {
        let mut parts = words.split("{}");
        let mut rest = text.strip_prefix(parts.next()?)?;
        let mut args = Vec::new();
        let mut parts = parts.peekable();
        while let Some(part) = parts.next() {
            let end = match parts.peek() {
                None => rest.strip_suffix(part)?.len(),
                Some(_) => rest.find(part)?,
            };
            let (value, after) = rest.split_at(end);
            args.push(value);
            rest = after.strip_prefix(part)?;
        }
        rest.is_empty().then_some(Self(args))
    }

    fn text(&self, position: usize) -> &'a str {
        self.0[position]
    }

    fn node(&self, position: usize) -> Option<NodeId> {
        (1..=26)
            .map(NodeId)
            .find(|node| letter(*node).to_string() == self.text(position))
    }

    fn number(&self, position: usize) -> Option<u64> {
        self.text(position).parse().ok()
    }

    fn index(&self, position: usize) -> Option<Index> {
        self.number(position).map(Index)
    }

    fn term(&self, position: usize) -> Option<Term> {
        self.number(position).map(Term)
    }

    /// Reads an entry: an index followed by a term.
    fn entry(&self, position: usize) -> Option<LogId> {
        Some(LogId::new(self.term(position + 1)?, self.index(position)?))
    }

    /// Returns `true` if this value is the rounded `span`.
    fn is_time(&self, position: usize, span: Micros) -> bool {
        self.text(position) == Language::English.rounded(span)
    }
}

/// Checks a claim that explains a vote or its refusal by comparing two logs. `names` contains the candidate
/// and the voter, if the claim names them.
fn check_log_comparison(
    context: &EventContext<'_>,
    names: Option<(NodeId, NodeId)>,
    theirs: LogId,
    ours: LogId,
    verdict: &str,
) -> Option<bool> {
    let (candidate, granted) = match event(context)? {
        Event::VoteGranted { candidate, .. } => (*candidate, true),
        Event::VoteRefused { candidate, .. } => (*candidate, false),
        _ => return None,
    };
    let (_, message) = context.message_of(candidate)?;
    let (Message::PreVote { last } | Message::RequestVote { last, .. }) = message else {
        return Some(false);
    };
    let is_correct = (theirs >= ours) == granted;
    let is_true = match verdict {
        "ahead" => is_correct && theirs > ours,
        "behind" => is_correct && theirs < ours,
        "alike" => is_correct && theirs == ours,
        "refuse" => !is_correct && granted,
        "agree" => !is_correct && !granted,
        _ => false,
    };
    let is_named = names.is_none_or(|names| names == (candidate, context.who()));
    Some(is_true && is_named && *last == theirs && context.before()?.log().last() == ours)
}

/// Returns `true` if the node received a message from this leader.
fn heard_as_leader(context: &EventContext<'_>, leader: NodeId) -> Option<bool> {
    // `None` means that the message is not one of the core's Raft messages. Of these other messages, only a
    // part of a snapshot comes from a leader.
    if let Some((packet, None)) = context.received {
        return Some(packet.kind == PacketKind::Chunk && packet.name.from.node() == Some(leader));
    }
    let (term, message) = context.message_of(leader)?;
    let kinds = [
        MessageKind::AppendEntries,
        MessageKind::Heartbeat,
        MessageKind::InstallSnapshot,
    ];
    Some(kinds.contains(&message.kind()) && context.past.led.contains(&(leader, term)))
}

/// Returns `true` if an action that `predicate` accepts was performed shortly before the event.
fn follows_action(context: &EventContext<'_>, predicate: fn(&Action) -> bool) -> bool {
    let records = context
        .cluster
        .journal()
        .since(crate::EventId(context.record.id.0.saturating_sub(2_000)));
    records
        .take_while(|record| record.id <= context.record.id)
        .any(|record| matches!(&record.what, EventKind::Acted(action) if predicate(action)))
}

fn event<'a>(context: &EventContext<'a>) -> Option<&'a Event> {
    match &context.record.what {
        EventKind::Node(event) => Some(event),
        _ => None,
    }
}

/// Returns `true` if a node was leader of a term.
fn led(context: &EventContext<'_>, node: NodeId, term: Term) -> bool {
    context.past.led.contains(&(node, term))
}

/// Checks the number of votes that a node counted, and the size of a majority.
fn counted(context: &EventContext<'_>, counted: u64, needed: u64, yes: bool) -> Option<bool> {
    let node = context.before()?;
    let from_others = node
        .status()
        .votes
        .iter()
        .filter(|(_, granted)| *granted == yes)
        .count() as u64;
    let configuration = context.after()?.configuration();
    Some(counted <= from_others + 1 && needed == configuration.majority() as u64)
}

/// Checks the number of nodes that a leader counts for an entry.
fn check_replica_count(context: &EventContext<'_>, entry: LogId, holders: u64, voters: u64) -> Option<bool> {
    let node = context.after()?;
    let (status, earlier) = (node.status(), context.before()?.status());
    let configuration = context.before()?.configuration();
    let voting = configuration.voters();
    let args = |peer: &NodeId| match context.message_of(*peer) {
        Some((_, Message::AppendEntriesReply(AppendReply::Accepted { matched }))) => *matched >= entry.index,
        _ => false,
    };
    let matches = |peer: &NodeId| {
        let mut known = status.progress.iter().chain(&earlier.progress);
        args(peer) || known.any(|known| known.peer == *peer && known.matched >= entry.index)
    };
    let others = voting
        .iter()
        .filter(|peer| **peer != node.id() && matches(peer))
        .count() as u64;
    let itself = u64::from(voting.contains(&node.id()));
    let is_counted = holders == others || holders == others + itself;
    Some(node.log().term_at(entry.index) == Some(entry.term) && is_counted && voters == voting.len() as u64)
}

/// Returns the term of the entry at `index` according to an append message. The message contains the terms of
/// the new entries, and of the entry before them.
fn sent(message: &Message, index: Index) -> Option<Term> {
    let Message::AppendEntries {
        previous, entries, ..
    } = message
    else {
        return None;
    };
    if previous.index == index {
        return Some(previous.term);
    }
    entries
        .iter()
        .find(|entry| entry.id.index == index)
        .map(|entry| entry.id.term)
}

fn has_halted(context: &EventContext<'_>) -> bool {
    context.after().is_none_or(|node| node.halted().is_some())
}

/// Returns the latest value that `of` finds in the records before this one.
fn earlier<T>(context: &EventContext<'_>, of: impl Fn(&EventKind) -> Option<T>) -> Option<T> {
    let records = context.cluster.journal().iter().rev();
    let mut earlier = records.skip_while(|record| record.id >= context.record.id);
    earlier.find_map(|record| of(&record.what))
}

const fn always_true(_: &EventContext<'_>, _: &Args<'_>) -> Option<bool> {
    Some(true)
}

/// All claims. If several claims match a text, the first one is used, so a specific claim must come before a
/// general one.
pub(super) fn all() -> impl Iterator<Item = &'static (&'static str, Check)> {
    [elections::CLAIMS, logs::CLAIMS, around::CLAIMS]
        .into_iter()
        .flatten()
}
