//! Copies a drawing of the page as plain SVG 1.1, which needs no style sheet and which office programs can draw.
//!
//! Places and colours are those that the browser has computed, so it does not matter how the CSS has written them.

use crate::browser::style;
use crate::features::share::texts;
use crate::stage::svg::{add, append, make, set};
use crate::ui::geometry::push_decimal;
use crate::ui::widgets::select_all;
use wasm_bindgen::JsCast;
use web_sys::{Element, SvgElement, SvgGeometryElement, SvgGraphicsElement, SvgMatrix};

/// Every other element is taken for a shape, and gets its colours.
const CONTAINERS: [&str; 4] = ["g", "svg", "defs", "pattern"];

pub(super) struct Copier {
    /// An element of the page, on which the browser converts colours.
    probe: SvgElement,
    /// Each converted colour, with its opacity.
    colours: Vec<(String, (String, f64))>,
}

impl Copier {
    /// `drawing` must be in the page.
    pub(super) fn new(drawing: &Element) -> Self {
        Self {
            probe: add(drawing, "desc", "").unchecked_into(),
            colours: Vec::new(),
        }
    }

    pub(super) fn copy_children(&mut self, from: &Element, to: &Element) {
        let nodes = from.child_nodes();
        for child in (0..nodes.length()).filter_map(|at| nodes.item(at)) {
            match child.dyn_ref::<Element>() {
                Some(element) => _ = self.copy(element, from, to),
                None => _ = to.append_with_str_1(&child.text_content().unwrap_or_default()),
            }
        }
    }

    /// Returns `None` if nothing of the element can be seen.
    fn copy(&mut self, from: &Element, parent: &Element, to: &Element) -> Option<()> {
        let (name, style) = (from.local_name(), style(from)?);
        let of = |property: &str| style.get_property_value(property).unwrap_or_default();
        let is_shape = !CONTAINERS.contains(&&*name);
        let is_hidden = of("display") == "none" && name != "defs" || of("opacity") == "0";
        if name == "desc" || is_hidden || is_shape && of("visibility") != "visible" {
            return None;
        }
        // Programs differ in how they clip a nested `svg`.
        let copied = make(if name == "svg" { "g" } else { &name }, "");
        for attribute in from
            .get_attribute_names()
            .iter()
            .filter_map(|name| name.as_string())
        {
            if name != "svg" && !is_only_for_page(&attribute) {
                set(&copied, &attribute, &from.get_attribute(&attribute)?);
            }
        }
        // Firefox before version 132 leaves a transform of CSS out of the matrix.
        let matrix =
            matrix_within(from, parent).filter(|matrix| name != "tspan" && matrix != "matrix(1 0 0 1 0 0)");
        set_unless(
            &copied,
            "transform",
            &matrix.unwrap_or_else(|| of("transform")),
            "none",
        );
        set_unless(&copied, "opacity", &of("opacity"), "1");
        if is_shape {
            self.paint_shape(from, &copied, &of)?;
        }
        self.copy_children(from, &copied);
        (is_shape || copied.first_element_child().is_some()).then_some(())?;
        if name == "svg" && of("overflow") == "hidden" {
            clip(&copied, &from.get_attribute("viewBox").unwrap_or_default());
        }
        if is_shape
            && name != "tspan"
            && of("paint-order").starts_with("stroke")
            && copied.has_attribute("stroke")
        {
            // SVG 1.1 always draws the outline over the fill, where that of a text would hide it.
            let outline: Element = copied.clone_node_with_deep(true).ok()?.unchecked_into();
            remove_paint(&outline, "fill");
            remove_paint(&copied, "stroke");
            append(to, &outline);
        }
        append(to, &copied);
        Some(())
    }

    /// Returns `None` if neither fill nor outline can be seen.
    fn paint_shape(&mut self, from: &Element, copied: &Element, of: &dyn Fn(&str) -> String) -> Option<()> {
        let mut paint = |name: &str| {
            let opacity = format!("{name}-opacity");
            self.paint(copied, name, &of(name), number(&of(&opacity)))
        };
        let is_filled = paint("fill") && from.local_name() != "line";
        let is_outlined = of("stroke-width") != "0px" && paint("stroke");
        if !is_filled {
            set(copied, "fill", "none");
        }
        if is_outlined {
            set_unless(
                copied,
                "stroke-width",
                of("stroke-width").trim_end_matches("px"),
                "1",
            );
            set_unless(copied, "stroke-linecap", &of("stroke-linecap"), "butt");
            set_unless(copied, "stroke-linejoin", &of("stroke-linejoin"), "miter");
            set_unless(
                copied,
                "stroke-dasharray",
                &dashes(from, &of("stroke-dasharray")),
                "",
            );
        }
        if from.local_name() == "text" {
            set_font(
                copied,
                of("font-family").ends_with("monospace"),
                number(&of("font-weight")) >= 600.0,
            );
            set(copied, "font-size", of("font-size").trim_end_matches("px"));
            set_unless(copied, "text-anchor", &of("text-anchor"), "start");
        }
        (is_filled || is_outlined).then_some(())
    }

