//! Tests of `faq` lines: each belongs to the text that answers it.

use raft_lessons::{Caption, Challenge, Chapter};
use raft_sim::story::Language;

const HEAD: &str = "chapter: a\ntitle: A\nsummary: A.\n";
const CHALLENGE: &str = "challenge: a\ntitle: A\ntask: A.\nfaq: Why?\nallowed: stop\ngoal: C leads\npar: 1\n";

fn questions(faq: &[Caption], language: Language) -> Vec<String> {
    faq.iter().map(|question| question.plain(language)).collect()
}

#[test]
fn question_belongs_to_the_caption_of_its_stop_or_else_to_the_summary() {
    let stops = "stop: one\nfaq: Who?\nsay: One.\nFAQ: When?\nfaq de: Wann?\nstop: two\nsay: Two.";
    let chapter = Chapter::parse(&format!("{HEAD}faq: Why?\n{stops}")).unwrap();
    let [one, two] = &chapter.stops[..] else { panic!() };
    assert_eq!(questions(&chapter.faq, Language::English), ["Why?"]);
    assert_eq!(questions(&one.faq, Language::English), ["Who?", "When?"]);
    assert_eq!(questions(&one.faq, Language::German), ["Who?", "Wann?"]);
    assert_eq!(one.predict, None);
    assert_eq!(two.faq, []);
}

#[test]
fn challenge_has_questions_too() {
    let challenge = Challenge::parse(CHALLENGE).unwrap();
    assert_eq!(questions(&challenge.faq, Language::English), ["Why?"]);
}

#[test]
fn wrong_question_is_reported_with_its_line() {
    for (lines, expected) in [
        ("faq:", "line 6: `faq:` has no text"),
        ("faq de: Wer?", "line 6: `faq de` must follow"),
        (
            "faq: Who?\nfaq de: Wer?\nfaq de: Wann?",
            "line 8: `faq de` must follow",
        ),
        ("faq fr: Qui?", "line 6: unknown language"),
    ] {
        let faults = Chapter::parse(&format!("{HEAD}stop: one\nsay: One.\n{lines}")).expect_err(lines);
        assert!(faults.to_string().starts_with(expected), "{faults}");
    }
}
