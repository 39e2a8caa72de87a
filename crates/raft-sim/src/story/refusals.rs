//! Texts for the errors with which a node refuses inputs, membership changes, leadership transfers and
//! settings. Each text is shown after the name of the node, as in "D refuses: it is not a voter". The core
//! has English texts of its own, for developers. A lint of `xtask` reports errors of the core that have no
//! text here.

use super::Language;
use super::reasons::halted;
use crate::action::Refusal;
use crate::id::node_name;
use raft::{ChangeError, ConfigError, HaltReason, InputError, NodeId, TransferError};
use std::fmt;

const DE: Language = Language::German;

/// Describes why a node refuses an action.
pub(super) fn refusal(language: Language, error: &Refusal) -> String {
    match error {
        Refusal::Input(error) => input(language, error),
        Refusal::Change(error) => change(language, error),
        Refusal::Transfer(error) => transfer(language, error),
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&refusal(Language::English, self))
    }
}

fn not_leader(language: Language, hint: Option<NodeId>) -> String {
    match hint {
        Some(leader) => say!(
            language,
            "it is not the leader; ask {}",
            "Er ist nicht der Leader; frage {}",
            node_name(leader)
        ),
        None => language
            .choose(
                "it is not the leader and knows no leader: try again later, or ask another node",
                "Er ist nicht der Leader und kennt keinen: Versuche es später noch einmal oder frage einen anderen Knoten",
            )
            .into(),
    }
}

fn transferring_to(language: Language, to: NodeId) -> String {
    say!(
        language,
        "it is transferring leadership to {}",
        "Er übergibt gerade die Führung an {}",
        node_name(to)
    )
}

fn has_halted(language: Language, why: HaltReason) -> String {
    say!(
        language,
        "it has halted: {}",
        "Er hat die Arbeit eingestellt ({})",
        halted(language, why)
    )
}

fn suspended(language: Language) -> String {
    language
        .choose(
            "the node is suspended: let it take part again first",
            "Der Knoten setzt aus: Lass ihn erst wieder teilnehmen",
        )
        .into()
}

fn input(language: Language, error: &InputError) -> String {
    let word = |english: &'static str, german: &'static str| language.choose(english, german).to_owned();
    match error {
        InputError::Halted { why } => has_halted(language, *why),
        InputError::Config(error) if language == DE => config(error),
        InputError::Config(error) => error.to_string(),
        InputError::LeasePromised => word(
            "leases are on: until its election timeout runs out, it must vote for no node but its leader, not even for itself",
            "Leases sind an: Bis sein Wahl-Timeout abläuft, darf er nur für seinen Leader stimmen, nicht einmal für sich selbst",
        ),
        InputError::AlreadyLeader => word(
            "it is already the leader; only other nodes can start an election",
            "Er ist schon Leader; nur andere Knoten können eine Wahl starten",
        ),
        InputError::NotAVoter { .. } => word(
            "it is not a voter, so it cannot start an election",
            "Er ist nicht stimmberechtigt und kann deshalb keine Wahl starten",
        ),
        InputError::NotApplied { upto, applied } => say!(
            language,
            "it cannot take a snapshot up to entry {upto}; the last entry that it has applied is {applied}",
            "Ein Snapshot bis Eintrag {upto} ist nicht möglich; angewendet ist erst Eintrag {applied}"
        ),
        InputError::NotInSnapshot { upto, snapshot } => say!(
            language,
            "it cannot compact its log up to entry {upto}; its snapshot only goes up to entry {snapshot}",
            "Das Log lässt sich nicht bis Eintrag {upto} kürzen; der letzte Snapshot reicht nur bis Eintrag {snapshot}"
        ),
        InputError::Paused => suspended(language),
        // Users of the page cannot cause the other errors, so these have only the core's English text and one
        // general German text.
        other if language != DE => other.to_string(),
        _ => "Der Knoten kann diese Eingabe nicht verarbeiten".to_owned(),
    }
}

