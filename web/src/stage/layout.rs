//! The layout of the network: the nodes on a ring with their labels, and the client.
//! If the network is split, each group of connected nodes has an area of its own, called an island.
//!
//! The layout depends only on the number of nodes, the areas of the stage and the islands. The search starts
//! with the largest discs and the longest labels, and ends when nothing overlaps.

mod areas;
mod chips;
mod corner;
mod island;
mod plan;
mod ring;
mod wall;

use crate::ui::geometry::{Point, Rect, Size};
pub use areas::{Areas, Frame};
pub use corner::ClientPlace;
use corner::{Clearance, Corner};
pub use island::{Island, Walls};
pub(crate) use plan::crown_scale;
use plan::{MANY_NODES_MIN, Plan, Shape};
use raft_sim::NodeId;
pub use wall::TEXT_OFFSET;

/// A narrower network uses shorter texts and a smaller font.
const COMPACT_BELOW_WIDTH: f64 = 440.0;
/// Width of the rim around a disc, which holds the timer arc and the leader's border.
const RIM_WIDTH: f64 = 8.0;
/// Height of a leader's crown, which is above the rim.
const CROWN_HEIGHT: f64 = 15.0;
/// Free space at the edges of the network.
const MARGIN: f64 = 10.0;
/// Free space between two elements.
const GAP: f64 = 6.0;

/// The number of page pixels per stage pixel. It is above 1 on large pages, where everything is drawn larger.
pub fn scale(page: Size) -> f64 {
    let room = (page.width / 1_280.0).min(page.height / 640.0);
    room.clamp(1.0, 1.6)
}

/// Space at the edges of the stage that is reserved for other parts of the page.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Insets {
    /// Space for the buttons along the upper edge.
    pub top: f64,
    /// Space for the caption along the lower edge.
    pub bottom: f64,
}

/// The positions and sizes of everything on the stage.
#[derive(Clone, Debug, PartialEq)]
pub struct Layout {
    pub size: Size,
    pub areas: Areas,
    /// True if the network is small.
    pub compact: bool,
    /// The radius of a node's disc.
    pub radius: f64,
    /// The radius of a disc with its timer arc and border.
    pub rim: f64,
    /// The font size of the labels.
    pub font: f64,
    pub label_detail: LabelDetail,
    /// The nodes, sorted by id.
    pub nodes: Vec<Position>,
    pub client: Position,
    pub client_radius: f64,
    /// The area of the switch "keep writing", if the page shows it.
    pub switch: Option<Rect>,
    port: Option<Point>,
    pub second_client: Option<ClientPlace>,
    /// The groups of a split network; empty if the network is not split.
    pub islands: Vec<Island>,
}

/// The level of detail of a node's label.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LabelDetail {
    /// The term and the most important fact about the node.
    All,
    /// Only the term, such as "t2".
    Term,
    Nothing,
}

/// The position of a node or of the client, with its label.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Position {
    pub centre: Point,
    pub side: Side,
    /// The area that is reserved for the label.
    pub label: Rect,
}

/// The position of a label, relative to the disc of its node or of the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    /// The text has up to two lines, which end next to the disc.
    Left,
    /// The text has up to two lines, which begin next to the disc.
    Right,
    /// The text is centred above the disc.
    Above,
    /// The text is centred below the disc.
    Below,
}

impl Side {
    /// The `text-anchor` of the label's rows.
    pub const fn anchor(self) -> &'static str {
        match self {
            Self::Left => "end",
            Self::Right => "start",
            Self::Above | Self::Below => "middle",
        }
    }
}

impl Position {
    /// The x coordinate at which the rows of the label are anchored.
    pub const fn anchor(&self) -> f64 {
        match self.side {
            Side::Left => self.label.right,
            Side::Right => self.label.left,
            Side::Above | Side::Below => f64::midpoint(self.label.left, self.label.right),
        }
    }
}

impl Layout {
    /// Places `count` nodes. `groups` are the islands of a split network, as node indices from 0. If the
    /// islands do not fit, all nodes share one ring.
    pub fn new(count: usize, size: Size, areas: Areas, groups: &[Vec<usize>]) -> Self {
        let network = areas.network;
        let compact = network.width() < COMPACT_BELOW_WIDTH || network.height() < 300.0;
        let largest = (network.width().min(network.height() * 1.3) * 0.07)
            .round()
            .clamp(22.0, 44.0);
        let plan = |label_detail, radius, shape| Plan {
            count,
            compact,
            label_detail,
            radius,
            shape,
        };
        let styles = [
            (LabelDetail::All, 15.0),
            (LabelDetail::Term, 11.0),
            (LabelDetail::Nothing, 7.0),
        ];
        let split = island::can_draw(groups).then_some(groups);
        for groups in split.into_iter().chain([&[][..]]) {
            for (label_detail, smallest) in styles {
                let smallest = if label_detail == LabelDetail::All && count >= MANY_NODES_MIN {
                    19.0
                } else {
                    smallest
                };
                let radii = (0_u8..).map(|less| largest - f64::from(less));
                for radius in radii.take_while(|radius| *radius >= smallest) {
                    let attempt = |&(clearance, shape): &(Clearance, Shape)| {
                        Self::of(plan(label_detail, radius, shape), size, areas, groups, clearance)
                    };
                    let mut attempts = Self::attempts(!groups.is_empty()).iter().map(attempt);
                    if let Some(layout) = attempts.find(|layout| layout.first_problem().is_none()) {
                        return layout;
                    }
                }
            }
        }
        // The stage is too small for any style. Use the smallest nodes, even if they overlap.
        Self::of(
            plan(LabelDetail::Nothing, 7.0, Shape::Wide),
            size,
            areas,
            &[],
            Clearance::None,
        )
    }

