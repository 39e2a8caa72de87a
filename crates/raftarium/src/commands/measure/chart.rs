//! Draws cumulative distributions as an SVG file with a light and a dark theme.

use super::THOUSANDTHS_PER_UNIT;
use raft_sim::metrics::Distribution;
use std::fmt::Write;

const WIDTH: f64 = 720.0;
const PANEL_HEIGHT: f64 = 210.0;
const MARGIN_LEFT: f64 = 56.0;
const MARGIN_RIGHT: f64 = 24.0;
const MARGIN_TOP: f64 = 44.0;
const PLOT_HEIGHT: f64 = 112.0;

pub(crate) struct Curve<'a> {
    pub title: &'static str,
    pub unit: &'static str,
    pub values: &'a Distribution,
}

/// Returns an SVG image with one panel for each curve that has values.
pub(crate) fn svg(title: &str, curves: &[Curve<'_>]) -> String {
    let curves: Vec<_> = curves.iter().filter(|curve| !curve.values.is_empty()).collect();
    let height = 48.0 + PANEL_HEIGHT * curves.len() as f64;
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {WIDTH} {height}\" width=\"{WIDTH}\" height=\"{height}\" \
         role=\"img\" aria-label=\"{title}\">\n<style>\n\
         svg {{ color-scheme: light dark; font: 12px system-ui, sans-serif; background: #fcfcfb }}\n\
         text {{ fill: #52514e }} .name {{ fill: #0b0b0b; font-weight: 600; font-size: 14px }}\n\
         .curve {{ fill: none; stroke: #2a78d6; stroke-width: 2; stroke-linejoin: round }}\n\
         .below {{ fill: #2a78d6; opacity: .1 }} .grid {{ stroke: #e4e3df }} .mark {{ stroke: #898781; stroke-dasharray: 2 3 }}\n\
         @media (prefers-color-scheme: dark) {{\n\
         svg {{ background: #1a1a19 }} text {{ fill: #c3c2b7 }} .name {{ fill: #fff }} .curve {{ stroke: #3987e5 }}\n\
         .below {{ fill: #3987e5; opacity: .16 }} .grid {{ stroke: #33332f }} }}\n</style>\n"
    );
    let _ = writeln!(svg, "<text x=\"{MARGIN_LEFT}\" y=\"26\">{title}</text>");
    for (position, curve) in curves.iter().enumerate() {
        let _ = writeln!(
            svg,
            "<g transform=\"translate(0 {})\">",
            36.0 + PANEL_HEIGHT * position as f64
        );
        panel(&mut svg, curve);
        svg.push_str("</g>\n");
    }
    svg.push_str("</svg>\n");
    svg
}

fn panel(svg: &mut String, curve: &Curve<'_>) {
    let at = |part| curve.values.per_thousand(part).unwrap_or_default() as f64 / THOUSANDTHS_PER_UNIT;
    // The axis ends near the 99.9th percentile. After that, the curve is almost flat, but would take most of
    // the width.
    let (step, axis_max) = ticks(at(999).max(at(990) * 1.05));
    let x = |value: f64| MARGIN_LEFT + (value / axis_max).min(1.0) * (WIDTH - MARGIN_LEFT - MARGIN_RIGHT);
    let y = |part: f64| MARGIN_TOP + (1.0 - part) * PLOT_HEIGHT;
    let _ = writeln!(
        svg,
        "<text class=\"name\" x=\"{MARGIN_LEFT}\" y=\"20\">{}</text>\
         <text x=\"{}\" y=\"20\" text-anchor=\"end\">p50 {} · p90 {} · p99 {} · max {} {}</text>",
        curve.title,
        WIDTH - MARGIN_RIGHT,
        format_short(at(500)),
        format_short(at(900)),
        format_short(at(990)),
        format_short(at(1_000)),
        curve.unit
    );
    for percent in [0, 50, 90, 100] {
        let y = y(f64::from(percent) / 100.0);
        let _ = writeln!(
            svg,
            "<path class=\"grid\" d=\"M{MARGIN_LEFT} {y:.1}H{}\"/><text x=\"{}\" y=\"{:.1}\" text-anchor=\"end\">{percent} %</text>",
            WIDTH - MARGIN_RIGHT,
            MARGIN_LEFT - 8.0,
            y + 4.0
        );
    }
    let mut tick = 0.0;
    while tick <= axis_max * 1.000_1 {
        let _ = writeln!(
            svg,
            "<text x=\"{:.1}\" y=\"{}\" text-anchor=\"middle\">{}</text>",
            x(tick),
            MARGIN_TOP + PLOT_HEIGHT + 18.0,
            format_short(tick)
        );
        tick += step;
    }
    let path = path(curve, axis_max, x, y);
    let _ = writeln!(
        svg,
        "<path class=\"below\" d=\"{path}V{0:.1}H{MARGIN_LEFT}Z\"/><path class=\"curve\" d=\"{path}\"/>",
        y(0.0)
    );
    for part in [500, 990] {
        let _ = writeln!(
            svg,
            "<path class=\"mark\" d=\"M{:.1} {:.1}V{:.1}\"/>",
            x(at(part)),
            y(part as f64 / 1_000.0),
            y(0.0)
        );
    }
}

