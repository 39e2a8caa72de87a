//! Switches between the panels and handles the controls of the story.

use crate::browser::{self, storage};
use crate::features::layout::{Layout, Panel};
use crate::features::request::{Reply, Request};
use raft_lab::{Lab, Selection};

#[derive(Clone, Copy, Debug)]
pub enum Msg {
    Tab(Panel),
    /// Open or close a sheet.
    Sheet(Panel),
    /// Open or close the parts of a step, on a phone.
    Step,
    Close,
    /// Show older lines of the story.
    Earlier,
}

pub fn update(msg: Msg, lab: &mut Lab, layout: &mut Layout) -> Reply {
    let is_closing = matches!(msg, Msg::Close) && !layout.shows(Panel::Legend) && !lab.is_in_lesson();
    let is_opening = matches!(msg, Msg::Tab(_)) && !layout.is_panel_open && !lab.is_in_lesson();
    if !layout.compact && (is_closing || is_opening) {
        layout.keeps_panel_open = is_opening;
        storage::save_keeps_panel_open(is_opening);
    }
    match msg {
        Msg::Tab(Panel::Feed) if lab.narration().feed_details() => {
            lab.show_details(false);
            layout.show(Panel::Feed);
        }
        Msg::Tab(panel) => layout.show(panel),
        Msg::Sheet(panel) => layout.toggle(panel),
        Msg::Step => layout.toggle(Panel::Feed),
        Msg::Close => {
            layout.close_panel();
            lab.change(|parts, _| parts.selected.forget_why());
            // The card of a message stays after the sheet has closed.
            if lab.message().is_none() {
                lab.select(None);
            }
        }
        Msg::Earlier => lab.change(|parts, _| parts.narration.show_earlier()),
    }
    layout.sheet_has_tabs |= matches!(msg, Msg::Tab(_) | Msg::Sheet(_));
    Request::ShowAll.into()
}

/// Brings the step at the top of the story into sight. A panel that the user may be watching stays in front.
pub fn reveal_step(lab: &mut Lab, layout: &mut Layout) {
    if lab.shown_step().is_none() {
        return;
    }
    let is_outdated = match (layout.tab, lab.selection()) {
        (Panel::Inspector, Some(Selection::Message(_))) => lab.message().is_none(),
        (Panel::Inspector, selection) => selection.is_none(),
        (tab, _) => tab == Panel::Settings,
    };
    let can_open = !layout.is_panel_open && !layout.slides && !lab.is_in_chapter();
    if (is_outdated || can_open) && !layout.compact {
        lab.change(|parts, _| parts.selected.forget_why());
        layout.show(layout.home_tab);
    }
    if let Some(story) = browser::element(".panel > .scroll").filter(|_| layout.shows(Panel::Feed)) {
        story.set_scroll_top(0);
    }
}

/// Selects an element, and shows its details where there is room. `None` clears the selection and closes them.
pub fn select(selection: Option<Selection>, lab: &mut Lab, layout: &mut Layout) {
    // Close the open explanation. Otherwise, the inspector would show it instead of the selection.
    lab.change(|parts, _| parts.selected.forget_why());
    lab.select(selection);
    if selection.is_some() {
        layout.tab = Panel::Inspector;
        layout.is_panel_open |= !lab.is_in_opening() && !lab.is_in_chapter();
    } else if layout.tab != layout.home_tab && !layout.compact {
        layout.close_panel();
    } else {
        layout.tab = layout.home_tab;
    }
}