    /// Sets `fill` or `stroke` to any value of CSS. Returns `false` if that cannot be seen.
    pub(super) fn paint(&mut self, element: &Element, name: &str, value: &str, opacity: f64) -> bool {
        let (value, alpha) = match value {
            "none" => return false,
            _ if value.starts_with("url") => (value.replace('"', ""), 1.0),
            _ => self.colour(value),
        };
        let is_visible = alpha * opacity > 0.0;
        if is_visible {
            set(element, name, &value);
            set_unless(
                element,
                &format!("{name}-opacity"),
                &numbers(&[alpha * opacity]),
                "1",
            );
        }
        is_visible
    }

    fn colour(&mut self, value: &str) -> (String, f64) {
        if let Some((_, known)) = self.colours.iter().find(|(other, _)| other == value) {
            return known.clone();
        }
        // Whatever goes into such a mix, it is computed as `color(srgb 0.2 0.4 0.6 / 0.5)`.
        let _ = (self.probe.style()).set_property("fill", &format!("color-mix(in srgb, {value}, {value})"));
        let mixed = style(&self.probe).and_then(|style| style.get_property_value("fill").ok());
        let colour = from_srgb(&mixed.unwrap_or_default()).unwrap_or_else(|| (value.to_owned(), 1.0));
        self.colours.push((value.to_owned(), colour.clone()));
        colour
    }
}

impl Drop for Copier {
    fn drop(&mut self) {
        self.probe.remove();
    }
}

pub(super) fn set_font(text: &Element, is_mono: bool, is_bold: bool) {
    set(
        text,
        "font-family",
        if is_mono {
            texts::MONO_FONTS
        } else {
            texts::SANS_FONTS
        },
    );
    set_unless(text, "font-weight", if is_bold { "bold" } else { "" }, "");
}

fn is_only_for_page(attribute: &str) -> bool {
    matches!(
        attribute,
        "class" | "role" | "tabindex" | "focusable" | "pathLength"
    ) || attribute.starts_with("aria-")
        || attribute.starts_with("data-") && attribute != "data-node"
}

/// Returns `None` for an element that has no place on the screen, such as a part of a pattern.
fn matrix_within(element: &Element, parent: &Element) -> Option<String> {
    let on_screen = |element: &Element| -> Option<SvgMatrix> {
        element.dyn_ref::<SvgGraphicsElement>()?.get_screen_ctm()
    };
    let own = on_screen(parent)?.inverse().ok()?.multiply(&on_screen(element)?);
    let values = [own.a(), own.b(), own.c(), own.d(), own.e(), own.f()].map(f64::from);
    Some(format!("matrix({})", numbers(&values)))
}

/// Returns the lengths of dashes and gaps, which in the page may be parts of a `pathLength`. Empty for a solid line.
fn dashes(shape: &Element, computed: &str) -> String {
    let scale = (shape.get_attribute("pathLength"))
        .zip(shape.dyn_ref::<SvgGeometryElement>())
        .map_or(1.0, |(parts, shape)| {
            f64::from(shape.get_total_length()) / number(&parts)
        });
    let lengths = Vec::from_iter(computed.split(',').map(|length| number(length) * scale));
    match lengths[..] {
        [0.0] | [_, 0.0] => String::new(),
        _ => numbers(&lengths),
    }
}

fn clip(group: &Element, view_box: &str) {
    let path = add(group, "clipPath", "");
    set(&path, "id", "view");
    let rect = add(&path, "rect", "");
    for (name, value) in ["x", "y", "width", "height"].into_iter().zip(view_box.split(' ')) {
        set(&rect, name, value);
    }
    set(group, "clip-path", "url(#view)");
}

fn remove_paint(shape: &Element, name: &str) {
    for part in select_all(shape, "*").iter().chain([shape]) {
        set(part, name, "none");
    }
}

fn set_unless(element: &Element, name: &str, value: &str, default: &str) {
    if value == default {
        let _ = element.remove_attribute(name);
    } else {
        set(element, name, value);
    }
}

fn from_srgb(colour: &str) -> Option<(String, f64)> {
    let mut parts = colour
        .strip_prefix("color(srgb ")?
        .trim_end_matches(')')
        .split(' ');
    #[allow(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the cast saturates"
    )]
    let mut channel = || Some((number(parts.next()?) * 255.0).round() as u8);
    let hex = format!("#{:02x}{:02x}{:02x}", channel()?, channel()?, channel()?);
    Some((hex, parts.nth(1).map_or(1.0, number)))
}

/// The browser's parser ignores a unit, and costs no download. A word such as `none` counts as 0.
fn number(text: &str) -> f64 {
    let number = js_sys::parse_float(text);
    if number.is_nan() { 0.0 } else { number }
}

pub(super) fn numbers(values: &[f64]) -> String {
    let mut text = String::new();
    for value in values {
        push_decimal(&mut text, *value, 3);
        text.push(' ');
    }
    text.trim_end().to_owned()
}
