//! Tests for the event descriptions in the story panel: their titles and explanations.

use super::{Disks, Lines, State};
use crate::i18n::{Language, language};
use raft_sim::{Action, Instant, LinkSettings, Micros, NodeId, Observed, Record, Run, Settings};

struct Fixture {
    run: Run,
    lines: Lines,
    by_user: Vec<Record>,
}

impl Fixture {
    fn new(settings: Settings, seed: u64) -> Self {
        assert_eq!(language(), Language::English);
        let run = Run::new(settings, seed).unwrap();
        let lines = Lines::default();
        Self {
            run,
            lines,
            by_user: Vec::new(),
        }
    }

    /// Plays until the newest line has this title, and returns the reason in that line. Fails after 5
    /// simulated seconds.
    fn until(&mut self, title: &str) -> String {
        let end = self.run.cluster().now().0 + 5_000_000;
        let mut seen = Vec::new();
        while self.run.cluster().now().0 < end {
            self.play(1);
            if let Some(line) = self.lines.newest_first().first() {
                if line.title() == title {
                    return line.content.why.clone();
                }
                if seen.last() != Some(&line.title()) {
                    seen.push(line.title());
                }
            }
        }
        panic!("never \"{title}\", but {seen:#?}");
    }

    /// Fails after 5 simulated seconds.
    #[track_caller]
    fn play_until(&mut self, is_met: impl Fn(&Self) -> bool) {
        for _ in 0..5_000 {
            if is_met(self) {
                return;
            }
            self.play(1);
        }
        panic!("the condition is never met: {:#?}", self.titles());
    }

    fn play(&mut self, millis: u64) {
        let to = Instant(self.run.cluster().now().0 + millis * 1_000);
        self.run.advance_to(to);
        self.lines.follow(self.run.cluster(), &self.by_user);
    }

    fn act(&mut self, action: Action) {
        let event = self.run.act(action).unwrap();
        self.by_user
            .extend(self.run.cluster().journal().get(event).cloned());
        self.lines.follow(self.run.cluster(), &self.by_user);
    }

    fn leader(&mut self) -> NodeId {
        self.play_until(|story| story.run.cluster().leader().is_some());
        self.play(100);
        self.run.cluster().leader().unwrap()
    }

    fn set(&mut self, node: NodeId, command: &str) {
        let command = command.to_owned();
        self.act(Action::Submit { node, command });
    }

    /// The titles of all lines, newest first.
    fn titles(&self) -> Vec<String> {
        self.lines
            .newest_first()
            .iter()
            .map(|line| line.title())
            .collect()
    }

    fn why(&self, title: &str) -> &str {
        let line = self
            .lines
            .newest_first()
            .iter()
            .find(|line| line.title() == title);
        &line
            .unwrap_or_else(|| panic!("no \"{title}\" in {:#?}", self.titles()))
            .content
            .why
    }
}

fn small(nodes: u32) -> Settings {
    Settings {
        nodes,
        ..Settings::plain()
    }
}

#[test]
fn story_has_one_line_per_command_from_client_to_commit() {
    let mut story = Fixture::new(Settings::plain(), 0x2a);
    let leader = story.leader();
    story.set(leader, "set x 5");
    assert_eq!(story.until("The client sends x=5 to A"), "A is leader of term 1");
    let lines = story.titles().len();
    story.until("A copies x=5 to the others");
    let on_one_disk = Some(Disks { stored: 1, needed: 3 });
    story.play_until(|story| story.lines.newest_first()[0].content.disks == on_one_disk);
    assert_eq!(
        story.why("A copies x=5 to the others"),
        "It is committed once A knows that three of the five store it"
    );
    assert_eq!(story.lines.newest_first()[0].content.state, State::InProgress);
    assert_eq!(
        story.until("x=5 is committed"),
        "A majority stores it: A, C and E confirmed first"
    );
    assert_eq!(story.titles().len(), lines);
    assert_eq!(story.lines.newest_first()[0].content.state, State::Idle);
}

#[test]
fn story_follows_forwarded_command_until_its_commit() {
    let mut settings = small(3);
    settings.forward_proposals = true;
    let mut story = Fixture::new(settings, 7);
    let leader = story.leader();
    let follower = NodeId(leader.0 % 3 + 1);
    let names = [follower, leader].map(raft_sim::letter);
    story.set(follower, "set x 5");
    let sends = format!("The client sends x=5 to {}", names[0]);
    let forwards = format!("{} forwards it to {}", names[0], names[1]);
    story.play_until(|story| story.why(&sends) == forwards);
    let lines = story.titles().len();
    story.until("x=5 is committed");
    assert_eq!(story.titles().len(), lines);
}

