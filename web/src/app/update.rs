//! Passes messages to their features, and handles the requests that they return.

use crate::app::{App, Msg, WindowEvent};
use crate::browser::{self, locale};
use crate::features::cards::state as cards;
use crate::features::embed::lesson as embed_lesson;
use crate::features::layout::{FullPage, Overlay, Panel, is_compact};
use crate::features::live::state as live;
use crate::features::members::state as members;
use crate::features::pointer::ClientClick;
use crate::features::request::{Reply, Request};
use crate::features::rules::state as rules;
use crate::features::settings::state as settings;
use crate::features::timeline::state as timeline;
use crate::features::tour::state as tour;
use crate::features::why::state as why;
use crate::features::{autosave, preferences, side_panel};
use crate::i18n::Language;
use crate::stage::Stage;
use raft_lab::command::search::Choice;
use raft_lab::modes::focus::Focus;
use raft_lab::visit::Visit;
use raft_lab::visit::route::Route;
use raft_lab::visit::share::Subject;

impl App {
    pub(super) fn handle(&mut self, msg: Msg) -> Reply {
        let visibility = self.visibility();
        match msg {
            Msg::Window(event) => Reply::render_if(self.handle_window(event)),
            Msg::Timer(timer) => {
                let was_loading = self.visit.runs.is_loading();
                let notice = self.visit.lab.notice().cloned();
                self.visit.wake(timer);
                Reply::render_if(was_loading || notice.as_ref() != self.visit.lab.notice())
            }
            Msg::File(file, text) => {
                self.visit.take_file(file, text.as_deref());
                Reply::RENDER
            }
            Msg::Recent(msg) => {
                autosave::update(msg, &mut self.visit);
                Reply::RENDER
            }
            Msg::Live(msg) => self
                .live
                .update(msg, &mut self.visit.lab, &mut self.visit.runs, visibility),
            Msg::SidePanel(msg) => side_panel::update(msg, &mut self.visit.lab, &mut self.visit.layout),
            Msg::Menu(msg) => {
                self.panels.menu.update(msg, &mut self.visit.lab);
                Reply::RENDER
            }
            other => self.handle_user(other),
        }
    }

    /// Handles the messages that the user causes.
    fn handle_user(&mut self, msg: Msg) -> Reply {
        if matches!(msg, Msg::Branches(_)) {
            self.visit.lab.end_opening();
        }
        let on_client = self.client_click();
        let Self {
            visit: Visit {
                lab, runs, layout, ..
            },
            controls,
            panels,
            sharing,
            ..
        } = self;
        match msg {
            Msg::Frame(_)
            | Msg::Window(_)
            | Msg::Timer(_)
            | Msg::File(..)
            | Msg::Recent(_)
            | Msg::Live(_)
            | Msg::SidePanel(_)
            | Msg::Menu(_) => Reply::NOTHING,
            // An embedded page accepts no files. It does not zoom, because the mouse wheel must scroll the
            // page around it.
            Msg::Import(_) | Msg::Timeline(timeline::Msg::Zoom(_)) if self.embed.is_some() => Reply::NOTHING,
            Msg::Tour(press) if self.embed.is_some() => embed_lesson::press(press, lab),
            Msg::Key(event) => self.key(&event),
            Msg::Request(request) => request.into(),
            Msg::Branches(msg) => controls.comparison.update(msg, lab, runs),
            Msg::Client(msg) => controls.form.update(msg, lab),
            Msg::Embed(msg) => self
                .embed
                .as_mut()
                .map_or(Reply::NOTHING, |embed| embed.update(msg, &mut self.visit)),
            Msg::Export(msg) => sharing.export.update(msg, lab),
            Msg::Cards(msg) => cards::update(msg, &mut self.visit),
            Msg::Given(msg) => panels.logs.update(msg, lab, runs),
            Msg::Import(msg) => sharing.import.update(msg, lab, self.live.is_watching()),
            Msg::Members(msg) => members::update(msg, lab),
            Msg::Pointer(msg) => controls.pointer.update(msg, lab, &mut self.stage, on_client),
            Msg::Popovers(msg) => controls.popovers.update(msg, lab, layout),
            Msg::Rules(msg) => panels.rules.update(msg, lab, runs),
            Msg::Settings(msg) => settings::update(msg, lab, runs),
            Msg::Strip(msg) => panels.strip.update(msg, lab, runs),
            Msg::Tour(press) => tour::press(press, lab),
            Msg::Why(msg) => panels.why.update(msg, lab),
            Msg::Preferences(msg) => {
                self.preferences.update(msg);
                Reply::RENDER
            }
            Msg::Spacetime(msg) => {
                panels.diagram.update(msg, lab);
                Reply::RENDER
            }
            Msg::Timeline(msg) => {
                timeline::update(msg, lab);
                Reply::RENDER
            }
        }
    }

