//! Tests that the nodes wear what their logs hold, and that a leader's dots are its own count.

use super::*;
use crate::stage::board::worn::Worn;
use raft_lab::actions::client;
use raft_lab::command::Command;
use raft_lab::modes::chapter::tour;
use raft_narration::topology::recipient::Recipient;
use sweep::Rng;

fn in_sight(lab: &Lab) -> Table {
    let mut scene = Scene::of(lab, Motion::Smooth);
    scene.emphasise(&lab.caption(), lab);
    Table::of(lab.cluster(), &scene, &lab.focus(), phone())
}

fn act(lab: &mut Lab, rng: &mut Rng) {
    let node = NodeId(rng.u32(1..=5));
    let write = format!("set {} {}", rng.alphabetic().to_ascii_lowercase(), rng.u8(..));
    match rng.u8(..10) {
        0 => _ = Command::StopLeader.run(lab),
        1 => _ = Command::SplitNetwork.run(lab),
        2 => _ = lab.act(Action::Stop { node }),
        3 | 4 => _ = Command::RepairAll.run(lab),
        5 => _ = client::submit(lab, &write, Recipient::Node(node)),
        _ => _ = client::submit(lab, &write, Recipient::Leader),
    }
}

fn has_typed_write(cluster: &Cluster, index: Index) -> bool {
    let mut entries = cluster.node_ids().filter_map(|node| cluster.entry(node, index));
    entries.any(|entry| matches!(&entry.text, raft_sim::EntryText::Command(command) if !cluster.is_routine_command(command)))
}

/// Asks the cluster, not the board.
fn check(cluster: &Cluster, index: Index, worn: &[Worn]) {
    for node in cluster.node_ids().filter_map(|node| cluster.node(node)) {
        let status = &node.status;
        let chip = (worn.iter()).find(|one| one.node == node.id && one.cell.status != Status::Lost);
        let entry = cluster
            .entry(node.id, index)
            .filter(|_| index <= status.last.index);
        assert_eq!(
            chip.map(|one| (one.cell.index, one.cell.term, one.cell.status, content(&one.cell))),
            entry.as_ref().map(|entry| (
                index.0,
                entry.id.term.0,
                Status::of(entry),
                entry::short_content(entry)
            ))
        );
        let leads = status.role == Role::Leader && node.running != Running::Stopped;
        let followers = status
            .progress
            .iter()
            .filter(|peer| peer.peer != node.id && peer.matched >= index);
        let copies = followers.count() + usize::from(status.durable >= index);
        let counts = leads && entry.is_some_and(|entry| entry.id.term == status.term);
        let dots = chip
            .and_then(|one| one.copies)
            .map(|dots| (dots.stored, dots.needed));
        assert_eq!(dots, counts.then_some((copies, 3)));
    }
}

#[test]
fn each_chip_is_its_nodes_entry_and_the_dots_are_the_leaders_count_in_every_frame() {
    let [mut dots, mut rivals, mut struck] = [0; 3];
    sweep::for_seeds(200, |rng| {
        let mut lab = Lab::with_default_run(Speed::parse("1/10").unwrap());
        lab.leave_opening();
        for _ in 0..150 {
            if rng.u8(..12) == 0 {
                act(&mut lab, rng);
            }
            lab.play(true);
            lab.frame(100_000);
            let Table { worn, named, .. } = in_sight(&lab);
            let Some(first) = worn.first() else {
                let named = named.first().map(|(index, _)| Index(*index));
                assert!(
                    !named.is_some_and(|index| has_typed_write(lab.cluster(), index)),
                    "no chips for {named:?}"
                );
                continue;
            };
            assert_eq!(first.cell.index, named[0].0);
            check(lab.cluster(), Index(first.cell.index), &worn);
            dots += usize::from(worn.iter().any(|one| one.copies.is_some()));
            rivals += usize::from(worn.iter().any(|one| one.cell.term != first.cell.term));
            struck += usize::from(worn.iter().any(|one| one.replaced.is_some()));
        }
    });
    assert!(
        dots > 0 && rivals > 0 && struck > 0,
        "frames: {dots}, {rivals}, {struck}"
    );
}

#[test]
fn routine_writes_get_no_chips() {
    let mut lab = Lab::new(Settings::plain().for_traffic(), 7, Speed::parse("1/10").unwrap()).unwrap();
    client::set_writing(&mut lab, true);
    let mut named = 0;
    for number in 0..600 {
        match number % 200 {
            100 => _ = Command::StopLeader.run(&mut lab),
            199 => _ = Command::RepairAll.run(&mut lab),
            _ => {}
        }
        lab.play(true);
        lab.frame(100_000);
        let table = in_sight(&lab);
        named += table.named.len();
        assert_eq!(table.worn, []);
    }
    assert!(named > 0, "no caption has named a write");
}

#[test]
fn chapter_on_writes_has_chips_from_its_first_entry_on_and_dots_only_after_its_question() {
    let chapter = tour::chapter(2).unwrap();
    for (stop, chips, has_dots) in [
        ("ready", 0, false),
        ("replicate", 2, false),
        ("commit", 2, false),
        ("promise", 2, true),
        ("answer", 2, false),
    ] {
        let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
        lab.begin_chapter(chapter.clone(), Some(2), chapter.stop(stop).unwrap());
        if lab.lesson_position().unwrap().progress == raft_lessons::Progress::Waits {
            lab.go_on();
        }
        let worn = in_sight(&lab).worn;
        assert_eq!(
            (worn.len(), worn.iter().any(|one| one.copies.is_some())),
            (chips, has_dots),
            "{stop}"
        );
    }
}
