//! `cargo xtask package`: builds the npm package `raftarium`, with the element `<raft-cluster>`, in `package/`.
//!
//! npm runs this command, too, when it packs the checkout or installs it from a git address.

use std::fs;
use std::path::Path;

use crate::args::Args;
use crate::failure::Failure;
use crate::root;
use crate::run;
use crate::shell;
use crate::tools::{self, WASM};

/// The stylesheets of the page that the element needs, and then the element's own stylesheet.
const STYLES: [&str; 7] = [
    "web/styles/tokens.css",
    "web/styles/stage.css",
    "web/styles/chips.css",
    "web/styles/islands.css",
    "web/styles/member.css",
    "web/styles/emphasis.css",
    "web/element/js/element.css",
];

/// Options for wasm-opt: those of crates/page-build, and the WebAssembly features that rustc's output uses. Do not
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
    run::install_for_package()?;
    tools::wasm_opt()?;
    let tsc = tools::typescript()?;

    let mut cargo = shell::command("cargo");
    cargo.args(["build", "--package", "raftarium-element", "--lib"]);
    cargo.args(["--profile", "page", "--target", WASM]);
    shell::run(cargo)?;

    let (sources, folder) = (root::target().join("package"), root::root().join("package"));
    for folder in [&sources, &folder] {
        let _ = fs::remove_dir_all(folder);
        fs::create_dir_all(folder.join("program")).map_err(Failure::file("making the folder", folder))?;
    }
    write_program(&sources.join("program"))?;
    write_sources(&sources)?;

    let mut check = shell::command("node");
    check.arg(tsc).arg("--project").arg(&sources);
    check.arg("--rootDir").arg(&sources).arg("--outDir").arg(&folder);
    shell::run(check)?;
    copy(&sources.join("program"), &folder.join("program"))
}

/// Writes the program and its JavaScript functions into `folder`.
fn write_program(folder: &Path) -> Result<(), Failure> {
    let built = root::target().join(WASM).join("page/raftarium_element.wasm");
    let mut bindgen = shell::command("wasm-bindgen");
    bindgen.args(["--target", "web", "--out-name", "raftarium", "--out-dir"]);
    shell::run({
        bindgen.arg(folder).arg(built);
        bindgen
    })?;
    let program = folder.join("raftarium_bg.wasm");
    let mut smaller = shell::command("wasm-opt");
    smaller.args(WASM_OPT).arg(&program).arg("-o").arg(&program);
    shell::run(smaller)
}

/// Copies the TypeScript sources, and writes the stylesheets as a module, because the element needs them as text.
fn write_sources(folder: &Path) -> Result<(), Failure> {
    copy(&root::root().join("web/element/js"), folder)?;
    let mut styles = String::new();
    for name in STYLES {
        let path = root::root().join(name);
        let text = fs::read_to_string(&path).map_err(Failure::file("reading", &path))?;
        styles.push_str(&text);
    }
    // The page's styles define their variables on `:root`. In the element, they must be on `.raft`.
    let styles = compact(&styles).replace(":root", ".raft");
    let module = folder.join("style.ts");
    fs::write(
        &module,
        format!("const css: string = {styles:?};\nexport default css;\n"),
    )
    .map_err(Failure::file("writing", &module))
}

/// Copies the files of a folder into another one.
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
