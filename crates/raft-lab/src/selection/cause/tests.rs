//! Tests of the causes and effects of an event, and of the nodes, messages and entries that it highlights.

use crate::selection::Selected;
use crate::selection::cause::*;
use raft_sim::{Action, Cluster, Instant, NodeId, Observed, Settings};
use std::rc::Rc;

fn submitted() -> (Cluster, NodeId) {
    let mut cluster = Cluster::new(Settings::plain(), raft_sim::OPENING_SEED).unwrap();
    cluster.run_until(Instant(500_000));
    let node = cluster.leader().unwrap();
    let command = "set x 5".into();
    cluster.act(Action::Submit { node, command }).unwrap();
    cluster.run_until(Instant(800_000));
    (cluster, node)
}

#[test]
fn pointing_at_an_event_message_or_entry_highlights_related_items() {
    let (cluster, node) = submitted();
    let journal = cluster.journal();
    let stores = |record: &raft_sim::Record| {
        record.node != Some(node)
            && matches!(&record.what, EventKind::Node(Event::Appended { first, .. }) if first.index == Index(2))
    };
    let record = journal.iter().find(|record| stores(record)).unwrap();
    let highlights = Highlights::of(HoverTarget::Event(record.id), journal);
    let at = record.node.unwrap();
    assert_eq!(highlights.nodes, BTreeSet::from([at]));
    assert_eq!(highlights.entries, BTreeSet::from([(at, Index(2))]));
    let message = *highlights.messages.first().unwrap();
    assert_eq!((message.from.node(), message.to.node()), (Some(node), Some(at)));
    // The message highlights its sender and its receiver.
    let highlights = Highlights::of(HoverTarget::Message(message), journal);
    assert_eq!(highlights.nodes, BTreeSet::from([node, at]));
    assert_eq!(highlights.events.len(), 2);
    // The entry highlights the events that stored and committed it, and the node that sent it.
    let highlights = Highlights::of(HoverTarget::Entry(at, Index(2)), journal);
    assert!(highlights.events.contains(&record.id) && highlights.events.len() == 2);
    assert_eq!(highlights.nodes, BTreeSet::from([node, at]));
}

/// A node missed a hundred commands while its link to the leader was cut. Afterwards, it stores all their
/// entries in one event.
#[test]
fn event_highlights_a_limited_number_of_entries() {
    let (mut cluster, node) = submitted();
    let away = cluster.node_ids().find(|other| *other != node).unwrap();
    cluster.act(Action::CutBoth { a: node, b: away }).unwrap();
    for number in 0..100 {
        let command = format!("add x {number}");
        cluster.act(Action::Submit { node, command }).unwrap();
    }
    cluster.run_until(Instant(1_000_000));
    cluster.act(Action::MendAll).unwrap();
    cluster.run_until(Instant(2_000_000));
    let journal = cluster.journal();
    let stores = |record: &raft_sim::Record| matches!(&record.what, EventKind::Node(Event::Appended { first, last, .. }) if last.index.0 - first.index.0 > 90);
    let record = journal.iter().find(|record| stores(record)).unwrap();
    let highlights = Highlights::of(HoverTarget::Event(record.id), journal);
    assert_eq!(highlights.entries.len(), HIGHLIGHTED_ENTRIES_MAX);
}

#[test]
fn pointing_at_the_same_node_again_changes_nothing() {
    let (cluster, node) = submitted();
    let journal = cluster.journal();
    let mut cause = Cause::default();
    assert!(cause.point(Some(HoverTarget::Node(node)), journal));
    assert!(!cause.point(Some(HoverTarget::Node(node)), journal));
    assert!(cause.point(None, journal) && cause.highlights().is_empty());
    // An unknown event highlights no node.
    let unknown = EventId(u64::MAX);
    assert!(
        Highlights::of(HoverTarget::Event(unknown), journal)
            .nodes
            .is_empty()
    );
}

#[test]
fn picked_event_is_cleared_if_time_goes_back_before_it() {
    let (cluster, _) = submitted();
    let journal = cluster.journal();
    let mut cause = Cause::default();
    cause.pick(Some(journal.end()), false, journal);
    assert!(cause.picked().is_none());
    let last = EventId(journal.end().0 - 1);
    cause.pick(Some(last), false, journal);
    assert_eq!(*cause.picked().unwrap().events, past(journal, last));
    cause.pick(Some(last), true, journal);
    assert_eq!(*cause.picked().unwrap().events, BTreeSet::from([last]));
    cause.why = Some(Rc::default());
    let begun = Cluster::new(Settings::plain(), raft_sim::OPENING_SEED).unwrap();
    cause.follow(begun.journal());
    assert!(cause.picked().is_none());
    let mut selected = Selected {
        step: None,
        selection: None,
        cause,
    };
    selected.follow(&begun, true);
    assert!(selected.cause.why.is_none() && selected.cause.look == DiagramViewport::default());
}
