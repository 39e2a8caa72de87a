//! The settings panel. It begins with what a learner changes, and folds the rest.

use crate::browser::theme::Theme;
use crate::features::command_button::CommandButton;
use crate::features::inspector::view::{DiskSettingsForm, LinkSettingsForm, TimingSettingsForm, millis};
use crate::features::settings::cluster::features;
use crate::features::settings::state::{Change, Msg};
use crate::features::settings::texts as words;
use crate::i18n::{self, Language, Text};
use crate::ui::icons::Icon;
use crate::ui::widgets::{Slider, Switch, fold, input};
use raft_lab::command::{Command, Facts};
use raft_lab::visit::start::parse_seed;
use raft_lessons::Kind;
use raft_narration::conditions::presets::{PRESETS, Preset};
use raft_narration::conditions::rule::Rule;
use raft_narration::conditions::texts as lab_texts;
use raft_narration::conditions::variant::Variant;
use raft_narration::format::with_capital;
use raft_sim::{DiskSettings, LinkSettings, Micros, Settings, Timing};
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The largest value of the slider for the assumed maximum clock drift, in milliseconds.
const DRIFT_MAX_MILLIS: u32 = 140;

const TIMERS: [Command; 3] = [
    Command::SpreadTimers,
    Command::AlignTimers,
    Command::DefaultTimers,
];

#[derive(Properties, PartialEq)]
pub struct SettingsProps {
    /// The settings with which the run started, but with the current rules. `link`, `disk` and `timing` contain the current values.
    pub settings: Settings,
    pub seed: u64,
    pub link: LinkSettings,
    /// The quickest disk, and the write time of the slowest if that differs.
    pub disk: DiskSettings,
    pub slowest_disk: Option<Micros>,
    pub timing: Timing,
    /// The preset that matches the current conditions, if there is one.
    pub preset: Option<&'static Preset>,
    pub facts: Facts,
    pub theme: Theme,
    /// True if single letters work as keyboard shortcuts.
    pub single_keys: bool,
    pub oncommand: Callback<Command>,
    pub send: Callback<Msg>,
    pub ontheme: Callback<Theme>,
    pub onlanguage: Callback<Language>,
    pub onsinglekeys: Callback<bool>,
    /// Additional controls for the section "Page".
    #[prop_or_default]
    pub page: Html,
}

#[component]
pub fn SettingsPanel(props: &SettingsProps) -> Html {
    let refusal = props.facts.allowed.refusal(&[Kind::Settings]);
    let (has_conditions, is_simulated) = (refusal.is_none(), !props.facts.real.replays);
    let page = html! {
        <>
            <ThemeChoice theme={props.theme} ontheme={props.ontheme.clone()} />
            { languages(&props.onlanguage) }
            <Switch name="letters" label={i18n::SINGLE_KEYS_SWITCH.now()} on={props.single_keys} onchange={props.onsinglekeys.clone()} />
            { props.page.clone() }
        </>
    };
    html! {
        <div class="settings" data-settings="">
            if is_simulated && !props.facts.in_lesson { { variant_choice(props) } }
            if is_simulated { { size(props) } }
            if let Some(why) = refusal { <p class="quiet">{ why }</p> } else { { conditions(props) } }
            if is_simulated {
                <div class="sliders">
                    { rule(props, Rule::PreVote, "pre-vote", i18n::PRE_VOTE, i18n::PRE_VOTE_HELP) }
                    { rule(props, Rule::CheckQuorum, "check-quorum", i18n::CHECK_QUORUM, i18n::CHECK_QUORUM_HELP) }
                </div>
            }
            // A challenge's hints name these sliders.
            if has_conditions { { fold("conditions", words::MORE_CONDITIONS, props.facts.in_lesson, more_conditions(props)) } }
            if is_simulated { { fold("run", words::MORE_RULES, false, start_settings(props)) } }
            { fold("page", i18n::PAGE, !is_simulated, page) }
        </div>
    }
}

fn variant_choice(props: &SettingsProps) -> Html {
    html! {
        <fieldset class="choice variant-choice" aria-label={words::VARIANT.now()} aria-describedby="variant-help">
            { for Variant::ALL.map(|variant| html! {
                <label>
                    <input type="radio" name="variant" value={variant.name()} checked={props.facts.variant == variant}
                           onchange={props.oncommand.reform(move |_: Event| Command::Variant(variant))} />
                    <span>{ with_capital(lab_texts::variant(variant).now()) }</span>
                </label>
            }) }
            <p id="variant-help" class="quiet">{ words::VARIANT_HELP.now() }</p>
        </fieldset>
    }
}

