//! Formatting of times and texts for people.

use crate::i18n::{Language, language};
use raft_sim::{Instant, Micros};
use std::cell::Cell;

thread_local! {
    static ORIGIN: Cell<Option<u64>> = const { Cell::new(None) };
}

/// Makes [`seconds`] show the time of day, for a run of a real cluster that began this many microseconds after
/// 1970. Returns `true` if that changes the texts.
pub fn set_clock_origin(origin: Option<u64>) -> bool {
    ORIGIN.replace(origin) != origin
}

/// Formats an instant, such as `3.412 s`. For a real cluster it is `14:03:27.412`, in UTC as the nodes log it.
pub fn seconds(at: Instant) -> String {
    if let Some(origin) = ORIGIN.get() {
        let millis = origin.saturating_add(at.0) / 1_000;
        return format!("{}.{:03}", time_of_day(millis), millis % 1_000);
    }
    let millis = at.0 / 1_000;
    let (whole, rest, point) = (millis / 1_000, millis % 1_000, language().point());
    format!("{whole}{point}{rest:03} s")
}

/// Formats milliseconds since 1970 as `14:03:27`, in UTC.
pub fn time_of_day(millis: u64) -> String {
    let (hours, minutes) = (millis / 3_600_000 % 24, millis / 60_000 % 60);
    format!("{hours:02}:{minutes:02}:{:02}", millis / 1_000 % 60)
}

/// Formats a number with its unit. In English, no space separates a number from the percent sign.
pub fn with_unit(number: f64, unit: &str) -> String {
    let number = number.to_string().replace('.', &language().point().to_string());
    match (language(), unit) {
        (Language::English, "%") => format!("{number}%"),
        (Language::English | Language::German, _) => format!("{number}\u{a0}{unit}"),
    }
}

/// Formats a duration, such as `900 µs`, `1.2 ms`, `143 ms`, `1.25 s` or `61.5 s`.
pub fn span(span: Micros) -> String {
    match span.0 {
        0..1_000 => format!("{} \u{b5}s", span.0),
        1_000..10_000 if !span.0.is_multiple_of(1_000) => {
            let (whole, rest, point) = (span.0 / 1_000, span.0 % 1_000 / 100, language().point());
            format!("{whole}{point}{rest} ms")
        }
        1_000..1_000_000 => format!("{} ms", span.0 / 1_000),
        1_000_000..10_000_000 if !span.0.is_multiple_of(100_000) => hundredths(span),
        _ => tenths(span),
    }
}

/// Formats a range of durations, such as `6.0 s – 12.0 s`.
pub fn span_range([min, max]: [Micros; 2]) -> String {
    format!("{}\u{a0}\u{2013} {}", span(min), span(max))
}

fn tenths(span: Micros) -> String {
    let (whole, rest, point) = (span.0 / 1_000_000, span.0 / 100_000 % 10, language().point());
    format!("{whole}{point}{rest} s")
}

/// Formats a duration in seconds, rounded down to two decimals: `0.31 s`.
pub fn hundredths(span: Micros) -> String {
    let (whole, rest, point) = (span.0 / 1_000_000, span.0 / 10_000 % 100, language().point());
    format!("{whole}{point}{rest:02} s")
}

/// Shortens a text to at most `max_chars` characters, ending in an ellipsis.
pub fn shortened(text: &str, max_chars: usize) -> String {
    if text.chars().count() <= max_chars {
        return text.to_owned();
    }
    let start = text.chars().take(max_chars.saturating_sub(1));
    start.chain(['\u{2026}']).collect()
}

/// Changes the first letter to upper case.
pub fn with_capital(text: &str) -> String {
    let mut chars = text.chars();
    chars
        .next()
        .into_iter()
        .flat_map(char::to_uppercase)
        .chain(chars)
        .collect()
}

/// Formats an error as a sentence, with a capital letter and a full stop.
pub fn sentence(error: &str) -> String {
    let mut text = with_capital(error);
    if !text.ends_with(['.', '!', '?']) {
        text.push('.');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn first_letter_of_a_text_is_capitalized() {
        assert_eq!(with_capital("it is"), "It is");
        assert_eq!(with_capital(""), "");
        assert_eq!(with_capital("\u{fc}bergibt"), "\u{dc}bergibt");
    }

    #[test]
    fn long_text_is_shortened_with_an_ellipsis() {
        assert_eq!(shortened("set x 5", 13), "set x 5");
        assert_eq!(shortened("set colours 123456", 13), "set colours \u{2026}");
    }

    #[test]
    fn times_are_formatted_with_a_suitable_unit() {
        assert_eq!(seconds(Instant(3_412_999)), "3.412 s");
        assert_eq!(seconds(Instant(0)), "0.000 s");
        assert_eq!(span(Micros(143_700)), "143 ms");
        assert_eq!(span(Micros(1_250)), "1.2 ms");
        assert_eq!(span(Micros(900)), "900 \u{b5}s");
        assert_eq!(span(Micros(1_254_000)), "1.25 s");
        assert_eq!(span(Micros(5_000_000)), "5.0 s");
        assert_eq!(span(Micros(61_500_000)), "61.5 s");
        let range = |millis: [u64; 2]| span_range(millis.map(Micros::from_millis));
        assert_eq!(range([150, 300]), "150 ms\u{a0}\u{2013} 300 ms");
        assert_eq!(range([6_000, 12_000]), "6.0 s\u{a0}\u{2013} 12.0 s");
    }
}
