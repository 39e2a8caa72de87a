//! The hint on the stage that says what a click on a link does.

use crate::browser::listen::Listener;
use crate::browser::{element, window};
use crate::features::actions::card::set_position;
use crate::features::actions::texts;
use crate::stage::pointer::{Target, hit_test};
use crate::stage::svg::set_flag;
use crate::ui::geometry::Point;
use crate::ui::keys::target;
use crate::ui::translation::translatable;
use crate::ui::widgets::select_all;
use raft_narration::format::with_capital;
use raft_sim::{NodeId, node_name};
use web_sys::{Element, Event, HtmlElement, PointerEvent};
use yew::prelude::*;

/// Horizontal and vertical distance between the pointer and the hint, in pixels.
const POINTER_OFFSET: Point = Point::new(14.0, 16.0);

#[derive(Properties, PartialEq)]
pub struct HintsProps {
    /// Directions in which links are cut, as pairs of sender and receiver.
    pub cut: Vec<(NodeId, NodeId)>,
    /// True if the user can currently cut links.
    pub can_cut: bool,
    /// The centres of the nodes, in pixels; empty while they move.
    pub nodes: Vec<Point>,
}

/// Returns the hint for a link, which describes the effect of a click; `None` for other targets.
fn hint_text(target: Target, cut: &[(NodeId, NodeId)]) -> Option<String> {
    let Target::Link(a, b) = target else { return None };
    let is_cut = cut.contains(&(a, b)) || cut.contains(&(b, a));
    Some(texts::click_link(node_name(a), node_name(b), is_cut))
}

/// Hints that follow the pointer. They are a separate component, so that pointer moves do not re-render the
/// whole page.
#[component]
pub fn Hints(props: &HintsProps) -> Html {
    let hint = use_node_ref();
    let at = use_state_eq(|| None::<(Target, Point)>);
    let message = use_state_eq(|| None::<String>);
    {
        let at = at.setter();
        let message = message.setter();
        use_effect_with((), move |()| {
            let host = element("#stage");
            let listeners = host.map(|host| listen(&host, &at, message));
            move || drop(listeners)
        });
    }
    {
        // A link that moves away from a resting pointer causes no event.
        let at = at.setter();
        use_effect_with(props.nodes.clone(), move |_| {
            element("#stage [data-aimed]").inspect(|link| set_flag(link, "data-aimed", false));
            at.set(None);
        });
    }
    let text = at
        .filter(|_| props.can_cut)
        .and_then(|(target, _)| hint_text(target, &props.cut));
    {
        let hint = hint.clone();
        // Place the hint after rendering, because its position depends on the width of its text.
        use_effect_with((*at, text.clone(), (*message).clone()), move |(at, ..)| {
            if let (Some(hint), Some((_, point))) = (hint.cast::<HtmlElement>(), *at) {
                place_beside(&hint, point);
            }
        });
    }
    translatable(html! {
        if let Some(text) = text { <p ref={hint} class="hint" translate="no" aria-hidden="true" data-hint="">{ for message.iter().map(|message| with_capital(message) + ". ") }{ text }</p> }
    })
}

/// Returns the name of the paused heartbeat at a point in the window. In a lesson, it leaves clicks to its link.
fn dot_at(stage: &Element, point: Point) -> Option<String> {
    let dots = select_all(stage, "[data-playing='false'] .message:is(.heartbeat, .commit)");
    let is_hit = |dot: &Element| {
        let bounds = dot.get_bounding_client_rect();
        (bounds.left()..bounds.right()).contains(&point.x)
            && (bounds.top()..bounds.bottom()).contains(&point.y)
    };
    dots.into_iter().find(is_hit)?.get_attribute("aria-label")
}

