//! Builds a solution to MIT's Go lab into a program that can be checked.
//!
//! `go build -overlay` gives the lab's network our own `Call`, and adds a `main`, so nothing in the user's directory changes.

mod needed;

use crate::directory::TempDirectory;
use crate::json::printable;
use crate::nodes::{Launch, Nodes, Problem};
use crate::program::{Group, Limits, POLL_INTERVAL, Program};
use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Our files, by their paths in the lab.
const ADAPTER_FILES: [(&str, &str); 5] = [
    ("labrpc/raftarium.go", include_str!("labrpc.go")),
    ("labrpc/raftarium_fields.go", include_str!("fields.go")),
    ("labrpc/raftarium_values.go", include_str!("values.go")),
    ("raftarium_check/main.go", include_str!("main.go")),
    ("raftarium_check/snapshot.go", include_str!("snapshot.go")),
];
/// The lab's package, since 2025 and before.
const RAFT_PACKAGE_NAMES: [&str; 2] = ["raft1", "raft"];
/// The oldest Go that builds the adapter is 1.18.
const GO_MINOR_VERSION_MIN: u32 = 18;
/// Packages of the standard library, with the version of Go that has added them.
const GO_VERSION_BY_PACKAGE: [(&str, u32); 6] = [
    ("cmp", 21),
    ("log/slog", 21),
    ("maps", 21),
    ("slices", 21),
    ("math/rand/v2", 22),
    ("iter", 23),
];
const FILE_BYTES_MAX: u64 = 1 << 20;

pub struct Lab {
    program: Program,
    _directory: TempDirectory,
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
        // A canonical path on Windows begins with `\\?\`, which Go takes for another directory.
        let absolute = if cfg!(windows) {
            std::path::absolute(path)
        } else {
            path.canonicalize()
        };
        let package = find(&absolute.map_err(failed)?).ok_or_else(|| {
            Problem::Usage(format!(
                "{} has no lab: name the directory that has raft/raft.go or raft1/raft.go",
                path.display()
            ))
        })?;
        let layout = Layout::of(package).map_err(failed)?;
        let directory = TempDirectory::new().map_err(failed)?;
        write_overlay(&layout, directory.path()).map_err(failed)?;
        let binary = directory
            .path()
            .join(format!("node{}", std::env::consts::EXE_SUFFIX));
        compile(&layout, directory.path(), &binary, &limits)?;
        let mut program = Program::new(vec![binary.into()], limits);
        program.is_lab = true;
        Ok(Self {
            program,
            _directory: directory,
        })
    }
}

/// Returns the directory of the Raft package.
fn find(path: &Path) -> Option<PathBuf> {
    let within = [path.to_owned(), path.join("src")]
        .into_iter()
        .flat_map(|root| RAFT_PACKAGE_NAMES.map(|name| root.join(name)));
    let mut packages = [path.to_owned()].into_iter().chain(within);
    packages.find(|package| package.join("raft.go").is_file())
}

struct Layout {
    package: PathBuf,
    /// The directory with `labrpc` and the Raft package.
    root: PathBuf,
    /// What the solution's imports have before `labrpc`: a module's path, or in 2020 `../` or nothing.
    prefix: String,
}

impl Layout {
    fn of(package: PathBuf) -> io::Result<Self> {
        let import = |token: &str| {
            let prefix = token.strip_prefix('"')?.strip_suffix("labrpc\"")?;
            (prefix.is_empty() || prefix.ends_with('/')).then(|| prefix.to_owned())
        };
        let prefix = (sources(&package)?.iter())
            .find_map(|(_, text)| needed::tokens(text).into_iter().find_map(import));
        Ok(Self {
            root: package.parent().unwrap_or(&package).to_owned(),
            prefix: prefix.ok_or_else(|| io::Error::other("its Raft does not import labrpc"))?,
            package,
        })
    }

