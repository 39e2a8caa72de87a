//! The shell of the page: layout and the frame loop. It passes each message to its feature, and
//! handles the requests that the feature returns.

mod anchors;
mod aside;
mod commands;
mod contents;
mod dialogs;
mod frame;
mod frames;
mod keys;
mod links;
mod listening;
mod measure;
mod shown;
mod update;
mod view;

use crate::app::frames::FrameLoop;
use crate::app::links::{LastItem, ListPosition};
use crate::app::listening::{Listeners, listen};
use crate::app::shown::ViewState;
use crate::browser::host::Browser;
use crate::browser::listen::SizeObserver;
use crate::browser::{self, crash, storage};
use crate::features::actions::state::{self as popovers, Popovers};
use crate::features::autosave;
use crate::features::branches::state::{self as branches, Comparison};
use crate::features::cards::view::CardsAction;
use crate::features::client::state::{self as client, CommandForm};
use crate::features::embed::state::{self as embed, Embedded};
use crate::features::given::state::{self as given, Editor};
use crate::features::layout::{FullPage, Panel, is_compact};
use crate::features::live::state::{self as live, Live, Visibility};
use crate::features::members::state as members;
use crate::features::menu::header;
use crate::features::menu::state::{self as menu, Menu};
use crate::features::opening::{self, first_picture};
use crate::features::pointer::{self, Pointer};
use crate::features::preferences::{self, Preferences};
use crate::features::request::Request;
use crate::features::rules::state::{self as rules, RulesPanel};
use crate::features::scenes::state::ScenePlayer;
use crate::features::search::view::Search;
use crate::features::settings::state as settings;
use crate::features::share::export::{self as export, Export};
use crate::features::share::import::{self, Import};
use crate::features::side_panel;
use crate::features::spacetime::state::{self as spacetime, DiagramPanel};
use crate::features::story::narration::Narrator;
use crate::features::strip::state::{self as strip, StripPage};
use crate::features::timeline::state as timeline;
use crate::features::tour::state::Tour;
use crate::features::tour::view::Press;
use crate::features::why::state::{self as why, Why};
use crate::stage::{Stage, nouns};
use crate::ui::frame::CaptionFitter;
use crate::ui::translation::translatable;
use raft_lab::modes::presentation::{self, Section};
use raft_lab::visit::Visit;
use raft_lab::visit::host::{File, Timer};
use raft_lab::visit::start::Start;
use raft_tape::trace::Trace;
use std::rc::Rc;
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

#[derive(Debug)]
pub enum Msg {
    /// An animation frame, with its time in milliseconds.
    Frame(f64),
    Window(WindowEvent),
    Key(KeyboardEvent),
    Request(Request),
    Timer(Timer),
    /// A file that the visit has asked for; `None` if it could not be loaded.
    File(File, Option<String>),
    Branches(branches::Msg),
    Client(client::Msg),
    Embed(embed::Msg),
    Export(export::Msg),
    Cards(CardsAction),
    Given(given::Msg),
    Import(import::Msg),
    Live(live::Msg),
    Members(members::Msg),
    Menu(menu::Msg),
    Pointer(pointer::Msg),
    Popovers(popovers::Msg),
    Preferences(preferences::Msg),
    Recent(autosave::Msg),
    Rules(rules::Msg),
    Settings(settings::Msg),
    SidePanel(side_panel::Msg),
    Spacetime(spacetime::Msg),
    Strip(strip::Msg),
    Timeline(timeline::Msg),
    Tour(Press),
    Why(why::Msg),
}

#[derive(Clone, Copy, Debug)]
pub enum WindowEvent {
    /// The browser has gone to another entry of its history.
    Address,
    /// The window or the stage has a new size.
    Resized,
    /// The size of the stage is known, so other elements can be placed on top of it.
    Measured,
    /// The browser tab was shown or hidden.
    Visibility,
    /// The system's preferences for motion, colours or printing changed.
    Preferences,
    /// Printing starts (`true`) or has ended (`false`).
    Printing(bool),
}

