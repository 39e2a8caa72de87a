//! The rule of pace, in seconds on the screen. Frames are counted, so the machine's speed does not matter.

use super::*;
use crate::command::Command;
use raft_narration::story::caption::Caption;

struct Shown {
    caption: Caption,
    frames: u32,
}

fn watch(lab: &mut Lab, seconds: u32) -> Vec<Shown> {
    let mut shown: Vec<Shown> = Vec::new();
    for tenths in 0..seconds * 10 {
        let (caption, before) = (lab.caption(), lab.now());
        if shown.last().is_none_or(|last| last.caption.says != caption.says) {
            let begins = f64::from(tenths) / 10.0;
            println!(
                "{begins:5.1} s {:5} ms  {} {}",
                before.0 / 1_000,
                caption.says,
                caption.why
            );
            shown.push(Shown { caption, frames: 0 });
        }
        shown.last_mut().unwrap().frames += 1;
        frame(lab);
        assert!(lab.now() > before, "the picture is frozen");
    }
    shown
}

#[test]
fn candidate_appears_within_five_seconds_of_stopping_the_leader() {
    let mut waits: Vec<f64> = sweep::sample(0..40)
        .map(|moment| {
            let mut lab = first_visit(Speed::AUTO);
            lab.change(|_, modes| modes.opening.end());
            play_until(&mut lab, |lab| lab.now().0 > 250_000 + moment * 23_000);
            Command::StopLeader.run(&mut lab);
            play_until(&mut lab, |lab| {
                NODES
                    .iter()
                    .any(|node| lab.cluster().role(*node) == Some(Role::Candidate))
            })
        })
        .collect();
    waits.sort_by(f64::total_cmp);
    println!("{waits:?}");
    assert!(waits[0] >= 2.0 && waits[waits.len() - 1] <= 5.0);
}

#[test]
fn cost_and_recovery_of_each_fault_stand_long_enough_to_be_read() {
    let (leader, follower) = (NodeId(1), NodeId(4));
    let groups = vec![vec![leader]];
    for (fault, cost, repair) in [
        (
            Action::Stop { node: follower },
            "D falls behind",
            Action::Restart { node: follower },
        ),
        (
            Action::Stop { node: leader },
            "Writes resumed",
            Action::Restart { node: leader },
        ),
        (Action::Partition { groups }, "Writes resumed", Action::MendAll),
    ] {
        let mut lab = first_visit(Speed::AUTO);
        lab.end_opening();
        play_until(&mut lab, |lab| lab.now().0 > 560_000);
        for (action, words) in [(fault, [cost, cost]), (repair, ["has caught up", "has repaired"])] {
            lab.act(action);
            let shown = watch(&mut lab, 50);
            let mut readable = shown.iter().filter(|one| one.frames >= 20);
            assert!(
                readable.any(|one| words.iter().any(|words| one.caption.says.contains(words))),
                "{words:?}"
            );
        }
    }
}

#[test]
fn chosen_speed_is_kept_exactly() {
    let mut lab = first_visit(Speed::parse("1/50").unwrap());
    for _ in 0..600 {
        let before = lab.now();
        frame(&mut lab);
        assert_eq!(lab.now().since(before), Micros(FRAME_MICROS / 50));
    }
}
