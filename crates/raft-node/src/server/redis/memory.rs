//! Limits the memory of all Redis clients together, like `maxmemory-clients` in Redis.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::Notify;

/// A client that holds less is not counted, so ordinary clients take no lock and are never evicted.
const UNCOUNTED_BYTES: usize = 64 << 10;

pub(super) struct Memory {
    bytes_max: usize,
    usage: Mutex<Usage>,
}

#[derive(Default)]
struct Usage {
    bytes: usize,
    /// What each client holds, and the signal that evicts it.
    clients: BTreeMap<u64, (usize, Arc<Notify>)>,
}

/// One client's share of the memory, released on drop.
pub(super) struct MemoryShare {
    memory: Arc<Memory>,
    client: u64,
    bytes: usize,
    pub(super) evicted: Arc<Notify>,
}

impl Memory {
    pub(super) fn new(bytes_max: usize) -> Arc<Self> {
        let usage = Mutex::default();
        Arc::new(Self { bytes_max, usage })
    }

    pub(super) fn share(self: &Arc<Self>, client: u64) -> MemoryShare {
        MemoryShare {
            memory: self.clone(),
            client,
            bytes: 0,
            evicted: Arc::default(),
        }
    }

    pub(super) fn bytes(&self) -> usize {
        self.usage().bytes
    }

    fn usage(&self) -> MutexGuard<'_, Usage> {
        self.usage.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Usage {
    fn remove(&mut self, client: u64) -> Option<Arc<Notify>> {
        let (bytes, evicted) = self.clients.remove(&client)?;
        self.bytes -= bytes;
        Some(evicted)
    }
}

impl MemoryShare {
    /// Records what the client holds. If all clients then hold too much, evicts the largest ones. Rejecting
    /// the one that asks would let a few stalled clients lock out all others.
    pub(super) fn set(&mut self, bytes: usize) {
        let bytes = bytes - bytes % UNCOUNTED_BYTES;
        if std::mem::replace(&mut self.bytes, bytes) == bytes {
            return;
        }
        let mut usage = self.memory.usage();
        usage.remove(self.client);
        if bytes > 0 {
            usage.bytes += bytes;
            usage.clients.insert(self.client, (bytes, self.evicted.clone()));
        }
        while usage.bytes > self.memory.bytes_max
            && let Some((&largest, _)) = usage.clients.iter().max_by_key(|(_, (bytes, _))| *bytes)
            && let Some(evicted) = usage.remove(largest)
        {
            evicted.notify_one();
        }
    }
}

impl Drop for MemoryShare {
    fn drop(&mut self) {
        self.set(0);
    }
}
