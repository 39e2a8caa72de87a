//! Descriptions of the reasons that the core reports for its events, with the values that it compared.

use super::{Description, Importance, Language, and, description, entry};
use crate::id::node_name;
use raft::{
    Configuration, DropReason, HaltReason, LogId, MessageKind, NodeId, Role, RoleReason, TimerReason,
    VoteRefusal,
};

/// Text for a reason that only a newer version of the core reports.
const fn unknown_reason(language: Language) -> &'static str {
    language.choose("the rules say so", "so wollen es die Regeln")
}

/// Describes the two logs that a voter compared before it granted or refused its vote (§5.4.1).
pub(super) fn log_comparison(
    language: Language,
    voter: &str,
    candidate: NodeId,
    theirs: LogId,
    ours: LogId,
    granted: bool,
) -> String {
    let name = node_name(candidate);
    let (their_end, our_end) = (entry(language, theirs), entry(language, ours));
    let is_correct = (theirs >= ours) == granted;
    let log = match (is_correct, theirs < ours) {
        (true, true) => say!(
            language,
            "{name}'s log is behind: it",
            "das Log von {name} ist im Rückstand: Es"
        ),
        (true, false) => say!(
            language,
            "{name}'s log is ahead: it",
            "das Log von {name} ist weiter: Es"
        ),
        (false, _) => say!(language, "{name}'s log", "das Log von {name}"),
    };
    let ends = match (theirs == LogId::ZERO, ours == LogId::ZERO) {
        (true, true) => language
            .choose("both logs are empty", "beide Logs sind leer")
            .into(),
        _ if theirs == ours => say!(
            language,
            "both logs end with {our_end}",
            "beide Logs enden mit {our_end}"
        ),
        (false, true) => say!(
            language,
            "{log} ends with {their_end}, {voter}'s is empty",
            "{log} endet mit {their_end}, das von {voter} ist leer"
        ),
        (true, false) => say!(
            language,
            "{log} is empty, {voter}'s ends with {our_end}",
            "{log} ist leer, das von {voter} endet mit {our_end}"
        ),
        (false, false) => say!(
            language,
            "{log} ends with {their_end}, {voter}'s with {our_end}",
            "{log} endet mit {their_end}, das von {voter} mit {our_end}"
        ),
    };
    let verdict = match (is_correct, granted) {
        (true, _) => "",
        (false, true) => language.choose(": correct Raft would refuse", ": Korrektes Raft würde ablehnen"),
        (false, false) => language.choose(": correct Raft would agree", ": Korrektes Raft würde zustimmen"),
    };
    ends + verdict
}

/// Lists the members: "the members A, B and C", or "the voters A and B, plus learner C". The German text is
/// the same in the nominative and in the accusative.
pub(crate) fn members(language: Language, configuration: &Configuration) -> String {
    let names = |nodes: &[NodeId]| {
        let names: Vec<_> = nodes.iter().map(|node| node_name(*node).to_string()).collect();
        and(language, &names)
    };
    let voters = names(configuration.voters());
    let is_one = configuration.voters().len() == 1;
    let mut text = if configuration.is_joint() {
        let old = names(configuration.outgoing());
        let new = match is_one {
            true => say!(
                language,
                "the new voter {voters}",
                "das neue stimmberechtigte Mitglied {voters}"
            ),
            false => say!(
                language,
                "the new voters {voters}",
                "die neuen Stimmberechtigten {voters}"
            ),
        };
        let then = match configuration.learners() {
            [] => language.choose(" and", " und"),
            _ => ",",
        };
        match configuration.outgoing() {
            [_] => say!(
                language,
                "{new}{then} the old voter {old}",
                "{new}{then} das alte stimmberechtigte Mitglied {old}"
            ),
            _ => say!(
                language,
                "{new}{then} the old voters {old}",
                "{new}{then} die alten Stimmberechtigten {old}"
            ),
        }
    } else {
        match (configuration.learners().is_empty(), is_one) {
            (true, true) => say!(language, "the member {voters}", "das Mitglied {voters}"),
            (true, false) => say!(language, "the members {voters}", "die Mitglieder {voters}"),
            (false, true) => say!(
                language,
                "the voter {voters}",
                "das stimmberechtigte Mitglied {voters}"
            ),
            (false, false) => say!(language, "the voters {voters}", "die Stimmberechtigten {voters}"),
        }
    };
    if !configuration.learners().is_empty() {
        let learners = names(configuration.learners());
        let what = match configuration.learners() {
            [_] => language.choose("plus learner", "dazu Lernender"),
            _ => language.choose("plus learners", "dazu Lernende"),
        };
        text += &format!(", {what} {learners}");
    }
    text
}

