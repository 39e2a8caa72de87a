//! Tests that the board of a first visit shows what each caption is about, and no more.

use super::*;
use raft_narration::story::caption::Caption;

/// Returns the caption and the board of each frame of a visit in which the page causes the faults.
fn watch() -> Vec<(Caption, Table)> {
    let mut lab = Lab::with_default_run(Speed::AUTO);
    lab.show_opening();
    let (width, height) = BOARDS[1];
    let viewport = Viewport {
        widths: Grid::large(Rect::new(0.0, 0.0, width, height), 5).widths(),
        has_large_cells: true,
        ..Viewport::default()
    };
    let mut frames = Vec::new();
    while !lab.opening_progress().has_ended {
        assert!(frames.len() < 6_000, "the visit has not ended after ten minutes");
        lab.frame(100_000);
        let caption = lab.caption();
        let mut scene = Scene::of(&lab, Motion::Smooth);
        scene.emphasise(&caption, &lab);
        frames.push((caption, Table::of(lab.cluster(), &scene, &lab.focus(), viewport)));
    }
    frames
}

#[test]
fn board_of_a_first_visit_has_only_large_cells_with_words() {
    for (Caption { says, .. }, table) in watch() {
        let mut cells = table.rows.iter().flat_map(|row| &row.cells);
        assert!(
            cells.all(|cell| cell.spells_term && !cell.text.is_empty()),
            "{says}"
        );
        assert!(!table.shows_progress() && table.comparison.is_none(), "{says}");
        assert!(table.rows.iter().all(|row| row.head.behind.is_none()), "{says}");
    }
}

#[test]
fn two_leaders_have_different_entries_in_one_column() {
    let frames = watch();
    let mut tables = frames
        .iter()
        .filter(|(caption, _)| caption.says.starts_with("There are two leaders"));
    let (_, table) = tables.next_back().unwrap();
    let log = |row: &Row| Vec::from_iter(row.cells.iter().map(|cell| &cell.text[..])).join(" ");
    let mut logs = Vec::from_iter(table.rows.iter().map(log));
    logs.sort_unstable();
    assert_eq!(logs[..2], ["x=5 y=2 x=3"; 2]);
    assert_eq!(logs[2..], ["x=5 y=2 x=8"; 3]);
    assert_eq!(table.named, [(3, None)]);
}

#[test]
fn struck_entry_stays_in_sight_while_its_sentence_stands() {
    let mut frames = watch();
    frames.retain(|(caption, _)| caption.says.starts_with("x=3 is replaced"));
    assert!(!frames.is_empty());
    for (_, table) in frames {
        let mut struck = table.rows.iter().flat_map(|row| &row.head.replaced);
        assert!(struck.any(|cell| cell.text == "x=3"));
    }
}
