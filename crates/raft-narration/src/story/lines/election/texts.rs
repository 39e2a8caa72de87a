//! Texts for elections.

use super::refusal::{Ground, Refusals};
use super::report::Victory;
use crate::i18n::{Text, language};
use crate::nouns::node_name;
use crate::story::texts::{names, number, plural};
use raft_sim::story::and;
use raft_sim::{NodeId, Term, say};

pub(super) fn starts_election(nodes: usize) -> &'static str {
    plural(
        nodes,
        Text::new("starts an election", "startet eine Wahl"),
        Text::new("start an election", "starten eine Wahl"),
    )
}
pub(super) const fn was_asked(is_plural: bool) -> Text {
    match is_plural {
        false => Text::new(
            "It was told not to wait for its election timer",
            "Er wurde angewiesen, seinen Wahl-Timer nicht abzuwarten",
        ),
        true => Text::new(
            "They were told not to wait for their election timers",
            "Sie wurden angewiesen, ihre Wahl-Timer nicht abzuwarten",
        ),
    }
}
pub(super) fn handed_over(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "{leader} transfers leadership to it",
        "{leader} übergibt ihm die Führung"
    )
}
/// Under other rules, a timer can run out although a leader is heard.
pub(super) const fn timer_ran_out(is_plural: bool, deviates: bool) -> Text {
    match (is_plural, deviates) {
        (false, true) => Text::new("Its election timer ran out", "Sein Wahl-Timer lief ab"),
        (true, true) => Text::new("Their election timers ran out", "Ihre Wahl-Timer liefen ab"),
        (false, false) => Text::new(
            "It did not hear from a leader before its election timer ran out",
            "Er hörte von keinem Leader, bevor sein Wahl-Timer ablief",
        ),
        (true, false) => Text::new(
            "They did not hear from a leader before their election timers ran out",
            "Sie hörten von keinem Leader, bevor ihre Wahl-Timer abliefen",
        ),
    }
}
pub(super) fn heard_no_winner(term: Term) -> String {
    say!(
        "It heard of no winner of term {term}, and its timer ran out",
        "Er hörte von keinem Sieger in Term {term}, und sein Timer lief ab"
    )
}
pub(super) const STARTS_PRE_VOTE: Text = Text::new("starts a pre-vote", "startet eine Vorabstimmung");
pub(super) const PRE_VOTE_PURPOSE: Text = Text::new(
    "It asks whether it could win, without raising its term",
    "Er fragt, ob er gewinnen könnte, ohne seinen Term zu erhöhen",
);
pub(super) const WON_PRE_VOTE: Text = Text::new("It won the pre-vote", "Er hat die Vorabstimmung gewonnen");
pub(super) fn hears_nothing_from(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!("It hears nothing from {leader}", "Er hört nichts von {leader}")
}
pub(super) const IS_REFUSED: Text = Text::new("is refused", "wird abgelehnt");
pub(super) fn ended_pre_vote(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "A message from {leader} has ended its pre-vote",
        "Eine Nachricht von {leader} hat seine Vorabstimmung beendet"
    )
}
pub(super) fn loyal_to(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "With check-quorum, nodes that have just heard {leader} vote for nobody else",
        "Mit Check-Quorum stimmt für keinen anderen, wer {leader} eben noch gehört hat"
    )
}
pub(super) fn log_is_behind(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "Its log is behind, so {leader} stays leader",
        "Sein Log liegt zurück, also bleibt {leader} Leader"
    )
}
pub(super) fn still_heard(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "The others still hear {leader}",
        "Die anderen hören {leader} noch"
    )
}
pub(super) const OTHERS_AGREED: Text = Text::new(
    "Its log is up to date, so the others agreed",
    "Sein Log ist aktuell, also haben die anderen zugestimmt",
);
pub(super) fn follows_again(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!("follows {leader} again", "folgt {leader} wieder")
}
pub(super) fn undisturbed(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "It has raised no term, so {leader} stays leader",
        "Er hat keinen Term erhöht, also bleibt {leader} Leader"
    )
}
pub(super) const fn removed_but_asks(is_pre_vote: bool) -> Text {
    match is_pre_vote {
        true => Text::new(
            "is removed, but asks for pre-votes",
            "ist entfernt, startet aber Vorabstimmungen",
        ),
        false => Text::new(
            "is removed, but asks for votes",
            "ist entfernt, bittet aber um Stimmen",
        ),
    }
}
pub(super) const UNAWARE_OF_REMOVAL: Text = Text::new(
    "It does not know that, and gets no more heartbeats",
    "Er weiß davon nichts und bekommt keine Heartbeats mehr",
);
fn votes_of(votes: usize) -> String {
    let count = number(u32::try_from(votes).unwrap_or(u32::MAX));
    match votes {
        1 => Text::new("one vote", "eine Stimme").to_owned(),
        _ => say!("{count} votes", "{count} Stimmen"),
    }
}
fn votes_needed(needed: u32) -> String {
    let count = number(needed);
    match needed {
        1 => say!("one vote is needed", "nötig ist eine Stimme"),
        _ => say!("{count} votes are needed", "nötig sind {count} Stimmen"),
    }
}
pub(super) fn keeps_asking(nodes: usize) -> &'static str {
    plural(
        nodes,
        Text::new("keeps asking for votes", "bittet weiter um Stimmen"),
        Text::new("keep asking for votes", "bitten weiter um Stimmen"),
    )
}
pub(super) fn keeps_asking_for_pre_votes(nodes: usize) -> &'static str {
    plural(
        nodes,
        Text::new("keeps asking for pre-votes", "startet weitere Vorabstimmungen"),
        Text::new("keep asking for pre-votes", "starten weitere Vorabstimmungen"),
    )
}
/// Used if no exact reason is known. This is common in real networks, where most failures are not recorded.
pub(super) const TOO_FEW_ANSWERS: Text = Text::new("Too few nodes answer", "Zu wenige Knoten antworten");
pub(super) fn none_reaches_enough(needed: u32) -> String {
    let needed = votes_needed(needed);
    say!(
        "No candidate can reach enough voters; {needed}",
        "Kein Kandidat erreicht genug Stimmberechtigte; {needed}"
    )
}
pub(super) fn too_few_in_reach(candidate: NodeId, reach: &[NodeId], needed: u32) -> String {
    let others = Vec::from_iter(reach.iter().copied().filter(|node| *node != candidate));
    let (candidate, who, needed) = (node_name(candidate), names(&others), votes_needed(needed));
    match others[..] {
        [] => say!(
            "{candidate} reaches nobody; {needed}",
            "{candidate} erreicht niemanden; {needed}"
        ),
        _ => say!(
            "{candidate} reaches only {who}; {needed}",
            "{candidate} erreicht nur {who}; {needed}"
        ),
    }
}
pub(super) fn voted(victory: &Victory) -> String {
    let (who, others) = (names(&victory.voters), &victory.rivals);
    let it = (victory.named).map_or_else(|| Text::new("it", "ihn").to_owned(), node_name);
    let mut text = match victory.voters[..] {
        [] => Text::new("Its own vote was enough", "Seine eigene Stimme hat genügt").to_owned(),
        [_] => say!("{who} voted for {it}", "{who} hat für {it} gestimmt"),
        _ => say!("{who} voted for {it}", "{who} haben für {it} gestimmt"),
    };
    if !others.is_empty() {
        let were = plural(
            others.len(),
            Text::new("was also a candidate", "war auch Kandidat"),
            Text::new("were also candidates", "waren auch Kandidaten"),
        );
        let others = names(others);
        text += &format!("; {others} {were}");
    }
    if let Some(refusals) = &victory.refusals {
        text += &format!("; {}", refused_vote(refusals));
    }
    text
}
pub(super) const STOPPED_BEFORE_THE_END: Text = Text::new(
    "It stopped before it could win",
    "Er stoppte, bevor er gewinnen konnte",
);
pub(super) const SPLIT_VOTE: Text = Text::new("Split vote", "Patt");
pub(super) const TIMERS_TOO_CLOSE: Text = Text::new(
    "Their timers ran out too close together",
    "Ihre Timer liefen zu kurz nacheinander ab",
);

