//! Tests that the parser reports all faults of a lesson at once, each with its line and a correction.

use raft_lessons::{Challenge, Chapter, Lesson, Opened, autoplay};

const INVALID_LESSON: &str = include_str!("../wrong.txt");

#[test]
fn all_errors_in_a_lesson_are_reported_with_their_line_numbers() {
    let faults = Chapter::parse(INVALID_LESSON).expect_err("it is wrong");
    let report = faults.to_string();
    let expected = [
        "line 1: \"Wrong Name\" cannot name a chapter: use lowercase letters, digits and `-`",
        "line 1: a line is missing: `summary: What it shows.`",
        "line 2: `title:` has no text",
        "line 3: a cluster has 1 to 11 nodes, not \"12\"",
        "line 4: \"pre-vote maybe\" must end with `on` or `off`",
        "line 5: \"many\" is not a seed",
        "line 6: unknown line \"weather\"",
        "line 8: stop \"first\" has no caption: add a line `say: ...`",
        "line 10: unknown condition \"leader is ellected\". Did you mean `leader is elected`?",
        "line 11: cannot look at \"sky\": write nodes, `link A B`, `client`, `logs`, `timers`",
        "line 12: cannot zoom to \"logs\": write nodes, `link A B` or `client`",
        "line 14: another stop is already named \"first\"",
        "line 15: this text has 32 words, but at most 30 are allowed",
        "line 16: a node is missing: write `A`, `leader`, `follower 2` or a name from `call`",
        "line 17: ",
        "line 18: unknown node \"nobody\"",
        "line 19: unknown condition \"B sneezes\": examples are `B is elected`",
        "line 22: \"something\" is not in the glossary",
        "line 23: `try` needs a `show` that does it",
        "line 23: `try` needs an `until` that says when it is done",
        "line 28: a question needs at least two `answer` lines",
        "line 29: `answer` needs the condition that makes it right",
        "line 30: \"what is this\" has no colon: a line is `key: value`",
        "line 32: `done` is shown when the `wait` is over: add a `wait`",
        "line 36: a stop with `try` must show all nodes: delete its `zoom`",
    ];
    for line in expected {
        assert!(report.contains(line), "{line}\nis missing in:\n{report}");
    }
}

#[test]
fn errors_in_a_challenge_header_are_reported_with_line_numbers() {
    let faults =
        Challenge::parse("challenge: Wrong Name\ntitle: A title\nchapter: another").expect_err("it is wrong");
    let report = faults.to_string();
    let expected = [
        "line 1: \"Wrong Name\" cannot name a challenge: use lowercase letters, digits and `-`",
        "line 1: a line is missing: `task: Make C the leader.`",
        "line 3: unknown line \"chapter\"",
    ];
    for line in expected {
        assert!(report.contains(line), "{line}\nis missing in:\n{report}");
    }
    let nameless = Challenge::parse("task: Make C the leader.").expect_err("it has no name");
    let missing = "a line is missing: `challenge: my-challenge`";
    assert!(nameless.to_string().contains(missing), "{nameless}");
}

#[test]
fn misspelt_words_in_a_lesson_get_a_suggestion() {
    let head = "chapter: typos\ntitle: T\nsummary: S\nnodes: 3\n\nstop: one\nsay: One.\n";
    for (line, meant) in [
        ("wiat: is elected", "wait"),
        ("say de: Ein [leeder].", "leader"),
        ("do: stpo leader", "stop leader"),
        ("do: tiem out B", "time out B"),
        ("do: stop laeder", "leader"),
        ("wait: leader is ellected", "leader is elected"),
        ("wait: laeder is elected", "leader"),
        ("wait: client is anwsered x2", "client is answered x2"),
        ("wait: al agree", "all agree"),
        ("look: votse", "votes"),
    ] {
        let faults = Chapter::parse(&format!("{head}{line}\n")).expect_err("a word is misspelt");
        let report = faults.to_string();
        assert!(
            report.starts_with("line 8: ") && report.ends_with(&format!(". Did you mean `{meant}`?")),
            "{line}: {report}"
        );
    }
    let faults =
        Chapter::parse(&head.replace("nodes: 3", "cluster: pre-vot on")).expect_err("it is misspelt");
    assert_eq!(
        faults.to_string(),
        "line 4: unknown setting \"pre-vot on\". Did you mean `pre-vote on`?"
    );
}

/// Parsing the chapter does not find this fault, but playing it does.
#[test]
fn lesson_that_waits_for_an_impossible_event_is_reported() {
    let text = "chapter: stuck\ntitle: Stuck\nsummary: Nothing.\nnodes: 3\n\nstop: cut\nsay: All is cut.\ndo: cut A B\ndo: cut A C\ndo: cut B C\nwait: \
                is elected\n\nstop: after\nsay: Nobody comes here.\n";
    let faults = autoplay::check(text).expect_err("no node can be elected");
    assert_eq!(
        faults.to_string(),
        "line 6: stop \"cut\" waits for \"is elected\", but that does not happen within 30000 ms"
    );
}

