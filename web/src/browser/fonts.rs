//! Measures text in the page's fonts.

use crate::browser::{canvas, root_style};
use web_sys::CanvasRenderingContext2d;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Face {
    Regular,
    Bold,
    Mono,
}

/// Returns the width of a text at font size 1.
pub fn width(text: &str, face: Face) -> f64 {
    /// At small sizes, browsers round the width of each letter.
    const SIZE: f64 = 100.0;
    thread_local! {
        static CONTEXT: Option<CanvasRenderingContext2d> = canvas((1, 1)).map(|(_, context)| context);
    }
    let weight = if face == Face::Bold { "bold" } else { "normal" };
    let family = if face == Face::Mono { "--mono" } else { "--sans" };
    CONTEXT.with(|context| {
        let measured = context.as_ref().and_then(|context| {
            context.set_font(&format!("{weight} 100px {}", root_style(family)));
            context.measure_text(text).ok()
        });
        measured.map_or(0.0, |measured| measured.width() / SIZE)
    })
}
