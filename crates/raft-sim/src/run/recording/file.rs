//! Reads recordings from files in all supported formats: JSON, packed bytes, or text with a link.

use super::{Recording, ReplayError, Saved, bytes};
use crate::run::link::{Link, LinkError};
use crate::text_file;
use crate::text_file::NotText;

/// The reason why a file cannot be read as a recording.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum FileError {
    /// The file is empty, or contains only whitespace.
    #[error("the file is empty")]
    Empty,
    /// The file cannot be decoded as text.
    #[error(transparent)]
    Text(#[from] NotText),
    /// The file is text, but contains no recording.
    #[error("this is not a recording; it starts with {begins:?}")]
    Other {
        /// The first line, shortened.
        begins: String,
    },
    /// The file contains a link that cannot be read.
    #[error(transparent)]
    Link(LinkError),
    /// The file contains a recording that cannot be read.
    #[error(transparent)]
    Recording(#[from] ReplayError),
}

/// Maximum number of characters that an error quotes from the first line of a file.
const QUOTED_CHARS_MAX: usize = 40;

impl Saved {
    /// Reads a recording from a file: packed bytes, or UTF-8 or UTF-16 text with JSON or a link.
    ///
    /// # Errors
    /// Returns an error if the file is not a valid recording or link.
    pub fn read(file: &[u8]) -> Result<Self, FileError> {
        Self::read_decoded(file, &text_file::decode(file))
    }

    /// Like [`Self::read`], for a file that has been [decoded](text_file::decode) already.
    ///
    /// # Errors
    /// Returns an error if the file is not a valid recording or link.
    pub fn read_decoded(file: &[u8], decoded: &str) -> Result<Self, FileError> {
        if file.len() > Recording::BYTES_MAX {
            return Err(bytes::too_large(file).into());
        }
        let packed = || Recording::from_bytes(file).map(|recording| Self::new(recording, None));
        // No text file begins with this byte, so the file can only be a packed recording.
        if file.first() == Some(&bytes::VERSION) {
            return Ok(packed()?);
        }
        match text_file::check(file, decoded) {
            Ok(text) => Self::from_text(&text),
            Err(error) => match packed() {
                // The checksum is correct, so this is a packed recording with an unsupported version.
                Err(version @ ReplayError::Version { .. }) => Err(version.into()),
                _ => Err(error.into()),
            },
        }
    }

    fn from_text(text: &str) -> Result<Self, FileError> {
        let Some(first) = text.lines().find(|line| !line.trim().is_empty()) else {
            return Err(FileError::Empty);
        };
        if let Some(json) = text_file::json(text) {
            return Ok(Self::from_json(&json)?);
        }
        match Link::from_text(text) {
            Some(Ok(link)) => Ok(Self::of_link(link, text)),
            Some(Err(error)) => Err(FileError::Link(error)),
            None => Err(FileError::Other {
                begins: first.trim().chars().take(QUOTED_CHARS_MAX).collect(),
            }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::generate;
    use crate::id::EventId;
    use crate::story::export;

    fn refused(file: &[u8]) -> String {
        Saved::read(file).expect_err("refused").to_string()
    }

    fn utf16(text: &str) -> Vec<u8> {
        "\u{feff}"
            .encode_utf16()
            .chain(text.encode_utf16())
            .flat_map(u16::to_le_bytes)
            .collect()
    }

    #[test]
    fn recording_file_may_be_utf8_or_utf16_and_contain_comments() {
        let recording = generate::recording(5);
        for text in [recording.to_json(), export::text(&recording)] {
            for saved in [
                text.clone().into_bytes(),
                format!("\u{feff}{text}").into_bytes(),
                utf16(&text),
                utf16(&text.replace('\n', "\r\n")),
                text.replace('\n', "\r").into_bytes(),
                format!("\n \n{text}\n\n").into_bytes(),
                format!("```json\n{text}\n```\n").into_bytes(),
                format!("// The run of Monday.\n{text}").into_bytes(),
            ] {
                let read = Saved::read(&saved).unwrap_or_else(|error| panic!("{error}: {saved:.80?}"));
                assert_eq!(read.recording, recording);
            }
        }
    }

    #[test]
    fn recording_is_read_from_a_file_that_contains_a_link() {
        let link = Link {
            recording: generate::recording(5),
            event: Some(EventId(17)),
        };
        let address = link.with_page("https://example.org/").unwrap();
        for text in [
            address.clone(),
            format!("\u{feff}{address}\r\n"),
            format!("Look at <{address}>."),
        ] {
            for saved in [text.clone().into_bytes(), utf16(&text)] {
                let read = Saved::read(&saved).unwrap();
                assert_eq!((read.recording, read.event), (link.recording.clone(), link.event));
            }
        }
    }

    #[test]
    fn error_mentions_damage_only_for_packed_recordings() {
        let mut packed = generate::recording(5).to_bytes();
        packed.pop();
        assert!(refused(&packed).contains("damaged"));
        for (file, says) in [
            (&b""[..], "is empty"),
            (b"\xef\xbb\xbf\r\n ", "is empty"),
            (b"hello\nworld", "starts with \"hello\""),
            (b"[]", "starts with \"[]\""),
            (b"\x89PNG\r\n\x1a\n\0\0", "not a text file"),
            (b"{", "ends too early"),
            (b"{\"seed\": \"\xfc\"}", "save the file as UTF-8"),
        ] {
            let error = refused(file);
            assert!(error.contains(says) && !error.contains("damaged"), "{error}");
        }
    }

    #[test]
    fn json_error_after_a_comment_has_the_correct_line_number() {
        let error = refused(b"# Monday\n{\n  \"format\": 1,\n  \"core\": x\n}");
        assert!(error.contains("line 4"), "{error}");
    }
}
