//! Tests of the client that keeps writing.

use raft_sim::goal::Goal;
use raft_sim::kv::Answer;
use raft_sim::linearizability::{BUDGET, History, LinearizabilityOutcome, check};
use raft_sim::raft::random::mix;
use raft_sim::raft::{Change, Step};
use raft_sim::shrink::{Shrink, ShrinkProgress};
use raft_sim::traffic::{KEY, PAUSE};
use raft_sim::{
    Action, AskReason, Endpoint, EventId, EventKind, Instant, Invariant, LinkSettings, Micros, NodeId,
    Observed, Recording, Run, Settings, SubmissionId, export,
};

const START: Action = Action::StartWriting { pause: PAUSE };

fn usual() -> Settings {
    Settings::default().for_traffic()
}

fn play(run: &mut Run, millis: u64) {
    run.advance_to(run.position().at.plus(Micros::from_millis(millis)));
}

fn act(run: &mut Run, action: Action, millis: u64) {
    run.act(action).unwrap();
    play(run, millis);
}

/// A run that has been writing for a second, and its leader.
fn writing(settings: Settings, seed: u64) -> (Run, NodeId) {
    let mut run = Run::new(settings, seed).unwrap();
    play(&mut run, 2_000);
    act(&mut run, START, 1_000);
    let leader = run.cluster().leader().unwrap();
    (run, leader)
}

fn confirmed(run: &Run) -> usize {
    run.writes().confirmed(Instant::ZERO, run.end(), usize::MAX).len()
}

fn count(run: &Run, is: impl Fn(&EventKind) -> bool) -> usize {
    run.cluster()
        .journal()
        .iter()
        .filter(|record| is(&record.what))
        .count()
}

fn assert_all_nodes_store_the_last_write(run: &mut Run) {
    act(run, Action::StopWriting, 3_000);
    let cluster = run.cluster();
    for node in (1..=cluster.nodes()).map(NodeId) {
        assert_eq!(
            cluster.machine(node).unwrap().get(KEY),
            i64::try_from(confirmed(run)).ok(),
            "seed {}",
            cluster.seed()
        );
    }
}

#[test]
fn known_client_needs_one_entry_for_each_write() {
    let (mut run, leader) = writing(usual(), 7);
    // Switching off and on must not start a second series.
    for action in [START, Action::StopWriting, START] {
        act(&mut run, action, 0);
    }
    assert_all_nodes_store_the_last_write(&mut run);
    assert_eq!(confirmed(&run), 9);
    assert_eq!(
        count(&run, |what| matches!(
            what,
            EventKind::Asked {
                why: AskReason::Routine,
                ..
            }
        )),
        9
    );
    assert_eq!(run.cluster().applied(leader).unwrap().0, 10);
    assert_eq!(run.writes().outages(), []);
}

#[test]
fn typed_command_is_not_routine() {
    let (mut run, node) = writing(usual(), 7);
    act(
        &mut run,
        Action::Submit {
            node,
            command: "add x 1".into(),
        },
        12_000,
    );
    let typed: Vec<_> = (1..100)
        .filter(|id| !run.cluster().is_routine(SubmissionId(*id)))
        .collect();
    assert_eq!(typed, [10]);
}

#[test]
fn pause_out_of_range_is_refused() {
    let mut run = Run::new(usual(), 7).unwrap();
    for pause in [0, 999, 60_000_001, u64::MAX].map(Micros) {
        let error = run.act(Action::StartWriting { pause }).unwrap_err();
        assert!(error.to_string().starts_with("pause must be between"), "{error}");
        assert!(!run.cluster().is_writing());
    }
}

#[test]
fn writes_resume_soon_after_a_new_leader_is_elected() {
    let mut delays_ms = Vec::new();
    for seed in 0..40 {
        let (mut run, node) = writing(usual(), seed);
        play(&mut run, seed * 3);
        act(&mut run, Action::Stop { node }, 3_000);
        let [outage] = run.writes().outages() else {
            panic!("seed {seed}: {:?}", run.writes().outages())
        };
        let to = outage.to.unwrap();
        assert_eq!(run.writes().confirmed(outage.from, to, 9).len(), 1);
        delays_ms.push(to.since(run.timeline().reigns.last().unwrap().from).0 / 1_000);
    }
    delays_ms.sort_unstable();
    // A write takes 80 ms. After a long election, the client may also lose a timeout on the old leader.
    assert!(delays_ms[35] <= 200 && delays_ms[39] <= 460, "{delays_ms:?}");
}