#[test]
fn lesson_that_waits_for_something_already_true_is_reported() {
    let text = "chapter: idle\ntitle: Idle\nsummary: Nothing.\n\nstop: now\nsay: Now.\nwait: no leader\n";
    let faults = autoplay::check(text).expect_err("it is so already");
    assert!(
        faults
            .to_string()
            .contains("line 5: stop \"now\" waits for something that is already true"),
        "{faults}"
    );
}

#[test]
fn lesson_that_shows_a_missing_node_is_reported() {
    let text = "chapter: idle\ntitle: Idle\nsummary: Nothing.\nnodes: 3\n\nstop: now\nsay: Now.\nwait: is elected\nlook: follower 4 leader\n";
    let faults = autoplay::check(text).expect_err("there are three nodes");
    assert_eq!(
        faults.to_string(),
        "line 6: stop \"now\" shows follower 4, but there is no such node"
    );
}

#[test]
fn parsing_any_text_as_a_lesson_never_panics() {
    let words = [
        "stop: a", "say: b", "do: ", "cut A B", "wait: ", "x3", "leader", "members", "[", "|", "answer: ",
        "\t", "#", ":", "0x", "1/0",
    ];
    let mut state = 7_u64;
    for _ in 0..sweep::cases(20_000) {
        let mut text = String::new();
        for _ in 0..12 {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            text.push_str(words[(state >> 33) as usize % words.len()]);
            text.push(if state & 0x100 == 0 { '\n' } else { ' ' });
        }
        let _ = Chapter::parse(&text);
    }
}

#[test]
fn lesson_file_above_the_size_limit_is_refused() {
    let faults = Chapter::parse(&"#".repeat(70_000)).expect_err("too large");
    assert!(faults.to_string().contains("at most 65536"), "{faults}");
}

/// When a user saves moments of a run as a lesson, the page writes the recording of the run into the lesson.
#[test]
fn chapter_can_replay_a_recorded_run() {
    use raft_sim::{Action, EventId, Instant, Run, Settings, link::Link};
    let mut run = Run::new(Settings::plain(), 7).unwrap();
    run.advance_to(Instant(400_000));
    let leader = run.cluster().leader().unwrap();
    run.act(Action::AddNode).unwrap();
    run.act(Action::Stop { node: leader }).unwrap();
    let stopped = run.cluster().journal().end().0 - 1;
    run.advance_to(Instant(1_500_000));
    let link = Link {
        recording: run.recording(),
        event: Some(EventId(stopped)),
    };
    let text = format!(
        "chapter: kept\ntitle: Kept\nsummary: A kept run.\nRun: {}\n\nstop: one\nsay: The leader stops.\nwait: event {stopped}\n\nstop: two\nsay: Another one follows.\nlook: F\nwait: is elected\n",
        link.to_fragment().unwrap()
    );
    let chapter = autoplay::check(&text).unwrap();
    let played = autoplay::play(&chapter, 99).unwrap();
    assert_eq!(
        played.stops[0],
        Instant(400_000),
        "the seed is that of the recording"
    );
    assert!(played.run.cluster().leader().is_some_and(|now| now != leader));
    let faults = autoplay::check(&text.replace("run=", "run=!")).unwrap_err();
    assert!(faults.to_string().contains("line 4"), "{faults}");
}

#[test]
fn count_without_a_node_counts_nodes_and_its_error_says_so() {
    let check = |wait: &str| {
        let head =
            "chapter: alone\ntitle: T\nsummary: S\nnodes: 3\nstop: one\nsay: One.\ndo: stop B\ndo: stop C";
        autoplay::check(&format!("{head}\nwait: {wait}\n")).map_err(|faults| faults.to_string())
    };
    let report = check("no leader and campaigns x3").unwrap_err();
    let hint = "`campaigns x3` needs 3 different nodes; to count at one node, name it: `A campaigns x3`";
    assert!(report.ends_with(hint), "{report}");
    check("A campaigns x3").unwrap();
    for wait in ["B campaigns x3", "client is answered x2"] {
        assert!(check(wait).unwrap_err().ends_with("30000 ms"), "{wait}");
    }
}

#[test]
fn mistake_in_the_first_key_is_reported_with_its_line() {
    let chapter = "title: T\nsummary: S\nstop: one\nsay: One.";
    let challenge = "title: T\ntask: T\nallowed: stop\ngoal: stops\npar: 1\nsolve: stop A";
    for (first, rest, says) in [
        (
            "chaptr: a",
            "",
            "line 2: unknown line \"chaptr\". Did you mean `chapter`?",
        ),
        (
            "chalenge: a",
            challenge,
            "line 2: unknown line \"chalenge\". Did you mean `challenge`?",
        ),
        ("lesson: a", chapter, "line 2: unknown line \"lesson\""),
        ("challenge a", challenge, "line 2: \"challenge a\" has no colon"),
    ] {
        let text = format!("# Monday: Raft\n{first}\n{rest}\n");
        assert_eq!(
            Opened::read(text.as_bytes()).unwrap(),
            Opened::Lesson(text.clone())
        );
        let report = Lesson::check(&text).unwrap_err().to_string();
        assert!(report.starts_with(says), "{report}");
    }
}
