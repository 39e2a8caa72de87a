//! Places the label of a loop (an outline around a group of nodes), inside or next to it, without covering a
//! node or another label.
//!
//! Each possible position has a cost, and the label gets the position with the lowest cost.

use crate::stage::layout::{Layout, Position, Side};
use crate::stage::outline::holds;
use crate::ui::geometry::{Point, Rect};

/// Horizontal and vertical distance between candidate positions.
const CANDIDATE_SPACING: (f64, f64) = (12.0, 8.0);
/// Distance by which the nodes' labels move outwards to make room for outlines. Must equal the value in
/// islands.css.
const NODE_LABEL_SHIFT: f64 = 10.0;
/// Free space around a label.
const PADDING: f64 = 4.0;
/// The labels of loops may extend this far below the lowest node or node label.
const BOTTOM_OVERHANG: f64 = 24.0;
/// The largest distance between neighbouring points of an outline. Distances to the outline are measured to
/// these points.
const POINT_SPACING: f64 = 12.0;
/// A label that is closer than this to a point of an outline may overlap the outline.
const CLEARANCE: f64 = POINT_SPACING / 2.0 + 1.0;
/// The largest horizontal distance between a label and its outline.
const SIDE_DISTANCE_MAX: f64 = 30.0;
/// Subtracted from the cost of a position inside the label's loop.
const INSIDE_BONUS: f64 = 60.0;
/// The cost of each pixel between a label and the middle of its loop.
const COST_PER_PIXEL: f64 = 0.2;
/// The cost of each link under a label. It is low, because a label on a link can still be read.
const LINK_COST: f64 = 25.0;
/// The cost of a label on an outline or in another loop, where it seems to belong to the wrong loop.
const AMBIGUITY_COST: f64 = 600.0;

/// The height of a character, and the width of a wide one.
const fn char_size(layout: &Layout) -> (f64, f64) {
    if layout.compact { (12.0, 6.9) } else { (15.0, 8.6) }
}

/// Areas that outlines must not cross and labels must not cover, in addition to the discs: the labels of the
/// nodes, and the client.
pub(super) fn taken(layout: &Layout) -> Vec<Rect> {
    let client = [layout.client.label, layout.client_body()];
    let labels = layout.nodes.iter().map(|position| {
        let aside = match position.side {
            Side::Left => -NODE_LABEL_SHIFT,
            Side::Right => NODE_LABEL_SHIFT,
            Side::Above | Side::Below => 0.0,
        };
        let Rect { left, right, .. } = position.label;
        Rect {
            left: left + aside,
            right: right + aside,
            ..position.label
        }
    });
    labels.chain(client).chain(layout.switch).collect()
}

/// The areas that are [`taken`], and those of the crowns.
pub(crate) fn taken_with_crowns(layout: &Layout) -> Vec<Rect> {
    let mut taken = taken(layout);
    taken.extend(layout.nodes.iter().map(|position| {
        let top = position.centre.y - layout.rim;
        Rect::new(
            position.centre.x - 14.0,
            top - 16.0,
            position.centre.x + 14.0,
            top,
        )
    }));
    taken
}

/// The middle of the baseline of a label with this area.
pub(super) fn baseline(layout: &Layout, rect: Rect) -> Point {
    Point::new(rect.centre().x, rect.bottom - char_size(layout).0 * 0.32)
}

/// The area of each label.
pub(super) fn positions(layout: &Layout, outlines: &[Vec<Point>], texts: &[&str]) -> Vec<Rect> {
    let (high, wide) = char_size(layout);
    let outlines: Vec<Vec<Point>> = outlines.iter().map(|outline| subdivide(outline)).collect();
    let mut taken = taken_with_crowns(layout);
    let mut positions = Vec::new();
    for (own, text) in texts.iter().enumerate() {
        let count = u16::try_from(text.chars().count()).unwrap_or(u16::MAX);
        let half = (f64::from(count) * wide / 2.0, high * 0.65);
        let rect = best(layout, &taken, &outlines, own, half);
        taken.push(rect.grown(2.0 * PADDING));
        positions.push(rect);
    }
    positions
}

/// Adds points to the straight parts of an outline, so that neighbouring points are close together.
fn subdivide(outline: &[Point]) -> Vec<Point> {
    // Every third corner of an arc is precise enough, and makes the search three times as fast.
    let corners: Vec<Point> = outline.iter().step_by(3).copied().collect();
    let next = corners.iter().cycle().skip(1);
    let mut points = Vec::new();
    for (from, to) in corners.iter().zip(next) {
        let length = from.distance(*to);
        let mut way = 0.0;
        while way < length {
            points.push(from.step_towards(*to, way));
            way += POINT_SPACING;
        }
    }
    points
}

