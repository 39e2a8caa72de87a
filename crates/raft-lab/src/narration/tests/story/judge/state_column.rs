//! Holds the log board's state column, with one line in each row, against the caption and the state machines.

use super::tally::Tally;
use crate::Lab;
use crate::modes::opening::tests::visit::{Visit, number_in};
use raft_narration::story::state_column::StateColumn;
use raft_sim::{NodeId, Observed, Running};
use regex_lite::Regex;

use std::sync::LazyLock;

pub(crate) fn findings(lab: &Lab) -> Vec<String> {
    static WRITE: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"(\w+)[=+:]\d|del (\w+)").unwrap());
    let (cluster, caption) = (lab.cluster(), lab.caption());
    let column = StateColumn::new(cluster, &caption.marked);
    let line = |node| column.of(node).lines(1).0.concat();
    let pairs = |node| Vec::from_iter(cluster.machine(node).unwrap().iter());
    let (up, down): (Vec<NodeId>, _) =
        (cluster.node_ids()).partition(|node| cluster.running(*node) != Some(Running::Stopped));
    // A node that lacks the column's key shows another of its own.
    let is_true = |node, key: &str| match cluster.machine(node).unwrap().get(key) {
        Some(value) => line(node) == format!("{key}={value}"),
        None if pairs(node).is_empty() => line(node).is_empty(),
        None => (pairs(node).iter()).any(|(key, value)| line(node) == format!("{key}={value}")),
    };
    let shows = |key: &str| up.iter().all(|node| is_true(*node, key));
    let keys = Vec::from_iter(up.iter().flat_map(|node| pairs(*node)).map(|(key, _)| key));
    // The counter of the routine writes is shown only if it has changed last, and hides no difference in another key.
    let is_told = |key: &str| key != raft_sim::traffic::KEY || keys.iter().all(|other| *other == key);
    let latest = |node: &NodeId| cluster.machine(*node).unwrap().latest().map(|(key, _)| key);
    let is_latest = |key: &str| up.iter().any(|node| latest(node) == Some(key));
    let told = |node| Vec::from_iter(pairs(node).into_iter().filter(|(key, _)| is_told(key)));
    let text = format!("{} {}", caption.says, caption.why);
    let mut named = WRITE
        .captures_iter(&text)
        .map(|write| write.get(1).or(write.get(2)).unwrap().as_str());
    let fault = match named.find(|key| keys.contains(key)) {
        _ if down.iter().any(|node| !line(*node).is_empty()) => "a stopped node has a state",
        _ if keys.is_empty() => return Vec::new(),
        Some(key) if !shows(key) => "not the key of the caption",
        None if !keys
            .iter()
            .any(|key| (is_told(key) || is_latest(key)) && shows(key)) =>
        {
            "not one key with its values"
        }
        None if up.iter().any(|node| told(*node) != told(up[0]))
            && up.iter().all(|node| line(*node) == line(up[0])) =>
        {
            "different states look the same"
        }
        _ => return Vec::new(),
    };
    let rows = Vec::from_iter(cluster.node_ids().map(line));
    vec![format!("state column: {fault} [{text} {rows:?}]")]
}

#[test]
fn state_column_follows_the_writes_of_a_visitor() {
    let mut tally = Tally::default();
    for seed in 0..number_in("RAFTARIUM_VISITS").unwrap_or(sweep::cases(24)) {
        let mut findings = Visit::new(seed, false).play(true);
        findings.retain(|finding| finding.starts_with("state column"));
        tally.add(&seed.to_string(), findings);
    }
    tally.assert_empty();
}
