//! Every clause that a caption can have in a run with stops and cuts, and when it is true.

use super::Kind::{Cause, Effect, Leader, Plain, Trouble};
use super::{Case, Claim};
use raft_narration::conditions::presets::PRESETS;
use raft_narration::conditions::rule::current_settings;
use raft_narration::conditions::sets_conditions;
use raft_narration::story::caption::STAND_MIN;
use raft_sim::raft::{CommitReason, RoleReason};
use raft_sim::{Action, Event, EventKind, Instant, NodeId, Observed, Role, Running};
use std::collections::BTreeSet;

/// For a clause that explains the drawing, and claims nothing about the cluster.
pub(super) const LEGEND: fn(&Case) -> bool = |_| true;

#[rustfmt::skip]
pub(super) const CLAIMS: &[Claim] = &[
    // Gestures.
    (Plain, "You stopped N|N is stopped|This page has stopped NS", |c| c.all(0, |node| !c.facts.runs(node))),
    (Plain, "This page has stopped # nodes", |c| u64::from(c.facts.0.nodes()) - running(c) == c.number(0)),
    (Plain, "(You|This page has) restarted NS|N is restarted|NS restart", |c| c.all(0, |node| c.facts.runs(node))),
    (Plain, "You cut the link between N and N", |c| c.facts.is_cut(c.node(0), c.node(1))),
    (Plain, "The link between N and N is cut", |c| c.facts.is_cut(c.node(0), c.node(1))),
    (Plain, "You healed the link between N and N|The link between N and N is healed", |c| !c.facts.is_cut(c.node(0), c.node(1))),
    (Plain, "You cut # links|# links are cut|This page has cut a link", |c| c.facts.has_cuts()),
    (Plain, "You healed # links|# links are healed", |c| c.facts.actions().filter(|action| matches!(action, Action::MendBoth { .. })).count() as u64 >= c.number(0)),
    (Plain, "(You|This page has) split the network|The network is split", |c| c.facts.has_cuts()),
    (Plain, "(You|This page has) healed all links|All links are healed|No link is cut", |c| !c.facts.has_cuts()),
    (Plain, "NS on one side|NS on the other", |c| is_side(c, 0)),
    (Plain, r"The groups are NS \| NS( \| NS)?( \| NS)?( \| NS)?( \| NS)?( \| NS)?", |c| (0..c.words.nodes.len()).all(|gap| is_side(c, gap))),
    (Plain, "It keeps only what is on its disk", |c| c.subject(|node| !c.facts.runs(node) && c.facts.0.machine(node).is_none_or(|state| state.iter().next().is_none()))),
    (Plain, "It starts with what is on its disk|They start with what is on their disks", |c| !c.subjects().is_empty() && c.subjects().iter().all(|node| was_just_restarted(c, *node))),
    (Effect, "NS (is|are) back", |c| c.all(0, |node| c.facts.runs(node) && was_just_restarted(c, node))),
    (Plain, "It was leader of term #", |c| c.subject(|node| c.facts.has_won(node, c.number(0)))),
    (Plain, "The rings are timers: when one runs out, its node starts an election", LEGEND),

    // What follows from them.
    (Effect, "Nothing changes for N and N: followers talk only to the leader", |c| (0..2).all(|gap| follows(c, c.node(gap)))),
    (Effect, "Nothing changes: followers talk only to the leader", |c| {
        c.facts.nodes(|node| c.facts.runs(node) && !follows(c, node)).len() == 1 && c.facts.nodes(|node| was_just_restarted(c, node)).is_empty()
    }),
    (Plain, "Try a link of N", |c| c.facts.working_leader() == Some(c.node(0))),
    (Effect, "Nothing changes, because N is not running", |c| !c.facts.runs(c.node(0))),
    (Effect, "N no longer hears N", |c| !c.facts.can_talk(c.node(0), c.node(1)) && c.facts.leads(c.node(1))),
    (Effect, "N still reaches a majority", |c| c.facts.leads(c.node(0)) && c.facts.has_majority(c.node(0))),
    (Effect, "N reaches no majority", |c| (c.facts.leads(c.node(0)) || c.subjects().contains(&c.node(0))) && !c.facts.has_majority(c.node(0))),
    (Effect, "N reaches N again", |c| c.facts.leads(c.node(0)) && c.facts.can_talk(c.node(0), c.node(1))),
    (Effect, "N reaches every running node again", |c| c.facts.leads(c.node(0)) && !c.facts.has_cuts()),
    (Effect, "The leaders NS hear each other again, and the newest term wins", |c| c.words.nodes[0] == c.facts.leaders() && !c.facts.has_cuts()),
    (Effect, "N and N can no longer vote for each other", |c| c.facts.is_cut(c.node(0), c.node(1))),
    (Effect, "N and N can vote for each other again", |c| c.facts.can_talk(c.node(0), c.node(1))),
    (Effect, "There is no leader, and it takes # votes to elect one", |c| c.facts.leaders().is_empty() && c.number(0) == c.facts.majority()),

    // Elections.
    (Trouble, "N starts an election", |c| c.facts.is(c.node(0), Role::Candidate)),
    (Trouble, "NS start an election", |c| c.all(0, |node| has_campaigned(c, node) && c.facts.runs(node)) && !c.facts.nodes(|node| c.facts.campaigns(node)).is_empty()),
    (Plain, "It heard of no winner of term #, and its timer ran out", |c| {
        c.facts.nodes(|node| c.facts.has_won(node, c.number(0))).is_empty() && c.subject(|node| timed_out(c, node))
    }),
    (Plain, "It did not hear from a leader before its election timer ran out", |c| c.subject(|node| timed_out(c, node))),
    (Plain, "They did not hear from a leader before their election timers ran out", |c| are_several(c) && c.subjects().iter().all(|node| timed_out(c, *node))),
    (Trouble, "N starts a pre-vote", |c| c.facts.is(c.node(0), Role::PreCandidate)),
    (Plain, "It asks whether it could win, without raising its term", |c| c.subject(|node| c.facts.is(node, Role::PreCandidate))),
    (Plain, "It hears nothing from N", |c| c.subject(|node| timed_out(c, node))),
    (Plain, "It won the pre-vote", |c| c.subject(|node| c.facts.events(node).find_map(|event| match event {
        Event::RoleChanged { to: Role::Candidate, why, .. } => Some(matches!(why, RoleReason::WonPreVote { .. })),
        _ => None,
    }) == Some(true))),
    (Effect, "It raises its term, but with check-quorum the others ignore it", |c| c.subject(|node| is_ignored(c, node))),
    (Effect, "N is refused", |c| {
        // Voters that keep to their leader send a candidate no reply.
        let is_over = !c.facts.is(c.node(0), Role::Candidate) || was_asked(c, c.node(0));
        !c.facts.leads(c.node(0)) && is_over && was_refused(c, c.node(0))
    }),
    (Plain, "Its log is behind, so N stays leader", |c| c.facts.leads(c.node(0)) && c.subject(|node| c.facts.last(node) < c.facts.last(c.node(0)))),
    (Plain, "The others still hear N", |c| c.facts.working_leader() == Some(c.node(0))),
    (Plain, "Its log is up to date, so the others agreed", |c| c.subject(|node| c.facts.is(node, Role::Candidate))),
    (Effect, "N follows N again", |c| c.facts.0.node(c.node(0)).unwrap().status.leader == Some(c.node(1))),
    (Plain, "It has raised no term, so N stays leader", |c| c.facts.leads(c.node(0))),
    (Leader, "N is leader of term #", leads_term),
    (Plain, "N is still leader of term #", leads_term),
    (Plain, "NS are still leaders of older terms", |c| c.all(0, |node| c.facts.leads(node) && Some(node) != c.facts.0.leader())),
    (Plain, "NS voted for it", |c| c.subject(|node| c.all(0, |voter| c.facts.has_voted(voter, node)))),
    (Plain, "NS voted for N", |c| c.all(0, |voter| c.facts.has_voted(voter, c.node(1)))),
    (Plain, "NS (was also a candidate|were also candidates)", |c| c.all(0, |node| has_campaigned(c, node))),
    (Plain, "NS refused N, whose log is behind", |c| c.all(0, |voter| c.facts.has_refused(voter, c.node(1)))),
    (Plain, "NS (has|have) voted for N", |c| c.all(0, |voter| voter == c.node(1) || c.facts.has_voted(voter, c.node(1)))),
    (Plain, "N has voted for itself", |c| has_campaigned(c, c.node(0))),
    (Plain, "N refused as the leader|NS refused, having just heard from leader N|NS cannot vote yet", refused_a_subject),
    (Plain, "NS (was|were) already in term #", |c| c.all(0, |node| has_reached(c, node, c.number(0)))),
    (Effect, "NS keeps? asking for votes", |c| c.all(0, |node| keeps_asking(c, node, Role::Candidate))),
    (Effect, "NS keeps? asking for pre-votes", |c| c.all(0, |node| keeps_asking(c, node, Role::PreCandidate))),
    (Effect, "NS (does|do) not get enough pre-votes", |c| c.all(0, |node| has_campaigned(c, node) && !c.facts.leads(node))),
    (Effect, "NS (does|do) not get enough votes in term #", |c| c.all(0, |node| !has_won_election(c, node))),
    (Effect, "Split vote in term #", |c| c.facts.nodes(|node| has_won_election(c, node)).is_empty()),
    (Plain, "NS got # votes? each|N got # votes?((, | and )N got # votes?)+", |c| {
        let mut got = c.words.numbers.iter().enumerate();
        got.all(|(gap, votes)| (*votes < c.facts.majority() || c.facts.deviates()) && c.all(gap, |node| has_counted(c, node, *votes)))
    }),
    (Plain, "# votes are needed|# are needed|needed: #", |c| {
        c.number(0) == c.facts.majority() || c.subject(|node| c.number(0) == c.facts.members(node).majority() as u64)
    }),
    (Plain, "Their timers ran out too close together", |c| have_timers_split(c, c.title.numbers[0])),
    (Effect, "N reaches nobody", |c| c.facts.reach(c.node(0)).iter().all(|node| *node == c.node(0))),
    (Effect, "N reaches only NS", |c| c.facts.nodes(|node| node != c.node(0) && c.facts.reach(c.node(0)).contains(&node)) == c.words.nodes[1]),
    (Effect, "Only NS can store it", |c| c.words.nodes[0].iter().any(|node| c.facts.reach(*node) == c.words.nodes[0])),
    (Effect, "No candidate can reach enough voters", |c| c.subjects().iter().all(|node| !c.facts.has_majority(*node))),
    (Plain, "Too few nodes answer", |c| c.subjects().iter().all(|node| !c.facts.leads(*node))),
    (Effect, "Its link to N is cut", |c| c.subjects().iter().any(|node| c.facts.is_cut(*node, c.node(0)))),
    (Effect, "N gives up its pre-vote", |c| !c.facts.leads(c.node(0)) && last_campaign(c, c.node(0)) == Some(Role::PreCandidate)),
    (Plain, "It has heard from N", |c| c.subject(|node| c.facts.events(node).any(|event| matches!(event, Event::FollowsLeader { leader, .. } if *leader == c.node(0))))),
    (Plain, "A pre-vote raises no term, so nobody was disturbed", |c| c.subject(|node| last_campaign(c, node) == Some(Role::PreCandidate))),
    (Trouble, "N steps down", |c| !c.facts.leads(c.node(0))),
    (Leader, "N has won term #", |c| c.facts.has_won(c.node(0), c.number(0))),
    (Plain, "Failed elections took N to term #", |c| c.facts.term(c.node(0)) >= c.number(0)),
    (Plain, "All adopt that term, but only an up-to-date log can win it", |c| c.subject(|node| has_changed_role(c, node, |why| matches!(why, RoleReason::HigherTerm { .. })))),
    (Plain, "Pre-vote prevents this", |c| c.facts.records().find_map(|record| match record.what {
        EventKind::Node(Event::RoleChanged { from, to: Role::Candidate, .. }) => Some(from != Role::PreCandidate),
        _ => None,
    }) == Some(true)),
    (Plain, "It has not heard from a majority for too long", |c| c.subject(|node| lost_quorum(c, node))),

    // Late effects.
    (Cause, "The (split|cut link) has left the nodes without a leader", |c| c.facts.has_acted(is_cut) && c.facts.leaders().is_empty()),
    (Cause, "Stopping N has left the nodes without a leader", |c| was_stopped_as_leader(c, c.node(0)) && c.facts.leaders().is_empty()),
    (Cause, "The (split|cut link) has delayed CMD, so the client keeps trying", |c| c.facts.has_acted(is_cut)),
    (Cause, "Stopping N has delayed CMD, so the client keeps trying", |c| was_stopped_as_leader(c, c.node(0))),
    (Cause, "The (split|cut link) led to an election", |c| c.facts.has_acted(is_cut) && !c.facts.nodes(|node| timed_out(c, node)).is_empty()),
    (Cause, "Stopping N led to an election", |c| was_stopped_as_leader(c, c.node(0)) && !c.facts.nodes(|node| timed_out(c, node)).is_empty()),

    (Cause, "Because of the (split|cut link), no (heartbeat came|majority answered) in time", |c| {
        c.facts.has_acted(is_cut) && has_waited_in_vain(c) && running(c) >= c.facts.majority()
    }),
    (Cause, "Because N was stopped, no (heartbeat came|majority answered) in time", |c| was_stopped_as_leader(c, c.node(0)) && has_waited_in_vain(c)),
    (Cause, "Because too few nodes were running, no (heartbeat came|majority answered) in time", |c| have_too_few_run(c) && has_waited_in_vain(c)),
    (Cause, "The loss of the majority has left the nodes without a leader", |c| have_too_few_run(c) && c.facts.leaders().is_empty()),
    (Cause, "The loss of the majority has delayed CMD, so the client keeps trying", have_too_few_run),
    (Cause, "The loss of the majority led to an election", |c| have_too_few_run(c) && !c.facts.nodes(|node| timed_out(c, node)).is_empty()),

    // States.
    (Effect, "No majority: # of # nodes (is|are) running", |c| c.words.numbers == [running(c), c.facts.0.nodes().into()] && running(c) < c.facts.majority()),
    (Effect, "No node has enough links left: a majority takes # nodes", |c| no_voter_has_majority(c) && c.number(0) == c.facts.majority()),
    (Effect, "There are # groups, and none is large enough: a majority is # running nodes", |c| {
        let groups = c.facts.groups();
        let is_small = |group: &Vec<NodeId>| (group.iter().filter(|node| c.facts.runs(**node)).count() as u64) < c.number(1);
        c.words.numbers == [groups.len() as u64, c.facts.majority()] && groups.iter().all(is_small)
    }),
    (Plain, "That is why clusters have an odd size", |c| {
        let voters = c.facts.0.configuration().all_voters();
        voters.iter().all(|node| 2 * c.facts.groups().iter().find(|group| group.contains(node)).unwrap().iter().filter(|other| voters.contains(other)).count() == voters.len())
    }),
    (Plain, "Without a majority, no leader can be elected and nothing can be committed", |c| no_voter_has_majority(c) && c.facts.leaders().is_empty()),
    (Plain, "NS still leads?, but cannot commit without a majority", |c| no_voter_has_majority(c) && c.words.nodes[0] == c.facts.leaders()),
    (Plain, "Neither half can commit", no_voter_has_majority),
    (Leader, "There are # leaders, but only N can commit", |c| {
        c.facts.leaders().len() as u64 == c.number(0) && c.facts.working_leader() == Some(c.node(0))
    }),
    (Plain, "N has no majority, so its CMD stays dashed", |c| {
        !c.facts.has_majority(c.node(0)) && c.facts.copies(c.node(0), c.command()).iter().any(|entry| !entry.committed_by_leader)
    }),
    (Plain, "NS (has|have) no majority, and (has|have) not heard of the newer term", |c| c.all(0, |node| c.facts.leads(node) && !c.facts.has_majority(node))),
    (Effect, "NS falls? behind", |c| c.facts.0.leader().is_some_and(|leader| c.all(0, |node| c.facts.last(node) != c.facts.last(leader)))),
    (Plain, "It is not running", |c| c.subject(|node| !c.facts.runs(node))),
    (Plain, "N cannot reach them", |c| are_several(c) && c.subjects().iter().all(|node| !c.facts.can_talk(c.node(0), *node))),
    (Plain, "Pre-vote keeps it from deposing N", |c| {
        c.facts.leads(c.node(0)) && c.subject(|node| c.facts.runs(node) && c.facts.last(node) < c.facts.last(c.node(0)))
    }),
    (Plain, "The others are still a majority", |c| c.facts.working_leader().is_some()),
    (Effect, "The leader keeps changing|A node that cannot hear it raises the term, so it must step down", |c| c.facts.has_cuts()),
    (Effect, "N cannot commit, and will not step down", |c| c.facts.leads(c.node(0)) && !c.facts.has_majority(c.node(0))),
    (Plain, "N could win an election, but still hears N", |c| c.facts.can_win(c.node(0)) && c.facts.can_talk(c.node(0), c.node(1))),
    (Effect, "No node can win an election|Those that reach a majority have logs that are behind", |c| c.facts.nodes(|node| c.facts.can_win(node)).is_empty()),
    (Plain, "No setting cures that", |c| c.facts.nodes(|node| c.facts.can_win(node)).is_empty()),

    // Writes.
    (Effect, "The client (keeps|starts) writing", |c| c.facts.0.is_writing()),
    (Effect, "The client stops writing", |c| !c.facts.0.is_writing()),
    (Effect, "The client leaves the writing to you|It begins no more writes of its own", |c| {
        !c.facts.0.is_writing() && c.facts.has_acted(|action| *action == Action::FinishWriting)
    }),
    (Plain, "It counts n up, one write at a time", |c| c.facts.0.submissions().filter(|one| c.facts.0.is_routine(one.id) && !one.state.is_settled()).count() <= 1),
    (Leader, "N commits each write once a majority stores it", |c| c.facts.working_leader() == Some(c.node(0))),
    (Trouble, "Writes have stopped", |c| c.facts.is_waiting() && !have_only_slowed(c, latest_outage(c))),
    (Effect, "Writes take longer", |c| has_kept_its_leader(c, latest_outage(c)) && c.facts.has_acted(sets_conditions) && !has_ended_stall(c, latest_outage(c))),
    (Plain, r"The client waited #\.# s for one", |c| named_outage(c).is_some()),
    (Plain, "CMD is not confirmed, so the client keeps trying", |c| is_open(c, c.command())),
    (Effect, r"Writes resumed after #\.# s", |c| named_outage(c).is_some() && !have_only_slowed(c, named_outage(c)) && has_settled_on_a_leader(c)),
    (Effect, r"Writes resumed after # outages, #\.# s in all", |c| {
        let lengths = c.facts.records().filter_map(|record| match record.what {
            EventKind::WritesResumed { since } => Some(record.at.since(since).0),
            _ => None,
        });
        // Later outages may have ended, and wait for the next caption.
        let lengths = Vec::from_iter(lengths);
        let mut series = lengths.windows(usize::try_from(c.number(0)).unwrap());
        series.any(|series| series.iter().sum::<u64>() / 10_000 == 100 * c.number(1) + c.number(2)) && has_settled_on_a_leader(c)
    }),
    (Plain, "No confirmed write was lost", |c| c.facts.0.violations().next().is_none()),
    (Effect, "(A|The|A second) client sends CMD to N|The client sends CMD again", |c| is_open(c, c.command())),
    (Plain, "N is not running", |c| !c.facts.runs(c.node(0))),
    (Plain, "N is not the leader and points to N|N named N as the leader", |c| has_sent_away(c, c.node(0))),
    (Plain, "N rejects it and cannot say who leads(, so the client will try the next node)?", |c| has_sent_away(c, c.node(0))),
    (Plain, "(The last node|N) did not answer in time|N could not confirm it|Only a leader can accept it", |c| is_open(c, c.command())),
    (Effect, "N copies CMD to the others", |c| c.facts.leads(c.node(0)) && c.facts.has(c.node(0), c.command())),
    (Plain, "It is committed once N knows that # of the # store it", counts_majority),
    (Plain, "Enough disks store it, but it is from term #: an entry of term #, such as the leader's empty one, .*", |c| {
        c.number(0) < c.number(1) && !c.facts.0.is_figure_2_only()
    }),
    (Effect, "CMD is committed|CMD is applied only once", |c| c.facts.is_committed(c.command())),
    (Effect, "The client has its answer to CMD", |c| c.facts.is_committed(c.command()) || c.facts.deviates() && !is_open(c, c.command())),
    (Plain, "A majority stores it: NS confirmed first", |c| c.words.nodes[0].len() as u64 >= majority_at_commit(c) && c.all(0, |node| c.facts.has(node, c.command()))),
    (Plain, "Entry # of term # commits everything before it", |c| c.facts.0.node_ids().any(|node| {
        c.facts.0.entry(node, raft_sim::Index(c.number(0))).is_some_and(|entry| entry.id.term.0 == c.number(1) && entry.committed_by_leader)
    })),
    (Plain, "That is why a new leader adds an empty entry", |c| !c.facts.0.is_figure_2_only() && c.facts.0.node_ids().any(|node| c.facts.has(node, "start"))),
    (Plain, "The client sent it again, so entries # and # both hold it", |c| c.facts.0.node_ids().any(|node| {
        c.words.numbers.iter().all(|index| c.facts.copies(node, c.command()).iter().any(|entry| entry.id.index.0 == *index))
    })),
    (Plain, "N skips entry #", |c| c.facts.0.node_ids().any(|node| c.facts.0.is_repeat(node, raft_sim::Index(c.number(0))))),
    (Effect, "N answers the client|It came from N", |c| c.facts.0.submissions().any(|one| one.state.is_settled())),
    (Plain, "N had accepted CMD, but did not confirm it, so the client asked again", |c| {
        c.facts.0.submissions().any(|one| one.attempts > 1) && c.facts.records().any(|record| record.node == Some(c.node(0)) && matches!(record.what, EventKind::Accepted { .. }))
    }),
    (Effect, "CMD (is stuck|waits for a leader|may be lost)", |c| !c.facts.is_committed(c.command())),
    (Effect, "CMD will be replaced|Another leader has committed an entry that this log lacks", |c| {
        c.facts.0.node_ids().any(|node| c.facts.copies(node, c.command()).iter().any(|entry| !entry.committed_by_leader))
    }),
    (Plain, "N is the leader and does not have it", |c| c.facts.leads(c.node(0)) && !c.facts.has(c.node(0), c.command())),
    (Plain, "NS (has it in its log|have it in their logs)", |c| c.all(0, |node| c.facts.has(node, c.command()))),
    (Plain, "Only NS (has it|have it, and none of them is running)", |c| c.facts.nodes(|node| c.facts.has(node, c.command()) && c.facts.runs(node)).is_empty()),
    (Plain, "No node has it in its log", |c| c.facts.nodes(|node| c.facts.has(node, c.command())).is_empty()),
    (Effect, "CMD(, CMD)?( and CMD)? (is|are) lost|# commands are lost|Nobody was promised CMD: it was never committed", |c| {
        // Under other rules, any copy can still be committed.
        !c.facts.is_committed(c.command()) && (!c.facts.deviates() || c.facts.nodes(|node| c.facts.has(node, c.command())).is_empty())
    }),
    (Plain, "(It was|They were) never committed, so the client was promised nothing", |c| !c.facts.is_committed(c.command())),
    (Effect, "The second client gives up on CMD|It got no confirmation", |c| !is_open(c, c.command())),

    // Catching up, and repairs.
    (Effect, "NS (is|are) catching up", |c| c.facts.0.leader().is_some_and(|leader| c.all(0, |node| c.facts.last(node) != c.facts.last(leader)))),
    (Plain, "N sends what NS missed", |c| c.all(1, |node| c.facts.can_talk(c.node(0), node))),
    (Effect, "NS (has|have) caught up", |c| c.all(0, |node| c.facts.0.running(node) != Some(Running::Stopped) && has_caught_up(c, node))),
    (Plain, "It got (# entr(y|ies)|a snapshot) from N", |c| c.subject(|node| c.facts.events(node).any(|event| {
        matches!(event, Event::FollowsLeader { leader, .. } if *leader == c.node(0))
    }))),
    (Plain, "N sent what they missed", are_several),
    (Effect, "N has repaired N's log", |c| has_lost_entry_in_sight(c, c.node(1), c.node(0))),
    (Plain, "N's CMD in entry # was never committed, so it is replaced", was_struck_uncommitted),
    (Plain, "N's CMD in entry # was never committed, but the client's retry was", |c| {
        was_struck_uncommitted(c) && (c.facts.is_committed(c.command()) || c.facts.has_snapshot())
    }),
    (Plain, "N's CMD was never committed, so nobody was promised it", |c| !c.facts.is_committed(c.command())),
    (Plain, "They agreed up to entry #, so N replaced the rest", |c| truncated_from(c, c.number(0) + 1)),
    (Plain, "They differed from the first entry on, so N replaced its whole log", |c| truncated_from(c, 1)),

    // What only stored runs, and those of a search, have.
    (Plain, "Message # from N to N is (delayed by .*|dropped|duplicated|delivered.*)|It was in flight from N to N", |c| c.facts.has_acted(|action| {
        matches!(action, Action::DelayMessage { name, .. } | Action::DropMessage { name } | Action::DuplicateMessage { name } | Action::DeliverMessage { name }
            if [name.from.node(), name.to.node()] == [Some(c.node(0)), Some(c.node(1))])
    })),
    (Plain, "N is asked to start an election", |c| c.facts.has_acted(|action| matches!(action, Action::TimeOut { node } if *node == c.node(0)))),
    (Plain, "# messages are dropped", |c| c.facts.has_acted(|action| matches!(action, Action::DropMessage { .. }))),
    (Plain, "It was told not to wait for its election timer", |c| c.subject(|node| was_asked(c, node))),
    (Plain, "They were told not to wait for their election timers", |c| c.subjects().iter().all(|node| was_asked(c, *node))),
    (Plain, "The link from N to N is cut|N cannot reach N", |c| c.facts.is_cut(c.node(0), c.node(1))),
    (Plain, "The link from N to N is set to .*", |c| c.facts.has_acted(|action| matches!(action, Action::SetLink { .. }))),
    (Plain, "The conditions change", |c| c.facts.has_acted(sets_conditions)),
    (Plain, "N's clock runs at .* speed", |c| c.facts.has_acted(|action| matches!(action, Action::SetClock { .. }))),
    (Effect, "The client asks N for [a-z]+", |c| c.facts.is_waiting()),
    (Plain, "N cannot reach a majority, so it does not know whether it is still leader", |c| c.facts.leads(c.node(0)) && !c.facts.has_majority(c.node(0))),
    (Effect, "N halts", |c| c.facts.0.node(c.node(0)).unwrap().status.halted.is_some()),
    (Plain, "A heartbeat says that entry # is stored here, but the log ends with entry #: data may be lost", |c| c.subject(|node| c.facts.last(node).index.0 == c.number(1))),
    (Plain, "Leader N is not in this node's member list: .*", |c| c.subject(|node| !c.facts.members(node).is_member(c.node(0)))),
    (Effect, "The members (are changing|have changed)", |c| c.facts.records().any(|record| matches!(record.what, EventKind::Node(Event::MembershipAppended { .. })))),
    (Plain, "N is removed, but asks for votes", |c| is_removed(c, c.node(0)) && last_campaign(c, c.node(0)) == Some(Role::Candidate)),
    (Plain, "N is removed, but asks for pre-votes", |c| is_removed(c, c.node(0)) && last_campaign(c, c.node(0)) == Some(Role::PreCandidate)),
    (Plain, "It does not know that, and gets no more heartbeats", |c| c.subject(|node| c.facts.members(node).is_member(node))),

    // Settings.
    (Plain, "(Pre-vote|Check-quorum) is now (on|off)(, and check-quorum off)?", |c| c.facts.has_acted(|action| matches!(action, Action::Configure { .. }))),
    (Plain, "Nodes ask before they start an election", |c| current_settings(c.facts.0).pre_vote),
    (Plain, "A leader without a majority stays|Nodes vote even while they hear a leader", |c| !current_settings(c.facts.0).check_quorum),
    (Plain, "A leader without a majority steps down", |c| current_settings(c.facts.0).check_quorum),
    (Plain, "You set the network to PRESET", |c| PRESETS.iter().any(|preset| c.facts.0.links().all(|link| link.settings == preset.conditions(c.facts.0.settings()).link))),
    (Effect, r"A message takes about #.ms(, and the links lose # in 100)?", |c| c.facts.0.links().all(|link| {
        let lost = c.words.numbers.get(1).copied().unwrap_or(0);
        link.settings.latency.0 == 1_000 * c.number(0) && u64::from(link.settings.loss_per_million) == 10_000 * lost
    })),
    (Effect, "You changed the conditions|(Links|Disks|Timeouts)((, | and )(disks|timeouts))* get new settings", |c| c.facts.actions().next().is_some_and(sets_conditions)),
];

