//! Which parts of the page are open.

use crate::browser;
use raft_tape::Trace;
use std::rc::Rc;

/// Windows narrower than this, in pixels, get the phone layout.
const COMPACT_BELOW_WIDTH: f64 = 760.0;
/// Windows with less than this width and this height, in pixels, also get the phone layout, because they are
/// probably phones in landscape orientation.
const COMPACT_LANDSCAPE_BELOW_SIZE: (f64, f64) = (960.0, 480.0);

/// Returns `true` if the window gets the phone layout.
pub fn is_compact() -> bool {
    let (width, height) = (browser::window_width(), browser::window_height());
    // Beside the panel, the ring of an upright tablet would have half the size.
    let is_upright = height >= 1.3 * width;
    width < COMPACT_BELOW_WIDTH
        || (width < COMPACT_LANDSCAPE_BELOW_SIZE.0 && (is_upright || height < COMPACT_LANDSCAPE_BELOW_SIZE.1))
}

/// Returns `true` on a phone in landscape orientation, where the caption is beside the stage.
/// app/sideways.css has the same query.
pub fn is_landscape_phone() -> bool {
    browser::matches("(640px <= width < 960px) and (height < 480px)")
}

/// Returns `true` if the lab's toolbar and caption give up their margins. app/low.css has the same query.
pub fn is_low() -> bool {
    browser::matches("(height < 620px)")
}

/// Returns the scale of the controls, which are larger in a large window. app/large.css has the same numbers.
pub fn zoom() -> f64 {
    match (browser::window_width(), browser::window_height()) {
        (2_200.0.., 1_200.0..) => 1.6,
        (1_600.0.., 860.0..) => 1.25,
        _ => 1.0,
    }
}

/// A dialog over the page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Overlay {
    /// The list of keyboard shortcuts.
    Keys,
    Menu,
    Palette,
    Partition,
    /// The list of all scenes.
    Scenes,
    /// The ways to share and save the run.
    Share,
    /// A link for copying by hand, if the clipboard is not available.
    Link(String),
    /// The HTML that embeds the run, for copying by hand.
    Embed(String),
    /// The search for runs.
    Find,
    /// Selection of voters and learners.
    Members,
    Branches,
    Recent,
    /// The errors in a lesson that could not be opened.
    LessonErrors(Vec<String>),
    Chapters,
    /// The summary that ends the tour.
    Recap,
    /// The glossary, optionally opened at a term.
    Glossary(Option<&'static str>),
    Challenges,
    /// The gallery, optionally opened at a card.
    Gallery(Option<String>),
    /// A run as a few panels.
    Strip,
    /// A trace from `raftarium check`.
    Trace(Rc<Trace>, TraceLabels),
}

/// The optional fields that a file has next to those of its [`Trace`].
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Deserialize)]
#[serde(default)]
pub struct TraceLabels {
    /// What the program calls each node. Without these, the texts have letters and "you".
    pub(super) node_ids: Vec<String>,
    /// The row and the index of the entry that the reason names.
    pub(super) named_entry: Option<(usize, u32)>,
}

/// A tab of the side panel, or on a phone a sheet that slides over the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Panel {
    /// The story: a summary of the run in sentences.
    Feed,
    /// The details of the selection.
    Inspector,
    /// The rules of figure 2.
    Rules,
    Invariants,
    Spacetime,
    Metrics,
    Settings,
    Legend,
    /// The editor for a table of logs.
    Logs,
    /// The task of the open challenge. It is never a sheet.
    Task,
}

#[derive(Debug)]
pub struct Layout {
    /// `true` for the phone layout.
    pub compact: bool,
    /// `true` if only the stage and its caption are shown, as in a presentation.
    pub slides: bool,
    /// `true` while the page is laid out for printing.
    pub is_printing: bool,
    pub overlay: Option<Overlay>,
    pub tab: Panel,
    /// The tab to which closing another one returns.
    pub home_tab: Panel,
    pub sheet: Option<Panel>,
}

impl Layout {
    pub const fn new(compact: bool) -> Self {
        Self {
            compact,
            slides: false,
            is_printing: false,
            overlay: None,
            tab: Panel::Feed,
            home_tab: Panel::Feed,
            sheet: None,
        }
    }

    pub fn shows(&self, panel: Panel) -> bool {
        if self.compact {
            self.sheet == Some(panel)
        } else {
            self.tab == panel
        }
    }

    pub const fn show(&mut self, panel: Panel) {
        if self.compact {
            self.sheet = Some(panel);
        } else {
            self.tab = panel;
        }
    }

    /// Returns to the story or the task, or on a phone closes the sheet.
    pub const fn close_panel(&mut self) {
        (self.tab, self.sheet) = (self.home_tab, None);
    }

    /// Shows a panel. If it is already open as a sheet or is the legend, closes it.
    pub fn toggle(&mut self, panel: Panel) {
        if self.shows(panel) && (self.compact || panel == Panel::Legend) {
            self.close_panel();
        } else {
            self.show(panel);
        }
    }

    /// Closes the dialog and the sheet.
    pub fn reveal_stage(&mut self) {
        self.overlay = None;
        self.sheet = None;
    }

    /// Returns `true` if a dialog covers the stage. The run then pauses, because the user cannot see it. The
    /// search dialog does not count: a search takes a long time, and the stage stays visible.
    pub const fn is_covered(&self) -> bool {
        !matches!(self.overlay, None | Some(Overlay::Find))
    }
}
