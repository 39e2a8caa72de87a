//! Installs programs in fixed versions into `.tools`: from conda-forge if micromamba is on PATH, else from their
//! makers' releases, checked against checksums.txt. If neither has a program for this machine, Cargo compiles it.

use std::env::consts::{ARCH, EXE_SUFFIX, OS};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

use super::{download, find, lock, version_at, version_in, version_of};
use crate::shell::{cmd, root, sh};

pub(crate) struct Tool {
    /// The name on crates.io.
    package: &'static str,
    programs: &'static [&'static str],
    version: &'static str,
    /// True if a later version on PATH will do.
    accepts_newer: bool,
    /// True if conda-forge has this version, under the name of the first program.
    on_conda: bool,
    /// The address of the makers' archive below github.com, with the placeholders of [`Tool::address`].
    archive: &'static str,
    /// Options for `cargo install`.
    options: &'static str,
}

const DEFAULTS: Tool = Tool {
    package: "",
    programs: &[],
    version: "",
    accepts_newer: false,
    on_conda: true,
    archive: "",
    options: "",
};

/// The version must match that of the library in web/Cargo.toml.
pub(crate) const WASM_BINDGEN: Tool = Tool {
    package: "wasm-bindgen-cli",
    programs: &["wasm-bindgen", "wasm-bindgen-test-runner"],
    version: "0.2.130",
    on_conda: false,
    archive: "wasm-bindgen/wasm-bindgen/releases/download/{version}/wasm-bindgen-{version}-{target}.tar.gz",
    // TLS is only for remote browsers. The optimised crates are those in which it spends its time.
    options: "--no-default-features --bin=wasm-bindgen --bin=wasm-bindgen-test-runner \
              --config=profile.release.package.walrus.opt-level=1 \
              --config=profile.release.package.wasmparser.opt-level=1 \
              --config=profile.release.package.wasm-encoder.opt-level=1 \
              --config=profile.release.package.wasm-bindgen-cli-support.opt-level=1",
    ..DEFAULTS
};

/// The Trunk that builds the published page.
pub(crate) const TRUNK: Tool = Tool {
    package: "trunk",
    programs: &["trunk"],
    version: "0.21.14",
    archive: "trunk-rs/trunk/releases/download/v{version}/trunk-{target}.{tar.gz or zip}",
    options: "--no-default-features",
    ..DEFAULTS
};

/// What `cargo install trunk` gives. It asks for a later rustc than ours, but does not need it.
const LATEST_TRUNK: Tool = Tool {
    version: "0.22.1",
    options: "--no-default-features --features=rustls --ignore-rust-version",
    ..TRUNK
};

pub(crate) const WASM_PACK: Tool = Tool {
    package: "wasm-pack",
    programs: &["wasm-pack"],
    version: "0.14.0",
    archive: "wasm-bindgen/wasm-pack/releases/download/v{version}/wasm-pack-v{version}-{target}.tar.gz",
    ..DEFAULTS
};

pub(crate) const TYPOS: Tool = Tool {
    package: "typos-cli",
    programs: &["typos"],
    version: "1.45.0",
    archive: "crate-ci/typos/releases/download/v{version}/typos-v{version}-{target}.{tar.gz or zip}",
    ..DEFAULTS
};

pub(crate) const CARGO_DENY: Tool = Tool {
    package: "cargo-deny",
    programs: &["cargo-deny"],
    version: "0.19.0",
    archive: "EmbarkStudios/cargo-deny/releases/download/{version}/cargo-deny-{version}-{target}.tar.gz",
    ..DEFAULTS
};

pub(crate) const CARGO_FUZZ: Tool = Tool {
    package: "cargo-fuzz",
    programs: &["cargo-fuzz"],
    version: "0.13.2",
    on_conda: false,
    archive: "rust-fuzz/cargo-fuzz/releases/download/{version}/cargo-fuzz-{version}-{target}.{tar.gz or zip}",
    ..DEFAULTS
};

/// It is written in Go, so Cargo cannot compile it.
pub(crate) const GRPCURL: Tool = Tool {
    programs: &["grpcurl"],
    version: "1.9.3",
    accepts_newer: true,
    archive: "fullstorydev/grpcurl/releases/download/v{version}/grpcurl_{version}_{os_cpu}.tar.gz",
    ..DEFAULTS
};

