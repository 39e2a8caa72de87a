//! Texts for the metrics of a run.

use crate::features::metrics::content::is_time;
use crate::i18n::{Text, grouped};
use raft_sim::metrics::Kind;
use raft_sim::say;

pub const METRICS: Text = Text::new("Metrics", "Metriken");
pub const P90: Text = Text::new("90% up to", "90 % bis");
pub const MEDIAN: Text = Text::new("median", "Median");
pub const WORST: Text = Text::new("worst", "Maximum");
pub const LATEST: Text = Text::new("latest", "zuletzt");
pub const COUNT: Text = Text::new("measured", "gemessen");

pub const fn title(kind: Kind) -> Text {
    match kind {
        Kind::Election => Text::new("Election time", "Wahldauer"),
        Kind::Commit => Text::new("Commit latency", "Commit-Latenz"),
        Kind::Messages => Text::new("Messages per commit", "Nachrichten je Commit"),
        Kind::Bytes => Text::new("Bytes per commit", "Bytes je Commit"),
        Kind::Answer => Text::new("Write latency", "Schreiblatenz"),
        Kind::Read => Text::new("Read latency", "Leselatenz"),
    }
}

pub const fn meaning(kind: Kind) -> Text {
    match kind {
        Kind::Election => Text::new("time without a leader", "Zeit ohne Leader"),
        Kind::Commit => Text::new(
            "from adding an entry to committing it",
            "vom Anhängen bis zum Commit",
        ),
        Kind::Messages | Kind::Bytes => Text::new(
            "sent since the last commit, per committed entry",
            "gesendet seit dem letzten Commit, je committetem Eintrag",
        ),
        Kind::Answer | Kind::Read => Text::new(
            "from the request to the answer",
            "von der Anfrage bis zur Antwort",
        ),
    }
}

pub const fn empty(kind: Kind) -> Text {
    match kind {
        Kind::Election => Text::new(
            "Appears once the first leader is elected.",
            "Erscheint, sobald der erste Leader gewählt ist.",
        ),
        Kind::Commit | Kind::Messages | Kind::Bytes => Text::new(
            "Appears with the first commit.",
            "Erscheint mit dem ersten Commit.",
        ),
        Kind::Answer | Kind::Read => Text::new(
            "Appears with the first answer.",
            "Erscheint mit der ersten Antwort.",
        ),
    }
}

/// A value with its unit. Values are in thousandths of a millisecond, message or byte.
pub fn number(kind: Kind, value: u64) -> String {
    let mut text = thousandths(value);
    if is_time(kind) {
        text.push_str(" ms");
    } else if kind == Kind::Bytes {
        text.push_str(" B");
    }
    text
}

fn thousandths(value: u64) -> String {
    if (1..50).contains(&value) {
        return say!("0.{value:03}", "0,{value:03}");
    }
    let tenths = value.saturating_add(50) / 100;
    if tenths >= 1_000 || tenths.is_multiple_of(10) {
        return grouped(value.saturating_add(500) / 1_000);
    }
    let (whole, tenth) = (tenths / 10, tenths % 10);
    say!("{whole}.{tenth}", "{whole},{tenth}")
}

/// Description of a histogram for screen readers.
pub fn histogram_description(kind: Kind, numbers: &[(Text, String)], count: u64) -> String {
    let count = grouped(count);
    let title = title(kind);
    let mut text = say!("{title}: {count} measured", "{title}: {count} gemessen");
    for (what, number) in numbers {
        text.push_str(", ");
        text.push_str(what);
        text.push(' ');
        text.push_str(number);
    }
    text
}

pub fn column(kind: Kind, from: u64, to: Option<u64>, count: u64) -> String {
    let (from, count) = (number(kind, from), grouped(count));
    match to.map(|to| number(kind, to)) {
        Some(to) => say!("{from} to {to}: {count}", "{from} bis {to}: {count}"),
        None => say!("over {from}: {count}", "über {from}: {count}"),
    }
}

pub fn discarded(count: u64) -> String {
    let count = grouped(count);
    say!(
        "The oldest {count} values were discarded.",
        "Die ältesten {count} Werte wurden verworfen."
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn measured_value_has_its_unit_and_is_never_rounded_to_zero() {
        let times = [0, 900, 20_949, 20_995, 143_700, 12_345_678].map(|value| number(Kind::Commit, value));
        assert_eq!(
            times,
            ["0 ms", "0.9 ms", "20.9 ms", "21 ms", "144 ms", "12,346 ms"]
        );
        let messages =
            [0, 40, 333, 4_000, 4_333, 4_960, 99_960, 1_204_600].map(|value| number(Kind::Messages, value));
        assert_eq!(messages, ["0", "0.040", "0.3", "4", "4.3", "5", "100", "1,205"]);
        assert_eq!(number(Kind::Bytes, 1_204_050), "1,204 B");
        assert!(number(Kind::Bytes, u64::MAX).ends_with(" B"));
    }

    #[test]
    fn histogram_has_a_description_for_screen_readers() {
        let label = histogram_description(
            Kind::Commit,
            &[(MEDIAN, "21 ms".into()), (WORST, "3 s".into())],
            1_204,
        );
        assert_eq!(label, "Commit latency: 1,204 measured, median 21 ms, worst 3 s");
        assert_eq!(column(Kind::Commit, 20_000, Some(30_000), 7), "20 ms to 30 ms: 7");
        assert_eq!(column(Kind::Commit, 50_000, None, 2), "over 50 ms: 2");
    }
}
