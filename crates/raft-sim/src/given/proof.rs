//! Plays the runs of the real core that prove an answer.

use super::Table;
use super::safety::{Round, rank, rounds_before};
use crate::{Action, Cluster, NodeSetting, Observed, Run, Settings, Timing};
use raft::{Index, LogId, NodeId};

/// Far more than it takes to repair ten logs entry by entry.
const EVENTS_PER_WAIT_MAX: usize = 20_000;
const APPEND_LIMITS: [NodeSetting; 2] = [NodeSetting::AppendBytesMax, NodeSetting::InflightMessagesMax];

/// The election timer of a node during a proof. A recording has only actions, so this is stored as a timing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Timer {
    Usual,
    /// The node does not campaign, although it is cut off.
    Suspended,
}

impl Timer {
    fn timing(self, settings: &Settings) -> Timing {
        match self {
            Self::Usual => settings.timing(),
            Self::Suspended => Timing {
                election_timeout_min: raft::Micros(Settings::ELECTION_MAX.0 / 2),
                election_timeout_max: Settings::ELECTION_MAX,
                ..settings.timing()
            },
        }
    }

    fn is_set(self, cluster: &Cluster, node: NodeId) -> bool {
        cluster.timing_of(node) == self.timing(cluster.settings())
    }
}

/// Why there is no run that shows an election or a loss.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum NoProof {
    /// The node is stopped or unknown, or has no entry at that index.
    #[error("the table has no such running node, or no such entry")]
    Missing,
    /// Every future leader has the entry.
    #[error("the entry is safe")]
    Safe,
    /// The run did not go as planned, which is a fault of this crate.
    #[error("the run that should prove the answer has failed")]
    Failed,
}

/// Returns the run at the table with Figure 2 only, which is the Raft that an exam asks about.
fn start(table: &Table) -> Result<Run, NoProof> {
    let mut run = table.start();
    run.act(Action::Figure2Only).map_err(|_| NoProof::Failed)?;
    Ok(run)
}

/// Continues [`Table::start`] with Figure 2 only and an election of `node`, until it has lost, or every running node has
/// its log. A longer log keeps its tail, because nothing conflicts with that.
///
/// # Errors
/// The node is not running, or the run fails.
pub fn prove_election(table: &Table, node: NodeId) -> Result<Run, NoProof> {
    let mut run = start(table)?;
    run.cluster().core(node).ok_or(NoProof::Missing)?;
    campaign(&mut run, node).ok_or(NoProof::Failed)?;
    if run.cluster().leader() == Some(node) {
        repair(&mut run, node).ok_or(NoProof::Failed)?;
    }
    Ok(run)
}

/// Continues [`Table::start`] with Figure 2 only, until no log has the entry that `node` has at `index`.
///
/// # Errors
/// There is no such entry, or it is safe, or the run fails.
pub fn prove_loss(table: &Table, node: NodeId, index: Index) -> Result<Run, NoProof> {
    let run = start(table)?;
    let entry = entry_at(run.cluster(), node, index).ok_or(NoProof::Missing)?;
    if table.is_safe(entry) {
        return Err(NoProof::Safe);
    }
    lose(table, run, entry).ok_or(NoProof::Failed)
}

fn lose(table: &Table, mut run: Run, entry: LogId) -> Option<Run> {
    let nodes: Vec<_> = run.cluster().ids().collect();
    let without =
        (0..nodes.len()).filter(|row| entry_at(run.cluster(), nodes[*row], entry.index) != Some(entry));
    let winner = without.max_by_key(|row| rank(&table.rows()[*row].terms))?;
    let rounds = rounds_before(table, winner)?;
    for (node, _) in table.nodes().filter(|(_, row)| row.is_stopped) {
        run.act(Action::Restart { node }).ok()?;
    }
    if !rounds.is_empty() {
        set_timers(&mut run, Timer::Suspended)?;
        for round in &rounds {
            play_round(&mut run, round, &nodes)?;
        }
    }
    campaign(&mut run, nodes[winner])?;
    repair(&mut run, nodes[winner])?;
    if nodes
        .iter()
        .any(|node| entry_at(run.cluster(), *node, entry.index) == Some(entry))
    {
        write(&mut run, nodes[winner])?;
        repair(&mut run, nodes[winner])?;
    }
    if !rounds.is_empty() {
        set_timers(&mut run, Timer::Usual)?;
    }
    Some(run)
}

/// Restores the timers and limits that a proof has changed, for a run that leaves the proof before its end.
pub fn abandon_proof(run: &mut Run) {
    let cluster = run.cluster();
    let is_suspended = |node: &NodeId| Timer::Suspended.is_set(cluster, *node);
    let nodes: Vec<_> = cluster.node_ids().filter(is_suspended).collect();
    let (timing, limits) = (cluster.settings().timing(), cluster.settings().limits);
    for node in nodes {
        drop(run.act(Action::SetTiming { node, timing }));
        let core = run.cluster().core(node);
        if core.is_none_or(|core| core.config().append_bytes_max != limits.append_bytes) {
            restore_limits(run, node);
        }
    }
}

