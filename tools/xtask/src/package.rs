//! `cargo xtask package`: builds the npm package `raftarium`, with the element `<raft-cluster>`, in `package/`.
//!
//! npm runs this command, too, when it packs the checkout or installs it from a git address.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::args::Args;
use crate::failure::Failure;
use crate::root;
use crate::run;
use crate::shell;
use crate::tools::{self, WASM};

/// The stylesheets of the page that the element needs, and then the element's own stylesheet.
const STYLES: [&str; 7] = [
    "web/styles/tokens.css",
    "web/src/stage/style.css",
    "web/src/stage/board.css",
    "web/src/stage/islands.css",
    "web/src/features/members/style.css",
    "web/src/stage/emphasis.css",
    "web/element/js/element.css",
];

/// Options for wasm-opt: those of tools/page-build, and the WebAssembly features that rustc's output uses. Do not
/// enable newer features, because older browsers could not run the program.
const WASM_OPT: [&str; 10] = [
    "-O1",
    "--disable-compact-imports",
    "--dae-optimizing",
    "--reorder-functions-by-name",
    "--enable-bulk-memory",
    "--enable-nontrapping-float-to-int",
    "--enable-reference-types",
    "--enable-sign-ext",
    "--enable-mutable-globals",
    "--enable-multivalue",
];

pub(crate) fn run(args: Args) -> Result<(), Failure> {
    args.finish()?;
    build()?;
    println!("The package is in package/. `npm pack` makes one file of it.");
    Ok(())
}

pub(crate) fn build() -> Result<(), Failure> {
    tools::wasm_opt()?;
    let directory = root::root().join("package");
    let mut tsc = prepare("page", "page")?;
    let _ = fs::remove_dir_all(&directory);
    fs::create_dir_all(directory.join("program")).map_err(Failure::file("making the folder", &directory))?;
    tsc.arg("--rootDir")
        .arg(sources())
        .arg("--outDir")
        .arg(&directory);
    shell::run(tsc)?;
    copy(&sources().join("program"), &directory.join("program"))?;
    // The compiler does not emit declaration files that it was given.
    let react = sources().join("react.d.ts");
    fs::copy(&react, directory.join("react.d.ts")).map_err(Failure::file("copying", &react))?;
    let module = directory.join("program/raftarium_bg.wasm");
    let mut wasm_opt = shell::command("wasm-opt");
    wasm_opt.args(WASM_OPT).arg(&module).arg("-o").arg(&module);
    shell::run(wasm_opt)
}

/// Returns the command that checks the types of the element's TypeScript, against a quick build of its Rust.
pub(crate) fn type_check() -> Result<Command, Failure> {
    let mut tsc = prepare("dev", "debug")?;
    tsc.arg("--noEmit");
    Ok(tsc)
}

/// Returns the directory of the TypeScript project.
fn sources() -> PathBuf {
    root::target().join("element")
}

/// Builds the element with a Cargo profile, whose output is in `profile_directory`, and writes the TypeScript
/// project around it. Returns the TypeScript compiler for that project.
fn prepare(profile: &str, profile_directory: &str) -> Result<Command, Failure> {
    run::install_for_package()?;
    let mut cargo = shell::command("cargo");
    cargo.args(["build", "--package", "raftarium-element", "--lib"]);
    cargo.args(["--profile", profile, "--target", WASM]);
    shell::run(cargo)?;

    let _ = fs::remove_dir_all(sources());
    let built = root::target().join(WASM).join(profile_directory);
    let mut bindgen = shell::command("wasm-bindgen");
    bindgen.args(["--target", "web", "--out-name", "raftarium", "--out-dir"]);
    bindgen
        .arg(sources().join("program"))
        .arg(built.join("raftarium_element.wasm"));
    shell::run(bindgen)?;
    write_sources(&sources())?;

    let mut tsc = shell::command("node");
    tsc.arg(tools::typescript()?).arg("--project").arg(sources());
    Ok(tsc)
}

/// Copies the TypeScript sources, and writes the stylesheets as a module, because the element needs them as text.
fn write_sources(directory: &Path) -> Result<(), Failure> {
    copy(&root::root().join("web/element/js"), directory)?;
    let mut styles = String::new();
    for name in STYLES {
        let path = root::root().join(name);
        let text = fs::read_to_string(&path).map_err(Failure::file("reading", &path))?;
        styles.push_str(&text);
    }
    // The page's styles define their variables on `:root`. In the element, they must be on `.raft`.
    let styles = compact(&styles).replace(":root", ".raft");
    let module = directory.join("style.ts");
    fs::write(
        &module,
        format!("const css: string = {styles:?};\nexport default css;\n"),
    )
    .map_err(Failure::file("writing", &module))
}

/// Copies the files of a directory into another one.
pub(crate) fn copy(from: &Path, to: &Path) -> Result<(), Failure> {
    let files = fs::read_dir(from).map_err(Failure::file("reading", from))?;
    for file in files.flatten().map(|file| file.path()) {
        if let Some(name) = file.file_name().filter(|_| file.is_file()) {
            fs::copy(&file, to.join(name)).map_err(Failure::file("copying", &file))?;
        }
    }
    Ok(())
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
