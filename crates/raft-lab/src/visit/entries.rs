//! Keeps the browser's history in step with the route: decides between a new entry, a replaced one, and going back.

use crate::modes::place::Place;
use crate::visit::LOOKS;
use crate::visit::host::{Host, Timer};
use crate::visit::layout::{FullPage, Overlay, StripOf};
use crate::visit::route::{Route, SEPARATOR};
use std::mem::discriminant;

/// Name and version of the format of an entry's state.
const FORMAT_TAG: &str = "route-1";
/// Safari allows 100 changes in 30 s. After a burst of this many, an entry is replaced only once per `PAUSE_MILLIS`, which
/// leaves 30 for new entries.
const BURST: u64 = 40;
const PAUSE_MILLIS: u16 = 1_000;
/// A browser that has not gone back by then never will.
const BACK_TIMEOUT_MILLIS: u16 = 3_000;

#[derive(Clone, Debug, Default, PartialEq)]
struct Entry {
    route: Route,
    /// The entry of a place shares this number with those of the dialogs, sheets and pages on top of it.
    group: u64,
    /// `true` if the entry before this one lacks only what was opened last.
    is_on_top: bool,
}

/// How a route follows from another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Change {
    Stays,
    Opens,
    Closes,
    Leaves,
}

#[derive(Debug, Default)]
pub(super) struct Entries {
    current: Entry,
    /// The fragment and the state that the browser had when the page last read or wrote them.
    seen: (String, Option<String>),
    /// `false` until the entry at which the browser has arrived has been given its route.
    is_written: bool,
    /// The time until which the page waits for the browser to go back.
    back_until: Option<u64>,
    /// Each change moves this time on by `PAUSE_MILLIS`.
    paid_until: u64,
    has_timer: bool,
    /// A frame shares its history with the host page, so it adds no entries.
    pub(super) is_embedded: bool,
}

/// Where the browser has gone.
pub(super) enum Arrival {
    /// Back to the entry that the page has asked for.
    Expected,
    /// To an entry that differs only in what is on top of the place.
    SamePlace(Route),
    Stored(Route),
    /// To a typed address or a link.
    Address(String),
}

impl Entries {
    /// Reads the entry at which the browser is now.
    pub(super) fn arrive(&mut self, (fragment, state): (String, Option<String>), host: &dyn Host) -> Arrival {
        let was_expected = self.back_until.take().is_some();
        self.seen = host.entry();
        let Some(entry) = state.as_deref().and_then(Entry::read) else {
            self.current = Entry {
                group: self.next_group(host),
                ..Entry::default()
            };
            self.is_written = false;
            return Arrival::Address(fragment);
        };
        let (is_near, route) = (entry.group == self.current.group, entry.route.clone());
        (self.current, self.is_written) = (entry, is_near && was_expected);
        match (is_near, was_expected) {
            (true, true) => Arrival::Expected,
            (true, false) => Arrival::SamePlace(route),
            (false, _) => Arrival::Stored(route),
        }
    }

    /// Returns the route of the entry at which the page was loaded, as long as no other has been written.
    pub(super) fn unopened(&self) -> Option<&Route> {
        (!self.is_written).then_some(&self.current.route)
    }

    fn next_group(&self, host: &dyn Host) -> u64 {
        host.unix_millis().max(self.current.group.saturating_add(1))
    }

    /// Leaves the entry of a page that the visitor closes, if the one before it has what is below.
    pub(super) fn close_page(&mut self, host: &dyn Host) {
        let Entry { route, is_on_top, .. } = &self.current;
        if *is_on_top && route.full_page.is_some() && route.overlay.is_none() && self.back_until.is_none() {
            self.go_back(host);
        }
    }

    fn go_back(&mut self, host: &dyn Host) {
        self.back_until = Some(host.unix_millis() + u64::from(BACK_TIMEOUT_MILLIS));
        host.go_back();
        host.set_timer(i32::from(BACK_TIMEOUT_MILLIS + PAUSE_MILLIS), Timer::Entry);
    }

    pub(super) const fn wake(&mut self) {
        self.has_timer = false;
    }

    /// Returns `true` if this route would be written into an entry whose arrival a busy page has not yet been told.
    pub(super) fn has_missed_arrival(&self, route: &Route, host: &dyn Host) -> bool {
        self.back_until.is_none() && *route != self.current.route && host.entry() != self.seen
    }

