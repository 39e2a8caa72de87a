//! Texts that say where the core decides by something else than the text of a rule.

pub mod prepared;

use crate::i18n::Text;
use raft_sim::say;

pub(super) const PRE_VOTE: Text = Text::new(
    "This is a pre-vote, which figure 2 does not have. The rule decides only the real election.",
    "Das ist eine Vorwahl, die Abbildung 2 nicht kennt. Die Regel entscheidet nur die echte Wahl.",
);
pub(super) const SWITCH_IS_OFF: Text = Text::new(
    "A switch is off, so the node may decide otherwise than this text.",
    "Ein Schalter ist aus, deshalb kann der Knoten anders entscheiden als dieser Text.",
);
pub(super) const NOT_ASKED: Text = Text::new(
    "The node did not ask this rule here, as with snapshots, changes of members, and entries that are already committed.",
    "Der Knoten hat diese Regel hier nicht befragt, wie bei Snapshots, Änderungen der Mitglieder und schon committeten Einträgen.",
);
pub(super) const HEARTBEAT: Text = Text::new(
    "This is a heartbeat. Ours has no prevLogIndex, so its leaderCommit is at most what this node has confirmed.",
    "Das ist ein Heartbeat. Unserer hat keinen prevLogIndex, deshalb ist sein leaderCommit höchstens das, was dieser Knoten bestätigt hat.",
);

pub(in crate::story) fn refuses_otherwise(reason: &str) -> String {
    say!(
        "It refuses for a reason that figure 2 does not have: {reason}.",
        "Er lehnt aus einem Grund ab, den Abbildung 2 nicht kennt: {reason}."
    )
}
