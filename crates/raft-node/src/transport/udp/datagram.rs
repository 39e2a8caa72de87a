//! Sealed datagrams: encrypted, authenticated, and protected against replay.
//!
//! Format: the session (8 bytes), the number of the datagram in that session (8 bytes, little-endian), the
//! encrypted content, and its authentication code.

use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, Nonce, UnboundKey};
use std::io;

/// The maximum length of a datagram in bytes. Every network can carry a datagram of this length without
/// splitting it (RFC 9000 §14).
const DATAGRAM_BYTES_MAX: usize = 1_200;
const HEADER_BYTES: usize = 16;
/// The maximum length of the content in bytes, without the header and the authentication code.
pub(super) const CONTENT_BYTES_MAX: usize = DATAGRAM_BYTES_MAX - HEADER_BYTES - 16;

pub(super) type SessionId = [u8; 8];

/// A session and its key. The sender chooses both at random, and sends them to the receiver over TCP.
#[derive(Clone, Copy)]
pub(super) struct Secret {
    pub(super) session: SessionId,
    key: [u8; 32],
}

impl Secret {
    pub(super) const LENGTH: usize = 40;

    pub(super) fn random() -> io::Result<Self> {
        let mut bytes = [0; Self::LENGTH];
        getrandom::fill(&mut bytes).map_err(io::Error::from)?;
        Ok(Self::from_bytes(bytes))
    }

    pub(super) fn from_bytes(bytes: [u8; Self::LENGTH]) -> Self {
        let (mut session, mut key) = ([0; 8], [0; 32]);
        session.copy_from_slice(&bytes[..8]);
        key.copy_from_slice(&bytes[8..]);
        Self { session, key }
    }

    pub(super) fn to_bytes(self) -> Vec<u8> {
        [&self.session[..], &self.key].concat()
    }

    fn key(&self) -> LessSafeKey {
        let key =
            UnboundKey::new(&CHACHA20_POLY1305, &self.key).expect("the key has the length of this method");
        LessSafeKey::new(key)
    }
}

/// No two datagrams of a session have the same number, so no two have the same nonce.
fn nonce(number: u64) -> Nonce {
    let mut nonce = [0; 12];
    nonce[..8].copy_from_slice(&number.to_le_bytes());
    Nonce::assume_unique_for_key(nonce)
}

/// Encrypts the outgoing datagrams of a session.
pub(super) struct Sealer {
    session: SessionId,
    key: LessSafeKey,
    next: u64,
}

impl Sealer {
    pub(super) fn new(secret: &Secret) -> Self {
        Self {
            session: secret.session,
            key: secret.key(),
            next: 1,
        }
    }

    pub(super) fn seal(&mut self, content: &[u8]) -> Vec<u8> {
        let mut datagram = Vec::with_capacity(DATAGRAM_BYTES_MAX);
        datagram.extend(self.session);
        datagram.extend(self.next.to_le_bytes());
        datagram.extend(content);
        let (head, content) = datagram.split_at_mut(HEADER_BYTES);
        let code = self
            .key
            .seal_in_place_separate_tag(nonce(self.next), Aad::from(&*head), content)
            .expect("a datagram is shorter than the limit of this method");
        datagram.extend(code.as_ref());
        self.next += 1;
        datagram
    }
}

/// Decrypts the incoming datagrams of a session, and detects changed and repeated ones.
pub(super) struct Opener {
    key: LessSafeKey,
    highest: u64,
    /// Bit `n` is set if the datagram `highest - n` has arrived.
    arrived: u128,
    /// The number of valid datagrams that have arrived.
    pub(super) count: u64,
}

impl Opener {
    pub(super) fn new(secret: &Secret) -> Self {
        Self {
            key: secret.key(),
            highest: 0,
            arrived: 0,
            count: 0,
        }
    }

