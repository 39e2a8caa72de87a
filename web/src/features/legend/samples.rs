//! The pictures of the legend, drawn by the same code as the stage.

use crate::stage::board::cell::{Cell, Content, Status};
use crate::stage::board::columns::Kind;
use crate::stage::board::fold::Fold;
use crate::stage::board::signs::{self, CellSvg};
use crate::stage::layout::Layout;
use crate::stage::link::LinkSvg;
use crate::stage::message;
use crate::stage::node::NodeSvg;
use crate::stage::scene::{
    Cut, Fact, LinkMark, Membership, MessageMark, NodeMark, Payload, PayloadKind, Votes,
};
use crate::stage::svg::{add, make, move_to, set, set_line};
use crate::ui::geometry::{Point, Rect};
use crate::ui::widgets::select_all;
use raft_narration::topology::disks::DiskFault;
use raft_sim::{MessageKind, NodeId, PacketKind, Role, Running};
use web_sys::Element;

/// The attributes that make elements of the stage clickable, focusable or visible to screen readers.
const INTERACTIVE_ATTRIBUTES: [&str; 7] = [
    "data-node",
    "data-link",
    "data-disc",
    "role",
    "tabindex",
    "aria-label",
    "aria-pressed",
];

/// The pictures, in the order of [`super::texts::SIGNS`].
pub const PICTURES: [fn(&Element); 14] = [
    tiles,
    |svg| drop(cell(svg, 0.0, "x=5", Status::Uncommitted)),
    |svg| {
        cell(svg, 0.0, "x=5", Status::Committed);
        cell(svg, 60.0, "x=5", Status::KnownCommitted);
    },
    |svg| drop(cell(svg, 0.0, "y=1", Status::Lost)),
    |svg| signs::snapshot(svg, slot(0.0).and(slot(24.0)), Some(slot(0.0).and(slot(24.0))), 8),
    disk,
    |svg| {
        node(
            svg,
            24.0,
            &NodeMark {
                timer: Some(0.4),
                ..FOLLOWER
            },
        );
    },
    candidate,
    states,
    messages,
    cut_link,
    |svg| {
        for x in [1.0, 62.0] {
            cell(svg, x, "x=5", Status::KnownCommitted);
            signs::frame(svg, slot(x));
        }
    },
    lag,
    writes,
];

const FOLLOWER: NodeMark = NodeMark {
    id: NodeId(1),
    running: Running::Running,
    role: Role::Follower,
    term: 1,
    value: None,
    timer: None,
    fact: Fact::Nothing,
    votes: None,
    membership: Membership::Voter,
    disk: None,
    breaks: false,
    commit: 0,
    vote: None,
};

pub fn picture(draw: fn(&Element)) -> Element {
    let svg = make("svg", "legend-picture");
    set(&svg, "viewBox", "-4 -32 128 58");
    set(&svg, "focusable", "false");
    draw(&svg);
    for name in INTERACTIVE_ATTRIBUTES {
        for element in select_all(&svg, &format!("[{name}]")) {
            let _ = element.remove_attribute(name);
        }
    }
    svg
}

const fn slot(x: f64) -> Rect {
    Rect::new(x, -19.0, x + 54.0, 19.0)
}

fn cell(svg: &Element, x: f64, text: &str, status: Status) -> CellSvg {
    let shape = CellSvg::new(svg);
    shape.draw(&Cell::new(1, 1, text.to_owned(), status), slot(x));
    shape
}

fn at(svg: &Element, x: f64) -> Element {
    let group = add(svg, "g", "");
    move_to(&group, Point::new(x, 0.0), &mut String::new());
    group
}

fn node(svg: &Element, x: f64, mark: &NodeMark) {
    let mut shape = NodeSvg::new(mark, &at(svg, x), &make("g", ""));
    let layout = Layout::sample(16.0);
    shape.place(&layout, &layout.nodes[0]);
    shape.paint(mark, false, false);
    shape.paint_timer(mark.timer, true);
}

fn tiles(svg: &Element) {
    let tile = |term| Cell::new(1, term, String::new(), Status::KnownCommitted);
    let fold = Cell {
        kind: Kind::Fold,
        content: Content::Fold(Fold::sample(&[(1, 4), (2, 20), (3, 26)])),
        ..tile(3)
    };
    for (cell, left, right) in [
        (fold, 0.0, 50.0),
        (tile(3), 54.0, 69.0),
        (tile(4), 72.0, 87.0),
        (tile(4), 90.0, 105.0),
    ] {
        CellSvg::new(svg).draw(
            &cell,
            Rect {
                left,
                right,
                ..slot(0.0)
            },
        );
    }
}

fn disk(svg: &Element) {
    cell(svg, 0.0, "x=5", Status::Uncommitted);
    set(
        &cell(svg, 60.0, "x=6", Status::Uncommitted).group,
        "data-hovers",
        "true",
    );
    set_line(
        &add(svg, "line", "disk-line"),
        Point::new(0.0, 23.0),
        Point::new(54.0, 23.0),
    );
}

fn candidate(svg: &Element) {
    let (yes, no, needed) = (2, 0, 3);
    let (role, votes) = (Role::Candidate, Some(Votes { yes, no, needed }));
    node(
        svg,
        24.0,
        &NodeMark {
            role,
            votes,
            ..FOLLOWER
        },
    );
    let leader = NodeMark {
        role: Role::Leader,
        votes,
        ..FOLLOWER
    };
    node(svg, 82.0, &leader);
}

fn states(svg: &Element) {
    let leader = NodeMark {
        role: Role::Leader,
        ..FOLLOWER
    };
    let stopped = NodeMark {
        running: Running::Stopped,
        ..FOLLOWER
    };
    let with_faulty_disk = NodeMark {
        disk: Some(DiskFault::Stalled),
        ..FOLLOWER
    };
    node(svg, 14.0, &leader);
    node(svg, 56.0, &stopped);
    node(svg, 98.0, &with_faulty_disk);
}

fn messages(svg: &Element) {
    let mark = |kind| MessageMark::sample(PacketKind::Raft(kind), false);
    let entry = Payload {
        text: "x=5".to_owned(),
        kind: PayloadKind::Uncommitted,
        term: 1,
        is_no_op: false,
    };
    message::sample(&at(svg, 8.0), &mark(MessageKind::Heartbeat), None);
    message::sample(&at(svg, 48.0), &mark(MessageKind::AppendEntries), Some(&entry));
    message::sample(&at(svg, 94.0), &mark(MessageKind::AppendEntriesReply), None);
}

fn cut_link(svg: &Element) {
    let (a, b, cut) = (NodeId(1), NodeId(2), Cut::Both);
    let mark = LinkMark { a, b, cut };
    let mut shape = LinkSvg::new(&mark, svg);
    shape.place(
        &Layout::sample(0.0),
        Point::new(-10.0, 0.0),
        Point::new(120.0, 0.0),
    );
    shape.paint(&mark, false);
}

fn lag(svg: &Element) {
    cell(svg, 0.0, "x=5", Status::KnownCommitted);
    signs::lag(svg, slot(57.0).and(slot(70.0)), 14.0, 4);
}

fn writes(svg: &Element) {
    for (hue, path) in [("1", "M4 0h0m14 0h0m14 0h0"), ("2", "M96 0h0m14 0h0")] {
        let dots = add(svg, "path", "writes");
        for (name, value) in [("data-hue", hue), ("d", path), ("stroke-width", "7")] {
            set(&dots, name, value);
        }
    }
    set(&add(svg, "path", "outage"), "d", "M40 0H88");
}
