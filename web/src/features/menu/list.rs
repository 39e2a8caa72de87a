//! The menu: the most used commands, or all commands, in groups and with their keyboard shortcuts.

use crate::features::menu::texts;
use crate::i18n;
use crate::ui::dialogs::Dialog;
use crate::ui::icons::Icon;
use crate::ui::widgets::{element_of, focus, focused_among};
use raft_lab::command::{Command, Entry, Facts, Group, key_name};
use raft_lab::modes::presentation::Section;
use raft_sim::Settings;
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct MenuProps {
    /// True if the header has no room for the links to the sections. The menu then contains them.
    pub compact: bool,
    pub seed: u64,
    /// The state that determines which commands are available.
    pub facts: Facts,
    /// Called with the chosen command. The callback must close the menu before it runs the command.
    pub onchoose: Callback<Command>,
    /// Called with the new number of nodes.
    pub onsize: Callback<u32>,
    pub onclose: Callback<()>,
}

/// The user can type the first letters of a menu item to focus it. After a pause longer than this, the next
/// letter starts a new search.
const TYPEAHEAD_MILLIS: f64 = 700.0;
const PAPER: &str = "https://raft.github.io/raft.pdf";
/// The address of the repository, which the release workflow knows.
const SOURCE: Option<&str> = option_env!("RAFTARIUM_SOURCE");
/// The most used commands, in groups.
const COMMON_COMMANDS: [&[Command]; 3] = [
    &[Command::StartFresh, Command::RecentRuns, Command::Open],
    &[
        Command::Summary,
        Command::Spacetime,
        Command::Settings,
        Command::Theme,
        Command::Language,
        Command::Slides,
    ],
    &[Command::Glossary, Command::Legend, Command::Keys],
];

#[component]
pub fn Menu(props: &MenuProps) -> Html {
    let menu = use_node_ref();
    let typed = use_mut_ref(|| (0.0, String::new()));
    // True if all commands are shown, not only the most used ones.
    let all = use_state_eq(|| false);
    let onkeydown = {
        let (menu, typed) = (menu.clone(), typed.clone());
        Callback::from(move |event: KeyboardEvent| {
            let Some(menu) = menu.cast::<Element>() else {
                return;
            };
            if move_focus(&menu, &event, &mut typed.borrow_mut()) {
                event.prevent_default();
                event.stop_propagation();
            }
        })
    };
    {
        let menu = menu.clone();
        // A click on "All commands" removes that item, which had the focus, so focus the first command.
        use_effect_with(*all, move |all| {
            let menu = menu.cast::<Element>().filter(|_| *all);
            let first = menu.and_then(|menu| menu.query_selector("[role=menuitem]").ok().flatten());
            if let Some(first) = first {
                focus(&first);
            }
        });
    }
    let mut first = true;
    let mut item = |entry: &'static Entry| {
        let refused = entry.command.refusal(&props.facts).is_some();
        let available = !refused && entry.command.possible(&props.facts);
        let disabled_reason = entry.command.disabled_reason(&props.facts);
        let title = disabled_reason.unwrap_or_else(|| entry.help().to_string());
        let onclick = {
            let onchoose = props.onchoose.clone();
            move |_: MouseEvent| {
                if available {
                    onchoose.emit(entry.command);
                }
            }
        };
        let here = std::mem::take(&mut first);
        let key = entry.keys.first().map(|key| key_name(key));
        html! {
            <button type="button" role="menuitem" class="menu-item" key={entry.name} data-item={entry.name} {title}
                    tabindex={if here { "0" } else { "-1" }} autofocus={here} {onclick}
                    aria-disabled={(!available).then_some("true")}>
                <span>{ entry.label().now() }</span>
                { for key.map(|key| html! { <kbd>{ key }</kbd> }) }
            </button>
        }
    };
    let groups = if *all {
        let group = |group: Group| {
            html! {
                <div class="menu-group" role="group" aria-label={group.title().now()}>
                    <span class="menu-title" aria-hidden="true">{ group.title().now() }</span>
                    { for group.entries().filter(|entry| listed(entry.command)).map(&mut item) }
                </div>
            }
        };
        Group::ALL.into_iter().map(group).collect::<Html>()
    } else {
        let sections = Section::ALL.map(Command::for_section);
        let sections = (props.compact && !props.facts.real.live).then_some(sections.as_slice());
        let fits = |command: &&Command| props.facts.real.refusal(**command).is_none();
        let groups = sections.into_iter().chain(COMMON_COMMANDS);
        let groups = groups.filter(|commands| commands.iter().any(|command| fits(&command)));
        let group = |commands: &[Command]| {
            html! {
                <div class="menu-group" role="group">
                    { for commands.iter().filter(fits).map(|command| item(command.entry())) }
                </div>
            }
        };
        groups.map(group).collect::<Html>()
    };
    let onall = {
        let all = all.clone();
        move |_: MouseEvent| all.set(true)
    };
    let cluster = html! {
        if !props.facts.real.replays {
            <p class="quiet">{ texts::ANOTHER_RUN.now() }</p>
            <div class="menu-cluster">
                <Size nodes={props.facts.nodes} onsize={props.onsize.clone()} />
                <p class="quiet">{ i18n::SEED }{ " " }<code>{ format!("{:x}", props.seed) }</code></p>
            </div>
        }
    };
    html! {
        <Dialog name="menu" title={texts::MENU.now()} onclose={props.onclose.clone()}>
            if !props.compact { { cluster.clone() } }
            <div ref={menu} class="menu" role="menu" aria-label={texts::MENU.now()} data-all={all.then_some("true")} {onkeydown}>
                { groups }
                if !*all {
                    <div class="menu-group" role="group">
                        <a role="menuitem" class="menu-item" data-item="paper" tabindex="-1" href={PAPER} target="_blank" rel="noopener">
                            <span>{ texts::PAPER.now() }</span>
                        </a>
                        if let Some(source) = SOURCE {
                            <a role="menuitem" class="menu-item" data-item="source" tabindex="-1" href={source} target="_blank" rel="noopener">
                                <span>{ texts::SOURCE.now() }</span>
                            </a>
                        }
                        <button type="button" role="menuitem" class="menu-item" data-item="all-commands" tabindex="-1" onclick={onall}>
                            <span>{ texts::ALL_COMMANDS.now() }</span>
                        </button>
                    </div>
                }
            </div>
            // On a phone, the places come first.
            if props.compact { { cluster } }
        </Dialog>
    }
}

