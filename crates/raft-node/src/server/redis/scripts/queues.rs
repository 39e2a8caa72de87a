//! Lets the scripts of one key take turns. Otherwise all but one of them would run in vain, again and again.

use crate::kv::Bytes;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::OwnedMutexGuard;

/// A script with more keys waits only for its first ones. It stays atomic.
const KEYS_MAX: usize = 16;

type Queue = Arc<tokio::sync::Mutex<()>>;

/// Each key that a script holds or waits for, with the number of these scripts.
#[derive(Default)]
pub(super) struct Queues(Mutex<BTreeMap<Bytes, (Queue, usize)>>);

/// Released on drop.
pub(super) struct Turn<'a> {
    queues: &'a Queues,
    keys: BTreeSet<Bytes>,
    held: Vec<OwnedMutexGuard<()>>,
}

impl Queues {
    pub(super) async fn wait(&self, keys: Vec<&[u8]>) -> Turn<'_> {
        let mut turn = Turn {
            queues: self,
            keys: keys.into_iter().take(KEYS_MAX).map(Bytes::from).collect(),
            held: Vec::new(),
        };
        let queues: Vec<_> = {
            let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            let join = |key: &Bytes| {
                let (queue, count) = all.entry(key.clone()).or_default();
                *count += 1;
                queue.clone()
            };
            turn.keys.iter().map(join).collect()
        };
        // All scripts take their keys in the same order, so none can wait for each other.
        for queue in queues {
            turn.held.push(queue.lock_owned().await);
        }
        turn
    }
}

impl Drop for Turn<'_> {
    fn drop(&mut self) {
        let mut all = self.queues.0.lock().unwrap_or_else(PoisonError::into_inner);
        for key in &self.keys {
            match all.get_mut(key) {
                Some((_, count @ 2..)) => *count -= 1,
                _ => drop(all.remove(key)),
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn script_waits_only_for_its_own_keys_and_leaves_no_queue_behind() {
    let queues = Queues::default();
    let wait = |keys| tokio::time::timeout(std::time::Duration::from_secs(1), queues.wait(keys));
    let first = queues.wait(vec![b"a", b"b", b"a"]).await;
    assert!(wait(vec![b"c", b"b"]).await.is_err());
    assert!(wait(vec![b"c"]).await.is_ok());
    drop(first);
    assert!(queues.0.lock().unwrap().is_empty());
}
