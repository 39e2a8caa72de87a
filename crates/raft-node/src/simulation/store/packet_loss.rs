//! Checks the writes of a client whose packets were lost in an outage. Its kernel delivers them, and the close, later.

use crate::simulation::store::Cluster;
use crate::simulation::store::given_up::{DROPPED, close, send, writes};
use crate::simulation::store::lifetimes::run_quietly;
use crate::simulation::store::uneven_clocks::roles;
use raft::NodeId;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream};
use tokio::time::{Instant, sleep};

#[derive(Clone, Copy, Debug)]
enum Event {
    LeaderIsCutOff {
        ms: u64,
    },
    FollowerIsCutOff {
        ms: u64,
    },
    FollowerSleeps,
    /// These two are no outage for the node.
    LeaderHandsOver,
    FollowerLosesLeader,
}

const OUTAGES: [Event; 5] = [
    Event::LeaderIsCutOff { ms: 700 },
    Event::LeaderIsCutOff { ms: 4_000 },
    Event::FollowerIsCutOff { ms: 700 },
    Event::FollowerIsCutOff { ms: 4_000 },
    Event::FollowerSleeps,
];

async fn sleep_ms(ms: u64) {
    sleep(Duration::from_millis(ms)).await;
}

/// Returns a node, and a connection to it that has been idle since before the event.
async fn idle_through(cluster: &Cluster, event: Event) -> Option<(NodeId, DuplexStream)> {
    let [leader, follower, _] = roles(cluster)?;
    let node = match event {
        Event::LeaderIsCutOff { .. } | Event::LeaderHandsOver => leader,
        _ => follower,
    };
    let client = send(cluster, node, "").await;
    sleep_ms(100).await;
    match event {
        Event::LeaderIsCutOff { ms } | Event::FollowerIsCutOff { ms } => {
            cluster.isolate(node);
            sleep_ms(ms).await;
            cluster.network.heal();
        }
        Event::FollowerSleeps => cluster.set_clock(node, 4_000),
        Event::LeaderHandsOver => cluster.leader()?.transfer_leadership(follower).await.ok()?,
        Event::FollowerLosesLeader => cluster.isolate(leader),
    }
    sleep_ms(3_000).await;
    Some((node, client))
}

/// Returns how long a write takes.
async fn increment(client: &mut DuplexStream) -> Duration {
    let (started, mut reply) = (Instant::now(), [0; 4]);
    client.write_all(b"INCR x\n").await.unwrap();
    client.read_exact(&mut reply).await.unwrap();
    assert_eq!(reply[0], b':');
    started.elapsed()
}

#[test]
fn write_that_is_resent_after_an_outage_is_dropped_if_the_close_follows() {
    for (event, write) in OUTAGES
        .into_iter()
        .flat_map(|event| writes().into_iter().map(move |write| (event, write)))
    {
        run_quietly(async move |cluster| {
            let (node, mut client) = idle_through(cluster, event).await?;
            client.write_all(write.as_bytes()).await.unwrap();
            sleep_ms(150).await;
            let reply = close(client).await;
            assert!(reply.starts_with(DROPPED), "{event:?}, {write}: {reply}");
            assert_eq!(
                close(send(cluster, node, write).await).await,
                ":1",
                "{event:?}, {write}"
            );
            Some(())
        });
    }
}

#[test]
fn client_that_stays_through_an_outage_waits_once() {
    for event in OUTAGES {
        run_quietly(async move |cluster| {
            let (_, mut client) = idle_through(cluster, event).await?;
            assert!(increment(&mut client).await < Duration::from_millis(300));
            client.write_all(b"INCR x\n").await.unwrap();
            assert_eq!(close(client).await, ":2", "{event:?}");
            Some(())
        });
    }
}

#[test]
fn idle_client_can_write_and_close_after_a_quick_change_of_leader_or_minutes_after_an_outage() {
    for (event, wait_ms) in [
        (Event::LeaderHandsOver, 0),
        (Event::FollowerLosesLeader, 0),
        (OUTAGES[1], 130_000),
    ] {
        run_quietly(async move |cluster| {
            let (_, mut client) = idle_through(cluster, event).await?;
            sleep_ms(wait_ms).await;
            client.write_all(b"INCR x\n").await.unwrap();
            assert_eq!(close(client).await, ":1", "{event:?}");
            Some(())
        });
    }
}

/// Sends a write to a node just as it is cut off.
async fn send_into_outage(cluster: &Cluster, node: NodeId, write: &str, length_ms: u64) -> DuplexStream {
    cluster.isolate(node);
    let client = send(cluster, node, write).await;
    sleep_ms(length_ms).await;
    cluster.network.heal();
    client
}

#[test]
fn write_that_has_waited_through_an_outage_is_dropped_if_the_close_takes_as_long_again() {
    for ((role, length_ms), write) in [(0, 700), (0, 2_000), (0, 4_000), (1, 700), (1, 2_000)]
        .into_iter()
        .flat_map(|outage| writes().into_iter().map(move |write| (outage, write)))
    {
        run_quietly(async move |cluster| {
            let client = send_into_outage(cluster, roles(cluster)?[role], write, length_ms).await;
            sleep_ms(length_ms + 200).await;
            close(client).await;
            sleep_ms(5_000).await;
            let exists = close(send(cluster, NodeId(1), "EXISTS x\n").await).await;
            assert_eq!(exists, ":0", "role {role}, {length_ms} ms, {write}");
            Some(())
        });
    }
}

#[test]
fn client_that_stays_with_a_deposed_leader_gets_its_write_or_can_repeat_it_at_once() {
    for (length_ms, expected) in [(1_000, ":1"), (3_000, "-TRYAGAIN")] {
        run_quietly(async move |cluster| {
            let ([leader, ..], mut reply) = (roles(cluster)?, [0; 200]);
            let mut client = send_into_outage(cluster, leader, "INCR x\n", length_ms).await;
            let length = client.read(&mut reply).await.unwrap();
            assert!(
                reply[..length].starts_with(expected.as_bytes()),
                "{}",
                reply.escape_ascii()
            );
            assert!(increment(&mut client).await < Duration::from_millis(300));
            Some(())
        });
    }
}
