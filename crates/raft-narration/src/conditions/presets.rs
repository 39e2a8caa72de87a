//! Presets for links, disks and timeouts, and the actions that apply them to a cluster.

use crate::conditions::usual_timing;
use raft_sim::{Action, Cluster, DiskSettings, LinkSettings, Micros, Observed, Settings, Timing};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Preset {
    /// The conditions in the settings of the run.
    Normal,
    /// Machines in one room.
    Lan,
    /// Machines on several continents.
    Wan,
    /// A network that loses and duplicates messages.
    Flaky,
    /// Slow links and disks with varying delays, and many lost messages.
    Hostile,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Conditions {
    pub link: LinkSettings,
    pub disk: DiskSettings,
    /// The timeouts of the nodes, or `None` for those from the run's settings.
    pub timing: Option<Timing>,
}

/// Link and disk times are in microseconds, `timing` in milliseconds.
const fn conditions(
    [latency, link_jitter, loss_percent, duplicate_percent]: [u32; 4],
    [flush, disk_jitter]: [u64; 2],
    timing: Option<[u64; 3]>,
) -> Conditions {
    Conditions {
        link: LinkSettings {
            latency: Micros(latency as u64),
            jitter: Micros(link_jitter as u64),
            loss_per_million: loss_percent * 10_000,
            duplicate_per_million: duplicate_percent * 10_000,
        },
        disk: DiskSettings {
            flush: Micros(flush),
            jitter: Micros(disk_jitter),
        },
        timing: match timing {
            Some([min, max, heartbeat]) => Some(Timing {
                election_timeout_min: Micros::from_millis(min),
                election_timeout_max: Micros::from_millis(max),
                heartbeat_interval: Micros::from_millis(heartbeat),
            }),
            None => None,
        },
    }
}

impl Preset {
    /// `Normal`, and then the others from the mildest to the harshest.
    pub const ALL: [Self; 5] = [Self::Normal, Self::Lan, Self::Wan, Self::Flaky, Self::Hostile];

    /// Returns the conditions of this preset in a run with these settings.
    pub const fn conditions(self, settings: &Settings) -> Conditions {
        match self {
            Self::Normal => Conditions {
                link: settings.link,
                disk: settings.disk,
                timing: None,
            },
            Self::Lan => conditions([1_000, 300, 0, 0], [1_000, 300], None),
            // A candidate gets a vote after a round trip of 160 ms, but the default election timeout can be
            // as short as 150 ms. This preset therefore has longer timeouts.
            Self::Wan => conditions([80_000, 10_000, 1, 0], [4_000, 1_000], Some([1_000, 2_000, 250])),
            Self::Flaky => conditions([20_000, 15_000, 10, 3], [5_000, 4_000], None),
            Self::Hostile => conditions(
                [60_000, 55_000, 25, 10],
                [20_000, 18_000],
                Some([800, 1_600, 100]),
            ),
        }
    }

    /// Returns the preset that matches the current links, disks and timeouts of a cluster, or `None` if no
    /// preset does.
    pub fn of(cluster: &Cluster) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|preset| preset.actions(cluster).is_empty())
    }

    /// Returns the actions that apply the preset, without those that would change nothing.
    pub fn actions(self, cluster: &Cluster) -> Vec<Action> {
        let Conditions { link, disk, timing } = self.conditions(cluster.settings());
        let timing = timing.unwrap_or_else(|| usual_timing(cluster));
        let mut actions = Vec::new();
        if cluster.links().any(|other| other.settings != link) {
            actions.push(Action::SetAllLinks { settings: link });
        }
        for node in cluster.node_ids() {
            if cluster.disk_settings(node) != Some(disk) {
                actions.push(Action::SetDisk { node, settings: disk });
            }
            if cluster.timing_of(node) != timing {
                actions.push(Action::SetTiming { node, timing });
            }
        }
        actions
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::conditions::default_run;
    use raft_sim::Instant;

    fn under(preset: Preset, seed: u64) -> Cluster {
        let mut cluster = Cluster::new(Settings::plain(), seed).unwrap();
        for action in preset.actions(&cluster) {
            cluster.act(action).unwrap();
        }
        cluster
    }

    #[test]
    fn every_network_preset_is_recognised_after_it_is_applied() {
        for preset in Preset::ALL {
            assert_eq!(Preset::of(&under(preset, 1)), Some(preset));
        }
    }

    #[test]
    fn normal_preset_leads_back_from_every_other() {
        for settings in [Settings::plain(), default_run::settings()] {
            for other in &Preset::ALL[1..] {
                let mut cluster = Cluster::new(settings.clone(), 1).unwrap();
                for preset in [*other, Preset::Normal] {
                    for action in preset.actions(&cluster) {
                        cluster.act(action).unwrap();
                    }
                    assert_eq!(Preset::of(&cluster), Some(preset));
                }
                assert!(cluster.links().all(|link| link.settings == settings.link));
                for node in cluster.node_ids() {
                    assert_eq!(cluster.timing_of(node), settings.timing());
                    assert_eq!(cluster.disk_settings(node), Some(settings.disk));
                }
            }
        }
    }

    /// The time within which a cluster of five nodes elects its first leader.
    const fn elects_within(preset: Preset) -> Micros {
        Micros::from_millis(match preset {
            Preset::Lan => 1_000,
            Preset::Normal | Preset::Flaky => 3_000,
            Preset::Wan => 5_000,
            Preset::Hostile => 15_000,
        })
    }

    #[test]
    fn cluster_with_any_network_preset_elects_a_leader_in_time() {
        for preset in Preset::ALL {
            let within = elects_within(preset);
            for seed in 0..20 {
                let mut cluster = under(preset, seed);
                while cluster.leader().is_none() {
                    assert!(
                        cluster.step() && cluster.now() <= Instant(within.0),
                        "{preset:?}, seed {seed}"
                    );
                }
            }
        }
    }

    /// Shows why the preset for distant machines also changes the timeouts.
    #[test]
    fn default_timeouts_are_too_short_for_distant_machines() {
        let link = Preset::Wan.conditions(&Settings::plain()).link;
        let late = (0..20).filter(|seed| {
            let mut cluster = Cluster::new(Settings::plain(), *seed).unwrap();
            cluster.act(Action::SetAllLinks { settings: link }).unwrap();
            cluster.run_until(Instant(elects_within(Preset::Wan).0));
            cluster.leader().is_none()
        });
        assert!(late.count() > 0);
    }
}
