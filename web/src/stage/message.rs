//! Draws messages. A request is an envelope with a direction that says what it carries. A reply is a tick or
//! a cross, a heartbeat is a dot, and lost messages fade.
//!
//! Elements are reused. If there are too many messages, or if they are too fast to be clicked, [`MessageBatches`]
//! draws them in batches, without a separate element for each message.

use crate::i18n;
use crate::stage::crowd::{MessageBatches, OPACITY_STEPS, class_of, opacity};
use crate::stage::layout::Layout;
use crate::stage::layout::count_as_f64;
use crate::stage::loops::label::{is_free, taken_with_crowns};
use crate::stage::scene::{MessageMark, NOT_IN_FLIGHT, Part, Payload, Scene, Shape, hue};
use crate::stage::svg::{
    LastDrawn, add, append, move_to, push_number, set, set_flag, set_number, visible_label, write_translation,
};
use crate::stage::texts;
use crate::ui::geometry::{Point, Rect, push_decimal};
use raft_lab::modes::focus::Focus;
use raft_lessons::Sign;
use raft_sim::{Endpoint, LogId, LossReason, MessageId, NodeId, PacketKind, SortedMap};
use web_sys::Element;

/// The scale of messages on a small stage.
const COMPACT_SCALE: f64 = 0.8;
/// The part of its link that a message travels at least, even if the discs then cover its edges.
const TRAVEL_FRACTION_MIN: f64 = 0.3;
/// The length of an arrowhead.
const ARROWHEAD_LENGTH: f64 = 8.0;
/// The font size of an envelope, and half its height.
const FONT_SIZE: f64 = 12.0;
const HALF_HEIGHT: f64 = 10.0;
/// The width behind the arrowhead of a message without an envelope.
const SIGN_WIDTH: f64 = 16.0;
/// How far the late message may lie beside its link, in pixels.
const ASIDE_MAX: i32 = 80;
/// The maximum number of unused elements that are kept for reuse.
const POOLED_ELEMENTS_MAX: usize = 300;

pub(crate) struct Messages {
    layer: Element,
    crowd: MessageBatches,
    /// The scale of the messages in the crowd, or `None` while no crowd is drawn.
    batch_scale: Option<f64>,
    /// The last value of the `data-crowd` attribute, which is the number of messages in the crowd.
    counted: LastDrawn<usize>,
    drawn: SortedMap<MessageId, MessageSvg>,
    spare: Vec<MessageSvg>,
    round: u64,
    text: String,
    /// The ring around the selected message.
    halo: Element,
    halo_shown: LastDrawn<bool>,
    /// True if a message is in flight, not counting heartbeats and appends without entries.
    busy: LastDrawn<bool>,
    /// The message that the Tab key reaches. From there, the arrow keys move the focus to the others.
    stop: Option<MessageId>,
}

/// What the label of a message depends on. Its name is not enough: in another run, another message has that name.
type LabelCacheKey = (MessageId, PacketKind, bool, u64, Option<LossReason>);

struct MessageSvg {
    group: Element,
    arrow: Element,
    path: Element,
    text: Element,
    title: Element,
    look: LastDrawn<(Shape, [bool; 4], u64)>,
    /// Names the entry that precedes those of an append.
    after: Element,
    /// How far that text reaches beyond each side of the envelope.
    overhang: f64,
    payload: Option<Payload>,
    previous: Option<LogId>,
    part: Option<Part>,
    at: LastDrawn<(i64, i64)>,
    opacity: LastDrawn<u32>,
    description: LastDrawn<LabelCacheKey>,
    round: u64,
}

impl Messages {
    pub(crate) fn new(layer: Element) -> Self {
        let halo = add(&layer, "circle", "message-halo");
        set(&halo, "r", "13");
        set(&halo, "display", "none");
        Self {
            crowd: MessageBatches::new(&layer),
            batch_scale: None,
            counted: LastDrawn::nothing(),
            layer,
            drawn: SortedMap::new(),
            spare: Vec::new(),
            round: 0,
            text: String::new(),
            halo,
            halo_shown: LastDrawn::nothing(),
            busy: LastDrawn::nothing(),
            stop: None,
        }
    }

