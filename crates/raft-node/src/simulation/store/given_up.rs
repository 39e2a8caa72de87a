//! Checks which delays make a node drop the writes of a client that has closed its connection.

use crate::RequestError;
use crate::kv::Request;
use crate::simulation::store::Cluster;
use crate::simulation::store::lifetimes::run_quietly;
use crate::simulation::store::uneven_clocks::roles;
use raft::{Micros, NodeId};
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream};
use tokio::time::{Instant, advance, sleep};

pub(super) const DROPPED: &str = "-TRYAGAIN the write was dropped";
const SCRIPT: &str = "EVAL \"return redis.call('INCR', 'x')\" 0\n";

/// Each ends with a reply of `:1` if it runs on an empty store.
pub(super) fn writes() -> Vec<&'static str> {
    let plain = [
        "INCR x\n",
        "GET y\nINCR x\n",
        "MULTI\nINCR x\nEXEC\n",
        "ONCE 1 INCR x\n",
    ];
    (plain
        .into_iter()
        .chain(cfg!(feature = "scripts").then_some(SCRIPT)))
    .collect()
}

pub(super) async fn send(cluster: &Cluster, node: NodeId, commands: &str) -> DuplexStream {
    let mut client = cluster.server(node).running.as_mut().unwrap().server.connect();
    client.write_all(commands.as_bytes()).await.unwrap();
    client
}

/// Closes the sending side at once, and returns the last reply, if any.
pub(super) async fn close(mut client: DuplexStream) -> String {
    let mut replies = String::new();
    client.shutdown().await.unwrap();
    client.read_to_string(&mut replies).await.unwrap();
    replies.lines().last().unwrap_or_default().to_owned()
}

/// Returns a follower that keeps its leader through a [`freeze`]. A change of leader would be a delay of its own.
async fn patient_follower(cluster: &Cluster) -> Option<NodeId> {
    let [_, follower, _] = roles(cluster)?;
    for id in cluster.ids() {
        let reconfigured = cluster.node(id)?.reconfigure(move |config| {
            config.election_timeout_min = Micros::from_millis(if id == follower { 150 } else { 3_000 });
            config.election_timeout_max = Micros::from_millis(600_000);
        });
        reconfigured.await.ok()?;
    }
    sleep(Duration::from_secs(1)).await;
    Some(follower)
}

/// No task runs meanwhile, on any node.
async fn freeze() {
    advance(Duration::from_millis(160)).await;
}

#[test]
fn write_that_was_unread_during_a_freeze_is_dropped() {
    for write in writes() {
        run_quietly(async move |cluster| {
            let node = patient_follower(cluster).await?;
            let mut client = send(cluster, node, "").await;
            sleep(Duration::from_secs(1)).await;
            client.write_all(write.as_bytes()).await.unwrap();
            freeze().await;
            let reply = close(client).await;
            assert!(reply.starts_with(DROPPED), "{write}: {reply}");
            sleep(Duration::from_secs(1)).await;
            assert_eq!(close(send(cluster, node, write).await).await, ":1", "{write}");
            Some(())
        });
    }
}

#[test]
fn write_that_was_unread_while_the_machine_slept_is_dropped() {
    for write in writes() {
        run_quietly(async move |cluster| {
            let node = patient_follower(cluster).await?;
            let client = send(cluster, node, write).await;
            // Only the wall clock shows a sleep.
            cluster.set_clock(node, 500);
            let reply = close(client).await;
            assert!(reply.starts_with(DROPPED), "{write}: {reply}");
            Some(())
        });
    }
}

