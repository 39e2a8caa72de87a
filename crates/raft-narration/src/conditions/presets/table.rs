//! The presets. A row here gives a button in the settings, a command, and a sentence in the story.

use super::{Conditions, Preset};
use crate::i18n::Text;
use raft_sim::{DiskSettings, LinkSettings, Micros, Timing};

/// In parts per million.
const PERCENT: u32 = 10_000;

/// The run's own conditions, and then the others from the mildest to the harshest. No two may have the same links.
pub const PRESETS: &[Preset] = &[
    Preset {
        command: "preset-normal",
        name: Text::same("Normal"),
        label: Text::new("Normal conditions", "Bedingungen: normal"),
        help: Text::new(
            "Give all links, disks and timeouts their original values again.",
            "Gibt allen Verbindungen, Platten und Timeouts wieder ihre ursprünglichen Werte.",
        ),
        conditions: None,
    },
    Preset {
        command: "preset-lan",
        name: Text::same("LAN"),
        label: Text::new("LAN conditions", "Bedingungen: LAN"),
        help: Text::new(
            "Make all links and disks fast, as in one data center.",
            "Macht alle Verbindungen und Platten schnell, wie in einem Rechenzentrum.",
        ),
        conditions: Some(Conditions {
            link: LinkSettings {
                latency: Micros::from_millis(1),
                jitter: Micros(300),
                loss_per_million: 0,
                duplicate_per_million: 0,
            },
            disk: DiskSettings {
                flush: Micros::from_millis(1),
                jitter: Micros(300),
            },
            timing: None,
        }),
    },
    Preset {
        command: "preset-wan",
        name: Text::same("WAN"),
        label: Text::new("WAN conditions", "Bedingungen: WAN"),
        help: Text::new(
            "Make all links slow, as between continents, and timeouts longer.",
            "Macht alle Verbindungen langsam, wie zwischen Kontinenten, und die Timeouts länger.",
        ),
        conditions: Some(Conditions {
            link: LinkSettings {
                latency: Micros::from_millis(80),
                jitter: Micros::from_millis(10),
                loss_per_million: PERCENT,
                duplicate_per_million: 0,
            },
            disk: DiskSettings {
                flush: Micros::from_millis(4),
                jitter: Micros::from_millis(1),
            },
            // A vote takes a round trip of 160 ms, but the default election timeout can be as short as 150 ms.
            timing: Some(Timing {
                election_timeout_min: Micros::from_millis(1_000),
                election_timeout_max: Micros::from_millis(2_000),
                heartbeat_interval: Micros::from_millis(250),
            }),
        }),
    },
    Preset {
        command: "preset-flaky",
        name: Text::new("Flaky", "Instabil"),
        label: Text::new("Flaky conditions", "Bedingungen: instabil"),
        help: Text::new(
            "Make every link lose and duplicate messages.",
            "Lässt jede Verbindung Nachrichten verlieren und duplizieren.",
        ),
        conditions: Some(Conditions {
            link: LinkSettings {
                latency: Micros::from_millis(20),
                jitter: Micros::from_millis(15),
                loss_per_million: 10 * PERCENT,
                duplicate_per_million: 3 * PERCENT,
            },
            disk: DiskSettings {
                flush: Micros::from_millis(5),
                jitter: Micros::from_millis(4),
            },
            timing: None,
        }),
    },
    Preset {
        command: "preset-hostile",
        name: Text::new("Hostile", "Extrem"),
        label: Text::new("Hostile conditions", "Bedingungen: extrem"),
        help: Text::new(
            "Make all links slow, irregular and lossy, and timeouts longer.",
            "Verlängert die Timeouts und macht alle Verbindungen langsam, unregelmäßig und verlustreich.",
        ),
        conditions: Some(Conditions {
            link: LinkSettings {
                latency: Micros::from_millis(60),
                jitter: Micros::from_millis(55),
                loss_per_million: 25 * PERCENT,
                duplicate_per_million: 10 * PERCENT,
            },
            disk: DiskSettings {
                flush: Micros::from_millis(20),
                jitter: Micros::from_millis(18),
            },
            timing: Some(Timing {
                election_timeout_min: Micros::from_millis(800),
                election_timeout_max: Micros::from_millis(1_600),
                heartbeat_interval: Micros::from_millis(100),
            }),
        }),
    },
];
