//! Disk faults: damaged, lost or outdated data, slow and full disks, and crashes while a node syncs a file.

use crate::cluster::{LaunchOptions, STEP_TIMEOUT};
use crate::disk;
use crate::rounds::Harness;
use rustix::process::Signal;
use std::fs;
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Maximum time to wait for a fault. Some faults need a certain number of syncs or writes, and may not happen
/// in this time.
const FAULT_TIMEOUT: Duration = Duration::from_secs(8);
/// Exit status of a node whose disk failed.
const DISK_FAILED_EXIT_STATUS: i32 = 4;

fn log_of(harness: &Harness<'_>, node: u32) -> Result<PathBuf, String> {
    disk::log_file(&harness.cluster.data(node)).ok_or_else(|| format!("node {node} has no log"))
}

#[allow(clippy::needless_pass_by_value, reason = "it is called by `map_err`")]
pub(super) fn failed(error: std::io::Error) -> String {
    format!("the fault could not be caused: {error}")
}

pub(super) fn torn_tail(harness: &mut Harness<'_>) -> Result<bool, String> {
    let victim = harness.random_member();
    harness.cluster.kill(&[victim]);
    disk::tear_tail(&log_of(harness, victim)?, &mut harness.random).map_err(failed)?;
    harness.start(victim)?;
    Ok(true)
}

pub(super) fn damage(harness: &mut Harness<'_>) -> Result<bool, String> {
    let victim = harness.random_member();
    harness.cluster.kill(&[victim]);
    let path = log_of(harness, victim)?;
    let length = disk::content_length(&path).map_err(failed)?;
    // The node must refuse the damaged log. It can do so only if enough valid writes follow the damage,
    // because damage at the end looks like an interrupted write.
    if length < 20_000 {
        harness.start(victim)?;
        return Ok(false);
    }
    let offset = harness.random.usize(..length / 2);
    disk::flip_byte(&path, offset).map_err(failed)?;
    harness.start(victim)?;
    let status = harness.cluster.wait_for_exit(victim, STEP_TIMEOUT);
    let report = harness.cluster.report(victim);
    let refused = status.is_some_and(|status| status.code().is_some_and(|code| code > 0));
    if !refused || !report.contains("damaged") {
        return Err(format!(
            "node {victim} must refuse a damaged log (byte {offset} of {length}) with a sentence, and not end with {status:?}:\n{report}"
        ));
    }
    disk::flip_byte(&path, offset).map_err(failed)?;
    harness.start(victim)?;
    Ok(true)
}

/// Starts a node whose data was replaced with an empty directory or an old copy. The other nodes must refuse it,
/// and must not count it towards a majority.
fn check_node_is_refused(harness: &mut Harness<'_>, victim: u32) -> Result<(), String> {
    harness.start(victim)?;
    let refusals = ["another disk", "old copy", "its disk was wiped"];
    let what = format!("node {victim} was not refused");
    harness.wait_until(&what, Duration::from_secs(10), |harness| {
        let report = harness.cluster.report(victim);
        refusals.iter().any(|refusal| report.contains(refusal))
    })?;
    // Kill other nodes, so that the remaining ones would need the refused node for a majority.
    let others: Vec<_> = harness
        .members
        .iter()
        .copied()
        .filter(|node| *node != victim)
        .collect();
    let majority = harness.members.len() / 2 + 1;
    let (dead, alive) = others.split_at(others.len() + 1 - majority);
    harness.cluster.kill(dead);
    // A write that was committed before the kill may be answered after it, because the node that received it
    // also waits for its own disk. That can take seconds on a busy machine. So only requests that begin after
    // the kill count.
    harness.begin_phase();
    harness.wait(1_500..2_500);
    let written = harness.written_in_phase();
    harness.cluster.kill(&[victim]);
    for node in dead {
        harness.start(*node)?;
    }
    if written > 0 {
        return Err(format!(
            "{written} writes were acknowledged while only nodes {alive:?} and the refused node {victim} ran"
        ));
    }
    Ok(())
}

