//! Descriptions of events inside a node.

use super::commits::committed;
use super::messages::called;
use super::reasons::{dropped, halted, heard_as_leader, log_comparison, members, refusal, role, timer};
use super::{Description, Importance, Language, description, entries};
use crate::id::node_name;
use raft::{AppendSource, DropReason, Event, LogId, NodeId, RoleReason};

pub(super) fn describe(language: Language, who: &str, event: &Event) -> Description {
    let description = describe_event(language, who, event);
    match event {
        // In the paper, a candidate does not give up when too many voters refuse, so there is no section to
        // cite.
        Event::RoleChanged {
            why: RoleReason::LostElection { .. },
            ..
        } => description,
        _ => description.by(event.section()),
    }
}

fn describe_event(language: Language, who: &str, event: &Event) -> Description {
    let say = |says: String, importance| description(who, says, importance);
    let word = |english, german| language.choose(english, german);
    let is_itself = |node: NodeId| node_name(node).to_string() == who;
    match event {
        Event::RoleChanged { from, to, term, why } => role(language, who, *from, *to, term.0, *why),
        Event::FollowsLeader { leader, term } => {
            let name = node_name(*leader);
            if is_itself(*leader) {
                let says = say!(
                    language,
                    "is the leader of term {term}",
                    "ist der Leader in Term {term}"
                );
                return say(says, Importance::Detail);
            }
            say(
                say!(
                    language,
                    "follows {name} in term {term}",
                    "folgt {name} in Term {term}"
                ),
                Importance::Detail,
            )
            .because(heard_as_leader(language, *leader))
        }
        Event::TermRaised { from, to, by } if from == to && is_itself(*by) => say(
            say!(language, "stays in term {to}", "bleibt in Term {to}"),
            Importance::Detail,
        )
        .because(word(
            "it starts an election in its old term; correct Raft starts a new one",
            "er startet eine Wahl in seinem alten Term; korrektes Raft beginnt einen neuen",
        )),
        Event::TermRaised { to, by, .. } => {
            let why = if is_itself(*by) {
                word(
                    "every election starts a new term",
                    "jede Wahl beginnt einen neuen Term",
                )
                .into()
            } else {
                say!(
                    language,
                    "a message from {} has that term",
                    "eine Nachricht von {} hat diesen Term",
                    node_name(*by)
                )
            };
            say(
                say!(language, "enters term {to}", "wechselt in Term {to}"),
                Importance::Detail,
            )
            .because(why)
        }
        Event::VoteGranted { .. } | Event::VoteRefused { .. } | Event::VoteCounted { .. } => {
            vote(language, who, event)
        }
        Event::ElectionTimerReset { why, .. } => say(
            word("resets its election timer", "setzt seinen Wahl-Timer zurück").into(),
            Importance::Noise,
        )
        .because(timer(language, *why)),
        Event::Appended { first, last, source } => appended(language, who, *first, *last, *source),
        Event::Truncated { .. } | Event::AppendRefused { .. } => describe_conflict(language, who, event),
        Event::Matched { .. }
        | Event::SteppedBack { .. }
        | Event::Probing { .. }
        | Event::Streaming { .. } => peer(language, who, event),
        Event::Committed { .. } | Event::CommitHeldBack { .. } => committed(language, who, event),
        Event::Withheld { kind, to, .. } => {
            let (what, to) = (called(language, *kind), node_name(*to));
            say(
                say!(
                    language,
                    "holds back {what} to {to}",
                    "hält {what} an {to} noch zurück"
                ),
                Importance::Noise,
            )
            .because(word(
                "its disk has not confirmed a write that the message depends on",
                "die Nachricht beruht auf einem Schreibvorgang, den seine Platte noch nicht bestätigt hat",
            ))
        }
        Event::Discarded { .. } | Event::MessageDropped { .. } => ignored(language, who, event),
        Event::MembershipAppended { .. }
        | Event::MembershipCommitted { .. }
        | Event::MembershipReverted { .. } => describe_membership(language, who, event),
        Event::SnapshotTaken { .. }
        | Event::Compacted { .. }
        | Event::SnapshotSent { .. }
        | Event::SnapshotReceived { .. } => snapshot(language, who, event),
        Event::RuleDecided(decision) => super::edits::decided(language, who, decision),
        other => describe_other(language, who, other),
    }
}

