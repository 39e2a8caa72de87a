//! Decides what a click means where links and messages overlap.

use crate::browser::window;
use crate::lab::clock::Speed;
use crate::lab::{Lab, Selection};
use crate::stage::Stage;
use crate::stage::pointer::Target;
use crate::stage::scene::{Motion, Scene};
use crate::ui::geometry::Point;
use raft_sim::{MessageKind, NodeId, PacketKind};
use wasm_bindgen::JsCast;
use web_sys::{Element, MouseEvent};

/// Maximum distance in pixels between a click and the message that it selects: with a mouse, with a finger.
const REACH: [f64; 2] = [14.0, 22.0];
/// From this step of the speed slider on, messages move too fast for clicks near them, and only a direct hit
/// counts.
const TOO_FAST: usize = 7;

/// What is under the pointer.
#[derive(Debug)]
pub struct Aim {
    /// The topmost target.
    top: Target,
    /// All links at this point, including covered ones.
    links: Vec<(NodeId, NodeId)>,
    /// In pixels relative to the stage's top left corner.
    pub point: Point,
    finger: bool,
}

impl Aim {
    pub fn of(event: &MouseEvent, point: Point, finger: bool) -> Option<Self> {
        let top = Target::of(&crate::ui::keys::target(event)?);
        #[allow(clippy::cast_precision_loss, reason = "window coordinates are small")]
        let stack = window()
            .document()?
            .elements_from_point(event.client_x() as f32, event.client_y() as f32);
        let below = stack
            .iter()
            .map(|element| Target::of(element.unchecked_ref::<Element>()));
        let links = std::iter::once(top)
            .chain(below)
            .filter_map(|target| match target {
                Target::Link(a, b) => Some((a, b)),
                _ => None,
            });
        Some(Self {
            top,
            links: links.collect(),
            point,
            finger,
        })
    }

    pub const fn is_background(&self) -> bool {
        matches!(self.top, Target::Paper)
    }

    /// While time runs, a link wins over a message. While it is paused, a message wins. Heartbeats never do.
    pub fn target(&self, lab: &Lab, stage: &Stage, motion: Motion) -> Target {
        let hit = match self.top {
            Target::Selection(Selection::Message(name)) => Some(name),
            Target::Paper | Target::Link(..) => None,
            other => return other,
        };
        let point = stage.inside(self.point);
        let link = self.nearest_link(stage, point);
        if let Some(link) = link.filter(|_| lab.playing()) {
            return link;
        }
        let mut scene = Scene::of(lab, motion);
        scene.messages.retain(|message| !is_heartbeat(message.kind));
        let hit = hit.filter(|name| scene.messages.iter().any(|message| message.name == *name));
        let slow = !lab.playing() || lab.speed().slower_than(Speed::at_stop(TOO_FAST));
        let near = || {
            stage
                .message_near(&scene, point, REACH[usize::from(self.finger)])
                .filter(|_| slow)
        };
        let message = hit
            .or_else(near)
            .map(|name| Target::Selection(Selection::Message(name)));
        message.or(link).unwrap_or(Target::Paper)
    }

    /// The targets of links are wide and overlap. Of links that are about equally near, the topmost wins.
    fn nearest_link(&self, stage: &Stage, point: Point) -> Option<Target> {
        let distance = |(a, b): (NodeId, NodeId)| {
            let (a, b) = (stage.layout().place(a)?.centre, stage.layout().place(b)?.centre);
            let area = (b.x - a.x) * (point.y - a.y) - (b.y - a.y) * (point.x - a.x);
            Some((area.abs() / a.distance(b)).floor())
        };
        let links = self
            .links
            .iter()
            .filter_map(|link| Some((distance(*link)?, *link)));
        let (_, (a, b)) = links.min_by(|one, other| one.0.total_cmp(&other.0))?;
        Some(Target::Link(a, b))
    }
}

const fn is_heartbeat(kind: PacketKind) -> bool {
    matches!(
        kind,
        PacketKind::Raft(MessageKind::Heartbeat | MessageKind::HeartbeatReply)
    )
}
