//! Exports of a run: a link, a file, embed code, a Rust test, and pictures and clips of the stage.

use crate::browser::{address, element, files, fonts, set_timeout};
use crate::features::layout::Overlay;
use crate::features::page::Page;
use crate::features::request::{Reply, Request};
use crate::features::share::caption::Caption;
use crate::features::share::clip::{self, Clip};
use crate::features::share::embed_code;
use crate::features::share::moments;
use crate::features::share::moments::Annotation;
use crate::features::share::picture;
use crate::features::share::texts;
use crate::i18n;
use crate::stage::Stage;
use crate::stage::scene::{Motion, Scene};
use crate::ui::geometry::Rect;
use crate::ui::widgets::select_all;
use raft_lab::Lab;
use raft_lab::command::Command;
use raft_lab::modes::given::texts::without_hint;
use raft_lab::modes::presentation::Panel;
use raft_lab::narration::notices::Notice;
use raft_lab::visit::Visit;
use raft_lab::visit::share::Subject;
use raft_narration::conditions::texts::variant as variant_name;
use raft_narration::conditions::variant::Variant;
use raft_narration::format::seconds;
use raft_sim::Saved;
use raft_sim::goal::Goal;
use wasm_bindgen::JsCast;
use web_sys::{Blob, Element};
use yew::platform::spawn_local;
use yew::prelude::*;

/// The number of PNG pixels per pixel of the stage. With a value of 2, the picture is sharp on
/// high-resolution screens.
const PNG_SCALE: f64 = 2.0;

/// The time for which a confirmation is shown.
const CONFIRMATION_MILLIS: i32 = 7_000;

/// The number of clip pixels per pixel of the stage: sharp enough for a slide, and fast enough to draw while
/// the run plays.
const CLIP_SCALE: f64 = 1.5;

/// Yew messages about exports.
#[derive(Debug)]
pub enum Msg {
    /// A link or embed code is in the clipboard. The text confirms that.
    Copied(String),
    /// The browser has refused. The dialog lets the user copy by hand.
    NotCopied(Overlay),
    /// The file name and the picture; `None` if the browser could not create it.
    PictureReady(String, Option<Blob>),
    /// The finished clip; `None` if the browser recorded nothing.
    ClipReady(Option<Blob>),
    /// An action for the note or the moments.
    Annotation(Annotation),
    /// The time for showing the confirmation with this text has passed.
    ConfirmationExpired(String),
}

pub struct Export {
    /// The video clip that is being recorded.
    pub clip: Option<Clip>,
    /// True if the browser can record clips.
    pub can_record_clips: bool,
    send: Callback<Msg>,
}

impl Export {
    pub fn new(send: Callback<Msg>) -> Self {
        Self {
            clip: None,
            can_record_clips: clip::is_possible(),
            send,
        }
    }

    pub fn update(&mut self, msg: Msg, lab: &mut Lab) -> Reply {
        match msg {
            Msg::Annotation(annotation) => return moments::update(annotation, lab),
            Msg::Copied(text) => self.confirm_copy(text, lab),
            Msg::NotCopied(dialog) => return Request::Open(dialog).into(),
            Msg::ConfirmationExpired(text) => {
                if lab.notice().is_some_and(|notice| notice.text == text) {
                    lab.dismiss();
                }
            }
            Msg::PictureReady(_, None) => lab.show_error(texts::NO_PICTURE),
            Msg::PictureReady(name, blob) => self.download(&name, blob, lab),
            Msg::ClipReady(blob) => {
                let full = self.clip.take().is_some_and(|clip| !clip.is_empty());
                match blob.filter(|_| full) {
                    Some(blob) => {
                        let (_, extension) = clip::format().unwrap_or_default();
                        self.download(&file_name(lab, extension), Some(blob), lab);
                    }
                    None => lab.show_error(texts::EMPTY_CLIP),
                }
            }
        }
        Reply::RENDER
    }

