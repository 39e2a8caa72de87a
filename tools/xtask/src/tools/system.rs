//! Finds programs that belong to the system, such as browsers. On Debian, installs missing ones with apt-get.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

pub(crate) use super::chrome::{browser, driver, headless_browser};
use super::{find, lock, npm_packages, pinned};
use crate::shell::{cmd, root, sh};

/// Makes sure that these programs exist. Each comes with the name of its package in Debian.
pub(crate) fn programs(needed: &[(&str, &str)]) -> Result<()> {
    let missing = needed.iter().filter(|(program, _)| find(program).is_none());
    apt(&missing.map(|(_, package)| *package).collect::<Vec<_>>())
}

/// Installs Debian packages, as root or through a `sudo` that does not ask for a password.
pub(super) fn apt(packages: &[&str]) -> Result<()> {
    let install = || {
        ensure!(find("apt-get").is_some(), "this system has no apt-get");
        let is_root = cmd!("id -u").read()? == "0";
        let sudo: &[&str] = if is_root { &[] } else { &["sudo", "-n"] };
        let words = [sudo, &["env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "-qq"]].concat();
        let (program, words) = (words[0], &words[1..]);
        println!("Installing with apt-get: {}", packages.join(" "));
        cmd!("{program} {words...} update").read()?;
        cmd!("{program} {words...} install --yes --no-install-recommends {packages...}").read()?;
        Ok(())
    };
    // Even with nothing to install: a program that another process is installing may be there, but not yet usable.
    let _lock = lock("apt")?;
    if packages.is_empty() {
        return Ok(());
    }
    install().with_context(|| format!("install what Debian calls {}", packages.join(", ")))
}

pub(crate) fn firefox() -> Result<PathBuf> {
    let found = || find("firefox-esr").or_else(|| find("firefox"));
    if found().is_none() {
        apt(&["firefox-esr"])?;
    }
    found().context("Firefox is not on PATH")
}

/// Returns WebKitGTK's MiniBrowser and its driver. Also installs a virtual screen.
pub(crate) fn webkit() -> Result<(PathBuf, PathBuf)> {
    programs(&[
        ("WebKitWebDriver", "webkit2gtk-driver"),
        ("xvfb-run", "xvfb"),
        ("xauth", "xauth"),
    ])?;
    let browsers = cmd!("find /usr/lib -maxdepth 3 -name MiniBrowser")
        .ignore_status()
        .read()?;
    let browser = browsers.lines().next().map(PathBuf::from);
    browser
        .zip(find("WebKitWebDriver"))
        .context("MiniBrowser must be below /usr/lib, and WebKitWebDriver on PATH")
}

/// Installs protoc, which compiles etcd's client in tools/node-bench.
pub(crate) fn protoc() -> Result<()> {
    // Debian has the standard `.proto` files in a separate package.
    let lacks_includes = |protoc: PathBuf| {
        protoc.starts_with("/usr/bin") && !Path::new("/usr/include/google/protobuf/descriptor.proto").exists()
    };
    if find("protoc").is_none_or(lacks_includes) {
        apt(&["protobuf-compiler", "libprotobuf-dev"])?;
    }
    Ok(())
}

/// Installs the programs that the tests of `raftarium` use as clients. Returns a Python that has those for Redis and ZeroMQ.
pub(crate) fn clients() -> Result<PathBuf> {
    programs(&[
        ("go", "golang-go"),
        ("python3", "python3"),
        ("curl", "curl"),
        ("ps", "procps"),
        ("redis-server", "redis-server"),
        ("redis-cli", "redis-tools"),
    ])?;
    pinned::install(&[&pinned::GRPCURL])?;
    npm_packages()?;
    let _lock = lock("python")?;
    let environment = root().join(".tools/python");
    let python = environment.join("bin/python");
    if cmd!("{python} -c 'import redis, zmq'").output().is_err() {
        if cmd!("python3 -c 'import ensurepip'").output().is_err() {
            apt(&["python3-venv"])?;
        }
        cmd!("python3 -m venv --clear {environment}").run()?;
        cmd!("{python} -m pip install --quiet --disable-pip-version-check redis==8.2.1 pyzmq==27.3.0")
            .run()?;
    }
    Ok(python)
}

/// Installs what `torture` needs for its faults of disks, networks and clocks.
pub(crate) fn fault_tools() -> Result<()> {
    programs(&[("strace", "strace"), ("ip", "iproute2")])?;
    if !sh().path_exists(format!("/usr/lib/{}-linux-gnu/faketime", std::env::consts::ARCH)) {
        apt(&["libfaketime"])?;
    }
    Ok(())
}
