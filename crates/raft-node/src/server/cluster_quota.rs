//! Chooses the quota that the leader writes to the log.

use crate::announcement::Quota;
use crate::kv::KeyValue;
use crate::{Node, NodeId};

/// Returns the quota that counts while this node leads, and whose it is: its own if that is set, or else the least that
/// is set, or else the least default. A member that has announced none does not count.
pub(super) fn decisive(node: &Node<KeyValue>, own: Quota) -> (Quota, NodeId) {
    let others = node.members().quotas().into_iter();
    others
        .filter(|(_, member)| *member != node.id() && matches!(own, Quota::Default(_)))
        .fold((own, node.id()), Ord::min)
}

/// Returns the quota that follows `current_bytes`. A default falls no lower than an eighth above what is stored, so that
/// an upgrade does not stop the writes.
pub(super) fn next_bytes(wanted: Quota, current_bytes: u64, stored_bytes: u64) -> u64 {
    match wanted {
        Quota::Set(bytes) => bytes,
        Quota::Default(bytes) => {
            // Whole MiB, so that not every delete is followed by an entry with a new quota.
            let needed = (stored_bytes.saturating_add(stored_bytes / 8)).next_multiple_of(1 << 20);
            bytes.max(needed.min(current_bytes))
        }
    }
}

/// Like [`next_bytes`], for a leader that takes over during an upgrade. Its predecessor may have been a small node of an
/// earlier version, which has written its own default, however much was stored.
pub(super) fn first_bytes_in_upgrade(wanted: Quota, current_bytes: u64, stored_bytes: u64) -> u64 {
    let ceiling = if stored_bytes > current_bytes {
        u64::MAX
    } else {
        current_bytes
    };
    next_bytes(wanted, ceiling, stored_bytes)
}

#[test]
fn upgrade_takes_back_a_default_quota_that_is_below_the_store() {
    let mib = |wanted, stored: u64| first_bytes_in_upgrade(wanted, 128 << 20, stored << 20) >> 20;
    assert_eq!(mib(Quota::Default(128 << 20), 160), 180);
    assert_eq!(mib(Quota::Default(128 << 20), 128), 128);
    assert_eq!(mib(Quota::Set(128 << 20), 160), 128);
}

#[test]
fn default_quota_never_rises_with_a_full_store() {
    for stored_mib in [128, 140, 500] {
        assert_eq!(
            next_bytes(Quota::Default(128 << 20), 128 << 20, stored_mib << 20),
            128 << 20
        );
        assert_eq!(
            next_bytes(Quota::Default(100 << 20), 128 << 20, stored_mib << 20),
            128 << 20
        );
    }
}
