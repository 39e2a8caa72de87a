//! Tests of the layout at common window sizes.

use crate::stage::layout::*;

/// Width and height of a stage, its insets, and the share of the height that the side panel has.
type Window = (f64, f64, f64, f64, f64);

const LAB: Window = (1_250.0, 490.0, 2.0, 2.0, 0.47);
const LOW_LAB: Window = (1_024.0, 300.0, 2.0, 2.0, 0.47);
const TOUR: Window = (1_250.0, 490.0, 2.0, 2.0, 0.0);
const TABLET: Window = (768.0, 700.0, 2.0, 2.0, 0.47);
const PHONE: Window = (390.0, 580.0, 54.0, 88.0, 0.0);
const SMALL_PHONE: Window = (320.0, 500.0, 54.0, 88.0, 0.0);
const EMBED: Window = (640.0, 286.0, 2.0, 2.0, 0.0);

fn layout(count: usize, (width, height, top, bottom, share): Window, groups: &[Vec<usize>]) -> Layout {
    let size = Size::new(width, height);
    let frame = Frame {
        below_board: height * share,
        has_panel: share > 0.0,
        // The lab has the switch, on a laptop and on a phone.
        has_switch: share > 0.0 || (50.0..200.0).contains(&bottom),
        ..Frame::default()
    };
    Layout::new(
        count,
        size,
        Areas::new(count, size, Insets { top, bottom }, frame),
        groups,
    )
}

#[test]
fn stage_scale_grows_with_the_page_up_to_a_limit() {
    assert!((scale(Size::new(1_280.0, 578.0)) - 1.0).abs() < 1e-9);
    assert!(scale(Size::new(1_920.0, 930.0)) > 1.4);
    assert!((scale(Size::new(9_000.0, 9_000.0)) - 1.6).abs() < 1e-9);
    assert!((scale(Size::new(9_000.0, 300.0)) - 1.0).abs() < 1e-9);
}

#[test]
fn nothing_overlaps_on_any_common_screen_size() {
    for window in [LAB, LOW_LAB, TOUR, TABLET, PHONE, SMALL_PHONE, EMBED] {
        for count in 1..=11 {
            let layout = layout(count, window, &[]);
            assert_eq!(layout.first_problem(), None, "{count} nodes on {window:?}");
            assert!(!layout.areas.network.overlaps(layout.areas.board));
            assert_eq!(layout.nodes.len(), count);
        }
    }
}

#[test]
fn five_nodes_have_large_discs_and_full_labels() {
    for (window, min_radius) in [(LAB, 32.0), (LOW_LAB, 20.0), (TOUR, 32.0), (PHONE, 18.0)] {
        let layout = layout(5, window, &[]);
        assert!(
            layout.radius >= min_radius && layout.label_detail == LabelDetail::All,
            "{window:?}: {layout:?}"
        );
    }
}

#[test]
fn labels_of_three_nodes_do_not_touch_at_any_width_of_a_comparison() {
    for width in 440..600 {
        let layout = layout(3, (f64::from(width), 320.0, 12.0, 12.0, 0.0), &[]);
        let gap = layout.nodes[1].label.left - layout.nodes[2].label.right;
        assert!(gap >= GAP, "{gap} at {width}");
    }
}

#[test]
fn labels_keep_away_from_the_edges_of_a_phone() {
    for Position { label, .. } in layout(5, (390.0, 466.0, 2.0, 2.0, 0.0), &[]).nodes {
        assert!(label.left >= GAP && label.right <= 390.0 - GAP, "{label:?}");
    }
}

#[test]
fn five_nodes_show_their_terms_on_a_low_stage() {
    for window in [
        (390.0, 236.0, 2.0, 2.0, 0.0),
        (320.0, 264.0, 2.0, 2.0, 0.0),
        (390.0, 548.0, 52.0, 264.0, 0.0),
    ] {
        assert_ne!(
            layout(5, window, &[]).label_detail,
            LabelDetail::Nothing,
            "{window:?}"
        );
    }
}

#[test]
fn split_network_has_islands_and_the_client_does_not_move() {
    for window in [LAB, LOW_LAB, TOUR, PHONE] {
        for groups in [[vec![0, 1], vec![2, 3, 4]], [vec![0], vec![1, 2, 3, 4]]] {
            let split = layout(5, window, &groups);
            assert_eq!(
                (split.islands.len(), split.first_problem()),
                (2, None),
                "{window:?}"
            );
            assert_eq!(split.client.centre, layout(5, window, &[]).client.centre);
        }
    }
}

#[test]
fn two_clients_do_not_cover_each_other_on_a_phone() {
    let sideways = [
        (658.0, 342.0),
        (580.0, 342.0),
        (570.0, 294.0),
        (487.0, 327.0),
        (460.0, 312.0),
    ];
    let sideways = sideways.map(|(width, height)| (width, height, 52.0, 4.0, 0.0));
    for window @ (width, height, ..) in sideways.into_iter().chain([PHONE, SMALL_PHONE]) {
        for groups in [vec![], vec![vec![2, 3, 4], vec![0, 1]]] {
            let mut areas = layout(5, window, &[]).areas;
            (areas.has_switch, areas.has_second_client) = (true, true);
            let layout = Layout::new(5, Size::new(width, height), areas, &groups);
            let found = (layout.islands.len(), layout.first_problem());
            assert_eq!(found, (groups.len(), None), "{window:?}");
            let [first, second] = [false, true].map(|is_second| layout.client_place(is_second));
            for own in [second.body, second.label] {
                let others = [first.body, first.label, layout.switch.unwrap()];
                let is_free = others.iter().all(|other| !other.overlaps(own));
                assert!(is_free && areas.network.holds(own), "{window:?} {groups:?}");
            }
        }
    }
}

