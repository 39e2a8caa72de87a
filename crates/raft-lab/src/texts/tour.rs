//! Texts about what a challenge allows.

use raft_narration::i18n::Text;
use raft_sim::say;

pub(crate) const NOT_ALLOWED: Text = Text::new(
    "That is not allowed in this challenge. Try again.",
    "Das ist in dieser Aufgabe nicht erlaubt. Versuche es noch einmal.",
);
pub(crate) const MUST_NOT_HAPPEN: Text = Text::new(
    "That must not happen in this challenge. Try again.",
    "Das darf in dieser Aufgabe nicht geschehen. Versuche es noch einmal.",
);
pub(crate) const CLIENT_ANSWERED: Text = Text::new(
    "Lost: the client has its answer, and will not ask again.",
    "Verloren: Der Client hat seine Antwort und fragt nicht noch einmal.",
);
pub(crate) const NO_NEWS: Text = Text::new(
    "Time has passed, and nothing decisive has happened. Your move.",
    "Zeit ist vergangen, und nichts Entscheidendes ist passiert. Du bist am Zug.",
);
pub(crate) const SOLUTION_IS_WATCH_ONLY: Text = Text::new(
    "This is the solution. To make your own moves, press Try again.",
    "Das ist die Lösung. Für eigene Züge drücke Noch einmal.",
);
pub(crate) const STEP_IS_WATCH_ONLY: Text = Text::new(
    "This step is for watching. To change the cluster, open it in the lab.",
    "Dieser Schritt ist zum Zuschauen. Um den Cluster zu ändern, öffne ihn im Labor.",
);
pub(crate) const CHALLENGE_NOT_STARTED: Text = Text::new(
    "The challenge starts later. Go forward to its start first.",
    "Die Aufgabe beginnt später. Geh erst bis zu ihrem Anfang vor.",
);

pub fn only(kinds: impl Iterator<Item = raft_lessons::Kind>) -> String {
    let kinds: Vec<&str> = kinds.map(|allowed| kind(allowed).now()).collect();
    let kinds = kinds.join(", ");
    say!(
        "Not part of this challenge. Allowed: {kinds}.",
        "Das gehört nicht zu dieser Aufgabe. Erlaubt: {kinds}."
    )
}

pub const fn kind(kind: raft_lessons::Kind) -> Text {
    use raft_lessons::Kind;
    match kind {
        Kind::Cut => Text::new("cut and heal links", "Verbindungen trennen und wiederherstellen"),
        Kind::Stop => Text::new("stop and restart nodes", "Knoten stoppen und neu starten"),
        Kind::Pause => Text::new(
            "pause and resume nodes",
            "Knoten anhalten und weiterlaufen lassen",
        ),
        Kind::TimeOut => Text::new("start elections", "Wahlen starten"),
        Kind::Submit => Text::new("send client commands", "Befehle als Client senden"),
        Kind::Members => Text::new(
            "change members, transfer leadership",
            "Mitglieder ändern, Führung übergeben",
        ),
        Kind::Snapshot => Text::new("take snapshots, compact logs", "Snapshots anlegen, Logs kürzen"),
        Kind::Message => Text::new(
            "drop, delay or deliver messages",
            "Nachrichten verwerfen, verzögern oder zustellen",
        ),
        Kind::Settings => Text::new("change conditions", "Bedingungen ändern"),
    }
}

pub fn solved(moves: u32, par: u32) -> String {
    match moves.cmp(&par) {
        std::cmp::Ordering::Less => say!(
            "Solved. Moves: {moves}, fewer than the best solution so far!",
            "Gelöst. Züge: {moves}, weniger als die bisher beste Lösung!"
        ),
        std::cmp::Ordering::Equal => say!(
            "Solved. Moves: {moves}, the best result.",
            "Gelöst. Züge: {moves}, der Bestwert."
        ),
        std::cmp::Ordering::Greater => say!(
            "Solved. Moves: {moves}, best: {par}.",
            "Gelöst. Züge: {moves}, Bestwert: {par}."
        ),
    }
}

pub(crate) const MOMENTS_NEED_LAB: Text = Text::new(
    "To keep moments of this run, open it in the lab first.",
    "Um Momente dieses Laufs zu merken, nimm ihn zuerst ins Labor mit.",
);
