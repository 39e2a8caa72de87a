//! The two lower bands of the page's frame: the caption and the bar. A mode only fills them.
//! app/frame.css gives them their places.

use crate::{browser, i18n};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

/// The sizes of a caption's type, from the usual one to the smallest.
const TYPE_SCALES: [&str; 5] = ["1", "0.88", "0.78", "0.68", "0.6"];
/// Marks a caption that is too long even in the smallest type. A phone then gives it a part of the stage.
const OVERFLOWS: &str = "data-overflows";

#[derive(Clone, Default)]
pub struct Bands {
    /// The round button at the left end of the bar.
    pub pause: Html,
    /// Where you are: the opening's stages, a lesson's stops, or the timeline.
    pub place: Html,
    /// What you can do. The last one has the place of the strong button.
    /// Those in an element with the class `frame-offers` get a row of their own on a phone.
    pub actions: Html,
    pub caption: Html,
}

impl Bands {
    /// Renders the content of an element with the class `frame-foot`.
    pub fn html(self) -> Html {
        html! {
            <>
                <div class="frame-caption">{ self.caption }</div>
                <div class="frame-bar" role="region" aria-label={i18n::CONTROLS.now()}>
                    { self.pause }
                    <div class="frame-place">{ self.place }</div>
                    <div class="frame-actions">{ self.actions }</div>
                </div>
            </>
        }
    }
}

/// Gives a long caption smaller type, so that the stage keeps its size.
#[derive(Default)]
pub struct CaptionFitter {
    /// The text that was fitted last.
    text: Option<String>,
}

impl CaptionFitter {
    /// Must be called when the band has a new size.
    pub fn forget(&mut self) {
        self.text = None;
    }

    /// Must be called after each rendering.
    pub fn fit(&mut self) {
        let Some(band) = browser::element(".frame-caption") else {
            return self.forget();
        };
        let text = band.text_content();
        if self.text == text {
            return;
        }
        self.text = text;
        let Some(caption) = band.first_element_child() else {
            return;
        };
        let style = band.unchecked_ref::<HtmlElement>().style();
        let fits = |scale| {
            let _ = style.set_property("--type-scale", scale);
            let [needed, room] = [&caption, &band].map(|one| one.get_bounding_client_rect().height());
            needed <= room
        };
        let _ = band.remove_attribute(OVERFLOWS);
        if !TYPE_SCALES.into_iter().any(fits) {
            let _ = band.set_attribute(OVERFLOWS, "");
        }
    }
}
