//! The errors in a lesson that a user has written.

use crate::features::tour::texts as words;
use crate::ui::dialogs::Dialog;
use yew::prelude::*;

/// The dialog that lists the errors in a lesson.
pub fn errors_view(faults: &[String], onclose: Callback<()>) -> Html {
    html! {
        <Dialog name="faults" title={words::LESSON_ERRORS.now()} {onclose}>
            <p>{ words::LESSON_ERRORS_HELP.now() }</p>
            <ol class="faults" lang="en">{ for faults.iter().map(|fault| html! { <li>{ fault }</li> }) }</ol>
        </Dialog>
    }
}
