//! Tests of what the board shows during a commit, a repair and an election.

mod lessons;
mod opening;
mod terms;
mod tiles;
mod traffic;
mod worn;

use super::*;
use crate::stage::board::cell::Status;
use crate::stage::board::grid::Grid;
use crate::stage::hues;
use crate::stage::scene::tests::cards;
use crate::stage::scene::{DisplayOptions, Membership, Motion};
use crate::ui::geometry::Rect;
use raft_lab::Lab;
use raft_lab::playback::clock::Speed;
use raft_sim::{Action, MessageKind, PacketKind, Settings, Term};

/// The board in a window of 1366x650, and on a phone.
const BOARDS: [(f64, f64); 2] = [(652.0, 250.0), (370.0, 185.0)];

fn grid((width, height): (f64, f64), rows: usize) -> Grid {
    Grid::new(Rect::new(0.0, 0.0, width, height), rows)
}

fn viewport(board: (f64, f64)) -> Viewport<'static> {
    Viewport {
        widths: grid(board, 5).widths(),
        ..Viewport::default()
    }
}

fn phone() -> Viewport<'static> {
    viewport(BOARDS[1])
}

/// What a cell's entry is, also if the cell is a tile.
fn content(cell: &Cell) -> String {
    match &cell.content {
        Content::Entry { entry, .. } => entry::short_content(entry),
        Content::Lost(text) => text.clone(),
        other => panic!("{other:?} is no entry"),
    }
}

fn table(cluster: &Cluster) -> Table {
    table_with_selected(cluster, None)
}

fn table_with_selected(cluster: &Cluster, message: Option<MessageId>) -> Table {
    let options = DisplayOptions {
        motion: Motion::Smooth,
        fade: Micros(10_000),
    };
    let viewport = Viewport { message, ..phone() };
    Table::of(cluster, &Scene::at(cluster, options), &Focus::default(), viewport)
}

fn run(cluster: &mut Cluster, millis: u64) {
    cluster.run_until(cluster.now().plus(Micros::from_millis(millis)));
}

fn elected() -> (Cluster, NodeId) {
    let mut settings = Settings::plain();
    settings.client.retry_after = None;
    let mut cluster = Cluster::new(settings, 7).unwrap();
    run(&mut cluster, 1_000);
    let leader = cluster.leader().unwrap();
    (cluster, leader)
}

fn submit(cluster: &mut Cluster, node: NodeId, command: &str) {
    let command = command.to_owned();
    cluster.act(Action::Submit { node, command }).unwrap();
}

/// The tables after each of the next events.
fn record_tables(cluster: &mut Cluster, events: usize) -> Vec<Table> {
    let frame = |_| {
        assert!(cluster.step());
        table(cluster)
    };
    (0..events).map(frame).collect()
}

fn cell(table: &Table, node: NodeId, index: u64) -> Option<&Cell> {
    let row = table.rows.iter().find(|row| row.head.node == node)?;
    row.cells.iter().find(|cell| cell.index == index)
}

#[test]
fn commit_fills_the_last_dot_and_closes_the_entry_in_every_row_at_once() {
    let (mut cluster, leader) = elected();
    submit(&mut cluster, leader, "set x 5");
    let record_tables = record_tables(&mut cluster, 80);
    let mut dots: Vec<_> = record_tables
        .iter()
        .filter_map(|table| Some(table.count.as_ref()?.counted.stored))
        .collect();
    dots.dedup();
    assert_eq!(dots, [0, 1, 2, 3]);
    let knows =
        |table: &&Table| cell(table, leader, 2).is_some_and(|cell| cell.status == Status::KnownCommitted);
    let commit = record_tables.iter().find(knows).unwrap();
    assert_eq!(commit.count.as_ref().unwrap().text, "committed");
    let followers = cluster.node_ids().filter(|node| *node != leader);
    let copies: Vec<_> = followers.filter_map(|node| cell(commit, node, 2)).collect();
    assert!(copies.len() >= 2 && copies.iter().all(|cell| cell.status == Status::Committed));
    let last = record_tables.last().unwrap();
    assert!(
        last.rows
            .iter()
            .all(|row| row.head.state.lines(2).0 == ["x=5"] && content(&row.cells[0]) == "start")
    );
}

