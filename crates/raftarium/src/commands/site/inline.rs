//! Turns the files of the page into one HTML document that loads nothing.

use super::hash;
use super::tag::Tag;
use crate::error::Error;
use crate::page::files::{PageFile, content_type};
use base64ct::{Base64, Encoding};

/// `tools/page-build` writes this file, except in debug builds of the page.
const LICENCES_FILE: &str = "raftarium-licenses.txt";

pub(super) fn page(files: &[PageFile]) -> Result<String, Error> {
    let mut document = Document {
        files,
        ..Document::default()
    };
    let index = document.text("index.html")?;
    let (mut rest, end) = index.split_at(index.rfind("</body>").unwrap_or(index.len()));
    while let Some(start) = rest.find('<') {
        document.html += &rest[..start];
        rest = &rest[start..];
        if let Some((tag, after)) = Tag::parse(rest) {
            let replacement = document.replace(&tag)?;
            document.html += replacement
                .as_deref()
                .unwrap_or(&rest[..rest.len() - after.len()]);
            rest = after;
        } else if rest.starts_with("<!--") {
            rest = rest.split_once("-->").map_or("", |(_, after)| after);
        } else {
            document.html.push('<');
            rest = &rest[1..];
        }
    }
    document.html += rest;
    document.append_data();
    document.append_licences();
    document.insert_policy()?;
    Ok(document.html + end)
}

#[derive(Default)]
struct Document<'a> {
    files: &'a [PageFile],
    html: String,
    /// The content security policy of index.html, and its offset in `html`.
    policy: Option<(String, usize)>,
    script_hashes: Vec<String>,
    style_hashes: Vec<String>,
}

impl Document<'_> {
    /// Returns what takes the place of a start tag, or `None` if it stays.
    fn replace(&mut self, tag: &Tag) -> Result<Option<String>, Error> {
        Ok(Some(match (tag.name, tag.get("rel")) {
            ("script", _) if !tag.get("src").is_empty() => {
                let script = escape(&self.text(tag.get("src"))?, &["</script", "<!--"], "\\x3C");
                self.script_hashes.push(format!("'{}'", hash(script.as_bytes())));
                // The end tag follows in index.html.
                match tag.get("type") {
                    "module" => format!("<script type=\"module\">{script}"),
                    _ => format!("<script>{script}"),
                }
            }
            ("link", "stylesheet") => {
                let style = escape(&self.stylesheet(tag.get("href"))?, &["</style"], "\\3C ");
                self.style_hashes.push(format!("'{}'", hash(style.as_bytes())));
                format!("<style>{style}</style>")
            }
            ("link", "icon") => {
                format!(
                    "<link rel=\"icon\" href=\"{}\">",
                    data_url(self.file(tag.get("href"))?)
                )
            }
            ("link", "manifest" | "preload" | "modulepreload") => String::new(),
            ("meta", _) if tag.get("property").starts_with("og:image") => String::new(),
            ("meta", _) if tag.get("http-equiv") == "Content-Security-Policy" => {
                self.policy = Some((tag.get("content").to_owned(), self.html.len()));
                String::new()
            }
            _ => return Ok(None),
        }))
    }

    fn stylesheet(&self, address: &str) -> Result<String, Error> {
        let fonts = self.files.iter().filter(|file| file.name.ends_with(".woff2"));
        Ok(fonts.fold(self.text(address)?, |style, font| {
            style.replace(&format!("./{}", font.name), &data_url(font))
        }))
    }

    /// Appends the files that boot.js would fetch. It finds them by `data-file`, and decompresses them.
    fn append_data(&mut self) {
        for PageFile { name, compressed } in self.files {
            let is_fetched = name.ends_with(".wasm")
                || ["worker-", "tour-", "cards-"]
                    .iter()
                    .any(|prefix| name.starts_with(prefix));
            if is_fetched && !name.contains('/') {
                let data = Base64::encode_string(compressed);
                self.html += &format!(
                    "<script type=\"application/octet-stream\" data-file=\"{name}\">{data}</script>"
                );
            }
        }
    }

    /// Appends the licence notices as a comment, which any text editor shows.
    fn append_licences(&mut self) {
        if let Ok(notices) = self.text(LICENCES_FILE) {
            let notices = notices.replace("-->", "-- >").replace("--!>", "--! >");
            self.html += &format!("\n<!--\n{notices}-->\n");
        }
    }

    /// Inserts the policy of index.html, in which the document's own content takes the place of `'self'`.
    fn insert_policy(&mut self) -> Result<(), Error> {
        let (policy, offset) = self
            .policy
            .take()
            .ok_or_else(|| missing("content security policy"))?;
        let rewrite = |directive: &str| {
            let mut words = directive.split_whitespace();
            let name = words.next()?;
            let mut sources: Vec<_> = words.filter(|source| *source != "'self'").collect();
            match name {
                "script-src" => sources.extend(self.script_hashes.iter().map(String::as_str)),
                "style-src" => sources.extend(self.style_hashes.iter().map(String::as_str)),
                "worker-src" => sources = vec!["blob:"],
                "font-src" => sources = vec!["data:"],
                _ => {}
            }
            if sources.is_empty() {
                sources.push("'none'");
            }
            Some(format!("{name} {}", sources.join(" ")))
        };
        let policy = policy
            .split(';')
            .filter_map(rewrite)
            .collect::<Vec<_>>()
            .join("; ");
        let meta = format!("<meta http-equiv=\"Content-Security-Policy\" content=\"{policy}\">");
        self.html.insert_str(offset, &meta);
        Ok(())
    }

    fn file(&self, address: &str) -> Result<&PageFile, Error> {
        let name = address.trim_start_matches("./");
        self.files
            .iter()
            .find(|file| file.name == name)
            .ok_or_else(|| missing(name))
    }

    fn text(&self, address: &str) -> Result<String, Error> {
        // Browsers convert line endings before they hash an inline script or style.
        Ok(String::from_utf8_lossy(&self.file(address)?.content()).replace("\r\n", "\n"))
    }
}

