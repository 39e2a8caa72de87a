//! Descriptions of actions. They do not say who performed the action, because that is not always the viewer:
//! the run may come from a file, a link or Break Raft.

use super::messages::message;
use super::{Description, Importance, Language, and, command, description};
use crate::action::Action;
use crate::id::node_name;
use crate::settings::{LinkSettings, NodeSetting, Timing, ValueKind};
use raft::{Change, Micros, NodeId, Step};

/// Describes an action.
#[must_use]
pub fn acted(action: &Action, language: Language) -> Description {
    let (what, says) = subject_and_predicate(language, action);
    description(what, says, Importance::Main)
}

/// Returns the subject and the predicate of the sentence.
fn subject_and_predicate(language: Language, action: &Action) -> (String, String) {
    let say = |english: &'static str, german: &'static str| language.choose(english, german).to_owned();
    let name = |node: &NodeId| node_name(*node).to_string();
    let link = |from: &NodeId, to: &NodeId| {
        let (from, to) = (node_name(*from), node_name(*to));
        say!(
            language,
            "the link from {from} to {to}",
            "die Verbindung von {from} nach {to}"
        )
    };
    let pair = |a: &NodeId, b: &NodeId| {
        let (a, b) = (node_name(*a), node_name(*b));
        say!(
            language,
            "the link between {a} and {b}",
            "die Verbindung zwischen {a} und {b}"
        )
    };
    let clock = |node: &NodeId| say!(language, "{}'s clock", "die Uhr von {}", name(node));
    let disk = |node: &NodeId| say!(language, "{}'s disk", "die Platte von {}", name(node));
    match action {
        Action::Cut { from, to } => (link(from, to), say("is cut", "wird getrennt")),
        Action::Mend { from, to } => (link(from, to), say("is healed", "wird wiederhergestellt")),
        Action::CutBoth { a, b } => (pair(a, b), say("is cut", "wird getrennt")),
        Action::MendBoth { a, b } => (pair(a, b), say("is healed", "wird wiederhergestellt")),
        Action::Partition { groups } => describe_partition(language, groups),
        Action::MendAll => (
            say("all links", "alle Verbindungen"),
            say("are healed", "werden wiederhergestellt"),
        ),
        Action::SetLink { from, to, settings } => (
            link(from, to),
            say!(
                language,
                "is set to {}",
                "bekommt {}",
                link_settings(language, settings)
            ),
        ),
        Action::SetAllLinks { settings } => (
            say("all links", "alle Verbindungen"),
            say!(
                language,
                "are set to {}",
                "bekommen {}",
                link_settings(language, settings)
            ),
        ),
        Action::Submit { node, command: text } | Action::SubmitTo { node, command: text } => (
            command(text),
            say!(language, "is submitted to {}", "wird an {} gesendet", name(node)),
        ),
        Action::SubmitOnce { node, command: text } => (
            command(text),
            say!(
                language,
                "is submitted once to {}",
                "wird einmal an {} gesendet",
                name(node)
            ),
        ),
        Action::Enqueue { command: text } => (
            command(text),
            say(
                "joins the client's queue",
                "kommt in die Warteschlange des Clients",
            ),
        ),
        Action::DropMessage { name } => (message(language, *name), say("is dropped", "wird verworfen")),
        Action::DeliverMessage { name } => (
            message(language, *name),
            say("is delivered immediately", "wird sofort zugestellt"),
        ),
        Action::DuplicateMessage { name } => {
            (message(language, *name), say("is duplicated", "wird dupliziert"))
        }
        Action::DelayMessage { name, by } => {
            let by = language.number(by);
            let says = say!(language, "is delayed by {by}", "wird um {by} verzögert");
            (message(language, *name), says)
        }
        Action::AddNode => (say("a node", "ein Knoten"), say("is added", "kommt hinzu")),
        Action::ChangeMembers { node, change } | Action::ChangeMembersChecked { node, change } => {
            let changes = changes(language, change);
            (
                name(node),
                say!(language, "is asked to {changes}", "soll {changes}"),
            )
        }
        Action::Transfer { node, to } => {
            let to = node_name(*to);
            let says = say!(
                language,
                "is asked to transfer leadership to {to}",
                "soll die Führung an {to} übergeben"
            );
            (name(node), says)
        }
        Action::AwaitLife { within } => {
            let within = language.number(within);
            (
                say("the cluster", "der Cluster"),
                say!(
                    language,
                    "must recover within {within}",
                    "muss sich binnen {within} erholen"
                ),
            )
        }
        Action::StartWriting { .. } | Action::KeepWriting { .. } | Action::MeasureWrites { .. } => (
            say("the client", "der Client"),
            say(
                "starts to write continuously",
                "beginnt, fortlaufend zu schreiben",
            ),
        ),
        Action::StopWriting | Action::FinishWriting => (
            say("the client", "der Client"),
            say("stops writing", "hört auf zu schreiben"),
        ),
        Action::SplitClients => (
            say("the client", "der Client"),
            say("stays on one side", "bleibt auf einer Seite"),
        ),
        Action::EditRule { rule, text } => {
            let title = super::rule_title(language, *rule);
            let says = match text == rule.paper_text() {
                true => say("is the paper’s", "ist die des Papers"),
                false => say("is rewritten", "wird umgeschrieben"),
            };
            (say!(language, "the rule “{title}”", "die Regel „{title}“"), says)
        }
        Action::StartFromLogs { .. } => (
            say("the cluster", "der Cluster"),
            say("starts from the given logs", "startet mit den vorgegebenen Logs"),
        ),
        Action::Figure2Only => (
            say("the cluster", "der Cluster"),
            say("runs Figure 2 only", "läuft nur nach Abbildung 2"),
        ),
        Action::StartTowardsLogs { .. } => (
            say("the cluster", "der Cluster"),
            say("starts with empty logs", "startet mit leeren Logs"),
        ),
        Action::Stop { node } => (name(node), say("is stopped", "wird gestoppt")),
        Action::Restart { node } => (name(node), say("is restarted", "wird neu gestartet")),
        Action::Pause { node } => (name(node), say("is paused", "wird angehalten")),
        Action::Resume { node } => (name(node), say("is resumed", "soll weiterlaufen")),
        Action::TimeOut { node } => (
            name(node),
            say("is asked to start an election", "soll eine Wahl starten"),
        ),
        Action::TakeSnapshot { node } => (
            name(node),
            say("is asked to take a snapshot", "soll einen Snapshot anlegen"),
        ),
        Action::Compact { node } => (
            name(node),
            say("is asked to compact its log", "soll sein Log kürzen"),
        ),
        Action::Suspend { node } => (name(node), say("is suspended", "soll aussetzen")),
        Action::Unsuspend { node } => (
            name(node),
            say("is asked to take part again", "soll wieder teilnehmen"),
        ),
        Action::ForgetLeader { node } => (
            name(node),
            say("is asked to forget its leader", "soll seinen Leader vergessen"),
        ),
        Action::ShutDown { node } => (name(node), say("is shut down", "wird heruntergefahren")),
        Action::TearWrite { node } => (
            name(node),
            say(
                "crashes in the middle of a disk write",
                "stürzt mitten im Schreiben ab",
            ),
        ),
        Action::WipeDisk { node } => (
            name(node),
            say(
                "is restarted with an empty disk",
                "wird mit leerer Platte neu gestartet",
            ),
        ),
        Action::SetTiming { node, timing } => (name(node), describe_timing(language, timing)),
        Action::Configure { node, setting, value } => (name(node), new_setting(language, *setting, *value)),
        Action::SetClock { node, settings } => {
            let percent = percent(language, settings.per_million);
            let says = say!(
                language,
                "runs at {percent}% speed",
                "läuft mit {percent} % Geschwindigkeit"
            );
            (clock(node), says)
        }
        Action::JumpClock { node, by } => {
            let by = language.number(by);
            let says = say!(language, "jumps ahead by {by}", "springt um {by} vor");
            (clock(node), says)
        }
        Action::SetDisk { node, settings } => {
            let flush = language.number(&settings.flush);
            let says = say!(
                language,
                "takes {flush} for each write",
                "braucht {flush} je Schreibvorgang"
            );
            (disk(node), says)
        }
        Action::StallDisk { node } => (disk(node), say("stalls", "hängt")),
        Action::UnstallDisk { node } => (disk(node), say("works again", "arbeitet wieder")),
        Action::FailDisk { node } => (disk(node), say("fails", "fällt aus")),
    }
}

