//! Tests the handshake with peers that the simulation does not have, and with hellos in a chosen order.

use crate::announcement::Announcement;
use crate::clock::wall::Offsets;
use crate::clock::{LogClock, Timeline, millis};
use crate::engine::own::Own;
use crate::handshake::hello::Hello;
use crate::handshake::{Founding, Peers, refused_with};
use crate::host::{Host, Job, Step, Worker};
use crate::members::Identity;
use crate::{Member, Members};
use raft::{ClusterId, Configuration, NodeId};
use std::io;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

#[derive(Debug)]
struct ManualClock(Mutex<Instant>);

impl Host for ManualClock {
    fn now(&self) -> Instant {
        *self.0.lock().unwrap()
    }

    fn since_1970(&self) -> Duration {
        Duration::from_secs(1_800_000_000)
    }

    fn spawn(&self, _: Job, _: String, _: Step) -> io::Result<Worker> {
        Err(io::ErrorKind::Unsupported.into())
    }
}

fn node(id: u32, identity: Identity) -> (Peers, Members, Arc<ManualClock>) {
    let host = Arc::new(ManualClock(Mutex::new(Instant::now())));
    node_on(&host, id, identity)
}

fn node_on(host: &Arc<ManualClock>, id: u32, identity: Identity) -> (Peers, Members, Arc<ManualClock>) {
    let members = Members::on(host.clone(), []);
    members.set_configuration(configuration().members());
    members.set_identity(identity);
    let own = Own {
        node: NodeId(id),
        cluster: ClusterId(7),
        disk: id.into(),
        run: 1,
        version: 1,
    };
    (
        Peers::new(
            own,
            members.clone(),
            LogClock::new(host.clone()),
            host.clone(),
            Duration::ZERO,
            (identity == Identity::default()).then(Founding::default),
        ),
        members,
        host.clone(),
    )
}

fn configuration() -> Configuration {
    Configuration::of([1, 2, 3].map(NodeId)).unwrap()
}

/// Lets nodes 1 and 2 meet, each with these parts of its identity. Returns whether messages then pass, or the
/// node that halts.
fn handshake(identities: [(u64, u64); 2]) -> Result<bool, usize> {
    let identity = |position: usize| Identity {
        cluster: identities[position].0,
        backup: identities[position].1,
    };
    let mut nodes = [node(1, identity(0)).0, node(2, identity(1)).0];
    nodes[0].is_open(NodeId(2));
    for receiver in [1, 0, 1, 0] {
        for hello in std::mem::take(&mut nodes[1 - receiver].outbox) {
            nodes[receiver]
                .handle_hello(&hello, &configuration())
                .map_err(|_| receiver + 1)?;
        }
    }
    assert!(
        nodes.iter().all(|node| node.outbox.is_empty()),
        "the hellos never end"
    );
    let open = [nodes[0].is_open(NodeId(2)), nodes[1].is_open(NodeId(1))];
    assert_eq!(open[0], open[1]);
    Ok(open[0])
}

#[test]
fn nodes_of_different_clusters_or_backups_do_not_talk() {
    assert_eq!(handshake([(5, 0), (5, 0)]), Ok(true));
    assert_eq!(handshake([(5, 0), (0, 0)]), Ok(true), "a new node");
    assert_eq!(handshake([(5, 0), (6, 0)]), Ok(false), "another cluster");
    assert_eq!(handshake([(0, 8), (0, 8)]), Ok(true), "the same backup");
    assert_eq!(handshake([(0, 8), (0, 9)]), Ok(false), "another backup");
    assert_eq!(
        handshake([(5, 8), (0, 0)]),
        Ok(true),
        "a new node in a restored cluster"
    );
    assert_eq!(handshake([(0, 8), (0, 0)]), Err(2), "a forgotten restore");
    assert_eq!(handshake([(0, 8), (5, 0)]), Ok(false), "a restored stranger");
}

#[test]
fn node_that_is_restored_alone_does_not_advise_wiping_the_others() {
    let (mut healthy, members, _) = node(
        1,
        Identity {
            cluster: 5,
            backup: 0,
        },
    );
    members.announce(Announcement {
        node: NodeId(2),
        member: Member {
            disk: 77,
            ..Member::default()
        },
        cluster: Some(5),
        timeline: None,
        quota: None,
    });
    healthy.is_open(NodeId(2));
    let (mut restored, ..) = node(
        2,
        Identity {
            cluster: 0,
            backup: 8,
        },
    );
    restored
        .handle_hello(&healthy.outbox[0], &configuration())
        .unwrap();
    let answer = format!(
        "{:?}",
        Hello::read(&restored.outbox[0]).map(|hello| hello.refusal)
    );
    assert!(
        answer.contains("If the other nodes still serve, keep them"),
        "{answer}"
    );
}

#[test]
fn peer_that_sends_messages_and_no_hello_is_never_admitted() {
    let (mut peers, _, host) = node(1, Identity::default());
    for _ in 0..20 {
        *host.0.lock().unwrap() += Duration::from_secs(1);
        peers.run_round(&configuration());
        assert!(!peers.admits(NodeId(2)));
    }
}

