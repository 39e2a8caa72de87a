//! A seeded walk through all places. After each step, what is in sight must be what a plain stack of views says.

use super::browser::Tab;
use crate::Lab;
use crate::command::Command;
use crate::modes::place::{Place, Question, Watched};
use crate::modes::presentation::{self, Section};
use crate::modes::proof::Proof;
use crate::visit::Visit;
use crate::visit::layout::{FullPage, Overlay, Panel, StripOf};
use crate::visit::route::Route;
use crate::visit::share::Subject;
use raft_lessons::Progress;
use raft_narration::conditions::{default_run, past_actions};
use raft_sim::link::Link;
use raft_sim::raft::random::mix;
use raft_sim::{Action, Micros, NodeId, Run, Settings};
use std::rc::Rc;

const STEPS: usize = 30;
const OWN_LESSON: &str = "chapter: mine\ntitle: Mine\nsummary: Mine.\nseed: 7\n\nstop: a\nsay: A.\n\nstop: b\nsay: B.\n\nstop: c\nsay: C.\n";
const ADDRESSES: [&str; 11] = [
    "tour/agree",
    "tour/leader/candidate",
    "tour/elections/stop-leader",
    "gallery/double-vote",
    "gallery/half-is-enough/write",
    "challenge/two-leaders",
    "challenge/elect-c",
    "practice/2a/vote",
    "logs",
    "logs/1,1/1/1",
    "logs/1,2/1,2/1&safe",
];

/// What fills the stage, read from the lab without the route.
#[derive(Clone, Debug, PartialEq)]
struct Stage {
    /// What a link must show to another visitor.
    subject: String,
    /// The visitor's bet, answers and moves.
    progress: String,
    /// The number of one of the lab's runs. All entries with that run show its latest state.
    run: Option<usize>,
    is_failing: bool,
}

#[derive(Clone, Debug, PartialEq)]
struct Covers(bool, Option<Panel>, Option<FullPage>, Option<Overlay>);

#[derive(Debug)]
struct View {
    /// `None` if it lies on top of the view before it.
    stage: Option<Stage>,
    covers: Covers,
}

fn covers(Visit { layout, .. }: &Visit) -> Covers {
    Covers(
        layout.slides,
        layout.sheet,
        layout.full_page.clone(),
        layout.overlay.clone(),
    )
}

fn subject_and_progress(lab: &Lab) -> (String, String) {
    let modes = lab.modes();
    if let Some(open) = modes.chapter() {
        let (guide, moves) = (open.guide(), past_actions(lab.run()));
        let moves = Vec::from_iter(moves.iter().filter(|_| guide.stop().exercise.is_some()));
        let bet = open.guessed().map(|answer| (answer, guide.answer(lab.run())));
        (
            format!("{} {}", guide.chapter().name, guide.stop().name),
            format!("{bet:?} {moves:?}"),
        )
    } else if let Some(game) = modes.challenge() {
        let progress = (game.hints(), game.moves(lab.run()), game.is_solved(), lab.now());
        (game.challenge().name.clone(), format!("{progress:?}"))
    } else if let Some(round) = modes.practice() {
        let view = round.view();
        (format!("{} {}", view.asks, view.facts), format!("{view:?}"))
    } else if let Some(logs) = modes.logs() {
        let subject = (
            logs.table(),
            lab.drawing().answers,
            lab.presentation().panel,
            lab.run().actions().len(),
        );
        (format!("{subject:?}"), logs.text().to_owned())
    } else {
        (
            if lab.is_in_opening() { "opening" } else { "lab" }.to_owned(),
            String::new(),
        )
    }
}

/// The opening's run is not stored until the visitor acts, so a reload may start it again.
fn state_of_run(lab: &Lab) -> (u64, u32, usize) {
    let (seed, actions) = (lab.cluster().seed(), lab.run().actions().len());
    (
        seed,
        lab.cluster().nodes(),
        if seed == default_run::SEED { 0 } else { actions },
    )
}