/// Describes conflicts between logs (§5.3).
fn describe_conflict(language: Language, who: &str, event: &Event) -> Description {
    let say = |says: String, importance| description(who, says, importance);
    match event {
        Event::Truncated {
            first,
            last,
            leader,
            theirs,
        } => {
            let which = entries(language, first.index.0, last.index.0);
            let (index, term, leader) = (first.index, first.term, node_name(*leader));
            let why = if term == *theirs {
                say!(
                    language,
                    "the append from {leader} ends before entry {index}: correct Raft would keep the rest",
                    "die Append-Nachricht von {leader} endet vor Eintrag {index}: Korrektes Raft würde den Rest behalten"
                )
            } else {
                say!(
                    language,
                    "entry {index} has term {theirs} on {leader}, but term {term} here",
                    "Eintrag {index} hat bei {leader} Term {theirs}, hier aber Term {term}"
                )
            };
            say(
                say!(language, "removes {which}", "entfernt {which}"),
                Importance::Main,
            )
            .because(why)
        }
        Event::AppendRefused {
            previous,
            found,
            leader,
            ..
        } => {
            let (index, theirs, name) = (previous.index, previous.term, node_name(*leader));
            let why = match found {
                Some(term) => say!(
                    language,
                    "the append follows entry {index} of term {theirs}, but entry {index} here has term {term}",
                    "die Nachricht schließt an Eintrag {index} aus Term {theirs} an, der hier aber Term {term} hat"
                ),
                None => say!(
                    language,
                    "the append follows entry {index}, which is missing here",
                    "die Nachricht schließt an Eintrag {index} an, und der fehlt hier"
                ),
            };
            say(
                say!(
                    language,
                    "refuses an append from {name}",
                    "lehnt eine Append-Nachricht von {name} ab"
                ),
                Importance::Main,
            )
            .because(why)
        }
        other => describe_other(language, who, other),
    }
}

/// Describes messages that are cancelled before they are sent, or ignored when they arrive.
fn ignored(language: Language, who: &str, event: &Event) -> Description {
    let say = |says: String, importance| description(who, says, importance);
    match event {
        Event::Discarded { kind, to, term } => {
            let (what, to) = (called(language, *kind), node_name(*to));
            say(
                say!(
                    language,
                    "cancels {what} to {to}",
                    "sendet {what} an {to} nicht mehr"
                ),
                Importance::Detail,
            )
            .because(say!(language, "term {term} is over", "Term {term} ist vorbei"))
        }
        Event::MessageDropped { kind, from, why } => {
            let importance = match why {
                DropReason::Overtaken | DropReason::NotAsked { .. } => Importance::Noise,
                _ => Importance::Detail,
            };
            let (what, sender) = (called(language, *kind), node_name(*from));
            say(
                say!(
                    language,
                    "ignores {what} from {sender}",
                    "ignoriert {what} von {sender}"
                ),
                importance,
            )
            .because(dropped(language, *kind, *from, *why))
        }
        other => describe_other(language, who, other),
    }
}

/// Describes leadership transfers, halts and suspensions, and events that this version does not know.
fn describe_other(language: Language, who: &str, event: &Event) -> Description {
    let say = |says: String, importance| description(who, says, importance);
    let word = |english, german| language.choose(english, german);
    match event {
        Event::TransferBegun { to, .. } => say(
            say!(
                language,
                "starts to transfer leadership to {}",
                "beginnt, die Führung an {} zu übergeben",
                node_name(*to)
            ),
            Importance::Main,
        )
        .because(word("it was asked to", "er wurde dazu aufgefordert")),
        Event::TransferGivenUp { to } => say(
            say!(
                language,
                "gives up the leadership transfer to {}",
                "bricht die Übergabe der Führung an {} ab",
                node_name(*to)
            ),
            Importance::Main,
        )
        .because(word(
            "it did not hear from a new leader in time",
            "er hat nicht rechtzeitig von einem neuen Leader gehört",
        )),
        Event::ForgotLeader { leader } => say(
            say!(
                language,
                "forgets that {} is the leader",
                "vergisst, dass {} der Leader ist",
                node_name(*leader)
            ),
            Importance::Detail,
        )
        .because(word(
            "it was asked to, so that it can vote for another node",
            "er wurde dazu aufgefordert, damit er für einen anderen Knoten stimmen kann",
        )),
        Event::Halted { why } => say(word("halts", "stellt die Arbeit ein").into(), Importance::Main)
            .because(halted(language, *why)),
        Event::Paused => say(
            word(
                "ignores all messages and timers",
                "ignoriert alle Nachrichten und Timer",
            )
            .into(),
            Importance::Main,
        )
        .because(word("it is suspended", "er setzt aus")),
        Event::Resumed => say(
            word(
                "handles messages and timers again",
                "reagiert wieder auf Nachrichten und Timer",
            )
            .into(),
            Importance::Main,
        )
        .because(word("its suspension ended", "er nimmt wieder teil")),
        // Events that only a newer version of the core reports.
        _ => say(
            word(
                "does something that this version cannot describe",
                "tut etwas, das diese Version nicht beschreiben kann",
            )
            .into(),
            Importance::Detail,
        ),
    }
}