pub(super) fn in_term(term: Term) -> String {
    say!("in term {term}", "in Term {term}")
}
pub(super) fn split_votes(votes: &[(NodeId, usize)], needed: u32) -> String {
    format!("{}; {}", votes_got(votes), votes_needed(needed))
}
pub(super) fn votes_got(votes: &[(NodeId, usize)]) -> String {
    let same = votes
        .iter()
        .all(|(_, count)| Some(count) == votes.first().map(|(_, count)| count));
    if let ([(_, count), ..], true) = (votes, same) {
        let nodes: Vec<_> = votes.iter().map(|(node, _)| *node).collect();
        let (who, count) = (names(&nodes), votes_of(*count));
        return say!("{who} got {count} each", "{who} bekamen je {count}");
    }
    let each = |(node, count): &(NodeId, usize)| {
        let (node, count) = (node_name(*node), votes_of(*count));
        say!("{node} got {count}", "{node} bekam {count}")
    };
    and(language(), &votes.iter().map(each).collect::<Vec<_>>())
}
pub(super) fn does_not_win(nodes: usize) -> &'static str {
    plural(
        nodes,
        Text::new("does not get enough votes", "bekommt nicht genug Stimmen"),
        Text::new("do not get enough votes", "bekommen nicht genug Stimmen"),
    )
}
pub(super) fn lacks_pre_votes(nodes: usize) -> &'static str {
    plural(
        nodes,
        Text::new("does not get enough pre-votes", "scheitert in der Vorabstimmung"),
        Text::new("do not get enough pre-votes", "scheitern in der Vorabstimmung"),
    )
}

