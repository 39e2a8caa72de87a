//! The data of the timeline: terms as bands, leaders as bars, actions as ticks, violated invariants as flags.
//! Positions are fractions of the timeline's length.

use crate::features::timeline::texts;
use crate::features::timeline::writes::WritesView;
use crate::i18n;
use raft_lab::Lab;
use raft_lab::playback::span::Span;
use raft_narration::format::seconds;
use raft_sim::{Action, EventId, Instant, Invariant, Reign, Stamped, Term, Timeline, node_name};

/// The maximum number of lanes for simultaneous leaders. Further leaders share the last lane.
const LANES_MAX: usize = 3;
/// The minimum overlap of two leaders that get separate lanes, in simulated microseconds. Shorter overlaps
/// are common, because an old leader learns of its successor a few milliseconds later. Separate lanes for
/// them would make the timeline flicker.
const LEADER_OVERLAP_MIN_MICROS: u64 = 10_000;
/// The minimum length of a fork (a period with several leaders), as a fraction of the timeline. Shorter forks
/// are not drawn, because their bars would consist only of bends.
const LEADER_OVERLAP_WIDTH_MIN: f64 = 0.04;
/// The largest value of [`Bar::elapsed_width`]. That value only decides how much room a label has, and every label
/// fits into a quarter of the timeline. The limit and the rounding to `ELAPSED_WIDTH_STEPS` keep
/// `elapsed_width` constant for many frames while the run plays, so that the timeline is not redrawn in every
/// frame.
const ELAPSED_WIDTH_MAX: f64 = 0.25;
const ELAPSED_WIDTH_STEPS: f64 = 64.0;
/// The maximum number of items of each kind to draw. More of them would overlap.
const DRAWN_ITEMS_MAX: usize = 400;
/// The number of leaders to check that were elected before the visible part of the timeline. Their bars may
/// extend into the visible part. The latest ones are checked.
const EARLIER_LEADERS_MAX: usize = 16;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct TimelineView {
    /// The visible part of the run.
    pub shown: Span,
    /// Start and end of the visible part as fractions of the whole timeline. `None` if the whole timeline is
    /// visible.
    pub part: Option<(f64, f64)>,
    pub bands: Vec<TermBand>,
    pub bars: Vec<Bar>,
    pub ticks: Vec<Tick>,
    pub flags: Vec<ViolationFlag>,
    pub writes: WritesView,
}

/// The band of a term, which ends where the next term begins.
#[derive(Clone, Debug, PartialEq)]
pub struct TermBand {
    pub from: f64,
    pub to: f64,
    pub term: u64,
}

/// The bar of a leader, from its election to the end of its leadership.
#[derive(Clone, Debug, PartialEq)]
pub struct Bar {
    pub from: f64,
    pub to: f64,
    /// The length of the bar up to the end of the run, as a fraction of the timeline. Rounded down to a
    /// multiple of 1/64, and at most `ELAPSED_WIDTH_MAX`.
    pub elapsed_width: f64,
    /// The lanes that the bar passes through, each with the position where it begins.
    pub lanes: Vec<(f64, Lane)>,
    pub term: u64,
    pub name: String,
    pub title: String,
}

impl Bar {
    /// Returns the position up to which the bar has room for its label: the end of the bar or of the run,
    /// whichever is earlier. If `elapsed_width` is `ELAPSED_WIDTH_MAX`, every label fits, so the exact end of
    /// the run does not matter.
    pub fn label_limit(&self) -> f64 {
        if self.elapsed_width < ELAPSED_WIDTH_MAX {
            self.from + self.elapsed_width
        } else {
            self.to
        }
    }
}

/// One of the lanes into which the timeline is divided while there are several leaders.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lane {
    /// The number of the lane, counted from 0 at the top.
    pub number: usize,
    /// The number of lanes that share the timeline's height.
    pub count: usize,
}

impl Lane {
    pub const WHOLE: Self = Self { number: 0, count: 1 };
}

