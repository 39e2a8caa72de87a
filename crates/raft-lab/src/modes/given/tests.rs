//! Tests of tables, answers and proofs in the lab.

use super::*;
use crate::Lab;
use crate::actions::replay::what_if;
use crate::actions::rules::{rewrite, set_switch};
use crate::conditions::rule::Rule;
use crate::playback::clock::Speed;
use raft_sim::edits::{Expression, RuleName};
use raft_sim::given::{FIGURE_7, FIGURE_8_C};
use raft_sim::mutants::Mutant;
use raft_sim::{Action, Index, NodeId, Settings};

/// Entry 1 of B is lost only after another leader has come and gone.
const TWO_ROUNDS: &str = "3\n1 4\n1 2 5";

fn lab_with(text: &str) -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::AUTO).unwrap();
    lab.advance_to(Instant(1_000_000));
    lab.change(|parts, modes| modes.given.open(parts, &Table::parse(text).unwrap()));
    lab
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
fn typing_takes_one_branch_and_keeps_the_earlier_run() {
    let mut lab = lab_with("A: 1");
    for table in (1..=FIGURE_7.len()).filter_map(|end| Table::parse(&FIGURE_7[..end]).ok()) {
        lab.change(|parts, modes| modes.given.open(parts, &table));
        assert_eq!(
            (origin(lab.history()), lab.branches().all().len()),
            (Some(&table), 2)
        );
    }
    assert!(!lab.playing() && lab.facts().at_start && lab.modes().given.answers(lab.history()).is_none());
    lab.change(|parts, _| leave(parts));
    assert_eq!((lab.cluster().seed(), lab.now()), (7, Instant(1_000_000)));
    lab.change(|parts, modes| modes.given.open(parts, &Table::parse(FIGURE_7).unwrap()));
    assert_eq!(lab.branches().all().len(), 2);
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
        lab.change(|parts, modes| modes.given.ask(parts, question));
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
        lab.change(|parts, modes| modes.given.ask(parts, Question::Winners));
        lab.prove(proof);
        assert!(lab.modes().given.answers(lab.history()).is_none());
        assert!(watch(&mut lab).last().unwrap().starts_with(result), "{result}");
        for line in lab.narration().story() {
            assert!(
                !["You", "The conditions"].contains(&&*line.content.subject),
                "{line:?}"
            );
        }
        lab.change(|parts, modes| modes.given.back_to_table(parts));
        assert!(lab.modes().given.answers(lab.history()).is_some() && !lab.playing());
        assert_eq!(lab.branches().all().len(), 2);
    }
}

#[test]
fn proof_in_which_the_user_has_acted_claims_nothing_and_is_kept() {
    let mut lab = lab_with(FIGURE_7);
    lab.prove(Proof::Election(NodeId(2)));
    watch(&mut lab);
    lab.act(Action::Restart { node: NodeId(1) });
    assert_eq!(lab.modes().given.result(lab.history()), None);
    lab.change(|parts, modes| modes.given.back_to_table(parts));
    assert_eq!(lab.branches().all().len(), 3);
}

#[test]
fn starting_again_keeps_the_logs_unless_the_number_of_nodes_changes() {
    let mut lab = lab_with(FIGURE_7);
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
        (origin(lab.history()), lab.cluster().running_and_majority().0),
        (None, 6)
    );
}

#[test]
fn story_knows_the_nodes_that_never_started() {
    let mut lab = lab_with(FIGURE_7);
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
        assert!(lab.act(Action::MendAll));
        lab.act_all(lab.cluster().leader().map(|node| Action::Stop { node }));
        lab.advance_to(Instant(3_000_000));
        assert!(lab.cluster().leader().is_some(), "{millis} ms");
    }
}

#[test]
fn stop_and_start_change_an_editable_table_and_keep_the_settings() {
    let node = NodeId(1);
    for text in ["1 1\n1\n1", "S1: - term 3\nS2: 1\nS3: 1"] {
        let mut lab = lab_with(text);
        let table = Table::parse(text).unwrap();
        lab.act(Action::Stop { node });
        assert_eq!(origin(lab.history()), Some(&table));
        lab.change(|parts, modes| modes.given.back_to_table(parts));
        lab.change(|_, modes| modes.given.allow_edits());
        what_if(&mut lab, Rule::PreVote);
        let branches = lab.branches().all().len();
        assert!(lab.act(Action::Stop { node }));
        lab.change(|parts, modes| modes.given.ask(parts, Question::Winners));
        assert_eq!(lab.modes().given.candidates(lab.history())[0].node, NodeId(2));
        assert!(lab.act(Action::Restart { node }));
        assert!(is_at_table(lab.history()) && lab.cluster().settings().pre_vote);
        assert_eq!(
            (origin(lab.history()), lab.branches().all().len()),
            (Some(&table), branches)
        );
    }
}