pub(super) fn change(language: Language, error: &ChangeError) -> String {
    let word = |english: &'static str, german: &'static str| language.choose(english, german).to_owned();
    match error {
        ChangeError::NotLeader { hint } => not_leader(language, *hint),
        ChangeError::Transferring { to } => transferring_to(language, *to),
        ChangeError::Halted { why } => has_halted(language, *why),
        ChangeError::Pending { index } => say!(
            language,
            "the last membership change, entry {index}, is not committed yet: wait until it is",
            "Die letzte Änderung der Mitglieder, Eintrag {index}, ist noch nicht committet: Warte, bis sie es ist"
        ),
        ChangeError::TermNotCommitted { term } => say!(
            language,
            "no entry of term {term} is committed yet, so earlier changes may still be undone: try again later",
            "Noch ist kein Eintrag aus Term {term} committet, frühere Änderungen können also noch wegfallen: Versuche es später noch einmal"
        ),
        ChangeError::NotCaughtUp {
            node,
            matched,
            wanted,
        } => say!(
            language,
            "{} has the log only up to entry {matched}: it can vote once it has entry {wanted}",
            "{} hat das Log erst bis Eintrag {matched}; stimmberechtigt werden kann er ab Eintrag {wanted}",
            node_name(*node)
        ),
        ChangeError::NoMajorityAnswers { answering, needed } => say!(
            language,
            "after this change, only {answering} voters would answer, and a majority is {needed}: add new nodes as \
             learners until they have the log",
            "Nach dieser Änderung würden nur {answering} Stimmberechtigte antworten, eine Mehrheit sind {needed}: Nimm neue \
             Knoten erst als Lernende auf, bis sie das Log haben"
        ),
        ChangeError::Joint => word(
            "old and new voters still decide together: end the joint configuration first",
            "Alte und neue Stimmberechtigte entscheiden noch gemeinsam: Beende zuerst die gemeinsame Konfiguration",
        ),
        ChangeError::NotJoint => word(
            "there is no joint configuration to end",
            "Es gibt keine gemeinsame Konfiguration, die man beenden könnte",
        ),
        ChangeError::SeveralVoters { voters } => say!(
            language,
            "{voters} voters are too many for one step: change them one by one, or through a joint configuration",
            "{voters} Stimmberechtigte auf einmal sind zu viele: Ändere sie einzeln oder über eine gemeinsame Konfiguration"
        ),
        ChangeError::NoVoters => word(
            "a cluster needs at least one voter",
            "Ein Cluster braucht mindestens einen Stimmberechtigten",
        ),
        ChangeError::NodeZero => word(
            "there is no node 0; nodes are numbered from 1",
            "Knoten 0 gibt es nicht; Knoten sind ab 1 nummeriert",
        ),
        ChangeError::TooMany { members, most } => say!(
            language,
            "{members} members of one kind are too many; the limit is {most}",
            "{members} Mitglieder einer Art sind zu viele; möglich sind höchstens {most}"
        ),
        ChangeError::NothingChanges => word(
            "these are already the members, so nothing would change",
            "Das sind schon die Mitglieder, es würde sich nichts ändern",
        ),
        ChangeError::Paused => suspended(language),
        _ => word(
            "this membership change is not possible",
            "Diese Änderung der Mitglieder ist nicht möglich",
        ),
    }
}

fn transfer(language: Language, error: &TransferError) -> String {
    match error {
        TransferError::NotLeader { hint } => not_leader(language, *hint),
        TransferError::LeadsAlready { node } => say!(
            language,
            "{} is already the leader",
            "{} ist schon Leader",
            node_name(*node)
        ),
        TransferError::NotAVoter { node } => say!(
            language,
            "{} is not a voter, so it cannot become leader",
            "{} ist nicht stimmberechtigt und kann deshalb nicht Leader werden",
            node_name(*node)
        ),
        TransferError::UnderWay { to } => say!(
            language,
            "{}: wait until that is done",
            "{}: Warte, bis das fertig ist",
            transferring_to(language, *to)
        ),
        TransferError::Halted { why } => has_halted(language, *why),
        TransferError::Paused => suspended(language),
        _ => language
            .choose(
                "leadership cannot be transferred this way",
                "Die Führung lässt sich so nicht übergeben",
            )
            .into(),
    }
}

/// Describes an invalid setting in German. The English text comes from the core.
pub(super) fn config(error: &ConfigError) -> String {
    match error {
        ConfigError::NodeZero => "der Knoten hat die Nummer 0; Knoten sind ab 1 nummeriert".into(),
        ConfigError::Fixed { setting } => {
            format!("{setting} lässt sich bei einem laufenden Knoten nicht ändern")
        }
        ConfigError::Zero { setting } => format!("{setting} muss mindestens 1 sein, ist aber 0"),
        ConfigError::ElectionTooShort { election, heartbeat } => format!(
            "das kürzeste Wahl-Timeout ist {}, der Abstand der Heartbeats {}: Es muss mindestens doppelt so lang sein",
            DE.number(election),
            DE.number(heartbeat)
        ),
        ConfigError::ElectionRange { min, max } => format!(
            "Wahl-Timeouts von {} bis {} sind nicht möglich: Das längste muss länger sein als das kürzeste",
            DE.number(min),
            DE.number(max)
        ),
        ConfigError::LeaseWithoutCheckQuorum => {
            "lease_reads braucht check_quorum: Schalte beides an oder lease_reads aus".into()
        }
        ConfigError::Drift { drift, election } => format!(
            "clock_drift_max ist {}, muss aber kürzer sein als das kürzeste Wahl-Timeout, {}",
            DE.number(drift),
            DE.number(election)
        ),
        ConfigError::CommandLimit { bytes, most } => format!(
            "command_bytes_max ist {}; möglich sind höchstens {}",
            DE.grouped(u64::from(*bytes)),
            DE.grouped(u64::from(*most))
        ),
        _ => "eine Einstellung des Knotens hat einen ungültigen Wert".into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::ActError;
    use crate::story::Localized;
    use raft::Index;

    #[test]
    fn refusals_are_described_in_english_and_german() {
        let text_of = |error: Refusal, language| {
            let node = NodeId(4);
            ActError::Refused { node, error }.told(language)
        };
        let not_a_voter = InputError::NotAVoter { node: NodeId(4) };
        assert_eq!(
            text_of(not_a_voter.into(), Language::English),
            "D refuses: it is not a voter, so it cannot start an election"
        );
        assert_eq!(
            text_of(not_a_voter.into(), DE),
            "D lehnt ab: Er ist nicht stimmberechtigt und kann deshalb keine Wahl starten"
        );
        assert_eq!(
            text_of(InputError::Paused.into(), Language::English),
            "D refuses: the node is suspended: let it take part again first"
        );
        let behind = ChangeError::NotCaughtUp {
            node: NodeId(5),
            matched: Index(3),
            wanted: Index(7),
        };
        assert_eq!(
            text_of(behind.into(), Language::English),
            "D refuses: E has the log only up to entry 3: it can vote once it has entry 7"
        );
    }
}