pub(super) fn wipe(harness: &mut Harness<'_>) -> Result<bool, String> {
    let victim = harness.random_member();
    // Soon after its first start, a node writes the id of its disk to the cluster's log. Before that, the
    // other nodes cannot recognize a wiped disk.
    harness.wait(1_500..2_000);
    harness.cluster.kill(&[victim]);
    let (data, aside) = (
        harness.cluster.data(victim),
        harness.cluster.directory().join("aside"),
    );
    fs::rename(&data, &aside).map_err(failed)?;
    check_node_is_refused(harness, victim)?;
    fs::remove_dir_all(&data)
        .and_then(|()| fs::rename(&aside, &data))
        .map_err(failed)?;
    harness.start(victim)?;
    Ok(true)
}

/// Runs a program, such as `cp`. Returns an error if the program fails.
fn shell(program: &str, words: &[&str], paths: &[&Path]) -> Result<(), String> {
    let output = Command::new(program)
        .args(words)
        .args(paths)
        .output()
        .map_err(failed)?;
    if output.status.success() {
        return Ok(());
    }
    Err(format!(
        "{program} failed: {}",
        String::from_utf8_lossy(&output.stderr)
    ))
}

/// Counts the entries after `last` in which a node has announced the id of its disk, or its progress.
fn announcements(harness: &mut Harness<'_>, node: u32, last: u64) -> Result<usize, String> {
    let leader = harness.cluster.wait_for_leader()?;
    let log = harness.cluster.print_log(leader, last + 1).map_err(failed)?;
    let announced = format!("node {node} is at ");
    Ok(log.lines().filter(|line| line.contains(&announced)).count())
}

pub(super) fn old_copy(harness: &mut Harness<'_>) -> Result<bool, String> {
    let victim = harness.random_member();
    harness.cluster.kill(&[victim]);
    let (data, aside) = (
        harness.cluster.data(victim),
        harness.cluster.directory().join("aside"),
    );
    let copy = harness.cluster.directory().join("copy");
    shell("cp", &["-a"], &[&data, &copy])?;
    for _ in 0..harness.random.u32(1..3) {
        let leader = harness.cluster.wait_for_leader()?;
        let committed = harness.cluster.info(leader, "commit_index");
        let last = committed.and_then(|entry| entry.parse().ok()).unwrap_or(0);
        harness.start(victim)?;
        // After its start, a node reports the id of its disk in a log entry, and later its progress in
        // another one. From these entries, the other nodes recognize an old copy of its data.
        let what = format!("node {victim} did not announce its progress");
        harness.wait_until(&what, STEP_TIMEOUT, |harness| {
            harness.wait(300..500);
            announcements(harness, victim, last).is_ok_and(|count| count >= 2)
        })?;
        harness.cluster.kill(&[victim]);
    }
    fs::rename(&data, &aside)
        .and_then(|()| fs::rename(&copy, &data))
        .map_err(failed)?;
    if harness.random.bool() {
        // Restart the other nodes, too. They must still recognize the victim's old data, although they know
        // the log entries about the victim only from their disks.
        let others: Vec<_> = harness
            .members
            .iter()
            .copied()
            .filter(|node| *node != victim)
            .collect();
        harness.cluster.kill(&others);
        for node in others {
            harness.start(node)?;
        }
    }
    check_node_is_refused(harness, victim)?;
    fs::remove_dir_all(&data)
        .and_then(|()| fs::rename(&aside, &data))
        .map_err(failed)?;
    harness.start(victim)?;
    Ok(true)
}

/// Returns the contents of the trace files of a node that has ended, one for each thread. Waits until strace
/// has completed them, but at most three seconds.
fn traces(path: &Path) -> Vec<String> {
    let read = || -> Vec<String> {
        let name = format!("{}.", path.file_name().unwrap_or_default().to_string_lossy());
        let files = fs::read_dir(path.parent().unwrap_or(path))
            .into_iter()
            .flatten()
            .flatten();
        files
            .filter(|file| file.file_name().to_string_lossy().starts_with(&name))
            .filter_map(|file| fs::read_to_string(file.path()).ok())
            .collect()
    };
    let until = Instant::now() + Duration::from_secs(3);
    loop {
        let traces = read();
        if traces.iter().all(|trace| trace.ends_with("+++\n")) || Instant::now() > until {
            return traces;
        }
        sleep(Duration::from_millis(20));
    }
}

