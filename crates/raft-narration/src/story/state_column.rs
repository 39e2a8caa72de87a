//! Chooses what the log board shows of each node's state machine. Rows show the same keys where they can, so that they compare.

use crate::format::shortened;
use crate::nouns::{KEY_CHARS_MAX, Marked, Noun};
use raft_sim::kv::Machine;
use raft_sim::{Cluster, EntryText, Index, NodeId, Observed};

/// The most keys that a row has room for.
const KEYS_MAX: usize = 2;
const SEARCHED_ENTRIES_MAX: usize = 100;

/// The chosen keys, the most important first.
pub struct StateColumn<'a> {
    cluster: &'a Cluster,
    keys: Vec<&'a str>,
}

/// The part of the column in one node's row.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeState {
    values: Vec<(String, i64)>,
    /// The number of all keys that the node has.
    keys: usize,
}

impl<'a> StateColumn<'a> {
    /// Prefers the key of a command that the `sentences` name, then one that differs between nodes, then the last one
    /// written. The counter of the routine writes nearly always differs, so that does not count.
    pub fn new(cluster: &'a Cluster, sentences: &[Marked]) -> Self {
        let machines = || cluster.node_ids().filter_map(|node| machine(cluster, node));
        let ahead = cluster.node_ids().max_by_key(|node| cluster.applied(*node));
        let recent = ahead.map(|node| recent_keys(cluster, node)).unwrap_or_default();
        let mut commands = Vec::new();
        for (text, noun) in sentences.iter().flat_map(Marked::pieces) {
            if noun == Some(Noun::Command) {
                commands.push(text);
            }
        }
        let mut keys = Vec::new();
        for _ in 0..KEYS_MAX {
            let mut best = None;
            for (key, value) in machines().flat_map(Machine::iter) {
                let told = commands.iter().take_while(|text| !has_key(text, key)).count();
                let is_same = machines().all(|other| other.get(key) == Some(value));
                let age = recent.iter().position(|recent| recent == key).unwrap_or(KEYS_MAX);
                let rank = (told, is_same || is_counter(cluster, key), age, key);
                if !keys.contains(&key) && best.is_none_or(|best| rank < best) {
                    best = Some(rank);
                }
            }
            keys.extend(best.map(|(.., key)| key));
        }
        Self { cluster, keys }
    }

    /// Is empty for a node that is stopped or has no keys. One that lacks all chosen keys shows another.
    pub fn of(&self, node: NodeId) -> NodeState {
        let mut state = NodeState::default();
        if let Some(machine) = machine(self.cluster, node) {
            state.keys = machine.iter().count();
            for key in &self.keys {
                state
                    .values
                    .extend(machine.get(key).map(|value| ((*key).to_owned(), value)));
            }
            if state.values.is_empty() {
                state
                    .values
                    .extend(machine.iter().next().map(|(key, value)| (key.to_owned(), value)));
            }
        }
        state
    }
}

impl NodeState {
    /// Returns at most `room` lines, and whether the node has further keys.
    pub fn lines(&self, room: usize) -> (Vec<String>, bool) {
        let mut lines = Vec::new();
        for (key, value) in self.values.iter().take(room) {
            // Sorted, so that two keys do not swap places with each write.
            let at = if *key < self.values[0].0 { 0 } else { lines.len() };
            lines.insert(at, format!("{key}={value}"));
        }
        let has_more = self.keys > lines.len();
        (lines, has_more)
    }
}

fn is_counter(cluster: &Cluster, key: &str) -> bool {
    key == raft_sim::traffic::KEY && cluster.has_routine_writes()
}

/// Returns the keys that a node has written last, the latest first.
fn recent_keys(cluster: &Cluster, node: NodeId) -> Vec<String> {
    let Some(machine) = machine(cluster, node) else {
        return Vec::new();
    };
    let latest = machine.latest().map(|(key, _)| key.to_owned());
    // This runs in every frame, so search the log only if there is something to choose.
    let searched = if machine.iter().count() > 1 {
        SEARCHED_ENTRIES_MAX
    } else {
        0
    };
    let applied = cluster.applied(node).unwrap_or_default();
    let logged = (1..=applied.0).rev().take(searched).filter_map(|index| {
        match cluster.entry(node, Index(index))?.text {
            EntryText::Command(command) => Some(command.key().to_owned()),
            _ => None,
        }
    });
    let mut keys = Vec::new();
    for key in latest.into_iter().chain(logged) {
        if !keys.contains(&key) {
            keys.push(key);
        }
        if keys.len() == KEYS_MAX {
            break;
        }
    }
    keys
}

/// Returns `None` for a stopped node. The tapes of real nodes do not contain their state machines either.
pub fn machine(cluster: &Cluster, node: NodeId) -> Option<&Machine> {
    let is_known = cluster.applied(node).is_some() && !cluster.is_real();
    cluster.machine(node).filter(|_| is_known)
}

