//! What the system must provide. Whatever is missing is installed with apt-get, or else reported in one list.

use std::env::consts::{ARCH, OS};
use std::path::Path;

use anyhow::{Context, Result, bail, ensure};

use super::{chrome, find, has_target, lock, sysroot, version_of};
use crate::shell::{cmd, sh};

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Prerequisite {
    /// A program on PATH, with its packages in Debian and in Homebrew.
    Program(&'static str, &'static str, &'static str),
    /// Chromium or Chrome, with a driver or the means to download one.
    Browser,
    /// Node.js with npm.
    Node,
    /// The standard library for a target, or a rustup that can add it.
    Target(&'static str),
    /// A part of the Rust toolchain: its subcommand of Cargo, and its name for rustup.
    Component(&'static str, &'static str),
    /// Python with its module `venv`.
    Python,
    /// protoc with the standard `.proto` files.
    Protoc,
    /// The font that stands in for Arial on most Linux systems.
    DejaVu,
}
use Prerequisite::{Browser, Component, DejaVu, Node, Program, Protoc, Python, Target};

pub(crate) const CPP: Prerequisite = Program("c++", "g++", "gcc");
pub(crate) const CURL: Prerequisite = Program("curl", "curl", "curl");
pub(crate) const REDIS: Prerequisite = Program("redis-server", "redis-server", "redis");
pub(crate) const UNZIP: Prerequisite = Program("unzip", "unzip", "unzip");

const NODE_VERSION_MIN: u32 = 20;

#[derive(Clone, Copy, Debug, PartialEq)]
enum System {
    Debian,
    Ubuntu,
    Mac,
    Other,
}

impl System {
    fn current() -> Self {
        match OS {
            "macos" => Self::Mac,
            _ => Self::of_os_release(&sh().read_file("/etc/os-release").unwrap_or_default()),
        }
    }

    fn of_os_release(text: &str) -> Self {
        let ids = text.lines().filter(|line| line.starts_with("ID"));
        let ids = String::from_iter(ids);
        match (ids.contains("ubuntu"), ids.contains("debian")) {
            (true, _) => Self::Ubuntu,
            (false, true) => Self::Debian,
            (false, false) => Self::Other,
        }
    }
}

/// How a prerequisite is installed on some system.
enum Remedy {
    Apt(Vec<&'static str>),
    Brew(&'static str),
    /// A line for the shell.
    Command(String),
    /// We know no command for this system.
    Unknown,
}

impl Prerequisite {
    fn is_met(self) -> bool {
        match self {
            Program(program, ..) => find(program).is_some(),
            Browser => chrome::is_available(),
            Node => version_of("node") >= Some(vec![NODE_VERSION_MIN]) && find("npm").is_some(),
            Target(target) => has_target(target) || is_rustc_of_rustup(),
            Component(subcommand, _) => cmd!("cargo {subcommand} --version").output().is_ok(),
            Python => cmd!("python3 -c 'import ensurepip'").output().is_ok(),
            DejaVu => cmd!("fc-list 'DejaVu Sans'")
                .read()
                .is_ok_and(|files| !files.is_empty()),
            // Debian has the standard `.proto` files in a separate package.
            Protoc => find("protoc").is_some_and(|protoc| {
                !protoc.starts_with("/usr/bin")
                    || Path::new("/usr/include/google/protobuf/descriptor.proto").exists()
            }),
        }
    }

    fn description(self) -> String {
        match self {
            Program(program, ..) => format!("`{program}`"),
            Browser => "Chromium with chromedriver, or Google Chrome. The tests cannot use a snap. RAFTARIUM_BROWSER \
                        can name a browser that is not on PATH"
                .to_owned(),
            Node => {
                let found = version_of("node").and_then(|version| version.first().copied());
                let found = found.map_or_else(String::new, |major| format!(" The first on PATH is version {major}."));
                format!("Node.js {NODE_VERSION_MIN} or later, with npm.{found} See https://nodejs.org")
            }
            Target(target) => format!(
                "Rust's target {target}. Only rustup (https://rustup.rs) can add it, and the first rustc on PATH is \
                 not from rustup"
            ),
            Component(_, name) => format!("Rust's {name}"),
            Python => "Python 3 with its module `venv`".to_owned(),
            DejaVu => "the font DejaVu Sans, and `fc-list`".to_owned(),
            Protoc => "`protoc` with the standard .proto files".to_owned(),
        }
    }

    fn remedy(self, system: System) -> Remedy {
        let command = |line: &str| Remedy::Command(line.to_owned());
        match (self, system) {
            (Target(_), _) if find("rustup").is_some() => {
                command(r#"export PATH="$(dirname "$(rustup which rustc)"):$PATH""#)
            }
            (Component(_, name), _) => Remedy::Command(format!("rustup component add {name}")),
            (Target(_), _) => command(r#"curl -fsSL https://sh.rustup.rs | sh && . "$HOME/.cargo/env""#),
            (_, System::Other) => Remedy::Unknown,

            (Program(.., formula), System::Mac) => Remedy::Brew(formula),
            (Browser, System::Mac) => command("brew install --cask google-chrome"),
            (Node, System::Mac) => Remedy::Brew("node"),
            (Python, System::Mac) => Remedy::Brew("python"),
            (DejaVu, System::Mac) => command("brew install fontconfig font-dejavu"),
            (Protoc, System::Mac) => Remedy::Brew("protobuf"),

            (Program(_, package, _), _) => Remedy::Apt(vec![package]),
            (Python, _) => Remedy::Apt(vec!["python3", "python3-venv"]),
            (DejaVu, _) => Remedy::Apt(vec!["fontconfig", "fonts-dejavu-core"]),
            (Protoc, _) => Remedy::Apt(vec!["protobuf-compiler", "libprotobuf-dev"]),
            (Browser, System::Debian) => {
                Remedy::Apt(vec!["chromium", "chromium-driver", chrome::HEADLESS_PROGRAM])
            }
            // Ubuntu's package of Chromium installs the snap.
            (Browser, _) if ARCH == "x86_64" => command(
                "curl -fsSL -o /tmp/chrome.deb https://dl.google.com/linux/direct/google-chrome-stable_current_amd64.deb \
                 && sudo apt-get install -y /tmp/chrome.deb unzip",
            ),
            (Browser, _) => Remedy::Unknown,
            // Debian 12 and Ubuntu 24.04 have only Node.js 18.
            (Node, _) => command(
                "curl -fsSL https://deb.nodesource.com/setup_22.x | sudo bash - && sudo apt-get install -y nodejs",
            ),
        }
    }
}

fn is_rustc_of_rustup() -> bool {
    let of_rustup = cmd!("rustup which rustc").ignore_stderr().read();
    let real = |path: &Path| path.canonicalize().ok();
    let sysroot = sysroot().ok().and_then(|sysroot| real(&sysroot));
    let of_rustup = of_rustup.ok().and_then(|rustc| real(Path::new(&rustc)));
    of_rustup
        .zip(sysroot)
        .is_some_and(|(rustc, sysroot)| rustc.starts_with(sysroot))
}

/// Makes sure that the system has all of `needed`. It installs nothing unless it can install everything.
pub(crate) fn require(needed: &[Prerequisite]) -> Result<()> {
    // A program that another process is installing may be there, but not yet usable.
    let _lock = lock("apt")?;
    let system = System::current();
    let mut missing = Vec::new();
    for prerequisite in needed {
        if !missing.contains(prerequisite) {
            missing.push(*prerequisite);
        }
    }
    missing.retain(|prerequisite| !prerequisite.is_met());
    let packages = missing.iter().map(|missing| match missing.remedy(system) {
        Remedy::Apt(packages) => Some(packages),
        _ => None,
    });
    if let Some(packages) = packages.collect::<Option<Vec<_>>>()
        && !missing.is_empty()
        && may_use_apt()
    {
        run_apt(&packages.concat()).with_context(|| report(&missing, system))?;
        missing.retain(|prerequisite| !prerequisite.is_met());
    }
    if !missing.is_empty() {
        bail!(report(&missing, system));
    }
    Ok(())
}

/// Returns the list of what is missing, and the commands that install it.
fn report(missing: &[Prerequisite], system: System) -> String {
    let (mut packages, mut formulas, mut commands) = (Vec::new(), Vec::new(), Vec::new());
    let mut text = "this machine lacks:\n".to_owned();
    for prerequisite in missing {
        text += &format!("  - {}\n", prerequisite.description());
        match prerequisite.remedy(system) {
            Remedy::Apt(names) => packages.extend(names),
            Remedy::Brew(formula) => formulas.push(formula),
            Remedy::Command(line) => commands.push(line),
            Remedy::Unknown => {}
        }
    }
    // The packages come first, because the other commands need curl.
    let installers = [
        ("sudo apt-get update && sudo apt-get install -y", packages),
        ("brew install", formulas),
    ];
    let installers = installers.iter().filter(|(_, names)| !names.is_empty());
    let lines = installers.map(|(installer, names)| format!("{installer} {}", names.join(" ")));
    let lines = String::from_iter(lines.chain(commands).map(|line| format!("\n  {line}")));
    let advice = if lines.is_empty() {
        "Install that"
    } else {
        "Run this"
    };
    format!("{text}\n{advice}, and then repeat your command.{lines}")
}

fn is_root() -> bool {
    cmd!("id -u").read().is_ok_and(|id| id == "0")
}

/// We use apt-get as root, or through a `sudo` that does not ask for a password.
fn may_use_apt() -> bool {
    find("apt-get").is_some() && (is_root() || cmd!("sudo -n true").output().is_ok())
}

fn run_apt(packages: &[&str]) -> Result<()> {
    let sudo: &[&str] = if is_root() { &[] } else { &["sudo", "-n"] };
    let words = [sudo, &["env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "-qq"]].concat();
    let (program, words) = (words[0], &words[1..]);
    println!("Installing with apt-get: {}", packages.join(" "));
    cmd!("{program} {words...} update").read()?;
    cmd!("{program} {words...} install --yes --no-install-recommends {packages...}").read()?;
    Ok(())
}

/// Installs a package that only Debian's checks use.
pub(super) fn apt(package: &str) -> Result<()> {
    let _lock = lock("apt")?;
    ensure!(may_use_apt(), "install what Debian calls {package}");
    run_apt(&[package])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn system_is_recognised_by_its_own_name_or_that_of_its_parent() {
        for (text, system) in [
            ("ID=debian\n", System::Debian),
            ("ID=ubuntu\nID_LIKE=debian\n", System::Ubuntu),
            ("ID=pop\nID_LIKE=\"ubuntu debian\"\n", System::Ubuntu),
            ("NAME=\"not debian\"\nID=fedora\n", System::Other),
        ] {
            assert_eq!(System::of_os_release(text), system, "{text}");
        }
    }

    #[test]
    fn report_has_only_commands_that_work_on_its_system() {
        let report = |system| report(&[Browser, Node, CURL, CPP], system);
        let [debian, ubuntu, mac, other] =
            [System::Debian, System::Ubuntu, System::Mac, System::Other].map(report);
        assert!(debian.contains("install -y chromium chromium-driver"), "{debian}");
        assert!(!ubuntu.contains(" chromium"), "{ubuntu}");
        assert!(
            ubuntu.find("install -y curl g++") < ubuntu.find("curl -f") && ubuntu.contains("curl g++"),
            "{ubuntu}"
        );
        assert!(mac.contains("brew install node") && !mac.contains("apt"), "{mac}");
        assert!(!other.contains("brew") && !other.contains("apt"), "{other}");
        for text in [debian, ubuntu, mac, other] {
            assert_eq!(text.matches("\n  - ").count(), 4, "{text}");
        }
    }

    /// As when the rustc of Homebrew comes before that of rustup: adding the target succeeds, but does not help.
    #[test]
    #[cfg(unix)]
    fn everything_that_is_missing_is_named_at_once() -> Result<()> {
        let temporary = sh().create_temp_dir()?;
        let _there = sh().push_dir(temporary.path());
        for (program, line) in [("rustc", "echo /"), ("rustup", "true")] {
            sh().write_file(program, format!("#!/bin/sh\n{line}\n"))?;
            cmd!("chmod +x {program}").run()?;
        }
        let _path = sh().push_env("PATH", temporary.path());
        let missing = [
            Target("wasm32-unknown-unknown"),
            Program("no-such-program", "", ""),
        ];
        let error = require(&[missing, missing].concat()).unwrap_err().to_string();
        assert_eq!(error.matches("\n  - ").count(), 2, "{error}");
        assert!(crate::tools::target("wasm32-unknown-unknown").is_err());
        Ok(())
    }
}
