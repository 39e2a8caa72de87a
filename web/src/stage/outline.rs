//! Outlines around groups of nodes on the ring: an arc around the outer side of each disc, and straight parts
//! between the discs.
//!
//! The functions are pure: they turn positions into points or into an SVG path.

use crate::ui::geometry::{Point, push_decimal};

/// The step in which arcs are drawn.
const STEP_RADIANS: f64 = 6_f64.to_radians();
/// Limit for the number of steps in an arc. A full circle has 60 steps.
const STEPS_MAX: usize = 61;
/// The maximum corner radius where the outline narrows between two nodes.
const BEND_RADIUS_MAX: f64 = 12.0;

/// The outline around the discs at `centres`, as an SVG path. `beside` is the distance of its straight parts
/// from the line between two centres. If it is negative, they run on the inner side of that line.
pub fn outline(centres: &[Point], radius: f64, beside: f64) -> String {
    // With two nodes, both straight parts follow the same line, and a negative distance would make them swap
    // sides.
    let beside = if centres.len() == 2 { beside.abs() } else { beside };
    path(&around(centres, radius, |_, _| beside))
}

/// The outline around the discs at `centres`, as a polygon. `centres` must be in clockwise order. `room`
/// returns the distance of the outline from the line between two centres.
pub(crate) fn around(centres: &[Point], radius: f64, room: impl Fn(Point, Point) -> f64) -> Vec<Point> {
    let mut corners = Vec::new();
    let next = centres.iter().cycle().skip(1);
    let sides: Vec<Side> = match centres {
        [only] => {
            let [left, right] = [-radius, radius].map(|x| Point::new(x, 0.0));
            arc(&mut corners, *only, left, right, true);
            arc(&mut corners, *only, right, left, true);
            return corners;
        }
        _ => centres
            .iter()
            .zip(next)
            .map(|(from, to)| Side::new(*from, *to, radius, room(*from, *to).min(radius)))
            .collect(),
    };
    let before = sides.iter().cycle().skip(sides.len().saturating_sub(1));
    for (side, before) in sides.iter().zip(before) {
        arc(&mut corners, side.from, before.end, side.leaves, true);
        if let Some(narrowing) = &side.narrowing {
            narrowing.add(&mut corners, side);
        }
    }
    corners
}

/// The part of an outline from one disc to the next.
struct Side {
    from: Point,
    to: Point,
    /// The point where the side leaves the first disc, relative to the disc's centre.
    leaves: Point,
    /// The point where the side reaches the second disc, relative to the disc's centre.
    end: Point,
    narrowing: Option<Narrowing>,
}

/// Two bends that bring a side closer to the line between the centres. They curve in the opposite direction
/// to the discs.
struct Narrowing {
    /// The centre of the first bend, relative to the centre of the first disc.
    first: Point,
    /// The centre of the second bend, relative to the centre of the second disc.
    last: Point,
    /// The point where a bend meets the straight part, relative to the bend's centre.
    meets: Point,
}

impl Side {
    fn new(from: Point, to: Point, radius: f64, beside: f64) -> Self {
        let length = from.distance(to).max(1.0);
        let (x, y) = ((to.x - from.x) / length, (to.y - from.y) / length);
        // On a clockwise path, where y grows downwards, the outer side is on the left.
        let at = |along: f64, out: f64| Point::new(x * along + y * out, y * along - x * out);
        let narrower = radius - beside;
        if narrower < 0.5 {
            let leaves = at(0.0, radius);
            return Self {
                from,
                to,
                leaves,
                end: leaves,
                narrowing: None,
            };
        }
        // Both bends must fit between the discs.
        let half = length / 2.0;
        let bend =
            ((half * half - radius * radius + beside * beside) / 2.0 / narrower).clamp(0.0, BEND_RADIUS_MAX);
        let (reach, out) = (radius + bend, beside + bend);
        let along = (reach * reach - out * out).max(0.0).sqrt();
        let part = radius / reach;
        Self {
            from,
            to,
            leaves: at(along * part, out * part),
            end: at(-along * part, out * part),
            narrowing: Some(Narrowing {
                first: at(along, out),
                last: at(-along, out),
                meets: at(0.0, -bend),
            }),
        }
    }
}

impl Narrowing {
    fn add(&self, corners: &mut Vec<Point>, side: &Side) {
        let leaves = minus(side.leaves, self.first);
        let end = minus(side.end, self.last);
        arc(corners, plus(side.from, self.first), leaves, self.meets, false);
        arc(corners, plus(side.to, self.last), self.meets, end, false);
    }
}