#[test]
fn leader_without_a_majority_collects_no_copies() {
    for forward_proposals in [false, true] {
        let (mut run, leader) = writing(
            Settings {
                check_quorum: false,
                forward_proposals,
                ..usual()
            },
            7,
        );
        let others: Vec<_> = (1..=5)
            .map(NodeId)
            .filter(|node| *node != leader)
            .take(3)
            .collect();
        for &node in &others {
            act(&mut run, Action::Stop { node }, 0);
        }
        play(&mut run, 20_000);
        let core = run.cluster().core(leader).unwrap();
        assert_eq!(core.log().last().index, core.commit_index().next());
        act(&mut run, Action::Restart { node: others[0] }, 500);
        assert!(run.writes().outages()[0].to.is_some());
    }
}

#[test]
fn slow_links_are_not_a_series_of_outages() {
    let (mut run, _) = writing(
        Settings {
            election_timeout_min: Micros::from_millis(800),
            election_timeout_max: Micros::from_millis(1_600),
            ..usual()
        },
        7,
    );
    let settings = LinkSettings {
        latency: Micros::from_millis(150),
        ..LinkSettings::default()
    };
    act(&mut run, Action::SetAllLinks { settings }, 10_000);
    assert!(confirmed(&run) > 25 && run.writes().outages().len() <= 2);
}

#[test]
fn lost_command_does_not_block_the_writing_of_a_client_without_timeout() {
    for mut settings in [usual(), Settings::default()] {
        settings.client.retry_after = None;
        let mut run = Run::new(settings, 7).unwrap();
        let node = NodeId(1);
        act(&mut run, Action::Stop { node }, 1_000);
        act(
            &mut run,
            Action::Submit {
                node,
                command: "add x 1".into(),
            },
            100,
        );
        act(&mut run, START, 10_000);
        assert!(confirmed(&run) > 60);
    }
}

#[test]
fn action_in_the_past_discards_later_writes() {
    let (mut whole, node) = writing(usual(), 7);
    act(&mut whole, Action::Stop { node }, 1_500);
    for millis in (2_900..4_000).step_by(50) {
        let mut run = whole.clone();
        run.seek(Instant(millis * 1_000));
        assert_eq!(run.writes(), whole.writes());
        act(&mut run, Action::StopWriting, 10);
        let mut replayed = Run::open(&run.recording()).unwrap();
        replayed.advance_to(run.end());
        assert_eq!(run.writes(), replayed.writes());
    }
}

#[test]
fn added_and_wiped_nodes_know_the_client() {
    for every in [None, Some(3)] {
        let mut settings = usual();
        (settings.snapshots.every, settings.snapshots.keep) = (every, 0);
        let (mut run, node) = writing(settings, 7);
        act(&mut run, Action::AddNode, 0);
        act(
            &mut run,
            Action::ChangeMembers {
                node,
                change: Change::one(Step::AddLearner(NodeId(6))),
            },
            1_000,
        );
        assert_eq!(run.cluster().violations().count(), 0);
        act(&mut run, Action::WipeDisk { node }, 2_000);
        assert_all_nodes_store_the_last_write(&mut run);
        assert_eq!(
            count(&run, |what| matches!(what, EventKind::Installed { .. })) > 0,
            every.is_some()
        );
    }
}

