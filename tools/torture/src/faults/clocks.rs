//! Wrong wall clocks. One of them must not change when keys expire, or how long `ONCE` remembers an id.

use super::disks::failed;
use crate::cluster::{LIMIT, Launch};
use crate::redis::Reply;
use crate::rounds::Rounds;
use std::fs;
use std::path::Path;
use std::time::Duration;

/// Paths of the library in Debian's package `libfaketime`.
const FAKETIME: [&str; 2] = [
    "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1",
    "/usr/lib/aarch64-linux-gnu/faketime/libfaketimeMT.so.1",
];
/// Errors of a clock, as libfaketime reads them.
const OFFSETS: [&str; 4] = ["+1h", "-1h", "+365d", "-365d"];
/// Longer than a fault lasts, and shorter than the smallest error of a clock.
const LONG_TTL_SECONDS: i64 = 1_800;
/// Part of the warning of a node that has noticed its wrong clock.
const WARNING: &str = "the majority's, and is ignored";

pub(super) fn faketime() -> Option<&'static str> {
    FAKETIME.into_iter().find(|path| Path::new(path).exists())
}

/// Lets the clock of a running node jump twice.
pub(super) fn clock(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let mut offsets = OFFSETS;
    scene.random.shuffle(&mut offsets);
    with_clock(scene, &["+0", offsets[0], offsets[1]])
}

pub(super) fn boot_clock(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let offset = OFFSETS[scene.random.usize(..OFFSETS.len())];
    with_clock(scene, &[offset])
}

/// Restarts a node with the first offset, goes through the others, and restarts it with the right time. Returns
/// true if the node has warned about its clock.
fn with_clock(scene: &mut Rounds<'_>, offsets: &[&str]) -> Result<bool, String> {
    let victim = scene.a_member();
    let file = scene.cluster.directory().join(format!("clock-{victim}"));
    // The node reads the file whenever it reads its clock, so it must never see a half-written one.
    let set = |offset: &str| {
        let new = file.with_extension("new");
        let written = fs::write(&new, format!("{offset}\n"));
        written.and_then(|()| fs::rename(&new, &file)).map_err(failed)
    };
    let launch = Launch {
        through: Vec::new(),
        variables: vec![
            ("LD_PRELOAD", faketime().unwrap_or_default().into()),
            ("FAKETIME_TIMESTAMP_FILE", file.as_os_str().to_owned()),
            ("FAKETIME_NO_CACHE", "1".into()),
            ("FAKETIME_DONT_FAKE_MONOTONIC", "1".into()),
        ],
    };
    let mut probes = vec![Probe::write(scene, victim)?];
    let leads = scene.random.u32(..4) > 0;
    for (step, offset) in offsets.iter().enumerate() {
        set(offset)?;
        if step == 0 {
            scene.restart_with(victim, &launch)?;
        }
        if leads {
            make_leader(scene, victim)?;
        }
        let checked = Probe::write(scene, victim).and_then(|probe| {
            probes.push(probe);
            check(scene, victim, &probes)
        });
        checked.map_err(|error| format!("with the clock of node {victim} at {offset}, {error}"))?;
    }
    let warned = scene.wait_until("", Duration::from_secs(10), |scene| {
        scene.cluster.report(victim).contains(WARNING)
    });
    scene.check_runs(victim)?;
    scene.restart_with(victim, &Launch::default())?;
    check(scene, victim, &probes)
        .map_err(|error| format!("after the clock of node {victim} was at {offsets:?}, {error}"))?;
    Ok(warned.is_ok())
}

fn make_leader(scene: &mut Rounds<'_>, node: u32) -> Result<(), String> {
    let body = format!("{{\"to\":{node}}}");
    scene.wait_until(&format!("node {node} did not become leader"), LIMIT, |scene| {
        let leader = scene.cluster.leader();
        leader.is_some_and(|leader| {
            leader == node || scene.cluster.operate(leader, "/v1/transfer", &body).is_ok()
        })
    })
}

/// Checks that a key with a short TTL, written at `node`, expires, and that all members still have the probes.
fn check(scene: &mut Rounds<'_>, node: u32, probes: &[Probe]) -> Result<(), String> {
    expect(scene, node, "SET clock-short 1 PX 1000", |reply| {
        matches!(reply, Reply::Word(_))
    })?;
    for member in scene.members.clone() {
        let what = format!("a key with a TTL of 1 s did not expire at node {member}");
        scene.wait_until(&what, LIMIT, |scene| {
            scene.cluster.ask(member, "GET clock-short") == Some(Reply::Nothing)
        })?;
        probes.iter().try_for_each(|probe| probe.check(scene, member))?;
    }
    Ok(())
}

/// A key with a long TTL, and a counter that was incremented with `ONCE`. Both are named after this number.
struct Probe(u64);

impl Probe {
    fn write(scene: &mut Rounds<'_>, node: u32) -> Result<Self, String> {
        let probe = Self(scene.random.u64(..));
        let set = format!("SET clock-long-{} 1 EX {LONG_TTL_SECONDS}", probe.0);
        expect(scene, node, &set, |reply| matches!(reply, Reply::Word(_)))?;
        probe.check(scene, node)?;
        Ok(probe)
    }

    fn check(&self, scene: &mut Rounds<'_>, node: u32) -> Result<(), String> {
        let Self(id) = self;
        let plausible = LONG_TTL_SECONDS - 600..LONG_TTL_SECONDS + 60;
        let ttl = format!("TTL clock-long-{id}");
        expect(
            scene,
            node,
            &ttl,
            |reply| matches!(reply, Reply::Number(seconds) if plausible.contains(seconds)),
        )?;
        let once = format!("ONCE clock-{id} INCR clock-count-{id}");
        expect(scene, node, &once, |reply| *reply == Reply::Number(1))
    }
}

/// Sends a command that is safe to repeat until it gets a definite reply, which must be right.
fn expect(
    scene: &mut Rounds<'_>,
    node: u32,
    line: &str,
    is_right: impl Fn(&Reply) -> bool,
) -> Result<(), String> {
    let mut reply = None;
    scene.wait_until(&format!("node {node} did not answer {line}"), LIMIT, |scene| {
        reply = scene.cluster.ask(node, line);
        match &reply {
            Some(Reply::Error(error)) => !error.starts_with("TRYAGAIN") && !error.starts_with("UNKNOWN"),
            other => other.is_some(),
        }
    })?;
    match reply {
        Some(reply) if !is_right(&reply) => Err(format!("node {node} answered {line} with {reply:?}")),
        _ => Ok(()),
    }
}
