//! Tests of the steps of a run with Figure 2 only.

use super::*;
use crate::narration::tests::story::figure_2::with_first_node_elected;
use raft_narration::conditions::variant::Variant;
use raft_sim::faults::FaultProfile;
use raft_sim::given::FIGURE_7;

fn lab_of(seed: u64) -> Lab {
    let run = Variant::Figure2Only.start(default_run::settings(), seed, None);
    Lab::with(run.unwrap(), Speed::default())
}

fn fault_run(number: u64) -> Recording {
    let length = Micros::from_millis(2_000);
    let mut run = FaultRun::begin_figure_2(number, length, FaultProfile::default(), |_| {}).unwrap();
    while !run.advance(u64::MAX) {}
    run.recording()
}

/// The steps of the election, the repairs and a write.
fn steps_of_figure_7() -> Vec<Step> {
    let mut lab = Lab::with(with_first_node_elected(FIGURE_7), Speed::default());
    let mut steps = press_until(&mut lab, "becomes leader");
    steps.extend(press_until(&mut lab, "learns that (f) stores"));
    write(&mut lab, "set y 7");
    steps.extend(press_until(&mut lab, "gets the answer"));
    steps
}

#[test]
fn steps_of_fault_runs_show_each_decision_and_each_change() {
    let mut judge = Judge::default();
    for number in sweep::sample(0..200) {
        let mut run = Run::open(&fault_run(number)).unwrap();
        judge_run(&mut run, &mut judge, &format!("fault run {number}"));
        assert!(run.cluster().is_figure_2_only());
    }
    println!("{} steps, {} rules", judge.steps, judge.checks);
    assert!(judge.results.len() >= 10, "{:?}", judge.results);
}

#[test]
fn step_back_is_the_inverse_and_ends_at_the_start() {
    for number in sweep::sample(0..40) {
        assert_steps_back(&fault_run(number), number);
    }
    let mut lab = lab_of(1);
    press(&mut lab);
    Command::StepBack.run(&mut lab);
    assert_eq!((lab.shown_step(), lab.now()), (None, Instant::ZERO));
    assert!(lab.cluster().is_figure_2_only());
}

#[test]
fn no_step_of_an_election_a_write_or_a_repair_has_a_note_on_how_we_differ() {
    let mut steps = steps_of_figure_7();
    for seed in 0..10 {
        let mut lab = lab_of(seed);
        steps.extend(press_until(&mut lab, "becomes leader"));
        write(&mut lab, "set y 7");
        steps.extend(press_until(&mut lab, "gets the answer"));
        steps.extend(press_until(&mut lab, "round of heartbeats"));
    }
    for step in steps {
        let all = text(&step);
        if std::env::var_os("RAFTARIUM_STEPS").is_some() {
            println!("{all}\n");
        }
        let words = [
            "paper",
            "Figure 2",
            "Our ",
            " our ",
            "empty entry",
            "hint",
            "skip",
            "gives up",
            "Heartbeat ",
        ];
        assert!(!words.iter().any(|word| all.contains(word)), "{all}");
        assert!(!step.has_extension);
    }
}

#[test]
fn note_on_how_we_differ_is_marked_with_extensions() {
    let mut lab = Lab::new(default_run::settings(), default_run::SEED, Speed::default()).unwrap();
    let steps = press_until(&mut lab, "becomes leader");
    let marked = Vec::from_iter(steps.iter().filter(|step| step.has_extension));
    assert_eq!(marked, [steps.last().unwrap()]);
}

#[test]
fn steps_of_figure_7_show_the_check_of_a_heartbeat_and_why_a_refusal_changes_nothing() {
    let steps = steps_of_figure_7();
    for step in &steps {
        let mut pieces = step
            .caption
            .marked
            .iter()
            .flat_map(raft_narration::nouns::Marked::pieces);
        let is_unmarked = pieces.any(|(text, noun)| noun.is_none() && text.contains("(f)"));
        assert!(!is_unmarked, "{}", text(step));
    }
    let all = Vec::from_iter(steps.iter().map(text)).join("\n");
    for expected in [
        "(f) gets: AppendEntries (heartbeat) from L | term 8 | prevLogIndex 10 | prevLogTerm 6 | entries [] | leaderCommit 0",
        "(f) refuses L's heartbeat. At the previous index, 10, it has term 3, but L has term 6.",
        "L gets: (f)'s reply to AppendEntries | term 8 | success false | for prevLogIndex 10\n",
        "L learns that (c) stores entries 1 to 10. Entry 10 is from term 6, so no number of copies commits it in term 8.",
        "note: Its entries after prevLogIndex stay.",
    ] {
        assert!(all.contains(expected), "no {expected} in\n{all}");
    }
    // *Step* passes over such a refusal, but a row of *All events* opens it.
    let mut lab = Lab::with(with_first_node_elected(FIGURE_7), Speed::default());
    let is_explained = (0..200).any(|_| {
        lab.step();
        lab.show_step();
        text(lab.shown_step().unwrap()).contains("This refusal is for an earlier request")
    });
    assert!(is_explained && !all.contains("for an earlier request"));
}

#[test]
fn entries_that_are_sent_again_say_why() {
    let mut lab = lab_of(1);
    lab.advance_to(Instant(2_000_000));
    write(&mut lab, "set y 7");
    press_until(&mut lab, "adds y=7");
    let name = lab
        .cluster()
        .messages()
        .find(|message| message.entries > 0)
        .unwrap()
        .name;
    lab.act(Action::DropMessage { name });
    let step = press_until(&mut lab, "sends an entry to").pop().unwrap();
    assert!(step.caption.why.starts_with("It tries again"), "{}", text(&step));
}

#[test]
fn round_of_heartbeats_is_one_step_in_an_idle_cluster() {
    let mut lab = lab_of(1);
    lab.advance_to(Instant(2_000_000));
    let first = press(&mut lab);
    let second = press(&mut lab);
    let interval = lab.cluster().settings().heartbeat_interval;
    assert_eq!(second.at.since(first.at), interval);
    let output = &second.outputs[0];
    assert!(output.ends_with("(prevLogIndex 0, prevLogTerm 0)"), "{output}");
}
