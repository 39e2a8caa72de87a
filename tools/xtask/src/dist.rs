//! `cargo xtask dist`: builds the page as a directory of static files.

use std::fs;
use std::path::{Path, PathBuf};

use crate::args::Args;
use crate::failure::Failure;
use crate::package;
use crate::page;
use crate::preview;
use crate::root;
use crate::run;
use crate::shell;
use crate::tools;
use crate::visit::Visit;

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let address = args.value("--address")?;
    args.finish()?;
    let address = address.map(|given| preview::address(&given)).transpose()?;
    build(address.as_deref())?;
    package::build()?;
    let directory = root::dist();
    for (from, to) in [
        ("package", "element"),
        ("package/program", "element/program"),
        ("web/element/examples", "examples"),
    ] {
        let to = directory.join(to);
        fs::create_dir_all(&to).map_err(Failure::file("making the folder", &to))?;
        package::copy(&root::root().join(from), &to)?;
    }
    shell::run(page::page_build(&["publish", &directory.to_string_lossy()]))?;
    println!(
        "element/ has the element <raft-cluster>, examples/ shows it, and changes.html says what is new."
    );
    Ok(())
}

/// Returns `dist/`, unless it is missing or Trunk alone has written it.
pub(crate) fn published() -> Result<PathBuf, Failure> {
    let is_part = |file: fs::DirEntry| file.file_name().to_string_lossy().starts_with("rest-");
    if fs::read_dir(root::dist())
        .into_iter()
        .flatten()
        .flatten()
        .any(is_part)
    {
        return Ok(root::dist());
    }
    Err(Failure::missing(
        "dist/ does not contain the published page, which is split into parts",
        "`cargo xtask dist` builds it.",
    ))
}

/// Builds `dist/`, prints the sizes of its files, and fails if they are too large.
pub(crate) fn build(address: Option<&str>) -> Result<(), Failure> {
    run::install(None)?;
    tools::wasm_opt()?;
    let directory = root::dist();
    page::build_unassembled()?;
    page::assemble(&directory, &[])?;
    let parts = root::target().join("parts-of-functions");
    record_calls(&directory, &parts)?;
    let mut options = vec![
        format!("--parts={}", parts.display()),
        format!("--map={}", page::link_map().display()),
        String::from("--offline"),
    ];
    options.extend(address.map(|address| format!("--address={address}")));
    page::assemble(&directory, &options)?;
    // Check that the page shows all its texts before the later parts of the program have loaded.
    shell::run(Visit::of(&directory)?.script(&["split.mjs"]))?;
    println!();
    shell::run(page::page_build(&["sizes", &directory.to_string_lossy()]))?;
    println!(
        "The page is in {}/. Any static web server can serve it, under any path.",
        root::shown(&directory)
    );
    Ok(())
}

/// Opens the page in Chromium, and records when each function of the program is first needed. From this
/// record, chooses the part for each function, and writes the numbers of the parts to the file `parts`.
fn record_calls(directory: &Path, parts: &Path) -> Result<(), Failure> {
    let recorder = root::target().join("recorder.wasm");
    let (from, to) = (page::trunk_output(), recorder.to_string_lossy().into_owned());
    shell::run(page::page_build(&["mark", &from.to_string_lossy(), &to]))?;
    let mut visit = Visit::of(directory)?.script(&["split.mjs"]);
    visit
        .env("RAFTARIUM_MARKED", &recorder)
        .env("RAFTARIUM_PARTS", parts);
    shell::run(visit)
}