pub struct App {
    visit: Visit,
    stage: Stage,
    frames: FrameLoop,
    /// What the stage was last measured for.
    framing: measure::Framing,
    caption_fitter: CaptionFitter,
    preferences: Preferences,
    shown: ViewState,
    controls: StageControls,
    panels: Panels,
    tour: Tour,
    last_item: LastItem,
    list_position: ListPosition,
    sharing: Sharing,
    /// Set if this page is embedded in another one.
    embed: Option<Embedded>,
    live: Live,
    listeners: Listeners,
}

/// The features on the stage.
struct StageControls {
    pointer: Pointer,
    popovers: Popovers,
    form: CommandForm,
    scenes: ScenePlayer,
    comparison: Comparison,
}

/// The panels and dialogs that keep state while they are closed.
struct Panels {
    diagram: DiagramPanel,
    why: Why,
    logs: Editor,
    rules: RulesPanel,
    strip: StripPage,
    trace: Option<Rc<Trace>>,
    narrator: Narrator,
    search: Search,
    menu: Menu,
}

struct Sharing {
    export: Export,
    import: Import,
}

impl Component for App {
    type Message = Msg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let link = ctx.link();
        let start = Start::from_query(&browser::query());
        if start.embed.is_some() {
            storage::disable();
        }
        let host = Browser::new(
            link.callback(Msg::Timer),
            link.callback(|(file, text)| Msg::File(file, text)),
        );
        let mut app = Self {
            visit: Visit::start(
                &start,
                storage::take_reopened().as_deref(),
                is_compact(),
                Rc::new(host),
            ),
            stage: Stage::new(),
            frames: FrameLoop::new(link.callback(Msg::Frame)),
            framing: measure::Framing::default(),
            caption_fitter: CaptionFitter::default(),
            preferences: Preferences::load(),
            shown: ViewState::default(),
            controls: StageControls {
                pointer: Pointer::new(link.callback(Msg::Pointer)),
                popovers: Popovers::new(link.callback(Msg::Popovers)),
                form: CommandForm::new(link.callback(Msg::Client)),
                scenes: ScenePlayer::default(),
                comparison: Comparison::new(link.callback(Msg::Branches)),
            },
            panels: Panels {
                diagram: DiagramPanel::new(link.callback(Msg::Spacetime)),
                why: Why::new(link.callback(Msg::Why)),
                logs: Editor::default(),
                rules: RulesPanel::new(link.callback(Msg::Rules)),
                strip: StripPage::default(),
                trace: None,
                narrator: Narrator::default(),
                search: Search::default(),
                menu: Menu::default(),
            },
            tour: Tour::new(link.callback(Msg::Tour)),
            last_item: LastItem::default(),
            list_position: ListPosition::load(),
            sharing: Sharing {
                export: Export::new(link.callback(Msg::Export)),
                import: Import::new(link.callback(Msg::Import)),
            },
            embed: start.embed.map(|embed| {
                let scope = link.clone();
                let fragment = move |()| Some(scope.get_component()?.visit.link_out_of_frame());
                Embedded::new(&embed, link.callback(Msg::Embed), Callback::from(fragment))
            }),
            live: Live::new(start.live, link.callback(Msg::Live)),
            listeners: listen(ctx),
        };
        let layout = &mut app.visit.layout;
        layout.keeps_panel_open = storage::keeps_panel_open();
        layout.is_panel_open |= layout.keeps_panel_open;
        if app.live.is_watching() {
            let visibility = app.visibility();
            app.live.start(&mut app.visit.lab, visibility);
        }
        let scope = link.clone();
        nouns::set_repaint(Callback::from(move |()| {
            if let Some(app) = scope.get_component() {
                nouns::paint(&app.visit.lab, &app.shown.caption.about);
            }
        }));
        let clicks = first_picture::take_over(&mut app.visit.lab);
        app.apply(clicks);
        app.follow();
        app.refresh();
        app
    }

    fn update(&mut self, _: &Context<Self>, msg: Msg) -> bool {
        if crash::has_panicked() {
            return false;
        }
        if let Msg::Frame(millis) = msg {
            return self.frame(millis);
        }
        let reply = self.handle(msg);
        let render = self.apply(reply);
        self.follow();
        if self.live.is_watching() {
            let visibility = self.visibility();
            self.live.flush_and_poll(&mut self.visit.lab, visibility);
        }
        self.run_frames();
        if render {
            let had_warning = self.shown.invariants.has_warning();
            self.controls.comparison.prepare(&self.visit.lab);
            if self.framing() != self.framing {
                self.measure();
            }
            self.paint(true);
            self.run_frames();
            self.refresh();
            if self.shown.invariants.has_warning() != had_warning {
                self.measure();
            }
        }
        render
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        match &self.embed {
            Some(embedded) => self.embedded_view(ctx, embedded),
            None => translatable(self.full_view(ctx)),
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, is_first: bool) {
        if self.listeners.stage_size.is_none()
            && let Some(host) = self.controls.pointer.host.cast::<Element>()
        {
            let link = ctx.link().clone();
            self.listeners.stage_size = Some(SizeObserver::new(&host, move || {
                link.send_message(Msg::Window(WindowEvent::Resized));
            }));
            if self.measure() {
                ctx.link().send_message(Msg::Window(WindowEvent::Measured));
            }
            if let Some(embedded) = &mut self.embed {
                embedded.watch(&host);
            }
            self.run_frames();
        }
        // The line about a disabled rule and a link's note can be measured only after they are rendered.
        let has_notes = self.shown.invariants.has_warning() || !self.visit.lab.history().note().is_empty();
        let is_stale = has_notes || self.controls.comparison.is_open() || self.framing() != self.framing;
        if is_stale && self.measure() {
            // What lies on the stage follows the nodes to their new positions.
            ctx.link().send_message(Msg::Window(WindowEvent::Measured));
        }
        self.caption_fitter.fit();
        self.paint(true);
        if is_first {
            first_picture::remove();
        }
        self.frames.head.update_aria(&self.visit.lab);
        if self.visit.layout.shows(Panel::Spacetime) {
            self.panels.diagram.fit(&self.visit.lab);
        }
        browser::set_title(&header::title(&self.visit));
        self.panels.why.highlight(&self.visit.lab);
        anchors::publish(&self.stage);
        self.panels.why.focus_answer();
        self.panels.logs.pass_focus();
        self.last_item.show(&self.visit);
        self.list_position.restore(&self.visit);
        self.panels
            .rules
            .after_rendering(self.visit.layout.shows(Panel::Rules));
        crate::ui::widgets::blur_disabled_control();
        self.listeners.focus.restore();
        opening::view::pass_focus();
    }
}

