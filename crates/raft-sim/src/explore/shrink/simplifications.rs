//! Simplifications of settings and actions. Each one is a step closer to the defaults.

// Without wildcard arms, the compiler reports every `match` that lacks a new action.
#![warn(clippy::wildcard_enum_match_arm)]

use crate::action::Action;
use crate::settings::{ClockSettings, LinkSettings, Settings};
use raft::{Change, Micros, NodeId, Transition};

type Simplification = fn(&mut Settings);

/// Resets the settings to their defaults, with optional features off. The number of nodes and the rules of
/// the Raft core stay the same.
fn plain(settings: &mut Settings) {
    let plain = Settings {
        nodes: settings.nodes,
        rules: settings.rules,
        pre_vote: false,
        check_quorum: false,
        ..Settings::plain()
    };
    *settings = plain;
    settings.client.retry_after = None;
}

/// All simplifications of the settings, the largest first.
const SIMPLIFICATIONS: [Simplification; 31] = [
    plain,
    |settings| settings.nodes = 1,
    |settings| settings.nodes = settings.nodes.min(2),
    |settings| settings.nodes = settings.nodes.min(3),
    |settings| settings.nodes = settings.nodes.saturating_sub(1).max(1),
    |settings| settings.limits = Settings::default().limits,
    |settings| settings.snapshots = Settings::default().snapshots,
    |settings| settings.snapshots.every = None,
    |settings| settings.reads = Settings::default().reads,
    |settings| settings.pre_vote = false,
    |settings| settings.check_quorum = false,
    |settings| settings.forward_proposals = false,
    |settings| settings.client.sessions = false,
    |settings| settings.client.retry_after = None,
    |settings| settings.client = Settings::default().client,
    |settings| settings.client.latency = Settings::default().client.latency,
    |settings| settings.client.retry_after = Settings::default().client.retry_after,
    |settings| settings.all_stopped_at_start = false,
    |settings| settings.link = Settings::default().link,
    |settings| settings.disk = Settings::default().disk,
    |settings| settings.snapshots.keep = Settings::default().snapshots.keep,
    |settings| settings.snapshots.chunk_bytes = Settings::default().snapshots.chunk_bytes,
    |settings| settings.limits.uncommitted_bytes = Settings::default().limits.uncommitted_bytes,
    |settings| settings.limits.inflight_messages = Settings::default().limits.inflight_messages,
    |settings| settings.limits.append_bytes = Settings::default().limits.append_bytes,
    |settings| settings.limits.apply_bytes = Settings::default().limits.apply_bytes,
    |settings| settings.limits.promotion_lag = Settings::default().limits.promotion_lag,
    |settings| settings.limits.disk_stall = Settings::default().limits.disk_stall,
    |settings| settings.limits.entry_cache_bytes = Settings::default().limits.entry_cache_bytes,
    |settings| settings.limits.sessions = Settings::default().limits.sessions,
    |settings| {
        let plain = Settings::default();
        settings.election_timeout_min = plain.election_timeout_min;
        settings.election_timeout_max = plain.election_timeout_max;
        settings.heartbeat_interval = plain.heartbeat_interval;
    },
];

/// Applies the simplification at index `number` to the settings. Returns `None` after the last one.
pub(super) fn settings(settings: &Settings, number: usize) -> Option<Settings> {
    let step = SIMPLIFICATIONS.get(number)?;
    let mut simpler = settings.clone();
    step(&mut simpler);
    // A simplification must not switch on a feature that is off, or add nodes. Leave the settings unchanged
    // instead.
    let enables_retries = settings.client.retry_after.is_none() && simpler.client.retry_after.is_some();
    let more = simpler.nodes > settings.nodes || simpler.client.sessions && !settings.client.sessions;
    if enables_retries || more {
        simpler.clone_from(settings);
    }
    Some(simpler)
}

/// Adapts an action to a cluster that starts with `nodes` nodes instead of `before`. Nodes that join later
/// get smaller numbers. `None` if the action affects one of the removed nodes.
pub(super) fn for_fewer_nodes(action: &Action, nodes: u32, before: u32) -> Option<Action> {
    action.renamed(|node| match node.0 {
        joined if joined > before => Some(NodeId(joined - (before - nodes))),
        gone if gone > nodes => None,
        _ => Some(node),
    })
}

/// Applies the simplification at index `number` to the action. Returns `None` after the last one.
pub(super) fn action(action: &Action, number: usize, settings: &Settings) -> Option<Action> {
    simpler_actions(action, settings).into_iter().nth(number)
}

