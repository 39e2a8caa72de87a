//! A key of the store, which needs no allocation if it is short.

use std::cmp::Ordering;
use std::fmt;
use std::ops::Deref;
use triomphe::ThinArc;

/// What fits into 16 bytes, next to the variant and the length.
const INLINE_BYTES_MAX: u8 = 14;

/// The bytes of a key, followed by zeros.
type PaddedBytes = [u8; INLINE_BYTES_MAX as usize];

/// Keys are ordered like their bytes.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Key(Repr);

#[derive(Clone, PartialEq, Eq)]
enum Repr {
    /// The length and the bytes.
    Inline(u8, PaddedBytes),
    Shared(ThinArc<(), u8>),
}

const _: () = assert!(size_of::<Key>() == 16);

impl From<&[u8]> for Key {
    fn from(bytes: &[u8]) -> Self {
        let Ok(length @ ..=INLINE_BYTES_MAX) = u8::try_from(bytes.len()) else {
            return Self(Repr::Shared(ThinArc::from_header_and_slice((), bytes)));
        };
        let mut padded = [0; _];
        padded[..bytes.len()].copy_from_slice(bytes);
        Self(Repr::Inline(length, padded))
    }
}

impl Deref for Key {
    type Target = [u8];

    #[inline]
    fn deref(&self) -> &[u8] {
        match &self.0 {
            Repr::Inline(length, padded) => &padded[..usize::from(*length)],
            Repr::Shared(shared) => &shared.slice,
        }
    }
}

impl Ord for Key {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        match (&self.0, &other.0) {
            (Repr::Inline(length, padded), Repr::Inline(other_length, other_padded)) => {
                (number(padded), length).cmp(&(number(other_padded), other_length))
            }
            _ => compare_bytes(self, other),
        }
    }
}

/// Returns a number that is ordered like the bytes. Comparing it is faster than `memcmp`.
#[inline]
fn number(padded: &PaddedBytes) -> u128 {
    let word = |bytes: Option<&[u8; 8]>| u128::from(bytes.copied().map_or(0, u64::from_be_bytes));
    // The two words overlap, which does not change the order.
    word(padded.first_chunk()) << 64 | word(padded.last_chunk())
}

/// Not inlined, so that the comparison of inline keys is small enough to be.
#[inline(never)]
fn compare_bytes(key: &Key, other: &Key) -> Ordering {
    (**key).cmp(other)
}

impl PartialOrd for Key {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl fmt::Debug for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\"", self.escape_ascii())
    }
}

#[test]
fn keys_compare_like_their_bytes_whether_inline_or_not() {
    // Zeros look like padding, and small bytes like a length.
    let mut all = vec![Vec::new()];
    for length in 0..18 {
        for (fill, last) in [(0, 0), (0, 1), (0, 255), (7, 0), (7, 7), (255, 0), (255, 255)] {
            all.push([vec![fill; length], vec![last]].concat());
        }
    }
    for a in &all {
        assert_eq!(*Key::from(&a[..]), a[..]);
        for b in &all {
            let keys = (Key::from(&a[..]), Key::from(&b[..]));
            assert_eq!(
                (keys.0.cmp(&keys.1), keys.0 == keys.1),
                (a.cmp(b), a == b),
                "{keys:?}"
            );
        }
    }
}
