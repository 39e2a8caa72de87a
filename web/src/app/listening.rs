//! Event listeners of the window. They turn key presses, dropped files, size changes and system preferences
//! into yew messages.

use crate::app::links::ListPosition;
use crate::app::{App, Msg, WindowEvent};
use crate::browser::listen::{Listener, SizeObserver};
use crate::browser::{self, crash, files};
use crate::features::menu::state::{self as menu, VERSION_EVENT};
use crate::features::share::import;
use crate::ui::blur;
use crate::ui::focus::FocusKeeper;
use web_sys::{DragEvent, Event, KeyboardEvent};
use yew::prelude::*;

/// Listeners that stay active until this value is dropped.
pub(crate) struct Listeners {
    /// Watches the size of the stage, once it is rendered.
    pub(super) stage_size: Option<SizeObserver>,
    pub(super) focus: FocusKeeper,
    _keys: Listener<KeyboardEvent>,
    _drags: [Listener<DragEvent>; 3],
    _others: Vec<Listener<Event>>,
}

pub(crate) fn listen(ctx: &Context<App>) -> Listeners {
    let window = browser::window();
    let link = ctx.link();
    let app = link.clone();
    let keys = move |event: KeyboardEvent| {
        if event.default_prevented() || event.is_composing() {
            return;
        }
        if app.get_component().is_some_and(|app| app.handles_key(&event)) {
            event.prevent_default();
        }
        app.send_message(Msg::Key(event));
    };
    let on = |target: &web_sys::EventTarget, kind, msg: fn() -> Msg| {
        let callback = link.callback(move |_: Event| msg());
        Listener::new(target, kind, move |event| callback.emit(event))
    };
    let mut others = blur::listen();
    others.extend([
        on(&window, "resize", || Msg::Window(WindowEvent::Resized)),
        on(&window, "popstate", || Msg::Window(WindowEvent::Address)),
        on(&window, VERSION_EVENT, || Msg::Menu(menu::Msg::NewVersion)),
        on(&window, "beforeprint", || {
            Msg::Window(WindowEvent::Printing(true))
        }),
        on(&window, "afterprint", || {
            Msg::Window(WindowEvent::Printing(false))
        }),
    ]);
    let app = link.clone();
    others.push(Listener::new(&window, "pagehide", move |_| {
        // A message would be too late: on a busy page, yew delivers it only after the page has ended.
        if let Some(app) = app.get_component().filter(|_| !crash::has_panicked()) {
            app.visit.leave();
            ListPosition::save();
        }
    }));
    if let Some(document) = window.document() {
        // A tab that was opened in the background gets only the second.
        for event in ["visibilitychange", "freeze"] {
            others.push(on(&document, event, || Msg::Window(WindowEvent::Visibility)));
        }
    }
    for query in [
        "(prefers-reduced-motion: reduce)",
        "(prefers-color-scheme: dark)",
        "print",
    ] {
        if let Ok(Some(list)) = window.match_media(query) {
            others.push(on(&list, "change", || Msg::Window(WindowEvent::Preferences)));
        }
    }
    // Browser tests send this event to check crash handling.
    others.push(Listener::new(&window, crash::TEST_PANIC_EVENT, |_: Event| {
        panic!("a test asked for a panic")
    }));
    // Without these listeners, the browser would leave the page and open the dropped file.
    let dropped = |kind, msg: fn(&DragEvent, web_sys::DataTransfer) -> Option<import::Msg>| {
        let link = link.clone();
        Listener::new(&window, kind, move |event: DragEvent| {
            if let Some(transfer) = files::dragged(&event) {
                event.prevent_default();
                msg(&event, transfer)
                    .into_iter()
                    .for_each(|msg| link.send_message(Msg::Import(msg)));
            }
        })
    };
    let drags = [
        dropped("dragover", |_, _| Some(import::Msg::Dragged(true))),
        dropped("dragleave", |event, _| {
            event
                .related_target()
                .is_none()
                .then_some(import::Msg::Dragged(false))
        }),
        dropped("drop", |_, transfer| Some(import::Msg::Dropped(transfer.files()))),
    ];
    Listeners {
        stage_size: None,
        focus: FocusKeeper::listen(),
        _drags: drags,
        _keys: Listener::new(&window, "keydown", keys),
        _others: others,
    }
}
