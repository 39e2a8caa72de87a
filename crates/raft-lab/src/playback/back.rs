//! Finds the caption before the present one, by playing a copy of the run's recent past.

use crate::EVENTS_PER_FRAME_MAX;
use crate::playback::pace::{Forecast, Script};
use raft_narration::story::feed::Feed;
use raft_sim::{Instant, Micros, Observed, Run};

/// By this time after the last news, the caption has turned to a state, and stays.
const SETTLING: Micros = Micros::from_millis(1_500);
/// How far to look back: first a little, which is enough for most captions.
const WINDOWS: [Micros; 2] = [Micros::from_millis(500), Micros::from_millis(3_000)];

/// Returns the start of the previous caption. If that has stood for very long, returns an instant within it.
pub(crate) fn previous_caption(run: &Run, feed: &Feed, script: &impl Script) -> Instant {
    let now = run.cluster().now();
    let end = feed.latest().map_or(now, |line| now.min(line.at.plus(SETTLING)));
    let mut found = Instant::ZERO;
    for window in WINDOWS {
        let from = Instant(end.0.saturating_sub(window.0));
        let (mut run, mut feed, mut script) = (run.clone(), feed.fork(), script.clone());
        run.seek(from);
        let (mut previous, mut present) = (from, from);
        while run.cluster().now() < end {
            feed.follow(run.cluster());
            let forecast = Forecast::of(&run, &feed, &script);
            if forecast.changes && forecast.next <= end {
                (previous, present) = (present, forecast.next);
            }
            script.advance(&mut run, forecast.next, EVENTS_PER_FRAME_MAX);
        }
        found = previous;
        if previous > from || from == Instant::ZERO {
            break;
        }
    }
    found
}