pub(super) fn running(c: &Case) -> u64 {
    c.facts.nodes(|node| c.facts.runs(node)).len() as u64
}

pub(super) fn counts_majority(c: &Case) -> bool {
    c.words.numbers
        == [
            c.facts.majority(),
            c.facts.0.configuration().voters().len() as u64,
        ]
}

/// A change of members that has waited for a commit is appended in the same event, and its majority came too late for that.
fn majority_at_commit(c: &Case) -> u64 {
    let is_commit = |record: &&raft_sim::Record| {
        matches!(
            record.what,
            EventKind::Node(Event::Committed {
                why: CommitReason::Majority { .. },
                ..
            })
        )
    };
    let commit = c.facts.records().find(is_commit);
    let own = c
        .facts
        .records()
        .filter(|record| commit.is_some_and(|commit| commit.node == record.node));
    let mut changes = own.filter_map(|record| match &record.what {
        EventKind::Node(Event::MembershipAppended { configuration, .. }) => Some((record, configuration)),
        _ => None,
    });
    match (changes.next(), commit) {
        (Some((change, _)), Some(commit)) if change.id > commit.id && change.at == commit.at => {
            let first = u64::from(c.facts.0.settings().nodes) / 2 + 1;
            changes
                .next()
                .map_or(first, |(_, members)| members.majority() as u64)
        }
        _ => c.facts.majority(),
    }
}

