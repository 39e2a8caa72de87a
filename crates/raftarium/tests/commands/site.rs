//! Tests which files `raftarium site` writes. tests/e2e/site.spec.ts opens them in a browser.

use super::{CommandOutput, command, new_directory};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// The hash of "abc", which stands for the content of an earlier version.
const HASH: &str = "sha256-ungWv48Bz+pBQUDeXa4iI7ADYaOWF3qctBD/YfIAFa0=";

#[track_caller]
fn site(directory: &Path, arguments: &str, status: i32) -> CommandOutput {
    let output = command(&format!("site {arguments}"))
        .current_dir(directory)
        .output();
    let ran = CommandOutput::from(output.unwrap());
    assert_eq!(ran.status, Some(status), "{arguments}: {}", ran.err);
    ran
}

/// Returns the checksum of everything in a directory.
fn contents(directory: &Path) -> BTreeMap<PathBuf, u32> {
    let mut found = BTreeMap::new();
    for entry in fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(contents(&path));
        }
        found.insert(path.clone(), crc32c::crc32c(&fs::read(path).unwrap_or_default()));
    }
    found
}

#[track_caller]
fn assert_refused(directory: &Path, arguments: &str, name: &str) {
    let before = contents(directory);
    let error = site(directory, arguments, 2).err;
    assert!(error.contains(name), "{error}");
    assert_eq!(contents(directory), before);
}

fn write_earlier_version(directory: &Path, names: &[&str]) {
    fs::create_dir_all(directory).unwrap();
    let mut manifest = "# The files that `raftarium site` may replace or remove.\n".to_owned();
    for name in names {
        fs::write(directory.join(name), "abc").unwrap();
        manifest += &format!("{HASH} {name}\n");
    }
    fs::write(directory.join(".raftarium-site"), manifest).unwrap();
}

#[test]
fn site_writes_page_and_element_and_restores_a_deleted_file() {
    let directory = new_directory("site-new");
    let json = site(&directory, "a/b --json", 0).json();
    let first = contents(&directory);
    for name in [
        "index.html",
        "element/index.js",
        "element/program/raftarium_bg.wasm",
    ] {
        assert!(json["files"].as_array().unwrap().contains(&name.into()), "{json}");
        fs::remove_file(directory.join("a/b").join(name)).unwrap();
    }
    site(&directory, "a/b", 0);
    assert_eq!(contents(&directory), first);
}

#[test]
fn update_replaces_or_removes_only_our_unedited_files() {
    let directory = new_directory("site-update");
    write_earlier_version(&directory, &["index.html", "old.js", "edited.js"]);
    fs::write(directory.join("edited.js"), "mine").unwrap();
    fs::write(directory.join("notes.txt"), "abc").unwrap();
    site(&directory, ".", 0);
    let read = |name| fs::read_to_string(directory.join(name)).unwrap();
    assert!(read("index.html").contains("<title>Raftarium"));
    assert!(!directory.join("old.js").exists() && !read(".raftarium-site").contains("old.js"));
    assert_eq!([read("edited.js"), read("notes.txt")], ["mine", "abc"]);
}

#[test]
fn foreign_or_edited_file_in_the_way_leaves_the_directory_unchanged() {
    for name in ["index.html", "icon.svg", "element", ".raftarium-site"] {
        let directory = new_directory("site-foreign");
        fs::write(directory.join(name), "mine").unwrap();
        assert_refused(&directory, ".", name);
        write_earlier_version(&directory, &["index.html", "old.js"]);
        fs::write(directory.join(name), "mine").unwrap();
        assert_refused(&directory, ".", name);
    }
}

#[test]
fn manifest_that_names_a_file_outside_the_directory_is_refused() {
    let directory = new_directory("site-outside");
    write_earlier_version(&directory.join("page"), &["../notes.txt"]);
    assert_refused(&directory, "page", ".raftarium-site");
}

#[cfg(unix)]
#[test]
fn site_does_not_write_through_symbolic_links() {
    for (name, target) in [("index.html", "missing"), ("element", "mine")] {
        let directory = new_directory("site-links");
        fs::create_dir(directory.join("mine")).unwrap();
        std::os::unix::fs::symlink(target, directory.join(name)).unwrap();
        assert_refused(&directory, ".", name);
    }
}

