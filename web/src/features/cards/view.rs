//! Views of Break Raft: the list of cards, and the line on the stage of one.

use crate::features::cards::drawing::drawing;
use crate::features::cards::made::{made, use_pictures};
use crate::features::cards::picture::Picture;
use crate::features::cards::texts as words;
use crate::features::invariants::content::InvariantsView;
use crate::features::page::AddressOf;
use crate::i18n;
use crate::ui::cards_page::CardsPage;
use crate::ui::link::on_plain_click;
use raft_lab::Lab;
use raft_lab::command::Command;
use raft_lab::modes::card::Card;
use raft_lab::modes::place::{Place, Step};
use raft_lab::visit::Cards;
use std::rc::Rc;
use yew::prelude::*;

/// A button or card that was pressed in Break Raft.
#[derive(Clone, Debug)]
pub enum CardsAction {
    /// Load the cards again.
    Fetch,
    /// Open a card at its first step.
    Begin(Rc<Card>),
}

#[derive(Properties, PartialEq)]
pub struct CardListProps {
    pub cache: Cards,
    /// A link above the cards.
    pub invitation: Html,
    pub address_of: AddressOf,
    pub onpress: Callback<CardsAction>,
    pub onclose: Callback<()>,
}

/// Page with all cards.
#[component]
pub fn CardList(props: &CardListProps) -> Html {
    let cards = match &props.cache {
        Cards::Loaded(cards) => cards.clone(),
        _ => Vec::new(),
    };
    let names = cards.iter().map(|card| card.name.clone()).collect();
    let onpress = &props.onpress;
    let body = match &props.cache {
        Cards::Loaded(cards) => {
            let group = |cards: &[Rc<Card>]| {
                html! { <>
                    <h3 class="cards-topic">{ cards[0].topic.as_ref().map(|topic| topic.plain(i18n::language())) }</h3>
                    <ol class="cards">{ for cards.iter().map(|card| card_view(card, made(&card.name).as_deref(), &props.address_of, onpress)) }</ol>
                </> }
            };
            cards
                .chunk_by(|_, next| next.topic.is_none())
                .map(group)
                .collect()
        }
        absent => without_cards(absent, onpress),
    };
    use_pictures(names, move |at| Picture::of(cards.get(at)?));
    html! {
        <CardsPage name="gallery" title={Command::Cards.label().now()} says={words::CARDS_HELP.now()}
                   onclose={props.onclose.clone()}>
            { props.invitation.clone() }
            { body }
        </CardsPage>
    }
}

/// Says that the cards are loading, or offers to load them again.
pub(super) fn without_cards(cards: &Cards, onpress: &Callback<CardsAction>) -> Html {
    html! {
        if matches!(cards, Cards::Failed) {
            <div role="alert">
                <p>{ words::NOT_LOADED.now() }</p>
                <button type="button" class="button" data-command="cards-again"
                        onclick={onpress.reform(|_: MouseEvent| CardsAction::Fetch)}>{ words::TRY_AGAIN.now() }</button>
            </div>
        } else {
            <p role="status">{ words::LOADING.now() }</p>
        }
    }
}

pub(super) fn place_of(card: &Card) -> Place {
    Place::Card(Step {
        lesson: card.name.clone(),
        stop: None,
    })
}

/// A card in the list: picture, title, question and source of the rule. None of them answers the bet.
pub(super) fn card_view(
    card: &Rc<Card>,
    picture: Option<&Picture>,
    address_of: &AddressOf,
    onpress: &Callback<CardsAction>,
) -> Html {
    let shared = Rc::clone(card);
    let onclick = on_plain_click(onpress.reform(move |_| CardsAction::Begin(Rc::clone(&shared))));
    html! {
        <li key={card.name.clone()}>
            <a class="run-card" href={address_of.emit(place_of(card).into())} data-card={card.name.clone()} {onclick}>
                { drawing(picture) }
                <b>{ card.chapter.title.plain(i18n::language()) }</b>
                <span class="run-says">{ card.chapter.summary.plain(i18n::language()) }</span>
                <span class="run-foot">
                    <span class="run-source">{ i18n::section(card.off.section()) }</span>
                    <span class="run-go">{ i18n::WATCH.now() }</span>
                </span>
            </a>
        </li>
    }
}

/// The line on the stage that names the card's invariant, once the run has violated it. It waits until the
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