/// Formats parts per million as a percentage: `12.5`.
fn percent(language: Language, per_million: u32) -> String {
    let (whole, rest) = (per_million / 10_000, format!("{:04}", per_million % 10_000));
    let number = format!("{whole}.{rest}");
    language.number(&number.trim_end_matches('0').trim_end_matches('.'))
}

/// Describes the settings of a link: latency, loss and duplicates.
fn link_settings(language: Language, settings: &LinkSettings) -> String {
    let [latency, jitter] = [settings.latency, settings.jitter].map(|time| language.number(&time));
    let share = |per_million: u32| percent(language, per_million);
    let mut says = match settings.jitter.0 {
        0 => say!(language, "{latency} latency", "{latency} Latenz"),
        _ => say!(
            language,
            "{latency} ± {jitter} latency",
            "{latency} ± {jitter} Latenz"
        ),
    };
    says += &match settings.loss_per_million {
        0 => language.choose(", no loss", ", ohne Verlust").to_owned(),
        loss => say!(language, ", {}% loss", ", {} % Verlust", share(loss)),
    };
    if settings.duplicate_per_million > 0 {
        says += &say!(
            language,
            ", {}% duplicated",
            ", {} % Duplikate",
            share(settings.duplicate_per_million)
        );
    }
    says
}