/// Lets a leader send one entry at a time.
pub(super) fn limit_appends(run: &mut Run, node: NodeId) -> Option<()> {
    for setting in APPEND_LIMITS {
        run.act(Action::Configure {
            node,
            setting,
            value: 1,
        })
        .ok()?;
    }
    Some(())
}

pub(super) fn restore_limits(run: &mut Run, node: NodeId) -> Option<()> {
    for setting in APPEND_LIMITS {
        let value = setting.get(&run.cluster().settings().config(node, 0));
        run.act(Action::Configure { node, setting, value }).ok()?;
    }
    Some(())
}

fn entry_at(cluster: &Cluster, node: NodeId, index: Index) -> Option<LogId> {
    cluster.entry(node, index).map(|entry| entry.id)
}

pub(super) fn wait(run: &mut Run, is_done: &dyn Fn(&Cluster) -> bool) -> Option<()> {
    for _ in 0..EVENTS_PER_WAIT_MAX {
        if is_done(run.cluster()) {
            return Some(());
        }
        run.step_event();
    }
    None
}

pub(super) fn set_timers(run: &mut Run, timer: Timer) -> Option<()> {
    let timing = timer.timing(run.cluster().settings());
    for node in run.cluster().ids() {
        run.act(Action::SetTiming { node, timing }).ok()?;
    }
    Some(())
}

/// Lets `node` campaign until it leads, or has all answers in a term that was new to everybody.
fn campaign(run: &mut Run, node: NodeId) -> Option<()> {
    let term = |cluster: &Cluster, node| cluster.core(node).map(raft::Node::term);
    let is_quiet = |cluster: &Cluster| cluster.messages().next().is_none() && cluster.are_disks_idle();
    let ahead = run
        .cluster()
        .ids()
        .max_by_key(|other| term(run.cluster(), *other))?;
    if term(run.cluster(), ahead) > term(run.cluster(), node) {
        // In an old term it would lose, or be deposed. So a first attempt only tells it the latest term.
        run.act(Action::TimeOut { node }).ok()?;
        wait(run, &Cluster::are_disks_idle)?;
        let requests: Vec<_> = run.cluster().messages().map(|message| message.name).collect();
        // A needless request could be overtaken by the next one, and its refusal would count against that.
        let must_ask = term(run.cluster(), ahead) > term(run.cluster(), node);
        for name in requests
            .into_iter()
            .filter(|name| !must_ask || name.to != ahead.into())
        {
            run.act(Action::DropMessage { name }).ok()?;
        }
        wait(run, &|cluster| term(cluster, node) >= term(cluster, ahead))?;
    }
    run.act(Action::TimeOut { node }).ok()?;
    wait(run, &|cluster| {
        cluster.leader() == Some(node) || is_quiet(cluster)
    })
}

fn repair(run: &mut Run, leader: NodeId) -> Option<()> {
    let last = run.cluster().core(leader)?.log().last();
    wait(run, &|cluster| {
        let mut cores = cluster.ids().filter_map(|node| cluster.core(node));
        cores.all(|core| core.leader() == Some(leader) && core.log().term_at(last.index) == Some(last.term))
            && cluster.are_disks_idle()
    })
}

/// Gives a leader an entry of its own term.
fn write(run: &mut Run, node: NodeId) -> Option<()> {
    let term = run.cluster().core(node)?.term();
    let command = format!("set x {term}");
    run.act(Action::SubmitOnce { node, command }).ok()?;
    wait(run, &|cluster| {
        cluster
            .core(node)
            .is_some_and(|core| core.log().last().term == term)
    })
}

fn play_round(run: &mut Run, round: &Round, nodes: &[NodeId]) -> Option<()> {
    let node = nodes[round.leader];
    // One entry at a time, so that the leader can fail between two of them.
    limit_appends(run, node)?;
    campaign(run, node)?;
    let mut waiting: Vec<_> = round
        .overwrites
        .iter()
        .map(|(row, index)| (nodes[*row], *index))
        .collect();
    let reached = [node]
        .into_iter()
        .chain(waiting.iter().map(|(follower, _)| *follower))
        .collect();
    run.act(Action::Partition {
        groups: vec![reached],
    })
    .ok()?;
    while !waiting.is_empty() {
        let done = |cluster: &Cluster| {
            let mut waiting = waiting.iter();
            waiting.position(|&(follower, index)| {
                entry_at(cluster, follower, index) == entry_at(cluster, node, index)
            })
        };
        wait(run, &|cluster| done(cluster).is_some())?;
        let (follower, _) = waiting.remove(done(run.cluster())?);
        run.act(Action::CutBoth { a: node, b: follower }).ok()?;
    }
    write(run, node)?;
    wait(run, &Cluster::are_disks_idle)?;
    run.act(Action::Stop { node }).ok()?;
    // Long enough to see that it is down.
    run.advance_to(
        run.cluster()
            .now()
            .plus(run.cluster().settings().heartbeat_interval),
    );
    restore_limits(run, node)?;
    run.act(Action::MendAll).ok()?;
    run.act(Action::Restart { node }).ok().map(drop)
}