pub(super) fn timer(language: Language, why: TimerReason) -> String {
    let why = match why {
        TimerReason::HeardLeader { leader } => {
            return heard_as_leader(language, leader);
        }
        TimerReason::GaveVote { candidate } => {
            return say!(
                language,
                "it voted for {}",
                "er hat für {} gestimmt",
                node_name(candidate)
            );
        }
        TimerReason::Started => language.choose("it has started", "er ist gestartet"),
        TimerReason::Campaigns => language.choose("it asks for votes", "er bittet um Stimmen"),
        TimerReason::Resumed => language.choose("its suspension ended", "er nimmt wieder teil"),
        TimerReason::Reconfigured => language.choose("it has new timeouts", "er hat neue Timeouts"),
        TimerReason::DiskStalled => language.choose(
            "its disk is late with a write, so it does not start an election",
            "seine Platte ist in Verzug, also startet er keine Wahl",
        ),
        TimerReason::BecameFollower => {
            language.choose("it became a follower again", "er wurde wieder Follower")
        }
        _ => unknown_reason(language),
    };
    why.to_owned()
}

pub(super) fn role(
    language: Language,
    who: &str,
    from: Role,
    to: Role,
    term: u64,
    why: RoleReason,
) -> Description {
    let importance = match (from, to) {
        (Role::Follower, Role::Follower) => Importance::Detail,
        _ => Importance::Main,
    };
    let says = match (from, to) {
        (_, Role::Leader) => say!(
            language,
            "becomes leader of term {term}",
            "wird Leader in Term {term}"
        ),
        (_, Role::Candidate) => say!(
            language,
            "starts an election for term {term}",
            "startet eine Wahl für Term {term}"
        ),
        (_, Role::PreCandidate) => say!(
            language,
            "starts a pre-vote for term {}",
            "startet eine Vorabstimmung für Term {}",
            term.saturating_add(1)
        ),
        (Role::Leader, Role::Follower) => language.choose("steps down", "tritt zurück").into(),
        (Role::Candidate, Role::Follower) => language
            .choose("gives up its election", "bricht seine Wahl ab")
            .into(),
        (Role::PreCandidate, Role::Follower) => language
            .choose("gives up its pre-vote", "bricht seine Vorabstimmung ab")
            .into(),
        (Role::Follower, Role::Follower) => language
            .choose("starts as a follower", "startet als Follower")
            .into(),
    };
    description(who, says, importance).because(role_reason(language, why))
}

/// Describes the number of votes that a node counted, and the smallest number that can be a majority. In a
/// joint configuration, a majority may need more votes than that (§6).
fn vote_count(language: Language, yes: u32, what: &str, needed: u32) -> String {
    if yes < needed {
        return say!(
            language,
            "it counted {yes} {what}, but needs at least {needed}: correct Raft would wait",
            "er hat {yes} {what} gezählt, braucht aber mindestens {needed}: Korrektes Raft würde warten"
        );
    }
    say!(
        language,
        "it counted {yes} {what} and needs at least {needed}",
        "er hat {yes} {what} gezählt und braucht mindestens {needed}"
    )
}

