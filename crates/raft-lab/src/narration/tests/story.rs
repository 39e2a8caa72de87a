//! Tests of what the captions and rows tell about a fault, from its cost to the recovery.

mod deviations;
mod disks;
pub(super) mod figure_2;
pub(crate) mod judge;
mod outages;
mod typed;

use crate::narration::tests::preset_named;
use raft_narration::conditions::forced_election;
use raft_narration::conditions::rule::Rule;
use raft_narration::story::caption::Caption;
use raft_narration::story::feed::Feed;
use raft_narration::story::why::{Question, Why};
use raft_sim::traffic::PAUSE;
use raft_sim::{Action, Instant, Micros, NodeId, Observed, Role, Run, Settings};

const A: NodeId = NodeId(1);
const B: NodeId = NodeId(2);
const D: NodeId = NodeId(4);

struct Visit {
    run: Run,
    feed: Feed,
    /// The captions since the last action.
    captions: Vec<String>,
}

impl Visit {
    fn new(settings: Settings) -> Self {
        Self {
            run: Run::new(settings, 0x2a).unwrap(),
            feed: Feed::default(),
            captions: Vec::new(),
        }
    }

    /// Five nodes that A leads.
    fn idle(settings: Settings) -> Self {
        let mut visit = Self::new(settings);
        visit.play(400);
        assert_eq!(visit.run.cluster().leader(), Some(A));
        visit
    }

    fn writing(settings: Settings) -> Self {
        let mut visit = Self::idle(settings);
        visit.act(Action::StartWriting { pause: PAUSE }, 500);
        visit
    }

    fn caption(&self) -> Caption {
        Caption::of(self.run.cluster(), &self.feed)
    }

    fn look(&mut self) {
        self.feed.follow(self.run.cluster());
        let Caption { says, why, .. } = self.caption();
        self.captions.push(format!("{says} {why}"));
        self.captions.dedup();
    }

    fn play(&mut self, millis: u64) {
        for _ in 0..millis {
            self.run
                .advance_to(self.run.cluster().now().plus(Micros::from_millis(1)));
            self.look();
        }
    }

    /// Performs an action as the user, and plays on.
    fn act(&mut self, action: Action, millis: u64) {
        let event = self.run.act(action).unwrap();
        self.feed.credit_user(self.run.cluster().journal().get(event));
        self.captions.clear();
        self.look();
        self.play(millis);
    }

    fn submit(&mut self, command: &str, millis: u64) {
        let command = command.to_owned();
        self.act(Action::Submit { node: A, command }, millis);
    }

    fn rows(&self) -> Vec<String> {
        let lines = self.feed.story().iter();
        lines
            .map(|line| format!("{}. {}.", line.title(), line.content.why))
            .collect()
    }

    fn count(&self, words: &str) -> usize {
        self.captions
            .iter()
            .filter(|caption| caption.contains(words))
            .count()
    }

    /// Asserts that captions with these words appeared in this order, and that the last one still stands.
    #[track_caller]
    fn assert_told(&self, expected: &[&str]) {
        let mut captions = self.captions.iter();
        for words in expected {
            assert!(
                captions.any(|caption| caption.contains(words)),
                "no \"{words}\" in {:#?}",
                self.captions
            );
        }
        assert_eq!(captions.next(), None, "{:#?}", self.captions);
    }

    #[track_caller]
    fn assert_told_only(&self, expected: &[&str]) {
        self.assert_told(expected);
        assert_eq!(self.captions.len(), expected.len(), "{:#?}", self.captions);
    }
}

fn settings() -> Settings {
    Settings::plain().for_traffic()
}

fn frequent_snapshots() -> Settings {
    let mut settings = settings();
    (settings.snapshots.every, settings.snapshots.keep) = (Some(8), 2);
    settings
}

#[test]
fn routine_writes_and_snapshots_share_one_row_under_a_calm_caption() {
    let mut visit = Visit::writing(frequent_snapshots());
    assert_eq!(visit.rows()[0], "Four writes are confirmed. n=1 to n=4.");
    let (caption, row) = (visit.caption(), visit.feed.story()[0].id);
    visit.play(3_000);
    visit.assert_told_only(&["The client starts writing.", "The client keeps writing."]);
    assert!(caption.is_routine);
    assert_eq!(visit.caption(), caption);
    assert_eq!((visit.rows().len(), visit.feed.story()[0].id), (3, row));
    visit.act(Action::TakeSnapshot { node: B }, 50);
    visit.assert_told(&["B takes a snapshot."]);
}

