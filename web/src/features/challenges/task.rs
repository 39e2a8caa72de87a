//! The panel with the task of the open challenge.

use crate::features::challenges::texts;
use crate::features::command_button::command_button;
use crate::features::page::Page;
use crate::features::tour::caption::rich_text;
use crate::features::tour::texts as tour_texts;
use crate::features::tour::view::{Press, button};
use crate::i18n::language;
use crate::ui::translation::translatable;
use raft_lab::command::Command;
use raft_lab::modes::challenge::name_of;

use raft_lab::modes::presentation::Section;
use raft_lab::texts as lab_texts;
use raft_lessons::Kind;
use web_sys::Element;
use yew::prelude::*;

/// Moves that have no gesture on the stage.
const MEMBER_COMMANDS: [Command; 2] = [Command::AddSpareNode, Command::ChangeMembers];

pub fn view(page: &Page, onpress: &Callback<Press>) -> Html {
    let Some(game) = page.lab.modes().challenge() else {
        return Html::default();
    };
    let (referee, challenge, run) = (game.referee(), game.challenge(), page.lab.run());
    let is_solved = game.is_solved();
    let learned = challenge.learned.as_ref().filter(|_| is_solved);
    let is_playing = !is_solved && !game.is_demo();
    let allowed = challenge.allowed.iter().map(|kind| match kind {
        Kind::Cut => format!("{} ({})", lab_texts::kind(*kind), texts::CUT_COST_NOTE),
        Kind::Settings => format!("{} ({})", lab_texts::kind(*kind), texts::SETTINGS_NOTE),
        _ => lab_texts::kind(*kind).to_owned(),
    });
    let items: Vec<Html> = if is_playing {
        challenge
            .hints
            .iter()
            .take(game.hints())
            .map(|hint| rich_text(hint, onpress))
            .collect()
    } else {
        game.moves(run)
            .iter()
            .map(|made| texts::with_cost(name_of(made), challenge.cost(&made.action)).into())
            .collect()
    };
    html! {
        <div class="task" data-lists-moves={(!is_playing).then_some("")}>
            <p class="course-caption" data-caption="" aria-live="polite">
                if learned.is_none() { <b>{ challenge.title.plain(language()) }{ ": " }</b> }
                { rich_text(learned.unwrap_or(&challenge.task), onpress) }
            </p>
            <p class="quiet">
                <b>{ texts::moves(referee.moves(run), challenge.par) }{ ". " }</b>
                if is_playing { { texts::rules(&allowed.collect::<Vec<_>>().join(", ")) } }
            </p>
            <Steps {items} follows_end={!is_solved} />
            if is_playing && game.hints() > 0 && run.place() > referee.begins() {
                <p class="quiet">{ texts::HINTS_NOTE.now() }</p>
            }
            <div class="task-buttons">
                if is_playing && !page.embedded && challenge.allowed.contains(&Kind::Members) {
                    { for MEMBER_COMMANDS.map(|command| command_button(page, command, "")) }
                }
                if is_playing && page.is_framed && !page.layout.slides && challenge.allowed.contains(&Kind::Cut) {
                    { command_button(page, Command::Partition, "") }
                    if page.facts.cut { { command_button(page, Command::HealAll, "") } }
                }
                { button("course-again", tour_texts::AGAIN, "quiet-button", Press::TryAgain, onpress) }
                if !page.embedded {
                    { button("course-challenges", Command::Challenges.label(), "quiet-button", Press::Section(Section::Challenge), onpress) }
                    { command_button(page, Command::OpenInLab, "quiet-button") }
                }
            </div>
        </div>
    }
}

/// Renders the latest hint, for a panel that takes the place of the task.
pub fn latest_hint(page: &Page, onpress: &Callback<Press>) -> Html {
    let game = page.lab.modes().challenge().filter(|game| !game.is_solved());
    let hint = game.and_then(|game| game.challenge().hints.iter().take(game.hints()).next_back());
    html! { if let Some(hint) = hint { <p class="quiet" data-hint-of-task="">{ rich_text(hint, onpress) }</p> } }
}

#[derive(Properties, PartialEq)]
struct StepsProps {
    items: Vec<Html>,
    /// Whether the panel scrolls to the last item, or else to its top.
    follows_end: bool,
}

/// The hints or the moves.
#[component]
fn Steps(props: &StepsProps) -> Html {
    let list = use_node_ref();
    let followed = if props.follows_end { props.items.len() } else { 0 };
    use_effect_with((followed, list.clone()), |(followed, list)| {
        // `scrollIntoView` would also scroll the page, and the nodes out of sight.
        if let Some(list) = list.cast::<Element>()
            && let Ok(Some(panel)) = list.closest(".scroll")
        {
            let below = list
                .parent_element()
                .and_then(|task| task.last_element_child())
                .map_or(0, |buttons| buttons.client_height());
            let end = panel.scroll_height() - panel.client_height() - below;
            panel.set_scroll_top(if *followed == 0 { 0 } else { end });
        }
    });
    translatable(html! {
        <ol class="task-steps" ref={list} aria-live="polite">{ for props.items.iter().map(|item| html! { <li>{ item.clone() }</li> }) }</ol>
    })
}
