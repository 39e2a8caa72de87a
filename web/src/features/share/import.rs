//! Opens a file that the user chooses or drops on the page.

use crate::browser::files;
use crate::features::request::{Reply, Request};
use crate::features::trace;
use crate::i18n;
use raft_lab::Lab;
use raft_lab::modes::place::Place;
use raft_lab::texts as lab_texts;
use raft_lessons::{LessonLink, Opened as File};
use raft_sim::Recording;
use raft_tape::{Incident, Trace};
use web_sys::{FileList, HtmlElement, HtmlInputElement};
use yew::prelude::*;

/// The size of the largest file that the page reads, in bytes. Recordings and lessons have a lower limit.
const FILE_BYTES_MAX: u64 = 64 << 20;

#[derive(Debug)]
pub enum Msg {
    /// A file is dragged over the page (`true`), or the drag has ended (`false`).
    Dragged(bool),
    Dropped(Option<FileList>),
    /// A file was chosen in the file dialog.
    FileChosen,
    /// The bytes of a file and their text, or `None` if the browser could not read it.
    FileRead(Option<(Vec<u8>, String)>),
}

pub struct Import {
    input: NodeRef,
    /// `true` while a file is dragged over the page.
    dragged: bool,
    send: Callback<Msg>,
}

impl Import {
    pub fn new(send: Callback<Msg>) -> Self {
        Self {
            input: NodeRef::default(),
            dragged: false,
            send,
        }
    }

    /// `is_watching` is `true` if the page watches a real cluster.
    pub fn update(&mut self, msg: Msg, lab: &mut Lab, is_watching: bool) -> Reply {
        match msg {
            Msg::Dragged(dragged) => {
                return Reply::render_if(std::mem::replace(&mut self.dragged, dragged) != dragged);
            }
            Msg::Dropped(files) => {
                self.dragged = false;
                self.read(files, lab, is_watching);
            }
            Msg::FileChosen => {
                if let Some(input) = self.input.cast::<HtmlInputElement>() {
                    self.read(input.files(), lab, is_watching);
                    // Clear the field. The browser reports a choice only if it differs from the previous one.
                    input.set_value("");
                }
            }
            Msg::FileRead(file) => {
                match parse(file) {
                    Ok(request) => return Reply::from(Request::ShowAll).and(request),
                    Err(error) => lab.show_error(error),
                }
                return Request::ShowAll.into();
            }
        }
        Reply::RENDER
    }

    /// Reads a file. Reports an error if there is not exactly one file, or if it is too large.
    fn read(&self, files: Option<FileList>, lab: &mut Lab, is_watching: bool) {
        let Some(file) = files
            .filter(|files| files.length() == 1)
            .and_then(|files| files.get(0))
        else {
            return lab.show_error(i18n::ONLY_ONE_FILE);
        };
        #[allow(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a number of bytes"
        )]
        let bytes = file.size() as u64;
        if is_watching {
            lab.notify(lab_texts::NO_OTHER_RUNS);
            return;
        }
        if bytes > FILE_BYTES_MAX {
            lab.show_error(i18n::file_too_large(bytes, FILE_BYTES_MAX));
            return;
        }
        let send = self.send.clone();
        yew::platform::spawn_local(async move { send.emit(Msg::FileRead(files::read(file).await)) });
    }

    /// Opens the browser's file dialog.
    pub fn choose_file(&self) {
        if let Some(input) = self.input.cast::<HtmlElement>() {
            input.click();
        }
    }

    pub fn view(&self) -> Html {
        // No `accept`: iOS would grey out the extensions that it does not know, such as `.trace`.
        html! {
            <>
                <input ref={self.input.clone()} type="file" hidden=true data-field="file"
                       onchange={self.send.reform(|_: Event| Msg::FileChosen)} />
                if self.dragged { <p class="drop-here" data-drop="">{ i18n::DROP_HERE.now() }</p> }
            </>
        }
    }
}

/// Returns the request that opens the content of a file: a lesson, a recording, an incident or a trace.
fn parse(file: Option<(Vec<u8>, String)>) -> Result<Request, String> {
    let (bytes, text) = file.ok_or_else(|| i18n::UNREADABLE_FILE.to_owned())?;
    if Incident::is_incident(&bytes) {
        return Ok(Request::OpenIncident(bytes));
    }
    if Trace::is_trace(text.as_bytes()) {
        return trace::open(&text);
    }
    if bytes.len() > Recording::BYTES_MAX {
        return Err(i18n::file_too_large(
            bytes.len() as u64,
            Recording::BYTES_MAX as u64,
        ));
    }
    Ok(
        match File::read_decoded(&bytes, &text).map_err(|error| i18n::error_text(&error))? {
            File::Lesson(text) => Request::go_to(Place::Lesson(LessonLink { text, stop: None })),
            File::Recording(saved) => Request::OpenSaved(saved),
        },
    )
}
