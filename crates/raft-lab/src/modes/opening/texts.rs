//! The captions of the opening.

use super::invitations::Invitation;
use super::stages::Stage;
use super::step::Step;
use raft_narration::i18n::{Text, language};
use raft_narration::nouns::{command, node_name};
use raft_sim::{Action, Term, letter, say};

pub(super) const fn stage(stage: Stage) -> Text {
    match stage {
        Stage::Elect => Text::new("Elect", "Wahl"),
        Stage::Write => Text::new("Write", "Schreiben"),
        Stage::Fail => Text::new("Fail", "Ausfall"),
        Stage::Split => Text::new("Split", "Trennung"),
        Stage::Heal => Text::new("Heal", "Heilung"),
    }
}

/// Returns the main sentence of a step and the line below it. Together they have at most 17 words, unless they stand
/// during an invitation: the pace gives no caption more time than that.
#[allow(clippy::too_many_lines, reason = "a table of sentences")]
pub(super) fn step(step: Step, is_by_page: bool) -> (String, String) {
    let [x5, y2, x3, x8] = ["x=5", "y=2", "x=3", "x=8"].map(command);
    let who = match is_by_page {
        true => Text::new("This page has", "Diese Seite hat"),
        false => Text::new("You", "Du hast"),
    };
    match step {
        Step::Waiting => (
            say!(
                "First, the nodes elect a leader.",
                "Zuerst wählen die Knoten einen Leader."
            ),
            say!(
                "Each ring is a timer. Watch which one runs out first.",
                "Jeder Ring ist ein Timer. Welcher läuft zuerst ab?"
            ),
        ),
        Step::Candidate(node, Term(term)) => {
            let node = node_name(node);
            (
                say!(
                    "{node} asks the others for their votes.",
                    "{node} bittet die anderen um ihre Stimmen."
                ),
                say!(
                    "Its timer ran out, so it begins term {term}.",
                    "Sein Timer ist abgelaufen, also beginnt er Term {term}."
                ),
            )
        }
        Step::Voting(node) => {
            let node = node_name(node);
            (
                say!("The others vote for {node}.", "Die anderen stimmen für {node}."),
                say!(
                    "It needs three of the five votes, counting its own.",
                    "Nötig sind drei der fünf Stimmen, die eigene mitgezählt."
                ),
            )
        }
        Step::Elected { leader, reaches_all } => {
            let leader = node_name(leader);
            (
                say!("{leader} is the leader.", "{leader} ist der Leader."),
                match reaches_all {
                    true => say!(
                        "Its heartbeats refill the timers, so nobody starts an election.",
                        "Seine Heartbeats füllen die Timer auf, also startet niemand eine Wahl."
                    ),
                    false => say!(
                        "Each of its heartbeats that arrives refills a timer.",
                        "Jeder seiner Heartbeats, der ankommt, füllt einen Timer auf."
                    ),
                },
            )
        }
        Step::EmptyLogs => (
            say!("Each node keeps a log.", "Jeder Knoten führt ein Log."),
            say!(
                "It lists the writes, in order. There are none yet.",
                "Es listet die Schreibzugriffe der Reihe nach auf. Noch gibt es keine."
            ),
        ),
        Step::Writing(node) => {
            let node = node_name(node);
            (
                say!(
                    "A client sends {x5} to {node}.",
                    "Ein Client sendet {x5} an {node}."
                ),
                say!(
                    "Every write goes through the leader.",
                    "Jeder Schreibzugriff geht über den Leader."
                ),
            )
        }
        Step::Copying(node) => {
            let node = node_name(node);
            (
                say!(
                    "{node} copies {x5} to the others.",
                    "{node} kopiert {x5} zu den anderen."
                ),
                say!(
                    "It stays dashed until {node} knows of three copies: a majority.",
                    "Es bleibt gestrichelt, bis {node} drei Kopien kennt: eine Mehrheit."
                ),
            )
        }
        Step::Committed { has_second_copy } => {
            let mut why = say!(
                "It now survives even if any two nodes fail.",
                "Es bleibt jetzt erhalten, auch wenn zwei Knoten ausfallen."
            );
            if has_second_copy {
                why += &say!(
                    " Despite a retry, {x5} is applied only once.",
                    " Trotz Wiederholung wird {x5} nur einmal angewendet."
                );
            }
            (say!("{x5} is committed.", "{x5} ist committet."), why)
        }
        Step::Stopped(node) => {
            let node = node_name(node);
            (
                say!("{who} stopped {node}.", "{who} {node} gestoppt."),
                say!(
                    "The client's {y2} waits, and the timers run down.",
                    "Der Client wartet mit {y2}, und die Timer laufen ab."
                ),
            )
        }
        Step::CandidateAgain(node) => {
            let node = node_name(node);
            (
                say!("{node} asks for votes.", "{node} bittet um Stimmen."),
                say!(
                    "Its timer ran out first. A new term has a new color.",
                    "Sein Timer lief zuerst ab. Ein neuer Term hat eine neue Farbe."
                ),
            )
        }
        Step::TookOver(node) => {
            let node = node_name(node);
            (
                say!("{node} takes over.", "{node} übernimmt."),
                say!(
                    "{x5} is still there, and the client tries {y2} again.",
                    "{x5} ist noch da, und der Client versucht {y2} erneut."
                ),
            )
        }
        Step::CommittedWithout(node) => {
            let node = node_name(node);
            (
                say!("{y2} is committed.", "{y2} ist committet."),
                say!(
                    "{node} is missing, but three of the five nodes are enough.",
                    "{node} fehlt, aber drei der fünf Knoten genügen."
                ),
            )
        }
        Step::Returned(node) => {
            let node = node_name(node);
            (
                say!("{who} restarted {node}.", "{who} {node} neu gestartet."),
                say!(
                    "It has missed {y2}, and gets it from the new leader.",
                    "Er hat {y2} verpasst und bekommt es vom neuen Leader."
                ),
            )
        }
        Step::CutOff(node) => {
            let node = node_name(node);
            (
                say!("{who} split the network.", "{who} das Netz getrennt."),
                say!(
                    "The leader {node} is on the small side.",
                    "Der Leader {node} ist auf der kleinen Seite."
                ),
            )
        }
        Step::WritingOnSmallSide(node) => {
            let node = node_name(node);
            (
                say!(
                    "A second client sends {x3} to {node}.",
                    "Ein zweiter Client sendet {x3} an {node}."
                ),
                say!(
                    "{node} reaches no majority, so it cannot commit.",
                    "{node} erreicht keine Mehrheit, also kann er nicht committen."
                ),
            )
        }
        Step::ElectedOnLargeSide(node) => {
            let node = node_name(node);
            (
                say!("The large side elects {node}.", "Die große Seite wählt {node}."),
                say!(
                    "The first client sends {x8} to this new leader.",
                    "Der erste Client sendet {x8} an diesen neuen Leader."
                ),
            )
        }
        Step::TwoLeaders { newer } => {
            let newer = node_name(newer);
            (
                say!(
                    "There are two leaders, but only {newer} can commit.",
                    "Es gibt zwei Leader, aber nur {newer} kann committen."
                ),
                say!(
                    "{x8} is committed. {x3} stays dashed.",
                    "{x8} ist committet. {x3} bleibt gestrichelt."
                ),
            )
        }
        Step::Healed => (
            say!("{who} healed the network.", "{who} das Netz wieder verbunden."),
            say!(
                "The two leaders can hear each other again.",
                "Die beiden Leader können einander wieder hören."
            ),
        ),
        Step::SteppedDown { older, newer } => {
            let older = node_name(older);
            let newer = node_name(newer);
            (
                say!(
                    "The old leader {older} steps down.",
                    "Der alte Leader {older} tritt zurück."
                ),
                say!(
                    "It has learned that {newer} has a newer term.",
                    "Er hat erfahren, dass {newer} einen neueren Term hat."
                ),
            )
        }
        Step::Replaced => (
            say!("{x3} is replaced by {x8}.", "{x3} wird durch {x8} ersetzt."),
            say!(
                "It was never committed, so nobody was promised it.",
                "Es war nie committet, also wurde es niemandem zugesagt."
            ),
        ),
        Step::TooFew => (
            say!("Too few nodes are running.", "Es laufen zu wenige Knoten."),
            say!(
                "It takes three to elect or commit. Click or tap a stopped node to restart it.",
                "Für Wahl und Commit braucht es drei. Klicke oder tippe auf einen gestoppten Knoten."
            ),
        ),
    }
}

