//! Joins the page's stylesheets into one file. Separate files would need more requests, and would be a third
//! larger after compression.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, ensure};

use crate::digest::short_digest;
use crate::files::read_text;
use crate::program::File;

/// Joins the stylesheets that `html` links into one file in `directory`, in the same order. Returns the new
/// `html`.
pub(crate) fn join(directory: &Path, html: &str) -> Result<String> {
    let mut sheets = String::new();
    let mut link_offset = None;
    let mut joined = String::new();
    let mut left = html;
    while let Some((before, tag, after)) = next_sheet(left) {
        joined.push_str(before);
        link_offset.get_or_insert(joined.len());
        let name = address(tag).unwrap_or_default();
        let file = directory.join(name.trim_start_matches("./"));
        sheets.push_str(&read_text(&file)?);
        fs::remove_file(&file).with_context(|| format!("cannot remove {}", file.display()))?;
        left = after;
    }
    joined.push_str(left);
    ensure!(link_offset.is_some(), "index.html links no stylesheet");
    let name = format!("style-{}.css", short_digest(sheets.as_bytes()));
    let file = File::write(directory, &name, sheets)?;
    let link = format!(
        "<link rel=\"stylesheet\" href=\"{}\" integrity=\"{}\">",
        file.address(),
        file.integrity()
    );
    joined.insert_str(link_offset.unwrap_or_default(), &link);
    Ok(joined)
}

/// Finds the next tag that links a stylesheet. Returns the text before the tag, the tag, and the text after
/// it.
fn next_sheet(html: &str) -> Option<(&str, &str, &str)> {
    html.match_indices("<link").find_map(|(start, _)| {
        let end = start + html[start..].find('>')? + 1;
        let tag = &html[start..end];
        // Trunk's minifier removes the quotes.
        let is_sheet = ["rel=stylesheet", "rel=\"stylesheet\""]
            .iter()
            .any(|rel| tag.contains(rel));
        is_sheet.then_some((&html[..start], tag, &html[end..]))
    })
}

/// Returns the value of a tag's `href`.
fn address(tag: &str) -> Option<&str> {
    let value = &tag[tag.find("href=")? + "href=".len()..];
    let bare = value.trim_start_matches('"');
    bare.split(['"', ' ', '>']).next()
}

#[cfg(test)]
mod tests {
    use super::join;
    use std::fs;

    #[test]
    fn stylesheets_are_joined_in_the_order_of_their_links() {
        let directory = std::env::temp_dir().join(format!("raftarium-styles-{}", std::process::id()));
        fs::create_dir_all(&directory).unwrap();
        fs::write(directory.join("a.css"), "p{order:1}").unwrap();
        fs::write(directory.join("b.css"), "p{order:2}").unwrap();
        let html = "<meta charset=utf-8><link href=./a.css integrity=sha384-x rel=stylesheet><link rel=icon href=./i.svg>\
                    <link rel=\"stylesheet\" href=\"./b.css\"><main>";
        let joined = join(&directory, html).unwrap();
        let names: Vec<_> = fs::read_dir(&directory)
            .unwrap()
            .flatten()
            .map(|entry| entry.file_name().into_string().unwrap())
            .collect();
        let [name] = &names[..] else { panic!("{names:?}") };
        assert_eq!(
            fs::read_to_string(directory.join(name)).unwrap(),
            "p{order:1}p{order:2}"
        );
        assert!(joined.starts_with(&format!(
            "<meta charset=utf-8><link rel=\"stylesheet\" href=\"./{name}\" integrity=\"sha384-"
        )));
        assert!(joined.ends_with("\"><link rel=icon href=./i.svg><main>"));
        assert!(join(&directory, "<main>").is_err());
        fs::remove_dir_all(&directory).unwrap();
    }
}
