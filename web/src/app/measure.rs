//! Measures the stage, and determines how much of its top and bottom is covered by other elements.

use crate::app::App;
use crate::browser;
use crate::features::layout::{Panel, zoom};
use crate::features::paper::state as paper;
use crate::stage::layout::{Areas, Frame, Insets};
use crate::ui::geometry::{Size, decimal};
use raft_lab::modes::presentation::Section;
use raft_sim::Observed;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

/// The share of the height that the log board has above the side panel: usually, and above the space-time
/// diagram, the legend, the settings or a step.
const BOARD_HEIGHT_FRACTIONS: [f64; 2] = [0.51, 0.38];
/// The height of the panel's tabs, in pixels. app/frame.css has the same number.
const TABS_HEIGHT: f64 = 34.0;
/// The height of the strip that says what a real cluster shows, in pixels.
const LIVE_STRIP_HEIGHT: f64 = 40.0;
/// The height of the line above a card on a phone, in pixels.
const CARD_LINE_HEIGHT: f64 = 44.0;
/// The free space above and below the nodes, in pixels.
const EDGE: f64 = 2.0;

/// The number of nodes, and what else decides how much of the stage is covered.
pub(super) type Framing = (u32, [bool; 15]);

impl App {
    /// The stage is measured again when this changes.
    pub(super) fn framing(&self) -> Framing {
        let flags = [
            self.is_framed(),
            self.wants_large_cells(),
            self.has_writing_switch(),
            self.visit.lab.presentation().section == Section::Cards,
            self.visit.lab.is_in_lesson(),
            self.visit.lab.is_in_chapter(),
            self.visit.layout.slides,
            self.is_newcomer(),
            self.is_editing(),
            self.has_task(),
            self.has_open_panel(),
            self.visit.layout.sheet.is_some(),
            self.has_tall_panel(),
            self.visit.layout.shows(Panel::Settings),
            self.visit.lab.history().note().is_empty(),
        ];
        (self.visit.lab.cluster().nodes(), flags)
    }

    /// The board has the size of the opening's while the panel is closed.
    fn wants_large_cells(&self) -> bool {
        let lab = &self.visit.lab;
        self.is_framed()
            && !self.has_open_panel()
            && !self.controls.comparison.is_open()
            && lab.cluster().given().is_none()
            && !lab.cluster().is_real()
    }

    /// Returns `true` if the switch "keep writing" is next to the client. The opening has it once a cut link has started
    /// the writes.
    pub(super) fn has_writing_switch(&self) -> bool {
        let cluster = self.visit.lab.cluster();
        let has_begun =
            || cluster.is_writing() || cluster.submissions().any(|one| cluster.is_routine(one.id));
        self.is_interactive()
            && !self.visit.lab.is_in_lesson()
            && !self.is_live()
            && (!self.is_newcomer() || has_begun())
    }

    fn has_tall_panel(&self) -> bool {
        [Panel::Spacetime, Panel::Legend, Panel::Settings]
            .into_iter()
            .any(|panel| self.visit.layout.shows(panel))
            || self.visit.layout.shows(Panel::Feed) && self.visit.lab.shown_step().is_some()
            || self.presents_step()
    }

    /// Returns `true` if a presentation shows the parts of a step.
    pub(super) fn presents_step(&self) -> bool {
        self.visit.layout.slides && self.visit.lab.shown_step().is_some() && !self.visit.lab.is_in_chapter()
    }

    /// Returns how far the line about a disabled rule and a link's note reach into a stage whose upper edge is
    /// at `top`. On a phone, a card keeps the line's space in every step, so that the nodes stay in place.
    fn notes_height(&self, top: f64) -> f64 {
        let is_card = self.visit.lab.presentation().section == Section::Cards;
        let reserved = if is_card && self.is_framed() && self.visit.layout.compact {
            CARD_LINE_HEIGHT
        } else {
            0.0
        };
        let bottom = |selector| {
            let element = browser::element(selector)?;
            Some(element.get_bounding_client_rect().bottom() - top + 2.0)
        };
        let note = bottom(".stage > .note").filter(|_| !self.visit.lab.history().note().is_empty());
        // A chapter has that line where the lab has its tabs.
        let line = bottom(".stage > .rule-off")
            .filter(|_| self.visit.layout.compact || !self.visit.lab.is_in_chapter());
        let bottoms = [line, note];
        bottoms.into_iter().flatten().fold(reserved, f64::max)
    }

    /// Returns what the controls and notes cover of a stage whose upper edge is at `top`.
    fn insets(&self, top: f64) -> Insets {
        let controls = match self.is_framed() && self.shown.live.is_some() {
            true => zoom() * LIVE_STRIP_HEIGHT,
            false => EDGE,
        };
        Insets {
            top: controls.max(self.notes_height(top)),
            bottom: EDGE,
        }
    }

    /// Divides the board's column, which reaches from `top` to the bar. Returns the height of the board.
    fn place_panel(&self, host: &Element, top: f64) -> Option<f64> {
        let column = browser::element(".frame-caption")?
            .get_bounding_client_rect()
            .bottom()
            - top;
        let zoom = zoom();
        let share = BOARD_HEIGHT_FRACTIONS[usize::from(self.has_tall_panel())];
        let board = (zoom * Areas::board_height(self.framing.0 as usize, column / zoom, share)).ceil();
        // The buttons of the settings stay in place when the number of nodes changes, as long as the rows fit.
        let above_panel = match self.visit.layout.shows(Panel::Settings) {
            true => board.max(column * share),
            false => board,
        };
        let main = host.closest(".main").ok()??.unchecked_into::<HtmlElement>();
        let _ = (main.style()).set_property("--board-height", &(decimal(above_panel, 0) + "px"));
        Some(board)
    }

    pub(super) fn measure(&mut self) -> bool {
        let Some(host) = self.controls.pointer.host.cast::<Element>() else {
            return false;
        };
        self.framing = self.framing();
        self.caption_fitter.forget();
        if self.visit.layout.is_printing {
            return paper::measure_paper(&mut self.stage);
        }
        let bounds = host.get_bounding_client_rect();
        let insets = self.insets(bounds.top());
        // Limit the height. If the page's stylesheet is missing, the element is as high as the drawing inside
        // it, and the drawing would grow with each measurement.
        let height = bounds.height().min(browser::max_stage_height());
        self.controls.comparison.measure(insets);
        let has_column =
            self.is_framed() && !self.visit.layout.compact && !self.controls.comparison.is_open();
        let has_panel = has_column && self.has_open_panel();
        let board = has_panel.then(|| self.place_panel(&host, bounds.top())).flatten();
        let frame = Frame {
            below_board: match board {
                Some(board) => (height - board).max(0.0),
                None if has_column && !self.is_editing() => zoom() * TABS_HEIGHT,
                None => 0.0,
            },
            has_panel,
            has_large_cells: self.wants_large_cells(),
            has_switch: self.has_writing_switch(),
            grows: self.is_newcomer(),
        };
        self.stage
            .resize_with_frame(Size::new(bounds.width(), height), insets, frame)
    }
}
