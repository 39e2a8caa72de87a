//! Tests of tables, answers and proofs.

use super::*;
use crate::Lab;
use crate::actions::replay::what_if;
use crate::actions::rules::{rewrite, set_switch};
use crate::modes::given::is_at_table;
use crate::playback::clock::Speed;
use raft_narration::conditions::deviations::Deviations;
use raft_narration::conditions::rule::Rule;
use raft_sim::edits::{Expression, RuleName};
use raft_sim::given::{FIGURE_7, FIGURE_8_C};
use raft_sim::mutants::Mutant;
use raft_sim::{Index, NodeId, Settings};

/// Entry 1 of B is lost only after another leader has come and gone.
const TWO_ROUNDS: &str = "3\n1 4\n1 2 5";

fn lab_with(text: &str) -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::AUTO).unwrap();
    lab.advance_to(Instant(1_000_000));
    lab.begin_logs(&LogsPlace::default(), Table::parse(text).unwrap());
    lab
}

fn lab_running_from(text: &str) -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::AUTO).unwrap();
    lab.begin_at_table(&Table::parse(text).unwrap());
    lab
}

fn ask(lab: &mut Lab, question: Question) {
    lab.change_logs(|logs, _| logs.ask(question));
}

/// Plays until the run pauses, and returns its captions.
fn watch(lab: &mut Lab) -> Vec<String> {
    let mut captions = Vec::new();
    for _ in 0..1_200 {
        captions.push(lab.caption().says);
        if !lab.playing() {
            return captions;
        }
        lab.frame(100_000);
    }
    panic!("the proof has not ended after two minutes");
}

#[test]
fn board_follows_the_text_and_keeps_the_last_table_without_its_answers() {
    let mut lab = lab_with("A: 1");
    let mut shown = Table::parse("A: 1").unwrap();
    for text in (1..=FIGURE_7.len()).map(|end| &FIGURE_7[..end]) {
        ask(&mut lab, Question::Winners);
        lab.change_logs(|logs, parts| logs.set_text(parts, text.to_owned()));
        let typed = Table::parse(text).ok();
        assert_eq!(
            lab.drawing().answers.candidates.is_some(),
            typed.as_ref() == Some(&shown),
            "{text}"
        );
        shown = typed.unwrap_or(shown);
        assert_eq!((lab.cluster().given(), lab.playing()), (Some(&shown), false));
    }
    lab.go_home();
    assert_eq!(
        (lab.cluster().seed(), lab.now(), lab.branches().all().len()),
        (7, Instant(1_000_000), 1)
    );
}

#[test]
fn caption_gives_the_latest_answer() {
    for (text, question, says) in [
        (FIGURE_7, Question::Winners, "(a), (c) or (d) can win."),
        (FIGURE_7, Question::Safe, "Entries 1 to 9 are safe"),
        (FIGURE_8_C, Question::Safe, "Entry 1 is safe"),
        (TWO_ROUNDS, Question::Safe, "No entry is safe."),
        ("1\n1 stopped", Question::Winners, "Nobody can win."),
        ("S1: 1\nS2: 1 1", Question::Winners, "Only S2 can win."),
    ] {
        let mut lab = lab_with(text);
        ask(&mut lab, question);
        assert!(lab.caption().says.starts_with(says), "{:?}", lab.caption());
    }
}

#[test]
fn proof_stops_with_its_result_and_leads_back_to_the_answers() {
    for (text, proof, result) in [
        (FIGURE_7, Proof::Election(NodeId(2)), "(a) has won"),
        (FIGURE_7, Proof::Election(NodeId(3)), "(b) did not get"),
        ("1", Proof::Election(NodeId(1)), "A has won"),
        (
            "1 term 1\n1 term 5\n1 term 5",
            Proof::Election(NodeId(1)),
            "A has won",
        ),
        (
            FIGURE_7,
            Proof::Loss(NodeId(1), Index(10)),
            "Entry 10 of term 6 is lost",
        ),
        (
            TWO_ROUNDS,
            Proof::Loss(NodeId(2), Index(1)),
            "Entry 1 of term 1 is lost",
        ),
    ] {
        let mut lab = lab_with(text);
        ask(&mut lab, Question::Winners);
        lab.prove(proof);
        assert_eq!(lab.drawing().answers, Answers::default());
        assert!(watch(&mut lab).last().unwrap().starts_with(result), "{result}");
        for line in lab.narration().story() {
            assert!(
                !["You", "The conditions"].contains(&&*line.content.subject),
                "{line:?}"
            );
        }
        lab.try_again();
        assert!(lab.drawing().answers.candidates.is_some() && !lab.playing());
    }
}

#[test]
fn only_the_lab_lets_the_user_act_in_a_proof_and_then_claims_nothing() {
    let mut lab = lab_with(FIGURE_7);
    assert!(!lab.act(Action::MendAll));
    lab.prove(Proof::Election(NodeId(2)));
    let result = watch(&mut lab).pop().unwrap();
    assert!(!lab.act(Action::Restart { node: NodeId(1) }));
    lab.open_in_lab();
    assert!(lab.act(Action::Restart { node: NodeId(1) }));
    assert_ne!(lab.caption().says, result);
}

