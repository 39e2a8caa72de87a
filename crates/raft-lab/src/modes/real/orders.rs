//! Actions on real nodes, as requests to the program that serves the page.

use raft_narration::format::with_capital;
use raft_narration::i18n;
use raft_sim::{Action, Cluster, NodeId, Observed};
use raft_tape::LiveAction;

/// An action of the user on the real nodes. It may need several requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RealAction {
    /// A description of the action. For a client's command, this is the command itself.
    pub says: String,
    pub orders: Vec<LiveAction>,
}

impl RealAction {
    /// Converts an action to requests. Returns `None` if the action is impossible on real nodes. `cluster` is
    /// the current state of the real cluster.
    pub fn of(action: &Action, cluster: &Cluster) -> Option<Self> {
        let each_link = |order: fn(u32, u32) -> LiveAction, fits: &dyn Fn(NodeId, NodeId, bool) -> bool| {
            let links = cluster.links().filter(|link| fits(link.from, link.to, link.cut));
            links.map(|link| order(link.from.0, link.to.0)).collect()
        };
        let orders = match action {
            Action::Stop { node } => vec![LiveAction::Stop(node.0)],
            Action::Restart { node } => vec![LiveAction::Start(node.0)],
            Action::Pause { node } => vec![LiveAction::Pause(node.0)],
            Action::Resume { node } => vec![LiveAction::Resume(node.0)],
            Action::Cut { from, to } => vec![LiveAction::Cut(from.0, to.0)],
            Action::Mend { from, to } => vec![LiveAction::Mend(from.0, to.0)],
            Action::CutBoth { a, b } => vec![LiveAction::Cut(a.0, b.0), LiveAction::Cut(b.0, a.0)],
            Action::MendBoth { a, b } => vec![LiveAction::Mend(a.0, b.0), LiveAction::Mend(b.0, a.0)],
            Action::Partition { groups } => {
                let side = |node: NodeId| groups.iter().position(|group| group.contains(&node));
                each_link(LiveAction::Cut, &|from, to, cut| !cut && side(from) != side(to))
            }
            Action::MendAll => each_link(LiveAction::Mend, &|_, _, cut| cut),
            Action::Submit { node, command } => vec![LiveAction::Submit {
                node: node.0,
                command: command.clone(),
            }],
            _ => return None,
        };
        let says = match action {
            Action::Submit { command, .. } => command.clone(),
            _ => with_capital(&i18n::action(action)),
        };
        Some(Self { says, orders })
    }

    /// Returns `true` if the answer can take seconds, because a node has to start.
    pub fn takes_long(&self) -> bool {
        self.orders
            .iter()
            .any(|order| matches!(order, LiveAction::Start(_)))
    }
}
