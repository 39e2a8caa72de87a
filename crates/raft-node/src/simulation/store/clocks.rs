//! Checks lifetimes on nodes whose clocks all differ a little.

use crate::NodeId;
use crate::kv::Reply;
use crate::simulation::plan::Plan;
use crate::simulation::store::{Cluster, Store};
use crate::simulation::{finding, operator, run_script};
use std::rc::Rc;
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until};

/// Ways to take a lock for a second. Only the first needs no script.
const ACQUIRE: [&str; 4] = [
    "SET lock 1 NX PX 1000",
    "EVAL return(redis.call('SET','lock',1,'NX','PX',1000)) 0",
    "EVAL if(redis.call('SETNX','lock',1)==1)then\tredis.call('EXPIRE','lock',1)return{ok='OK'}end 0",
    "EVAL local\tt=redis.call('TIME')return(redis.call('SET','lock',1,'NX','PXAT',t[1]*1e3+t[2]//1e3+1e3)) 0",
];

const WAYS: &[&str] = ACQUIRE.split_at(if cfg!(feature = "scripts") { 4 } else { 1 }).0;

/// A node must know the log's time even if the last entry that it has applied is old.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum When {
    AtOnce,
    AfterRestart,
    AfterQuietTime,
}

pub(super) async fn locks_last_their_lifetime(cluster: &Cluster) -> Option<()> {
    let random = &cluster.random;
    let sign = random.pick(&[-1, 1]);
    set_clocks(cluster, |_| sign * random.pick(&[0, 0, 700, 1_500])).await;
    for node in cluster.ids() {
        let when = random.pick(&[When::AtOnce, When::AfterRestart, When::AfterQuietTime]);
        check_lock(cluster, node, when, random.pick(WAYS)).await?;
    }
    Some(())
}

async fn set_clocks(cluster: &Cluster, ahead_ms: impl Fn(NodeId) -> i64) {
    cluster.workload.is_quiet.set(true);
    for node in cluster.ids() {
        cluster.set_clock(node, ahead_ms(node));
    }
    sleep(Duration::from_millis(2_100)).await;
}

async fn check_lock(cluster: &Cluster, node: NodeId, when: When, acquire: &str) -> Option<()> {
    if when == When::AfterQuietTime {
        sleep(Duration::from_secs(20)).await;
    }
    if when == When::AfterRestart && cluster.leader()?.id() != node {
        sleep(Duration::from_secs(7)).await;
        cluster.stop(node);
        operator::start(cluster, node);
    }
    let any_node = || cluster.connect(cluster.random.pick(&cluster.ids()));
    let (case, asked) = (format!("node {node}, {when:?}: {acquire}"), Instant::now());
    let reply = cluster.connect(node)?.ask(acquire).await;
    let answered = Instant::now();
    if reply != Ok(Reply::OK) {
        finding("free lock is refused", format!("{case}: {reply:?}"));
    }

    sleep_until(asked + Duration::from_millis(500)).await;
    let left = any_node()?.ask("PTTL lock").await;
    let left_ms = |since: Instant| 1_000 - i64::try_from(since.elapsed().as_millis()).unwrap();
    let expected = left_ms(asked) - 50..left_ms(answered).max(0) + 50;

    sleep_until(asked + Duration::from_millis(940)).await;
    let is_taken_again = any_node()?.ask(cluster.random.pick(WAYS)).await == Ok(Reply::OK);
    if is_taken_again && left_ms(asked) > 10 {
        finding("two clients hold a lock", &case);
    } else if !matches!(left, Ok(Reply::Number(left)) if expected.contains(&left)) {
        finding(
            "wrong time",
            format!("{case}: PTTL is {left:?}, not in {expected:?}"),
        );
    }

    sleep_until(answered + Duration::from_millis(1_030)).await;
    let read = if cfg!(feature = "scripts") && cluster.random.percent(70) {
        "EVAL return(redis.call('GET','lock')) 0"
    } else {
        "GET lock"
    };
    if !is_taken_again && any_node()?.ask(read).await != Ok(Reply::Nothing) {
        finding("expired key is read", format!("{case}, then {read}"));
    }
    any_node()?.ask("DEL lock").await.ok().map(drop)
}

#[test]
fn lock_lasts_its_lifetime_although_clocks_differ() {
    let mut findings = Vec::new();
    for (leader_ms, follower_ms, when) in [
        (0, -1_500, When::AfterRestart),
        (0, -1_500, When::AfterQuietTime),
        (0, 1_500, When::AtOnce),
        (1_250, -1_250, When::AtOnce),
    ] {
        for (seed, acquire) in (0..).zip(WAYS) {
            let script = async move |cluster: Rc<Cluster>| {
                operator::recover(&cluster).await?;
                let leader = cluster.leader().unwrap().id();
                let follower = NodeId(leader.0 % 3 + 1);
                set_clocks(&cluster, |node| match node {
                    _ if node == leader => leader_ms,
                    _ if node == follower => follower_ms,
                    _ => 0,
                })
                .await;
                assert_eq!(check_lock(&cluster, follower, when, acquire).await, Some(()));
                Some(())
            };
            let plan = Plan {
                nodes: 3,
                ..Plan::new(seed)
            };
            findings.extend(run_script(&plan, Store::new(), false, script).finding);
        }
    }
    assert_eq!(findings, []);
}
