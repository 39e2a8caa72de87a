//! Explains why a node was allowed to answer a read: a majority answered the leader's heartbeats, the leader
//! had a lease, or a follower had asked the leader (§8; dissertation §6.4). The reason is derived from the
//! journal.

use crate::features::client::texts;
use raft_sim::{
    Cluster, EventId, EventKind, Journal, MessageKind, NodeId, Packet, PacketKind, SubmissionId, node_name,
};

/// Explains why each of these reads was answered. Reads whose answer is not in the journal are omitted.
pub(crate) fn explain_reads(cluster: &Cluster, reads: &[SubmissionId]) -> Vec<(SubmissionId, String)> {
    if reads.is_empty() {
        return Vec::new();
    }
    let journal = cluster.journal();
    let answers = journal.iter().rev().filter_map(|record| match &record.what {
        EventKind::Sent(Packet {
            kind: PacketKind::Answer(id),
            ..
        }) if reads.contains(id) => Some((*id, record.node?, record.causes.as_slice())),
        _ => None,
    });
    let mut found: Vec<(SubmissionId, String)> = Vec::new();
    for (id, node, causes) in answers {
        if found.iter().all(|(known, _)| *known != id) {
            found.push((id, explain_read(cluster, node, causes)));
        }
        if found.len() == reads.len() {
            break;
        }
    }
    found
}

fn explain_read(cluster: &Cluster, node: NodeId, causes: &[EventId]) -> String {
    let journal = cluster.journal();
    let lease = cluster.settings().reads.lease;
    let find_delivery = |causes: &[EventId], kind: MessageKind| {
        causes.iter().find_map(|cause| {
            let record = journal.get(*cause)?;
            match &record.what {
                EventKind::Delivered(packet) if packet.kind == PacketKind::Raft(kind) => {
                    Some((packet.name.from.node()?, record.causes.as_slice()))
                }
                _ => None,
            }
        })
    };
    let confirmed = |causes: &[EventId]| {
        find_delivery(causes, MessageKind::HeartbeatReply).is_some()
            || find_delivery(causes, MessageKind::AppendEntriesReply).is_some()
    };
    let applied = causes.iter().any(|cause| {
        let record = journal.get(*cause);
        matches!(record.map(|record| &record.what), Some(EventKind::Applied { .. }))
    });
    let explanation = match find_delivery(causes, MessageKind::ReadIndexReply) {
        Some((leader, sent)) => {
            let sender_causes = sent.iter().flat_map(|event| causes_of(journal, *event));
            let sender_causes: Vec<EventId> = sender_causes.copied().collect();
            let leased = lease && !confirmed(&sender_causes);
            texts::read_by_leader(node_name(leader), leased)
        }
        None if confirmed(causes) => texts::read_by_round(node_name(node)),
        None if lease => texts::read_by_lease(node_name(node)),
        None => texts::read_alone(node_name(node)),
    };
    if applied {
        texts::read_once_applied(&explanation)
    } else {
        explanation
    }
}

fn causes_of(journal: &Journal, event: EventId) -> &[EventId] {
    journal.get(event).map_or(&[], |record| record.causes.as_slice())
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Action, Instant, Observed, Settings};

    /// Returns the explanations for a read at the leader and a read at a follower.
    fn explanations(lease: bool) -> [String; 2] {
        let mut settings = Settings::plain();
        settings.reads.lease = lease;
        let mut cluster = Cluster::new(settings, 7).unwrap();
        cluster.run_until(Instant(1_000_000));
        let leader = cluster.leader().unwrap();
        let follower = cluster.node_ids().find(|node| *node != leader).unwrap();
        for node in [leader, follower] {
            let command = "get x".to_owned();
            cluster.act(Action::Submit { node, command }).unwrap();
        }
        cluster.run_until(Instant(1_500_000));
        let reads: Vec<_> = cluster.submissions().map(|read| read.id).collect();
        let mut found = explain_reads(&cluster, &reads);
        found.sort_by_key(|(id, _)| *id);
        [found[0].1.clone(), found[1].1.clone()]
    }

    /// Read-only requests are described in §8 of the paper.
    #[test]
    fn read_explanation_mentions_majority_that_confirmed_leader() {
        let [leader, follower] = explanations(false);
        assert!(leader.contains("a majority confirmed"), "{leader}");
        assert!(
            follower.contains("asked the leader") && !follower.contains("lease"),
            "{follower}"
        );
    }

    /// Leases are described in §6.4.1 of the dissertation.
    #[test]
    fn read_explanation_mentions_lease_if_lease_reads_are_enabled() {
        let [leader, follower] = explanations(true);
        assert!(leader.contains("lease"), "{leader}");
        assert!(follower.contains("lease"), "{follower}");
    }
}
