//! Finds Chromium or Chrome, with a chromedriver of the same major version.

use std::env::consts::{ARCH, OS};
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};

use super::prerequisites::{Prerequisite, UNZIP, require};
use super::{download, find, find_all, version_at};
use crate::shell::{cmd, root, sh};

const BROWSER_VARIABLE: &str = "RAFTARIUM_BROWSER";
pub(super) const HEADLESS_PROGRAM: &str = "chromium-headless-shell";
/// Chrome for Testing lists its versions at the first address, and has their archives at the second.
const DRIVER_SITES: [&str; 2] = [
    "https://googlechromelabs.github.io/chrome-for-testing",
    "https://storage.googleapis.com/chrome-for-testing-public",
];

/// Debian's Chromium, whose driver is a package, too.
const PACKAGED_BROWSER: &str = "/usr/bin/chromium";

pub(crate) fn browser() -> Result<PathBuf> {
    if let Some(browser) = named_by(BROWSER_VARIABLE)? {
        return Ok(browser);
    }
    require(&[Prerequisite::Browser])?;
    installed_browser().context("Chromium is not on PATH")
}

fn installed_browser() -> Option<PathBuf> {
    let names = [
        "chromium",
        "google-chrome",
        "google-chrome-stable",
        "chromium-browser",
    ];
    let applications = [
        "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
        "/Applications/Chromium.app/Contents/MacOS/Chromium",
        r"C:\Program Files\Google\Chrome\Application\chrome.exe",
    ];
    let applications = applications.into_iter().map(PathBuf::from);
    let mut paths = names.into_iter().flat_map(find_all).chain(applications);
    paths.find(|path| path.is_file() && !is_snap(path))
}

/// Returns true if there is a browser, and its driver is installed or can be downloaded.
pub(super) fn is_available() -> bool {
    let has_driver = || find("chromedriver").is_some() || sh().var_os("CHROMEDRIVER").is_some();
    match named_by(BROWSER_VARIABLE) {
        Ok(None) => {
            installed_browser().is_some_and(|path| path != Path::new(PACKAGED_BROWSER) || has_driver())
        }
        // `browser` explains what is wrong with the variable.
        _ => true,
    }
}

/// Unless the user has named a browser, prefers Chromium's headless shell, which needs a fifth less CPU time.
pub(crate) fn headless_browser() -> Result<PathBuf> {
    let browser = browser()?;
    Ok(named_by(BROWSER_VARIABLE)?
        .or_else(|| find(HEADLESS_PROGRAM))
        .unwrap_or(browser))
}

/// Returns the program that an environment variable names, by its path or its name on PATH.
fn named_by(variable: &str) -> Result<Option<PathBuf>> {
    let Some(name) = sh().var(variable).ok().filter(|name| !name.is_empty()) else {
        return Ok(None);
    };
    let file = std::path::absolute(&name).ok().filter(|path| path.is_file());
    let program = file.or_else(|| find(&name)).map(Some);
    program
        .with_context(|| format!("{variable} is `{name}`, but there is no such program. Correct or unset it"))
}

/// A snap is a link to the program `snap`. Ubuntu also has short scripts that start one.
fn is_snap(program: &Path) -> bool {
    let is_short = program.metadata().is_ok_and(|file| file.len() < 20_000);
    program.canonicalize().is_ok_and(|path| path.ends_with("snap"))
        || (is_short && fs::read_to_string(program).is_ok_and(|script| script.contains("/snap/bin/chromium")))
}

fn major_version(program: &Path) -> Option<u32> {
    version_at(program)?.first().copied()
}

/// Returns a driver for `browser`. Left to itself, wasm-pack would take the first on PATH, or else the newest.
pub(crate) fn driver(browser: &Path) -> Result<PathBuf> {
    driver_from(browser, DRIVER_SITES, &root().join(".tools/bin"))
}