/// Writes through twelve seconds of random faults, repairs them, and checks what the client saw.
fn run_with_faults(mut settings: Settings, seed: u64) -> Run {
    (settings.snapshots.every, settings.snapshots.keep) = (Some(10), 2);
    settings.check_quorum = seed & 1 == 0;
    settings.forward_proposals = seed & 2 == 0;
    let (mut run, _) = writing(settings, seed);
    let (mut history, mut next, mut values) = (History::default(), EventId(0), Vec::new());
    for step in 0..60 {
        let draw = mix(seed, step);
        let node = NodeId(u32::try_from(draw % 5).unwrap() + 1);
        let leader = run.cluster().leader().unwrap_or(node);
        let message = run
            .cluster()
            .messages()
            .map(|message| message.name)
            .find(|name| [name.from, name.to].contains(&Endpoint::Client));
        let action = match (draw / 5 % 12, message) {
            (0, _) => Action::Stop { node: leader },
            (1, _) => Action::Partition {
                groups: vec![vec![leader]],
            },
            (2, _) => Action::Submit {
                node,
                command: "get n".into(),
            },
            (3, Some(name)) => Action::DropMessage { name },
            (4, Some(name)) => Action::DelayMessage {
                name,
                by: Micros::from_millis(700),
            },
            (5, Some(name)) => Action::DuplicateMessage { name },
            (6 | 7, _) => Action::MendAll,
            _ => Action::Restart { node },
        };
        // Some of these are impossible at the moment.
        run.act(action).ok();
        play(&mut run, 200);
        for record in run.cluster().journal().since(next) {
            history.look(record);
            if let EventKind::Answered {
                answer: Answer::Value { value, .. },
                ..
            } = record.what
            {
                values.push(value);
            }
        }
        next = run.cluster().journal().end();
    }
    assert!(
        values.iter().zip(1..).all(|(value, expected)| *value == expected),
        "seed {seed}"
    );
    if run.cluster().settings().client.sessions && run.cluster().settings().host_rules.commands_done_once {
        assert_eq!(
            check(&history, BUDGET),
            LinearizabilityOutcome::Held,
            "seed {seed}"
        );
    }
    for node in (1..=5).map(NodeId) {
        run.act(Action::Restart { node }).ok();
    }
    act(&mut run, Action::MendAll, 4_000);
    assert!(confirmed(&run) > values.len() + 5, "seed {seed}");
    run
}

/// §8. The invariants report a write that is applied twice, as the next test shows.
#[test]
fn faults_neither_repeat_nor_lose_a_confirmed_write() {
    let mut bare = Settings::plain();
    bare.client.retry_after = None;
    for (settings, seeds) in [(usual(), 0..24), (Settings::default(), 24..32), (bare, 32..40)] {
        for seed in sweep::sample(seeds) {
            let mut run = run_with_faults(settings.clone(), seed);
            assert_all_nodes_store_the_last_write(&mut run);
            assert_eq!(run.cluster().violations().next(), None, "seed {seed}");
            assert!(run.writes().outages().last().unwrap().to.is_some());
            Recording::from_bytes(&run.recording().to_bytes())
                .unwrap()
                .replay()
                .unwrap();
        }
    }
}

#[test]
fn write_that_is_applied_twice_is_found_shrunk_and_exported() {
    let mut settings = usual();
    settings.host_rules.commands_done_once = false;
    let goal = Goal::Invariant(Invariant::ExactlyOnce);
    let mut shrink = Shrink::new(run_with_faults(settings, 0).recording(), goal)
        .unwrap()
        .within(300_000);
    assert_ne!(shrink.run(), ShrinkProgress::NotMet);
    assert!(shrink.after().actions <= 4, "{:?}", shrink.after());
    assert!(export::rust_test(shrink.recording(), &goal, "twice").contains("start_writing"));
    let exported = Recording::from_json(&export::text(shrink.recording())).unwrap();
    assert!(exported.replay().unwrap().violations().next().is_some());
}

#[test]
fn outage_does_not_lengthen_the_next_timeout() {
    let settings = Settings {
        check_quorum: false,
        ..usual()
    };
    let (mut run, leader) = writing(settings, 7);
    run.act(Action::KeepWriting { pause: PAUSE }).unwrap();
    let followers = || (1..=5).map(NodeId).filter(|node| *node != leader);
    followers().for_each(|node| act(&mut run, Action::Stop { node }, 250));
    followers().for_each(|node| act(&mut run, Action::Restart { node }, 0));
    let interrupted = run.cluster().submissions().last().unwrap().id;
    let mut bound = sweep::Bound::new(100_000, "the next write");
    while run.cluster().submissions().last().unwrap().id == interrupted {
        bound.count();
        run.step_event();
    }
    let next = run.cluster().submissions().last().unwrap();
    assert_eq!(next.node, leader);
    assert!(next.asks_again.unwrap().since(next.since) <= Micros::from_millis(250));
}

