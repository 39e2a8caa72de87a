//! Conditions that the user has set in a run (links, disks, clocks, timeouts, rules), copied to a new run. Other
//! actions, such as cutting a link or stopping a node, are not copied.

pub mod default_run;
pub mod deviations;
pub mod forced_election;
pub mod presets;
pub mod rule;
pub mod split;
pub mod texts;
pub mod usual;
pub mod variant;

use crate::conditions::variant::Variant;
use raft_sim::edits::Expression;
use raft_sim::given::Table;
use raft_sim::{
    Action, Cluster, Micros, NodeId, Observed, Run, Settings, SettingsError, Stamped, Timing, traffic,
};

pub const START_WRITING: Action = Action::MeasureWrites {
    pause: traffic::PAUSE,
};

pub const fn starts_writing(action: &Action) -> bool {
    matches!(
        action,
        Action::KeepWriting { .. } | Action::MeasureWrites { .. } | Action::StartWriting { .. }
    )
}

pub const fn stops_writing(action: &Action) -> bool {
    matches!(action, Action::StopWriting | Action::FinishWriting)
}

pub fn edit_action(edit: &Expression) -> Action {
    Action::EditRule {
        rule: edit.rule(),
        text: edit.text().to_owned(),
    }
}

pub const fn is_cut(action: &Action) -> bool {
    matches!(
        action,
        Action::Cut { .. } | Action::CutBoth { .. } | Action::Partition { .. }
    )
}

/// Returns the actions up to the run's current place.
pub fn past_actions(run: &Run) -> &[Stamped] {
    &run.actions()[..run.place().actions]
}

/// Returns `true` for timeouts far above what the network needs, with which a lesson keeps nodes from campaigning.
pub fn is_staged(timing: Timing, settings: &Settings) -> bool {
    let suits_lab_timing = settings.link.latency.0 + settings.disk.flush.0 <= Micros::from_millis(50).0;
    suits_lab_timing && timing.election_timeout_min >= Micros::from_millis(1_500)
}

/// Returns the timing of these settings, or the lab's own in place of a staged one.
pub(crate) fn lab_timing(settings: &Settings) -> Timing {
    if is_staged(settings.timing(), settings) {
        default_run::settings().timing()
    } else {
        settings.timing()
    }
}

/// Returns the timing to which the lab's controls return. A cluster that has left a staged timing does not return to it.
pub fn usual_timing(cluster: &Cluster) -> Timing {
    let first = cluster.settings().timing();
    if cluster.timing_of(NodeId(1)) == first {
        first
    } else {
        lab_timing(cluster.settings())
    }
}

/// Keeps the staging that `from` has left out of the settings of the next run.
fn without_staging(mut settings: Settings, from: &Cluster) -> Settings {
    let usual = usual_timing(from);
    if settings.timing() == from.settings().timing() && settings.timing() != usual {
        settings.election_timeout_min = usual.election_timeout_min;
        settings.election_timeout_max = usual.election_timeout_max;
        settings.heartbeat_interval = usual.heartbeat_interval;
    }
    // A run towards a table has a client that never retries.
    if let Some(table) = from.given().filter(|_| from.first_logs().is_none())
        && (settings.client, settings.limits) == (from.settings().client, from.settings().limits)
    {
        let start = table.start();
        let usual = start.cluster().settings();
        (settings.client, settings.limits) = (usual.client, usual.limits);
    }
    settings
}

/// Starts the run that follows `from`, with its given logs and its client. Also returns `true` if the user has set
/// conditions in `from`, which the run gets only if it `keeps_conditions`.
pub fn next_run(
    from: &Cluster,
    variant: Variant,
    mut settings: Settings,
    seed: u64,
    keeps_conditions: bool,
) -> Result<(Run, bool), SettingsError> {
    let table = from.given();
    let logs = table.filter(|table| table.rows().len() == settings.nodes as usize);
    if table.is_some() {
        // The nodes wait for their given logs, so without those they would never start.
        settings.all_stopped_at_start = logs.is_some();
    }
    let settings = without_staging(settings, from);
    let mut run = variant.start_with_exact(settings, seed, logs.map(Table::action))?;
    let set = copy_actions(from, run.cluster());
    let has_conditions = !set.is_empty();
    // A condition that the new settings do not allow is skipped.
    let set = set.into_iter().filter(|_| keeps_conditions);
    for action in set.chain(from.is_writing().then_some(START_WRITING)) {
        drop(run.act(action));
    }
    Ok((run, has_conditions))
}

