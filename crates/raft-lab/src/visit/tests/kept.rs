//! What someone has written survives links, other tabs and reloads.

use super::browser::Tab;
use crate::Lab;
use crate::actions::client::submit;
use crate::actions::scene::play_scene;
use crate::modes::place::Place;
use crate::narration::notices::Offer;
use crate::scenes::Scene;
use crate::visit::Visit;
use crate::visit::layout::Overlay;
use crate::visit::recent;
use crate::visit::share::Subject;
use raft_narration::topology::recipient::Recipient;
use raft_sim::link::Link;
use raft_sim::{Action, Instant, NodeId, Run, Saved, Settings};
use std::collections::BTreeSet;
use sweep::Rng;

/// Begins each text that a test types.
const TYPED: &str = "typed";

type Texts = BTreeSet<String>;

fn typed_texts(lab: &Lab) -> Texts {
    let mut texts = Texts::from([lab.history().note().to_owned()]);
    for branch in lab.branches().stored() {
        texts.insert(branch.name());
        for moment in &branch.moments {
            texts.extend([moment.says.clone(), branch.title.clone()]);
        }
    }
    texts.retain(|text| text.starts_with(TYPED));
    texts
}

fn other_run(seed: u64) -> Run {
    let mut run = Run::new(Settings::plain(), seed).unwrap();
    run.advance_to(Instant(400_000));
    run.act(Action::Stop { node: NodeId(1) }).unwrap();
    run
}

fn link(seed: u64) -> String {
    let recording = other_run(seed).recording();
    let link = Link {
        recording,
        event: None,
    };
    link.to_fragment_with(["", "Look at A."][usize::from(seed.is_multiple_of(2))])
        .unwrap()
}

fn stop_node(visit: &mut Visit, node: u32) {
    visit.lab.act(Action::Stop { node: NodeId(node) });
    visit.runs.changed(&mut visit.lab);
}

fn keep_moment(visit: &mut Visit, says: &str) {
    let lab = &mut visit.lab;
    lab.advance_to(Instant(lab.end().0 + 500_000));
    if lab.keep_moment() {
        let last = lab.history().moments().len() - 1;
        lab.change(|parts, _| parts.history.set_moment_text(last, says));
    }
    visit.runs.annotated(lab);
}

fn edit(visit: &mut Visit, change: impl FnOnce(&mut crate::history::History)) {
    visit.lab.change(|parts, _| change(&mut parts.history));
    visit.runs.annotated(&mut visit.lab);
}

/// Returns the texts of a lecture with two moments, a title, a note, and a second branch with a name.
fn write_lecture(tab: &mut Tab, name: &str) -> Texts {
    tab.change(|visit| {
        keep_moment(visit, &format!("{TYPED} first of {name}"));
        keep_moment(visit, &format!("{TYPED} second of {name}"));
        edit(visit, |history| {
            history.set_lesson_title(&format!("{TYPED} {name}"));
        });
        visit.lab.advance_to(Instant(visit.lab.end().0 + 500_000));
        visit.lab.seek(Instant(visit.lab.end().0 - 100_000));
        stop_node(visit, 2);
        edit(visit, |history| {
            history.rename_branch(history.branches().current(), &format!("{TYPED} branch of {name}"));
            history.set_note(format!("{TYPED} note of {name}"));
        });
    });
    let texts = typed_texts(&tab.visit.lab);
    assert_eq!(texts.len(), 5);
    texts
}

/// Opens each of the recent runs, as a visitor would, and returns what is written in it.
fn recent_texts(tab: &Tab) -> Vec<Texts> {
    tab.set_quota(None);
    let recent = tab.visit.runs.autosave.recent();
    let open = |started_at| {
        let mut reader = tab.another_at("?seed=1", "");
        reader.visit.open_recent(started_at);
        reader.wait(1);
        assert!(reader.visit.is_ready());
        typed_texts(&reader.visit.lab)
    };
    recent.iter().map(|run| open(run.started_at)).collect()
}

