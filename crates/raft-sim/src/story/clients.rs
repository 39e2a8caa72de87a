//! Descriptions of client requests and of the answers to them.

use super::{Description, Importance, Language, description, members};
use crate::cluster::journal::{AskReason, EventKind, Journal, Record};
use crate::cluster::view::{EntryText, StoreEntry};
use crate::id::{Letter, SubmissionId, node_name};
use crate::kv::{Answer, ClientRequest};
use raft::Outcome;

/// Request with which a client opens a session.
const REGISTER_COMMAND: &str = "register";

/// Formats a command for a sentence. A long command is shortened, and a missing key is replaced by the
/// default one.
pub(super) fn command(command: &str) -> String {
    let command = command.trim();
    ClientRequest::parse(command).map_or_else(|_| shortened(command), |ask| shortened(&ask.to_string()))
}

/// Returns the command of a request, if the journal still has it.
pub(super) fn asked(journal: &Journal, before: &Record, of: SubmissionId) -> Option<String> {
    let records = journal.iter().rev();
    let mut earlier = records.skip_while(|record| record.id >= before.id);
    earlier.find_map(|record| match &record.what {
        EventKind::Asked {
            submission,
            command: text,
            ..
        } if *submission == of => Some(command(text)),
        _ => None,
    })
}

fn shortened(text: &str) -> String {
    match text.char_indices().nth(60) {
        Some((end, _)) => format!("{}\u{2026}", &text[..end]),
        None => text.to_owned(),
    }
}

/// Describes an answer of the state machine: `x = 5`.
#[must_use]
pub fn answer(answer: &Answer, language: Language) -> String {
    match language {
        Language::English => return answer.to_string(),
        Language::German => {}
    }
    match answer {
        // This text is the same in every language.
        Answer::Value { .. } => answer.to_string(),
        Answer::Deleted { key, existed: true } => format!("{key} ist gelöscht"),
        Answer::Deleted { key, existed: false } => format!("{key} gab es nicht"),
        Answer::Overflow { key, value } => format!("{key} bleibt {value}: Die Summe passt nicht in 64 Bit"),
        Answer::Missing { key } => format!("{key} gibt es nicht"),
        Answer::Unequal { key, value } => {
            format!("{key} bleibt {value}: Der Befehl hat einen anderen Wert erwartet")
        }
        Answer::Ignored => "kein Befehl, also ändert sich nichts".into(),
    }
}

/// Describes the content of an entry. The text of a blank entry is empty.
#[must_use]
pub fn entry_text(text: &EntryText, language: Language) -> String {
    match text {
        EntryText::Configuration(configuration) => members(language, configuration),
        EntryText::Bytes(bytes) => say!(language, "{bytes} bytes", "{bytes} Byte"),
        // Commands are the same in every language.
        EntryText::Blank | EntryText::Command(_) | EntryText::Register => text.to_string(),
    }
}

/// Describes the content of a real node's log entry.
#[must_use]
pub fn store_entry(entry: &StoreEntry, language: Language) -> String {
    let (english, german) = match entry {
        StoreEntry::Command(command) => return command.clone(),
        StoreEntry::Quota(bytes) => {
            return say!(
                language,
                "the store's quota: {bytes} bytes",
                "die Quota des Speichers: {bytes} Bytes"
            );
        }
        StoreEntry::Transaction => (
            "several commands that run together",
            "mehrere Befehle, die zusammen laufen",
        ),
        StoreEntry::Time => (
            "the leader's time, so that keys expire",
            "die Zeit des Leaders, damit Schlüssel ablaufen",
        ),
        StoreEntry::Comparison => (
            "a hash, so that the nodes can compare their data",
            "eine Prüfsumme, mit der die Knoten ihre Daten vergleichen",
        ),
        StoreEntry::Session => ("a request of a session", "eine Anfrage einer Sitzung"),
        StoreEntry::Member => (
            "the address, the version and the disk of a member",
            "Adresse, Version und Platte eines Mitglieds",
        ),
        StoreEntry::CommandVersion => (
            "from here on, all members know the commands of a later version",
            "ab hier kennen alle Mitglieder die Befehle einer neueren Version",
        ),
        StoreEntry::Given => ("only its term is given", "nur sein Term ist vorgegeben"),
        StoreEntry::Hidden => (
            "content that the incident file leaves out, because it can include data of clients",
            "Inhalt, den die Vorfall-Datei weglässt, weil er Daten von Clients enthalten kann",
        ),
    };
    language.choose(english, german).to_owned()
}

