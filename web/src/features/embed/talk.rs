//! Messages between a frame and its host page, as documented in docs/embed.md. `browser::host` sends and
//! receives them.
//!
//! serde only parses a message. `HostRequest::read` validates it, because serde's errors would not help the
//! author of the host page.

use crate::features::embed::texts;
use raft_lab::playback::clock::Speed;
use raft_lab::visit::start::shown;
use raft_sim::{Cluster, EventId, Instant, Observed, letter};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

/// Minimum time between two state messages, except for those that the host page requests.
const STATE_INTERVAL_MILLIS: f64 = 100.0;
/// JavaScript's `Number.MAX_SAFE_INTEGER`.
const MAX_SAFE_INTEGER: f64 = 9_007_199_254_740_991.0;

/// Value of a message field, before validation.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(untagged)]
pub enum Value {
    /// The field is missing or `null`.
    #[default]
    Nothing,
    Text(String),
    Number(f64),
    Flag(bool),
    /// A value of a type that no message uses.
    Other(IgnoredAny),
}

/// Fields of a message from the host page, before validation.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
pub struct Message {
    /// Type of the message. The field's name, `raftarium`, distinguishes the message from those of other
    /// programs on the host page.
    #[serde(rename = "raftarium")]
    kind: Value,
    millis: Value,
    event: Value,
    speed: Value,
    on: Value,
}

/// A request of the host page.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum HostRequest {
    Play,
    Pause,
    /// Jump to a simulated time.
    SeekTime(Instant),
    /// Jump to just after an event, and pause.
    SeekEvent(EventId),
    Speed(Speed),
    /// Switch the client's routine writes on or off.
    Writing(bool),
    State,
}

impl HostRequest {
    /// Validates a message from the host page.
    ///
    /// # Errors
    /// Returns the fault to report, or `None` if the frame must not reply.
    pub fn read(message: Message) -> Result<Self, Option<HostRequestError>> {
        let Value::Text(kind) = message.kind else {
            return Err(Some(HostRequestError::NoMessage));
        };
        match kind.as_str() {
            "play" => Ok(Self::Play),
            "pause" => Ok(Self::Pause),
            "state" => Ok(Self::State),
            "seek" => seek(message.millis, message.event).map_err(Some),
            "speed" => speed(message.speed).map_err(Some),
            "writing" => match message.on {
                Value::Flag(on) => Ok(Self::Writing(on)),
                _ => Err(Some(HostRequestError::BadWriting)),
            },
            // Never reply to an error: two pages that answer errors with errors would never stop.
            "error" => Err(None),
            _ => Err(Some(HostRequestError::UnknownMessage(shown(&kind)))),
        }
    }
}

fn seek(millis: Value, event: Value) -> Result<HostRequest, HostRequestError> {
    let request = match (millis, event) {
        (Value::Number(millis), Value::Nothing) => {
            micros(millis).map(|at| HostRequest::SeekTime(Instant(at)))
        }
        (Value::Nothing, Value::Number(event)) => {
            to_integer(event).map(|event| HostRequest::SeekEvent(EventId(event)))
        }
        _ => None,
    };
    request.ok_or(HostRequestError::BadPosition)
}

fn speed(speed: Value) -> Result<HostRequest, HostRequestError> {
    let (text, speed) = match speed {
        Value::Number(number) => (number.to_string(), Speed::parse(&fraction(number)).ok()),
        Value::Text(text) => {
            // No valid speed has more than 64 characters, so a longer text is not parsed.
            let short = Some(text.as_str()).filter(|text| text.len() <= 64);
            let decimal = |text: &str| text.trim().parse().ok().map(fraction);
            let speed = short.and_then(|text| {
                let speed = Speed::parse(text).ok();
                speed.or_else(|| Speed::parse(&decimal(text)?).ok())
            });
            (text, speed)
        }
        _ => return Err(HostRequestError::BadSpeed(String::new())),
    };
    speed
        .map(HostRequest::Speed)
        .ok_or_else(|| HostRequestError::BadSpeed(shown(&text)))
}

/// Converts a number to the simplest equal fraction, such as 0.5 to 1/2. If the denominator would be greater
/// than 1000, rounds to thousandths.
fn fraction(number: f64) -> String {
    // Tolerance for rounding errors. For example, JavaScript sends 1/3 as 0.3333333333333333.
    const EPSILON: f64 = 1e-9;
    // A speed below 1/1000 is invalid and must not be rounded up to 1/1000.
    if !(0.001..=10.0).contains(&number) {
        return number.to_string();
    }
    let equals = |denominator: &i32| {
        let count = number * f64::from(*denominator);
        (count - count.round()).abs() < EPSILON
    };
    let denominator = (1..=1_000).find(equals).unwrap_or(1_000);
    format!("{}/{denominator}", (number * f64::from(denominator)).round())
}

fn to_integer(number: f64) -> Option<u64> {
    let is_valid = number.fract() == 0.0 && (0.0..=MAX_SAFE_INTEGER).contains(&number);
    #[allow(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "whole, and in its range"
    )]
    is_valid.then_some(number as u64)
}

