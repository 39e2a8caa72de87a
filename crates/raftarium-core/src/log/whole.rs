//! Serde format of the log in a serialized [`crate::Node`], for `#[serde(with)]`.
//!
//! The deserialized log has the same chunks as the original, because the chunks determine how many entries
//! one append message contains, and which entries the cache drops.

use super::{CHUNKS_PER_JOIN, memory_of};
use crate::node::recovery::{check_entries, check_unloaded};
use crate::{Entries, Index, Log, LogId, Unloaded};
use alloc::collections::VecDeque;
use alloc::vec::Vec;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The serialized fields of a log. The other fields are computed from them.
#[derive(Serialize, Deserialize)]
#[serde(rename = "Log")]
struct SerializedLog {
    base: LogId,
    dropped: Index,
    /// The first entry of each term among the entries that are only on disk.
    dropped_terms: Vec<LogId>,
    #[serde(rename = "pieces", with = "super::columns::chunks")]
    chunks: VecDeque<Entries>,
    revision: u64,
    unjoined: usize,
}

impl From<&Log> for SerializedLog {
    fn from(log: &Log) -> Self {
        let Log {
            base,
            dropped,
            sealed,
            sealed_bytes: _,
            open,
            last: _,
            runs,
            revision,
            unjoined,
        } = log;
        debug_assert_eq!(open.len(), 0, "the last flush has sealed all entries");
        let mut dropped_terms: Vec<LogId> = Vec::new();
        for run in runs {
            let first = LogId::new(run.term, run.first.max(base.index.next()));
            // If all entries of a term were removed, the next term starts at the same index. Keep only the
            // later term.
            dropped_terms.pop_if(|before| before.index == first.index);
            if first.index <= *dropped {
                dropped_terms.push(first);
            }
        }
        Self {
            base: *base,
            dropped: *dropped,
            dropped_terms,
            chunks: sealed.clone(),
            revision: *revision,
            unjoined: *unjoined,
        }
    }
}

pub(crate) fn serialize<S: Serializer>(log: &Log, serializer: S) -> Result<S::Ok, S::Error> {
    SerializedLog::from(log).serialize(serializer)
}

pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Log, D::Error> {
    let SerializedLog {
        base,
        dropped,
        dropped_terms,
        chunks,
        revision,
        unjoined,
    } = SerializedLog::deserialize(deserializer)?;
    let unloaded = Unloaded {
        terms: dropped_terms,
        upto: if dropped == base.index {
            Index::ZERO
        } else {
            dropped
        },
        configurations: Vec::new(),
    };
    let mut last = check_unloaded(base, &unloaded).map_err(D::Error::custom)?;
    let mut log = Log::dropped_upto(base, &unloaded.terms, unloaded.upto);
    for chunk in chunks {
        last = check_entries(last, &chunk).map_err(D::Error::custom)?;
        for entry in chunk.iter() {
            log.record_term(entry.id);
        }
        log.sealed_bytes += memory_of(&chunk);
        log.sealed.push_back(chunk);
    }
    if last.index > Index::LAST || revision > Index::LAST.0 || unjoined >= CHUNKS_PER_JOIN {
        return Err(D::Error::custom("a number of the log is too high"));
    }
    log.open.restart(last.index.next());
    (log.revision, log.unjoined) = (revision, unjoined);
    Ok(log)
}
