//! A single attempt at a layout, for a given node radius and style of the labels.

use crate::stage::layout::ring::Ring;
use crate::stage::layout::{CROWN_HEIGHT, GAP, LabelDetail, MARGIN, Position, RIM_WIDTH, Side, count_as_f64};
use crate::ui::geometry::{Point, Rect};
use std::f64::consts::{FRAC_PI_2, TAU};

/// With this many nodes or more, they have equal distances instead of equal angles, and their labels point
/// outwards.
pub(crate) const MANY_NODES_MIN: usize = 7;

/// In a narrower area, a label at the left or right of the ring is below its disc, and points outwards.
const TUCK_LABELS_BELOW_WIDTH: f64 = 560.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shape {
    /// A ring that uses the width of its area, or islands side by side.
    Wide,
    /// Islands above one another.
    Stacked,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Plan {
    pub(crate) count: usize,
    pub(crate) compact: bool,
    pub(crate) label_detail: LabelDetail,
    pub(crate) radius: f64,
    pub(crate) shape: Shape,
}

impl Plan {
    pub(crate) const fn rim(&self) -> f64 {
        self.radius
            + if self.radius < 15.0 {
                RIM_WIDTH - 2.0
            } else {
                RIM_WIDTH
            }
    }

    pub(crate) const fn font(&self) -> f64 {
        if self.compact { 11.5 } else { 13.5 }
    }

    /// The angles of the nodes. With an odd number of nodes, one node is at 12 o'clock. With an even number,
    /// no node is, except for two nodes in a tall area, which are one above the other.
    fn angles(count: usize, rx: f64, ry: f64, upright: bool) -> Vec<f64> {
        let is_even = count.is_multiple_of(2) && !(count == 2 && upright);
        let half = if is_even { 0.5 } else { 0.0 };
        let turn = |at: usize| (count_as_f64(at) - half) / count_as_f64(count);
        let ring = (count >= MANY_NODES_MIN).then(|| Ring::new(rx, ry));
        let angle = |turn: f64| ring.as_ref().map_or(turn * TAU, |ring| ring.angle_after(turn));
        (0..count).map(|at| angle(turn(at)) - FRAC_PI_2).collect()
    }

    /// The positions of `count` nodes on the largest ring that fits into the area.
    pub(crate) fn ring(&self, count: usize, area: Rect) -> Vec<Position> {
        let area = area.grown(-MARGIN / 4.0);
        let upright = area.width() < area.height() * 1.1;
        let (mut rx, mut ry) = (area.width(), area.height());
        let mut positions = Vec::new();
        // In a narrow area, a label beside the ring moves down, where it needs less width.
        let is_tucked =
            |cos: f64| count < MANY_NODES_MIN && cos.abs() > 0.01 && area.width() < TUCK_LABELS_BELOW_WIDTH;
        // The size of the ring depends on the angles of its nodes, and the angles on the shape of the ring.
        for _ in 0..2 {
            let angles = Self::angles(count, rx, ry, upright);
            let nodes: Vec<(Point, Side, Rect)> = (angles.into_iter().map(f64::sin_cos))
                .map(|(sin, cos)| {
                    let side = Self::side(count, sin, cos, area.width() / self.label_width(Side::Below));
                    (Point::new(cos, sin), side, self.extent(side, is_tucked(cos)))
                })
                .collect();
            // The largest radius at which no two nodes together need more than the length of the area.
            let fit = |length: f64, of: fn(&(Point, Side, Rect)) -> [f64; 3]| {
                let pairs = nodes
                    .iter()
                    .flat_map(|a| nodes.iter().map(move |b| (of(a), of(b))));
                let apart = pairs.filter(|(a, b)| b[0] - a[0] > 0.01);
                let radii = apart.map(|(a, b)| (length + a[1] - b[2]) / (b[0] - a[0]));
                radii.fold(length, f64::min).max(0.0)
            };
            let wide = fit(area.width(), |(at, _, extent)| [at.x, extent.left, extent.right]);
            let high = fit(area.height(), |(at, _, extent)| [at.y, extent.top, extent.bottom]);
            let max_aspect_ratio = match (self.label_detail, count >= MANY_NODES_MIN || self.compact) {
                (LabelDetail::All, false) => 1.35,
                (_, true) if count < MANY_NODES_MIN && area.height() >= 170.0 => 1.45,
                (LabelDetail::All, true) => 1.9,
                // In a low area, a flat ring is better than one without labels.
                _ if area.height() < 170.0 => 3.7,
                _ => 1.9,
            };
            let max = self.rim().max(28.0) * (1.6 + 0.75 * count_as_f64(count));
            (rx, ry) = (
                wide.min(high * max_aspect_ratio).min(max),
                high.min(wide * 1.5).min(max),
            );
            let on_ring = |at: Point| Point::new(at.x * rx, at.y * ry);
            let extents = nodes.iter().map(|(at, _, extent)| extent.moved(on_ring(*at)));
            let (is, wanted) = (extents.reduce(Rect::and).unwrap_or(area).centre(), area.centre());
            let position_of = |(at, side, _): &(Point, Side, Rect)| {
                let (tucked, at) = (is_tucked(at.x), on_ring(*at));
                self.position(
                    Point::new(at.x + wanted.x - is.x, at.y + wanted.y - is.y),
                    *side,
                    tucked,
                )
            };
            positions = nodes.iter().map(position_of).collect();
        }
        // In a flat ring, the link from the top node to the next would cross the corner of its label.
        if let [top, next, ..] = &mut positions[..]
            && top.side == Side::Right
        {
            let part = (top.label.left - top.centre.x) / (next.centre.x - top.centre.x).max(1.0);
            let overlap = top.label.bottom - top.centre.towards(next.centre, part).y;
            top.label = top.label.moved(Point::new(0.0, -overlap.max(0.0)));
        }
        positions
    }

    /// The side of a node that no link crosses, for its label. `labels` is the width of the area, in labels.
    fn side(count: usize, sin: f64, cos: f64, labels: f64) -> Side {
        match (count >= MANY_NODES_MIN, sin < 0.0) {
            (false, true) if count > 1 && cos.abs() < 0.01 && labels > 3.0 => Side::Right,
            (false, true) if count > 1 && cos.abs() < 0.01 => Side::Above,
            (false, _) if count <= 2 || sin > 0.3 => Side::Below,
            (true, true) if cos.abs() < 0.45 => Side::Above,
            (true, false) if cos.abs() < 0.45 => Side::Below,
            _ if cos < 0.0 => Side::Left,
            _ => Side::Right,
        }
    }

    const fn label_width(&self, side: Side) -> f64 {
        match self.label_detail {
            LabelDetail::All if matches!(side, Side::Left | Side::Right) => self.font() * 5.6,
            LabelDetail::All => self.font() * 9.0,
            LabelDetail::Term => self.font() * 3.0,
            LabelDetail::Nothing => 0.0,
        }
    }

    /// The area of a node at the origin, with its crown and its label.
    fn extent(&self, side: Side, tucked: bool) -> Rect {
        let (rim, label) = (self.rim(), self.position(Point::default(), side, tucked).label);
        Rect::new(-rim, -rim - CROWN_HEIGHT * crown_scale(self.radius), rim, rim).and(label)
    }

    fn position(&self, centre: Point, side: Side, tucked: bool) -> Position {
        let (rim, width) = (self.rim(), self.label_width(side));
        let lines = match (self.label_detail, side) {
            (LabelDetail::Nothing, _) => 0.0,
            (LabelDetail::All, Side::Left | Side::Right) => 2.0,
            _ => 1.0,
        };
        let (height, Point { x, y }) = (lines * (self.font() + 2.0), centre);
        let (left, top) = match side {
            Side::Right if tucked => (x + GAP, y + rim + 1.0),
            Side::Left if tucked => (x - GAP - width, y + rim + 1.0),
            Side::Right => (x + rim + GAP, y - height / 2.0),
            Side::Left => (x - rim - GAP - width, y - height / 2.0),
            Side::Above => (
                x - width / 2.0,
                y - rim - CROWN_HEIGHT * crown_scale(self.radius) - height - 0.5,
            ),
            Side::Below => (x - width / 2.0, y + rim + 1.0),
        };
        let label = Rect::new(left, top, left + width, top + height);
        Position { centre, side, label }
    }
}

/// The scale of the crown on a disc of this radius.
pub(crate) fn crown_scale(radius: f64) -> f64 {
    (radius / 32.0).clamp(0.5, 1.0)
}
