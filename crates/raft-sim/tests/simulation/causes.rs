//! Tests for the causes that the journal records for each event.

use proptest::prelude::*;
use raft_sim::{Cluster, EventKind, Record, generate};

/// Returns `true` for records that need no cause: user actions, and nodes that start at the beginning of the
/// run.
fn needs_no_cause(record: &Record) -> bool {
    match record.what {
        EventKind::Acted(_) => true,
        EventKind::Started { restarts: 0, .. } => record.at.0 == 0,
        _ => false,
    }
}

fn cause<'a>(cluster: &'a Cluster, record: &Record) -> Option<&'a Record> {
    cluster.journal().get(*record.causes.as_slice().last()?)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sweep::cases(64), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn every_event_except_user_actions_has_an_earlier_cause(number in 1_000..u64::MAX) {
        let run = generate::run(number);
        for record in run.cluster().journal().iter() {
            let causes = record.causes.as_slice();
            prop_assert!(needs_no_cause(record) || !causes.is_empty(), "{record:?}");
            prop_assert!(causes.is_sorted() && causes.iter().all(|cause| *cause < record.id), "{record:?}");
        }
    }

    /// Checks only the last cause, because the page shows it first.
    #[test]
    fn last_cause_of_each_event_has_a_valid_kind(number in 1_000..u64::MAX) {
        let run = generate::run(number);
        let cluster = run.cluster();
        for record in cluster.journal().iter() {
            let Some(cause) = cause(cluster, record) else { continue };
            let right = match (&record.what, &cause.what) {
                (EventKind::Sent(_), why) => !matches!(why, EventKind::Sent(_)),
                (EventKind::Lost(..), EventKind::Sent(_) | EventKind::Duplicated { .. } | EventKind::Acted(_) | EventKind::Stopped { .. }) => true,
                (EventKind::Lost(..), _) => false,
                (EventKind::Delivered(_) | EventKind::Waits(_), why) => {
                    matches!(why, EventKind::Sent(_) | EventKind::Duplicated { .. } | EventKind::Acted(_))
                }
                (EventKind::Asked { .. }, why) => matches!(
                    why,
                    EventKind::Acted(_)
                        | EventKind::Asked { .. }
                        | EventKind::Delivered(_)
                        | EventKind::Registered { .. }
                        | EventKind::SessionExpired { .. }
                ),
                (EventKind::Started { .. } | EventKind::Stopped { .. } | EventKind::Paused | EventKind::Resumed { .. }, why) => {
                    matches!(why, EventKind::Acted(_))
                }
                (EventKind::TimerFired, _) => cause.node == record.node || matches!(cause.what, EventKind::Acted(_)),
                _ => true,
            };
            prop_assert!(right, "{record:?} by {cause:?}");
        }
    }
}
