//! Descriptions of a log entry that the story, the explanations and the views share.

use crate::format::shortened;
use crate::i18n;
use crate::story::texts;
use raft_sim::kv::Command;
use raft_sim::raft::Configuration;
use raft_sim::{
    Cluster, EntryText, EntryView, Index, NodeId, NodeView, Observed, Running, StoreEntry, node_name,
};

/// The maximum number of voters that are shown by name. Larger configurations show only the number of
/// voters.
const NAMED_VOTERS_MAX: usize = 5;
/// The maximum length of the text of an entry that only real nodes write, in characters.
const NAME_CHARS_MAX: usize = 16;
/// The number of entries to search for the previous configuration.
const SEARCHED_ENTRIES_MAX: usize = 400;

/// An entry in short notation, such as `x=5`. The no-op entry at the beginning of a term is "start".
pub fn short(text: &EntryText) -> String {
    match text {
        EntryText::Blank => i18n::NO_OP.into(),
        EntryText::Command(command) => command_text(command),
        EntryText::Bytes(bytes) => format!("{bytes} B"),
        EntryText::Register => texts::SESSION_SHORT.to_owned(),
        EntryText::Configuration(members) => configuration(members, &[]),
    }
}

/// Like [`short`], but also for the entries that only real nodes write.
pub fn short_content(entry: &EntryView) -> String {
    match &entry.store {
        Some(store) => {
            let name = i18n::short_name(store);
            let set = name
                .split_once(' ')
                .filter(|(verb, _)| verb.eq_ignore_ascii_case("set"));
            match set.and_then(|(_, rest)| rest.split_once(' ')) {
                Some((key, value)) => [key, value].map(|part| shortened(part, NAME_CHARS_MAX)).join("="),
                None => shortened(name, NAME_CHARS_MAX),
            }
        }
        None => short(&entry.text),
    }
}

/// Like [`short_content`], but a configuration says what it changes: `+F`, `−B`, or only its new learners.
pub fn label(cluster: &Cluster, entry: &EntryView) -> String {
    let EntryText::Configuration(members) = &entry.text else {
        return short_content(entry);
    };
    let Some(before) = previous_configuration(cluster, entry) else {
        return short_content(entry);
    };
    let only_in = |one: &Configuration, other: &Configuration| -> Vec<NodeId> {
        let voters = one.voters().iter().copied();
        voters.filter(|node| !other.is_voter(*node)).collect()
    };
    match (&only_in(members, &before)[..], &only_in(&before, members)[..]) {
        _ if members.is_joint() || before.is_joint() => configuration(members, before.learners()),
        ([joins], []) => format!("+{}", node_name(*joins)),
        ([], [leaves]) if !members.is_member(*leaves) => format!("\u{2212}{}", node_name(*leaves)),
        _ => configuration(members, before.learners()),
    }
}

fn previous_configuration(cluster: &Cluster, entry: &EntryView) -> Option<Configuration> {
    let index = entry.id.index;
    let has_it = |node: &NodeId| {
        cluster
            .entry(*node, index)
            .is_some_and(|copy| copy.id == entry.id)
    };
    let node = cluster.node_ids().find(has_it)?;
    for index in (1..index.0).rev().take(SEARCHED_ENTRIES_MAX) {
        match cluster.entry(node, Index(index))?.text {
            EntryText::Configuration(members) => return Some(members),
            _ if index == 1 && !cluster.is_real() => {
                return Configuration::of((1..=cluster.settings().nodes).map(NodeId)).ok();
            }
            _ => {}
        }
    }
    None
}

/// A configuration in a few letters: `ABC→ABD` if it is joint, `+D learns` if it has a learner that is not
/// `known`, and otherwise its voters.
fn configuration(members: &Configuration, known: &[NodeId]) -> String {
    let (old, new) = (members.outgoing(), members.voters());
    let mut learners = members.learners().to_vec();
    learners.retain(|learner| !known.contains(learner));
    if old.len().max(new.len()) > NAMED_VOTERS_MAX && members.is_joint() {
        format!("{}\u{2192}{}", old.len(), count(new))
    } else if members.is_joint() {
        format!("{}\u{2192}{}", who(old), who(new))
    } else if learners.is_empty() {
        who(new)
    } else {
        texts::adds_learners(&who(&learners), learners.len())
    }
}

pub const fn is_no_op(entry: &EntryView) -> bool {
    entry.store.is_none() && matches!(entry.text, EntryText::Blank)
}