#[test]
fn stopped_follower_falls_behind_and_catches_up_under_traffic() {
    let mut visit = Visit::writing(settings());
    visit.act(Action::Stop { node: D }, 1_000);
    visit.assert_told_only(&["You stopped D.", "D falls behind. It is not running."]);
    assert!(!visit.caption().is_routine);
    assert!(visit.rows()[0].ends_with(", without D."), "{:#?}", visit.rows());
    visit.act(Action::Restart { node: D }, 600);
    visit.assert_told_only(&[
        "You restarted D.",
        "D is catching up.",
        "D has caught up.",
        "keeps writing",
    ]);
}

#[test]
fn stopped_follower_falls_behind_and_catches_up_without_traffic() {
    let mut visit = Visit::idle(Settings::plain());
    visit.act(Action::Stop { node: D }, 10);
    visit.submit("set x 1", 200);
    visit.submit("set x 2", 200);
    visit.assert_told(&["confirmed first. D falls behind."]);
    visit.act(Action::Restart { node: D }, 600);
    visit.assert_told(&[
        "D is catching up. A sends what D missed.",
        "D has caught up. It got two entries from A.",
    ]);
    visit.act(Action::Stop { node: D }, 100);
    visit.act(Action::Restart { node: D }, 600);
    visit.assert_told_only(&["You restarted D."]);
}

#[test]
fn snapshot_for_a_follower_is_told_only_once_it_is_back() {
    let mut visit = Visit::writing(frequent_snapshots());
    visit.act(Action::Stop { node: D }, 4_000);
    visit.assert_told_only(&["You stopped D.", "D falls behind."]);
    visit.act(Action::Restart { node: D }, 1_500);
    visit.assert_told(&[
        "A sends its snapshot to D.",
        "D has caught up. It got a snapshot from A.",
        "keeps writing",
    ]);
}

#[test]
fn routine_writes_do_not_replace_the_caption_of_a_harmless_cut() {
    let mut visit = Visit::writing(settings());
    visit.act(Action::CutBoth { a: B, b: D }, 1_000);
    visit.assert_told_only(&["You cut the link between B and D."]);
}

#[test]
fn followers_that_return_together_share_a_row() {
    let mut visit = Visit::writing(settings());
    visit.act(
        Action::Partition {
            groups: vec![vec![B, D]],
        },
        1_500,
    );
    visit.assert_told(&[
        "keep asking for pre-votes",
        "B and D fall behind. A cannot reach them.",
    ]);
    visit.act(Action::MendAll, 600);
    visit.assert_told(&["B and D have caught up.", "keeps writing"]);
}

#[test]
fn outage_is_told_with_the_length_that_the_timeline_shows() {
    let mut visit = Visit::writing(settings());
    visit.act(Action::Stop { node: A }, 1_500);
    let outage = visit.run.writes().outages()[0];
    let length = raft_narration::format::hundredths(outage.to.unwrap().since(outage.from));
    let resumed = format!("Writes resumed after {length}. No confirmed write was lost.");
    visit.assert_told(&["You stopped A.", "is leader of term", &resumed, "A falls behind."]);
    assert_eq!(visit.count("again"), 0);
}

#[test]
fn outage_without_an_election_is_told_while_it_lasts() {
    let mut visit = Visit::writing(settings());
    for node in (2..=5).map(NodeId) {
        visit.act(Action::StallDisk { node }, 0);
    }
    visit.play(400);
    assert_eq!(visit.count("Writes have stopped."), 1, "{:#?}", visit.captions);
}

#[test]
fn leader_whose_followers_are_stopped_is_said_to_be_unable_to_commit() {
    for check_quorum in [false, true] {
        let mut visit = Visit::writing(Settings {
            nodes: 3,
            check_quorum,
            ..settings()
        });
        visit.act(Action::Stop { node: B }, 0);
        visit.act(Action::Stop { node: NodeId(3) }, 1_500);
        visit.assert_told(&[if check_quorum {
            "no leader can be elected"
        } else {
            "A still leads, but cannot commit without a majority."
        }]);
        assert_eq!(judge::findings(&visit.caption(), visit.run.cluster()), [""; 0]);
    }
}

