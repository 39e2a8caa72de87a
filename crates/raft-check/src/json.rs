//! Finds and changes the parts of a JSON value whose layout is unknown.

use serde_json::Value;

const JSON_DEPTH_MAX: usize = 4;
const JSON_PARTS_MAX: usize = 200;
/// Larger numbers are cut off, so that arithmetic on them cannot overflow.
const JSON_NUMBER_MAX: i64 = 1 << 48;

/// A part of a value, with its JSON pointer.
pub(crate) type Part<'a> = (String, &'a Value);

/// Returns the members of an object and of the objects in it, outermost first. Arrays are not entered.
pub(crate) fn parts(value: &Value) -> Vec<Part<'_>> {
    let (mut all, mut next) = (vec![(String::new(), value)], 0);
    while let Some((pointer, value)) = all.get(next).cloned() {
        next += 1;
        if pointer.matches('/').count() < JSON_DEPTH_MAX {
            let members = value.as_object().into_iter().flatten();
            let joined = |key: &str| match key.bytes().find(|byte| matches!(byte, b'~' | b'/')) {
                Some(_) => format!("{pointer}/{}", key.replace('~', "~0").replace('/', "~1")),
                None => [&pointer, "/", key].concat(),
            };
            let members = members.map(|(key, value)| (joined(key), value));
            all.extend(members.take(JSON_PARTS_MAX.saturating_sub(all.len())));
        }
    }
    all.remove(0);
    all
}

/// Returns the last `count` keys of a pointer in lower case, without anything but letters and digits.
pub(crate) fn name(pointer: &str, count: usize) -> String {
    let start = pointer
        .rmatch_indices('/')
        .nth(count - 1)
        .map_or(0, |(start, _)| start);
    let chars = pointer[start..]
        .chars()
        .filter(|character| character.is_alphanumeric());
    let mut name = String::with_capacity(pointer.len() - start);
    name.extend(chars);
    name.make_ascii_lowercase();
    name
}

pub(crate) fn number(value: &Value) -> Option<i64> {
    // Go and JavaScript programs may write unsigned -1.
    let number = value.as_i64().or_else(|| value.as_u64().map(u64::cast_signed))?;
    Some(number.clamp(-JSON_NUMBER_MAX, JSON_NUMBER_MAX))
}

/// Replaces a part. Adds it if only its last key is missing.
pub(crate) fn set(value: &mut Value, pointer: &str, new: Value) {
    if let Some(part) = value.pointer_mut(pointer) {
        *part = new;
    } else if let Some((parent, key)) = pointer.rsplit_once('/')
        && let Some(parent) = value.pointer_mut(parent).and_then(Value::as_object_mut)
    {
        parent.insert(key.replace("~1", "/").replace("~0", "~"), new);
    }
}

pub(crate) fn remove(value: &mut Value, pointer: &str) {
    if let Some((parent, key)) = pointer.rsplit_once('/')
        && let Some(parent) = value.pointer_mut(parent).and_then(Value::as_object_mut)
    {
        parent.remove(&key.replace("~1", "/").replace("~0", "~"));
    }
}

/// Makes a program's output safe for a terminal, and cuts it off after `max_chars` characters.
pub(crate) fn printable(text: &str, max_chars: usize) -> String {
    let is_unsafe = |character: char| {
        character.is_control() || matches!(character, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    let mut shown = String::new();
    for character in text.chars().take(max_chars) {
        match character {
            '\t' => shown.push_str("  "),
            _ if is_unsafe(character) => shown.extend(character.escape_default()),
            _ => shown.push(character),
        }
    }
    if text.chars().nth(max_chars).is_some() {
        shown.push('…');
    }
    shown
}

/// Returns whether a pointer is `outer`, or leads into it.
pub(crate) fn is_within(pointer: &str, outer: &str) -> bool {
    (pointer.strip_prefix(outer)).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}
