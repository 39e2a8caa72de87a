//! `cargo xtask package`: builds the npm package `raftarium`, with the element `<raft-cluster>`, in `package/`.
//!
//! npm runs this command, too, when it packs the checkout or installs it from a git address.

use std::path::{Path, PathBuf};

use anyhow::Result;
use xshell::Cmd;

use crate::page;
use crate::shell::{cmd, sh, target};
use crate::tools::{self, WASM_TARGET, pinned};

/// The stylesheets of the page that the element needs, and then the element's own stylesheet.
const STYLESHEETS: [&str; 8] = [
    "web/styles/tokens.css",
    "web/src/stage/style.css",
    "web/src/stage/board.css",
    "web/src/stage/islands.css",
    "web/src/features/members/style.css",
    "web/src/stage/emphasis.css",
    "web/src/stage/hidden.css",
    "web/element/js/element.css",
];

pub(crate) fn build() -> Result<()> {
    let tsc = prepare()?;
    sh().remove_path("package")?;
    tsc.arg("--rootDir")
        .arg(sources())
        .args(["--outDir", "package"])
        .run()?;
    copy(sources().join("program"), "package/program")?;
    // The compiler does not emit declaration files that it was given.
    sh().copy_file(sources().join("react.d.ts"), "package")?;
    page::page_build("optimise").arg("package/program").run()?;
    page::page_build("licences").args(["element", "package"]).run()?;
    println!("The package is in package/. `npm pack` makes one file of it.");
    Ok(())
}

/// Returns the directory of the TypeScript project.
fn sources() -> PathBuf {
    target().join("element")
}

/// Builds the element's Rust, and writes the TypeScript project around it. Returns the TypeScript compiler for that
/// project.
fn prepare() -> Result<Cmd<'static>> {
    tools::npm_packages()?;
    tools::target(WASM_TARGET)?;
    pinned::install(&[&pinned::WASM_BINDGEN])?;
    let cargo = cmd!("cargo build --package raftarium-element --lib --target {WASM_TARGET} --profile page");
    cargo.envs(page::without_local_paths()?).run()?;

    let (sources, built) = (sources(), target().join(WASM_TARGET).join("page"));
    sh().remove_path(&sources)?;
    cmd!("wasm-bindgen --target web --out-name raftarium --out-dir {sources}/program {built}/raftarium_element.wasm").run()?;
    copy("web/element/js", &sources)?;
    // The element needs the stylesheets as text, with their variables on `.raft` instead of `:root`.
    let styles: Result<String, _> = STYLESHEETS.iter().map(|path| sh().read_file(path)).collect();
    let styles = compact(&styles?).replace(":root", ".raft");
    let module = format!("const css: string = {styles:?};\nexport default css;\n");
    sh().write_file(sources.join("style.ts"), module)?;
    Ok(cmd!("node node_modules/typescript/bin/tsc --project {sources}"))
}

/// Copies the files of a directory into another one.
pub(crate) fn copy(from: impl AsRef<Path>, to: impl AsRef<Path>) -> Result<()> {
    let to = sh().create_dir(to)?;
    let mut files = sh().read_dir(from)?.into_iter().filter(|path| path.is_file());
    Ok(files.try_for_each(|file| sh().copy_file(file, &to))?)
}

/// Removes the comments and line breaks of a stylesheet.
fn compact(styles: &str) -> String {
    let mut parts = styles.split("/*");
    let first = parts.next().unwrap_or_default().to_owned();
    let text = parts.fold(first, |text, part| {
        text + part.split_once("*/").map_or("", |(_, after)| after)
    });
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_and_line_breaks_are_removed_from_stylesheets() {
        let styles = "/* One. */\n.a {\n  color: red; /* Two. */\n}\n\n.b .c { margin: 0 }\n";
        assert_eq!(compact(styles), ".a { color: red; } .b .c { margin: 0 }");
    }
}
