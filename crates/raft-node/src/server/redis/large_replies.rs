//! Lets commands with large replies take turns. Otherwise many clients could each get a copy of a large value
//! before any of them is counted, and everybody would wait for all these copies.

use crate::RequestError;
use crate::kv::{Gauges, KeyValue, ReplySize, Request};
use crate::server::requests::Requests;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::timeout;

/// A reply up to this size needs no turn.
pub(super) const SMALL_REPLY_BYTES: usize = 256 << 10;
const CONCURRENT_LARGE_REPLIES_MAX: usize = 2;

pub(super) struct LargeReplies {
    turns: Semaphore,
    limit: Duration,
    /// Known from the first read of the store onwards.
    gauges: OnceLock<Arc<Gauges>>,
}

impl LargeReplies {
    pub(super) fn new(limit: Duration) -> Self {
        Self {
            turns: Semaphore::new(CONCURRENT_LARGE_REPLIES_MAX),
            limit,
            gauges: OnceLock::new(),
        }
    }

    pub(super) async fn turn(&self) -> Result<SemaphorePermit<'_>, RequestError> {
        let turn = timeout(self.limit, self.turns.acquire()).await;
        let turn = turn.ok().and_then(Result::ok);
        turn.ok_or(RequestError::Busy {
            waiting: CONCURRENT_LARGE_REPLIES_MAX,
        })
    }

    /// Returns an upper bound for a reply, if it is known to be small without a read.
    pub(super) fn small_bound(&self, size: &ReplySize, pending_bytes: usize) -> Option<usize> {
        let bytes = usize::try_from(size.upper_bound(self.gauges.get()?, pending_bytes)).ok();
        bytes.filter(|bytes| *bytes <= SMALL_REPLY_BYTES)
    }

    /// Waits for a turn, if the reply to this write would be large.
    pub(super) async fn turn_for(
        &self,
        request: &Request<'_>,
        requests: &Requests,
    ) -> Result<Option<SemaphorePermit<'_>>, RequestError> {
        let Some(size) = ReplySize::of(request).filter(|size| self.small_bound(size, 0).is_none()) else {
            return Ok(None);
        };
        let size = Arc::new(size);
        let read = move |store: &KeyValue| (size.upper_bound_in(store), store.gauges.clone());
        let (bytes, gauges) = requests.read(read).await?;
        self.gauges.get_or_init(|| gauges);
        if bytes <= SMALL_REPLY_BYTES as u64 {
            return Ok(None);
        }
        self.turn().await.map(Some)
    }
}
