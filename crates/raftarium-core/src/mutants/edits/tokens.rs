//! Splits the text of a rule into tokens. Go's and Python's spellings give the same tokens as ours.
//!
//! Links store such texts, so a word must keep its meaning. New spellings belong in `typed`.

use super::expression::Operator;
use super::{Name, Problem, Rpc, RuleName, Value};
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Token {
    Constant(Value),
    Name(Name),
    Operator(Operator),
    Function(Operator),
    Not,
    Log,
    /// `.term`, after `log[…]`.
    TermField,
    Sign(char),
    End,
}

/// Longer signs come first.
const SIGNS: &[(&str, Token)] = &[
    ("==", Token::Operator(Operator::Equal)),
    ("!=", Token::Operator(Operator::NotEqual)),
    ("≠", Token::Operator(Operator::NotEqual)),
    ("<=", Token::Operator(Operator::AtMost)),
    ("≤", Token::Operator(Operator::AtMost)),
    (">=", Token::Operator(Operator::AtLeast)),
    ("≥", Token::Operator(Operator::AtLeast)),
    ("&&", Token::Operator(Operator::And)),
    ("||", Token::Operator(Operator::Or)),
    ("//", Token::Operator(Operator::Divide)),
    ("<", Token::Operator(Operator::Less)),
    (">", Token::Operator(Operator::Greater)),
    ("+", Token::Operator(Operator::Add)),
    ("-", Token::Operator(Operator::Subtract)),
    ("−", Token::Operator(Operator::Subtract)),
    ("*", Token::Operator(Operator::Multiply)),
    ("/", Token::Operator(Operator::Divide)),
    ("!", Token::Not),
    ("(", Token::Sign('(')),
    (")", Token::Sign(')')),
    ("[", Token::Sign('[')),
    ("]", Token::Sign(']')),
    (",", Token::Sign(',')),
];

const WORDS: &[(&str, Token)] = &[
    ("and", Token::Operator(Operator::And)),
    ("or", Token::Operator(Operator::Or)),
    ("not", Token::Not),
    ("is", Token::Operator(Operator::Equal)),
    ("min", Token::Function(Operator::Min)),
    ("max", Token::Function(Operator::Max)),
    ("log", Token::Log),
    (".term", Token::TermField),
    ("true", Token::Constant(Value::Bool(true))),
    ("false", Token::Constant(Value::Bool(false))),
    ("none", Token::Constant(Value::None)),
    ("nil", Token::Constant(Value::None)),
    ("null", Token::Constant(Value::None)),
    ("RequestVote", Token::Constant(Value::Rpc(Rpc::RequestVote))),
    ("AppendEntries", Token::Constant(Value::Rpc(Rpc::AppendEntries))),
    ("Reply", Token::Constant(Value::Rpc(Rpc::Reply))),
];

/// What programs write before a field of the message or of the node.
const RECEIVERS: &[&str] = &["args.", "rf.", "self."];

/// Words and signs that are too far from what they mean for a spelling check.
const MISTAKES: &[(&str, &str)] = &[
    ("=", "=="),
    ("=>", ">="),
    ("=<", "<="),
    ("&", "and"),
    ("|", "or"),
    ("len", "myLastLogIndex"),
    ("majority", "nodes / 2 + 1"),
    ("quorum", "nodes / 2 + 1"),
    ("peers", "nodes"),
    ("matchIndex", "copies"),
];

pub(super) type Spanned = (Token, Range<usize>);

/// Returns the tokens, of which the last is `End`.
pub(super) fn split(rule: RuleName, text: &str) -> Result<Vec<Spanned>, (Problem, Range<usize>)> {
    let (mut tokens, mut rest) = (Vec::new(), text.trim_start());
    while !rest.is_empty() {
        let start = text.len() - rest.len();
        let (token, length) = first_token(rule, rest);
        let span = start..start + length;
        tokens.push((token.map_err(|problem| (problem, span.clone()))?, span));
        rest = rest.get(length..).unwrap_or_default().trim_start();
    }
    tokens.push((Token::End, text.len()..text.len()));
    Ok(tokens)
}

