//! Tracks roughly how long the longest of a changing set of byte strings is.

/// The number of strings by the number of bits in their length.
#[derive(Clone, Debug, Default)]
pub(super) struct LengthHistogram([usize; 32]);

impl LengthHistogram {
    pub(super) fn add(&mut self, bytes: &[u8]) {
        *self.count(bytes) += 1;
    }

    pub(super) fn remove(&mut self, bytes: &[u8]) {
        *self.count(bytes) -= 1;
    }

    /// Returns the next power of two above the longest length.
    pub(super) fn bound(&self) -> u64 {
        1 << self.0.iter().rposition(|count| *count > 0).unwrap_or(0)
    }

    fn count(&mut self, bytes: &[u8]) -> &mut usize {
        let bits = usize::BITS - bytes.len().leading_zeros();
        &mut self.0[bits.min(31) as usize]
    }
}