/// Describes votes (§5.2, §5.4.1).
fn vote(language: Language, who: &str, event: &Event) -> Description {
    match event {
        Event::VoteGranted {
            candidate,
            pre,
            theirs,
            ours,
            term,
        } => {
            let name = node_name(*candidate);
            let says = if *pre {
                say!(language, "would vote for {name}", "würde für {name} stimmen")
            } else {
                say!(
                    language,
                    "votes for {name} in term {term}",
                    "stimmt in Term {term} für {name}"
                )
            };
            let importance = if *pre {
                Importance::Detail
            } else {
                Importance::Main
            };
            description(who, says, importance)
                .because(log_comparison(language, who, *candidate, *theirs, *ours, true))
        }
        Event::VoteRefused {
            candidate, pre, why, ..
        } => {
            let name = node_name(*candidate);
            let says = if *pre {
                say!(
                    language,
                    "would not vote for {name}",
                    "würde nicht für {name} stimmen"
                )
            } else {
                say!(
                    language,
                    "refuses {name}'s vote request",
                    "lehnt die Stimmanfrage von {name} ab"
                )
            };
            // Refusals are important because they explain why an election or a pre-vote fails.
            description(who, says, Importance::Main).because(refusal(language, who, *candidate, *why))
        }
        Event::VoteCounted {
            from,
            granted,
            yes,
            no,
            needed,
            ..
        } => {
            let from = node_name(*from).to_string();
            let says = match granted {
                _ if from == who => language
                    .choose("counts its own vote", "zählt seine eigene Stimme")
                    .into(),
                true => say!(language, "counts a yes from {from}", "zählt ein Ja von {from}"),
                false => say!(language, "counts a no from {from}", "zählt ein Nein von {from}"),
            };
            description(who, says, Importance::Detail).because(say!(
                language,
                "{yes} yes and {no} no so far; a majority takes at least {needed}",
                "bisher {yes} Ja und {no} Nein; eine Mehrheit sind mindestens {needed}"
            ))
        }
        other => describe_other(language, who, other),
    }
}

/// Describes new entries in a log (§5.3).
fn appended(language: Language, who: &str, first: LogId, last: LogId, source: AppendSource) -> Description {
    let say = |says: String, importance| description(who, says, importance);
    let (index, term) = (last.index, last.term);
    let which = entries(language, first.index.0, index.0);
    match source {
        AppendSource::TermStart => say(
            say!(
                language,
                "starts its term with the empty entry {index}",
                "beginnt seinen Term mit dem leeren Eintrag {index}"
            ),
            Importance::Detail,
        )
        .because(language.choose(
            "committing an entry of its own term also commits all earlier ones",
            "mit einem Eintrag seines eigenen Terms committet er auch alle früheren",
        )),
        AppendSource::Proposal => say(
            say!(
                language,
                "adds entry {index} to its log",
                "hängt Eintrag {index} an sein Log an"
            ),
            Importance::Detail,
        )
        .because(say!(
            language,
            "it is the leader of term {term}",
            "er ist Leader in Term {term}"
        )),
        AppendSource::Leader(leader) => {
            let leader = node_name(leader);
            let why = if first == last {
                say!(
                    language,
                    "leader {leader} sent it",
                    "Leader {leader} hat ihn gesendet"
                )
            } else {
                say!(
                    language,
                    "leader {leader} sent them",
                    "Leader {leader} hat sie gesendet"
                )
            };
            say(
                say!(
                    language,
                    "stores {which} in its log",
                    "speichert {which} in seinem Log"
                ),
                Importance::Main,
            )
            .because(why)
        }
        _ => say(
            say!(
                language,
                "adds {which} to its log",
                "hängt {which} an sein Log an"
            ),
            Importance::Detail,
        ),
    }
}

