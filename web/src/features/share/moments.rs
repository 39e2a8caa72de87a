//! Notes and moments. A note is a text in the link to a run. A moment is a point in a run that the user has
//! saved with a text; all moments of a run together form a lesson.

use crate::browser::files;
use crate::features::page::Page;
use crate::features::request::{Reply, Request};
use crate::features::share::texts as words;
use crate::i18n;
use crate::ui::icons::Icon;
use crate::ui::widgets::TextField;
use raft_lab::Lab;
use raft_lab::history::branches::NAME_CHARS_MAX;
use raft_lab::history::moments::{TEXT_CHARS_MAX, TITLE, excess_words};
use raft_lab::modes::place::Place;
use raft_lessons::{Caption, LessonLink};
use raft_narration::format::seconds;
use raft_sim::link::Link;
use yew::prelude::*;

/// Actions for the note and the moments of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Annotation {
    /// Set the note that people see when they open the link.
    Note(String),
    /// Add the current moment to the lesson.
    KeepMoment,
    /// Change the text of the moment with this index. An empty text removes the moment.
    SetText(usize, String),
    /// Set the title of the lesson.
    Title(String),
    /// Play the moments as a lesson.
    Play,
    /// Save the moments as a lesson file.
    Save,
}

pub fn update(annotation: Annotation, lab: &mut Lab) -> Reply {
    match annotation {
        Annotation::Note(note) => {
            lab.change(|parts, _| parts.history.set_note(note));
            return Request::Annotated.into();
        }
        Annotation::SetText(number, says) => {
            lab.change(|parts, _| parts.history.set_moment_text(number, &says));
            return Request::Annotated.into();
        }
        Annotation::Title(title) => {
            lab.change(|parts, _| parts.history.set_lesson_title(&title));
            return Request::Annotated.into();
        }
        Annotation::KeepMoment if lab.keep_moment() => {
            let confirmation = words::moment_saved(lab.history().moments().len());
            return Reply::from(Request::Annotated).and(Request::Confirm(confirmation));
        }
        Annotation::KeepMoment if lab.is_in_lesson() => return Request::CloseOverlay.into(),
        Annotation::KeepMoment if lab.history().keeps_moments() => {
            return Request::Confirm(words::MOMENT_IS_SAVED.to_owned()).into();
        }
        Annotation::KeepMoment => lab.show_error(words::no_more_moments(lab.history().moments().len())),
        Annotation::Play | Annotation::Save => match lab.history().moments_as_lesson() {
            Ok(text) if annotation == Annotation::Play => {
                return Request::go_to(Place::Lesson(LessonLink { text, stop: None })).into();
            }
            Ok(text) => {
                let file = files::blob("text/plain", &text);
                return Request::Download("raftarium-lesson.txt".to_owned(), file).into();
            }
            Err(error) => lab.show_error(error),
        },
    }
    Reply::RENDER
}

/// Says what a lesson will leave out of this text.
fn limit(text: &str) -> Option<String> {
    let excess = excess_words(text);
    (excess > 0).then(|| words::too_many_words(excess, Caption::WORDS_MAX))
}

/// Renders the note for people who open the link. The note takes room from the stage, so it has a button
/// that closes it.
pub fn note_view(page: &Page, send: &Callback<Annotation>) -> Html {
    let note = page.lab.history().note();
    if note.is_empty() {
        return html! {};
    }
    let close = send.reform(|_: MouseEvent| Annotation::Note(String::new()));
    html! {
        <aside class="note" data-note="" aria-label={words::NOTE.now()}>
            <p>{ note }</p>
            if !page.embedded && !page.layout.slides {
                <button type="button" class="button bare" data-command="close-note" aria-label={i18n::CLOSE.now()} onclick={close}>{ Icon::Close.html() }</button>
            }
        </aside>
    }
}

/// The part of the sharing dialog for notes and moments.
pub fn annotations_view(page: &Page, send: &Callback<Annotation>) -> Html {
    let on_click = |annotation: Annotation| send.reform(move |_: MouseEvent| annotation.clone());
    let written =
        |make: fn(usize, String) -> Annotation, number: usize| send.reform(move |text| make(number, text));
    let moments = page.lab.history().moments();
    html! {
        <>
            <h3>{ words::NOTE_AND_LESSON.now() }</h3>
            <label class="note-field"><span>{ words::NOTE.now() }</span>
                <TextField name="note" max_length={Link::NOTE_MAX} value={page.lab.history().note().to_owned()}
                           placeholder={words::NOTE_EXAMPLE.now()} onchange={written(|_, text| Annotation::Note(text), 0)} /></label>
            <p class="quiet">{ words::MOMENTS_HELP.now() }</p>
            if !moments.is_empty() {
                <label class="note-field"><span>{ words::LESSON_TITLE.now() }</span>
                    <TextField name="lesson-title" max_length={NAME_CHARS_MAX} value={page.lab.history().lesson_title().to_owned()}
                               placeholder={TITLE.now()} onchange={written(|_, text| Annotation::Title(text), 0)} /></label>
                <ol class="moments" data-moments={moments.len().to_string()}>
                    { for moments.iter().enumerate().map(|(number, moment)| html! {
                        <li key={moment.event.0}>
                            <span>{ seconds(moment.at) }</span>
                            <TextField name="moment" label={AttrValue::from(words::text_at(&seconds(moment.at)))}
                                       max_length={TEXT_CHARS_MAX} remark={Callback::from(|text: String| limit(&text))}
                                       value={moment.says.clone()} onchange={written(Annotation::SetText, number)} />
                            <button type="button" class="button bare" data-command="drop-moment" aria-label={words::DROP_MOMENT.now()}
                                    onclick={on_click(Annotation::SetText(number, String::new()))}>{ Icon::Close.html() }</button>
                        </li>
                    }) }
                </ol>
            }
            <div class="actions">
                <button type="button" class="button" data-command="keep-moment" disabled={!page.lab.history().keeps_moments()}
                        onclick={on_click(Annotation::KeepMoment)}>{ words::KEEP_MOMENT.now() }</button>
                <button type="button" class="button" data-command="play-moments" disabled={moments.is_empty()}
                        onclick={on_click(Annotation::Play)}>{ words::PLAY_MOMENTS.now() }</button>
                <button type="button" class="button" data-command="save-moments" disabled={moments.is_empty()}
                        onclick={on_click(Annotation::Save)}>{ words::SAVE_MOMENTS.now() }</button>
            </div>
        </>
    }
}
