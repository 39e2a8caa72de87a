//! Trial run for measurements: a client that writes at a steady pace, and optional crashes of the leader.

use super::{Figures, Watch};
use crate::action::Action;
use crate::cluster::Cluster;
use crate::settings::{Settings, SettingsError};
use raft::{Instant, Micros, NodeId};

/// Setup of a run that is measured.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trial {
    /// Settings of the cluster.
    pub settings: Settings,
    /// Simulated duration of the run.
    pub length: Micros,
    /// Interval between writes; zero for no writes.
    pub ask_every: Micros,
    /// Interval between crashes of the leader, which restarts after one second; zero for no crashes.
    pub crash_every: Micros,
}

/// Time that a crashed node stays down.
const DOWNTIME: Micros = Micros::from_millis(1_000);

impl Trial {
    /// Runs the trial with a seed and returns its metrics.
    ///
    /// # Errors
    /// Returns an error for the first setting that is out of range.
    pub fn run(&self, seed: u64) -> Result<Figures, SettingsError> {
        let mut cluster = Cluster::new(self.settings.clone(), seed)?;
        let mut watch = Watch::new();
        let (mut ask, mut crash) = (first(self.ask_every), first(self.crash_every));
        let mut down: Option<(Instant, NodeId)> = None;
        loop {
            let start = down.map_or(Instant(u64::MAX), |(at, _)| at);
            let next = ask.min(crash).min(start);
            if next.0 > self.length.0 {
                break;
            }
            run_and_watch(&mut cluster, &mut watch, next);
            if next == start
                && let Some((_, node)) = down.take()
            {
                let _ = cluster.act(Action::Restart { node });
            }
            if next == crash {
                crash = crash.plus(self.crash_every);
                // Only one node is down at a time, because the trial measures elections and not the loss of a
                // majority.
                if let Some(node) = cluster.leader().filter(|_| down.is_none())
                    && cluster.act(Action::Stop { node }).is_ok()
                {
                    down = Some((next.plus(DOWNTIME), node));
                }
            }
            if next == ask {
                ask = ask.plus(self.ask_every);
                let node = cluster.leader().unwrap_or(NodeId(1));
                let command = "add x 1".to_owned();
                let _ = cluster.act(Action::Submit { node, command });
            }
        }
        run_and_watch(&mut cluster, &mut watch, Instant(self.length.0));
        Ok(watch.finish())
    }
}

/// Time of the first action in a series with this interval. A zero interval means that there are no actions.
fn first(every: Micros) -> Instant {
    if every == Micros::ZERO {
        Instant(u64::MAX)
    } else {
        Instant::ZERO.plus(every)
    }
}

/// Advances time, and reads the journal often enough not to miss a record.
fn run_and_watch(cluster: &mut Cluster, watch: &mut Watch, until: Instant) {
    while !cluster.run_until_within(until, 500) {
        watch.look(cluster);
    }
    watch.look(cluster);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::metrics::{Kind, Sample};
    use crate::run::history::Run;
    use crate::settings::{DiskSettings, LinkSettings};

    fn trial() -> Trial {
        Trial {
            settings: Settings {
                nodes: 3,
                link: LinkSettings {
                    latency: Micros::from_millis(10),
                    jitter: Micros::ZERO,
                    ..LinkSettings::default()
                },
                disk: DiskSettings {
                    flush: Micros::from_millis(1),
                    jitter: Micros::ZERO,
                },
                ..Settings::default()
            },
            length: Micros::from_millis(20_000),
            ask_every: Micros::from_millis(100),
            crash_every: Micros::ZERO,
        }
    }

    /// The commit time is the sum of a message to a follower (10 ms), the follower's disk write (1 ms) and
    /// its reply (10 ms).
    #[test]
    fn commit_time_is_one_network_round_trip_and_one_disk_write() {
        let figures = trial().run(1).unwrap();
        assert_eq!(figures.elections.len(), 1);
        let commit = figures.commits.per_thousand(500).unwrap();
        assert!((20_990..=21_000).contains(&commit), "{commit}");
        assert!(figures.answers.per_thousand(500).unwrap() >= commit);
        assert!(figures.committed >= 190, "{}", figures.committed);
        let messages = figures.messages.per_thousand(500).unwrap();
        assert!((4_000..20_000).contains(&messages), "{messages}");
        assert!(figures.bytes.per_thousand(500).unwrap() > messages);
    }

    /// The time from the crash to the next leader is at least an election timeout, because heartbeats reset
    /// the timer until the crash.
    #[test]
    fn election_time_is_measured_from_the_loss_of_the_leader() {
        let figures = Trial {
            crash_every: Micros::from_millis(4_000),
            ..trial()
        }
        .run(1)
        .unwrap();
        assert_eq!(
            figures.elections.len(),
            5,
            "the first one, and one after each crash"
        );
        let elections: Vec<_> = figures.elections.iter().map(|(took, _)| took).collect();
        assert!(
            elections.iter().all(|took| (100_000..1_500_000).contains(took)),
            "{elections:?}"
        );
    }

    /// A leader that is cut off from the other nodes remains leader for a while. The measured time starts at
    /// its last contact with them, not when it steps down.
    #[test]
    fn election_time_after_partition_starts_at_last_contact_with_majority() {
        let mut trial = trial();
        trial.settings.nodes = 5;
        for check_quorum in [true, false] {
            trial.settings.check_quorum = check_quorum;
            let mut run = Run::new(trial.settings.clone(), 1).unwrap();
            let cut = Instant(2_000_000);
            run.advance_to(cut);
            let old = run.cluster().leader().unwrap();
            let groups = vec![vec![old]];
            run.act(Action::Partition { groups }).unwrap();
            run.advance_to(Instant(3_000_000));
            let samples = run.cluster().journal().samples().unwrap();
            let election = samples.iter().rfind(|sample| sample.kind == Kind::Election);
            let Sample { at, value: took, .. } = *election.unwrap();
            let without = at.since(cut).0;
            // The followers last heard from the leader up to one heartbeat before the cut.
            let most = without + trial.settings.heartbeat_interval.0;
            assert!((without..=most).contains(&took), "{took} of {without}");
        }
    }

    #[test]
    fn measured_results_are_reproducible_and_can_be_added_up() {
        let (one, two) = (trial().run(1).unwrap(), trial().run(2).unwrap());
        assert_eq!(one, trial().run(1).unwrap());
        let mut both = one.clone();
        both.merge(&two);
        assert_eq!(both.runs, 2);
        assert_eq!(both.committed, one.committed + two.committed);
        assert_eq!(both.commits.len(), one.commits.len() + two.commits.len());
    }
}
