//! Binary encoding of a recording, small enough for a link. This module defines the frame and its size
//! limits; settings and actions have their own encodings.
//!
//! | bytes | content |
//! |---|---|
//! | 1 | version: [`VERSION`] |
//! | 4 | checksum (CRC-32) of the version and of everything after this field, little-endian |
//! | 1 to 10 | size of the inflated data, as a varint |
//! | the rest | deflated data, in postcard's encoding |
//!
//! The inflated data contains the core's version, the settings, the seed, the fingerprint (8 bytes,
//! little-endian), the number of actions, the position and content of each action, and the position of the
//! end. A position is encoded as the time since the previous position, followed by the number of events
//! handled at that instant. If the time is the same, only the additional events are counted.

use super::{Recording, ReplayError, Stamp, Stamped, malformed};
use crate::action::Action;
use crate::encoding::{PackError, Packer, Unpacker};
use crate::fingerprint::Fingerprint;
use crate::settings::Settings;
use crc::{CRC_32_ISO_HDLC, Crc, NoTable};
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress};
use raft::Instant;

/// Version of the encoding, stored in the first byte. Newer versions must keep the checksum in the same
/// position, so that this version can tell their recordings from damaged ones.
pub(super) const VERSION: u8 = 1;
/// Upper limit for the size of an action in memory. It is the same on every target, so that all targets
/// accept the same recordings.
const ACTION_BYTES: usize = 80;
const _: () = assert!(size_of::<Stamped>() <= ACTION_BYTES);

const CRC: Crc<u32, NoTable> = Crc::<u32, NoTable>::new(&CRC_32_ISO_HDLC);

/// Checksum of everything except the checksum itself.
fn checksum(version: u8, rest: &[u8]) -> u32 {
    let mut digest = CRC.digest();
    digest.update(&[version]);
    digest.update(rest);
    digest.finalize()
}

impl Recording {
    /// The maximum memory that a recording from a file may need when it is unpacked, in bytes.
    pub const UNPACKED_MAX: usize = 16 << 20;
    /// The maximum memory that a recording from a link may need when it is unpacked, in bytes.
    pub const LINK_UNPACKED_MAX: usize = 1 << 20;

    /// Returns the recording in its binary encoding, which is much smaller than JSON.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut packer = Packer::default();
        packer.number(u64::from(self.core));
        self.settings.pack(&mut packer);
        packer.number(self.seed);
        packer.put(&self.fingerprint.0.to_le_bytes());
        packer.count(self.actions.len());
        let mut before = Stamp::default();
        for Stamped { stamp, action } in &self.actions {
            pack_stamp(&mut packer, before, *stamp);
            action.pack(&mut packer);
            before = *stamp;
        }
        pack_stamp(&mut packer, before, self.end);
        let unpacked = packer.done();

        let mut rest = Packer::default();
        rest.count(unpacked.len());
        let mut rest = rest.done();
        rest.extend(compress_to_vec(&unpacked, 9));
        let mut bytes = vec![VERSION];
        bytes.extend(checksum(VERSION, &rest).to_le_bytes());
        bytes.extend(rest);
        bytes
    }

    /// Reads the result of [`Recording::to_bytes`]. It may have at most [`Recording::BYTES_MAX`] bytes, and
    /// need at most [`Recording::UNPACKED_MAX`] bytes of memory when it is unpacked.
    ///
    /// # Errors
    /// Returns an error if there are too many bytes, or if they are damaged, have an unsupported version, or
    /// are not a recording.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, ReplayError> {
        Self::from_bytes_within(bytes, Self::UNPACKED_MAX)
    }

    /// Like [`Recording::from_bytes`], but with a limit of `most` bytes for the inflated data and the
    /// recording together.
    pub(crate) fn from_bytes_within(bytes: &[u8], most: usize) -> Result<Self, ReplayError> {
        if bytes.len() > Self::BYTES_MAX {
            return Err(too_large(bytes));
        }
        let (version, sum, rest) = match bytes {
            [version, a, b, c, d, rest @ ..] => (*version, u32::from_le_bytes([*a, *b, *c, *d]), rest),
            _ => return Err(ReplayError::Damaged),
        };
        if checksum(version, rest) != sum {
            return Err(ReplayError::Damaged);
        }
        if version != VERSION {
            return Err(ReplayError::Version {
                version,
                ours: VERSION,
            });
        }
        let wrong = |error: PackError| malformed(error);
        let mut head = Unpacker::new(rest);
        let length = head.number().map_err(wrong)?;
        // Texts are copied from the inflated data, so in the worst case all of it is in memory twice.
        let fits = |actions: usize| {
            length
                .checked_mul(2)
                .and_then(|twice| twice.checked_add((actions * ACTION_BYTES) as u64))
                .is_some_and(|bytes| bytes <= most as u64)
        };
        let too_much = ReplayError::UnpacksTooLarge { most };
        if !fits(0) {
            return Err(too_much);
        }
        let unpacked = inflate(head.rest(), usize::try_from(length).unwrap_or(most))?;

        let mut from = Unpacker::new(&unpacked);
        let core = from.short("the core's version").map_err(wrong)?;
        let settings = Settings::unpack(&mut from).map_err(wrong)?;
        let seed = from.number().map_err(wrong)?;
        let fingerprint = Fingerprint(u64::from_le_bytes(from.take().map_err(wrong)?));
        let count = from.number().map_err(wrong)?;
        let count = usize::try_from(count).unwrap_or(usize::MAX);
        if count > Self::ACTIONS_MAX {
            return Err(ReplayError::TooManyActions {
                actions: count,
                most: Self::ACTIONS_MAX,
            });
        }
        if !fits(count) {
            return Err(too_much);
        }
        let mut actions = Vec::with_capacity(count);
        let mut before = Stamp::default();
        for _ in 0..count {
            before = unpack_stamp(&mut from, before).map_err(wrong)?;
            actions.push(Stamped {
                stamp: before,
                action: Action::unpack(&mut from).map_err(wrong)?,
            });
        }
        let end = unpack_stamp(&mut from, before).map_err(wrong)?;
        from.end().map_err(wrong)?;
        let recording = Self {
            format: Self::FORMAT,
            core,
            settings,
            seed,
            actions,
            end,
            fingerprint,
        };
        recording.validate()?;
        Ok(recording)
    }
}

