//! A sweep over whole visits. A seeded visitor takes about a second for each gesture, button, command, step,
//! rewind and reload, from the opening into the lab. `RAFTARIUM_VISITS` sets the number of visits.

use super::audience::Reader;
use super::*;
use crate::actions::client;
use crate::command::Command;
use crate::narration::tests::story::judge::{self, facts::Facts};
use crate::saved::SavedRun;
use raft_narration::topology::recipient::Recipient;
use raft_sim::kv::Answer;
use raft_sim::{Run, SubmissionState};
use std::collections::BTreeMap;

const ACTIONS_PER_VISIT: u64 = 40;
const BUTTONS: [Command; 5] = [
    Command::StopLeader,
    Command::SplitNetwork,
    Command::HealAll,
    Command::KeepWriting,
    Command::StepBack,
];

struct Visit {
    lab: Lab,
    random: u64,
    /// The number of typed commands. Each adds 1 to a key of its own.
    typed: u64,
    findings: Vec<String>,
    reader: Reader,
}

impl Visit {
    fn below(&mut self, limit: u64) -> u64 {
        self.random = self
            .random
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        (self.random >> 33) % limit
    }

    fn one_of<T: Copy>(&mut self, all: &[T]) -> T {
        all[usize::try_from(self.below(all.len() as u64)).unwrap()]
    }

    fn watch(&mut self, frames: u64) {
        self.check();
        for _ in 0..frames {
            let before = self.lab.event();
            self.findings.extend(self.reader.frame(&mut self.lab));
            if self.lab.event() != before {
                self.check();
            }
        }
    }

    fn check(&mut self) {
        let cluster = self.lab.cluster();
        self.findings
            .extend(judge::findings(&self.lab.caption(), cluster));
        for submission in cluster.submissions() {
            let SubmissionState::Done { entry, answer, .. } = submission.state else {
                continue;
            };
            if matches!(answer, Answer::Value { key, value } if key.starts_with('k') && *value != 1) {
                self.findings.push("a command was applied twice".to_owned());
            }
            let has_it = |node: &NodeId| {
                cluster
                    .entry(*node, entry.index)
                    .is_some_and(|found| found.id == *entry)
            };
            let leader = cluster
                .leader()
                .filter(|leader| Facts(cluster).term(*leader) >= entry.term.0);
            if NODES.into_iter().filter(has_it).count() < 3 || leader.is_some_and(|leader| !has_it(&leader)) {
                self.findings.push("a confirmed write is gone".to_owned());
            }
        }
    }

    /// Uses a control that must act on the cluster in sight.
    fn control(&mut self, press: impl FnOnce(&mut Lab)) {
        let (before, past) = (self.lab.recording(), self.lab.run().place().actions);
        press(&mut self.lab);
        let after = self.lab.recording();
        let is_same =
            (after.seed, &after.settings, self.lab.speed()) == (before.seed, &before.settings, Speed::AUTO);
        if !is_same || !after.actions.starts_with(&before.actions[..past]) {
            self.findings.push("a control replaced the run".to_owned());
        }
    }

    fn reload(&mut self) {
        let saved = SavedRun::read(&self.lab.to_saved(0, "").unwrap()).unwrap();
        let mut run = Run::open(saved.recording().unwrap()).unwrap();
        run.seek_event(saved.event.unwrap());
        let (mut lab, recording) = (Lab::with_default_run(Speed::default()), self.lab.recording());
        lab.restore(saved, run, false);
        if (lab.recording(), lab.event()) != (recording, self.lab.event()) {
            self.findings.push("a reload changed the run".to_owned());
        }
        self.lab = lab;
    }

    fn act(&mut self) {
        self.reader = Reader::default();
        let (node, other, button) = (self.one_of(&NODES), self.one_of(&NODES), self.one_of(&BUTTONS));
        let stopped = NODES
            .into_iter()
            .find(|node| !Facts(self.lab.cluster()).runs(*node));
        match self.below(20) {
            0 if Facts(self.lab.cluster()).runs(node) => {
                self.control(|lab| lab.act_all([Action::Stop { node }]));
            }
            0..=2 => self.control(|lab| lab.act_all(stopped.map(|node| Action::Restart { node }))),
            3 if node < other => self.control(|lab| lab.toggle_link(node, other)),
            4 if node < other => self.control(|lab| lab.partition(&[node, other], None)),
            5..=10 if self.lab.modes().opening.is_newcomer() => {
                self.control(Lab::accept_invitation);
            }
            5..=8 => self.control(|lab| assert!(button.run(lab))),
            9 | 10 => {
                self.typed += 1;
                let command = format!("add k{} 1", self.typed);
                self.control(|lab| _ = client::submit(lab, &command, Recipient::Leader));
            }
            11 => self.step(12, press_right),
            12 => {
                let back = self.below(150_000);
                self.lab.seek(Instant(self.lab.now().0.saturating_sub(back)));
            }
            13 if !self.lab.modes().opening.is_newcomer() && self.lab.event().is_some() => self.reload(),
            14 | 15 => self.lab.end_opening(),
            _ => {
                let frames = self.below(150);
                self.watch(frames);
            }
        }
    }

    fn step(&mut self, presses_max: u64, press: fn(&mut Lab)) {
        for _ in 0..self.below(presses_max) {
            press(&mut self.lab);
            self.watch(0);
        }
    }

    /// Undoes every fault. The cluster must then answer every command.
    fn finish(&mut self) {
        self.lab.act(Action::MendAll);
        for node in NODES {
            self.lab.act(Action::Restart { node });
        }
        client::set_writing(&mut self.lab, true);
        self.lab.set_speed(Speed::new(1, 10));
        self.watch(400);
        let caption = self.lab.caption();
        if !caption.is_routine {
            self.findings
                .push(format!("does not end calmly: {}", caption.says));
        }
    }
}

fn visit(seed: u64) -> Vec<String> {
    let lab = first_visit(Speed::AUTO);
    let (random, findings) = (seed.wrapping_mul(0x9e37_79b9_7f4a_7c15), Vec::new());
    let mut visit = Visit {
        lab,
        random,
        typed: 0,
        findings,
        reader: Reader::default(),
    };
    if seed.is_multiple_of(3) {
        visit.step(250, Lab::step);
    }
    let mut frames = visit.below(600);
    for _ in 0..ACTIONS_PER_VISIT {
        visit.lab.play(true);
        visit.watch(frames);
        visit.act();
        frames = 7 + visit.below(8);
    }
    visit.lab.play(true);
    visit.finish();
    visit.findings
}

#[test]
fn whole_visits_go_as_a_person_expects() {
    let visits = std::env::var("RAFTARIUM_VISITS").map_or(sweep::cases(40), |count| count.parse().unwrap());
    let mut seeds: BTreeMap<String, Vec<u64>> = BTreeMap::new();
    for seed in 0..visits {
        for finding in visit(seed) {
            let list = seeds.entry(finding).or_default();
            if list.last() != Some(&seed) {
                list.push(seed);
            }
        }
    }
    for (finding, seeds) in &seeds {
        println!("{finding}: seeds {seeds:?}");
    }
    assert_eq!(seeds.len(), 0, "findings");
}
