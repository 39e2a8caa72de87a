//! Descriptions of the events that no other module describes: starts, stops, pauses, timers, disks,
//! snapshots, finished membership changes and violations.

use super::{Description, Importance, Language, acted, clients, description, entries, messages, node_events};
use crate::cluster::journal::EventKind;
use crate::id::node_name;
use raft::{Outcome, RecoverError};

pub(super) fn describe(language: Language, who: &str, what: &EventKind) -> Description {
    let say = |english, german, importance| description(who, language.choose(english, german), importance);
    match what {
        EventKind::Acted(action) => acted(action, language),
        EventKind::Node(event) => node_events::describe(language, who, event),
        EventKind::Sent(packet) => messages::sent(language, packet),
        EventKind::Delivered(packet) => messages::delivered(language, packet),
        EventKind::Waits(packet) => messages::waits(language, who, packet),
        EventKind::Lost(packet, why) => messages::lost(language, packet, *why),
        EventKind::Duplicated { original, .. } => messages::duplicated(language, original),
        EventKind::Asked { .. }
        | EventKind::Accepted { .. }
        | EventKind::SentAway { .. }
        | EventKind::Answered { .. }
        | EventKind::Superseded { .. }
        | EventKind::Unknown { .. }
        | EventKind::PassedOn { .. }
        | EventKind::ReadBegun { .. }
        | EventKind::Read { .. }
        | EventKind::ReadAnswered { .. }
        | EventKind::Registered { .. }
        | EventKind::WritesStalled { .. }
        | EventKind::WritesResumed { .. }
        | EventKind::SessionExpired { .. } => clients::describe(language, who, what),
        EventKind::SnapshotSaved { .. } | EventKind::Installed { .. } | EventKind::SnapshotGivenUp { .. } => {
            snapshot(language, who, what)
        }
        EventKind::TimerFired => description(
            say!(language, "{who}'s timer", "der Timer von {who}"),
            language.choose("runs out", "läuft ab"),
            Importance::Noise,
        ),
        EventKind::Flushed { last, .. } => {
            let log = match last.index.0 {
                0 => language
                    .choose("the log on disk is empty", "das Log auf der Platte ist leer")
                    .to_owned(),
                upto => say!(
                    language,
                    "the log on disk ends with entry {upto}",
                    "das Log auf der Platte endet mit Eintrag {upto}"
                ),
            };
            description(
                say!(language, "{who}'s disk", "die Platte von {who}"),
                language.choose("confirms a write", "bestätigt einen Schreibvorgang"),
                Importance::Noise,
            )
            .because(log)
        }
        EventKind::Applied { first, upto } => {
            let which = entries(language, first.0, upto.0);
            description(
                who,
                say!(language, "applies {which}", "wendet {which} an"),
                Importance::Detail,
            )
        }
        EventKind::Started { restarts: 0, .. } => say("starts", "startet", Importance::Detail),
        EventKind::Started { term, last, .. } => {
            let log = match last.index.0 {
                0 => language.choose("an empty log", "ein leeres Log").to_owned(),
                upto => say!(
                    language,
                    "the log up to entry {upto}",
                    "das Log bis Eintrag {upto}"
                ),
            };
            say("restarts", "startet neu", Importance::Main).because(say!(
                language,
                "its disk stores term {term} and {log}",
                "auf seiner Platte sind Term {term} und {log}"
            ))
        }
        EventKind::Stopped { writes_lost } => {
            let lost = match writes_lost {
                0 => language
                    .choose(
                        "it keeps only what is on its disk",
                        "er behält nur, was auf seiner Platte ist",
                    )
                    .to_owned(),
                1 => language
                    .choose(
                        "1 write did not reach its disk and is lost",
                        "1 Schreibvorgang hat seine Platte nicht erreicht und ist verloren",
                    )
                    .to_owned(),
                lost => say!(
                    language,
                    "{lost} writes did not reach its disk and are lost",
                    "{lost} Schreibvorgänge haben seine Platte nicht erreicht und sind verloren"
                ),
            };
            say("stops", "stoppt", Importance::Main).because(lost)
        }
        EventKind::Paused => say("is paused", "ist angehalten", Importance::Main).because(language.choose(
            "it does nothing, but keeps its memory",
            "er tut nichts, vergisst aber auch nichts",
        )),
        EventKind::Resumed { waiting } => {
            let why = match waiting {
                0 => language
                    .choose("nothing was waiting for it", "nichts hat auf ihn gewartet")
                    .to_owned(),
                1 => language
                    .choose("1 event was waiting for it", "1 Ereignis hat auf ihn gewartet")
                    .to_owned(),
                waiting => say!(
                    language,
                    "{waiting} events were waiting for it",
                    "{waiting} Ereignisse haben auf ihn gewartet"
                ),
            };
            say("resumes", "läuft weiter", Importance::Main).because(why)
        }
        EventKind::ChangeDecided { outcome } => change_decided(language, who, outcome).by("§6"),
        EventKind::ChangeRefused { why } => say(
            "gives up the change of members",
            "gibt die Änderung der Mitglieder auf",
            Importance::Main,
        )
        .because(match why {
            raft::ChangeError::NotLeader { .. } => language
                .choose("it no longer leads", "er ist nicht mehr Leader")
                .to_owned(),
            _ => super::refusals::change(language, why),
        })
        .by("§6"),
        EventKind::CommandDecided { outcome } => clients::command_decided(language, who, outcome).by("§5.3"),
        EventKind::TornWrite => say(
            "finds an incomplete write on its disk",
            "findet einen unvollständigen Schreibvorgang auf seiner Platte",
            Importance::Main,
        )
        .because(language.choose(
            "it crashed during the write, so the checksum does not match",
            "er ist beim Schreiben abgestürzt, also passt die Prüfsumme nicht",
        ))
        .by("figure 2"),
        EventKind::Requested { read: true } => {
            say("receives a read", "erhält eine Leseanfrage", Importance::Detail)
        }
        EventKind::Requested { read: false } => {
            say("receives a command", "erhält einen Befehl", Importance::Detail)
        }
        EventKind::Unobserved => description(
            say!(language, "the recording of {who}", "die Aufzeichnung von {who}"),
            language.choose("has a gap", "hat eine Lücke"),
            Importance::Detail,
        )
        .because(language.choose(
            "the node did not answer, so what it did is not known",
            "der Knoten hat nicht geantwortet, also ist nicht bekannt, was er tat",
        )),
        EventKind::Unreachable { peer } => {
            let peer = node_name(*peer);
            description(
                who,
                say!(
                    language,
                    "loses its connection to {peer}",
                    "verliert die Verbindung zu {peer}"
                ),
                Importance::Detail,
            )
        }
        EventKind::DiskFailed => say(
            "loses its unfinished writes",
            "verliert seine unfertigen Schreibvorgänge",
            Importance::Main,
        )
        .because(language.choose("its disk failed", "seine Platte ist ausgefallen")),
        EventKind::Loaded {
            first,
            entries: count,
        } => {
            let which = entries(
                language,
                first.0,
                first.0.saturating_add(*count).saturating_sub(1),
            );
            description(
                who,
                say!(
                    language,
                    "reads {which} from its disk",
                    "liest {which} von seiner Platte"
                ),
                Importance::Detail,
            )
            .because(language.choose(
                "its memory holds only part of the log",
                "in seinem Speicher ist nur ein Teil des Logs",
            ))
        }
        EventKind::CannotStart { why } => say("cannot start", "kann nicht starten", Importance::Main)
            .because(describe_recover_error(language, why)),
        EventKind::Broken(violation) => {
            let invariant = violation.invariant();
            description(
                super::invariant_name(invariant, language),
                language.choose("is broken", "ist gebrochen"),
                Importance::Main,
            )
            .because(super::broken_in(violation, language))
            .by(invariant.section())
        }
    }
}

