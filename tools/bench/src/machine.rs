//! Code that the benchmark uses for every Raft library: the state machine, commands, random numbers and
//! timeouts.

/// A state machine that counts commands and hashes their first eight bytes. If the state machines of two
/// nodes are equal, both nodes have applied the same commands in the same order.
#[derive(Clone, Copy, Default, Debug, PartialEq, Eq)]
pub(crate) struct Machine {
    pub(crate) count: u64,
    hash: u64,
}

impl Machine {
    /// Applies a command. Ignores commands of fewer than eight bytes.
    #[inline]
    pub(crate) fn apply(&mut self, command: &[u8]) {
        let Some(head) = command.first_chunk() else {
            return;
        };
        self.hash =
            (self.hash.rotate_left(5) ^ u64::from_le_bytes(*head)).wrapping_mul(0x517c_c1b7_2722_0a95);
        self.count += 1;
    }
}

/// Creates a command of `size` bytes, or of eight bytes if `size` is less than eight. Callers use [`number`]
/// to write a different number into the first eight bytes of each command.
pub(crate) fn command(size: usize) -> Vec<u8> {
    vec![0x5a; size.max(8)]
}

#[inline]
pub(crate) fn number(command: &mut [u8], number: u64) {
    command[..8].copy_from_slice(&number.to_le_bytes());
}

/// Random number generator (splitmix64) for libraries that have none.
#[derive(Clone)]
pub(crate) struct Rng(pub(crate) u64);

impl Rng {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut bits = self.0;
        bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        bits ^ (bits >> 31)
    }

    /// Returns a random number from `low` to `high - 1`.
    pub(crate) fn range(&mut self, low: u64, high: u64) -> u64 {
        low + self.next() % (high - low)
    }
}

/// Minimum election timeout, in ticks. The maximum is `2 * ELECTION_TICKS - 1`.
pub(crate) const ELECTION_TICKS: u64 = 10;
/// The time between two heartbeats, in ticks.
pub(crate) const HEARTBEAT_TICKS: u64 = 1;
