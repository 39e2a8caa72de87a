//! Typed commands take effect in their order, whatever faults come between them.

use super::submit;
use crate::Lab;
use crate::command::Command;
use crate::playback::clock::Speed;
use raft_narration::conditions::default_run;
use raft_narration::conditions::rule::Rule;
use raft_narration::conditions::variant::Variant;
use raft_narration::topology::recipient::Recipient;
use raft_sim::kv::{Answer, ClientRequest, Machine};
use raft_sim::raft::random::mix;
use raft_sim::{Action, EntryText, Index, Micros, NodeId, Observed, Running, Settings, SubmissionState};

struct Random(u64);

impl Random {
    fn below(&mut self, limit: u64) -> u64 {
        self.0 = mix(self.0, limit);
        self.0 % limit
    }
}

fn wait(lab: &mut Lab, millis: u64) {
    lab.advance_to(lab.now().plus(Micros::from_millis(millis)));
}

/// Each command tells by its answer which ones have run before it.
fn any_command(random: &mut Random, in_order: &Machine, number: u64) -> String {
    let key = if random.below(2) == 0 { "y" } else { "z" };
    match random.below(8) {
        0 => format!("set {key} {}", 1_000 * number),
        1 => format!("delete {key}"),
        2 | 3 => format!("get {key}"),
        4 => format!("cas {key} {} {number}", in_order.get(key).unwrap_or(0)),
        _ => format!("add {key} {number}"),
    }
}

fn cause_any_fault(lab: &mut Lab, random: &mut Random) {
    let other = NodeId(1 + u32::try_from(random.below(5)).unwrap());
    let node = lab.cluster().leader().unwrap_or(other);
    match random.below(7) {
        0 | 1 => drop(lab.act(Action::Stop { node })),
        2 => drop(lab.act(Action::Pause { node })),
        3 => lab.partition(&[node], None),
        4 => drop(lab.act(Action::CutBoth { a: node, b: other })),
        5 => drop(lab.act(Action::TimeOut { node: other })),
        _ => repair(lab),
    }
}

fn repair(lab: &mut Lab) {
    lab.act(Action::MendAll);
    for node in (1..=5).map(NodeId) {
        match lab.cluster().running(node) {
            Some(Running::Stopped) => drop(lab.act(Action::Restart { node })),
            Some(Running::Paused) => drop(lab.act(Action::Resume { node })),
            _ => {}
        }
    }
}

/// Returns the numbers of commands that have waited in the queue, and of those that the log holds twice.
fn visit(seed: u64) -> (usize, usize) {
    let mut random = Random(seed);
    let mut lab = Lab::new(Settings::plain().for_traffic(), seed, Speed::default()).unwrap();
    if random.below(2) == 0 {
        let run = Variant::Figure2Only.start(default_run::settings(), seed, None);
        lab.show_opened_run(run.unwrap(), false);
    }
    if random.below(2) == 0 {
        Command::KeepWriting.run(&mut lab);
    }
    wait(&mut lab, random.below(1_000));
    let mut in_order = Machine::default();
    let mut expected: Vec<Answer> = Vec::new();
    for number in 1..=10 {
        let typed = any_command(&mut random, &in_order, number);
        expected.push(match ClientRequest::parse(&typed).unwrap() {
            ClientRequest::Command(command) => in_order.run(command),
            ClientRequest::Get { key } => in_order.read(&key),
            ClientRequest::Register => unreachable!(),
        });
        assert!(submit(&mut lab, &typed, Recipient::Leader));
        wait(&mut lab, random.below(120));
        if random.below(3) == 0 {
            cause_any_fault(&mut lab, &mut random);
            wait(&mut lab, random.below(200));
        }
    }
    repair(&mut lab);
    lab.act(Action::StopWriting);
    if random.below(2) == 0 {
        // The replay takes another course, in which other commands have to wait.
        crate::actions::replay::toggle(&mut lab, Rule::CheckQuorum);
        lab.go_live();
        repair(&mut lab);
    }
    wait(&mut lab, 8_000);

    let cluster = lab.cluster();
    let leader = cluster.leader().unwrap();
    let log = (1..).map_while(|index| cluster.entry(leader, Index(index)));
    let log: Vec<_> = log.collect();
    let mut answers = Vec::new();
    let mut repeated = 0;
    let mut previous = Index::ZERO;
    for typed in cluster
        .submissions()
        .filter(|one| one.command.to_string().contains(['y', 'z']))
    {
        match typed.state {
            SubmissionState::Read { answer, .. } => answers.push(answer.clone()),
            SubmissionState::Done { answer, entry, .. } => {
                answers.push(answer.clone());
                let holds = |text: &EntryText| text.to_string() == typed.command.to_string();
                let mut copies = log
                    .iter()
                    .filter(|copy| copy.id.index > previous && holds(&copy.text));
                // Other commands can have the same text.
                if typed.command.to_string().starts_with("add") {
                    assert_eq!(copies.next().map(|first| first.id), Some(*entry), "seed {seed}");
                    repeated += usize::from(copies.next().is_some());
                }
                previous = entry.index;
            }
            other => panic!("seed {seed}: {} is {other:?}", typed.command),
        }
    }
    assert_eq!(answers, expected, "seed {seed}");
    for node in cluster.node_ids() {
        let state = ["y", "z"].map(|key| cluster.machine(node).unwrap().get(key));
        assert_eq!(
            state,
            ["y", "z"].map(|key| in_order.get(key)),
            "seed {seed}, {node}"
        );
    }
    assert!(cluster.violations().next().is_none(), "seed {seed}");
    let records = cluster.journal().iter();
    let queued =
        records.filter(|record| matches!(record.what, raft_sim::EventKind::Acted(Action::Enqueue { .. })));
    (queued.count(), repeated)
}

#[test]
fn answers_and_states_are_those_of_running_the_commands_in_order() {
    let visits: Vec<_> = (0..200).map(visit).collect();
    assert!(visits.iter().filter(|(queued, _)| *queued > 0).count() > 150);
    assert!(visits.iter().any(|(_, repeated)| *repeated > 0));
}

#[test]
fn command_for_a_chosen_node_goes_at_once() {
    let mut lab = Lab::new(Settings::plain().for_traffic(), 7, Speed::default()).unwrap();
    wait(&mut lab, 1_000);
    let leader = lab.cluster().leader().unwrap();
    lab.partition(&[leader], None);
    let before = lab.cluster().node(leader).unwrap().status.last.index;
    for command in ["set y 1", "set y 2", "set y 3"] {
        submit(&mut lab, command, Recipient::Node(leader));
    }
    wait(&mut lab, 50);
    assert_eq!(
        lab.cluster().node(leader).unwrap().status.last.index.0,
        before.0 + 3
    );
}