#[test]
fn story_has_one_line_per_election_from_first_candidate_to_winner() {
    let mut story = Fixture::new(Settings::plain(), 0x2a);
    story.until("A starts a pre-vote");
    assert_eq!(story.until("A starts an election"), "It won the pre-vote");
    story.until("A and D start an election");
    let why = story.until("A is leader of term 1");
    assert_eq!(why, "B and C voted for it; D was also a candidate");
    assert_eq!(story.titles().len(), 1);
}

/// §5.4.1: a node with a committed entry grants neither a vote nor a pre-vote to a node without that entry.
#[test]
fn refused_pre_vote_is_reported_with_its_reason() {
    let mut story = Fixture::new(small(3), 7);
    let leader = story.leader();
    let away = NodeId(1);
    assert_ne!(leader, away);
    story.act(Action::Stop { node: away });
    story.set(leader, "add x 2");
    story.until("x+2 is committed");
    story.play(100);
    story.act(Action::Stop { node: leader });
    assert_eq!(
        story.why("You stopped B"),
        "It was leader of term 1. The rings are timers: when one runs out, its node starts an election"
    );
    story.act(Action::Restart { node: away });
    let why = story.until("C is leader of term 2");
    assert_eq!(why, "A voted for it; C refused A, whose log is behind");
}

#[test]
fn command_sent_to_a_minority_is_reported_as_stuck_and_then_lost() {
    let mut settings = Settings::plain();
    settings.check_quorum = false;
    let mut story = Fixture::new(settings, 0x2a);
    let leader = story.leader();
    let groups = vec![vec![leader, NodeId(2)]];
    story.act(Action::Partition { groups });
    assert_eq!(
        story.why("You split the network"),
        "A and B on one side; C, D and E on the other. A reaches no majority"
    );
    story.set(leader, "set x 1");
    let why = story.until("x=1 is stuck");
    assert_eq!(why, "Only A and B can store it; three are needed");
    // The old leader does not know about the new one, so the line names both.
    let why = story.until("E is leader of term 2, and A is still leader of term 1");
    assert_eq!(why, "C and D voted for E");
    story.play(300);
    assert_eq!(
        story.why("x=1 will be replaced"),
        "Another leader has committed an entry that this log lacks"
    );
    story.act(Action::MendAll);
    story.play(300);
    assert_eq!(
        story.why("x=1 is lost"),
        "It was never committed, so the client was promised nothing"
    );
    assert_eq!(
        story.why("A steps down"),
        "The split led to an election. E has won term 2"
    );
}

#[test]
fn equal_votes_are_reported_as_split_vote() {
    let mut settings = small(4);
    settings.pre_vote = false;
    settings.election_timeout_max = Micros(160_000);
    let mut story = Fixture::new(settings, 0);
    let why = story.until("Split vote in term 1");
    assert_eq!(
        why,
        "A, B, C and D got one vote each; three votes are needed. Their timers ran out too close together"
    );
}

#[test]
fn isolated_candidate_has_one_story_line_until_it_hears_from_a_leader() {
    let mut story = Fixture::new(Settings::plain(), 9);
    let leader = story.leader();
    assert_ne!(leader, NodeId(1));
    let groups = vec![vec![NodeId(1)]];
    story.act(Action::Partition { groups });
    story.until("A keeps asking for pre-votes");
    let lines = story.titles().len();
    story.play(1_000);
    assert_eq!(story.titles().len(), lines);
    assert_eq!(
        story.why("A keeps asking for pre-votes"),
        "A reaches nobody; three votes are needed"
    );
    story.act(Action::MendAll);
    assert_eq!(
        story.until("A follows E again"),
        "It has raised no term, so E stays leader"
    );
}

#[test]
fn explanation_of_unanswered_read_mentions_unreachable_majority() {
    let mut story = Fixture::new(Settings::plain(), 9);
    let leader = story.leader();
    let groups = vec![vec![leader]];
    story.act(Action::Partition { groups });
    story.set(leader, "get x");
    story.play(5);
    let name = raft_sim::node_name(leader);
    assert_eq!(
        story.why(&format!("The client asks {name} for x")),
        format!("{name} cannot reach a majority, so it does not know whether it is still leader")
    );
}