fn split_off(run: &mut Run, side: Vec<NodeId>, millis: u64) {
    act(run, Action::Partition { groups: vec![side] }, 0);
    act(run, Action::SplitClients, millis);
}

#[test]
fn command_that_is_submitted_once_is_not_retried_after_it_was_replaced() {
    let mut run = Run::new(usual().for_figure_2(), 7).unwrap();
    play(&mut run, 2_000);
    let node = run.cluster().leader().unwrap();
    split_off(&mut run, vec![node], 0);
    for command in ["set x 3", "set y 3"].map(str::to_owned) {
        act(&mut run, Action::SubmitOnce { node, command }, 1_000);
    }
    act(&mut run, Action::MendAll, 2_000);
    let cluster = run.cluster();
    assert_eq!(cluster.submissions().count(), 2);
    assert!((cluster.submissions()).all(|one| one.attempts == 1 && one.state.is_settled()));
    assert_eq!(cluster.machine(node).unwrap().iter().count(), 0);
    assert_eq!(cluster.violations().count(), 0);
}

#[test]
fn split_has_two_clients_and_only_the_value_of_the_large_side_survives() {
    for seed in 0..sweep::cases(46) {
        let mut settings = usual();
        (settings.check_quorum, settings.client.sessions) = (false, seed % 3 > 0);
        let (mut run, _) = writing(settings, seed);
        for value in [8, 18] {
            play(&mut run, mix(seed, 0) % 120);
            let old = run.cluster().leader().unwrap();
            split_off(&mut run, vec![old], 3_000);
            let cluster = run.cluster();
            let open = cluster.submissions().filter(|one| !one.state.is_settled());
            let open = Vec::from_iter(open.map(|one| (one.id, one.node, one.attempts)));
            assert_eq!(open, [(cluster.second_client().unwrap(), old, 1)], "seed {seed}");
            assert_eq!(
                cluster.submissions().last().unwrap().command.to_string(),
                format!("set x {value}")
            );
            let before = confirmed(&run);
            act(&mut run, Action::MendAll, 1_000);
            let cluster = run.cluster();
            for node in cluster.node_ids() {
                assert_eq!(
                    cluster.machine(node).unwrap().get("x"),
                    Some(value),
                    "seed {seed}"
                );
            }
            assert!(confirmed(&run) > before && cluster.client_side().is_empty());
            assert!(run.writes().outages().iter().all(|outage| outage.to.is_some()));
        }
        assert_eq!(run.cluster().violations().count(), 0);
    }
}

#[test]
fn client_keeps_to_its_side_of_any_split_and_writes_again_afterwards() {
    for seed in 0..sweep::cases(120) {
        let (mut run, _) = writing(usual(), seed);
        for round in 0..4 {
            let draw = |salt: u64| mix(seed, round * 10 + salt);
            let side = Vec::from_iter(
                run.cluster()
                    .node_ids()
                    .filter(|node| draw(node.0.into()) % 3 == 0),
            );
            if side.is_empty() {
                continue;
            }
            let first = run.cluster().journal().end();
            split_off(&mut run, side, draw(6) % 900);
            let cluster = run.cluster();
            for record in cluster.journal().since(first) {
                if let EventKind::Asked { node, why, .. } = record.what {
                    let is_beyond =
                        !cluster.client_side().is_empty() && !cluster.client_side().contains(&node);
                    assert!(!is_beyond || why == AskReason::SecondClient, "seed {seed}");
                }
            }
            let node = NodeId(1 + u32::try_from(draw(7) % 5).unwrap());
            match draw(8) % 4 {
                0 => {}
                1 => {
                    act(&mut run, Action::Stop { node }, 50);
                    act(&mut run, Action::Restart { node }, 50);
                }
                _ => act(&mut run, Action::MendAll, draw(9) % 400),
            }
        }
        act(&mut run, Action::MendAll, 3_000);
        let before = confirmed(&run);
        play(&mut run, 500);
        let cluster = run.cluster();
        assert!(confirmed(&run) > before, "seed {seed}");
        assert!(
            cluster
                .submissions()
                .all(|one| one.state.is_settled() || cluster.is_routine(one.id))
        );
        assert_eq!(cluster.violations().count(), 0, "seed {seed}");
        let recording = run.recording();
        assert_eq!(recording.replay().unwrap().fingerprint(), recording.fingerprint);
    }
}
