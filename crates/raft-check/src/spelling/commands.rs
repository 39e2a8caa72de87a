//! Finds the clients' writes in a command of any shape.

use crate::json::number;
use crate::message::WRITE_VALUES;
use base64ct::{Base64Unpadded, Base64UrlUnpadded, Encoding};
use serde_json::Value;
use std::collections::BTreeSet;

/// This many hex digits in a row are encoded bytes, a hash or a UUID.
const HEX_DIGITS_MIN: usize = 16;

/// Returns the values that are written. Text counts only if no number does: a timestamp may look like a value.
pub(crate) fn writes_in(command: &Value) -> BTreeSet<i64> {
    let (mut in_numbers, mut in_text, mut left) = (BTreeSet::new(), BTreeSet::new(), vec![command]);
    while let Some(part) = left.pop() {
        match part {
            Value::String(text) => in_text.extend(writes_in_text(text)),
            Value::Array(items) => {
                let bytes = items.iter().map(|item| u8::try_from(item.as_u64()?).ok());
                match bytes.collect::<Option<Vec<_>>>() {
                    Some(bytes) => in_text.extend(writes_in_bytes(&bytes)),
                    None => left.extend(items),
                }
            }
            Value::Object(members) => left.extend(members.values()),
            _ => in_numbers.extend(number(part).filter(|number| WRITE_VALUES.contains(number))),
        }
    }
    if in_numbers.is_empty() {
        in_text
    } else {
        in_numbers
    }
}

fn writes_in_text(text: &str) -> Vec<i64> {
    // Too short to encode five digits.
    if text.len() < 7 {
        return writes_in_bytes(text.as_bytes());
    }
    let decoded = [from_hex(text), from_base64(text)].into_iter().flatten();
    let found: Vec<_> = decoded.flat_map(|bytes| writes_in_bytes(&bytes)).collect();
    if found.is_empty() {
        writes_in_bytes(text.as_bytes())
    } else {
        found
    }
}

fn writes_in_bytes(bytes: &[u8]) -> Vec<i64> {
    let words = bytes.split(|byte| !byte.is_ascii_hexdigit() && *byte != b'-');
    words
        .filter(|word| word.len() < HEX_DIGITS_MIN || !word.iter().any(u8::is_ascii_alphabetic))
        .flat_map(|word| word.split(|byte| !byte.is_ascii_digit()))
        .filter(|digits| digits.len() == 5)
        .filter_map(|digits| str::from_utf8(digits).ok()?.parse().ok())
        .filter(|number| WRITE_VALUES.contains(number))
        .collect()
}

fn from_hex(text: &str) -> Option<Vec<u8>> {
    let byte = |at| u8::from_str_radix(text.get(at..at + 2)?, 16).ok();
    (0..text.len()).step_by(2).map(byte).collect()
}

fn from_base64(text: &str) -> Option<Vec<u8>> {
    // Ruby breaks the lines.
    let text = text.replace(['=', '\r', '\n'], "");
    Base64Unpadded::decode_vec(&text)
        .or_else(|_| Base64UrlUnpadded::decode_vec(&text))
        .ok()
}
