//! Checks of a cluster whose faults have ended.

use crate::StateMachine;
use crate::kv::{KeyValue, Reply};
use crate::simulation::finding;
use crate::simulation::host::START;
use crate::simulation::plan::YEAR_MS;
use crate::simulation::store::history::KEYS;
use crate::simulation::store::redis::Connection;
use crate::simulation::store::{Cluster, compare};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;
use tokio::task::spawn_local;
use tokio::time::sleep;

/// Compares the whole stores of all nodes that are at the same index.
pub(super) async fn equal_stores(cluster: &Cluster) {
    let hash = |store: &KeyValue| {
        let mut bytes = Vec::new();
        store.freeze()(&mut bytes).unwrap();
        (store.index(), u64::from(crc32c::crc32c(&bytes)))
    };
    let read = |id| {
        let answer = cluster.node(id)?.read(hash);
        Some((cluster.server(id).disk.lineage, answer))
    };
    let reads: Vec<_> = cluster.ids().into_iter().filter_map(read).collect();
    for (lineage, read) in reads {
        if let Ok((index, hash)) = read.await {
            compare(&cluster.workload.hashes, (lineage, index, true), hash);
        }
    }
}

/// Checks at each node that no acknowledged write is lost, and what needs a calm cluster to be judged.
pub(super) async fn healthy_cluster(cluster: &Cluster) {
    for node in cluster.ids() {
        let mut connection = cluster.connect(node).unwrap();
        no_write_is_lost(cluster, &mut connection).await;
        keys_expire_on_time(cluster, &mut connection).await;
        let mut ask = async |command: &str| connection.ask(command).await;

        let _ = ask(&format!("ONCE id-{node} SET first-{node} 1")).await;
        let second = ask(&format!("ONCE id-{node} SET second-{node} 1")).await;
        if second == Ok(Reply::OK) && ask(&format!("GET second-{node}")).await == Ok(Reply::Nothing) {
            finding("write acknowledged and not made", "ONCE with a used id");
        }
        for command in [
            "WATCH missing",
            "SET other 1",
            "DEL other",
            "MULTI",
            "SET third 1",
        ] {
            let _ = ask(command).await;
        }
        if ask("EXEC").await == Ok(Reply::Nothing) {
            finding(
                "needless abort",
                "a transaction failed because another key was deleted",
            );
        }
    }
}

/// A client at a follower must not notice that the leader hands over, as it does before an orderly stop.
pub(super) async fn handover(cluster: &Cluster) -> Option<()> {
    let leader = cluster.leader()?;
    let follower = cluster.ids().into_iter().find(|id| *id != leader.id())?;
    let mut connection = cluster.connect(follower)?;
    drop(leader.transfer_leadership(cluster.random.pick(&cluster.ids())));
    for _ in 0..5 {
        if let Err(failure) = connection.ask("SET probe 3").await {
            finding("write fails in a handover", format!("{failure:?}"));
        }
    }
    Some(())
}

/// Scripts and plain writes count one key up at every node. The load lasts until each client has had some turns.
pub(super) async fn nobody_starves(cluster: &Cluster) -> Option<()> {
    const TURNS: u32 = 3;
    const SCRIPT: &str = "EVAL return(redis.call('INCR',KEYS[1])) 1 hot";
    const LONG_SCRIPT: &str = "EVAL xpcall(type,type,1)return(redis.call('INCR','hot')) 0";
    let mut clients = Vec::new();
    for node in cluster.ids() {
        for command in [SCRIPT, SCRIPT, LONG_SCRIPT, "INCR hot", "INCR hot"] {
            clients.push((cluster.connect(node)?, command));
        }
    }
    cluster.network.state().extra_delay_ms = cluster.random.below(6);
    let (waiting, counts) = (
        Rc::new(Cell::new(clients.len())),
        Rc::new(RefCell::new(Vec::new())),
    );
    let start = |(mut connection, command): (Connection, &'static str)| {
        let (waiting, counts) = (waiting.clone(), counts.clone());
        spawn_local(async move {
            for turn in (1..).take_while(|_| waiting.get() > 0) {
                match connection.ask(command).await {
                    Ok(Reply::Number(count)) => counts.borrow_mut().push(count),
                    other => finding("client starves", format!("{command} got {other:?}")),
                }
                waiting.set(waiting.get() - usize::from(turn == TURNS));
            }
        })
    };
    for client in clients.into_iter().map(start).collect::<Vec<_>>() {
        client.await.ok()?;
    }
    cluster.network.heal();
    let mut counts = counts.take();
    counts.sort_unstable();
    if !counts.iter().copied().eq((1..).take(counts.len())) {
        finding(
            "not linearizable",
            "a count of a contended key was skipped or given twice",
        );
    }
    Some(())
}

/// Sets all clocks a year ahead for a moment. That must end no key, and keys must expire normally afterwards.
pub(super) async fn corrected_clocks(cluster: &Cluster) -> Option<()> {
    // A date that a client sends meanwhile means something else.
    cluster.workload.history.take();
    let mut connection = cluster.connect(cluster.random.pick(&cluster.ids()))?;
    connection.ask("SET survivor 1 EX 60").await.ok()?;
    sleep(Duration::from_millis(100)).await;
    for ahead_ms in [YEAR_MS, 0] {
        for node in cluster.ids() {
            cluster.set_clock(node, ahead_ms);
        }
        sleep(Duration::from_millis(2_100)).await;
        cluster.connect(cluster.ids()[0])?.ask("SET probe 4").await.ok()?;
    }
    let left = connection.ask("TTL survivor").await;
    if !matches!(left, Ok(Reply::Number(54..=56))) {
        finding(
            "wrong time",
            format!("the clocks were set, and the TTL is {left:?}"),
        );
    }
    keys_expire_on_time(cluster, &mut connection).await;
    Some(())
}

async fn no_write_is_lost(cluster: &Cluster, connection: &mut Connection) {
    let history = cluster.workload.history.borrow().clone().unwrap();
    for key in 0..KEYS {
        let call = history.borrow().begin(key);
        let value = match connection.ask(&format!("GET list-{key}")).await {
            Ok(Reply::Bytes(value)) => value,
            Ok(Reply::Nothing) => Vec::new(),
            other => return finding("no recovery", format!("the last read got {other:?}")),
        };
        if let Err(text) = history.borrow_mut().read(call, &value) {
            finding("not linearizable", text);
        }
    }
}

async fn keys_expire_on_time(cluster: &Cluster, connection: &mut Connection) {
    let mut ask = async |command: &str| connection.ask(command).await;
    let _ = ask("SET short 1 PX 20").await;
    sleep(Duration::from_millis(35)).await;
    if ask("GET short").await != Ok(Reply::Nothing) {
        finding("expired key is read", "15 ms after its end");
    }
    let in_an_hour = (START + cluster.elapsed()).as_secs() + 3_600;
    let _ = ask(&format!("SET long 1 EXAT {in_an_hour}")).await;
    let left = ask("TTL long").await;
    if !matches!(left, Ok(Reply::Number(3_595..=3_601))) {
        finding(
            "wrong time",
            format!("a key that expires in an hour has the TTL {left:?}"),
        );
    }
}