/// The mark of an action.
#[derive(Clone, Debug, PartialEq)]
pub struct Tick {
    pub at: f64,
    /// The index of the action in the run.
    pub action: usize,
    /// The label below the mark: a command, `split`, or nothing.
    pub text: String,
    /// True if the action split the network.
    pub is_partition: bool,
    pub title: String,
}

/// A flag at the time when an invariant was violated.
#[derive(Clone, Debug, PartialEq)]
pub struct ViolationFlag {
    pub at: f64,
    pub event: EventId,
    pub title: String,
}

/// Returns the indices of the items to draw. `items` must be sorted by time. If too many items are
/// visible, some are skipped at regular intervals.
fn indices_to_draw<T>(shown: Span, items: &[T], at: impl Fn(&T) -> Instant) -> Vec<usize> {
    let first = items.partition_point(|item| at(item) < shown.from);
    let last = items.partition_point(|item| at(item) <= shown.to);
    if last - first <= DRAWN_ITEMS_MAX {
        return (first..last).collect();
    }
    let width = shown.to.0 - shown.from.0;
    let mut indices_to_draw: Vec<usize> = (0..=DRAWN_ITEMS_MAX as u64)
        .map(|step| Instant(shown.from.0 + width / DRAWN_ITEMS_MAX as u64 * step))
        .map(|from| items.partition_point(|item| at(item) < from))
        .filter(|number| *number < last)
        .collect();
    indices_to_draw.dedup();
    indices_to_draw
}

/// Returns the timeline of the lab's run.
pub fn timeline_of(lab: &Lab) -> TimelineView {
    let view = TimelineView::of(lab.run().timeline(), lab.playback().shown_span(), lab.end());
    TimelineView {
        writes: WritesView::of(lab.run(), view.shown, lab.end()),
        ..view
    }
}

impl TimelineView {
    /// Creates the visible part of the timeline, for a run that has reached `end`.
    pub fn of(timeline: &Timeline, shown: Span, end: Instant) -> Self {
        let at = |instant| shown.position(instant);
        let clamped = |instant| at(instant).clamp(0.0, 1.0);
        // Add the last term that began before the visible part, because it lasts into that part.
        let mut terms = indices_to_draw(shown, &timeline.terms, |(from, _)| *from);
        let before = timeline.terms.partition_point(|(from, _)| *from < shown.from);
        before
            .checked_sub(1)
            .into_iter()
            .for_each(|before| terms.insert(0, before));
        let bands = terms.iter().enumerate().map(|(position, number)| {
            let (from, term) = timeline.terms[*number];
            let next = terms.get(position + 1).map(|next| timeline.terms[*next].0);
            let (from, to) = (clamped(from), next.map_or(1.0, clamped));
            TermBand {
                from,
                to,
                term: term.0,
            }
        });
        let begun = timeline.reigns.partition_point(|reign| reign.from < shown.from);
        let earlier = (begun.saturating_sub(EARLIER_LEADERS_MAX)..begun).filter(|number| {
            let reign = &timeline.reigns[*number];
            reign.to.is_none_or(|to| to > shown.from)
        });
        let reigns: Vec<&Reign> = earlier
            .chain(indices_to_draw(shown, &timeline.reigns, |reign| reign.from))
            .map(|number| &timeline.reigns[number])
            .collect();
        let overlaps = overlaps(&reigns, &timeline.terms, end);
        let overlaps: Vec<LeaderOverlap> = overlaps
            .into_iter()
            .filter(|overlap| {
                clamped(overlap.to.min(end)) - clamped(overlap.from) >= LEADER_OVERLAP_WIDTH_MIN
            })
            .collect();
        let bars = reigns.iter().enumerate().map(|(number, reign)| {
            let (from, to) = (clamped(reign.from), reign.to.map_or(1.0, clamped));
            let elapsed_width = (to.min(clamped(end)) - from).clamp(0.0, ELAPSED_WIDTH_MAX);
            let lanes = lanes(number, reign, &overlaps);
            Bar {
                from,
                to,
                elapsed_width: (elapsed_width * ELAPSED_WIDTH_STEPS).floor() / ELAPSED_WIDTH_STEPS,
                lanes: lanes
                    .into_iter()
                    .map(|(from, lane)| (clamped(from), lane))
                    .collect(),
                term: reign.term.0,
                name: node_name(reign.leader).to_string(),
                title: i18n::reign(node_name(reign.leader), reign.term.0),
            }
        });
        let timed = |at: Instant, what: &str| format!("{}: {what}", seconds(at));
        let ticks = indices_to_draw(shown, &timeline.actions, |done| done.stamp.at);
        // A rule is switched on each node, and may come with a cut. One tick stands for all of that.
        let is_part_of_next = |number: &usize| match &timeline.actions[*number..] {
            [this, next, ..] => {
                matches!(this.action, Action::Configure { .. }) && this.stamp.at == next.stamp.at
            }
            _ => false,
        };
        let ticks = ticks
            .into_iter()
            .filter(|number| {
                !is_part_of_next(number) && timeline.actions[*number].action != Action::Figure2Only
            })
            .map(|number| {
                let Stamped { stamp, action } = &timeline.actions[number];
                Tick {
                    at: at(stamp.at),
                    action: number,
                    text: texts::mark(action),
                    is_partition: matches!(action, Action::Partition { .. }),
                    title: timed(stamp.at, &i18n::action(action)),
                }
            });
        let flags = flags(timeline)
            .into_iter()
            .filter(|(instant, _, _)| (shown.from..=shown.to).contains(instant));
        let flags = flags.map(|(instant, event, invariant)| ViolationFlag {
            at: at(instant),
            event,
            title: timed(instant, &i18n::broken(i18n::invariant_name(invariant))),
        });
        let whole = Span::whole(end);
        Self {
            shown,
            part: (shown != whole).then(|| (whole.position(shown.from), whole.position(shown.to))),
            bands: bands.collect(),
            bars: bars.collect(),
            ticks: ticks.collect(),
            flags: flags.collect(),
            writes: WritesView::default(),
        }
    }
}

