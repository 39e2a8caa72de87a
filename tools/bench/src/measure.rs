//! Measures the CPU time and the allocations of a workload, which must run on one thread.

use cpu_time::ThreadTime;
use std::alloc::{GlobalAlloc, Layout, System};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// The system's allocator, which also counts allocations and allocated bytes.
pub(crate) struct CountingAllocator;

static ALLOCATIONS: AtomicU64 = AtomicU64::new(0);
static LIVE_BYTES: AtomicU64 = AtomicU64::new(0);

/// Adds `number` to a counter with a separate load and store, because `fetch_add` would slow down libraries
/// that allocate often. No addition is lost, because workloads run on one thread.
#[inline]
fn add(counter: &AtomicU64, number: u64) {
    counter.store(counter.load(Relaxed).wrapping_add(number), Relaxed);
}

#[allow(unsafe_code, reason = "an allocator needs unsafe code; this one only counts")]
// SAFETY: every call is forwarded unchanged to the system's allocator.
unsafe impl GlobalAlloc for CountingAllocator {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        add(&ALLOCATIONS, 1);
        add(&LIVE_BYTES, layout.size() as u64);
        // SAFETY: the caller upholds the contract of `GlobalAlloc`.
        unsafe { System.alloc(layout) }
    }

    #[inline]
    unsafe fn dealloc(&self, ptr: *mut u8, layout: Layout) {
        add(&LIVE_BYTES, (layout.size() as u64).wrapping_neg());
        // SAFETY: the caller upholds the contract of `GlobalAlloc`.
        unsafe { System.dealloc(ptr, layout) }
    }

    #[inline]
    unsafe fn realloc(&self, ptr: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        add(&ALLOCATIONS, 1);
        add(&LIVE_BYTES, (size as u64).wrapping_sub(layout.size() as u64));
        // SAFETY: the caller upholds the contract of `GlobalAlloc`.
        unsafe { System.realloc(ptr, layout, size) }
    }
}

/// Returns the number of bytes that are currently allocated.
pub(crate) fn live_bytes() -> u64 {
    LIVE_BYTES.load(Relaxed)
}

/// The result of running a workload once.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Sample {
    /// The amount of measured work: a number of commits, entries, elections or ticks, depending on the
    /// workload.
    pub(crate) units: u64,
    pub(crate) nanoseconds: u64,
    pub(crate) messages: u64,
    pub(crate) allocations: u64,
    /// Memory that the workload has allocated and not freed, in bytes.
    pub(crate) held_bytes: u64,
}

/// Measures `work`. Must not be inlined, because `cargo xtask bench` counts only the instructions that run
/// inside this function.
#[inline(never)]
pub(crate) fn measured<R>(work: impl FnOnce() -> R) -> (R, Sample) {
    let (allocations, live, started) = (ALLOCATIONS.load(Relaxed), live_bytes(), ThreadTime::now());
    let result = work();
    let nanoseconds = u64::try_from(started.elapsed().as_nanos()).unwrap_or(u64::MAX);
    let sample = Sample {
        nanoseconds,
        allocations: ALLOCATIONS.load(Relaxed) - allocations,
        held_bytes: live_bytes().saturating_sub(live),
        ..Sample::default()
    };
    (result, sample)
}
