//! Export of the stage as an SVG or PNG picture. The computed styles are written into each element, so that
//! the picture looks the same without style sheets and scripts.
//!
//! `features/share/caption.rs` chooses the visible part and the text below it.

use crate::browser::{files, window};
use crate::features::share::caption::{Caption, LineKind};
use crate::ui::geometry::push_decimal;
use js_sys::{Function, Promise};
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    Blob, CanvasRenderingContext2d, CssStyleDeclaration, Document, Element, HtmlCanvasElement,
    HtmlImageElement, Node, Url, XmlSerializer,
};

const SVG_NAMESPACE: &str = "http://www.w3.org/2000/svg";

/// CSS properties that are copied for visible lines and outlines.
const STROKE_PROPERTIES: [&str; 5] = [
    "stroke-width",
    "stroke-opacity",
    "stroke-dasharray",
    "stroke-linecap",
    "stroke-linejoin",
];
/// CSS properties that are copied for text.
const TEXT_PROPERTIES: [&str; 4] = ["font-family", "font-size", "font-weight", "text-anchor"];

/// Returns the stage as an SVG file, or `None` if the browser does not reveal the computed styles.
pub fn svg(stage: &Element, caption: &Caption) -> Option<String> {
    let document = window().document()?;
    let page = style(&document.document_element()?)?;
    let token = |name: &str| {
        page.get_property_value(name)
            .unwrap_or_default()
            .trim()
            .to_owned()
    };
    let view = caption.view;
    let (width, height) = (view.right - view.left, view.bottom - view.top);
    let picture = make(&document, "svg")?;
    set_numbers(&picture, &[("width", width), ("height", height)]);
    let mut frame = String::new();
    for value in [view.left, view.top, width, height] {
        push_decimal(&mut frame, value, 1);
        frame.push(' ');
    }
    set(&picture, "viewBox", frame.trim_end());
    set(&picture, "role", "img");
    let sentences: Vec<&str> = caption.lines.iter().map(|line| line.text.as_str()).collect();
    add(&document, &picture, "title")?.set_text_content(Some(&sentences.join(" ")));
    let background = add(&document, &picture, "rect")?;
    set_numbers(
        &background,
        &[
            ("x", view.left),
            ("y", view.top),
            ("width", width),
            ("height", height),
        ],
    );
    set(&background, "fill", &token("--paper"));
    copy_children(&document, stage, &picture, false);
    for line in &caption.lines {
        let text = add(&document, &picture, "text")?;
        let (ink, font) = match line.kind {
            LineKind::What => ("--ink", "--sans"),
            LineKind::Why => ("--muted", "--sans"),
            LineKind::When => ("--muted", "--mono"),
        };
        set_numbers(
            &text,
            &[
                ("x", f64::midpoint(view.left, view.right)),
                ("y", line.y),
                ("font-size", line.size),
            ],
        );
        set(&text, "text-anchor", "middle");
        set(&text, "fill", &token(ink));
        set(&text, "font-family", &token(font));
        text.set_text_content(Some(&line.text));
    }
    XmlSerializer::new().ok()?.serialize_to_string(&picture).ok()
}

/// Copies the visible content of `from` into `to`. `in_defs` is `true` inside `defs`, whose elements are
/// copied even if they are hidden, because other elements use them.
fn copy_children(document: &Document, from: &Element, to: &Element, in_defs: bool) {
    let nodes = from.child_nodes();
    for child in (0..nodes.length()).filter_map(|at| nodes.item(at)) {
        match child.dyn_ref::<Element>() {
            Some(element) => {
                if let Some(copied) = copy(document, element, in_defs) {
                    let _ = to.append_child(&copied);
                }
            }
            None => {
                if let Ok(copied) = child.clone_node() {
                    let _ = to.append_child(&copied);
                }
            }
        }
    }
}

fn copy(document: &Document, from: &Element, in_defs: bool) -> Option<Node> {
    let name = from.local_name();
    let name = name.as_str();
    let in_defs = in_defs || name == "defs";
    let copied: Element = from.clone_node().ok()?.dyn_into().ok()?;
    for attribute in from
        .get_attribute_names()
        .iter()
        .filter_map(|name| name.as_string())
    {
        let page_only = matches!(attribute.as_str(), "class" | "role" | "tabindex" | "focusable")
            || attribute.starts_with("aria-")
            || (attribute.starts_with("data-") && attribute != "data-node");
        if page_only {
            let _ = copied.remove_attribute(&attribute);
        }
    }
    if name != "title" {
        let style = style(from)?;
        let of = |property: &str| style.get_property_value(property).unwrap_or_default();
        if !in_defs && (of("display") == "none" || of("opacity") == "0") {
            return None;
        }
        for (property, default) in [("opacity", "1"), ("transform", "none")] {
            let value = of(property);
            if !value.is_empty() && value != default {
                set(&copied, property, &value);
            }
        }
        let is_visible = match name {
            "circle" | "line" | "path" | "rect" | "text" => inline_styles(&copied, name, &of),
            _ => true,
        };
        if !is_visible {
            return None;
        }
    }
    copy_children(document, from, &copied, in_defs);
    Some(copied.into())
}

