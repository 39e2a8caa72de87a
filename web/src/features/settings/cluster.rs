//! Settings for client sessions and snapshots.

use crate::features::settings::texts;
use crate::ui::widgets::{Slider, Switch};
use raft_sim::Settings;
use yew::prelude::*;

/// The largest value of the sliders for snapshots, in log entries.
const EVERY_MOST: u32 = 100;

#[derive(Properties, PartialEq)]
pub struct FeaturesProps {
    pub settings: Settings,
    /// Called to start a new run with these settings.
    pub onbegin: Callback<Settings>,
}

#[component]
pub fn Features(props: &FeaturesProps) -> Html {
    let settings = &props.settings;
    let begin = |change: fn(&mut Settings, u32)| {
        let settings = settings.clone();
        props.onbegin.reform(move |value| {
            let mut settings = settings.clone();
            change(&mut settings, value);
            settings
        })
    };
    let on = |change: fn(&mut Settings, u32)| begin(change).reform(u32::from);
    let small = |count: u64| u32::try_from(count).unwrap_or(u32::MAX);
    html! {
        <section class="settings-part" data-features="">
            <h3>{ texts::FEATURES }</h3>
            <Switch name="sessions" label={texts::SESSIONS_SWITCH} help={texts::SESSIONS_HELP} on={settings.client.sessions}
                    onchange={on(|settings, on| settings.client.sessions = on == 1)} />
            <Slider name="snapshot-every" label={texts::SNAPSHOT_EVERY} unit="" value={small(settings.snapshots.every.unwrap_or(0))}
                  most={EVERY_MOST} onchange={begin(|settings, every| {
                      settings.snapshots.every = (every > 0).then_some(u64::from(every));
                  })} />
            <Slider name="snapshot-keep" label={texts::SNAPSHOT_KEEP} unit="" value={small(settings.snapshots.keep)}
                  most={EVERY_MOST} onchange={begin(|settings, keep| settings.snapshots.keep = u64::from(keep))} />
        </section>
    }
}
