//! Draws the client: its name, a sign for the state of its last command, the command itself, and a line to
//! the node that has it.

use crate::i18n;
use crate::stage::layout::{ClientPlace, Layout};
use crate::stage::scene::{ClientMark, ClientState, Scene};
use crate::stage::svg::{LastDrawn, add, move_to, push_number, set, set_flag, set_number, set_rect};
use crate::stage::texts;
use crate::ui::geometry::{Point, Rect};
use raft_narration::format::shortened;
use raft_sim::Endpoint;
use web_sys::Element;

/// The maximum length of the command below the client, in characters.
const CHARS_MAX: usize = 13;
/// A long wait leaves the command this much.
const COMMAND_CHARS_MIN: usize = 6;
/// The least height of a target for a finger.
const TOUCH_HEIGHT: f64 = 44.0;

pub(crate) struct ClientSvg {
    is_second: bool,
    group: Element,
    line: Element,
    /// The centre of the node at which the line ends, and where it bends on its way.
    line_end: LastDrawn<Option<(Point, Point)>>,
    body: Element,
    touch_target: Element,
    sign: Element,
    /// Stands in place of the sign while commands are queued.
    queued: Element,
    name: Element,
    label_group: Element,
    command: Element,
    mark: LastDrawn<ClientMark>,
    selected: LastDrawn<bool>,
}

impl ClientSvg {
    /// A second client takes no commands, so it is only a picture.
    pub(crate) fn new(lines: &Element, layer: &Element, labels: &Element, is_second: bool) -> Self {
        let group = add(layer, "g", "client");
        if is_second {
            set(&group, "data-second-client", "");
            set(&group, "role", "img");
        } else {
            set(&group, "data-client", "");
            set(&group, "role", "button");
            set(&group, "tabindex", "0");
        }
        let touch_target = add(&group, "rect", "client-target");
        let body = add(&group, "rect", "client-body");
        let sign = add(&group, "path", "client-sign");
        let queued = add(&group, "text", "client-name");
        set(&queued, "data-queued", "");
        set(&queued, "text-anchor", "middle");
        let name = add(&group, "text", "client-name");
        name.set_text_content(Some(&if is_second {
            texts::SECOND_CLIENT
        } else {
            i18n::CLIENT
        }));
        let label_group = add(labels, "g", "label");
        let command = add(&label_group, "text", "fact client-command");
        set_flag(&command, "data-second", is_second);
        Self {
            is_second,
            group,
            line: add(lines, "polyline", "client-line"),
            line_end: LastDrawn::nothing(),
            body,
            touch_target,
            sign,
            queued,
            name,
            command,
            label_group,
            mark: LastDrawn::nothing(),
            selected: LastDrawn::nothing(),
        }
    }

    pub(crate) fn remove(&self) {
        for element in [&self.group, &self.line, &self.label_group] {
            element.remove();
        }
    }

    /// Dims the client while the tour focuses on something else.
    pub(crate) fn set_dimmed(&self, is_dimmed: bool) {
        for group in [&self.group, &self.label_group] {
            set_flag(group, "data-far", is_dimmed);
        }
    }

    pub(crate) fn mark_step(&self, scene: &Scene) {
        let acts = (scene.message_of_client()).is_some_and(|mark| mark.is_of_second_client == self.is_second);
        let brings = scene.arrived().is_some_and(|mark| {
            mark.is_of_second_client == self.is_second
                && [mark.name.from, mark.name.to].contains(&Endpoint::Client)
        });
        set_flag(&self.group, "data-acts", acts);
        set_flag(&self.line, "data-brings", brings);
    }

    pub(crate) fn place(&mut self, layout: &Layout) {
        self.line_end.forget();
        let (ClientPlace { body, label, .. }, font) = (layout.client_place(self.is_second), layout.font);
        set_rect(&self.body, body, body.height() / 2.0);
        // It grows downwards, because the header is above it.
        let bottom = body.bottom.max(body.top + TOUCH_HEIGHT);
        set_rect(&self.touch_target, Rect { bottom, ..body }, 0.0);
        let middle = body.centre().y;
        move_to(
            &self.sign,
            Point::new(body.right - font * 1.15, middle),
            &mut String::new(),
        );
        let name = Point::new(body.left + font * 0.85, middle + font * 0.35);
        let command = Point::new(label.left + 2.0, label.top + font);
        let queued = Point::new(body.right - font * 1.15, name.y);
        for (text, at) in [
            (&self.name, name),
            (&self.queued, queued),
            (&self.command, command),
        ] {
            for (name, value) in [("x", at.x), ("y", at.y), ("font-size", font)] {
                set_number(text, name, value);
            }
        }
        set(
            &self.command,
            "display",
            if label.width() > 0.0 { "inline" } else { "none" },
        );
    }

    pub(crate) fn paint(&mut self, mark: &ClientMark, selected: bool, layout: &Layout) {
        let ClientPlace { corner, port, .. } = layout.client_place(self.is_second);
        let end = mark.node.and_then(|node| {
            let centre = layout.position(node)?.centre;
            Some((centre, layout.client_bend(port, centre).unwrap_or(port)))
        });
        if self.line_end.changes_to(end) {
            let points =
                end.map(|(end, bend)| [corner, port, bend, end.step_towards(bend, layout.rim + 2.0)]);
            let mut text = String::new();
            for number in points.into_iter().flatten().flat_map(|point| [point.x, point.y]) {
                push_number(&mut text, number);
                text.push(' ');
            }
            set(&self.line, "points", &text);
        }
        if !self.is_second && self.selected.changes_to(selected) {
            set_flag(&self.group, "data-selected", selected);
            set(
                &self.group,
                "aria-pressed",
                if selected { "true" } else { "false" },
            );
        }
        if !self.mark.changes_to(mark.clone()) {
            return;
        }
        let (state, sign) = match mark.state {
            // The signs: a prompt, three dots, a tick and a cross.
            ClientState::Idle => ("idle", "M-4 -3l3 3l-3 3M1 4h4"),
            ClientState::Waiting => ("waiting", "M-4 1h.01M0 1h.01M4 1h.01"),
            ClientState::Done => ("done", "M-4 0l3 3l6 -6"),
            ClientState::Failed => ("failed", "M-3 -3l6 6M3 -3l-6 6"),
        };
        set(&self.group, "data-state", state);
        let queued = (mark.queued > 0).then(|| format!("+{}", mark.queued));
        set(&self.sign, "d", if queued.is_some() { "" } else { sign });
        self.queued.set_text_content(queued.as_deref());
        let name = match self.is_second {
            true => texts::second_client_label(&mark.command, mark.state),
            false => i18n::client_label(&mark.command, mark.open),
        };
        set(&self.group, "aria-label", &name);
        let wait = (mark.wait.as_ref()).map_or_else(String::new, |wait| format!(" \u{b7} {wait}"));
        let room = CHARS_MAX
            .saturating_sub(wait.chars().count())
            .max(COMMAND_CHARS_MIN);
        let label_text = shortened(mark.answer.as_ref().unwrap_or(&mark.short), room) + &wait;
        self.command.set_text_content(Some(&label_text));
        set_flag(&self.command, "data-routine", mark.is_routine);
        set(&self.command, "data-state", state);
    }
}
