//! `raftarium settings`: lists the settings for random faults, with their meaning and default.

use crate::output::terminal::{self, BOLD, DIM, say};
use crate::{CommonOptions, Outcome};
use raft_sim::faults::FaultProfile;
use std::collections::BTreeMap;

pub(crate) fn run(common: &CommonOptions) -> Outcome {
    let defaults = FaultProfile::default();
    if common.json {
        let defaults: BTreeMap<_, _> = defaults.iter().collect();
        terminal::json(&serde_json::json!({ "command": "dials", "dials": defaults }));
        return Outcome::Success;
    }
    say!("{BOLD}{:21} {:>7}  meaning{BOLD:#}", "setting", "default");
    for (name, default) in defaults.iter() {
        say!(
            "{name:21} {default:>7}  {DIM}{}{DIM:#}",
            meaning(name).unwrap_or_default()
        );
    }
    say!("");
    say!(
        "Values go from 0 to {}. Unless the meaning says otherwise, they are chances in thousandths.",
        FaultProfile::MAX
    );
    say!("`--profile usual` has these defaults. The default profile draws random values for each run.");
    say!("Example: raftarium simulate --set crash=500 --set pause=0");
    Outcome::Success
}

fn meaning(setting: &str) -> Option<&'static str> {
    Some(match setting {
        "crash" => "a node crashes and loses unfinished writes",
        "crash_in_write" => "a node crashes before a write completes",
        "torn_write" => "a node crashes and leaves half a write on its disk",
        "pause" => "a node pauses",
        "fail_disk" => "a disk fails",
        "slow_disk" => "a disk becomes slow",
        "stall_disk" => "a disk stops responding",
        "rough_links" => "all links become unreliable, as the next four settings say",
        "loss" => "unreliable links: highest share of lost messages",
        "duplication" => "unreliable links: highest share of duplicated messages",
        "reorder" => "unreliable links: messages can overtake each other",
        "latency" => "unreliable links: highest latency, in units of 0.1 ms",
        "cut" => "a link is cut in one direction",
        "part" => "the network is partitioned",
        "bridge" => "two halves are connected by one node only",
        "laggard" => "a follower is isolated until it needs a snapshot",
        "flap_link" => "a link is cut and restored repeatedly",
        "flap_node" => "a node crashes and restarts repeatedly",
        "clock_rate" => "a clock runs at another speed",
        "clock_jump" => "a clock jumps ahead",
        "campaign" => "a node starts an election",
        "meddle" => "a message in flight is lost, duplicated or delivered at once",
        "delay" => "a message in flight is delayed for long",
        "recover" => "a fault is repaired",
        "piece" => "a scripted scenario is played",
        "members" => "the membership changes",
        "add_node" => "a node is added",
        "transfer" => "the leader transfers leadership",
        "snapshot" => "a node takes a snapshot",
        "compact" => "a node compacts its log",
        "suspend" => "a node is suspended",
        "shut_down" => "a node is shut down cleanly",
        "forget_leader" => "a follower forgets its leader",
        "patience" => "the timeouts of a node change",
        "leader_cut" => "after an election: the leader is isolated",
        "leader_crash" => "after an election: the leader crashes",
        "old_commit_cut" => "when an older term's entry is involved in a commit: the leader is isolated",
        "voter_crash" => "after a vote: the voter crashes and restarts",
        "rival" => "during a vote: another node starts an election in the same term",
        "truncate_crash" => "after a log is truncated: its node crashes",
        "change_cut" => "during a membership change: the leader is isolated",
        "snapshot_crash" => "during a snapshot transfer: sender or receiver crashes",
        "snapshot_cut" => "during a snapshot transfer: the link is cut",
        "snapshot_on_election" => "after an election: a snapshot is taken",
        "reply_delay" => "after an append: the reply is delayed until another node was elected",
        "vote_delay" => "after a vote: the vote arrives late",
        "restart_all" => "after a commit: all nodes restart at once",
        "read_on_election" => "after an election: clients read",
        "load" => "clients send requests",
        "burst" => "clients send several requests at once",
        "idle" => "clients only read for a while",
        "add" => "weight of `add` commands",
        "set" => "weight of `set` commands",
        "cas" => "weight of `cas` commands (set if unchanged)",
        "delete" => "weight of `delete` commands",
        "get" => "weight of reads",
        "nodes" => "number of nodes at the start, from 1 to 7; 0 is random",
        "one_by_one" => "appends carry one entry, one at a time",
        "no_pre_vote" => "the cluster runs without pre-vote",
        "no_check_quorum" => "leaders stay leader without a majority",
        "many_snapshots" => "snapshots are frequent and travel in small parts",
        "lease" => "leaders answer reads with a lease",
        "forward" => "followers forward commands to the leader",
        "no_sessions" => "clients have no sessions",
        "by_hand" => "timeouts are long, and elections are started by hand",
        "for_good" => "at the end: faults in a minority stay",
        "read_only" => "at the end: recovery is checked with a read alone",
        "late_order" => "corner case: the order to take over leadership is delayed",
        "slow_target" => "corner case: the next leader has a slow or stalled disk",
        "unaware_leader" => "corner case: a leader does not learn of the next election",
        "deposed_read" => "corner case: clients read at a replaced leader",
        "broken_promise" => "corner case: followers forget their leader, restart, or time out early",
        "one_link" => "corner case: a single link is unreliable",
        "lease_patience" => {
            "corner case: an operator changes any setting, even during a lease, or retires a node"
        }
        "last_request" => "corner case: a request arrives right before its node leaves",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_fault_setting_has_a_description() {
        let missing: Vec<_> = FaultProfile::NAMES
            .iter()
            .filter(|name| meaning(name).is_none())
            .collect();
        assert!(missing.is_empty(), "{missing:?}");
    }
}
