//! Details of a node: its Raft state, log, members, pending work and data.

use crate::features::inspector::content::{NodeSettings, Row};
use crate::features::inspector::texts;
use crate::i18n::{self, Text};
use crate::ui::geometry::decimal;
use raft_lab::texts as lab_texts;
use raft_narration::format::span;
use raft_narration::story::entry::is_committed_elsewhere;
use raft_narration::story::state_column::machine;
use raft_narration::story::why::Question;
use raft_sim::kv::Machine;
use raft_sim::raft::{PeerStatus, ProgressState};
use raft_sim::{
    Cluster, Instant, LogId, Micros, NodeId, NodeView, Observed, Role, Running, Status, node_name,
};

#[derive(Clone, Debug, PartialEq)]
pub struct NodeCard {
    pub id: NodeId,
    pub name: String,
    /// Text with the node's role and term. If the node is stopped or paused, the text says so.
    pub status_text: String,
    pub running: Running,
    pub settings: NodeSettings,
    /// The variables that every node has in figure 2 of the paper.
    pub variables: Vec<Row>,
    pub groups: Vec<Group>,
    /// Replication progress of the other nodes. Empty unless this node is the leader.
    pub peers: Vec<Peer>,
    /// Nodes to which this node can transfer its leadership. Empty unless it is the leader.
    pub transfer_targets: Vec<NodeId>,
}

/// A titled group of rows.
#[derive(Clone, Debug, PartialEq)]
pub struct Group {
    /// Value of the element's `data-group` attribute.
    pub name: &'static str,
    pub title: &'static str,
    pub rows: Vec<Row>,
}

/// A leader's replication progress for one other node.
#[derive(Clone, Debug, PartialEq)]
pub struct Peer {
    pub name: String,
    /// Index of the last entry known to be replicated on this node (`matchIndex` in figure 2).
    pub matched: u64,
    /// Index of the next entry to send to this node (`nextIndex` in figure 2).
    pub next: u64,
    /// Current mode of replication: entries, probes or a snapshot.
    pub mode: &'static str,
    /// Number of `AppendEntries` messages in flight.
    pub inflight: u32,
    /// Time since the leader last heard from this node.
    pub heard: String,
}

pub(crate) fn node_card(cluster: &Cluster, node: &NodeView) -> NodeCard {
    let status = &node.status;
    let is_known = !cluster.is_unobserved(node.id);
    let leads = is_known && status.role == Role::Leader && node.running != Running::Stopped;
    let others = status.progress.iter().filter(|progress| progress.peer != node.id);
    let is_transfer_target = |node: &NodeId| leads && *node != status.id && status.transfer.is_none();
    let groups = [
        ("raft", texts::GROUP_RAFT.now(), raft(cluster, node)),
        ("log", texts::LOG.now(), log(cluster, node)),
        ("members", texts::MEMBERS.now(), members(cluster, status)),
        ("waiting", texts::IN_PROGRESS.now(), waiting(cluster, node)),
        ("machine", texts::DATA.now(), state_machine(cluster, node)),
    ];
    let shown = groups.into_iter().filter(|(.., rows)| !rows.is_empty());
    NodeCard {
        id: node.id,
        name: node_name(node.id).to_string(),
        status_text: if is_known {
            status_text(node)
        } else {
            texts::last_known(&status_text(node))
        },
        running: node.running,
        settings: NodeSettings::of(cluster, node),
        variables: variables(cluster, node),
        groups: shown
            .map(|(name, title, rows)| Group { name, title, rows })
            .collect(),
        peers: others
            .filter(|_| leads)
            .map(|progress| peer(cluster, progress, status.last))
            .collect(),
        transfer_targets: status
            .configuration
            .voters()
            .iter()
            .copied()
            .filter(is_transfer_target)
            .collect(),
    }
}

fn peer(cluster: &Cluster, progress: &PeerStatus, last: LogId) -> Peer {
    Peer {
        name: node_name(progress.peer).to_string(),
        matched: progress.matched.0,
        next: progress.next.0,
        mode: match progress.pace {
            ProgressState::Stream => texts::ENTRIES.now(),
            ProgressState::Snapshot { .. } => texts::SENDS_SNAPSHOT.now(),
            _ if cluster.is_figure_2_only() && progress.next > last.index => texts::HEARTBEATS.now(),
            _ if cluster.is_figure_2_only() => texts::ENTRIES.now(),
            _ => texts::PROBES.now(),
        },
        inflight: progress.inflight,
        heard: span(cluster.now().since(progress.heard)),
    }
}

fn name_or(none: Text, node: Option<NodeId>) -> String {
    node.map_or_else(|| none.to_owned(), |node| node_name(node).to_string())
}

