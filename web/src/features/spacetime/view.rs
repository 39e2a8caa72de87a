//! The panel of the space-time diagram: its buttons, and the text about the picked event.

use crate::features::spacetime::texts;
use crate::i18n;
use crate::ui::icons::Icon;
use raft_lab::selection::cause::PickedEvent;
use raft_narration::format::{seconds, with_capital};
use raft_narration::story::feed::Line;
use raft_narration::story::texts::cited_reason;
use raft_sim::EventId;
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

/// The picked event and the sentences that describe it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PickedView {
    /// The picked event, followed by the other events of the same dot.
    pub lines: Vec<Rc<Line>>,
    /// The picked event, with its highlighted causes or effects.
    pub picked: Option<PickedEvent>,
}

#[derive(Properties, PartialEq)]
pub struct SpacetimeProps {
    /// The SVG element that the painter draws in.
    pub svg: Element,
    /// The element that contains the diagram.
    pub host: NodeRef,
    pub picked: Rc<PickedView>,
    /// True if the diagram follows the current time.
    pub follows: bool,
    /// True if heartbeats are hidden.
    pub heartbeats_hidden: bool,
    /// True if the diagram is wide; `None` if the page has no room for a wide diagram.
    pub wide: Option<bool>,
    /// Called with the factor by which to zoom.
    pub onzoom: Callback<f64>,
    /// Called to scroll to the current time and follow it.
    pub onfollow: Callback<()>,
    /// Called to switch between the wide and the narrow diagram.
    pub onwide: Callback<()>,
    /// Called to highlight the effects (`true`) or the causes (`false`) of the picked event.
    pub oneffects: Callback<bool>,
    pub onwhy: Callback<EventId>,
    /// Called to deselect the event.
    pub onclose: Callback<()>,
}

#[component]
pub fn SpacetimePanel(props: &SpacetimeProps) -> Html {
    let zoom = |factor: f64| props.onzoom.reform(move |_: MouseEvent| factor);
    html! {
        <div class="spacetime" translate="no">
            <div class="st-tools">
                <button type="button" class="button bare" data-command="spacetime-out" onclick={zoom(1.0 / 1.6)}
                        aria-label={texts::ZOOM_OUT.now()} title={texts::ZOOM_OUT.now()}>{ Icon::Minus.html() }</button>
                <button type="button" class="button bare" data-command="spacetime-in" onclick={zoom(1.6)}
                        aria-label={texts::ZOOM_IN.now()} title={texts::ZOOM_IN.now()}>{ Icon::Plus.html() }</button>
                <button type="button" class="button quiet-button" data-command="spacetime-now" disabled={props.follows}
                        title={texts::FOLLOW_HELP.now()} onclick={props.onfollow.reform(|_| ())}>{ texts::FOLLOW.now() }</button>
                if let Some(wide) = props.wide {
                    <button type="button" class="button quiet-button" data-command="spacetime-wide"
                            aria-pressed={if wide { "true" } else { "false" }} onclick={props.onwide.reform(|_| ())}>
                        { if wide { texts::NARROW } else { texts::WIDEN }.now() }
                    </button>
                }
                if props.heartbeats_hidden { <span class="quiet">{ texts::HEARTBEATS_HIDDEN.now() }</span> }
            </div>
            <div class="st-host" ref={props.host.clone()}>{ Html::VRef(props.svg.clone().into()) }</div>
            <div class="st-said" aria-live="polite" data-picked="">{ picked_details(props) }</div>
        </div>
    }
}

fn picked_details(props: &SpacetimeProps) -> Html {
    let Some(picked) = &props.picked.picked else {
        return html! { <p class="quiet">{ texts::PICK_HELP.now() }</p> };
    };
    let (event, effects) = (picked.event, picked.effects);
    html! {
        <>
            { for props.picked.lines.iter().map(|line| line_view(line, event)) }
            <div class="st-acts-on">
                <button type="button" class="button small" data-command="why-picked" onclick={props.onwhy.reform(move |_| event)}>
                    { i18n::WHY_BUTTON.now() }
                </button>
                <button type="button" class="button small" data-command="effects" aria-pressed={if effects { "true" } else { "false" }}
                        onclick={props.oneffects.reform(move |_| !effects)}>{ texts::EFFECTS.now() }</button>
                <span class="quiet">{ texts::highlighted_count(picked.events.len().saturating_sub(1), effects) }</span>
                <button type="button" class="button bare" data-command="unpick" aria-label={i18n::CLOSE.now()}
                        onclick={props.onclose.reform(|_| ())}>{ Icon::Close.html() }</button>
            </div>
        </>
    }
}

fn line_view(line: &Line, picked: EventId) -> Html {
    let description = &line.description;
    let why = cited_reason(description.why.as_deref(), description.section);
    let main = line.id == picked;
    html! {
        <p key={line.id.0} class={classes!(main.then_some("st-picked"))}>
            if main { <span class="st-time">{ seconds(line.at) }</span>{ " " } }
            <b>{ with_capital(&description.subject) }</b>{ " " }{ &description.says }
            if main && !why.is_empty() { <small>{ why }</small> }
        </p>
    }
}