impl App {
    /// Lets the address and the features follow what a message has changed.
    fn follow(&mut self) {
        let Visit { lab, layout, .. } = &mut self.visit;
        if layout.full_page == Some(FullPage::Trace) && self.panels.trace.is_none() {
            self.panels.trace = crate::features::trace::restore();
            layout.full_page.take_if(|_| self.panels.trace.is_none());
        }
        self.panels.strip.follow(lab, layout.full_page.as_ref());
        self.panels.rules.follow_sight(lab, layout, self.frames.visible);
        self.panels.logs.follow(lab);
        self.controls.comparison.schedule_search_step(lab);
        self.visit.follow();
        self.last_item.follow(&self.visit);
    }

    /// Returns `true` if the editor of logs takes the place of the network.
    fn is_editing(&self) -> bool {
        self.visit.lab.presentation().panel == presentation::Panel::Editor && self.is_interactive()
    }

    fn has_task(&self) -> bool {
        self.visit.lab.presentation().panel == presentation::Panel::Task
    }

    fn is_live(&self) -> bool {
        self.visit.lab.presentation().panel == presentation::Panel::LiveCaption
    }

    /// Returns `true` if the stage shows one cluster, and the user can act on it.
    const fn is_interactive(&self) -> bool {
        self.embed.is_none()
            && !self.visit.layout.slides
            && !self.visit.layout.is_printing
            && !self.controls.comparison.is_open()
    }

    /// Returns `true` while the introduction hides most controls.
    fn is_newcomer(&self) -> bool {
        self.visit.lab.is_in_opening() && self.is_interactive() && self.visit.section() != Section::Cards
    }

    const fn visibility(&self) -> Visibility {
        Visibility {
            visible: self.frames.visible,
            covered: self.visit.layout.is_covered(),
        }
    }
}
