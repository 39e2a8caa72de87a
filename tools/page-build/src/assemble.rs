//! Assembles the page: copies Trunk's output, writes the worker and the texts, and adds the script boot.js,
//! which loads them.
//!
//! index.html contains the digest of boot.js, in an `integrity` attribute. boot.js contains the digests of
//! the program and of its glue (the JavaScript that wasm-bindgen generates), and checks them when it loads
//! these files. So browsers never mix files of two versions, and never run a changed file. The preload of the
//! glue only saves time: see `loadGlue` in boot.js.
//!
//! Some files cannot be checked like this. `new Worker` accepts no digest, so boot.js first fetches worker.js
//! and its glue with their digests, and the worker then finds them in the cache. If the browser may not cache
//! them, it loads them again without a check. theme.js and net.js must also run when the page is opened as a
//! local file, to explain why the page does not work. With a digest, Chromium would block them in a local
//! file. Only HTTPS protects index.html itself.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};

use crate::digest::{sha256, short_digest};
use crate::files::{list, name_of, read, read_text, write};
use crate::program::{FINDER_PROGRAM, File, PAGE_PROGRAM, Program};
use crate::{offline, split, styles, texts};

/// The picture that other sites show for a link to the page. The page itself never loads it.
pub(crate) const PREVIEW_FILE: &str = "preview.png";

const BOOT_SCRIPT: &str = include_str!("boot.js");
const WORKER_SCRIPT: &str = include_str!("worker.js");

#[derive(Default)]
pub(crate) struct Options<'a> {
    /// True if browsers store the page for offline use.
    pub(crate) offline: bool,
    /// The address at which the page will be published, with a trailing slash.
    pub(crate) address: Option<&'a str>,
    /// `parts` is a file that assigns each function of the program to a part, and `map` is the linker's map
    /// of the program. If one of them is missing, the program is not split.
    pub(crate) parts: Option<&'a Path>,
    pub(crate) map: Option<&'a Path>,
}

/// Writes the page into the directory `to`, using Trunk's output in `from`.
pub(crate) fn assemble(from: &Path, to: &Path, options: &Options) -> Result<()> {
    if to.exists() {
        fs::remove_dir_all(to).with_context(|| format!("cannot remove the old page in {}", to.display()))?;
    }
    fs::create_dir_all(to).with_context(|| format!("cannot create the directory {}", to.display()))?;
    for file in list(from)? {
        write(&to.join(name_of(&file)), read(&file)?)?;
    }
    assemble_in_place(to, options)
}

/// Turns Trunk's output in the directory `to` into the page.
pub(crate) fn assemble_in_place(to: &Path, options: &Options) -> Result<()> {
    let mut page = Program::find(to, PAGE_PROGRAM)?;
    let mut later = Vec::new();
    if let (Some(parts), Some(map)) = (options.parts, options.map) {
        let mut parts = split::split(&page.wasm.bytes, parts, map)?.into_iter();
        page.replace(parts.next().unwrap_or_default())?;
        for (name, bytes) in split::LATER_PARTS.iter().zip(parts) {
            let name = format!("{name}-{}.wasm", short_digest(&bytes));
            later.push(File::write(to, &name, bytes)?);
        }
    } else {
        // Trunk named the module before wasm-opt changed it.
        page.replace(page.wasm.bytes.clone())?;
    }
    let boot = boot_script(to, &page, &later, options.offline)?;

    let links = format!(
        "<link rel=\"modulepreload\" href=\"{}\" integrity=\"{}\">\n\
         <script type=\"module\" src=\"{}\" integrity=\"{}\"></script>",
        page.glue.address(),
        page.glue.integrity(),
        boot.address(),
        boot.integrity(),
    );
    let index = to.join("index.html");
    let html = read_text(&index)?;
    let html = link_program(&html, &links)
        .context("index.html has no `<link data-trunk rel=\"rust\">`, which boot.js replaces")?;
    let html = match options.address {
        // Most sites that show the preview picture accept only an absolute address.
        Some(address) => html.replace(&format!("./{PREVIEW_FILE}"), &format!("{address}{PREVIEW_FILE}")),
        None => html,
    };
    write(&index, styles::join(to, &html)?)?;
    offline::write_worker(to, options.offline)
}

/// Writes boot.js and the files that it loads later.
fn boot_script(directory: &Path, page: &Program, later: &[File], offline: bool) -> Result<File> {
    let mut finder = Program::find(directory, FINDER_PROGRAM)?;
    finder.name_by_digest()?;
    // Browsers may cache these files forever, so each new version needs a new name.
    let named = |name: &str, extension: &str, text: &str| {
        let name = format!("{name}-{}.{extension}", short_digest(text.as_bytes()));
        File::write(directory, &name, text)
    };
    let worker = without_comments(WORKER_SCRIPT).replace("@GLUE@", &finder.glue.address());
    let worker = named("worker", "js", &worker)?;
    let cards = named("cards", "txt", &texts::gallery()?)?;
    let tour = named("tour", "txt", &texts::tour()?)?;
    let offline = if offline {
        format!("./{}", offline::WORKER_FILE)
    } else {
        String::new()
    };

    let parts = later.iter().map(|part| {
        let (address, integrity, digest) = (part.address(), part.integrity(), sha256(&part.bytes));
        format!("[\"{address}\", \"{integrity}\", \"{digest}\"],")
    });
    let mut boot = without_comments(BOOT_SCRIPT)
        .replace("@OFFLINE@", &offline)
        .replace("@PARTS@", &parts.collect::<String>());
    for (placeholder, file) in [
        ("GALLERY", &cards),
        ("TOUR", &tour),
        ("GLUE", &page.glue),
        ("WASM", &page.wasm),
        ("WORKER", &worker),
        ("FINDER", &finder.wasm),
        ("FINDER_GLUE", &finder.glue),
    ] {
        boot = boot
            .replace(&format!("@{placeholder}@"), &file.address())
            .replace(&format!("@{placeholder}_INTEGRITY@"), &file.integrity());
    }
    named("boot", "js", &boot)
}

