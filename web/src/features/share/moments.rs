//! Notes and moments. A note is a text in the link to a run. A moment is a point in a run that the user has
//! saved with a text; all moments of a run together form a lesson.

use crate::browser::files;
use crate::features::page::Page;
use crate::features::request::{Reply, Request};
use crate::features::share::texts as words;
use crate::i18n;
use crate::lab::Lab;
use crate::ui::format::seconds;
use crate::ui::icons::Icon;
use crate::ui::widgets::TextField;
use raft_lessons::LessonLink;
use raft_sim::link::Link;
use yew::prelude::*;

/// Actions for the note and the moments of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Remark {
    /// Set the note that people see when they open the link.
    Note(String),
    /// Add the current moment to the lesson.
    Keep,
    /// Change the text of the moment with this index. An empty text removes the moment.
    Say(usize, String),
    /// Play the moments as a lesson.
    Play,
    /// Save the moments as a lesson file.
    Save,
}

pub fn update(remark: Remark, lab: &mut Lab) -> Reply {
    match remark {
        Remark::Note(note) => lab.set_note(note),
        Remark::Say(number, says) => lab.say_at_moment(number, &says),
        Remark::Keep if lab.keep_moment() => {
            return Request::Confirm(words::moment_saved(lab.moments().len())).into();
        }
        Remark::Keep if lab.keeps_moments() => {
            return Request::Confirm(words::MOMENT_IS_SAVED.to_owned()).into();
        }
        Remark::Keep => lab.complain(words::no_more_moments(lab.moments().len())),
        Remark::Play | Remark::Save => {
            match lab.moments_as_lesson(&words::LESSON_TITLE, &words::LESSON_SUMMARY) {
                Ok(text) if remark == Remark::Play => {
                    return Request::OpenLesson(LessonLink { text, stop: None }).into();
                }
                Ok(text) => {
                    return Request::Download(
                        "raftarium-lesson.txt".to_owned(),
                        files::blob("text/plain", &text),
                    )
                    .into();
                }
                Err(error) => lab.complain(i18n::complaint(&error)),
            }
        }
    }
    Reply::RENDER
}

/// Renders the note for people who open the link. The note takes room from the stage, so it has a button
/// that closes it.
#[inline(never)]
pub fn note_view(page: &Page, send: &Callback<Remark>) -> Html {
    let note = page.lab.note();
    if note.is_empty() {
        return html! {};
    }
    let close = send.reform(|_: MouseEvent| Remark::Note(String::new()));
    html! {
        <aside class="note" data-note="" aria-label={words::NOTE}>
            <p>{ note }</p>
            if !page.embedded && !page.layout.slides {
                <button type="button" class="button bare" data-command="close-note" aria-label={i18n::CLOSE} onclick={close}>{ Icon::Close.html() }</button>
            }
        </aside>
    }
}

/// The part of the sharing dialog for notes and moments.
#[inline(never)]
pub fn remarks_view(page: &Page, send: &Callback<Remark>) -> Html {
    let say = |remark: Remark| send.reform(move |_: MouseEvent| remark.clone());
    let written =
        |make: fn(usize, String) -> Remark, number: usize| send.reform(move |text| make(number, text));
    let moments = page.lab.moments();
    html! {
        <>
            <h3>{ words::FOR_OTHERS }</h3>
            <label class="note-field"><span>{ words::NOTE }</span>
                <TextField name="note" max_length={Link::NOTE_MAX} value={page.lab.note().to_owned()}
                           placeholder={words::NOTE_EXAMPLE} onchange={written(|_, text| Remark::Note(text), 0)} /></label>
            <p class="quiet">{ words::MOMENTS_HELP }</p>
            if !moments.is_empty() {
                <ol class="moments" data-moments={moments.len().to_string()}>
                    { for moments.iter().enumerate().map(|(number, moment)| html! {
                        <li key={moment.event.0}>
                            <span>{ seconds(moment.at) }</span>
                            <TextField name="moment" label={AttrValue::from(words::said_at(&seconds(moment.at)))}
                                       value={moment.says.clone()} onchange={written(Remark::Say, number)} />
                            <button type="button" class="button bare" data-command="drop-moment" aria-label={words::DROP_MOMENT}
                                    onclick={say(Remark::Say(number, String::new()))}>{ Icon::Close.html() }</button>
                        </li>
                    }) }
                </ol>
            }
            <div class="actions">
                <button type="button" class="button" data-command="keep-moment" disabled={!page.lab.keeps_moments()}
                        onclick={say(Remark::Keep)}>{ words::KEEP_MOMENT }</button>
                <button type="button" class="button" data-command="play-moments" disabled={moments.is_empty()}
                        onclick={say(Remark::Play)}>{ words::PLAY_MOMENTS }</button>
                <button type="button" class="button" data-command="save-moments" disabled={moments.is_empty()}
                        onclick={say(Remark::Save)}>{ words::SAVE_MOMENTS }</button>
            </div>
        </>
    }
}