fn no_voter_has_majority(c: &Case) -> bool {
    (c.facts.0.configuration().all_voters().into_iter()).all(|node| !c.facts.has_majority(node))
}

fn leads_term(c: &Case) -> bool {
    c.facts.leads(c.node(0)) && c.facts.term(c.node(0)) == c.number(0)
}

fn are_several(c: &Case) -> bool {
    c.subjects().len() > 1
}

fn is_side(c: &Case, gap: usize) -> bool {
    let others = c.facts.nodes(|node| !c.words.nodes[gap].contains(&node));
    c.all(gap, |node| {
        others.iter().all(|other| c.facts.is_cut(node, *other))
    })
}

pub(super) fn hears_leader(c: &Case, node: NodeId) -> bool {
    (c.facts.working_leader()).is_some_and(|leader| c.facts.can_talk(leader, node))
}

fn follows(c: &Case, node: NodeId) -> bool {
    c.facts.is(node, Role::Follower) && hears_leader(c, node)
}

fn has_changed_role(c: &Case, node: NodeId, is_reason: fn(&RoleReason) -> bool) -> bool {
    (c.facts.events(node)).any(|event| matches!(event, Event::RoleChanged { why, .. } if is_reason(why)))
}

const fn reason_to_campaign(event: &Event) -> Option<RoleReason> {
    match event {
        Event::RoleChanged {
            why:
                why @ (RoleReason::ElectionTimeout { .. } | RoleReason::Asked | RoleReason::HandedOver { .. }),
            ..
        } => Some(*why),
        _ => None,
    }
}

