//! Tests of the causes and the effects of events.

use super::*;
use raft_sim::faults::FaultRun;
use raft_sim::{Action, Cluster, Instant, Micros, Settings, generate};

/// Returns clusters with many kinds of events: faults, elections, snapshots, membership changes.
fn eventful() -> impl Iterator<Item = Cluster> {
    let drawn = sweep::sample(0..12).map(|number| generate::run(number).cluster().clone());
    let varied = sweep::sample(0..24).map(|number| generate::varied(number).cluster().clone());
    let fault_run = FaultRun::run(3, Micros::from_millis(20_000)).cluster().clone();
    drawn.chain(varied).chain([fault_run])
}

/// Returns about 60 events at regular intervals, and the last event.
fn sampled(journal: &Journal) -> Vec<EventId> {
    let ids: Vec<EventId> = journal.iter().map(|record| record.id).collect();
    let spread = ids.iter().step_by(1 + ids.len() / 60);
    spread.chain(ids.last()).copied().collect()
}

#[test]
fn causes_come_before_their_event() {
    for cluster in eventful() {
        let journal = cluster.journal();
        for record in journal.iter() {
            assert!(record.causes.as_slice().iter().all(|cause| *cause < record.id));
        }
        for event in sampled(journal) {
            let record = journal.get(event).unwrap();
            let direct_causes = direct_causes(journal, record);
            assert!(
                direct_causes.iter().all(|ground| *ground < event),
                "{event:?}: {direct_causes:?}"
            );
        }
    }
}

/// If the history is limited to `EVENTS_MAX` events, only causes before its first event may be missing.
#[test]
fn causal_history_contains_the_causes_of_each_of_its_events() {
    let mut cut = 0;
    for cluster in eventful() {
        let journal = cluster.journal();
        for event in sampled(journal) {
            let past = past(journal, event);
            assert!(past.contains(&event) && past.last() == Some(&event));
            assert!(past.len() <= EVENTS_MAX);
            let first = *past.first().unwrap();
            for record in past.iter().map(|event| journal.get(*event).unwrap()) {
                // Skip expired timers: instead of their direct causes, the history contains the reason why no
                // message arrived in time.
                if matches!(record.what, EventKind::TimerFired) {
                    continue;
                }
                for cause in record.causes.as_slice() {
                    let known = journal.get(*cause).is_some();
                    let is_truncated = past.len() == EVENTS_MAX && *cause < first;
                    assert!(
                        past.contains(cause) || !known || is_truncated,
                        "{cause:?} of {:?}",
                        record.id
                    );
                }
            }
            cut += usize::from(past.len() == EVENTS_MAX);
        }
    }
    assert!(cut > 0, "none was long enough to be cut off");
}

#[test]
fn each_effect_of_an_event_is_caused_by_it_or_by_another_effect() {
    for cluster in eventful() {
        let (journal, mut checked) = (cluster.journal(), 0);
        for event in sampled(journal) {
            let effects = effects(journal, event);
            assert_eq!(effects.first(), Some(&event));
            assert!(effects.len() <= EVENTS_MAX);
            for effect in effects.iter().skip(1) {
                checked += 1;
                let record = journal.get(*effect).unwrap();
                assert!(
                    record
                        .causes
                        .as_slice()
                        .iter()
                        .any(|cause| effects.contains(cause))
                );
                assert!(effect.0 - event.0 <= SEARCHED_RECORDS_MAX as u64);
            }
        }
        assert!(checked >= 100, "only {checked} effects");
    }
}

#[test]
fn commit_is_an_effect_of_the_action_that_submitted_the_command() {
    let (cluster, node) = submitted();
    let journal = cluster.journal();
    let acted = find(journal, |record| matches!(record.what, EventKind::Acted(_))).id;
    let commits = |record: &Record| {
        record.node == Some(node)
            && matches!(&record.what, EventKind::Node(Event::Committed { upto, .. }) if *upto == Index(2))
    };
    let committed = find(journal, commits).id;
    assert!(past(journal, committed).contains(&acted));
    assert!(effects(journal, acted).contains(&committed));
    assert!(!past(journal, acted).contains(&committed));
}

fn submitted() -> (Cluster, NodeId) {
    let mut cluster = Cluster::new(Settings::plain(), raft_sim::OPENING_SEED).unwrap();
    cluster.run_until(Instant(500_000));
    let node = cluster.leader().unwrap();
    let command = "set x 5".into();
    cluster.act(Action::Submit { node, command }).unwrap();
    cluster.run_until(Instant(800_000));
    (cluster, node)
}

fn find(journal: &Journal, is: impl Fn(&Record) -> bool) -> &Record {
    journal.iter().find(|record| is(record)).unwrap()
}
