//! Descriptions of violations: the node, the entry, and the numbers that show the violation.

use super::{Language, invariant_name};
use crate::explore::exhaustive::Broken;
use crate::id::{SubmissionId, node_name};
use crate::invariants::{
    LogPosition, MissingProgress, MonotonicValue, UnansweredReason, Violation, WrongAnswer,
};
use raft::NodeId;
use std::fmt;

/// Describes a violation in one clause: "E is leader of term 2, but lacks entry 1, which was committed in
/// term 1".
#[must_use]
pub fn broken(violation: &Violation) -> String {
    broken_in(violation, Language::English)
}

/// Describes a violation in one clause, in a given language.
#[must_use]
pub fn broken_in(violation: &Violation, language: Language) -> String {
    match *violation {
        Violation::TwoLeaders { term, first, second } => say!(
            language,
            "{} and {} are both leaders of term {term}",
            "{} und {} sind beide Leader in Term {term}",
            node_name(first),
            node_name(second)
        ),
        Violation::LeaderRewrote { leader, term, last } => say!(
            language,
            "{} is leader of term {term}, but its log changed at or before entry {last}",
            "{} ist Leader in Term {term}, aber in seinem Log hat sich Eintrag {last} oder ein früherer geändert",
            node_name(leader)
        ),
        Violation::LogsDiffer { node, index, term } => say!(
            language,
            "{}'s log and another log both have entry {index} of term {term}, but that entry or an earlier one differs",
            "das Log von {} und ein anderes haben beide Eintrag {index} aus Term {term}, aber dieser oder ein früherer unterscheidet sich",
            node_name(node)
        ),
        Violation::LeaderLacks {
            leader,
            term,
            index,
            committed_in,
        } => say!(
            language,
            "{} is leader of term {term}, but lacks entry {index}, which was committed in term {committed_in}",
            "{} ist Leader in Term {term}, aber ihm fehlt Eintrag {index}, der in Term {committed_in} committet wurde",
            node_name(leader)
        ),
        Violation::AppliedDiffers { node, index } => say!(
            language,
            "{} applies entry {index}, but a different entry was applied at this index before",
            "{} wendet Eintrag {index} an, aber an diesem Index wurde schon ein anderer angewendet",
            node_name(node)
        ),
        Violation::MachinesDiffer { node, index } => say!(
            language,
            "{}'s state machine differs from the others after entry {index}",
            "die Zustandsmaschine von {} weicht nach Eintrag {index} von den anderen ab",
            node_name(node)
        ),
        Violation::NotDurable {
            node,
            index,
            holders,
            needed,
        } => say!(
            language,
            "{} marks entry {index} as committed, but {}, and a majority is {needed}",
            "{} markiert Eintrag {index} als committet, aber {}, und eine Mehrheit sind {needed}",
            node_name(node),
            stored(language, holders)
        ),
        Violation::NeverCommitted { node, index } => say!(
            language,
            "{} marks entry {index} as committed, but no leader has committed it",
            "{} markiert Eintrag {index} als committet, aber kein Leader hat ihn committet",
            node_name(node)
        ),
        Violation::StaleRead {
            node,
            applied,
            committed,
        } => say!(
            language,
            "{} answers a read with its state after entry {applied}, but entry {committed} was already committed when the client asked",
            "{} antwortet mit seinem Zustand nach Eintrag {applied}, aber als der Client fragte, war schon Eintrag {committed} committet",
            node_name(node)
        ),
        Violation::CommittedAgain { node, index } => say!(
            language,
            "{} marks entry {index} as committed, but a different entry was committed at this index before",
            "{} markiert Eintrag {index} als committet, aber an diesem Index wurde schon ein anderer committet",
            node_name(node)
        ),
        Violation::CommittedLost {
            index,
            holders,
            needed,
            ..
        } => say!(
            language,
            "entry {index} was committed, but {}, and a majority is {needed}",
            "Eintrag {index} war committet, aber {}, und eine Mehrheit sind {needed}",
            stored(language, holders)
        ),
        Violation::WentBack {
            node,
            what: MonotonicValue::Vote,
            from,
            to,
        } => changed_vote(language, node, from, to),
        Violation::WentBack { node, what, from, to } => say!(
            language,
            "{}'s {} falls from {from} to {to}",
            "bei {} sinkt {} von {from} auf {to}",
            node_name(node),
            measure(language, what)
        ),
        Violation::Unsaved { node, term, vote, .. } => {
            let unsaved = match vote {
                None => say!(language, "term {term}", "Term {term}"),
                Some(vote) => say!(
                    language,
                    "its vote for {} in term {term}",
                    "seine Stimme für {} in Term {term}",
                    node_name(vote)
                ),
            };
            say!(
                language,
                "{} sent a message before {unsaved} was on its disk",
                "{} hat eine Nachricht gesendet, bevor {unsaved} auf seiner Platte war",
                node_name(node)
            )
        }
        Violation::OutOfOrder {
            node,
            lower,
            at,
            upper,
            upto,
        } => say!(
            language,
            "{}'s last {} entry is {at}, but its last {} entry is only {upto}",
            "bei {} ist der letzte {} Eintrag {at}, der letzte {} aber erst {upto}",
            node_name(node),
            mark(language, lower),
            mark(language, upper)
        ),
        Violation::Misled {
            submission,
            index,
            why,
        } => say!(
            language,
            "the client got a wrong answer to request {}, based on entry {index}: {}",
            "der Client bekam auf Anfrage {} eine falsche Antwort, die auf Eintrag {index} beruht: {}",
            submission.0,
            wrong_answer(language, why)
        ),
        Violation::DoneTwice { serial, index, .. } => say!(
            language,
            "with entry {index}, command {} of a session is applied a second time",
            "mit Eintrag {index} wird Befehl {} einer Sitzung ein zweites Mal angewendet",
            serial.0
        ),
        Violation::AnsweredTwice { index, first, second } => say!(
            language,
            "entry {index} was reported as the result of both request {} and request {}",
            "Eintrag {index} wurde als Ergebnis von Anfrage {} und auch von Anfrage {} gemeldet",
            first.0,
            second.0
        ),
        Violation::NeverAsked { index } => say!(
            language,
            "with entry {index}, a command is applied more often than the client requested it",
            "mit Eintrag {index} wird ein Befehl öfter angewendet, als der Client ihn verlangt hat"
        ),
        Violation::NotAlive { lacks, .. } => say!(
            language,
            "the time to recover is over, but the cluster still lacks {}",
            "die Zeit zur Erholung ist vorbei, aber dem Cluster fehlt noch {}",
            missing_progress(language, lacks)
        ),
        Violation::Unanswered {
            node,
            submission,
            why,
        } => unanswered(language, node, submission, why),
    }
}

