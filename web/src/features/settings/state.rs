//! Applies the settings that the user changes.

use crate::features::command_button::CommandButton;
use crate::features::page::Page;
use crate::features::preferences::{self, Preferences};
use crate::features::request::{Reply, Request};
use crate::features::runs::Runs;
use crate::features::settings::texts;
use crate::features::settings::view::SettingsDialog;
use crate::lab::Lab;
use crate::lab::command::Command;
use crate::lab::presets::Preset;
use crate::ui::widgets::Switch;
use raft_sim::{Action, DiskSettings, LinkSettings, NodeId, Observed, Settings, Timing};
use yew::prelude::*;

#[derive(Debug)]
pub enum Msg {
    /// Start a new run with this number of nodes. The seed and the other settings stay the same.
    Size(u32),
    /// Replay the run with these settings.
    PlayAgain(Box<Settings>),
    /// Start a run with these settings, and with this seed or else the current one. A control must not send the seed
    /// that it was rendered with: the click that leaves the seed's field can come before the next rendering.
    Begin(Box<Settings>, Option<u64>),
    /// Change the settings of all links.
    Links(LinkSettings),
    /// Change the settings of all disks.
    Disks(DiskSettings),
    /// Stall all disks, or let them continue.
    StallDisks(bool),
    /// Change the timeouts of all nodes.
    Timings(Timing),
}

#[inline(never)]
pub fn update(msg: Msg, lab: &mut Lab, runs: &mut Runs) -> Reply {
    match msg {
        Msg::Size(nodes) => {
            let settings = Settings {
                nodes,
                ..lab.cluster().settings().clone()
            };
            return runs.restart(settings, lab.cluster().seed(), lab);
        }
        Msg::Begin(settings, seed) => {
            return runs.restart(*settings, seed.unwrap_or(lab.cluster().seed()), lab);
        }
        Msg::PlayAgain(settings) => lab.play_under(*settings),
        Msg::Links(dials) => lab.act_all([Action::SetAllLinks { dials }]),
        Msg::Disks(dials) => lab.set_disks(dials),
        Msg::StallDisks(stall) => lab.stall_disks(stall),
        Msg::Timings(timing) => lab.set_timings(timing),
    }
    Request::Acted.into()
}

/// Changes network conditions or timers, or replays the run with a rule switched on or off.
pub fn command(command: Command, lab: &mut Lab) -> Reply {
    match command {
        Command::Preset(preset) => lab.choose_preset(preset),
        Command::SpreadTimers => lab.spread_timers(),
        Command::AlignTimers => lab.align_timers(),
        Command::UsualTimers => lab.usual_timers(),
        Command::WhatIf(rule) => {
            lab.what_if(rule);
            return Reply::from(Request::CloseOverlay).and(Request::Acted);
        }
        _ => {}
    }
    Request::Acted.into()
}

pub fn dialog(
    page: &Page,
    preferences: &Preferences,
    notice: Html,
    send: &Callback<Msg>,
    prefer: &Callback<preferences::Msg>,
) -> Html {
    let cluster = page.lab.cluster();
    let compact = page.layout.compact;
    let button = |command| {
        html! { <CommandButton {command} facts={page.facts} onclick={page.on(Request::Command)} /> }
    };
    let more = html! { <>
        <Switch name="narration" label={texts::NARRATE} help={texts::NARRATE_HELP} on={preferences.narrates}
                onchange={prefer.reform(preferences::Msg::Narrate)} />
        if !page.facts.real.replays {
            <p class="row-field"><span>{ texts::FINGERPRINT }</span>
                <code data-fingerprint="">{ page.lab.cluster().fingerprint().to_string() }</code></p>
            <p class="quiet">{ texts::FINGERPRINT_HELP }</p>
        }
        <div class="actions">
            if !page.facts.real.replays { { button(Command::Save) } }
            if compact { { button(Command::Keys) } }
        </div>
    </> };
    html! {
        <SettingsDialog settings={cluster.settings().clone()} seed={cluster.seed()}
                        link={cluster.links().next().map(|link| link.dials).unwrap_or_default()}
                        disk={page.lab.disk()} timing={cluster.timing_of(NodeId(1))} preset={Preset::of(cluster)}
                        facts={page.facts} oncommand={page.on(Request::Command)}
                        ontimings={send.reform(Msg::Timings)} onstall={send.reform(Msg::StallDisks)}
                        theme={preferences.theme} letters={preferences.letters}
                        onagain={send.reform(|settings| Msg::PlayAgain(Box::new(settings)))}
                        onbegin={send.reform(|(settings, seed)| Msg::Begin(Box::new(settings), seed))}
                        onlinks={send.reform(Msg::Links)}
                        ondisks={send.reform(|dials: DiskSettings| Msg::Disks(dials))}
                        ontheme={prefer.reform(preferences::Msg::Theme)} onlanguage={page.on(Request::Language)} onletters={prefer.reform(preferences::Msg::Letters)}
                        onclose={page.onclose()} page={more} told={notice} />
    }
}
