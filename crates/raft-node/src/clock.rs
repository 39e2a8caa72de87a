//! The time of the log, as a node knows it.
//!
//! Each leader begins a *timeline*: it goes on from the log's time by a [`steady`] clock, and stamps its entries with
//! that. Other nodes know a timeline from its entries and from hellos, so always a little late, and a new one never
//! begins ahead of the one before. So two stamps differ by no more than the true time between them, and no lifetime
//! ends early. Wall clocks only count the time in which no node was running, and convert dates: see [`wall`].
//!
//! A timeline stands still while its leader's machine sleeps, so the other nodes then overestimate it. The leader sees
//! the sleep as a step of its wall clock, and logs new offsets before its next command. Its successor goes beyond the
//! latest entry only as far as those allow. Time that the steady clock may have missed counts as a sleep, too.

mod steady;
pub(crate) mod wall;

use crate::host::Host;
use crate::mutex::lock;
use raft::Term;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use steady::SteadyClock;
use wall::{Offsets, WallClocks};

/// After a step of the wall clock, dates wait at most this long for the other clocks and for new offsets.
#[cfg(feature = "server")]
pub(crate) const SETTLE_TIMEOUT: Duration = Duration::from_secs(1);

/// The timeline of the latest entry. It is part of the replicated state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Timeline {
    pub(crate) term: Term,
    /// `None` if an earlier version led the term, which stamped entries with its wall clock.
    pub(crate) offsets: Option<Offsets>,
}

/// A time since 1970, and when it was read.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Reading {
    pub(crate) time: Duration,
    pub(crate) at: Instant,
}

impl Reading {
    pub(crate) fn time_at(self, now: Instant) -> Duration {
        self.time.saturating_add(now.duration_since(self.at))
    }
}

pub(crate) fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

/// Clones share their state.
#[derive(Clone, Debug)]
pub(crate) struct LogClock {
    state: Arc<Mutex<State>>,
    steady: Arc<SteadyClock>,
    host: Arc<dyn Host>,
}

#[derive(Debug)]
struct State {
    applied: Estimate,
    /// The latest entry, and when it was applied. No lifetime ends early if the time goes on from there.
    entry: Reading,
    offsets: Option<Offsets>,
    /// A later timeline. It counts once one of its entries is applied, because it may never be committed.
    next: Option<Estimate>,
    wall: Option<WallClocks>,
    /// This machine's wall clock at the start, or after its latest step, by [`Host::now`].
    own_wall: Reading,
    has_stepped: bool,
}

/// A time that the timeline of a term has reached.
#[derive(Clone, Copy, Debug)]
struct Estimate {
    term: Term,
    reading: Reading,
    source: Source,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Source {
    /// An entry, which can be of any age.
    Entry,
    Hello,
    /// This node has begun the timeline.
    Own,
}

impl State {
    /// Returns the time, and whether it is current.
    fn time(&self, now: Instant) -> (Duration, bool) {
        let time = self.applied.reading.time_at(now);
        match (self.applied.source, self.offsets, &self.wall) {
            (Source::Entry, None, Some(wall)) => (time.max(wall.earliest(now)), true),
            (source, ..) => (time, source != Source::Entry),
        }
    }
}

impl LogClock {
    pub(crate) fn new(host: Arc<dyn Host>) -> Self {
        let steady = Arc::new(SteadyClock::new(host.clone()));
        let (time, at) = (Duration::ZERO, steady.now());
        let state = State {
            applied: Estimate {
                term: Term::ZERO,
                reading: Reading { time, at },
                source: Source::Entry,
            },
            entry: Reading { time, at },
            offsets: None,
            next: None,
            wall: None,
            own_wall: wall::read(&*host),
            has_stepped: false,
        };
        Self {
            state: Arc::new(Mutex::new(state)),
            steady,
            host,
        }
    }

    /// Returns the time by which timelines and the readings of other clocks advance. It differs from [`Host::now`].
    pub(crate) fn now(&self) -> Instant {
        self.steady.now()
    }

