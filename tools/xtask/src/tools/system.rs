//! Finds or installs the tools that come from npm and apt-get: wasm-opt, browsers, the packages of the
//! browser tests.
//!
//! `cargo xtask run` works without them. If a tool cannot be installed, the error explains how to install it
//! by hand.

use std::path::PathBuf;

use super::packages::{Need, remedy};
use super::{
    Job, LIGHTHOUSE_VERSION, TYPESCRIPT_VERSION, WASM_OPT_VERSION, find, log_of, run_in_parallel, version_of,
};
use crate::failure::Failure;
use crate::root;
use crate::shell;

/// The names of Chromium and Chrome on PATH.
const BROWSERS: &[&str] = &[
    "chromium",
    "chromium-browser",
    "google-chrome",
    "google-chrome-stable",
];
/// Paths of the browsers on macOS, where they are not on PATH.
const APPLICATIONS: &[&str] = &[
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    "/Applications/Chromium.app/Contents/MacOS/Chromium",
];

/// Minimum version of node for Playwright.
const NODE_MAJOR: u32 = 20;

pub(crate) fn is_node_usable(version: &str) -> bool {
    let major = version.split('.').next().and_then(|major| major.parse().ok());
    major >= Some(NODE_MAJOR)
}

pub(crate) fn is_npm_usable() -> bool {
    find("npm").is_some() && version_of("node").is_some_and(|version| is_node_usable(&version))
}

/// Installs wasm-opt from npm's `binaryen`. Debian's version is too old for the output of rustc.
pub(crate) fn wasm_opt() -> Result<(), Failure> {
    if version_of("wasm-opt").is_some_and(|found| found == WASM_OPT_VERSION) {
        return Ok(());
    }
    need_npm("wasm-opt, which makes the page small")?;
    let directory = root::tools().join("npm");
    std::fs::create_dir_all(&directory).map_err(Failure::file("making the folder", &directory))?;
    let mut npm = shell::command("npm");
    npm.args(["install", "--no-audit", "--no-fund", "--no-save", "--prefix"])
        .arg(&directory);
    npm.arg(format!("binaryen@{WASM_OPT_VERSION}"));
    run_in_parallel(vec![vec![Job::new("binaryen", 15, npm)]])
}

/// Installs Lighthouse, which only `measure-page` needs. Returns its script for node.
pub(crate) fn lighthouse() -> Result<PathBuf, Failure> {
    let directory = root::tools().join("npm");
    let program = directory.join("node_modules/lighthouse/cli/index.js");
    if program.is_file() {
        return Ok(program);
    }
    need_npm("Lighthouse, which judges the page")?;
    std::fs::create_dir_all(&directory).map_err(Failure::file("making the folder", &directory))?;
    let mut npm = shell::command("npm");
    npm.args(["install", "--no-audit", "--no-fund", "--no-save", "--prefix"])
        .arg(&directory);
    // Also name `binaryen`, because npm removes all packages that are not named.
    npm.arg(format!("lighthouse@{LIGHTHOUSE_VERSION}"))
        .arg(format!("binaryen@{WASM_OPT_VERSION}"));
    run_in_parallel(vec![vec![Job::new("lighthouse", 30, npm)]])?;
    Ok(program)
}

/// Installs the TypeScript compiler. Returns its script for node.
pub(crate) fn typescript() -> Result<PathBuf, Failure> {
    let directory = root::tools().join(format!("typescript-{TYPESCRIPT_VERSION}"));
    let program = directory.join("node_modules/typescript/bin/tsc");
    if program.is_file() {
        return Ok(program);
    }
    need_npm("TypeScript, which checks the element for web pages")?;
    std::fs::create_dir_all(&directory).map_err(Failure::file("making the folder", &directory))?;
    let mut npm = shell::command("npm");
    npm.args(["install", "--no-audit", "--no-fund", "--no-save", "--prefix"])
        .arg(&directory)
        .arg(format!("typescript@{TYPESCRIPT_VERSION}"));
    run_in_parallel(vec![vec![Job::new("typescript", 10, npm)]])?;
    Ok(program)
}

