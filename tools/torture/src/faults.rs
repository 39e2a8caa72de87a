//! The faults that a test run can cause. Each fault has a function that tries to cause it, and returns true
//! if the fault happened.

mod clocks;
mod disks;
mod outages;

use crate::cluster::STEP_TIMEOUT;
use crate::links::Cut;
use crate::rounds::Harness;
use clocks::{boot_clock, clock, faketime};
use disks::{
    damage, failed, full_disk, kill_at_sync, old_copy, power_cut, slow_sync, sync_error, torn_tail, wipe,
};
use outages::{long_cut, outage};
use rustix::process::Signal;
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

#[derive(Debug)]
pub struct Fault {
    pub name: &'static str,
    pub help: &'static str,
    pub needs: Requirement,
    pub(crate) cause: fn(&mut Harness<'_>) -> Result<bool, String>,
}

/// What a machine needs, so that a fault can be caused on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Requirement {
    Nothing,
    /// The program `strace`.
    Strace,
    /// Separate networks and mounts, which `unshare` creates.
    Namespaces,
    /// Debian's package `libfaketime`.
    Faketime,
}

macro_rules! faults {
    ($($name:literal $cause:ident $needs:ident $help:literal)*) => {
        pub const FAULTS: &[Fault] = &[$(Fault { name: $name, help: $help, needs: Requirement::$needs, cause: $cause }),*];
    };
}

faults! {
    "kill" kill Nothing "kill some of the nodes"
    "kill-all" kill_all Nothing "kill all nodes at once"
    "pause" pause Nothing "stop a node for a while, mostly the leader"
    "outage" outage Nothing "kill or pause a majority for 12 to 40 s: the others must keep running"
    "torn-tail" torn_tail Nothing "leave an incomplete write at the end of a log"
    "damage" damage Nothing "damage a log in the middle: the node must refuse to start"
    "wipe" wipe Nothing "start a node with an empty disk: the others must refuse it"
    "old-copy" old_copy Nothing "start a node with an old copy of its disk: the others must refuse it"
    "members" members Nothing "let a node join, and another one leave"
    "kill-at-sync" kill_at_sync Strace "kill a node just before it syncs its disk"
    "power-cut" power_cut Strace "kill all nodes during a sync, and lose what was not synced"
    "sync-error" sync_error Strace "let one sync fail, and all later ones succeed"
    "slow-sync" slow_sync Strace "make each sync of a node slow"
    "partition" partition Namespaces "separate some nodes from the others"
    "long-cut" long_cut Namespaces "cut some or all links for 12 to 40 s: all nodes must keep running"
    "one-way" one_way Namespaces "lose what a node sends, or what it should receive"
    "full-disk" full_disk Namespaces "fill the disk of a node"
    "clock" clock Faketime "let the clock of a running node jump by an hour or a year"
    "boot-clock" boot_clock Faketime "start a node with a clock that is wrong by an hour or a year"
}

impl Requirement {
    /// Returns what this machine lacks, or `None` if the fault can be caused on it. `separate_network` is true if
    /// each node has its own network.
    #[must_use]
    pub fn missing(self, separate_network: bool) -> Option<&'static str> {
        let has_strace = || {
            Command::new("strace")
                .arg("-V")
                .output()
                .is_ok_and(|output| output.status.success())
        };
        match self {
            Self::Nothing => None,
            Self::Strace => (!has_strace()).then_some("the program strace"),
            Self::Namespaces => {
                (!separate_network).then_some("the program unshare, with permission to create namespaces")
            }
            Self::Faketime => faketime().is_none().then_some("Debian's package libfaketime"),
        }
    }
}

fn kill(harness: &mut Harness<'_>) -> Result<bool, String> {
    let mut victims = harness.members.clone();
    harness.random.shuffle(&mut victims);
    victims.truncate(harness.random.usize(1..harness.members.len()));
    if let Some(leader) = harness
        .cluster
        .leader()
        .filter(|leader| !victims.contains(leader))
        && harness.random.bool()
    {
        victims[0] = leader;
    }
    harness.cluster.kill(&victims);
    harness.wait(0..1_200);
    for node in victims {
        harness.start(node)?;
    }
    Ok(true)
}

