//! The last two sentences of the opening: what was done to the cluster, and what that has cost.

use crate::conditions::{is_cut, past_actions};
use crate::i18n::{Text, language};
use crate::modes::faults::has_led;
use crate::modes::opening::script::OpeningScript;
use crate::say;
use raft_sim::{Action, Observed, Run, Stamped, SubmissionState};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ending {
    pub did: String,
    pub cost: String,
}

impl Ending {
    /// The run must have had all three faults. Returns `None` if it has violated an invariant, as after a wiped disk.
    pub(super) fn of(script: &OpeningScript, run: &Run) -> Option<Self> {
        if run.cluster().violations().next().is_some() {
            return None;
        }
        let is_fault = |done: &&Stamped| is_cut(&done.action) || matches!(done.action, Action::Stop { .. });
        let faults = || past_actions(run).iter().filter(is_fault);
        let who = match (
            faults().any(|done| !script.page.contain(done)),
            faults().any(|done| script.page.contain(done)),
        ) {
            (true, false) => Text::new("You", "Du hast"),
            (true, true) => Text::new("You and this page", "Du und diese Seite habt"),
            (false, _) => Text::new("This page", "Diese Seite hat"),
        };
        let stopped = match faults()
            .any(|done| matches!(done.action, Action::Stop { node } if has_led(node, done, run)))
        {
            true => Text::new("the leader", "den Leader"),
            false => Text::new("a node", "einen Knoten"),
        };
        let tenths = longest_wait_micros(run).div_ceil(100_000);
        let wait = format!("{}{}{}", tenths / 10, language().point(), tenths % 10);
        Some(Self {
            did: say!(
                "{who} stopped {stopped}, cut a link and split the network.",
                "{who} {stopped} gestoppt, eine Verbindung getrennt und das Netz geteilt."
            ),
            cost: say!(
                "No confirmed write was lost, and none took longer than {wait}\u{a0}s.",
                "Nichts Bestätigtes ging verloren, und nichts davon dauerte länger als {wait}\u{a0}s."
            ),
        })
    }
}

/// The cluster forgets old writes, so the outages of the timeline count too.
fn longest_wait_micros(run: &Run) -> u64 {
    let (cluster, outages) = (run.cluster(), run.writes().outages().iter());
    let outages =
        outages.filter_map(|outage| Some(outage.to.filter(|to| *to <= cluster.now())?.since(outage.from)));
    let waits = cluster.submissions().filter_map(|write| match write.state {
        SubmissionState::Done { at, .. } => Some(at.since(write.since)),
        _ => None,
    });
    outages.chain(waits).max().unwrap_or_default().0
}
