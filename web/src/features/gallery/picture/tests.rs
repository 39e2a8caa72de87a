//! Tests for the pictures of the gallery's cards.

use super::*;
use crate::lab::gallery::tests::cards;
use crate::stage::board::table::{Cell, Row, Status};

fn moment(name: &str) -> Moment {
    let cards = cards();
    let card = cards.iter().find(|card| card.name == name).unwrap();
    Moment::of(card).unwrap()
}

/// The logs of a picture as text. `?` marks an entry that is not committed, `~` one that is struck, and `!`
/// one that violates the invariant. `_!` is a missing entry that the log should contain.
fn written(name: &str) -> Vec<String> {
    let Picture::Logs(logs) = moment(name).picture else {
        panic!("{name} shows no logs")
    };
    let line = |Row { head, cells }: &Row| {
        let word = |cell: &Cell| {
            let status = match cell.status {
                Status::Uncommitted => "?",
                Status::Lost => "~",
                Status::Committed | Status::Known => "",
            };
            let breaks = if head.broken == Some(cell.index) { "!" } else { "" };
            format!("{}{status}{breaks}", cell.text)
        };
        let lacks = |index: &u64| cells.iter().all(|cell| cell.index != *index);
        let missing = head.broken.filter(lacks).map(|_| "_!".to_owned());
        let words: Vec<String> = cells.iter().map(word).chain(missing).collect();
        let leads = if head.leads { " leads" } else { "" };
        format!("{}{leads}: {}", head.name, words.join(" "))
    };
    logs.rows().iter().map(line).collect()
}

#[test]
fn figure_8_shows_the_committed_entry_that_the_new_leader_lacks() {
    assert_eq!(
        written("figure-8"),
        [
            "A: start y=1 start?",
            "B: start y=1",
            "C leads: start start?! start?"
        ]
    );
    assert_eq!(moment("figure-8").invariant, Some(Invariant::LeaderCompleteness));
}

#[test]
fn missing_entry_is_shown_as_a_marked_gap() {
    assert_eq!(
        written("stale-read")[..2],
        ["A leads: start x=5 _!", "B leads: start x=5 start x=6"]
    );
}

#[test]
fn entry_removed_from_log_is_shown_as_missing_even_if_on_disk() {
    assert_eq!(
        written("cut-too-much"),
        ["A leads: start y=1 y=2", "B: start y=1 _!", "C: start"]
    );
}

#[test]
fn command_applied_twice_is_marked_in_every_log_that_stores_it() {
    assert_eq!(
        written("retry-twice"),
        [
            "A: start session x=5 x+1",
            "B leads: start session x=5 x+1 start x+1!",
            "C: start session x=5 x+1 start x+1!"
        ]
    );
}

/// Voter and candidate of each vote; `!` marks a violation.
fn votes_of(name: &str) -> Vec<String> {
    let Picture::Votes { votes, .. } = moment(name).picture else {
        panic!("{name} shows no votes")
    };
    let vote = |vote: &Vote| {
        let breaks = if vote.breaks { "!" } else { "" };
        format!("{}>{}{breaks}", letter(vote.from), letter(vote.to))
    };
    votes.iter().map(vote).collect()
}

#[test]
fn second_vote_of_a_node_in_one_term_is_marked() {
    assert_eq!(votes_of("double-vote"), ["C>A", "C>B!"]);
    assert_eq!(votes_of("forgotten-vote"), ["C>A", "C>B!"]);
}

#[test]
fn votes_for_second_leader_are_marked_if_no_node_voted_twice() {
    assert_eq!(votes_of("half-is-enough"), ["B>A", "D>C!"]);
}

#[test]
fn every_gallery_picture_marks_its_violation() {
    for card in cards() {
        let Moment { picture, invariant } = moment(&card.name);
        let marked = match &picture {
            Picture::Logs(logs) => logs.rows().iter().any(|row| row.head.broken.is_some()),
            Picture::Votes { votes, .. } => votes.iter().any(|vote| vote.breaks),
            Picture::Ring { .. } => false,
        };
        assert_eq!(marked, invariant.is_some(), "{}: {picture:?}", card.name);
        let is_harmless = ["no-pre-vote", "no-start-entry"].contains(&card.name.as_str());
        assert_eq!(invariant.is_none(), is_harmless, "{}", card.name);
    }
}
