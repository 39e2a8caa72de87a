//! Files that the user opens or saves, and the clipboard. The browser may refuse access to any of them.

use crate::browser::window;
use gloo_file::futures::{read_as_bytes, read_as_text};
use js_sys::{Array, Function, Promise, Reflect};
use raft_tape::Incident;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, BlobPropertyBag, DragEvent, File, HtmlElement, Url};

/// Returns the dragged files, or `None` if something else is dragged.
pub fn dragged(event: &DragEvent) -> Option<web_sys::DataTransfer> {
    let transfer = event.data_transfer()?;
    transfer
        .types()
        .includes(&JsValue::from_str("Files"), 0)
        .then_some(transfer)
}

/// Returns the bytes of a file, and their text as UTF-8, or as UTF-16 if they have its byte-order mark.
/// An incident has no text, which could take three times its size.
pub async fn read(file: File) -> Option<(Vec<u8>, String)> {
    // A reader would obey an encoding in the file's type.
    let blob = gloo_file::Blob::from(file.slice().ok()?);
    let bytes = read_as_bytes(&blob).await.ok()?;
    let text = match Incident::is_incident(&bytes) {
        true => String::new(),
        false => read_as_text(&blob).await.ok()?,
    };
    Some((bytes, text))
}

/// Creates a file with this text and MIME type.
pub fn blob(kind: &str, text: &str) -> Option<Blob> {
    let options = BlobPropertyBag::new();
    options.set_type(kind);
    let parts = Array::of1(&JsValue::from_str(text));
    Blob::new_with_str_sequence_and_options(&parts, &options).ok()
}

/// Downloads a file under this name. Returns `None` if the browser refuses.
pub fn save(name: &str, blob: &Blob) -> Option<()> {
    let address = Url::create_object_url_with_blob(blob).ok()?;
    let link = window().document()?.create_element("a").ok()?;
    link.set_attribute("href", &address).ok()?;
    link.set_attribute("download", name).ok()?;
    link.unchecked_ref::<HtmlElement>().click();
    // Free the file's memory after a minute, because the browser has started the download by then.
    crate::browser::set_timeout(60_000, move || {
        let _ = Url::revoke_object_url(&address);
    });
    Some(())
}

/// Copies a text to the clipboard. Returns `false` without https or without permission.
pub async fn copy(text: String) -> bool {
    // The clipboard is looked up by name, because browsers do not define it on pages without https.
    let promise = || -> Option<Promise> {
        let clipboard = Reflect::get(&window().navigator(), &"clipboard".into()).ok()?;
        let write: Function = Reflect::get(&clipboard, &"writeText".into())
            .ok()?
            .dyn_into()
            .ok()?;
        write
            .call1(&clipboard, &JsValue::from_str(&text))
            .ok()?
            .dyn_into()
            .ok()
    };
    match promise() {
        Some(promise) => JsFuture::from(promise).await.is_ok(),
        None => false,
    }
}