    /// The elements of all messages outside the crowd, sorted by message name.
    pub(crate) fn elements(&self) -> impl Iterator<Item = &Element> {
        let in_flight = self.drawn.iter().filter(|(name, _)| name.count != NOT_IN_FLIGHT);
        in_flight.map(|(_, shapes)| &shapes.group)
    }

    pub(crate) fn element(&self, name: MessageId) -> Option<&Element> {
        self.drawn.get(&name).map(|shapes| &shapes.group)
    }

    /// Draws the messages of a scene and removes all others. If `is_batched` is true, the crowd draws all messages
    /// except the selected one.
    pub(crate) fn paint(
        &mut self,
        scene: &Scene,
        layout: &Layout,
        focus: &Focus,
        loop_labels: &[Rect],
        (selected, compared): (Option<MessageId>, Option<(MessageId, LogId)>),
        is_batched: bool,
    ) {
        let marks = &scene.messages;
        let is_heartbeat = |mark: &MessageMark| matches!(mark.shape, Shape::Heartbeat | Shape::Commit);
        let busy = scene.step.is_none() && !marks.iter().all(is_heartbeat);
        if self.busy.changes_to(busy) {
            set_flag(&self.layer, "data-busy", busy);
        }
        self.round += 1;
        let mut haloed = false;
        let batch_scale = is_batched.then_some(scale(layout));
        if batch_scale.is_some() && self.batch_scale != batch_scale {
            self.crowd.forget();
        }
        self.crowd.begin();
        let is_tight = layout.compact && layout.nodes.len() > 3;
        let crossing =
            (marks.iter()).filter(|mark| is_tight && asks_for_vote(mark) && crosses_ring(mark, layout));
        let named = crossing.min_by_key(|mark| mark.shape == Shape::PreVote);
        for mark in marks.iter().filter(|mark| !is_hidden(mark, focus)) {
            // In a small ring, the envelopes of an election would cover each other and the labels. One speaks for all.
            let is_dot = is_tight && asks_for_vote(mark) && named.is_none_or(|named| named.name != mark.name);
            let part = scene.part_of(mark.name);
            let mut payload =
                (scene.payload_of(mark.name)).filter(|_| !is_dot || part == Some(Part::Arrives));
            if focus.hides(Sign::NoOps) && payload.is_some_and(|payload| payload.is_no_op) {
                continue;
            }
            let Some(mut at) = position(mark, payload, layout) else {
                continue;
            };
            if part == Some(Part::Leaves) {
                at = past_arrived(mark, at, scene, layout).unwrap_or(at);
            }
            let late = payload.filter(|_| scene.late == Some(mark.name));
            if let Some(payload) = late {
                at = beside_discs(mark, payload, at, layout).unwrap_or(at);
            } else if part.is_none() {
                // An envelope shrinks to a sign while it passes under the label of an outline.
                payload.take_if(|payload| {
                    (loop_labels.iter()).any(|label| label.overlaps(envelope(payload, at, layout)))
                });
            }
            let is_dimmed = !focus.includes_message(mark.name, mark.kind)
                || scene.recedes(mark) && (scene.step.is_none() || selected != Some(mark.name));
            if selected == Some(mark.name) {
                haloed = true;
                move_to(&self.halo, at, &mut self.text);
            } else if let Some(scale) = batch_scale {
                self.crowd.add(mark, at, scale, is_dimmed);
                continue;
            }
            if !self.drawn.contains_key(&mark.name) {
                let shapes = self.spare.pop().unwrap_or_else(|| MessageSvg::new(&self.layer));
                shapes.name(mark, &mut self.text);
                self.drawn.insert(mark.name, shapes);
            }
            if let Some(shapes) = self.drawn.get_mut(&mark.name) {
                shapes.round = self.round;
                shapes.set_part(part);
                let previous = compared
                    .filter(|(name, _)| {
                        *name == mark.name && (focus.shows_every_check || !focus.hides(Sign::Comparisons))
                    })
                    .map(|(_, previous)| previous)
                    // A lesson can be about the check of a heartbeat, which has no envelope.
                    .filter(|_| payload.is_some() || focus.shows_every_check);
                shapes.update_envelope(mark, payload, previous, layout);
                shapes.shift_text(mark, layout);
                if let Some(payload) = late
                    && let Some(receiver) = mark.name.to.node().and_then(|node| layout.position(node))
                {
                    shapes.set_arrow(&arrowhead(at, receiver.centre, width(payload)));
                }
                shapes.paint(mark, at, layout.compact, is_dimmed, &mut self.text);
            }
        }
        if let Some(late) = scene.late.and_then(|name| self.element(name))
            && late.next_sibling().is_some()
            && late.matches(":focus") == Ok(false)
        {
            append(&self.layer, late);
        }
        if batch_scale.is_some() || self.batch_scale.is_some() {
            self.crowd.show();
            let count = if batch_scale.is_some() { marks.len() } else { 0 };
            if self.counted.changes_to(count) {
                set(&self.layer, "data-crowd", &count.to_string());
            }
        }
        self.batch_scale = batch_scale;
        let round = self.round;
        for mut shapes in self.drawn.extract_if(|_, shapes| shapes.round != round) {
            if self.spare.len() < POOLED_ELEMENTS_MAX {
                shapes.retire();
                self.spare.push(shapes);
            } else {
                shapes.group.remove();
            }
        }
        if self.halo_shown.changes_to(haloed) {
            set(&self.halo, "display", if haloed { "inline" } else { "none" });
        }
        self.update_tab_stop(selected.filter(|_| haloed));
    }

