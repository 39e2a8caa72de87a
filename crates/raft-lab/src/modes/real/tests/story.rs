//! Tests the event descriptions that the page shows for real nodes and their clients.

use super::*;
use raft_narration::story::why::{Question, Why};

fn titles(lab: &Lab) -> Vec<String> {
    lab.narration().story().iter().map(|line| line.title()).collect()
}

#[test]
fn story_contains_the_commits_of_commands_from_real_clients() {
    let mut watched = LiveFixture::new();
    let leader = watched.host.leader().unwrap();
    watched.host.write_to(leader, 7);
    watched.host.write_to(NodeId(leader.0 % 3 + 1), 8);
    watched.watch_for(1_000);
    let titles = titles(&watched.lab);
    assert_eq!(
        titles[..2],
        ["x=8 is committed", "x=7 is committed"],
        "{titles:?}"
    );
}

#[test]
fn identical_commands_of_two_clients_have_separate_lines_in_the_story() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    let leader = watched.host.leader().unwrap();
    // The commands stay in flight, because the leader receives nothing.
    watched.host.cut = vec![leader];
    let [first, second] = [1, 2].map(|step| NodeId((leader.0 + step - 1) % 3 + 1));
    watched.host.write_to(first, 7);
    watched.host.write_to(second, 7);
    watched.watch_for(800);
    let story = watched.lab.narration().story();
    let lines = story.iter().filter(|line| line.title().contains("x=7"));
    assert_eq!(lines.count(), 2, "{:?}", titles(&watched.lab));
}

#[test]
fn story_contains_commits_that_only_followers_have_recorded() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    watched.feed();
    let leader = watched.host.leader().unwrap();
    watched.host.write_to(NodeId(leader.0 % 3 + 1), 7);
    watched.host.run_for(60);
    watched.host.nodes.remove(&leader);
    watched.contacts.insert(leader, Contact::Ended);
    watched.watch_for(2_000);
    let story = watched.lab.narration().story();
    let line = story.iter().find(|line| line.title() == "x=7 is committed");
    let line = line.unwrap_or_else(|| panic!("{:?}", titles(&watched.lab)));
    let name = raft_sim::node_name(leader);
    assert_eq!(line.content.why, format!("Leader {name} reported it"));
}

#[test]
fn late_answers_of_a_leader_are_explained_by_its_slow_disk() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    let leader = watched.host.leader().unwrap();
    watched.host.slow = Some(leader);
    for number in [7, 8] {
        watched.host.write_to(leader, number);
        watched.watch_for(1_000);
    }
    let name = raft_sim::node_name(leader);
    let title = format!("{name} answers clients late");
    let story = watched.lab.narration().story();
    let lines: Vec<_> = story.iter().filter(|line| line.title() == title).collect();
    assert_eq!(lines.len(), 1, "{:?}", titles(&watched.lab));
    let question = Question::Event(lines[0].event);
    let why = Why::of(watched.lab.cluster(), question);
    let disk = format!("{name}'s disk confirms a write after 300 ms");
    assert!(why.steps.iter().any(|step| step.title == disk), "{why:#?}");
}

#[test]
fn story_says_why_real_nodes_without_connections_keep_asking_for_votes() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    watched.host.cut = (1..=3).map(NodeId).collect();
    watched.watch_for(2_000);
    let story = watched.lab.narration().story();
    let line = story
        .iter()
        .find(|line| line.title().contains("asking for pre-votes"));
    let line = line.unwrap_or_else(|| panic!("{:?}", titles(&watched.lab)));
    assert_eq!(line.content.why, "Too few nodes answer");
}

#[test]
fn story_has_one_line_for_a_command_that_a_real_client_retries() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    let ended = watched.host.leader().unwrap();
    watched.host.nodes.remove(&ended);
    watched.contacts.insert(ended, Contact::Ended);
    let other = NodeId(ended.0 % 3 + 1);
    // The node forwards this command to the leader, which has crashed.
    watched.host.write_to(other, 7);
    // Without messages, the other nodes cannot elect a leader.
    watched.host.cut = (1..=3).map(NodeId).collect();
    watched.host.run_for(1_000);
    assert!(!watched.host.try_write_to(other, 8), "there is no leader");
    watched.host.cut.clear();
    watched.watch_for(1_000);
    for number in [7, 8] {
        watched.host.write_to(other, number);
    }
    watched.watch_for(4_000);
    let titles: Vec<_> = watched
        .lab
        .narration()
        .story()
        .iter()
        .map(|line| line.title())
        .collect();
    let of = |name: &str| {
        titles
            .iter()
            .filter(|title| title.contains(name))
            .collect::<Vec<_>>()
    };
    assert_eq!(of("x=7"), ["x=7 is committed"], "{titles:?}");
    assert_eq!(of("x=8"), ["x=8 is committed"], "{titles:?}");
}

