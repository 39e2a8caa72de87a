//! The camera of the stage: shows the whole stage, or moves gradually to a closer view of some nodes. The
//! closer view depends only on the layout and on these nodes, not on the current view.

use crate::stage::layout::Layout;
use crate::ui::geometry::{Point, Rect};
use raft_sim::Endpoint;

const SCALE_MAX: f64 = 1.75;
/// If the nodes cannot be magnified at least this much, the camera shows the whole stage.
const SCALE_MIN: f64 = 1.06;
/// Free space around the nodes that the camera zooms in on.
const PADDING: f64 = 14.0;
const MOVE_MILLIS: f64 = 500.0;

/// The visible part of the stage: its upper left corner in the stage's pixels, and its magnification.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct View {
    pub(crate) left: f64,
    pub(crate) top: f64,
    pub(crate) scale: f64,
}

impl View {
    pub(crate) const WHOLE: Self = Self {
        left: 0.0,
        top: 0.0,
        scale: 1.0,
    };

    /// The view that shows the elements in `near` as large as possible, centred in the network's area. It never
    /// extends beyond the stage. It is the whole stage if there are no such elements, or if they cannot be
    /// magnified by at least `SCALE_MIN`.
    pub(crate) fn near(layout: &Layout, near: &[Endpoint]) -> Self {
        let Some(mut wanted) = bounds(layout, near) else {
            return Self::WHOLE;
        };
        // Centre a single node horizontally by its disc, regardless of the side on which it has its label.
        if let [Endpoint::Node(node)] = near
            && let Some(position) = layout.position(*node)
        {
            let centre = position.centre.x;
            let half = (centre - wanted.left).max(wanted.right - centre);
            wanted = Rect::new(centre - half, wanted.top, centre + half, wanted.bottom);
        }
        let area = layout.areas.network;
        let (width, high, bottom) = (area.right, area.top, area.bottom);
        let fits = (width / wanted.width()).min((bottom - high) / wanted.height());
        let scale = fits.min(SCALE_MAX);
        if scale < SCALE_MIN {
            return Self::WHOLE;
        }
        let middle = |from: f64, to: f64| f64::midpoint(from, to);
        let spare = 1.0 - 1.0 / scale;
        let left = middle(wanted.left, wanted.right) - width / 2.0 / scale;
        let top = middle(wanted.top, wanted.bottom) - middle(high, bottom) / scale;
        Self {
            left: left.clamp(0.0, width * spare),
            top: top.clamp(high * spare, (bottom * spare).max(high * spare)),
            scale,
        }
    }

    /// Converts a point in the visible area to a point on the stage.
    pub(crate) fn stage(self, seen: Point) -> Point {
        Point::new(self.left + seen.x / self.scale, self.top + seen.y / self.scale)
    }

    /// Converts a point on the stage to a point in the visible area.
    pub(crate) fn seen(self, at: Point) -> Point {
        Point::new((at.x - self.left) * self.scale, (at.y - self.top) * self.scale)
    }

    /// Interpolates between the view `from` (`part` is 0) and this view (`part` is 1). The size of the
    /// visible area changes linearly. If `scale` changed linearly instead, the end of the move would look too
    /// fast.
    fn between(self, from: Self, part: f64) -> Self {
        let mix = |from: f64, to: f64| from + (to - from) * part;
        Self {
            left: mix(from.left, self.left),
            top: mix(from.top, self.top),
            scale: 1.0 / mix(1.0 / from.scale, 1.0 / self.scale),
        }
    }
}

/// The area that contains the elements in `near`, with their labels and free space around them. `None` if
/// none of these elements is on the stage.
fn bounds(layout: &Layout, near: &[Endpoint]) -> Option<Rect> {
    let of = |end: &Endpoint| match end {
        Endpoint::Client => Some([layout.client_body(), layout.client.label]),
        Endpoint::Node(node) => {
            let position = layout.position(*node)?;
            Some([
                Rect::around(position.centre, layout.rim).grown(6.0),
                position.label,
            ])
        }
    };
    let all = near.iter().filter_map(of).flatten().reduce(Rect::and)?;
    Some(all.grown(PADDING))
}

/// The camera's current view, and the move in progress.
#[derive(Clone, Debug)]
pub(crate) struct Camera {
    shown: View,
    from: View,
    to: View,
    since: Option<f64>,
}

impl Camera {
    pub(crate) const fn new() -> Self {
        Self {
            shown: View::WHOLE,
            from: View::WHOLE,
            to: View::WHOLE,
            since: None,
        }
    }

    pub(crate) const fn shown(&self) -> View {
        self.shown
    }

    pub(crate) const fn moves(&self) -> bool {
        self.since.is_some()
    }

