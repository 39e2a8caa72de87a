//! Writes the licence notices that must accompany the page, the element and the binary.
//!
//! cargo-about does the same, but `trunk build --release` must need no further program.

mod crates;
mod texts;

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::Result;

use crate::files::{self, list, name_of, read_text, source};
use crates::Crate;

/// Not `LICENSES.txt` or the like, which may be taken in the directory of a user's website.
/// `raftarium site --single-file` knows this name, too.
pub(crate) const LICENCES_FILE: &str = "raftarium-licenses.txt";

const WASM_TARGET: &str = "wasm32-unknown-unknown";
const RULE_WIDTH: usize = 80;

/// Something that we distribute.
#[derive(Clone, Copy)]
pub(crate) enum Product<'a> {
    Page,
    Element,
    /// `raftarium`, which contains the other two. The default target is this machine's.
    Binary {
        target: Option<&'a str>,
    },
}

/// A crate, a font or the like.
struct Part {
    /// Its name, licence and origin.
    heading: String,
    texts: Vec<String>,
}

pub(crate) fn write(product: Product, directory: &Path) -> Result<()> {
    files::write(&directory.join(LICENCES_FILE), notices(product)?)
}

fn notices(product: Product) -> Result<String> {
    let mut parts = vec![raftarium()?, standard_library()];
    if !matches!(product, Product::Element) {
        parts.extend(fonts()?);
    }
    for dependency in dependencies(product)? {
        parts.push(texts::of_crate(&dependency)?);
    }
    Ok(render(&parts))
}

fn dependencies(product: Product) -> Result<Vec<Crate>> {
    // The element depends on the page's crate.
    let in_browser = match product {
        Product::Page => "raftarium-web",
        Product::Element | Product::Binary { .. } => "raftarium-element",
    };
    let mut all = crates::used_by(in_browser, Some(WASM_TARGET))?;
    if let Product::Binary { target } = product {
        all.extend(crates::used_by("raftarium", target)?);
    }
    Ok(all.into_iter().collect())
}

fn raftarium() -> Result<Part> {
    // These copies are in a directory that the hash in page.bin covers.
    let text = |name| read_text(&source("crates/raftarium-core").join(name));
    Ok(Part {
        heading: format!(
            "Raftarium {} ({})",
            env!("CARGO_PKG_VERSION"),
            env!("CARGO_PKG_LICENSE")
        ),
        texts: vec![text("LICENSE-MIT")?, text("LICENSE-APACHE")?],
    })
}

/// Only rustup's toolchains have a list of the library's copyrights, as 400 KB of HTML. So we keep an extract.
fn standard_library() -> Part {
    Part {
        heading: "The Rust standard library ((MIT OR Apache-2.0) AND Unicode-3.0) https://github.com/rust-lang/rust".to_owned(),
        texts: vec![
            format!("{}\n{}", include_str!("../licences/rust.txt"), texts::MIT),
            include_str!("../licences/Unicode-3.0.txt").to_owned(),
        ],
    }
}

/// Each font `NAME-DIGEST.woff2` needs a file `LICENSE-NAME.txt`.
fn fonts() -> Result<Vec<Part>> {
    let directory = source("web/fonts");
    let mut parts = Vec::new();
    for file in list(&directory)? {
        if let Some(stem) = name_of(&file).strip_suffix(".woff2") {
            let name = stem.rsplit_once('-').map_or(stem, |(name, _)| name);
            parts.push(Part {
                heading: format!("The font {name}"),
                texts: vec![read_text(&directory.join(format!("LICENSE-{name}.txt")))?],
            });
        }
    }
    Ok(parts)
}

/// Prints each text once, below the headings of all parts that have it.
fn render(parts: &[Part]) -> String {
    let mut sections: Vec<(Vec<&str>, &str)> = Vec::new();
    let mut positions = BTreeMap::new();
    for part in parts {
        for text in &part.texts {
            let position = *positions.entry(texts::on_one_line(text)).or_insert_with(|| {
                sections.push((Vec::new(), text));
                sections.len() - 1
            });
            sections[position].0.push(&part.heading);
        }
    }
    let mut notices = String::from(
        "Licences of Raftarium and of the software in it\n\n\
         Keep these notices with every copy. Each text applies to the parts that are named above it. Some of the\n\
         crates only run during the build.\n",
    );
    let (thick, thin) = ("=".repeat(RULE_WIDTH), "-".repeat(RULE_WIDTH));
    for (mut headings, text) in sections {
        headings.dedup();
        let lines: Vec<_> = text.lines().map(str::trim_end).collect();
        let (headings, text) = (headings.join("\n"), lines.join("\n"));
        notices += &format!("\n{thick}\n{headings}\n{thin}\n{}\n", text.trim_matches('\n'));
    }
    notices
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn assert_names(notices: &str, expected: &[&str]) {
        for text in expected {
            assert!(notices.contains(text), "{text}");
        }
        let checkout = source("").canonicalize().unwrap();
        for local in [
            &checkout.join("crates").to_string_lossy(),
            "registry/src",
            "index.crates.io",
        ] {
            assert!(!notices.contains(local), "{local}");
        }
    }

    #[test]
    fn notices_of_the_page_name_its_parts_but_not_those_of_nodes() {
        let notices = notices(Product::Page).unwrap();
        let expected = [
            "The Raftarium developers",
            "The Rust Project Developers",
            "The Inter Project Authors",
            "The JetBrains Mono Project Authors",
            "\nyew 0.",
            "\nwasm-bindgen 0.",
        ];
        assert_names(&notices, &expected);
        assert!(!notices.contains("\nimbl ") && !notices.contains("\nproptest "));
    }

    #[test]
    fn notices_of_the_binary_name_the_page_and_c_code_and_where_to_get_mpl_code() {
        let expected = [
            "\nyew 0.",
            "The Inter Project Authors",
            "Roblox Corporation",
            "Lua.org, PUC-Rio",
            "Microsoft Corporation, Daan Leijen",
            "the fiat-crypto authors",
            "Mozilla Public License Version 2.0",
            "source code of imbl ",
        ];
        assert_names(&notices(Product::Binary { target: None }).unwrap(), &expected);
    }

    #[test]
    fn texts_that_differ_only_in_line_breaks_are_printed_once() {
        let parts = [("a", "Use\r\nit."), ("b", "Other."), ("c", "Use it.\n")].map(|(heading, text)| Part {
            heading: heading.to_owned(),
            texts: vec![text.to_owned()],
        });
        let notices = render(&parts);
        assert!(
            notices.contains("=\na\nc\n-") && notices.contains("=\nb\n-"),
            "{notices}"
        );
        assert_eq!(notices.matches("Use").count(), 1);
    }
}
