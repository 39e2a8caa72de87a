//! Plays the runs from which questions are taken.

use super::plan::{Kind, Rng};
use raft_sim::edits::{Decision, Name, RuleName};
use raft_sim::given::Table;
use raft_sim::raft::{ClusterId, Envelope, Input, Message};
use raft_sim::{
    Action, Cluster, Index, MessageContent, MessageKind, MessageView, Micros, NodeId, Observed, PacketKind,
    Role, Run, Settings,
};

/// Longer logs would not fit on a phone, with a button for each entry.
pub(super) const ENTRIES_MAX: u64 = 6;
/// Enough for an election among five nodes.
const ELECTION_EVENTS: u32 = 30;
/// Enough for the repair after it.
const RUN_EVENTS: u32 = 110;

/// A message that is the next to arrive, and what the core of its receiver decides about it.
#[derive(Clone, Debug)]
pub(super) struct Delivery {
    pub(super) message: MessageView,
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    pub(super) input: Input,
    /// The decisions of the rules that the question is about. There is at least one.
    pub(super) decisions: Vec<Decision>,
}

impl Delivery {
    /// The value that the first rule has got for a name.
    pub(super) fn number(&self, name: Name) -> u64 {
        self.decisions[0].inputs.get(name).number().unwrap_or(0)
    }

    /// The terms of the entries in an append.
    pub(super) fn terms(&self) -> Vec<u64> {
        match &self.input {
            Input::Message(Envelope {
                message: Message::AppendEntries { entries, .. },
                ..
            }) => entries.iter().map(|entry| entry.id.term.0).collect(),
            _ => Vec::new(),
        }
    }
}

/// The Raft of the paper, in which only a script starts elections.
fn settings(nodes: u32, sends_singly: bool) -> Settings {
    let mut settings = Settings::plain();
    (settings.nodes, settings.pre_vote, settings.check_quorum) = (nodes, false, false);
    settings.election_timeout_min = Micros::from_millis(5_000);
    settings.election_timeout_max = Micros::from_millis(10_000);
    if sends_singly {
        settings.limits.append_bytes = 1;
    }
    settings
}

fn write(node: NodeId) -> Action {
    Action::Submit {
        node,
        command: "set x 1".to_owned(),
    }
}

/// Returns the logs that some short-lived leaders leave behind, if they are worth a question.
pub(super) fn logs(rng: &mut Rng) -> Option<Table> {
    let nodes = rng.pick(&[3, 5]);
    let mut cluster = Cluster::new(settings(nodes, true), rng.next()).ok()?;
    for round in 0..3 + rng.below(4) {
        let node = NodeId(1 + rng.below(nodes));
        cluster.act(Action::TimeOut { node }).ok()?;
        if !(0..ELECTION_EVENTS).any(|_| cluster.leader() == Some(node) || is_quiet(&mut cluster))
            || cluster.leader() != Some(node)
        {
            continue;
        }
        // One bit for each node that this leader reaches.
        let reached = if round == 0 {
            u64::MAX
        } else {
            rng.next() & rng.next() | 1 << node.0
        };
        for _ in 0..rng.below(5) / 2 {
            cluster.act(write(node)).ok()?;
        }
        for _ in 0..if round == 0 {
            5 * nodes
        } else {
            3 + rng.below(4 * nodes)
        } {
            drop_messages(&mut cluster, reached);
            cluster.step();
        }
        drop_messages(&mut cluster, 0);
        cluster.act(Action::Stop { node }).ok()?;
        cluster.act(Action::Restart { node }).ok()?;
    }
    let log = |node| {
        let terms = (1..).map_while(|index| Some(cluster.entry(node, Index(index))?.id.term.to_string()));
        terms.collect::<Vec<_>>()
    };
    let logs: Vec<_> = cluster.node_ids().map(log).collect();
    let fits = logs
        .iter()
        .all(|log| (1..=ENTRIES_MAX).contains(&(log.len() as u64)));
    let has_conflict = logs
        .iter()
        .any(|a| logs.iter().any(|b| a.iter().zip(b).any(|(a, b)| a != b)));
    let rows: Vec<_> = logs.iter().map(|log| log.join(",")).collect();
    Table::from_address(&rows.join("/"))
        .ok()
        .filter(|_| fits && has_conflict)
}

/// Handles the next event, unless that is far away.
fn is_quiet(cluster: &mut Cluster) -> bool {
    let soon = cluster.now().plus(cluster.settings().heartbeat_interval);
    cluster.next_event_at().is_none_or(|at| at > soon) || !cluster.step()
}

