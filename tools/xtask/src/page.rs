//! Commands that build the page: Trunk and `tools/page-build`.

use std::env;
use std::path::{Path, PathBuf};

use anyhow::Result;
use xshell::Cmd;

use crate::shell::{cmd, sh};
use crate::tools::{self, WASM_TARGET, pinned};

pub(crate) fn install_tools() -> Result<()> {
    tools::target(WASM_TARGET)?;
    pinned::install(&[&pinned::TRUNK, &pinned::WASM_BINDGEN])
}

/// Returns the Trunk command `subcommand`, which writes the page to `dist`.
pub(crate) fn trunk(subcommand: &str, dist: &Path) -> Cmd<'static> {
    // Trunk's backtrace would hide the errors of rustc and wasm-bindgen. Trunk also rejects most values of
    // NO_COLOR.
    cmd!("trunk {subcommand} --skip-version-check --dist {dist}")
        .env("RUST_BACKTRACE", "0")
        .env_remove("NO_COLOR")
        .env_remove("RUST_LOG")
}

/// Returns `tools/page-build`. That is a separate binary, so that `cargo xtask run` does not wait for its
/// dependencies.
pub(crate) fn page_build(subcommand: &str) -> Cmd<'static> {
    cmd!("cargo run --quiet --package page-build -- {subcommand}").quiet()
}

/// Returns the directories of this machine that rustc would write into panic messages.
pub(crate) fn local_directories() -> Result<[PathBuf; 2]> {
    let cargo = env::var_os("CARGO_HOME").map(PathBuf::from);
    let cargo = cargo.or_else(|| Some(env::home_dir()?.join(".cargo")));
    Ok([cargo.unwrap_or_default().join("registry"), tools::sysroot()?])
}

/// Returns the environment variable that keeps [`local_directories`] out of WebAssembly.
pub(crate) fn without_local_paths() -> Result<[(&'static str, String); 1]> {
    let [registry, sysroot] = local_directories()?;
    let mut prefixes = sh().read_dir(registry.join("src")).unwrap_or_default();
    prefixes.push(sysroot);
    let flags = prefixes
        .iter()
        .map(|prefix| format!("--remap-path-prefix={}=", prefix.display()));
    // Cargo splits this variable at spaces. The one that it does not split would also apply to Trunk's hook.
    let flags: Vec<_> = flags.filter(|flag| !flag.contains(' ')).collect();
    Ok([("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS", flags.join(" "))])
}

#[cfg(test)]
mod tests {
    use crate::shell::sh;

    /// Returns each browser in `text` with its version, for example `Firefox 121`.
    fn versions(text: &str) -> Vec<String> {
        let browsers = ["Chrome", "Edge", "Firefox", "Safari"];
        let words: Vec<&str> = text.split_whitespace().collect();
        let named = words.windows(2).filter(|pair| browsers.contains(&pair[0]));
        let number = |word: &str| {
            let end = word.find(|character: char| !character.is_ascii_digit() && character != '.');
            word[..end.unwrap_or(word.len())].trim_end_matches('.').to_owned()
        };
        named
            .map(|pair| (pair[0], number(pair[1])))
            .filter(|(_, number)| !number.is_empty())
            .map(|(browser, number)| format!("{browser} {number}"))
            .collect()
    }

    /// README.md and the message for older browsers both list the required versions.
    #[test]
    fn required_browser_versions_are_the_same_everywhere() {
        for (name, times) in [("README.md", 1), ("web/net.js", 2)] {
            let text = sh().read_file(name).unwrap_or_default();
            // Skip the comments in net.js, which mention other versions.
            let shown: Vec<&str> = text
                .lines()
                .filter(|line| !line.trim().starts_with("//"))
                .collect();
            let needed = ["Edge 117", "Firefox 126", "Safari 16.5"];
            assert_eq!(versions(&shown.join("\n")), needed.repeat(times), "{name}");
        }
    }
}
