//! Tests that the reasons in event descriptions match the state of the cluster. They replay stored runs in
//! which a Raft rule is switched off, and runs with random faults.
//!
//! `claims` lists the reasons, each with the condition that must hold. The tests also fail if a reason is not
//! listed there.

mod claims;

use crate::cluster::Cluster;
use crate::cluster::journal::{EventKind, Packet, PacketKind, Record};
use crate::cluster::view::MessageContent;
use crate::explore::faults::{FaultProfile, FaultRun};
use crate::id::{EventId, MessageId};
use crate::run::player::Player;
use crate::run::recording::Recording;
use crate::story::describe;
use claims::Args;
use raft::{Event, Instant, Message, MessageKind, Micros, Node, NodeId, Role, Term, TimerReason};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// State that was collected from the run so far.
#[derive(Default)]
struct RunHistory {
    /// Messages that nodes sent.
    messages: BTreeMap<MessageId, Message>,
    /// Nodes that became leader, each with the term.
    led: BTreeSet<(NodeId, Term)>,
    /// Last time that the first node heard from the second node as its leader, on the first node's clock.
    heard: BTreeMap<(NodeId, NodeId), Instant>,
    /// Time at which a node started, on its own clock.
    started: BTreeMap<NodeId, Instant>,
    /// State of each node before the latest event.
    nodes: BTreeMap<NodeId, Node>,
    /// First event that has not been checked yet.
    next: EventId,
}

/// An event, with the state of the cluster before and after it.
struct EventContext<'a> {
    record: &'a Record,
    cluster: &'a Cluster,
    past: &'a RunHistory,
    /// Message that the node received just before the event.
    received: Option<(Packet, Option<&'a Message>)>,
}

impl EventContext<'_> {
    fn who(&self) -> NodeId {
        self.record.node.unwrap_or_default()
    }

    /// State of the node before the event; `None` if it was not running.
    fn before(&self) -> Option<&Node> {
        self.past.nodes.get(&self.who())
    }

    /// State of the node after the event.
    fn after(&self) -> Option<&Node> {
        self.cluster.core(self.who())
    }

    /// Time on the node's own clock.
    fn clock(&self) -> Instant {
        self.after().map_or(Instant::ZERO, |node| node.status().now)
    }

    /// The message that the node received, if it came from this sender.
    fn message_of(&self, from: NodeId) -> Option<(Term, &Message)> {
        let (packet, message) = self.received.as_ref()?;
        (packet.name.from.node() == Some(from)).then_some((packet.term, (*message)?))
    }

    fn node_after(&self, node: NodeId) -> Option<&Node> {
        self.cluster.core(node)
    }

    fn has_restarted(&self, node: NodeId) -> bool {
        let mut records = self.cluster.journal().iter();
        records.any(|record| {
            record.node == Some(node) && matches!(record.what, EventKind::Started { restarts: 1.., .. })
        })
    }
}

/// Reasons in event descriptions that contradicted the state of the cluster, and the claims that were checked
/// at least once.
#[derive(Default)]
struct Report {
    faults: BTreeMap<String, (u32, String)>,
    checked: BTreeSet<&'static str>,
}

impl Report {
    /// Checks all events since the previous call.
    fn check_new_events(&mut self, run: &str, cluster: &Cluster, past: &mut RunHistory) {
        let records: Vec<_> = cluster.journal().since(past.next).cloned().collect();
        past.next = cluster.journal().end();
        past.remember(cluster, &records);
        // A node that resumes after a pause handles several inputs at once, so the state before each of them
        // is unknown, and their reasons cannot be checked.
        let inputs = records.iter().filter(|record| is_input(&record.what)).count();
        if inputs <= 1 {
            let packet = records.iter().find_map(|record| match record.what {
                EventKind::Delivered(packet) => Some(packet),
                _ => None,
            });
            let received = packet.map(|packet| (packet, past.messages.get(&packet.name)));
            for record in &records {
                let context = EventContext {
                    record,
                    cluster,
                    past,
                    received,
                };
                self.judge(run, &context);
            }
        }
        past.forget(cluster, &records);
    }

    fn judge(&mut self, run: &str, context: &EventContext<'_>) {
        // The reasons of violations and failed starts have their own tests.
        if matches!(
            context.record.what,
            EventKind::Broken(_) | EventKind::CannotStart { .. }
        ) {
            return;
        }
        // So have the errors of the core.
        if let EventKind::ChangeRefused { why } = context.record.what
            && !matches!(why, raft::ChangeError::NotLeader { .. })
        {
            return;
        }
        let description = describe(context.record);
        let Some(why) = &description.why else { return };
        let claim = claims::all().find_map(|(words, holds)| Some((*words, holds, Args::read(words, why)?)));
        let fault = match claim {
            None => format!("no claim has the words of {why:?}"),
            Some((words, holds, args)) => {
                self.checked.insert(words);
                if holds(context, &args) == Some(true) {
                    return;
                }
                words.to_owned()
            }
        };
        let example = format!(
            "{run}, event {}, {}: {}: {why}",
            context.record.id.0,
            context.record.at,
            description.title()
        );
        let known = self.faults.entry(fault).or_insert((0, example));
        known.0 += 1;
    }

