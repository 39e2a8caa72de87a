//! Tests of addresses, entries and stored runs, in a browser of their own.

mod browser;
mod damage;
mod kept;
mod walk;

use super::layout::Overlay;
use super::*;
use crate::modes::place::LogsPlace;
use browser::Tab;
use raft_sim::given::{FIGURE_7, Table};
use raft_sim::link::Link;
use raft_sim::{Action, Instant, NodeId, Observed};

#[test]
fn addresses_open_their_place() {
    for (typed, address, section) in [
        ("", "opening", Section::Lab),
        ("lab", "", Section::Lab),
        ("Labor", "", Section::Lab),
        ("tour", "tour/agree/one", Section::Tour),
        ("tour/leader/votes", "tour/leader/votes", Section::Tour),
        ("Break%20Raft", "gallery", Section::Cards),
        ("raft-knacken", "gallery", Section::Cards),
        (
            "gallery/wiped-disk/commit",
            "gallery/wiped-disk/commit",
            Section::Cards,
        ),
        ("chapters", "chapters", Section::Tour),
        ("challenges", "challenges", Section::Challenge),
        ("challenge/elect-c", "challenge/elect-c", Section::Challenge),
        ("practice/2a/vote", "practice/2a/vote", Section::Challenge),
        (
            "logs/A&B:1,1/C:1&history",
            "logs/A%26B:1,1/C:1&history",
            Section::Logs,
        ),
        ("rules/vote", "", Section::Lab),
        ("glossary/majority", "", Section::Lab),
    ] {
        let tab = Tab::open("", typed);
        let found = (
            tab.address(),
            tab.visit.section(),
            tab.visit.lab.notice(),
            tab.entries(),
        );
        assert_eq!(found, (address.to_owned(), section, None, 1), "{typed}");
    }
}

#[test]
fn link_to_a_step_opens_that_step_and_other_links_open_the_story() {
    let mut tab = Tab::open("", "lab");
    let mut links = Vec::new();
    for _ in 0..30 {
        tab.change(|visit| visit.lab.take_step(raft_sim::Direction::Forth));
        let link = tab.visit.link(share::Subject::Run).unwrap();
        links.push((link, tab.visit.lab.shown_step().cloned()));
    }
    for (link, step) in &links {
        assert!(step.is_some());
        assert_eq!(Tab::open("", link).visit.lab.shown_step(), step.as_ref());
        tab.type_address(link);
        assert_eq!(tab.visit.lab.shown_step(), step.as_ref());
        let plain = link.strip_suffix("&step").unwrap();
        assert_eq!(Tab::open("", plain).visit.lab.shown_step(), None);
    }
}

#[test]
fn step_of_a_sentence_survives_back_forward_a_reload_and_a_link() {
    let mut tab = Tab::open("", "tour/repair/refuse");
    tab.change(Visit::open_step);
    let step = tab.visit.lab.shown_step().cloned();
    assert!(step.as_ref().unwrap().caption.says.starts_with("C refuses"));
    let link = tab.visit.link(share::Subject::Run).unwrap();
    assert_eq!(Tab::open("", &link).visit.lab.shown_step(), step.as_ref());

    tab.travel(-1);
    assert!(tab.visit.lab.is_in_chapter());
    tab.travel(1);
    assert_eq!(tab.visit.lab.shown_step(), step.as_ref());
    tab.change(|visit| visit.lab.take_step(raft_sim::Direction::Forth));
    let next = tab.visit.lab.shown_step().cloned();
    tab.reload();
    assert_eq!(tab.visit.lab.shown_step(), next.as_ref());
    assert_eq!(
        tab.visit.lab.notice().unwrap().offers,
        [crate::narration::notices::Offer::BackToLesson]
    );
    tab.change(Visit::return_to_lesson);
    assert!(tab.visit.lab.is_in_chapter() && tab.visit.lab.notice().is_none());
    assert_eq!(tab.address(), "tour/repair/refuse");
    tab.change(|visit| visit.open(Section::Lab));
    assert!(default_run::is_of(tab.visit.lab.cluster()));
}