    /// Makes one message reachable with the Tab key: the selected one. If none is selected, keeps the
    /// previous one, or takes the first.
    fn update_tab_stop(&mut self, selected: Option<MessageId>) {
        let previous = self.stop.filter(|name| self.drawn.contains_key(name));
        let stop = selected.or(previous).or_else(|| {
            self.drawn
                .keys()
                .copied()
                .find(|name| name.count != NOT_IN_FLIGHT)
        });
        if stop == self.stop {
            return;
        }
        for (name, index) in [(self.stop, "-1"), (stop, "0")] {
            if let Some(shapes) = name.and_then(|name| self.drawn.get(&name)) {
                set(&shapes.group, "tabindex", index);
            }
        }
        self.stop = stop;
    }
}

/// Draws a single message at the origin, for the legend.
pub(crate) fn sample(layer: &Element, mark: &MessageMark, payload: Option<&Payload>) {
    let mut shapes = MessageSvg::new(layer);
    shapes.update_envelope(mark, payload, None, &Layout::sample(1.0));
    shapes.paint(mark, Point::default(), false, false, &mut String::new());
    shapes.title.remove();
}

impl MessageSvg {
    fn new(layer: &Element) -> Self {
        let group = add(layer, "g", "message");
        set(&group, "role", "button");
        set(&group, "tabindex", "-1");
        // The ring that shows the focus.
        set(&add(&group, "circle", "message-hit"), "r", "14");
        let title = add(&group, "title", "");
        // Below the envelope, because its outline, which hides the link, would hide the arrowhead too.
        let after = add(&group, "text", "after");
        let arrow = add(&group, "path", "arrow");
        let path = add(&group, "path", "");
        let text = add(&group, "text", "");
        set_number(&text, "y", FONT_SIZE * 0.36);
        set_number(&text, "font-size", FONT_SIZE);
        set_number(&after, "y", -HALF_HEIGHT - 6.0);
        set_number(&after, "font-size", FONT_SIZE);
        Self {
            group,
            arrow,
            path,
            text,
            title,
            after,
            overhang: 0.0,
            payload: None,
            previous: None,
            part: None,
            look: LastDrawn::nothing(),
            at: LastDrawn::nothing(),
            opacity: LastDrawn::nothing(),
            description: LastDrawn::nothing(),
            round: 0,
        }
    }

    /// Assigns these elements to a message.
    fn name(&self, mark: &MessageMark, text: &mut String) {
        use std::fmt::Write;
        text.clear();
        let end = |endpoint: Endpoint| endpoint.node().map_or(0, |node| node.0);
        let _ = write!(
            text,
            "{}-{}-{}",
            end(mark.name.from),
            end(mark.name.to),
            mark.name.count
        );
        // What is not in flight cannot be selected. The caption tells it.
        set_flag(&self.group, "aria-hidden", mark.name.count == NOT_IN_FLIGHT);
        if mark.name.count != NOT_IN_FLIGHT {
            set(&self.group, "data-message", text);
        }
        let _ = self.group.remove_attribute("display");
    }

