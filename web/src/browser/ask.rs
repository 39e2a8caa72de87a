//! Sends requests to the program that serves the page, while the page shows a real cluster.

use crate::browser::window;
use crate::i18n::{Language, language};
use js_sys::{JSON, Object, Reflect, Uint8Array};
use raft_tape::FeedRequest;
use serde::Serialize;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{RequestInit, Response};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestError {
    /// The program did not answer, or its answer could not be read.
    Unreachable,
    /// The program has been restarted, so it does not accept the token of this page.
    StaleToken,
    /// The program refused the request for this reason.
    Refused(String),
}

/// Returns the events that the page does not have yet, as an encoded [`raft_tape::Feed`]. `request` contains,
/// for each node, the position up to which the page has read its events.
pub async fn feed(token: &str, request: &FeedRequest) -> Result<Vec<u8>, RequestError> {
    let response = post("live/feed", token, request).await?;
    let bytes = response.array_buffer().map_err(|_| RequestError::Unreachable)?;
    let bytes = JsFuture::from(bytes)
        .await
        .map_err(|_| RequestError::Unreachable)?;
    Ok(Uint8Array::new(&bytes).to_vec())
}

/// Performs an action on the real nodes. If it is a client's command, returns the cluster's answer.
pub async fn act(token: &str, order: &impl Serialize) -> Result<Option<String>, RequestError> {
    let response = post("live/act", token, order).await?;
    Ok(text(&response, "answer").await)
}

async fn post(path: &str, token: &str, content: &impl Serialize) -> Result<Response, RequestError> {
    let request = request(token, content).ok_or(RequestError::Unreachable)?;
    let response = JsFuture::from(window().fetch_with_str_and_init(path, &request));
    let response: Response = response
        .await
        .map_err(|_| RequestError::Unreachable)?
        .unchecked_into();
    match response.status() {
        200 => Ok(response),
        401 => Err(RequestError::StaleToken),
        _ => {
            let why = text(&response, "error").await;
            Err(why.map_or(RequestError::Unreachable, RequestError::Refused))
        }
    }
}

fn request(token: &str, content: &impl Serialize) -> Option<RequestInit> {
    let headers = Object::new();
    let language = match language() {
        Language::English => "en",
        Language::German => "de",
    };
    for (name, value) in [
        ("content-type", "application/json"),
        ("x-raftarium-token", token),
        // The language of the program's error messages.
        ("accept-language", language),
    ] {
        Reflect::set(&headers, &name.into(), &value.into()).ok()?;
    }
    let content = serde_wasm_bindgen::to_value(content).ok()?;
    let request = RequestInit::new();
    request.set_method("POST");
    request.set_headers(&headers);
    request.set_body(&JSON::stringify(&content).ok()?.into());
    Some(request)
}

/// Returns the text in the field `name` of a JSON response, or `None` if there is none.
async fn text(response: &Response, name: &str) -> Option<String> {
    let json: JsValue = JsFuture::from(response.json().ok()?).await.ok()?;
    Reflect::get(&json, &name.into()).ok()?.as_string()
}
