//! Tests of what a command's row says while the client gets no answer.

use super::submissions;
use raft_narration::story::why::{Question, Why};
use raft_sim::{Action, Cluster, Index, Instant, Micros, NodeId, Observed, PacketKind, Settings, node_name};

fn with_leader() -> (Cluster, NodeId) {
    let mut cluster = Cluster::new(Settings::plain(), 7).unwrap();
    cluster.run_until(Instant(1_000_000));
    let leader = cluster.leader().unwrap();
    (cluster, leader)
}

fn ask(cluster: &mut Cluster, node: NodeId) {
    let command = "set x 5".to_owned();
    cluster.act(Action::Submit { node, command }).unwrap();
}

fn pass(cluster: &mut Cluster, millis: u64) {
    let until = cluster.now().plus(Micros::from_millis(millis));
    cluster.run_until(until);
}

fn status(cluster: &Cluster) -> String {
    submissions(cluster)[0].state.clone()
}

#[test]
fn request_to_stopped_node_shows_reason_and_time_of_retry() {
    let (mut cluster, leader) = with_leader();
    cluster.act(Action::Stop { node: leader }).unwrap();
    ask(&mut cluster, leader);
    let name = node_name(leader);
    assert_eq!(status(&cluster), format!("sent to {name}"));
    pass(&mut cluster, 100);
    assert_eq!(
        status(&cluster),
        format!("{name} is stopped; the client retries at 2.000 s")
    );
    pass(&mut cluster, 905);
    assert!(status(&cluster).contains("attempt 2"), "{}", status(&cluster));
}

#[test]
fn request_without_retry_shows_that_no_answer_will_come() {
    let mut settings = Settings::plain();
    settings.client.retry_after = None;
    let mut cluster = Cluster::new(settings, 7).unwrap();
    cluster.run_until(Instant(1_000_000));
    cluster.act(Action::Stop { node: NodeId(2) }).unwrap();
    ask(&mut cluster, NodeId(2));
    pass(&mut cluster, 3_000);
    assert_eq!(status(&cluster), "B is stopped; the client gets no answer");
}

#[test]
fn waiting_command_shows_that_its_leader_has_stopped() {
    let (mut cluster, leader) = with_leader();
    ask(&mut cluster, leader);
    pass(&mut cluster, 30);
    assert!(
        status(&cluster).contains("waiting for a majority"),
        "{}",
        status(&cluster)
    );
    cluster.act(Action::Stop { node: leader }).unwrap();
    assert!(status(&cluster).contains("is stopped"), "{}", status(&cluster));
}

#[test]
fn missing_answer_is_explained_by_dropped_request_or_paused_node() {
    let (mut cluster, leader) = with_leader();
    ask(&mut cluster, leader);
    let mut messages = cluster.messages();
    let name = messages
        .find(|message| matches!(message.kind, PacketKind::Request(_)))
        .unwrap()
        .name;
    drop(messages);
    cluster.act(Action::DropMessage { name }).unwrap();
    assert!(
        status(&cluster).starts_with("the request to"),
        "{}",
        status(&cluster)
    );
    cluster.act(Action::Pause { node: NodeId(3) }).unwrap();
    ask(&mut cluster, NodeId(3));
    pass(&mut cluster, 100);
    assert!(
        status(&cluster).starts_with("C is paused"),
        "{}",
        status(&cluster)
    );
}

/// A leader may commit an entry that only its followers have on disk (dissertation §10.2.1).
#[test]
fn command_committed_without_the_leaders_disk_waits_for_that_disk() {
    let (mut cluster, leader) = with_leader();
    cluster.act(Action::StallDisk { node: leader }).unwrap();
    ask(&mut cluster, leader);
    pass(&mut cluster, 100);
    let name = node_name(leader);
    let waits = format!("committed; {name} waits for its own disk");
    assert_eq!(status(&cluster), format!("entry 2 is {waits}"));
    assert_eq!(submissions(&cluster)[0].brief, waits);
    let why = Why::of(&cluster, Question::Answer(submissions(&cluster)[0].id));
    assert_eq!(why.numbers[0], format!("Entry 2 is {waits}"));
}

#[test]
fn command_on_a_cut_off_leader_shows_what_the_next_leader_has_committed() {
    for (is_copied, decided) in [(true, "committed"), (false, "lost")] {
        let mut settings = Settings::plain();
        (settings.client.retry_after, settings.check_quorum) = (None, false);
        let mut cluster = Cluster::new(settings, 7).unwrap();
        cluster.run_until(Instant(1_000_000));
        let leader = cluster.leader().unwrap();
        ask(&mut cluster, leader);
        let copies = |cluster: &Cluster| {
            let nodes = cluster.node_ids();
            nodes.filter_map(|node| cluster.entry(node, Index(2))).count()
        };
        while is_copied && copies(&cluster) < 5 {
            assert!(
                cluster.step() && cluster.now() < Instant(10_000_000),
                "the entry is never copied to all"
            );
        }
        let groups = vec![vec![leader]];
        cluster.act(Action::Partition { groups }).unwrap();
        pass(&mut cluster, 2_000);
        let name = node_name(leader);
        assert_eq!(
            status(&cluster),
            format!("entry 2 is {decided}; {name} does not know it yet")
        );
    }
}