#[test]
fn outage_that_loses_confirmed_writes_does_not_deny_it() {
    let mut visit = Visit::writing(Settings::plain().with_known_client());
    for node in (1..=5).map(NodeId) {
        visit.act(Action::WipeDisk { node }, 0);
    }
    visit.play(3_000);
    let rows = visit.rows().concat();
    assert!(rows.contains("confirmed writes may be lost"), "{rows}");
    assert_eq!(
        visit.count("No confirmed write") + visit.count("keeps writing"),
        0
    );
}

#[test]
fn retries_on_a_lossy_network_are_told_once() {
    let mut visit = Visit::writing(settings());
    for action in preset_named("Hostile").actions(visit.run.cluster()) {
        visit.act(action, 0);
    }
    visit.play(15_000);
    assert!(visit.run.writes().outages().len() > 2);
    assert_eq!(
        ["The client waited", "Writes resumed"].map(|says| visit.count(says)),
        [1, 0],
        "{:#?}",
        visit.captions
    );
}

fn leader_is_cut_off_and_returns() -> Visit {
    let mut visit = Visit::writing(settings());
    visit.act(
        Action::Partition {
            groups: vec![vec![A]],
        },
        1_500,
    );
    visit.act(Action::MendAll, 600);
    visit
}

#[test]
fn repair_keeps_the_caption_when_it_completes_the_log() {
    let visit = leader_is_cut_off_and_returns();
    visit.assert_told(&["has repaired A's log.", "keeps writing"]);
    assert_eq!(visit.count("caught up"), 0);
    assert!(!visit.rows().concat().contains("catching up"));
}

#[test]
fn entry_that_a_resumed_leader_appends_and_loses_at_once_is_no_repair() {
    let mut unseen = 0;
    for delay in (0..200).step_by(10) {
        let mut visit = Visit::writing(settings());
        visit.play(delay);
        visit.act(Action::Pause { node: A }, 1_000);
        let has_only_committed =
            (visit.run.cluster().node(A)).is_some_and(|view| view.status.commit == view.status.last.index);
        visit.act(Action::Resume { node: A }, 600);
        let mut events = judge::facts::Facts(visit.run.cluster()).events(A);
        if has_only_committed && events.any(|event| matches!(event, raft_sim::Event::Truncated { .. })) {
            unseen += 1;
            visit.assert_told(&["A has caught up.", "keeps writing"]);
            assert!(!visit.rows().concat().contains("repaired"), "{:#?}", visit.rows());
        }
    }
    assert!(unseen > 0);
}

#[test]
fn end_of_an_outage_is_not_told_during_the_next_election() {
    let mut visit = Visit::writing(settings());
    visit.act(Action::Stop { node: A }, 0);
    let mut until_resumed = visit.run.clone();
    let mut bound = sweep::Bound::new(100_000, "the writes to resume");
    while until_resumed
        .writes()
        .outages()
        .first()
        .is_none_or(|outage| outage.to.is_none())
    {
        bound.count();
        until_resumed.step_event();
    }
    // The new leader's answer is then on its way to the client.
    visit.play(until_resumed.cluster().now().since(visit.run.cluster().now()).0 / 1_000 - 1);
    let node = visit.run.cluster().leader().unwrap();
    visit.act(Action::Stop { node }, 50);
    assert!(visit.run.writes().outages()[0].to.is_some());
    assert_eq!(visit.count("Writes resumed"), 0, "{:#?}", visit.captions);
    visit.play(2_000);
    visit.assert_told(&["is leader of term", "Writes resumed", "fall behind"]);
}

#[test]
fn end_of_an_outage_is_told_although_a_node_behind_a_cut_keeps_asking() {
    let mut visit = Visit::writing(settings());
    visit.act(Action::CutBoth { a: A, b: B }, 1_000);
    visit.act(Action::StallDisk { node: NodeId(3) }, 0);
    visit.act(Action::StallDisk { node: D }, 0);
    for _ in 0..10 {
        visit.act(Action::StallDisk { node: NodeId(5) }, 500);
        visit.act(Action::UnstallDisk { node: NodeId(5) }, 0);
        visit.act(Action::UnstallDisk { node: D }, 150);
        assert_eq!(visit.count("Writes resumed"), 1, "{:#?}", visit.captions);
        visit.act(Action::StallDisk { node: D }, 0);
    }
}