fn listen(
    stage: &Element,
    at: &UseStateSetter<Option<(Target, Point)>>,
    message: UseStateSetter<Option<String>>,
) -> (Listener<PointerEvent>, [Listener<Event>; 4]) {
    // Marks the link that a click would cut, and shows its hint at a point in the window.
    let show = {
        let (at, stage) = (at.clone(), stage.clone());
        move |link: Option<Element>, point: Point| {
            let link = link.and_then(|link| link.closest("[data-link]").ok()?);
            let marked = stage.query_selector("[data-aimed]").ok().flatten();
            if marked == link {
                return;
            }
            marked.inspect(|marked| set_flag(marked, "data-aimed", false));
            let corner = stage.get_bounding_client_rect();
            let point = Point::new(point.x - corner.left(), point.y - corner.top());
            let link = link.inspect(|link| set_flag(link, "data-aimed", true));
            at.set(link.map(|link| (Target::of(&link), point)));
        }
    };
    // A key may move the time or the focus away from the dot.
    let forget = message.clone();
    let pressed = Listener::new(&window(), "keydown", move |_: Event| forget.set(None));
    let moved = {
        let (show, root) = (show.clone(), stage.clone());
        Listener::new(stage, "pointermove", move |event: PointerEvent| {
            let point = Point::new(event.client_x().into(), event.client_y().into());
            // A finger cannot hover.
            let over = target(&event).filter(|_| event.pointer_type() != "touch" && event.buttons() == 0);
            message.set(dot_at(&root, point));
            show(over.map(|over| hit_test(&over, point)), point);
        })
    };
    let focused = {
        let show = show.clone();
        Listener::new(stage, "focusin", move |event: Event| {
            // A click focuses the topmost link, which need not be the nearest.
            if let Some(element) = target(&event)
                .filter(|element| element.matches(".links:hover :not(:focus-visible)") != Ok(true))
            {
                let bounds = element.get_bounding_client_rect();
                let corner = Point::new(bounds.left(), bounds.top());
                show(
                    Some(element),
                    corner.towards(Point::new(bounds.right(), bounds.bottom()), 0.5),
                );
            }
        })
    };
    let left = {
        let show = show.clone();
        Listener::new(stage, "pointerleave", move |_: Event| {
            show(None, Point::default());
        })
    };
    let unfocused = Listener::new(stage, "focusout", move |event: Event| {
        if target(&event).is_some_and(|element| element.matches(".links:hover *") != Ok(true)) {
            show(None, Point::default());
        }
    });
    (moved, [focused, left, unfocused, pressed])
}

/// Places the hint next to a point, on the side where it fits on the stage.
fn place_beside(hint: &HtmlElement, at: Point) {
    let (width, height) = (f64::from(hint.offset_width()), f64::from(hint.offset_height()));
    let room = hint.offset_parent().map(|stage| stage.get_bounding_client_rect());
    let (max_x, max_y) = room.map_or((f64::MAX, f64::MAX), |room| (room.width(), room.height()));
    let fit = |at: f64, offset: f64, length: f64, max: f64| {
        if at + offset + length <= max {
            at + offset
        } else {
            (at - offset - length).max(0.0)
        }
    };
    set_position(
        hint,
        Point::new(
            fit(at.x, POINTER_OFFSET.x, width, max_x),
            fit(at.y, POINTER_OFFSET.y, height, max_y),
        ),
    );
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: NodeId = NodeId(1);
    const B: NodeId = NodeId(2);

    #[test]
    fn link_hint_offers_to_cut_or_heal_the_link() {
        let link = Target::Link(A, B);
        let text = |cut: &[(NodeId, NodeId)]| hint_text(link, cut).unwrap().replace('\u{a0}', " ");
        assert_eq!(text(&[]), "Click to cut A \u{2013} B");
        for cut in [vec![(A, B)], vec![(B, A)], vec![(A, B), (B, A)]] {
            assert_eq!(text(&cut), "Click to heal A \u{2013} B", "{cut:?}");
        }
    }

    #[test]
    fn stage_background_has_no_link_hint() {
        assert_eq!(hint_text(Target::Background, &[]), None);
    }
}
