//! Answers questions from their English text and the drawn logs. It uses no code of the product.

use std::collections::HashSet;

#[derive(Debug)]
pub(super) struct Picture {
    pub(super) logs: Vec<Vec<u64>>,
    pub(super) text: String,
    pub(super) options: Vec<String>,
}

impl Picture {
    fn asks(&self, words: &str) -> bool {
        self.text.contains(words)
    }

    fn after(&self, words: &str) -> &str {
        self.text
            .split_once(words)
            .unwrap_or_else(|| panic!("{words} in {self:?}"))
            .1
    }

    fn numbers(&self, words: &str) -> Vec<u64> {
        self.after(words)
            .split(|char: char| !char.is_ascii_digit())
            .filter_map(|word| word.parse().ok())
            .collect()
    }

    fn log(&self, words: &str) -> &[u64] {
        &self.logs[usize::from(self.after(words).as_bytes()[0] - b'A')]
    }
}

fn yes(is_yes: bool) -> Vec<String> {
    vec![if is_yes { "Yes" } else { "No" }.to_owned()]
}

fn position(index: u64) -> usize {
    usize::try_from(index).unwrap() - 1
}

fn last(log: &[u64]) -> (u64, usize) {
    (log[log.len() - 1], log.len())
}

fn winners<T: Ord>(logs: &[Vec<u64>], key: fn(&[u64]) -> T) -> Vec<usize> {
    let wins = |node: &usize| {
        2 * logs
            .iter()
            .filter(|voter| key(voter) <= key(&logs[*node]))
            .count()
            > logs.len()
    };
    (0..logs.len()).filter(wins).collect()
}

fn letters(nodes: Vec<usize>) -> Vec<String> {
    nodes
        .into_iter()
        .map(|node| "ABCDE"[node..=node].to_owned())
        .collect()
}

fn vote<T: Ord>(picture: &Picture, key: fn(&[u64]) -> T) -> Vec<String> {
    let (term, ours) = (
        picture.numbers("asks for term")[0],
        picture.numbers("You are in term")[0],
    );
    let is_free = term > ours || term == ours && picture.asks("have not voted");
    yes(is_free && key(picture.log("vote for ")) >= key(picture.log("You are ")))
}

fn commit(picture: &Picture, needs_own_term: bool) -> Vec<String> {
    let (log, numbers) = (picture.log("You are "), picture.numbers("You lead term"));
    let (term, commit, matched) = (numbers[0], numbers[1], &numbers[2..]);
    let commits = |n: &u64| {
        let copies = 1 + matched.iter().filter(|matched| *matched >= n).count();
        2 * copies > picture.logs.len() && (!needs_own_term || log[position(*n)] == term)
    };
    vec![
        (commit + 1..=log.len() as u64)
            .rfind(commits)
            .map_or("No further".to_owned(), |n| n.to_string()),
    ]
}

fn safe(count: usize) -> Vec<String> {
    vec![if count == 0 {
        "None".to_owned()
    } else {
        count.to_string()
    }]
}

/// Searches all futures for a leader without `prefix`. Only old entries can make a log less up to date, so each
/// leader sends any part of its log to one follower after another, and new terms need no numbers of their own.
fn can_lose(logs: &[Vec<u64>], prefix: &[u64]) -> bool {
    let first_new = logs.iter().flatten().max().unwrap() + 1;
    let (mut open, mut seen) = (vec![(logs.to_vec(), None::<usize>, first_new)], HashSet::new());
    while let Some(state) = open.pop() {
        if !seen.insert(state.clone()) {
            continue;
        }
        let (logs, leader, term) = state;
        for node in winners(&logs, last) {
            if !logs[node].starts_with(prefix) {
                return true;
            }
            if term < first_new + 3 {
                let mut next = logs.clone();
                next[node].push(term);
                open.push((next, Some(node), term + 1));
            }
        }
        let Some(leader) = leader else { continue };
        for follower in 0..logs.len() {
            let same = logs[leader]
                .iter()
                .zip(&logs[follower])
                .take_while(|(a, b)| a == b)
                .count();
            // An append without a conflict only makes the follower refuse more candidates.
            if same < logs[leader].len() && same < logs[follower].len() {
                let mut next = logs.clone();
                next[follower] = logs[leader][..=same].to_vec();
                open.push((next, Some(leader), term));
            }
        }
    }
    false
}

/// Returns the labels of the buttons to press.
pub(super) fn answer(picture: &Picture) -> Vec<String> {
    let answer = if picture.asks("Do you vote") {
        vote(picture, last)
    } else if picture.asks("Do you accept") {
        let [term, index, previous, ours] = picture.numbers("sends it")[..] else {
            panic!("{picture:?}")
        };
        yes(term >= ours && picture.log("You are ").get(position(index)) == Some(&previous))
    } else if picture.asks("entries go") {
        let (log, first) = (
            picture.log("You are "),
            position(picture.numbers("carries")[0]) + 1,
        );
        let mut sent = (first..=log.len()).zip(picture.numbers("of term"));
        let conflict = sent.find(|(index, term)| log[index - 1] != *term);
        conflict.map_or(Vec::new(), |(index, _)| {
            (index..=log.len()).map(|index| index.to_string()).collect()
        })
    } else if picture.asks("do you commit") {
        commit(picture, true)
    } else if picture.asks("Who can win") {
        letters(winners(&picture.logs, last))
    } else {
        let log = picture.log("index is ");
        safe(
            (1..=log.len())
                .take_while(|length| !can_lose(&picture.logs, &log[..*length]))
                .count(),
        )
    };
    assert!(
        answer
            .iter()
            .all(|label| picture.options.iter().filter(|option| *option == label).count() == 1)
    );
    answer
}

type Strategy = fn(&Picture) -> Option<Vec<String>>;

/// Each answers only its own kinds of question.
pub(super) const STRATEGIES: [(&str, Strategy); 5] = [
    ("always yes", |picture| {
        (picture.options[0] == "Yes").then(|| yes(true))
    }),
    ("always no", |picture| {
        (picture.options[0] == "Yes").then(|| yes(false))
    }),
    ("longest log wins", |picture| {
        let winners = picture
            .asks("Who can win")
            .then(|| letters(winners(&picture.logs, <[u64]>::len)));
        winners.or_else(|| picture.asks("Do you vote").then(|| vote(picture, <[u64]>::len)))
    }),
    ("a majority commits", |picture| {
        let safe = picture.asks("log safe").then(|| {
            let log = picture.log("index is ");
            let copies = |length: usize| {
                picture
                    .logs
                    .iter()
                    .filter(|other| other.starts_with(&log[..length]))
                    .count()
            };
            safe(
                (1..=log.len())
                    .filter(|length| 2 * copies(*length) > picture.logs.len())
                    .count(),
            )
        });
        safe.or_else(|| picture.asks("do you commit").then(|| commit(picture, false)))
    }),
    ("never commit", |picture| {
        picture
            .asks("do you commit")
            .then(|| vec!["No further".to_owned()])
    }),
];