fn is_warned(tab: &Tab) -> bool {
    let offers = tab.visit.lab.notice().map(|notice| notice.offers);
    matches!(offers, Some([Offer::RecentRuns | Offer::Save]))
}

/// Does something that must lose no text.
fn move_on(tab: &mut Tab, rng: &mut Rng) {
    let seed = rng.u64(2..1_000);
    match rng.u8(..12) {
        0 => tab.type_address(&link(seed)),
        1 => tab.visit_again("", &link(seed)),
        2 => {
            tab.visit_again(&format!("?seed={seed:x}"), "");
            tab.change(|visit| stop_node(visit, 3));
        }
        3 => tab.visit_again("", ""),
        4 => tab.change(Visit::start_fresh),
        5 => tab.change(|visit| visit.open_saved(Saved::new(other_run(seed).recording(), None))),
        6 => tab.change(|visit| visit.runs.reseed(&mut visit.lab)),
        7 => {
            tab.type_address("logs/1,1/1");
            match rng.u8(..3) {
                0 => tab.change(|visit| visit.runs.take_over(&mut visit.lab)),
                1 => tab.change(|visit| visit.open(Place::Lab)),
                _ => tab.visit_again("", "lab"),
            }
        }
        8 => {
            let recent = tab.visit.runs.autosave.recent();
            if let Some(run) = rng.choice(recent) {
                tab.change(|visit| visit.open_recent(run.started_at));
            }
        }
        9 => {
            // A phone ends a hidden tab without notice.
            tab.visit.hide();
            *tab = tab.another();
        }
        10 => tab.change(|visit| stop_node(visit, rng.u32(1..=5))),
        _ => {
            let before = typed_texts(&tab.visit.lab);
            tab.reload();
            assert!(typed_texts(&tab.visit.lab).is_superset(&before), "after a reload");
        }
    }
}

fn type_text(visit: &mut Visit, text: &str, rng: &mut Rng) {
    match rng.u8(..6) {
        0 => edit(visit, |history| history.set_note(text.to_owned())),
        1 => edit(visit, |history| history.set_lesson_title(text)),
        2 => edit(visit, |history| history.set_moment_text(0, text)),
        3 => edit(visit, |history| {
            history.rename_branch(history.branches().current(), text);
        }),
        _ => keep_moment(visit, text),
    }
}

#[test]
fn texts_stay_together_among_the_recent_runs_whatever_three_tabs_do() {
    let mut checked = 0;
    let mut warnings = 0;
    sweep::for_seeds(920, |rng| {
        let first = Tab::open("", "lab");
        let quota = rng.bool().then(|| rng.usize(1_000..6_000));
        first.set_quota(quota);
        let mut tabs = [first.another(), first.another(), first];
        // What each lab had after its author had typed, without what anybody has replaced since.
        let mut written: Vec<Texts> = Vec::new();
        for step in 0..50 {
            let now = tabs.iter().map(Tab::now).max().unwrap();
            tabs.iter_mut().for_each(|tab| tab.wait(now - tab.now()));
            let tab = &mut tabs[rng.usize(..3)];
            if rng.u8(..4) > 0 {
                move_on(tab, rng);
                continue;
            }
            let before = typed_texts(&tab.visit.lab);
            tab.visit.lab.dismiss();
            type_text(&mut tab.visit, &format!("{TYPED} {step}"), rng);
            let after = typed_texts(&tab.visit.lab);
            for texts in &mut written {
                texts.retain(|text| after.contains(text) || !before.contains(text));
            }
            if quota.is_some() {
                tab.wait(1_000);
            } else if rng.bool() {
                move_on(tab, rng);
            }
            if is_warned(tab) {
                assert!(quota.is_some(), "a warning although there is room");
                warnings += 1;
            } else if after != before {
                written.push(after);
            }
        }
        tabs.iter().for_each(|tab| tab.visit.leave());
        let recent = recent_texts(&tabs[0]);
        for texts in written {
            assert!(
                recent.iter().any(|kept| kept.is_superset(&texts)),
                "{texts:?} in {recent:?}"
            );
            checked += texts.len();
        }
        assert!(recent.iter().filter(|texts| texts.is_empty()).count() <= 10);
    });
    assert!(
        checked > 100 && warnings > 0,
        "{checked} texts, {warnings} warnings"
    );
}

