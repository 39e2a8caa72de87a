//! Texts for the scenes.

use crate::i18n::Text;
use raft_lab::scenes::{LOST_MESSAGES_PER_TEN, SceneNodes};
use raft_sim::{node_name, say};

pub const SCENES: Text = Text::new("Things to try", "Zum Ausprobieren");
pub const THIS_CLUSTER: Text = Text::new("On this cluster", "Mit diesem Cluster");
pub const PREPARED: Text = Text::new("Prepared scenes", "Vorbereitete Szenen");
pub const BACK: Text = Text::new("Back", "Zurück");
pub const MORE: Text = Text::new("More", "Mehr");
pub const STOP_FAILING: Text = Text::new("Stop failing", "Nicht mehr ausfallen");
pub const FAILED: Text = Text::new(
    "This scene could not be played.",
    "Diese Szene ließ sich nicht abspielen.",
);

pub fn watch(scene_nodes: &SceneNodes) -> String {
    match *scene_nodes {
        SceneNodes::StopLeader { leader } => {
            let leader = node_name(leader);
            say!(
                "Watch who takes over when {leader} stops, and whether x stays 5.",
                "Achte darauf, wer übernimmt, wenn {leader} stoppt, und ob x 5 bleibt."
            )
        }
        SceneNodes::SplitNetwork { .. } => say!(
            "Watch which side can still commit when the network splits.",
            "Achte darauf, welche Seite noch committen kann, wenn das Netz getrennt wird."
        ),
        SceneNodes::TwoLeaders { old, new, .. } => {
            let [old, new] = [old, new].map(node_name);
            say!(
                "Check-quorum is off, so {old} stays leader: watch {new} become a second one.",
                "Check-Quorum ist aus, daher bleibt {old} Leader: Achte darauf, wie {new} der zweite wird."
            )
        }
        SceneNodes::SplitVote { candidates } => {
            let [first, second] = candidates.map(node_name);
            say!(
                "Watch {first} and {second} ask for votes at the same time: each gets two of the three it needs.",
                "{first} und {second} bitten gleichzeitig um Stimmen: Jeder bekommt nur zwei der drei nötigen."
            )
        }
        SceneNodes::UnevenLogs { leader, long, .. } => {
            let [leader, long] = [leader, long].map(node_name);
            say!(
                "Watch {leader} repair the other logs once the links are healed: entries that only {long} has are replaced.",
                "Achte darauf, wie {leader} die anderen Logs angleicht, sobald alle wieder verbunden sind: Einträge, die nur {long} hat, werden ersetzt."
            )
        }
        SceneNodes::LoseMessages { leader } => {
            let leader = node_name(leader);
            say!(
                "{LOST_MESSAGES_PER_TEN} of 10 messages are lost: watch {leader} resend them until a majority stores each entry.",
                "{LOST_MESSAGES_PER_TEN} von 10 Nachrichten gehen verloren: Achte darauf, wie {leader} sie noch einmal sendet, bis eine Mehrheit jeden Eintrag speichert."
            )
        }
    }
}

/// Returns the sentence that tells the user that a scene has replaced a cluster of another size.
pub fn cluster_resized(nodes: u32) -> String {
    say!(
        "This scene uses {nodes} nodes.",
        "Diese Szene hat {nodes} Knoten."
    )
}
