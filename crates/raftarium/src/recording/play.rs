//! Replays a recording, and shows the progress if the replay prints nothing for a second. Ctrl-C ends the
//! replay.

use crate::error::Error;
use crate::interrupt::Stop;
use crate::output::format::{brief_duration, seconds};
use crate::output::progress::Progress;
use crate::output::terminal;
use raft_sim::{Cluster, EventId, Observed, Player, Recording, ReplayError};
use std::io::IsTerminal;
use std::time::{self, Duration};

/// Number of steps between two checks of the clock.
const STEPS_PER_CLOCK_CHECK: u32 = 2_000;
const SHOW_PROGRESS_AFTER: Duration = Duration::from_secs(1);

/// A replay in progress.
pub(crate) struct Playback<'a> {
    from: &'a str,
    recording: &'a Recording,
    player: Player<'a>,
    stop: &'a Stop,
    steps: u32,
    started: time::Instant,
    /// The time of the last printed event. Progress is shown only if no event was printed for a while.
    printed_at: time::Instant,
    progress: Option<Progress>,
}

impl<'a> Playback<'a> {
    /// `from` is the name of the recording in errors.
    pub(crate) fn new(from: &'a str, recording: &'a Recording, stop: &'a Stop) -> Result<Self, Error> {
        let player = Player::new(recording).map_err(|error| replay_error(from, error))?;
        Ok(Self {
            from,
            recording,
            player,
            stop,
            steps: 0,
            started: time::Instant::now(),
            printed_at: time::Instant::now(),
            progress: None,
        })
    }

    pub(crate) const fn player(&self) -> &Player<'a> {
        &self.player
    }

    pub(crate) const fn cluster(&self) -> &Cluster {
        self.player.cluster()
    }

    /// Plays the next event or action. Returns false at the end, or after an interrupt.
    pub(crate) fn step(&mut self) -> Result<bool, Error> {
        self.steps += 1;
        if self.steps == STEPS_PER_CLOCK_CHECK {
            self.steps = 0;
            self.show_progress();
        }
        Ok(!self.stop.is_set()
            && self
                .player
                .step()
                .map_err(|error| replay_error(self.from, error))?)
    }

    fn show_progress(&mut self) {
        if self.printed_at.elapsed() < SHOW_PROGRESS_AFTER {
            return;
        }
        let (events, now, end) = (
            self.cluster().events(),
            self.cluster().now(),
            self.recording.end.at,
        );
        // The replay ends at the recorded end time or at the maximum number of events, whichever comes first.
        let share = (now.0 as f64 / end.0.max(1) as f64).max(events as f64 / Recording::EVENTS_MAX as f64);
        let started = self.started;
        let progress = self
            .progress
            .get_or_insert_with(|| Progress::of(None, "events").may_end_early().since(started));
        progress.update_share(events, Some(share), |progress| {
            let end = Duration::from_micros(end.0);
            format!(
                "at {} of {}, {}",
                seconds(now),
                brief_duration(end),
                progress.speed(events, "events")
            )
        });
    }

    /// Removes the progress line before a line of the story is printed.
    pub(crate) fn clear_progress(&mut self) {
        if !std::io::stdout().is_terminal() {
            return;
        }
        self.printed_at = time::Instant::now();
        self.clear();
    }

    /// Removes the progress line from the terminal.
    pub(crate) fn clear(&mut self) {
        if let Some(progress) = &mut self.progress {
            progress.clear();
        }
    }
}

fn replay_error(from: &str, error: ReplayError) -> Error {
    Error::Recording {
        from: from.to_owned(),
        error: error.into(),
    }
}

/// The result of a replay.
pub(crate) struct ReplayedRecording {
    /// The recording with the fingerprint of this replay. The original has a different one if it was edited
    /// or made by another version of the core.
    pub recording: Recording,
    /// The id after that of the last event: all events of the run have smaller ids.
    pub events: EventId,
    /// The first event that violates an invariant.
    pub violation: Option<EventId>,
}

/// Replays a whole recording before it is shared, to update its fingerprint.
pub(crate) fn play(from: &str, recording: &Recording, stop: &Stop) -> Result<ReplayedRecording, Error> {
    let mut playback = Playback::new(from, recording, stop)?;
    while playback.step()? {}
    playback.clear();
    if stop.is_set() {
        return Err(Error::Interrupted);
    }
    let difference = playback.player().difference();
    if let Some(difference) = &difference {
        terminal::note(&format!("{from}: {difference}"));
    }
    let cluster = playback.cluster();
    let violation = cluster.violations().next().map(|(event, _)| event);
    Ok(ReplayedRecording {
        recording: playback.player().recording(),
        events: cluster.journal().end(),
        violation,
    })
}
