//! Tests of runs that replay the recorded inputs (tapes) of real nodes. The nodes run in a test host with a
//! simple network and simple disks.

mod story;

use super::*;
use crate::Lab;
use raft_sim::{Running, Settings, raft};
use raft_tape::LiveAction;
use raft_tape::{Contact, Incident, Missing, WatchedNode};
use raftarium_tests::host::{Host, START_UNIX_MICROS};
use std::collections::BTreeMap;

/// A test host with three nodes, and a lab that watches them.
struct LiveFixture {
    host: Host,
    lab: Lab,
    /// Nodes that do not answer, and the reason.
    contacts: BTreeMap<NodeId, Contact>,
}

impl LiveFixture {
    fn new() -> Self {
        Self::after(1_000)
    }

    /// Lets a new cluster run for `millis` milliseconds, and then opens the page.
    fn after(millis: u64) -> Self {
        let mut host = Host::new(3, |config| config.forward_proposals = true);
        host.run_for(millis);
        host.write(5);
        let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
        lab.change(|parts, modes| modes.real.begin_live(parts));
        let mut watched = Self {
            host,
            lab,
            contacts: BTreeMap::new(),
        };
        watched.feed();
        let mut bound = sweep::Bound::new(10_000, "the run to be prepared");
        while watched.lab.modes().real.is_preparing() {
            bound.count();
            watched.lab.change(|parts, modes| modes.real.prepare(parts, 500));
        }
        watched
    }

    /// Answers the lab's request for the next report, if it has one.
    fn feed(&mut self) {
        if let Some(request) = self.lab.change(|_, modes| modes.real.next_feed_request()) {
            let feed = self.answer(request);
            self.lab
                .change(|parts, modes| modes.real.take_report(parts, &feed))
                .unwrap();
        }
    }

    /// Creates a report in the same way as the program that serves the page.
    fn answer(&self, request: FeedRequest) -> Feed {
        let after: BTreeMap<_, _> = request.after.into_iter().collect();
        let nodes = (1..=3).map(NodeId).map(|node| {
            let contact = self.contacts.get(&node).copied().unwrap_or(Contact::Answers);
            let tape = self.host.nodes.get(&node).map(|(_, tape)| tape);
            let tape = tape.filter(|_| contact == Contact::Answers);
            let pieces = tape.map_or_else(Vec::new, |tape| {
                let first = match after.get(&node) {
                    Some(position) => tape.read(*position),
                    None => tape.read_since(Instant(self.host.now.saturating_sub(60_000_000))),
                };
                tape.read_on(first, usize::MAX).0
            });
            WatchedNode {
                node,
                contact,
                pieces,
            }
        });
        let feed = Feed {
            nodes: nodes.collect(),
            now: START_UNIX_MICROS + self.host.now,
        };
        Feed::decode(&feed.encode()).unwrap()
    }

    /// Lowers the limit of events, so that the next report starts a new run.
    fn fill_memory(&mut self) {
        self.lab
            .change(|_, modes| modes.real.news().last().unwrap().set_events_max(10));
    }

    /// Lets the real cluster and the page run, with a frame every 25 ms.
    fn watch_for(&mut self, millis: u64) {
        for frame in 0..millis / 25 {
            self.host.run_for(25);
            if frame % 10 == 0 {
                self.feed();
            }
            if self.lab.modes().real.is_preparing() {
                self.lab.change(|parts, modes| modes.real.prepare(parts, 20_000));
            }
            self.lab.frame(25_000);
        }
    }

    /// How far the page is behind the real cluster, in milliseconds.
    fn behind(&self) -> u64 {
        (self.host.now - self.lab.now().0) / 1_000
    }
}

const STOP_FIRST_NODE: Action = Action::Stop { node: NodeId(1) };

#[test]
fn lab_follows_a_running_cluster_in_real_time() {
    let mut watched = LiveFixture::new();
    assert_eq!(
        watched.lab.modes().real.moment(watched.lab.parts()),
        Some(Moment::Present)
    );
    watched.watch_for(3_000);
    assert!(
        (200..1_000).contains(&watched.behind()),
        "{} ms",
        watched.behind()
    );
    watched.host.write(3);
    watched.watch_for(1_000);
    let (lab, leader) = (&watched.lab, watched.host.leader().unwrap());
    assert_eq!(lab.cluster().leader(), Some(leader));
    let commit = watched.host.nodes[&leader].0.commit_index();
    assert_eq!(lab.cluster().core(leader).unwrap().commit_index(), commit);
    assert_eq!(lab.narration().invariants().broken(), []);
}

