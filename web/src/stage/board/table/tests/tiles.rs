//! Tests of which entries are tiles, how many fit, and what stays in sight when they do not.

use super::traffic::writing;
use super::*;

fn on(board: (f64, f64), cluster: &Cluster) -> Table {
    Table::of(cluster, &Scene::default(), &Focus::default(), viewport(board))
}

fn longest(cluster: &Cluster) -> u64 {
    let nodes = cluster.node_ids().filter_map(|node| cluster.node(node));
    nodes.map(|node| node.status.last.index.0).max().unwrap()
}

#[test]
fn two_commands_and_their_tiles_fit_without_a_fold() {
    for (board, entries) in BOARDS.into_iter().zip([25, 15]) {
        let (mut cluster, leader, _) = writing(Settings::plain());
        submit(&mut cluster, leader, "set x 5");
        submit(&mut cluster, leader, "set x 8");
        while longest(&cluster) < entries {
            assert!(cluster.step());
        }
        let table = on(board, &cluster);
        assert!(!table.columns.iter().any(Column::is_folded), "{board:?}");
        assert_eq!(
            table
                .columns
                .iter()
                .filter(|column| column.kind == Kind::Words)
                .count(),
            2
        );
    }
}

#[test]
fn command_that_is_typed_has_words_even_with_the_key_of_the_routine_writes() {
    let (mut cluster, leader, _) = writing(Settings::plain());
    submit(&mut cluster, leader, "set n 1");
    run(&mut cluster, 300);
    let table = on(BOARDS[0], &cluster);
    let words = table.rows[0]
        .cells
        .iter()
        .map(|cell| &cell.text)
        .filter(|text| !text.is_empty());
    // The routine write with the same value cannot be told from it.
    assert_eq!(Vec::from_iter(words), ["n=1", "n=1"]);
}

#[test]
fn fold_has_a_stripe_for_each_term_and_names_them() {
    let (mut cluster, ..) = writing(Settings::plain());
    let mut terms = Vec::new();
    for _ in 0..4 {
        let node = cluster.leader().unwrap();
        terms.push(cluster.node(node).unwrap().status.term.0);
        cluster.act(Action::Stop { node }).unwrap();
        run(&mut cluster, 1_500);
        cluster.act(Action::Restart { node }).unwrap();
    }
    run(&mut cluster, 4_000);
    terms.push(cluster.node(cluster.leader().unwrap()).unwrap().status.term.0);
    for Row { head, cells } in on(BOARDS[1], &cluster).rows {
        let Content::Fold(fold) = &cells[0].content else {
            panic!("no fold")
        };
        assert_eq!(
            Vec::from_iter(fold.stripes.iter().map(|stripe| stripe.term)),
            terms
        );
        let description = cells[0].describe(&cluster, head.node);
        assert!(
            description.ends_with(&format!("{} and {}", terms[3], terms[4])),
            "{description}"
        );
    }
}

#[test]
fn old_conflict_stays_in_sight_and_held_columns_stay_in_place() {
    let (mut cluster, old, other) = writing(Settings::plain());
    let groups = vec![vec![old]];
    cluster.act(Action::Partition { groups }).unwrap();
    run(&mut cluster, 6_000);
    let drawn = on(BOARDS[1], &cluster);
    for node in [old, other] {
        let last = cluster.node(node).unwrap().status.last.index.0;
        assert_eq!(cell(&drawn, node, last).unwrap().kind, Kind::Tile);
    }
    let entries = drawn
        .columns
        .partition_point(|column| *column.indices.end() <= longest(&cluster));
    run(&mut cluster, 500);
    let held = Viewport {
        held: Some(drawn.used_columns()),
        is_pointed_at: true,
        ..phone()
    };
    let later = Table::of(&cluster, &Scene::default(), &Focus::default(), held);
    assert_eq!(later.columns[..entries], drawn.columns[..entries]);
    assert_ne!(
        on(BOARDS[1], &cluster).columns[..entries],
        drawn.columns[..entries]
    );
}

#[test]
fn selection_holds_the_board_until_that_would_hide_a_conflict() {
    let (mut cluster, old, _) = writing(Settings::plain());
    run(&mut cluster, 4_000);
    let drawn = on(BOARDS[1], &cluster);
    let held = Viewport {
        selected: Some((old, drawn.tail)),
        held: Some(drawn.used_columns()),
        ..phone()
    };
    let later = |cluster: &Cluster| Table::of(cluster, &Scene::default(), &Focus::default(), held);
    run(&mut cluster, 2_000);
    let groups = vec![vec![old]];
    cluster.act(Action::Partition { groups }).unwrap();
    submit(&mut cluster, old, "set x 3");
    run(&mut cluster, 60);
    let table = later(&cluster);
    let Some(Content::Fold(fold)) = table
        .rows
        .iter()
        .find(|row| row.head.node == old)
        .and_then(|row| Some(&row.cells.last()?.content))
    else {
        panic!("the board has not been held")
    };
    let statuses = Vec::from_iter(fold.stripes.iter().map(|stripe| stripe.status));
    assert_eq!(statuses, [Status::KnownCommitted, Status::Uncommitted]);
    run(&mut cluster, 2_000);
    let table = later(&cluster);
    assert!(cell(&table, old, drawn.tail).is_some());
    assert!(
        table
            .rows
            .iter()
            .flat_map(|row| &row.cells)
            .any(|cell| cell.text == "x=3")
    );
}

/// The page causes the faults, and the phone's board is full most of the time.
#[test]
fn entry_that_a_caption_names_is_in_sight_and_marked() {
    let mut lab = Lab::with_default_run(Speed::AUTO);
    raft_lab::actions::client::set_writing(&mut lab, true);
    raft_lab::command::Command::KeepFailing.run(&mut lab);
    let mut beside_folds = 0;
    for _ in 0..6_000 {
        lab.frame(100_000);
        let (caption, mut scene) = (lab.caption(), Scene::of(&lab, Motion::Smooth));
        scene.emphasise(&caption, &lab);
        let table = Table::of(lab.cluster(), &scene, &lab.focus(), phone());
        let pieces = caption
            .marked
            .iter()
            .flat_map(raft_narration::nouns::Marked::pieces);
        for (text, _) in pieces.filter(|(_, noun)| *noun == Some(raft_narration::nouns::Noun::Command)) {
            let has_it = |node| {
                let entries =
                    (1..=longest(lab.cluster())).filter_map(|index| lab.cluster().entry(node, Index(index)));
                entries
                    .map(|entry| entry::short_content(&entry))
                    .any(|content| content == text)
            };
            if scene.about.is_before_entry || !lab.cluster().node_ids().any(has_it) {
                continue;
            }
            let cells = table.rows.iter().flat_map(|row| &row.cells);
            let mut marked = cells.filter(|cell| {
                cell.kind != Kind::Fold && table.named.iter().any(|(index, _)| *index == cell.index)
            });
            assert!(marked.any(|cell| content(cell) == text), "{text} in {caption:?}");
            let has_words = table
                .rows
                .iter()
                .flat_map(|row| &row.cells)
                .any(|cell| cell.text == text);
            let has_label = table
                .named
                .iter()
                .any(|(_, words)| words.as_deref() == Some(text));
            assert!(has_words || has_label, "{text} cannot be read: {caption:?}");
            beside_folds += usize::from(table.columns.iter().any(Column::is_folded));
        }
    }
    assert!(beside_folds > 0);
}
