//! Header of the page: the name, the navigation, the command palette, Share and the menu.

use crate::features::command_button::CommandButton;
use crate::features::menu::list::MenuButton;
use crate::features::menu::texts;
use crate::features::opening;
use crate::features::page::AddressOf;
use crate::i18n;
use crate::ui::icons::{Icon, mark};
use crate::ui::link::on_plain_click;
use crate::ui::translation::translatable;
use raft_lab::command::{Command, Facts};
use raft_lab::modes::place::Place;
use raft_lab::modes::presentation::Section;
use raft_lab::visit::Visit;
use raft_narration::conditions::texts::variant as variant_name;
use yew::prelude::*;

/// Returns the title of the browser's tab.
pub fn title(visit: &Visit) -> String {
    let modes = visit.lab.modes();
    let of_chapter = modes.chapter().map(|open| &open.guide().chapter().title);
    let of_challenge = modes.challenge().map(|game| &game.challenge().title);
    let subject = match (of_chapter.or(of_challenge), visit.section()) {
        (Some(title), _) if visit.layout.full_page.is_none() => title.plain(i18n::language()),
        (_, Section::Lab) => return i18n::TITLE.to_owned(),
        (_, section) => Command::for_section(section).label().to_string(),
    };
    format!("{subject} \u{2013} {}", i18n::NAME)
}

#[derive(Properties, PartialEq)]
pub struct HeaderProps {
    /// `true` for the phone layout.
    pub compact: bool,
    /// `false` if the window has no room for the links to the sections.
    pub has_sections: bool,
    pub menu: bool,
    pub seed: u64,
    /// The state that decides which commands are available.
    pub facts: Facts,
    /// `None` in the opening.
    pub section: Option<Section>,
    /// The opening has nothing to share before its first fault.
    pub hides_share: bool,
    /// `true` on a phone, which has no tabs for the legend's button to stand beside.
    pub has_legend: bool,
    pub address_of: AddressOf,
    pub onsection: Callback<Section>,
    pub oncommand: Callback<Command>,
}

#[component]
pub fn Header(props: &HeaderProps) -> Html {
    translatable(html! {
        <header class="top">
            <h1 class="name" translate="no">
                if props.section.is_none() || props.facts.real.live { { mark() }{ i18n::NAME } } else {
                    <a href={props.address_of.emit(Place::Opening.into())} data-command="opening" title={opening::texts::TO_OPENING.now()}>{ mark() }{ i18n::NAME }</a>
                }
            </h1>
            if let Some(variant) = props.facts.noteworthy_variant.filter(|_| props.section.is_some() && !props.facts.real.replays) {
                <p class="variant" data-variant={variant.name()}>{ variant_name(variant).now() }</p>
            }
            if props.has_sections && !props.facts.real.live { { sections(props) } }
            // The seed, for screen readers only: the settings show it to everyone else. The replay of a real
            // cluster has no seed.
            if !props.facts.real.replays {
                <p class="unseen">{ i18n::SEED }{ " " }<code data-seed="">{ format!("{:x}", props.seed) }</code></p>
            }
            <div class="top-right">
                if props.has_legend {
                    <CommandButton command={Command::Legend} icon={Some(Icon::Legend)} icon_only=true class="quiet-button" facts={props.facts} onclick={props.oncommand.clone()} />
                }
                <CommandButton command={Command::Palette} icon={Some(Icon::Search)} icon_only={props.compact} label={(!props.compact).then(|| AttrValue::from(texts::SEARCH.now()))}
                               class="quiet-button" facts={props.facts} onclick={props.oncommand.clone()} />
                <CommandButton command={Command::Share} icon={props.compact.then_some(Icon::Share)} icon_only={props.compact}
                               class={classes!("share", props.hides_share.then_some("idle"), props.compact.then_some("quiet-button"))}
                               facts={props.facts} onclick={props.oncommand.clone()} />
                <MenuButton open={props.menu} oncommand={props.oncommand.clone()} />
            </div>
        </header>
    })
}

/// The navigation between the main parts of the page.
fn sections(props: &HeaderProps) -> Html {
    let link = |section: Section| {
        let command = Command::for_section(section);
        html! {
            <a class="button quiet-button" href={props.address_of.emit(section.into())} data-place={command.name()}
               aria-current={(props.section == Some(section)).then_some("page")}
               onclick={on_plain_click(props.onsection.reform(move |_| section))}>{ command.label().now() }</a>
        }
    };
    html! { <nav class="places" aria-label={texts::SECTIONS.now()}>{ for Section::ALL.map(link) }</nav> }
}
