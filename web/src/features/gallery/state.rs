//! State of the gallery: loads the cards, shows them, and opens them.

use crate::browser::{address, gallery};
use crate::features::gallery::view::{self, CardDialog, GalleryAction, GalleryCache};
use crate::features::layout::Overlay;
use crate::features::page::Page;
use crate::features::request::{Reply, Request};
use crate::features::runs::Runs;
use raft_lab::Lab;
use raft_lab::modes::card::Card;
use raft_lab::modes::card::OpenCard;
use raft_sim::{EventId, Recording};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Debug)]
pub enum Msg {
    Press(GalleryAction),
    /// Text of the card file; `None` if loading failed.
    Fetched(Option<String>),
    /// Open a run that the search found for a card, and go to this event.
    Found(Box<Recording>, EventId),
}

pub struct Gallery {
    cache: GalleryCache,
    send: Callback<Msg>,
}

impl Gallery {
    pub fn new(send: Callback<Msg>) -> Self {
        Self {
            cache: GalleryCache::default(),
            send,
        }
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab, runs: &mut Runs, overlay: Option<&Overlay>) -> Reply {
        match msg {
            Msg::Fetched(text) => {
                let cards = text.and_then(|text| Card::parse_all(&text).ok());
                let cards = cards.map(|cards| cards.into_iter().map(Rc::new).collect());
                self.cache = cards.map_or(GalleryCache::Failed, GalleryCache::Loaded);
                if let Some(Overlay::Gallery(Some(name))) = overlay {
                    return address::without_history_entry(|| self.open_at_address(name, lab, runs));
                }
            }
            Msg::Found(recording, event) => {
                runs.take_over(lab);
                return Reply::from(Request::RevealStage).and(Request::OpenRun(recording, Some(event)));
            }
            Msg::Press(GalleryAction::Show(name)) => return self.show(name.as_deref(), lab, runs),
            Msg::Press(GalleryAction::Fetch) => self.fetch(),
            Msg::Press(GalleryAction::Begin(card)) => return begin(card, 0, lab, runs),
            Msg::Press(GalleryAction::Compare(card)) => {
                lab.compare_card(&card);
                runs.take_over(lab);
                return Request::RevealStage.into();
            }
        }
        Reply::RENDER
    }

    /// Shows one card, or all cards if `name` is `None`.
    pub fn show(&mut self, name: Option<&str>, lab: &mut Lab, runs: &mut Runs) -> Reply {
        let fragment = name.map_or_else(|| "gallery".to_owned(), |name| format!("gallery/{name}"));
        address::set_fragment(Some(&fragment));
        // If the card's run is already on the stage, its dialog stays open instead.
        let is_new = |name: &&str| lab.modes().card().is_none_or(|open| open.card().name != *name);
        let new_name = name.filter(is_new);
        self.open_dialog(name)
            .and(new_name.map_or(Reply::RENDER, |name| self.open_at_address(name, lab, runs)))
    }

    fn open_dialog(&mut self, name: Option<&str>) -> Reply {
        if matches!(self.cache, GalleryCache::Empty | GalleryCache::Failed) {
            self.fetch();
        }
        Request::Open(Overlay::Gallery(name.map(str::to_owned))).into()
    }

    /// Opens the gallery for the URL fragment `gallery`, and one of its cards for `gallery/NAME` or
    /// `gallery/NAME/STEP`. Returns `None` for any other fragment.
    pub fn route(&mut self, fragment: &str, lab: &mut Lab, runs: &mut Runs) -> Option<Reply> {
        let name = match fragment.strip_prefix("gallery")? {
            "" => None,
            rest => rest.strip_prefix('/')?.split('/').next(),
        };
        let dialog = self.open_dialog(name);
        Some(dialog.and(name.map_or(Reply::RENDER, |name| self.open_at_address(name, lab, runs))))
    }

    fn card(&self, name: &str) -> Option<&Rc<Card>> {
        let GalleryCache::Loaded(cards) = &self.cache else {
            return None;
        };
        cards.iter().find(|card| card.name == name)
    }

    /// Opens the run of a card at the step that the address names, or else at its first step.
    fn open_at_address(&self, name: &str, lab: &mut Lab, runs: &mut Runs) -> Reply {
        let Some(card) = self.card(name) else {
            return Reply::RENDER;
        };
        let fragment = address::fragment();
        let step = fragment.split('/').nth(2).and_then(|step| card.step(step));
        begin(Rc::clone(card), step.unwrap_or(0), lab, runs)
    }

    fn fetch(&mut self) {
        self.cache = GalleryCache::Loading;
        let send = self.send.clone();
        yew::platform::spawn_local(async move { send.emit(Msg::Fetched(gallery::cards().await)) });
    }

    /// Dialog with one card, or with all cards below an invitation.
    pub fn dialog(&self, page: &Page, name: Option<&str>, invitation: Html) -> Html {
        let (onpress, onclose) = (self.send.reform(Msg::Press), page.onclose());
        let Some(card) = name.and_then(|name| self.card(name)) else {
            return html! { <view::Gallery cache={self.cache.clone()} {invitation} {onpress} {onclose} /> };
        };
        let onopen = self
            .send
            .reform(|(recording, event)| Msg::Found(Box::new(recording), event));
        html! { <CardDialog key={card.name.clone()} card={Rc::clone(card)} {onpress} {onopen} {onclose} /> }
    }
}

fn begin(card: Rc<Card>, step: usize, lab: &mut Lab, runs: &mut Runs) -> Reply {
    (runs.linked, runs.starting) = (false, false);
    // While the cards were loading, the page may have begun to restore the run of the last visit.
    if runs.is_loading() {
        runs.keep_current(lab);
    }
    // Another step of the same card gets no entry in the list of recent runs.
    let is_new = lab.modes().card().map(OpenCard::card) != Some(&card);
    if is_new {
        runs.before_new_run(lab);
    }
    lab.begin_card(card, step);
    if is_new {
        runs.after_new_run(lab);
    }
    address::set_fragment(card_address(lab).as_deref());
    Request::RevealStage.into()
}

/// Removes the card's name from the URL after its run is closed.
pub fn forget_card(lab: &Lab, overlay: Option<&Overlay>) {
    let shown = lab.modes().card().is_some() || matches!(overlay, Some(Overlay::Gallery(_)));
    if !shown && address::fragment().starts_with("gallery") {
        address::set_fragment(None);
    }
}

/// Returns the address of the open card, without the `#`.
pub fn card_address(lab: &Lab) -> Option<String> {
    lab.modes().card().and_then(|_| lab.address())
}