    pub(super) fn client_click(&self) -> ClientClick {
        if self.is_newcomer() {
            ClientClick::Write
        } else if self.visit.layout.compact && self.has_form_in_bar() && !self.is_live() {
            ClientClick::OpenField
        } else {
            ClientClick::Inspect
        }
    }

    /// Returns `true` if the page must be rendered again.
    fn handle_window(&mut self, event: WindowEvent) -> bool {
        match event {
            WindowEvent::Address => self.visit.follow_address(),
            WindowEvent::Resized => {
                let was_compact = std::mem::replace(&mut self.visit.layout.compact, is_compact());
                let has_changed = self.measure();
                self.caption_fitter.fit();
                return has_changed || was_compact != self.visit.layout.compact;
            }
            WindowEvent::Measured => {}
            WindowEvent::Visibility => {
                self.frames.visible = browser::is_visible();
                if !self.frames.visible {
                    self.visit.hide();
                }
            }
            WindowEvent::Preferences => {
                self.preferences.motion = preferences::motion();
                self.print(browser::matches("print"));
            }
            WindowEvent::Printing(is_printing) => self.print(is_printing),
        }
        true
    }

    /// Prepares the page for printing, or restores it afterwards.
    fn print(&mut self, is_printing: bool) {
        if std::mem::replace(&mut self.visit.layout.is_printing, is_printing) != is_printing {
            // The printed page shows the whole stage, without animation.
            self.stage.set_reduced_motion(true);
            self.stage.look(Focus::default());
            self.measure();
        }
    }

    /// Handles the requests of a reply in order. Returns `true` if the page must be rendered again.
    pub(super) fn apply(&mut self, reply: Reply) -> bool {
        let mut render = reply.render;
        for request in reply.requests {
            let next = self.handle_request(request);
            render |= self.apply(next);
        }
        render
    }

