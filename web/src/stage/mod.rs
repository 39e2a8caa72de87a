//! The stage: an SVG drawing of the cluster, with the network on one side and the log board on the other.
//!
//! Each frame changes only the SVG elements that differ from the previous frame, without yew's virtual DOM. A
//! [`Scene`] determines the contents, and a [`Layout`] their positions.

mod badge;
pub mod board;
mod camera;
pub mod caption;
mod chips;
pub(crate) mod client;
pub(crate) mod copies;
mod crowd;
pub(crate) mod glide;
mod hues;
mod island;
pub mod layout;
pub(crate) mod link;
mod loops;
pub(crate) mod message;
pub(crate) mod node;
pub mod nouns;
pub mod outline;
pub mod pointer;
mod quorum;
pub mod scene;
pub(crate) mod svg;
pub mod texts;
mod wall;

use crate::i18n;
use crate::stage::board::BoardSvg;
use crate::stage::board::worn::Worn;
use crate::stage::camera::{Camera, View};
use crate::stage::chips::Chips;
use crate::stage::client::ClientSvg;
use crate::stage::island::IslandSvg;
use crate::stage::layout::{Areas, Frame, Insets, Layout};
use crate::stage::link::LinkSvg;
use crate::stage::loops::LoopSvg;
use crate::stage::message::Messages;
use crate::stage::node::NodeSvg;
use crate::stage::quorum::QuorumSvg;
use crate::stage::scene::{Fact, NodeMark, Pace, Scene};
use crate::stage::svg::{LastDrawn, add, document, push_number, set, set_flag, set_number};
use crate::stage::wall::WallSvg;
use crate::ui::geometry::{Line, Point, Rect, Size};
use raft_lab::Selection;
use raft_lab::history::Wall;
use raft_lab::modes::focus::Focus;
use raft_lessons::Sign;
use raft_sim::{Cluster, Endpoint, EventId, MessageId, NodeId, Role, Running, SortedMap};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

/// With this many nodes or more, idle links recede.
pub(crate) const CROWDED_NODE_COUNT: usize = 7;

/// With more messages than this, moving messages are drawn in batches (see `crowd.rs`).
const BATCH_THRESHOLD: usize = 40;

/// The duration of a move of the nodes to new positions.
const MOVE_MILLIS: f64 = 500.0;

pub struct Stage {
    root: Element,
    /// The `svg` elements of the network and of the board, on top of each other. A browser repaints all of an `svg`
    /// when a part of it changes, and the board has many cells that seldom do.
    sheets: [Element; 2],
    /// A nested `svg` element, so that the camera moves only the network.
    network: Element,
    board: BoardSvg,
    layers: Layers,
    nodes: SortedMap<NodeId, NodeSvg>,
    links: SortedMap<(NodeId, NodeId), LinkSvg>,
    messages: Messages,
    chips: Chips,
    has_chips: LastDrawn<bool>,
    client: ClientSvg,
    second_client: Option<ClientSvg>,
    /// A node next to each client of a split network, as an index from 0.
    client_sides: [Option<usize>; 2],
    wall: WallSvg,
    quorums: QuorumSvg,
    loops: LoopSvg,
    islands: IslandSvg,
    /// True if the stage has shown an election or a commit since the last call of `take_pulse`.
    moment: bool,
    /// The groups of a split network, as node indices from 0.
    split: Vec<Vec<usize>>,
    layout: Layout,
    moving: Option<LayoutTransition>,
    camera: Camera,
    /// The focus of the current step of the tour. Everything else is dimmed.
    focus: Focus,
    drawn_focus: LastDrawn<Focus>,
    retired: LastDrawn<Vec<NodeId>>,
    /// The event of the step that is marked.
    step: LastDrawn<Option<EventId>>,
    /// True if animations are off.
    still: bool,
    insets: Insets,
    /// In stage pixels.
    page_frame: Frame,
    scale: f64,
    frame: u32,
    /// The wall that the user is dragging, and the names of the nodes on its left and on its right on the
    /// screen.
    dragged: Option<(Line, [String; 2])>,
}

/// A move of the nodes to new positions.
struct LayoutTransition {
    from: Layout,
    to: Layout,
    since: f64,
}

