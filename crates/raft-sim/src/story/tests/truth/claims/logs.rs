//! Checks that event descriptions about logs, commits, members, snapshots and messages are true.

use super::*;

/// Returns what a leader commits: the index before the first entry, the last index, and the last entry.
fn counted_entry(scene: &Scene<'_>) -> Option<(Index, Index, LogId)> {
    let Event::Committed {
        from,
        upto,
        why: CommitReason::Majority { entry, .. },
    } = event(scene)?
    else {
        return None;
    };
    Some((*from, *upto, LogId::new(*entry, *upto)))
}

fn is_own(scene: &Scene<'_>, entry: LogId) -> Option<bool> {
    Some(entry.term == scene.after()?.term())
}

pub(super) const CLAIMS: &[(&str, Check)] = &[
    // Logs.
    (
        "committing an entry of its own term also commits all earlier ones",
        |scene, _| Some(scene.after()?.role() == Role::Leader),
    ),
    ("leader {} sent it", |scene, args| {
        let Event::Appended { first, last, .. } = event(scene)? else {
            return None;
        };
        let (_, message) = scene.message_of(args.node(0)?)?;
        Some(first == last && sent(message, first.index) == Some(first.term))
    }),
    ("leader {} sent them", |scene, args| {
        let Event::Appended { first, last, .. } = event(scene)? else {
            return None;
        };
        let (_, message) = scene.message_of(args.node(0)?)?;
        let are_sent = [first, last].map(|entry| sent(message, entry.index) == Some(entry.term));
        Some(first < last && are_sent == [true; 2])
    }),
    ("entry {} has term {} on {}, but term {} here", |scene, args| {
        let theirs = sent(scene.message_of(args.node(2)?)?.1, args.index(0)?);
        let ours = scene.before()?.log().term_at(args.index(0)?);
        Some(theirs == args.term(1) && ours == args.term(3))
    }),
    (
        "the append from {} ends before entry {}: correct Raft would keep the rest",
        |scene, args| {
            let Event::Truncated { first, .. } = event(scene)? else {
                return None;
            };
            Some(sent(scene.message_of(args.node(0)?)?.1, first.index).is_none())
        },
    ),
    (
        "the append follows entry {}, which is missing here",
        |scene, args| Some(scene.after()?.log().last().index < args.index(0)?),
    ),
    (
        "the append follows entry {} of term {}, but entry {} here has term {}",
        |scene, args| {
            let Event::AppendRefused { leader, .. } = event(scene)? else {
                return None;
            };
            let theirs = sent(scene.message_of(*leader)?.1, args.index(0)?);
            let ours = scene.after()?.log().term_at(args.index(0)?);
            Some(theirs == args.term(1) && ours == args.term(3) && args.index(2) == args.index(0))
        },
    ),
    ("this follows from {}'s reply", |scene, args| {
        Some(scene.message_of(args.node(0)?)?.1.kind().is_reply())
    }),
    ("{} refused its append", |scene, args| {
        Some(scene.message_of(args.node(0)?)?.1.is_refusal())
    }),
    (
        "it must first find the last entry that both logs share",
        |scene, _| Some(scene.after()?.role() == Role::Leader),
    ),
    (
        "according to the follower's reply, both logs match up to there",
        |scene, _| {
            let Event::Streaming { peer, next } = event(scene)? else {
                return None;
            };
            let status = scene.after()?.status();
            let known = status.progress.iter().find(|progress| progress.peer == *peer);
            Some(
                known.is_none_or(|known| known.next >= *next) && scene.message_of(*peer)?.1.kind().is_reply(),
            )
        },
    ),
    // Commits.
    (
        "it counted again; in correct Raft a commit index never falls",
        |scene, _| Some(scene.after()?.commit_index() < scene.before()?.commit_index()),
    ),
    (
        "by its count, entry {} is on {} of {} disks, but it is from the older term {}: correct Raft would wait",
        |scene, args| {
            let (from, upto, entry) = counted_entry(scene)?;
            let is_true = replicas(scene, entry, args.number(1)?, args.number(2)?)?;
            let is_older = entry.term < scene.after()?.term();
            let is_named = upto == args.index(0)? && entry.term == args.term(3)?;
            Some(is_true && is_older && is_named && from < upto)
        },
    ),
    (
        "by its count, entry {} is on {} of {} disks: correct Raft would wait for a majority",
        |scene, args| {
            let (_, upto, entry) = counted_entry(scene)?;
            let (holders, voters) = (args.number(1)?, args.number(2)?);
            Some(replicas(scene, entry, holders, voters)? && holders * 2 <= voters && upto == args.index(0)?)
        },
    ),
    (
        "by its count, entry {} is on {} of {} disks; this also commits earlier entries",
        |scene, args| {
            let (from, upto, entry) = counted_entry(scene)?;
            let (holders, voters) = (args.number(1)?, args.number(2)?);
            let is_majority = replicas(scene, entry, holders, voters)? && holders * 2 > voters;
            Some(is_majority && is_own(scene, entry)? && upto == args.index(0)? && from.next() < upto)
        },
    ),
    ("by its count, the entry is on {} of {} disks", |scene, args| {
        let (from, upto, entry) = counted_entry(scene)?;
        let (holders, voters) = (args.number(0)?, args.number(1)?);
        let is_majority = replicas(scene, entry, holders, voters)? && holders * 2 > voters;
        Some(is_majority && is_own(scene, entry)? && from.next() == upto)
    }),
    (
        "{} has reported this, but the logs may differ after entry {}: correct Raft would wait",
        |scene, args| {
            let Event::Committed { upto, .. } = event(scene)? else {
                return None;
            };
            Some(args.index(1)? < *upto && scene.message_of(args.node(0)?).is_some())
        },
    ),
    (
        "{} has reported this, and as far as this node knows, both logs match up to there",
        |scene, args| {
            let Event::Committed { upto, .. } = event(scene)? else {
                return None;
            };
            if let Some((_, None)) = scene.received {
                return heard_as_leader(scene, args.node(0)?);
            }
            let commit = match scene.message_of(args.node(0)?)?.1 {
                Message::AppendEntries { commit, .. } | Message::Heartbeat { commit, .. } => *commit,
                Message::InstallSnapshot(snapshot) => snapshot.last.index,
                _ => return Some(false),
            };
            Some(commit >= *upto && scene.after()?.status().verified >= *upto)
        },
    ),
    (
        "it counts enough disks, but the entry is from term {}: an entry of term {} must be committed first",
        |scene, args| {
            let Event::CommitHeldBack { entry, .. } = event(scene)? else {
                return None;
            };
            Some(entry.term == args.term(0)? && scene.after()?.term() == args.term(1)?)
        },
    ),
    // Messages that are held back or ignored.
    (
        "its disk has not confirmed a write that the message depends on",
        |scene, _| {
            let Event::Withheld { until, .. } = event(scene)? else {
                return None;
            };
            Some(
                *until
                    > scene
                        .before()
                        .map_or(WriteId(0), |node| node.status().write_persisted),
            )
        },
    ),
    ("term {} is over", |scene, args| {
        Some(args.term(0)? < scene.after()?.term())
    }),
    (
        "the message is from term {}, and this node is in term {}",
        |scene, args| Some(args.term(0)? < args.term(1)? && args.term(1)? == scene.after()?.term()),
    ),
    ("the message would overwrite a committed entry", |scene, _| {
        let Event::MessageDropped {
            why: DropReason::AgainstCommitted { commit },
            ..
        } = event(scene)?
        else {
            return None;
        };
        Some(scene.after()?.commit_index() == *commit)
    }),
    ("it is not the leader", |scene, _| {
        Some(scene.after()?.role() != Role::Leader)
    }),
    ("it already knows another leader of this term", |scene, _| {
        let leader = scene.after()?.leader()?;
        Some(Some(leader) != scene.received.as_ref()?.0.name.from.node())
    }),
    ("it is not waiting for this reply", |scene, _| {
        Some(scene.received.as_ref()?.1?.kind().is_reply())
    }),
    ("it does not follow {}, or is not a voter", |scene, args| {
        let node = scene.before()?;
        Some(node.leader() != args.node(0) || !node.configuration().is_voter(scene.who()))
    }),
    ("as far as it knows, {} is not a member", |scene, args| {
        Some(!scene.before()?.configuration().is_member(args.node(0)?))
    }),
    ("the message contains nothing new", |scene, _| {
        let (before, after) = (scene.before()?.status(), scene.after()?.status());
        Some((before.role, before.term, before.commit) == (after.role, after.term, after.commit))
    }),
    ("it is suspended", |scene, _| Some(scene.after()?.status().paused)),
    ("the message contains impossible numbers", always_true),
    // Members.
    (
        "its commit index has reached entry {}, which lists the members",
        |scene, args| Some(scene.after()?.commit_index() >= args.index(0)?),
    ),
    (
        "entry {}, which changed the members, was removed from its log",
        |scene, args| {
            let Event::MembershipReverted { from, to, .. } = event(scene)? else {
                return None;
            };
            Some(*from == args.index(0)? && to < from)
        },
    ),
    // Snapshots.
    (
        "a snapshot keeps the result of applied entries, so the log can be shortened",
        |scene, _| Some(scene.after()?.applied_index() >= scene.after()?.snapshot()?.last.index),
    ),
    ("a snapshot covers these entries", |scene, _| {
        Some(scene.after()?.log().base().index <= scene.after()?.snapshot()?.last.index)
    }),
    (
        "its log no longer has the entries that {} needs",
        |scene, args| {
            let status = scene.after()?.status();
            let peer = status
                .progress
                .iter()
                .find(|progress| Some(progress.peer) == args.node(0))?;
            Some(peer.next <= scene.after()?.log().base().index)
        },
    ),
    ("{} sent the snapshot instead of entries", |scene, args| {
        heard_as_leader(scene, args.node(0)?)
    }),
    ("no reply confirms that the snapshot arrived", always_true),
    // Requests to a node.
    ("it was asked to", |scene, _| {
        Some(follows_action(scene, |action| {
            matches!(action, Action::Transfer { .. })
        }))
    }),
    ("it did not hear from a new leader in time", |scene, _| {
        Some(scene.after()?.role() == Role::Leader)
    }),
    (
        "it was asked to, so that it can vote for another node",
        |scene, _| {
            Some(follows_action(scene, |action| {
                matches!(action, Action::ForgetLeader { .. })
            }))
        },
    ),
];
