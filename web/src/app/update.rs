//! Passes messages to their features, and handles the requests that they return.

use crate::app::{App, Msg, WindowEvent};
use crate::browser::{self, locale};
use crate::features::embed::lesson as embed_lesson;
use crate::features::gallery::state as gallery;
use crate::features::layout::{Overlay, Panel, is_compact};
use crate::features::live::state as live;
use crate::features::members::state as members;
use crate::features::request::{Reply, Request};
use crate::features::settings::state as settings;
use crate::features::timeline::state as timeline;
use crate::features::tour::view::Press;
use crate::features::tour::{lesson as user_lesson, state as tour};
use crate::features::why::state as why;
use crate::features::{opening, preferences, side_panel};
use crate::i18n::Language;
use crate::stage::Stage;
use raft_lab::command::search::Choice;
use raft_lab::modes::focus::Focus;
use raft_lab::modes::presentation::Section;

impl App {
    pub(super) fn handle(&mut self, msg: Msg) -> Reply {
        let visibility = self.visibility();
        match msg {
            Msg::Window(event) => Reply::render_if(self.handle_window(event)),
            Msg::Runs(msg) => self.runs.update(msg, &mut self.lab),
            Msg::Live(msg) => self.live.update(msg, &mut self.lab, &mut self.runs, visibility),
            Msg::SidePanel(msg) => side_panel::update(msg, &mut self.lab, &mut self.layout),
            Msg::Menu(msg) => {
                self.panels.menu.update(msg, &mut self.lab);
                Reply::RENDER
            }
            other => self.handle_user(other),
        }
    }