/// Plays until the lab's run has had a leader. An idle run would be dropped for the next one.
fn play_on(lab: &mut Lab) {
    lab.advance_to(lab.end().plus(Micros::from_millis(900)));
}

fn run_of(seed: u64) -> Run {
    let mut run = Run::new(Settings::plain(), seed).unwrap();
    run.advance_to(raft_sim::Instant(700_000));
    run
}

struct Walk {
    tab: Tab,
    random: u64,
    stack: Vec<View>,
    at: usize,
    /// The latest state of each of the lab's runs, and which one the lab has.
    runs: Vec<(u64, u32, usize)>,
    run: usize,
    is_failing: bool,
    steps: Vec<String>,
}

impl Walk {
    fn new(seed: u64) -> Self {
        let mut tab = Tab::open(if seed.is_multiple_of(3) { "" } else { "?seed=2a" }, "");
        tab.visit.layout.compact = seed.is_multiple_of(2);
        tab.change(|visit| play_on(&mut visit.lab));
        let mut walk = Self {
            runs: vec![state_of_run(&tab.visit.lab)],
            tab,
            random: seed,
            stack: Vec::new(),
            at: 0,
            run: 0,
            is_failing: false,
            steps: vec![format!("walk {seed}")],
        };
        walk.stack.push(walk.view());
        walk
    }

    fn below(&mut self, end: usize) -> usize {
        self.random = mix(self.random, 1);
        usize::try_from(self.random % end as u64).unwrap()
    }

    fn lab(&self) -> &Lab {
        &self.tab.visit.lab
    }

    fn view(&self) -> View {
        let (subject, progress) = subject_and_progress(self.lab());
        let run = (!self.lab().is_in_lesson()).then_some(self.run);
        View {
            stage: Some(Stage {
                subject,
                progress,
                run,
                is_failing: self.lab().facts().failing,
            }),
            covers: covers(&self.tab.visit),
        }
    }

    fn stage(&mut self) -> &mut Stage {
        let below = self.stack[..=self.at].iter_mut().rev();
        below.into_iter().find_map(|view| view.stage.as_mut()).unwrap()
    }

    fn check(&mut self) {
        let (run, was_failing) = (self.stage().run, self.stage().is_failing);
        if let Some(run) = run.filter(|run| *run != self.run) {
            (self.run, self.is_failing) = (run, was_failing);
        }
        self.stage().is_failing = self.is_failing && run.is_some();
        let (stage, view, steps) = (self.stage().clone(), self.view(), self.steps.join(", "));
        assert_eq!(
            (view.stage, &view.covers),
            (Some(stage), &self.stack[self.at].covers),
            "{steps}"
        );
        if run.is_some() {
            assert_eq!(state_of_run(self.lab()), self.runs[self.run], "{steps}");
        }
        assert_eq!(self.tab.entries(), self.at + 1, "{steps}");
    }

    fn take(&mut self, name: impl Into<String>, step: impl FnOnce(&mut Visit)) {
        self.steps.push(name.into());
        self.tab.change(step);
    }

    fn push(&mut self, view: View) {
        self.at += 1;
        self.stack.truncate(self.at);
        self.stack.push(view);
    }

    /// Leaves for another place or page, sometimes from the menu.
    fn leave(&mut self, name: impl Into<String>, step: impl FnOnce(&mut Visit)) {
        if self.stack[self.at].covers.3.is_none() && self.below(3) == 0 {
            self.take("open the menu", |visit| visit.open_dialog(Overlay::Menu));
        }
        self.take(name, |visit| {
            visit.layout.overlay = None;
            step(visit);
        });
        self.push(self.view());
    }

    fn cover(&mut self, name: impl Into<String>, step: impl FnOnce(&mut Visit)) {
        self.take(name, step);
        let covers = covers(&self.tab.visit);
        self.push(View { stage: None, covers });
    }

