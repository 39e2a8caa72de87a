//! The sentences for what the page has done.

use raft_narration::story::texts::names;
use raft_sim::{Action, say};

/// `actions` were performed together, the last one first.
pub(in super::super) fn by_page(actions: &[&Action]) -> Option<String> {
    let nodes = actions.iter().filter_map(|action| match action {
        Action::Stop { node } | Action::Restart { node } => Some(*node),
        _ => None,
    });
    let nodes: Vec<_> = nodes.collect();
    let who = names(&nodes);
    Some(match actions.first()? {
        Action::Stop { .. } => say!("This page has stopped {who}.", "Diese Seite hat {who} gestoppt."),
        Action::Restart { .. } => say!(
            "This page has restarted {who}.",
            "Diese Seite hat {who} neu gestartet."
        ),
        Action::CutBoth { .. } => say!(
            "This page has cut a link.",
            "Diese Seite hat eine Verbindung getrennt."
        ),
        Action::SplitClients => say!(
            "This page has split the network.",
            "Diese Seite hat das Netz getrennt."
        ),
        Action::MendAll if !nodes.is_empty() => say!(
            "This page has healed all links and restarted {who}.",
            "Diese Seite hat alles wieder verbunden und {who} neu gestartet."
        ),
        Action::MendAll => say!(
            "This page has healed all links.",
            "Diese Seite hat alles wieder verbunden."
        ),
        _ => return None,
    })
}