/// Describes the number of disks that store an entry, which is less than a majority.
fn stored(language: Language, disks: u32) -> String {
    match disks {
        0 => language
            .choose("no disk stores it", "keine Platte speichert ihn")
            .into(),
        1 => language
            .choose("only 1 disk stores it", "nur 1 Platte speichert ihn")
            .into(),
        disks => say!(
            language,
            "only {disks} disks store it",
            "nur {disks} Platten speichern ihn"
        ),
    }
}

/// Describes a vote that changed within a term. `to` is 0 if the node forgot its vote.
fn changed_vote(language: Language, node: NodeId, from: u64, to: u64) -> String {
    let name = |vote: u64| node_name(NodeId(u32::try_from(vote).unwrap_or_default()));
    let (node, from) = (node_name(node), name(from));
    match to {
        0 => say!(
            language,
            "{node} forgot its vote for {from}, although the term is not over",
            "{node} hat seine Stimme für {from} vergessen, obwohl der Term nicht vorbei ist"
        ),
        to => say!(
            language,
            "{node} voted for {from} and then for {} in the same term",
            "{node} hat im selben Term erst für {from} und dann für {} gestimmt",
            name(to)
        ),
    }
}

/// Describes how a node failed to answer a request exactly once.
fn unanswered(
    language: Language,
    node: NodeId,
    submission: Option<SubmissionId>,
    why: UnansweredReason,
) -> String {
    let node = node_name(node);
    let request = match submission {
        Some(submission) => say!(language, "request {}", "Anfrage {}", submission.0),
        None => say!(language, "a membership change", "eine Änderung der Mitglieder"),
    };
    match why {
        UnansweredReason::Halted => say!(
            language,
            "{node} halted before it answered {request}",
            "{node} hat die Arbeit eingestellt, ohne {request} zu beantworten"
        ),
        UnansweredReason::Forgotten => say!(
            language,
            "{node} lost {request} before it answered",
            "{node} hat {request} verloren, ohne zu antworten"
        ),
        UnansweredReason::Repeated => say!(
            language,
            "{node} still processes a request that it already answered",
            "{node} bearbeitet noch eine Anfrage, die er schon beantwortet hat"
        ),
        UnansweredReason::Settled => say!(
            language,
            "{node} applied every entry that {request} depends on, but did not answer it",
            "{node} hat alles angewendet, wovon {request} abhängt, aber nicht geantwortet"
        ),
        UnansweredReason::NoLeader => say!(
            language,
            "{node} has heard from no leader for 20 election timeouts, but did not refuse {request}",
            "{node} hat seit 20 Wahl-Timeouts von keinem Leader gehört, aber {request} nicht abgelehnt"
        ),
    }
}