#[test]
fn hit_of_the_search_is_no_progress_in_the_tour() {
    let mut tab = Tab::open("", "tour/leader/only-one");
    tab.change(|visit| visit.open(Route::parse("tour/write/commit").unwrap()));
    let last = tab.visit.last_step();
    tab.change(|visit| visit.look_up(Route::parse("tour/safety/winner").unwrap()));
    assert_eq!(tab.visit.last_step(), last);
    let finished = ["leader", "write", "safety"].map(|name| has_finished(name, &*tab.visit.host()));
    assert_eq!(finished, [true, false, false]);
}

#[test]
fn saved_file_opens_with_its_note_and_its_step() {
    let mut tab = Tab::open("", "tour/repair/refuse");
    tab.change(Visit::open_step);
    let saved = raft_sim::Saved {
        note: "Look at C.".to_owned(),
        shows_step: true,
        ..raft_sim::Saved::new(tab.visit.lab.recording(), tab.visit.lab.event())
    };
    let mut other = Tab::open("", "lab");
    other.change(|visit| visit.open_saved(raft_sim::Saved::from_json(&saved.to_json()).unwrap()));
    assert_eq!(other.visit.lab.history().note(), "Look at C.");
    assert_eq!(other.visit.lab.shown_step(), tab.visit.lab.shown_step());
    let stored = other.visit.lab.to_saved(0, "").unwrap();
    assert!(
        !stored.contains("Look at C."),
        "a reload would make it the user's own"
    );
    other.change(|visit| visit.runs.reseed(&mut visit.lab));
    assert_eq!(other.visit.lab.history().note(), "");
}

#[test]
fn own_note_survives_a_reload_and_an_action_in_the_plain_run_and_in_that_of_a_link() {
    let mut run = Run::new(raft_sim::Settings::plain(), 7).unwrap();
    run.act(Action::Stop { node: NodeId(1) }).unwrap();
    let link = Link {
        recording: run.recording(),
        event: None,
    };
    let link = link.to_fragment_with("Look at C.").unwrap();
    for (address, note) in [("lab", ""), (&link, "Look at C.")] {
        let mut tab = Tab::open("", address);
        assert_eq!(tab.visit.lab.history().note(), note);
        tab.change(|visit| {
            (visit.lab).change(|parts, _| parts.history.set_note("Look at E.".to_owned()));
            visit.runs.annotated(&mut visit.lab);
        });
        tab.reload();
        assert_eq!(tab.visit.lab.history().note(), "Look at E.", "{address}");
        tab.change(|visit| {
            visit.lab.act(Action::Stop { node: NodeId(5) });
            visit.runs.changed(&mut visit.lab);
        });
        assert_eq!(tab.visit.lab.history().note(), "Look at E.", "{address}");
    }
}

#[test]
fn link_copied_between_two_events_opens_at_its_instant() {
    let mut tab = Tab::open("", "lab");
    tab.change(|visit| {
        visit.lab.act(Action::Stop { node: NodeId(5) });
        visit.lab.advance_to(Instant(2_000_000));
        visit.lab.seek(Instant(1_234_567));
        visit.lab.play(false);
        visit.runs.changed(&mut visit.lab);
    });
    let moment = |tab: &Tab| (tab.visit.lab.now(), tab.visit.lab.event());
    let copied = moment(&tab);
    let link = tab.visit.link(share::Subject::Run).unwrap();
    assert_eq!(moment(&Tab::open("", &link)), copied);

    tab.change(|visit| visit.lab.seek(Instant(500_000)));
    tab.type_address(&link);
    assert_eq!(moment(&tab), copied, "in a tab that has the run");

    let (without_instant, _) = link.split_once(Link::AT).unwrap();
    let earlier = moment(&Tab::open("", without_instant));
    assert!(earlier.0 < copied.0 && earlier.1 == copied.1);
    for (micros, expected) in [
        ("1", earlier.0),
        ("soon", earlier.0),
        ("99000000000", Instant(2_000_000)),
    ] {
        let edited = Tab::open("", &[without_instant, Link::AT, micros].concat());
        assert_eq!(edited.visit.lab.now(), expected, "{micros}");
    }
}

