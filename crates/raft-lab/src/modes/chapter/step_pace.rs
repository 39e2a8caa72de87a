//! The rule of pace for a step of a chapter or a card: its motion lasts until a beginner has read its sentence.

use crate::playback::pace::{has_only_followers, only_timers_run};
use raft_lessons::{Guide, Progress};
use raft_narration::i18n::language;
use raft_sim::{Instant, Micros, Observed, Run};

/// 180 words a minute.
const READING_MICROS_PER_WORD: u64 = 333_000;
/// The time to look from the sentence, or from an answer, to the picture.
const LOOKING_MICROS: u64 = 1_500_000;
/// How much faster a wait passes once the sentence has been read.
const SPEEDUP: u64 = 3;

#[derive(Debug, Default)]
pub(super) struct StepPace {
    /// The step and the instant at which the last frame left the run.
    left_at: Option<(usize, Instant)>,
    ends: Instant,
    /// Wall time until the sentence has been read.
    reading_micros: u64,
}

impl StepPace {
    /// Returns the instant that a frame reaches. `usual` is the simulated time that it takes at the step's speed.
    pub(super) fn target(&mut self, run: &Run, guide: &Guide, wall_micros: u64, usual: Micros) -> Instant {
        let (cluster, now) = (run.cluster(), run.cluster().now());
        let steady = |is_wait: bool| usual.0 * if is_wait { SPEEDUP } else { 1 };
        if guide.progress() != Progress::Waits {
            return now.plus(Micros(steady(has_only_followers(cluster))));
        }
        if self.left_at != Some((guide.current(), now)) {
            let mut ahead = run.clone();
            // A step that never ends stops the copy far ahead, and plays at its own speed.
            drop(guide.clone().skip(&mut ahead));
            self.ends = ahead.cluster().now();
            self.reading_micros = reading_micros(guide);
        }
        let even = (self.ends.since(now).0 * wall_micros).checked_div(self.reading_micros);
        self.reading_micros = self.reading_micros.saturating_sub(wall_micros);
        let span = even.map_or_else(|| steady(only_timers_run(cluster)), |even| even.min(usual.0));
        let to = now.plus(Micros(span));
        self.left_at = Some((guide.current(), to));
        to
    }
}

fn reading_micros(guide: &Guide) -> u64 {
    // Time has waited while a question was read.
    if guide.stop().predict.is_some() {
        return 2 * LOOKING_MICROS;
    }
    let words = guide
        .stop()
        .says(false)
        .plain(language())
        .split_whitespace()
        .count();
    LOOKING_MICROS + words as u64 * READING_MICROS_PER_WORD
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Lab;
    use crate::modes::chapter::tour::{self, TOUR};
    use crate::playback::clock::Speed;

    /// Returns the tenths of a second until the step ends.
    fn watch(lab: &mut Lab) -> usize {
        let mut frames = 0;
        while lab.playing() && frames < 1_000 {
            lab.frame(100_000);
            frames += 1;
        }
        frames
    }

    #[test]
    fn motion_of_a_step_outlasts_its_sentence_and_is_the_same_when_replayed() {
        let (mut faults, mut moving) = (Vec::new(), 0);
        for number in 0..TOUR.len() {
            let chapter = tour::chapter(number).unwrap();
            for (index, stop) in chapter
                .stops
                .iter()
                .enumerate()
                .filter(|(_, stop)| stop.exercise.is_none())
            {
                let name = format!("{}/{}", chapter.name, stop.name);
                let mut lab = Lab::new(raft_sim::Settings::plain(), 7, Speed::AUTO).unwrap();
                lab.begin_chapter(chapter.clone(), Some(number), index);
                let began = lab.now();
                lab.guess(0);
                let (tenths, end) = (watch(&mut lab), lab.cluster().fingerprint());
                if lab.now() == began {
                    continue;
                }
                moving += 1;
                let words = stop.says(false).plain(language()).split(' ').count();
                if tenths > 200 || stop.predict.is_none() && tenths < 3 * words {
                    faults.push(format!("{name}: {words} words in {tenths} tenths"));
                }
                lab.try_again();
                assert_eq!(lab.now(), began, "{name}");
                assert!(watch(&mut lab).abs_diff(tenths) <= 1, "{name}");
                assert_eq!(lab.cluster().fingerprint(), end, "{name}");
            }
        }
        assert!(moving > 50 && faults.is_empty(), "{moving}: {faults:#?}");
    }
}