/// Writes the computed colors, line styles and fonts into the attributes of a copied element. Returns `false`
/// if neither its fill nor its outline is visible.
fn inline_styles(copied: &Element, name: &str, of: &impl Fn(&str) -> String) -> bool {
    let colour = |property: &str| {
        let value = of(property);
        let clear = value.starts_with("rgba") && value.ends_with(", 0)");
        if clear { "none".to_owned() } else { value }
    };
    let (mut fill, stroke) = (colour("fill"), colour("stroke"));
    if of("fill-opacity") == "0" {
        "none".clone_into(&mut fill);
    }
    let stroked = stroke != "none" && of("stroke-width") != "0px";
    if fill == "none" && !stroked {
        return false;
    }
    set(copied, "fill", &fill);
    if fill != "none" {
        set_unless_default(copied, "fill-opacity", &of("fill-opacity"), "1");
    }
    if stroked {
        set(copied, "stroke", &stroke);
        for (property, default) in STROKE_PROPERTIES
            .into_iter()
            .zip(["1px", "1", "none", "butt", "miter"])
        {
            set_unless_default(copied, property, &of(property), default);
        }
        set_unless_default(copied, "paint-order", &of("paint-order"), "normal");
    }
    if name == "text" {
        for property in TEXT_PROPERTIES {
            set(copied, property, &of(property));
        }
    }
    true
}

/// Returns the size of a picture in pixels. `scale` is the number of pixels per unit of the stage.
pub fn pixels(caption: &Caption, scale: f64) -> (u32, u32) {
    #[allow(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "some thousands"
    )]
    let of = |length: f64| (length * scale).round().max(1.0) as u32;
    (
        of(caption.view.right - caption.view.left),
        of(caption.view.bottom - caption.view.top),
    )
}

/// Loads an SVG file as an image, so that it can be drawn on a canvas.
pub async fn read(svg: &str) -> Option<HtmlImageElement> {
    let address = Url::create_object_url_with_blob(&files::blob("image/svg+xml", svg)?).ok()?;
    let image = HtmlImageElement::new().ok()?;
    image.set_src(&address);
    let read = JsFuture::from(image.decode()).await;
    let _ = Url::revoke_object_url(&address);
    read.ok().map(|_| image)
}

/// Creates a canvas of this size and its drawing context.
pub fn canvas((width, height): (u32, u32)) -> Option<(HtmlCanvasElement, CanvasRenderingContext2d)> {
    let canvas: HtmlCanvasElement = window()
        .document()?
        .create_element("canvas")
        .ok()?
        .dyn_into()
        .ok()?;
    canvas.set_width(width);
    canvas.set_height(height);
    let context = canvas.get_context("2d").ok()??.dyn_into().ok()?;
    Some((canvas, context))
}

/// Converts the text of an SVG file to a PNG file of this size.
pub async fn png(svg: String, size: (u32, u32)) -> Option<Blob> {
    let image = read(&svg).await?;
    let (canvas, context) = canvas(size)?;
    let (width, height) = (f64::from(size.0), f64::from(size.1));
    context
        .draw_image_with_html_image_element_and_dw_and_dh(&image, 0.0, 0.0, width, height)
        .ok()?;
    let made = Promise::new(&mut |resolve: Function, _| {
        let made = Closure::once_into_js(move |blob: JsValue| {
            let _ = resolve.call1(&JsValue::NULL, &blob);
        });
        let _ = canvas.to_blob_with_type(made.unchecked_ref(), "image/png");
    });
    JsFuture::from(made).await.ok()?.dyn_into().ok()
}

fn style(element: &Element) -> Option<CssStyleDeclaration> {
    window().get_computed_style(element).ok().flatten()
}

fn make(document: &Document, name: &str) -> Option<Element> {
    document.create_element_ns(Some(SVG_NAMESPACE), name).ok()
}

fn add(document: &Document, parent: &Element, name: &str) -> Option<Element> {
    let element = make(document, name)?;
    parent.append_child(&element).ok()?;
    Some(element)
}

fn set(element: &Element, name: &str, value: &str) {
    let _ = element.set_attribute(name, value);
}

/// Sets an attribute, or removes it if the value is the default. The element is a copy, so it may already
/// have the attribute.
fn set_unless_default(element: &Element, name: &str, value: &str, default: &str) {
    if value == default || value.is_empty() {
        let _ = element.remove_attribute(name);
    } else {
        set(element, name, value);
    }
}

fn set_numbers(element: &Element, values: &[(&str, f64)]) {
    for (name, value) in values {
        let mut text = String::new();
        push_decimal(&mut text, *value, 1);
        set(element, name, &text);
    }
}