pub(super) fn invitation(invitation: &Invitation) -> String {
    match invitation {
        Invitation::StopLeader(node) => {
            let node = letter(*node);
            say!("Stop {node}", "{node} stoppen")
        }
        Invitation::SplitNetwork => say!("Split the network", "Netz trennen"),
        Invitation::Heal => say!("Heal the network", "Netz verbinden"),
        Invitation::Repair(actions) => match actions[..] {
            [Action::Restart { node }] => {
                let node = letter(node);
                say!("Restart {node}", "{node} starten")
            }
            _ if actions
                .iter()
                .all(|action| matches!(action, Action::Restart { .. })) =>
            {
                say!("Restart all", "Alle starten")
            }
            _ => say!("Repair all", "Alles beheben"),
        },
    }
}

/// Returns the caption with which *Next* leads to an invitation.
pub(super) fn prompt(invitation: &Invitation) -> (String, String) {
    match invitation {
        Invitation::StopLeader(node) => {
            let node = node_name(*node);
            (
                say!("Now stop the leader {node}.", "Stoppe jetzt den Leader {node}."),
                say!(
                    "See what the others do without it.",
                    "Sieh, was die anderen ohne ihn tun."
                ),
            )
        }
        Invitation::SplitNetwork => (
            say!("Now cut the leader off.", "Schneide jetzt den Leader ab."),
            say!(
                "See what each side can still do.",
                "Sieh, was jede Seite noch kann."
            ),
        ),
        Invitation::Heal => (
            say!("Now heal the network.", "Verbinde jetzt das Netz wieder."),
            WATCH_THE_LOGS.into(),
        ),
        Invitation::Repair(_) => (
            say!("Now repair the cluster.", "Repariere jetzt den Cluster."),
            WATCH_THE_LOGS.into(),
        ),
    }
}

