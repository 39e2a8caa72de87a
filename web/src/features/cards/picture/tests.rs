//! Tests for the pictures of the cards.

use super::*;
use crate::stage::board::cell::{Cell, Status};
use crate::stage::board::table::Row;
use crate::stage::scene::tests::cards;

#[test]
fn figure_8_shows_the_committed_entry_before_it_is_replaced() {
    let card = cards().into_iter().find(|card| card.name == "figure-8").unwrap();
    let Some(Picture::Logs(logs)) = Picture::of(&card) else {
        panic!("no logs")
    };
    let line = |Row { head, cells }: &Row| {
        let word = |cell: &Cell| match cell.status {
            Status::Uncommitted => format!("{}({})?", cell.text, cell.term),
            _ => format!("{}({})", cell.text, cell.term),
        };
        let words: Vec<String> = cells.iter().map(word).collect();
        format!("{}: {}", head.name, words.join(" "))
    };
    let lines: Vec<String> = logs.rows().iter().map(line).collect();
    assert_eq!(lines, ["A: (1) y=1(1) (3)?", "B: (1) y=1(1)", "C: (1) (2)?"]);
}

#[test]
fn pictures_differ_and_show_no_damage() {
    let mut seen = Vec::new();
    for card in cards() {
        let picture = Picture::of(&card).unwrap();
        let is_damaged = match &picture {
            Picture::Logs(logs) => logs.rows().iter().any(|row| {
                row.head.broken.is_some() || row.cells.iter().any(|cell| cell.status == Status::Lost)
            }),
            Picture::Ring { nodes, .. } => nodes.iter().filter(|node| node.leads).count() > 1,
        };
        assert!(!is_damaged && !seen.contains(&picture), "{}", card.name);
        seen.push(picture);
    }
}
