//! Answers "Why?" about the element that the user points at.

use crate::browser::listen::Listener;
use crate::browser::window;
use crate::features::layout::Panel;
use crate::features::request::{Reply, Request};
use crate::features::why::highlight::{highlight, hovered};
use crate::features::why::view::WhyPanel;
use crate::ui::focus::focused;
use crate::ui::keys::target;
use raft_lab::selection::cause::HoverTarget;
use raft_lab::{Lab, Selection};
use raft_narration::story::why::Question;
use raft_sim::{EventId, EventKind, Observed};
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

#[derive(Clone, Copy, Debug)]
pub enum Msg {
    /// The pointer or the focus has moved to another element. `None` if the element shows no event, message,
    /// node or log entry.
    Point(Option<HoverTarget>),
    /// Ask a "Why?" question.
    Ask(Question),
    /// Go to the answer's step with this index, and to the time of its event.
    GoToStep(usize),
    /// Close the answer.
    Close,
}

pub struct Why {
    /// True if anything on the page is highlighted.
    highlights: bool,
    /// The element that had the focus when the question was asked.
    previous_focus: Option<HtmlElement>,
    /// The CSS selector of the part of the answer that gets the focus after rendering.
    focus_selector: Option<&'static str>,
    send: Callback<Msg>,
    _listeners: [Listener<Event>; 3],
}

impl Why {
    pub fn new(send: Callback<Msg>) -> Self {
        Self {
            highlights: false,
            previous_focus: None,
            focus_selector: None,
            _listeners: listen(&send),
            send,
        }
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab) -> Reply {
        match msg {
            Msg::Point(hovered) => {
                if lab.point(hovered) {
                    self.highlight(lab);
                    return Request::PaintDiagram.into();
                }
                return Reply::NOTHING;
            }
            Msg::Ask(question) => {
                lab.ask(question);
                // After a question about a log entry, the focus stays in the log board, so that the user can
                // continue with the arrow keys.
                if !matches!(question, Question::Entry(..)) {
                    self.previous_focus = focused();
                    self.focus_selector = Some("h3");
                }
                return Reply::from(Request::ShowAll).and(Request::Show(Panel::Inspector));
            }
            Msg::GoToStep(to) => {
                lab.go_to_why_step(to);
                self.focus_selector = Some("[aria-current] button");
                if let Some(event) = lab.event() {
                    return Request::ScrollDiagram(event).into();
                }
            }
            Msg::Close => {
                lab.change(|parts, _| parts.selected.forget_why());
                // Return the focus to the element that had it before the question, unless the page has
                // removed that element.
                if let Some(previous_focus) = self
                    .previous_focus
                    .take()
                    .filter(|previous_focus| previous_focus.is_connected())
                {
                    let _ = previous_focus.focus();
                }
                // Return to the details from which the question was asked, or else to the story.
                if matches!(lab.selection(), None | Some(Selection::Entry(..))) {
                    return Reply::from(Request::Select(None)).and(Request::RevealStage);
                }
            }
        }
        Reply::RENDER
    }

    pub fn highlight(&mut self, lab: &Lab) {
        let highlights = lab.selected().cause().highlights();
        if std::mem::replace(&mut self.highlights, !highlights.is_empty()) || self.highlights {
            highlight(highlights);
        }
    }

    /// Moves the focus to the requested part of the answer.
    pub fn focus_answer(&mut self) {
        let Some(selector) = self.focus_selector.take() else {
            return;
        };
        let document = window().document();
        let found = document
            .and_then(|document| {
                document
                    .query_selector(&format!(".why {selector}"))
                    .ok()
                    .flatten()
            })
            .and_then(|found| found.dyn_into::<HtmlElement>().ok());
        if let Some(found) = found {
            let _ = found.focus();
        }
    }

    /// The answer to the last question, if there is one.
    pub fn view(&self, lab: &Lab) -> Html {
        html! {
            if let Some(view) = &lab.selected().cause().why {
                <WhyPanel view={view.clone()} onstep={self.send.reform(Msg::GoToStep)}
                          onclose={self.send.reform(|()| Msg::Close)} />
            }
        }
    }
}

/// Returns the "Why?" question about the selection. If there is none, for example because a link is
/// selected, returns the question about the event in the caption.
pub fn question(lab: &Lab, in_caption: Option<EventId>) -> Option<Question> {
    let cluster = lab.history().viewed();
    let of_selection = match lab.selection() {
        Some(Selection::Node(node)) => Some(Question::Role(node)),
        Some(Selection::Entry(node, index)) => Some(Question::Entry(node, index)),
        Some(Selection::Client) => cluster
            .submissions()
            .last()
            .map(|submission| Question::Answer(submission.id)),
        Some(Selection::Message(name)) => {
            let mut records = cluster.journal().iter().rev();
            let sent =
                records.find(|record| matches!(&record.what, EventKind::Sent(packet) if packet.name == name));
            sent.map(|record| Question::Event(record.id))
        }
        Some(Selection::Link(..)) | None => None,
    };
    of_selection.or_else(|| {
        let event = in_caption.or_else(|| lab.event());
        event.map(Question::Event)
    })
}

/// Returns the question for a click on a "why" button or on a cell of the log table.
fn question_for(element: &Element) -> Option<Question> {
    if let Some(button) = element.closest("[data-why]").ok().flatten() {
        let event = button.get_attribute("data-why")?.parse().ok()?;
        return Some(Question::Event(EventId(event)));
    }
    // A click on an unsafe entry plays its loss. The board may already follow it. A tile opens its details, which
    // have its command.
    match hovered(
        &element
            .closest("[data-log] [data-index]:not([data-fold], [data-tile], [data-unsafe], [data-followed])")
            .ok()
            .flatten()?,
    )? {
        HoverTarget::Entry(node, index) => Some(Question::Entry(node, index)),
        _ => None,
    }
}

fn listen(send: &Callback<Msg>) -> [Listener<Event>; 3] {
    let last = Rc::new(Cell::new(None));
    let over = |kind: &'static str| {
        let (send, last) = (send.clone(), Rc::clone(&last));
        Listener::new(&window(), kind, move |event: Event| {
            let found = target(&event).as_ref().and_then(hovered);
            // Send nothing while the pointer moves within the same element.
            if last.replace(found) != found {
                send.emit(Msg::Point(found));
            }
        })
    };
    let ask = send.reform(Msg::Ask);
    let click = Listener::new(&window(), "click", move |event: Event| {
        if let Some(question) = target(&event).as_ref().and_then(question_for) {
            ask.emit(question);
        }
    });
    [click, over("pointerover"), over("focusin")]
}