#[derive(Properties, PartialEq)]
struct SizeProps {
    nodes: u32,
    onsize: Callback<u32>,
}

/// The number of nodes, with buttons to change it.
#[component]
fn Size(props: &SizeProps) -> Html {
    let nodes = props.nodes;
    let to = |count: u32| props.onsize.reform(move |_: MouseEvent| count);
    html! {
        <div class="stepper" role="group" aria-label={i18n::NODES.now()} data-command="size" data-value={nodes.to_string()}>
            <button type="button" class="button bare" data-command="fewer-nodes" aria-label={i18n::FEWER.now()}
                    disabled={nodes <= 1} onclick={to(nodes.saturating_sub(1))}>{ Icon::Minus.html() }</button>
            <output>{ i18n::nodes(nodes) }</output>
            <button type="button" class="button bare" data-command="more-nodes" aria-label={i18n::MORE.now()}
                    disabled={nodes >= Settings::NODES_MAX} onclick={to(nodes + 1)}>{ Icon::Plus.html() }</button>
        </div>
    }
}

/// Returns true if the menu lists a command. It omits the commands that open and close the menu.
fn listed(command: Command) -> bool {
    !matches!(command, Command::Menu | Command::Escape)
}

/// Moves the focus in response to a key. Returns false if the menu does not use that key.
fn move_focus(menu: &Element, event: &KeyboardEvent, typed: &mut (f64, String)) -> bool {
    let (items, at) = focused_among(menu, "[role=menuitem]");
    let (Some(at), count) = (at, items.len()) else {
        return false;
    };
    if event.ctrl_key() || event.meta_key() || event.alt_key() {
        return false;
    }
    let group = |at: usize| items[at].parent_element();
    let key = event.key();
    let next = match key.as_str() {
        "ArrowDown" => (at + 1) % count,
        "ArrowUp" => (at + count - 1) % count,
        "Home" => 0,
        "End" => count - 1,
        // Move to the first command of the next or the previous group.
        "ArrowRight" => (at..count).find(|other| group(*other) != group(at)).unwrap_or(0),
        "ArrowLeft" => {
            let end = (0..at)
                .rfind(|other| group(*other) != group(at))
                .unwrap_or(count - 1);
            (0..=end).find(|other| group(*other) == group(end)).unwrap_or(end)
        }
        _ if key.chars().count() == 1 && (key != " " || !typed.1.is_empty()) => {
            let now = event.time_stamp();
            if now - typed.0 > TYPEAHEAD_MILLIS {
                typed.1.clear();
                if key == " " {
                    return false;
                }
            }
            typed.0 = now;
            typed.1.push_str(&key.to_ascii_lowercase());
            let starts_with_typed = |other: &usize| {
                let words = items[*other].text_content().unwrap_or_default();
                words.to_ascii_lowercase().starts_with(&typed.1)
            };
            // After the first letter, search from the next item. After more letters, search from the current
            // item, because it may still match.
            let from = at + usize::from(typed.1.len() == 1);
            let found = (from..count).chain(0..from.min(count)).find(starts_with_typed);
            found.unwrap_or(at)
        }
        _ => return false,
    };
    let _ = items[at].set_attribute("tabindex", "-1");
    let _ = items[next].set_attribute("tabindex", "0");
    focus(&items[next]);
    true
}

#[component]
pub fn MenuButton(props: &MenuButtonProps) -> Html {
    let onclick = props.oncommand.reform(|event: MouseEvent| {
        // The focus returns to this button when the menu closes, but only if a key opened the menu. After a
        // click, no element should have the focus, so that Space plays and pauses the run.
        if let Some(button) = element_of(&event).filter(|_| event.detail() == 0) {
            focus(&button);
        }
        Command::Menu
    });
    html! {
        <button type="button" class="button bare" data-command={Command::Menu.name()} aria-haspopup="menu"
                aria-expanded={if props.open { "true" } else { "false" }} {onclick}
                aria-label={Command::Menu.label().now()} title={Command::Menu.entry().help().now()}>
            { Icon::More.html() }
        </button>
    }
}

#[derive(Properties, PartialEq)]
pub struct MenuButtonProps {
    pub open: bool,
    pub oncommand: Callback<Command>,
}
