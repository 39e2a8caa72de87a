//! Commands that build the page: Trunk and `tools/page-build`.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::failure::Failure;
use crate::root;
use crate::shell;
use crate::tools::{Job, WASM};

/// The Cargo profile of `trunk build --release`, as named in index.html.
const RELEASE_PROFILE: &str = "page";

/// Returns the command that compiles the page and its worker as Trunk does.
fn compile(release: bool) -> Command {
    let mut cargo = shell::command("cargo");
    cargo.args(["build", "--manifest-path", "web/Cargo.toml"]);
    cargo.args(["--bin", "raftarium-web", "--bin", "raftarium-finder"]);
    cargo.arg(format!("--target={WASM}"));
    cargo.args(["--profile", if release { RELEASE_PROFILE } else { "dev" }]);
    cargo
}

/// Returns a job that compiles the page while other work runs.
pub(crate) fn compile_job(release: bool) -> Job {
    Job::new("the page", 60, compile(release))
}

/// Builds the page for release into [`trunk_output`], where [`assemble`] takes it from.
pub(crate) fn build_unassembled() -> Result<(), Failure> {
    let mut build = trunk("build", &trunk_output());
    build
        .args(["--release", "--quiet"])
        .env("RAFTARIUM_ASSEMBLE_LATER", "1");
    shell::run(build)
}

/// Writes the page into `directory`, using Trunk's output.
pub(crate) fn assemble(directory: &Path, options: &[String]) -> Result<(), Failure> {
    let mut command = page_build(&[
        "assemble",
        &trunk_output().to_string_lossy(),
        &directory.to_string_lossy(),
    ]);
    command.args(options);
    shell::run(command)
}

/// Returns a command that runs `tools/page-build`. That is a separate binary, so that this crate has no
/// dependencies.
pub(crate) fn page_build(words: &[&str]) -> Command {
    let mut cargo = shell::command("cargo");
    cargo.args(["run", "--quiet", "--package", "page-build", "--"]);
    cargo.args(words);
    cargo
}

pub(crate) fn trunk_output() -> PathBuf {
    root::target().join("trunk")
}

/// Returns the path of the linker's map file for the published page. web/build.rs makes the linker write it.
pub(crate) fn link_map() -> PathBuf {
    root::target()
        .join(WASM)
        .join(RELEASE_PROFILE)
        .join("raftarium-web.map")
}

/// Returns `trunk serve` on `port`. It leaves the published page in `dist/` alone.
pub(crate) fn trunk_serve(port: u16) -> Command {
    let mut serve = trunk("serve", &root::target().join("site"));
    serve.args(["--port", &port.to_string()]);
    serve
}

/// Returns the Trunk command `subcommand`, which writes the page to `dist`.
pub(crate) fn trunk(subcommand: &str, dist: &Path) -> Command {
    let mut trunk = shell::command("trunk");
    trunk
        .args([subcommand, "--skip-version-check", "--dist"])
        .arg(dist);
    // Trunk's backtrace would hide the errors of rustc and wasm-bindgen. Trunk also rejects most values of
    // NO_COLOR.
    trunk
        .env("RUST_BACKTRACE", "0")
        .env_remove("NO_COLOR")
        .env_remove("RUST_LOG");
    trunk
}

#[cfg(test)]
mod tests {
    use crate::root;
    use std::fs;

    /// Returns each browser in `text` with its version, for example `Firefox 121`.
    fn versions(text: &str) -> Vec<String> {
        let browsers = ["Chrome", "Edge", "Firefox", "Safari"];
        let words: Vec<&str> = text.split_whitespace().collect();
        let named = words.windows(2).filter(|pair| browsers.contains(&pair[0]));
        let number = |word: &str| {
            let end = word.find(|letter: char| !letter.is_ascii_digit() && letter != '.');
            word[..end.unwrap_or(word.len())].trim_end_matches('.').to_owned()
        };
        named
            .map(|pair| (pair[0], number(pair[1])))
            .filter(|(_, number)| !number.is_empty())
            .map(|(browser, number)| format!("{browser} {number}"))
            .collect()
    }

    /// README.md, index.html and the message for older browsers all list the required versions.
    #[test]
    fn required_browser_versions_are_the_same_everywhere() {
        for (name, times) in [("README.md", 1), ("index.html", 2), ("web/net.js", 2)] {
            let text = fs::read_to_string(root::root().join(name)).unwrap_or_default();
            // Skip the comments in net.js, which mention other versions.
            let shown: Vec<&str> = text
                .lines()
                .filter(|line| !line.trim().starts_with("//"))
                .collect();
            let needed = ["Edge 114", "Firefox 121", "Safari 16.5"];
            assert_eq!(versions(&shown.join("\n")), needed.repeat(times), "{name}");
        }
    }
}
