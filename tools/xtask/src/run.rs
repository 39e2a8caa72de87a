//! `cargo xtask run`: serves the prebuilt page if it is current, and else runs `trunk serve`.

use anyhow::Result;

use crate::flags::Run;
use crate::serve::{self, Site};
use crate::{page, page_archive, shell, tools};

pub(crate) fn run(flags: &Run) -> Result<()> {
    // Trunk would report a port in use only after the build.
    let listener = serve::listen(flags.port)?;
    let port = listener.local_addr()?.port();
    if !flags.watch && !flags.release {
        if let Some(mut files) = page_archive::current()? {
            // The page's own service worker would go on showing this page after an edit.
            let worker = include_bytes!("../../page-build/src/online.js");
            files.insert("offline.js".to_owned(), worker.to_vec());
            println!(
                "The prebuilt page is at http://127.0.0.1:{port}/ (`cargo xtask run --watch` builds from source and reloads after edits)"
            );
            Site::of_files(files).serve(&listener);
            return Ok(());
        }
        println!("The prebuilt page does not match the sources, or cannot be read.");
    }
    drop(listener);
    if flags.release
        && let Err(error) = tools::npm_packages()
    {
        eprintln!("warning: without wasm-opt the page is larger: {error:#}");
    }
    page::install_tools()?;
    println!("Building the page. It will be at http://127.0.0.1:{port}/ and reload after each edit.");
    // This leaves the published page in `dist/` alone.
    let trunk = page::trunk("serve", &shell::target().join("site")).args(["--port", &port.to_string()]);
    shell::exec_command(trunk.args(flags.release.then_some("--release")))
}
