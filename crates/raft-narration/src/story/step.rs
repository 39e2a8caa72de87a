//! A step: what one node gets, checks, changes and sends. It is derived from the events of one input, the node's state
//! before and after it, and the core's own decisions.

mod caption;
mod changes;
mod checks;
mod input;
mod majority;
mod notes;
mod outline;
mod outputs;
mod rank;
pub mod texts;
mod turn;

pub use changes::{Change, Variable};
pub use checks::Check;
pub use turn::{Turn, containing, neighbour};

use crate::i18n::{Language, language};
use crate::story::caption::Caption;
use raft_sim::raft::{Configuration, Message};
use raft_sim::{
    Action, Cluster, Event, EventId, EventKind, Handled, Index, Instant, MessageId, MessageKind, NodeId,
    NodeView, Observed, Packet, PacketKind, Record,
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The event of the input.
    pub event: EventId,
    pub at: Instant,
    /// The label of the input, such as "B gets".
    pub receiver: String,
    /// The message, the timeout or the command.
    pub input: String,
    /// The fields of the message, with the paper's names.
    pub fields: Vec<(&'static str, String)>,
    pub checks: Vec<Check>,
    /// Where the values of a check come from, and where the node decides by something else than figure 2.
    pub notes: Vec<String>,
    /// `true` if a note is about an extension, so that Figure 2 only would do this step differently.
    pub has_extension: bool,
    pub changes: Vec<Change>,
    /// What the node sends, applies or answers.
    pub outputs: Vec<String>,
    pub caption: Caption,
    pub marks: Marks,
    pub language: Language,
}

/// What the stage points out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Marks {
    /// `None` for a step of the client or of the network.
    pub node: Option<NodeId>,
    /// The message that has arrived. It is no longer in flight.
    pub arrived: Option<Packet>,
    /// What it says, if it is a message between nodes.
    pub content: Option<Message>,
    /// The messages that were sent or lost.
    pub messages: Vec<MessageId>,
    /// The messages that wait for a disk, also since an earlier step. They have no count yet.
    pub withheld: Vec<Packet>,
    /// The first and the last entry of the node's log that were appended, replaced or committed.
    pub entries: Option<(Index, Index)>,
}

/// What a step is derived from.
struct Facts<'a> {
    /// The cluster before the step, and its nodes.
    earlier: &'a Cluster,
    before: &'a [NodeView],
    cluster: &'a Cluster,
    records: Vec<&'a Record>,
    /// The record that the caption tells.
    main: &'a Record,
    input: &'a Record,
    /// What the core was given for the input, and has decided. `None` if the input did not reach a core.
    handled: Option<&'a Handled>,
    /// The same for all inputs, and for the messages that were lost at once.
    watched: &'a [Handled],
    node: Option<NodeId>,
}

impl Facts<'_> {
    fn kinds(&self) -> impl Iterator<Item = &EventKind> {
        self.records.iter().map(|record| &record.what)
    }

    fn node_before(&self) -> Option<&NodeView> {
        self.before.iter().find(|view| Some(view.id) == self.node)
    }

    /// The members by which the node has counted.
    fn configuration(&self) -> Option<&Configuration> {
        Some(&self.node_before()?.status.configuration)
    }

    fn has(&self, fits: impl Fn(&Event) -> bool) -> bool {
        self.kinds()
            .any(|what| matches!(what, EventKind::Node(event) if fits(event)))
    }

    const fn arrived(&self) -> Option<Packet> {
        match self.input.what {
            EventKind::Delivered(packet) => Some(packet),
            _ => None,
        }
    }

    /// The message between nodes that has arrived.
    fn message(&self) -> Option<&Message> {
        Some(&self.handled?.message.as_ref()?.message)
    }

    /// The message that has arrived, with the kind that it really has.
    fn arrived_unmarked(&self) -> Option<Packet> {
        Some(self.unmarked(self.arrived()?, self.message()))
    }

    /// With Figure 2 only, the packet of a heartbeat or its reply stands for an AppendEntries, unless a read has caused it.
    fn unmarked(&self, packet: Packet, message: Option<&Message>) -> Packet {
        let kind = match (packet.kind, message) {
            _ if !self.cluster.is_figure_2_only() => return packet,
            (PacketKind::Raft(_), Some(message)) => message.kind(),
            (PacketKind::Raft(MessageKind::Heartbeat), None) => MessageKind::AppendEntries,
            (PacketKind::Raft(MessageKind::HeartbeatReply), None) => MessageKind::AppendEntriesReply,
            _ => return packet,
        };
        Packet {
            kind: PacketKind::Raft(kind),
            ..packet
        }
    }
}

fn node_views(cluster: &Cluster) -> Vec<NodeView> {
    cluster.node_ids().filter_map(|node| cluster.node(node)).collect()
}

const fn is_input(record: &Record) -> bool {
    use EventKind::{Acted, Delivered, Flushed, Loaded, Requested, SnapshotSaved, TimerFired};
    matches!(
        record.what,
        Delivered(_)
            | TimerFired
            | Flushed { .. }
            | Acted(_)
            | Requested { .. }
            | Loaded { .. }
            | SnapshotSaved { .. }
    )
}

impl Step {
    /// Returns what would happen if this message arrived now. `None` if it is not in flight.
    pub fn if_arrived(cluster: &Cluster, name: MessageId) -> Option<Self> {
        let mut copy = cluster.clone();
        copy.watch_inputs(cluster.journal().end());
        let action = copy.act(Action::DeliverMessage { name }).ok()?;
        let handled = copy.take_handled();
        Self::of(cluster, &copy, EventId(action.0 + 1), &handled)
    }

    /// Derives the step from the records since `first`. `None` if there are none.
    fn of(earlier: &Cluster, cluster: &Cluster, first: EventId, handled: &[Handled]) -> Option<Self> {
        let records: Vec<_> = cluster.journal().since(first).collect();
        let main = rank::main_record(&records)?;
        // A real node can take several inputs before it acts.
        let is_cause = |record: &Record| record.id == main.id || main.causes.as_slice().contains(&record.id);
        let cause = records
            .iter()
            .rfind(|record| is_input(record) && is_cause(record));
        let input = *cause.or(records.first())?;
        let facts = Facts {
            earlier,
            before: &node_views(earlier),
            cluster,
            main,
            input,
            handled: handled.iter().find(|handled| handled.event == input.id),
            watched: handled,
            node: acting_node(input).or_else(|| records.iter().find_map(|record| acting_node(record))),
            records,
        };
        let (changes, entries) = changes::list(&facts);
        let checks = checks::list(&facts);
        let (notes, has_extension) = notes::list(&facts, &checks);
        let outputs = outputs::list(&facts);
        let messages = facts.kinds().filter_map(|what| match what {
            EventKind::Sent(packet) | EventKind::Lost(packet, _) => Some(packet.name),
            _ => None,
        });
        Some(Self {
            event: input.id,
            at: input.at,
            receiver: input::receiver(&facts),
            input: input::title(&facts),
            fields: input::fields(&facts),
            has_extension,
            notes,
            caption: caption::caption(&facts, &changes, &outputs),
            marks: Marks {
                node: facts.node,
                arrived: facts.arrived(),
                content: facts.message().cloned(),
                messages: messages.collect(),
                withheld: outputs::waiting(&facts),
                entries,
            },
            checks,
            changes,
            outputs,
            language: language(),
        })
    }
}

/// The record of a lost message names its receiver, which does nothing.
const fn acting_node(record: &Record) -> Option<NodeId> {
    match record.what {
        EventKind::Lost(..) => None,
        _ => record.node,
    }
}
