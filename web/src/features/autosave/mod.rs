//! The list of the runs that the browser has stored.

pub mod recent;
pub mod texts;

use crate::features::autosave::recent::RecentRuns;
use crate::features::page::Page;
use raft_lab::visit::Visit;
use yew::prelude::*;

/// A recent run is identified by its start time.
#[derive(Clone, Copy, Debug)]
pub enum Msg {
    Open(u64),
    /// Remove one run, or all without the user's words.
    Forget(Option<u64>),
}

pub fn update(msg: Msg, visit: &mut Visit) {
    match msg {
        Msg::Open(started_at) => visit.open_recent(started_at),
        Msg::Forget(started_at) => visit.runs.autosave.forget_recent(started_at),
    }
}

pub fn dialog(page: &Page, visit: &Visit, send: &Callback<Msg>) -> Html {
    html! {
        <RecentRuns list={visit.runs.autosave.recent()} onopen={send.reform(Msg::Open)} onforget={send.reform(|run| Msg::Forget(Some(run)))}
                    onforgetall={send.reform(|()| Msg::Forget(None))} onclose={page.onclose()} />
    }
}
