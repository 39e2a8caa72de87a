//! The timeline component. yew renders it when the run changes; the playhead and the clock are updated
//! without yew.

use crate::browser::listen::SizeObserver;
use crate::browser::window;
use crate::features::timeline::content::{Bar, Lane, TermBand, Tick, TimelineView, ViolationFlag};
use crate::features::timeline::room::{FittedLabels, LABEL_INDENT};
use crate::features::timeline::writes::{Gap, WritesView};
use crate::i18n;
use crate::stage::scene::hue;
use crate::ui::geometry::decimal;
use raft_lab::Lab;
use raft_lab::playback::span::Span;
use raft_lab::playback::time::Zoom;
use raft_narration::format::seconds;
use raft_sim::{EventId, Instant};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, Node};
use yew::prelude::*;

/// The moving elements of the timeline, and the clock. They are updated without the virtual DOM.
#[derive(Clone, Default, PartialEq)]
pub struct Playhead {
    pub slider: NodeRef,
    /// The playhead, a vertical line at the current time.
    pub line: NodeRef,
    /// The shading of the time after the end of the run.
    pub future_shading: NodeRef,
    clock: NodeRef,
    drawn: Rc<Positions>,
}

/// The playhead moves in whole steps. A step is half a pixel wide, or one pixel of the screen if that is less.
const STEPS_PER_PIXEL_MIN: f64 = 2.0;

/// An element and the position, as a fraction of the timeline, at which it was last drawn.
type Position = Option<(Option<Node>, f64)>;

/// The last drawn positions of the playhead and of the run's end.
#[derive(Default, PartialEq)]
struct Positions {
    line: RefCell<Position>,
    future_shading: RefCell<Position>,
    /// The number of steps between the two ends of the timeline, or 0 until it is measured.
    steps: Cell<f64>,
}

impl Playhead {
    /// Moves the playhead to `now`, and the shading of the time after the run to `end`.
    pub fn place(&self, now: Instant, end: Instant, shown: Span) {
        // `transform` moves an element without repainting the page. An element whose position has not changed
        // is skipped.
        let shift = |node: &NodeRef, drawn: &RefCell<Position>, part: f64| {
            let steps = self.drawn.steps.get();
            let part = if steps > 0.0 {
                (part * steps).round() / steps
            } else {
                part
            };
            let position = Some((node.get(), part));
            if *drawn.borrow() != position
                && let Some(element) = node.cast::<HtmlElement>()
            {
                drawn.replace(position);
                let _ = element
                    .style()
                    .set_property("transform", &format!("translateX({})", percent(part)));
            }
        };
        let here = shown.position(now);
        // The line is hidden while the current time is outside the part of the run that the timeline shows.
        let outside = !(0.0..=1.0).contains(&here);
        if let Some(line) = self
            .line
            .cast::<HtmlElement>()
            .filter(|line| line.hidden() != outside)
        {
            line.set_hidden(outside);
        }
        shift(&self.line, &self.drawn.line, here.clamp(0.0, 1.0));
        shift(
            &self.future_shading,
            &self.drawn.future_shading,
            shown.position(end).clamp(0.0, 1.0),
        );
    }

    pub fn clock_view(&self) -> Html {
        html! {
            <output translate="no" class="clock" data-clock="" aria-live="off"><span ref={self.clock.clone()}>{ "0.000 s" }</span></output>
        }
    }

    /// Shows the time on the clock.
    pub fn show_time(&self, now: Instant) {
        let Some(clock) = self.clock.cast::<HtmlElement>() else {
            return;
        };
        // Change the existing text node, because a new one would cause another layout.
        let Some(text_node) = clock.first_child() else {
            return;
        };
        let (old, new) = (text_node.node_value().unwrap_or_default(), seconds(now));
        if new != old {
            text_node.set_node_value(Some(&new));
        }
        if new.len() != old.len() {
            let _ = clock
                .style()
                .set_property("min-width", &format!("{}ch", new.len()));
        }
    }

