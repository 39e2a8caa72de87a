//! Opens the step of each stop, and compares it with a list that was checked against the sentences.

use crate::Lab;
use crate::modes::card::tests::cards;
use crate::modes::chapter::tour::{self, TOUR};
use crate::playback::clock::Speed;
use raft_lessons::{CORE_CHAPTERS, Chapter, Progress, autoplay};
use raft_sim::{Action, Direction, Instant, NodeId, Settings};

/// Each stop that is about a decision, and how the caption of that step begins. Stops that are not listed have none.
const OF_CHAPTERS: &str = "
    leader/votes            C votes for B
    leader/elected          B becomes leader
    write/commit            A commits x=5
    write/promise           A commits x=5
    write/answer            A commits x=5
    write/spread            C commits x=5
    elections/again         C votes for B in term 2
    elections/survives      B commits
    elections/back          A enters term 2
    elections/tie           A refuses C
    elections/chance        A becomes leader
    elections/stop-leader   B becomes leader
    partition/other-side    C becomes leader
    partition/majority      C commits x=2
    partition/heal          A steps down
    partition/one-truth     A replaces x=1 with C's x=2
    repair/question         C refuses
    repair/refuse           C refuses
    repair/step-back        A tries C again
    repair/replace          C replaces
    repair/match-index      A learns
    safety/compare          B refuses C
    safety/rule             B refuses C
    safety/up-to-date       B refuses C
    safety/timer            B refuses C
    safety/winner           B becomes leader
    figure-8/returns        B votes for A in term 3
    figure-8/majority       A cannot commit
    figure-8/rival-returns  B refuses C
    figure-8/overwritten    B votes for C in term 4
    figure-8/replaced       B replaces y=1 with C's y=2
    figure-8/own-term       C cannot commit
    figure-8/no-op          C commits
    figure-8/safe           C commits";

/// The same for the last two stops of each card.
const OF_CARDS: &str = "
    double-vote/result            B becomes leader of term 1
    double-vote/rule-on           C refuses B's vote request
    half-is-enough/result         C becomes leader of term 1
    half-is-enough/rule-on        A counts a yes from B
    equal-timeouts/result         B refuses C's vote request
    equal-timeouts/rule-on        A becomes leader of term 1
    stale-candidate/result        B votes for C in term 2
    stale-candidate/rule-on       B refuses C's vote request
    longest-log/result            C votes for A in term 3
    longest-log/rule-on           C refuses A's vote request
    no-pre-vote/result            A steps down
    no-pre-vote/rule-on           C starts a pre-vote for term 2
    cleared-vote/result           C votes for B in term 1
    cleared-vote/rule-on          C refuses B's vote request
    early-apply/result            A replaces x=6 with B's entry 3
    early-apply/rule-on           A replaces x=6 with B's entry 3
    kept-conflict/result          A commits entries 2 to 3
    kept-conflict/rule-on         A replaces entries 2 to 3 with B's
    no-previous/result            A steps down and stores entry 3
    no-previous/rule-on           A steps down and refuses an append from C
    commit-unverified/result      A commits entries 2 to 3
    commit-unverified/rule-on     A replaces entries 2 to 3 with B's
    no-start-entry/result         B cannot commit entry 1 yet
    no-start-entry/rule-on        B commits entries 2 to 3
    confirms-too-much/result      C commits entries 1 to 3
    confirms-too-much/rule-on     A refuses C's vote request
    figure-8/result               B votes for C in term 4
    figure-8/rule-on              A cannot commit entry 2 yet
    late-vote/result              A becomes leader of term 2
    late-vote/rule-on             A ignores a vote reply from B
    old-leader/result             C replaces entries 2 to 3 with A's y=1
    old-leader/rule-on            C refuses A as leader
    cut-too-much/result           B removes entry 3
    cut-too-much/rule-on          B receives an entry from A
    late-confirmation/result      D commits entries 3 to 4
    late-confirmation/rule-on     A ignores an append reply from B
    forgotten-vote/result         C votes for B in term 1
    forgotten-vote/rule-on        C refuses B's vote request
    wiped-disk/result             B votes for C in term 2
    wiped-disk/rule-on            B refuses C's vote request
    reply-too-early/result        B votes for C in term 2
    reply-too-early/rule-on       B stores x=5
    stale-read/result             A accepts the read
    stale-read/rule-on            A accepts the read
    retry-twice/result            B commits x+1
    lease-and-drift/result        A accepts the read
    lease-and-drift/rule-on       A accepts the read
    old-snapshot/result           C replaces its state with the leader's snapshot up to entry 2
    snapshot-drops-tail/result    C replaces its state with the leader's snapshot up to entry 2
    snapshot-drops-tail/rule-on   C refuses B's vote request
    removed-node/result           A steps down and refuses C's vote request
    removed-node/rule-on          A ignores C's vote request
    no-joint/result               B becomes leader of term 2
    no-joint/rule-on              B commits entry 2
    one-majority/result           C becomes leader of term 2
    one-majority/rule-on          C counts a yes from D
    single-server-bug/result      A becomes leader of term 3
    single-server-bug/rule-on     A becomes leader of term 3";

