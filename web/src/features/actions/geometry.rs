//! Areas of the stage in pixels, for placing cards and the command form.

use crate::features::actions::form::FormRoom;
use crate::features::actions::place::Surroundings;
use crate::features::page::Page;
use crate::features::pointer::is_narrated;
use crate::lab::command::Command;
use crate::stage::Stage;
use crate::stage::layout::Position;
use crate::ui::geometry::{Point, Rect};

/// Height and half the width of the crown above a leader, in stage coordinates.
const CROWN: (f64, f64) = (16.0, 14.0);

/// Area for the command form; `None` if it is hidden or does not fit.
pub(super) fn form_room(page: &Page, stage: &Stage) -> Option<FormRoom> {
    if is_narrated(page.lab) || Command::Write.refusal(&page.facts).is_some() {
        return None;
    }
    let layout = stage.layout();
    let field = layout.form?;
    let pixels = seen(stage, field);
    Some(FormRoom {
        field: pixels,
        words: seen(stage, layout.client.label),
        scale: pixels.width() / field.width(),
    })
}

/// Areas to consider when placing a node's card.
pub(super) fn around(stage: &Stage, of: &Position) -> Surroundings {
    let rim = stage.layout().rim;
    let mut around = around_all(stage, |position| position != of);
    around.target = seen(stage, Rect::around(of.centre, rim));
    let Point { x, y } = of.centre;
    let crown = Rect::new(x - CROWN.1, y - rim - CROWN.0, x + CROWN.1, y - rim);
    around.own = vec![seen(stage, crown), seen(stage, of.label)];
    around
}

/// Areas on the stage that a card should not cover. `these` selects the nodes to include.
pub(super) fn around_all(stage: &Stage, these: impl Fn(&Position) -> bool) -> Surroundings {
    let (layout, insets) = (stage.layout(), stage.insets());
    let nodes = layout.nodes.iter().filter(|position| these(position));
    let (discs, labels): (Vec<_>, Vec<_>) = nodes
        .map(|position| {
            (
                seen(stage, Rect::around(position.centre, layout.rim)),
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
    let things = labels
        .into_iter()
        .chain([client, layout.client.label, head, foot]);
    Surroundings {
        nodes: discs,
        others: things.map(|thing| seen(stage, thing)).collect(),
        room: seen(stage, room),
        ..Surroundings::default()
    }
}

/// Converts stage coordinates to pixels relative to the top left corner of the stage's element.
pub(super) fn seen(stage: &Stage, part: Rect) -> Rect {
    let from = stage.outside(Point::new(part.left, part.top));
    let to = stage.outside(Point::new(part.right, part.bottom));
    Rect::new(from.x, from.y, to.x, to.y)
}
