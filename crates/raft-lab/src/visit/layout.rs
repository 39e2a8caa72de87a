//! What is open around the stage, and on top of it.

use raft_sim::Recording;
use raft_sim::edits::RuleName;
use std::rc::Rc;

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
    /// The summary that ends the tour.
    Recap,
    /// The glossary, optionally opened at a term.
    Glossary(Option<&'static str>),
}

/// A page that fills the window below the header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FullPage {
    Chapters,
    Cards,
    Challenges,
    Strip(StripOf),
    /// A trace from `raftarium check`.
    Trace,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StripOf {
    /// The summary of the run in sight.
    Run,
    /// The answer to how the table could arise.
    Table,
    /// A run in which an edit does harm. It need not be in the lab.
    Harm(Rc<Recording>),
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
    pub full_page: Option<FullPage>,
    pub overlay: Option<Overlay>,
    pub tab: Panel,
    /// The tab to which closing another one returns.
    pub home_tab: Panel,
    /// `false` while only the tabs of the panel are in sight.
    pub is_panel_open: bool,
    /// `true` if the user has opened the panel with a tab, and has not closed it since.
    pub keeps_panel_open: bool,
    pub sheet: Option<Panel>,
    /// `true` if the user has asked for the sheet's panel by name, and not for a step in it.
    pub sheet_has_tabs: bool,
    /// The rule that *Rules* is to open next.
    pub rule: Option<RuleName>,
}

impl Layout {
    pub const fn new(compact: bool) -> Self {
        Self {
            compact,
            slides: false,
            is_printing: false,
            full_page: None,
            overlay: None,
            tab: Panel::Feed,
            home_tab: Panel::Feed,
            is_panel_open: false,
            keeps_panel_open: false,
            sheet: None,
            sheet_has_tabs: false,
            rule: None,
        }
    }

    pub fn shows(&self, panel: Panel) -> bool {
        if self.compact {
            self.sheet == Some(panel)
        } else {
            self.is_panel_open && self.tab == panel
        }
    }

    pub const fn show(&mut self, panel: Panel) {
        if self.compact {
            self.sheet = Some(panel);
            self.sheet_has_tabs = false;
        } else {
            self.open_tab(panel);
        }
    }

    pub(super) const fn open_tab(&mut self, panel: Panel) {
        self.tab = panel;
        self.is_panel_open = true;
    }

    /// Returns to the task, or to the story if the user keeps it open. Otherwise closes the panel or the sheet.
    pub const fn close_panel(&mut self) {
        (self.tab, self.sheet) = (self.home_tab, None);
        self.is_panel_open = self.keeps_panel_open || matches!(self.tab, Panel::Task);
    }

    /// Follows the beginning or the end of a challenge, unless another tab is in use.
    pub(super) fn set_home(&mut self, home: Panel) {
        let old = std::mem::replace(&mut self.home_tab, home);
        if old != home && (self.tab == old || !self.is_panel_open) {
            self.tab = home;
            self.is_panel_open = self.keeps_panel_open || home == Panel::Task;
        }
    }

    /// Shows a panel. If it is already open as a sheet or is the legend, closes it.
    pub fn toggle(&mut self, panel: Panel) {
        if self.shows(panel) && (self.compact || panel == Panel::Legend) {
            self.close_panel();
        } else {
            self.show(panel);
        }
    }

    /// Closes all that covers the stage.
    pub fn reveal_stage(&mut self) {
        (self.overlay, self.full_page, self.sheet) = (None, None, None);
    }

    /// Returns `true` if a dialog or a page covers the stage. The run then pauses, because the user cannot see it.
    /// The search dialog does not count: a search takes a long time, and the stage stays visible.
    pub const fn is_covered(&self) -> bool {
        self.full_page.is_some() || !matches!(self.overlay, None | Some(Overlay::Find))
    }
}
