//! What follows from a step: the messages that the node sends or holds back for its disk, and what it applies.

use super::caption::{entry_names, named_entry};
use super::outline::{Outline, content};
use super::turn::RECORDS_KEPT;
use super::{Facts, texts};
use crate::i18n;
use crate::nouns::{self, plain_names};
use raft_sim::edits::{Decision, RuleName, rule_behind};
use raft_sim::story::Importance;
use raft_sim::{
    Event, EventKind, Index, LossReason, MessageId, MessageKind, NodeId, Packet, PacketKind, Record, Term,
};

const NAMED_RECEIVERS_MAX: usize = 4;

/// Equal outputs share a line, which names all their receivers.
#[derive(Clone, Copy, PartialEq)]
enum Output<'a> {
    Sends(Outline<'a>),
    SendsAfterDisk(Outline<'a>),
    Lost {
        why: LossReason,
        is_for_client: bool,
    },
    Duplicated {
        is_for_client: bool,
    },
    Applies(Index, Index),
    /// An event that the simulator describes, and whether its node is the subject of the step.
    Event(&'a Record, bool),
}

pub(super) fn list(facts: &Facts<'_>) -> Vec<String> {
    let mut lines: Vec<(Output<'_>, Vec<NodeId>)> = Vec::new();
    for record in &facts.records {
        let (output, to) = match &record.what {
            EventKind::Sent(packet) => {
                let packet = facts.unmarked(*packet, content(facts, packet));
                (Output::Sends(Outline::of(facts, &packet)), packet.name.to.node())
            }
            _ if record.id == facts.input.id => continue,
            EventKind::Node(Event::Withheld { kind, to, .. }) => {
                let outline = Outline::of(facts, &withheld(facts, record, *kind, *to));
                (Output::SendsAfterDisk(outline), Some(*to))
            }
            &EventKind::Lost(packet, why) => {
                let is_for_client = packet.name.to.node().is_none();
                (Output::Lost { why, is_for_client }, packet.name.to.node())
            }
            EventKind::Duplicated { original, .. } => {
                let is_for_client = original.name.to.node().is_none();
                (Output::Duplicated { is_for_client }, original.name.to.node())
            }
            EventKind::Applied { first, upto } => (Output::Applies(*first, *upto), None),
            EventKind::CommandDecided { .. } | EventKind::Installed { .. } => {
                (Output::Event(record, true), None)
            }
            // The changes show these, or the message that follows.
            EventKind::Node(
                Event::RoleChanged { .. }
                | Event::SnapshotSent { .. }
                | Event::MembershipAppended { .. }
                | Event::MembershipCommitted { .. },
            )
            | EventKind::Accepted { .. }
            | EventKind::Asked { .. }
            | EventKind::Acted(_)
            | EventKind::Paused
            | EventKind::Started { .. }
            | EventKind::Stopped { .. } => continue,
            _ if record.id == facts.main.id && record.node.is_some() => continue,
            _ if i18n::describe(record).importance < Importance::Main || rule_behind(record).is_some() => {
                continue;
            }
            _ => {
                let is_own = record.node.is_some() && !matches!(record.what, EventKind::Broken(_));
                (Output::Event(record, is_own), None)
            }
        };
        match lines.iter_mut().find(|(other, _)| other.is_like(output, facts)) {
            Some((_, receivers)) => receivers.extend(to.filter(|to| !receivers.contains(to))),
            None => lines.push((output, to.into_iter().collect())),
        }
    }
    let words = |(output, receivers): &(Output<'_>, Vec<_>)| output.words(facts, receivers);
    lines.iter().map(words).collect()
}

impl Output<'_> {
    fn is_like(self, other: Self, facts: &Facts<'_>) -> bool {
        let named = |first, upto| {
            named_entry(facts.cluster, facts.node, first, upto).map(|entry| (entry.text, entry.store))
        };
        match (self, other) {
            // A session skips the second copy of a retried command.
            (Self::Applies(first, upto), Self::Applies(other_first, other_upto)) => {
                named(first, upto).is_some_and(|entry| Some(entry) == named(other_first, other_upto))
            }
            (Self::Event(one, _), Self::Event(other, _)) => match (&one.what, &other.what) {
                (EventKind::Broken(one), EventKind::Broken(other)) => one.invariant() == other.invariant(),
                (one, other) => one == other,
            },
            _ => self == other,
        }
    }

    fn words(self, facts: &Facts<'_>, receivers: &[NodeId]) -> String {
        let is_heartbeat = matches!(
            self,
            Self::Sends(Outline::Append(0, _)) | Self::SendsAfterDisk(Outline::Append(0, _))
        );
        let is_round = facts.cluster.is_figure_2_only() && is_heartbeat;
        let to = match receivers.len() {
            0 => texts::THE_CLIENT.into(),
            // With many names, the fields of a round of heartbeats would not fit into the line.
            count if is_round && count + 1 == facts.before.len() && count > NAMED_RECEIVERS_MAX => {
                texts::ALL_OTHERS.into()
            }
            _ => plain_names(receivers),
        };
        match self {
            Self::Sends(outline) => outline.words(&to),
            Self::SendsAfterDisk(outline) => texts::after_disk(&outline.words(&to)),
            Self::Lost { why, .. } => texts::lost_on_the_way(&to, &i18n::loss(why)),
            Self::Duplicated { .. } => texts::duplicated(&to),
            Self::Applies(first, upto) => texts::applies(&nouns::plain(&entry_names(facts, first, upto))),
            Self::Event(record, true) => i18n::describe(record).says,
            Self::Event(record, false) => i18n::describe(record).title(),
        }
    }
}

/// Returns the messages that wait for a disk, at most one for each link.
pub(super) fn waiting(facts: &Facts<'_>) -> Vec<Packet> {
    let (mut packets, mut outdated) = (Vec::<Packet>::new(), Vec::new());
    for record in facts.cluster.journal().iter().rev().take(RECORDS_KEPT) {
        let Some(node) = record.node.filter(|node| !outdated.contains(node)) else {
            continue;
        };
        match record.what {
            EventKind::Stopped { .. } | EventKind::Node(Event::TermRaised { .. }) => outdated.push(node),
            EventKind::Node(Event::Withheld { kind, to, until }) => {
                let status = facts.cluster.core(node).map(raft_sim::raft::Node::status);
                let name = MessageId::new(node, to, 0);
                if status.is_some_and(|status| status.write_persisted < until)
                    && packets.iter().all(|other| other.name != name)
                {
                    packets.push(Packet {
                        name,
                        ..withheld(facts, record, kind, to)
                    });
                }
            }
            _ => {}
        }
    }
    packets
}

/// The event of a message that waits has only its kind. It is a refusal if the same input has refused its receiver.
fn withheld(facts: &Facts<'_>, waits: &Record, kind: MessageKind, to: NodeId) -> Packet {
    let recent = facts.cluster.journal().iter().rev().take(RECORDS_KEPT);
    let refusal = recent
        .filter(|record| record.causes == waits.causes)
        .any(|record| match &record.what {
            EventKind::Node(
                Event::VoteRefused {
                    candidate: refused, ..
                }
                | Event::AppendRefused { leader: refused, .. }
                | Event::MessageDropped { from: refused, .. },
            ) => *refused == to,
            EventKind::Node(Event::RuleDecided(decision)) => {
                decision.rule == RuleName::Accept && !decision.result.is_true()
            }
            _ => false,
        });
    let accepts = |decision: &Decision| decision.rule != RuleName::Accept || decision.result.is_true();
    let is_refused_by_edit = facts.cluster.is_edited()
        && waits.id > facts.input.id
        && (facts.handled).is_some_and(|handled| !handled.decisions.iter().all(accepts));
    Packet {
        name: MessageId::new(to, to, 0),
        kind: PacketKind::Raft(kind),
        refusal: refusal || is_refused_by_edit,
        entries: 0,
        term: (waits.node.and_then(|node| facts.cluster.core(node)))
            .map_or(Term::ZERO, raft_sim::raft::Node::term),
        bytes: 0,
    }
}
