//! Form fields for disk, clock and timeouts, for one node or for all.

use crate::features::inspector::content::NodeSettings;
use crate::features::inspector::content::settings::{
    with_heartbeat, with_max_election_timeout, with_min_election_timeout,
};
use crate::features::inspector::texts;
use crate::features::inspector::view::{act, millis};
use crate::i18n::Text;
use crate::ui::widgets::{Slider, fold};
use raft_narration::format::span;
use raft_sim::{Action, ClockSettings, DiskSettings, Micros, Running, Timing};
use yew::prelude::*;

/// Longest disk write that can be set, in milliseconds.
const FLUSH_MAX_MILLIS: u32 = 5_000;
/// Up to here, it can be set to the millisecond.
const FLUSH_FINE_MAX_MILLIS: u32 = 200;
/// Longest election timeout that can be set, in milliseconds.
const TIMEOUT_MAX_MILLIS: u32 = 4_000;
/// Shortest election timeout and heartbeat interval that can be set, in milliseconds. The heartbeat interval is
/// at most half the election timeout, and intervals below 1 ms are rejected.
const TIMING_MIN_MILLIS: u32 = 2;
/// Amounts by which a clock can be set forward.
const CLOCK_JUMPS: [Micros; 2] = [Micros::from_millis(50), Micros::from_millis(500)];

const fn span_of(millis: u32) -> Micros {
    Micros::from_millis(millis as u64)
}

#[derive(Properties, PartialEq)]
pub struct DiskSettingsProps {
    /// The `data-command` attributes of the two sliders: write time and jitter.
    pub names: [&'static str; 2],
    pub settings: DiskSettings,
    /// The longest write time, if the disks differ. `settings` are then those of the quickest.
    #[prop_or_default]
    pub slowest: Option<Micros>,
    pub onchange: Callback<DiskSettings>,
}

/// Disk settings of one node or of all nodes.
#[component]
pub fn DiskSettingsForm(props: &DiskSettingsProps) -> Html {
    let settings = props.settings;
    let onflush = props.onchange.reform(move |value| {
        let flush = span_of(value);
        DiskSettings {
            flush,
            jitter: settings.jitter.min(flush),
        }
    });
    let onjitter = props.onchange.reform(move |value| DiskSettings {
        jitter: span_of(value).min(settings.flush),
        ..settings
    });
    html! {
        <div class="sliders">
            <Slider name={props.names[0]} label={texts::WRITE_TIME.now()} unit="ms" value={millis(settings.flush)} max={FLUSH_MAX_MILLIS}
                  fine_max={FLUSH_FINE_MAX_MILLIS} differs_up_to={props.slowest.map(millis)} onchange={onflush} />
            <Slider name={props.names[1]} label={texts::WRITE_JITTER.now()} unit="ms" value={millis(settings.jitter)}
                  max={millis(settings.flush)} fine_max={FLUSH_FINE_MAX_MILLIS} onchange={onjitter} />
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub struct TimingSettingsProps {
    /// The `data-command` attributes of the sliders: shortest timeout, longest timeout, heartbeat interval.
    /// A slider without one is left out.
    pub names: [Option<&'static str>; 3],
    pub timing: Timing,
    pub onchange: Callback<Timing>,
}

/// Timeout settings of one node or of all nodes.
#[component]
pub fn TimingSettingsForm(props: &TimingSettingsProps) -> Html {
    let timing = props.timing;
    let slider = |name: Option<&'static str>,
                  label: Text,
                  span,
                  max: u32,
                  change: fn(Timing, Micros) -> Timing| {
        let onchange = props
            .onchange
            .reform(move |value: u32| change(timing, span_of(value)));
        html! {
            if let Some(name) = name {
                <Slider {name} label={label.now()} unit="ms" value={millis(span)} min={TIMING_MIN_MILLIS} {max} {onchange} />
            }
        }
    };
    let [shortest, longest, heartbeat] = props.names;
    html! {
        <div class="sliders">
            { slider(shortest, texts::TIMEOUT_MIN, timing.election_timeout_min, TIMEOUT_MAX_MILLIS, with_min_election_timeout) }
            { slider(longest, texts::TIMEOUT_MAX, timing.election_timeout_max, TIMEOUT_MAX_MILLIS, with_max_election_timeout) }
            { slider(heartbeat, texts::HEARTBEAT_INTERVAL, timing.heartbeat_interval, 500, with_heartbeat) }
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub struct NodeSettingsProps {
    pub settings: NodeSettings,
    /// Called with actions to apply to the cluster.
    pub onact: Callback<Vec<Action>>,
}

/// Disk, clock and timeout settings of a node, collapsed by default.
#[component]
pub fn NodeSettingsForm(props: &NodeSettingsProps) -> Html {
    let NodeSettings {
        node,
        running,
        disk,
        stalled,
        clock_percent,
        timing,
    } = props.settings;
    let onact = &props.onact;
    let ondisk = onact.reform(move |settings| vec![Action::SetDisk { node, settings }]);
    let onclock = onact.reform(move |percent: u32| {
        let per_million = (percent * 10_000).clamp(ClockSettings::SLOWEST, ClockSettings::FASTEST);
        vec![Action::SetClock {
            node,
            settings: ClockSettings { per_million },
        }]
    });
    let ontiming = onact.reform(move |timing| vec![Action::SetTiming { node, timing }]);
    let content = html! {
        <>
            <h3 class="part">{ texts::DISK.now() }</h3>
            <DiskSettingsForm names={["node-flush", "node-flush-jitter"]} settings={disk} onchange={ondisk} />
            <div class="actions">
                if stalled {
                    { act("unstall-disk", texts::RESUME_DISK.into(), onact, Action::UnstallDisk { node }) }
                } else {
                    { act("stall-disk", texts::STALL_DISK.into(), onact, Action::StallDisk { node }) }
                }
                if running == Running::Running {
                    { act("fail-disk", texts::FAIL_DISK.into(), onact, Action::FailDisk { node }) }
                    { act("tear-write", texts::CRASH_IN_WRITE.into(), onact, Action::TearWrite { node }) }
                }
            </div>
            <h3 class="part">{ texts::CLOCK.now() }</h3>
            <div class="sliders">
                <Slider name="clock-rate" label={texts::CLOCK_SPEED.now()} unit="%" value={clock_percent} min={50} max={200}
                      onchange={onclock} />
            </div>
            <div class="actions">
                { for CLOCK_JUMPS.into_iter().zip(["jump-clock", "jump-clock-more"]).map(|(by, name)| {
                    act(name, texts::set_clock_ahead(&span(by)), onact, Action::JumpClock { node, by })
                }) }
            </div>
            <h3 class="part">{ texts::TIMEOUTS.now() }</h3>
            <TimingSettingsForm names={["node-timeout-min", "node-timeout-max", "node-heartbeat"].map(Some)} {timing} onchange={ontiming} />
        </>
    };
    fold("node-settings", texts::DISK_CLOCK_TIMEOUTS, false, content)
}