/// SVG layers, from bottom to top.
struct Layers {
    lines: Element,
    links: Element,
    nodes: Element,
    labels: Element,
}

impl Stage {
    /// Creates an empty stage. Its element is not yet part of the page.
    pub fn new() -> Self {
        let root = document()
            .create_element("div")
            .expect("the name is one of HTML's");
        set(&root, "class", "stage-svg");
        set(&root, "role", "group");
        set(&root, "aria-label", &i18n::STAGE);
        let network_sheet = add(&root, "svg", "");
        let board_sheet = add(&root, "svg", "board-sheet");
        node::hatch(&network_sheet);
        let network = add(&network_sheet, "svg", "network");
        for svg in [&network_sheet, &board_sheet, &network] {
            set(svg, "role", "none");
        }
        let [
            walls,
            loops,
            chip_targets,
            links,
            quorums,
            labels,
            messages,
            loop_labels,
            nodes,
            chips,
        ] = [
            "walls",
            "loops",
            "chip-targets",
            "links",
            "quorum-layer",
            "labels",
            "messages",
            "labels loop-labels",
            "nodes",
            "chips",
        ]
        .map(|class| add(&network, "g", class));
        set(&labels, "aria-hidden", "true");
        set(&loop_labels, "aria-hidden", "true");
        let client = ClientSvg::new(&loops, &nodes, &labels, false);
        let lines = loops.clone();
        let quorums = QuorumSvg::new(&quorums, &labels);
        let loops = LoopSvg::new(&loops, loop_labels, &labels);
        let islands = IslandSvg::new(&walls, &labels);
        let wall = WallSvg::new(&walls, &labels);
        Self {
            board: BoardSvg::new(&board_sheet),
            network,
            root,
            sheets: [network_sheet, board_sheet],
            layers: Layers {
                lines,
                links,
                nodes,
                labels,
            },
            nodes: SortedMap::new(),
            links: SortedMap::new(),
            messages: Messages::new(messages),
            chips: Chips::new(chips, chip_targets),
            has_chips: LastDrawn::nothing(),
            client,
            second_client: None,
            client_sides: [None; 2],
            wall,
            quorums,
            loops,
            islands,
            moment: false,
            split: Vec::new(),
            moving: None,
            camera: Camera::new(),
            focus: Focus::default(),
            drawn_focus: LastDrawn::nothing(),
            retired: LastDrawn::nothing(),
            step: LastDrawn::nothing(),
            still: false,
            layout: Layout::new(1, Size::default(), Areas::default(), &[]),
            page_frame: Frame::default(),
            insets: Insets::default(),
            scale: 1.0,
            frame: 0,
            dragged: None,
        }
    }

    /// Converts page pixels, relative to the corner of the stage, to a point on the stage. The two differ on
    /// large pages and while the camera is zoomed in.
    pub fn inside(&self, Point { x, y }: Point) -> Point {
        self.camera
            .shown()
            .stage(Point::new(x / self.scale, y / self.scale))
    }

    /// Converts a point on the stage to page pixels, relative to the corner of the stage.
    pub fn outside(&self, point: Point) -> Point {
        let Point { x, y } = self.camera.shown().seen(point);
        Point::new(x * self.scale, y * self.scale)
    }

    pub const fn element(&self) -> &Element {
        &self.root
    }

    /// The `svg` elements, from bottom to top. They have the same coordinates.
    pub const fn sheets(&self) -> &[Element] {
        &self.sheets
    }

    pub const fn layout(&self) -> &Layout {
        &self.layout
    }

    /// The number of page pixels per stage pixel.
    pub const fn scale(&self) -> f64 {
        self.scale
    }

    pub const fn insets(&self) -> Insets {
        self.insets
    }

    /// Sets the size of a stage without a side panel.
    pub fn resize(&mut self, size: Size, insets: Insets) -> bool {
        self.resize_with_frame(size, insets, Frame::default())
    }

