//! Errors of the command line: what happened, and how to fix it.

use raft_sim::link::LinkError;
use raft_sim::{FileError, SettingsError};
use std::path::{Path, PathBuf};

#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error("{0}")]
    Usage(String),
    #[error("cannot read {}: {}", .path.display(), reason(.source))]
    Read { path: PathBuf, source: std::io::Error },
    #[error("cannot write {to}: {why}")]
    Write { to: String, why: String },
    /// The file or link is not a recording, or it cannot be replayed.
    #[error("{from}: {error}")]
    Recording { from: String, error: FileError },
    #[error("{0}")]
    Link(#[from] LinkError),
    #[error("no browser could be started: open the printed link yourself")]
    Browser,
    #[error(
        "no page is served at {0}: without --page and RAFTARIUM_PAGE, `raftarium open` serves the page itself"
    )]
    Page(String),
    /// A file is damaged, or does not have the format that the command expects.
    #[error("{}: {problem}", .path.display())]
    Results { path: PathBuf, problem: String },
    #[error(transparent)]
    Settings(#[from] SettingsError),
    #[error("cannot set a handler for Ctrl-C: {0}")]
    SignalHandler(#[from] ctrlc::Error),
    /// An error of a real node, or of a command for real nodes.
    #[error("{0}")]
    Node(String),
    /// A node could not write data to its disk, or could not sync it.
    #[error("the disk failed: {0}")]
    Disk(String),
    /// A node's data is damaged or unsafe to use, so a restart would not help.
    #[error("{0}")]
    Unrecoverable(String),
    /// The command was interrupted before it had a result.
    #[error("interrupted")]
    Interrupted,
}

impl Error {
    /// The exit status for all errors except interrupts, failed disks and unusable data. clap also uses it for
    /// invalid arguments.
    pub(crate) const EXIT_STATUS: u8 = 2;
    /// The exit status for failed disks and unusable data.
    pub(crate) const DATA_EXIT_STATUS: u8 = 4;

    pub(crate) const fn status(&self) -> u8 {
        match self {
            Self::Interrupted => 130,
            Self::Disk(_) | Self::Unrecoverable(_) => Self::DATA_EXIT_STATUS,
            Self::Usage(_)
            | Self::Read { .. }
            | Self::Write { .. }
            | Self::Recording { .. }
            | Self::Link(_)
            | Self::Browser
            | Self::Page(_)
            | Self::Results { .. }
            | Self::Settings(_)
            | Self::SignalHandler(_)
            | Self::Node(_) => Self::EXIT_STATUS,
        }
    }

    /// Returns a function for `map_err` that adds the path of the file to an error.
    pub(crate) fn read(path: &Path) -> impl FnOnce(std::io::Error) -> Self {
        let path = path.to_path_buf();
        move |source| Self::Read { path, source }
    }
}

/// Returns the text of a system error in lower case, without its number.
pub(crate) fn reason(error: &std::io::Error) -> String {
    let text = error.to_string();
    match text.split_once(" (os error") {
        Some((reason, _)) => reason.to_lowercase(),
        None => text,
    }
}