fn role_reason(language: Language, why: RoleReason) -> String {
    let why = match why {
        RoleReason::ElectionTimeout { timeout } => {
            let timeout = language.rounded(timeout);
            return say!(
                language,
                "its election timeout of {timeout} ran out",
                "sein Wahl-Timeout von {timeout} ist abgelaufen"
            );
        }
        RoleReason::WonPreVote { yes, needed } => {
            let what = language.choose("yes in its pre-vote", "Ja in seiner Vorabstimmung");
            return vote_count(language, yes, what, needed);
        }
        RoleReason::WonElection { yes, needed } => {
            let what = match yes {
                1 => language.choose("vote", "Stimme"),
                _ => language.choose("votes", "Stimmen"),
            };
            return vote_count(language, yes, what, needed);
        }
        RoleReason::LostElection { no: 1, .. } => language.choose(
            "it counted 1 refusal and can no longer win",
            "er hat 1 Absage gezählt und kann nicht mehr gewinnen",
        ),
        RoleReason::LostElection { no, .. } => {
            return say!(
                language,
                "it counted {no} refusals and can no longer win",
                "er hat {no} Absagen gezählt und kann nicht mehr gewinnen"
            );
        }
        RoleReason::HigherTerm { from, theirs, ours } => {
            return say!(
                language,
                "a message from {} has term {theirs}, newer than its own term {ours}",
                "eine Nachricht von {} hat Term {theirs}, neuer als sein eigener Term {ours}",
                node_name(from)
            );
        }
        RoleReason::HeardLeader { leader } => return heard_as_leader(language, leader),
        RoleReason::NoQuorum { silence, .. } => {
            let silence = language.rounded(silence);
            return say!(
                language,
                "it has not heard from a majority for {silence} by its own clock",
                "er hat nach seiner eigenen Uhr seit {silence} von keiner Mehrheit gehört"
            );
        }
        RoleReason::HandedOver { leader } => {
            return say!(
                language,
                "{} asked it to take over",
                "{} hat ihn aufgefordert zu übernehmen",
                node_name(leader)
            );
        }
        RoleReason::DiskStalled { stalled } => {
            let stalled = language.rounded(stalled);
            return say!(
                language,
                "its disk has not finished a write for {stalled} by its own clock",
                "nach seiner eigenen Uhr wartet er auf seine Platte seit {stalled}"
            );
        }
        RoleReason::Started => language.choose(
            "every node starts as a follower",
            "jeder Knoten startet als Follower",
        ),
        RoleReason::Asked => language.choose("it was asked to start one", "er wurde dazu aufgefordert"),
        RoleReason::Halted => language.choose("it halts", "er stellt die Arbeit ein"),
        RoleReason::Removed => language.choose(
            "it was removed from the voters, and that change is committed",
            "er wurde aus den Stimmberechtigten entfernt, und das ist committet",
        ),
        _ => unknown_reason(language),
    };
    why.to_owned()
}

/// Reason why a node accepts `leader` as its leader.
pub(super) fn heard_as_leader(language: Language, leader: NodeId) -> String {
    say!(
        language,
        "it heard from leader {}",
        "er hat von Leader {} gehört",
        node_name(leader)
    )
}

/// Reason why `voter` does not vote for `candidate`.
pub(super) fn refusal(language: Language, voter: &str, candidate: NodeId, why: VoteRefusal) -> String {
    let is_itself = |node: NodeId| node_name(node).to_string() == voter;
    match why {
        VoteRefusal::TermOver { ours } => say!(
            language,
            "the request is from an old term; this node is in term {ours}",
            "die Anfrage ist aus einem alten Term; dieser Knoten ist in Term {ours}"
        ),
        VoteRefusal::AlreadyVoted { vote } if is_itself(vote) => language
            .choose(
                "it already voted for itself in this term",
                "er hat in diesem Term schon für sich selbst gestimmt",
            )
            .into(),
        VoteRefusal::AlreadyVoted { vote } => say!(
            language,
            "it already voted for {} in this term",
            "er hat in diesem Term schon für {} gestimmt",
            node_name(vote)
        ),
        VoteRefusal::LeaderKnown { leader } if is_itself(leader) => language
            .choose(
                "it is the leader of this term",
                "er ist selbst Leader dieses Terms",
            )
            .into(),
        VoteRefusal::LeaderKnown { leader } => say!(
            language,
            "it already follows leader {}",
            "er folgt schon Leader {}",
            node_name(leader)
        ),
        VoteRefusal::LogBehind { theirs, ours } => {
            log_comparison(language, voter, candidate, theirs, ours, false)
        }
        VoteRefusal::HearsLeader { leader, heard, .. } if is_itself(leader) => {
            let heard = language.rounded(heard);
            say!(
                language,
                "it is the leader and heard from a majority {heard} ago by its own clock",
                "er ist Leader und hat nach seiner eigenen Uhr vor {heard} von einer Mehrheit gehört"
            )
        }
        VoteRefusal::HearsLeader { leader, heard, .. } => {
            let (leader, heard) = (node_name(leader), language.rounded(heard));
            say!(
                language,
                "it heard from leader {leader} {heard} ago by its own clock",
                "er hat nach seiner eigenen Uhr vor {heard} von Leader {leader} gehört"
            )
        }
        VoteRefusal::JustStarted { .. } => language
            .choose(
                "before its restart, it may have promised a leader not to vote for others",
                "vor seinem Neustart kann er einem Leader versprochen haben, für keinen anderen zu stimmen",
            )
            .into(),
        VoteRefusal::Promised { .. } => language
            .choose(
                "it promised a leader not to vote for others, and the promise still holds",
                "er hat einem Leader versprochen, für keinen anderen zu stimmen, und das gilt noch",
            )
            .into(),
        VoteRefusal::EditedRule => language
            .choose("your rule refuses", "deine Regel lehnt ab")
            .into(),
        _ => unknown_reason(language).to_owned(),
    }
}

