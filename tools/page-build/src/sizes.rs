//! Checks that the page is not too large.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::assemble::UNLOADED_FILES;
use crate::files::{list, name_of, read};

/// Maximum size of all files of the page, compressed with gzip as most hosts do. It is some way above the
/// current size: an alarm for unnoticed growth, and not a budget.
const PAGE_KIB_MAX: usize = 2_175;

/// Prints the sizes of the files in `directory`, and fails if their sum exceeds the limit.
pub(crate) fn check(directory: &Path) -> Result<()> {
    let mut files = list(directory)?;
    files.retain(|file| file.is_file() && !UNLOADED_FILES.contains(&name_of(file).as_str()));
    println!("{:44} {:>9} {:>9}", "file", "bytes", "gzip");
    let mut total = 0;
    for file in files {
        let (raw, gzip) = (read(&file)?.len(), gzip_size(&file)?);
        println!("{:44} {raw:>9} {gzip:>9}", name_of(&file));
        total += gzip;
    }
    let total_kib = total.div_ceil(1024);
    println!("The page has {total_kib} KiB with gzip. The limit is {PAGE_KIB_MAX} KiB.");
    ensure!(
        total_kib <= PAGE_KIB_MAX,
        "the page is too large. `cargo tree -p raftarium-web --target wasm32-unknown-unknown` shows what the program contains"
    );
    Ok(())
}

/// Compresses with Node.js, which is already installed for wasm-opt.
fn gzip_size(file: &Path) -> Result<usize> {
    let output = Command::new("node")
        .args([
            "-p",
            "String(zlib.gzipSync(fs.readFileSync(process.argv[1])).length)",
        ])
        .arg(file)
        .output()
        .context("cannot start node, which compresses the files")?;
    let size = String::from_utf8_lossy(&output.stdout).trim().parse();
    size.with_context(|| format!("node could not compress {}", file.display()))
}
