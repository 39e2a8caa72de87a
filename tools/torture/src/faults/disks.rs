//! Disk faults: damaged, lost or outdated data, slow and full disks, and crashes while a node syncs a file.

use crate::cluster::{LIMIT, Launch};
use crate::disk;
use crate::rounds::Rounds;
use rustix::process::Signal;
use std::fs;
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Maximum time to wait for a fault. Some faults need a certain number of syncs or writes, and may not happen
/// in this time.
const HAPPENS: Duration = Duration::from_secs(8);
/// Exit status of a node whose disk failed.
const DISK_FAILED: i32 = 4;

fn log_of(scene: &Rounds<'_>, node: u32) -> Result<PathBuf, String> {
    disk::log_file(&scene.cluster.data(node)).ok_or_else(|| format!("node {node} has no log"))
}

#[allow(clippy::needless_pass_by_value, reason = "it is called by `map_err`")]
pub(super) fn failed(error: std::io::Error) -> String {
    format!("the fault could not be caused: {error}")
}

pub(super) fn torn_tail(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let victim = scene.a_member();
    scene.cluster.kill(&[victim]);
    disk::tear(&log_of(scene, victim)?, &mut scene.random).map_err(failed)?;
    scene.start(victim)?;
    Ok(true)
}

pub(super) fn damage(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let victim = scene.a_member();
    scene.cluster.kill(&[victim]);
    let path = log_of(scene, victim)?;
    let length = disk::content_length(&path).map_err(failed)?;
    // The node must refuse the damaged log. It can do so only if enough valid writes follow the damage,
    // because damage at the end looks like an interrupted write.
    if length < 20_000 {
        scene.start(victim)?;
        return Ok(false);
    }
    let offset = scene.random.usize(..length / 2);
    disk::flip(&path, offset).map_err(failed)?;
    scene.start(victim)?;
    let status = scene.cluster.wait_for_end(victim, LIMIT);
    let report = scene.cluster.report(victim);
    let refused = status.is_some_and(|status| status.code().is_some_and(|code| code > 0));
    if !refused || !report.contains("damaged") {
        return Err(format!(
            "node {victim} must refuse a damaged log (byte {offset} of {length}) with a sentence, and not end with {status:?}:\n{report}"
        ));
    }
    disk::flip(&path, offset).map_err(failed)?;
    scene.start(victim)?;
    Ok(true)
}

/// Starts a node whose data was replaced with an empty directory or an old copy. The other nodes must refuse it,
/// and must not count it towards a majority.
fn refuse(scene: &mut Rounds<'_>, victim: u32) -> Result<(), String> {
    scene.start(victim)?;
    let refusals = ["another disk", "old copy", "its disk was wiped"];
    let what = format!("node {victim} was not refused");
    scene.wait_until(&what, Duration::from_secs(10), |scene| {
        let report = scene.cluster.report(victim);
        refusals.iter().any(|refusal| report.contains(refusal))
    })?;
    // Kill other nodes, so that the remaining ones would need the refused node for a majority.
    let others: Vec<_> = scene
        .members
        .iter()
        .copied()
        .filter(|node| *node != victim)
        .collect();
    let majority = scene.members.len() / 2 + 1;
    let (dead, alive) = others.split_at(others.len() + 1 - majority);
    scene.cluster.kill(dead);
    // A write that was committed before the kill may be answered after it, because the node that received it
    // also waits for its own disk. That can take seconds on a busy machine. So only requests that begin after
    // the kill count.
    scene.begin_phase();
    scene.wait(1_500..2_500);
    let written = scene.written_in_phase();
    scene.cluster.kill(&[victim]);
    for node in dead {
        scene.start(*node)?;
    }
    if written > 0 {
        return Err(format!(
            "{written} writes were acknowledged while only nodes {alive:?} and the refused node {victim} ran"
        ));
    }
    Ok(())
}

