//! Refuses writes that could exceed the store's quota.

use crate::kv::{KeyValue, Now, Reply, Request, limits};
use std::sync::atomic::Ordering;

impl KeyValue {
    pub(super) fn check_quota(&self, request: &Request<'_>, now: Now) -> Result<(), Reply> {
        let growth = limits::growth(request);
        if growth == 0 {
            return Ok(());
        }
        if self.bytes() + growth <= self.quota() {
            self.gauges.accepted_index.store(now.index, Ordering::Relaxed);
            return Ok(());
        }
        Err(self.refuse_at_quota(now.index))
    }

    /// Notes for the operator's log that a write was refused at this index, and returns its error.
    pub(super) fn refuse_at_quota(&self, index: u64) -> Reply {
        self.gauges.refused_index.fetch_max(index, Ordering::Relaxed);
        // Redis clients know `OOM` as the error of a server that has reached `maxmemory`.
        Reply::Error(format!(
            "OOM the write would exceed the store's quota {}",
            quota_advice(self.bytes(), self.id_bytes(), self.quota())
        ))
    }

    /// Returns the error for a request with this id, unless it has run: a client that repeats it must get its reply.
    #[cfg(feature = "server")]
    pub(crate) fn refuse_new_id(&self, id: &[u8]) -> Option<Reply> {
        let refusal = || {
            Reply::Error(format!(
                "OOM the store is too far above its quota to keep another id, but takes deletes without one {}",
                quota_advice(self.bytes(), self.id_bytes(), self.quota())
            ))
        };
        self.replies.get(id, self.time_ms).is_none().then(refusal)
    }

    /// Returns the part of [`KeyValue::bytes`] that request ids and their replies take.
    pub(crate) const fn id_bytes(&self) -> u64 {
        self.replies.bytes()
    }

    /// Like [`KeyValue::next_expiry`], but for request ids, too. They take up the quota until they are deleted.
    #[cfg(feature = "server")]
    pub(crate) fn next_deletion(&self) -> Option<u64> {
        self.next_expiry()
            .into_iter()
            .chain(self.replies.next_expiry())
            .min()
    }
}

#[cfg(feature = "server")]
impl super::Gauges {
    /// Returns whether the quota lets a request pass, although the store is more than an eighth above it.
    pub(crate) fn passes_far_above_quota(&self, request: &Request<'_>) -> bool {
        let quota = self.quota_bytes.load(Ordering::Relaxed);
        let excess = self.bytes.load(Ordering::Relaxed).saturating_sub(quota);
        excess > quota / 8 && limits::growth(request) == 0
    }
}

/// Says what fills the quota, and how to make room.
pub(crate) fn quota_advice(bytes: u64, id_bytes: u64, quota: u64) -> String {
    let remedy = if bytes > id_bytes {
        "delete keys, or raise the quota"
    } else {
        "raise the quota"
    };
    if id_bytes == 0 {
        return format!("({bytes} of {quota} bytes are used): {remedy}");
    }
    format!(
        "({bytes} of {quota} bytes are used, {id_bytes} of them by the ids of ONCE and Idempotency-Key, which \
         stay for 24 hours): {remedy}"
    )
}
