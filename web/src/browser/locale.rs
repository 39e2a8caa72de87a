//! Language of the page, stored in the `lang` attribute of the root element. theme.js sets it before the page
//! is drawn, from the address, the saved choice or the browser's preference.

use crate::browser::{storage, window};
use crate::i18n::{Language, set_language};

const fn name(language: Language) -> &'static str {
    match language {
        Language::English => "en",
        Language::German => "de",
    }
}

/// Sets the language of all texts to that of the root element.
pub fn begin() {
    let root = window()
        .document()
        .and_then(|document| document.document_element());
    if root.and_then(|root| root.get_attribute("lang")).as_deref() == Some(name(Language::German)) {
        apply_language(Language::German);
    }
}

/// Switches the language and saves the choice.
pub fn choose(language: Language) {
    storage::save_language(name(language));
    apply_language(language);
}

fn apply_language(language: Language) {
    set_language(language);
    let Some(document) = window().document() else {
        return;
    };
    if let Some(root) = document.document_element() {
        let _ = root.set_attribute("lang", name(language));
    }
}

/// Formats the local date and time for a language, such as `en`. `millis` is a time in milliseconds since 1970.
#[allow(clippy::cast_precision_loss, reason = "a number of milliseconds")]
pub fn format_date(millis: u64, language: &str) -> String {
    let date = js_sys::Date::new(&wasm_bindgen::JsValue::from_f64(millis as f64));
    date.to_locale_string(language, &wasm_bindgen::JsValue::UNDEFINED)
        .into()
}