    fn set_part(&mut self, part: Option<Part>) {
        if std::mem::replace(&mut self.part, part) != part {
            set_flag(&self.group, "data-arrives", part == Some(Part::Arrives));
            set_flag(&self.group, "data-leaves", part == Some(Part::Leaves));
            self.look.forget();
        }
    }

    /// Updates the envelope with its arrowhead. In a step, the other signs have one too.
    fn update_envelope(
        &mut self,
        mark: &MessageMark,
        payload: Option<&Payload>,
        previous: Option<LogId>,
        layout: &Layout,
    ) {
        let known = self.at.last().is_some() && self.look.last().is_some();
        if known && self.payload.as_ref() == payload && self.previous == previous {
            return;
        }
        (self.payload, self.previous) = (payload.cloned(), previous);
        self.description.forget();
        self.look.forget();
        let corners = match (way(mark, layout), payload) {
            (Some([begins, ends]), Some(payload)) => arrowhead(begins, ends, width(payload)),
            (Some([begins, ends]), None) if self.part.is_some() && mark.lost.is_none() => {
                arrowhead(begins, ends, SIGN_WIDTH)
            }
            _ => Vec::new(),
        };
        self.set_arrow(&corners);
        match payload {
            Some(payload) => set(&self.group, "data-cargo", payload.kind.name()),
            None => set_flag(&self.group, "data-cargo", false),
        }
        self.text
            .set_text_content(payload.map(|payload| payload.text.as_str()));
        let after = previous.map(|previous| texts::after(previous.index.0, previous.term.0));
        self.after.set_text_content(after.as_deref());
        self.overhang = after.map_or(0.0, |after| {
            (count_as_f64(after.chars().count()) * FONT_SIZE * 0.5 - payload.map_or(SIGN_WIDTH, width)) / 2.0
        });
        set(&self.after, "x", "0");
        // An envelope covers the signs that it meets. Moving a focused element would take its focus.
        if self.group.matches(":focus") == Ok(false)
            && let Some(layer) = self.group.parent_element()
        {
            let before = layer
                .first_child()
                .filter(|_| payload.is_none() && self.part.is_none());
            let _ = layer.insert_before(&self.group, before.as_ref());
        }
    }

    fn set_arrow(&self, corners: &[Point]) {
        set(&self.arrow, "d", &crate::stage::outline::path(corners));
    }

    /// Shifts the text above the envelope away from the nearer disc, which would cover it.
    fn shift_text(&self, mark: &MessageMark, layout: &Layout) {
        if self.overhang > 0.0
            && let Some([begins, ends]) = way(mark, layout)
        {
            let Point { x, y } = direction(begins, ends);
            let (below_upper, sideways) = if y < 0.0 {
                (1.0 - mark.along, -x)
            } else {
                (mark.along, x)
            };
            let shift = match y.abs() > 0.3 {
                // On a slanting link, only the upper disc is level with the text.
                true => (self.overhang + 1.5 * SIGN_WIDTH) * (3.5 - 4.0 * below_upper).clamp(0.0, 1.0),
                false => self.overhang * (1.0 - 2.0 * below_upper),
            };
            set_number(&self.after, "x", shift * (2.0 * sideways).clamp(-1.0, 1.0));
        }
    }

    /// Hides the elements until they are reused.
    fn retire(&mut self) {
        set(&self.group, "display", "none");
        let _ = self.group.remove_attribute("data-message");
        set(&self.group, "tabindex", "-1");
        self.at.forget();
    }

