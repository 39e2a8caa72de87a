//! Tests of the inspector's rows, together with the explanations that they lead to.

use super::Inspector;
use crate::i18n;
use raft_lab::Selection;
use raft_narration::story::why::texts;
use raft_narration::story::why::{Question, Why};
use raft_sim::{Action, Cluster, Index, Instant, NodeId, Observed, Settings, Tapes, node_name};
use raftarium_tests::host::{Host, START_UNIX_MICROS};

fn elected() -> (Cluster, NodeId) {
    let mut cluster = Cluster::new(Settings::plain(), raft_sim::OPENING_SEED).unwrap();
    cluster.run_until(Instant(500_000));
    let leader = cluster.leader().unwrap();
    (cluster, leader)
}

#[test]
fn explanations_in_the_inspector_cite_a_rule_and_a_paper_section() {
    let (mut cluster, leader) = elected();
    let command = "set x 5".into();
    cluster
        .act(Action::Submit {
            node: leader,
            command,
        })
        .unwrap();
    cluster.run_until(Instant(800_000));
    // The inspector lists the members only if some node is not a voter, such as a new node.
    cluster.act(Action::AddNode).unwrap();
    let follower = cluster.node_ids().find(|node| *node != leader).unwrap();
    let (mut asked, mut since_the_start) = (0, 0);
    for node in [leader, follower] {
        let Inspector::Node(card) = Inspector::of(&cluster, Some(Selection::Node(node))) else {
            panic!("no card of {node:?}");
        };
        for row in card
            .variables
            .iter()
            .chain(card.groups.iter().flat_map(|group| &group.rows))
        {
            let Some(question) = row.why else { continue };
            asked += 1;
            let why = Why::of(&cluster, question);
            if why
                .numbers
                .iter()
                .any(|text| *text == texts::FROM_THE_START.now())
            {
                since_the_start += 1;
                continue;
            }
            let last = why.steps.last().unwrap_or_else(|| panic!("{question:?}"));
            assert!(
                !last.title.is_empty() && !why.rule.is_empty(),
                "{question:?}: {why:?}"
            );
            assert!(why.section.is_some(), "{question:?}: {why:?}");
        }
    }
    assert!(asked >= 20, "{asked}");
    // On each of the two nodes, the list of members is the only value that has not changed since the start of
    // the run.
    assert_eq!(since_the_start, 2);
}

/// Figure 2: commit index and applied index are volatile.
#[test]
fn commit_index_lost_in_a_crash_is_explained_as_volatile_state() {
    let (mut cluster, node) = elected();
    let command = "set x 5".into();
    cluster.act(Action::Submit { node, command }).unwrap();
    cluster.run_until(Instant(800_000));
    for act in [Action::Stop { node }, Action::Restart { node }] {
        cluster.act(act).unwrap();
        for question in [Question::Commit(node), Question::Applied(node)] {
            let why = Why::of(&cluster, question);
            assert_eq!(
                (why.rule.as_str(), why.section),
                (texts::COMMIT_INDEX_IS_VOLATILE.now(), Some("figure 2"))
            );
        }
    }
    let Inspector::Node(card) = Inspector::of(&cluster, Some(Selection::Node(node))) else {
        panic!("it is selected");
    };
    let grouped = card.groups.into_iter().flat_map(|group| group.rows);
    let rows = card.variables.into_iter().chain(grouped);
    let commit = rows.into_iter().find(|row| row.name == i18n::COMMIT_INDEX.now());
    assert_eq!(commit.unwrap().value, raft_lab::texts::commit_behind(0));
    let why = Why::of(&cluster, Question::Entry(node, Index(2)));
    let unheard = i18n::committed_unknown_to_node(node_name(node), 0);
    assert!(
        why.numbers[0].eq_ignore_ascii_case(&(unheard + ".")),
        "{:?}",
        why.numbers
    );
}

#[test]
fn leader_that_does_not_answer_is_shown_as_last_known_leader() {
    let mut host = Host::new(3, |_| {});
    host.run_for(1_000);
    let (leader, now) = (host.leader().unwrap(), START_UNIX_MICROS + host.now);
    let tapes = Tapes::new(&host.pieces(0), now).unwrap();
    tapes.silent(leader);
    tapes.complete_until(now + 1_000_000);
    let mut cluster = Cluster::of_tapes(&tapes, 3).unwrap();
    cluster.run_until(cluster.playable());
    let card = format!("{:?}", Inspector::of(&cluster, Some(Selection::Node(leader))));
    assert!(card.contains("last known: leader"), "{card}");
}
