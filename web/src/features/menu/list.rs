//! The menu: the most used commands, with their keyboard shortcuts. The search has all others.

use crate::features::menu::texts;
use crate::features::page::AddressOf;
use crate::ui::dialogs::Dialog;
use crate::ui::icons::Icon;
use crate::ui::keys::target;
use crate::ui::link::on_plain_click;
use crate::ui::translation::translatable;
use crate::ui::widgets::{element_of, focus, focused_among};
use raft_lab::command::{Command, Entry, Facts, key_name};
use raft_lab::modes::presentation::Section;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, KeyboardEvent};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct MenuProps {
    /// True if the header has no room for the links to the sections. The menu then contains them.
    pub lists_sections: bool,
    /// True in the opening, which hides the legend's own button.
    pub lists_legend: bool,
    /// The state that determines which commands are available.
    pub facts: Facts,
    pub address_of: AddressOf,
    /// Called with the chosen command. The callback must close the menu before it runs the command.
    pub onchoose: Callback<Command>,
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
    &[Command::Settings, Command::Theme, Command::Language],
    &[
        Command::Summary,
        Command::Spacetime,
        Command::Slides,
        Command::Glossary,
    ],
];

#[component]
pub fn Menu(props: &MenuProps) -> Html {
    let menu = use_node_ref();
    let typed = use_mut_ref(|| (0.0, String::new()));
    let onkeydown = {
        let (menu, typed) = (menu.clone(), typed.clone());
        Callback::from(move |event: KeyboardEvent| {
            let Some(menu) = menu.cast::<Element>() else {
                return;
            };
            if move_focus(&menu, &event, &mut typed.borrow_mut()) {
                event.prevent_default();
                event.stop_propagation();
            } else if let Some(link) =
                target(&event).filter(|item| event.key() == " " && item.local_name() == "a")
            {
                // Space chooses any item of a menu, but browsers do that only for buttons.
                event.prevent_default();
                event.stop_propagation();
                link.unchecked_ref::<HtmlElement>().click();
            }
        })
    };
    let mut first = true;
    let mut item = |entry: &'static Entry| {
        let refused = entry.command.refusal(&props.facts).is_some();
        let available = !refused && entry.command.possible(&props.facts);
        let disabled_reason = entry.command.disabled_reason(&props.facts);
        let title = disabled_reason.unwrap_or_else(|| entry.help().to_string());
        let onclick = {
            let onchoose = props.onchoose.clone();
            Callback::from(move |_: MouseEvent| {
                if available {
                    onchoose.emit(entry.command);
                }
            })
        };
        let section =
            (Section::ALL.into_iter()).find(|section| Command::for_section(*section) == entry.command);
        let href = section.map(|section| props.address_of.emit(section.into()));
        let (tag, kind, onclick) = match href {
            Some(_) => ("a", None, on_plain_click(onclick)),
            None => ("button", Some("button"), onclick),
        };
        let here = std::mem::take(&mut first);
        let key = entry.keys.first().map(|key| key_name(key));
        html! {
            <@{tag} type={kind} {href} role="menuitem" class="menu-item" key={entry.name} data-item={entry.name} {title}
                    tabindex={if here { "0" } else { "-1" }} autofocus={here} {onclick}
                    aria-disabled={(!available).then_some("true")}>
                <span>{ entry.label().now() }</span>
                { for key.map(|key| html! { <kbd>{ key }</kbd> }) }
            </@>
        }
    };
    let sections = Section::ALL.map(Command::for_section);
    let sections = (props.lists_sections && !props.facts.real.live).then_some(sections.as_slice());
    let fits = |command: &&Command| props.facts.real.refusal(**command).is_none();
    let groups = sections.into_iter().chain(COMMON_COMMANDS);
    let groups = groups.chain(props.lists_legend.then_some(&[Command::Legend][..]));
    let groups = groups.filter(|commands| commands.iter().any(|command| fits(&command)));
    let group = |commands: &[Command]| {
        html! {
            <div class="menu-group" role="group">
                { for commands.iter().filter(fits).map(|command| item(command.entry())) }
            </div>
        }
    };
    html! {
        <Dialog name="menu" title={texts::MENU.now()} onclose={props.onclose.clone()}>
            <div ref={menu} class="menu" role="menu" aria-label={texts::MENU.now()} {onkeydown}>
                { for groups.map(group) }
                <div class="menu-group" role="group">
                    <a role="menuitem" class="menu-item" data-item="paper" tabindex="-1" href={PAPER} target="_blank" rel="noopener">
                        <span>{ texts::PAPER.now() }</span>
                    </a>
                    if let Some(source) = SOURCE {
                        <a role="menuitem" class="menu-item" data-item="source" tabindex="-1" href={source} target="_blank" rel="noopener">
                            <span>{ texts::SOURCE.now() }</span>
                        </a>
                    }
                </div>
            </div>
        </Dialog>
    }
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
    translatable(html! {
        <button type="button" class="button bare" data-command={Command::Menu.name()} aria-haspopup="menu"
                aria-expanded={if props.open { "true" } else { "false" }} {onclick}
                aria-label={Command::Menu.label().now()} title={Command::Menu.entry().help().now()}>
            { Icon::More.html() }
        </button>
    })
}

#[derive(Properties, PartialEq)]
pub struct MenuButtonProps {
    pub open: bool,
    pub oncommand: Callback<Command>,
}
