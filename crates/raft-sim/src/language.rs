//! Languages of the event descriptions: number formats, and the `say!` macro for translated sentences.

use raft::Micros;
use std::cell::Cell;
use std::fmt::Display;

/// Language of the event descriptions and of the web page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Language {
    /// English, the default.
    #[default]
    English,
    /// German, with numbers such as `1.234,5`.
    German,
}

impl Language {
    /// Returns the one of the two texts that is in this language. Use `say!` for sentences that contain
    /// values.
    #[must_use]
    pub const fn choose(self, english: &'static str, german: &'static str) -> &'static str {
        match self {
            Self::English => english,
            Self::German => german,
        }
    }

    /// Decimal separator.
    #[must_use]
    pub const fn point(self) -> char {
        match self {
            Self::English => '.',
            Self::German => ',',
        }
    }

    /// Formats a decimal number or a time: `1234.5 ms`, in German `1.234,5 ms`. Do not use it for identifiers
    /// such as log indexes, which look the same in every language.
    #[must_use]
    pub fn number(self, number: &dyn Display) -> String {
        let number = number.to_string();
        match self {
            Self::English => return number,
            Self::German => {}
        }
        let whole = number.len()
            - number
                .trim_start_matches(|digit: char| digit.is_ascii_digit())
                .len();
        let (whole, rest) = number.split_at(whole);
        grouped(whole, '.') + &rest.replace('.', ",")
    }

    /// Formats a duration with two or three significant digits: `1.5 ms`, `212 ms`, `1.23 s`.
    pub(crate) fn rounded(self, span: Micros) -> String {
        let Micros(micros) = span;
        if micros < 1_000 {
            return self.number(&span);
        }
        if micros < 9_950 {
            return self.number(&Micros((micros + 50) / 100 * 100));
        }
        if micros < 999_500 {
            return self.number(&Micros((micros + 500) / 1_000 * 1_000));
        }
        // `Micros` formats only as milliseconds, so format a thousandth of the duration and replace the unit.
        let seconds = Micros(micros.saturating_add(5_000) / 10_000 * 10).to_string();
        self.number(&seconds.replace(" ms", " s"))
    }

    /// Formats a count with thousands separators: `12,345`, in German `12.345`.
    #[must_use]
    pub fn grouped(self, number: u64) -> String {
        let between = match self {
            Self::English => ',',
            Self::German => '.',
        };
        grouped(&number.to_string(), between)
    }
}

fn grouped(digits: &str, between: char) -> String {
    let mut text = String::with_capacity(digits.len() * 4 / 3);
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            text.push(between);
        }
        text.push(digit);
    }
    text
}

thread_local! {
    static CURRENT: Cell<Language> = const { Cell::new(Language::English) };
}

/// Returns the language of this thread, in which [`say!`](crate::say) writes unless it is given one. No run depends on it.
#[must_use]
pub fn language() -> Language {
    CURRENT.get()
}

/// Changes the language of this thread.
pub fn set_language(language: Language) {
    CURRENT.set(language);
}

/// Formats a sentence. Takes a language unless it is the thread's, the English and the German format string, and then their
/// values. A sentence that is not translated yet has only the English one.
#[macro_export]
macro_rules! say {
    ($english:literal $($rest:tt)*) => {
        $crate::say!($crate::story::language(), $english $($rest)*)
    };
    ($language:expr, $english:literal, $german:literal $(, $value:expr)* $(,)?) => {
        match $language {
            $crate::story::Language::English => format!($english $(, $value)*),
            $crate::story::Language::German => format!($german $(, $value)*),
        }
    };
    ($language:expr, $english:literal $(, $value:expr)* $(,)?) => {
        $crate::say!($language, $english, $english $(, $value)*)
    };
}

#[cfg(test)]
mod tests {
    use super::Language;
    use raft::Micros;

    #[test]
    fn sentence_without_german_is_shown_in_english() {
        let term = 3;
        assert_eq!(
            say!(Language::German, "term {term}, entry {}", term + 1),
            "term 3, entry 4"
        );
    }

    #[test]
    fn time_is_formatted_with_the_separators_of_the_language() {
        let time = Micros(201_500);
        assert_eq!(Language::English.number(&time), "201.5 ms");
        assert_eq!(Language::German.number(&time), "201,5 ms");
        assert_eq!(Language::German.number(&Micros(1_234_500)), "1.234,5 ms");
        assert_eq!(Language::German.number(&""), "");
    }

    #[test]
    fn duration_is_rounded_to_significant_digits() {
        let rounded = |micros| Language::English.rounded(Micros(micros));
        let spans = [0, 1_540, 18_655, 212_417, 999_499, 999_500, 1_234_500, 2_000_000];
        let written = [
            "0 ms", "1.5 ms", "19 ms", "212 ms", "999 ms", "1 s", "1.23 s", "2 s",
        ];
        assert_eq!(spans.map(rounded), written);
        assert_eq!(rounded(40), "0.04 ms");
        assert_eq!(Language::German.rounded(Micros(1_234_500)), "1,23 s");
    }

    #[test]
    fn numbers_have_thousands_separators() {
        let grouped = |language: Language| [0, 999, 1_000, 1_234_567].map(|number| language.grouped(number));
        assert_eq!(grouped(Language::English), ["0", "999", "1,000", "1,234,567"]);
        assert_eq!(grouped(Language::German), ["0", "999", "1.000", "1.234.567"]);
    }
}
