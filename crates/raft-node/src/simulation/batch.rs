//! Runs many seeds of one of our own workloads, and explains the first failure.

use crate::simulation::plan::Plan;
use crate::simulation::shrink::shrink;
use crate::simulation::{Report, Workload, run};
use std::collections::BTreeMap;
use std::fmt::Write;
use std::ops::Range;
use std::time::{Duration, Instant};

pub(super) struct Batch<W> {
    /// What the clusters run, for the summary.
    pub(super) name: &'static str,
    pub(super) plan: fn(u64) -> Plan,
    pub(super) workload: fn(u64) -> W,
}

impl<W: Workload> Batch<W> {
    /// Prints a summary, and panics if there are findings. `cargo xtask simulate-nodes` asks for other seeds.
    pub(super) fn check(&self, default_seeds: Range<u64>) {
        let seeds = std::env::var("RAFTARIUM_SEEDS").map_or(default_seeds, |seeds| {
            let (first, end) = seeds.split_once("..").expect("seeds look like 0..1000");
            first.parse().unwrap()..end.parse().unwrap()
        });
        let failures = self.run_all(seeds);
        if let Some((kind, (seeds, _))) = failures.first_key_value() {
            let mut text = String::new();
            for (kind, (seeds, first)) in &failures {
                let (count, first_seeds) = (seeds.len(), &seeds[..seeds.len().min(8)]);
                let _ = writeln!(text, "{kind}: {count} seeds, first {first_seeds:?}: {first}");
            }
            panic!("{text}\n{}", self.explain(seeds[0], kind));
        }
    }

    /// Returns for each kind of finding its seeds, and the text of the first one.
    fn run_all(&self, seeds: Range<u64>) -> BTreeMap<&'static str, (Vec<u64>, String)> {
        let (started, count) = (Instant::now(), seeds.clone().count());
        let (mut total, mut failures) = (Report::default(), BTreeMap::new());
        for seed in seeds {
            let report = run(&(self.plan)(seed), (self.workload)(seed), false);
            total.answers += report.answers;
            total.duration += report.duration;
            for (name, count) in report.faults {
                *total.faults.entry(name).or_default() += count;
            }
            for (name, value) in report.maxima {
                let highest = total.maxima.entry(name).or_default();
                *highest = value.max(*highest);
            }
            if let Some((kind, text)) = report.finding {
                failures.entry(kind).or_insert((Vec::new(), text)).0.push(seed);
            }
        }
        let hours = total.duration.div_duration_f64(Duration::from_secs(3_600));
        let (name, answers, took) = (self.name, total.answers, started.elapsed());
        let mut text = format!(
            "{count} clusters of the {name} in {took:.1?}: {hours:.1} simulated hours, {answers} answers"
        );
        for (name, count) in total.faults.into_iter().chain(total.maxima) {
            let _ = write!(text, "\n{count:>9} {name}");
        }
        println!("{text}");
        failures
    }

    /// Shrinks a failing seed, and saves its run as an incident.
    fn explain(&self, seed: u64, kind: &str) -> String {
        let plan = (self.plan)(seed);
        let with_steps = |steps: &[_]| Plan {
            steps: steps.to_vec(),
            ..plan
        };
        let fails = |steps: &[_]| run(&with_steps(steps), (self.workload)(seed), false).kind() == Some(kind);
        let plan = with_steps(&shrink(plan.steps.clone(), fails));
        let report = run(&plan, (self.workload)(seed), true);
        format!(
            "Seed {seed}, with {} nodes, shrunk to:\n{plan}{:?}\nTo see it: raftarium incident open {}",
            plan.nodes,
            report.finding,
            report.save_incident(seed).unwrap().display()
        )
    }
}