pub(crate) fn install(tools: &[&Tool]) -> Result<()> {
    install_from_conda(tools)?;
    tools.iter().try_for_each(|tool| {
        let _lock = lock(tool.programs[0])?;
        if tool.is_installed() {
            return Ok(());
        }
        tool.download_or_compile(&root().join(".tools"))
    })
}

fn install_from_conda(tools: &[&Tool]) -> Result<()> {
    let _lock = lock("conda")?;
    let missing = tools.iter().filter(|tool| tool.on_conda && !tool.is_installed());
    let missing: Vec<_> = missing
        .map(|tool| format!("{}={}", tool.programs[0], tool.version))
        .collect();
    if cfg!(unix) && !missing.is_empty() && find("micromamba").is_some() {
        let prefix = root().join(".tools/conda");
        let verb = if prefix.exists() { "install" } else { "create" };
        let conda = cmd!("micromamba {verb} --yes --quiet --override-channels --channel conda-forge");
        if let Err(error) = conda.arg("--prefix").arg(prefix).args(missing).run() {
            eprintln!("warning: {error}");
        }
    }
    Ok(())
}

/// Returns the path of the latest Trunk. It is not on PATH, where it would hide the other one.
pub(crate) fn latest_trunk() -> Result<PathBuf> {
    let directory = root().join(".tools/latest");
    let program = directory.join("bin/trunk");
    if version_at(&program) != version_in(LATEST_TRUNK.version) {
        LATEST_TRUNK.download_or_compile(&directory)?;
    }
    Ok(program)
}

fn checksum(address: &str) -> Option<&'static str> {
    let mut lines = include_str!("checksums.txt")
        .lines()
        .filter_map(|line| line.split_once("  "));
    let found = lines.find(|(_, archive)| address.ends_with(&format!("/download/{archive}")));
    found.map(|(sum, _)| sum)
}

impl Tool {
    fn is_installed(&self) -> bool {
        let (found, wanted) = (version_of(self.programs[0]), version_in(self.version));
        found == wanted || (self.accepts_newer && found > wanted)
    }

    /// Puts the programs into `directory/bin`.
    fn download_or_compile(&self, directory: &Path) -> Result<()> {
        let (name, version, address) = (self.programs[0], self.version, self.address(OS, ARCH));
        let Err(error) = self.download(&address, checksum(&address), &directory.join("bin")) else {
            return Ok(());
        };
        eprintln!("No prebuilt {name} ({error}). Compiling it instead, once; this takes minutes.");
        let compiled = self.compile(directory);
        compiled.with_context(|| format!("cannot install {name} {version}. Put it on PATH yourself"))
    }

    fn address(&self, os: &str, arch: &str) -> String {
        let (system, short) = match os {
            "linux" => ("unknown-linux-musl", os),
            "macos" => ("apple-darwin", "osx"),
            "windows" => ("pc-windows-msvc", os),
            _ => (os, os),
        };
        format!("https://github.com/{}", self.archive)
            .replace("{version}", self.version)
            .replace("{target}", &format!("{arch}-{system}"))
            .replace(
                "{os_cpu}",
                &format!("{short}_{}", arch.replace("aarch64", "arm64")),
            )
            .replace("{tar.gz or zip}", if os == "windows" { "zip" } else { "tar.gz" })
    }

    /// Linux, macOS and Windows all come with tar, and the tar of Windows reads zip files.
    fn download(&self, address: &str, sha256: Option<&str>, to: &Path) -> Result<()> {
        let temporary = sh().create_temp_dir()?;
        let _there = sh().push_dir(temporary.path());
        if let Some(sha256) = sha256 {
            download::save_checked(address, "archive", sha256)?;
        } else {
            eprintln!("warning: checksums.txt has no line for {address}, so only HTTPS protects it");
            download::save(address, "archive")?;
        }
        // In Git Bash, the first tar on PATH is GNU's, which cannot read a zip file.
        let tar = match sh().var_os("SystemRoot") {
            Some(windows) if cfg!(windows) => Path::new(&windows).join("System32/tar.exe"),
            _ => PathBuf::from("tar"),
        };
        cmd!("{tar} -xf archive").quiet().run()?;
        // The programs are at the top of the archive, or in a directory there.
        let directories = [vec![sh().current_dir()], sh().read_dir(".")?].concat();
        let mut files = Vec::new();
        for program in self.programs {
            let paths = directories
                .iter()
                .map(|path| path.join(format!("{program}{EXE_SUFFIX}")));
            files.extend(paths.filter(|path| path.is_file()));
        }
        ensure!(files.len() == self.programs.len(), "the archive lacks a program");
        // This fails if the program needs another C library.
        let first = &files[0];
        cmd!("{first} --version").output()?;
        // The first program comes last, because it marks the tool as installed.
        files
            .iter()
            .rev()
            .try_for_each(|file| download::install(file, to))
    }

