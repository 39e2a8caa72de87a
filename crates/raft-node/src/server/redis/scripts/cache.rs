//! Compiled scripts by their SHA-1, in one node's memory. A client that gets `NOSCRIPT` sends its script again.

use crate::kv::Reply;
use crate::server::redis::scripts::lua;
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

const SOURCE_BYTES_MAX: usize = 64 << 10;
/// Above one of these, the oldest script is dropped.
const SCRIPTS_MAX: usize = 10_000;
const BYTES_MAX: usize = 16 << 20;

#[derive(Default)]
pub(super) struct Cache(Mutex<Scripts>);

#[derive(Default)]
struct Scripts {
    code: BTreeMap<String, Arc<[u8]>>,
    oldest_first: VecDeque<String>,
    bytes: usize,
}

pub(super) fn sha1(bytes: &[u8]) -> String {
    let digest = ring::digest::digest(&ring::digest::SHA1_FOR_LEGACY_USE_ONLY, bytes);
    let digits = digest.as_ref().iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits
        .filter_map(|digit| char::from_digit(digit.into(), 16))
        .collect()
}

impl Cache {
    pub(super) fn get(&self, sha: &[u8]) -> Option<Arc<[u8]>> {
        let sha = str::from_utf8(sha).ok().filter(|sha| sha.len() == 40)?;
        self.lock().code.get(&sha.to_ascii_lowercase()).cloned()
    }

    /// Returns the script's SHA-1 and its bytecode.
    pub(super) fn load(&self, source: &[u8]) -> Result<(String, Arc<[u8]>), Reply> {
        if source.len() > SOURCE_BYTES_MAX {
            let kib = SOURCE_BYTES_MAX >> 10;
            return Err(Reply::Error(format!(
                "ERR a script can have {kib} KiB: pass data as arguments"
            )));
        }
        let sha = sha1(source);
        if let Some(code) = self.get(sha.as_bytes()) {
            return Ok((sha, code));
        }
        let code = lua::compile(source)
            .map_err(|error| Reply::Error(format!("ERR Error compiling script: {error}")))?;
        let (code, mut scripts) = (Arc::<[u8]>::from(code), self.lock());
        if scripts.code.insert(sha.clone(), code.clone()).is_none() {
            scripts.oldest_first.push_back(sha.clone());
            scripts.bytes += code.len();
        }
        while (scripts.code.len() > SCRIPTS_MAX || scripts.bytes > BYTES_MAX)
            && let Some(oldest) = scripts.oldest_first.pop_front()
        {
            scripts.bytes -= scripts.code.remove(&oldest).map_or(0, |code| code.len());
        }
        Ok((sha, code))
    }

    pub(super) fn clear(&self) {
        *self.lock() = Scripts::default();
    }

    fn lock(&self) -> MutexGuard<'_, Scripts> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(feature = "scripts")]
#[test]
fn oldest_script_is_dropped_above_the_limit() {
    let cache = Cache::default();
    let load = |number: usize| cache.load(format!("return {number}").as_bytes()).unwrap().0;
    let shas: Vec<_> = (0..=SCRIPTS_MAX).map(load).collect();
    let is_cached = |number: usize| cache.get(shas[number].as_bytes()).is_some();
    assert_eq!([0, 1, SCRIPTS_MAX].map(is_cached), [false, true, true]);
}