    fn is_module(&self) -> bool {
        !matches!(self.prefix.as_str(), "" | "../")
    }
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

fn write_overlay(layout: &Layout, directory: &Path) -> io::Result<()> {
    let Layout {
        package,
        root,
        prefix,
    } = layout;
    let name = package.file_name().unwrap_or_default().to_string_lossy();
    let fill = |source: &str| {
        source
            .replace("\"LAB/raft\"", &format!("\"LAB/{name}\""))
            .replace("\"LAB/", &format!("\"{prefix}"))
    };

    // Go compares paths as text, so these are relative to its working directory. An empty replacement deletes a file.
    let mut replace = BTreeMap::<PathBuf, PathBuf>::new();
    let tester = sources(&root.join("tester1"))?;
    // Since 2025, the tester needs a module from the internet. Before, it can stay.
    if !tester.is_empty() {
        let own = sources(package)?;
        let needed = needed::needed(&own.iter().map(|(_, text)| text.as_str()).collect::<Vec<_>>());
        let unused = own
            .iter()
            .zip(needed)
            .filter_map(|(file, is_needed)| (!is_needed).then_some(file));
        let removed = unused.chain(tester.iter().filter(|(path, _)| !path.ends_with("persister.go")));
        replace.extend(
            removed.map(|(path, _)| (path.strip_prefix(root).unwrap_or(path).to_owned(), PathBuf::new())),
        );
    }
    let network =
        read(&root.join("labrpc/labrpc.go"))?.replace("*ClientEnd) Call(", "*ClientEnd) replacedCall(");
    let mut added = vec![("labrpc/labrpc.go", network)];
    added.extend(ADAPTER_FILES.map(|(path, source)| (path, fill(source))));
    added.extend((!tester.is_empty()).then(|| ("tester1/raftarium.go", annotations(&tester))));
    for (number, (path, text)) in added.into_iter().enumerate() {
        let file = directory.join(format!("{number}.go"));
        fs::write(&file, text)?;
        replace.insert(path.into(), file);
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

fn compile(layout: &Layout, directory: &Path, binary: &Path, limits: &Limits) -> Result<(), Problem> {
    let mut go = Command::new("go");
    go.args(["build", "-buildvcs=false", "-overlay"])
        .arg(directory.join("overlay.json"));
    if layout.is_module() {
        go.arg("-mod=readonly")
            .env("GO111MODULE", "on")
            .env("GOWORK", "off");
    } else {
        // `labrpc` is found only inside GOPATH, and `../labrpc` only outside.
        let gopath = layout.root.parent().filter(|_| layout.prefix.is_empty());
        go.env("GO111MODULE", "off")
            .env("GOPATH", gopath.unwrap_or(directory));
    }
    go.arg("-o")
        .arg(binary)
        .arg("./raftarium_check")
        .current_dir(&layout.root)
        // The shell's value may lead there through a symbolic link, and so lie outside GOPATH.
        .env("PWD", &layout.root);
    let (is_built, output) = run(&mut go, directory, limits)?;
    if is_built {
        return Ok(());
    }
    let (_, version) = run(
        Command::new("go").arg("version").current_dir(directory),
        directory,
        limits,
    )?;
    let wanted = required_go_version(&layout.root, &output);
    let start = match minor_version(&version, "go1.") {
        Some(found) if found < wanted => format!(
            "the lab does not compile with Go 1.{found}, which is on the PATH. It is written for Go 1.{wanted} or \
             later: install that, unless this shows another cause. Go says:"
        ),
        _ => "the lab does not compile. Go says:".to_owned(),
    };
    Err(Problem::Start(
        output.lines().take(15).fold(start, |text, line| {
            format!("{text}\n    {}", printable(line, 200))
        }),
    ))
}

/// Returns the minor version of Go that `go.mod` or a missing package asks for.
fn required_go_version(root: &Path, errors: &str) -> u32 {
    let manifest = root
        .ancestors()
        .find_map(|module| read(&module.join("go.mod")).ok());
    let missing = GO_VERSION_BY_PACKAGE
        .iter()
        .filter(|(name, _)| errors.contains(&format!("package {name} is not in")));
    let declared = minor_version(&manifest.unwrap_or_default(), "\ngo 1.");
    missing
        .map(|(_, version)| *version)
        .chain(declared)
        .fold(GO_MINOR_VERSION_MIN, u32::max)
}

fn minor_version(text: &str, after: &str) -> Option<u32> {
    let (_, rest) = text.split_once(after)?;
    rest.split(|character: char| !character.is_ascii_digit())
        .next()?
        .parse()
        .ok()
}

/// Returns whether Go has succeeded, and its output.
fn run(go: &mut Command, directory: &Path, limits: &Limits) -> Result<(bool, String), Problem> {
    let log = directory.join("go.txt");
    let started = fs::File::create(&log)
        .and_then(|log| Group::spawn(go.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log)));
    let mut process = started.map_err(|error| match error.kind() {
        io::ErrorKind::NotFound => Problem::Start(format!(
            "--lab needs Go 1.{GO_MINOR_VERSION_MIN} or later, and `go` is not on the PATH"
        )),
        _ => Problem::Start(format!("cannot start go: {error}")),
    })?;
    let status = loop {
        limits.check()?;
        match process.0.try_wait().transpose() {
            Some(status) => break status,
            None => std::thread::sleep(POLL_INTERVAL),
        }
    };
    Ok((
        status.is_ok_and(|status| status.success()),
        read(&log).unwrap_or_default(),
    ))
}