/// Describes how a real node answers a client's command.
pub(super) fn command_decided(language: Language, who: &str, outcome: &Outcome) -> Description {
    let say = |english, german, importance| description(who, language.choose(english, german), importance);
    match outcome {
        Outcome::Applied(entry) => say(
            "answers a command",
            "beantwortet einen Befehl",
            Importance::Detail,
        )
        .because(say!(
            language,
            "it applied entry {}",
            "er hat Eintrag {} angewendet",
            entry.index
        )),
        Outcome::Superseded { by, .. } => say(
            "must submit a command again",
            "muss einen Befehl erneut einreichen",
            Importance::Detail,
        )
        .because(say!(
            language,
            "an entry of term {by} replaced it",
            "ein Eintrag aus Term {by} hat ihn ersetzt"
        )),
        Outcome::NotTaken { .. } => say(
            "must submit a command again",
            "muss einen Befehl erneut einreichen",
            Importance::Detail,
        )
        .because(language.choose(
            "the node to which it forwarded the command did not accept it",
            "der Knoten, an den er ihn weitergeleitet hat, hat ihn nicht angenommen",
        )),
        _ => say(
            "does not know whether a command was applied",
            "weiß nicht, ob ein Befehl angewendet wurde",
            Importance::Main,
        )
        .because(language.choose(
            "the leader changed or did not answer in time",
            "der Leader hat gewechselt oder nicht rechtzeitig geantwortet",
        )),
    }
}

pub(super) fn describe(language: Language, who: &str, what: &EventKind) -> Description {
    let node = |says: String, importance| description(who, says, importance);
    let word = |english, german| language.choose(english, german);
    let client = |says: String| description(word("the client", "der Client"), says, Importance::Main);
    match what {
        EventKind::Asked {
            node,
            command: text,
            why,
            attempt,
            ..
        } => {
            let importance = match attempt {
                1 => Importance::Detail,
                _ => Importance::Main,
            };
            let node = node_name(*node);
            let says = if text == REGISTER_COMMAND {
                say!(
                    language,
                    "asks {node} for a session",
                    "bittet {node} um eine Sitzung"
                )
            } else {
                let command = command(text);
                say!(
                    language,
                    "sends {command} to {node}",
                    "sendet {command} an {node}"
                )
            };
            description(word("the client", "der Client"), says, importance)
                .because(ask_reason(language, *why, text))
        }
        EventKind::Accepted { entry, .. } => node(
            say!(
                language,
                "accepts the command as entry {}",
                "nimmt den Befehl als Eintrag {} an",
                entry.index
            ),
            Importance::Main,
        )
        .because(say!(
            language,
            "it is the leader of term {}",
            "er ist Leader in Term {}",
            entry.term
        ))
        .by("§5.3"),
        EventKind::SentAway { hint: None, .. } => node(
            word("refuses the client's request", "lehnt die Anfrage des Clients ab").into(),
            Importance::Main,
        )
        .because(word(
            "it cannot accept the request at the moment and does not name a leader",
            "er kann die Anfrage gerade nicht annehmen und nennt keinen Leader",
        ))
        .by("§8"),
        EventKind::SentAway {
            hint: Some(leader), ..
        } => {
            let leader = node_name(*leader);
            node(
                say!(
                    language,
                    "refers the client to {leader}",
                    "verweist den Client an {leader}"
                ),
                Importance::Main,
            )
            .because(leader_known(language, leader))
            .by("§8")
        }
        EventKind::PassedOn { to, .. } => node(
            say!(
                language,
                "forwards the command to {}",
                "leitet den Befehl an {} weiter",
                node_name(*to)
            ),
            Importance::Main,
        )
        .because(leader_known(language, node_name(*to))),
        EventKind::ReadBegun { .. } => node(
            word("accepts the read", "nimmt die Leseanfrage an").into(),
            Importance::Main,
        )
        .because(word(
            "a read changes nothing, so it needs no entry in the log",
            "Lesen ändert nichts und braucht daher keinen Eintrag im Log",
        ))
        .by("§8"),
        EventKind::Read { upto, .. } => node(
            say!(
                language,
                "answers a read with its state after entry {upto}",
                "beantwortet eine Leseanfrage mit seinem Zustand nach Eintrag {upto}"
            ),
            Importance::Detail,
        ),
        EventKind::Answered {
            entry, answer: heard, ..
        } => client(say!(
            language,
            "gets an answer: {}",
            "bekommt eine Antwort: {}",
            shortened(&answer(heard, language))
        ))
        .because(say!(
            language,
            "it is the result of the command in entry {}",
            "das ist das Ergebnis des Befehls in Eintrag {}",
            entry.index
        )),
        EventKind::ReadAnswered {
            upto, answer: heard, ..
        } => client(say!(
            language,
            "reads: {}",
            "liest: {}",
            shortened(&answer(heard, language))
        ))
        .because(say!(
            language,
            "the node had applied all entries up to {upto}",
            "der Knoten hatte alle Einträge bis {upto} angewendet"
        ))
        .by("§8"),
        EventKind::WritesStalled { .. } => client(
            word(
                "gets no confirmation for its write",
                "bekommt keine Bestätigung für seinen Befehl",
            )
            .into(),
        ),
        EventKind::WritesResumed { .. } => client(word("can write again", "kann wieder schreiben").into()),
        other => response_without_result(language, other),
    }
}