#[test]
fn story_reports_the_crash_and_the_restart_of_a_real_leader() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    let ended = watched.host.leader().unwrap();
    watched.host.nodes.remove(&ended);
    watched.contacts.insert(ended, Contact::Ended);
    watched.watch_for(2_000);
    watched
        .host
        .start(ended, 3, |config| config.forward_proposals = true);
    watched.contacts.clear();
    watched.watch_for(2_000);
    let story = watched.lab.narration().story();
    let why = |says: &str| {
        let title = format!("{} {says}", raft_sim::node_name(ended));
        let line = story.iter().find(|line| line.title() == title);
        line.map(|line| line.content.why.clone())
    };
    assert!(why("stops").unwrap().starts_with("It was leader of term 1"));
    assert!(why("restarts").unwrap().starts_with("Its disk stores term 1"));
}

#[test]
fn steps_reported_late_by_a_leader_appear_at_their_original_time() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    let leader = watched.host.leader().unwrap();
    watched.contacts.insert(leader, Contact::Silent);
    watched.host.cut = vec![leader];
    watched.watch_for(3_000);
    let healed = Instant(watched.host.now);
    watched.contacts.clear();
    watched.host.cut.clear();
    let title = format!("{} steps down", raft_sim::node_name(leader));
    watched.watch_for(2_000);
    let story = watched.lab.narration().story();
    let line = story.iter().find(|line| line.title() == title);
    let line = line.unwrap_or_else(|| panic!("{:?}", titles(&watched.lab)));
    assert!(healed.since(line.at) > Micros(2_000_000), "{}", line.at);
    assert_eq!(
        watched.lab.modes().real.moment(watched.lab.parts()),
        Some(Moment::Present)
    );
}

#[test]
fn real_cluster_has_the_node_numbers_and_clock_times_of_its_terminal() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    let leader = watched.host.leader().unwrap();
    watched.host.nodes.remove(&leader);
    watched.contacts.insert(leader, Contact::Ended);
    watched.watch_for(2_000);
    let (titles, name) = (titles(&watched.lab), format!("#{} ", leader.0));
    assert!(titles.iter().any(|title| title.starts_with(&name)), "{titles:?}");
    assert_eq!(
        raft_narration::format::seconds(watched.lab.now())
            .matches(':')
            .count(),
        2
    );
    Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
    assert_eq!(raft_sim::node_name(leader), raft_sim::letter(leader));
}

#[test]
fn past_of_a_real_cluster_has_steps_with_rules_in_both_directions() {
    use crate::narration::tests::step::{Judge, text};
    use raft_sim::Direction;

    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    let (leader, start) = (watched.host.leader().unwrap(), watched.lab.now());
    watched.host.write_to(leader, 7);
    watched.watch_for(300);
    watched.host.cut = vec![leader];
    watched.watch_for(2_000);
    let lab = &mut watched.lab;
    lab.seek(start);
    lab.take_step(Direction::Forth);
    let (mut judge, mut steps) = (Judge::default(), Vec::new());
    judge.begin(lab.cluster());
    while !lab.caption().says.contains("becomes leader") {
        lab.take_step(Direction::Forth);
        let step = lab.shown_step().unwrap().clone();
        assert_eq!(judge.see(&step, lab.cluster()), Ok(()), "{}", text(&step));
        assert!(steps.len() < 100);
        steps.push(step);
    }
    let all = Vec::from_iter(steps.iter().map(|step| text(step))).join("\n\n");
    println!("{all}");
    for part in [
        "commits x=7",
        "checks: Accept entries",
        "checks: Commit as leader",
        "checks: Grant a vote",
    ] {
        assert!(all.contains(part), "{part}: {all}");
    }
    for step in steps.iter().rev().skip(1) {
        lab.take_step(Direction::Back);
        assert_eq!(lab.shown_step(), Some(step));
    }
}
