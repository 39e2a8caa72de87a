//! Answers requests for the files of the page.

use crate::page::files::{self, content_type};
use axum::http::header::{ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_TYPE, VARY};
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse, Response};

pub(super) async fn serve(uri: Uri, headers: HeaderMap) -> Response {
    let files = match files::all() {
        Ok(files) => files,
        Err(error) if uri.path() == "/" => return error.to_string().into_response(),
        Err(_) => &[],
    };
    let name = match uri.path() {
        "/" => "index.html",
        path => path.trim_start_matches('/'),
    };
    let Some(file) = files.iter().find(|file| file.name == name) else {
        return (StatusCode::NOT_FOUND, "There is no such file.\n").into_response();
    };
    let common = [
        (CONTENT_TYPE, content_type(name)),
        (CACHE_CONTROL, "no-cache"),
        (VARY, "accept-encoding"),
    ];
    if accepts_deflate(&headers) {
        return (common, [(CONTENT_ENCODING, "deflate")], file.compressed).into_response();
    }
    (common, file.content()).into_response()
}

fn accepts_deflate(headers: &HeaderMap) -> bool {
    let accepted = headers.get_all(ACCEPT_ENCODING).into_iter();
    let mut codings = accepted
        .filter_map(|value| value.to_str().ok())
        .flat_map(|value| value.split(','));
    codings.any(|coding| {
        let (name, quality) = coding.split_once(';').unwrap_or((coding, ""));
        let is_refused = quality.trim().trim_start_matches("q=").parse() == Ok(0.0);
        name.trim().eq_ignore_ascii_case("deflate") && !is_refused
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn compressed_files_are_sent_only_to_clients_that_accept_them() {
        let accepts = |value: &'static str| {
            accepts_deflate(&HeaderMap::from_iter([(ACCEPT_ENCODING, value.parse().unwrap())]))
        };
        assert!(accepts("gzip, deflate, br") && accepts("gzip;q=1.0, Deflate;q=0.5"));
        assert!(!accepts("gzip, br") && !accepts("identity, deflate;q=0"));
        assert!(!accepts_deflate(&HeaderMap::new()));
    }

    #[test]
    fn every_page_file_has_content_and_a_known_type() {
        for file in files::all().unwrap() {
            assert!(!file.content().is_empty(), "{}", file.name);
            assert_ne!(
                content_type(file.name),
                "application/octet-stream",
                "{}",
                file.name
            );
        }
    }
}