    /// Gives this route an entry. Must be called after each change, and again when the browser arrives or a timer ends.
    pub(super) fn follow(&mut self, route: Route, host: &dyn Host) {
        let now = host.unix_millis();
        if self.back_until.take_if(|until| *until <= now).is_some() {
            self.current.is_on_top = false;
        }
        if self.back_until.is_some() || self.is_written && route == self.current.route {
            return;
        }
        let old = &self.current.route;
        // What is chosen in a menu takes the menu's entry. Back should not lead through the menu again.
        let takes_entry = old.overlay.as_ref().is_some_and(|open| !is_destination(open))
            && old.overlay.as_ref().map(discriminant) != route.overlay.as_ref().map(discriminant);
        let change = match change(old, &route, takes_entry) {
            _ if !self.is_written || self.is_embedded => Change::Stays,
            Change::Stays if takes_entry => Change::Closes,
            change => change,
        };
        let mut entry = Entry {
            route,
            ..self.current
        };
        match change {
            Change::Closes if entry.is_on_top => return self.go_back(host),
            Change::Stays | Change::Closes => {}
            Change::Opens => entry.is_on_top |= !takes_entry,
            Change::Leaves => (entry.group, entry.is_on_top) = (self.next_group(host), false),
        }
        let is_new = matches!(change, Change::Opens | Change::Leaves) && !takes_entry;
        let can_wait = change == Change::Stays && self.is_written;
        let pause = u64::from(PAUSE_MILLIS);
        self.paid_until = self.paid_until.clamp(now, now + BURST * pause);
        let must_wait = can_wait && self.paid_until + pause > now + BURST * pause;
        if !must_wait && host.write_entry(&entry.route.fragment(), &entry.write(), is_new) {
            (self.current, self.is_written, self.seen) = (entry, true, host.entry());
            self.paid_until += pause;
        } else if !std::mem::replace(&mut self.has_timer, true) {
            host.set_timer(PAUSE_MILLIS.into(), Timer::Entry);
        }
    }
}

impl Entry {
    fn write(&self) -> String {
        let (group, is_on_top) = (self.group, u8::from(self.is_on_top));
        format!(
            "{FORMAT_TAG} {group} {is_on_top}{SEPARATOR}{}",
            self.route.to_stored()
        )
    }

    fn read(state: &str) -> Option<Self> {
        let (head, route) = state.strip_prefix(FORMAT_TAG)?.split_once(SEPARATOR)?;
        let (group, is_on_top) = head.strip_prefix(' ')?.split_once(' ')?;
        Some(Self {
            route: Route::from_stored(route)?,
            group: group.parse().ok()?,
            is_on_top: is_on_top == "1",
        })
    }
}

/// Returns `true` for a dialog that is read like a page, and that Back returns to.
const fn is_destination(overlay: &Overlay) -> bool {
    matches!(overlay, Overlay::Recap | Overlay::Glossary(_))
}

/// With `ignores_dialog`, the dialog of `old` counts as closed.
fn change(old: &Route, new: &Route, ignores_dialog: bool) -> Change {
    let is_same_place = match (&old.place, &new.place) {
        (Some(Place::Lab | Place::Link(_)), Some(Place::Lab | Place::Link(_))) => true,
        // Typing changes the table.
        (Some(Place::Logs(from)), Some(Place::Logs(to))) if new.full_page.is_none() => {
            from.watched == to.watched
        }
        (from, to) => from == to && old.progress.contains(LOOKS) == new.progress.contains(LOOKS),
    };
    // The search may find a worse harm while its verdict is open.
    let is_verdict = |route: &Route| matches!(route.full_page, Some(FullPage::Strip(StripOf::Harm(_))));
    let keeps_page =
        old.full_page.is_none() || old.full_page == new.full_page || is_verdict(old) && is_verdict(new);
    let (old_dialog, new_dialog) = (
        old.overlay.as_ref().filter(|_| !ignores_dialog),
        new.overlay.as_ref(),
    );
    let covers = [
        (old.slides, new.slides),
        (old.sheet.is_some(), new.sheet.is_some()),
        (old.full_page.is_some(), new.full_page.is_some()),
        (old_dialog.is_some(), new_dialog.is_some()),
    ];
    let has_new_dialog = new_dialog.is_some() && old_dialog.map(discriminant) != new_dialog.map(discriminant);
    match (
        has_new_dialog || covers.contains(&(false, true)),
        covers.contains(&(true, false)),
    ) {
        _ if !is_same_place || !keeps_page => Change::Leaves,
        (true, true) => Change::Leaves,
        (true, false) => Change::Opens,
        (false, true) => Change::Closes,
        (false, false) => Change::Stays,
    }
}
