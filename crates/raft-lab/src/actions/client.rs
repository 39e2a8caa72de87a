//! What the visitor tells the client to do.

#[cfg(test)]
mod order_tests;

use crate::Lab;
use raft_narration::conditions::{START_WRITING, writes_routine_key};
use raft_narration::topology::islands::islands;
use raft_narration::topology::recipient::Recipient;
use raft_sim::kv::Command;
use raft_sim::{Action, Observed, SubmissionView};

/// Sends a typed command. Returns `false` if it is refused; a notice then gives the reason.
///
/// One for the leader waits for the answers to earlier ones. One for a chosen node goes at once, and is not retried after
/// a timeout. Those of a lesson go at once too, since it may need several at a time.
///
/// A write to the key of the routine writes ends these, or they would overwrite it. So does a write for a chosen node
/// during a split, which they would crowd out of the picture.
pub fn submit(lab: &mut Lab, command: &str, to: Recipient) -> bool {
    let cluster = lab.cluster();
    let command = command.to_owned();
    let is_free = !lab.is_in_lesson() && !cluster.is_real();
    // A client that never retries may never get the earlier answer.
    let retries = cluster.settings().client.retry_after.is_some();
    let may_overwrite = |one: SubmissionView| !one.state.is_settled() && cluster.can_be_overtaken(one.id);
    let is_experiment = matches!(to, Recipient::Node(_))
        && Command::parse(&command).is_ok()
        && !islands(lab.run()).is_empty();
    let ends_writing = is_free
        && (writes_routine_key(&command) || is_experiment)
        && (cluster.is_writing() || lab.may_client_wake() || cluster.submissions().any(may_overwrite));
    let action = match to {
        Recipient::Leader if is_free && retries => Action::Enqueue { command },
        Recipient::Node(node) if is_free => Action::SubmitTo { node, command },
        _ => {
            let node = to.node(cluster);
            Action::Submit { node, command }
        }
    };
    if ends_writing {
        return lab.act_together(vec![Action::FinishWriting, action]);
    }
    lab.act(action)
}

/// Starts or ends the routine writes. Returns `false` if a lesson refuses that.
pub fn set_writing(lab: &mut Lab, on: bool) -> bool {
    if lab.cluster().is_writing() == on {
        return true;
    }
    if on && lab.run().is_at_end() && !islands(lab.run()).is_empty() {
        lab.split_clients();
    }
    lab.act(if on { START_WRITING } else { Action::StopWriting })
}

pub(crate) fn toggle_writing(lab: &mut Lab) {
    set_writing(lab, !lab.cluster().is_writing());
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Command;
    use crate::narration::notices::Offer;
    use crate::playback::clock::Speed;
    use crate::scenes::Scene;
    use raft_sim::kv::Answer;
    use raft_sim::{Instant, Micros, Observed, Settings, SubmissionState};

    fn writing() -> Lab {
        let mut lab = Lab::new(Settings::plain().for_traffic(), 7, Speed::default()).unwrap();
        Command::KeepWriting.run(&mut lab);
        lab.advance_to(Instant(1_000_000));
        lab
    }

    #[test]
    fn typed_command_leaves_the_writing_on() {
        let mut lab = writing();
        assert!(!submit(&mut lab, "nonsense", Recipient::Leader) && lab.facts().writing);
        assert!(submit(&mut lab, "set x 1", Recipient::Leader) && lab.facts().writing);
    }

    #[test]
    fn command_typed_in_the_past_tells_of_the_new_branch() {
        let mut lab = writing();
        lab.seek(Instant(800_000));
        submit(&mut lab, "set x 1", Recipient::Leader);
        assert_eq!(lab.notice().unwrap().offers[0], Offer::PreviousBranch);
    }

    #[test]
    fn another_run_keeps_the_switch_as_it_is() {
        for on in [true, false] {
            let mut lab = writing();
            set_writing(&mut lab, on);
            lab.reset();
            assert_eq!(lab.facts().writing, on);
            lab.begin(
                Settings {
                    nodes: 3,
                    ..Settings::plain()
                },
                8,
            );
            assert_eq!(lab.facts().writing, on);
            assert_eq!(
                lab.branches().all().len(),
                2,
                "a run in which nothing has happened is not kept"
            );
        }
    }

    /// Adds 1 to a new key, stops the leader while its appends are in flight, and returns the answer.
    fn sum_after_a_retry(settings: Settings) -> i64 {
        let mut lab = Lab::new(settings, 7, Speed::default()).unwrap();
        lab.advance_to(Instant(1_000_000));
        submit(&mut lab, "add y 1", Recipient::Leader);
        lab.advance_to(lab.now().plus(Micros::from_millis(50)));
        Command::StopLeader.run(&mut lab);
        lab.advance_to(Instant(5_000_000));
        match lab.cluster().submissions().last().unwrap().state {
            SubmissionState::Done {
                answer: Answer::Value { value, .. },
                ..
            } => *value,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn retried_command_is_applied_twice_only_with_sessions_off() {
        let mut off = Settings::plain().for_traffic();
        off.client.sessions = false;
        assert_eq!(sum_after_a_retry(off.clone()), 2);
        assert_eq!(sum_after_a_retry(off.with_known_client()), 1);
        for scene in Scene::ALL {
            let settings = scene.stage().unwrap().run.cluster().settings().clone();
            assert_eq!(sum_after_a_retry(settings), 1, "{scene:?}");
        }
    }
}