    /// Sets the size of the stage and of what the page puts on it, in page pixels. Returns true if anything
    /// changed.
    pub fn resize_with_frame(&mut self, size: Size, insets: Insets, frame: Frame) -> bool {
        let scale = layout::scale(size);
        let of = |length: f64| length / scale;
        let (size, insets) = (
            Size::new(of(size.width), of(size.height)),
            Insets {
                top: of(insets.top),
                bottom: of(insets.bottom),
            },
        );
        let below_board = of(frame.below_board);
        let frame = Frame { below_board, ..frame };
        if (self.layout.size, self.insets, self.page_frame, self.scale) == (size, insets, frame, scale) {
            return false;
        }
        let moving = self.moving.take_if(|_| frame.grows && self.page_frame.grows);
        (self.scale, self.insets, self.page_frame) = (scale, insets, frame);
        self.arrange(self.nodes.len(), size);
        self.moving = moving.map(|moving| LayoutTransition {
            to: self.layout.clone(),
            ..moving
        });
        true
    }

    /// Computes the layout for `count` nodes and applies it.
    fn arrange(&mut self, count: usize, size: Size) {
        self.moving = None;
        self.layout = self.compute_layout(count.max(1), size);
        let layout = &self.layout;
        for sheet in &self.sheets {
            set_number(sheet, "width", size.width * self.scale);
            set_number(sheet, "height", size.height * self.scale);
            set_view(sheet, Rect::new(0.0, 0.0, size.width, size.height));
        }
        let area = layout.areas.network;
        for (name, value) in [
            ("x", area.left),
            ("y", area.top),
            ("width", area.width()),
            ("height", area.height()),
        ] {
            set_number(&self.network, name, value.max(0.0));
        }
        self.camera.go(View::near(layout, &self.focus.near), None);
        set(
            &self.root,
            "data-compact",
            if layout.compact { "true" } else { "false" },
        );
        set(
            &self.root,
            "data-crowded",
            if count >= CROWDED_NODE_COUNT {
                "true"
            } else {
                "false"
            },
        );
        set_flag(&self.root, "data-split", !layout.islands.is_empty());
        self.apply_camera();
        self.place();
        for client in std::iter::once(&mut self.client).chain(&mut self.second_client) {
            client.place(&self.layout);
        }
        self.wall.forget();
    }

    /// Computes the layout for `count` nodes. The groups of a split network are in the order of their mean
    /// positions on the ring: from left to right if the stage is wide, otherwise from top to bottom. But the island
    /// of each client is next to it.
    fn compute_layout(&self, count: usize, size: Size) -> Layout {
        let mut areas = Areas::new(count, size, self.insets, self.page_frame);
        if self.focus.hides(Sign::Logs) && !self.page_frame.has_panel {
            areas = areas.without_board(size, self.page_frame);
        }
        areas.has_second_client = self.second_client.is_some();
        let ring = Layout::new(count, size, areas, &[]);
        if self.split.is_empty() {
            return ring;
        }
        let mut groups = self.split.clone();
        let wide = areas.network.width() > areas.network.height();
        let along = |group: &Vec<usize>| {
            let positions = group.iter().filter_map(|node| ring.nodes.get(*node));
            let at = middle(
                positions
                    .map(|position| position.centre)
                    .collect::<Vec<_>>()
                    .into_iter(),
            );
            if wide { at.x } else { at.y }
        };
        let side = |group: &[usize]| {
            let [first, second] =
                (self.client_sides).map(|node| node.is_some_and(|node| group.contains(&node)));
            (!first, second)
        };
        groups.sort_by(|a, b| side(a).cmp(&side(b)).then(along(a).total_cmp(&along(b))));
        Layout::new(count, size, areas, &groups)
    }

    /// Applies the camera's view to the network.
    fn apply_camera(&self) {
        let (view, area) = (self.camera.shown(), self.layout.areas.network);
        let (from, to) = (
            view.stage(Point::new(area.left, area.top)),
            view.stage(Point::new(area.right, area.bottom)),
        );
        set_view(&self.network, Rect::new(from.x, from.y, to.x, to.y));
        set_flag(&self.root, "data-near", view != View::WHOLE);
    }

