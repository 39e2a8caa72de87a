//! Causes: every output names the inputs that led to it.

use crate::support::*;
use raftarium_core::{
    Event, Input, InputId, MessageKind, NodeId, Output, Role, RoleReason, Ticket, TimerReason,
};

/// Returns the causes of the latest output of `node` that matches `predicate`.
fn causes_of_latest(cluster: &Cluster, node: NodeId, predicate: impl Fn(&Output) -> bool) -> Vec<InputId> {
    let mut emitted = cluster
        .outputs
        .iter()
        .rev()
        .filter(|emitted| emitted.node == node);
    emitted
        .find(|emitted| predicate(&emitted.output))
        .unwrap()
        .causes
        .inputs()
        .to_vec()
}

fn event(predicate: impl Fn(&Event) -> bool) -> impl Fn(&Output) -> bool {
    move |output| matches!(output, Output::Event(event) if predicate(event))
}

fn sent(kind: MessageKind) -> impl Fn(&Output) -> bool {
    move |output| matches!(output, Output::Send(envelope) if envelope.message.kind() == kind)
}

fn last_input(cluster: &Cluster, node: NodeId) -> InputId {
    cluster.nodes[&node].last_input()
}

#[test]
fn handled_inputs_are_numbered_and_refused_ones_are_not() {
    let mut cluster = Cluster::of(3);
    assert_eq!(last_input(&cluster, N1), InputId(0));
    assert!(cluster.propose(N1, "a").is_err());
    assert_eq!(last_input(&cluster, N1), InputId(0));
    cluster.disks_are_instant = false;
    cluster.campaign(N1);
    assert_eq!(last_input(&cluster, N1), InputId(1));
    cluster.flush(N1);
    assert_eq!(last_input(&cluster, N1), InputId(2));
}

#[test]
fn vote_request_is_caused_by_election_timeout_and_disk_write() {
    let mut cluster = Cluster::of(3);
    cluster.disks_are_instant = false;
    cluster.now = cluster.nodes[&N1].deadline().unwrap();
    cluster.input(N1, Input::Timeout).unwrap();
    let timeout = last_input(&cluster, N1);
    assert_eq!(
        causes_of_latest(&cluster, N1, |output| matches!(output, Output::Persist(_))),
        [timeout]
    );
    cluster.advance_clock(5);
    cluster.flush(N1);
    assert_eq!(
        causes_of_latest(&cluster, N1, sent(MessageKind::RequestVote)),
        [timeout, last_input(&cluster, N1)]
    );
}

#[test]
fn acknowledgement_is_caused_by_append_and_disk_write() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.disks_are_instant = false;
    cluster.propose(N1, "a").unwrap();
    cluster.deliver_one(sent_to(N2));
    let append = last_input(&cluster, N2);
    cluster.flush(N2);
    let write = last_input(&cluster, N2);
    let causes = causes_of_latest(&cluster, N2, sent(MessageKind::AppendEntriesReply));
    assert_eq!(causes, [append, write]);
}

#[test]
fn append_refusal_is_caused_only_by_refused_append() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.inject(N1, N2, 1, append(log_id(1, 9), &[], 0));
    let causes = causes_of_latest(&cluster, N2, sent(MessageKind::AppendEntriesReply));
    assert_eq!(causes, [last_input(&cluster, N2)]);
}

#[test]
fn append_is_caused_by_proposals_that_it_carries() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    let now = cluster.now;
    let node = cluster.nodes.get_mut(&N1).unwrap();
    let mut proposals = Vec::new();
    for ticket in 10..12 {
        node.propose(now, Ticket(ticket), b"a").unwrap();
        proposals.push(node.last_input());
    }
    cluster.disks_are_instant = false;
    // This report changes nothing in the node, but makes the harness collect the node's outputs.
    cluster.report_persisted(N1, 0);
    let appended = causes_of_latest(&cluster, N1, sent(MessageKind::AppendEntries));
    assert!(
        proposals.iter().all(|proposal| appended.contains(proposal)),
        "{appended:?} should contain {proposals:?}"
    );
}

/// The causes include the write on the leader's own disk.
#[test]
fn commit_is_caused_by_acknowledgements_of_majority() {
    let mut cluster = Cluster::of(5);
    cluster.elect(N1);
    cluster.disks_are_instant = false;
    cluster.propose(N1, "a").unwrap();
    cluster.flush(N1);
    let own = last_input(&cluster, N1);
    cluster.inject(N2, N1, 1, accepted(2));
    let first = last_input(&cluster, N1);
    cluster.inject(N3, N1, 1, heartbeat_reply(0));
    cluster.inject(N3, N1, 1, accepted(2));
    // The last input is the harness's report that the entry was applied. The acknowledgement is the one
    // before it.
    let second = last_input(&cluster, N1).previous();
    let committed = event(|event| matches!(event, Event::Committed { .. }));
    assert_eq!(causes_of_latest(&cluster, N1, committed), [own, first, second]);
    let applied = |output: &Output| matches!(output, Output::Apply(_));
    assert_eq!(causes_of_latest(&cluster, N1, applied), [own, first, second]);
    let answer = causes_of_latest(&cluster, N1, |output| matches!(output, Output::Reply(..)));
    assert_eq!(
        answer,
        [own, first, second, last_input(&cluster, N1)],
        "the answer should also name the report that the entry is applied"
    );
}

#[test]
fn repeated_disk_report_is_not_a_cause_of_commit() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    let own = last_input(&cluster, N1);
    let written = cluster.status(N1).write_issued.0;
    cluster.report_persisted(N1, written);
    cluster.inject(N2, N1, 1, accepted(2));
    let committed = event(|event| matches!(event, Event::Committed { upto, .. } if upto.0 == 2));
    assert_eq!(
        causes_of_latest(&cluster, N1, committed),
        [own, own.next().next()]
    );
}

#[test]
fn commit_at_follower_is_caused_by_append_with_new_commit_index() {
    let mut cluster = Cluster::of(3);
    cluster.elect(N1);
    cluster.propose(N1, "a").unwrap();
    cluster.deliver(sent_to(N2));
    cluster.deliver(sent_to(N1));
    cluster.deliver_one(|envelope| envelope.to == N2 && of_kind(MessageKind::AppendEntries)(envelope));
    let committed = event(|event| matches!(event, Event::Committed { upto, .. } if upto.0 == 2));
    // The last input is the harness's report that the command was applied. The append is the one before it.
    assert_eq!(
        causes_of_latest(&cluster, N2, committed),
        [last_input(&cluster, N2).previous()]
    );
}

#[test]
fn election_victory_is_caused_by_deciding_vote() {
    let mut cluster = Cluster::of(3);
    cluster.campaign(N1);
    cluster.disks_are_instant = false;
    cluster.inject(N2, N1, 1, VOTE_GRANTED);
    let became_leader = event(|event| matches!(event, Event::RoleChanged { to: Role::Leader, .. }));
    assert_eq!(
        causes_of_latest(&cluster, N1, became_leader),
        [last_input(&cluster, N1)]
    );
}

#[test]
fn events_at_start_have_no_cause() {
    let cluster = Cluster::of(1);
    let started = event(|event| {
        matches!(
            event,
            Event::RoleChanged {
                why: RoleReason::Started,
                ..
            } | Event::ElectionTimerReset {
                why: TimerReason::Started,
                ..
            }
        )
    });
    assert_eq!(causes_of_latest(&cluster, N1, started), []);
}
