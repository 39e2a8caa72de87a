//! The controls of time: playback buttons, timeline, clock and speed.

use crate::features::command_button::CommandButton;
use crate::features::timeline::content::TimelineView;
use crate::features::timeline::texts;
use crate::features::timeline::view::{Playhead, Timeline};
use crate::i18n;
use crate::ui::icons::Icon;
use crate::ui::keys::target;
use crate::ui::widgets::filtered;
use raft_lab::command::{Command, Facts};
use raft_lab::playback::clock::Speed;
use raft_lab::playback::time::Zoom;
use raft_sim::{EventId, Instant};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct TransportProps {
    pub view: Rc<TimelineView>,
    pub head: Playhead,
    pub speed: Speed,
    pub facts: Facts,
    pub oncommand: Callback<Command>,
    pub onseek: Callback<Instant>,
    /// Called with the number of milliseconds by which to move the current time. A negative number moves it
    /// back.
    pub onnudge: Callback<i64>,
    /// Called with the violation whose flag the user clicks.
    pub onevent: Callback<EventId>,
    /// The branches of the run's history, shown below the timeline.
    pub lanes: Html,
    /// Called with the index of the action to go to.
    pub onaction: Callback<usize>,
    pub onzoom: Callback<Zoom>,
    pub onspeed: Callback<Speed>,
}

/// The button that plays or pauses the run, or restarts a lost challenge.
pub fn play_button(facts: Facts, oncommand: &Callback<Command>) -> Html {
    let label = match (facts.lost, facts.playing) {
        (true, _) => Some(i18n::AGAIN),
        (false, true) => Some(i18n::PAUSE),
        (false, false) => None,
    };
    html! {
        <CommandButton command={Command::Play} icon_only=true {facts} class={classes!("round", "play")}
                       icon={Some(if facts.lost { Icon::Retry } else if facts.playing { Icon::Pause } else { Icon::Play })}
                       label={label.map(|label| AttrValue::from(label.now()))} onclick={oncommand.clone()} />
    }
}

#[component]
pub fn Transport(props: &TransportProps) -> Html {
    let step = |command, icon| {
        html! {
            <CommandButton {command} icon={Some(icon)} icon_only=true facts={props.facts} class="round step" onclick={props.oncommand.clone()} />
        }
    };
    html! {
        <div class="playback" data-live={(props.facts.playing && props.facts.at_end).to_string()}>
            <div class="timeline-place" translate="no">
                <Timeline view={props.view.clone()} head={props.head.clone()} onseek={props.onseek.clone()}
                        onnudge={props.onnudge.clone()} onevent={props.onevent.clone()}
                        onaction={props.onaction.clone()} onzoom={props.onzoom.clone()} />
                { props.lanes.clone() }
            </div>
            <div class="transport-time" translate="no">
                { props.head.clock_view() }
                <SpeedChoice speed={props.speed} onspeed={props.onspeed.clone()} />
            </div>
            <div class="transport-buttons">{ step(Command::StepBack, Icon::StepBack) }{ step(Command::Step, Icon::Step) }</div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct SpeedProps {
    speed: Speed,
    onspeed: Callback<Speed>,
}

#[component]
fn SpeedChoice(props: &SpeedProps) -> Html {
    let (select, speed) = (use_node_ref(), props.speed);
    // Not the attribute `selected`: a rendering between two quick keys would undo the second.
    use_effect_with((select.clone(), speed), |(select, speed)| {
        if let Some(select) = select.cast::<HtmlSelectElement>() {
            select.set_value(&speed.to_string());
        }
    });
    let onchange = filtered(&props.onspeed, |event: Event| {
        Speed::parse(&target(&event)?.dyn_into::<HtmlSelectElement>().ok()?.value()).ok()
    });
    let option = |speed: Speed| {
        let label = match speed {
            Speed::AUTO => texts::AUTO_SPEED.into(),
            _ => texts::speed(speed.ratio()),
        };
        html! { <option key={speed.to_string()} value={speed.to_string()}>{ label }</option> }
    };
    html! {
        <select ref={select} class="speed" data-command="speed" data-speed={speed.to_string()} aria-label={i18n::SPEED.now()} {onchange}>
            { for speed.choices().into_iter().map(option) }
        </select>
    }
}
