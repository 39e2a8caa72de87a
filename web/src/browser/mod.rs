//! Access to the browser: address, storage, files, animation frames, random numbers and more. The page also
//! works in a browser that refuses access to storage, files or random numbers.

pub mod address;
pub mod ask;
pub mod crash;
pub mod files;
pub mod fonts;
pub mod frames;
pub mod host;
pub mod lesson_files;
pub mod listen;
pub mod locale;
pub mod storage;
pub mod theme;
pub mod worker;

use js_sys::{Object, Promise, Reflect};
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    CanvasRenderingContext2d, CssStyleDeclaration, CustomEvent, CustomEventInit, Element, HtmlCanvasElement,
    Window,
};

/// Returns the browser's window. A page always has one.
pub fn window() -> Window {
    web_sys::window().expect("the page runs in a window")
}

/// Returns the window of the host page, or `None` if this page is not embedded.
pub fn parent() -> Option<Window> {
    let parent = window().parent().ok().flatten()?;
    // The parent of a page that is not embedded is the page itself.
    (JsValue::from(&parent) != JsValue::from(window())).then_some(parent)
}

/// Returns the query of the address, with its question mark.
pub fn query() -> String {
    window().location().search().unwrap_or_default()
}

/// Returns `true` if the page was loaded by a reload, or by Back or Forward.
pub fn is_return() -> bool {
    // Some browsers hide the navigation entry to prevent tracking.
    let navigation = window()
        .performance()
        .map(|performance| performance.get_entries_by_type("navigation").get(0));
    let kind = navigation.and_then(|navigation| Reflect::get(&navigation, &"type".into()).ok()?.as_string());
    matches!(kind.as_deref(), Some("reload" | "back_forward"))
}

/// Returns `true` if the tab is visible.
pub fn is_visible() -> bool {
    window().document().is_none_or(|document| !document.hidden())
}

/// Returns the first element of the page that matches a selector.
pub fn element(selector: &str) -> Option<Element> {
    window().document()?.query_selector(selector).ok()?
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

/// Returns the computed style of an element.
pub fn style(element: &Element) -> Option<CssStyleDeclaration> {
    window().get_computed_style(element).ok().flatten()
}

/// Returns the value of a design token, such as `--paper`.
pub fn root_style(name: &str) -> String {
    let value = element(":root").and_then(|root| style(&root)?.get_property_value(name).ok());
    value.unwrap_or_default().trim().to_owned()
}

pub fn has_dialog() -> bool {
    element("dialog[open]").is_some()
}

/// Returns `true` if the user prefers reduced motion.
pub fn prefers_reduced_motion() -> bool {
    matches("(prefers-reduced-motion: reduce)")
}

pub fn matches(query: &str) -> bool {
    window()
        .match_media(query)
        .ok()
        .flatten()
        .is_some_and(|list| list.matches())
}

/// Returns false on a touch screen, where `:hover` sticks to whatever was tapped last.
pub fn can_hover() -> bool {
    !matches("(hover:none)")
}

pub fn window_width() -> f64 {
    window()
        .inner_width()
        .ok()
        .and_then(|width| width.as_f64())
        .unwrap_or(1_280.0)
}

pub fn window_height() -> f64 {
    window()
        .inner_height()
        .ok()
        .and_then(|height| height.as_f64())
        .unwrap_or(720.0)
}

/// The most that a stage on a phone can need, in pixels. In a lower window, the page scrolls (app/phone.css).
const PHONE_STAGE_HEIGHT: f64 = 900.0;

/// Returns the maximum height of the stage, in pixels: the window's height, but at least `PHONE_STAGE_HEIGHT`.
pub fn max_stage_height() -> f64 {
    window_height().max(PHONE_STAGE_HEIGHT)
}

/// Returns a random seed, or `None` if the browser has no source of random numbers.
pub fn new_seed() -> Option<u64> {
    getrandom::u64().ok()
}

/// Returns the time since the page was opened, in milliseconds.
pub fn now() -> f64 {
    window()
        .performance()
        .map_or(0.0, |performance| performance.now())
}

/// Runs `callback` after this number of milliseconds. Even if `millis` is 0, the browser can draw the page before
/// it calls `callback`.
pub fn set_timeout(millis: i32, callback: impl FnOnce() + 'static) {
    let callback = Closure::once_into_js(callback);
    let _ = window().set_timeout_with_callback_and_timeout_and_arguments_0(callback.unchecked_ref(), millis);
}

/// Requests a resource from boot.js by name. Only boot.js knows the file names of this build.
pub(crate) async fn request_boot_resource(name: &str) -> Option<JsValue> {
    let detail = Object::new();
    let init = CustomEventInit::new();
    init.set_detail(&detail);
    let event = CustomEvent::new_with_event_init_dict(&format!("raftarium:{name}"), &init).ok()?;
    window().dispatch_event(&event).ok()?;
    let promise: Promise = Reflect::get(&detail, &name.into()).ok()?.dyn_into().ok()?;
    JsFuture::from(promise).await.ok()
}

/// Sets the title of the browser's tab.
pub fn set_title(title: &str) {
    if let Some(document) = window().document().filter(|document| document.title() != title) {
        document.set_title(title);
    }
}
