//! Points, rectangles and lines in stage pixels, independent of nodes and of the browser.

use std::fmt::Write;

/// A point on the stage; y grows downwards.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    pub x: f64,
    pub y: f64,
}

impl Point {
    pub const fn new(x: f64, y: f64) -> Self {
        Self { x, y }
    }

    /// The nearest point of the line from `from` to `to`.
    pub fn nearest_on(self, from: Self, to: Self) -> Self {
        let (x, y) = (to.x - from.x, to.y - from.y);
        let along = ((self.x - from.x) * x + (self.y - from.y) * y) / (x * x + y * y).max(1.0);
        from.towards(to, along.clamp(0.0, 1.0))
    }

    pub fn distance(self, other: Self) -> f64 {
        (self.x - other.x).hypot(self.y - other.y)
    }

    /// The point at a fraction of the way to `other`.
    pub fn towards(self, other: Self, fraction: f64) -> Self {
        Self::new(
            self.x + (other.x - self.x) * fraction,
            self.y + (other.y - self.y) * fraction,
        )
    }

    /// The point `pixels` further towards `other`, or this point if both are equal.
    pub fn step_towards(self, other: Self, pixels: f64) -> Self {
        let distance = self.distance(other);
        if distance == 0.0 {
            self
        } else {
            self.towards(other, pixels / distance)
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Size {
    pub width: f64,
    pub height: f64,
}

impl Size {
    pub const fn new(width: f64, height: f64) -> Self {
        Self { width, height }
    }
}

/// A rectangle whose edges are horizontal and vertical.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rect {
    pub left: f64,
    pub top: f64,
    pub right: f64,
    pub bottom: f64,
}

impl Rect {
    pub const fn new(left: f64, top: f64, right: f64, bottom: f64) -> Self {
        Self {
            left,
            top,
            right,
            bottom,
        }
    }

    /// The bounding box of a disc.
    pub const fn around(centre: Point, radius: f64) -> Self {
        Self::new(
            centre.x - radius,
            centre.y - radius,
            centre.x + radius,
            centre.y + radius,
        )
    }

    /// The same box, extended by this distance on every side.
    pub const fn grown(self, by: f64) -> Self {
        Self::new(self.left - by, self.top - by, self.right + by, self.bottom + by)
    }

    /// The smallest box that contains both.
    pub const fn and(self, other: Self) -> Self {
        Self::new(
            self.left.min(other.left),
            self.top.min(other.top),
            self.right.max(other.right),
            self.bottom.max(other.bottom),
        )
    }

    pub const fn centre(self) -> Point {
        Point::new(
            f64::midpoint(self.left, self.right),
            f64::midpoint(self.top, self.bottom),
        )
    }

    pub const fn moved(self, by: Point) -> Self {
        Self::new(
            self.left + by.x,
            self.top + by.y,
            self.right + by.x,
            self.bottom + by.y,
        )
    }

    pub const fn width(self) -> f64 {
        self.right - self.left
    }

    pub const fn height(self) -> f64 {
        self.bottom - self.top
    }

    /// Returns true if the two boxes overlap. Boxes that only touch do not overlap.
    pub fn overlaps(self, other: Self) -> bool {
        self.left < other.right
            && other.left < self.right
            && self.top < other.bottom
            && other.top < self.bottom
    }

    /// Returns true if `other` is inside this box. The edges may touch.
    pub fn holds(self, other: Self) -> bool {
        self.left <= other.left
            && other.right <= self.right
            && self.top <= other.top
            && other.bottom <= self.bottom
    }

    /// The distance from `point` to the box, which is zero inside.
    pub fn distance(self, point: Point) -> f64 {
        let nearest = Point::new(
            point.x.clamp(self.left, self.right),
            point.y.clamp(self.top, self.bottom),
        );
        nearest.distance(point)
    }

    /// Returns true if a part of the line segment from `a` to `b` is inside the box.
    pub fn crossed_by(self, a: Point, b: Point) -> bool {
        self.clip(a, b).is_some()
    }

    /// The start and the end of the part of the line segment from `a` to `b` that is inside the box, as
    /// fractions of the segment's length. `None` if no part is inside.
    fn clip(self, a: Point, b: Point) -> Option<(f64, f64)> {
        // The Liang-Barsky algorithm, which clips the segment at one edge after another.
        let (dx, dy) = (b.x - a.x, b.y - a.y);
        let edges = [
            (-dx, a.x - self.left),
            (dx, self.right - a.x),
            (-dy, a.y - self.top),
            (dy, self.bottom - a.y),
        ];
        let (mut enter, mut leave) = (0.0_f64, 1.0_f64);
        for (p, q) in edges {
            if p == 0.0 {
                if q < 0.0 {
                    return None;
                }
            } else if p < 0.0 {
                enter = enter.max(q / p);
            } else {
                leave = leave.min(q / p);
            }
        }
        (enter < leave).then_some((enter, leave))
    }
}

/// An infinite straight line through two points, such as a wall drawn by the user.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Line {
    pub a: Point,
    pub b: Point,
}

impl Line {
    /// Returns true if `point` is on the right when looking from `a` to `b`. On the screen, y grows
    /// downwards.
    pub fn has_on_its_right(self, point: Point) -> bool {
        (self.b.x - self.a.x) * (point.y - self.a.y) - (self.b.y - self.a.y) * (point.x - self.a.x) > 0.0
    }

