//! Joins the chunks of a snapshot (Figure 13), so that an exam can send it in one request.

use crate::json::{self, name, number, parts};
use crate::message::length;
use crate::spelling::template::SenderFacts;
use base64ct::{Base64, Encoding};
use serde_json::Value;
use std::collections::BTreeMap;

type Sample = (Value, SenderFacts);

/// Returns a request for each snapshot that was seen whole. If there is none, returns the samples as they are.
pub(super) fn join(samples: Vec<Sample>) -> Vec<Sample> {
    let find = |is: &dyn Fn(&str, &Value) -> bool| {
        let mut all = samples.iter().flat_map(|(body, _)| parts(body));
        all.find(|(pointer, value)| is(&name(pointer, 1), value))
            .map(|(pointer, _)| pointer)
    };
    let has = |name: &str, words: &[&str]| words.iter().any(|word| name.contains(word));
    let (Some(offset), Some(done), Some(data)) = (
        find(&|name, value| name.ends_with("offset") && value.is_number()),
        find(&|name, value| has(name, &["done", "last", "final"]) && value.is_boolean()),
        find(&|name, value| {
            has(name, &["data", "chunk", "snapshot"]) && (value.is_string() || value.is_array())
        }),
    ) else {
        return samples;
    };
    // By sender, receiver, term and index: the data so far, and the offset of its last chunk.
    let (mut partial, mut whole) = (BTreeMap::<_, (Value, i64)>::new(), Vec::new());
    for (body, facts) in &samples {
        let key = (facts.from, facts.to, facts.numbers.clone());
        let at = body.pointer(&offset).and_then(number).unwrap_or(0);
        let chunk = body.pointer(&data).unwrap_or(&Value::Null);
        let joined = match partial.get(&key) {
            _ if at == 0 => Some(chunk.clone()),
            Some((start, last)) if at > *last => append(start, chunk, at),
            _ => None,
        };
        let Some(joined) = joined else { continue };
        if body.pointer(&done) == Some(&Value::Bool(true)) {
            let mut body = body.clone();
            json::set(&mut body, &offset, 0.into());
            json::set(&mut body, &data, joined);
            whole.push((body, facts.clone()));
        } else {
            partial.insert(key, (joined, at));
        }
    }
    if whole.is_empty() { samples } else { whole }
}

/// Returns `None` unless `start` has as many items, characters, or bytes in hex or base64 as `offset` says.
fn append(start: &Value, chunk: &Value, offset: i64) -> Option<Value> {
    if let Some(items) = start.as_array() {
        let rest = chunk.as_array().map_or(&[][..], Vec::as_slice);
        return (length(items) == offset).then(|| [items, rest].concat().into());
    }
    let (start, chunk) = (start.as_str()?, chunk.as_str().unwrap_or_default());
    if [offset, 2 * offset].contains(&length(start.as_bytes())) && !start.ends_with('=') {
        return Some([start, chunk].concat().into());
    }
    let (start, chunk) = (Base64::decode_vec(start).ok()?, Base64::decode_vec(chunk).ok()?);
    (length(&start) == offset).then(|| Base64::encode_string(&[start, chunk].concat()).into())
}

#[cfg(test)]
mod tests {
    use super::append;
    use serde_json::json;

    #[test]
    fn chunks_are_joined_in_each_encoding_if_none_is_missing() {
        for (start, chunk, whole) in [
            (json!("ab"), json!("c"), json!("abc")),
            (json!([97, 98]), json!([99]), json!([97, 98, 99])),
            (json!("6162"), json!("63"), json!("616263")),
            (json!("YWI="), json!("Yw=="), json!("YWJj")),
        ] {
            assert_eq!(append(&start, &chunk, 2), Some(whole));
            assert_eq!(append(&start, &chunk, 5), None);
        }
    }
}
