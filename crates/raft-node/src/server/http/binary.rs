//! Keys and values that are not UTF-8, in JSON and in addresses.

use percent_encoding::percent_decode_str;
use std::borrow::Cow;
use std::fmt::Write;

/// A string that begins with this stands for the bytes whose hexadecimal digits follow.
pub(super) const MARK: &str = "\u{fffd}hex:";

/// Returns the bytes as text, unless they need the mark.
pub(super) fn as_text(bytes: &[u8]) -> Option<&str> {
    str::from_utf8(bytes).ok().filter(|text| !text.starts_with(MARK))
}

pub(super) fn push_hex(bytes: &[u8], out: &mut String) {
    for byte in bytes {
        let _ = write!(out, "{byte:02x}");
    }
}

pub(super) fn to_text(bytes: &[u8]) -> Cow<'_, str> {
    as_text(bytes).map_or_else(
        || {
            let mut text = MARK.to_owned();
            push_hex(bytes, &mut text);
            text.into()
        },
        Cow::from,
    )
}

/// Decodes a part of an address: any bytes, or what [`to_text`] has returned.
pub(super) fn from_address(part: &str) -> Vec<u8> {
    let bytes: Vec<u8> = percent_decode_str(part).collect();
    let digit = |byte: &u8| u8::try_from(char::from(*byte).to_digit(16)?).ok();
    let byte = |pair: &[u8]| Some(digit(pair.first()?)? << 4 | digit(pair.get(1)?)?);
    let marked = (bytes.strip_prefix(MARK.as_bytes())).and_then(|hex| hex.chunks(2).map(byte).collect());
    marked.unwrap_or(bytes)
}

#[test]
fn any_bytes_come_back_from_their_text() {
    let marked = to_text(b"\xac\xed").into_owned();
    assert_eq!(marked, "\u{fffd}hex:aced");
    for bytes in [
        &b""[..],
        "日本".as_bytes(),
        b"\xff\0",
        marked.as_bytes(),
        MARK.as_bytes(),
    ] {
        assert_eq!(from_address(&to_text(bytes)), bytes);
    }
    assert_eq!(from_address("a%AC"), b"a\xac");
}
