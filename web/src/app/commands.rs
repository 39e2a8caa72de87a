//! Runs commands. Those that need more than the lab go to their feature.

use crate::app::{App, Msg};
use crate::features::given::state as given;
use crate::features::layout::{FullPage, Overlay, Panel, StripOf};
use crate::features::members::state as members;
use crate::features::menu::state as menu;
use crate::features::metrics::state as metrics;
use crate::features::present::state as present;
use crate::features::request::{Reply, Request};
use crate::features::share::moments::{self, Annotation};
use crate::features::timeline::state as timeline;
use crate::features::why::state as why;
use crate::features::{opening, preferences, side_panel};
use crate::i18n::{Language, language};
use raft_lab::command::Command;
use raft_lab::modes::presentation::Section;
use raft_lab::narration::notices::Notice;
use raft_lab::playback::clock::Speed;
use raft_lab::visit::Visit;
use raft_lab::visit::share::Subject;
use raft_lab::{Lab, Selection};

impl App {
    /// Runs a command, or shows the reason if it is not allowed.
    pub(super) fn command(&mut self, command: Command) -> Reply {
        self.controls.popovers.close_menu();
        let facts = self.visit.lab.facts();
        if let Some(why) = command.refusal(&facts) {
            self.visit.lab.notify(why);
            return Reply::RENDER;
        }
        if command.entry().needs_full_page {
            self.visit.lab.end_opening();
        }
        if command == Command::Play && facts.lost {
            self.visit.lab.try_again();
            Reply::RENDER
        } else if matches!(command, Command::Step | Command::StepBack) && self.steps_in_lab() {
            self.open_step(command)
        } else if let Some(reply) = opening::step(command, &mut self.visit.lab) {
            reply
        } else if !command.run(&mut self.visit.lab) {
            self.page_command(command)
        } else if command.changes_run() {
            Request::RunChanged.into()
        } else {
            if matches!(command, Command::Step | Command::StepBack) {
                side_panel::reveal_step(&mut self.visit.lab, &mut self.visit.layout);
            }
            Reply::RENDER
        }
    }

    /// Returns `true` if a sentence stands where the parts of a step would be, and the page has a lab to show them.
    fn steps_in_lab(&self) -> bool {
        self.visit.lab.is_in_chapter() && self.visit.lab.is_narrated() && self.embed.is_none()
    }

    /// Opens the step of the sentence in the lab. If it has none, `command` takes a step from the moment in sight.
    fn open_step(&mut self, command: Command) -> Reply {
        self.visit.open_step();
        if self.visit.lab.shown_step().is_none() {
            command.run(&mut self.visit.lab);
        }
        Reply::RENDER
    }