    /// Starts a move to a view. `now` is the real time in milliseconds. If it is `None`, the view changes at
    /// once.
    pub(crate) fn go(&mut self, to: View, now: Option<f64>) {
        if self.to == to && now.is_some() {
            return;
        }
        (self.from, self.to, self.since) = (self.shown, to, now);
        if now.is_none() {
            self.shown = to;
        }
    }

    /// Continues the move. Returns true if the view has changed.
    pub(crate) fn animate(&mut self, now: f64) -> bool {
        let Some(since) = self.since else { return false };
        let part = ((now - since) / MOVE_MILLIS).clamp(0.0, 1.0);
        // Cubic easing at both ends.
        let eased = if part < 0.5 {
            4.0 * part.powi(3)
        } else {
            1.0 - (2.0 - 2.0 * part).powi(3) / 2.0
        };
        self.shown = if part < 1.0 {
            self.to.between(self.from, eased)
        } else {
            self.since = None;
            self.to
        };
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stage::layout::Insets;
    use crate::ui::geometry::Size;
    use raft_sim::NodeId;

    const INSETS: Insets = Insets {
        top: 26.0,
        bottom: 282.0,
    };

    #[test]
    fn camera_centres_a_single_node_horizontally() {
        for (width, height) in [(876.0, 668.0), (390.0, 796.0)] {
            let layout = Layout::plain(1, Size::new(width, height), INSETS);
            let view = View::near(&layout, &[Endpoint::Node(NodeId(1))]);
            let centre = view.seen(layout.nodes[0].centre);
            assert!(
                view.scale > 1.0 && (centre.x - layout.areas.network.centre().x).abs() < 1.0,
                "{centre:?}"
            );
        }
    }

    #[test]
    fn camera_view_contains_its_nodes_and_stays_on_the_stage() {
        for (width, height) in [(820.0, 620.0), (390.0, 760.0), (1200.0, 900.0), (320.0, 420.0)] {
            for count in 1..=11 {
                let layout = Layout::plain(count, Size::new(width, height), INSETS);
                for node in 1..=u32::try_from(count).expect("few") {
                    let near = [Endpoint::Node(NodeId(node))];
                    let view = View::near(&layout, &near);
                    let wanted = bounds(&layout, &near).expect("it is there");
                    if view == View::WHOLE {
                        continue;
                    }
                    let stage = layout.areas.network;
                    let corner = |x: f64, y: f64| view.seen(Point::new(x, y));
                    let (first, last) = (
                        corner(wanted.left, wanted.top),
                        corner(wanted.right, wanted.bottom),
                    );
                    // The free space around a node at the edge may extend beyond the stage.
                    let window = stage.grown((PADDING + 6.0) * view.scale);
                    assert!(
                        window.holds(Rect::new(first.x, first.y, last.x, last.y)),
                        "{count} nodes, {node}: {view:?} on {width}x{height}"
                    );
                    let (begin, end) = (corner(0.0, stage.top), corner(width, stage.bottom));
                    assert!(begin.x <= 0.01 && begin.y <= stage.top + 0.01, "{view:?}");
                    assert!(end.x >= width - 0.01 && end.y >= stage.bottom - 0.01, "{view:?}");
                }
            }
        }
    }

    #[test]
    fn point_in_the_camera_view_converts_back_to_the_stage() {
        let layout = Layout::plain(5, Size::new(820.0, 620.0), INSETS);
        let view = View::near(&layout, &[Endpoint::Node(NodeId(2))]);
        assert!(view.scale > 1.3, "{view:?}");
        let at = layout.nodes[1].centre;
        let back = view.stage(view.seen(at));
        assert!(back.distance(at) < 1e-9);
    }

    #[test]
    fn camera_moves_smoothly_but_jumps_if_animation_is_off() {
        let to = View {
            left: 100.0,
            top: 50.0,
            scale: 1.5,
        };
        let mut camera = Camera::new();
        camera.go(to, Some(1_000.0));
        let mut at = |now| {
            assert!(camera.animate(now));
            camera.shown().left
        };
        assert!(at(1_050.0) < 1.0);
        assert!((at(1_250.0) - 50.0).abs() < 1e-9);
        assert!(at(1_450.0) > 99.0);
        assert!((at(1_500.0) - 100.0).abs() < 1e-9);
        assert!(!camera.moves() && !camera.animate(1_600.0));
        camera.go(View::WHOLE, None);
        assert!(!camera.moves());
        assert_eq!(camera.shown(), View::WHOLE);
    }

    #[test]
    fn camera_shows_the_whole_stage_if_its_node_is_missing() {
        let layout = Layout::plain(3, Size::new(820.0, 620.0), INSETS);
        assert_eq!(View::near(&layout, &[]), View::WHOLE);
        assert_eq!(View::near(&layout, &[Endpoint::Node(NodeId(9))]), View::WHOLE);
    }
}