/// Returns the token at the start of `text` and its length, which is never 0.
fn first_token(rule: RuleName, text: &str) -> (Result<Token, Problem>, usize) {
    if let Some((sign, token)) = SIGNS.iter().find(|(sign, _)| text.starts_with(sign)) {
        return (Ok(*token), sign.len());
    }
    if let Some((sign, _)) = MISTAKES[1..3].iter().find(|(sign, _)| text.starts_with(sign)) {
        return (Err(Problem::Unknown(suggestion(rule, sign))), sign.len());
    }
    let is_in_word = |ch: char| ch.is_alphanumeric() || ch == '_' || ch == '.';
    let first = text.chars().next().map_or(1, char::len_utf8);
    let length = text.find(|ch| !is_in_word(ch)).unwrap_or(text.len()).max(first);
    let word = text.get(..length).unwrap_or_default();
    if word.bytes().all(|byte| byte.is_ascii_digit()) {
        let number = word.parse().map_err(|_| Problem::NumberTooLarge);
        return (
            number.map(|number| Token::Constant(Value::Number(number))),
            length,
        );
    }
    let token = known_words(rule).find(|(known, _)| folded(known).eq(folded(bare(word))));
    let token = token.map(|(_, token)| token);
    (
        token.ok_or_else(|| Problem::Unknown(suggestion(rule, word))),
        length,
    )
}

/// For a word of the language other than a name, returns how we spell it. Operators stay as they are.
pub(super) fn our_spelling(word: &str) -> Option<&str> {
    let (_, token) = WORDS.iter().find(|(known, _)| folded(known).eq(folded(word)))?;
    Some(token.spelling().unwrap_or(word))
}

/// Returns the text with our spelling of each word that [`split`] finds in it.
pub(super) fn respelled(rule: RuleName, text: &str) -> Option<String> {
    let (mut ours, mut done) = (String::new(), 0);
    for (token, span) in split(rule, text).ok()? {
        if let Some(spelling) = token.spelling() {
            ours += text.get(done..span.start)?;
            ours += spelling;
            done = span.end;
        }
    }
    Some(ours + text.get(done..)?)
}

impl Token {
    /// `None` for numbers, signs and operators.
    fn spelling(self) -> Option<&'static str> {
        if let Self::Name(name) = self {
            return Some(name.text());
        }
        let (word, _) = WORDS.iter().find(|(_, token)| *token == self)?;
        (!matches!(self, Self::Operator(_) | Self::Not)).then_some(word)
    }
}

fn known_words(rule: RuleName) -> impl Iterator<Item = (&'static str, Token)> {
    let names = rule.names().map(|name| (name.text(), Token::Name(name)));
    names.chain(WORDS.iter().copied())
}

fn bare(word: &str) -> &str {
    let mut without = RECEIVERS
        .iter()
        .filter_map(|receiver| word.strip_prefix(receiver));
    without.next().unwrap_or(word)
}

/// `last_log_term` and `LastLogTerm` are the same name.
pub(super) fn folded(word: &str) -> impl Iterator<Item = char> {
    word.chars()
        .filter(|ch| *ch != '_')
        .map(|ch| ch.to_ascii_lowercase())
}

pub(super) fn suggestion(rule: RuleName, word: &str) -> Option<&'static str> {
    let typed: String = folded(bare(word)).collect();
    let is_typed = |known: &str| folded(known).eq(typed.chars());
    if let Some((_, meant)) = MISTAKES.iter().find(|(mistake, _)| is_typed(mistake)) {
        return Some(*meant).filter(|meant| *meant != "copies" || rule == RuleName::Commit);
    }
    // The name of another rule is no typing error, but `lastLogTerm` may stand for `myLastLogTerm`.
    let is_foreign = Name::ALL.iter().any(|name| is_typed(name.text()));
    let limit = if is_foreign { 2 } else { typed.len() / 3 };
    let distances = known_words(rule).map(|(known, _)| (distance(known, &typed), known));
    let closest = distances.min_by_key(|(distance, _)| *distance);
    let is_close = |(distance, _): &(usize, &str)| *distance <= limit && *distance < typed.len() / 2;
    closest.filter(is_close).map(|(_, known)| known)
}

/// The Levenshtein distance between a known word and a folded one.
fn distance(known: &str, typed: &str) -> usize {
    let mut row: Vec<usize> = (0..=typed.chars().count()).collect();
    for (done, ours) in folded(known).enumerate() {
        let (mut diagonal, mut left) = (done, done + 1);
        for (cell, theirs) in row.iter_mut().skip(1).zip(typed.chars()) {
            left = (diagonal + usize::from(ours != theirs))
                .min(*cell + 1)
                .min(left + 1);
            diagonal = core::mem::replace(cell, left);
        }
    }
    row.last().copied().unwrap_or_default()
}
