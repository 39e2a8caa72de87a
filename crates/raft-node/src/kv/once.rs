//! The stored replies of requests with an id.

use crate::kv::Request;
use crate::kv::lengths::LengthHistogram;
use crate::kv::limits::size;
use crate::kv::store::{Bytes, stable_hash};
use imbl::{OrdMap, OrdSet};

/// How long a reply is kept, by the time of the log.
const RETENTION_MS: u64 = 24 * 3_600 * 1_000;

#[derive(Clone, Debug)]
pub(super) struct StoredReply {
    /// The time of the entry that ran the request.
    pub(super) time_ms: u64,
    /// The [`fingerprint`] of the request. 0 if it ran under command version 1, which kept none.
    pub(super) fingerprint: u64,
    /// The encoded reply.
    pub(super) reply: Bytes,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Replies {
    by_id: OrdMap<Bytes, StoredReply>,
    by_time: OrdSet<(u64, Bytes)>,
    bytes: u64,
    pub(super) lengths: LengthHistogram,
}

const fn has_expired(answered_ms: u64, time_ms: u64) -> bool {
    time_ms.saturating_sub(answered_ms) >= RETENTION_MS
}

impl Replies {
    pub(super) fn get(&self, id: &[u8], time_ms: u64) -> Option<&StoredReply> {
        let known = self.by_id.get(id);
        known.filter(|answered| !has_expired(answered.time_ms, time_ms))
    }

    pub(super) fn insert(&mut self, id: &[u8], answered: StoredReply) {
        let id = Bytes::from(id);
        self.remove(&id);
        self.bytes += size(&id, &answered.reply);
        self.lengths.add(&answered.reply);
        self.by_time.insert((answered.time_ms, id.clone()));
        self.by_id.insert(id, answered);
    }

    fn remove(&mut self, id: &Bytes) {
        if let Some(answered) = self.by_id.remove(id) {
            self.bytes -= size(id, &answered.reply);
            self.lengths.remove(&answered.reply);
            self.by_time.remove(&(answered.time_ms, id.clone()));
        }
    }

    /// Deletes up to `count` replies that have expired by `time_ms`.
    pub(super) fn expire(&mut self, time_ms: u64, count: usize) {
        for _ in 0..count {
            match self.by_time.get_min() {
                Some((at, id)) if has_expired(*at, time_ms) => self.remove(&id.clone()),
                _ => break,
            }
        }
    }

    #[cfg(feature = "server")]
    pub(super) fn next_expiry(&self) -> Option<u64> {
        self.by_time
            .get_min()
            .map(|(at, _)| at.saturating_add(RETENTION_MS))
    }

    pub(super) const fn bytes(&self) -> u64 {
        self.bytes
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&Bytes, &StoredReply)> {
        self.by_id.iter()
    }
}

/// Returns a hash that tells requests apart. It is never 0. Snapshots contain it, so it must not change.
pub(super) fn fingerprint(request: &Request<'_>) -> u64 {
    let bytes = match request {
        Request::Run(words) if !words.is_empty() => {
            let name = words[0].to_ascii_uppercase();
            Request::Run([&[&name[..]], &words[1..]].concat()).encode()
        }
        _ => request.encode(),
    };
    stable_hash(&bytes).max(1)
}
