//! Measures the files of the page, and checks that they are not too large.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::assemble::PREVIEW_FILE;
use crate::files::{list, name_of, read};

/// Maximum size of the files that load before the cluster runs, compressed with brotli: the program's first
/// part, its glue, the scripts and the styles. All limits are slightly above the current sizes, so that
/// growth is noticed.
const FIRST_LOAD_BYTES_MAX: u64 = 268 * 1024;
/// Maximum size of everything that loads even if the visitor only watches: the first load, the fonts, and the
/// second part of the program.
const PASSIVE_VISIT_BYTES_MAX: u64 = 470 * 1024;
/// Maximum size of the program's last part and the service worker, which load when the visitor uses the page.
/// Embedded pages, saved runs, and links to a run or into the tour wait for the whole program.
const ON_INTERACTION_BYTES_MAX: u64 = 600 * 1024;
/// Maximum size of the files that load with the first search or with the gallery: the search program, which
/// also contains the simulator, and the cards.
const ON_DEMAND_BYTES_MAX: u64 = 224 * 1024;
/// Maximum size of the tour's chapters, which load with the tour.
const TOUR_BYTES_MAX: u64 = 14 * 1024;
/// Maximum size of the fonts (`web/fonts/make.py`), which load after the program. Until then, the page uses a
/// system font.
const FONTS_BYTES_MAX: u64 = 60 * 1024;

/// Compresses with Node.js, which is already installed for wasm-opt. A compressor in Rust would take minutes
/// in a debug build.
const MEASURE_SCRIPT: &str = r#"
const fs = require("fs"), zlib = require("zlib");
for (const file of process.argv.slice(1)) {
  const bytes = fs.readFileSync(file);
  const brotli = zlib.brotliCompressSync(bytes, { params: {
    [zlib.constants.BROTLI_PARAM_QUALITY]: 11, [zlib.constants.BROTLI_PARAM_SIZE_HINT]: bytes.length } });
  console.log(zlib.gzipSync(bytes, { level: 9 }).length, brotli.length);
}"#;

/// Prints the sizes of the files in `directory`, and fails if they exceed the limits.
pub(crate) fn check(directory: &Path) -> Result<()> {
    let sizes = measure(directory)?;
    println!("{}", table(&sizes));
    let sum = |load: LoadStage| load.of(&sizes).map(|size| size.brotli).sum::<u64>();
    let first = sum(LoadStage::First);
    let passive_visit = first + sum(LoadStage::Fonts) + sum(LoadStage::PassiveVisit);
    println!(
        "Before the cluster runs: {} KB. For a visitor who only watches: {} KB.\n",
        kib(first),
        kib(passive_visit)
    );
    for (what, size, max) in [
        ("the first load", first, FIRST_LOAD_BYTES_MAX),
        (
            "what loads without being asked for",
            passive_visit,
            PASSIVE_VISIT_BYTES_MAX,
        ),
        (
            "the rest of the program",
            sum(LoadStage::OnInteraction),
            ON_INTERACTION_BYTES_MAX,
        ),
        (
            "what loads on demand",
            sum(LoadStage::OnDemand),
            ON_DEMAND_BYTES_MAX,
        ),
        ("the tour", sum(LoadStage::Tour), TOUR_BYTES_MAX),
        ("the fonts", sum(LoadStage::Fonts), FONTS_BYTES_MAX),
    ] {
        ensure!(
            size <= max,
            "{what} has {} KB in brotli, but the limit is {} KB. `cargo tree -p raftarium-web --target wasm32-unknown-unknown` shows what the program contains",
            kib(size),
            kib(max)
        );
    }
    Ok(())
}

/// A file and its sizes in bytes.
struct Size {
    name: String,
    raw: u64,
    gzip: u64,
    brotli: u64,
}

/// Tells when the browser loads a file: at the first load, later, or on demand.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LoadStage {
    First,
    Fonts,
    PassiveVisit,
    OnInteraction,
    OnDemand,
    Tour,
}

impl LoadStage {
    const ALL: [Self; 6] = [
        Self::First,
        Self::Fonts,
        Self::PassiveVisit,
        Self::OnInteraction,
        Self::OnDemand,
        Self::Tour,
    ];