#[test]
fn replay_catches_up_at_once_after_the_page_was_hidden() {
    let mut watched = LiveFixture::new();
    // While the page is hidden, it receives reports but draws no frames.
    for _ in 0..10 {
        watched.host.run_for(5_000);
        watched.feed();
    }
    assert!(watched.behind() > 40_000);
    watched.watch_for(100);
    assert!(watched.behind() < 2_000, "{} ms", watched.behind());
    assert_eq!(
        watched.lab.modes().real.moment(watched.lab.parts()),
        Some(Moment::Present)
    );
}

#[test]
fn replay_stays_in_the_past_until_the_user_returns_to_the_present() {
    let mut watched = LiveFixture::new();
    watched.watch_for(1_000);
    let leave: [fn(&mut Lab); 5] = [
        |lab| lab.play(false),
        |lab| lab.seek(Instant(500_000)),
        Lab::step_back,
        |lab| lab.set_speed(Speed::at_stop(3)),
        |lab| lab.ask(raft_narration::story::why::Question::Term(NodeId(1))),
    ];
    for (number, leave) in leave.into_iter().enumerate() {
        leave(&mut watched.lab);
        watched.lab.play(true);
        watched.watch_for(4_000);
        let moment = watched.lab.modes().real.moment(watched.lab.parts());
        let Some(Moment::Past { seconds, at }) = moment else {
            panic!("{number}: {moment:?}")
        };
        let shown = START_UNIX_MICROS / 1_000 + watched.lab.now().0 / 1_000;
        assert!(at <= shown && shown < at + 1_000);
        assert!(
            seconds.abs_diff(watched.behind() / 1_000) <= 1,
            "{number}: {seconds} s"
        );
        watched.lab.go_live();
        watched.watch_for(100);
        assert_eq!(
            watched.lab.modes().real.moment(watched.lab.parts()),
            Some(Moment::Present),
            "{number}"
        );
        assert_eq!(watched.lab.speed(), REAL_TIME);
    }
}

#[test]
fn fast_playback_of_the_past_ends_at_the_present() {
    let mut watched = LiveFixture::new();
    watched.watch_for(3_000);
    watched.lab.seek(Instant(500_000));
    watched.lab.set_speed(Speed::at_stop(Speed::LAST_STOP));
    watched.watch_for(2_000);
    assert_eq!(
        watched.lab.modes().real.moment(watched.lab.parts()),
        Some(Moment::Present)
    );
    assert_eq!(watched.lab.speed(), REAL_TIME);
}

#[test]
fn action_while_watching_starts_a_simulation_and_keeps_the_real_run() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    let leader = watched.lab.cluster().leader().unwrap();
    assert!(watched.lab.act(Action::Stop { node: leader }));
    assert_eq!(
        watched.lab.modes().real.moment(watched.lab.parts()),
        Some(Moment::WhatIf)
    );
    assert_eq!(
        watched.lab.change(|_, modes| modes.real.take_pending_actions()),
        []
    );
    assert_eq!(watched.lab.branches().all().len(), 2);
    assert_eq!(watched.lab.history().replayable_recording(), None);
    watched.lab.set_speed(REAL_TIME);
    watched.watch_for(2_000);
    let next = watched.lab.cluster().leader().expect("the others elect a leader");
    assert_ne!(next, leader);
    watched.lab.go_live();
    watched.watch_for(100);
    assert_eq!(
        watched.lab.modes().real.moment(watched.lab.parts()),
        Some(Moment::Present)
    );
    assert_eq!(watched.lab.cluster().leader(), Some(leader), "the real leader");
    assert!(watched.behind() < 2_000);
}

#[test]
fn running_cluster_can_be_shown_again_after_its_branch_was_deleted() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    watched.lab.act(STOP_FIRST_NODE);
    let real = watched.lab.branches().previous().unwrap();
    watched.lab.delete_branch(real);
    watched.lab.go_live();
    assert_eq!(
        watched.lab.modes().real.moment(watched.lab.parts()),
        Some(Moment::Opening)
    );
    watched.feed();
    let mut bound = sweep::Bound::new(10_000, "the run to be prepared");
    while watched.lab.modes().real.is_preparing() {
        bound.count();
        watched
            .lab
            .change(|parts, modes| modes.real.prepare(parts, u64::MAX));
    }
    watched.watch_for(100);
    assert_eq!(
        watched.lab.modes().real.moment(watched.lab.parts()),
        Some(Moment::Present)
    );
}

