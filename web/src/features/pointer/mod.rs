//! Gestures on the stage. A click stops a node or cuts a link, a right click or a long press asks for more, and
//! a drag draws a wall that splits the network.

use crate::browser::set_timeout;
use crate::features::request::{Reply, Request};
use crate::i18n;
use crate::stage::Stage;
use crate::stage::pointer::{Target, hit_test};
use crate::ui::geometry::{Line, Point};
use crate::ui::keys::target;
use crate::ui::widgets::filtered;
use raft_lab::command::Command;
use raft_lab::modes::opening::next_write;
use raft_lab::modes::proof::Proof;
use raft_lab::narration::notices::Offer;
use raft_lab::{Lab, Selection};
use raft_sim::{Action, NodeId, Running, node_name};
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

const LONG_PRESS_MILLIS: i32 = 500;

/// A drag that is shorter than this number of pixels counts as a click on the background.
const DRAG_DISTANCE_MIN: f64 = 24.0;

#[derive(Clone, Debug)]
struct Drag {
    from: Point,
    to: Point,
    /// The nodes to the right of the wall, as seen from its start towards its end.
    right: Vec<NodeId>,
}

/// What is under the pointer. Messages catch clicks only while time is paused, and heartbeats never do.
#[derive(Debug)]
pub struct Hit {
    target: Target,
    /// In pixels relative to the stage's top left corner.
    point: Point,
}

#[derive(Debug)]
pub enum Msg {
    Click(Hit),
    /// A right click, or the browser's equivalent for keys and fingers.
    ContextMenu(Hit),
    /// A button or a finger went down. The flag is `true` for a finger or a pen.
    Down(Hit, bool),
    /// The press with this number has lasted long enough for a long press, if it has not ended.
    LongPress(u32),
    /// The pointer moved to this point while it was down.
    Move(Point),
    /// The pointer was released (`true`) or cancelled (`false`).
    Up(bool),
}

/// What a click on the client does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientClick {
    /// The opening has no command field.
    Write,
    /// On a phone, the field is out of sight until then.
    OpenField,
    Inspect,
}

pub struct Pointer {
    /// The element that contains the stage's SVG.
    pub host: NodeRef,
    drag: Option<Drag>,
    /// The touch that may become a long press.
    press: Option<Hit>,
    press_count: u32,
    /// True if the latest press was a drag or a long press. The click that ends it is ignored.
    ignore_click: bool,
    send: Callback<Msg>,
}

impl Pointer {
    pub fn new(send: Callback<Msg>) -> Self {
        Self {
            host: NodeRef::default(),
            drag: None,
            press: None,
            press_count: 0,
            ignore_click: false,
            send,
        }
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab, stage: &mut Stage, on_client: ClientClick) -> Reply {
        match msg {
            Msg::Click(_) if std::mem::take(&mut self.ignore_click) => Reply::NOTHING,
            Msg::Click(hit) => click(hit.target, lab, on_client),
            Msg::ContextMenu(hit) => {
                self.ignore_click |= self.press.take().is_some();
                more(hit.target, lab)
            }
            Msg::Down(hit, is_touch) => {
                self.down(hit, is_touch, stage);
                Reply::NOTHING
            }
            Msg::LongPress(press) => match self.press.take_if(|_| press == self.press_count) {
                Some(hit) => {
                    self.ignore_click = true;
                    more(hit.target, lab)
                }
                None => Reply::NOTHING,
            },
            Msg::Move(point) => {
                self.press
                    .take_if(|hit| hit.point.distance(point) >= DRAG_DISTANCE_MIN);
                self.drag_to(stage.inside(point), lab, stage)
            }
            Msg::Up(done) => {
                self.press = None;
                let Some(drag) = self.drag.take() else {
                    return Reply::NOTHING;
                };
                stage.drag_wall(None, names);
                self.ignore_click = drag.from.distance(drag.to) >= DRAG_DISTANCE_MIN;
                if done {
                    end_drag(drag, lab, stage)
                } else {
                    Reply::RENDER
                }
            }
        }
    }