    fn of_file(name: &str) -> Self {
        let has_prefix = |prefixes: &[&str]| prefixes.iter().any(|prefix| name.starts_with(prefix));
        if has_prefix(&["watch-"]) {
            Self::PassiveVisit
        } else if has_prefix(&["rest-", "offline.js"]) {
            Self::OnInteraction
        } else if has_prefix(&["worker-", "raftarium-finder-", "cards-"]) {
            Self::OnDemand
        } else if has_prefix(&["tour-"]) {
            Self::Tour
        } else if name.ends_with(".woff2") {
            Self::Fonts
        } else {
            Self::First
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::First => "first load",
            Self::Fonts => "fonts",
            Self::PassiveVisit => "right after",
            Self::OnInteraction => "in use",
            Self::OnDemand => "on demand",
            Self::Tour => "with the tour",
        }
    }

    fn of(self, sizes: &[Size]) -> impl Iterator<Item = &Size> {
        sizes.iter().filter(move |size| Self::of_file(&size.name) == self)
    }
}

fn measure(directory: &Path) -> Result<Vec<Size>> {
    let mut files = list(directory)?;
    files.retain(|file| file.is_file() && name_of(file) != PREVIEW_FILE);
    let output = Command::new("node")
        .args(["-e", MEASURE_SCRIPT, "--"])
        .args(&files)
        .output()
        .context("cannot start node, which compresses the files")?;
    ensure!(
        output.status.success(),
        "node could not compress the files: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    let printed = String::from_utf8(output.stdout)?;
    let mut sizes = Vec::new();
    for (file, line) in files.iter().zip(printed.lines()) {
        let (gzip, brotli) = line.split_once(' ').context("node printed no sizes")?;
        sizes.push(Size {
            name: name_of(file),
            raw: read(file)?.len() as u64,
            gzip: gzip.parse()?,
            brotli: brotli.parse()?,
        });
    }
    sizes.sort_by_key(|size| std::cmp::Reverse(size.raw));
    Ok(sizes)
}

fn table(sizes: &[Size]) -> String {
    let width = sizes
        .iter()
        .map(|size| size.name.len())
        .max()
        .unwrap_or(0)
        .max(10);
    let mut text = format!(
        "{:width$} {:>10} {:>10} {:>10}\n",
        "file (KB)", "raw", "gzip", "brotli"
    );
    let mut line = |name: &str, byte_counts: [u64; 3]| {
        let [raw, gzip, brotli] = byte_counts.map(kib);
        text.push_str(&format!("{name:width$} {raw:>10} {gzip:>10} {brotli:>10}\n"));
    };
    for load in LoadStage::ALL {
        for size in load.of(sizes) {
            line(&size.name, [size.raw, size.gzip, size.brotli]);
        }
        let sum = |of: fn(&Size) -> u64| load.of(sizes).map(of).sum();
        line(
            load.name(),
            [
                sum(|size| size.raw),
                sum(|size| size.gzip),
                sum(|size| size.brotli),
            ],
        );
    }
    text
}

/// Formats a size in KB (1,024 bytes), with one decimal.
fn kib(bytes: u64) -> String {
    let tenths = bytes * 10 / 1024;
    format!("{}.{}", tenths / 10, tenths % 10)
}

#[cfg(test)]
mod tests {
    use super::{Size, kib, table};

    #[test]
    fn sizes_in_kilobytes_have_one_decimal() {
        assert_eq!(kib(300 * 1024), "300.0");
        assert_eq!(kib(1536), "1.5");
    }

    #[test]
    fn size_table_has_a_total_for_each_stage_of_page_loading() {
        let size = |name: &str, kilobytes: u64| Size {
            name: name.to_owned(),
            raw: kilobytes * 1024,
            gzip: 0,
            brotli: 0,
        };
        let sizes = [
            size("raftarium-finder-1.js", 1),
            size("raftarium-web-2.js", 2),
            size("worker-3.js", 4),
            size("boot-4.js", 8),
            size("rest-5.wasm", 16),
            size("watch-7.wasm", 64),
            size("inter-6.woff2", 32),
        ];
        let table = table(&sizes);
        let sums: Vec<Vec<&str>> = table
            .lines()
            .map(|line| line.split_whitespace().collect())
            .filter(|words: &Vec<&str>| !words[0].contains('.'))
            .collect();
        assert_eq!(sums[1][..3], ["first", "load", "10.0"]);
        assert_eq!(sums[2][..2], ["fonts", "32.0"]);
        assert_eq!(sums[3][..3], ["right", "after", "64.0"]);
        assert_eq!(sums[4][..3], ["in", "use", "16.0"]);
        assert_eq!(sums[5][..3], ["on", "demand", "5.0"]);
    }
}