/// Describes what a leader knows about another node's log, and how it sends entries there (§5.3).
fn peer(language: Language, who: &str, event: &Event) -> Description {
    let say = |says: String| description(who, says, Importance::Detail);
    match event {
        Event::Matched { peer, matched } => {
            let name = node_name(*peer);
            say(say!(
                language,
                "counts entries up to {matched} as stored on {name}",
                "zählt alle Einträge bis {matched} bei {name} als gespeichert"
            ))
            .because(say!(
                language,
                "this follows from {name}'s reply",
                "das folgt aus der Antwort von {name}"
            ))
        }
        Event::SteppedBack { peer, from, to } => say(say!(
            language,
            "tries again from entry {to} instead of entry {from}",
            "versucht es noch einmal ab Eintrag {to} statt ab Eintrag {from}"
        ))
        .because(say!(
            language,
            "{} refused its append",
            "{} hat seine Append-Nachricht abgelehnt",
            node_name(*peer)
        )),
        Event::Probing { peer, next } => say(say!(
            language,
            "sends {} one append at a time, from entry {next} on",
            "sendet {} Append-Nachrichten einzeln, ab Eintrag {next}",
            node_name(*peer)
        ))
        .because(language.choose(
            "it must first find the last entry that both logs share",
            "er muss erst den letzten Eintrag finden, den beide Logs gemeinsam haben",
        )),
        Event::Streaming { peer, next } => say(say!(
            language,
            "sends entries to {} without waiting for replies, from entry {next} on",
            "sendet Einträge an {}, ohne auf Antworten zu warten, ab Eintrag {next}",
            node_name(*peer)
        ))
        .because(language.choose(
            "according to the follower's reply, both logs match up to there",
            "laut Antwort des Followers stimmen beide Logs bis dahin überein",
        )),
        other => describe_other(language, who, other),
    }
}

/// Describes membership changes (§6).
fn describe_membership(language: Language, who: &str, event: &Event) -> Description {
    let say = |says: String| description(who, says, Importance::Main);
    match event {
        Event::MembershipAppended { index, configuration } => {
            let members = members(language, configuration);
            say(say!(
                language,
                "stores entry {index}: {members}",
                "speichert Eintrag {index}: {members}"
            ))
        }
        Event::MembershipCommitted { index, configuration } => {
            let members = members(language, configuration);
            say(say!(
                language,
                "commits entry {index}: {members}",
                "committet Eintrag {index}: {members}"
            ))
            .because(say!(
                language,
                "its commit index has reached entry {index}, which lists the members",
                "sein Commit-Index hat Eintrag {index} erreicht, der die Mitglieder nennt"
            ))
        }
        Event::MembershipReverted {
            from, configuration, ..
        } => {
            let members = members(language, configuration);
            say(say!(
                language,
                "returns to {members}",
                "verwendet wieder {members}"
            ))
            .because(say!(
                language,
                "entry {from}, which changed the members, was removed from its log",
                "Eintrag {from}, der die Mitglieder geändert hat, wurde aus seinem Log entfernt"
            ))
        }
        other => describe_other(language, who, other),
    }
}

/// Describes snapshots and log compaction (§7).
fn snapshot(language: Language, who: &str, event: &Event) -> Description {
    let say = |says: String| description(who, says, Importance::Main);
    match event {
        Event::SnapshotTaken { last } => say(say!(
            language,
            "takes a snapshot up to entry {}",
            "legt einen Snapshot bis Eintrag {} an",
            last.index
        ))
        .because(language.choose(
            "a snapshot keeps the result of applied entries, so the log can be shortened",
            "ein Snapshot bewahrt das Ergebnis angewendeter Einträge, sodass das Log kürzer werden kann",
        )),
        Event::Compacted { base } => say(say!(
            language,
            "compacts its log up to entry {}",
            "kürzt sein Log bis Eintrag {}",
            base.index
        ))
        .because(language.choose(
            "a snapshot covers these entries",
            "ein Snapshot deckt diese Einträge ab",
        )),
        Event::SnapshotSent { peer, upto } => {
            let name = node_name(*peer);
            say(say!(
                language,
                "sends {name} a snapshot up to entry {upto}",
                "sendet {name} einen Snapshot bis Eintrag {upto}"
            ))
            .because(say!(
                language,
                "its log no longer has the entries that {name} needs",
                "sein Log hat die Einträge nicht mehr, die {name} braucht"
            ))
        }
        Event::SnapshotReceived { leader, last } => {
            let (name, upto) = (node_name(*leader), last.index);
            say(say!(
                language,
                "replaces its log with {name}'s snapshot up to entry {upto}",
                "ersetzt sein Log durch den Snapshot von {name} bis Eintrag {upto}"
            ))
            .because(say!(
                language,
                "{name} sent the snapshot instead of entries",
                "{name} hat den Snapshot statt der Einträge gesendet"
            ))
        }
        other => describe_other(language, who, other),
    }
}
