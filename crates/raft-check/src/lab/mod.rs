//! Builds a solution to MIT's Go lab into a program that can be checked.
//!
//! `go build -overlay` gives the lab's network our own `Call`, and adds a `main`, so nothing in the user's directory changes.

use crate::json::printable;
use crate::nodes::{Launch, Nodes, Problem};
use crate::program::{CHECK_EVERY, Group, Limits, Program};
use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use tempfile::TempDir;

/// Our files, by their places in the lab.
const ADAPTER: [(&str, &str); 4] = [
    ("labrpc/raftarium.go", include_str!("labrpc.go")),
    ("labrpc/raftarium_fields.go", include_str!("fields.go")),
    ("raftarium_check/main.go", include_str!("main.go")),
    ("raftarium_check/snapshot.go", include_str!("snapshot.go")),
];
/// The lab's package, since 2025 and before.
const PACKAGES: [&str; 2] = ["raft1", "raft"];
/// The files of the lab's tester in that package contain one of these.
const TESTER_MARKS: [&str; 3] = ["\"testing\"", "rfsrv struct", "*Test)"];
const FILE_BYTES_MAX: u64 = 1 << 20;

pub struct Lab {
    program: Program,
    _directory: TempDir,
}

impl Launch for Lab {
    fn nodes(&self) -> Box<dyn Nodes + '_> {
        self.program.nodes()
    }
}

impl Lab {
    /// `path` is the lab's directory, its `src`, or the package with `raft.go`.
    ///
    /// # Errors
    /// There is no lab, Go is missing, or the code does not compile.
    pub fn build(path: &Path, limits: Limits) -> Result<Self, Problem> {
        let failed = |error: io::Error| {
            Problem::Start(format!("cannot prepare the lab in {}: {error}", path.display()))
        };
        let (module, package) = find(&path.canonicalize().map_err(failed)?).ok_or_else(|| {
            Problem::Usage(format!(
                "{} has no lab: name the directory with go.mod, which has raft/raft.go or raft1/raft.go",
                path.display()
            ))
        })?;
        let directory = TempDir::with_prefix("raftarium-lab-").map_err(failed)?;
        write_overlay(&module, &package, directory.path()).map_err(failed)?;
        let binary = directory.path().join("node");
        compile(
            package.parent().unwrap_or(&module),
            directory.path(),
            &binary,
            &limits,
        )?;
        let mut program = Program::new(vec![binary.into()], limits);
        program.is_lab = true;
        // Some solutions write log files.
        program.directory = Some(directory.path().to_owned());
        Ok(Self {
            program,
            _directory: directory,
        })
    }
}

/// Returns the directory with `go.mod`, and that of the Raft package.
fn find(path: &Path) -> Option<(PathBuf, PathBuf)> {
    let within = [path.to_owned(), path.join("src")]
        .into_iter()
        .flat_map(|module| PACKAGES.map(|name| module.join(name)));
    let mut packages = [path.to_owned()]
        .into_iter()
        .chain(within)
        .filter(|package| package.join("raft.go").is_file());
    let package = packages.next()?;
    let module = package
        .ancestors()
        .skip(1)
        .take(2)
        .find(|module| module.join("go.mod").is_file())?;
    Some((module.to_owned(), package))
}

fn read(path: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    fs::File::open(path)?
        .take(FILE_BYTES_MAX)
        .read_to_end(&mut bytes)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Returns the Go files of a directory, without tests.
fn sources(directory: &Path) -> io::Result<Vec<(PathBuf, String)>> {
    let paths = fs::read_dir(directory)
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.path());
    let is_source = |path: &PathBuf| {
        path.extension().is_some_and(|end| end == "go") && !path.to_string_lossy().ends_with("_test.go")
    };
    paths
        .filter(is_source)
        .map(|path| Ok((path.clone(), read(&path)?)))
        .collect()
}

