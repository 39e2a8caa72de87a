//! Dialog with the recent runs, which can be opened again or deleted.

use crate::browser::locale;
use crate::features::autosave::texts;
use crate::i18n::{self, Language, language};
use crate::ui::dialogs::Dialog;
use raft_lab::command::Command;
use raft_lab::visit::recent::Recent;
use raft_narration::conditions::texts::variant;
use raft_narration::conditions::variant::Variant;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct RecentRunsProps {
    pub list: Vec<Recent>,
    pub onopen: Callback<u64>,
    pub onforget: Callback<u64>,
    pub onforgetall: Callback<()>,
    pub onclose: Callback<()>,
}

#[component]
pub fn RecentRuns(props: &RecentRunsProps) -> Html {
    let locale = match language() {
        Language::English => "en",
        Language::German => "de",
    };
    html! {
        <Dialog name="recent" title={Command::RecentRuns.label().now()} onclose={props.onclose.clone()}>
            <p class="quiet">{ texts::RECENT_HELP.now() }</p>
            if props.list.is_empty() { <p>{ texts::RECENT_NONE.now() }</p> }
            <ul class="branch-list">
                { for props.list.iter().map(|run| {
                    let started_at = run.started_at;
                    let when = locale::format_date(started_at, locale);
                    let label = run.heading.as_ref().map_or_else(|| when.clone(), |heading| format!("{heading}, {when}"));
                    let button = |name: &'static str, does: i18n::Text, onclick: Callback<u64>| html! {
                        <button type="button" class="button" data-command={name} aria-label={texts::recent_button(&does, &label)}
                                onclick={onclick.reform(move |_: MouseEvent| started_at)}>{ does.now() }</button>
                    };
                    html! {
                        <li class="branch" key={started_at} data-recent={format!("{:x}", run.seed)}>
                            if let Some(heading) = &run.heading {
                                <p class="recent-heading"><b>{ heading }</b></p>
                                <p>{ &when }</p>
                            } else {
                                <p><b>{ &when }</b></p>
                            }
                            <p class="quiet">
                                { texts::recent_run(run.seed, run.nodes, run.actions) }
                                if run.is_figure_2_only { { format!(" \u{b7} {}", variant(Variant::Figure2Only).now()) } }
                            </p>
                            <div class="actions">
                                { button("recent-open", texts::RECENT_OPEN, props.onopen.clone()) }
                                { button("recent-forget", texts::RECENT_FORGET, props.onforget.clone()) }
                            </div>
                        </li>
                    }
                }) }
            </ul>
            if props.list.iter().any(|run| run.heading.is_none()) {
                <button type="button" class="button" data-command="forget-all"
                        onclick={props.onforgetall.reform(|_: MouseEvent| ())}>{ texts::RECENT_FORGET_ALL.now() }</button>
            }
        </Dialog>
    }
}
