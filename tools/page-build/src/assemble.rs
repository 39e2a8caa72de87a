//! Assembles the page from Trunk's output: adds the worker, the texts, and the script boot.js, which loads them.
//!
//! index.html has the digests of boot.js and of wasm-bindgen's glue, and boot.js those of the files that it
//! loads. So browsers never mix files of two versions, and never run a changed file.
//!
//! theme.js and net.js have no digest. They must also run when the page is opened as a local file, to explain
//! why it does not work, and there Chromium blocks scripts with one. Only HTTPS protects index.html itself.

use std::path::Path;

use anyhow::{Context, Result};

use crate::digest::short_digest;
use crate::files::{read_text, write};
use crate::licences::{self, LICENCES_FILE, Product};
use crate::program::{FINDER_PROGRAM, File, PAGE_PROGRAM, Program};
use crate::{offline, styles, texts};

/// The picture that other sites show for a link to the page.
const PREVIEW_FILE: &str = "preview.png";
/// Published with the page, but never loaded by it.
pub(crate) const UNLOADED_FILES: [&str; 2] = [PREVIEW_FILE, LICENCES_FILE];

const BOOT_SCRIPT: &str = include_str!("boot.js");
const WORKER_SCRIPT: &str = include_str!("worker.js");

#[derive(Default)]
pub(crate) struct Options<'a> {
    /// True if browsers store the page for offline use.
    pub(crate) offline: bool,
    /// True if the page gets licence notices, which take about a second.
    pub(crate) licences: bool,
    /// The address at which the page will be published, with a trailing slash.
    pub(crate) address: Option<&'a str>,
}

/// Turns Trunk's output in the directory `to` into the page.
pub(crate) fn assemble(to: &Path, options: &Options) -> Result<()> {
    let page = Program::find(to, PAGE_PROGRAM)?;
    let boot = boot_script(to, &page, options.offline)?;
    let script = |attributes: &str, file: &File| {
        let (address, integrity) = (file.address(), file.integrity());
        format!("<script {attributes}src=\"{address}\" integrity=\"{integrity}\"></script>")
    };
    let links = script("type=\"module\" async ", &boot) + &script("", &page.glue);
    let index = to.join("index.html");
    let html = read_text(&index)?;
    let html = link_program(&html, &links)
        .context("index.html has no `<link data-trunk rel=\"rust\">`, which boot.js replaces")?;
    let html = match options.address {
        // Most sites that show the preview picture accept only an absolute address.
        Some(address) => html.replace(&format!("./{PREVIEW_FILE}"), &format!("{address}{PREVIEW_FILE}")),
        None => html,
    };
    write(&index, with_preloads(&styles::join(to, &html)?))?;
    if options.licences {
        licences::write(Product::Page, to)?;
    }
    offline::write_worker(to, options.offline)
}

/// Requests the scripts and the stylesheet together. Otherwise Chromium waits for each blocking script before it
/// asks for the next file.
fn with_preloads(html: &str) -> String {
    let preload = |tag: &str| {
        let (tag, _) = tag.split_once('>')?;
        if let Some(attributes) = tag.strip_prefix("link rel=\"stylesheet\"") {
            return Some(format!("<link rel=\"preload\" as=\"style\"{attributes}>"));
        }
        let (before, after) = tag.strip_prefix("script")?.split_once(" src=")?;
        Some(if before.contains("type=\"module\"") {
            format!("<link rel=\"modulepreload\" href={after}>")
        } else {
            format!("<link rel=\"preload\" as=\"script\"{before} href={after}>")
        })
    };
    let links: String = html.split('<').filter_map(preload).collect();
    html.replacen("<script", &(links + "<script"), 1)
}

