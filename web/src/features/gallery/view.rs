//! Views of Break Raft: the list of cards, and the dialog that explains the rule of one card.

use crate::features::gallery::drawing::drawing;
use crate::features::gallery::made::{made, use_pictures};
use crate::features::gallery::picture::Picture;
use crate::features::gallery::texts as words;
use crate::features::invariants::content::InvariantsView;
use crate::features::search::task::{SearchMsg, SearchTask};
use crate::i18n::{self, Text};
use crate::ui::cards_page::CardsPage;
use crate::ui::dialogs::Dialog;
use raft_lab::Lab;
use raft_lab::command::Command;
use raft_lab::format::with_capital;
use raft_lab::modes::card::{Card, DisabledRule};
use raft_lab::visit::Cards;
use raft_sim::goal::Goal;
use raft_sim::{EventId, Invariant, Recording};
use raftarium_finder::SearchRequest;
use std::rc::Rc;
use yew::prelude::*;

/// A button or card that was pressed in the gallery.
#[derive(Clone, Debug)]
pub enum GalleryAction {
    ShowAll,
    /// Load the cards again.
    Fetch,
    /// Open a card at its first step.
    Begin(Rc<Card>),
    /// Compare the run of a card with correct Raft, in the lab.
    Compare(Rc<Card>),
}

#[derive(Properties, PartialEq)]
pub struct GalleryProps {
    pub cache: Cards,
    /// A link above the cards.
    pub invitation: Html,
    pub onpress: Callback<GalleryAction>,
    pub onclose: Callback<()>,
}

/// Page with all cards.
#[component]
pub fn Gallery(props: &GalleryProps) -> Html {
    let cards = match &props.cache {
        Cards::Loaded(cards) => cards.clone(),
        _ => Vec::new(),
    };
    let names = cards.iter().map(|card| card.name.clone()).collect();
    let onpress = &props.onpress;
    let body = match &props.cache {
        Cards::Empty | Cards::Loading => {
            html! { <p role="status">{ words::LOADING.now() }</p> }
        }
        Cards::Failed => html! {
            <div role="alert">
                <p>{ words::NOT_LOADED.now() }</p>
                <button type="button" class="button" data-command="gallery-again"
                        onclick={onpress.reform(|_: MouseEvent| GalleryAction::Fetch)}>{ words::TRY_AGAIN.now() }</button>
            </div>
        },
        Cards::Loaded(cards) => {
            html! { <ol class="cards">{ for cards.iter().map(|card| card_view(card, onpress)) }</ol> }
        }
    };
    use_pictures(names, move |at| Picture::of(cards.get(at)?));
    html! {
        <CardsPage name="gallery" title={Command::Gallery.label().now()} says={words::GALLERY_HELP.now()}
                   onclose={props.onclose.clone()}>
            { props.invitation.clone() }
            { body }
        </CardsPage>
    }
}

/// A card in the list: picture, title, question and source of the rule. None of them answers the bet.
fn card_view(card: &Rc<Card>, onpress: &Callback<GalleryAction>) -> Html {
    let (shared, picture) = (Rc::clone(card), made(&card.name));
    let onclick = onpress.reform(move |_: MouseEvent| GalleryAction::Begin(Rc::clone(&shared)));
    html! {
        <li key={card.name.clone()}>
            <button type="button" class="run-card" data-card={card.name.clone()} {onclick}>
                { drawing(picture.as_deref()) }
                <b>{ card.chapter.title.plain(i18n::language()) }</b>
                <span class="run-says">{ card.chapter.summary.plain(i18n::language()) }</span>
                <span class="run-foot">
                    <span class="run-source">{ i18n::section(card.off.section()) }</span>
                    <span class="run-go">{ i18n::WATCH.now() }</span>
                </span>
            </button>
        </li>
    }
}

#[derive(Properties, PartialEq)]
pub struct CardProps {
    pub card: Rc<Card>,
    pub onpress: Callback<GalleryAction>,
    /// Called with a run that the search found and the event at which it violates an invariant.
    pub onopen: Callback<(Recording, EventId)>,
    pub onclose: Callback<()>,
}

pub enum CardMsg {
    Begin,
    Cancel,
    /// Show the run that was found.
    Open,
    SearchTask(SearchMsg),
}

impl From<SearchMsg> for CardMsg {
    fn from(msg: SearchMsg) -> Self {
        Self::SearchTask(msg)
    }
}

/// A single card, with a search for a run that violates an invariant because the card's rule is disabled.
/// Closing the card ends the search.
pub struct CardDialog {
    task: SearchTask,
}

impl Component for CardDialog {
    type Message = CardMsg;
    type Properties = CardProps;