/// Why the node has begun its latest election.
pub(super) fn campaign_reason(c: &Case, node: NodeId) -> Option<RoleReason> {
    c.facts.events(node).find_map(reason_to_campaign)
}

pub(super) fn timed_out(c: &Case, node: NodeId) -> bool {
    matches!(campaign_reason(c, node), Some(RoleReason::ElectionTimeout { .. }))
}

/// Returns `true` if a timer has made each named node a candidate of this term.
fn have_timers_split(c: &Case, split: u64) -> bool {
    let is_start = |event: &Event| matches!(event, Event::RoleChanged { to: Role::Candidate, term, .. } if term.0 == split);
    let reason =
        |node| (c.facts.events(node).skip_while(|event| !is_start(event))).find_map(reason_to_campaign);
    let is_timer = |node| matches!(reason(node), Some(RoleReason::ElectionTimeout { .. }));
    c.named.len() > 1 && c.named.iter().copied().all(is_timer)
}

/// An action can also start an election.
fn has_campaigned(c: &Case, node: NodeId) -> bool {
    campaign_reason(c, node).is_some()
}

fn was_struck_uncommitted(c: &Case) -> bool {
    let mut copies = c
        .facts
        .0
        .node_ids()
        .flat_map(|node| c.facts.copies(node, c.command()));
    // A retry can get the same index in a later term.
    let struck = c.facts.events(c.node(0)).find_map(|event| match event {
        Event::Truncated { last, .. } => Some(last.term),
        _ => None,
    });
    !copies.any(|entry| {
        entry.committed_by_leader && entry.id.index.0 == c.number(0) && Some(entry.id.term) <= struck
    })
}

