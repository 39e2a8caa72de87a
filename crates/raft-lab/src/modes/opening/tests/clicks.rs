//! A sweep over first visits with up to five gestures, whose places and moments a seed chooses.
//!
//! `RAFTARIUM_FIRST_VISIT` sets the first seed. With `--no-capture`, `RAFTARIUM_VISIT=SEED` prints the captions of one.

use super::audience::Audience;
use super::visit::number_in;
use super::*;
use crate::story::tests::judge::tally::Tally;
use raft_sim::raft::random::mix;

const VISITS: u64 = 1_000;
/// Visits with: a write just before the page heals, a retry beside its committed copy, three elections with one cause,
/// a fourth stop, a leader that is elected after the third stop, after the first write, or after a split, and two writes
/// that a split catches.
const RARE_VISITS: [u64; 8] = [100_693, 100_463, 100_004, 100_231, 100_277, 100_841, 100_942, 166];
const GESTURES_MAX: u64 = 5;
/// Six minutes after the last gesture.
const FRAMES_MAX: u32 = 3_600;
/// Without a majority, the page waits for the visitor. All has been told after 30 seconds.
const WAIT_FRAMES: u32 = 300;

struct Visit {
    lab: Lab,
    audience: Audience,
    seed: u64,
    draws: u64,
    /// `false` for a visitor who leaves the invitations to the page.
    accepts: bool,
}

impl Visit {
    fn below(&mut self, limit: u64) -> u64 {
        self.draws += 1;
        mix(self.seed, self.draws) % limit
    }

    fn frame(&mut self) {
        if self.accepts && self.below(20) == 0 && self.lab.is_invited() {
            self.lab.accept_invitation();
            self.audience.note_gesture(&self.lab);
        }
        self.audience.frame(&mut self.lab);
    }

    /// Nodes get as many clicks as links. One gesture in seven draws a wall.
    fn gesture(&mut self) {
        let target = match self.below(7) {
            0..=2 => self.below(5),
            3..=5 => 5 + self.below(TARGETS - 5),
            _ => {
                let side = 1 + self.below(15);
                let side: Vec<_> = NODES
                    .into_iter()
                    .filter(|node| side >> (node.0 - 1) & 1 == 1)
                    .collect();
                self.lab.partition(&side, None);
                return self.audience.note_gesture(&self.lab);
            }
        };
        click(&mut self.lab, target);
        match target {
            CLIENT => self.audience.note_action(&self.lab),
            _ => self.audience.note_gesture(&self.lab),
        }
    }

    fn has_majority(&self) -> bool {
        NODES
            .iter()
            .filter(|node| runs(self.lab.cluster(), **node))
            .count()
            >= 3
    }

    /// Returns `true` if the visit has reached the ending.
    fn play(&mut self) -> bool {
        let mut pause_max = 1_100;
        for _ in 0..=self.below(GESTURES_MAX) {
            (0..self.below(pause_max)).for_each(|_| self.frame());
            self.gesture();
            pause_max = [15, 100, 400][usize::try_from(self.below(3)).unwrap()];
        }
        for number in 0..FRAMES_MAX {
            if has_ended(&self.lab) {
                return true;
            }
            if number > WAIT_FRAMES && !self.accepts && !self.has_majority() {
                break;
            }
            self.frame();
        }
        false
    }
}

#[test]
fn any_clicks_get_true_captions_and_lead_to_the_ending() {
    let only = number_in("RAFTARIUM_VISIT");
    let first = number_in("RAFTARIUM_FIRST_VISIT").unwrap_or(0);
    let seeds: Vec<_> = only.map_or_else(
        || sweep::sample(first..first + VISITS).chain(RARE_VISITS).collect(),
        |seed| vec![seed],
    );
    let mut tally = Tally::default();
    let mut endings = 0;
    for &seed in &seeds {
        let mut visit = Visit {
            lab: first_visit(Speed::AUTO),
            audience: Audience::new(only.is_some()),
            seed,
            draws: 0,
            accepts: seed.is_multiple_of(2),
        };
        if visit.play() {
            endings += 1;
        } else if visit.has_majority() {
            visit
                .audience
                .findings
                .push(format!("no ending: {}", text(&visit.lab)));
        }
        tally.add(&seed.to_string(), visit.audience.findings);
    }
    println!("{endings} of {} visits have reached the ending", seeds.len());
    tally.assert_empty();
    assert!(endings * 10 >= seeds.len() * 9);
}