    fn act(&mut self, name: &str, step: impl FnOnce(&mut Lab)) {
        self.take(name, |visit| {
            step(&mut visit.lab);
            visit.runs.changed(&mut visit.lab);
        });
        if !self.lab().is_in_lesson() {
            self.runs[self.run] = state_of_run(self.lab());
        }
        *self.stage() = self.view().stage.unwrap();
    }

    /// The lab has got another run.
    fn add_run(&mut self) {
        self.tab.change(|visit| play_on(&mut visit.lab));
        (self.run, self.is_failing) = (self.runs.len(), false);
        self.runs.push(state_of_run(self.lab()));
        self.stage().run = Some(self.run);
    }

    fn step(&mut self) {
        let Covers(slides, sheet, page, dialog) = self.stack[self.at].covers.clone();
        let is_on_top = self.stack[self.at].stage.is_none();
        match self.below(20) {
            0..=3 if self.at > 0 => self.travel(-1),
            4..=5 if self.at + 1 < self.stack.len() => self.travel(1),
            6..=7 => {
                self.steps.push("reload".to_owned());
                self.tab.reload();
            }
            _ if dialog.is_some() => self.close(is_on_top, |visit| visit.layout.overlay = None),
            8 => self.share(),
            9 => {
                let dialogs = [
                    Overlay::Menu,
                    Overlay::Recap,
                    Overlay::Glossary(Some("term")),
                    Overlay::Link("a b".to_owned()),
                ];
                let dialog = dialogs[self.below(dialogs.len())].clone();
                self.cover(format!("open {dialog:?}"), |visit| visit.open_dialog(dialog));
            }
            10..=12 => self.go_elsewhere(),
            _ if page == Some(FullPage::Cards) && self.lab().modes().card().is_some() => {
                self.leave("close the cards", Visit::close_page);
            }
            _ if page.is_some() && is_on_top => self.close(true, Visit::close_page),
            _ if page.is_some() => self.leave("close the page", Visit::close_page),
            _ if sheet.is_some() => self.close(is_on_top, |visit| visit.layout.close_panel()),
            13 if self.tab.visit.layout.compact => {
                self.cover("open the story", |visit| visit.layout.show(Panel::Feed));
            }
            14 if slides => self.close(is_on_top, |visit| visit.layout.slides = false),
            14 if self.below(3) == 0 => self.cover("present", |visit| visit.layout.slides = true),
            _ => self.act_here(),
        }
        self.check();
    }

    fn travel(&mut self, by: isize) {
        self.steps
            .push(if by < 0 { "Back" } else { "Forward" }.to_owned());
        self.at = self.at.checked_add_signed(by).unwrap();
        self.tab.travel(by);
    }

    fn close(&mut self, is_on_top: bool, step: impl FnOnce(&mut Visit)) {
        self.take("close", step);
        if is_on_top {
            self.at -= 1;
        } else {
            self.stack[self.at].covers = covers(&self.tab.visit);
        }
    }