/// Dissertation §6.4.
#[test]
fn read_at_a_follower_says_that_it_asked_the_leader_for_the_commit_index() {
    let mut story = Fixture::new(Settings::plain(), 9);
    let leader = story.leader();
    story.set(leader, "set x 5");
    story.play(200);
    story.set(NodeId(1), "get x");
    story.play(30);
    assert_eq!(
        story.why("The client asks A for x"),
        "A asks the leader for its commit index, and waits until it has applied that far"
    );
    assert_eq!(
        story.until("The client reads: x = 5"),
        "A first asked the leader for its commit index, and waited until it had applied that far"
    );
    story.set(leader, "get x");
    assert_eq!(story.until("The client reads: x = 5"), "E answered");
}

#[test]
fn read_at_a_follower_claims_no_step_whose_rule_is_off() {
    let read = |switch_off: fn(&mut Settings)| {
        let mut settings = Settings::plain();
        switch_off(&mut settings);
        let mut story = Fixture::new(settings, 9);
        let leader = story.leader();
        story.set(leader, "set x 5");
        story.play(200);
        story.set(NodeId(1), "get x");
        story.until("The client reads: x = 5")
    };
    assert_eq!(
        read(|settings| settings.rules.reads_wait_for_apply = false),
        "A first asked the leader for its commit index"
    );
    assert_eq!(
        read(|settings| settings.rules.followers_ask_leader_for_reads = false),
        "A answered"
    );
}

#[test]
fn node_that_can_only_send_is_said_to_get_no_answers() {
    let deafen = |story: &mut Fixture, to| {
        for from in (1..=5).map(NodeId).filter(|from| *from != to) {
            story.act(Action::Cut { from, to });
        }
    };
    let mut story = Fixture::new(Settings::plain(), 9);
    story.leader();
    deafen(&mut story, NodeId(1));
    let why = story.until("A keeps asking for pre-votes");
    assert!(
        why.starts_with("A gets no answer from B, C, D and E, so it cannot count a majority"),
        "{why}"
    );
    let mut story = Fixture::new(Settings::plain(), 9);
    let leader = story.leader();
    deafen(&mut story, leader);
    story.set(leader, "set x 5");
    assert_eq!(
        story.until("x=5 is stuck"),
        "E gets no answer from A, B, C and D, so it cannot count a majority"
    );
}

#[test]
fn each_side_of_a_split_network_has_its_own_election() {
    let mut story = Fixture::new(small(4), 9);
    story.leader();
    let groups = vec![vec![NodeId(1), NodeId(4)], vec![NodeId(2), NodeId(3)]];
    story.act(Action::Partition { groups });
    story.play(5_000);
    assert_eq!(
        ["A and D", "B and C"].map(|side| story.why(&format!("{side} keep asking for pre-votes"))),
        ["A reaches only D", "B reaches only C"].map(|reach| format!("{reach}; three votes are needed"))
    );
}

#[test]
fn story_at_a_given_time_is_the_same_after_seeking() {
    let mut story = Fixture::new(Settings::plain(), 0x2a);
    let leader = story.leader();
    let early = (story.run.cluster().now(), story.titles());
    story.play(1);
    story.set(leader, "set x 5");
    story.play(2_000);
    story.act(Action::Stop { node: leader });
    story.play(5_000);
    let late = (story.run.cluster().now(), story.titles());
    for (at, titles) in [&early, &late, &early] {
        story.run.seek(*at);
        story.lines.follow(story.run.cluster(), &story.by_user);
        assert_eq!(story.titles(), *titles);
        let mut fresh = Lines::default();
        fresh.follow(story.run.cluster(), &story.by_user);
        assert_eq!(fresh.newest_first(), story.lines.newest_first());
    }
    // A new command at an earlier time replaces everything that happened later.
    story.set(leader, "set x 9");
    story.until("x=9 is committed");
    assert!(!story.titles().iter().any(|title| title.contains("x=5")));
}

