//! Decides which labels of the timeline are shown in full, shortened or left out.

use crate::features::timeline::content::{Bar, Tick, TimelineView};
use crate::features::timeline::texts;
use crate::features::timeline::writes::Gap;
use crate::i18n;
use raft_narration::format::hundredths;
use raft_sim::Micros;

/// Approximate width of a character in the timeline's small text, in pixels.
const CHAR_WIDTH: f64 = 6.3;
/// Space between two texts, or between a text and the end of its bar, in pixels.
const GAP: f64 = 6.0;
/// A label lists the durations of this many outages, and adds up those of more.
const TERMS_OF_SUM_MAX: usize = 3;
/// Space between the start of a bar and its text, in pixels. It is needed because the bar has a round end.
pub const LABEL_INDENT: f64 = 7.0;

/// The timeline's labels, shortened if there is little room. A label that still does not fit is empty.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FittedLabels {
    /// The label of the band of each term: `term 2`, or only the number.
    pub bands: Vec<String>,
    /// For each leader's bar: the index in `Bar::lanes` of the lane that contains the label, and the label,
    /// `B leads` or only `B`.
    pub bars: Vec<(usize, String)>,
    /// For each mark of an action, true if its label fits.
    pub ticks: Vec<bool>,
    /// The labels of outages, each with its middle in pixels: `no writes for 0.31 s`, or only the duration.
    /// Outages that are too close for a label each share one.
    pub gaps: Vec<(f64, String)>,
}

/// The parts of the line below the timeline that labels have taken, in pixels.
#[derive(Default)]
struct LabelLine(Vec<(f64, f64)>);

impl LabelLine {
    /// Takes the room for a text, if it is free.
    fn reserve(&mut self, middle: f64, text: &str) -> bool {
        let half = text_width(text) / 2.0;
        let (from, to) = (middle - half, middle + half);
        let is_free = (self.0.iter()).all(|(left, right)| to + GAP <= *left || right + GAP <= from);
        if is_free {
            self.0.push((from, to));
        }
        is_free
    }
}

impl FittedLabels {
    pub fn of(view: &TimelineView, width: f64) -> Self {
        let bands = view.bands.iter().map(|band| {
            let names = [i18n::term(band.term), band.term.to_string()];
            let fits =
                |name: &String| band.term > 0 && text_width(name) + GAP <= (band.to - band.from) * width;
            names.into_iter().find(fits).unwrap_or_default()
        });
        let mut line = LabelLine::default();
        Self {
            gaps: gap_labels(&view.writes.gaps, width, &mut line),
            bands: bands.collect(),
            bars: view.bars.iter().map(|bar| name(bar, width)).collect(),
            ticks: marks(&view.ticks, width, &mut line),
        }
    }
}

/// Neighbouring outages with their label.
struct GapLabel<'a> {
    gaps: &'a [Gap],
    middle: f64,
    text: String,
}

impl<'a> GapLabel<'a> {
    fn new(gaps: &'a [Gap], text: String, width: f64) -> Self {
        let half = text_width(&text) / 2.0;
        let middle = f64::midpoint(gaps[0].from, gaps[gaps.len() - 1].to) * width;
        let middle = middle.max(half).min(width - half);
        Self { gaps, middle, text }
    }

    fn short(gaps: &'a [Gap], width: f64) -> Self {
        let durations = gaps.iter().map(|gap| gap.duration);
        let text = match gaps.len() {
            ..=TERMS_OF_SUM_MAX => Vec::from_iter(durations.map(hundredths)).join(" + "),
            count => texts::outages(count, &hundredths(Micros(durations.map(|span| span.0).sum()))),
        };
        Self::new(gaps, text, width)
    }

    fn overlaps(&self, other: &Self) -> bool {
        (self.middle - other.middle).abs()
            < f64::midpoint(text_width(&self.text), text_width(&other.text)) + GAP
    }
}

fn gap_labels(gaps: &[Gap], width: f64, line: &mut LabelLine) -> Vec<(f64, String)> {
    let mut labels: Vec<GapLabel> = Vec::new();
    for last in 0..gaps.len() {
        let mut label = GapLabel::short(&gaps[last..=last], width);
        while let Some(earlier) = labels.pop_if(|earlier| earlier.overlaps(&label)) {
            let first = last + 1 - label.gaps.len() - earlier.gaps.len();
            label = GapLabel::short(&gaps[first..=last], width);
        }
        labels.push(label);
    }
    // The latest outage has the first claim to the whole words.
    for at in (0..labels.len()).rev() {
        let label = &labels[at];
        let long = GapLabel::new(label.gaps, texts::no_writes(&label.text), width);
        let mut others = labels[..at].iter().chain(&labels[at + 1..]);
        let fits = text_width(&long.text) <= width && !others.any(|other| other.overlaps(&long));
        if fits && label.gaps.len() <= TERMS_OF_SUM_MAX {
            labels[at] = long;
        }
    }
    labels.retain(|label| text_width(&label.text) <= width && line.reserve(label.middle, &label.text));
    labels
        .into_iter()
        .rev()
        .map(|label| (label.middle, label.text))
        .collect()
}