    fn down(&mut self, hit: Hit, is_touch: bool, stage: &Stage) {
        self.ignore_click = false;
        self.press_count = self.press_count.wrapping_add(1);
        if hit.target == Target::Background {
            let point = stage.inside(hit.point);
            self.drag = Some(Drag {
                from: point,
                to: point,
                right: Vec::new(),
            });
        } else if is_touch {
            // Safari sends no `contextmenu` event for a long press.
            self.press = Some(hit);
            let (send, press) = (self.send.clone(), self.press_count);
            set_timeout(LONG_PRESS_MILLIS, move || send.emit(Msg::LongPress(press)));
        }
    }

    fn drag_to(&mut self, to: Point, lab: &Lab, stage: &mut Stage) -> Reply {
        let Some(drag) = &mut self.drag else {
            return Reply::NOTHING;
        };
        drag.to = to;
        let drawn = partition_refusal(lab).is_none() && drag.from.distance(to) >= DRAG_DISTANCE_MIN;
        drag.right = stage.drag_wall(drawn.then_some(Line { a: drag.from, b: to }), names);
        Request::Paint.into()
    }

    /// Renders the element that contains the stage's SVG and handles its pointer events.
    pub fn view(&self, stage: &Stage) -> Html {
        let host = self.host.clone();
        let point_of = move |event: &MouseEvent| {
            let bounds = host.cast::<Element>().map(|host| host.get_bounding_client_rect());
            let (left, top) = bounds.map_or((0.0, 0.0), |bounds| (bounds.left(), bounds.top()));
            Point::new(
                f64::from(event.client_x()) - left,
                f64::from(event.client_y()) - top,
            )
        };
        let hit = {
            let point_of = point_of.clone();
            move |event: &MouseEvent| {
                let at = Point::new(event.client_x().into(), event.client_y().into());
                let target = Target::of(&hit_test(&target(event)?, at));
                Some(Hit {
                    target,
                    point: point_of(event),
                })
            }
        };
        let (hit_on_down, hit_on_menu) = (hit.clone(), hit.clone());
        let onpointerdown = filtered(&self.send, move |event: PointerEvent| {
            let hit = hit_on_down(&event).filter(|_| event.button() == 0 && event.is_primary())?;
            if hit.target == Target::Background {
                let _ = target(&event)?.set_pointer_capture(event.pointer_id());
            }
            Some(Msg::Down(hit, is_touch(&event)))
        });
        let oncontextmenu = filtered(&self.send, move |event: MouseEvent| {
            let hit = hit_on_menu(&event).filter(|hit| hit.target != Target::Background)?;
            event.prevent_default();
            Some(Msg::ContextMenu(hit))
        });
        let onclick = filtered(&self.send, move |event: MouseEvent| hit(&event).map(Msg::Click));
        let dragged = self.drag.is_some();
        let onpointermove = filtered(&self.send, move |event: PointerEvent| {
            // Ignore a pointer that moves without a pressed button.
            (dragged || event.buttons() == 1).then(|| Msg::Move(point_of(&event)))
        });
        html! {
            <div class="stage-host" ref={self.host.clone()} {onpointerdown} {onpointermove} {onclick} {oncontextmenu}
                 onpointerup={self.send.reform(|_: PointerEvent| Msg::Up(true))}
                 onpointercancel={self.send.reform(|_: PointerEvent| Msg::Up(false))}>
                { Html::VRef(stage.element().clone().into()) }
            </div>
        }
    }
}

/// Returns `true` if the event comes from a finger or a pen.
fn is_touch(event: &MouseEvent) -> bool {
    let event = event.dyn_ref::<PointerEvent>();
    event.is_some_and(|event| matches!(event.pointer_type().as_str(), "touch" | "pen"))
}