/// Returns the area of a loop's label at the free position with the lowest cost, or in the middle of the loop
/// if no position is free. `half` contains half the label's width and half its height.
fn best(layout: &Layout, taken: &[Rect], outlines: &[Vec<Point>], own: usize, half: (f64, f64)) -> Rect {
    let area = area(layout, &outlines[own], half.0 * 2.0 + SIDE_DISTANCE_MAX);
    let around = |at: Point| Rect::new(at.x - half.0, at.y - half.1, at.x + half.0, at.y + half.1);
    let middle = crate::stage::middle(outlines[own].iter().copied());
    let mut best = (f64::MAX, around(middle));
    let mut at = Point::new(area.left + half.0, area.top + half.1);
    while at.y + half.1 <= area.bottom {
        while at.x + half.0 <= area.right {
            let rect = around(at);
            let near = at.distance(middle) * COST_PER_PIXEL;
            if near - INSIDE_BONUS < best.0 && is_free(layout, taken, rect) {
                let cost = near + cost(layout, outlines, own, rect, at, best.0 - near);
                if cost < best.0 {
                    best = (cost, rect);
                }
            }
            at.x += CANDIDATE_SPACING.0;
        }
        at = Point::new(area.left + half.0, at.y + CANDIDATE_SPACING.1);
    }
    best.1
}

/// The area in which an outline's label may be: near the outline, not above the highest node or node label,
/// and at most `BOTTOM_OVERHANG` under the lowest one.
fn area(layout: &Layout, outline: &[Point], max_distance: f64) -> Rect {
    let positions = || layout.nodes.iter();
    let left = outline.iter().map(|corner| corner.x).fold(f64::MAX, f64::min);
    let right = outline.iter().map(|corner| corner.x).fold(0.0, f64::max);
    let highest = positions().map(|position| position.label.top.min(position.centre.y - layout.rim - 16.0));
    let lowest = positions().map(|position| position.label.bottom.max(position.centre.y + layout.rim));
    Rect::new(
        PADDING.max(left - max_distance),
        highest.fold(f64::MAX, f64::min),
        (layout.areas.network.right - PADDING).min(right + max_distance),
        (lowest.fold(0.0, f64::max) + BOTTOM_OVERHANG).min(layout.areas.network.bottom),
    )
}

/// Returns true if an area is clear of the discs and of all that is taken.
pub(crate) fn is_free(layout: &Layout, taken: &[Rect], rect: Rect) -> bool {
    let clear = |position: &Position| rect.distance(position.centre) >= layout.rim + PADDING;
    layout.nodes.iter().all(clear) && !taken.iter().any(|other| other.overlaps(rect))
}

/// The cost of a position for a label. It is high far from the label's own loop, on links, and on or near the
/// other loops. The calculation may stop as soon as the cost exceeds `max_cost`.
fn cost(
    layout: &Layout,
    outlines: &[Vec<Point>],
    own: usize,
    rect: Rect,
    middle: Point,
    max_cost: f64,
) -> f64 {
    let away = away(&outlines[own], rect);
    let mut cost = match (away < CLEARANCE, holds(&outlines[own], middle)) {
        (true, _) => AMBIGUITY_COST,
        (false, true) => -INSIDE_BONUS,
        (false, false) => away,
    };
    for (at, a) in layout.nodes.iter().enumerate() {
        let others = layout.nodes.iter().skip(at + 1);
        let crossed = others.filter(|b| rect.crossed_by(a.centre, b.centre));
        cost += crossed.map(|_| LINK_COST).sum::<f64>();
    }
    let others = outlines.iter().enumerate().filter(|(at, _)| *at != own);
    for (_, outline) in others {
        if cost > max_cost {
            break;
        }
        let away = self::away(outline, rect);
        cost += if away < CLEARANCE || holds(outline, middle) {
            AMBIGUITY_COST
        } else {
            (40.0 - away).max(0.0)
        };
    }
    cost
}

/// The distance of a label from an outline.
fn away(outline: &[Point], rect: Rect) -> f64 {
    let squares = outline.iter().map(|point| {
        let x = (rect.left - point.x).max(point.x - rect.right).max(0.0);
        let y = (rect.top - point.y).max(point.y - rect.bottom).max(0.0);
        x * x + y * y
    });
    squares.fold(f64::MAX, f64::min).sqrt()
}

#[cfg(test)]
mod tests {
    use super::super::tests::{groups, stages};
    use super::super::{OUTLINE_OFFSET, OUTLINE_SPACING, outline_of};
    use super::*;

    #[test]
    fn labels_of_two_outlines_cover_no_node_and_no_other_label() {
        let texts = ["a majority for x=5", "another majority"];
        for count in [3_u32, 5, 7] {
            for layout in &stages(count as usize) {
                let all: Vec<_> = groups(count).collect();
                for pair in all.iter().step_by(5).zip(all.iter().rev().step_by(3)) {
                    let outlines = [
                        outline_of(pair.0, layout, OUTLINE_OFFSET),
                        outline_of(pair.1, layout, OUTLINE_OFFSET + OUTLINE_SPACING),
                    ];
                    let positions = positions(layout, &outlines, &texts);
                    let (high, wide) = char_size(layout);
                    let rects: Vec<Rect> = positions
                        .iter()
                        .zip([18.0, 16.0])
                        .map(|(rect, count)| {
                            let at = baseline(layout, *rect);
                            let half = count * wide / 2.0;
                            Rect::new(at.x - half, at.y - high * 0.9, at.x + half, at.y + high * 0.25)
                        })
                        .collect();
                    assert!(!rects[0].overlaps(rects[1]), "{pair:?} of {count}");
                    for rect in rects {
                        assert!(is_free(layout, &taken(layout), rect), "{pair:?} of {count}");
                    }
                }
            }
        }
    }
}