    /// Moves the camera to the focus of a step of the tour, and dims everything else.
    pub fn look(&mut self, focus: Focus) {
        if !self.drawn_focus.changes_to(focus.clone()) {
            return;
        }
        for (node, shapes) in self.nodes.iter() {
            shapes.set_dimmed(!focus.includes_node(*node), focus.is_outlined(*node));
        }
        for ((a, b), shapes) in self.links.iter() {
            set_flag(shapes.element(), "data-far", !focus.includes_link(*a, *b));
        }
        self.board.forget();
        self.client.set_dimmed(!focus.includes_client());
        let hidden: Vec<_> = focus.hidden.iter().map(|sign| sign.name()).collect();
        set(&self.root, "data-hides", &hidden.join(" "));
        let has_board_changed = self.focus.hides(Sign::Logs) != focus.hides(Sign::Logs);
        self.focus = focus;
        if has_board_changed {
            self.start_layout_transition();
        }
        let to = View::near(&self.layout, &self.focus.near);
        let now = (!self.still).then(browser_now);
        self.camera.go(to, now);
        self.apply_camera();
    }

    /// Turns animations off (`true`) or on.
    pub const fn set_reduced_motion(&mut self, still: bool) {
        self.still = still;
    }

    /// Returns true if nodes or the camera are moving. The stage then needs new frames even while time is
    /// paused.
    pub const fn moves(&self) -> bool {
        self.moving.is_some() || self.camera.moves()
    }

    /// Updates the animated positions of the camera and the nodes for the current time.
    fn animate(&mut self) {
        if !self.moves() {
            return;
        }
        let now = browser_now();
        if self.camera.animate(now) {
            self.apply_camera();
        }
        let Some(moving) = &self.moving else { return };
        let part = ((now - moving.since) / MOVE_MILLIS).clamp(0.0, 1.0);
        let eased = 1.0 - (1.0 - part).powi(3);
        self.layout = moving.to.between(&moving.from, eased);
        if part >= 1.0 {
            self.moving = None;
        }
        self.place();
    }

    /// Moves nodes and links to their positions in the layout.
    fn place(&mut self) {
        let layout = &self.layout;
        for ((_, shapes), position) in self.nodes.iter_mut().zip(&layout.nodes) {
            shapes.place(layout, position);
        }
        for ((a, b), shapes) in self.links.iter_mut() {
            if let (Some(a), Some(b)) = (
                layout.position(*a).map(|position| position.centre),
                layout.position(*b).map(|position| position.centre),
            ) {
                shapes.place(layout, a, b);
            }
        }
        self.quorums.forget();
        self.loops.forget();
        self.chips.forget();
    }

    /// Returns true if the stage has shown an election or a commit since the last call. The stage shows these
    /// events only at [`Pace::Slow`].
    pub const fn take_pulse(&mut self) -> bool {
        std::mem::replace(&mut self.moment, false)
    }

    /// Draws a scene, and writes only what differs from the previous one.
    pub fn paint(
        &mut self,
        cluster: &Cluster,
        scene: &Scene,
        selection: Option<Selection>,
        wall: Option<&Wall>,
    ) {
        let pace = scene.pace;
        self.populate(scene);
        self.hide_retired(&scene.retired);
        self.animate();
        self.frame = self.frame.wrapping_add(1);
        let is_batched = pace == Pace::Fast || pace == Pace::Slow && scene.messages.len() > BATCH_THRESHOLD;
        // While time passes, draw the timer arcs only in every second frame. This saves work, and the arcs
        // still look smooth.
        let arcs = pace == Pace::Paused || self.frame.is_multiple_of(2);
        // The board comes first, because it may give a new term another colour.
        (self.board).paint(
            (cluster, scene, &self.focus),
            (self.layout.areas.board, self.page_frame.has_large_cells),
            selection,
            !self.still,
        );
        self.paint_nodes(cluster, scene, selection, arcs);
        let sends = |id| {
            let sends = |mark: &NodeMark| mark.role != Role::Follower && mark.running == Running::Running;
            scene.nodes.iter().any(|mark| mark.id == id && sends(mark))
        };
        for mark in &scene.links {
            if let Some(shapes) = self.links.get_mut(&(mark.a, mark.b)) {
                shapes.paint(mark, selection == Some(Selection::Link(mark.a, mark.b)));
                shapes.set_usage(
                    sends(mark.a) || sends(mark.b),
                    self.layout.is_apart(mark.a, mark.b),
                    [Some(mark.a), Some(mark.b)].contains(&scene.about.links_of),
                );
            }
        }
        let joint = scene.joint.as_ref().filter(|_| !self.focus.hides(Sign::Counts));
        self.quorums.paint(joint, &self.layout);
        self.loops.paint(&self.focus.loops, &self.layout);
        let selected = match selection {
            Some(Selection::Message(name)) => Some(name),
            _ => None,
        };
        self.islands.paint(&scene.islands, &self.layout);
        self.messages.paint(
            scene,
            &self.layout,
            &self.focus,
            self.loops.label_areas(),
            (selected, self.board.compared()),
            is_batched,
        );
        self.client
            .paint(&scene.client, selection == Some(Selection::Client), &self.layout);
        if let Some((shapes, mark)) = self.second_client.as_mut().zip(scene.second_client.as_ref()) {
            shapes.paint(mark, false, &self.layout);
        }
        self.paint_wall(wall);
        self.mark_step(scene);
    }

