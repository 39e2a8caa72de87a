//! Keyboard handling: a focused control receives the keys that it uses, and all other keys run commands.

use crate::app::{App, Msg};
use crate::browser;
use crate::features::actions::state as popovers;
use crate::features::embed::keys as embed;
use crate::features::pointer;
use crate::features::present::state as present;
use crate::features::request::{Reply, Request};
use crate::features::spacetime::state as spacetime;
use crate::features::tour::state as tour;
use crate::features::tour::view::Press;
use crate::stage::pointer::Target;
use crate::ui::keys::{ARROW_KEY_CONTROLS, PRESSABLE_CONTROLS, TEXT_INPUTS, target, within};
use raft_lab::Selection;
use raft_lab::command::{CTRL_PREFIX, Command, Facts, node_of_digit};
use raft_sim::NodeId;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, KeyboardEvent};

/// What a key press does.
enum Action {
    /// Nothing, and the browser must not scroll either.
    Swallow,
    Request(Request),
    Press(Press),
    Popover(popovers::Msg),
    Diagram,
    Click(Target),
    More(Target),
    Rove(Element),
    SelectNode(NodeId),
}

impl App {
    /// Returns whether the page uses a key, so that the browser must not act on it. The listener has to ask
    /// this at once: on a busy page, yew delivers the message only after the event has ended.
    pub(super) fn handles_key(&self, event: &KeyboardEvent) -> bool {
        self.action(event).is_some()
    }

    pub(super) fn key(&mut self, event: &KeyboardEvent) -> Reply {
        let key = event.key();
        let Some(action) = self.action(event) else {
            return if key == "Escape" {
                self.leave(event)
            } else {
                Reply::NOTHING
            };
        };
        match action {
            Action::Swallow => Reply::NOTHING,
            Action::Request(request) => request.into(),
            Action::Press(press) => self.handle(Msg::Tour(press)),
            Action::Popover(msg) => {
                self.controls
                    .popovers
                    .update(msg, &mut self.visit.lab, &self.visit.layout)
            }
            Action::Diagram => {
                self.panels.diagram.key(&key, &mut self.visit.lab);
                Reply::RENDER
            }
            Action::Click(what) => {
                self.panels.logs.wants_focus = matches!(what, Target::Proof(_));
                let on_client = self.client_click();
                pointer::click(what, &mut self.visit.lab, on_client)
            }
            Action::More(what) => pointer::more(what, &self.visit.lab),
            Action::Rove(from) => {
                self.stage.rove(&from, &key);
                Reply::NOTHING
            }
            Action::SelectNode(node) => {
                self.controls.popovers.close_menu();
                self.stage.focus_node(node);
                Request::Select(Some(Selection::Node(node))).into()
            }
        }
    }

    /// Leaves a text field, or a dialog that is not drawn yet. Once it is drawn, a dialog handles Escape itself.
    fn leave(&self, event: &KeyboardEvent) -> Reply {
        if self.visit.layout.overlay.is_some() {
            if !browser::has_dialog() {
                return Request::CloseOverlay.into();
            }
        } else if let Some(field) = target(event).filter(|_| within(event, TEXT_INPUTS)) {
            let _ = field.unchecked_ref::<HtmlElement>().blur();
        }
        Reply::NOTHING
    }

    fn action(&self, event: &KeyboardEvent) -> Option<Action> {
        let key = event.key();
        if self.visit.layout.overlay.is_some() {
            None
        } else if event.ctrl_key() || event.meta_key() || event.alt_key() {
            self.chord(event, &key)
        } else if self.visit.layout.full_page.is_some() {
            None
        } else if self.embed.is_some() {
            self.embed_key(event, &key)
        } else if self.visit.layout.slides {
            self.slides_key(event, &key)
        } else {
            self.page_key(event, &key)
        }
    }

    /// Handles a key with Control or Command, which works even in text fields. Like the functions below,
    /// returns `None` if the key is left to the browser.
    fn chord(&self, event: &KeyboardEvent, key: &str) -> Option<Action> {
        if event.alt_key() || self.embed.is_some() || self.visit.layout.slides {
            return None;
        }
        let command = Command::of_key(
            &format!("{CTRL_PREFIX}{}", key.to_ascii_lowercase()),
            true,
            &self.visit.lab.facts(),
        )?;
        Some(Action::Request(Request::Command(command)))
    }

