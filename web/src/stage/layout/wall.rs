//! Walls that split the network: the line that separates a group of nodes, and the position of the text next
//! to it.

use crate::stage::layout::Layout;
use crate::ui::geometry::{Line, Point, Rect};
use raft_lab::history::WallLine;
use raft_sim::NodeId;

/// Distance of the text from the wall.
pub const TEXT_OFFSET: f64 = 12.0;
/// Approximate width of a character of the text.
const CHAR_WIDTH: f64 = 8.5;
/// Half the height of the text.
const HALF_HEIGHT: f64 = 9.0;
/// Distance between the positions along the wall that are tried for the text.
const CANDIDATE_SPACING: f64 = 14.0;

impl Layout {
    /// Converts a line to fractions of the stage's size, so that it stays between the same nodes when the stage is resized.
    pub fn wall_line(&self, line: Line) -> WallLine {
        WallLine([line.a, line.b].map(|point| (point.x / self.size.width, point.y / self.size.height)))
    }

    /// [`Layout::wall_around`], as the lab stores it.
    pub fn wall_line_around(&self, group: &[NodeId]) -> Option<WallLine> {
        Some(self.wall_line(self.wall_around(group)?))
    }

    /// A straight wall with `group` on one side and all other nodes on the other, or `None` if no straight
    /// wall can separate them.
    pub fn wall_around(&self, group: &[NodeId]) -> Option<Line> {
        let nodes: Vec<(bool, Point)> = (1..)
            .zip(&self.nodes)
            .map(|(node, position)| (group.contains(&NodeId(node)), position.centre))
            .collect();
        // The wall crosses the ring twice, each time between two neighbours.
        let next = nodes.iter().cycle().skip(1);
        let gaps = nodes.iter().zip(next).filter(|((a, _), (b, _))| a != b);
        let gaps: Vec<Point> = gaps.map(|((_, a), (_, b))| a.towards(*b, 0.5)).collect();
        let [a, b] = *gaps.first_chunk()?;
        let b = if a.distance(b) < 1.0 {
            // With two nodes, the wall is perpendicular to the line between them.
            let (from, to) = (nodes.first()?.1, nodes.last()?.1);
            Point::new(a.x - (to.y - from.y), a.y + (to.x - from.x))
        } else {
            b
        };
        let line = Line { a, b };
        let side = |inside: bool| {
            let side = nodes.iter().filter(move |node| node.0 == inside);
            side.map(|node| line.has_on_its_right(node.1))
        };
        let (first, other) = (side(true).next()?, side(false).next()?);
        let parts =
            first != other && side(true).all(|side| side == first) && side(false).all(|side| side == other);
        parts.then_some(line)
    }

    /// The highest position on a wall that has enough room for one text to the left of the wall and one to
    /// the right. If there is no such position, returns one near the upper end. `chars` contains the
    /// lengths of the two texts, in characters.
    pub fn beside_wall(&self, from: Point, to: Point, chars: [usize; 2]) -> Point {
        let (upper, lower) = if from.y < to.y { (from, to) } else { (to, from) };
        let [left, right] =
            chars.map(|chars| TEXT_OFFSET + crate::stage::layout::count_as_f64(chars) * CHAR_WIDTH);
        let within = |at: Point| {
            let max_x = (self.areas.network.right - right).max(left);
            Point::new(at.x.clamp(left, max_x), at.y)
        };
        let length = upper.distance(lower);
        let mut way = CANDIDATE_SPACING;
        while way < length {
            let at = within(upper.step_towards(lower, way));
            let words = Rect::new(at.x - left, at.y - HALF_HEIGHT, at.x + right, at.y + HALF_HEIGHT);
            if self.is_free(words) {
                return at;
            }
            way += CANDIDATE_SPACING;
        }
        within(upper.step_towards(lower, CANDIDATE_SPACING))
    }

    /// Returns true if an area is free of nodes, labels and the client.
    fn is_free(&self, rect: Rect) -> bool {
        let client = self.client_body();
        let mut labels = self.nodes.iter().map(|node| node.label);
        !client.overlaps(rect)
            && !self.client.label.overlaps(rect)
            && !labels.any(|label| label.overlaps(rect))
            && self
                .nodes
                .iter()
                .all(|node| rect.distance(node.centre) >= self.rim && !self.crown(node).overlaps(rect))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stage::layout::Insets;
    use crate::ui::geometry::Size;

    #[test]
    fn straight_partition_wall_can_separate_only_neighbouring_nodes() {
        for count in 2..=11 {
            let layout = Layout::plain(count, Size::new(876.0, 564.0), Insets::default());
            for first in 0..count {
                for length in 1..count {
                    let group: Vec<_> = (first..first + length)
                        .map(|at| NodeId(u32::try_from(at % count).unwrap() + 1))
                        .collect();
                    let line = layout.wall_around(&group).unwrap();
                    let mut sides = [Vec::new(), Vec::new()];
                    for (at, position) in (1..).zip(&layout.nodes) {
                        sides[usize::from(line.has_on_its_right(position.centre))].push(NodeId(at));
                    }
                    let mut group = group;
                    group.sort_unstable();
                    assert!(sides.contains(&group), "{group:?} of {count}: {sides:?}");
                }
            }
        }
        let five = Layout::plain(5, Size::new(876.0, 564.0), Insets::default());
        for group in [&[][..], &[1, 3], &[1, 2, 3, 4, 5]] {
            let group: Vec<_> = group.iter().copied().map(NodeId).collect();
            assert_eq!(five.wall_around(&group), None, "{group:?}");
        }
    }

    #[test]
    fn text_next_to_a_partition_wall_covers_no_node_or_label() {
        let insets = Insets {
            top: 58.0,
            bottom: 122.0,
        };
        for (count, chars) in [(3, [1, 3]), (5, [3, 5]), (7, [5, 7])] {
            let layout = Layout::plain(count, Size::new(876.0, 564.0), insets);
            for x in (12..=86).map(|tenth| f64::from(tenth) * 10.0) {
                let at = layout.beside_wall(Point::new(x, 58.0), Point::new(x + 20.0, 442.0), chars);
                let [left, right] =
                    chars.map(|chars| TEXT_OFFSET + crate::stage::layout::count_as_f64(chars) * CHAR_WIDTH);
                let words = Rect::new(at.x - left, at.y - HALF_HEIGHT, at.x + right, at.y + HALF_HEIGHT);
                assert!(layout.is_free(words), "{count} nodes, a wall at {x}: {at:?}");
            }
        }
    }
}
