//! Tests the output location of commands: `--out`, `--keep`, and the temporary directory.
#![cfg(unix)]

use super::{CommandOutput, broken, command, new_directory, raftarium, with_full_disk, write_recording};
use raft_sim::Recording;
use std::fs;
use std::os::unix::fs::{FileTypeExt, MetadataExt, PermissionsExt, symlink};
use std::path::Path;

const SHORT_SIMULATION: &str = "simulate --count 2 --time 1s --shard 0/1";

/// Returns a short example of every command that writes a file.
fn commands(recording: &Path, result: &Path) -> [String; 7] {
    let (recording, result) = (recording.display(), result.display());
    [
        SHORT_SIMULATION.to_owned(),
        format!("merge {result}"),
        "search rollback".to_owned(),
        format!("shrink {recording} --budget-events 100k"),
        "exhaust --instant-disks --crashes 0 --shortest --mutant vote_checks_log".to_owned(),
        "measure --seeds 0..1 --time 1s --as csv".to_owned(),
        format!("export {recording} --as json"),
    ]
}

fn all(name: &str) -> [String; 7] {
    let result = new_directory(&format!("{name}-result")).join("result.json");
    raftarium(&format!("{SHORT_SIMULATION} --out {}", result.display()));
    commands(&write_recording(&format!("{name}-run"), &broken()), &result)
}

#[test]
fn output_file_keeps_its_links_and_permissions() {
    let directory = new_directory("kept");
    let (file, link, other) = (
        directory.join("file"),
        directory.join("link"),
        directory.join("other"),
    );
    for arguments in all("kept") {
        let _ = fs::remove_file(&link);
        fs::write(&file, "old").expect("written");
        fs::set_permissions(&file, fs::Permissions::from_mode(0o600)).expect("set");
        symlink("file", &link).expect("linked");
        let ran = raftarium(&format!("{arguments} --out {}", link.display()));
        assert!(
            ran.status < Some(2) || arguments.contains("merge"),
            "{arguments}: {}",
            ran.err
        );
        assert!(
            fs::symlink_metadata(&link).expect("there").is_symlink(),
            "{arguments}"
        );
        let mode = fs::metadata(&file).expect("there").mode();
        assert_eq!(mode & 0o777, 0o600, "{arguments}");
        assert!(fs::read_to_string(&file).expect("text").len() > 10, "{arguments}");

        // After the command, both hard links still refer to the same file.
        fs::hard_link(&file, &other).expect("linked");
        fs::write(&file, "old").expect("written");
        raftarium(&format!("{arguments} --out {}", file.display()));
        assert!(
            fs::read_to_string(&other).expect("text").len() > 10,
            "{arguments}"
        );
        fs::remove_file(&other).expect("removed");

        // The command can write through a link whose target does not exist.
        fs::remove_file(&file).expect("removed");
        raftarium(&format!("{arguments} --out {}", link.display()));
        assert!(
            fs::symlink_metadata(&link).expect("there").is_symlink(),
            "{arguments}"
        );
        assert!(file.is_file(), "{arguments}");
    }
    let left: Vec<_> = fs::read_dir(&directory).expect("a directory").flatten().collect();
    assert_eq!(left.len(), 2, "{left:?}");
}

#[test]
fn named_pipe_receives_the_result_and_stays_a_pipe() {
    let pipe = new_directory("pipe").join("pipe");
    let made = std::process::Command::new("mkfifo").arg(&pipe).status();
    assert!(made.is_ok_and(|status| status.success()));
    let reader = std::thread::spawn({
        let pipe = pipe.clone();
        move || fs::read_to_string(pipe)
    });
    let ran = raftarium(&format!("{SHORT_SIMULATION} --out {}", pipe.display()));
    assert_eq!(ran.status, Some(0), "{}", ran.err);
    assert!(fs::metadata(&pipe).expect("there").file_type().is_fifo());
    let text = reader.join().expect("read").expect("text");
    assert!(text.contains("\"seeds\""), "{text}");
}

/// These commands would run for days if they did not check the path first.
#[test]
fn invalid_output_path_is_refused_before_the_run() {
    let directory = new_directory("impossible");
    fs::write(directory.join("file"), "").expect("written");
    let long = "--seeds 0..1000000000";
    for arguments in [
        format!("simulate {long}"),
        format!("search liveness {long}"),
        format!("measure {long} --as csv"),
        "exhaust --terms 9 --commands 9 --crashes 9".to_owned(),
    ] {
        for (out, expected_error) in [
            ("nowhere/x.json", "there is no directory"),
            ("file/x.json", "cannot write"),
            ("", "it is a directory"),
        ] {
            let out = directory.join(out);
            let ran = raftarium(&format!("{arguments} --out {}", out.display()));
            assert_eq!(ran.status, Some(2), "{arguments}: {}", ran.err);
            assert!(ran.err.contains(expected_error), "{arguments}: {}", ran.err);
            assert!(
                ran.err.contains(&out.display().to_string()),
                "{arguments}: {}",
                ran.err
            );
        }
    }
    for arguments in [
        format!("simulate {long}"),
        "mutants --budget-events 1G".to_owned(),
    ] {
        let ran = raftarium(&format!(
            "{arguments} --keep {}",
            directory.join("file/runs").display()
        ));
        assert_eq!(ran.status, Some(2), "{arguments}");
        assert!(ran.err.contains("is not a directory"), "{arguments}: {}", ran.err);
    }
}