fn simpler_actions(action: &Action, settings: &Settings) -> Vec<Action> {
    match action {
        Action::Partition { groups } => fewer_cuts(groups, settings.nodes),
        Action::CutBoth { a, b } => vec![Action::Cut { from: *a, to: *b }, Action::Cut { from: *b, to: *a }],
        Action::SetAllLinks { settings } => links(settings)
            .map(|settings| Action::SetAllLinks { settings })
            .collect(),
        Action::SetLink { from, to, settings } => {
            let (from, to) = (*from, *to);
            links(settings)
                .map(|settings| Action::SetLink { from, to, settings })
                .collect()
        }
        Action::SetDisk { node, settings } => {
            let mut steady = *settings;
            steady.jitter = Micros::ZERO;
            let mut round = steady;
            round.flush = Micros(settings.flush.0 / 10_000 * 10_000);
            let disks = [round, steady].into_iter().filter(|simpler| simpler != settings);
            disks
                .map(|settings| Action::SetDisk {
                    node: *node,
                    settings,
                })
                .collect()
        }
        Action::SetTiming { node, timing } if *timing != settings.timing() => vec![Action::SetTiming {
            node: *node,
            timing: settings.timing(),
        }],
        Action::SetClock { node, settings } => [100_000, 10_000]
            .into_iter()
            .map(|granularity| ClockSettings {
                per_million: settings.per_million / granularity * granularity,
            })
            .filter(|simpler| simpler != settings && simpler.validate().is_ok())
            .map(|settings| Action::SetClock {
                node: *node,
                settings,
            })
            .collect(),
        Action::Submit { node, command } => {
            let plain = if command.starts_with("get") {
                "get x"
            } else {
                "set 1"
            };
            let shorter = [plain, "set x 1"]
                .into_iter()
                .filter(|plain| plain.len() < command.len());
            shorter
                .map(|command| Action::Submit {
                    node: *node,
                    command: command.to_owned(),
                })
                .collect()
        }
        Action::ChangeMembers { node, change } => simpler_changes(change)
            .into_iter()
            .map(|change| Action::ChangeMembers { node: *node, change })
            .collect(),
        Action::ChangeMembersChecked { node, change } => simpler_changes(change)
            .into_iter()
            .map(|change| Action::ChangeMembersChecked { node: *node, change })
            .collect(),
        Action::ShutDown { node } => vec![Action::Stop { node: *node }],
        Action::Stop { .. }
        | Action::Restart { .. }
        | Action::Pause { .. }
        | Action::Resume { .. }
        | Action::TimeOut { .. }
        | Action::Cut { .. }
        | Action::Mend { .. }
        | Action::MendBoth { .. }
        | Action::MendAll
        | Action::DropMessage { .. }
        | Action::DeliverMessage { .. }
        | Action::DuplicateMessage { .. }
        | Action::AddNode
        | Action::Transfer { .. }
        | Action::TakeSnapshot { .. }
        | Action::Compact { .. }
        | Action::Suspend { .. }
        | Action::Unsuspend { .. }
        | Action::ForgetLeader { .. }
        | Action::SetTiming { .. }
        | Action::StallDisk { .. }
        | Action::UnstallDisk { .. }
        | Action::FailDisk { .. }
        | Action::AwaitLife { .. }
        | Action::JumpClock { .. }
        | Action::DelayMessage { .. }
        | Action::TearWrite { .. }
        | Action::WipeDisk { .. }
        | Action::StartWriting { .. }
        | Action::KeepWriting { .. }
        | Action::MeasureWrites { .. }
        | Action::StopWriting
        | Action::FinishWriting
        | Action::SplitClients
        | Action::Figure2Only
        | Action::SubmitOnce { .. }
        | Action::SubmitTo { .. }
        | Action::Enqueue { .. }
        | Action::StartFromLogs { .. }
        | Action::StartTowardsLogs { .. }
        | Action::EditRule { .. }
        | Action::Configure { .. } => Vec::new(),
    }
}

/// Simpler partitions: a single cut link, fewer groups, or smaller groups.
fn fewer_cuts(groups: &[Vec<NodeId>], nodes: u32) -> Vec<Action> {
    let mut simpler = Vec::new();
    let side = |node: NodeId| groups.iter().position(|group| group.contains(&node));
    let all = || (1..=nodes).map(NodeId);
    let separated = all().flat_map(|a| all().filter(move |b| a < *b).map(move |b| (a, b)));
    let separated: Vec<_> = separated.filter(|(a, b)| side(*a) != side(*b)).collect();
    if separated.len() <= 4 {
        simpler.extend(separated.into_iter().map(|(a, b)| Action::CutBoth { a, b }));
    }
    // Nodes in none of the groups form an additional group. So if two groups contain all nodes, one of them
    // is enough to describe the partition.
    for leave_out in 0..groups.len() {
        let mut fewer = groups.to_vec();
        fewer.remove(leave_out);
        if !fewer.is_empty() {
            simpler.push(Action::Partition { groups: fewer });
        }
    }
    for (number, group) in (0..).zip(groups).filter(|(_, group)| group.len() > 1) {
        for node in group {
            let mut fewer = groups.to_vec();
            if let Some(group) = fewer.get_mut(number) {
                let group: &mut Vec<NodeId> = group;
                group.retain(|other| other != node);
            }
            simpler.push(Action::Partition { groups: fewer });
        }
    }
    simpler
}

/// Simpler links: the default link, or a link without loss, without duplicates, with constant latency, or
/// with its latency rounded down to a multiple of 10 ms.
fn links(settings: &LinkSettings) -> impl Iterator<Item = LinkSettings> {
    let plain = LinkSettings::default();
    let mut variants = [*settings; 5];
    let [whole, lossless, single, steady, round] = &mut variants;
    // The default link has jitter, so it is simpler only than another link with jitter.
    if settings.jitter > Micros::ZERO {
        *whole = plain;
    }
    lossless.loss_per_million = 0;
    single.duplicate_per_million = 0;
    steady.jitter = Micros::ZERO;
    round.latency = Micros(settings.latency.0 / 10_000 * 10_000);
    round.jitter = settings.jitter.min(round.latency);
    let settings = *settings;
    variants.into_iter().filter(move |way| *way != settings)
}

fn simpler_changes(change: &Change) -> Vec<Change> {
    let Change::Steps { steps, transition } = change else {
        return Vec::new();
    };
    let mut simpler = Vec::new();
    if steps.len() > 1 {
        for leave_out in 0..steps.len() {
            let mut fewer = steps.clone();
            fewer.remove(leave_out);
            simpler.push(Change::Steps {
                steps: fewer,
                transition: *transition,
            });
        }
    }
    if *transition != Transition::Auto {
        simpler.push(Change::Steps {
            steps: steps.clone(),
            transition: Transition::Auto,
        });
    }
    simpler
}
