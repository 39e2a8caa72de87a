//! The form with which the user sends commands to the cluster.

use crate::browser;
use crate::features::client::content::Submission;
use crate::features::client::notation::expand_command;
use crate::features::client::submit::SubmitForm;
use crate::features::layout::is_compact;
use crate::features::page::Page;
use crate::features::request::{Reply, Request};
use raft_lab::Lab;
use raft_lab::actions::client;
use raft_lab::command::Command;
use raft_lab::modes::opening::next_write;
use raft_narration::story::entry::command_text;
use raft_narration::topology::recipient::Recipient;
use raft_sim::kv::ClientRequest;
use raft_sim::{NodeId, letter};
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

#[derive(Debug)]
pub enum Msg {
    Submit(String, Recipient),
    Typed,
    ClearError,
}

pub struct CommandForm {
    field: NodeRef,
    /// Enter in an empty field sends its example, until the user has typed or sent something.
    sends_example: bool,
    /// Why the last command was invalid.
    error: Option<String>,
    send: Callback<Msg>,
}

impl CommandForm {
    pub fn new(send: Callback<Msg>) -> Self {
        Self {
            field: NodeRef::default(),
            sends_example: true,
            error: None,
            send,
        }
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab) -> Reply {
        let reply = self.submit(msg, lab);
        // The error goes when the field is left.
        if self.error.is_some() {
            self.focus();
        }
        reply
    }

    fn submit(&mut self, msg: Msg, lab: &mut Lab) -> Reply {
        let had_error = self.error.take().is_some();
        self.sends_example &= !matches!(msg, Msg::Typed);
        let Msg::Submit(typed, recipient) = msg else {
            return Reply::render_if(had_error);
        };
        let expanded = match (typed.trim().is_empty(), self.sends_example) {
            (false, _) => expand_command(&typed),
            (true, true) => expand_command(&suggestion(lab)),
            (true, false) => {
                self.focus();
                return Reply::render_if(had_error);
            }
        };
        let Ok(command) = expanded else {
            self.error = expanded.err();
            return Reply::RENDER;
        };
        let is_accepted = client::submit(lab, &command, recipient);
        if !is_accepted && lab.notice().is_some_and(|notice| notice.is_error) {
            self.error = lab.set_notice(None).map(|notice| notice.text);
        }
        if is_accepted {
            self.sends_example = false;
            // A second Enter can come before the next render.
            self.field
                .cast::<HtmlInputElement>()
                .inspect(|field| field.set_value(""));
        }
        // A phone has no room to keep a chosen node in sight.
        if is_accepted && is_compact() {
            choose_recipient(&self.field, None);
        }
        // On a phone, the keyboard would cover the caption.
        if is_accepted && browser::matches("(pointer: coarse)") {
            browser::element(".submit :focus").map(|control| control.unchecked_into::<HtmlElement>().blur());
        }
        Request::RunChanged.into()
    }

    pub fn focus(&self) {
        let field = self.field.clone();
        let focus = move || {
            if let Some(field) = field.cast::<HtmlElement>() {
                let _ = field.focus();
            }
        };
        // Until the next render, the menu or the palette still holds the focus, and the introduction has no field.
        if browser::has_dialog() || self.field.get().is_none() {
            browser::set_timeout(0, focus);
        } else {
            focus();
        }
    }

    /// Moves the focus to the form, for a command to this node. `None` means the leader.
    pub fn focus_for(&self, node: Option<NodeId>) {
        // Wait until the page is rendered again: during the introduction, it has no command field.
        let field = self.field.clone();
        browser::set_timeout(0, move || {
            choose_recipient(&field, node);
            field.cast::<HtmlElement>().map(|field| field.focus());
        });
    }

    pub fn view(&self, page: &Page, last: Option<&Submission>) -> Html {
        // Show no form if client commands are not allowed, as in some challenges.
        if Command::Write.refusal(&page.facts).is_some() {
            return html! {};
        }
        html! {
            <SubmitForm nodes={page.facts.nodes} last={last.cloned()} suggestion={suggestion(page.lab)} oninput={self.send.reform(|()| Msg::Typed)}
                        error={self.error.clone()} onclear={self.send.reform(|()| Msg::ClearError)} field={self.field.clone()}
                        onsubmit={self.send.reform(|(command, node)| Msg::Submit(command, node))} />
        }
    }
}

/// Returns a write that the run has not had yet, so that the state changes. It looks as it will in the logs.
fn suggestion(lab: &Lab) -> String {
    match next_write(lab.run()).request().map(ClientRequest::parse) {
        Some(Ok(ClientRequest::Command(command))) => command_text(&command),
        _ => String::new(),
    }
}

/// Selects the receiver in the form of this field. `None` means the leader.
fn choose_recipient(field: &NodeRef, node: Option<NodeId>) {
    let Some(field) = field.cast::<HtmlElement>() else {
        return;
    };
    let form = field.closest("form").ok().flatten();
    let choice = form.and_then(|form| form.query_selector("[data-field=node]").ok().flatten());
    if let Some(choice) = choice.and_then(|choice| choice.dyn_into::<HtmlSelectElement>().ok()) {
        choice.set_value(&node.map_or_else(|| "leader".to_owned(), |node| letter(node).to_string()));
    }
}