#[test]
fn write_is_dropped_although_the_end_of_its_connection_is_held_back_by_a_full_buffer() {
    for write in writes() {
        run_quietly(async move |cluster| {
            let follower = patient_follower(cluster).await?;
            let pipeline = format!("{write}{}", format!("SET z {}\n", "z".repeat(2_000)).repeat(20));
            let mut parts = pipeline.as_bytes().chunks(4_096);
            let mut client = send(cluster, follower, "").await;
            client.write_all(parts.next()?).await.unwrap();
            freeze().await;
            for part in parts {
                sleep(Duration::from_millis(10)).await;
                client.write_all(part).await.unwrap();
            }
            close(client).await;
            sleep(Duration::from_secs(1)).await;
            assert_eq!(
                close(send(cluster, follower, "EXISTS x z\n").await).await,
                ":0",
                "{write}"
            );
            Some(())
        });
    }
}

#[test]
fn client_that_stays_through_a_freeze_can_close_after_its_next_write() {
    run_quietly(async move |cluster| {
        let mut client = send(cluster, patient_follower(cluster).await?, "INCR x\n").await;
        freeze().await;
        let mut reply = [0; 4];
        client.read_exact(&mut reply).await.unwrap();
        assert_eq!(&reply, b":1\r\n");
        sleep(Duration::from_millis(500)).await;
        client.write_all(b"INCR x\n").await.unwrap();
        assert_eq!(close(client).await, ":2");
        Some(())
    });
}

#[test]
fn write_is_dropped_at_a_transfer_without_an_error_reply() {
    for write in writes() {
        run_quietly(async move |cluster| {
            let [leader, next, _] = roles(cluster)?;
            cluster.leader()?.transfer_leadership(next).await.ok()?;
            let reply = close(send(cluster, leader, &format!("{write}ECHO behind\n")).await).await;
            assert!(["", "$-1", "+QUEUED"].contains(&&reply[..]), "{write}: {reply}");
            assert_eq!(
                close(send(cluster, next, "EXISTS x\n").await).await,
                ":0",
                "{write}"
            );
            Some(())
        });
    }
}

#[test]
fn write_that_waits_for_a_leader_is_dropped() {
    for write in writes() {
        run_quietly(async move |cluster| {
            let [_, follower, _] = roles(cluster)?;
            cluster.isolate(follower);
            sleep(Duration::from_secs(1)).await;
            let (reply, ()) = tokio::join!(close(send(cluster, follower, write).await), async {
                sleep(Duration::from_millis(100)).await;
                cluster.network.heal();
            });
            assert!(reply.starts_with(DROPPED), "{write}: {reply}");
            Some(())
        });
    }
}

#[test]
fn write_is_dropped_behind_one_that_the_next_leader_has_committed() {
    run_quietly(async move |cluster| {
        let [leader, next, other] = roles(cluster)?;
        // The followers get the first write, but the leader does not learn that.
        (cluster.network.state().cut).extend([(next, leader), (other, leader)]);
        let client = send(cluster, leader, "INCR y\nPING\nINCR x\n").await;
        let (reply, ()) = tokio::join!(close(client), async {
            sleep(Duration::from_millis(10)).await;
            cluster.isolate(leader);
            sleep(Duration::from_millis(600)).await;
            cluster.network.heal();
        });
        assert!(reply.starts_with(DROPPED), "{reply}");
        assert_eq!(close(send(cluster, next, "GET y\n").await).await, "1");
        Some(())
    });
}

#[test]
fn write_is_dropped_behind_seconds_of_reads_that_were_unread_during_a_freeze() {
    run_quietly(async move |cluster| {
        let follower = patient_follower(cluster).await?;
        cluster.network.state().extra_delay_ms = 10;
        let client = send(cluster, follower, &("GET y\nPING\n".repeat(200) + "INCR x\n")).await;
        freeze().await;
        let started = Instant::now();
        let reply = close(client).await;
        assert!(reply.starts_with(DROPPED), "{reply}");
        assert!(started.elapsed() > Duration::from_secs(2));
        Some(())
    });
}

