//! Saves a run to a file, and creates a link and a command to replay it.

use crate::CommonOptions;
use crate::error::{Error, reason};
use crate::interrupt::Stop;
use crate::output::file::{self, Destination};
use crate::output::terminal::{DIM, WARN, say};
use crate::output::{platform, quote};
use raft_sim::link::Link;
use raft_sim::{EventId, Recording};
use serde::Serialize;
use std::path::PathBuf;

/// A saved run, with a link and a command to replay it.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct SavedRun {
    /// `None` if the run went to standard output or could not be written.
    pub file: Option<PathBuf>,
    /// A link that opens the run in the page, at the event that violates the invariant or meets the goal.
    /// `None` if the run is too long for a link.
    pub link: Option<String>,
    pub replay: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
}

/// The directory in which runs are saved.
#[derive(Clone, Debug)]
pub(crate) enum RunDirectory {
    /// The directory of `--keep`.
    Chosen(PathBuf),
    /// This user's directory in the system's temporary directory. File names contain the run's fingerprint,
    /// so a command does not overwrite the files of earlier commands.
    Temporary,
}

impl RunDirectory {
    /// Returns the directory of `--keep`, or the temporary one. Fails if the chosen directory cannot be used.
    pub(crate) fn of(chosen: Option<&PathBuf>) -> Result<Self, Error> {
        let Some(directory) = chosen else {
            return Ok(Self::Temporary);
        };
        file::check_directory(directory)?;
        Ok(Self::Chosen(directory.clone()))
    }

    /// Creates the directory if necessary, and returns the path of the file for a run.
    fn file(&self, name: &str, recording: &Recording) -> Result<PathBuf, Error> {
        let (directory, created, name) = match self {
            Self::Chosen(directory) => (
                directory.clone(),
                std::fs::create_dir_all(directory),
                format!("{name}.json"),
            ),
            Self::Temporary => {
                let directory = std::env::temp_dir().join(format!("raftarium-{}", platform::user()));
                let created = platform::create_private_directory(&directory);
                (
                    directory,
                    created,
                    format!("{name}-{}.json", recording.fingerprint),
                )
            }
        };
        match created {
            Ok(()) => Ok(directory.join(name)),
            Err(error) => Err(Error::Write {
                to: format!("to directory {}", directory.display()),
                why: reason(&error),
            }),
        }
    }
}

impl SavedRun {
    pub(crate) fn in_directory(
        (recording, event): (&Recording, Option<EventId>),
        (directory, name): (&RunDirectory, &str),
        common: &CommonOptions,
        stop: &Stop,
    ) -> Self {
        let file = directory.file(name, recording).map(Destination::File);
        Self::save((recording, event), file, common, stop)
    }

    /// Saves a run at the destination of `--out`.
    pub(crate) fn at(
        run: (&Recording, Option<EventId>),
        destination: &Destination,
        common: &CommonOptions,
        stop: &Stop,
    ) -> Self {
        Self::save(run, Ok(destination.clone()), common, stop)
    }

    fn save(
        (recording, event): (&Recording, Option<EventId>),
        destination: Result<Destination, Error>,
        common: &CommonOptions,
        stop: &Stop,
    ) -> Self {
        let text = || raft_sim::export::text(recording).into_bytes();
        let written =
            destination.and_then(|destination| destination.write(text(), stop).map(|()| destination));
        let link = Link {
            recording: recording.clone(),
            event,
        };
        let (file, error) = match written {
            Ok(Destination::File(file)) => (Some(file), None),
            Ok(Destination::Stdout) => (None, None),
            Err(error) => (None, Some(error.to_string())),
        };
        Self {
            replay: file
                .as_ref()
                .map(|file| format!("raftarium replay {}", quote::path(file))),
            file,
            link: link.with_page(&common.page).ok(),
            error,
        }
    }

    pub(crate) fn print(&self) {
        if let Some(error) = &self.error {
            say!("  file     {WARN}{error}{WARN:#}");
        }
        if let (Some(file), Some(replay)) = (&self.file, &self.replay) {
            say!("  file     {}", file.display());
            say!("  replay   {replay}");
            say!("  watch    raftarium open {}", quote::path(file));
        }
        match (&self.link, &self.file) {
            (Some(link), _) => say!("  link     {DIM}{link}{DIM:#}"),
            (None, Some(file)) => say!(
                "  link     {WARN}the run is too long for a link{WARN:#}: drop the file on the page, or shorten it with raftarium shrink {}",
                quote::path(file)
            ),
            (None, None) => say!("  link     {WARN}the run is too long for a link{WARN:#}"),
        }
    }
}
