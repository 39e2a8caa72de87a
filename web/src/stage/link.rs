//! Draws a link between two nodes: a thin line with a wide hit area. A cut link is red with a cross.

use crate::i18n;
use crate::stage::layout::Layout;
use crate::stage::outline;
use crate::stage::scene::{Cut, LinkMark};
use crate::stage::svg::{LastDrawn, add, move_to, set, set_flag, set_line};
use crate::ui::geometry::Point;
use raft_sim::{letter, node_name};
use web_sys::Element;

pub(crate) struct LinkSvg {
    group: Element,
    line: Element,
    broken: Element,
    hit: Element,
    cross: Element,
    /// Points along the direction that is cut, if the other one works.
    arrow: Element,
    cut: LastDrawn<Cut>,
    selected: LastDrawn<bool>,
    usage: LastDrawn<[bool; 3]>,
    span: (Point, Point),
}

impl LinkSvg {
    pub(crate) fn new(mark: &LinkMark, links: &Element) -> Self {
        let group = add(links, "g", "link");
        set(&group, "data-link", &mark.name());
        set(&group, "role", "button");
        set(&group, "tabindex", "-1");
        let [line, broken, hit] = ["line", "broken", "hit"].map(|class| add(&group, "line", class));
        let cross = add(&group, "g", "cross");
        set(&add(&cross, "circle", "cross-paper"), "r", "9");
        set(
            &add(&cross, "path", "cross-sign"),
            "d",
            "M-5 -5l10 10M5 -5l-10 10",
        );
        Self {
            arrow: add(&group, "path", "cut-arrow"),
            group,
            line,
            broken,
            hit,
            cross,
            cut: LastDrawn::nothing(),
            selected: LastDrawn::nothing(),
            usage: LastDrawn::nothing(),
            span: Default::default(),
        }
    }

    pub(crate) const fn element(&self) -> &Element {
        &self.group
    }

    pub(crate) fn remove(&self) {
        self.group.remove();
    }

    /// A link is `active` if a leader or a candidate uses it. If its nodes are on different islands (`apart`), a
    /// wall is drawn instead. It is `offered` if the caption suggests cutting it.
    pub(crate) fn set_usage(&mut self, active: bool, apart: bool, offered: bool) {
        if self.usage.changes_to([active, apart, offered]) {
            set_flag(&self.group, "data-offered", offered);
            set_flag(&self.group, "data-active", active);
            set_flag(&self.group, "data-apart", apart);
        }
    }

    /// Draws the link between its nodes, from rim to rim.
    pub(crate) fn place(&mut self, layout: &Layout, a: Point, b: Point) {
        let beyond = layout.rim + 2.0;
        self.span = layout.span(a, beyond, b, beyond);
        set_line(&self.line, self.span.0, self.span.1);
        set_line(&self.hit, self.span.0, self.span.1);
        // With its bounding box, this tells `pointer::hit_test` where the line is on the screen.
        set_flag(&self.line, "data-falls", (b.x - a.x) * (b.y - a.y) > 0.0);
        self.cut.forget();
    }

    pub(crate) fn paint(&mut self, mark: &LinkMark, selected: bool) {
        if self.selected.changes_to(selected) {
            set_flag(&self.group, "data-selected", selected);
        }
        if !self.cut.changes_to(mark.cut) {
            return;
        }
        let (a, b) = (letter(mark.a), letter(mark.b));
        let (from, to) = self.span;
        let middle = from.towards(to, 0.5);
        // If only one direction is cut, the half of the line near the receiver is drawn as broken.
        let (name, begins, ends) = match mark.cut {
            Cut::None => ("none".to_owned(), from, to),
            Cut::Both => ("both".to_owned(), from, to),
            Cut::AToB => (format!("{a}-{b}"), middle, to),
            Cut::BToA => (format!("{b}-{a}"), from, middle),
        };
        set(&self.group, "data-cut", &name);
        let (forward, back) = (mark.cuts_from(mark.a), mark.cuts_from(mark.b));
        let label = i18n::link_label(node_name(mark.a), node_name(mark.b), forward, back);
        set(&self.group, "aria-label", &label);
        set_line(&self.broken, begins, ends);
        let arrow = match mark.cut {
            Cut::AToB => arrowhead(to, from),
            Cut::BToA => arrowhead(from, to),
            Cut::None | Cut::Both => Vec::new(),
        };
        set(&self.arrow, "d", &outline::path(&arrow));
        move_to(&self.cross, begins.towards(ends, 0.5), &mut String::new());
    }
}

/// The corners of an arrowhead at `tip`, the end of a line that begins at `from`.
fn arrowhead(tip: Point, from: Point) -> Vec<Point> {
    let back = tip.step_towards(from, 11.0);
    let (x, y) = ((back.x - tip.x) / 2.0, (back.y - tip.y) / 2.0);
    vec![
        Point::new(back.x + y, back.y - x),
        tip,
        Point::new(back.x - y, back.y + x),
    ]
}
