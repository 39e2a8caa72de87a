//! A sweep over first visits with up to five gestures, whose places and moments a seed chooses.
//!
//! `RAFTARIUM_FIRST_VISIT` sets the first seed. With `--no-capture`, `RAFTARIUM_VISIT=SEED` prints the captions of one.

use super::audience::Audience;
use super::visit::number_in;
use super::*;
use crate::narration::tests::story::judge::tally::Tally;
use raft_narration::conditions::rule::current_settings;
use raft_narration::story::caption::STAND_MIN;
use raft_narration::story::entry::short_content;
use raft_narration::story::lines::{Fact, Line};
use raft_sim::Index;
use raft_sim::raft::random::mix;
use std::rc::Rc;

const VISITS: u64 = 1_000;
/// Visits with: a write just before the page heals, a retry beside its committed copy, three elections with one cause,
/// a fourth stop, a leader that is elected after the third stop, after the first write, or after a split, two writes
/// that a split catches, a leader that is elected on a large side which has lost its majority, a client that starts
/// amid other news, a second copy that is committed together with the first, and a retry that crosses its answer.
/// The last two have a click that cuts a caption short, and a second copy as the client is due to start.
const RARE_VISITS: [u64; 14] = [
    100_693, 100_463, 100_004, 100_231, 100_277, 100_841, 100_942, 166, 500_071, 600_189, 600_182, 620_068,
    774, 835,
];
const VISITS_WITH_CONTROLS: u64 = 500;
/// Visits with: a retry that is answered just before the ending, and two second copies amid other news.
const RARE_VISITS_WITH_CONTROLS: [u64; 3] = [700_016, 700_053, 700_055];
/// *Back* goes no further.
const FIRST_INSTANT: Instant = Instant(135_000);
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
    /// `true` for one who also presses *Back*, *Next* and pause, and reloads the page.
    uses_controls: bool,
    prints: bool,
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
        if self.lab.playing() {
            self.audience.frame(&mut self.lab);
        }
    }

    /// Lets time pass before a gesture. About every six seconds, a control is used.
    fn linger(&mut self, frames: u64) {
        for _ in 0..frames {
            if self.uses_controls && self.below(60) == 0 {
                self.use_control();
            }
            self.frame();
        }
    }

    fn use_control(&mut self) {
        let presses = 1 + self.below(4);
        match self.below(8) {
            0 => (0..presses).for_each(|_| self.back()),
            1 | 2 => (0..presses).for_each(|_| self.next()),
            3 => self.reload(),
            4 => self.lab.play(false),
            _ => self.lab.play(true),
        }
    }

    fn back(&mut self) {
        let before = text(&self.lab);
        let was_at_start = self.lab.opening_progress().is_at_start;
        let then = self.lab.now();
        self.lab.previous_sentence();
        self.note_control("Back");
        if text(&self.lab) == before && self.lab.now() >= then && !was_at_start && then > FIRST_INSTANT {
            self.find(format!("Back seems dead: {before}"));
        }
    }

    fn next(&mut self) {
        if has_ended(&self.lab) {
            return;
        }
        let before = text(&self.lab);
        self.lab.next_sentence();
        self.note_control("Next");
        if text(&self.lab) == before {
            self.find(format!("Next seems dead: {before}"));
        }
    }

    fn reload(&mut self) {
        let before = self.lab.opening_progress().begun;
        let recording = self.lab.recording();
        self.lab = reloaded(&self.lab);
        self.lab.show_opening();
        self.note_control("reload");
        if self.lab.opening_progress().begun != before || self.lab.recording().actions != recording.actions {
            self.find(format!("reload has lost the place: {}", text(&self.lab)));
        }
    }

    fn note_control(&mut self, name: &str) {
        if self.prints {
            println!("{:16}> {name}", "");
        }
        self.audience.note_jump(&self.lab);
    }

    fn find(&mut self, finding: String) {
        self.audience.findings.push(finding);
    }

    /// Looks for what the captions of the whole visit have left out, or said twice.
    fn look_back(&mut self) {
        let cluster = self.lab.cluster();
        let said = &self.audience.said;
        let has_said = |words: &str| said.iter().any(|text| text.contains(words));
        let mut findings = Vec::new();
        if current_settings(cluster).pre_vote && !has_said("turned pre-vote on") {
            findings.push("untold pre-vote".to_owned());
        }
        // Routine writes and later copies are tiles without words.
        for index in (1..=4)
            .map(Index)
            .filter(|index| cluster.is_repeat(NODES[0], *index))
        {
            let name = short_content(&cluster.entry(NODES[0], index).unwrap());
            // One event can commit the copies of two commands. The story has both, but a caption only one.
            let story = self.lab.narration().story();
            let copies = || {
                story
                    .iter()
                    .filter(|line| line.content.fact == Some(Fact::AppliedOnce))
            };
            let is_told = |line: &&Rc<Line>| has_said(&line.title());
            let is_beside_told = copies()
                .filter(|line| line.title().starts_with(&name))
                .any(|line| copies().filter(is_told).any(|other| other.event == line.event));
            if name.starts_with(['x', 'y'])
                && !has_said(&format!("{name} is applied only once"))
                && !is_beside_told
            {
                findings.push(format!("untold second copy: {name}"));
            }
        }
        let tells_loss = |text: &String| text.contains("x=3") && text.contains("never committed");
        if !self.uses_controls {
            // A click may have replaced the first caption before it could be read.
            let have_stood = self
                .audience
                .said_at
                .windows(2)
                .map(|at| at[1].since(at[0]) >= STAND_MIN);
            let pairs = said.windows(2).zip(have_stood);
            let repeats = pairs.filter(|(pair, has_stood)| *has_stood && pair.iter().all(tells_loss));
            findings.extend(repeats.map(|(pair, _)| format!("loss told twice: {}", pair.join(" "))));
        }
        self.audience.findings.extend(findings);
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
            let frames = self.below(pause_max);
            self.linger(frames);
            self.gesture();
            pause_max = [15, 100, 400][usize::try_from(self.below(3)).unwrap()];
        }
        self.lab.play(true);
        for number in 0..FRAMES_MAX {
            if has_ended(&self.lab) {
                self.look_back();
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
    play_visits(VISITS, &RARE_VISITS, false);
}

#[test]
fn any_clicks_between_back_next_pause_and_reload_do_so_too() {
    play_visits(VISITS_WITH_CONTROLS, &RARE_VISITS_WITH_CONTROLS, true);
}

fn play_visits(count: u64, rare: &[u64], uses_controls: bool) {
    let only = number_in("RAFTARIUM_VISIT");
    let first = number_in("RAFTARIUM_FIRST_VISIT").unwrap_or(0);
    let seeds: Vec<_> = only.map_or_else(
        || {
            sweep::sample(first..first + count)
                .chain(rare.iter().copied())
                .collect()
        },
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
            uses_controls,
            prints: only.is_some(),
        };
        if visit.play() {
            endings += 1;
        } else if visit.has_majority() {
            visit.find(format!("no ending: {}", text(&visit.lab)));
        }
        tally.add(&seed.to_string(), visit.audience.findings);
    }
    println!("{endings} of {} visits have reached the ending", seeds.len());
    tally.assert_empty();
    assert!(only.is_some() || endings * 10 >= seeds.len() * 9);
}
