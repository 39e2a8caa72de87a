//! The inspector's panel for a link: buttons that cut or restore it, and settings for the messages that are
//! sent over it.

use crate::features::inspector::content::LinkCard;
use crate::features::inspector::texts;
use crate::features::inspector::view::act;
use crate::i18n as all;
use crate::stage::scene::{Cut, LinkMark};
use crate::ui::widgets::Slider;
use raft_lab::command::Facts;
use raft_lessons::Kind;
use raft_sim::{Action, LinkSettings, Micros, NodeId, node_name};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct LinkProps {
    pub card: LinkCard,
    /// The state that determines which actions are available.
    pub facts: Facts,
    /// Called with actions to apply to the cluster.
    pub onact: Callback<Vec<Action>>,
}

/// The directions of the link that the settings apply to.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Direction {
    Both,
    Forward,
    Back,
}

/// Form for cutting, restoring and configuring a link, in both directions or in one.
#[component]
pub fn LinkInspector(props: &LinkProps) -> Html {
    let LinkProps { card, facts, onact } = props;
    let refusal = |kind| facts.allowed.refusal(&[kind]);
    let LinkMark { a, b, cut } = card.link;
    let way = use_state(|| Direction::Both);
    let cut_direction_button = |name, from: NodeId, to: NodeId| {
        let is_cut = card.link.cuts_from(from);
        let action = if is_cut {
            Action::Mend { from, to }
        } else {
            Action::Cut { from, to }
        };
        act(
            name,
            all::one_way(node_name(from), node_name(to), is_cut),
            onact,
            action,
        )
    };
    let set = {
        let way = *way;
        onact.reform(move |settings| {
            let set = |from, to| Action::SetLink { from, to, settings };
            match way {
                Direction::Both => vec![set(a, b), set(b, a)],
                Direction::Forward => vec![set(a, b)],
                Direction::Back => vec![set(b, a)],
            }
        })
    };
    let [first, second] = [node_name(a).to_string(), node_name(b).to_string()];
    let choices = [
        (Direction::Both, "both", texts::BOTH_DIRECTIONS.to_string()),
        (Direction::Forward, "forth", format!("{first} \u{2192} {second}")),
        (Direction::Back, "back", format!("{second} \u{2192} {first}")),
    ];
    html! {
        <>
            if let Some(why) = refusal(Kind::Cut) { <p class="quiet">{ why }</p> } else { <div class="actions">
                if cut == Cut::None {
                    { act("cut", all::CUT.to_string(), onact, Action::CutBoth { a, b }) }
                } else {
                    { act("mend", all::HEAL.to_string(), onact, Action::MendBoth { a, b }) }
                }
                { cut_direction_button("cut-forth", a, b) }
                { cut_direction_button("cut-back", b, a) }
            </div> }
            if refusal(Kind::Settings).is_none() {
            <h3 class="part">{ texts::MESSAGES_SENT_HERE.now() }</h3>
            <fieldset class="choice ways">
                <legend class="unseen">{ texts::DIRECTION.now() }</legend>
                { for choices.into_iter().map(|(choice, name, label)| {
                    let chosen = way.clone();
                    html! {
                        <label>
                            <input type="radio" name="way" data-way={name} checked={*way == choice}
                                   onchange={move |_: Event| chosen.set(choice)} />
                            <span>{ label }</span>
                        </label>
                    }
                }) }
            </fieldset>
            if *way == Direction::Both && card.forward != card.back {
                <p class="quiet" data-differ="">{ texts::DIRECTIONS_DIFFER.now() }</p>
            }
            <LinkSettingsForm scope="link" settings={if *way == Direction::Back { card.back } else { card.forward }} onchange={set} />
            }
        </>
    }
}

#[derive(Properties, PartialEq)]
pub struct LinkSettingsProps {
    /// `link` for the settings of one link, `all` for those of all links. Determines the `data-command`
    /// attributes of the sliders.
    pub scope: &'static str,
    pub settings: LinkSettings,
    pub onchange: Callback<LinkSettings>,
}

/// The highest latency that can be set, in milliseconds.
const LATENCY_MAX_MILLIS: u32 = 300;

/// Sliders for the latency, jitter, loss and duplication of messages, on one link or on all links.
#[component]
pub fn LinkSettingsForm(props: &LinkSettingsProps) -> Html {
    let settings = props.settings;
    let set = |change: fn(&mut LinkSettings, u32)| {
        props.onchange.reform(move |value| {
            let mut changed = settings;
            change(&mut changed, value);
            changed
        })
    };
    let [latency, jitter, loss, duplication] = match props.scope {
        "link" => ["link-latency", "link-jitter", "link-loss", "link-duplication"],
        _ => ["latency", "jitter", "loss", "duplication"],
    };
    html! {
        <div class="sliders">
            <Slider name={latency} label={texts::LINK_LATENCY.now()} unit="ms" value={millis(settings.latency)} max={LATENCY_MAX_MILLIS}
                  onchange={set(|settings, value| {
                      settings.latency = Micros::from_millis(u64::from(value));
                      settings.jitter = settings.jitter.min(settings.latency);
                  })} />
            <Slider name={jitter} label={texts::WRITE_JITTER.now()} unit="ms" value={millis(settings.jitter)} max={millis(settings.latency)}
                  onchange={set(|settings, value| settings.jitter = Micros::from_millis(u64::from(value)).min(settings.latency))} />
            <Slider name={loss} label={texts::LOST.now()} unit="%" value={settings.loss_per_million / 10_000} max={100}
                  onchange={set(|settings, value| settings.loss_per_million = value * 10_000)} />
            <Slider name={duplication} label={texts::DUPLICATED.now()} unit="%" value={settings.duplicate_per_million / 10_000}
                  max={100} onchange={set(|settings, value| settings.duplicate_per_million = value * 10_000)} />
        </div>
    }
}

/// Returns a duration in milliseconds, rounded down.
pub fn millis(span: Micros) -> u32 {
    u32::try_from(span.0 / 1_000).unwrap_or(u32::MAX)
}