#[test]
fn single_file_replaces_only_an_unedited_one() {
    let (directory, arguments) = (new_directory("site-single"), "--single-file raft.html");
    let path = directory.join("raft.html");
    fs::write(&path, format!("abc\n<!-- raftarium site {HASH} -->\n")).unwrap();
    assert!(
        site(&directory, arguments, 0)
            .out
            .contains("does not update itself")
    );
    let html = fs::read_to_string(&path).unwrap();
    assert_eq!(
        site(&directory, &format!("{arguments} --json"), 0).json()["bytes"],
        html.len()
    );
    for other in [
        "mine".to_owned(),
        html.replace("<title>", "<title>My "),
        html + "<p>",
    ] {
        fs::write(&path, other).unwrap();
        assert_refused(&directory, arguments, "raft.html");
    }
}

#[test]
fn policy_of_the_single_file_allows_only_its_own_content() {
    let html = site(&new_directory("site-policy"), "--single-file -", 0).out;
    let (before, policy) = html.split_once("\"Content-Security-Policy\" content=\"").unwrap();
    assert!(!before.contains("<script") && !before.contains("<style"));
    let policy = policy.split('"').next().unwrap();
    for kept in [
        "default-src 'none'",
        "connect-src 'none'",
        "require-trusted-types-for 'script'",
    ] {
        assert!(policy.contains(kept), "{policy}");
    }
    assert!(
        !policy.contains("'self'") && !policy.contains("'unsafe-"),
        "{policy}"
    );
}

#[test]
fn site_needs_exactly_one_destination() {
    for arguments in ["", "page --single-file raft.html"] {
        assert_refused(&new_directory("site-usage"), arguments, "--single-file");
    }
}

#[cfg(debug_assertions)]
#[test]
fn debug_build_takes_the_page_from_the_directory_in_the_environment() {
    let directory = new_directory("site-page-files");
    let page = directory.join("page");
    let run = || {
        let mut command = command("site out --json");
        command.current_dir(&directory).env("RAFTARIUM_PAGE_FILES", &page);
        CommandOutput::from(command.output().unwrap())
    };
    let assert_error = |expected: &str| {
        let ran = run();
        assert!(ran.status == Some(2) && ran.err.contains(expected), "{}", ran.err);
    };
    assert_error("cannot read the page");
    fs::create_dir(&page).unwrap();
    assert_error("has no index.html");

    fs::write(page.join("index.html"), "just built").unwrap();
    fs::write(page.join("SHA256SUMS"), "").unwrap();
    assert_eq!(run().json()["files"], serde_json::json!(["index.html"]));
    assert_eq!(fs::read(directory.join("out/index.html")).unwrap(), b"just built");
}

#[test]
fn directory_named_like_an_html_file_is_written_with_a_hint() {
    let directory = new_directory("site-html-name");
    let ran = site(&directory, "new.html --json", 0);
    assert!(ran.err.contains("--single-file"), "{}", ran.err);
    assert_eq!(ran.json()["directory"], "new.html");
    assert!(directory.join("new.html/index.html").is_file());
    assert_eq!(site(&directory, "new.html/", 0).err, "");

    fs::write(directory.join("old.HTM"), "mine").unwrap();
    assert_refused(&directory, "old.HTM", "--single-file");
}

#[test]
fn single_file_is_recommended_for_course_platforms() {
    let directory = new_directory("site-platforms");
    for arguments in ["--help", "--single-file raft.html"] {
        let out = site(&directory, arguments, 0).out;
        assert!(
            out.contains("Moodle") && !out.contains("cannot show it in a frame"),
            "{out}"
        );
    }
}

#[test]
fn directory_and_single_file_have_the_licence_notices() {
    let directory = new_directory("site-licences");
    site(&directory, ".", 0);
    let read = |name| fs::read_to_string(directory.join(name)).expect(name);
    let notices = read("raftarium-licenses.txt");
    assert!(notices.contains("\nyew ") && notices.contains("SIL OPEN FONT LICENSE"));
    assert!(read("element/raftarium-licenses.txt").contains("\nyew "));
    assert!(site(&directory, "--single-file -", 0).out.contains(&notices));
}
