//! The client's routine writes on the timeline. Positions are fractions of the timeline's length.

use raft_lab::playback::span::Span;
use raft_sim::traffic::Outage;
use raft_sim::{Instant, Micros, Run};

/// So many dots form a line, even on a wide screen.
const DOTS_MAX: usize = 400;
/// Of more outages than this, the latest are drawn.
const GAPS_MAX: usize = 100;
/// An outage that lasts grows by the last digit of its label, so that the timeline is not rendered in between.
const GAP_STEP: Micros = Micros::from_millis(10);

#[derive(Clone, Debug, Default, PartialEq)]
pub struct WritesView {
    /// The position and the term of each confirmed write.
    pub dots: Vec<(f64, u64)>,
    pub gaps: Vec<Gap>,
}

/// The visible part of an outage.
#[derive(Clone, Debug, PartialEq)]
pub struct Gap {
    pub from: f64,
    pub to: f64,
    /// The duration of the whole outage so far.
    pub duration: Micros,
}

impl WritesView {
    pub fn of(run: &Run, shown: Span, end: Instant) -> Self {
        let writes = run.writes();
        let position = |at| shown.position(at).clamp(0.0, 1.0);
        let gap = |outage: &Outage| {
            let so_far = Micros(end.since(outage.from).0 / GAP_STEP.0 * GAP_STEP.0);
            let to = outage.to.unwrap_or(outage.from.plus(so_far));
            (to > shown.from).then(|| Gap {
                from: position(outage.from),
                to: position(to),
                duration: to.since(outage.from),
            })
        };
        let outages = writes.outages();
        let begun = outages.partition_point(|outage| outage.from < shown.to);
        let dots = writes.confirmed(shown.from, shown.to, DOTS_MAX).into_iter();
        Self {
            dots: dots.map(|(at, term)| (position(at), term.0)).collect(),
            gaps: outages[begun.saturating_sub(GAPS_MAX)..begun]
                .iter()
                .filter_map(gap)
                .collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::traffic::PAUSE;
    use raft_sim::{Action, NodeId, Settings};

    #[test]
    fn gap_grows_during_an_outage_and_then_ends_at_a_dot() {
        let view_at = |run: &mut Run, seconds: u64| {
            let end = Instant(seconds * 1_000_000);
            run.advance_to(end);
            WritesView::of(run, Span::starting_at(0, 10_000_000), end)
        };
        let mut run = Run::new(Settings::plain().for_traffic(), 7).unwrap();
        run.act(Action::MeasureWrites { pause: PAUSE }).unwrap();
        assert_eq!(view_at(&mut run, 2).gaps, []);
        for node in [1, 2, 3].map(NodeId) {
            run.act(Action::Stop { node }).unwrap();
        }
        let [early, late] = [3, 4].map(|seconds| view_at(&mut run, seconds).gaps[0].duration);
        assert_eq!(late.0 - early.0, 1_000_000);
        run.act(Action::Restart { node: NodeId(1) }).unwrap();
        let WritesView { dots, gaps } = view_at(&mut run, 7);
        let next = dots.iter().find(|(at, _)| *at >= gaps[0].from);
        assert_eq!(next.unwrap().0.to_bits(), gaps[0].to.to_bits());
    }
}