#[test]
fn actions_are_sent_to_real_nodes_only_while_the_present_is_shown() {
    let mut watched = LiveFixture::new();
    watched
        .lab
        .change(|parts, modes| modes.real.set_controls_real_cluster(parts, true));
    watched.watch_for(500);
    assert!(watched.lab.act(STOP_FIRST_NODE));
    let (a, b) = (NodeId(1), NodeId(2));
    assert!(watched.lab.act(Action::CutBoth { a, b }));
    let orders: Vec<_> = watched
        .lab
        .change(|_, modes| modes.real.take_pending_actions())
        .into_iter()
        .flat_map(|real_action| real_action.orders)
        .collect();
    let json = serde_json::to_string(&orders).unwrap();
    assert_eq!(json, r#"[{"stop":1},{"cut":[1,2]},{"cut":[2,1]}]"#);
    assert_eq!(
        watched.lab.modes().real.moment(watched.lab.parts()),
        Some(Moment::Present),
        "nothing is simulated"
    );
    assert!(
        !watched.lab.act(Action::TimeOut { node: b }),
        "real nodes have no such switch"
    );
    watched.lab.play(false);
    assert!(!watched.lab.act(STOP_FIRST_NODE));
    assert_eq!(watched.lab.notice().unwrap().offers[0], Offer::GoLive);
    assert_eq!(
        watched.lab.change(|_, modes| modes.real.take_pending_actions()),
        []
    );
}

#[test]
fn partition_of_real_nodes_cuts_each_link_between_the_groups() {
    let watched = LiveFixture::new();
    let groups = vec![vec![NodeId(1)], vec![NodeId(2), NodeId(3)]];
    let real_action = RealAction::of(&Action::Partition { groups }, watched.lab.cluster()).unwrap();
    let cuts = [(1, 2), (1, 3), (2, 1), (3, 1)].map(|(from, to)| LiveAction::Cut(from, to));
    assert_eq!(real_action.orders, cuts);
}

#[test]
fn node_is_marked_as_silent_until_it_sends_its_tape() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    let silent = NodeId(2);
    let fact = |lab: &Lab| lab.modes().real.absence(lab.parts(), NodeId(2));
    watched.contacts.insert(silent, Contact::Silent);
    watched.watch_for(4_000);
    let during = watched.lab.now();
    assert!(
        matches!(
            fact(&watched.lab),
            Some((AbsenceReason::Silent, Micros(2_000_000..5_000_000)))
        ),
        "{:?}",
        fact(&watched.lab)
    );
    watched.contacts.clear();
    watched.watch_for(1_000);
    assert!(!matches!(fact(&watched.lab), Some((AbsenceReason::Silent, _))));
    watched.lab.seek(during);
    assert!(
        !matches!(fact(&watched.lab), Some((AbsenceReason::Silent, _))),
        "the node has sent its tape of this time"
    );
    assert_eq!(watched.lab.allowed(), Allowed::in_replay());
}

#[test]
fn node_stays_marked_as_silent_if_its_tape_was_lost_in_a_restart() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    let silent = NodeId(2);
    watched.contacts.insert(silent, Contact::Silent);
    watched.watch_for(2_000);
    let during = watched.lab.now();
    watched.host.nodes.remove(&silent);
    watched
        .host
        .start(silent, 3, |config| config.forward_proposals = true);
    watched.contacts.clear();
    watched.watch_for(2_000);
    watched.lab.seek(during);
    assert!(matches!(
        watched.lab.modes().real.absence(watched.lab.parts(), silent),
        Some((AbsenceReason::Silent, _))
    ));
}

#[test]
fn node_whose_process_has_ended_is_shown_as_stopped() {
    let mut watched = LiveFixture::new();
    let ended = NodeId(watched.host.leader().unwrap().0 % 3 + 1);
    watched.host.nodes.remove(&ended);
    watched.contacts.insert(ended, Contact::Ended);
    watched.watch_for(2_000);
    assert_eq!(watched.lab.cluster().running(ended), Some(Running::Stopped));
}