    /// Returns the content of a datagram. `None` if the datagram was changed or repeated, or if its number is
    /// 128 or more below the highest one.
    pub(super) fn open<'a>(&mut self, datagram: &'a mut [u8]) -> Option<&'a [u8]> {
        let (head, content) = datagram.split_at_mut_checked(HEADER_BYTES)?;
        let number = u64::from_le_bytes(*head.last_chunk()?);
        let content = self
            .key
            .open_in_place(nonce(number), Aad::from(&*head), content)
            .ok()?;
        self.is_first(number).then_some(content)
    }

    fn is_first(&mut self, number: u64) -> bool {
        if let Some(advance @ 1..) = number.checked_sub(self.highest) {
            let advance = u32::try_from(advance).unwrap_or(u32::MAX);
            self.arrived = self.arrived.checked_shl(advance).unwrap_or(0);
            self.highest = number;
        }
        let behind = u32::try_from(self.highest - number).unwrap_or(u32::MAX);
        let bit = 1_u128.checked_shl(behind).unwrap_or(0);
        let is_first = bit != 0 && self.arrived & bit == 0;
        self.arrived |= bit;
        self.count += u64::from(is_first);
        is_first
    }
}

/// Reads the session id at the start of a datagram.
pub(super) fn session_of(datagram: &[u8]) -> Option<SessionId> {
    datagram.first_chunk().copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pair() -> (Sealer, Opener) {
        let secret = Secret::random().unwrap();
        (Sealer::new(&secret), Opener::new(&secret))
    }

    #[test]
    fn datagrams_are_accepted_once_and_in_any_order() {
        let (mut sealer, mut opener) = pair();
        let mut sent: Vec<_> = (0..200_u8).map(|number| sealer.seal(&[number])).collect();
        let mut open = |number: usize| opener.open(&mut sent[number].clone()).map(<[u8]>::to_vec);
        for (number, arrives) in [
            (1, true),
            (0, true),
            (1, false),
            (150, true),
            (100, true),
            (100, false),
            (0, false),
            (2, false),
        ] {
            let expected = arrives.then(|| vec![u8::try_from(number).unwrap()]);
            assert_eq!(open(number), expected, "datagram {number}");
        }
        sent.clear();
        assert_eq!(opener.count, 4);
    }

    #[test]
    fn in_any_order_a_datagram_opens_once_unless_it_is_damaged_or_late() {
        sweep::for_seeds(400, |rng| {
            let (mut sealer, mut opener) = pair();
            let contents = Vec::from_iter((0..300).map(|_| sweep::bytes(rng, CONTENT_BYTES_MAX)));
            let sent = Vec::from_iter(contents.iter().map(|content| sealer.seal(content)));
            let mut arrived = std::collections::BTreeSet::new();
            for newest in 0..sent.len() {
                let number = rng.usize(newest.saturating_sub(140)..=newest);
                let mut datagram = match rng.u8(..4) {
                    0 => sweep::damaged(rng, &sent[number]),
                    _ => sent[number].clone(),
                };
                let is_late = arrived.last().is_some_and(|highest| number + 128 <= *highest);
                let opens = datagram == sent[number] && !is_late && arrived.insert(number);
                assert!(sent[number].len() <= DATAGRAM_BYTES_MAX);
                assert_eq!(opener.open(&mut datagram), opens.then_some(&contents[number][..]));
            }
        });
    }

    #[test]
    fn tampered_datagrams_are_refused() {
        let (mut sealer, mut opener) = pair();
        let sent = sealer.seal(b"vote");
        assert!(
            !sent.windows(4).any(|part| part == b"vote"),
            "the content is readable"
        );
        for position in 8..sent.len() {
            let mut changed = sent.clone();
            changed[position] ^= 1;
            assert_eq!(opener.open(&mut changed), None, "byte {position}");
            assert_eq!(
                opener.open(&mut sent[..position].to_vec()),
                None,
                "{position} bytes"
            );
        }
        assert_eq!(pair().1.open(&mut sent.clone()), None, "another key");
        assert_eq!(opener.open(&mut sent.clone()), Some(&b"vote"[..]));
    }
}