#[cfg(feature = "scripts")]
#[test]
fn script_of_a_closed_client_waits_for_one_turn_but_not_for_several() {
    use crate::kv::Reply;
    use crate::server::turns::{Keys, Turns};
    use crate::simulation::store::lifetimes::ask;
    for (turn_count, expected) in [(1, ":1"), (3, DROPPED)] {
        run_quietly(async move |cluster| {
            let (turns, mut keys, leader) = (Turns::default(), Keys::default(), cluster.leader()?);
            keys.add(b"x");
            for _ in 0..turn_count {
                leader.submit(&turns.new_id(99).request(&keys)).await.ok()?;
            }
            sleep(Duration::from_millis(300)).await;
            let closing = send(cluster, leader.id(), SCRIPT).await;
            // These two share an attempt.
            let (reply, staying) = tokio::join!(close(closing), async {
                sleep(Duration::from_millis(1)).await;
                ask(
                    cluster,
                    leader.id().0,
                    "EVAL return(redis.call('INCRBY','x',10)) 0",
                )
                .await
            });
            assert!(reply.starts_with(expected), "{reply}");
            assert_eq!(staying?, Reply::Number(10 + i64::from(expected == ":1")));
            Some(())
        });
    }
}

#[test]
fn healthy_node_runs_all_of_a_closed_pipeline_that_takes_seconds() {
    run_quietly(async move |cluster| {
        let [_, follower, _] = roles(cluster)?;
        cluster.network.state().extra_delay_ms = 10;
        let (started, pipeline) = (Instant::now(), "MULTI\nINCR x\nEXEC\n".repeat(200));
        assert_eq!(close(send(cluster, follower, &pipeline).await).await, ":200");
        assert!(started.elapsed() > Duration::from_secs(2));
        Some(())
    });
}

#[test]
fn engine_refuses_the_rest_of_a_batch_after_refusing_one_write() {
    run_quietly(async move |cluster| {
        let [leader, follower, _] = roles(cluster)?;
        let (node, write) = (cluster.node(leader)?, Request::Tick.encode());
        let (transfer, wanted_at) = (node.transfer_leadership(follower), node.now());
        assert!(node.submit_wanted(&write, wanted_at).await.is_err());
        transfer.await.ok()?;
        sleep(Duration::from_millis(20)).await;
        let rest = node.submit_wanted(&write, wanted_at).await;
        assert_eq!(rest, Err(RequestError::NotApplied));
        assert!(node.submit_wanted(&write, node.now()).await.is_ok());
        Some(())
    });
}

#[test]
fn engine_gives_a_new_leader_none_of_a_batch_that_began_under_the_old_one() {
    run_quietly(async move |cluster| {
        let [leader, follower, successor] = roles(cluster)?;
        let node = cluster.node(follower)?;
        let write = Request::Tick.encode();
        let wanted_at = node.now();
        assert!(node.submit_wanted(&write, wanted_at).await.is_ok());
        cluster.node(leader)?.transfer_leadership(successor).await.ok()?;
        sleep(Duration::from_millis(10)).await;
        assert!(node.now() - wanted_at < Duration::from_millis(100));
        let rest = node.submit_wanted(&write, wanted_at).await;
        assert_eq!(rest, Err(RequestError::NotApplied));
        assert!(node.submit_wanted(&write, node.now()).await.is_ok());
        Some(())
    });
}

#[test]
fn engine_returns_a_write_that_has_waited_too_long_in_its_queue() {
    run_quietly(async move |cluster| {
        let [leader, follower, _] = roles(cluster)?;
        for (node, wait_ms, expected) in [
            (follower, 100, Ok(())),
            (follower, 160, Err(RequestError::NotApplied)),
            (leader, 900, Ok(())),
            (leader, 1_100, Err(RequestError::NotApplied)),
        ] {
            let node = cluster.node(node)?;
            let wanted_at = node.now();
            sleep(Duration::from_millis(wait_ms)).await;
            let answer = node.submit_wanted(&Request::Tick.encode(), wanted_at).await;
            assert_eq!(answer.map(drop), expected);
        }
        Some(())
    });
}