#[test]
fn leader_that_does_not_answer_is_not_told_as_a_second_leader() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    let silent = watched.host.leader().unwrap();
    watched.contacts.insert(silent, Contact::Silent);
    watched.host.cut = vec![silent];
    watched.watch_for(3_000);
    let lab = &watched.lab;
    assert_ne!(lab.cluster().leader(), Some(silent));
    let titles: Vec<_> = lab.narration().story().iter().map(|line| line.title()).collect();
    assert!(
        titles.iter().any(|title| title.contains("is leader of")),
        "{titles:?}"
    );
    assert!(!titles.iter().any(|title| title.contains("still")), "{titles:?}");
    assert!(!lab.caption().why.contains("still"), "{:?}", lab.caption());
    let reigns = &lab.run().timeline().reigns;
    assert!(
        reigns
            .iter()
            .all(|reign| reign.leader != silent || reign.to.is_some())
    );
    assert!(lab.cluster().is_unobserved(silent));
}

#[test]
fn caption_does_not_count_nodes_without_a_tape_as_stopped() {
    let mut watched = LiveFixture::new();
    let silent = [1, 2].map(NodeId);
    watched
        .contacts
        .extend(silent.map(|node| (node, Contact::Silent)));
    watched.lab.change(|parts, modes| modes.real.begin_live(parts));
    watched.feed();
    let mut bound = sweep::Bound::new(10_000, "the run to be prepared");
    while watched.lab.modes().real.is_preparing() {
        bound.count();
        watched.lab.change(|parts, modes| modes.real.prepare(parts, 500));
    }
    watched.watch_for(500);
    let says = watched.lab.caption().says;
    assert!(!says.contains("majority"), "{says}");
}

#[test]
fn story_shows_replication_if_the_page_opened_after_the_election() {
    let mut watched = LiveFixture::after(100_000);
    let leader = watched.host.leader().unwrap();
    watched.watch_for(500);
    watched.host.write_to(leader, 9);
    watched.host.run_for(1_000);
    watched.feed();
    let mut seen = Vec::new();
    let mut bound = sweep::Bound::new(100_000, "the end of the tapes");
    while watched
        .lab
        .change(|parts, _| parts.history.run_mut().step_event())
    {
        bound.count();
        seen.extend(watched.lab.narration().story().first().map(|line| line.title()));
    }
    seen.dedup();
    assert!(
        seen.iter()
            .any(|title| title.ends_with("copies x=9 to the others")),
        "{seen:?}"
    );
    assert!(!seen.iter().any(|title| title.contains("waits for")), "{seen:?}");
}

#[test]
fn new_run_starts_if_the_replay_has_too_many_events() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    watched.lab.act(STOP_FIRST_NODE);
    watched.lab.go_live();
    watched.watch_for(500);
    let began = watched.host.now;
    watched.fill_memory();
    watched.lab.play(false);
    assert_eq!(
        watched.lab.change(|_, modes| modes.real.next_feed_request()),
        None,
        "the past stays as it is"
    );
    watched.host.run_for(100_000);
    watched.lab.go_live();
    watched.feed();
    let mut bound = sweep::Bound::new(10_000, "the run to be prepared");
    while watched.lab.modes().real.is_preparing() {
        bound.count();
        watched
            .lab
            .change(|parts, modes| modes.real.prepare(parts, 1_000));
    }
    watched.watch_for(200);
    assert_eq!(
        watched.lab.modes().real.moment(watched.lab.parts()),
        Some(Moment::Present)
    );
    assert_eq!(watched.lab.branches().all().len(), 1);
    let origin = watched
        .lab
        .change(|_, modes| modes.real.news().last().unwrap().origin());
    assert!(origin > START_UNIX_MICROS + began, "the new run begins later");
}

#[test]
fn report_requested_during_run_preparation_does_not_start_new_run() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    watched.fill_memory();
    watched.feed();
    let request = watched
        .lab
        .change(|_, modes| modes.real.next_feed_request())
        .unwrap();
    watched
        .lab
        .change(|parts, modes| modes.real.prepare(parts, u64::MAX));
    assert!(!watched.lab.modes().real.is_preparing());
    watched.host.run_for(250);
    let late = watched.answer(request);
    watched
        .lab
        .change(|parts, modes| modes.real.take_report(parts, &late))
        .unwrap();
    assert!(
        !watched.lab.modes().real.is_preparing(),
        "the news do not begin another run"
    );
    watched.watch_for(1_000);
    assert_eq!(
        watched.lab.modes().real.moment(watched.lab.parts()),
        Some(Moment::Present)
    );
    assert_eq!(watched.lab.cluster().leader(), watched.host.leader());
}

