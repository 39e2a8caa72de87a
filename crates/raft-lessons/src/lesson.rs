//! Opens a file that can be a chapter, a challenge or a recording.

use crate::autoplay;
use crate::challenge::{Challenge, Referee, Verdict};
use crate::chapter::Chapter;
use crate::faults::{Fault, Faults};
use crate::parse::file_kind;
use raft_sim::story::Localized;
use raft_sim::text_file;
use raft_sim::{FileError, Recording, Saved};

/// The parsed content of a lesson file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lesson {
    /// An explanation in several tour stops, like the chapters of the guided tour.
    Chapter(Box<Chapter>),
    /// A challenge: a puzzle for the player.
    Challenge(Box<Challenge>),
}

impl Lesson {
    /// Returns whether a text is a lesson: one of its lines starts with `chapter:` or `challenge:`. A lesson in
    /// which that line is misspelt or missing counts too, so that [`Lesson::check`] can report it.
    #[must_use]
    pub fn is_one(text: &str) -> bool {
        file_kind(text).is_some()
    }

    /// Reads a lesson and plays it once, so that mistakes are found before it is shown.
    ///
    /// # Errors
    /// Returns all mistakes in the text. If the text is valid but the lesson cannot be played to its end, returns
    /// the reason.
    pub fn check(text: &str) -> Result<Self, Faults> {
        if file_kind(text) != Some("challenge") {
            return autoplay::check(text).map(|chapter| Self::Chapter(Box::new(chapter)));
        }
        let challenge = Challenge::parse(text)?;
        let has_solution = !challenge.solution.is_empty();
        let solved = Referee::open(challenge.clone()).and_then(|(mut referee, mut run)| match has_solution {
            true => referee.solve(&mut run),
            false => Ok(referee.look(&run)),
        });
        let what = match solved {
            Ok(Verdict::Open) if !has_solution => return Ok(Self::Challenge(Box::new(challenge))),
            Ok(_) if !has_solution => "the challenge is won or lost before the first move".to_owned(),
            Ok(Verdict::Solved { .. }) => return Ok(Self::Challenge(Box::new(challenge))),
            Ok(Verdict::Open) => "the solution does not reach the goal within a minute".to_owned(),
            Ok(Verdict::Foul(_)) => {
                "the solution does something that `allowed` or `never` forbids".to_owned()
            }
            Err(error) => format!("the challenge cannot be played: {error}"),
        };
        Err(Faults(vec![Fault { line: 1, what }]))
    }
}

/// The content of a file that a person opens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Opened {
    /// The text of a lesson, which [`Lesson::check`] reads.
    Lesson(String),
    /// A recording, or a link to one.
    Recording(Box<Saved>),
}

/// An error when opening a file.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum OpenError {
    /// The file is neither a recording nor a lesson.
    #[error("this is not a recording, a lesson or an incident: it begins with {begins:?}")]
    Neither {
        /// The first line of the file, shortened.
        begins: String,
    },
    /// The file cannot be read.
    #[error(transparent)]
    File(FileError),
}

impl Localized for OpenError {
    fn german(&self) -> String {
        match self {
            Self::Neither { begins } => {
                format!(
                    "das ist keine Aufzeichnung, keine Lektion und kein Vorfall: Die Datei beginnt mit „{begins}“"
                )
            }
            Self::File(error) => error.german(),
        }
    }
}

impl Opened {
    /// Reads a file in UTF-8, or in UTF-16 with a byte-order mark.
    ///
    /// # Errors
    /// The file is too large, or neither a recording nor a lesson.
    pub fn read(file: &[u8]) -> Result<Self, OpenError> {
        Self::read_decoded(file, &text_file::decode(file))
    }

    /// Like [`Self::read`], for a file that has been [decoded](text_file::decode) already.
    ///
    /// # Errors
    /// The file is too large, or neither a recording nor a lesson.
    pub fn read_decoded(file: &[u8], decoded: &str) -> Result<Self, OpenError> {
        let fits = file.len() <= Recording::BYTES_MAX;
        if let Some(text) = text_file::check(file, decoded)
            .ok()
            .filter(|text| fits && Lesson::is_one(text))
        {
            return Ok(Self::Lesson(text));
        }
        Ok(Self::Recording(Box::new(Saved::read_decoded(file, decoded)?)))
    }
}

