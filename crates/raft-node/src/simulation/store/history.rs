//! Checks that the clients' history is linearizable.
//!
//! Every write appends a unique token to a key, and its reply gives the token's position. So each reply reveals
//! a part of the one order that must explain them all, and no search is needed.

use std::collections::BTreeMap;

pub(super) const KEYS: usize = 3;
pub(super) const TOKEN_BYTES: usize = 6;

#[derive(Default)]
pub(super) struct History {
    lists: [List; KEYS],
    tokens: BTreeMap<String, Token>,
}

#[derive(Default)]
struct List {
    /// The tokens whose position is known.
    known: BTreeMap<usize, String>,
    /// The greatest length that a finished request has seen. No later request may see less.
    length: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Token {
    Sent,
    Refused,
    At(usize),
}

/// A request that has begun.
#[derive(Clone, Copy)]
pub(super) struct Call {
    pub(super) key: usize,
    length: usize,
}

impl History {
    pub(super) fn begin(&self, key: usize) -> Call {
        Call {
            key,
            length: self.lists[key].length,
        }
    }

    pub(super) fn sent(&mut self, token: &str) {
        self.tokens.insert(token.to_owned(), Token::Sent);
    }

    pub(super) fn refused(&mut self, token: &str) -> Result<(), String> {
        match self.tokens.insert(token.to_owned(), Token::Refused) {
            Some(Token::At(_)) => Err(format!("{token} was refused, and has been read")),
            _ => Ok(()),
        }
    }

    /// An append was answered with the new length of the value.
    pub(super) fn appended(&mut self, call: Call, token: &str, bytes: usize) -> Result<(), String> {
        let length = bytes / TOKEN_BYTES;
        if length <= call.length {
            return Err(format!(
                "{token} became item {length} of a key that had {} items",
                call.length
            ));
        }
        self.record_position(call.key, length - 1, token)
    }

    pub(super) fn read(&mut self, call: Call, value: &[u8]) -> Result<(), String> {
        let length = value.len() / TOKEN_BYTES;
        if length < call.length {
            return Err(format!(
                "a read saw {length} items of a key that had {}",
                call.length
            ));
        }
        let mut tokens = value.chunks(TOKEN_BYTES).enumerate();
        tokens.try_for_each(|(position, token)| {
            self.record_position(call.key, position, &String::from_utf8_lossy(token))
        })
    }

    /// Returns a write that a client has seen, which is in `source` and not in `chosen`.
    pub(super) fn lost_write(&self, source: &[Vec<u8>; KEYS], chosen: &[Vec<u8>; KEYS]) -> Option<&str> {
        (0..KEYS).find_map(|key| {
            let lost = self.lists[key].known.iter().find(|(position, token)| {
                let has = |value: &[u8]| value.chunks(TOKEN_BYTES).nth(**position) == Some(token.as_bytes());
                has(&source[key]) && !has(&chosen[key])
            });
            lost.map(|(_, token)| &token[..])
        })
    }

    /// Starts again with the values of a backup.
    pub(super) fn of(values: &[Vec<u8>; KEYS]) -> Result<Self, String> {
        let mut history = Self::default();
        for (key, value) in values.iter().enumerate() {
            for token in value.chunks(TOKEN_BYTES) {
                history.sent(&String::from_utf8_lossy(token));
            }
            history.read(history.begin(key), value)?;
        }
        Ok(history)
    }

    fn record_position(&mut self, key: usize, position: usize, token: &str) -> Result<(), String> {
        let list = &mut self.lists[key];
        list.length = list.length.max(position + 1);
        match (list.known.get(&position), self.tokens.get(token)) {
            (Some(known), _) if known == token => return Ok(()),
            (Some(known), _) => return Err(format!("{token} has replaced {known}")),
            (_, None) => return Err(format!("{token} was never written")),
            (_, Some(Token::Refused)) => return Err(format!("{token} was refused, and has been written")),
            (_, Some(Token::At(_))) => return Err(format!("{token} was written twice")),
            (_, Some(Token::Sent)) => {}
        }
        list.known.insert(position, token.to_owned());
        self.tokens.insert(token.to_owned(), Token::At(position));
        Ok(())
    }
}

#[test]
fn each_kind_of_wrong_history_is_noticed() {
    let history = || {
        let mut history = History::of(&[b"aaaaaa".to_vec(), Vec::new(), Vec::new()]).unwrap();
        ["bbbbbb", "cccccc"].iter().for_each(|token| history.sent(token));
        history.refused("cccccc").unwrap();
        history
    };
    let call = history().begin(0);
    assert_eq!(history().read(call, b"aaaaaabbbbbb"), Ok(()));
    assert_eq!(history().appended(call, "bbbbbb", 12), Ok(()));
    for wrong in ["", "bbbbbb", "aaaaaaaaaaaa", "aaaaaacccccc", "aaaaaadddddd"] {
        assert!(history().read(call, wrong.as_bytes()).is_err(), "{wrong}");
    }
    assert!(history().appended(call, "bbbbbb", 6).is_err());
    assert!(history().refused("aaaaaa").is_err());
}
