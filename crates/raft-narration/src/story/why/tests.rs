//! Tests of the answers to "why?": the causes of events and states.

use crate::story::why::*;
use raft_sim::{Action, Recording, Settings};

fn titles(why: &Why) -> Vec<&str> {
    why.steps.iter().map(|step| step.title.as_str()).collect()
}

/// Checks that the titles of the steps contain these texts, in this order. Other steps may be between them.
fn in_order(why: &Why, wanted: &[&str]) {
    let found = titles(why);
    let mut from = 0;
    for want in wanted {
        let at = found[from..].iter().position(|title| title.contains(want));
        from += at.unwrap_or_else(|| panic!("no \"{want}\" after step {from} of {found:#?}")) + 1;
    }
}

fn elected() -> (Cluster, NodeId) {
    let mut cluster = Cluster::new(Settings::plain(), raft_sim::OPENING_SEED).unwrap();
    cluster.run_until(Instant(500_000));
    let leader = cluster.leader().unwrap();
    (cluster, leader)
}

#[track_caller]
fn step_while(cluster: &mut Cluster, condition: impl Fn(&Cluster) -> bool) {
    const STEPS_MAX: u32 = 100_000;
    for _ in 0..STEPS_MAX {
        if !condition(cluster) {
            return;
        }
        cluster.step();
    }
    panic!("the condition still holds after {STEPS_MAX} steps");
}

#[test]
fn leader_explanation_lists_election_timeout_pre_votes_and_votes() {
    let (cluster, leader) = elected();
    let why = Why::of(&cluster, Question::Role(leader));
    assert_eq!(why.section, Some("§5.2"));
    in_order(
        &why,
        &[
            "timer runs out",
            "starts a pre-vote",
            "would vote for B",
            "counts a yes",
            "starts an election",
            "votes for B",
            "counts a yes",
            "becomes leader of term 1",
        ],
    );
    let votes = titles(&why)
        .iter()
        .filter(|title| title.contains(" votes for B"))
        .count();
    assert_eq!(votes, 2, "{:#?}", titles(&why));
}

#[test]
fn commit_explanation_includes_the_command_and_a_majority() {
    let (mut cluster, node) = elected();
    let command = "set x 5".into();
    cluster.act(Action::Submit { node, command }).unwrap();
    cluster.run_until(Instant(800_000));
    let why = Why::of(&cluster, Question::Entry(node, Index(2)));
    in_order(
        &why,
        &[
            "Set x 5 is submitted to",
            "The client sends set x 5 to B",
            "adds entry 2 to its log",
            "stores entry 2",
            "counts entries up to 2",
            "commits entry 2",
        ],
    );
    let found = titles(&why);
    let count = |part: &str| found.iter().filter(|title| title.contains(part)).count();
    assert_eq!(
        (count("stores entry 2"), count("counts entries up to 2")),
        (2, 2),
        "{found:#?}"
    );
    assert!(
        why.numbers.iter().any(|text| text.contains("3 of 5")),
        "{:?}",
        why.numbers
    );
}

#[test]
fn explanation_of_a_late_commit_names_the_slow_disk() {
    let (mut cluster, node) = elected();
    let others: Vec<_> = cluster.node_ids().filter(|other| *other != node).collect();
    for node in &others[..2] {
        cluster.act(Action::Stop { node: *node }).unwrap();
    }
    let slow = others[2];
    cluster.act(Action::StallDisk { node: slow }).unwrap();
    let command = "set x 5".into();
    cluster.act(Action::Submit { node, command }).unwrap();
    cluster.run_until(Instant(800_000));
    cluster.act(Action::UnstallDisk { node: slow }).unwrap();
    cluster.run_until(Instant(1_200_000));
    let why = Why::of(&cluster, Question::Entry(node, Index(2)));
    let disk = format!("{}'s disk confirms a write after 2", node_name(slow));
    in_order(&why, &["stores entry 2", &disk, "commits entry 2"]);
    let titles = titles(&why);
    let slow_writes = titles.iter().filter(|title| title.contains("confirms a write"));
    assert_eq!(slow_writes.count(), 1, "{titles:#?}");
}