fn driver_from(browser: &Path, sites: [&str; 2], bin: &Path) -> Result<PathBuf> {
    let name = browser.display();
    let major = major_version(browser).with_context(|| {
        format!("`{name} --version` prints no version. Name Chromium or Chrome in {BROWSER_VARIABLE}")
    })?;
    let advice = format!(
        "{name} needs chromedriver {major}. Put that on PATH or into CHROMEDRIVER, or name another browser in \
         {BROWSER_VARIABLE}"
    );
    let matches = |driver: &PathBuf| !is_snap(driver) && major_version(driver) == Some(major);
    if let Some(driver) = named_by("CHROMEDRIVER")? {
        ensure!(matches(&driver), "CHROMEDRIVER does not fit: {advice}");
        return Ok(driver);
    }
    let downloaded = bin.join("chromedriver");
    let found = || find_all("chromedriver").chain([downloaded.clone()]).find(matches);
    if let Some(driver) = found() {
        return Ok(driver);
    }
    download_driver(major, sites, bin).context(advice.clone())?;
    found().context(advice)
}

fn platform() -> Result<&'static str> {
    Ok(match (OS, ARCH) {
        ("linux", "x86_64") => "linux64",
        // Since Chrome 153.
        ("linux", "aarch64") => "linux-arm64",
        ("macos", "x86_64") => "mac-x64",
        ("macos", "aarch64") => "mac-arm64",
        _ => bail!("no download is known for {OS} on {ARCH}"),
    })
}

/// The version follows the user's browser, so no checksum can be pinned.
fn download_driver(major: u32, [versions, archives]: [&str; 2], bin: &Path) -> Result<()> {
    let (platform, temporary) = (platform()?, sh().create_temp_dir()?);
    let _there = sh().push_dir(temporary.path());
    download::save(&format!("{versions}/LATEST_RELEASE_{major}"), "version")?;
    let version = sh().read_file("version")?;
    let address = format!(
        "{archives}/{}/{platform}/chromedriver-{platform}.zip",
        version.trim()
    );
    download::save(&address, "driver.zip")?;
    require(&[UNZIP])?;
    cmd!("unzip -q -j driver.zip").run()?;
    download::install(Path::new("chromedriver"), bin)
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    fn script(name: &str, line: &str) -> Result<PathBuf> {
        sh().write_file(name, format!("#!/bin/sh\n{line}\n"))?;
        cmd!("chmod +x {name}").run()?;
        Ok(sh().current_dir().join(name))
    }

    #[test]
    fn snap_is_recognised_behind_a_link_or_a_script() -> Result<()> {
        let temporary = sh().create_temp_dir()?;
        let _there = sh().push_dir(temporary.path());
        let link = temporary.path().join("chromium");
        std::os::unix::fs::symlink(script("snap", "")?, &link)?;
        assert!(is_snap(&link));
        assert!(is_snap(&script("chromium-browser", "exec /snap/bin/chromium")?));
        assert!(!is_snap(&script("google-chrome", "exec /opt/chrome")?));
        Ok(())
    }

    #[test]
    fn variable_overrides_the_installed_browsers() -> Result<()> {
        let _named = sh().push_env(BROWSER_VARIABLE, "/bin/sh");
        assert_eq!([browser()?, headless_browser()?], [Path::new("/bin/sh"); 2]);
        let _missing = sh().push_env(BROWSER_VARIABLE, "no-such-browser");
        assert!(browser().is_err());
        Ok(())
    }

    #[test]
    #[ignore = "needs curl, zip and unzip"]
    fn old_browser_gets_its_own_driver_or_an_error_that_names_it() -> Result<()> {
        let temporary = sh().create_temp_dir()?;
        let _there = sh().push_dir(temporary.path());
        let _unset = sh().push_env("CHROMEDRIVER", "");
        let browser = script("chrome", "echo Google Chrome 7.0.1.2")?;
        let old_driver = script("bin/chromedriver", "echo ChromeDriver 8.0.1.2")?;
        fs::hard_link(old_driver, temporary.path().join("old-driver"))?;
        let site = format!("file://{}", temporary.path().display());
        let driver = || driver_from(&browser, [&site, &site], &temporary.path().join("bin"));
        let error = driver().unwrap_err().to_string();
        assert!(error.contains("needs chromedriver 7."), "{error}");

        let platform = platform()?;
        script("files/chromedriver", "echo ChromeDriver 7.0.1.9")?;
        sh().write_file("LATEST_RELEASE_7", "7.0.1.9")?;
        let directory = sh().create_dir(format!("7.0.1.9/{platform}"))?;
        cmd!("zip -qr {directory}/chromedriver-{platform}.zip files").run()?;
        assert_eq!(major_version(&driver()?), Some(7));
        // macOS would kill a program that was overwritten in place.
        assert_eq!(major_version(&temporary.path().join("old-driver")), Some(8));
        Ok(())
    }
}
