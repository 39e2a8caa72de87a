//! A sweep over visitors who ignore the invitations: any node, link, split or preset, at any moment, healed soon or late,
//! with writes on or off, on three to seven nodes.
//!
//! `RAFTARIUM_VISITS` sets the number of visits, and `RAFTARIUM_FIRST_VISIT` the first seed. With `--no-capture`,
//! `RAFTARIUM_VISIT=SEED` prints the captions of one.

use super::visit::{Visit, commands, number_in};
use super::*;
use crate::narration::tests::story::judge::tally::Tally;
use std::ops::Range;

/// Visits with three candidates in a row, or with a leader that steps down right after its successor's election.
const RARE_VISITS: [u64; 7] = [9046, 9456, 9496, 9752, 9786, 9865, 9987];

/// Visits in which a node asks for votes, although its log has its removal, or the visitor leaves a joint configuration.
const RARE_COMMAND_VISITS: [u64; 3] = [40064, 516, 659];

/// Visits with Figure 2 only: a change of members fails, a node that is cut off knows of a commit, a disk is wiped
/// after it has confirmed an entry, three logs lose the same write, a harmless cut follows a split, a slow network
/// follows a violation, a client waits until its leader is back, a transfer ends a change of members, and the first
/// timer of a slow network runs out late.
const RARE_FIGURE_2_VISITS: [u64; 9] = [50, 180, 700_076, 459, 690, 764, 816, 3_000_053, 3_000_231];

fn seeds(count: u64) -> Range<u64> {
    let first = number_in("RAFTARIUM_FIRST_VISIT").unwrap_or(0);
    number_in("RAFTARIUM_VISIT").map_or(
        first..first + number_in("RAFTARIUM_VISITS").unwrap_or(count),
        |seed| seed..seed + 1,
    )
}

#[test]
fn any_command_gets_true_captions_and_rows() {
    // Never a sample: some commands are rarely possible, and a hundred visits miss them.
    const VISITS: u64 = 300;
    let mut tally = Tally::default();
    let mut used = Vec::new();
    let only = number_in("RAFTARIUM_VISIT");
    let rare = RARE_COMMAND_VISITS.into_iter().filter(|_| only.is_none());
    for seed in seeds(VISITS).chain(rare) {
        let mut visit = Visit::new(seed, only.is_some());
        visit.arrive_by(6);
        tally.add(&seed.to_string(), visit.play_commands(&mut used));
    }
    tally.assert_empty();
    let is_cut_short_by_hand =
        only.is_some() || number_in("RAFTARIUM_VISITS").is_some_and(|count| count < VISITS);
    if !is_cut_short_by_hand {
        let unused = commands::all().filter(|command| !used.contains(command));
        assert_eq!(Vec::from_iter(unused), [], "no visit has used these commands");
    }
}

#[test]
fn any_gesture_gets_a_true_answer() {
    let (only, seeds) = (number_in("RAFTARIUM_VISIT"), seeds(sweep::cases(120)));
    let mut tally = Tally::default();
    let rare = RARE_VISITS.into_iter().filter(|_| only.is_none());
    for seed in seeds.chain(rare) {
        let mut visit = Visit::new(seed, only.is_some());
        visit.tries_all = true;
        visit.arrive();
        tally.add(&seed.to_string(), visit.play(false));
    }
    tally.assert_empty();
}

/// The visits take turns: gestures, gestures after a write, and commands.
#[test]
fn captions_and_rows_are_true_with_figure_2_only() {
    let only = number_in("RAFTARIUM_VISIT");
    let mut tally = Tally::default();
    let rare = RARE_FIGURE_2_VISITS.into_iter().filter(|_| only.is_none());
    for seed in seeds(sweep::cases(360)).chain(rare) {
        let mut visit = Visit::new(seed, only.is_some());
        visit.tries_all = seed % 3 == 0;
        visit.arrive_at_figure_2();
        let mut findings = match seed % 3 {
            0 => visit.play(false),
            1 => visit.play(true),
            _ => visit.play_commands(&mut Vec::new()),
        };
        // The pace is judged for gestures alone, as with extensions.
        findings.retain(|finding| seed % 3 == 0 || finding.contains(" claim: "));
        tally.add(&seed.to_string(), findings);
    }
    tally.assert_empty();
}

#[test]
fn first_click_on_each_link_says_what_follows() {
    for (a, b) in links() {
        let mut lab = first_visit(Speed::AUTO);
        play_until(&mut lab, Lab::is_invited);
        lab.toggle_link(a, b);
        let caption = lab.caption();
        if a == NodeId(1) {
            assert!(caption.why.contains("no longer hears A"), "{caption:?}");
            continue;
        }
        assert!(
            caption
                .why
                .ends_with("followers talk only to the leader. Try a link of A."),
            "{caption:?}"
        );
        lab.act_all(caption.remedy.unwrap().actions);
        assert!(lab.caption().why.contains("no longer hears A"));
    }
}

#[test]
fn german_captions_mark_their_nouns_too() {
    raft_narration::i18n::set_language(raft_narration::i18n::Language::German);
    let mut tally = Tally::default();
    for seed in 0..number_in("RAFTARIUM_VISITS").unwrap_or(sweep::cases(24)) {
        let mut visit = Visit::new(seed, false);
        visit.tries_all = true;
        visit.arrive();
        // The judge reads only English.
        let findings = visit.play(seed % 2 == 0).into_iter();
        tally.add(
            &seed.to_string(),
            findings.filter(|finding| finding.starts_with("unmarked")),
        );
    }
    tally.assert_empty();
}

#[test]
fn restarted_follower_is_not_blamed_for_missing_heartbeats() {
    // With check-quorum, the leader steps down while it has no majority.
    let settings = raft_sim::Settings::plain().for_traffic();
    let mut lab = Lab::new(settings, raft_sim::OPENING_SEED, Speed::AUTO).unwrap();
    lab.advance_to(Instant(1_000_000));
    let mut followers = NODES.to_vec();
    followers.retain(|node| Some(*node) != lab.cluster().leader());
    lab.act_all(followers[..3].iter().map(|&node| Action::Stop { node }));
    lab.advance_to(Instant(2_000_000));
    lab.act(Action::Restart { node: followers[2] });
    play_until(&mut lab, |lab| text(lab).contains("no heartbeat came in time"));
    assert!(
        text(&lab).contains("Because too few nodes were running"),
        "{}",
        text(&lab)
    );
}
