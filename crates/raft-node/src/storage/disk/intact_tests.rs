//! Tests what is rebuilt from a damaged data directory: always a prefix of its log, with any loss named.

use crate::storage::disk::record::Record;
use crate::storage::disk::simulated::SimulatedDirectory;
use crate::storage::disk::{IntactPart, Segments};
use crate::storage::{Origin, Storage};
use raft::random::mix;
use raft::{
    ClusterId, Configuration, Entries, EntriesBuilder, Index, LogId, NodeId, Payload, Snapshot, Term, Write,
    WriteId,
};
use std::io::{Read as _, Write as _};

/// A node whose state is the list of its commands. Each command is one byte.
struct Node {
    disk: SimulatedDirectory,
    storage: Segments,
    log: Vec<(Term, u8)>,
    term: Term,
    /// The length of the log at the latest snapshot.
    base: usize,
    /// The commands after each write.
    states: Vec<Vec<u8>>,
}

impl Node {
    fn new(segment: u64) -> Self {
        let disk = SimulatedDirectory::healthy();
        let storage = Segments::simulated(disk.clone(), NodeId(1), ClusterId(7), segment);
        storage.recover().unwrap();
        Self {
            disk,
            storage,
            log: Vec::new(),
            term: Term(1),
            base: 0,
            states: Vec::new(),
        }
    }

    fn with(entries: u8, segment: u64) -> Self {
        let mut node = Self::new(segment);
        (0..entries).for_each(|command| node.append(0, &[command]));
        node
    }

    fn state(&self) -> Vec<u8> {
        self.log.iter().map(|(_, command)| *command).collect()
    }

    fn write(&mut self, snapshot: Option<Snapshot>, truncate_from: Option<Index>, entries: Entries) {
        let write = Write {
            id: WriteId(1),
            hard_state: None,
            snapshot: snapshot.map(Box::new),
            truncate_from,
            entries,
        };
        self.storage.write(&[write]).unwrap();
        self.states.push(self.state());
    }

    fn append(&mut self, replaced: usize, commands: &[u8]) {
        self.log.truncate(self.log.len() - replaced);
        let first = Index(self.log.len() as u64 + 1);
        let mut entries = EntriesBuilder::starting_at(first);
        for command in commands {
            entries.push(self.term, Payload::Command(&[*command]));
            self.log.push((self.term, *command));
        }
        self.write(None, (replaced > 0).then_some(first), entries.finish());
    }

    fn snapshot(&mut self, upto: usize, origin: Origin) -> Snapshot {
        let snapshot = Snapshot {
            last: LogId::new(self.log[upto - 1].0, Index(upto as u64)),
            configuration: Configuration::of([NodeId(1)]).unwrap(),
        };
        let mut file = self.storage.create_snapshot(&snapshot, origin).unwrap();
        file.write_all(&self.state()[..upto]).unwrap();
        file.finish().unwrap();
        self.base = upto;
        snapshot
    }

    fn files(&self, prefix: &str) -> Vec<String> {
        let files = self.disk.files().into_iter();
        files.filter(|name| name.starts_with(prefix)).collect()
    }

    /// Returns the offset of a record in the first log file. Record 0 has no entries.
    fn offset_of(&self, record: usize) -> usize {
        let mut offset = 0;
        self.disk.damage(&self.files("log-")[0], |log| {
            (0..record).for_each(|_| offset += Record::read(&log[offset..]).unwrap().length());
        });
        offset
    }

    fn flip(&self, prefix: &str, offset: usize) {
        self.disk.damage(&self.files(prefix)[0], |file| file[offset] ^= 4);
    }

    /// Checks the number of rebuilt entries, and the last sentence on the damage.
    #[track_caller]
    fn expect(&self, entries: usize, verdict: &str) {
        let part = IntactPart::simulated(self.disk.clone()).unwrap();
        assert_eq!(state_of(&part), self.state()[..entries], "{part:?}");
        assert!(part.damage().last().unwrap().starts_with(verdict), "{part:?}");
        assert_eq!(part.is_complete(), entries == self.log.len(), "{part:?}");
    }
}

fn state_of(part: &IntactPart) -> Vec<u8> {
    let (stored, mut state) = (part.recover().unwrap(), Vec::new());
    if let Some(mut snapshot) = part.open_snapshot().unwrap() {
        snapshot.data.read_to_end(&mut state).unwrap();
    }
    let add = |state: &mut Vec<u8>, entries: &Entries| {
        for entry in entries.iter() {
            state.extend(entry.payload.bytes());
            assert_eq!(entry.id.index.0, state.len() as u64);
        }
    };
    while (state.len() as u64) < stored.unloaded.upto.0 {
        let entries = part.load(Index(state.len() as u64 + 1), stored.unloaded.upto, 3);
        assert!(!entries.as_ref().unwrap().is_empty());
        add(&mut state, &entries.unwrap());
    }
    add(&mut state, &stored.entries);
    state
}

#[test]
fn nothing_is_lost_if_the_snapshot_covers_the_damaged_entry() {
    for position in 0..Node::with(9, 9_999).offset_of(6) {
        let mut node = Node::with(9, 9_999);
        node.snapshot(5, Origin::Taken);
        node.flip("log-", position);
        node.expect(9, "No entry is lost");
    }
}