impl From<FileError> for OpenError {
    fn from(error: FileError) -> Self {
        if let FileError::Other { begins } = error {
            Self::Neither { begins }
        } else {
            Self::File(error)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DOCUMENTATION: &str = include_str!("../../../docs/lessons.md");

    /// Returns the lessons in the documentation.
    fn documented() -> Vec<&'static str> {
        let blocks = DOCUMENTATION.split("```text\n").skip(1);
        blocks.filter_map(|block| block.split("```").next()).collect()
    }

    #[test]
    fn lessons_in_the_documentation_can_be_opened_and_played() {
        let lessons = documented();
        assert_eq!(lessons.len(), 3);
        for text in lessons {
            let opened = Opened::read(text.as_bytes()).unwrap();
            assert_eq!(opened, Opened::Lesson(text.to_owned()));
        }
        let lessons: Vec<_> = documented()
            .into_iter()
            .map(|text| Lesson::check(text).unwrap())
            .collect();
        assert!(matches!(
            lessons[..],
            [Lesson::Chapter(_), Lesson::Chapter(_), Lesson::Challenge(_)]
        ));
    }

    fn utf16(text: &str) -> Vec<u8> {
        format!("\u{feff}{text}")
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect()
    }

    #[test]
    fn lesson_file_with_unusual_encoding_or_formatting_can_be_read() {
        for text in documented() {
            let text = text
                .replace("say: ", "say: „Größe“ – ")
                .replace("hint: ", "hint: „Größe“ – ");
            let lesson = Lesson::check(&text).unwrap();
            let (first, rest) = text.split_once(':').unwrap();
            let capital = first[..1].to_uppercase() + &first[1..];
            for saved in [
                format!("\u{feff}{text}").into_bytes(),
                utf16(&text),
                utf16(&text.replace('\n', "\r\n")),
                text.replace('\n', "\r").into_bytes(),
                text.replace(':', " :").into_bytes(),
                format!("{capital}:{rest}").into_bytes(),
                format!("{}:{rest}", first.to_uppercase()).into_bytes(),
                format!("```text\n{text}```\n").into_bytes(),
                format!("# Monday\n\n{text}").into_bytes(),
            ] {
                let opened = Opened::read(&saved).unwrap_or_else(|error| panic!("{error}: {saved:.80?}"));
                let Opened::Lesson(read) = opened else {
                    panic!("{saved:.80?}")
                };
                let mut read = Lesson::check(&read).unwrap_or_else(|error| panic!("{error}\n{read}"));
                if let (Lesson::Chapter(read), Lesson::Chapter(lesson)) = (&mut read, &lesson) {
                    // The test adds lines above some lessons, which changes the line numbers, so they are not
                    // compared.
                    for (read, stop) in read.stops.iter_mut().zip(&lesson.stops) {
                        read.line = stop.line;
                    }
                }
                assert_eq!(read, lesson);
            }
        }
    }

    #[test]
    fn file_without_a_lesson_or_recording_is_refused_with_a_reason() {
        for (file, expected) in [
            (
                &b"name;votes\nA;3\n"[..],
                "not a recording, a lesson or an incident: it begins with \"name;votes\"",
            ),
            (
                b"chapter: one\nsay: gr\xf6\xdfe",
                "line 2 contains invalid UTF-8: save the file as UTF-8",
            ),
            (b"", "is empty"),
            (b"\x89PNG\r\n\x1a\n\0", "not a text file"),
            (b"{\"seed\": \"chapter: 1\"}", "missing field"),
        ] {
            let error = Opened::read(file).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }

    #[test]
    fn challenge_with_a_wrong_solution_is_refused() {
        let text = documented()[2].replace("solve: time out C", "solve: time out B");
        let faults = Lesson::check(&text).unwrap_err().to_string();
        assert!(faults.contains("does not reach the goal"), "{faults}");
    }
}
