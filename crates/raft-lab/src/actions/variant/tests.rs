//! Tests of how the lab chooses figure 2, and keeps the choice.

use super::*;
use crate::actions::replay::toggle;
use crate::actions::rules::{rewrite, set_switch};
use crate::actions::scene::play_scene;
use crate::actions::{client, cluster};
use crate::command::Command;
use crate::modes::given::is_at_table;
use crate::modes::rewritten::Rewritten;
use crate::playback::clock::Speed;
use crate::saved::SavedRun;
use crate::scenes::Scene;
use crate::visit::recent::Recent;
use raft_narration::conditions::default_run;
use raft_narration::strip::Strip;
use raft_sim::edits::{Expression, RuleName};
use raft_sim::given::{FIGURE_7, Table};
use raft_sim::mutants::Mutant;
use raft_sim::{Direction, Event, EventKind, Micros, NodeId, Settings};

const FIGURE_2: Command = Command::Variant(Variant::Figure2Only);
const EXTENSIONS: Command = Command::Variant(Variant::WithExtensions);

fn lab_with(variant: Variant) -> Lab {
    let mut lab = Lab::with(variant.start(Settings::plain(), 7, None).unwrap(), Speed::AUTO);
    lab.advance_to(Instant(1_000_000));
    lab
}

fn cut(lab: &mut Lab, b: u32) {
    assert!(lab.act(Action::CutBoth {
        a: NodeId(1),
        b: NodeId(b)
    }));
    lab.advance_to(lab.now().plus(Micros::from_millis(100)));
}

/// Returns whether pre-vote and check-quorum are on.
fn rules(lab: &Lab) -> [bool; 2] {
    let settings = current_settings(lab.cluster());
    [settings.pre_vote, settings.check_quorum]
}

fn notice(lab: &Lab) -> &str {
    &lab.notice().unwrap().text
}

#[test]
fn choice_replays_the_actions_without_the_rules_that_a_cut_has_turned_on() {
    let mut lab = Lab::new(default_run::settings(), default_run::SEED, Speed::AUTO).unwrap();
    lab.advance_to(Instant(1_000_000));
    cut(&mut lab, 2);
    assert_eq!(rules(&lab), [true, false]);
    let (original, now) = (lab.recording(), lab.now());
    FIGURE_2.run(&mut lab);
    assert!(lab.cluster().is_figure_2_only());
    assert_eq!((rules(&lab), lab.now()), ([false; 2], now));
    assert_eq!(without_choice(lab.run().actions()).count(), 1);
    assert!(
        notice(&lab).contains("Figure 2 only, pre-vote off, up to"),
        "{}",
        notice(&lab)
    );
    EXTENSIONS.run(&mut lab);
    assert_eq!((lab.recording(), lab.branches().all().len()), (original, 2));
}

#[test]
fn with_other_settings_only_the_user_turns_pre_vote_on_again() {
    let mut lab = lab_with(Variant::Figure2Only);
    cut(&mut lab, 2);
    assert!(!rules(&lab)[0]);
    let mut lab = lab_with(Variant::Figure2Only);
    toggle(&mut lab, Rule::PreVote);
    lab.reset();
    assert_eq!(
        (rules(&lab), lab.cluster().is_figure_2_only()),
        ([true, false], true)
    );
}

#[test]
fn extensions_bring_pre_vote_and_check_quorum_unless_the_user_has_started_an_election() {
    for starts_election in [false, true] {
        let mut lab = lab_with(Variant::Figure2Only);
        if starts_election {
            cluster::start_election(&mut lab, NodeId(2));
        }
        cut(&mut lab, 2);
        EXTENSIONS.run(&mut lab);
        assert!(!lab.cluster().is_figure_2_only());
        assert_eq!(rules(&lab), [!starts_election; 2]);
    }
}

