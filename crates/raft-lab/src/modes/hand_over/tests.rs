//! Opens every step of every lesson in the lab, and stops the leader there.

use super::*;
use crate::Lab;
use crate::actions::control;
use crate::modes::card::tests::cards;
use crate::modes::challenge::{self, CHALLENGES};
use crate::modes::chapter::tour::{self, TOUR};
use crate::playback::clock::Speed;
use raft_lessons::Progress;
use raft_narration::conditions::default_run;
use raft_narration::conditions::deviations::Deviations;
use raft_sim::{Micros, NodeId};

fn lab(seed: u64) -> Lab {
    Lab::new(default_run::settings(), seed, Speed::AUTO).unwrap()
}

/// Visits the beginning and the end of each step, and each challenge.
fn for_each_place(mut visit: impl FnMut(&str, Lab)) {
    let mut step = |name: String, begin: &dyn Fn(&mut Lab)| {
        let [mut first, mut second] = [lab(1), lab(1)];
        begin(&mut first);
        if first.lesson_position().unwrap().progress == Progress::Waits {
            begin(&mut second);
            second.go_on();
            visit(&format!("end of {name}"), second);
        }
        visit(&name, first);
    };
    for number in 0..TOUR.len() {
        let chapter = tour::chapter(number).unwrap();
        for (index, stop) in chapter.stops.iter().enumerate() {
            step(format!("{}/{}", chapter.name, stop.name), &|lab| {
                lab.begin_chapter(chapter.clone(), Some(number), index);
            });
        }
    }
    for card in cards() {
        let mut first = lab(1);
        first.begin_card(card.clone(), 0);
        for index in 0..first.modes().chapter().unwrap().guide().chapter().stops.len() {
            step(format!("card {}/{index}", card.name), &|lab| {
                lab.begin_card(card.clone(), index);
            });
        }
    }
    for number in 0..CHALLENGES.len() {
        let challenge = challenge::built_in(number).unwrap();
        step(challenge.name.clone(), &|lab| {
            lab.begin_challenge(challenge.clone(), Some(number));
        });
    }
}

/// Gives up after 30 seconds.
fn time_until_leader(lab: &mut Lab) -> Micros {
    let start = lab.now();
    while lab.cluster().leader().is_none() && lab.now().since(start) < Micros::from_millis(30_000) {
        lab.advance_to(lab.now().plus(Micros::from_millis(10)));
    }
    lab.now().since(start)
}

fn has_working_majority(cluster: &Cluster) -> bool {
    let works = |node: &NodeId| cluster.is_at_work(*node) && !cluster.is_stalled(*node);
    let members = cluster.configuration();
    let voters: Vec<_> = cluster
        .node_ids()
        .filter(|node| members.is_voter(*node))
        .collect();
    let (running, majority) = cluster.running_and_majority();
    running >= majority && voters.iter().copied().filter(works).count() > voters.len() / 2
}

/// Heals all, and stops the leader. Returns the longest time without one, or `None` if no majority remains.
fn outage(lab: &mut Lab) -> Option<Micros> {
    assert!(lab.act(Action::MendAll));
    lab.advance_to(lab.now().plus(Micros::from_millis(150)));
    has_working_majority(lab.cluster()).then_some(())?;
    let first = time_until_leader(lab);
    lab.act_all(lab.cluster().leader().map(|node| Action::Stop { node }));
    let longest = first.max(time_until_leader(lab));
    // Without a rule, a node may meet a conflict with its committed entries, and halt.
    has_working_majority(lab.cluster()).then_some(longest)
}

/// Returns the places that take longer than any of as many runs of the lab, and the number of places that were tried.
/// Where all timeouts are equal, having no leader is what is taught, so there a quick election is the fault.
fn wrong_places(leave: fn(&mut Lab)) -> (Vec<String>, usize) {
    let in_lab = (0..300).filter_map(|seed| {
        let settings = raft_sim::Settings {
            nodes: 3,
            ..default_run::settings()
        };
        outage(&mut Lab::new(settings, seed, Speed::AUTO).unwrap())
    });
    let (limit, mut wrong, mut tried) = (in_lab.max().unwrap(), Vec::new(), 0);
    for_each_place(|name, mut lab| {
        leave(&mut lab);
        let switches = Deviations::of(lab.cluster()).switches;
        let has_equal_timeouts = switches.iter().any(|switch| switch.name == "timeouts_are_random");
        if let Some(time) = outage(&mut lab) {
            tried += 1;
            let is_wrong = (time > limit) != has_equal_timeouts;
            wrong.extend(is_wrong.then(|| format!("{name}: {time}, lab {limit}")));
        }
    });
    (wrong, tried)
}

#[test]
fn majority_elects_a_leader_as_quickly_as_in_the_lab_after_any_step() {
    for leave in [Lab::open_in_lab, Lab::look_at_step] {
        let (wrong, tried) = wrong_places(leave);
        assert!(tried > 200 && wrong.is_empty(), "{tried} tried: {wrong:#?}");
    }
}

#[test]
fn faults_and_rules_come_along_and_wait_at_the_speed_of_the_lab() {
    let taught = |lab: &Lab| {
        let cluster = lab.cluster();
        let cuts: Vec<_> = cluster.links().map(|link| link.cut).collect();
        let nodes: Vec<_> = cluster
            .node_ids()
            .map(|node| (cluster.running(node), cluster.role(node)))
            .collect();
        (cuts, nodes, cluster.settings().clone(), lab.now())
    };
    for_each_place(|name, mut lab| {
        let before = taught(&lab);
        lab.open_in_lab();
        assert_eq!(taught(&lab), before, "{name}");
        assert!(
            !lab.playing() && lab.speed() == Speed::AUTO && lab.run().is_at_end(),
            "{name}"
        );
    });
}

#[test]
fn controls_of_the_lab_do_not_bring_the_timeouts_of_a_lesson_back() {
    let controls: [fn(&mut Lab); 5] = [
        Lab::reset,
        control::spread_timers,
        control::restore_default_timers,
        |lab| lab.begin(lab.cluster().settings().clone(), 5),
        |lab| _ = crate::actions::cluster::add_spare_node(lab),
    ];
    for (number, control) in controls.into_iter().enumerate() {
        let mut lab = lab(1);
        lab.begin_chapter(tour::chapter(2).unwrap(), Some(2), 0);
        lab.open_in_lab();
        control(&mut lab);
        for node in lab.cluster().node_ids() {
            assert!(
                lab.cluster().timing_of(node).election_timeout_max < Micros::from_millis(500),
                "{number}"
            );
        }
    }
}