    fn shortcut(&self, key: &str, allows: fn(Command) -> bool) -> Option<Action> {
        let facts = Facts {
            slides: self.visit.layout.slides,
            ..self.visit.lab.facts()
        };
        let command = Command::of_key(key, self.preferences.single_keys, &facts)?;
        allows(command).then(|| Action::Request(Request::Command(command)))
    }

    fn embed_key(&self, event: &KeyboardEvent, key: &str) -> Option<Action> {
        if let Some(action) = self.stage_key(event, key) {
            return Some(action);
        }
        if within(event, TEXT_INPUTS) || presses_control(event, key) {
            return None;
        }
        let has_panel = self.embed.as_ref().is_some_and(|embedded| embedded.controls);
        let press = tour::key(key, &self.visit.lab).filter(|_| has_panel);
        (press.map(Action::Press))
            // The frame keeps the run that the host page chose, with the same event numbers.
            .or_else(|| self.shortcut(key, Command::is_playback))
            // Keep the host page from scrolling.
            .or_else(|| embed::is_scroll_key(key).then_some(Action::Swallow))
    }

    fn slides_key(&self, event: &KeyboardEvent, key: &str) -> Option<Action> {
        if within(event, TEXT_INPUTS) || presses_control(event, key) {
            return None;
        }
        tour::key_of_page(key, &self.visit.lab)
            .map(Action::Press)
            .or_else(|| self.shortcut(key, present::allows))
    }

    fn page_key(&self, event: &KeyboardEvent, key: &str) -> Option<Action> {
        if within(event, TEXT_INPUTS) {
            return None;
        }
        if within(event, "[data-spacetime]") && spacetime::KEYS.contains(&key) {
            return Some(Action::Diagram);
        }
        if let Some(action) = self.stage_key(event, key) {
            return Some(action);
        }
        let single_keys = self.preferences.single_keys;
        if let Some(msg) = self
            .controls
            .popovers
            .menu_shortcut(key, single_keys, &self.visit.lab)
        {
            return Some(Action::Popover(msg));
        }
        let moves = matches!(
            key,
            "ArrowLeft" | "ArrowRight" | "ArrowUp" | "ArrowDown" | "Home" | "End"
        );
        if (moves && within(event, ARROW_KEY_CONTROLS)) || presses_control(event, key) {
            return None;
        }
        let pages = matches!(key, "PageDown" | "PageUp") && !self.visit.lab.is_in_chapter();
        if pages && (within(event, ARROW_KEY_CONTROLS) || within(event, ".scroll")) {
            return None;
        }
        let node = || node_of_digit(key, self.visit.lab.facts().nodes).filter(|_| single_keys);
        (tour::key_of_page(key, &self.visit.lab).map(Action::Press))
            .or_else(|| self.shortcut(key, |_| true))
            .or_else(|| node().map(Action::SelectNode))
    }

    /// Handles keys for elements of the stage: enter and space click an element, Shift+Enter is a right click,
    /// and arrows move between elements.
    fn stage_key(&self, event: &KeyboardEvent, key: &str) -> Option<Action> {
        let element = target(event)?;
        let what = Target::of(&element);
        match key {
            _ if what == Target::Background => None,
            // The element is already selected, so the space bar pauses the run as usual.
            " " if self.visit.lab.selection().map(Target::Selection) == Some(what) => None,
            // The node or link of the last move still has the focus.
            " " if self.has_task() => None,
            "Enter" if event.shift_key() => Some(Action::More(what)),
            " " | "Enter" if !event.repeat() => Some(Action::Click(what)),
            " " | "Enter" => Some(Action::Swallow),
            _ => (self.stage.next_focus(&element, key).is_some()).then_some(Action::Rove(element)),
        }
    }
}

/// Returns `true` if the focused control treats the key as a click.
fn presses_control(event: &KeyboardEvent, key: &str) -> bool {
    // A link ignores the space bar, except in a menu.
    let is_pressed = key == "Enter" || key == " " && !within(event, "a:not([data-dialog] a)");
    is_pressed && within(event, PRESSABLE_CONTROLS)
}
