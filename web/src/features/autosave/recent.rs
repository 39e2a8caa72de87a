//! Dialog with the recent runs, which can be opened again or deleted.

use crate::browser::locale;
use crate::features::autosave::texts;
use crate::i18n::{self, Language, language};
use crate::ui::dialogs::Dialog;
use crate::ui::widgets::filtered;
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
    // The run with someone's words whose button for deleting has been pressed once.
    let asked = use_state(|| None);
    html! {
        <Dialog name="recent" title={Command::RecentRuns.label().now()} onclose={props.onclose.clone()}>
            <p class="quiet">{ texts::RECENT_HELP.now() }</p>
            if props.list.is_empty() { <p>{ texts::RECENT_NONE.now() }</p> }
            <ul class="branch-list">
                { for props.list.iter().map(|run| {
                    let started_at = run.started_at;
                    let when = locale::format_date(started_at, locale);
                    let heading = run.heading.as_ref().map(|heading| match run.is_heading_in_other_branch {
                        true => texts::in_other_branch(heading),
                        false => heading.clone(),
                    });
                    let version = run.version.map(|(number, count)| texts::version(number, count));
                    let label = Vec::from_iter(heading.iter().chain(&version).chain([&when]).map(String::as_str)).join(", ");
                    let is_asked = *asked == Some(started_at);
                    let forget = if is_asked { texts::RECENT_FORGET_WORDS } else { texts::RECENT_FORGET };
                    let onforget = if heading.is_some() && !is_asked {
                        let asked = asked.setter();
                        Callback::from(move |_| asked.set(Some(started_at)))
                    } else {
                        // A double click is no answer to the question.
                        filtered(&props.onforget, move |event: MouseEvent| (!is_asked || event.detail() < 2).then_some(started_at))
                    };
                    let button = |name: &'static str, does: i18n::Text, onclick: Callback<MouseEvent>| html! {
                        <button type="button" class="button" data-command={name} aria-label={texts::recent_button(&does, &label)}
                                {onclick}>{ does.now() }</button>
                    };
                    html! {
                        <li class="branch" key={started_at} data-recent={format!("{:x}", run.seed)}>
                            if let Some(heading) = &heading {
                                <p class="recent-heading"><b>{ heading }</b></p>
                                if let Some(version) = &version { <p>{ version }</p> }
                                <p>{ &when }</p>
                            } else {
                                <p><b>{ &when }</b></p>
                            }
                            <p class="quiet">
                                { texts::recent_run(run.seed, run.nodes, run.actions) }
                                if run.is_figure_2_only { { format!(" \u{b7} {}", variant(Variant::Figure2Only).now()) } }
                            </p>
                            <div class="actions">
                                { button("recent-open", texts::RECENT_OPEN, props.onopen.reform(move |_| started_at)) }
                                { button("recent-forget", forget, onforget) }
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
