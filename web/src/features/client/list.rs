//! List of the client's commands and their progress, newest first.

use crate::features::client::content::Submission;
use crate::i18n;
use crate::ui::why_button::ask;
use raft_narration::story::why::Question;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub struct ClientListProps {
    /// Newest first.
    pub list: Vec<Submission>,
    /// Called when the user asks why a command is in its current state.
    pub onask: Callback<Question>,
}

#[component]
pub fn ClientList(props: &ClientListProps) -> Html {
    if props.list.is_empty() {
        return html! { <p class="quiet">{ i18n::NO_SUBMISSIONS.now() }</p> };
    }
    html! {
        <ol class="submissions" data-submissions="">
            { for props.list.iter().map(|submission| html! {
                <li key={submission.id.0} data-mood={submission.mood.name()}>
                    <span class="submission-command">{ &submission.command }</span>
                    <span class="submission-state">
                        { ask(&submission.command, submission.state.clone(), Question::Answer(submission.id), &props.onask) }
                    </span>
                    if let Some(how) = &submission.how { <small class="quiet" data-how="">{ how }</small> }
                </li>
            }) }
        </ol>
    }
}