/// Installs the npm packages for the browser tests, in the versions that `package-lock.json` lists.
pub(crate) fn e2e_packages() -> Result<(), Failure> {
    let lock = root::e2e().join("package-lock.json");
    let installed = root::e2e().join("node_modules/.package-lock.json");
    let age = |file: &PathBuf| file.metadata().and_then(|meta| meta.modified()).ok();
    if age(&installed).is_some() && age(&installed) >= age(&lock) {
        return Ok(());
    }
    need_npm("Playwright, which drives the browser")?;
    let mut npm = shell::command("npm");
    npm.args(["ci", "--no-audit", "--no-fund", "--prefix"])
        .arg(root::e2e());
    npm.env("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1");
    run_in_parallel(vec![vec![Job::new("playwright", 15, npm)]])
}

/// Installs npm and node with apt-get if they are missing. Returns an error if node is too old. `what_for`
/// names the tool that needs them.
fn need_npm(what_for: &str) -> Result<(), Failure> {
    if version_of("node").is_none() || find("npm").is_none() {
        apt(
            &["nodejs", "npm"],
            &format!("node and npm are needed for {what_for}"),
        )?;
    }
    match version_of("node") {
        Some(version) if is_node_usable(&version) => Ok(()),
        found => Err(Failure::missing(
            format!(
                "node {NODE_MAJOR} or later is needed for {what_for}; {}",
                found.map_or_else(
                    || String::from("node is not installed"),
                    |version| format!("the installed version is {version}")
                )
            ),
            "Install it from https://nodejs.org, and put it first on PATH.",
        )),
    }
}

/// Finds Chromium or Chrome, or installs Chromium.
pub(crate) fn browser() -> Result<PathBuf, Failure> {
    find_or_apt(
        find_browser,
        Need::Chromium,
        "chromium",
        "Chromium is needed to measure and test the page",
    )
}

/// Finds or installs chromedriver, which only `wasm-pack test` needs.
pub(crate) fn driver() -> Result<PathBuf, Failure> {
    find_or_apt(
        || find("chromedriver"),
        Need::Driver,
        "chromium-driver",
        "chromedriver is needed for the tests of WebAssembly programs in Chromium",
    )
}

fn find_or_apt(
    found: impl Fn() -> Option<PathBuf>,
    need: Need,
    package: &str,
    why: &str,
) -> Result<PathBuf, Failure> {
    if let Some(program) = found() {
        return Ok(program);
    }
    apt(&[package], why).map_err(|failure| match failure {
        Failure::Missing { what, .. } => Failure::missing(what, format!("To install it: {}.", remedy(need))),
        other => other,
    })?;
    found().ok_or_else(|| {
        Failure::missing(
            format!("apt-get has installed {package}, but its program is not on PATH"),
            "Put the program's folder on PATH.",
        )
    })
}

pub(crate) fn find_browser() -> Option<PathBuf> {
    let applications = || APPLICATIONS.iter().map(PathBuf::from).find(|file| file.is_file());
    BROWSERS.iter().find_map(|name| find(name)).or_else(applications)
}

/// Finds or installs headless Chromium, which needs a fifth less processor time than Chromium itself. Returns
/// `browser` if headless Chromium is not available.
pub(crate) fn headless_browser(browser: PathBuf) -> PathBuf {
    const NAME: &str = "chromium-headless-shell";
    if find(NAME).is_none()
        && let Err(failure) = apt(&[NAME], "chromium-headless-shell makes the browser tests faster")
    {
        println!("{failure}\nThe tests use Chromium itself instead.");
    }
    find(NAME).unwrap_or(browser)
}

/// Finds Firefox, or installs Firefox ESR.
pub(crate) fn firefox() -> Result<PathBuf, Failure> {
    let found = || find("firefox-esr").or_else(|| find("firefox"));
    if found().is_none() {
        apt(&["firefox-esr"], "Firefox ESR is needed for the stage `firefox`")?;
    }
    found().ok_or_else(|| {
        Failure::missing(
            "apt-get has installed Firefox, but it is not on PATH",
            "Put firefox-esr on PATH.",
        )
    })
}

/// Finds or installs WebKitGTK's MiniBrowser, its driver and a virtual screen. Returns the paths of the
/// browser and the driver.
pub(crate) fn webkit() -> Result<(PathBuf, PathBuf), Failure> {
    if find("WebKitWebDriver").is_none() || find("xvfb-run").is_none() || mini_browser().is_none() {
        apt(
            &["webkit2gtk-driver", "xvfb", "xauth"],
            "WebKitGTK and its driver are needed for the stage `webkit`",
        )?;
    }
    mini_browser().zip(find("WebKitWebDriver")).ok_or_else(|| {
        Failure::missing(
            "apt-get has installed WebKitGTK, but MiniBrowser or WebKitWebDriver is missing",
            "MiniBrowser must be in /usr/lib/*/webkit2gtk-4.*/, and WebKitWebDriver on PATH.",
        )
    })
}

