//! Decoding of text files that editors, shells and mail programs saved in various encodings.
//!
//! Check the size of a file before you decode it: these functions accept any size.

use std::borrow::Cow;

/// The reason why bytes cannot be decoded as text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum NotText {
    /// The file contains control characters, as images, archives and programs do.
    #[error("this is not a text file")]
    Binary,
    /// The text contains bytes that are invalid in all supported encodings.
    #[error("line {line} contains invalid UTF-8: save the file as UTF-8")]
    Encoding {
        /// The first invalid line, counted from 1.
        line: usize,
    },
    /// The file starts like UTF-16, but a later part is invalid.
    #[error("the file is damaged UTF-16: save it as UTF-8")]
    Utf16,
}

/// Decodes UTF-8 or UTF-16, with or without a byte-order mark. The result has no byte-order mark, and its
/// lines end with `\n` or `\r\n`.
///
/// # Errors
/// Fails if the bytes are not text in one of these encodings.
pub fn text(bytes: &[u8]) -> Result<Cow<'_, str>, NotText> {
    if let Some((units, order)) = as_utf16(bytes) {
        return utf16(units, order).map(Cow::Owned);
    }
    match str::from_utf8(bytes) {
        Ok(text) if text.contains('\0') => Err(NotText::Binary),
        Ok(text) => Ok(normalise_line_ends(text.trim_start_matches(BOM))),
        Err(_) if bytes.contains(&0) => Err(NotText::Binary),
        Err(error) => Err(not_utf8(bytes, error.valid_up_to())),
    }
}

/// Like [`text`], but also accepts Windows-1252, in which older editors save German texts. Use this function
/// for lessons and other texts that people write, and [`text`] for data.
///
/// # Errors
/// Fails if the bytes are not text. Characters that German and English texts do not use are an error too,
/// because text in another code page would otherwise be decoded incorrectly.
pub fn prose(bytes: &[u8]) -> Result<Cow<'_, str>, NotText> {
    match text(bytes) {
        Err(NotText::Encoding { line }) => windows_1252(bytes)
            .map_or(Err(NotText::Encoding { line }), |text| {
                Ok(Cow::Owned(normalise_line_ends(&text).into_owned()))
            }),
        read => read,
    }
}

const BOM: char = '\u{feff}';

/// Converts two bytes to a UTF-16 code unit, in one of the two byte orders.
type Utf16Decoder = fn([u8; 2]) -> u16;

/// Returns the UTF-16 data after the byte-order mark, and the byte order, or `None` if the bytes are not
/// UTF-16. Without a mark, UTF-16 is recognized by null bytes in the first two characters.
fn as_utf16(bytes: &[u8]) -> Option<(&[u8], Utf16Decoder)> {
    match bytes {
        [0xff, 0xfe, units @ ..] => Some((units, u16::from_le_bytes)),
        [0xfe, 0xff, units @ ..] => Some((units, u16::from_be_bytes)),
        [a, 0, b, 0, ..] if is_plain(*a) && is_plain(*b) => Some((bytes, u16::from_le_bytes)),
        [0, a, 0, b, ..] if is_plain(*a) && is_plain(*b) => Some((bytes, u16::from_be_bytes)),
        _ => None,
    }
}

const fn is_plain(byte: u8) -> bool {
    byte.is_ascii_graphic() || byte.is_ascii_whitespace()
}

fn utf16(bytes: &[u8], order: Utf16Decoder) -> Result<String, NotText> {
    let pairs = bytes.chunks_exact(2);
    if !pairs.remainder().is_empty() {
        return Err(NotText::Utf16);
    }
    let units = pairs.map(|pair| order([pair[0], pair[1]]));
    let text: Result<String, _> = char::decode_utf16(units).collect();
    let text = text.map_err(|_| NotText::Utf16)?;
    if text.contains('\0') {
        return Err(NotText::Binary);
    }
    Ok(normalise_line_ends(text.trim_start_matches(BOM)).into_owned())
}

fn not_utf8(bytes: &[u8], valid: usize) -> NotText {
    let is_control = |byte: &u8| byte.is_ascii_control() && !byte.is_ascii_whitespace();
    if bytes.iter().take(64).any(is_control) {
        return NotText::Binary;
    }
    let before = bytes.get(..valid).unwrap_or_default();
    NotText::Encoding {
        line: 1 + before.iter().filter(|byte| **byte == b'\n').count(),
    }
}

/// Converts all line ends to `\n` if the text has lone `\r` line ends, as old Macs wrote them.
fn normalise_line_ends(text: &str) -> Cow<'_, str> {
    let alone = |(offset, _): (usize, &str)| text.as_bytes().get(offset + 1) != Some(&b'\n');
    if !text.match_indices('\r').any(alone) {
        return Cow::Borrowed(text);
    }
    Cow::Owned(text.replace("\r\n", "\n").replace('\r', "\n"))
}