/// Reason why a node ignores a message that `from` has sent.
pub(super) fn dropped(language: Language, kind: MessageKind, from: NodeId, why: DropReason) -> String {
    let why = match why {
        DropReason::TermOver { theirs, ours } => {
            return say!(
                language,
                "the message is from term {theirs}, and this node is in term {ours}",
                "die Nachricht ist aus Term {theirs}, und dieser Knoten ist in Term {ours}"
            );
        }
        DropReason::AgainstCommitted { .. } => language.choose(
            "the message would overwrite a committed entry",
            "die Nachricht würde einen committeten Eintrag überschreiben",
        ),
        DropReason::NotAsked { .. } if kind == MessageKind::TimeoutNow => {
            return say!(
                language,
                "it does not follow {}, or is not a voter",
                "er folgt {} nicht oder ist nicht stimmberechtigt",
                node_name(from)
            );
        }
        DropReason::NotAsked { .. } if matches!(kind, MessageKind::Propose | MessageKind::ReadIndex) => {
            language.choose("it is not the leader", "er ist nicht der Leader")
        }
        DropReason::NotAsked { .. } => language.choose(
            "it is not waiting for this reply",
            "er wartet nicht auf diese Antwort",
        ),
        DropReason::NotAMember => {
            return say!(
                language,
                "as far as it knows, {} is not a member",
                "soweit er weiß, ist {} kein Mitglied",
                node_name(from)
            );
        }
        DropReason::Overtaken => language.choose(
            "the message contains nothing new",
            "die Nachricht enthält nichts Neues",
        ),
        DropReason::TwoLeaders => language.choose(
            "it already knows another leader of this term",
            "er kennt schon einen anderen Leader dieses Terms",
        ),
        DropReason::Paused => language.choose("it is suspended", "er setzt aus"),
        DropReason::TooManyReads => language.choose(
            "too many reads are already waiting",
            "es warten schon zu viele Leseanfragen",
        ),
        DropReason::Absurd => language.choose(
            "the message contains impossible numbers",
            "die Nachricht enthält unmögliche Zahlen",
        ),
        _ => unknown_reason(language),
    };
    why.to_owned()
}

/// Reason why a node has halted.
pub(super) fn halted(language: Language, why: HaltReason) -> String {
    match why {
        HaltReason::Stopped => language.choose("it was stopped", "er wurde gestoppt").into(),
        HaltReason::DiskFailed => language
            .choose(
                "a write to its disk failed",
                "ein Schreibvorgang auf seine Platte ist gescheitert",
            )
            .into(),
        HaltReason::LogLost { commit, last } => say!(
            language,
            "a heartbeat says that entry {commit} is stored here, but the log ends with entry {last}: data may be lost",
            "laut Heartbeat ist Eintrag {commit} hier gespeichert, aber das Log endet mit Eintrag {last}: Vielleicht fehlen Daten"
        ),
        HaltReason::OtherFirstMembers { leader } => say!(
            language,
            "leader {} is not in this node's member list: the nodes may have started with different members",
            "Leader {} fehlt in der Mitgliederliste dieses Knotens: Vielleicht starteten die Knoten mit verschiedenen Mitgliedern",
            node_name(leader)
        ),
        _ => unknown_reason(language).to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::ConfigurationParts;

    #[test]
    fn member_list_separates_voters_old_voters_and_learners() {
        let text_of = |voters: &[u32], outgoing: &[u32], learners: &[u32]| {
            let nodes = |ids: &[u32]| ids.iter().copied().map(NodeId).collect();
            let parts = ConfigurationParts {
                voters: nodes(voters),
                outgoing: nodes(outgoing),
                learners: nodes(learners),
                ..ConfigurationParts::default()
            };
            members(Language::English, &Configuration::from_parts(parts).unwrap())
        };
        assert_eq!(text_of(&[1, 2], &[], &[]), "the members A and B");
        assert_eq!(text_of(&[1, 2], &[], &[3]), "the voters A and B, plus learner C");
        assert_eq!(
            text_of(&[1, 2], &[1, 2, 3], &[]),
            "the new voters A and B and the old voters A, B and C"
        );
        assert_eq!(
            text_of(&[1, 2], &[1], &[3]),
            "the new voters A and B, the old voter A, plus learner C"
        );
    }
}