#[test]
fn reload_keeps_the_step_and_the_note() {
    let mut tab = Tab::open("", "lab");
    tab.change(|visit| {
        visit.lab.act(Action::Stop { node: NodeId(5) });
        visit.runs.changed(&mut visit.lab);
        (0..5).for_each(|_| visit.lab.take_step(raft_sim::Direction::Forth));
        visit
            .lab
            .change(|parts, _| parts.history.set_note("Look at E.".to_owned()));
    });
    let step = tab.visit.lab.shown_step().cloned();
    tab.reload();
    assert!(step.is_some() && tab.visit.lab.shown_step() == step.as_ref());
    assert_eq!(tab.visit.lab.history().note(), "Look at E.");
}

#[test]
fn address_of_each_word_opens_the_glossary_at_it() {
    for word in raft_lessons::GLOSSARY.iter().map(|word| word.name) {
        let tab = Tab::open("", &format!("glossary/{}", word.replace(' ', "%20")));
        assert_eq!(tab.visit.layout.overlay, Some(Overlay::Glossary(Some(word))));
    }
}

#[test]
fn unknown_address_is_reported_and_the_lab_plays() {
    for typed in [
        "xyz",
        "tour/xyz",
        "challenge/xyz",
        "practice/xyz",
        "rules/xyz",
        "run=xyz",
        "lesson=xyz",
    ] {
        let tab = Tab::open("", typed);
        let lab = &tab.visit.lab;
        assert!(
            lab.notice().is_some_and(|notice| notice.is_error) && lab.playing(),
            "{typed}"
        );
        assert!(tab.visit.is_ready() && tab.address().is_empty(), "{typed}");
    }
}

#[test]
fn bare_logs_has_figure_7_and_later_the_last_table() {
    let mut tab = Tab::open("", "tour");
    tab.type_address("logs");
    assert_eq!(
        tab.visit.lab.cluster().given(),
        Table::parse(FIGURE_7).ok().as_ref()
    );
    tab.change(|visit| {
        _ = visit
            .lab
            .change_logs(|logs, parts| logs.set_text(parts, "1 2\n1".to_owned()));
    });
    tab.visit_again("", "logs");
    assert_eq!(tab.address(), "logs/1,2/1");
}

#[test]
fn address_of_logs_is_read_as_it_was_written() {
    for fragment in [
        "logs",
        "logs/1/1&safe&winners&loss=2,1",
        "logs/1&winners&election=1",
        "logs/1&watch",
    ] {
        assert_eq!(
            Place::Logs(LogsPlace::parse(fragment).unwrap()).fragment(),
            fragment
        );
    }
}

#[test]
fn damaged_entry_opens_without_a_panic() {
    let mut tab = Tab::open("", "challenge/two-leaders");
    tab.change(|visit| visit.lab.toggle_link(NodeId(2), NodeId(3)));
    let state = tab.state();
    for end in sweep::sample(0..state.len()) {
        for damaged in [
            state[..end].to_owned(),
            format!("{}x{}", &state[..end], &state[end + 1..]),
        ] {
            tab.set_state(&damaged);
            tab.reload();
            assert!(tab.visit.is_ready());
        }
    }
}

#[test]
fn last_visits_run_outlasts_a_visit_that_begins_in_a_lesson() {
    let mut tab = Tab::open("?seed=2a", "");
    tab.change(|visit| visit.lab.advance_to(Instant(1_000_000)));
    tab.change(|visit| _ = visit.lab.act(Action::Stop { node: NodeId(2) }));
    let recording = tab.visit.lab.recording();
    for _ in 0..2 {
        tab.visit_again("", "tour/leader/votes");
        tab.type_address("gallery/figure-8");
    }
    tab.change(|visit| visit.runs.take_over(&mut visit.lab));
    tab.visit_again("", "");
    tab.change(|visit| visit.lab.switch_back());
    assert_eq!(tab.visit.lab.recording(), recording);
}

/// Returns a tab that has just restored a run.
fn restoring_tab() -> Tab {
    let mut tab = Tab::open("", "lab");
    tab.change(|visit| assert!(visit.lab.act(Action::Stop { node: NodeId(2) })));
    tab.hang(60_000);
    tab.visit_again("", "");
    tab
}