    fn assert_true(&self) {
        let faults = self
            .faults
            .iter()
            .map(|(claim, (times, example))| format!("{times} times {claim:?}\n    {example}"));
        let faults: Vec<_> = faults.collect();
        assert!(
            faults.is_empty(),
            "{} are not so:\n{}",
            faults.len(),
            faults.join("\n")
        );
    }
}

/// Returns `true` if the event is an input to a node or to the client: a message, a timeout or a finished
/// write.
const fn is_input(what: &EventKind) -> bool {
    matches!(
        what,
        EventKind::Delivered(_) | EventKind::TimerFired | EventKind::Flushed { .. }
    )
}

impl RunHistory {
    /// Stores new messages and leaders.
    fn remember(&mut self, cluster: &Cluster, records: &[Record]) {
        for record in records {
            let name = match &record.what {
                EventKind::Sent(packet) => packet.name,
                EventKind::Duplicated { copy, .. } => *copy,
                EventKind::Node(Event::RoleChanged {
                    to: Role::Leader,
                    term,
                    ..
                }) => {
                    self.led.insert((record.node.unwrap_or_default(), *term));
                    continue;
                }
                _ => continue,
            };
            if let Some(MessageContent::Raft(message)) = cluster.carried(name).map(|carried| carried.says) {
                self.messages.insert(name, message.clone());
            }
        }
    }

    /// Stores the state of the nodes after these events. The next events are compared with it.
    fn forget(&mut self, cluster: &Cluster, records: &[Record]) {
        for record in records {
            let Some(node) = record.node else {
                continue;
            };
            if let EventKind::Started { .. } = &record.what
                && let Some(core) = cluster.core(node)
            {
                self.started.insert(node, core.status().now);
            }
            // A node also hears from its leader when the last part of a snapshot arrives. Only the reset of
            // the election timer shows this.
            if let EventKind::Node(Event::ElectionTimerReset {
                why: TimerReason::HeardLeader { leader },
                ..
            }) = &record.what
                && let Some(core) = cluster.core(node)
            {
                self.heard.insert((node, *leader), core.status().now);
            }
            if let EventKind::Delivered(packet) = &record.what
                && let Some(from) = packet.name.from.node()
                && let Some(core) = cluster.core(node)
                && core.leader() == Some(from)
                && matches!(
                    packet.kind,
                    PacketKind::Raft(
                        MessageKind::AppendEntries | MessageKind::Heartbeat | MessageKind::InstallSnapshot
                    )
                )
            {
                self.heard.insert((node, from), core.status().now);
            }
        }
        let acted = records
            .iter()
            .any(|record| matches!(record.what, EventKind::Acted(_)));
        let happened_at = |node: &NodeId| records.iter().any(|record| record.node == Some(*node));
        for node in cluster.ids().filter(|node| acted || happened_at(node)) {
            match cluster.core(node) {
                Some(core) => drop(self.nodes.insert(node, core.clone())),
                None => drop(self.nodes.remove(&node)),
            }
        }
    }
}

/// Reads all recordings in a directory.
fn saved_recordings(directory: &str) -> Vec<(String, Recording)> {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join(directory);
    let mut runs = Vec::new();
    for file in fs::read_dir(&directory).unwrap() {
        let path = file.unwrap().path();
        if path.extension().is_some_and(|extension| extension == "json") {
            let name = path.file_stem().unwrap().to_string_lossy().into_owned();
            let text = fs::read_to_string(&path).unwrap();
            runs.push((name, Recording::from_json(&text).unwrap()));
        }
    }
    runs.sort_by(|one, other| one.0.cmp(&other.0));
    runs
}

fn play(report: &mut Report, name: &str, recording: &Recording) {
    let mut player = Player::new(recording).unwrap();
    let mut past = RunHistory::default();
    report.check_new_events(name, player.cluster(), &mut past);
    while player.step().unwrap() {
        report.check_new_events(name, player.cluster(), &mut past);
    }
}

#[test]
fn event_reasons_are_true_in_stored_runs_with_disabled_rules() {
    let mut report = Report::default();
    let runs = [
        saved_recordings("../../tests/counterexamples"),
        saved_recordings("tests/runs"),
    ]
    .concat();
    assert!(runs.len() > 90, "{}", runs.len());
    for (name, recording) in &runs {
        play(&mut report, name, recording);
    }
    report.assert_true();
}

#[test]
fn event_reasons_are_true_in_runs_with_random_faults() {
    let mut report = Report::default();
    for number in sweep::sample(0..8) {
        let length = Micros::from_millis(4_000);
        let begun = FaultRun::begin(number, length, FaultProfile::swarm(number), |_| {});
        let mut run = begun.unwrap();
        while !run.advance(1_000) {}
        play(&mut report, &format!("fault run {number}"), &run.recording());
    }
    report.assert_true();
}

#[test]
fn event_reasons_are_true_in_fault_runs_with_figure_2_only() {
    let mut report = Report::default();
    for number in sweep::sample(0..60) {
        let length = Micros::from_millis(4_000);
        let begun = FaultRun::begin_figure_2(number, length, FaultProfile::swarm(number), |_| {});
        let mut run = begun.unwrap();
        while !run.advance(1_000) {}
        play(&mut report, &format!("run {number}"), &run.recording());
    }
    report.assert_true();
}
