//! Reads and writes the entries of an append: a list of objects, or an object with a list for each of their fields.

use crate::json::{number, parts};
use crate::message::Entry;
use crate::spelling::commands::writes_in;
use crate::spelling::names::Field;
use crate::spelling::reader::Reader;
use serde_json::{Map, Value};
use std::collections::BTreeSet;

pub(super) fn is_columns(value: &Value) -> bool {
    let is_list = |column: &Value| column.is_array() || column.is_null();
    value
        .as_object()
        .is_some_and(|columns| !columns.is_empty() && columns.values().all(is_list))
}

pub(super) fn split(entries: &Value) -> Vec<Value> {
    let Some(columns) = entries.as_object() else {
        return entries.as_array().cloned().unwrap_or_default();
    };
    let count = columns.values().filter_map(Value::as_array).map(Vec::len).max();
    let row = |row: usize| {
        columns
            .iter()
            .map(|(key, column)| (key.clone(), column[row].clone()))
            .collect()
    };
    (0..count.unwrap_or(0)).map(|at| Value::Object(row(at))).collect()
}

/// Returns the entries of an append as the program wrote them.
pub(super) fn of(body: &Value, reader: &Reader) -> Vec<Value> {
    let parts = parts(body);
    let found = reader.mapping.find(&parts, Field::Entries);
    found.map(|(_, entries)| split(entries)).unwrap_or_default()
}

/// Puts entries together in the layout of `sample`.
pub(super) fn join(entries: Vec<Value>, sample: &Value) -> Value {
    let Some(columns) = sample.as_object() else {
        return entries.into();
    };
    let column = |key: &String| {
        (
            key.clone(),
            entries.iter().map(|entry| entry[key].clone()).collect(),
        )
    };
    columns.keys().map(column).collect::<Map<_, _>>().into()
}

/// Returns the pointer to an entry's term. Until its position in a list is known, the first number stands in for it.
pub(super) fn term_pointer(entry: &Value, reader: &Reader) -> Option<String> {
    let Some(list) = entry.as_array() else {
        return Some(reader.mapping.find(&parts(entry), Field::EntryTerm)?.0.clone());
    };
    let position = match reader.term_position {
        Some(position @ ..0) => list.len().checked_add_signed(position)?,
        Some(position) => position.unsigned_abs(),
        None => list.iter().position(|part| number(part).is_some())?,
    };
    Some(format!("/{position}"))
}

/// Gives the items of a list their positions as keys, so that they have the same pointers in an object.
pub(super) fn as_object(entry: &Value) -> Value {
    let member = |(position, item): (usize, &Value)| (position.to_string(), item.clone());
    (entry.as_array()).map_or_else(
        || entry.clone(),
        |list| list.iter().enumerate().map(member).collect(),
    )
}

/// Also returns the values of its earlier writes, if it has several. `None` if the entry has no term.
pub(super) fn read(entry: &Value, reader: &Reader) -> Option<(Entry, BTreeSet<i64>)> {
    let term = number(entry.pointer(&term_pointer(entry, reader)?)?)?;
    let mut values = writes_in(entry);
    let value = values.pop_last();
    Some((Entry { term, value }, values))
}