    fn go_elsewhere(&mut self) {
        let (address, Covers(_, sheet, page, _)) =
            (ADDRESSES[self.below(ADDRESSES.len())], covers(&self.tab.visit));
        let (section, is_in_lesson) = (self.tab.visit.section(), self.lab().is_in_lesson());
        match self.below(12) {
            0..=2 if is_in_lesson || page.is_some() || self.lab().is_in_opening() => {
                self.leave("Lab", |visit| visit.open_section(Section::Lab));
            }
            3 => {
                let list = [Section::Cards, Section::Challenge][self.below(2)];
                if page.is_none() && sheet.is_none() {
                    self.cover(format!("{list:?}"), |visit| visit.open_section(list));
                } else if page.is_none() || section != list {
                    self.leave(format!("{list:?}"), |visit| visit.open_section(list));
                }
            }
            4 if self.lab().modes().logs().is_none() => {
                self.leave("Logs", |visit| visit.open_section(Section::Logs));
            }
            5 if self.lab().modes().chapter().is_none() => {
                let lesson = raft_lessons::LessonLink {
                    text: OWN_LESSON.to_owned(),
                    stop: None,
                };
                self.leave("open a lesson", |visit| visit.open(Place::Lesson(lesson)));
            }
            6 => {
                let (recording, event) = (run_of(self.random >> 8).recording(), None);
                self.type_address("a link", &Link { recording, event }.to_fragment().unwrap());
                self.add_run();
            }
            7 if self.runs.iter().all(|(seed, ..)| *seed != default_run::SEED) => {
                self.type_address("the logo", "opening");
                self.add_run();
            }
            8 if !is_in_lesson => self.leave(address, |visit| visit.open(Route::parse(address).unwrap())),
            _ => self.type_address(address, address),
        }
    }

    fn type_address(&mut self, name: &str, fragment: &str) {
        self.steps.push(format!("type {name}"));
        self.tab.type_address(fragment);
        self.push(self.view());
    }

    fn act_here(&mut self) {
        let (choice, modes) = (self.below(6), self.lab().modes());
        let is_at_table = self.lab().presentation().panel == presentation::Panel::Editor;
        if choice == 0 && is_at_table && self.random % 4 < 2 {
            let table = modes.logs().unwrap().table().clone();
            self.leave("Run from here", |visit| {
                visit.runs.run_table(&table, &mut visit.lab);
            });
            self.add_run();
        } else if choice == 0 && self.lab().is_in_lesson() {
            self.leave("Open in lab", |visit| visit.runs.take_over(&mut visit.lab));
            self.add_run();
        } else if let Some(open) = modes.chapter() {
            let guide = open.guide();
            match guide.progress() {
                Progress::Tries => self.act("stop the leader", |lab| _ = Command::StopLeader.run(lab)),
                Progress::Waits if guide.stop().predict.is_some() && choice < 3 => {
                    self.act("bet", |lab| lab.guess(choice - 1));
                }
                Progress::Waits => self.act("skip", |lab| _ = lab.go_on()),
                Progress::Done if guide.is_last() => {}
                Progress::Done => self.leave("continue", |visit| _ = visit.lab.go_on()),
            }
        } else if modes.challenge().is_some() {
            self.act("play", |lab| {
                match choice {
                    1 => lab.hint(),
                    2 => lab.undo(),
                    3 => lab.play(true),
                    4 => lab.toggle_link(NodeId(2), NodeId(3)),
                    _ => _ = lab.act(Action::TimeOut { node: NodeId(3) }),
                }
                (0..60).for_each(|_| lab.frame(100_000));
                lab.play(false);
            });
        } else if let Some(round) = modes.practice() {
            let answer = round.view().options[choice % 2].value;
            self.act("answer", |lab| {
                lab.go_on();
                lab.guess(answer);
            });
        } else if modes.logs().is_some() {
            self.act_in_logs(choice, is_at_table);
        } else {
            self.act_in_lab(choice);
        }
    }

    fn act_in_logs(&mut self, choice: usize, is_at_table: bool) {
        let text = ["1 1\n1\n1", "a: 1 2\n  b: 1 2\nc: -\n", "1 x"][self.below(3)].to_owned();
        let is_valid = self
            .lab()
            .modes()
            .logs()
            .unwrap()
            .reading()
            .is_none_or(Result::is_ok);
        let watched = [Watched::Proof(Proof::Election(NodeId(2))), Watched::History][self.below(2)];
        match choice {
            _ if !is_at_table => self.leave("back to the table", |visit| visit.lab.try_again()),
            2 | 3 if is_valid => {
                let question = [Question::Winners, Question::Safe][choice - 2];
                self.act("ask", |lab| _ = lab.change_logs(|logs, _| logs.ask(question)));
            }
            4 if is_valid => self.cover("history", |visit| {
                visit.layout.full_page = Some(FullPage::Strip(StripOf::Table));
            }),
            5 if is_valid && self.lab().cluster().nodes() == 3 => {
                self.leave("watch", |visit| {
                    _ = visit.lab.change_logs(|logs, parts| logs.watch(parts, watched));
                });
            }
            _ => self.act("type a table", |lab| {
                _ = lab.change_logs(|logs, parts| logs.set_text(parts, text));
            }),
        }
    }

