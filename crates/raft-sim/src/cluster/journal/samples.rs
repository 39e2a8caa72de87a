//! Samples measured in a run, each with the event that completed the measurement.
//!
//! They are part of the journal and are cloned with it. So they stay correct when the user jumps to another
//! time, and a new branch starts with the samples of the run that it was created from.

use super::Record;
use super::measurement::Measurement;
use crate::append_list::AppendList;
use crate::id::EventId;
use raft::Instant;

/// Maximum number of samples to keep. If there are more, the oldest ones are dropped.
const SAMPLES_MAX: u64 = 20_000;

/// Quantity that a sample measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// Microseconds from the loss of a leader to the election of the next one. A leader counts as lost from
    /// the time it stops, or from the last time a majority heard from it. The first election is measured from
    /// the start of the run.
    Election,
    /// Microseconds from the time a leader appends an entry until it commits the entry.
    Commit,
    /// Number of messages between nodes since the previous commit, divided by the number of newly committed
    /// entries. In thousandths: 2500 means 2.5 messages for each entry.
    Messages,
    /// Number of bytes that nodes sent to each other since the previous commit, divided by the number of
    /// newly committed entries. In thousandths, like the number of messages.
    Bytes,
    /// Microseconds from the time the client first sends a command until it receives the answer.
    Answer,
    /// Microseconds from the time the client first sends a read until it receives the answer.
    Read,
}

/// One measured value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sample {
    /// Time of the measurement.
    pub at: Instant,
    /// Event that completed the measurement.
    pub event: EventId,
    /// What was measured, and in which unit.
    pub kind: Kind,
    /// The value, in the unit of its kind.
    pub value: u64,
}

/// Samples of a run up to the current time.
#[derive(Clone, Debug)]
pub struct Samples {
    open: Measurement,
    stored: AppendList<Sample>,
}

impl Samples {
    pub(crate) fn new() -> Self {
        Self {
            open: Measurement::new(),
            stored: AppendList::default(),
        }
    }

    pub(crate) fn take(&mut self, record: &Record) {
        let stored = &mut self.stored;
        self.open.take(record, &mut |sample| stored.push(sample));
        self.stored.drop_oldest(SAMPLES_MAX);
    }

    /// Stored samples, oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Sample> {
        self.stored.iter()
    }

    /// Latest sample, or `None` before the first one.
    #[must_use]
    pub fn last(&self) -> Option<&Sample> {
        self.stored.last()
    }

    /// Number of samples taken, including dropped ones.
    #[must_use]
    pub fn count(&self) -> u64 {
        self.stored.end()
    }

    /// Number of old samples that were dropped, because only a limited number is kept.
    #[must_use]
    pub const fn dropped(&self) -> u64 {
        self.stored.start()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::Action;
    use crate::metrics::Watch;
    use crate::run::history::Run;
    use crate::settings::Settings;
    use raft::NodeId;

    fn samples(run: &Run) -> Vec<Sample> {
        run.cluster()
            .journal()
            .samples()
            .unwrap()
            .iter()
            .copied()
            .collect()
    }

    fn busy() -> Run {
        let mut run = Run::new(Settings::plain(), 7).unwrap();
        for step in 1..60_u64 {
            run.advance_to(Instant(step * 100_000));
            let node = run.cluster().leader().unwrap_or(NodeId(1));
            let command = "add x 1".to_owned();
            run.act(Action::Submit { node, command }).unwrap();
            if step == 30 {
                run.act(Action::Stop { node }).unwrap();
            }
        }
        run
    }

    #[test]
    fn journal_has_one_sample_for_each_measured_election_and_commit() {
        let run = busy();
        let mut watch = Watch::new();
        watch.look(run.cluster());
        let figures = watch.finish();
        let all = samples(&run);
        let of = |kind| all.iter().filter(|sample| sample.kind == kind).count() as u64;
        assert_eq!(of(Kind::Election), figures.elections.len());
        assert_eq!(of(Kind::Commit), figures.commits.len());
        assert_eq!(of(Kind::Answer), figures.answers.len());
        assert!(of(Kind::Election) >= 2 && of(Kind::Commit) > 40, "{all:?}");
        assert!(of(Kind::Messages) > 40);
    }

    #[test]
    fn journal_samples_match_the_run_after_jumps_in_time() {
        let mut run = busy();
        let whole = samples(&run);
        run.seek(Instant(2_000_000));
        let early = samples(&run);
        assert!(early.len() < whole.len() && whole.starts_with(&early));
        assert!(early.iter().all(|sample| sample.at <= Instant(2_000_000)));
        run.seek(run.end());
        assert_eq!(samples(&run), whole);
    }

    /// The leader stays in office during a short pause. So the next election is measured from its stop, eight
    /// seconds later.
    #[test]
    fn short_pause_of_the_leader_does_not_start_an_election_time() {
        let settings = Settings {
            nodes: 3,
            ..Settings::plain()
        };
        let mut run = Run::new(settings, 7).unwrap();
        run.advance_to(Instant(2_000_000));
        let node = run.cluster().leader().unwrap();
        run.act(Action::Pause { node }).unwrap();
        run.advance_to(Instant(2_030_000));
        run.act(Action::Resume { node }).unwrap();
        run.advance_to(Instant(10_000_000));
        assert_eq!(run.cluster().leader(), Some(node));
        run.act(Action::Stop { node }).unwrap();
        run.advance_to(Instant(14_000_000));
        let all = samples(&run);
        let election = all.iter().rfind(|sample| sample.kind == Kind::Election).unwrap();
        assert!(election.at > Instant(10_000_000), "{election:?}");
        assert!(election.value < 2_000_000, "{election:?}");
    }

    #[test]
    fn branch_starts_with_the_samples_of_its_parent_run() {
        let mut run = busy();
        run.seek(Instant(2_000_000));
        let parent = samples(&run);
        let node = run.cluster().leader().unwrap();
        run.act(Action::Stop { node }).unwrap();
        run.advance_to(Instant(4_000_000));
        let branch = samples(&run);
        assert!(branch.starts_with(&parent));
        let after = branch
            .iter()
            .find(|sample| sample.kind == Kind::Election && sample.at > Instant(2_000_000));
        let took = after.expect("somebody is elected").value;
        assert!((50_000..2_000_000).contains(&took), "{took}");
    }
}