/// With a switch off or a wiped disk, a term can have several elections, and the clause is about the latest.
fn has_won_election(c: &Case, node: NodeId) -> bool {
    let latest = c.facts.events(node).find_map(|event| match event {
        Event::RoleChanged { to, term, .. } if term.0 == c.number(0) => {
            Some(*to).filter(|to| [Role::Leader, Role::Candidate].contains(to))
        }
        _ => None,
    });
    latest == Some(Role::Leader)
}

fn has_counted(c: &Case, node: NodeId, votes: u64) -> bool {
    let mut events = c.facts.events(node);
    votes == 1
        || events.any(
            |event| matches!(event, Event::VoteCounted { pre: false, yes, .. } if u64::from(*yes) == votes),
        )
}

/// With a rewritten rule, a term can fall again.
fn has_reached(c: &Case, node: NodeId, term: u64) -> bool {
    let mut events = c.facts.events(node);
    c.facts.term(node) >= term
        || events.any(|event| matches!(event, Event::TermRaised { to, .. } if to.0 >= term))
}

fn last_campaign(c: &Case, node: NodeId) -> Option<Role> {
    c.facts.events(node).find_map(|event| match event {
        Event::RoleChanged {
            to: to @ (Role::Candidate | Role::PreCandidate),
            ..
        } => Some(*to),
        _ => None,
    })
}