    /// The part of the line inside `bounds`, if there is one.
    pub fn within(self, bounds: Rect) -> Option<(Point, Point)> {
        let length = self.a.distance(self.b);
        if length == 0.0 {
            return None;
        }
        let reach = 2.0 * (bounds.width() + bounds.height()) / length;
        let (from, to) = (self.a.towards(self.b, -reach), self.a.towards(self.b, reach));
        let (enter, leave) = bounds.clip(from, to)?;
        Some((from.towards(to, enter), from.towards(to, leave)))
    }
}

/// Appends a number with at most `decimals` decimals to `text`. It uses integers, because a frame writes
/// hundreds of numbers and the standard library takes ten times as long to format floats.
#[allow(clippy::cast_possible_truncation, reason = "pixels and percents are small")]
pub fn push_decimal(text: &mut String, value: f64, decimals: u32) {
    let unit = 10_i64.pow(decimals);
    let (unit_f64, mut places) = (f64::from(10_u32.pow(decimals)), decimals as usize);
    let scaled = (value * unit_f64).round() as i64;
    let (whole, mut rest) = (scaled.abs() / unit, scaled.abs() % unit);
    while places > 0 && rest % 10 == 0 {
        rest /= 10;
        places -= 1;
    }
    let sign = if scaled < 0 { "-" } else { "" };
    let _ = match places {
        0 => write!(text, "{sign}{whole}"),
        _ => write!(text, "{sign}{whole}.{rest:0places$}"),
    };
}

/// Formats a number with at most `decimals` decimals.
pub fn decimal(value: f64, decimals: u32) -> String {
    let mut text = String::new();
    push_decimal(&mut text, value, decimals);
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn segment_that_crosses_a_box_is_detected() {
        let square = Rect::new(0.0, 0.0, 10.0, 10.0);
        assert!(square.crossed_by(Point::new(-5.0, 5.0), Point::new(15.0, 5.0)));
        assert!(!square.crossed_by(Point::new(-5.0, 12.0), Point::new(15.0, 12.0)));
        assert!(!square.crossed_by(Point::new(-5.0, 5.0), Point::new(-1.0, 5.0)));
        assert!(square.crossed_by(Point::new(5.0, -5.0), Point::new(5.0, 15.0)));
    }

    #[test]
    fn partition_wall_extends_to_the_edges_of_the_stage() {
        let stage = Rect::new(0.0, 0.0, 100.0, 50.0);
        let wall = Line {
            a: Point::new(50.0, 20.0),
            b: Point::new(50.0, 30.0),
        };
        let (from, to) = wall.within(stage).unwrap();
        assert!((from.y - 0.0).abs() < 1e-6 && (to.y - 50.0).abs() < 1e-6);
        assert!(wall.has_on_its_right(Point::new(10.0, 10.0)));
        assert!(!wall.has_on_its_right(Point::new(90.0, 10.0)));
    }

    #[test]
    fn line_through_two_equal_points_has_no_visible_part() {
        let dot = Line {
            a: Point::new(5.0, 5.0),
            b: Point::new(5.0, 5.0),
        };
        assert_eq!(dot.within(Rect::new(0.0, 0.0, 10.0, 10.0)), None);
    }

    #[test]
    fn coordinates_are_rounded_and_have_no_trailing_zeros() {
        assert_eq!(decimal(12.34, 1), "12.3");
        assert_eq!(decimal(-0.26, 1), "-0.3");
        assert_eq!(decimal(7.0, 1), "7");
        assert_eq!(decimal(-0.01, 1), "0");
        assert_eq!(decimal(3.0625, 3), "3.063");
        assert_eq!(decimal(3.005, 3), "3.005");
        assert_eq!(decimal(99.5, 3), "99.5");
    }
}