/// Removes comment lines, so that visitors do not download them.
pub(crate) fn without_comments(script: &str) -> String {
    let code = script.lines().filter(|line| !line.trim_start().starts_with("//"));
    code.flat_map(|line| [line, "\n"]).collect()
}

/// Inserts `links` in place of the element that tells Trunk which program to build.
fn link_program(html: &str, links: &str) -> Option<String> {
    let (start, end) = html.match_indices("<link").find_map(|(start, _)| {
        let end = start + html[start..].find('>')? + 1;
        // Trunk's minifier removes the quotes.
        let is_program = ["rel=\"rust\"", "rel=rust"]
            .iter()
            .any(|rel| html[start..end].contains(rel));
        is_program.then_some((start, end))
    })?;
    Some([&html[..start], links, &html[end..]].concat())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::source;

    /// Creates a directory with Trunk's output for an empty program.
    fn trunk_output(name: &str) -> (std::path::PathBuf, std::path::PathBuf) {
        let directory = std::env::temp_dir().join(format!("raftarium-{name}-{}", std::process::id()));
        let (from, to) = (directory.join("from"), directory.join("to"));
        fs::create_dir_all(&from).unwrap();
        for program in [PAGE_PROGRAM, FINDER_PROGRAM] {
            write(&from.join(format!("{program}_bg.wasm")), "").unwrap();
            write(&from.join(format!("{program}.js")), "").unwrap();
        }
        write(&from.join("a.css"), "").unwrap();
        let html = "<meta property=og:image content=./preview.png><link href=./a.css rel=stylesheet><link data-trunk rel=rust>";
        write(&from.join("index.html"), html).unwrap();
        (from, to)
    }

    #[test]
    fn boot_script_replaces_trunk_link_in_the_page() {
        let html = "<head><link rel=\"icon\"><link data-trunk rel=\"rust\" data-trunk-id=\"1\"></head>";
        assert_eq!(
            link_program(html, "HERE").as_deref(),
            Some("<head><link rel=\"icon\">HERE</head>")
        );
        assert_eq!(
            link_program("<link data-trunk rel=rust>", "HERE").as_deref(),
            Some("HERE")
        );
        assert_eq!(link_program("<head></head>", "HERE"), None);
    }

    #[test]
    fn page_built_without_offline_support_removes_its_service_worker() {
        let (from, to) = trunk_output("offline");
        for (offline, expected) in [
            (true, "addEventListener(\"fetch\""),
            (false, "registration.unregister()"),
        ] {
            let options = Options {
                offline,
                ..Options::default()
            };
            assemble(&from, &to, &options).unwrap();
            let worker = read_text(&to.join(offline::WORKER_FILE)).unwrap();
            assert!(worker.contains(expected), "{worker}");
        }
        fs::remove_dir_all(from.parent().unwrap()).unwrap();
    }

    #[test]
    fn every_placeholder_in_the_built_page_is_filled_in() {
        let (from, to) = trunk_output("places");
        let options = Options {
            offline: true,
            address: Some("https://example.org/a/"),
            ..Options::default()
        };
        assemble(&from, &to, &options).unwrap();
        for file in list(&to).unwrap() {
            let text = read_text(&file).unwrap();
            let mut parts = text.split('@');
            let is_placeholder = |part: &str| {
                !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_')
            };
            assert!(!parts.any(is_placeholder), "{}", file.display());
        }
        let html = read_text(&to.join("index.html")).unwrap();
        assert!(
            html.contains("content=https://example.org/a/preview.png"),
            "{html}"
        );
        fs::remove_dir_all(from.parent().unwrap()).unwrap();
    }

    /// Browsers and offline.js reuse a cached font with the same name, so a changed font needs a new name.
    #[test]
    fn font_file_names_contain_the_digests_of_their_content() {
        let (page, styles) = (
            read_text(&source("index.html")).unwrap(),
            read_text(&source("web/styles/fonts.css")).unwrap(),
        );
        let mut fonts = list(&source("web/fonts")).unwrap();
        fonts.retain(|path| name_of(path).ends_with(".woff2"));
        assert_eq!(fonts.len(), 2);
        for font in fonts {
            let (name, digest) = (name_of(&font), short_digest(&read(&font).unwrap()));
            assert!(name.ends_with(&format!("-{digest}.woff2")), "{name} is {digest}");
            assert!(page.contains(&format!("href=\"web/fonts/{name}\"")), "{name}");
            assert!(styles.contains(&format!("url(\"./{name}\")")), "{name}");
        }
    }
}