/// Returns the first violation of each invariant. Later violations of it usually have the same cause.
fn flags(timeline: &Timeline) -> Vec<(Instant, EventId, Invariant)> {
    let mut flags: Vec<(Instant, EventId, Invariant)> = Vec::new();
    for (at, event, violation) in &timeline.broken {
        let invariant = violation.invariant();
        if flags.iter().all(|(_, _, other)| *other != invariant) {
            flags.push((*at, *event, invariant));
        }
    }
    flags
}

/// A period with several leaders, each of which has a separate lane.
#[derive(Debug)]
struct LeaderOverlap {
    from: Instant,
    to: Instant,
    /// The leaders of this period, as indices into `reigns`, each with its lane number.
    members: Vec<(usize, usize)>,
    /// The number of lanes.
    count: usize,
}

/// Returns the periods with several leaders. `reigns` must be sorted by start. A period starts when the later
/// leader's term begins, which is before that leader is elected, because the nodes are in different terms
/// from then on.
fn overlaps(reigns: &[&Reign], terms: &[(Instant, Term)], end: Instant) -> Vec<LeaderOverlap> {
    let until = |reign: &Reign| reign.to.unwrap_or(end).min(end);
    let term_start = |term: Term| {
        let position = terms.partition_point(|(_, other)| *other < term);
        terms.get(position).map(|(at, _)| *at)
    };
    let mut overlaps: Vec<LeaderOverlap> = Vec::new();
    // The earlier reign that ends last. If the next reign overlaps with any earlier one, it overlaps with
    // this one.
    let mut longest: Option<&Reign> = None;
    for reign in reigns {
        if let Some(earlier) = longest {
            let to = until(earlier).min(until(reign));
            if to.since(reign.from).0 >= LEADER_OVERLAP_MIN_MICROS {
                let open = earlier.to.is_none() && reign.to.is_none();
                let to = if open { Instant(u64::MAX) } else { to };
                let from = term_start(reign.term).map_or(reign.from, |at| at.min(reign.from));
                let from = from.max(earlier.from);
                match overlaps.last_mut().filter(|last| from <= last.to) {
                    Some(last) => last.to = last.to.max(to),
                    None => overlaps.push(LeaderOverlap {
                        from,
                        to,
                        members: Vec::new(),
                        count: 0,
                    }),
                }
            }
        }
        if longest.is_none_or(|earlier| until(earlier) < until(reign)) {
            longest = Some(reign);
        }
    }
    for overlap in &mut overlaps {
        overlap.assign_lanes(reigns);
    }
    overlaps
}

