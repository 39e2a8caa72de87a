//! Holds the words of a caption against the cluster.
//!
//! The judge reads what the visitor reads. Each clause must match a pattern in `claims`, so no claim can be left out.

mod claims;
mod commands;
pub(crate) mod copies;
mod deviations;
mod disks;
pub(crate) mod facts;
mod figure_2;
mod opening;
pub(crate) mod rows;
pub(crate) mod state_column;
pub(crate) mod tally;

use facts::Facts;
use raft_narration::conditions::presets::PRESETS;
use raft_narration::i18n::Language;
use raft_narration::story::caption::Caption;
use raft_sim::{Cluster, NodeId};
use regex_lite::Regex;
use std::cell::RefCell;
use std::collections::HashMap;
use std::sync::LazyLock;

const NUMBERS: [&str; 8] = ["none", "one", "two", "three", "four", "five", "six", "seven"];

/// What a clause does for the reader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// Repeats a gesture, or states a rule.
    Plain,
    /// Says what follows from a gesture, or what happens in the cluster.
    Effect,
    /// Announces that its first node leads.
    Leader,
    /// Reports something that only a fault can cause.
    Trouble,
    /// Names an earlier fault as the cause.
    Cause,
}

/// The values in the gaps of a pattern, in their order.
#[derive(Clone, Debug, Default)]
pub(crate) struct Words {
    pub(crate) nodes: Vec<Vec<NodeId>>,
    numbers: Vec<u64>,
    commands: Vec<String>,
}

#[derive(Clone, Debug)]
pub(crate) struct Clause {
    pub(crate) text: String,
    /// `None` if the judge does not know the clause.
    pub(crate) kind: Option<Kind>,
    pub(crate) words: Words,
    pub(crate) is_true: bool,
    /// True if it follows only from the paper's rules, and the cluster has others.
    is_unfounded: bool,
}

/// A clause's words, those of the caption's main sentence, and the cluster.
struct Case<'a> {
    words: &'a Words,
    title: &'a Words,
    /// The nodes of all clauses.
    named: &'a [NodeId],
    facts: Facts<'a>,
}

type Claim = (Kind, &'static str, fn(&Case) -> bool);

impl Case<'_> {
    fn node(&self, gap: usize) -> NodeId {
        self.words.nodes[gap][0]
    }

    fn all(&self, gap: usize, holds: impl Fn(NodeId) -> bool) -> bool {
        self.words.nodes[gap].iter().all(|node| holds(*node))
    }

    fn number(&self, gap: usize) -> u64 {
        self.words.numbers[gap]
    }

    /// The nodes that "it" or "they" stands for.
    fn subjects(&self) -> &[NodeId] {
        self.title.nodes.first().map_or(&[], Vec::as_slice)
    }

    fn subject(&self, holds: impl Fn(NodeId) -> bool) -> bool {
        matches!(self.subjects(), [node] if holds(*node))
    }

    fn command(&self) -> &str {
        let command = self.words.commands.first().or(self.title.commands.first());
        command.map_or("x=5", String::as_str)
    }
}

/// Returns every clause of a caption, with its verdict.
pub(crate) fn clauses(caption: &Caption, cluster: &Cluster) -> Vec<Clause> {
    let text = format!("{} {}", caption.says, caption.why).replace(", and A", ". A");
    let text = ('B'..='K').fold(text, |text, node| {
        let text = text.replace(&format!(", and {node} "), &format!(". {node} "));
        text.replace(&format!(", and {node}, "), &format!(". {node}, "))
    });
    let parts = text
        .trim()
        .trim_end_matches('.')
        .split(". ")
        .flat_map(|sentence| sentence.split("; "));
    let parsed: Vec<_> = parts.map(|text| (text, parse(text))).collect();
    let mut title = parsed[0].1.clone().map(|(_, words)| words).unwrap_or_default();
    // A clause without a command is about the caption's first.
    let words = parsed.iter().filter_map(|(_, found)| found.as_ref());
    let named: Vec<_> = words
        .clone()
        .flat_map(|(_, words)| words.nodes.concat())
        .collect();
    title.commands = words.flat_map(|(_, words)| words.commands.clone()).collect();
    let judge = |(text, found): (&str, Option<(Claim, Words)>)| {
        let (claim, words) = found.map_or((None, Words::default()), |(claim, words)| (Some(claim), words));
        let claim = deviations::violation(text, cluster).or(claim);
        let case = Case {
            words: &words,
            title: &title,
            named: &named,
            facts: Facts(cluster),
        };
        Clause {
            text: text.to_owned(),
            kind: claim.map(|(kind, ..)| kind),
            is_true: claim.is_some_and(|(.., holds)| holds(&case)),
            is_unfounded: case.facts.deviates() && deviations::assumes_the_paper(text),
            words,
        }
    };
    parsed.into_iter().map(judge).collect()
}