/// Reason why a node refuses or forwards a request: another node is the leader.
fn leader_known(language: Language, leader: Letter) -> String {
    say!(
        language,
        "as far as it knows, the leader is {leader}",
        "soweit er weiß, ist {leader} der Leader"
    )
}

/// Describes a response without a result: the command was replaced, its outcome is unknown, or the session
/// was opened or has expired.
fn response_without_result(language: Language, what: &EventKind) -> Description {
    let word = |english, german| language.choose(english, german);
    let client = |english, german| {
        description(
            word("the client", "der Client"),
            word(english, german),
            Importance::Main,
        )
    };
    match what {
        EventKind::Superseded { entry, by, .. } => {
            let (index, term) = (entry.index, entry.term);
            client(
                "learns that one of its commands will never be applied",
                "erfährt, dass einer seiner Befehle nie angewendet wird",
            )
            .because(say!(
                language,
                "according to a node, an entry of term {by} replaced entry {index} of term {term}",
                "laut einem Knoten hat ein Eintrag aus Term {by} den Eintrag {index} aus Term {term} ersetzt"
            ))
        }
        EventKind::Registered { client: session } => {
            let mut description = client("gets a session", "bekommt eine Sitzung")
                .because(say!(
                    language,
                    "entry {} created it",
                    "Eintrag {} hat sie angelegt",
                    session.0
                ))
                .by("dissertation §6.3");
            description.importance = Importance::Detail;
            description
        }
        EventKind::SessionExpired { .. } => client(
            "learns that its session has expired",
            "erfährt, dass seine Sitzung abgelaufen ist",
        )
        .because(word(
            "the node that answered does not have this session",
            "der Knoten, der geantwortet hat, kennt diese Sitzung nicht",
        ))
        .by("dissertation §6.3"),
        _ => client(
            "cannot find out what happened to its command",
            "kann nicht herausfinden, was mit seinem Befehl passiert ist",
        )
        .because(word(
            "no node has told it whether the command was applied",
            "kein Knoten hat ihm gesagt, ob der Befehl angewendet wurde",
        )),
    }
}

fn ask_reason(language: Language, why: AskReason, command: &str) -> &'static str {
    let (english, german) = match why {
        AskReason::Told => (
            "the command was meant for this node",
            "der Befehl war für diesen Knoten bestimmt",
        ),
        AskReason::Routine => (
            "it sends one write after another",
            "er sendet einen Befehl nach dem anderen",
        ),
        AskReason::SecondClient => (
            "a second client is on this side of the split",
            "auf dieser Seite der Trennung ist ein zweiter Client",
        ),
        AskReason::Queue => (
            "the earlier commands have their answers",
            "die früheren Befehle haben ihre Antwort",
        ),
        AskReason::Hint => (
            "the previous node named this one as leader",
            "der vorige Knoten hat diesen als Leader genannt",
        ),
        AskReason::NoLeader => (
            "the request failed at the previous node",
            "die Anfrage ist beim vorigen Knoten gescheitert",
        ),
        AskReason::NoAnswer => (
            "the previous node did not answer in time",
            "der vorige Knoten hat nicht rechtzeitig geantwortet",
        ),
        AskReason::Session if command == REGISTER_COMMAND => (
            "a session numbers its commands, so that none is applied twice",
            "eine Sitzung nummeriert seine Befehle, damit keiner zweimal angewendet wird",
        ),
        AskReason::Session => (
            "its session has room for another command",
            "seine Sitzung hat Platz für einen weiteren Befehl",
        ),
    };
    language.choose(english, german)
}

impl std::fmt::Display for EntryText {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Blank => Ok(()),
            Self::Command(command) => command.fmt(f),
            Self::Bytes(bytes) => write!(f, "{bytes} bytes"),
            Self::Register => f.write_str("register"),
            Self::Configuration(configuration) => f.write_str(&members(Language::English, configuration)),
        }
    }
}
