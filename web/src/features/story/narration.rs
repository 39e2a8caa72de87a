//! Narration for screen readers: important events, at most one sentence per second. It is suspended while
//! there are too many events.

use crate::features::story::texts;
use raft_narration::story::caption::Caption;
use raft_narration::story::lines::Line;
use raft_sim::EventId;
use std::rc::Rc;

/// The minimum time between two sentences, in milliseconds.
const INTERVAL_MILLIS: f64 = 1_000.0;
/// The period in which recent events are counted, in milliseconds.
const RATE_WINDOW_MILLIS: f64 = 5_000.0;
/// The maximum number of events in that period. If there are more, they are not narrated.
const EVENTS_PER_WINDOW_MAX: usize = 5;
/// The maximum number of events in one sentence.
const EVENTS_PER_SENTENCE: usize = 3;

#[derive(Debug, Default)]
pub struct Narrator {
    /// The last event that was processed.
    last_event: Option<EventId>,
    /// The texts that have not been narrated yet.
    waiting: Vec<String>,
    /// The times of the recent events in milliseconds, oldest first.
    recent: Vec<f64>,
    /// The time of the last sentence, in milliseconds.
    said: Option<f64>,
    /// True if the user was informed that there are too many events.
    too_fast: bool,
    /// The latest caption if it describes a state, such as a missing majority. `None` if it describes an
    /// event.
    state_caption: Option<String>,
}

impl Narrator {
    /// Processes the story, newest line first, and the caption. Returns the next sentence, if enough time has
    /// passed since the last one.
    pub fn narrate(&mut self, lines: &[Rc<Line>], caption: &Caption, now: f64) -> Option<String> {
        let mut new = Vec::new();
        let mut newest = None;
        // When a line reports something new, it gets a newer event. The line is then narrated again.
        let news = lines.iter().filter(|line| !line.is_routine());
        for line in news.take(2 * EVENTS_PER_WINDOW_MAX) {
            newest = newest.max(Some(line.event));
            if Some(line.event) > self.last_event {
                new.push(line.title());
            }
        }
        // The user went back in time: narrate the current state, and skip the events in between.
        if newest < self.last_event {
            new = vec![caption.says.trim_end_matches('.').to_owned()];
            self.waiting.clear();
            self.recent.clear();
        }
        self.last_event = newest;
        self.recent.retain(|at| now - at < RATE_WINDOW_MILLIS);
        self.recent.extend(new.iter().map(|_| now));
        self.waiting.extend(new.into_iter().rev());
        let state_caption = (caption.event.is_none() && !caption.is_routine).then(|| caption.says.clone());
        if state_caption != self.state_caption {
            if let Some(says) = &state_caption {
                self.waiting.push(says.trim_end_matches('.').to_owned());
            }
            self.state_caption = state_caption;
        }
        if self.said.is_some_and(|said| now - said < INTERVAL_MILLIS) {
            return None;
        }
        if self.recent.len() > EVENTS_PER_WINDOW_MAX {
            self.waiting.clear();
            if std::mem::replace(&mut self.too_fast, true) {
                return None;
            }
            self.said = Some(now);
            return Some(texts::TOO_FAST.into());
        }
        self.too_fast = false;
        if self.waiting.is_empty() {
            return None;
        }
        // If there are more texts than fit into a sentence, take the newest.
        let first = self.waiting.len().saturating_sub(EVENTS_PER_SENTENCE);
        let mut sentence = self.waiting[first..].join("; ");
        sentence.push('.');
        self.waiting.clear();
        self.said = Some(now);
        Some(sentence)
    }

    /// Drops what has not been said yet, because the caption of a step has told it.
    pub fn skip(&mut self) {
        self.waiting.clear();
        self.recent.clear();
    }
}