    /// Runs a command that saves a file.
    pub fn command(&mut self, command: Command, lab: &mut Lab, stage: &Stage, motion: Motion) {
        match command {
            Command::Save => self.save(lab),
            Command::SaveTest => self.save_test(lab),
            Command::SaveSvg | Command::SavePng => match picture(lab, stage, motion) {
                Some((svg, _)) if command == Command::SaveSvg => {
                    self.download(&file_name(lab, "svg"), files::blob("image/svg+xml", &svg), lab);
                }
                Some((svg, caption)) => {
                    let (send, name, size) = (
                        self.send.clone(),
                        file_name(lab, "png"),
                        picture::pixels(&caption, PNG_SCALE),
                    );
                    spawn_local(
                        async move { send.emit(Msg::PictureReady(name, picture::png(svg, size).await)) },
                    );
                }
                None => lab.show_error(texts::NO_PICTURE),
            },
            Command::SaveClip => self.toggle_clip(lab, stage, motion),
            _ => {}
        }
    }

    /// Copies the link to this subject. The error says why there is none.
    pub fn copy_link(&self, subject: Subject, visit: &Visit) -> Result<(), Notice> {
        let link = address::page() + "#" + &visit.link(subject)?;
        let left_out = if subject == Subject::Run {
            visit.lab.branches().others().count()
        } else {
            0
        };
        self.copy(link, texts::link_copied(subject.opens(), left_out), Overlay::Link);
        Ok(())
    }

    pub fn copy_embed(&self, visit: &Visit) -> Result<(), Notice> {
        let title = texts::embed_title(visit.lab.cluster().nodes());
        let code = embed_code::code(&address::page(), &visit.link_for_frame()?, &title);
        self.copy(
            code,
            texts::embed_copied(visit.lab.branches().others().count()),
            Overlay::Embed,
        );
        Ok(())
    }

    fn copy(&self, text: String, confirmation: String, dialog: fn(String) -> Overlay) {
        let send = self.send.clone();
        spawn_local(async move {
            let is_copied = files::copy(text.clone()).await;
            send.emit(if is_copied {
                Msg::Copied(confirmation)
            } else {
                Msg::NotCopied(dialog(text))
            });
        });
    }

    /// Saves the run as a file that opens at the current moment.
    fn save(&self, lab: &mut Lab) {
        let saved = Saved {
            recording: lab.recording(),
            event: lab.event(),
            note: lab.history().note().to_owned(),
            shows_step: lab.shown_step().is_some(),
        };
        let name = format!("raftarium-{:x}.json", saved.recording.seed);
        self.download(&name, files::blob("application/json", &saved.to_json()), lab);
    }

    fn save_test(&self, lab: &mut Lab) {
        let recording = lab.recording();
        // The file is named after its Rust module, whose name cannot contain a hyphen.
        let name = format!("seed_{:x}", recording.seed);
        let test = raft_sim::export::rust_test(&recording, &Goal::AnyInvariant, &name);
        self.download(&(name + ".rs"), files::blob("text/x-rust", &test), lab);
    }

    /// Starts or ends the recording of a clip.
    fn toggle_clip(&mut self, lab: &mut Lab, stage: &Stage, motion: Motion) {
        if let Some(clip) = &self.clip {
            return clip.end();
        }
        let send = self.send.clone();
        let done = move |blob| send.emit(Msg::ClipReady(blob));
        self.clip = picture(lab, stage, motion).and_then(|(svg, caption)| {
            let clip = Clip::new(picture::pixels(&caption, CLIP_SCALE), done)?;
            // Browsers load the first picture slowly, so draw one before the run plays.
            clip.draw(svg);
            Some(clip)
        });
        if self.clip.is_none() {
            lab.show_error(texts::NO_CLIPS);
        }
    }

    /// Adds the current frame to the clip, if one is being recorded and the run plays. Ends the clip when it
    /// reaches its maximum length.
    pub fn record_frame(&mut self, millis: f64, lab: &Lab, stage: &Stage, motion: Motion) {
        if !lab.playing() {
            return;
        }
        let Some(mut clip) = self.clip.take() else { return };
        if clip.frame(millis)
            && let Some((svg, _)) = picture(lab, stage, motion)
        {
            clip.draw(svg);
        }
        if clip.is_full() {
            clip.end();
        }
        self.clip = Some(clip);
    }

