//! Tests of what the captions tell about slow and stalled disks, in both variants of Raft.

use super::*;
use raft_narration::conditions::variant::Variant;
use raft_narration::conditions::{START_WRITING, default_run};
use raft_narration::topology::disks::SLOW;
use raft_narration::topology::running::repairs;
use raft_sim::DiskSettings;

/// For each variant, five nodes whose client writes, and their leader.
fn visits() -> impl Iterator<Item = (Visit, NodeId)> {
    Variant::ALL.into_iter().map(|variant| {
        let mut visit = Visit::new(settings());
        visit.run = variant.start(default_run::settings(), 7, None).unwrap();
        visit.play(1_000);
        visit.act(START_WRITING, 600);
        let leader = visit.run.cluster().leader().unwrap();
        (visit, leader)
    })
}

/// Acts, and lets the judge read every caption.
fn watch(visit: &mut Visit, action: Action, millis: u64) {
    visit.act(action, 0);
    for _ in 0..=millis / 5 {
        assert_eq!(judge::findings(&visit.caption(), visit.run.cluster()), [""; 0]);
        visit.play(5 * u64::from(millis > 0));
    }
}

fn slow(node: NodeId, millis: u64) -> Action {
    let flush = Micros::from_millis(millis);
    let settings = DiskSettings { flush, ..SLOW };
    Action::SetDisk { node, settings }
}

const fn after(node: NodeId, steps: u32) -> NodeId {
    NodeId((node.0 + steps - 1) % 5 + 1)
}

#[test]
fn slow_leader_stays_and_delays_every_write_until_it_hands_over() {
    for (mut visit, leader) in visits() {
        watch(&mut visit, slow(leader, 200), 3_000);
        visit.assert_told_only(&["Saving takes 200 ms.", "makes each write take 240 ms or more."]);
        let transfer = visit.caption().remedy.unwrap().actions.remove(0);
        watch(&mut visit, transfer, 2_000);
        visit.assert_told(&["is leader of term", "disk costs the client nothing."]);
    }
}

#[test]
fn leader_whose_disk_takes_seconds_or_stalls_steps_down() {
    let faults: [fn(NodeId) -> Action; 2] = [|node| slow(node, 5_000), |node| Action::StallDisk { node }];
    for fault in faults {
        for (mut visit, leader) in visits() {
            watch(&mut visit, fault(leader), 3_000);
            visit.assert_told(&[
                "only once its own disk has it.",
                "Here a leader steps down after 1.0 s of that.",
                "steps down. Its disk has not finished a write in time.",
                "is leader of term",
                "Writes resumed after 1.",
                "disk costs the client nothing.",
            ]);
        }
    }
}

#[test]
fn slow_followers_cost_nothing_until_a_majority_needs_one() {
    for (mut visit, leader) in visits() {
        watch(&mut visit, slow(after(leader, 1), 200), 1_000);
        visit.assert_told_only(&["needs only a majority of the disks.", "the three quickest disks"]);
        watch(
            &mut visit,
            Action::StallDisk {
                node: after(leader, 2),
            },
            1_000,
        );
        visit.assert_told(&["cost the client nothing."]);
        assert_eq!(visit.run.writes().outages(), []);
        watch(&mut visit, slow(after(leader, 3), 200), 2_000);
        visit.assert_told(&["A majority is three disks, and only two keep up."]);
    }
}

#[test]
fn repair_of_slow_and_stalled_disks_counts_them_all_and_resumes_the_writes() {
    // The repair goes in the order of the nodes, so the slow disk comes at each place in it.
    for slow_one in 1..=4 {
        for (mut visit, leader) in visits() {
            watch(&mut visit, slow(after(leader, slow_one), 200), 500);
            for node in (1..=4)
                .filter(|steps| *steps != slow_one)
                .map(|steps| after(leader, steps))
            {
                watch(&mut visit, Action::StallDisk { node }, 1_500);
            }
            for action in repairs(visit.run.cluster()) {
                visit.act(action, 0);
            }
            assert_eq!(judge::findings(&visit.caption(), visit.run.cluster()), [""; 0]);
            visit.play(1_000);
            visit.assert_told_only(&[" 4 disks", "Writes resumed after", "keeps writing"]);
        }
    }
}
