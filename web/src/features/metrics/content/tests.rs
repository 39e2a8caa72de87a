//! Tests for the metrics of a run.

use crate::features::metrics::content::*;
use raft_sim::{Action, Instant, NodeId, Run, Settings};

fn view(kind: Kind, values: &[u64]) -> MetricsView {
    let samples: Vec<Sample> = values
        .iter()
        .zip(1..)
        .map(|(value, at)| Sample {
            at: Instant(at * 1_000),
            event: EventId(at),
            kind,
            value: *value,
        })
        .collect();
    MetricsView::of(samples.iter(), 0)
}

fn metric(values: &[u64]) -> Metric {
    let [_, commits, _, _] = view(Kind::Commit, values).metrics;
    commits.expect("something was measured")
}

fn of_run(run: &Run) -> MetricsView {
    let samples = run.cluster().journal().samples().unwrap();
    MetricsView::of(samples.iter(), samples.dropped())
}

#[test]
fn percentiles_are_measured_values_and_refer_to_their_events() {
    let summary = metric(&[50, 10, 40, 30, 20, 60, 90, 70, 80, 100]);
    let number = |value, event| Measurement {
        value,
        event: EventId(event),
    };
    assert_eq!(summary.count, 10);
    assert_eq!(summary.median, number(50, 1));
    assert_eq!(summary.p90, number(90, 7));
    assert_eq!(summary.worst, number(100, 10));
    assert_eq!(summary.latest, number(100, 10));
    let one = metric(&[7]);
    assert!([one.median, one.p90, one.worst, one.latest] == [number(7, 1); 4]);
}

#[test]
fn percentiles_equal_those_of_the_measure_command() {
    let values: Vec<u64> = (1..=37).map(|number| number * number % 1_009).collect();
    let mut distribution = raft_sim::metrics::Distribution::default();
    values.iter().for_each(|value| distribution.add(*value));
    let summary = metric(&values);
    let of = [summary.median, summary.p90, summary.worst].map(|number| Some(number.value));
    assert_eq!(of, [500, 900, 1_000].map(|part| distribution.per_thousand(part)));
}

#[test]
fn measured_value_appears_only_in_the_chart_of_its_metric() {
    for (position, kind) in SHOWN_KINDS.into_iter().enumerate() {
        let metrics = view(kind, &[5]).metrics;
        for (at, metric) in metrics.iter().enumerate() {
            assert_eq!(metric.is_some(), at == position, "{kind:?} at {at}");
        }
    }
    assert_eq!(view(Kind::Answer, &[5]), MetricsView::default());
}

#[test]
fn histogram_counts_every_value_in_its_column() {
    let values: Vec<u64> = (0..200).map(|number| number * 997 % 21_000).collect();
    let plot = metric(&values).plot;
    assert_eq!(
        (plot.end, plot.overflow_count(), plot.width()),
        (30_000, 0, COLUMNS)
    );
    assert!(plot.columns.is_sorted_by(|a, b| a.bucket < b.bucket));
    let counted: u64 = plot.columns.iter().map(|column| column.count).sum();
    assert_eq!(counted, 200);
    for column in &plot.columns {
        let (from, to) = plot.bounds(column);
        let inside = |value: &&u64| (from..to.unwrap()).contains(value);
        assert_eq!(
            values.iter().filter(inside).count() as u64,
            column.count,
            "{column:?}"
        );
    }
}

#[test]
fn histogram_counts_outliers_in_a_separate_column() {
    let mut values = vec![21_000; 20];
    values.extend([3_000_000, 2_000_000]);
    let plot = metric(&values).plot;
    assert_eq!((plot.end, plot.overflow_count()), (50_000, 2));
    assert!(plot.width() > COLUMNS);
    assert!(plot.x(3_000_000) > plot.x(50_000) && plot.x(21_000) > 15.0);
    assert_eq!(plot.bounds(plot.columns.last().unwrap()), (50_000, None));
    // Five of 25 values are too many to be outliers.
    values.extend([3_000_000; 3]);
    assert_eq!(metric(&values).plot.overflow_count(), 0);
}

#[test]
fn histogram_ends_at_a_round_number_for_any_values() {
    let ends = [0, 999, 1_001, 21_000, 600_000, 601_000, 9_000_000].map(|worst| metric(&[worst]).plot.end);
    assert_eq!(ends, [1_000, 1_000, 2_000, 30_000, 600_000, 800_000, 10_000_000]);
    for values in [&[0, 0, 0][..], &[u64::MAX], &[0, u64::MAX], &[u64::MAX; 3]] {
        let summary = metric(values);
        let part = |number: Measurement| summary.plot.x(number.value) / summary.plot.width() as f64;
        assert!(
            [summary.median, summary.worst]
                .map(part)
                .iter()
                .all(|x| (0.0..=1.0).contains(x))
        );
        assert!(summary.plot.columns.iter().all(|column| column.bucket <= COLUMNS));
    }
}

#[test]
fn click_on_histogram_selects_latest_event_of_nearest_column() {
    let plot = metric(&[10_000, 90_000, 10_100, 10_050]).plot;
    assert_eq!(plot.end, 100_000);
    assert_eq!(plot.nearest(0.0), Some(EventId(4)));
    assert_eq!(plot.nearest(0.45), Some(EventId(4)));
    assert_eq!(plot.nearest(0.55), Some(EventId(2)));
    assert_eq!(plot.nearest(9.0), Some(EventId(2)));
}

#[test]
fn metrics_match_the_current_time_after_a_jump() {
    let mut run = Run::new(Settings::plain(), 7).unwrap();
    assert_eq!(of_run(&run), MetricsView::default());
    for step in 1..30_u64 {
        run.advance_to(Instant(step * 100_000));
        let node = run.cluster().leader().unwrap_or(NodeId(1));
        let command = "add x 1".to_owned();
        run.act(Action::Submit { node, command }).unwrap();
    }
    run.seek(Instant(1_500_000));
    let early = of_run(&run);
    run.seek(run.end());
    let late = of_run(&run);
    for (early, late) in early.metrics.iter().zip(&late.metrics).skip(1) {
        assert!(early.as_ref().unwrap().count < late.as_ref().unwrap().count);
    }
    let worst = late.metrics[1].as_ref().unwrap().worst;
    run.seek_event(worst.event);
    let then = of_run(&run).metrics[1].clone().unwrap();
    assert_eq!(then.worst, worst);
    assert_eq!(then.latest.event, worst.event);
    run.seek(Instant(1_500_000));
    assert_eq!(of_run(&run), early);
}
