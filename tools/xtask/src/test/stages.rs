//! The stages of `cargo xtask test`, in their tiers. Each names what it needs from the system, and installs the rest.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};
use xshell::Cmd;

use super::output::{output_of, run_checked};
use super::{NotRun, Stage, native, released, translations};
use crate::shell::{cmd, sh, target};
use crate::tools::prerequisites::Prerequisite::{
    self, Browser, Component, DejaVu, Node, Program, Protoc, Target,
};
use crate::tools::prerequisites::{CPP, CURL, UNZIP, require};
use crate::tools::{self, WASM_TARGET, pinned, system};
use crate::visit::BrowserSession;
use crate::{bench, dist, mistakes, page, serve};

pub(super) const TIERS: [(&str, &[Stage]); 4] = [
    ("cargo xtask test --lints", LINTS),
    ("cargo xtask test", FIRST_TIER),
    ("cargo xtask test --rest (.ci/run runs all three)", SECOND_TIER),
    ("only with --all", LONG_TIER),
];

pub(super) const LAST_RELEASE: &str = "9b642f60";

const RUSTFMT: Prerequisite = Component("fmt", "rustfmt");
const CLIPPY: Prerequisite = Component("clippy", "clippy");
const GIT: Prerequisite = Program("git", "git", "git");
const WASM: Prerequisite = Target(WASM_TARGET);
const HOUSE: &[Prerequisite] = &[CURL, UNZIP, Program("zip", "zip", "zip")];
/// What it takes to build the page, and to open it.
const PAGE: &[Prerequisite] = &[CURL, WASM, Node, Browser];
/// Draws saved pictures without a browser.
const RSVG: Prerequisite = Program("rsvg-convert", "librsvg2-bin", "librsvg");
const PAGE_AND_BINARY: &[Prerequisite] = &[CURL, WASM, Node, Browser, CPP, RSVG, DejaVu];

/// The quickest come first, because the first failure ends the run.
#[rustfmt::skip]
pub(super) const LINTS: &[Stage] = &[
    ("format", format, &[RUSTFMT], "rustfmt would change nothing"),
    ("clippy", clippy, &[CLIPPY, CPP, WASM], "clippy finds nothing, natively and for the browser"),
    ("house", native::house, HOUSE, "this project's own lints, and the tests of xtask"),
    ("spelling", spelling, &[CURL], "typos finds no spelling mistakes"),
    ("licences", licences, &[CURL], "cargo-deny accepts the licences and sources of all dependencies"),
    ("scripts", scripts, &[Program("shellcheck", "shellcheck", "shellcheck")], "shellcheck finds nothing in the shell scripts"),
    ("types", types, &[Node], "the TypeScript checker accepts the scripts that start the page"),
];

#[rustfmt::skip]
const FIRST_TIER: &[Stage] = &[
    ("tools", install_tools, PAGE, "the tools for this tier are installed"),
    ("unit", native::first, &[], "core, simulator, lessons, and the state of the page"),
    ("wasm", wasm, PAGE, "`wasm-pack test`: the page, the simulator and the core in Chromium"),
    ("trunk", trunk, PAGE, "`cargo xtask run` and `trunk serve` give a page that a pointer can operate"),
];

/// `e2e` comes last, because some of its tests need an idle machine.
#[rustfmt::skip]
const SECOND_TIER: &[Stage] = &[
    ("safety", native::safety, &[], "core, simulator and stored data, with all cases: fault runs, linearizability, exhaustive search"),
    ("native", native::other_crates, &[CPP], "checker, nodes, commands and the page's drawing, with all cases"),
    ("clients", native::clients, system::CLIENTS, "Go, Python, Node.js, Redis's clients, curl and grpcurl work with `raftarium`"),
    ("packet-loss", native::packet_loss, system::CLIENTS, "Redis's clients leave no late write at a node that loses all its packets"),
    ("packages", packages, &[CPP, CURL], "the packages of the crates are complete, and `raftarium` serves its page and runs a cluster"),
    ("examples", examples, &[CPP], "the examples in the documentation run"),
    ("dist", || dist::build(None), &[CURL, WASM, Node], "the published page builds and is small enough"),
    ("element", dist::add_element, &[CURL, WASM, Node], "the element builds, and the TypeScript checker accepts it"),
    ("new-benches", || lint_other_workspaces(has_changed), &[CLIPPY], "clippy finds nothing in benchmarks and fuzz targets that differ from the last release"),
    ("e2e", e2e, PAGE_AND_BINARY, "the published page and the element in Chromium, under a sub-path"),
];