    /// Updates the time for screen readers. Called less often than [`Self::show_time`].
    pub fn update_aria(&self, lab: &Lab) {
        let Some(slider) = self.slider.cast::<Element>() else {
            return;
        };
        let now = lab.now();
        let end = lab.end();
        let millis = |at: Instant| (at.0 / 1_000).to_string();
        let _ = slider.set_attribute("aria-valuenow", &millis(now));
        let _ = slider.set_attribute("aria-valuemax", &millis(end));
        // Firefox translates this attribute anew whenever it changes.
        let _ = match !lab.playing() || slider.matches(":focus") == Ok(true) {
            true => slider.set_attribute("aria-valuetext", &i18n::time_of(&seconds(now), &seconds(end))),
            false => slider.remove_attribute("aria-valuetext"),
        };
    }
}

#[derive(Properties, PartialEq)]
pub struct TimelineProps {
    pub view: Rc<TimelineView>,
    pub head: Playhead,
    pub onseek: Callback<Instant>,
    /// Called with the number of milliseconds by which to move the current time. A negative number moves it
    /// back.
    pub onnudge: Callback<i64>,
    /// Called with the violation whose flag the user clicks.
    pub onevent: Callback<EventId>,
    /// Called with the index of the action to go to.
    pub onaction: Callback<usize>,
    pub onzoom: Callback<Zoom>,
}

/// The pointers that are pressed on the timeline (fingers, or the mouse), and what moving them does.
#[derive(Default)]
struct Gesture {
    /// The id of each pointer, and its position as a fraction of the width.
    fingers: Vec<(i32, f64)>,
    /// True if a single pointer scrolls the timeline instead of moving the playhead.
    is_panning: bool,
    /// True if the pointer drags the strip below the timeline.
    strip: bool,
}

/// The zoom factor for one notch of the mouse wheel.
const WHEEL_ZOOM_FACTOR: f64 = 1.25;
/// The upper edge of the area in which a pointer drags the strip below the timeline, in pixels. While the
/// timeline is zoomed in, the strip shows which part of the run is visible.
const STRIP_TOP: f64 = 67.0;
/// The vertical position and the height of the bands, in pixels. They must match `.timeline-frame` in
/// style.css. The labels of terms are above the bands, those of commands below.
const BAND_TOP: f64 = 16.0;
const BAND_HEIGHT: f64 = 32.0;
/// The horizontal distance over which a bar bends on each side of a lane change, in pixels.
const BEND_WIDTH: f64 = 8.0;
/// The vertical position of the writes, and the diameter of their dots, in pixels.
const WRITES_MIDDLE: f64 = 52.5;
const DOT_SIZE: f64 = 5.0;

