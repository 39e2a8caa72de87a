//! Checks that no key ends before its lifetime has passed in true time, and measures how late keys end.

use crate::kv::{Change, Reply};
use crate::simulation::batch::Batch;
use crate::simulation::host::START;
use crate::simulation::plan::{Fault, Plan, Step, Target};
use crate::simulation::random::Random;
use crate::simulation::store::{Cluster, Store};
use crate::simulation::{finding, operator, report, run_script};
use raft::NodeId;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::task::spawn_local;
use tokio::time::{Instant, sleep};

/// Ways to give the key `$key` a lifetime of `$ms`, which ends at `$end`. The first two need no script.
const WRITES: [&str; 4] = [
    "SET $key 1 PX $ms",
    "SET $key 1 PXAT $end",
    "EVAL return(redis.call('SET','$key',1,'PX',$ms)) 0",
    "EVAL local\tt=redis.call('TIME')return(redis.call('SET','$key',1,'PXAT',t[1]*1e3+t[2]//1e3+$ms)) 0",
];
/// With right clocks, only the delays of messages and disks make a key late.
const LATE_MAX: Duration = Duration::from_secs(3);

/// For each key, the true time until which it must live.
#[derive(Clone, Default)]
pub(super) struct Deadlines(Arc<Mutex<BTreeMap<Vec<u8>, Instant>>>);

impl Deadlines {
    pub(super) fn check_changes(&self, changes: &[Change]) {
        for change in changes.iter().filter(|change| change.value.is_none()) {
            self.check_end(&change.key);
        }
    }

    /// Lets the keys that exist now end earlier.
    pub(super) fn shorten(&self, by: Duration) {
        self.0
            .lock()
            .unwrap()
            .values_mut()
            .for_each(|deadline| *deadline -= by);
    }

    fn check_end(&self, key: &[u8]) {
        let deadline = self.0.lock().unwrap().get(key).copied();
        let early = deadline.map_or(Duration::ZERO, |deadline| deadline - Instant::now());
        if !early.is_zero() {
            finding("key ends early", format!("{} by {early:?}", key.escape_ascii()));
        }
    }
}

/// Starts a client that writes keys with lifetimes at all nodes, and reads them again after their end.
pub(super) fn start_client(cluster: &Rc<Cluster>) {
    let (cluster, random) = (cluster.clone(), cluster.random.fork());
    spawn_local(async move {
        for number in (0_u64..).take_while(|_| !cluster.workload.is_quiet.get()) {
            spawn_local(follow_key(
                cluster.clone(),
                random.fork(),
                format!("life-{number}"),
            ));
            sleep(random.millis(1..=1_000)).await;
            // Waiting requests would pile up during an outage.
            while cluster.leader().is_none() {
                sleep(Duration::from_millis(100)).await;
            }
        }
    });
}

async fn follow_key(cluster: Rc<Cluster>, random: Random, key: String) -> Option<()> {
    let ask = async |command: &str| {
        cluster
            .connect(random.pick(&cluster.ids()))?
            .ask(command)
            .await
            .ok()
    };
    let history = cluster.workload.history.borrow().clone()?;
    let lifetime = random.millis(1..=100 << random.below(10));
    let end_ms = (START + cluster.elapsed() + lifetime).as_millis();
    let write = random.pick(&WRITES[..if cfg!(feature = "scripts") { 4 } else { 2 }]);
    let deadlines = &cluster.workload.deadlines;
    // A date is only as exact as the right clocks.
    let error = cluster.workload.clock_spread * u32::from(write.contains("$end"));
    (deadlines.0.lock().unwrap()).insert(key.clone().into_bytes(), Instant::now() + lifetime - error);
    let write = (write.replace("$key", &key))
        .replace("$ms", &lifetime.as_millis().to_string())
        .replace("$end", &end_ms.to_string());
    ask(&write).await.filter(|reply| *reply == Reply::OK)?;

    let (end, read) = (Instant::now() + lifetime, format!("GET {key}"));
    // A key whose absolute time seems to have passed is never stored, so no node reports its end.
    let is_missing = ask(&read).await == Some(Reply::Nothing);
    let is_same_cluster =
        (cluster.workload.history.borrow().as_ref()).is_some_and(|now| Rc::ptr_eq(now, &history));
    if is_missing && is_same_cluster {
        deadlines.check_end(key.as_bytes());
    }
    tokio::time::sleep_until(end).await;
    loop {
        let late = end.elapsed();
        match ask(&read).await {
            Some(Reply::Nothing) => return Some(()),
            Some(_) => record_lateness(&cluster, &key, late),
            None => {}
        }
        sleep((late / 4).clamp(Duration::from_millis(5), Duration::from_secs(60))).await;
    }
}