#[rustfmt::skip]
const LONG_TIER: &[Stage] = &[
    ("translations", translations::check, &[GIT], "every text of the page has its German, as a release must"),
    ("docs", docs, &[CPP], "the documentation builds"),
    ("advisories", advisories, &[CURL, GIT], "cargo-deny finds no dependency with a known vulnerability"),
    ("released", released::check, &[CPP, GIT], "the programs, commands and options that the last release's guides show still work"),
    ("core", core, &[CLIPPY], "the core alone: with no feature, with each, and for bare metal"),
    ("small", native::nodes_without_features, &[], "`raftarium` runs a cluster without its default features"),
    ("instructions", instructions, &[], "the core needs at most 3 % more instructions for a commit than before"),
    ("benches", || lint_other_workspaces(|_| true), &[CLIPPY, Protoc], "clippy finds nothing in the benchmarks and fuzz targets"),
    ("systems", systems, &[CLIPPY], "xtask and the binary type-check for macOS and Windows"),
    ("etcd", native::etcd, &[GIT], "the core passes the published tests of etcd's raft"),
    ("release", native::release, &[], "recordings replay to the same fingerprints in a release build"),
    ("sweeps", native::sweeps, &[], "the first tier's native tests with all cases, also those of the lab"),
    ("ignored", native::ignored, system::CLIENTS, "the ignored tests: long sweeps, and bugs that a script plants for the checker"),
    ("latest-trunk", latest_trunk, PAGE, "`trunk serve` and `trunk build --release` work with the latest Trunk, too"),
    ("stops", stops, PAGE_AND_BINARY, "the long tests in Chromium: rare cases, every stop of the tour, more sizes, themes and languages"),
    ("measure", || playwright(system::browser()?, "measure"), PAGE, "the long tests that need an idle machine: the page's CPU time, its offline copy, its search"),
    ("firefox", firefox, &[CURL, WASM, Node, CPP], "the published page in Firefox ESR, except for tests that need Chromium"),
    ("webkit", webkit, system::WEBKIT, "a smoke test of the published page in WebKitGTK"),
    ("install", || run_checked(cmd!("bash tests/install.sh")), &[CPP, CURL, GIT], "the last commit installs from its packages and from git"),
    ("mistakes", || mistakes::check(&[]), &[], "each known mistake in the core makes a test fail"),
];

/// `cargo xtask check`.
#[rustfmt::skip]
pub(super) const CHECK_STAGES: &[Stage] = &[
    ("format", format, &[RUSTFMT], "rustfmt would change nothing"),
    ("house", native::house, HOUSE, "this project's own lints, and the tests of xtask"),
    ("clippy", native_clippy, &[CLIPPY, CPP], "clippy finds nothing"),
    ("unit", native::quick, &[CPP], "unit tests, the core's tests and the stored recordings, with a few cases"),
];

pub(crate) fn install_tools() -> Result<()> {
    system::driver(&system::browser()?)?;
    tools::npm_packages()?;
    tools::target(WASM_TARGET)?;
    pinned::install(&[&pinned::WASM_PACK, &pinned::TRUNK, &pinned::WASM_BINDGEN])
}

