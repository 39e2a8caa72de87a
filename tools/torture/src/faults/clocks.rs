//! Wrong wall clocks. One of them must not change when keys expire, or how long `ONCE` remembers an id.

use super::disks::failed;
use crate::cluster::{LaunchOptions, STEP_TIMEOUT};
use crate::redis::Reply;
use crate::rounds::Harness;
use std::fs;
use std::path::Path;
use std::time::Duration;

/// Paths of the library in Debian's package `libfaketime`.
const FAKETIME_LIBRARY_PATHS: [&str; 2] = [
    "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1",
    "/usr/lib/aarch64-linux-gnu/faketime/libfaketimeMT.so.1",
];
/// Errors of a clock, as libfaketime reads them.
const CLOCK_OFFSETS: [&str; 4] = ["+1h", "-1h", "+365d", "-365d"];
/// Longer than a fault lasts, and shorter than the smallest error of a clock.
const LONG_TTL_SECONDS: i64 = 1_800;
/// Part of the warning of a node that has noticed its wrong clock.
const WRONG_CLOCK_WARNING: &str = "the majority's, and is ignored";

pub(super) fn faketime() -> Option<&'static str> {
    FAKETIME_LIBRARY_PATHS
        .into_iter()
        .find(|path| Path::new(path).exists())
}

/// Lets the clock of a running node jump twice.
pub(super) fn clock(harness: &mut Harness<'_>) -> Result<bool, String> {
    let mut offsets = CLOCK_OFFSETS;
    harness.random.shuffle(&mut offsets);
    with_clock(harness, &["+0", offsets[0], offsets[1]])
}

pub(super) fn boot_clock(harness: &mut Harness<'_>) -> Result<bool, String> {
    let offset = CLOCK_OFFSETS[harness.random.usize(..CLOCK_OFFSETS.len())];
    with_clock(harness, &[offset])
}

/// Restarts a node with the first offset, goes through the others, and restarts it with the right time. Returns
/// true if the node has warned about its clock.
fn with_clock(harness: &mut Harness<'_>, offsets: &[&str]) -> Result<bool, String> {
    let victim = harness.random_member();
    let file = harness.cluster.directory().join(format!("clock-{victim}"));
    // The node reads the file whenever it reads its clock, so it must never see a half-written one.
    let set = |offset: &str| {
        let new = file.with_extension("new");
        let written = fs::write(&new, format!("{offset}\n"));
        written.and_then(|()| fs::rename(&new, &file)).map_err(failed)
    };
    let launch = LaunchOptions {
        wrapper: Vec::new(),
        environment: vec![
            ("LD_PRELOAD", faketime().unwrap_or_default().into()),
            ("FAKETIME_TIMESTAMP_FILE", file.as_os_str().to_owned()),
            ("FAKETIME_NO_CACHE", "1".into()),
            ("FAKETIME_DONT_FAKE_MONOTONIC", "1".into()),
        ],
    };
    let mut probes = vec![Probe::write(harness, victim)?];
    let leads = harness.random.u32(..4) > 0;
    for (step, offset) in offsets.iter().enumerate() {
        set(offset)?;
        if step == 0 {
            harness.restart_with(victim, &launch)?;
        }
        if leads {
            make_leader(harness, victim)?;
        }
        let checked = Probe::write(harness, victim).and_then(|probe| {
            probes.push(probe);
            check(harness, victim, &probes)
        });
        checked.map_err(|error| format!("with the clock of node {victim} at {offset}, {error}"))?;
    }
    let warned = harness.wait_until("", Duration::from_secs(10), |harness| {
        harness.cluster.report(victim).contains(WRONG_CLOCK_WARNING)
    });
    harness.check_running(victim)?;
    harness.restart_with(victim, &LaunchOptions::default())?;
    check(harness, victim, &probes)
        .map_err(|error| format!("after the clock of node {victim} was at {offsets:?}, {error}"))?;
    Ok(warned.is_ok())
}

fn make_leader(harness: &mut Harness<'_>, node: u32) -> Result<(), String> {
    let body = format!("{{\"to\":{node}}}");
    harness.wait_until(
        &format!("node {node} did not become leader"),
        STEP_TIMEOUT,
        |harness| {
            let leader = harness.cluster.leader();
            leader.is_some_and(|leader| {
                leader == node
                    || harness
                        .cluster
                        .post_admin_command(leader, "/v1/transfer", &body)
                        .is_ok()
            })
        },
    )
}

/// Checks that a key with a short TTL, written at `node`, expires, and that all members still have the probes.
fn check(harness: &mut Harness<'_>, node: u32, probes: &[Probe]) -> Result<(), String> {
    expect(harness, node, "SET clock-short 1 PX 1000", |reply| {
        matches!(reply, Reply::Word(_))
    })?;
    for member in harness.members.clone() {
        let what = format!("a key with a TTL of 1 s did not expire at node {member}");
        harness.wait_until(&what, STEP_TIMEOUT, |harness| {
            harness.cluster.ask(member, "GET clock-short") == Some(Reply::Nothing)
        })?;
        probes.iter().try_for_each(|probe| probe.check(harness, member))?;
    }
    Ok(())
}

/// A key with a long TTL, and a counter that was incremented with `ONCE`. Both are named after this number.
struct Probe(u64);

impl Probe {
    fn write(harness: &mut Harness<'_>, node: u32) -> Result<Self, String> {
        let probe = Self(harness.random.u64(..));
        let set = format!("SET clock-long-{} 1 EX {LONG_TTL_SECONDS}", probe.0);
        expect(harness, node, &set, |reply| matches!(reply, Reply::Word(_)))?;
        probe.check(harness, node)?;
        Ok(probe)
    }

    fn check(&self, harness: &mut Harness<'_>, node: u32) -> Result<(), String> {
        let Self(id) = self;
        let plausible = LONG_TTL_SECONDS - 600..LONG_TTL_SECONDS + 60;
        let ttl = format!("TTL clock-long-{id}");
        expect(
            harness,
            node,
            &ttl,
            |reply| matches!(reply, Reply::Number(seconds) if plausible.contains(seconds)),
        )?;
        let once = format!("ONCE clock-{id} INCR clock-count-{id}");
        expect(harness, node, &once, |reply| *reply == Reply::Number(1))
    }
}

/// Sends a command that is safe to repeat until it gets a definite reply, which must be right.
fn expect(
    harness: &mut Harness<'_>,
    node: u32,
    line: &str,
    is_expected: impl Fn(&Reply) -> bool,
) -> Result<(), String> {
    let mut reply = None;
    harness.wait_until(
        &format!("node {node} did not answer {line}"),
        STEP_TIMEOUT,
        |harness| {
            reply = harness.cluster.ask(node, line);
            match &reply {
                Some(Reply::Error(error)) => !error.starts_with("TRYAGAIN") && !error.starts_with("UNKNOWN"),
                other => other.is_some(),
            }
        },
    )?;
    match reply {
        Some(reply) if !is_expected(&reply) => Err(format!("node {node} answered {line} with {reply:?}")),
        _ => Ok(()),
    }
}
