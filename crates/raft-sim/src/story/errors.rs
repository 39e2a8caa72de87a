//! German texts for the simulator's errors about recordings, links, settings, actions and commands. The
//! English text is the `Display` of each error. A new error needs its German text here. `refusals` has the
//! texts for errors of the core.

use super::messages::message;
use super::{Language, refusals};
use crate::action::{ActError, Lacking, Refusal, Running};
use crate::id::node_name;
use crate::kv::CommandError;
use crate::run::link::LinkError;
use crate::run::recording::{Difference, DifferenceCause, FileError, ReplayError};
use crate::settings::SettingsError;
use crate::text_file::NotText;
use std::fmt::Display;

/// An error with a text in every language.
pub trait Localized: Display {
    /// Returns the German text.
    fn german(&self) -> String;

    /// Returns the text in a language: one sentence without a full stop.
    fn told(&self, language: Language) -> String {
        match language {
            Language::English => self.to_string(),
            Language::German => self.german(),
        }
    }
}

const DE: Language = Language::German;

/// Formats a number with German separators.
fn count(number: usize) -> String {
    DE.grouped(number as u64)
}

impl Localized for CommandError {
    fn german(&self) -> String {
        match self {
            Self::Empty => {
                "der Befehl ist leer: Schreibe set x 5, add x 2, cas x 5 7, delete x oder get x".into()
            }
            Self::TooLong { bytes, most } => format!(
                "der Befehl hat {} Byte; erlaubt sind höchstens {most}",
                count(*bytes)
            ),
            Self::UnknownWord { word } => {
                format!("den Befehl „{word}“ gibt es nicht; nimm set, add, delete, cas oder get")
            }
            Self::NumberMissing { command } => {
                format!("{command} braucht eine Zahl: Schreibe {command} 5 oder {command} x 5")
            }
            Self::NumbersMissing => {
                "cas braucht die jetzige und die neue Zahl: Schreibe cas 5 7 oder cas x 5 7".into()
            }
            Self::NotANumber { found } => {
                format!("Werte müssen ganze Zahlen sein (bis 18 Stellen), nicht „{found}“")
            }
            Self::KeyTooLong { bytes, most } => format!(
                "der Schlüssel hat {} Byte; erlaubt sind höchstens {most}",
                count(*bytes)
            ),
            Self::KeyUnprintable => {
                "der Schlüssel enthält ein Steuerzeichen: Nimm Buchstaben, Ziffern und Symbole".into()
            }
            Self::TooMuch { command, rest } => format!("„{rest}“ ist ein Wort zu viel für {command}"),
        }
    }
}

impl Localized for SettingsError {
    fn german(&self) -> String {
        match self {
            Self::Nodes { nodes, most } => {
                format!("ein Cluster kann nicht {nodes} Knoten haben; möglich sind 1 bis {most}")
            }
            Self::Span {
                setting,
                value,
                least,
                most,
            } => {
                let [value, least, most] = [value, least, most].map(|span| DE.number(span));
                format!("{setting} muss zwischen {least} und {most} liegen, ist aber {value}")
            }
            Self::Chance { setting, value } => format!(
                "{setting} zählt Millionstel und kann höchstens 1.000.000 sein, ist aber {}",
                DE.grouped(u64::from(*value))
            ),
            Self::Count {
                setting,
                value,
                least,
                most,
            } => {
                let [value, least, most] = [value, least, most].map(|number| DE.grouped(*number));
                format!("{setting} muss zwischen {least} und {most} liegen, ist aber {value}")
            }
            Self::Timeouts(error) => refusals::config(error),
        }
    }
}

