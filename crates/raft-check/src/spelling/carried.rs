//! Repeats the client's request that some leaders send along with their entries.

use crate::json::{self, is_within, name, parts};
use crate::message::Request;
use crate::spelling::commands::writes_in;
use crate::spelling::entries;
use crate::spelling::reader::Pointers;
use serde_json::Value;
use std::collections::BTreeMap;

pub(super) struct CarriedRequest {
    pub(super) pointer: String,
    /// What the leader had there when it first sent each write, or no write.
    by_write: BTreeMap<Option<i64>, Option<Value>>,
}

impl CarriedRequest {
    /// Looks for the outermost object that has a client's key, and no field of Figure 2.
    pub(super) fn find(bodies: &[&Value], known: &Pointers) -> Option<Self> {
        let is_request = |(pointer, value): &json::Part<'_>| {
            value.is_object()
                && !known.all().iter().any(|known| is_within(known, pointer))
                && parts(value).iter().any(|(inner, _)| name(inner, 1) == "key")
        };
        let (pointer, _) = bodies.iter().flat_map(|body| parts(body)).find(is_request)?;
        let mut by_write = BTreeMap::new();
        for body in bodies {
            let items =
                (known.entries.iter().filter_map(|entries| body.pointer(entries))).flat_map(entries::split);
            for write in items.map(|item| writes_in(&item).pop_last()).chain([None]) {
                by_write
                    .entry(write)
                    .or_insert_with(|| body.pointer(&pointer).cloned());
            }
        }
        Some(Self { pointer, by_write })
    }

    pub(super) fn fill_into(&self, body: &mut Value, request: &Request) {
        let write = request.entries.last().and_then(|entry| entry.value);
        match self.by_write.get(&write) {
            Some(Some(carried)) => json::set(body, &self.pointer, carried.clone()),
            _ => json::remove(body, &self.pointer),
        }
    }
}
