//! Checks lifetimes on machines whose clocks differ a little, stop during a sleep, or are slewed.

use crate::kv::Reply;
use crate::simulation::batch::Batch;
use crate::simulation::host::START;
use crate::simulation::operator;
use crate::simulation::plan::{Fault, Plan, Step, Target};
use crate::simulation::random::Random;
use crate::simulation::store::lifetimes::{self, ask, run_quietly};
use crate::simulation::store::{Cluster, Store};
use raft::NodeId;
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::task::spawn_local;
use tokio::time::sleep;

/// Gives each clock a small error. Only the wall clocks can measure a time in which no node knows the log's time, so
/// each such outage may cost the keys [`Store::clock_spread`].
pub(super) fn spread_clocks(cluster: &Rc<Cluster>) {
    let (cluster, spread) = (cluster.clone(), cluster.workload.clock_spread);
    if spread.is_zero() {
        return;
    }
    cluster.had_wrong_clock.set(true);
    let half_ms = i64::try_from(spread.as_millis() / 2).unwrap();
    for node in cluster.ids() {
        let error_ms = cluster.random.pick(&[-half_ms, 0, half_ms]);
        cluster
            .server(node)
            .machine
            .usual_error_ms
            .store(error_ms, Relaxed);
    }
    spawn_local(async move {
        let knows_time = |node: &NodeId| {
            cluster
                .node(*node)
                .is_some_and(|node| node.clock().latest().is_some())
        };
        let mut was_known = false;
        loop {
            let ids = cluster.ids();
            let is_known = ids.iter().filter(|node| knows_time(node)).count() > ids.len() / 2;
            if was_known && !is_known {
                cluster.workload.deadlines.shorten(spread);
            }
            was_known = is_known;
            sleep(Duration::from_millis(50)).await;
        }
    });
}

/// Adds sleeps and slews to a plan with one wrong clock.
fn plan(seed: u64) -> Plan {
    let (mut plan, random) = (lifetimes::plan(seed), Random::new(!seed));
    let wrong = plan
        .steps
        .iter()
        .find(|step| matches!(step.fault, Fault::WrongClock { .. }));
    let wrong = wrong.map_or(Target::Leader, |step| step.target);
    let (sleeps, slews) = (random.percent(70), random.percent(50));
    let any = || Target::Nth(random.pick(&[0, 1, 2, 3, 4]));
    for step in std::mem::take(&mut plan.steps) {
        plan.steps.push(step);
        let mut add = |fault, target, wait_ms_max| {
            let then_wait_ms = random.between(1..=wait_ms_max);
            plan.steps.push(Step {
                fault,
                target,
                then_wait_ms,
            });
        };
        if slews && random.percent(20) {
            let twelfths = random.pick(&[-1, 0, 1, 1]);
            add(Fault::Slew { twelfths }, wrong, 2_000);
        }
        if sleeps && random.percent(20) {
            let (ms, all) = (random.between(1..=100 << random.below(8)), random.percent(25));
            let target = if random.percent(70) { Target::Leader } else { any() };
            add(Fault::Sleep { ms, all }, target, 700);
            match random.below(4) {
                0 => add(Fault::Transfer, any(), 2_000),
                1 => add(Fault::Restarts { count: 1 }, Target::Leader, 2_000),
                2 => add(Fault::Blackout { seconds: 0 }, any(), 2_000),
                _ => {}
            }
        }
    }
    plan
}

#[test]
fn simulated_clusters_with_uneven_clocks_end_no_key_early() {
    let batch = Batch {
        name: "uneven clocks",
        plan,
        workload: |seed| Store {
            has_only_lifetimes: true,
            clock_spread: Duration::from_millis(Random::new(seed).fork().fork().pick(&[0, 0, 30, 300])),
            ..Store::new()
        },
    };
    batch.check(0..sweep::cases(46));
}

/// Returns the leader, then its followers.
pub(super) fn roles(cluster: &Cluster) -> Option<[NodeId; 3]> {
    let leader = cluster.leader()?.id().0;
    Some([leader, leader % 3 + 1, (leader + 1) % 3 + 1].map(NodeId))
}

async fn seconds_left(cluster: &Cluster, node: NodeId) -> Option<i64> {
    match ask(cluster, node.0, "TTL lock").await? {
        Reply::Number(seconds) => Some(seconds),
        _ => None,
    }
}

#[test]
fn date_does_not_follow_a_fast_clock_when_the_other_is_a_little_slow() {
    run_quietly(async |cluster| {
        let [slow, right, fast] = roles(cluster)?;
        cluster.set_clock(slow, -300);
        cluster.set_clock(fast, 3_600_000);
        sleep(Duration::from_secs(3)).await;
        cluster.stop(right);
        sleep(Duration::from_secs(13)).await;
        let date_ms = (START + cluster.elapsed()).as_millis() + 600_000;
        ask(cluster, slow.0, &format!("SET lock 1 PXAT {date_ms}")).await?;
        assert_eq!(seconds_left(cluster, slow).await?, 600);
        Some(())
    });
}