pub(super) fn too_large(bytes: &[u8]) -> ReplayError {
    ReplayError::TooLarge {
        bytes: bytes.len(),
        most: Recording::BYTES_MAX,
    }
}

/// Inflates data that declares an inflated size of `length` bytes. Data with another size is refused, and the
/// output never needs more memory than declared.
fn inflate(deflated: &[u8], length: usize) -> Result<Vec<u8>, ReplayError> {
    let mut inflated = vec![0; length];
    let mut state = Box::<DecompressorOxide>::default();
    let flags = TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
    let (status, read, written) = decompress(&mut state, deflated, &mut inflated, 0, flags);
    let wrong = match status {
        TINFLStatus::Done if written < length => "it has less data than it declares",
        TINFLStatus::Done if read < deflated.len() => "it contains extra data after its end",
        TINFLStatus::Done => return Ok(inflated),
        TINFLStatus::HasMoreOutput => "it has more data than it declares",
        _ => "it cannot be decompressed",
    };
    Err(malformed(wrong))
}

fn pack_stamp(packer: &mut Packer, before: Stamp, stamp: Stamp) {
    let later = stamp.at.0.wrapping_sub(before.at.0);
    packer.number(later);
    packer.number(if later == 0 {
        stamp.after.wrapping_sub(before.after)
    } else {
        stamp.after
    });
}

