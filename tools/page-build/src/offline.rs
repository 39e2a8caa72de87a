//! Writes offline.js, the service worker that stores the page for offline use.

use std::path::Path;

use anyhow::Result;

use crate::assemble::{UNLOADED_FILES, without_comments};
use crate::digest::{integrity, short_digest};
use crate::files::{list, name_of, read, read_text, write};

/// Browsers look for a new version of the worker at the same address, so the name must never change.
pub(crate) const WORKER_FILE: &str = "offline.js";
const CACHING_WORKER: &str = include_str!("offline.js");
const UNREGISTERING_WORKER: &str = include_str!("online.js");

/// Writes the service worker for the finished page in `directory`. If `is_offline` is false, the worker deletes the
/// page that an earlier visit has stored, because browsers would continue to show that old page.
pub(crate) fn write_worker(directory: &Path, is_offline: bool) -> Result<()> {
    let script = if is_offline {
        caching_worker(directory)?
    } else {
        without_comments(UNREGISTERING_WORKER)
    };
    write(&directory.join(WORKER_FILE), script)
}

/// Returns the service worker that stores all files in `directory`. It stores index.html under the address of
/// the directory.
fn caching_worker(directory: &Path) -> Result<String> {
    let html = read_text(&directory.join("index.html"))?;
    let mut linked = Vec::new();
    let mut files = String::from("{");
    for file in list(directory)? {
        let name = match name_of(&file).as_str() {
            name if name == WORKER_FILE || UNLOADED_FILES.contains(&name) => continue,
            "index.html" => String::new(),
            name => name.to_owned(),
        };
        if (name.ends_with(".js") || name.ends_with(".css")) && html.contains(&name) {
            linked.push(name.clone());
        }
        files.push_str(&format!("\n  \"./{name}\": \"{}\",", integrity(&read(&file)?)));
    }
    files.push_str("\n}");
    Ok(without_comments(CACHING_WORKER)
        .replace("@VERSION@", &short_digest(files.as_bytes()))
        .replace("@LINKED@", &format!("{linked:?}"))
        .replace("@FILES@", &files))
}
