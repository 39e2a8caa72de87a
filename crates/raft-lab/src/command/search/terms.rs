//! Turns texts and questions into terms: the hashes of their words' crude stems.

use super::texts::{ENDINGS, NUMBERED, SAME_MEANING, SMALL_WORDS};

/// A word's first letters stand for all its forms. Names such as `prevLogIndex` also count as a whole.
const STEM_LETTERS_MAX: usize = 6;
/// An ending is only cut off, and a part of a compound word only counts, if this many letters remain.
const STEM_LETTERS_MIN: usize = 3;
const PART_LETTERS_MIN: usize = 4;
/// Further words of a question are ignored.
const QUESTION_WORDS_MAX: usize = 16;
/// A word with the same meaning counts as this share of a mention.
const SYNONYM_WEIGHT: f32 = 0.7;

/// The hash of a stem.
pub(super) type Term = u32;

/// The terms that can stand for a word of a question, with their weights. The word's own term is the first.
pub(super) type Meanings = Vec<(Term, f32)>;

/// Returns the words that carry meaning, in lower case, and whether each has a capital inside.
fn words(text: &str) -> Vec<(String, bool)> {
    let is_in_word = |letter: char| {
        letter.is_ascii_alphanumeric() || matches!(letter, '.' | '\u{a7}' | '\u{c0}'..='\u{ff}')
    };
    let is_in = |list: &str, word: &str| list.split(' ').any(|other| other == word);
    let (mut words, mut previous) = (Vec::new(), String::new());
    for word in text
        .split(|letter| !is_in_word(letter))
        .filter(|word| !word.is_empty())
    {
        let mut lower: String = word
            .trim_matches(['.', '\u{a7}'])
            .chars()
            .flat_map(char::to_lowercase)
            .collect();
        let counts = match lower.parse::<u64>() {
            Ok(_) => previous.is_empty() || word.starts_with('\u{a7}') || is_in(NUMBERED, &previous),
            Err(_) => lower.len() > 1 && !is_in(&SMALL_WORDS, &lower),
        };
        // People write these with and without a hyphen.
        if matches!(
            (&previous[..], &lower[..]),
            ("pre" | "non", _) | ("no", "op" | "ops")
        ) {
            words.pop();
            lower.insert_str(0, &previous);
        }
        previous.clone_from(&lower);
        if counts {
            words.push((
                lower,
                word.chars().skip(1).any(|letter| letter.is_ascii_uppercase()),
            ));
        }
    }
    words
}

pub(super) fn terms(text: &str) -> Vec<Term> {
    terms_and_roots(text, &mut Vec::new())
}

/// Returns the terms of a text, and adds the roots of its words to `roots`.
pub(super) fn terms_and_roots(text: &str, roots: &mut Vec<Term>) -> Vec<Term> {
    let mut terms = Vec::new();
    for (word, is_name) in words(text) {
        roots.push(root(&word));
        terms.push(if is_name { whole(&word) } else { stem(&word) });
    }
    terms
}

/// FNV-1a.
fn hash(letters: &mut dyn Iterator<Item = char>) -> Term {
    letters.fold(0x811c_9dc5, |hash, letter| {
        (hash ^ u32::from(letter)).wrapping_mul(0x0100_0193)
    })
}

fn whole(word: &str) -> Term {
    !hash(&mut word.chars())
}

/// Returns the letters of a word without its endings.
fn root_letters(mut word: &str) -> impl Iterator<Item = char> {
    for ending in ENDINGS.split(' ') {
        word = word
            .strip_suffix(ending)
            .filter(|stem| stem.len() >= STEM_LETTERS_MIN)
            .unwrap_or(word);
    }
    // So that "stopped" and "stop" agree, a doubled letter counts once.
    let mut previous = ' ';
    word.chars()
        .filter(move |letter| letter.is_ascii_digit() || std::mem::replace(&mut previous, *letter) != *letter)
}

fn stem(word: &str) -> Term {
    hash(&mut root_letters(word).take(STEM_LETTERS_MAX))
}

/// Unlike a stem, a root tells a word from its beginning, such as "majority" from "majori".
fn root(word: &str) -> Term {
    hash(&mut root_letters(word).chain(['.']))
}

/// Returns the meanings of each word of a question. `is_known` tells whether a text has a term or a root.
pub(super) fn wanted(question: &str, is_known: &dyn Fn(Term) -> bool) -> Vec<Meanings> {
    let mut synonyms = Vec::new();
    let groups = Vec::from_iter(
        SAME_MEANING
            .split(',')
            .map(|group| terms_and_roots(group, &mut synonyms)),
    );
    let meanings = |term: Term| {
        let others = groups.iter().filter(|group| group.contains(&term)).flatten();
        let mut meanings = vec![(term, 1.0)];
        meanings.extend(
            others
                .filter(|other| **other != term)
                .map(|other| (*other, SYNONYM_WEIGHT)),
        );
        meanings
    };
    let has_meaning = |term| is_known(term) || meanings(term).len() > 1;
    let is_word = |word: &str| is_known(root(word)) || synonyms.contains(&root(word));
    let mut wanted = Vec::new();
    for (word, _) in words(question).iter().take(QUESTION_WORDS_MAX) {
        let positive = word.strip_prefix("un").map(stem);
        let forms = [whole(word), stem(word), positive.unwrap_or_default()];
        let term = forms
            .into_iter()
            .find(|term| has_meaning(*term))
            .unwrap_or(forms[1]);
        // An unknown word may be two known ones, as in German. Its stem knows only the first.
        let may_be_two = term != whole(word) && !is_word(word);
        let parts = (word.char_indices().map(|(at, _)| word.split_at(at)))
            .filter(|(first, second)| may_be_two && first.len().min(second.len()) >= PART_LETTERS_MIN)
            .find(|(first, second)| is_word(first) && is_word(second))
            .map(|(first, second)| [stem(first), stem(second)]);
        for term in parts.as_ref().map_or(&[term][..], |parts| parts) {
            if !wanted.iter().any(|other: &Meanings| other[0].0 == *term) {
                wanted.push(meanings(*term));
            }
        }
    }
    wanted
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn word_is_split_only_into_whole_words() {
        let text = "majority minority tie network partition heart beat heartbeat";
        let mut roots = Vec::new();
        let known = terms_and_roots(text, &mut roots);
        let is_known = |term| known.contains(&term) || roots.contains(&term);
        for (typed, expected) in [
            ("majorities", "majority"),
            ("minorities", "minority"),
            ("partitties", "partition"),
            ("heartbeats", "heartbeat"),
            ("networkpartitions", "network partition"),
        ] {
            let found = Vec::from_iter(wanted(typed, &is_known).iter().map(|meanings| meanings[0].0));
            assert_eq!(found, terms(expected), "{typed}");
        }
    }
}