/// Describes the outcome of a membership change (§6).
fn change_decided(language: Language, who: &str, outcome: &Outcome) -> Description {
    let say = |english, german| description(who, language.choose(english, german), Importance::Main);
    match outcome {
        Outcome::Applied(entry) => {
            say("has changed the members", "hat die Mitglieder geändert").because(say!(
                language,
                "it applied entry {}",
                "er hat Eintrag {} angewendet",
                entry.index
            ))
        }
        Outcome::Superseded { by, .. } => say(
            "could not change the members",
            "konnte die Mitglieder nicht ändern",
        )
        .because(say!(
            language,
            "an entry of term {by} replaced the change",
            "ein Eintrag aus Term {by} hat die Änderung ersetzt"
        )),
        _ => say(
            "does not know whether the members changed",
            "weiß nicht, ob sich die Mitglieder geändert haben",
        ),
    }
}

/// Describes a snapshot that a node has saved, has installed, or gives up sending (§7).
fn snapshot(language: Language, who: &str, what: &EventKind) -> Description {
    let say = |says, importance| description(who, says, importance);
    match what {
        EventKind::SnapshotSaved { upto } => say(
            say!(
                language,
                "has a snapshot up to entry {upto} on its disk",
                "hat einen Snapshot bis Eintrag {upto} auf seiner Platte"
            ),
            Importance::Detail,
        )
        .by("§7"),
        EventKind::Installed { upto } => say(
            say!(
                language,
                "replaces its state with the leader's snapshot up to entry {upto}",
                "ersetzt seinen Zustand durch den Snapshot des Leaders bis Eintrag {upto}"
            ),
            Importance::Main,
        )
        .by("§7"),
        EventKind::SnapshotGivenUp { to } => say(
            say!(
                language,
                "gives up sending its snapshot to {}",
                "bricht das Senden seines Snapshots an {} ab",
                node_name(*to)
            ),
            Importance::Detail,
        )
        .because(language.choose(
            "no reply confirms that the snapshot arrived",
            "keine Antwort bestätigt, dass der Snapshot angekommen ist",
        )),
        _ => say(String::new(), Importance::Detail),
    }
}

/// Describes the problem with the saved data of a node that cannot start. The English text comes from the
/// core.
fn describe_recover_error(language: Language, why: &RecoverError) -> String {
    match language {
        // The text after the colon is advice for developers who implement their own storage.
        Language::English => return why.to_string().split(':').next().unwrap_or_default().to_owned(),
        Language::German => {}
    }
    let entry = |entry| super::entry(language, entry);
    match why {
        RecoverError::Gap { expected, found } => format!(
            "das gesicherte Log hat {}, wo Eintrag {expected} kommen müsste",
            entry(*found)
        ),
        RecoverError::TermFalls { entry: later, before } => format!(
            "das gesicherte Log hat {} nach einem Eintrag aus Term {before}",
            entry(*later)
        ),
        RecoverError::EntryBeyondTerm { entry: last, term } => format!(
            "das gesicherte Log endet mit {}, der gesicherte Term aber ist {term}",
            entry(*last)
        ),
        RecoverError::VoteWithoutTerm { .. } | RecoverError::VoteForNobody => {
            "die Stimme auf seiner Platte ist ungültig".into()
        }
        RecoverError::Unloaded { index } => {
            format!("Eintrag {index} steht im gesicherten Log an der falschen Stelle")
        }
        // The other errors cannot occur on the page: a wrong setting, the last possible term, or invalid
        // members.
        _ => "die Daten auf seiner Platte sind ungültig".into(),
    }
}
