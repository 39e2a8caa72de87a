//! Link to a run: `PAGE#run=BYTES&event=123&note=TEXT&at=456`. This module reads and writes the part after the `#`.
//! BYTES is the result of [`Recording::to_bytes`] in URL-safe base64.
//!
//! Unknown parts are refused, because a part from a newer version of Raftarium could change the meaning of
//! the link.

use super::recording::{Recording, ReplayError};
use crate::id::EventId;
use base64ct::{Base64UrlUnpadded, Encoding};
use raft::Instant;

/// The content of a link: a run, and the event to show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The whole run, which may continue after `event`.
    pub recording: Recording,
    /// The journal number of the event to show. If `None`, the end of the run is shown.
    pub event: Option<EventId>,
}

/// The reason why a link cannot be written or read.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum LinkError {
    /// The part after the `#` is longer than [`Link::BYTES_MAX`].
    #[error("the link has {letters} characters; the limit is {most}: share a run as long as this as a file")]
    TooLong {
        /// The number of characters after the `#`.
        letters: usize,
        /// The limit, which is [`Link::BYTES_MAX`].
        most: usize,
    },
    /// The link has no part `run=`.
    #[error("this link contains no run: run= is missing after the #")]
    NoRun,
    /// The link has an unknown or repeated part.
    #[error(
        "the link has a part {name:?}; it can only have run, event, at, note, lesson, step and strip, each once"
    )]
    Part {
        /// The name of the part, shortened.
        name: String,
    },
    /// The event is not a number.
    #[error("{found:?} is not an event number: write a whole number")]
    Event {
        /// The text found instead of a number, shortened.
        found: String,
    },
    /// The run is not valid base64.
    #[error("part of this link is missing or was changed")]
    Letters,
    /// The recording in the link is damaged or invalid.
    #[error(transparent)]
    Recording(#[from] ReplayError),
}

/// Returns `true` if a link ends before this character. Links are often surrounded by brackets or quotes.
fn ends_link(c: char) -> bool {
    c.is_whitespace() || "<>()[]\"'".contains(c)
}

/// Position in a text where the part after the first link's `#` begins.
fn find_link_start(text: &str) -> Option<usize> {
    text.match_indices("run=").find_map(|(offset, _)| {
        let word = text.get(..offset)?.rsplit(ends_link).next()?;
        let before = word.split_once('#').map_or(word, |(_, fragment)| fragment);
        let is_part = before.len() < word.len() && before.ends_with('&');
        (before.is_empty() || is_part).then_some(offset - before.len())
    })
}

/// Candidates for a link that may be broken over several lines: the first line, the first two lines, and so
/// on. The most likely one is last.
fn unwrapped_candidates(text: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut fragment = String::new();
    for line in text.lines() {
        // A reply to an email has `>` before each quoted line.
        let line = line.trim_start_matches([' ', '\t', '>']).trim_end();
        let (word, rest) = line.split_at(line.find(ends_link).unwrap_or(line.len()));
        if word.is_empty() {
            break;
        }
        fragment.push_str(word);
        let whole = fragment.trim_end_matches(['.', ',', ';', ':', '!', '?']);
        // A line that contains several words is probably not part of the link. The candidate that includes
        // such a line is the least likely one, so it goes to the front.
        let likely = if rest.starts_with(char::is_whitespace) {
            0
        } else {
            found.len()
        };
        found.insert(likely, whole.replace("&amp;", "&"));
        if !rest.is_empty() || fragment.len() > Link::BYTES_MAX {
            break;
        }
    }
    found
}

/// Maximum number of characters that an error quotes from an invalid part of a link.
const QUOTED_CHARS_MAX: usize = 24;

impl Link {
    /// The maximum number of bytes after the `#`.
    pub const BYTES_MAX: usize = 8 << 10;
    /// The maximum number of characters in a note.
    pub const NOTE_MAX: usize = 200;
    /// Ends a link whose event the page shows as a step.
    pub const STEP: &str = "&step";
    /// Begins the part with the instant to show, in microseconds, if time has passed since the event.
    pub const AT: &str = "&at=";

    /// Returns the part after the `#`.
    ///
    /// # Errors
    /// Returns [`LinkError::TooLong`] if the run is too long for a link. Share a file instead.
    pub fn to_fragment(&self) -> Result<String, LinkError> {
        let mut fragment = format!("run={}", self.recording.to_letters());
        if let Some(EventId(event)) = self.event {
            fragment.push_str(&format!("&event={event}"));
        }
        check_length(&fragment)?;
        Ok(fragment)
    }

