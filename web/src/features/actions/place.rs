//! Placement of a card: next to its target, inside the stage, covering as little as possible.

use crate::ui::geometry::{Point, Rect, Size};

/// Distance between a card and its target, in pixels.
const TARGET_GAP: f64 = 12.0;
/// Minimum distance between a card and the edge of the stage, in pixels.
const EDGE_MARGIN: f64 = 8.0;
/// Distance between two candidate positions, in pixels.
const CANDIDATE_SPACING: f64 = 12.0;

/// Areas to consider when placing a card, in pixels relative to the stage's top left corner.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Surroundings {
    /// The element that the card belongs to: the disc of a node, or a message.
    pub target: Rect,
    /// Areas that belong to the target, such as its label. The card should not cover them.
    pub own: Vec<Rect>,
    /// The discs of the other nodes. The card rather covers text than one of them.
    pub nodes: Vec<Rect>,
    /// Areas of all other elements that can be read or clicked. The card should cover as little of them as
    /// possible.
    pub others: Vec<Rect>,
    /// The area in which the card may be placed.
    pub room: Rect,
}

impl Surroundings {
    /// Returns the best position for the top left corner of a card of this size.
    pub fn place(&self, size: Size) -> Point {
        let (width, height) = (size.width, size.height);
        let mut best = (f64::INFINITY, Point::default());
        let mut consider = |x: f64, y: f64| {
            let at = self.inside(Point::new(x, y), size);
            let cost = self.cost(at, size);
            if cost < best.0 {
                best = (cost, at);
            }
        };
        // Try positions next to the target alone, and next to the area that contains the target and its
        // label.
        let whole = self.own.iter().copied().fold(self.target, Rect::and);
        for Rect {
            left,
            top,
            right,
            bottom,
        } in [self.target, whole]
        {
            for y in steps(top - height, bottom) {
                consider(right + TARGET_GAP, y);
                consider(left - TARGET_GAP - width, y);
            }
            for x in steps(left - width, right) {
                consider(x, bottom + TARGET_GAP);
                consider(x, top - TARGET_GAP - height);
            }
        }
        best.1
    }

    /// Moves a card into `room`. A card that is larger than `room` starts at the top left corner of `room`.
    fn inside(&self, at: Point, size: Size) -> Point {
        let room = self.room;
        let fit = |at: f64, from: f64, to: f64| at.min(to - EDGE_MARGIN).max(from + EDGE_MARGIN);
        Point::new(
            fit(at.x, room.left, room.right - size.width),
            fit(at.y, room.top, room.bottom - size.height),
        )
    }

    /// Cost of a position. It grows with the area that the card covers and with its distance from the target.
    fn cost(&self, at: Point, size: Size) -> f64 {
        let card = Rect::new(at.x, at.y, at.x + size.width, at.y + size.height);
        let hidden = |areas: &[Rect]| areas.iter().map(|area| overlap_area(card, *area)).sum::<f64>();
        let middle = |rect: Rect| {
            Point::new(
                f64::midpoint(rect.left, rect.right),
                f64::midpoint(rect.top, rect.bottom),
            )
        };
        let distance = middle(card).distance(middle(self.target));
        let discs = 10_000.0 * overlap_area(card, self.target) + 1_000.0 * hidden(&self.nodes);
        discs + 100.0 * hidden(&self.own) + hidden(&self.others) + distance
    }
}

/// Area of the intersection.
fn overlap_area(a: Rect, b: Rect) -> f64 {
    let width = a.right.min(b.right) - a.left.max(b.left);
    let height = a.bottom.min(b.bottom) - a.top.max(b.top);
    width.max(0.0) * height.max(0.0)
}

/// Values from `from` to `to` inclusive, in steps of `CANDIDATE_SPACING`.
fn steps(from: f64, to: f64) -> impl Iterator<Item = f64> {
    let mut next = Some(from);
    std::iter::from_fn(move || {
        let at = next?;
        next = (at < to).then(|| (at + CANDIDATE_SPACING).min(to));
        Some(at)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const CARD: Size = Size::new(170.0, 190.0);

    fn around(x: f64, y: f64) -> Surroundings {
        Surroundings {
            target: Rect::around(Point::new(x, y), 44.0),
            own: Vec::new(),
            nodes: Vec::new(),
            others: Vec::new(),
            room: Rect::new(0.0, 50.0, 880.0, 500.0),
        }
    }

    fn card(around: &Surroundings) -> Rect {
        let at = around.place(CARD);
        Rect::new(at.x, at.y, at.x + CARD.width, at.y + CARD.height)
    }

    #[test]
    fn action_card_stays_inside_the_stage_and_does_not_cover_its_node() {
        for x in [50.0, 300.0, 830.0] {
            for y in [100.0, 280.0, 450.0] {
                let around = around(x, y);
                let card = card(&around);
                assert!(around.room.holds(card), "{x} {y}: {card:?}");
                assert!(!card.overlaps(around.target), "{x} {y}: {card:?}");
            }
        }
    }

    #[test]
    fn action_card_does_not_cover_the_label_of_its_node() {
        let mut around = around(500.0, 160.0);
        around.own = vec![Rect::new(550.0, 120.0, 700.0, 200.0)];
        let card = card(&around);
        assert!(!card.overlaps(around.own[0]), "{card:?}");
    }

    #[test]
    fn action_card_hides_another_node_only_if_no_space_is_free() {
        let mut around = around(400.0, 280.0);
        let right = Rect::around(Point::new(540.0, 280.0), 44.0);
        around.nodes = vec![right];
        assert!(!card(&around).overlaps(right));
        // On a full stage, the card must still not cover its own node.
        around.nodes = vec![around.room];
        assert!(!card(&around).overlaps(around.target));
    }

    #[test]
    fn action_card_is_placed_beyond_the_label_if_there_is_space() {
        let mut around = around(580.0, 250.0);
        around.own = vec![Rect::new(640.0, 220.0, 700.0, 270.0)];
        around.others = vec![
            Rect::new(0.0, 50.0, 520.0, 500.0),
            Rect::new(520.0, 330.0, 880.0, 500.0),
        ];
        let card = card(&around);
        for area in around.own.iter().chain(&around.others) {
            assert!(!card.overlaps(*area), "{card:?} hides {area:?}");
        }
    }

    #[test]
    fn action_card_larger_than_the_stage_starts_inside_it() {
        let mut around = around(60.0, 90.0);
        around.room = Rect::new(0.0, 0.0, 120.0, 180.0);
        let at = around.place(CARD);
        assert!(at.x >= 0.0 && at.y >= 0.0, "{at:?}");
    }
}
