//! Runs commands. Those that need more than the lab go to their feature.

use crate::app::{App, Msg};
use crate::browser::address;
use crate::features::layout::{Overlay, Panel};
use crate::features::members::state as members;
use crate::features::menu::state as menu;
use crate::features::metrics::state as metrics;
use crate::features::present::state as present;
use crate::features::request::{Reply, Request};
use crate::features::share::moments::{self, Annotation};
use crate::features::timeline::state as timeline;
use crate::features::tour::state as tour;
use crate::features::tour::view::Press;
use crate::features::why::state as why;
use crate::features::{opening, preferences, side_panel};
use crate::i18n::{Language, language};
use raft_lab::Selection;
use raft_lab::command::Command;
use raft_lab::playback::clock::Speed;

impl App {
    /// Runs a command, or shows the reason if it is not allowed.
    pub(super) fn command(&mut self, command: Command) -> Reply {
        self.controls.popovers.close_menu();
        let facts = self.lab.facts();
        if let Some(why) = command.refusal(&facts) {
            self.lab.notify(why);
            return Reply::RENDER;
        }
        if command.entry().needs_full_page {
            opening::end(&mut self.lab);
        }
        if command == Command::Play && facts.lost {
            self.press(Press::TryAgain)
        } else if let Some(reply) = opening::step(command, &mut self.lab) {
            reply
        } else if !command.run(&mut self.lab) {
            self.page_command(command)
        } else if command.changes_run() {
            Request::RunChanged.into()
        } else {
            Reply::RENDER
        }
    }

    /// Runs a command whose row has the effect `Page`.
    fn page_command(&mut self, command: Command) -> Reply {
        let clickable = self.is_interactive() && !self.preferences.table;
        let Self {
            lab,
            runs,
            layout,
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
            Command::EditLogs => return self.panels.logs.edit(lab, runs),
            Command::BackToTable => {
                lab.back_to_table();
                return Reply::from(Request::Show(Panel::Logs)).and(Request::RunChanged);
            }
            Command::NewSeed => return runs.reseed(lab),
            // Inside a lesson, a reset restarts the lesson.
            Command::Reset if lab.is_in_lesson() => return self.press(Press::TryAgain),
            Command::Reset => {
                lab.reset();
                runs.after_new_run(lab);
                return Request::RunChanged.into();
            }
            Command::PreviousBranch => {
                controls.scenes.go_back(lab);
                return Request::RunChanged.into();
            }
            Command::StartFresh => runs.start_fresh(lab),
            Command::CopyLink
            | Command::CopyEmbed
            | Command::Save
            | Command::SaveTest
            | Command::SaveSvg
            | Command::SavePng
            | Command::SaveClip => {
                self.sharing
                    .export
                    .command(command, lab, &self.runs, stage, self.preferences.motion);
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
            Command::Summary => return self.panels.strip.summarise(lab),
            Command::Metrics => layout.toggle(Panel::Metrics),
            Command::Legend => layout.toggle(Panel::Legend),
            Command::Branches => return open(Overlay::Branches),
            Command::RecentRuns => return open(Overlay::Recent),
            Command::Share
                if lab.presentation().shares_address || address::names_history(&address::fragment()) =>
            {
                return Request::Command(Command::CopyLink).into();
            }
            Command::Share => return open(Overlay::Share),
            Command::Find => return open(Overlay::Find),
            Command::Keys => return open(Overlay::Keys),
            Command::Menu => return open(Overlay::Menu),
            Command::Challenges => return open(Overlay::Challenges),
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
            Command::Lab => return self.press(Press::Lab),
            Command::Tour => return self.press(Press::Chapters),
            Command::Glossary => return self.press(Press::Glossary(None)),
            Command::Gallery => return self.lessons.gallery.show(None, lab, runs),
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

    pub(super) fn press(&mut self, press: Press) -> Reply {
        self.lessons.tour.update(
            tour::Msg::Press(press),
            &mut self.lab,
            &mut self.runs,
            self.layout.overlay.is_some(),
        )
    }

    /// Selects the next or the previous message in flight, and gives it the focus.
    fn select_message(&mut self, next: bool) {
        if let Some(name) = self.lab.selected().next_message(self.lab.cluster(), next) {
            side_panel::select(Some(Selection::Message(name)), &mut self.lab, &mut self.layout);
            self.paint(false);
            self.stage.focus_message(name);
        }
    }

    /// Closes the innermost thing that is open.
    fn escape(&mut self) -> Reply {
        if self.layout.slides {
            return present::toggle(&mut self.lab, &mut self.layout);
        }
        if self.lab.selected().cause().why.is_some() && self.layout.shows(Panel::Inspector) {
            return self.handle(Msg::Why(why::Msg::Close));
        }
        self.dismiss();
        self.lab.pick(None, false);
        if self.layout.sheet.take().is_none() && self.lab.stop_comparing() {
            return Reply::RENDER;
        }
        Request::Select(None).into()
    }
}
