//! The commands that install missing system packages, for several package managers.

use super::find;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Need {
    /// Compiles the C code in Trunk and wasm-bindgen.
    Compiler,
    Node,
    Chromium,
    /// chromedriver, for the tests of WebAssembly programs.
    Driver,
}

/// A package manager, with the package names in the order of [`Need`].
struct Manager {
    program: &'static str,
    install: &'static str,
    packages: [&'static str; 4],
}

const MANAGERS: &[Manager] = &[
    Manager {
        program: "apt-get",
        install: "apt-get install",
        packages: ["g++", "nodejs npm", "chromium", "chromium-driver"],
    },
    Manager {
        program: "dnf",
        install: "dnf install",
        packages: ["gcc-c++", "nodejs", "chromium", "chromedriver"],
    },
    Manager {
        program: "pacman",
        install: "pacman -S",
        packages: ["gcc", "nodejs npm", "chromium", "chromium"],
    },
    Manager {
        program: "apk",
        install: "apk add",
        packages: ["build-base", "nodejs npm", "chromium", "chromium-chromedriver"],
    },
    Manager {
        program: "brew",
        install: "brew install",
        packages: ["gcc", "node", "--cask google-chrome", ""],
    },
];

/// Returns how to install a missing tool on this system: a command, or an instruction if there is no command.
pub(crate) fn remedy(need: Need) -> String {
    let manager = MANAGERS.iter().find(|manager| find(manager.program).is_some());
    let system = std::fs::read_to_string("/etc/os-release").unwrap_or_default();
    remedy_of(need, manager.map(|manager| manager.program), &system)
}

/// Like [`remedy`], but for a given package manager and the text of `/etc/os-release`.
fn remedy_of(need: Need, program: Option<&str>, system: &str) -> String {
    let is_ubuntu = system.lines().any(|line| {
        matches!(
            line.trim(),
            "ID=ubuntu" | "ID_LIKE=ubuntu" | "ID_LIKE=\"ubuntu debian\""
        )
    });
    let manager = MANAGERS.iter().find(|manager| Some(manager.program) == program);
    let package = manager.map_or("", |manager| manager.packages[need as usize]);
    // Ubuntu has Chromium only as a snap, which cannot read the profiles that the tests write.
    let by_hand = package.is_empty() || (is_ubuntu && matches!(need, Need::Chromium | Need::Driver));
    match manager {
        // Debian 12 and Ubuntu 24.04 only have node 18, which is too old.
        Some(manager) if manager.program == "apt-get" && need == Need::Node => {
            String::from("install node 20 or later from https://nodejs.org")
        }
        Some(manager) if !by_hand => format!("{} {package}", manager.install),
        _ => String::from(match need {
            Need::Compiler if cfg!(target_os = "macos") => "xcode-select --install",
            Need::Compiler => "install a C and C++ compiler, as `cc` and `c++` on PATH",
            Need::Node => "install node 20 or later from https://nodejs.org",
            Need::Chromium => "install Google Chrome from https://www.google.com/chrome",
            Need::Driver => {
                "install the chromedriver of your Chrome from https://googlechromelabs.github.io/chrome-for-testing"
            }
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::{Need, remedy_of};

    #[test]
    fn installation_hints_use_the_package_names_of_the_system() {
        let debian = "ID=debian\n";
        let ubuntu = "NAME=\"Ubuntu\"\nID=ubuntu\nID_LIKE=debian\n";
        for (need, program, system, remedy) in [
            (
                Need::Chromium,
                Some("apt-get"),
                debian,
                "apt-get install chromium",
            ),
            (Need::Chromium, Some("apt-get"), ubuntu, "Google Chrome"),
            (Need::Driver, Some("apt-get"), ubuntu, "chrome-for-testing"),
            (Need::Compiler, Some("apt-get"), ubuntu, "apt-get install g++"),
            (Need::Node, Some("apt-get"), debian, "nodejs.org"),
            (Need::Compiler, Some("dnf"), "ID=fedora\n", "dnf install gcc-c++"),
            (Need::Driver, Some("brew"), "", "chrome-for-testing"),
            (Need::Node, None, "", "nodejs.org"),
        ] {
            let said = remedy_of(need, program, system);
            assert!(said.contains(remedy), "{need:?} with {program:?}: {said}");
        }
    }
}