#[test]
fn elections_of_the_table_are_not_listed_beside_later_ones() {
    let mut lab = lab_with(TWO_ROUNDS);
    lab.change(|parts, modes| modes.given.ask(parts, Question::Winners));
    lab.prove(Proof::Loss(NodeId(2), Index(1)));
    watch(&mut lab);
    assert!(lab.modes().given.candidates(lab.history()).is_empty());
    lab.change(|parts, modes| modes.given.back_to_table(parts));
    assert_eq!(lab.modes().given.candidates(lab.history()).len(), 3);
}

#[test]
fn questions_are_restored_without_leaving_the_run() {
    let mut lab = lab_with(FIGURE_7);
    lab.advance_to(Instant(1_000));
    let (winners, safe) = (Question::Winners, Question::Safe);
    for asked in [&[winners][..], &[safe], &[winners, safe], &[safe, winners], &[]] {
        lab.change(|parts, modes| modes.given.set_questions(&parts.history, asked));
        assert_eq!(
            (lab.modes().given.questions(lab.history()), lab.now()),
            (asked, Instant(1_000))
        );
    }
}

#[test]
fn answer_says_what_it_assumes() {
    let mut lab = lab_with("1 1\n1 1\n1\n1\n1");
    lab.partition(&[NodeId(1), NodeId(2)], None);
    lab.change(|parts, modes| modes.given.ask(parts, Question::Winners));
    assert!(lab.notice().unwrap().text.contains("every link working"));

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
    let why = crate::story::why::Why::of(
        lab.cluster(),
        crate::story::why::Question::Entry(NodeId(1), Index(3)),
    );
    let text = format!("{why:?}");
    assert!(
        text.contains("D and E, without it, cannot win against the more up-to-date logs of A, B and C"),
        "{text}"
    );
    assert!(!text.to_lowercase().contains("not committed"), "{text}");
}

#[test]
fn table_keeps_the_users_raft_and_says_that_its_answers_are_the_papers() {
    let both = "term >= currentTerm and lastLogTerm >= myLastLogTerm and lastLogIndex >= myLastLogIndex";
    let edit = |lab: &mut Lab| rewrite(lab, &Expression::parse(RuleName::Vote, both).unwrap());
    let core = |lab: &mut Lab| set_switch(lab, Mutant::named("vote_checks_log").unwrap(), false);
    let host = |lab: &mut Lab| set_switch(lab, Mutant::named("applied_in_order").unwrap(), false);
    for deviate in [&edit as &dyn Fn(&mut Lab), &core, &host] {
        let mut lab = lab_with("1 1 1 1\n1 1 1 1 stopped\n1 1 2");
        lab.change(|_, modes| modes.given.allow_edits());
        deviate(&mut lab);
        let deviations = Deviations::of(lab.cluster());
        assert!(!deviations.is_empty());
        let ask = |lab: &mut Lab| {
            lab.change(|parts, modes| modes.given.ask(parts, Question::Winners));
            assert!(
                lab.caption().says.starts_with("By the paper’s rules: "),
                "{:?}",
                lab.caption()
            );
            assert_eq!(Deviations::of(lab.cluster()), deviations);
        };
        ask(&mut lab);
        lab.prove(Proof::Election(NodeId(3)));
        assert!(watch(&mut lab).last().unwrap().starts_with("C has won"));
        assert_eq!(lab.notice().unwrap().text, texts::IGNORES_YOUR_RULES.now());
        ask(&mut lab);

        // The way back from a proof also survives an action, and a reload.
        lab.prove(Proof::Election(NodeId(3)));
        lab.advance_to(Instant(5_000));
        assert!(lab.act(Action::Stop { node: NodeId(1) }));
        let saved = crate::saved::SavedRun::read(&lab.to_saved(0, "").unwrap()).unwrap();
        let mut run = Run::open(saved.recording().unwrap()).unwrap();
        run.seek_event(saved.event.unwrap());
        lab.restore(saved, run);
        ask(&mut lab);
        lab.act(Action::Restart { node: NodeId(2) });
        ask(&mut lab);
        let typed = Table::parse("1\n1\n1").unwrap();
        lab.change(|parts, modes| modes.given.edit(parts, &typed));
        lab.advance_to(Instant(500_000));
        ask(&mut lab);

        // An address means the same to everybody.
        lab.change(|parts, modes| modes.given.open(parts, &typed));
        lab.change(|parts, modes| modes.given.ask(parts, Question::Winners));
        assert!(Deviations::of(lab.cluster()).is_empty() && !lab.caption().says.contains("paper"));
    }
}