const WATCH_THE_LOGS: Text = Text::new("Keep an eye on the logs.", "Achte dabei auf die Logs.");

pub(super) const YOUR_TURN: Text = Text::new("Your turn.", "Du bist dran.");
pub(super) const TWO_GESTURES: Text = Text::new(
    "Click or tap a node to stop it, or a link to cut it.",
    "Ein Klick oder Tippen stoppt einen Knoten oder trennt eine Verbindung.",
);

pub(super) const CLIENT_STARTS: Text =
    Text::new("The client starts writing.", "Der Client beginnt zu schreiben.");
pub(super) const PRE_VOTE_IS_ON: Text = Text::new(
    "The cut turned pre-vote on: nodes ask before they start an election.",
    "Seit der Trennung gilt Vorabstimmung: Knoten fragen, bevor sie eine Wahl starten.",
);

pub(crate) const RUN_KEPT: Text = Text::new(
    "This is the opening. Your run is kept.",
    "Das ist die Einführung. Dein Lauf bleibt erhalten.",
);

pub(super) fn faults_caused(by_visitor: bool, by_page: bool) -> String {
    let who = match (by_visitor, by_page) {
        (true, false) => Text::new("You", "Du hast"),
        (true, true) => Text::new("You and this page", "Du und diese Seite habt"),
        (false, _) => Text::new("This page", "Diese Seite hat"),
    };
    say!(
        "{who} stopped a leader, and cut one off.",
        "{who} einen Leader gestoppt und einen abgeschnitten."
    )
}

pub(super) fn cost_of_faults(longest_wait_micros: u64) -> String {
    let tenths = longest_wait_micros.div_ceil(100_000);
    let wait = format!("{}{}{}", tenths / 10, language().point(), tenths % 10);
    say!(
        "No confirmed write was lost, and each was confirmed within {wait}\u{a0}s.",
        "Nichts Bestätigtes ging verloren, und jede Bestätigung kam innerhalb von {wait}\u{a0}s."
    )
}