fn lab() -> Lab {
    Lab::new(Settings::plain(), 7, Speed::AUTO).unwrap()
}

fn at(address: &str) -> Lab {
    let mut lab = lab();
    let (name, stop) = address.split_once('/').unwrap();
    begin(&mut lab, name, stop);
    lab
}

fn begin(lab: &mut Lab, name: &str, stop: &str) {
    let (number, stop) = tour::find(name, Some(stop)).unwrap();
    lab.begin_chapter(tour::chapter(number).unwrap(), Some(number), stop);
}

fn finish_stop(lab: &mut Lab) {
    if lab.lesson_position().unwrap().progress == Progress::Tries {
        lab.show_solution();
    }
    if lab.lesson_position().unwrap().progress != Progress::Done {
        lab.go_on();
    }
}

/// Returns the caption of the step that the button opens.
fn open_step(lab: &mut Lab) -> Option<String> {
    let (decision, now) = (lab.lesson_position().unwrap().decision, lab.now());
    lab.look_at_step();
    assert!(!lab.is_in_lesson() && !lab.playing());
    let step = lab.shown_step();
    assert_eq!(
        step.and_then(|step| step.marks.node),
        decision.map(|decision| decision.node)
    );
    assert!(step.is_some() || lab.now() == now);
    step.map(|step| step.caption.says.clone())
}

/// Opens the step as the stop begins and when it has ended. Returns how that differs from the list.
fn difference(list: &str, name: &str, begin: &dyn Fn(&mut Lab)) -> Option<String> {
    let mut rows = list.lines().filter_map(|row| row.trim().split_once(' '));
    let expected = rows.find(|row| row.0 == name).map(|row| row.1.trim());
    let [mut early, mut late] = [lab(), lab()];
    begin(&mut early);
    begin(&mut late);
    finish_stop(&mut late);
    let stop = early.modes().chapter().unwrap().guide().stop();
    let is_open = stop.predict.is_some() || stop.exercise.is_some();

    let (early, late) = (open_step(&mut early), open_step(&mut late));
    assert_eq!(early, late.clone().filter(|_| !is_open), "{name}");
    let is_right = match (expected, &late) {
        (Some(expected), Some(says)) => says.starts_with(expected),
        (expected, says) => expected.is_none() && says.is_none(),
    };
    (!is_right).then(|| format!("{name}: {late:?}, not {expected:?}"))
}

#[test]
fn stops_of_the_core_chapters_open_the_listed_steps() {
    let mut differences = Vec::new();
    for number in 0..CORE_CHAPTERS {
        let chapter = tour::chapter(number).unwrap();
        for (index, stop) in chapter.stops.iter().enumerate() {
            let name = format!("{}/{}", chapter.name, stop.name);
            differences.extend(difference(OF_CHAPTERS, &name, &|lab| {
                lab.begin_chapter(chapter.clone(), Some(number), index);
            }));
        }
    }
    assert!(differences.is_empty(), "{differences:#?}");
}

#[test]
fn steps_of_the_core_chapters_have_no_note_on_an_extension() {
    for address in OF_CHAPTERS
        .lines()
        .filter_map(|row| row.split_whitespace().next())
    {
        let mut lab = at(address);
        finish_stop(&mut lab);
        lab.look_at_step();
        let step = lab.shown_step().unwrap();
        assert!(
            lab.cluster().is_figure_2_only() && !step.has_extension,
            "{address}"
        );
        // The last chapter's no-op is explained, and a commit lists its copies.
        let differs = |note: &&String| {
            ["Our ", "Here,", "extension"]
                .iter()
                .any(|word| note.contains(word))
        };
        assert_eq!(step.notes.iter().find(differs), None, "{address}");
    }
}

