//! Support for the tests that `raftarium export --as test` writes: replays a recording with some rules
//! switched off and checks the result.

use raft_sim::Replay;
use raft_sim::goal::Goal;
use raft_sim::mutants::{self, Mutant};
use raft_sim::{Cluster, EventId, Recording};

#[derive(Clone, Debug)]
pub struct Exported {
    recording: Recording,
}

impl Exported {
    /// Parses a recording from JSON.
    ///
    /// # Panics
    /// Panics if the text is not a recording.
    #[must_use]
    pub fn read(text: &str) -> Self {
        match Recording::from_json(text) {
            Ok(recording) => Self { recording },
            Err(error) => panic!("{error}"),
        }
    }

    /// Switches off these rules, and switches on all others.
    ///
    /// # Panics
    /// Panics if a rule does not exist.
    #[must_use]
    pub fn without(mut self, off: &[&str]) -> Self {
        let settings = &mut self.recording.settings;
        let before: Vec<_> = mutants::off_in(settings).collect();
        for mutant in before {
            mutant.switch_on(settings);
        }
        for rule in off {
            let Some(mutant) = Mutant::named(rule) else {
                panic!("there is no rule {rule}: see raft_sim::mutants")
            };
            mutant.switch_off(settings);
        }
        self
    }

    /// Replays the run to its end. If its rules differ from those in the recording, the run can differ too,
    /// and actions that have become impossible are skipped.
    ///
    /// # Panics
    /// Panics if a setting is out of range.
    #[must_use]
    pub fn play(&self) -> Cluster {
        let mut player = Replay::of(&self.recording, |_| {}).expect("a recording that was read");
        assert!(player.finish(Recording::EVENTS_MAX), "the run does not end");
        player.cluster().clone()
    }

    /// Checks that the run violates no invariant.
    ///
    /// # Panics
    /// Panics if an invariant is violated, with its name, the event and the reason.
    #[track_caller]
    pub fn assert_no_violation(&self) {
        let cluster = self.play();
        let broken: Vec<_> = cluster
            .violations()
            .map(|(event, violation)| {
                let at = cluster.journal().get(event).map(|record| record.at);
                format!(
                    "{}: {} (event {}, {:?})",
                    violation.invariant().name(),
                    raft_sim::story::broken(violation),
                    event.0,
                    at
                )
            })
            .collect();
        assert!(broken.is_empty(), "{}", broken.join("\n"));
    }

    /// Checks that the run still shows a situation, such as "split-vote".
    ///
    /// # Panics
    /// Panics if the run does not show it, or if the situation is unknown.
    #[track_caller]
    pub fn assert_shows(&self, goal: &str) {
        let goal = Goal::parse(goal).unwrap_or_else(|error| panic!("{error}"));
        let cluster = self.play();
        assert!(
            goal.met(&cluster, EventId(0)).is_some(),
            "the run does not show {goal}"
        );
    }
}
