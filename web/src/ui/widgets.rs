//! Controls that many panels share: switches, sliders and text fields.

use crate::i18n::{Text, text_is_full};
use raft_narration::format::with_unit;
use wasm_bindgen::JsCast;
use web_sys::{
    Element, HtmlElement, HtmlInputElement, NodeList, ScrollIntoViewOptions, ScrollLogicalPosition,
};
use yew::prelude::*;

/// A section that the user unfolds. `name` is the value of its attribute `data-more`.
pub fn fold(name: &'static str, title: Text, starts_open: bool, content: Html) -> Html {
    html! {
        <details class="more" data-more={name} open={starts_open}>
            <summary>{ title.now() }</summary>
            { content }
        </details>
    }
}

#[derive(Properties, PartialEq)]
pub struct SwitchProps {
    /// The value of the switch's attribute `data-command`.
    pub name: &'static str,
    pub label: AttrValue,
    #[prop_or_default]
    pub help: AttrValue,
    pub on: bool,
    pub onchange: Callback<bool>,
}

#[component]
pub fn Switch(props: &SwitchProps) -> Html {
    let onchange = props.onchange.reform(|event: Event| checked(&event));
    html! {
        <label class="switch">
            <input type="checkbox" role="switch" data-command={props.name} checked={props.on} {onchange} />
            <span class="switch-track" aria-hidden="true"></span>
            <span class="switch-words">
                { &props.label }
                if !props.help.is_empty() { <small>{ &props.help }</small> }
            </span>
        </label>
    }
}

#[derive(Properties, PartialEq)]
pub struct SliderProps {
    /// The value of the slider's attribute `data-command`.
    pub name: &'static str,
    pub label: AttrValue,
    pub unit: &'static str,
    pub value: u32,
    #[prop_or_default]
    pub min: u32,
    pub max: u32,
    /// Above this value, one step of the slider is a hundred units.
    #[prop_or(u32::MAX)]
    pub fine_max: u32,
    /// The largest value, if the slider sets several that differ. `value` is then the smallest.
    #[prop_or_default]
    pub differs_up_to: Option<u32>,
    /// Called when the slider is released.
    pub onchange: Callback<u32>,
}

/// Slider with its value next to it. It reports a change only when it is released, so that one movement
/// causes one action.
#[component]
pub fn Slider(props: &SliderProps) -> Html {
    const COARSE_STEP: u32 = 100;
    let fine_max = props.fine_max;
    let position_of = |value: u32| value.min(fine_max) + value.saturating_sub(fine_max) / COARSE_STEP;
    let value_at =
        move |position: u32| position.min(fine_max) + position.saturating_sub(fine_max) * COARSE_STEP;
    let onchange = props
        .onchange
        .reform(move |text: String| value_at(text.parse().unwrap_or_default()));
    // Between values that differ, so that it can be moved to either.
    let position = position_of(props.value).midpoint(position_of(props.differs_up_to.unwrap_or(props.value)));
    // A file or a preset can have a larger value than the slider offers.
    let end = position_of(props.max).max(position);
    let draft = use_draft(position.to_string(), onchange);
    let dragged = draft.shown.parse().ok().filter(|shown| *shown != position);
    let text = match (dragged, props.differs_up_to) {
        (None, Some(most)) => format!("{}\u{2013}{}", props.value, with_unit(most.into(), props.unit)),
        _ => with_unit(dragged.map_or(props.value, value_at).into(), props.unit),
    };
    // A drag that is cancelled, or that ends where it began, fires no `change`.
    let release = draft.commit.reform(|_: PointerEvent| ());
    // The slider needs `aria-label`, because a `<label>` names only its first control, here the `<output>`.
    html! {
        <label class="slider">
            <span class="slider-label">{ &props.label }</span>
            <output class="slider-value">{ text.clone() }</output>
            <input type="range" min={props.min.to_string()} max={end.to_string()} value={draft.shown}
                   data-command={props.name} aria-label={props.label.clone()} aria-valuetext={text} oninput={draft.oninput}
                   onchange={draft.commit.reform(|_: Event| ())} onpointerup={release.clone()} onpointercancel={release} />
        </label>
    }
}

#[derive(Properties, PartialEq)]
pub struct TextFieldProps {
    /// The value of the field's attribute `data-field`.
    pub name: &'static str,
    pub value: String,
    /// The accessible name, for a field that is not inside a `<label>`.
    #[prop_or_default]
    pub label: Option<AttrValue>,
    #[prop_or_default]
    pub placeholder: Option<AttrValue>,
    #[prop_or_default]
    pub max_length: Option<usize>,
    /// Returns what to say below the field about its text, while the user types.
    #[prop_or_default]
    pub remark: Option<Callback<String, Option<String>>>,
    /// Called after each key, so that a reload loses nothing. A blank text is reported only when the user presses Enter or
    /// leaves the field, because it deletes something.
    pub onchange: Callback<String>,
}