/// Names what is missing in a cluster that makes no progress, such as a leader. The English text comes from
/// `MissingProgress`.
fn missing_progress(language: Language, lacks: MissingProgress) -> String {
    match language {
        Language::English => return lacks.to_string(),
        Language::German => {}
    }
    match lacks {
        MissingProgress::Leader => "ein Leader".into(),
        MissingProgress::Commit { leader } => {
            format!("der erste Commit seines Leaders {}", node_name(leader))
        }
        MissingProgress::Answer { submission } => format!("eine Antwort auf Anfrage {}", submission.0),
    }
}

const fn measure(language: Language, what: MonotonicValue) -> &'static str {
    let (english, german) = match what {
        MonotonicValue::Term => ("term", "der Term"),
        MonotonicValue::Vote => ("vote", "die Stimme"),
        MonotonicValue::Committed => ("commit index", "der Commit-Index"),
        MonotonicValue::Applied => ("last applied entry", "der letzte angewendete Eintrag"),
        MonotonicValue::Snapshot => ("snapshot index", "der Snapshot-Index"),
    };
    language.choose(english, german)
}

/// Returns the adjective for a log position, to be used before "entry".
const fn mark(language: Language, mark: LogPosition) -> &'static str {
    let (english, german) = match mark {
        LogPosition::Compacted => ("compacted", "aus dem Log gelöschte"),
        LogPosition::Snapshot => ("snapshotted", "im Snapshot enthaltene"),
        LogPosition::Applied => ("applied", "angewendete"),
        LogPosition::Committed => ("committed", "committete"),
        LogPosition::Last => ("log", "gespeicherte"),
    };
    language.choose(english, german)
}

const fn wrong_answer(language: Language, why: WrongAnswer) -> &'static str {
    let (english, german) = match why {
        WrongAnswer::NotCommitted => (
            "that entry was never committed",
            "Dieser Eintrag wurde nie committet",
        ),
        WrongAnswer::NotAsked => (
            "that entry is a different command",
            "Dieser Eintrag ist ein anderer Befehl",
        ),
        WrongAnswer::Answer => (
            "the correct result is different",
            "Das richtige Ergebnis ist ein anderes",
        ),
        WrongAnswer::Value => (
            "the correct value was different",
            "Der richtige Wert war ein anderer",
        ),
        WrongAnswer::Order => (
            "it contradicts an earlier answer",
            "Sie widerspricht einer früheren Antwort",
        ),
        WrongAnswer::Superseded => (
            "the command was committed after all",
            "Der Befehl wurde doch committet",
        ),
    };
    language.choose(english, german)
}

impl fmt::Display for Broken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Invariant(violation) => write!(
                f,
                "{} is broken: {violation:?}",
                invariant_name(violation.invariant(), Language::English)
            ),
            Self::Internal(violation) => write!(f, "{violation}"),
            Self::Unrecoverable(error) => write!(f, "a node cannot restart: {error}"),
            Self::Halted(why) => write!(f, "a node has halted: {why:?}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::{Index, Term};

    #[test]
    fn description_of_a_changed_vote_names_both_candidates() {
        let text_of = |to| {
            let (node, what, from) = (NodeId(1), MonotonicValue::Vote, 2);
            broken(&Violation::WentBack { node, what, from, to })
        };
        assert_eq!(text_of(3), "A voted for B and then for C in the same term");
        assert_eq!(
            text_of(0),
            "A forgot its vote for B, although the term is not over"
        );
    }

    #[test]
    fn description_of_a_violation_contains_its_numbers() {
        let text = broken(&Violation::LeaderLacks {
            leader: NodeId(5),
            term: Term(2),
            index: Index(1),
            committed_in: Term(1),
        });
        assert_eq!(
            text,
            "E is leader of term 2, but lacks entry 1, which was committed in term 1"
        );
        let back = Violation::WentBack {
            node: NodeId(1),
            what: MonotonicValue::Committed,
            from: 7,
            to: 3,
        };
        assert_eq!(broken(&back), "A's commit index falls from 7 to 3");
        assert_eq!(
            broken_in(&back, Language::German),
            "bei A sinkt der Commit-Index von 7 auf 3"
        );
    }

    /// The check runs whenever a node stops, but another node's disk may have lost the entry earlier. The
    /// text therefore names no node.
    #[test]
    fn description_of_a_lost_entry_names_no_node() {
        let lost = Violation::CommittedLost {
            node: NodeId(1),
            index: Index(4),
            holders: 1,
            needed: 2,
        };
        assert_eq!(
            broken(&lost),
            "entry 4 was committed, but only 1 disk stores it, and a majority is 2"
        );
        assert_eq!(
            broken_in(&lost, Language::German),
            "Eintrag 4 war committet, aber nur 1 Platte speichert ihn, und eine Mehrheit sind 2"
        );
    }
}