#[test]
fn lecture_opens_in_sight_after_thirty_links_and_leaves_no_copies() {
    let mut tab = Tab::open("?seed=7", "");
    let lecture = write_lecture(&mut tab, "Monday");
    let recording = tab.visit.lab.recording();
    for seed in 10..40 {
        tab.type_address(&link(seed));
    }
    let recent = tab.visit.runs.autosave.recent();
    assert_eq!(recent.len(), 11);
    tab.change(|visit| visit.open_recent(recent[0].started_at));
    let lab = &tab.visit.lab;
    assert_eq!(typed_texts(lab), lecture);
    assert_eq!((lab.recording(), lab.history().moments().len()), (recording, 2));
    tab.reload();
    assert_eq!(typed_texts(&tab.visit.lab), lecture);
}

#[test]
fn list_has_ten_spare_runs_although_a_tab_has_missed_the_writes_of_another() {
    let mut tab = Tab::open("?seed=7", "");
    for seed in 10..25 {
        tab.type_address(&link(seed));
    }
    tab.visit.leave();
    // The other tab has seen room for its run.
    let text = tab.visit.lab.to_saved(1, "").unwrap();
    assert!(recent::put(1, tab.now(), &text, &*tab.visit.host()));
    let list = tab.visit.runs.autosave.recent();
    assert_eq!(list.len(), 10);
    assert!(list.iter().any(|run| run.started_at == 1));
}

#[test]
fn client_rests_after_a_reload_unless_the_address_asks_for_a_run() {
    for (query, rests) in [("", true), ("?lang=de&utm_source=mail", true), ("?seed=7", false)] {
        let mut tab = Tab::open(query, "lab");
        tab.change(|visit| visit.lab.advance_to(Instant(1_000_000)));
        tab.change(|visit| assert!(submit(&mut visit.lab, "set y 1", Recipient::Leader)));
        tab.reload();
        assert_eq!(tab.visit.lab.is_client_resting(), rests, "{query}");
    }
}

#[test]
fn more_than_ten_lectures_all_stay_and_the_names_of_scenes_do_not_count() {
    let mut tab = Tab::open("", "lab");
    let mut lectures = Vec::new();
    for number in 0..12 {
        tab.visit_again("?seed=7", "");
        lectures.push(write_lecture(&mut tab, &number.to_string()));
        tab.visit_again(&format!("?seed=a{number}"), "");
        tab.change(|visit| {
            let scene = |lab: &mut Lab| play_scene(lab, Scene::StopLeader, None);
            assert!(visit.runs.replace(&mut visit.lab, scene).is_some());
        });
    }
    tab.visit.leave();
    let recent = recent_texts(&tab);
    assert!(lectures.iter().all(|lecture| recent.contains(lecture)));
    assert_eq!(recent.len(), 12 + 10);
}

#[test]
fn tab_with_an_outdated_lecture_neither_replaces_nor_copies_the_new_one() {
    let mut first = Tab::open("?seed=7", "");
    write_lecture(&mut first, "Monday");
    first.wait(2_000);
    let mut second = first.another();
    first.change(|visit| keep_moment(visit, "typed later"));
    first.visit.leave();
    second.change(|visit| visit.lab.advance_to(Instant(5_000_000)));
    second.reload();
    second.visit_again("", "");
    let lecture = typed_texts(&first.visit.lab);
    assert_eq!(typed_texts(&second.visit.lab), lecture);
    assert_eq!(recent_texts(&second), [lecture]);
}

