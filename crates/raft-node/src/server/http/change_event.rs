//! Encodes the changes of an entry as a server-sent event, chunk by chunk.

use crate::server::feed::Entry;
use crate::server::http::binary;
use std::sync::{Arc, Weak};

/// A chunk ends once it has this size.
const CHUNK_BYTES: usize = 8 << 10;
/// Keys and values are escaped in parts of this size.
const ESCAPE_PART_BYTES: usize = 2 << 10;

/// The chunks of one event. There are none if no key has the prefix.
///
/// It neither copies the entry nor keeps it alive, so a slow client costs one chunk however large the values
/// are. If the feed drops the entry meanwhile, the last item is an error.
pub(super) struct ChangeEvent<'a> {
    entry: Weak<Entry>,
    prefix: &'a [u8],
    /// The position of the current change in the entry. `None` when the event is complete.
    change: Option<usize>,
    field: Field,
    /// The number of bytes of the field that are encoded.
    offset: usize,
    is_binary: bool,
    has_begun: bool,
}

enum Field {
    Key,
    Value,
}

impl<'a> ChangeEvent<'a> {
    #[allow(
        clippy::needless_pass_by_value,
        reason = "the caller must not keep the entry alive"
    )]
    pub(super) fn new(entry: Arc<Entry>, prefix: &'a [u8]) -> Self {
        Self {
            change: next_match(&entry, 0, prefix),
            entry: Arc::downgrade(&entry),
            prefix,
            field: Field::Key,
            offset: 0,
            is_binary: false,
            has_begun: false,
        }
    }

    /// Encodes the next part of the change at `position`.
    fn advance(&mut self, entry: &Entry, position: usize, out: &mut String) {
        let change = &entry.changes[position];
        let (bytes, opening) = match (&self.field, &change.value) {
            (Field::Key, _) => (&change.key, r#"{"key":""#),
            (Field::Value, Some(value)) => (value, r#","value":""#),
            (Field::Value, None) => {
                out.push_str(r#","value":null"#);
                return self.end_change(entry, position, out);
            }
        };
        if self.offset == 0 {
            self.is_binary = binary::as_text(bytes).is_none();
            out.push_str(opening);
            out.push_str(if self.is_binary { binary::MARK } else { "" });
        }
        let rest = &bytes[self.offset..];
        self.offset += if self.is_binary {
            let part = &rest[..rest.len().min(ESCAPE_PART_BYTES)];
            binary::push_hex(part, out);
            part.len()
        } else {
            escape_part(rest, out)
        };
        if self.offset == bytes.len() {
            out.push('"');
            self.offset = 0;
            match self.field {
                Field::Key => self.field = Field::Value,
                Field::Value => self.end_change(entry, position, out),
            }
        }
    }

    fn end_change(&mut self, entry: &Entry, position: usize, out: &mut String) {
        (self.change, self.field) = (next_match(entry, position + 1, self.prefix), Field::Key);
        out.push_str(if self.change.is_some() { "}," } else { "}]\n\n" });
    }
}

impl Iterator for ChangeEvent<'_> {
    type Item = Result<String, &'static str>;

    fn next(&mut self) -> Option<Self::Item> {
        self.change?;
        let Some(entry) = self.entry.upgrade() else {
            self.change = None;
            return Some(Err("the client reads its watch too slowly"));
        };
        let mut out = String::new();
        if !std::mem::replace(&mut self.has_begun, true) {
            out = format!("event: change\nid: {}\ndata: [", entry.index);
        }
        while let Some(position) = self.change.filter(|_| out.len() < CHUNK_BYTES) {
            self.advance(&entry, position, &mut out);
        }
        Some(Ok(out))
    }
}

fn next_match(entry: &Entry, from: usize, prefix: &[u8]) -> Option<usize> {
    (from..entry.changes.len()).find(|position| entry.changes[*position].key.starts_with(prefix))
}

/// Appends the start of `bytes`, which are UTF-8, as the inside of a JSON string. Returns the number of bytes that it took.
fn escape_part(bytes: &[u8], out: &mut String) -> usize {
    let end = bytes.len().min(ESCAPE_PART_BYTES);
    // Do not split a character. It has up to three continuation bytes.
    let is_boundary = |at: &usize| bytes.get(*at).is_none_or(|byte| byte & 0xc0 != 0x80);
    let end = (end.saturating_sub(3)..=end)
        .rev()
        .find(is_boundary)
        .unwrap_or(end);
    let quoted = serde_json::Value::from(String::from_utf8_lossy(&bytes[..end])).to_string();
    out.push_str(&quoted[1..quoted.len() - 1]);
    end
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kv::Change;
    use serde_json::json;

    fn entry(changes: &[(&[u8], Option<&[u8]>)]) -> Arc<Entry> {
        let changes = changes.iter().map(|(key, value)| Change {
            index: 7,
            key: (*key).into(),
            value: value.map(Into::into),
        });
        Arc::new(Entry {
            index: 7,
            changes: changes.collect(),
        })
    }

    #[test]
    fn large_event_is_sent_in_small_chunks_that_add_up_to_its_json() {
        let (large, not_text) = ("é\"€\n😀".repeat(9_000), [0xf0, 0x9f, 0].repeat(9_000));
        let entry = entry(&[
            (b"a", Some(large.as_bytes())),
            (b"a\xff", Some(&not_text)),
            (b"b", None),
            (b"ab", None),
            (b"ac", Some(b"")),
        ]);
        let chunks: Vec<_> = ChangeEvent::new(entry.clone(), b"a")
            .map(Result::unwrap)
            .collect();
        assert!(
            chunks
                .iter()
                .all(|chunk| chunk.len() < CHUNK_BYTES + 7 * ESCAPE_PART_BYTES)
        );
        let data = json!([
            { "key": "a", "value": large },
            { "key": "\u{fffd}hex:61ff", "value": format!("\u{fffd}hex:{}", "f09f00".repeat(9_000)) },
            { "key": "ab", "value": null },
            { "key": "ac", "value": "" },
        ]);
        assert!(chunks.concat() == format!("event: change\nid: 7\ndata: {data}\n\n"));
        assert_eq!(ChangeEvent::new(entry, b"c").count(), 0);
    }

    #[test]
    fn slow_watch_does_not_keep_a_dropped_entry_in_memory() {
        let entry = entry(&[(b"a", Some(&vec![b'x'; 1 << 20]))]);
        let mut event = ChangeEvent::new(entry.clone(), b"");
        assert!(event.next().unwrap().is_ok());
        drop(entry);
        assert!(event.next().unwrap().is_err());
        assert_eq!(event.next(), None);
    }
}