    /// Returns the part after the `#`, with a note for the person who opens the link. The note is cut after
    /// [`Link::NOTE_MAX`] characters, and an empty one is left out.
    ///
    /// # Errors
    /// Returns [`LinkError::TooLong`] if the run is too long for a link. Share a file instead.
    pub fn to_fragment_with(&self, note: &str) -> Result<String, LinkError> {
        let mut fragment = self.to_fragment()?;
        let note = one_line(note);
        if !note.is_empty() {
            fragment.push_str("&note=");
            fragment.push_str(&Base64UrlUnpadded::encode_string(note.as_bytes()));
        }
        check_length(&fragment)?;
        Ok(fragment)
    }

    /// Returns the note in the part after the `#` of a link, if there is one. [`Link::from_fragment`] reads
    /// the run and the event.
    #[must_use]
    pub fn note_in(fragment: &str) -> Option<String> {
        let encoded = fragment
            .split(['#', '&'])
            .find_map(|part| part.strip_prefix("note="))?;
        let bytes = Base64UrlUnpadded::decode_vec(encoded).ok()?;
        let note = one_line(&String::from_utf8(bytes).ok()?);
        (!note.is_empty()).then_some(note)
    }

    /// Returns `true` if a link asks the page to show its event as a step.
    #[must_use]
    pub fn shows_step(link: &str) -> bool {
        link.trim().split('&').any(|part| part == &Self::STEP[1..])
    }

    /// Returns the instant after its event at which a link asks the page to show the run.
    #[must_use]
    pub fn instant_in(link: &str) -> Option<Instant> {
        let mut parts = link.trim().split(['#', '&']);
        let micros = parts.find_map(|part| part.strip_prefix(&Self::AT[1..]))?;
        micros.parse().ok().map(Instant)
    }

    /// Returns the address of a page with this link after the `#`. If `page` already has text after a `#`,
    /// that text is replaced.
    ///
    /// # Errors
    /// Returns [`LinkError::TooLong`] if the run is too long for a link. Share a file instead.
    pub fn with_page(&self, page: &str) -> Result<String, LinkError> {
        let page = page.split('#').next().unwrap_or_default();
        Ok(format!("{page}#{}", self.to_fragment()?))
    }

    /// Reads a link from an address, from the part after its `#`, or from a text that contains the address.
    ///
    /// # Errors
    /// See [`Link::from_fragment`].
    pub fn from_address(address: &str) -> Result<Self, LinkError> {
        Self::from_text(address).unwrap_or_else(|| {
            let address = address.trim();
            Self::from_fragment(address.split_once('#').map_or(address, |(_, fragment)| fragment))
        })
    }

    /// Reads the first link in a text, even if a mail program has broken it over several lines. Returns
    /// `None` if there is no link.
    pub(crate) fn from_text(text: &str) -> Option<Result<Self, LinkError>> {
        let unwrapped_candidates = unwrapped_candidates(text.get(find_link_start(text)?..)?);
        // A line after the link may look like part of it. Only the checksum shows whether it is.
        let mut read = unwrapped_candidates
            .iter()
            .map(|fragment| Self::from_fragment(fragment));
        let first = read.next()?;
        Some(read.rfind(Result::is_ok).unwrap_or(first))
    }

    /// Reads the part after the `#` of a link, with or without the `#`.
    ///
    /// # Errors
    /// Returns an error if the link is too long, if its run is missing or invalid, or if another part is
    /// unknown, repeated or invalid.
    pub fn from_fragment(fragment: &str) -> Result<Self, LinkError> {
        let fragment = fragment.strip_prefix('#').unwrap_or(fragment);
        check_length(fragment)?;
        let [mut run, mut at, mut note, mut lesson, mut step, mut strip] = [None; 6];
        let mut event = None;
        for part in fragment.split('&').filter(|part| !part.is_empty()) {
            let (name, value) = part.split_once('=').unwrap_or((part, ""));
            let once = match name {
                "run" => run.replace(value).is_none(),
                "event" => event.replace(parse_event(value)?).is_none(),
                // The page then lets time pass after the event.
                "at" => at.replace(value).is_none(),
                "note" => note.replace(value).is_none(),
                // The challenge that the run solves, which only the page reads.
                "lesson" => lesson.replace(value).is_none(),
                // The page then shows the event as a step.
                "step" => step.replace(value).is_none(),
                // The page then opens the strip of the run.
                "strip" => strip.replace(value).is_none(),
                _ => false,
            };
            if !once {
                return Err(LinkError::Part { name: shown(name) });
            }
        }
        let bytes =
            Base64UrlUnpadded::decode_vec(run.ok_or(LinkError::NoRun)?).map_err(|_| LinkError::Letters)?;
        Ok(Self {
            recording: Recording::from_bytes_within(&bytes, Recording::LINK_UNPACKED_MAX)?,
            event,
        })
    }
}