fn kill_all(harness: &mut Harness<'_>) -> Result<bool, String> {
    let all = harness.members.clone();
    harness.cluster.kill(&all);
    for node in all {
        harness.start(node)?;
        harness.wait(0..300);
    }
    Ok(true)
}

fn pause(harness: &mut Harness<'_>) -> Result<bool, String> {
    let leader = harness.cluster.wait_for_leader()?;
    let victim = if harness.random.u32(..4) > 0 {
        leader
    } else {
        harness.random_member()
    };
    harness.cluster.signal(victim, Signal::STOP);
    harness.wait(300..2_500);
    // The paused node answers these reads after it resumes. If another node was elected leader during the
    // pause, the resumed node must not return outdated values.
    let reads = harness.read_from(victim);
    harness.wait(20..200);
    harness.cluster.signal(victim, Signal::CONT);
    let _ = reads.join();
    Ok(true)
}

/// Sends an operator command to the leader, and repeats it until it succeeds.
fn post_admin_command(harness: &mut Harness<'_>, path: &str, body: &str) -> Result<(), String> {
    let until = Instant::now() + STEP_TIMEOUT;
    loop {
        let leader = harness.cluster.wait_for_leader()?;
        match harness.cluster.post_admin_command(leader, path, body) {
            Ok(()) => return Ok(()),
            Err(error) if Instant::now() > until => return Err(format!("{body} failed: {error}")),
            Err(_) => sleep(Duration::from_millis(100)),
        }
    }
}

fn members(harness: &mut Harness<'_>) -> Result<bool, String> {
    let new = harness.cluster.add_node_to_config().map_err(failed)?;
    harness.start(new)?;
    let port = harness.cluster.address(new).raft;
    post_admin_command(
        harness,
        "/v1/members",
        &format!("{{\"add\":{new},\"address\":\"127.0.0.1:{port}\"}}"),
    )?;
    if harness.random.u32(..3) == 0 {
        harness.cluster.kill(&[new]);
        harness.start(new)?;
    }
    post_admin_command(harness, "/v1/members", &format!("{{\"promote\":{new}}}"))?;
    harness.members.push(new);
    harness.update_clients();
    harness.wait(0..1_000);
    let leaving = harness.random_member();
    post_admin_command(harness, "/v1/members", &format!("{{\"remove\":{leaving}}}"))?;
    harness.members.retain(|node| *node != leaving);
    harness.update_clients();
    harness.wait(0..500);
    harness.cluster.kill(&[leaving]);
    Ok(true)
}

/// Selects some members, but not all. The leader is among them in most cases.
fn random_subset(harness: &mut Harness<'_>) -> Vec<u32> {
    let mut members = harness.members.clone();
    harness.random.shuffle(&mut members);
    if let Some(leader) = harness.cluster.leader()
        && harness.random.u32(..3) > 0
    {
        members.retain(|node| *node != leader);
        members.insert(0, leader);
    }
    members.truncate(harness.random.usize(1..members.len()));
    members
}

fn random_cut_kind(harness: &mut Harness<'_>) -> Cut {
    if harness.random.bool() {
        Cut::Silent
    } else {
        Cut::Closing
    }
}

fn cut(harness: &mut Harness<'_>, sends: bool, receives: bool) {
    let side = random_subset(harness);
    let cut_kind = random_cut_kind(harness);
    for inside in &side {
        for outside in harness.members.iter().filter(|node| !side.contains(node)) {
            if sends {
                harness.cluster.links().cut(*inside, *outside, cut_kind);
            }
            if receives {
                harness.cluster.links().cut(*outside, *inside, cut_kind);
            }
        }
    }
}

fn partition(harness: &mut Harness<'_>) -> Result<bool, String> {
    for _ in 0..harness.random.u32(1..4) {
        harness.cluster.links().heal();
        cut(harness, true, true);
        harness.wait(200..2_500);
    }
    harness.cluster.links().heal();
    Ok(true)
}

fn one_way(harness: &mut Harness<'_>) -> Result<bool, String> {
    let sends = harness.random.bool();
    cut(harness, sends, !sends);
    harness.wait(300..3_000);
    harness.cluster.links().heal();
    Ok(true)
}