#[test]
fn entries_before_a_damaged_one_are_kept() {
    let mut node = Node::with(9, 9_999);
    node.snapshot(3, Origin::Taken);
    node.flip("log-", node.offset_of(7) + 30);
    node.expect(6, "The entries after 6 are lost: the node had at least 9.");
}

#[test]
fn whole_log_makes_up_for_a_damaged_snapshot() {
    let mut node = Node::with(9, 9_999);
    node.snapshot(5, Origin::Taken);
    node.flip("snapshot-", 14);
    node.expect(9, "No entry is lost");
}

#[test]
fn older_snapshot_makes_up_for_a_damaged_one() {
    let mut node = Node::with(20, 100);
    node.snapshot(10, Origin::Received);
    node.storage.compact(Index(10)).unwrap();
    node.flip("received-", 14);
    let error = IntactPart::simulated(node.disk.clone()).unwrap_err().to_string();
    assert!(error.contains("use another disk or a backup"), "{error}");
    node.flip("received-", 14);
    node.snapshot(15, Origin::Received);
    node.disk
        .damage(&node.files("received-")[1], |file| file.truncate(20));
    node.expect(20, "No entry is lost");
}

#[test]
fn log_that_is_cut_short_is_reported_wherever_it_is_cut() {
    let whole = Node::with(9, 9_999);
    for length in whole.offset_of(7)..whole.offset_of(8) {
        let node = Node::with(9, 9_999);
        node.disk
            .damage(&node.files("log-")[0], |log| log.truncate(length));
        node.expect(6, "If the node had entries after 6, they are lost.");
    }
}

#[test]
fn missing_log_file_is_reported() {
    // Each file holds one entry.
    let node = Node::with(9, 50);
    node.disk.delete(&node.files("log-")[8]);
    node.expect(8, "If the node had entries after 8");
    node.disk.delete(&node.files("log-")[4]);
    node.expect(4, "The entries after 4 are lost");
}

/// Returns a node after random writes, truncations, snapshots and restarts.
fn random_node(random_below: &mut impl FnMut(usize) -> usize) -> Node {
    let mut node = Node::new(100 << random_below(5));
    for command in (0..4 * (2 + random_below(40))).step_by(4) {
        let command = u8::try_from(command).unwrap();
        let (commands, own) = ([command, command + 1, command + 2], node.log.len() - node.base);
        match random_below(16) {
            0 | 1 => {
                node.term = node.term.next();
                node.append(random_below(own.min(4) + 1), &commands[..random_below(4)]);
            }
            2 if own > 0 => {
                node.snapshot(node.base + 1 + random_below(own), Origin::Taken);
                node.storage
                    .compact(Index(random_below(node.base + 1) as u64))
                    .unwrap();
            }
            3 if random_below(3) == 0 => {
                node.term = node.term.next();
                node.log.truncate(node.base + random_below(own + 1));
                node.log.extend(commands.map(|command| (node.term, command)));
                let snapshot = node.snapshot(node.log.len(), Origin::Received);
                node.write(Some(snapshot), None, Entries::EMPTY);
            }
            4 => {
                node.storage.close();
                node.storage.recover().unwrap();
            }
            _ => node.append(0, &commands[..=random_below(3)]),
        }
    }
    node.append(0, &[255]);
    node
}

#[test]
fn any_damage_leaves_a_prefix_of_the_log_and_any_loss_is_named() {
    let (mut repaired, mut shortened) = (0, 0);
    for seed in 0..3_000 {
        let mut counter = 0;
        let mut random_below = |below: usize| {
            counter += 1;
            usize::try_from(mix(seed, counter) % below.max(1) as u64).unwrap()
        };
        let node = random_node(&mut random_below);
        let healthy = IntactPart::simulated(node.disk.clone()).unwrap();
        assert!(healthy.damage().is_empty(), "seed {seed}: {healthy:?}");
        assert_eq!(state_of(&healthy), node.state(), "seed {seed}");
        for _ in 0..=random_below(2) {
            let files = [
                node.files("log-"),
                node.files("snapshot-"),
                node.files("received-"),
            ]
            .concat();
            let Some(file) = files.get(random_below(files.len())) else {
                break;
            };
            match random_below(6) {
                0 => node.disk.delete(file),
                1 | 2 => node
                    .disk
                    .damage(file, |file| file.truncate(random_below(file.len()))),
                _ => node.disk.damage(file, |file| {
                    let position = random_below(file.len());
                    file.iter_mut()
                        .skip(position)
                        .take(1)
                        .for_each(|byte| *byte ^= 1 << random_below(8));
                }),
            }
        }
        let Ok(part) = IntactPart::simulated(node.disk.clone()) else {
            continue;
        };
        let state = state_of(&part);
        // If a truncation is lost, the log is as it was before.
        let is_prefix = node.states.iter().any(|earlier| earlier.starts_with(&state));
        assert!(is_prefix, "seed {seed}: {state:?} of {:?}", node.state());
        if state == node.state() {
            repaired += u32::from(!part.damage().is_empty());
        } else {
            assert!(
                !part.is_complete() && part.damage().len() > 1,
                "seed {seed}: {part:?}"
            );
            shortened += 1;
        }
    }
    assert!(repaired > 300 && shortened > 300, "{repaired}, {shortened}");
}