    /// Draws the nodes with their chips, and their timers if `arcs` is set. Must follow the board.
    fn paint_nodes(&mut self, cluster: &Cluster, scene: &Scene, selection: Option<Selection>, arcs: bool) {
        let worn = self.board.worn();
        for mark in &scene.nodes {
            if let Some(shapes) = self.nodes.get_mut(&mark.id) {
                // A lesson about votes shows them even after the election.
                let vote = mark.vote.filter(|_| {
                    self.focus.votes
                        && matches!(mark.fact, Fact::Nothing | Fact::PreVotes(_))
                        && mark.running == Running::Running
                });
                let voted = vote.map(|vote| NodeMark {
                    fact: Fact::Voted(vote),
                    ..mark.clone()
                });
                shapes.follow(&self.focus, cluster, mark);
                shapes.mark_as_you(scene.you == Some(mark.id));
                shapes.copies = worn
                    .iter()
                    .find(|one| one.node == mark.id)
                    .and_then(|one| one.copies);
                self.moment |= shapes.paint(
                    voted.as_ref().unwrap_or(mark),
                    selection == Some(Selection::Node(mark.id)),
                    scene.pace == Pace::Slow,
                );
                shapes.paint_timer(mark.timer, arcs);
            }
        }
        let nodes = &self.nodes;
        let has_room = |one: &&Worn| nodes.get(&one.node).is_some_and(|shapes| !shapes.has_ballot());
        let goal = self.moving.as_ref().map_or(&self.layout, |moving| &moving.to);
        self.chips.paint(worn.iter().filter(has_room), &self.layout, goal);
        if self.has_chips.changes_to(!worn.is_empty()) {
            set_flag(&self.root, "data-worn", !worn.is_empty());
        }
    }

    /// Marks the node or the client of a step, and the line on which its message has come.
    fn mark_step(&mut self, scene: &Scene) {
        if !self.step.changes_to(scene.step.as_ref().map(|step| step.event)) {
            return;
        }
        set_flag(&self.root, "data-stepping", scene.step.is_some());
        let acting = scene.step.as_ref().and_then(|step| step.marks.node);
        for (node, shapes) in self.nodes.iter() {
            set_flag(shapes.element(), "data-acts", acting == Some(*node));
        }
        let has_come_from = |end: Endpoint| {
            (scene.arrived()).is_some_and(|mark| [mark.name.from, mark.name.to].contains(&end))
        };
        for ((a, b), shapes) in self.links.iter() {
            let is_used = has_come_from((*a).into()) && has_come_from((*b).into());
            set_flag(shapes.element(), "data-brings", is_used);
        }
        for client in std::iter::once(&self.client).chain(&self.second_client) {
            client.mark_step(scene);
        }
    }

    fn hide_retired(&mut self, retired: &[NodeId]) {
        if !self.retired.changes_to(retired.to_vec()) {
            return;
        }
        for (node, shapes) in self.nodes.iter() {
            shapes.set_retired(retired.contains(node));
        }
        for ((a, b), shapes) in self.links.iter() {
            set_flag(
                shapes.element(),
                "data-retired",
                retired.contains(a) || retired.contains(b),
            );
        }
        self.reset_tab_stops();
    }