fn keeps_asking(c: &Case, node: NodeId, role: Role) -> bool {
    c.facts.runs(node) && !c.facts.leads(node) && last_campaign(c, node) == Some(role)
}

fn is_removed(c: &Case, node: NodeId) -> bool {
    let mut views = c.facts.0.node_ids().filter_map(|node| c.facts.0.node(node));
    views.any(|view| {
        !view.status.configuration.is_member(node) && view.status.commit >= view.status.configuration_index
    })
}

/// Returns `true` if a candidate reaches other nodes, and none of them has adopted its term.
fn is_ignored(c: &Case, node: NodeId) -> bool {
    let others = c
        .facts
        .nodes(|other| other != node && c.facts.can_talk(node, other));
    current_settings(c.facts.0).check_quorum
        && c.facts.is(node, Role::Candidate)
        && !others.is_empty()
        && others
            .iter()
            .all(|other| c.facts.term(*other) < c.facts.term(node))
}

/// Returns `true` if the latest gesture has restarted this node.
fn was_just_restarted(c: &Case, node: NodeId) -> bool {
    let mut acted = (c.facts.records()).filter_map(|record| match &record.what {
        EventKind::Acted(action) if action.request().is_none() => Some((record.at, action)),
        _ => None,
    });
    let at = acted.next().map(|(at, _)| at);
    (c.facts.records())
        .any(|record| Some(record.at) == at && record.what == EventKind::Acted(Action::Restart { node }))
}

