//! Explanations of roles, terms and votes in event descriptions, each with the condition under which it is
//! true.

use super::*;

fn counted_enough(context: &EventContext<'_>, args: &Args<'_>) -> Option<bool> {
    let (yes, needed) = (args.number(0)?, args.number(1)?);
    Some(counted(context, yes, needed, true)? && yes >= needed)
}

fn counted_too_few(context: &EventContext<'_>, args: &Args<'_>) -> Option<bool> {
    let (yes, needed) = (args.number(0)?, args.number(1)?);
    Some(counted(context, yes, needed, true)? && yes < needed)
}

/// Returns `true` if this many refusals make a majority impossible.
fn has_lost(context: &EventContext<'_>, refusals: u64) -> Option<bool> {
    let configuration = context.after()?.configuration();
    let sets = [configuration.voters(), configuration.outgoing()];
    let cannot =
        |set: &&[NodeId]| set.len() as u64 - (set.len() as u64).min(refusals) < set.len() as u64 / 2 + 1;
    Some(counted(context, refusals, configuration.majority() as u64, false)? && sets.iter().any(cannot))
}

pub(super) const CLAIMS: &[(&str, Check)] = &[
    // Roles.
    ("every node starts as a follower", |context, _| {
        Some(context.before().is_none())
    }),
    ("its election timeout of {} ran out", |context, args| {
        let Event::RoleChanged {
            why: RoleReason::ElectionTimeout { timeout },
            ..
        } = event(context)?
        else {
            return None;
        };
        let status = context.before()?.status();
        let Some(timer) = status.election_timer else {
            // The core reports the timer only for voters.
            return Some(!status.configuration.is_voter(context.who()));
        };
        let ran_out = timer.deadline <= context.clock() && timer.started.plus(*timeout) <= timer.deadline;
        Some(ran_out && args.is_time(0, *timeout))
    }),
    ("it was asked to start one", |context, _| {
        Some(follows_action(context, |action| {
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
        |context, args| Some(counted(context, 1, args.number(0)?, true)? && args.number(0)? > 1),
    ),
    ("it counted 1 vote and needs at least 1", |context, _| {
        counted(context, 1, 1, true)
    }),
    (
        "it counted {} votes, but needs at least {}: correct Raft would wait",
        counted_too_few,
    ),
    ("it counted {} votes and needs at least {}", counted_enough),
    ("it counted 1 refusal and can no longer win", |context, _| {
        has_lost(context, 1)
    }),
    ("it counted {} refusals and can no longer win", |context, args| {
        has_lost(context, args.number(0)?)
    }),
    (
        "a message from {} has term {}, newer than its own term {}",
        |context, args| {
            let (term, _) = context.message_of(args.node(0)?)?;
            Some(term == args.term(1)? && context.before()?.term() == args.term(2)?)
        },
    ),
    (
        "it heard from leader {} {} ago by its own clock",
        |context, args| {
            let heard = *context.past.heard.get(&(context.who(), args.node(0)?))?;
            let timeout = context.cluster.timing_of(context.who()).election_timeout_min;
            let ago = context.clock().since(heard);
            Some(args.is_time(1, ago) && ago < timeout)
        },
    ),
    ("it heard from leader {}", |context, args| {
        heard_as_leader(context, args.node(0)?)
    }),
    (
        "it has not heard from a majority for {} by its own clock",
        |context, args| {
            let Event::RoleChanged {
                why: RoleReason::NoQuorum { silence, .. },
                ..
            } = event(context)?
            else {
                return None;
            };
            let node = context.before()?;
            let (status, configuration) = (node.status(), node.configuration());
            let too_few = |set: &&[NodeId]| {
                let heard = |peer: NodeId| {
                    let peer = status.progress.iter().find(|progress| progress.peer == peer);
                    peer.is_none_or(|progress| context.clock().since(progress.heard) < *silence)
                };
                set.iter().filter(|node| heard(**node)).count() < set.len() / 2 + 1
            };
            let sets = [configuration.voters(), configuration.outgoing()];
            Some(sets.iter().any(too_few) && args.is_time(0, *silence))
        },
    ),
    ("{} asked it to take over", |context, args| {
        Some(matches!(
            context.message_of(args.node(0)?)?.1,
            Message::TimeoutNow
        ))
    }),
    (
        "its disk has not finished a write for {} by its own clock",
        |context, args| {
            Some(args.is_time(0, context.clock().since(context.before()?.status().writes_since?)))
        },
    ),
    (
        "it was removed from the voters, and that change is committed",
        |context, _| {
            let status = context.after()?.status();
            Some(!status.configuration.is_voter(context.who()) && status.configuration_index <= status.commit)
        },
    ),
    ("it halts", |context, _| Some(has_halted(context))),
    ("it was stopped", |context, _| Some(has_halted(context))),
    ("a write to its disk failed", |context, _| {
        Some(has_halted(context))
    }),
    (
        "a heartbeat says that entry {} is stored here, but the log ends with entry {}: data may be lost",
        |context, args| {
            let Message::Heartbeat { commit, .. } = context.received.as_ref()?.1? else {
                return Some(false);
            };
            Some(*commit == args.index(0)? && context.after()?.log().last().index == args.index(1)?)
        },
    ),
    (
        "leader {} is not in this node's member list: the nodes may have started with different members",
        |context, args| {
            let leader = args.node(0)?;
            Some(!context.after()?.configuration().is_member(leader) && heard_as_leader(context, leader)?)
        },
    ),
    // Terms.
    (
        "it starts an election in its old term; correct Raft starts a new one",
        |context, _| Some(context.before()?.term() == context.after()?.term()),
    ),
    ("every election starts a new term", |context, _| {
        Some(context.before()?.term() < context.after()?.term())
    }),
    ("a message from {} has that term", |context, args| {
        let Event::TermRaised { to, .. } = event(context)? else {
            return None;
        };
        Some(context.message_of(args.node(0)?)?.0 == *to)
    }),
    // Votes.
    ("both logs are empty: correct Raft would {}", |context, args| {
        check_log_comparison(context, None, LogId::ZERO, LogId::ZERO, args.text(0))
    }),
    ("both logs are empty", |context, _| {
        check_log_comparison(context, None, LogId::ZERO, LogId::ZERO, "alike")
    }),
    (
        "both logs end with entry {} of term {}: correct Raft would {}",
        |context, args| check_log_comparison(context, None, args.entry(0)?, args.entry(0)?, args.text(2)),
    ),
    ("both logs end with entry {} of term {}", |context, args| {
        check_log_comparison(context, None, args.entry(0)?, args.entry(0)?, "alike")
    }),
    (
        "{}'s log is {}: it ends with entry {} of term {}, {}'s with entry {} of term {}",
        |context, args| {
            let names = Some((args.node(0)?, args.node(4)?));
            check_log_comparison(context, names, args.entry(2)?, args.entry(5)?, args.text(1))
        },
    ),
    (
        "{}'s log is {}: it ends with entry {} of term {}, {}'s is empty",
        |context, args| {
            let names = Some((args.node(0)?, args.node(4)?));
            check_log_comparison(context, names, args.entry(2)?, LogId::ZERO, args.text(1))
        },
    ),
    (
        "{}'s log is {}: it is empty, {}'s ends with entry {} of term {}",
        |context, args| {
            let names = Some((args.node(0)?, args.node(2)?));
            check_log_comparison(context, names, LogId::ZERO, args.entry(3)?, args.text(1))
        },
    ),
    (
        "{}'s log ends with entry {} of term {}, {}'s with entry {} of term {}: correct Raft would {}",
        |context, args| {
            let names = Some((args.node(0)?, args.node(3)?));
            check_log_comparison(context, names, args.entry(1)?, args.entry(4)?, args.text(6))
        },
    ),
    (
        "{}'s log ends with entry {} of term {}, {}'s is empty: correct Raft would {}",
        |context, args| {
            let names = Some((args.node(0)?, args.node(3)?));
            check_log_comparison(context, names, args.entry(1)?, LogId::ZERO, args.text(4))
        },
    ),
    (
        "{}'s log is empty, {}'s ends with entry {} of term {}: correct Raft would {}",
        |context, args| {
            let names = Some((args.node(0)?, args.node(1)?));
            check_log_comparison(context, names, LogId::ZERO, args.entry(2)?, args.text(4))
        },
    ),
    (
        "{} yes and {} no so far; a majority takes at least {}",
        |context, args| {
            let Event::VoteCounted { from, .. } = event(context)? else {
                return None;
            };
            // If `votes_counted_once` is off, a vote that is counted twice looks like the vote of another
            // node.
            let twice = !context.cluster.settings().rules.votes_counted_once;
            let is_from = *from == context.who() || context.message_of(*from).is_some() || twice;
            Some(is_from && args.number(2)? == context.after()?.configuration().majority() as u64)
        },
    ),
    (
        "the request is from an old term; this node is in term {}",
        |context, args| Some(context.after()?.term() == args.term(0)?),
    ),
    ("it already voted for itself in this term", |context, _| {
        Some(context.before()?.vote()? == context.who())
    }),
    ("it already voted for {} in this term", |context, args| {
        Some(context.before()?.vote()? == args.node(0)?)
    }),
    ("it is the leader of this term", |context, _| {
        Some(context.after()?.role() == Role::Leader)
    }),
    ("it already follows leader {}", |context, args| {
        Some(context.before()?.leader()? == args.node(0)?)
    }),
    (
        "it is the leader and heard from a majority {} ago by its own clock",
        |context, args| {
            let Event::VoteRefused {
                why: VoteRefusal::HearsLeader { heard, .. },
                ..
            } = event(context)?
            else {
                return None;
            };
            let timeout = context.cluster.timing_of(context.who()).election_timeout_min;
            Some(context.after()?.role() == Role::Leader && *heard < timeout && args.is_time(0, *heard))
        },
    ),
    (
        "before its restart, it may have promised a leader not to vote for others",
        |context, _| {
            let ago = context.clock().since(*context.past.started.get(&context.who())?);
            let timeout = context.cluster.timing_of(context.who()).election_timeout_min;
            let restarted = context.has_restarted(context.who());
            Some(restarted && ago < timeout && context.cluster.settings().reads.lease)
        },
    ),
    (
        "it promised a leader not to vote for others, and the promise still holds",
        |context, _| {
            let Event::VoteRefused {
                why: VoteRefusal::Promised { left },
                ..
            } = event(context)?
            else {
                return None;
            };
            let timeout = context.cluster.timing_of(context.who()).election_timeout_min;
            Some(*left > Micros(0) && *left <= timeout && context.cluster.settings().reads.lease)
        },
    ),
    // Timers.
    ("it voted for {}", |context, args| {
        Some(context.after()?.vote()? == args.node(0)?)
    }),
    ("it has new timeouts", |context, _| {
        let range = |core: &raft::Node| {
            (
                core.config().election_timeout_min,
                core.config().election_timeout_max,
            )
        };
        Some(range(context.before()?) != range(context.after()?))
    }),
    ("it has started", |context, _| Some(context.before().is_none())),
    ("it asks for votes", |context, _| {
        Some(context.after()?.role() != Role::Follower)
    }),
    ("its suspension ended", |context, _| {
        Some(!context.after()?.status().paused)
    }),
    (
        "its disk is late with a write, so it does not start an election",
        |context, _| Some(context.before()?.status().writes_since.is_some()),
    ),
    ("it became a follower again", |context, _| {
        Some(context.before()?.role() != Role::Follower)
    }),
];