    /// The Tab key reaches one node and one link. From there, the arrow keys move the focus to the others.
    fn reset_tab_stops(&self) {
        for group in self.nodes_and_links() {
            for (at, element) in group.into_iter().enumerate() {
                set(element, "tabindex", if at == 0 { "0" } else { "-1" });
            }
        }
    }

    fn nodes_and_links(&self) -> [Vec<&Element>; 2] {
        let nodes: Vec<&Element> = self.nodes.values().map(NodeSvg::element).collect();
        [nodes, self.links.values().map(LinkSvg::element).collect()].map(|mut group| {
            group.retain(|element| !element.has_attribute("data-retired"));
            group
        })
    }

    fn paint_wall(&mut self, wall: Option<&Wall>) {
        let Size { width, height } = self.layout.size;
        let wall_line = wall.filter(|_| self.layout.islands.is_empty()).map(|wall| {
            let [a, b] = wall.line.0.map(|(x, y)| Point::new(x * width, y * height));
            Line { a, b }
        });
        match &self.dragged {
            Some((line, sides)) => self.wall.paint(Some(*line), sides, &self.layout),
            None if wall_line.is_none() && !self.wall.is_shown() => {}
            None => self.wall.paint(wall_line, &Default::default(), &self.layout),
        }
    }

    /// Creates and removes elements, so that there is exactly one for each node and each link.
    fn populate(&mut self, scene: &Scene) {
        let (split, have_clients_moved) = (split(scene), self.follow_clients(scene));
        if self.nodes.len() == scene.nodes.len() && self.links.len() == scene.links.len() {
            if self.split != split || have_clients_moved {
                self.split = split;
                self.start_layout_transition();
            }
            return;
        }
        self.split = split;
        let before = (!self.nodes.is_empty() && !self.still).then(|| self.layout.clone());
        let Layers {
            links, nodes, labels, ..
        } = &self.layers;
        let is_in_scene = |node: &NodeId| scene.nodes.iter().any(|mark| mark.id == *node);
        self.nodes
            .extract_if(|node, _| !is_in_scene(node))
            .for_each(|shapes| shapes.remove());
        self.links.values().for_each(LinkSvg::remove);
        for mark in &scene.nodes {
            self.nodes
                .get_or_insert_with(mark.id, || NodeSvg::new(mark, nodes, labels));
        }
        self.links = scene
            .links
            .iter()
            .map(|mark| ((mark.a, mark.b), LinkSvg::new(mark, links)))
            .collect();
        self.retired.forget();
        self.step.forget();
        self.arrange(scene.nodes.len(), self.layout.size);
        self.drawn_focus.forget();
        self.look(self.focus.clone());
        self.moving = before.map(|from| LayoutTransition {
            from,
            to: self.layout.clone(),
            since: browser_now(),
        });
    }

    /// Adds or removes the second client. Returns true if the layout must change.
    fn follow_clients(&mut self, scene: &Scene) -> bool {
        let Layers {
            lines, nodes, labels, ..
        } = &self.layers;
        let has_come_or_gone = scene.second_client.is_some() != self.second_client.is_some();
        if scene.second_client.is_some() {
            (self.second_client).get_or_insert_with(|| ClientSvg::new(lines, nodes, labels, true));
        } else if let Some(shapes) = self.second_client.take() {
            shapes.remove();
        }
        let second = scene.second_client.as_ref().and_then(|mark| mark.node);
        let sides = [scene.client_side, second].map(|node| usize::try_from(node?.0).ok()?.checked_sub(1));
        std::mem::replace(&mut self.client_sides, sides) != sides || has_come_or_gone
    }

    /// Moves all nodes to the positions of a new layout.
    fn start_layout_transition(&mut self) {
        let from = self.layout.clone();
        self.arrange(self.nodes.len(), from.size);
        self.moving = (!self.still).then(|| LayoutTransition {
            from,
            to: self.layout.clone(),
            since: browser_now(),
        });
    }