/// Writes a copy of web/webdriver.json that names the browser. Otherwise chromedriver would choose one.
fn webdriver_config(browser: &Path) -> Result<PathBuf> {
    let (text, copy) = (
        sh().read_file("web/webdriver.json")?,
        target().join("webdriver.json"),
    );
    let binary = format!(r#""binary": {:?}, "args""#, browser.to_string_lossy());
    sh().write_file(&copy, text.replacen(r#""args""#, &binary, 1))?;
    Ok(copy)
}

fn wasm() -> Result<()> {
    install_tools()?;
    let browser = system::browser()?;
    let driver = system::driver(&browser)?;
    // wasm-pack names the runner by its path, which Cargo splits at spaces. This takes it from PATH.
    let runner = format!("--config=target.{WASM_TARGET}.runner='wasm-bindgen-test-runner'");
    let tests = cmd!("wasm-pack test --headless --chrome --chromedriver {driver} web {runner}")
        .env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", webdriver_config(&browser)?)
        // The backtrace would only show code of the test runner.
        .env("RUST_BACKTRACE", "0");
    let output = output_of(tests)?;
    // Unlike Playwright, wasm-pack succeeds without tests.
    ensure!(
        output.iter().any(|line| line.trim_end().ends_with("... ok")),
        "wasm-pack ran no tests"
    );
    // Without a crate, wasm-pack fails, and quotes the first line of the workspace's manifest.
    let at_the_top = cmd!("wasm-pack test --headless --chrome")
        .ignore_status()
        .read_stderr()?;
    ensure!(
        at_the_top.contains("--chrome web"),
        "at the top of the checkout, wasm-pack does not say to add `web`:\n{at_the_top}"
    );
    Ok(())
}

/// Returns the tests of Trunk, with `served` as their site. tests/e2e/trunk.check.ts starts the other servers.
fn trunk_tests(served: &Path) -> Result<Command> {
    let mut playwright = BrowserSession::of(served, system::headless_browser()?)?.playwright("trunk");
    let port = serve::listen(Some(0))?.local_addr()?.port();
    playwright.env("RAFTARIUM_TRUNK_PORT", port.to_string());
    Ok(playwright)
}

fn trunk() -> Result<()> {
    page::install_tools()?;
    run_checked(trunk_tests(&target().join("site"))?)
}

fn latest_trunk() -> Result<()> {
    page::install_tools()?;
    let (trunk, built) = (pinned::latest_trunk()?, target().join("latest-trunk"));
    let mut tests = trunk_tests(&built)?;
    let build = cmd!("{trunk} build --release --skip-version-check --dist {built}");
    run_checked(build.envs(page::without_local_paths()?))?;
    tests.env("RAFTARIUM_TRUNK", trunk);
    run_checked(tests)
}

/// Crates with dependencies that the main workspace should not have.
const OTHER_WORKSPACES: [&str; 3] = ["tools/bench", "tools/fuzz", "tools/node-bench"];

fn format() -> Result<()> {
    run_checked(cmd!("cargo fmt --all --check -- --files-with-diff"))?;
    OTHER_WORKSPACES.into_iter().try_for_each(|directory| {
        run_checked(cmd!(
            "cargo fmt --manifest-path {directory}/Cargo.toml --check -- --files-with-diff"
        ))
    })
}

fn spelling() -> Result<()> {
    pinned::install(&[&pinned::TYPOS, &pinned::CARGO_DENY])?;
    run_checked(cmd!("typos"))
}

/// Leaves out `advisories`, for which cargo-deny would download a list from GitHub.
fn licences() -> Result<()> {
    pinned::install(&[&pinned::CARGO_DENY])?;
    run_checked(cmd!("cargo deny check --show-stats licenses bans sources"))
}

fn advisories() -> Result<()> {
    pinned::install(&[&pinned::CARGO_DENY])?;
    run_checked(cmd!("cargo deny check advisories"))
}

fn scripts() -> Result<()> {
    run_checked(cmd!("shellcheck docs/sharding/array.sh tests/install.sh .ci/run"))
}

fn native_clippy() -> Result<()> {
    run_checked(cmd!("cargo clippy --workspace --all-targets -- -D warnings"))
}

fn clippy() -> Result<()> {
    native_clippy()?;
    // The code that stands in for missing features: that of `raftarium`, then that of the nodes and the core.
    run_checked(cmd!(
        "cargo clippy --workspace --no-default-features --test operations -- -D warnings"
    ))?;
    run_checked(cmd!(
        "cargo clippy --package raft-node --no-default-features -- -D warnings"
    ))?;
    tools::target(WASM_TARGET)?;
    run_checked(cmd!(
        "cargo clippy --package raftarium-web --package raftarium-element --package raftarium-worker --all-targets --target {WASM_TARGET} -- -D warnings"
    ))
}

fn types() -> Result<()> {
    tools::npm_packages()?;
    run_checked(cmd!("node node_modules/typescript/bin/tsc --project web"))
}

/// Also returns true if git cannot tell, as in a shallow clone.
fn has_changed(directory: &&str) -> bool {
    let changed = cmd!("git diff --name-only {LAST_RELEASE} -- {directory}");
    let added = cmd!("git ls-files --others --exclude-standard -- {directory}");
    let is_empty = |names: &Cmd| names.read().is_ok_and(|names| names.is_empty());
    ![changed, added].iter().all(is_empty)
}

fn lint_other_workspaces(is_wanted: fn(&&str) -> bool) -> Result<()> {
    let target = target().join("bench");
    OTHER_WORKSPACES.into_iter().filter(is_wanted).try_for_each(|directory| {
        require(&[Protoc])?;
        run_checked(cmd!(
            "cargo clippy --locked --all-targets --manifest-path {directory}/Cargo.toml --target-dir {target} -- -D warnings"
        ))
    })
}

fn packages() -> Result<()> {
    native::build_binary()?;
    run_checked(cmd!("bash tests/install.sh --quick").arg(target().join("debug/raftarium")))
}

fn core() -> Result<()> {
    native::core_without_features()?;
    run_checked(cmd!(
        "cargo clippy --package raftarium-core --all-targets -- -D warnings"
    ))?;
    for feature in ["codec", "mutants", "serde", "digest"] {
        run_checked(cmd!(
            "cargo check --quiet --package raftarium-core --lib --tests --features {feature}"
        ))?;
    }
    // This target has no operating system.
    const BARE_METAL_TARGET: &str = "thumbv7em-none-eabi";
    tools::target(BARE_METAL_TARGET)?;
    ["--no-default-features", "--all-features"].into_iter().try_for_each(|features| {
        run_checked(cmd!("cargo build --package raftarium-core --target {BARE_METAL_TARGET} {features} --config profile.dev.package.raftarium-core.opt-level=0"))
    })
}

fn docs() -> Result<()> {
    // With the features of the tests, Cargo reuses the dependencies that clippy has checked.
    let doc = cmd!("cargo doc --workspace --no-deps --document-private-items --features raft-node/testing");
    run_checked(doc.env("RUSTDOCFLAGS", "-D warnings"))
}

fn examples() -> Result<()> {
    run_checked(cmd!("cargo test --workspace --doc"))
}

/// The saved numbers are those of x86-64 Linux.
fn instructions() -> Result<()> {
    if cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        return bench::check_instructions();
    }
    Err(NotRun("only x86-64 Linux has saved numbers").into())
}

/// Clippy links nothing, so the C code of dependencies need not be compiled for these systems.
fn systems() -> Result<()> {
    let clippy = |system: &'static str| {
        tools::target(system)?;
        anyhow::Ok(cmd!(
            "cargo clippy --target {system} --package xtask --package page-build --package raftarium --package raft-node"
        ))
    };
    const MACOS_TARGET: &str = "aarch64-apple-darwin";
    let no_compiler = ["CC", "AR"].map(|tool| (format!("{tool}_{MACOS_TARGET}"), "true"));
    run_checked(
        clippy(MACOS_TARGET)?
            .args(["--all-targets", "--", "-Dwarnings"])
            .envs(no_compiler),
    )?;
    // Here the build scripts look for their output, so they are skipped, by the names of their libraries. The tests need Unix.
    const WINDOWS_TARGET: &str = "x86_64-pc-windows-msvc";
    let no_scripts = ["ring_core_0_17_14_", "mimalloc"]
        .map(|library| format!("--config=target.{WINDOWS_TARGET}.{library}.rustc-cfg=[]"));
    run_checked(
        clippy(WINDOWS_TARGET)?
            .args(no_scripts)
            .args(["--", "-Dwarnings"]),
    )
}

/// Runs a part of the browser tests. tests/e2e/playwright.config.ts defines the parts.
fn playwright(browser: PathBuf, part: &str) -> Result<()> {
    let is_firefox = browser.to_string_lossy().contains("firefox");
    let mut playwright = BrowserSession::of(&dist::published()?, browser)?.playwright("playwright");
    playwright.env("RAFTARIUM_PART", part).env(
        "RAFTARIUM_ENGINE",
        if is_firefox { "firefox" } else { "chromium" },
    );
    run_checked(playwright)
}

/// Runs the tests that can share the machine, and then, even after a failure, those that need it idle.
fn parallel_then_serial(together: PathBuf, alone: PathBuf) -> Result<()> {
    match (playwright(together, "together"), playwright(alone, "alone")) {
        (Err(first), Err(second)) => Err(second.context(first)),
        (first, second) => first.and(second),
    }
}

fn e2e() -> Result<()> {
    native::build_binary()?;
    parallel_then_serial(system::headless_browser()?, system::browser()?)
}

fn firefox() -> Result<()> {
    native::build_binary()?;
    dist::add_element()?;
    parallel_then_serial(system::firefox()?, system::firefox()?)
}

fn stops() -> Result<()> {
    native::build_binary()?;
    dist::add_element()?;
    playwright(system::headless_browser()?, "long")
}

fn webkit() -> Result<()> {
    let (browser, driver) = system::webkit()?;
    // WebKitGTK needs a screen.
    let smoke = cmd!("xvfb-run -a node tests/e2e/webkit.mjs").env("RAFTARIUM_DRIVER", driver);
    run_checked(BrowserSession::of(&dist::published()?, browser)?.with(smoke))
}