    /// Returns how far [`LogClock::now`] may have fallen behind the true time since the last result.
    pub(crate) fn take_lag(&self) -> Option<Duration> {
        self.steady.take_lag()
    }

    pub(crate) fn own_wall(&self) -> Reading {
        lock(&self.state).own_wall
    }

    /// Records that this machine's wall clock was set, or that the machine has slept.
    pub(crate) fn record_step(&self) -> Reading {
        let mut state = lock(&self.state);
        (state.own_wall, state.has_stepped, state.wall) = (wall::read(&*self.host), true, None);
        state.own_wall
    }

    /// Returns whether this machine's wall clock has just stepped, and the offset for dates may be about to follow.
    #[cfg(feature = "server")]
    pub(crate) fn is_date_changing(&self) -> bool {
        let (state, at) = (lock(&self.state), self.host.now());
        let is_confirmed = |wall| {
            let now = self.now();
            state
                .offsets
                .unwrap_or_default()
                .has_date_of(wall, state.time(now).0, now)
        };
        wall::has_stepped(&*self.host, state.own_wall, at)
            || (state.has_stepped
                && at.duration_since(state.own_wall.at) < SETTLE_TIMEOUT
                && !state.wall.as_ref().is_some_and(is_confirmed))
    }

    /// Returns a time that the log has reached, in milliseconds since 1970. After a start it can be long past.
    pub(crate) fn now_ms(&self) -> u64 {
        millis(lock(&self.state).time(self.now()).0)
    }

    /// Like [`LogClock::now_ms`], unless that can be more than a message's delay behind.
    pub(crate) fn current_ms(&self) -> Option<u64> {
        let (time, is_current) = lock(&self.state).time(self.now());
        is_current.then(|| millis(time))
    }

    /// Like [`LogClock::now_ms`], if it is exact: the latest applied entry is from this node's own timeline.
    #[cfg(feature = "server")]
    pub(crate) fn own_ms(&self) -> Option<u64> {
        let applied = lock(&self.state).applied;
        (applied.source == Source::Own).then(|| millis(applied.reading.time_at(self.now())))
    }

    pub(crate) fn offsets(&self) -> Offsets {
        lock(&self.state).offsets.unwrap_or_default()
    }

    /// Returns what to add to the log's time to get the date, in milliseconds.
    #[cfg(feature = "server")]
    pub(crate) fn date_offset_ms(&self) -> i64 {
        let (state, now) = (lock(&self.state), self.now());
        let offsets = state.offsets.unwrap_or_default();
        match (state.time(now), &state.wall) {
            // The leader may not have noticed yet that the clocks were set back. Keys would end early.
            ((time, true), Some(wall)) => offsets.date_ms.min(offsets.adjusted(wall, time, now).date_ms),
            _ => offsets.date_ms,
        }
    }

    /// Returns how far the log's time is ahead of the date.
    #[cfg(feature = "server")]
    pub(crate) fn log_ahead(&self) -> Duration {
        Duration::from_millis(self.date_offset_ms().min(0).unsigned_abs())
    }

    pub(crate) fn set_wall_clocks(&self, wall: WallClocks) {
        lock(&self.state).wall = Some(wall);
    }

    /// Takes the time and the timeline of the latest applied entry into account.
    pub(crate) fn follow(&self, time_ms: u64, timeline: Timeline) {
        let (time, at, term) = (Duration::from_millis(time_ms), self.now(), timeline.term);
        let (mut state, reading) = (lock(&self.state), Reading { time, at });
        if (state.entry.time, state.offsets, state.applied.term) != (time, timeline.offsets, term) {
            state.entry = reading;
        }
        state.offsets = timeline.offsets;
        if state.applied.term != term {
            let next = state.next.take_if(|next| next.term <= term);
            let source = Source::Entry;
            state.applied = (next.filter(|next| next.term == term)).unwrap_or(Estimate {
                term,
                reading,
                source,
            });
        }
        if state.applied.reading.time_at(at) < time {
            state.applied.reading = reading;
        }
    }

