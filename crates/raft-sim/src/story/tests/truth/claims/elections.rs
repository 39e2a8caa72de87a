//! Explanations of roles, terms and votes in event descriptions, each with the condition under which it is
//! true.

use super::*;

fn counted_enough(scene: &Scene<'_>, args: &Args<'_>) -> Option<bool> {
    let (yes, needed) = (args.number(0)?, args.number(1)?);
    Some(counted(scene, yes, needed, true)? && yes >= needed)
}

fn counted_too_few(scene: &Scene<'_>, args: &Args<'_>) -> Option<bool> {
    let (yes, needed) = (args.number(0)?, args.number(1)?);
    Some(counted(scene, yes, needed, true)? && yes < needed)
}

/// Returns `true` if this many refusals make a majority impossible.
fn has_lost(scene: &Scene<'_>, refusals: u64) -> Option<bool> {
    let configuration = scene.after()?.configuration();
    let sets = [configuration.voters(), configuration.outgoing()];
    let cannot =
        |set: &&[NodeId]| set.len() as u64 - (set.len() as u64).min(refusals) < set.len() as u64 / 2 + 1;
    Some(counted(scene, refusals, configuration.majority() as u64, false)? && sets.iter().any(cannot))
}

pub(super) const CLAIMS: &[(&str, Check)] = &[
    // Roles.
    ("every node starts as a follower", |scene, _| {
        Some(scene.before().is_none())
    }),
    ("its election timeout of {} ran out", |scene, args| {
        let Event::RoleChanged {
            why: RoleReason::ElectionTimeout { timeout },
            ..
        } = event(scene)?
        else {
            return None;
        };
        let status = scene.before()?.status();
        let Some(timer) = status.election_timer else {
            // The core reports the timer only for voters.
            return Some(!status.configuration.is_voter(scene.who()));
        };
        let ran_out = timer.deadline <= scene.clock() && timer.started.plus(*timeout) <= timer.deadline;
        Some(ran_out && args.is_time(0, *timeout))
    }),
    ("it was asked to start one", |scene, _| {
        Some(follows_action(scene, |action| {
            matches!(action, Action::TimeOut { .. })
        }))
    }),
    (
        "it counted {} yes in its pre-vote, but needs at least {}: correct Raft would wait",
        counted_too_few,
    ),
    (
        "it counted {} yes in its pre-vote and needs at least {}",
        counted_enough,
    ),
    (
        "it counted 1 vote, but needs at least {}: correct Raft would wait",
        |scene, args| Some(counted(scene, 1, args.number(0)?, true)? && args.number(0)? > 1),
    ),
    ("it counted 1 vote and needs at least 1", |scene, _| {
        counted(scene, 1, 1, true)
    }),
    (
        "it counted {} votes, but needs at least {}: correct Raft would wait",
        counted_too_few,
    ),
    ("it counted {} votes and needs at least {}", counted_enough),
    ("it counted 1 refusal and can no longer win", |scene, _| {
        has_lost(scene, 1)
    }),
    ("it counted {} refusals and can no longer win", |scene, args| {
        has_lost(scene, args.number(0)?)
    }),
    (
        "a message from {} has term {}, newer than its own term {}",
        |scene, args| {
            let (term, _) = scene.message_of(args.node(0)?)?;
            Some(term == args.term(1)? && scene.before()?.term() == args.term(2)?)
        },
    ),
    (
        "it heard from leader {} {} ago by its own clock",
        |scene, args| {
            let heard = *scene.past.heard.get(&(scene.who(), args.node(0)?))?;
            let timeout = scene.cluster.timing_of(scene.who()).election_timeout_min;
            let ago = scene.clock().since(heard);
            Some(args.is_time(1, ago) && ago < timeout)
        },
    ),
    ("it heard from leader {}", |scene, args| {
        heard_as_leader(scene, args.node(0)?)
    }),
    (
        "it has not heard from a majority for {} by its own clock",
        |scene, args| {
            let Event::RoleChanged {
                why: RoleReason::NoQuorum { silence, .. },
                ..
            } = event(scene)?
            else {
                return None;
            };
            let node = scene.before()?;
            let (status, configuration) = (node.status(), node.configuration());
            let too_few = |set: &&[NodeId]| {
                let heard = |peer: NodeId| {
                    let peer = status.progress.iter().find(|progress| progress.peer == peer);
                    peer.is_none_or(|progress| scene.clock().since(progress.heard) < *silence)
                };
                set.iter().filter(|node| heard(**node)).count() < set.len() / 2 + 1
            };
            let sets = [configuration.voters(), configuration.outgoing()];
            Some(sets.iter().any(too_few) && args.is_time(0, *silence))
        },
    ),
    ("{} asked it to take over", |scene, args| {
        Some(matches!(scene.message_of(args.node(0)?)?.1, Message::TimeoutNow))
    }),
    (
        "its disk has been stalled for {} by its own clock",
        |scene, args| Some(args.is_time(0, scene.clock().since(scene.before()?.status().writes_since?))),
    ),
    (
        "it was removed from the voters, and that change is committed",
        |scene, _| {
            let status = scene.after()?.status();
            Some(!status.configuration.is_voter(scene.who()) && status.configuration_index <= status.commit)
        },
    ),
    ("it halts", |scene, _| Some(has_halted(scene))),
    ("it was stopped", |scene, _| Some(has_halted(scene))),
    ("a write to its disk failed", |scene, _| Some(has_halted(scene))),
    (
        "a heartbeat says that entry {} is stored here, but the log ends with entry {}: data may be lost",
        |scene, args| {
            let Message::Heartbeat { commit, .. } = scene.received.as_ref()?.1? else {
                return Some(false);
            };
            Some(*commit == args.index(0)? && scene.after()?.log().last().index == args.index(1)?)
        },
    ),
    (
        "leader {} is not in this node's member list: the nodes may have started with different members",
        |scene, args| {
            let leader = args.node(0)?;
            Some(!scene.after()?.configuration().is_member(leader) && heard_as_leader(scene, leader)?)
        },
    ),
    // Terms.
    (
        "it starts an election in its old term; correct Raft starts a new one",
        |scene, _| Some(scene.before()?.term() == scene.after()?.term()),
    ),
    ("every election starts a new term", |scene, _| {
        Some(scene.before()?.term() < scene.after()?.term())
    }),
    ("a message from {} has that term", |scene, args| {
        let Event::TermRaised { to, .. } = event(scene)? else {
            return None;
        };
        Some(scene.message_of(args.node(0)?)?.0 == *to)
    }),
    // Votes.
    ("both logs are empty: correct Raft would {}", |scene, args| {
        compared(scene, None, LogId::ZERO, LogId::ZERO, args.text(0))
    }),
    ("both logs are empty", |scene, _| {
        compared(scene, None, LogId::ZERO, LogId::ZERO, "alike")
    }),
    (
        "both logs end with entry {} of term {}: correct Raft would {}",
        |scene, args| compared(scene, None, args.entry(0)?, args.entry(0)?, args.text(2)),
    ),
    ("both logs end with entry {} of term {}", |scene, args| {
        compared(scene, None, args.entry(0)?, args.entry(0)?, "alike")
    }),
    (
        "{}'s log is {}: it ends with entry {} of term {}, {}'s with entry {} of term {}",
        |scene, args| {
            let names = Some((args.node(0)?, args.node(4)?));
            compared(scene, names, args.entry(2)?, args.entry(5)?, args.text(1))
        },
    ),
    (
        "{}'s log is {}: it ends with entry {} of term {}, {}'s is empty",
        |scene, args| {
            let names = Some((args.node(0)?, args.node(4)?));
            compared(scene, names, args.entry(2)?, LogId::ZERO, args.text(1))
        },
    ),
    (
        "{}'s log is {}: it is empty, {}'s ends with entry {} of term {}",
        |scene, args| {
            let names = Some((args.node(0)?, args.node(2)?));
            compared(scene, names, LogId::ZERO, args.entry(3)?, args.text(1))
        },
    ),
    (
        "{}'s log ends with entry {} of term {}, {}'s with entry {} of term {}: correct Raft would {}",
        |scene, args| {
            let names = Some((args.node(0)?, args.node(3)?));
            compared(scene, names, args.entry(1)?, args.entry(4)?, args.text(6))
        },
    ),
    (
        "{}'s log ends with entry {} of term {}, {}'s is empty: correct Raft would {}",
        |scene, args| {
            let names = Some((args.node(0)?, args.node(3)?));
            compared(scene, names, args.entry(1)?, LogId::ZERO, args.text(4))
        },
    ),
    (
        "{}'s log is empty, {}'s ends with entry {} of term {}: correct Raft would {}",
        |scene, args| {
            let names = Some((args.node(0)?, args.node(1)?));
            compared(scene, names, LogId::ZERO, args.entry(2)?, args.text(4))
        },
    ),
    (
        "{} yes and {} no so far; it needs at least {} yes",
        |scene, args| {
            let Event::VoteCounted { from, .. } = event(scene)? else {
                return None;
            };
            // If `votes_counted_once` is off, a vote that is counted twice looks like the vote of another
            // node.
            let twice = !scene.cluster.settings().rules.votes_counted_once;
            let is_from = *from == scene.who() || scene.message_of(*from).is_some() || twice;
            Some(is_from && args.number(2)? == scene.after()?.configuration().majority() as u64)
        },
    ),
    (
        "the request is from an old term; this node is in term {}",
        |scene, args| Some(scene.after()?.term() == args.term(0)?),
    ),
    ("it already voted for itself in this term", |scene, _| {
        Some(scene.before()?.vote()? == scene.who())
    }),
    ("it already voted for {} in this term", |scene, args| {
        Some(scene.before()?.vote()? == args.node(0)?)
    }),
    ("it is the leader of this term", |scene, _| {
        Some(scene.after()?.role() == Role::Leader)
    }),
    ("it already follows leader {}", |scene, args| {
        Some(scene.before()?.leader()? == args.node(0)?)
    }),
    (
        "it is the leader and heard from a majority {} ago by its own clock",
        |scene, args| {
            let Event::VoteRefused {
                why: VoteRefusal::HearsLeader { heard, .. },
                ..
            } = event(scene)?
            else {
                return None;
            };
            let timeout = scene.cluster.timing_of(scene.who()).election_timeout_min;
            Some(scene.after()?.role() == Role::Leader && *heard < timeout && args.is_time(0, *heard))
        },
    ),
    (
        "before its restart, it may have promised a leader not to vote for others",
        |scene, _| {
            let ago = scene.clock().since(*scene.past.started.get(&scene.who())?);
            let timeout = scene.cluster.timing_of(scene.who()).election_timeout_min;
            let restarted = scene.has_restarted(scene.who());
            Some(restarted && ago < timeout && scene.cluster.settings().reads.lease)
        },
    ),
    (
        "it promised a leader not to vote for others, and the promise still holds",
        |scene, _| {
            let Event::VoteRefused {
                why: VoteRefusal::Promised { left },
                ..
            } = event(scene)?
            else {
                return None;
            };
            let timeout = scene.cluster.timing_of(scene.who()).election_timeout_min;
            Some(*left > Micros(0) && *left <= timeout && scene.cluster.settings().reads.lease)
        },
    ),
    // Timers.
    ("it voted for {}", |scene, args| {
        Some(scene.after()?.vote()? == args.node(0)?)
    }),
    ("it has new timeouts", |scene, _| {
        let range = |core: &raft::Node| {
            (
                core.config().election_timeout_min,
                core.config().election_timeout_max,
            )
        };
        Some(range(scene.before()?) != range(scene.after()?))
    }),
    ("it has started", |scene, _| Some(scene.before().is_none())),
    ("it asks for votes", |scene, _| {
        Some(scene.after()?.role() != Role::Follower)
    }),
    ("its suspension ended", |scene, _| {
        Some(!scene.after()?.status().paused)
    }),
    (
        "its disk has stalled, so it does not start an election",
        |scene, _| Some(scene.before()?.status().writes_since.is_some()),
    ),
    ("it became a follower again", |scene, _| {
        Some(scene.before()?.role() != Role::Follower)
    }),
];