#[test]
fn results_of_the_cards_open_the_listed_steps() {
    let mut differences = Vec::new();
    for card in cards() {
        for stop in ["result", "rule-on"] {
            differences.extend(difference(OF_CARDS, &format!("{}/{stop}", card.name), &|lab| {
                lab.begin_card(card.clone(), card.step(stop).unwrap());
            }));
        }
    }
    assert!(differences.is_empty(), "{differences:#?}");
}

#[test]
fn stepping_on_shows_what_the_lesson_shows() {
    let mut compared = 0;
    let mut compare = |name: String, begin: &dyn Fn(&mut Lab)| {
        let [mut lesson, mut look] = [lab(), lab()];
        for lab in [&mut lesson, &mut look] {
            begin(lab);
            finish_stop(lab);
        }
        if open_step(&mut look).is_some() {
            while look.event() < lesson.event() {
                look.step();
            }
            assert_eq!(
                look.cluster().fingerprint(),
                lesson.cluster().fingerprint(),
                "{name}"
            );
            compared += 1;
        }
    };
    for number in 0..TOUR.len() {
        let chapter = tour::chapter(number).unwrap();
        for (index, stop) in chapter.stops.iter().enumerate() {
            compare(format!("{}/{}", chapter.name, stop.name), &|lab| {
                lab.begin_chapter(chapter.clone(), Some(number), index);
            });
        }
    }
    for card in cards() {
        for name in ["result", "rule-on"] {
            compare(format!("{}/{name}", card.name), &|lab| {
                lab.begin_card(card.clone(), card.step(name).unwrap());
            });
        }
    }
    assert!(compared > 90, "{compared}");
}

#[test]
fn stop_opens_the_step_that_it_names_or_waits_for_whatever_it_says() {
    let text = |lines: &str| {
        format!(
            "chapter: own\ntitle: Own\nsummary: Own.\nstop: one\nsay: D refuses.\ndo: time out B\n{lines}"
        )
    };
    let step_of = |lines: &str| {
        let mut lab = lab();
        lab.begin_chapter(Chapter::parse(&text(lines)).unwrap(), None, 0);
        open_step(&mut lab).unwrap_or_default()
    };
    assert!(step_of("wait: C votes").starts_with("C votes"));
    assert!(step_of("wait: all agree\nstep: A votes because B campaigns").starts_with("A votes"));
    assert!(step_of("wait: all agree\nstop: two\nsay: On.").is_empty());
    for (line, fault) in [
        ("step: D refuses a vote", "no node has taken"),
        ("step: B leads", "one event"),
    ] {
        let faults = autoplay::check(&text(&format!("wait: all agree\n{line}"))).unwrap_err();
        assert!(faults.to_string().contains(fault), "{faults}");
    }
}

#[test]
fn run_of_a_step_enters_the_lab_only_if_the_user_acts_in_it() {
    const STOP: Action = Action::Stop { node: NodeId(2) };
    let mut lab = lab();
    lab.advance_to(Instant(1_000_000));
    lab.act(STOP);
    let own = lab.to_saved(1, "");
    for _ in 0..3 {
        begin(&mut lab, "repair", "refuse");
        lab.look_at_step();
        lab.take_step(Direction::Forth);
        assert_eq!(lab.branches().all().len(), 1);
    }
    lab.go_home();
    assert_eq!(lab.to_saved(1, ""), own);

    begin(&mut lab, "repair", "step-back");
    lab.look_at_step();
    lab.take_step(Direction::Back);
    assert!(lab.act(STOP));
    lab.go_home();
    assert_eq!((lab.branches().all().len(), lab.cluster().nodes()), (2, 3));
}

#[test]
fn question_has_its_step_only_once_the_run_has_answered_it() {
    let mut lab = at("repair/question");
    lab.guess(1);
    assert_eq!(lab.lesson_position().unwrap().decision, None);
    lab.go_on();
    assert!(lab.lesson_position().unwrap().decision.is_some());
    lab.try_again();
    assert_eq!(lab.lesson_position().unwrap().decision, None);
}
