//! A sweep over visitors who ignore the invitations: any node, link or split, at any moment, healed soon or late, with
//! writes on or off, on three to seven nodes.
//!
//! `RAFTARIUM_VISITS` sets the number of visits. With `--no-capture`, `RAFTARIUM_VISIT=SEED` prints the captions of one.

use super::audience::Audience;
use super::*;
use crate::actions::client;
use crate::command::Command;
use crate::conditions::default_run;
use crate::story::tests::judge::facts::Facts;
use raft_sim::Settings;
use raft_sim::raft::random::mix;
use std::collections::BTreeMap;

const GESTURES_PER_VISIT: usize = 5;

struct Visit {
    lab: Lab,
    audience: Audience,
    seed: u64,
    draws: u64,
}

impl Visit {
    fn below(&mut self, limit: u64) -> u64 {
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
    fn arrive(&mut self) {
        let (nodes, seed) = (3 + u32::try_from(self.below(5)).unwrap(), self.below(1 << 32));
        let settings = match self.below(5) {
            0 | 1 => return,
            2 => Settings::plain().for_traffic(),
            _ => default_run::settings(),
        };
        self.lab = Lab::new(Settings { nodes, ..settings }, seed, Speed::AUTO).unwrap();
        client::set_writing(&mut self.lab, true);
    }

    fn gesture(&mut self) {
        let (node, other, choice) = (self.node(), self.node(), self.below(12));
        let side: Vec<_> = (0..=self.below(3)).map(|_| self.node()).collect();
        let (lab, before) = (&mut self.lab, self.audience.actions);
        let facts = Facts(lab.cluster());
        let (leader, stopped) = (lab.cluster().leader(), facts.nodes(|node| !facts.runs(node)));
        match choice {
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
}

fn visit(seed: u64, prints: bool) -> Vec<String> {
    let mut visit = Visit {
        lab: first_visit(Speed::AUTO),
        audience: Audience::new(prints),
        seed,
        draws: 0,
    };
    visit.arrive();
    let frames = visit.below(450);
    visit.watch(frames);
    if visit.below(3) == 0 {
        visit.lab.act(Action::StopWriting);
        visit.audience.note_action(&visit.lab);
        visit.watch(20);
    }
    for _ in 0..GESTURES_PER_VISIT {
        visit.gesture();
        let frames = match visit.below(3) {
            0 => 5 + visit.below(80),
            _ => 80 + visit.below(220),
        };
        visit.watch(frames);
    }
    visit.audience.findings
}

#[test]
fn any_gesture_gets_a_true_answer() {
    let number = |name| std::env::var(name).ok().map(|number| number.parse().unwrap());
    let only: Option<u64> = number("RAFTARIUM_VISIT");
    let seeds = only.map_or(
        0..number("RAFTARIUM_VISITS").unwrap_or(sweep::cases(120)),
        |seed| seed..seed + 1,
    );
    let mut findings: BTreeMap<String, Vec<u64>> = BTreeMap::new();
    for seed in seeds {
        for finding in visit(seed, only.is_some()) {
            // Findings that differ only in names and numbers are of one kind.
            let is_name = |word: &str| {
                word.contains(|ch: char| ch.is_ascii_digit())
                    || word.trim_matches(['[', ']', '.', ',']).len() == 1
            };
            let kind: Vec<_> = finding
                .split(' ')
                .map(|word| if is_name(word) { "_" } else { word })
                .collect();
            let seeds = findings.entry(kind.join(" ")).or_default();
            if seeds.last() != Some(&seed) {
                seeds.push(seed);
            }
        }
    }
    for (finding, seeds) in &findings {
        println!(
            "{} visits, such as {:?}: {finding}",
            seeds.len(),
            &seeds[..seeds.len().min(3)]
        );
    }
    assert_eq!(findings.len(), 0, "kinds of findings");
}

#[test]
fn first_click_on_each_link_says_what_follows() {
    for (a, b) in links() {
        let mut lab = first_visit(Speed::AUTO);
        play_until(&mut lab, |lab| open_invitation(lab).is_some());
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
        assert_eq!(open_invitation(&lab), Some(Invitation::StopLeader));
        lab.act_all(caption.remedy.unwrap().actions);
        assert!(lab.caption().why.contains("no longer hears A"));
    }
}