#[test]
fn label_of_the_second_client_is_clear_of_its_line_and_of_the_islands() {
    for window in [LAB, TOUR, PHONE, (1_366.0, 430.0, 2.0, 2.0, 0.0)] {
        let mut areas = layout(5, window, &[]).areas;
        areas.has_second_client = true;
        let groups = [vec![2, 3, 4], vec![0, 1]];
        let layout = Layout::new(5, Size::new(window.0, window.1), areas, &groups);
        let ClientPlace {
            label, corner, port, ..
        } = layout.client_place(true);
        for node in &layout.nodes[..2] {
            let bend = layout.client_bend(port, node.centre).unwrap_or(node.centre);
            assert!(
                !label.crossed_by(corner, port) && !label.crossed_by(port, bend),
                "{window:?}"
            );
        }
        let is_near = |island: &Island| island.bounds.overlaps(label.grown(4.0));
        assert!(!layout.islands.iter().any(is_near), "{window:?}");
    }
}

#[test]
fn lines_of_both_clients_cross_no_title_of_islands_side_by_side() {
    for window in [LAB, TOUR, PHONE, (1_366.0, 430.0, 2.0, 2.0, 0.0)] {
        let mut areas = layout(5, window, &[]).areas;
        areas.has_second_client = true;
        let groups = [vec![2, 3, 4], vec![0, 1]];
        let layout = Layout::new(5, Size::new(window.0, window.1), areas, &groups);
        assert_eq!(layout.islands.len(), 2, "{window:?}");
        for (island, is_second) in layout.islands.iter().zip([false, true]) {
            let port = layout.client_place(is_second).port;
            for end in island.nodes.iter().map(|node| layout.nodes[*node].centre) {
                let bend = layout.client_bend(port, end).unwrap_or(port);
                let is_crossed = island.title.crossed_by(port, bend) || island.title.crossed_by(bend, end);
                assert!(!is_crossed, "{window:?}");
            }
        }
    }
}

#[test]
fn added_node_moves_from_the_middle_to_its_position() {
    let (before, after) = (layout(5, LAB, &[]), layout(6, LAB, &[]));
    assert_eq!(after.between(&before, 1.0).nodes[5].centre, after.nodes[5].centre);
    let begin = after.between(&before, 0.0);
    assert_eq!(begin.nodes[2].centre, before.nodes[2].centre);
    assert!(begin.nodes[5].centre.distance(after.areas.network.centre()) < 100.0);
}

#[test]
fn layout_of_a_stage_of_size_zero_has_finite_positions() {
    for count in 1..=11 {
        let nodes = layout(count, (0.0, 0.0, 0.0, 0.0, 0.0), &[]).nodes;
        assert!(
            nodes
                .iter()
                .all(|position| position.centre.x.is_finite() && position.centre.y.is_finite())
        );
    }
}

#[test]
fn line_of_the_client_goes_around_the_other_nodes() {
    for window in [LAB, LOW_LAB, TOUR, TABLET, PHONE, (390.0, 510.0, 50.0, 50.0, 0.0)] {
        for groups in [vec![], vec![vec![0, 1], vec![2, 3, 4]]] {
            let layout = layout(5, window, &groups);
            let (port, centres) = (
                layout.client_place(false).port,
                layout.nodes.iter().map(|node| node.centre),
            );
            for end in centres.clone() {
                let bend = layout.client_bend(port, end).unwrap_or(port);
                assert!(bend.y >= port.y.min(end.y), "{window:?} {groups:?}");
                for other in centres.clone().filter(|other| *other != end) {
                    let distance = |from, to| other.distance(other.nearest_on(from, to));
                    assert!(
                        distance(port, bend).min(distance(bend, end)) > layout.radius,
                        "{window:?} {groups:?}"
                    );
                }
            }
        }
    }
}

#[test]
fn chips_cover_nothing_and_have_their_words_where_five_nodes_have_room() {
    let size = Size::new(42.0, 18.0);
    let splits = [vec![], vec![vec![0, 1], vec![2, 3, 4]]];
    for window in [LAB, LOW_LAB, TOUR, TABLET, PHONE, SMALL_PHONE, EMBED] {
        for (count, groups) in (1..=11).map(|count| (count, &splits[0])).chain([(5, &splits[1])]) {
            let layout = layout(count, window, groups);
            let chips = layout.chips(size, &[]);
            let place = format!("{count} nodes in {window:?}, {groups:?}");
            assert_eq!(chips.len(), count);
            for (node, chip) in chips.iter().enumerate() {
                let others = layout.signs().into_iter().chain(chips[..node].iter().copied());
                assert_eq!(
                    others.filter(|other| other.overlaps(*chip)).count(),
                    0,
                    "{node} of {place}"
                );
                let distance = chip.distance(layout.nodes[node].centre) / layout.radius;
                assert!((0.55..1.15).contains(&distance), "{node} of {place}: {distance}");
                let has_room = count <= 5 && [LAB, TOUR, PHONE].contains(&window);
                assert!(!has_room || chip.width() > 41.0, "{node} of {place}");
            }
        }
    }
}
