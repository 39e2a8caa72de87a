//! The layout of a split network: an island for each group of connected nodes, and walls between the islands.
//! The islands are side by side or stacked, whichever leaves more space for the nodes.

use crate::stage::layout::plan::{Plan, Shape};
use crate::stage::layout::{Layout, Position, count_as_f64};
use crate::ui::geometry::{Point, Rect};

/// A group of nodes that is cut off from all others.
#[derive(Clone, Debug, PartialEq)]
pub struct Island {
    /// The indices of its nodes, from 0.
    pub nodes: Vec<usize>,
    /// The area of the island.
    pub bounds: Rect,
    /// The row of its title.
    pub title: Rect,
}

/// The walls between islands, each with its two ends.
pub type Walls = Vec<(Point, Point)>;

/// Space for the wall between two islands.
const WALL_WIDTH: f64 = 22.0;
/// Space for the wall on a phone.
const WALL_WIDTH_COMPACT: f64 = 16.0;
/// Height of an island's title on a wide stage.
const TITLE_HEIGHT: f64 = 30.0;
/// Height of an island's title on a phone.
const TITLE_HEIGHT_COMPACT: f64 = 19.0;
/// The distance from a wall at which a message to another island stops. The message also keeps half this
/// distance from the title of its own island.
const WALL_CLEARANCE: f64 = 12.0;
/// Free space inside the edge of an island.
const ISLAND_PADDING: f64 = 4.0;
/// The size of an island is proportional to its number of nodes plus this constant, so that an island with a
/// single node is large enough.
const BASE_WEIGHT: f64 = 1.2;
/// The maximum number of islands on the stage.
const ISLANDS_MAX: usize = 3;

/// Returns true if the groups can be drawn as islands: there are at least two, and at most `ISLANDS_MAX`.
pub(crate) fn can_draw(groups: &[Vec<usize>]) -> bool {
    (2..=ISLANDS_MAX).contains(&groups.len())
}

impl Plan {
    /// Computes the islands and the positions of their nodes.
    pub(crate) fn islands(&self, groups: &[Vec<usize>], area: Rect) -> (Vec<Position>, Vec<Island>) {
        let compact = self.compact;
        let wall = if compact { WALL_WIDTH_COMPACT } else { WALL_WIDTH };
        let title_height = if compact {
            TITLE_HEIGHT_COMPACT
        } else {
            TITLE_HEIGHT
        };
        let stacked = self.shape == Shape::Stacked;
        let weight = |group: &Vec<usize>| count_as_f64(group.len()) + BASE_WEIGHT;
        let whole: f64 = groups.iter().map(weight).sum();
        let room = if stacked { area.height() } else { area.width() } - wall * count_as_f64(groups.len() - 1);
        let mut from = if stacked { area.top } else { area.left };
        let mut positions = vec![None; self.count];
        let mut islands = Vec::new();
        for group in groups {
            let upto = from + room * weight(group) / whole;
            let bounds = if stacked {
                Rect::new(area.left, from, area.right, upto)
            } else {
                Rect::new(from, area.top, upto, area.bottom)
            };
            from = upto + wall;
            let mut inner = bounds.grown(-ISLAND_PADDING);
            let mut title = bounds;
            if stacked {
                title.bottom = bounds.top + title_height;
                inner.top = title.bottom;
            } else {
                // The lines of both clients come from above, and would cross a title there.
                title.top = bounds.bottom - title_height;
                inner.bottom = title.top;
            }
            for (node, position) in group.iter().zip(self.ring(group.len(), inner)) {
                if let Some(slot) = positions.get_mut(*node) {
                    *slot = Some(position);
                }
            }
            islands.push(Island {
                nodes: group.clone(),
                bounds,
                title,
            });
        }
        (positions.into_iter().flatten().collect(), islands)
    }
}

impl Layout {
    pub fn walls(&self) -> Walls {
        let next = self.islands.iter().skip(1);
        let between = |(one, other): (&Island, &Island)| {
            let (a, b) = (one.bounds, other.bounds);
            if a.right <= b.left {
                let x = f64::midpoint(a.right, b.left);
                // The wall also stands between two clients, unless their controls are in its way.
                let first = [Some(self.client.label), self.switch];
                let is_free = first.into_iter().flatten().all(|part| part.right < x);
                let second = (self.second_client).filter(|second| is_free && second.body.left > x);
                (
                    Point::new(x, second.map_or(a.top, |second| second.body.top)),
                    Point::new(x, a.bottom),
                )
            } else {
                let y = f64::midpoint(a.bottom, b.top);
                (Point::new(a.left, y), Point::new(a.right, y))
            }
        };
        self.islands.iter().zip(next).map(between).collect()
    }

    /// The point where the line between two nodes on different islands first crosses a wall.
    pub fn meets_wall(&self, from: Point, to: Point) -> Option<Point> {
        let meets = |(a, b): (Point, Point)| {
            let upright = (a.x - b.x).abs() < 0.5;
            let (begin, end, wall) = if upright {
                (from.x, to.x, a.x)
            } else {
                (from.y, to.y, a.y)
            };
            let part = (wall - begin) / (end - begin);
            (0.0..=1.0)
                .contains(&part)
                .then(|| (part, from.towards(to, part)))
        };
        let met = self.walls().into_iter().filter_map(meets);
        met.min_by(|(one, _), (other, _)| one.total_cmp(other))
            .map(|(_, at)| at)
    }

    /// The point in front of the first wall where a message to another island stops, without covering an
    /// island's title.
    pub fn stops_at_wall(&self, from: Point, to: Point) -> Option<Point> {
        let wall = self.meets_wall(from, to)?;
        let at = wall.step_towards(from, WALL_CLEARANCE);
        let island = self
            .islands
            .iter()
            .find(|island| island.bounds.holds(Rect::around(from, 0.0)));
        let below_title = island?.title.bottom + WALL_CLEARANCE / 2.0;
        if at.y >= below_title || from.y <= below_title {
            return Some(at);
        }
        Some(wall.towards(from, (below_title - wall.y) / (from.y - wall.y)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stage::layout::{Areas, Insets};
    use crate::ui::geometry::Size;

    #[test]
    fn message_lost_at_a_partition_wall_does_not_cover_an_island_title() {
        let groups = [vec![0, 1], vec![2, 3, 4]];
        let layout = Layout::new(
            5,
            Size::new(300.0, 900.0),
            Areas::new(
                5,
                Size::new(300.0, 900.0),
                Insets::default(),
                crate::stage::layout::Frame::default(),
            ),
            &groups,
        );
        let [upper, lower] = &layout.islands[..] else {
            panic!("{} islands", layout.islands.len());
        };
        assert!(upper.bounds.bottom < lower.bounds.top, "the islands are stacked");
        for from in &lower.nodes {
            for to in &upper.nodes {
                let [from, to] = [from, to].map(|node| layout.nodes[*node].centre);
                let at = layout.stops_at_wall(from, to).unwrap();
                assert!(at.y > lower.bounds.top + TITLE_HEIGHT_COMPACT, "{at:?}");
                assert!(at.y <= from.y, "{at:?}");
                let back = layout.stops_at_wall(to, from).unwrap();
                assert!(upper.bounds.bottom - back.y < 2.0 * WALL_CLEARANCE, "{back:?}");
            }
        }
    }
}
