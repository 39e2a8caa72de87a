//! Property tests for random runs.

use proptest::prelude::*;
use raft_sim::{Action, EventKind, Instant, LossReason, NodeId, Recording};

proptest! {
    #![proptest_config(ProptestConfig { cases: sweep::cases(64), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn generated_runs_violate_no_invariant(number in 1_000..u64::MAX) {
        let run = raft_sim::generate::run(number);
        let broken: Vec<_> = run.cluster().violations().collect();
        prop_assert!(broken.is_empty(), "{number}: {broken:?}");
    }

    #[test]
    fn seeking_in_any_order_leads_to_the_same_state(number in 1_000..u64::MAX, percents in prop::collection::vec(0..100_u64, 1..5)) {
        let mut run = raft_sim::generate::run(number);
        let (end, fingerprint) = (run.position(), run.cluster().fingerprint());
        let recording = run.recording();
        for percent in percents {
            let at = Instant(end.at.0 / 100 * percent);
            run.seek(at);
            let back = run.cluster().fingerprint();
            let mut straight = raft_sim::Run::open(&recording).unwrap();
            straight.advance_to(at);
            prop_assert_eq!(straight.cluster().fingerprint(), back, "{} at {}", number, at);
        }
        run.seek(end.at);
        prop_assert_eq!((run.position(), run.cluster().fingerprint()), (end, fingerprint));
    }

    /// Steps forward and back lead through the same states, regardless of the starting point.
    #[test]
    fn step_back_undoes_the_last_step_of_a_run(number in 1_000..u64::MAX, percent in 0..100_u64, steps in 1..20_usize) {
        let mut run = raft_sim::generate::run(number);
        run.seek(Instant(run.end().0 / 100 * percent));
        let look = |run: &raft_sim::Run| (run.place(), run.cluster().fingerprint(), run.position());
        // `seek` can end between two events, but steps end at events. So begin with one step.
        run.step_event();
        let mut states = vec![look(&run)];
        while states.len() < steps && run.step_event() {
            states.push(look(&run));
        }
        let forth = states.clone();
        states.pop();
        while let Some(state) = states.pop() {
            prop_assert!(run.step_back());
            prop_assert_eq!(look(&run), state);
        }
        for state in &forth[1..] {
            prop_assert!(run.step_event());
            prop_assert_eq!(&look(&run), state);
        }
        let end = run.end();
        let recording = run.recording();
        run.seek(end);
        prop_assert_eq!(run.cluster().fingerprint(), recording.fingerprint);
    }

    #[test]
    fn recording_is_equal_after_writing_and_reading_its_text(number in 1_000..u64::MAX) {
        let recording = raft_sim::generate::recording(number);
        let read = Recording::from_json(&recording.to_json());
        prop_assert_eq!(read.ok(), Some(recording));
    }

    #[test]
    fn run_with_fewer_checkpoints_has_the_same_recording_and_states(number in 1_000..u64::MAX, percent in 1..99_u64) {
        let mut run = raft_sim::generate::run(number);
        let old = run.recording();
        prop_assert_eq!(old.replay().map(|cluster| cluster.fingerprint()).ok(), Some(old.fingerprint));
        run.seek(Instant(run.end().0 / 100 * percent));
        prop_assert!(!run.is_at_end());
        let mut thin = run.thinned(3);
        run.act(Action::MendAll).unwrap();
        prop_assert!(run.is_at_end());
        run.advance_to(Instant(run.position().at.0 + 400_000));
        let new = run.recording();
        prop_assert_eq!(new.replay().map(|cluster| cluster.fingerprint()).ok(), Some(new.fingerprint));
        prop_assert_eq!(&thin.recording(), &old);
        thin.seek(old.end.at);
        prop_assert_eq!(thin.cluster().fingerprint(), old.fingerprint);
        prop_assert_eq!(thin.recording(), old);
    }

    #[test]
    fn copy_of_a_run_and_its_original_are_independent(number in 1_000..u64::MAX) {
        let mut original = raft_sim::generate::run(number);
        let mut copy = original.clone();
        let (later, stop) = (Instant(original.end().0 + 1_000_000), Action::Stop { node: NodeId(1) });
        let restart = Action::Restart { node: NodeId(1) };
        prop_assert!(copy.act(stop).is_ok() || copy.act(restart).is_ok());
        copy.advance_to(later);
        let mut alone = raft_sim::generate::run(number);
        original.advance_to(later);
        alone.advance_to(later);
        prop_assert_eq!(original.cluster().fingerprint(), alone.cluster().fingerprint());
        prop_assert!(copy.cluster().fingerprint() != original.cluster().fingerprint());
    }
}

/// If the generated runs contained few faults, the test that they violate no invariant would prove little.
#[test]
fn generated_runs_contain_enough_faults() {
    let mut marks = std::collections::BTreeMap::<&str, u32>::new();
    for number in 0..100 {
        let run = raft_sim::generate::run(number);
        let timeline = run.timeline();
        let journal = run.cluster().journal();
        let any = |test: &dyn Fn(&EventKind) -> bool| journal.iter().any(|record| test(&record.what));
        let seen = [
            ("a leader", !timeline.reigns.is_empty()),
            ("a second reign", timeline.reigns.len() > 1),
            (
                "a command answered",
                any(&|what| matches!(what, EventKind::Answered { .. })),
            ),
            (
                "a restart",
                any(&|what| matches!(what, EventKind::Started { restarts: 1.., .. })),
            ),
            (
                "writes lost in a crash",
                any(&|what| matches!(what, EventKind::Stopped { writes_lost: 1.. })),
            ),
            (
                "something waited out a pause",
                any(&|what| matches!(what, EventKind::Resumed { waiting: 1.. })),
            ),
            ("a write that waited out a pause", {
                let resumed = |id| {
                    matches!(
                        journal.get(id).map(|record| &record.what),
                        Some(EventKind::Resumed { .. })
                    )
                };
                journal.iter().any(|record| {
                    matches!(record.what, EventKind::Flushed { .. })
                        && record.causes.as_slice().iter().any(|cause| resumed(*cause))
                })
            }),
            (
                "a message lost by chance",
                any(&|what| matches!(what, EventKind::Lost(_, LossReason::Chance))),
            ),
            (
                "a message lost at a cut",
                any(&|what| matches!(what, EventKind::Lost(_, LossReason::Cut))),
            ),
            (
                "a message doubled",
                any(&|what| matches!(what, EventKind::Duplicated { .. })),
            ),
            (
                "a log cut short",
                any(&|what| matches!(what, EventKind::Node(raft_sim::Event::Truncated { .. }))),
            ),
        ];
        for (mark, seen) in seen {
            *marks.entry(mark).or_default() += u32::from(seen);
        }
    }
    println!("{marks:?}");
    assert!(marks.values().all(|count| *count >= 5), "too seldom: {marks:?}");
}
