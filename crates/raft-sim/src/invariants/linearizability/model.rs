//! Model of a single key, written independently of the state machine that it checks.

use crate::kv::{Answer, ClientRequest, Command};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Op {
    Set(i64),
    Add(i64),
    Delete,
    Cas { old: i64, new: i64 },
    Get,
}

/// Answer to an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OpResult {
    Value(i64),
    Missing,
    Deleted(bool),
    Overflow(i64),
    Unequal(i64),
    /// An answer that no operation on this key can have.
    Invalid,
}

impl Op {
    pub(super) fn of(ask: &ClientRequest) -> Option<(&str, Self)> {
        Some(match ask {
            ClientRequest::Command(Command::Set { key, value }) => (key, Self::Set(*value)),
            ClientRequest::Command(Command::Add { key, amount }) => (key, Self::Add(*amount)),
            ClientRequest::Command(Command::Delete { key }) => (key, Self::Delete),
            ClientRequest::Command(Command::Cas { key, old, new }) => {
                let (old, new) = (*old, *new);
                (key, Self::Cas { old, new })
            }
            ClientRequest::Get { key } => (key, Self::Get),
            ClientRequest::Register => return None,
        })
    }

    /// Returns the new value of the key and the expected answer.
    pub(super) fn apply(self, value: Option<i64>) -> (Option<i64>, OpResult) {
        match (self, value) {
            (Self::Set(new), _) => (Some(new), OpResult::Value(new)),
            (Self::Add(amount), _) => {
                let before = value.unwrap_or(0);
                match before.checked_add(amount) {
                    Some(sum) => (Some(sum), OpResult::Value(sum)),
                    None => (value, OpResult::Overflow(before)),
                }
            }
            (Self::Delete, _) => (None, OpResult::Deleted(value.is_some())),
            (Self::Cas { old, new }, Some(before)) if before == old => (Some(new), OpResult::Value(new)),
            (Self::Cas { .. }, Some(before)) => (value, OpResult::Unequal(before)),
            (Self::Get, Some(before)) => (value, OpResult::Value(before)),
            (Self::Cas { .. } | Self::Get, None) => (value, OpResult::Missing),
        }
    }
}

impl OpResult {
    pub(super) fn of(answer: &Answer, key: &str) -> Self {
        if answer.key() != Some(key) {
            return Self::Invalid;
        }
        match answer {
            Answer::Value { value, .. } => Self::Value(*value),
            Answer::Missing { .. } => Self::Missing,
            Answer::Deleted { existed, .. } => Self::Deleted(*existed),
            Answer::Overflow { value, .. } => Self::Overflow(*value),
            Answer::Unequal { value, .. } => Self::Unequal(*value),
            Answer::Ignored => Self::Invalid,
        }
    }
}