fn entry_name(id: LogId) -> String {
    i18n::entry_of_term(id.index.0, id.term.0)
}

fn variables(cluster: &Cluster, node: &NodeView) -> Vec<Row> {
    let (status, id) = (&node.status, node.id);
    vec![
        Row::new(i18n::TERM, status.term.to_string())
            .in_paper("currentTerm")
            .asked(Question::Term(id)),
        Row::new(i18n::VOTE, name_or(i18n::NO_VOTE, status.vote))
            .in_paper("votedFor")
            .asked(Question::Vote(id)),
        Row::new(i18n::LAST_ENTRY, entry_name(status.last))
            .in_paper("log[]")
            .asked(Question::LastEntry(id)),
        Row::new(i18n::COMMIT_INDEX, commit_index(cluster, node))
            .in_paper("commitIndex")
            .asked(Question::Commit(id)),
        Row::new(texts::APPLIED_UP_TO, status.applied.to_string())
            .in_paper("lastApplied")
            .asked(Question::Applied(id)),
    ]
}

/// Leader and timers.
fn raft(cluster: &Cluster, node: &NodeView) -> Vec<Row> {
    let (status, now, id) = (&node.status, cluster.now(), node.id);
    let until = |at: Instant| span(Micros(at.since(now).0.div_ceil(1_000).saturating_mul(1_000)));
    let left = |at: Instant| i18n::timer(&until(at));
    let mut rows =
        vec![Row::new(i18n::LEADER, name_or(i18n::NO_LEADER, status.leader)).asked(Question::Leader(id))];
    if node.running == Running::Stopped || cluster.is_unobserved(id) {
        return rows;
    }
    if let Some(timer) = status.election_timer {
        let timer = Row::new(texts::ELECTION_TIMER, left(timer.deadline));
        rows.push(timer.asked(Question::Timer(id)));
    }
    if let Some(timer) = status.heartbeat_timer {
        let timer = Row::new(texts::NEXT_HEARTBEAT, left(timer.deadline));
        rows.push(timer.asked(Question::Heartbeat(id)));
    }
    if let Some(at) = status.quorum_deadline {
        rows.push(Row::new(texts::NEEDS_MAJORITY, texts::within(&until(at))));
    }
    if let Some(at) = status.transfer_deadline {
        rows.push(Row::new(texts::STOPS_TRANSFER, left(at)));
    }
    if let Some(to) = status.transfer {
        rows.push(Row::new(texts::TRANSFER_TO, node_name(to).to_string()));
    }
    if let Some(why) = status.halted {
        rows.push(Row::new(texts::HALTED_WHY, texts::halted(why)));
    }
    if node.clock.per_million != 1_000_000 {
        let percent = decimal(f64::from(node.clock.per_million) / 10_000.0, 2);
        rows.push(Row::new(texts::CLOCK_SPEED, format!("{percent}\u{a0}%")));
    }
    rows
}

/// Log positions: the entries on disk, and the snapshot.
fn log(cluster: &Cluster, node: &NodeView) -> Vec<Row> {
    let (status, at) = (&node.status, node.id);
    let mut rows = vec![Row::new(i18n::ON_DISK, status.durable.to_string()).asked(Question::Disk(at))];
    if let Some(last) = status.snapshot {
        rows.push(Row::new(texts::SNAPSHOT_UPTO, entry_name(last)).asked(Question::Snapshot(at)));
    }
    if status.base.index.0 > 0 {
        let first = (status.base.index.0 + 1).to_string();
        rows.push(Row::new(texts::LOG_BEGINS, first).asked(Question::LogStart(at)));
    }
    for snapshot in cluster.snapshots().filter(|snapshot| snapshot.to == node.id) {
        rows.push(Row::new(
            texts::SNAPSHOT_RECEIVED,
            texts::part_of(snapshot.confirmed, snapshot.bytes),
        ));
    }
    if status.installing {
        rows.push(Row::new(texts::INSTALLING_SNAPSHOT, texts::YES.to_string()));
    }
    if status.uncommitted_bytes > 0 {
        rows.push(Row::new(
            texts::UNCOMMITTED_BYTES,
            texts::bytes(status.uncommitted_bytes),
        ));
    }
    rows
}

/// The node's commit index, with a note if a leader has already committed later entries of this node's log.
fn commit_index(cluster: &Cluster, node: &NodeView) -> String {
    let commit = node.status.commit;
    let next = cluster.entry(node.id, commit.next());
    match next.filter(is_committed_elsewhere) {
        Some(_) if node.running == Running::Stopped => texts::commit_forgotten(commit.0),
        Some(_) => lab_texts::commit_behind(commit.0),
        None => commit.to_string(),
    }
}