/// Dissertation §6.4.
#[test]
fn explanation_of_a_read_at_a_follower_shows_its_exchange_with_the_leader() {
    for is_behind in [false, true] {
        let (mut cluster, leader) = elected();
        let follower = NodeId(1);
        if is_behind {
            cluster.act(Action::StallDisk { node: follower }).unwrap();
        }
        for (node, command, until) in [(leader, "set x 5", 600_000), (follower, "get x", 800_000)] {
            let command = command.into();
            cluster.act(Action::Submit { node, command }).unwrap();
            cluster.run_until(Instant(until));
        }
        if is_behind {
            cluster.act(Action::UnstallDisk { node: follower }).unwrap();
            cluster.run_until(Instant(900_000));
        }
        let read = cluster.submissions().last().unwrap().id;
        let why = Why::of(&cluster, Question::Answer(read));
        assert!(why.rule.contains("A follower asks the leader"), "{}", why.rule);
        in_order(
            &why,
            &[
                "The client sends get x to A",
                "A asks B for its commit index",
                "B tells A its commit index",
                "The client reads: x = 5",
            ],
        );
    }
}

#[test]
fn uncommitted_entry_is_explained_by_the_missing_majority() {
    let (mut cluster, node) = elected();
    let groups = vec![vec![node]];
    cluster.act(Action::Partition { groups }).unwrap();
    let command = "set x 5".into();
    cluster.act(Action::Submit { node, command }).unwrap();
    cluster.run_until(Instant(560_000));
    let why = Why::of(&cluster, Question::Entry(node, Index(2)));
    assert_eq!(why.numbers[0], texts::held_by(node_name(node), "B", 1, Some(3)));
}

#[test]
fn explanation_of_a_missing_leader_shows_the_votes_so_far() {
    let mut cluster = Cluster::new(Settings::plain(), raft_sim::OPENING_SEED).unwrap();
    cluster.run_until(Instant(160_000));
    let why = Why::of(&cluster, Question::Leader(NodeId(1)));
    assert!(
        why.numbers
            .contains(&texts::votes_so_far(node_name(NodeId(5)), 1, 0, Some(3))),
        "{:?}",
        why.numbers
    );
}

/// The last event in which the candidate followed a leader is about the stopped leader. That event does not
/// explain why the candidate has no leader.
#[test]
fn explanation_why_candidate_has_no_leader_mentions_its_pre_vote() {
    let (mut cluster, leader) = elected();
    cluster.act(Action::Stop { node: leader }).unwrap();
    let campaigns = |cluster: &Cluster| {
        let mut nodes = cluster.node_ids();
        nodes.find(|node| matches!(cluster.role(*node), Some(Role::PreCandidate | Role::Candidate)))
    };
    step_while(&mut cluster, |cluster| campaigns(cluster).is_none());
    let node = campaigns(&cluster).unwrap();
    let title = Why::of(&cluster, Question::Leader(node)).title;
    assert!(title.contains(" starts a pre-vote"), "{title}");
}

#[test]
fn role_explanation_ignores_the_pause_of_a_resumed_node() {
    let (mut cluster, node) = elected();
    let title = |cluster: &Cluster| Why::of(cluster, Question::Role(node)).title;
    cluster.act(Action::Pause { node }).unwrap();
    assert_eq!(title(&cluster), "B is paused");
    cluster.act(Action::Resume { node }).unwrap();
    assert_eq!(title(&cluster), "B becomes leader of term 1");
}

/// Figure 2: entries that are not on disk are lost.
#[test]
fn log_entry_lost_in_a_crash_is_explained_by_the_restart() {
    let (mut cluster, node) = elected();
    let command = "set x 5".into();
    cluster.act(Action::Submit { node, command }).unwrap();
    let last = |cluster: &Cluster| Observed::node(cluster, node).unwrap().status.last.index;
    step_while(&mut cluster, |cluster| last(cluster) < Index(2));
    cluster.act(Action::Stop { node }).unwrap();
    cluster.act(Action::Restart { node }).unwrap();
    assert_eq!(last(&cluster), Index(1));
    let title = Why::of(&cluster, Question::LastEntry(node)).title;
    assert_eq!(title, "B restarts");
}

/// Dissertation §6.2: the leader steps down although it has seen neither a newer term nor another leader.
#[test]
fn step_down_of_an_isolated_leader_is_explained_by_check_quorum() {
    let (mut cluster, node) = elected();
    let groups = vec![vec![node]];
    cluster.act(Action::Partition { groups }).unwrap();
    step_while(&mut cluster, |cluster| cluster.role(node) == Some(Role::Leader));
    let why = Why::of(&cluster, Question::Role(node));
    assert_eq!(why.section, Some("dissertation §6.2"));
    assert!(why.rule.contains("not heard from a majority"), "{}", why.rule);
    in_order(&why, &["is lost", "steps down"]);
}