#[test]
fn delayed_hello_from_an_earlier_disk_does_not_shut_out_the_present_one() {
    let (mut first, members, _) = node(1, Identity::default());
    let (mut second, ..) = node(2, Identity::default());
    second.is_open(NodeId(1));
    first.handle_hello(&second.outbox[0], &configuration()).unwrap();
    assert!(members.has_same_disk(NodeId(2), 9));
    second.handle_hello(&first.outbox[0], &configuration()).unwrap();
    first.handle_hello(&second.outbox[1], &configuration()).unwrap();
    assert!(!members.has_same_disk(NodeId(2), 9));
}

#[test]
fn hello_older_than_the_log_is_refused_and_blames_only_a_disk_that_is_old() {
    for is_old in [false, true] {
        let (mut frozen, log, _) = node(1, Identity::default());
        let (mut sender, disk, _) = node(2, Identity::default());
        let deliver = |from: &mut Peers, to: &mut Peers| {
            let mut hellos = from.outbox.drain(..);
            hellos.try_for_each(|hello| to.handle_hello(&hello, &configuration()).map(drop))
        };
        sender.is_open(NodeId(1));
        let member = Member {
            disk: 2,
            run: 1,
            applied: raft::Index(9),
            ..Member::default()
        };
        log.insert(NodeId(2), member);
        disk.set_on_disk(raft::Index(if is_old { 8 } else { 9 }));
        deliver(&mut sender, &mut frozen).unwrap();
        assert!(!frozen.admits(NodeId(2)));
        let verdict = deliver(&mut frozen, &mut sender);
        if is_old {
            assert!(format!("{:?}", verdict.unwrap_err()).contains("old copy of its disk"));
            continue;
        }
        verdict.unwrap();
        let warnings = [frozen.last_warning(NodeId(2)), sender.last_warning(NodeId(1))];
        assert!(!warnings.concat().contains("old copy"), "{warnings:?}");
        sender.greet_members(&Configuration::of([NodeId(1)]).unwrap());
        deliver(&mut sender, &mut frozen).unwrap();
        deliver(&mut frozen, &mut sender).unwrap();
        assert!(frozen.admits(NodeId(2)) && sender.admits(NodeId(1)));
    }
}

#[test]
fn hello_that_has_waited_in_a_queue_does_not_give_the_time_of_the_log() {
    let host = Arc::new(ManualClock(Mutex::new(Instant::now())));
    let [mut sender, mut paused] = [1, 2].map(|id| node_on(&host, id, Identity::default()).0);
    let deliver = |from: &mut Peers, to: &mut Peers| {
        for hello in std::mem::take(&mut from.outbox) {
            assert!(to.handle_hello(&hello, &configuration()).is_ok());
        }
    };
    sender.is_open(NodeId(2));
    deliver(&mut sender, &mut paused);
    deliver(&mut paused, &mut sender);
    deliver(&mut sender, &mut paused);
    let (term, offsets) = (raft::Term(2), Some(Offsets::default()));
    let start = sender
        .clock
        .begin(term, &sender.wall_clocks(&configuration()).unwrap());
    paused
        .clock
        .follow(millis(start.time), Timeline { term, offsets });
    for (delay, expected) in [(8, None), (0, Some(millis(start.time) + 8_000))] {
        sender.greet_members(&configuration());
        *host.0.lock().unwrap() += Duration::from_secs(delay);
        deliver(&mut sender, &mut paused);
        assert_eq!(paused.clock.current_ms(), expected);
    }
}

#[test]
fn advice_in_the_refusal_of_a_stranger_is_not_passed_on() {
    let identity = |cluster| Identity { cluster, backup: 0 };
    for (cluster, is_quoted) in [(5, true), (6, false)] {
        let (mut refusing, ..) = node(2, identity(cluster));
        refusing.is_open(NodeId(1));
        let (refused, members, _) = node(1, identity(5));
        let text = refused_with(&refusing.outbox[0], "remove node 1", refused.own, &members);
        assert_eq!(text.contains("remove node 1"), is_quoted, "{text}");
    }
}

#[test]
fn refusal_of_a_twin_does_not_alarm_the_real_node_and_is_logged_once() {
    let identity = |cluster| Identity { cluster, backup: 0 };
    // The twin is of another cluster, or has lost its disk.
    for cluster in [6, 0] {
        let (mut refusing, ..) = node(1, identity(5));
        let (mut real, ..) = node(2, identity(5));
        let (mut twin, ..) = node(2, identity(cluster));
        twin.own.disk = 99;
        let deliver = |from: &mut Peers, to: &mut Peers| {
            for hello in std::mem::take(&mut from.outbox) {
                to.handle_hello(&hello, &configuration()).unwrap();
            }
        };
        real.is_open(NodeId(1));
        deliver(&mut real, &mut refusing);
        deliver(&mut refusing, &mut real);
        deliver(&mut real, &mut refusing);

        twin.is_open(NodeId(1));
        deliver(&mut twin, &mut refusing);
        deliver(&mut refusing, &mut real);
        assert_eq!(real.last_warning(NodeId(1)), "");
        real.greet_members(&Configuration::of([NodeId(1)]).unwrap());
        deliver(&mut real, &mut refusing);
        assert!(refusing.last_warning(NodeId(2)).starts_with("refuses node 2"));
        assert!(refusing.admits(NodeId(2)) && real.admits(NodeId(1)));
    }
}
