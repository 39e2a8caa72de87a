//! Whole nodes in deterministic simulation: the real engine, storage and handshake, on one thread, in virtual
//! time, from a seed.
//!
//! Only the [`host`], the [`network`] and the files are simulated. A [`plan`] lists the faults, a [`workload`] keeps
//! the cluster busy, and an [`operator`] repairs it as the manual says. The workload is a [`user`]'s state machine,
//! our key-value store with its Redis connections, or a ledger with its own disk.

#![allow(
    clippy::arithmetic_side_effects,
    reason = "virtual time starts at a fixed date"
)]

#[cfg(test)]
mod batch;
mod cluster;
mod far_behind;
mod faults;
#[cfg(test)]
mod founding;
mod host;
#[cfg(test)]
mod ledger;
mod network;
mod operator;
mod plan;
pub(crate) mod random;
mod report;
mod shrink;
#[cfg(all(test, feature = "server"))]
mod store;
pub(crate) mod user;
mod workload;

use cluster::Cluster;
use plan::Plan;
use report::{Report, finding, report};
use std::rc::Rc;
use tokio::task::{LocalSet, spawn_local};
use workload::Workload;

/// Runs a plan. With `records`, the report has the tapes of the nodes.
fn run<W: Workload>(plan: &Plan, workload: W, records: bool) -> Report {
    run_script(plan, workload, records, |cluster| {
        faults::play(cluster, plan.clone())
    })
}

fn run_script<W: Workload, F: Future<Output = Option<()>> + 'static>(
    plan: &Plan,
    workload: W,
    records: bool,
    script: impl FnOnce(Rc<Cluster<W>>) -> F,
) -> Report {
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    let runtime = runtime.enable_time().start_paused(true).build();
    let runtime = runtime.expect("a runtime without I/O needs nothing from the system");
    report::collect(move || {
        LocalSet::new().block_on(&runtime, async {
            let cluster = Rc::new(Cluster::new(plan, workload, records));
            let script = spawn_local(script(cluster.clone()));
            report::set_script(script.abort_handle());
            spawn_local(operator::supervise(cluster.clone()));
            W::start_clients(&cluster);
            // An error means that there is a finding.
            let _ = script.await;
            cluster.crash_all();
            report(|report| report.duration = cluster.elapsed());
        });
    })
}
