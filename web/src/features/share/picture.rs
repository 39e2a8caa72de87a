//! Makes an SVG or PNG file of a drawing and its text.

use crate::browser::fonts::Face;
use crate::browser::{canvas, files, root_style, style};
use crate::features::share::caption::{Caption, LineKind};
use crate::features::share::plain_svg::{Copier, numbers, set_font};
use crate::stage::svg::{add, add_rect, add_text, make, set, set_number};
use crate::ui::geometry::Point;
use js_sys::{Function, Promise};
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, Element, HtmlImageElement, SvgElement, Url, XmlSerializer};

/// Returns the text of an SVG file with `drawings` on top of each other, or `None` if the browser does not reveal the
/// computed styles.
pub fn svg(drawings: &[Element], caption: &Caption) -> Option<String> {
    let (picture, view) = (make("svg", ""), caption.view);
    set_number(&picture, "width", view.width());
    set_number(&picture, "height", view.height());
    set(
        &picture,
        "viewBox",
        &numbers(&[view.left, view.top, view.width(), view.height()]),
    );
    set(&picture, "role", "img");
    let sentences: Vec<&str> = caption.lines.iter().map(|line| line.text.as_str()).collect();
    add(&picture, "title", "").set_text_content(Some(&sentences.join(" ")));
    let mut copier = Copier::new(drawings.first()?);
    copier.paint(
        &add_rect(&picture, "", view, 0.0),
        "fill",
        &root_style("--paper"),
        1.0,
    );
    for drawing in drawings {
        // The table may stand in for the stage.
        let own_style = drawing.dyn_ref::<SvgElement>()?.style();
        if style(drawing)?.get_property_value("visibility").ok()? != "visible" {
            let _ = own_style.set_property("visibility", "visible");
        }
        copier.copy_children(drawing, &picture);
        let _ = own_style.remove_property("visibility");
    }
    for line in &caption.lines {
        let text = add_text(
            &picture,
            "",
            Point::new(view.centre().x, line.y),
            line.size,
            &line.text,
        );
        let ink = if matches!(line.kind, LineKind::Title | LineKind::What) {
            "--ink"
        } else {
            "--muted"
        };
        let face = line.kind.face();
        set(&text, "text-anchor", "middle");
        set_font(&text, face == Face::Mono, face == Face::Bold);
        copier.paint(&text, "fill", &root_style(ink), 1.0);
    }
    let file = XmlSerializer::new().ok()?.serialize_to_string(&picture).ok()?;
    Some(file.replace(|char| !is_xml(char), &char::REPLACEMENT_CHARACTER.to_string()))
}

/// The serializer does not check that.
const fn is_xml(char: char) -> bool {
    matches!(char, '\t' | '\n' | '\r' | ' '..=char::REPLACEMENT_CHARACTER | '\u{10000}'..)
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
