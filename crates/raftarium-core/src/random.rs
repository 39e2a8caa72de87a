//! Random numbers that are computed from a seed, their purpose (such as election timeouts), a node and a
//! count.
//!
//! There is no generator with internal state. So if two runs differ in one action, the random numbers for all
//! other nodes and purposes stay the same, and the runs can be compared.

/// The finalizer of SplitMix64 (Steele, Lea, Flood 2014): every input bit changes half of the output bits on
/// average.
const fn scramble(mut bits: u64) -> u64 {
    bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    bits ^ (bits >> 31)
}

/// The increment of SplitMix64: 2^64 divided by the golden ratio, rounded to an odd number.
const GOLDEN_GAMMA: u64 = 0x9e37_79b9_7f4a_7c15;

/// Returns a random number that depends only on `seed` and `number`. The result can be the seed of another
/// call: `mix(mix(mix(seed, purpose), node), count)` gives each purpose, node and count its own random
/// number. For `number` = 0, 1, 2 and so on, the results are the outputs of SplitMix64 with this seed.
#[must_use]
pub const fn mix(seed: u64, number: u64) -> u64 {
    scramble(seed.wrapping_add(GOLDEN_GAMMA.wrapping_mul(number.wrapping_add(1))))
}

/// Returns the `number` for which [`mix`] returns `draw`. It undoes each step in reverse order; the factors
/// are the inverses modulo 2^64 of those in [`scramble`] and of [`GOLDEN_GAMMA`].
pub(crate) const fn unmix(seed: u64, draw: u64) -> u64 {
    let mut bits = (draw ^ (draw >> 31) ^ (draw >> 62)).wrapping_mul(0x3196_42b2_d24d_8ec3);
    bits = (bits ^ (bits >> 27) ^ (bits >> 54)).wrapping_mul(0x96de_1b17_3f11_9089);
    bits = bits ^ (bits >> 30) ^ (bits >> 60);
    bits.wrapping_sub(seed)
        .wrapping_mul(0xf1de_83e1_9937_733d)
        .wrapping_sub(1)
}

/// Maps a random number to `low..=high`. Returns `low` if the range is empty.
///
/// The bias is below one in 2^32 for the durations that the core uses.
#[must_use]
pub const fn within(draw: u64, low: u64, high: u64) -> u64 {
    if high <= low {
        return low;
    }
    let span = (high - low) as u128 + 1;
    #[allow(
        clippy::cast_possible_truncation,
        reason = "(draw * span) >> 64 is smaller than span, which fits"
    )]
    let offset = ((draw as u128 * span) >> 64) as u64;
    low.saturating_add(offset)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn random_numbers_match_published_splitmix64_outputs() {
        let draws: [u64; 3] = core::array::from_fn(|count| mix(1_234_567, count as u64));
        assert_eq!(
            draws,
            [
                6_457_827_717_110_365_317,
                3_203_168_211_198_807_973,
                9_817_491_932_198_370_423
            ]
        );
    }

    #[test]
    fn random_numbers_stay_in_their_range_and_reach_both_ends() {
        let mut seen = [false; 4];
        for count in 0..200 {
            let draw = within(mix(7, count), 10, 13);
            seen[usize::try_from(draw - 10).unwrap()] = true;
        }
        assert_eq!(seen, [true; 4]);
        assert_eq!(within(u64::MAX, 5, 5), 5);
        assert_eq!(within(u64::MAX, 0, u64::MAX), u64::MAX);
    }

    #[test]
    fn unmix_returns_the_number_that_was_mixed() {
        for number in (0..100).map(|count| mix(3, count)).chain([0, 1, u64::MAX]) {
            assert_eq!(unmix(7, mix(7, number)), number);
        }
    }

    #[test]
    fn nodes_with_equal_seeds_get_different_random_numbers() {
        assert_ne!(mix(mix(7, 1), 0), mix(mix(7, 2), 0));
    }
}