impl LeaderOverlap {
    /// Gives each leader the first lane that is free when it is elected. If all [`LANES_MAX`] lanes are
    /// taken, the leader shares the last lane.
    fn assign_lanes(&mut self, reigns: &[&Reign]) {
        // The time at which each lane becomes free.
        let mut taken: Vec<Instant> = Vec::new();
        for (number, reign) in reigns.iter().enumerate() {
            let until = reign.to.unwrap_or(Instant(u64::MAX));
            if until <= self.from || reign.from >= self.to {
                continue;
            }
            let free = taken.iter().position(|taken| *taken <= reign.from);
            let lane = free.unwrap_or(taken.len()).min(LANES_MAX - 1);
            if lane == taken.len() {
                taken.push(until);
            } else {
                taken[lane] = taken[lane].max(until);
            }
            self.members.push((number, lane));
        }
        self.count = taken.len();
    }
}

/// Returns the lanes of a leader's bar, each with the time at which the bar enters it.
fn lanes(number: usize, reign: &Reign, overlaps: &[LeaderOverlap]) -> Vec<(Instant, Lane)> {
    let mut lanes = vec![(reign.from, Lane::WHOLE)];
    for overlap in overlaps {
        let Some((_, lane)) = overlap.members.iter().find(|(member, _)| *member == number) else {
            continue;
        };
        let lane = Lane {
            number: *lane,
            count: overlap.count,
        };
        if overlap.from <= reign.from {
            lanes.clear();
        }
        lanes.push((overlap.from.max(reign.from), lane));
        if reign.to.is_none_or(|to| to > overlap.to) && overlap.to != Instant(u64::MAX) {
            lanes.push((overlap.to, Lane::WHOLE));
        }
    }
    lanes
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stage::scene::hue;
    use raft_lab::playback::span::length;
    use raft_sim::{NodeId, Term};

    #[test]
    fn timeline_length_grows_in_steps() {
        assert_eq!(length(Instant(0)), Instant(500_000));
        assert_eq!(length(Instant(500_000)), Instant(500_000));
        assert_eq!(length(Instant(500_001)), Instant(1_000_000));
        assert_eq!(length(Instant(4_000_000_000)), Instant(7_200_000_000));
    }

    #[test]
    fn timeline_position_converts_back_to_the_same_moment() {
        let span = Span {
            from: Instant(5_000_000),
            to: Instant(15_000_000),
        };
        assert_eq!(span.moment(span.position(Instant(7_500_000))), Instant(7_500_000));
        assert_eq!(span.moment(-1.0), span.from);
        assert_eq!(span.moment(2.0), span.to);
    }

    #[test]
    fn timeline_draws_only_visible_items_up_to_a_limit() {
        let done = |at| Stamped {
            stamp: raft_sim::Stamp {
                at: Instant(at),
                after: 0,
            },
            action: Action::MendAll,
        };
        let timeline = Timeline {
            actions: (0..100_000).map(|number| done(number * 1_000)).collect(),
            terms: (0..50_000)
                .map(|number| (Instant(number * 2_000), Term(number)))
                .collect(),
            ..Timeline::default()
        };
        let end = Instant(100_000_000);
        let whole = TimelineView::of(&timeline, Span::whole(end), end);
        assert!(whole.ticks.len() <= DRAWN_ITEMS_MAX + 1 && whole.bands.len() <= DRAWN_ITEMS_MAX + 2);
        assert_eq!(whole.part, None);
        let span = Span {
            from: Instant(20_000_000),
            to: Instant(20_010_000),
        };
        let part = TimelineView::of(&timeline, span, end);
        let numbers: Vec<_> = part.ticks.iter().map(|tick| tick.action).collect();
        assert_eq!(numbers, (20_000..=20_010).collect::<Vec<_>>());
        assert!(part.bands[0].from <= 0.0 && part.part.is_some());
    }

    #[test]
    fn term_bands_are_adjacent_and_cover_the_whole_timeline() {
        let timeline = Timeline {
            terms: vec![
                (Instant(0), Term(0)),
                (Instant(100_000), Term(1)),
                (Instant(250_000), Term(2)),
            ],
            reigns: vec![Reign {
                leader: NodeId(2),
                term: Term(1),
                from: Instant(125_000),
                to: None,
            }],
            ..Timeline::default()
        };
        let view = TimelineView::of(&timeline, Span::whole(Instant(400_000)), Instant(400_000));
        let bands: Vec<_> = view
            .bands
            .iter()
            .map(|band| (band.from, band.to, hue(band.term)))
            .collect();
        assert_eq!(bands, [(0.0, 0.2, 0), (0.2, 0.5, 1), (0.5, 1.0, 2)]);
        assert_eq!(view.bars[0].lanes, [(0.25, Lane::WHOLE)]);
        assert_eq!(
            (view.bars[0].from, view.bars[0].to, view.bars[0].name.as_str()),
            (0.25, 1.0, "B")
        );
    }

    fn reign(leader: u32, term: u64, from: u64, to: Option<u64>) -> Reign {
        Reign {
            leader: NodeId(leader),
            term: Term(term),
            from: Instant(from * 1_000),
            to: to.map(|to| Instant(to * 1_000)),
        }
    }

    /// Returns the lanes of each bar: start in seconds, lane number, number of lanes.
    fn lanes_of(reigns: Vec<Reign>, terms: &[u64]) -> Vec<Vec<(f64, usize, usize)>> {
        let terms = terms.iter().zip(1..);
        let timeline = Timeline {
            reigns,
            terms: terms
                .map(|(at, term)| (Instant(at * 1_000), Term(term)))
                .collect(),
            ..Timeline::default()
        };
        let end = Instant(1_000_000);
        let bars = TimelineView::of(&timeline, Span::whole(end), end).bars;
        bars.iter()
            .map(|bar| {
                let lanes = bar.lanes.iter();
                lanes
                    .map(|(from, lane)| (*from, lane.number, lane.count))
                    .collect()
            })
            .collect()
    }

    #[test]
    fn timeline_has_two_lanes_while_there_are_two_leaders() {
        // A is cut off and stays leader of term 1 until 0.7 s. Term 2 begins at 0.3 s, and B becomes its
        // leader at 0.4 s.
        let reigns = vec![reign(1, 1, 100, Some(700)), reign(2, 2, 400, None)];
        assert_eq!(
            lanes_of(reigns, &[50, 300]),
            [vec![(0.1, 0, 1), (0.3, 0, 2)], vec![(0.4, 1, 2), (0.7, 0, 1)]]
        );
    }

    #[test]
    fn third_leader_on_the_timeline_uses_the_free_lane() {
        let reigns = vec![
            reign(1, 1, 100, None),
            reign(2, 2, 300, Some(500)),
            reign(3, 3, 600, None),
        ];
        let lanes = lanes_of(reigns, &[50, 300, 500]);
        assert_eq!(lanes[1], [(0.3, 1, 2)]);
        assert_eq!(lanes[2], [(0.6, 1, 2)]);
    }

    #[test]
    fn consecutive_leaders_share_one_lane_on_the_timeline() {
        // The old leader learns of the election 5 ms later. This overlap is too short for separate lanes.
        let reigns = vec![reign(1, 1, 100, Some(405)), reign(2, 2, 400, None)];
        assert_eq!(
            lanes_of(reigns, &[50, 300]),
            [vec![(0.1, 0, 1)], vec![(0.4, 0, 1)]]
        );
    }
}