    /// Shows the wall that the user is dragging, or removes it if `line` is `None`. Returns the nodes to the
    /// right of the wall, seen in the direction from `line.a` to `line.b`.
    pub fn drag_wall(&mut self, line: Option<Line>, names: impl Fn(&[NodeId]) -> String) -> Vec<NodeId> {
        let Some(line) = line else {
            self.dragged = None;
            return Vec::new();
        };
        let positions = self.nodes.keys().copied().zip(&self.layout.nodes);
        let (right, left): (Vec<_>, Vec<_>) =
            positions.partition(|(_, position)| line.has_on_its_right(position.centre));
        let ids = |side: Vec<(NodeId, _)>| side.into_iter().map(|(node, _)| node).collect::<Vec<_>>();
        let (right, left) = (ids(right), ids(left));
        // If the wall points upwards, its right side is on the right of the screen.
        let upwards = line.b.y < line.a.y;
        let (seen_left, seen_right) = if upwards { (&left, &right) } else { (&right, &left) };
        self.dragged = Some((line, [names(seen_left), names(seen_right)]));
        right
    }

    /// Moves the keyboard focus from a node, link, message or log entry to the element of the same kind that
    /// a key leads to. Returns false if the key has no such meaning at `from`.
    pub fn rove(&self, from: &Element, key: &str) -> bool {
        let Some(next) = self.next_focus(from, key) else {
            return false;
        };
        set(from, "tabindex", "-1");
        set(next, "tabindex", "0");
        focus(next);
        true
    }

    /// The element to which [`Stage::rove`] moves the focus.
    pub(crate) fn next_focus(&self, from: &Element, key: &str) -> Option<&Element> {
        (self.board.neighbour(from, key)).or_else(|| self.neighbour(from, key))
    }

    /// The next or previous node, link or message.
    fn neighbour(&self, from: &Element, key: &str) -> Option<&Element> {
        let forward = match key {
            "ArrowRight" | "ArrowDown" => true,
            "ArrowLeft" | "ArrowUp" => false,
            _ => return None,
        };
        let [nodes, links] = self.nodes_and_links();
        let messages: Vec<&Element> = self.messages.elements().collect();
        [nodes, links, messages].into_iter().find_map(|group| {
            let (at, count) = (group.iter().position(|element| *element == from)?, group.len());
            Some(group[(at + if forward { 1 } else { count - 1 }) % count])
        })
    }

    pub fn focus_message(&mut self, name: MessageId) {
        if let Some(element) = self.messages.element(name) {
            focus(element);
        }
    }

    /// Focuses a node and makes it the one that Tab returns to.
    pub fn focus_node(&self, node: NodeId) {
        if let Some(shapes) = self.nodes.get(&node) {
            for (other, shapes) in self.nodes.iter() {
                set(
                    shapes.element(),
                    "tabindex",
                    if *other == node { "0" } else { "-1" },
                );
            }
            focus(shapes.element());
        }
    }
}

impl Default for Stage {
    fn default() -> Self {
        Self::new()
    }
}

fn set_view(svg: &Element, view: Rect) {
    let mut text = String::new();
    for value in [view.left, view.top, view.width().max(1.0), view.height().max(1.0)] {
        push_number(&mut text, value);
        text.push(' ');
    }
    set(svg, "viewBox", text.trim_end());
}

fn focus(element: &Element) {
    // SVG elements also have the method `focus`, so the cast to an HTML element is harmless.
    let _ = element.unchecked_ref::<HtmlElement>().focus();
}

/// The real time since the page was loaded, in milliseconds.
fn browser_now() -> f64 {
    crate::browser::window()
        .performance()
        .map_or(0.0, |performance| performance.now())
}

fn middle(points: impl ExactSizeIterator<Item = Point>) -> Point {
    #[allow(clippy::cast_precision_loss, reason = "there are at most 11 nodes")]
    let count = points.len().max(1) as f64;
    points.fold(Point::default(), |sum, point| {
        Point::new(sum.x + point.x / count, sum.y + point.y / count)
    })
}

/// The groups of a split network, as node indices from 0.
fn split(scene: &Scene) -> Vec<Vec<usize>> {
    let at = |node: &NodeId| usize::try_from(node.0).ok()?.checked_sub(1);
    let groups = scene.islands.iter().map(|island| &island.nodes);
    groups
        .map(|nodes| nodes.iter().filter_map(at).collect())
        .collect()
}