fn record_lateness(cluster: &Cluster, key: &str, late: Duration) {
    let name = if cluster.had_wrong_clock.get() {
        "ms that a key was late at worst, with a wrong clock"
    } else {
        if late > LATE_MAX {
            finding("key ends late", format!("{key} by {late:?}"));
        }
        "ms that a key was late at worst, with right clocks"
    };
    let late_ms = u64::try_from(late.as_millis()).unwrap();
    report(|report| {
        let worst = report.maxima.entry(name).or_default();
        *worst = late_ms.max(*worst);
    });
}

/// One clock is wrong by a millisecond to 35 years, and steps, while nodes stop, hand over and are restored.
pub(super) fn plan(seed: u64) -> Plan {
    let random = Random::new(seed);
    let (nodes, wrong) = (random.pick(&[3, 3, 3, 5]), random.pick(&[0, 1, 2]));
    let has_wrong_clock = random.percent(80);
    let usual_bits = random.pick(&[4, 9, 11, 15, 22, 40]);
    let wrong_clock = || {
        let bits = if random.percent(70) {
            usual_bits
        } else {
            random.below(41)
        };
        let ahead_ms = random.pick(&[-1, 1]) * i64::try_from(random.between(0..=1 << bits)).unwrap();
        Fault::WrongClock { ahead_ms }
    };
    let fault = || match random.below(18) {
        0..=3 if has_wrong_clock => wrong_clock(),
        0 | 4 | 5 => Fault::Blackout {
            seconds: random.between(0..=30),
        },
        1 | 6 | 7 => Fault::Transfer,
        2 | 8 => Fault::Stop,
        3 | 9 => Fault::Crash,
        10 => Fault::Start,
        11 => Fault::Isolate,
        12 => Fault::BadNetwork {
            loss_percent: random.below(20),
            extra_delay_ms: random.pick(&[20, 100]),
        },
        13 if random.percent(50) => Fault::Restore { forgets_nodes: false },
        13 => Fault::LostMajority {
            survivors_come_late: false,
        },
        _ => Fault::Heal,
    };
    let step = |fault| Step {
        fault,
        target: match fault {
            Fault::WrongClock { .. } => Target::Nth(wrong),
            Fault::Stop | Fault::Crash | Fault::Isolate if random.percent(40) => Target::Leader,
            _ => Target::Nth(random.pick(&[0, 1, 2, 3, 4])),
        },
        then_wait_ms: random.between(1..=100 << random.below(8)),
    };
    let first = (has_wrong_clock && random.percent(70)).then(wrong_clock);
    let rest = (0..random.between(6..=16)).map(|_| fault());
    Plan {
        seed,
        nodes,
        steps: first.into_iter().chain(rest).map(step).collect(),
    }
}

#[test]
fn simulated_clusters_end_no_key_early() {
    let batch = Batch {
        name: "lifetimes",
        plan,
        workload: |_| Store {
            has_only_lifetimes: true,
            ..Store::new()
        },
    };
    batch.check(0..sweep::cases(40));
}

/// Runs a script on three nodes that have recovered, without other clients.
pub(super) fn run_quietly(script: impl AsyncFnOnce(&Cluster) -> Option<()> + 'static) {
    let (plan, store) = (Plan { nodes: 3, ..plan(0) }, Store::new());
    store.is_quiet.set(true);
    let script = async |cluster: Rc<Cluster>| {
        operator::recover(&cluster).await?;
        assert_eq!(script(&cluster).await, Some(()));
        Some(())
    };
    assert_eq!(run_script(&plan, store, false, script).finding, None);
}

pub(super) async fn ask(cluster: &Cluster, node: u32, command: &str) -> Option<Reply> {
    cluster.connect(NodeId(node))?.ask(command).await.ok()
}