/// Returns the actions that copy the conditions set by the user from `from` to `to`. A node that `from` lacks
/// gets the conditions of node 1.
pub fn copy_actions(from: &Cluster, to: &Cluster) -> Vec<Action> {
    let usual = from.settings();
    let new_edits = from.edits().filter(|edit| to.edits().all(|other| other != *edit));
    let mut actions: Vec<_> = new_edits.map(edit_action).collect();
    let link = |a: NodeId, b: NodeId| from.links().find(|link| (link.from, link.to) == (a, b));
    let first = from.links().next().map_or(usual.link, |link| link.settings);
    if first != usual.link && from.links().all(|link| link.settings == first) {
        actions.push(Action::SetAllLinks { settings: first });
    } else {
        let set = to
            .links()
            .filter_map(|target_link| link(target_link.from, target_link.to));
        actions.extend(
            set.filter(|link| link.settings != usual.link)
                .map(|link| Action::SetLink {
                    from: link.from,
                    to: link.to,
                    settings: link.settings,
                }),
        );
    }
    for node in to.node_ids() {
        let source_node = if from.node(node).is_some() {
            node
        } else {
            NodeId(1)
        };
        if let Some(disk_settings) = from
            .disk_settings(source_node)
            .filter(|disk_settings| *disk_settings != usual.disk)
        {
            actions.push(Action::SetDisk {
                node,
                settings: disk_settings,
            });
        }
        let timing = from.timing_of(source_node);
        if timing != usual.timing() && timing != to.timing_of(node) {
            actions.push(Action::SetTiming { node, timing });
        }
        let clock = from.node(source_node).map(|view| view.clock);
        if let Some(clock_settings) =
            clock.filter(|clock_settings| *clock_settings != raft_sim::ClockSettings::TRUE)
        {
            actions.push(Action::SetClock {
                node,
                settings: clock_settings,
            });
        }
    }
    actions
}

/// Returns `true` if a typed command changes the key of the routine writes.
pub fn writes_routine_key(command: &str) -> bool {
    raft_sim::kv::Command::parse(command).is_ok_and(|command| command.key() == traffic::KEY)
}

/// Returns `true` if an action only sets conditions.
pub const fn sets_conditions(action: &Action) -> bool {
    matches!(
        action,
        Action::SetAllLinks { .. }
            | Action::SetLink { .. }
            | Action::SetDisk { .. }
            | Action::SetTiming { .. }
            | Action::SetClock { .. }
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::conditions::presets::{PRESETS, Preset};
    use raft_sim::{ClockSettings, LinkSettings, Settings};

    fn cluster(nodes: u32) -> Cluster {
        let settings = Settings {
            nodes,
            ..Settings::plain()
        };
        Cluster::new(settings, 7).unwrap()
    }

    fn done(mut cluster: Cluster, actions: Vec<Action>) -> Cluster {
        for action in actions {
            cluster.act(action).unwrap();
        }
        cluster
    }

    fn under(preset: &Preset) -> Cluster {
        let cluster = cluster(5);
        let actions = preset.actions(&cluster);
        done(cluster, actions)
    }

    #[test]
    fn network_preset_is_copied_to_clusters_of_other_sizes() {
        for preset in PRESETS {
            for nodes in [3, 5, 7] {
                let to = cluster(nodes);
                let actions = copy_actions(&under(preset), &to);
                assert!(actions.iter().all(sets_conditions));
                assert_eq!(Preset::of(&done(to, actions)), Some(preset), "{nodes}");
            }
        }
    }

    #[test]
    fn new_run_copies_link_and_clock_settings_but_not_stopped_nodes() {
        let (from, to) = (NodeId(2), NodeId(4));
        let link_settings = LinkSettings {
            loss_per_million: 300_000,
            ..Settings::plain().link
        };
        let clock_settings = ClockSettings {
            per_million: 1_200_000,
        };
        let set = [
            Action::SetLink {
                from,
                to,
                settings: link_settings,
            },
            Action::SetClock {
                node: to,
                settings: clock_settings,
            },
        ];
        let mut actions = set.to_vec();
        actions.push(Action::Stop { node: from });
        let before = done(cluster(5), actions);
        assert_eq!(copy_actions(&before, &cluster(5)), set);
        assert_eq!(copy_actions(&before, &cluster(3)), []);
        assert_eq!(copy_actions(&cluster(5), &cluster(3)), []);
    }
}
