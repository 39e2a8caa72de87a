//! Applies the settings that the user changes.

use crate::features::command_button::command_button;
use crate::features::page::Page;
use crate::features::preferences::{self, Preferences};
use crate::features::request::{Reply, Request};
use crate::features::settings::texts;
use crate::features::settings::view::SettingsPanel;
use crate::ui::widgets::Switch;
use raft_lab::Lab;
use raft_lab::actions::control::{set_disks, set_timings, stall_disks};
use raft_lab::actions::replay::{replay_with, toggle};
use raft_lab::command::Command;
use raft_lab::visit::runs::Runs;
use raft_narration::conditions::presets::Preset;
use raft_narration::conditions::rule::{Rule, current_settings};
use raft_sim::{Action, DiskSettings, LinkSettings, NodeId, Observed, Settings, Timing};
use yew::prelude::*;

/// Writes the value of a control into the settings.
pub type Change = fn(&mut Settings, u32);

#[derive(Debug)]
pub enum Msg {
    /// Replay the run with these settings.
    PlayAgain(Box<Settings>),
    /// Replay the run with a change of its settings. A control must not send the settings that it was rendered
    /// with: a second click can come before the next rendering.
    Replay(Change, u32),
    /// Replay the run with a rule switched on or off.
    ToggleRule(Rule),
    /// Start a new run with a change of the settings.
    Begin(Change, u32),
    /// Start a new run with this seed.
    Seed(u64),
    /// Change the settings of all links.
    Links(LinkSettings),
    /// Change the settings of all disks.
    Disks(DiskSettings),
    /// Stall all disks, or let them continue.
    StallDisks(bool),
    /// Change the timeouts of all nodes.
    Timings(Timing),
}

pub fn update(msg: Msg, lab: &mut Lab, runs: &mut Runs) -> Reply {
    let mut settings = lab.cluster().settings().clone();
    match msg {
        Msg::Begin(change, value) => {
            change(&mut settings, value);
            runs.restart(settings, lab.cluster().seed(), lab);
        }
        Msg::Seed(seed) => runs.restart(settings, seed, lab),
        Msg::Replay(change, value) => {
            change(&mut settings, value);
            replay_with(lab, settings);
        }
        Msg::ToggleRule(rule) => toggle(lab, rule),
        Msg::PlayAgain(settings) => replay_with(lab, *settings),
        Msg::Links(new_settings) => lab.act_all([Action::SetAllLinks {
            settings: new_settings,
        }]),
        Msg::Disks(new_settings) => set_disks(lab, new_settings),
        Msg::StallDisks(stall) => stall_disks(lab, stall),
        Msg::Timings(timing) => set_timings(lab, timing),
    }
    Request::RunChanged.into()
}

pub fn view(
    page: &Page,
    preferences: &Preferences,
    send: &Callback<Msg>,
    onpreference: &Callback<preferences::Msg>,
) -> Html {
    let cluster = page.lab.cluster();
    let disks = || cluster.node_ids().filter_map(|node| cluster.disk_settings(node));
    let disk = disks().min_by_key(|disk| disk.flush).unwrap_or_default();
    let slowest_disk = disks()
        .map(|disk| disk.flush)
        .max()
        .filter(|flush| *flush != disk.flush);
    let button = |command| command_button(page, command, "");
    let more = html! { <>
        <Switch name="narration" label={texts::NARRATE.now()} help={texts::NARRATE_HELP.now()} on={preferences.narration_on}
                onchange={onpreference.reform(preferences::Msg::Narrate)} />
        if !page.facts.real.replays {
            <p class="row-field"><span>{ texts::FINGERPRINT.now() }</span>
                <code data-fingerprint="">{ page.lab.cluster().fingerprint().to_string() }</code></p>
            <p class="quiet">{ texts::FINGERPRINT_HELP.now() }</p>
        }
        <div class="actions">
            if !page.facts.real.replays { { button(Command::Save) } }
            { button(Command::Keys) }
        </div>
    </> };
    html! {
        <SettingsPanel settings={current_settings(cluster)} seed={cluster.seed()}
                        link={cluster.links().next().map(|link| link.settings).unwrap_or_default()}
                        {disk} {slowest_disk} timing={cluster.timing_of(NodeId(1))} preset={Preset::of(cluster)}
                        facts={page.facts} oncommand={page.on(Request::Command)}
                        send={send.clone()}
                        theme={preferences.theme} single_keys={preferences.single_keys}
                        ontheme={onpreference.reform(preferences::Msg::Theme)} onlanguage={page.on(Request::Language)}
                        onsinglekeys={onpreference.reform(preferences::Msg::SingleKeys)}
                        page={more} />
    }
}