/// Overwrites part of the data that a killed node had written but not synced, as if a power failure had lost
/// it. Returns true if data was lost.
fn lose_unsynced(harness: &mut Harness<'_>, trace: &Path) -> Result<bool, String> {
    let Some((path, part)) = disk::unsynced(&traces(trace)) else {
        return Ok(false);
    };
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    if part.is_empty() || !name.starts_with("log-") || name.ends_with(".new") || !path.exists() {
        return Ok(false);
    }
    disk::lose_sectors(&path, &part, &mut harness.random).map_err(failed)?;
    Ok(true)
}

/// Returns options that start a node under strace, and the common beginning of the trace files' paths. strace
/// injects `change`, a signal or an error, into one random sync.
fn inject_at_sync(harness: &mut Harness<'_>, change: &str) -> (LaunchOptions, PathBuf) {
    // strace counts the syncs of each thread separately. The first few syncs happen while the node starts,
    // when it also syncs its data directory.
    let (call, numbers) = match harness.random.u32(..4) {
        0 => ("fsync", 1..3),
        1 => ("fdatasync", 1..5),
        _ => ("fdatasync", 5..60),
    };
    let number = harness.random.u32(numbers);
    harness.under_strace(&format!("{call}:{change}:when={number}"))
}

pub(super) fn kill_at_sync(harness: &mut Harness<'_>) -> Result<bool, String> {
    let victim = harness.random_member();
    let mut happened = false;
    for _ in 0..harness.random.u32(1..4) {
        let (launch, trace) = inject_at_sync(harness, "signal=KILL");
        harness.restart_with(victim, &launch)?;
        if let Some(status) = harness.cluster.wait_for_exit(victim, FAULT_TIMEOUT) {
            if status.signal() != Some(Signal::KILL.as_raw()) {
                return Err(format!(
                    "node {victim} has ended with {status}:\n{}",
                    harness.cluster.report(victim)
                ));
            }
            happened = true;
            lose_unsynced(harness, &trace)?;
        }
    }
    harness.restart_with(victim, &LaunchOptions::default())?;
    Ok(happened)
}

pub(super) fn power_cut(harness: &mut Harness<'_>) -> Result<bool, String> {
    let mut traces = Vec::new();
    for node in harness.members.clone() {
        // A slow disk makes it likely that the power fails during a sync.
        let (launch, trace) = harness.under_strace("fdatasync:delay_enter=40ms:when=8+");
        harness.restart_with(node, &launch)?;
        traces.push(trace);
    }
    let before = harness.written();
    let loaded = harness.wait_until("", FAULT_TIMEOUT, |harness| harness.written() > before + 30);
    harness.wait(0..500);
    let all = harness.members.clone();
    harness.cluster.kill(&all);
    let mut lost = 0;
    for trace in traces {
        lost += u32::from(lose_unsynced(harness, &trace)?);
    }
    for node in all {
        harness.start(node)?;
    }
    Ok(loaded.is_ok() && lost > 0)
}

pub(super) fn sync_error(harness: &mut Harness<'_>) -> Result<bool, String> {
    let victim = harness.random_member();
    let (launch, trace) = inject_at_sync(harness, "error=EIO");
    harness.restart_with(victim, &launch)?;
    let ended = harness.cluster.wait_for_exit(victim, FAULT_TIMEOUT);
    let report = harness.cluster.report(victim);
    if ended.is_none() {
        harness.cluster.kill(&[victim]);
    }
    let failed = traces(&trace).iter().any(|trace| trace.contains("EIO"));
    lose_unsynced(harness, &trace)?;
    harness.restart_with(victim, &LaunchOptions::default())?;
    match ended {
        None if failed => Err(format!("node {victim} continued after a failed sync:\n{report}")),
        None => Ok(false),
        // If the sync fails while the node starts, the node prints the error and ends with another exit
        // status.
        Some(status)
            if status.code() == Some(DISK_FAILED_EXIT_STATUS) || report.contains("Input/output error") =>
        {
            Ok(true)
        }
        Some(status) => Err(format!(
            "node {victim} has ended with {status} after a failed sync:\n{report}"
        )),
    }
}