fn missing(what: &str) -> Error {
    Error::Node(format!(
        "the page in this binary has no {what}: build it with a page from `cargo xtask dist`"
    ))
}

fn data_url(file: &PageFile) -> String {
    format!(
        "data:{};base64,{}",
        content_type(file.name),
        Base64::encode_string(&file.content())
    )
}

/// Replaces the `<` of each piece of `markup`, which the HTML parser would obey even inside a string literal.
fn escape(text: &str, markup: &[&str], replacement: &str) -> String {
    let (lower, mut text) = (text.to_ascii_lowercase(), text.to_owned());
    for (offset, _) in lower.rmatch_indices('<') {
        if markup.iter().any(|piece| lower[offset..].starts_with(piece)) {
            text.replace_range(offset..=offset, replacement);
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    const POLICY: &str =
        "<meta content=\"script-src 'self'; connect-src 'self'\" http-equiv=Content-Security-Policy>";

    fn inlined(index: &str, script: &str) -> Result<String, Error> {
        page(&[file("index.html", index), file("a.js", script)])
    }

    fn file(name: &'static str, text: &str) -> PageFile {
        let compressed = miniz_oxide::deflate::compress_to_vec_zlib(text.as_bytes(), 1).leak();
        PageFile { name, compressed }
    }

    #[test]
    fn licence_notices_become_a_comment_that_they_cannot_end() {
        let html = page(&[
            file("index.html", POLICY),
            file(LICENCES_FILE, "a ---> b --!> c\n"),
        ])
        .unwrap();
        assert!(html.ends_with("\n<!--\na --- > b --! > c\n-->\n"), "{html}");
    }

    #[test]
    fn script_is_inlined_with_its_hash_whatever_the_quotes() {
        let expected = "<meta http-equiv=\"Content-Security-Policy\" content=\"script-src \
            'sha256-ungWv48Bz+pBQUDeXa4iI7ADYaOWF3qctBD/YfIAFa0='; connect-src 'none'\"><script>abc</script>";
        for attributes in [
            "src=./a.js",
            "title='a > b' src='./a.js'",
            "async\nsrc=\"./a.js\" ",
        ] {
            let index = format!("{POLICY}<!-- <script src=b.js> --><script {attributes}></script>");
            assert_eq!(inlined(&index, "abc").unwrap(), expected);
        }
    }

    #[test]
    fn markup_in_a_script_does_not_end_it() {
        let index = format!("{POLICY}<script src=./a.js></script>");
        let html = inlined(&index, "a < '</Script><!--'\r\n").unwrap();
        let script = "a < '\\x3C/Script>\\x3C!--'\n";
        assert!(
            html.contains(script) && html.contains(&hash(script.as_bytes())),
            "{html}"
        );
    }

    #[test]
    fn page_without_its_policy_or_a_script_is_an_error() {
        assert!(inlined("<script src=./a.js></script>", "").is_err());
        assert!(inlined(&format!("{POLICY}<script src=./b.js></script>"), "").is_err());
    }
}
