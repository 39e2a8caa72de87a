//! The last two sentences of the opening: what was done to the cluster, and what that has cost.

use crate::modes::faults::PageActions;
use crate::modes::opening::stages::{Stage, Stages};
use crate::modes::opening::{invitations, texts, writes};
use raft_sim::{Observed, Run};

/// A run that has violated an invariant, as after a wiped disk, gets no ending.
pub(super) fn has_come(run: &Run) -> bool {
    invitations::are_all_over(run) && run.cluster().violations().next().is_none()
}

pub(super) fn sentences(page: &PageActions, run: &Run) -> (String, String) {
    let stages = Stages::of(run);
    let faults = || {
        [Stage::Fail, Stage::Split]
            .into_iter()
            .filter_map(|stage| stages.begun_by(stage))
    };
    let by_visitor = faults().any(|done| !page.contain(done));
    let by_page = faults().any(|done| page.contain(done));
    (
        texts::faults_caused(by_visitor, by_page),
        texts::cost_of_faults(longest_wait_micros(run)),
    )
}

/// The cluster forgets old writes, so the outages of the timeline count too.
fn longest_wait_micros(run: &Run) -> u64 {
    let (cluster, outages) = (run.cluster(), run.writes().outages().iter());
    let outages =
        outages.filter_map(|outage| Some(outage.to.filter(|to| *to <= cluster.now())?.since(outage.from)));
    let waits = (cluster.submissions()).filter_map(|write| Some(writes::done_at(&write)?.since(write.since)));
    outages.chain(waits).max().unwrap_or_default().0
}
