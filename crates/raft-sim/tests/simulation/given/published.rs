//! Tables whose answers are known.
//!
//! The quiz is the Raft quiz in the appendix "User study materials" of Diego Ongaro's dissertation (2014).

use super::{proofs, table};
use raft_sim::given::{self, Table};
use raft_sim::{Index, letter};

fn assert_answers(text: &str, can_win: &str, last_safe: u64) {
    let table = table(text);
    let winners = given::candidates(&table)
        .into_iter()
        .filter(|candidate| candidate.can_win);
    assert_eq!(
        winners
            .map(|winner| letter(winner.node).to_string())
            .collect::<String>(),
        can_win
    );
    assert_eq!(given::last_safe(&table), Index(last_safe));
    proofs::check_elections(&table);
    proofs::check_losses(&table, 1);
}

fn assert_impossible(text: &str, cause: &str, cells: &[(usize, usize)]) {
    let error = Table::parse(text).unwrap_err();
    assert!(
        error.section().is_some() && error.to_string().contains(cause),
        "{error}"
    );
    assert_eq!(error.cells(), cells);
}

#[test]
fn figures_7_and_8_have_their_known_answers() {
    assert_answers(given::FIGURE_7, "BDE", 9);
    assert_answers(given::FIGURE_8_C, "ABCE", 1);
    assert_answers(given::FIGURE_8_E, "ABC", 3);
}

#[test]
fn entry_of_all_present_winners_is_unsafe_if_one_can_set_another_back() {
    assert_answers("3\n1 4\n1 2 5", "BC", 0);
    assert_answers("3\n1 4\n1 5", "BC", 1);
}

#[test]
fn entry_is_unsafe_if_a_leader_can_return_thanks_to_its_own_entry() {
    assert_answers("1 2 6\n1 2 5\n4\n1 7", "AD", 0);
}

#[test]
fn single_logs_are_judged_as_in_question_1_of_the_quiz() {
    assert_impossible("1 1 3 2 2", "falls at entry 4", &[(0, 2), (0, 3)]);
    table("1 1 2 2 2 3");
    table("1 1 3 3 5");
    assert_impossible("1 1 - 2 2 2 2", "entry 3 is missing", &[]);
}

#[test]
fn two_entries_are_safe_in_question_2_of_the_quiz() {
    let text =
        "log index 1 2 3 4 5 6 7 8\nleader for term 4: 1 1 2 2 2 2 4\n1 1 1 3\n1 1 2 2 2\n1\n1 1 2 2 2 2";
    assert_answers(text, "ABE", 2);
}

#[test]
fn followers_are_judged_as_in_question_3_of_the_quiz() {
    let with = |follower| format!("leader 1 1 3 3 3 5 term 7\n{follower}");
    assert_impossible(
        &with("(a) 1 1 2 2 3"),
        "Log Matching",
        &[(0, 2), (0, 4), (1, 2), (1, 4)],
    );
    assert_impossible(
        &with("(b) 1 1 2 2 4 5"),
        "Log Matching",
        &[(0, 2), (0, 5), (1, 2), (1, 5)],
    );
    table(&with("(c) 1 1 6 6 6 6 6"));
    assert_impossible(&with("(d) 1 1 3 3 2 2"), "falls at entry 5", &[(1, 3), (1, 4)]);
    table(&with("(e) 1 1 1 1 1 1"));
}

#[test]
fn term_needs_one_leader_that_a_majority_elected() {
    assert_impossible("1 2\n1 1 2", "term 2 begins at two", &[(0, 1), (1, 2)]);
    assert_impossible("1 2\n1 term 1\n1 term 1", "a majority", &[(0, 1)]);
    assert_impossible("1 2 term 1", "at least in that term", &[(0, 1)]);
}
