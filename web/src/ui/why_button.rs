//! The button that asks why a value is as it is.

use crate::i18n;
use raft_narration::story::why::Question;
use yew::prelude::*;

/// A button that shows a value, such as a node's role. Pressing the button asks why the value is as it is.
pub fn ask(name: &str, state: String, question: Question, onask: &Callback<Question>) -> Html {
    let label = i18n::why_label(name, &state);
    let onclick = onask.reform(move |_: MouseEvent| question);
    html! {
        <button type="button" class="ask" data-command="ask" data-ask={question.name()} aria-label={label} {onclick}>{ state }</button>
    }
}
