//! The files of the Raftarium page, which the build script stores in this program.
//!
//! A debug build prefers the directory that `RAFTARIUM_PAGE_FILES` names at run time. So browser tests can use
//! the page that was just built, without compiling this program again.

use crate::error::Error;

pub(crate) struct PageFile {
    /// The path below the page's directory, with `/` on every system.
    pub(crate) name: &'static str,
    /// The content, compressed with zlib, which HTTP calls `deflate`.
    pub(crate) compressed: &'static [u8],
}

impl PageFile {
    pub(crate) fn content(&self) -> Vec<u8> {
        miniz_oxide::inflate::decompress_to_vec_zlib(self.compressed)
            .expect("we have compressed the file ourselves")
    }
}

static BUILT_IN: &[PageFile] = include!(concat!(env!("OUT_DIR"), "/page_files.rs"));

const PAGE_MISSING: &str =
    "this binary was built without the page: build it from sources that include page.bin";

/// Returns the page, and below `element/` the element `<raft-cluster>`. Fails if there is no page.
pub(crate) fn all() -> Result<&'static [PageFile], Error> {
    #[cfg(debug_assertions)]
    if let Some(files) = &*debug::FROM_DIRECTORY {
        return files.as_deref().map_err(|why| Error::Node(why.clone()));
    }
    if BUILT_IN.is_empty() {
        return Err(Error::Node(PAGE_MISSING.to_owned()));
    }
    Ok(BUILT_IN)
}

/// Returns the media type of a file. Browsers compile a WebAssembly program during its download only if its
/// type is `application/wasm`.
pub(crate) fn content_type(name: &str) -> &'static str {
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
        Some("txt" | "ts") => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}

#[cfg(debug_assertions)]
mod debug {
    use super::PageFile;
    use crate::page::directory::{self, VARIABLE};
    use std::path::Path;
    use std::sync::LazyLock;

    /// zlib's format without compression, which would take seconds in an unoptimised build.
    const COMPRESSION_LEVEL: u8 = 0;

    /// Read only once, so that a server never mixes the files of two builds.
    pub(super) static FROM_DIRECTORY: LazyLock<Option<Result<Vec<PageFile>, String>>> =
        LazyLock::new(|| directory::from_environment().as_deref().map(load));

    fn load(path: &Path) -> Result<Vec<PageFile>, String> {
        let files = directory::read(path).map_err(|error| error.to_string())?;
        if !files.iter().any(|(name, _)| name == "index.html") {
            return Err(format!(
                "{} has no index.html. Set {VARIABLE} to the absolute path of a built page",
                path.display()
            ));
        }
        let pack = |(name, content): (String, Vec<u8>)| PageFile {
            name: name.leak(),
            compressed: miniz_oxide::deflate::compress_to_vec_zlib(&content, COMPRESSION_LEVEL).leak(),
        };
        Ok(files.into_iter().map(pack).collect())
    }
}