/// Returns the caption of a step as a text that differs from `previous`. A screen reader reads only what has changed,
/// and two steps can have the same caption.
pub fn announce_step(caption: &Caption, previous: &str) -> String {
    let mut text = format!("{} {}", caption.says, caption.why);
    if text == previous {
        text.push('\u{a0}');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_narration::story::feed::Feed;
    use raft_narration::story::lines::LineContent;
    use raft_sim::{Action, Cluster, Instant, Settings, traffic};

    fn line(id: u64) -> Rc<Line> {
        Rc::new(Line {
            id: EventId(id),
            event: EventId(id),
            at: Instant(id),
            is_request: false,
            has_causes: true,
            writes: None,
            content: LineContent {
                subject: "B".to_owned(),
                says: format!("commits entry {id}"),
                ..LineContent::default()
            },
        })
    }

    fn caption(id: u64) -> Caption {
        Caption {
            says: format!("B commits entry {id}."),
            event: Some(EventId(id)),
            ..Caption::default()
        }
    }

    fn narrate(narrator: &mut Narrator, ids: std::ops::RangeInclusive<u64>, now: f64) -> Option<String> {
        let newest = *ids.end();
        let lines: Vec<_> = ids.rev().map(line).collect();
        narrator.narrate(&lines, &caption(newest), now)
    }

    #[test]
    fn narrator_combines_simultaneous_events_and_delays_later_ones() {
        let mut narrator = Narrator::default();
        let said = narrate(&mut narrator, 1..=2, 0.0).unwrap();
        assert!(
            said.starts_with("B commits entry 1; ") && said.ends_with("entry 2."),
            "{said}"
        );
        assert_eq!(narrate(&mut narrator, 1..=3, 400.0), None);
        assert_eq!(
            narrate(&mut narrator, 1..=3, 1_100.0).as_deref(),
            Some("B commits entry 3.")
        );
        assert_eq!(narrate(&mut narrator, 1..=3, 2_200.0), None);
    }

    #[test]
    fn narrator_does_not_repeat_that_events_are_too_fast() {
        let mut narrator = Narrator::default();
        assert_eq!(
            narrate(&mut narrator, 1..=7, 0.0).as_deref(),
            Some(texts::TOO_FAST.now())
        );
        assert_eq!(narrate(&mut narrator, 1..=14, 2_000.0), None);
        assert_eq!(narrate(&mut narrator, 1..=14, 9_000.0), None);
        assert_eq!(
            narrate(&mut narrator, 1..=15, 9_100.0).as_deref(),
            Some("B commits entry 15.")
        );
    }

    #[test]
    fn narrator_describes_displayed_state_after_going_back_in_time() {
        let mut narrator = Narrator::default();
        narrate(&mut narrator, 1..=3, 0.0);
        assert_eq!(
            narrate(&mut narrator, 1..=2, 5_000.0).as_deref(),
            Some("B commits entry 2.")
        );
    }

    #[test]
    fn narrator_keeps_the_case_of_a_key() {
        let mut line = Line::clone(&line(1));
        line.content.subject = "x=5".to_owned();
        let said = Narrator::default().narrate(&[Rc::new(line)], &caption(1), 0.0);
        assert!(said.unwrap().starts_with("x=5 "));
    }

    #[test]
    fn routine_writes_are_not_narrated() {
        let mut cluster = Cluster::new(Settings::plain().for_traffic(), 0x2a).unwrap();
        cluster.run_until(Instant(400_000));
        cluster
            .act(Action::StartWriting {
                pause: traffic::PAUSE,
            })
            .unwrap();
        let (mut narrator, mut feed) = (Narrator::default(), Feed::default());
        let said = (4..20_u32).filter_map(|step| {
            cluster.run_until(Instant(u64::from(step) * 100_000));
            feed.follow(&cluster);
            narrator.narrate(
                feed.story(),
                &Caption::of(&cluster, &feed),
                f64::from(step) * 5_000.0,
            )
        });
        assert_eq!(
            said.collect::<Vec<_>>(),
            ["A is leader of term 1; The client starts writing."]
        );
    }

    #[test]
    fn loss_of_majority_is_narrated() {
        let mut narrator = Narrator::default();
        narrate(&mut narrator, 1..=1, 0.0);
        let state_caption = Caption {
            says: "No majority.".to_owned(),
            ..Caption::default()
        };
        let said = narrator.narrate(&[line(1)], &state_caption, 3_000.0);
        assert_eq!(said.as_deref(), Some("No majority."));
    }
}