/// Writes boot.js and the files that it loads later.
fn boot_script(directory: &Path, page: &Program, offline: bool) -> Result<File> {
    let finder = Program::find(directory, FINDER_PROGRAM)?;
    // Browsers may cache these files forever, so each new version needs a new name.
    let named = |name: &str, extension: &str, text: &str| {
        let name = format!("{name}-{}.{extension}", short_digest(text.as_bytes()));
        File::write(directory, &name, text)
    };
    let worker = finder.glue.remove()? + ";\n" + &without_comments(WORKER_SCRIPT);
    let worker = named("worker", "js", &worker)?;
    let cards = named("cards", "txt", &texts::cards()?)?;
    let tour = named("tour", "txt", &texts::tour()?)?;
    let offline = if offline {
        format!("./{}", offline::WORKER_FILE)
    } else {
        String::new()
    };

    let files = [
        ("program", &page.wasm),
        ("worker", &worker),
        ("finder", &finder.wasm),
        ("cards", &cards),
        ("tour", &tour),
    ];
    let files = files.map(|(role, file)| {
        let (name, integrity, size) = (file.name(), file.integrity(), file.bytes.len());
        format!(r#""{role}":{{"name":"{name}","integrity":"{integrity}","size":{size}}}"#)
    });
    let boot = without_comments(BOOT_SCRIPT)
        .replace("@OFFLINE@", &offline)
        .replace("@FILES@", &format!("{{{}}}", files.join(",")));
    named("boot", "js", &boot)
}

/// Removes comment lines, so that visitors do not download them.
pub(crate) fn without_comments(script: &str) -> String {
    let is_comment = |line: &str| line.starts_with("//") || (line.starts_with("/**") && line.ends_with("*/"));
    let code = script.lines().filter(|line| !is_comment(line.trim_start()));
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
    use crate::files::{list, name_of, read, source};
    use std::fs;

    /// Creates a directory with Trunk's output for an empty program.
    fn trunk_output(name: &str) -> std::path::PathBuf {
        let directory = std::env::temp_dir().join(format!("raftarium-{name}-{}", std::process::id()));
        fs::create_dir_all(&directory).unwrap();
        for program in [PAGE_PROGRAM, FINDER_PROGRAM] {
            write(&directory.join(format!("{program}_bg.wasm")), "").unwrap();
            write(&directory.join(format!("{program}.js")), "").unwrap();
        }
        write(&directory.join("a.css"), "").unwrap();
        let html = "<meta property=og:image content=./preview.png><link href=./a.css rel=stylesheet><link data-trunk rel=rust>";
        write(&directory.join("index.html"), html).unwrap();
        directory
    }

    #[test]
    fn scripts_and_stylesheet_are_preloaded_with_their_digests() {
        let html =
            r#"<script integrity=a src=a.js></script><link rel="stylesheet" href=b.css><script>1</script>"#;
        let links = r#"<link rel="preload" as="script" integrity=a href=a.js><link rel="preload" as="style" href=b.css>"#;
        assert_eq!(with_preloads(html), format!("{links}{html}"));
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
        for (offline, expected) in [
            (true, "addEventListener(\"fetch\""),
            (false, "registration.unregister()"),
        ] {
            let options = Options {
                offline,
                ..Options::default()
            };
            let to = trunk_output("offline");
            assemble(&to, &options).unwrap();
            let worker = read_text(&to.join(offline::WORKER_FILE)).unwrap();
            assert!(worker.contains(expected), "{worker}");
            fs::remove_dir_all(to).unwrap();
        }
    }

    #[test]
    fn every_placeholder_in_the_built_page_is_filled_in() {
        let to = trunk_output("places");
        let options = Options {
            offline: true,
            licences: false,
            address: Some("https://example.org/a/"),
        };
        assemble(&to, &options).unwrap();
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
        fs::remove_dir_all(to).unwrap();
    }

    #[test]
    fn published_page_has_licence_notices_that_it_neither_loads_nor_stores() {
        let to = trunk_output("licences");
        let options = Options {
            offline: true,
            licences: true,
            address: None,
        };
        assemble(&to, &options).unwrap();
        assert!(to.join(LICENCES_FILE).is_file());
        for file in list(&to).unwrap() {
            assert!(
                !read_text(&file).unwrap().contains(LICENCES_FILE),
                "{}",
                file.display()
            );
        }
        fs::remove_dir_all(to).unwrap();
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