#[test]
fn links_cut_one_by_one_share_one_line_of_the_story() {
    let mut story = Fixture::new(small(3), 7);
    story.play(100);
    for (a, b) in [(1, 2), (1, 3)] {
        let (a, b) = (NodeId(a), NodeId(b));
        story.act(Action::CutBoth { a, b });
        story.play(1);
    }
    assert_eq!(story.titles().len(), 1);
    assert_eq!(
        story.why("You cut 2 links"),
        "A on one side; B and C on the other. A and C can no longer vote for each other"
    );
}

#[test]
fn same_change_on_several_nodes_is_reported_with_node_count() {
    let mut story = Fixture::new(small(3), 7);
    story.play(100);
    let nodes = [1, 2, 3].map(NodeId);
    for node in nodes {
        story.act(Action::StallDisk { node });
    }
    assert_eq!(story.titles().len(), 1);
    assert_eq!(story.why("You stalled 3 disks"), "Nothing more is saved there");

    let timing = story.run.cluster().timing_of(NodeId(1));
    for node in nodes {
        story.act(Action::SetTiming { node, timing });
    }
    assert_eq!(
        story.why("You changed the conditions"),
        "3 nodes get new timeouts"
    );
}

#[test]
fn link_settings_changed_twice_are_reported_once_with_the_last_value() {
    let mut story = Fixture::new(small(3), 7);
    story.play(100);
    let (from, to) = (NodeId(1), NodeId(2));
    for millis in [10, 20] {
        let link_settings = LinkSettings {
            latency: Micros::from_millis(millis),
            jitter: Micros::ZERO,
            ..LinkSettings::default()
        };
        story.act(Action::SetLink {
            from,
            to,
            settings: link_settings,
        });
    }
    assert_eq!(
        story.why("You changed the conditions"),
        "The link from A to B is set to 20 ms latency, no loss"
    );
}

#[test]
fn election_stays_in_the_story_after_hundreds_of_commands() {
    let mut story = Fixture::new(small(3), 7);
    let leader = story.leader();
    for number in 0..400 {
        story.set(leader, &format!("set x {number}"));
        story.play(20);
    }
    story.play(100);
    let titles = story.titles();
    assert!(titles.len() < 320, "{}", titles.len());
    assert!(titles.iter().any(|title| title.contains("is leader of term 1")));
}

#[test]
fn scripted_action_is_not_credited_to_the_user() {
    let mut story = Fixture::new(small(3), 7);
    story
        .run
        .act(Action::Partition {
            groups: vec![vec![NodeId(1)]],
        })
        .unwrap();
    story.play(1);
    assert_eq!(story.titles(), ["The network is split"]);
    assert!(!story.lines.newest_first()[0].has_causes);
}

#[test]
fn timers_are_explained_only_for_the_first_stopped_leader() {
    let mut story = Fixture::new(Settings::plain(), 7);
    for _ in 0..2 {
        let node = story.leader();
        story.act(Action::Stop { node });
    }
    let lines = story.lines.newest_first().iter();
    assert_eq!(lines.filter(|line| line.content.why.contains("rings")).count(), 1);
}

/// Leader A and node B are cut off with y=1 and y=2, and the client does not retry.
fn minority_with_two_commands() -> Fixture {
    let mut settings = Settings::plain();
    settings.check_quorum = false;
    settings.client.retry_after = None;
    let mut story = Fixture::new(settings, 0x2a);
    let leader = story.leader();
    story.act(Action::Partition {
        groups: vec![vec![leader, NodeId(2)]],
    });
    story.set(leader, "set y 1");
    story.set(leader, "set y 2");
    story
}

#[test]
fn line_keeps_its_text_while_a_newer_one_is_above_it() {
    let mut story = minority_with_two_commands();
    story.act(Action::Stop { node: NodeId(2) });
    story.play(30);
    story.act(Action::Stop { node: NodeId(1) });
    for _ in 0..1_000 {
        let before = story.lines.newest_first()[1..].to_vec();
        story.play(1);
        for old in before {
            let mut lines = story.lines.newest_first().iter();
            let same = lines.find(|line| (line.id, line.event) == (old.id, old.event));
            assert!(
                same.is_none_or(|line| line.content == old.content),
                "{old:?} became {same:?}"
            );
        }
    }
}

#[test]
fn repair_names_the_replaced_entry_and_the_lost_commands() {
    let mut story = minority_with_two_commands();
    story.play(1_000);
    story.act(Action::MendAll);
    story.play(300);
    assert_eq!(
        story.why("E has repaired B's log"),
        "B's y=1 in entry 2 was never committed, so it is replaced"
    );
    assert!(
        story
            .why("y=1 and y=2 are lost")
            .starts_with("They were never committed")
    );
}