    /// Saves a file, or reports that the browser did not allow it.
    pub fn download(&self, name: &str, blob: Option<Blob>, lab: &mut Lab) {
        if blob.and_then(|blob| files::save(name, &blob)).is_some() {
            self.confirm(texts::saved(name), lab);
        } else {
            lab.show_error(i18n::NOT_SAVED);
        }
    }

    /// Confirms that a link or embed code was copied. Keys and the command search get here without the dialog,
    /// so this repeats its warning.
    fn confirm_copy(&self, mut text: String, lab: &mut Lab) {
        if address::is_file() {
            text.push(' ');
            text.push_str(&texts::OPENED_AS_FILE);
        }
        self.confirm(text, lab);
    }

    /// Shows a confirmation that disappears after a few seconds.
    pub fn confirm(&self, text: String, lab: &mut Lab) {
        lab.notify(text.clone());
        let send = self.send.clone();
        set_timeout(CONFIRMATION_MILLIS, move || {
            send.emit(Msg::ConfirmationExpired(text));
        });
    }

    pub fn onannotation(&self) -> Callback<Annotation> {
        self.send.reform(Msg::Annotation)
    }
}

/// The notice that a clip is being recorded, with a button to end it.
pub fn clip_view(page: &Page, seconds: u64) -> Html {
    let runs = page.lab.playing();
    html! {
        <div class="notice filming" data-filming={if runs { "runs" } else { "waits" }}>
            <p>{ texts::recording(seconds, runs) }</p>
            <button type="button" class="button" data-command="end-clip"
                    onclick={page.on(|_| Request::Command(Command::SaveClip))}>{ texts::END_CLIP.now() }</button>
        </div>
    }
}

/// Returns the stage as an SVG picture, with the text under it.
fn picture(lab: &Lab, stage: &Stage, motion: Motion) -> Option<(String, Caption)> {
    let scene = Scene::of(lab, motion);
    let term = scene.nodes.iter().map(|node| node.term).max().unwrap_or(0);
    let variant = variant_name(Variant::of(lab.cluster()));
    let says = shown_text(".caption-says, .course-caption").unwrap_or_default();
    let why = shown_text(".caption-why, [data-facts]").unwrap_or_default();
    let moment = texts::moment(lab.cluster().seed(), &seconds(lab.now()), term);
    // The answers about a table of logs depend on no seed, time or variant.
    let when = match lab.presentation().panel {
        Panel::Editor => String::new(),
        _ => format!("{moment} \u{b7} {variant}"),
    };
    let layout = stage.layout();
    let (both, board) = (layout.areas.network.and(layout.areas.board), layout.areas.board);
    let drawn = match lab.presentation().panel {
        // The table's editor is in place of the network.
        Panel::Editor => Rect::new(
            (board.left - 16.0).max(0.0),
            board.top,
            layout.size.width,
            board.bottom,
        ),
        _ => Rect::new(0.0, both.top, layout.size.width, both.bottom),
    };
    let remarks = [lab.history().note().to_owned(), lab.changed_rules().join("\n")].join("\n");
    let caption = Caption::of(drawn, [&says, without_hint(&why), &when], &remarks, fonts::width);
    Some((picture::svg(stage.sheets(), &caption)?, caption))
}

/// Returns a sentence as the page shows it, whichever mode has written it.
fn shown_text(selector: &str) -> Option<String> {
    let copy: Element = element(selector)?
        .clone_node_with_deep(true)
        .ok()?
        .unchecked_into();
    select_all(&copy, "button").iter().for_each(Element::remove);
    copy.text_content()
}

/// Returns a file name with the seed and the time of the run.
fn file_name(lab: &Lab, extension: &str) -> String {
    let (seed, at) = (lab.cluster().seed(), lab.now().0 / 1_000);
    format!("raftarium-{seed:x}-{at}ms.{extension}")
}
