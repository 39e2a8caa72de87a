//! Tests of scripts that need virtual time or an exact count of log entries.

use crate::NodeId;
use crate::kv::{KeyValue, Reply};
use crate::simulation::plan::Plan;
use crate::simulation::store::redis::Failure;
use crate::simulation::store::{Cluster, Store};
use crate::simulation::{operator, run_script};
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::task::spawn_local;
use tokio::time::{Instant, sleep};

const COUNT: &str = "EVAL return(redis.call('INCR','n')) 0";

/// Runs a test on three nodes without other clients, and gives it the leader and a follower.
fn in_cluster(test: impl AsyncFnOnce(&Cluster, NodeId, NodeId) + 'static) {
    let (plan, store) = (
        Plan {
            nodes: 3,
            ..Plan::new(0)
        },
        Store::new(),
    );
    store.is_quiet.set(true);
    let script = async |cluster: Rc<Cluster>| {
        operator::recover(&cluster).await?;
        let leader = cluster.leader().unwrap().id();
        test(&cluster, leader, NodeId(leader.0 % 3 + 1)).await;
        Some(())
    };
    assert_eq!(run_script(&plan, store, false, script).finding, None);
}

async fn index(cluster: &Cluster) -> u64 {
    cluster.leader().unwrap().read(KeyValue::index).await.unwrap()
}

#[test]
fn script_with_a_computed_key_keeps_its_turn() {
    in_cluster(async |cluster, _, _| {
        for node in cluster.ids().repeat(4) {
            let mut connection = cluster.connect(node).unwrap();
            spawn_local(async move { while connection.ask("INCR next").await.is_ok() {} });
        }
        let order = |node| {
            let mut connection = cluster.connect(node).unwrap();
            spawn_local(async move {
                for count in [1, 1, 1, 20, 20] {
                    let script =
                        "EVAL return(redis.call('SET','order:'..redis.call('INCR','next'),1,'NX')) 0";
                    let started = Instant::now();
                    let replies = connection.pipeline(&vec![script; count]).await;
                    assert!(replies.iter().all(|reply| *reply == Ok(Reply::OK)), "{replies:?}");
                    assert!(
                        started.elapsed() < Duration::from_millis(200),
                        "{:?}",
                        started.elapsed()
                    );
                }
            })
        };
        for client in Vec::from_iter(cluster.ids().into_iter().map(order)) {
            client.await.unwrap();
        }
    });
}

#[test]
fn script_at_a_follower_needs_one_entry_unless_it_uses_the_time() {
    in_cluster(async |cluster, leader, follower| {
        let expiring = "EVAL return(redis.call('SET','n',1,'EX',100)) 0";
        let read = "EVAL return(redis.call('GET','n')) 0";
        for (node, script, entries) in [
            (leader, expiring, 1),
            (follower, expiring, 2),
            (follower, COUNT, 1),
            (follower, read, 0),
        ] {
            let (mut connection, before) = (cluster.connect(node).unwrap(), index(cluster).await);
            for _ in 0..20 {
                connection.ask(script).await.unwrap();
            }
            assert_eq!((index(cluster).await - before) / 20, entries, "{script}");
        }
    });
}

#[test]
fn transaction_of_many_scripts_shares_an_interpreter_that_none_can_change() {
    in_cluster(async |cluster, leader, _| {
        let is_shared = "EVAL return(table.isfrozen(string)and(string.len('a'))) 0";
        let mut commands = vec!["MULTI", "DBSIZE"];
        commands.extend([COUNT; 100]);
        commands.extend([
            is_shared,
            "EVAL local\tn=redis.call('INCR','n')string.len=nil;return(n) 0",
            "EVAL redis.call('INCR','n')return(pcall(pcall,rawset,_G,'x',1)and(x)) 0",
            "EVAL redis.call('INCR','n')error('no',0) 0",
            is_shared,
            COUNT,
            "EXEC",
        ]);
        let reply = cluster.connect(leader).unwrap().pipeline(&commands).await.pop();
        let Some(Ok(Reply::List(replies))) = reply else {
            panic!("{reply:?}")
        };
        let mut expected = [100, 1, 101, 1, 1, 103].map(Reply::Number).to_vec();
        expected.insert(4, Reply::Error("ERR no".into()));
        assert_eq!(replies[100..], expected);
    });
}

#[test]
fn scripts_behind_one_with_an_unknown_outcome_are_refused() {
    let long = "EVAL xpcall(type,type,1)return(redis.call('INCR','n')) 0";
    for commands in [[COUNT, long, COUNT], [long, COUNT, COUNT]] {
        in_cluster(async move |cluster, leader, _| {
            // Reads go on, but nothing is committed.
            sleep(Duration::from_secs(3)).await;
            for node in cluster.ids() {
                cluster
                    .server(node)
                    .machine
                    .sync_ms_max
                    .store(10_000_000, Relaxed);
            }
            cluster.network.state().is_direct = true;
            let replies = cluster.connect(leader).unwrap().pipeline(&commands).await;
            assert_eq!(
                replies,
                [Failure::Unknown, Failure::Refused, Failure::Refused].map(Err)
            );
        });
    }
}