impl Recording {
    /// Returns the recording's bytes as URL-safe base64.
    #[must_use]
    pub fn to_letters(&self) -> String {
        Base64UrlUnpadded::encode_string(&self.to_bytes())
    }

    /// Reads the result of [`Recording::to_letters`].
    ///
    /// # Errors
    /// Returns an error if the text or the recording in it is invalid.
    pub fn from_letters(encoded: &str) -> Result<Self, LinkError> {
        let bytes = Base64UrlUnpadded::decode_vec(encoded).map_err(|_| LinkError::Letters)?;
        Ok(Self::from_bytes(&bytes)?)
    }
}

/// Puts a note on one line and cuts it after [`Link::NOTE_MAX`] characters.
fn one_line(text: &str) -> String {
    let words: Vec<&str> = text
        .split(|c: char| c.is_whitespace() || c.is_control())
        .collect();
    let words: Vec<&str> = words.into_iter().filter(|word| !word.is_empty()).collect();
    words.join(" ").chars().take(Link::NOTE_MAX).collect()
}

fn check_length(fragment: &str) -> Result<(), LinkError> {
    if fragment.len() > Link::BYTES_MAX {
        return Err(LinkError::TooLong {
            letters: fragment.len(),
            most: Link::BYTES_MAX,
        });
    }
    Ok(())
}

fn parse_event(value: &str) -> Result<EventId, LinkError> {
    let digits = !value.is_empty() && value.bytes().all(|byte| byte.is_ascii_digit());
    digits
        .then(|| value.parse().ok().map(EventId))
        .flatten()
        .ok_or_else(|| LinkError::Event { found: shown(value) })
}