#[test]
fn command_that_a_retry_applies_twice_is_reported() {
    let link = "#run=AZrjzEk6AToAxf8CgIABAADvBKpXa-lmxwS8A9yTEAEOEQIHc2V0IHggNbC2BwAOEQIHYWRkIHggMf32AgAAAQLV308A&event=984";
    let link = raft_sim::link::Link::from_address(link).unwrap();
    let mut story = Fixture::new(Settings::plain(), 0);
    story.run = Run::open(&link.recording).unwrap();
    assert!(story.run.seek_event(link.event.unwrap()));
    story.play(0);
    assert!(
        story
            .why("The client sends x+1 again")
            .starts_with("B did not answer in time")
    );
    assert!(
        story
            .why("x+1 is applied twice")
            .contains("no session recognizes the retry")
    );
}

/// Stops the leader when it has had `add x 1` in its log for this long, and plays on.
fn leader_stops_with_a_command(millis: u64, is_copied: bool) -> Fixture {
    let mut story = Fixture::new(Settings::default(), 0x2a);
    let node = story.leader();
    story.set(node, "set x 5");
    story.play(500);
    if !is_copied {
        story.act(Action::Partition {
            groups: vec![vec![node]],
        });
    }
    story.set(node, "add x 1");
    story.until(if is_copied {
        "A copies x+1 to the others"
    } else {
        "x+1 is stuck"
    });
    story.play(millis);
    story.act(Action::Stop { node });
    story.play(4_000);
    story
}

#[test]
fn retry_that_a_session_recognizes_is_reported_as_applied_once() {
    let story = leader_stops_with_a_command(30, true);
    assert!(story.why("x+1 is applied only once").contains("skips entry"));
}

#[test]
fn story_says_who_answers_the_client_after_a_leader_change() {
    let story = leader_stops_with_a_command(1, false);
    let leader = raft_sim::node_name(story.run.cluster().leader().unwrap());
    assert!(
        story
            .why(&format!("{leader} answers the client"))
            .starts_with("A had accepted x+1, but")
    );
}

fn assert_explains(story: &Fixture, words: &str) {
    let whys: Vec<_> = story
        .lines
        .newest_first()
        .iter()
        .map(|line| &line.content.why)
        .collect();
    assert!(whys.iter().any(|why| why.contains(words)), "{whys:#?}");
}

#[test]
fn story_explains_the_high_term_of_a_node_that_was_isolated() {
    let mut settings = Settings::plain();
    settings.pre_vote = false;
    let mut story = Fixture::new(settings, 9);
    let away = NodeId(story.leader().0 % 5 + 1);
    story.act(Action::Partition {
        groups: vec![vec![away]],
    });
    story.play(2_000);
    story.act(Action::MendAll);
    story.play(1_000);
    assert_explains(&story, "only an up-to-date log can win");
}

#[test]
fn story_explains_why_nobody_votes_for_a_node_that_cannot_receive() {
    let mut story = Fixture::new(Settings::plain(), 9);
    let to = NodeId(story.leader().0 % 5 + 1);
    for from in (1..=5).map(NodeId).filter(|from| *from != to) {
        story.act(Action::Cut { from, to });
    }
    story.play(1_000);
    assert_explains(&story, "gets no answer from");
}

#[test]
fn story_explains_why_no_leader_lasts_on_a_slow_network() {
    let mut story = Fixture::new(Settings::plain(), 9);
    story.leader();
    let link_settings = LinkSettings {
        latency: Micros::from_millis(300),
        ..LinkSettings::default()
    };
    story.act(Action::SetAllLinks {
        settings: link_settings,
    });
    story.play(3_000);
    assert_explains(&story, "no leader can last");
}

#[test]
fn action_of_a_script_is_not_told_again_as_its_own_reason() {
    let mut story = Fixture::new(Settings::plain(), 7);
    let node = story.leader();
    let settings = crate::topology::disks::SLOW;
    story.run.act(Action::SetDisk { node, settings }).unwrap();
    let leader = raft_sim::node_name(node);
    assert_eq!(
        story.until(&format!("{leader}'s disk takes 200 ms for each write")),
        format!("{leader} confirms a write only once its own disk has it")
    );
}