fn write_overlay(module: &Path, package: &Path, directory: &Path) -> io::Result<()> {
    let manifest = read(&module.join("go.mod"))?;
    let name = manifest
        .lines()
        .find_map(|line| line.trim_start_matches('\u{feff}').trim().strip_prefix("module "));
    let name = name
        .ok_or_else(|| io::Error::other("go.mod names no module"))?
        .trim()
        .trim_matches('"');
    // The lab may be a part of a larger module.
    let root = package.parent().unwrap_or(module);
    let import = |path: &Path| {
        let parts = path
            .strip_prefix(module)
            .unwrap_or(path)
            .iter()
            .map(|part| part.to_string_lossy());
        parts.fold(name.to_owned(), |import, part| format!("{import}/{part}"))
    };
    let fill = |source: &str| {
        source
            .replace("\"LAB/raft\"", &format!("{:?}", import(package)))
            .replace("\"LAB/", &format!("\"{}/", import(root)))
    };

    // An empty replacement deletes a file.
    let mut replace = BTreeMap::<PathBuf, PathBuf>::new();
    let tester = sources(&root.join("tester1"))?;
    let is_tester = |(_, text): &(PathBuf, String)| {
        TESTER_MARKS.iter().any(|mark| text.contains(mark)) && !text.contains("func Make(")
    };
    let removed = (sources(package)?.into_iter().filter(is_tester)).chain(
        tester
            .iter()
            .filter(|(path, _)| !path.ends_with("persister.go"))
            .cloned(),
    );
    // Since 2025, the tester needs a module from the internet. Before, it can stay: solutions may use its helpers.
    replace.extend(
        removed
            .filter(|_| !tester.is_empty())
            .map(|(path, _)| (path, PathBuf::new())),
    );
    let network =
        read(&root.join("labrpc/labrpc.go"))?.replace("*ClientEnd) Call(", "*ClientEnd) replacedCall(");
    let mut added = vec![("labrpc/labrpc.go", network)];
    added.extend(ADAPTER.map(|(path, source)| (path, fill(source))));
    added.extend((!tester.is_empty()).then(|| ("tester1/raftarium.go", annotations(&tester))));
    for (number, (path, text)) in added.into_iter().enumerate() {
        let file = directory.join(format!("{number}.go"));
        fs::write(&file, text)?;
        replace.insert(root.join(path), file);
    }
    let overlay = serde_json::to_vec(&BTreeMap::from([("Replace", replace)]))?;
    fs::write(directory.join("overlay.json"), overlay)
}

/// Returns empty versions of the tester's functions that annotate its timeline. Solutions may call them.
fn annotations(tester: &[(PathBuf, String)]) -> String {
    let lines = tester.iter().flat_map(|(_, text)| text.lines());
    let names = lines.filter_map(|line| line.strip_prefix("func Annotate")?.split('(').next());
    let start = "package tester\n\nfunc GetAnnotateTimestamp() int64 { return 0 }\n".to_owned();
    names.fold(start, |source, name| {
        format!("{source}func Annotate{name}(...interface{{}}) {{}}\n")
    })
}

fn compile(root: &Path, directory: &Path, binary: &Path, limits: &Limits) -> Result<(), Problem> {
    let log = directory.join("build.txt");
    let mut go = Command::new("go");
    go.args(["build", "-buildvcs=false", "-mod=readonly", "-overlay"])
        .arg(directory.join("overlay.json"));
    go.arg("-o")
        .arg(binary)
        .arg("./raftarium_check")
        .current_dir(root)
        .env("GOWORK", "off");
    let started = fs::File::create(&log)
        .and_then(|log| Group::spawn(go.stdin(Stdio::null()).stdout(Stdio::null()).stderr(log)));
    let mut build = started.map_err(|error| match error.kind() {
        io::ErrorKind::NotFound => {
            Problem::Start("--lab needs Go 1.18 or later, and `go` is not on the PATH".to_owned())
        }
        _ => Problem::Start(format!("cannot start go: {error}")),
    })?;
    let status = loop {
        limits.check()?;
        match build.0.try_wait().transpose() {
            Some(status) => break status,
            None => std::thread::sleep(CHECK_EVERY),
        }
    };
    if status.is_ok_and(|status| status.success()) {
        return Ok(());
    }
    let output = read(&log).unwrap_or_default();
    let start = "the lab does not compile. Go says:".to_owned();
    Err(Problem::Start(
        output.lines().take(15).fold(start, |text, line| {
            format!("{text}\n    {}", printable(line, 200))
        }),
    ))
}