pub(super) fn slow_sync(harness: &mut Harness<'_>) -> Result<bool, String> {
    let victim = harness.random_member();
    let delay = harness.random.u32(50..1_500);
    let (launch, trace) = harness.under_strace(&format!("fdatasync:delay_enter={delay}ms:when=8+"));
    harness.restart_with(victim, &launch)?;
    let before = harness.written();
    // The other nodes are a majority, so the cluster must continue to accept writes.
    harness.wait_until(
        "a slow disk stopped the cluster: no writes",
        STEP_TIMEOUT,
        |harness| harness.written() > before + 100,
    )?;
    harness.wait(500..2_000);
    harness.restart_with(victim, &LaunchOptions::default())?;
    let traces = traces(&trace);
    // The fault happened if a sync was delayed. strace writes `DELAYED` only after the delay, so a sync that
    // was still delayed when the node was killed looks interrupted.
    Ok(disk::unsynced(&traces).is_some() || traces.iter().any(|trace| trace.contains("DELAYED")))
}

pub(super) fn full_disk(harness: &mut Harness<'_>) -> Result<bool, String> {
    let victim = harness.random_member();
    harness.cluster.kill(&[victim]);
    let (data, aside) = (
        harness.cluster.data(victim),
        harness.cluster.directory().join("aside"),
    );
    fs::rename(&data, &aside)
        .and_then(|()| fs::create_dir(&data))
        .map_err(failed)?;
    shell("mount", &["-t", "tmpfs", "-o", "size=1g", "tmpfs"], &[&data])?;
    shell("cp", &["-a"], &[&aside.join("."), &data])?;
    harness.start(victim)?;
    let what = format!("node {victim} did not answer");
    harness.wait_until(&what, STEP_TIMEOUT, |harness| {
        harness.cluster.info(victim, "state").is_some()
    })?;
    // Shrink the file system while the node uses it. Try again if the node has written more in the meantime.
    harness.wait_until("the disk did not shrink", STEP_TIMEOUT, |harness| {
        let files = fs::read_dir(&data).into_iter().flatten().flatten();
        let used: u64 = files.filter_map(|file| Some(file.metadata().ok()?.len())).sum();
        let size = format!("remount,size={}", used + harness.random.u64(200_000..3_000_000));
        shell("mount", &["-o", &size], &[&data]).is_ok()
    })?;
    let value = "x".repeat(100_000);
    let mut ended = None;
    for number in 0..300 {
        let other = harness.random_member();
        let _ = harness.cluster.ask_within(
            other,
            &format!("SET filler-{} {value}", number % 4),
            Duration::from_secs(2),
        );
        ended = harness.cluster.ended(victim);
        if ended.is_some() {
            break;
        }
    }
    let report = harness.cluster.report(victim);
    // The node may start on the full disk, or refuse to start, but it must not panic.
    harness.restart_with(victim, &LaunchOptions::default())?;
    harness.wait(300..1_000);
    let again = harness.cluster.report(victim);
    harness.cluster.kill(&[victim]);
    fs::remove_dir_all(&aside)
        .and_then(|()| fs::create_dir(&aside))
        .map_err(failed)?;
    shell("cp", &["-a"], &[&data.join("."), &aside])?;
    shell("umount", &[], &[&data])?;
    fs::remove_dir(&data)
        .and_then(|()| fs::rename(&aside, &data))
        .map_err(failed)?;
    if again.contains("panicked") {
        return Err(format!(
            "node {victim} panicked when it started on a full disk:\n{again}"
        ));
    }
    harness.start(victim)?;
    match ended {
        None => Ok(false),
        Some(status) if status.code() == Some(DISK_FAILED_EXIT_STATUS) => Ok(true),
        Some(status) => Err(format!(
            "node {victim} has ended with {status} when its disk was full:\n{report}"
        )),
    }
}