/// Returns `true` if the node has what was committed when it last got entries.
fn has_caught_up(c: &Case, node: NodeId) -> bool {
    let is_append = |record: &&raft_sim::Record| {
        record.node == Some(node)
            && matches!(
                record.what,
                EventKind::Node(Event::Appended { .. }) | EventKind::Installed { .. }
            )
    };
    let mut before = c.facts.records().skip_while(|record| !is_append(record));
    let committed = before.find_map(|record| match record.what {
        EventKind::Node(Event::Committed { upto, .. }) => Some(upto),
        _ => None,
    });
    committed.is_some_and(|committed| c.facts.last(node).index >= committed)
}

/// Returns `true` if one leader has been at work since the start of an outage.
fn has_kept_its_leader(c: &Case, since: Option<Instant>) -> bool {
    let is_change = |what: &EventKind| matches!(what, EventKind::Node(Event::RoleChanged { from, to, .. }) if [*from, *to].contains(&Role::Leader));
    let mut records = c.facts.records().take_while(|record| Some(record.at) >= since);
    c.facts.working_leader().is_some() && !records.any(|record| is_change(&record.what))
}

fn has_ended_stall(c: &Case, since: Option<Instant>) -> bool {
    let mut records = c.facts.records().take_while(|record| Some(record.at) >= since);
    records.any(|record| matches!(record.what, EventKind::Acted(Action::UnstallDisk { .. })))
}

