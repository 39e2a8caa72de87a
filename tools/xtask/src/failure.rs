//! Errors of the commands. Each one says what went wrong and how to fix it.

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};

#[derive(Debug)]
pub(crate) enum Failure {
    /// The command line is invalid.
    Usage {
        said: String,
        right: String,
    },
    /// Something is missing on this machine, and cannot be installed automatically.
    Missing {
        what: String,
        remedy: String,
    },
    Program {
        line: String,
        how: String,
        log: Option<PathBuf>,
        tail: String,
    },
    PortTaken {
        port: u16,
        free: Option<u16>,
    },
    File {
        doing: &'static str,
        path: PathBuf,
        source: io::Error,
    },
    Wrong {
        what: String,
        remedy: String,
    },
    /// Some checks failed, and have already printed their errors.
    Checks {
        summary: String,
    },
}

impl Failure {
    pub(crate) fn usage(said: impl Into<String>, right: impl Into<String>) -> Self {
        Self::Usage {
            said: said.into(),
            right: right.into(),
        }
    }

    pub(crate) fn missing(what: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self::Missing {
            what: what.into(),
            remedy: remedy.into(),
        }
    }

    pub(crate) fn wrong(what: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self::Wrong {
            what: what.into(),
            remedy: remedy.into(),
        }
    }

    /// Returns a function for `map_err`, which adds the path and the failed action to the error. `doing` is
    /// the action, such as "reading".
    pub(crate) fn file(doing: &'static str, path: &Path) -> impl FnOnce(io::Error) -> Self {
        let path = path.to_path_buf();
        move |source| Self::File { doing, path, source }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Usage { said, right } => write!(f, "{said}.\n\n{right}"),
            Self::Missing { what, remedy } | Self::Wrong { what, remedy } => write!(f, "{what}. {remedy}"),
            Self::Program { line, how, log, tail } => {
                write!(f, "`{line}` {how}")?;
                if !tail.is_empty() {
                    write!(f, "; its last output:\n{tail}")?;
                }
                if let Some(log) = log {
                    write!(f, "\nThe full output is in {}", log.display())?;
                }
                if is_without_network(tail) {
                    write!(
                        f,
                        "\n\nThere seems to be no network. Only the first run needs one, to download tools and crates"
                    )?;
                }
                Ok(())
            }
            Self::PortTaken { port, free } => {
                write!(f, "port {port} is in use by another program. ")?;
                match free {
                    Some(free) => write!(f, "Try `--port {free}`, which is free"),
                    None => write!(f, "Try another one with `--port N`"),
                }
            }
            Self::File { doing, path, source } => {
                write!(f, "{doing} {} failed: {source}", path.display())
            }
            Self::Checks { summary } => write!(f, "{summary}"),
        }
    }
}

/// Returns true if this output of cargo, rustup, npm or apt-get shows that there is no network.
fn is_without_network(tail: &str) -> bool {
    const SIGNS: [&str; 13] = [
        "Could not resolve host",
        "Couldn't resolve host",
        "Could not connect to server",
        "Temporary failure resolving",
        "spurious network error",
        "offline was specified",
        "--offline",
        "could not download file",
        "dns error",
        "EAI_AGAIN",
        "ENOTFOUND",
        "ENETUNREACH",
        "ECONNREFUSED",
    ];
    SIGNS.iter().any(|sign| tail.contains(sign))
}

#[cfg(test)]
mod tests {
    use super::Failure;

    #[test]
    fn installation_error_mentions_missing_network() {
        let said = |tail: &str| {
            let failure = Failure::Program {
                line: String::from("cargo install trunk"),
                how: String::from("failed (exit code 101)"),
                log: None,
                tail: tail.to_owned(),
            };
            failure.to_string().contains("no network")
        };
        for tail in [
            "  [6] Could not resolve hostname (Could not resolve host: index.crates.io)",
            "npm error code EAI_AGAIN",
            "    5: dns error\n    6: failed to lookup address information: Temporary failure in name resolution",
            "Err:1 http://deb.debian.org/debian bookworm InRelease\n  Temporary failure resolving 'deb.debian.org'",
        ] {
            assert!(said(tail), "{tail}");
        }
        assert!(!said("error[E0308]: mismatched types"));
    }
}