    fn paint(&mut self, mark: &MessageMark, at: Point, compact: bool, is_dimmed: bool, text: &mut String) {
        let looks = [mark.reply, mark.refusal, mark.lost.is_some(), is_dimmed];
        if self.look.changes_to((mark.shape, looks, mark.hue)) {
            let class = class_of(mark.shape, looks);
            set(&self.group, "class", &class);
            let payload = self.payload.as_ref();
            set(
                &self.group,
                "data-hue",
                &payload.map_or(mark.hue, |payload| hue(payload.term)).to_string(),
            );
            match payload {
                Some(payload) => set(&self.path, "d", &body(width(payload))),
                None => set(&self.path, "d", sign(mark.shape, mark.reply, mark.refusal)),
            }
        }
        #[allow(clippy::cast_possible_truncation, reason = "pixels")]
        let tenths = ((at.x * 10.0).round() as i64, (at.y * 10.0).round() as i64);
        if self.at.changes_to(tenths) {
            write_translation(at, text);
            if compact {
                text.push_str(" scale(");
                push_decimal(text, COMPACT_SCALE, 2);
                text.push(')');
            }
            set(&self.group, "transform", text);
        }
        let opacity = opacity(mark);
        if self.opacity.changes_to(opacity) {
            set_number(
                &self.group,
                "opacity",
                f64::from(opacity) / f64::from(OPACITY_STEPS),
            );
        }
        let described = (mark.name, mark.kind, mark.refusal, mark.entries, mark.lost);
        if self.description.changes_to(described) {
            let description = i18n::message(mark.kind, mark.name, mark.refusal, mark.entries);
            let description = mark.lost.map_or_else(
                || description.clone(),
                |why| i18n::lost_message(&description, why),
            );
            self.title.set_text_content(Some(&description));
            let name = if self.payload.is_some() || self.previous.is_some() {
                format!("{description}: {}", visible_label(&self.group))
            } else {
                description
            };
            set(&self.group, "aria-label", &name);
        }
    }
}

fn is_hidden(mark: &MessageMark, focus: &Focus) -> bool {
    focus.hides(match mark.shape {
        Shape::Client => Sign::Client,
        Shape::Vote | Shape::PreVote => Sign::Votes,
        Shape::Heartbeat | Shape::Commit => Sign::Heartbeats,
        Shape::Append => Sign::Appends,
        Shape::Snapshot | Shape::Transfer | Shape::Read => return false,
    })
}

const fn asks_for_vote(mark: &MessageMark) -> bool {
    matches!(mark.shape, Shape::Vote | Shape::PreVote) && !mark.reply
}

/// Returns true if no node of the sender's island is farther from it than the receiver.
fn crosses_ring(mark: &MessageMark, layout: &Layout) -> bool {
    let (Endpoint::Node(from), Endpoint::Node(to)) = (mark.name.from, mark.name.to) else {
        return false;
    };
    let distance = |node| {
        Some(
            layout
                .position(from)?
                .centre
                .distance(layout.position(node)?.centre),
        )
    };
    let mut nodes = (1..).map(NodeId).take(layout.nodes.len());
    nodes.all(|node| layout.is_apart(from, node) || distance(node) <= distance(to))
}

const fn scale(layout: &Layout) -> f64 {
    if layout.compact { COMPACT_SCALE } else { 1.0 }
}

/// The unit vector from one point to another.
fn direction(from: Point, to: Point) -> Point {
    let length = from.distance(to).max(1.0);
    Point::new((to.x - from.x) / length, (to.y - from.y) / length)
}

/// The width of an envelope.
fn width(payload: &Payload) -> f64 {
    count_as_f64(payload.text.chars().count()) * FONT_SIZE * 0.6 + 12.0
}

/// The area of an envelope on the stage.
fn envelope(payload: &Payload, at: Point, layout: &Layout) -> Rect {
    let (x, y) = (width(payload) / 2.0 * scale(layout), HALF_HEIGHT * scale(layout));
    Rect::new(-x, -y, x, y).moved(at)
}

/// The nearest free position beside the link, if a disc would cover the envelope on it.
fn beside_discs(mark: &MessageMark, payload: &Payload, at: Point, layout: &Layout) -> Option<Point> {
    let on_link = envelope(payload, at, layout);
    if (layout.nodes.iter()).all(|node| on_link.distance(node.centre) >= layout.radius) {
        return None;
    }
    let [begins, ends] = way(mark, layout)?;
    let (Point { x, y }, taken) = (direction(begins, ends), taken_with_crowns(layout));
    // Both sides in turn, ever farther away.
    let mut aside = (1..ASIDE_MAX).map(|pixels| {
        let pixels = f64::from(if pixels % 2 == 0 { pixels } else { -pixels });
        Point::new(at.x - y * pixels, at.y + x * pixels)
    });
    aside.find(|at| {
        let area = envelope(payload, *at, layout);
        layout.areas.network.holds(area) && is_free(layout, &taken, area)
    })
}

