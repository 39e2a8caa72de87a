//! Tests of steps, as the button gives them.

mod figure_2;
mod judge;
mod lessons;

use crate::Lab;
use crate::command::Command;
use crate::playback::clock::Speed;
pub(crate) use judge::Judge;
use raft_narration::conditions::{default_run, edit_action};
use raft_narration::i18n::{Language, set_language};
use raft_narration::story::rules::prepared::PREPARED_EDITS;
use raft_narration::story::step::*;
use raft_sim::edits::{Expression, RuleName};
use raft_sim::faults::FaultRun;
use raft_sim::mutants::off_in;
use raft_sim::{
    Action, Direction, Event, EventKind, Index, Instant, MessageKind, Micros, NodeId, Observed, PacketKind,
    Record, Recording, Run, Settings, generate, traffic,
};

fn calm_lab(seed: u64) -> Lab {
    let mut lab = Lab::new(default_run::settings(), seed, Speed::default()).unwrap();
    lab.advance_to(Instant(2_000_000));
    lab
}

fn press(lab: &mut Lab) -> Step {
    Command::Step.run(lab);
    Step::clone(lab.shown_step().expect("each press is told"))
}

/// Presses *Step* until a caption contains this text, and returns all steps.
fn press_until(lab: &mut Lab, text: &str) -> Vec<Step> {
    let mut steps = vec![press(lab)];
    while !lab.caption().says.contains(text) {
        steps.push(press(lab));
        assert!(steps.len() < 200, "{text}");
    }
    steps
}

fn write(lab: &mut Lab, command: &str) {
    let (node, command) = (lab.cluster().leader().unwrap(), command.to_owned());
    assert!(lab.act(Action::Submit { node, command }));
}

/// The step as its view reads.
pub(crate) fn text(step: &Step) -> String {
    let mut lines = vec![format!("{} {}", step.caption.says, step.caption.why)];
    let fields = Vec::from_iter(
        step.fields
            .iter()
            .map(|(name, value)| format!(" | {name} {value}")),
    );
    lines.push(format!("{}: {}{}", step.receiver, step.input, fields.concat()));
    for check in &step.checks {
        let values = Vec::from_iter(
            check
                .clauses
                .iter()
                .map(|clause| clause.evaluated.clone().unwrap().0),
        );
        lines.push(format!("checks: {} | {}", check.title, values.join(" | ")));
    }
    lines.extend(step.notes.iter().map(|note| format!("note: {note}")));
    for change in &step.changes {
        let values = [&change.from[..], std::slice::from_ref(&change.to)].concat();
        lines.push(format!(
            "changes: {} {}",
            change.name(),
            values.join(" \u{2192} ")
        ));
    }
    lines.extend(step.outputs.iter().map(|output| format!("then: {output}")));
    lines.join("\n")
}

/// Takes the steps of a run up to its end, and lets the judge see each.
fn judge_run(run: &mut Run, judge: &mut Judge, name: &str) {
    let end = run.end();
    judge.begin(run.cluster());
    let mut bound = sweep::Bound::new(100_000, format!("the end of {name}"));
    while let Some((turn, step)) = neighbour(run, Direction::Forth).filter(|(_, step)| step.at <= end) {
        bound.count();
        run.go_to(turn.to);
        if std::env::var_os("RAFTARIUM_STEPS").is_some() {
            println!("{}\n", text(&step));
        }
        if let Err(fault) = judge.see(&step, run.cluster()) {
            panic!("{name}, event {}: {fault}\n{}", step.event.0, text(&step));
        }
    }
}

#[test]
fn steps_of_fault_runs_show_each_decision_and_each_change() {
    let mut judge = Judge::default();
    for number in sweep::sample(0..200) {
        let recording = FaultRun::run(number, Micros::from_millis(2_000)).recording();
        judge_run(
            &mut Run::open(&recording).unwrap(),
            &mut judge,
            &format!("fault run {number}"),
        );
    }
    println!("{} steps, {} rules", judge.steps, judge.checks);
    // Yes and no of `vote`, `win`, `accept` and `commit`, and a result of each other rule.
    assert!(judge.results.len() >= 10, "{:?}", judge.results);
}