#[test]
fn result_is_printed_even_if_its_file_cannot_be_written() {
    let out = new_directory("unwritten").join("out.json");
    for arguments in all("unwritten") {
        if arguments.starts_with("export") {
            continue;
        }
        let arguments = format!("{arguments} --out {}", out.display());
        fs::write(&out, "old").expect("written");
        let ran: CommandOutput = with_full_disk(&arguments).output().expect("it starts").into();
        assert!(ran.err.contains("cannot write"), "{arguments}: {}", ran.err);
        assert!(ran.out.lines().count() > 2, "{arguments}: {}", ran.out);
        let status = if arguments.starts_with("exhaust") { 1 } else { 2 };
        assert_eq!(ran.status, Some(status), "{arguments}: {}", ran.err);
        assert_eq!(fs::read_to_string(&out).expect("text"), "old", "{arguments}");
        let json: CommandOutput = with_full_disk(&format!("{arguments} --json"))
            .output()
            .expect("it starts")
            .into();
        let error = json.json()["error"].to_string();
        assert!(error.contains("cannot write"), "{arguments}: {}", json.out);
    }
}

/// The temporary directory may be full or belong to another user.
#[test]
fn violation_is_reported_even_if_its_run_cannot_be_saved() {
    let taken = new_directory("taken").join("file");
    fs::write(&taken, "").expect("written");
    for (arguments, status) in [
        ("simulate --seeds 0..9 --mutant vote_checks_log", 1),
        ("search rollback", 0),
    ] {
        let ran: CommandOutput = command(arguments)
            .env("TMPDIR", &taken)
            .output()
            .expect("it starts")
            .into();
        assert_eq!(ran.status, Some(status), "{arguments}: {}", ran.err);
        for word in ["where ", "cannot write", "link "] {
            assert!(ran.out.contains(word), "{arguments}: {word}: {}", ran.out);
        }
    }
}

#[test]
fn temporary_files_of_different_users_and_searches_do_not_collide() {
    let directory = new_directory("users");
    fs::set_permissions(&directory, fs::Permissions::from_mode(0o1777)).expect("set");
    let file = |arguments: &str| {
        let ran = command(arguments)
            .env("TMPDIR", &directory)
            .output()
            .expect("it starts");
        let json = CommandOutput::from(ran).json();
        json["file"].as_str().expect("a file").to_owned()
    };
    let one = file("search rollback --json");
    let other = file("search rollback --json --mutant vote_checks_log --nodes 5");
    assert_ne!(one, other);
    // The directory's name contains the user's id, and only this user can read it.
    let own = fs::metadata(Path::new(&one).parent().expect("a directory")).expect("there");
    assert_eq!(own.mode() & 0o777, 0o700);
    assert!(one.contains(&format!("raftarium-{}/", own.uid())), "{one}");
}

#[test]
fn report_goes_to_standard_error_if_result_goes_to_standard_output() {
    let directory = new_directory("dash");
    symlink("/proc/self/fd/1", directory.join("stdout")).expect("linked");
    let outs = if cfg!(target_os = "linux") {
        &["-", "stdout"][..]
    } else {
        &["-"]
    };
    for arguments in all("dash") {
        for out in outs {
            let arguments = format!("{arguments} --out {out}");
            let ran = command(&arguments).current_dir(&directory).output();
            let ran = CommandOutput::from(ran.expect("it starts"));
            if arguments.starts_with("measure") {
                assert!(
                    ran.out.starts_with("figure,unit,value"),
                    "{arguments}: {}",
                    ran.out
                );
            } else {
                ran.json();
            }
            if !arguments.starts_with("export") {
                assert!(ran.err.lines().count() > 1, "{arguments}: {}", ran.err);
            }
            let both = command(&format!("{arguments} --json"))
                .current_dir(&directory)
                .output();
            let both = CommandOutput::from(both.expect("it starts"));
            assert_eq!(both.status, Some(2), "{arguments}");
            assert!(
                both.json()["error"].to_string().contains("--out FILE"),
                "{}",
                both.out
            );
        }
    }
    assert!(!directory.join("-").exists());
    let run = command("search rollback --out -")
        .current_dir(&directory)
        .output();
    let run = CommandOutput::from(run.expect("it starts"));
    assert!(
        Recording::from_json(&run.out)
            .expect("a recording")
            .replay()
            .is_ok()
    );
    assert!(!run.err.contains("replay -"), "{}", run.err);
}