const fn setting_name(language: Language, setting: NodeSetting) -> &'static str {
    let (english, german) = match setting {
        NodeSetting::PreVote => ("pre-vote", "Vorabstimmungen"),
        NodeSetting::CheckQuorum => ("check-quorum", "die Quorum-Prüfung"),
        NodeSetting::InflightMessagesMax => (
            "its limit of unanswered appends",
            "sein Limit für unbeantwortete Append-Nachrichten",
        ),
        NodeSetting::InflightBytesMax => (
            "its limit of bytes in unanswered appends",
            "sein Limit für Bytes in unbeantworteten Append-Nachrichten",
        ),
        NodeSetting::AppendPatience => (
            "the number of heartbeats before it resends an append",
            "die Zahl der Heartbeats bis zum erneuten Senden",
        ),
        NodeSetting::AnswerCommitNotices => ("replies to commit notices", "Antworten auf Commit-Meldungen"),
        NodeSetting::CombineCommitNotices => (
            "the batching of commit notices",
            "das Bündeln von Commit-Meldungen",
        ),
        NodeSetting::AppendBytesMax => (
            "its limit of bytes per append",
            "sein Limit für Bytes pro Append-Nachricht",
        ),
        NodeSetting::ApplyBytesMax => (
            "its limit of bytes applied at once",
            "sein Limit für auf einmal angewendete Bytes",
        ),
        NodeSetting::LeaseReads => ("leases", "Leases"),
        NodeSetting::ClockDriftMax => ("the allowed clock drift", "die erlaubte Abweichung der Uhren"),
        NodeSetting::EarlierPromiseMax => (
            "the time without votes after a restart",
            "die Zeit ohne Stimmabgabe nach einem Neustart",
        ),
        NodeSetting::UncommittedBytesMax => (
            "its limit of uncommitted bytes",
            "sein Limit für nicht committete Bytes",
        ),
        NodeSetting::DiskStallMax => (
            "its time limit for disk writes",
            "sein Zeitlimit für Schreibvorgänge",
        ),
        NodeSetting::PromotionLagMax => (
            "the allowed lag of a promoted learner",
            "den erlaubten Rückstand bei einer Beförderung",
        ),
        NodeSetting::CommandBytesMax => (
            "its limit of bytes per command",
            "sein Limit für Bytes pro Befehl",
        ),
        NodeSetting::ForwardProposals => ("the forwarding of commands", "das Weiterleiten von Befehlen"),
        NodeSetting::EntryCacheBytesMax => (
            "its limit of bytes in the entry cache",
            "sein Limit für Bytes im Cache der Einträge",
        ),
        NodeSetting::ForwardsMax => (
            "its limit of forwarded commands",
            "sein Limit für weitergeleitete Befehle",
        ),
        NodeSetting::Events => ("event reports", "das Melden von Ereignissen"),
        NodeSetting::TransitionsMax => (
            "the length of its role history",
            "die Länge seiner Rollen-Historie",
        ),
    };
    language.choose(english, german)
}

fn new_setting(language: Language, setting: NodeSetting, value: u64) -> String {
    let name = setting_name(language, setting);
    let value = match setting.kind() {
        ValueKind::Flag if value == 0 => return say!(language, "turns {name} off", "schaltet {name} aus"),
        ValueKind::Flag => return say!(language, "turns {name} on", "schaltet {name} ein"),
        ValueKind::Duration => language.number(&Micros(value)),
        ValueKind::Number { .. } => language.number(&value),
    };
    say!(language, "sets {name} to {value}", "setzt {name} auf {value}")
}