/// Finds MiniBrowser. Debian installs it in a directory that is not on PATH. The directory's name depends on the
/// architecture and the API version.
fn mini_browser() -> Option<PathBuf> {
    let directories = |directory: PathBuf| std::fs::read_dir(directory).into_iter().flatten().flatten();
    directories(PathBuf::from("/usr/lib"))
        .flat_map(|architecture| directories(architecture.path()))
        .filter(|directory| {
            directory
                .file_name()
                .to_string_lossy()
                .starts_with("webkit2gtk-4")
        })
        .map(|directory| directory.path().join("MiniBrowser"))
        .find(|file| file.is_file())
}

/// Installs valgrind, which counts instructions.
pub(crate) fn valgrind() -> Result<(), Failure> {
    if find("valgrind").is_some() {
        return Ok(());
    }
    apt(&["valgrind"], "valgrind is needed to count instructions")
}

pub(crate) fn ffmpeg() -> Result<(), Failure> {
    if find("ffmpeg").is_some() {
        return Ok(());
    }
    apt(&["ffmpeg"], "ffmpeg is needed to make the animation")
}

/// Installs shellcheck, which checks the shell scripts.
pub(crate) fn shellcheck() -> Result<(), Failure> {
    if find("shellcheck").is_some() {
        return Ok(());
    }
    apt(&["shellcheck"], "shellcheck is needed to check the scripts")
}

/// Installs protoc and the standard `.proto` files, which compile etcd's client in tools/node-bench.
pub(crate) fn protoc() -> Result<(), Failure> {
    // Debian has the `.proto` files in a separate package.
    let lacks_includes = |protoc: PathBuf| {
        protoc.starts_with("/usr/bin")
            && !PathBuf::from("/usr/include/google/protobuf/descriptor.proto").exists()
    };
    if find("protoc").is_none_or(lacks_includes) {
        apt(
            &["protobuf-compiler", "libprotobuf-dev"],
            "protoc is needed to compile etcd's client",
        )?;
    }
    Ok(())
}

/// Installs the compiler for the interpreter of scripts.
pub(crate) fn cpp_compiler() -> Result<(), Failure> {
    install_missing(&[("c++", "g++")], "the nodes need a C++ compiler")
}

/// Installs what the tests of `raftarium check` run: Go, Python and `ps`.
pub(crate) fn checked_languages() -> Result<(), Failure> {
    let needed = [("go", "golang-go"), ("python3", "python3"), ("ps", "procps")];
    install_missing(&needed, "the tests of `raftarium check` need Go and Python")
}

/// Installs what the comparison of nodes needs: etcd, Redis and protoc.
pub(crate) fn compared_servers() -> Result<(), Failure> {
    protoc()?;
    let needed = [("redis-server", "redis-server"), ("etcd", "etcd-server")];
    install_missing(&needed, "the nodes are compared with etcd and Redis")
}

/// Installs the package of each program that is not on the PATH.
fn install_missing(needed: &[(&str, &str)], why: &str) -> Result<(), Failure> {
    let missing = needed.iter().filter(|(program, _)| find(program).is_none());
    let packages: Vec<_> = missing.map(|(_, package)| *package).collect();
    if packages.is_empty() {
        return Ok(());
    }
    apt(&packages, why)
}

/// Installs what `torture` needs for its faults of disks, networks and clocks.
pub(crate) fn fault_tools() -> Result<(), Failure> {
    let library = format!("/usr/lib/{}-linux-gnu/faketime", std::env::consts::ARCH);
    let needed = [
        ("strace", find("strace").is_some()),
        ("iproute2", find("ip").is_some()),
        ("libfaketime", PathBuf::from(library).is_dir()),
    ];
    let missing = needed.iter().filter(|(_, is_installed)| !is_installed);
    let packages: Vec<_> = missing.map(|(package, _)| *package).collect();
    if packages.is_empty() {
        return Ok(());
    }
    apt(&packages, "some faults need more tools")
}

