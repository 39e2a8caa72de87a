//! Outages that last longer than every timeout of a node, while the clients keep trying.

use super::{cut, how_to_cut};
use crate::redis::Reply;
use crate::rounds::Rounds;
use rustix::process::Signal;
use std::ops::Range;

const OUTAGE_MS: Range<u64> = 12_000..40_000;

/// Kills or pauses a majority. In half of the cases the leader is among the nodes that remain.
pub(super) fn outage(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let leader = scene.cluster.wait_for_leader()?;
    let mut nodes = scene.members.clone();
    nodes.retain(|node| *node != leader);
    scene.random.shuffle(&mut nodes);
    nodes.insert(if scene.random.bool() { 0 } else { nodes.len() }, leader);
    let (stopped, remaining) = nodes.split_at(nodes.len() / 2 + 1);
    if scene.random.u32(..3) == 0 {
        for node in stopped {
            scene.cluster.signal(*node, Signal::STOP);
        }
        wait_without_majority(scene, remaining)?;
        for node in stopped {
            scene.cluster.signal(*node, Signal::CONT);
        }
    } else {
        scene.cluster.kill(stopped);
        wait_without_majority(scene, remaining)?;
        for node in stopped {
            scene.start(*node)?;
        }
    }
    Ok(true)
}

/// Cuts all links, or in a third of the cases those between two groups of nodes.
pub(super) fn long_cut(scene: &mut Rounds<'_>) -> Result<bool, String> {
    let members = scene.members.clone();
    if scene.random.u32(..3) == 0 {
        cut(scene, true, true);
        scene.wait(OUTAGE_MS);
        members.iter().try_for_each(|node| scene.check_runs(*node))?;
    } else {
        let how = how_to_cut(scene);
        for from in &members {
            for to in &members {
                scene.cluster.links().cut(*from, *to, how);
            }
        }
        wait_without_majority(scene, &members)?;
    }
    scene.cluster.links().heal();
    Ok(true)
}

/// Waits for the length of an outage. The `remaining` nodes must keep running, acknowledge no write, and still
/// answer with an error at the end.
fn wait_without_majority(scene: &mut Rounds<'_>, remaining: &[u32]) -> Result<(), String> {
    // A signal takes a moment to stop all threads of a node.
    scene.wait(500..600);
    scene.begin_phase();
    scene.wait(OUTAGE_MS);
    let asked = scene.random.choice(remaining).copied().unwrap_or(1);
    let reply = scene.cluster.ask(asked, "SET outage 1");
    remaining.iter().try_for_each(|node| scene.check_runs(*node))?;
    if !matches!(reply, Some(Reply::Error(_))) {
        return Err(format!(
            "without a majority, node {asked} must answer a write with an error, not {reply:?}"
        ));
    }
    match scene.written_in_phase() {
        0 => Ok(()),
        written => Err(format!("{written} writes were acknowledged without a majority")),
    }
}