/// Drops the messages to the nodes whose bit is not set.
fn drop_messages(cluster: &mut Cluster, reached: u64) {
    let is_lost = |message: &MessageView| message.name.to.node().is_some_and(|to| reached >> to.0 & 1 == 0);
    for message in cluster.messages().filter(is_lost).collect::<Vec<_>>() {
        drop(cluster.act(Action::DropMessage { name: message.name }));
    }
}

/// Plays an election from these logs, and the repair after it. Offers `ask` each delivery that fits the kind, until it
/// takes one.
pub(super) fn search<T>(
    table: &Table,
    kind: Kind,
    rng: &mut Rng,
    ask: &dyn Fn(&Run, Delivery) -> Option<T>,
) -> Option<T> {
    let nodes = u32::try_from(table.rows().len()).ok()?;
    let sends_singly = kind == Kind::Commit || rng.one_in(2);
    let mut run = Run::new(table.adapt(settings(nodes, sends_singly)), rng.next()).ok()?;
    run.act(table.action()).ok()?;
    let node = NodeId(1 + rng.below(nodes));
    run.act(Action::TimeOut { node }).ok()?;
    let mut has_asked = Vec::new();
    for step in 0..if kind == Kind::Vote {
        ELECTION_EVENTS
    } else {
        RUN_EVENTS
    } {
        let disturbance = disturbance(run.cluster(), kind, step, rng);
        for action in disturbance {
            drop(run.act(action));
        }
        if let Some(delivery) = next_delivery(run.cluster(), kind) {
            // The votes of the others would give the answer away.
            let is_first = kind != Kind::Vote || !has_asked.contains(&delivery.from);
            has_asked.push(delivery.from);
            if is_first
                && rng.one_in(2)
                && let Some(found) = ask(&run, delivery)
            {
                return Some(found);
            }
        }
        run.step_event();
    }
    None
}

/// Returns a rival's election, a late copy of an append, a write, a lost message, or nothing.
fn disturbance(cluster: &Cluster, kind: Kind, step: u32, rng: &mut Rng) -> Vec<Action> {
    let node = NodeId(1 + rng.below(cluster.nodes()));
    let append = PacketKind::Raft(MessageKind::AppendEntries);
    let latest = cluster
        .messages()
        .filter(|message| message.kind == append)
        .last()
        .map(|message| message.name);
    match (kind, latest, cluster.leader()) {
        (Kind::Vote, ..) if step < 3 && rng.one_in(4) => vec![Action::TimeOut { node }],
        (Kind::Accept, Some(_), Some(leader)) if node != leader && rng.one_in(12) => {
            vec![Action::TimeOut { node }]
        }
        (Kind::Delete, Some(name), _) if rng.one_in(8) => {
            vec![
                Action::DuplicateMessage { name },
                Action::DelayMessage {
                    name,
                    by: Micros::from_millis(30),
                },
            ]
        }
        (Kind::Commit, _, Some(leader)) if cluster.submissions().count() < 2 && rng.one_in(8) => {
            vec![write(leader)]
        }
        (Kind::Commit, Some(name), _) if rng.one_in(10) => vec![Action::DropMessage { name }],
        _ => Vec::new(),
    }
}

/// The sender must still be what it was, or else the picture would not show what it has sent.
fn next_delivery(cluster: &Cluster, kind: Kind) -> Option<Delivery> {
    let message = cluster
        .messages()
        .find(|message| Some(message.arrives) == cluster.next_event_at())?;
    let (wanted, role, rules) = match kind {
        Kind::Vote => (MessageKind::RequestVote, Role::Candidate, [RuleName::Vote; 2]),
        Kind::Commit => (
            MessageKind::AppendEntriesReply,
            Role::Follower,
            [RuleName::Commit; 2],
        ),
        _ => (
            MessageKind::AppendEntries,
            Role::Leader,
            [RuleName::Accept, RuleName::Delete],
        ),
    };
    let (from, to) = (message.name.from.node()?, message.name.to.node()?);
    let is_unchanged = cluster.role(from) == Some(role) && cluster.core(from)?.term() == message.term;
    (message.kind == PacketKind::Raft(wanted) && is_unchanged).then_some(())?;
    let MessageContent::Raft(sent) = cluster.carried(message.name)?.says else {
        return None;
    };
    let input = Input::Message(Envelope {
        cluster: ClusterId(1),
        from,
        to,
        term: message.term,
        message: sent.clone(),
    });
    let mut decisions = cluster.core(to)?.decisions(message.arrives, input.clone());
    decisions.retain(|decision| rules.contains(&decision.rule));
    (!decisions.is_empty()).then_some(Delivery {
        message,
        from,
        to,
        input,
        decisions,
    })
}
