//! Draws the nouns of a sentence like their objects on the stage. Pointing at one marks its object.

use crate::browser;
use crate::stage::board::cell::Status;
use crate::stage::copies;
use crate::stage::pointer;
use crate::stage::scene::hue;
use crate::stage::svg::{set, set_flag};
use crate::ui::translation::passage;
use crate::ui::widgets::select_all;
use raft_lab::Lab;
use raft_lessons::Sign;
use raft_narration::nouns::{Marked, Noun};
use raft_narration::story::about::About;
use raft_sim::{Cluster, EntryView, NodeId, Observed, Role, Running, letter};
use std::cell::{Cell, OnceCell, RefCell};
use web_sys::Element;
use yew::prelude::*;

thread_local! {
    static REPAINT: OnceCell<Callback<()>> = const { OnceCell::new() };
    /// The noun under the pointer. Firefox updates `:hover` only after the pointer's events.
    static POINTED: RefCell<Option<Element>> = const { RefCell::new(None) };
    static IS_REQUESTED: Cell<bool> = const { Cell::new(false) };
}

/// Sets what calls [`paint`] after a noun has been rendered. Yew may let the browser draw before it calls `rendered`.
pub fn set_repaint(repaint: Callback<()>) {
    REPAINT.with(|cell| _ = cell.set(repaint));
}

pub fn sentence(marked: &Marked) -> Html {
    let mut source = String::new();
    let piece = |(text, noun): (&str, Option<Noun>)| {
        source.extend([text, if noun.is_some() { "*" } else { "|" }]);
        noun.map_or_else(|| text.into(), |noun| view(text, noun, false))
    };
    let content = marked.pieces().map(piece).collect();
    passage(&source, content)
}

/// Renders what a lesson has marked. A single capital is the name of a node.
pub fn in_lesson(text: &str) -> Html {
    view(text, pointer::node(text).map_or(Noun::Command, Noun::Node), true)
}

/// [`paint`] gives it its colours, because they change while the sentence stands.
fn view(text: &str, noun: Noun, is_of_lesson: bool) -> Html {
    let (class, name) = match noun {
        Noun::Node(node) => ("noun-node", letter(node).to_string()),
        Noun::Command => ("noun-command", String::new()),
    };
    request_paint();
    let point = Callback::from(|event: PointerEvent| {
        POINTED.set(
            event
                .target_dyn_into()
                .filter(|_| event.type_() == "pointerenter"),
        );
        mark_pointed();
    });
    html! { <span {class} translate="no" data-noun={name} data-text={text.to_owned()} data-of-lesson={is_of_lesson.then_some("")}
    onpointerenter={point.clone()} onpointerleave={point}>{ text }</span> }
}

/// A microtask runs when Yew has written the nouns into the document, and before the browser draws them.
fn request_paint() {
    if !IS_REQUESTED.replace(true) {
        yew::platform::spawn_local(async {
            IS_REQUESTED.set(false);
            REPAINT.with(|repaint| repaint.get().map(|repaint| repaint.emit(())));
        });
    }
}

/// Gives each noun on the page the look that its object has now.
pub fn paint(lab: &Lab, about: &About) {
    let Some(page) = browser::element(".app") else {
        return;
    };
    let (cluster, focus) = (lab.cluster(), lab.focus());
    // A lesson's own sentence is not the story's.
    let of_lesson = About::default();
    for noun in select_all(&page, "[data-noun]") {
        let (term, look, objects) = match noun.get_attribute("data-noun").as_deref().and_then(pointer::node) {
            Some(node) => node_look(cluster, node, !focus.hides(Sign::Roles)),
            None if focus.hides(Sign::Logs) => (0, "absent", String::new()),
            // Firefox translates a sentence with all that is in it, so the noun's own text may have changed.
            None => command_look(
                cluster,
                &noun.get_attribute("data-text").unwrap_or_default(),
                if noun.has_attribute("data-of-lesson") {
                    &of_lesson
                } else {
                    about
                },
            ),
        };
        let term = if focus.hides(Sign::Terms) {
            term.min(1)
        } else {
            term
        };
        for (name, value) in [
            ("data-hue", &hue(term).to_string()[..]),
            ("data-look", look),
            ("data-objects", &objects),
        ] {
            if noun.get_attribute(name).as_deref() != Some(value) {
                set(&noun, name, value);
            }
        }
    }
    mark_pointed();
}

/// Returns the term, the name of the look, and a selector for the objects.
fn node_look(cluster: &Cluster, node: NodeId, shows_roles: bool) -> (u64, &'static str, String) {
    let look = match (cluster.running(node), cluster.role(node).filter(|_| shows_roles)) {
        (Some(Running::Stopped) | None, _) => "stopped",
        (_, Some(Role::Leader)) => "leader",
        (_, Some(Role::Candidate | Role::PreCandidate)) => "candidate",
        _ => "follower",
    };
    let (term, name) = (
        cluster.node(node).map_or(0, |view| view.status.term.0),
        letter(node),
    );
    (term, look, format!("[data-node='{name}'], [data-log='{name}']"))
}

/// A command looks like the most advanced of the copies that its sentence means.
fn command_look(cluster: &Cluster, text: &str, about: &About) -> (u64, &'static str, String) {
    let copies = copies::of_command(cluster, text, about);
    let best = copies
        .iter()
        .map(|(_, entry)| entry)
        .max_by_key(|entry| (entry.id, entry.committed));
    let cell = |(node, entry): &(NodeId, EntryView)| {
        format!("[data-log='{}'] [data-index='{}']", letter(*node), entry.id.index)
    };
    let (term, look) = best.map_or((0, "absent"), |entry| (entry.id.term.0, Status::of(entry).name()));
    (term, look, Vec::from_iter(copies.iter().map(cell)).join(", "))
}

fn mark_pointed() {
    let Some(page) = browser::element(".app") else {
        return;
    };
    let noun = POINTED
        .with_borrow(Clone::clone)
        .filter(|noun| noun.is_connected());
    let objects = noun.and_then(|noun| noun.get_attribute("data-objects"));
    let wanted: Vec<Element> = objects
        .map(|objects| select_all(&page, &objects))
        .unwrap_or_default();
    for object in select_all(&page, "[data-pointed]").iter().chain(&wanted) {
        set_flag(object, "data-pointed", wanted.contains(object));
    }
}