    fn act_in_lab(&mut self, choice: usize) {
        match choice {
            _ if self.lab().is_in_opening() => {
                self.leave("show all controls", |visit| visit.lab.end_opening());
            }
            0 => self.cover("summary", |visit| {
                visit.layout.full_page = Some(FullPage::Strip(StripOf::Run));
            }),
            1 => {
                let harm = FullPage::Strip(StripOf::Harm(Rc::new(run_of(1).recording())));
                self.cover("verdict", |visit| visit.layout.full_page = Some(harm));
            }
            2 => {
                self.take("new seed", |visit| visit.runs.reseed(&mut visit.lab));
                self.add_run();
            }
            3 if self.lab().cluster().nodes() > 2 => {
                self.is_failing = !self.is_failing;
                self.act("keep failing", |lab| {
                    lab.seek(lab.end());
                    Command::KeepFailing.run(lab);
                });
            }
            _ => self.act("heal", |lab| {
                play_on(lab);
                lab.act(Action::MendAll);
            }),
        }
    }

    fn share(&mut self) {
        self.steps.push("share".to_owned());
        let (address, visit) = (self.tab.address(), &self.tab.visit);
        let subject = visit.subject(None);
        let link = visit.link(subject).unwrap();
        // The command line and the element read links to runs, too.
        assert!(
            !link.starts_with("run=") || Link::from_address(&link).is_ok(),
            "{link}"
        );
        let friend = Tab::open("", &link).visit;
        let (steps, page) = (self.steps.join(", "), friend.layout.full_page.clone());
        let at = |lab: &Lab| (lab.recording(), lab.event());
        match subject {
            Subject::Run | Subject::Summary => assert_eq!(at(&friend.lab), at(&visit.lab), "{steps}"),
            Subject::Verdict(run) => assert_eq!(friend.lab.recording(), *run, "{steps}"),
            _ if matches!(page, Some(FullPage::Cards | FullPage::Challenges)) => {}
            _ => assert_eq!(
                subject_and_progress(&friend.lab).0,
                subject_and_progress(&visit.lab).0,
                "{steps}"
            ),
        }
        let expected = match subject {
            Subject::Verdict(_) => Some(FullPage::Strip(StripOf::Run)),
            _ => visit.layout.full_page.clone(),
        };
        assert_eq!(page, expected, "{steps}");
        assert_eq!(
            subject == Subject::Run,
            !visit.lab.is_in_lesson() && page.is_none(),
            "{steps}"
        );
        self.tab.change(|_| {});
        assert_eq!(self.tab.address(), address, "{steps}");
    }
}

fn assert_right_views(seeds: std::ops::Range<u64>) {
    let walk = |seed| {
        let mut walk = Walk::new(seed);
        (0..STEPS).for_each(|_| walk.step());
    };
    let wrong = seeds.filter(|seed| std::panic::catch_unwind(|| walk(*seed)).is_err());
    assert_eq!(Vec::from_iter(wrong), [0; 0], "walks with a wrong view");
}

#[test]
fn back_reload_and_share_mean_what_is_in_sight() {
    assert_right_views(0..sweep::cases(250));
}

#[test]
#[ignore = "takes minutes"]
fn back_reload_and_share_mean_what_is_in_sight_in_1_000_more_walks() {
    assert_right_views(1_000..2_000);
}