/// Returns the step curve of a distribution as an SVG path. Steps narrower than half a pixel are left out.
fn path(curve: &Curve<'_>, axis_max: f64, x: impl Fn(f64) -> f64, y: impl Fn(f64) -> f64) -> String {
    let all = curve.values.len();
    let share = |cumulative: u64| cumulative as f64 / all as f64;
    let mut path = format!("M{MARGIN_LEFT} {:.1}", y(0.0));
    let (mut cumulative, mut last_x) = (0, MARGIN_LEFT);
    for (value, count) in curve.values.iter() {
        cumulative += count;
        let value = value as f64 / THOUSANDTHS_PER_UNIT;
        let current_x = x(value);
        if value > axis_max {
            break;
        }
        if current_x - last_x >= 0.5 || cumulative == all {
            let _ = write!(path, "H{current_x:.1}V{:.1}", y(share(cumulative)));
            last_x = current_x;
        }
    }
    let _ = write!(
        path,
        "V{:.1}H{}",
        y(share(cumulative.min(all))),
        WIDTH - MARGIN_RIGHT
    );
    path
}

/// Returns the distance between two ticks, and the end of the axis, which is at least `max_value`.
fn ticks(max_value: f64) -> (f64, f64) {
    let max_value = max_value.max(1e-3);
    let rough_step = max_value / 6.0;
    let power = 10_f64.powf(rough_step.log10().floor());
    let step = [1.0, 2.0, 2.5, 5.0, 10.0]
        .into_iter()
        .map(|factor| factor * power)
        .find(|step| *step >= rough_step)
        .unwrap_or(rough_step);
    (step, (max_value / step).ceil() * step)
}

/// Formats a number with about three digits.
pub(crate) fn format_short(value: f64) -> String {
    let digits = match value.abs() {
        value if value >= 100.0 => 0,
        value if value >= 10.0 => 1,
        _ => 2,
    };
    let text = format!("{value:.digits$}");
    if text.contains('.') {
        text.trim_end_matches('0').trim_end_matches('.').to_owned()
    } else {
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chart_axis_covers_the_largest_value_with_three_to_eight_ticks() {
        for max_value in [0.003, 1.0, 7.3, 42.0, 999.0, 123_456.0] {
            let (step, axis_max) = ticks(max_value);
            assert!(
                axis_max >= max_value && axis_max <= max_value + step * 1.000_1,
                "{max_value}"
            );
            assert!(
                (3.0..=8.0).contains(&(axis_max / step).round()),
                "{max_value}: {step}"
            );
        }
    }

    #[test]
    fn chart_shows_percentiles_and_supports_dark_theme() {
        let mut numbers = Distribution::default();
        (1..=100).for_each(|number| numbers.add(number * 1_000));
        let curves = [Curve {
            title: "commits",
            unit: "ms",
            values: &numbers,
        }];
        let svg = svg("a title", &curves);
        assert!(svg.starts_with("<svg ") && svg.ends_with("</svg>\n"));
        assert!(svg.contains("p50 50 · p90 90 · p99 98.9 · max 100 ms"), "{svg}");
        assert!(svg.contains("prefers-color-scheme: dark"));
    }
}
