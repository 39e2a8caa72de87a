//! Suggestions for misspelt words: "Did you mean ...?"

use strsim::osa_distance;

/// Maximum length, in characters, of a text that gets a suggestion. A longer text is not a misspelt word.
const TYPO_CHARS_MAX: usize = 60;

/// Returns the known text that is closest to a misspelt one, if any is similar enough.
pub(super) fn closest<'a>(typed: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let length = typed.chars().count();
    if length > TYPO_CHARS_MAX {
        return None;
    }
    let distances = known.into_iter().map(|known| (osa_distance(typed, known), known));
    let close = distances.filter(|(distance, _)| *distance <= length / 3);
    close
        .min_by_key(|(distance, _)| *distance)
        .map(|(_, known)| known)
}

/// Corrects the first words of a phrase: "stpo leader" becomes "stop leader". `starts` contains the known
/// first words.
pub(super) fn corrected<'a>(typed: &str, starts: impl IntoIterator<Item = &'a str>) -> Option<String> {
    let words: Vec<&str> = typed.split_whitespace().collect();
    let mut best: Option<(usize, String)> = None;
    for start in starts {
        let count = start.split(' ').count();
        // The number of words can differ: "timeout B" has one word where "time out B" has two.
        for count in [count, count - 1, count + 1] {
            let Some((first, rest)) = words.split_at_checked(count) else {
                continue;
            };
            let first = first.join(" ");
            if closest(&first, [start]).is_none() {
                continue;
            }
            let distance = osa_distance(&first, start);
            if best.as_ref().is_none_or(|(least, _)| distance < *least) {
                best = Some((distance, [&[start], rest].concat().join(" ")));
            }
        }
    }
    best.map(|(_, corrected)| corrected)
}

/// Returns the end of an error message: "Did you mean ...?", or `fallback_hint` if there is no suggestion.
pub(super) fn did_you_mean(suggestion: Option<impl std::fmt::Display>, fallback_hint: &str) -> String {
    suggestion.map_or_else(
        || format!(": {fallback_hint}"),
        |meant| format!(". Did you mean `{meant}`?"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_words_with_similar_spelling_are_suggested() {
        assert_eq!(closest("wiat", ["say", "wait", "do"]), Some("wait"));
        assert_eq!(closest("weather", ["say", "wait", "do"]), None);
        assert_eq!(closest("d", ["do"]), None);
        assert_eq!(closest(&"wait".repeat(20), ["wait"]), None);
    }

    #[test]
    fn suggestion_for_a_phrase_changes_only_the_misspelt_word() {
        let starts = ["stop", "time out", "transfer to"];
        assert_eq!(corrected("stpo leader", starts).as_deref(), Some("stop leader"));
        assert_eq!(corrected("timeout B", starts).as_deref(), Some("time out B"));
        assert_eq!(corrected("tiem out B", starts).as_deref(), Some("time out B"));
        assert_eq!(corrected("fly A", starts), None);
    }
}
