//! Serves a built page, for the scripts in tests/e2e that open it in a browser.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};
use xshell::Cmd;

use crate::flags::TestPage;
use crate::serve::Site;
use crate::shell::{cmd, root, target};
use crate::tools::{self, system};
use crate::{dist, page};

pub(crate) struct BrowserSession {
    directory: PathBuf,
    url: String,
    browser: PathBuf,
}

impl BrowserSession {
    /// Serves the page in `dist/`, for Chromium.
    pub(crate) fn of_published() -> Result<Self> {
        Self::of(&dist::published()?, system::browser()?)
    }

    /// Builds the page without optimisation, and serves it for Chromium.
    fn of_debug_build() -> Result<Self> {
        page::install_tools()?;
        let built = target().join("test-page");
        page::trunk("build", &built).arg("--quiet").run()?;
        Self::of(&built, system::headless_browser()?)
    }

    /// Serves `directory` under a sub-path, so that a link which works only at the top of a site fails.
    pub(crate) fn of(directory: &Path, browser: PathBuf) -> Result<Self> {
        tools::npm_packages()?;
        let directory = directory.to_path_buf();
        let url = Site::of_directory(directory.clone(), "/some/where/").serve_in_background()?;
        Ok(Self {
            directory,
            url,
            browser,
        })
    }

    /// Gives a command the directory, the address, the browser and the path of `raftarium` in environment variables.
    pub(crate) fn with<'a>(&self, command: Cmd<'a>) -> Cmd<'a> {
        command
            .env("RAFTARIUM_URL", &self.url)
            .env("RAFTARIUM_PAGE_FILES", &self.directory)
            .env("RAFTARIUM_PROGRAM", target().join("debug/raftarium"))
            .env("RAFTARIUM_BROWSER", &self.browser)
            .env(
                "RAFTARIUM_FOLDER",
                format!("file://{}/", self.directory.display()),
            )
    }

    /// Returns Playwright with a config in tests/e2e.
    pub(crate) fn playwright(&self, config: &str) -> Command {
        let root = root();
        let node = cmd!("node {root}/node_modules/@playwright/test/cli.js test --config {config}.config.ts");
        let mut node = Command::from(self.with(node));
        node.current_dir(root.join("tests/e2e"));
        node
    }
}

/// `cargo xtask test-page`.
pub(crate) fn test_page(flags: &TestPage) -> Result<()> {
    ensure!(
        flags.title.is_some() || !flags.files.is_empty(),
        "name a file or a title. `cargo xtask test --only dist --only element --only e2e` runs all tests"
    );
    let mut playwright = BrowserSession::of_debug_build()?.playwright("playwright");
    let title = flags.title.iter().flat_map(|title| ["--grep", title]);
    ensure!(
        playwright.args(&flags.files).args(title).status()?.success(),
        "some tests failed"
    );
    Ok(())
}

/// `cargo xtask sheets`.
pub(crate) fn sheets() -> Result<()> {
    let directory = target().join("sheets");
    let mut playwright = BrowserSession::of_debug_build()?.playwright("sheets");
    let status = playwright.env("RAFTARIUM_SHEETS", &directory).status()?;
    ensure!(status.success(), "some places could not be opened");
    println!("Wrote the sheets to {}.", directory.display());
    Ok(())
}

/// `cargo xtask measure-page`.
pub(crate) fn measure() -> Result<()> {
    let session = BrowserSession::of_published()?;
    let status = session
        .playwright("playwright")
        .env("RAFTARIUM_PART", "measure")
        .status()?;
    ensure!(status.success(), "the page costs more than its limits allow");
    session.with(cmd!("node tests/e2e/frame-time.mjs")).run()?;
    Ok(session.with(cmd!("node tests/e2e/page-load.mjs")).run()?)
}
