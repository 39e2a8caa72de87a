//! Texts about followers that catch up.

use crate::i18n::Text;
use crate::nouns::node_name;
use crate::story::texts::{names, number, plural};
use raft_sim::{NodeId, say};

pub(super) fn is_catching_up(nodes: usize) -> &'static str {
    plural(
        nodes,
        Text::new("is catching up", "holt auf"),
        Text::new("are catching up", "holen auf"),
    )
}
pub(super) fn has_caught_up(nodes: usize) -> &'static str {
    plural(
        nodes,
        Text::new("has caught up", "hat aufgeholt"),
        Text::new("have caught up", "haben aufgeholt"),
    )
}
pub(super) fn sends_missed(leader: NodeId, followers: &[NodeId]) -> String {
    let (leader, who) = (node_name(leader), names(followers));
    say!(
        "{leader} sends what {who} missed",
        "{leader} schickt, was {who} fehlt"
    )
}
pub(super) fn sent_missed(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "{leader} sent what they missed",
        "{leader} hat geschickt, was ihnen fehlte"
    )
}
/// `entries` is `None` if the follower needed a snapshot.
pub(super) fn got(entries: Option<u64>, leader: NodeId) -> String {
    let leader = node_name(leader);
    let what = match entries {
        None => say!("a snapshot", "einen Snapshot"),
        Some(1) => say!("one entry", "einen Eintrag"),
        Some(count) => {
            let count = number(u32::try_from(count).unwrap_or(u32::MAX));
            say!("{count} entries", "{count} Einträge")
        }
    };
    say!(
        "It got {what} from {leader}",
        "Er hat {what} von {leader} bekommen"
    )
}