#[test]
fn lock_from_a_leader_that_has_slept_survives_a_handover_or_an_outage() {
    for (hands_over, clock_error_ms) in [(true, 0), (false, 0), (true, -10_000)] {
        run_quietly(async move |cluster| {
            let [leader, next, down] = roles(cluster)?;
            cluster.stop(down);
            cluster.suspend(&[leader], Duration::from_secs(10)).await;
            // The wall clock of a paused virtual machine can miss the pause, too.
            cluster.set_clock(leader, clock_error_ms);
            ask(cluster, leader.0, "SET lock 1 EX 8").await?;
            if hands_over {
                cluster.leader()?.transfer_leadership(next).await.ok()?;
            } else {
                cluster.crash_all();
                operator::heal(cluster);
            }
            sleep(Duration::from_secs(2)).await;
            let left = seconds_left(cluster, next).await?;
            assert!(
                (6..=8).contains(&left),
                "{left} s, {hands_over}, {clock_error_ms}"
            );
            Some(())
        });
    }
}

#[test]
fn lock_counts_by_the_slower_clock_while_that_of_the_leader_is_slewed() {
    for (twelfths, left) in [(1, 1), (-1, 3)] {
        run_quietly(async move |cluster| {
            let [leader, ..] = roles(cluster)?;
            ask(cluster, leader.0, "SET lock 1 EX 30").await?;
            cluster.server(leader).machine.slew(twelfths);
            sleep(Duration::from_secs(29)).await;
            assert_eq!(seconds_left(cluster, leader).await?, left);
            Some(())
        });
    }
}

#[test]
fn lock_from_a_leader_with_a_slow_clock_survives_a_handover_or_an_outage() {
    for (wait_ms, hands_over) in [(2_000, true), (2_300, false), (2_600, true), (2_900, false)] {
        run_quietly(async move |cluster| {
            let [leader, next, _] = roles(cluster)?;
            cluster.server(leader).machine.slew(-1);
            sleep(Duration::from_millis(wait_ms)).await;
            let end = cluster.elapsed() + Duration::from_secs(8);
            ask(cluster, leader.0, "SET lock 1 EX 8").await?;
            if hands_over {
                cluster.leader()?.transfer_leadership(next).await.ok()?;
            } else {
                cluster.crash_all();
                operator::heal(cluster);
            }
            sleep(Duration::from_secs(2)).await;
            let Reply::Number(left_ms) = ask(cluster, next.0, "PTTL lock").await? else {
                return None;
            };
            let left = Duration::from_millis(left_ms.try_into().ok()?);
            let early = end.saturating_sub(cluster.elapsed() + left);
            assert_eq!(early, Duration::ZERO, "{wait_ms}, {hands_over}");
            Some(())
        });
    }
}

#[test]
fn lock_survives_a_stop_just_after_most_clocks_were_set_forward() {
    for (wait_ms, skipped) in [(0, 0), (300, 0), (600, 0), (0, 1), (300, 1), (600, 1)] {
        run_quietly(async move |cluster| {
            let nodes = roles(cluster)?;
            sleep(Duration::from_millis(wait_ms)).await;
            ask(cluster, 1, "SET lock 1 EX 60").await?;
            for node in &nodes[skipped..] {
                cluster.set_clock(*node, 3_600_000);
            }
            sleep(Duration::from_millis(200)).await;
            cluster.crash_all();
            operator::heal(cluster);
            sleep(Duration::from_secs(2)).await;
            let left = seconds_left(cluster, nodes[0]).await?;
            assert!((58..=60).contains(&left), "{left} s, {wait_ms}, {skipped}");
            Some(())
        });
    }
}

#[test]
fn date_is_right_just_after_all_machines_have_slept() {
    let writes = [
        "SET lock 1 PXAT $end",
        "EVAL return(redis.call('SET','lock',1,'PXAT','$end')) 0",
    ];
    for write in writes
        .into_iter()
        .take(1 + usize::from(cfg!(feature = "scripts")))
    {
        for node in 1..=3 {
            run_quietly(async move |cluster| {
                ask(cluster, node, "TIME").await?;
                cluster.suspend(&cluster.ids(), Duration::from_secs(60)).await;
                let date_ms = (START + cluster.elapsed()).as_millis() + 5_000;
                ask(cluster, node, &write.replace("$end", &date_ms.to_string())).await?;
                let left = seconds_left(cluster, NodeId(node)).await?;
                assert!((4..=5).contains(&left), "{left} s at node {node}: {write}");
                Some(())
            });
        }
    }
}
