//! The result of the run on this thread. The panic hook and the state machines write to it, too.

use crate::simulation::host::START;
use raft_tape::{Chunk, Incident};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::sync::Once;
use std::time::Duration;
use tokio::task::AbortHandle;

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Report {
    /// The kind and the text of the first finding, which ends the run.
    pub(super) finding: Option<(&'static str, String)>,
    /// The number of faults of each kind that took effect.
    pub(super) faults: BTreeMap<&'static str, u64>,
    /// The highest value of each measurement.
    pub(super) maxima: BTreeMap<&'static str, u64>,
    pub(super) answers: u64,
    pub(super) duration: Duration,
    /// A hash of all answers and their times.
    pub(super) fingerprint: u64,
    pub(super) tapes: Vec<Chunk>,
    /// The tapes of the cluster with the finding, if a later one has replaced it.
    pub(super) failed_tapes: Option<Vec<Chunk>>,
}

thread_local! {
    static REPORT: RefCell<Option<Report>> = const { RefCell::new(None) };
    static SCRIPT: RefCell<Option<AbortHandle>> = const { RefCell::new(None) };
}

/// Returns what was reported during `run`. Every panic is a finding, also those that the engine or tokio catches.
pub(super) fn collect(run: impl FnOnce()) -> Report {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let previous_hook = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            let is_running =
                REPORT.try_with(|report| report.try_borrow().is_ok_and(|report| report.is_some()));
            if is_running == Ok(true) {
                finding("panic", panic);
            } else {
                previous_hook(panic);
            }
        }));
    });
    REPORT.set(Some(Report::default()));
    // The hook has reported the panic.
    let _ = std::panic::catch_unwind(std::panic::AssertUnwindSafe(run));
    SCRIPT.take();
    REPORT.take().unwrap_or_default()
}

/// Makes a finding end this task.
pub(super) fn set_script(script: AbortHandle) {
    SCRIPT.set(Some(script));
}

pub(super) fn report(change: impl FnOnce(&mut Report)) {
    REPORT.with_borrow_mut(|report| report.as_mut().map(change));
}

/// Counts a fault, or another event that the summary lists.
pub(super) fn count(name: &'static str) {
    report(|report| *report.faults.entry(name).or_default() += 1);
}

pub(super) fn finding(kind: &'static str, text: impl std::fmt::Display) {
    let text = text.to_string();
    report(|report| _ = report.finding.get_or_insert((kind, text)));
    if let Some(script) = SCRIPT.take() {
        script.abort();
    }
}

impl Report {
    pub(super) fn kind(&self) -> Option<&'static str> {
        self.finding.as_ref().map(|(kind, _)| *kind)
    }

    /// Writes the tapes to a file in the temporary directory.
    pub(super) fn save_incident(&self, seed: u64) -> io::Result<PathBuf> {
        let mut pieces = self.failed_tapes.as_ref().unwrap_or(&self.tapes).clone();
        pieces.sort_by_key(|chunk| (chunk.life.node, chunk.life.epoch));
        let incident = Incident {
            core: raft::VERSION,
            saved: u64::try_from((START + self.duration).as_micros()).unwrap_or(u64::MAX),
            pieces,
            missing: Vec::new(),
        };
        // Tests run side by side, and others may share the directory, so the name must be new.
        let name = format!("raftarium-seed-{seed}-{:08x}.incident", getrandom::u32()?);
        let path = std::env::temp_dir().join(name);
        io::Write::write_all(&mut std::fs::File::create_new(&path)?, &incident.encode())?;
        Ok(path)
    }
}
