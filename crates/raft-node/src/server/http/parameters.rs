//! The parameters of an address.

use crate::mutex::lock;
use crate::server::http::{bad_request, binary};
use axum::extract::{Request, State};
use axum::http::header::WARNING;
use axum::http::{HeaderValue, Method, Uri};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_encode};
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

/// Limits for the unknown names in a response, and in the node's log.
const NAMES_MAX: usize = 16;
const NAME_BYTES_MAX: usize = 40;
const NAME_ESCAPES: &AsciiSet = &NON_ALPHANUMERIC.remove(b'_').remove(b'-').remove(b'.');

/// The warnings that the node has logged.
pub(super) type Logged = Arc<Mutex<BTreeSet<String>>>;

fn pairs(uri: &Uri) -> impl Iterator<Item = (Vec<u8>, &str)> {
    let pairs = uri
        .query()
        .unwrap_or_default()
        .split('&')
        .filter(|pair| !pair.is_empty());
    pairs.map(|pair| {
        let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
        (decode(name), value)
    })
}

fn decode(part: &str) -> Vec<u8> {
    binary::from_address(&part.replace('+', " "))
}

/// Returns a parameter that is a key or a part of one. It is empty if it is missing.
pub(super) fn key(uri: &Uri, name: &str) -> Vec<u8> {
    let found = pairs(uri).find(|(given, _)| given == name.as_bytes());
    found.map(|(_, value)| decode(value)).unwrap_or_default()
}

/// Refuses a write with an unknown parameter, which may be a condition or a lifetime. A read only gets a warning.
pub(super) async fn check_names(State(logged): State<Logged>, request: Request, next: Next) -> Response {
    let known: &[&str] = match request.uri().path() {
        "/v1/keys" | "/v1/watch" => &["prefix", "after"],
        path if path.starts_with("/v1/keys/") && request.method() == Method::PUT => &["ttl"],
        _ => &[],
    };
    let takes = if known.is_empty() {
        "this request takes none".to_owned()
    } else {
        format!("this request takes {}", known.join(" and "))
    };
    let unknown = pairs(request.uri()).filter(|(name, _)| known.iter().all(|known| known.as_bytes() != name));
    let escape = |(name, _): (Vec<u8>, &str)| {
        percent_encode(&name[..name.len().min(NAME_BYTES_MAX)], NAME_ESCAPES).to_string()
    };
    let names: Vec<_> = unknown.take(NAMES_MAX).map(escape).collect();
    if let Some(name) = names.first().filter(|_| !request.method().is_safe()) {
        let text = format!("the parameter {name} is unknown, so nothing was changed: {takes}");
        return bad_request(text).into_response();
    }
    let mut response = next.run(request).await;
    for name in names {
        let warning = format!("the parameter {name} is unknown, and is ignored: {takes}");
        if let Ok(value) = HeaderValue::try_from(format!("299 - \"{warning}\"")) {
            response.headers_mut().append(WARNING, value);
        }
        let mut logged = lock(&logged);
        if logged.len() < NAMES_MAX && logged.insert(warning.clone()) {
            log::warn!("in an HTTP request, {warning}");
        }
    }
    response
}