#[test]
fn election_after_a_partition_is_explained_by_a_lost_heartbeat() {
    let (mut cluster, node) = elected();
    let groups = vec![vec![node]];
    cluster.act(Action::Partition { groups }).unwrap();
    step_while(&mut cluster, |cluster| {
        cluster.leader().is_none_or(|leader| leader == node)
    });
    let why = Why::of(&cluster, Question::Role(cluster.leader().unwrap()));
    in_order(&why, &["is lost", "timer runs out", "becomes leader of term 2"]);
}

#[test]
fn election_is_explained_by_the_leader_crash_even_after_a_long_term() {
    let (mut cluster, node) = elected();
    cluster.run_until(Instant(60_000_000));
    cluster.act(Action::Stop { node }).unwrap();
    step_while(&mut cluster, |cluster| {
        cluster.leader().is_none_or(|leader| leader == node)
    });
    let why = Why::of(&cluster, Question::Role(cluster.leader().unwrap()));
    in_order(&why, &["stop", "timer runs out", "becomes leader of term 2"]);
}

#[test]
fn explanation_of_figure_8_leads_from_the_commit_to_the_violation() {
    let text = include_str!("../../../../../tests/counterexamples/commit_only_own_term.json");
    let cluster = Recording::from_json(text).unwrap().replay().unwrap();
    let (event, violation) = cluster.violations().next().unwrap();
    let why = Why::of(&cluster, Question::Event(event));
    assert_eq!(why.steps.last().unwrap().event, event);
    in_order(
        &why,
        &[
            "commits entries 1 and 2",
            "A becomes leader of term 5",
            i18n::invariant_name(violation.invariant()),
        ],
    );
    assert!(why.steps.len() > 4, "{:#?}", titles(&why));
}

#[test]
fn client_answer_explanation_shows_commit_or_missing_majority() {
    let (mut cluster, node) = elected();
    let command = "set x 5".to_owned();
    cluster
        .act(Action::Submit {
            node,
            command: command.clone(),
        })
        .unwrap();
    cluster.run_until(Instant(800_000));
    let id = |cluster: &Cluster| cluster.submissions().last().unwrap().id;
    let why = Why::of(&cluster, Question::Answer(id(&cluster)));
    assert_eq!(why.section, Some("§8"));
    in_order(
        &why,
        &[
            "Set x 5 is submitted to",
            "commits entry 2",
            "The client gets an answer: x = 5",
        ],
    );
    let groups = vec![vec![node]];
    cluster.act(Action::Partition { groups }).unwrap();
    cluster.act(Action::Submit { node, command }).unwrap();
    cluster.run_until(Instant(850_000));
    let why = Why::of(&cluster, Question::Answer(id(&cluster)));
    assert_eq!(why.numbers[0], texts::held_by(node_name(node), "B", 1, Some(3)));
}

#[test]
fn violated_invariant_is_explained_by_its_definition_and_paper_section() {
    let text = include_str!("../../../../../tests/counterexamples/commit_only_own_term.json");
    let cluster = Recording::from_json(text).unwrap().replay().unwrap();
    let (event, violation) = cluster.violations().next().unwrap();
    let why = Why::of(&cluster, Question::Event(event));
    assert_eq!(why.rule, i18n::invariant_description(violation.invariant()));
    assert_eq!(why.section, Some(violation.invariant().section()));
}

#[test]
fn end_of_an_outage_is_explained_by_stop_timeout_election_and_commit() {
    let mut cluster = Cluster::new(Settings::plain().for_traffic(), 7).unwrap();
    cluster.run_until(Instant(1_000_000));
    cluster.act(crate::conditions::START_WRITING).unwrap();
    cluster.run_until(Instant(1_500_000));
    let node = cluster.leader().unwrap();
    cluster.act(Action::Stop { node }).unwrap();
    cluster.run_until(Instant(3_000_000));
    let mut records = cluster.journal().iter();
    let resumed = records.find(|record| matches!(record.what, EventKind::WritesResumed { .. }));
    let why = Why::of(&cluster, Question::Event(resumed.unwrap().id));
    in_order(&why, &["stop", "vote", "leader", "commits", "write again"]);
    assert_eq!(why.steps.len(), 5, "{:#?}", titles(&why));
}