/// Installs Debian packages, as root or through a `sudo` that does not ask for a password.
fn apt(packages: &[&str], why: &str) -> Result<(), Failure> {
    let by_hand = format!("Run as root: apt-get install {}", packages.join(" "));
    if find("apt-get").is_none() {
        return Err(Failure::missing(
            format!("{why}, and this system has no apt-get"),
            format!(
                "Install them by hand. Debian calls the packages {}.",
                packages.join(", ")
            ),
        ));
    }
    let prefix: &[&str] = if is_root() {
        &[]
    } else if sudo_needs_no_password() {
        &["sudo", "-n"]
    } else {
        return Err(Failure::missing(
            format!("{why}, and only root may install packages"),
            by_hand,
        ));
    };
    let step = |arguments: &[&str]| {
        let mut words = [prefix, &["apt-get"], arguments].concat().into_iter();
        let mut command = shell::command(words.next().unwrap_or("apt-get"));
        command.args(words).env("DEBIAN_FRONTEND", "noninteractive");
        command
    };
    println!(
        "Installing with apt-get: {} (takes about half a minute)",
        packages.join(", ")
    );
    shell::run_logged(step(&["update"]), &log_of("apt-update"))?;
    let mut policy = shell::command("apt-cache");
    policy.arg("policy").args(packages).env("LC_ALL", "C");
    if let Some(missing) = unavailable(packages, &shell::answer(policy).unwrap_or_default()) {
        return Err(Failure::missing(
            format!("{why}, and apt-get offers {missing}"),
            "Install it by other means, and put it on PATH.",
        ));
    }
    let install = [&["install", "-y", "--no-install-recommends"], packages].concat();
    shell::run_logged(step(&install), &log_of("apt-install"))
}

/// Returns why apt-get cannot install all `packages`, for example `no chromium` or `only node 18.19.1`.
/// Reports only the first problem, and returns `None` if there is none. `policy` is the output of `apt-cache
/// policy`.
fn unavailable(packages: &[&str], policy: &str) -> Option<String> {
    let candidate = |package: &str| {
        let heading = format!("{package}:");
        let mut lines = policy.lines().skip_while(|line| *line != heading);
        let version = lines.find_map(|line| line.trim().strip_prefix("Candidate: "));
        version.filter(|version| *version != "(none)")
    };
    packages.iter().find_map(|package| match candidate(package) {
        None => Some(format!("no {package}")),
        Some(version) if *package == "nodejs" && !is_node_usable(version) => {
            Some(format!("only node {version}"))
        }
        Some(_) => None,
    })
}

fn is_root() -> bool {
    let mut id = shell::command("id");
    id.arg("-u");
    shell::answer(id).is_some_and(|user| user.trim() == "0")
}

fn sudo_needs_no_password() -> bool {
    let mut sudo = shell::command("sudo");
    sudo.args(["-n", "true"]);
    shell::answer(sudo).is_some()
}

#[cfg(test)]
mod tests {
    use super::{is_node_usable, unavailable};

    /// The output of `apt-cache policy` on Ubuntu 24.04: `chromium` has no installation candidate, and node
    /// is too old for Playwright.
    #[test]
    fn unavailable_system_packages_are_detected() {
        let policy = "chromium:\n  Installed: (none)\n  Candidate: (none)\n  Version table:\n\
                      nodejs:\n  Installed: (none)\n  Candidate: 18.19.1+dfsg-6ubuntu5\n  Version table:\n\
                      xvfb:\n  Installed: (none)\n  Candidate: 2:21.1.12-1ubuntu1\n  Version table:\n";
        assert_eq!(unavailable(&["xvfb"], policy), None);
        assert_eq!(
            unavailable(&["xvfb", "chromium"], policy).as_deref(),
            Some("no chromium")
        );
        assert_eq!(
            unavailable(&["firefox-esr"], policy).as_deref(),
            Some("no firefox-esr")
        );
        assert_eq!(
            unavailable(&["nodejs"], policy).as_deref(),
            Some("only node 18.19.1+dfsg-6ubuntu5")
        );
    }

    #[test]
    fn nodejs_is_usable_from_version_20() {
        assert!(is_node_usable("20.0.0") && is_node_usable("24.1.0"));
        assert!(!is_node_usable("18.20.4") && !is_node_usable("none"));
    }
}
