//! Turns the bytes of a file into text.
//!
//! Check the size of a file before you decode it: these functions accept any size.

use std::borrow::Cow;

/// The reason why bytes are not text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum NotText {
    /// The file has null bytes, as images do, and UTF-16 without a byte-order mark.
    #[error("this is not a text file in UTF-8: if it is text, save it as UTF-8")]
    Binary,
    /// The file is in another encoding, or damaged.
    #[error("line {line} contains invalid UTF-8: save the file as UTF-8")]
    Encoding {
        /// The first invalid line, counted from 1.
        line: usize,
    },
}

/// Decodes UTF-8, or UTF-16 with a byte-order mark. Other bytes become U+FFFD.
///
/// A page lets its browser do this, because the decoder would bring the tables of all encodings.
#[must_use]
pub fn decode(bytes: &[u8]) -> Cow<'_, str> {
    encoding_rs::UTF_8.decode(bytes).0
}

/// Decodes a file, and [checks](check) its text.
///
/// # Errors
/// The bytes are not text in one of the encodings of [`decode`].
pub fn text(bytes: &[u8]) -> Result<String, NotText> {
    check(bytes, &decode(bytes))
}

/// Returns the text to which these bytes were [decoded](decode), with `\n` at the end of each line.
///
/// # Errors
/// The bytes were not text.
pub fn check(bytes: &[u8], decoded: &str) -> Result<String, NotText> {
    let text = decoded.replace("\r\n", "\n").replace('\r', "\n");
    match text.split_once(char::REPLACEMENT_CHARACTER) {
        _ if text.contains('\0') => Err(NotText::Binary),
        Some((before, _)) if str::from_utf8(bytes).is_err() => Err(NotText::Encoding {
            line: before.split('\n').count(),
        }),
        _ => Ok(text),
    }
}

/// Returns the JSON object in a text, or `None` if the text contains none. Lines before it, such as a remark
/// or a Markdown fence, are replaced by empty lines, so that the line numbers in errors are correct.
#[must_use]
pub fn json(text: &str) -> Option<Cow<'_, str>> {
    if text.trim_start().starts_with('{') {
        return Some(Cow::Borrowed(text));
    }
    let mut start = 0;
    let mut lines = text.split_inclusive('\n');
    let before = lines.position(|line| {
        let is_json = line.trim_start().starts_with('{');
        start += if is_json { 0 } else { line.len() };
        is_json
    })?;
    let json = text.get(start..=text.rfind('}')?)?;
    Some(Cow::Owned("\n".repeat(before) + json))
}

#[cfg(test)]
mod tests {
    use super::*;

    const GERMAN: &str = "chapter: größe\nsay: „Knoten B“ hört – nichts…\n";

    fn utf16(text: &str, order: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(order).collect()
    }

    #[test]
    fn utf8_and_marked_utf16_give_the_same_text_with_any_line_ends() {
        for end in ["\n", "\r\n", "\r"] {
            let plain = GERMAN.replace('\n', end);
            let marked = format!("\u{feff}{plain}");
            for saved in [
                utf16(&marked, u16::to_le_bytes),
                utf16(&marked, u16::to_be_bytes),
                marked.into_bytes(),
                plain.into_bytes(),
            ] {
                assert_eq!(text(&saved).as_deref(), Ok(GERMAN), "{saved:?}");
            }
        }
        assert_eq!(text("\u{fffd}".as_bytes()).as_deref(), Ok("\u{fffd}"));
    }

    #[test]
    fn other_encodings_are_refused_with_their_line() {
        let marked = utf16(&format!("\u{feff}{GERMAN}"), u16::to_le_bytes);
        for saved in [
            &b"chapter: one\r\nsay: gr\xf6\xdfe\r\n"[..],
            &marked[..marked.len() - 1],
        ] {
            assert_eq!(text(saved), Err(NotText::Encoding { line: 2 }), "{saved:?}");
        }
        for saved in [
            &b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"[..],
            &utf16(GERMAN, u16::to_le_bytes),
        ] {
            assert_eq!(text(saved), Err(NotText::Binary), "{saved:?}");
        }
    }
}
