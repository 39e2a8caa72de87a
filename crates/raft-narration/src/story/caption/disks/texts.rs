//! Texts about slow and stalled disks.

use crate::format::span;
use crate::nouns::node_name;
use crate::story::texts::{names, number};
use raft_sim::{Micros, NodeId, say};

fn count(count: usize) -> String {
    number(u32::try_from(count).unwrap_or(u32::MAX))
}

pub(super) fn each_write_takes(leader: NodeId, least: Micros) -> String {
    let leader = node_name(leader);
    let least = span(least);
    say!(
        "{leader}'s slow disk makes each write take {least} or more.",
        "Wegen der Platte von {leader} dauert jedes Schreiben mindestens {least}."
    )
}
pub(super) fn stays_leader(leader: NodeId) -> String {
    let leader = node_name(leader);
    say!(
        "Heartbeats need no disk, so {leader} stays leader.",
        "Heartbeats brauchen keine Platte, also bleibt {leader} Leader."
    )
}
pub(super) fn make_leader(node: NodeId) -> String {
    let node = raft_sim::node_name(node);
    say!("Make {node} leader", "{node} zum Leader machen")
}
pub(super) fn writes_wait(nodes: &[NodeId]) -> String {
    let who = names(nodes);
    match nodes {
        [_] => say!(
            "Writes wait for {who}'s disk.",
            "Das Schreiben wartet auf die Platte von {who}."
        ),
        _ => say!(
            "Writes wait for the disks of {who}.",
            "Das Schreiben wartet auf die Platten von {who}."
        ),
    }
}
pub(super) fn steps_down_after(leader: NodeId, limit: Micros) -> String {
    let leader = node_name(leader);
    let limit = span(limit);
    say!(
        "Heartbeats need no disk, so {leader} still leads. Here a leader steps down after {limit} of that.",
        "Heartbeats brauchen keine Platte, also führt {leader} noch. Hier tritt ein Leader nach {limit} Warten zurück."
    )
}
pub(super) fn costs_nothing(nodes: &[NodeId]) -> String {
    let who = names(nodes);
    match nodes {
        [_] => say!(
            "{who}'s disk costs the client nothing.",
            "Die Platte von {who} kostet den Client nichts."
        ),
        _ => say!(
            "The disks of {who} cost the client nothing.",
            "Die Platten von {who} kosten den Client nichts."
        ),
    }
}
pub(super) fn commits_with_quickest(leader: NodeId, majority: usize) -> String {
    let leader = node_name(leader);
    let majority = count(majority);
    say!(
        "{leader} commits as soon as the {majority} quickest disks have a write.",
        "{leader} committet, sobald die {majority} schnellsten Platten einen Eintrag haben."
    )
}
pub(super) fn too_few_are_quick(majority: usize, quick: usize) -> String {
    let majority = count(majority);
    if quick == 1 {
        return say!(
            "A majority is {majority} disks, and only one keeps up.",
            "Eine Mehrheit sind {majority} Platten, und nur eine kommt mit."
        );
    }
    let quick = count(quick);
    say!(
        "A majority is {majority} disks, and only {quick} keep up.",
        "Eine Mehrheit sind {majority} Platten, und nur {quick} kommen mit."
    )
}