/// Returns true for an entry that the cluster writes for itself, such as a no-op or a session.
pub const fn is_bookkeeping(entry: &EntryView) -> bool {
    use StoreEntry::{CommandVersion, Comparison, Member, Quota, Time};
    match &entry.store {
        Some(store) => matches!(store, Time | Comparison | Member | CommandVersion | Quota(_)),
        None => matches!(entry.text, EntryText::Blank | EntryText::Register),
    }
}

/// An entry in full. The no-op and a session have the names that the log board shows.
pub fn content(entry: &EntryView) -> String {
    match (&entry.store, &entry.text) {
        (None, EntryText::Blank | EntryText::Register) => short(&entry.text),
        _ => i18n::content(entry),
    }
}

/// The names of nodes, such as `ABD` or `#1,2,4`, or their number if there are many.
fn who(nodes: &[NodeId]) -> String {
    if nodes.len() > NAMED_VOTERS_MAX {
        return count(nodes);
    }
    let names: Vec<_> = nodes.iter().map(|node| node_name(*node).to_string()).collect();
    let has_labels = names.iter().any(|name| name.len() > 1 && !name.starts_with('#'));
    let names = names.join(if has_labels { "+" } else { "" });
    names.replace('#', ",").replacen(',', "#", 1)
}

fn count(nodes: &[NodeId]) -> String {
    i18n::nodes(u32::try_from(nodes.len()).unwrap_or(u32::MAX))
}

/// A command in its short form, such as `x=5`.
pub fn command_text(command: &Command) -> String {
    match command {
        Command::Set { key, value } => format!("{key}={value}"),
        Command::Add { key, amount } => format!("{key}{amount:+}"),
        Command::Delete { key } => format!("del {key}"),
        Command::Cas { key, old, new } => format!("{key}:{old}\u{2192}{new}"),
    }
}

/// Returns true if a leader has committed an entry but this node does not know that. For example, a restarted
/// node has lost its commit index.
pub const fn is_committed_elsewhere(entry: &EntryView) -> bool {
    entry.committed_by_leader && !entry.committed
}

pub fn state(entry: &EntryView, node: &NodeView) -> String {
    let stopped = node.running == Running::Stopped;
    match (entry.applied, entry.committed, entry.durable) {
        (true, ..) => i18n::APPLIED.to_owned(),
        (false, true, _) => i18n::COMMITTED.to_owned(),
        _ if is_committed_elsewhere(entry) && stopped => i18n::committed_while_stopped(node_name(node.id)),
        _ if is_committed_elsewhere(entry) => {
            i18n::committed_unknown_to_node(node_name(node.id), node.status.commit.0)
        }
        (false, false, true) if entry.store == Some(StoreEntry::Given) => i18n::GIVEN.to_owned(),
        (false, false, true) => i18n::STORED.to_owned(),
        (false, false, false) => i18n::UNFLUSHED.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::raft::{Change, Step, Transition};
    use raft_sim::{Action, Instant, Micros, Settings};

    #[test]
    fn configuration_entries_name_what_they_change() {
        let mut settings = Settings::plain();
        settings.nodes = 3;
        let mut cluster = Cluster::new(settings, 7).unwrap();
        cluster.run_until(Instant(1_000_000));
        let (node, d, e) = (cluster.leader().unwrap(), NodeId(4), NodeId(5));
        for _ in [d, e] {
            cluster.act(Action::AddNode).unwrap();
        }
        let [add_d, add_e] = [d, e].map(|new| Change::one(Step::AddLearner(new)));
        let promote_d = Change::Steps {
            steps: vec![Step::AddVoter(d)],
            transition: Transition::Joint { auto_leave: true },
        };
        for change in [add_d, add_e, promote_d] {
            cluster.act(Action::ChangeMembers { node, change }).unwrap();
            cluster.run_until(cluster.now().plus(Micros::from_millis(500)));
        }
        let entries = (2..).map_while(|index| cluster.entry(node, Index(index)));
        let labels: Vec<_> = entries.map(|entry| label(&cluster, &entry)).collect();
        assert_eq!(labels, ["+D learns", "+E learns", "ABC\u{2192}ABCD", "ABCD"]);
    }

    #[test]
    fn commands_in_the_log_are_shown_in_short_notation() {
        let text = |command: &str| command_text(&Command::parse(command).unwrap());
        assert_eq!(text("set x 5"), "x=5");
        assert_eq!(text("add x 2"), "x+2");
        assert_eq!(text("add x -2"), "x-2");
        assert_eq!(text("delete x"), "del x");
        assert_eq!(text("cas x 5 7"), "x:5\u{2192}7");
    }
}