    /// Runs a command whose row has the effect `Page`.
    fn page_command(&mut self, command: Command) -> Reply {
        let clickable = self.is_interactive() && !self.preferences.table;
        let Self {
            visit: Visit {
                lab, runs, layout, ..
            },
            controls,
            stage,
            ..
        } = self;
        let open = |overlay| Request::Open(overlay).into();
        match command {
            Command::Slower => timeline::set_speed(Speed::at_stop(lab.speed().stop().saturating_sub(1)), lab),
            Command::Faster => timeline::set_speed(Speed::at_stop(lab.speed().stop() + 1), lab),
            Command::AddSpareNode => return members::add_spare_node(lab),
            Command::ChangeMembers => return open(Overlay::Members),
            Command::Partition => return controls.popovers.choose_sides(lab, clickable.then_some(stage)),
            Command::NextMessage | Command::PreviousMessage => {
                self.select_message(command == Command::NextMessage);
            }
            Command::Scene(scene) => return controls.scenes.play(scene, lab, runs, stage),
            Command::Write => controls.form.focus(),
            Command::EditLogs => return given::edit(lab).into(),
            Command::OpenInLab => runs.take_over(lab),
            Command::BackToLesson => self.visit.return_to_lesson(),
            Command::BackToTable => return given::back_to_table(lab),
            Command::NewSeed => runs.reseed(lab),
            // Inside a lesson, a reset restarts the lesson.
            Command::Reset if lab.is_in_lesson() => lab.try_again(),
            Command::Reset => runs.replace(lab, Lab::reset),
            Command::PreviousBranch => {
                controls.scenes.go_back(lab);
                return Request::RunChanged.into();
            }
            Command::StartFresh => self.visit.start_fresh(),
            Command::CopyLink => self.report(self.sharing.export.copy_link(self.subject(), &self.visit)),
            Command::CopyEmbed => self.report(self.sharing.export.copy_embed(&self.visit)),
            Command::Save | Command::SaveTest | Command::SaveSvg | Command::SavePng | Command::SaveClip => {
                self.sharing
                    .export
                    .command(command, lab, stage, self.preferences.motion);
            }
            Command::KeepMoment => return moments::update(Annotation::KeepMoment, lab),
            Command::SaveMetrics => return metrics::download(lab).into(),
            Command::Open => self.sharing.import.choose_file(),
            Command::Invariants => layout.toggle(Panel::Invariants),
            Command::Spacetime => layout.show(Panel::Spacetime),
            Command::AllEvents => {
                lab.show_details(true);
                layout.show(Panel::Feed);
            }
            Command::Settings => layout.show(Panel::Settings),
            Command::Rules => layout.show(Panel::Rules),
            Command::Summary => layout.full_page = Some(FullPage::Strip(StripOf::Run)),
            Command::Metrics => layout.toggle(Panel::Metrics),
            Command::Legend => layout.toggle(Panel::Legend),
            Command::Branches => return open(Overlay::Branches),
            Command::RecentRuns => return open(Overlay::Recent),
            Command::Share => return open(Overlay::Share),
            Command::Find => return open(Overlay::Find),
            Command::Keys => return open(Overlay::Keys),
            Command::Menu => return open(Overlay::Menu),
            Command::Palette => return open(Overlay::Palette),
            Command::Theme => self
                .preferences
                .update(preferences::Msg::Theme(self.preferences.theme.flipped())),
            Command::TableView => self
                .preferences
                .update(preferences::Msg::Table(!self.preferences.table)),
            Command::Language => {
                let next = match language() {
                    Language::English => Language::German,
                    Language::German => Language::English,
                };
                return Request::Language(next).into();
            }
            Command::Slides => return present::toggle(lab, layout),
            Command::UpdatePage => menu::update_page(),
            Command::Tour => self.visit.open(FullPage::Chapters),
            Command::Lab => self.visit.open(Section::Lab),
            Command::Cards => self.visit.open(Section::Cards),
            Command::Logs => self.visit.open(Section::Logs),
            Command::Challenges => self.visit.open(Section::Challenge),
            Command::Glossary => return open(Overlay::Glossary(None)),
            Command::Why => {
                if let Some(question) = why::question(lab, self.shown.caption.event) {
                    return Request::Ask(question).into();
                }
            }
            Command::WhyStep(direction) => {
                if let Some(to) = lab.selected().why_step(direction) {
                    return self.handle(Msg::Why(why::Msg::GoToStep(to)));
                }
            }
            Command::Escape => return self.escape(),
            _ => unreachable!("the shell has no arm for the command {}", command.name()),
        }
        Reply::RENDER
    }

    /// Returns what *Share* offers first.
    pub(super) fn subject(&self) -> Subject<'_> {
        self.visit
            .subject(self.panels.rules.verdict(&self.visit.lab, &self.visit.layout))
    }

    pub(super) fn report(&mut self, result: Result<(), Notice>) {
        if let Err(notice) = result {
            self.visit.lab.set_notice(Some(notice));
        }
    }

    /// Selects the next or the previous message in flight, and gives it the focus.
    fn select_message(&mut self, next: bool) {
        if let Some(name) = self
            .visit
            .lab
            .selected()
            .next_message(self.visit.lab.cluster(), next)
        {
            side_panel::select(
                Some(Selection::Message(name)),
                &mut self.visit.lab,
                &mut self.visit.layout,
            );
            self.paint(false);
            self.stage.focus_message(name);
        }
    }

    /// Closes the innermost thing that is open.
    fn escape(&mut self) -> Reply {
        if self.visit.layout.slides {
            return present::toggle(&mut self.visit.lab, &mut self.visit.layout);
        }
        if self.visit.lab.selected().cause().why.is_some() && self.visit.layout.shows(Panel::Inspector) {
            return self.handle(Msg::Why(why::Msg::Close));
        }
        self.dismiss();
        self.visit.lab.pick(None, false);
        if self.visit.layout.sheet.take().is_none() && self.visit.lab.stop_comparing() {
            return Reply::RENDER;
        }
        self.visit.layout.close_panel();
        Request::Select(None).into()
    }
}