fn shown(text: &str) -> String {
    text.chars().take(QUOTED_CHARS_MAX).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::generate;

    fn link(number: u64, event: Option<u64>) -> Link {
        Link {
            recording: generate::recording(number),
            event: event.map(EventId),
        }
    }

    #[test]
    fn link_contains_run_and_event() {
        for link in [link(1, None), link(2, Some(0)), link(3, Some(123))] {
            let fragment = link.to_fragment().unwrap();
            assert_eq!(Link::from_fragment(&fragment).unwrap(), link);
            assert_eq!(Link::from_fragment(&format!("#{fragment}")).unwrap(), link);
            let whole = link.with_page("https://example.org/lab/?speed=1#old").unwrap();
            assert_eq!(whole, format!("https://example.org/lab/?speed=1#{fragment}"));
            assert_eq!(Link::from_address(&whole).unwrap(), link);
            assert_eq!(Link::from_address(&format!(" {fragment}\n")).unwrap(), link);
        }
    }

    #[test]
    fn link_to_a_run_can_contain_a_note() {
        let link = link(3, Some(9));
        let fragment = link
            .to_fragment_with("  Look at B\nand E: \u{201e}zwei Leader\u{201c} ")
            .unwrap();
        assert_eq!(Link::from_fragment(&fragment).unwrap(), link);
        let note = Some("Look at B and E: \u{201e}zwei Leader\u{201c}".to_owned());
        assert_eq!(Link::note_in(&fragment), note);
        assert_eq!(link.to_fragment_with(" \n").unwrap(), link.to_fragment().unwrap());
        let long = link.to_fragment_with(&"\u{fc}".repeat(1_000)).unwrap();
        assert_eq!(Link::note_in(&long).unwrap().chars().count(), Link::NOTE_MAX);
        for damaged in ["run=AA&note=%", "run=AA&note=_w", "run=AA&note=", "run=AA"] {
            assert_eq!(Link::note_in(damaged), None, "{damaged}");
        }
    }

    #[test]
    fn link_to_a_run_is_found_within_other_text() {
        let link = link(3, Some(123));
        let address = link.with_page("https://example.org/lab/").unwrap();
        for text in [
            format!("<{address}>"),
            format!("[a run]({address})"),
            format!("# Monday\n\nLook at \"{address}\", please.\n"),
            format!("It is here: {address}.\nThanks\n"),
            format!("{address}\n2 more follow"),
            address.replace('&', "&amp;"),
        ] {
            assert_eq!(Link::from_address(&text).unwrap(), link, "{text}");
        }
        let none =
            Link::from_text("The run=5 of https://example.org/#lesson=5 and https://example.org/?run=5");
        assert!(matches!(none, Some(Err(_))), "it begins like a link");
        assert!(
            Link::from_text("Rerun=5, https://example.org/#lesson=5, https://example.org/?run=5").is_none()
        );
    }

    #[test]
    fn link_wrapped_by_a_mail_program_is_read() {
        let link = link(3, Some(123));
        let address = link.with_page("https://example.org/lab/").unwrap();
        for width in [30, 60, 72, 76, address.len() - 1, address.len() - 12] {
            for begins in ["", "> "] {
                let lines: Vec<_> = address
                    .as_bytes()
                    .chunks(width)
                    .map(|line| format!("{begins}{}", String::from_utf8_lossy(line)))
                    .collect();
                for end in ["\n", "\r\n"] {
                    let text = lines.join(end);
                    assert_eq!(Link::from_address(&text).unwrap(), link, "{text}");
                    assert_eq!(
                        Link::from_address(&format!("See <{text}>{end}Bob")).unwrap(),
                        link
                    );
                    assert_eq!(Link::from_address(&format!("{text}{end}{end}Bob")).unwrap(), link);
                    assert_eq!(Link::from_address(&format!("{text}{end}Bob{end}")).unwrap(), link);
                }
            }
        }
    }

    #[test]
    fn link_contains_only_characters_that_need_no_escaping() {
        let fragment = link(3, Some(9)).to_fragment().unwrap();
        assert!(
            fragment
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || b"-_=&".contains(&byte))
        );
    }

    #[test]
    fn invalid_link_to_a_run_is_refused_with_a_reason() {
        let fragment = link(3, None).to_fragment().unwrap();
        let wrong = |text: &str| Link::from_fragment(text).expect_err("refused").to_string();
        assert!(wrong("").contains("no run"));
        assert!(wrong("#").contains("no run"));
        assert!(wrong("event=4").contains("no run"));
        assert!(wrong("run=").contains("damaged"));
        assert!(wrong("run=%%").contains("missing or was changed"));
        assert!(wrong(&fragment[..fragment.len() - 1]).contains("missing or was changed"));
        assert!(wrong(&format!("{fragment}=")).contains("missing or was changed"));
        assert!(wrong(&format!("{fragment}&event=")).contains("is not an event number"));
        assert!(wrong(&format!("{fragment}&event=+5")).contains("is not an event number"));
        assert!(wrong(&format!("{fragment}&event=18446744073709551616")).contains("is not an event number"));
        assert!(wrong(&format!("{fragment}&speed=2")).contains("\"speed\""));
        assert!(wrong(&format!("{fragment}&event=1&event=1")).contains("each once"));
        assert!(wrong(&format!("{fragment}&{fragment}")).contains("each once"));
    }

    #[test]
    fn error_for_a_too_long_link_suggests_a_file() {
        let mut long = link(3, None);
        let first = generate::recording(3).actions[0].clone();
        let mut number = 0_u64;
        long.recording.actions.resize_with(3_000, || {
            number = raft::random::mix(number, 1);
            let mut stamped = first.clone();
            stamped.action = crate::Action::Submit {
                node: raft::NodeId(1),
                command: format!("add {number}"),
            };
            stamped
        });
        let error = long.to_fragment().expect_err("refused");
        assert!(matches!(error, LinkError::TooLong { most: 8192, .. }), "{error}");
        assert!(error.to_string().contains("file"));
        let error = Link::from_fragment(&"a".repeat(8193)).expect_err("refused");
        assert!(
            matches!(error, LinkError::TooLong { letters: 8193, .. }),
            "{error}"
        );
    }
}
