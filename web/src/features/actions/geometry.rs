//! Areas of the stage in pixels, for placing cards.

use crate::features::actions::place::Surroundings;
use crate::stage::Stage;
use crate::stage::layout::Position;
use crate::ui::geometry::{Point, Rect};

/// Height and half the width of the crown above a leader, in stage coordinates.
const CROWN_SIZE: (f64, f64) = (16.0, 14.0);

/// Areas to consider when placing a node's card.
pub(super) fn around(stage: &Stage, of: &Position) -> Surroundings {
    let rim = stage.layout().rim;
    let mut around = stage_surroundings(stage, |position| position != of);
    around.target = to_pixels(stage, Rect::around(of.centre, rim));
    let Point { x, y } = of.centre;
    let crown = Rect::new(
        x - CROWN_SIZE.1,
        y - rim - CROWN_SIZE.0,
        x + CROWN_SIZE.1,
        y - rim,
    );
    around.own = vec![to_pixels(stage, crown), to_pixels(stage, of.label)];
    around
}

/// Areas on the stage that a card should not cover. `include` selects the nodes to include.
pub(super) fn stage_surroundings(stage: &Stage, include: impl Fn(&Position) -> bool) -> Surroundings {
    let (layout, insets) = (stage.layout(), stage.insets());
    let nodes = layout.nodes.iter().filter(|position| include(position));
    let (discs, labels): (Vec<_>, Vec<_>) = nodes
        .map(|position| {
            (
                to_pixels(stage, Rect::around(position.centre, layout.rim)),
                position.label,
            )
        })
        .unzip();
    let client = Rect::around(layout.client.centre, layout.client_radius);
    let room = Rect::new(0.0, 0.0, layout.size.width, layout.size.height);
    let head = Rect {
        bottom: insets.top,
        ..room
    };
    let foot = Rect {
        top: room.bottom - insets.bottom,
        ..room
    };
    let areas = labels
        .into_iter()
        .chain([client, layout.client.label, head, foot]);
    Surroundings {
        nodes: discs,
        others: areas.map(|area| to_pixels(stage, area)).collect(),
        room: to_pixels(stage, room),
        ..Surroundings::default()
    }
}

/// Converts stage coordinates to pixels relative to the top left corner of the stage's element.
pub(super) fn to_pixels(stage: &Stage, part: Rect) -> Rect {
    let from = stage.outside(Point::new(part.left, part.top));
    let to = stage.outside(Point::new(part.right, part.bottom));
    Rect::new(from.x, from.y, to.x, to.y)
}
