//! Explanations about clients, nodes, disks and links in event descriptions, each with the condition under
//! which it is true.

use super::*;

pub(super) const CLAIMS: &[(&str, Check)] = &[
    // Clients.
    ("the command was meant for this node", |context, _| {
        Some(follows_action(context, |action| {
            matches!(action, Action::Submit { .. } | Action::SubmitTo { .. })
        }))
    }),
    ("the previous node named this one as leader", |context, _| {
        let EventKind::Asked { submission, node, .. } = &context.record.what else {
            return None;
        };
        let named = earlier(context, |what| match what {
            EventKind::SentAway { submission: of, hint } => {
                (of == submission && *hint == Some(*node)).then_some(())
            }
            _ => None,
        });
        Some(named.is_some())
    }),
    ("it sends one write after another", |context, _| {
        let EventKind::Asked { submission, .. } = context.record.what else {
            return None;
        };
        Some(context.cluster.is_routine(submission))
    }),
    ("the request failed at the previous node", always_true),
    ("the previous node did not answer in time", always_true),
    (
        "a session numbers its commands, so that none is applied twice",
        |context, _| Some(context.cluster.settings().client.sessions),
    ),
    ("its session has room for another command", |context, _| {
        Some(context.cluster.settings().client.sessions)
    }),
    ("it is the leader of term {}", |context, args| {
        Some(led(context, context.who(), args.term(0)?))
    }),
    ("as far as it knows, the leader is {}", |context, args| {
        let (EventKind::SentAway {
            hint: Some(leader), ..
        }
        | EventKind::PassedOn { to: leader, .. }) = &context.record.what
        else {
            return None;
        };
        let known = [context.before()?.leader(), context.after()?.leader()];
        Some(
            context.after()?.role() != Role::Leader
                && *leader == args.node(0)?
                && known.contains(&Some(*leader)),
        )
    }),
    (
        "it cannot accept the request at the moment and does not name a leader",
        |context, _| {
            let EventKind::SentAway { hint, .. } = &context.record.what else {
                return None;
            };
            Some(hint.is_none())
        },
    ),
    (
        "a read changes nothing, so it needs no entry in the log",
        always_true,
    ),
    ("the node had applied all entries up to {}", |context, args| {
        let from = context.received.as_ref()?.0.name.from.node()?;
        // After a restart, a node may have applied fewer entries than when it answered.
        Some(
            context
                .node_after(from)
                .is_none_or(|node| node.applied_index() >= args.index(0).unwrap())
                || context.has_restarted(from),
        )
    }),
    (
        "according to a node, an entry of term {} replaced entry {} of term {}",
        |context, args| {
            let EventKind::Superseded { entry, by, .. } = &context.record.what else {
                return None;
            };
            Some(*by == args.term(0)? && *entry == args.entry(1)?)
        },
    ),
    ("an entry of term {} replaced the change", always_true),
    ("it applied entry {}", |context, args| {
        Some(context.after()?.applied_index() >= args.index(0)?)
    }),
    ("entry {} created it", |context, args| {
        let index = args.index(0)?;
        let mut nodes = context.cluster.ids();
        Some(nodes.any(|node| {
            let entry = context.cluster.entry(node, index);
            entry.is_none_or(|entry| entry.text == EntryText::Register)
        }))
    }),
    ("no node has told it whether the command was applied", always_true),
    ("it is the result of the command in entry {}", |context, args| {
        let (EventKind::Answered { entry, .. }
        | EventKind::ChangeDecided {
            outcome: raft::Outcome::Applied(entry),
        }) = &context.record.what
        else {
            return None;
        };
        Some(entry.index == args.index(0)?)
    }),
    ("the node that answered does not have this session", always_true),
    // Nodes and disks.
    ("the log on disk is empty", |context, _| {
        let EventKind::Flushed { last, .. } = &context.record.what else {
            return None;
        };
        Some(*last == LogId::ZERO)
    }),
    ("the log on disk ends with entry {}", |context, args| {
        let EventKind::Flushed { last, .. } = &context.record.what else {
            return None;
        };
        Some(last.index == args.index(0)?)
    }),
    (
        "it crashed during the write, so the checksum does not match",
        always_true,
    ),
    ("its disk stores term {} and an empty log", |context, args| {
        Some(context.after()?.term() >= args.term(0)?)
    }),
    (
        "its disk stores term {} and the log up to entry {}",
        |context, args| Some(context.after()?.term() >= args.term(0)?),
    ),
    ("it keeps only what is on its disk", |context, _| {
        Some(context.after().is_none())
    }),
    ("1 write did not reach its disk and is lost", |context, _| {
        Some(context.after().is_none())
    }),
    ("{} writes did not reach its disk and are lost", |context, _| {
        Some(context.after().is_none())
    }),
    ("it does nothing, but keeps its memory", |context, _| {
        Some(context.cluster.running(context.who()) == Some(Running::Paused))
    }),
    ("nothing was waiting for it", always_true),
    ("1 event was waiting for it", always_true),
    ("{} events were waiting for it", always_true),
    ("its disk failed", |context, _| Some(has_halted(context))),
    ("its memory holds only part of the log", always_true),
    // Messages.
    ("this link loses some messages", |context, _| {
        let EventKind::Lost(packet, LossReason::Chance) = &context.record.what else {
            return None;
        };
        let (from, to) = (packet.name.from.node()?, packet.name.to.node()?);
        let mut links = context.cluster.links();
        Some(links.any(|link| (link.from, link.to) == (from, to) && link.settings.loss_per_million > 0))
    }),
    ("the link from {} to {} is cut", |context, args| {
        let mut links = context.cluster.links();
        Some(links.any(|link| Some(link.from) == args.node(0) && Some(link.to) == args.node(1) && link.cut))
    }),
    ("{} is stopped", |context, args| {
        Some(context.cluster.running(args.node(0)?) == Some(Running::Stopped))
    }),
    ("the message was dropped", always_true),
    ("too many messages are waiting for {}", always_true),
];