#[test]
fn second_tab_restores_the_run_that_the_first_has_just_restored() {
    let second = restoring_tab().another();
    assert_eq!(second.visit.lab.notice().unwrap().text, texts::RUN_RESTORED.now());
}

#[test]
fn reload_keeps_the_run_of_its_tab_whatever_another_tab_has_saved() {
    for mut first in [restoring_tab(), Tab::open("", "lab")] {
        let mut second = first.another();
        second.change(|visit| assert!(visit.lab.act(Action::Stop { node: NodeId(3) })));
        let before = first.visit.lab.recording().actions;
        first.reload_after(&second);
        assert_eq!(first.visit.lab.recording().actions, before);
    }
}

#[test]
fn run_that_has_crashed_or_frozen_a_tab_is_not_restored() {
    let (crashed, frozen, mut reloaded) = (restoring_tab(), restoring_tab(), restoring_tab());
    crashed.visit.host().write(CRASH_MARK_KEY, Some("1"));
    crashed.visit.hide();
    frozen.hang(20_000);
    // However quickly the visitor tries again, the attempts end.
    for _ in 0..2 {
        reloaded.hang(3_000);
        reloaded = reloaded.another();
    }
    reloaded.hang(3_000);
    for tab in [crashed, frozen, reloaded] {
        let next = tab.another();
        assert_eq!(
            next.visit.lab.notice().unwrap().text,
            texts::SAVED_AFTER_CRASH.now()
        );
    }
}

#[test]
fn tab_that_is_suspended_just_after_a_restore_has_not_crashed() {
    let suspended = restoring_tab();
    suspended.visit.hide();
    suspended.hang(20_000);
    let next = suspended.another();
    assert_eq!(next.visit.lab.notice().unwrap().text, texts::RUN_RESTORED.now());
}

#[test]
fn dialogs_keep_their_numbers_in_an_entry() {
    let stored = |number: usize| format!("||||||{number}||").replace('|', "\u{1f}");
    let names = "Keys Menu Palette Partition Scenes Share Find Members Branches Recent Recap Glossary Link Embed LessonErrors";
    for (number, name) in (0..=10).chain(12..).zip(names.split(' ')) {
        let route = Route::from_stored(&stored(number)).unwrap();
        assert!(format!("{:?}", route.overlay).starts_with(&format!("Some({name}")));
        assert_eq!(route.to_stored(), stored(number));
    }
}

#[test]
fn run_that_was_carried_over_offers_the_way_back_and_back_finds_the_lab_paused() {
    let mut tab = Tab::open("?seed=2a", "");
    tab.change(|visit| visit.lab.advance_to(Instant(1_000_000)));
    tab.change(|visit| visit.lab.play(false));
    tab.type_address("tour");
    tab.change(|visit| visit.runs.take_over(&mut visit.lab));
    assert_eq!(
        tab.visit.lab.notice().unwrap().offers,
        [crate::narration::notices::Offer::PreviousBranch]
    );
    (0..2).for_each(|_| tab.travel(-1));
    let lab = &tab.visit.lab;
    assert_eq!(
        (lab.cluster().seed(), lab.now(), lab.playing()),
        (0x2a, Instant(1_000_000), false)
    );
}

#[test]
fn reload_without_storage_opens_the_link_although_the_first_run_has_its_seed() {
    let mut run = Run::new(start::standard_settings(), raft_sim::OPENING_SEED).unwrap();
    run.advance_to(Instant(500_000));
    run.act(Action::Stop { node: NodeId(2) }).unwrap();
    let (recording, event) = (run.recording(), None);
    let mut tab = Tab::open("?embed=1", &Link { recording, event }.to_fragment().unwrap());
    tab.reload();
    assert_eq!(tab.visit.lab.recording(), run.recording());
}

#[test]
fn own_challenge_with_the_name_of_a_built_in_one_stores_no_result() {
    let text = crate::modes::challenge::CHALLENGES[0].to_owned();
    for (place, best) in [
        (Place::Lesson(LessonLink { text, stop: None }), None),
        (Place::Challenge("elect-c".to_owned()), Some(1)),
    ] {
        let mut tab = Tab::open("", &place.fragment());
        tab.change(|visit| {
            visit.lab.act(Action::TimeOut { node: NodeId(3) });
            visit.lab.play(true);
            (0..600).for_each(|_| visit.lab.frame(100_000));
        });
        assert!(tab.visit.lab.modes().challenge().unwrap().is_solved());
        assert_eq!(best_result("elect-c", &*tab.visit.host()), best);
    }
}