#[test]
fn leases_and_switches_for_extensions_replay_with_extensions_and_say_so() {
    let mut lab = lab_with(Variant::Figure2Only);
    toggle(&mut lab, Rule::LeaseReads);
    assert!(!lab.cluster().is_figure_2_only() && lab.cluster().settings().reads.lease);
    assert!(notice(&lab).contains("Figure 2 lacks"));
    for switch in Mutant::ALL {
        let mut lab = lab_with(Variant::Figure2Only);
        set_switch(&mut lab, switch, false);
        assert!(switch.is_off_in(lab.cluster().settings()), "{}", switch.name);
        assert_eq!(
            lab.cluster().is_figure_2_only(),
            !switch.needs_extensions(),
            "{}",
            switch.name
        );
        assert_eq!(notice(&lab).contains("Figure 2 lacks"), switch.needs_extensions());
        if switch.needs_extensions() {
            FIGURE_2.run(&mut lab);
            assert!(lab.cluster().is_figure_2_only() && !switch.is_off_in(lab.cluster().settings()));
            assert!(notice(&lab).contains("on again"));
        }
    }
}

#[test]
fn no_command_but_that_for_extensions_or_leases_loses_the_choice() {
    for entry in crate::command::TABLE {
        let mut lab = lab_with(Variant::Figure2Only);
        entry.command.run_on(NodeId(2), &mut lab);
        let loses = [EXTENSIONS, Command::WhatIf(Rule::LeaseReads)].contains(&entry.command);
        assert_eq!(lab.cluster().is_figure_2_only(), !loses, "{}", entry.name);
    }
}

#[test]
fn choice_survives_new_runs_scenes_edits_and_actions_at_the_start() {
    let mut lab = lab_with(Variant::Figure2Only);
    let changes: [fn(&mut Lab); 6] = [
        Lab::reset,
        |lab| {
            lab.begin(
                Settings {
                    nodes: 3,
                    ..lab.cluster().settings().clone()
                },
                9,
            );
        },
        |lab| drop(play_scene(lab, Scene::SplitVote, None).unwrap()),
        |lab| {
            set_switch(lab, Mutant::named("vote_is_persisted").unwrap(), false);
            rewrite(lab, &Expression::parse(RuleName::Vote, "true").unwrap());
        },
        |lab| {
            Command::Start.run(lab);
            (0..3).for_each(|_| lab.step_back());
            cut(lab, 2);
        },
        |lab| {
            Command::Start.run(lab);
            (0..3).for_each(|_| lab.take_step(Direction::Back));
            cut(lab, 3);
        },
    ];
    for (number, change) in changes.into_iter().enumerate() {
        change(&mut lab);
        assert!(lab.cluster().is_figure_2_only(), "{number}");
        assert!(lab.recording().replay().unwrap().is_figure_2_only(), "{number}");
    }
}

#[test]
fn edit_after_watching_a_verdict_returns_to_figure_2() {
    let edit = Expression::parse(RuleName::Vote, "true").unwrap();
    let strip = (1..100).find_map(|seed| {
        let mut run = Run::new(Settings::plain().for_figure_2(), seed).unwrap();
        run.act(raft_narration::conditions::edit_action(&edit)).unwrap();
        for node in [NodeId(1), NodeId(2)] {
            run.act(Action::TimeOut { node }).unwrap();
        }
        run.advance_to(Instant(500_000));
        Strip::of_harm(&run.recording())
    });
    let mut lab = lab_with(Variant::Figure2Only);
    lab.change(|parts, _| Rewritten::open(parts, &strip.unwrap()));
    assert_eq!(lab.facts().noteworthy_variant, Some(Variant::WithExtensions));
    rewrite(&mut lab, &Expression::of_paper(RuleName::Vote));
    assert!(lab.cluster().is_figure_2_only());
}

#[test]
fn choice_is_no_action() {
    let lab = Lab::with(
        Variant::Figure2Only.start(Settings::plain(), 7, None).unwrap(),
        Speed::AUTO,
    );
    assert!(!lab.history().has_acted() && lab.history().is_idle() && lab.facts().at_start);
    assert_eq!(
        Recent::of(&SavedRun::read(&lab.to_saved(0, "").unwrap()).unwrap(), false).actions,
        0
    );
    assert_eq!(
        lab.caption().says,
        Lab::new(Settings::plain(), 7, Speed::AUTO)
            .unwrap()
            .caption()
            .says
    );
    assert!(
        raft_sim::export::rust_test(&lab.recording(), &raft_sim::goal::Goal::AnyInvariant, "a")
            .contains("igure")
    );
}