#[test]
fn full_storage_keeps_the_old_lecture_and_stores_the_new_one_once_there_is_room() {
    let mut tab = Tab::open("?seed=7", "");
    let old = write_lecture(&mut tab, "Monday");
    tab.visit_again("?seed=8", "");
    tab.set_quota(Some(0));
    let new = write_lecture(&mut tab, "Friday");
    tab.wait(1_000);
    assert_eq!(tab.visit.lab.notice().unwrap().offers, [Offer::RecentRuns]);
    tab.reload();
    tab.wait(1_000);
    assert!(is_warned(&tab), "after a reload");
    tab.set_quota(None);
    tab.visit.leave();
    assert_eq!(recent_texts(&tab), [new, old]);
}

#[test]
fn note_on_a_step_of_a_lesson_survives_a_reload_and_so_does_the_lecture() {
    let mut tab = Tab::open("?seed=7", "");
    let lecture = write_lecture(&mut tab, "Monday");
    tab.change(|visit| visit.open(Place::Tour));
    // Only a run has a field for a note.
    assert_ne!(tab.visit.subject(None), Subject::Run);
    tab.change(Visit::open_step);
    assert_eq!(tab.visit.subject(None), Subject::Run);
    let seed = tab.visit.lab.cluster().seed();
    tab.change(|visit| visit.open_dialog(Overlay::Share));
    for note in ["t", "typed on a step"] {
        tab.change(|visit| edit(visit, |history| history.set_note(note.to_owned())));
    }
    tab.reload();
    assert_eq!(tab.visit.lab.history().note(), "typed on a step");
    assert_eq!(tab.visit.lab.cluster().seed(), seed);
    assert!(recent_texts(&tab).contains(&lecture));
}

#[test]
fn lecture_is_only_deleted_by_itself() {
    let mut tab = Tab::open("?seed=7", "");
    let lecture = write_lecture(&mut tab, "Monday");
    for seed in 10..13 {
        tab.type_address(&link(seed));
    }
    tab.visit_again("", &link(13));
    tab.visit.leave();
    let autosave = &tab.visit.runs.autosave;
    assert!(autosave.recent().len() > 2);
    autosave.forget_recent(None);
    assert_eq!(recent_texts(&tab), [lecture]);
    autosave.forget_recent(Some(autosave.recent()[0].started_at));
    assert!(recent_texts(&tab).iter().all(Texts::is_empty));
}

#[test]
fn rows_tell_versions_apart_and_say_if_the_lecture_is_in_another_branch() {
    let rows = |tab: &Tab| {
        let recent = tab.visit.runs.autosave.recent();
        let written = recent.into_iter().filter(|run| run.heading.is_some());
        Vec::from_iter(written.map(|run| (run.version, run.is_heading_in_other_branch)))
    };
    let mut first = Tab::open("?seed=7", "");
    first.change(|visit| {
        keep_moment(visit, "typed at first");
        edit(visit, |history| history.set_lesson_title("typed Monday"));
    });
    first.wait(2_000);
    assert_eq!(rows(&first), [(None, false)]);
    let mut second = first.another();
    second.change(|visit| keep_moment(visit, "typed in the second tab"));
    second.wait(2_000);
    first.wait(3_000);
    first.change(|visit| keep_moment(visit, "typed in the first tab"));
    first.wait(2_000);
    let lecture = typed_texts(&first.visit.lab);
    first.type_address(&link(3));
    first.change(|visit| stop_node(visit, 3));
    first.wait(2_000);
    assert_eq!(rows(&first), [(Some((2, 2)), false), (Some((1, 2)), false)]);

    let autosave = &first.visit.runs.autosave;
    autosave.forget_recent(Some(autosave.recent()[0].started_at));
    assert_eq!(rows(&first), [(None, true), (None, false)]);
    assert_eq!(recent_texts(&first)[0], lecture);
}

#[test]
fn link_to_logs_leaves_the_typed_table_for_the_next_visit() {
    let mut tab = Tab::open("", "logs");
    tab.change(|visit| {
        (visit.lab).change_logs(|logs, parts| logs.set_text(parts, "1 2\n1".to_owned()));
    });
    tab.visit_again("", "logs/1/1/1");
    tab.type_address("lab");
    tab.type_address("logs");
    assert_eq!(tab.address(), "logs/1/1/1");
    tab.visit_again("", "logs");
    assert_eq!(tab.address(), "logs/1,2/1");
}