/// Returns a finding for each clause that is false, unfounded or unknown.
pub(crate) fn findings(caption: &Caption, cluster: &Cluster) -> Vec<String> {
    let wrong = clauses(caption, cluster)
        .into_iter()
        .filter(|clause| !clause.is_true || clause.is_unfounded);
    let finding = |clause: Clause| match clause.kind {
        Some(_) if clause.is_true => format!("unfounded claim: {} [{}]", clause.text, caption.says),
        Some(_) => format!("false claim: {} [{}]", clause.text, caption.says),
        None => format!("unknown claim: {} [{}]", clause.text, caption.says),
    };
    wrong.map(finding).collect()
}

/// Returns the first claim whose pattern matches, and the values in its gaps.
fn parse(clause: &str) -> Option<(Claim, Words)> {
    static PATTERNS: LazyLock<Vec<(Claim, Regex)>> = LazyLock::new(|| {
        let all = [
            opening::CLAIMS,
            claims::CLAIMS,
            commands::CLAIMS,
            disks::CLAIMS,
            deviations::CLAIMS,
            figure_2::CLAIMS,
        ]
        .into_iter()
        .flatten();
        all.map(|claim| (*claim, compile(claim.1))).collect()
    });
    thread_local! {
        static KNOWN: RefCell<HashMap<String, Option<(Claim, Words)>>> = RefCell::default();
    }
    let find = || {
        let mut patterns = PATTERNS.iter();
        let (claim, captures) =
            patterns.find_map(|(claim, pattern)| Some((*claim, pattern.captures(clause)?)))?;
        let mut words = Words::default();
        for gap in captures.iter().skip(1).flatten().map(|gap| gap.as_str()) {
            let word = NUMBERS
                .iter()
                .zip(0..)
                .find(|(word, _)| word.eq_ignore_ascii_case(gap));
            if let Some(number) = word
                .map(|(_, number)| number)
                .or(gap.parse().ok())
                .or_else(|| millis(gap))
            {
                words.numbers.push(number);
            } else if gap.contains(['=', '+', ':']) || gap.starts_with("del ") {
                words.commands.push(gap.to_owned());
            } else {
                let letters = gap.bytes().filter(u8::is_ascii_uppercase);
                words.nodes.push(
                    letters
                        .map(|letter| NodeId(u32::from(letter - b'A') + 1))
                        .collect(),
                );
            }
        }
        Some((claim, words))
    };
    KNOWN.with_borrow_mut(|known| known.entry(clause.to_owned()).or_insert_with(find).clone())
}

fn millis(span: &str) -> Option<u64> {
    match span
        .strip_suffix(" s")
        .and_then(|seconds| seconds.split_once('.'))
    {
        Some((whole, part)) => format!("{whole}{part:0<3}").parse().ok(),
        None => span.strip_suffix(" ms")?.parse().ok(),
    }
}

/// In a pattern, `N` is a node, `NS` one or more, `#` a number, `SPAN` a duration, and `CMD` a command.
fn compile(pattern: &str) -> Regex {
    let gap = Regex::new(r"\b(NS|N|CMD|PRESET|SPAN)\b|#|\(").unwrap();
    let pattern = gap.replace_all(pattern, |found: &regex_lite::Captures| match &found[0] {
        "N" => "([A-K])".to_owned(),
        "NS" => "([A-K](?:(?:, | and )[A-K])*)".to_owned(),
        "CMD" => r"(\w+[=+]\d+|\w+:\d+→\d+|del \w+)".to_owned(),
        "SPAN" => r"(\d+ ms|\d+\.\d+ s)".to_owned(),
        "PRESET" => {
            let names = PRESETS.iter().map(|preset| preset.name.of(Language::English));
            format!("(?:{})", Vec::from_iter(names).join("|"))
        }
        "#" => format!(r"(\d+|(?i:{}))", NUMBERS.join("|")),
        _ => "(?:".to_owned(),
    });
    Regex::new(&format!("^(?:{pattern})$")).unwrap()
}
