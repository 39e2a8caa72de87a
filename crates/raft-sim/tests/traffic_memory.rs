//! Memory of a run whose client keeps writing. A parallel test would be counted too, so there is only one.
#![cfg(not(target_arch = "wasm32"))]

use peak_alloc::PeakAlloc;
use raft_sim::{Action, Instant, NodeId, Run, Settings, traffic};

#[global_allocator]
static MEMORY: PeakAlloc = PeakAlloc;

#[test]
fn memory_of_a_run_grows_far_more_slowly_than_its_writes() {
    let mut run = Run::new(Settings::default().for_traffic(), 7).unwrap();
    run.act(Action::StartWriting {
        pause: traffic::PAUSE,
    })
    .unwrap();
    let [.., half, whole] = [10, 1_000, 5_000, 10_000, 20_000].map(|writes| {
        while run.cluster().machine(NodeId(1)).unwrap().get(traffic::KEY) < Some(writes) {
            assert!(run.step_event() && run.end() < Instant(3_000_000_000));
        }
        println!("{writes} writes: {} KiB", MEMORY.current_usage() >> 10);
        MEMORY.current_usage()
    });
    // Memory stops growing only after some thousand writes.
    assert!(half < 48 << 20 && whole < half * 3 / 2);
    assert_eq!(run.cluster().violations().count(), 0);

    // Thinning leaves no gap that would look like an outage.
    assert!(run.writes().confirmed(Instant::ZERO, run.end(), usize::MAX).len() <= 4_096);
    let shown = run.writes().confirmed(Instant::ZERO, run.end(), 400);
    assert!((200..=400).contains(&shown.len()));
    assert!(
        shown
            .windows(2)
            .all(|pair| pair[1].0.since(pair[0].0).0 < run.end().0 / 100)
    );
}