/// Handles a click on an element of the stage, or its keyboard equivalent.
pub fn click(target: Target, lab: &mut Lab, on_client: ClientClick) -> Reply {
    match target {
        Target::Background => return Reply::NOTHING,
        Target::Selection(Selection::Node(node)) => return click_node(node, lab),
        // Selecting a message opens its card, and leaves the side panel as it is.
        Target::Selection(message @ Selection::Message(_)) => {
            lab.select(Some(message));
            return Reply::RENDER;
        }
        Target::Selection(Selection::Client) if on_client == ClientClick::Write => {
            return Request::Act(vec![next_write(lab.run())]).into();
        }
        Target::Selection(Selection::Client) if on_client == ClientClick::OpenField => {
            return Request::Command(Command::Write).into();
        }
        Target::Selection(selection) => return Request::Inspect(selection).into(),
        Target::Fold(entry) => return Request::Select(Some(entry)).into(),
        Target::Link(a, b) => lab.toggle_link(a, b),
        Target::Proof(proof) => lab.prove(proof),
    }
    Request::RunChanged.into()
}

/// Stops or starts a node. Opens its menu instead if a challenge forbids that, if an exercise needs the menu, or if
/// the node is a real process, which a stray click must not kill. Offers the lab if the user can only watch.
fn click_node(node: NodeId, lab: &mut Lab) -> Reply {
    if lab.is_narrated() {
        lab.offer(i18n::stop_it_in_lab(node_name(node)), &[Offer::OpenInLab]);
        return Reply::RENDER;
    }
    let (command, action) = match lab.cluster().running(node) {
        Some(Running::Stopped) => (Command::Restart, Action::Restart { node }),
        Some(Running::Paused) => (Command::ResumeNode, Action::Resume { node }),
        _ => (Command::Stop, Action::Stop { node }),
    };
    let needs_menu = (lab.modes().chapter()).is_some_and(|chapter| chapter.needs_node_menu(lab.cluster()));
    if needs_menu || lab.modes().real.controls_real_cluster() || command.refusal(&lab.facts()).is_some() {
        return Request::NodeMenu(node).into();
    }
    lab.act(action);
    Request::RunChanged.into()
}

/// Handles a right click, a long press or Shift+Enter: opens the menu of a node, or the details of anything else.
pub fn more(target: Target, lab: &Lab) -> Reply {
    match target {
        _ if lab.is_narrated() => Reply::NOTHING,
        Target::Background => Reply::NOTHING,
        Target::Selection(Selection::Node(node)) => Request::NodeMenu(node).into(),
        Target::Selection(selection) | Target::Fold(selection) => Request::Inspect(selection).into(),
        Target::Link(a, b) => Request::Inspect(Selection::Link(a, b)).into(),
        Target::Proof(Proof::Election(node)) => Request::Inspect(Selection::Node(node)).into(),
        Target::Proof(Proof::Loss(node, index)) => Request::Inspect(Selection::Entry(node, index)).into(),
    }
}

/// Splits the network if there are nodes on both sides of the wall. A very short drag counts as a click on the
/// background, which clears the selection.
fn end_drag(Drag { from, to, right }: Drag, lab: &mut Lab, stage: &Stage) -> Reply {
    if from.distance(to) < DRAG_DISTANCE_MIN {
        return Request::Select(None).into();
    }
    if let Some(why) = partition_refusal(lab) {
        lab.notify(why);
    } else if !right.is_empty() && right.len() < stage.layout().nodes.len() {
        lab.partition(&right, Some(stage.layout().wall_line(Line { a: from, b: to })));
        return Request::RunChanged.into();
    }
    Reply::RENDER
}

/// Returns the reason why the current challenge forbids partitions, if it does.
fn partition_refusal(lab: &Lab) -> Option<String> {
    Command::Partition.refusal(&lab.facts())
}

fn names(nodes: &[NodeId]) -> String {
    nodes
        .iter()
        .map(|node| node_name(*node).to_string())
        .collect::<Vec<_>>()
        .join(" ")
}
