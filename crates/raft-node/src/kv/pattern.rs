//! The patterns of `KEYS` and `SCAN`.

use std::sync::atomic::{AtomicBool, Ordering};

/// Returns whether a key matches a pattern with `*`, `?`, `[abc]`, `[^a]`, `[a-z]`, and `\` to escape a
/// character.
#[cfg(any(test, feature = "server"))]
pub(crate) fn matches(pattern: &[u8], text: &[u8]) -> bool {
    matches_until(pattern, text, &AtomicBool::new(false))
}

/// Like `matches`, but returns false as soon as `is_late` is set.
pub(super) fn matches_until(mut pattern: &[u8], mut text: &[u8], is_late: &AtomicBool) -> bool {
    // The pattern after the last `*`, and the text that this part of the pattern has to match. After a
    // mismatch, the `*` matches one more character, and the comparison starts again after that character. An
    // earlier `*` needs no retry, so the time is at most proportional to the length of the pattern times the
    // length of the text.
    let mut again: Option<(&[u8], &[u8])> = None;
    while !is_late.load(Ordering::Relaxed) {
        if let [b'*', rest @ ..] = pattern {
            pattern = rest;
            again = Some((rest, text));
            continue;
        }
        if text.is_empty() && pattern.is_empty() {
            return true;
        }
        if let Some(rest) = text
            .split_first()
            .and_then(|(first, _)| match_one(pattern, *first))
        {
            (pattern, text) = (rest, &text[1..]);
            continue;
        }
        let Some((after, from)) = again.filter(|(_, from)| !from.is_empty()) else {
            return false;
        };
        (pattern, text) = (after, &from[1..]);
        again = Some((after, text));
    }
    false
}

/// Matches one character against the first part of the pattern, such as `?` or `[a-z]`. Returns the rest of
/// the pattern, or `None` if the character does not match.
fn match_one(pattern: &[u8], text: u8) -> Option<&[u8]> {
    match pattern {
        [b'?', rest @ ..] => Some(rest),
        [b'[', rest @ ..] => {
            let (negated, mut rest) = rest.strip_prefix(b"^").map_or((false, rest), |rest| (true, rest));
            let mut found = false;
            loop {
                match rest {
                    [] | [b']', ..] => break,
                    [b'\\', own, next @ ..] => {
                        found |= *own == text;
                        rest = next;
                    }
                    [from, b'-', to, next @ ..] if *to != b']' => {
                        found |= (*from.min(to)..=*from.max(to)).contains(&text);
                        rest = next;
                    }
                    [own, next @ ..] => {
                        found |= *own == text;
                        rest = next;
                    }
                }
            }
            (found != negated).then(|| rest.get(1..).unwrap_or_default())
        }
        [b'\\', own, rest @ ..] | [own, rest @ ..] => (*own == text).then_some(rest),
        [] => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_patterns_match_as_in_redis() {
        for (pattern, text, fits) in [
            ("*", "", true),
            ("h?llo", "hello", true),
            ("h*llo", "heeeello", true),
            ("h[ae]llo", "hillo", false),
            ("h[^e]llo", "hallo", true),
            ("h[a-b]llo", "hbllo", true),
            ("user:*:name", "user:5:name:x", false),
            ("*a*b*c", "xxaybzzc", true),
            ("a\\*", "a*", true),
            ("a\\*", "ab", false),
            ("", "a", false),
        ] {
            assert_eq!(
                matches(pattern.as_bytes(), text.as_bytes()),
                fits,
                "{pattern} {text}"
            );
        }
        // This would take exponential time if every `*` were retried.
        assert!(!matches("*a".repeat(30).as_bytes(), "a".repeat(29).as_bytes()));
    }
}