fn describe_timing(language: Language, timing: &Timing) -> String {
    let (min, max) = (timing.election_timeout_min, timing.election_timeout_max);
    let [shortest, longest, every] = [min, max, timing.heartbeat_interval].map(|time| language.number(&time));
    // The core requires the maximum to be greater than the minimum, so a difference of 1 means a fixed
    // timeout.
    if max.0 <= min.0.saturating_add(1) {
        say!(
            language,
            "will use an election timeout of {shortest} and heartbeats every {every}",
            "nutzt künftig ein Wahl-Timeout von {shortest} und Heartbeats alle {every}"
        )
    } else {
        say!(
            language,
            "will use election timeouts from {shortest} to {longest} and heartbeats every {every}",
            "nutzt künftig Wahl-Timeouts von {shortest} bis {longest} und Heartbeats alle {every}"
        )
    }
}

fn describe_partition(language: Language, groups: &[Vec<NodeId>]) -> (String, String) {
    let group = |group: &Vec<NodeId>| {
        let names: Vec<_> = group.iter().map(|node| node_name(*node).to_string()).collect();
        and(language, &names)
    };
    let word = |english, german| language.choose(english, german).to_owned();
    match groups {
        [] => (
            word("the network", "das Netz"),
            word("is not split", "wird nicht getrennt"),
        ),
        [one] if one.len() == 1 => (
            group(one),
            word(
                "is cut off from the other nodes",
                "wird von den anderen Knoten getrennt",
            ),
        ),
        [one] => (
            group(one),
            word(
                "are cut off from the other nodes",
                "werden von den anderen Knoten getrennt",
            ),
        ),
        groups => {
            let groups: Vec<_> = groups.iter().map(group).collect();
            let groups = groups.join(" | ");
            (
                word("the network", "das Netz"),
                say!(language, "is split: {groups}", "wird getrennt: {groups}"),
            )
        }
    }
}

fn changes(language: Language, change: &Change) -> String {
    let Change::Steps { steps, .. } = change else {
        return language
            .choose(
                "end the joint configuration",
                "die gemeinsame Konfiguration beenden",
            )
            .into();
    };
    let phrases = steps.iter().map(|step| match step {
        Step::AddVoter(node) => say!(
            language,
            "make {} a voter",
            "{} zum Stimmberechtigten machen",
            node_name(*node)
        ),
        Step::AddLearner(node) => say!(
            language,
            "make {} a learner",
            "{} zum Lernenden machen",
            node_name(*node)
        ),
        Step::Remove(node) => say!(language, "remove {}", "{} entfernen", node_name(*node)),
    });
    and(language, &phrases.collect::<Vec<_>>())
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::Micros;

    #[test]
    fn new_timeouts_are_described_with_their_values() {
        let text_of = |min, max, language| {
            let timing = Timing {
                election_timeout_min: Micros(min),
                election_timeout_max: Micros(max),
                heartbeat_interval: Micros(250_000),
            };
            acted(
                &Action::SetTiming {
                    node: NodeId(1),
                    timing,
                },
                language,
            )
            .title()
        };
        assert_eq!(
            text_of(1_000_000, 2_000_000, Language::English),
            "A will use election timeouts from 1000 ms to 2000 ms and heartbeats every 250 ms"
        );
        assert_eq!(
            text_of(1_000_000, 2_000_000, Language::German),
            "A nutzt künftig Wahl-Timeouts von 1.000 ms bis 2.000 ms und Heartbeats alle 250 ms"
        );
        let same = text_of(1_000_000, 1_000_001, Language::English);
        assert!(
            same.starts_with("A will use an election timeout of 1000 ms "),
            "{same}"
        );
    }

    #[test]
    fn changed_links_are_described_with_their_new_values() {
        let text_of = |loss_per_million, duplicate_per_million, language| {
            let settings = LinkSettings {
                latency: Micros(40_000),
                jitter: Micros(1_500),
                loss_per_million,
                duplicate_per_million,
            };
            acted(&Action::SetAllLinks { settings }, language).title()
        };
        assert_eq!(
            text_of(0, 0, Language::English),
            "all links are set to 40 ms ± 1.5 ms latency, no loss"
        );
        assert_eq!(
            text_of(125_000, 10_000, Language::German),
            "alle Verbindungen bekommen 40 ms ± 1,5 ms Latenz, 12,5 % Verlust, 1 % Duplikate"
        );
    }
}