fn unpack_stamp(from: &mut Unpacker<'_>, before: Stamp) -> Result<Stamp, PackError> {
    let later = from.number()?;
    let after = from.number()?;
    Ok(Stamp {
        at: Instant(before.at.0.wrapping_add(later)),
        after: if later == 0 {
            before.after.wrapping_add(after)
        } else {
            after
        },
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::generate;
    use crate::{FileError, Saved};
    use crate::{Micros, Run};

    /// Packs any data as if it were a recording. `length` is the declared size of the inflated data.
    fn pack_raw(inflated: &[u8], length: usize) -> Vec<u8> {
        let mut rest = Packer::default();
        rest.count(length);
        let mut rest = rest.done();
        rest.extend(compress_to_vec(inflated, 9));
        with_header(VERSION, &rest)
    }

    fn with_header(version: u8, rest: &[u8]) -> Vec<u8> {
        let mut bytes = vec![version];
        bytes.extend(checksum(version, rest).to_le_bytes());
        bytes.extend(rest);
        bytes
    }

    /// Inflated data of a packed recording.
    fn inflated(bytes: &[u8]) -> Vec<u8> {
        let mut head = Unpacker::new(&bytes[5..]);
        let length = usize::try_from(head.number().unwrap()).unwrap();
        inflate(head.rest(), length).unwrap()
    }

    fn refused(bytes: &[u8]) -> String {
        Recording::from_bytes(bytes).expect_err("refused").to_string()
    }

    #[test]
    fn packed_recording_is_the_same_after_unpacking() {
        for number in sweep::sample(0..40) {
            let recording = generate::recording(number);
            let bytes = recording.to_bytes();
            assert_eq!(Recording::from_bytes(&bytes).unwrap(), recording, "{number}");
            assert!(
                bytes.len() * 6 < recording.to_json().len(),
                "{number}: {}",
                bytes.len()
            );
        }
    }

    #[test]
    fn every_flipped_bit_in_a_packed_recording_is_detected() {
        let bytes = generate::recording(3).to_bytes();
        for bit in 0..bytes.len() * 8 {
            let mut damaged = bytes.clone();
            damaged[bit / 8] ^= 1 << (bit % 8);
            assert!(
                matches!(Recording::from_bytes(&damaged), Err(ReplayError::Damaged)),
                "{bit}"
            );
        }
        for length in 0..bytes.len() {
            assert!(matches!(
                Recording::from_bytes(&bytes[..length]),
                Err(ReplayError::Damaged)
            ));
        }
        let mut longer = bytes;
        longer.push(0);
        assert!(matches!(
            Recording::from_bytes(&longer),
            Err(ReplayError::Damaged)
        ));
    }

    #[test]
    fn error_names_an_unsupported_version_of_a_packed_recording() {
        let bytes = with_header(2, b"whatever it is");
        assert_eq!(
            refused(&bytes),
            "the recording has binary version 2, but this version of Raftarium reads version 1"
        );
    }

    /// A correct checksum proves nothing, because an attacker can compute it, too.
    #[test]
    fn invalid_recording_with_a_correct_checksum_is_refused() {
        let right = inflated(&generate::recording(3).to_bytes());
        assert!(Recording::from_bytes(&pack_raw(&right, right.len())).is_ok());

        assert!(refused(&pack_raw(&right, right.len() + 1)).contains("less data than it declares"));
        assert!(refused(&pack_raw(&right, right.len() - 1)).contains("more data than it declares"));
        let mut longer = right.clone();
        longer.push(0);
        assert!(refused(&pack_raw(&longer, longer.len())).contains("extra data after its end"));
        let mut rest = Packer::default();
        rest.count(right.len());
        let mut rest = rest.done();
        rest.extend(compress_to_vec(&right, 9));
        rest.push(0);
        assert!(refused(&with_header(VERSION, &rest)).contains("extra data after its end"));
        for length in 0..right.len() {
            refused(&pack_raw(&right[..length], length));
        }
        refused(&with_header(VERSION, &[]));
        refused(&with_header(VERSION, &[5, 0xff, 0xff, 0xff]));
    }

    #[test]
    fn recording_that_exceeds_a_size_limit_is_refused() {
        let bomb = vec![0; Recording::UNPACKED_MAX];
        for says in [bomb.len(), usize::MAX / 4] {
            assert!(matches!(
                Recording::from_bytes(&pack_raw(&bomb, says)),
                Err(ReplayError::UnpacksTooLarge {
                    most: Recording::UNPACKED_MAX
                })
            ));
        }
        assert!(refused(&pack_raw(&bomb, 100)).contains("more data than it declares"));
        let half = &bomb[..Recording::LINK_UNPACKED_MAX / 2 + 1];
        let bytes = pack_raw(half, half.len());
        assert!(matches!(
            Recording::from_bytes_within(&bytes, Recording::LINK_UNPACKED_MAX),
            Err(ReplayError::UnpacksTooLarge {
                most: Recording::LINK_UNPACKED_MAX
            })
        ));
        let long = vec![0; Recording::BYTES_MAX + 1];
        assert!(matches!(
            Recording::from_bytes(&long),
            Err(ReplayError::TooLarge { .. })
        ));
        assert!(matches!(
            Saved::read(&long),
            Err(FileError::Recording(ReplayError::TooLarge { .. }))
        ));
    }

    #[test]
    fn recording_file_may_contain_json_or_packed_bytes() {
        let recording = generate::recording(5);
        let text = format!("\n  {}\n", recording.to_json());
        assert_eq!(Saved::read(text.as_bytes()).unwrap().recording, recording);
        assert_eq!(Saved::read(&recording.to_bytes()).unwrap().recording, recording);
        for nothing in [&b""[..], b" ", b"[]", b"\x89PNG\r\n", b"{", b"{\xff}"] {
            assert!(Saved::read(nothing).is_err(), "{nothing:?}");
        }
    }

    #[test]
    fn packed_recording_with_invalid_settings_or_actions_is_refused() {
        let mut recording = generate::recording(5);
        recording.settings.nodes = 12;
        assert!(refused(&recording.to_bytes()).contains("12 nodes"));
        let mut recording = generate::recording(5);
        recording.actions.swap(0, 1);
        recording.actions[1].stamp.at = Instant(u64::MAX);
        assert!(refused(&recording.to_bytes()).contains("out of order"));
        let mut recording = generate::recording(5);
        recording.actions = vec![recording.actions[0].clone(); Recording::ACTIONS_MAX + 1];
        assert!(matches!(
            Recording::from_bytes(&recording.to_bytes()),
            Err(ReplayError::TooManyActions { .. })
        ));
    }

    #[test]
    fn run_without_actions_packs_into_less_than_40_bytes() {
        let mut run = Run::new(Settings::default(), 7).unwrap();
        run.advance_to(Instant(0).plus(Micros::from_millis(1_000)));
        let bytes = run.recording().to_bytes();
        assert!(bytes.len() < 40, "{}", bytes.len());
    }
}
