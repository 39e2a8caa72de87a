//! Draws the chips: small copies of the board's cells at the rims of their nodes.

use crate::stage::board::cell::Cell;
use crate::stage::board::signs::CellSvg;
use crate::stage::board::worn::Worn;
use crate::stage::layout::{Layout, count_as_f64};
use crate::stage::scene::hue;
use crate::stage::svg::{add_rect, clear, set};
use crate::ui::geometry::{Point, Rect, Size};
use raft_sim::{NodeId, letter};
use web_sys::Element;

/// A longer command loses the end of its key.
const CHARS_MAX: usize = 8;
/// The width of a character, and the room for the margins.
const CHAR_WIDTH: f64 = 7.8;
const PADDING: f64 = 12.0;
/// A narrower chip has no words.
const WORDS_WIDTH_MIN: f64 = 24.0;

pub(crate) struct Chips {
    layer: Element,
    /// Has an unseen twin of each chip, to point at. It is below the links, so that a chip takes no click from one.
    targets: Element,
    /// Each with its colour.
    drawn: Vec<(Worn, u64)>,
    is_placed: bool,
}

impl Chips {
    pub(crate) fn new(layer: Element, targets: Element) -> Self {
        set(&layer, "aria-hidden", "true");
        Self {
            layer,
            targets,
            drawn: Vec::new(),
            is_placed: true,
        }
    }

    /// Must be called when the nodes have moved.
    pub(crate) const fn forget(&mut self) {
        self.is_placed = false;
    }

    /// While the nodes move from `layout` to `goal`, each chip already has its later place at its node.
    pub(crate) fn paint<'a>(
        &mut self,
        worn: impl Iterator<Item = &'a Worn> + Clone,
        layout: &Layout,
        goal: &Layout,
    ) {
        let with_hues = worn.map(|one| (one, hue(one.cell.term)));
        if self.is_placed
            && with_hues
                .clone()
                .eq(self.drawn.iter().map(|(one, hue)| (one, *hue)))
        {
            return;
        }
        self.drawn = with_hues.map(|(one, hue)| (one.clone(), hue)).collect();
        self.is_placed = true;
        clear(&self.layer);
        clear(&self.targets);
        if self.drawn.is_empty() {
            return;
        }
        let number = |node: NodeId| (node.0 as usize).saturating_sub(1);
        let worn = || self.drawn.iter().map(|(one, _)| one);
        let replaced = || worn().filter_map(|one| Some((one.node, one.replaced.as_ref()?)));
        let cells = || worn().map(|one| (one.node, &one.cell)).chain(replaced());
        let chars = cells().map(|(_, cell)| cell.text.chars().count()).max();
        let width = count_as_f64(chars.unwrap_or(0).clamp(1, CHARS_MAX)) * CHAR_WIDTH + PADDING;
        let size = Size::new(width, if layout.compact { 17.0 } else { 23.0 });
        let places = goal.chips(size, &Vec::from_iter(replaced().map(|(node, _)| number(node))));
        let numbers = worn().map(|one| number(one.node)).chain(goal.nodes.len()..);
        for ((node, cell), place) in cells().zip(numbers) {
            let positions = layout.position(node).zip(goal.position(node));
            if let Some(((now, later), rect)) = positions.zip(places.get(place)) {
                let offset = Point::new(now.centre.x - later.centre.x, now.centre.y - later.centre.y);
                self.draw(node, cell, rect.moved(offset));
            }
        }
    }

    fn draw(&self, node: NodeId, cell: &Cell, rect: Rect) {
        let shapes = CellSvg::new(&self.layer);
        shapes.draw_small(cell, rect, rect.width() >= WORDS_WIDTH_MIN);
        for element in [&shapes.group, &add_rect(&self.targets, "", rect, 0.0)] {
            set(element, "data-chip", &letter(node).to_string());
            set(element, "data-column", &cell.index.to_string());
        }
    }
}
