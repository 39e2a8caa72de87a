//! Lesson texts with their nouns and glossary words. Each word shows its meaning and links to the glossary.

use crate::features::tour::view::Press;
use crate::i18n::language;
use crate::stage::nouns;
use crate::ui::translation::passage;
use raft_lessons::{Caption, GLOSSARY, Piece};
use yew::prelude::*;

/// The parts of a text, with `true` beside each noun.
type Pieces<'a> = Vec<(Piece<'a>, bool)>;

/// Renders the text in the language of the page.
pub(crate) fn rich_text(caption: &Caption, onpress: &Callback<Press>) -> Html {
    passage_of(caption.pieces_and_nouns(language()), onpress)
}

/// Renders the first sentence of the text, and the rest.
pub(crate) fn first_sentence_and_rest(caption: &Caption, onpress: &Callback<Press>) -> [Html; 2] {
    split_after_first_sentence(caption.pieces_and_nouns(language())).map(|pieces| passage_of(pieces, onpress))
}

/// A sentence ends at a mark and a space, unless a small letter or a digit follows, as after "e.g." or "Fig.".
fn split_after_first_sentence(mut pieces: Pieces<'_>) -> [Pieces<'_>; 2] {
    for (position, piece) in pieces.iter().enumerate() {
        let (Piece::Plain(text), false) = *piece else {
            continue;
        };
        let ends_sentence = |space: &usize| {
            let before = text[..*space].trim_end_matches(['”', '“', '"', ')']);
            let after = &text[space + 1..];
            let is_abbreviation = before.ends_with(" z.") || before.ends_with(" z. B.");
            before.ends_with(['.', '?', '!'])
                && !is_abbreviation
                && !after.starts_with(|next: char| next.is_lowercase() || next.is_ascii_digit())
        };
        if let Some(space) = text
            .match_indices(' ')
            .map(|(space, _)| space)
            .find(ends_sentence)
        {
            let mut rest = pieces.split_off(position);
            pieces.push((Piece::Plain(&text[..=space]), false));
            rest[0].0 = Piece::Plain(&text[space + 1..]);
            return [pieces, rest];
        }
    }
    [pieces, Vec::new()]
}

fn passage_of(pieces: Pieces<'_>, onpress: &Callback<Press>) -> Html {
    let piece = |(piece, is_noun): (Piece<'_>, bool)| match piece {
        Piece::Plain(text) if is_noun => nouns::in_lesson(text),
        Piece::Plain(text) => html! { { with_nonbreaking_numbers(text) } },
        Piece::Word { shown, word } => {
            let Some(known) = GLOSSARY.iter().find(|known| known.name == word) else {
                return html! { { shown } };
            };
            let means = known.means(language());
            let press = Press::Glossary(Some(known.name));
            let onkeydown = {
                let onpress = onpress.clone();
                Callback::from(move |event: KeyboardEvent| {
                    if matches!(event.key().as_str(), "Enter" | " ") {
                        event.prevent_default();
                        onpress.emit(press);
                    }
                })
            };
            html! {
                <dfn tabindex="0" role="button" aria-label={format!("{shown} ({means})")} data-means={format!("{shown}: {means}")}
                     {onkeydown} onclick={onpress.reform(move |_: MouseEvent| press)}>
                    { shown }
                </dfn>
            }
        }
    };
    let mut source = String::new();
    for (piece, is_noun) in &pieces {
        source.extend(match piece {
            Piece::Plain(text) => [*text, if *is_noun { "*" } else { "" }, "|"],
            Piece::Word { shown, word } => [*shown, *word, "#"],
        });
    }
    passage(&source, pieces.into_iter().map(piece).collect())
}

/// Keeps a number on the line of the word before it, as in "term 4".
fn with_nonbreaking_numbers(text: &str) -> String {
    let mut joined = String::new();
    for (position, word) in text.split(' ').enumerate() {
        if position > 0 {
            let is_number = word.starts_with(|first: char| first.is_ascii_digit());
            joined.push(if is_number { '\u{a0}' } else { ' ' });
        }
        joined.push_str(word);
    }
    joined
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::Language;

    #[test]
    fn first_sentence_ends_at_its_mark_and_no_text_is_lost() {
        for (text, first) in [
            ("[@A] leads. [@B] is a [follower]. So is C.", "A leads. "),
            ("Who is the [leader]? Nobody.", "Who is the leader? "),
            ("It says “no.” Then it waits.", "It says “no.” "),
            (
                "See Fig. 8, e.g. at 1.5 s. Now go on.",
                "See Fig. 8, e.g. at 1.5 s. ",
            ),
            (
                "Er stoppt z. B. hier. Größer wird es nicht.",
                "Er stoppt z. B. hier. ",
            ),
            ("One sentence only.", "One sentence only."),
        ] {
            let caption = Caption::english(text);
            let parts = split_after_first_sentence(caption.pieces_and_nouns(Language::English));
            let shown = |(Piece::Plain(text) | Piece::Word { shown: text, .. }, _)| text;
            let parts = parts.map(|pieces| String::from_iter(pieces.into_iter().map(shown)));
            assert_eq!(parts[0], first);
            assert_eq!(parts.concat(), caption.plain(Language::English));
        }
    }
}
