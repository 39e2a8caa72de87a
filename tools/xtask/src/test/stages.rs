//! The stages of `cargo xtask test`. They share Cargo's profiles and features where possible, so that less has
//! to be compiled. `e2e` is the last daily one, because some of its tests need an idle machine.

use std::path::Path;
use std::process::Command;
use std::thread;

use super::{Run, Stage};
use crate::bench;
use crate::dist;
use crate::failure::Failure;
use crate::house;
use crate::mistakes;
use crate::package;
use crate::page;
use crate::root;
use crate::run;
use crate::serve::{self, Site};
use crate::shell;
use crate::tools::{self, BARE_ARM, Job, WASM, WASM_BINDGEN};

/// Marks a stage that runs even without `--all`.
const DAILY: bool = true;

pub(super) const STAGES: &[Stage] = &[
    stage("format", DAILY, format, "rustfmt would change nothing"),
    stage("house", DAILY, house, "this project's own lints"),
    stage("spelling", DAILY, spelling, "typos finds no spelling mistakes"),
    stage(
        "licences",
        DAILY,
        licences,
        "cargo-deny accepts the licences and sources of all dependencies",
    ),
    stage(
        "clippy",
        DAILY,
        clippy,
        "clippy finds nothing, natively and for the browser",
    ),
    stage("unit", DAILY, unit, "unit tests and tests of whole clusters"),
    stage(
        "core",
        DAILY,
        core,
        "the core alone: with all features, with none, with each, and for bare metal",
    ),
    stage(
        "docs",
        DAILY,
        docs,
        "the documentation builds, and its examples run",
    ),
    stage(
        "instructions",
        DAILY,
        instructions,
        "the core needs at most 3 % more instructions for a commit than before",
    ),
    stage(
        "tools",
        DAILY,
        install_tools,
        "the tools for the page and the browser are installed",
    )
    .with_early_start("clippy", || {
        WASM_BINDGEN.job().into_iter().for_each(Job::run_early);
    }),
    stage(
        "scripts",
        DAILY,
        scripts,
        "shellcheck finds nothing in the shell scripts",
    ),
    stage(
        "dist",
        DAILY,
        build_dist,
        "the published page builds and is small enough",
    )
    .after("tools")
    .with_early_start("clippy", || page::compile_job(true).run_early()),
    stage(
        "trunk",
        DAILY,
        trunk,
        "`trunk serve` and `trunk build --release` give a working page",
    )
    .after("tools"),
    stage(
        "types",
        DAILY,
        types,
        "the TypeScript checker accepts the element",
    )
    .after("tools"),
    stage(
        "wasm",
        DAILY,
        wasm,
        "`wasm-pack test`: the page, the simulator and the core in Chromium",
    )
    .after("tools"),
    stage(
        "benches",
        DAILY,
        benches,
        "clippy finds nothing in the benchmarks and fuzz targets",
    )
    .with_early_start("tools", lint_benches_early),
    stage(
        "e2e",
        DAILY,
        e2e,
        "the published page in Chromium, under a sub-path",
    )
    .after("dist"),
    stage(
        "release",
        !DAILY,
        release,
        "recordings replay to the same fingerprints in a release build",
    ),
    stage(
        "stops",
        !DAILY,
        stops,
        "the longest tests in Chromium: every stop of the tour, and more sizes, themes and languages",
    )
    .after("dist"),
    stage(
        "measure",
        !DAILY,
        measure,
        "the page's cost for the processor stays within its limits",
    )
    .after("dist"),
    stage(
        "firefox",
        !DAILY,
        firefox,
        "the published page in Firefox ESR, except for tests that need Chromium",
    )
    .after("dist"),
    stage(
        "webkit",
        !DAILY,
        webkit,
        "a smoke test of the published page in WebKitGTK",
    )
    .after("dist"),
    stage(
        "install",
        !DAILY,
        install,
        "the last commit installs from its packages and from a git URL, and runs",
    ),
    stage(
        "mistakes",
        !DAILY,
        mistakes,
        "each known mistake in the core makes a test fail",
    ),
];

