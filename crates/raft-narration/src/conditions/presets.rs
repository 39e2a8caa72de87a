//! Presets for links, disks and timeouts, and the actions that apply them to a cluster.

mod table;

use crate::conditions::usual_timing;
use crate::i18n::Text;
use raft_sim::{Action, Cluster, DiskSettings, LinkSettings, Observed, Settings, Timing};
pub use table::PRESETS;

#[derive(Debug, PartialEq, Eq)]
pub struct Preset {
    /// The name of its command, which tests and other pages use.
    pub command: &'static str,
    /// On its button, and in sentences.
    pub name: Text,
    /// In the search, with `help` below it.
    pub label: Text,
    pub help: Text,
    /// `None` for the conditions in the settings of the run.
    conditions: Option<Conditions>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Conditions {
    pub link: LinkSettings,
    pub disk: DiskSettings,
    /// The timeouts of the nodes, or `None` for those from the run's settings.
    pub timing: Option<Timing>,
}

impl Preset {
    /// Returns the conditions of this preset in a run with these settings.
    pub fn conditions(&self, settings: &Settings) -> Conditions {
        self.conditions.unwrap_or(Conditions {
            link: settings.link,
            disk: settings.disk,
            timing: None,
        })
    }

    /// Returns the preset that matches the current links, disks and timeouts of a cluster, or `None` if no
    /// preset does.
    pub fn of(cluster: &Cluster) -> Option<&'static Self> {
        PRESETS.iter().find(|preset| preset.actions(cluster).is_empty())
    }

    /// Returns the preset with these links. A run stores only a preset's actions, and the first of them sets the links.
    pub(crate) fn with_links(link: LinkSettings, settings: &Settings) -> Option<&'static Self> {
        PRESETS
            .iter()
            .find(|preset| preset.conditions(settings).link == link)
    }

    /// Returns the actions that apply the preset, without those that would change nothing.
    pub fn actions(&self, cluster: &Cluster) -> Vec<Action> {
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
    use raft_sim::{Instant, Micros};

    fn under(preset: &Preset, seed: u64) -> Cluster {
        let mut cluster = Cluster::new(Settings::plain(), seed).unwrap();
        for action in preset.actions(&cluster) {
            cluster.act(action).unwrap();
        }
        cluster
    }

    #[test]
    fn every_network_preset_is_recognised_after_it_is_applied() {
        for preset in PRESETS {
            assert_eq!(Preset::of(&under(preset, 1)), Some(preset));
            for settings in [Settings::plain(), default_run::settings()] {
                let told = Preset::with_links(preset.conditions(&settings).link, &settings);
                assert_eq!(told, Some(preset), "the story tells presets apart by their links");
            }
        }
    }

    #[test]
    fn normal_preset_leads_back_from_every_other() {
        for settings in [Settings::plain(), default_run::settings()] {
            for other in &PRESETS[1..] {
                let mut cluster = Cluster::new(settings.clone(), 1).unwrap();
                for preset in [other, &PRESETS[0]] {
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
    fn elects_within(preset: &Preset) -> Micros {
        Micros::from_millis(match preset.command {
            "preset-lan" => 1_000,
            "preset-normal" | "preset-flaky" => 3_000,
            "preset-wan" => 5_000,
            _ => 15_000,
        })
    }

    #[test]
    fn cluster_with_any_network_preset_elects_a_leader_in_time() {
        for preset in PRESETS {
            let within = elects_within(preset);
            for seed in 0..20 {
                let mut cluster = under(preset, seed);
                while cluster.leader().is_none() {
                    assert!(
                        cluster.step() && cluster.now() <= Instant(within.0),
                        "{}, seed {seed}",
                        preset.command
                    );
                }
            }
        }
    }

    /// Shows why the preset for distant machines also changes the timeouts.
    #[test]
    fn default_timeouts_are_too_short_for_distant_machines() {
        let wan = PRESETS
            .iter()
            .find(|preset| preset.command == "preset-wan")
            .unwrap();
        let link = wan.conditions(&Settings::plain()).link;
        let late = (0..20).filter(|seed| {
            let mut cluster = Cluster::new(Settings::plain(), *seed).unwrap();
            cluster.act(Action::SetAllLinks { settings: link }).unwrap();
            cluster.run_until(Instant(elects_within(wan).0));
            cluster.leader().is_none()
        });
        assert!(late.count() > 0);
    }
}