/// The corners of the arrowhead in front of an envelope at the origin.
fn arrowhead(from: Point, to: Point, width: f64) -> Vec<Point> {
    let Point { x, y } = direction(from, to);
    let edge = (width / 2.0 / x.abs().max(0.01)).min(HALF_HEIGHT / y.abs().max(0.01)) + 3.0;
    let corner = |along: f64, across: f64| Point::new(x * along - y * across, y * along + x * across);
    vec![
        corner(edge, 5.0),
        corner(edge + ARROWHEAD_LENGTH, 0.0),
        corner(edge, -5.0),
    ]
}

/// The SVG path of an envelope of this width, centred on the origin.
fn body(width: f64) -> String {
    let mut text = String::from("m");
    push_number(&mut text, 4.0 - width / 2.0);
    text.push_str(" -10h");
    push_number(&mut text, width - 8.0);
    text.push_str("a4 4 0 0 1 4 4v12a4 4 0 0 1 -4 4h");
    push_number(&mut text, 8.0 - width);
    text.push_str("a4 4 0 0 1 -4 -4v-12a4 4 0 0 1 4 -4z");
    text
}

/// The position of a lost message between two islands, which stops in front of the wall.
fn towards_wall(mark: &MessageMark, layout: &Layout) -> Option<Point> {
    let (Endpoint::Node(from), Endpoint::Node(to)) = (mark.name.from, mark.name.to) else {
        return None;
    };
    if !layout.is_apart(from, to) {
        return None;
    }
    let [begins, ends] = way(mark, layout)?;
    let part = (mark.along / MessageMark::CUT_FRACTION).min(1.0);
    Some(begins.towards(layout.stops_at_wall(begins, ends)?, part))
}

/// How far a message reaches behind and ahead of its centre, when it travels in this direction.
fn extent(mark: &MessageMark, payload: Option<&Payload>, Point { x, y }: Point) -> [f64; 2] {
    match (payload, mark.shape) {
        (Some(payload), _) => {
            let half = width(payload) / 2.0 * x.abs() + HALF_HEIGHT * y.abs();
            [half, half + ARROWHEAD_LENGTH]
        }
        (None, _) if mark.name.count == NOT_IN_FLIGHT => [HALF_HEIGHT, HALF_HEIGHT + ARROWHEAD_LENGTH + 2.0],
        (None, Shape::Heartbeat | Shape::Commit) => [5.5; 2],
        (None, _) => [HALF_HEIGHT; 2],
    }
}

/// The position of a message. It starts and ends outside the discs, so that it can be read all the way.
fn position(mark: &MessageMark, payload: Option<&Payload>, layout: &Layout) -> Option<Point> {
    if mark.lost == Some(LossReason::Cut)
        && let Some(at) = towards_wall(mark, layout)
    {
        return Some(at);
    }
    let [begins, ends] = way(mark, layout)?;
    let [behind, ahead] = extent(mark, payload, direction(begins, ends));
    let room = begins.distance(ends) * (1.0 - TRAVEL_FRACTION_MIN);
    let fit = scale(layout).min(room / (behind + ahead));
    let first = begins.step_towards(ends, behind * fit);
    let at = first.towards(ends.step_towards(begins, ahead * fit), mark.along);
    Some(on_client_line(mark, at, layout).unwrap_or(at))
}

/// The position of a message that would cover the one that has arrived on its link, or else `None`.
fn past_arrived(mark: &MessageMark, at: Point, scene: &Scene, layout: &Layout) -> Option<Point> {
    let arrived = MessageMark {
        along: 1.0,
        ..*scene
            .arrived()
            .filter(|arrived| arrived.name.from == mark.name.to)?
    };
    let [begins, ends] = way(mark, layout).filter(|_| mark.name.to != Endpoint::Client)?;
    let other = position(&arrived, scene.payload_of(arrived.name), layout)?;
    let width = |name| scene.payload_of(name).map_or(2.0 * HALF_HEIGHT, width);
    let wide = (f64::midpoint(width(mark.name), width(arrived.name)) + 3.0) * scale(layout);
    let high = (2.0 * HALF_HEIGHT + 3.0) * scale(layout);
    let Point { x, y } = direction(begins, ends);
    let least = (wide / x.abs().max(0.01)).min(high / y.abs().max(0.01));
    if least + HALF_HEIGHT > other.distance(ends) {
        // The link is too short for both. Labels are below it.
        return Some(Point::new(ends.x, other.y - high));
    }
    (begins.distance(at) < begins.distance(other) + least).then(|| other.step_towards(ends, least))
}