#[component]
pub fn Timeline(props: &TimelineProps) -> Html {
    let gesture = use_mut_ref(Gesture::default);
    let width = use_state_eq(|| 0.0);
    {
        let (head, width) = (props.head.clone(), width.setter());
        use_effect_with((), move |()| {
            let watch = head.slider.cast::<Element>().map(|slider| {
                let element = slider.clone();
                SizeObserver::new(&slider, move || {
                    let pixels = f64::from(element.client_width());
                    head.drawn
                        .steps
                        .set(pixels * window().device_pixel_ratio().max(STEPS_PER_PIXEL_MIN));
                    width.set(pixels);
                })
            });
            move || drop(watch)
        });
    }
    let shown = props.view.shown;
    let zoomed = props.view.part.is_some();
    // Measure the timeline through its `NodeRef`: yew handles events at the root element, so `current_target`
    // is not the timeline.
    let bounds = {
        let slider = props.head.slider.clone();
        move || {
            slider
                .cast::<Element>()
                .map(|slider| slider.get_bounding_client_rect())
        }
    };
    let fraction_of = {
        let bounds = bounds.clone();
        move |x: i32| {
            let bounds = bounds()?;
            Some((f64::from(x) - bounds.left()) / bounds.width().max(1.0))
        }
    };
    let onpointerdown = {
        let (gesture, fraction_of, slider) =
            (gesture.clone(), fraction_of.clone(), props.head.slider.clone());
        let (onevent, onaction) = (props.onevent.clone(), props.onaction.clone());
        let (onseek, onzoom) = (props.onseek.clone(), props.onzoom.clone());
        Callback::from(move |event: PointerEvent| {
            let Some(part) = fraction_of(event.client_x()).filter(|_| event.button() == 0) else {
                return;
            };
            if let Some(broken) = number_attribute(&event, "data-flag") {
                return onevent.emit(EventId(broken));
            }
            if let Some(action) = number_attribute(&event, "data-action") {
                return onaction.emit(usize::try_from(action).unwrap_or(usize::MAX));
            }
            if let Some(slider) = slider.cast::<Element>() {
                let _ = slider.set_pointer_capture(event.pointer_id());
            }
            let low = bounds().is_some_and(|bounds| f64::from(event.client_y()) - bounds.top() >= STRIP_TOP);
            let mut gesture = gesture.borrow_mut();
            gesture.fingers.push((event.pointer_id(), part));
            if gesture.fingers.len() == 1 {
                (gesture.strip, gesture.is_panning) = (zoomed && low, event.shift_key());
                if gesture.strip {
                    onzoom.emit(Zoom::At(part));
                } else if !gesture.is_panning {
                    onseek.emit(shown.moment(part));
                }
            }
        })
    };
    let onpointermove = {
        let (gesture, fraction_of) = (gesture.clone(), fraction_of.clone());
        let (onseek, onzoom) = (props.onseek.clone(), props.onzoom.clone());
        Callback::from(move |event: PointerEvent| {
            let mut gesture = gesture.borrow_mut();
            let (Some(part), Some(which)) = (
                fraction_of(event.client_x()),
                gesture
                    .fingers
                    .iter()
                    .position(|(finger, _)| *finger == event.pointer_id()),
            ) else {
                return;
            };
            let before = std::mem::replace(&mut gesture.fingers[which].1, part);
            match *gesture.fingers {
                // Pinch zoom: each finger stays on the same instant of the run.
                [(_, one), (_, two)] => {
                    let other = if which == 0 { two } else { one };
                    let times = (before - other).abs() / (part - other).abs().max(0.01);
                    onzoom.emit(Zoom::ScaleAround {
                        position: other,
                        times,
                    });
                }
                [_] if gesture.strip => onzoom.emit(Zoom::At(part)),
                [_] if gesture.is_panning => onzoom.emit(Zoom::Pan(before - part)),
                [_] => onseek.emit(shown.moment(part)),
                _ => {}
            }
        })
    };
    let release = Callback::from(move |event: PointerEvent| {
        let mut gesture = gesture.borrow_mut();
        gesture
            .fingers
            .retain(|(finger, _)| *finger != event.pointer_id());
        // After a pinch, the finger that is still down does not move the playhead.
        gesture.is_panning |= !gesture.fingers.is_empty();
    });
    let onwheel = {
        let onzoom = props.onzoom.clone();
        Callback::from(move |event: WheelEvent| {
            let (x, y) = (event.delta_x(), event.delta_y());
            if x.abs() > y.abs() || event.shift_key() {
                onzoom.emit(Zoom::Pan((x + y).signum() / 10.0));
            } else if y != 0.0
                && let Some(position) = fraction_of(event.client_x())
            {
                let times = if y > 0.0 {
                    WHEEL_ZOOM_FACTOR
                } else {
                    1.0 / WHEEL_ZOOM_FACTOR
                };
                onzoom.emit(Zoom::ScaleAround { position, times });
            }
        })
    };
    let onkeydown = {
        let (onseek, onnudge) = (props.onseek.clone(), props.onnudge.clone());
        Callback::from(move |event: KeyboardEvent| {
            match event.key().as_str() {
                "ArrowLeft" | "ArrowDown" => onnudge.emit(-5),
                "ArrowRight" | "ArrowUp" => onnudge.emit(5),
                "PageDown" => onnudge.emit(-100),
                "PageUp" => onnudge.emit(100),
                "Home" => onseek.emit(Instant::ZERO),
                "End" => onseek.emit(Instant(u64::MAX)),
                _ => return,
            }
            event.prevent_default();
        })
    };
    html! {
        <div class="timeline" translate="no" ref={props.head.slider.clone()} data-timeline="" role="slider" tabindex="0"
             aria-label={i18n::TIMELINE.now()} aria-valuemin="0" aria-valuenow="0" {onkeydown} {onpointerdown}
             {onwheel} data-zoomed={if zoomed { "true" } else { "false" }} {onpointermove} onpointerup={release.clone()} onpointercancel={release}>
            <TimelineSvg view={props.view.clone()} width={*width} />
            <div class="timeline-head" aria-hidden="true">
                <div class="timeline-frame"><div ref={props.head.future_shading.clone()} class="beyond" /></div>
                <div ref={props.head.line.clone()} class="head-place">
                    <svg class="head-sign" width="12" height="68" viewBox="-6 0 12 68">
                        <path class="head-line" d="M0 13V50" />
                        <circle class="head-knob" cx="0" cy="49.5" r="4.5" />
                    </svg>
                </div>
            </div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct TimelineSvgProps {
    view: Rc<TimelineView>,
    width: f64,
}

/// The bands, bars, marks and flags, rendered only when one of them changes.
#[component]
fn TimelineSvg(props: &TimelineSvgProps) -> Html {
    let (view, width) = (&props.view, props.width);
    let fitting = FittedLabels::of(view, width);
    let x = |position: f64| pixels(position * width);
    let band = |(band, name): (&TermBand, &String)| {
        html! {
            <>
                <rect class="band" data-hue={hue(band.term).to_string()} x={x(band.from)} y={pixels(BAND_TOP)}
                      width={x(band.to - band.from)} height={pixels(BAND_HEIGHT)} />
                if !name.is_empty() { <text class="band-label" x={pixels(band.from * width + 2.0)} y="11">{ name }</text> }
            </>
        }
    };
    let bars = view.bars.iter().zip(&fitting.bars);
    html! {
        <svg class="timeline-art" width="100%" height="100%" aria-hidden="true">
            <rect class="timeline-paper" width="100%" y={pixels(BAND_TOP)} height={pixels(BAND_HEIGHT)} />
            { for view.bands.iter().zip(&fitting.bands).map(band) }
            { for view.bars.iter().map(|bar| lanes(bar, width)) }
            { for view.ticks.iter().filter(|tick| tick.is_partition).map(|tick| html! {
                <path class="split" d={format!("M{} 14V50", x(tick.at))} />
            }) }
            { for bars.map(|(shown, (lane, name))| bar(shown, *lane, name, width)) }
            { writes(&view.writes, width) }
            { for fitting.gaps.iter().map(|(middle, text)| html! {
                <text class="outage-text" data-outage="" x={pixels(*middle)} y="66">{ text }</text>
            }) }
            { for view.ticks.iter().zip(&fitting.ticks).map(|(tick, fits)| mark(tick, *fits, width)) }
            { for view.flags.iter().map(|shown| flag(shown, width)) }
            if let Some((from, to)) = view.part {
                <rect class="strip" x="0" y="68" width="100%" height="4" rx="2" />
                <rect class="strip-part" x={percent(from)} y="68" width={percent((to - from).max(0.01))} height="4" rx="2" />
            }
        </svg>
    }
}

fn percent(part: f64) -> String {
    let mut text = decimal(part * 100.0, 3);
    text.push('%');
    text
}

fn pixels(length: f64) -> String {
    decimal(length, 1)
}

#[allow(clippy::cast_precision_loss, reason = "a handful of lanes")]
impl Lane {
    fn height(self) -> f64 {
        BAND_HEIGHT / self.count as f64
    }

    fn top(self) -> f64 {
        BAND_TOP + self.height() * self.number as f64
    }

    fn middle(self) -> f64 {
        self.top() + self.height() / 2.0
    }
}

/// The background of the lanes of a leader's bar, in the color of its term. Drawn only where the timeline is
/// divided into several lanes.
fn lanes(bar: &Bar, width: f64) -> Html {
    let ends = bar.lanes.iter().skip(1).map(|(from, _)| *from);
    let lanes = bar.lanes.iter().zip(ends.chain([bar.to]));
    let lanes = lanes.filter(|((_, lane), _)| lane.count > 1);
    lanes
        .map(|((from, lane), to)| {
            html! {
                <rect class="lane-band" data-hue={hue(bar.term).to_string()} x={pixels(from * width)} y={pixels(lane.top())}
                      width={pixels((to - from) * width)} height={pixels(lane.height())} />
            }
        })
        .collect()
}

/// A leader's bar with its name. The bar bends where it changes lanes.
fn bar(bar: &Bar, named: usize, name: &str, width: f64) -> Html {
    let many = bar.lanes.iter().any(|(_, lane)| lane.count > 2);
    let thickness: f64 = if many { 8.0 } else { 12.0 };
    let (from, to) = (bar.from * width, (bar.to * width).max(bar.from * width + 1.5));
    // The ends are round, unless the bar is too short for that.
    let short = to - from <= thickness;
    let round = if short { 0.0 } else { thickness / 2.0 };
    let mut path = String::new();
    for (number, (at, lane)) in bar.lanes.iter().enumerate() {
        let (at, y) = (at * width, pixels(lane.middle()));
        if number == 0 {
            path = format!("M{} {y}", pixels(from + round));
        } else {
            let begin = (at - BEND_WIDTH).max(from + round);
            path += &format!(
                "H{}L{} {y}",
                pixels(begin),
                pixels((at + BEND_WIDTH).min(to - round))
            );
        }
    }
    path += &format!("H{}", pixels(to - round));
    let (at, lane) = bar.lanes.get(named).copied().unwrap_or((bar.from, Lane::WHOLE));
    let bend_offset = if named > 0 { BEND_WIDTH / 2.0 } else { 0.0 };
    html! {
        <g data-hue={hue(bar.term).to_string()}>
            <path class="bar" d={path} stroke-width={pixels(thickness)} stroke-linecap={if short { "butt" } else { "round" }}>
                <title>{ &bar.title }</title>
            </path>
            if !name.is_empty() {
                <text class="bar-name" x={pixels(at * width + LABEL_INDENT + bend_offset)} y={pixels(lane.middle() + 3.5)}>{ name }</text>
            }
        </g>
    }
}

/// The dots of the confirmed writes, as one path for each term, and a line through each outage.
fn writes(view: &WritesView, width: f64) -> Html {
    let y = pixels(WRITES_MIDDLE);
    let line = |from: f64, to: f64| format!("M{},{y}H{}", pixels(from), pixels(to));
    let term = |dots: &[(f64, u64)]| {
        // Dots that touch are drawn as one line, which is cheaper.
        let runs = dots.chunk_by(|a, b| (b.0 - a.0) * width < DOT_SIZE);
        let path: String = runs
            .map(|run| line(run[0].0 * width, run[run.len() - 1].0 * width))
            .collect();
        html! { <path class="writes" data-hue={hue(dots[0].1).to_string()} d={path} stroke-width={pixels(DOT_SIZE)} /> }
    };
    let gap = |gap: &Gap| {
        let middle = f64::midpoint(gap.from, gap.to) * width;
        let half = ((gap.to - gap.from) * width / 2.0 - DOT_SIZE).max(2.0);
        line(middle - half, middle + half)
    };
    let gaps: String = view.gaps.iter().map(gap).collect();
    html! {
        <g>
            { for view.dots.chunk_by(|a, b| a.1 == b.1).map(term) }
            if !gaps.is_empty() {
                <path class="outage-clearing" d={gaps.clone()} />
                <path class="outage" d={gaps} />
            }
        </g>
    }
}

fn mark(tick: &Tick, named: bool, width: f64) -> Html {
    let at = tick.at * width;
    let x = pixels(at);
    html! {
        <g class="tick" data-action={tick.action.to_string()}>
            <title>{ &tick.title }</title>
            <path class="tick-room" d={format!("M{} 48h8v18h-8z", pixels(at - 4.0))} />
            <path class="tick-sign" d={format!("M{x} 49v5")} />
            if named { <text class="tick-text" {x} y="66">{ &tick.text }</text> }
        </g>
    }
}

/// The flag of a violated invariant. Its hit area is wide enough for a finger, and starts below the labels of
/// the terms so that it does not cover them.
fn flag(flag: &ViolationFlag, width: f64) -> Html {
    let at = flag.at * width;
    html! {
        <g class="flag" data-flag={flag.event.0.to_string()}>
            <title>{ &flag.title }</title>
            <path class="flag-room" d={format!("M{} 10h24v24h-24z", pixels(at - 8.0))} />
            <path class="flag-sign" d={format!("M{x} 16v36M{x} 16h9l-3 4l3 4h-9", x = pixels(at))} />
        </g>
    }
}

/// Returns the number in attribute `name` of the element under the pointer, or of its closest ancestor with
/// that attribute.
fn number_attribute(event: &PointerEvent, name: &str) -> Option<u64> {
    let target: Element = event.target()?.dyn_into().ok()?;
    let element = target.closest(&format!("[{name}]")).ok()??;
    element.get_attribute(name)?.parse().ok()
}
