//! The files of the Raftarium page, which the build script stores in this program.

use crate::error::Error;
use axum::http::header::{ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_TYPE, VARY};
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse, Response};

struct PageFile {
    name: &'static str,
    /// The content, compressed with zlib, which HTTP calls `deflate`.
    compressed: &'static [u8],
}

static FILES: &[PageFile] = include!(concat!(env!("OUT_DIR"), "/page_files.rs"));

const PAGE_MISSING: &str =
    "this binary was built without the page: build it from sources that include page.bin";

/// Fails if this binary was built without the page.
pub(super) fn check_present() -> Result<(), Error> {
    if FILES.is_empty() {
        return Err(Error::Node(PAGE_MISSING.to_owned()));
    }
    Ok(())
}

pub(super) async fn serve(uri: Uri, headers: HeaderMap) -> Response {
    let name = match uri.path() {
        "/" if FILES.is_empty() => return PAGE_MISSING.into_response(),
        "/" => "index.html",
        path => path.trim_start_matches('/'),
    };
    let Some(file) = FILES.iter().find(|file| file.name == name) else {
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
    // Decompression cannot fail, because the build script has compressed the file.
    let content = miniz_oxide::inflate::decompress_to_vec_zlib(file.compressed).unwrap_or_default();
    (common, content).into_response()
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

/// Returns the media type of a file. Browsers compile a WebAssembly program during its download only if its
/// type is `application/wasm`.
fn content_type(name: &str) -> &'static str {
    match name.rsplit_once('.').map(|(_, extension)| extension) {
        Some("html") => "text/html; charset=utf-8",
        Some("js" | "mjs") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("wasm") => "application/wasm",
        Some("json") => "application/json",
        Some("webmanifest") => "application/manifest+json",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("woff2") => "font/woff2",
        Some("txt") => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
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
        for file in FILES {
            let content = miniz_oxide::inflate::decompress_to_vec_zlib(file.compressed).unwrap();
            assert!(!content.is_empty(), "{}", file.name);
            assert_ne!(
                content_type(file.name),
                "application/octet-stream",
                "{}",
                file.name
            );
        }
    }
}