/// Returns `true` if a leader works, and any election is that of a node that is cut off and cannot win.
fn has_settled_on_a_leader(c: &Case) -> bool {
    let rivals = (c.facts).nodes(|node| {
        c.facts.campaigns(node)
            && c.facts.has_majority(node)
            && (hears_leader(c, node) || c.facts.can_win(node))
    });
    c.facts.working_leader().is_some() && rivals.is_empty()
}

/// Returns `true` if nothing but new conditions explains an outage.
fn have_only_slowed(c: &Case, since: Option<Instant>) -> bool {
    let actions = (c.facts.records())
        .filter(|record| matches!(&record.what, EventKind::Acted(action) if !sets_conditions(action)));
    let last_fault = actions.map(|record| record.at).next();
    let has_paused = c
        .facts
        .has_acted(|action| matches!(action, Action::Pause { .. } | Action::Suspend { .. }));
    let is_stalled = c.facts.0.node_ids().any(|node| c.facts.0.is_stalled(node));
    has_kept_its_leader(c, since)
        && c.facts.has_acted(sets_conditions)
        && last_fault < since
        && !has_paused
        && !is_stalled
}

/// Returns the start of the outage whose duration the clause gives, in seconds and hundredths.
fn named_outage(c: &Case) -> Option<Instant> {
    let hundredths = 100 * c.number(0) + c.number(1);
    c.facts.records().find_map(|record| match record.what {
        EventKind::WritesResumed { since } if record.at.since(since).0 / 10_000 == hundredths => Some(since),
        _ => None,
    })
}

fn latest_outage(c: &Case) -> Option<Instant> {
    c.facts.records().find_map(|record| match record.what {
        EventKind::WritesStalled { since } | EventKind::WritesResumed { since } => Some(since),
        _ => None,
    })
}

fn has_waited_in_vain(c: &Case) -> bool {
    !c.subjects().is_empty()
        && c.subjects()
            .iter()
            .all(|node| timed_out(c, *node) || lost_quorum(c, *node))
}

fn was_stopped_as_leader(c: &Case, node: NodeId) -> bool {
    let mut is_leader = false;
    let mut own = c
        .facts
        .0
        .journal()
        .iter()
        .filter(|record| record.node == Some(node));
    own.any(|record| match record.what {
        EventKind::Node(Event::RoleChanged { to, .. }) => {
            is_leader = to == Role::Leader;
            false
        }
        EventKind::Stopped { .. } => std::mem::take(&mut is_leader),
        _ => false,
    })
}

/// Returns `true` if fewer nodes than a majority were running at some time.
fn have_too_few_run(c: &Case) -> bool {
    let mut down = BTreeSet::new();
    c.facts.0.journal().iter().any(|record| {
        match record.what {
            EventKind::Stopped { .. } | EventKind::Paused => down.insert(record.node),
            EventKind::Acted(Action::Suspend { node }) => down.insert(Some(node)),
            EventKind::Started { .. } | EventKind::Resumed { .. } => down.remove(&record.node),
            EventKind::Acted(Action::Unsuspend { node }) => down.remove(&Some(node)),
            _ => return false,
        };
        (down.len() as u64) + c.facts.majority() > c.facts.0.configuration().voters().len() as u64
    })
}

fn was_asked(c: &Case, node: NodeId) -> bool {
    campaign_reason(c, node) == Some(RoleReason::Asked)
}

fn lost_quorum(c: &Case, node: NodeId) -> bool {
    has_changed_role(c, node, |why| matches!(why, RoleReason::NoQuorum { .. }))
}

fn was_refused(c: &Case, node: NodeId) -> bool {
    !c.facts.nodes(|voter| c.facts.has_refused(voter, node)).is_empty()
}

fn refused_a_subject(c: &Case) -> bool {
    c.all(0, |voter| {
        c.subjects().iter().any(|node| c.facts.has_refused(voter, *node))
    })
}

fn has_sent_away(c: &Case, node: NodeId) -> bool {
    (c.facts.records())
        .any(|record| record.node == Some(node) && matches!(record.what, EventKind::SentAway { .. }))
}

/// Returns `true` if a leader has made a node drop an entry that it had for long enough to be drawn.
fn has_lost_entry_in_sight(c: &Case, node: NodeId, by: NodeId) -> bool {
    let own = || c.facts.records().filter(|record| record.node == Some(node));
    own().any(|loss| {
        let EventKind::Node(Event::Truncated { first: lost, leader, .. }) = loss.what else {
            return false;
        };
        let earlier = own().skip_while(|record| record.id >= loss.id);
        let mut unseen = earlier.take_while(|record| loss.at.since(record.at) < STAND_MIN);
        leader == by
            && !unseen.any(|record| matches!(record.what, EventKind::Node(Event::Appended { first, .. }) if first.index <= lost.index))
    })
}

fn truncated_from(c: &Case, index: u64) -> bool {
    (c.facts.events(c.node(0)))
        .any(|event| matches!(event, Event::Truncated { first, .. } if first.index.0 == index))
}

pub(super) fn is_open(c: &Case, command: &str) -> bool {
    (c.facts.0.submissions())
        .any(|one| !one.state.is_settled() && is_written_as(&one.command.to_string(), command))
}

/// Returns `true` for a request such as `set x 5` and its short form, `x=5`.
pub(super) fn is_written_as(request: &str, short: &str) -> bool {
    request.ends_with(
        &short
            .replace(['=', '+', ':', '→'], " ")
            .replace("del ", "delete "),
    )
}

const fn is_cut(action: &Action) -> bool {
    matches!(action, Action::CutBoth { .. } | Action::Partition { .. })
}