#[test]
fn fast_typing_stays_within_safaris_limit_and_ends_at_the_last_table() {
    let mut tab = Tab::open("", "logs");
    for entries in (1..=40).cycle().take(400) {
        let text = "1 ".repeat(entries);
        tab.visit
            .lab
            .change_logs(|logs, parts| logs.set_text(parts, text));
        tab.wait(120);
    }
    tab.wait(2_000);
    assert_eq!((tab.address().len(), tab.refusals()), ("logs".len() + 80, 0));
}

#[test]
fn entry_that_the_browser_has_refused_is_written_later_and_back_never_leaves_the_site() {
    let mut tab = Tab::open("?seed=2a", "");
    for _ in 0..150 {
        tab.visit.open_dialog(Overlay::Menu);
        tab.wait(50);
        tab.visit.layout.overlay = None;
        tab.wait(50);
    }
    tab.visit.open_section(Section::Challenge);
    tab.wait(31_000);
    assert!(tab.refusals() > 0);
    assert_eq!((tab.address(), tab.entries()), ("challenges".to_owned(), 2));
}

#[test]
fn embedded_page_adds_no_entries_and_opens_logs_as_a_run() {
    let mut tab = Tab::open("?embed=1", "tour/leader");
    for _ in 0..6 {
        tab.change(|visit| _ = visit.lab.go_on());
    }
    assert!(tab.entries() == 1 && tab.address() != "tour/leader");
    let mut tab = Tab::open("?embed=1", "logs/1,1/1&history");
    tab.reload();
    let lab = &tab.visit.lab;
    assert!(
        lab.cluster().nodes() == 2 && !lab.playing() && !lab.is_in_lesson() && !tab.visit.layout.is_covered()
    );
    assert_eq!(lab.cluster().now(), Instant::ZERO);
}

#[test]
fn reload_continues_a_proof_that_plays() {
    let mut tab = Tab::open("", "logs/1,1/1/1&election=1");
    let start = tab.visit.lab.event();
    tab.change(|visit| (0..40).for_each(|_| visit.lab.frame(100_000)));
    let event = tab.visit.lab.event();
    assert!(event != start && tab.visit.lab.playing());
    tab.reload();
    assert_eq!((tab.visit.lab.event(), tab.visit.lab.playing()), (event, true));
}

#[test]
fn link_to_a_round_begins_with_the_question_in_sight() {
    let question = |visit: &Visit| {
        let view = visit.lab.modes().practice().unwrap().view();
        (view.asks, view.facts, visit.lab.cluster().fingerprint())
    };
    let mut tab = Tab::open("", "practice/2a/vote");
    for _ in 0..3 {
        tab.change(|visit| {
            visit.lab.guess(1);
            visit.lab.go_on();
        });
        let friend = Tab::open("", &tab.visit.link(tab.visit.subject(None)).unwrap());
        assert_eq!(question(&friend.visit), question(&tab.visit));
        assert_eq!(friend.visit.lab.progress(), "/");
        tab = friend;
    }
}

#[test]
fn notice_about_the_restored_run_does_not_stand_over_a_list() {
    for list in ["chapters", "gallery", "challenges"] {
        let mut tab = Tab::open("", "lab");
        tab.change(|visit| assert!(visit.lab.act(Action::Stop { node: NodeId(2) })));
        tab.visit_again("", "");
        assert_eq!(tab.visit.lab.notice().unwrap().text, texts::RUN_RESTORED.now());
        tab.type_address(list);
        assert_eq!(tab.visit.lab.notice(), None, "on the way to {list}");
        tab.visit_again("", list);
        assert_eq!(tab.visit.lab.notice(), None, "on arrival at {list}");
    }
}