pub(super) fn wipe(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let victim = scene.a_member();
    // Soon after its first start, a node writes the id of its disk to the cluster's log. Before that, the
    // other nodes cannot recognize a wiped disk.
    scene.wait(1_500..2_000);
    scene.cluster.kill(&[victim]);
    let (data, aside) = (
        scene.cluster.data(victim),
        scene.cluster.directory().join("aside"),
    );
    fs::rename(&data, &aside).map_err(failed)?;
    refuse(scene, victim)?;
    fs::remove_dir_all(&data)
        .and_then(|()| fs::rename(&aside, &data))
        .map_err(failed)?;
    scene.start(victim)?;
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
fn announcements(scene: &mut Rounds<'_>, node: u32, last: u64) -> Result<usize, String> {
    let leader = scene.cluster.wait_for_leader()?;
    let log = scene.cluster.print_log(leader, last + 1).map_err(failed)?;
    let announced = format!("node {node} is at ");
    Ok(log.lines().filter(|line| line.contains(&announced)).count())
}

pub(super) fn old_copy(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let victim = scene.a_member();
    scene.cluster.kill(&[victim]);
    let (data, aside) = (
        scene.cluster.data(victim),
        scene.cluster.directory().join("aside"),
    );
    let copy = scene.cluster.directory().join("copy");
    shell("cp", &["-a"], &[&data, &copy])?;
    for _ in 0..scene.random.u32(1..3) {
        let leader = scene.cluster.wait_for_leader()?;
        let committed = scene.cluster.info(leader, "commit_index");
        let last = committed.and_then(|entry| entry.parse().ok()).unwrap_or(0);
        scene.start(victim)?;
        // After its start, a node reports the id of its disk in a log entry, and later its progress in
        // another one. From these entries, the other nodes recognize an old copy of its data.
        let what = format!("node {victim} did not announce its progress");
        scene.wait_until(&what, LIMIT, |scene| {
            scene.wait(300..500);
            announcements(scene, victim, last).is_ok_and(|count| count >= 2)
        })?;
        scene.cluster.kill(&[victim]);
    }
    fs::rename(&data, &aside)
        .and_then(|()| fs::rename(&copy, &data))
        .map_err(failed)?;
    if scene.random.bool() {
        // Restart the other nodes, too. They must still recognize the victim's old data, although they know
        // the log entries about the victim only from their disks.
        let others: Vec<_> = scene
            .members
            .iter()
            .copied()
            .filter(|node| *node != victim)
            .collect();
        scene.cluster.kill(&others);
        for node in others {
            scene.start(node)?;
        }
    }
    refuse(scene, victim)?;
    fs::remove_dir_all(&data)
        .and_then(|()| fs::rename(&aside, &data))
        .map_err(failed)?;
    scene.start(victim)?;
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
fn lose_unsynced(scene: &mut Rounds<'_>, trace: &Path) -> Result<bool, String> {
    let Some((path, part)) = disk::unsynced(&traces(trace)) else {
        return Ok(false);
    };
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    if part.is_empty() || !name.starts_with("log-") || name.ends_with(".new") || !path.exists() {
        return Ok(false);
    }
    disk::lose(&path, &part, &mut scene.random).map_err(failed)?;
    Ok(true)
}

/// Returns options that start a node under strace, and the common beginning of the trace files' paths. strace
/// injects `change`, a signal or an error, into one random sync.
fn at_a_sync(scene: &mut Rounds<'_>, change: &str) -> (Launch, PathBuf) {
    // strace counts the syncs of each thread separately. The first few syncs happen while the node starts,
    // when it also syncs its data directory.
    let (call, numbers) = match scene.random.u32(..4) {
        0 => ("fsync", 1..3),
        1 => ("fdatasync", 1..5),
        _ => ("fdatasync", 5..60),
    };
    let number = scene.random.u32(numbers);
    scene.through_strace(&format!("{call}:{change}:when={number}"))
}

pub(super) fn kill_at_sync(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let victim = scene.a_member();
    let mut happened = false;
    for _ in 0..scene.random.u32(1..4) {
        let (launch, trace) = at_a_sync(scene, "signal=KILL");
        scene.restart_with(victim, &launch)?;
        if let Some(status) = scene.cluster.wait_for_end(victim, HAPPENS) {
            if status.signal() != Some(Signal::KILL.as_raw()) {
                return Err(format!(
                    "node {victim} has ended with {status}:\n{}",
                    scene.cluster.report(victim)
                ));
            }
            happened = true;
            lose_unsynced(scene, &trace)?;
        }
    }
    scene.restart_with(victim, &Launch::default())?;
    Ok(happened)
}

pub(super) fn power_cut(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let mut traces = Vec::new();
    for node in scene.members.clone() {
        // A slow disk makes it likely that the power fails during a sync.
        let (launch, trace) = scene.through_strace("fdatasync:delay_enter=40ms:when=8+");
        scene.restart_with(node, &launch)?;
        traces.push(trace);
    }
    let before = scene.written();
    let loaded = scene.wait_until("", HAPPENS, |scene| scene.written() > before + 30);
    scene.wait(0..500);
    let all = scene.members.clone();
    scene.cluster.kill(&all);
    let mut lost = 0;
    for trace in traces {
        lost += u32::from(lose_unsynced(scene, &trace)?);
    }
    for node in all {
        scene.start(node)?;
    }
    Ok(loaded.is_ok() && lost > 0)
}

pub(super) fn sync_error(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let victim = scene.a_member();
    let (launch, trace) = at_a_sync(scene, "error=EIO");
    scene.restart_with(victim, &launch)?;
    let ended = scene.cluster.wait_for_end(victim, HAPPENS);
    let report = scene.cluster.report(victim);
    if ended.is_none() {
        scene.cluster.kill(&[victim]);
    }
    let failed = traces(&trace).iter().any(|trace| trace.contains("EIO"));
    lose_unsynced(scene, &trace)?;
    scene.restart_with(victim, &Launch::default())?;
    match ended {
        None if failed => Err(format!("node {victim} continued after a failed sync:\n{report}")),
        None => Ok(false),
        // If the sync fails while the node starts, the node prints the error and ends with another exit
        // status.
        Some(status) if status.code() == Some(DISK_FAILED) || report.contains("Input/output error") => {
            Ok(true)
        }
        Some(status) => Err(format!(
            "node {victim} has ended with {status} after a failed sync:\n{report}"
        )),
    }
}

pub(super) fn slow_sync(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let victim = scene.a_member();
    let delay = scene.random.u32(50..1_500);
    let (launch, trace) = scene.through_strace(&format!("fdatasync:delay_enter={delay}ms:when=8+"));
    scene.restart_with(victim, &launch)?;
    let before = scene.written();
    // The other nodes are a majority, so the cluster must continue to accept writes.
    scene.wait_until("a slow disk stopped the cluster: no writes", LIMIT, |scene| {
        scene.written() > before + 100
    })?;
    scene.wait(500..2_000);
    scene.restart_with(victim, &Launch::default())?;
    let traces = traces(&trace);
    // The fault happened if a sync was delayed. strace writes `DELAYED` only after the delay, so a sync that
    // was still delayed when the node was killed looks interrupted.
    Ok(disk::unsynced(&traces).is_some() || traces.iter().any(|trace| trace.contains("DELAYED")))
}

pub(super) fn full_disk(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let victim = scene.a_member();
    scene.cluster.kill(&[victim]);
    let (data, aside) = (
        scene.cluster.data(victim),
        scene.cluster.directory().join("aside"),
    );
    fs::rename(&data, &aside)
        .and_then(|()| fs::create_dir(&data))
        .map_err(failed)?;
    shell("mount", &["-t", "tmpfs", "-o", "size=1g", "tmpfs"], &[&data])?;
    shell("cp", &["-a"], &[&aside.join("."), &data])?;
    scene.start(victim)?;
    let what = format!("node {victim} did not answer");
    scene.wait_until(&what, LIMIT, |scene| {
        scene.cluster.info(victim, "state").is_some()
    })?;
    // Shrink the file system while the node uses it. Try again if the node has written more in the meantime.
    scene.wait_until("the disk did not shrink", LIMIT, |scene| {
        let files = fs::read_dir(&data).into_iter().flatten().flatten();
        let used: u64 = files.filter_map(|file| Some(file.metadata().ok()?.len())).sum();
        let size = format!("remount,size={}", used + scene.random.u64(200_000..3_000_000));
        shell("mount", &["-o", &size], &[&data]).is_ok()
    })?;
    let value = "x".repeat(100_000);
    let mut ended = None;
    for number in 0..300 {
        let other = scene.a_member();
        let _ = scene.cluster.ask_within(
            other,
            &format!("SET filler-{} {value}", number % 4),
            Duration::from_secs(2),
        );
        ended = scene.cluster.ended(victim);
        if ended.is_some() {
            break;
        }
    }
    let report = scene.cluster.report(victim);
    // The node may start on the full disk, or refuse to start, but it must not panic.
    scene.restart_with(victim, &Launch::default())?;
    scene.wait(300..1_000);
    let again = scene.cluster.report(victim);
    scene.cluster.kill(&[victim]);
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
    scene.start(victim)?;
    match ended {
        None => Ok(false),
        Some(status) if status.code() == Some(DISK_FAILED) => Ok(true),
        Some(status) => Err(format!(
            "node {victim} has ended with {status} when its disk was full:\n{report}"
        )),
    }
}
