//! `cargo xtask page-archive`: keeps crates/raftarium/page.bin current, the page that `raftarium` carries.
//!
//! For each file, the archive has a line with its name and length, then its content. The first file,
//! `.sources`, is the hash of the sources that the page was built from. The archive is not compressed, because
//! git compresses it, and stores later versions as differences. `crates/raftarium/build.rs` reads it.

use crate::args::Args;
use crate::failure::Failure;
use crate::{dist, page, root, shell};
use std::fs;
use std::path::Path;

const ARCHIVE: &str = "crates/raftarium/page.bin";

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let only_check = args.flag("--check");
    args.finish()?;
    let archive = root::root().join(ARCHIVE);
    let header = sources_entry()?;
    if fs::read(&archive).is_ok_and(|bytes| bytes.starts_with(&header)) {
        println!("{ARCHIVE} is current.");
        return Ok(());
    }
    if only_check {
        return Err(Failure::wrong(
            format!("{ARCHIVE} is stale: the page's sources have changed since it was built"),
            "`cargo xtask page-archive` refreshes it.",
        ));
    }
    println!("{ARCHIVE} is stale. Building the page ...");
    dist::build(None)?;
    if sources_entry()? != header {
        return Err(Failure::wrong(
            "the page's sources changed during the build",
            "Run `cargo xtask page-archive` again.",
        ));
    }
    let bytes = [header, pack(&root::dist())?].concat();
    fs::write(&archive, &bytes).map_err(Failure::file("writing", &archive))?;
    println!("{ARCHIVE} is current now ({} KB). Commit it.", bytes.len() / 1024);
    Ok(())
}

/// Returns the first entry of an archive that is built from the sources as they are now.
fn sources_entry() -> Result<Vec<u8>, Failure> {
    let output = shell::both_outputs(page::page_build(&["sources"]))?;
    let hash = output.lines().next().unwrap_or_default();
    Ok(entry(".sources", hash.as_bytes()))
}

fn entry(name: &str, content: &[u8]) -> Vec<u8> {
    [format!("{name} {}\n", content.len()).as_bytes(), content].concat()
}

fn pack(directory: &Path) -> Result<Vec<u8>, Failure> {
    let entries = fs::read_dir(directory).map_err(Failure::file("reading", directory))?;
    let mut paths: Vec<_> = entries.flatten().map(|entry| entry.path()).collect();
    paths.sort();
    let mut archive = Vec::new();
    for path in paths {
        let content = fs::read(&path).map_err(Failure::file("reading", &path))?;
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        archive.extend(entry(&name, &content));
    }
    Ok(archive)
}

#[cfg(test)]
mod tests {
    use super::pack;

    #[test]
    fn page_archive_stores_name_and_length_before_content_of_each_file() {
        let directory = std::env::temp_dir().join(format!("page-archive-{}", std::process::id()));
        std::fs::create_dir_all(&directory).unwrap();
        std::fs::write(directory.join("b.txt"), "").unwrap();
        std::fs::write(directory.join("a.js"), "1\n2").unwrap();
        let packed = pack(&directory);
        std::fs::remove_dir_all(&directory).unwrap();
        assert_eq!(packed.unwrap(), b"a.js 3\n1\n2b.txt 0\n");
    }
}
