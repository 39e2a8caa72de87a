//! Placement of the command form next to the client on the stage.

use crate::browser;
use crate::ui::geometry::{Rect, decimal};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

/// Areas on the stage for the command form, in pixels relative to the stage's top left corner.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FormArea {
    /// Area for the command field.
    pub field: Rect,
    /// Area for the text next to the client's icon.
    pub label: Rect,
    /// Scale of the stage; 1 is the normal size.
    pub scale: f64,
}

#[derive(Properties, PartialEq)]
pub struct FormPositionProps {
    /// `None` if the form is hidden or does not fit on the stage.
    pub room: Option<FormArea>,
}

/// Writes the form's position to CSS variables. Renders nothing.
#[component]
pub fn FormPosition(props: &FormPositionProps) -> Html {
    use_effect_with(props.room, |room| {
        write(*room);
        || write(None)
    });
    html! {}
}

fn write(room: Option<FormArea>) {
    let stage = browser::element("#stage");
    let Some(stage) = stage.and_then(|stage| stage.dyn_into::<HtmlElement>().ok()) else {
        return;
    };
    let _ = stage.toggle_attribute_with_force("data-form-placed", room.is_some());
    let Some(FormArea { field, label, scale }) = room else {
        return;
    };
    let pixels = |value| decimal(value, 0) + "px";
    for (name, value) in [
        ("--form-left", pixels(field.left)),
        ("--form-top", pixels(field.top)),
        ("--form-width", pixels(field.width())),
        ("--words-left", pixels(label.left - field.left)),
        ("--words-width", pixels(label.width())),
        ("--form-scale", decimal(scale, 2)),
    ] {
        let _ = stage.style().set_property(name, &value);
    }
}