/// Each of these does a part of the stage of the same name, with the same build.
pub(super) const QUICK_STAGES: &[Stage] = &[
    stage("format", DAILY, format, "rustfmt would change nothing"),
    stage("house", DAILY, house, "this project's own lints"),
    stage("clippy", DAILY, native_clippy, "clippy finds nothing"),
    stage(
        "unit",
        DAILY,
        quick_tests,
        "unit tests, the core's tests and the stored recordings",
    ),
];

const fn stage(
    name: &'static str,
    daily: bool,
    work: fn(&mut Run) -> Result<(), Failure>,
    what: &'static str,
) -> Stage {
    Stage {
        name,
        what,
        daily,
        needs: None,
        early: None,
        work,
    }
}

/// Crates with dependencies that the main workspace should not have.
const OTHER_WORKSPACES: [&str; 3] = ["tools/bench", "tools/fuzz", "tools/node-bench"];

fn format(run: &mut Run) -> Result<(), Failure> {
    run.cargo("fmt --all --check -- --files-with-diff")?;
    for directory in OTHER_WORKSPACES {
        run.cargo(&format!(
            "fmt --manifest-path {directory}/Cargo.toml --check -- --files-with-diff"
        ))?;
    }
    Ok(())
}

fn house(run: &mut Run) -> Result<(), Failure> {
    run.count.passed += house::check()? as u64;
    Ok(())
}

fn spelling(run: &mut Run) -> Result<(), Failure> {
    tools::checkers()?;
    run.run(shell::command("typos"))
}

/// Does not check for known vulnerabilities, because cargo-deny would download their list from GitHub. To
/// check them, run `cargo deny check advisories`.
fn licences(run: &mut Run) -> Result<(), Failure> {
    tools::checkers()?;
    run.cargo("deny check --show-stats licenses bans sources")
}

fn native_clippy(run: &mut Run) -> Result<(), Failure> {
    tools::cpp_compiler()?;
    run.cargo("clippy --workspace --all-targets -- -D warnings")
}

fn clippy(run: &mut Run) -> Result<(), Failure> {
    native_clippy(run)?;
    run.cargo("clippy --package raftarium-core --all-targets -- -D warnings")?;
    install_target(WASM)?;
    run.cargo(&format!(
        "clippy --package raftarium-web --package raftarium-element --all-targets --target {WASM} -- -D warnings"
    ))
}

fn benches(run: &mut Run) -> Result<(), Failure> {
    tools::protoc()?;
    OTHER_WORKSPACES
        .iter()
        .try_for_each(|directory| run.run(clippy_in(directory)))
}

fn lint_benches_early() {
    if tools::protoc().is_ok() {
        for directory in OTHER_WORKSPACES {
            Job::new("benches", 100, clippy_in(directory)).run_early();
        }
    }
}

fn clippy_in(workspace: &str) -> Command {
    let mut clippy = shell::command("cargo");
    clippy
        .args(["clippy", "--locked", "--all-targets", "--manifest-path"])
        .arg(format!("{workspace}/Cargo.toml"))
        .args(["--", "-D", "warnings"])
        .env("CARGO_TARGET_DIR", root::target().join("bench"));
    clippy
}

fn unit(run: &mut Run) -> Result<(), Failure> {
    tools::checked_languages()?;
    native_tests(run, "--tests")
}

fn quick_tests(run: &mut Run) -> Result<(), Failure> {
    let others = native_tests(run, "--lib --bins --test compatibility");
    others.and(core_tests(run, "--all-features"))
}

/// Runs the tests of all crates but the core. Uses nextest if it is installed, because it runs the tests of
/// all crates in parallel.
fn native_tests(run: &mut Run, targets: &str) -> Result<(), Failure> {
    let runner = match tools::find("cargo-nextest") {
        Some(_) => "nextest run --status-level=fail",
        None => "test --quiet",
    };
    run.cargo_tests(&format!(
        "{runner} --workspace --exclude raftarium-core --no-fail-fast {targets}"
    ))
}