#[test]
fn steps_with_a_switch_off_contradict_only_the_rule_of_that_switch() {
    let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/counterexamples");
    let mut switches = Vec::new();
    for file in std::fs::read_dir(directory).unwrap() {
        let text = std::fs::read_to_string(file.unwrap().path()).unwrap();
        let recording = Recording::from_json(&text).unwrap();
        let switch = off_in(&recording.settings).next().unwrap().name;
        let mut judge = Judge::default();
        judge_run(&mut Run::open(&recording).unwrap(), &mut judge, switch);
        assert!(judge.switch_notes > 0, "no step names {switch}");
        switches.push(switch);
    }
    for switch in RuleName::ALL.into_iter().flat_map(judge::switches_of) {
        assert!(switches.contains(switch), "no run has {switch} off");
    }
}

#[test]
fn steps_with_a_rewritten_rule_show_that_rule() {
    for (number, edit) in (0..).zip(PREPARED_EDITS) {
        let expression = Expression::parse(edit.rule, &edit.text()).unwrap();
        let mut run = Run::new(default_run::settings(), number).unwrap();
        run.act(edit_action(&expression)).unwrap();
        run.act(Action::StartWriting {
            pause: traffic::PAUSE,
        })
        .unwrap();
        run.advance_to(Instant(700_000));
        if let Some(node) = run.cluster().leader() {
            run.act(Action::Stop { node }).unwrap();
        }
        run.advance_to(Instant(1_400_000));
        let mut judge = Judge::default();
        judge_run(
            &mut Run::open(&run.recording()).unwrap(),
            &mut judge,
            expression.text(),
        );
        assert!(judge.texts.contains(expression.text()) || expression.rule() == RuleName::Delete);
    }
    let mut lab = calm_lab(1);
    lab.act(edit_action(
        &Expression::parse(RuleName::Commit, "copies >= 2").unwrap(),
    ));
    write(&mut lab, "set y 7");
    let step = press_until(&mut lab, "commits y=7").pop().unwrap();
    assert!(step.checks[0].clauses[0].is_edited, "{}", text(&step));
    assert!(step.notes[1].contains("paper"), "{}", text(&step));
}

#[test]
fn step_names_a_switch_that_is_off() {
    let mut settings = default_run::settings();
    settings.rules.one_vote_per_term = false;
    let mut lab = Lab::new(settings, 1, Speed::default()).unwrap();
    let vote = press_until(&mut lab, "votes for").pop().unwrap();
    assert!(
        text(&vote).contains("note: Switched off: a node votes"),
        "{}",
        text(&vote)
    );
    let clauses = vote.checks.iter().flat_map(|check| &check.clauses);
    let off = Vec::from_iter(clauses.filter(|clause| clause.is_off).map(|clause| &clause.text));
    assert_eq!(off, ["and (votedFor == none or votedFor == candidateId)"]);
}

#[test]
fn commit_shows_the_reply_the_rule_the_changes_and_the_answer() {
    let mut lab = calm_lab(default_run::SEED);
    write(&mut lab, "set y 7");
    let step = press_until(&mut lab, "commits y=7").pop().unwrap();
    let expected = [
        "A commits y=7. D has confirmed it. That makes 3 confirmed copies of 5: a majority.",
        "A gets: D's reply to AppendEntries | term 1 | success true | matches up to 2",
        "checks: Commit as leader, for N = 2 | 3 > 5 / 2 | 1 == 1",
        "note: It counts the copies on A, D and E: matchIndex[B, C] = 1, matchIndex[D, E] = 2.",
        "changes: commitIndex 1 \u{2192} 2",
        "changes: lastApplied 1 \u{2192} 2",
        "changes: matchIndex[D] 1 \u{2192} 2",
        "then: applies y=7",
        "then: answers the client: y = 7",
        "then: sends an empty AppendEntries to B, C, D and E (prevLogIndex 2, prevLogTerm 1, leaderCommit 2)",
    ];
    assert!(text(&step).starts_with(&expected.join("\n")), "{}", text(&step));
    assert_eq!(step.marks.entries, Some((Index(2), Index(2))));
    assert_eq!(step.marks.node, lab.cluster().leader());
}

#[test]
fn write_and_election_take_at_most_twelve_presses() {
    for seed in 0..20 {
        let mut lab = calm_lab(seed);
        write(&mut lab, "set y 7");
        let presses = press_until(&mut lab, "commits y=7").len();
        assert!(presses <= 12, "{seed}: {presses}");

        let mut lab = Lab::new(default_run::settings(), seed, Speed::default()).unwrap();
        let steps = press_until(&mut lab, "becomes leader");
        let candidates = steps
            .iter()
            .filter(|step| step.caption.says.contains("starts an election"));
        assert!(
            candidates.count() > 1 || steps.len() <= 12,
            "{seed}: {}",
            steps.len()
        );
    }
}

