//! The corners of the network that belong to the clients.

use crate::stage::layout::plan::{Plan, Shape};
use crate::stage::layout::{Areas, GAP, LabelDetail, MARGIN};
use crate::ui::geometry::{Point, Rect, Size};

/// The width of the switch "keep writing", with its text on one line.
const SWITCH_WIDTH: f64 = 132.0;
/// The width of the switch with its text on two lines.
const WRAPPED_SWITCH_WIDTH: f64 = 82.0;
/// In a narrower network, the text of a switch beside the client has two lines.
const WRAP_SWITCH_BELOW_WIDTH: f64 = 600.0;
/// In a network that is narrower and lower than this, the switch fits neither left of the top node nor above it,
/// and goes to the right edge.
const DETACH_SWITCH_BELOW: Size = Size::new(380.0, 240.0);

/// How the nodes make way for the client.
#[derive(Clone, Copy, Debug)]
pub(super) enum Clearance {
    None,
    BelowBody,
    BelowLabel,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ClientPlace {
    /// The rounded box.
    pub body: Rect,
    pub label: Rect,
    /// Where its line begins.
    pub corner: Point,
    /// Where its messages begin: clear of its controls, which would hide them.
    pub port: Point,
}

pub(super) struct Corner {
    pub(super) body: Rect,
    pub(super) label: Rect,
    pub(super) switch: Option<Rect>,
    /// Where the client's messages begin, if they must avoid a control beside it.
    pub(super) port: Option<Point>,
}

impl Corner {
    /// The client is at the upper left. Without a switch, it is beside a single node.
    /// The switch is in the client's row, where it takes no height from the nodes.
    pub(super) fn new(plan: Plan, areas: Areas) -> Self {
        let (area, font) = (areas.network, plan.font());
        let height = if plan.compact { 24.0 } else { 36.0 };
        let left = area.left + if plan.compact { MARGIN } else { 2.0 * MARGIN };
        let top = if plan.count == 1 && !areas.has_switch {
            area.centre().y - height / 2.0
        } else {
            area.top + 2.0
        };
        let body = rect(left, top, Size::new(font * 5.8, height));
        let words = match plan.label_detail {
            LabelDetail::All => Size::new(font * 7.0, font + 2.0),
            LabelDetail::Term | LabelDetail::Nothing => Size::default(),
        };
        let width = if area.width() < WRAP_SWITCH_BELOW_WIDTH {
            WRAPPED_SWITCH_WIDTH
        } else {
            SWITCH_WIDTH
        };
        let is_attached =
            area.width() >= DETACH_SWITCH_BELOW.width || area.height() >= DETACH_SWITCH_BELOW.height;
        let left = if is_attached {
            body.right + GAP
        } else {
            area.right - GAP - width
        };
        Self {
            body,
            label: rect(body.left, body.bottom + 2.0, words),
            switch: areas
                .has_switch
                .then(|| rect(left, body.top, Size::new(width, body.height()))),
            port: (areas.has_switch && is_attached)
                .then(|| Point::new(left + 2.0 * GAP, body.bottom + 2.0 * GAP)),
        }
    }

    /// Islands leave the client's row free. If there is no room for its label below it, the label goes there.
    pub(super) fn keep_label_in_row(&mut self, font: f64, network: Rect) {
        let left = self
            .switch
            .filter(|_| self.port.is_some())
            .unwrap_or(self.body)
            .right
            + GAP;
        let label = rect(
            left,
            self.body.centre().y - font * 0.65,
            Size::new(font * 7.0, font + 2.0),
        );
        if self.label.width() <= 0.0 && network.holds(label) {
            self.label = label;
        }
    }

    /// Places a second client next to the last island: at the upper right, or below stacked islands. Shrinks
    /// `area` if it `takes_room`. A ring usually leaves that corner free.
    pub(super) fn second_client(&mut self, plan: Plan, area: &mut Rect, takes_room: bool) -> ClientPlace {
        let font = plan.font();
        let size = Size::new(font * 7.0, self.body.height());
        let (words, mut left) = (
            Size::new(font * 7.6, font + 2.0),
            area.right - MARGIN - font * 7.6,
        );
        if plan.shape == Shape::Stacked {
            area.bottom -= size.height + GAP;
            let body = rect(left - words.width, area.bottom + GAP, size);
            let port = Point::new(body.centre().x, body.top);
            let label = rect(body.right + GAP, body.centre().y - font * 0.65, words);
            return ClientPlace {
                body,
                label,
                corner: port,
                port,
            };
        }
        let mut top = self.body.top;
        if let Some(switch) = self.switch.filter(|switch| switch.right > left) {
            match switch.left - size.width - GAP {
                beside if beside >= self.body.right + GAP => left = beside,
                _ => top = switch.bottom + 2.0,
            }
        }
        let body = rect(left, top, size);
        let label = rect(left + GAP, body.bottom + 2.0, words);
        if takes_room {
            area.top = area.top.max(label.bottom + GAP);
            // That leaves room for the first client's label too, which would else go into their row.
            if self.label.width() <= 0.0 {
                self.label = rect(
                    self.label.left,
                    self.label.top,
                    Size::new(size.width, words.height),
                );
            }
        }
        // The line runs down beside the label before it turns to its node.
        let corner = Point::new(body.left + GAP / 2.0, body.bottom - GAP);
        ClientPlace {
            body,
            label,
            corner,
            port: Point::new(body.left, label.bottom + 2.0),
        }
    }

    /// The part of the network that is left for the nodes.
    pub(super) fn rest_of(&self, network: Rect, clearance: Clearance) -> Rect {
        let top = match clearance {
            Clearance::None => network.top,
            Clearance::BelowBody => self.body.bottom + 2.0,
            Clearance::BelowLabel => self.label.bottom + 2.0,
        };
        Rect { top, ..network }
    }
}

const fn rect(left: f64, top: f64, size: Size) -> Rect {
    Rect::new(left, top, left + size.width, top + size.height)
}