/// For each mark of an action, returns true if there is room for its label. Labels of network splits are
/// placed first, because a command's label below the mark of a split would look like the label of the split.
fn marks(ticks: &[Tick], width: f64, line: &mut LabelLine) -> Vec<bool> {
    let mut fits = vec![false; ticks.len()];
    for is_partition in [true, false] {
        for (tick, fits) in ticks.iter().zip(&mut fits) {
            if tick.is_partition == is_partition && !tick.text.is_empty() {
                *fits = line.reserve(tick.at * width, &tick.text);
            }
        }
    }
    fits
}

/// Returns the index in `Bar::lanes` of the first lane with enough room for the label of a leader's bar, and
/// the label.
fn name(bar: &Bar, width: f64) -> (usize, String) {
    let ends = bar.lanes.iter().skip(1).map(|(from, _)| *from);
    let lane_widths = bar.lanes.iter().zip(ends.chain([bar.to]));
    let lane_widths =
        lane_widths.map(|((from, _), to)| (to.min(bar.label_limit()) - from) * width - LABEL_INDENT - GAP);
    let lane_widths: Vec<f64> = lane_widths.collect();
    let names = [texts::leads(&bar.name), bar.name.clone()];
    let mut fitting = names.into_iter().filter_map(|name| {
        let lane = lane_widths.iter().position(|room| text_width(&name) <= *room)?;
        Some((lane, name))
    });
    fitting.next().unwrap_or_default()
}

#[allow(clippy::cast_precision_loss, reason = "a few letters")]
fn text_width(text: &str) -> f64 {
    text.chars().count() as f64 * CHAR_WIDTH
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::features::timeline::content::{Lane, TermBand};

    fn bar(from: f64, elapsed_width: f64, lanes: &[(f64, usize)]) -> Bar {
        let lane = |(from, number): &(f64, usize)| {
            let lane = Lane {
                number: *number,
                count: 2,
            };
            (*from, lane)
        };
        Bar {
            from,
            to: 1.0,
            elapsed_width,
            lanes: lanes.iter().map(lane).collect(),
            term: 1,
            name: "B".to_owned(),
            title: String::new(),
        }
    }

    #[test]
    fn term_label_is_shortened_to_its_number_in_a_narrow_band() {
        let band = |from, to, term| TermBand { from, to, term };
        let view = TimelineView {
            bands: vec![
                band(0.0, 0.2, 0),
                band(0.2, 0.3, 1),
                band(0.3, 0.33, 2),
                band(0.33, 0.34, 3),
            ],
            ..TimelineView::default()
        };
        assert_eq!(FittedLabels::of(&view, 600.0).bands, ["", "term 1", "2", ""]);
        assert_eq!(FittedLabels::of(&view, 300.0).bands, ["", "1", "", ""]);
    }

    #[test]
    fn action_label_is_left_out_if_it_would_touch_another_one() {
        let tick = |at, text: &str| Tick {
            at,
            action: 0,
            text: text.to_owned(),
            is_partition: text == "split",
            title: String::new(),
        };
        let view = TimelineView {
            ticks: vec![
                tick(0.1, "x=5"),
                tick(0.12, "x+2"),
                tick(0.13, ""),
                tick(0.19, "x=1"),
                tick(0.2, "split"),
            ],
            ..TimelineView::default()
        };
        assert_eq!(
            FittedLabels::of(&view, 600.0).ticks,
            [true, false, false, false, true]
        );
        assert_eq!(
            FittedLabels::of(&view, 1800.0).ticks,
            [true, true, false, false, true]
        );
    }

    #[test]
    fn every_outage_has_its_duration_in_a_label() {
        let labels = |starts: &[f64], width: f64| {
            let mut view = TimelineView::default();
            let gap = |from: &f64| Gap {
                from: *from,
                to: from + 0.02,
                duration: Micros(319_000),
            };
            view.writes.gaps = starts.iter().map(gap).collect();
            let gaps = FittedLabels::of(&view, width).gaps;
            assert!(gaps[0].0 + text_width(&gaps[0].1) / 2.0 <= width);
            Vec::from_iter(gaps.into_iter().map(|(_, text)| text))
        };
        assert_eq!(labels(&[0.2, 0.98], 230.0), ["no writes for 0.31 s", "0.31 s"]);
        assert_eq!(
            labels(&[0.2, 0.7, 0.98], 230.0),
            ["0.31 s", "0.31 s", "no writes for 0.31 s"]
        );
        assert_eq!(labels(&[0.5, 0.53], 900.0), ["no writes for 0.31 s + 0.31 s"]);
        assert_eq!(
            labels(&[0.5, 0.53, 0.56, 0.59], 900.0),
            ["4 outages, 1.27 s in all"]
        );
    }

    #[test]
    fn leader_is_named_only_if_its_bar_is_long_enough() {
        assert_eq!(name(&bar(0.5, 0.01, &[(0.5, 0)]), 700.0).1, "");
        assert_eq!(name(&bar(0.5, 0.04, &[(0.5, 0)]), 700.0).1, "B");
        assert_eq!(name(&bar(0.5, 0.1, &[(0.5, 0)]), 700.0).1, "B leads");
    }

    #[test]
    fn bar_label_is_in_the_first_lane_with_enough_room() {
        let forked = bar(0.5, 0.2, &[(0.5, 0), (0.52, 1)]);
        assert_eq!(name(&forked, 700.0), (1, "B leads".to_owned()));
    }
}
