//! Texts of the command form.

use crate::i18n::Text;
use raft_narration::story::silence::NoAnswerReason;
use raft_sim::{Letter, say};

pub const TO_LEADER: Text = Text::new("to: leader", "an: Leader");
pub const TO_FOLLOWER: Text = Text::new("to: follower", "an: Follower");
pub const KEEP_WRITING: Text = Text::new("keep writing", "weiter schreiben");
pub const SEND: Text = Text::new("Send", "Senden");
/// A rewritten rule may wait for something else than a majority.
pub const NOT_COMMITTED: Text = Text::new("not committed yet", "noch nicht committet");
pub const WAITS_FOR_MAJORITY: Text = Text::new("waiting for a majority", "wartet auf eine Mehrheit");

pub fn number_after(key: &str, sign: &str) -> String {
    const KEY_CHARS_MAX: usize = 24;
    let start = key.chars().take(KEY_CHARS_MAX).collect::<String>() + sign;
    say!(
        "Write one whole number after {start}, for example {start}5.",
        "Schreibe eine ganze Zahl hinter {start}, etwa {start}5."
    )
}

pub const UNKNOWN_OPERATOR: Text = Text::new(
    "A command can set or add: write x=5, x+2 or x-2.",
    "Ein Befehl kann setzen oder addieren: Schreibe x=5, x+2 oder x-2.",
);

pub fn to_node(node: Letter) -> String {
    say!("to: {node}", "an: {node}")
}

pub fn no_answer(node: Letter, silence: NoAnswerReason, again: Option<&str>) -> String {
    let why = match silence {
        NoAnswerReason::Stopped => say!("{node} is stopped", "{node} ist gestoppt"),
        NoAnswerReason::Paused => say!("{node} is paused", "{node} ist angehalten"),
        NoAnswerReason::RequestLost(_) => say!("request to {node} lost", "Anfrage an {node} verloren"),
        NoAnswerReason::AnswerLost(_) => say!("answer from {node} lost", "Antwort von {node} verloren"),
    };
    match again {
        Some(at) => say!("{why}; retry at {at}", "{why}; nächster Versuch bei {at}"),
        None => why,
    }
}

pub fn waits_for(command: &str) -> String {
    say!("waits for {command}", "wartet auf {command}")
}

pub fn committed(answer: &str) -> String {
    say!("committed: {answer}", "committet: {answer}")
}

pub fn read_by_round(node: Letter) -> String {
    say!(
        "a majority confirmed that {node} is still leader",
        "eine Mehrheit bestätigte, dass {node} noch Leader ist"
    )
}

pub fn read_by_lease(node: Letter) -> String {
    say!(
        "{node} has a lease, so it answered without asking the others",
        "{node} hat eine Lease und antwortete, ohne die anderen zu fragen"
    )
}

pub fn read_by_leader(leader: Letter, leased: bool) -> String {
    if leased {
        say!(
            "the follower asked the leader, {leader}, for its commit index; {leader} has a lease",
            "der Follower fragte den Leader {leader} nach dessen Commit-Index; {leader} hat eine Lease"
        )
    } else {
        say!(
            "the follower asked the leader, {leader}, for its commit index; a majority confirmed that {leader} is still leader",
            "der Follower fragte den Leader {leader} nach dessen Commit-Index; eine Mehrheit bestätigte, dass {leader} noch Leader ist"
        )
    }
}

pub fn read_alone(node: Letter) -> String {
    say!(
        "{node} did not need to ask other nodes",
        "{node} musste keinen anderen Knoten fragen"
    )
}

pub fn read_once_applied(explanation: &str) -> String {
    say!(
        "{explanation}; the answer came once the node had applied everything that was committed before the read",
        "{explanation}; die Antwort kam, sobald alles angewendet war, was vor der Leseanfrage committet war"
    )
}