/// Moves a point from the straight way between the client and a node onto their line, if that bends.
fn on_client_line(mark: &MessageMark, at: Point, layout: &Layout) -> Option<Point> {
    let ((Endpoint::Client, Endpoint::Node(node)) | (Endpoint::Node(node), Endpoint::Client)) =
        (mark.name.from, mark.name.to)
    else {
        return None;
    };
    let (port, end) = (
        layout.client_place(mark.is_of_second_client).port,
        layout.position(node)?.centre,
    );
    let bend = layout.client_bend(port, end)?;
    let foot = bend.nearest_on(port, end);
    let from = if port.distance(at) < port.distance(foot) {
        port
    } else {
        end
    };
    Some(from.towards(bend, from.distance(at) / from.distance(foot).max(1.0)))
}

/// The line along which a message moves.
fn way(mark: &MessageMark, layout: &Layout) -> Option<[Point; 2]> {
    let end = |endpoint: Endpoint| match endpoint {
        Endpoint::Client => Some((layout.client_place(mark.is_of_second_client).port, 0.0)),
        Endpoint::Node(node) => Some((layout.position(node)?.centre, layout.rim + 1.0)),
    };
    let ((from, from_radius), (to, to_radius)) = (end(mark.name.from)?, end(mark.name.to)?);
    Some(layout.span(from, from_radius, to, to_radius).into())
}

pub(crate) const fn class(shape: Shape) -> &'static str {
    match shape {
        Shape::Append => "append",
        Shape::Commit => "commit",
        Shape::Heartbeat => "heartbeat",
        Shape::Vote => "vote",
        Shape::PreVote => "pre-vote",
        Shape::Client => "request",
        Shape::Snapshot => "snapshot",
        Shape::Transfer => "transfer",
        Shape::Read => "read",
    }
}

/// The SVG path of a message without an envelope, centred on the origin: a small dot for a heartbeat, a tick
/// for yes, a cross for no, and a large dot for a request that is too fast to read.
pub(crate) const fn sign(shape: Shape, reply: bool, refusal: bool) -> &'static str {
    match (shape, reply, refusal) {
        (Shape::Heartbeat, true, _) => "m-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0 -7 0",
        (Shape::Heartbeat | Shape::Commit, false, _) => "m-5.5 0a5.5 5.5 0 1 0 11 0a5.5 5.5 0 1 0 -11 0",
        (_, true, false) => "m-9 0a9 9 0 1 0 18 0a9 9 0 1 0 -18 0m4.8 .3l3 3.2l5.4 -6.5",
        (_, true, true) => "m-9 0a9 9 0 1 0 18 0a9 9 0 1 0 -18 0m5.5 -3.5l7 7m0 -7l-7 7",
        (_, false, _) => "m-8 0a8 8 0 1 0 16 0a8 8 0 1 0 -16 0",
    }
}