    /// Returns the term and the time for a hello.
    pub(crate) fn latest(&self) -> Option<(Term, u64)> {
        let state = lock(&self.state);
        let latest = state.next.unwrap_or(state.applied);
        (latest.source != Source::Entry).then(|| (latest.term, millis(latest.reading.time_at(self.now()))))
    }

    /// Takes the time from a hello into account, which was on its way for at most `delay`.
    pub(crate) fn hear(&self, term: Term, time_ms: u64, delay: Duration, is_from_leader: bool) {
        let (time, at) = (Duration::from_millis(time_ms), self.now());
        let (state, source) = (&mut *lock(&self.state), Source::Hello);
        let latest_term = state.next.unwrap_or(state.applied).term;
        let known = (state.next.iter_mut().chain([&mut state.applied])).find(|known| known.term == term);
        let (known, highest) = match known {
            Some(known) if known.source == Source::Own => return,
            // No two monotonic clocks run at exactly the same rate, so the leader also sets this one back.
            Some(known) if is_from_leader => (known, time.saturating_add(delay)),
            Some(known) if known.source == Source::Entry => (known, Duration::MAX),
            None if term > latest_term => {
                let reading = Reading { time, at };
                state.next = Some(Estimate {
                    term,
                    reading,
                    source,
                });
                return;
            }
            _ => return,
        };
        let time = known.reading.time_at(at).clamp(time, highest);
        (known.reading, known.source) = (Reading { time, at }, source);
    }

    /// Begins the timeline of a leader that has applied all earlier entries.
    pub(crate) fn begin(&self, term: Term, wall: &WallClocks) -> Reading {
        let (mut state, at) = (lock(&self.state), self.now());
        let estimate = state.applied.reading.time_at(at);
        let certain = (state.entry.time_at(at)).max(state.offsets.unwrap_or_default().log_time(wall, at));
        let time = match state.applied.source {
            Source::Entry => certain,
            Source::Hello => estimate.min(certain),
            Source::Own => estimate,
        };
        let (reading, source) = (Reading { time, at }, Source::Own);
        state.next = Some(Estimate {
            term,
            reading,
            source,
        });
        reading
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::host::System;

    const HOUR_MS: u64 = 3_600_000;

    fn follow(clock: &LogClock, term: u64, hours: u64) {
        let (term, offsets) = (Term(term), Some(Offsets::default()));
        clock.follow(hours * HOUR_MS, Timeline { term, offsets });
    }

    fn hours(clock: &LogClock) -> Option<u64> {
        clock.current_ms().map(|time_ms| time_ms / HOUR_MS)
    }

    #[test]
    fn only_hellos_of_the_applied_timeline_count() {
        let clock = LogClock::new(Arc::new(System));
        follow(&clock, 2, 5);
        clock.hear(Term(1), 9 * HOUR_MS, Duration::ZERO, false);
        clock.hear(Term(3), 7 * HOUR_MS, Duration::ZERO, true);
        assert_eq!(hours(&clock), None);
        clock.hear(Term(2), 8 * HOUR_MS, Duration::ZERO, false);
        assert_eq!(hours(&clock), Some(8));
        follow(&clock, 3, 6);
        assert_eq!(hours(&clock), Some(7));
    }

    #[test]
    fn leader_sets_back_a_clock_that_has_run_ahead_but_not_by_the_delay_of_its_hello() {
        let clock = LogClock::new(Arc::new(System));
        follow(&clock, 2, 9);
        clock.hear(Term(2), 5 * HOUR_MS, Duration::from_millis(2 * HOUR_MS), true);
        assert_eq!(hours(&clock), Some(7));
        clock.hear(Term(2), 9 * HOUR_MS, Duration::ZERO, false);
        assert_eq!(hours(&clock), Some(7));
    }
}
