//! Serves a built page, for scripts in tests/e2e that open it in a browser.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::dist;
use crate::failure::Failure;
use crate::root;
use crate::serve::{self, Site};
use crate::shell;
use crate::tools;

pub(crate) struct Visit {
    directory: PathBuf,
    url: String,
    browser: PathBuf,
}

impl Visit {
    /// Serves the page in `dist/`.
    pub(crate) fn of_published() -> Result<Self, Failure> {
        Self::of(&dist::published()?)
    }

    pub(crate) fn of(directory: &Path) -> Result<Self, Failure> {
        let browser = tools::browser()?;
        tools::e2e_packages()?;
        let listener = serve::listen(0)?;
        let url = format!("http://127.0.0.1:{}/", serve::port_of(&listener));
        Site::new(directory.to_path_buf(), "/").serve_in_background(listener);
        Ok(Self {
            directory: directory.to_path_buf(),
            url,
            browser,
        })
    }

    /// Returns a command that runs a Node.js script, with the directory, the address and the browser in
    /// environment variables.
    pub(crate) fn script(&self, words: &[&str]) -> Command {
        let mut node = shell::command("node");
        node.args(words).current_dir(root::e2e());
        node.env("RAFTARIUM_URL", &self.url)
            .env("RAFTARIUM_BROWSER", &self.browser)
            .env(
                "RAFTARIUM_FOLDER",
                format!("file://{}/", self.directory.display()),
            );
        node
    }
}