    fn compile(&self, directory: &Path) -> Result<()> {
        let (package, version, options) = (self.package, self.version, self.options.split_whitespace());
        ensure!(!package.is_empty(), "it is not a crate");
        // An interrupted installation continues in this directory.
        let build = directory.join("build").join(package);
        let options: Vec<_> = options.collect();
        let install = |lock: Option<&str>| {
            let options = &options;
            cmd!("cargo install {package} --version {version} --force --root {directory} --target-dir {build} {options...} {lock...}")
                // Optimising would take minutes and save milliseconds.
                .env("CARGO_PROFILE_RELEASE_LTO", "off")
                .env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0")
                .env("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "8")
                .env("CARGO_PROFILE_RELEASE_BUILD_OVERRIDE_CODEGEN_UNITS", "8")
                .env("CARGO_PROFILE_RELEASE_PANIC", "abort")
                .env_remove("CARGO_BUILD_TARGET")
                .env_remove("RUSTFLAGS")
                .run()
        };
        // Newer dependencies may need a later rustc, but a lock file may name a version that is gone.
        install(Some("--locked")).or_else(|_| {
            eprintln!("That failed with the versions in its lock file. Trying again without `--locked`.");
            install(None)
        })?;
        Ok(sh().remove_path(build)?)
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn checksums_belong_to_the_pinned_versions() {
        for tool in [WASM_BINDGEN, GRPCURL, CARGO_FUZZ] {
            assert_eq!(checksum(&tool.address("linux", "x86_64")).map(str::len), Some(64));
            let older = Tool {
                version: "0.1.0",
                ..tool
            };
            assert_eq!(checksum(&older.address("linux", "x86_64")), None);
        }
    }

    #[test]
    fn archives_have_the_names_that_their_makers_give_them() {
        for (tool, os, arch, name) in [
            (TRUNK, "windows", "x86_64", "/trunk-x86_64-pc-windows-msvc.zip"),
            (
                TRUNK,
                "linux",
                "aarch64",
                "/trunk-aarch64-unknown-linux-musl.tar.gz",
            ),
            (WASM_BINDGEN, "macos", "aarch64", "-aarch64-apple-darwin.tar.gz"),
            (GRPCURL, "macos", "aarch64", "_osx_arm64.tar.gz"),
        ] {
            let address = tool.address(os, arch);
            assert!(address.ends_with(name) && !address.contains('{'), "{address}");
        }
    }

    #[test]
    #[ignore = "needs curl"]
    fn download_installs_all_programs_of_an_archive_or_none() -> Result<()> {
        let temporary = sh().create_temp_dir()?;
        let _there = sh().push_dir(temporary.path());
        let (address, bin) = (temporary.path().join("a.tar.gz"), temporary.path().join("bin"));
        for (program, script, is_usable) in [
            ("wasm-bindgen", "exit 0", false),
            ("wasm-bindgen", "exit 1", false),
            ("wasm-bindgen-test-runner", "exit 0", false),
            ("wasm-bindgen", "exit 0", true),
        ] {
            sh().write_file(format!("v1/{program}"), format!("#!/bin/sh\n{script}\n"))?;
            cmd!("chmod +x v1/{program}").run()?;
            cmd!("tar -czf a.tar.gz v1").run()?;
            let address = format!("file://{}", address.display());
            let changed = WASM_BINDGEN.download(&address, Some(&"0".repeat(64)), &bin);
            assert!(changed.unwrap_err().to_string().contains("SHA-256") && !bin.exists());
            let result = WASM_BINDGEN.download(&address, Some(&download::sha256("a.tar.gz")?), &bin);
            assert_eq!(
                (result.is_ok(), bin.exists()),
                (is_usable, is_usable),
                "{result:?}"
            );
        }
        Ok(cmd!("{bin}/wasm-bindgen-test-runner").run()?)
    }
}
