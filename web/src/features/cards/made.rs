//! Cache of the cards' pictures. Each takes a few milliseconds to create, so the page creates them one by
//! one, and the browser can redraw the page after each of them.

use crate::browser::set_timeout;
use crate::features::cards::picture::Picture;
use crate::i18n::language;
use raft_lab::modes::card::Card;
use raft_sim::SortedMap;
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

/// Pause between creating two pictures.
const PAUSE_MILLIS: i32 = 12;

type PictureCache = SortedMap<(usize, String), Option<Rc<Picture>>>;

thread_local! {
    /// Pictures by language and card name. They are kept after Break Raft is closed.
    static PICTURE_CACHE: RefCell<PictureCache> = const { RefCell::new(SortedMap::new()) };
}

fn key(name: &str) -> (usize, String) {
    (language() as usize, name.to_owned())
}

/// Returns a card's picture, or `None` if it has not been created.
pub fn made(name: &str) -> Option<Rc<Picture>> {
    PICTURE_CACHE.with_borrow(|made| made.get(&key(name)).cloned().flatten())
}

/// Returns a card's picture, and creates it if that has not been done.
pub fn made_now(card: &Card) -> Option<Rc<Picture>> {
    PICTURE_CACHE.with_borrow_mut(|made| {
        (made.get_or_insert_with(key(&card.name), || Picture::of(card).map(Rc::new))).clone()
    })
}

/// Creates the missing pictures of these cards one by one, and renders the component again after each.
#[hook]
pub fn use_pictures(names: Vec<String>, make: impl Fn(usize) -> Option<Picture> + 'static) {
    let count = use_state(|| 0_usize);
    use_effect_with((names, *count), move |(names, _)| {
        let missing =
            PICTURE_CACHE.with_borrow(|made| names.iter().position(|name| !made.contains_key(&key(name))));
        let alive = Rc::new(());
        if let Some(at) = missing {
            let (name, weak_alive) = (names[at].clone(), Rc::downgrade(&alive));
            set_timeout(PAUSE_MILLIS, move || {
                if weak_alive.upgrade().is_some() {
                    let picture = make(at).map(Rc::new);
                    PICTURE_CACHE.with_borrow_mut(|made| made.insert(key(&name), picture));
                    count.set(*count + 1);
                }
            });
        }
        move || drop(alive)
    });
}