#[test]
fn address_chooses_figure_2_and_a_reload_keeps_the_latest_choice() {
    let mut tab = Tab::open("?raft=figure-2&seed=7&nodes=3&writing=1", "");
    tab.reload();
    let cluster = tab.visit.lab.cluster();
    assert!(cluster.is_figure_2_only() && cluster.is_writing() && !cluster.settings().pre_vote);
    assert_eq!((cluster.seed(), cluster.nodes()), (7, 3));

    let mut tab = Tab::open("?raft=figure-2", "");
    tab.change(|visit| _ = crate::command::Command::Variant(Variant::WithExtensions).run(&mut visit.lab));
    tab.reload();
    assert!(!tab.visit.lab.cluster().is_figure_2_only());

    let lab = Tab::open("?raft=3", "").visit.lab;
    assert!(lab.notice().unwrap().text.contains("figure-2") && !lab.cluster().is_figure_2_only());
}

#[test]
fn embedded_table_has_extensions_unless_the_address_asks_for_figure_2() {
    let lab = |query| Tab::open(query, "logs/1,1/1/1").visit.lab;
    let released = Table::from_address("1,1/1/1").unwrap().start();
    assert_eq!(lab("?embed=1").recording(), released.recording());
    assert!(lab("?embed=1&raft=figure-2").cluster().is_figure_2_only());
}

#[test]
fn command_that_is_retried_through_a_failover_is_applied_once_at_every_address() {
    for query in ["?seed=2a", "?nodes=3", "?raft=figure-2", "?writing=0", "?embed=1"] {
        let mut lab = Tab::open(query, "").visit.lab;
        lab.advance_to(Instant(2_000_000));
        let leader = lab.cluster().leader().unwrap();
        lab.act(Action::Submit {
            node: leader,
            command: "add x 2".to_owned(),
        });
        // The followers have the entry, and the client has no answer.
        lab.advance_to(Instant(2_055_000));
        lab.act(Action::Stop { node: leader });
        lab.advance_to(Instant(8_000_000));

        let cluster = lab.cluster();
        let successor = cluster.leader().unwrap();
        assert_eq!(cluster.machine(successor).unwrap().get("x"), Some(2), "{query}");
        let last = cluster.node(successor).unwrap().status.last.index;
        assert!(cluster.is_repeat(successor, last), "{query}: no retry");
        assert!(!cluster.is_writing(), "{query}");
    }
}

#[test]
fn moment_kept_at_a_lessons_step_leaves_the_users_run_among_the_recent_ones() {
    let mut tab = Tab::open("", "lab");
    tab.change(|visit| {
        visit.lab.act(Action::Stop { node: NodeId(5) });
        visit.runs.changed(&mut visit.lab);
    });
    tab.type_address("tour/repair/refuse");
    tab.change(Visit::open_step);
    tab.change(|visit| {
        assert!(visit.lab.keep_moment());
        visit.runs.annotated(&mut visit.lab);
    });
    tab.reload();
    assert_eq!(tab.visit.lab.history().moments().len(), 1);
    assert_eq!(tab.visit.runs.autosave.recent().len(), 2);
}

#[test]
fn lesson_offers_the_lab_instead_of_a_moment_that_it_would_lose() {
    for address in ["tour/repair/refuse", "logs/1,1/1&watch"] {
        let lab = &mut Tab::open("", address).visit.lab;
        assert!(
            !lab.keep_moment() && lab.history().moments().is_empty(),
            "{address}"
        );
        assert_eq!(
            lab.notice().unwrap().offers,
            [crate::narration::notices::Offer::OpenInLab]
        );
    }
}

#[test]
fn return_from_a_step_does_not_play_a_finished_stop_again() {
    let mut tab = Tab::open("", "tour/repair/step-back");
    let progress = |tab: &Tab| tab.visit.lab.modes().chapter().unwrap().guide().progress();
    let mut bound = 0..100_000;
    while progress(&tab) != raft_lessons::Progress::Done {
        bound.next().unwrap();
        tab.visit.lab.frame(16_000);
    }
    tab.change(Visit::open_step);
    tab.change(Visit::return_to_lesson);
    assert_eq!(progress(&tab), raft_lessons::Progress::Done);
    assert_eq!(tab.address(), "tour/repair/step-back");
}
