//! Converts between dates, as in `EXAT`, `EXPIRETIME` and `TIME`, and the time of the log.
//!
//! `offset_ms` is what the date is ahead of the log. It is zero until the clocks are set, or an outage is not counted.

use crate::kv::properties::Time;
use crate::kv::{Reply, find, is_one_of};
use crate::server::resp::Command;
use std::time::Duration;

/// Returns the positions of the word that gives the unit and of the date, the unit in milliseconds, and what that word
/// is for milliseconds.
fn find_date(command: &Command) -> Option<(usize, usize, u32, &'static str)> {
    let start = if is_one_of(&[command.name()], &["ONCE"]) {
        2
    } else {
        0
    };
    match command.iter().nth(start).and_then(find)?.time {
        Time::No | Time::Span => None,
        Time::At(unit_ms) => Some((start, start + 2, unit_ms, "PEXPIREAT")),
        Time::Options(first) => {
            let mut options = command.iter().enumerate().skip(start + first);
            let (option, word) = options.find(|(_, word)| is_one_of(&[word], &["EXAT", "PXAT"]))?;
            let unit_ms = if is_one_of(&[word], &["PXAT"]) { 1 } else { 1_000 };
            Some((option, option + 1, unit_ms, "PXAT"))
        }
    }
}

pub(super) fn needs_offset(command: &Command) -> bool {
    find_date(command).is_some() || is_one_of(&[command.name()], &["TIME"])
}

pub(super) fn to_log_time(command: Command, offset_ms: i64) -> Command {
    let Some((unit, position, unit_ms, name)) = find_date(&command).filter(|_| offset_ms != 0) else {
        return command;
    };
    let mut words = command.words();
    let date = |position| {
        str::from_utf8(words.get(position).copied()?)
            .ok()?
            .parse::<i64>()
            .ok()
    };
    let Some(date) = date(position).filter(|date| *date > 0) else {
        return command;
    };
    // Zero would be an error, not a time that has passed.
    let time = (i128::from(date).saturating_mul(unit_ms.into()))
        .saturating_sub(offset_ms.into())
        .max(1)
        .to_string();
    (words[unit], words[position]) = (name.as_bytes(), time.as_bytes());
    Command::of(&words)
}

/// Converts the reply of `EXPIRETIME` and `PEXPIRETIME`.
pub(super) fn reply_to_date(name: &[u8], reply: Reply, offset_ms: impl FnOnce() -> i64) -> Reply {
    match reply {
        Reply::Number(time @ 1..) if is_one_of(&[name], &["PEXPIRETIME"]) => {
            Reply::Number(time.saturating_add(offset_ms()))
        }
        // Rounds as the store does, so that the date of `EXAT` comes back unchanged.
        Reply::Number(time @ 1..) if is_one_of(&[name], &["EXPIRETIME"]) => {
            Reply::Number(time.saturating_sub(500_i64.saturating_sub(offset_ms()).div_euclid(1_000)))
        }
        reply => reply,
    }
}

pub(super) fn date(log_time_ms: u64, offset_ms: i64) -> Duration {
    Duration::from_millis(log_time_ms.saturating_add_signed(offset_ms))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kv::KeyValue;

    fn command(text: &str) -> Command {
        Command::of(&text.split(' ').map(str::as_bytes).collect::<Vec<_>>())
    }

    #[test]
    fn only_absolute_times_are_moved() {
        for (given, moved) in [
            ("set k v nx exat 7", "set k v nx PXAT 12800"),
            ("GETEX k PXAT 7", "GETEX k PXAT 5807"),
            ("ONCE id SET k v PXAT 7", "ONCE id SET k v PXAT 5807"),
            ("expireat k 7 NX", "PEXPIREAT k 12800 NX"),
            ("ONCE id PEXPIREAT k 7", "ONCE id PEXPIREAT k 5807"),
            ("ONCE id MSET a b EXAT 7", "ONCE id MSET a b EXAT 7"),
            ("SET EXAT 7 EX 7", "SET EXAT 7 EX 7"),
            ("SET k v EXAT 0", "SET k v EXAT 0"),
            ("SET k v EXAT", "SET k v EXAT"),
        ] {
            assert_eq!(to_log_time(command(given), -5_800), command(moved));
        }
        assert_eq!(
            to_log_time(command("GETEX k PXAT 7"), 9),
            command("GETEX k PXAT 1")
        );
    }

    #[test]
    fn date_comes_back_as_it_was_given() {
        for offset_ms in (-2_000..2_000).step_by(250) {
            let mut store = KeyValue::default();
            store.run(&to_log_time(command("SET k v EXAT 70"), offset_ms).words(), 1, 1);
            for (name, date) in [(&b"expiretime"[..], 70), (b"PEXPIRETIME", 70_000)] {
                let reply = store.query(&[name, b"k"], 1).unwrap();
                assert_eq!(reply_to_date(name, reply, || offset_ms), Reply::Number(date));
            }
        }
    }
}
