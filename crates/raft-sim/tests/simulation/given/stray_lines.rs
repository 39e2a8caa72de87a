//! A valid table in a random style, with stray lines, gives that table or a sentence, and never another table.

use super::random::Rng;
use super::terms;
use raft_sim::given::Table;

const LABELS: [fn(usize) -> String; 8] = [
    |_| String::new(),
    |node| format!("{}: ", &"ABCDEFG"[node..=node]),
    |node| format!("({}) ", &"abcdefg"[node..=node]),
    |node| format!("S{}: ", node + 1),
    |node| format!("S{}\t", node + 1),
    |node| format!("Server {}: ", node + 1),
    |node| format!("\"n{node}\": "),
    |node| {
        format!(
            "{}: ",
            ["Alice", "Bob", "Carol", "Dan", "Eve", "Fay", "Gus"][node]
        )
    },
];
/// Before, between and after the terms.
const BODIES: [[&str; 3]; 6] = [
    ["", " ", ""],
    ["", ", ", ""],
    ["", "\t", ""],
    ["[", ",", "],"],
    ["", " | ", " |"],
    ["", ";", ""],
];
const STRAYS: [&str; 24] = [
    "",
    "---",
    "{",
    "}",
    "[",
    "]",
    "],",
    "(z)",
    "Figure 7",
    "Question 3",
    "Q3",
    "3.2 Logs",
    "Page 12",
    "417",
    "- 30 -",
    "commitIndex: 1",
    "currentTerm = 4",
    "term: 5",
    "Term 5",
    "N: 5",
    "Points: 10",
    "Who can win?",
    "log index",
    "...",
];

/// Returns the text, and whether it has stray lines.
fn paste(rng: &mut Rng, table: &Table) -> (String, bool) {
    let (label, [start, between, end]) = (LABELS[rng.below(LABELS.len())], BODIES[rng.below(BODIES.len())]);
    let body = |numbers: Vec<u64>| {
        let words = Vec::from_iter(numbers.iter().map(u64::to_string)).join(between);
        format!(
            "{start}{}{end}",
            if words.is_empty() && start.is_empty() {
                "-"
            } else {
                &words
            }
        )
    };
    let mut lines = Vec::from_iter(
        table
            .rows()
            .iter()
            .enumerate()
            .map(|(node, row)| label(node) + &body(terms(row))),
    );
    let strays = rng.below(3);
    for _ in 0..strays {
        let longest = table
            .rows()
            .iter()
            .map(|row| row.terms.len())
            .max()
            .unwrap()
            .max(3)
            + rng.below(3);
        let first = [1, 10][rng.below(2)];
        match rng.below(4) {
            0 => lines.insert(
                0,
                ["", "index: "][rng.below(2)].to_owned() + &body(Vec::from_iter((first..).take(longest))),
            ),
            _ => lines.insert(
                rng.below(lines.len() + 1),
                STRAYS[rng.below(STRAYS.len())].to_owned(),
            ),
        }
    }
    (lines.join(["\n", "\r\n"][rng.below(2)]), strays > 0)
}

#[test]
fn paste_gives_its_table_or_a_sentence() {
    let (mut read, mut plain, mut plain_read, mut misread) = (0, 0, 0, Vec::new());
    for seed in 0..sweep::cases(5_000) {
        let mut rng = Rng(seed);
        let nodes = 2 + rng.below(6);
        let table = rng.table(nodes, 8);
        let (text, has_strays) = paste(&mut rng, &table);
        let logs = |table: &Table| Vec::from_iter(table.rows().iter().map(terms));
        let result = Table::parse(&text);
        if result.as_ref().is_ok_and(|pasted| logs(pasted) != logs(&table)) {
            misread.push(text);
        }
        read += usize::from(result.is_ok());
        plain += usize::from(!has_strays);
        plain_read += usize::from(!has_strays && result.is_ok());
    }
    println!("{read} were read, and {plain_read} of the {plain} without stray lines");
    assert_eq!(misread, [""; 0]);
    assert!(plain_read * 10 >= plain * 9, "{plain_read} of {plain}");
}