#[test]
fn failing_goes_on_with_figure_2_also_without_writes() {
    for keeps_writing in [true, false] {
        let mut lab = lab_with(Variant::Figure2Only);
        lab.set_speed(Speed::parse("10").unwrap());
        cluster::toggle_failing(&mut lab);
        let mut counts = Vec::new();
        for _ in 0..3 {
            let (end, mut bound) = (
                lab.now().plus(Micros::from_millis(6_000)),
                sweep::Bound::new(10_000, "six seconds"),
            );
            while lab.now() < end {
                bound.count();
                lab.frame(16_000);
            }
            client::set_writing(&mut lab, keeps_writing);
            counts.push(lab.run().actions().len());
        }
        assert!(counts[1] + 2 < counts[2], "{counts:?}");
        assert_eq!(rules(&lab), [false; 2]);
    }
}

#[test]
fn figure_7_with_l_elected_has_the_refusals_of_the_paper() {
    let mut lab = lab_with(Variant::WithExtensions);
    lab.begin_at_table(&Table::parse(FIGURE_7).unwrap());
    assert!(lab.cluster().is_figure_2_only() && is_at_table(lab.history()));
    lab.act_all(lab.caption().remedy.unwrap().actions);
    lab.advance_to(Instant(1_000_000));
    assert_eq!(lab.cluster().leader(), Some(NodeId(1)));
    let refusals = |node| {
        let steps_back = |what: &EventKind| matches!(what, EventKind::Node(Event::SteppedBack { peer, .. }) if *peer == NodeId(node));
        lab.cluster()
            .journal()
            .iter()
            .filter(|record| steps_back(&record.what))
            .count()
    };
    assert_eq!([2, 3, 4, 5, 6, 7].map(refusals), [1, 6, 0, 0, 5, 7]);
}

#[test]
fn table_runs_with_extensions_once_the_user_has_chosen_them_also_after_a_reload() {
    let table = Table::parse(FIGURE_7).unwrap();
    let mut lab = lab_with(Variant::WithExtensions);
    lab.begin_at_table(&table);
    lab.advance_to(Instant(1_000_000));
    EXTENSIONS.run(&mut lab);
    assert_eq!(lab.cluster().settings(), table.start().cluster().settings());
    // A look at the earlier run is no choice.
    for _ in 0..2 {
        lab.switch(lab.branches().previous().unwrap());
    }
    let saved = SavedRun::read(&lab.to_saved(0, "").unwrap()).unwrap();
    let run = Run::open(saved.recording().unwrap()).unwrap();
    let mut reloaded = lab_with(Variant::WithExtensions);
    reloaded.restore(saved, run, false);
    reloaded.begin_at_table(&table);
    assert_eq!(reloaded.recording(), table.start().recording());
}

#[test]
fn chapter_has_no_choice_and_hands_its_own_to_the_lab() {
    let text = "chapter: a\ntitle: A\nsummary: A.\ncluster: figure 2 only\nstop: one\nsay: A votes.\ndo: time out B\nwait: A votes";
    for open in [Lab::open_in_lab, Lab::look_at_step] {
        let mut lab = lab_with(Variant::WithExtensions);
        lab.begin_chapter(raft_lessons::Chapter::parse(text).unwrap(), None, 0);
        assert!(!EXTENSIONS.available(&lab.facts()) && !FIGURE_2.available(&lab.facts()));
        open(&mut lab);
        assert!(!lab.is_in_lesson() && lab.cluster().is_figure_2_only());
        lab.reset();
        assert!(lab.cluster().is_figure_2_only());
    }
}

#[test]
fn search_finds_the_command() {
    let facts = lab_with(Variant::WithExtensions).facts();
    let hits = crate::command::search::search("figure 2 only", &facts, &[]);
    assert!(format!("{:?}", hits[0]).contains("Figure2Only"), "{hits:?}");
}
