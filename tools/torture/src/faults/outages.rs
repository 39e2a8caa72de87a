//! Outages that last longer than every timeout of a node, while the clients keep trying.

use super::{cut, random_cut_kind};
use crate::redis::Reply;
use crate::rounds::Harness;
use rustix::process::Signal;
use std::ops::Range;

const OUTAGE_MS: Range<u64> = 12_000..40_000;

/// Kills or pauses a majority. In half of the cases the leader is among the nodes that remain.
pub(super) fn outage(harness: &mut Harness<'_>) -> Result<bool, String> {
    let leader = harness.cluster.wait_for_leader()?;
    let mut nodes = harness.members.clone();
    nodes.retain(|node| *node != leader);
    harness.random.shuffle(&mut nodes);
    nodes.insert(if harness.random.bool() { 0 } else { nodes.len() }, leader);
    let (stopped, remaining) = nodes.split_at(nodes.len() / 2 + 1);
    if harness.random.u32(..3) == 0 {
        for node in stopped {
            harness.cluster.signal(*node, Signal::STOP);
        }
        wait_without_majority(harness, remaining)?;
        for node in stopped {
            harness.cluster.signal(*node, Signal::CONT);
        }
    } else {
        harness.cluster.kill(stopped);
        wait_without_majority(harness, remaining)?;
        for node in stopped {
            harness.start(*node)?;
        }
    }
    Ok(true)
}

/// Cuts all links, or in a third of the cases those between two groups of nodes.
pub(super) fn long_cut(harness: &mut Harness<'_>) -> Result<bool, String> {
    let members = harness.members.clone();
    if harness.random.u32(..3) == 0 {
        cut(harness, true, true);
        harness.wait(OUTAGE_MS);
        members.iter().try_for_each(|node| harness.check_running(*node))?;
    } else {
        let cut_kind = random_cut_kind(harness);
        for from in &members {
            for to in &members {
                harness.cluster.links().cut(*from, *to, cut_kind);
            }
        }
        wait_without_majority(harness, &members)?;
    }
    harness.cluster.links().heal();
    Ok(true)
}

/// Waits for the length of an outage. The `remaining` nodes must keep running, acknowledge no write, and still
/// answer with an error at the end.
fn wait_without_majority(harness: &mut Harness<'_>, remaining: &[u32]) -> Result<(), String> {
    // A signal takes a moment to stop all threads of a node.
    harness.wait(500..600);
    harness.begin_phase();
    harness.wait(OUTAGE_MS);
    let asked = harness.random.choice(remaining).copied().unwrap_or(1);
    let reply = harness.cluster.ask(asked, "SET outage 1");
    remaining
        .iter()
        .try_for_each(|node| harness.check_running(*node))?;
    if !matches!(reply, Some(Reply::Error(_))) {
        return Err(format!(
            "without a majority, node {asked} must answer a write with an error, not {reply:?}"
        ));
    }
    match harness.written_in_phase() {
        0 => Ok(()),
        written => Err(format!("{written} writes were acknowledged without a majority")),
    }
}
