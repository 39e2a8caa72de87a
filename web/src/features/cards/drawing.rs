//! SVG drawing of a card's picture. Screen readers skip it, because the card's question describes the
//! same situation.

use crate::features::cards::picture::{Disc, Picture};
use crate::i18n;
use crate::stage::board::thumbnail::Thumbnail;
use crate::stage::scene::hue;
use crate::ui::geometry::{Point, Rect};
use raft_sim::NodeId;
use std::f64::consts::TAU;
use yew::prelude::*;

/// Width and height of every picture, in SVG units.
const PICTURE_SIZE: (f64, f64) = (280.0, 124.0);
const NODE_RADIUS: f64 = 13.0;
/// The logs are drawn in this area, which has the proportions of `PICTURE_SIZE`, and then scaled down.
const LOGS_SIZE: (f64, f64) = (336.0, 149.0);

/// Draws a picture. If `picture` is `None`, draws an empty frame of the same size.
pub fn drawing(picture: Option<&Picture>) -> Html {
    let is_logs = matches!(picture, Some(Picture::Logs(_)));
    let (width, height) = if is_logs { LOGS_SIZE } else { PICTURE_SIZE };
    let view_box = format!("0 0 {width} {height}");
    let (kind, drawn) = match picture {
        None => ("none", html! {}),
        Some(Picture::Logs(logs)) => ("logs", html! { <Logs logs={Thumbnail::clone(logs)} /> }),
        Some(Picture::Ring { nodes, links }) => ("ring", ring(nodes, links)),
    };
    html! { <svg class="sketch" translate="no" viewBox={view_box} aria-hidden="true" focusable="false" data-picture={kind}>{ drawn }</svg> }
}

fn number(value: f64) -> String {
    format!("{value:.1}")
}

#[derive(Properties, PartialEq)]
struct LogsProps {
    logs: Thumbnail,
}

/// A component, so that the logs are not drawn again whenever another card gets its picture.
#[component]
fn Logs(props: &LogsProps) -> Html {
    let area = Rect::new(2.0, 0.0, LOGS_SIZE.0 - 2.0, LOGS_SIZE.1 - 2.0);
    Html::VRef(props.logs.draw(area).into())
}

/// Draws a leader's crown above the given point.
fn crown(at: Point) -> Html {
    let transform = format!("translate({:.1} {:.1}) scale(0.6)", at.x, at.y);
    html! { <path class="sketch-crown" transform={transform} d="M-11 0l-3.5 -11.5l8 5l6.5 -8.5l6.5 8.5l8 -5l-3.5 11.5z" /> }
}

fn disc(node: &Disc, at: Point) -> Html {
    html! {
        <g class="sketch-node" data-of={node.name.clone()} data-hue={hue(node.term).to_string()} data-leads={node.leads.then_some("true")}>
            <circle cx={number(at.x)} cy={number(at.y)} r={number(NODE_RADIUS)} />
            <text x={number(at.x)} y={number(at.y)}>{ &node.name }</text>
            if node.leads { { crown(Point::new(at.x, at.y - NODE_RADIUS - 4.0)) } }
        </g>
    }
}

/// Draws the nodes on an ellipse, as on the stage: the first at the top, the others clockwise.
fn ring(nodes: &[Disc], links: &[(NodeId, NodeId)]) -> Html {
    #[allow(clippy::cast_precision_loss, reason = "a cluster has few nodes")]
    let centre = |at: usize| {
        let angle = TAU * (at as f64 / nodes.len() as f64 - 0.25);
        Point::new(
            PICTURE_SIZE.0 / 2.0 + 84.0 * angle.cos(),
            68.0 + 39.0 * angle.sin(),
        )
    };
    let position = |id: NodeId| nodes.iter().position(|node| node.id == id).map(centre);
    let line = |(from, to): &(NodeId, NodeId)| {
        let (from, to) = (position(*from)?, position(*to)?);
        Some(html! { <path class="sketch-link" d={path(from, to)} /> })
    };
    let differ = nodes.iter().any(|node| node.term != nodes[0].term);
    let term = |(at, node): (usize, &Disc)| {
        let centre = centre(at);
        let (x, side) = if centre.x > PICTURE_SIZE.0 / 2.0 - 1.0 {
            (centre.x + NODE_RADIUS + 6.0, "start")
        } else {
            (centre.x - NODE_RADIUS - 6.0, "end")
        };
        html! { <text class="sketch-term" data-side={side} x={number(x)} y={number(centre.y)}>{ i18n::term(node.term) }</text> }
    };
    html! { <>
        { for links.iter().filter_map(line) }
        { for nodes.iter().enumerate().map(|(at, node)| disc(node, centre(at))) }
        if differ { { for nodes.iter().enumerate().map(term) } }
    </> }
}

fn path(from: Point, to: Point) -> String {
    format!("M{:.1},{:.1}L{:.1},{:.1}", from.x, from.y, to.x, to.y)
}
