//! Takes every kind of client through an outage, the crash of the leader, a stop and a transfer.

use crate::kv::Reply;
use crate::simulation::random::Random;
use crate::simulation::store::Cluster;
use crate::simulation::store::lifetimes::{ask, run_quietly};
use crate::simulation::store::pipelines::client::{Client, Kind, command};
use crate::simulation::store::pipelines::connect_with;
use crate::simulation::store::pipelines::link::Link;
use crate::simulation::store::pipelines::promises::Record;
use crate::simulation::store::uneven_clocks::roles;
use raft::NodeId;
use std::cell::RefCell;
use std::ops::{Range, RangeInclusive};
use std::rc::Rc;
use std::thread;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// No case takes this long, unless a client is rejected for ever.
const CASE_MAX: Duration = Duration::from_secs(60);
/// Workers whose open commands take longer to arrive look like a pipeline that a stop cannot finish.
const FILLED_AT_STOP_MAX: Duration = Duration::from_secs(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Event {
    Outage,
    LeaderCrash,
    Stop,
    Transfer,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Case {
    pub(super) kind: Kind,
    pub(super) value_bytes: usize,
    pub(super) link: Link,
    event: Event,
    is_at_leader: bool,
}

/// Each doubling is as likely as any other.
fn size(random: &Random, range: RangeInclusive<usize>) -> usize {
    let low = *range.start() as u64;
    let doublings = (range.end() / range.start()).ilog2();
    let base = low << random.between(0..=doublings.into());
    let size = usize::try_from(random.between(base..=2 * base)).unwrap();
    size.min(*range.end())
}

impl Case {
    /// Sixty seeds in a row have each event, with each kind of client, on each link.
    fn new(seed: u64, random: &Random) -> Self {
        let turn = |step: u64, count: u64| usize::try_from(seed / step % count).unwrap();
        let event = [Event::Outage, Event::LeaderCrash, Event::Stop, Event::Transfer][turn(1, 4)];
        let link = [Link::Loopback, Link::Slow, Link::SlowWithTls][turn(20, 3)];
        // With 153, a command is an eighth of a packet, so that every packet ends between two.
        let value_bytes = match random.below(10) {
            0 => random.pick(&[10, 153, 1_000_000]),
            _ => size(random, 10..=1_000_000),
        };
        let command_bytes = command(0, value_bytes).len();
        let commands = |bytes, count_max| (size(random, bytes) / command_bytes).clamp(3, count_max);
        let kind = match turn(4, 5) {
            0 => Kind::Workers(1),
            1 => Kind::Workers(size(random, 2..=(8_000_000 / command_bytes).min(64))),
            2 => {
                let busy_percent = u32::try_from(random.between(20..=75)).unwrap();
                let period = Link::Slow.time_for(command_bytes) * 100 / busy_percent;
                Kind::Steady(period.max(random.millis(3..=50)))
            }
            3 => Kind::LongPipeline {
                commands: commands(1_000_000..=12_000_000, 8_000),
                reading: random.pick(&[0, 0, 20, 200].map(Duration::from_millis)),
            },
            _ => Kind::BackToBack {
                commands: commands(5_000..=2_000_000, 1_000),
            },
        };
        Self {
            kind,
            value_bytes,
            link,
            event,
            is_at_leader: event != Event::LeaderCrash && random.percent(50),
        }
    }
}

async fn wait_until(is_true: impl Fn() -> bool) {
    let started = Instant::now();
    while !is_true() && started.elapsed() < CASE_MAX {
        sleep(Duration::from_millis(1)).await;
    }
}

/// Causes the event. Returns the time of the signal, or that at which the node knows a leader again.
async fn cause(cluster: &Cluster, event: Event, node: NodeId, random: &Random) -> Option<Instant> {
    let [leader, first, second] = roles(cluster)?;
    let successor = random.pick(&[first, second]);
    match event {
        Event::Stop => {
            let signal = Instant::now();
            cluster.shut_down(node, successor).await?;
            return Some(signal);
        }
        Event::Outage => {
            cluster.isolate(node);
            sleep(random.millis(4_100..=9_000)).await;
            cluster.network.heal();
        }
        Event::LeaderCrash => cluster.crash(leader),
        Event::Transfer => cluster.node(leader)?.transfer_leadership(successor).await.ok()?,
    }
    let members = cluster.node(node)?.members().clone();
    let is_new = |id: NodeId| event == Event::Outage || id != leader;
    wait_until(|| members.leader().is_some_and(is_new)).await;
    Some(Instant::now())
}

/// Returns the number of errors that the client has seen, or the promise that is broken.
async fn play(cluster: &Cluster, case: Case, random: &Random) -> Option<Result<usize, String>> {
    let [leader, follower, other] = roles(cluster)?;
    let node = if case.is_at_leader { leader } else { follower };
    let client = Client::new(case.kind, case.value_bytes);
    let window_bytes = size(random, 64 << 10..=1 << 20);
    let stream = connect_with(cluster, node, window_bytes, client.outbox.partial_record.clone())?;
    let delivered = || client.outbox.delivered.borrow().len();
    let script = async {
        let count = match case.kind {
            Kind::Workers(count) => size(random, 1..=2 * count),
            Kind::Steady(_) => size(random, 1..=4),
            Kind::LongPipeline { commands, .. } => size(random, 1..=commands / 2),
            Kind::BackToBack { commands } => size(random, 1..=2 * commands),
        };
        wait_until(|| delivered() >= count).await;
        sleep(random.millis(0..=10)).await;
        let moment = cause(cluster, case.event, node, random).await?;
        let later = client.pipelines.borrow().last()?.end;
        let has_written = || client.last_success.get() >= Some(later);
        wait_until(|| client.closed_at.get().is_some() || has_written()).await;
        Some(moment)
    };
    let run = async {
        client.run(stream, case.link, random.fork()).await;
        std::future::pending::<()>().await;
    };
    let moment = tokio::select! {
        biased;
        moment = script => moment?,
        () = run => unreachable!(),
    };
    let record = Record::new(case, &client);
    let mut verdict = (record.no_write_runs_behind_a_failed_one()).and(record.no_reply_is_late());
    if case.event == Event::Stop {
        verdict = (verdict.and(record.stop_cuts_no_pipeline(moment))).and(record.stop_lets_go(moment));
        let last_write = match ask(cluster, other.0, "GETRANGE x 0 9").await? {
            Reply::Bytes(digits) => str::from_utf8(&digits).ok()?.parse().ok(),
            _ => None,
        };
        if last_write != client.last_success.get() {
            verdict = verdict.and(Err(format!("write {last_write:?} has run without a reply")));
        }
    } else {
        verdict = verdict.and(record.writes_again(moment));
    }
    Some(verdict.map(|()| record.errors()))
}

/// Returns the number of errors that the client has seen.
fn check(seed: u64, case: Case) -> Result<usize, String> {
    let verdict = Rc::new(RefCell::new(None));
    let result = verdict.clone();
    run_quietly(async move |cluster| {
        result.replace(play(cluster, case, &Random::new(seed).fork()).await);
        Some(())
    });
    let errors = verdict.take().ok_or("the case did not run")??;
    let is_maintenance = case.event == Event::Transfer || case.event == Event::Stop;
    let fills_link =
        |count: usize| count > 1 && case.link.time_for(count * case.value_bytes) > FILLED_AT_STOP_MAX;
    if errors > 0 && is_maintenance && matches!(case.kind, Kind::Workers(count) if !fills_link(count)) {
        return Err(format!("single commands get {errors} errors"));
    }
    Ok(errors)
}

fn check_seeds(seeds: Range<u64>) {
    let mut broken = Vec::new();
    let mut errors = 0;
    for seed in seeds {
        let case = Case::new(seed, &Random::new(seed));
        match check(seed, case) {
            Ok(count) => errors += count,
            Err(problem) => broken.push(format!("seed {seed}: {problem}: {case:?}")),
        }
    }
    assert!(broken.is_empty(), "{}", broken.join("\n"));
    assert!(errors > 0);
}

#[test]
fn promises_hold_for_every_client_link_and_event() {
    check_seeds(0..sweep::cases(60));
}

/// The command is whole just before the node ends, after that, or when its reply is overdue.
#[test]
fn single_command_that_arrives_for_seconds_gets_no_error_at_a_stop() {
    for (seed, value_bytes) in (0..).zip([1_400_000, 2_500_000, 5_000_000]) {
        for (link, is_at_leader) in [(Link::Slow, true), (Link::SlowWithTls, false)] {
            let case = Case {
                kind: Kind::Workers(1),
                value_bytes,
                link,
                event: Event::Stop,
                is_at_leader,
            };
            assert_eq!(check(seed, case), Ok(0), "{case:?}");
        }
    }
}

#[test]
#[ignore = "takes minutes"]
fn promises_hold_in_a_thousand_seeds() {
    thread::scope(|scope| {
        scope.spawn(|| check_seeds(0..500));
        check_seeds(500..1_000);
    });
}