/// The SVG path of a message in the space-time diagram, centred on the origin. It contains only relative commands, so that it can be
/// appended to any start position.
pub(crate) const fn shape(shape: Shape, reply: bool, refusal: bool) -> &'static str {
    match (shape, reply, refusal) {
        (Shape::Append, false, _) => "m-7.5 0a7.5 7.5 0 1 0 15 0a7.5 7.5 0 1 0 -15 0",
        // The tick means that the entries are stored.
        (Shape::Append, true, false) => "m-7 0a7 7 0 1 0 14 0a7 7 0 1 0 -14 0m3.8 .3l2.3 2.5l4.2 -5",
        (Shape::Append, true, true) => "m-5.5 0a5.5 5.5 0 1 0 11 0a5.5 5.5 0 1 0 -11 0m-2.5 8l16 -16",
        (Shape::Commit, ..) => "m-4.5 0a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0 -9 0",
        (Shape::Heartbeat, false, _) => {
            "m-5.5 0a5.5 5.5 0 1 0 11 0a5.5 5.5 0 1 0 -11 0m4.9 0a.6 .6 0 1 0 1.2 0a.6 .6 0 1 0 -1.2 0"
        }
        (Shape::Heartbeat, true, _) => "m-3.4 0a3.4 3.4 0 1 0 6.8 0a3.4 3.4 0 1 0 -6.8 0",
        (Shape::Vote, false, _) => "m0 -8.5l8.5 8.5l-8.5 8.5l-8.5 -8.5z",
        (Shape::Vote, true, false) => "m0 -7l7 7l-7 7l-7 -7z",
        (Shape::Vote, true, true) => "m0 -7l7 7l-7 7l-7 -7zm-7 14l14 -14",
        (Shape::PreVote, false, _) => "m0 -5.5l5.5 5.5l-5.5 5.5l-5.5 -5.5z",
        (Shape::PreVote, true, false) => "m0 -5l5 5l-5 5l-5 -5z",
        (Shape::PreVote, true, true) => "m0 -5l5 5l-5 5l-5 -5zm-5.5 10.5l11 -11",
        (Shape::Snapshot, false, _) => "m-7 -7h14v14h-14z",
        (Shape::Snapshot, true, _) => "m-5.5 -5.5h11v11h-11z",
        (Shape::Transfer, ..) => "m0 -8.5l8.5 14.5h-17z",
        (Shape::Read, false, _) => "m-4 -7h8l4 7l-4 7h-8l-4 -7z",
        (Shape::Read, true, _) => "m-3 -5.5h6l3.2 5.5l-3.2 5.5h-6l-3.2 -5.5z",
        (Shape::Client, _, false) => "m-4.5 -4.5h9a4.5 4.5 0 0 1 0 9h-9a4.5 4.5 0 0 1 0 -9z",
        (Shape::Client, _, true) => "m-4.5 -4.5h9a4.5 4.5 0 0 1 0 9h-9a4.5 4.5 0 0 1 0 -9zm-2.5 12.5l14 -15",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    #[test]
    fn svg_paths_of_messages_contain_only_relative_commands() {
        for at in [
            Shape::Append,
            Shape::Commit,
            Shape::Heartbeat,
            Shape::Vote,
            Shape::PreVote,
            Shape::Client,
            Shape::Snapshot,
            Shape::Transfer,
            Shape::Read,
        ] {
            for (reply, refusal) in [(false, false), (false, true), (true, false), (true, true)] {
                let outline = [shape(at, reply, refusal), sign(at, reply, refusal)].concat();
                assert!(!outline.contains(|ch: char| ch.is_ascii_uppercase()), "{outline}");
            }
        }
    }

    use crate::stage::layout::{Insets, Position};
    use crate::stage::scene::PayloadKind;
    use crate::ui::geometry::Size;
    use raft_sim::{MessageKind, PacketKind};

    fn mark(count: u64, along: f64) -> MessageMark {
        MessageMark {
            name: MessageId::new(NodeId(1), NodeId(2), count),
            shape: Shape::Append,
            reply: false,
            refusal: false,
            along,
            opacity: 1.0,
            lost: None,
            entries: 0,
            kind: PacketKind::Raft(MessageKind::AppendEntries),
            hue: 1,
            is_of_second_client: false,
        }
    }

    #[test]
    fn envelope_is_outside_the_discs_at_both_ends_of_every_link() {
        let layout = Layout::plain(5, Size::new(1_200.0, 600.0), Insets::default());
        let payload = Payload {
            text: "x=5".to_owned(),
            kind: PayloadKind::Uncommitted,
            term: 1,
            is_no_op: false,
        };
        let body = Rect::new(
            -width(&payload) / 2.0,
            -HALF_HEIGHT,
            width(&payload) / 2.0,
            HALF_HEIGHT,
        );
        for (from, to) in (1..=5).flat_map(|from| (1..=5).map(move |to| (from, to))) {
            let name = MessageId::new(NodeId(from), NodeId(to), 1);
            let at = |along| {
                position(
                    &MessageMark {
                        name,
                        ..mark(1, along)
                    },
                    Some(&payload),
                    &layout,
                )
                .unwrap()
            };
            for along in [0.0, 1.0].into_iter().filter(|_| from != to) {
                let is_clear = |node: &Position| body.moved(at(along)).distance(node.centre) >= layout.rim;
                assert!(layout.nodes.iter().all(is_clear), "{name:?} at {along}");
                assert!(at(0.0).distance(at(1.0)) > 30.0, "{name:?} moves");
            }
        }
    }
}
