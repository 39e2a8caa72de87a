//! An ellipse with distances measured along its circumference, so that nodes can be placed on it at equal
//! distances.

use crate::stage::layout::count_as_f64;
use crate::ui::geometry::Point;
use std::f64::consts::TAU;

pub(crate) struct Ring {
    /// Distances along the circumference from 12 o'clock: first 0, then the distance to the end of each of
    /// the `SEGMENT_COUNT` parts.
    arc_lengths: Vec<f64>,
}

impl Ring {
    const SEGMENT_COUNT: usize = 360;

    pub(crate) fn new(rx: f64, ry: f64) -> Self {
        // Each part is one degree.
        let (sin, cos) = 1_f64.to_radians().sin_cos();
        // A point on the unit circle, which `rx` and `ry` stretch to the ellipse.
        let mut at = Point::new(0.0, -1.0);
        let (mut arc_lengths, mut whole) = (vec![0.0], 0.0);
        for _ in 0..Self::SEGMENT_COUNT {
            let next = Point::new(at.x * cos - at.y * sin, at.x * sin + at.y * cos);
            whole += f64::hypot(rx * (next.x - at.x), ry * (next.y - at.y));
            arc_lengths.push(whole);
            at = next;
        }
        Self { arc_lengths }
    }

    /// The angle between 12 o'clock and the point that is reached after the fraction `turn` of the
    /// circumference. A negative fraction goes anticlockwise.
    pub(crate) fn angle_after(&self, turn: f64) -> f64 {
        let length = self.arc_lengths[Self::SEGMENT_COUNT];
        let target = turn.abs() * length;
        let next = self
            .arc_lengths
            .partition_point(|arc_lengths| *arc_lengths < target)
            .clamp(1, Self::SEGMENT_COUNT);
        let (before, after) = (self.arc_lengths[next - 1], self.arc_lengths[next]);
        let within = if after > before {
            (target - before) / (after - before)
        } else {
            0.0
        };
        let angle = (count_as_f64(next - 1) + within) / count_as_f64(Self::SEGMENT_COUNT) * TAU;
        angle.copysign(turn)
    }
}
