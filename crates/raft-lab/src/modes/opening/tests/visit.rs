//! A visitor who makes the gestures that a seed chooses.

pub(super) mod commands;

use super::audience::Audience;
use super::*;
use crate::actions::client;
use crate::actions::control::choose_preset;
use crate::command::Command;
use crate::modes::faults::Undo;
use crate::narration::tests::story::judge::facts::Facts;
use crate::narration::tests::story::judge::rows;
use raft_narration::conditions::default_run;
use raft_narration::conditions::presets::PRESETS;
use raft_narration::conditions::variant::Variant;
use raft_sim::Settings;
use raft_sim::raft::random::mix;

const GESTURES_PER_VISIT: usize = 5;

pub(crate) struct Visit {
    pub(crate) lab: Lab,
    audience: Audience,
    seed: u64,
    draws: u64,
    /// True if the visitor also repairs everything at once, chooses presets, and draws several lines.
    pub(super) tries_all: bool,
}

impl Visit {
    pub(crate) fn new(seed: u64, prints: bool) -> Self {
        Self {
            lab: first_visit(Speed::AUTO),
            audience: Audience::new(prints),
            seed,
            draws: 0,
            tries_all: false,
        }
    }

    pub(crate) fn below(&mut self, limit: u64) -> u64 {
        self.draws += 1;
        mix(self.seed, self.draws) % limit
    }

    fn node(&mut self) -> NodeId {
        NodeId(1 + u32::try_from(self.below(self.lab.cluster().nodes().into())).unwrap())
    }

    fn watch(&mut self, frames: u64) {
        for _ in 0..frames {
            self.audience.frame(&mut self.lab);
        }
    }

    /// Two visits in five stay in the opening. The others choose a size, or come with an address.
    pub(super) fn arrive(&mut self) {
        self.arrive_by(5);
    }

    /// The sixth of these `ways` has the standard settings, with which a retry can be applied twice.
    pub(super) fn arrive_by(&mut self, ways: u64) {
        let (nodes, seed) = (3 + u32::try_from(self.below(5)).unwrap(), self.below(1 << 32));
        let settings = match self.below(ways) {
            0 | 1 => return,
            2 => Settings::plain().for_traffic(),
            5 => Settings::plain(),
            _ => default_run::settings(),
        };
        self.lab = Lab::new(Settings { nodes, ..settings }, seed, Speed::AUTO).unwrap();
        client::set_writing(&mut self.lab, true);
    }

    /// Starts a run with Figure 2 only. In most visits nobody writes at first, and in some pre-vote is on.
    pub(super) fn arrive_at_figure_2(&mut self) {
        let mut settings = match self.below(2) {
            0 => Settings::plain().for_figure_2(),
            _ => default_run::settings().for_figure_2(),
        };
        settings.nodes = 3 + u32::try_from(self.below(5)).unwrap();
        settings.pre_vote = self.below(4) == 0;
        let run = Variant::Figure2Only.start_with_exact(settings, self.below(1 << 32), None);
        self.lab = Lab::with(run.unwrap(), Speed::AUTO);
        if self.below(5) < 2 {
            client::set_writing(&mut self.lab, true);
        }
    }

    fn gesture(&mut self) {
        let (node, other, choice) = (self.node(), self.node(), self.below(12));
        let side: Vec<_> = (0..=self.below(3)).map(|_| self.node()).collect();
        let extra = if self.tries_all { self.below(16) } else { u64::MAX };
        let preset = self
            .tries_all
            .then(|| &PRESETS[usize::try_from(self.below(PRESETS.len() as u64 - 1)).unwrap() + 1]);
        let (lab, before) = (&mut self.lab, self.audience.actions);
        let facts = Facts(lab.cluster());
        let (leader, stopped) = (lab.cluster().leader(), facts.nodes(|node| !facts.runs(node)));
        let undo = Undo::of(lab.run());
        match choice {
            _ if extra < 3 && undo.is_some() => lab.act_all(undo.unwrap().actions()),
            _ if extra == 3 && !lab.is_in_opening() => choose_preset(lab, preset.unwrap()),
            _ if extra == 4 => {
                lab.partition(&facts.nodes(|node| side.contains(&node)), None);
                lab.partition(&[node], None);
            }
            0..=4 if facts.has_cuts() => lab.act_all([Action::MendAll]),
            0..=4 if !stopped.is_empty() => lab.act_all([Action::Restart { node: stopped[0] }]),
            0 => lab.act_all(leader.map(|node| Action::Stop { node })),
            1 | 2 | 5 => _ = Command::SplitNetwork.run(lab),
            3 | 6 => lab.partition(&Vec::from_iter(leader), None),
            7 => lab.partition(&facts.nodes(|node| side.contains(&node)), None),
            8 if stopped.contains(&node) => lab.act_all([Action::Restart { node }]),
            8 => lab.act_all([Action::Stop { node }]),
            _ if node != other => lab.toggle_link(node.min(other), node.max(other)),
            _ => {}
        }
        if lab.run().actions().len() > before {
            self.audience.note_gesture(lab);
        }
    }

    /// Sends a write of its own to the leader, or else to any node.
    fn write(&mut self, value: usize) {
        let node = self.node();
        let node = self.lab.cluster().leader().unwrap_or(node);
        let command = format!("set w {value}");
        self.lab.act(Action::Submit { node, command });
        self.audience.note_action(&self.lab);
    }

    /// Plays the visit, and returns what the audience has found. If it `writes`, a write precedes each gesture.
    pub(crate) fn play(mut self, writes: bool) -> Vec<String> {
        let frames = self.below(450);
        self.watch(frames);
        if self.below(3) == 0 {
            self.lab.act(Action::StopWriting);
            self.audience.note_action(&self.lab);
            self.watch(20);
        }
        for number in 1..=GESTURES_PER_VISIT {
            if writes {
                self.write(number);
                let frames = self.below(60);
                self.watch(frames);
            }
            self.gesture();
            let frames = match self.below(3) {
                0 => 5 + self.below(80),
                _ => 80 + self.below(220),
            };
            self.watch(frames);
        }
        self.audience.findings
    }

    /// Plays a visit with commands from the table, and adds them to `used`. Returns the findings, also in the story's rows.
    pub(super) fn play_commands(mut self, used: &mut Vec<Command>) -> Vec<String> {
        let frames = self.below(450);
        self.watch(frames);
        for _ in 0..GESTURES_PER_VISIT {
            if let Some(remedy) = self.lab.caption().remedy.filter(|_| self.below(2) == 0) {
                self.lab.act_all(remedy.actions);
                self.audience.note_action(&self.lab);
            } else if self.below(4) == 0 {
                self.gesture();
            } else {
                let command = self.use_command();
                self.audience.note_command(command, &self.lab);
                used.push(command);
            }
            let frames = [5, 30, 120, 220].map(|most| 1 + self.below(most));
            let frames = frames[usize::try_from(self.below(4)).unwrap()];
            self.watch(frames);
        }
        self.audience.print_story(&self.lab);
        let rows = rows::findings_in(self.lab.run(), self.lab.narration().feed());
        // Pace and marks are judged for the gestures on the stage.
        let is_untrue =
            |finding: &String| finding.contains(" claim: ") || finding.starts_with("state column");
        self.audience.findings.retain(is_untrue);
        [self.audience.findings, rows].concat()
    }
}

/// Returns the number in an environment variable.
pub(crate) fn number_in(variable: &str) -> Option<u64> {
    std::env::var(variable).ok().map(|number| number.parse().unwrap())
}