#[test]
fn skipped_pre_vote_is_told_whatever_was_switched_at_that_instant() {
    // Check-quorum, and how often the user has just switched pre-vote.
    for (check_quorum, switches) in [(false, 0), (true, 0), (false, 2)] {
        let mut visit = Visit::idle(Settings {
            check_quorum,
            ..settings()
        });
        for on in [false, true].into_iter().take(switches) {
            for action in Rule::PreVote.switch(on, visit.run.cluster()) {
                visit.act(action, 0);
            }
        }
        for action in forced_election::actions(visit.run.cluster(), B) {
            visit.act(action, 0);
        }
        let rows = visit.rows().concat();
        assert!(
            rows.contains("timer run out. This once, it skips the pre-vote"),
            "{rows}"
        );
        assert_eq!(rows.contains("Check-quorum is now off."), check_quorum, "{rows}");
        assert_eq!(rows.matches("Pre-vote is now").count(), switches / 2, "{rows}");
        assert!(!rows.contains("ote is now off"), "{rows}");
    }
}

#[test]
fn pre_vote_that_stays_off_is_not_told_as_skipped() {
    let mut visit = Visit::idle(settings());
    for action in Rule::PreVote.switch(false, visit.run.cluster()) {
        visit.act(action, 0);
    }
    visit.act(Action::TimeOut { node: NodeId(5) }, 0);
    let rows = visit.rows().concat();
    assert!(
        rows.contains("Pre-vote is now off") && !rows.contains("skips"),
        "{rows}"
    );
}

#[test]
fn story_under_traffic_is_the_same_after_a_rewind_and_in_a_fork() {
    let mut visit = leader_is_cut_off_and_returns();
    let mut see = |millis: u64| {
        visit.run.seek(Instant(millis * 1_000));
        let mut fork = visit.feed.fork();
        fork.follow(visit.run.cluster());
        visit.look();
        assert_eq!(fork.story(), visit.feed.story());
        (visit.caption(), visit.rows())
    };
    let forwards: Vec<_> = (0..3_000)
        .step_by(70)
        .map(|millis| (millis, see(millis)))
        .collect();
    for (millis, seen) in forwards.into_iter().rev() {
        assert_eq!(see(millis), seen, "at {millis} ms");
    }
}

#[test]
fn lag_and_catching_up_are_told_after_the_journal_has_dropped_the_fault() {
    let mut visit = Visit::writing(settings());
    visit.act(Action::Stop { node: D }, 0);
    let stop = visit.run.cluster().journal().end();
    visit.run.advance_to(Instant(50_000_000));
    assert!(visit.run.cluster().journal().start() > stop);
    visit.look();
    visit.assert_told(&["D falls behind."]);
    assert!(
        matches!(&visit.rows()[..], [row] if row.ends_with("without D.")),
        "{:#?}",
        visit.rows()
    );
    visit.act(Action::Restart { node: D }, 1_500);
    visit.assert_told(&["D has caught up.", "keeps writing"]);
}

#[test]
fn end_of_the_writing_is_told() {
    let mut visit = Visit::writing(settings());
    visit.act(Action::StopWriting, 200);
    visit.assert_told(&["The client stops writing."]);
}

#[test]
fn command_that_the_state_machine_rejects_is_told_as_failed() {
    let mut visit = Visit::writing(settings());
    visit.submit("set x 6", 300);
    visit.submit("cas x 1 7", 200);
    visit.assert_told(&["x:1\u{2192}7 has failed. x is 6, so the committed entry changes nothing."]);
}

#[test]
fn wait_for_the_first_leader_is_not_told_as_an_outage() {
    let mut visit = Visit::new(settings());
    visit.act(Action::StartWriting { pause: PAUSE }, 1_000);
    visit.assert_told(&["A is leader", "keeps writing"]);
    assert_eq!(visit.count("Writes"), 0);
}