    fn create(ctx: &Context<Self>) -> Self {
        let rule = match ctx.props().card.off {
            DisabledRule::Rule(rule) => rule.name,
            _ => "",
        };
        Self {
            task: SearchTask::new(SearchRequest {
                goal: Goal::AnyLaw.to_string(),
                rule: rule.to_owned(),
                first: "0".to_owned(),
            }),
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: CardMsg) -> bool {
        match msg {
            CardMsg::Begin => self.task.begin(ctx),
            CardMsg::Cancel => self.task.stop(),
            CardMsg::Open => {
                let found = self.task.found();
                found.into_iter().for_each(|found| ctx.props().onopen.emit(found));
                return false;
            }
            CardMsg::SearchTask(msg) => return self.task.handle(msg),
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let (link, card) = (ctx.link(), &props.card);
        let (found, running) = (self.task.has_found(), self.task.running());
        let is_searchable = card.no_search_reason.is_none();
        let (shared, compared) = (Rc::clone(card), Rc::clone(card));
        let invariants = invariants(card);
        let button = |name: &'static str, label: Text, strong: bool, onclick: Callback<MouseEvent>| {
            html! { <button type="button" class={classes!("button", strong.then_some("strong"))} data-command={name} {onclick}>{ label.now() }</button> }
        };
        html! {
            <Dialog name="card" title={card.chapter.title.plain(i18n::language())} onclose={props.onclose.clone()}>
                <dl class="gallery-says" data-shown-card={card.name.clone()}>
                    <dt>{ if card.off == DisabledRule::PreVote { words::THE_EXTENSION } else { words::THE_RULE }.now() }</dt>
                    <dd>{ with_capital(card.off.says(i18n::language())) }{ " (" }{ i18n::section(card.off.section()) }{ ")." }</dd>
                    <dt>{ words::RULE_PURPOSE.now() }</dt>
                    <dd>{ card.why.written(i18n::language()) }</dd>
                    <dt>{ words::INVARIANTS_AT_RISK.now() }</dt>
                    <dd>{ invariants.join(", ") }{ "." }</dd>
                </dl>
                { for card.no_search_reason.as_ref().map(|why| html! { <p class="quiet" data-no-search="">{ why.written(i18n::language()) }</p> }) }
                if is_searchable { { self.task.view() } }
                <div class="actions">
                    if found { { button("card-open", i18n::OPEN_FOUND_RUN, true, link.callback(|_| CardMsg::Open)) } }
                    if running {
                        { button("card-cancel", i18n::CANCEL, false, link.callback(|_| CardMsg::Cancel)) }
                    } else if is_searchable {
                        { button("card-find", if found { i18n::FIND_ANOTHER } else { words::FIND_A_RUN }, !found,
                                 link.callback(|_| CardMsg::Begin)) }
                    }
                    { button("card-kept", words::WATCH_RUN, !is_searchable,
                             props.onpress.reform(move |_| GalleryAction::Begin(Rc::clone(&shared)))) }
                    { button("card-compare", words::COMPARE_WITH_RAFT, false,
                             props.onpress.reform(move |_| GalleryAction::Compare(Rc::clone(&compared)))) }
                    { button("card-all", words::ALL_CARDS, false, props.onpress.reform(|_| GalleryAction::ShowAll)) }
                </div>
            </Dialog>
        }
    }
}

/// Names the invariants that can be violated without the card's rule, the card's own first.
fn invariants(card: &Card) -> Vec<&'static str> {
    let possible: &[Invariant] = match card.off {
        DisabledRule::Rule(rule) => rule.laws,
        DisabledRule::KeepDisk => &[Invariant::LeaderCompleteness, Invariant::ElectionSafety],
        _ => return vec![words::NO_INVARIANT.now()],
    };
    let others = possible
        .iter()
        .copied()
        .filter(|other| Some(*other) != card.breaks);
    card.breaks
        .into_iter()
        .chain(others)
        .map(i18n::invariant_name)
        .collect()
}

/// The line above the stage that names the card's invariant, once the run has violated it. It waits until the
/// bet is decided, because it would give the answer away.
pub fn violation_line(lab: &Lab, invariants: &InvariantsView) -> Option<Html> {
    let invariant = lab
        .modes()
        .card()
        .filter(|open| !open.has_open_bet())?
        .card()
        .breaks?;
    let mut rows = invariants.rows.iter();
    rows.any(|row| row.invariant == invariant && row.is_broken())
        .then(|| {
            let text = words::broken(i18n::invariant_name(invariant));
            html! { <p class="rule-off" data-card-breaks={invariant.name()}>{ text }</p> }
        })
}