/// The number of nodes, with buttons to change it.
fn size(props: &SettingsProps) -> Html {
    let nodes = props.facts.nodes;
    let change: Change = |settings, nodes| settings.nodes = nodes;
    let to = |count: u32| props.send.reform(move |_: MouseEvent| Msg::Begin(change, count));
    html! {
        <div class="setting" role="group" aria-label={i18n::NODES.now()} data-command="size" data-value={nodes.to_string()}>
            <span class="slider-label">{ words::ANOTHER_RUN.now() }</span>
            <span class="stepper">
                <button type="button" class="button bare" data-command="fewer-nodes" aria-label={i18n::FEWER.now()}
                        disabled={nodes <= 1} onclick={to(nodes.saturating_sub(1))}>{ Icon::Minus.html() }</button>
                <output>{ i18n::nodes(nodes) }</output>
                <button type="button" class="button bare" data-command="more-nodes" aria-label={i18n::MORE.now()}
                        disabled={nodes >= Settings::NODES_MAX} onclick={to(nodes + 1)}>{ Icon::Plus.html() }</button>
            </span>
        </div>
    }
}

/// The presets and the election timeouts.
fn conditions(props: &SettingsProps) -> Html {
    let preset = |preset: &'static Preset| {
        let command = Command::Preset(preset);
        html! {
            <button type="button" class="button" data-command={command.name()} title={command.entry().help().now()}
                    aria-pressed={if props.preset == Some(preset) { "true" } else { "false" }}
                    onclick={props.oncommand.reform(move |_: MouseEvent| command)}>{ preset.name.now() }</button>
        }
    };
    html! {
        <>
            <div class="setting" role="group" aria-label={words::NETWORK.now()}>
                <span class="slider-label">{ words::NETWORK.now() }{ ": " }{ words::link_summary(props.link) }</span>
                <span class="presets">{ for PRESETS.iter().map(preset) }</span>
            </div>
            <TimingSettingsForm names={[Some("timeout-min"), Some("timeout-max"), None]} timing={props.timing}
                                onchange={props.send.reform(Msg::Timings)} />
        </>
    }
}

/// Controls that change all links, disks and nodes from the current moment on.
fn more_conditions(props: &SettingsProps) -> Html {
    let stalled = props.facts.stalled;
    html! {
        <>
            <h3>{ words::ALL_LINKS.now() }</h3>
            <LinkSettingsForm scope="all" settings={props.link} onchange={props.send.reform(Msg::Links)} />
            <h3>{ words::ALL_DISKS.now() }</h3>
            if props.slowest_disk.is_some() { <p class="quiet" data-disks-differ="">{ words::DISKS_DIFFER.now() }</p> }
            <DiskSettingsForm names={["flush", "flush-jitter"]} settings={props.disk} slowest={props.slowest_disk}
                              onchange={props.send.reform(Msg::Disks)} />
            <div class="actions">
                <button type="button" class="button" data-command="stall-disks"
                        onclick={props.send.reform(move |_: MouseEvent| Msg::StallDisks(!stalled))}>
                    { if stalled { words::UNSTALL_ALL } else { words::STALL_ALL }.now() }
                </button>
            </div>
            <h3>{ words::TIMERS.now() }</h3>
            <TimingSettingsForm names={[None, None, Some("heartbeat")]} timing={props.timing} onchange={props.send.reform(Msg::Timings)} />
            <div class="actions">
                { for TIMERS.into_iter().map(|command| html! {
                    <CommandButton key={command.name()} {command} facts={props.facts} onclick={props.oncommand.clone()} />
                }) }
            </div>
        </>
    }
}

fn rule(props: &SettingsProps, rule: Rule, name: &'static str, label: Text, help: Text) -> Html {
    let onchange = props.send.reform(move |_: bool| Msg::ToggleRule(rule));
    html! { <Switch {name} label={label.now()} help={help.now()} on={rule.is_on(&props.settings)} {onchange} /> }
}

