//! Encodes a lesson as a link: `PAGE#lesson=LETTERS&stop=NAME`. `LETTERS` is the text of the lesson file,
//! compressed with deflate and encoded in URL-safe base64. Decoding a link does not check the lesson:
//! [`Lesson::check`](crate::Lesson::check) does.

use base64ct::{Base64UrlUnpadded, Encoding};
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;

/// A lesson, and the tour stop to start at.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonLink {
    /// The text of the lesson file.
    pub text: String,
    /// The name of the tour stop to start at, or `None` for the first.
    pub stop: Option<String>,
}

/// An error when creating or reading a link.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum LessonLinkError {
    /// The link is too long.
    #[error("the link has {letters} characters, but at most {most} are allowed: share this lesson as a file")]
    TooLong {
        /// The number of characters after the `#`.
        letters: usize,
        /// The maximum number of characters.
        most: usize,
    },
    /// A part of the link is missing, unknown or repeated.
    #[error("the link is damaged: it must have one `lesson` and at most one `stop`")]
    Part,
    /// The lesson in the link cannot be decoded, or is too long.
    #[error("the link is damaged: there is no lesson in it")]
    Damaged,
}

impl LessonLink {
    /// Maximum number of characters after the `#`.
    pub const LETTERS_MAX: usize = 8 * 1024;
    /// Maximum length of the text in bytes. It is larger than the limit of the parser, so that the parser can
    /// report a lesson that is too long.
    pub(crate) const TEXT_MAX: usize = 128 * 1024;

    /// Encodes the lesson as the part of a link after the `#`.
    ///
    /// # Errors
    /// The link would be too long.
    pub fn to_fragment(&self) -> Result<String, LessonLinkError> {
        let encoded = Base64UrlUnpadded::encode_string(&compress_to_vec(self.text.as_bytes(), 9));
        let stop = self.stop.as_ref().map(|stop| format!("&stop={stop}"));
        let fragment = format!("lesson={encoded}{}", stop.unwrap_or_default());
        check_length(&fragment)?;
        Ok(fragment)
    }

    /// Decodes the part of a link after the `#`.
    ///
    /// # Errors
    /// The link is too long or damaged.
    pub fn from_fragment(fragment: &str) -> Result<Self, LessonLinkError> {
        check_length(fragment)?;
        let (mut lesson, mut stop) = (None, None);
        for part in fragment.split('&') {
            let is_first_use = match part.split_once('=') {
                Some(("lesson", value)) => lesson.replace(value).is_none(),
                Some(("stop", value)) => stop.replace(value.to_owned()).is_none(),
                _ => false,
            };
            if !is_first_use {
                return Err(LessonLinkError::Part);
            }
        }
        let bytes = Base64UrlUnpadded::decode_vec(lesson.ok_or(LessonLinkError::Part)?)
            .map_err(|_| LessonLinkError::Damaged)?;
        let text =
            decompress_to_vec_with_limit(&bytes, Self::TEXT_MAX).map_err(|_| LessonLinkError::Damaged)?;
        let text = String::from_utf8(text).map_err(|_| LessonLinkError::Damaged)?;
        Ok(Self { text, stop })
    }
}

fn check_length(fragment: &str) -> Result<(), LessonLinkError> {
    if fragment.len() > LessonLink::LETTERS_MAX {
        return Err(LessonLinkError::TooLong {
            letters: fragment.len(),
            most: LessonLink::LETTERS_MAX,
        });
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const LONGEST_CHAPTER: &str = include_str!("../chapters/04-elections.txt");

    #[test]
    fn longest_chapter_fits_into_a_link_and_can_be_decoded_from_it() {
        let link = LessonLink {
            text: LONGEST_CHAPTER.to_owned(),
            stop: Some("old".to_owned()),
        };
        let fragment = link.to_fragment().expect("it fits");
        assert_eq!(LessonLink::from_fragment(&fragment), Ok(link));
    }

    #[test]
    fn lesson_link_with_too_much_decompressed_text_is_refused() {
        let text = "a".repeat(LessonLink::TEXT_MAX + 1);
        let bomb = LessonLink { text, stop: None }
            .to_fragment()
            .expect("it is short");
        assert_eq!(LessonLink::from_fragment(&bomb), Err(LessonLinkError::Damaged));
    }

    #[test]
    fn too_long_lesson_link_is_refused() {
        let mut seed = 7_u32;
        let mut random_char = || {
            seed = seed.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            char::from(b' ' + u8::try_from(seed >> 26).unwrap_or_default())
        };
        let text: String = (0..20_000).map(|_| random_char()).collect();
        let long = LessonLink { text, stop: None }.to_fragment();
        assert!(matches!(long, Err(LessonLinkError::TooLong { .. })), "{long:?}");
        let read = LessonLink::from_fragment(&format!("lesson={}", "A".repeat(9_000)));
        assert!(matches!(read, Err(LessonLinkError::TooLong { .. })), "{read:?}");
    }

    #[test]
    fn lesson_link_with_an_unknown_or_repeated_part_is_refused() {
        let lesson = LessonLink {
            text: "chapter: a".to_owned(),
            stop: None,
        };
        let fragment = lesson.to_fragment().expect("it is short");
        for wrong in [
            "",
            "stop=a",
            &format!("{fragment}&run=a"),
            &format!("{fragment}&{fragment}"),
        ] {
            assert_eq!(
                LessonLink::from_fragment(wrong),
                Err(LessonLinkError::Part),
                "{wrong}"
            );
        }
    }

    proptest! {
        #[test]
        fn reading_a_lesson_link_from_any_address_never_panics(fragment in "[A-Za-z0-9_=&-]{0,200}") {
            let _ = LessonLink::from_fragment(&fragment);
            let _ = LessonLink::from_fragment(&format!("lesson={fragment}"));
        }
    }
}
