//! The messages between the page and its worker. Each is sent as a list of strings in a fixed order.
//!
//! Run numbers are hexadecimal strings, because JavaScript rounds numbers above 2^53.

use raft_sim::EventId;
use raft_sim::edits::{Expression, RuleName};

/// Tells the worker which kind of run to find.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchRequest {
    /// The name of a [`raft_sim::goal::Goal`].
    pub goal: String,
    /// The number of the run with which the search starts, in hexadecimal digits.
    pub first: String,
}

/// Tells the worker to run one round of the search for the harm of rewritten rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EditRequest {
    pub edits: Vec<Expression>,
    /// See [`raft_sim::edits::EditSearch::round`].
    pub round: u32,
}

impl EditRequest {
    /// Converts the request to strings, for the worker: the round, then the name and the text of each rule.
    #[must_use]
    pub fn to_strings(&self) -> Vec<String> {
        let pairs = self
            .edits
            .iter()
            .flat_map(|edit| [edit.rule().name(), edit.text()]);
        std::iter::once(self.round.to_string())
            .chain(pairs.map(str::to_owned))
            .collect()
    }

    /// Converts the strings of [`Self::to_strings`] back. Returns `None` if they are not such a request.
    #[must_use]
    pub fn from_strings(strings: &[String]) -> Option<Self> {
        let (round, pairs) = strings.split_first()?;
        let edits = pairs.chunks(2).map(|pair| match pair {
            [name, text] => Expression::parse(RuleName::named(name)?, text).ok(),
            _ => None,
        });
        Some(Self {
            round: round.parse().ok()?,
            edits: edits.collect::<Option<_>>()?,
        })
    }
}

/// The state of a search.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Stage {
    /// Searching for a run that meets the goal.
    #[default]
    Searching,
    /// Shrinking the run that was found.
    Shrinking,
    /// The search has found a run, and shrinking has finished.
    Done,
    /// The search has tried all run numbers, and no run meets the goal.
    NotFound,
    /// The search failed. [`Report::error`] has the reason.
    Failed,
}

/// The progress of a search.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    pub stage: Stage,
    /// The number of runs tried so far.
    pub tried: u32,
    /// The number of events simulated so far, in thousands.
    pub kilo_events: u32,
    /// The time since the start of the search, in milliseconds.
    pub millis: u32,
    /// The number of the found run, in hexadecimal digits. Empty until a run is found.
    pub number: String,
    /// The number of actions in the run that was found, before shrinking.
    pub actions_before: u32,
    /// The number of actions in the smallest run so far.
    pub actions: u32,
    /// The recording as JSON, if it has changed since the last report.
    pub recording: Option<String>,
    /// The event that meets the goal, in decimal digits. Empty until a run is found.
    pub event: String,
    /// The reason why the search failed.
    pub error: String,
}

impl SearchRequest {
    /// Converts the request to strings, for the worker.
    #[must_use]
    pub fn into_strings(self) -> Vec<String> {
        vec![self.goal, self.first]
    }

    /// Converts the strings of [`Self::into_strings`] back. Returns `None` if they are not a request.
    #[must_use]
    pub fn from_strings(strings: Vec<String>) -> Option<Self> {
        let [goal, first] = strings.try_into().ok()?;
        Some(Self { goal, first })
    }
}

impl Stage {
    const ALL: [Self; 5] = [
        Self::Searching,
        Self::Shrinking,
        Self::Done,
        Self::NotFound,
        Self::Failed,
    ];
}

impl Report {
    /// Creates the report of a search that failed.
    #[must_use]
    pub fn failed(error: impl Into<String>) -> Self {
        Self {
            stage: Stage::Failed,
            error: error.into(),
            ..Self::default()
        }
    }

    /// Converts the report to strings, for the page. A recording that has not changed becomes an empty
    /// string.
    #[must_use]
    pub fn into_strings(self) -> Vec<String> {
        vec![
            (self.stage as u8).to_string(),
            self.tried.to_string(),
            self.kilo_events.to_string(),
            self.millis.to_string(),
            self.number,
            self.actions_before.to_string(),
            self.actions.to_string(),
            self.recording.unwrap_or_default(),
            self.event,
            self.error,
        ]
    }

    /// Converts the strings of [`Self::into_strings`] back. Returns `None` if they are not a report.
    #[must_use]
    pub fn from_strings(strings: Vec<String>) -> Option<Self> {
        let [
            stage,
            tried,
            kilo_events,
            millis,
            number,
            before,
            actions_after,
            recording,
            event,
            error,
        ] = <[String; 10]>::try_from(strings).ok()?;
        let count = |text: String| text.parse::<u32>().ok();
        Some(Self {
            stage: *Stage::ALL.get(count(stage)? as usize)?,
            tried: count(tried)?,
            kilo_events: count(kilo_events)?,
            millis: count(millis)?,
            number,
            actions_before: count(before)?,
            actions: count(actions_after)?,
            recording: (!recording.is_empty()).then_some(recording),
            event,
            error,
        })
    }

    /// Returns the number of simulated events per second.
    #[must_use]
    pub fn events_per_second(&self) -> u64 {
        u64::from(self.kilo_events) * 1_000_000 / u64::from(self.millis.max(1))
    }

    /// Returns the event that meets the goal, or `None` until a run is found.
    #[must_use]
    pub fn event(&self) -> Option<EventId> {
        self.event.parse().ok().map(EventId)
    }
}

/// Returns the run number after `number`, to continue a search. Both are hexadecimal.
#[must_use]
pub fn next_run_number(number: &str) -> String {
    let number = u64::from_str_radix(number, 16).unwrap_or(0);
    format!("{:x}", number.saturating_add(1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn search_messages_are_unchanged_by_conversion_to_strings_and_back() {
        let request = SearchRequest {
            goal: "rollback".to_owned(),
            first: "ffffffffffffffff".to_owned(),
        };
        assert_eq!(
            SearchRequest::from_strings(request.clone().into_strings()),
            Some(request)
        );
        for (at, stage) in Stage::ALL.into_iter().enumerate() {
            let report = Report {
                stage,
                tried: 1,
                kilo_events: 2,
                millis: u32::MAX,
                number: "1f".to_owned(),
                actions_before: 3,
                actions: 4,
                recording: (at == 1).then(|| "{\n}".to_owned()),
                event: "18446744073709551615".to_owned(),
                error: "one line\nand another".to_owned(),
            };
            assert_eq!(Report::from_strings(report.clone().into_strings()), Some(report));
        }
    }

    #[test]
    fn edit_request_is_unchanged_by_conversion_and_no_other_request_is_taken_for_one() {
        let edits = vec![Expression::parse(RuleName::Win, "votes > 1").unwrap()];
        let request = EditRequest { edits, round: 7 };
        assert_eq!(EditRequest::from_strings(&request.to_strings()), Some(request));
        assert_eq!(
            EditRequest::from_strings(&["rollback", "", "0"].map(String::from)),
            None
        );
    }

    #[test]
    fn invalid_strings_are_not_converted_to_search_messages() {
        let strings = |count| vec![String::from("9"); count];
        for count in 0..12 {
            assert_eq!(SearchRequest::from_strings(strings(count)).is_some(), count == 2);
            assert_eq!(Report::from_strings(strings(count)), None, "there is no stage 9");
        }
    }

    #[test]
    fn run_number_stops_increasing_at_the_maximum() {
        assert_eq!(next_run_number("1f"), "20");
        assert_eq!(next_run_number("ffffffffffffffff"), "ffffffffffffffff");
    }
}
