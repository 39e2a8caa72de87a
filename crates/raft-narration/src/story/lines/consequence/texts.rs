//! Texts for what follows from a gesture.

use crate::i18n::Text;
use crate::nouns::node_name;
use crate::story::texts::{names, number};
use raft_sim::{NodeId, say};

pub(super) const NOTHING_CHANGES: Text = Text::new(
    "Nothing changes: followers talk only to the leader",
    "Nichts ändert sich: Follower sprechen nur mit dem Leader",
);
pub(super) fn nothing_changes_for(a: NodeId, b: NodeId) -> String {
    let (a, b) = (node_name(a), node_name(b));
    say!(
        "Nothing changes for {a} and {b}: followers talk only to the leader",
        "Für {a} und {b} ändert sich nichts: Follower sprechen nur mit dem Leader"
    )
}
pub(super) fn try_link_of(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!("Try a link of {leader}", "Versuch eine von {leader}")
}
pub(super) fn is_not_running(node: NodeId) -> String {
    let node = node_name(node);
    say!(
        "Nothing changes, because {node} is not running",
        "Nichts ändert sich, denn {node} läuft nicht"
    )
}
pub(super) fn no_longer_hears(node: NodeId, leader: NodeId) -> String {
    let (node, leader) = (node_name(node), node_name(leader));
    say!(
        "{node} no longer hears {leader}",
        "{node} hört {leader} nicht mehr"
    )
}
pub(super) fn reaches_again(leader: NodeId, node: NodeId) -> String {
    let (leader, node) = (node_name(leader), node_name(node));
    say!("{leader} reaches {node} again", "{leader} erreicht {node} wieder")
}
pub(super) fn reaches_all(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "{leader} reaches every running node again",
        "{leader} erreicht wieder alle laufenden Knoten"
    )
}
pub(super) fn cannot_vote(a: NodeId, b: NodeId) -> String {
    let (a, b) = (node_name(a), node_name(b));
    say!(
        "{a} and {b} can no longer vote for each other",
        "{a} und {b} können nicht mehr füreinander stimmen"
    )
}
pub(super) fn can_vote(a: NodeId, b: NodeId) -> String {
    let (a, b) = (node_name(a), node_name(b));
    say!(
        "{a} and {b} can vote for each other again",
        "{a} und {b} können wieder füreinander stimmen"
    )
}
pub(super) fn leaders_meet(leaders: &[NodeId], deviates: bool) -> String {
    let who = names(leaders);
    let then = Text::new(", and the newest term wins", ", und der neueste Term gewinnt");
    let then = if deviates { "" } else { then.now() };
    say!(
        "The leaders {who} hear each other again{then}",
        "Die Leader {who} hören einander wieder{then}"
    )
}
pub(super) fn no_leader(needed: Option<u32>) -> String {
    match needed.filter(|needed| *needed > 1).map(number) {
        None => say!("There is no leader", "Es gibt keinen Leader"),
        Some(votes) => say!(
            "There is no leader, and it takes {votes} votes to elect one",
            "Es gibt keinen Leader, und eine Wahl braucht {votes} Stimmen"
        ),
    }
}
pub(super) fn needs_only_a_majority(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "{leader} needs only a majority of the disks",
        "{leader} braucht nur eine Mehrheit der Platten"
    )
}
pub(super) fn answers_after_own_disk(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "{leader} confirms a write only once its own disk has it",
        "{leader} bestätigt erst, was auf seiner eigenen Platte ist"
    )
}
