//! The strip above the stage for real clusters. It says whether the page shows the present, the past, a
//! simulation or an incident. It also contains a button that returns to the present, and a switch between
//! watching and acting.

use crate::browser::locale;
use crate::features::command_button::CommandButton;
use crate::features::live::state::Msg;
use crate::features::live::texts;
use crate::i18n::{Text, language};
use raft_lab::command::{Command, Facts};
use raft_lab::modes::real::Moment;
use raft_narration::format::time_of_day;
use raft_sim::story::Language;
use yew::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveView {
    pub moment: Moment,
    /// The reason why the page receives no events, if there is one.
    pub problem: Option<String>,
    /// `true` if actions apply to the real nodes.
    pub acts: bool,
}

impl LiveView {
    /// Returns `true` if the user's actions are applied to the real nodes, not to a simulation.
    pub fn controls_real_cluster(&self) -> bool {
        self.acts && self.moment == Moment::Present
    }

    /// Returns what the page shows, as the value of the attributes `data-real` and `data-strip`.
    pub const fn name(&self) -> &'static str {
        match self.moment {
            Moment::Opening => "opening",
            Moment::Present => "present",
            Moment::Past { .. } => "past",
            Moment::WhatIf => "what-if",
            Moment::Incident { .. } => "incident",
        }
    }
}

#[derive(Properties, PartialEq)]
pub struct LiveBannerProps {
    pub view: LiveView,
    pub facts: Facts,
    pub compact: bool,
    pub oncommand: Callback<Command>,
    pub onlive: Callback<Msg>,
}

#[component]
pub fn LiveBanner(props: &LiveBannerProps) -> Html {
    let LiveView {
        moment,
        problem,
        acts,
    } = &props.view;
    let live = props.facts.real.live;
    let code = match language() {
        Language::English => "en",
        Language::German => "de",
    };
    let (time, date) = match *moment {
        Moment::Past { at, .. } | Moment::Incident { at } => (
            time_of_day(at),
            Some(texts::local_time(&locale::format_date(at, code))),
        ),
        Moment::Opening | Moment::Present | Moment::WhatIf => (String::new(), None),
    };
    let says = match problem {
        Some(problem) => problem.clone(),
        None if *acts && *moment == Moment::Present => {
            let says = if props.compact {
                texts::ACTING_WARNING_SHORT
            } else {
                texts::ACTING_WARNING
            };
            says.to_owned()
        }
        None => texts::says(*moment, &time, props.compact),
    };
    let mode = |name: &'static str, label: Text, help: Text, acting: bool| {
        html! {
            <button type="button" class="mode" data-command={name} title={help.now()} aria-pressed={if *acts == acting { "true" } else { "false" }}
                    onclick={props.onlive.reform(move |_: MouseEvent| Msg::Act(acting))}>{ label.now() }</button>
        }
    };
    html! {
        <div class="real" translate="no" data-strip={props.view.name()} data-acts={acts.then_some("true")} data-problem={problem.as_ref().map(|_| "true")}>
            <p class="real-says" title={date}>{ says }</p>
            if live && !matches!(moment, Moment::Opening | Moment::Present) {
                <CommandButton command={Command::GoLive} facts={props.facts} class="strong real-back" onclick={props.oncommand.clone()} />
            }
            if !live && *moment == Moment::WhatIf {
                <button type="button" class="button strong real-back" data-command="to-incident"
                        onclick={props.onlive.reform(|_: MouseEvent| Msg::ReturnToIncident)}>{ texts::BACK_TO_INCIDENT.now() }</button>
            }
            // On a phone, there is no room for the switch next to the button that returns to the present.
            if live && *moment != Moment::Opening && (!props.compact || *moment == Moment::Present) {
                <div class="modes" role="group" aria-label={texts::MODES.now()}>
                    { mode("watch", texts::WATCHING, texts::WATCHING_HELP, false) }
                    { mode("act", texts::ACTING, texts::ACTING_HELP, true) }
                </div>
            }
        </div>
    }
}