#[test]
fn each_press_is_told_during_routine_writes() {
    let mut lab = calm_lab(3);
    lab.act(Action::StartWriting {
        pause: traffic::PAUSE,
    });
    lab.advance_to(Instant(3_000_000));
    for _ in 0..200 {
        let before = lab.caption();
        let step = press(&mut lab);
        assert_ne!(
            (&before.says, &before.why),
            (&step.caption.says, &step.caption.why)
        );
        assert_eq!(lab.caption(), step.caption);
        assert_ne!(step.caption.why, "", "{}", text(&step));
    }
}

#[test]
fn round_of_heartbeats_is_one_step_in_an_idle_cluster() {
    let mut lab = calm_lab(1);
    let (first, second) = (press(&mut lab), press(&mut lab));
    assert!(
        second.caption.says.ends_with("sends a round of heartbeats."),
        "{}",
        text(&second)
    );
    assert_eq!(
        second.at.since(first.at),
        lab.cluster().settings().heartbeat_interval
    );
}

#[test]
fn step_back_is_the_inverse_and_stepping_changes_no_run() {
    for number in sweep::sample(0..40) {
        assert_steps_back(&generate::recording(number), number);
    }
}

fn assert_steps_back(recording: &Recording, number: u64) {
    let mut lab = calm_lab(1);
    lab.open(recording).unwrap();
    lab.seek(Instant(recording.end.at.0 / 8 * (number % 4)));
    let mut way = Vec::new();
    while way.len() < 60
        && neighbour(lab.run(), Direction::Forth).is_some_and(|(_, step)| step.at < recording.end.at)
    {
        way.push((press(&mut lab), lab.run().place(), lab.cluster().fingerprint()));
    }
    for expected in way.iter().rev().skip(1) {
        Command::StepBack.run(&mut lab);
        let step = Step::clone(lab.shown_step().unwrap());
        assert_eq!(
            &(step, lab.run().place(), lab.cluster().fingerprint()),
            expected,
            "{number}"
        );
    }
    lab.seek(lab.end());
    assert_eq!(&lab.recording(), recording, "{number}");
}

#[test]
fn step_back_after_a_pause_shows_the_latest_step_and_ends_at_the_start() {
    let mut lab = Lab::new(default_run::settings(), default_run::SEED, Speed::default()).unwrap();
    let first = press(&mut lab);
    lab.advance_to(first.at.plus(Micros(1)));
    assert_eq!(lab.shown_step(), None);
    Command::StepBack.run(&mut lab);
    assert_eq!(
        (lab.shown_step().map(AsRef::as_ref), lab.now()),
        (Some(&first), first.at)
    );
    Command::StepBack.run(&mut lab);
    assert_eq!((lab.shown_step(), lab.now()), (None, Instant::ZERO));
}

#[test]
fn action_is_a_step_while_the_user_steps_and_news_while_the_run_plays() {
    let mut lab = calm_lab(1);
    press(&mut lab);
    lab.play(true);
    assert_eq!(lab.shown_step(), None);
    lab.act(Action::Stop { node: NodeId(1) });
    assert_eq!(lab.shown_step(), None);
    press(&mut lab);
    lab.act(Action::Stop { node: NodeId(2) });
    let crash = text(lab.shown_step().unwrap());
    assert!(
        crash.contains("commitIndex 1 \u{2192} 0") && crash.contains("votedFor and the log"),
        "{crash}"
    );
}

#[test]
fn crash_shows_a_replaced_entry_that_returns_from_the_disk() {
    let mut settings = default_run::settings();
    settings.disk.flush = Micros::from_millis(15);
    let mut returned = 0;
    // The seed decides whether the pending write survives the crash.
    for seed in 0..8 {
        let mut lab = Lab::new(settings.clone(), seed, Speed::default()).unwrap();
        lab.advance_to(Instant(2_000_000));
        let node = lab.cluster().leader().unwrap();
        lab.partition(&[node], None);
        let command = "set y 7".to_owned();
        lab.act(Action::SubmitOnce { node, command });
        lab.advance_to(Instant(4_000_000));
        let second = |lab: &Lab| lab.cluster().entry(node, Index(2)).unwrap().id;
        let old = second(&lab);
        lab.act(Action::MendAll);
        let mut bound = sweep::Bound::new(200, "the repair of the old leader's log");
        while second(&lab) == old {
            bound.count();
            press(&mut lab);
        }
        lab.act(Action::Stop { node });
        if second(&lab) == old {
            let crash = text(lab.shown_step().unwrap());
            assert!(crash.contains("changes: log[2] y=7"), "{crash}");
            returned += 1;
        }
    }
    assert!(returned > 0, "the write has survived each crash");
}

