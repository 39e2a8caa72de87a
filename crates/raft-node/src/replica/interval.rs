//! Chooses the amount of log between two snapshots (dissertation §5.1.2).
//!
//! With a fixed interval, filling a store writes an amount that is quadratic in its size. But a long interval costs
//! disk space and restart time, so it is longest only while the state grows.

use crate::{Frozen, Options};
use std::io::{self, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// Shared with the thread that writes a snapshot.
#[derive(Default)]
pub(super) struct SnapshotInterval {
    /// The size of the latest snapshot.
    latest_bytes: AtomicU64,
    /// How much larger it is than the one before.
    growth_bytes: AtomicU64,
}

impl SnapshotInterval {
    /// `setting` is [`Options::snapshot_bytes`](crate::Options::snapshot_bytes).
    pub(super) fn bytes(&self, setting: u64) -> u64 {
        if setting != Options::ADAPTIVE_SNAPSHOT_BYTES {
            return setting;
        }
        let latest = self.latest_bytes.load(Ordering::Relaxed);
        // The interval rises if more than a quarter of the log ends up as new state.
        let wanted = self.growth_bytes.load(Ordering::Relaxed).saturating_mul(4);
        wanted.clamp(latest / 8, latest / 2).max(setting)
    }

    pub(super) fn restored(&self, bytes: u64) {
        self.latest_bytes.store(bytes, Ordering::Relaxed);
        self.growth_bytes.store(0, Ordering::Relaxed);
    }

    /// A start has applied this much of the log again. If that is more than an interval, the state was growing before
    /// the restart, and a snapshot would need room that the node did not need then.
    pub(super) fn replayed(&self, bytes: u64, setting: u64) {
        if bytes >= self.bytes(setting) {
            self.growth_bytes.store(u64::MAX, Ordering::Relaxed);
        }
    }

    /// Notes the size of `frozen` once it has been written.
    pub(super) fn measure(self: Arc<Self>, frozen: Frozen) -> Frozen {
        Box::new(move |file| {
            let mut file = CountingWriter { file, bytes: 0 };
            frozen(&mut file)?;
            let previous = self.latest_bytes.swap(file.bytes, Ordering::Relaxed);
            self.growth_bytes
                .store(file.bytes.saturating_sub(previous), Ordering::Relaxed);
            Ok(())
        })
    }
}

struct CountingWriter<'a> {
    file: &'a mut dyn Write,
    bytes: u64,
}

impl Write for CountingWriter<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file
            .write(bytes)
            .inspect(|count| self.bytes += *count as u64)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::replica::{Replica, RestoreMode};
    use crate::storage::SnapshotReader;
    use crate::{Command, Configuration, Index, NodeId, StateMachine};
    use raft::{LogId, Snapshot};

    #[derive(Default)]
    struct Zeros {
        mib: u64,
        applied: Option<Index>,
    }

    impl StateMachine for Zeros {
        fn apply(&mut self, _: Command<'_>) -> Vec<u8> {
            Vec::new()
        }

        fn applied(&self) -> Option<Index> {
            self.applied
        }

        fn freeze(&self) -> Frozen {
            let (mib, zeros) = (self.mib, vec![0; 1 << 20]);
            Box::new(move |file| (0..mib).try_for_each(|_| file.write_all(&zeros)))
        }

        fn restore(&mut self, _: &mut dyn io::Read) -> io::Result<()> {
            Ok(())
        }
    }

    fn default_interval_mib(replica: &Replica<Zeros>) -> u64 {
        replica.snapshot_interval(Options::new(NodeId(1), []).snapshot_bytes) >> 20
    }

    /// Returns the next interval in MiB.
    fn save(replica: &mut Replica<Zeros>, mib: u64) -> u64 {
        replica.machine.mib = mib;
        replica.freeze()(&mut io::sink()).unwrap();
        default_interval_mib(replica)
    }

    #[test]
    fn snapshots_of_a_growing_state_add_up_to_three_times_its_size() {
        let (mut replica, mut mib, mut written) = (Replica::offline(Zeros::default()), 0, 0);
        while mib < 8_000 {
            written += mib;
            assert!(written <= 3 * mib, "{written} MiB for {mib} MiB");
            mib += save(&mut replica, mib);
        }
    }

    #[test]
    fn interval_falls_when_the_state_stops_growing() {
        let mut replica = Replica::offline(Zeros::default());
        let intervals = [128, 512, 512, 4_000, 4_000, 1].map(|mib| save(&mut replica, mib));
        assert_eq!(intervals, [64, 256, 64, 2_000, 500, 64]);
    }

    #[test]
    fn interval_follows_a_restored_snapshot_and_the_log_after_it() {
        let (mut replica, mut data) = (Replica::offline(Zeros::default()), Vec::new());
        replica.freeze()(&mut data).unwrap();
        let mut reader = SnapshotReader {
            snapshot: Snapshot {
                last: LogId::ZERO,
                configuration: Configuration::of([NodeId(1)]).unwrap(),
            },
            length: 4_000 << 20,
            data: Box::new(io::Cursor::new(data)),
        };
        replica.restore(&mut reader, RestoreMode::Offline).unwrap();
        assert_eq!(default_interval_mib(&replica), 500);
        replica.replayed(499 << 20, Options::ADAPTIVE_SNAPSHOT_BYTES);
        assert_eq!(default_interval_mib(&replica), 500);
        replica.replayed(600 << 20, Options::ADAPTIVE_SNAPSHOT_BYTES);
        assert_eq!(default_interval_mib(&replica), 2_000);
    }

    #[test]
    fn interval_that_was_set_stays_fixed() {
        let mut replica = Replica::offline(Zeros::default());
        save(&mut replica, 4_000);
        for setting in [0, 1_000, 64 << 20, u64::MAX] {
            assert_eq!(replica.snapshot_interval(setting), setting);
        }
    }

    #[test]
    fn copy_of_a_durable_state_machine_does_not_change_the_interval() {
        let applied = Some(Index::ZERO);
        assert_eq!(save(&mut Replica::offline(Zeros { mib: 0, applied }), 4_000), 64);
    }
}
