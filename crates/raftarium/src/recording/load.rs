//! Loads a recording from a link, a file or standard input.

use crate::error::Error;
use crate::interrupt::Stop;
use raft_lessons::Opened;
use raft_sim::link::Link;
use raft_sim::{Recording, Saved};
use raft_tape::Incident;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

/// Placeholder for a recording in help texts.
pub(crate) const RECORDING_PLACEHOLDER: &str = "FILE|LINK";

/// What `raftarium open` can show.
pub(crate) enum Content {
    Recording(Box<Saved>),
    /// The text of a lesson, which is not checked yet.
    Lesson(String),
}

/// Loads a recording. `source` is a link, a file, or `-` for standard input. A file may contain a link.
pub(crate) fn load(source: &str, stop: &Stop) -> Result<Saved, Error> {
    if is_link(source) {
        return from_link(source);
    }
    let bytes = read_whole(source, stop)?;
    match Saved::read(&bytes) {
        Ok(saved) => Ok(saved),
        Err(_) if matches!(Opened::read(&bytes), Ok(Opened::Lesson(_))) => Err(Error::Usage(format!(
            "{source} is a lesson: use `raftarium open` to check it and show it"
        ))),
        Err(error) => Err(Error::Recording {
            from: source.to_owned(),
            error,
        }),
    }
}

/// Like [`load`], but a file may also be a lesson.
pub(crate) fn recording_or_lesson(source: &str, stop: &Stop) -> Result<Content, Error> {
    if is_link(source) {
        return Ok(Content::Recording(Box::new(from_link(source)?)));
    }
    match Opened::read(&read_whole(source, stop)?) {
        Ok(Opened::Lesson(text)) => Ok(Content::Lesson(text)),
        Ok(Opened::Recording(saved)) => Ok(Content::Recording(saved)),
        Err(error) => Err(Error::Usage(format!("{source}: {error}"))),
    }
}

/// Reads a file. Rejects an incident, and a file that is larger than any recording.
fn read_whole(source: &str, stop: &Stop) -> Result<Vec<u8>, Error> {
    let bytes_max = Recording::BYTES_MAX;
    let bytes = read(Path::new(source), bytes_max as u64 + 1, stop)?;
    if Incident::is_incident(&bytes) {
        return Err(Error::Usage(format!(
            "{source} is an incident of real nodes: use `raftarium incident check` or `raftarium incident open`"
        )));
    }
    if bytes.len() > bytes_max {
        // The error cannot contain the file's length, because only the beginning of the file was read.
        return Err(Error::Usage(format!(
            "{source} is not a recording: it has more than {} MiB",
            bytes_max >> 20
        )));
    }
    Ok(bytes)
}

/// Reads at most `bytes_max` bytes of a file, or of standard input if the path is `-`.
pub(crate) fn read(path: &Path, bytes_max: u64, stop: &Stop) -> Result<Vec<u8>, Error> {
    let file: PathBuf = path.to_path_buf();
    // Reading from a pipe may block. Ctrl-C must still end the command.
    let read = stop.wait_for(move || {
        let mut bytes = Vec::new();
        if file.as_os_str() == "-" {
            std::io::stdin().take(bytes_max).read_to_end(&mut bytes)?;
        } else {
            File::open(file)?.take(bytes_max).read_to_end(&mut bytes)?;
        }
        Ok(bytes)
    });
    read.ok_or(Error::Interrupted)?.map_err(Error::read(path))
}

/// Returns true if an argument is a link, or contains one: any text with `#run=`, unless it is the name of a
/// file.
fn is_link(text: &str) -> bool {
    let has_link_prefix = ["http://", "https://", "file://", "#run=", "run="]
        .iter()
        .any(|prefix| text.trim_start().starts_with(prefix));
    has_link_prefix || text.contains("#run=") && !Path::new(text).exists()
}

fn from_link(text: &str) -> Result<Saved, Error> {
    Ok(Saved::of_link(Link::from_address(text)?, text))
}