#[test]
fn step_stays_where_nothing_more_happens() {
    let mut lab = calm_lab(1);
    (1..=5).for_each(|node| assert!(lab.act(Action::Stop { node: NodeId(node) })));
    Command::Step.run(&mut lab);
    assert_eq!(lab.notice().unwrap().text, texts::NO_NEXT_STEP.now());
    assert_eq!(lab.now(), Instant(2_000_000));
}

#[test]
fn step_follows_the_language() {
    let mut lab = Lab::new(default_run::settings(), default_run::SEED, Speed::default()).unwrap();
    let english = press(&mut lab);
    set_language(Language::German);
    lab.change(|parts, _| parts.narration.discard_texts());
    let german = lab.shown_step().unwrap();
    assert!(
        german.event == english.event && german.receiver.ends_with("erh\u{e4}lt"),
        "{}",
        text(german)
    );
}

#[test]
fn preview_of_a_message_is_its_step() {
    let mut lab = Lab::new(
        Settings {
            pre_vote: false,
            ..Settings::plain()
        },
        7,
        Speed::default(),
    )
    .unwrap();
    press_until(&mut lab, "votes for");
    let is_request =
        |message: &raft_sim::MessageView| message.kind == PacketKind::Raft(MessageKind::RequestVote);
    let next = lab
        .cluster()
        .messages()
        .filter(is_request)
        .min_by_key(|message| message.arrives)
        .unwrap();
    let fingerprint = lab.cluster().fingerprint();
    let preview = Step::if_arrived(lab.cluster(), next.name).unwrap();
    assert_eq!(lab.cluster().fingerprint(), fingerprint);
    assert_eq!(text(&preview), text(&press(&mut lab)));
    assert_eq!(Step::if_arrived(lab.cluster(), next.name), None);
}

#[test]
fn client_of_the_first_run_writes_once_whether_the_user_steps_or_it_plays() {
    let [mut stepped, mut played] = [(); 2].map(|()| {
        let mut lab = Lab::with_default_run(Speed::parse("1").unwrap());
        lab.change(|_, modes| modes.opening.begin(false));
        lab
    });
    let steps = Vec::from_iter((0..120).map(|_| press(&mut stepped)));
    let mut bound = sweep::Bound::new(1_000_000, "playing to catch up with stepping");
    while played.now() < stepped.now() {
        bound.count();
        played.frame(1_000);
    }
    assert!(!played.cluster().is_writing());
    assert_eq!(stepped.run().actions(), played.run().actions());
    assert!(
        steps
            .iter()
            .any(|step| step.caption.says == "The client sends x=5 to A.")
    );
    stepped.play(true);
    stepped.frame(1_000);
    assert!(!stepped.cluster().is_writing());
}

#[test]
fn append_that_a_cut_link_loses_has_its_previous_entry() {
    let mut lab = calm_lab(default_run::SEED);
    lab.partition(&[NodeId(2)], None);
    write(&mut lab, "set y 7");
    let step = press_until(&mut lab, "adds y=7").pop().unwrap();
    assert_eq!(
        step.outputs,
        [
            "sends AppendEntries with 1 entry to B, C, D and E (prevLogIndex 1, prevLogTerm 1)",
            "lost on the way to B: the link is cut"
        ]
    );
}

#[test]
fn reason_of_an_action_does_not_repeat_it() {
    let mut lab = calm_lab(1);
    press(&mut lab);
    let name = lab.cluster().messages().next().unwrap().name;
    lab.act(Action::DropMessage { name });
    let caption = lab.caption();
    assert!(caption.says.ends_with("is dropped."), "{caption:?}");
    assert_eq!(caption.why, "Its sender does not notice.");
}

#[test]
fn reply_that_commits_nothing_shows_the_rule_for_its_own_entry() {
    let mut lab = calm_lab(default_run::SEED);
    write(&mut lab, "set y 7");
    write(&mut lab, "set y 8");
    let step = press_until(&mut lab, "learns that").pop().unwrap();
    assert!(text(&step).contains("for N = 2 | 2 > 5 / 2"), "{}", text(&step));
}

#[test]
fn removed_leader_commits_before_it_steps_down() {
    let mut lab = calm_lab(1);
    let node = lab.cluster().leader().unwrap();
    let change = raft_sim::raft::Change::one(raft_sim::raft::Step::Remove(node));
    assert!(lab.act(Action::ChangeMembers { node, change }));
    let says = press_until(&mut lab, "steps down").pop().unwrap().caption.says;
    assert!(
        says.contains("commits") && says.ends_with(", and then steps down."),
        "{says}"
    );
}