#[test]
fn conflicting_entries_are_struck_when_the_append_arrives_and_not_before() {
    let (mut cluster, old) = elected();
    let groups = vec![vec![old]];
    cluster.act(Action::Partition { groups }).unwrap();
    submit(&mut cluster, old, "set y 1");
    run(&mut cluster, 1_500);
    cluster.act(Action::MendAll).unwrap();
    let record_tables = record_tables(&mut cluster, 200);
    let struck = |table: &Table| {
        let row = table.rows.iter().find(|row| row.head.node == old)?;
        row.head
            .replaced
            .first()
            .map(|cell| (cell.text.clone(), cell.status))
    };
    let is_struck = |table: &Table| struck(table).is_some();
    let at = record_tables
        .iter()
        .position(is_struck)
        .expect("the entry is struck");
    let before = record_tables[at - 1].comparison.as_ref().unwrap();
    assert!(before.append.is_some(), "the append is still in flight");
    assert_eq!(
        (before.cells[1], before.result.as_str()),
        ((old, 1), "same term: match")
    );
    assert_eq!(struck(&record_tables[at]), Some(("y=1".to_owned(), Status::Lost)));
    assert_eq!(
        content(cell(&record_tables[at], old, 2).unwrap()),
        "start",
        "the replacement is visible at once"
    );
    assert_eq!(
        content(cell(record_tables.last().unwrap(), old, 2).unwrap()),
        "start"
    );
}

#[test]
fn refused_vote_frames_both_last_entries_and_gives_the_reason() {
    let (mut cluster, leader) = elected();
    let late = cluster.node_ids().find(|node| *node != leader).unwrap();
    let groups = vec![vec![late]];
    cluster.act(Action::Partition { groups }).unwrap();
    submit(&mut cluster, leader, "set x 5");
    run(&mut cluster, 100);
    for action in [
        Action::Stop { node: leader },
        Action::MendAll,
        Action::TimeOut { node: late },
    ] {
        cluster.act(action).unwrap();
    }
    let mut compared = record_tables(&mut cluster, 200)
        .into_iter()
        .filter_map(|table| table.comparison);
    let refusal = compared
        .find(|compared| compared.result.ends_with("says no"))
        .unwrap();
    assert_eq!((refusal.cells[0], refusal.cells[1].1), ((late, 1), 2));
    assert!(refusal.result.contains("log is longer"), "{}", refusal.result);
}

#[test]
fn selected_message_frames_only_the_logs_of_its_two_nodes() {
    let (mut cluster, leader) = elected();
    let late = cluster.node_ids().find(|node| *node != leader).unwrap();
    let groups = vec![vec![late]];
    cluster.act(Action::Partition { groups }).unwrap();
    submit(&mut cluster, leader, "set x 5");
    run(&mut cluster, 100);
    for action in [
        Action::Stop { node: leader },
        Action::MendAll,
        Action::TimeOut { node: late },
    ] {
        cluster.act(action).unwrap();
    }
    let mut refusals = [0, 0];
    for _ in 0..200 {
        assert!(cluster.step());
        for message in cluster.messages() {
            let ends = [message.name.from, message.name.to].map(raft_sim::Endpoint::node);
            let compared = table_with_selected(&cluster, Some(message.name)).comparison;
            for (node, _) in compared.iter().flat_map(|compared| compared.cells) {
                assert!(ends.contains(&Some(node)), "{message:?}: {compared:?}");
            }
            let is_append = message.kind == PacketKind::Raft(MessageKind::AppendEntriesReply);
            // The late node refuses votes for other reasons than its log.
            if message.refusal && (is_append || ends[1] == Some(late)) {
                assert!(compared.is_some(), "{message:?}");
                refusals[usize::from(is_append)] += 1;
            }
        }
    }
    assert!(
        refusals.iter().all(|count| *count > 0),
        "votes and appends: {refusals:?}"
    );
}