/// The bytes from 0x80 to 0x9f that German and English texts use in Windows-1252, with their characters.
/// Bytes outside this range mean the same as in Latin-1.
const WINDOWS_1252_PUNCTUATION: [(u8, char); 10] = [
    (0x80, '€'),
    (0x82, '‚'),
    (0x84, '„'),
    (0x85, '…'),
    (0x91, '‘'),
    (0x92, '’'),
    (0x93, '“'),
    (0x94, '”'),
    (0x96, '–'),
    (0x97, '—'),
];

/// Maximum number of accented letters in a row. More of them suggest another alphabet.
const CONSECUTIVE_ACCENTS_MAX: usize = 2;

fn windows_1252(bytes: &[u8]) -> Option<String> {
    // If some non-ASCII characters are valid UTF-8, the file is UTF-8 with damaged bytes, not Windows-1252.
    let mixed = bytes.utf8_chunks().any(|chunk| !chunk.valid().is_ascii());
    if mixed {
        return None;
    }
    let mut accents = 0;
    let mut text = String::with_capacity(bytes.len() + bytes.len() / 8);
    for byte in bytes {
        let character = match byte {
            0..=0x7f | 0xa0 | 0xa7 | 0xab | 0xb0 | 0xb7 | 0xbb => char::from(*byte),
            0xc0..=0xff if !matches!(byte, 0xd7 | 0xf7) => char::from(*byte),
            _ => WINDOWS_1252_PUNCTUATION.iter().find(|(mark, _)| mark == byte)?.1,
        };
        accents = if *byte >= 0xc0 { accents + 1 } else { 0 };
        if accents > CONSECUTIVE_ACCENTS_MAX {
            return None;
        }
        text.push(character);
    }
    Some(text)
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
    fn same_text_in_utf8_and_utf16_decodes_to_the_same_result() {
        let marked = format!("{BOM}{GERMAN}");
        for saved in [
            GERMAN.as_bytes().to_vec(),
            marked.as_bytes().to_vec(),
            format!("{BOM}{marked}").into_bytes(),
            utf16(&marked, u16::to_le_bytes),
            utf16(&marked, u16::to_be_bytes),
            utf16(GERMAN, u16::to_le_bytes),
            utf16(GERMAN, u16::to_be_bytes),
            GERMAN.replace('\n', "\r").into_bytes(),
            utf16(&marked.replace('\n', "\r"), u16::to_le_bytes),
        ] {
            assert_eq!(text(&saved).as_deref(), Ok(GERMAN), "{saved:?}");
        }
        let windows = GERMAN.replace('\n', "\r\n");
        assert_eq!(text(windows.as_bytes()).as_deref(), Ok(windows.as_str()));
        assert_eq!(text(b"").as_deref(), Ok(""));
    }

    #[test]
    fn truncated_utf16_is_reported() {
        let saved = utf16(&format!("{BOM}{GERMAN}"), u16::to_le_bytes);
        assert_eq!(text(&saved[..saved.len() - 1]), Err(NotText::Utf16));
        assert_eq!(text(b"\xff\xfe\x00\xd8a\x00"), Err(NotText::Utf16));
    }

    #[test]
    fn binary_files_are_rejected() {
        for bytes in [
            &b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"[..],
            b"PK\x03\x04\x14\0",
            b"\x1f\x8b\x08\0",
            b"a\0b",
        ] {
            assert_eq!(prose(bytes), Err(NotText::Binary), "{bytes:?}");
        }
    }

    #[test]
    fn windows_1252_encoding_is_accepted_only_for_prose() {
        let saved = b"chapter: gr\xf6\xdfe\nsay: \x84Knoten B\x93 h\xf6rt \x96 nichts\x85\n";
        assert_eq!(prose(saved).as_deref(), Ok(GERMAN));
        assert_eq!(text(saved), Err(NotText::Encoding { line: 1 }));
    }

    /// These texts are not encoded in Windows-1252. Decoding them as Windows-1252 would produce wrong
    /// letters.
    #[test]
    fn text_in_unsupported_encoding_is_rejected_with_line_number() {
        let russian = b"chapter: one\nsay: \xcb\xe8\xe4\xe5\xf0\n";
        let polish = b"chapter: one\nsay: w\xeaze\xb3\n";
        let one_stray_byte = "chapter: one\nsay: größ\u{0}er".replace('\0', "?");
        let mut one_stray_byte = one_stray_byte.into_bytes();
        *one_stray_byte.iter_mut().find(|byte| **byte == b'?').unwrap() = 0xeb;
        for saved in [&russian[..], polish, &one_stray_byte] {
            assert_eq!(prose(saved), Err(NotText::Encoding { line: 2 }), "{saved:?}");
        }
    }
}
