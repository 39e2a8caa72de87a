//! Compares the states of a user's state machine.

use crate::testing::shortened;
use std::any::Any;
use std::collections::BTreeMap;
use std::fmt::{Debug, Write};

/// The number of lines that a difference lists for each state.
const LINES_MAX: usize = 10;
/// The number of equal bytes that are shown before the difference in a long line.
const DIFF_CONTEXT_BYTES: usize = 100;

pub(crate) trait State: Any + Debug + Send {
    fn equals(&self, other: &dyn State) -> bool;
}

impl<S: Any + Debug + PartialEq + Send> State for S {
    fn equals(&self, other: &dyn State) -> bool {
        (other as &dyn Any).downcast_ref() == Some(self)
    }
}

/// Lists under each name what only that state has, each line after a line break. `None` if they are equal.
pub(crate) fn difference(names: [&str; 2], states: [&dyn State; 2]) -> Option<String> {
    if State::equals(states[0], states[1]) {
        return None;
    }
    let [one, other] = states.map(lines);
    // Equal hash maps print their items in different orders.
    let mut own = [without(&one, &other), without(&other, &one)];
    if own.iter().all(Vec::is_empty) {
        let moved = one.iter().zip(&other).filter(|(one, other)| one != other);
        own = moved.collect::<(Vec<_>, Vec<_>)>().into();
    }
    let equal = own[0].first().zip(own[1].first()).map_or(0, |(one, other)| {
        let pairs = one.bytes().zip(other.bytes());
        pairs.take_while(|(one, other)| one == other).count()
    });
    let mut text = String::new();
    for (name, lines) in names.into_iter().zip(own) {
        for (position, line) in lines.iter().enumerate().take(LINES_MAX) {
            let start = line.floor_char_boundary(if position == 0 {
                equal.saturating_sub(DIFF_CONTEXT_BYTES)
            } else {
                0
            });
            let dots = if start > 0 { "..." } else { "" };
            let _ = write!(text, "\n  only {name}: {dots}{}", shortened(&line[start..]));
        }
        if lines.len() > LINES_MAX {
            let _ = write!(text, "\n  only {name}: {} more lines", lines.len() - LINES_MAX);
        }
    }
    if text.is_empty() {
        text.push_str("\n  they differ in something that `Debug` does not print");
    }
    Some(text)
}

/// Returns each value of a state after the fields and keys that lead to it, and each line of a text.
fn lines(state: &dyn State) -> Vec<String> {
    let (text, mut path, mut lines) = (format!("{state:#?}"), Vec::new(), Vec::new());
    for line in text.lines().map(|line| line.trim().trim_end_matches(',')) {
        if let Some(name) = line.strip_suffix(['{', '[', '(']) {
            path.push(name.trim_end_matches([' ', ':']));
        } else if matches!(line, "}" | "]" | ")") {
            path.pop();
        } else {
            let names = || path.iter().copied().filter(|name| !name.is_empty());
            let with_path = |part| names().chain([part]).collect::<Vec<_>>().join(" > ");
            lines.extend(line.split("\\n").map(with_path));
        }
    }
    lines
}

fn without<'a>(lines: &'a [String], others: &[String]) -> Vec<&'a String> {
    let mut counts = BTreeMap::<_, i64>::new();
    for line in others {
        *counts.entry(line).or_default() += 1;
    }
    let is_extra = |line: &&String| {
        counts.get_mut(*line).is_none_or(|count| {
            *count -= 1;
            *count < 0
        })
    };
    lines.iter().filter(is_extra).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::HashMap;

    fn of<S: State>(one: &S, other: &S) -> String {
        difference(["a", "b"], [one, other]).unwrap()
    }

    #[test]
    fn difference_of_large_states_has_only_what_differs() {
        let accounts = |last| {
            Some(
                (0..500)
                    .map(|id| (id, 0))
                    .chain([(499, last)])
                    .collect::<HashMap<_, _>>(),
            )
        };
        assert_eq!(
            of(&accounts(1), &accounts(2)),
            "\n  only a: Some > 499: 1\n  only b: Some > 499: 2"
        );
        let rows = "row\n".repeat(500);
        assert_eq!(of(&format!("{rows}old\n"), &rows), "\n  only a: old");
        assert_eq!(of(&[1, 2, 3], &[1, 3, 2]).lines().nth(1), Some("  only a: 2"));
        let long = "ä".repeat(1_000);
        assert!(of(&format!("{long}-1"), &format!("{long}-2")).ends_with("ä-2\""));
    }
}