#[test]
fn long_log_has_as_few_cells_as_a_short_one() {
    let (mut cluster, leader) = elected();
    for value in 0..60 {
        submit(&mut cluster, leader, &format!("set x {value}"));
        run(&mut cluster, 100);
    }
    for row in table(&cluster).rows {
        assert!(row.cells.len() <= 7);
        let fold = row.cells[0].describe(&cluster, row.head.node);
        assert_eq!(fold, "Show entries 1\u{2013}56, of term 1");
        assert_eq!(row.cells.last().unwrap().text, "x=59");
    }
}

/// The shortest of several times that a frame needs for the scene and the table.
fn frame_time(cluster: &Cluster) -> std::time::Duration {
    let time = |_| {
        let start = std::time::Instant::now();
        std::hint::black_box(table(cluster));
        start.elapsed()
    };
    (0..30).map(time).min().unwrap()
}

/// One node is stopped, because its state is read from its disk.
#[test]
fn work_of_a_frame_does_not_grow_with_the_log() {
    let [short, long] = [1, 100].map(|hundreds| {
        let (mut cluster, leader) = elected();
        for _ in 0..hundreds {
            (0..100).for_each(|_| submit(&mut cluster, leader, "add x 1"));
            run(&mut cluster, 200);
        }
        let node = cluster.node_ids().find(|node| *node != leader).unwrap();
        cluster.act(Action::Stop { node }).unwrap();
        run(&mut cluster, 100);
        assert!(cell(&table(&cluster), node, hundreds * 100 + 1).is_some());
        frame_time(&cluster)
    });
    assert!(long < short * 4, "{short:?} for 100 entries, {long:?} for 10,000");
}

/// The scene and the table at the end of a step of a card.
fn after_step(card: &str, step: usize) -> (Scene, Table) {
    let card = cards().into_iter().find(|found| found.name == card).unwrap();
    let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
    lab.begin_card(card, step);
    lab.go_on();
    (Scene::of(&lab, Motion::Smooth), table(lab.cluster()))
}

#[test]
fn committed_entry_hovers_if_the_disk_only_claims_to_have_it() {
    let (_, table) = after_step("lying-disk", 1);
    for Row { head, cells } in &table.rows {
        assert_eq!((head.durable, head.confirmed), (2, 3), "{}", head.name);
        let unflushed: Vec<_> = cells.iter().map(|cell| cell.unflushed).collect();
        assert_eq!(unflushed, [false, false, true], "{}", head.name);
    }
    assert_eq!(cell(&table, NodeId(1), 3).unwrap().status, Status::KnownCommitted);
}

#[test]
fn each_island_counts_its_majority_among_the_members_that_it_knows_of() {
    let (scene, _) = after_step("no-joint", 3);
    let counts: Vec<_> = scene.islands.iter().map(|at| (at.voters, at.of)).collect();
    assert_eq!(counts, [(1, 1), (2, 3)]);
    assert!(
        scene
            .nodes
            .iter()
            .all(|node| node.membership == Membership::Voter)
    );
}

#[test]
fn no_op_and_session_are_tiles_whose_descriptions_name_them() {
    let mut cluster = Cluster::new(Settings::default(), 7).unwrap();
    run(&mut cluster, 1_000);
    let leader = cluster.leader().unwrap();
    submit(&mut cluster, leader, "set x 5");
    run(&mut cluster, 500);
    let table = table(&cluster);
    for (index, word) in [(1, "start"), (2, "session")] {
        let cell = cell(&table, leader, index).unwrap();
        assert_eq!((cell.text.as_str(), cell.kind), ("", Kind::Tile));
        let description = cell.describe(&cluster, leader);
        assert!(
            description.ends_with(&format!(": {word}, applied")),
            "{description}"
        );
    }
}