fn micros(millis: f64) -> Option<u64> {
    to_integer((millis * 1_000.0).round())
}

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "raftarium", rename_all = "lowercase")]
pub enum OutgoingMessage {
    /// The run is loaded, and the frame accepts messages.
    Ready,
    State(State),
    /// A key of a presentation remote was pressed in the frame.
    Key {
        key: String,
    },
    /// The last message from the host page had no effect.
    Error(HostRequestError),
}

/// State of the run, with the fields and units of docs/embed.md.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct State {
    playing: bool,
    writing: bool,
    speed: String,
    millis: f64,
    end_millis: f64,
    event: Option<u64>,
    leader: Option<String>,
    term: u64,
    commit_index: u64,
    broken_law: Option<&'static str>,
    broken_by_event: Option<u64>,
}

impl State {
    /// Reads the state from the cluster at the current time. `end` is the latest time up to which the run has
    /// been simulated.
    pub fn of(cluster: &Cluster, end: Instant, playing: bool, speed: Speed) -> Self {
        let cores = || cluster.node_ids().filter_map(|node| cluster.core(node));
        #[allow(clippy::cast_precision_loss, reason = "below 2^53 for some hundred years")]
        let millis = |at: Instant| at.0 as f64 / 1_000.0;
        let broken = cluster.violations().next();
        Self {
            playing,
            writing: cluster.is_writing(),
            speed: speed.to_string(),
            millis: millis(cluster.now()),
            end_millis: millis(end),
            event: cluster.journal().end().0.checked_sub(1),
            leader: cluster.leader().map(|node| letter(node).to_string()),
            term: cores().map(|core| core.term().0).max().unwrap_or(0),
            commit_index: cores().map(|core| core.commit_index().0).max().unwrap_or(0),
            broken_law: broken.map(|(_, violation)| violation.invariant().name()),
            broken_by_event: broken.map(|(event, _)| event.0),
        }
    }
}

/// Reason why a message from the host page had no effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(into = "ErrorJson")]
pub enum HostRequestError {
    /// The field `raftarium` is missing or not a string.
    NoMessage,
    /// The type of the message is unknown.
    UnknownMessage(String),
    /// The request to jump has neither a time nor an event number, has both, or has an invalid one.
    BadPosition,
    /// The speed is invalid or out of range.
    BadSpeed(String),
    /// The run has no event with this number.
    NoSuchEvent(u64),
    /// The run is still loading.
    NotReady,
    /// The field `on` is not a boolean.
    BadWriting,
    /// The lesson in the frame forbids the request, for this reason.
    Refused(String),
}

impl HostRequestError {
    /// Error code for programs.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::NoMessage => "no-message",
            Self::UnknownMessage(_) => "unknown-message",
            Self::BadPosition => "bad-place",
            Self::BadSpeed(_) => "bad-speed",
            Self::NoSuchEvent(_) => "no-such-event",
            Self::NotReady => "not-ready",
            Self::BadWriting => "bad-writing",
            Self::Refused(_) => "refused",
        }
    }

    /// Error text for people.
    pub fn says(&self) -> String {
        match self {
            Self::NoMessage => texts::NOT_A_MESSAGE.to_owned(),
            Self::UnknownMessage(kind) => texts::unknown_message(kind),
            Self::BadPosition => texts::BAD_POSITION.to_owned(),
            Self::BadSpeed(speed) => texts::bad_speed(speed),
            Self::NoSuchEvent(event) => texts::no_such_event(*event),
            Self::NotReady => texts::NOT_READY.to_owned(),
            Self::BadWriting => texts::BAD_WRITING.to_owned(),
            Self::Refused(why) => why.clone(),
        }
    }
}

/// JSON form of a fault.
#[derive(Serialize)]
struct ErrorJson {
    code: &'static str,
    says: String,
}

impl From<HostRequestError> for ErrorJson {
    fn from(error: HostRequestError) -> Self {
        Self {
            code: error.code(),
            says: error.says(),
        }
    }
}

/// Limits how often the frame sends its state.
#[derive(Clone, Copy, Debug, Default)]
pub struct Throttle {
    last: Option<f64>,
    timer_running: bool,
}

/// Result of [`Throttle::poll`]: when to send a new state.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum SendTime {
    /// Send the new state immediately.
    Now,
    /// Call [`Throttle::poll`] again after this many milliseconds.
    In(f64),
    /// Do nothing: the timer is already running.
    AlreadyScheduled,
}

impl Throttle {
    /// Decides what to do with a new state. `now` is in milliseconds.
    pub fn poll(&mut self, now: f64) -> SendTime {
        let wait_millis = self.last.map_or(0.0, |last| last + STATE_INTERVAL_MILLIS - now);
        if wait_millis <= 0.0 {
            self.last = Some(now);
            SendTime::Now
        } else if std::mem::replace(&mut self.timer_running, true) {
            SendTime::AlreadyScheduled
        } else {
            SendTime::In(wait_millis.min(STATE_INTERVAL_MILLIS))
        }
    }

    /// Must be called when the time of [`SendTime::In`] has passed, before the next call of [`Throttle::poll`].
    pub fn timer_fired(&mut self) {
        self.timer_running = false;
    }
}

#[cfg(test)]
mod tests;