/// Settings that apply from the start of a run. Changing a rule or the clock drift replays the run; any other
/// change starts a new one.
fn start_settings(props: &SettingsProps) -> Html {
    let settings = &props.settings;
    let drift: Change =
        |settings, millis| settings.reads.clock_drift_max = Micros::from_millis(millis.into());
    let ondrift = props.send.reform(move |millis| Msg::Replay(drift, millis));
    let stopped: Change = |settings, on| settings.all_stopped_at_start = on == 1;
    let onstopped = props.send.reform(move |on: bool| Msg::Begin(stopped, on.into()));
    html! {
        <>
            <h3>{ words::RULES.now() }</h3>
            <p class="quiet">{ words::RULES_NOTE.now() }</p>
            { rule(props, Rule::LeaseReads, "lease-reads", words::LEASE_READS, words::LEASE_READS_HELP) }
            if settings.reads.lease {
                <Slider name="drift" label={words::DRIFT.now()} unit="ms" value={millis(settings.reads.clock_drift_max)}
                      max={DRIFT_MAX_MILLIS} onchange={ondrift} />
            }
            { rule(props, Rule::Forward, "forward", words::FORWARD, words::FORWARD_HELP) }
            <h3>{ i18n::CLUSTER.now() }</h3>
            <p class="quiet">{ words::START_SETTINGS_NOTE.now() }</p>
            <SeedField seed={props.seed} onseed={props.send.reform(Msg::Seed)} />
            if !props.facts.has_given_logs {
                <Switch name="all-stopped" label={i18n::ALL_STOPPED.now()} on={settings.all_stopped_at_start} onchange={onstopped} />
            }
            { features(settings, &props.send) }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct SeedFieldProps {
    seed: u64,
    onseed: Callback<u64>,
}

#[component]
fn SeedField(props: &SeedFieldProps) -> Html {
    let field = use_node_ref();
    let is_invalid = use_state(|| false);
    let onchange = {
        let (is_invalid, onseed) = (is_invalid.clone(), props.onseed.clone());
        Callback::from(move |event: Event| {
            let seed = input(&event).and_then(|input| parse_seed(&input.value()));
            is_invalid.set(seed.is_none());
            if let Some(seed) = seed {
                onseed.emit(seed);
            }
        })
    };
    {
        let field = field.clone();
        use_effect_with(props.seed, move |seed| {
            if let Some(field) = field.cast::<HtmlInputElement>() {
                field.set_value(&format!("{seed:x}"));
            }
        });
    }
    html! {
        <label class="row-field">
            <span>{ i18n::SEED.now() }</span>
            <input ref={field} class="field mono" data-field="seed" autocomplete="off" spellcheck="false" {onchange}
                   aria-invalid={is_invalid.then_some("true")} aria-describedby="seed-fault" />
            <small id="seed-fault" class="fault" role="alert">{ if *is_invalid { i18n::INVALID_SEED.now() } else { "" } }</small>
        </label>
    }
}

fn languages(onlanguage: &Callback<Language>) -> Html {
    html! {
        <fieldset class="choice" data-field="language">
            <legend>{ i18n::LANGUAGE.now() }</legend>
            { for i18n::LANGUAGES.into_iter().map(|(language, code, name)| html! {
                <label>
                    <input type="radio" name="language" value={code} checked={language == i18n::language()}
                           onchange={onlanguage.reform(move |_: Event| language)} />
                    <span lang={code}>{ name.now() }</span>
                </label>
            }) }
        </fieldset>
    }
}

#[derive(Properties, PartialEq)]
struct ThemeChoiceProps {
    theme: Theme,
    ontheme: Callback<Theme>,
}

#[component]
fn ThemeChoice(props: &ThemeChoiceProps) -> Html {
    let choices = [
        (Theme::System, i18n::THEME_SYSTEM),
        (Theme::Light, i18n::THEME_LIGHT),
        (Theme::Dark, i18n::THEME_DARK),
    ];
    html! {
        <fieldset class="choice">
            <legend>{ i18n::THEME.now() }</legend>
            { for choices.into_iter().map(|(theme, label)| html! {
                <label>
                    <input type="radio" name="theme" checked={props.theme == theme}
                           onchange={props.ontheme.reform(move |_: Event| theme)} />
                    <span>{ label.now() }</span>
                </label>
            }) }
        </fieldset>
    }
}