/// Members as this node knows them; both sets of voters during a joint configuration.
fn members(cluster: &Cluster, status: &Status) -> Vec<Row> {
    let configuration = &status.configuration;
    // Omit the members if they have never changed and every node is a voter.
    if status.configuration_index.0 == 0 && configuration.voters().len() == cluster.node_ids().count() {
        return Vec::new();
    }
    let list = |nodes: &[NodeId]| {
        nodes
            .iter()
            .map(|node| node_name(*node).to_string())
            .collect::<Vec<_>>()
            .join(" ")
    };
    let row = |name, value: String| Row::new(name, value).asked(Question::Members(status.id));
    let mut rows = Vec::new();
    if configuration.is_joint() {
        rows.push(row(texts::OLD_VOTERS, list(configuration.outgoing())));
        rows.push(row(texts::NEW_VOTERS, list(configuration.voters())));
    } else {
        rows.push(row(texts::VOTERS, list(configuration.voters())));
    }
    for (name, nodes) in [
        (texts::LEARNERS, configuration.learners()),
        (texts::LEARNERS_NEXT, configuration.learners_next()),
    ] {
        if !nodes.is_empty() {
            rows.push(row(name, list(nodes)));
        }
    }
    if status.configuration_index.0 > 0 {
        let index = status.configuration_index;
        let entry = cluster.entry(status.id, index);
        let committed = index <= status.commit || entry.is_some_and(|entry| entry.committed_by_leader);
        rows.push(row(texts::SINCE_ENTRY, texts::since_entry(index.0, committed)));
    }
    rows
}

/// Pending disk work, commands, reads and messages.
fn waiting(cluster: &Cluster, node: &NodeView) -> Vec<Row> {
    let status = &node.status;
    if node.running == Running::Stopped || cluster.is_unobserved(node.id) {
        return Vec::new();
    }
    let counts = [
        (texts::DISK_WRITES, u64::from(status.writes)),
        (texts::WAIT_FOR_DISK, u64::from(status.withheld)),
        (texts::DISK_READS, u64::from(status.loads)),
        (texts::PENDING_COMMANDS, u64::from(status.proposals)),
        (texts::SENT_TO_LEADER, u64::from(status.forwards)),
        (texts::PENDING_READS, u64::from(status.reads)),
        (texts::WAITING_MESSAGES, node.waiting),
    ];
    let waits = counts.into_iter().filter(|(_, count)| *count > 0);
    let mut rows: Vec<Row> = waits
        .map(|(name, count)| Row::new(name, count.to_string()))
        .collect();
    if let Some(since) = status.writes_since {
        rows.push(Row::new(texts::OLDEST_WRITE, span(cluster.now().since(since))));
    }
    if node.disk_stalled {
        rows.push(Row::new(texts::DISK_STALLED, texts::YES.to_string()));
    }
    rows
}

/// All keys with their values, and the number of client sessions.
fn state_machine(cluster: &Cluster, node: &NodeView) -> Vec<Row> {
    let pairs = machine(cluster, node.id).into_iter().flat_map(Machine::iter);
    let pairs: Vec<_> = pairs.map(|(key, value)| format!("{key}={value}")).collect();
    let values = (!pairs.is_empty())
        .then(|| Row::new(i18n::VALUES, pairs.join(", ")).asked(Question::Applied(node.id)));
    let sessions = node
        .sessions
        .map(|sessions| Row::new(texts::SESSIONS, sessions.to_string()));
    values.into_iter().chain(sessions).collect()
}

fn status_text(node: &NodeView) -> String {
    match node.running {
        Running::Stopped => i18n::STOPPED.to_owned(),
        Running::Paused => i18n::paused(i18n::role(node.status.role)),
        Running::Running => i18n::role_of_term(i18n::role(node.status.role), node.status.term.0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::Settings;

    #[test]
    fn node_card_begins_with_the_variables_of_figure_2() {
        let mut cluster = Cluster::new(Settings::plain(), 7).unwrap();
        cluster.run_until(Instant(1_000_000));
        let leader = Observed::node(&cluster, cluster.leader().unwrap()).unwrap();
        let card = node_card(&cluster, &leader);
        let rows = card.variables.iter();
        let named = rows.filter_map(|row| Some(format!("{} {}", row.in_paper?, row.value)));
        assert_eq!(
            named.collect::<Vec<_>>(),
            [
                "currentTerm 1",
                "votedFor D",
                "log[] 1 (term 1)",
                "commitIndex 1",
                "lastApplied 1"
            ]
        );
    }
}
