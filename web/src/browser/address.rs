//! The address of the page, for links to it.

use crate::browser::window;

/// Returns the address of the page without its parameters and fragment.
pub fn page() -> String {
    let location = window().location();
    // The origin of a file is "null" in some browsers.
    let [protocol, host, path] =
        [location.protocol(), location.host(), location.pathname()].map(Result::unwrap_or_default);
    format!("{protocol}//{host}{}", with_file(&path, &super::query()))
}

/// Appends the part of `query` that names the page's file: some Moodle sites serve it as
/// `pluginfile.php?file=PATH`. A host's other parameters must stay out of links, because they may be tokens.
fn with_file(path: &str, query: &str) -> String {
    let file = query.split(['?', '&']).find(|pair| pair.starts_with("file="));
    match file.filter(|_| path.ends_with("/pluginfile.php")) {
        Some(file) => format!("{path}?{file}"),
        None => path.to_owned(),
    }
}

/// Returns `true` if the page was opened as a file, without a web server.
pub fn is_file() -> bool {
    window()
        .location()
        .protocol()
        .is_ok_and(|protocol| protocol == "file:")
}