impl Localized for ActError {
    fn german(&self) -> String {
        match self {
            Self::UnknownNode { node, nodes } => {
                format!("Knoten {node} gibt es nicht; die Knoten haben die Nummern 1 bis {nodes}")
            }
            Self::WrongState {
                node, state, needed, ..
            } => {
                let state = match state {
                    Running::Running => "läuft",
                    Running::Paused => "ist angehalten",
                    Running::Stopped => "ist gestoppt",
                };
                let needed = match *needed {
                    "running" => "läuft",
                    "paused" => "angehalten ist",
                    "stopped" => "gestoppt ist",
                    _ => "läuft oder angehalten ist",
                };
                format!(
                    "{} {state}, aber das geht nur mit einem Knoten, der {needed}",
                    node_name(*node)
                )
            }
            Self::NoLink { node } => format!(
                "{} hat keine Verbindung zu sich selbst; nenne zwei verschiedene Knoten",
                node_name(*node)
            ),
            Self::InTwoGroups { node } => format!(
                "{} ist zweimal genannt; ein Knoten kann nur in einer Gruppe sein",
                node_name(*node)
            ),
            Self::NotOnItsWay { name } => format!(
                "{} ist nicht unterwegs: Sie ist angekommen, verloren oder wurde nie gesendet",
                message(DE, *name)
            ),
            Self::Command(error) => error.german(),
            Self::Settings(error) => error.german(),
            Self::Refused { node, error } => format!("{} lehnt ab: {}", node_name(*node), error.german()),
            Self::Disk { node, stalled } => {
                let state = if *stalled { "hängt schon" } else { "hängt nicht" };
                format!("die Platte von {} {state}", node_name(*node))
            }
            Self::NothingNew { node, lacks } => {
                let lacks = match lacks {
                    Lacking::Applied => "hat seit seinem letzten Snapshot keinen Eintrag angewendet",
                    Lacking::Entries => "hat keinen Eintrag im Log, den sein Snapshot abdeckt",
                    Lacking::Writes => "hat keinen unfertigen Schreibvorgang",
                };
                format!("{} {lacks}", node_name(*node))
            }
            Self::Logs(error) => error.cause(DE),
            Self::Rule(error) => error.german(),
            Self::SwitchIsOff => {
                "eine Regel lässt sich nicht umschreiben, solange ein Schalter aus ist".to_owned()
            }
            Self::Figure2NeedsNewCluster => {
                "Nur Abbildung 2 lässt sich einmal wählen, am Anfang eines Laufs".to_owned()
            }
            Self::Figure2HasNoLeases => "Abbildung 2 kennt keine Leases; schalte sie zuerst aus".to_owned(),
            Self::LeasesNeedExtensions => {
                "Abbildung 2 kennt keine Leases; wähle dafür Raft mit Erweiterungen".to_owned()
            }
            Self::LogsNeedNewCluster => {
                "vorgegebene Logs brauchen einen neuen Cluster mit einem gestoppten Knoten je Log".to_owned()
            }
            Self::TooManyNodes { nodes } => {
                format!("es gibt schon {nodes} Knoten, mehr sind nicht möglich")
            }
        }
    }
}

impl Localized for Refusal {
    fn german(&self) -> String {
        refusals::refusal(DE, self)
    }
}

impl Localized for ReplayError {
    fn german(&self) -> String {
        match self {
            Self::TooLarge { bytes, most } => format!(
                "die Aufzeichnung hat {} Byte; erlaubt sind höchstens {}",
                count(*bytes),
                count(*most)
            ),
            Self::CutShort { line, column } => {
                format!("die Aufzeichnung endet zu früh, in Zeile {line}, Spalte {column}")
            }
            // The details come from the JSON parser, which has only English texts.
            Self::Malformed(_) => "das ist keine gültige Aufzeichnung".into(),
            Self::Format { format, ours } => {
                format!(
                    "die Aufzeichnung hat Format {format}, aber diese Version von Raftarium liest Format {ours}"
                )
            }
            Self::Damaged => {
                "die Aufzeichnung ist beschädigt oder unvollständig: Ihre Prüfsumme passt nicht".into()
            }
            Self::Version { version, ours } => format!(
                "die Aufzeichnung hat Binärversion {version}, aber diese Version von Raftarium liest Version {ours}"
            ),
            Self::UnpacksTooLarge { most } => format!(
                "die ausgepackte Aufzeichnung ist zu groß; erlaubt sind höchstens {} Byte",
                count(*most)
            ),
            Self::TooManyActions { actions, most } => format!(
                "die Aufzeichnung hat {} Aktionen; erlaubt sind höchstens {}",
                count(*actions),
                count(*most)
            ),
            Self::Settings(error) => {
                format!("die Aufzeichnung hat ungültige Einstellungen: {}", error.german())
            }
            Self::OutOfOrder { number } => format!(
                "Aktion {number} steht an der falschen Stelle: Ordne Aktionen so, wie sie geschehen sind"
            ),
            Self::ActionTooLong { number } => format!(
                "Aktion {number} ist zu lang: Kürze ihren Befehl, ihre Gruppen oder ihre Änderung der Mitglieder"
            ),
            Self::Action { number, error } => {
                format!("Aktion {number} ist unmöglich: {}", error.german())
            }
            Self::NoSuchPlace { stamp } => format!(
                "der Lauf hat keinen Moment nach {} Ereignissen bei {}",
                DE.grouped(stamp.after),
                DE.number(&stamp.at)
            ),
            Self::TooLong { most } => format!(
                "die Aufzeichnung hat mehr als {} Ereignisse; das Abspielen würde zu lange dauern",
                DE.grouped(*most)
            ),
            Self::Diverged { expected, found } => format!(
                "die Wiedergabe weicht von der Aufzeichnung ab: Ihr Fingerabdruck ist {found}, nicht {expected}"
            ),
        }
    }
}

