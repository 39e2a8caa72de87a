//! Tests of *Keep failing*.

use crate::Lab;
use crate::command::Command;
use crate::narration::tests::story::judge;
use crate::playback::clock::Speed;
use raft_narration::conditions::default_run;
use raft_sim::{Action, Instant, Micros, NodeId, Settings};

#[test]
fn page_causes_each_fault_and_heals_it_before_the_next() {
    for (seed, nodes) in (0..)
        .zip([5, 3, 4, 6, 7])
        .flat_map(|(first, nodes)| sweep::sample((first..10).step_by(5)).map(move |seed| (seed, nodes)))
    {
        let settings = Settings {
            nodes,
            ..default_run::settings()
        };
        let mut lab = Lab::new(settings, seed, Speed::AUTO).unwrap();
        lab.advance_to(Instant(1_000_000));
        Command::KeepFailing.run(&mut lab);
        let mut actions: Vec<String> = Vec::new();
        let mut last = lab.caption();
        for _ in 0..6_000 {
            lab.frame(100_000);
            let caption = lab.caption();
            if !caption.reads_like(&last) {
                assert_eq!(judge::findings(&caption, lab.cluster()), [""; 0], "seed {seed}");
                let action = caption.says.strip_prefix("This page has ");
                actions.extend(
                    action
                        .and_then(|action| action.split(' ').next())
                        .map(str::to_owned),
                );
            }
            last = caption;
            if actions.len() == 9 {
                break;
            }
        }
        assert_eq!(
            actions.join(" "),
            "stopped restarted cut healed split healed stopped restarted stopped",
            "seed {seed}"
        );
        assert_eq!(lab.cluster().violations().count(), 0);

        Command::KeepFailing.run(&mut lab);
        let (actions, end) = (
            lab.run().actions().len(),
            lab.now().plus(Micros::from_millis(3_000)),
        );
        lab.set_speed(Speed::new(1, 1));
        let mut bound = sweep::Bound::new(100_000, format!("the time {end:?}"));
        while lab.now() < end {
            bound.count();
            lab.frame(100_000);
        }
        assert_eq!(lab.run().actions().len(), actions);
    }
}

#[test]
fn first_fault_does_not_wait_for_an_earlier_story() {
    let node = NodeId(2);
    let (stop, restart) = (Action::Stop { node }, Action::Restart { node });
    let cut = Action::CutBoth {
        a: NodeId(1),
        b: node,
    };
    // What the visitor has done before, and the seconds that it may then take.
    let cases = [
        (vec![], 5),
        (vec![Action::StopWriting], 5),
        (vec![stop.clone(), restart], 5),
        (vec![cut.clone(), Action::MendAll], 5),
        (vec![stop], 15),
        (vec![cut], 15),
    ];
    let waits = cases.map(|(earlier, seconds_max)| {
        let mut lab = Lab::with_default_run(Speed::AUTO);
        Command::KeepWriting.run(&mut lab);
        lab.advance_to(Instant(1_000_000));
        for action in earlier {
            assert!(lab.act(action));
            lab.advance_to(lab.now().plus(Micros::from_millis(100)));
        }
        Command::KeepFailing.run(&mut lab);
        let frames = (0..1_000).position(|_| {
            lab.frame(100_000);
            assert_eq!(judge::findings(&lab.caption(), lab.cluster()), [""; 0]);
            lab.caption().says.starts_with("This page has stopped")
        });
        (frames.unwrap(), seconds_max * 10)
    });
    println!("{waits:?}");
    assert!(waits.iter().all(|(frames, most)| frames <= most), "{waits:?}");
}

#[test]
fn another_run_ends_the_failing() {
    let mut lab = Lab::with_default_run(Speed::AUTO);
    Command::KeepFailing.run(&mut lab);
    assert!(lab.facts().failing && lab.facts().writing);
    lab.reset();
    assert!(!lab.facts().failing);
}

#[test]
fn failing_goes_on_after_a_reload() {
    let start = || Lab::new(default_run::settings(), 7, Speed::AUTO).unwrap();
    let (mut lab, mut reloaded) = (start(), start());
    Command::KeepFailing.run(&mut lab);
    let saved = crate::saved::SavedRun::read(&lab.to_saved(1, "").unwrap()).unwrap();
    reloaded.restore(saved, lab.run().clone(), false);
    assert!(reloaded.modes().failing.is_on());
}
