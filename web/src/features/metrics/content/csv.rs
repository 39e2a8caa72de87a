//! CSV export of a run's measurements. It is the same in every language, so that programs can read it.

use raft_sim::metrics::{Kind, Sample};
use std::fmt::Write;

const HEADER: &str = "what,at_us,value,unit\n";

/// Writes a header, then one line per measurement in the given order: kind, simulated time in microseconds,
/// value and unit. Costs per commit have three decimals. No field contains a comma, a quotation mark or a
/// line break, so none is quoted.
pub fn csv<'a>(samples: impl Iterator<Item = &'a Sample>) -> String {
    let mut text = HEADER.to_owned();
    for sample in samples {
        let (what, unit) = name_and_unit(sample.kind);
        let _ = write!(text, "{what},{},", sample.at.0);
        let _ = if is_time(sample.kind) {
            write!(text, "{}", sample.value)
        } else {
            write!(text, "{}.{:03}", sample.value / 1_000, sample.value % 1_000)
        };
        let _ = writeln!(text, ",{unit}");
    }
    text
}

/// Returns true if values of this kind are in microseconds. Values of the other kinds are in thousandths of a
/// message or byte.
pub const fn is_time(kind: Kind) -> bool {
    !matches!(kind, Kind::Messages | Kind::Bytes)
}

/// Name of the metric, as in the output of `raftarium measure`, and its unit.
const fn name_and_unit(kind: Kind) -> (&'static str, &'static str) {
    match kind {
        Kind::Election => ("election", "us"),
        Kind::Commit => ("commit", "us"),
        Kind::Answer => ("answer to a write", "us"),
        Kind::Read => ("answer to a read", "us"),
        Kind::Messages => ("messages a commit", "messages"),
        Kind::Bytes => ("bytes a commit", "bytes"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{EventId, Instant};

    const KINDS: [Kind; 6] = [
        Kind::Election,
        Kind::Commit,
        Kind::Messages,
        Kind::Bytes,
        Kind::Answer,
        Kind::Read,
    ];

    fn sample(at: u64, kind: Kind, value: u64) -> Sample {
        Sample {
            at: Instant(at),
            event: EventId(at),
            kind,
            value,
        }
    }

    #[test]
    fn csv_has_one_line_per_measurement_in_the_given_order() {
        let samples = [
            sample(212_000, Kind::Election, 212_000),
            sample(300_000, Kind::Commit, 20_995),
            sample(300_000, Kind::Messages, 4_333),
            sample(300_000, Kind::Bytes, 1_204_050),
            sample(310_000, Kind::Answer, 41_000),
            sample(290_000, Kind::Read, 7),
        ];
        let lines = "what,at_us,value,unit\n\
                     election,212000,212000,us\n\
                     commit,300000,20995,us\n\
                     messages a commit,300000,4.333,messages\n\
                     bytes a commit,300000,1204.050,bytes\n\
                     answer to a write,310000,41000,us\n\
                     answer to a read,290000,7,us\n";
        assert_eq!(csv(samples.iter()), lines);
        assert_eq!(csv([].iter()), HEADER, "nothing is a header alone");
    }

    #[test]
    fn csv_lines_match_the_header_and_need_no_quotes() {
        let samples = KINDS.map(|kind| sample(u64::MAX, kind, u64::MAX));
        let text = csv(samples.iter());
        assert_eq!(text.lines().count(), 1 + KINDS.len());
        for line in text.lines() {
            assert_eq!(line.split(',').count(), HEADER.split(',').count(), "{line}");
            assert!(!line.contains(['"', '\r', ';']), "{line}");
        }
    }
}