/// Field that edits a text of the page.
#[component]
pub fn TextField(props: &TextFieldProps) -> Html {
    let draft = use_draft(props.value.clone(), props.onchange.clone());
    // The browser counts the same units.
    let reached = (props.max_length).filter(|max| draft.shown.encode_utf16().count() >= *max);
    let remark = (props.remark.as_ref())
        .and_then(|remark| remark.emit(draft.shown.clone()))
        .or_else(|| reached.map(text_is_full));
    let onchange = props.onchange.clone();
    let oninput = Callback::from(move |event: InputEvent| {
        let text = input(&event).map(|input| input.value());
        draft.oninput.emit(event);
        if let Some(text) = text.filter(|text| !text.trim().is_empty()) {
            onchange.emit(text);
        }
    });
    html! { <>
        <input class="field" type="text" data-field={props.name} value={draft.shown} aria-label={props.label.clone()}
               placeholder={props.placeholder.clone()} maxlength={props.max_length.map(|max| max.to_string())}
               {oninput} onchange={draft.commit.reform(|_: Event| ())} />
        <p class="field-remark" role="status">{ for remark }</p>
    </> }
}

/// The state of an input whose value takes effect only when the user has finished editing.
struct Draft {
    /// The input's `value`: the edit in progress, or else the value in effect.
    shown: String,
    oninput: Callback<InputEvent>,
    /// Reports the edit in progress, if there is one, and ends it.
    commit: Callback<()>,
}

/// Keeps an edit in progress across renders. yew writes `value` to the element on every render, which would
/// undo the edit and suppress its `change` event. After `commit` the input shows the value in effect again,
/// so an edit that was rejected or adjusted does not stay on screen.
#[hook]
fn use_draft(value: String, onchange: Callback<String>) -> Draft {
    // Not `use_state`: several events can end one edit before the next render, and only the first may report it.
    let edit = use_mut_ref(|| None::<String>);
    let render = use_force_update();
    let shown = edit.borrow().clone().unwrap_or_else(|| value.clone());
    let oninput = {
        let (edit, render) = (edit.clone(), render.clone());
        Callback::from(move |event: InputEvent| {
            edit.replace(
                input(&event)
                    .map(|input| input.value())
                    .filter(|edited| *edited != value),
            );
            render.force_update();
        })
    };
    let commit = Callback::from(move |()| {
        if let Some(edited) = edit.take() {
            onchange.emit(edited);
            render.force_update();
        }
    });
    Draft {
        shown,
        oninput,
        commit,
    }
}

/// Returns the input element that caused an event.
pub fn input(event: &Event) -> Option<HtmlInputElement> {
    event.target()?.dyn_into().ok()
}

fn checked(event: &Event) -> bool {
    input(event).is_some_and(|input| input.checked())
}

/// Returns the button that was the target of an event, or that contains the target, such as an icon.
pub fn element_of(event: &Event) -> Option<Element> {
    let target = event.target()?.dyn_into::<Element>().ok()?;
    target.closest("button").ok().flatten()
}

pub fn focus(element: &Element) {
    let _ = element.unchecked_ref::<HtmlElement>().focus();
}

/// Scrolls only as far as needed to make an element visible.
pub fn show_nearest(element: &Element) {
    let options = ScrollIntoViewOptions::new();
    options.set_block(ScrollLogicalPosition::Nearest);
    element.scroll_into_view_with_scroll_into_view_options(&options);
}

/// Returns all elements in `root` that match a selector, and the position of the focused one.
pub fn focused_among(root: &Element, selector: &str) -> (Vec<Element>, Option<usize>) {
    let all = select_all(root, selector);
    let focused = root
        .owner_document()
        .and_then(|document| document.active_element());
    let at = focused.and_then(|focused| all.iter().position(|element| *element == focused));
    (all, at)
}

pub fn select_all(root: &Element, selector: &str) -> Vec<Element> {
    let found = root.query_selector_all(selector).ok();
    (0..found.as_ref().map_or(0, NodeList::length))
        .filter_map(|at| found.as_ref()?.item(at)?.dyn_into().ok())
        .collect()
}

/// Removes the focus from a disabled control. In Firefox, such a control would otherwise receive all keys,
/// and shortcuts would fail. The next Tab continues from the same place.
pub fn blur_disabled_control() {
    let focused = web_sys::window()
        .and_then(|window| window.document())
        .and_then(|document| document.active_element());
    if let Some(focused) = focused
        && focused.matches(":disabled").unwrap_or(false)
        && let Some(focused) = focused.dyn_ref::<HtmlElement>()
    {
        let _ = focused.blur();
    }
}

/// Returns a callback that sends the message for an event, if there is one.
pub fn filtered<E, M: 'static>(send: &Callback<M>, msg: impl Fn(E) -> Option<M> + 'static) -> Callback<E> {
    let send = send.clone();
    Callback::from(move |event| {
        if let Some(msg) = msg(event) {
            send.emit(msg);
        }
    })
}