    /// The arrangements to try, best first.
    const fn attempts(is_split: bool) -> &'static [(Clearance, Shape)] {
        use Clearance::{BelowBody, BelowLabel};
        use Shape::{Stacked, Wide};
        match is_split {
            false => &[(Clearance::None, Wide), (BelowBody, Wide), (BelowLabel, Wide)],
            true => &[(BelowLabel, Wide), (BelowLabel, Stacked)],
        }
    }

    /// The layout of a stage without islands and without a side panel.
    #[cfg(test)]
    pub(crate) fn plain(count: usize, size: Size, insets: Insets) -> Self {
        Self::new(
            count,
            size,
            Areas::new(count, size, insets, Frame::default()),
            &[],
        )
    }

    /// The layout of a single node in the legend.
    pub fn sample(radius: f64) -> Self {
        let mut layout = Self::new(1, Size::default(), Areas::default(), &[]);
        layout.nodes[0].centre = Point::default();
        (layout.radius, layout.rim) = (radius, radius + RIM_WIDTH);
        layout
    }

    fn of(plan: Plan, size: Size, areas: Areas, groups: &[Vec<usize>], clearance: Clearance) -> Self {
        let mut corner = Corner::new(plan, areas);
        let mut area = corner.rest_of(areas.network, clearance);
        let takes_room = !groups.is_empty() || matches!(clearance, Clearance::BelowLabel);
        let second_client =
            (areas.has_second_client).then(|| corner.second_client(plan, &mut area, takes_room));
        if !groups.is_empty() {
            corner.keep_label_in_row(plan.font(), areas.network);
        }
        let (nodes, islands) = if groups.is_empty() {
            // A label may fill its whole width, and must not touch the edge of the screen.
            let area = Rect::new(area.left + GAP, area.top, area.right - GAP, area.bottom);
            (plan.ring(plan.count, area), Vec::new())
        } else {
            let top = area.top + if plan.compact { 0.0 } else { GAP };
            plan.islands(
                groups,
                Rect::new(area.left + MARGIN, top, area.right - MARGIN, area.bottom),
            )
        };
        Self {
            size,
            areas,
            compact: plan.compact,
            radius: plan.radius,
            rim: plan.rim(),
            font: plan.font(),
            label_detail: plan.label_detail,
            nodes,
            client: Position {
                centre: corner.body.centre(),
                side: Side::Below,
                label: corner.label,
            },
            client_radius: corner.body.height() / 2.0,
            switch: corner.switch,
            port: corner.port,
            second_client,
            islands,
        }
    }

    /// The place of the first client, or of the second if it is shown.
    pub fn client_place(&self, is_second: bool) -> ClientPlace {
        let body = self.client_body();
        let corner = Point::new(body.right - GAP / 2.0, body.bottom - GAP);
        self.second_client.filter(|_| is_second).unwrap_or(ClientPlace {
            body,
            label: self.client.label,
            corner,
            port: self.port.unwrap_or(corner),
        })
    }

    /// Where a client's line from `port` to the node at `end` bends, if a straight one would run through another node.
    pub fn client_bend(&self, port: Point, end: Point) -> Option<Point> {
        let others = || (self.nodes.iter().map(|node| node.centre)).filter(|centre| *centre != end);
        let blocker =
            |from, to| others().find(|centre| centre.distance(centre.nearest_on(from, to)) < self.rim + 2.0);
        let centre = blocker(port, end)?;
        let length = port.distance(end).max(1.0);
        let across = Point::new((end.y - port.y) / length, (port.x - end.x) / length);
        // The inner side comes first, because labels are outside the ring.
        let bends = [1.3, 1.8, 2.4, -1.3, -1.8, -2.4].into_iter().map(|rims| {
            Point::new(
                centre.x + across.x * rims * self.rim,
                centre.y + across.y * rims * self.rim,
            )
        });
        // Higher up are the client's controls, and the edge of the stage.
        let mut bends = bends.filter(|bend| bend.y >= port.y.min(end.y));
        bends.find(|bend| blocker(port, *bend).or(blocker(*bend, end)).is_none())
    }

    /// The client's rounded box.
    pub fn client_body(&self) -> Rect {
        let (across, down) = (self.font * 2.9, self.client_radius);
        Rect::new(-across, -down, across, down).moved(self.client.centre)
    }

    /// The layout during a move from another layout. `part` is the completed part of the move, from 0 to 1.
    /// Added nodes start in the middle of the ring. Sizes change immediately.
    pub fn between(&self, from: &Self, part: f64) -> Self {
        let count = count_as_f64(self.nodes.len().max(1));
        let sum = self.nodes.iter().fold(Point::default(), |sum, position| {
            Point::new(
                sum.x + position.centre.x / count,
                sum.y + position.centre.y / count,
            )
        });
        let mut shown = self.clone();
        for (at, position) in shown.nodes.iter_mut().enumerate() {
            let begin = from.nodes.get(at).map_or(sum, |before| before.centre);
            let centre = begin.towards(position.centre, part);
            position.label = position.label.moved(Point::new(
                centre.x - position.centre.x,
                centre.y - position.centre.y,
            ));
            position.centre = centre;
        }
        shown
    }

    /// The points on the rims of two discs where messages leave and arrive.
    pub fn span(&self, from: Point, from_radius: f64, to: Point, to_radius: f64) -> (Point, Point) {
        let (a, b) = (
            from.step_towards(to, from_radius),
            to.step_towards(from, to_radius),
        );
        (a, b)
    }

    pub fn position(&self, node: NodeId) -> Option<&Position> {
        self.nodes.get(usize::try_from(node.0).ok()?.checked_sub(1)?)
    }

    /// The island of a node. Both are indices from 0.
    pub fn island(&self, node: usize) -> Option<usize> {
        self.islands
            .iter()
            .position(|island| island.nodes.contains(&node))
    }

    /// Returns true if two nodes are on different islands.
    pub fn is_apart(&self, a: NodeId, b: NodeId) -> bool {
        let island = |node: NodeId| self.island(usize::try_from(node.0).ok()?.checked_sub(1)?);
        !self.islands.is_empty() && island(a) != island(b)
    }

    fn crown(&self, position: &Position) -> Rect {
        let scale = crown_scale(self.radius);
        Rect::new(
            -13.0 * scale,
            -self.rim - CROWN_HEIGHT * scale,
            13.0 * scale,
            -self.rim,
        )
        .moved(position.centre)
    }

    /// Returns the first problem with the layout, if there is one.
    fn first_problem(&self) -> Option<&'static str> {
        let client = [
            Some(self.client_body()),
            Some(self.client.label),
            self.switch,
            self.second_client.map(|second| second.body.and(second.label)),
        ];
        let around = |position: &Position| [position.label, self.crown(position)];
        let has_area = |rect: &Rect| rect.width() > 0.0 && rect.height() > 0.0;
        for (at, position) in self.nodes.iter().enumerate() {
            let island = self.island(at).map(|island| self.islands[island].bounds);
            let disc = Rect::around(position.centre, self.rim);
            let area = island.unwrap_or(self.areas.network);
            if !around(position)
                .into_iter()
                .chain([disc])
                .all(|rect| area.holds(rect))
            {
                return Some("a node leaves its area");
            }
            let others = || self.nodes.iter().filter(|other| !std::ptr::eq(*other, position));
            // The link between two nodes must be long enough to click.
            let min_distance = 2.0 * self.rim
                + self.radius.max(
                    if self.nodes.len() < MANY_NODES_MIN && self.label_detail == LabelDetail::All {
                        30.0
                    } else {
                        14.0
                    },
                );
            if others().any(|other| position.centre.distance(other.centre) < min_distance) {
                return Some("two nodes are too near");
            }
            // Two labels that touch read as one. Five nodes keep the layout of web/first-picture.js.
            let label = position.label;
            let with_gap = Rect::new(label.left - GAP, label.top, label.right + GAP, label.bottom);
            if self.nodes.len() <= 3
                && has_area(&label)
                && others().any(|other| other.label.overlaps(with_gap))
            {
                return Some("two labels are too near");
            }
            for rect in others()
                .flat_map(around)
                .chain(client.into_iter().flatten())
                .filter(has_area)
            {
                if rect.distance(position.centre) < self.rim + 2.0 {
                    return Some("something covers a node");
                }
                if around(position)
                    .into_iter()
                    .filter(has_area)
                    .any(|own| own.overlaps(rect))
                {
                    return Some("something covers a label");
                }
            }
        }
        None
    }
}

#[allow(clippy::cast_precision_loss, reason = "counts of nodes and letters are small")]
pub(crate) fn count_as_f64(count: usize) -> f64 {
    debug_assert!(count < 1 << 20);
    count as f64
}

#[cfg(test)]
mod tests;
