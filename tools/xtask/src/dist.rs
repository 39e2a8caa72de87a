//! `cargo xtask dist`: builds the page as a directory of static files.

use std::path::PathBuf;

use anyhow::{Result, ensure};

use crate::page::{self, page_build};
use crate::shell::{cmd, root, sh, target};
use crate::tools::{self, WASM_TARGET};
use crate::visit::BrowserSession;
use crate::{package, preview};

pub(crate) fn run(address: Option<&str>) -> Result<()> {
    build(address.map(preview::address).transpose()?)?;
    package::build()?;
    package::copy("package", "dist/element")?;
    package::copy("package/program", "dist/element/program")?;
    package::copy("web/element/examples", "dist/examples")?;
    page_build("publish").arg("dist").run()?;
    println!(
        "element/ has the element <raft-cluster>, examples/ shows it, and changes.html says what is new."
    );
    Ok(())
}

/// Returns `dist/`, unless it is missing or Trunk alone has written it.
pub(crate) fn published() -> Result<PathBuf> {
    let is_part = |file: &PathBuf| {
        file.file_name()
            .is_some_and(|name| name.to_string_lossy().starts_with("rest-"))
    };
    ensure!(
        sh().read_dir("dist").unwrap_or_default().iter().any(is_part),
        "dist/ does not contain the published page, which is split into parts. `cargo xtask dist` builds it"
    );
    Ok(root().join("dist"))
}

/// Builds `dist/`, prints the sizes of its files, and fails if they are too large.
pub(crate) fn build(address: Option<String>) -> Result<()> {
    page::install_tools()?;
    tools::npm_packages()?;
    let (built, dist) = (page::trunk_output(), root().join("dist"));
    let session = BrowserSession::of(&dist, tools::system::browser()?)?;
    let trunk = page::trunk("build", &built).args(["--release", "--quiet"]);
    trunk
        .envs(page::without_local_paths()?)
        .env("RAFTARIUM_ASSEMBLE_LATER", "1")
        .run()?;
    let assemble = || page_build("assemble").args([&built, &dist]);
    assemble().run()?;

    // Record in Chromium when each function is first needed, and choose its part from that.
    let (recorder, parts) = (
        target().join("recorder.wasm"),
        target().join("parts-of-functions"),
    );
    page_build("mark").args([&built, &recorder]).run()?;
    let split = || session.with(cmd!("node tests/e2e/split.mjs"));
    split()
        .env("RAFTARIUM_MARKED", recorder)
        .env("RAFTARIUM_PARTS", &parts)
        .run()?;
    // web/build.rs makes the linker write the map.
    let map = target().join(WASM_TARGET).join("page/raftarium-web.map");
    assemble()
        .args([
            format!("--parts={}", parts.display()),
            format!("--map={}", map.display()),
        ])
        .args(address.map(|address| format!("--address={address}")))
        .arg("--offline")
        .run()?;
    // Check that the page shows all its texts before the later parts have loaded.
    split().run()?;
    page_build("sizes").arg(&dist).run()?;
    println!("The page is in dist/. Any static web server can serve it, under any path.");
    Ok(())
}
