//! Runs a script case by case, and compares the results with etcd's output.

use super::cluster::Cluster;
use super::difference::{Difference, Side, Stage};
use super::etcd_output;
use super::etcd_state::{self, EtcdState};
use super::facts::CommandOutput;
use super::judge::Judge;
use crate::datadriven::Case;
use crate::exceptions::Exception;
use crate::report::Verdict;
use std::collections::BTreeMap;

pub(crate) struct Script {
    cluster: Cluster,
    etcd_state: EtcdState,
    judge: Judge,
    /// Unexpected differences that were reported before and still exist.
    reported: Vec<Difference>,
    /// Intended differences that were already counted and still exist. They are not counted again, but become
    /// failures as soon as no exception explains them.
    excused: Vec<Difference>,
}

impl Script {
    pub(crate) fn new() -> Self {
        Self {
            cluster: Cluster::new(),
            etcd_state: EtcdState::default(),
            judge: Judge::default(),
            reported: Vec::new(),
            excused: Vec::new(),
        }
    }

    pub(crate) fn run(&mut self, case: &Case) -> Verdict {
        let mut got = CommandOutput::default();
        self.judge.begin(&self.cluster);
        let all_shown = self.cluster.run(case, &mut got);
        let printed = match etcd_output::interpret(case) {
            Ok(printed) => printed,
            Err(error) => return Verdict::Failed(vec![error]),
        };
        if !all_shown {
            self.etcd_state.forget();
            self.reported.clear();
        }
        self.etcd_state.learn(&printed, self.cluster.level);
        let mut differences = self.differences(&printed, &got, case);
        // A difference that lasts for several cases is reported only in the first.
        differences.retain(|found| !self.reported.contains(found));
        self.judge.observe(&mut self.cluster, &printed, &got);
        let (failed, mut reasons) = self.classify(&differences);
        if got.replied_early && !reasons.contains(&Exception::VoteRequestWaits) {
            reasons.push(Exception::VoteRequestWaits);
        }
        let remaining = self.etcd_state.differences(&self.cluster);
        self.reported.retain(|found| remaining.contains(found));
        self.excused.clone_from(&differences);
        self.excused
            .retain(|found| is_state(found) && !failed.contains(found));
        self.reported
            .extend(failed.iter().filter(|found| is_state(found)).cloned());
        let failed: Vec<_> = failed.iter().map(ToString::to_string).collect();
        match (failed.is_empty(), reasons.is_empty()) {
            (false, _) => Verdict::Failed(failed),
            (true, false) => Verdict::Excepted(reasons),
            (true, true) if printed.is_empty() => Verdict::Silent,
            (true, true) => Verdict::Passed,
        }
    }

    /// Checks the differences that remain at the end of a test script. Fails if one of them is not an
    /// intended difference: see [`Exception`].
    pub(crate) fn finish(&mut self) -> Verdict {
        self.judge.begin(&self.cluster);
        let mut differences = self.etcd_state.differences(&self.cluster);
        differences.retain(|found| !self.reported.contains(found));
        let (failed, _) = self.classify(&differences);
        if failed.is_empty() {
            return Verdict::Silent;
        }
        Verdict::Failed(failed.iter().map(ToString::to_string).collect())
    }

    /// Returns the unexpected differences, and the exceptions that explain the others.
    fn classify(&mut self, differences: &[Difference]) -> (Vec<Difference>, Vec<Exception>) {
        let (mut failed, mut reasons) = (Vec::new(), Vec::new());
        for difference in differences {
            match self.judge.excuse(difference, &self.cluster, &self.etcd_state) {
                Some(reason) if reasons.contains(&reason) || self.excused.contains(difference) => {}
                Some(reason) => reasons.push(reason),
                None => failed.push(difference.clone()),
            }
        }
        (failed, reasons)
    }

    fn differences(&self, printed: &CommandOutput, got: &CommandOutput, case: &Case) -> Vec<Difference> {
        let mut found = self.etcd_state.differences(&self.cluster);
        for (stage, theirs, ours) in [
            (Stage::Sent, &printed.sent, &got.sent),
            (Stage::Received, &printed.received, &got.received),
            (Stage::Dropped, &printed.dropped, &got.dropped),
        ] {
            unmatched(theirs, ours, |side, message| {
                let message = message.clone();
                found.push(Difference::Message { stage, side, message });
            });
        }
        unmatched(&printed.happened, &got.happened, |side, what| {
            let what = what.clone();
            found.push(Difference::LoggedEvent { side, what });
        });
        let has_no_messages = |shown: &CommandOutput| {
            shown.received.is_empty() && shown.dropped.is_empty() && !shown.local_message
        };
        unmatched(&printed.other_lines, &got.other_lines, |side, text| {
            // Skips the line `no messages` if the other side had messages: those between nodes are already
            // reported, and only etcd has local ones.
            if text != "no messages" || has_no_messages(printed) && has_no_messages(got) {
                let text = text.clone();
                found.push(Difference::OtherLine { side, text });
            }
        });
        unmatched(&printed.progress, &got.progress, |side, what| {
            let what = what.clone();
            found.push(Difference::Progress { side, what });
        });
        unmatched(&printed.node_status, &got.node_status, |side, what| {
            let what = what.clone();
            found.push(Difference::NodeStatus { side, what });
        });
        let mut nodes: Vec<_> = printed.installed.keys().chain(got.installed.keys()).collect();
        nodes.sort_unstable();
        nodes.dedup();
        for node in nodes {
            let (expected, got) = (printed.installed.get(node), got.installed.get(node));
            if expected != got {
                found.push(Difference::Installed {
                    node: *node,
                    expected: expected.cloned(),
                    got: got.cloned(),
                });
            }
        }
        if let (Some(expected), Some(got)) = (&printed.log, &got.log) {
            let by_index = |entries: &[super::facts::Entry]| -> BTreeMap<_, _> {
                entries.iter().map(|entry| (entry.index, entry.clone())).collect()
            };
            let node = case.command.names().next().and_then(|name| name.parse().ok());
            let (expected, got) = (by_index(expected), by_index(got));
            etcd_state::compare_logs(node.unwrap_or(0), &expected, &got, &mut found);
            if let (None, Some((index, entry))) = (expected.first_key_value(), got.first_key_value()) {
                found.push(Difference::Log {
                    node: node.unwrap_or(0),
                    index: *index,
                    expected: None,
                    got: Some(entry.clone()),
                });
            }
        }
        found
    }
}

/// Returns true for a difference in state. Such a difference remains until the state changes.
const fn is_state(difference: &Difference) -> bool {
    matches!(
        difference,
        Difference::HardState { .. }
            | Difference::SoftState { .. }
            | Difference::Log { .. }
            | Difference::Committed { .. }
            | Difference::Members { .. }
    )
}

/// Calls `report` for each item that only one side has. If an item occurs more often on one side, the extra
/// copies are reported, too.
fn unmatched<T: PartialEq>(theirs: &[T], ours: &[T], mut report: impl FnMut(Side, &T)) {
    let mut left: Vec<_> = ours.iter().collect();
    for item in theirs {
        match left.iter().position(|other| *other == item) {
            Some(position) => {
                left.remove(position);
            }
            None => report(Side::Theirs, item),
        }
    }
    for item in left {
        report(Side::Ours, item);
    }
}