#[test]
fn selection_shows_the_leaders_view_of_its_followers() {
    let (mut cluster, leader) = elected();
    let stopped = cluster.node_ids().find(|node| *node != leader).unwrap();
    cluster.act(Action::Stop { node: stopped }).unwrap();
    submit(&mut cluster, leader, "set x 5");
    run(&mut cluster, 200);
    let matched = |node| {
        let viewport = Viewport { node, ..phone() };
        let rows = Table::of(&cluster, &Scene::default(), &Focus::default(), viewport).rows;
        let mut matched: Vec<_> = rows.iter().filter_map(|row| Some(row.head.progress?.0)).collect();
        matched.sort_unstable();
        matched
    };
    assert_eq!(matched(None), [0; 0]);
    assert_eq!(matched(Some(stopped)), [1]);
    assert_eq!(matched(Some(leader)), [1, 2, 2, 2]);
}

/// Partitions and writes at moments that a seed chooses, and the board after each few events.
#[test]
fn board_keeps_its_rules_through_many_terms() {
    let (mut counts, mut differences, mut alike) = (0, 0, 0);
    for seed in 0..12 {
        let settings = Settings {
            pre_vote: false,
            ..Settings::plain()
        };
        let mut cluster = Cluster::new(settings, seed).unwrap();
        for round in 0..24 {
            let node = cluster.leader().unwrap_or(NodeId(1));
            let groups = vec![vec![
                node,
                NodeId(u32::try_from(seed + round * round).unwrap() % 5 + 1),
            ]];
            if cluster.act(Action::Partition { groups }).is_err() {
                cluster.act(Action::MendAll).unwrap();
            }
            (0..round % 4).for_each(|_| submit(&mut cluster, node, "set x 5"));
            for _ in 0..10 + (seed + round) % 7 * 3 {
                run(&mut cluster, 20);
                let table = table(&cluster);
                hues::separate(&table.neighbouring_terms());
                let terms_of = |cell: &Cell| match &cell.content {
                    Content::Fold(fold) => fold.stripes.iter().map(|stripe| stripe.term).collect(),
                    _ => vec![cell.term],
                };
                let rows = table
                    .rows
                    .iter()
                    .map(|row| Vec::from_iter(row.cells.iter().flat_map(terms_of)));
                for pair in Vec::from_iter(rows).iter().flat_map(|terms| terms.windows(2)) {
                    let [a, b] = [pair[0], pair[1]];
                    alike += usize::from(a != b && a % HUE_COUNT == b % HUE_COUNT);
                    assert!(
                        a == b || hues::hue(a) != hues::hue(b),
                        "seed {seed}: terms {a} and {b}"
                    );
                }
                if let Some(count) = table.count.as_ref().filter(|count| count.text != "committed") {
                    let leader = cluster.node(cluster.leader().unwrap()).unwrap();
                    let counted = cluster.entry(leader.id, Index(count.counted.entry)).unwrap();
                    assert_eq!(counted.id.term, leader.status.term, "seed {seed}");
                    counts += 1;
                }
                let nodes = || cluster.node_ids().filter_map(|node| cluster.node(node));
                let best = nodes().max_by_key(|node| node.status.last).unwrap();
                for node in nodes() {
                    let Some(conflict) = lag::first_conflict(&cluster, &node, &best) else {
                        continue;
                    };
                    // With its commands, a phone has no room for all differences of five logs.
                    let table = Table::of(
                        &cluster,
                        &Scene::default(),
                        &Focus::default(),
                        viewport(BOARDS[0]),
                    );
                    for index in [conflict, node.status.last.index.0] {
                        let kind = cell(&table, node.id, index).map(|cell| cell.kind);
                        assert!(
                            kind.is_some_and(|kind| kind != Kind::Fold),
                            "seed {seed}: entry {index}"
                        );
                    }
                    differences += usize::from(table.columns.iter().any(Column::is_folded));
                }
            }
        }
    }
    assert!(
        counts > 0 && differences > 0 && alike > 0,
        "{counts}, {differences}, {alike}"
    );
}
