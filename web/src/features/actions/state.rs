//! UI state for actions on the stage: the open menu or card, the command form, and the chosen sides of a partition.

use crate::browser::{self, set_timeout, window};
use crate::features::actions::menu;
use crate::features::layout::{Layout, Overlay, Panel};
use crate::features::request::{Reply, Request};
use crate::stage::Stage;
use crate::ui::widgets::focus;
use raft_lab::command::{Command, Facts, Group};
use raft_lab::{Lab, Selection};
use raft_sim::{Instant, NodeId};
use web_sys::Document;
use yew::prelude::*;

/// Minimum radius at which nodes are large enough to click, in stage coordinates.
const CLICKABLE_RADIUS_MIN: f64 = 13.0;
/// Minimum window height for choosing partition sides on the stage, in pixels. In a smaller window, the stage
/// scrolls, but the buttons over its nodes do not.
const WINDOW_HEIGHT_MIN: f64 = 560.0;

/// Yew messages of the actions on the stage.
#[derive(Clone, Debug, PartialEq)]
pub enum Msg {
    OpenMenu(NodeId),
    CloseMenu,
    /// Run a command of a node's menu.
    Run(NodeId, Command),
    /// Cut or heal the link between two nodes.
    ToggleLink(NodeId, NodeId),
    /// Close the card of the selected message.
    Close,
    /// Show the details of an element in the side panel.
    Details(Selection),
    /// Open the command form for a command to this node.
    Write(NodeId),
    /// Pause the run while a message's card is open (`true`), or resume it (`false`).
    Hold(bool),
    /// Apply this command to the selected message.
    MessageCommand(Command),
    /// Draw the page again, because the nodes were moving when it was last drawn.
    Redraw,
    /// Split the network with these nodes on one side, or cancel if `None`.
    SidesChosen(Option<Vec<NodeId>>),
}

#[derive(Debug)]
pub struct Popovers {
    /// The node whose menu is open. It is not selected, because a selection changes the panels.
    pub(super) menu: Option<NodeId>,
    /// True if the run was playing before the user started to choose partition sides; `None` if the user is
    /// not choosing them.
    pub(super) resume_after_choosing: Option<bool>,
    /// The seed and the instant of the run that opening a message's card has paused.
    paused_run: Option<(u64, Instant)>,
    pub(super) send: Callback<Msg>,
}

impl Popovers {
    pub const fn new(send: Callback<Msg>) -> Self {
        Self {
            menu: None,
            resume_after_choosing: None,
            paused_run: None,
            send,
        }
    }

    /// Called when a message's card opens. `run` is the seed and the instant of the run if it is playing.
    const fn hold(&mut self, run: Option<(u64, Instant)>) {
        self.paused_run = run;
    }

    /// Called when the card closes. Returns true if the run must continue. Does not continue another run, or
    /// one that the user has moved in time while the card was open.
    fn release(&mut self, run: (u64, Instant)) -> bool {
        self.paused_run.take() == Some(run)
    }

    pub const fn open_menu(&mut self, node: NodeId) {
        self.menu = Some(node);
    }

    /// Closes the menu. If the focus is in it, returns the focus to its node.
    pub fn close_menu(&mut self) {
        let Some(node) = self.menu.take() else { return };
        let find = browser::element;
        if let Some(node) = find("[data-actions]:focus-within").and_then(|_| find(&menu::selector(node))) {
            focus(&node);
        }
    }

    /// Returns the message for a shortcut such as S. While a menu is open, it applies to the menu's node.
    pub fn menu_shortcut(&self, key: &str, single_keys: bool, lab: &Lab) -> Option<Msg> {
        let node = self.menu?;
        let command = Command::of_key(key, single_keys, &Facts::of(lab, Some(node)))?;
        (command.entry().group == Group::Node).then_some(Msg::Run(node, command))
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab, layout: &Layout) -> Reply {
        let run = (lab.cluster().seed(), lab.now());
        let inspector_open = layout.shows(Panel::Inspector);
        if let Msg::Details(_) = msg {
            focus_side_panel();
        }
        if !matches!(msg, Msg::Redraw | Msg::Hold(_)) {
            self.close_menu();
        }
        match msg {
            Msg::OpenMenu(node) => self.open_menu(node),
            Msg::Run(node, command) => {
                if let Some(why) = command.refusal(&lab.facts()) {
                    lab.notify(why);
                    return Reply::RENDER;
                }
                command.run_on(node, lab);
                return Request::RunChanged.into();
            }
            Msg::ToggleLink(a, b) => {
                lab.toggle_link(a.min(b), a.max(b));
                return Request::RunChanged.into();
            }
            Msg::Close if inspector_open => return Request::Select(None).into(),
            Msg::Close => lab.select(None),
            Msg::Details(of) => return Request::Inspect(of).into(),
            Msg::Write(node) => return Request::Write(Some(node)).into(),
            Msg::Hold(true) => {
                self.hold(lab.playing().then_some(run));
                lab.play(false);
            }
            Msg::Hold(false) => {
                if self.release(run) {
                    lab.play(true);
                }
            }
            Msg::MessageCommand(command) if self.paused_run.is_some() || !inspector_open => {
                return Reply::from(Request::Command(command)).and(Request::Select(None));
            }
            Msg::MessageCommand(command) => return Request::Command(command).into(),
            Msg::CloseMenu | Msg::Redraw => {}
            Msg::SidesChosen(side) => {
                let resume = Request::Play(self.resume_after_choosing.take().unwrap_or_default());
                return side
                    .map_or(Reply::RENDER, |side| Request::Partition(side).into())
                    .and(resume);
            }
        }
        Reply::RENDER
    }

    /// Lets the user choose the two sides of a partition: on the stage if its nodes are large enough,
    /// otherwise in a dialog. `stage` is `None` if its nodes cannot be clicked.
    pub fn choose_sides(&mut self, lab: &mut Lab, stage: Option<&Stage>) -> Reply {
        if stage.is_none_or(|stage| stage.layout().rim < CLICKABLE_RADIUS_MIN)
            || browser::window_height() < WINDOW_HEIGHT_MIN
        {
            return Request::Open(Overlay::Partition).into();
        }
        self.resume_after_choosing = Some(lab.playing());
        // Pause the run, unless the action applies to a real cluster, which cannot be paused.
        if !lab.modes().real.controls_real_cluster() {
            lab.play(false);
        }
        Request::CloseOverlay.into()
    }
}

/// Moves the focus to the side panel if the button that opens it was pressed with the keyboard. After a mouse
/// click, that button does not have the focus.
fn focus_side_panel() {
    let document = window().document();
    let focused = document.as_ref().and_then(Document::active_element);
    if focused.is_none_or(|focused| focused.get_attribute("data-command").as_deref() != Some("details")) {
        return;
    }
    set_timeout(0, || {
        _ = browser::element("[data-inspector] button").inspect(focus);
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn run_continues_after_message_card_only_from_the_same_instant() {
        let paused = (7, Instant(1_000));
        for (run, continues) in [
            (paused, true),
            ((7, Instant(1_001)), false),
            ((8, Instant(1_000)), false),
        ] {
            let mut popovers = Popovers::new(Callback::noop());
            popovers.hold(Some(paused));
            assert_eq!(popovers.release(run), continues, "{run:?}");
            assert!(!popovers.release(paused), "a card continues a run only once");
        }
        let mut popovers = Popovers::new(Callback::noop());
        popovers.hold(None);
        assert!(
            !popovers.release(paused),
            "the run was paused before the card opened"
        );
    }
}