/// Returns how far `TIME` at a node is ahead of the true time, in milliseconds.
async fn time_error_ms(cluster: &Cluster, node: u32) -> Option<i128> {
    let Reply::List(parts) = ask(cluster, node, "TIME").await? else {
        return None;
    };
    let number = |part: &Reply| match part {
        Reply::Bytes(digits) => str::from_utf8(digits).ok()?.parse::<i128>().ok(),
        _ => None,
    };
    Some(
        number(&parts[0])? * 1_000 + number(&parts[1])? / 1_000
            - (START + cluster.elapsed()).as_millis().cast_signed(),
    )
}

#[test]
fn outage_counts_and_time_is_right_or_refused_with_one_wrong_clock() {
    for (ahead_ms, started) in [(0, 3), (-3_600_000, 3), (3_600_000, 3), (3_600_000, 2)] {
        run_quietly(async move |cluster| {
            cluster.set_clock(NodeId(1), ahead_ms);
            ask(cluster, 1, "SET short 1 EX 15").await?;
            ask(cluster, 1, "SET long 1 EX 100").await?;
            cluster.crash_all();
            sleep(Duration::from_secs(15)).await;
            operator::start(cluster, NodeId(1));
            assert_eq!(time_error_ms(cluster, 1).await, None);
            (2..=started).for_each(|node| operator::start(cluster, NodeId(node)));
            assert!(time_error_ms(cluster, 1).await?.abs() < 50);
            assert_eq!(ask(cluster, 2, "GET short").await?, Reply::Nothing);
            assert!(matches!(
                ask(cluster, 1, "TTL long").await?,
                Reply::Number(80..=81)
            ));
            Some(())
        });
    }
}

#[test]
fn dates_are_converted_in_the_same_way_by_all_nodes_after_all_clocks_were_set() {
    for ahead_ms in [5_800, -5_800] {
        run_quietly(async move |cluster| {
            cluster
                .ids()
                .into_iter()
                .for_each(|node| cluster.set_clock(node, ahead_ms));
            sleep(Duration::from_secs(3)).await;
            let date_ms = i64::try_from((START + cluster.elapsed()).as_millis()).unwrap() + ahead_ms + 5_000;
            let write = format!("ONCE id SET key 1 PXAT {date_ms}");
            assert_eq!(ask(cluster, 1, &write).await?, Reply::OK);
            assert!(matches!(
                ask(cluster, 2, "PTTL key").await?,
                Reply::Number(4_970..=5_020)
            ));
            cluster.crash(cluster.leader()?.id());
            sleep(Duration::from_secs(1)).await;
            for node in cluster.ids_where(|server| server.running.is_some()) {
                assert_eq!(ask(cluster, node.0, &write).await?, Reply::OK);
                assert_eq!(
                    ask(cluster, node.0, "PEXPIRETIME key").await?,
                    Reply::Number(date_ms)
                );
            }
            Some(())
        });
    }
}

#[test]
fn node_that_is_still_replaying_its_log_converts_no_date() {
    run_quietly(async |cluster| {
        (cluster.ids().into_iter()).for_each(|node| cluster.set_clock(node, -3_600_000));
        sleep(Duration::from_secs(3)).await;
        cluster.crash_all();
        operator::heal(cluster);
        sleep(Duration::from_millis(50)).await;
        let date = (START + cluster.elapsed()).as_secs() - 3_600 + 60;
        ask(cluster, 1, &format!("SET key 1 EXAT {date}")).await?;
        assert!(matches!(
            ask(cluster, 2, "TTL key").await?,
            Reply::Number(58..=60)
        ));
        Some(())
    });
}

/// The first outage is not counted, because two clocks disagree. Nobody may add it later.
#[test]
fn lock_that_was_taken_while_the_clocks_disagreed_survives_the_third_node_and_a_restart() {
    run_quietly(async |cluster| {
        cluster.set_clock(NodeId(3), -3_600_000);
        cluster.crash_all();
        sleep(Duration::from_secs(20)).await;
        for node in [1, 3] {
            operator::start(cluster, NodeId(node));
        }
        assert_eq!(ask(cluster, 1, "SET lock 1 NX EX 15").await?, Reply::OK);
        for _ in 0..2 {
            operator::heal(cluster);
            sleep(Duration::from_secs(3)).await;
            assert_eq!(ask(cluster, 2, "SET lock 2 NX EX 15").await?, Reply::Nothing);
            cluster.crash_all();
        }
        Some(())
    });
}