#[test]
fn stopped_receiver_of_a_lost_message_is_not_marked() {
    let mut lab = calm_lab(default_run::SEED);
    lab.act(Action::Stop { node: NodeId(2) });
    write(&mut lab, "set y 7");
    assert_eq!(press_until(&mut lab, "is lost").pop().unwrap().marks.node, None);
}

#[test]
fn rule_that_a_switch_has_passed_by_gets_no_note_on_members() {
    let mut settings = default_run::settings();
    settings.rules.votes_counted_once = false;
    let mut lab = Lab::new(settings, default_run::SEED, Speed::default()).unwrap();
    press_until(&mut lab, "votes for");
    lab.advance_to(lab.now().plus(Micros::from_millis(8)));
    let is_vote =
        |message: &raft_sim::MessageView| message.kind == PacketKind::Raft(MessageKind::RequestVoteReply);
    let name = lab.cluster().messages().find(is_vote).unwrap().name;
    lab.act_all([Action::DuplicateMessage { name }, Action::DeliverMessage { name }]);
    let copy = lab
        .cluster()
        .messages()
        .filter(is_vote)
        .find(|copy| copy.name.from == name.from);
    let step = text(&Step::if_arrived(lab.cluster(), copy.unwrap().name).unwrap());
    assert!(
        step.contains("becomes leader") && !step.contains("members"),
        "{step}"
    );
}

#[test]
fn append_without_a_reply_has_a_note() {
    let mut lab = calm_lab(default_run::SEED);
    write(&mut lab, "set y 7");
    press_until(&mut lab, "commits y=7");
    let step = text(&press_until(&mut lab, "commits y=7").pop().unwrap());
    assert!(
        !step.contains("replies") && step.contains("does not reply"),
        "{step}"
    );
}

#[test]
fn message_that_waits_for_a_disk_stays_marked_until_it_leaves() {
    let mut settings = default_run::settings();
    settings.disk.flush = Micros::from_millis(15);
    let mut lab = Lab::new(settings, default_run::SEED, Speed::default()).unwrap();
    let (mut earlier, mut nodes) = (0, Vec::new());
    for step in press_until(&mut lab, "becomes leader") {
        nodes = Vec::from_iter(step.marks.withheld.iter().map(|packet| packet.name.from.node()));
        earlier += nodes.iter().filter(|node| **node != step.marks.node).count();
    }
    assert!(earlier > 0 && nodes.is_empty(), "{earlier}, {nodes:?}");
}

#[test]
fn leader_that_skips_entries_says_why() {
    let table = raft_sim::given::Table::parse("1 3 3\n1 2 2 2\n1 3 3").unwrap();
    let mut lab = Lab::with(table.start(), Speed::default());
    let step = text(&press_until(&mut lab, "again, from entry 2").pop().unwrap());
    assert!(
        step.contains("has no term above 2, so nothing from index 2 on can match"),
        "{step}"
    );
    assert!(step.contains("hint: its entry 3 | has term 2"), "{step}");
}

#[test]
fn steps_show_as_many_refusals_as_an_exam_counts() {
    use raft_sim::given::{FIGURE_7, Table};
    let exam = Table::from_address("1,1,2,2/1,1/1,1,3,3/1").unwrap();
    for (table, leader, expected) in [
        (exam, NodeId(3), &[2, 2, 3][..]),
        (Table::parse(FIGURE_7).unwrap(), NodeId(1), &[1, 6, 0, 0, 5, 7]),
    ] {
        let mut lab = Lab::with_default_run(Speed::default());
        lab.begin_at_table(&table);
        lab.act(Action::Restart { node: leader });
        assert!(lab.act(Action::TimeOut { node: leader }));
        let mut refusers = Vec::new();
        for _ in 0..150 {
            lab.take_step(Direction::Forth);
            let step = lab.shown_step().unwrap();
            let is_refusal =
                |record: &Record| matches!(record.what, EventKind::Node(Event::AppendRefused { .. }));
            refusers.extend(
                step.marks
                    .node
                    .filter(|_| lab.cluster().journal().since(step.event).any(is_refusal)),
            );
        }
        let followers = lab.cluster().node_ids().filter(|node| *node != leader);
        let counts = followers.map(|node| refusers.iter().filter(|other| **other == node).count());
        assert_eq!(Vec::from_iter(counts), expected);
    }
}