#[test]
fn starting_again_keeps_the_logs_unless_the_number_of_nodes_changes() {
    let mut lab = lab_running_from(FIGURE_7);
    let restarts: [fn(&mut Lab); 3] = [
        Lab::reset,
        |lab| lab.begin(lab.cluster().settings().clone(), 9),
        |lab| what_if(lab, Rule::PreVote),
    ];
    for restart in restarts {
        restart(&mut lab);
        assert!(is_at_table(lab.history()));
    }
    let mut settings = lab.cluster().settings().clone();
    settings.nodes = 6;
    lab.begin(settings, 9);
    assert_eq!(
        (lab.cluster().given(), lab.cluster().running_and_majority().0),
        (None, 6)
    );
}

#[test]
fn story_knows_the_nodes_that_never_started() {
    let mut lab = lab_running_from(FIGURE_7);
    lab.partition(&[NodeId(2), NodeId(3)], None);
    assert!(
        lab.caption().why.contains("L, (c), (d), (e) and (f)"),
        "{:?}",
        lab.caption()
    );
}

#[test]
fn proof_tells_of_the_leader_that_comes_between() {
    let mut lab = lab_with(TWO_ROUNDS);
    lab.prove(Proof::Loss(NodeId(2), Index(1)));
    let captions = watch(&mut lab);
    for says in ["C has won, but", "The leader crashes"] {
        let frames = captions.iter().filter(|caption| caption.starts_with(says));
        assert!(frames.count() >= 20, "{says}");
    }
}

#[test]
fn cluster_elects_by_itself_after_an_action_at_any_moment_of_a_proof() {
    for millis in sweep::sample((5..400).step_by(15)) {
        let mut lab = lab_with(TWO_ROUNDS);
        lab.prove(Proof::Loss(NodeId(2), Index(1)));
        lab.advance_to(Instant(millis * 1_000));
        lab.open_in_lab();
        assert!(lab.act(Action::MendAll));
        lab.act_all(lab.cluster().leader().map(|node| Action::Stop { node }));
        lab.advance_to(Instant(3_000_000));
        assert!(lab.cluster().leader().is_some(), "{millis} ms");
    }
}

#[test]
fn answer_says_what_it_assumes() {
    let table = Table::parse("1 1 term 1\n1 term 5\n1 term 5").unwrap();
    let verdicts = given::candidates(&table)
        .into_iter()
        .map(|one| texts::verdict(&table, &one));
    assert_eq!(
        verdicts.take(2).collect::<Vec<_>>(),
        [
            "A can win, once it has learned of term 5.",
            "B can win the next election."
        ]
    );
}

#[test]
fn safe_entry_of_a_table_has_a_reason_and_is_not_called_uncommitted() {
    let lab = lab_with(given::FIGURE_8_E);
    let why = raft_narration::story::why::Why::of(
        lab.cluster(),
        raft_narration::story::why::Question::Entry(NodeId(1), Index(3)),
    );
    let text = format!("{why:?}");
    assert!(
        text.contains("D and E, without it, cannot win against the more up-to-date logs of A, B and C"),
        "{text}"
    );
    assert!(!text.to_lowercase().contains("not committed"), "{text}");
}

#[test]
fn answers_are_about_the_papers_raft_and_a_run_from_the_table_has_the_users() {
    let both = "term >= currentTerm and lastLogTerm >= myLastLogTerm and lastLogIndex >= myLastLogIndex";
    let edit = |lab: &mut Lab| rewrite(lab, &Expression::parse(RuleName::Vote, both).unwrap());
    let core = |lab: &mut Lab| set_switch(lab, Mutant::named("vote_checks_log").unwrap(), false);
    let host = |lab: &mut Lab| set_switch(lab, Mutant::named("applied_in_order").unwrap(), false);
    let table = Table::parse("1 1 1 1\n1 1 1 1 stopped\n1 1 2").unwrap();
    for deviate in [&edit as &dyn Fn(&mut Lab), &core, &host] {
        let mut lab = Lab::new(Settings::plain(), 7, Speed::AUTO).unwrap();
        deviate(&mut lab);
        let deviations = Deviations::of(lab.cluster());
        assert!(!deviations.is_empty());
        lab.begin_logs(&LogsPlace::default(), table.clone());
        lab.prove(Proof::Election(NodeId(3)));
        assert!(watch(&mut lab).last().unwrap().starts_with("C has won"));
        assert!(Deviations::of(lab.cluster()).is_empty());
        lab.go_home();
        lab.begin_at_table(&table);
        assert_eq!(
            (lab.cluster().given(), Deviations::of(lab.cluster())),
            (Some(&table), deviations)
        );
    }
}