/// What the release before format 2 stored after a run with seed 9, and then a lecture with seed 7.
const EARLIER_LAB: &str = "raftarium-1 2400 1400000 758 1 auto 1 ?seed=7
r1 - AZVyEswcY2440NPAeGAWzwnGFAYG9n6ObJ6nrsfkGB4ci2YAAA \nt typed Monday
m 371 500000 typed first of Monday
m 585 1000000 typed second of Monday
w1 0:1400000:0 AZaJDIUhASEA3v8DgMCMgAHAmgzIAWQAAAfFmB3VvJ7zggHAuVUAAAECAAA typed branch of Monday
t typed Monday
m 371 500000 typed first of Monday
m 585 1000000 typed second of Monday
n typed note of Monday";
const EARLIER_LIST: &str = "2400 7 5 1 AZaJDIUhASEA3v8DgMCMgAHAmgzIAWQAAAfFmB3VvJ7zggHAuVUAAAECAAA
1000 9 5 1 AbHP2u4fY2440NPAeGAWzwnGFAYGzm_-J1tdTupyMjIwMDAyMzAAAA
";

fn with_earlier_storage() -> Tab {
    let tab = Tab::open("", "lab");
    tab.hang(10_000);
    let host = tab.visit.host();
    host.write("raftarium.run", Some(EARLIER_LAB));
    host.write("raftarium.recent", Some(EARLIER_LIST));
    tab
}

#[test]
fn storage_of_the_earlier_release_opens_and_its_lecture_outlasts_a_link() {
    let lecture = write_lecture(&mut Tab::open("?seed=7", ""), "Monday");
    let bare = with_earlier_storage().another();
    assert_eq!(typed_texts(&bare.visit.lab), lecture);
    assert_eq!(bare.visit.lab.now(), Instant(1_400_000));

    let mut tab = with_earlier_storage().another_at("", &link(3));
    tab.reload();
    let recent = tab.visit.runs.autosave.recent();
    assert_eq!(Vec::from_iter(recent.iter().map(|run| run.seed)), [7, 3, 9]);
    assert_eq!(recent[0].heading.as_deref(), Some("typed Monday"));
    assert_eq!(recent_texts(&tab), [lecture, Texts::new(), Texts::new()]);
    tab.change(|visit| visit.open_recent(1000));
    let recording = tab.visit.lab.recording();
    assert_eq!((recording.seed, recording.actions.len()), (9, 1));

    tab.change(Visit::start_fresh);
    for run in tab.visit.runs.autosave.recent() {
        tab.visit.runs.autosave.forget_recent(Some(run.started_at));
    }
    assert_eq!(tab.another().visit.runs.autosave.recent(), []);
}

#[test]
fn lectures_in_tabs_of_the_earlier_release_outlast_the_upgrade() {
    let lecture_of = |day: &str| EARLIER_LAB.replace("Monday", day);
    let mut tab = with_earlier_storage();
    let host = tab.visit.host();
    host.write_of_tab("raftarium.run", &lecture_of("Tuesday"));
    tab.reload();
    assert!(typed_texts(&tab.visit.lab).contains("typed Tuesday"));
    host.write("raftarium.run", Some(&lecture_of("Friday")));
    tab.change(Visit::start_fresh);
    let recent = tab.visit.runs.autosave.recent();
    let headings = Texts::from_iter(recent.into_iter().filter_map(|run| run.heading));
    assert_eq!(
        Vec::from_iter(headings),
        ["typed Friday", "typed Monday", "typed Tuesday"]
    );
}

#[test]
fn damaged_list_of_the_earlier_release_causes_no_panic() {
    sweep::for_seeds(2_000, |rng| {
        let tab = with_earlier_storage();
        let list = sweep::damaged_text(rng, EARLIER_LIST);
        tab.visit.host().write("raftarium.recent", Some(&list));
        let recent = tab.another_at("?seed=1", "").visit.runs.autosave.recent();
        assert_eq!(recent[0].seed, 7);
    });
}
