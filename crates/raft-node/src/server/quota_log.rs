//! Logs when the store begins to refuse writes at its quota, and when it accepts them again.

use crate::announcement::Quota;
use crate::kv::{Gauges, KeyValue, quota_advice};
use crate::server::cluster_quota;
use crate::{Node, NodeId};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

const CHECK_EVERY: Duration = Duration::from_millis(500);
/// Writes work again after this many checks without a refusal. A store at its quota accepts some writes, such as
/// small ones, and must not log a line for each.
const QUIET_CHECKS: u32 = 6;

#[derive(Debug, PartialEq, Eq)]
enum Transition {
    Refuses,
    Accepts,
}

struct Refusals {
    /// Refusals up to this entry are known.
    seen_index: u64,
    /// The number of checks since the last refusal. `None` while writes work.
    quiet_checks: Option<u32>,
}

impl Refusals {
    fn check(&mut self, refused_index: u64, accepted_index: u64) -> Option<Transition> {
        if refused_index > self.seen_index {
            self.seen_index = refused_index;
            return self
                .quiet_checks
                .replace(0)
                .is_none()
                .then_some(Transition::Refuses);
        }
        self.quiet_checks = self.quiet_checks.map(|checks| checks.saturating_add(1));
        let has_recovered = |checks: &mut u32| *checks >= QUIET_CHECKS && accepted_index > refused_index;
        self.quiet_checks
            .take_if(has_recovered)
            .map(|_| Transition::Accepts)
    }
}

/// Says what is wrong if the store is too large for the quota that a member wants.
fn size_problem((wanted, member): (Quota, NodeId), current_bytes: u64, stored_bytes: u64) -> Option<String> {
    let (Quota::Set(wanted_bytes) | Quota::Default(wanted_bytes)) = wanted;
    let quota = cluster_quota::next_bytes(wanted, current_bytes, stored_bytes);
    let mib = quota >> 20;
    if stored_bytes > quota {
        return Some(format!(
            "a quota of {mib} MiB, above which only reads and deletes work"
        ));
    }
    (quota == current_bytes && quota > wanted_bytes).then(|| {
        format!(
            "keeps a quota of {mib} MiB for it, although node {member} has memory for a quota of only {} MiB",
            wanted_bytes >> 20
        )
    })
}

pub(super) async fn run(node: Node<KeyValue>, gauges: Arc<Gauges>, own_quota: Quota) {
    let Ok(status) = node.status().await else { return };
    let mut refusals = Refusals {
        // A node that starts applies its log again, with the refusals of the past.
        seen_index: status.last.index.0,
        quiet_checks: None,
    };
    let mut has_warned_of_size = false;
    loop {
        tokio::time::sleep(CHECK_EVERY).await;
        let (bytes, quota) = (gauges.bytes.load(Relaxed), gauges.quota_bytes.load(Relaxed));
        let decisive = cluster_quota::decisive(&node, own_quota);
        if !has_warned_of_size && let Some(problem) = size_problem(decisive, quota, bytes) {
            has_warned_of_size = true;
            log::warn!(
                "has a store of {} MiB, and {problem}: delete keys, or set `quota_mib` (in a program, \
                 `Settings::quota_bytes`) on all nodes, to at most half of their memory",
                bytes.div_ceil(1 << 20)
            );
        }
        match refusals.check(
            gauges.refused_index.load(Relaxed),
            gauges.accepted_index.load(Relaxed),
        ) {
            Some(Transition::Refuses) => log::warn!(
                "refuses writes at the store's quota {}",
                quota_advice(bytes, gauges.id_bytes.load(Relaxed), quota)
            ),
            Some(Transition::Accepts) => {
                log::info!("accepts writes again ({bytes} of {quota} bytes are used)");
            }
            None => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Refusals, Transition};

    #[test]
    fn store_that_accepts_only_some_writes_is_logged_once() {
        let mut refusals = Refusals {
            seen_index: 10,
            quiet_checks: None,
        };
        let mut transitions = |checks: &mut dyn Iterator<Item = (u64, u64)>| -> Vec<_> {
            checks
                .filter_map(|(refused, accepted)| refusals.check(refused, accepted))
                .collect()
        };
        assert_eq!(transitions(&mut [(10, 9); 20].into_iter()), []);
        assert_eq!(
            transitions(&mut (22..100).map(|index| (index / 2, index))),
            [Transition::Refuses]
        );
        assert_eq!(transitions(&mut [(200, 199); 20].into_iter()), []);
        assert_eq!(
            transitions(&mut [(200, 201); 20].into_iter()),
            [Transition::Accepts]
        );
    }
}
