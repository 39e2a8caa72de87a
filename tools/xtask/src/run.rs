//! `cargo xtask run`: installs what `trunk serve` needs, and runs it.

use crate::args::Args;
use crate::failure::Failure;
use crate::page;
use crate::serve;
use crate::shell;
use crate::tools::{self, Job, TRUNK, WASM, WASM_BINDGEN};

const PORT: u16 = 8080;

pub(crate) fn run(mut args: Args) -> Result<(), Failure> {
    let release = args.flag("--release");
    let port = args.port()?.unwrap_or(PORT);
    args.finish()?;

    // Trunk would report a port in use only after the build.
    let port = serve::port_of(&serve::listen(port)?);
    if release && tools::is_npm_usable() {
        tools::wasm_opt()?;
    }
    install(Some(release))?;

    let mut trunk = page::trunk_serve(port);
    trunk.args(release.then_some("--release"));
    println!("Building the page. It will be at http://127.0.0.1:{port}/ and reload after each edit.");
    shell::hand_over(trunk)
}

/// Installs the missing tools for building the page. If one is missing and `compile_release` is set, also
/// compiles the page in parallel, for release or not.
pub(crate) fn install(compile_release: Option<bool>) -> Result<(), Failure> {
    let (trunk, mut other) = queues()?;
    // Compile the page here only if tools are installed at the same time. Otherwise, the caller compiles it,
    // with visible progress.
    if let Some(release) = compile_release.filter(|_| !trunk.is_empty() || !other.is_empty()) {
        other.push(page::compile_job(release));
    }
    tools::run_in_parallel(vec![trunk, other])
}

/// Returns the jobs that install missing tools, in two lists that run in parallel. Compiling Trunk takes
/// longest, so it has a separate list.
fn queues() -> Result<(Vec<Job>, Vec<Job>), Failure> {
    tools::install_compiled(&[TRUNK])?;
    Ok((TRUNK.job().into_iter().collect(), wasm_jobs()?))
}

/// Returns the jobs that install the missing tools for compiling Rust programs for the browser.
fn wasm_jobs() -> Result<Vec<Job>, Failure> {
    let mut jobs: Vec<Job> = tools::target_job(WASM)?.into_iter().collect();
    jobs.extend(WASM_BINDGEN.job());
    Ok(jobs)
}

/// Installs the missing tools for building the npm package, which needs no Trunk.
pub(crate) fn install_for_package() -> Result<(), Failure> {
    tools::run_in_parallel(vec![wasm_jobs()?])
}
