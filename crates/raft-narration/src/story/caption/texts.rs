//! Texts for captions about a cluster at work.

use crate::i18n::Text;
use crate::nouns::node_name;
use crate::story::texts::{names, number};
use raft_sim::{NodeId, say};

pub(super) const KEEPS_WRITING: Text = Text::new("The client keeps writing.", "Der Client schreibt weiter.");
pub(super) fn commits_each(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "{leader} commits each write once a majority stores it.",
        "{leader} committet jeden Eintrag, sobald eine Mehrheit ihn speichert."
    )
}
pub(super) fn falls_behind(nodes: &[NodeId]) -> String {
    let who = names(nodes);
    match nodes {
        [_] => say!("{who} falls behind", "{who} bleibt zurück"),
        _ => say!("{who} fall behind", "{who} bleiben zurück"),
    }
}
pub(super) const IS_NOT_RUNNING: Text = Text::new("It is not running", "Er läuft nicht");
pub(super) fn cannot_reach_them(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!("{leader} cannot reach them", "{leader} erreicht sie nicht")
}
pub(super) const STILL_A_MAJORITY: Text = Text::new(
    "The others are still a majority",
    "Die anderen sind noch eine Mehrheit",
);
pub(super) fn cannot_depose(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "Pre-vote keeps it from deposing {leader}",
        "Nur die Vorabstimmung hindert ihn, {leader} abzusetzen"
    )
}
pub(super) fn several_leaders(count: usize, newest: NodeId) -> String {
    let (count, newest) = (
        number(u32::try_from(count).unwrap_or(u32::MAX)),
        node_name(newest),
    );
    say!(
        "There are {count} leaders, but only {newest} can commit.",
        "Es gibt {count} Leader, aber nur {newest} kann committen."
    )
}
/// `groups` is the number of parts of the network, if each of them is too small.
pub(super) fn no_majority_reached(groups: Option<usize>, needed: u32) -> String {
    let needed = number(needed);
    match groups.and_then(|groups| u32::try_from(groups).ok()).map(number) {
        Some(groups) => say!(
            "There are {groups} groups, and none is large enough: a majority is {needed} running nodes.",
            "Es gibt {groups} Gruppen, und keine ist groß genug: Eine Mehrheit sind {needed} laufende Knoten."
        ),
        None => say!(
            "No node has enough links left: a majority takes {needed} nodes.",
            "Kein Knoten hat noch genug Verbindungen: Eine Mehrheit sind {needed} Knoten."
        ),
    }
}
pub(super) fn lead_without_majority(leaders: &[NodeId]) -> String {
    let who = names(leaders);
    match leaders {
        [_] => say!(
            "{who} still leads, but cannot commit without a majority.",
            "{who} ist noch Leader, kann aber ohne Mehrheit nichts committen."
        ),
        _ => say!(
            "{who} still lead, but cannot commit without a majority.",
            "{who} sind noch Leader, können aber ohne Mehrheit nichts committen."
        ),
    }
}
pub(super) const NEITHER_HALF: Text = Text::new("Neither half can commit.", "Keine Hälfte kann committen.");
pub(super) const WHY_ODD: Text = Text::new(
    "That is why clusters have an odd size.",
    "Deshalb haben Cluster eine ungerade Größe.",
);
pub(super) fn cannot_commit(older: &[NodeId], write: Option<&str>) -> String {
    let who = names(older);
    match (older, write) {
        ([_], Some(write)) => say!(
            "{who} has no majority, so its {write} stays dashed.",
            "{who} hat keine Mehrheit, also bleibt sein {write} gestrichelt."
        ),
        ([_], None) => say!(
            "{who} has no majority, and has not heard of the newer term.",
            "{who} hat keine Mehrheit und weiß nichts vom neueren Term."
        ),
        _ => say!(
            "{who} have no majority, and have not heard of the newer term.",
            "{who} haben keine Mehrheit und wissen nichts vom neueren Term."
        ),
    }
}
pub(super) fn retried_across_split(leader: NodeId, write: &str) -> String {
    let leader = node_name(leader);
    say!(
        "{leader} has no majority, so the client has sent {write} across the split.",
        "{leader} hat keine Mehrheit, also hat der Client {write} auf die andere Seite geschickt."
    )
}
pub fn cut(a: NodeId, b: NodeId) -> String {
    let (a, b) = (raft_sim::node_name(a), raft_sim::node_name(b));
    say!("Cut {a}\u{2013}{b}", "{a}\u{2013}{b} trennen")
}
pub(super) const AS_IN_THE_PAPER: Text = Text::new("Try it as in the paper", "Wie im Paper versuchen");
pub const TAKE_OFF_STAGE: Text = Text::new("Take it off the stage", "Von der Bühne nehmen");
pub(super) const RESTLESS: Text = Text::new("The leader keeps changing.", "Der Leader wechselt ständig.");
pub(super) const RESTLESS_WHY: Text = Text::new(
    "A node that cannot hear it raises the term, so it must step down.",
    "Ein Knoten, der ihn nicht hört, erhöht den Term, also muss er abtreten.",
);
pub(super) const RESTLESS_WITH_PRE_VOTE_WHY: Text = Text::new(
    "Without writes no log falls behind, so a node that cannot hear it wins even the pre-vote.",
    "Ohne neue Einträge fällt kein Log zurück, also gewinnt ein Knoten, der ihn nicht hört, auch die Vorabstimmung.",
);
pub(super) fn will_not_go(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "{leader} cannot commit, and will not step down.",
        "{leader} kann nicht committen und tritt nicht zurück."
    )
}
pub(super) fn successor_waits(leader: NodeId, successor: NodeId) -> String {
    let (leader, successor) = (node_name(leader), node_name(successor));
    say!(
        "{successor} could win an election, but still hears {leader}.",
        "{successor} könnte eine Wahl gewinnen, hört aber noch {leader}."
    )
}
pub(super) const NOBODY_CAN_WIN: Text = Text::new(
    "No node can win an election.",
    "Kein Knoten kann eine Wahl gewinnen.",
);
pub(super) const NOBODY_CAN_WIN_WHY: Text = Text::new(
    "Those that reach a majority have logs that are behind. No setting cures that.",
    "Wer eine Mehrheit erreicht, dessen Log liegt zurück. Dagegen hilft keine Einstellung.",
);
