//! Formats numbers and durations for people.

use jiff::fmt::friendly::SpanPrinter;
use raft_sim::story::{Language, invariant_name};
use raft_sim::{Instant, Invariant, Micros};
use std::time::Duration;

/// Formats a number with thousands separators: "1,234,567".
pub(crate) fn group_digits(number: u64) -> String {
    indicatif::HumanCount(number).to_string()
}

/// Formats a number in a short form: "1.23 M", "34 k" or "7.0".
pub(crate) fn rate(number: f64) -> String {
    match number {
        number if number >= 1e6 => format!("{:.2} M", number / 1e6),
        number if number >= 1e4 => format!("{:.0} k", number / 1e3),
        number if number >= 100.0 => format!("{number:.0}"),
        number => format!("{number:.1}"),
    }
}

/// Formats a time in seconds with six decimals, so that the lines of a story align.
pub(crate) fn seconds(at: Instant) -> String {
    format!("{}.{:06} s", at.0 / 1_000_000, at.0 % 1_000_000)
}

/// Formats a duration with all units down to milliseconds: "1h 20s 537ms".
pub(crate) fn exact_duration(duration: Micros) -> String {
    if duration.0 < 1_000_000 {
        return duration.to_string();
    }
    SpanPrinter::new().unsigned_duration_to_string(&Duration::from_millis(duration.0 / 1_000))
}

/// Formats a duration with its two largest units: "2h 3m". The result is at least one second.
pub(crate) fn brief_duration(duration: Duration) -> String {
    let seconds = Duration::from_secs(duration.as_secs().max(1));
    let text = SpanPrinter::new().unsigned_duration_to_string(&seconds);
    text.split(' ').take(2).collect::<Vec<_>>().join(" ")
}

/// Formats a count with its noun: "1 run", "2 runs".
pub(crate) fn pluralize(count: u64, one: &str) -> String {
    format!(
        "{} {one}{}",
        group_digits(count),
        if count == 1 { "" } else { "s" }
    )
}

/// Returns the title of an invariant for printed text. `name` is its name in JSON, which never changes.
pub(crate) fn invariant_title(name: &str) -> &str {
    let invariant = Invariant::ALL
        .into_iter()
        .find(|invariant| invariant.name() == name);
    invariant.map_or(name, |invariant| invariant_name(invariant, Language::English))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn brief_duration_has_at_most_two_units() {
        assert_eq!(brief_duration(Duration::from_secs(7_384)), "2h 3m");
        assert_eq!(brief_duration(Duration::from_millis(90_400)), "1m 30s");
        assert_eq!(brief_duration(Duration::from_millis(20)), "1s");
    }
}