/// `command` is in short notation, such as `x=5`, `x-2`, `x:5→7` or `del x`.
fn has_key(command: &str, key: &str) -> bool {
    let key = shortened(key, KEY_CHARS_MAX);
    let numbers = (command.strip_prefix(&key[..])).and_then(|rest| rest.strip_prefix(['=', '+', '-', ':']));
    command.strip_prefix("del ") == Some(&key)
        || numbers.is_some_and(|text| text.chars().all(|at| matches!(at, '0'..='9' | '-' | '\u{2192}')))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nouns;
    use raft_sim::{Action, Micros, Settings};

    const BEHIND: NodeId = NodeId(5);

    /// One follower misses the `later` commands.
    fn cluster(earlier: &[&str], later: &[&str]) -> Cluster {
        let mut cluster = Cluster::new(Settings::plain(), 0x2a).unwrap();
        let wait = |cluster: &mut Cluster| cluster.run_until(cluster.now().plus(Micros::from_millis(500)));
        wait(&mut cluster);
        for (at, command) in earlier.iter().chain(later).enumerate() {
            if at == earlier.len() {
                cluster.act(Action::Pause { node: BEHIND }).unwrap();
            }
            let (node, command) = (cluster.leader().unwrap(), (*command).to_owned());
            cluster.act(Action::Submit { node, command }).unwrap();
            wait(&mut cluster);
        }
        cluster
    }

    /// The leader's row and that of the follower.
    fn rows(cluster: &Cluster, told: Option<&str>, room: usize) -> [String; 2] {
        let mut sentence = Marked::default();
        sentence.take_from(&mut told.map(nouns::command).unwrap_or_default());
        let column = StateColumn::new(cluster, &[sentence]);
        [cluster.leader().unwrap(), BEHIND].map(|node| {
            let (lines, has_more) = column.of(node).lines(room);
            lines.join(", ") + if has_more { " ..." } else { "" }
        })
    }

    #[test]
    fn key_that_is_told_comes_first_in_any_notation() {
        let cluster = cluster(
            &["set a 1", "set a-1 2", "set outside_temperature 3"],
            &["set z 4"],
        );
        for told in ["a=1", "a+1", "a-1", "a:-1\u{2192}2", "del a"] {
            assert_eq!(rows(&cluster, Some(told), 1), ["a=1 ...", "a=1 ..."], "{told}");
        }
        assert_eq!(rows(&cluster, Some("a-1=2"), 1)[0], "a-1=2 ...");
        let long = shortened("outside_temperature", KEY_CHARS_MAX) + "=3";
        assert_eq!(rows(&cluster, Some(&long), 1)[0], "outside_temperature=3 ...");
    }

    #[test]
    fn key_that_differs_comes_before_the_last_one_written() {
        let cluster = cluster(&["set x 5", "set a 1"], &["set y 7", "set x 5"]);
        assert_eq!(rows(&cluster, None, 1), ["y=7 ...", "x=5 ..."]);
        assert_eq!(rows(&cluster, None, 2), ["x=5, y=7 ...", "x=5 ..."]);
    }

    #[test]
    fn node_without_the_chosen_keys_shows_one_of_its_own() {
        let cluster = cluster(&["set x 5"], &["set y 7", "set z 8"]);
        assert_eq!(rows(&cluster, None, 2), ["y=7, z=8 ...", "x=5"]);
    }

    #[test]
    fn equal_states_show_the_last_key_written() {
        let cluster = cluster(&["set x 5", "set y 7"], &[]);
        assert_eq!(rows(&cluster, None, 1), ["y=7 ...", "y=7 ..."]);
        assert_eq!(rows(&cluster, None, 2), ["x=5, y=7", "x=5, y=7"]);
        let later = self::cluster(&["set x 5", "set y 7", "set n 1", "set n 2"], &[]);
        assert_eq!(rows(&later, None, 2)[0], "n=2, y=7 ...");
    }

    #[test]
    fn counter_is_in_sight_while_it_changes_and_keeps_the_last_typed_key_beside_it() {
        let mut cluster = cluster(&["set a 1", "set y 2", "set x 8"], &[]);
        cluster.act(crate::conditions::START_WRITING).unwrap();
        cluster.run_until(cluster.now().plus(Micros::from_millis(500)));
        for _ in 0..40 {
            cluster.run_until(cluster.now().plus(Micros::from_millis(25)));
            assert!(rows(&cluster, None, 1).iter().all(|row| row.starts_with("n=")));
            assert!(rows(&cluster, None, 2)[0].ends_with(", x=8 ..."));
        }
        assert_eq!(rows(&cluster, Some("y=2"), 1)[0], "y=2 ...");
    }

    #[test]
    fn typed_key_that_differs_comes_before_the_counter() {
        let mut cluster = cluster(&["set x 5"], &["set x 8"]);
        cluster.act(crate::conditions::START_WRITING).unwrap();
        cluster.run_until(cluster.now().plus(Micros::from_millis(500)));
        assert_eq!(rows(&cluster, None, 1), ["x=8 ...", "x=5"]);
    }
}
