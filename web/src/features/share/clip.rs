//! Recording of the stage as a video clip, with the browser's `MediaRecorder`. The caller provides the
//! pictures.
//!
//! The browser records in real time, so the recorder is paused while nothing moves.

use crate::browser::listen::Listener;
use crate::browser::{canvas, window};
use crate::features::share::picture;
use js_sys::Reflect;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::spawn_local;
use web_sys::{
    Blob, BlobEvent, CanvasRenderingContext2d, HtmlCanvasElement, MediaRecorder, MediaRecorderOptions,
    MediaStream, MediaStreamTrack, RecordingState,
};

/// Each type with its extension, the best first. QuickTime opens only the first.
const FORMATS: [(&str, &str); 2] = [("video/mp4;codecs=avc1", "mp4"), ("video/webm", "webm")];
/// Pictures per second: enough for smooth movement, and few enough not to slow down the page.
const FRAME_RATE: f64 = 15.0;
/// Maximum length of a clip, in milliseconds.
const LENGTH_MAX_MILLIS: f64 = 60_000.0;
/// Maximum time that one frame adds to the length of the clip, in milliseconds. If more time has passed since
/// the previous frame, the browser delayed the frame.
const FRAME_MAX_MILLIS: f64 = 250.0;

/// A clip that is being recorded. Dropping the clip discards the recording.
pub struct Clip {
    recorder: MediaRecorder,
    stream: MediaStream,
    canvas: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
    /// `true` while the browser is loading a picture for the clip.
    busy: Rc<Cell<bool>>,
    /// Length of the clip, in milliseconds.
    length: f64,
    /// Value of `length` at the latest picture. Negative infinity before the first picture.
    last_picture_at: f64,
    last: Option<f64>,
    _done: Listener<BlobEvent>,
}

/// Returns the type and the extension of the best format that this browser records.
pub fn format() -> Option<(&'static str, &'static str)> {
    (FORMATS.into_iter()).find(|(mime_type, _)| MediaRecorder::is_type_supported(mime_type))
}

/// Returns `true` if this browser can record a canvas.
pub fn is_possible() -> bool {
    let has = |target: &JsValue, name: &str| Reflect::has(target, &name.into()).unwrap_or(false);
    let can_capture = || canvas((1, 1)).is_some_and(|(canvas, _)| has(&canvas, "captureStream"));
    has(&window(), "MediaRecorder") && format().is_some() && can_capture()
}

impl Clip {
    /// Creates a paused clip of this size in pixels. `done` is called with the finished file. Returns `None`
    /// if the browser cannot record clips.
    pub fn new((width, height): (u32, u32), done: impl Fn(Option<Blob>) + 'static) -> Option<Self> {
        if !is_possible() {
            return None;
        }
        // Video encoders need even widths and heights.
        let (canvas, context) = canvas((width & !1, height & !1))?;
        let stream = canvas.capture_stream_with_frame_request_rate(FRAME_RATE).ok()?;
        let options = MediaRecorderOptions::new();
        options.set_mime_type(format()?.0);
        let recorder =
            MediaRecorder::new_with_media_stream_and_media_recorder_options(&stream, &options).ok()?;
        let listener = Listener::new(&recorder, "dataavailable", move |event: BlobEvent| {
            done(event.data());
        });
        recorder.start().ok()?;
        recorder.pause().ok()?;
        Some(Self {
            recorder,
            stream,
            canvas,
            context,
            busy: Rc::default(),
            length: 0.0,
            last_picture_at: f64::NEG_INFINITY,
            last: None,
            _done: listener,
        })
    }

    /// Returns the length of the clip in seconds.
    pub fn seconds(&self) -> u64 {
        #[allow(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a minute at most"
        )]
        let seconds = (self.length / 1_000.0) as u64;
        seconds
    }

    /// Resumes the recording if `runs` is `true`, otherwise pauses it.
    pub fn run(&mut self, runs: bool) {
        if !runs {
            self.last = None;
        }
        let _ = match self.recorder.state() {
            RecordingState::Paused if runs => self.recorder.resume(),
            RecordingState::Recording if !runs => self.recorder.pause(),
            _ => Ok(()),
        };
    }

    /// Adds the time since the previous frame to the length of the clip. Returns `true` if the clip needs a
    /// picture of this frame.
    pub fn frame(&mut self, millis: f64) -> bool {
        if let Some(last) = self.last.replace(millis) {
            self.length += (millis - last).clamp(0.0, FRAME_MAX_MILLIS);
        }
        let due = self.length - self.last_picture_at >= 1_000.0 / FRAME_RATE && !self.busy.get();
        if due {
            self.last_picture_at = self.length;
        }
        due
    }

    /// Returns `true` if the clip has no pictures yet.
    pub const fn is_empty(&self) -> bool {
        self.last_picture_at.is_infinite()
    }

    /// Returns `true` if the clip has reached its maximum length.
    pub fn is_full(&self) -> bool {
        self.length >= LENGTH_MAX_MILLIS
    }

    /// Draws a picture onto the canvas, scaled to fit, as soon as the browser has loaded it.
    pub fn draw(&self, svg: String) {
        let (busy, canvas, context) = (Rc::clone(&self.busy), self.canvas.clone(), self.context.clone());
        busy.set(true);
        spawn_local(async move {
            if let Some(image) = picture::read(&svg).await {
                let (width, height) = (f64::from(canvas.width()), f64::from(canvas.height()));
                let (image_width, image_height) = (f64::from(image.width()), f64::from(image.height()));
                let scale = (width / image_width).min(height / image_height);
                let (image_width, image_height) = (image_width * scale, image_height * scale);
                let (left, top) = ((width - image_width) / 2.0, (height - image_height) / 2.0);
                // A picture with more or fewer rules has another shape. Its corner has the colour of the paper.
                let _ = context.draw_image_with_html_image_element_and_sw_and_sh_and_dx_and_dy_and_dw_and_dh(
                    &image, 1.0, 1.0, 1.0, 1.0, 0.0, 0.0, width, height,
                );
                let _ = context.draw_image_with_html_image_element_and_dw_and_dh(
                    &image,
                    left,
                    top,
                    image_width,
                    image_height,
                );
            }
            busy.set(false);
        });
    }

    /// Ends the clip. Once the browser has finished the file, it is passed to the callback given to
    /// [`Clip::new`].
    pub fn end(&self) {
        let _ = self.recorder.stop();
    }
}

impl Drop for Clip {
    fn drop(&mut self) {
        if self.recorder.state() != RecordingState::Inactive {
            let _ = self.recorder.stop();
        }
        for track in self.stream.get_tracks().iter() {
            track.unchecked_ref::<MediaStreamTrack>().stop();
        }
    }
}