#[test]
fn why_of_a_routine_write_leaves_out_the_earlier_ones() {
    let visit = Visit::writing(settings());
    let why = Why::of(visit.run.cluster(), Question::Event(visit.feed.story()[0].event));
    let requests = why.steps.iter().filter(|step| {
        let record = visit.run.cluster().journal().get(step.event).unwrap();
        matches!(record.what, raft_sim::EventKind::Asked { .. })
    });
    assert_eq!((requests.count(), why.more), (1, false), "{why:#?}");
}

#[test]
fn preset_is_one_row() {
    let mut visit = Visit::idle(Settings::plain());
    for action in preset_named("WAN").actions(visit.run.cluster()) {
        visit.act(action, 0);
    }
    assert_eq!(visit.rows().len(), 2, "{:#?}", visit.rows());
    visit.assert_told(&[
        "You set the network to WAN. A message takes about 80 ms, and the links lose 1 in 100.",
    ]);
    visit.play(100);
    for action in preset_named("Normal").actions(visit.run.cluster()) {
        visit.act(action, 0);
    }
    visit.assert_told(&["You set the network to Normal. A message takes about 20 ms."]);
}

#[test]
fn caption_about_a_retry_ends_when_the_client_has_its_answer() {
    for timeout in sweep::sample((20..70).step_by(3)) {
        let mut settings = settings();
        settings.client.retry_after = Some(Micros::from_millis(timeout));
        let mut visit = Visit::idle(settings);
        visit.submit("add x 1", 500);
        assert!(
            visit
                .run
                .cluster()
                .submissions()
                .all(|one| one.state.is_settled())
        );
        assert!(!visit.caption().says.contains("again"), "{:#?}", visit.captions);
    }
}

#[test]
fn stopped_candidate_is_not_said_to_lack_votes() {
    let mut visit = Visit::idle(Settings::plain());
    visit.act(Action::TimeOut { node: B }, 1);
    assert_ne!(visit.run.cluster().role(B), Some(Role::Follower));
    visit.act(Action::Stop { node: B }, 1);
    visit.assert_told_only(&["You stopped B."]);
    assert!(!visit.rows().concat().contains("enough votes"));
}

#[test]
fn follower_that_is_cut_from_its_leader_is_explained_by_the_cut() {
    let mut visit = Visit::idle(Settings::plain());
    visit.act(Action::CutBoth { a: A, b: B }, 1_000);
    visit.assert_told(&[
        "It hears nothing from A.",
        "B is refused. The others still hear A.",
    ]);
}

#[test]
fn pre_vote_has_one_wording_and_is_explained_once() {
    const PURPOSE: &str = "It asks whether it could win, without raising its term.";
    let alone = Action::Partition {
        groups: vec![vec![B]],
    };
    for fault in [Action::Stop { node: A }, Action::CutBoth { a: A, b: B }, alone] {
        let mut visit = Visit::idle(Settings::plain());
        assert_eq!(visit.count(PURPOSE), 1, "{:#?}", visit.captions);
        visit.act(fault, 0);
        let mut bound = sweep::Bound::new(10_000, "a pre-vote");
        while !(visit.run.cluster().node_ids())
            .any(|node| visit.run.cluster().role(node) == Some(Role::PreCandidate))
        {
            bound.count();
            visit.run.step_event();
        }
        visit.look();
        visit.assert_told(&["starts a pre-vote."]);
        visit.play(1_000);
        assert_eq!(visit.count(PURPOSE), 0, "{:#?}", visit.captions);
    }
}

#[test]
fn follower_whose_terms_are_ignored_is_explained_by_check_quorum() {
    const IGNORED: &str = "It raises its term, but with check-quorum the others ignore it.";
    let settings = Settings {
        pre_vote: false,
        ..settings()
    };
    for start in [Visit::idle, Visit::writing] {
        let mut visit = start(settings.clone());
        visit.act(Action::CutBoth { a: A, b: B }, 0);
        for _ in 0..1_500 {
            visit.play(1);
            assert_eq!(judge::findings(&visit.caption(), visit.run.cluster()), [""; 0]);
        }
        assert!(visit.caption().why.ends_with(IGNORED), "{:#?}", visit.captions);

        // Alone, it is not ignored: nobody hears it.
        let groups = vec![vec![B]];
        visit.act(Action::Partition { groups }, 1_500);
        assert_eq!(visit.count(IGNORED), 0, "{:#?}", visit.captions);
    }
}

