//! The command line of `cargo xtask`.

#![allow(unreachable_pub, reason = "xflags generates `pub` items")]

use std::path::PathBuf;

use anyhow::{Result, bail};

xflags::xflags! {
    cmd xtask {
        /// Serve the page: the prebuilt one if it matches the sources, else as with --watch.
        cmd run {
            /// Build the page from source with `trunk serve`, and reload it after each edit.
            optional --watch
            /// As --watch, with an optimised build.
            optional --release
            /// 8080 by default.
            optional --port n: u16
        }
        /// Run the lints and the unit tests, which take some minutes.
        cmd check {}
        /// Run the first tier of tests.
        cmd test {
            /// Run the lints instead, as .ci/run does first.
            optional --lints
            /// Run the second tier instead, as .ci/run does after the first.
            optional --rest
            /// Run all of these, and then the long stages.
            optional --all
            /// Run only this stage, of any tier. Repeat it for more; they run in the order of --list.
            repeated --only stage: String
            /// Begin with this stage.
            optional --from stage: String
            /// List the stages.
            optional --list
        }
        /// Run some browser tests, also long ones, on a debug build of the page. Those of the element, the offline copy
        /// and `raftarium` need `test --only dist --only element --only e2e`.
        cmd test-page {
            /// Only the tests whose title matches this regular expression.
            optional --title pattern: String
            /// Files in tests/e2e, or parts of their names, or FILE:LINE.
            repeated files: String
        }
        /// Draw every place and dialog of the page on contact sheets, in target/sheets.
        cmd sheets {}
        /// Install tools and build ahead for the stages of .ci/run, which starts this itself.
        cmd prebuild {}
        /// Build the page as static files in dist/, for any path of any web server.
        cmd dist {
            /// Where the page will be, for the preview picture of links.
            optional --address url: String
        }
        /// Build the npm package with the element <raft-cluster> in package/.
        cmd package {}
        /// Refresh the prebuilt page (crates/raftarium/page.bin) if it is stale.
        cmd page-archive {
            /// Fail instead.
            optional --check
        }
        /// Serve the page that `dist` has built.
        cmd serve {
            optional --dir directory: PathBuf
            optional --base path: String
            /// 8080 by default.
            optional --port n: u16
        }
        /// Remake the docs' screenshots and animation, and the preview for links, from the page in dist/.
        cmd preview {}
        /// Measure the speed of the page in dist/, in Chromium and with Lighthouse.
        cmd measure-page {}
        /// Compare the core's speed with other Raft libraries, and its instruction count with the saved one.
        cmd bench {
            optional --rounds n: String
            repeated --only workload: String
            /// Only count instructions.
            optional --instructions
            /// Save the instruction count.
            optional --update
        }
        /// Compare real nodes with etcd and Redis.
        cmd bench-nodes {
            optional --rounds n: String
            /// Compare only the log on disk.
            optional --log
            /// Write a million keys.
            optional --memory
            /// Write n times, and restart.
            optional --fill n: String
            /// Imitate a disk for each node, which needs n ms for a sync.
            optional --sync-ms n: u64
        }
        /// Replay etcd's published Raft tests.
        cmd conformance {
            /// A directory with the layout of its repository.
            required dir: PathBuf
        }
        /// Check that the core's tests catch each known mistake.
        cmd mistakes {
            repeated --only name: String
        }
        /// Run whole nodes through faults in simulation. A failing seed is shrunk, and saved as an incident.
        cmd simulate-nodes {
            /// Such as 0..1000.
            optional --seeds range: String
        }
        /// Cause faults in real nodes under load, and check what their clients saw.
        cmd torture {
            optional --seconds n: String
            optional --seed n: String
            repeated --only fault: String
            optional --transport name: String
        }
        /// Fuzz all decoders, a minute each. What it finds is kept in tools/fuzz/regressions.
        cmd fuzz {
            repeated target: String
            optional --seconds n: u64
        }
    }
}

/// Returns `None` after it has printed help.
pub(crate) fn parse(arguments: impl Iterator<Item = String>) -> Result<Option<XtaskCmd>> {
    let mut words = Vec::new();
    for word in arguments {
        match word.split_once('=') {
            // xflags knows only `--port 80`.
            Some((flag, value)) if flag.starts_with("--") => words.extend([flag, value].map(str::to_owned)),
            _ => words.push(word),
        }
    }
    if words.first().is_none_or(|word| word == "help") {
        words = vec!["--help".to_owned()];
    }
    match Xtask::from_vec(words.iter().map(Into::into).collect()) {
        Ok(xtask) => Ok(Some(xtask.subcommand)),
        Err(help) if help.is_help() => {
            // xflags describes all commands, with two empty lines between them.
            let (help, heading) = (help.to_string(), format!("xtask {}", words[0]));
            let mut sections = help
                .split("\n\n\n")
                .flat_map(|text| text.split("SUBCOMMANDS:\n\n"));
            println!(
                "{}",
                sections
                    .find(|text| text.lines().next() == Some(&heading))
                    .unwrap_or(&help)
            );
            Ok(None)
        }
        Err(error) => bail!("{error}. `cargo xtask --help` lists the commands and their options"),
    }
}

#[cfg(test)]
mod tests {
    use super::{XtaskCmd, parse};

    fn parsed(line: &str) -> anyhow::Result<XtaskCmd> {
        parse(line.split(' ').map(str::to_owned)).map(Option::unwrap)
    }

    #[test]
    fn option_value_may_follow_a_space_or_an_equals_sign() {
        for line in ["run --port 80", "run --port=80"] {
            assert!(matches!(parsed(line), Ok(XtaskCmd::Run(run)) if run.port == Some(80)));
        }
    }

    #[test]
    fn unknown_and_invalid_arguments_are_errors() {
        for line in [
            "run --prot 80",
            "run --port eighty",
            "run --port",
            "run --port 1 --port 2",
            "conformance",
            "conformance here there",
        ] {
            assert!(parsed(line).is_err(), "{line}");
        }
    }
}