pub(super) const GIVES_UP: Text = Text::new("gives up its pre-vote", "bricht seine Vorabstimmung ab");
pub(super) fn hears_leader(leader: NodeId, deviates: bool) -> String {
    let leader = node_name(leader);
    let then = Text::new(
        ". A pre-vote raises no term, so nobody was disturbed",
        ". Eine Vorabstimmung erhöht keinen Term, also wurde niemand gestört",
    );
    let then = if deviates { "" } else { then.now() };
    say!(
        "It has heard from {leader}{then}",
        "Er hat von {leader} gehört{then}"
    )
}
pub(super) fn refused_vote(Refusals { voters, ground }: &Refusals) -> String {
    let who = names(voters);
    let verb = |one, more| plural(voters.len(), one, more);
    let refused = verb(Text::new("refused", "lehnte"), Text::new("refused", "lehnten"));
    match *ground {
        Ground::LogBehind { candidate } => {
            let candidate = node_name(candidate);
            say!(
                "{who} refused {candidate}, whose log is behind",
                "{who} {refused} {candidate} ab, dessen Log zurückliegt"
            )
        }
        Ground::EditedRule { candidate } => {
            let candidate = node_name(candidate);
            say!(
                "{who} refused {candidate}, by your rule",
                "{who} {refused} {candidate} nach deiner Regel ab"
            )
        }
        Ground::VotedFor(vote) if *voters == [vote] => {
            say!("{who} has voted for itself", "{who} hat für sich selbst gestimmt")
        }
        Ground::VotedFor(vote) => {
            let (vote, has) = (
                node_name(vote),
                verb(Text::new("has", "hat"), Text::new("have", "haben")),
            );
            say!("{who} {has} voted for {vote}", "{who} {has} für {vote} gestimmt")
        }
        Ground::HasLeader(leader) => {
            let others: Vec<_> = voters.iter().copied().filter(|node| *node != leader).collect();
            let (who, leader) = (names(&others), node_name(leader));
            let refused = plural(
                others.len(),
                Text::new("refused", "lehnte"),
                Text::new("refused", "lehnten"),
            );
            match others[..] {
                [] => say!("{leader} refused as the leader", "{leader} lehnte als Leader ab"),
                _ => say!(
                    "{who} {refused}, having just heard from leader {leader}",
                    "{who} {refused} ab, weil Leader {leader} eben noch zu hören war"
                ),
            }
        }
        Ground::InTerm(ours) => {
            let is = verb(Text::new("was", "war"), Text::new("were", "waren"));
            say!(
                "{who} {is} already in term {ours}",
                "{who} {is} schon in Term {ours}"
            )
        }
        Ground::TooEarly => {
            let may = verb(Text::new("may", "darf"), Text::new("may", "dürfen"));
            say!("{who} cannot vote yet", "{who} {may} noch nicht abstimmen")
        }
        Ground::Other => say!("{who} {refused}", "{who} {refused} ab"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nouns::plain;

    #[test]
    fn a_single_needed_vote_is_singular() {
        assert_eq!(
            plain(&too_few_in_reach(NodeId(1), &[NodeId(1)], 1)),
            "A reaches nobody; one vote is needed"
        );
        let votes = [(NodeId(1), 1), (NodeId(2), 1)];
        assert_eq!(
            plain(&split_votes(&votes, 1)),
            "A and B got one vote each; one vote is needed"
        );
    }

    #[test]
    fn voter_that_voted_for_itself_is_not_named_twice() {
        let refused = |voters: &[u32]| {
            plain(&refused_vote(&Refusals {
                voters: voters.iter().copied().map(NodeId).collect(),
                ground: Ground::VotedFor(NodeId(2)),
            }))
        };
        assert_eq!(refused(&[2]), "B has voted for itself");
        assert_eq!(refused(&[3]), "C has voted for B");
        assert_eq!(refused(&[2, 3]), "B and C have voted for B");
    }
}