#[test]
fn write_of_a_replaced_leader_does_not_mean_its_committed_retry() {
    let mut visit = Visit::writing(Settings {
        check_quorum: false,
        ..settings()
    });
    let status = |visit: &Visit| visit.run.cluster().node(A).unwrap().status;
    let mut bound = sweep::Bound::new(1_000, "a write in the leader's log");
    while status(&visit).commit == status(&visit).last.index {
        bound.count();
        visit.play(1);
    }
    let cuts = (2..=5).map(NodeId).map(|b| Action::CutBoth { a: A, b });
    for (actions, words) in [
        (Vec::from_iter(cuts), "stays dashed"),
        (vec![Action::MendAll], "was never committed"),
    ] {
        for action in actions {
            visit.act(action, 0);
        }
        for _ in 0..1_500 {
            visit.play(1);
            assert_eq!(
                judge::copies::findings(&visit.caption(), visit.run.cluster()),
                [""; 0]
            );
        }
        assert_ne!(visit.count(words), 0, "{:#?}", visit.captions);
    }
}

/// Checks the sentences about faults and recovery against the cluster.
fn is_true(says: &str, cluster: &raft_sim::Cluster) -> bool {
    let is_named = |node: &NodeId| {
        says.split([' ', ','])
            .any(|word| word == raft_sim::node_name(*node).to_string())
    };
    let mut named = cluster
        .node_ids()
        .filter(is_named)
        .filter_map(|node| cluster.node(node));
    let runs = |view: &raft_sim::NodeView| view.running == raft_sim::Running::Running;
    let leader = cluster
        .leader()
        .and_then(|leader| cluster.node(leader))
        .map(|view| view.status);
    if says.contains("catching up") {
        leader.is_some_and(|leader| named.all(|view| runs(&view) && view.status.last != leader.last))
    } else if says.contains("caught up") {
        named.all(|view| runs(&view))
    } else if says.contains("an election") {
        named.all(|view| runs(&view) && matches!(view.status.role, Role::Candidate | Role::PreCandidate))
    } else if says.contains("asking for votes") {
        named.all(|view| runs(&view) && view.status.leader.is_none())
    } else if says.contains("leader of term") {
        named.all(|view| view.status.role == Role::Leader)
    } else {
        true
    }
}

#[test]
fn captions_stay_true_through_random_faults_and_end_calm() {
    let mut findings = std::collections::BTreeSet::new();
    // The first four seeds have each combination of pre-vote and the quorum check.
    for seed in (0..4).chain(sweep::sample(4..12_u64)) {
        let mut state = seed;
        let mut below = |limit: u32| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            u32::try_from(state >> 33).unwrap() % limit
        };
        let mut settings = settings();
        (settings.pre_vote, settings.check_quorum) = (seed & 1 == 0, seed & 2 == 0);
        let mut visit = Visit::new(settings);
        visit.act(Action::StartWriting { pause: PAUSE }, 0);
        let is_stopped =
            |visit: &Visit, node| visit.run.cluster().running(node) == Some(raft_sim::Running::Stopped);
        for _ in 0..14 {
            let node = NodeId(below(5) + 1);
            let next = NodeId(node.0 % 5 + 1);
            let action = match below(5) {
                _ if is_stopped(&visit, node) => Action::Restart { node },
                0 => Action::Stop { node },
                1 => Action::CutBoth { a: node, b: next },
                2 => Action::Partition {
                    groups: vec![vec![node, next]],
                },
                _ => Action::MendAll,
            };
            visit.act(action, 0);
            for _ in 0..below(500) {
                visit.play(1);
                let says = visit.caption().says;
                if !is_true(&says, visit.run.cluster()) {
                    findings.insert(format!("seed {seed}: {says}"));
                }
            }
        }
        for node in (1..=5).map(NodeId) {
            if is_stopped(&visit, node) {
                visit.act(Action::Restart { node }, 0);
            }
        }
        visit.act(Action::MendAll, 2_000);
        if !visit.caption().is_routine {
            findings.insert(format!("seed {seed} ends with {:?}", visit.captions.last()));
        }
    }
    assert!(findings.is_empty(), "{findings:#?}");
}