fn core_tests(run: &mut Run, features: &str) -> Result<(), Failure> {
    run.cargo_tests(&format!(
        "test --config {QUICK_CORE} --package raftarium-core {features} --tests --no-fail-fast --quiet"
    ))
}

/// Tests the core with all features and with none, and checks each feature separately.
fn core(run: &mut Run) -> Result<(), Failure> {
    let with_all = core_tests(run, "--all-features");
    with_all.and(core_tests(run, "--no-default-features"))?;
    for feature in ["codec", "mutants", "serde", "digest"] {
        run.cargo(&format!(
            "check --package raftarium-core --lib --tests --quiet --features {feature}"
        ))?;
    }
    // The page compiles the core for WebAssembly.
    install_target(BARE_ARM)?;
    let build = format!("build --config {QUICK_CORE} --package raftarium-core --target {BARE_ARM}");
    run.cargo(&format!("{build} --no-default-features"))?;
    run.cargo(&format!("{build} --all-features"))
}

/// Without optimisation, the core's tests compile in a fifth of the time, which outweighs their slower run.
const QUICK_CORE: &str = "profile.dev.package.raftarium-core.opt-level=0";

fn docs(run: &mut Run) -> Result<(), Failure> {
    let mut doc = shell::command("cargo");
    doc.args(["doc", "--workspace", "--no-deps", "--document-private-items"])
        // With the features of the tests, Cargo does not build Luau a second time.
        .args(["--features", "raft-node/testing"])
        .env("RUSTDOCFLAGS", "-D warnings");
    run.run(doc)?;
    run.cargo("test --workspace --doc --quiet")
}

/// A recording must give the same run in debug builds, which check for overflow, and in release builds, which
/// do not. This stage compiles only the tests that check this. Daily, `e2e` checks it with the published page.
fn release(run: &mut Run) -> Result<(), Failure> {
    run.cargo_tests(
        "test --profile release-tests --package raft-sim --package raftarium-tests --test replay --test cluster --quiet fingerprint",
    )
}

/// The saved numbers are those of x86-64 Linux.
fn instructions(_: &mut Run) -> Result<(), Failure> {
    if cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        bench::check_instructions()?;
    }
    Ok(())
}

fn scripts(run: &mut Run) -> Result<(), Failure> {
    tools::shellcheck()?;
    let mut shellcheck = shell::command("shellcheck");
    shellcheck.args(["docs/sharding/array.sh", "tests/install.sh", ".ci/run"]);
    run.run(shellcheck)
}

fn install_tools(_: &mut Run) -> Result<(), Failure> {
    thread::scope(|scope| {
        // Downloads some tools while others are compiled, because downloads hardly use the processor.
        let downloads = scope.spawn(|| {
            tools::headless_browser(tools::browser()?);
            // Only prints the error, because the stages that need the driver report it again and fail.
            if let Err(failure) = tools::driver() {
                println!("{failure}");
            }
            tools::wasm_opt()?;
            tools::e2e_packages()
        });
        let compiled = run::install(None);
        let downloads = downloads
            .join()
            .unwrap_or_else(|panic| std::panic::resume_unwind(panic));
        compiled.and(downloads)
    })
}

fn install_target(target: &'static str) -> Result<(), Failure> {
    tools::run_in_parallel(vec![tools::target_job(target)?.into_iter().collect()])
}

fn wasm(run: &mut Run) -> Result<(), Failure> {
    tools::wasm_pack()?;
    tools::driver()?;
    let mut wasm_pack = shell::command("wasm-pack");
    wasm_pack.args(["test", "--headless", "--chrome", "web"]);
    // The backtrace would only show code of the test runner.
    wasm_pack.env("RUST_BACKTRACE", "0");
    run.tests(wasm_pack)
}

fn types(run: &mut Run) -> Result<(), Failure> {
    run.run(package::type_check()?)
}

