//! Counts the pipelines that the server has begun, so that they can end before the node does.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};

#[derive(Default)]
pub(crate) struct OpenPipelines {
    count: AtomicUsize,
    refuses_new: AtomicBool,
    /// The node has given up its leadership in order to stop.
    has_handed_over: AtomicBool,
}

/// A pipeline that has begun. It ends on drop.
#[cfg_attr(not(feature = "server"), expect(dead_code))]
pub(crate) struct OpenPipeline(Arc<OpenPipelines>);

impl OpenPipelines {
    /// Returns `None` if the node is stopping.
    #[cfg(feature = "server")]
    pub(crate) fn begin(self: &Arc<Self>) -> Option<OpenPipeline> {
        // Counting first means that either the node sees this pipeline, or this thread sees the refusal.
        self.count.fetch_add(1, SeqCst);
        let pipeline = OpenPipeline(self.clone());
        (!self.refuses_new()).then_some(pipeline)
    }

    #[cfg(feature = "server")]
    pub(crate) fn refuses_new(&self) -> bool {
        self.refuses_new.load(SeqCst)
    }

    pub(crate) fn refuse_new(&self) {
        self.refuses_new.store(true, SeqCst);
    }

    #[cfg(feature = "server")]
    pub(crate) fn has_handed_over(&self) -> bool {
        self.has_handed_over.load(SeqCst)
    }

    pub(crate) fn note_handover(&self) {
        self.has_handed_over.store(true, SeqCst);
    }

    pub(super) fn is_empty(&self) -> bool {
        self.count.load(SeqCst) == 0
    }
}

impl Drop for OpenPipeline {
    fn drop(&mut self) {
        self.0.count.fetch_sub(1, SeqCst);
    }
}