    /// Handles the messages that the user causes.
    fn handle_user(&mut self, msg: Msg) -> Reply {
        if matches!(msg, Msg::Branches(_)) {
            opening::end(&mut self.lab);
        }
        let newcomer = self.is_newcomer();
        let Self {
            lab,
            runs,
            layout,
            controls,
            panels,
            lessons,
            sharing,
            ..
        } = self;
        match msg {
            Msg::Frame(_)
            | Msg::Window(_)
            | Msg::Runs(_)
            | Msg::Live(_)
            | Msg::SidePanel(_)
            | Msg::Menu(_) => Reply::NOTHING,
            // An embedded page accepts no files. It does not zoom, because the mouse wheel must scroll the
            // page around it.
            Msg::Import(_) | Msg::Timeline(timeline::Msg::Zoom(_)) if self.embed.is_some() => Reply::NOTHING,
            Msg::Tour(tour::Msg::Press(press)) if self.embed.is_some() => {
                embed_lesson::press(press, &lessons.tour, lab, runs)
            }
            Msg::Key(event) => self.key(&event),
            Msg::Request(request) => request.into(),
            Msg::Branches(msg) => controls.comparison.update(msg, lab, runs),
            Msg::Client(msg) => controls.form.update(msg, lab),
            Msg::Embed(msg) => self
                .embed
                .as_mut()
                .map_or(Reply::NOTHING, |embed| embed.update(msg, lab, runs.is_ready())),
            Msg::Export(msg) => sharing.export.update(msg, lab, runs),
            Msg::Gallery(msg) => lessons.gallery.update(msg, lab, runs, layout.overlay.as_ref()),
            Msg::Given(msg) => panels.logs.update(msg, lab, runs),
            Msg::Import(msg) => sharing.import.update(msg, lab, self.live.is_watching()),
            Msg::Members(msg) => members::update(msg, lab),
            Msg::Pointer(msg) => controls.pointer.update(msg, lab, &mut self.stage, newcomer),
            Msg::Popovers(msg) => controls.popovers.update(msg, lab, layout),
            Msg::Rules(msg) => panels.rules.update(msg, lab, runs),
            Msg::Settings(msg) => settings::update(msg, lab, runs),
            Msg::Strip(msg) => panels.strip.update(msg, lab, runs),
            Msg::Tour(msg) => lessons.tour.update(msg, lab, runs, layout.overlay.is_some()),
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

    /// Returns `true` if the page must be rendered again.
    fn handle_window(&mut self, event: WindowEvent) -> bool {
        match event {
            WindowEvent::Resized => {
                let was_compact = std::mem::replace(&mut self.layout.compact, is_compact());
                return self.measure() || was_compact != self.layout.compact;
            }
            WindowEvent::Measured => {}
            WindowEvent::Visibility => self.frames.visible = browser::is_visible(),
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
        if std::mem::replace(&mut self.layout.is_printing, is_printing) != is_printing {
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
            lab, runs, layout, ..
        } = self;
        match request {
            Request::Command(command) => return self.command(command),
            Request::Choose(choice) => {
                return Reply::from(Request::CloseOverlay).and(match choice {
                    Choice::Command(command) => Request::Command(command),
                    Choice::Select(selection) => Request::Select(Some(selection)),
                    Choice::Lesson(address) => Request::GoTo(address),
                    Choice::Word(word) => {
                        layout.overlay = None;
                        return self.press(Press::Glossary(Some(word)));
                    }
                });
            }
            Request::Act(actions) => {
                lab.act_all(actions);
                return Request::RunChanged.into();
            }
            Request::Partition(group) => {
                lab.partition(&group, self.stage.layout().wall_line_around(&group));
                return Reply::from(Request::CloseOverlay).and(Request::RunChanged);
            }
            Request::RunChanged => {
                runs.unlink(lab);
                gallery::forget_card(lab, layout.overlay.as_ref());
                runs.autosave.changed(lab);
            }
            Request::ShowAll => opening::end(lab),
            Request::Sentence(number) => lab.go_to_sentence(number),
            Request::Play(play) => lab.play(play),
            Request::SeekEvent(event) => {
                lab.seek_event(event);
                self.panels.rules.note_sentence(event, lab);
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
            Request::Open(overlay) => layout.overlay = Some(overlay),
            Request::ShowStrip(strip, remark) => return self.panels.strip.open(strip, remark),
            Request::CloseOverlay => layout.overlay = None,
            Request::RevealStage => layout.reveal_stage(),
            Request::CancelOverlay => self.cancel_overlay(),
            Request::OpenRun(recording, event) => {
                layout.overlay = None;
                runs.unlink(lab);
                return runs.open(*recording, event, lab);
            }
            Request::OpenLesson(link) => return user_lesson::open(link, lab, runs),
            Request::OpenIncident(bytes) => self.live.open_incident(&bytes, lab, runs),
            Request::Loaded => {
                gallery::forget_card(lab, layout.overlay.as_ref());
                self.panels.rules.note_opened_run(lab, layout);
            }
            Request::OpenSection(section) => {
                return self.press(match section {
                    Section::Lab => Press::Lab,
                    Section::Tour => Press::Tour,
                    Section::Challenge => Press::Challenges,
                    Section::Gallery => Press::Gallery,
                });
            }
            Request::GoTo(address) => {
                browser::address::set_fragment(Some(&address));
                self.follow_address();
            }
            Request::StartAtAddress => self.start_at_address(),
            Request::FollowAddress => self.follow_address(),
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
        if self.runs.is_loading() {
            self.runs.cancel(&mut self.lab);
        }
        live::cancel_incident(&mut self.lab);
        if self.lab.notice().is_none() {
            self.controls.scenes.close_hint();
        }
        self.lab.dismiss();
    }

    /// Switches the language. The stage is rebuilt, because its texts cannot be changed.
    fn set_language(&mut self, language: Language) {
        locale::choose(language);
        self.stage = Stage::new();
        self.listeners.stage_size = None;
        self.panels.rules.discard_texts();
        self.layout.overlay.take_if(|overlay| *overlay == Overlay::Strip);
        self.lab.change(|parts, _| parts.narration.discard_texts());
    }
}