impl Localized for LinkError {
    fn german(&self) -> String {
        match self {
            Self::TooLong { letters, most } => format!(
                "der Link hat {} Zeichen; erlaubt sind höchstens {}: Teile einen so langen Lauf als Datei",
                count(*letters),
                count(*most)
            ),
            Self::NoRun => "dieser Link enthält keinen Lauf: Nach dem # fehlt run=".into(),
            Self::Part { name } => {
                format!(
                    "der Link hat einen Teil „{name}“; möglich sind nur run, event, at, note, lesson, step und strip, je einmal"
                )
            }
            Self::Event { found } => {
                format!("„{found}“ ist keine Ereignisnummer: Schreibe eine ganze Zahl")
            }
            Self::Letters => "ein Teil dieses Links fehlt oder wurde geändert".into(),
            Self::Recording(error) => error.german(),
        }
    }
}

impl Localized for NotText {
    fn german(&self) -> String {
        match self {
            Self::Binary => {
                "das ist keine Textdatei in UTF-8: Wenn es Text ist, speichere ihn als UTF-8".into()
            }
            Self::Encoding { line } => {
                format!("Zeile {line} enthält ungültiges UTF-8: Speichere die Datei als UTF-8")
            }
        }
    }
}

impl Localized for FileError {
    fn german(&self) -> String {
        match self {
            Self::Empty => "die Datei ist leer".into(),
            Self::Text(error) => error.german(),
            Self::Other { begins } => format!("das ist keine Aufzeichnung; die Datei beginnt mit „{begins}“"),
            Self::Link(error) => error.german(),
            Self::Recording(error) => error.german(),
        }
    }
}

impl Localized for Difference {
    fn german(&self) -> String {
        let mut text = match self.cause {
            DifferenceCause::OtherVersion => {
                "diese Aufzeichnung stammt von einer anderen Version von Raftarium, deshalb verläuft der Lauf hier anders"
                    .to_owned()
            }
            DifferenceCause::Edited => format!(
                "diese Aufzeichnung wurde geändert; ihr neuer Fingerabdruck ist {}",
                self.fingerprint
            ),
        };
        if let Some((number, error)) = &self.first {
            let error = error.german();
            text.push_str(&match self.left_out {
                0 | 1 => format!("; Aktion {number} entfällt: {error}"),
                more => format!("; {more} Aktionen entfallen, die erste ist Aktion {number}: {error}"),
            });
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::{Micros, NodeId};

    #[test]
    fn german_error_texts_use_german_number_format() {
        let error = SettingsError::Span {
            setting: "latency",
            value: Micros(1_500),
            least: Micros(0),
            most: Micros(10_000_000),
        };
        assert_eq!(
            error.told(Language::German),
            "latency muss zwischen 0 ms und 10.000 ms liegen, ist aber 1,5 ms"
        );
        assert_eq!(error.told(Language::English), error.to_string());
        let error = ReplayError::Action {
            number: 3,
            error: ActError::NothingNew {
                node: NodeId(2),
                lacks: Lacking::Writes,
            },
        };
        assert_eq!(
            error.told(Language::German),
            "Aktion 3 ist unmöglich: B hat keinen unfertigen Schreibvorgang"
        );
    }
}
