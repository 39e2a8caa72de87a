//! Runs many seeds, and explains the first failure.

use crate::simulation::plan::Plan;
use crate::simulation::shrink::shrink;
use crate::simulation::store::{Cluster, Store, checks};
use crate::simulation::{Report, operator, run, run_script};
use raft::NodeId;
use std::collections::BTreeMap;
use std::fmt::Write;
use std::ops::Range;
use std::rc::Rc;
use std::time::{Duration, Instant};

#[test]
fn simulated_clusters_have_no_findings() {
    // `cargo xtask simulate-nodes` asks for other seeds.
    let seeds = std::env::var("RAFTARIUM_SEEDS").ok().map_or(0..60, |seeds| {
        let (first, end) = seeds.split_once("..").expect("seeds look like 0..1000");
        first.parse().unwrap()..end.parse().unwrap()
    });
    let failures = run_all(seeds);
    if let Some((kind, (seeds, _))) = failures.first_key_value() {
        let mut text = String::new();
        for (kind, (seeds, first)) in &failures {
            let _ = writeln!(text, "{kind}: {} seeds, first {}: {first}", seeds.len(), seeds[0]);
        }
        panic!("{text}\n{}", explain(seeds[0], kind));
    }
}

#[test]
fn same_seed_gives_the_same_run() {
    for plan in (0..4).map(Plan::new) {
        let report = run(&plan, Store::new(), false);
        assert!(report.answers > 0);
        assert_eq!(report, run(&plan, Store::new(), false));
    }
}

#[test]
fn new_command_version_is_used_as_soon_as_the_last_member_has_started() {
    let script = async |cluster: Rc<Cluster>| {
        operator::start(&cluster, NodeId(1));
        operator::start(&cluster, NodeId(2));
        // This ends just after a progress check of the first two.
        tokio::time::sleep(Duration::from_millis(4_500)).await;
        operator::start(&cluster, NodeId(3));
        let first = cluster.node(NodeId(1))?;
        while first.members().common_version() < crate::kv::VERSION {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        checks::healthy_cluster(&cluster).await;
        Some(())
    };
    let plan = Plan {
        nodes: 3,
        ..Plan::new(0)
    };
    assert_eq!(run_script(&plan, Store::new(), false, script).finding, None);
}

/// Prints a summary. Returns for each kind of finding its seeds, and the text of the first one.
fn run_all(seeds: Range<u64>) -> BTreeMap<&'static str, (Vec<u64>, String)> {
    let (started, count) = (Instant::now(), seeds.clone().count());
    let (mut total, mut failures) = (Report::default(), BTreeMap::new());
    for seed in seeds {
        let report = run(&Plan::new(seed), Store::new(), false);
        total.answers += report.answers;
        total.duration += report.duration;
        for (name, count) in report.faults {
            *total.faults.entry(name).or_default() += count;
        }
        if let Some((kind, text)) = report.finding {
            failures.entry(kind).or_insert((Vec::new(), text)).0.push(seed);
        }
    }
    let hours = total.duration.div_duration_f64(Duration::from_secs(3_600));
    let (answers, took) = (total.answers, started.elapsed());
    println!("{count} clusters in {took:.1?}: {hours:.1} simulated hours, {answers} answers");
    for (name, count) in total.faults {
        println!("{count:>9} {name}");
    }
    failures
}

/// Shrinks a failing seed, and saves its run as an incident.
fn explain(seed: u64, kind: &str) -> String {
    let plan = Plan::new(seed);
    let with = |steps: &[_]| Plan {
        steps: steps.to_vec(),
        ..plan
    };
    let fails = |steps: &[_]| run(&with(steps), Store::new(), false).kind() == Some(kind);
    let plan = with(&shrink(plan.steps.clone(), fails));
    let report = run(&plan, Store::new(), true);
    format!(
        "Seed {seed}, with {} nodes, shrunk to:\n{plan}{:?}\nTo see it: raftarium incident open {}",
        plan.nodes,
        report.finding,
        report.save_incident(seed).unwrap().display()
    )
}
