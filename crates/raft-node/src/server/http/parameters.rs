//! The parameters of an address.

use crate::mutex::lock;
use crate::server::http::binary;
use axum::extract::{Request, State};
use axum::http::header::WARNING;
use axum::http::{HeaderValue, Method, Uri};
use axum::middleware::Next;
use axum::response::Response;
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

/// Names each parameter that a route ignores. It cannot be refused, because programs may be sending it.
pub(super) async fn warn_of_unknown(State(logged): State<Logged>, request: Request, next: Next) -> Response {
    let known: &[&str] = match request.uri().path() {
        "/v1/keys" | "/v1/watch" => &["prefix", "after"],
        path if path.starts_with("/v1/keys/") && request.method() == Method::PUT => &["ttl"],
        _ => &[],
    };
    let unknown = pairs(request.uri()).filter(|(name, _)| known.iter().all(|known| known.as_bytes() != name));
    let warning = |(name, _): (Vec<u8>, &str)| {
        let name = &name[..name.len().min(NAME_BYTES_MAX)];
        let name = percent_encode(name, NAME_ESCAPES);
        let known = if known.is_empty() {
            "none".to_owned()
        } else {
            known.join(" and ")
        };
        format!("the parameter {name} is unknown, and is ignored: this request takes {known}")
    };
    let warnings: Vec<_> = unknown.take(NAMES_MAX).map(warning).collect();
    let mut response = next.run(request).await;
    for warning in warnings {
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
