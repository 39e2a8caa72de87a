//! Inputs for the property tests of parsers.

use fastrand::Rng;

/// Numbers at the ends of their types, as digits and as bytes, and what breaks a text.
const FOREIGN: [&[u8]; 12] = [
    b"0",
    b"-1",
    b"4294967296",
    b"18446744073709551615",
    b"99999999999999999999",
    b"\0",
    b"\xff\xff\xff\xff",
    b"\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01",
    b"\n",
    b" ",
    "\u{e4}".as_bytes(),
    "\u{1f451}".as_bytes(),
];

/// Returns up to `length_max` random bytes.
pub fn bytes(rng: &mut Rng, length_max: usize) -> Vec<u8> {
    (0..rng.usize(..=length_max)).map(|_| rng.u8(..)).collect()
}

/// Returns valid input with one to three places changed, removed or repeated, or without its end.
pub fn damaged(rng: &mut Rng, valid: &[u8]) -> Vec<u8> {
    let mut bytes = valid.to_vec();
    for _ in 0..rng.usize(1..=3) {
        let [place, source] = [(); 2].map(|()| {
            let start = rng.usize(..=bytes.len());
            start..bytes.len().min(start + rng.usize(..=6))
        });
        let new = match rng.u8(..8) {
            0 => Vec::new(),
            1 => self::bytes(rng, 2),
            2 | 3 => bytes[source].to_vec(),
            4 | 5 => FOREIGN[rng.usize(..FOREIGN.len())].to_vec(),
            6 => bytes[place.clone()]
                .iter()
                .map(|byte| byte ^ 1 << rng.u8(..8))
                .collect(),
            _ => {
                bytes.truncate(place.start);
                continue;
            }
        };
        bytes.splice(place, new);
    }
    bytes
}

/// Like [`damaged`], for a parser that takes text.
pub fn damaged_text(rng: &mut Rng, valid: &str) -> String {
    String::from_utf8_lossy(&damaged(rng, valid.as_bytes())).into_owned()
}
