//! JSON form of a recording, with the event at which the page opens it. Links contain this event too
//! (`link.rs`), but the binary form does not.

use super::{Recording, ReplayError, Stamp, Stamped, malformed};
use crate::fingerprint::{Fingerprint, hex};
use crate::id::EventId;
use crate::run::link::{Link, LinkError};
use crate::settings::Settings;
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize, Serializer};
use std::borrow::Cow;

/// A saved run, and the event to show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Saved {
    /// The whole run, which may continue after `event`.
    pub recording: Recording,
    /// The journal number of the event to show, or `None` if the file does not contain one.
    pub event: Option<EventId>,
    /// A note for the reader, of at most [`Link::NOTE_MAX`] characters. It may be empty.
    pub note: String,
    /// Whether the page shows the event as a step.
    pub shows_step: bool,
}

/// Fields of the JSON text, in this order.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct RecordingJson<'a> {
    format: u32,
    core: u32,
    settings: Cow<'a, Settings>,
    #[serde(with = "hex")]
    seed: u64,
    actions: Cow<'a, [Stamped]>,
    end: Stamp,
    /// Optional: an edit makes the fingerprint wrong, so people who edit a recording may delete it.
    #[serde(default = "no_fingerprint")]
    fingerprint: Fingerprint,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    event: Option<EventId>,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    note: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    step: bool,
}

const fn no_fingerprint() -> Fingerprint {
    Fingerprint(0)
}

impl Saved {
    /// Has no note and no step.
    #[must_use]
    pub const fn new(recording: Recording, event: Option<EventId>) -> Self {
        Self {
            recording,
            event,
            note: String::new(),
            shows_step: false,
        }
    }

    /// Takes the run and the event of a link, and the note and the step of its `text`.
    #[must_use]
    pub fn of_link(link: Link, text: &str) -> Self {
        Self {
            recording: link.recording,
            event: link.event,
            note: Link::note_in(text.trim()).unwrap_or_default(),
            shows_step: Link::shows_step(text),
        }
    }

    /// Returns the address of a page that shows all this. It replaces any text after a `#` in `page`.
    ///
    /// # Errors
    /// Returns [`LinkError::TooLong`] if the run is too long for a link.
    pub fn with_page(&self, page: &str) -> Result<String, LinkError> {
        let link = Link {
            recording: self.recording.clone(),
            event: self.event,
        };
        let page = page.split('#').next().unwrap_or_default();
        let step = if self.shows_step { Link::STEP } else { "" };
        Ok(format!("{page}#{}{step}", link.to_fragment_with(&self.note)?))
    }

    /// Reads a recording from JSON.
    ///
    /// # Errors
    /// See [`Recording::from_json`].
    pub fn from_json(text: &str) -> Result<Self, ReplayError> {
        if text.len() > Recording::BYTES_MAX {
            return Err(ReplayError::TooLarge {
                bytes: text.len(),
                most: Recording::BYTES_MAX,
            });
        }
        // The version is read first, because everything else may be different in another version.
        #[derive(Deserialize)]
        struct Version {
            format: u64,
            /// Only the output of `raftarium simulate --out` has this field. That output is not a recording,
            /// although it has a `format`, too.
            #[serde(rename = "storms")]
            runs: Option<IgnoredAny>,
        }
        let wrong = |error: serde_json::Error| {
            if error.is_eof() {
                ReplayError::CutShort {
                    line: error.line(),
                    column: error.column(),
                }
            } else {
                malformed(error)
            }
        };
        let Version { format, runs } = serde_json::from_str(text).map_err(wrong)?;
        if runs.is_some() {
            return Err(malformed(
                "it is a result of `raftarium simulate`, which `raftarium merge` reads",
            ));
        }
        if format != u64::from(Recording::FORMAT) {
            return Err(ReplayError::Format {
                format,
                ours: Recording::FORMAT,
            });
        }
        let written: RecordingJson<'_> = serde_json::from_str(text).map_err(wrong)?;
        let recording = Recording {
            format: written.format,
            core: written.core,
            settings: written.settings.into_owned(),
            seed: written.seed,
            actions: written.actions.into_owned(),
            end: written.end,
            fingerprint: written.fingerprint,
        };
        recording.validate()?;
        if written.note.chars().count() > Link::NOTE_MAX {
            return Err(malformed(format!(
                "its note has more than {} characters",
                Link::NOTE_MAX
            )));
        }
        Ok(Self {
            recording,
            event: written.event,
            note: written.note,
            shows_step: written.step,
        })
    }

    /// Returns the run and its event as JSON.
    #[must_use]
    pub fn to_json(&self) -> String {
        let json = RecordingJson {
            note: self.note.clone(),
            step: self.shows_step,
            ..RecordingJson::of(&self.recording, self.event)
        };
        serde_json::to_string_pretty(&json).unwrap_or_default()
    }
}

impl<'a> RecordingJson<'a> {
    fn of(recording: &'a Recording, event: Option<EventId>) -> Self {
        Self {
            format: recording.format,
            core: recording.core,
            settings: Cow::Borrowed(&recording.settings),
            seed: recording.seed,
            actions: Cow::Borrowed(&recording.actions),
            end: recording.end,
            fingerprint: recording.fingerprint,
            event,
            note: String::new(),
            step: false,
        }
    }
}

impl Serialize for Recording {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        RecordingJson::of(self, None).serialize(serializer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::generate;

    #[test]
    fn recording_is_saved_with_the_number_of_the_event_to_show() {
        let recording = generate::recording(3);
        let saved = Saved {
            recording: recording.clone(),
            event: Some(EventId(17)),
            note: "Look at \"B\".".to_owned(),
            shows_step: true,
        };
        let text = saved.to_json();
        assert_eq!(Saved::from_json(&text).unwrap(), saved);
        assert_eq!(Saved::read(text.as_bytes()).unwrap(), saved);
        assert_eq!(Recording::from_json(&text).unwrap(), recording);
        // Older files do not have an event.
        let old = recording.to_json();
        assert!(!old.contains("\"event\""));
        assert_eq!(Saved::from_json(&old).unwrap().event, None);
        assert_eq!(Saved::read(&recording.to_bytes()).unwrap().event, None);
    }

    #[test]
    fn recording_without_fingerprint_can_be_played() {
        let recording = generate::recording(3);
        let line = format!(",\n  \"fingerprint\": \"{}\"", recording.fingerprint);
        let text = recording.to_json();
        assert!(text.contains(&line));
        let read = Recording::from_json(&text.replace(&line, "")).unwrap();
        assert!(read.replay().is_err());
        assert_eq!(read.play().unwrap().recording, recording);
    }

    #[test]
    fn reading_simulate_output_as_recording_suggests_merge_command() {
        let error = Saved::from_json("{\"format\": 1, \"storms\": {}}").unwrap_err();
        assert!(error.to_string().contains("raftarium merge"), "{error}");
    }

    #[test]
    fn recording_with_invalid_event_number_is_refused() {
        let text = generate::recording(3).to_json();
        for wrong in ["-1", "\"seventeen\"", "1.5"] {
            let text = text.replacen('{', &format!("{{ \"event\": {wrong},"), 1);
            assert!(Saved::from_json(&text).is_err(), "{wrong}");
        }
    }
}
