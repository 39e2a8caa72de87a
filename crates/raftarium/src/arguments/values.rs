//! Parses durations, ranges and numbers on the command line.

use jiff::SpanRelativeTo;
use jiff::fmt::friendly::SpanParser;
use raft_sim::Micros;
use std::fmt;
use std::num::NonZero;
use std::ops::{Range, RangeInclusive};

const TOO_LONG: &str = "the duration is too long";

/// Parses a duration: `500ms`, `90s`, `1h 30m`, `2d`.
pub(crate) fn duration(text: &str) -> Result<Micros, String> {
    // The parser takes a comma for a decimal point, so it would read 1,000ms as one millisecond.
    let mut after_commas = text.split(',').skip(1);
    if after_commas.any(|rest| rest.starts_with(|first: char| first.is_ascii_digit())) {
        return Err(
            "a comma can mean thousands or a fraction: write the number without a comma, as in 1000ms or 1.5s"
                .to_owned(),
        );
    }
    let span = SpanParser::new()
        .parse_span(text.trim())
        .map_err(|error| match error.is_range() {
            true => TOO_LONG.to_owned(),
            false => format!("write numbers with units, the largest first, as in 90s or 1h 30m ({error})"),
        })?;
    if span.is_negative() {
        return Err("the duration is negative".to_owned());
    }
    let length = span.to_duration(SpanRelativeTo::days_are_24_hours());
    let length = length.map_err(|_| "write months and years as days, as in 30d")?;
    Ok(Micros(length.as_micros().try_into().map_err(|_| TOO_LONG)?))
}

/// Parses a range of numbers, which excludes its end: `0..5000` or `..5000`.
pub(crate) fn range(text: &str) -> Result<Range<u64>, String> {
    let numbers = text.split_once("..").and_then(|(from, to)| {
        let from = if from.is_empty() { 0 } else { parse_integer(from)? };
        Some(from..parse_integer(to)?)
    });
    match numbers {
        Some(range) if range.start < range.end => Ok(range),
        Some(_) => {
            Err("the range is empty: its end must be greater than its start, as in 0..5000".to_owned())
        }
        None => Err("write the range as START..END, without the end itself: 0..5000".to_owned()),
    }
}

/// Parses a whole number, which may contain `_` as a separator.
pub(crate) fn parse_integer(text: &str) -> Option<u64> {
    text.replace('_', "").parse().ok()
}

/// Parses a whole number, which may end with `k`, `M` or `G` for thousands, millions or billions: `20M`.
pub(crate) fn count(text: &str) -> Result<u64, String> {
    let (digits, unit) = match text.trim_end_matches(['k', 'M', 'G']) {
        digits if digits.len() == text.len() => (digits, 1),
        digits => match &text[digits.len()..] {
            "k" => (digits, 1_000),
            "M" => (digits, 1_000_000),
            "G" => (digits, 1_000_000_000),
            _ => (text, 1),
        },
    };
    let number = parse_integer(digits).and_then(|number| number.checked_mul(unit));
    number.ok_or_else(|| "write a whole number, as in 200000, 200k or 20M".to_owned())
}

/// Parses a whole number within `range`.
pub(crate) fn number<T>(range: RangeInclusive<T>) -> impl Fn(&str) -> Result<T, String> + Clone + Send + Sync
where
    T: TryFrom<u64> + PartialOrd + fmt::Display + Clone + Send + Sync + 'static,
{
    move |text| {
        let number = parse_integer(text).and_then(|number| T::try_from(number).ok());
        number
            .filter(|number| range.contains(number))
            .ok_or_else(|| format!("write a whole number from {} to {}", range.start(), range.end()))
    }
}

/// Maximum number of threads. Greater numbers are reduced to it, because more threads would only use memory.
const THREADS_MAX: usize = 1_024;

pub(crate) fn threads(text: &str) -> Result<NonZero<usize>, String> {
    let threads = parse_integer(text).and_then(|threads| NonZero::new(usize::try_from(threads).ok()?));
    threads
        .map(|threads| threads.min(NonZero::new(THREADS_MAX).unwrap_or(threads)))
        .ok_or_else(|| "write the number of threads, at least 1".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn duration_argument_needs_a_unit() {
        assert_eq!(duration("90s"), Ok(Micros(90_000_000)));
        assert_eq!(duration("1m 30s"), Ok(Micros(90_000_000)));
        assert_eq!(duration("500ms"), Ok(Micros(500_000)));
        assert_eq!(duration("1h30m"), duration("90 min"));
        assert_eq!(duration(" 1.5s "), Ok(Micros(1_500_000)));
        assert_eq!(duration("2d"), duration("48h"));
        assert_eq!(duration("1h, 30m"), duration("90 min"));
        assert!(duration("90").unwrap_err().contains("unit"));
    }

    #[test]
    fn error_for_a_duration_names_the_cause() {
        assert_eq!(duration("7000000d"), Ok(Micros(604_800_000_000_000_000)));
        for (text, cause) in [
            ("8000000d", "too long"),
            ("600000y", "too long"),
            ("18446744073709551615s 1000ms", "too big"),
            ("-5s", "negative"),
            ("5s ago", "negative"),
            ("1y", "as days"),
            ("2mo", "as days"),
            ("30m 1h", "the largest first"),
            ("90", "unit"),
            ("1,000ms", "without a comma"),
            ("12,346 ms", "without a comma"),
            ("1,000,000us", "without a comma"),
            ("1m, 1,5s", "without a comma"),
            ("0:00:01,000", "without a comma"),
        ] {
            assert!(duration(text).unwrap_err().contains(cause), "{text}");
        }
    }

    #[test]
    fn range_and_count_arguments_accept_separators_and_units() {
        assert_eq!(range("3..5_000"), Ok(3..5_000));
        assert_eq!(range("..7"), Ok(0..7));
        assert!(range("7..7").is_err());
        assert!(range("7").is_err());
        assert_eq!(count("20M"), Ok(20_000_000));
        assert_eq!(count("1_000"), Ok(1_000));
        assert!(count("M").is_err());
        assert!(count("1kk").is_err());
    }

    #[test]
    fn error_for_an_argument_out_of_range_names_the_valid_range() {
        assert_eq!(number(1..=11_u32)("11"), Ok(11));
        for invalid in ["0", "12", "-1", "1.5", "x", "", "99999999999999999999999"] {
            let error = number(1..=11_u32)(invalid).unwrap_err();
            assert_eq!(error, "write a whole number from 1 to 11", "{invalid}");
        }
        assert_eq!(threads("2").map(NonZero::get), Ok(2));
        assert_eq!(threads("1000000").map(NonZero::get), Ok(THREADS_MAX));
        assert!(threads("0").unwrap_err().contains("at least 1"));
    }
}