    fn handle_request(&mut self, request: Request) -> Reply {
        let Self {
            visit: Visit {
                lab, runs, layout, ..
            },
            ..
        } = self;
        match request {
            Request::Command(command) => return self.command(command),
            Request::Choose(choice) => {
                let facts = lab.facts();
                let leader = lab.cluster().leader();
                return Reply::from(Request::CloseOverlay).and(match choice {
                    Choice::Command(command) => match leader.filter(|_| command.falls_to_leader(&facts)) {
                        Some(leader) => Request::CommandOn(command, leader),
                        None => Request::Command(command),
                    },
                    Choice::Select(selection) => Request::Select(Some(selection)),
                    Choice::Lesson(address) => Request::LookUp(Route::parse(&address).unwrap_or_default()),
                    Choice::Word(word) => Request::Open(Overlay::Glossary(Some(word))),
                });
            }
            Request::CommandOn(command, node) => {
                command.run_on(node, lab);
                return Request::RunChanged.into();
            }
            Request::Act(actions) => {
                lab.act_all(actions);
                return Request::RunChanged.into();
            }
            Request::Partition(group) => {
                lab.partition(&group, self.stage.layout().wall_line_around(&group));
                return Reply::from(Request::CloseOverlay).and(Request::RunChanged);
            }
            Request::RunChanged => runs.changed(lab),
            Request::ShowAll => lab.end_opening(),
            Request::AcceptInvitation => {
                lab.accept_invitation();
                return Request::RunChanged.into();
            }
            Request::Play(play) => lab.play(play),
            Request::SeekEvent(event) => {
                lab.seek_event(event);
                self.panels.rules.note_sentence(event, lab);
            }
            Request::ShowStep(event) => {
                lab.go_to_row(event);
                self.panels.rules.note_sentence(event, lab);
                side_panel::reveal_step(lab, layout);
            }
            Request::OpenStep => self.visit.open_step(),
            Request::EditRule(rule) => {
                layout.show(Panel::Rules);
                return self.handle_user(Msg::Rules(rules::Msg::Edit(rule)));
            }
            Request::Select(selection) => side_panel::select(selection, lab, layout),
            Request::Inspect(selection) => {
                return Reply::from(Request::ShowAll)
                    .and(Request::Select(Some(selection)))
                    .and(Request::Show(Panel::Inspector));
            }
            Request::NodeMenu(node) => self.controls.popovers.open_menu(node),
            Request::Ask(question) => return self.handle_user(Msg::Why(why::Msg::Ask(question))),
            Request::Write(node) => {
                self.controls.form.focus_for(node);
                return Reply::from(Request::ShowAll).and(Request::Select(None));
            }
            Request::Show(panel) => layout.show(panel),
            Request::Open(overlay) => self.visit.open_dialog(overlay),
            Request::CloseOverlay => layout.overlay = None,
            Request::ShowPage(page) => layout.full_page = Some(page),
            // Escape has closed the dialog on top of the page.
            Request::ClosePage if layout.overlay.is_some() => {}
            Request::ClosePage => self.visit.close_page(),
            Request::RevealStage => layout.reveal_stage(),
            Request::GoTo(route) => self.visit.open(route),
            Request::LookUp(route) => self.visit.look_up(route),
            Request::NextCard => cards::open_next(&mut self.visit),
            Request::CompareCard => cards::compare(&mut self.visit),
            Request::LeaveCard => self.visit.leave_card(),
            Request::OpenSection(section) => self.visit.open_section(section),
            Request::OpenRun(recording, event) => self.visit.open_run(*recording, event),
            Request::OpenSaved(saved) => self.visit.open_saved(*saved),
            Request::Annotated => runs.annotated(lab),
            Request::OpenIncident(bytes) => self.live.open_incident(&bytes, lab, runs),
            Request::OpenTrace(trace) => {
                (self.panels.trace, layout.full_page) = (Some(trace), Some(FullPage::Trace));
                layout.overlay = None;
                self.visit.fetch_cards();
            }
            Request::CopyRunLink => {
                layout.overlay = None;
                let copied = self.sharing.export.copy_link(Subject::Run, &self.visit);
                self.report(copied);
            }
            Request::Confirm(text) => self.sharing.export.confirm(text, lab),
            Request::Download(name, blob) => self.sharing.export.download(&name, blob, lab),
            Request::Language(language) => self.set_language(language),
            Request::Dismiss => self.dismiss(),
            Request::Paint => self.paint(false),
            Request::PaintDiagram if layout.shows(Panel::Spacetime) => self.panels.diagram.paint(lab),
            Request::PaintDiagram => {}
            Request::ScrollDiagram(event) => self.panels.diagram.scroll_to(event, lab),
            Request::Refresh => return Reply::render_if(self.refresh()),
        }
        Reply::NOTHING
    }

    /// Closes the notice. If a recording is being opened, this cancels it.
    pub(super) fn dismiss(&mut self) {
        self.visit.cancel();
        live::cancel_incident(&mut self.visit.lab);
        if self.visit.lab.notice().is_none() {
            self.controls.scenes.close_hint();
        }
        self.visit.lab.dismiss();
    }

    /// Switches the language. The stage is rebuilt, because its texts cannot be changed.
    fn set_language(&mut self, language: Language) {
        locale::choose(language);
        self.stage = Stage::new();
        self.listeners.stage_size = None;
        self.panels.rules.discard_texts();
        self.visit.lab.change(|parts, _| parts.narration.discard_texts());
    }
}
