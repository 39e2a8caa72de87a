//! Files that the page loads on demand: the cards and the tour's chapters. boot.js knows their
//! addresses and hashes.

use crate::browser::request_boot_resource;
use wasm_bindgen::JsValue;

pub async fn cards() -> Option<String> {
    request_boot_resource("cards")
        .await
        .as_ref()
        .and_then(JsValue::as_string)
}

pub async fn chapters() -> Option<String> {
    request_boot_resource("tour")
        .await
        .as_ref()
        .and_then(JsValue::as_string)
}
