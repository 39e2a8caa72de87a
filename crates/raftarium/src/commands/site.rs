//! `raftarium site`: writes the page that is built into this binary, for others to open.

mod directory;
mod inline;
mod single_file;
mod tag;

use crate::error::Error;
use crate::interrupt::Stop;
use crate::output::format::group_digits;
use crate::output::terminal::{self, note, say};
use crate::page::files::{self, PageFile};
use crate::{CommonOptions, Outcome};
use base64ct::{Base64, Encoding};
use ring::digest::{SHA256, digest};
use serde_json::json;
use std::path::{Path, PathBuf};

const EXAMPLES: &str = "\
Examples:
  Add the page and the element <raft-cluster> to a website:
    raftarium site public/raft
  Write one file that works without a server or a network:
    raftarium site --single-file raftarium.html

On a course platform such as Canvas or Moodle, upload the single file. A directory may not start there.

Run the command again to update its files. If that would overwrite any other file, or one that you have edited, it changes nothing.";

const SINGLE_FILE_LIMITS: [&str; 4] = [
    "Links to runs and lessons work only for people who have the file at the same path. Send a saved run instead.",
    "It has no element <raft-cluster>. `raftarium site DIR` has it.",
    "It cannot show a running cluster of real nodes. `raftarium watch` does.",
    "It does not update itself. Run this command again with a newer raftarium.",
];

#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
#[group(required = true, multiple = false)]
pub(crate) struct Args {
    /// Directory for the page and the element. It is created if it is missing.
    #[arg(value_name = "DIR")]
    directory: Option<PathBuf>,
    /// Write the page as one HTML file instead.
    #[arg(long, value_name = "FILE")]
    single_file: Option<PathBuf>,
}

pub(crate) fn run(args: &Args, common: &CommonOptions, stop: &Stop) -> Result<Outcome, Error> {
    let page = files::all()?;
    match (&args.directory, &args.single_file) {
        (Some(path), _) => write_directory(page, path, common)?,
        (_, Some(path)) => write_single_file(page, path, common, stop)?,
        (None, None) => unreachable!("clap requires one of them"),
    }
    Ok(Outcome::Success)
}

fn write_directory(page: &[PageFile], path: &Path, common: &CommonOptions) -> Result<(), Error> {
    // Not an error, because this has always made a directory.
    let name = path.to_string_lossy().to_lowercase();
    if name.ends_with(".html") || name.ends_with(".htm") {
        note(&format!(
            "{} is used as a directory. For one HTML file, run `raftarium site --single-file FILE`",
            path.display()
        ));
    }
    let files: directory::Files = page.iter().map(|file| (file.name, file.content())).collect();
    directory::write(path, &files)?;
    let path = path.to_string_lossy();
    if common.json {
        let names: Vec<_> = files.keys().collect();
        terminal::json(&json!({ "command": "site", "directory": path, "files": names }));
        return Ok(());
    }
    say!("The page is in {path}. Any static web server can serve it, under any path.");
    if files.contains_key("element/index.js") {
        say!("For the element <raft-cluster>, load element/index.js from there as a module.");
    }
    Ok(())
}

fn write_single_file(
    page: &[PageFile],
    path: &Path,
    common: &CommonOptions,
    stop: &Stop,
) -> Result<(), Error> {
    let bytes = single_file::write(path, &inline::page(page)?, common, stop)?;
    let path = path.to_string_lossy();
    if common.json {
        let limits = SINGLE_FILE_LIMITS;
        terminal::json(&json!({ "command": "site", "file": path, "bytes": bytes, "limits": limits }));
        return Ok(());
    }
    let size = group_digits(bytes as u64 / 1024);
    say!("The page is in {path} ({size} KB). A browser opens it without a server or a network.");
    say!(
        "You can also upload it to a website, or to a course platform such as Canvas or Moodle. Its limits:"
    );
    for limit in SINGLE_FILE_LIMITS {
        say!("- {limit}");
    }
    Ok(())
}

/// Returns a hash in the notation of content security policies.
fn hash(content: &[u8]) -> String {
    format!(
        "sha256-{}",
        Base64::encode_string(digest(&SHA256, content).as_ref())
    )
}