#[test]
fn new_run_is_not_shown_while_the_user_is_looking_at_the_past() {
    let mut watched = LiveFixture::new();
    watched.watch_for(500);
    let past = Instant(300_000);
    watched.fill_memory();
    let request = watched
        .lab
        .change(|_, modes| modes.real.next_feed_request())
        .unwrap();
    watched.lab.seek(past);
    let late = watched.answer(request);
    watched
        .lab
        .change(|parts, modes| modes.real.take_report(parts, &late))
        .unwrap();
    assert!(
        !watched.lab.modes().real.is_preparing(),
        "the user left before the news arrived"
    );
    watched.lab.go_live();
    watched.feed();
    assert!(watched.lab.modes().real.is_preparing());
    watched.lab.seek(past);
    watched
        .lab
        .change(|parts, modes| modes.real.prepare(parts, u64::MAX));
    assert!(!watched.lab.modes().real.is_preparing());
    assert_eq!(watched.lab.now(), past);
}

// ---- incidents ----

fn incident(host: &Host, missing: &[u32]) -> Vec<u8> {
    let missing = missing.iter().map(|node| Missing {
        node: NodeId(*node),
        why: "it is not running".to_owned(),
    });
    let incident = Incident {
        core: raft::VERSION,
        saved: START_UNIX_MICROS + host.now,
        pieces: host.pieces(0),
        missing: missing.collect(),
    };
    incident.encode()
}

fn open(host: &Host, missing: &[u32]) -> Lab {
    let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
    lab.advance_to(Instant(1_000_000));
    lab.change(|parts, modes| modes.real.open_incident(parts, &incident(host, missing)))
        .unwrap();
    let mut bound = sweep::Bound::new(10_000, "the run to be prepared");
    while lab.modes().real.is_preparing() {
        bound.count();
        lab.change(|parts, modes| modes.real.prepare(parts, 300));
    }
    lab
}

#[test]
fn opened_incident_starts_at_its_end_and_stops_there() {
    let mut host = Host::new(3, |_| {});
    host.run_for(1_000);
    host.write(5);
    let mut lab = open(&host, &[4]);
    assert!(matches!(
        lab.modes().real.moment(lab.parts()),
        Some(Moment::Incident { .. })
    ));
    assert!(host.now - lab.now().0 < 200_000);
    assert!(lab.notice().unwrap().text.contains("Without a recording: D."));
    let end = lab.now();
    lab.play(true);
    lab.frame(100_000);
    assert_eq!((lab.now(), lab.playing()), (end, false));
    lab.seek(Instant(500_000));
    assert!(lab.now() < end);
    lab.act(STOP_FIRST_NODE);
    assert_eq!(lab.modes().real.moment(lab.parts()), Some(Moment::WhatIf));
    lab.change(|parts, modes| modes.real.return_to_incident(parts));
    assert!(matches!(
        lab.modes().real.moment(lab.parts()),
        Some(Moment::Incident { .. })
    ));
}

#[test]
fn incident_opens_at_its_first_violated_invariant() {
    let mut host = Host::new(3, |config| config.rules.vote_is_persisted = false);
    host.run_for(1_000);
    let lab = open(&host, &[]);
    let first = lab.run().timeline().broken[0].1;
    assert_eq!(lab.cluster().violations().next().unwrap().0, first);
    assert!(lab.now() < lab.end());
}

#[test]
fn saved_lab_contains_the_simulated_run_but_no_incidents() {
    let mut host = Host::new(3, |_| {});
    host.run_for(500);
    let mut lab = open(&host, &[]);
    assert_eq!(lab.to_saved(1, ""), None);
    lab.switch_back();
    let text = lab.to_saved(1, "").expect("the own run is stored");
    let saved = crate::saved::SavedRun::read(&text).unwrap();
    assert_eq!(saved.branches.len(), 1);
}

#[test]
fn damaged_incident_file_is_rejected() {
    let mut host = Host::new(1, |_| {});
    host.run_for(100);
    let mut bytes = incident(&host, &[]);
    bytes.truncate(bytes.len() / 2);
    let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
    assert!(
        lab.change(|parts, modes| modes.real.open_incident(parts, &bytes))
            .is_err()
    );
    assert!(!lab.modes().real.is_preparing());
}

#[test]
fn cluster_with_too_high_a_node_number_is_refused_with_the_reason() {
    let mut host = Host::new(12, |_| {});
    host.run_for(500);
    let mut lab = Lab::new(Settings::plain(), 7, Speed::default()).unwrap();
    lab.change(|parts, modes| modes.real.open_incident(parts, &incident(&host, &[])))
        .unwrap();
    assert!(!lab.modes().real.is_preparing());
    let text = &lab.notice().unwrap().text;
    assert!(text.contains("node 12") && text.contains("up to 11"), "{text}");
}
