//! Checks all interleavings of the threads that take turns in running the protocol.

mod sync {
    pub(crate) use loom::sync::Mutex;
    pub(crate) use loom::sync::atomic::{AtomicBool, fence};
}

#[path = "../src/engine/handover.rs"]
mod handover;

use handover::Handover;
use loom::sync::Arc;
use loom::sync::atomic::{AtomicU32, Ordering};

/// Two threads each queue an event and try to handle it, while the protocol's own thread takes its last turn
/// before it sleeps. An event may stay in the queue only if some turn asks for another one.
#[test]
fn no_event_is_left_without_a_thread_that_handles_it() {
    let mut model = loom::model::Builder::new();
    model.preemption_bound = Some(3);
    model.check(|| {
        let shared = Arc::new((Handover::new(0), AtomicU32::new(0)));
        let drain = |queue: &AtomicU32, handled: &mut u32| {
            *handled += queue.swap(0, Ordering::AcqRel);
            // loom switches threads only at an access like this, and the lock must still be held then.
            queue.load(Ordering::Acquire);
        };
        let senders = [shared.clone(), shared.clone()].map(|shared| {
            loom::thread::spawn(move || {
                let (lock, queue) = &*shared;
                queue.fetch_add(1, Ordering::AcqRel);
                let turn = lock.try_run(|handled| drain(queue, handled));
                turn.is_ok_and(|turn| turn.is_some_and(|turn| turn.run_again))
            })
        });
        let (lock, queue) = &*shared;
        let own = lock.run(|handled| drain(queue, handled)).ok().unwrap();
        let () = own.result;
        let asked = senders.map(|sender| sender.join().unwrap());
        assert!(lock.replace(0) == 2 || own.run_again || asked.contains(&true));
    });
}
