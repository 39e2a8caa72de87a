//! `cargo xtask preview`: makes the picture that other sites show for a link to the page, the README's
//! animation, and the screenshots in the docs.

use anyhow::{Result, ensure};

use crate::shell::{cmd, root};
use crate::tools::prerequisites::{CPP, Prerequisite, require};
use crate::visit::BrowserSession;

/// The file name of the picture in `web` and in the published page.
const PREVIEW_FILE: &str = "preview.png";
const ANIMATION_PATH: &str = "docs/page.gif";
const PICTURES_PATH: &str = "docs/pictures";

pub(crate) fn run() -> Result<()> {
    let session = BrowserSession::of_published()?;
    require(&[Prerequisite::Program("ffmpeg", "ffmpeg", "ffmpeg"), CPP])?;
    cmd!("cargo build --package raftarium").run()?;
    let status = session.playwright("pictures").status()?;
    ensure!(status.success(), "some screenshots could not be taken");
    let picture = session.with(cmd!("node tests/e2e/preview.mjs"));
    picture
        .env("RAFTARIUM_PREVIEW", root().join("web").join(PREVIEW_FILE))
        .run()?;
    let animation = session.with(cmd!("node tests/e2e/animation.mjs"));
    animation
        .env("RAFTARIUM_ANIMATION", root().join(ANIMATION_PATH))
        .run()?;
    println!("Wrote the screenshots in {PICTURES_PATH}, web/{PREVIEW_FILE} and {ANIMATION_PATH}.");
    Ok(())
}

/// Checks the address of a published page, and returns it with a trailing slash. It must begin with http or
/// https, and have no query.
pub(crate) fn address(given: &str) -> Result<String> {
    let rest = given
        .strip_prefix("https://")
        .or_else(|| given.strip_prefix("http://"));
    let plain = |char: char| char.is_ascii_graphic() && !"\"'<>&?#\\".contains(char);
    ensure!(
        rest.is_some_and(|rest| !rest.is_empty() && !rest.starts_with('/') && rest.chars().all(plain)),
        "`{given}` is not the address of a directory on the web. It must look like https://example.org/raftarium/"
    );
    Ok(format!("{}/", given.trim_end_matches('/')))
}

#[cfg(test)]
mod tests {
    use super::{ANIMATION_PATH, PICTURES_PATH, PREVIEW_FILE, address};
    use crate::shell::{root, sh};
    use regex_lite::Regex;
    use std::fs;

    /// Returns the width and height from the first chunk of a PNG.
    fn size(png: &[u8]) -> (u32, u32) {
        let number = |at: usize| u32::from_be_bytes([png[at], png[at + 1], png[at + 2], png[at + 3]]);
        assert_eq!(&png[1..4], b"PNG");
        (number(16), number(20))
    }

    #[test]
    fn preview_image_is_small_and_matches_dimensions_in_index_html() {
        let picture = fs::read(root().join("web").join(PREVIEW_FILE)).unwrap_or_default();
        assert!(picture.len() < 100 * 1024, "{} bytes", picture.len());
        let (width, height) = size(&picture);
        let html = fs::read_to_string(root().join("index.html")).unwrap_or_default();
        for (property, content) in [
            ("og:image", format!("./{PREVIEW_FILE}")),
            ("og:image:width", width.to_string()),
            ("og:image:height", height.to_string()),
        ] {
            let line = format!("<meta property=\"{property}\" content=\"{content}\">");
            assert_eq!(html.matches(&line).count(), 1, "{line}");
        }
        assert_eq!((width, height), (1200, 630));
        assert!(html.contains(&format!("rel=\"copy-file\" href=\"web/{PREVIEW_FILE}\"")));
    }

    #[test]
    fn readme_shows_an_animation_of_less_than_a_megabyte() {
        let readme = fs::read_to_string(root().join("README.md")).unwrap();
        assert!(readme.contains(ANIMATION_PATH));
        let bytes = fs::metadata(root().join(ANIMATION_PATH)).unwrap().len();
        assert!(bytes < 1_000_000, "{bytes} bytes");
    }

    #[test]
    fn pictures_take_less_than_600_kilobytes_together() {
        let pictures = sh().read_dir(PICTURES_PATH).unwrap();
        let bytes: u64 = pictures.iter().map(|path| path.metadata().unwrap().len()).sum();
        assert!(bytes < 600_000, "{bytes} bytes");
    }

    #[test]
    fn every_picture_is_shown_and_has_a_text_alternative() {
        let image = Regex::new(r"!\[([^\]]*)\]\(([^)]+)\)").unwrap();
        let mut unused = sh().read_dir(PICTURES_PATH).unwrap();
        let mut documents = sh().read_dir("docs").unwrap();
        documents.retain(|path| path.extension().is_some_and(|extension| extension == "md"));
        documents.push(root().join("README.md"));
        for document in documents {
            for found in image.captures_iter(&sh().read_file(&document).unwrap()) {
                let (markup, [alternative, path]) = found.extract();
                let picture = document.with_file_name(path);
                assert!(picture.exists(), "no such file: {markup}");
                assert!(alternative.len() >= 40, "describe the picture: {markup}");
                unused.retain(|other| *other != picture);
            }
        }
        assert!(unused.is_empty(), "no document shows {unused:?}");
    }

    #[test]
    fn page_address_must_be_http_url_and_gets_trailing_slash() {
        let address = |given: &str| address(given).ok();
        assert_eq!(
            address("https://example.org/a/b").as_deref(),
            Some("https://example.org/a/b/")
        );
        assert_eq!(
            address("https://example.org/").as_deref(),
            Some("https://example.org/")
        );
        for wrong in [
            "",
            "example.org",
            "https://",
            "ftp://example.org",
            "https://a/\"><b",
            "https://a/?b",
            "https:///a",
        ] {
            assert_eq!(address(wrong), None, "{wrong}");
        }
    }
}