/// tests/e2e/trunk.config.ts starts Trunk.
fn trunk(run: &mut Run) -> Result<(), Failure> {
    let browser = tools::headless_browser(tools::browser()?);
    let built = root::target().join("unsplit");
    let words = [PLAYWRIGHT, "test", "--config", "trunk.config.ts"];
    let mut playwright = with_site(&built, "node", &words, &browser)?;
    playwright
        .env(
            "RAFTARIUM_TRUNK_PORT",
            serve::port_of(&serve::listen(0)?).to_string(),
        )
        .env("RAFTARIUM_TRUNK_BUILD", built);
    run.tests(playwright)
}

fn build_dist(_: &mut Run) -> Result<(), Failure> {
    dist::build(None)
}

fn e2e(run: &mut Run) -> Result<(), Failure> {
    let browser = tools::browser()?;
    let headless = tools::headless_browser(browser.clone());
    parallel_then_alone(run, CHROMIUM, &headless, &browser)
}

fn firefox(run: &mut Run) -> Result<(), Failure> {
    let browser = tools::firefox()?;
    parallel_then_alone(run, FIREFOX, &browser, &browser)
}

fn stops(run: &mut Run) -> Result<(), Failure> {
    // element.spec.ts tests the npm package.
    package::build()?;
    let browser = tools::browser()?;
    playwright(run, "long", CHROMIUM, &tools::headless_browser(browser))
}

fn measure(run: &mut Run) -> Result<(), Failure> {
    let browser = tools::browser()?;
    playwright(run, "measure", CHROMIUM, &browser)
}

const PLAYWRIGHT: &str = "node_modules/@playwright/test/cli.js";
const CHROMIUM: &str = "chromium";
const FIREFOX: &str = "firefox";

/// Runs the tests that can run in parallel, and then those that need an idle machine. `parallel` and `alone`
/// are the browsers for these two groups. The second group runs even if the first one fails.
fn parallel_then_alone(run: &mut Run, engine: &str, parallel: &Path, alone: &Path) -> Result<(), Failure> {
    let parallel = playwright(run, "together", engine, parallel);
    let alone = playwright(run, "alone", engine, alone);
    parallel.and(alone)
}

/// Runs a group of browser tests. `tests/e2e/playwright.config.ts` defines the groups.
fn playwright(run: &mut Run, group: &str, engine: &str, browser: &Path) -> Result<(), Failure> {
    tools::e2e_packages()?;
    let mut playwright = with_page("node", &[PLAYWRIGHT, "test"], browser)?;
    playwright
        .env("RAFTARIUM_PART", group)
        .env("RAFTARIUM_ENGINE", engine);
    run.tests(playwright)
}

fn webkit(run: &mut Run) -> Result<(), Failure> {
    let (browser, driver) = tools::webkit()?;
    // WebKitGTK needs a screen, and xvfb-run provides a virtual one.
    let mut smoke = with_page("xvfb-run", &["-a", "node", "webkit.mjs"], &browser)?;
    smoke.env("RAFTARIUM_DRIVER", driver);
    run.tests(smoke)
}

fn with_page(program: &str, words: &[&str], browser: &Path) -> Result<Command, Failure> {
    with_site(&dist::published()?, program, words, browser)
}

/// Serves `site` in a subdirectory, so that the tests detect links that work only if the page is in
/// the top directory of a site. Returns a command that passes the page's address to `program`.
fn with_site(site: &Path, program: &str, words: &[&str], browser: &Path) -> Result<Command, Failure> {
    let listener = serve::listen(0)?;
    let url = format!("http://127.0.0.1:{}/some/where/", serve::port_of(&listener));
    Site::new(site.to_path_buf(), "/some/where/").serve_in_background(listener);
    let mut command = shell::command(program);
    command.args(words).current_dir(root::e2e());
    command
        .env("RAFTARIUM_URL", url)
        .env("RAFTARIUM_BROWSER", browser)
        .env("RAFTARIUM_FOLDER", format!("file://{}/", site.display()));
    Ok(command)
}

fn install(run: &mut Run) -> Result<(), Failure> {
    let mut script = shell::command("bash");
    script.arg("tests/install.sh");
    run.run(script)
}

fn mistakes(run: &mut Run) -> Result<(), Failure> {
    run.count.passed += mistakes::check(&[])?;
    Ok(())
}