const fn plus(a: Point, b: Point) -> Point {
    Point::new(a.x + b.x, a.y + b.y)
}

const fn minus(a: Point, b: Point) -> Point {
    Point::new(a.x - b.x, a.y - b.y)
}

/// Adds an arc around `middle`. `from` and `to` are relative to `middle`.
fn arc(corners: &mut Vec<Point>, middle: Point, from: Point, to: Point, clockwise: bool) {
    let (sin, cos) = if clockwise { STEP_RADIANS } else { -STEP_RADIANS }.sin_cos();
    let ahead = |at: Point| (at.x * to.y - at.y * to.x) * sin;
    let mut at = from;
    let steps = if from.distance(to) < 0.1 { 0 } else { STEPS_MAX };
    for _ in 0..steps {
        corners.push(plus(middle, at));
        let next = Point::new(at.x * cos - at.y * sin, at.x * sin + at.y * cos);
        let near = at.x * to.x + at.y * to.y > 0.0;
        if near && ahead(at) >= -1e-6 && ahead(next) <= 0.0 {
            break;
        }
        at = next;
    }
    corners.push(plus(middle, to));
}

/// A closed polygon as an SVG path.
pub(crate) fn path(corners: &[Point]) -> String {
    let mut path = String::new();
    for (at, corner) in corners.iter().enumerate() {
        path.push(if at == 0 { 'M' } else { 'L' });
        push_decimal(&mut path, corner.x, 1);
        path.push(' ');
        push_decimal(&mut path, corner.y, 1);
    }
    if !corners.is_empty() {
        path.push('Z');
    }
    path
}

/// Returns true if a point is inside a closed polygon.
pub(crate) fn holds(corners: &[Point], point: Point) -> bool {
    let next = corners.iter().cycle().skip(1);
    let crossed = corners.iter().zip(next).filter(|(a, b)| {
        (a.y > point.y) != (b.y > point.y) && point.x < (b.x - a.x) * (point.y - a.y) / (b.y - a.y) + a.x
    });
    crossed.count() % 2 == 1
}

#[cfg(test)]
mod tests {
    use super::*;

    fn triangle() -> [Point; 3] {
        [(80.0, 0.0), (160.0, 130.0), (0.0, 130.0)].map(|(x, y)| Point::new(x, y))
    }

    /// The smallest distance between the outline and any of these points.
    fn nearest(corners: &[Point], points: &[Point]) -> f64 {
        let distances = corners
            .iter()
            .flat_map(|corner| points.iter().map(|point| corner.distance(*point)));
        distances.fold(f64::MAX, f64::min)
    }

    #[test]
    fn outline_goes_around_each_centre_at_the_given_radius() {
        for beside in [-5.0, 3.0, 12.0, 20.0] {
            let line = around(&triangle(), 20.0, |_, _| beside);
            assert!((nearest(&line, &triangle()) - 20.0).abs() < 0.1, "{beside}");
            assert!(triangle().iter().all(|middle| holds(&line, *middle)), "{beside}");
        }
    }

    #[test]
    fn outline_of_one_node_is_a_circle_and_of_none_is_empty() {
        assert_eq!(outline(&[], 10.0, 3.0), "");
        let middle = Point::new(20.0, 5.0);
        let circle = around(&[middle], 10.0, |_, _| 3.0);
        assert!(circle.len() > 50);
        assert!(
            circle
                .iter()
                .all(|corner| (corner.distance(middle) - 10.0).abs() < 0.01)
        );
    }

    #[test]
    fn straight_part_of_an_outline_keeps_the_requested_distance() {
        let pair = [Point::new(0.0, 0.0), Point::new(100.0, 0.0)];
        // From left to right, the outer side is above the line.
        let line = around(&pair, 20.0, |from, to| if from.x < to.x { 4.0 } else { 50.0 });
        let (above, below) = (Point::new(50.0, -4.5), Point::new(50.0, 19.5));
        assert!(!holds(&line, above) && holds(&line, Point::new(50.0, -3.5)));
        assert!(holds(&line, below) && !holds(&line, Point::new(50.0, 20.5)));
    }

    #[test]
    fn outline_path_is_closed() {
        let path = outline(&triangle(), 20.0, 3.0);
        assert!(path.starts_with('M') && path.ends_with('Z'));
    }
}
